//! Simulates a user's program. Unlike an included algorithm, it may break the protocol, or not be deterministic.

use super::simulate::{file_error, report_run, report_search, search_seeds};
use crate::Context;
use causet_checkers::Shrink;
use causet_checkers::{Caveat, CaveatCause};
use causet_harness::maelstrom::{ProgramAudit, SimulatedProgram};
use causet_harness::runner::RunManifest;
use causet_lab::{self as lab, Experiment};
use causet_report::outcome::{Answer, InputError, LabReport, RemarkKind, Report, Unknown};
use causet_report::units::counted;
use causet_systems::node::System;
use causet_systems::sim::{Recording, Run, simulate};
use std::fs;
use std::ops::RangeInclusive;
use std::path::Path;
use std::time::{Duration, Instant};

const NO_WRITE: &str = "no write succeeded, so nothing was tested";

/// The runs of a program.
#[doc(hidden)]
pub struct ProgramSimulation<'a> {
    program: &'static SimulatedProgram,
    /// How long a failed run is minimized, if at all.
    shrink: Option<Duration>,
    context: &'a Context,
    /// What the program did wrong, apart from violations.
    problems: Vec<String>,
    warnings: Vec<String>,
    notes: Vec<String>,
}

impl<'a> ProgramSimulation<'a> {
    pub fn new(program: &'static SimulatedProgram, shrink: Option<Duration>, context: &'a Context) -> Self {
        Self { program, shrink, context, problems: Vec::new(), warnings: Vec::new(), notes: Vec::new() }
    }

    /// Runs and checks one experiment.
    pub fn one(mut self, experiment: &Experiment, folder: &Path) -> Result<Report, String> {
        let report = self.record(experiment, folder)?;
        Ok(self.conclude(experiment, report))
    }

    /// Runs a range of seeds on all cores, and writes the files of the first that fails to `seed-N` in the folder.
    pub fn seeds(
        mut self,
        of: impl Fn(u64) -> Experiment + Sync,
        seeds: RangeInclusive<u64>,
        folder: &Path,
    ) -> Result<Report, String> {
        let first = of(*seeds.start());
        let (found, aborted) = search_seeds(&of, seeds.clone(), self.context);
        let failed = found.failures.first().map(|failure| failure.seed);
        let mut report = report_search(&first, &seeds, found, self.context);
        if self.context.stopped().is_some() {
            return Ok(self.conclude(&first, report));
        }

        let exited = aborted.iter().find(|run| run.is_exit).map(|run| run.seed);
        let shown = failed.or(exited);
        if let Some(seed) = shown {
            let recorded = self.record(&of(seed), &folder.join(format!("seed-{seed}")))?;
            report.errors.extend(recorded.errors);
            if let (Some(LabReport::Search(search)), Some(LabReport::Simulation(run))) = (&mut report.lab, recorded.lab)
            {
                search.files = run.files;
            }
        }

        let reported = shown.filter(|_| !self.problems.is_empty());
        for run in aborted.into_iter().filter(|run| reported != Some(run.seed)) {
            self.add_problem(run.seed, Some(run.detail));
        }
        if shown != Some(first.seed) && self.problems.is_empty() {
            // The processes have been used by now, so state that survives `init` shows too.
            let (_, audit) = self.program.audited(|| simulate(self.program, &first.config(Recording::History)))?;
            self.add_problem(first.seed, audit.difference);
        }
        Ok(self.conclude(&first, report))
    }

    fn record(&mut self, experiment: &Experiment, folder: &Path) -> Result<Report, String> {
        let perform = |experiment: &Experiment| {
            self.context.begin("simulating");
            self.program.audited(|| lab::perform(experiment, Recording::Full, Shrink::Auto))
        };
        let mut shown = experiment.clone();
        let ((mut run, mut judgement), mut audit) = perform(experiment)?;

        if let Some(limit) = self.shrink.filter(|_| !judgement.wrong.is_empty() && audit.difference.is_none()) {
            let (smaller, is_complete) = minimize(experiment, limit, self.context);
            let ((smaller_run, its_judgement), its_audit) = perform(&smaller)?;
            // An interrupt or a program that is not deterministic must not lose the violation.
            if its_judgement.wrong.is_empty() {
                audit.difference = its_audit.difference;
            } else {
                self.notes.push(format!(
                    "shrank seed {} from {} to {}",
                    experiment.seed,
                    size(&run),
                    size(&smaller_run)
                ));
                (shown, run, judgement, audit) = (smaller, smaller_run, its_judgement, its_audit);
            }
            if !is_complete {
                self.warnings.push("shrinking ran out of time; --shrink=DURATION allows more".to_owned());
            }
        }

        let failure = run.observed.abort().map(|broken| broken.detail.clone());
        // A program has no invariants, so what remains would be shown as a violation.
        run.observed.broken.clear();
        let mut manifest = manifest(&shown, &run, failure.is_none());
        let mut report = report_run(experiment, (shown, run, judgement), Some(folder), self.context);
        report.errors.extend(write_logs(&audit, &folder.join("nodes")).err());

        // The files must not pass a later check if the run has not. A counterexample speaks for itself.
        let failed = failure.as_ref().or(audit.difference.as_ref()).map(|problem| format!("the run failed: {problem}"));
        let untested = (!audit.has_written && experiment.planned.is_empty()).then(|| NO_WRITE.to_owned());
        let gap = failed.or(untested).map(|detail| Unknown::new("missing-data", detail));
        manifest.inconclusive = self.context.stopped().or(gap).or_else(|| report.cause.clone());
        if manifest.inconclusive.is_some() && report.results.iter().all(|result| result.counterexamples.is_empty()) {
            report.errors.extend(manifest.write(folder).err().map(|error| file_error(folder, &error)));
        }

        self.add_problem(experiment.seed, failure);
        self.add_problem(experiment.seed, audit.difference);
        Ok(report)
    }

