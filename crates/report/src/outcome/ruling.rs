//! From the problems and the coverage of all judges to the verdict, the exit code and the last line of a report.

use super::{Answer, CheckResult, Coverage, Expectation, Judge, Problem, Report, Source};
use std::collections::BTreeSet;

/// The verdict of a run, with its ground.
#[derive(Clone, Debug)]
pub struct Ruling {
    /// Not only the worst, because [`Leniency`] may pardon that one.
    answers: BTreeSet<Answer>,
    /// The verdict of each problem.
    found: Vec<Answer>,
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
        let found: Vec<Answer> = found.into_iter().filter(|answer| *answer != Answer::Holds).collect();
        let mut answers: BTreeSet<Answer> = found.iter().copied().collect();
        answers.extend(coverage.iter().flat_map(Coverage::omissions).filter_map(|omission| omission.effect.answer()));

        if answers.is_empty() && coverage.iter().any(|coverage| coverage.judge() != Judge::Inputs) {
            answers.insert(Answer::Holds);
        }
        // Without a verdict, there is nothing to limit.
        let coverage = coverage.into_iter().filter(|_| !answers.is_empty()).map(Coverage::completed).collect();
        Self { answers, found, coverage }
    }

    /// The verdict; `None` if nothing was judged, such as traces without a severity threshold.
    pub fn answer(&self) -> Option<Answer> {
        self.answers.last().copied()
    }

    /// The verdict, and the milder ones that would also fail the run.
    pub fn answers(&self) -> impl Iterator<Item = Answer> + '_ {
        self.answers.iter().copied()
    }

    /// How many problems have this verdict.
    pub(super) fn found(&self, answer: Answer) -> u64 {
        self.found.iter().filter(|found| **found == answer).count() as u64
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
        let missing = self.coverage.iter().filter(|it| it.lacks_history());
        let missing = missing.flat_map(Coverage::omissions).map(|omission| omission.reason);
        let decided = self.coverage.iter().filter_map(Coverage::what_was_decided);
        let omitted = self.coverage.iter().flat_map(Coverage::omissions).map(|omission| omission.reason);

        let mut known = BTreeSet::new();
        let parts: Vec<String> =
            missing.chain(decided).chain(omitted).filter(|part| known.insert(part.clone())).collect();
        (!parts.is_empty()).then(|| parts.join("; "))
    }
}

impl Report {
    /// The verdict of the whole run, with its ground.
    pub fn ruling(&self) -> Ruling {
        Ruling::new(self.problems().map(|problem| problem.effect()), self.coverage())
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
        let expectations = self.expectations().iter().map(|entry| self.weigh_expectation(entry).effect());
        self.results.iter().map(|result| self.effect_of(result)).chain(expectations)
    }

    /// What a check contributes to the verdict of the run.
    pub fn effect_of(&self, result: &CheckResult) -> Answer {
        self.parts_of(result).iter().map(Problem::effect).fold(Answer::Holds, Answer::max)
    }

    /// Whether a finding or a changed call has the severity of `fail_on`.
    pub fn reaches_threshold(&self) -> bool {
        self.problems().any(|problem| matches!(problem.source, Source::Finding(_) | Source::Call(_)) && problem.fails())
    }
}
