//! The run from its traces: from exact causal events if the operations have them, else from spans, parents and links.
//!
//! Each span is an activity with the span's index. Without events, a span begins with the receipt of a message from its
//! remote parent or from each span that it is linked to, and a server's span ends with its reply. The traces are reduced to their
//! visits and calls first, and `calls` says whom a call was for and whether it failed.

use super::draft::Draft;
use super::execution::{Act, Activity, Event, EventId, Execution, OperationId, Party};
use super::messages::MIN_MESSAGES;
use super::places::{Place, places};
use super::{go_on, silence};
use causet_checkers::budget::Stop;
use causet_checkers::order::Sort;
use causet_report::outcome::WhyBasis;
use causet_traces::calls::{Addresses, Family, Missing, Reply, linked_spans};
use causet_traces::carried;
use causet_traces::store::{Any, Lists, Rows, SpanKind, SpanStore, StoredSpan};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// By operation: the span of its client.
type SpansOfOperations = BTreeMap<OperationId, usize>;

/// The run with the way of each operation. `shift` is added to all times.
pub fn of_operations<'a>(
    spans: &'a SpanStore,
    operations: SpansOfOperations,
    shift: i64,
    stop: &Stop,
) -> Option<Execution<'a>> {
    read(spans, operations, Focus::Operations, shift, stop)
}

/// The run of the processes. Its operations are the spans with `causet.op.f`.
pub fn of_processes<'a>(spans: &'a SpanStore, stop: &Stop) -> Option<Execution<'a>> {
    let function = spans.key("causet.op.f");
    let operations = spans.iter().filter(|span| function.is_some_and(|key| span.attribute(key).is_some()));
    read(spans, operations.map(StoredSpan::index).enumerate().collect(), Focus::Processes, 0, stop)
}

/// A client inside a server is a node of its own on the way of an operation, but shares the faults of its process.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Focus {
    Operations,
    Processes,
}

fn read<'a>(
    spans: &'a SpanStore,
    mut operations: SpansOfOperations,
    focus: Focus,
    shift: i64,
    stop: &Stop,
) -> Option<Execution<'a>> {
    go_on(stop)?;
    let (linked, mut draft) = (linked_spans(spans), Draft::new(stop));
    let family = reduced(spans, &linked, &operations);
    go_on(stop)?;
    let (addresses, places) = (family.addresses(spans), places(spans, &family, &mut draft));
    let mut reader = Reader {
        spans,
        family: &family,
        addresses,
        peers: addresses.names(std::iter::empty()),
        answering: BTreeMap::new(),
        places,
        guests: BTreeMap::new(),
        draft,
    };
    let callers: Vec<usize> = operations.values().copied().collect();
    if focus == Focus::Operations {
        reader.find_guests(operations.values().copied())?;
        operations.values_mut().for_each(|span| *span = reader.delegate(*span).unwrap_or(*span));
    }
    reader.mark_clients(callers.into_iter().chain(operations.values().copied()));
    reader.activities(&operations.values().copied().collect())?;
    let is_exact =
        |span: &usize| spans.span(*span).events().any(|event| reader.find(event.attributes, "causet.seq").is_some());
    let has_exact_events = match focus {
        Focus::Operations => operations.values().any(is_exact),
        Focus::Processes => spans.key("causet.seq").is_some() && (0..spans.len()).any(|span| is_exact(&span)),
    };
    let basis = if has_exact_events {
        reader.exact_events(focus)?;
        WhyBasis::ExactEvents
    } else {
        if operations.is_empty() {
            reader.mark_mere_callers();
        }
        reader.find_answering()?;
        reader.ordinary_events(&linked, &operations.values().copied().collect())?;
        silence::presume_losses(&mut reader.draft)?;
        WhyBasis::Spans
    };
    reader.draft.operations = operations;
    reader.draft.finish(basis, shift)
}

/// The visits and calls, with the inner spans that are steps of the run: operations, the senders of messages, and those with exact events.
fn reduced(spans: &SpanStore, linked: &Lists<u32>, operations: &SpansOfOperations) -> Family {
    let (family, sequence) = (Family::new(spans), spans.key("causet.seq"));
    let has_events = |span: &StoredSpan<'_>| {
        sequence.is_some_and(|key| span.events().any(|event| spans.attributes().find(event.attributes, key).is_some()))
    };
    let caller = |span: StoredSpan<'_>| {
        family.parent(span.index()).filter(|parent| spans.span(*parent).process_id() != span.process_id())
    };
    let senders = linked.iter().flatten().map(|span| *span as usize).chain(spans.iter().filter_map(caller));
    let kept =
        senders.chain(operations.values().copied()).chain(spans.iter().filter(has_events).map(StoredSpan::index));
    let kept = kept.collect();
    family.reduced_keeping(spans, &kept)
}

