//! The operations of spans before they become a history, and what could not be turned into operations.

use super::clusters::ClusterNames;
use super::commands::Connections;
use super::loopback::LocalServers;
use super::selection::Selections;
use super::{Extracted, Reader, SpanOperation};
use crate::store::{SpanStore, StoredSpan, Sym};
use causet_checkers::PlainHistory;
use causet_checkers::history::commands::{Flush, Parse};
use causet_checkers::history::{
    Complete, Completion, Crossing, Declaration, History, HistoryBuilder, Loss, OPEN, Period, Placement, Recording,
    Value,
};
use causet_checkers::models::{self, Options};
use causet_checkers::order::Sort;
use std::borrow::{Borrow, Cow};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// An operation with its span and its interval.
pub(super) struct Draft {
    /// `None` unless it is a command of Redis or a server like it.
    pub command_fields: Option<Value>,
    pub span: usize,
    pub call: i64,
    pub ret: Option<i64>,
    pub operation: SpanOperation,
}

impl Draft {
    /// Whether it may have put an element into a collection.
    fn is_insertion(&self) -> bool {
        self.operation.completion != Completion::Fail && models::inserts_element(&self.operation.function)
    }
}

/// A span because of which some keys can't be said to hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DoubtedSpan {
    pub span: usize,
    /// The keys, as far as they are known.
    pub keys: Vec<Value>,
    pub reason: String,
    /// Whether the span may have changed the keys, so that they can't be violated either.
    pub changes_state: bool,
    /// Whether it may also have changed keys that later spans use.
    pub reaches_any_key: bool,
    /// The only database in which it may have done so.
    pub database: Option<String>,
    /// When it may have changed them, if violations outside of that period are still real.
    pub period: Option<Loss>,
}

impl DoubtedSpan {
    /// A violation of these keys would still be real.
    pub fn unverified(span: usize, keys: Vec<Value>, reason: String) -> Self {
        Self { span, keys, reason, changes_state: false, reaches_any_key: false, database: None, period: None }
    }

    pub(super) fn unknown_state(span: usize, keys: Vec<Value>, reason: String) -> Self {
        Self { changes_state: true, ..Self::unverified(span, keys, reason) }
    }
}

/// Where an operation of a stream ran. Operations on one key may be on different objects if their origins differ.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Origin {
    /// The database or the consumer group.
    pub domain: String,
    pub server: String,
    /// Whether the server acknowledged a write.
    pub is_writable: bool,
}

/// What is remembered between the parts of a stream of spans.
#[derive(Default)]
pub struct Stream {
    pub(super) presence: super::presence::Presence,
    pub(super) connections: Connections,
    pub(super) selections: Selections,
    pub(super) clusters: ClusterNames,
    pub(super) local_servers: LocalServers,
}

impl Stream {
    /// The loss that stands for [`Recording::losses_by_key`] of hosts that may each have their own server.
    pub fn loss_between_hosts(&self) -> Option<Loss> {
        self.local_servers.loss()
    }
}

/// Which operations are extracted.
#[derive(Clone, Copy, Default)]
pub struct Scope {
    pub period: Period,
    /// Whether the caller has the model of Redis strings, and allows for [`DoubtedSpan::period`]. Otherwise, a key loses all its
    /// operations to a write that is no `put` or `delete`.
    pub has_redis_model: bool,
}

pub(super) fn nanos(time: u64) -> i64 {
    i64::try_from(time).unwrap_or(i64::MAX)
}

impl Scope {
    /// Whether a span may have had an effect within the period.
    pub(super) fn includes(self, span: StoredSpan<'_>) -> bool {
        let end = if span.end() == 0 || super::is_error(span) { OPEN } else { nanos(span.end()) };
        self.period.place(nanos(span.start()), end) != Placement::Outside
    }
}

