//! `orphan-spans`: spans whose parent is not in the data although it should be.

use crate::detect::prelude::*;
use causet_report::statistics::grouped;
use causet_traces::store::{SpanKind, StoredSpan};

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented(causet_report::outcome::Finding::ORPHANS, include_str!("../docs/orphan-spans.md")),
    thresholds: &[
        threshold("least-spans", 1.0, "spans", "Minimum number of orphans of an operation to report"),
        threshold("few", 5.0, "spans", "Fewer orphans than this are always `low`"),
        threshold("medium-share", 0.05, "ratio", "Minimum share of orphans for severity medium"),
        threshold("high-share", 0.5, "ratio", "Minimum share of orphans for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

fn tally(view: &View<'_>, _: &Thresholds) -> Tally {
    let overdue = orphans(view).into_iter().filter(|span| !view.watermark.precedes(*span));
    Tally::by_operation(view, overdue.map(|span| (span.index() as u32, ())), |orphans| Counts {
        found: Examples::new(view.store, orphans.iter().map(|(span, ())| (0, *span))),
        ..Counts::default()
    })
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    of_operations(&DETECTOR, tally, |_, counts| {
        let Counts { calls, found, .. } = counts;
        let (lost, share) = (found.count as f64, found.count as f64 / *calls as f64);
        let has = if found.count == 1 { "has" } else { "have" };
        let title = format!("{} {has} a parent that is not in the data", some_of(found.count, *calls, "span"));
        let evidence = vec![
            evidence("orphans", lost, "spans"),
            evidence("spans", *calls as f64, "spans"),
            evidence("orphan-share", share, "ratio"),
        ];
        let severity = if lost < thresholds.get("few") { Severity::Low } else { by_share(share, thresholds) };
        (lost >= thresholds.get("least-spans").max(1.0)).then_some((severity, title, evidence))
    })
}

/// Spans whose parent is missing. Not included is the entry span of a trace whose caller is not instrumented: the only
/// server or consumer span without its parent, in a trace without a root.
fn orphans<'a>(view: &View<'a>) -> Vec<StoredSpan<'a>> {
    let (store, family) = (view.store, view.graph.family());
    let orphans = family.orphans(store).filter(|span| !family.is_circular(*span));
    let mut by_trace = grouped(orphans.map(|span| (span.trace() as u32, span)));

    by_trace.retain(|(trace, orphans)| {
        let is_entry = matches!(orphans[..], [only] if matches!(only.kind(), SpanKind::Server | SpanKind::Consumer));
        !is_entry || family.by_trace().of(*trace).iter().any(|span| store.span(*span as usize).parent() == 0)
    });
    by_trace.into_iter().flat_map(|(_, orphans)| orphans).collect()
}
