//! Servers join and leave: the sequence of rings.
//!
//! Each ring has a number. An instance of [`paxos`], nested in the servers, decides who is on the next ring, so two
//! servers never have different rings of the same number. A server that learns of a ring takes no part in strict operations
//! of the previous one any more. It takes part in those of the new ring as soon as it has copied the data of enough
//! previous replicas that have left the old ring too: every strict operation that was complete there is included, and
//! no other can be completed there. (See Lynch and Shvartsman, "RAMBO: A Reconfigurable Atomic Memory Service for Dynamic
//! Networks", 2002.) Weak levels don't wait for any of this.

use super::ring::Ring;
use super::version::Versions;
use super::{Counts, Event, Message, Out, Record, Server, mutants};
use crate::algorithms::paxos;
use crate::node::{Barrier, Carries, NodeId, NodeInput, Setup, carries};
use std::collections::{BTreeMap, BTreeSet};

/// The nested protocol that decides on rings.
pub(super) const RINGS: u8 = 1;

/// What a server knows about the rings.
pub struct Members {
    setup: Setup,
    pub(super) rings: paxos::Server,
    /// The number of the newest ring.
    pub(super) number: u64,
    pub(super) ring: Ring,
    pub(super) counts: Counts,
    /// By number: the servers on each ring after the first one, as bits.
    masks: BTreeMap<u64, i64>,
    /// The ring before, from which data is copied.
    previous: (Ring, Counts),
    /// The last ring for which this server has the data.
    ready: u64,
    /// The same after a restart. Only then may others rely on it: the next ring needs the data of this one.
    saved: u64,
    joining: Option<Joining>,
    /// Everything up to here is durable.
    durable: Barrier,
    /// The servers whose data was copied for the newest ring.
    copied: BTreeSet<NodeId>,
    /// The other servers that have the data for the newest ring.
    others: BTreeSet<NodeId>,
    /// The administrator's request, and the ring that it asks for.
    asked: Option<(NodeId, u64, u64)>,
}

/// What must become durable so that a server has the data for a ring even after a restart.
enum Joining {
    Data(Barrier),
    /// The record that says so, and the number of the ring.
    Record(Barrier, u64),
}

fn servers_of(mask: i64) -> impl Iterator<Item = NodeId> + Clone {
    (0..63).filter(move |bit| mask >> bit & 1 == 1).map(NodeId)
}

impl Members {
    pub(super) fn new(setup: &Setup) -> Self {
        let ring = Ring::new(setup.cluster.members(), setup.number(&super::ABOUT, "virtual-nodes"));
        let counts = Counts::new(setup, setup.cluster.members.into());
        Self {
            setup: setup.clone(),
            rings: paxos::Server::new(setup),
            number: 0,
            ring: ring.clone(),
            counts,
            masks: BTreeMap::new(),
            previous: (ring, counts),
            ready: 0,
            saved: 0,
            joining: None,
            durable: Barrier::default(),
            copied: BTreeSet::new(),
            others: BTreeSet::new(),
            asked: None,
        }
    }

    /// The replicas of a key.
    pub(super) fn homes(&self, key: &str) -> Vec<NodeId> {
        let mut homes = self.ring.following(key);
        homes.truncate(self.counts.replicas);
        homes
    }

    fn turn(&mut self, number: u64, mask: i64) {
        let ring = Ring::new(servers_of(mask), self.setup.number(&super::ABOUT, "virtual-nodes"));
        let counts = Counts::new(&self.setup, servers_of(mask).count());
        self.previous = (std::mem::replace(&mut self.ring, ring), self.counts);
        (self.number, self.counts) = (number, counts);
        self.masks.insert(number, mask);
        self.copied.clear();
        self.others.clear();
    }

    /// Another server with the same ring says whether it has the data.
    pub(super) fn heard(&mut self, from: NodeId, ready: bool) {
        if ready {
            self.others.insert(from);
        }
    }

    pub(super) fn recover(&mut self, record: &Record) {
        match record {
            // After a power failure, a later record can be there without an earlier one.
            Record::Ring { number, members } if *number == self.number + 1 => self.turn(*number, *members),
            Record::Joined { number } if *number <= self.number => (self.ready, self.saved) = (*number, *number),
            _ => {}
        }
    }

    /// Whether this server has the data for the newest ring.
    pub(super) fn is_ready(&self) -> bool {
        self.ready == self.number
    }

    /// Whether this server will have the data for the newest ring even after a restart.
    pub(super) fn is_safe(&self) -> bool {
        self.saved == self.number
    }

    /// Whether enough previous replicas of each part of the ring were copied: any quorum of the old ring includes one.
    fn has_enough(&self) -> bool {
        let (ring, counts) = &self.previous;
        let (reads, writes) = counts.strict;
        ring.parts().all(|mut homes| {
            homes.truncate(counts.replicas);
            let least = homes.len() + 1 - reads.min(writes).min(homes.len());
            homes.iter().filter(|home| self.copied.contains(home)).count() >= least
        })
    }
}

impl Server {
    /// Passes an input on to the nested protocol, and adopts the rings that it has decided.
    pub(super) fn follow_rings(&mut self, input: &NodeInput<Message, Record>, out: &mut Out<'_>) {
        if let Some(input) = input.nested(RINGS) {
            out.nested(RINGS, |out| crate::node::Process::step(&mut self.members.rings, input, out));
        }
        while let Some(paxos::Choice::Int(mask)) = self.members.rings.chosen(self.members.number + 1) {
            self.adopt(self.members.number + 1, mask, out);
        }
    }

