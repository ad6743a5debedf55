//! Other ways to understand the same history. Unless the user has said which is right, each is checked too. Their common verdict
//! stands, and any other is unknown.
//!
//! These readings change the operations. Those that a model option states are in the checkers.

mod databases;
mod numerals;
mod pairs;
pub(crate) mod times;

use super::request::{CheckOptions, Source};
use super::results::STRONGEST;
use crate::Context;
use causet_checkers::Doubt;
use causet_checkers::history::History;
use causet_checkers::key_verdicts::{Keys, Withheld};
use causet_report::outcome::{Answer, CheckResult, Report, Uncertainty};

const READINGS: [&dyn Reading; 4] = [&numerals::Numbers, &pairs::KeyAndValue, &databases::Separate, &times::ByTime];

/// Another way to understand a history.
trait Reading {
    /// The question, with the settings that answer it.
    fn doubt(&self) -> Doubt;

    /// A pass under a documented reading stands.
    fn withholds(&self) -> Withheld {
        Withheld::Violations
    }

    /// `None` if the history has only one reading of this kind.
    fn alternative(&self, history: &History, source: &Source<'_>) -> Option<Alternative>;

    /// Gives the keys in a result on the alternative the names that they have in the history.
    fn restore_keys(&self, _: &mut CheckResult) {}

    /// Gives each reading with its verdict.
    fn hint(&self, own: Answer, other: Answer) -> String;
}

enum Alternative {
    History(Box<History>),
    /// The operations are no valid history under it, so nothing can be confirmed.
    Invalid,
}

impl From<History> for Alternative {
    fn from(history: History) -> Self {
        Self::History(Box::new(history))
    }
}

/// Withholds the verdicts of a report on one history that do not stand under its other readings.
pub(super) fn weigh(
    options: &CheckOptions,
    history: &History,
    source: &Source<'_>,
    context: &Context,
    report: &mut Report,
) {
    for reading in READINGS {
        if !report.results.iter().any(|result| is_at_stake(result.answer, reading)) {
            continue;
        }
        let others = match reading.alternative(history, source) {
            Some(Alternative::History(other)) => {
                options.for_verdict().each_promise(&other, &source.for_verdict(), &context.silent()).results
            }
            Some(Alternative::Invalid) => {
                let without_verdict = |own: &CheckResult| CheckResult {
                    property: own.property.clone(),
                    answer: Answer::Unknown,
                    ..CheckResult::default()
                };
                report.results.iter().map(without_verdict).collect()
            }
            None => continue,
        };

        let answers = |report: &Report| Vec::from_iter(report.results.iter().map(|result| result.answer));
        let before = answers(report);
        agree(&mut report.results, &others, reading);
        if answers(report) != before {
            report.why.clear();
        }
    }
}

fn is_at_stake(answer: Answer, reading: &dyn Reading) -> bool {
    answer == Answer::Violated || reading.withholds().includes_passes()
}

/// Weighs each result against the `others` for the same property.
fn agree(results: &mut [CheckResult], others: &[CheckResult], reading: &dyn Reading) {
    let why = |own: Answer, other: Answer| Uncertainty::asking(reading.doubt(), &reading.hint(own, other));
    let differing_level = differing_level(results, others, reading);

    for result in results.iter_mut().filter(|result| result.is_definite()) {
        let mut same = others.iter().filter(|other| other.property == result.property && other.answer != Answer::Empty);
        let other = same.next().cloned().map(|mut first| {
            same.for_each(|part| first.merge(part.clone()));
            reading.restore_keys(&mut first);
            first
        });

        match other {
            Some(other) if result.property != STRONGEST => {
                if is_at_stake(result.answer, reading) {
                    let why = why(result.answer, other.answer);
                    result.revise(|verdicts| verdicts.agree(&other.verdicts(), reading.withholds(), why));
                }
            }
            // The list of all levels, or a level that only one reading lists as violated.
            _ => {
                if let Some([own, other]) = differing_level {
                    result.withhold(Keys::All, Withheld::Both, why(own, other));
                }
            }
        }
    }
}

/// The two verdicts on the first level of `strongest` on which the readings disagree.
fn differing_level(results: &[CheckResult], others: &[CheckResult], reading: &dyn Reading) -> Option<[Answer; 2]> {
    let [own, other] = [results, others].map(|all| all.iter().find(|result| result.property == STRONGEST));
    let (own, other) = own.zip(other)?;

    let mut at_stake = own.levels.iter().filter(|it| it.answer != Answer::Unknown && is_at_stake(it.answer, reading));
    at_stake.find_map(|level| {
        let answer = other.levels.iter().find(|it| it.level == level.level).map_or(Answer::Unknown, |it| it.answer);
        (answer != level.answer).then_some([level.answer, answer])
    })
}

/// Says that a history is not violated under a reading, as far as its verdict tells.
fn holds_or_may_hold(answer: Answer) -> &'static str {
    if answer == Answer::Holds { "holds" } else { "may hold" }
}
