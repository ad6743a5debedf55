//! Counts, errors and percentiles of groups of spans.

use super::field::{FieldValues, SpanField, compare};
use super::frame::group_by;
use crate::calls::Sampling;
use crate::outcome::QueryRow;
use crate::store::SpanStore;
use rayon::prelude::*;
use serde_json::Value;
use std::cmp::Ordering;

/// The measures of a group, without its values, which only rows within the limit need.
struct Group {
    /// The position of one of its spans among the selected ones.
    member: usize,
    count: u64,
    errors: u64,
    percentiles: Option<[u64; 3]>,
}

/// The rows of the `limit` largest groups of these spans, and the number of other groups. Groups of the same size are in the
/// order of their values. Without fields, all spans are one group.
#[doc(hidden)]
pub fn grouped_rows(
    store: &SpanStore,
    spans: &[u32],
    by: &[SpanField],
    limit: usize,
) -> Result<(Vec<QueryRow>, usize), String> {
    let fields: Vec<FieldValues> = by.par_iter().map(|field| field.values(store, spans)).collect();
    let sampling = Sampling::new(store);
    let summarize = |members: &[u32]| {
        let each = || members.iter().map(|member| store.span(spans[*member as usize] as usize));
        let mut durations =
            each().filter(|span| span.is_timed()).map(|span| (span.duration(), span.index())).peekable();
        Group {
            member: members[0] as usize,
            count: members.len() as u64,
            errors: each().filter(|span| span.has_failed()).count() as u64,
            // Not the quantiles of polars, so that a percentile is the same number as in the gate and the overview.
            percentiles: durations.peek().is_some().then(|| sampling.quantiles(store, durations, [0.5, 0.9, 0.99])),
        }
    };
    let mut groups = match (spans, by) {
        ([], _) => Vec::new(),
        (_, []) => vec![summarize(&(0..spans.len() as u32).collect::<Vec<_>>())],
        _ => group_by(&fields, summarize).map_err(|error| format!("the spans could not be grouped: {error}"))?,
    };
    let values = |member: usize| fields.iter().map(move |field| &field.distinct[field.codes[member] as usize]);
    groups.par_sort_unstable_by(|a, b| {
        let mut orders = values(a.member).zip(values(b.member)).map(|(left, right)| compare(left, right));
        b.count.cmp(&a.count).then_with(|| orders.find(|order| order.is_ne()).unwrap_or(Ordering::Equal))
    });
    let names: Vec<String> = by.iter().map(SpanField::name).collect();
    let row = |group: &Group| {
        let [p50_ns, p90_ns, p99_ns] = group.percentiles.map_or([None; 3], |found| found.map(Some));
        let fields = names.iter().cloned().zip(values(group.member).map(Value::clone)).collect();
        filled!(QueryRow { fields, count: group.count, errors: group.errors, p50_ns, p90_ns, p99_ns })
    };
    Ok((groups.iter().take(limit).map(row).collect(), groups.len().saturating_sub(limit)))
}
