//! The replicated state machine: a key-value store whose commands are batches of writes.

use super::Command;
use crate::algorithms::common::keyspace::Keyspace;
use crate::algorithms::common::multi_key::{Answer, MultiKv};
use crate::algorithms::common::{Applied, Datum, Decoder, Encoder, Interruption, StateMachine, Store, Streamed};
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// The rows and the sessions of the clients.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Table(Store<MultiKv>);

/// What one write of a batch did.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Written {
    pub(super) result: Applied<Answer>,
    /// The keys whose values it may have changed, including those that expired; `None` if any key in a database may have.
    pub(super) keys: Option<Vec<String>>,
}

impl Table {
    /// The value of a key.
    pub fn get(&self, key: &str) -> Datum {
        self.0.data.0.get(key)
    }

    /// Whether the deadline of a key has passed, although no entry of the log has deleted it yet.
    pub fn is_overdue(&self, key: &str, now_ms: u64) -> bool {
        self.0.data.0.is_overdue(key, now_ms)
    }

    /// The result of a write that was performed before.
    pub fn known(&self, client: u16, sequence: u64) -> Option<Applied<Answer>> {
        self.0.known(client, sequence)
    }

    /// All keys, in their order.
    pub fn keys(&self) -> impl Iterator<Item = String> {
        self.0.data.0.keys()
    }
}

impl StateMachine for Table {
    type Command = Vec<Command>;
    type Query = ();
    type Answer = Vec<Written>;

    fn apply(&mut self, batch: &Vec<Command>) -> Vec<Written> {
        let writes = batch.iter().map(|command| {
            let keys = self.0.data.written_keys(&command.change);
            Written { result: self.0.apply(command), keys }
        });
        writes.collect()
    }

    fn stamp(batch: &mut Vec<Command>, now_ms: u64) {
        for command in batch {
            MultiKv::stamp(&mut command.change, now_ms);
        }
    }

    fn expiry(&self, period_ms: Range<u64>) -> Option<Vec<Command>> {
        let change = self.0.data.expiry(period_ms)?;
        Some(vec![Command { client: 0, sequence: 0, change }])
    }

    fn size(batch: &Vec<Command>) -> usize {
        batch.iter().map(Command::size).sum()
    }

    fn encode_parts(&self, out: &mut Encoder) {
        self.0.encode(out);
    }

    fn decode_parts(&mut self, input: &mut Decoder) -> Result<(), Interruption> {
        self.0.decode(input)
    }

    fn keyspace(&mut self) -> Option<&mut Keyspace> {
        self.0.data.keyspace()
    }
}
