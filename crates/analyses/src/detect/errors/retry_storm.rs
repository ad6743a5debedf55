//! `retry-storm`: calls that are retried many times.

use crate::detect::prelude::*;
use causet_traces::calls::Operation;
use causet_traces::semconv;
use causet_traces::store::{SpanStore, StoredSpan, Sym};
use foldhash::{HashSet, HashSetExt};

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("retry-storm", include_str!("../docs/retry-storm.md")),
    thresholds: &[
        threshold("least-retries", 3.0, "retries", "Minimum number of retries of an operation to report"),
        threshold("least-calls", 3.0, "calls", "Minimum number of calls in a row that count as retries"),
        threshold("medium-factor", 1.5, "times", "Minimum number of attempts per call for severity medium"),
        threshold("high-factor", 3.0, "times", "Minimum number of attempts per call for severity high"),
        threshold("critical-factor", 10.0, "times", "Minimum number of attempts per call for severity critical"),
    ],
    tally,
    reference: None,
    judge,
};

/// The severity by attempts per call.
const STEPS: &[(&str, Severity)] =
    &[("critical-factor", Severity::Critical), ("high-factor", Severity::High), ("medium-factor", Severity::Medium)];

/// Attributes that count retries within a span.
const WITHIN: [&str; 1] = ["retry.count"];
/// Attributes that mark a span as a retry if their value is at least this.
const ITSELF: [(&[&str], i64); 2] = [(semconv::HTTP_RESEND_COUNT, 1), (semconv::DELIVERY_COUNT, 2)];

/// Indices in [`Counts::sums`]: all retries, retries within spans, and spans that repeat a failed sibling.
const RETRIES: usize = 0;
const INSIDE: usize = 1;
const SIBLINGS: usize = 2;

fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let store = view.store;
    let repeated = repeated_siblings(view, thresholds.get("least-calls").max(2.0) as usize);
    let said = Said::new(store);
    let has_any = !(repeated.is_empty() && said.within.is_empty() && said.itself.is_empty());
    let retries = store.iter().take_while(|_| has_any).filter_map(|span| {
        let (inside, itself) = said.of(store, span);
        let sibling = repeated.contains(&(span.index() as u32));
        let count = inside.saturating_add(u64::from(itself || sibling));
        (count > 0).then(|| (span.index() as u32, [count, inside, u64::from(sibling)]))
    });
    Tally::by_operation(view, retries, |retries| {
        let sum = |which: usize| retries.iter().fold(0, |sum: u64, (_, numbers)| sum.saturating_add(numbers[which]));
        let found = retries.iter().map(|(span, [count, ..])| (descending(*count), *span));
        Counts { found: Examples::new(store, found), sums: [sum(0), sum(1), sum(2)], ..Counts::default() }
    })
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    of_operations(&DETECTOR, tally, |_, counts| {
        let Counts { calls, sums, .. } = counts;
        let retries = sums[RETRIES] as f64;
        // The number of attempts, and of the calls that they belong to.
        let attempts = *calls as f64 + sums[INSIDE] as f64;
        let calls = (attempts - retries).max(1.0);
        let factor = attempts / calls;
        let title = format!("{} took {attempts} attempts (×{factor:.1})", counted(calls as u64, "call"));
        let evidence = vec![
            evidence("retries", retries, "calls"),
            evidence("attempts-per-call", factor, "times"),
            evidence("retries-by-failed-siblings", sums[SIBLINGS] as f64, "spans"),
        ];
        let severity = graded(factor, thresholds, STEPS);
        (retries >= thresholds.get("least-retries").max(1.0)).then_some((severity, title, evidence))
    })
}

/// The retries that attributes state.
struct Said {
    within: Vec<Sym>,
    itself: Vec<(Sym, i64)>,
}

impl Said {
    fn new(store: &SpanStore) -> Self {
        Self {
            within: store.keys(&WITHIN),
            itself: ITSELF
                .iter()
                .flat_map(|&(names, least)| store.keys(names).into_iter().map(move |key| (key, least)))
                .collect(),
        }
    }

    /// The number of retries within a span, and whether the span is a retry itself.
    fn of(&self, store: &SpanStore, span: StoredSpan<'_>) -> (u64, bool) {
        let number = |key: Sym| store.integer(span.attribute(key)?);
        let within = self.within.iter().filter_map(|&key| number(key)).max().unwrap_or(0);
        let itself = self.itself.iter().any(|&(key, least)| number(key).is_some_and(|number| number >= least));
        (u64::try_from(within).unwrap_or(0), itself)
    }
}

/// Spans that retry a failed sibling: one visit calls the same operation at one address several times in sequence, and all calls but
/// the last are failed attempts.
fn repeated_siblings(view: &View<'_>, least: usize) -> HashSet<u32> {
    let (store, account, addresses) = (view.store, view.account(), view.graph.family().addresses(view.store));
    let span = |call: u32| store.span(call as usize);
    let is_retried = |call: &u32| account.retried_at(span(*call)).is_some();
    let callers: HashSet<usize> = account.retried().filter_map(|attempt| view.reduced.parent(attempt)).collect();
    // An attempt that fails may not reach the service, nor get far enough to record its route.
    let kind = |call: u32| {
        let may_retry = view.reduced.parent(call as usize).is_some_and(|caller| callers.contains(&caller));
        may_retry.then(|| (Operation::of(span(call)), addresses.number(span(call))))
    };
    let mut found = HashSet::new();
    for (_, mut calls) in repeated_calls(view, least, kind) {
        calls.sort_by_key(|&call| (span(call).start(), call));
        let (_, all_but_last) = calls.split_last().expect("at least one");
        if all_but_last.iter().all(is_retried) && is_sequential(store, &calls) {
            found.extend(calls[1..].iter().copied());
        }
    }
    found
}
