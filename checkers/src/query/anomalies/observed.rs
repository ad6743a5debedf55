//! Candidates for any model: the results and values that the history itself shows.
//!
//! ```text
//! acquire → 4  ├──┤
//! acquire → 3       ├──┤
//! acquire → 5            ├──┤
//! acquire → 6                 ├──┤
//! ```
//!
//! The second `acquire` is tried with 4, 5 and 6, and the model accepts the last two. It would accept 7 too, so in general these
//! candidates are only examples.

use super::{Candidates, MAX_COMBINATIONS, Violated};
use crate::history::Value;
use crate::models::Access;
use crate::vocabulary::fields::{CONTENT, VERSION};
use crate::vocabulary::operations::is_observation;
use crate::vocabulary::outcomes::is_acknowledgment;
use crate::vocabulary::{is_among, named};
use std::collections::BTreeSet;
use std::mem::discriminant;

/// Each candidate costs a search, and a few examples are enough.
const MAX_EXAMPLES: usize = 32;

/// The results of the operations with the same function, and for a read the written values; `None` unless there are several.
pub(super) fn examples(object: &Violated<'_>, failed: u32) -> Option<Candidates> {
    let recorded = object.history.operation(failed);
    // A custom model need not say which of its operations only read.
    let is_read = object.only_reads(failed) || is_observation(object.history.function(failed as usize));
    let is_flag = |value: &Value| value.as_bool().is_some() || is_acknowledgment(value);

    let shown = nearest_first(object, failed, object.indices.iter().copied()).into_iter().flat_map(|index| {
        let other = object.history.operation(index);
        let result = (other.function == recorded.function && object.is_ok(index)).then(|| other.output.clone());

        if !is_read {
            // It returns a token or a version, which a written value would match only by chance.
            return result.into_iter().chain(Vec::new());
        }

        // A custom model may rely on the type of a result, so a written value must have the type of the recorded one.
        let mut values = written(object, index);
        values.retain(|value| discriminant(value) == discriminant(&recorded.output));
        if matches!(recorded.output, Value::List(_) | Value::Map(_)) {
            values = Vec::from_iter(versioned_result(object, &recorded.output, index));
        }
        result.into_iter().chain(values)
    });
    let values = distinct(shown.filter(|value| *value != recorded.output), MAX_EXAMPLES);

    // A flag has only one alternative, however it is spelled.
    let is_only_flags = is_flag(&recorded.output) && values.iter().all(is_flag);
    (values.len() > 1 && !is_only_flags).then_some(Candidates { values, is_exhaustive: false })
}

/// All results of a read that returns either the initial value or a written one.
pub(super) fn written_values(object: &Violated<'_>, read: u32) -> Candidates {
    let changes = nearest_first(object, read, object.not_after(read));
    let written = changes.into_iter().flat_map(|index| written(object, index));
    let starts = [Value::Nil, object.model.blank()].into_iter().chain(object.options.get("initial").cloned());
    let values = distinct(starts.chain(written), MAX_COMBINATIONS + 1);
    Candidates { values, is_exhaustive: true }
}

/// Operations by their distance in time from the failed one, so that a limit cuts off the least likely candidates.
fn nearest_first(object: &Violated<'_>, failed: u32, operations: impl Iterator<Item = u32>) -> Vec<u32> {
    let call = |index: u32| object.history.operation(index).call;
    let mut operations = Vec::from_iter(operations);
    operations.sort_by_key(|&index| call(index).abs_diff(call(failed)));
    operations
}

pub(super) fn distinct(values: impl Iterator<Item = Value>, limit: usize) -> Vec<Value> {
    let mut seen = BTreeSet::new();
    values.filter(|value| seen.insert(value.clone())).take(limit).collect()
}

/// The values that an operation wrote. If the model does not report them, its input and each part of the input may be one.
fn written(object: &Violated<'_>, index: u32) -> Vec<Value> {
    if object.only_reads(index) {
        return Vec::new();
    }
    if let Ok(Some(accesses)) = object.model.footprint(object.history, index) {
        return accesses.into_iter().filter_map(Access::into_written).collect();
    }

    let input = &object.history.operation(index).input;
    let mut values = match input {
        Value::Nil => return Vec::new(),
        Value::List(items) => items.to_vec(),
        Value::Map(fields) => fields.iter().map(|(_, value)| value.clone()).collect(),
        _ => Vec::new(),
    };
    values.push(input.clone());
    values
}

/// A recorded `{value, version}` with the value that a write stored and the version that it returned.
fn versioned_result(object: &Violated<'_>, recorded: &Value, write: u32) -> Option<Value> {
    let Value::Map(fields) = recorded else { return None };
    named(recorded, VERSION).and(named(recorded, CONTENT))?;

    let accesses = object.model.footprint(object.history, write).ok()??;
    let value = accesses.into_iter().find_map(Access::into_written).filter(|value| !value.is_nil())?;
    let output = &object.history.operation(write).output;
    let version = named(output, VERSION).unwrap_or(output);
    if !matches!(version, Value::Int(_) | Value::Str(_)) || is_acknowledgment(version) {
        return None;
    }

    let fields = fields.iter().map(|(name, own)| match name.as_str() {
        Some(text) if is_among(text, CONTENT) => (name.clone(), value.clone()),
        Some(text) if is_among(text, VERSION) => (name.clone(), version.clone()),
        _ => (name.clone(), own.clone()),
    });
    Some(Value::map(fields))
}
