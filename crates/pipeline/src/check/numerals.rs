//! Weighs the violations of a history in which texts such as "1.10" have stayed text.
//!
//! One client may write 5.0 where another writes 5. A violation that vanishes if these are numbers is unknown. Keys stay apart
//! in both readings.

use super::readings::withhold;
use super::request::{CheckOptions, Source};
use super::results::STRONGEST;
use super::why::Surroundings;
use crate::Context;
use causet_checkers::Doubt;
use causet_checkers::history::{History, Recording};
use causet_formats::json_value;
use causet_report::outcome::{Answer, CheckResult, Report};
use causet_traces::extract::numerals_as_numbers;

impl CheckOptions {
    /// Weighs the results from `first` on, which are those of the history.
    pub(super) fn weigh_numerals(
        &self,
        history: &History,
        source: &Source<'_>,
        first: usize,
        context: &Context,
        report: &mut Report,
    ) {
        if !history.recording().has_numerals || !report.results[first..].iter().any(is_violated) {
            return;
        }

        let recording = Recording { has_numerals: false, ..history.recording().clone() };
        let numbers = history.with_each_value(|value| numerals_as_numbers(value, &json_value)).recorded(recording);
        if numbers.operations() == history.operations() {
            return;
        }

        let surroundings = Surroundings::default();
        let source = Source { witness: None, seeks_all_anomalies: false, surroundings, ..source.clone() };
        let options = Self { fail_fast: false, ..self.for_verdict() };
        let mut other = Report::default();
        options.each_property(&numbers, &source, &context.silent(), &mut other);
        let as_numbers =
            |result: &CheckResult| other.results.iter().find(|it| it.property == result.property && is_violated(it));

        for result in &mut report.results[first..] {
            if let Some(confirming) = as_numbers(result) {
                keep_confirmed_keys(result, confirming);
            }
        }

        let is_doubted = |result: &CheckResult| is_violated(result) && as_numbers(result).is_none();
        if report.results[first..].iter().any(is_doubted) {
            let is_affected = |result: &CheckResult| is_doubted(result) || result.property == STRONGEST;
            let holds = other.results.iter().all(|result| result.answer == Answer::Holds);
            let otherwise = if holds { "holds" } else { "may hold" };
            let text =
                format!("it is violated if texts such as \"1.10\" are strings, and {otherwise} if they are numbers");
            withhold(report, first, is_affected, Doubt::NumberOrText, |_| text.clone());
        }
    }
}

fn is_violated(result: &CheckResult) -> bool {
    result.answer == Answer::Violated
}

/// The keys that only one reading violates are undecided.
fn keep_confirmed_keys(result: &mut CheckResult, confirming: &CheckResult) {
    let examples = result.counterexamples.iter().cloned();
    let (confirmed, doubted): (Vec<_>, Vec<_>) =
        examples.partition(|example| confirming.counterexamples.iter().any(|it| it.partition == example.partition));
    if confirmed.is_empty() {
        return;
    }

    result.counterexamples = confirmed;
    for key in doubted.into_iter().filter_map(|example| example.partition) {
        if !result.undecided_keys.contains(&key) {
            result.undecided_keys.push(key);
            result.undecided += 1;
        }
    }
}
