//! Runs an included algorithm under faults: one run, a range of seeds, or a search for known bugs.

use crate::check::why::explain_promises;
use crate::{Context, Done, OutputFile};
use causet_checkers::history::History;
use causet_checkers::key_verdicts::{Keys, Withheld};
use causet_checkers::order::Sort;
use causet_checkers::{Doubt, Shrink};
use causet_formats::sidenotes::Sidenotes;
use causet_formats::{self as formats, json_text};
use causet_harness::runner::{HISTORY_FILE, MANIFEST_FILE, OutFolder, RUN_FILE, RunManifest, TRACES_FILE, TRUTH_FILE};
use causet_lab::{self as lab, Experiment, FaultChoice, Judgement, Script, files};
use causet_report::outcome::{
    Answer, CheckResult, Circumstances, FaultSummary, InputError, LabReport, MutantRow, RemarkKind, Report, RunFailure,
    ScriptRun, SeedFailure, SeedSearch, Simulation, StoryLine, Uncertainty, Unjudged, Unknown,
};
use causet_report::units::show_seconds;
use causet_systems::node::record::note_text;
use causet_systems::node::{Mutant, Response, System};
use causet_systems::sim::{Recording, Run};
use causet_traces::store::{SpanStore, StoreBuilder};
use cpu_time::ProcessTime;
use std::collections::BTreeMap;
use std::fs;
use std::io::{self, BufWriter, Write};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

/// The files of a simulated run.
pub(super) const RUN_FILES: [&str; 4] = [HISTORY_FILE, TRACES_FILE, TRUTH_FILE, RUN_FILE];

const OTHER_VERSION: &str =
    "it ends differently than its text says: another version of Causet recorded it, or its steps were edited";

/// What to do with a run beside checking it.
#[derive(Clone, Debug, Default)]
pub struct SimulateOptions {
    /// Whether to minimize a failed run: fewer faults and operations that cause the same failure.
    pub shrink: bool,
    /// The folder for `history.jsonl`, `traces.otlp.jsonl`, `truth.json` and `run.toml`.
    pub out: Option<PathBuf>,
    /// The `run.toml` that is replayed. It may be replaced even if it was edited.
    pub replayed: Option<PathBuf>,
    /// Whether another version of Causet has recorded the experiment.
    pub is_of_other_version: bool,
}

/// Runs and checks an experiment. The explanations of its violations come from the history, the traces, the list of faults
/// and the invariants.
pub fn simulate(experiment: &Experiment, options: &SimulateOptions, context: &Context) -> Report {
    let replayed = options.replayed.as_deref();
    if let Some(folder) = &options.out
        && let Err(error) = OutFolder::check_for_replay(folder, &RUN_FILES, replayed)
    {
        return Report { errors: vec![file_error(folder, &error)], ..Report::new("simulate") };
    }

    let smaller = minimize(experiment, options.shrink, context);
    let (run, judgement) = lab::perform(&smaller, Recording::Full, Shrink::Auto);
    // A corrected system may rightly refuse the few operations of a shrunk run.
    let untested = judgement.untested.clone().filter(|_| experiment.planned.is_empty() && replayed.is_none());
    let mut report = report_run((smaller, run, judgement), options.out.as_deref(), replayed, context);
    if let Some(text) = untested {
        // Invariants and liveness have no model.
        let of_history =
            report.results.iter_mut().filter(|result| result.answer == Answer::Holds && !result.model.is_empty());
        of_history.for_each(|result| withhold_untested(result, format!("{text}; try more operations")));
    }
    require_faults(&mut report, experiment, &named_faults(experiment));
    if options.is_of_other_version {
        warn_of_missed_bug(experiment, &mut report);
    }
    report
}

/// A stored run repeats its faults, but an algorithm that has changed may meet them at other steps.
fn warn_of_missed_bug(experiment: &Experiment, report: &mut Report) {
    let Some(bug) = experiment.mutant else { return };
    if report.answer() == Some(Answer::Violated) {
        return;
    }

    let system = experiment.system.about().entry.id;
    let text = format!(
        "another version of Causet recorded it, and in this one its faults don't show the seeded bug; to find a run that does: \
         causet simulate {system} --mutant {} --hard --seeds 1..200",
        bug.id
    );
    warn(report, text);
}

/// Adds a warning about the run that the results are of.
fn warn(report: &mut Report, text: String) {
    let run = report.results.first().map(|result| result.input.clone()).unwrap_or_default();
    report.remark(&run, RemarkKind::Warning, [text]);
}

