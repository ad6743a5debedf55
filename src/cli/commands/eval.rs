//! `causet eval`: measures how often the root cause is found, in labeled incidents and in simulated clusters.

use crate::cli::args::Global;
use crate::cli::ids::Ids;
use crate::cli::output::print;
use crate::cli::{exit, limits};
use causet_lab::incidents::{Accuracy, Label, Placing, RecordedIncident, searched};
use causet_lab::locate::{FAULTS, analyzed, faulty_run};
use causet_pipeline::{self as pipeline, Context, Inputs};
use causet_report::outcome::{Confidence, RootCause};
use causet_systems::algorithms;
use causet_systems::node::System;
use causet_traces::store::SpanStore;
use causet_traces::store::repair::Renaming;
use cpu_time::ProcessTime;
use rayon::prelude::*;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

#[derive(Clone, Debug, clap::Subcommand)]
pub(in crate::cli) enum What {
    /// Score root cause analysis on recorded incidents
    #[command(before_help = "Examples:\n  causet eval rca incidents/")]
    Rca {
        /// Directory with cases.json, labels.json and the trace files that they refer to
        #[arg(value_name = "DIR")]
        folder: PathBuf,
        /// Also list the incidents in which the faulty service is not ranked first
        #[arg(long)]
        misses: bool,
    },
    /// Score the search for the faulty node on simulated clusters
    #[command(before_help = "Examples:\n  causet eval sim raft --seeds 10")]
    Sim {
        /// Remove the exact events, so that only ordinary spans and links remain
        #[arg(long)]
        no_events: bool,
        /// Only these systems (see `causet list systems`) [default: all]
        #[arg(value_name = "SYSTEM", value_parser = Ids::Of(&["systems"]), hide_possible_values = true)]
        systems: Vec<String>,
        /// Number of runs for each system and fault
        #[arg(long, value_name = "N", default_value_t = 5, value_parser = clap::value_parser!(u64).range(1..))]
        seeds: u64,
        /// Also show each run in which the faulty node is not the first suspect
        #[arg(long)]
        misses: bool,
    },
    /// Explain the violations of seeded bugs, and compare with the ground truth
    #[command(before_help = "Examples:\n  causet eval why raft --seeds 50")]
    Why(super::eval_why::Arguments),
}

pub(in crate::cli) fn run(what: &What, global: &Global) -> Result<u8, String> {
    // There is no partial result: a share of the incidents would be another figure.
    limits::within(global, limits::stopped, |context| {
        let result = match what {
            What::Rca { folder, misses } => incidents(folder, *misses, context),
            What::Why(args) => super::eval_why::run(args, context),
            What::Sim { systems, seeds, misses, no_events } => {
                let chosen =
                    |system: &&dyn System| systems.is_empty() || systems.iter().any(|id| id == system.about().entry.id);
                let systems: Vec<_> = algorithms::ALL.iter().copied().filter(chosen).collect();
                Ok(simulated(&systems, *seeds, *misses, !no_events, context))
            }
        };
        context.stopped().map_or(result, |cause| Ok(limits::stopped(&cause.kind, &cause.detail)))
    })
}

