//! Tests a cluster of real processes, and checks what was recorded.

use super::servers;
use super::stronger::{Stronger, try_stronger};
use crate::check::acknowledgments;
use crate::check::recorded_run::{RECOVERS, options, withhold_passes};
use crate::{CheckOptions, Context, Done, Inputs};
use causet_checkers::Doubt;
use causet_formats::json_text;
use causet_harness::runner::TRACES_FILE;
use causet_harness::runner::{
    self, ClusterUnderTest, Conducted, Disruption, HISTORY_FILE, OperationSource, RunManifest, TrialPlan,
};
use causet_report::outcome::{Answer, CheckResult, InputError, RemarkKind, Report, Unknown};
use causet_systems::node::System;
use std::time::Duration;

/// What a cluster should guarantee.
#[derive(Clone)]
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
    pub request: Option<CheckOptions>,
    /// Whether the user has left the properties to a default, so that a pass names a stronger one that fails.
    pub tries_stronger: bool,
}

impl ClusterTest {
    /// A test as `causet run` makes it.
    pub fn new(trial: TrialPlan, workload: &str, guarantee: Guarantee) -> Self {
        Self { command: "run", trial, workload: workload.to_owned(), guarantee, request: None, tries_stronger: false }
    }

    /// The same test with this check instead of its guarantee. The request must name its model.
    #[must_use]
    pub fn checked_by(self, request: CheckOptions) -> Self {
        let (model, properties) = (request.model.clone().unwrap_or_default(), request.properties.clone());
        Self { guarantee: Guarantee::Properties { model, properties }, request: Some(request), ..self }
    }

