//! What a live check has found, and what it has not looked at: silence about those operations is no pass.

use super::final_check::Undecided;
use crate::units::counted;
use causet_report::outcome::{Answer, Coverage, Judge, OmissionEffect, Report};
use std::collections::BTreeSet;

#[derive(Default)]
pub(crate) struct CheckSummary {
    /// The violations that no late span has explained.
    pub(crate) violations: u64,
    /// The objects whose latest report is a violation. A correction concerns only that one.
    violated: BTreeSet<String>,
    /// Numbers of operations: all that were accepted, and those of them that came too early or too late to be checked.
    pub(super) operations: u64,
    pub(super) early: u64,
    pub(super) waiting: u64,
    /// Those that were dropped without a verdict, such as sampled ones. Some of them were never accepted.
    pub(super) dropped: u64,
    /// The spans whose operation could not be read.
    pub(super) malformed: u64,
    pub(super) is_sampled: bool,
    /// Why the final check has not decided those either.
    pub(super) undecided: Option<Undecided>,
    /// Whether the final check has reported a violation in a run that may be cut off.
    pub(super) assumes_all_spans: bool,
}

impl CheckSummary {
    /// Counts a violation or a correction.
    pub(super) fn add(&mut self, report: &Report) {
        let Some(object) = report.results.first().map(|result| &result.input) else { return };
        if report.results.iter().any(|result| result.answer == Answer::Violated) {
            self.violated.insert(object.clone());
            self.violations += 1;
        } else if self.violated.remove(object) {
            self.violations -= 1;
        }
    }

    /// Notes that the final check has decided the operations that were left.
    pub(super) fn settle(&mut self) {
        self.operations = self.operations.max(self.dropped);
        self.dropped = 0;
        self.early = 0;
        self.waiting = 0;
    }

    /// Whether there were operations, but none of them was checked.
    pub(crate) fn has_no_verdict(&self) -> bool {
        self.unchecked() > 0 && self.unchecked() >= self.operations
    }

    /// The number of operations without a verdict.
    pub(super) fn unchecked(&self) -> u64 {
        self.early + self.waiting + self.dropped
    }

    /// A run in which no operation could be checked is unknown.
    pub(crate) fn coverage(&self) -> Coverage {
        let checked = self.operations.saturating_sub(self.unchecked());
        let mut coverage = Coverage::given(Judge::Live, self.operations.max(self.dropped)).decided(checked);
        coverage.omit(self.early, "too close to the start", OmissionEffect::Named);
        coverage.omit(self.waiting, "too close to the end", OmissionEffect::Named);
        coverage.omit(self.dropped, "dropped by the live check", OmissionEffect::Named);
        coverage.name(self.malformed, "span", "with a malformed operation");
        if self.is_sampled {
            coverage.note("the traces are sampled", OmissionEffect::Named);
        }
        if let Some(reason) = &self.undecided {
            let is_suspect = matches!(reason, Undecided::CutOff);
            coverage.note(reason.to_string(), if is_suspect { OmissionEffect::Unknown } else { OmissionEffect::Named });
        }
        coverage
    }

    pub(super) fn warning(&self) -> Option<String> {
        if self.assumes_all_spans {
            return Some("the violation assumes that all spans have arrived; let the collector start before the system and end after it".to_owned());
        }

        let Self { early, waiting, .. } = self;
        let reason = self.undecided.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
        (early + waiting > 0).then(|| {
            format!(
                "not checked live: the first {early} and the last {waiting} of {}{reason}; `causet check` checks all in a --store",
                counted(self.operations, "operation")
            )
        })
    }
}
