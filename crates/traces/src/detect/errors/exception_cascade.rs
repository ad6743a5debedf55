//! `exception-cascade`: errors that make the calls of several other services fail.

use crate::detect::prelude::*;
use crate::store::Sym;
use foldhash::HashMap;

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
    let mut spreads_far: HashMap<Sym, bool> = HashMap::default();
    let account = view.graph.family().account(store);
    for origin in account.origins().map(|span| store.span(span)) {
        let span = account.first_error(origin).index();
        let service = store.span(span).service();
        let is_far = || view.services.affected_by(store.text(service)).nth(least as usize - 2).is_some();
        if !*spreads_far.entry(service).or_insert_with(is_far) {
            continue;
        }
        let callers = view.graph.family().reduced(store).upwards(store.span(span));
        let mut services: Vec<Sym> = Vec::new();
        for caller in callers.take_while(|caller| caller.has_failed() || account.carries_error(*caller)).take(HIGHEST) {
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
