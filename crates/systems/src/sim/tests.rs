//! Tests of the simulator with a minimal system that has servers, disks and clients.

use super::Recording;
use super::faults;
use super::{Cue, Load, SECOND, Schedule, SimConfig, When, Window, simulate};
use crate::node::record;
use crate::node::*;
use causet_checkers::history::Value;
use causet_report::registry::Entry;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Message {
    Add { request: u64 },
    Sum { request: u64, sum: u64 },
    Gossip { sum: u64, padding: String },
}

struct Server {
    setup: Setup,
    sum: u64,
}

struct Client {
    setup: Setup,
    request: u64,
}

const TICK: Timer = Timer::new("tick");
const PATIENCE: Timer = Timer::new("patience");

impl Process for Server {
    type Message = Message;
    type Record = u64;

    fn step(&mut self, input: NodeInput<Message, u64>, effects: &mut Effects<Message, u64>) {
        match input {
            NodeInput::Start(found) => {
                self.sum = found.records.last().copied().unwrap_or(0);
                effects.set_timer(TICK, SECOND / 20);
            }
            NodeInput::Message { from, message: Message::Add { request } } => {
                self.sum += 1;
                assert!(!self.setup.has(&FRAGILE) || self.sum < 20, "the sum is {}", self.sum);
                effects.note("add", [("sum", self.sum.into())]);
                effects.persist(vec![self.sum]);
                let barrier = effects.store_blob("sum", self.sum.to_le_bytes().to_vec());
                effects.send_after(barrier, from, Message::Sum { request, sum: self.sum });
            }
            NodeInput::Timer(_) => {
                for peer in self.setup.cluster.servers().filter(|peer| *peer != self.setup.me) {
                    effects.send(peer, Message::Gossip { sum: self.sum, padding: "-".repeat(100) });
                }
                effects.set_timer(TICK, SECOND / 20);
            }
            _ => {}
        }
    }

    fn message_name(message: &Message) -> &'static str {
        match message {
            Message::Add { .. } => "add",
            Message::Sum { .. } => "sum",
            Message::Gossip { .. } => "gossip",
        }
    }
}

impl Process for Client {
    type Message = Message;
    type Record = u64;

    fn step(&mut self, input: NodeInput<Message, u64>, effects: &mut Effects<Message, u64>) {
        match input {
            NodeInput::Invoke(operation) if operation.function == "add" => {
                self.request += 1;
                let servers = u64::from(self.setup.cluster.servers);
                let server = NodeId(effects.random().below(servers) as u16);
                effects.attempt(server);
                effects.send(server, Message::Add { request: self.request });
                effects.set_timer(PATIENCE, SECOND / 5);
            }
            NodeInput::Invoke(_) => effects.complete(Response::Fail),
            NodeInput::Message { message: Message::Sum { request, sum }, .. } if request == self.request => {
                self.request += 1;
                effects.cancel_timer(PATIENCE);
                effects.complete(Response::Ok(Value::Int(sum as i64)));
            }
            NodeInput::Timer(PATIENCE) => {
                self.request += 1;
                effects.complete(Response::Unknown);
            }
            _ => {}
        }
    }

    fn message_name(message: &Message) -> &'static str {
        Server::message_name(message)
    }
}

static FRAGILE: Mutant = Mutant { id: "fragile", summary: "", rule: "", anomaly: "", source: "", witness: "" };

static ABOUT: SystemInfo = SystemInfo {
    entry: Entry { id: "sums", summary: "", documentation: "", example: "" },
    servers: 4,
    workloads: &[Workload { id: "add", summary: "", next: |_| ClientOperation::new("add", None, Value::Nil) }],
    triggers: &["add"],
    reconfigure: |_, _, _| Some(ClientOperation::new("join", None, Value::Nil)),
    ..SystemInfo::EMPTY
};

