//! What `diff` and the detectors say about calls does not depend on the spans inside a process, nor on the end that has the status.

use super::rewrites::Rewrite;
use causet_analyses::compare::{Calls, covered_changes};
use causet_analyses::detect::{Settings, Tallies, View};
use causet_traces::calls::Family;
use causet_traces::causal::CausalOutline;
use causet_traces::store::{SpanKind, SpanStore};
use std::collections::BTreeSet;

/// These are about the spans themselves.
const OF_SPANS: [&str; 4] = ["orphan-spans", "broken-propagation", "clock-skew", "clock-disagreement"];

/// The findings and the changes of the visits and calls of a recording, without the messages that they quote.
pub fn said([store, reference]: &[SpanStore; 2]) -> BTreeSet<String> {
    let (graph, normal, settings) = (CausalOutline::new(store), Family::new(reference), Settings::default());
    let calls =
        store.iter().chain(reference.iter()).filter(|span| span.kind() != SpanKind::Internal || span.parent() == 0);
    let calls: BTreeSet<[&str; 2]> = calls.map(|span| [span.service_text(), span.name_text()]).collect();
    let usual = Tallies::reference(reference, &normal, |_| true);
    let mut said = BTreeSet::new();
    for finding in
        Tallies::new(&View::until(store, &graph, &settings, &Default::default()).of_all_traces(true), &settings)
            .judge(Some(&usual), &settings)
    {
        let place = [&*finding.span.service, &finding.span.operation];
        if calls.contains(&place) && !OF_SPANS.contains(&&*finding.rule) {
            let numbers: Vec<f64> = finding.evidence.iter().map(|number| number.value).collect();
            said.insert(format!("{} {place:?} {:?} {numbers:?}", finding.rule, finding.severity));
        }
    }
    let [base, head] =
        [(reference, &normal), (store, graph.family())].map(|(of, family)| Calls::new(of, family, |_| true));
    for call in covered_changes(&base, &head, None, &|_| true).0.calls {
        if calls.contains(&[&*call.service, &call.operation]) {
            let what = (call.caller, call.service, call.operation);
            said.insert(format!(
                "diff {what:?} {:?} {:?} {:?} {:?}",
                call.severity, call.changed, call.base, call.head
            ));
        }
    }
    said
}

/// The statements that only one of two rewrites of a recording leads to.
pub fn differences(rewrites: [Rewrite; 2], recording: [&SpanStore; 2], seed: u64) -> [Vec<String>; 2] {
    let [one, other] = rewrites.map(|rewrite| said(&rewrite.apply(recording, seed)));
    assert!(one.len() > 10, "{one:?}");
    [one.difference(&other).cloned().collect(), other.difference(&one).cloned().collect()]
}

#[test]
fn an_error_in_a_successful_response_is_the_callees_if_the_caller_repeats_it() {
    for (said, suspects) in [("no unit", 1), ("upstream: no unit", 1), ("out of memory", 2)] {
        let data = super::record(200, |request| {
            let fails = request.number >= 100 && request.noise(3) > 0;
            request.root(30);
            request.span(1, "web", "resolve", super::INTERNAL, [1, 29]).error = fails.then_some(said);
            request.call(2, "results", [2, 28]);
            request.span(4, "results", "resolve", super::INTERNAL, [5, 9]).error = fails.then_some("no unit");
        });
        let causes = super::causes(&data);
        assert!(causes.len() == suspects && super::services(&causes).contains(&"results"), "{said}: {causes:?}");
    }
}
