//! Storms beside planned faults, on the seeded bugs that planned faults seldom find: failures per event, and the fault
//! windows that are left after shrinking. For all bugs, it also shows what other shares of storms among the seeds would find.
//!
//!     cargo bench --bench storms -- [--first-seed N] [--planned N] [--hard N] [--common N] [--shrink N] [SYSTEM[/BUG]…]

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
/// The shares of storms among the seeds that are compared.
const SHARES: [f64; 6] = [0.0, 0.25, 0.5, 0.75, 0.875, 1.0];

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
    /// The number of those seeds for each other bug
    #[arg(long, default_value_t = 80)]
    common: u64,
    /// The number of failed storms that are shrunk for each rare bug
    #[arg(long, default_value_t = 1)]
    shrink: usize,
    #[arg(default_values = ["raft", "multi-paxos", "zab"])]
    bugs: Vec<String>,
    /// Cargo passes this
    #[arg(long)]
    bench: bool,
}

#[derive(Clone, Copy, Default)]
struct Tally {
    failures: u64,
    seeds: u64,
    events: u64,
}

/// The runs of one bug with planned faults, and those with storms.
struct Comparison {
    planned: Tally,
    storms: Tally,
}

impl Comparison {
    /// The events per failure if this share of the seeds are storms. No failure of a style counts as a half.
    fn cost(&self, share: f64) -> f64 {
        let per_seed = |of: fn(&Tally) -> f64| {
            let mean = |tally: &Tally| of(tally) / tally.seeds as f64;
            share * mean(&self.storms) + (1.0 - share) * mean(&self.planned)
        };
        per_seed(|tally| tally.events as f64) / per_seed(|tally| (tally.failures as f64).max(0.5))
    }

    fn is_found(&self, share: f64) -> bool {
        share > 0.0 && self.storms.failures > 0 || share < 1.0 && self.planned.failures > 0
    }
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

    fn total(&self) -> Tally {
        let sum = |of: fn(&Tally) -> u64| self.by_style.values().map(of).sum();
        Tally { failures: self.failures(), seeds: sum(|tally| tally.seeds), events: sum(|tally| tally.events) }
    }

    /// No failure counts as one.
    fn failures_per_event(&self) -> f64 {
        self.failures().max(1) as f64 / self.total().events as f64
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

fn geometric_mean(values: &[f64]) -> f64 {
    (values.iter().map(|value| value.ln()).sum::<f64>() / values.len() as f64).exp()
}

fn print_shares(comparisons: &[Comparison]) {
    println!("\n| share of storms | bugs found | events per failure: geometric mean | sum |\n|---|---|---|---|");
    for share in SHARES {
        let found = comparisons.iter().filter(|comparison| comparison.is_found(share)).count();
        let costs: Vec<f64> = comparisons.iter().map(|comparison| comparison.cost(share) / 1000.0).collect();
        println!("| {share} | {found} | {:.0}k | {:.0}k |", geometric_mean(&costs), costs.iter().sum::<f64>());
    }
}

fn main() {
    if !std::env::args().any(|argument| argument == "--bench") {
        return;
    }
    let arguments = Arguments::parse();
    let seeds = |count: u64| arguments.first_seed..arguments.first_seed + count;
    let (mut gains, mut windows, mut never_found) = (Vec::new(), Vec::new(), Vec::new());
    let mut comparisons = Vec::new();

    println!("| bug | planned: failures/seeds in events | `--hard` | gain | windows |\n|---|---|---|---|---|");
    for (system, mutant) in bugs(&arguments.bugs) {
        let name = format!("{}/{}", system.about().entry.id, mutant.id);
        let plan = |seed| Experiment::hard(system, seed, Some(mutant));
        let too_many = arguments.planned / 100 + 1;
        let planned = Searched::new(plan, seeds(arguments.planned), too_many);
        let is_rare = planned.failures() < too_many;

        let hard = |seed| plan(seed).or_storm(&Specified::default());
        let hard = if is_rare {
            Searched::new(hard, seeds(arguments.hard), ENOUGH_FAILURES)
        } else {
            Searched::new(hard, seeds(arguments.common), too_many)
        };
        if let Some(storms) = hard.by_style.get("storm").copied()
            && planned.failures() + storms.failures > 0
        {
            comparisons.push(Comparison { planned: planned.total(), storms });
        }
        if !is_rare {
            println!("| {name} | {} | {} | not rare | |", planned.text(), hard.text());
            continue;
        }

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

    print_shares(&comparisons);
    let mean = geometric_mean(&gains);
    println!("\n{mean:.1} times the failures per event, as the geometric mean of {} bugs", gains.len());
    println!("never found, and omitted: {}", never_found.join(", "));
    windows.sort_unstable();
    if let Some(median) = windows.get(windows.len() / 2) {
        println!("{median} windows after {SHRINK_RUNS} runs, as the median of {} storms", windows.len());
    }
}
