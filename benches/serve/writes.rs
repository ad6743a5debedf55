//! Durable writes: three servers of `raft` and of `cache`, beside one of Redis and three of etcd.
//!
//! Clients connect to the leader. The load is `redis-benchmark -t set -r 10000`. etcd gets the same keys and values over gRPC,
//! which has no pipelines, so it gets as many concurrent puts as the others have commands outstanding. The CPU time is that of
//! all servers, in the kernel too, and without the client.

use crate::cluster::Cluster;
use crate::load::{Put, Requests, measure_at};
use std::process::Command;
use std::time::Duration;

/// The targets take turns, so that a change of the machine's load hits all.
const TURNS: u32 = 5;

const PUTS: Requests =
    Requests::EtcdPuts(|number| Put { key: format!("key:{:012}", number.wrapping_mul(7919) % 10_000), value: b"xxx" });

#[derive(Clone, Copy)]
struct Load {
    clients: u32,
    pipeline: u32,
}

const LOADS: [Load; 4] = [
    Load { clients: 1, pipeline: 1 },
    Load { clients: 1, pipeline: 100 },
    Load { clients: 50, pipeline: 1 },
    Load { clients: 50, pipeline: 16 },
];

/// The paths of the programs to compare with.
pub struct Peers {
    pub redis: Option<String>,
    pub etcd: Option<String>,
    /// An earlier build of causet.
    pub baseline: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Program {
    Redis,
    Etcd,
    Causet,
}

struct Target {
    name: String,
    program: Program,
    cluster: Cluster,
}

/// What a target did in one turn.
struct Turn {
    writes: f64,
    seconds: f64,
    median_ms: f64,
}

/// All turns of a target under one load.
#[derive(Default)]
struct Total {
    turns: Vec<Turn>,
    cpu_seconds: f64,
}

impl Total {
    fn writes(&self) -> f64 {
        self.turns.iter().map(|turn| turn.writes).sum()
    }

    fn per_second(&self) -> f64 {
        self.writes() / self.turns.iter().map(|turn| turn.seconds).sum::<f64>()
    }

    fn per_cpu_second(&self) -> f64 {
        self.writes() / self.cpu_seconds
    }

    fn median_ms(&self) -> f64 {
        let mut medians: Vec<f64> = self.turns.iter().map(|turn| turn.median_ms).collect();
        medians.sort_by(f64::total_cmp);
        medians[medians.len() / 2]
    }
}

impl Target {
    /// Writes for about this time. `redis-benchmark` takes a number of requests, which follows from the expected rate.
    fn turn(&self, load: Load, time: Duration, expected_per_second: f64) -> Turn {
        let leader = match self.program {
            Program::Redis => Some(0),
            Program::Etcd => self.cluster.etcd_leader(),
            Program::Causet => self.cluster.leader(),
        };
        let address = self.cluster.addresses[leader.expect("there is a leader")];
        let outstanding = load.clients * load.pipeline;

        if self.program == Program::Etcd {
            let puts = measure_at(&self.cluster, &[address], PUTS, outstanding as usize, time);
            assert_eq!(puts.errors, 0, "etcd has rejected puts");
            let writes = puts.count() as f64;
            return Turn { writes, seconds: writes / puts.per_second(), median_ms: puts.ms(0.5) };
        }

        let requests = ((expected_per_second * time.as_secs_f64()) as u32).max(1).next_multiple_of(outstanding);
        redis_benchmark(address.port(), load, requests)
    }
}

/// It fails at the first error that it gets.
fn redis_benchmark(port: u16, Load { clients, pipeline }: Load, requests: u32) -> Turn {
    let arguments = format!("-h 127.0.0.1 -p {port} --csv -t set -r 10000 -n {requests} -c {clients} -P {pipeline}");
    let output = Command::new("redis-benchmark").args(arguments.split(' ')).output();
    let output = output.expect("redis-benchmark is installed");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    let text = String::from_utf8_lossy(&output.stdout).replace('"', "");
    let (header, row) = text.trim().split_once('\n').expect("a header and a row");
    let column = |name: &str| -> f64 {
        let (_, cell) = header.split(',').zip(row.split(',')).find(|(known, _)| *known == name).expect(name);
        cell.parse().expect("a number")
    };
    let writes = f64::from(requests);
    Turn { writes, seconds: writes / column("rps"), median_ms: column("p50_latency_ms") }
}

fn start(causet: &str, peers: &Peers) -> Vec<Target> {
    let mut targets = Vec::new();
    if let Some(redis) = &peers.redis {
        targets.push(Target {
            name: "Redis".to_owned(),
            program: Program::Redis,
            cluster: Cluster::durable_redis(redis),
        });
    }
    if let Some(etcd) = &peers.etcd {
        targets.push(Target { name: "etcd".to_owned(), program: Program::Etcd, cluster: Cluster::etcd(etcd) });
    }

    for (binary, suffix) in [(peers.baseline.as_deref(), ", baseline"), (Some(causet), "")] {
        let Some(binary) = binary else { continue };
        for system in ["raft", "cache"] {
            let cluster = Cluster::causet(binary, system, None);
            targets.push(Target { name: format!("{system}{suffix}"), program: Program::Causet, cluster });
        }
    }
    targets
}

fn measure(targets: &[Target], load: Load, turn_time: Duration) -> Vec<Total> {
    // Two turns warm a target up and find its rate. The timer of `redis-benchmark` may read 0 after few requests.
    let rate = |turn: Turn| turn.writes / turn.seconds.max(0.001);
    let warm_up = |target: &Target| {
        let first = rate(target.turn(load, turn_time / 4, 1000.0));
        rate(target.turn(load, turn_time / 2, first))
    };
    let rates: Vec<f64> = targets.iter().map(warm_up).collect();

    let mut totals: Vec<Total> = targets.iter().map(|_| Total::default()).collect();
    for _ in 0..TURNS {
        for ((target, total), rate) in targets.iter().zip(&mut totals).zip(&rates) {
            let before = target.cluster.total_cpu();
            total.turns.push(target.turn(load, turn_time, *rate));
            total.cpu_seconds += target.cluster.total_cpu() - before;
        }
    }
    totals
}

/// Each target gets about `time`, for all loads together.
pub fn compare(causet: &str, peers: &Peers, time: Duration) {
    let targets = start(causet, peers);
    for load in LOADS {
        let totals = measure(&targets, load, time / (TURNS * LOADS.len() as u32));

        println!("SET, -c {} -P {}", load.clients, load.pipeline);
        for (target, total) in targets.iter().zip(&totals) {
            let (rate, per_cpu, median) = (total.per_second(), total.per_cpu_second(), total.median_ms());
            print!("  {:<16} {rate:>7.0}/s  p50 {median:>7.3} ms  {per_cpu:>7.0}/CPU s", target.name);
            for (peer, theirs) in targets.iter().zip(&totals).filter(|(peer, _)| peer.program != Program::Causet) {
                print!("  {:>6.2}× {}", per_cpu / theirs.per_cpu_second(), peer.name);
            }
            println!();
        }
    }
}
