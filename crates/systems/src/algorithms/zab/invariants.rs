//! Zab's invariants: the properties that the paper proves (§III), and those that the proofs rest on.

use super::connections::Stage;
use super::{Epoch, Index, Payload, Phase, Server, Zxid};
use crate::algorithms::common::{Agreement, ExactlyOnce, Kv, StateMachine};
use crate::node::{Broken, Field, NodeId, Note, Precedents, Quorum, Setup, Watch, broken};
use std::collections::{BTreeMap, BTreeSet};

pub(super) static ALL: &[(&str, &str)] = &[
    ("one-leader-per-epoch", "at most one leader is established in an epoch"),
    ("accept-once", "a server's acceptance of an epoch is counted once"),
    ("history-before-epoch", "a server that restarts in an epoch has the history with which the epoch began"),
    ("newleader-first", "a follower acknowledges NEWLEADER before any proposal of its leader"),
    ("integrity", "each transaction in a history was broadcast by the primary of its epoch"),
    ("local-primary-order", "the transaction before another one is the same as in the history of the primary"),
    ("global-primary-order", "epochs never decrease along a history"),
    ("total-order", "no two servers deliver different transactions with the same counter"),
    (
        "primary-integrity",
        "when a primary begins to broadcast, it has all transactions that were delivered in earlier epochs",
    ),
    ("committed-by-quorum", "a transaction that a primary commits is on the disks of a quorum"),
    ("client-order", "with local reads, a client never sees an earlier state than before"),
    ExactlyOnce::ENTRY,
    ("bounded-proposals", "a leader accepts no more bytes of uncommitted proposals than its limit"),
];

/// A transaction as its primary broadcast it: the epoch of the transaction before it, and its payload.
type Broadcast<S> = (Option<Epoch>, Payload<S>);

/// Checks all servers.
#[derive(Default)]
pub struct Invariants<S: StateMachine = Kv> {
    quorum: Quorum,
    most_uncommitted: usize,
    established: BTreeMap<Epoch, NodeId>,
    accepted: BTreeSet<(NodeId, u64)>,
    /// Followers that acknowledged NEWLEADER: the leader, the epoch, the follower.
    synced: BTreeSet<(NodeId, u64, NodeId)>,
    /// By epoch: the end of the history with which it began.
    initial: BTreeMap<Epoch, Zxid>,
    broadcast: BTreeMap<(Index, Epoch), Broadcast<S>>,
    agreement: Agreement,
    executed: ExactlyOnce,
    precedents: Precedents,
}

impl<S: StateMachine> Invariants<S> {
    pub(super) fn new(setup: &Setup, most_uncommitted: usize) -> Self {
        Self { quorum: Quorum::new(setup.cluster.members()), most_uncommitted, ..Self::default() }
    }

    fn established(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        if !server.step.established {
            return Ok(());
        }
        let epoch = server.current;
        self.initial.entry(epoch).or_insert(server.last());
        self.precedents.first(("epoch", epoch), format_args!("established epoch {epoch}"));
        match self.established.insert(epoch, node) {
            None => Ok(()),
            Some(first) => {
                let detail = format!("servers {first} and {node} both lead in epoch {epoch}");
                self.precedents.cite(("epoch", epoch));
                broken("one-leader-per-epoch", detail)
            }
        }
    }

    fn history_before_epoch(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        let Some(initial) = self.initial.get(&server.current).filter(|_| server.step.started) else { return Ok(()) };
        let has = server.log.base().0 > initial.counter || server.log.term(initial.counter) == Some(initial.epoch);
        if has {
            return Ok(());
        }
        let detail = format!(
            "server {node} starts in epoch {}, which began with a history up to {} of epoch {}, and has one up to {}",
            server.current,
            initial.counter,
            initial.epoch,
            server.last().counter
        );
        self.precedents.cite(("epoch", server.current));
        broken("history-before-epoch", detail)
    }

    fn history(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        let Some(from) = server.step.changed_from else { return Ok(()) };
        for index in from.max(server.log.base().0 + 1)..=server.last().counter {
            let Some(txn) = server.log.get(index) else { continue };
            let (epoch, before) = (txn.term, server.log.term(index - 1));
            let name = || format!("transaction {index} of epoch {epoch} at server {node}");
            if before.is_some_and(|before| before > epoch) {
                return broken("global-primary-order", format!("{} follows one of a later epoch", name()));
            }
            let primary = self.established.get(&epoch) == Some(&node);
            match self.broadcast.get_mut(&(index, epoch)) {
                None if primary => {
                    self.broadcast.insert((index, epoch), (before, txn.payload.clone()));
                    self.precedents.first(
                        ("broadcast", index, epoch),
                        format_args!("broadcast transaction {index} of epoch {epoch}"),
                    );
                }
                None => return broken("integrity", format!("{} was never broadcast", name())),
                Some((_, payload)) if *payload != txn.payload => {
                    self.precedents.cite(("broadcast", index, epoch));
                    return broken("integrity", format!("{} is not what was broadcast", name()));
                }
                Some((known, _)) => {
                    *known = known.or(before);
                    if before.is_some_and(|before| *known != Some(before)) {
                        self.precedents.cite(("broadcast", index, epoch));
                        return broken("local-primary-order", format!("{} follows another one than it should", name()));
                    }
                }
            }
        }
        Ok(())
    }

