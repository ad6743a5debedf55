//! Sends spans to the partitions of their traces, and knows which traces must stay together.

use super::linked::LinkedGroups;
use super::spans::{Header, Received};
use crate::cluster::local::Shuffle;
use crate::cluster::splits::Split;
use crate::{AnalyzeOptions, Context};
use causet_analyses::detect::{Settings, consensus_services};
use causet_report::statistics::mixed;
use causet_traces::causal::has_recorded_clocks;
use causet_traces::store::{Slicer, SpanStore, StoredSpan, Synopsis, trace_key};
use foldhash::HashSet;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// What the driver knows of a split.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Scattered {
    pub is_reference: bool,
    /// By partition: the number of spans, and of links into it.
    pub sent: Vec<u64>,
    pub spans: u64,
    /// With those that no filter can select.
    read: usize,
    pub synopsis: Synopsis,
    /// The start of its first span.
    pub earliest: Option<u64>,
    pub ties: Ties,
}

/// What relates traces to each other, beside links.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(in crate::cluster) struct Ties {
    /// Whether events or clocks are recorded that order spans of different traces.
    has_exact_order: bool,
    consensus_services: BTreeSet<String>,
}

impl Ties {
    pub(in crate::cluster) fn of(store: &SpanStore, settings: &Settings) -> Self {
        let has_exact_order =
            store.key("causet.seq").or(store.key("causet.event.id")).is_some() || has_recorded_clocks(store);
        Self { has_exact_order, consensus_services: consensus_services(store, settings).into_iter().collect() }
    }

    pub(in crate::cluster) fn merge(&mut self, other: &Self) {
        self.has_exact_order |= other.has_exact_order;
        self.consensus_services.extend(other.consensus_services.iter().cloned());
    }

    pub(super) fn related_traces(&self, read: &Received) -> HashSet<u64> {
        related_traces(read, |span| self.has_exact_order || self.consensus_services.contains(span.service_text()))
    }

    /// Among how many partitions the related traces can be divided, of `count` for all traces.
    pub(in crate::cluster) fn related_partitions(&self, count: usize) -> usize {
        if self.has_exact_order || !self.consensus_services.is_empty() { 1 } else { count }
    }

    /// The traces that stand alone. The others are sent to the partitions of their groups.
    pub(in crate::cluster) fn set_apart(
        &self,
        read: Received,
        groups: &LinkedGroups,
        shuffle: &mut Shuffle,
    ) -> Result<SpanStore, String> {
        let (related, count) = (self.related_traces(&read), shuffle.partitions() as u64);
        let home = |trace: u64| related.contains(&trace).then(|| (mixed(groups.leader(trace)) % count) as usize);
        shuffle.send(read.blocks(home))?;
        Ok(without(&related, read.store))
    }
}

fn partition(trace_id: u128, partitions: usize) -> usize {
    (mixed(trace_key(trace_id)) % partitions as u64) as usize
}

/// The other traces that a span links to.
fn linked_traces(span: StoredSpan<'_>) -> impl Iterator<Item = u128> {
    span.links_with_context()
        .map(|link| link.trace_id)
        .filter(move |trace| trace_key(*trace) != trace_key(span.trace_id()))
}

/// A block for each partition with the wanted spans of its traces, and the number of all these. They are those of a split from the
/// number `first` on. Adds to `sent` the number of spans and links of each partition.
pub(in crate::cluster) fn by_trace(
    store: &SpanStore,
    (is_reference, split, first): (bool, usize, usize),
    sent: &mut [u64],
    context: &Context,
) -> (Vec<(usize, Vec<u8>)>, u64) {
    let is_wanted = |id: u128| context.reading().traces.as_ref().is_none_or(|wanted| wanted.has(id));
    let homes: Vec<_> = store.traces().iter().map(|id| is_wanted(*id).then(|| partition(*id, sent.len()))).collect();
    let mut parts: Vec<(Vec<usize>, Vec<u64>)> = vec![Default::default(); sent.len()];
    for span in store.iter() {
        let Some(home) = homes[span.trace()] else { continue };
        parts[home].0.push(span.index());
        linked_traces(span).for_each(|trace| parts[partition(trace, sent.len())].1.push(trace_key(trace)));
    }
    let (mut blocks, mut slicer, mut all) = (Vec::new(), Slicer::new(store), 0);
    for (to, (spans, linked)) in
        parts.into_iter().enumerate().filter(|(_, (spans, linked))| spans.len() + linked.len() > 0)
    {
        sent[to] += (spans.len() + linked.len()) as u64;
        all += spans.len() as u64;
        let ordinals = spans.iter().map(|span| (split as u32, (first + span) as u32)).collect();
        let header = Header { is_reference, split: Some(split), linked, ordinals, ..Header::default() };
        blocks.push((to, header.block(store, slicer.slice(&spans))));
    }
    (blocks, all)
}

/// Sends each span to the partition of its trace. `all` describes the earlier spans of the split, and afterwards these too.
pub(super) fn scatter(
    (split, store): (&Split, &SpanStore),
    (options, context): (&AnalyzeOptions, &Context),
    partitions: usize,
    all: &mut Scattered,
) -> Vec<(usize, Vec<u8>)> {
    all.sent.resize(partitions, 0);
    let (blocks, spans) = by_trace(store, (split.is_reference, split.number, all.read), &mut all.sent, context);
    all.is_reference = split.is_reference;
    all.spans += spans;
    all.read += store.len();
    all.synopsis.merge(Synopsis::of(store));
    all.earliest = all.earliest.into_iter().chain(store.earliest_start()).min();
    all.ties.merge(&Ties::of(store, &options.thresholds));
    blocks
}

/// The traces that link to others or are linked to, and those with certain spans.
pub(super) fn related_traces(read: &Received, is_related: impl Fn(StoredSpan<'_>) -> bool) -> HashSet<u64> {
    let related = read.store.iter().filter(|span| is_related(*span) || linked_traces(*span).next().is_some());
    related.map(|span| trace_key(span.trace_id())).chain(read.linked.iter().copied()).collect()
}

pub(super) fn without(traces: &HashSet<u64>, store: SpanStore) -> SpanStore {
    if traces.is_empty() {
        return store;
    }
    let stays: Vec<bool> = store.iter().map(|span| !traces.contains(&trace_key(span.trace_id()))).collect();
    if stays.contains(&false) { store.select(&stays) } else { store }
}
