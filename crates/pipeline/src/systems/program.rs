//! Simulates a user's program. Unlike an included algorithm, it may break the protocol, or not be deterministic.

use super::simulate::{
    RUN_FILES, RequiredFaults, file_error, report_run, report_search, require_faults, search_seeds, write_run_file,
};
use crate::Context;
use causet_checkers::Shrink;
use causet_checkers::{Caveat, Doubt};
use causet_harness::maelstrom::{ProgramAudit, ProgramCoverage, SimulatedProgram};
use causet_harness::runner::{MANIFEST_FILE, NODES_FOLDER, OutFolder, RunManifest};
use causet_lab::{self as lab, Experiment, JudgedBy};
use causet_report::outcome::{Answer, InputError, LabReport, RemarkKind, Report, Unknown};
use causet_report::units::counted;
use causet_systems::node::{PROTOCOL_ERROR, System};
use causet_systems::sim::{Recording, Run, simulate};
use std::fs;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

const NO_WRITE: &str = "no write succeeded, so nothing was tested";
const NO_CAS: &str =
    "no `cas` succeeded, so it was not tested; try more operations or seeds, or answer it with error 10";
const CAS_DECLINED: &str = "`cas` is not supported (error 10), so only reads and writes were tested";
const CAS_NOT_REPLAYED: &str = "no `cas` succeeded in this run";
const NOT_REPEATED: &str =
    "the program is not deterministic: this seed failed in the search, but not when it was repeated";

/// How a program is simulated.
pub struct ProgramOptions {
    /// How long a failed run is minimized, if at all.
    pub shrink: Option<Duration>,
    /// The faults without whose effect the result is inconclusive.
    pub required_faults: RequiredFaults,
    /// The file of a replay, which repeats one run, and is not expected to exercise everything.
    pub replayed: Option<PathBuf>,
}

/// The runs of a program.
pub struct ProgramSimulation<'a> {
    program: &'static SimulatedProgram,
    options: ProgramOptions,
    context: &'a Context,
    /// What the program did wrong, apart from violations.
    problems: Vec<String>,
    warnings: Vec<String>,
    notes: Vec<String>,
}

/// A run whose files were written.
struct SavedRun {
    report: Report,
    /// Of the run before it was shrunk.
    coverage: ProgramCoverage,
}

impl<'a> ProgramSimulation<'a> {
    pub fn new(program: &'static SimulatedProgram, options: ProgramOptions, context: &'a Context) -> Self {
        Self { program, options, context, problems: Vec::new(), warnings: Vec::new(), notes: Vec::new() }
    }

    /// Runs and checks one experiment.
    pub fn one(mut self, experiment: &Experiment, folder: &Path) -> Result<Report, String> {
        let SavedRun { report, coverage } = self.record(experiment, folder)?;
        Ok(self.conclude(experiment, report, &coverage))
    }

    /// Runs a range of seeds on all cores, and writes the files of the first that fails to `seed-N` in the folder.
    pub fn seeds(
        mut self,
        of: impl Fn(u64) -> Experiment + Sync,
        seeds: RangeInclusive<u64>,
        folder: &Path,
    ) -> Result<Report, String> {
        let first = of(*seeds.start());
        let (mut found, aborted) = search_seeds(&of, seeds.clone(), self.context);
        let coverage = self.program.take_coverage();
        let first_failed = found.first_failed.take();
        let failed = first_failed.as_ref().map(|experiment| experiment.seed);
        let mut report = report_search(&first, &seeds, found, self.context);
        require_faults(&mut report, &first, &self.options.required_faults);

        if let Some(found) = &first_failed {
            let folder = folder.join(format!("seed-{}", found.seed));
            let files = self.save_failure(&of(found.seed), found, &folder, &mut report.errors)?;
            if let Some(LabReport::Search(search)) = &mut report.lab {
                search.files = files;
            }
        }

        if let Some(run) = aborted
            && (failed != Some(run.seed) || self.problems.is_empty())
        {
            self.add_problem(run.seed, Some(run.detail));
        }
        if failed != Some(first.seed) && self.problems.is_empty() && self.context.stopped().is_none() {
            // The processes have been used by now, so state that survives `init` shows too.
            let (_, audit) = self.program.audited(|| simulate(self.program, &first.config(Recording::History)))?;
            self.add_problem(first.seed, audit.difference);
        }
        Ok(self.conclude(&first, report, &coverage))
    }