/// All that the spans of a store say about operations.
#[derive(Default)]
pub struct Extraction {
    pub(super) drafts: Vec<Draft>,
    /// The processes that are named after a service or its instance, which may serve requests concurrently.
    pub(super) inferred: BTreeSet<String>,
    pub(super) scope: Scope,
    /// Whether all operations are commands of Redis or a server like it.
    pub is_cache: bool,
    /// The calls on keys that some process does not record.
    pub unselected: u64,
    /// Whether some commands on several keys must take effect together.
    pub has_batches: bool,
    /// As in [`Extracted`].
    pub refused: Vec<(usize, String)>,
    pub blind: Vec<String>,
    pub idle: Option<String>,
    pub conflict: Option<(usize, String, String)>,
    /// Whether a sampler has dropped traces like those that carry the operations.
    pub is_sampled: bool,
    /// In order of their spans.
    pub doubts: Vec<DoubtedSpan>,
    /// By span: what was assumed to make its operation.
    pub assumptions: BTreeMap<usize, Vec<Cow<'static, str>>>,
    /// Only of a stream, whose keys have their plain names: where each key was used.
    pub origins: Vec<(Value, Origin)>,
    /// See [`Recording::hosts`].
    pub(super) hosts: BTreeMap<String, Arc<str>>,
    /// See [`Recording::services`].
    pub(super) services: BTreeMap<String, Arc<str>>,
    /// By key: the elements that were inserted before the period.
    pub(super) inserted_earlier: BTreeMap<Value, BTreeSet<Value>>,
    /// By key: when it may have passed to the local server of another host.
    pub(super) handovers: BTreeMap<Value, Vec<Loss>>,
    /// Only of a stream, whose other keys are not known here.
    pub flushes: Vec<Flush>,
    /// Whether a command has `causet.private`.
    pub has_private_values: bool,
    /// See [`Recording::has_numerals`].
    pub has_numerals: bool,
    /// The spans and keys of the `causet.op.…` attributes that nothing reads.
    pub(super) unread: Vec<(usize, Sym)>,
    /// Whether all operations are from the simulator, and recorded from the start of its run.
    pub has_simulated_start: bool,
    /// By span: the fields that declare the level of its operation.
    pub(super) declarations: BTreeMap<usize, Value>,
    /// See [`Recording::crossing`].
    pub(super) crossing: BTreeMap<u64, Crossing>,
}

impl Extraction {
    pub(super) fn add(&mut self, reader: &Reader<'_>, span: StoredSpan<'_>, operation: SpanOperation) {
        match reader.declarations.fields(span) {
            Ok(Value::Nil) => {}
            Ok(fields) => _ = self.declarations.insert(span.index(), fields),
            Err(error) => return self.refused.push((span.index(), format!("causet.op.promise: {error}"))),
        }

        if operation.process == reader.processes.name(span)
            && super::find(span, reader.process).is_none()
            && !self.inferred.contains(&operation.process)
        {
            self.inferred.insert(operation.process.clone());
        }
        let host = span.store().text(span.process_identity().machine);
        if !host.is_empty() && !self.hosts.contains_key(&operation.process) {
            self.hosts.insert(operation.process.clone(), host.into());
        }

        match reader.interval(span) {
            Ok((call, ret)) if ret.is_some_and(|ret| ret < call) => {
                let SpanOperation { function, process, .. } = operation;
                self.refused
                    .push((span.index(), format!("`{function}` of process {process} returns before it was called")));
            }
            Ok((call, ret)) => {
                self.add_within_period(Draft { span: span.index(), call, ret, operation, command_fields: None });
            }
            Err(reason) => self.refused.push((span.index(), reason)),
        }
    }

