//! What causet's recorders state in their first line, and the faults that they mark.

use crate::text::names::field;
use causet_checkers::history::{MarkedFault, Value};

/// The field in which they state that their times are nanoseconds.
pub(super) const UNIT_FIELD: &str = "time_unit";
/// The field in which they name themselves. The input of a write is then its value, and lines of the nemesis are faults.
pub(super) const RECORDER_FIELD: &str = "recorder";
/// The fields that only describe a call. Its `status` alone is the outcome.
pub(super) const LABELS: [&str; 2] = ["server", "error"];

/// Whether a field is that statement. Any other unit remains unread, because it would not be applied.
pub(super) fn states_nanoseconds(path: &str, value: &Value) -> bool {
    path == UNIT_FIELD && value.as_str() == Some("ns")
}

/// Whether a field is one of their statements about the whole file.
pub(super) fn is_statement(path: &str, value: &Value) -> bool {
    states_nanoseconds(path, value) || path == RECORDER_FIELD && value.as_str() == Some("causet")
}

/// Whether one of them has written the file that begins with these records.
pub(super) fn has_written(sample: &[Value]) -> bool {
    let name = sample.first().and_then(|record| field(record, RECORDER_FIELD));
    name.is_some_and(|name| is_statement(RECORDER_FIELD, name))
}

/// The fault in a line of the nemesis.
pub(super) fn fault(record: &Value) -> Result<MarkedFault, String> {
    let name = field(record, "f").and_then(Value::as_str).ok_or("a fault needs its name as `f`")?;
    let start = field(record, "call").and_then(Value::as_int).ok_or("a fault needs its start as `call`")?;
    let end = match field(record, "return") {
        None | Some(Value::Nil) => None,
        Some(Value::Int(end)) if *end >= start => Some(*end),
        Some(_) => return Err("the `return` of a fault must be an integer after its `call`".to_owned()),
    };
    Ok(MarkedFault { name: name.to_owned(), start, end })
}
