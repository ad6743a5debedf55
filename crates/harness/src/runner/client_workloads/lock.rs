//! Locks: a client tries one, holds it for a while, and releases it. No two clients may hold the same lock at a time.
//!
//! The release follows from the acquisition, and is never drawn or replayed. So no schedule, however it was shrunk, makes a
//! client release a lock that it does not hold, or hold one beyond its lease.

use crate::runner::CallError;
use crate::runner::workloads::{FollowUp, OperationSource};
use causet_checkers::history::Value;
use causet_systems::node::{ClientOperation, Random};
use std::time::Duration;

/// By the remainder of the key. Short holds make races likely, and a long one lets a fault begin and end.
const HOLDS: [Duration; 3] = [Duration::from_millis(100), Duration::from_secs(2), Duration::ZERO];
/// A lock without a known holder is replaced after this many refusals: a client that timed out may have left it locked.
const MAX_REFUSALS: u32 = 20;

#[derive(Default)]
struct Lock {
    key: i64,
    is_held: bool,
    refusals: u32,
}

pub(super) struct Locks(Vec<Lock>);

impl Locks {
    pub(super) fn new(keys: u64) -> Self {
        Self((0..keys as i64).map(|key| Lock { key, ..Lock::default() }).collect())
    }

    fn note(&mut self, operation: &ClientOperation, has_succeeded: bool) {
        let stride = (self.0.len() * HOLDS.len()) as i64;
        let Some(lock) = self.0.iter_mut().find(|lock| operation.key == Some(Value::Int(lock.key))) else { return };

        if operation.function == "release" {
            lock.is_held = false;
        } else if has_succeeded {
            lock.is_held = true;
            lock.refusals = 0;
        } else if !lock.is_held {
            lock.refusals += 1;
        }
        if lock.refusals >= MAX_REFUSALS {
            *lock = Lock { key: lock.key + stride, ..Lock::default() };
        }
    }
}

impl OperationSource for Locks {
    fn next(&mut self, _client: usize, random: &mut Random) -> ClientOperation {
        let lock = &self.0[random.below(self.0.len() as u64) as usize];
        ClientOperation::new("acquire", Value::Int(lock.key), Value::Nil)
    }

    fn response(
        &mut self,
        _client: usize,
        operation: &ClientOperation,
        result: Result<Value, CallError>,
    ) -> Result<Value, CallError> {
        let result = match (&*operation.function, result) {
            ("acquire", Ok(Value::Bool(true))) => Ok(Value::Nil),
            ("acquire", Ok(Value::Bool(false))) => Err(CallError::Failed("the lock is taken".to_owned())),
            ("acquire", Ok(other)) => Err(CallError::Fatal(format!("`acquire` must return a boolean, not {other}"))),
            // The client has left its critical section all the same, so the lock may expire from now on.
            ("release", Err(CallError::Failed(error))) => Err(CallError::Unknown(error)),
            (_, result) => result.map(|_| Value::Nil),
        };
        self.note(operation, result.is_ok());
        result
    }

    fn follow_up(&self, operation: &ClientOperation) -> Option<FollowUp> {
        let key = operation.key.as_ref().and_then(Value::as_int).unwrap_or_default();
        (operation.function == "acquire").then(|| FollowUp {
            after: HOLDS[key.rem_euclid(HOLDS.len() as i64) as usize],
            operation: ClientOperation::new("release", operation.key.clone(), Value::Nil),
        })
    }

    fn is_follow_up(&self, operation: &ClientOperation) -> bool {
        operation.function == "release"
    }
}
