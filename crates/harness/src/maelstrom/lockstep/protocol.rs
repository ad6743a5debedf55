//! The messages between a node and its host.

use super::reports::{Canonical, Integer, Position, Reported};
use crate::maelstrom::message::{Message, excerpt};
use crate::maelstrom::network::HOST;
use serde::{Deserialize, Serialize};
use serde_json::{Value as Json, json};
use std::time::Duration;

/// The most that a node may write in one step.
pub(super) const MAX_STEP_BYTES: usize = 16 << 20;

/// What a node tells its host.
#[derive(Debug, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(super) enum HostRequest {
    InitOk {
        reusable: Option<bool>,
    },
    SetTimer {
        name: String,
        key: Option<i64>,
        /// Required, so that a misspelled field does not cancel the timer.
        #[serde(deserialize_with = "Option::deserialize")]
        after: Option<Delay>,
    },
    Persist(Persist),
    Agree(Reported<Canonical>),
    Promise(Reported<Position>),
    Recovered(Reported<Position>),
    Progress(Reported<Integer>),
    Sometimes {
        name: String,
        holds: bool,
    },
    Done {
        role: Option<String>,
    },
}

/// The time until a timer expires.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(try_from = "f64")]
pub(super) struct Delay(pub Duration);

impl TryFrom<f64> for Delay {
    type Error = &'static str;

    fn try_from(milliseconds: f64) -> Result<Self, Self::Error> {
        let nanoseconds = milliseconds * 1e6;
        match (0.0..=causet_systems::sim::LONGEST as f64).contains(&nanoseconds) {
            true => Ok(Self(Duration::from_nanos(nanoseconds as u64))),
            false => Err("`after` must be from 0 milliseconds to 100 days"),
        }
    }
}

/// A write to the log. It is stored as a unit, so a crash keeps all of its records or none.
#[derive(Debug, Deserialize, Serialize)]
pub(super) struct Persist {
    pub msg_id: i64,
    /// Go writes an empty list as null.
    #[serde(deserialize_with = "Option::deserialize")]
    pub records: Option<Vec<Json>>,
    #[serde(default)]
    pub replace: bool,
}

impl Persist {
    pub(super) fn apply_to(self, log: &mut Vec<Json>) {
        if self.replace {
            log.clear();
        }
        log.extend(self.records.into_iter().flatten());
    }
}

/// A line that a node has written.
pub(super) enum Output {
    ToHost(HostRequest),
    ToOther(Message),
}

impl Output {
    /// An error continues a sentence about the node.
    pub(super) fn parse(line: &str) -> Result<Self, String> {
        let message = Message::parse(line).map_err(|problem| {
            format!("wrote a line that is no message, {problem}: {} (logs belong on standard error)", excerpt(line))
        })?;
        if message.dest != HOST && message.kind() != "init_ok" {
            return Ok(Self::ToOther(message));
        }

        let request = serde_json::from_value(message.body);
        request.map(Self::ToHost).map_err(|error| format!("sent `host` an invalid message, {error}: {}", excerpt(line)))
    }

    /// Whether an ordinary node of Maelstrom's protocol might write this.
    pub(super) fn is_ordinary(&self) -> bool {
        matches!(self, Self::ToOther(_) | Self::ToHost(HostRequest::InitOk { reusable: None }))
    }
}

/// Adds the fields of this protocol to the body of Maelstrom's `init`.
pub(super) fn init(mut body: Json, seed: u32, records: Vec<Json>) -> Json {
    body["lockstep"] = 1.into();
    body["seed"] = seed.into();
    body["records"] = records.into();
    body
}

pub(super) fn timer(node: &str, name: &str, key: i64) -> Message {
    Message::new(HOST, node, json!({"type": "timer", "name": name, "key": key}))
}

pub(super) fn persist_ok(node: &str, msg_id: i64) -> Message {
    Message::new(HOST, node, json!({"type": "persist_ok", "in_reply_to": msg_id}))
}

/// The line with which a node receives a message at this time on its clock.
pub(super) fn input_line(message: &str, now: Duration) -> String {
    let now = now.as_millis() as u64;
    // A forwarded message may still have the time of its first receiver.
    if message.contains("\"now\"")
        && let Ok(mut fields) = serde_json::from_str::<serde_json::Map<String, Json>>(message)
    {
        fields.insert("now".to_owned(), now.into());
        return format!("{}\n", Json::from(fields));
    }
    format!("{{\"now\":{now},{}\n", &message[1..])
}
