//! Texts such as "1.10" that have stayed text. One client may write 5.0 where another writes 5. Keys stay apart in both readings.

use super::{Alternative, Reading, Source, holds_or_may_hold};
use causet_checkers::Doubt;
use causet_checkers::history::History;
use causet_formats::json_value;
use causet_report::outcome::Answer;
use causet_traces::extract::numerals_as_numbers;

pub(super) struct Numbers;

impl Reading for Numbers {
    fn doubt(&self) -> Doubt {
        Doubt::NumberOrText
    }

    fn alternative(&self, history: &History, _: &Source<'_>) -> Option<Alternative> {
        if !history.recording().has_numerals {
            return None;
        }

        let numbers = history.with_each_operation(|_, operation| {
            operation.input = numerals_as_numbers(&operation.input, &json_value);
            operation.output = numerals_as_numbers(&operation.output, &json_value);
        });
        (numbers.operations() != history.operations()).then(|| numbers.into())
    }

    fn hint(&self, _: Answer, other: Answer) -> String {
        let otherwise = holds_or_may_hold(other);
        format!("it is violated if texts such as \"1.10\" are strings, and {otherwise} if they are numbers")
    }
}
