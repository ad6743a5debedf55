//! The step before every analysis of traces: repairs them, and accounts for the repairs.

use causet_report::outcome::Completeness;
use causet_report::outcome::Repair;
use causet_traces::calls::waiting::is_leaked;
use causet_traces::calls::{Family, Sampling, SpanWeights};
use causet_traces::store::SpanStore;
use causet_traces::store::repair::{Defect, Repaired};

/// The repairs for a report.
pub(crate) fn repairs_of(repaired: &Repaired<'_>) -> Vec<Repair> {
    let sampling = Sampling::new(&repaired.store);
    let count = |has: &dyn Fn(causet_traces::store::StoredSpan<'_>) -> bool| {
        repaired.store.iter().filter(|span| has(*span)).count()
    };
    let others = [
        (
            ("negative-duration", "the end is before the start; kept without a duration"),
            count(&|span| (1..span.start()).contains(&span.end())),
        ),
        (
            (Completeness::UNKNOWN_WEIGHT, "`itemCount` or the `span_count` of a summary is no number from 1 on"),
            SpanWeights::unreadable(&repaired.store),
        ),
        if sampling.max_weight() > 1.0 {
            let summary = if sampling.has_item_counts() {
                "the counts, rates and percentiles of operations are weighted by `itemCount`"
            } else {
                "rates and percentiles are weighted by `ot=th`; counts are of recorded spans"
            };
            ((Completeness::SAMPLING, summary), count(&|span| sampling.weight(span) > 1.0))
        } else {
            let spans = if sampling.is_sample(&repaired.store) { repaired.store.len() } else { 0 };
            ((Completeness::SAMPLING, "sampled by Jaeger; all numbers are of recorded spans"), spans)
        },
    ];
    defects_of(repaired).into_iter().chain(others.into_iter().filter_map(repair)).collect()
}

/// Only the repairs that have changed the store.
pub(crate) fn defects_of(repaired: &Repaired<'_>) -> Vec<Repair> {
    repaired.defects.iter().filter_map(|(defect, spans)| repair((described(*defect), *spans))).collect()
}

/// The spans whose parent had ended long before. They stay in their trace, but are no calls of that parent.
pub(crate) fn leaked_contexts(store: &SpanStore, family: &Family) -> Option<Repair> {
    let leaked = store
        .iter()
        .filter(|span| family.parent(span.index()).is_some_and(|parent| is_leaked(store.span(parent), *span)));
    repair((("leaked-context", "begun long after the parent ended; not counted as its call"), leaked.count()))
}

fn repair(((id, summary), spans): ((&str, &str), usize)) -> Option<Repair> {
    (spans > 0).then(|| Repair { id: id.to_owned(), spans: spans as u64, summary: summary.to_owned() })
}

/// The id of a defect, and what it is and what was done.
fn described(defect: Defect) -> (&'static str, &'static str) {
    match defect {
        Defect::CutTraceId => ("cut-trace-id", "the trace id was cut to 64 bits; joined with the rest of the trace"),
        Defect::SpanInParts => ("span-in-parts", "a further record of a span; merged into it"),
        Defect::SharedSpanId => {
            ("shared-span-id", "the server span has the id of its client span; given a new id below it")
        }
        Defect::OnlyLinked => ("only-linked", "no parent, but a link within the trace; placed below the linked span"),
        Defect::MissingStart => ("missing-start", "a duration, but no start; kept without times"),
        Defect::PathInName => ("path-in-name", "a concrete path in the span's name; replaced by its declared route"),
        Defect::IdInName => ("id-in-name", "an id in the span's name; replaced by `{id}`"),
        Defect::SameServiceName => {
            ("same-service-name", "one service name in several namespaces; named `namespace/name`")
        }
    }
}
