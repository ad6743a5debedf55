//! The parts of OTLP/JSON, for spans that a `Sketch` cannot describe.

use serde::Serialize;
use serde_json::{Value, json};

/// An export request with the spans of one resource.
pub fn export(resource: &[(&str, Value)], spans: &[Value]) -> Value {
    json!({"resourceSpans": [{"resource": {"attributes": attributes(resource)}, "scopeSpans": [{"spans": spans}]}]})
}

/// An export request as a line of a file.
pub fn otlp_line(resource: &[(&str, Value)], spans: &[Value]) -> String {
    format!("{}\n", export(resource, spans))
}

/// A span of the first scope in an export request.
pub fn span_of(export: &mut Value, position: usize) -> &mut Value {
    &mut export["resourceSpans"][0]["scopeSpans"][0]["spans"][position]
}

pub fn attributes(pairs: &[(&str, Value)]) -> Value {
    pairs.iter().map(|(key, value)| attribute(key, value)).collect()
}

pub fn attribute(key: &str, value: impl Serialize) -> Value {
    json!({"key": key, "value": any_value(&serde_json::to_value(value).unwrap())})
}

/// An object is taken to be an `AnyValue` already.
fn any_value(value: &Value) -> Value {
    match value {
        Value::Null => json!({}),
        Value::Bool(_) => json!({"boolValue": value}),
        Value::Number(number) if number.is_f64() => json!({"doubleValue": value}),
        Value::Number(number) => json!({"intValue": number.to_string()}),
        Value::String(_) => json!({"stringValue": value}),
        Value::Array(items) => json!({"arrayValue": {"values": items.iter().map(any_value).collect::<Value>()}}),
        Value::Object(_) => value.clone(),
    }
}
