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
        self.early = 0;
        self.waiting = 0;
    }

    /// Whether there were operations, but the run was too short to check any.
    pub(super) fn is_too_short(&self) -> bool {
        self.operations > 0 && self.early + self.waiting >= self.operations
    }

    /// A run that was too short to check any operation is unknown.
    pub(crate) fn coverage(&self) -> Coverage {
        let checked = self.operations.saturating_sub(self.early + self.waiting);
        let mut coverage = Coverage::given(Judge::Live, self.operations).decided(checked);
        coverage.omit(self.early, "too close to the start", OmissionEffect::Named);
        coverage.omit(self.waiting, "too close to the end", OmissionEffect::Named);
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