/// Each server stores a number on its disk, in its log and in a blob. A client adds one at any server, which returns the sum.
/// The servers send their sums to each other, so that there are messages between servers.
static SUMS: Algorithm<Server, Client, NoWatch> = Algorithm {
    about: &ABOUT,
    server: |setup| Server { setup: setup.clone(), sum: 0 },
    client: |setup| Client { setup: setup.clone(), request: 0 },
    watch: |_| NoWatch,
};

fn config(seed: u64, schedule: Schedule) -> SimConfig {
    SimConfig {
        cluster: Cluster::new(4, 3),
        seed,
        mutant: None,
        options: Vec::new(),
        load: Load::Drawn { workload: ABOUT.workloads[0], keys: 1, operations: 600, burst: 1 },
        active_ns: 4 * SECOND,
        settle_ns: 10 * SECOND,
        schedule,
        storm: None,
        recording: Recording::Full,
        most_events: 1_000_000,
        measures_recovery: false,
    }
}

fn plan(fault: &'static faults::Fault, seed: u64) -> Schedule {
    let cluster = Cluster::new(4, 3);
    Schedule::plan(&[(fault, fault.knob.default)], seed, cluster, (SECOND / 2, 4 * SECOND), ABOUT.triggers)
}

#[test]
fn all_goes_well_without_faults() {
    let run = simulate(&SUMS, &config(1, Schedule::default()));
    assert_eq!(run.end, super::End::Done);
    assert_eq!(run.observed.performed.len(), 600);
    assert!(run.observed.performed.iter().all(|of| matches!(of.outcome, Response::Ok(_)) && of.attempts.len() == 1));
    assert_eq!(run.observed.liveness, Some(Ok(())));
}

/// Every kind of fault has an effect, and a second run has the same result.
#[test]
#[ignore = "slow"]
fn every_fault_acts_and_every_run_can_be_repeated() {
    for fault in faults::ALL {
        let id = fault.entry.id;
        let mut acted = 0;
        for seed in 1..=5 {
            let config = config(seed, plan(fault, seed));
            let (one, two) = (simulate(&SUMS, &config), simulate(&SUMS, &config));
            assert_eq!(format!("{one:?}"), format!("{two:?}"), "{id}, seed {seed}");
            acted += one.faults.iter().map(|fault| fault.activations).sum::<u64>();
            assert_eq!(one.observed.liveness, Some(Ok(())), "{id}, seed {seed}");
        }
        assert!(acted > 0, "{id} never acted");
    }
}

/// The nodes' own logical clocks equal the simulator's, under all faults.
#[test]
fn the_nodes_own_clocks_agree_with_the_truth() {
    let stride = if std::env::var_os("CAUSET_EXHAUSTIVE").is_some() { 1 } else { 5 };
    for fault in faults::ALL.iter().step_by(stride) {
        let run = simulate(&SUMS, &config(7, plan(fault, 7)));
        let record = run.observed.record.expect("it was asked for");
        for event in record.events() {
            let own: Vec<(u32, u64)> = event.own.vector.clone();
            let truth = record.vector(event).iter().enumerate().filter(|(_, count)| **count > 0);
            let truth: Vec<(u32, u64)> = truth.map(|(lane, count)| (lane as u32, u64::from(*count))).collect();
            assert_eq!(own, truth, "{}", fault.entry.id);
            assert_eq!(event.own.lamport, u64::from(event.lamport), "{}", fault.entry.id);
        }
    }
}

/// A crash does not lose acknowledged additions, since servers respond only after the data is durable.
#[test]
#[ignore = "slow"]
fn crashes_keep_what_was_acknowledged_and_lying_disks_do_not() {
    let worst_fall = |id: &str| {
        let fault = faults::by_id(id).expect("it is there");
        let falls = (1..30).map(|seed| {
            let run = simulate(&SUMS, &config(seed, plan(fault, seed)));
            let mut best = [0; 4];
            let mut fall = 0;
            for of in &run.observed.performed {
                if let (Response::Ok(Value::Int(sum)), Some(attempt)) = (&of.outcome, of.attempts.last()) {
                    let best = &mut best[attempt.server.index()];
                    // There are three clients: concurrent responses may be in any order.
                    fall = fall.max(*best - *sum);
                    *best = (*best).max(*sum);
                }
            }
            fall
        });
        falls.max().unwrap_or(0)
    };
    assert!(worst_fall("crash") <= 3, "{}", worst_fall("crash"));
    assert!(worst_fall("torn-write") <= 3);
    assert!(worst_fall("wipe") > 10);
}

