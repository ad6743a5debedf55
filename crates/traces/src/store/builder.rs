//! [`StoreBuilder`]: builds a span store span by span, or by appending other builders.

use super::attributes::{Any, Attribute, AttributesMark, Packed, Rows};
use super::encoded::Encoded;
use super::logs::{LogsMark, SpanLogs};
use super::position::ReadPosition;
use super::repeated::{Progress, Repeated};
use super::spans::{Event, Resource, ResourceId, Scope, ScopeId, SpanId, SpanLink, SpanStore, SpanTraits, Urls};
use super::strings::{StringIndex, Sym};
use foldhash::fast::RandomState;
use hashbrown::HashTable;
use std::hash::{BuildHasher, Hash, Hasher};
use std::ops::Range;
use std::sync::LazyLock;
use std::sync::mpsc::SyncSender;

/// Several times the traces that a busy system has in flight between two batches.
const MAX_RECENT_TRACES: usize = 1 << 14;

/// Where a builder sends its spans, and how many it has gathered by then.
#[derive(Clone, Debug)]
pub struct Outlet {
    pub pieces: SyncSender<SpanStore>,
    pub spans: usize,
}

/// A span to be added; its strings and attribute rows are already in the builder.
#[derive(Clone, Copy, Debug, Default)]
pub struct NewSpan {
    /// The trace id; not 0.
    pub trace_id: u128,
    /// The span id; not 0.
    pub id: SpanId,
    /// The parent's span id; 0 for a root span.
    pub parent: SpanId,
    /// W3C `tracestate`, unparsed.
    pub trace_state: Sym,
    /// W3C trace flags and OTLP's is-remote bits.
    pub flags: u32,
    /// The name.
    pub name: Sym,
    /// OTLP's number of the span kind.
    pub kind: i32,
    /// Start in nanoseconds since the Unix epoch.
    pub start: u64,
    /// End in nanoseconds since the Unix epoch; 0 if the span never ended.
    pub end: u64,
    /// The attributes.
    pub attributes: Rows,
    /// OTLP's number of the status code.
    pub status_code: i32,
    /// The status message.
    pub status_message: Sym,
    /// Dropped attributes, events, links.
    pub dropped: [u32; 3],
    /// The resource.
    pub resource: ResourceId,
    /// The instrumentation scope.
    pub scope: ScopeId,
    /// Where the span was read.
    pub position: ReadPosition,
}

/// An event of the span that is added next.
pub type NewEvent = Event;
/// A link of the span that is added next.
pub type NewLink = SpanLink;

/// A resource to be added; its service and instance are found in the attributes.
pub type NewResource = Resource;
/// A scope to be added.
pub type NewScope = Scope;

/// Builds a [`SpanStore`].
///
/// Resource 0 and scope 0 are empty. A span can be added before its resource is known (OTLP/JSON fields come in any
/// order) and gets the resource later.
#[derive(Debug)]
pub struct StoreBuilder {
    pub(super) store: SpanStore,
    pub(super) strings: StringIndex,
    traces: HashTable<u32>,
    /// By the last bits of its id: the trace that a span had last. The spans of a batch are of few traces.
    recent: Vec<u32>,
    traits: HashTable<u32>,
    resources: HashTable<u32>,
    scopes: HashTable<u32>,
    /// A random seed prevents inputs crafted to cause hash collisions; nothing depends on the tables' order.
    hasher: RandomState,
    /// Attributes that are likely to come again.
    pub repeated: Repeated,
    /// Resources and scopes that are likely to come again.
    pub known_json: Encoded,
    pub known_proto: Encoded,
    /// Log records, for [`SpanStore::join_logs`]. They are not part of the finished store.
    pub logs: SpanLogs,
    /// Takes the spans in pieces, for inputs that are not to be in memory at once.
    pub outlet: Option<super::Outlet>,
    /// Spans that went to the outlet, or were passed over.
    pub(super) gone: usize,
    pub(super) count: InputCount,
    pub(super) warnings: JaegerWarnings,
}

