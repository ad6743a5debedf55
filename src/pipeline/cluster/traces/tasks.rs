//! The tasks that scatter, count and conclude an analysis.

use super::spans::{Block, Received, decode, encode};
use super::totals::Totals;
use crate::calls::Family;
use crate::causal::has_recorded_clocks;
use crate::compare::{CallTotals, Calls};
use crate::detect::{Settings, Tallies, consensus_services};
use crate::outcome::Analysis;
use crate::pipeline::cluster::splits::{Shift, Split};
use crate::pipeline::cluster::{Output, Packed, Task};
use crate::pipeline::{AnalyzeOptions, Data, full_analysis};
use crate::root_cause::Counts;
use crate::statistics::mixed;
use crate::store::repair::{Name, Renaming, telling_names};
use crate::store::{SpanStore, StoredSpan, trace_key};
use foldhash::HashSet;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The partitions of the second shuffle.
pub(super) const RELATED: usize = 0;
pub(super) const SAMPLE: usize = 1;

/// What the driver knows of a split.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Scattered {
    /// Describes the spans whose outcome is undecided, if findings can fail the run.
    pub undecided: Option<String>,
    pub is_reference: bool,
    /// By partition: the number of spans, and of links into it.
    pub sent: Vec<(usize, u64)>,
    pub spans: u64,
    pub names: BTreeSet<Name>,
    pub ties: Ties,
}

/// What relates traces to each other, beside links.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(in crate::pipeline::cluster) struct Ties {
    /// Whether events or clocks are recorded that order spans of different traces.
    has_exact_order: bool,
    consensus_services: BTreeSet<String>,
}

impl Ties {
    pub(in crate::pipeline::cluster) fn of(store: &SpanStore, settings: &Settings) -> Self {
        let has_exact_order =
            store.key("causet.seq").or(store.key("causet.event.id")).is_some() || has_recorded_clocks(store);
        Self { has_exact_order, consensus_services: consensus_services(store, settings).into_iter().collect() }
    }

    pub(in crate::pipeline::cluster) fn merge(&mut self, other: &Self) {
        self.has_exact_order |= other.has_exact_order;
        self.consensus_services.extend(other.consensus_services.iter().cloned());
    }

    fn related_traces(&self, read: &Received) -> HashSet<u64> {
        related_traces(read, |span| self.has_exact_order || self.consensus_services.contains(span.service_text()))
    }

    /// The traces that stand alone. The others are added to `blocks`.
    pub(in crate::pipeline::cluster) fn set_apart(&self, read: Received, blocks: &mut Vec<Vec<u8>>) -> SpanStore {
        let related = self.related_traces(&read);
        blocks.push(encode(
            Block::new(false, None, Vec::new()),
            &read.store,
            read.spans(|trace| related.contains(&trace)),
        ));
        without(&related, read.store)
    }
}

/// What all partitions must agree on.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Agreed {
    pub shifts: Vec<Shift>,
    pub renaming: Renaming,
    pub reference_renaming: Renaming,
    pub has_reference: bool,
    pub ties: Ties,
    /// The traces whose hash is at most this are the sample.
    pub sample_hash: u64,
    pub partitions: usize,
}

impl Agreed {
    pub(super) fn is_sampled(&self) -> bool {
        self.sample_hash < u64::MAX
    }

    /// Whether changes come from the calls of all partitions. Otherwise the sample has them all.
    pub(super) fn merges_calls(&self) -> bool {
        self.has_reference && self.is_sampled()
    }

    pub(super) fn calls(&self, store: &SpanStore, family: &Family) -> CallTotals {
        if self.merges_calls() { CallTotals::of(Calls::new(store, family, |_| true)) } else { CallTotals::default() }
    }

    pub(super) fn renaming(&self, is_reference: bool) -> &Renaming {
        if is_reference { &self.reference_renaming } else { &self.renaming }
    }
}

/// What a partition says.
#[derive(Serialize, Deserialize)]
pub(super) struct Counted {
    /// Spans and links.
    pub received: u64,
    /// Spans, by partition of the second shuffle.
    pub sent: [u64; 2],
    pub totals: Totals,
    pub reference: Tallies,
    pub reference_calls: CallTotals,
}

/// What a task of the last round says.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Concluded {
    pub received: u64,
    pub totals: Totals,
    pub analysis: Analysis,
}

fn partition(trace_id: u128, partitions: usize) -> usize {
    (mixed(trace_key(trace_id)) % partitions as u64) as usize
}

/// The other traces that a span links to.
fn linked_traces(span: StoredSpan<'_>) -> impl Iterator<Item = u128> {
    span.links().map(|link| link.trace_id).filter(move |trace| trace_key(*trace) != trace_key(span.trace_id()))
}

