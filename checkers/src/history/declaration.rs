//! What a recorder declares about an operation: its consistency level, what is promised for it, and whether it is a final read.
//!
//! A history keeps that among the [fields](History::fields) of the operation, under the names that `jsonl` has for them.

use super::{History, Value};

/// The consistency that one operation asked for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[doc(hidden)]
pub struct Declaration<'a> {
    /// The system's own name for the level. It is only a label.
    pub level: Option<&'a str>,
    /// The properties that the result must have, as [`Promised::parse`](crate::Promised::parse) reads them.
    pub promise: Option<&'a str>,
    /// Whether it is a read at the end of a run, after a pause in which replicas could converge.
    pub is_final: bool,
}

impl<'a> Declaration<'a> {
    pub const LEVEL: &'static str = "level";
    pub const PROMISE: &'static str = "promise";
    pub const FINAL: &'static str = "final";

    /// Reads it from the fields of a record. Names and values may be keywords of EDN.
    pub fn in_record(record: &'a [(Value, Value)]) -> Self {
        let word = |value: &'a Value| value.as_str().map(|text| text.strip_prefix(':').unwrap_or(text));

        let mut declaration = Self::default();
        for (name, value) in record {
            match word(name) {
                Some(Self::LEVEL) => declaration.level = word(value),
                Some(Self::PROMISE) => declaration.promise = word(value).filter(|text| !text.is_empty()),
                Some(Self::FINAL) => {
                    declaration.is_final = value.as_bool() == Some(true) || word(value) == Some("true");
                }
                _ => {}
            }
        }
        declaration
    }

    /// The fields that it sets, by name.
    pub fn pairs(self) -> impl Iterator<Item = (&'static str, Value)> + use<> {
        let level = self.level.map(|level| (Self::LEVEL, Value::str(level)));
        let promise = self.promise.map(|promise| (Self::PROMISE, Value::str(promise)));
        let is_final = self.is_final.then_some((Self::FINAL, Value::Bool(true)));
        [level, promise, is_final].into_iter().flatten()
    }

    /// The same for [`HistoryBuilder::set_fields`](super::HistoryBuilder::set_fields); nil if nothing is declared.
    pub fn to_fields(self) -> Value {
        if self == Self::default() {
            return Value::Nil;
        }
        Value::map(self.pairs().map(|(name, value)| (name.into(), value)))
    }
}

impl History {
    /// What is declared about an operation, failed or not.
    #[doc(hidden)]
    pub fn declaration(&self, index: usize) -> Declaration<'_> {
        match self.fields(index) {
            Value::Map(fields) => Declaration::in_record(fields),
            _ => Declaration::default(),
        }
    }

    /// Whether any operation declares what is promised for it.
    #[doc(hidden)]
    pub fn declares_promises(&self) -> bool {
        (0..self.fields.len()).any(|index| self.declaration(index).promise.is_some())
    }

    /// The same operations with other fields.
    #[doc(hidden)]
    #[must_use]
    pub fn with_fields(&self, fields_of: impl FnMut(usize) -> Value) -> Self {
        Self { fields: (0..self.all.len()).map(fields_of).collect(), ..self.clone() }
    }
}
