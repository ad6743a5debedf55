//! The words that recorders of histories use for operations, fields and outcomes. Readers and models share them.
//!
//! A known word saves the user a line of configuration, and a missing one costs a question: a field that nothing reads
//! makes the verdict unknown. So a new convention belongs in `[history]`, not here. Names are in lower case, without separators.

#[rustfmt::skip]
pub mod fields;
#[rustfmt::skip]
pub mod operations;
pub mod outcomes;
pub mod ranges;
pub mod resemblance;

use crate::history::Value;

/// A list of words.
pub type Words = &'static [&'static str];

/// Whether a name is one of these, in any letter case and with any separators.
pub fn is_among(name: &str, known: &[&str]) -> bool {
    let letters = || name.bytes().filter(u8::is_ascii_alphanumeric).map(|letter| letter.to_ascii_lowercase());
    known.iter().any(|known| known.bytes().filter(|letter| *letter != b'-').eq(letters()))
}

/// The field of a map that has one of these names.
pub(crate) fn named<'v>(map: &'v Value, known: &[&str]) -> Option<&'v Value> {
    let Value::Map(pairs) = map else { return None };
    pairs.iter().find(|(name, _)| name.as_str().is_some_and(|name| is_among(name, known))).map(|(_, value)| value)
}

/// Whether a field in the input of a change states its condition, in a store with versions.
pub(crate) fn is_condition(name: &Value) -> bool {
    let lists = [fields::CONDITION, fields::VERSION, fields::IF_NONE_MATCH];
    name.as_str().is_some_and(|name| lists.iter().any(|known| is_among(name, known)))
}

/// Whether an input has such a field.
pub(crate) fn has_condition(input: &Value) -> bool {
    matches!(input, Value::Map(pairs) if pairs.iter().any(|(name, _)| is_condition(name)))
}

/// The fields of a map, one for each list of names. `None` if it has any other field, which would be ignored.
pub(crate) fn parts<'v, const N: usize>(map: &'v Value, known: [&[&str]; N]) -> Option<[Option<&'v Value>; N]> {
    let Value::Map(pairs) = map else { return None };
    let mut found = [None; N];
    for (name, value) in pairs.iter() {
        let at = known.iter().position(|names| name.as_str().is_some_and(|name| is_among(name, names)))?;
        if found[at].replace(value).is_some() {
            return None;
        }
    }
    Some(found)
}

/// Whether a value is what Go gives a field that was not set, unless that is a flag.
pub fn is_unset(value: &Value) -> bool {
    matches!(value, Value::Nil | Value::Int(0)) || value.as_str() == Some("")
}
