//! The effect of the changes of tests on the verdict of a report.

use super::{Answer, Expectation, FullReport, Severity, TestChange, TestChangeKind, fingerprint};

impl Expectation {
    /// Whether it stands for all [`TestChange`]s of its report.
    #[doc(hidden)]
    pub fn is_of_tests(&self) -> bool {
        self.line == 0 && self.expression == Self::STRUCTURE
    }
}

impl FullReport {
    /// Adds changes, of which those from a severity on fail the run. `summary` says how much was compared.
    #[doc(hidden)]
    pub fn set_test_changes(&mut self, mut changes: Vec<TestChange>, fail_on: Option<Severity>, summary: String) {
        for change in &mut changes {
            change.answer = match change.kind {
                kind if fail_on.is_none() || kind.severity() < fail_on => Answer::Holds,
                TestChangeKind::NotUnderstood => Answer::Unknown,
                _ => Answer::Violated,
            };
        }

        // The verdict comes from the `Report`, which can get no further field.
        self.report.gate.get_or_insert_default().expectations.push(Expectation {
            name: "no test has changed for the worse".to_owned(),
            expression: Expectation::STRUCTURE.to_owned(),
            line: 0,
            answer: changes.iter().map(|change| change.answer).max().unwrap_or(Answer::Holds),
            detail: summary,
            exemplars: Vec::new(),
            fingerprint: fingerprint(&["structure", "tests"]),
        });
        self.test_changes = Some(changes);
    }
}
