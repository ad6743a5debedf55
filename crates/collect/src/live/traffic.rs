//! The window of the live analysis: the complete traces of the last minute, with their logs.
//!
//! Late spans and logs join their trace for as long as it is in the window, so that the next analysis corrects the findings.
//!
//! Memory is bounded: above a number of spans, bytes or operations, only a share of the traces is analyzed, chosen by their
//! ids; the others are counted. A trace that began before the collector listened to it may have lost its first spans, and
//! is only analyzed if it is whole.

use super::Snapshot;
use super::analysis::{Analyst, Analyzed};
use super::arrival::{Arrivals, DEADLINE};
use super::incident::Tick;
use crate::CollectOptions;
use crate::counters::Counters;
use crate::hashes::{mix, text_hash};
use causet_checkers::order::Sort;
use causet_pipeline::Data;
use causet_report::outcome::Report;
use causet_traces::store::{SpanLog, SpanLogs, SpanStore, StoreBuilder, Sym};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// How long a complete trace is analyzed.
const WINDOW: Duration = Duration::from_secs(60);
/// With little traffic, the window is longer, so that it has enough traces to compare.
const MIN_TRACES: usize = 200;
const MAX_WINDOW: Duration = Duration::from_secs(600);
/// Spans, their bytes, and distinct operations in memory; above any of them, fewer traces are analyzed.
const MOST: [usize; 3] = [200_000, 128 << 20, 10_000];

/// The traces of the last minute. It reads no clock, so that it also runs in simulated time.
pub struct LiveTraces {
    /// How late spans may be.
    delay: Duration,
    /// Spans, and their operations.
    batches: Vec<(SpanStore, Vec<u64>)>,
    arrivals: Arrivals,
    /// Traces that left the window, until no late span is expected.
    gone: BTreeMap<u128, Instant>,
    logs: SpanLogs,
    /// When the logs were last searched for those without spans, and their traces.
    strays: (Instant, BTreeSet<u128>),
    pub(super) analyst: Analyst,
    /// Whether the window has changed since it was analyzed.
    is_changed: bool,
    /// The number of traces that were ever completed.
    completed: u64,
    /// Traces are analyzed if their hash is at most this.
    pub(super) share: Arc<AtomicU64>,
    /// Traces with a greater hash that begin before this time may have begun earlier.
    doubtful: (u64, Instant),
    pub(super) counters: Arc<Counters>,
}

impl LiveTraces {
    /// For a collector that starts to listen now.
    pub fn new(options: &CollectOptions, now: Instant) -> Self {
        Self {
            delay: options.delay,
            batches: Vec::new(),
            arrivals: Arrivals::new(options.delay),
            gone: BTreeMap::new(),
            logs: SpanLogs::default(),
            strays: (now, BTreeSet::new()),
            analyst: Analyst::new(options),
            is_changed: false,
            completed: 0,
            share: Arc::new(AtomicU64::new(u64::MAX)),
            doubtful: (0, now + options.delay),
            counters: Arc::default(),
        }
    }

    /// Adds spans.
    pub fn add(&mut self, spans: &SpanStore, now: Instant) {
        let keep: Vec<bool> = spans.iter().map(|span| !self.gone.contains_key(&span.trace_id())).collect();
        Counters::add(&self.counters.late_spans, keep.iter().filter(|kept| !**kept).count() as u64);
        if keep.contains(&true) {
            let spans = if keep.contains(&false) { spans.compact(&keep) } else { spans.clone() };
            let (share, until) = self.doubtful;
            self.is_changed |= self.arrivals.add(&spans, now, |id| now < until && hash(id) > share);
            let operations = operations(&spans);
            self.batches.push((spans, operations));
        }
    }

    /// Adds log records, before or after their spans.
    pub fn add_logs(&mut self, records: Vec<SpanLog>) {
        for record in records {
            self.is_changed |= self.is_complete(record.trace_id);
            self.logs.add(record, 0);
        }
    }

    /// Some spans were omitted, because they arrived too fast.
    pub(super) fn miss(&mut self, now: Instant) {
        self.doubtful = (0, now + self.delay);
        self.arrivals.traces.values_mut().for_each(|trace| trace.is_doubtful |= trace.complete.is_none());
        self.analyze_fewer();
    }

