//! `causet eval why`: explains violated runs of known bugs, and compares the explanations with the truth.
//!
//! Each run is cut off 300 ms after its first wrong result, and explained from traces without leaks: no seed, global
//! order, node notes, logical clocks, or spans that a crash would have lost.
//!
//! The expected mechanism is model-labelled from the bug's description. The expected node is that of the last step that
//! needs the bug: with the bug disabled from that step on, the history is valid. The expected fault is any window of a
//! minimal set that keeps the violation within 300 ms, or one that does the same at the same time. A step or fault may
//! be needed for its timing alone. Tuning, revision and held-out bugs each get a table, and `--misses` shows no
//! held-out bug.

use crate::cli::exit;
use crate::cli::output::print;
use causet_harness::runner::OutFolder;
use causet_lab::diagnosis::{self, DiagnosedRun, Marks, TrueAnswers};
use causet_lab::{Experiment, breaches, files};
use causet_pipeline::{self as pipeline, Context, Done};
use causet_render::{self as report, Look};
use causet_report::outcome::{Confidence, Mechanism, Why};
use causet_systems::algorithms;
use causet_systems::node::{Mutant, System};
use rayon::prelude::*;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

/// The largest chance of a random guess at which a run counts for "fault, among many".
const MANY: f64 = 0.35;
/// Of the bugs that the hash held out and that violate a history, every second one by name. The method was revised on
/// their misses, so they are held out no more.
const STUDIED: [&str; 21] = [
    "cache/kept-over-snapshot",
    "chain/ack-at-head",
    "chain/join-without-data",
    "filestore/shadow-master",
    "kv/last-cart-wins",
    "kv/no-tombstone",
    "kv/token-lost",
    "mapreduce/late-attempt",
    "mapreduce/output-twice",
    "mapreduce/straggler-skipped",
    "paxos/accept-before-fsync",
    "paxos/forget-value",
    "paxos/read-not-completed",
    "raft/no-up-to-date-check",
    "spanner/no-read-locks",
    "three-phase/recovered-takes-part",
    "three-phase/vote-before-fsync",
    "two-phase/decision-not-logged",
    "two-phase/presume-too-early",
    "two-phase/vote-before-fsync",
    "zab/no-history-check",
];

#[derive(Clone, Debug, clap::Args)]
pub(in crate::cli) struct Arguments {
    /// Only these systems, bugs or runs: raft, raft/local-read or raft/local-read@48 [default: all]
    #[arg(value_name = "SYSTEM[/BUG[@SEED]]")]
    cases: Vec<String>,
    /// Number of seeds to try for each bug, as in `simulate --hard` without storms
    #[arg(long, value_name = "N", default_value_t = 200, value_parser = clap::value_parser!(u64).range(1..))]
    seeds: u64,
    /// The first of these seeds
    #[arg(long, value_name = "N", default_value_t = 1)]
    first_seed: u64,
    /// Maximum number of violating runs to explain for each bug
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..))]
    runs: u16,
    /// Directory that caches the ground truth of each run
    #[arg(long, value_name = "DIR")]
    truth: Option<PathBuf>,
    /// Directory for each run's history and traces, stripped of anything that gives the bug away
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Also show each wrong explanation of a bug that is not held out
    #[arg(long)]
    misses: bool,
}

/// A known bug, and the seed of one run if it is given.
type Case = (&'static dyn System, &'static Mutant, Option<u64>);

/// An explained run. Explanations and marks are those from exact events, and from spans.
struct Scored {
    name: String,
    bug: &'static Mutant,
    mechanism: Mechanism,
    truth: TrueAnswers,
    whys: [Why; 2],
    marks: [Marks; 2],
    /// The explanations after the violated invariants have been added, which traces do not have.
    with_invariants: [Why; 2],
}

/// Something that holds for a run and one of its explanations.
type Test<'a> = &'a dyn Fn(&Scored, usize) -> bool;
/// A trivial guess, and how likely it is right for a run.
type Guess<'a> = (&'a str, &'a dyn Fn(&Scored) -> f64);