/// The name of an exact event.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum EventName<'a> {
    Number(i64),
    Text(&'a str),
}

struct Reader<'a, 'b> {
    spans: &'a SpanStore,
    family: &'b Family,
    addresses: &'b Addresses,
    /// By address: its name, and the node that answered there if that was only one.
    peers: Vec<&'b str>,
    answering: BTreeMap<usize, Option<Party>>,
    /// By resource.
    places: Vec<Place>,
    /// By span: the client that made it, if that is inside the process of a server.
    guests: BTreeMap<usize, Party>,
    draft: Draft<'a>,
}

fn signed(time: u64) -> i64 {
    i64::try_from(time).unwrap_or(i64::MAX).min(i64::MAX / 4)
}

impl<'a> Reader<'a, '_> {
    fn find(&self, rows: Rows, name: &str) -> Option<Any> {
        self.spans.attributes().find(rows, self.spans.key(name)?)
    }

    fn text(&self, rows: Rows, name: &str) -> Option<&'a str> {
        let spans = self.spans;
        self.find(rows, name).and_then(|value| if let Any::Str(text) = value { Some(spans.text(text)) } else { None })
    }

    fn integer(&self, rows: Rows, name: &str) -> Option<i64> {
        self.spans.integer(self.find(rows, name)?)
    }

    fn place(&self, span: StoredSpan<'_>) -> Place {
        let place = self.places[span.process_id().index()];
        Place { node: self.guests.get(&span.index()).copied().unwrap_or(place.node), ..place }
    }

    /// The children and grandchildren of a span.
    fn below(&self, span: usize) -> impl Iterator<Item = StoredSpan<'a>> {
        let children = |span: usize| self.family.children(span).iter().map(|child| *child as usize);
        children(span).flat_map(move |child| children(child).chain([child])).map(|span| self.spans.span(span))
    }

    /// A server that invokes an operation for its caller has a client of its own, which may ask any server.
    fn find_guests(&mut self, operations: impl Iterator<Item = usize>) -> Option<()> {
        for operation in operations {
            go_on(&self.draft.stop)?;
            let caller = self.place(self.spans.span(operation)).node;
            let invokes = |span: &StoredSpan<'_>| {
                let kind = span.events().next().and_then(|event| self.text(event.attributes, "causet.event.kind"));
                span.kind() == SpanKind::Server && kind == Some("invoke") && self.place(*span).node != caller
            };
            for span in self.below(operation).filter(invokes).collect::<Vec<_>>() {
                let host = self.places[span.process_id().index()].node;
                let guest = self.draft.node(&format!("{}'s client", self.draft.nodes[host].name));
                self.draft.nodes[guest].is_client = true;
                self.guests.insert(span.index(), guest);
            }
        }
        Some(())
    }

    /// The span that performs an operation for its caller: the last one of a client on another node, as in a gateway.
    fn delegate(&self, operation: usize) -> Option<usize> {
        let caller = self.place(self.spans.span(operation)).node;
        let calls = |span: &StoredSpan<'_>| span.kind() == SpanKind::Client || self.guests.contains_key(&span.index());
        let delegates = self.below(operation).filter(|span| calls(span) && self.place(*span).node != caller);
        let is_called = |span: &StoredSpan<'_>| {
            self.family.parent(span.index()).is_some_and(|parent| self.place(self.spans.span(parent)).node == caller)
        };
        delegates.filter(is_called).max_by_key(|span| span.start()).map(StoredSpan::index)
    }

    /// Clients are the nodes that call operations, and the others of their services if these serve nobody.
    fn mark_clients(&mut self, operations: impl Iterator<Item = usize>) {
        let spans = self.spans;
        let calls: Vec<_> =
            operations.map(|span| spans.span(span)).filter(|span| span.kind() != SpanKind::Server).collect();
        let mut services: BTreeSet<&str> = calls.iter().map(|span| span.service_text()).collect();
        for span in spans.iter().filter(|span| span.kind() == SpanKind::Server) {
            services.remove(span.service_text());
        }
        let idle = spans.iter().filter(|span| services.contains(span.service_text()));
        let clients: BTreeSet<Party> = idle.chain(calls).map(|span| self.place(span).node).collect();
        clients.into_iter().for_each(|node| self.draft.nodes[node].is_client = true);
    }

    /// Without operations, the clients are the nodes that do nothing but call.
    fn mark_mere_callers(&mut self) {
        let (spans, family) = (self.spans, self.family);
        self.draft.nodes.iter_mut().for_each(|node| node.is_client = true);
        for span in spans.iter().filter(|span| span.kind() != SpanKind::Client && !family.is_inner(*span)) {
            let node = self.place(span).node;
            self.draft.nodes[node].is_client = false;
        }
    }

    /// A span is a part of its parent on the same node, if that is an operation or was itself caused by another span.
    /// The children of a span for a whole process have nothing to do with each other.
    fn activities(&mut self, operations: &BTreeSet<usize>) -> Option<()> {
        for span in self.spans.iter() {
            go_on(&self.draft.stop)?;
            let is_enclosing = |parent: &usize| {
                let above = self.spans.span(*parent);
                let has_cause = above.parent() != 0 || above.links().len() > 0 || operations.contains(parent);
                self.place(above).node == self.place(span).node && has_cause
            };
            let parent = self.family.parent(span.index()).filter(is_enclosing);
            self.draft.activity(Activity { parent, span: Some((span.trace_id(), span.id())), lacks_partner: false });
        }
        Some(())
    }

    /// An event at the start of a span.
    fn event(&self, span: StoredSpan<'a>, act: Act) -> Event<'a> {
        let Place { node, incarnation, .. } = self.place(span);
        let (time, activity, label) = (signed(span.start()), span.index(), span.name_text());
        Event {
            node,
            incarnation,
            time,
            act,
            activity,
            label,
            values: self.values(span.attributes()),
            ..Event::default()
        }
    }

    /// The attribute `causet.values` as a text.
    fn values(&self, rows: Rows) -> Cow<'a, str> {
        let spans = self.spans;
        let word = |value: Any| match value {
            Any::Str(text) => Cow::Borrowed(spans.text(text)),
            Any::Int(number) => number.to_string().into(),
            _ => carried::ANY.into(),
        };
        match self.find(rows, carried::ATTRIBUTE) {
            None | Some(Any::Empty) => "".into(),
            Some(Any::List(items)) => {
                spans.attributes().pairs(items).map(|(_, item)| word(item)).collect::<Vec<_>>().join(" ").into()
            }
            Some(value) => word(value),
        }
    }

    fn exact_events(&mut self, focus: Focus) -> Option<()> {
        let spans = self.spans;
        let name = |value: Option<Any>| match value? {
            Any::Str(text) => Some(spans.integer(value?).map_or(EventName::Text(spans.text(text)), EventName::Number)),
            value => spans.integer(value).map(EventName::Number),
        };
        let mut ids: BTreeMap<EventName<'_>, EventId> = BTreeMap::new();
        let (mut references, mut addressees) = (Vec::new(), BTreeMap::new());
        for (span, recorded) in spans.iter().flat_map(|span| span.events().map(move |event| (span, event))) {
            go_on(&self.draft.stop)?;
            let rows = recorded.attributes;
            let Some(seq) = self.integer(rows, "causet.seq") else { continue };
            let act = match self.text(rows, "causet.event.kind").unwrap_or_default() {
                "send" => Act::Send,
                "receive" => Act::Receive,
                "persist" => Act::Persist,
                "durable" => Act::Durable,
                "invoke" => Act::Call,
                "complete" => Act::Return,
                _ => Act::Step,
            };
            let addressee = self.text(rows, "to").filter(|_| act == Act::Send);
            let to = addressee.and_then(|to| self.draft.find(to));
            let label = self.text(rows, "message").unwrap_or(span.name_text());
            let (seq, time) = (seq.unsigned_abs(), signed(recorded.time));
            let id =
                self.draft.push(Event { seq, time, to, label, values: self.values(rows), ..self.event(span, act) });
            ids.extend(name(self.find(rows, "causet.event.id")).map(|name| (name, id)));
            addressees.extend(addressee.filter(|_| to.is_none() || !self.guests.is_empty()).map(|to| (id, to)));
            if matches!(act, Act::Receive | Act::Durable) {
                references.push((id, name(self.find(rows, "causet.peer")), self.text(rows, "from")));
            }
        }
        let (mut aliases, mut strangers) = (BTreeMap::new(), BTreeMap::new());
        for (id, peer, from) in references {
            go_on(&self.draft.stop)?;
            let Event { act, node, .. } = self.draft.events[id];
            let wanted = if act == Act::Receive { Act::Send } else { Act::Persist };
            let peer =
                peer.and_then(|peer| ids.get(&peer)).copied().filter(|peer| self.draft.events[*peer].act == wanted);
            self.draft.events[id].peer = peer;
            match peer {
                Some(send) if act == Act::Receive => {
                    self.draft.events[send].to = Some(node);
                    aliases.extend(from.zip(self.guests.get(&self.draft.events[send].activity).copied()));
                }
                None if act == Act::Receive => {
                    self.draft.events[id].to = from.and_then(|from| self.draft.find(from));
                    strangers.extend(from.filter(|_| self.draft.events[id].to.is_none()).map(|from| (id, from)));
                }
                _ => {}
            }
        }
        self.address_guests(&addressees, &aliases);
        if focus == Focus::Processes {
            self.add_unrecorded_servers(&addressees, &strangers);
        }
        self.mark_gaps()
    }

    /// Adds the servers that sends and receives name, but that have no spans. An addressee is a server if it gets the kind of
    /// message that servers send each other, or if it never spoke, since a client speaks first.
    fn add_unrecorded_servers(&mut self, addressees: &BTreeMap<EventId, &str>, senders: &BTreeMap<EventId, &str>) {
        let draft = &mut self.draft;
        let (known, unknown): (Vec<_>, Vec<_>) =
            addressees.iter().partition(|(send, _)| draft.events[**send].to.is_some());
        if unknown.is_empty() {
            return;
        }
        let aliases: BTreeSet<&str> = known.into_iter().map(|(_, name)| *name).collect();
        let speakers: BTreeSet<&str> = senders.values().copied().collect();
        let is_for_server = |(id, event): &(EventId, &Event<'_>)| {
            event.act == Act::Send
                && !addressees.contains_key(id)
                && event.to.is_some_and(|to| !draft.nodes[to].is_client)
        };
        let labels: BTreeSet<&str> =
            draft.events.iter().enumerate().filter(is_for_server).map(|(_, event)| event.label).collect();

        let mut sends: BTreeMap<&str, Vec<EventId>> = BTreeMap::new();
        for (send, name) in unknown.into_iter().filter(|(_, name)| !aliases.contains(**name)) {
            sends.entry(*name).or_default().push(*send);
        }
        for (name, sends) in sends {
            // Records that begin late may have the last few replies to a client without its requests.
            let is_mute = !speakers.contains(name) && sends.len() >= MIN_MESSAGES;
            if is_mute || sends.iter().any(|send| labels.contains(draft.events[*send].label)) {
                let node = draft.node(name);
                draft.nodes[node].is_opaque = true;
                sends.into_iter().for_each(|send| draft.events[send].to = Some(node));
            }
        }
        for (receive, name) in senders {
            draft.events[*receive].to = draft.find(name);
        }
    }

    /// Gives clients inside servers the replies that were lost or came after their operation. Servers know them by aliases.
    fn address_guests(&mut self, addressees: &BTreeMap<EventId, &str>, aliases: &BTreeMap<&str, Party>) {
        for (id, event) in self.draft.events.iter_mut().enumerate() {
            let guest = |send: EventId| aliases.get(addressees.get(&send)?).copied();
            match event.act {
                Act::Send => event.to = guest(id).or(event.to),
                Act::Receive => event.node = event.peer.and_then(guest).unwrap_or(event.node),
                _ => {}
            }
        }
    }

    /// The services of a process count their events together, so a missing one may be of any of them.
    fn mark_gaps(&mut self) -> Option<()> {
        let counted =
            |(id, event): (EventId, &Event<'_>)| (self.place(self.spans.span(event.activity)).counter, event.seq, id);
        let mut order: Vec<(usize, u64, EventId)> = self.draft.events.iter().enumerate().map(counted).collect();
        order.sort_unstable();
        for process in order.chunk_by(|one, next| one.0 == next.0) {
            go_on(&self.draft.stop)?;
            // By node: how many gaps there were up to its last event.
            let (mut last, mut gaps, mut known) = (0, 0, BTreeMap::new());
            for &(_, seq, id) in process {
                gaps += u64::from(seq - std::mem::replace(&mut last, seq) > 1);
                let event = &mut self.draft.events[id];
                event.follows_gap = known.insert(event.node, gaps).unwrap_or(0) != gaps;
            }
        }
        Some(())
    }

    fn find_answering(&mut self) -> Option<()> {
        for call in self.spans.iter().filter(|call| self.addresses.number(*call) > 0) {
            go_on(&self.draft.stop)?;
            let servers = self.children(call).filter(|child| child.kind() == SpanKind::Server);
            for node in servers.map(|server| Some(self.place(server).node)).collect::<Vec<_>>() {
                let only = self.answering.entry(self.addresses.number(call)).or_insert(node);
                *only = only.filter(|_| *only == node);
            }
        }
        Some(())
    }

    /// The name of the node that a call was for: the one with the name of its host, or that answered at its address. Otherwise the
    /// address stands for a server that recorded nothing.
    fn addressee(&self, call: StoredSpan<'_>) -> Option<String> {
        let address = Some(self.addresses.number(call)).filter(|address| *address > 0)?;
        let host = self.spans.text(self.addresses.host(address));
        // A history knows a server by the port too, if the span names both together.
        let name = if host.starts_with(self.peers[address]) { host } else { self.peers[address] };
        let node = self.draft.find(host).or_else(|| *self.answering.get(&address)?);
        Some(node.map_or(name, |node| &self.draft.nodes[node].name).to_owned())
    }

    fn ordinary_events(&mut self, linked: &Lists<u32>, operations: &BTreeSet<usize>) -> Option<()> {
        let (spans, family) = (self.spans, self.family);
        // The node that has all spans of a trace: it sent what a missing span of that trace sent.
        let mut owners: BTreeMap<u128, Option<Party>> = BTreeMap::new();
        for span in spans.iter() {
            go_on(&self.draft.stop)?;
            let node = Some(self.place(span).node);
            owners.entry(span.trace_id()).and_modify(|owner| *owner = owner.filter(|_| *owner == node)).or_insert(node);
        }
        for span in spans.iter().filter(|span| !family.is_inner(*span)) {
            go_on(&self.draft.stop)?;
            let node = self.place(span).node;
            let caller = self.family.parent(span.index()).filter(|parent| self.place(spans.span(*parent)).node != node);
            let sources: BTreeSet<usize> =
                caller.into_iter().chain(linked.of(span.index() as u32).iter().map(|at| *at as usize)).collect();
            let missing = Missing::of(span, family, linked);
            self.draft.activities[span.index()].lacks_partner =
                missing.parent && span.kind() != SpanKind::Internal || missing.links > 0;
            for source in sources.iter().map(|source| spans.span(*source)) {
                // Only the span of a call is about a single message.
                let is_caller = matches!(source.kind(), SpanKind::Client | SpanKind::Producer);
                let sent = Event {
                    to: Some(node),
                    slack: signed(source.duration()),
                    label: span.name_text(),
                    values: self.values(if is_caller { source.attributes() } else { span.attributes() }),
                    ..self.event(source, Act::Send)
                };
                // A request is sent once, however often it arrives.
                let first = caller
                    .filter(|caller| *caller == source.index() && span.kind() == SpanKind::Server)
                    .and_then(|_| self.first_child_on(source, node));
                let is_again = first.is_some_and(|first| first != span.index());
                // Only the first request of a client's span is known to be sent at its start.
                let is_at_start = first.is_some()
                    && source.kind() == SpanKind::Client
                    && self.children(source).all(|other| other.start() >= span.start());
                let peer =
                    (!is_again).then(|| self.draft.push(if is_at_start { Event { slack: 0, ..sent } } else { sent }));
                self.draft.push(Event { peer, ..self.event(span, Act::Receive) });
            }
            if sources.is_empty() {
                let from = span.links().find_map(|link| *owners.get(&link.trace_id)?);
                let act = if from.is_some() { Act::Receive } else { Act::Step };
                self.draft.push(Event { to: from, ..self.event(span, act) });
            }
            if operations.contains(&span.index()) {
                self.draft.push(self.event(span, Act::Call));
                self.draft.push(Event { time: signed(span.end()), ..self.event(span, Act::Return) });
            }
            if span.kind() == SpanKind::Client {
                self.reply(span);
            }
        }
        self.join_repeated_requests()
    }

    /// The first few children of a span.
    fn children(&self, span: StoredSpan<'_>) -> impl Iterator<Item = StoredSpan<'a>> {
        self.family.children(span.index()).iter().take(64).map(|child| self.spans.span(*child as usize))
    }

    /// The earliest child of a span on a node.
    fn first_child_on(&self, span: StoredSpan<'_>, node: Party) -> Option<usize> {
        let there = self.children(span).filter(|child| self.place(*child).node == node);
        there.min_by_key(|child| child.start()).map(StoredSpan::index)
    }

    /// Gives the later children of a span on one node the request of the first.
    fn join_repeated_requests(&mut self) -> Option<()> {
        let requests = self.draft.events.iter().enumerate().filter(|(_, event)| event.act == Act::Send);
        let requests: BTreeMap<_, EventId> =
            requests.map(|(id, event)| ((event.activity, event.to, event.label), id)).collect();
        for id in 0..self.draft.events.len() {
            go_on(&self.draft.stop)?;
            let Event { act: Act::Receive, peer: None, to: None, activity, node, label, .. } = self.draft.events[id]
            else {
                continue;
            };
            let request = self.family.parent(activity).and_then(|parent| requests.get(&(parent, Some(node), label)));
            self.draft.events[id].peer = request.copied();
        }
        Some(())
    }

    /// Adds the replies that a client's span got, or its request if no server recorded that.
    fn reply(&mut self, call: StoredSpan<'a>) {
        let (spans, client) = (self.spans, self.place(call).node);
        let children = self.family.children(call.index()).iter().map(|child| spans.span(*child as usize));
        let mut served: Vec<StoredSpan<'a>> = children.filter(|child| self.place(*child).node != client).collect();
        served.order_by_key(|child| {
            (self.place(*child).node, self.family.reply(*child) < Some(Reply::Presumed), child.start())
        });
        served.dedup_by_key(|child| self.place(*child).node);
        if let Some(address) = &served.is_empty().then(|| self.addressee(call)).flatten() {
            let is_traced = self.draft.find(address).is_some_and(|node| !self.draft.nodes[node].is_opaque);
            let response = self.family.response(call);
            self.draft.activities[call.index()].lacks_partner |= is_traced && response == Reply::Received;

            // Only a failure suggests that a message to a server without spans was lost.
            let has_failed = self.family.upwards(call).take(2).any(|span| self.family.has_failed(span));
            let is_lost = response == Reply::Missed || response == Reply::Unknown && has_failed;
            let answered = (!is_traced && !is_lost).then(|| signed(call.end()));
            self.draft.opaque_exchange(&Event { label: "", ..self.event(call, Act::Send) }, address, answered);
        } else if served.is_empty() && !self.draft.nodes[client].is_client {
            // Nothing shows that the call of this server arrived, whether it failed or not.
            self.draft.push(Event { is_presumed: true, ..self.event(call, Act::Send) });
        }
        for server in served {
            let waited = signed(call.duration()) - signed(server.duration());
            let gave_up = match self.family.likely_reply(server) {
                Some(Reply::Received | Reply::Presumed) => false,
                Some(Reply::Missed) => true,
                Some(Reply::Unknown) | None => continue,
            };
            if gave_up && waited < 0 {
                continue;
            }
            // A span that outlasts its caller replied at some time before its end.
            let (time, slack) = if waited < 0 { (server.start(), server.duration()) } else { (server.end(), 0) };
            let (time, slack, to) = (signed(time), signed(slack), Some(client));
            let reply = self.draft.push(Event {
                time,
                slack,
                to,
                label: "",
                // A reply that only needs clock skew must still align the clocks, or the skew would look like a slow link.
                is_presumed: self.family.reply(server) < Some(Reply::Presumed),
                ..self.event(server, Act::Send)
            });
            // A refusal arrived before the client turned to another server.
            let later = self
                .children(call)
                .map(StoredSpan::start)
                .filter(|start| self.family.has_failed(server) && *start > server.end());
            let arrival = later.min().map_or(call.end(), |next| next.midpoint(server.end()).min(call.end()));
            if !gave_up {
                self.draft.push(Event {
                    time: signed(arrival),
                    peer: Some(reply),
                    label: "",
                    ..self.event(call, Act::Receive)
                });
            }
        }
    }
}
