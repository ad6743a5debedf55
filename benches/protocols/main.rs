//! The cost of consensus for each protocol and cluster size, with the same simulated network and disks: messages, round
//! trips and latency of an operation, operations per second of CPU time, and the downtime after a crash of the leader.
//!
//!     cargo bench --bench protocols

use causet_checkers::history::Value;
use causet_lab::{Experiment, FaultChoice};
use causet_systems::algorithms;
use causet_systems::node::record::{EventRow, RecordedKind, Recorder};
use causet_systems::node::{ClientOperation, Draw, NodeId, Response, System, Workload};
use causet_systems::sim::{Recording, Run, SECOND, Schedule, When, Window, simulate};
use cpu_time::ProcessTime;

/// The compared systems, as far as they exist.
const SYSTEMS: &[&str] = &["raft", "multi-paxos", "zab", "paxos"];
const NODES: &[u16] = &[3, 5, 7];
/// When the leader crashes, and for how long.
const CRASH: (u64, u64) = (5 * SECOND, 3 * SECOND);

/// A write, then a read of the same key.
static STORE: Workload = Workload {
    id: "alternate",
    summary: "put, get, put, get",
    next: |draw: &mut Draw<'_>| {
        let key = Some(Value::str(&draw.key()));
        if draw.unique % 2 == 1 {
            ClientOperation::new("put", key, Value::Int(draw.unique as i64))
        } else {
            ClientOperation::new("get", key, Value::Nil)
        }
    },
};

/// A proposal, then a read of the decision; each key is decided once.
static DECISIONS: Workload = Workload {
    id: "alternate",
    summary: "propose, learn, propose, learn",
    next: |draw: &mut Draw<'_>| {
        let key = Some(Value::str(&format!("k{}", draw.unique.div_ceil(2))));
        if draw.unique % 2 == 1 {
            ClientOperation::new("propose", key, Value::Int(draw.unique as i64))
        } else {
            ClientOperation::new("learn", key, Value::Nil)
        }
    },
};

fn main() {
    if !std::env::args().any(|argument| argument == "--bench") {
        return;
    }
    println!(
        "| system | nodes | write: messages | round trips | ms | read: messages | round trips | ms \
         | operations per CPU second | leader change, ms |"
    );
    println!("|---|---|---|---|---|---|---|---|---|---|");
    for system in SYSTEMS.iter().filter_map(|id| algorithms::by_id(id)) {
        for nodes in NODES {
            let [write, read] = costs(system, *nodes);
            println!(
                "| {} | {nodes} | {:.1} | {:.2} | {:.2} | {:.1} | {:.2} | {:.2} | {:.0} | {:.0} |",
                system.about().entry.id,
                write.messages,
                write.round_trips,
                write.milliseconds,
                read.messages,
                read.round_trips,
                read.milliseconds,
                throughput(system, *nodes),
                leader_change(system, *nodes)
            );
        }
    }
}

fn experiment(system: &'static dyn System, nodes: u16, seed: u64) -> Experiment {
    let decides = system.about().promises.iter().any(|promise| promise.model == "consensus");
    Experiment {
        servers: nodes,
        workload: if decides { &DECISIONS } else { &STORE },
        faults: FaultChoice::Kinds(Vec::new()),
        ..Experiment::new(system, seed)
    }
}

fn run(experiment: &Experiment, recording: Recording) -> Run {
    simulate(experiment.system, &experiment.config(recording))
}

/// The average cost of an operation.
#[derive(Clone, Copy, Default)]
struct Cost {
    operations: f64,
    messages: f64,
    round_trips: f64,
    milliseconds: f64,
}

/// The cost of writes and of reads, with one operation at a time.
fn costs(system: &'static dyn System, nodes: u16) -> [Cost; 2] {
    let mut costs = [Cost::default(); 2];
    for seed in 1..=5 {
        let experiment = Experiment { clients: 1, operations: 400, ..experiment(system, nodes, seed) };
        let run = run(&experiment, Recording::Full);
        let Some(record) = &run.observed.record else { continue };
        let causes = Causes::new(record);
        // The first operations wait for the first leader.
        for (at, of) in run.observed.performed.iter().enumerate().skip(20) {
            let (Some(end), Some(hops)) = (of.return_ns, causes.hops[at]) else { continue };
            let cost = &mut costs[at % 2];
            cost.operations += 1.0;
            cost.messages += causes.messages[at] as f64;
            cost.round_trips += hops as f64 / 2.0;
            cost.milliseconds += (end - of.call_ns) as f64 / 1e6;
        }
    }
    costs.map(|of| Cost {
        operations: of.operations,
        messages: of.messages / of.operations,
        round_trips: of.round_trips / of.operations,
        milliseconds: of.milliseconds / of.operations,
    })
}

