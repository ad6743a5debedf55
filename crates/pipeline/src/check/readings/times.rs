//! Events whose times run backwards. Either the lines or the times have the order, and neither is the documented one.

use super::{Alternative, Reading, Source};
use crate::check::merge::in_order_of_time;
use causet_checkers::Doubt;
use causet_checkers::history::History;
use causet_checkers::key_verdicts::Withheld;
use causet_report::outcome::Answer;

pub(super) struct ByTime;

impl Reading for ByTime {
    fn doubt(&self) -> Doubt {
        Doubt::BackwardTimes
    }

    fn withholds(&self) -> Withheld {
        Withheld::Both
    }

    fn alternative(&self, history: &History, source: &Source<'_>) -> Option<Alternative> {
        let is_open = source.has_open_order && runs_backwards(history);
        is_open.then(|| in_order_of_time(history).map_or(Alternative::Invalid, Alternative::from))
    }

    fn hint(&self, own: Answer, other: Answer) -> String {
        format!("times run backwards: the verdict is `{}` by the lines, and `{}` by the times", own.id(), other.id())
    }
}

/// Whether an event returns, by its time, before an earlier line's call began: the lines are not in the order of time.
pub(crate) fn runs_backwards(history: &History) -> bool {
    let mut latest = None;
    history.operations().iter().enumerate().any(|(index, operation)| {
        let Some((call, ret)) = history.time_ns(index) else { return false };
        let is_backwards = latest.is_some_and(|(time, line)| ret < time && line < operation.call);
        latest = latest.max(Some((call, operation.call)));
        is_backwards
    })
}