    /// Analyzes the complete traces, or all at the end, if they have changed. Returns the analysis, and what is new in it.
    pub fn judge(&mut self, now: Instant, is_end: bool) -> Option<(Snapshot, Option<Report>)> {
        self.complete(now, is_end);
        self.expire(now);
        self.limit(now);
        self.sweep_logs(now);
        if !std::mem::take(&mut self.is_changed) {
            return None;
        }
        let mut data = Data::from(self.select(|id| self.is_complete(id)));
        if data.spans.is_empty() {
            return None;
        }
        data.spans.join_logs(&mut self.logs);

        let oldest = self.arrivals.traces.values().filter_map(|trace| trace.complete).min().unwrap_or(now);
        let tick = Tick { now, oldest, traces: self.completed, first_ns: 0, last_ns: 0, is_end };
        let Analyzed { mut report, news } = self.analyst.analyze(&data, tick)?;
        "collect".clone_into(&mut report.command);

        let incidents = self.analyst.incidents.records();
        let one_in = (u64::MAX as f64 / self.share.load(Ordering::Relaxed).max(1) as f64).round() as u64;
        Some((Snapshot { data: Arc::new(data), report, incidents, one_in }, news))
    }

    fn is_complete(&self, trace: u128) -> bool {
        self.arrivals.traces.get(&trace).is_some_and(|trace| trace.complete.is_some())
    }

    /// Finds the traces that are complete now, and removes those among them that have lost spans.
    fn complete(&mut self, now: Instant, is_end: bool) {
        let completed = self.arrivals.complete(now, is_end);
        self.is_changed |= !completed.is_empty();
        self.completed += completed.len() as u64;
        let broken = completed.into_iter().filter(|(id, is_whole)| !is_whole && self.arrivals.traces[id].is_doubtful);
        let broken: BTreeSet<u128> = broken.map(|(id, _)| id).collect();
        if !broken.is_empty() {
            let spans = self.batches.iter().flat_map(|(batch, _)| batch.iter());
            let missed = spans.filter(|span| broken.contains(&span.trace_id())).count();
            Counters::add(&self.counters.unanalyzed_spans, missed as u64);
            self.remove(&broken, now);
        }
    }

    /// Forgets the logs of traces that have left, and of those that have had no span since the last time.
    fn sweep_logs(&mut self, now: Instant) {
        let mut omitted = std::mem::take(&mut self.logs.omitted).above_limits;
        if now - self.strays.0 >= (self.delay * DEADLINE).max(WINDOW / 2) {
            let (traces, earlier) = (&self.arrivals.traces, &self.strays.1);
            let is_stray = |id: &u128| !traces.contains_key(id) && !self.gone.contains_key(id);
            let strays = self.logs.kept().iter().map(|record| record.trace_id).filter(is_stray);
            let (lost, new): (Vec<u128>, Vec<u128>) = strays.partition(|id| earlier.contains(id));
            let new = BTreeSet::from_iter(new);
            omitted += lost.len() as u64;
            self.logs.retain_traces(|id| traces.contains_key(&id) || new.contains(&id));
            self.strays = (now, new);
        }
        Counters::add(&self.counters.unanalyzed_logs, omitted);
    }

    /// The spans of some traces, in one store. Exporters may send a span again after a timeout; it counts once.
    fn select(&self, is_wanted: impl Fn(u128) -> bool) -> SpanStore {
        let mut store = StoreBuilder::new();
        for (batch, _) in &self.batches {
            let keep: Vec<bool> = batch.iter().map(|span| is_wanted(span.trace_id())).collect();
            if !keep.contains(&false) {
                store.append_store(batch);
            } else if keep.contains(&true) {
                store.append_store(&batch.compact(&keep));
            }
        }
        store.finish().distinct().0
    }

    /// Forgets traces that were in the window long enough.
    fn expire(&mut self, now: Instant) {
        self.gone.retain(|_, left| now - *left < WINDOW);
        let ages = self.arrivals.traces.iter().filter_map(|(id, trace)| Some((now - trace.complete?, *id)));
        let (mut old, young): (Vec<_>, Vec<_>) = ages.partition(|(age, _)| *age >= WINDOW);
        old.order_by_number(|(age, _)| age.as_millis() as u64);
        let needed = MIN_TRACES.saturating_sub(young.len()).min(old.partition_point(|(age, _)| *age < MAX_WINDOW));
        let expired: BTreeSet<u128> = old[needed..].iter().map(|(_, id)| *id).collect();
        if !expired.is_empty() {
            self.remove(&expired, now);
        }
    }

    /// Removes traces whose late spans are not wanted, either.
    fn remove(&mut self, traces: &BTreeSet<u128>, now: Instant) {
        self.gone.extend(traces.iter().map(|id| (*id, now)));
        self.drop_traces(|id| traces.contains(&id));
    }

    fn drop_traces(&mut self, is_dropped: impl Fn(u128) -> bool) {
        self.is_changed = true;
        self.arrivals.traces.retain(|id, _| !is_dropped(*id));
        let traces = &self.arrivals.traces;
        self.batches.retain(|(batch, _)| batch.traces().iter().any(|id| traces.contains_key(id)));
    }

