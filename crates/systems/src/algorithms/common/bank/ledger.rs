//! The accounts of one server. The prepared transactions are the lock table.

use super::{Balances, BankPart, TransactionId};
use crate::node::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A transaction that a server has prepared. It holds its locks until its outcome is known.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prepared {
    /// What the server has to do.
    pub part: BankPart,
    /// All servers that take part.
    pub participants: BTreeSet<NodeId>,
    /// The client, and the number of its request.
    pub request: (NodeId, u64),
}

/// The accounts, the transactions that hold locks, and the outcome of recent ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ledger {
    balances: Balances,
    prepared: BTreeMap<TransactionId, Prepared>,
    /// Whether recent transactions were committed here. A transaction that the server refused counts as aborted.
    outcomes: BTreeMap<TransactionId, bool>,
    /// By coordinator: its transactions below this number have ended, so that nobody asks for their outcome any more.
    ended: BTreeMap<NodeId, u64>,
}

impl Ledger {
    /// The balances of all accounts.
    pub fn balances(&self) -> &Balances {
        &self.balances
    }

    /// The transactions whose outcome is unknown here.
    pub fn prepared(&self) -> &BTreeMap<TransactionId, Prepared> {
        &self.prepared
    }

    /// Whether a transaction was committed (`Some(true)`) or aborted here, as far as the server remembers.
    pub fn outcome(&self, tx: TransactionId) -> Option<bool> {
        self.outcomes.get(&tx).copied()
    }

    /// Whether a transaction has ended: all its participants know the outcome, or it was aborted.
    pub fn has_ended(&self, tx: TransactionId) -> bool {
        self.ended.get(&tx.coordinator).is_some_and(|ended| tx.number < *ended)
    }

    /// A prepared transaction that excludes this part, if there is one.
    pub fn holder(&self, part: &BankPart) -> Option<TransactionId> {
        self.prepared.iter().find(|(_, other)| other.part.excludes(part)).map(|(tx, _)| *tx)
    }

    /// Prepares a transaction: it takes its locks.
    pub fn prepare(&mut self, tx: TransactionId, prepared: Prepared) {
        self.prepared.insert(tx, prepared);
    }

    /// Commits or aborts a transaction, and releases its locks.
    pub fn finish(&mut self, tx: TransactionId, committed: bool) {
        let prepared = self.prepared.remove(&tx);
        if let Some(Prepared { part: BankPart::Add(changes), .. }) = prepared.filter(|_| committed) {
            for (account, change) in changes {
                *self.balances.entry(account).or_default() += change;
            }
        }
        self.outcomes.insert(tx, committed);
    }

    /// All transactions of a coordinator below a number have ended.
    pub fn forget(&mut self, coordinator: NodeId, below: u64) {
        let ended = self.ended.entry(coordinator).or_default();
        if below > *ended {
            *ended = below;
            self.outcomes.retain(|tx, _| tx.coordinator != coordinator || tx.number >= below);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prepared_transaction_holds_its_locks() {
        let tx = |number| TransactionId { coordinator: NodeId(0), number };
        let add = |account: &str| BankPart::Add([(account.to_owned(), 5)].into());
        let mut ledger = Ledger::default();
        ledger.prepare(tx(1), Prepared { part: add("a1"), participants: BTreeSet::new(), request: (NodeId(3), 1) });
        let holders = [add("a1"), BankPart::Read, add("a2")].map(|part| ledger.holder(&part));
        assert_eq!(holders, [Some(tx(1)), Some(tx(1)), None]);
        ledger.finish(tx(1), true);
        assert_eq!((ledger.holder(&add("a1")), ledger.balances()["a1"]), (None, 5));
        assert_eq!((ledger.outcome(tx(1)), ledger.has_ended(tx(1))), (Some(true), false));
        ledger.forget(NodeId(0), 2);
        assert_eq!((ledger.outcome(tx(1)), ledger.has_ended(tx(1))), (None, true));
        let timer = tx(9).timer("inquire");
        assert_eq!(TransactionId::of(timer), tx(9));
    }
}