/// How far a builder has read Jaeger's warnings.
#[derive(Debug, Default)]
pub(super) struct JaegerWarnings {
    /// The number of spans in the builder whose warnings were read.
    pub spans: usize,
    /// The traces that were cut, until a reader reports them.
    pub cut_traces: Vec<u128>,
}

/// Where the spans of the current input begin.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct InputCount {
    pub seen_before: usize,
    /// The first of them that is still in the builder.
    pub first: usize,
    /// The marks of the Redis hooks among those that went to the outlet.
    pub gone_marks: usize,
}

/// The sizes of a builder's columns, to remove what was added since ([`StoreBuilder::reset`]).
#[derive(Clone, Copy, Debug)]
pub struct StoreMark {
    strings: usize,
    attributes: AttributesMark,
    resources: usize,
    scopes: usize,
    traces: usize,
    traits: usize,
    spans: usize,
    events: usize,
    links: usize,
    logs: LogsMark,
}

impl Default for StoreBuilder {
    fn default() -> Self {
        Self::new()
    }
}

impl StoreBuilder {
    /// An empty builder.
    pub fn new() -> Self {
        let mut builder = Self {
            store: SpanStore::default(),
            strings: StringIndex::default(),
            traces: HashTable::new(),
            recent: vec![0; 256],
            traits: HashTable::new(),
            resources: HashTable::new(),
            scopes: HashTable::new(),
            hasher: RandomState::default(),
            repeated: Repeated::default(),
            known_json: Encoded::default(),
            known_proto: Encoded::default(),
            logs: SpanLogs::default(),
            outlet: None,
            gone: 0,
            count: InputCount::default(),
            warnings: JaegerWarnings::default(),
        };
        builder.resource(NewResource::default());
        builder.scope(NewScope::default());
        builder
    }

    /// The store as built so far.
    #[inline]
    pub fn store(&self) -> &SpanStore {
        &self.store
    }

    /// Finishes the store and releases unused memory.
    pub fn finish(mut self) -> SpanStore {
        let mut store = self.store;
        store.attributes.index_keys();
        Urls::index(&mut store, |store, text| self.strings.intern(&mut store.strings, text));
        if let Some(symbols) = self.strings.finish(&mut store.strings) {
            store.attributes.rename_values(&symbols);
        }
        store.processes.take();
        store.classes.take();
        store.failed.take();
        store.undecided.take();
        store.listeners.take();
        store.watermark_ns.take();
        store.strings.shrink();
        store.attributes.shrink();
        store
    }

    /// Sets the name of the input from which the next spans are read.
    pub fn begin_input(&mut self, name: &str) {
        self.store.inputs.push(name.to_owned());
    }

    /// The number of spans added so far.
    #[inline]
    pub fn len(&self) -> usize {
        self.store.len()
    }

    /// Whether no span was added yet.
    pub fn is_empty(&self) -> bool {
        self.store.is_empty()
    }

    /// Interns a string.
    pub fn string(&mut self, text: &str) -> Sym {
        self.strings.intern(&mut self.store.strings, text)
    }

    /// Interns a string; `None` if it is not UTF-8.
    #[inline]
    pub fn string_from_utf8(&mut self, text: &[u8]) -> Option<Sym> {
        self.strings.intern_bytes(&mut self.store.strings, text)
    }

    /// Interns the text of an attribute's value; `None` if it is not UTF-8. Only for attributes of spans, events and links:
    /// equal texts may get different symbols, which are made equal when the store is finished.
    #[inline]
    pub fn value_from_utf8(&mut self, key: Sym, text: &[u8]) -> Option<Sym> {
        self.strings.intern_value(&mut self.store.strings, key, text)
    }

    /// Stores a byte string.
    pub fn bytes(&mut self, bytes: &[u8]) -> Any {
        Any::Bytes(self.store.attributes.push_bytes(bytes))
    }

