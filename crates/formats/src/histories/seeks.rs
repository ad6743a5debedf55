//! The field `:seek-to-beginning?` of Jepsen's kafka workload, with which a consumer reads its keys again from the start.

use causet_checkers::history::Value;

const SEEK: &str = "seek-to-beginning?";

/// Moves the field of an `assign` into its value, which becomes `[{"seek-to-beginning?": keys}]`. The model keeps a consumer's
/// position only for the keys that an `assign` lists directly.
pub(super) fn take_seek(record: &mut Vec<(Value, Value)>) {
    let is = |value: &Value, word: &str| value.as_str().is_some_and(|text| text.trim_start_matches(':') == word);
    let Some(at) = record.iter().position(|(name, _)| is(name, SEEK)) else { return };
    let Some(seeks) = record[at].1.as_bool() else { return };
    if !record.iter().any(|(name, value)| is(name, "f") && is(value, "assign")) {
        return;
    }

    record.remove(at);
    if seeks && let Some((_, keys)) = record.iter_mut().find(|(name, _)| is(name, "value")) {
        *keys = Value::list([Value::map([(Value::str(SEEK), keys.clone())])]);
    }
}
