//! Looks for a client's value in what a message carries: a list of words, or JSON.
//!
//! JSON has the numbers of the protocol too, and the same value may be written to several keys. So each number comes with
//! its field, and with whether it is in the part of the message that is about a key.

use causet_checkers::history::Value;
use causet_formats::json_value;
use causet_traces::carried::range;

/// The length of the shortest text or list that is likely to be serialized data, and not a name or a tuple.
const MIN_ENCODED_LENGTH: usize = 8;

/// A number or a text in JSON.
pub(super) struct Atom<'v> {
    pub value: &'v Value,
    /// The names of the fields that lead to it, without those that are data.
    pub field: &'v str,
    /// Whether it is below the key, after it in a tuple, or beside a field `key` that names it.
    pub is_of_key: bool,
}

pub(super) fn is_json(text: &str) -> bool {
    text.starts_with(['{', '['])
}

/// The parts of JSON that could hide a value, as base64 and a list of bytes do. This is a guess, and only withholds claims.
pub(super) fn opaque_parts(text: &str) -> Vec<Value> {
    let mut parts = Vec::new();
    if let Some(json) = is_json(text).then(|| json_value(text)).flatten() {
        add_opaque_parts(&json, &mut parts);
    }
    parts
}

fn add_opaque_parts(json: &Value, parts: &mut Vec<Value>) {
    // A long list of integers is recorded as its runs.
    let is_number = |item: &Value| item.as_int().is_some() || item.as_str().and_then(range).is_some();
    match json {
        Value::Str(text) if text.len() >= MIN_ENCODED_LENGTH => parts.push(json.clone()),
        Value::List(items) if items.len() >= MIN_ENCODED_LENGTH && items.iter().all(is_number) => {
            parts.push(json.clone());
        }
        Value::List(items) => items.iter().for_each(|item| add_opaque_parts(item, parts)),
        Value::Map(fields) => fields.iter().for_each(|(_, value)| add_opaque_parts(value, parts)),
        _ => {}
    }
}

/// A number or a text, without quotes.
pub(super) fn word(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// Whether a text has a word, also in a range of numbers.
pub(super) fn has_word(text: &str, word: &str) -> bool {
    let number = word.parse::<i64>().ok();
    let is_in_range = |other: &str| range(other).zip(number).is_some_and(|(ends, at)| (ends.0..=ends.1).contains(&at));
    text.split_whitespace().any(|other| other == word || is_in_range(other))
}

/// Calls `visit` for each number and text. The members of a set that is written as a map count too.
pub(super) fn atoms(json: &Value, key: &Value, visit: &mut dyn FnMut(Atom<'_>)) {
    Walk { key: word(key), field: String::new(), visit }.value(json, key.is_nil());
}

struct Walk<'v> {
    key: String,
    field: String,
    visit: &'v mut dyn FnMut(Atom<'_>),
}

impl Walk<'_> {
    /// Nodes often store a key under a prefix, as in `log-7`.
    fn is_key(&self, value: &Value) -> bool {
        let is_prefix = |prefix: &str| !prefix.contains(|letter: char| letter.is_ascii_digit());
        match value {
            Value::Int(number) => number.to_string() == self.key,
            Value::Str(text) => text.strip_suffix(&self.key).is_some_and(is_prefix),
            _ => false,
        }
    }

    fn value(&mut self, value: &Value, mut is_of_key: bool) {
        match value {
            Value::Int(_) | Value::Str(_) => (self.visit)(Atom { value, field: &self.field, is_of_key }),
            Value::List(items) => {
                let is_tuple = items.len() <= 4 && items.iter().any(|item| item.as_int().is_none());
                for item in items.iter() {
                    match is_tuple && !is_of_key && self.is_key(item) {
                        true => is_of_key = true,
                        false => self.value(item, is_of_key),
                    }
                }
            }
            Value::Map(fields) => self.map(fields, is_of_key),
            _ => {}
        }
    }

    fn map(&mut self, fields: &[(Value, Value)], is_of_key: bool) {
        let names_key = |name: &Value| matches!(name.as_str(), Some("key" | "Key" | "k"));
        let is_of_key = is_of_key || fields.iter().any(|(name, value)| names_key(name) && self.is_key(value));
        for (name, value) in fields.iter().filter(|(name, _)| !names_key(name)) {
            let length = self.field.len();
            let text = name.as_str().filter(|name| !name.contains(|letter: char| letter.is_ascii_digit()));
            self.field.extend([".", text.unwrap_or_default()]);
            let is_mark = matches!(value, Value::Nil | Value::Bool(_)) || *value == Value::map([]);
            if is_mark && text.is_none() {
                self.value(name, is_of_key);
            }
            self.value(value, is_of_key || self.is_key(name));
            self.field.truncate(length);
        }
    }
}
