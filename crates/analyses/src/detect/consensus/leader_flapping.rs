//! `leader-flapping`: leaders that are replaced soon after they were elected.

use super::{Cluster, Deed};
use crate::detect::prelude::*;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("leader-flapping", include_str!("../docs/leader-flapping.md")),
    thresholds: &[
        threshold("least-leaders", 5.0, "elections", "Minimum number of elected leaders to report"),
        threshold("shortest-lead", 60.0, "s", "Leaders that are replaced sooner, on average, are reported"),
        threshold("high-lead", 5.0, "s", "Leaders that are replaced sooner, on average, have severity high"),
    ],
    tally,
    reference: None,
    judge,
};

fn tally(view: &View<'_>, _: &Thresholds) -> Tally {
    let mut tally = Tally::default();
    for cluster in &view.clusters {
        let key = named(view.store, &[cluster.service]);
        // Each log elects a leader of its own, which is no flapping.
        let logs = causet_report::statistics::grouped(cluster.of(Deed::Elected).map(|act| (act.log, act)));
        let elections = logs.into_iter().map(|(_, acts)| acts).max_by_key(Vec::len).unwrap_or_default();
        tally.add(key, Cluster::count(view.store, elections.iter().copied()));
    }
    tally
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    let flapping = |([service, ..], counts): (&[String; 4], &Counts)| {
        let (from, to) = counts.period.0?;
        if (counts.calls as f64) < thresholds.get("least-leaders").max(2.0) {
            return None;
        }
        let lead = (to - from) as f64 / 1e9 / (counts.calls - 1) as f64;
        let title = format!(
            "{} leaders were elected in {}: a leader lasted {} on average",
            counts.calls,
            duration(to - from),
            duration((lead * 1e9) as u64)
        );
        let severity = if lead < thresholds.get("high-lead") { Severity::High } else { Severity::Medium };
        let evidence = vec![evidence("leaders", counts.calls as f64, "elections"), evidence("mean-lead", lead, "s")];
        (lead < thresholds.get("shortest-lead"))
            .then(|| of_service(&DETECTOR, service, counts, (severity, title, evidence)))
    };
    tally.0.iter().filter_map(flapping).collect()
}
