//! Conditions on the duration of a span.

use super::Condition;
use super::syntax::Operator;
use crate::calls::{Summaries, Summary};
use crate::store::{SpanStore, StoredSpan};

/// A summary is judged by the spans that it has replaced, and not by the time from the first to the last of them.
pub(super) fn condition(store: &SpanStore, operator: Operator, nanos: f64) -> Condition {
    let (plain, summaries) = (Condition::Duration(operator, nanos), Summaries::new(store));
    if summaries.is_empty() {
        return plain;
    }

    let answer = |span: StoredSpan<'_>| match summaries.of(span.index()) {
        Some(summary) => of_all(summary, operator, nanos),
        None => plain.answer(store, span),
    };
    Condition::Durations(store.iter().map(answer).collect())
}

/// `None` if the replaced spans may differ in their answers.
fn of_all(summary: Summary, operator: Operator, nanos: f64) -> Option<bool> {
    let (least, most) = (summary.shortest_ns.unwrap_or(0) as f64, summary.most_ns as f64);
    let answer = operator.holds(least, nanos);
    let others = [most, nanos.max(least).min(most)];
    others.into_iter().all(|other| operator.holds(other, nanos) == answer).then_some(answer)
}
