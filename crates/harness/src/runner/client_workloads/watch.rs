//! A log that all clients append to and watch. Each watch goes on from the last offset that its client has received.
//!
//! The history has the `send` and `poll` of the model `kafka`, which allows gaps between offsets and a watcher that lags.

use crate::runner::{CallError, OperationSource};
use causet_checkers::history::Value;
use causet_systems::node::{ClientOperation, Random};
use std::collections::BTreeMap;

const KEY: &str = "log";

#[derive(Default)]
pub(super) struct WatchedLog {
    last_value: i64,
    /// The highest offset that was acknowledged.
    end: Option<i64>,
    /// By client: the last offset that it has received.
    positions: BTreeMap<usize, i64>,
}

fn send_steps(message: Value) -> Value {
    Value::list([Value::list([Value::str("send"), Value::str(KEY), message])])
}

fn poll() -> ClientOperation {
    ClientOperation::new("poll", None, Value::list([Value::list([Value::str("poll")])]))
}

/// The value of a `send`; `None` for a `poll`.
fn sent_value(operation: &ClientOperation) -> Option<Value> {
    operation.input.as_list()?.first()?.as_list()?.get(2).cloned()
}

/// `None` if this is no list of offsets with their values.
fn offsets(entries: &Value) -> Option<Vec<i64>> {
    entries.as_list()?.iter().map(|entry| entry.as_pair()?.0.as_int()).collect()
}

impl OperationSource for WatchedLog {
    fn next(&mut self, _client: usize, random: &mut Random) -> ClientOperation {
        if random.chance(0.5) {
            return poll();
        }
        self.last_value += 1;
        ClientOperation::new("send", None, send_steps(Value::Int(self.last_value)))
    }

    fn read_after(&self, _write: &ClientOperation) -> Option<ClientOperation> {
        Some(poll())
    }

    fn final_reads(&self) -> Vec<ClientOperation> {
        vec![poll()]
    }

    fn converges(&self) -> bool {
        true
    }

    fn request(&self, client: usize, operation: &ClientOperation) -> Option<ClientOperation> {
        let position = self.positions.get(&client).copied().map_or(Value::Nil, Value::Int);
        Some(match sent_value(operation) {
            Some(value) => ClientOperation::new("append", None, value),
            None => ClientOperation::new("watch", None, position),
        })
    }

    fn response(
        &mut self,
        client: usize,
        operation: &ClientOperation,
        result: Result<Value, CallError>,
    ) -> Result<Value, CallError> {
        let output = result?;
        if let Some(value) = sent_value(operation) {
            let Some(offset) = output.as_int() else {
                return Err(CallError::Fatal(format!("`append` must return an integer offset, not {output}")));
            };
            self.end = self.end.max(Some(offset));
            return Ok(send_steps(Value::list([output, value])));
        }

        let Some(offsets) = offsets(&output) else {
            return Err(CallError::Fatal(format!("`watch` must return a list of [offset, value], not {output}")));
        };
        self.positions.extend(offsets.last().map(|last| (client, *last)));
        Ok(Value::list([Value::list([Value::str("poll"), Value::map([(Value::str(KEY), output)])])]))
    }

    fn has_more_to_read(&self, client: usize, _output: &Value) -> bool {
        self.positions.get(&client).copied() < self.end
    }
}
