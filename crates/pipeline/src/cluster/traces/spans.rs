//! Spans as they travel between machines, with their positions and their order in the inputs.

use crate::cluster::splits::Shift;
use crate::cluster::{Task, damaged, to_block};
use causet_checkers::order::Sort;
use causet_traces::store::{ReadPosition, Slice, Slicer, SpanStore, StoreBuilder, trace_key};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The number of a span's split, and its number in that split.
pub(super) type Ordinal = (u32, u32);

/// The beginning of a block. A [`Slice`] follows.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Header {
    /// The reference goes into a store of its own.
    pub is_reference: bool,
    /// The split in which positions are counted, if not in the whole file.
    pub split: Option<usize>,
    /// The traces of the partition that spans elsewhere link to, as [`trace_key`]s.
    pub linked: Vec<u64>,
    /// By the number of an input in the positions.
    pub files: BTreeMap<usize, String>,
    pub ordinals: Vec<Ordinal>,
}

impl Header {
    /// The block with these spans of a store.
    pub(super) fn block(mut self, store: &SpanStore, mut spans: Slice) -> Vec<u8> {
        for input in spans.positions_mut().iter().filter_map(|position| position.input()) {
            self.files.entry(input).or_insert_with(|| store.inputs()[input].clone());
        }
        spans.append_to(to_block(&self))
    }
}

/// The spans of some blocks, in the order of the inputs.
pub(in crate::cluster) struct Received {
    pub store: SpanStore,
    is_reference: bool,
    /// By span.
    ordinals: Vec<Ordinal>,
    pub linked: Vec<u64>,
}

impl Received {
    /// A block with the traces that have certain keys, and the number of their spans.
    pub(super) fn block(&self, is_wanted: impl Fn(u64) -> bool) -> (Vec<u8>, u64) {
        let traces: Vec<bool> = self.store.traces().iter().map(|id| is_wanted(trace_key(*id))).collect();
        let spans: Vec<usize> =
            self.store.iter().filter(|span| traces[span.trace()]).map(|span| span.index()).collect();
        (self.block_of(&spans, &mut Slicer::new(&self.store)), spans.len() as u64)
    }

    /// A block for each partition to which `home` sends the keys of some traces.
    pub(super) fn blocks(&self, home: impl Fn(u64) -> Option<usize>) -> Vec<(usize, Vec<u8>)> {
        let homes = Vec::from_iter(self.store.traces().iter().map(|id| home(trace_key(*id))));
        let mut parts: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for span in self.store.iter() {
            if let Some(home) = homes[span.trace()] {
                parts.entry(home).or_default().push(span.index());
            }
        }

        let mut slicer = Slicer::new(&self.store);
        parts.into_iter().map(|(home, spans)| (home, self.block_of(&spans, &mut slicer))).collect()
    }

    fn block_of(&self, spans: &[usize], slicer: &mut Slicer<'_>) -> Vec<u8> {
        let ordinals = spans.iter().map(|span| self.ordinals[*span]).collect();
        let header = Header { is_reference: self.is_reference, ordinals, ..Header::default() };
        header.block(&self.store, slicer.slice(spans))
    }

    /// Its spans and links, as the sender has counted them.
    pub(super) fn count(&self) -> u64 {
        (self.store.len() + self.linked.len()) as u64
    }
}

fn opened(blocks: &[Vec<u8>]) -> Result<Vec<(Header, &[u8])>, String> {
    blocks.iter().map(|bytes| postcard::take_from_bytes(bytes).map_err(damaged)).collect()
}

/// Decodes the blocks of the reference, or the others. `shifts` are by split.
pub(in crate::cluster) fn decode(task: &Task<'_>, is_reference: bool, shifts: &[Shift]) -> Result<Received, String> {
    let mut blocks = opened(task.blocks)?;
    blocks.retain(|(header, _)| header.is_reference == is_reference);
    blocks.order_by_number(|(header, _)| header.ordinals.first().copied());
    let (mut builder, mut files, mut numbers) = (StoreBuilder::new(), Vec::new(), BTreeMap::new());
    let (mut ordinals, mut linked) = (Vec::<Ordinal>::new(), Vec::new());
    for (header, spans) in &blocks {
        let mut inputs = BTreeMap::new();
        for (input, name) in &header.files {
            let number = *numbers.entry(name).or_insert(files.len());
            files.extend((number == files.len()).then_some(name));
            inputs.insert(*input, number);
        }
        let shift = header.split.and_then(|split| shifts.get(split).copied()).unwrap_or_default();
        let mut spans = Slice::from_bytes(spans).map_err(damaged)?;
        for position in spans.positions_mut() {
            let moved = |input: usize| shift.position(*position).in_input(inputs[&input]);
            *position = position.input().map_or_else(ReadPosition::default, moved);
        }
        builder.add_slice(spans);
        ordinals.extend(&header.ordinals);
        linked.extend(&header.linked);
    }
    files.into_iter().for_each(|name| builder.begin_input(name));
    let mut store = builder.finish();
    if !ordinals.is_sorted() {
        let order: Vec<usize>;
        (ordinals, order) = causet_report::statistics::sorted(ordinals.into_iter().zip(0..)).into_iter().unzip();
        store = store.in_order(&order);
    }
    if ordinals.windows(2).any(|pair| pair[0] == pair[1]) {
        return Err("the cluster repeated data: a partition received a block twice".to_owned());
    }
    store.settle_contradictions(task.context.reading().spans.contradiction_fails());
    task.context.privacy().learn(&store);
    Ok(Received { store, is_reference, ordinals, linked })
}
