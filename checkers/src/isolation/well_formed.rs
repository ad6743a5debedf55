//! Checks that a history consists of transactions that the isolation levels are defined for.

use crate::history::{Action, History, Status, Steps, parts, steps};
use crate::models::Unsupported;

/// Fails if an operation is not a transaction of reads, writes and appends.
pub(super) fn check(history: &History, all: &Steps) -> Result<(), Unsupported> {
    let count = history.len() + history.failed();
    if let Some(other) = (0..count).find(|&index| all.of(index).is_none()) {
        let operation = history.operation(other as u32);
        let is_txn = history.function(other) == "txn";
        let steps = steps(operation).filter(|_| is_txn);
        return Err(Unsupported(match steps.and_then(|steps| steps.iter().find(|step| parts(step).is_none())) {
            Some(step) => {
                let wanted = r#"["r", key, value], ["w", key, value] or ["append", key, value]"#;
                format!("expected {wanted}, found {step}")
            }
            None if is_txn && operation.status == Status::Ok && operation.output.is_nil() => {
                let (input, process) = (&operation.input, history.process(other));
                format!("process {process} committed {input}, but the results of its reads were not recorded")
            }
            None => {
                let function = history.function(other);
                format!("expected `txn` with a list of reads, writes and appends, found `{function}`")
            }
        }));
    }
    match all.keys.iter().find(|key| key.has(Action::Write) && key.has(Action::Append)) {
        Some(key) => Err(Unsupported(format!("key {} is both appended to and overwritten", key.name))),
        None => Ok(()),
    }
}
