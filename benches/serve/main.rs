//! The included systems as three real servers with fsync: throughput and latency, Raft beside etcd, the time to a new
//! leader, the cost of tracing, growth, the cache beside Redis, and writes beside both peers.
//!
//! `cargo bench --bench serve -- [--binary PATH] [--etcd PATH] [--redis PATH] [--only WORD] [--seconds N] [--clients N]
//! [--reads N] [--baseline PATH]`

#![expect(clippy::disallowed_methods, reason = "benchmarks measure time")]

mod cluster;
mod load;
mod pipelines;
mod writes;

use cluster::Cluster;
use load::{Measured, Put, Requests, VALUE, key, measure};
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::time::{Duration, Instant};

/// Things that are compared take this many turns each, so that a change of the machine's load hits all.
const TURNS: u32 = 20;

fn words(text: &str) -> Vec<String> {
    text.split(' ').map(str::to_owned).collect()
}

const SET: Requests = Requests::Resp(|n| vec!["SET".to_owned(), key(n), String::from_utf8_lossy(&VALUE).into_owned()]);
const PUT: Requests = Requests::EtcdPuts(|n| Put { key: key(n), value: &VALUE });
const GET: Requests = Requests::Resp(|n| vec!["GET".to_owned(), key(n)]);
const TRANSFER: Requests = Requests::Resp(|n| {
    words(&format!(
        r#"CALL transfer null {{"from":"a{}","to":"a{}","amount":1}}"#,
        2 * n % 10_000 + 1,
        2 * n % 10_000 + 2
    ))
});
const APPEND_TWO: Requests = Requests::Resp(|n| {
    words(&format!(r#"CALL txn null [["append","k{}",{n}],["append","k{}",{n}]]"#, 2 * n, 2 * n + 1))
});

const SYSTEMS: &[(&str, &[(&str, Requests)])] = &[
    ("raft", &[("SET", SET), ("GET", GET)]),
    ("multi-paxos", &[("SET", SET), ("GET", GET)]),
    ("zab", &[("SET", SET), ("GET", GET)]),
    ("chain", &[("SET", SET), ("GET", GET)]),
    ("cache", &[("SET", SET), ("GET", GET)]),
    ("kv", &[("SET", SET), ("GET", GET)]),
    ("filestore", &[("SET", SET), ("GET", GET)]),
    ("paxos", &[("propose", Requests::Resp(|n| words(&format!("CALL propose {n} {n}"))))]),
    ("two-phase", &[("transfer", TRANSFER)]),
    ("three-phase", &[("transfer", TRANSFER)]),
    (
        "spanner",
        &[
            ("two appends", APPEND_TWO),
            ("read", Requests::Resp(|n| words(&format!(r#"CALL txn null [["r","k{n}",null]]"#)))),
        ],
    ),
    ("clocks", &[("broadcast", Requests::Resp(|n| words(&format!("CALL broadcast null {n}"))))]),
    ("mapreduce", &[("count", Requests::Resp(|_| words(r#"CALL count null "to-be-or-not-to-be""#)))]),
];

/// The load on the same keys, where the first one of a system takes new ones. In `spanner` it is reads, which write to its logs:
/// an append makes the data itself larger.
const ON_SAME_KEYS: &[(&str, Requests)] = &[
    ("paxos", Requests::Resp(|n| words(&format!("CALL propose {} {n}", n % 1000)))),
    ("spanner", Requests::Resp(|n| words(&format!(r#"CALL txn null [["r","k{}",null]]"#, n % 1000)))),
];

struct Bench {
    binary: String,
    time: Duration,
    clients: usize,
}

fn option(name: &str) -> Option<String> {
    std::env::args().skip_while(|argument| argument != name).nth(1)
}

fn main() {
    let number = |name, default| option(name).map_or(default, |text| text.parse().expect("a whole number"));
    let bench = Bench {
        binary: option("--binary").unwrap_or_else(|| env!("CARGO_BIN_EXE_causet").to_owned()),
        time: Duration::from_secs(number("--seconds", 10)),
        clients: number("--clients", 64) as usize,
    };
    let wanted = |part: &str, name: &str| option("--only").is_none_or(|only| only == part || only == name);
    for (system, loads) in SYSTEMS.iter().filter(|(system, _)| wanted("systems", system)) {
        let cluster = Cluster::causet(&bench.binary, system, None);
        for (name, requests) in *loads {
            row(&format!("{system} {name}"), &measure(&cluster, *requests, bench.clients, bench.time));
        }
    }
    if let Some(etcd) = option("--etcd").filter(|_| wanted("etcd", "")) {
        let (ours, theirs) = (Cluster::causet(&bench.binary, "raft", None), Cluster::etcd(&etcd));
        bench.compare([("etcd put", &theirs, PUT), ("raft SET", &ours, SET)]);
    }
    if let Some(redis) = option("--redis").filter(|_| wanted("redis", "")) {
        pipelines::compare(&bench.binary, &redis, number("--reads", 10_000_000) as u32, TURNS);
    }
    if wanted("writes", "") {
        let peers = writes::Peers { redis: option("--redis"), etcd: option("--etcd"), baseline: option("--baseline") };
        writes::compare(&bench.binary, &peers, bench.time);
    }
    for sample in ["0.01", "1"].into_iter().filter(|sample| wanted("tracing", &format!("tracing-{sample}"))) {
        let [plain, traced] = [None, Some(sample)].map(|sample| Cluster::causet(&bench.binary, "raft", sample));
        bench.compare([("raft SET", &plain, SET), (&format!("raft SET, --sample {sample}"), &traced, SET)]);
        traced.warnings().iter().for_each(|warning| println!("{warning}"));
    }
    if wanted("leader", "") {
        bench.new_leader();
    }
    for (system, loads) in SYSTEMS.iter().filter(|(system, _)| wanted("growth", &format!("growth-{system}"))) {
        let other = ON_SAME_KEYS.iter().find(|(known, _)| known == system);
        bench.growth(system, other.unwrap_or(&loads[0]).1);
    }
}

fn row(name: &str, of: &Measured) {
    let (rate, per_cpu, p50, p99) = (of.per_second(), of.per_cpu_second(), of.ms(0.5), of.ms(0.99));
    println!(
        "{name:<26} {rate:>7.0}/s {per_cpu:>7.0}/CPU s  p50 {p50:>6.1} ms  p99 {p99:>6.1} ms  {} errors",
        of.errors
    );
}

impl Bench {
    fn compare(&self, two: [(&str, &Cluster, Requests); 2]) {
        let (mut totals, mut ratios) = ([Measured::default(), Measured::default()], Vec::new());
        let turn = |(_, cluster, requests): (&str, &Cluster, Requests)| {
            measure(cluster, requests, self.clients, self.time / TURNS)
        };
        drop(two.map(turn));
        for _ in 0..TURNS {
            let [first, second] = two.map(turn);
            ratios.push(second.per_cpu_second() / first.per_cpu_second());
            totals.iter_mut().zip([first, second]).for_each(|(total, one)| total.add(one));
        }
        two.iter().zip(&totals).for_each(|((name, ..), total)| row(name, total));
        ratios.sort_by(f64::total_cmp);
        let (ratio, quarter) = (totals[1].per_cpu_second() / totals[0].per_cpu_second(), ratios.len() / 4);
        println!(
            "  per CPU second {ratio:.3}×; the middle half of the turns {:.3} to {:.3}",
            ratios[quarter],
            ratios[3 * quarter]
        );
    }

    /// From SIGKILL of the leader to the election of another, and to the response to a write that is sent at once.
    fn new_leader(&self) {
        let (mut elected, mut written) = (Vec::new(), Vec::new());
        for _ in 0..TURNS {
            let mut cluster = Cluster::causet(&self.binary, "raft", None);
            let old = cluster.leader().expect("there is a leader");
            let mut client = TcpStream::connect(cluster.addresses[(old + 1) % 3]).unwrap();
            cluster.servers[old].kill().unwrap();
            let killed = Instant::now();
            client.write_all(b"SET key value\r\n").unwrap();
            std::thread::scope(|scope| {
                scope.spawn(|| {
                    assert_eq!(BufReader::new(&client).lines().next().unwrap().unwrap(), "+OK");
                    written.push(killed.elapsed());
                });
                while cluster.leader() == Some(old) {
                    std::thread::sleep(Duration::from_millis(2));
                }
                elected.push(killed.elapsed());
            });
        }
        for (name, mut times) in [("new leader", elected), ("next write", written)] {
            times.sort();
            println!(
                "{name} after a kill: median {:.0?}, longest {:.0?}",
                times[times.len() / 2],
                times[times.len() - 1]
            );
        }
    }

    /// The peaks of memory and disk after some time, and after ten times as many operations.
    fn growth(&self, system: &str, requests: Requests) {
        let cluster = Cluster::causet(&self.binary, system, None);
        let (start, mut count, mut disk, mut first) = (Instant::now(), 0, 0, None::<(usize, u64, u64)>);
        while first.is_none_or(|(operations, ..)| count < 10 * operations) {
            count += measure(&cluster, requests, self.clients, Duration::from_millis(200)).count();
            disk = cluster.disk().max(disk);
            first = first.or((start.elapsed() >= self.time).then(|| (count, cluster.peak_memory(), disk)));
        }
        for (operations, memory, disk) in first.into_iter().chain([(count, cluster.peak_memory(), disk)]) {
            println!(
                "{system:<12} after {operations:>8}: memory {:>5.1} MB, disk {:>5.1} MB",
                memory as f64 / 1e6,
                disk as f64 / 1e6
            );
        }
    }
}
