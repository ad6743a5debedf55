//! Servers of whole systems lose their disks, in seeded schedules with crashes and with lost, repeated and very late
//! messages. Each run is checked like one of the simulator: its history, its invariants and its progress.

use causet_checkers::Shrink;
use causet_checkers::history::Value;
use causet_lab::judge;
use causet_systems::algorithms::by_id;
use causet_systems::node::host::{
    ClockReading, DiskContents, DiskWrite, Environment, HALT, Host, HostInput, NewWrite, Parcel,
};
use causet_systems::node::record::{Incarnation, Recording};
use causet_systems::node::{
    ClientOperation, Cluster, Draw, Field, MILLISECOND, NodeId, Note, Random, Response, Setup, System, Timer,
};
use std::collections::{BTreeMap, BTreeSet};

const FAULTS_END: u64 = 5000 * MILLISECOND;
/// By then, all servers must be rebuilt.
const END: u64 = 60_000 * MILLISECOND;

/// Whether a message with this sender, receiver and name is held back.
type HoldRule = fn(u16, u16, &str) -> bool;

enum Event {
    Message(Parcel),
    Timer(Timer, u64),
    /// With the incarnation that wrote it.
    Written(u32, NewWrite),
    Call,
    Fault,
}

#[derive(Default)]
struct Disk {
    logs: BTreeMap<u32, Vec<u8>>,
    incarnation: u32,
    was_lost: bool,
}

struct Network {
    now: u64,
    random: Random,
    /// By time and number.
    events: BTreeMap<(u64, u64), (NodeId, Event)>,
    planned: u64,
    disks: Vec<Disk>,
    /// The links on which messages take up to a second.
    slow: BTreeSet<(NodeId, NodeId)>,
    is_lossy: bool,
    rebuilding: BTreeSet<NodeId>,
    rebuilt: usize,
    /// Why a server has halted.
    halt: Option<&'static str>,
}

impl Network {
    fn plan(&mut self, after: u64, node: NodeId, event: Event) {
        self.planned += 1;
        self.events.insert((self.now + after, self.planned), (node, event));
    }

    fn any_server(&mut self) -> NodeId {
        NodeId(self.random.below(self.disks.len() as u64) as u16)
    }
}

impl Environment for Network {
    fn clocks(&self, _: NodeId) -> ClockReading {
        ClockReading { true_ns: self.now, now: self.now, elapsed: self.now, ..ClockReading::default() }
    }

    fn send(&mut self, parcel: Parcel) {
        let longest = if self.slow.contains(&(parcel.from, parcel.to)) { 1000 } else { 4 };
        let copies = match self.random.below(40) {
            0 if self.is_lossy => 0,
            1 => 2,
            _ => 1,
        };
        for _ in 0..copies {
            let after = self.random.between(longest * MILLISECOND / 8, longest * MILLISECOND);
            self.plan(after, parcel.to, Event::Message(parcel.clone()));
        }
    }

    fn set_timer(&mut self, node: NodeId, timer: Timer, number: u64, after: u64) {
        self.plan(after, node, Event::Timer(timer, number));
    }

    fn write(&mut self, by: Incarnation, write: NewWrite) {
        self.plan(MILLISECOND, by.node, Event::Written(self.disks[by.node.index()].incarnation, write));
    }

    fn load_blob(&mut self, _: Incarnation, name: String) {
        panic!("these systems have no blobs, but {name} is read");
    }

    fn noted(&mut self, node: NodeId, note: &Note) {
        self.rebuilt += usize::from(note.name == "rebuilt" && self.rebuilding.remove(&node));
        if let (HALT, [(_, Field::Word(why))]) = (note.name, &note.fields[..]) {
            self.halt = Some(why);
        }
    }

    fn completed(&mut self, client: NodeId, _: &Response) {
        let pause = self.random.below(100 * MILLISECOND);
        self.plan(pause, client, Event::Call);
    }
}

struct World {
    system: &'static dyn System,
    host: Host<'static>,
    network: Network,
    /// Whether a server is told that it has lost its disk.
    rebuilds: bool,
    calls: u64,
    held: Vec<(NodeId, Event)>,
}

