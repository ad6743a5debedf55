//! Shared by formats whose transactions have sessions but no times: AWDIT, Plume and dbcop.
//!
//! All transactions are at the same moment, so that only those of one session are ordered, as in the input.

use super::events::without_results;
use crate::Reading;
use crate::stream::at::At;
use causet_checkers::history::{Complete, Completion, Value};

/// A transaction of reads and writes.
#[derive(Clone, Debug)]
pub(super) struct Txn {
    pub(super) at: At,
    pub(super) session: String,
    pub(super) steps: Vec<Value>,
    pub(super) aborted: bool,
}

/// The step `["r", key, value]` or `["w", key, value]` from text; `None` if the name is another one.
pub(super) fn step(name: &str, key: &str, value: &str) -> Option<Value> {
    let number = |text: &str| text.trim().parse::<i64>().ok().map(Value::Int);
    matches!(name, "r" | "w").then(|| Some(Value::list([name.into(), number(key)?, number(value)?])))?
}

/// Adds transactions to the history. Keys start with 0, unless a transaction writes 0 itself.
pub(super) fn add_from_zero(txns: Vec<Txn>, into: &mut Reading) {
    let writes_zero =
        |step: &Value| matches!(step.as_list(), Some([name, _, Value::Int(0)]) if name.as_str() == Some("w"));
    if !txns.iter().flat_map(|txn| &txn.steps).any(writes_zero) {
        into.history.set_initial(Value::Int(0));
    }
    txns.into_iter().for_each(|txn| add(txn, into));
}

pub(super) fn add(txn: Txn, into: &mut Reading) {
    let input = without_results(&txn.steps);
    let completion = if txn.aborted { Completion::Fail } else { Completion::Ok(Value::list(txn.steps)) };
    into.history.set_position(txn.at.position());
    let (process, key) = (&*txn.session, Value::Nil);
    let complete = Complete { process, function: "txn", key, input, call: 0, ret: Some(0), completion };
    if let Err(bad) = into.history.operation(complete) {
        into.skipped.push(txn.at, bad.to_string());
    }
}
