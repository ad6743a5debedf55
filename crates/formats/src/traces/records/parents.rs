//! Finds the parents in a table that has them under an unknown name: the field whose values are ids of other spans of the same trace.
//!
//! Without parents every span is a root, and the time that a caller waits counts as its own.

use super::values::id;
use crate::text::names::{field, words_of};
use crate::{Reading, Source};
use causet_checkers::history::Value;
use foldhash::HashSet;
use std::collections::BTreeMap;

/// Whether a name suggests the parent.
pub(super) fn is_parent_like(name: &str) -> bool {
    let words = words_of(name);
    let has = |known: &[&str]| words.iter().any(|word| known.contains(&&**word));
    words.iter().any(|word| word.starts_with("parent") || ["psid", "pspan", "pspanid", "father"].contains(&&**word))
        || has(&["caller", "upstream", "child", "p", "ref"]) && has(&["span", "id", "of", "spanid"])
}

/// Whether a name suggests the parent if its field has ids. Such fields also name services, or lines of code.
fn may_be_parent(name: &str) -> bool {
    let words = ["caller", "upstream", "via", "from", "by", "ref", "refs", "traceparent"];
    is_parent_like(name) || words_of(name).iter().any(|word| words.contains(&&**word))
}

/// The id in a list of references, in a reference, or in a `traceparent` header; or else the value itself.
fn reference(value: &Value) -> Value {
    let first = value.as_list().map_or(Some(value), <[Value]>::first).unwrap_or(&Value::Nil);
    let inner = ["spanid", "id"].into_iter().find_map(|name| field(first, name)).unwrap_or(first);
    let header = inner.as_str().filter(|text| text.len() == 55).and_then(|text| text.split('-').nth(2));
    header.map_or_else(|| inner.clone(), Value::str)
}

/// The other fields of the spans of one input, until a span names its parent.
#[derive(Default)]
pub(super) struct ParentCandidates {
    pub(super) are_named: bool,
    /// By field: spans with the id that they have there; `None` after a value that is no id.
    fields: BTreeMap<String, Option<Vec<(usize, u64)>>>,
    /// Spans with the id that is their parent if another span of their trace has it.
    possible: Vec<(usize, u64)>,
}

impl ParentCandidates {
    /// For a format that has its parents in a known place.
    pub(super) fn unneeded() -> Self {
        Self { are_named: true, ..Self::default() }
    }

    pub(super) fn see_possible(&mut self, span: usize, parent: &Value) {
        self.are_named = true;
        self.possible.extend(u64::from_str_radix(&id(parent, 16).as_str(), 16).map(|parent| (span, parent)));
    }

    pub(super) fn see(&mut self, span: usize, others: Vec<(String, &Value)>) {
        for (name, value) in others {
            let value = &reference(value);
            let is_root = matches!(value.as_str(), Some("-1" | "root" | "ROOT")) || value.as_int() == Some(-1);
            let digits = id(value, 16);
            if is_root || digits.0.iter().all(|digit| *digit == b'0') {
                continue;
            }
            let parent = u64::from_str_radix(&digits.as_str(), 16).ok();
            match (self.fields.entry(name).or_insert_with(|| Some(Vec::new())), parent) {
                (Some(spans), Some(parent)) => spans.push((span, parent)),
                (spans, _) => *spans = None,
            }
        }
    }

    /// Sets the parents of the spans from `first` on, or reports a field that may have them.
    pub(super) fn settle(self, first: usize, source: &mut Source, into: &mut Reading) {
        if self.are_named && self.possible.is_empty() {
            return;
        }
        let store = into.spans.store();
        let ids: HashSet<(usize, u64)> = store.iter().skip(first).map(|span| (span.trace(), span.id())).collect();
        let traces: HashSet<usize> = store.iter().skip(first).map(|span| span.trace()).collect();
        if ids.len() == traces.len() {
            return;
        }
        let is_other_span = |(span, parent): &&(usize, u64)| {
            let span = store.span(*span);
            *parent != span.id() && ids.contains(&(span.trace(), *parent))
        };
        if self.are_named {
            for (span, parent) in Vec::from_iter(self.possible.iter().filter(is_other_span)) {
                let own = into.spans.store().span(*span).id();
                into.spans.set_ids(*span, own, *parent);
            }
            return;
        }
        let fit = |(name, spans): (&String, &Vec<(usize, u64)>)| {
            let found = spans.iter().filter(is_other_span).count();
            // A field that has the root for every span is no parent.
            let has_ids = 10 * found >= 9 * spans.len() && !words_of(name).iter().any(|word| word == "root");
            // A small number is an id by chance, as a depth is where spans are numbered from 1.
            let is_telling = has_ids && spans.iter().all(|(_, id)| *id >> 24 != 0);
            let is_named = may_be_parent(name) && has_ids || is_parent_like(name) && 2 * found >= spans.len();
            let is_tree = has_ids && 10 * found >= 9 * (ids.len() - traces.len());
            (found > 0 && (is_named || is_telling || is_tree)).then_some((is_named, is_telling, found))
        };
        let with_ids = self.fields.iter().filter_map(|(name, spans)| Some((name, spans.as_ref()?)));
        let best = with_ids.filter_map(|field| Some((fit(field)?, field))).max_by_key(|(fit, _)| *fit);
        let suspect = best.map(|(_, (name, _))| name).or_else(|| self.fields.keys().find(|name| is_parent_like(name)));
        if let Some((_, (name, spans))) = best.filter(|((is_named, is_telling, _), _)| *is_named || *is_telling) {
            for (span, parent) in spans {
                let own = into.spans.store().span(*span).id();
                into.spans.set_ids(*span, own, if *parent == own { 0 } else { *parent });
            }
            source.assume(format!("`{name}` is the parent, because it has the ids of other spans of the same trace"));
        } else if let Some(name) = suspect {
            let advice =
                "in [spans] of causet.toml, name the field with their ids as `parent`, or list this one in `ignore`";
            into.skipped.push(
                format!("the field `{name}`"),
                format!("it may have the parents, but every span is a root; {advice}"),
            );
        } else {
            source
                .assume("no field has the parents, so every span is a root; `parent` in [spans] names one".to_owned());
        }
    }
}