    /// Stores a run of attributes; runs inside it must have been stored before.
    pub fn rows(&mut self, pairs: &[Attribute]) -> Rows {
        self.store.attributes.push_rows(pairs.iter().map(|&(key, value)| (key, value.into())))
    }

    /// Like [`StoreBuilder::rows`], for readers.
    pub fn packed_rows(&mut self, pairs: &[(Sym, Packed)]) -> Rows {
        self.store.attributes.push_rows(pairs.iter().copied())
    }

    /// Stores a list of attributes that was read from this text, beside the known one.
    #[inline]
    pub fn finish_list(&mut self, progress: &Progress, text: &[u8]) -> Rows {
        self.repeated.finish(progress, text, &mut self.store.attributes)
    }

    /// Stores OTLP's reference to an entity: its schema URL and type, and the keys of its id and description.
    pub fn entity(&mut self, [schema_url, kind]: [Sym; 2], keys: [Vec<Sym>; 2]) -> Attribute {
        let [id_keys, description_keys] = keys.map(|keys| {
            let items: Vec<Attribute> = keys.into_iter().map(|key| (Sym::EMPTY, Any::Str(key))).collect();
            Any::List(self.rows(&items))
        });
        let pairs = [
            ("schemaUrl", Any::Str(schema_url)),
            ("type", Any::Str(kind)),
            ("idKeys", id_keys),
            ("descriptionKeys", description_keys),
        ];
        let pairs = pairs.map(|(name, value)| (self.string(name), value));
        (Sym::EMPTY, Any::Map(self.rows(&pairs)))
    }

    /// Stores a resource whose attributes are texts.
    pub fn resource_of(&mut self, attributes: &[(&str, &str)]) -> ResourceId {
        let pair = |&(name, value): &(&str, &str)| (self.string(name), Any::Str(self.string(value)));
        let pairs: Vec<Attribute> = attributes.iter().map(pair).collect();
        let attributes = self.rows(&pairs);
        self.resource(NewResource { attributes, ..NewResource::default() })
    }

    /// Adds a resource, or finds the equal one that is already stored.
    pub fn resource(&mut self, new: NewResource) -> ResourceId {
        let store = &mut self.store;
        let hash = hash_resource(&self.hasher, store, &new);
        let known = self.resources.find(hash, |&at| {
            let old = &store.resources[at as usize];
            old.dropped_attributes == new.dropped_attributes
                && old.schema_url == new.schema_url
                && store.attributes.same(old.attributes, new.attributes)
                && store.attributes.same(old.entities, new.entities)
        });
        if let Some(at) = known {
            let id = ResourceId(*at);
            let known = (store.resources[id.index()].attributes, store.resources[id.index()].entities);
            if known != (new.attributes, new.entities) {
                self.store.attributes.forget_last(new.entities);
                self.store.attributes.forget_last(new.attributes);
            }
            return id;
        }
        let id = store.resources.len() as u32;
        let named = store.name_resource(new, &mut self.strings);
        store.resources.push(named);
        self.store.processes.take();
        let (store, hasher) = (&self.store, &self.hasher);
        let rehash = |&at: &u32| hash_resource(hasher, store, &store.resources[at as usize]);
        self.resources.insert_unique(hash, id, rehash);
        ResourceId(id)
    }

    /// Adds a scope, or finds the equal one that is already stored.
    pub fn scope(&mut self, new: NewScope) -> ScopeId {
        let store = &self.store;
        let hash = hash_scope(&self.hasher, store, &new);
        let known = self.scopes.find(hash, |&at| {
            let old = &store.scopes[at as usize];
            store.attributes.same(old.attributes, new.attributes) && Scope { attributes: new.attributes, ..*old } == new
        });
        if let Some(at) = known {
            let id = ScopeId(*at);
            if store.scopes[id.index()].attributes != new.attributes {
                self.store.attributes.forget_last(new.attributes);
            }
            return id;
        }
        let id = store.scopes.len() as u32;
        self.store.scopes.push(new);
        let (store, hasher) = (&self.store, &self.hasher);
        self.scopes.insert_unique(hash, id, |&at| hash_scope(hasher, store, &store.scopes[at as usize]));
        ScopeId(id)
    }

