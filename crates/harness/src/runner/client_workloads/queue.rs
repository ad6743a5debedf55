//! A queue of distinct values, which each client empties in the end.

use crate::runner::{CallError, OperationSource};
use causet_checkers::history::Value;
use causet_systems::node::{ClientOperation, Random};

/// More than half, so that a fault finds values in the queue.
const ENQUEUE_SHARE: f64 = 0.55;
/// Beyond this length the shares are reversed, so that the queue of a long run can be emptied in the time to settle.
const MAX_BACKLOG: u64 = 300;

#[derive(Default)]
pub(super) struct Queue {
    last_value: i64,
    /// About how many values the queue has.
    backlog: u64,
}

fn dequeue() -> ClientOperation {
    ClientOperation::new("dequeue", None, Value::Nil)
}

impl OperationSource for Queue {
    fn next(&mut self, _client: usize, random: &mut Random) -> ClientOperation {
        if !random.chance(if self.backlog < MAX_BACKLOG { ENQUEUE_SHARE } else { 1.0 - ENQUEUE_SHARE }) {
            return dequeue();
        }
        self.last_value += 1;
        ClientOperation::new("enqueue", None, Value::Int(self.last_value))
    }

    fn response(
        &mut self,
        _client: usize,
        operation: &ClientOperation,
        result: Result<Value, CallError>,
    ) -> Result<Value, CallError> {
        self.backlog = match (&*operation.function, &result) {
            ("enqueue", Ok(_) | Err(CallError::Unknown(_))) => self.backlog + 1,
            (_, Ok(Value::Nil)) => 0,
            (_, Ok(_)) => self.backlog.saturating_sub(1),
            _ => self.backlog,
        };
        result
    }

    fn final_reads(&self) -> Vec<ClientOperation> {
        vec![dequeue()]
    }

    /// A broker needs time to offer again what a dead consumer had taken.
    fn converges(&self) -> bool {
        true
    }

    /// A dequeue that finds nothing does not show that its server takes writes.
    fn is_read(&self, operation: &ClientOperation) -> bool {
        operation.function == "dequeue"
    }

    fn has_more_to_read(&self, _client: usize, output: &Value) -> bool {
        !output.is_nil()
    }
}
