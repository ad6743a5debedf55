//! The value of one field, which borrows from its line or row where it can.

use causet_checkers::history::Value;
use std::borrow::Cow;

#[derive(Clone, Debug)]
pub(crate) enum Cell<'a> {
    Integer { number: i64, digits: &'a str },
    Text(&'a str),
    Other(Value),
}

/// Where the next cell comes from. A reader asks for the kind that it expects, which spares it the others.
pub(crate) trait CellSource<'a> {
    /// Takes a text, if that is at hand without further work.
    fn text(&mut self) -> Option<&'a str>;
    /// The same for an integer.
    fn integer(&mut self) -> Option<i64>;
    /// Takes any cell; `None` if it is malformed.
    fn cell(&mut self) -> Option<Cell<'a>>;
}

impl<'a> CellSource<'a> for &Cell<'a> {
    #[inline(always)]
    fn text(&mut self) -> Option<&'a str> {
        if let Cell::Text(text) = self { Some(text) } else { None }
    }

    #[inline(always)]
    fn integer(&mut self) -> Option<i64> {
        if let Cell::Integer { number, .. } = self { Some(*number) } else { None }
    }

    #[inline(always)]
    fn cell(&mut self) -> Option<Cell<'a>> {
        Some(Cell::clone(self))
    }
}

impl<'a> Cell<'a> {
    pub(crate) fn of(value: &'a Value) -> Self {
        value.as_str().map_or_else(|| Self::Other(value.clone()), Self::Text)
    }

    #[inline(always)]
    pub(crate) fn is_null(&self) -> bool {
        matches!(self, Self::Other(Value::Nil))
    }

    #[inline(always)]
    pub(crate) fn into_value(self) -> Value {
        match self {
            Self::Integer { number, .. } => Value::Int(number),
            Self::Text(text) => Value::str(text),
            Self::Other(value) => value,
        }
    }

    /// A text, or an integer as it is printed.
    #[inline(always)]
    pub(crate) fn into_word(self) -> Option<Cow<'a, str>> {
        match self {
            Self::Text(text) => Some(text.into()),
            Self::Integer { digits: "-0", .. } => Some("0".into()),
            Self::Integer { digits, .. } => Some(digits.into()),
            Self::Other(Value::Str(text)) => Some(text.to_string().into()),
            Self::Other(other) => Some(other.as_int()?.to_string().into()),
        }
    }

    #[inline(always)]
    pub(crate) fn is(&self, value: &Value) -> bool {
        match self {
            Self::Integer { number, .. } => *value == Value::Int(*number),
            // These words are too short to be worth a call.
            Self::Text(text) => {
                matches!(value, Value::Str(own) if own.len() == text.len() && own.bytes().eq(text.bytes()))
            }
            Self::Other(own) => own == value,
        }
    }
}
