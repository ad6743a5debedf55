//! The condition of a predicate read, in the forms of Elle.

use crate::history::Value;
use std::fmt;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Predicate {
    True,
    Equals(Value),
    Remainder { modulus: i64, remainder: i64 },
}

impl Predicate {
    pub(super) fn parse(value: &Value) -> Option<Self> {
        let is = |name: &Value, word: &str| name.as_str().is_some_and(|name| name.trim_start_matches(':') == word);
        match value.as_list() {
            None if is(value, "true") || *value == Value::Bool(true) => Some(Self::True),
            Some([name, wanted]) if is(name, "=") => Some(Self::Equals(wanted.clone())),
            Some([name, Value::Int(modulus @ 1..), Value::Int(remainder)]) if is(name, "mod") => {
                Some(Self::Remainder { modulus: *modulus, remainder: *remainder })
            }
            _ => None,
        }
    }

    /// An absent row matches none.
    pub(super) fn matches(&self, value: &Value) -> bool {
        !value.is_nil()
            && match self {
                Self::True => true,
                Self::Equals(wanted) => value == wanted,
                Self::Remainder { modulus, remainder } => value.remainder(*modulus) == Some(*remainder),
            }
    }
}

impl fmt::Display for Predicate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::True => f.write_str("true"),
            Self::Equals(value) => write!(f, "value is {value}"),
            Self::Remainder { modulus, remainder } => write!(f, "value mod {modulus} is {remainder}"),
        }
    }
}
