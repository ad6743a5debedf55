//! Analyzes the traces of the last minute, again and again, and learns what is normal.
//!
//! A trace is complete when its root span has arrived and no span of it came for a while, or after a deadline. Late spans
//! join their trace for as long as it is in the window, so that the next analysis corrects the findings. Traces that leave
//! the window become part of the baseline, unless something serious was wrong meanwhile.
//!
//! Memory is bounded: above a number of spans, bytes or operations, only a share of the traces is analyzed, chosen by their
//! ids; the others are counted. A trace that began before the collector listened to it may have lost its first spans, and
//! is only analyzed if it looks whole.

use super::Snapshot;
use crate::calls::Family;
use crate::collect::CollectOptions;
use crate::collect::counters::Counters;
use crate::collect::receive::route::{mix, text_hash};
use crate::detect::{Settings, Tallies};
use crate::outcome::{Confidence, Report, RootCause, Severity};
use crate::pipeline::{AnalyzeOptions, Context, Data, analyze};
use crate::root_cause::{FINDING, Traffic};
use crate::store::repair::Renaming;
use crate::store::{SpanKind, SpanStore, StoreBuilder, Sym};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// How long a complete trace is analyzed.
const WINDOW: Duration = Duration::from_secs(60);
/// A trace without a root span is complete after this many times the delay.
const DEADLINE: u32 = 3;
/// Spans, their bytes, and distinct operations in memory; above any of them, fewer traces are analyzed.
const MOST: [usize; 3] = [200_000, 128 << 20, 10_000];
/// Operations in the baseline. With more, their names probably contain ids, and the baseline starts anew.
const MOST_KNOWN: usize = 20_000;
/// A baseline of fewer traces says nothing.
const LEARNED: u64 = 200;

/// What is known about the progress of a trace.
struct Progress {
    first: Instant,
    last: Instant,
    has_root: bool,
    /// Whether spans of it may have been missed.
    is_doubtful: bool,
    complete: Option<Instant>,
}

/// What is normal, and the operations that it is about.
struct Baseline {
    tallies: Tallies,
    traffic: Traffic,
    operations: BTreeSet<u64>,
}

/// The traces of the last minute.
pub(super) struct LiveTraces {
    /// How late spans may be.
    delay: Duration,
    thresholds: Settings,
    /// Spans, and their operations.
    batches: Vec<(SpanStore, Vec<u64>)>,
    traces: BTreeMap<u128, Progress>,
    /// Traces that left the window, until no late span is expected.
    gone: BTreeMap<u128, Instant>,
    normal: Option<Baseline>,
    /// Severity by fingerprint of the findings that were reported and are still there.
    active: BTreeMap<String, Severity>,
    suspects: BTreeSet<String>,
    /// Traces are analyzed if their hash is at most this.
    share: Arc<AtomicU64>,
    /// Traces with a greater hash that begin before this time may have begun earlier.
    doubtful: (u64, Instant),
    counters: Arc<Counters>,
}

impl LiveTraces {
    pub(super) fn new(options: &CollectOptions, counters: &Arc<Counters>, share: &Arc<AtomicU64>) -> Self {
        Self {
            delay: options.delay,
            thresholds: options.thresholds.clone(),
            batches: Vec::new(),
            traces: BTreeMap::new(),
            gone: BTreeMap::new(),
            normal: None,
            active: BTreeMap::new(),
            suspects: BTreeSet::new(),
            share: Arc::clone(share),
            doubtful: (0, Instant::now() + options.delay),
            counters: Arc::clone(counters),
        }
    }

    /// Adds spans.
    pub(super) fn add(&mut self, spans: &SpanStore, now: Instant) {
        let mut keep = vec![false; spans.len()];
        for span in spans.iter() {
            let id = span.trace_id();
            if self.gone.contains_key(&id) {
                Counters::add(&self.counters.late_spans, 1);
                continue;
            }
            keep[span.index()] = true;
            let is_doubtful = now < self.doubtful.1 && hash(id) > self.doubtful.0;
            let new = Progress { first: now, last: now, has_root: false, is_doubtful, complete: None };
            let progress = self.traces.entry(id).or_insert(new);
            progress.last = now;
            progress.has_root |= span.parent() == 0;
        }
        if keep.contains(&true) {
            let spans = if keep.contains(&false) { spans.compact(&keep) } else { spans.clone() };
            let operations = operations(&spans);
            self.batches.push((spans, operations));
        }
    }

    /// Some spans were omitted, because they arrived too fast.
    pub(super) fn miss(&mut self, now: Instant) {
        self.doubtful = (0, now + self.delay);
        self.traces.values_mut().for_each(|trace| trace.is_doubtful |= trace.complete.is_none());
        self.analyze_fewer();
    }

    /// Analyzes the complete traces. Returns the whole analysis, and what is new in it.
    pub(super) fn judge(&mut self, now: Instant, context: &Context) -> Option<(Snapshot, Option<Report>)> {
        self.complete(now);
        self.limit(now);
        let spans = self.select(|id| self.traces.get(&id).is_some_and(|trace| trace.complete.is_some()));
        if spans.is_empty() {
            return None;
        }
        let normal = self.normal.as_ref().filter(|normal| normal.traffic.traces().traces >= LEARNED);
        let (reference, normal) = normal.map(|normal| (normal.tallies.clone(), normal.traffic.clone())).unzip();
        let options =
            AnalyzeOptions { reference, normal, thresholds: self.thresholds.clone(), ..AnalyzeOptions::default() };
        let mut data = Data::default();
        data.spans = spans;
        let report = analyze(&data, &options, context).ok()?;
        let news = self.news(&report);
        let report = Report { command: "collect".to_owned(), ..report };
        Some((Snapshot { data: Arc::new(data), report }, news))
    }

