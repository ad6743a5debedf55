//! Turns the spans of producers and consumers into operations of the model `fifo-queue`, following OpenTelemetry's
//! conventions for messaging spans.
//!
//! Every consumer group gets every message, so each has its own queue, and a send is an `enqueue` on all of them. A span
//! names its message, or links to the messages of its batch.

use super::{DoubtedSpan, Extraction, Origin, Reader, SpanOperation, rules};
use crate::semconv;
use crate::store::{Rows, SpanKind, StoredSpan};
use causet_checkers::history::{Completion, Status, Value};
use causet_checkers::order::Sort;
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Action {
    Create,
    Send,
    Receive,
    Process,
}

/// What a span does with one message.
#[derive(Clone)]
struct Transfer {
    span: usize,
    action: Action,
    status: Status,
    /// `None`: not recorded.
    id: Option<Value>,
    partition: Option<String>,
    /// The virtual host or the cluster.
    namespace: Option<String>,
    /// Empty for a producer, and for a consumer without a group.
    group: String,
    /// Whether it stands for several messages without ids.
    is_batch: bool,
}

/// The transfers by destination (`None`: not recorded) and messaging system.
type Destinations = BTreeMap<Option<String>, BTreeMap<String, Vec<Transfer>>>;

/// Adds the operations of these spans. `is_partial`: whether more spans will come.
pub(super) fn extract(
    reader: &Reader<'_>,
    spans: &[usize],
    by_partition: bool,
    is_partial: bool,
    out: &mut Extraction,
) {
    let spans = || spans.iter().map(|&span| reader.store.span(span));
    let by_id: HashMap<(u128, u64), StoredSpan<'_>> =
        spans().map(|span| ((span.trace_id(), span.id()), span)).collect();
    let mut destinations = Destinations::new();
    for span in spans() {
        match reader.transfers(span, &by_id) {
            Ok(transfers) => {
                let system = reader.messaging_system(span);
                for (destination, transfer) in transfers {
                    destinations.entry(destination).or_default().entry(system.clone()).or_default().push(transfer);
                }
            }
            Err(reason) => out.refused.push((span.index(), reason)),
        }
    }
    let unaddressed = destinations.remove(&None).into_iter().flat_map(BTreeMap::into_values).flatten();
    let unaddressed =
        unaddressed.filter(|transfer| transfer.action != Action::Process).map(|transfer| transfer.span).min();
    let all = destinations.values().flat_map(BTreeMap::values).flatten();
    let sent: BTreeSet<Value> = all.filter(|one| one.action == Action::Send).filter_map(|one| one.id.clone()).collect();
    let first = out.drafts.len();
    for (destination, mut systems) in destinations {
        // A span that does not name its system may belong to any.
        if systems.contains_key("") {
            systems = BTreeMap::from([(String::new(), systems.into_values().flatten().collect())]);
        }
        let is_shared = systems.len() > 1;
        for (system, transfers) in systems {
            let name = destination.clone().unwrap_or_default();
            let system = is_shared.then_some(system);
            let whole = Destination { reader, name, system, namespace: None, by_partition, is_partial, transfers };
            whole.extract_by_namespace(&sent, out);
        }
    }
    if let Some(span) = unaddressed {
        let keys = out.drafts[first..].iter().map(|draft| draft.operation.key.clone()).collect();
        let reason = "it has no `messaging.destination.name`".to_owned();
        out.doubts.push(DoubtedSpan { reaches_any_key: true, ..DoubtedSpan::unknown_state(span, keys, reason) });
    }
}

impl<'a> Reader<'a> {
    fn action(&self, span: StoredSpan<'_>) -> Option<Action> {
        match (self.attribute_text(span, semconv::MESSAGING_OPERATION).as_deref(), span.kind()) {
            (Some("create"), _) => Some(Action::Create),
            // In the oldest conventions, only consumers name their operation.
            (Some("send" | "publish"), _) | (None, SpanKind::Producer) => Some(Action::Send),
            (Some("receive" | "poll"), _) => Some(Action::Receive),
            (Some("process" | "deliver"), _) => Some(Action::Process),
            _ => None,
        }
    }

