//! Spans as they travel between machines, with their positions and their order in the inputs.

use crate::pipeline::cluster::splits::Shift;
use crate::pipeline::cluster::{Task, from_block, to_block};
use crate::store::{
    Any, NewEvent, NewLink, NewResource, NewScope, NewSpan, ReadPosition, ResourceId, Rows, ScopeId, SpanStore,
    StoreBuilder, StoredSpan, Sym, trace_key,
};
use causet_checkers::order::Sort;
use foldhash::HashMap;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The number of a string in its block.
type Text = u32;
type Pairs = Vec<(Text, SentValue)>;
/// The number of a span's split, and its number in that split.
pub(super) type Ordinal = (u32, u32);

#[derive(Serialize, Deserialize)]
enum SentValue {
    Empty,
    Str(Text),
    Bool(bool),
    Int(i64),
    Double(f64),
    Bytes(Vec<u8>),
    List(Pairs),
    Map(Pairs),
}

/// What analyses use of a span. Ids are arrays, which have a fixed size.
#[derive(Serialize, Deserialize)]
struct SentSpan {
    trace: [u8; 16],
    ids: [[u8; 8]; 2],
    /// Name, trace state and status message.
    texts: [Text; 3],
    flags: u32,
    kind: i32,
    status_code: i32,
    times: [u64; 2],
    dropped: [u32; 3],
    attributes: Pairs,
    events: Vec<(u64, Text, Pairs)>,
    links: Vec<(u128, u64, Text, u32, Pairs)>,
    resource: u32,
    scope: u32,
    position: u64,
}

/// Spans for one partition.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Block<'a> {
    /// The reference goes into a store of its own.
    is_reference: bool,
    /// What the partition with this number says to a question about other traces, which are not sent.
    #[serde(borrow)]
    answer: Option<(usize, Encoded<'a>)>,
    /// The split in which positions are counted, if not in the whole file.
    split: Option<usize>,
    /// The traces of the partition that spans elsewhere link to, as [`trace_key`]s.
    linked: Vec<u64>,
    files: Vec<&'a str>,
    strings: Vec<&'a str>,
    resources: Vec<Pairs>,
    scopes: Vec<(Text, Text, Pairs)>,
    ordinals: Vec<Ordinal>,
    /// Each is decoded when its turn comes, which saves memory.
    #[serde(borrow)]
    spans: Vec<Encoded<'a>>,
}

impl<'a> Block<'a> {
    pub(super) fn with_answer(is_reference: bool, partition: usize, answer: &'a [u8]) -> Self {
        Self { is_reference, answer: Some((partition, Encoded(answer))), ..Self::default() }
    }

    pub(super) fn new(is_reference: bool, split: Option<usize>, linked: Vec<u64>) -> Self {
        Self { is_reference, split, linked, ..Self::default() }
    }
}

#[derive(Deserialize)]
struct Encoded<'a>(&'a [u8]);

impl Serialize for Encoded<'_> {
    fn serialize<S: serde::Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_bytes(self.0)
    }
}

/// Adds spans to a block, and encodes it.
pub(super) fn encode<'a>(
    block: Block<'a>,
    store: &'a SpanStore,
    spans: impl Iterator<Item = (Ordinal, StoredSpan<'a>)>,
) -> Vec<u8> {
    let (texts, resources, scopes) = Default::default();
    let mut encoder = Encoder { store, block, texts, resources, scopes };
    let (ordinals, encoded): (Vec<Ordinal>, Vec<Vec<u8>>) =
        spans.map(|(ordinal, span)| (ordinal, to_block(&encoder.span(span)))).unzip();
    let files = store.inputs().iter().map(String::as_str).collect();
    to_block(&Block { files, ordinals, spans: encoded.iter().map(|bytes| Encoded(bytes)).collect(), ..encoder.block })
}

struct Encoder<'a> {
    store: &'a SpanStore,
    block: Block<'a>,
    texts: HashMap<Sym, Text>,
    resources: HashMap<ResourceId, u32>,
    scopes: HashMap<ScopeId, u32>,
}

