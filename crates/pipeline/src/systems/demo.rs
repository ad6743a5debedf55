//! The demonstration that `causet demo` shows: a run of Raft whose history is wrong, and why.

use super::simulate::simulate;
use crate::output::output_file::OutputFolder;
use crate::output::readers::Readers;
use crate::plan::Plan;
use crate::{AnalyzeOptions, CheckOptions, Context, Inputs, OrderQuestion, SimulateOptions, analyze, order, read};
use causet_checkers::Shrink;
use causet_gate::config;
use causet_lab::{self as lab, Experiment, FaultChoice, JudgedBy};
use causet_report::outcome::{HandlerStep, InputError, Report};
use causet_systems::algorithms;
use causet_systems::sim::{Recording, SECOND, faults};
use std::path::{Path, PathBuf};

/// Maximum number of seeds to try until the bug shows.
const SEEDS: u64 = 2000;

/// The checks that `causet init --histories` writes.
const GATE: &str = "unknown-fields = 'deny'\n[[check]]\ninputs = ['history.jsonl']\n";

/// The reports of one Raft run with a seeded bug, from each subcommand in turn.
pub struct RaftStory {
    /// The first seed that shows the bug.
    pub seed: u64,
    /// The temporary directory that the reports refer to. It no longer exists.
    pub directory: PathBuf,
    /// The report of `simulate`.
    pub simulation: Report,
    /// The report of `analyze` on the traces.
    pub analysis: Report,
    /// The end of the span that acknowledged the write, as `--from` takes it.
    pub write: String,
    /// The end of the span that served the stale read, as `--to` takes it.
    pub stale_read: String,
    /// The report of `order` on these two events.
    pub order: Report,
    /// The report of `check` on the history.
    pub check: Report,
    /// The report of `why` on the history.
    pub why: Report,
    /// The report of `gate` on the history.
    pub gate: Report,
}

/// Why the demo could not run.
#[derive(Debug)]
pub enum DemoError {
    /// The temporary files could not be written.
    Files(InputError),
    /// A step did not find what it should, which is a bug.
    Missed(String),
}

impl From<String> for DemoError {
    fn from(message: String) -> Self {
        Self::Missed(message)
    }
}

/// Simulates Raft with a seeded bug, and runs the other subcommands on the files of that run, as a user would.
pub fn raft_story(context: &Context) -> Result<RaftStory, DemoError> {
    let experiment = failing_experiment()?;

    // A folder that is never finished is removed when it is dropped, and also if the process is interrupted.
    let parent = std::env::temp_dir();
    let scratch = OutputFolder::create(&parent.join("causet-demo"), Readers::Usual).map_err(|error| {
        DemoError::Files(InputError { path: parent.display().to_string(), position: None, message: error.to_string() })
    })?;
    let directory = scratch.hidden().to_owned();
    let input = |name: &str| Inputs::new([directory.join(name).to_string_lossy()]);

    let options = SimulateOptions { out: Some(directory.clone()), ..SimulateOptions::default() };
    let mut simulation = simulate(&experiment, &options, context);
    if let Some(error) = simulation.errors.pop() {
        return Err(DemoError::Files(error));
    }

    let traces = read(&input("traces.otlp.jsonl"), context);
    let analysis = analyze(&traces, &AnalyzeOptions { search: true, ..AnalyzeOptions::default() }, context)
        .map_err(String::from)?;
    let check = crate::check_each(&input("history.jsonl"), &CheckOptions::default(), context, |_| ());
    let explaining = CheckOptions { always_explains: true, ..CheckOptions::default() };
    let why = crate::check_each(&input("history.jsonl"), &explaining, context, |_| ());

    let misstep = check.why.first().and_then(|why| why.misstep.as_ref());
    let write = end_of(misstep.and_then(|misstep| misstep.against.as_ref()))?;
    let stale_read = end_of(misstep.map(|misstep| &misstep.step))?;
    let order = order(&traces, &OrderQuestion::Pair(write.parse()?, stale_read.parse()?), context)?;

    let gate = gate(&directory, context)?;
    Ok(RaftStory { seed: experiment.seed, directory, simulation, analysis, write, stale_read, order, check, why, gate })
}

fn end_of(step: Option<&HandlerStep>) -> Result<String, String> {
    let span = step.and_then(|step| step.span_id.as_ref()).ok_or("the explanation refers to no span")?;
    Ok(format!("{span}@end"))
}

fn gate(directory: &Path, context: &Context) -> Result<Report, String> {
    let loaded =
        config::parse(&directory.join(config::FILE_NAME), GATE.to_owned()).map_err(|error| error.to_string())?;
    let plan = Plan::new(loaded).map_err(|errors| format!("the gate is invalid: {errors:?}"))?;
    Ok(crate::gate(&plan, &Inputs::default(), context))
}

fn failing_experiment() -> Result<Experiment, String> {
    let experiment = experiment()?;
    let seed = (1..=SEEDS).find(|seed| breaks_history(&Experiment { seed: *seed, ..experiment.clone() }));
    Ok(Experiment { seed: seed.ok_or("no seed shows the bug")?, ..experiment })
}

fn experiment() -> Result<Experiment, String> {
    let raft = algorithms::by_id("raft").ok_or("there is no Raft")?;
    let partition = faults::by_id("partition").ok_or("there are no partitions")?;
    Ok(Experiment {
        mutant: Some(lab::files::mutant_of(raft, "local-read")?),
        servers: 3,
        clients: 3,
        operations: 40,
        keys: 1,
        active_ns: 2 * SECOND,
        faults: FaultChoice::Kinds(vec![(partition, partition.knob.default)]),
        ..Experiment::new(raft, 1)
    })
}

fn breaks_history(experiment: &Experiment) -> bool {
    let (_, judgement) = lab::perform(experiment, Recording::History, Shrink::Off);
    judgement.found(JudgedBy::History)
}
