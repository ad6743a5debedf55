//! What a node reports for its invariants, and how the values in those reports are compared.

use serde::Deserialize;
use serde_json::{Number, Value as Json};
use std::fmt;

/// The fields of `agree`, `promise`, `recovered` and `progress`.
#[derive(Debug, Deserialize)]
pub(super) struct Reported<V> {
    pub name: String,
    #[serde(default)]
    pub key: Canonical,
    pub value: V,
}

/// A report without its name.
pub(super) enum Claim {
    Agree { key: Canonical, value: Canonical },
    Promise { key: Canonical, value: Position },
    Recovered { key: Canonical, value: Position },
    Progress(Integer),
    Sometimes { holds: bool },
}

pub(super) struct NodeReport {
    pub name: &'static str,
    pub claim: Claim,
}

/// Any JSON, as a text that is the same for equal values: its fields are sorted, and 1.0 is written as 1.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[serde(from = "Json")]
pub(super) struct Canonical(pub String);

impl From<Json> for Canonical {
    fn from(mut json: Json) -> Self {
        normalize(&mut json);
        Self(json.to_string())
    }
}

impl Default for Canonical {
    fn default() -> Self {
        Json::Null.into()
    }
}

fn normalize(json: &mut Json) {
    match json {
        Json::Number(number) => {
            if let Some(integer) = integer(number).and_then(Number::from_i128) {
                *number = integer;
            }
        }
        Json::Array(items) => items.iter_mut().for_each(normalize),
        Json::Object(fields) => {
            fields.sort_keys();
            fields.values_mut().for_each(normalize);
        }
        Json::Null | Json::Bool(_) | Json::String(_) => {}
    }
}

/// The value of a signed or unsigned 64-bit integer, even if it is written like a fraction.
fn integer(number: &Number) -> Option<i128> {
    if let Some(exact) = number.as_i128() {
        return Some(exact);
    }
    let float = number.as_f64()?;
    let is_integer = float.fract() == 0.0 && (i64::MIN as f64..u64::MAX as f64).contains(&float);
    is_integer.then_some(float as i128)
}

#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(try_from = "Json")]
pub(super) struct Integer(pub i128);

impl TryFrom<Json> for Integer {
    type Error = &'static str;

    fn try_from(json: Json) -> Result<Self, Self::Error> {
        json.as_number().and_then(integer).map(Self).ok_or("`value` must be a 64-bit integer")
    }
}

/// Integers that are compared from the left. A prefix is smaller, and a single integer is a list of one.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(try_from = "Json")]
pub(super) struct Position(Vec<i128>);

impl TryFrom<Json> for Position {
    type Error = &'static str;

    fn try_from(json: Json) -> Result<Self, Self::Error> {
        let items = json.as_array().map_or(std::slice::from_ref(&json), Vec::as_slice);
        let integers: Option<Vec<i128>> = items.iter().map(|item| integer(item.as_number()?)).collect();
        integers.map(Self).ok_or("`value` must be a 64-bit integer, or a list of them")
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0[..] {
            [single] => write!(f, "{single}"),
            integers => write!(f, "{integers:?}"),
        }
    }
}
