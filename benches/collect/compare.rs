//! Two builds of causet take the same requests, in turns. CPU time is compared, because it depends least on other load.
//!
//! `--requests N` (2000) and `--rounds N` (5) set the amount of work.

use crate::load::BATCH;
use crate::receiver::Receiver;
use crate::{CONNECTIONS, argument, send};
use std::time::{Duration, Instant};

const MEASURES: [&str; 3] =
    ["per second of wall time", "per CPU second until the last response", "per CPU second, with conversion to Parquet"];

pub fn run(programs: [&str; 2]) {
    let rounds: usize = argument("--rounds", "5").parse().unwrap();
    let mut rates = [Vec::new(), Vec::new()];
    for round in 0..rounds {
        // Each goes first in half of the rounds.
        for at in [round % 2, 1 - round % 2] {
            rates[at].push(measure(programs[at]));
        }
    }
    println!("\nspans, median (lowest to highest) of {rounds} rounds: {}, then {}", programs[0], programs[1]);
    for (at, measure) in MEASURES.iter().enumerate() {
        let [(first, before), (second, after)] = rates.each_ref().map(|rounds| {
            let mut rates: Vec<f64> = rounds.iter().map(|rates| rates[at]).collect();
            rates.sort_by(f64::total_cmp);
            let median = rates[rates.len() / 2];
            (format!("{median:.0} ({:.0} to {:.0})", rates[0], rates[rates.len() - 1]), median)
        });
        println!("{measure}: {first}, then {second}: {:+.1} %", (after / before - 1.0) * 100.0);
    }
}

/// One round; returns the [`MEASURES`].
fn measure(program: &str) -> [f64; 3] {
    let requests: u64 = argument("--requests", "2000").parse().unwrap();
    let (receiver, runtime) = (Receiver::causet(program, false), tokio::runtime::Runtime::new().unwrap());
    let begin = Instant::now();
    let end = begin + Duration::from_secs(3600);
    let send = |sender| runtime.spawn(send(receiver.address.clone(), sender, 0, end, requests));
    let senders: Vec<_> = (0..CONNECTIONS).map(send).collect();
    let acknowledged: Vec<u64> =
        senders.into_iter().flat_map(|sender| runtime.block_on(sender).unwrap().acknowledged).collect();
    let (took, receiving) = (begin.elapsed().as_secs_f64(), receiver.cpu());
    receiver.await_conversion();
    let all = receiver.stop(&acknowledged, &[]);
    [took, receiving, all].map(|seconds| (acknowledged.len() as u64 * BATCH) as f64 / seconds)
}
