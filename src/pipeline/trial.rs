//! Tests a cluster of real processes, and checks what was recorded.

use super::check::known_as;
use super::faults::TRACES_FILE;
use super::promises::SystemRun;
use super::{CheckOptions, CheckRequest, Context, Done, Inputs, acknowledgments};
use crate::formats::{json_text, json_value};
use crate::harness::{
    self, ClusterUnderTest, Conducted, Disruption, HISTORY_FILE, OperationSource, RunManifest, TrialPlan,
};
use crate::node::System;
use crate::outcome::{Answer, Circumstances, FullReport, InputError, RemarkKind, Report, Unknown};
use causet_checkers::history::Value;
use causet_checkers::models;
use std::path::Path;
use std::time::Duration;

/// What a cluster should guarantee.
#[derive(Clone)]
#[non_exhaustive]
pub enum Guarantee {
    /// The whole history has these properties.
    Properties {
        /// The id of the model.
        model: String,
        /// The ids of the properties.
        properties: Vec<String>,
    },
    /// What an included system promises with these options, for each of its levels.
    System(&'static dyn System, Vec<(String, String)>),
}

/// A test of real processes.
#[non_exhaustive]
pub struct ClusterTest {
    /// The verb in the report.
    pub command: &'static str,
    /// Clients, faults and the folder.
    pub trial: TrialPlan,
    /// The id of the workload.
    pub workload: String,
    /// The guarantee to check.
    pub guarantee: Guarantee,
    /// The check of [`Guarantee::Properties`], if it has more than a model and properties.
    pub(crate) request: Option<CheckRequest>,
}

impl ClusterTest {
    /// A test as `causet run` makes it.
    pub fn new(trial: TrialPlan, workload: &str, guarantee: Guarantee) -> Self {
        Self { command: "run", trial, workload: workload.to_owned(), guarantee, request: None }
    }

    /// The same test with this check instead of its guarantee. The request must name its model.
    #[must_use]
    pub fn checked_by(self, request: CheckRequest) -> Self {
        let (model, properties) =
            (request.options.model.clone().unwrap_or_default(), request.options.properties.clone());
        Self { guarantee: Guarantee::Properties { model, properties }, request: Some(request), ..self }
    }

    fn request(&self, model: &str, properties: &[String]) -> CheckRequest {
        self.request.clone().unwrap_or_else(|| options(model, properties).into())
    }

    /// Starts the cluster, runs clients and faults, stops it, and writes the files.
    ///
    /// # Errors
    /// A property does not exist, the cluster did not start, or the files can't be written.
    pub fn record(
        &self,
        cluster: &mut dyn ClusterUnderTest,
        source: Box<dyn OperationSource>,
        context: &Context,
    ) -> Result<Conducted, String> {
        let mut manifest = RunManifest::default();
        manifest.workload.clone_from(&self.workload);
        match &self.guarantee {
            Guarantee::Properties { model, properties } => {
                let request = self.request(model, properties);
                request.validate()?;
                request.program.iter().try_for_each(|program| request.options.try_out(program, context).map(drop))?;
                manifest.model = Some(model.clone());
                let options = request.options.model_options.iter();
                manifest.model_options = options.map(|(name, value)| (name.clone(), json_text(value))).collect();
                manifest.properties.clone_from(properties);
            }
            Guarantee::System(system, options) => {
                manifest.options.clone_from(options);
                let promises = system.about().promises(options);
                let model = promises.first().map(|first| first.model);
                if promises.iter().all(|promise| promise.level.is_none() && Some(promise.model) == model) {
                    manifest.model = model.map(str::to_owned);
                    manifest.properties = promises.iter().map(|promise| promise.property.to_owned()).collect();
                }
            }
        }
        let progress = |stage: &str, worked: Duration| match stage {
            "running" => context.at("running, seconds", Done::Items(worked.as_secs(), self.trial.duration.as_secs())),
            _ => context.begin(stage),
        };
        harness::conduct(cluster, (source, manifest), &self.trial, context.stop(), &progress)
    }

