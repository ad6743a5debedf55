//! The span store's columns and the views that read them.

use super::attributes::{Any, Attributes, Rows};
use super::identity::ProcessIdentity;
use super::lists::Lists;
use super::position::{PositionUnit, ReadPosition};
use super::strings::{Strings, Sym};
use crate::trace_context::{KeyRules, MalformedHeader, TraceState};
use fixedbitset::FixedBitSet;
use foldhash::{HashMap, HashSet};
use serde::{Deserialize, Serialize};
use std::sync::OnceLock;

/// The attributes with URLs in a store, and the symbols of their servers.
#[derive(Clone, Debug, Default)]
pub(super) struct Urls {
    pub(super) keys: Vec<Sym>,
    pub(super) servers: HashMap<String, Sym>,
    /// Service and name of the operations with too many servers.
    pub(super) scattered: HashSet<(Sym, Sym)>,
}

/// A span's 64-bit id; 0 is "none".
pub type SpanId = u64;

/// An OTLP resource: the process, host or service that recorded a span.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Resource {
    /// The attributes.
    pub attributes: Rows,
    /// Number of attributes that the exporter dropped.
    pub dropped_attributes: u32,
    /// The schema URL.
    pub schema_url: Sym,
    /// OTLP's entity references, as a list of maps.
    pub entities: Rows,
    /// `service.name`; empty if the resource has none.
    pub service: Sym,
    /// Identifies one running process of the service: `service.instance.id`, else `k8s.pod.name`, else the host with
    /// `process.pid`; empty if the resource has none of them.
    pub instance: Sym,
    /// `host.name`, else `hostname`, `host.id`, `k8s.node.name`, `host.ip` or `ip`; empty if the resource has none of them.
    pub host: Sym,
}

impl Resource {
    /// The service, and the instance or else the host.
    #[inline]
    pub fn process(&self) -> (Sym, Sym) {
        (self.service, if self.instance == Sym::EMPTY { self.host } else { self.instance })
    }
}

/// An instrumentation scope.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Scope {
    /// The name.
    pub name: Sym,
    /// The version.
    pub version: Sym,
    /// The attributes.
    pub attributes: Rows,
    /// Number of attributes that the exporter dropped.
    pub dropped_attributes: u32,
    /// The schema URL.
    pub schema_url: Sym,
}

/// The index of a [`Resource`] in its store.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ResourceId(pub(super) u32);

/// The index of a [`Scope`] in its store.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ScopeId(pub(super) u32);

impl ResourceId {
    /// The index, dense from 0.
    #[inline]
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

impl ScopeId {
    /// The index, dense from 0.
    #[inline]
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// A span's kind. The store keeps numbers that OTLP does not define; they are read as `Unspecified`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SpanKind {
    /// No kind, or one that OTLP does not define.
    Unspecified,
    /// An internal operation.
    Internal,
    /// The processing of a request.
    Server,
    /// A request to another service.
    Client,
    /// The sending of a message.
    Producer,
    /// The processing of a message.
    Consumer,
}

words! { SpanKind:
    Unspecified = "unspecified", Internal = "internal", Server = "server", Client = "client", Producer = "producer",
    Consumer = "consumer",
}

impl SpanKind {
    /// The kind that a word in a table names, in any case. SkyWalking has words of its own.
    pub fn of_word(word: &str) -> Option<Self> {
        let of_skywalking = [("local", Self::Internal), ("entry", Self::Server), ("exit", Self::Client)];
        let mut names = Self::ALL.into_iter().map(|kind| (kind.id(), kind)).chain(of_skywalking);
        names.find(|(name, _)| name.eq_ignore_ascii_case(word)).map(|(_, kind)| kind)
    }
}

/// A span's status code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum StatusCode {
    /// No status was set.
    Unset,
    /// Explicitly successful.
    Ok,
    /// Failed.
    Error,
}

words!(StatusCode: Unset = "unset", Ok = "ok", Error = "error");