    /// Finds the traces that are complete now, and those that have been for long enough.
    fn complete(&mut self, now: Instant) {
        let (delay, deadline) = (self.delay, self.delay * DEADLINE);
        let (mut expired, mut doubtful) = (BTreeSet::new(), BTreeSet::new());
        for (id, trace) in &mut self.traces {
            let is_quiet = trace.has_root && now - trace.last >= delay;
            if trace.complete.is_none() && (is_quiet || now - trace.first >= deadline) {
                trace.complete = Some(now);
                if trace.is_doubtful {
                    doubtful.insert(*id);
                }
            }
            if trace.complete.is_some_and(|complete| now - complete >= WINDOW) {
                expired.insert(*id);
            }
        }
        if !doubtful.is_empty() {
            let spans = self.select(|id| doubtful.contains(&id));
            let known: BTreeSet<(usize, u64)> = spans.iter().map(|span| (span.trace(), span.id())).collect();
            let parents: BTreeSet<(usize, u64)> = spans.iter().map(|span| (span.trace(), span.parent())).collect();
            // A call without a server span may have lost it, too.
            let orphans = spans.iter().filter(|span| match span.kind() {
                SpanKind::Client if !parents.contains(&(span.trace(), span.id())) => true,
                _ => span.parent() != 0 && !known.contains(&(span.trace(), span.parent())),
            });
            let broken: BTreeSet<u128> = orphans.map(|span| span.trace_id()).collect();
            let missed = spans.iter().filter(|span| broken.contains(&span.trace_id())).count();
            Counters::add(&self.counters.unanalyzed_spans, missed as u64);
            self.remove(&broken, now);
        }
        self.expire(&expired, now);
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

    /// Forgets traces that were in the window long enough. They are normal if nothing serious is wrong.
    fn expire(&mut self, expired: &BTreeSet<u128>, now: Instant) {
        self.gone.retain(|_, left| now - *left < WINDOW);
        if expired.is_empty() {
            return;
        }
        let is_calm = self.suspects.is_empty() && self.active.values().all(|severity| *severity < Severity::High);
        if is_calm {
            let spans = self.select(|id| expired.contains(&id));
            let known = self.normal.iter().flat_map(|normal| normal.traffic.operations());
            let spans = spans.repaired().with_names(&Renaming::of(&[&spans]).like(known)).store;
            let family = Family::new(&spans);
            let (traffic, tallies) = (Traffic::new(&spans, &family), Tallies::reference(&spans, &family, |_| true));
            let operations: BTreeSet<u64> = operations(&spans).into_iter().collect();
            match &mut self.normal {
                Some(normal) if normal.operations.len() <= MOST_KNOWN => {
                    normal.tallies.merge(tallies);
                    normal.traffic.merge(traffic);
                    normal.operations.extend(operations);
                }
                _ => self.normal = Some(Baseline { tallies, traffic, operations }),
            }
        }
        self.remove(expired, now);
    }

    /// Removes traces whose late spans are not wanted, either.
    fn remove(&mut self, traces: &BTreeSet<u128>, now: Instant) {
        self.gone.extend(traces.iter().map(|id| (*id, now)));
        self.drop_traces(|id| traces.contains(&id));
    }

    fn drop_traces(&mut self, is_dropped: impl Fn(u128) -> bool) {
        self.traces.retain(|id, _| !is_dropped(*id));
        let traces = &self.traces;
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

    /// Findings and suspects that were not reported yet.
    fn news(&mut self, report: &Report) -> Option<Report> {
        let mut news = Report::new("collect");
        // Causes are announced as such.
        let findings = || report.analysis.findings.iter().filter(|finding| finding.rule != FINDING.id);
        let is_new = |severity: Severity, known: Option<&Severity>| known.is_none_or(|known| *known < severity);
        let new = findings().filter(|finding| is_new(finding.severity, self.active.get(&finding.fingerprint)));
        news.analysis.findings = new.cloned().collect();
        self.active = findings().map(|finding| (finding.fingerprint.clone(), finding.severity)).collect();
        let causes: Vec<&RootCause> =
            report.analysis.root_causes.iter().filter(|cause| cause.confidence > Confidence::Low).collect();
        let new = causes.iter().copied().filter(|cause| !self.suspects.contains(&cause.service));
        news.analysis.root_causes = new.cloned().collect();
        self.suspects = causes.iter().map(|cause| cause.service.clone()).collect();
        let is_empty = news.analysis.findings.is_empty() && news.analysis.root_causes.is_empty();
        (!is_empty).then_some(news)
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
fn hash(id: u128) -> u64 {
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
    use crate::store::NewSpan;

    fn live() -> LiveTraces {
        LiveTraces::new(&CollectOptions::default(), &Arc::default(), &Arc::new(AtomicU64::new(u64::MAX)))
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
        assert!(live.traces.keys().all(|id| hash(*id) <= share));
        // Later, more traces are analyzed again.
        live.traces.clear();
        live.batches.clear();
        live.limit(now + live.delay);
        assert_eq!(live.share.load(Ordering::Relaxed), share * 2);
    }

    #[test]
    fn traces_that_began_before_are_not_faulty() {
        let context = Context::default();
        for (wait, is_analyzed) in [(0, false), (1, true)] {
            let mut live = live();
            let now = Instant::now() + live.delay * wait;
            live.add(&spans(1..100, 7), now);
            assert_eq!(live.judge(now + live.delay * DEADLINE, &context).is_some(), is_analyzed);
        }
    }
}
