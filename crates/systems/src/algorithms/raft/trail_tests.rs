//! A follower gets a snapshot while more is written than the leader keeps in memory.

use super::{Message, Record, Role, Server};
use crate::algorithms::common::multi_key::{MultiKv, Update};
use crate::algorithms::common::{Ask, Datum, Request};
use crate::node::database::{ScratchFile, Spill};
use crate::node::{
    Barrier, Cluster, Effect, Effects, Hand, MILLISECOND, NodeId, NodeInput, Process, Random, Recovered, Setup,
    SpanToken, Timer,
};
use std::collections::{BTreeMap, VecDeque};

const LEADER: NodeId = NodeId(0);
const LAGGARD: NodeId = NodeId(2);

#[derive(Debug)]
struct Blocks {
    blocks: BTreeMap<u64, Vec<u8>>,
    database_bytes: u64,
}

impl ScratchFile for Blocks {
    fn block(&self, number: u64) -> Option<Vec<u8>> {
        self.blocks.range(..=number).next_back().map(|(_, bytes)| bytes.clone())
    }

    fn bytes(&self) -> u64 {
        self.blocks.values().map(|bytes| bytes.len() as u64).sum()
    }

    fn database_bytes(&self) -> u64 {
        self.database_bytes
    }
}

struct Parcel {
    from: NodeId,
    to: NodeId,
    message: Message<MultiKv>,
}

/// Three servers, of which the leader has its state on disk.
struct Group {
    servers: Vec<Server<MultiKv>>,
    barriers: [Barrier; 3],
    random: Random,
    elapsed: u64,
    flying: VecDeque<Parcel>,
    spills: Vec<Spill>,
    writes: u64,
    installed: usize,
}

impl Group {
    /// The laggard has the first piece of a snapshot, and has heard nothing of the 80 MiB that were written since.
    fn in_transfer() -> Self {
        let options = [("most-uncommitted", "16777216"), ("transfer", "paced")];
        let options = Vec::from_iter(options.map(|(name, value)| (name.to_owned(), value.to_owned())));
        let setup = |me| Setup { me: NodeId(me), cluster: Cluster::new(3, 0), mutant: None, options: options.clone() };
        let mut group = Self {
            servers: (0..3).map(|me| Server::new(&setup(me))).collect(),
            barriers: [Barrier(0); 3],
            random: Random::new(1),
            elapsed: 0,
            flying: VecDeque::new(),
            spills: Vec::new(),
            writes: 0,
            installed: 0,
        };
        (0..3).for_each(|node| group.step(NodeId(node), NodeInput::Start(Recovered::default())));
        group.servers[0].is_on_disk = true;
        group.servers[0].options.compaction.keep_state_on_disk();

        group.tick("election", 1000);
        group.deliver(|parcel| parcel.to != LAGGARD);
        group.tick("quorum", 0);

        // The log no longer continues the first snapshot that the laggard was offered.
        group.write_mebibytes(110);
        assert!(group.spills.is_empty(), "nothing is kept for a server that is down");

        for _ in 0..3 {
            group.tick("heartbeat", 1000);
            group.deliver(|parcel| !matches!(&parcel.message, Message::Install { piece, .. } if piece.offset > 0));
        }
        group.write_mebibytes(80);
        group
    }

    fn step(&mut self, node: NodeId, input: NodeInput<Message<MultiKv>, Record<MultiKv>>) {
        let mut effects = Effects::new(Hand {
            now: self.elapsed,
            elapsed: self.elapsed,
            uncertainty: 0,
            span: SpanToken(0),
            random: &mut self.random,
            next_barrier: &mut self.barriers[node.index()],
        });
        self.servers[node.index()].step(input, &mut effects);
        self.spills.extend(effects.take_checkpoints().into_iter().filter_map(|checkpoint| checkpoint.spill));

        for effect in effects.into_list() {
            match effect {
                Effect::Send { to, message, .. } if to.index() < 3 => {
                    self.flying.push_back(Parcel { from: node, to, message });
                }
                Effect::Persist { barrier, .. } => self.step(node, NodeInput::Durable(barrier)),
                Effect::Note(note) if note.name == "installed" => self.installed += 1,
                _ => {}
            }
        }
    }

