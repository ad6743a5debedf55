//! `text("…")`: searches the names and messages of spans, whatever their case, and their ids.
//!
//! Other attributes are not searched, because a series of searches would reveal their private values.

use crate::store::{Any, Rows, SpanStore, StoredSpan, Sym};

/// The attributes of spans and events that are names or messages.
pub(super) const KEYS: [&str; 4] = ["error.type", "exception.message", "exception.type", "http.route"];
/// Fewer digits could be a number or a word.
const MIN_ID_DIGITS: usize = 8;

/// By span: whether it has the text. That is unknown if it may be in a part of the span that is not recorded.
pub(super) fn answers(store: &SpanStore, text: &str) -> Vec<Option<bool>> {
    let wanted = text.to_lowercase();
    let keys: Vec<Sym> = KEYS.iter().filter_map(|key| store.key(key)).collect();
    let values = |rows: Rows| {
        keys.iter().filter_map(move |key| match store.attributes().find(rows, *key) {
            Some(Any::Str(value)) => Some(value),
            _ => None,
        })
    };

    let mut known: Vec<Option<bool>> = vec![None; store.strings().len()];
    let mut contains =
        |sym: Sym| *known[sym.index()].get_or_insert_with(|| store.text(sym).to_lowercase().contains(&wanted));

    let id = u128::from_str_radix(&wanted, 16).ok().filter(|_| (MIN_ID_DIGITS..=32).contains(&wanted.len()));
    let has_id = |span: StoredSpan<'_>| {
        id.is_some_and(|id| {
            [span.trace_id() >> (128 - 4 * wanted.len()), span.trace_id(), span.id().into()].contains(&id)
        })
    };

    let answer = |span: StoredSpan<'_>| {
        let own = [span.service(), span.name(), span.status_message()].into_iter().chain(values(span.attributes()));
        let of_events = span.events().flat_map(|event| values(event.attributes).chain([event.name]));
        let is_found = own.chain(of_events).any(&mut contains) || has_id(span);
        (is_found || is_complete(span)).then_some(is_found)
    };
    store.iter().map(answer).collect()
}

/// Whether a span has ended, and has lost no attribute or event.
pub(super) fn is_complete(span: StoredSpan<'_>) -> bool {
    span.end() != 0 && span.dropped()[..2] == [0, 0] && span.events().all(|event| event.dropped_attributes == 0)
}
