//! Isolation levels: CPU time and peak memory of a check, on generated valid histories or on recorded ones.
//!
//!     cargo bench --bench isolation                        # generated histories
//!     cargo bench --bench isolation -- --only append       # cases whose name contains a word
//!     cargo bench --bench isolation -- LEVEL PATH…         # files, and the files in folders, by one level
//!     cargo bench --bench isolation -- --growth [MOST]     # from 10,000 to 10 million reads and writes
//!     cargo bench --bench isolation -- --peer PROGRAM      # and AWDIT on the same histories, as ratios
//!
//! The time includes everything after reading: finding the order of versions, the dependencies and the verdict.

mod generate;
mod peer;
#[path = "../growth/src/plot.rs"]
mod plot;

use causet_checkers::budget::Budget;
use causet_checkers::history::History;
use causet_checkers::isolation::{IsolationAnalysis, Level};
use causet_formats::{Reading, Source, recognise};
use cpu_time::ThreadTime;
use generate::Recipe;
use plot::Series;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

const WEAK: &[&str] = &["strong-session-monotonic-atomic-view", "strong-session-read-atomic", "transactional-causal"];
const STRONG: &[&str] = &["snapshot-isolation", "serializable", "strong-session-serializable", "strict-serializable"];

/// The reads and writes of a transaction in most histories.
const STEPS: usize = 8;

fn cases() -> Vec<(String, Recipe, Vec<&'static str>)> {
    let mut cases = Vec::new();
    for (count, size) in [("10k", 10_000), ("100k", 100_000), ("1M", 1_000_000)] {
        let register = Recipe { lists: false, transactions: size, sessions: 50, steps: STEPS, keys: size / 10 };
        cases.push((format!("register {count}"), register, WEAK.to_vec()));
        let append = Recipe { lists: true, ..register };
        cases.push((format!("append {count}"), append, [WEAK, STRONG].concat()));
    }
    let search = Recipe { lists: false, transactions: 1_000, sessions: 10, steps: STEPS, keys: 1_000 };
    cases.push(("search 1k".into(), search, STRONG.to_vec()));
    cases.push(("search 10k".into(), Recipe { transactions: 10_000, keys: 10_000, ..search }, STRONG.to_vec()));
    let long = Recipe { transactions: 2_000, sessions: 20, steps: 15, keys: 2_000, ..search };
    cases.push(("search long 2k".into(), long, STRONG.to_vec()));
    let few_keys = Recipe { transactions: 10_000, sessions: 20, ..search };
    let levels = vec!["serializable", "snapshot-isolation", "parallel-snapshot-isolation"];
    cases.push(("search 10k, few keys".into(), few_keys, levels));
    cases
}

/// The verdict, CPU time in milliseconds, and the peak of the process's memory beyond the history, in MiB.
fn measure(history: &History, level: &Level) -> (&'static str, f64, f64) {
    // Resets the peak (Linux).
    let _ = fs::write("/proc/self/clear_refs", "5");
    let before = peer::memory("self", "VmRSS:");
    let start = ThreadTime::now();
    let verdict = match IsolationAnalysis::new(history, history.initial()) {
        Ok(analysis) => analysis.judge(level, &Budget::default()).id(),
        Err(_) => "unsupported",
    };
    let spent = start.elapsed().as_secs_f64() * 1e3;
    (verdict, spent, peer::memory("self", "VmHWM:") - before)
}

/// Compares with AWDIT: both check the same history in turn. The shortest time and the most memory count, because memory
/// of an earlier run may be used again, and AWDIT may already check when its memory for the history is read.
fn compare(program: &str) {
    const RUNS: usize = 7;
    for transactions in [10_000, 100_000] {
        let recipe = Recipe { lists: false, transactions, sessions: 50, steps: STEPS, keys: transactions / 10 };
        let history = generate::history(recipe);
        let file = std::env::temp_dir().join(format!("causet-{}.txt", std::process::id()));
        fs::write(&file, peer::text(&history)).expect("the folder for temporary files is writable");
        for (id, name) in peer::LEVELS {
            let level = Level::find(id).expect("the table of levels has it");
            let (mut ours, mut other) = ((f64::MAX, 0.0), (f64::MAX, 0.0));
            for _ in 0..RUNS {
                let (verdict, spent, memory) = measure(&history, level);
                assert_eq!(verdict, "holds", "generated histories are valid");
                ours = (spent.min(ours.0), memory.max(ours.1));
                let (spent, memory) = peer::check(program, &file, name);
                other = (spent.min(other.0), memory.max(other.1));
            }
            let ((spent, memory), (peer_spent, peer_memory)) = (ours, other);
            let (faster, smaller) = (peer_spent / spent, peer_memory / memory);
            println!("{transactions:>7} {id:<38} {spent:>9.1} ms {memory:>9.1} MiB");
            println!("{:>46} {peer_spent:>9.0} ms {peer_memory:>9.1} MiB  {faster:.1}× {smaller:.1}×", "AWDIT");
        }
        let _ = fs::remove_file(file);
    }
}

