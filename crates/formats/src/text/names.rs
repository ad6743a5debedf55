//! Field names, whatever their letter case and separators: `trace_id`, `traceId`, `TraceID` and `Trace ID` are one name.

use causet_checkers::history::Value;

fn letters(name: &str) -> impl Iterator<Item = u8> {
    name.bytes().filter(|byte| byte.is_ascii_alphanumeric() || !byte.is_ascii()).map(|byte| byte.to_ascii_lowercase())
}

pub(crate) fn same_name(one: &str, other: &str) -> bool {
    letters(one).eq(letters(other))
}

/// A name in lower case without separators.
pub(crate) fn plain_name(name: &str) -> String {
    String::from_utf8(letters(name).collect()).unwrap_or_default()
}

/// The fields of a record with their names; none if it is no map.
pub(crate) fn fields(record: &Value) -> impl Iterator<Item = (&str, &Value)> + Clone {
    let pairs = if let Value::Map(pairs) = record { &**pairs } else { &[] };
    pairs.iter().filter_map(|(name, value)| Some((name.as_str()?, value)))
}

/// The value at a path such as `Input.Key`, in which `*` is any name or item, and a number an item of a list (-1 is the
/// last). A column of a table may have the whole path as its name. Of `a|b`, the first that the record has counts.
pub(crate) fn field<'v>(record: &'v Value, path: &str) -> Option<&'v Value> {
    field_at(record, path)
        .or_else(|| path.contains('|').then(|| path.split('|').find_map(|path| field_at(record, path)))?)
}

fn field_at<'v>(record: &'v Value, path: &str) -> Option<&'v Value> {
    if let Value::List(items) = record {
        let (first, rest) = path.split_once('.').map_or((path, None), |(first, rest)| (first, Some(rest)));
        let within = |item: &'v Value| rest.map_or(Some(item), |rest| field_at(item, rest));
        return match first.parse::<isize>() {
            Ok(at @ 0..) => within(items.get(at.unsigned_abs())?),
            Ok(at) => within(items.get(items.len().checked_sub(at.unsigned_abs())?)?),
            Err(_) => items.iter().filter(|_| first == "*").find_map(within),
        };
    }
    let exact = |path: &str| fields(record).find(|(name, _)| *name == path);
    let named = |path: &str| exact(path).or_else(|| fields(record).find(|(name, _)| same_name(name, path)));
    match path.split_once('.') {
        Some(("*", rest)) => fields(record).find_map(|(_, value)| field_at(value, rest)),
        Some((first, rest)) => {
            named(first).and_then(|(_, inner)| field_at(inner, rest)).or_else(|| Some(named(path)?.1))
        }
        None if path == "*" => fields(record).next().map(|(_, value)| value),
        None => named(path).map(|(_, value)| value),
    }
}

/// A value as a word: text, a number, a boolean, or the name of the only field, as Rust's enums are serialized.
pub(crate) fn word(value: &Value) -> Option<String> {
    match value {
        Value::Str(text) => Some(text.trim().to_owned()).filter(|text| !text.is_empty()),
        Value::Bool(_) | Value::Int(_) | Value::BigInt(_) => Some(value.to_string()),
        Value::Map(pairs) if pairs.len() == 1 => word(&pairs[0].0),
        _ => None,
    }
}

/// The words of a name in lower case: `hasError`, `HAS_ERROR` and `has.error` have the same.
pub(crate) fn words_of(name: &str) -> Vec<String> {
    let mut text = String::new();
    for (before, letter) in " ".chars().chain(name.chars()).zip(name.chars()) {
        text.extend((before.is_lowercase() && letter.is_uppercase()).then_some(' '));
        text.extend(if letter.is_alphanumeric() { letter } else { ' ' }.to_lowercase());
    }
    text.split_whitespace().map(str::to_owned).collect()
}

/// The fields of a record and of the maps in it, each under its path.
pub(crate) fn leaves<'v>(fields: impl Iterator<Item = (&'v str, &'v Value)>) -> Vec<(String, &'v Value)> {
    fn add<'v>(path: String, value: &'v Value, found: &mut Vec<(String, &'v Value)>) {
        match value {
            Value::Map(_) => self::fields(value).for_each(|(name, inner)| add(format!("{path}.{name}"), inner, found)),
            _ => found.push((path, value)),
        }
    }
    let mut found = Vec::new();
    fields.for_each(|(name, value)| add(name.to_owned(), value, &mut found));
    found
}

/// Whether a path is that of an entry of `ignore`, or leads into it. `*` is any name.
pub(crate) fn covers(entry: &str, path: &str) -> bool {
    let mut names = path.split('.');
    entry.split('.').all(|part| names.next().is_some_and(|name| part == "*" || same_name(part, name)))
}
