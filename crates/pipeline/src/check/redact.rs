//! Replaces private values before a history is checked, so that no sentence of a proof can quote one.

use causet_checkers::history::{History, Value};
use causet_traces::private::Privacy;
use std::collections::BTreeSet;

/// The history with stand-ins, if it has private values. Those that the model's options state keep their meaning, and so stay.
pub(super) fn redacted(history: &History, options: &[(String, Value)], privacy: &Privacy) -> Option<History> {
    if privacy.shows_values() {
        return None;
    }

    let mut stated = BTreeSet::from([&Value::Nil]);
    for (_, option) in options {
        stated.insert(option);
        if let Value::Map(contents) = option {
            stated.extend(contents.iter().map(|(_, value)| value));
        }
    }

    history.redacted(|value| match stated.contains(value) {
        true => value.clone(),
        false => Value::str(&privacy.stand_in(&format!("{value:?}"))),
    })
}
