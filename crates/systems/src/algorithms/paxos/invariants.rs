//! The invariants of Paxos.

use super::{Choice, Key, Server};
use crate::node::{Broken, Field, NodeId, Note, Precedents, Setup, Watch, broken, majority};
use std::collections::{BTreeMap, BTreeSet};

pub(super) static ALL: &[(&str, &str)] = &[
    ("agreement", "no two servers learn different values for a key"),
    ("one-value-per-ballot", "at most one value is accepted in a ballot"),
    ("promise-kept", "an acceptor accepts nothing below a ballot for which the proposer has its promise"),
    ("chosen-by-majority", "a value that a server learns was accepted by a majority in one ballot"),
];

/// Checks all servers.
pub struct Invariants {
    majority: usize,
    learned: BTreeMap<Key, Choice>,
    /// By key, round and proposer: the value, and the servers that ever accepted it. A crash may have undone an
    /// acceptance, so that this is an upper bound.
    ballots: BTreeMap<(u64, u64, NodeId), (u64, BTreeSet<NodeId>)>,
    /// By acceptor and key: the highest ballot for which its promise arrived.
    promised: BTreeMap<(NodeId, u64), (u64, NodeId)>,
    precedents: Precedents,
}

impl Invariants {
    pub(super) fn new(setup: &Setup) -> Self {
        Self {
            majority: majority(setup.cluster.members.into()),
            learned: BTreeMap::new(),
            ballots: BTreeMap::new(),
            promised: BTreeMap::new(),
            precedents: Precedents::default(),
        }
    }
}

impl Watch<Server> for Invariants {
    fn after(&mut self, _: NodeId, server: &Server) -> Result<(), Broken> {
        if let Some((acceptor, key, ballot)) = server.promise {
            let highest = self.promised.entry((acceptor, key)).or_insert((0, NodeId(0)));
            *highest = (*highest).max((ballot.round, NodeId(ballot.proposer)));
            self.precedents.first(
                ("promise", acceptor, key, *highest),
                format_args!("received the promise of server {acceptor} for ballot {}", ballot.round),
            );
        }
        let Some((key, value)) = server.touched.and_then(|key| Some((key, server.chosen.get(&key)?))) else {
            return Ok(());
        };
        let first = &*self.learned.entry(key).or_insert_with(|| value.clone());
        self.precedents.first(("chosen", key), format_args!("learned that {value} was chosen for k{key}"));
        if first != value {
            let detail = format!("k{key} was decided as {first} and as {value}");
            self.precedents.cite(("chosen", key));
            return broken("agreement", detail);
        }
        let of_key = self.ballots.range((key, 0, NodeId(0))..=(key, u64::MAX, NodeId(u16::MAX)));
        let same = of_key.filter(|(_, (of, _))| *of == value.fingerprint());
        let by = same.map(|(_, (_, acceptors))| acceptors.len()).max().unwrap_or(0);
        if by < self.majority {
            let detail = format!(
                "k{key} was decided as {value}, which {by} of {} needed ever accepted in a ballot",
                self.majority
            );
            return broken("chosen-by-majority", detail);
        }
        Ok(())
    }

    fn precedents(&mut self, visit: &mut dyn FnMut(&mut Precedents)) {
        visit(&mut self.precedents);
    }

    fn noted(&mut self, node: NodeId, note: &Note) -> Result<(), Broken> {
        let [
            ("key", Field::Int(key)),
            ("round", Field::Int(round)),
            ("by", Field::Node(by)),
            ("value", Field::Int(value)),
        ] = note.fields[..]
        else {
            return Ok(());
        };
        if let Some((above, to)) = self.promised.get(&(node, key)).filter(|promised| (round, by) < **promised) {
            let detail = format!(
                "k{key}: server {node} accepted in ballot {round} of {by} what it had promised ballot {above} of {to} not to"
            );
            self.precedents.cite(("promise", node, key, (above, to)));
            return broken("promise-kept", detail);
        }
        let (first, acceptors) = self.ballots.entry((key, round, by)).or_insert_with(|| (value, BTreeSet::new()));
        acceptors.insert(node);
        self.precedents
            .first(("accepted", key, round, by), format_args!("accepted {value} for k{key} in ballot {round}"));
        let first = *first;
        if first != value {
            let detail = format!("k{key}: ballot {round} of one proposer stood for {first} and for {value}");
            self.precedents.cite(("accepted", key, round, by));
            return broken("one-value-per-ballot", detail);
        }
        Ok(())
    }
}
