//! `text("…")`: searches the names and messages of spans, whatever their case, their ids, and the places of their exceptions.
//!
//! That is all that the gate searches. A search adds what `shown` finds.

use super::ExceptionField;
use crate::store::{Any, Rows, SpanStore, StoredSpan, Sym, before_cut};
use causet_report::stacks::raised_at;

/// The attributes of spans and events that are names or messages.
const KEYS: [&str; 4] = ["error.type", "exception.message", "exception.type", "http.route"];
/// Fewer digits could be a number or a word.
const MIN_ID_DIGITS: usize = 8;

/// The attributes in which a text is searched.
pub(super) fn keys(text: &str) -> Vec<&'static str> {
    KEYS.into_iter().chain(stack_key(text)).collect()
}

/// Only a text like `app.py:7` reads stacks, so that other words can be searched where stacks are private.
fn stack_key(text: &str) -> Option<&'static str> {
    let (file, line) = text.split_once(':')?;
    (file.contains('.') && line.parse::<u32>().is_ok()).then_some(ExceptionField::Place.key())
}

/// By span: whether it has the text. That is unknown if it may be in a part of the span that is not recorded.
/// Only the attributes that `may_read` accepts are searched.
pub(super) fn answers(store: &SpanStore, text: &str, may_read: &dyn Fn(&str) -> bool) -> Vec<Option<bool>> {
    let wanted = text.to_lowercase();
    let keys: Vec<Sym> = KEYS.iter().filter(|key| may_read(key)).filter_map(|key| store.key(key)).collect();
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

    let is_cut = |value: Sym| before_cut(store.text(value)).is_some();

    // The whole place must be equal, since `app.py:73` is another line than `app.py:7`.
    let stacks = stack_key(text).filter(|key| may_read(key)).and_then(|key| store.key(key));
    let has_place = |rows: Rows| match stacks.and_then(|key| store.attributes().find(rows, key)) {
        Some(Any::Str(stack)) if !is_cut(stack) => {
            raised_at(store.text(stack)).is_some_and(|place| place.to_lowercase() == wanted)
        }
        _ => false,
    };
    let is_raised_there = |span: StoredSpan<'_>| {
        stacks.is_some() && (has_place(span.attributes()) || span.events().any(|event| has_place(event.attributes)))
    };

    let has_cut_value = |rows: Rows| {
        let stack = stacks.and_then(|key| store.attributes().find(rows, key));
        values(rows).any(is_cut) || matches!(stack, Some(Any::Str(stack)) if is_cut(stack))
    };

    // SDKs repeat the message of an exception in the status.
    let reads_status = may_read("exception.message");
    let answer = |span: StoredSpan<'_>| {
        let message = reads_status.then(|| span.status_message());
        let own = [span.service(), span.name()].into_iter().chain(message).chain(values(span.attributes()));
        let of_events = span.events().flat_map(|event| values(event.attributes).chain([event.name]));
        let is_found = own.chain(of_events).any(&mut contains) || has_id(span) || is_raised_there(span);
        let mut rows = span.events().map(|event| event.attributes).chain([span.attributes()]);
        (is_found || is_complete(span) && !rows.any(has_cut_value)).then_some(is_found)
    };
    store.iter().map(answer).collect()
}

/// Whether a span has ended, and has lost no attribute or event.
pub(super) fn is_complete(span: StoredSpan<'_>) -> bool {
    span.end() != 0 && span.dropped()[..2] == [0, 0] && span.events().all(|event| event.dropped_attributes == 0)
}