impl Encoder<'_> {
    fn text(&mut self, symbol: Sym) -> Text {
        *self.texts.entry(symbol).or_insert_with(|| {
            self.block.strings.push(self.store.text(symbol));
            self.block.strings.len() as Text - 1
        })
    }

    /// Readers have limited the depth.
    fn pairs(&mut self, rows: Rows) -> Pairs {
        let attributes = self.store.attributes();
        let pair = |(key, value)| {
            let value = match value {
                Any::Empty => SentValue::Empty,
                Any::Str(text) => SentValue::Str(self.text(text)),
                Any::Bool(value) => SentValue::Bool(value),
                Any::Int(number) => SentValue::Int(number),
                Any::Double(number) => SentValue::Double(number),
                Any::Bytes(bytes) => SentValue::Bytes(attributes.bytes(bytes).to_vec()),
                Any::List(rows) => SentValue::List(self.pairs(rows)),
                Any::Map(rows) => SentValue::Map(self.pairs(rows)),
            };
            (self.text(key), value)
        };
        attributes.pairs(rows).map(pair).collect()
    }

    fn span(&mut self, span: StoredSpan<'_>) -> SentSpan {
        if !self.resources.contains_key(&span.resource_id()) {
            self.resources.insert(span.resource_id(), self.block.resources.len() as u32);
            let resource = self.pairs(span.resource().attributes);
            self.block.resources.push(resource);
        }
        if !self.scopes.contains_key(&span.scope_id()) {
            self.scopes.insert(span.scope_id(), self.block.scopes.len() as u32);
            let scope = span.scope();
            let scope = (self.text(scope.name), self.text(scope.version), self.pairs(scope.attributes));
            self.block.scopes.push(scope);
        }
        let link = |link: NewLink| {
            (link.trace_id, link.span_id, self.text(link.trace_state), link.flags, self.pairs(link.attributes))
        };
        SentSpan {
            links: span.links().map(link).collect(),
            trace: span.trace_id().to_le_bytes(),
            ids: [span.id(), span.parent()].map(u64::to_le_bytes),
            texts: [span.name(), span.trace_state(), span.status_message()].map(|text| self.text(text)),
            flags: span.flags(),
            kind: span.kind_number(),
            status_code: span.status_number(),
            times: [span.start(), span.end()],
            dropped: span.dropped(),
            attributes: self.pairs(span.attributes()),
            events: span
                .events()
                .map(|event| (event.time, self.text(event.name), self.pairs(event.attributes)))
                .collect(),
            resource: self.resources[&span.resource_id()],
            scope: self.scopes[&span.scope_id()],
            position: span.position().to_bits(),
        }
    }
}

/// The spans of some blocks, in the order of the inputs.
pub(in crate::pipeline::cluster) struct Received {
    pub store: SpanStore,
    /// By span.
    pub ordinals: Vec<Ordinal>,
    pub linked: Vec<u64>,
}

impl Received {
    /// The spans of the traces with certain keys.
    pub(super) fn spans(&self, is_wanted: impl Fn(u64) -> bool) -> impl Iterator<Item = (Ordinal, StoredSpan<'_>)> {
        let all = self.ordinals.iter().copied().zip(self.store.iter());
        all.filter(move |(_, span)| is_wanted(trace_key(span.trace_id())))
    }

    /// Its spans and links, as the sender has counted them.
    pub(super) fn count(&self) -> u64 {
        (self.store.len() + self.linked.len()) as u64
    }
}