/// A block for each partition with the spans of its traces. They are those of a split from the number `first` on. Adds to `sent`
/// the number of spans and links of each.
pub(in crate::pipeline::cluster) fn by_trace(
    store: &SpanStore,
    (is_reference, split, first): (bool, usize, usize),
    partitions: usize,
    sent: &mut Vec<(usize, u64)>,
) -> Vec<(usize, Vec<u8>)> {
    let mut parts: Vec<(Vec<StoredSpan<'_>>, Vec<u64>)> = vec![Default::default(); partitions];
    for span in store.iter() {
        parts[partition(span.trace_id(), partitions)].0.push(span);
        linked_traces(span).for_each(|trace| parts[partition(trace, partitions)].1.push(trace_key(trace)));
    }
    let mut blocks = Vec::new();
    for (to, (spans, linked)) in
        parts.into_iter().enumerate().filter(|(_, (spans, linked))| spans.len() + linked.len() > 0)
    {
        sent.push((to, (spans.len() + linked.len()) as u64));
        let spans = spans.into_iter().map(|span| ((split as u32, (first + span.index()) as u32), span));
        blocks.push((to, encode(Block::new(is_reference, Some(split), linked), store, spans)));
    }
    blocks
}

/// Sends each span to the partition of its trace. `all` describes the earlier spans of the split, and afterwards these too.
pub(super) fn scatter(
    (split, store): (&Split, &SpanStore),
    (options, task): (&AnalyzeOptions, &Task<'_>),
    partitions: usize,
    all: &mut Scattered,
) -> Vec<(usize, Vec<u8>)> {
    let blocks = by_trace(store, (split.is_reference, split.number, all.spans as usize), partitions, &mut all.sent);
    all.is_reference = split.is_reference;
    all.spans += store.len() as u64;
    if all.undecided.is_none() && !split.is_reference && options.fail_on.is_some() {
        let denial = || crate::pipeline::undecided::Proviso::denial(store, task.context.reading());
        all.undecided = store.describe_undecided(0..store.len()).or_else(denial);
    }
    all.names.extend(telling_names(store));
    all.ties.merge(&Ties::of(store, &options.thresholds));
    blocks
}

/// The blocks of the second shuffle.
#[derive(Default)]
struct SentOn {
    blocks: Vec<(usize, Vec<u8>)>,
    /// By partition.
    spans: [u64; 2],
}

impl SentOn {
    fn send(&mut self, to: usize, is_reference: bool, from: &Received, is_sent: impl Fn(u64) -> bool) {
        let spans: Vec<_> = from.spans(is_sent).collect();
        self.spans[to] += spans.len() as u64;
        self.blocks.push((to, encode(Block::new(is_reference, None, Vec::new()), &from.store, spans.into_iter())));
    }

    fn sample(&mut self, from: &Received, is_reference: bool, agreed: &Agreed) {
        // Another hash than that of the partition.
        self.send(SAMPLE, is_reference, from, |trace| mixed(!trace) <= agreed.sample_hash);
    }
}

/// The traces that link to others or are linked to, and those with certain spans.
pub(super) fn related_traces(read: &Received, is_related: impl Fn(StoredSpan<'_>) -> bool) -> HashSet<u64> {
    let related = read.store.iter().filter(|span| is_related(*span) || linked_traces(*span).next().is_some());
    related.map(|span| trace_key(span.trace_id())).chain(read.linked.iter().copied()).collect()
}

pub(super) fn without(traces: &HashSet<u64>, store: SpanStore) -> SpanStore {
    let stays: Vec<bool> = store.iter().map(|span| !traces.contains(&trace_key(span.trace_id()))).collect();
    if stays.contains(&false) { store.select(&stays) } else { store }
}

/// Counts the traces of a partition that stand alone. Those that are related to others, and those of the sample, are sent on.
pub(super) fn count(agreed: &Agreed, options: &AnalyzeOptions, task: &Task<'_>) -> Result<Output, String> {
    let mut sent = SentOn::default();
    let normal = decode(task, true, &agreed.shifts)?;
    sent.sample(&normal, true, agreed);
    let mut received = normal.count();
    let normal = repaired(normal.store, &agreed.reference_renaming);
    let family = Family::new(&normal);
    let (reference, reference_calls) = (Tallies::reference(&normal, &family, |_| true), agreed.calls(&normal, &family));
    drop((normal, family));

    let read = decode(task, false, &agreed.shifts)?;
    received += read.count();
    let related = agreed.ties.related_traces(&read);
    sent.sample(&read, false, agreed);
    sent.send(RELATED, false, &read, |trace| related.contains(&trace));
    let totals = Totals::new(without(&related, read.store), agreed, &options.thresholds);
    task.unless_stopped()?;
    task.reply(sent.blocks, &Counted { received, sent: sent.spans, totals, reference, reference_calls })
}

pub(super) fn repaired(read: SpanStore, renaming: &Renaming) -> SpanStore {
    read.distinct().0.repaired().with_names(renaming).store.into_owned()
}

/// Counts the related traces together, or analyzes the sample as one machine would. The root causes are those of `counts`, if any.
pub(super) fn conclude(
    agreed: &Agreed,
    counts: Option<&Packed>,
    options: &AnalyzeOptions,
    task: &Task<'_>,
) -> Result<Output, String> {
    let [read, normal] = [false, true].map(|is_reference| decode(task, is_reference, &[]));
    let (read, normal) = (read?.store, normal?.store);
    let mut concluded = Concluded { received: (read.len() + normal.len()) as u64, ..Concluded::default() };
    if task.number == RELATED {
        concluded.totals = Totals::new(read, agreed, &options.thresholds);
    } else {
        let mut options = AnalyzeOptions { search: options.search && counts.is_none(), ..options.clone() };
        if agreed.has_reference {
            options.compare_with(&repaired(normal, &agreed.reference_renaming), |_| true);
        }
        let data = Data { spans: repaired(read, &agreed.renaming), ..Data::default() };
        concluded.analysis = full_analysis(&data, &options, task.context)?.report.analysis;
        if let Some(counts) = counts.map(Packed::open::<Counts>).transpose()? {
            counts.compare(data.spans, &mut concluded.analysis);
        }
    }
    task.unless_stopped()?;
    task.reply(Vec::new(), &concluded)
}