    /// Adds an event to the span that is added next.
    #[inline]
    pub fn event(&mut self, event: NewEvent) {
        self.store.events.push(event);
    }

    /// Adds a link to the span that is added next. If either id is 0, it has no context, and both become 0.
    pub fn link(&mut self, mut link: NewLink) {
        if link.trace_id == 0 || link.span_id == 0 {
            (link.trace_id, link.span_id) = (0, 0);
        }
        self.store.links.push(link);
    }

    /// Adds a span, with the events and links added since the last one.
    #[inline(always)]
    pub fn span(&mut self, new: NewSpan) {
        assert!(new.id != 0 && new.trace_id != 0, "readers refuse spans without ids");
        let slot = new.trace_id as usize & (self.recent.len() - 1);
        if self.store.traces.get(self.recent[slot] as usize) != Some(&new.trace_id) {
            self.recent[slot] = self.trace(new.trace_id);
            if self.recent.len() < self.store.traces.len().min(MAX_RECENT_TRACES) {
                self.recent.extend_from_within(..);
            }
        }
        let trace = self.recent[slot];
        let traits = self.traits(SpanTraits {
            name: new.name,
            kind: new.kind,
            status_code: new.status_code,
            status_message: new.status_message,
            trace_state: new.trace_state,
            flags: new.flags,
        });
        let spans = &mut self.store.spans;
        if new.dropped != [0; 3] {
            spans.dropped.push((spans.id.len() as u32, new.dropped));
        }
        spans.trace.push(trace);
        spans.id.push(new.id);
        spans.parent.push(new.parent);
        spans.traits.push(traits);
        spans.start.push(new.start);
        spans.end.push(new.end);
        spans.attributes.push(new.attributes);
        spans.resource.push(new.resource.0);
        spans.scope.push(new.scope.0);
        spans.events_end.push(self.store.events.len() as u32);
        spans.links_end.push(self.store.links.len() as u32);
        spans.position.push(new.position.moved(0, self.store.inputs.len()));
    }

    /// The current sizes.
    #[inline]
    pub fn mark(&self) -> StoreMark {
        let store = &self.store;
        StoreMark {
            strings: store.strings.len(),
            attributes: store.attributes.mark(),
            resources: store.resources.len(),
            scopes: store.scopes.len(),
            traces: store.traces.len(),
            traits: store.traits.len(),
            spans: store.len(),
            events: store.events.len(),
            links: store.links.len(),
            logs: self.logs.mark(),
        }
    }

    /// Removes everything that was added since `mark`. O(size of what is removed).
    pub fn reset(&mut self, mark: &StoreMark) {
        self.repeated.truncate(&mark.attributes);
        self.logs.reset(&mark.logs);
        self.warnings.spans = self.warnings.spans.min(mark.spans);
        if mark.resources < self.store.resources.len() || mark.scopes < self.store.scopes.len() {
            self.known_json = Encoded::default();
            self.known_proto = Encoded::default();
        }
        let (store, hasher) = (&mut self.store, &self.hasher);
        let forget = |table: &mut HashTable<u32>, hash: u64, at: usize| {
            if let Ok(entry) = table.find_entry(hash, |known| *known as usize == at) {
                entry.remove();
            }
        };
        for at in mark.resources..store.resources.len() {
            forget(&mut self.resources, hash_resource(hasher, store, &store.resources[at]), at);
        }
        for at in mark.scopes..store.scopes.len() {
            forget(&mut self.scopes, hash_scope(hasher, store, &store.scopes[at]), at);
        }
        for (at, trace) in store.traces.iter().enumerate().skip(mark.traces) {
            forget(&mut self.traces, hasher.hash_one(trace), at);
        }
        for (at, traits) in store.traits.iter().enumerate().skip(mark.traits) {
            forget(&mut self.traits, hasher.hash_one(traits), at);
        }
        store.resources.truncate(mark.resources);
        store.processes.take();
        store.scopes.truncate(mark.scopes);
        store.traces.truncate(mark.traces);
        store.traits.truncate(mark.traits);
        self.strings.truncate(&mut store.strings, mark.strings);
        store.attributes.truncate(mark.attributes);
        store.spans.truncate(mark.spans);
        store.events.truncate(mark.events);
        store.links.truncate(mark.links);
    }