/// The answers in some blocks, each with its partition, in their order.
pub(super) fn answers(encoded: &[Vec<u8>]) -> Result<Vec<(usize, &[u8])>, String> {
    let mut answers = Vec::new();
    for bytes in encoded {
        answers.extend(from_block::<Block<'_>>(bytes)?.answer.map(|(partition, answer)| (partition, answer.0)));
    }
    answers.order_by_number(|(partition, _)| *partition);
    Ok(answers)
}

/// Decodes the blocks of the reference, or the others. `shifts` are by split.
pub(in crate::pipeline::cluster) fn decode(
    task: &Task<'_>,
    is_reference: bool,
    shifts: &[Shift],
) -> Result<Received, String> {
    let mut blocks: Vec<Block<'_>> = Vec::new();
    for bytes in task.blocks {
        // A block begins with that field.
        if from_block::<bool>(bytes)? == is_reference {
            blocks.push(from_block(bytes)?);
        }
    }
    blocks.order_by_number(|block| block.ordinals.first().copied());
    let (mut builder, mut files) = (StoreBuilder::new(), BTreeMap::new());
    let decoders: Vec<Decoder> = blocks.iter().map(|block| Decoder::new(block, &mut files, &mut builder)).collect();
    let numbered = blocks
        .iter()
        .enumerate()
        .flat_map(|(number, block)| block.ordinals.iter().enumerate().map(move |(at, ordinal)| (*ordinal, number, at)));
    let order = crate::statistics::sorted(numbered);
    if order.windows(2).any(|pair| pair[0].0 == pair[1].0) {
        return Err("the cluster repeated data: a partition received a block twice".to_owned());
    }
    for &(_, block, at) in &order {
        let shift = blocks[block].split.and_then(|split| shifts.get(split).copied()).unwrap_or_default();
        decoders[block].span(from_block(blocks[block].spans[at].0)?, shift, &mut builder);
    }
    let linked = blocks.iter().flat_map(|block| block.linked.iter().copied()).collect();
    let ordinals = order.into_iter().map(|(ordinal, ..)| ordinal).collect();
    let mut store = builder.finish();
    store.settle_contradictions(task.context.reading().spans.contradiction_fails());
    Ok(Received { store, ordinals, linked })
}

/// What the numbers of a block mean in a store.
#[derive(Default)]
struct Decoder {
    texts: Vec<Sym>,
    resources: Vec<ResourceId>,
    scopes: Vec<ScopeId>,
    files: Vec<usize>,
}

impl Decoder {
    fn new<'a>(block: &Block<'a>, files: &mut BTreeMap<&'a str, usize>, to: &mut StoreBuilder) -> Self {
        let mut decoder = Self { texts: block.strings.iter().map(|text| to.string(text)).collect(), ..Self::default() };
        for pairs in &block.resources {
            let attributes = decoder.rows(pairs, to);
            decoder.resources.push(to.resource(NewResource { attributes, ..NewResource::default() }));
        }
        for (name, version, pairs) in &block.scopes {
            let (name, version, attributes) = (decoder.text(*name), decoder.text(*version), decoder.rows(pairs, to));
            decoder.scopes.push(to.scope(NewScope { name, version, attributes, ..NewScope::default() }));
        }
        for name in &block.files {
            decoder.files.push(*files.entry(name).or_insert_with(|| {
                to.begin_input(name);
                to.store().inputs().len() - 1
            }));
        }
        decoder
    }

    fn text(&self, text: Text) -> Sym {
        self.texts[text as usize]
    }

    fn rows(&self, pairs: &Pairs, to: &mut StoreBuilder) -> Rows {
        let pair = |(key, value): &(Text, SentValue)| {
            let value = match value {
                SentValue::Empty => Any::Empty,
                SentValue::Str(text) => Any::Str(self.text(*text)),
                SentValue::Bool(value) => Any::Bool(*value),
                SentValue::Int(number) => Any::Int(*number),
                SentValue::Double(number) => Any::Double(*number),
                SentValue::Bytes(bytes) => to.bytes(bytes),
                SentValue::List(pairs) => Any::List(self.rows(pairs, to)),
                SentValue::Map(pairs) => Any::Map(self.rows(pairs, to)),
            };
            (self.text(*key), value)
        };
        let pairs: Vec<_> = pairs.iter().map(pair).collect();
        to.rows(&pairs)
    }

    fn span(&self, span: SentSpan, shift: Shift, to: &mut StoreBuilder) {
        for (time, name, pairs) in span.events {
            let attributes = self.rows(&pairs, to);
            to.event(NewEvent { time, name: self.text(name), attributes, dropped_attributes: 0 });
        }
        for (trace_id, span_id, state, flags, pairs) in span.links {
            let (trace_state, attributes) = (self.text(state), self.rows(&pairs, to));
            to.link(NewLink { trace_id, span_id, trace_state, attributes, flags, dropped_attributes: 0 });
        }
        let position = shift.position(ReadPosition::from_bits(span.position));
        let [name, trace_state, status_message] = span.texts.map(|text| self.text(text));
        let ([id, parent], [start, end]) = (span.ids.map(u64::from_le_bytes), span.times);
        let attributes = self.rows(&span.attributes, to);
        to.span(NewSpan {
            trace_id: u128::from_le_bytes(span.trace),
            id,
            parent,
            trace_state,
            flags: span.flags,
            name,
            kind: span.kind,
            start,
            end,
            attributes,
            status_code: span.status_code,
            status_message,
            dropped: span.dropped,
            resource: self.resources[span.resource as usize],
            scope: self.scopes[span.scope as usize],
            position: position.input().map_or_else(ReadPosition::default, |file| position.in_input(self.files[file])),
        });
    }
}