/// Spans, in the order in which they were read.
#[derive(Clone, Debug, Default)]
pub struct SpanStore {
    pub(super) strings: Strings,
    pub(super) attributes: Attributes,
    pub(super) resources: Vec<Resource>,
    /// By resource.
    pub(super) processes: OnceLock<Vec<ProcessIdentity>>,
    pub(super) scopes: Vec<Scope>,
    pub(super) traces: Vec<u128>,
    pub(super) traits: Vec<SpanTraits>,
    pub(super) spans: SpanColumns,
    pub(super) events: Vec<Event>,
    pub(super) links: Vec<SpanLink>,
    pub(super) inputs: Vec<String>,
    pub(super) urls: Urls,
    /// About all spans of the inputs, if these are only some of them.
    pub(crate) whole: Option<super::synopsis::Whole>,
    /// Whether it is known that no two spans of a trace have the same id.
    pub(super) has_distinct_ids: bool,
    /// Filled by `calls`, which defines what a class and a failure are.
    pub(crate) classes: OnceLock<super::classes::Classes>,
    pub(crate) failed: OnceLock<FixedBitSet>,
    pub(crate) undecided: OnceLock<FixedBitSet>,
    /// Whether a span whose fields contradict each other has failed; `None`: it is undecided.
    pub(crate) contradiction_fails: Option<bool>,
    /// Filled by `calls`: the spans that only listen beside the work of their parent.
    pub(crate) listeners: OnceLock<FixedBitSet>,
    pub(super) watermark_ns: OnceLock<u64>,
}

/// Fields that are the same in many spans; each combination is stored once.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct SpanTraits {
    pub(super) name: Sym,
    pub(super) kind: i32,
    pub(super) status_code: i32,
    pub(super) status_message: Sym,
    pub(super) trace_state: Sym,
    pub(super) flags: u32,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct SpanColumns {
    pub(super) trace: Vec<u32>,
    pub(super) id: Vec<SpanId>,
    pub(super) parent: Vec<SpanId>,
    /// Index in [`SpanStore::traits`].
    pub(super) traits: Vec<u32>,
    pub(super) start: Vec<u64>,
    pub(super) end: Vec<u64>,
    pub(super) attributes: Vec<Rows>,
    pub(super) resource: Vec<u32>,
    pub(super) scope: Vec<u32>,
    /// End index of each span's events and links; they start at the end index of the previous span.
    pub(super) events_end: Vec<u32>,
    pub(super) links_end: Vec<u32>,
    pub(super) position: Vec<ReadPosition>,
    /// Dropped attributes, events and links by span; only spans that dropped some have an entry.
    pub(super) dropped: Vec<(u32, [u32; 3])>,
}

impl SpanColumns {
    pub(super) fn truncate(&mut self, count: usize) {
        self.trace.truncate(count);
        self.id.truncate(count);
        self.parent.truncate(count);
        self.traits.truncate(count);
        self.start.truncate(count);
        self.end.truncate(count);
        self.attributes.truncate(count);
        self.resource.truncate(count);
        self.scope.truncate(count);
        self.events_end.truncate(count);
        self.links_end.truncate(count);
        self.position.truncate(count);
        self.dropped.truncate(self.dropped.partition_point(|(span, _)| (*span as usize) < count));
    }
}

/// An event of a span.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Event {
    /// Time in nanoseconds since the Unix epoch.
    pub time: u64,
    /// The name.
    pub name: Sym,
    /// The attributes.
    pub attributes: Rows,
    /// Number of attributes that the exporter dropped.
    pub dropped_attributes: u32,
}

/// A link of a span to another.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SpanLink {
    /// The trace id of the linked span.
    pub trace_id: u128,
    /// The span id of the linked span.
    pub span_id: SpanId,
    /// W3C `tracestate` of the linked span, unparsed.
    pub trace_state: Sym,
    /// The attributes.
    pub attributes: Rows,
    /// Number of attributes that the exporter dropped.
    pub dropped_attributes: u32,
    /// W3C trace flags and OTLP's is-remote bits.
    pub flags: u32,
}