    /// The messages of a span, each with its destination.
    fn transfers(
        &self,
        span: StoredSpan<'a>,
        by_id: &HashMap<(u128, u64), StoredSpan<'a>>,
    ) -> Result<Vec<(Option<String>, Transfer)>, String> {
        let Some(action) = self.action(span) else { return Ok(Vec::new()) };
        let status = super::status(self.store, span, super::find(span, self.status))?;
        let first =
            |sources: &[Rows], names: &[&str]| sources.iter().find_map(|rows| rules::named(self.store, *rows, names));
        let own = span.attributes();
        let count =
            self.attribute_text(span, &["messaging.batch.message_count"]).and_then(|count| count.parse::<usize>().ok());
        let id = |span: StoredSpan<'_>| first(&[span.attributes()], semconv::MESSAGE_ID).map(|any| self.value(any));
        // A library and the client below it may both record the same call.
        let repeats = |parent: &StoredSpan<'_>| self.action(*parent) == Some(action) && id(*parent) == id(span);
        let is_nested = id(span).is_some() && by_id.get(&(span.trace_id(), span.parent())).is_some_and(repeats);
        // A poll may return nothing although messages are waiting, so it says nothing about the queue.
        if count == Some(0) || status == Status::Fail || is_nested {
            return Ok(Vec::new());
        }
        let group = self
            .attribute_text(span, semconv::CONSUMER_GROUP)
            .filter(|_| matches!(action, Action::Receive | Action::Process));
        let transfer = |sources: &[Rows]| {
            let text = |names: &[&str]| first(sources, names).map(|any| super::text(self.store, any));
            let id = first(sources, semconv::MESSAGE_ID)
                .map(|any| self.value(any))
                .filter(|id| !id.is_nil() && id.as_str() != Some(""));
            let (span, group) = (span.index(), group.clone().unwrap_or_default());
            let is_batch = id.is_none() && count.is_some_and(|count| count > 1);
            let (partition, namespace) = (text(semconv::PARTITION), text(semconv::DESTINATION_NAMESPACE));
            (text(semconv::DESTINATION), Transfer { span, action, status, id, partition, namespace, group, is_batch })
        };
        let mut transfers = Vec::new();
        if id(span).is_some() || action == Action::Create {
            transfers.push(transfer(&[own]));
        } else {
            transfers.extend(span.links().map(|link| match by_id.get(&(link.trace_id, link.span_id)) {
                Some(creation) => transfer(&[link.attributes, own, creation.attributes()]),
                None => transfer(&[link.attributes, own]),
            }));
        }
        if transfers.len() < count.unwrap_or(1) || span.dropped()[2] > 0 {
            let (destination, rest) = transfer(&[own]);
            transfers
                .push((destination, Transfer { id: None, is_batch: count > Some(1) || span.dropped()[2] > 0, ..rest }));
        }
        Ok(transfers)
    }
}

/// The transfers of one destination.
struct Destination<'a> {
    reader: &'a Reader<'a>,
    name: String,
    /// The messaging system, if another one has a destination with the same name.
    system: Option<String>,
    /// The same for the virtual host or the cluster.
    namespace: Option<String>,
    by_partition: bool,
    is_partial: bool,
    transfers: Vec<Transfer>,
}

