//! From the problems and the coverage of all judges to the verdict, the exit code and the last line of a report.

use super::{Answer, CheckResult, Coverage, Expectation, Judge, LabReport, Report};
use std::collections::BTreeSet;

/// The verdict of a run, with its ground.
#[derive(Clone, Debug)]
pub struct Ruling {
    /// Not only the worst, because [`Leniency`] may pardon that one.
    answers: BTreeSet<Answer>,
    coverage: Vec<Coverage>,
}

/// The verdicts that the user lets pass.
#[derive(Clone, Copy, Debug, Default)]
pub struct Leniency {
    /// `--exit-zero`.
    pub violated: bool,
    /// `--inconclusive pass`.
    pub unknown: bool,
    /// `--allow-empty`.
    pub empty: bool,
}

impl Ruling {
    /// `found` has the verdicts of what the judges have found. They can only fail a run: a pass comes from a coverage.
    pub fn new(found: impl IntoIterator<Item = Answer>, coverage: Vec<Coverage>) -> Self {
        let mut answers: BTreeSet<Answer> = found.into_iter().filter(|answer| *answer != Answer::Holds).collect();
        answers.extend(coverage.iter().flat_map(Coverage::omissions).filter_map(|omission| omission.effect.answer()));

        if answers.is_empty() && coverage.iter().any(|coverage| coverage.judge() != Judge::Inputs) {
            answers.insert(Answer::Holds);
        }
        // Without a verdict, there is nothing to limit.
        let coverage = coverage.into_iter().filter(|_| !answers.is_empty()).map(Coverage::completed).collect();
        Self { answers, coverage }
    }

    /// The verdict; `None` if nothing was judged, such as traces without a severity threshold.
    pub fn answer(&self) -> Option<Answer> {
        self.answers.last().copied()
    }

    /// The verdict, and the milder ones that would also fail the run.
    pub fn answers(&self) -> impl Iterator<Item = Answer> + '_ {
        self.answers.iter().copied()
    }

    /// What each judge has covered.
    pub fn coverage(&self) -> &[Coverage] {
        &self.coverage
    }

    /// The exit code. An error fails the run whatever the user lets pass.
    pub fn exit_code(&self, leniency: Leniency) -> u8 {
        let failure = self.answers.iter().rev().find_map(|answer| match answer {
            Answer::Error => Some(2),
            Answer::Violated if !leniency.violated => Some(1),
            Answer::Unknown if !leniency.unknown => Some(3),
            Answer::Empty if !leniency.empty => Some(4),
            _ => None,
        });
        failure.unwrap_or(0)
    }

    /// What was decided, and then what was not; `None` without a verdict, or if an error came before any judge.
    pub fn ground(&self) -> Option<String> {
        let decided = self.coverage.iter().filter_map(Coverage::what_was_decided);
        let omitted = self.coverage.iter().flat_map(Coverage::omissions).map(|omission| omission.reason);

        let mut known = BTreeSet::new();
        let parts: Vec<String> = decided.chain(omitted).filter(|part| known.insert(part.clone())).collect();
        (!parts.is_empty()).then(|| parts.join("; "))
    }
}

impl Report {
    /// The verdict of the whole run, with its ground.
    pub fn ruling(&self) -> Ruling {
        let gaps = self.gate.iter().flat_map(|gate| &gate.gaps).map(|gap| gap.answer);
        let error = (!self.errors.is_empty()).then_some(Answer::Error);
        let has_failed_run =
            matches!(&self.lab, Some(LabReport::Sweep(sweep)) if sweep.rows.iter().any(|row| row.failed > 0));
        let violation = (self.reaches_threshold() || has_failed_run).then_some(Answer::Violated);

        Ruling::new(self.judged().chain(gaps).chain(error).chain(violation), self.coverage())
    }

    /// The verdict alone.
    pub fn answer(&self) -> Option<Answer> {
        self.ruling().answer()
    }

    /// Whether everything was decided, so that a problem which the report lacks does not occur. A possible race is a result that
    /// the baseline can accept.
    pub fn is_conclusive(&self) -> bool {
        let is_open = |each: &Expectation| each.answer != Answer::Holds && !each.is_excusable();
        self.answer() != Some(Answer::Error)
            && self.coverage().iter().all(Coverage::is_sufficient)
            && self.results.iter().all(|result| result.undecided == 0)
            && !self.expectations().iter().any(is_open)
    }

    /// The verdict of each result and expectation. Known, suppressed and tolerated violations count as `holds`.
    pub fn judged(&self) -> impl Iterator<Item = Answer> + '_ {
        let expectations = self.expectations().iter().map(|expectation| match expectation.answer {
            _ if expectation.is_excusable() && self.excuse(&expectation.fingerprint).is_some() => Answer::Holds,
            answer => answer,
        });
        self.results.iter().map(|result| self.effect_of(result)).chain(expectations)
    }

    pub(super) fn effect_of(&self, result: &CheckResult) -> Answer {
        match result.answer {
            Answer::Error => Answer::Error,
            _ if !result.counts => Answer::Holds,
            // Even if the violated keys are excused, undecided keys leave the result unknown.
            Answer::Violated if self.excuse_of(result).is_some() => match result.undecided {
                1.. if result.undecided_counts => Answer::Unknown,
                _ => Answer::Holds,
            },
            answer => answer,
        }
    }

    /// Whether a finding or a changed call has the severity of `fail_on`.
    pub fn reaches_threshold(&self) -> bool {
        let Some(limit) = self.fail_on.filter(|_| self.analysis.summary.is_some() || self.diff.is_some()) else {
            return false;
        };
        let findings = self.analysis.findings.iter().filter(|finding| self.excuse(&finding.fingerprint).is_none());
        let changes = self.diff.iter().flat_map(|diff| &diff.calls).filter_map(|call| call.severity);
        let severities = findings.filter(|finding| !finding.is_informational()).map(|finding| finding.severity);
        severities.chain(changes).any(|severity| severity >= limit)
    }
}
