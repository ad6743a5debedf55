//! The node's side of the lockstep protocol. Nothing here is specific to Raft.
//!
//! A node works in steps: it reads one message, writes any number of messages, and says `done`. Its timers, its disk and
//! its random seed come from Causet, so the same inputs must always produce the same output.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::io::{self, Write};

/// Causet's address, for timers, writes and invariants.
const HOST: &str = "host";

/// The message that begins a step.
pub enum Input {
    /// The node starts, or restarts after a crash.
    Init(Init),
    Event(Event),
}

#[derive(Deserialize)]
pub struct Init {
    msg_id: u64,
    pub node_id: String,
    pub node_ids: Vec<String>,
    /// The only source of randomness that the node may use.
    pub seed: u64,
    /// What earlier incarnations wrote, as far as it survived.
    pub records: Vec<Value>,
}

pub enum Event {
    Timer {
        name: String,
        key: u64,
    },
    /// This write and all earlier ones are durable.
    Durable(WriteId),
    Request {
        caller: Caller,
        body: Value,
    },
    /// A message from another node. It may be late, or a duplicate.
    Peer {
        body: Value,
    },
}

/// Identifies a request, and is the address for its response.
#[derive(Serialize, Deserialize)]
pub struct Caller {
    pub client: String,
    pub msg_id: u64,
}

/// Writes are numbered from 1 in each incarnation. The default precedes them all.
#[derive(Clone, Copy, Default, PartialEq, PartialOrd, Serialize, Deserialize)]
pub struct WriteId(u64);

#[derive(Serialize, Deserialize)]
struct Envelope {
    src: String,
    dest: String,
    body: Value,
}

impl Input {
    pub fn parse(line: &str) -> serde_json::Result<Self> {
        let Envelope { src, body, .. } = serde_json::from_str(line)?;

        let event = match body["type"].as_str() {
            Some("init") => return Ok(Self::Init(Init::deserialize(body)?)),
            Some("timer") => {
                Event::Timer { name: String::deserialize(&body["name"])?, key: u64::deserialize(&body["key"])? }
            }
            Some("persist_ok") => Event::Durable(WriteId::deserialize(&body["in_reply_to"])?),
            _ if src.starts_with('c') => {
                let caller = Caller { client: src, msg_id: u64::deserialize(&body["msg_id"])? };
                Event::Request { caller, body }
            }
            _ => Event::Peer { body },
        };
        Ok(Self::Event(event))
    }
}

/// Everything that one incarnation of a node can do to the outside world.
pub struct Host {
    node_id: String,
    last_write: WriteId,
    /// The messages of the current step.
    outbox: Vec<Envelope>,
}

impl Host {
    pub fn start(init: &Init) -> Self {
        let mut host = Self { node_id: init.node_id.clone(), last_write: WriteId::default(), outbox: Vec::new() };

        // `reusable` promises that the next `init` resets all state, which saves starting a process for each crash.
        host.send("c0", json!({"type": "init_ok", "in_reply_to": init.msg_id, "reusable": true}));
        host
    }

    pub fn send(&mut self, dest: &str, body: Value) {
        self.outbox.push(Envelope { src: self.node_id.clone(), dest: dest.to_owned(), body });
    }

    pub fn reply(&mut self, caller: &Caller, mut body: Value) {
        body["in_reply_to"] = caller.msg_id.into();
        self.send(&caller.client, body);
    }

    /// Replaces any timer with the same name and key.
    pub fn set_timer(&mut self, name: &str, key: u64, after_ms: u64) {
        self.send(HOST, json!({"type": "set_timer", "name": name, "key": key, "after": after_ms}));
    }

    /// Appends records to the disk atomically. A crash may lose them until [`Event::Durable`] arrives.
    pub fn append(&mut self, records: &[impl Serialize]) -> WriteId {
        self.persist(records, false)
    }

    /// Replaces all records on the disk atomically.
    pub fn replace(&mut self, records: &[impl Serialize]) -> WriteId {
        self.persist(records, true)
    }

    fn persist(&mut self, records: &[impl Serialize], replace: bool) -> WriteId {
        self.last_write.0 += 1;
        self.send(HOST, json!({"type": "persist", "msg_id": self.last_write, "records": records, "replace": replace}));
        self.last_write
    }

    /// All reports with this name and key must have the same value, across nodes and restarts.
    pub fn agree(&mut self, name: &str, key: impl Serialize, value: impl Serialize) {
        self.send(HOST, json!({"type": "agree", "name": name, "key": key, "value": value}));
    }

    /// This node must never recover less than this value. Lists are compared from the left.
    pub fn promise(&mut self, name: &str, value: &[u64]) {
        self.send(HOST, json!({"type": "promise", "name": name, "value": value}));
    }

    /// The value must be at least the greatest that this node has promised under this name.
    pub fn recovered(&mut self, name: &str, value: &[u64]) {
        self.send(HOST, json!({"type": "recovered", "name": name, "value": value}));
    }

    /// Once the faults end, every running node must reach the greatest value that any node had reported by then.
    pub fn progress(&mut self, name: &str, value: u64) {
        self.send(HOST, json!({"type": "progress", "name": name, "value": value}));
    }

    /// A search warns if this holds in none of its seeds.
    pub fn sometimes(&mut self, name: &str, holds: bool) {
        self.send(HOST, json!({"type": "sometimes", "name": name, "holds": holds}));
    }

    /// Ends the step. Faults can aim at the role, as in `--faults crash@leader`.
    pub fn done(&mut self, role: &str) -> io::Result<()> {
        self.send(HOST, json!({"type": "done", "role": role}));

        let mut lines = Vec::new();
        for message in self.outbox.drain(..) {
            serde_json::to_writer(&mut lines, &message)?;
            lines.push(b'\n');
        }

        let mut stdout = io::stdout().lock();
        stdout.write_all(&lines)?;
        stdout.flush()
    }
}