pub(super) fn run(args: &Arguments, context: &Context) -> Result<u8, String> {
    let all = || algorithms::ALL.iter().map(|system| system.about().entry.id.to_owned()).collect();
    let names: Vec<String> = if args.cases.is_empty() { all() } else { args.cases.clone() };
    let cases = names.iter().map(|name| cases(name)).collect::<Result<Vec<_>, _>>()?.concat();
    let done = AtomicU64::new(0);
    let of_case = |&(system, bug, seed): &Case| {
        let experiment = |seed: u64| Experiment::hard(system, seed, Some(bug));
        let range = args.first_seed..=args.first_seed.saturating_add(args.seeds - 1);
        let seeds = seed.map_or(range, |seed| seed..=seed).take_while(|_| context.stopped().is_none());
        let violated =
            seeds.map(experiment).filter(|experiment| seed.is_some() || diagnosis::violates_history(experiment));
        let scored: Result<Vec<Scored>, String> = violated
            .filter_map(|experiment| score(&experiment, bug, args).transpose())
            .take(args.runs.into())
            .collect();
        context.at("explaining", Done::Items(done.fetch_add(1, Ordering::Relaxed) + 1, cases.len() as u64));
        scored
    };
    let scored: Vec<Vec<Scored>> = cases.par_iter().with_max_len(1).map(of_case).collect::<Result<_, String>>()?;
    let scored: Vec<Scored> = scored.into_iter().flatten().collect();
    if context.stopped().is_some() {
        return Ok(exit::INCONCLUSIVE);
    }
    if scored.is_empty() {
        return Err("no run violates a promise of its history; try other bugs or more --seeds".to_owned());
    }
    let mut text = String::new();
    let (tuned, held_out): (Vec<&Scored>, Vec<&Scored>) =
        scored.iter().partition(|run| diagnosis::is_for_tuning(run.bug.id));
    let (studied, held_out): (Vec<&Scored>, Vec<&Scored>) =
        held_out.into_iter().partition(|run| run.name.split('@').next().is_some_and(|bug| STUDIED.contains(&bug)));
    tuned.iter().chain(&studied).filter(|_| args.misses).for_each(|run| miss(&mut text, run));
    for (title, runs) in [
        ("Bugs that the method was tuned on", tuned),
        ("Bugs that it was revised on", studied),
        ("Held-out bugs", held_out),
    ] {
        if !runs.is_empty() {
            table(&mut text, title, &runs);
        }
    }
    put!(text, "Mechanisms are model-labelled. Nodes and faults come from replays; see `causet explain mechanisms`.");
    Ok(print(&text))
}

fn cases(name: &str) -> Result<Vec<Case>, String> {
    let (name, seed) = name.split_once('@').map_or((name, None), |(name, seed)| (name, Some(seed)));
    let seed =
        seed.map(|seed| seed.parse().map_err(|_| format!("{name}@{seed}: expected a number as seed"))).transpose()?;
    let (system, bug) = name.split_once('/').map_or((name, None), |(system, bug)| (system, Some(bug)));
    let system = super::simulate::system(system)?;
    let bugs = match bug {
        Some(bug) => vec![files::mutant_of(system, bug)?],
        None => system.about().mutants.to_vec(),
    };
    Ok(bugs
        .into_iter()
        .filter(|bug| diagnosis::mechanism_of(bug.id).is_some())
        .map(|bug| (system, bug, seed))
        .collect())
}

fn score(experiment: &Experiment, bug: &'static Mutant, args: &Arguments) -> Result<Option<Scored>, String> {
    let (Some(run), Some(mechanism)) = (DiagnosedRun::new(experiment), diagnosis::mechanism_of(bug.id)) else {
        return Ok(None);
    };
    let name = format!("{}/{}@{}", experiment.system.about().entry.id, bug.id, experiment.seed);
    let file = name.replace(['/', '@'], "-");
    let truth = match &args.truth {
        Some(folder) => kept_truth(folder, &format!("{file}.json"), &run)?,
        None => run.true_answers(),
    };
    let whys = pipeline::explain_sealed(&run, args.out.as_ref().map(|folder| folder.join(&file)).as_deref())?;
    let marks = [0, 1].map(|at| diagnosis::marks(&whys[at], mechanism, &truth));
    let mut with_invariants = whys.clone();
    if let Some(record) = &run.run.observed.record {
        with_invariants.iter_mut().for_each(|why| breaches::add_breach(record, why));
    }
    Ok(Some(Scored { name, bug, mechanism, truth, whys, marks, with_invariants }))
}

