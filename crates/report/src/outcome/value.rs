//! JSON for the values of operations. The type [`Value`] belongs to the checkers, which do not depend on serde.

use causet_checkers::history::Value;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::de::{Deserialize, Deserializer};
use serde::ser::{Serialize, SerializeMap, Serializer};
use std::borrow::Cow;
use std::fmt;
use std::ops::Deref;

/// An operation's input, output or key. In JSON, integers beyond 64 bits and keys of other types than string become
/// strings.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct OperationValue(pub Value);

impl Deref for OperationValue {
    type Target = Value;

    fn deref(&self) -> &Value {
        &self.0
    }
}

impl fmt::Display for OperationValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl From<Value> for OperationValue {
    fn from(value: Value) -> Self {
        Self(value)
    }
}

impl Serialize for OperationValue {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let nested = |value: &Value| Self(value.clone());
        match &self.0 {
            Value::Nil => to.serialize_unit(),
            Value::Bool(value) => to.serialize_bool(*value),
            Value::Int(value) => to.serialize_i64(*value),
            Value::Float(value) => to.serialize_f64(value.get()),
            Value::BigInt(text) | Value::Str(text) => to.serialize_str(text),
            Value::List(items) => to.collect_seq(items.iter().map(nested)),
            Value::Map(pairs) => {
                let mut map = to.serialize_map(Some(pairs.len()))?;
                for (key, value) in pairs.iter() {
                    let name = key.as_str().map_or_else(|| key.to_string(), str::to_owned);
                    map.serialize_entry(&name, &nested(value))?;
                }
                map.end()
            }
        }
    }
}

impl<'de> Deserialize<'de> for OperationValue {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        serde_json::Value::deserialize(from).map(|json| Self(value(json)))
    }
}

fn value(json: serde_json::Value) -> Value {
    use serde_json::Value as Json;
    match json {
        Json::Null => Value::Nil,
        Json::Bool(value) => Value::Bool(value),
        Json::Number(number) => match number.as_i64() {
            Some(number) => Value::Int(number),
            None => Value::float(number.as_f64().unwrap_or(f64::NAN)),
        },
        Json::String(text) => Value::str(&text),
        Json::Array(items) => Value::list(items.into_iter().map(value)),
        Json::Object(map) => Value::map(map.into_iter().map(|(key, item)| (Value::str(&key), value(item)))),
    }
}

impl JsonSchema for OperationValue {
    fn schema_name() -> Cow<'static, str> {
        "OperationValue".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        Schema::default()
    }
}
