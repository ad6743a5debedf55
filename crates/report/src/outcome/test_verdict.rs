//! The effect of the changes of tests on the verdict of a report.

use super::{Answer, Expectation, ExpectationKind, Report, Severity, TestChange, TestChangeKind, fingerprint};

impl Report {
    /// Adds changes, of which those from a severity on fail the run. `summary` says how much was compared.
    pub fn set_test_changes(&mut self, mut changes: Vec<TestChange>, fail_on: Option<Severity>, summary: String) {
        for change in &mut changes {
            change.answer = match change.kind {
                kind if fail_on.is_none() || kind.severity() < fail_on => Answer::Holds,
                TestChangeKind::NotUnderstood => Answer::Unknown,
                _ => Answer::Violated,
            };
        }

        let answer = changes.iter().map(|change| change.answer).max().unwrap_or(Answer::Holds);
        self.gate.get_or_insert_default().expectations.push(Expectation {
            name: "no test has changed for the worse".to_owned(),
            expression: Expectation::STRUCTURE.to_owned(),
            fingerprint: fingerprint(&["structure", "tests"]),
            ..Expectation::explained(ExpectationKind::Tests, answer, vec![summary])
        });
        self.test_changes = Some(changes);
    }
}
