//! Reads single fields of a record: as a value, as a text, or as an error.

use crate::options::history::{HistoryMapping, Meaning, OneOrMore, Shape};
use crate::text::names::{field, fields, word};
use causet_checkers::history::Value;
use causet_checkers::vocabulary::is_unset;
use causet_checkers::vocabulary::outcomes::NO_ERROR;

/// The value of a field, or the list of several.
pub(super) fn value_at(record: &Value, paths: Option<&OneOrMore>) -> Option<Value> {
    match paths? {
        OneOrMore::One(path) => one_value(record, path),
        OneOrMore::More(paths) if paths.is_empty() => Some(Value::Nil),
        OneOrMore::More(paths) => {
            let values: Vec<Option<Value>> = paths.iter().map(|path| one_value(record, path)).collect();
            values.iter().any(Option::is_some).then(|| Value::list(values.into_iter().map(Option::unwrap_or_default)))
        }
    }
}

/// The same, or an object. With `[]` after the name of a list, it is a list of such values, one for each item.
pub(super) fn shaped(record: &Value, shape: &Shape) -> Option<Value> {
    let value = |item: usize| {
        let at = |path: &String| of_item(record, path, item);
        match shape {
            Shape::Paths(OneOrMore::One(path)) => one_value(record, &at(path)),
            Shape::Paths(OneOrMore::More(paths)) => {
                value_at(record, Some(&OneOrMore::More(paths.iter().map(at).collect())))
            }
            Shape::Object(paths) => {
                let parts =
                    paths.iter().filter_map(|(name, path)| Some((Value::str(name), one_value(record, &at(path))?)));
                Some(parts.collect::<Vec<_>>()).filter(|parts| !parts.is_empty()).map(Value::map)
            }
        }
    };
    match shape.paths().into_iter().filter_map(|path| items(record, path)).max() {
        Some(count) => Some(Value::list((0..count).map(|item| value(item).unwrap_or_default()))),
        None => value(0),
    }
}

/// The length of the list that a path goes through with `[]`.
fn items(record: &Value, path: &str) -> Option<usize> {
    let (list, _) = path.split_once("[]").filter(|(_, rest)| !rest.contains("[]") && !path.contains('|'))?;
    // Converted XML has a single item in the place of its list.
    field(record, list)
        .and_then(|list| list.as_list().map(<[Value]>::len).or(matches!(list, Value::Map(_)).then_some(1)))
}

/// A path for one item of its list, if it has one.
fn of_item(record: &Value, path: &str, item: usize) -> String {
    match path.split_once("[]").filter(|_| items(record, path).is_some()) {
        Some((list, rest)) if field(record, list).and_then(Value::as_list).is_some() => format!("{list}.{item}{rest}"),
        _ => path.to_owned(),
    }
}

/// All that a path of an operation reads.
pub(super) fn read_by<'r>(record: &'r Value, path: &str) -> Vec<&'r Value> {
    match items(record, path) {
        Some(count) => (0..count).filter_map(|item| field(record, &of_item(record, path, item))).collect(),
        None => field(record, path).filter(|_| !path.starts_with('=')).into_iter().collect(),
    }
}

/// A sign before the path applies to an integer, also in quotes. Other values stay, for the model to judge.
pub(super) fn one_value(record: &Value, path: &str) -> Option<Value> {
    let is_name = || fields(record).any(|(name, _)| name == path);
    if path.contains('|') && !path.starts_with('=') && !is_name() {
        return path.split('|').find_map(|path| one_value(record, path));
    }
    if let Some(constant) = path.strip_prefix('=').filter(|_| !is_name()) {
        return Some(crate::json_value(constant).unwrap_or_else(|| Value::str(constant)));
    }
    let value = field(record, path)?;
    let has_sign = path.starts_with(['+', '-']) && !is_name();
    match has_sign.then(|| value.as_int().or_else(|| value.as_str()?.parse().ok())).flatten() {
        Some(number) if path.starts_with('-') => number.checked_neg().map(Value::Int),
        Some(number) => Some(Value::Int(number)),
        None => Some(value.clone()),
    }
}

