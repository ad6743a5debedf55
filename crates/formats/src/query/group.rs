//! Counts, errors and percentiles of groups of spans, and sums and percentiles of their attributes.

use super::field::{FieldValues, SpanField, compare};
use causet_checkers::order::Sort;
use causet_report::outcome::QueryRow;
use causet_report::statistics::{Histogram, quantiles, weighted_quantile};
use causet_traces::calls::{Family, SpanWeights};
use causet_traces::conditions::{Attribute, AttributeNumbers, is_usage, sum_of_numbers};
use causet_traces::store::{Lists, SpanStore};
use foldhash::HashMap;
use rayon::prelude::*;
use serde_json::{Number, Value};
use std::cmp::Ordering;

/// Further columns, with the numbers in an attribute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AttributeMeasure {
    Sum(String),
    Percentiles(String),
}

const PERCENTILES: [(&str, f64); 4] = [("p50", 0.5), ("p90", 0.9), ("p99", 0.99), ("max", 1.0)];
const OF_DURATIONS: [f64; 3] = [0.5, 0.9, 0.99];

/// Numbers with their weights. Of a sum, they are the sums of the batches, and `None` is one that no float holds.
type Measured = Vec<(Option<Number>, f64)>;

impl AttributeMeasure {
    pub fn key(&self) -> &str {
        let (Self::Sum(key) | Self::Percentiles(key)) = self;
        key
    }

    /// The names of its columns.
    pub fn columns(&self) -> Vec<String> {
        match self {
            Self::Sum(key) => vec![format!("sum({key})")],
            Self::Percentiles(key) => PERCENTILES.iter().map(|(name, _)| format!("{name}({key})")).collect(),
        }
    }

    /// Whether it depends on how spans are nested.
    pub fn sums_usage(&self) -> bool {
        matches!(self, Self::Sum(key) if is_usage(key))
    }

    fn measure(&self, numbers: &AttributeNumbers, store: &SpanStore, family: Option<&Family>) -> Measured {
        if matches!(self, Self::Sum(_)) {
            let sum = match family {
                Some(family) if self.sums_usage() => numbers.sum_of_usage(store, family),
                _ => numbers.sum(),
            };
            return numbers.ascending.first().map(|_| (sum, 1.0)).into_iter().collect();
        }
        let weighted = numbers.ascending.iter().zip(numbers.weighted());
        let mut measured: Measured =
            weighted.map(|((number, _), (_, weight))| (Some(number.clone()), weight)).collect();
        measured.dedup_by(|next, first| {
            first.1 += if next.0 == first.0 { next.1 } else { 0.0 };
            next.0 == first.0
        });
        measured.shrink_to_fit();
        measured
    }

    fn cells(&self, measured: &mut Measured) -> Vec<Value> {
        let cell = |number: Option<Number>| number.map_or(Value::Null, Value::Number);
        if matches!(self, Self::Sum(_)) {
            let sums: Option<Vec<&Number>> = measured.iter().map(|(sum, _)| sum.as_ref()).collect();
            return vec![cell(sums.and_then(|sums| sum_of_numbers(sums.into_iter())))];
        }
        measured.order_by(|(a, _), (b, _)| compare(&cell(a.clone()), &cell(b.clone())));
        let ranks: Vec<(u64, f64)> = (0..).zip(measured.iter().map(|(_, weight)| *weight)).collect();
        let quantile = |q: f64| measured[weighted_quantile(&ranks, q)? as usize].0.clone();
        PERCENTILES.iter().map(|(_, q)| cell(quantile(*q))).collect()
    }
}

/// The durations of the spans of a group that have the same weight.
#[derive(Default)]
struct Durations {
    weight: f64,
    exact: Vec<u64>,
    rounded: Histogram,
}

#[derive(Default)]
struct Group {
    count: u64,
    errors: u64,
    durations: Vec<Durations>,
    /// For each measure of an attribute.
    measured: Vec<Measured>,
}

impl Group {
    fn durations(&mut self, weight: f64) -> &mut Durations {
        let at = self.durations.iter().position(|known| known.weight == weight).unwrap_or_else(|| {
            self.durations.reserve_exact(1);
            self.durations.push(Durations { weight, ..Durations::default() });
            self.durations.len() - 1
        });
        &mut self.durations[at]
    }

    fn merge(&mut self, other: Self) {
        self.count += other.count;
        self.errors += other.errors;
        other
            .durations
            .into_iter()
            .for_each(|mut theirs| self.durations(theirs.weight).exact.append(&mut theirs.exact));
        self.measured.resize(other.measured.len(), Vec::new());
        self.measured.iter_mut().zip(other.measured).for_each(|(ours, theirs)| ours.extend(theirs));
    }

    /// Moves the durations into histograms, unless they are so few that this saves nothing. Returns whether it did.
    fn round(&mut self) -> bool {
        const FEW: usize = 4096;
        let mut has_rounded = false;
        for durations in self.durations.iter_mut().filter(|durations| durations.exact.len() > FEW) {
            durations.rounded.merge(&Histogram::of(std::mem::take(&mut durations.exact).into_iter().map(|ns| (ns, 0))));
            has_rounded = true;
        }
        has_rounded
    }

    fn percentiles(&mut self) -> Option<[u64; 3]> {
        if let [only] = &mut self.durations[..]
            && only.rounded.count() == 0
        {
            return Some(quantiles(&mut only.exact, OF_DURATIONS));
        }
        let mut weighted: Vec<(u64, f64)> = Vec::new();
        for Durations { weight, exact, rounded } in &self.durations {
            weighted.extend(exact.iter().map(|ns| (*ns, *weight)));
            weighted.extend(rounded.buckets().map(|(ns, count)| (ns, count as f64 * weight)));
        }
        weighted.order_by_number(|(ns, _)| *ns);
        (!weighted.is_empty()).then(|| OF_DURATIONS.map(|q| weighted_quantile(&weighted, q).unwrap_or(0)))
    }
}

