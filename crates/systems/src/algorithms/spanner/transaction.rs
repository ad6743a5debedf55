//! Transactions: reads, appends and overwrites, spread over the shards by key.

pub use super::versions::Timestamp;
use super::versions::{Edit, value_after};
use crate::algorithms::common::Item;
use crate::node::{Field, NodeId, Timer};
use causet_checkers::history::Value;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

/// By key: the edits that make up its value.
pub type Lists = BTreeMap<String, Vec<Edit>>;

/// A transaction that writes is aborted if it reads more than this. Its decision contains what it read; if the log did not admit
/// that, the transaction would keep its locks forever.
pub const MAX_READ_BYTES: usize = 15 << 20;

/// The approximate size in bytes, for limits.
pub fn size_of_lists(lists: &Lists) -> usize {
    lists.values().map(|list| 16 + list.iter().map(Edit::size).sum::<usize>()).sum()
}

/// Locked keys; `true` if the lock excludes all others, `false` if it excludes only writers.
pub type Locks = BTreeMap<String, bool>;

/// Identifies a transaction. After an abort, the client tries again with a new number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Tx {
    /// The client, which has one transaction at a time.
    pub client: NodeId,
    /// Numbers the transactions of the client.
    pub number: u64,
    /// The shard whose leader coordinates the transaction.
    pub home: u8,
}

impl Tx {
    /// A timer for this transaction.
    pub fn timer(self, name: &'static str) -> Timer {
        Timer::keyed(name, u64::from(self.home) << 56 | u64::from(self.client.0) << 40 | self.number & ((1 << 40) - 1))
    }

    /// The transaction of a timer, with only the lowest 40 bits of its number.
    pub fn of(Timer { key, .. }: Timer) -> Self {
        Self { client: NodeId((key >> 40) as u16), number: key & ((1 << 40) - 1), home: (key >> 56) as u8 }
    }

    /// The fields that identify the transaction in notes.
    pub fn fields(self) -> [(&'static str, Field); 2] {
        [("of", self.client.into()), ("tx", self.number.into())]
    }
}

impl fmt::Display for Tx {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "transaction {} of node {}", self.number, self.client)
    }
}

/// A step of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Step {
    /// Appends an element to the list of a key.
    Append(String, Item),
    /// Reads the value of a key.
    Read(String),
    /// Replaces the value of a key.
    Write(String, Item),
}

impl Step {
    /// The key.
    pub fn key(&self) -> &String {
        let (Self::Append(key, _) | Self::Read(key) | Self::Write(key, _)) = self;
        key
    }

    /// How it changes its key; `None` for a read.
    pub fn edit(&self) -> Option<Edit> {
        match self {
            Self::Append(_, element) => Some(Edit::Append(element.clone())),
            Self::Write(_, value) => Some(Edit::Overwrite(value.clone())),
            Self::Read(_) => None,
        }
    }

    /// Whether it changes its key.
    pub fn writes(&self) -> bool {
        !matches!(self, Self::Read(_))
    }

    /// The shard that has the key: the number in its name decides.
    pub fn shard(&self, shards: u8) -> u8 {
        let number: u64 = self.key().trim_start_matches(|c: char| !c.is_ascii_digit()).parse().unwrap_or(0);
        (number % u64::from(shards.max(1))) as u8 + 1
    }
}

/// The part of a transaction that concerns one shard.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    /// When the client first tried it. The older of two transactions gets the lock.
    pub age: Timestamp,
    pub steps: Vec<Step>,
    pub locks: Locks,
}

/// The locks that these steps need.
pub fn locks(steps: &[Step]) -> Locks {
    let mut locks = Locks::new();
    for step in steps {
        *locks.entry(step.key().clone()).or_default() |= step.writes();
    }
    locks
}

/// Whether two transactions may not hold these locks at the same time.
pub fn excludes(one: &Locks, two: &Locks) -> bool {
    one.iter().any(|(key, writes)| two.get(key).is_some_and(|other| *writes || *other))
}

/// The end of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// All its writes have this timestamp.
    Committed(Timestamp),
    /// It has no effect.
    Aborted,
}

/// The steps of a client's operation: `[["append", key, element], ["w", key, value], ["r", key, null], …]`.
pub fn parse(input: &Value) -> Option<Vec<Step>> {
    let step = |step: &Value| {
        let [name, key, rest @ ..] = step.as_list()? else { return None };
        let key = key.as_str()?.to_owned();
        match (name.as_str()?, rest) {
            ("append", [element]) => Some(Step::Append(key, Item::of(element))),
            ("w", [value]) => Some(Step::Write(key, Item::of(value))),
            ("r", _) => Some(Step::Read(key)),
            _ => None,
        }
    };
    input.as_list()?.iter().map(step).collect()
}

/// The steps with what they read, if these were the lists before the transaction.
pub fn results(steps: &[Step], mut lists: Lists) -> Value {
    Value::list(steps.iter().map(|step| {
        let edits = lists.entry(step.key().clone()).or_default();
        edits.extend(step.edit());
        let (name, value) = match step {
            Step::Append(_, element) => ("append", element.to_value()),
            Step::Write(_, value) => ("w", value.to_value()),
            Step::Read(_) => ("r", value_after(edits)),
        };
        Value::list([Value::str(name), Value::str(step.key()), value])
    }))
}
