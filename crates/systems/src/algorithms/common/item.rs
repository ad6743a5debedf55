//! Any value of a client, in messages and records that had only integers in 0.1.5.
//!
//! An integer keeps the bytes and the `Debug` text of an `i64`: stored logs contain the bytes, and stored scripts quote the
//! text. Postcard encodes a number alike as `i64` and as `i128`, so a number beyond `i64` can announce something else.

use crate::node::codec;
use causet_checkers::history::{Float, Value};
use serde::de::{Error, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::sync::Arc;

/// Announces the tokens of a value.
const TOKENS: i128 = i64::MAX as i128 + 1;

/// A value; cheap to clone.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Item {
    Int(i64),
    /// In postfix order, so that decoding needs no recursion.
    Other(Arc<[Token]>),
}

/// A scalar, or a collection of the values before it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Token {
    Nil,
    Bool(bool),
    Int(i64),
    Float { bits: u64 },
    BigInt(String),
    Text(String),
    List { length: usize },
    Map { pairs: usize },
}

impl Item {
    /// No item begins with this number, so a type that wraps items can use it to announce a variant.
    pub(crate) const UNUSED_HEAD: i128 = TOKENS + 1;

    pub(crate) fn of(value: &Value) -> Self {
        if let Value::Int(number) = value {
            return Self::Int(*number);
        }
        let mut tokens = Vec::new();
        flatten(value, &mut tokens);
        Self::Other(tokens.into())
    }

    pub(crate) fn to_value(&self) -> Value {
        match self {
            Self::Int(number) => Value::Int(*number),
            Self::Other(tokens) => assemble(tokens),
        }
    }

    /// The approximate size in bytes, for limits.
    pub(crate) fn size(&self) -> usize {
        match self {
            Self::Int(_) => size_of::<i64>(),
            Self::Other(_) => codec::size(self),
        }
    }

    /// The integer itself, or a hash: notes contain only numbers.
    pub(crate) fn fingerprint(&self) -> u64 {
        match self {
            Self::Int(number) => *number as u64,
            Self::Other(_) => causet_report::statistics::fnv1a(codec::encode(self).into_iter()),
        }
    }

    /// Decodes the rest of an item that begins with this number.
    pub(crate) fn after_head<'de, A: SeqAccess<'de>>(head: Option<i128>, mut rest: A) -> Result<Self, A::Error> {
        let item = match head {
            Some(TOKENS) => rest.next_element::<Vec<Token>>()?.map(|tokens| Self::Other(tokens.into())),
            Some(number) => number.try_into().ok().map(Self::Int),
            None => None,
        };
        item.ok_or_else(|| A::Error::custom("malformed value"))
    }
}

fn flatten(value: &Value, tokens: &mut Vec<Token>) {
    let token = match value {
        Value::Nil => Token::Nil,
        Value::Bool(truth) => Token::Bool(*truth),
        Value::Int(number) => Token::Int(*number),
        Value::Float(number) => Token::Float { bits: number.get().to_bits() },
        Value::BigInt(digits) => Token::BigInt(digits.to_string()),
        Value::Str(text) => Token::Text(text.to_string()),
        Value::List(elements) => {
            elements.iter().for_each(|element| flatten(element, tokens));
            Token::List { length: elements.len() }
        }
        Value::Map(pairs) => {
            for (key, value) in pairs.iter() {
                flatten(key, tokens);
                flatten(value, tokens);
            }
            Token::Map { pairs: pairs.len() }
        }
    };
    tokens.push(token);
}

fn assemble(tokens: &[Token]) -> Value {
    let mut stack: Vec<Value> = Vec::new();
    for token in tokens {
        let value = match token {
            Token::Nil => Value::Nil,
            Token::Bool(truth) => Value::Bool(*truth),
            Token::Int(number) => Value::Int(*number),
            Token::Float { bits } => Value::Float(Float::new(f64::from_bits(*bits))),
            Token::BigInt(digits) => Value::BigInt(digits.as_str().into()),
            Token::Text(text) => Value::str(text),
            Token::List { length } => Value::list(stack.drain(stack.len().saturating_sub(*length)..)),
            Token::Map { pairs } => {
                let mut parts = stack.drain(stack.len().saturating_sub(pairs.saturating_mul(2))..);
                Value::map(std::iter::from_fn(|| parts.next().zip(parts.next())))
            }
        };
        stack.push(value);
    }
    stack.pop().unwrap_or_default()
}

impl fmt::Display for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.to_value())
    }
}

impl fmt::Debug for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

impl Serialize for Item {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Int(number) => number.serialize(serializer),
            Self::Other(tokens) => (TOKENS, &**tokens).serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Item {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_tuple(2, ItemVisitor)
    }
}

struct ItemVisitor;

impl<'de> Visitor<'de> for ItemVisitor {
    type Value = Item;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an integer, or a marker and tokens")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut parts: A) -> Result<Item, A::Error> {
        Item::after_head(parts.next_element()?, parts)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_integer_keeps_its_bytes_and_its_text() {
        for number in (0..64).flat_map(|shift| [i64::MAX >> shift, i64::MIN >> shift]) {
            let (item, bytes) = (Item::Int(number), codec::encode(&number));
            assert_eq!(codec::encode(&item), bytes);
            assert_eq!(format!("{item:?}"), format!("{number:?}"));
            assert_eq!(codec::decode(&bytes), Ok((item, bytes.len())));
        }
    }
}
