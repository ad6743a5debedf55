//! Finds attributes `causet.values` in a form that can't be read. They would pass for messages without the value.

use super::content::is_json;
use super::excerpt::short;
use causet_checkers::budget::Stop;
use causet_formats::json_value;
use causet_traces::carried::{ATTRIBUTE, range};
use causet_traces::store::{Any, SpanStore};

/// What is wrong with the first such attribute, and how many there are.
pub fn unreadable_values(spans: &SpanStore, stop: &Stop) -> Option<String> {
    let key = spans.key(ATTRIBUTE)?;
    let mut flaws = spans.iter().take_while(|_| stop.raised().is_none()).flat_map(|span| {
        let rows = span.events().map(|event| event.attributes).chain([span.attributes()]);
        rows.filter_map(move |rows| Some((span.id(), flaw(spans, spans.attributes().find(rows, key)?)?)))
    });
    let (span, first) = flaws.next()?;
    let more = match flaws.count() {
        0 => String::new(),
        count => format!("; {count} more can't be read either"),
    };
    Some(format!("`{ATTRIBUTE}` of span {span:016x} {first}{more}"))
}

fn flaw(spans: &SpanStore, value: Any) -> Option<String> {
    let other_type = || "is not an integer, a text, or an array of these".to_owned();
    match value {
        Any::Empty | Any::Int(_) => None,
        Any::Str(text) => flaw_of_text(spans.text(text)),
        Any::List(items) => {
            spans.attributes().pairs(items).any(|(_, item)| !matches!(item, Any::Int(_) | Any::Str(_))).then(other_type)
        }
        _ => Some(other_type()),
    }
}

fn flaw_of_text(text: &str) -> Option<String> {
    if is_json(text) {
        return json_value(text).is_none().then(|| format!("is `{}`, which can't be read as JSON", short(&text)));
    }
    let is_list = |word: &str| word.contains(',') && word.split_terminator(',').all(|part| range(part).is_some());
    text.split_whitespace()
        .any(is_list)
        .then(|| format!("is `{}`; separate values by spaces, not commas", short(&text)))
}
