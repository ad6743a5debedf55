//! Violations that only the last seconds of a recording have, and that rest on spans which may not be exported yet.
//!
//! The gate takes files as finished, so there such a violation stands, with the advice to use `--until`. While a collector writes
//! to the store, or a backend is read, it is unknown. No trace is removed for that, and nothing passes because of it.

use super::Run;
use super::observations::Observations;
use super::period::whole_requests;
use crate::Data;
use causet_analyses::detect::{Tallies, View};
use causet_formats::input::is_backend;
use causet_gate::judge::Evaluation;
use causet_report::outcome::{Answer, Finding, InputAccount};
use causet_traces::calls::Failures;
use causet_traces::causal::CausalOutline;
use causet_traces::store::{SpanKind, SpanStore, Watermark};
use std::fs::{File, TryLockError};

const ADVICE: &str = "`--until -10s` leaves them out";
/// The detectors that report missing spans.
const RULES_OF_ABSENCE: [&str; 2] = [Finding::ORPHANS, "broken-propagation"];

/// What the requests show that had ended by the watermark.
pub(super) struct Settled<'a> {
    pub observations: Observations<'a>,
    findings: Vec<Finding>,
    is_live: bool,
}

impl Settled<'_> {
    /// Changes a violation that the settled requests do not have.
    pub(super) fn qualify(&self, violation: &mut Evaluation) {
        if self.is_live {
            violation.answer = Answer::Unknown;
            violation.detail += &format!("; only in the last seconds, whose spans may not have arrived yet; {ADVICE}");
        } else {
            violation.detail += &format!("; only in the last seconds; if the system was still running, {ADVICE}");
        }
    }
}

impl Run<'_> {
    /// Reads the traces once more, so it is only called after a violation. Nothing if the recording has no ragged end.
    pub(super) fn settled<'a>(&self, data: &Data, judged: &Observations<'a>) -> Option<Settled<'a>> {
        let latest_ns = data.spans.latest_start();
        let spans = self.report.inputs.iter().map(|input| input.spans).sum();
        let running = Watermark::running_at(latest_ns.max(self.context.now().as_nanos() as u64));
        let is_live = running.ns() < latest_ns && self.report.inputs.iter().any(is_live);
        let watermark = if is_live { running } else { Watermark::of_recording(spans, judged.earliest_ns?, latest_ns) };
        if self.plan.is_of_finished_run || watermark.ns() >= judged.until_ns.min(latest_ns) {
            return None;
        }

        let mut observations = Observations::until(watermark.ns(), judged.times);
        let mut tallies = Tallies::default();
        let mut add = |read: &SpanStore| {
            let selected = self.in_period(read);
            let repaired = selected.repaired().store;
            let mut is_late = vec![false; repaired.traces().len()];
            repaired.iter().for_each(|span| is_late[span.trace()] |= watermark.precedes(span));

            // A call that got no response has failed for good, whatever else is exported.
            let failures = Failures::new(&repaired);
            for call in repaired.failed_spans().ones().map(|span| repaired.span(span)) {
                is_late[call.trace()] &= call.kind() != SpanKind::Client || failures.has_http_code(call);
            }

            let is_late = whole_requests(&repaired, is_late);
            let store = repaired.select(&repaired.iter().map(|span| !is_late[span.trace()]).collect::<Vec<_>>());
            let graph = CausalOutline::new(&store);
            observations.add(self.plan, &store, graph.family());
            let view = View::until(&store, &graph, &self.plan.thresholds, self.context.stop()).of_finished_traces();
            tallies.merge(Tallies::new(&view, &self.plan.thresholds));
        };
        match &self.partitions {
            Some(partitions) => partitions.preview((self.inputs, self.context), add).ok()?,
            None => add(&data.spans),
        }
        Some(Settled { observations, findings: tallies.judge(None, &self.plan.thresholds), is_live })
    }

    /// Whether a finding about missing spans fails the gate.
    pub(super) fn fails_on_absence(&self) -> bool {
        self.report.analysis.findings.iter().any(|finding| self.is_failing_absence(finding))
    }

    fn is_failing_absence(&self, finding: &Finding) -> bool {
        RULES_OF_ABSENCE.contains(&&*finding.rule)
            && self.plan.fail_on.is_some_and(|limit| finding.reaches(limit))
            && self.report.excuse(&finding.fingerprint).is_none()
    }

    /// Treats the findings about missing spans like the violations of expectations.
    pub(super) fn qualify_findings(&mut self, settled: &Settled<'_>) {
        for rule in RULES_OF_ABSENCE {
            let is_of_rule = |finding: &&Finding| finding.rule == rule;
            let failing =
                self.report.analysis.findings.iter().filter(is_of_rule).filter(|of| self.is_failing_absence(of));
            let late: Vec<String> = failing.map(|finding| finding.fingerprint.clone()).collect();
            if late.is_empty() || settled.findings.iter().filter(is_of_rule).any(|of| self.is_failing_absence(of)) {
                continue;
            }

            let only = format!("only the last seconds have a finding `{rule}`");
            if settled.is_live {
                self.report.analysis.findings.retain(|finding| !late.contains(&finding.fingerprint));
                let message = format!("{only}, and their spans may not have arrived yet; {ADVICE}");
                self.gap(Answer::Unknown, "traces".to_owned(), message);
            } else {
                self.warn("traces".to_owned(), format!("{only}; if the system was still running, {ADVICE}"));
            }
        }
    }
}

/// Whether an input is a backend, or the lock that a running collector holds on its store.
fn is_live(input: &InputAccount) -> bool {
    let is_held = |lock: File| matches!(lock.try_lock_shared(), Err(TryLockError::WouldBlock));
    is_backend(&input.path) || input.is_marker() && File::open(&input.path).is_ok_and(is_held)
}
