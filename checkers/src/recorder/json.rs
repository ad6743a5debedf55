//! Writes a recorded history in the format `jsonl`, as one complete operation on each line.

use super::ERROR;
use crate::history::{History, MarkedFault, OPEN, Status, Value};
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter, Write};

/// Readers ignore the operations of a process with one of these names.
const RESERVED_NAMES: [&str; 2] = ["nemesis", ":nemesis"];

/// The lines of a history.
///
/// # Panics
/// If a reader would get another history from them.
#[track_caller]
pub(super) fn lines(history: &History) -> String {
    let mut text = String::new();
    let mut keys = BTreeMap::new();
    for index in history.by_call() {
        let process = history.process(index);
        assert!(!RESERVED_NAMES.contains(&process), "the name of the client {process} is reserved in JSON lines");

        let operation = history.operation(index as u32);
        for value in [&operation.key, &operation.input, &operation.output] {
            assert!(
                is_json(value, &mut keys),
                "JSON can't represent {value}: numbers must be finite, keys text or integers, and no key both"
            );
        }

        write_operation(&mut text, history, index).expect("a String takes everything");
    }

    for fault in history.marked_faults() {
        write_fault(&mut text, fault).expect("a String takes everything");
    }
    text
}

fn write_fault(out: &mut String, MarkedFault { name, start, end }: &MarkedFault) -> fmt::Result {
    write!(out, r#"{{"process":"nemesis","f":{},"call":{start}"#, Quoted(name))?;
    if let Some(end) = end {
        write!(out, r#","return":{end}"#)?;
    }
    writeln!(out, "}}")
}

fn write_operation(out: &mut String, history: &History, index: usize) -> fmt::Result {
    let (operation, is_first) = (history.operation(index as u32), out.is_empty());
    write!(out, r#"{{"process":{},"f":{}"#, Quoted(history.process(index)), Quoted(history.function(index)))?;
    if !operation.key.is_nil() {
        write!(out, r#","key":{}"#, Json(&operation.key))?;
    }

    write!(out, r#","input":{}"#, Json(&operation.input))?;
    if operation.status == Status::Ok {
        write!(out, r#","output":{}"#, Json(&operation.output))?;
    }

    write!(out, r#","call":{}"#, operation.call)?;
    if operation.ret != OPEN {
        write!(out, r#","return":{}"#, operation.ret)?;
    }
    write!(out, r#","status":"{}""#, operation.status.id())?;

    let fields = if let Value::Map(fields) = history.fields(index) { &fields[..] } else { &[] };
    for (name, value) in fields {
        // Readers take an error for the outcome, so that of a retry which then succeeded is left out.
        if operation.status != Status::Ok || name.as_str() != Some(ERROR) {
            write!(out, ",{}:{}", Json(name), Json(value))?;
        }
    }
    if is_first {
        out.write_str(r#","recorder":"causet""#)?;
    }
    writeln!(out, "}}")
}

/// Whether JSON can represent a value. Integers as keys become text, so no map of the history may have that text as a key. `keys`
/// has those of the maps so far, by their text.
fn is_json<'a>(value: &'a Value, keys: &mut BTreeMap<String, &'a Value>) -> bool {
    match value {
        Value::Float(number) => number.get().is_finite(),
        Value::List(items) => items.iter().all(|item| is_json(item, keys)),
        Value::Map(pairs) => {
            let has_text_keys = pairs.iter().all(|(key, _)| matches!(key, Value::Str(_)));
            let has_integer_keys = pairs.iter().all(|(key, _)| matches!(key, Value::Int(_) | Value::BigInt(_)));
            (has_text_keys || has_integer_keys)
                && pairs
                    .iter()
                    .all(|(key, value)| *keys.entry(key_text(key)).or_insert(key) == key && is_json(value, keys))
        }
        _ => true,
    }
}

fn key_text(key: &Value) -> String {
    key.as_str().map_or_else(|| key.to_string(), str::to_owned)
}

/// Displays a value as JSON.
struct Json<'a>(&'a Value);

impl Display for Json<'_> {
    fn fmt(&self, out: &mut Formatter<'_>) -> fmt::Result {
        let separator = |position: usize| if position == 0 { "" } else { "," };
        match self.0 {
            Value::Str(text) => Quoted(text).fmt(out),
            Value::List(items) => {
                out.write_char('[')?;
                for (position, item) in items.iter().enumerate() {
                    write!(out, "{}{}", separator(position), Json(item))?;
                }
                out.write_char(']')
            }
            Value::Map(pairs) => {
                out.write_char('{')?;
                for (position, (key, value)) in pairs.iter().enumerate() {
                    write!(out, "{}{}:{}", separator(position), Quoted(&key_text(key)), Json(value))?;
                }
                out.write_char('}')
            }
            scalar => scalar.fmt(out),
        }
    }
}

/// Displays text as a JSON string.
struct Quoted<'a>(&'a str);

impl Display for Quoted<'_> {
    fn fmt(&self, out: &mut Formatter<'_>) -> fmt::Result {
        out.write_char('"')?;
        for letter in self.0.chars() {
            match letter {
                '"' | '\\' => write!(out, "\\{letter}")?,
                ..' ' => write!(out, "\\u{:04x}", u32::from(letter))?,
                _ => out.write_char(letter)?,
            }
        }
        out.write_char('"')
    }
}
