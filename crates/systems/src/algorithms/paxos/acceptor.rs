//! The acceptor. Each promise and each acceptance is durable before it is sent.

use super::{Ballot, Choice, Key, Message, Out, Record, mutants};
use crate::node::{NodeId, Setup};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default)]
struct Memory {
    promised: Ballot,
    accepted: Option<(Ballot, Choice)>,
}

/// The acceptor of a server, for all keys.
#[derive(Debug)]
pub struct Acceptor {
    setup: Setup,
    of: BTreeMap<Key, Memory>,
    /// The round that it has promised for all keys, when a server was rebuilt.
    floor: u64,
}

impl Acceptor {
    pub(super) fn new(setup: &Setup) -> Self {
        Self { setup: setup.clone(), of: BTreeMap::new(), floor: 0 }
    }

    pub(super) fn recover(&mut self, record: &Record) {
        match *record {
            Record::Promised { key, ballot } if !self.setup.has(&mutants::FORGET_PROMISE) => {
                let memory = self.of.entry(key).or_default();
                memory.promised = memory.promised.max(ballot);
            }
            Record::Accepted { key, ballot, ref value } if !self.setup.has(&mutants::FORGET_VALUE) => {
                let memory = self.of.entry(key).or_default();
                memory.accepted = Some((ballot, value.clone()));
                if !self.setup.has(&mutants::FORGET_PROMISE) {
                    memory.promised = memory.promised.max(ballot);
                }
            }
            Record::Floor(floor) => self.floor = self.floor.max(floor),
            _ => {}
        }
    }

    /// The highest round that it has promised for any key.
    pub(super) fn highest_round(&self) -> u64 {
        self.of.values().map(|memory| memory.promised.round).fold(self.floor, u64::max)
    }

    /// The number of keys.
    pub(super) fn keys(&self) -> usize {
        self.of.len()
    }

    /// The fewest records from which it recovers its present state.
    pub(super) fn records(&self) -> impl Iterator<Item = Record> {
        let of_keys = self.of.iter().flat_map(|(&key, memory)| {
            let accepted = memory.accepted.clone().map(|(ballot, value)| Record::Accepted { key, ballot, value });
            accepted.into_iter().chain([Record::Promised { key, ballot: memory.promised }])
        });
        of_keys.chain((self.floor > 0).then_some(Record::Floor(self.floor)))
    }

    /// P1b: promises to accept nothing below the ballot, and returns what was accepted.
    pub(super) fn prepare(&mut self, from: NodeId, key: Key, ballot: Ballot, out: &mut Out<'_>) {
        let memory = self.of.entry(key).or_default();
        memory.promised = memory.promised.max(Ballot { round: self.floor, proposer: 0 });
        if ballot < memory.promised {
            return out.send(from, Message::Refused { key, ballot, promised: memory.promised });
        }
        let earlier = memory.accepted.as_ref().is_none_or(|(accepted, _)| *accepted <= ballot);
        self.setup.assert(earlier, "what was accepted is of no later ballot than what is promised");
        memory.promised = ballot;
        out.note("promise", [("key", key.into()), ("round", ballot.round.into()), ("to", from.into())]);
        let reply = Message::Promised { key, ballot, accepted: memory.accepted.clone() };
        let barrier = out.persist(vec![Record::Promised { key, ballot }]);
        out.send_after(self.setup.after(barrier, &mutants::PROMISE_BEFORE_FSYNC), from, reply);
    }

    /// P2b: accepts the value, unless a higher ballot was promised.
    pub(super) fn accept(&mut self, from: NodeId, key: Key, ballot: Ballot, value: Choice, out: &mut Out<'_>) {
        let memory = self.of.entry(key).or_default();
        memory.promised = memory.promised.max(Ballot { round: self.floor, proposer: 0 });
        if ballot < memory.promised && !self.setup.has(&mutants::ACCEPT_LOWER_BALLOT) {
            return out.send(from, Message::Refused { key, ballot, promised: memory.promised });
        }
        self.setup.assert(ballot >= memory.promised, "nothing is accepted below a promise");
        let other = memory.accepted.as_ref().is_some_and(|(of, known)| *of == ballot && *known != value);
        self.setup.assert(!other, "a ballot has one value");
        memory.promised = memory.promised.max(ballot);
        memory.accepted = Some((ballot, value.clone()));
        let by = NodeId(ballot.proposer);
        out.note(
            "accept",
            [
                ("key", key.into()),
                ("round", ballot.round.into()),
                ("by", by.into()),
                ("value", value.fingerprint().into()),
            ],
        );
        let barrier = out.persist(vec![Record::Accepted { key, ballot, value }]);
        let reply = Message::Accepted { key, ballot };
        out.send_after(self.setup.after(barrier, &mutants::ACCEPT_BEFORE_FSYNC), from, reply);
    }
}
