//! Divides the traces of one input into the two sides of a `diff` by the value of an attribute.

use super::Filter;
use crate::conditions::attribute_keys;
use crate::query::SpanField;
use crate::registry::suggest;
use crate::store::{SpanStore, StoredSpan};
use crate::units::counted;
use causet_checkers::order::Sort;
use foldhash::{HashMap, HashSet};

/// An attribute, and the values that are compared.
#[derive(Clone, Debug)]
pub(crate) struct Division {
    pub key: String,
    /// Of the base and the head. `None`: the attribute must have two values, and the one that appears first is the base.
    pub values: Option<[String; 2]>,
}

/// The traces of both sides.
pub(super) struct Divided {
    pub values: [String; 2],
    /// For the base and the head: whether each span belongs to it.
    pub keep: [Vec<bool>; 2],
    /// The number of traces that have both values, and belong to neither side.
    pub mixed: u64,
}

/// A span that has the attribute, with the position of its value among the distinct ones.
type Marked<'a> = (StoredSpan<'a>, u32);

impl Division {
    /// Divides the traces whose spans are in `keep`. Only spans that the filter shows decide where a trace belongs.
    pub(super) fn divide(&self, store: &SpanStore, keep: &[bool], filter: &Filter) -> Result<Divided, String> {
        let key = &self.key;
        let shown = store.iter().filter(|span| keep[span.index()] && filter.matches(*span));
        let spans: Vec<u32> = shown.map(|span| span.index() as u32).collect();
        let (texts, codes) = SpanField::Attribute(key.clone()).texts(store, &spans);
        let marked = spans.iter().zip(codes).filter(|(_, code)| texts[*code as usize].is_some());
        let mut marked: Vec<Marked<'_>> = marked.map(|(span, code)| (store.span(*span as usize), code)).collect();
        if marked.is_empty() {
            let others = attribute_keys(store).into_iter().filter(|known| *known != key.as_str());
            return Err(format!("--by: no selected span has the attribute `{key}`{}", suggest(key, others)));
        }
        let text = |code: u32| texts[code as usize].as_deref().unwrap_or_default();
        let listed = |marked: &[Marked<'_>]| {
            let all = by_appearance(marked);
            let named: Vec<String> = all.iter().take(10).map(|code| format!("`{}`", text(*code))).collect();
            format!("{}{}", named.join(", "), if all.len() > named.len() { ", …" } else { "" })
        };
        let sides = match &self.values {
            Some(values) => {
                let code = |value: &String| {
                    let found = texts.iter().position(|text| text.as_ref() == Some(value)).map(|code| code as u32);
                    found.ok_or_else(|| format!("--by: `{key}` is never `{value}`; its values are {}", listed(&marked)))
                };
                let sides = [code(&values[0])?, code(&values[1])?];
                marked.retain(|(_, code)| sides.contains(code));
                keep_varying_services(&mut marked);
                sides
            }
            None => {
                keep_varying_services(&mut marked);
                let all = by_appearance(&marked);
                <[u32; 2]>::try_from(&all[..]).map_err(|_| {
                    let (number, values) = (counted(all.len() as u64, "value"), listed(&marked));
                    let advice = if all.len() > 2 { "choose two with --base and --head" } else { "two are needed" };
                    format!("--by: `{key}` has {number} ({values}); {advice}")
                })?
            }
        };
        let mut has = vec![[false; 2]; store.traces().len()];
        marked.iter().for_each(|(span, code)| has[span.trace()][usize::from(*code == sides[1])] = true);
        let keep = [[true, false], [false, true]]
            .map(|only| store.iter().map(|span| has[span.trace()] == only).collect::<Vec<bool>>());
        if let Some(side) = keep.iter().position(|keep| !keep.contains(&true)) {
            let (value, other) = (text(sides[side]), text(sides[1 - side]));
            return Err(format!(
                "--by: each trace in which `{key}` is `{value}` also has `{other}`; --service or --operation chooses the spans \
                 that decide"
            ));
        }
        let mixed = has.iter().filter(|has| **has == [true; 2]).count() as u64;
        Ok(Divided { values: sides.map(|code| text(code).to_owned()), keep, mixed })
    }
}

/// Keeps the spans of the services that have several values, if there are any. Another service that happens to have the old
/// version number throughout must not put every trace on both sides.
fn keep_varying_services(marked: &mut Vec<Marked<'_>>) {
    let mut first = HashMap::default();
    let differing = marked.iter().filter(|(span, code)| *first.entry(span.service()).or_insert(*code) != *code);
    let varying: HashSet<_> = differing.map(|(span, _)| span.service()).collect();
    marked.retain(|(span, _)| varying.is_empty() || varying.contains(&span.service()));
}

/// The distinct values, by the start of their earliest span.
fn by_appearance(marked: &[Marked<'_>]) -> Vec<u32> {
    let mut starts = std::collections::BTreeMap::new();
    for (span, code) in marked {
        let start = if span.start() == 0 { u64::MAX } else { span.start() };
        starts.entry(*code).and_modify(|earliest: &mut u64| *earliest = start.min(*earliest)).or_insert(start);
    }
    let mut codes: Vec<u32> = starts.keys().copied().collect();
    codes.order_by_number(|code| starts[code]);
    codes
}
