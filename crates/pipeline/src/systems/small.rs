//! Experiments that are not one run or a range of seeds: every order of messages and calls in a small cluster, and a
//! comparison of the values of an option.

use super::simulate::play_script;
use crate::{Context, Done};
use causet_checkers::history::History;
use causet_harness::runner::{OutFolder, SCRIPT_FILE};
use causet_lab::{Experiment, Exploration, FaultChoice, Script, explore, measure};
use causet_report::outcome::{
    Answer, CheckResult, Circumstances, ExhaustiveRun, InputError, LabReport, Report, Sweep, SweepRow, Unknown,
};
use causet_systems::sim::faults::Fault;
use std::fs;
use std::ops::RangeInclusive;
use std::path::Path;

/// Runs a small configuration in every order of its events. If one violates a property, its script is played, and written
/// to `exhaustive.txt` in the folder.
pub fn simulate_exhaustively(of: &Exploration, folder: &Path, context: &Context) -> Report {
    let mut report = Report::new("simulate");
    let system = of.system.about().entry.id;
    let error = |path: &str, message| InputError { path: path.to_owned(), position: None, message };
    let progress = |steps| context.at("trying all runs, by number of steps", Done::Items(steps, of.steps as u64));
    let explored = match explore(of, context.stop(), progress) {
        Ok(explored) => explored,
        Err(message) => {
            report.errors.push(error(system, message));
            return report;
        }
    };
    let (mut found, mut files) = (None, Vec::new());
    let played =
        explored.found.as_ref().map(|text| (text, Script::read(text, |id| (id == system).then_some(of.system))));
    if let Some((text, Ok(script))) = played {
        report = Report { command: "simulate".to_owned(), ..play_script(&script, true) };
        if let Some(LabReport::Script(script)) = report.lab.take() {
            found = Some(script);
        }
        let path = folder.join(SCRIPT_FILE);
        match OutFolder::claim(folder, &[SCRIPT_FILE]).and_then(|_claim| fs::write(&path, text)) {
            Ok(()) => files.push(path.display().to_string()),
            Err(why) => report.errors.push(error(&path.display().to_string(), why.to_string())),
        }
    } else if let Some((text, Err(why))) = played {
        report.errors.push(error(system, format!("a violation was found, but not its script ({why}):\n{text}")));
    } else {
        let silent = || Unknown::new("steps", format!("no operation returned within {} steps", explored.steps));
        let stopped = context.stopped().or_else(|| (!explored.returned).then(silent));
        let answer = if stopped.is_some() { Answer::Unknown } else { Answer::Holds };
        let about = Circumstances { input: system, property: "promise and invariants", ..Circumstances::default() };
        report.results.push(CheckResult::unchecked(&History::default(), answer, stopped, &about));
    }
    report.lab = Some(LabReport::Exhaustive(ExhaustiveRun {
        system: system.to_owned(),
        mutant: of.mutant.map(|mutant| mutant.id.to_owned()),
        servers: of.cluster.servers.into(),
        clients: of.cluster.clients.into(),
        operations: of.operations,
        steps: explored.steps as u64,
        complete: explored.complete,
        runs: explored.runs,
        states: explored.states,
        found,
        files,
    }));
    report
}

/// Measures a system with each value of an option, without faults and under each kind of fault.
pub fn sweep(
    experiment: &Experiment,
    (option, values): (&str, &[String]),
    faults: &[(&'static Fault, f64)],
    seeds: &RangeInclusive<u64>,
    context: &Context,
) -> Report {
    let mut report = Report::new("simulate");
    let mut rows = Vec::new();
    let kinds = || std::iter::once(None).chain(faults.iter().map(Some));
    let all = (values.len() * kinds().count()) as u64;
    for value in values {
        for fault in kinds() {
            context.at("measuring", Done::Items(rows.len() as u64, all));
            let of = |seed| {
                let mut of = Experiment {
                    seed,
                    faults: FaultChoice::Kinds(fault.copied().into_iter().collect()),
                    ..experiment.clone()
                };
                of.options.push((option.to_owned(), value.clone()));
                of
            };
            let measured = measure(of, seeds.clone(), context.stop());
            rows.push(SweepRow {
                value: value.clone(),
                fault: fault.map(|(fault, _)| fault.entry.id.to_owned()),
                seeds: measured.seeds,
                failed: measured.failed,
                p99_ns: measured.p99_ns,
                outage_ns: measured.outage_ns,
                caught_up_ns: measured.caught_up_ns,
            });
        }
    }
    report.cause = context.stopped();
    let system = experiment.system.about().entry.id.to_owned();
    report.lab = Some(LabReport::Sweep(Sweep { system, option: option.to_owned(), rows }));
    report
}
