//! `slow-follower`: a node that acknowledges entries much later than the others.

use super::{Cluster, Deed};
use crate::detect::prelude::*;
use causet_report::outcome::fingerprint;
use causet_report::statistics::{Histogram, grouped};
use causet_traces::store::Sym;
use std::collections::BTreeMap;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("slow-follower", include_str!("../docs/slow-follower.md")),
    thresholds: &[
        threshold("least-entries", 20.0, "entries", "Minimum number of acknowledgments by the node"),
        threshold(
            "least-delay",
            100.0,
            "ms",
            "Minimum median time from the first node's acknowledgment of an entry to that of the node",
        ),
        threshold("factor", 5.0, "times", "Minimum multiple of the median time of the fastest other node"),
        threshold("high-delay", 1000.0, "ms", "Minimum median time for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

/// Marks the counts of the longest series of late acknowledgments, which the median of the whole run hides.
const SERIES: &str = "series";

/// How much later than the first node each node acknowledged an entry, by the clock of the leader.
fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let count = |delays: &[(u32, u64)]| {
        let mut durations = Histogram::default();
        delays.iter().for_each(|(_, delay)| durations.add(*delay, 0));
        let longest_first = |(span, delay): &(u32, u64)| (-(*delay as i64), *span);
        let found = Examples::new(view.store, delays.iter().map(longest_first));
        Counts { calls: found.count, found, durations, ..Counts::default() }
    };

    let least = (thresholds.get("least-delay") * 1e6) as u64;
    let mut tally = Tally::default();
    for cluster in &view.clusters {
        for (node, delays) in grouped(delays(cluster).into_iter()) {
            let mut key = named(view.store, &[cluster.service, node]);
            tally.add(key.clone(), count(&delays));

            let series = delays.split(|(_, delay)| *delay < least).max_by_key(|series| series.len());
            SERIES.clone_into(&mut key[2]);
            tally.add(key, count(series.unwrap_or_default()));
        }
    }
    tally
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    slow_nodes(tally, "", thresholds)
}

/// The informational findings about nodes that were late only for a while.
pub(in crate::detect) fn short_faults(tally: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    let lasting = slow_nodes(tally, "", thresholds);
    let mut short = slow_nodes(tally, SERIES, thresholds);
    short.retain(|series| lasting.iter().all(|whole| whole.fingerprint != series.fingerprint));

    // Accepting a short fault must not accept a lasting one.
    for series in &mut short {
        series.fingerprint = fingerprint(&[series.fingerprint.as_str(), SERIES]);
    }
    short
}

/// `part` is [`SERIES`], or empty for the whole run.
fn slow_nodes(tally: &Tally, part: &str, thresholds: &Thresholds) -> Vec<Finding> {
    let median = |counts: &Counts| counts.durations.quantile(0.5).unwrap_or(0) as f64 / 1e6;
    let slow = |([service, node, ..], counts): (&[String; 4], &Counts)| {
        let is_other = |other: &&[String; 4]| other[0] == *service && other[1] != *node && other[2] != SERIES;
        let others = tally.0.iter().filter(|(key, _)| is_other(key)).map(|(_, counts)| median(counts));
        // Several nodes may be slow, but not the fastest ones.
        let (delay, others) = (median(counts), others.min_by(f64::total_cmp)?);
        let is_slow = counts.calls as f64 >= thresholds.get("least-entries")
            && delay >= thresholds.get("least-delay")
            && delay >= thresholds.get("factor") * others;
        let lag = format!("{} after the first node (median)", duration((delay * 1e6) as u64));
        let evidence = vec![
            Evidence { baseline: Some(others), ..evidence("delay-median", delay, "ms") },
            evidence("acknowledgments", counts.calls as f64, "entries"),
        ];
        let (severity, title) = if part == SERIES {
            (Severity::Low, format!("{node} sent {} in a row {lag}", counted(counts.calls, "acknowledgment")))
        } else {
            let severity = if delay >= thresholds.get("high-delay") { Severity::High } else { Severity::Medium };
            (severity, format!("{node} acknowledges entries {lag}"))
        };
        let found = of_service(&DETECTOR, service, counts, (severity, title, evidence));
        is_slow.then(|| Finding {
            is_informational: part == SERIES,
            fingerprint: fingerprint(&["slow-follower", service, node]),
            ..found
        })
    };

    tally.0.iter().filter(|(key, _)| key[2] == part).filter_map(slow).collect()
}

/// For each acknowledgment of a new entry: the node, the span, and the time since the first node had acknowledged the
/// entry to the same leader.
fn delays(cluster: &Cluster) -> Vec<(Sym, (u32, u64))> {
    let mut delays = Vec::new();
    for (_, acts) in grouped(cluster.of(Deed::Acknowledged).map(|act| ((act.node, act.log), act))) {
        // When the first node acknowledged an entry; and the last entry that each node has acknowledged.
        let mut first: BTreeMap<u64, u64> = BTreeMap::new();
        let mut reached: BTreeMap<Sym, u64> = BTreeMap::new();
        for act in acts {
            let (index, of_node) = (act.index.unwrap_or(0), reached.entry(act.other).or_insert(0));
            if index > *of_node {
                *of_node = index;
                let known = first.range(index..).next().map(|(_, time)| *time);
                let since = known.unwrap_or_else(|| *first.entry(index).or_insert(act.time));
                delays.push((act.other, (act.span, act.time - since)));
            }
        }
    }
    delays
}
