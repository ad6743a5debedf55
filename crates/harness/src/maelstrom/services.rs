//! The services that nodes may build on. Each is as weak as its name allows, so that wrong assumptions show.

use super::message::{Message, error_body};
use crate::node::Random;
use serde_json::{Value, json};
use std::collections::{BTreeMap, VecDeque};

/// By how many writes a read of `seq-kv` may lag.
const MAX_STALE_WRITES: u64 = 32;
const LWW_REPLICAS: usize = 5;

/// The names to which nodes send.
pub(super) const NAMES: [&str; 4] = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];

/// A store that keeps the recent values of each key, with the number of the write that made each.
#[derive(Default)]
struct Versions {
    writes: u64,
    keys: BTreeMap<String, VecDeque<(u64, Value)>>,
}

impl Versions {
    fn get(&self, key: &str, version: u64) -> Option<&Value> {
        self.keys.get(key)?.iter().rfind(|(written, _)| *written <= version).map(|(_, value)| value)
    }

    fn put(&mut self, key: String, value: Value) {
        self.writes += 1;
        let versions = self.keys.entry(key).or_default();
        versions.push_back((self.writes, value));
        while versions.get(1).is_some_and(|(written, _)| written + MAX_STALE_WRITES <= self.writes) {
            versions.pop_front();
        }
    }

    /// Answers a request from the state after this number of writes.
    fn answer(&mut self, request: &Value, version: u64) -> Value {
        let key = request["key"].to_string();
        let (response, written) = apply(request, self.get(&key, version));
        if let Some(value) = written {
            self.put(key, value);
        }
        response
    }
}

/// The response to a request about a key with this value, and the value that it writes.
fn apply(request: &Value, current: Option<&Value>) -> (Value, Option<Value>) {
    let lacks = |fields: &[&str]| fields.iter().any(|field| request.get(field).is_none());
    let refuse = |code, text: &str| (error_body(code, text), None);
    match (request["type"].as_str().unwrap_or_default(), current) {
        ("read", _) if lacks(&["key"]) => refuse(12, "a read needs `key`"),
        ("write", _) if lacks(&["key", "value"]) => refuse(12, "a write needs `key` and `value`"),
        ("cas", _) if lacks(&["key", "to"]) => refuse(12, "a cas needs `key`, `from` and `to`"),
        ("read", Some(value)) => (json!({"type": "read_ok", "value": value}), None),
        ("write", _) => (json!({"type": "write_ok"}), Some(request["value"].clone())),
        ("cas", Some(value)) if *value != request["from"] => {
            refuse(22, &format!("the value is {value}, not {}", request["from"]))
        }
        ("cas", _) if current.is_some() || request["create_if_not_exists"] == true => {
            (json!({"type": "cas_ok"}), Some(request["to"].clone()))
        }
        ("read" | "cas", _) => refuse(20, "the key does not exist"),
        _ => refuse(10, "this service has read, write and cas"),
    }
}

#[derive(Default)]
pub(super) struct Services {
    linearizable: Versions,
    sequential: Versions,
    /// By client of `seq-kv`: the newest state that it has seen.
    seen: BTreeMap<String, u64>,
    /// By key of `lww-kv`: the value at each replica, with its timestamp.
    replicas: BTreeMap<String, [Option<(u64, Value)>; LWW_REPLICAS]>,
    lww_clock: u64,
    timestamp: u64,
}

impl Services {
    /// The body of the response to a request to one of [`NAMES`].
    pub(super) fn answer(&mut self, request: &Message, random: &mut Random) -> Value {
        match &*request.dest {
            "lin-kv" => self.linearizable.answer(&request.body, u64::MAX),
            "seq-kv" => {
                let (seen, latest) = (self.seen.entry(request.src.clone()).or_default(), self.sequential.writes);
                let oldest = (*seen).max(latest.saturating_sub(MAX_STALE_WRITES));
                let version = if request.kind() == "read" { random.between(oldest, latest) } else { latest };
                let response = self.sequential.answer(&request.body, version);
                *seen = version + (self.sequential.writes - latest);
                response
            }
            "lww-kv" => self.last_write_wins(&request.body, random),
            _ if request.kind() == "ts" => {
                self.timestamp += 1;
                json!({"type": "ts_ok", "ts": self.timestamp})
            }
            _ => error_body(10, "this service has ts"),
        }
    }

    /// A random replica answers, after it has heard from another one.
    fn last_write_wins(&mut self, request: &Value, random: &mut Random) -> Value {
        let replicas = self.replicas.entry(request["key"].to_string()).or_default();
        let [asked, other] = [(); 2].map(|()| random.below(LWW_REPLICAS as u64) as usize);
        let stamp = |replica: &Option<(u64, Value)>| replica.as_ref().map(|(stamp, _)| *stamp);
        let newer = if stamp(&replicas[other]) > stamp(&replicas[asked]) { other } else { asked };
        let merged = replicas[newer].clone();
        replicas[other].clone_from(&merged);
        replicas[asked] = merged;
        let (response, written) = apply(request, replicas[asked].as_ref().map(|(_, value)| value));
        if let Some(value) = written {
            self.lww_clock += 1;
            replicas[asked] = Some((self.lww_clock, value));
        }
        response
    }
}