    /// Writes the files of a seed that has failed in a search, and returns their paths. `found` repeats the run
    /// of the search.
    fn save_failure(
        &mut self,
        experiment: &Experiment,
        found: &Experiment,
        folder: &Path,
        errors: &mut Vec<InputError>,
    ) -> Result<Vec<String>, String> {
        // No node runs after a stop, but a replay needs no run.
        if self.context.stopped().is_some() {
            if self.options.shrink.is_some() {
                self.warnings
                    .push("the search was interrupted; to shrink its failure, replay it with --shrink".to_owned());
            }
            let path = write_run_file(folder, found).map_err(|error| errors.push(error));
            return Ok(path.into_iter().collect());
        }

        let SavedRun { report, .. } = self.record(experiment, folder)?;
        errors.extend(report.errors);
        let Some(LabReport::Simulation(run)) = report.lab else { return Ok(Vec::new()) };
        if run.wrong.is_empty() && self.problems.is_empty() {
            self.add_problem(experiment.seed, Some(NOT_REPEATED.to_owned()));
        }
        Ok(run.files)
    }

    fn record(&mut self, experiment: &Experiment, folder: &Path) -> Result<SavedRun, String> {
        let in_folder = |error| format!("{}: {error}", folder.display());
        let names = [&RUN_FILES[..], &[MANIFEST_FILE, NODES_FOLDER]].concat();
        // Shrinking may take minutes, so a refusal comes first.
        let replayed = self.options.replayed.clone();
        OutFolder::check_for_replay(folder, &names, replayed.as_deref()).map_err(in_folder)?;

        let perform = |experiment: &Experiment| {
            self.context.begin("simulating");
            self.program.audited(|| lab::perform(experiment, Recording::Full, Shrink::Auto))
        };
        let mut shown = experiment.clone();
        let ((mut run, mut judgement), mut audit) = perform(experiment)?;
        let coverage = std::mem::take(&mut audit.coverage);

        let is_repeatable_failure = !judgement.wrong.is_empty() && audit.difference.is_none();
        if is_repeatable_failure && let Some(limit) = self.options.shrink {
            let (smaller, is_complete) = minimize(experiment, limit, self.context);
            let ((smaller_run, its_judgement), its_audit) = perform(&smaller)?;
            // An interrupt or a program that is not deterministic must not lose the violation.
            if self.context.stopped().is_some() {
                self.warnings.push("shrinking was interrupted, so the saved run is not shrunk".to_owned());
            } else if its_judgement.wrong.is_empty() {
                audit.difference = its_audit.difference;
            } else {
                self.notes.push(format!(
                    "shrank seed {} from {} to {}",
                    experiment.seed,
                    size(experiment, &run),
                    size(&smaller, &smaller_run)
                ));
                (shown, run, judgement, audit) = (smaller, smaller_run, its_judgement, its_audit);
            }
            if !is_complete && self.context.stopped().is_none() {
                self.warnings.push("shrinking ran out of time; --shrink=DURATION allows more".to_owned());
            }
        } else if is_repeatable_failure && experiment.storm().is_some() {
            let shorter = lab::cut_storm(experiment, &|| self.context.stopped().is_none());
            let ((shorter_run, its_judgement), its_audit) = perform(&shorter)?;
            if self.context.stopped().is_none() && !its_judgement.wrong.is_empty() {
                (shown, run, judgement, audit) = (shorter, shorter_run, its_judgement, its_audit);
            }
        }

        let failure = run.observed.abort().map(|broken| broken.detail.clone());
        // The report would show it as a violation.
        run.observed.broken.retain(|(broken, ..)| broken.invariant != PROTOCOL_ERROR);
        let broken = judgement.wrong.iter().find(|(by, ..)| *by == JudgedBy::Invariant);
        let broken = broken.map(|(_, invariant, _)| format!("the run violated the invariant `{invariant}`"));
        let mut manifest = manifest(&shown, &run, run.ending_ns.is_some() && failure.is_none());
        let claim = OutFolder::claim_for_replay(folder, &names, replayed.as_deref()).map_err(in_folder)?;
        let nodes = claim.renew_nodes().map_err(in_folder)?;
        let mut report = report_run((shown, run, judgement), Some(folder), replayed.as_deref(), self.context);
        require_faults(&mut report, experiment, &self.options.required_faults);
        report.errors.extend(write_logs(&audit, &nodes.path()).err());

        // The files must not pass a later check if the run has not. A counterexample speaks for itself.
        let failed = failure.as_ref().or(audit.difference.as_ref()).map(|problem| format!("the run failed: {problem}"));
        let untested = self.untested(experiment, &coverage).map(str::to_owned);
        let gap = failed.or(broken).or(untested).map(Unknown::missing_data);
        manifest.inconclusive = self.context.stopped().or(gap).or_else(|| report.cause.clone());
        if manifest.inconclusive.is_some() && report.results.iter().all(|result| result.counterexamples.is_empty()) {
            report.errors.extend(manifest.write(folder).err().map(|error| file_error(folder, &error)));
        }

        self.add_problem(experiment.seed, failure);
        self.add_problem(experiment.seed, audit.difference);
        Ok(SavedRun { report, coverage })
    }