    fn request(&self, model: &str, properties: &[String]) -> CheckOptions {
        self.request.clone().unwrap_or_else(|| options(model, properties))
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
                request.program.iter().try_for_each(|program| request.try_out(program, context).map(drop))?;
                manifest.model = Some(model.clone());
                let options = request.model_options.iter();
                manifest.model_options = options.map(|(name, value)| (name.clone(), json_text(value))).collect();
                manifest.properties.clone_from(properties);
                manifest.follows_promises = request.follows_promises;
            }
            Guarantee::System(system, options) => {
                manifest.options.clone_from(options);
                let promises = system.about().promises(options);
                let model = promises.first().map(|first| first.model);
                let workload = system.about().workloads.iter().find(|workload| workload.id == self.workload);
                if !workload.is_some_and(causet_systems::algorithms::common::sends_commands)
                    && promises.iter().all(|promise| promise.level.is_none() && Some(promise.model) == model)
                {
                    manifest.model = model.map(str::to_owned);
                    manifest.properties = promises.iter().map(|promise| promise.property.to_owned()).collect();
                }
            }
        }
        let progress = |stage: &str, worked: Duration| match stage {
            "running" => context.at("running, seconds", Done::Items(worked.as_secs(), self.trial.duration.as_secs())),
            _ => context.begin(stage),
        };
        runner::conduct(cluster, (source, manifest), &self.trial, context.stop(), &progress)
    }

    /// Checks a run against the guarantee.
    pub fn check(&self, run: Conducted, context: &Context) -> Report {
        let Conducted { performed, mut summary, mut failures, gap, caveats, claim: _claim, .. } = run;
        let history = self.trial.out.join(HISTORY_FILE).display().to_string();
        let mut report = match &self.guarantee {
            _ if performed.is_empty() || context.stopped().is_some() => Report::new(self.command),
            Guarantee::Properties { model, properties } => {
                crate::check_each(&Inputs::new([&history]), &self.request(model, properties), context, |_| {})
            }
            Guarantee::System(..) => {
                let options = CheckOptions { steps: Some(causet_lab::MOST_STEPS), ..CheckOptions::default() };
                let request = CheckOptions { follows_workload: true, ..options };
                let mut report = crate::check_each(&Inputs::new([&history]), &request, context, |_| {});
                // They only say what was taken from the files of this very run.
                report.remarks.retain(|remark| remark.kind != RemarkKind::Assumption || remark.cause.is_some());
                report
            }
        };
        // A replay tests only its schedule, which may have no read.
        let is_excused =
            |result: &&mut CheckResult| self.trial.schedule.is_some() && result.doubt == Some(Doubt::NothingTested);
        report.results.iter_mut().filter(is_excused).for_each(CheckResult::settle);

        failures.extend(self.check_acknowledgments(&history, context, &mut report).err());
        if let Some(description) = &run.failed_recovery {
            // A check of the files has found it in the manifest already.
            if report.results.iter().all(|result| result.property != RECOVERS) {
                CheckOptions::default().add_violated_invariant(&history, RECOVERS, description, &mut report);
            }
            withhold_passes(&mut report.results);
        }
        if let Some(found) = &run.violated_invariant
            && report.results.iter().all(|result| result.property != found.name)
        {
            CheckOptions::default().add_violated_invariant(&history, &found.name, &found.detail, &mut report);
        }
        self.command.clone_into(&mut report.command);
        // What the check has read from `faults.json` is known here at first hand.
        report.cause = report.cause.take().filter(|_| context.stopped().is_some());
        let is_clean = failures.is_empty() && report.answer() != Some(Answer::Violated);
        report.remark(&history, RemarkKind::Warning, caveats.into_iter().filter(|_| is_clean && gap.is_none()));
        let gap = if is_clean { gap.map(Unknown::missing_data) } else { None };
        if gap.is_some() || !failures.is_empty() {
            withhold_passes(&mut report.results);
        }
        report.cause = report.cause.take().or(context.stopped().filter(|_| report.results.is_empty())).or(gap);
        let error = |message| InputError { path: summary.system.clone(), position: None, message };
        report.errors.extend(failures.into_iter().map(error));
        let is_sequential = self.trial.clients == 1 && report.answer() == Some(Answer::Holds);
        let warning = "with one client no operations overlap, so this says nothing about concurrency";
        report.remark(&history, RemarkKind::Warning, is_sequential.then(|| warning.to_owned()));
        if let Guarantee::Properties { model, properties } = &self.guarantee
            && self.tries_stronger
            && report.answer() == Some(Answer::Holds)
        {
            let checked = self.request(model, properties);
            match try_stronger(&performed, &checked, context) {
                Some(Stronger::Violated(level)) => summary.violated_level = Some(level.to_owned()),
                Some(Stronger::Undecided(level)) => {
                    let text = format!("a brief check left the stronger {level} undecided; --property checks it fully");
                    report.remark(&history, RemarkKind::Warning, [text]);
                }
                None => {}
            }
        }

        summary.around_violation = servers::around_violation(&report, &summary, &run.logs);
        report.remark(&history, RemarkKind::Assumption, servers::disk_assumption(&summary));
        report.remark(&history, RemarkKind::Warning, run.node_warnings);
        if run.has_server_spans && matches!(self.guarantee, Guarantee::Properties { .. }) && context.stopped().is_none()
        {
            servers::add_races(&self.trial, &summary, context, &mut report);
        }
        report.run = Some(summary);
        report
    }

    /// Of an included system under `power-loss`. The manifest keeps a violation for later checks, which read only the history.
    fn check_acknowledgments(&self, history: &str, context: &Context, report: &mut Report) -> Result<(), String> {
        let Guarantee::System(system, _) = self.guarantee else { return Ok(()) };
        if !self.trial.faults.contains(&Disruption::PowerLoss) || context.stopped().is_some() {
            return Ok(());
        }
        let Some(found) = acknowledgments::in_file(system, &self.trial.out.join(TRACES_FILE), context)? else {
            return Ok(());
        };
        CheckOptions::default().add_violated_invariant(history, acknowledgments::PROPERTY, &found, report);
        self.trial.amend_manifest(|manifest| manifest.early_acknowledgment = Some(found))
    }
}
