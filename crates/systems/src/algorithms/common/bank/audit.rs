//! The invariants of atomic commitment, for every protocol that commits transactions of the bank.

use super::{BankPart, Books, Prepared, TransactionId};
use crate::node::{Broken, NodeId, Precedents, Watch, broken};
use std::collections::{BTreeMap, BTreeSet};

/// What happened in the last step of a server.
#[derive(Debug, Default)]
pub struct BankStep {
    /// Whether it has started, with only what its log had.
    pub has_started: bool,
    /// Prepared here.
    pub prepared: Option<TransactionId>,
    /// Committed (`true`) or aborted here, and what had been prepared.
    pub finished: Option<(TransactionId, bool, Option<Prepared>)>,
    /// Committed elsewhere, but unknown here.
    pub unknown: Option<TransactionId>,
}

/// How a participant has finished a transfer.
#[derive(Clone, Copy)]
struct Decision {
    node: NodeId,
    committed: bool,
}

/// Checks all servers.
pub struct BankAudit<S> {
    /// The accounts of a server, and what happened in its last step.
    of: fn(&S) -> (&Books, &BankStep),
    /// By transfer: the decisions of its participants, the earliest first.
    outcomes: BTreeMap<TransactionId, Vec<Decision>>,
    /// The participants that ever prepared a transaction.
    prepared: BTreeMap<TransactionId, BTreeSet<NodeId>>,
    /// By client and number of the request: its committed transaction.
    requests: BTreeMap<(NodeId, u64), TransactionId>,
    precedents: Precedents,
}

impl<S> BankAudit<S> {
    /// The names and meanings of the invariants, for [`crate::node::SystemInfo::invariants`].
    pub const ALL: &'static [(&'static str, &'static str)] = &[
        ("atomicity", "no transfer is committed by one participant and aborted by another"),
        ("unanimity", "a transfer is committed only after all its participants have prepared it"),
        ("durable-votes", "a participant that has voted yes still has the transfer when it is committed"),
        ("exclusive-locks", "no two transactions that exclude each other are prepared at a server at the same time"),
        ("exactly-once", "no request of a client is committed twice"),
    ];

    /// Checks servers with accounts.
    pub fn new(of: fn(&S) -> (&Books, &BankStep)) -> Self {
        Self {
            of,
            outcomes: BTreeMap::new(),
            prepared: BTreeMap::new(),
            precedents: Precedents::default(),
            requests: BTreeMap::new(),
        }
    }

    fn check_locks(&mut self, node: NodeId, tx: TransactionId, books: &Books) -> Result<(), Broken> {
        let prepared = books.ledger().prepared();
        let Some(part) = prepared.get(&tx).map(|of| &of.part) else { return Ok(()) };
        match prepared.iter().find(|(other, of)| **other != tx && of.part.excludes(part)) {
            Some((other, _)) => {
                self.precedents.cite(("prepared", node, other));
                broken("exclusive-locks", format!("{other} and {tx} hold the same lock"))
            }
            None => Ok(()),
        }
    }

    /// An abort that a crash has erased binds nobody. If it was sent, its receivers have aborted too, and that counts.
    fn forget_lost_aborts(&mut self, node: NodeId, books: &Books) {
        let ledger = books.ledger();
        for (tx, decisions) in &mut self.outcomes {
            if ledger.outcome(*tx).is_none() && !ledger.has_ended(*tx) {
                decisions.retain(|decision| decision.node != node || decision.committed);
            }
        }
    }

    fn check_outcome(
        &mut self,
        node: NodeId,
        tx: TransactionId,
        committed: bool,
        prepared: Option<&Prepared>,
    ) -> Result<(), Broken> {
        let decisions = self.outcomes.entry(tx).or_default();
        decisions.push(Decision { node, committed });
        let first = decisions[0];
        self.precedents
            .latest(("finished", tx, node), format_args!("{} {tx}", if committed { "committed" } else { "aborted" }));
        if first.committed != committed {
            let (commits, aborts) = if committed { (node, first.node) } else { (first.node, node) };
            let detail = format!("server {commits} committed {tx}, server {aborts} aborted it");
            self.precedents.cite(("finished", tx, first.node));
            return broken("atomicity", detail);
        }

        let Some(Prepared { participants, request, .. }) = prepared.filter(|_| committed) else { return Ok(()) };
        let voted = self.prepared.get(&tx);
        if let Some(missing) = participants.iter().find(|of| !voted.is_some_and(|voted| voted.contains(of))) {
            return broken("unanimity", format!("{tx} was committed, but server {missing} has not prepared it"));
        }
        let first = *self.requests.entry(*request).or_insert(tx);
        self.precedents.first(("request", request), format_args!("committed the request as {tx}"));
        if first != tx {
            self.precedents.cite(("request", request));
            return broken(
                "exactly-once",
                format!("request {} of a client was committed as {first} and as {tx}", request.1),
            );
        }
        Ok(())
    }
}

impl<S: 'static> Watch<S> for BankAudit<S> {
    fn after(&mut self, node: NodeId, server: &S) -> Result<(), Broken> {
        let (books, step) = (self.of)(server);
        if step.has_started {
            self.forget_lost_aborts(node, books);
        }
        if let Some(tx) = step.prepared {
            self.prepared.entry(tx).or_default().insert(node);
            self.precedents.first(("prepared", node, tx), format_args!("prepared {tx}"));
            self.check_locks(node, tx, books)?;
        }
        if let Some(tx) = step.unknown {
            self.precedents.cite(("prepared", node, tx));
            return broken("durable-votes", format!("{tx} was committed, but server {node} does not have it"));
        }
        match &step.finished {
            Some((_, _, Some(Prepared { part: BankPart::Read, .. }))) | None => Ok(()),
            Some((tx, committed, prepared)) => self.check_outcome(node, *tx, *committed, prepared.as_ref()),
        }
    }

    fn precedents(&mut self, visit: &mut dyn FnMut(&mut Precedents)) {
        visit(&mut self.precedents);
    }

    fn unsettled(&self, live: &[(NodeId, &S)]) -> Option<String> {
        live.iter().find_map(|(node, server)| {
            let tx = (self.of)(server).0.ledger().prepared().keys().next()?;
            Some(format!("server {node} still waits for the outcome of {tx}"))
        })
    }
}