    fn delivered(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        // Also the transaction before: nothing else is known of a snapshot.
        self.agreement.store(node, &server.log, server.step.changed_from.map(|from| from - 1));
        let more = match self.agreement.commit(node, &server.log, server.commit, server.current) {
            Ok(more) => more,
            Err((index, first, epoch)) => {
                let detail = format!(
                    "transaction {index} was delivered as one of epoch {first} and, by server {node}, of {epoch}"
                );
                return broken("total-order", detail);
            }
        };
        let leads = more && matches!(server.phase, Phase::Leading(_));
        if let Some(epoch) = server.log.term(server.commit).filter(|_| leads) {
            let have = self.agreement.holders(server.commit, epoch);
            if !self.quorum.reached(|node| have.contains(&node)) {
                let detail = format!(
                    "server {node} committed transaction {} of epoch {epoch}, which is on {} disks",
                    server.commit,
                    have.len()
                );
                return broken("committed-by-quorum", detail);
            }
        }
        Ok(())
    }

    fn primary_integrity(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        if !server.step.elected {
            return Ok(());
        }
        if let Some((index, epoch, has)) = self.agreement.lacking(&server.log, server.current) {
            let lacks = has.map_or_else(|| "nothing".to_owned(), |has| format!("one of epoch {has}"));
            let detail = format!(
                "primary {node} of epoch {} has {lacks} where transaction {index} of epoch {epoch} was delivered",
                server.current
            );
            self.agreement.precedents.cite(index);
            return broken("primary-integrity", detail);
        }
        Ok(())
    }
}

impl<S: StateMachine> Watch<Server<S>> for Invariants<S> {
    fn after(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        self.established(node, server)?;
        self.history_before_epoch(node, server)?;
        self.history(node, server)?;
        self.delivered(node, server)?;
        self.primary_integrity(node, server)?;
        self.executed.check(&server.step.executed)?;
        if let Phase::Leading(leading) = &server.phase
            && leading.stage == Stage::Broadcast
            && leading.proposals.bytes() > self.most_uncommitted
        {
            let bytes = leading.proposals.bytes();
            let detail = format!("{bytes} bytes of proposals are not committed, {} are allowed", self.most_uncommitted);
            return broken("bounded-proposals", detail);
        }
        Ok(())
    }

    fn precedents(&mut self, visit: &mut dyn FnMut(&mut Precedents)) {
        visit(&mut self.precedents);
        visit(&mut self.agreement.precedents);
        visit(&mut self.executed.precedents);
    }

    fn unsettled(&self, live: &[(NodeId, &Server<S>)]) -> Option<String> {
        let leads = |server: &Server<S>| matches!(&server.phase, Phase::Leading(of) if of.stage == Stage::Broadcast);
        let leaders = live.iter().filter(|(_, server)| leads(server));
        let Some((_, leader)) = leaders.max_by_key(|(_, server)| server.current) else {
            return Some("there is no primary".to_owned());
        };
        let last = leader.last().counter;
        live.iter()
            .find(|(_, of)| of.applied < last || of.current != leader.current)
            .map(|(node, of)| format!("server {node} has delivered {} of {last} transactions", of.applied))
    }

    fn noted(&mut self, node: NodeId, note: &Note) -> Result<(), Broken> {
        if let [("client", Field::Node(_)), ("seen", Field::Int(seen)), ("shown", Field::Int(shown))] = note.fields[..]
            && shown < seen
        {
            let detail = format!("a client has seen transaction {seen}, and is shown the state after {shown}");
            self.agreement.precedents.cite(seen);
            return broken("client-order", detail);
        }
        let [("epoch", Field::Int(epoch)), ("of", Field::Node(of)), ..] = note.fields[..] else { return Ok(()) };
        match note.name {
            "acceptance-counted" if !self.accepted.insert((of, epoch)) => {
                self.precedents.cite(("acceptance", of, epoch));
                broken("accept-once", format!("server {of}'s acceptance of epoch {epoch} was counted twice"))
            }
            "acceptance-counted" => {
                self.precedents
                    .first(("acceptance", of, epoch), format_args!("counted that server {of} accepted epoch {epoch}"));
                Ok(())
            }
            "ack-new-leader" => {
                self.synced.insert((node, epoch, of));
                Ok(())
            }
            "ack" if !self.synced.contains(&(node, epoch, of)) => {
                let detail = format!("server {of} acknowledges a proposal of epoch {epoch} before NEWLEADER");
                broken("newleader-first", detail)
            }
            _ => Ok(()),
        }
    }
}