    /// Removes all spans and what they refer to, but keeps the memory.
    pub fn clear(&mut self) {
        static EMPTY: LazyLock<StoreMark> = LazyLock::new(|| StoreBuilder::new().mark());
        self.strings.clear(&mut self.store.strings);
        self.logs = SpanLogs::default();
        self.reset(&EMPTY);
    }

    /// Changes a span's id and parent.
    pub fn set_ids(&mut self, span: usize, id: SpanId, parent: SpanId) {
        assert!(id != 0, "no span is without an id");
        self.store.spans.id[span] = id;
        self.store.spans.parent[span] = parent;
    }

    /// Sets the resource of a range of spans.
    pub fn set_resource(&mut self, spans: Range<usize>, resource: ResourceId) {
        self.store.spans.resource[spans].fill(resource.0);
    }

    /// Sets the position of a range of spans in the current input.
    pub fn set_position(&mut self, spans: Range<usize>, position: ReadPosition) {
        self.store.spans.position[spans].fill(position.moved(0, self.store.inputs.len()));
    }

    /// Sets the scope of a range of spans.
    pub fn set_scope(&mut self, spans: Range<usize>, scope: ScopeId) {
        self.store.spans.scope[spans].fill(scope.0);
    }

    fn trace(&mut self, id: u128) -> u32 {
        number_of(id, &mut self.store.traces, &mut self.traces, &self.hasher)
    }

    #[inline(always)]
    fn traits(&mut self, traits: SpanTraits) -> u32 {
        number_of(traits, &mut self.store.traits, &mut self.traits, &self.hasher)
    }

    /// Appends all spans of another builder. O(size of the other builder).
    pub fn append(&mut self, other: &StoreBuilder) {
        self.logs.append(&other.logs, self.store.inputs.len());
        self.append_indexed(&other.store, Some(&other.strings));
    }

    /// Appends all spans of a store. O(size of that store).
    pub fn append_store(&mut self, other: &SpanStore) {
        self.append_indexed(other, None);
    }

