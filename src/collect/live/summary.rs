//! What a live check has found, and what it has not looked at: silence about those operations is no pass.

use crate::outcome::{Answer, Report};
use crate::units::counted;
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

    /// Whether there were operations, but the run was too short to check any.
    pub(crate) fn is_too_short(&self) -> bool {
        self.operations > 0 && self.early + self.waiting >= self.operations
    }

    pub(super) fn warning(&self) -> Option<String> {
        let Self { early, waiting, .. } = self;
        (early + waiting > 0).then(|| {
            format!(
                "not checked live: the first {early} and the last {waiting} of {}; `causet check` checks all in a --store",
                counted(self.operations, "operation")
            )
        })
    }
}
