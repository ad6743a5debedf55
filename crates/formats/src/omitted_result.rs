//! What a read may mean whose record has no field for its result. `histories/omitted.rs` finds such reads.

use causet_checkers::history::{History, Value};
use causet_checkers::vocabulary::operations::is_observation;
use causet_report::outcome::Skip;
use serde::{Deserialize, Serialize};

/// A read without a result, which is taken for null although it may mean something else.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OmittedResult {
    /// Where it is, and what to do.
    pub read: Skip,
    /// Whether it can only mean null or a zero.
    pub is_null_or_zero: bool,
}

impl OmittedResult {
    /// Whether it may mean something else than null, if a history [writes a zero](Self::writes_zero) or not, and its model has
    /// these options.
    pub fn is_ambiguous(&self, writes_zero: bool, options: &[(String, Value)]) -> bool {
        !self.is_null_or_zero || writes_zero || options.iter().any(|(name, value)| name == "initial" && is_zero(value))
    }

    /// Whether a change stores a value that a read may have omitted.
    pub fn writes_zero(history: &History) -> bool {
        let has_zero = |value: &Value| is_zero(value) || value.as_list().is_some_and(|parts| parts.iter().any(is_zero));
        let is_change = |index: &usize| !is_observation(history.function(*index));
        (0..history.len()).filter(is_change).any(|index| has_zero(&history.operations()[index].input))
    }
}

/// Whether `omitempty` omits a value that is not null.
pub(crate) fn is_zero(value: &Value) -> bool {
    match value {
        Value::Bool(is_true) => !is_true,
        Value::Int(number) => *number == 0,
        Value::Float(number) => number.get() == 0.0,
        // Protobuf's JSON, which omits zeros too, writes large integers as text.
        Value::Str(text) => matches!(&**text, "" | "0"),
        Value::List(items) => items.is_empty(),
        Value::Map(pairs) => pairs.is_empty(),
        Value::Nil | Value::BigInt(_) => false,
    }
}
