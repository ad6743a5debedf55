//! The two spellings of `rpc.method`. Since version 1.39 of the semantic conventions it is `shop.Payments/Charge`; before, it was
//! `Charge`, and `rpc.service` had the rest. An upgrade of the SDK must not make a rule pass because it no longer finds its spans.

use super::Pattern;
use crate::store::{Any, StoredSpan};

pub(super) const METHOD: &str = "rpc.method";
pub(super) const SERVICE: &str = "rpc.service";

/// Whether a pattern would match the method of a span in the other version of the conventions.
pub(super) fn matches_other_spelling(span: StoredSpan<'_>, value: &str, pattern: &Pattern) -> bool {
    let store = span.store();
    if let Some((_, method)) = value.rsplit_once('/') {
        return pattern.matches(method);
    }

    // Only a slash shows that a pattern is meant for the service too: `*Admin*` may well be about methods.
    let text = pattern.text();
    match store.key(SERVICE).and_then(|key| span.attribute(key)) {
        Some(Any::Str(service)) if text.contains('/') => pattern.matches(&format!("{}/{value}", store.text(service))),
        _ => false,
    }
}
