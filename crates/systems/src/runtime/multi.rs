//! The commands that wait between `MULTI` and `EXEC`, within a budget for each connection and one for all.

use super::resp::Frame;
use causet_checkers::history::Value;
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

const MAX_TRANSACTION_BYTES: usize = 2 << 20;
pub(super) const MAX_QUEUED_BYTES: usize = 64 << 20;
/// What a command and each of its arguments count besides the arguments' bytes, so that empty ones are limited too.
const OVERHEAD_BYTES: usize = 16;

/// A connection between `MULTI` and `EXEC`.
pub(super) enum Multi {
    Open(Queue),
    /// A command was rejected, so `EXEC` performs nothing.
    Aborted,
    /// The system has no transactions. Clients send their commands without waiting for it, and these must have no effect.
    Refused,
}

/// A validated command.
pub(super) enum Queued {
    /// The words of a step.
    Step(Value),
    /// The reply does not depend on the state.
    Answered(Frame),
}

#[derive(Default)]
pub(super) struct Queue {
    pub(super) commands: Vec<Queued>,
    bytes: usize,
    permits: Vec<OwnedSemaphorePermit>,
}

impl Queue {
    /// Adds a command, or returns the error for its client. `budget` has a permit for each byte.
    pub(super) fn push(&mut self, command: Queued, arguments: &[&[u8]], budget: Arc<Semaphore>) -> Result<(), String> {
        let size = OVERHEAD_BYTES + arguments.iter().map(|word| OVERHEAD_BYTES + word.len()).sum::<usize>();
        self.bytes += size;
        if self.bytes > MAX_TRANSACTION_BYTES {
            return Err(format!("ERR a transaction has at most {MAX_TRANSACTION_BYTES} bytes"));
        }

        let permit = budget.try_acquire_many_owned(size as u32);
        self.permits.push(permit.map_err(|_| "ERR too many transactions are waiting for EXEC; try again")?);
        self.commands.push(command);
        Ok(())
    }
}