    /// The administrator wants the next ring to have these servers.
    pub(super) fn change_members(&mut self, from: NodeId, request: u64, servers: &[NodeId], out: &mut Out<'_>) {
        let members = &mut self.members;
        let has_data = |server: &NodeId| {
            if *server == self.setup.me { members.is_safe() } else { members.others.contains(server) }
        };
        let mask = servers.iter().fold(0, |mask, server| mask | 1i64 << server.0.min(62));
        // One change at a time: the next ring's data comes from this one.
        if mask == 0 || !members.ring.servers().iter().all(has_data) {
            return out.send(from, Message::Refused { request });
        }
        let next = members.number + 1;
        members.asked = Some((from, request, next));
        let propose = paxos::Message::Request { request, key: next, value: Some(paxos::Choice::Int(mask)) };
        out.send(self.setup.me, Message::carry(RINGS, propose));
    }

    /// A new ring: strict operations of the old one end here.
    pub(super) fn adopt(&mut self, number: u64, mask: i64, out: &mut Out<'_>) {
        self.members.turn(number, mask);
        self.replica.log_ring(Record::Ring { number, members: mask }, out);
        out.note("ring", [("number", number.into()), ("servers", (servers_of(mask).count() as u64).into())]);
        self.stop_jobs(out);
        if let Some((admin, request, _)) = self.members.asked.take_if(|(_, _, asked)| *asked <= number) {
            out.send(admin, Message::Kept { request, enough: true });
        }
        if !servers_of(mask).any(|server| server == self.setup.me) || self.setup.has(&mutants::JOINS_EMPTY) {
            self.has_data(out);
        }
        self.copy(out);
    }

    fn has_data(&mut self, out: &mut Out<'_>) {
        let members = &mut self.members;
        members.ready = members.number;
        members.joining = Some(Joining::Data(out.last_barrier()));
        out.note("joined", [("ring", members.number.into())]);
        self.data_is_durable(self.members.durable, out);
    }

    /// Everything up to a barrier is durable, maybe also the data for a ring.
    pub(super) fn data_is_durable(&mut self, barrier: Barrier, out: &mut Out<'_>) {
        let members = &mut self.members;
        members.durable = barrier;
        match members.joining {
            Some(Joining::Data(data)) if data <= barrier => {
                let number = members.ready;
                self.replica.log_ring(Record::Joined { number }, out);
                members.joining = Some(Joining::Record(out.last_barrier(), number));
            }
            Some(Joining::Record(record, number)) if record <= barrier => {
                members.saved = number;
                members.joining = None;
            }
            _ => {}
        }
    }

    /// Asks the previous replicas for data, if this server does not have it yet.
    pub(super) fn copy(&mut self, out: &mut Out<'_>) {
        let Members { number, ready, previous, copied, .. } = &self.members;
        if ready < number {
            for server in previous.0.servers().iter().filter(|server| !copied.contains(server)) {
                out.send(*server, Message::Copy { ring: *number });
            }
        }
    }

    /// Compares the sender's ring with the own one. Returns whether they are the same; otherwise one learns from the other.
    pub(super) fn same_ring(&mut self, from: NodeId, ring: u64, out: &mut Out<'_>) -> bool {
        let number = self.members.number;
        if ring < number {
            if let Some(members) = self.members.masks.get(&(ring + 1)) {
                out.send(from, Message::Ring { number: ring + 1, members: *members });
            }
        } else if ring > number {
            out.send(from, Message::Behind { ring: number });
        }
        ring == number
    }

    /// Whether this server takes part in an operation of a ring; weak operations have none.
    pub(super) fn takes_part(&mut self, from: NodeId, ring: Option<u64>, out: &mut Out<'_>) -> bool {
        let Some(ring) = ring else { return true };
        self.same_ring(from, ring, out) && self.members.ready >= ring
    }

    /// A server wants the data that it needs for its ring.
    pub(super) fn copy_to(&mut self, from: NodeId, ring: u64, out: &mut Out<'_>) {
        if !self.same_ring(from, ring, out) || self.members.ready + 1 < ring {
            return;
        }
        out.send_after(out.last_barrier(), from, Message::Copied { ring, versions: self.data_of(from) });
    }

    /// All that this server has of the keys of a replica.
    pub(super) fn data_of(&self, replica: NodeId) -> Vec<(String, Versions)> {
        let keys: BTreeSet<&String> =
            self.replica.data.keys().chain(self.replica.hints.keys().map(|(_, key)| key)).collect();
        let wanted = keys.into_iter().filter(|key| self.members.homes(key).contains(&replica));
        wanted.map(|key| (key.clone(), self.replica.read(key))).collect()
    }

    /// A previous replica has sent its data.
    pub(super) fn copied(&mut self, from: NodeId, ring: u64, versions: &[(String, Versions)], out: &mut Out<'_>) {
        if ring != self.members.number || self.members.ready >= ring {
            return;
        }
        for (key, versions) in versions {
            self.replica.keep(key, versions, None, &mut self.step, out);
        }
        self.members.copied.insert(from);
        if self.members.has_enough() {
            self.has_data(out);
        }
    }

    /// Keys that belong to other servers now become hints for them.
    pub(super) fn rehome(&mut self, out: &mut Out<'_>) {
        if self.members.ready < self.members.number {
            return;
        }
        let me = self.setup.me;
        let moved = |key: &&String| !self.members.homes(key).contains(&me);
        for key in self.replica.data.keys().filter(moved).cloned().collect::<Vec<_>>() {
            let homes = self.members.homes(&key);
            self.replica.move_out(&key, &homes, out);
            self.step.push(Event::Left { key });
        }
    }
}

carries!(Message::Rings(paxos::Message));
carries!(Record::Rings(paxos::Record));
