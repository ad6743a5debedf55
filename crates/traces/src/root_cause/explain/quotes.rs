//! What the spans of a cause say in their own words: the statement, the error, an event.

use crate::root_cause::calls::Calls;
use crate::statistics::collected;
use crate::store::{Any, Event, SpanStore, StoredSpan};
use std::collections::BTreeMap;

/// Maximum length of a quoted text, in characters.
const MAX_QUOTED: usize = 120;
/// An event with one of these words says why its span does not go on.
const WAITING: [&str; 7] = ["wait", "block", "queued", "throttl", "backoff", "paus", "acquiring"];

/// The attributes with the text of an event that is only called `log`, as bridges from OpenTracing and from loggers write it.
const MESSAGES: [&str; 4] = ["message", "log.message", "event", "exception.message"];

fn said(store: &SpanStore, event: Event) -> &str {
    let message = |key: &&str| match store.attributes().find(event.attributes, store.key(key)?)? {
        Any::Str(text) => Some(store.text(text)),
        _ => None,
    };
    match store.text(event.name) {
        name @ ("" | "log" | "event" | "exception") => MESSAGES.iter().find_map(message).unwrap_or(name),
        name => name,
    }
}

pub(super) fn quoted(text: &str) -> String {
    let line = text.lines().next().unwrap_or_default();
    line.char_indices().nth(MAX_QUOTED).map_or_else(|| line.to_owned(), |(end, _)| format!("{}…", &line[..end]))
}

/// Texts that differ only in numbers say the same.
fn shape(text: &str) -> String {
    text.replace(|letter: char| letter.is_ascii_digit(), "")
}

/// The text that has more than half of the weight; of its variants, the middle one by weight.
fn prevailing<'a>(texts: impl Iterator<Item = (Option<&'a str>, u64)>) -> Option<&'a str> {
    let (mut shapes, mut all) = (BTreeMap::<String, Vec<(u64, &str)>>::new(), 0);
    for (text, weight) in texts {
        all += u128::from(weight);
        text.into_iter().for_each(|text| shapes.entry(shape(text)).or_default().push((weight, text)));
    }
    let weight = |texts: &[(u64, &str)]| texts.iter().map(|(weight, _)| u128::from(*weight)).sum::<u128>();
    let mut texts = shapes.into_values().find(|texts| 2 * weight(texts) > all)?;
    texts.sort_unstable();
    Some(texts[texts.len() / 2].1)
}

/// The statement that takes most of the time of slow calls.
pub(super) fn statement(calls: &Calls<'_>, slow: &[StoredSpan<'_>]) -> Option<String> {
    let text = |span: &StoredSpan<'_>| {
        calls.shapes.of(*span).map(|text| &**text).filter(|text| !text.is_empty() && *text != span.name_text())
    };
    let statement = prevailing(slow.iter().map(|span| (text(span), span.duration())))?;
    Some(format!(", mostly in `{}`", quoted(statement)))
}

/// The event that says why spans are slow: one beside the pause that takes most of their time, or one that the others lack.
pub(super) fn event<'a>(slow: &[StoredSpan<'a>], others: &[StoredSpan<'a>]) -> Option<String> {
    let names = |span: StoredSpan<'a>| {
        span.events().map(move |event| said(span.store(), event)).filter(|text| !text.is_empty())
    };
    let is_special = |text: &&str| {
        let wanted = shape(text);
        let having = others.iter().filter(|span| names(**span).any(|name| shape(name) == wanted));
        4 * having.count() < others.len()
    };
    let says_waiting = |text: &&str| WAITING.iter().any(|word| text.to_ascii_lowercase().contains(word));
    let beside =
        |side: usize| prevailing(slow.iter().map(|span| (pause(*span).and_then(|at| at[side]), span.duration())));
    let says = |text: &str| format!(", and its spans say `{}`", quoted(text));
    if let Some(before) = beside(0).filter(|text| says_waiting(text) || is_special(text)) {
        return Some(says(before));
    }
    match beside(1) {
        Some(awaited) if says_waiting(&awaited) || awaited.contains("lock") => {
            return Some(format!(", waiting for the event `{}`", quoted(awaited)));
        }
        Some(next) if beside(0).is_some() => return Some(format!(", mostly before the event `{}`", quoted(next))),
        _ => {}
    }
    let candidates = slow.get(slow.len() / 2).into_iter().flat_map(|span| names(*span)).take(16).filter(is_special);
    let mut common = candidates.filter_map(|text| {
        let wanted = shape(text);
        prevailing(slow.iter().map(|span| (names(*span).find(|name| shape(name) == wanted), 1)))
    });
    common.next().map(says)
}

/// The events before and after the stretch without any that takes most of a span's time.
fn pause(span: StoredSpan<'_>) -> Option<[Option<&str>; 2]> {
    let events =
        || span.events().map(|event| (event.time, Some(said(span.store(), event)).filter(|text| !text.is_empty())));
    let stretches = [(span.start(), None)].into_iter().chain(events()).zip(events().chain([(span.end(), None)]));
    let (ns, names) =
        stretches.map(|((from, before), (to, after))| (to.saturating_sub(from), [before, after])).max()?;
    (ns > span.duration() / 2).then_some(names)
}

/// The most frequent error. For a span that only took too long, it is that of the caller that timed out.
pub(super) fn error<'a>(calls: &Calls<'a>, origins: &[StoredSpan<'a>]) -> Option<String> {
    let failed = origins.iter().map(|span| calls.account.first_error(*span));
    let reasons: Vec<_> = failed.map(|span| calls.failures.reason(span)).filter(|reason| !reason.is_empty()).collect();
    let shapes: Vec<String> = reasons.iter().map(|reason| shape(reason)).collect();
    let groups = collected(shapes.iter().zip(&reasons), Vec::push);
    let (_, reasons) = groups.into_iter().rev().max_by_key(|(_, reasons)| reasons.len())?;
    Some(format!(", with `{}`", quoted(reasons[0])))
}