/// The recorder's name of an operation: the words that a record has in the fields of `f`.
pub(super) fn name_of(mapping: &HistoryMapping, record: &Value) -> Result<Option<String>, String> {
    if let Some(name) = mapping.constant_name() {
        return Ok(Some(name.to_owned()));
    }

    let paths = mapping.name_paths();
    let Some(mut name) = text(record, paths.first(), "f")? else { return Ok(None) };
    let is_known = |start: &str| {
        mapping
            .operations
            .keys()
            .filter_map(|name| name.strip_prefix(start))
            .any(|rest| rest.is_empty() || rest.starts_with(' '))
    };
    for path in paths.iter().skip(1) {
        let Some(value) = at(record, Some(path), "f") else { continue };
        let (exact, any) = (word(value).map(|word| format!("{name} {word}")), format!("{name} *"));
        if is_known(&any) {
            name = exact.filter(|exact| is_known(exact)).unwrap_or(any);
        } else if value.as_str().map(str::trim) != Some("") {
            name = exact.unwrap_or(any);
        }
    }
    Ok(Some(name))
}

/// The client of a record, such as `h1/7` for a host and a thread. `None` if a part is missing.
pub(super) fn process_of(mapping: &HistoryMapping, record: &Value) -> Result<Option<String>, String> {
    let part = |path: &String| {
        let default = path.strip_prefix('=').or_else(|| Some(path.split_once("|=")?.1));
        Ok(text(record, Some(path), "process")?.or(default.map(str::to_owned)))
    };

    match mapping.process_paths() {
        [] => text(record, None, "process"),
        [only] => part(only),
        paths => {
            let parts: Vec<Option<String>> = paths.iter().map(part).collect::<Result<_, _>>()?;
            if parts.iter().flatten().any(|part| part == "nemesis") {
                return Ok(Some("nemesis".to_owned()));
            }

            // Different clients must not get the same name.
            let quoted = |part: String| if part.contains(['/', '"']) { format!("{part:?}") } else { part };
            let parts: Option<Vec<String>> = parts.into_iter().map(|part| part.map(quoted)).collect();
            Ok(parts.map(|parts| parts.join("/")))
        }
    }
}

/// A field that the mapping names; if it names none, the field with causet's own name, which the first records may lack.
pub(super) fn at<'r>(record: &'r Value, path: Option<&String>, own: &str) -> Option<&'r Value> {
    field(record, path.map_or(own, String::as_str)).filter(|value| !value.is_nil())
}

pub(super) fn text(record: &Value, path: Option<&String>, own: &str) -> Result<Option<String>, String> {
    match at(record, path, own) {
        Some(value @ (Value::Float(_) | Value::List(_))) => {
            Err(format!("expected text as `{own}`, found {}", brief(value)))
        }
        Some(value @ Value::Bool(_)) if own == "process" => {
            Err(format!("expected text as `{own}`, found {}", brief(value)))
        }
        Some(Value::Str(text)) if own == "process" => Ok(Some(text.to_string())),
        Some(column @ Value::Map(_)) if field(column, "0").is_some() => {
            Err("expected a record, found whole columns; in pandas, write with `orient=\"records\"`".to_owned())
        }
        Some(value @ Value::Map(_)) => {
            word(value).map(Some).ok_or_else(|| format!("expected text as `{own}`, found {}", brief(value)))
        }
        Some(Value::Str(text)) if text.trim().is_empty() => Err(format!("expected text as `{own}`, found none")),
        value => Ok(value.and_then(word)),
    }
}

/// The value that Go gives a field that was not set.
pub(super) fn is_zero(value: &Value) -> bool {
    is_unset(value) || *value == Value::Bool(false)
}

/// Whether the value of an error field is more than a way to write "none".
pub(super) fn is_error(mapping: &HistoryMapping, value: &Value) -> bool {
    let is_none =
        |text: &str| NO_ERROR.contains(&&*text.to_lowercase()) || mapping.own_meaning(text) == Some(Meaning::Ok);
    // Go writes an error without exported fields as `{}`, but one with a code of 0 is none.
    let is_empty = fields(value).next().is_some() && fields(value).all(|(_, inner)| is_zero(inner));
    !is_zero(value) && !is_empty && !value.as_str().is_some_and(is_none)
}

/// The beginning of a value, for a message.
pub(super) fn brief(value: &Value) -> String {
    causet_checkers::shorten(&value.to_string(), 61)
}
