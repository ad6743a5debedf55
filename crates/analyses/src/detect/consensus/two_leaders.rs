//! `two-leaders`: several nodes that were elected in the same term.

use super::{Cluster, Deed};
use crate::detect::prelude::*;
use causet_report::statistics::grouped;
use std::collections::BTreeMap;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("two-leaders", include_str!("../docs/two-leaders.md")),
    thresholds: &[threshold("least-terms", 1.0, "terms", "Minimum number of terms with several leaders")],
    tally,
    reference: None,
    judge,
};

/// Counts are kept by service, term, node and log.
fn tally(view: &View<'_>, _: &Thresholds) -> Tally {
    let mut tally = Tally::default();
    for cluster in &view.clusters {
        let acts = cluster.of(Deed::Elected).filter_map(|act| Some(((act.term?, act.node, act.log), act)));
        for ((term, node, log), acts) in grouped(acts) {
            let [service, node, log] = [cluster.service, node, log].map(|sym| view.store.text(sym).to_owned());
            let counts = Cluster::count(view.store, acts.iter().copied());
            tally.add([service, term.to_string(), node, log], counts);
        }
    }
    tally
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    let mut leaders: BTreeMap<[&str; 3], Vec<(&str, &Counts)>> = BTreeMap::new();
    for ([service, term, node, log], counts) in &tally.0 {
        leaders.entry([service, term, log]).or_default().push((node, counts));
    }
    leaders.retain(|_, leaders| leaders.len() > 1);
    let mut findings = Vec::new();
    for (service, terms) in grouped(leaders.into_iter().map(|([service, term, _], leaders)| (service, (term, leaders))))
    {
        if (terms.len() as f64) < thresholds.get("least-terms") {
            continue;
        }
        let mut counts = Counts::default();
        terms.iter().flat_map(|(_, leaders)| leaders).for_each(|(_, of)| counts.merge((*of).clone()));
        let (term, leaders) = &terms[0];
        let nodes: Vec<&str> = leaders.iter().map(|(node, _)| *node).collect();
        let more = match terms.len() - 1 {
            0 => String::new(),
            1 => "; another term has several leaders too".to_owned(),
            more => format!("; {more} other terms have several leaders too"),
        };
        let title = format!("{} were elected in the same term, {term}{more}", nodes.join(" and "));
        let evidence = vec![evidence("terms", terms.len() as f64, "terms")];
        findings.push(of_service(&DETECTOR, service, &counts, (Severity::Critical, title, evidence)));
    }
    findings
}