/// A window that waits for a note opens when the note occurs.
#[test]
fn events_open_windows() {
    let when = When::On(Cue { node: Some(NodeId(2)), ..Cue::new("add", 5) });
    let window = Window { fault: "crash", nodes: vec![], role: None, when, duration_ns: SECOND, amount: 1.0 };
    let run = simulate(&SUMS, &config(3, Schedule { windows: vec![window] }));
    assert_eq!((run.faults[0].nodes.clone(), run.faults[0].activations), (vec![NodeId(2)], 1));
    assert_eq!(run.faults[0].end_ns - run.faults[0].start_ns.expect("it opened"), SECOND);
}

/// A panic in a step is reported as a violated invariant of the algorithm, and the node crashes.
#[test]
fn a_panic_is_a_broken_invariant() {
    let config = SimConfig { mutant: Some(&FRAGILE), ..config(5, Schedule::default()) };
    let run = simulate(&SUMS, &config);
    let [(broken, _, node)] = &run.observed.broken[..] else {
        panic!("one invariant is violated: {:?}", run.observed.broken)
    };
    assert_eq!(broken.invariant, PANIC);
    let name = config.cluster.name(*node).to_string();
    assert!(broken.detail.starts_with(&format!("{name}: the sum is 20")), "{}", broken.detail);
    let incarnations =
        run.observed.record.expect("all is recorded").lanes().iter().filter(|lane| lane.node == *node).count();
    assert!(incarnations > 1, "it starts again");
}

/// The span that receives a message is a child of the sending span, or linked to it, and has the same `tracestate`.
/// The receiver takes all this from the bytes of the message.
#[test]
fn what_arrives_says_whose_doing_it_is() {
    let run = simulate(&SUMS, &config(6, plan(faults::by_id("duplicate").expect("it is there"), 6)));
    let record = run.observed.record.expect("all is recorded");
    let (events, spans) = (record.events(), record.spans());
    let (mut parents, mut links) = (0, 0);
    for event in events.iter().filter(|event| event.kind == record::RecordedKind::Receive) {
        let span = &spans[event.span as usize];
        let sender = &spans[events[event.peer as usize - 1].span as usize];
        assert_eq!(&*span.state, "causet=seed:6");
        match span.kind {
            record::SpanRole::Server => {
                assert_eq!((span.trace, span.parent), (sender.trace, sender.id));
                parents += 1;
            }
            record::SpanRole::Consumer => {
                let link = span.link.expect("a peer's message has a context");
                assert_eq!((link.trace_id, link.parent_id), (sender.trace, sender.id));
                links += 1;
            }
            _ => assert!(span.link.is_none()),
        }
    }
    assert!(parents > 100 && links > 100, "{parents} {links}");
}

/// A window can be removed from a chain, and may only depend on earlier windows.
#[test]
fn chains_are_taken_apart_and_checked() {
    let link = |after| {
        let when = When::On(Cue { after, ..Cue::new("add", 1) });
        Window { fault: "crash", nodes: vec![], role: None, when, duration_ns: SECOND, amount: 1.0 }
    };
    let chain = |links: &[Option<usize>]| Schedule { windows: links.iter().copied().map(link).collect() };
    let whole = chain(&[None, Some(0), Some(1), Some(0)]);
    assert_eq!(whole.check(Cluster::new(4, 3)), Ok(()));
    assert_eq!(whole.without(1), chain(&[None, Some(0), Some(0)]));
    assert_eq!(whole.without(0), chain(&[None, Some(0), None]));
    assert!(chain(&[Some(0)]).check(Cluster::new(4, 3)).is_err());
    assert!(chain(&[None, Some(7)]).check(Cluster::new(4, 3)).is_err());
}