/// Reports the run of an experiment, which may be minimized, and writes its files.
pub(super) fn report_run(
    (smaller, run, judgement): (Experiment, Run, Judgement),
    out: Option<&Path>,
    replayed: Option<&Path>,
    context: &Context,
) -> Report {
    let mut report = Report::new("simulate");
    let mut simulation = describe(&smaller, &run, &judgement);
    if let Some(folder) = out {
        simulation.files = write(folder, replayed, &smaller, &run, &judgement, context, &mut report);
    }
    report.results = judgement.results;
    for result in &mut report.results {
        result.input = format!("{} seed {}", simulation.system, simulation.seed);
    }
    context.exhibit_simulation(&smaller, &run, &report.results);
    report.lab = Some(LabReport::Simulation(simulation));
    context.begin("explaining");
    explain(&smaller, &run, context, &mut report);
    if context.has_page() {
        context.exhibit_traces(&traces(&smaller, &run), &report);
    }
    report
}

/// Explains the counterexamples of a run, and the first violation of an invariant.
pub fn explain(experiment: &Experiment, run: &Run, context: &Context, report: &mut Report) {
    if report.results.iter().any(|result| !result.counterexamples.is_empty()) {
        let mut notes = Sidenotes::default();
        (notes.faults, notes.has_all_faults) = (files::windows(experiment.cluster(), run), true);
        let records = (&traces(experiment, run), &notes);
        explain_promises(experiment.system, &run.observed, records, context.stop(), report);
    }

    let Some(record) = &run.observed.record else { return };
    report.why.iter_mut().for_each(|why| lab::breaches::add_breach(record, why));
    if let Some(result) = report.results.iter().find(|result| result.property == "invariants")
        && let Some(mut why) = lab::breaches::explain_first(record)
    {
        why.input.clone_from(&result.input);
        report.why_invariants.push(why);
    }
}

/// Runs a range of seeds on all cores. The first seed that fails is run again, and its files are written to `seed-N` in
/// the folder; after a stop, only its `run.toml` is.
pub fn simulate_seeds(
    of: impl Fn(u64) -> Experiment + Sync,
    seeds: RangeInclusive<u64>,
    options: &SimulateOptions,
    context: &Context,
) -> Report {
    let (mut found, _) = search_seeds(&of, seeds.clone(), context);
    let failed = found.first_failed.take();
    let first = of(*seeds.start());
    let mut report = report_search(&first, &seeds, found, context);
    require_faults(&mut report, &first, &named_faults(&first));

    if let (Some(failed), Some(folder)) = (failed, &options.out) {
        let seed = failed.seed;
        let folder = folder.join(format!("seed-{seed}"));
        let smaller = if context.stopped().is_some() { failed } else { minimize(&of(seed), options.shrink, context) };
        // After a stop, there may be no time to record a run, but a replay needs none.
        let files = if context.stopped().is_some() {
            Vec::from_iter(write_run_file(&folder, &smaller).map_err(|error| report.errors.push(error)))
        } else {
            let (run, judgement) = lab::perform(&smaller, Recording::Full, Shrink::Auto);
            write(&folder, None, &smaller, &run, &judgement, context, &mut report)
        };
        if let Some(LabReport::Search(search)) = &mut report.lab {
            search.files = files;
        }
    }
    report
}

fn count(seeds: &RangeInclusive<u64>) -> u64 {
    (seeds.end() - seeds.start()).saturating_add(1)
}

pub(super) fn search_seeds(
    of: &(dyn Fn(u64) -> Experiment + Sync),
    seeds: RangeInclusive<u64>,
    context: &Context,
) -> (lab::SearchResult, Option<lab::AbortedSeed>) {
    let (done, asked) = (AtomicU64::new(0), count(&seeds));
    let progress = || context.at("simulating", Done::Items(done.fetch_add(1, Ordering::Relaxed) + 1, asked));
    lab::search(of, seeds, context.stop(), progress)
}

