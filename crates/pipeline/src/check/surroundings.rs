//! What the spans around some operations show: how the clocks of their hosts may differ, and which instances fell silent.

use causet_checkers::history::History;
use causet_checkers::{SilentInstance, Surroundings};
use causet_traces::calls::Family;
use causet_traces::causal::ClockOffsets;
use causet_traces::store::{ClockId, SpanStore, StoredSpan};
use foldhash::HashSet;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

/// Twice the interval at which the SDKs export a batch by default.
const SILENCE_NANOS: u64 = 10_000_000_000;

/// The least and the greatest correction of a clock.
type Range = (i64, i64);

/// It serves one history, and those that have the same processes.
pub(crate) struct SpanSurroundings<'s> {
    spans: &'s SpanStore,
    /// Whether the user rules out losses that are only possible.
    is_lenient: bool,
    offsets: OnceLock<ClockOffsets>,
    /// By the clock of the reference. A check asks for each operation of each counterexample.
    corrections: Mutex<BTreeMap<ClockId, Option<Vec<Range>>>>,
}

impl<'s> SpanSurroundings<'s> {
    pub(super) fn new(spans: &'s SpanStore, is_lenient: bool) -> Self {
        Self { spans, is_lenient, offsets: OnceLock::new(), corrections: Mutex::default() }
    }

    fn offsets(&self) -> &ClockOffsets {
        self.offsets.get_or_init(|| ClockOffsets::of_hosts(self.spans, &Family::new(self.spans)))
    }

    /// By process: the corrections of its clock. Where no call bounds it, or a clock was set meanwhile, it is trusted as far as
    /// possible.
    fn ranges(&self, history: &History, reference: StoredSpan<'_>) -> Option<Vec<Range>> {
        let (processes, spans) = self.one_span_per_clock(history);
        let unbounded = |_| vec![None; spans.len()];
        let behind = self.offsets().from(reference, &spans).unwrap_or_else(unbounded);
        let ahead = self.offsets().to(reference, &spans).unwrap_or_else(unbounded);

        let mut by_process: Vec<Option<Range>> = vec![None; history.processes().len()];
        for (at, process) in processes.into_iter().enumerate() {
            let (least, greatest) = (behind[at].map(i64::saturating_neg), ahead[at]);
            let range = (least.unwrap_or(greatest.unwrap_or(0).min(0)), greatest.unwrap_or(least.unwrap_or(0).max(0)));
            let known = by_process[process].get_or_insert(range);
            *known = (range.0.min(known.0), range.1.max(known.1));
        }
        let ranges = Vec::from_iter(by_process.into_iter().map(Option::unwrap_or_default));
        ranges.iter().any(|range| *range != (0, 0)).then_some(ranges)
    }

    /// For each clock of each process: that process, and one of its spans.
    fn one_span_per_clock(&self, history: &History) -> (Vec<usize>, Vec<StoredSpan<'s>>) {
        let mut seen = HashSet::default();
        let operations = (0..).zip(spans_of(history).map(|span| self.spans.span(span)));
        let all = operations.map(|(operation, span)| (history.operation(operation).process as usize, span));
        all.filter(|(process, span)| seen.insert((*process, span.resource_id().index()))).unzip()
    }
}

/// The span of each operation, failed ones last.
pub(super) fn spans_of(history: &History) -> impl Iterator<Item = usize> {
    (0..history.len() + history.failed()).map_while(|operation| history.position(operation)).map(|span| span as usize)
}

impl Surroundings for SpanSurroundings<'_> {
    fn corrections(&self, history: &History, reference: u32) -> Option<Vec<Range>> {
        let reference = self.spans.span(history.position(reference as usize)? as usize);
        let mut known = self.corrections.lock().unwrap_or_else(PoisonError::into_inner);
        known.entry(self.offsets().clock(reference)).or_insert_with(|| self.ranges(history, reference)).clone()
    }

    fn compared_hosts(&self, history: &History) -> Vec<Option<Arc<str>>> {
        let (processes, spans) = self.one_span_per_clock(history);
        let mut first_hosts = BTreeMap::new();
        let mut by_process = vec![None; history.processes().len()];
        for (process, group) in processes.into_iter().zip(self.offsets().groups(&spans)) {
            let Some(host) = history.recording().hosts.get(history.processes().get(process as u32)) else { continue };
            let first = group.map_or(host, |group| *first_hosts.entry(group).or_insert(host));
            by_process[process] = Some(Arc::clone(first));
        }
        by_process
    }

    fn silent_instances(&self, history: &History) -> Vec<SilentInstance> {
        let operations = || (0..history.len() as u32).zip(spans_of(history).map(|span| self.spans.span(span)));
        let Some(last_call) = operations().map(|(_, span)| span.start()).max().filter(|_| !self.is_lenient) else {
            return Vec::new();
        };

        let mut last_spans = vec![0; self.spans.process_identities().len()];
        for span in self.spans.iter() {
            let last = &mut last_spans[span.process_id().index()];
            *last = span.end().max(span.start()).max(*last);
        }

        let mut silent: BTreeMap<usize, SilentInstance> = BTreeMap::new();
        for (operation, span) in operations() {
            let instance = span.process_id().index();
            if last_spans[instance].saturating_add(SILENCE_NANOS) < last_call {
                let (name, since) = (|| self.spans.full_process_name(instance), last_spans[instance].cast_signed());
                let new = || SilentInstance {
                    name: name(),
                    since,
                    until: since.saturating_add_unsigned(SILENCE_NANOS),
                    operations: Vec::new(),
                };
                silent.entry(instance).or_insert_with(new).operations.push(operation);
            }
        }
        silent.into_values().collect()
    }
}
