//! `commit-stall`: a time without commits while requests were waiting.

use super::{Cluster, Deed};
use crate::detect::prelude::*;
use causet_traces::store::{SpanKind, StoredSpan};

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("commit-stall", include_str!("../docs/commit-stall.md")),
    thresholds: &[
        threshold("least-stall", 2000.0, "ms", "Minimum time without a commit while a request is waiting"),
        threshold("high-stall", 10000.0, "ms", "Minimum time for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let least = ((thresholds.get("least-stall") * 1e6) as u64).max(1);
    let mut tally = Tally::default();
    for cluster in &view.clusters {
        let mut commits: Vec<u64> = cluster.of(Deed::Committed).map(|act| act.time).collect();
        if commits.is_empty() {
            continue;
        }
        let mut counts = Counts { calls: commits.len() as u64, ..Counts::default() };
        commits.push(u64::MAX);
        let waiting: Vec<StoredSpan<'_>> = requests(view, cluster).filter(|span| span.duration() >= least).collect();
        let mut before = 0;
        for commit in commits {
            if commit - before >= least {
                counts.merge(stall(view, &waiting, (before, commit), least));
            }
            before = commit;
        }
        tally.add(named(view.store, &[cluster.service]), counts);
    }
    tally
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    let stall = |([service, ..], counts): (&[String; 4], &Counts)| {
        let longest = u64::try_from(counts.peaks[0]?).ok()?;
        let (ms, waited) = (longest as f64 / 1e6, counts.found.count);
        let title =
            format!("no entry was committed for {} while {} waited", duration(longest), counted(waited, "request"));
        let severity = if ms >= thresholds.get("high-stall") { Severity::High } else { Severity::Medium };
        let evidence = vec![evidence("longest-stall", ms, "ms"), evidence("waiting-requests", waited as f64, "spans")];
        Some(of_service(&DETECTOR, service, counts, (severity, title, evidence)))
    };
    tally.0.iter().filter_map(stall).collect()
}

/// The requests that waited between two commits for at least some time, and the longest wait.
fn stall(view: &View<'_>, waiting: &[StoredSpan<'_>], (from, to): (u64, u64), least: u64) -> Counts {
    let waited = |span: &StoredSpan<'_>| span.end().min(to).saturating_sub(span.start().max(from)) as i64;
    let stalled = || waiting.iter().filter(|span| waited(span) >= least as i64);
    let longest_first = stalled().map(|span| (-waited(span), span.index() as u32));
    let found = Examples::new(view.store, longest_first);
    Counts { found, peaks: [stalled().map(waited).max(), None, None, None], ..Counts::default() }
}

/// The requests to a cluster: the roots of traces in which it took part, outside of it.
fn requests<'a>(view: &View<'a>, cluster: &Cluster) -> impl Iterator<Item = StoredSpan<'a>> {
    let (store, family, service) = (view.store, view.graph.family(), cluster.service);
    let mut takes_part = vec![false; store.traces().len()];
    store.iter().filter(|span| span.service() == service).for_each(|span| takes_part[span.trace()] = true);
    store.iter().filter(move |span| {
        let is_request = span.service() != service && span.kind() != SpanKind::Internal;
        is_request && takes_part[span.trace()] && family.parent(span.index()).is_none()
    })
}
