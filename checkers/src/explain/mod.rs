//! Formats counterexamples for people: operations as text, and a timeline.
//!
//! The explanation itself is data, in [`crate::verdict::Counterexample`]; the engines in
//! [`crate::properties::linearizability`] create it.

pub(crate) mod alternatives;
mod conclusion;
pub(crate) mod etcd;
mod names;
mod timeline;

#[doc(hidden)]
pub use crate::query::assert_linearizable;
pub(crate) use conclusion::Sentence;
pub use conclusion::{concluding_step, repeating_step};
pub use etcd::etcd_words;
#[doc(hidden)]
pub use names::AnomalyName;
pub use timeline::{Style, timeline};

use crate::history::{History, Status, Value};
use crate::verdict::{Conclusion, Counterexample, case_depths};
use std::fmt::Write;

/// An operation as text: `write 1`, `read → 2`, `cas [1, 2] → true`, `dequeue → ?` if the output is unknown, `write 1 →
/// failed`.
pub fn words(history: &History, index: u32) -> String {
    let op = history.operation(index);
    let name = history.function(index as usize);
    if let Some(words) = etcd_words(name, &op.input, op.status, &op.output) {
        return words;
    }
    if let Some(description) = description(name, &op.input) {
        return description.to_owned();
    }
    let mut words = String::with_capacity(name.len() + 32);
    words.push_str(name);
    let mut add = |before: &str, value: &Value| {
        words.push_str(before);
        match value {
            Value::List(_) | Value::Map(_) => words.push_str(&brief(value)),
            scalar => write!(words, "{scalar}").expect("a String takes everything"),
        }
    };
    // The operations of one counterexample are then on different keys.
    if !op.key.is_nil() && history.joins_keys() {
        add(" ", &op.key);
    }
    if !op.input.is_nil() {
        add(" ", &op.input);
    }
    match op.status {
        Status::Info => words.push_str(" → ?"),
        Status::Fail => words.push_str(" → failed"),
        // An output that only repeats the input is redundant.
        Status::Ok if op.output == op.input && !op.input.is_nil() => {}
        Status::Ok if !op.output.is_nil() || op.input.is_nil() => add(" → ", &op.output),
        Status::Ok => {}
    }
    words
}

/// The words of an operation whose values only its model knows: the function is `(described)`, and the input is a list that
/// begins with the text.
#[doc(hidden)]
pub fn description<'v>(function: &str, input: &'v Value) -> Option<&'v str> {
    input.as_list().filter(|_| function == "(described)")?.first()?.as_str()
}

/// A value as text, in which a long list or map has only its first and last items.
pub(crate) fn brief(value: &Value) -> String {
    const MAX_ITEMS: usize = 12;
    const ENDS: usize = 3;
    fn items<T>(all: &[T], show: impl Fn(&T) -> String) -> String {
        let joined = |some: &[T]| some.iter().map(&show).collect::<Vec<_>>().join(", ");
        match all.len() {
            ..=MAX_ITEMS => joined(all),
            count => {
                format!("{}, … {} more …, {}", joined(&all[..ENDS]), count - 2 * ENDS, joined(&all[count - ENDS..]))
            }
        }
    }
    match value {
        Value::List(all) => format!("[{}]", items(all, brief)),
        Value::Map(pairs) => format!("{{{}}}", items(pairs, |(key, value)| format!("{key}: {}", brief(value)))),
        other => other.to_string(),
    }
}

/// Shortens a text to the length of a line.
pub(crate) fn shorten(text: impl AsRef<str>) -> String {
    const LONGEST: usize = 80;
    crate::shorten::shorten(text.as_ref(), LONGEST)
}

/// A counterexample as text: the conclusion, the explanation and the timeline.
pub fn text(history: &History, counterexample: &Counterexample, style: Style) -> String {
    let conclusion = counterexample.conclusion.as_ref();
    let mut text = conclusion.map(|it| it.line(&counterexample.partition, |_| None) + "\n").unwrap_or_default();

    let kinds = counterexample.step_kinds();
    let repeating = repeating_step(&kinds);
    for (position, depth) in case_depths(kinds.iter().copied()).enumerate() {
        if Some(position) != repeating && Conclusion::former_id(kinds[position]).is_none() {
            text.push_str(&format!("{}- {}\n", "  ".repeat(depth), counterexample.because[position].text));
        }
    }
    text.push_str(&timeline(history, counterexample, style));
    text
}