    /// Whether more than one of so many parts of the allowed memory is used.
    fn uses_more_than(&self, parts: usize) -> bool {
        let spans = self.batches.iter().map(|(batch, _)| batch.len()).sum();
        let bytes = self.batches.iter().map(|(batch, _)| batch.size()).sum();
        let operations: BTreeSet<u64> = self.batches.iter().flat_map(|(_, operations)| operations).copied().collect();
        [spans, bytes, operations.len()].iter().zip(MOST).any(|(used, most)| *used > most / parts)
    }

    /// Keeps the memory within its limits.
    fn limit(&mut self, now: Instant) {
        while self.uses_more_than(1) && self.share.load(Ordering::Relaxed) > 0 {
            self.analyze_fewer();
        }
        let share = self.share.load(Ordering::Relaxed);
        if share < u64::MAX && now >= self.doubtful.1 && !self.uses_more_than(4) {
            self.doubtful = (share, now + self.delay);
            self.share.store(share.saturating_mul(2).max(u64::MAX >> 10), Ordering::Relaxed);
        }
    }

    /// Halves the share of the traces that are analyzed.
    fn analyze_fewer(&mut self) {
        let share = self.share.load(Ordering::Relaxed) / 2;
        self.share.store(share, Ordering::Relaxed);
        let count = |live: &Self| live.batches.iter().map(|(batch, _)| batch.len()).sum::<usize>();
        let before = count(self);
        let select = |(batch, operations): (SpanStore, Vec<u64>)| {
            let keep: Vec<bool> = batch.iter().map(|span| hash(span.trace_id()) <= share).collect();
            match (keep.contains(&true), keep.contains(&false)) {
                (false, _) => None,
                (_, false) => Some((batch, operations)),
                _ => {
                    let kept = batch.compact(&keep);
                    let operations = self::operations(&kept);
                    Some((kept, operations))
                }
            }
        };
        self.batches = std::mem::take(&mut self.batches).into_iter().filter_map(select).collect();
        self.drop_traces(|id| hash(id) > share);
        Counters::add(&self.counters.unanalyzed_spans, (before - count(self)) as u64);
    }
}

/// The spans of the traces whose hash is at most `share`.
pub(super) fn sample(spans: &Arc<SpanStore>, share: u64) -> Arc<SpanStore> {
    if share == u64::MAX {
        return Arc::clone(spans);
    }
    let traces: Vec<bool> = spans.traces().iter().map(|id| hash(*id) <= share).collect();
    let keep: Vec<bool> = spans.iter().map(|span| traces[span.trace()]).collect();
    if keep.contains(&false) { Arc::new(spans.compact(&keep)) } else { Arc::clone(spans) }
}

/// Spreads trace ids evenly, also those that are counters.
pub(super) fn hash(id: u128) -> u64 {
    mix(id as u64 ^ (id >> 64) as u64)
}

/// The distinct operations: hashes of service and name.
fn operations(spans: &SpanStore) -> Vec<u64> {
    let pairs: BTreeSet<(Sym, Sym)> = spans.iter().map(|span| (span.service(), span.name())).collect();
    let hash = |(service, name)| mix(text_hash(spans.text(service))) ^ text_hash(spans.text(name));
    pairs.into_iter().map(hash).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_traces::store::NewSpan;

    fn live() -> LiveTraces {
        LiveTraces::new(&CollectOptions::default(), Instant::now())
    }

    /// Spans of traces, each with a name of its own.
    fn spans(traces: std::ops::Range<u128>, parent: u64) -> SpanStore {
        let mut builder = StoreBuilder::new();
        for trace_id in traces {
            let name = builder.string(&format!("GET /users/{trace_id}"));
            builder.span(NewSpan { trace_id, id: 1, parent, name, start: 1, end: 2, ..NewSpan::default() });
        }
        builder.finish()
    }

    #[test]
    fn names_with_ids_do_not_fill_the_memory() {
        let (mut live, now) = (live(), Instant::now());
        for batch in 0..30 {
            live.add(&spans(batch * 1000 + 1..batch * 1000 + 1001, 0), now);
        }
        live.limit(now);
        assert!(!live.uses_more_than(1) && live.uses_more_than(4));
        let share = live.share.load(Ordering::Relaxed);
        assert!(share < u64::MAX / 2);
        assert!(live.arrivals.traces.keys().all(|id| hash(*id) <= share));
        // Later, more traces are analyzed again.
        live.arrivals.traces.clear();
        live.batches.clear();
        live.limit(now + live.delay);
        assert_eq!(live.share.load(Ordering::Relaxed), share * 2);
    }

    #[test]
    fn traces_that_began_before_are_not_faulty() {
        for (wait, is_analyzed) in [(0, false), (1, true)] {
            let mut live = live();
            let now = Instant::now() + live.delay * wait;
            live.add(&spans(1..100, 7), now);
            assert_eq!(live.judge(now + live.delay * DEADLINE, false).is_some(), is_analyzed);
        }
    }
}