/// Reports a range of seeds, of which `experiment` is the first.
pub(super) fn report_search(
    experiment: &Experiment,
    seeds: &RangeInclusive<u64>,
    found: lab::SearchResult,
    context: &Context,
) -> Report {
    let mut report = Report::new("simulate");
    let asked = count(seeds);
    let system = experiment.system.about().entry.id.to_owned();
    let range = format!("{system} seeds {}..{}", seeds.start(), seeds.end());
    report.cause = context.stopped();
    let search = SeedSearch {
        system,
        mutant: experiment.mutant.map(|mutant| mutant.id.to_owned()),
        seeds: found.seeds,
        events: found.events,
        operations: found.operations,
        failed: found.failures.len() as u64,
        failures: found.failures.iter().map(|one| SeedFailure { seed: one.seed, wrong: wrong(&one.wrong) }).collect(),
        unknown: found.unknown,
        unjudged: found.unjudged.map(|(seeds, reason)| Unjudged { seeds, reason }),
        faults: summaries(found.faults),
        files: Vec::new(),
    };
    let complete = search.seeds == asked;
    let (answer, cause) = match (search.failed, complete) {
        (1.., _) => (Answer::Violated, None),
        (0, true) if search.unknown.is_empty() => (Answer::Holds, None),
        (0, true) => (Answer::Unknown, Some(Unknown::new("steps", "histories that could not be decided"))),
        (0, false) => {
            (Answer::Unknown, Some(Unknown::new("stopped", format!("{} of {asked} seeds were run", search.seeds))))
        }
    };
    // Without a checked history, only invariants and liveness can hold.
    let unjudged = search.unjudged.is_some() && search.failed == 0;
    let property = &match experiment.system.about().promises(&experiment.options) {
        _ if unjudged => "invariants and liveness".to_owned(),
        [promise] if experiment.system.command().is_some() => match experiment.system.has_invariants() {
            true => format!("{}, invariants and liveness", promise.property),
            false => format!("{} and live", promise.property),
        },
        _ => "promise".to_owned(),
    };
    let about = Circumstances { input: &range, property, ..Circumstances::default() };
    let mut result = CheckResult::unchecked(&History::default(), answer, cause, &about);
    if answer == Answer::Holds && found.untested == search.seeds {
        withhold_untested(&mut result, "no seed had a result that could have been wrong".to_owned());
    }
    report.results.push(result);
    report.lab = Some(LabReport::Search(search));
    report
}

/// Plays a script, with or without the known bug that it enables.
pub fn play_script(script: &Script, with_mutant: bool) -> Report {
    let mut report = Report::new("play");
    let system = script.system.about().entry.id;
    let mutant = script.mutant.filter(|_| with_mutant).map(|mutant| mutant.id.to_owned());
    let played = lab::play(script, with_mutant, Shrink::Auto);
    let answer = played.judgement.answer();
    report.results = played.judgement.results;
    for result in &mut report.results {
        result.input = mutant.as_ref().map_or_else(|| system.to_owned(), |mutant| format!("{system} {mutant}"));
    }
    // Without its bug, a system may not do some of the steps.
    let is_whole = with_mutant || script.mutant.is_none();
    if let Some(line) = played.idle.first().filter(|_| is_whole) {
        report.cause = Some(Unknown::new("impossible-step", line));
    }
    if is_whole && script.recorded.is_some_and(|recorded| recorded != answer || !played.idle.is_empty()) {
        warn(&mut report, OTHER_VERSION.to_owned());
    }
    report.lab = Some(LabReport::Script(ScriptRun { system: system.to_owned(), mutant, steps: played.steps }));
    report
}

/// Searches for seeds that show each known bug, at most `most` for each.
pub fn kill_mutants(mutants: &[(&'static dyn System, &'static Mutant)], most: u64, context: &Context) -> Report {
    let mut report = Report::new("mutants");
    let mut rows = Vec::new();
    for (at, (system, mutant)) in mutants.iter().enumerate() {
        context.at("looking for seeded bugs", Done::Items(at as u64, mutants.len() as u64));
        let begin = ProcessTime::now();
        let row = lab::kill(*system, mutant, most, context.stop());
        let [history, invariant, liveness] = row.kills;
        rows.push(MutantRow {
            system: system.about().entry.id.to_owned(),
            mutant: mutant.id.to_owned(),
            witness: Some(lab::witness(mutant).is_ok()),
            found: row.killed(),
            history,
            invariant,
            liveness,
            seeds: row.seeds,
            events: row.events,
            cpu_ms: begin.elapsed().as_secs_f64() * 1e3,
            detail: row.detail,
        });
    }
    report.cause = context.stopped();
    report.lab = Some(LabReport::Mutants(rows));
    report
}

