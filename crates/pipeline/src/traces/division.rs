//! Divides the traces of one input into the two sides of a `diff` by the value of an attribute.

use crate::Filter;
use causet_checkers::order::Sort;
use causet_checkers::suggest;
use causet_formats::query::SpanField;
use causet_report::outcome::{FilterFlag, Filtered, RemarkKind, Report};
use causet_report::units::counted;
use causet_traces::store::{SpanStore, StoredSpan};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// An attribute, and the values that are compared.
#[derive(Clone, Debug)]
pub struct Division {
    pub key: String,
    /// Of the base and the head. `None`: the attribute must have two values, and the one that appears first is the base.
    pub values: Option<[String; 2]>,
}

/// By service and value of the attribute: the start of the earliest span.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct SeenValues(BTreeMap<String, BTreeMap<String, u64>>);

/// Says of each trace alone to which side it belongs.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Divider {
    key: String,
    values: [String; 2],
    /// The services whose spans decide.
    services: BTreeSet<String>,
}

/// Visits the spans in `keep` that the filter shows, and that have the attribute.
fn each_value(
    key: &str,
    (store, keep): (&SpanStore, &[bool]),
    filter: &Filter,
    mut visit: impl FnMut(StoredSpan<'_>, &str),
) {
    let shown = store.iter().filter(|span| keep[span.index()] && filter.matches(*span));
    let spans: Vec<u32> = shown.map(|span| span.index() as u32).collect();
    let (texts, codes) = SpanField::Attribute(key.to_owned()).texts(store, &spans);
    for (span, code) in spans.into_iter().zip(codes) {
        texts[code as usize].iter().for_each(|text| visit(store.span(span as usize), text));
    }
}

impl SeenValues {
    pub(crate) fn of(key: &str, selected: (&SpanStore, &[bool]), filter: &Filter) -> Self {
        let mut seen = Self::default();
        each_value(key, selected, filter, |span, value| {
            seen.add(span.service_text(), value, if span.start() == 0 { u64::MAX } else { span.start() });
        });
        seen
    }

    fn add(&mut self, service: &str, value: &str, start: u64) {
        if self.0.get(service).and_then(|values| values.get(value)).is_none_or(|earliest| start < *earliest) {
            self.0.entry(service.to_owned()).or_default().insert(value.to_owned(), start);
        }
    }

    pub(crate) fn merge(&mut self, other: &Self) {
        for (service, values) in &other.0 {
            values.iter().for_each(|(value, start)| self.add(service, value, *start));
        }
    }

    /// The distinct values, by the start of their earliest span.
    fn by_appearance(&self) -> Vec<String> {
        let (mut all, mut known) = (Vec::from_iter(self.0.values().flatten()), BTreeSet::new());
        all.order_by_number(|(_, start)| **start);
        all.into_iter().map(|(value, _)| value).filter(|value| known.insert(*value)).cloned().collect()
    }
}

fn listed(values: &[String]) -> String {
    let named: Vec<String> = values.iter().take(10).map(|value| format!("`{value}`")).collect();
    format!("{}{}", named.join(", "), if values.len() > named.len() { ", …" } else { "" })
}

impl Division {
    /// Chooses the two values. `keys` are those of all attributes, for a message.
    pub(crate) fn divider<'a>(
        &self,
        mut seen: SeenValues,
        keys: impl IntoIterator<Item = &'a str>,
    ) -> Result<Divider, String> {
        let (key, all) = (&self.key, seen.by_appearance());
        if all.is_empty() {
            let others = keys.into_iter().filter(|known| known != key);
            return Err(format!("--by: no selected span has the attribute `{key}`{}", suggest(key, others)));
        }
        if let Some(values) = &self.values {
            if let Some(value) = values.iter().find(|value| !all.contains(value)) {
                return Err(format!("--by: `{key}` is never `{value}`; its values are {}", listed(&all)));
            }
            seen.0.values_mut().for_each(|known| known.retain(|value, _| values.contains(value)));
        }
        // A service that happens to have the old version number throughout must not put every trace on both sides.
        if seen.0.values().any(|values| values.len() > 1) {
            seen.0.retain(|_, values| values.len() > 1);
        }
        let values =
            self.values.clone().map_or_else(|| seen.by_appearance().try_into(), Ok).map_err(|all: Vec<String>| {
                let advice = if all.len() > 2 { "choose two with --base and --head" } else { "two are needed" };
                format!("--by: `{key}` has {} ({}); {advice}", counted(all.len() as u64, "value"), listed(&all))
            })?;
        Ok(Divider { key: key.clone(), values, services: seen.0.into_keys().collect() })
    }
}

impl Divider {
    /// For the base and the head: whether each span belongs to it. Also counts the traces that have both values.
    pub(crate) fn divide(&self, (store, keep): (&SpanStore, &[bool]), filter: &Filter) -> ([Vec<bool>; 2], u64) {
        let mut has = vec![[false; 2]; store.traces().len()];
        each_value(&self.key, (store, keep), filter, |span, value| {
            if let Some(side) = self.values.iter().position(|own| own == value) {
                has[span.trace()][side] |= self.services.contains(span.service_text());
            }
        });
        let keep =
            [[true, false], [false, true]].map(|only| store.iter().map(|span| has[span.trace()] == only).collect());
        (keep, has.iter().filter(|has| **has == [true; 2]).count() as u64)
    }

    /// Names the division in the account of both sides, or fails if one is empty.
    pub(crate) fn note(&self, mixed: u64, account: &mut Filtered, report: &mut Report) -> Result<(), String> {
        let Self { key, values, .. } = self;
        if let Some(side) = [account.reference, account.matching].iter().position(|side| side.traces == 0) {
            let (value, other) = (&values[side], &values[1 - side]);
            return Err(format!(
                "--by: each trace in which `{key}` is `{value}` also has `{other}`; --service or --operation chooses the spans \
                 that decide"
            ));
        }
        account
            .asked
            .push(FilterFlag { flag: "by".to_owned(), value: format!("{key} from {} to {}", values[0], values[1]) });
        let omitted = (mixed > 0).then(|| format!("{} with both values omitted", counted(mixed, "trace")));
        report.remark("--by", RemarkKind::Warning, omitted);
        Ok(())
    }
}
