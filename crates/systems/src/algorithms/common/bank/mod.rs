//! A bank whose accounts are spread over the servers, for protocols that commit transactions. This module defines the
//! transactions; [`ledger`] has the accounts of one server with their locks, [`books`] its log, [`client`] the clients, and
//! [`audit`] the invariants.
//!
//! Account `a1` is on the first server, `a2` on the second, and so on, in turn. Balances start at 0 and may be negative,
//! so that the sum of all balances is always 0.

mod audit;
mod books;
mod client;
mod ledger;

pub use audit::{BankAudit, BankStep};
pub use books::{BankRecord, Books};
pub(crate) use client::ATTEMPT_TIMEOUT;
pub use client::{AUDITS, BankClient, BankMessage, BankReply, BankRequest, TRANSFERS};
pub use ledger::{Ledger, Prepared};

use crate::node::{Field, NodeId, Timer};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

/// Balances by account, or changes of them.
pub type Balances = BTreeMap<String, i64>;

/// Identifies a transaction. A coordinator never uses a number twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct TransactionId {
    /// The server that coordinates the transaction.
    pub coordinator: NodeId,
    /// Numbers the transactions of the coordinator.
    pub number: u64,
}

impl TransactionId {
    /// A timer for this transaction.
    pub fn timer(self, name: &'static str) -> Timer {
        Timer { key: u64::from(self.coordinator.0) << 48 | self.number, ..Timer::new(name) }
    }

    /// The transaction of a timer.
    pub fn of(timer: Timer) -> Self {
        Self { coordinator: NodeId((timer.key >> 48) as u16), number: timer.key & ((1 << 48) - 1) }
    }

    /// The fields that identify the transaction in notes.
    pub fn fields(self) -> [(&'static str, Field); 2] {
        [("of", self.coordinator.into()), ("tx", self.number.into())]
    }
}

impl fmt::Display for TransactionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "transaction {} of server {}", self.number, self.coordinator)
    }
}

/// A transaction as a client requests it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BankOrder {
    /// Moves an amount from one account to another.
    Transfer {
        /// The account that pays.
        from: String,
        /// The account that receives.
        to: String,
        /// The amount.
        amount: i64,
    },
    /// Returns the balances of all accounts.
    Read,
}

/// The part of a transaction that concerns one server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BankPart {
    /// Reads all accounts of the server.
    Read,
    /// Adds these amounts to accounts of the server.
    Add(Balances),
}

impl BankPart {
    /// Whether the two parts may not hold their locks at the same time. Reads share their locks with other reads.
    pub fn excludes(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Read, Self::Read) => false,
            (Self::Add(one), Self::Add(two)) => one.keys().any(|account| two.contains_key(account)),
            _ => true,
        }
    }
}

impl BankOrder {
    /// The name in spans and reports.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Transfer { .. } => "transfer",
            Self::Read => "read",
        }
    }

    /// The part of each server that takes part.
    pub fn parts(&self, servers: u16) -> BTreeMap<NodeId, BankPart> {
        let Self::Transfer { from, to, amount } = self else {
            return (0..servers).map(|server| (NodeId(server), BankPart::Read)).collect();
        };
        let mut changes: BTreeMap<NodeId, Balances> = BTreeMap::new();
        for (account, change) in [(from, -amount), (to, *amount)] {
            *changes.entry(home(account, servers)).or_default().entry(account.clone()).or_default() += change;
        }
        changes.into_iter().map(|(server, changes)| (server, BankPart::Add(changes))).collect()
    }
}

/// The server that has an account: the number in its name decides.
fn home(account: &str, servers: u16) -> NodeId {
    let number: u64 = account.trim_start_matches(|c: char| !c.is_ascii_digit()).parse().unwrap_or(1);
    NodeId((number.saturating_sub(1) % u64::from(servers.max(1))) as u16)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_transfer_is_split_by_server() {
        let order = BankOrder::Transfer { from: "a1".into(), to: "a5".into(), amount: 7 };
        let parts = order.parts(3);
        let one = |account: &str, change| BankPart::Add([(account.to_owned(), change)].into());
        assert_eq!(parts, [(NodeId(0), one("a1", -7)), (NodeId(1), one("a5", 7))].into());
        assert_eq!(order.parts(1).len(), 1);
        assert_eq!(BankOrder::Read.parts(3).len(), 3);
    }
}