/// The experiment to record. With `shrink`, it is minimized until the work is stopped; otherwise, only a storm is cut.
fn minimize(experiment: &Experiment, shrink: bool, context: &Context) -> Experiment {
    context.begin(if shrink { "minimizing" } else { "simulating" });
    let has_time = || context.stopped().is_none();
    if shrink && has_time() { lab::shrink_while(experiment, &has_time) } else { lab::cut_storm(experiment, &has_time) }
}

/// The kinds of faults that the user has asked for.
pub struct RequiredFaults {
    pub kinds: Vec<&'static str>,
    /// Whether the seed chooses the cluster and the load, as with `--hard`, so that only other seeds can help.
    pub seed_chooses_run: bool,
}

fn named_faults(experiment: &Experiment) -> RequiredFaults {
    let kinds = match &experiment.faults {
        FaultChoice::Kinds(kinds) => kinds.iter().map(|(fault, _)| fault.entry.id).collect(),
        _ => Vec::new(),
    };
    RequiredFaults { kinds, seed_chooses_run: false }
}

/// Makes the report of a run or a search inconclusive if one of these faults was never active.
pub fn require_faults(report: &mut Report, experiment: &Experiment, required: &RequiredFaults) {
    // A violation needs no further fault, and shrinking removes those that it does not need.
    let faults = match &report.lab {
        Some(LabReport::Simulation(run)) if run.wrong.is_empty() => &run.faults,
        Some(LabReport::Search(search)) if search.failed == 0 => &search.faults,
        _ => return,
    };
    let is_active = |id: &str| faults.iter().any(|fault| fault.kind == id && fault.activations > 0);
    let never: Vec<&str> = required.kinds.iter().copied().filter(|id| !is_active(id)).collect();
    if never.is_empty() {
        return;
    }

    let mut advice = Vec::new();
    for id in never.iter().filter(|id| experiment.is_too_small_for(id)) {
        advice.push(format!("`{id}` needs --nodes {} or more", experiment.fewest_servers(id)));
    }
    if advice.len() < never.len() {
        advice.push("try more operations, a longer duration or other seeds".to_owned());
    }
    if required.seed_chooses_run {
        advice = vec!["try other seeds".to_owned()];
    }
    let detail = format!("never active: {}; {}", never.join(", "), advice.join("; "));
    report.cause.get_or_insert(Unknown::new("inert-fault", detail));
}

/// Describes a run for a report.
pub fn describe(experiment: &Experiment, run: &Run, judgement: &Judgement) -> Simulation {
    let cluster = experiment.cluster();
    let count =
        |wanted: fn(&Response) -> bool| run.observed.performed.iter().filter(|of| wanted(&of.outcome)).count() as u64;
    let mut kinds: BTreeMap<&'static str, (u64, u64)> = BTreeMap::new();
    let mut story = Vec::new();
    for fault in run.faults.iter().filter(|fault| !experiment.is_too_small_for(fault.fault)) {
        let (windows, activations) = kinds.entry(fault.fault).or_default();
        let Some(start) = fault.start_ns else { continue };
        *windows += 1;
        *activations += fault.activations;
        let nodes: Vec<String> = fault.nodes.iter().map(|node| cluster.name(*node).to_string()).collect();
        let text = format!("{} for {}", fault.fault, show_seconds(fault.end_ns.saturating_sub(start)));
        story.push(StoryLine { time_ns: start, node: nodes.join(" "), text, fault: true });
    }
    for (time, node, note) in &run.story {
        let text = note_text(cluster, note);
        story.push(StoryLine { time_ns: *time, node: cluster.name(*node).to_string(), text, fault: false });
    }
    for (broken, time, node) in &run.observed.broken {
        let text = format!("✗ {}: {}", broken.invariant, broken.detail);
        story.push(StoryLine { time_ns: *time, node: cluster.name(*node).to_string(), text, fault: false });
    }
    story.order_by_number(|line| line.time_ns);
    Simulation {
        system: experiment.system.about().entry.id.to_owned(),
        seed: experiment.seed,
        mutant: experiment.mutant.map(|mutant| mutant.id.to_owned()),
        servers: cluster.members.into(),
        clients: cluster.clients.into(),
        events: run.events,
        messages: run.messages,
        virtual_ns: run.ended_ns,
        ok: count(|outcome| matches!(outcome, Response::Ok(_))),
        failed: count(|outcome| *outcome == Response::Fail),
        unknown: count(|outcome| *outcome == Response::Unknown),
        faults: summaries(kinds),
        story,
        wrong: wrong(&judgement.wrong),
        unjudged: judgement.unjudged.clone(),
        files: Vec::new(),
    }
}

