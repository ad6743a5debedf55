//! `exception-cascade`: errors that make the calls of several other services fail.

use crate::detect::prelude::*;
use causet_traces::store::{StoredSpan, Sym};
use std::collections::BTreeSet;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("exception-cascade", include_str!("../docs/exception-cascade.md")),
    thresholds: &[
        threshold(
            "least-services",
            3.0,
            "services",
            "Minimum number of services in which calls fail because of one error",
        ),
        threshold("medium-errors", 5.0, "errors", "Minimum number of such errors for severity medium"),
        threshold("high-errors", 50.0, "errors", "Minimum number of such errors for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let store = view.store;
    let least = thresholds.get("least-services").max(2.0);
    // By span in which an error began: the services that it reached.
    let mut cascades: Vec<(u32, Vec<Sym>)> = Vec::new();
    let (account, calls) = (view.account(), view.reduced);
    let firsts = account.origins().map(|origin| account.first_failure(calls, store.span(origin)).index());
    for span in firsts.collect::<BTreeSet<usize>>() {
        let mut services: Vec<Sym> = Vec::new();
        let has_error = |caller: &StoredSpan<'_>| calls.has_failed(*caller) || account.carries_error(*caller);
        for caller in calls.upwards(store.span(span)).take_while(has_error).take(HIGHEST) {
            let service = caller.service();
            if !services.contains(&service) {
                services.push(service);
            }
        }
        if services.len() as f64 >= least {
            cascades.push((span as u32, services));
        }
    }
    Tally::by_operation(view, cascades, |cascades| {
        let most = cascades.iter().map(|(_, services)| services.len() as i64).max();
        let widest_first = cascades.iter().map(|(span, services)| (-(services.len() as i64), *span));
        let noted = |span| Note { text: way(store, known::<Vec<Sym>>(cascades, span)), cause: None };
        let found = Examples::noted(store, widest_first, noted);
        Counts { found, peaks: [most, None, None, None], ..Counts::default() }
    })
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    of_operations(&DETECTOR, tally, |_, counts| {
        let Counts { calls, found, peaks, .. } = counts;
        let (widest, services, errors) = (&found.spans.first()?.note.text, peaks[0]?, found.count as f64);
        let steps = [("high-errors", Severity::High), ("medium-errors", Severity::Medium)];
        let title = format!("{} spread to up to {services} services: {widest}", counted(found.count, "error"));
        let evidence = vec![
            evidence("errors", errors, "spans"),
            evidence("calls", *calls as f64, "spans"),
            evidence("most-services", services as f64, "services"),
        ];
        Some((graded(errors, thresholds, &steps), title, evidence))
    })
}