    /// Checks a run against the guarantee.
    pub fn check(&self, run: Conducted, context: &Context) -> FullReport {
        let Conducted { performed, summary, mut failures, gap, has_final_reads, caveats, claim: _claim, .. } = run;
        let history = self.trial.out.join(HISTORY_FILE).display().to_string();
        let mut report = match &self.guarantee {
            _ if performed.is_empty() || context.stopped().is_some() => Report::new(self.command).into(),
            Guarantee::Properties { model, properties } => {
                self.request(model, properties).check_each(&Inputs::new([&history]), context, |_| {})
            }
            Guarantee::System(system, options) => {
                let run = SystemRun { system: *system, options, faults: &summary.faults, has_final_reads };
                run.check(performed, &history, context)
            }
        };
        failures.extend(self.check_acknowledgments(&history, context, &mut report).err());
        self.command.clone_into(&mut report.command);
        // What the check has read from `faults.json` is known here at first hand.
        report.cause = report.cause.take().filter(|_| context.stopped().is_some());
        let is_clean = failures.is_empty() && report.answer() != Some(Answer::Violated);
        report.remark(&history, RemarkKind::Warning, caveats.into_iter().filter(|_| is_clean && gap.is_none()));
        let gap = gap.filter(|_| is_clean).map(|gap| Unknown::new("missing-data", gap));
        let doubt = match failures.is_empty() {
            true => gap.as_ref().map(|_| "no violation, but the run has tested too little"),
            false => Some("no violation, but the run has failed"),
        };
        for result in report.results.iter_mut().filter(|result| doubt.is_some() && result.answer == Answer::Holds) {
            result.answer = Answer::Unknown;
            result.cause = doubt.map(|doubt| Unknown::new("missing-data", doubt));
        }
        report.cause = report.cause.take().or(context.stopped().filter(|_| report.results.is_empty())).or(gap);
        let error = |message| InputError { path: summary.system.clone(), position: None, message };
        report.errors.extend(failures.into_iter().map(error));
        let is_sequential = self.trial.clients == 1 && report.answer() == Some(Answer::Holds);
        let warning = "with one client no operations overlap, so this says nothing about concurrency";
        report.remark(&history, RemarkKind::Warning, is_sequential.then(|| warning.to_owned()));
        report.run = Some(summary);
        report
    }

    /// Of an included system under `power-loss`. The manifest keeps a violation for later checks, which read only the history.
    fn check_acknowledgments(&self, history: &str, context: &Context, report: &mut FullReport) -> Result<(), String> {
        let Guarantee::System(system, _) = self.guarantee else { return Ok(()) };
        if !self.trial.faults.contains(&Disruption::PowerLoss) || context.stopped().is_some() {
            return Ok(());
        }
        let Some(found) = acknowledgments::in_file(system, &self.trial.out.join(TRACES_FILE), context)? else {
            return Ok(());
        };
        CheckOptions::default().add_early_acknowledgment(history, &found, report);
        self.trial.amend_manifest(|manifest| manifest.early_acknowledgment = Some(found))
    }
}

impl CheckOptions {
    fn add_early_acknowledgment(&self, input: &str, description: &str, report: &mut FullReport) {
        let known_as = &known_as(&self.folder, input);
        let about = Circumstances { check: &self.name, input, known_as, ..Circumstances::default() };
        self.add(vec![acknowledgments::violated(&about, description)], report);
    }
}

impl CheckRequest {
    /// The request for a file that `causet run` or `causet probe` has written: what the user left open is as in that run.
    /// If that run was inconclusive, so is the report.
    pub(super) fn of_recorded_run(&self, input: &str, report: &mut FullReport) -> Option<Self> {
        let run = note_recorded_run(input, input, report)?;
        if let Some(description) = &run.early_acknowledgment {
            self.options.add_early_acknowledgment(input, description, report);
        }
        let mut request = self.clone();
        request.options.model = request.options.model.or_else(|| run.model.clone());
        let id = |model: Option<&str>| model.map(|id| models::find(id).map_or(id, |entry| entry.id).to_owned());
        let is_same_model = id(request.options.model.as_deref()) == id(run.model.as_deref());
        for (name, text) in run.model_options.iter().filter(|_| is_same_model) {
            if self.options.model_options.iter().all(|(given, _)| given != name) {
                let value = json_value(text).unwrap_or_else(|| Value::str(text));
                request.options.model_options.push((name.clone(), value));
                report.remark(input, RemarkKind::Assumption, [format!("--model-option {name}={text}, as in the run")]);
            }
        }
        if self.follows_workload && !run.properties.is_empty() {
            let text =
                format!("a run of the workload {}, to be checked for {}", run.workload, run.properties.join(" and "));
            report.remark(input, RemarkKind::Assumption, [text]);
            request.options.properties = run.properties;
            request.follows_workload = false;
        }
        Some(request)
    }
}

/// The run that has written a file of this input, if there is one. The report says if it was inconclusive, or can't be read.
pub(super) fn note_recorded_run(file: &str, input: &str, report: &mut FullReport) -> Option<RunManifest> {
    let run = RunManifest::beside(Path::new(file))?;
    let run = run.map_err(|error| report.remark(input, RemarkKind::Warning, [format!("not used: {error}")])).ok()?;
    report.cause = report.cause.take().or_else(|| run.inconclusive.clone());
    Some(run)
}

/// The run that has written this file, if its manifest can be read.
pub(super) fn run_of(file: &str) -> Option<RunManifest> {
    RunManifest::beside(Path::new(file))?.ok()
}

/// Why the files of a run can't decide a property.
pub(super) fn undecidable(run: Option<&RunManifest>, property: &str) -> Option<Unknown> {
    without_final_reads(property).filter(|_| run.is_some_and(RunManifest::lacks_final_reads))
}

/// Why a property has no verdict in a run that ended early, if it takes the last read of a process for the final state.
pub(super) fn without_final_reads(property: &str) -> Option<Unknown> {
    matches!(property, "durable" | "eventual")
        .then(|| Unknown::new("missing-data", "the run ended before its final reads"))
}

fn options(model: &str, properties: &[String]) -> CheckOptions {
    CheckOptions { model: Some(model.to_owned()), properties: properties.to_vec(), ..CheckOptions::default() }
}