fn summaries(kinds: BTreeMap<&'static str, (u64, u64)>) -> Vec<FaultSummary> {
    let summary =
        |(kind, (windows, activations)): (&str, _)| FaultSummary { kind: kind.to_owned(), windows, activations };
    kinds.into_iter().map(summary).collect()
}

fn wrong(of: &[(lab::JudgedBy, &'static str, String)]) -> Vec<RunFailure> {
    let failure = |(by, property, detail): &(lab::JudgedBy, &str, String)| RunFailure {
        by: by.id().to_owned(),
        property: (*property).to_owned(),
        detail: detail.clone(),
    };
    of.iter().map(failure).collect()
}

/// The traces of a recorded run.
pub fn traces(experiment: &Experiment, run: &Run) -> SpanStore {
    let mut store = StoreBuilder::new();
    if let Some(record) = &run.observed.record {
        let spans = run.observed.performed.iter().map(|of| of.span_id);
        let declared = spans.zip(files::declared(experiment, run)).collect();
        record.export_declared(experiment.system.about().entry.id, &declared, json_text, &mut store);
    }
    store.finish()
}

/// Writes the files of a run and returns their paths.
fn write(
    folder: &Path,
    replayed: Option<&Path>,
    experiment: &Experiment,
    run: &Run,
    judgement: &Judgement,
    context: &Context,
    report: &mut Report,
) -> Vec<String> {
    context.begin("writing files");
    type Writing<'a> = Box<dyn FnOnce(&mut BufWriter<OutputFile>) -> io::Result<()> + 'a>;
    let write_traces = |to: &mut BufWriter<OutputFile>| match formats::by_id("otlp-json") {
        Some(format) => format.write_spans(&traces(experiment, run), to),
        None => Ok(()),
    };
    let writings: [Writing<'_>; RUN_FILES.len()] = [
        Box::new(|to| files::write_history(experiment, run, to)),
        Box::new(write_traces),
        Box::new(|to| files::write_truth(experiment, run, judgement, to)),
        Box::new(|to| to.write_all(files::run_file(&experiment.without_storm(run)).as_bytes())),
    ];

    let _claim = match OutFolder::claim_for_replay(folder, &RUN_FILES, replayed) {
        Ok(claim) => claim,
        Err(error) => {
            report.errors.push(file_error(folder, &error));
            return Vec::new();
        }
    };

    // The manifest of an earlier run would be taken for that of this one.
    let manifest = folder.join(MANIFEST_FILE);
    if matches!(RunManifest::beside(&folder.join(HISTORY_FILE)), Some(Ok(_)))
        && let Err(error) = fs::remove_file(&manifest)
    {
        report.errors.push(file_error(&manifest, &error));
    }

    let mut written = Vec::new();
    for (name, writing) in RUN_FILES.into_iter().zip(writings) {
        let path = folder.join(name);
        let result = OutputFile::create(&path).and_then(|file| {
            let mut to = BufWriter::with_capacity(1 << 20, file);
            writing(&mut to)?;
            to.into_inner()?.finish()
        });
        if let Err(error) = result {
            report.errors.push(file_error(&path, &error));
            break;
        }
        written.push(path.display().to_string());
    }
    written
}

/// Writes only `run.toml`, which needs no run, and returns its path. The other files of an earlier run are removed, since
/// they would be taken for those of this one.
pub(super) fn write_run_file(folder: &Path, experiment: &Experiment) -> Result<String, InputError> {
    let names = [&RUN_FILES[..], &[MANIFEST_FILE]].concat();
    let _claim = OutFolder::claim(folder, &names).map_err(|error| file_error(folder, &error))?;
    for name in names {
        let path = folder.join(name);
        if path.exists() {
            fs::remove_file(&path).map_err(|error| file_error(&path, &error))?;
        }
    }

    let path = folder.join(RUN_FILE);
    let written = fs::write(&path, files::run_file(experiment));
    written.map(|()| path.display().to_string()).map_err(|error| file_error(&path, &error))
}

pub(super) fn file_error(path: &Path, error: &io::Error) -> InputError {
    InputError { path: path.display().to_string(), position: None, message: error.to_string() }
}

fn withhold_untested(result: &mut CheckResult, detail: String) {
    let why = Uncertainty { cause: Unknown::missing_data(detail), doubt: Some(Doubt::NothingTested) };
    result.withhold(Keys::All, Withheld::Both, why);
}
