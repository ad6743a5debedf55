//! `trace.start` and `trace.duration`: conditions that all spans of a trace meet, or none.

use super::syntax::{Node, NodeKind, Operator, SyntaxError};
use crate::store::SpanStore;
use std::ops::Range;

/// Reports print times to the second, so a start equals a time during one second.
const SECOND: u64 = 1_000_000_000;

/// By trace: from its earliest start to its latest end, as recorded.
pub fn trace_periods(store: &SpanStore) -> Vec<Option<Range<u64>>> {
    let mut periods: Vec<Option<Range<u64>>> = vec![None; store.traces().len()];
    for span in store.iter().filter(|span| span.start() > 0) {
        let period = periods[span.trace()].get_or_insert(span.start()..span.start());
        *period = period.start.min(span.start())..period.end.max(span.end());
    }
    periods
}

/// By trace: whether its duration compares so with a value.
pub(super) fn by_duration(
    store: &SpanStore,
    operator: Operator,
    value: &Node,
) -> Result<Vec<Option<bool>>, SyntaxError> {
    let nanos = super::duration(value)?;
    let length = |period: Range<u64>| (period.end - period.start) as f64;
    let mut lengths: Vec<_> = trace_periods(store).into_iter().map(|period| period.map(length)).collect();

    // A trace with a span that has not ended may take any time longer.
    for span in store.iter().filter(|span| span.end() == 0) {
        lengths[span.trace()].take_if(|length| *length <= nanos);
    }
    Ok(lengths.into_iter().map(|length| Some(operator.holds(length?, nanos))).collect())
}

/// By trace: whether its start compares so with a value.
pub(super) fn by_start(store: &SpanStore, operator: Operator, value: &Node) -> Result<Vec<Option<bool>>, SyntaxError> {
    let time = if let NodeKind::Text(digits) = &value.kind { digits.parse::<u64>().ok() } else { None };
    let time = time.ok_or_else(|| (value.at, "expected nanoseconds since 1970, in quotes".to_owned()))?;

    let meets = |start: u64| match operator {
        Operator::Equal => (time..time.saturating_add(SECOND)).contains(&start),
        Operator::NotEqual => !(time..time.saturating_add(SECOND)).contains(&start),
        _ => operator.holds((i128::from(start) - i128::from(time)) as f64, 0.0),
    };
    Ok(store.trace_starts().into_iter().map(|start| start.map(meets)).collect())
}
