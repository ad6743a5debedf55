//! The attributes of events in searches: `attempt>2`, or `event.attempt>2` if spans have an attribute `attempt` too.
//!
//! A key that a span or a resource has always means their attribute. So such a search need not read the events of a store.

use super::is_among;
use super::words::is_complete;
use crate::store::{Any, SpanStore, StoredSpan, Sym, attribute_keys};

/// The keys of events that a key in a search may mean.
pub fn event_keys_for(key: &str) -> impl Iterator<Item = &str> {
    [key].into_iter().chain(key.strip_prefix("event."))
}

/// The attribute of events that a key means; `None` if it is one of spans, or of nothing.
pub fn event_attribute(store: &SpanStore, key: &str) -> Option<Sym> {
    let mut known = event_keys_for(key).filter_map(|key| store.key(key));
    let found = known.find(|key| store.iter().any(|span| values(span, *key).next().is_some()))?;
    (!is_among(key, &attribute_keys(store))).then_some(found)
}

fn values(span: StoredSpan<'_>, key: Sym) -> impl Iterator<Item = Any> {
    span.events().filter_map(move |event| span.store().attributes().find(event.attributes, key))
}

/// By span: whether one of its events has a value that passes a test. That is unknown if events may be missing.
pub(super) fn answers(store: &SpanStore, key: Sym, passes: &dyn Fn(Any) -> bool) -> Vec<Option<bool>> {
    let answer = |span: StoredSpan<'_>| {
        let is_found = values(span, key).any(passes);
        (is_found || is_complete(span)).then_some(is_found)
    };
    store.iter().map(answer).collect()
}
