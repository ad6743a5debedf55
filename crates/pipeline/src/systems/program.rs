//! Simulates a user's program. Unlike an included algorithm, it may break the protocol, or not be deterministic.

use super::simulate::{report_run, report_search, search_seeds};
use crate::Context;
use causet_checkers::Shrink;
use causet_harness::maelstrom::{ProgramAudit, SimulatedProgram};
use causet_lab::{self as lab, Experiment};
use causet_report::outcome::{Answer, InputError, LabReport, RemarkKind, Report, Unknown};
use causet_systems::node::System;
use causet_systems::sim::{Recording, simulate};
use std::fs;
use std::ops::RangeInclusive;
use std::path::Path;
use std::time::{Duration, Instant};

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
}

impl<'a> ProgramSimulation<'a> {
    pub fn new(program: &'static SimulatedProgram, shrink: Option<Duration>, context: &'a Context) -> Self {
        Self { program, shrink, context, problems: Vec::new(), warnings: Vec::new() }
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

        let exited = aborted.as_ref().filter(|run| run.is_exit).map(|run| run.seed);
        let shown = failed.or(exited);
        if let Some(seed) = shown {
            let recorded = self.record(&of(seed), &folder.join(format!("seed-{seed}")))?;
            report.errors.extend(recorded.errors);
            if let (Some(LabReport::Search(search)), Some(LabReport::Simulation(run))) = (&mut report.lab, recorded.lab)
            {
                search.files = run.files;
            }
        }

        if let Some(run) = aborted {
            if shown != Some(run.seed) || self.problems.is_empty() {
                self.add_problem(run.seed, Some(run.detail));
            }
        } else if shown != Some(first.seed) && self.problems.is_empty() {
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
                (shown, run, judgement, audit) = (smaller, smaller_run, its_judgement, its_audit);
            }
            if !is_complete {
                self.warnings.push("shrinking ran out of time; --shrink=DURATION allows more".to_owned());
            }
        }

        let failure = run.observed.abort().map(|broken| broken.detail.clone());
        // A program has no invariants, so what remains would be shown as a violation.
        run.observed.broken.clear();
        let mut report = report_run(experiment, (shown, run, judgement), Some(folder), self.context);
        report.errors.extend(write_logs(&audit, &folder.join("nodes")).err());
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
            // A fixed program may rightly refuse the few writes of a shrunk run.
            report.cause.get_or_insert(Unknown::new("missing-data", "no write succeeded, so nothing was tested"));
        }
        report
    }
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
    written.map_err(|error| InputError {
        path: folder.display().to_string(),
        position: None,
        message: error.to_string(),
    })
}
