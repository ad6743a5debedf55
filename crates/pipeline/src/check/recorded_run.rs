//! What the folder of a run adds to the check of its files.

use super::acknowledgments;
use super::request::known_as;
use crate::CheckOptions;
use causet_checkers::explain::AnomalyName;
use causet_checkers::history::{History, Value};
use causet_checkers::key_verdicts::{Keys, Withheld};
use causet_checkers::models;
use causet_checkers::verdict::{Clause, Conclusion};
use causet_formats::json_value;
use causet_harness::runner::{RunManifest, ViolatedInvariant};
use causet_lab::truth;
use causet_report::outcome::{Answer, CheckResult, Circumstances, Reason, RemarkKind, Report, Unknown, Violation};
use causet_report::statistics::fnv1a;
use std::path::Path;

/// The invariant that a server comes up after a fault, and stays up.
pub(crate) const RECOVERS: &str = "recovers";

impl CheckOptions {
    /// Adds the violation of an invariant of the servers, which no operation shows.
    pub(crate) fn add_violated_invariant(&self, input: &str, property: &str, description: &str, report: &mut Report) {
        let known_as = &known_as(&self.folder, input);
        let about = Circumstances { check: &self.name, input, known_as, property, ..Circumstances::default() };
        let fingerprint = format!("{:016x}", fnv1a(format!("{property} {known_as}").bytes()));

        let reason = Reason { kind: property.to_owned(), from: 0, to: None, text: description.to_owned() };
        let conclusion = Conclusion {
            anomaly: AnomalyName::of_step(property).unwrap_or(AnomalyName::NoValidOrder).id().to_owned(),
            operation: 0,
            other: None,
            clauses: vec![Clause { text: description.to_owned(), operation: None }],
            legal: None,
        };
        let example = Violation {
            conclusion: Some(conclusion),
            minimal: true,
            because: vec![reason],
            fingerprint: fingerprint.clone(),
            ..Violation::default()
        };
        let result = CheckResult::unchecked(&History::default(), Answer::Violated, None, &about);
        self.add(vec![CheckResult { counterexamples: vec![example], fingerprint, ..result }], report);
    }

    /// Adds the violation that the simulator has found beside the history of the run that wrote this file, if there is one.
    pub(crate) fn add_simulated_violation(&self, input: &str, history: Option<&History>, report: &mut Report) {
        let Some(text) = super::faults::truth_text(Path::new(input)) else { return };
        let found = match text.and_then(|text| truth::violation(&text).map_err(|error| error.to_string())) {
            Ok(Some(found)) => found,
            Ok(None) => return,
            // It may be that of a run which violated an invariant.
            Err(error) => {
                let detail = format!("truth.json: {error}; to check {input} without it, move it away");
                report.cause.get_or_insert(Unknown::missing_data(detail));
                return;
            }
        };

        // The `truth.json` of another run has other clients.
        if history.is_none_or(|history| {
            history.processes().iter().take(1).all(|name| found.nodes.iter().any(|node| node == name))
        }) {
            self.add_violated_invariant(input, &found.property, &found.detail, report);
        }
    }

    /// The request for a file that `causet run` or `causet probe` has written: what the user left open is as in that run.
    /// If that run was inconclusive, so is the report.
    pub(crate) fn of_recorded_run(&self, input: &str, report: &mut Report) -> Option<Self> {
        let run = note_recorded_run(input, input, report)?;
        if let Some(description) = &run.early_acknowledgment {
            self.add_violated_invariant(input, acknowledgments::PROPERTY, description, report);
        }
        if let Some(description) = &run.failed_recovery {
            self.add_violated_invariant(input, RECOVERS, description, report);
        }
        if let Some(ViolatedInvariant { name, detail }) = &run.violated_invariant {
            self.add_violated_invariant(input, name, detail, report);
        }
        let mut request = self.clone();
        let id = |model: Option<&str>| model.map(|id| models::find(id).map_or(id, |entry| entry.id).to_owned());
        request.model = request.model.or_else(|| id(run.model.as_deref()));
        let is_same_model = id(request.model.as_deref()) == id(run.model.as_deref());
        for (name, text) in run.model_options.iter().filter(|_| is_same_model) {
            if self.model_options.iter().all(|(given, _)| given != name) {
                let value = json_value(text).unwrap_or_else(|| Value::str(text));
                request.model_options.push((name.clone(), value));
                report.remark(input, RemarkKind::Assumption, [format!("--model-option {name}={text}, as in the run")]);
            }
        }
        if self.follows_workload && !run.properties.is_empty() {
            let text =
                format!("a run of the workload {}, to be checked for {}", run.workload, run.properties.join(" and "));
            report.remark(input, RemarkKind::Assumption, [text]);
            request.properties = run.properties;
            request.follows_workload = false;
            request.follows_promises = run.follows_promises;
        }
        Some(request)
    }
}

/// The run that has written a file of this input, if there is one. The report says if it was inconclusive, or can't be read.
pub(crate) fn note_recorded_run(file: &str, input: &str, report: &mut Report) -> Option<RunManifest> {
    let run = RunManifest::beside(Path::new(file))?;
    // An unreadable manifest may be that of a run that failed.
    let cause = match &run {
        Ok(run) => run.inconclusive.clone(),
        Err(error) => Some(Unknown::missing_data(format!("{error}; to check {input} without it, move it away"))),
    };
    report.cause = report.cause.take().or(cause);
    run.ok()
}

/// The run that has written this file, if its manifest can be read.
pub(crate) fn run_of(file: &str) -> Option<RunManifest> {
    RunManifest::beside(Path::new(file))?.ok()
}

/// Why the files of a run can't decide a property.
pub(crate) fn undecidable(run: Option<&RunManifest>, property: &str) -> Option<Unknown> {
    // These take the last read of a process for the final state.
    let needs_final_reads = matches!(property, "durable" | "eventual");
    (needs_final_reads && run.is_some_and(RunManifest::lacks_final_reads))
        .then(|| Unknown::missing_data("the run ended before its final reads"))
}

pub(crate) fn options(model: &str, properties: &[String]) -> CheckOptions {
    CheckOptions { model: Some(model.to_owned()), properties: properties.to_vec(), ..CheckOptions::default() }
}

/// What holds in a run that failed, or tested too little, is no pass.
pub(crate) fn withhold_passes(results: &mut [CheckResult]) {
    for result in results.iter_mut().filter(|result| result.answer == Answer::Holds) {
        let cause = Unknown::missing_data("no violation, but the run has failed or tested too little");
        result.withhold(Keys::All, Withheld::Passes, cause);
    }
}
