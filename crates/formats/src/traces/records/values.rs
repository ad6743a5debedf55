//! Ids, flags, attributes and lists in the forms that exporters give them.

use crate::syntax::json::{AnyValue, KeyValue, MAX_DEPTH, Scalar, Text};
use crate::syntax::literal;
use crate::text::names::{field, fields, plain_name};
use crate::text::times::magnitude;
pub(super) use crate::traces::scalars::{any_id, id, text_of};
use crate::traces::scalars::{padded, text};
use causet_checkers::history::Value;

/// Whether a cell says that it has no value.
pub(super) fn is_missing(value: &Value) -> bool {
    match value {
        Value::Float(number) => number.get().is_nan(),
        Value::Str(text) if text.len() < 5 => {
            matches!(text.trim(), "" | "-" | "\\N")
                || matches!(&*plain_name(text), "none" | "null" | "nil" | "nan" | "na")
        }
        _ => value.is_nil(),
    }
}

/// A flag in any spelling; `None` for other text, such as a message.
pub(super) fn truth(value: &Value) -> Option<bool> {
    match value {
        _ if is_missing(value) => Some(false),
        Value::Bool(flag) => Some(*flag),
        _ if let Some(number) = magnitude(value) => Some(number != 0.0),
        Value::List(items) => items.is_empty().then_some(false),
        Value::Map(pairs) => pairs.is_empty().then_some(false),
        _ => match &*value.as_str()?.trim().to_lowercase() {
            "true" | "t" | "yes" | "y" => Some(true),
            "false" | "f" | "no" | "n" | "{}" | "[]" => Some(false),
            _ => None,
        },
    }
}

/// Whether the value of a field for errors says that there was one.
pub(super) fn is_raised(value: &Value) -> bool {
    let is_denial = |text: &str| matches!(&*plain_name(text), "ok" | "success" | "noerror");
    truth(value).unwrap_or_else(|| !value.as_str().is_some_and(is_denial))
}

/// The id of the trace in a span, a context or a reference. Thrift has it in two halves.
pub(super) fn trace_id(holder: &Value) -> Option<Text<'static>> {
    let half = |name: &str| field(holder, name).map(|half| id(half, 16).as_str().into_owned());
    let halves = || Some(padded(&text(half("traceidhigh").unwrap_or_default() + &half("traceidlow")?), 32));
    field(holder, "traceid").map(|trace| id(trace, 32)).or_else(halves)
}

/// A list or map, also if a table has it as text.
pub(super) fn parsed(value: &Value) -> Value {
    value.as_str().and_then(literal::collection).unwrap_or_else(|| value.clone())
}

/// The items of a list of events or links. ClickHouse has a list for each of their fields: `Events.Name` and so on.
pub(super) fn items(record: &Value, list: Option<&Value>, name: &str) -> Vec<Value> {
    if let Some(list) = list {
        return parsed(list).as_list().unwrap_or_default().to_vec();
    }
    let column = |(path, cells): (&str, &Value)| {
        let (_, inner) = path.split_once('.').filter(|(list, _)| list.eq_ignore_ascii_case(name))?;
        Some((Value::str(inner), parsed(cells)))
    };
    let columns: Vec<(Value, Value)> = fields(record).filter_map(column).collect();
    let length = columns.iter().filter_map(|(_, cells)| cells.as_list()).map(<[Value]>::len).max().unwrap_or(0);
    let cell = |(name, cells): &(Value, Value), at: usize| Some((name.clone(), cells.as_list()?.get(at)?.clone()));
    (0..length).map(|at| Value::Map(columns.iter().filter_map(|column| cell(column, at)).collect())).collect()
}

/// Attributes from a map, or from a list of keys with their values.
pub(super) fn attribute_pairs(holder: &Value) -> Vec<(String, Value)> {
    let holder = parsed(holder);
    let pair = |item: &Value| match item.as_pair() {
        Some((key, value)) => Some((key.as_str()?.to_owned(), value.clone())),
        None => Some((field(item, "key")?.as_str()?.to_owned(), tag_value(item))),
    };
    match holder.as_list() {
        Some(items) => items.iter().filter_map(pair).collect(),
        // Elasticsearch can't have dots in names.
        None => fields(&holder).map(|(key, value)| (key.replace('@', "."), value.clone())).collect(),
    }
}

/// The value beside a key: as it is, with its type as in Go and Jaeger, or in OTLP's wrapper.
fn tag_value(tag: &Value) -> Value {
    let is_value = |name: &str| {
        matches!(
            &*plain_name(name),
            "value" | "vstr" | "vbool" | "vint64" | "vlong" | "vfloat64" | "vdouble" | "vbinary"
        )
    };
    let kind =
        field(tag, "type").or_else(|| field(tag, "vtype")).and_then(Value::as_str).unwrap_or_default().to_lowercase();
    let is_scalar = matches!(&*kind, "bool" | "int64" | "long" | "float64" | "double");
    match fields(tag).find(|(name, _)| is_value(name)).map(|(_, value)| value) {
        Some(Value::Str(text)) if is_scalar => literal::scalar(text).unwrap_or_else(|| Value::str(text)),
        Some(typed) if field(typed, "type").is_some() && field(typed, "value").is_some() => tag_value(typed),
        Some(value) => unwrapped(value),
        // Protobuf omits zeros.
        None if kind == "bool" => false.into(),
        None if is_scalar => Value::Int(0),
        None => Value::str(""),
    }
}

fn unwrapped(value: &Value) -> Value {
    let Some((name, inner)) = fields(value).find(|(_, inner)| !inner.is_nil()) else { return value.clone() };
    let listed = || field(inner, "values").cloned().unwrap_or_else(|| Value::list([]));
    match (&*plain_name(name), inner) {
        ("intvalue" | "doublevalue", Value::Str(text)) => literal::scalar(text).unwrap_or_else(|| inner.clone()),
        ("stringvalue" | "boolvalue" | "intvalue" | "doublevalue" | "bytesvalue", _) => inner.clone(),
        ("arrayvalue", _) => Value::list(listed().as_list().unwrap_or_default().iter().map(unwrapped)),
        ("kvlistvalue", _) => {
            Value::map(attribute_pairs(&listed()).into_iter().map(|(key, value)| (Value::str(&key), value)))
        }
        _ => value.clone(),
    }
}

pub(super) fn attributes(pairs: Vec<(String, Value)>) -> Vec<KeyValue<'static>> {
    let known = pairs.into_iter().filter(|(_, value)| !value.is_nil());
    known.map(|(key, value)| KeyValue::new(text(key), any_value(&value, 1))).collect()
}

fn any_value(value: &Value, depth: usize) -> AnyValue<'static> {
    match value {
        _ if depth > MAX_DEPTH => AnyValue::TooDeep,
        Value::Nil => AnyValue::Empty,
        Value::Bool(value) => AnyValue::Bool(Scalar::Bool(*value)),
        Value::Int(value) => AnyValue::Int(Scalar::Signed(*value)),
        Value::Float(value) => AnyValue::Double(Scalar::Float(value.get())),
        Value::BigInt(_) | Value::Str(_) => AnyValue::Str(text_of(value)),
        Value::List(items) => AnyValue::List(items.iter().map(|item| any_value(item, depth + 1)).collect()),
        Value::Map(_) => AnyValue::Map(
            fields(value)
                .map(|(key, value)| KeyValue::new(text(key.to_owned()), any_value(value, depth + 1)))
                .collect(),
        ),
    }
}