impl World {
    fn new(id: &str, setup: Setup, seed: u64) -> Self {
        let (system, cluster) = (by_id(id).unwrap(), setup.cluster);
        let network = Network {
            now: 0,
            random: Random::new(seed),
            events: BTreeMap::new(),
            planned: 0,
            disks: cluster.servers().map(|_| Disk::default()).collect(),
            slow: BTreeSet::new(),
            is_lossy: true,
            rebuilding: BTreeSet::new(),
            rebuilt: 0,
            halt: None,
        };
        let host = Host::new(system, setup, seed, Recording::History);
        let mut world = Self { system, host, network, rebuilds: true, calls: 0, held: Vec::new() };
        cluster.servers().for_each(|server| world.restart(server));
        for client in cluster.servers..cluster.servers + cluster.clients {
            world.host.start(&mut world.network, NodeId(client), DiskContents::default());
        }
        world
    }

    /// A world without random faults, whose clients call nothing.
    fn quiet(id: &str, servers: u16) -> Self {
        let mut world = Self::new(id, Setup { cluster: Cluster::new(servers, 2), ..Setup::default() }, 1);
        world.network.is_lossy = false;
        world
    }

    fn wipe(&mut self, server: NodeId) {
        self.network.rebuilding.extend(self.rebuilds.then_some(server));
        self.network.disks[server.index()].logs.clear();
        self.network.disks[server.index()].was_lost = true;
        self.restart(server);
    }

    /// Runs for some milliseconds. Inputs that are held back wait for the next run; a timer counts as a message `timer`
    /// of a node to itself.
    fn run(&mut self, duration: u64, holds: HoldRule) {
        let (end, reader) = (self.network.now + duration * MILLISECOND, self.system.server(&self.any_setup()));
        std::mem::take(&mut self.held).into_iter().for_each(|(node, event)| self.network.plan(0, node, event));
        while let Some(next) = self.network.events.first_entry().filter(|next| next.key().0 <= end) {
            let is_held = match next.get() {
                (to, Event::Message(parcel)) => holds(parcel.from.0, to.0, reader.describe(&parcel.frame, false).0),
                (node, Event::Timer(..)) => holds(node.0, node.0, "timer"),
                (_, event) => matches!(event, Event::Call),
            };
            if is_held { self.held.push(next.remove()) } else { self.step() }
        }
    }

    fn any_setup(&self) -> Setup {
        Setup { cluster: Cluster::new(self.network.disks.len() as u16, 0), ..Setup::default() }
    }

    /// A client of Paxos proposes a value at this server.
    fn propose(&mut self, client: u16, server: u16, value: i64) {
        let operation = ClientOperation::new("propose", Some(Value::Int(0)), Value::Int(value));
        let input = self.host.call(NodeId(client), operation, self.network.now);
        self.host.step(&mut self.network, NodeId(client), &input);
        for (node, event) in self.network.events.values_mut() {
            if let Event::Message(parcel) = event
                && parcel.from.0 == client
            {
                (*node, parcel.to) = (NodeId(server), NodeId(server));
            }
        }
    }

    fn restart(&mut self, server: NodeId) {
        self.host.crash(&self.network, server);
        let disk = &mut self.network.disks[server.index()];
        disk.incarnation += 1;
        let log: Vec<u8> = disk.logs.values().flatten().copied().collect();
        self.host.set_option("@lost-disk", if disk.was_lost && self.rebuilds { "1" } else { "" }.to_owned());
        self.host.start(&mut self.network, server, DiskContents { durable: log.len(), log, ..DiskContents::default() });
    }