/// The truth in a file, if it is about this violation; else it is computed and written there.
fn kept_truth(folder: &Path, name: &str, run: &DiagnosedRun) -> Result<TrueAnswers, String> {
    let path = &folder.join(name);
    let kept = fs::read(path).ok().and_then(|bytes| serde_json::from_slice::<TrueAnswers>(&bytes).ok());
    if kept.is_none() {
        OutFolder::check(folder, &[name]).map_err(|error| format!("{}: {error}", folder.display()))?;
    }
    if let Some(truth) = kept.filter(|truth| truth.onset_ns == run.onset_ns) {
        return Ok(truth);
    }
    let truth = run.true_answers();
    let text = serde_json::to_string(&truth).map_err(|error| error.to_string())?;
    let written = fs::create_dir_all(folder).and_then(|()| fs::write(path, text));
    written.map(|()| truth).map_err(|error| format!("{}: {error}", path.display()))
}

fn miss(text: &mut String, Scored { name, mechanism, truth, whys, marks, .. }: &Scored) {
    if marks[0].mechanism && marks[0].fault && (marks[0].node || truth.node.is_none()) {
        return;
    }
    let needed = truth.windows.iter().filter(|window| window.is_needed).map(|needed| &needed.window);
    let needed = needed
        .map(|fault| format!("{} of {} at {:.3} s", fault.kind, fault.nodes.join(" "), fault.start_ns as f64 / 1e9));
    let (node, needed) = (truth.node.as_deref().unwrap_or("unknown"), needed.collect::<Vec<_>>().join(", "));
    put!(text, "{name} is {}; node: {node}; needed faults: {needed}", mechanism.id());
    put!(text, "{}", report::explanation(&whys[0], &Look::default()));
}

