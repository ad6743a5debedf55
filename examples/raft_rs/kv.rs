//! The replicated state machine: integer registers, with the requests and responses of the workload `lin-kv`.

use crate::lockstep::Caller;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;

const UNAVAILABLE: u32 = 11;
const NO_SUCH_KEY: u32 = 20;
const WRONG_VALUE: u32 = 22;

#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Operation {
    Read { key: i64 },
    Write { key: i64, value: i64 },
    Cas { key: i64, from: i64, to: i64 },
}

/// A client's request, as it travels through the library.
#[derive(Serialize, Deserialize)]
pub struct Command {
    pub caller: Caller,
    /// The node that received the request, and that responds to it.
    pub origin: u64,
    pub operation: Operation,
}

/// The maps are ordered, because a `HashMap` would serialize differently in each process.
#[derive(Default, Serialize, Deserialize)]
pub struct Registers {
    values: BTreeMap<i64, i64>,
    /// The `msg_id` of each client's latest applied command.
    latest_commands: BTreeMap<String, u64>,
}

impl Registers {
    /// Applies a committed command, and returns its response, unless it is a duplicate or its client has moved on.
    ///
    /// Clients never retry, but the network can duplicate a proposal that a follower forwards to the leader.
    pub fn apply(&mut self, command: &Command) -> Option<Value> {
        let Caller { client, msg_id } = &command.caller;
        if self.latest_commands.get(client).is_some_and(|latest| latest >= msg_id) {
            return None;
        }

        self.latest_commands.insert(client.clone(), *msg_id);
        Some(self.execute(command.operation))
    }

    pub fn execute(&mut self, operation: Operation) -> Value {
        match operation {
            Operation::Read { key } => match self.values.get(&key) {
                Some(value) => json!({"type": "read_ok", "value": value}),
                None => error(NO_SUCH_KEY),
            },
            Operation::Write { key, value } => {
                self.values.insert(key, value);
                json!({"type": "write_ok"})
            }
            Operation::Cas { key, from, to } => match self.values.get_mut(&key) {
                Some(value) if *value == from => {
                    *value = to;
                    json!({"type": "cas_ok"})
                }
                Some(_) => error(WRONG_VALUE),
                None => error(NO_SUCH_KEY),
            },
        }
    }
}

/// Promises that the operation will never take effect. If that is uncertain, don't respond, and let the client time out.
pub fn unavailable() -> Value {
    error(UNAVAILABLE)
}

fn error(code: u32) -> Value {
    json!({"type": "error", "code": code})
}
