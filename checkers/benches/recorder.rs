//! The cost of recording an operation, beside the least that a recorder of one's own does: two timestamps, each pushed to
//! a `Mutex<Vec<_>>`, without values.
//!
//!     cargo bench -p causet-checkers --bench recorder

#![expect(clippy::disallowed_methods, reason = "waiting for a lock takes wall-clock time")]

use causet_checkers::recorder::{HistoryRecorder, ToValue};
use std::hint::black_box;
use std::sync::Mutex;
use std::time::Instant;

const OPERATIONS: u64 = 200_000;
const ROUNDS: usize = 31;

/// Wall-clock nanoseconds for each operation, if the threads share them. `work` gets its thread and its share.
fn time(threads: u64, work: impl Fn(u64, u64) + Sync) -> f64 {
    let (start, work) = (Instant::now(), &work);
    std::thread::scope(|scope| {
        for thread in 0..threads {
            scope.spawn(move || work(thread, OPERATIONS / threads));
        }
    });
    start.elapsed().as_nanos() as f64 / OPERATIONS as f64
}

fn baseline(threads: u64) -> f64 {
    let log = Mutex::new(Vec::new());
    let nanos = time(threads, |thread, operations| {
        for _ in 0..2 * operations {
            log.lock().unwrap().push((thread, Instant::now()));
        }
    });
    black_box(log);
    nanos
}

fn recorder(threads: u64, key: impl ToValue + Sync) -> f64 {
    let recorder = HistoryRecorder::new();
    let nanos = time(threads, |thread, operations| {
        let client = recorder.client(thread);
        for value in 0..operations {
            client.invoke("put", black_box(&key), value).ok(());
        }
    });
    assert_eq!(recorder.history().len() as u64, OPERATIONS);
    nanos
}

fn median(mut samples: Vec<f64>) -> f64 {
    samples.sort_by(f64::total_cmp);
    samples[samples.len() / 2]
}

fn main() {
    println!("ns for each operation, median of {ROUNDS} rounds of {OPERATIONS}");
    println!("threads  baseline  integer key    text key");
    for threads in [1, 2, 8] {
        let round = |_| [baseline(threads), recorder(threads, 7), recorder(threads, "user:1234")];
        let rounds: Vec<[f64; 3]> = (0..ROUNDS).map(round).collect();
        let [baseline, integer, text] = [0, 1, 2].map(|case| median(rounds.iter().map(|round| round[case]).collect()));
        let (integer_ratio, text_ratio) = (integer / baseline, text / baseline);
        println!("{threads:7}  {baseline:8.0}  {integer:4.0} ({integer_ratio:.1}×)  {text:4.0} ({text_ratio:.1}×)");
    }
}
