//! Pipelined reads: three servers of the cache beside one of Redis, under the same `redis-benchmark`.
//!
//! The CPU time is that of all threads of all servers, in the kernel too, and without the client.

use crate::cluster::Cluster;
use std::process::Command;

const GETS: &str = "-t get -c 32 -P 32";

struct Data {
    name: &'static str,
    options: &'static str,
    /// The keys are random, so it takes many more writes than there are keys to set them all.
    writes: u32,
}

const DATA: [Data; 2] = [
    Data { name: "one key of 3 bytes", options: "", writes: 100 },
    Data { name: "1,000 keys of 100 bytes", options: "-r 1000 -d 100", writes: 20_000 },
];

/// The server that the clients connect to.
struct Target<'a> {
    name: &'static str,
    cluster: &'a Cluster,
    server: usize,
}

impl Target<'_> {
    /// Returns the CPU seconds of the whole cluster. `redis-benchmark` fails at the first error that it gets.
    fn load(&self, command: &str, data: &Data, requests: u32) -> f64 {
        let port = self.cluster.addresses[self.server].port();
        let arguments = format!("-h 127.0.0.1 -p {port} -q -n {requests} {command} {}", data.options);

        let before = self.cluster.cpu();
        let output = Command::new("redis-benchmark").args(arguments.split_whitespace()).output();
        let output = output.expect("redis-benchmark is installed");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        self.cluster.cpu() - before
    }
}

/// Each target answers about `reads` reads, in `turns` turns.
pub fn compare(causet: &str, redis: &str, reads: u32, turns: u32) {
    // Each client sends whole pipelines.
    let each = (reads / turns).next_multiple_of(32 * 32);

    for data in &DATA {
        let (ours, theirs) = (Cluster::causet(causet, "cache", None), Cluster::redis(redis));
        for cluster in [&ours, &theirs] {
            Target { name: "", cluster, server: 0 }.load("-t set", data, data.writes);
        }

        let leader = ours.leader().expect("there is a leader");
        let targets = [
            Target { name: "Redis", cluster: &theirs, server: 0 },
            Target { name: "cache, at the leader", cluster: &ours, server: leader },
            Target { name: "cache, at a follower", cluster: &ours, server: (leader + 1) % 3 },
        ];
        let turn = || targets.each_ref().map(|target| target.load(GETS, data, each));
        // The first turn fills the caches.
        turn();
        let seconds: Vec<[f64; 3]> = (0..turns).map(|_| turn()).collect();

        println!("redis-benchmark {GETS}, {}", data.name);
        let rate = |at: usize| f64::from(each * turns) / seconds.iter().map(|turn| turn[at]).sum::<f64>();
        for (at, Target { name, .. }) in targets.iter().enumerate() {
            let mut ratios: Vec<f64> = seconds.iter().map(|turn| turn[0] / turn[at]).collect();
            ratios.sort_by(f64::total_cmp);
            println!(
                "  {name:<22} {:>8.0}/CPU s  {:.2} cores for a million  {:.3}× Redis; the middle half of the turns {:.3} to {:.3}",
                rate(at),
                1e6 / rate(at),
                rate(at) / rate(0),
                ratios[ratios.len() / 4],
                ratios[3 * ratios.len() / 4]
            );
        }
        if ours.leader() != Some(leader) {
            println!("  the leader has changed, so the rows of the cache mix both roles");
        }
    }
}