fn files(path: &Path, found: &mut Vec<PathBuf>) {
    match fs::read_dir(path) {
        Ok(entries) => {
            let mut inside: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
            inside.sort();
            inside.iter().for_each(|path| files(path, found));
        }
        Err(_) => found.push(path.to_owned()),
    }
}

fn recorded(level: &Level, paths: &[String]) {
    let mut all = Vec::new();
    paths.iter().for_each(|path| files(Path::new(path), &mut all));
    let (mut times, mut verdicts) = (Vec::new(), BTreeMap::<&str, usize>::new());
    for path in all {
        let bytes = fs::read(&path).unwrap_or_default();
        let Some(format) = recognise(&bytes) else { continue };
        let mut reading = Reading::default();
        if format.read(&mut Source::memory(bytes), &mut reading).is_err() {
            continue;
        }
        let (verdict, spent, _) = measure(&reading.history.finish(), level);
        *verdicts.entry(verdict).or_default() += 1;
        times.push((spent, verdict, path));
    }
    times.sort_by(|a, b| a.0.total_cmp(&b.0));
    let Some((slowest, verdict, path)) = times.last() else { return println!("no history found") };
    let mean = times.iter().map(|time| time.0).sum::<f64>() / times.len() as f64;
    let p95 = times[times.len() * 95 / 100].0;
    println!("{}: {verdicts:?}, mean {mean:.2} ms, p95 {p95:.2} ms", level.id);
    println!("slowest: {slowest:.2} ms, {verdict}, {}", path.display());
}

/// Prints how the CPU time grows with the number of reads and writes, as tables and plots.
fn grow(most: usize) {
    let sizes = (4..8).flat_map(|power| [1, 3].map(|n| n * 10_usize.pow(power)));
    let sizes: Vec<usize> = sizes.take_while(|&size| size <= most).collect();
    for (title, lists, levels) in [("registers", false, WEAK), ("lists", true, STRONG)] {
        let mut all: Vec<Series<'_>> =
            ('a'..).zip(levels).map(|(mark, name)| Series { mark, name, points: Vec::new() }).collect();
        for &size in &sizes {
            let transactions = size / STEPS;
            let history =
                generate::history(Recipe { lists, transactions, sessions: 50, steps: STEPS, keys: transactions / 10 });
            for series in &mut all {
                let level = Level::find(series.name).expect("the table of levels has it");
                let (verdict, spent, _) = measure(&history, level);
                assert_eq!(verdict, "holds", "generated histories are valid");
                series.points.push(spent);
            }
        }
        println!("### {title}\n\n{}", plot::table("reads and writes", &sizes, &all));
        println!("```text\n{}```\n", plot::plot(&sizes, &all));
    }
}

fn main() {
    let args: Vec<String> = std::env::args().skip(1).filter(|arg| arg != "--bench").collect();
    if let Some(level) = args.first().and_then(|id| Level::find(id)) {
        return recorded(level, &args[1..]);
    }
    let after = |name: &str| args.iter().position(|arg| arg == name).and_then(|at| args.get(at + 1));
    if args.iter().any(|arg| arg == "--growth") {
        return grow(after("--growth").and_then(|most| most.parse().ok()).unwrap_or(10_000_000));
    }
    if let Some(program) = after("--peer") {
        return compare(program);
    }
    let only = after("--only");
    for (name, recipe, levels) in cases() {
        if only.is_some_and(|only| !name.contains(only.as_str())) {
            continue;
        }
        let history = generate::history(recipe);
        for id in levels {
            let level = Level::find(id).expect("the table of levels has it");
            let (verdict, spent, memory) = measure(&history, level);
            println!("{name:<14} {id:<38} {verdict:<8} {spent:>10.1} ms {memory:>8.1} MiB");
        }
    }
}
