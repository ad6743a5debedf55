//! Why a condition has no answer for a span that follows another version of the semantic conventions.

use super::syntax::{Node, SyntaxError};
use super::{Attribute, Names, concerns_relatives, condition, keys_in};
use crate::store::SpanStore;

/// The attributes in an expression for which the store has a name that does not always mean the same.
fn inexact_attributes(node: &Node, store: &SpanStore) -> Vec<Attribute> {
    let all = keys_in(node).into_iter().filter_map(|key| Attribute::new(store, key));
    all.filter(Attribute::has_inexact_names).collect()
}

/// Whether an expression has such an attribute. All excerpts of an input agree on that.
pub fn concerns_versions(node: &Node, store: &SpanStore) -> bool {
    !inexact_attributes(node, store).is_empty()
}

/// The reason, if such a name leaves one of some conditions open for a span.
pub fn doubt_about_versions(conditions: &[Node], names: &Names<'_>) -> Result<Option<String>, SyntaxError> {
    let store = names.store;
    for node in conditions {
        let attributes = inexact_attributes(node, store);
        if attributes.is_empty() {
            continue;
        }

        let (condition, is_related) = (condition(node, names)?, concerns_relatives(node));
        let is_open = |span| condition.answer(store, span).is_none();
        let doubt = |span| attributes.iter().find_map(|attribute| attribute.doubt(span));
        // The span that has the name may be a relative of the one without an answer.
        let found = if is_related && store.iter().any(is_open) {
            store.iter().find_map(doubt)
        } else {
            store.iter().filter(|span| is_open(*span)).find_map(doubt)
        };
        if found.is_some() {
            return Ok(found);
        }
    }
    Ok(None)
}

/// A sentence for each of some keys that spans may have under a name which does not give its value.
pub fn doubtful_names(keys: &[&str], store: &SpanStore) -> Vec<String> {
    let attributes = keys.iter().filter_map(|key| Attribute::new(store, key)).filter(Attribute::has_inexact_names);
    let doubt = |attribute: Attribute| attribute.doubt(store.iter().find(|span| attribute.is_in(*span).is_none())?);
    attributes.filter_map(doubt).collect()
}
