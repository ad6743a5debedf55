//! The state machine of most systems: a key-value store.

use super::super::stream::{Chunk, Decoder, Encoder, Interruption};
use super::{Request, StateMachine};
use crate::node::ClientOperation;
use causet_checkers::history::Value;
use rpds::RedBlackTreeMapSync;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::Bound;

/// A value or a result.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Datum {
    /// The key is absent.
    #[default]
    Nil,
    /// A boolean.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A string.
    Text(String),
}

impl Datum {
    /// The value as it appears in a history.
    pub fn to_value(&self) -> Value {
        match self {
            Self::Nil => Value::Nil,
            Self::Bool(truth) => Value::Bool(*truth),
            Self::Int(number) => Value::Int(*number),
            Self::Text(text) => Value::str(text),
        }
    }

    /// Converts a value from a history; unsupported types become [`Datum::Nil`].
    pub fn of(value: &Value) -> Self {
        match value {
            Value::Bool(truth) => Self::Bool(*truth),
            value => match (value.as_int(), value.as_str()) {
                (Some(number), _) => Self::Int(number),
                (_, Some(text)) => Self::Text(text.to_owned()),
                _ => Self::Nil,
            },
        }
    }

    /// Converts a value from a history; `None` for a type that the store does not have, such as a list.
    pub fn exactly(value: &Value) -> Option<Self> {
        Some(Self::of(value)).filter(|datum| *datum != Self::Nil || value.is_nil())
    }

    /// The approximate size in bytes, for limits.
    pub(crate) fn size(&self) -> usize {
        match self {
            Self::Text(text) => text.len(),
            _ => 8,
        }
    }
}

/// A write to a key.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Write {
    /// Sets the value.
    Put(Datum),
    /// Appends to the value.
    Append(String),
    /// Removes the key.
    Delete,
    /// Replaces the first value by the second, if the key has the first.
    Cas(Datum, Datum),
}

/// The store: values by key. A clone takes constant time, and shares all that neither copy has changed since.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Kv(RedBlackTreeMapSync<String, Datum>);

/// The exhaustive search compares states by this text, so it must not show the shape of the tree.
impl fmt::Debug for Kv {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Kv").field(&fmt::from_fn(|f| f.debug_map().entries(self.rows()).finish())).finish()
    }
}

impl Kv {
    /// All keys with their values, ordered by key.
    pub fn rows(&self) -> impl Iterator<Item = (&String, &Datum)> {
        self.0.iter()
    }

    pub(crate) fn get(&self, key: &str) -> Datum {
        self.0.get(key).cloned().unwrap_or_default()
    }

    fn put(&mut self, key: &str, value: &Datum) {
        self.0.insert_mut(key.to_owned(), value.clone());
    }

    fn append(&mut self, key: &str, text: &str) {
        match self.0.get_mut(key) {
            Some(Datum::Text(known)) => known.push_str(text),
            _ => self.0.insert_mut(key.to_owned(), Datum::Text(text.to_owned())),
        }
    }

    fn delete(&mut self, key: &str) {
        self.0.remove_mut(key);
    }

    fn cas(&mut self, key: &str, old: &Datum, new: &Datum) -> bool {
        let swaps = self.0.get(key).unwrap_or(&Datum::Nil) == old;
        if swaps && *new == Datum::Nil {
            self.delete(key);
        } else if swaps {
            self.put(key, new);
        }
        swaps
    }
}

/// The key in the store for a key in a history.
pub(super) fn key_of(key: &Value) -> String {
    key.as_str().map_or_else(|| key.to_string(), str::to_owned)
}

impl StateMachine for Kv {
    type Command = (String, Write);
    type Query = String;
    type Answer = Datum;

    fn apply(&mut self, (key, write): &Self::Command) -> Datum {
        match write {
            Write::Put(value) => self.put(key, value),
            Write::Append(text) => self.append(key, text),
            Write::Delete => self.delete(key),
            Write::Cas(old, new) => return Datum::Bool(self.cas(key, old, new)),
        }
        Datum::Nil
    }

    fn query(&self, key: &String) -> Datum {
        self.get(key)
    }

    fn size((key, write): &Self::Command) -> usize {
        let write = match write {
            Write::Put(datum) => datum.size(),
            Write::Append(text) => text.len(),
            Write::Delete => 0,
            Write::Cas(old, new) => old.size() + new.size(),
        };
        key.len() + write
    }

    fn query_size(key: &String) -> usize {
        key.len()
    }

    fn request(operation: &ClientOperation) -> Option<Request<Self>> {
        let key = key_of(operation.key.as_ref()?);
        let write = match &*operation.function {
            "get" => return Some(Request::Read(key)),
            "put" => Write::Put(Datum::exactly(&operation.input)?),
            "append" => Write::Append(operation.input.as_str()?.to_owned()),
            "delete" => Write::Delete,
            "cas" => {
                let (old, new) = operation.input.as_pair()?;
                Write::Cas(Datum::exactly(old)?, Datum::exactly(new)?)
            }
            _ => return None,
        };
        Some(Request::Write((key, write)))
    }

    fn output(answer: &Datum) -> Value {
        answer.to_value()
    }

    fn encode_parts(&self, out: &mut Encoder) {
        let rows = self.0.clone();
        out.rows(rows.size(), move |start| Chunk::of(rows.range::<str, _>((start, Bound::Unbounded))));
    }

    fn decode_parts(&mut self, input: &mut Decoder) -> Result<(), Interruption> {
        input.rows(|key, value| self.0.insert_mut(key, value))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cas_swaps_only_what_is_there() {
        let mut store = Kv::default();
        let cas = |old, new| ("k".to_owned(), Write::Cas(old, new));
        assert_eq!(store.apply(&cas(Datum::Int(1), Datum::Int(2))), Datum::Bool(false));
        assert_eq!(store.apply(&cas(Datum::Nil, Datum::Int(2))), Datum::Bool(true));
        assert_eq!(store.query(&"k".to_owned()), Datum::Int(2));
        store.apply(&cas(Datum::Int(2), Datum::Nil));
        assert_eq!(store.rows().count(), 0);
    }

    #[test]
    fn a_value_that_the_store_does_not_have_is_refused() {
        let request =
            |function: &'static str, input| Kv::request(&ClientOperation::new(function, Value::str("k"), input));
        assert_eq!(request("put", Value::float(1.5)), None);
        assert_eq!(request("append", Value::Int(1)), None);
        assert_eq!(request("cas", Value::list([Value::Nil, Value::list([])])), None);
        assert!(request("cas", Value::list([Value::Nil, Value::Int(1)])).is_some());
    }
}