fn simulated(systems: &[&'static dyn System], seeds: u64, misses: bool, with_events: bool, context: &Context) -> u8 {
    context.begin("simulating");
    let rows = systems.iter().flat_map(|system| FAULTS.iter().map(move |fault| (*system, fault)));
    let trials = rows.flat_map(|row| (1..=seeds).map(move |seed| (row, seed)));
    let trials: Vec<_> = trials.collect();
    let trials = trials.into_par_iter().filter_map(|((system, (name, fault, amount)), seed)| {
        Some((
            system.about().entry.id,
            *name,
            seed,
            analyzed(faulty_run(system, (*fault, *amount), seed)?, with_events),
        ))
    });
    let trials: Vec<_> = trials.take_any_while(|_| context.stopped().is_none()).collect();
    if context.stopped().is_some() {
        return exit::INCONCLUSIVE;
    }
    let mut text = String::new();
    for (system, fault, seed, trial) in trials.iter().filter(|(.., trial)| misses && !trial.is_first) {
        let named =
            trial.suspects.first().map_or("nothing", |first| first.instance.as_deref().unwrap_or(&first.service));
        put!(text, "{system}, {fault}, seed {seed}: {} is faulty, {named} is the first suspect", trial.node);
    }
    let share = |of: &dyn Fn(&str, &str) -> bool| {
        let trials = || trials.iter().filter(|(system, fault, ..)| of(system, fault));
        let found = trials().filter(|(.., trial)| trial.is_first).count();
        if trials().count() == 0 { "–".to_owned() } else { format!("{found} of {}", trials().count()) }
    };
    let names = || FAULTS.iter().map(|(name, ..)| *name);
    put!(text, "| system | {} | all |", names().collect::<Vec<_>>().join(" | "));
    put!(text, "|---|{}", "---|".repeat(FAULTS.len() + 1));
    for id in systems.iter().map(|system| system.about().entry.id) {
        let cells: Vec<String> = names().map(|name| share(&|system, fault| system == id && fault == name)).collect();
        put!(text, "| {id} | {} | {} |", cells.join(" | "), share(&|system, _| system == id));
    }
    let cells: Vec<String> = names().map(|name| share(&|_, fault| fault == name)).collect();
    put!(text, "| all | {} | {} |", cells.join(" | "), share(&|_, _| true));
    print(&text)
}

fn incidents(folder: &Path, misses: bool, context: &Context) -> Result<u8, String> {
    let incidents: BTreeMap<String, RecordedIncident> = read(folder, "cases.json")?;
    let labels: BTreeMap<String, Label> = read(folder, "labels.json")?;
    let (mut judged, mut text) = (Vec::new(), String::new());
    // By confidence, from medium on: the first suspects that are right, and all.
    let (mut seconds, mut firsts) = (0.0, [[0; 2]; 2]);
    for (id, incident) in &incidents {
        let label = labels.get(id).ok_or_else(|| format!("labels.json: no label for {id}"))?;
        let begin = ProcessTime::now();
        let spans = spans(&folder.join(&incident.file), context)?;
        if let Some(first) = incident.suspects(&spans).first() {
            let [right, all] = &mut firsts[usize::from(first.confidence == Confidence::High)];
            *right += u64::from(first.service == label.service);
            *all += 1;
        }
        seconds += begin.elapsed().as_secs_f64();
        let placing = incident.judge(&spans, label);
        if misses {
            wrong(&mut text, id, (incident, label, placing), &spans);
        }
        judged.push((incident, label, placing));
    }
    let seconds = seconds / judged.len().max(1) as f64;
    put!(
        text,
        "| incidents | n | AC@1 | AC@3 | AC@5 | Avg@5 | MRR | AC@1, half the traces | reported first | without reference | false alarms | false alarms without reference | suspects in other periods |"
    );
    put!(text, "|{}", "---|".repeat(13));
    for (name, accuracy) in Accuracy::table(&judged) {
        let Accuracy { incidents, within: [one, three, five], average, reciprocal, .. } = accuracy;
        let Accuracy { thinned, reported, searched, alarms, searched_alarms, quiet_alarms, .. } = accuracy;
        put!(
            text,
            "| {name} | {incidents} | {one:.2} | {three:.2} | {five:.2} | {average:.2} | {reciprocal:.2} | {thinned:.2} | {reported:.2} | {searched:.2} | {alarms:.3} | {searched_alarms:.3} | {quiet_alarms:.3} |"
        );
    }
    let [medium, high] = firsts.map(|[right, all]| format!("{right} of {all}"));
    put!(
        text,
        "\nWith a reference, the first suspect is right in {high} at high confidence, and in {medium} at medium."
    );
    put!(text, "{seconds:.2} CPU seconds for each incident, with reading");
    Ok(print(&text))
}

/// What was ranked or reported wrongly.
fn wrong(
    text: &mut String,
    id: &str,
    (incident, label, placing): (&RecordedIncident, &Label, Placing),
    spans: &SpanStore,
) {
    if placing.place > 1.0 {
        put!(text, "{id}: {} ({}) is number {}", label.service, label.fault, placing.place);
    }
    let named = |first: &RootCause| format!("{} ({:.2}): {}", first.service, first.score, first.reason);
    if !placing.searched {
        let found = searched(spans).first().map_or("nothing".to_owned(), named);
        put!(text, "{id}: {} ({}) is not found without a reference, but {found}", label.service, label.fault);
    }
    for quiet in incident.quiet(spans).iter().filter(|_| placing.quiet_alarms > 0) {
        if let Some(first) = searched(quiet).first() {
            put!(text, "{id}: outside of the incident, {}", named(first));
        }
    }
}

fn read<T: DeserializeOwned>(folder: &Path, name: &str) -> Result<T, String> {
    let path = folder.join(name);
    let text = std::fs::read_to_string(&path).map_err(|error| format!("{}: {error}", path.display()))?;
    serde_json::from_str(&text).map_err(|error| format!("{}: {error}", path.display()))
}

fn spans(path: &Path, context: &Context) -> Result<SpanStore, String> {
    let data = pipeline::read(&Inputs::new([path.display().to_string()]), context);
    match (data.errors.first(), context.stopped()) {
        (Some(error), _) => Err(error.to_string()),
        (None, Some(cause)) => Err(format!("{}: {}", cause.kind, cause.detail)),
        (None, None) => Ok(data.spans.repaired().with_names(&Renaming::of(&[&data.spans])).store.into_owned()),
    }
}