    fn add_problem(&mut self, seed: u64, problem: Option<String>) {
        // A stop kills the nodes, which is not their fault.
        if self.context.stopped().is_none() {
            self.problems.extend(problem.map(|problem| format!("seed {seed}: {problem}")));
        }
    }

    fn conclude(self, experiment: &Experiment, mut report: Report) -> Report {
        self.program.end_processes();
        let name = self.program.about().entry.id;
        let input = report.results.first().map_or_else(|| name.to_owned(), |result| result.input.clone());
        report.remark(&input, RemarkKind::Note, self.notes);
        report.remark(&input, RemarkKind::Warning, self.warnings);
        report.cause = self.context.stopped().or(report.cause.take());

        if report.results.iter().any(|result| result.answer == Answer::Violated) {
            report.remark(&input, RemarkKind::Warning, self.problems);
        } else if !self.problems.is_empty() {
            let error = |message| InputError { path: name.to_owned(), position: None, message };
            report.errors.extend(self.problems.into_iter().map(error));
            report.results.clear();
            report.cause = None;
            report.lab.take_if(|lab| matches!(lab, LabReport::Search(search) if search.files.is_empty()));
        } else if !self.program.has_written() && experiment.planned.is_empty() {
            report.cause.get_or_insert(Unknown::new("missing-data", NO_WRITE));
        } else if !self.program.has_written() {
            // A fixed program may rightly refuse the few writes of a shrunk run.
            let caveat = Caveat { cause: CaveatCause::NothingTested, text: NO_WRITE.to_owned() };
            report.add_caveats(&input, RemarkKind::Warning, vec![caveat]);
        }
        report
    }
}

fn size(run: &Run) -> String {
    let faults = run.faults.iter().filter(|fault| fault.start_ns.is_some()).count();
    format!("{} and {}", counted(run.observed.performed.len() as u64, "operation"), counted(faults as u64, "fault"))
}

/// Describes a simulated run like one of real processes.
fn manifest(experiment: &Experiment, run: &Run, is_complete: bool) -> RunManifest {
    let (about, cluster) = (experiment.system.about(), experiment.cluster());
    let promises = about.promises(&experiment.options);
    filled!(RunManifest {
        system: about.entry.id.to_owned(),
        workload: experiment.workload.id.to_owned(),
        model: promises.first().map(|promise| promise.model.to_owned()),
        properties: promises.iter().map(|promise| promise.property.to_owned()).collect(),
        seed: experiment.seed,
        nodes: cluster.servers().map(|node| cluster.name(node).to_string()).collect(),
        faults: lab::files::windows(cluster, run),
        has_final_reads: Some(is_complete),
    })
}

/// The smallest failing experiment that was found, and whether the time sufficed.
#[expect(clippy::disallowed_methods, reason = "the limit is in real time")]
fn minimize(experiment: &Experiment, limit: Duration, context: &Context) -> (Experiment, bool) {
    context.begin("minimizing");
    let begin = Instant::now();
    let has_time = || begin.elapsed() < limit && context.stopped().is_none();
    (lab::shrink_while(experiment, &has_time), has_time())
}

fn write_logs(audit: &ProgramAudit, folder: &Path) -> Result<(), InputError> {
    let write = |(node, log): (&String, &String)| fs::write(folder.join(format!("{node}.log")), log);
    let written = fs::create_dir_all(folder).and_then(|()| audit.logs.iter().try_for_each(write));
    written.map_err(|error| file_error(folder, &error))
}