impl SpanLink {
    /// Whether it names a span. Otherwise both ids are 0, and it stands for a message that carried no context.
    pub fn has_context(&self) -> bool {
        self.span_id != 0
    }
}

impl SpanStore {
    /// The number of spans.
    #[inline]
    pub fn len(&self) -> usize {
        self.spans.id.len()
    }

    /// Whether the store is empty.
    pub fn is_empty(&self) -> bool {
        self.spans.id.is_empty()
    }

    /// The approximate size in memory, in bytes.
    pub fn size(&self) -> usize {
        // The sizes of one row of the columns, and of the tables beside them.
        let rows = 80 * self.len() + 24 * self.events.len() + 48 * self.links.len();
        let tables = 48 * (self.resources.len() + self.scopes.len() + self.traits.len()) + 16 * self.traces.len();
        rows + tables + self.strings.size() + self.attributes.size()
    }

    /// One span, by its position.
    #[inline]
    pub fn span(&self, index: usize) -> StoredSpan<'_> {
        debug_assert!(index < self.len());
        StoredSpan { store: self, index }
    }

    /// All spans, in order.
    #[inline]
    pub fn iter(&self) -> impl ExactSizeIterator<Item = StoredSpan<'_>> {
        (0..self.len()).map(|index| StoredSpan { store: self, index })
    }

    /// The symbol of a key, if any attribute has it. O(distinct keys).
    pub fn key(&self, name: &str) -> Option<Sym> {
        self.attributes.keys().find(|key| self.strings.bytes(*key) == name.as_bytes())
    }

    /// The symbols of those keys that any attribute has, in the given order.
    pub fn keys(&self, names: &[&str]) -> Vec<Sym> {
        names.iter().filter_map(|name| self.key(name)).collect()
    }

    /// The symbol of a name, if any span event has it. O(events).
    pub fn event_name(&self, name: &str) -> Option<Sym> {
        self.events.iter().map(|event| event.name).find(|event| self.strings.bytes(*event) == name.as_bytes())
    }

    /// Whether a span may have a `tracestate`. O(distinct names and statuses).
    pub(crate) fn has_trace_states(&self) -> bool {
        self.traits.iter().any(|traits| traits.trace_state != Sym::EMPTY)
    }

    /// Whether any span has a link.
    pub fn has_links(&self) -> bool {
        !self.links.is_empty()
    }

    /// Whether an exporter has dropped a link of any span.
    pub(crate) fn has_dropped_links(&self) -> bool {
        self.spans.dropped.iter().any(|(_, [.., links])| *links > 0)
    }

    /// All strings.
    pub fn strings(&self) -> &Strings {
        &self.strings
    }

    /// The symbols of some texts, which are added if they are new. O(all strings).
    pub fn symbols(&mut self, texts: &[&str]) -> Vec<Sym> {
        self.strings.intern_all(texts)
    }

    /// The text of a symbol.
    #[inline]
    pub fn text(&self, sym: Sym) -> &str {
        self.strings.get(sym)
    }

    /// Parses the `tracestate` of a span or a link according to W3C Trace Context Level 2.
    ///
    /// # Errors
    /// When the value is malformed, so that a propagator would have to drop it.
    pub fn read_trace_state(&self, state: Sym) -> Result<TraceState, MalformedHeader> {
        TraceState::parse([self.text(state)], KeyRules::Two)
    }

    /// All attributes.
    #[inline]
    pub fn attributes(&self) -> &Attributes {
        &self.attributes
    }

    /// An integer, also if it was recorded as text.
    #[inline]
    pub fn integer(&self, value: Any) -> Option<i64> {
        match value {
            Any::Int(number) => Some(number),
            Any::Str(text) => self.text(text).parse().ok(),
            _ => None,
        }
    }

    /// Distinct trace ids, in order of first appearance; [`StoredSpan::trace`] indexes them.
    #[inline]
    pub fn traces(&self) -> &[u128] {
        &self.traces
    }

    /// Distinct resources, in order of first appearance.
    #[inline]
    pub fn resources(&self) -> &[Resource] {
        &self.resources
    }

    /// Distinct scopes, in order of first appearance.
    pub fn scopes(&self) -> &[Scope] {
        &self.scopes
    }

    /// The earliest recorded start time of each trace; `None` if no span of the trace has one. O(spans).
    pub fn trace_starts(&self) -> Vec<Option<u64>> {
        let mut starts: Vec<Option<u64>> = vec![None; self.traces.len()];
        for span in self.iter().filter(|span| span.start() > 0) {
            let start = &mut starts[span.trace()];
            *start = Some(start.map_or(span.start(), |known| known.min(span.start())));
        }
        starts
    }

    /// The spans of each trace. O(spans).
    pub fn spans_by_trace(&self) -> Lists<u32> {
        Lists::new(self.traces.len(), self.spans.trace.iter().zip(0..).map(|(&trace, span)| (trace, span)))
    }
}

