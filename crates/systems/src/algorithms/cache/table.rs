//! The replicated state machine: a key-value store whose commands are batches of writes.

use super::Command;
use crate::algorithms::common::multi_key::{Answer, MultiKv};
use crate::algorithms::common::{Applied, Datum, StateMachine, Store};
use serde::{Deserialize, Serialize};

/// The rows and the sessions of the clients.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Table(Store<MultiKv>);

impl Table {
    /// The value of a key.
    pub fn get(&self, key: &str) -> Datum {
        self.0.data.0.get(key)
    }

    /// The result of a write that was performed before.
    pub fn known(&self, client: u16, sequence: u64) -> Option<Applied<Answer>> {
        self.0.known(client, sequence)
    }

    /// All rows, ordered by key.
    pub fn rows(&self) -> impl Iterator<Item = (&String, &Datum)> {
        self.0.data.0.rows()
    }
}

impl StateMachine for Table {
    type Command = Vec<Command>;
    type Query = ();
    type Answer = Vec<Applied<Answer>>;

    fn apply(&mut self, batch: &Vec<Command>) -> Vec<Applied<Answer>> {
        batch.iter().map(|command| self.0.apply(command)).collect()
    }

    fn size(batch: &Vec<Command>) -> usize {
        batch.iter().map(Command::size).sum()
    }
}
