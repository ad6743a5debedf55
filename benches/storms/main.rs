//! Storms beside planned faults, on the seeded bugs that planned faults seldom find: failures per event, and the fault
//! windows that are left after shrinking.
//!
//!     cargo bench --bench storms -- [--first-seed N] [--planned N] [--hard N] [--shrink N] [SYSTEM[/BUG]…]

use causet_checkers::budget::Stop;
use causet_lab::{Experiment, FaultChoice, FaultStyle, Specified, search, shrink_while};
use causet_systems::algorithms;
use causet_systems::node::{Mutant, System};
use clap::Parser;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::ops::Range;

/// The number of runs after which shrinking is stopped.
const SHRINK_RUNS: u32 = 200;
/// A search ends after so many failures, which tell its rate well enough.
const ENOUGH_FAILURES: u64 = 20;

#[derive(Parser)]
struct Arguments {
    #[arg(long, default_value_t = 1)]
    first_seed: u64,
    /// The number of seeds with planned faults alone. A bug is rare if at most 1 % of them fail
    #[arg(long, default_value_t = 800)]
    planned: u64,
    /// The number of seeds of `simulate --hard` for each rare bug
    #[arg(long, default_value_t = 400)]
    hard: u64,
    /// The number of failed storms that are shrunk for each rare bug
    #[arg(long, default_value_t = 1)]
    shrink: usize,
    #[arg(default_values = ["raft", "multi-paxos", "zab"])]
    bugs: Vec<String>,
    /// Cargo passes this
    #[arg(long)]
    bench: bool,
}

#[derive(Default)]
struct Tally {
    failures: u64,
    seeds: u64,
    events: u64,
}

/// The runs of one bug.
#[derive(Default)]
struct Searched {
    by_style: BTreeMap<&'static str, Tally>,
    failed_storms: Vec<Experiment>,
}

impl Searched {
    fn new(of: impl Fn(u64) -> Experiment + Sync, seeds: Range<u64>, enough_failures: u64) -> Self {
        let mut searched = Self::default();
        for seed in seeds {
            let experiment = of(seed);
            let (found, _) = search(&of, seed..=seed, &Stop::new(), || {});
            let tally = searched.by_style.entry(style(&experiment)).or_default();
            tally.failures += found.failures.len() as u64;
            tally.seeds += 1;
            tally.events += found.events;

            if experiment.storm().is_some() && !found.failures.is_empty() {
                searched.failed_storms.push(experiment);
            }
            if searched.failures() >= enough_failures {
                break;
            }
        }
        searched
    }

    fn failures(&self) -> u64 {
        self.by_style.values().map(|tally| tally.failures).sum()
    }

    /// No failure counts as one.
    fn failures_per_event(&self) -> f64 {
        self.failures().max(1) as f64 / self.by_style.values().map(|tally| tally.events).sum::<u64>() as f64
    }

    fn text(&self) -> String {
        let of_style = |(style, tally): (&&str, &Tally)| {
            format!("{style} {}/{} in {}k", tally.failures, tally.seeds, tally.events / 1000)
        };
        self.by_style.iter().map(of_style).collect::<Vec<_>>().join(", ")
    }
}

fn style(experiment: &Experiment) -> &'static str {
    match experiment.faults {
        FaultChoice::Drawn(_, FaultStyle::Storm(_)) => "storm",
        FaultChoice::Drawn(_, FaultStyle::Ambushes) => "ambushes",
        FaultChoice::Drawn(_, FaultStyle::Dense) => "dense",
        _ => "plain",
    }
}

fn windows_after_shrinking(experiment: &Experiment) -> usize {
    let runs = Cell::new(0);
    let has_time = || runs.replace(runs.get() + 1) < SHRINK_RUNS;
    shrink_while(experiment, &has_time).schedule().windows.len()
}

fn bugs(names: &[String]) -> Vec<(&'static dyn System, &'static Mutant)> {
    let mut bugs = Vec::new();
    for name in names {
        let (id, bug) = name.split_once('/').map_or((&name[..], None), |(id, bug)| (id, Some(bug)));
        let system = algorithms::by_id(id).unwrap_or_else(|| panic!("no system `{id}`"));
        let named = system.about().mutants.iter().filter(|mutant| bug.is_none_or(|bug| bug == mutant.id));
        bugs.extend(named.map(|mutant| (system, *mutant)));
    }
    bugs
}

fn main() {
    if !std::env::args().any(|argument| argument == "--bench") {
        return;
    }
    let arguments = Arguments::parse();
    let seeds = |count: u64| arguments.first_seed..arguments.first_seed + count;
    let (mut gains, mut windows, mut never_found) = (Vec::new(), Vec::new(), Vec::new());

    println!("| bug | planned: failures/seeds in events | `--hard` | gain | windows |\n|---|---|---|---|---|");
    for (system, mutant) in bugs(&arguments.bugs) {
        let name = format!("{}/{}", system.about().entry.id, mutant.id);
        let plan = |seed| Experiment::hard(system, seed, Some(mutant));
        let too_many = arguments.planned / 100 + 1;
        let planned = Searched::new(plan, seeds(arguments.planned), too_many);
        if planned.failures() == too_many {
            println!("| {name} | {} | not rare | | |", planned.text());
            continue;
        }

        let hard = |seed| plan(seed).or_storm(&Specified::default());
        let hard = Searched::new(hard, seeds(arguments.hard), ENOUGH_FAILURES);
        let left: Vec<usize> = hard.failed_storms.iter().take(arguments.shrink).map(windows_after_shrinking).collect();
        let gain = hard.failures_per_event() / planned.failures_per_event();
        println!("| {name} | {} | {} | {gain:.1} | {left:?} |", planned.text(), hard.text());

        windows.extend(left);
        if planned.failures() + hard.failures() == 0 {
            never_found.push(name);
        } else {
            gains.push(gain);
        }
    }

    let mean = (gains.iter().map(|gain| gain.ln()).sum::<f64>() / gains.len() as f64).exp();
    println!("\n{mean:.1} times the failures per event, as the geometric mean of {} bugs", gains.len());
    println!("never found, and omitted: {}", never_found.join(", "));
    windows.sort_unstable();
    if let Some(median) = windows.get(windows.len() / 2) {
        println!("{median} windows after {SHRINK_RUNS} runs, as the median of {} storms", windows.len());
    }
}
