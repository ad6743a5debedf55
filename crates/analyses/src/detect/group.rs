//! Helpers for the results of detectors: severities, texts, and findings.

use super::Finding;
use super::tally::{Counts, Key};
use super::{Detector, Tally, Thresholds, View};
use causet_report::outcome::{Evidence, Severity, SpanRef, fingerprint};
use causet_report::statistics::{covered, grouped};
pub(super) use causet_report::units::counted;
use causet_traces::calls::waiting::is_leaked;
use causet_traces::store::{SpanKind, SpanStore, StoredSpan, Sym};
use std::hash::Hash;

pub(super) use causet_report::units::show_duration as duration;

/// A number as evidence.
pub(super) fn evidence(name: &str, value: f64, unit: &str) -> Evidence {
    Evidence { name: name.to_owned(), value, baseline: None, unit: unit.to_owned() }
}

/// `1 of 3 calls`, `1 of 1 call`.
pub(super) fn some_of(part: u64, all: u64, noun: &str) -> String {
    format!("{} of {}", causet_report::units::show_count(part), counted(all, noun))
}

/// How severe a problem is, a sentence about it, and its numbers.
pub(super) type Judgment = (Severity, String, Vec<Evidence>);

/// The findings about operations: the keys of the tally begin with service and operation.
pub(super) fn of_operations(
    detector: &Detector,
    tally: &Tally,
    judge: impl Fn(&Key, &Counts) -> Option<Judgment>,
) -> Vec<Finding> {
    let judged = |(key, counts): (&Key, &Counts)| {
        judge(key, counts).map(|judgment| finding(detector, [&key[0], &key[1]], counts, judgment))
    };
    tally.0.iter().filter_map(judged).collect()
}

/// A finding whose fingerprint consists of the detector, service and operation.
pub(super) fn finding(
    detector: &Detector,
    [service, operation]: [&str; 2],
    counts: &Counts,
    (severity, title, evidence): Judgment,
) -> Finding {
    let (rule, found) = (detector.entry.id, &counts.found);
    let exemplars: Vec<SpanRef> = found.spans.iter().map(|found| found.span.clone()).collect();
    let example = exemplars.first().cloned().unwrap_or_default();
    Finding {
        rule: rule.to_owned(),
        severity,
        title,
        span: SpanRef { service: service.to_owned(), operation: operation.to_owned(), ..example },
        count: found.count,
        since_ns: counts.since(),
        cause: found.spans.first().and_then(|found| found.note.cause.clone()),
        exemplars,
        evidence,
        fingerprint: fingerprint(&[rule, service, operation]),
        ..Finding::default()
    }
}

/// A finding about a whole service: its fingerprint does not depend on the operation of the example.
pub(super) fn of_service(detector: &Detector, service: &str, counts: &Counts, judgment: Judgment) -> Finding {
    let operation = counts.found.spans.first().map_or("", |example| &example.span.operation);
    let fingerprint = fingerprint(&[detector.entry.id, service]);
    Finding { fingerprint, ..finding(detector, [service, operation], counts, judgment) }
}

/// The severity by the share of affected calls.
pub(super) fn by_share(share: f64, thresholds: &Thresholds) -> Severity {
    graded(share, thresholds, &[("high-share", Severity::High), ("medium-share", Severity::Medium)])
}

/// The severity of the highest threshold that the value reaches; `low` if it reaches none.
pub(super) fn graded(value: f64, thresholds: &Thresholds, steps: &[(&str, Severity)]) -> Severity {
    steps.iter().find(|(name, _)| value >= thresholds.get(name)).map_or(Severity::Low, |(_, severity)| *severity)
}

/// The next lower severity.
pub(super) fn lower(severity: Severity) -> Severity {
    match severity {
        Severity::Critical => Severity::High,
        Severity::High => Severity::Medium,
        Severity::Medium | Severity::Low => Severity::Low,
    }
}

/// Whether spans mostly run one at a time: the union of their intervals is at least 80 % of the sum of their lengths, and
/// at most a fifth of them begin while most of their own time is still taken by an earlier one. O(n log n).
pub(super) fn is_sequential(store: &SpanStore, spans: &[u32]) -> bool {
    let interval = |span: StoredSpan<'_>| (span.start(), span.start() + span.duration());
    let mut intervals: Vec<(u64, u64)> = spans.iter().map(|&span| interval(store.span(span as usize))).collect();
    let sum = intervals.iter().fold(0u64, |sum, (start, end)| sum.saturating_add(end - start));
    let is_mostly_apart = covered(&mut intervals) >= sum - sum / 5;
    let mut reached = 0;
    let overlaps = |(start, end): &&(u64, u64)| {
        let earlier = reached;
        reached = reached.max(*end);
        earlier > u64::midpoint(*start, *end)
    };
    is_mostly_apart && intervals.iter().filter(overlaps).count() <= spans.len() / 5
}

/// The calls of each visit that are of one `kind`, if there are at least `least`: the visit, and the calls. O(spans).
pub(super) fn repeated_calls<K: Copy + Eq + Hash>(
    view: &View<'_>,
    least: usize,
    kind: impl Fn(u32) -> Option<K>,
) -> Vec<(usize, Vec<u32>)> {
    let (store, family) = (view.store, view.reduced);
    let mut found = Vec::new();
    for parent in (0..store.len()).filter(|span| family.children(*span).len() >= least) {
        let is_call = |call: &&u32| !is_leaked(store.span(parent), store.span(**call as usize));
        let calls = family.children(parent).iter().filter(is_call);
        let groups = grouped(calls.filter_map(|call| Some((kind(*call)?, *call))));
        found.extend(groups.into_iter().filter(|(_, calls)| calls.len() >= least).map(|(_, calls)| (parent, calls)));
    }
    found
}

/// Maximum number of callers that are followed. Real traces are less deep; the limit avoids quadratic time on artificial
/// ones.
pub(super) const HIGHEST: usize = 100;

/// Services in the order of a way through them.
pub(super) fn way(store: &SpanStore, services: &[Sym]) -> String {
    services.iter().map(|service| store.text(*service)).collect::<Vec<_>>().join(" → ")
}

/// Passes on visits with their calls to other processes and databases, if there are at least `least`. O(spans).
pub(super) fn outgoing_calls(view: &View<'_>, least: usize, mut found: impl FnMut(u32, &[u32])) {
    let (store, family) = (view.store, view.reduced);
    let mut calls: Vec<u32> = Vec::new();
    for parent in (0..store.len()).filter(|&span| family.children(span).len() >= least) {
        let service = store.span(parent).service();
        let leaves = |&&child: &&u32| {
            let child = store.span(child as usize);
            child.end() > 0
                && (child.kind() == SpanKind::Client || child.service() != service)
                && !is_leaked(store.span(parent), child)
        };
        calls.clear();
        calls.extend(family.children(parent).iter().filter(leaves));
        if calls.len() >= least {
            found(parent as u32, &calls);
        }
    }
}

/// The greatest number of spans that run at the same time.
pub(super) fn at_once(store: &SpanStore, spans: &[u32]) -> usize {
    let spans = spans.iter().map(|&span| store.span(span as usize));
    causet_report::statistics::at_once(spans.map(|span| (span.start(), span.start() + span.duration())))
}