    fn fault(&mut self) {
        let network = &mut self.network;
        if network.now >= FAULTS_END {
            network.is_lossy = false;
            return network.slow.clear();
        }
        let (server, pause) = (network.any_server(), network.random.below(200 * MILLISECOND));
        network.plan(pause, server, Event::Fault);
        let servers = (0..network.disks.len() as u16).map(NodeId);
        match network.random.below(10) {
            0..3 if network.rebuilding.len() < network.disks.len() / 2 || network.rebuilding.contains(&server) => {
                self.wipe(server);
            }
            3 => self.restart(server),
            4 => network.slow = servers.flat_map(|other| [(server, other), (other, server)]).collect(),
            5 | 6 => {
                let other = network.any_server();
                network.slow.extend([(server, other), (other, server)]);
            }
            7 | 8 => network.slow.clear(),
            _ => {}
        }
    }

    fn step(&mut self) {
        let ((now, _), (node, event)) = self.network.events.pop_first().unwrap();
        self.network.now = now;
        let input = match event {
            Event::Message(parcel) => HostInput::Message(parcel),
            Event::Timer(timer, number) => HostInput::Timer { timer, number },
            Event::Written(incarnation, NewWrite { barrier, data: DiskWrite::Log { log, frames, replace }, .. })
                if incarnation == self.network.disks[node.index()].incarnation =>
            {
                let log = self.network.disks[node.index()].logs.entry(log.number()).or_default();
                if replace {
                    log.clear();
                }
                log.extend(frames.concat());
                HostInput::Durable(barrier)
            }
            Event::Written(..) => return,
            Event::Call => {
                self.calls += 1;
                let mut draw = Draw { random: &mut self.network.random, client: 0, unique: self.calls, keys: 3 };
                self.host.call(node, (self.system.about().workloads[0].next)(&mut draw), now)
            }
            Event::Fault => return self.fault(),
        };
        self.host.step(&mut self.network, node, &input);
    }
}

/// Returns how many servers were rebuilt, or the violation.
fn play(id: &str, seed: u64, rebuilds: bool) -> Result<usize, String> {
    let (system, cluster) = (by_id(id).unwrap(), Cluster::new([3, 3, 5][seed as usize % 3], 3));
    let options = [("snapshot-after", ["8", "1000"]), ("piece", ["200", "100000"])];
    let mut options = options.map(|(name, values)| (name.to_owned(), values[seed as usize % 2].to_owned())).to_vec();
    let reads = system.about().options.iter().find(|option| option.name == "reads" && seed % 4 >= 2);
    options.extend(reads.map(|reads| (reads.name.to_owned(), reads.tries[0].to_owned())));
    let mut world = World::new(id, Setup { cluster, options, ..Setup::default() }, seed);
    world.rebuilds = rebuilds;
    for client in (cluster.servers..cluster.servers + cluster.clients).map(NodeId) {
        world.network.plan(0, client, Event::Call);
    }
    world.network.plan(400 * MILLISECOND, NodeId(0), Event::Fault);
    let is_over = |World { network, host, .. }: &World| {
        let has_settled = || network.now > FAULTS_END && network.rebuilding.is_empty() && host.unsettled().is_none();
        network.now > END || network.halt.is_some() || !host.broken().is_empty() || has_settled()
    };
    while !is_over(&world) {
        world.step();
    }
    let World { host, network, .. } = world;
    let judgement = judge(system, &host.finish(&network, None), Shrink::Off);
    match (judgement.wrong.first(), network.halt) {
        (Some((_, property, detail)), _) => Err(format!("{property}: {detail}")),
        // A chain may have shrunk to the server that loses its disk.
        (_, Some(why)) if !why.starts_with("the chain consisted of this server alone") => Err(why.to_owned()),
        _ if network.now > END => Err(format!("no progress; being rebuilt: {:?}", network.rebuilding)),
        _ => Ok(network.rebuilt),
    }
}

fn assert_safe_only_with_rebuild(id: &str) {
    let seeds = if crate::stride() == 1 { 300 } else { 15 };
    let rebuilt = (0..seeds).map(|seed| play(id, seed, true).unwrap_or_else(|why| panic!("seed {seed}: {why}")));
    let rebuilt: usize = rebuilt.sum();
    assert!(rebuilt > seeds as usize, "{rebuilt}");
    let is_unsafe = |seed| play(id, seed, false).is_err_and(|why| !why.starts_with("no progress"));
    assert!((0..seeds).any(is_unsafe));
}