fn table(text: &mut String, title: &str, runs: &[&Scored]) {
    let mut bugs: Vec<&str> = runs.iter().filter_map(|run| run.name.split('@').next()).collect();
    bugs.sort_unstable();
    bugs.dedup();
    put!(text, "{title}: {} runs of {} bugs\n", runs.len(), bugs.len());
    put!(text, "| right | runs | exact events | spans and links | trivial guesses |\n|---|---|---|---|---|");
    let count = |mechanism: &Mechanism| runs.iter().filter(|run| run.mechanism == *mechanism).count();
    let commonest = Mechanism::ALL.into_iter().max_by_key(count);
    let mut row = |name: &str, counts: Test<'_>, is_right: Test<'_>, guesses: &[Guess<'_>]| {
        put!(text, "| {name} | {} |", cells(runs, counts, is_right, guesses));
    };
    let mechanism: Test<'_> = &|run, at| run.marks[at].mechanism;
    let node: Test<'_> = &|run, at| run.marks[at].node;
    let fault: Test<'_> = &|run, at| run.marks[at].fault;
    let is_named: Test<'_> = &|run, at| run.whys[at].node.is_some();
    let is_sure: Test<'_> = &|run, at| run.whys[at].confidence == Confidence::High;
    let has_node = |run: &Scored| run.truth.node.is_some();
    let by_frequency: Guess<'_> = ("the commonest", &|run| f64::from(Some(run.mechanism) == commonest));
    let any_node: Guess<'_> = ("random", &|run| 1.0 / run.truth.servers.max(1) as f64);
    let answering: Guess<'_> = ("the node that answered", &|run| f64::from(run.truth.answered_by == run.truth.node));
    row("mechanism", &|_, _| true, mechanism, &[by_frequency]);
    let is_known: Test<'_> = &|run, at| run.whys[at].mechanism != Mechanism::Unknown;
    row("mechanism, where one is named", is_known, mechanism, &[by_frequency]);
    row("node", &|run, _| has_node(run), node, &[answering, any_node]);
    row("node, where one is named", &|run, at| has_node(run) && is_named(run, at), node, &[answering, any_node]);
    row("a node is named", &|_, _| true, is_named, &[]);
    let is_answering: Test<'_> = &|run, at| run.whys[at].answered_by == run.truth.answered_by;
    row("the node that answered, where one is given", &|run, at| run.whys[at].answered_by.is_some(), is_answering, &[]);
    let is_elsewhere: Test<'_> = &|run, _| has_node(run) && run.truth.node != run.truth.answered_by;
    row("node, where another one answered", is_elsewhere, node, &[any_node]);
    row("mechanism, at high confidence", is_sure, mechanism, &[by_frequency]);
    let both: Test<'_> = &|run, at| mechanism(run, at) && node(run, at);
    row("mechanism and node, at high confidence", &|run, at| has_node(run) && is_sure(run, at), both, &[]);
    let any_fault: Guess<'_> = ("random", &|run| run.truth.chance_of_fault().unwrap_or(0.0));
    let latest: Guess<'_> = ("the latest crash or loss", &|run| f64::from(run.truth.is_latest_fault_needed()));
    row("fault", &|run, _| run.truth.chance_of_fault().is_some(), fault, &[latest, any_fault]);
    let is_among_many: Test<'_> = &|run, _| run.truth.chance_of_fault().is_some_and(|chance| chance <= MANY);
    row("fault, if at most 35 % of them are needed", is_among_many, fault, &[latest, any_fault]);
    row("no fault named, if none is needed", &|run, _| run.truth.chance_of_fault().is_none(), fault, &[]);
    row("a step is named", &|_, _| true, &|run, at| run.whys[at].misstep.is_some(), &[]);
    let has_step: Test<'_> = &|run, at| run.with_invariants[at].misstep.is_some();
    let is_at_node: Test<'_> =
        &|run, at| run.with_invariants[at].misstep.as_ref().map(|found| &found.step.node) == run.truth.node.as_ref();
    row("with invariants: a step is named", &|_, _| true, has_step, &[]);
    row("with invariants: node of the step", &|run, at| has_node(run) && has_step(run, at), is_at_node, &[answering]);
    row("with invariants: mechanism", &|_, _| true, &|run, at| run.with_invariants[at].mechanism == run.mechanism, &[]);
    for kind in Mechanism::ALL.into_iter().filter(|kind| count(kind) > 0) {
        row(&format!("mechanism `{}`", kind.id()), &|run, _| run.mechanism == kind, mechanism, &[]);
    }
    for kind in Mechanism::ALL {
        let is_by_it: Test<'_> = &|run, at| has_node(run) && is_named(run, at) && run.whys[at].mechanism == kind;
        if runs.iter().any(|run| is_by_it(run, 0) || is_by_it(run, 1)) {
            row(&format!("node, where `{}` names one", kind.id()), is_by_it, node, &[]);
        }
    }
    put!(text);
}

/// The cells of a row. If the runs that count depend on the explanation, both numbers are given, and the guesses are for those
/// of exact events.
fn cells(runs: &[&Scored], counts: Test<'_>, is_right: Test<'_>, guesses: &[Guess<'_>]) -> String {
    let counted = [0, 1].map(|at| runs.iter().copied().filter(|run| counts(run, at)).collect::<Vec<_>>());
    let share = |at: usize, right: &dyn Fn(&Scored) -> f64| match counted[at].len() {
        0 => "–".to_owned(),
        count => format!("{:.0} %", 100.0 * counted[at].iter().map(|run| right(run)).sum::<f64>() / count as f64),
    };
    let [exact, spans] = [0, 1].map(|at| share(at, &|run| f64::from(is_right(run, at))));
    let guesses: Vec<String> = guesses.iter().map(|(name, right)| format!("{name} {}", share(0, right))).collect();
    let sizes = match counted.each_ref().map(Vec::len) {
        [first, second] if first == second => first.to_string(),
        [first, second] => format!("{first} / {second}"),
    };
    format!("{sizes} | {exact} | {spans} | {}", guesses.join(", "))
}
