//! Counts, errors and percentiles of groups of spans, and sums and percentiles of their attributes.

use super::field::{FieldValues, SpanField, compare};
use crate::calls::Sampling;
use crate::conditions::AttributeNumbers;
use crate::outcome::QueryRow;
use crate::store::{Lists, SpanStore};
use foldhash::HashMap;
use rayon::prelude::*;
use serde_json::Value;
use std::cmp::Ordering;

/// Further columns, with the numbers in an attribute.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum AttributeMeasure {
    Sum(String),
    Percentiles(String),
}

const PERCENTILES: [(&str, f64); 4] = [("p50", 0.5), ("p90", 0.9), ("p99", 0.99), ("max", 1.0)];

impl AttributeMeasure {
    #[doc(hidden)]
    pub fn key(&self) -> &str {
        let (Self::Sum(key) | Self::Percentiles(key)) = self;
        key
    }

    /// The names of its columns.
    #[doc(hidden)]
    pub fn columns(&self) -> Vec<String> {
        match self {
            Self::Sum(key) => vec![format!("sum({key})")],
            Self::Percentiles(key) => PERCENTILES.iter().map(|(name, _)| format!("{name}({key})")).collect(),
        }
    }

    /// `numbers` is `None` if no span has the attribute.
    fn cells(&self, numbers: Option<&AttributeNumbers>) -> Vec<Value> {
        let cell = |number: Option<serde_json::Number>| number.map_or(Value::Null, Value::Number);
        match self {
            Self::Sum(_) => vec![cell(numbers.and_then(AttributeNumbers::sum))],
            Self::Percentiles(_) => {
                PERCENTILES.iter().map(|(_, q)| cell(numbers.and_then(|numbers| numbers.quantile(*q)))).collect()
            }
        }
    }
}

/// The measures of a group, without its values, which only rows within the limit need.
struct Group {
    /// The position of one of its spans among the selected ones.
    member: usize,
    count: u64,
    errors: u64,
    percentiles: Option<[u64; 3]>,
    /// A cell for each column of the measures of attributes.
    measured: Vec<Value>,
}

/// The rows of the `limit` largest groups of these spans, and the number of other groups. Groups of the same size are in the
/// order of their values. Without fields, all spans are one group.
#[doc(hidden)]
pub fn grouped_rows(
    store: &SpanStore,
    spans: &[u32],
    by: &[SpanField],
    measures: &[AttributeMeasure],
    limit: usize,
) -> (Vec<QueryRow>, usize) {
    let fields: Vec<FieldValues> = by.par_iter().map(|field| field.values(store, spans)).collect();
    let sampling = Sampling::new(store);
    let keys: Vec<_> = measures.iter().map(|measure| store.key(measure.key())).collect();
    let summarize = |members: &[u32]| {
        let each = || members.iter().map(|member| store.span(spans[*member as usize] as usize));
        let mut durations =
            each().filter(|span| span.is_timed()).map(|span| (span.duration(), span.index())).peekable();
        let numbers = keys.iter().map(|key| key.map(|key| AttributeNumbers::new(store, &sampling, key, each())));
        Group {
            measured: measures
                .iter()
                .zip(numbers)
                .flat_map(|(measure, numbers)| measure.cells(numbers.as_ref()))
                .collect(),
            member: members[0] as usize,
            count: members.len() as u64,
            errors: each().filter(|span| span.has_failed()).count() as u64,
            percentiles: durations.peek().is_some().then(|| sampling.quantiles(store, durations, [0.5, 0.9, 0.99])),
        }
    };
    let members = group_by(&fields, spans.len());
    let mut groups: Vec<Group> =
        (0..members.len() as u32).into_par_iter().map(|group| summarize(members.of(group))).collect();
    let values = |member: usize| fields.iter().map(move |field| &field.distinct[field.codes[member] as usize]);
    groups.par_sort_unstable_by(|a, b| {
        let mut orders = values(a.member).zip(values(b.member)).map(|(left, right)| compare(left, right));
        b.count.cmp(&a.count).then_with(|| orders.find(|order| order.is_ne()).unwrap_or(Ordering::Equal))
    });
    let names: Vec<String> =
        by.iter().map(SpanField::name).chain(measures.iter().flat_map(AttributeMeasure::columns)).collect();
    let row = |group: &Group| {
        let [p50_ns, p90_ns, p99_ns] = group.percentiles.map_or([None; 3], |found| found.map(Some));
        let fields =
            names.iter().cloned().zip(values(group.member).cloned().chain(group.measured.iter().cloned())).collect();
        filled!(QueryRow { fields, count: group.count, errors: group.errors, p50_ns, p90_ns, p99_ns })
    };
    (groups.iter().take(limit).map(row).collect(), groups.len().saturating_sub(limit))
}

/// The rows that have the same value in each field. No group is empty.
fn group_by(fields: &[FieldValues], rows: usize) -> Lists<u32> {
    let (mut group_of, mut groups) = match fields.first() {
        Some(first) => (first.codes.clone(), first.distinct.len()),
        None => (vec![0; rows], rows.min(1)),
    };
    for field in fields.iter().skip(1) {
        let mut numbers: HashMap<(u32, u32), u32> = HashMap::default();
        for (group, code) in group_of.iter_mut().zip(&field.codes) {
            let next = numbers.len() as u32;
            *group = *numbers.entry((*group, *code)).or_insert(next);
        }
        groups = numbers.len();
    }
    Lists::new(groups, group_of.iter().copied().zip(0..))
}
