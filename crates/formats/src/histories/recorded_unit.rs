//! The unit of time that causet's recorders state in their first line.

use causet_checkers::history::Value;

/// The field in which causet's recorders state that their times are nanoseconds.
pub(super) const UNIT_FIELD: &str = "time_unit";

/// Whether a field is that statement. Any other unit remains unread, because it would not be applied.
pub(super) fn states_nanoseconds(path: &str, value: &Value) -> bool {
    path == UNIT_FIELD && value.as_str() == Some("ns")
}