/// The distinct values of a field.
#[derive(Default)]
struct Dictionary {
    /// By the text that a condition compares.
    codes: HashMap<Option<String>, u32>,
    values: Vec<Value>,
}

impl Dictionary {
    fn code(&mut self, value: &Value) -> u32 {
        let code = *self.codes.entry(super::field::text_of(value.clone())).or_insert(self.values.len() as u32);
        match self.values.get_mut(code as usize) {
            None => self.values.push(value.clone()),
            // Of 200, 200.0 and "200", the integer stands for all, whichever came first.
            Some(known) if known.is_string() || value.is_i64() => known.clone_from(value),
            Some(_) => {}
        }
        code
    }
}

/// The groups of a query, to which batches of whole traces are added. Without fields, all spans are one group.
pub struct Groups {
    by: Vec<(SpanField, Dictionary)>,
    measures: Vec<AttributeMeasure>,
    /// By the codes of their values.
    groups: HashMap<Vec<u32>, Group>,
    durations: usize,
    has_rounded: bool,
}

impl Groups {
    pub fn new(by: &[SpanField], measures: &[AttributeMeasure]) -> Self {
        let by = by.iter().map(|field| (field.clone(), Dictionary::default())).collect();
        Self { by, measures: measures.to_vec(), groups: HashMap::default(), durations: 0, has_rounded: false }
    }

    /// Adds some spans of a store. Once there are more than `exact_durations`, those of large groups go into histograms.
    pub fn add(&mut self, store: &SpanStore, spans: &[u32], weights: &SpanWeights, exact_durations: usize) {
        let fields: Vec<FieldValues> = self.by.par_iter().map(|(field, _)| field.values(store, spans)).collect();
        let keys: Vec<_> = self.measures.iter().map(|measure| Attribute::new(store, measure.key())).collect();
        let family = self.measures.iter().any(AttributeMeasure::sums_usage).then(|| Family::new(store));
        let summarize = |members: &[u32]| {
            let each = || members.iter().map(|member| store.span(spans[*member as usize] as usize));
            let mut group = Group::default();
            for span in each() {
                let count = weights.count(span);
                group.count += count;
                group.errors += if span.has_failed() { count } else { 0 };
                if span.is_timed() {
                    weights
                        .for_each_duration(span, span.duration(), |ns, weight| group.durations(weight).exact.push(ns));
                }
            }
            for (measure, key) in self.measures.iter().zip(&keys) {
                let numbers = key.as_ref().map(|key| AttributeNumbers::new(store, weights.sampling(), key, each()));
                let measured = numbers.map(|numbers| measure.measure(&numbers, store, family.as_ref()));
                group.measured.push(measured.unwrap_or_default());
            }
            (members[0] as usize, group)
        };
        let members = group_by(&fields, spans.len());
        let groups: Vec<_> =
            (0..members.len() as u32).into_par_iter().map(|group| summarize(members.of(group))).collect();
        let codes = fields.iter().zip(&mut self.by);
        let codes: Vec<Vec<u32>> =
            codes.map(|(field, (_, known))| field.distinct.iter().map(|value| known.code(value)).collect()).collect();
        self.durations += spans.len();
        for (member, group) in groups {
            let key = fields.iter().zip(&codes).map(|(field, codes)| codes[field.codes[member] as usize]).collect();
            let all = self.groups.entry(key).or_default();
            all.merge(group);
            self.has_rounded |= self.durations > exact_durations && all.round();
        }
    }

    /// Whether some percentiles of durations come from histograms, with an error below 1 %.
    pub fn has_rounded(&self) -> bool {
        self.has_rounded
    }

    /// The rows of the `limit` largest groups, and the number of other groups. Groups of the same size are in the order of
    /// their values.
    pub fn rows(self, limit: usize) -> (Vec<QueryRow>, usize) {
        let Self { by, measures, groups, .. } = self;
        let mut groups: Vec<(Vec<u32>, Group)> = groups.into_iter().collect();
        let value = |field: usize, codes: &[u32]| &by[field].1.values[codes[field] as usize];
        groups.par_sort_unstable_by(|(left, a), (right, b)| {
            let mut orders = (0..by.len()).map(|field| compare(value(field, left), value(field, right)));
            b.count.cmp(&a.count).then_with(|| orders.find(|order| order.is_ne()).unwrap_or(Ordering::Equal))
        });
        let omitted = groups.len().saturating_sub(limit);
        groups.truncate(limit);
        let names = by.iter().map(|(field, _)| field.name()).chain(measures.iter().flat_map(AttributeMeasure::columns));
        let names: Vec<String> = names.collect();
        let row = |(codes, mut group): (Vec<u32>, Group)| {
            let [p50_ns, p90_ns, p99_ns] = group.percentiles().map_or([None; 3], |found| found.map(Some));
            let measured =
                measures.iter().zip(&mut group.measured).flat_map(|(measure, numbers)| measure.cells(numbers));
            let cells = (0..by.len()).map(|field| value(field, &codes).clone()).chain(measured);
            let fields = names.iter().cloned().zip(cells).collect();
            QueryRow { fields, count: group.count, errors: group.errors, p50_ns, p90_ns, p99_ns }
        };
        (groups.into_par_iter().map(row).collect(), omitted)
    }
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
