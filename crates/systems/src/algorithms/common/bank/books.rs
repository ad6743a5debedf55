//! The log of a bank server, and the state that follows from it: applying all records in order gives what the server knew
//! when it crashed.

use super::super::about::CHECKPOINT_AFTER;
use super::{Ledger, Prepared, TransactionId};
use crate::node::{Barrier, Effects, NodeId, Setup, SystemInfo};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// How many transaction numbers are reserved at a time.
const RESERVED: u64 = 1000;

/// A record in a server's log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BankRecord {
    /// The coordinator uses only transaction numbers below this one.
    Reserved(u64),
    /// The participant has prepared a transaction.
    Prepared(TransactionId, Prepared),
    /// The participant has committed (`true`) or aborted a transaction, or has refused to prepare it.
    Finished(TransactionId, bool),
    /// The coordinator has committed a transfer of these participants, which a client requested under this number.
    Committed(TransactionId, BTreeSet<NodeId>, (NodeId, u64)),
    /// All participants have acknowledged the commit.
    Ended(TransactionId),
    /// Replaces all earlier records.
    Checkpoint(Box<Durable>),
}

/// The state that follows from the log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Durable {
    reserved: u64,
    ledger: Ledger,
    /// The transactions that this server has decided to commit, with the participants that have not acknowledged them.
    committed: BTreeMap<TransactionId, BTreeSet<NodeId>>,
    /// By client: the number of its last committed request.
    sessions: BTreeMap<NodeId, u64>,
}

impl Durable {
    fn apply(&mut self, record: BankRecord) {
        match record {
            BankRecord::Reserved(below) => self.reserved = below,
            BankRecord::Prepared(tx, prepared) => self.ledger.prepare(tx, prepared),
            BankRecord::Finished(tx, committed) => self.ledger.finish(tx, committed),
            BankRecord::Committed(tx, participants, (client, number)) => {
                self.committed.insert(tx, participants);
                let last = self.sessions.entry(client).or_default();
                *last = number.max(*last);
            }
            BankRecord::Ended(tx) => drop(self.committed.remove(&tx)),
            BankRecord::Checkpoint(state) => *self = *state,
        }
    }
}

/// The log and its state.
#[derive(Debug)]
pub struct Books {
    me: NodeId,
    state: Durable,
    /// The number of records since the last checkpoint, and the most that there may be.
    records: u64,
    most: u64,
    /// The number of the next transaction.
    next: u64,
    /// The write that reserved this number.
    reservation: Barrier,
}

impl Books {
    /// An empty log.
    pub fn new(setup: &Setup, about: &SystemInfo) -> Self {
        let most = setup.number(about, CHECKPOINT_AFTER.name);
        Self { me: setup.me, state: Durable::default(), records: 0, most, next: 1, reservation: Barrier(0) }
    }

    /// Continues from the records on disk.
    pub fn recover(&mut self, records: Vec<BankRecord>) {
        self.records = records.len() as u64;
        records.into_iter().for_each(|record| self.state.apply(record));
        self.next = self.state.reserved.max(1);
    }

    /// Applies a record and appends it to the log. Every few records, the state replaces the log.
    pub fn write<M>(&mut self, record: BankRecord, out: &mut Effects<'_, M, BankRecord>) -> Barrier {
        self.state.apply(record.clone());
        self.records += 1;
        if self.records < self.most {
            return out.persist(vec![record]);
        }
        self.records = 0;
        out.rewrite(vec![BankRecord::Checkpoint(Box::new(self.state.clone()))])
    }

    /// Applies a record without writing it, which is a known bug.
    pub fn pretend(&mut self, record: BankRecord) {
        self.state.apply(record);
    }

    /// Identifies a new transaction. No message may contain the number before the barrier is durable, since the server could
    /// use it again after a crash.
    pub fn begin<M>(&mut self, out: &mut Effects<'_, M, BankRecord>) -> (TransactionId, Barrier) {
        if self.next >= self.state.reserved {
            self.reservation = self.write(BankRecord::Reserved(self.next + RESERVED), out);
        }
        self.next += 1;
        (TransactionId { coordinator: self.me, number: self.next - 1 }, self.reservation)
    }

    /// The accounts.
    pub fn ledger(&self) -> &Ledger {
        &self.state.ledger
    }

    /// The transactions that this server has decided to commit, with the participants that have not acknowledged them.
    pub fn committed(&self) -> &BTreeMap<TransactionId, BTreeSet<NodeId>> {
        &self.state.committed
    }

    /// The number of a client's last committed request; 0 if there is none.
    pub fn last_request(&self, client: NodeId) -> u64 {
        self.state.sessions.get(&client).copied().unwrap_or(0)
    }

    /// A participant has acknowledged a commit. Returns whether it was the last one; the transaction has then ended.
    pub fn acknowledge<M>(
        &mut self,
        from: NodeId,
        tx: TransactionId,
        enough: bool,
        out: &mut Effects<'_, M, BankRecord>,
    ) -> bool {
        let Some(missing) = self.state.committed.get_mut(&tx) else { return false };
        missing.remove(&from);
        let last = missing.is_empty() || enough;
        if last {
            self.write(BankRecord::Ended(tx), out);
        }
        last
    }

    /// The number below which all transactions of this coordinator have ended, if `active` is its first undecided one.
    pub fn ended(&self, active: Option<TransactionId>) -> u64 {
        let committed = self.state.committed.keys().copied().find(|tx| tx.coordinator == self.me);
        let first = active.into_iter().chain(committed).map(|tx| tx.number).min();
        first.unwrap_or(self.next)
    }

    /// All transactions of another coordinator below a number have ended.
    pub fn forget(&mut self, coordinator: NodeId, below: u64) {
        self.state.ledger.forget(coordinator, below);
    }
}
