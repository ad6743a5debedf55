//! Raft's servers lose their disks in seeded schedules that lose, repeat and reorder messages, and change the members.

use causet_systems::algorithms::common::{Ask, Datum, Request, Write};
use causet_systems::algorithms::raft::{Message, Record, Server};
use causet_systems::node::{
    Barrier, Cluster, Effect, Effects, Field, Hand, MILLISECOND, NodeId, NodeInput, Process, Random, Recovered, Setup,
    SpanToken, Timer, guarded,
};
use std::collections::BTreeMap;

const ADMIN: NodeId = NodeId(100);

struct Node {
    server: Server,
    disk: Vec<Record>,
    barrier: Barrier,
    has_lost_disk: bool,
    is_rebuilding: bool,
}

struct World {
    nodes: Vec<Node>,
    flying: Vec<(NodeId, NodeId, Message)>,
    random: Random,
    now: u64,
    /// Whether a server is told that it has lost its disk.
    rebuilds: bool,
    changes_members: bool,
    leaders: BTreeMap<u64, NodeId>,
    applied: BTreeMap<u64, (String, Write)>,
    rebuilt: usize,
}

impl World {
    fn start(&mut self, at: usize) {
        let is_told = self.rebuilds && self.nodes[at].has_lost_disk;
        let options = is_told.then(|| ("@lost-disk".to_owned(), "1".to_owned())).into_iter().collect();
        let cluster = Cluster::new(self.nodes.len() as u16, 0);
        let setup = Setup { me: NodeId(at as u16), cluster, mutant: None, options };
        self.nodes[at].server = Server::group(&setup, cluster.members());
        self.nodes[at].barrier = Barrier(0);
        let records = self.nodes[at].disk.clone();
        self.input(at, NodeInput::Start(Recovered { records, blobs: Vec::new() }));
    }

    fn input(&mut self, at: usize, input: NodeInput<Message, Record>) {
        self.step(at, |server, out| server.step(input, out));
    }

    /// Asserts one leader in each term, and one command at each index.
    fn step(&mut self, at: usize, work: impl FnOnce(&mut Server, &mut Effects<'_, Message, Record>)) {
        let (Node { server, disk, barrier, is_rebuilding, .. }, me) = (&mut self.nodes[at], NodeId(at as u16));
        let (now, random) = (self.now, &mut self.random);
        let hand = Hand { now, elapsed: now, uncertainty: 0, span: SpanToken(0), random, next_barrier: barrier };
        let (mut out, mut durable) = (Effects::new(hand), None);
        server.begin_step();
        work(server, &mut out);
        for (index, command, _) in server.applied() {
            assert_eq!(self.applied.entry(*index).or_insert_with(|| command.clone()), command, "entry {index}");
        }
        for effect in out.into_list() {
            match effect {
                Effect::Send { to, message, .. } if to != ADMIN => self.flying.push((me, to, message)),
                Effect::Persist { barrier, records, replace, .. } => {
                    disk.retain(|_| !replace);
                    disk.extend(records);
                    durable = Some(barrier);
                }
                Effect::Note(note) => match (note.name, &note.fields[..]) {
                    ("elected", [(_, Field::Int(term))]) => assert_eq!(*self.leaders.entry(*term).or_insert(me), me),
                    ("rebuilt", _) => self.rebuilt += usize::from(std::mem::take(is_rebuilding)),
                    _ => {}
                },
                _ => {}
            }
        }
        if let Some(barrier) = durable {
            self.input(at, NodeInput::Durable(barrier));
        }
    }

    /// Messages to and from `slow` are held back.
    fn event(&mut self, number: i64, slow: NodeId) {
        let at = self.random.below(self.nodes.len() as u64) as usize;
        self.now += 5 * MILLISECOND;
        match self.random.below(200) {
            0 if self.nodes.iter().filter(|node| node.is_rebuilding).count() < self.nodes.len() / 2 => {
                let node = &mut self.nodes[at];
                node.disk.clear();
                node.has_lost_disk = true;
                node.is_rebuilding = self.rebuilds;
                self.start(at);
            }
            0..=2 => self.start(at),
            3..=12 => self.input(at, NodeInput::Timer(Timer::new("election"))),
            13..=20 => self.input(at, NodeInput::Timer(Timer::new("heartbeat"))),
            21..=30 => {
                let command = ("k".to_owned(), Write::Put(Datum::Int(number)));
                self.step(at, |server, out| _ = server.submit(command, out));
            }
            31..=34 if self.changes_members => {
                let mut members: Vec<NodeId> = (0..self.nodes.len() as u16).map(NodeId).collect();
                self.random.shuffle(&mut members);
                members.truncate(3 + self.random.below(2) as usize);
                let message = Message::Ask(Ask { sequence: number as u64, request: Request::Members(members) });
                self.input(at, NodeInput::Message { from: ADMIN, message });
            }
            fate => {
                let is_free = |at: &usize| self.flying[*at].0 != slow && self.flying[*at].1 != slow;
                let free: Vec<usize> = (0..self.flying.len()).filter(is_free).collect();
                let Some(&which) = self.random.pick(&free) else { return };
                let (from, to, message) =
                    if fate % 20 == 0 { self.flying[which].clone() } else { self.flying.swap_remove(which) };
                if fate % 10 != 1 {
                    self.input(to.index(), NodeInput::Message { from, message });
                }
            }
        }
    }
}

/// Returns how many servers were rebuilt, and how many commands were applied.
fn play(seed: u64, rebuilds: bool) -> (usize, usize) {
    let size = [3, 3, 5][seed as usize % 3];
    let node = |_| Node {
        server: Server::group(&Setup::default(), []),
        disk: Vec::new(),
        barrier: Barrier(0),
        has_lost_disk: false,
        is_rebuilding: false,
    };
    let mut world = World {
        nodes: (0..size).map(node).collect(),
        flying: Vec::new(),
        random: Random::new(seed),
        now: 0,
        rebuilds,
        changes_members: seed % 6 == 5,
        leaders: BTreeMap::new(),
        applied: BTreeMap::new(),
        rebuilt: 0,
    };
    (0..size).for_each(|at| world.start(at));
    for phase in 0..12 {
        let slow = NodeId(world.random.below(2 * size as u64) as u16);
        (0..300).for_each(|event| world.event(phase * 300 + event, slow));
    }
    (world.rebuilt, world.applied.len())
}

#[test]
fn a_rebuilt_server_breaks_no_promise_and_one_that_just_returns_does() {
    let seeds = if crate::stride() == 1 { 10_000 } else { 150 };
    let totals = (0..seeds).map(|seed| guarded(|| play(seed, true)).unwrap_or_else(|why| panic!("seed {seed}: {why}")));
    let (rebuilt, applied) = totals.fold((0, 0), |sum, more| (sum.0 + more.0, sum.1 + more.1));
    assert!(rebuilt > seeds as usize && applied > 10 * seeds as usize, "{rebuilt} {applied}");
    assert!((0..seeds).any(|seed| guarded(|| play(seed, false)).is_err()));
}