    fn append_indexed(&mut self, other: &SpanStore, index: Option<&StringIndex>) {
        let rename = self.strings.merge(&mut self.store.strings, &other.strings, index);
        let offset = self.store.attributes.append(&other.attributes, &rename);
        let symbol = |sym: &Sym| rename[sym.index()];
        let shifted = |rows: &Rows| rows.shifted(offset);
        let resource = |old: &Resource| Resource {
            attributes: shifted(&old.attributes),
            schema_url: symbol(&old.schema_url),
            entities: shifted(&old.entities),
            ..*old
        };
        let scope = |old: &Scope| NewScope {
            name: symbol(&old.name),
            version: symbol(&old.version),
            attributes: shifted(&old.attributes),
            schema_url: symbol(&old.schema_url),
            ..*old
        };
        let resources: Vec<u32> = other.resources.iter().map(|old| self.resource(resource(old)).0).collect();
        let scopes: Vec<u32> = other.scopes.iter().map(|old| self.scope(scope(old)).0).collect();
        let renamed = |old: &SpanTraits| SpanTraits {
            name: symbol(&old.name),
            status_message: symbol(&old.status_message),
            trace_state: symbol(&old.trace_state),
            ..*old
        };
        let traits: Vec<u32> = other.traits.iter().map(|old| self.traits(renamed(old))).collect();
        let traces: Vec<u32> = other.traces.iter().map(|&id| self.trace(id)).collect();
        let SpanStore { spans: ours, events, links, inputs, .. } = &mut self.store;
        let known = inputs.len();
        inputs.extend_from_slice(&other.inputs);
        let first = ours.id.len() as u32;
        let (first_event, first_link) = (events.len() as u32, links.len() as u32);
        let theirs = &other.spans;
        ours.trace.extend(theirs.trace.iter().map(|&trace| traces[trace as usize]));
        ours.id.extend_from_slice(&theirs.id);
        ours.parent.extend_from_slice(&theirs.parent);
        ours.traits.extend(theirs.traits.iter().map(|&at| traits[at as usize]));
        ours.start.extend_from_slice(&theirs.start);
        ours.end.extend_from_slice(&theirs.end);
        ours.attributes.extend(theirs.attributes.iter().map(shifted));
        ours.resource.extend(theirs.resource.iter().map(|&at| resources[at as usize]));
        ours.scope.extend(theirs.scope.iter().map(|&at| scopes[at as usize]));
        ours.events_end.extend(theirs.events_end.iter().map(|end| end + first_event));
        ours.links_end.extend(theirs.links_end.iter().map(|end| end + first_link));
        ours.position.extend(theirs.position.iter().map(|position| position.moved(known, known)));
        ours.dropped.extend(theirs.dropped.iter().map(|&(span, counts)| (span + first, counts)));

        let event = |old: &Event| Event { name: symbol(&old.name), attributes: shifted(&old.attributes), ..*old };
        events.extend(other.events.iter().map(event));
        let link = |old: &SpanLink| SpanLink {
            trace_state: symbol(&old.trace_state),
            attributes: shifted(&old.attributes),
            ..*old
        };
        links.extend(other.links.iter().map(link));
    }
}

/// The position of an item in a list without duplicates.
#[inline(always)]
fn number_of<T: Copy + Eq + Hash>(item: T, all: &mut Vec<T>, known: &mut HashTable<u32>, hasher: &RandomState) -> u32 {
    let hash = hasher.hash_one(item);
    if let Some(at) = known.find(hash, |&at| all[at as usize] == item) {
        return *at;
    }
    let at = all.len() as u32;
    all.push(item);
    known.insert_unique(hash, at, |&at| hasher.hash_one(all[at as usize]));
    at
}

fn hash_resource(hasher: &RandomState, store: &SpanStore, resource: &Resource) -> u64 {
    let mut state = hasher.build_hasher();
    hash_rows(store, resource.attributes, &mut state);
    hash_rows(store, resource.entities, &mut state);
    (resource.dropped_attributes, resource.schema_url).hash(&mut state);
    state.finish()
}

fn hash_scope(hasher: &RandomState, store: &SpanStore, scope: &Scope) -> u64 {
    let mut state = hasher.build_hasher();
    hash_rows(store, scope.attributes, &mut state);
    (scope.name, scope.version, scope.dropped_attributes, scope.schema_url).hash(&mut state);
    state.finish()
}

/// Hashes a run and its nested runs. Uses an explicit stack instead of recursion.
pub(super) fn hash_rows(store: &SpanStore, rows: Rows, state: &mut impl Hasher) {
    let mut todo = vec![rows];
    while let Some(rows) = todo.pop() {
        store.attributes.pairs(rows).len().hash(state);
        for (key, value) in store.attributes.pairs(rows) {
            key.hash(state);
            match value {
                Any::Empty => 0.hash(state),
                Any::Str(sym) => sym.hash(state),
                Any::Bool(value) => value.hash(state),
                Any::Int(value) => value.hash(state),
                Any::Double(value) => value.to_bits().hash(state),
                Any::Bytes(id) => store.attributes.bytes(id).hash(state),
                Any::List(rows) | Any::Map(rows) => todo.push(rows),
            }
        }
    }
}