    /// Why runs without a violation are inconclusive, if they are.
    fn untested(&self, experiment: &Experiment, coverage: &ProgramCoverage) -> Option<&'static str> {
        // A fixed program may rightly refuse the few writes of a shrunk run.
        if !coverage.has_written() && experiment.planned.is_empty() {
            return Some(NO_WRITE);
        }
        (coverage.lacks_cas() && !coverage.declines_cas() && self.options.replayed.is_none()).then_some(NO_CAS)
    }

    fn add_problem(&mut self, seed: u64, problem: Option<String>) {
        // A stop kills the nodes, which is not their fault.
        if self.context.stopped().is_none() {
            self.problems.extend(problem.map(|problem| format!("seed {seed}: {problem}")));
        }
    }

    fn conclude(mut self, experiment: &Experiment, mut report: Report, coverage: &ProgramCoverage) -> Report {
        self.program.end_processes();
        let name = self.program.about().entry.id;
        let input = report.results.first().map_or_else(|| name.to_owned(), |result| result.input.clone());
        let is_violated = report.results.iter().any(|result| result.answer == Answer::Violated);
        let untested = self.untested(experiment, coverage);

        self.notes.extend(coverage.notes());
        self.warnings.extend(coverage.warning_about_destroyed_data());
        if self.options.replayed.is_none() && self.problems.is_empty() {
            self.warnings.extend(coverage.warnings_about_reports());
            // A failure may have kept clients from a node.
            if !is_violated {
                self.warnings.extend(coverage.warnings_about_nodes());
            }
        }
        report.remark(&input, RemarkKind::Note, self.notes);
        report.remark(&input, RemarkKind::Warning, self.warnings);
        report.cause = self.context.stopped().or(report.cause.take());

        if is_violated {
            report.remark(&input, RemarkKind::Warning, self.problems);
        } else if !self.problems.is_empty() {
            let error = |message| InputError { path: name.to_owned(), position: None, message };
            report.errors.extend(self.problems.into_iter().map(error));
            report.results.clear();
            report.cause = None;
            report.lab.take_if(|lab| matches!(lab, LabReport::Search(search) if search.files.is_empty()));
        } else if let Some(reason) = untested {
            report.cause.get_or_insert(Unknown::missing_data(reason));
        } else if self.context.stopped().is_none() {
            report.add_caveats(&input, RemarkKind::Warning, Vec::from_iter(caveat(coverage)));
        }
        report
    }
}

/// What runs that pass have not tested.
fn caveat(coverage: &ProgramCoverage) -> Option<Caveat> {
    let (cause, text) = if !coverage.has_written() {
        (Doubt::NothingTested, NO_WRITE)
    } else if coverage.declines_cas() {
        (Doubt::RefusedChanges, CAS_DECLINED)
    } else if coverage.lacks_cas() {
        (Doubt::RefusedChanges, CAS_NOT_REPLAYED)
    } else {
        return None;
    };
    Some(Caveat { cause, text: text.to_owned() })
}

fn size(experiment: &Experiment, run: &Run) -> String {
    let faults = lab::files::windows(experiment.cluster(), run).len();
    format!("{} and {}", counted(run.observed.performed.len() as u64, "operation"), counted(faults as u64, "fault"))
}

/// Describes a simulated run like one of real processes.
fn manifest(experiment: &Experiment, run: &Run, is_complete: bool) -> RunManifest {
    let (about, cluster) = (experiment.system.about(), experiment.cluster());
    let promises = about.promises(&experiment.options);
    RunManifest {
        system: about.entry.id.to_owned(),
        workload: experiment.workload.id.to_owned(),
        model: promises.first().map(|promise| promise.model.to_owned()),
        properties: promises.iter().map(|promise| promise.property.to_owned()).collect(),
        seed: experiment.seed,
        nodes: cluster.servers().map(|node| cluster.name(node).to_string()).collect(),
        faults: lab::files::windows(cluster, run),
        has_final_reads: Some(is_complete),
        ..RunManifest::default()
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
    let written = audit.logs.iter().try_for_each(write);
    written.map_err(|error| file_error(folder, &error))
}