impl Destination<'_> {
    fn of(&self, action: Action) -> impl Iterator<Item = &Transfer> + Clone {
        self.transfers.iter().filter(move |transfer| transfer.action == action)
    }

    /// Each virtual host or cluster has its own destination of this name.
    fn extract_by_namespace(mut self, sent_anywhere: &BTreeSet<Value>, out: &mut Extraction) {
        let named: BTreeSet<&String> = self.transfers.iter().filter_map(|one| one.namespace.as_ref()).collect();
        if named.len() < 2 {
            return self.extract(sent_anywhere, out);
        }

        let mut by_namespace: BTreeMap<Option<String>, Vec<Transfer>> = BTreeMap::new();
        for transfer in std::mem::take(&mut self.transfers) {
            by_namespace.entry(transfer.namespace.clone()).or_default().push(transfer);
        }
        let unplaced = by_namespace.remove(&None).into_iter().flatten().find(|one| one.action != Action::Process);

        let first = out.drafts.len();
        for (namespace, transfers) in by_namespace {
            let (name, system) = (self.name.clone(), self.system.clone());
            Destination { name, system, namespace, transfers, ..self }.extract(sent_anywhere, out);
        }
        if let Some(Transfer { span, .. }) = unplaced {
            let keys = out.drafts[first..].iter().map(|draft| draft.operation.key.clone()).collect();
            let reason = "it does not name its virtual host or cluster".to_owned();
            out.doubts.push(DoubtedSpan { reaches_any_key: true, ..DoubtedSpan::unknown_state(span, keys, reason) });
        }
    }

    /// `sent_anywhere`: the messages that were sent to any destination.
    fn extract(mut self, sent_anywhere: &BTreeSet<Value>, out: &mut Extraction) {
        self.complete_partitions();
        let sent: BTreeSet<&Value> = self.of(Action::Send).filter_map(|send| send.id.as_ref()).collect();
        let mut groups: BTreeSet<&str> = self.of(Action::Receive).map(|receive| &*receive.group).collect();
        if groups.is_empty() || self.is_partial {
            groups = BTreeSet::from([""]);
        }
        for &group in &groups {
            let label = (groups.len() > 1).then_some(group);
            let is_own = |receive: &&Transfer| self.is_partial || receive.group == group;
            let is_unsent =
                |create: &&Transfer| !self.is_partial && create.id.as_ref().is_some_and(|id| !sent.contains(id));
            let receives = self.of(Action::Receive).filter(is_own);
            let transfers = self.of(Action::Send).chain(self.of(Action::Create).filter(is_unsent)).chain(receives);
            let mut queues: BTreeMap<Option<&str>, Vec<&Transfer>> = BTreeMap::new();
            transfers.for_each(|transfer| queues.entry(transfer.partition.as_deref()).or_default().push(transfer));
            if let Some(unplaced) = queues.get(&None).filter(|_| self.by_partition) {
                let keys = queues.keys().map(|partition| self.key(*partition, label)).collect();
                let reason = "it has no `messaging.destination.partition.id`".to_owned();
                // A message that nobody received can't have overtaken another one.
                out.doubts.push(match unplaced.iter().find(|one| one.action == Action::Receive || one.id.is_none()) {
                    None if !self.is_partial => {
                        DoubtedSpan::unverified(unplaced[0].span, vec![self.key(None, label)], reason)
                    }
                    found => {
                        let span = found.unwrap_or(&unplaced[0]).span;
                        DoubtedSpan { reaches_any_key: true, ..DoubtedSpan::unknown_state(span, keys, reason) }
                    }
                });
            }
            let is_misdirected = |id: &Value| !self.is_partial && !sent.contains(id) && sent_anywhere.contains(id);
            for (partition, transfers) in queues {
                self.queue(&self.key(partition, label), &transfers, is_misdirected, out);
            }
        }
        if let (Some(process), None) = (self.of(Action::Process).next(), self.of(Action::Receive).next()) {
            let reason = "no `receive` span shows when its message left the queue".to_owned();
            let key = self.key(process.partition.as_deref(), None);
            out.doubts.extend((!self.is_partial).then(|| DoubtedSpan::unverified(process.span, vec![key], reason)));
        }
    }

    /// A producer often does not know the partition that its consumer reports.
    fn complete_partitions(&mut self) {
        let placed = self.transfers.iter().filter_map(|transfer| transfer.id.clone().zip(transfer.partition.clone()));
        let placed: BTreeMap<Value, String> = placed.collect();
        for transfer in &mut self.transfers {
            let known = || placed.get(transfer.id.as_ref()?).cloned();
            transfer.partition = transfer.partition.clone().or_else(known).filter(|_| self.by_partition);
        }
    }

    fn key(&self, partition: Option<&str>, group: Option<&str>) -> Value {
        let name = partition.map_or_else(|| self.name.clone(), |partition| format!("{}/{partition}", self.name));
        let group = group.map(|group| if group.is_empty() { "no group".to_owned() } else { format!("group {group}") });
        let mut labels: Vec<String> = Vec::new();
        if !self.is_partial {
            labels.extend(self.system.iter().chain(&self.namespace).cloned());
        }
        labels.extend(group);
        Value::str(&if labels.is_empty() { name } else { format!("{name} ({})", labels.join(", ")) })
    }

    fn queue(
        &self,
        key: &Value,
        transfers: &[&Transfer],
        is_misdirected: impl Fn(&Value) -> bool,
        out: &mut Extraction,
    ) {
        let skipped = self.before_subscription(transfers);
        let first_draft = out.drafts.len();
        for (at, transfer) in transfers.iter().enumerate() {
            let span = self.reader.store.span(transfer.span);
            let unverified = |why: &str| DoubtedSpan::unverified(transfer.span, vec![key.clone()], why.to_owned());
            let unknown = |why: &str| DoubtedSpan::unknown_state(transfer.span, vec![key.clone()], why.to_owned());
            let is_receive = transfer.action == Action::Receive;
            let doubt = match &transfer.id {
                None if transfer.is_batch => Some(unknown("its batch has messages without `messaging.message.id`")),
                None if !is_receive => Some(unknown("it has no `messaging.message.id`")),
                None => (transfer.status == Status::Ok).then(|| unverified("it has no `messaging.message.id`")),
                Some(id) if is_misdirected(id) => {
                    Some(unknown("its message was sent to a destination of another name"))
                }
                Some(_) if transfer.action == Action::Create => {
                    Some(unverified("no span sends the message that it creates"))
                }
                Some(_) if skipped.contains(&at) => {
                    Some(unverified("a group never got its message, but may have subscribed later"))
                }
                Some(_) => None,
            };
            let is_certain = transfer.status == Status::Ok && doubt.is_none();
            out.doubts.extend(doubt);
            let id = transfer.id.clone().unwrap_or_default();
            let (function, input, output) =
                if is_receive { ("dequeue", Value::Nil, id) } else { ("enqueue", id, Value::Nil) };
            if self.is_partial && is_receive {
                let mut system = self.reader.messaging_system(span);
                system.extend(transfer.namespace.iter().map(|namespace| format!(" {namespace}")));
                out.origins.push((
                    key.clone(),
                    Origin { domain: format!("{system} {}", transfer.group), ..Origin::default() },
                ));
            }
            if is_receive || !input.is_nil() {
                let disputed_output = Some(output.clone()).filter(|id| !is_certain && !id.is_nil());
                let completion = if is_certain { Completion::Ok(output) } else { Completion::Info };
                let (process, function, key) = (self.reader.process(span), function.to_owned(), key.clone());
                out.add(
                    self.reader,
                    span,
                    SpanOperation { process, function, key, input, completion, disputed_output },
                );
            }
        }

        let prefetched = self.prefetched(transfers);
        for draft in &mut out.drafts[first_draft..] {
            draft.call = prefetched.get(&draft.span).map_or(draft.call, |sent| draft.call.min(*sent));
        }
    }

    /// By span of a receive: since when its message may have waited in the buffer of one of several consumers.
    ///
    /// A span that continues the trace of its message began when the message had arrived, not when it left the queue. A buffer
    /// keeps the order, so it does not excuse a message that was overtaken within its own consumer.
    fn prefetched(&self, transfers: &[&Transfer]) -> BTreeMap<usize, i64> {
        let store = self.reader.store;
        let sends = transfers.iter().filter(|one| one.action == Action::Send);
        let sends: BTreeMap<_, _> = sends.map(|send| (&send.id, store.span(send.span))).collect();
        let mut receives: Vec<_> = transfers.iter().filter(|one| one.action == Action::Receive).collect();
        receives.order_by_number(|receive| store.span(receive.span).start());

        let mut newest_by_consumer: BTreeMap<String, u64> = BTreeMap::new();
        let mut prefetched = BTreeMap::new();
        for receive in receives {
            let span = store.span(receive.span);
            let newest = newest_by_consumer.entry(self.reader.process(span)).or_default();
            let Some(send) = sends.get(&receive.id) else { continue };
            let continues_trace = span.trace() == send.trace() && ![0, send.parent()].contains(&span.parent());
            if span.kind() == SpanKind::Consumer && continues_trace && *newest <= send.end() {
                prefetched.extend(i64::try_from(send.start()).ok().map(|sent| (receive.span, sent)));
            }
            *newest = send.start().max(*newest);
        }
        if newest_by_consumer.len() > 1 { prefetched } else { BTreeMap::new() }
    }

    /// The sends that a named group never received, and that precede all that it did receive as well as its first poll: a
    /// new group may begin at the end of the log.
    fn before_subscription(&self, transfers: &[&Transfer]) -> BTreeSet<usize> {
        let span = |transfer: &Transfer| self.reader.store.span(transfer.span);
        let receives = transfers.iter().filter(|one| one.action == Action::Receive && !one.group.is_empty());
        let received: BTreeSet<&Value> = receives.clone().filter_map(|receive| receive.id.as_ref()).collect();
        let is_received = |send: &Transfer| send.id.as_ref().is_some_and(|id| received.contains(id));
        let sends = transfers.iter().enumerate().filter(|(_, one)| one.action == Action::Send);
        let first_received =
            sends.clone().filter(|(_, send)| is_received(send)).map(|(_, send)| span(send).start()).min();
        let first_response = receives.map(|receive| span(receive).end()).min();
        let Some(begin) = first_received.min(first_response).filter(|_| !self.is_partial) else {
            return BTreeSet::new();
        };
        sends.filter(|(_, send)| !is_received(send) && span(send).start() < begin).map(|(at, _)| at).collect()
    }
}
