//! Jepsen's values `[key value]`. The reader splits them only if all events have one, so a single exception makes all keys one
//! register of pairs.

use super::{Alternative, Reading, Source, holds_or_may_hold};
use causet_checkers::Doubt;
use causet_checkers::history::{History, Operation, Value};
use causet_report::outcome::Answer;

pub(super) struct KeyAndValue;

impl Reading for KeyAndValue {
    fn doubt(&self) -> Doubt {
        Doubt::KeysInPairs
    }

    fn alternative(&self, history: &History, _: &Source<'_>) -> Option<Alternative> {
        if !history.unstated().pairs || history.functions().find("txn").is_some() {
            return None;
        }

        let mut keyless = Vec::new();
        let mut split = history.with_each_operation(|index, operation| {
            if !split_pairs(history.function(index), operation) && index < history.len() {
                keyless.push(index as u32);
            }
        });
        if 2 * keyless.len() >= history.len() {
            return None;
        }

        // Nothing says which key they were about.
        split.forget_outcomes(keyless);
        Some(split.into())
    }

    fn hint(&self, _: Answer, other: Answer) -> String {
        let otherwise = holds_or_may_hold(other);
        format!("it is violated if pairs such as [1 5] are values, and {otherwise} if they are a key and a value")
    }
}

/// Moves the key out of the input and the output of an operation. Returns whether either has one.
fn split_pairs(function: &str, operation: &mut Operation) -> bool {
    let parts = |value: &Value| {
        let (key, value) = value.as_pair().filter(|(_, value)| function != "cas" || value.as_pair().is_some())?;
        Some([key.clone(), value.clone()])
    };

    let mut has_key = false;
    for part in [&mut operation.output, &mut operation.input] {
        if let Some([key, value]) = parts(part) {
            (operation.key, *part, has_key) = (key, value, true);
        }
    }
    has_key
}