    fn add_within_period(&mut self, mut draft: Draft) {
        let is_pending = draft.operation.completion == Completion::Info;
        let is_early = self.scope.period.since.is_some_and(|since| draft.call < since);
        let ret = draft.ret.filter(|_| !(is_pending || is_early && self.may_land_late(&draft)));
        match self.scope.period.place(draft.call, ret.unwrap_or(OPEN)) {
            Placement::Outside => {
                if is_early && draft.is_insertion() {
                    self.inserted_earlier.entry(draft.operation.key).or_default().insert(draft.operation.input);
                }
                return;
            }
            Placement::Straddling if draft.operation.completion != Completion::Fail => {
                let completion = std::mem::replace(&mut draft.operation.completion, Completion::Info);
                if let (true, Some(ret), Completion::Ok(output)) = (is_early, ret, completion) {
                    self.crossing.insert(draft.span as u64, Crossing { ret, output });
                }
            }
            Placement::Straddling | Placement::Inside => {}
        }
        if self.scope.period.place(draft.call, draft.ret.unwrap_or(OPEN)) != Placement::Inside {
            draft.operation.disputed_output = None;
        }
        self.drafts.push(draft);
    }

    /// Whether it is a write with a weak promise, which may take effect at any time after its call.
    fn may_land_late(&self, draft: &Draft) -> bool {
        let Some(Value::Map(fields)) = self.declarations.get(&draft.span) else { return false };
        let is_weak = |promise: &str| !promise.contains("linearizable") && !promise.contains("strict-serializable");
        let SpanOperation { function, completion, .. } = &draft.operation;
        Declaration::in_record(fields).promise.is_some_and(is_weak)
            && !matches!(&**function, "get" | "read")
            && *completion != Completion::Fail
    }

    pub(super) fn assume(&mut self, span: usize, text: impl Into<Cow<'static, str>>) {
        self.assumptions.entry(span).or_default().push(text.into());
    }

    /// Orders everything by span, and removes the operations on keys whose state is unknown.
    pub(super) fn finish(&mut self, store: &SpanStore) {
        self.doubts.retain(|doubt| self.scope.includes(store.span(doubt.span)));
        self.refused.retain(|(span, _)| self.scope.includes(store.span(*span)));

        self.doubts.order_by_number(|doubt| doubt.span);
        self.refused.sort();
        self.refused.dedup();
        let unbounded = self.doubts.iter().filter(|doubt| doubt.changes_state && doubt.period.is_none());
        let unknown: BTreeSet<&Value> = unbounded.flat_map(|doubt| &doubt.keys).collect();
        self.drafts.retain(|draft| !unknown.contains(&draft.operation.key));
        if !self.drafts.is_sorted_by_key(|draft| draft.span) {
            self.drafts.order_by_number(|draft| draft.span);
        }
    }

    /// Keeps only what some spans say.
    pub fn select(&mut self, by_span: &[bool]) {
        self.drafts.retain(|draft| by_span[draft.span]);
        self.refused.retain(|(span, _)| by_span[*span]);
        self.unread.retain(|(span, _)| by_span[*span]);
        // The keys of such a doubt have lost their operations, also the selected ones.
        self.doubts.retain(|doubt| by_span[doubt.span] || doubt.changes_state);
    }

    /// What the spans tell about the recording of the history.
    pub fn recording(&self) -> Recording {
        let commands = self.drafts.iter().filter(|draft| !self.is_cache && draft.command_fields.is_some());
        let mut recording = Recording {
            cache_keys: commands.map(|draft| draft.operation.key.clone()).collect(),
            hosts: self.hosts.clone(),
            services: self.services.clone(),
            losses_by_key: self.handovers.clone(),
            is_excerpt: self.scope.period.since.is_some(),
            since: self.scope.period.since,
            crossing: Arc::new(self.crossing.clone()),
            is_cache: self.is_cache,
            has_private_values: self.has_private_values,
            has_numerals: self.has_numerals,
            ..Recording::default()
        };
        for draft in self.drafts.iter().take_while(|_| !self.inserted_earlier.is_empty()) {
            let SpanOperation { key, input, .. } = &draft.operation;
            if draft.is_insertion() && self.inserted_earlier.get(key).is_some_and(|earlier| earlier.contains(input)) {
                recording.reinserted.entry(key.clone()).or_default().insert(input.clone());
            }
        }

        for doubt in &self.doubts {
            let Some(period) = &doubt.period else { continue };
            if doubt.reaches_any_key {
                period.clone().append_to(&mut recording.losses);
            }
            for key in &doubt.keys {
                period.clone().append_to(recording.losses_by_key.entry(key.clone()).or_default());
            }
        }
        recording
    }