/// For each operation of the only client: the number of messages that it caused, and the length of the longest chain of
/// messages between its call and its return. Messages caused by timers do not belong to an operation.
struct Causes {
    messages: Vec<u64>,
    hops: Vec<Option<u64>>,
}

impl Causes {
    fn new(record: &Recorder) -> Self {
        let mut causes = Self { messages: Vec::new(), hops: Vec::new() };
        // For each lane: the operation that the step belongs to, and the number of messages in the chain that led to
        // it.
        let mut now: Vec<Option<(usize, u64)>> = vec![None; record.lanes().len()];
        let mut of: Vec<Option<(usize, u64)>> = Vec::with_capacity(record.events().len());
        let peer = |of: &[Option<(usize, u64)>], row: &EventRow| of.get((row.peer as usize).wrapping_sub(1)).copied();
        for row in record.events() {
            let lane = &mut now[row.lane as usize];
            match row.kind {
                RecordedKind::Invoke => {
                    *lane = Some((causes.messages.len(), 0));
                    causes.messages.push(0);
                    causes.hops.push(None);
                }
                RecordedKind::Receive => {
                    *lane = peer(&of, row).flatten().map(|(operation, hops)| (operation, hops + 1));
                }
                RecordedKind::Durable => *lane = peer(&of, row).flatten(),
                RecordedKind::Start | RecordedKind::TimerFire => *lane = None,
                RecordedKind::Send => {
                    if let Some((operation, _)) = lane {
                        causes.messages[*operation] += 1;
                    }
                }
                RecordedKind::Complete => {
                    if let Some((operation, hops)) = lane {
                        causes.hops[*operation] = Some(*hops);
                    }
                }
                RecordedKind::TimerSet | RecordedKind::Persist | RecordedKind::Local => {}
            }
            of.push(*lane);
        }
        causes
    }
}

/// Operations per second of CPU time with 64 concurrent clients, including the work of the simulator.
fn throughput(system: &'static dyn System, nodes: u16) -> f64 {
    let experiment =
        Experiment { clients: 64, operations: 20_000, active_ns: 5 * SECOND, ..experiment(system, nodes, 1) };
    let best = (0..3).map(|_| {
        let begin = ProcessTime::now();
        let run = run(&experiment, Recording::History);
        let done = run.observed.performed.iter().filter(|of| matches!(of.outcome, Response::Ok(_))).count();
        done as f64 / begin.elapsed().as_secs_f64()
    });
    best.fold(0.0, f64::max)
}

/// The longest time without any response after a crash of the server that responds most, in milliseconds.
fn leader_change(system: &'static dyn System, nodes: u16) -> f64 {
    let (at, duration) = CRASH;
    let seeds = 1..=20u64;
    let count = seeds.clone().count() as f64;
    let one = |seed| {
        let experiment = Experiment { clients: 10, operations: 5000, ..experiment(system, nodes, seed) };
        let calm = run(&experiment, Recording::History);
        let mut answers = vec![0; nodes.into()];
        for of in calm.observed.performed.iter().filter(|of| (at - SECOND..at).contains(&of.call_ns)) {
            if let Some(last) = of.attempts.last() {
                answers[last.server.index()] += 1;
            }
        }
        let leader = (0..nodes).max_by_key(|node| answers[usize::from(*node)]).unwrap_or(0);
        let crash = Window {
            fault: "crash",
            nodes: vec![NodeId(leader)],
            role: None,
            when: When::At(at),
            duration_ns: duration,
            amount: 1.0,
        };
        let faults = FaultChoice::Windows(Schedule { windows: vec![crash] }, false);
        let crashed = run(&Experiment { faults, ..experiment }, Recording::History);
        let ok = crashed.observed.performed.iter().filter(|of| matches!(of.outcome, Response::Ok(_)));
        let mut ends: Vec<u64> = ok.filter_map(|of| of.return_ns).filter(|end| *end <= at + duration).collect();
        ends.push(at + duration);
        ends.sort_unstable();
        let gaps = ends.windows(2).filter(|pair| pair[1] > at).map(|pair| pair[1] - pair[0].max(at));
        gaps.max().unwrap_or(duration) as f64 / 1e6
    };
    seeds.map(one).sum::<f64>() / count
}
