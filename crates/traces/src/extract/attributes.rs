//! The `causet.op.…` attributes that nothing reads. One of them may be a condition, a result or a part of the key.

use super::{Extraction, Reader, Rule, find};
use crate::store::{SpanStore, StoredSpan};
use std::collections::BTreeMap;

const PREFIX: &str = "causet.op.";
const KNOWN: [&str; 9] = ["f", "key", "input", "output", "status", "process", "promise", "level", "final"];

/// An attribute of an operation that has no meaning.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnreadAttribute {
    /// Its key, such as `causet.op.result`.
    pub key: String,
    /// The position of the first span that has it.
    pub span: usize,
}

impl UnreadAttribute {
    /// Its key without `causet.op.`.
    pub fn name(&self) -> &str {
        self.key.strip_prefix(PREFIX).unwrap_or(&self.key)
    }

    /// Whether a field has the key of such an attribute.
    pub fn is_key(field: &str) -> bool {
        field.starts_with(PREFIX)
    }
}

impl Extraction {
    pub(super) fn note_unread(&mut self, reader: &Reader<'_>, span: StoredSpan<'_>, rules: &[Rule]) {
        let store = reader.store;
        for (key, _) in store.attributes().pairs(span.attributes()) {
            let text = store.text(key);
            if text.strip_prefix(PREFIX).is_none_or(|name| KNOWN.contains(&name)) {
                continue;
            }

            let is_ruled = find(span, reader.function).is_none();
            let is_read = is_ruled && rules.iter().any(|rule| rule.reads(text) && rule.takes(store, span));
            if !is_read && self.scope.includes(span) {
                self.unread.push((span.index(), key));
            }
        }
    }

    /// The unread attributes of its operations, each once.
    pub fn unread_attributes(&self, store: &SpanStore) -> Vec<UnreadAttribute> {
        let mut first_spans = BTreeMap::new();
        for (span, key) in &self.unread {
            first_spans.entry(store.text(*key)).or_insert(*span);
        }
        first_spans.into_iter().map(|(key, span)| UnreadAttribute { key: key.to_owned(), span }).collect()
    }
}