    fn tick(&mut self, timer: &'static str, after_ms: u64) {
        self.elapsed += after_ms * MILLISECOND;
        self.step(LEADER, NodeInput::Timer(Timer::new(timer)));
    }

    fn deliver(&mut self, arrives: impl Fn(&Parcel) -> bool) {
        while let Some(parcel) = self.flying.pop_front() {
            if arrives(&parcel) {
                self.step(parcel.to, NodeInput::Message { from: parcel.from, message: parcel.message });
            }
        }
    }

    fn write_mebibytes(&mut self, count: usize) {
        for _ in 0..count {
            self.writes += 1;
            let value = Datum::Text(format!("{:08}", self.writes).repeat(1 << 17));
            let ask = Ask { sequence: self.writes, request: Request::Write(("k".to_owned(), Update::Put(value))) };
            self.step(LEADER, NodeInput::Message { from: NodeId(1000), message: Message::Ask(ask) });
            self.deliver(|parcel| parcel.to != LAGGARD);
        }
    }

    fn write_spills(&mut self, database_bytes: u64, damage: impl Fn(&mut Vec<u8>)) {
        assert!(!self.spills.is_empty());
        for spill in self.spills.drain(..) {
            spill.write_with(|blocks| {
                let mut blocks = BTreeMap::from_iter(blocks);
                blocks.values_mut().for_each(&damage);
                Some(Box::new(Blocks { blocks, database_bytes }))
            });
        }
    }

    fn run_heartbeats(&mut self) {
        for _ in 0..8 {
            self.tick("heartbeat", 1000);
            self.deliver(|_| true);
        }
        self.tick("quorum", 0);
    }

    fn has_trail(&self) -> bool {
        matches!(&self.servers[0].role, Role::Leader(leader) if leader.trail.first().is_some())
    }

    /// Returns how many snapshots the laggard has needed.
    fn catch_up(&mut self) -> usize {
        self.run_heartbeats();
        assert_eq!(self.servers[2].applied, self.writes + 1);
        assert!(self.servers[2].store == self.servers[0].store);
        assert!(!self.has_trail());
        self.installed
    }
}

#[test]
fn a_follower_catches_up_with_one_snapshot_even_if_it_pauses_and_the_disk_is_slow() {
    let mut group = Group::in_transfer();
    for _ in 0..2 {
        group.tick("heartbeat", 1000);
        group.deliver(|parcel| parcel.to != LAGGARD);
        group.tick("quorum", 0);
    }

    group.run_heartbeats();
    assert_eq!(group.installed, 1);
    assert!(group.servers[2].applied < group.servers[0].log.base().0);

    group.write_spills(1 << 30, |_| {});
    assert_eq!(group.catch_up(), 1);
}

#[test]
fn a_trail_that_outgrows_the_database_is_dropped() {
    let mut group = Group::in_transfer();
    group.write_spills(10 << 20, |_| {});
    group.tick("quorum", 0);
    assert!(!group.has_trail());
    assert_eq!(group.catch_up(), 2);
}

#[test]
fn a_corrupt_trail_is_replaced_by_a_snapshot() {
    let mut group = Group::in_transfer();
    group.write_spills(1 << 30, |block| block[100] ^= 1);
    assert_eq!(group.catch_up(), 2);
}

#[test]
fn a_follower_that_stays_silent_loses_its_trail() {
    let mut group = Group::in_transfer();
    for expects_trail in [true, true, false] {
        group.tick("heartbeat", 6000);
        group.deliver(|parcel| parcel.to != LAGGARD);
        group.tick("quorum", 0);
        assert_eq!(group.has_trail(), expects_trail);
    }
    assert_eq!(group.catch_up(), 1);
}