/// A view of one span.
#[derive(Clone, Copy, Debug)]
pub struct StoredSpan<'a> {
    store: &'a SpanStore,
    index: usize,
}

impl<'a> StoredSpan<'a> {
    #[inline]
    pub fn store(self) -> &'a SpanStore {
        self.store
    }

    /// The span's position in the store.
    #[inline]
    pub fn index(self) -> usize {
        self.index
    }

    #[inline]
    fn traits(self) -> &'a SpanTraits {
        &self.store.traits[self.store.spans.traits[self.index] as usize]
    }

    /// The numbers of its resource, its scope, name, kind and status. Its `tracestate` may have an id.
    #[inline]
    pub(crate) fn shared_fields(self) -> [u32; 6] {
        let SpanTraits { name, kind, status_code, status_message, .. } = *self.traits();
        [self.resource_id().0, self.scope_id().0, name.0, kind as u32, status_code as u32, status_message.0]
    }

    /// Index of the span's trace in [`SpanStore::traces`].
    #[inline]
    pub fn trace(self) -> usize {
        self.store.spans.trace[self.index] as usize
    }

    /// Where the span was read; [`SpanStore::place`] names the input.
    #[inline]
    pub fn position(self) -> ReadPosition {
        self.store.spans.position[self.index]
    }

    /// The trace id.
    #[inline]
    pub fn trace_id(self) -> u128 {
        self.store.traces[self.trace()]
    }

    /// The span id.
    #[inline]
    pub fn id(self) -> SpanId {
        self.store.spans.id[self.index]
    }

    /// The parent's span id; 0 for a root span.
    #[inline]
    pub fn parent(self) -> SpanId {
        self.store.spans.parent[self.index]
    }

    /// W3C `tracestate`, as recorded; [`SpanStore::read_trace_state`] parses it.
    #[inline]
    pub fn trace_state(self) -> Sym {
        self.traits().trace_state
    }

    /// W3C trace flags and OTLP's is-remote bits.
    pub fn flags(self) -> u32 {
        self.traits().flags
    }

    /// The span's name, as a symbol.
    #[inline]
    pub fn name(self) -> Sym {
        self.traits().name
    }

    /// The span's name.
    #[inline]
    pub fn name_text(self) -> &'a str {
        self.store.text(self.name())
    }

    /// The span kind.
    #[inline]
    pub fn kind(self) -> SpanKind {
        match self.kind_number() {
            1 => SpanKind::Internal,
            2 => SpanKind::Server,
            3 => SpanKind::Client,
            4 => SpanKind::Producer,
            5 => SpanKind::Consumer,
            _ => SpanKind::Unspecified,
        }
    }

    /// The span kind's number, as recorded.
    #[inline]
    pub fn kind_number(self) -> i32 {
        self.traits().kind
    }

    /// Start, in nanoseconds since the Unix epoch.
    #[inline]
    pub fn start(self) -> u64 {
        self.store.spans.start[self.index]
    }

    /// End, in nanoseconds since the Unix epoch; 0 if the span never ended.
    #[inline]
    pub fn end(self) -> u64 {
        self.store.spans.end[self.index]
    }

    /// Whether the duration is known: start and end were recorded, in this order.
    #[inline]
    pub fn is_timed(self) -> bool {
        self.start() != 0 && self.end() >= self.start()
    }

    /// Duration in nanoseconds; 0 if start or end is missing, or if the end is before the start.
    #[inline]
    pub fn duration(self) -> u64 {
        if self.start() == 0 { 0 } else { self.end().saturating_sub(self.start()) }
    }

    /// The rows of the span's attributes in [`SpanStore::attributes`].
    #[inline]
    pub fn attributes(self) -> Rows {
        self.store.spans.attributes[self.index]
    }

    /// The value of the attribute with this key.
    #[inline]
    pub fn attribute(self, key: Sym) -> Option<Any> {
        self.store.attributes.find(self.attributes(), key)
    }

    /// The status code.
    #[inline]
    pub fn status(self) -> StatusCode {
        match self.status_number() {
            1 => StatusCode::Ok,
            2 => StatusCode::Error,
            _ => StatusCode::Unset,
        }
    }

    /// The status code's number, as recorded.
    #[inline]
    pub fn status_number(self) -> i32 {
        self.traits().status_code
    }

    /// The status message.
    #[inline]
    pub fn status_message(self) -> Sym {
        self.traits().status_message
    }

    /// The index of the span's resource.
    #[inline]
    pub fn resource_id(self) -> ResourceId {
        ResourceId(self.store.spans.resource[self.index])
    }

    /// The span's resource.
    #[inline]
    pub fn resource(self) -> &'a Resource {
        &self.store.resources[self.resource_id().index()]
    }

    /// The process that recorded the span, as far as the resources say: the service, and its instance or else its host.
    #[inline]
    pub fn process(self) -> (Sym, Sym) {
        self.store.resources[self.process_id().index()].process()
    }

    /// The index of the span's instrumentation scope.
    pub fn scope_id(self) -> ScopeId {
        ScopeId(self.store.spans.scope[self.index])
    }

    /// The span's instrumentation scope.
    pub fn scope(self) -> &'a Scope {
        &self.store.scopes[self.scope_id().index()]
    }

    /// `service.name`, as a symbol.
    #[inline]
    pub fn service(self) -> Sym {
        self.resource().service
    }

    /// `service.name`.
    #[inline]
    pub fn service_text(self) -> &'a str {
        self.store.text(self.service())
    }

    /// Numbers of dropped attributes, events and links, as reported by the exporter.
    pub fn dropped(self) -> [u32; 3] {
        let dropped = &self.store.spans.dropped;
        match dropped.binary_search_by_key(&(self.index as u32), |(span, _)| *span) {
            Ok(at) => dropped[at].1,
            Err(_) => [0; 3],
        }
    }

    /// The span's events, in recorded order.
    #[inline]
    pub fn events(self) -> impl ExactSizeIterator<Item = Event> + 'a {
        self.store.events[run(&self.store.spans.events_end, self.index)].iter().copied()
    }

    /// The span's links, in recorded order.
    #[inline]
    pub fn links(self) -> impl ExactSizeIterator<Item = SpanLink> + 'a {
        self.store.links[run(&self.store.spans.links_end, self.index)].iter().copied()
    }

    /// Those of its links that name a span.
    pub fn links_with_context(self) -> impl Iterator<Item = SpanLink> + 'a {
        self.links().filter(SpanLink::has_context)
    }
}

#[inline]
fn run(ends: &[u32], index: usize) -> std::ops::Range<usize> {
    let start = if index == 0 { 0 } else { ends[index - 1] };
    start as usize..ends[index] as usize
}

impl SpanStore {
    /// The names of the inputs that were read, in order.
    pub fn inputs(&self) -> &[String] {
        &self.inputs
    }

    /// The name of a position's input, and the position in it; `None` if the position is unknown.
    pub fn place(&self, position: ReadPosition) -> Option<(&str, PositionUnit, u64)> {
        let (unit, number) = position.get()?;
        Some((self.inputs.get(position.input()?)?, unit, number))
    }
}
