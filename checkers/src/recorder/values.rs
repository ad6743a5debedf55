//! Converts Rust values to those of a history.
//!
//! This is a trait of its own because more implementations of `From` would change the type that `5.into()` infers.

use crate::history::Value;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// A key, input or output. It is copied when it is recorded, and values that differ must stay different.
///
/// Integers of all sizes are exact. `()` and `None` are null. Slices, sets and pairs are lists; so are bytes.
pub trait ToValue {
    /// A copy as a value of a history.
    fn to_value(&self) -> Value;
}

macro_rules! integers {
    ($($type:ty)*) => {$(
        impl ToValue for $type {
            fn to_value(&self) -> Value {
                i64::try_from(*self).map_or_else(|_| Value::BigInt(self.to_string().into()), Value::Int)
            }
        }
    )*};
}

integers!(i8 i16 i32 i64 i128 isize u8 u16 u32 u64 u128 usize);

macro_rules! scalars {
    ($($type:ty => $convert:expr,)*) => {$(
        impl ToValue for $type {
            fn to_value(&self) -> Value {
                let convert: fn(&Self) -> Value = $convert;
                convert(self)
            }
        }
    )*};
}

scalars! {
    Value => Value::clone,
    () => |()| Value::Nil,
    bool => |value| Value::Bool(*value),
    f32 => |value| Value::float(f64::from(*value)),
    f64 => |value| Value::float(*value),
    str => Value::str,
    String => |text| Value::str(text),
}

macro_rules! pointers {
    ($($type:ty),*) => {$(
        impl<T: ToValue + ?Sized> ToValue for $type {
            fn to_value(&self) -> Value {
                T::to_value(self)
            }
        }
    )*};
}

pointers!(&T, Box<T>, Arc<T>);

macro_rules! lists {
    ($($type:ty),*) => {$(
        impl<T: ToValue> ToValue for $type {
            fn to_value(&self) -> Value {
                Value::list(self.iter().map(T::to_value))
            }
        }
    )*};
}

lists!([T], Vec<T>, VecDeque<T>, BTreeSet<T>);

impl<T: ToValue, const N: usize> ToValue for [T; N] {
    fn to_value(&self) -> Value {
        self.as_slice().to_value()
    }
}

impl<T: ToValue> ToValue for Option<T> {
    fn to_value(&self) -> Value {
        self.as_ref().map_or(Value::Nil, T::to_value)
    }
}

impl<A: ToValue, B: ToValue> ToValue for (A, B) {
    fn to_value(&self) -> Value {
        Value::list([self.0.to_value(), self.1.to_value()])
    }
}

impl<A: ToValue, B: ToValue, C: ToValue> ToValue for (A, B, C) {
    fn to_value(&self) -> Value {
        Value::list([self.0.to_value(), self.1.to_value(), self.2.to_value()])
    }
}

impl<K: ToValue, V: ToValue> ToValue for BTreeMap<K, V> {
    fn to_value(&self) -> Value {
        Value::map(self.iter().map(|(key, value)| (key.to_value(), value.to_value())))
    }
}
