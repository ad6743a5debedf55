//! `cold-start`: instances whose first calls are much slower than all others.

use crate::change::Margin;
use crate::detect::prelude::*;
use causet_report::statistics::{Histogram, quantile};
use causet_traces::store::{SpanKind, StoredSpan, Sym};
use std::collections::BTreeMap;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("cold-start", include_str!("../docs/cold-start.md")),
    thresholds: &[
        threshold("least-starts", 3.0, "calls", "Minimum number of slow first calls of a service"),
        threshold("least-share", 0.5, "ratio", "Minimum share of first calls that are slow"),
        threshold("factor", 10.0, "times", "A first call is slow above this multiple of the operation's median"),
        threshold("excess", 300.0, "ms", "Minimum excess of a slow first call over the median"),
        threshold("least-calls", 10.0, "calls", "Minimum number of calls to derive a median from"),
        threshold("high-excess", 5000.0, "ms", "Minimum median excess for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

/// Counts are kept by service, operation, instance, and route or task.
fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let (account, works) = (view.account(), view.graph.family().works(view.store));
    let is_entry = |span: &StoredSpan<'_>| {
        matches!(span.kind(), SpanKind::Server | SpanKind::Consumer)
            && !view.reduced.is_inner(*span)
            && !account.is_idle(*span)
    };
    let least = thresholds.get("least-calls");
    let calls = view.table.classes().collect_among(
        view.store.iter().filter(|span| span.duration() > 0),
        |span| {
            let counts = is_entry(&span) && span.process().1 != Sym::EMPTY && view.may_have(span, least);
            counts.then(|| (span.process(), span.name(), works.number(span)))
        },
        |(times, found): &mut (Vec<(u64, u64)>, Candidates), span| {
            times.push((span.start(), account.busy(span)));
            found.add(0, span);
        },
    );
    let mut tally = Tally::default();
    for (((service, instance), name, work), (times, found)) in calls {
        let durations = Histogram::of(times.iter().map(|(_, duration)| (*duration, 0)));
        let found = found.examples(view.store, |_| Note::default());
        let first = times.into_iter().min();
        let counts = Counts { calls: found.count, found, durations, first, ..Counts::default() };
        let mut key = named(view.store, &[service, name, instance]);
        key[3].clone_from(&works.labels()[work]);
        tally.add(key, counts);
    }
    tally
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    let mut operations: BTreeMap<[&str; 3], Vec<&Counts>> = BTreeMap::new();
    for ([service, operation, _, work], counts) in &tally.0 {
        operations.entry([service, operation, work]).or_default().push(counts);
    }
    let mut services: BTreeMap<&str, Starts> = BTreeMap::new();
    for ([service, ..], instances) in operations {
        services.entry(service).or_default().add(&instances, thresholds);
    }
    let finding = |(service, starts): (&str, Starts)| {
        let Starts { firsts, mut slow, counts } = starts;
        slow.sort_unstable();
        let share = slow.len() as f64 / firsts.max(1) as f64;
        let is_cold = slow.len() as f64 >= thresholds.get("least-starts") && share >= thresholds.get("least-share");
        let excess = quantile(&slow, 0.5)?;
        let ms = excess as f64 / 1e6;
        let title = format!(
            "{} of new instances took {} longer than usual (median)",
            counted(slow.len() as u64, "first call"),
            duration(excess)
        );
        let severity = if ms >= thresholds.get("high-excess") { Severity::High } else { Severity::Low };
        let evidence = vec![
            evidence("slow-first-calls", slow.len() as f64, "spans"),
            evidence("first-calls", firsts as f64, "spans"),
            evidence("excess-median", ms, "ms"),
        ];
        is_cold.then(|| of_service(&DETECTOR, service, &counts, (severity, title, evidence)))
    };
    services.into_iter().filter_map(finding).collect()
}

/// The first calls of the operations of a service, by each instance.
#[derive(Default)]
struct Starts {
    firsts: u64,
    /// How much longer than usual the slow ones took, in nanoseconds.
    slow: Vec<u64>,
    /// The slow ones as examples.
    counts: Counts,
}

impl Starts {
    /// Adds the instances of an operation.
    fn add(&mut self, instances: &[&Counts], thresholds: &Thresholds) {
        let mut durations = Histogram::default();
        instances.iter().for_each(|counts| durations.merge(&counts.durations));
        if (durations.count() as f64) < thresholds.get("least-calls") {
            return;
        }
        let typical = durations.quantile(0.5).unwrap_or(0);
        let limit =
            Margin { factor: thresholds.get("factor"), excess_ms: thresholds.get("excess") }.slow_from_ns(typical);
        // An operation that is slow now and then is not slow because an instance is new.
        let is_cold = durations.at_least(limit).count() <= 2 * instances.len() as u64;
        for (counts, (_, first)) in instances.iter().filter_map(|counts| Some((counts, counts.first?))) {
            self.firsts += 1;
            if is_cold && first >= limit {
                self.slow.push(first - typical);
                let mut found = counts.found.clone();
                (found.count, _) = (1, found.spans.truncate(1));
                self.counts.merge(Counts { found, ..Counts::default() });
            }
        }
    }
}
