//! Replays a simulated run, to find the steps that violated its invariants and the faults that its violation needs.

use crate::Context;
use causet_checkers::history::History;
use causet_formats::edited::read_text;
use causet_lab::diagnosis::DiagnosedRun;
use causet_lab::{Experiment, breaches, files, truth};
use causet_report::outcome::{FaultWindow, RunExcerpt, Why};
use causet_systems::algorithms;
use causet_systems::sim::{Recording, simulate};
use std::path::Path;

/// The maximum number of events of a run times its faults. Each fault takes a few replays.
const MAX_WORK: u64 = 5_000_000;
/// How far a time in an explanation may be from that in the replays.
const TOLERANCE: u64 = 3_000_000;

/// If `run.toml` is beside a history, gives the explanation of its first violation the needed faults. They correct the fault
/// that the traces suggest.
///
/// # Errors
/// Why a run that has this file was not replayed.
pub(crate) fn add_needed_faults(
    file: &Path,
    history: &History,
    whys: &mut [Why],
    context: &Context,
) -> Result<(), String> {
    if whys.is_empty() {
        return Ok(());
    }
    let Some(experiment) = experiment_beside(file, context)? else { return Ok(()) };
    let located = |problem: &str| in_run_file(file, problem);
    context.begin("replaying");
    let has_result =
        |time: u64| (0..history.len()).any(|id| history.time_ns(id).is_some_and(|(_, ret)| ret as u64 == time));
    let run = DiagnosedRun::new(&experiment).filter(|run| has_result(run.onset_ns));
    let run = run.ok_or_else(|| located("its replay does not have this violation"))?;
    let is_about_it = |why: &&mut Why| {
        // A later result that contradicts the wrong one may follow it.
        let last = why.steps.iter().rev().take(2);
        last.filter_map(|step| step.time_ns).any(|time| time.abs_diff(run.onset_ns as i64) <= TOLERANCE)
    };
    let Some(why) = whys.iter_mut().find(is_about_it) else { return Ok(()) };
    if run.run.events.saturating_mul(run.run.faults.len().max(1) as u64) > MAX_WORK {
        return Err(located("too long to be replayed for each fault; `simulate --shrink` makes it smaller"));
    }
    let truth = run.true_faults(context.stop()).ok_or_else(|| located("its replays were stopped"))?;
    let needed = truth.windows.iter().filter(|window| window.is_needed).map(|needed| needed.window.clone());
    let needed: Vec<FaultWindow> = needed.collect();
    let is_needed = |fault: &FaultWindow| {
        let is_alike = |other: &&FaultWindow| (&other.kind, &other.nodes) == (&fault.kind, &fault.nodes);
        needed.iter().filter(is_alike).any(|other| other.start_ns.abs_diff(fault.start_ns) <= TOLERANCE)
    };
    if !why.fault.as_ref().is_some_and(is_needed) {
        why.fault = needed.last().cloned();
        why.excerpt.faults.splice(..0, why.fault.clone());
        why.excerpt.faults.truncate(RunExcerpt::MAX_FAULTS);
    }
    why.undisturbed = needed.is_empty();
    why.needed_faults = Some(needed);
    Ok(())
}

/// Gives the explanations of a simulated history the steps that violated invariants, and returns the explanation of the first such
/// step. The run is repeated unchanged, because its files do not have the states of the servers.
pub(crate) fn add_breaches(file: &Path, history: &History, whys: &mut [Why], context: &Context) -> Option<Why> {
    // `add_needed_faults` reports a file that is unreadable, or of another run.
    let experiment = experiment_beside(file, context).ok()??;
    if !truth::has_breaches(&file.with_file_name("truth.json")) {
        return None;
    }

    context.begin("replaying");
    let observed = simulate(experiment.system, &experiment.config(Recording::Full)).observed;
    let is_same_run = (0..history.len()).all(|id| {
        history
            .time_ns(id)
            .is_some_and(|(call, _)| observed.performed.binary_search_by_key(&call, |of| of.call_ns as i64).is_ok())
    });
    let record = observed.record.filter(|_| is_same_run)?;

    whys.iter_mut().for_each(|why| breaches::add_breach(&record, why));
    breaches::explain_first(&record)
}

/// The experiment that wrote a history, if its `run.toml` is beside it.
fn experiment_beside(file: &Path, context: &Context) -> Result<Option<Experiment>, String> {
    let path = file.with_file_name("run.toml");
    let is_run = file.file_name().is_some_and(|name| name == "history.jsonl") && path.is_file();
    let text = is_run.then(|| read_text(&path).ok()).flatten();
    let Some(text) = text.filter(|text| files::is_run_file(text) && context.stopped().is_none()) else {
        return Ok(None);
    };
    // Reading a history must never start a program.
    if matches!(files::named_program(&text), Ok(Some(_))) {
        return Ok(None);
    }
    files::read_run_file(&text, algorithms::by_id).map(Some).map_err(|problem| in_run_file(file, &problem))
}

fn in_run_file(history: &Path, problem: &str) -> String {
    format!("{}: {problem}", history.with_file_name("run.toml").display())
}
