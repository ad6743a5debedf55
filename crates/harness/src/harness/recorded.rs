//! An operation as a client has recorded it.

use super::workloads::only_reads;
use crate::node::{ClientOperation, Performed, Response};
use causet_checkers::history::Value;
use std::collections::BTreeMap;

/// An operation, and why it has no output.
pub(super) struct Recorded {
    pub performed: Performed,
    pub error: Option<String>,
}

impl Recorded {
    /// Whether it changed something, or may have. A compare-and-set that returned false has not.
    pub(super) fn may_have_written(&self) -> bool {
        !only_reads(&self.performed.operation)
            && !matches!(self.performed.outcome, Response::Fail | Response::Ok(Value::Bool(false)))
    }
}

/// Why these operations prove nothing, if one kind of them never succeeded, or none wrote.
pub(super) fn futile(operations: &[Recorded]) -> Option<String> {
    let mut successes: BTreeMap<String, (u64, bool)> = BTreeMap::new();
    for Recorded { performed, error } in operations {
        let (calls, has_succeeded) = successes.entry(kind_of(&performed.operation)).or_default();
        *calls += 1;
        *has_succeeded |= error.is_none();
    }
    let unsuccessful = successes.iter().find(|(_, (_, has_succeeded))| !has_succeeded);
    let is_unwritten = !operations.iter().any(Recorded::may_have_written);
    (unsuccessful.map(|(kind, (calls, _))| format!("none of {calls} {kind} succeeded")))
        .or_else(|| is_unwritten.then(|| "no operation wrote anything".to_owned()))
}

/// Operations of which at least one must succeed. A database that only lets transactions read proves nothing.
pub(super) fn kind_of(operation: &ClientOperation) -> String {
    let writes = operation.function == "txn" && !only_reads(operation);
    format!("`{}`{}", operation.function, if writes { " that write" } else { "" })
}
