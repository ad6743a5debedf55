//! An operation as a client has recorded it.

use super::cluster::ServedBy;
use super::workloads::only_reads;
use causet_checkers::history::Value;
use causet_systems::node::{ClientOperation, Declared, Performed, Response};
use std::collections::BTreeMap;

/// An operation, and why it has no output.
pub(super) struct Recorded {
    pub performed: Performed,
    pub error: Option<String>,
    pub served_by: ServedBy,
    pub is_read: bool,
    pub declared: Declared,
}

impl Recorded {
    #[cfg(test)]
    pub(super) fn plain(performed: Performed) -> Self {
        let is_read = only_reads(&performed.operation);
        Self { is_read, performed, error: None, served_by: ServedBy::Addressee, declared: Declared::default() }
    }

    /// The server that has handled it, if that is known.
    pub(super) fn server(&self) -> Option<usize> {
        self.served_by.server(self.performed.attempts.last()?)
    }

    pub(super) fn has_written(&self) -> bool {
        self.error.is_none() && self.may_have_written()
    }

    /// Whether it changed something, or may have. A compare-and-set that returned false has not.
    pub(super) fn may_have_written(&self) -> bool {
        !self.is_read && !matches!(self.performed.outcome, Response::Fail | Response::Ok(Value::Bool(false)))
    }

    /// Whether it is a proposal that was answered with another value. A server that knows the decision stores nothing for it.
    pub(super) fn is_lost_proposal(&self) -> bool {
        let Performed { operation, outcome, .. } = &self.performed;
        operation.function == "propose" && matches!(outcome, Response::Ok(decided) if *decided != operation.input)
    }
}

/// Why these operations prove nothing, if one kind of them never succeeded, or none wrote.
pub(super) fn futile(operations: &[Recorded]) -> Option<String> {
    let mut successes: BTreeMap<String, (u64, bool)> = BTreeMap::new();
    for Recorded { performed, error, .. } in operations {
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