    /// The history. Its positions are those of the spans.
    pub fn history(&self) -> History {
        self.build(self.drafts.iter(), false)
    }

    /// The history if the outputs of spans with the status error are real responses.
    pub fn history_with_disputed_outputs(&self) -> History {
        self.build(self.drafts.iter(), true)
    }

    /// The spans and keys of the operations that have the status error and an output.
    pub fn disputed(&self) -> impl Iterator<Item = (usize, &Value)> {
        let disputed = self.drafts.iter().filter(|draft| draft.operation.disputed_output.is_some());
        disputed.map(|draft| (draft.span, &draft.operation.key))
    }

    /// Like [`Self::history`], but frees the operations as it goes, unless some are disputed and so need a second history.
    pub fn take_history(&mut self) -> History {
        if self.disputed().next().is_some() {
            return self.history();
        }
        let drafts = std::mem::take(&mut self.drafts);
        self.build(super::releasing(drafts), false)
    }

    fn build(&self, drafts: impl Iterator<Item = impl Borrow<Draft>>, trusts_outputs: bool) -> History {
        let mut builder = HistoryBuilder::new();
        for draft in drafts {
            let Draft { span, call, ret, operation, command_fields } = draft.borrow();
            let SpanOperation { process, function, key, input, completion, disputed_output } = operation;
            let trusted = disputed_output.clone().filter(|_| trusts_outputs);
            let completion = trusted.map_or_else(|| completion.clone(), Completion::Ok);
            let (key, input) = (key.clone(), input.clone());
            builder.set_position(*span as u64);
            if let Some(fields) = command_fields.as_ref().or_else(|| self.declarations.get(span)) {
                builder.set_fields(fields.clone());
            }
            // `add` has checked the interval.
            let _ = builder.operation(Complete { process, function, key, input, call: *call, ret: *ret, completion });
        }
        builder.finish().with_inferred_processes(|name| self.inferred.contains(name))
    }

    /// The spans that did not become operations as they are, each once, with the reason. Each withholds a pass, in the
    /// store and live, unless the check is lenient.
    pub fn unusable(&self) -> Vec<(usize, String)> {
        let doubted = self.doubts.iter().map(|doubt| (doubt.span, doubt.reason.clone()));
        let mut all: Vec<(usize, String)> = self.refused.iter().cloned().chain(doubted).collect();
        all.order_by_number(|(span, _)| *span);
        all.dedup_by_key(|(span, _)| *span);
        all
    }
}

impl Extracted {
    pub(super) fn new(extraction: Extraction, store: &SpanStore, parse: Parse<'_>) -> Self {
        let (mut history, mut refused) = (extraction.history(), extraction.unusable());
        if extraction.drafts.iter().any(|draft| draft.command_fields.is_some()) {
            let plain = history.recorded(extraction.recording()).to_plain(Options(&[]), parse);
            history = plain.history;

            let omitted = plain.omitted_positions.into_iter();
            refused.extend(omitted.map(|span| (span as usize, PlainHistory::WHY_OMITTED.to_owned())));
            refused.order_by_number(|(span, _)| *span);
            refused.dedup_by_key(|(span, _)| *span);
        }

        let spans = (0..).map_while(|index| history.position(index)).map(|span| span as u32).collect();
        let unread = extraction.unread_attributes(store);
        let Extraction { blind, idle, conflict, .. } = extraction;
        Self { history, spans, refused, blind, idle, conflict, unread }
    }
}