#[test]
fn paxos_survives_lost_disks_only_with_a_rebuild() {
    assert_safe_only_with_rebuild("paxos");
}

#[test]
fn multi_paxos_survives_lost_disks_only_with_a_rebuild() {
    assert_safe_only_with_rebuild("multi-paxos");
}

#[test]
fn zab_survives_lost_disks_only_with_a_rebuild() {
    assert_safe_only_with_rebuild("zab");
}

#[test]
fn chain_survives_lost_disks_only_with_a_rebuild() {
    assert_safe_only_with_rebuild("chain");
}

#[test]
fn a_lost_acceptance_does_not_complete_a_quorum_after_the_rebuild() {
    let mut world = World::quiet("paxos", 3);
    world.propose(3, 0, 1);
    let only_n3_accepts: HoldRule = |_, to, name| name == "timer" || name == "accept" && to != 2;
    world.run(50, only_n3_accepts);
    world.wipe(NodeId(2));
    world.run(50, only_n3_accepts);
    assert_eq!(world.network.rebuilt, 1);
    // If n2 accepted the value now, n1 would count a majority, of which n1 and n3 know nothing.
    world.run(50, |_, to, name| name == "timer" || name == "chosen" || name == "accept" && to == 0);
    world.propose(4, 2, 2);
    world.run(50, |from, to, name| name == "timer" || to == 1 || from == 0 && ["accept", "chosen"].contains(&name));
    assert_eq!(world.host.broken(), []);
    assert_eq!(world.host.operations().performed()[1].outcome, Response::Ok(Value::Int(2)));
}

/// Random schedules seldom reach the violations that these conditions prevent.
#[test]
fn a_rebuild_of_n3_waits_for_what_its_safety_needs() {
    let cases: [(&str, u16, HoldRule); 6] = [
        // The silent server may have a lost promise.
        ("paxos", 5, |from, to, _| (from, to) == (0, 2)),
        ("multi-paxos", 5, |from, to, _| (from, to) == (0, 2)),
        ("zab", 5, |from, to, _| (from, to) == (0, 2)),
        // Two servers say their terms, which is no quorum.
        ("raft", 5, |from, to, name| from == 2 && to > 2 && name == "heartbeat"),
        // The new leader can't commit without n3.
        ("raft", 3, |from, to, name| from != 2 && to != 2 && name == "append-entries"),
        ("chain", 3, |_, _, name| name == "state-piece"),
    ];
    for (id, servers, holds) in cases {
        let mut world = World::quiet(id, servers);
        world.host.ignore_invariants();
        world.run(600, |_, _, _| false);
        world.wipe(NodeId(2));
        world.run(1500, holds);
        assert_eq!(world.network.rebuilt, 0, "{id} with {servers}");
        world.run(1500, |_, _, _| false);
        assert_eq!(world.network.rebuilt, 1, "{id} with {servers}");
    }
}

#[test]
fn a_chain_keeps_a_silent_server_as_long_as_its_option_says() {
    let options = vec![("silence".to_owned(), "2s".to_owned())];
    let mut world = World::new("chain", Setup { cluster: Cluster::new(3, 2), options, ..Setup::default() }, 1);
    world.network.is_lossy = false;
    world.run(1500, |_, _, name| name == "alive");
    assert_eq!(world.host.with_role("middle").len(), 1);
    world.run(1500, |_, _, name| name == "alive");
    assert_eq!(world.host.with_role("head"), world.host.with_role("tail"));
}

#[test]
fn the_last_member_of_a_chain_does_not_return_without_its_data() {
    let mut world = World::quiet("chain", 3);
    world.run(1500, |_, _, name| name == "alive");
    let last = world.host.with_role("head");
    assert_eq!(last, world.host.with_role("tail"));
    world.wipe(last[0]);
    world.run(1500, |_, _, _| false);
    assert_eq!(world.network.rebuilt, 0);
    assert!(world.network.halt.unwrap().starts_with("the chain consisted of this server alone"));
}
