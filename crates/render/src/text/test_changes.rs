//! The changes of tests in the `text` report: one line for each cause.

use super::more;
use crate::Look;
use crate::cases::tests_of;
use crate::style::{DIM, ODD, mark};
use causet_report::outcome::{Answer, Report, TestChange};

pub(super) fn text(out: &mut String, report: &Report, look: &Look) {
    let Some(changes) = &report.test_changes else { return };
    let (worse, others): (Vec<&TestChange>, Vec<_>) =
        changes.iter().partition(|change| change.kind.severity().is_some());
    let limit = if look.verbosity < 0 { 0 } else { look.limit.unwrap_or(usize::MAX) };

    for change in worse.iter().chain(others.iter().take(limit)) {
        let (style, sign) = match (change.answer, change.kind.severity()) {
            (Answer::Holds, None) => (DIM, '·'),
            (Answer::Holds, Some(_)) => (ODD, '!'),
            (answer, _) => mark(answer),
        };
        let code = change.code.as_ref().map(|code| format!("{code}  ")).unwrap_or_default();
        put!(out, "{style}{sign}{style:#} {code}{}  {DIM}{}{DIM:#}", change.title, tests_of(change));

        if look.verbosity > 0 {
            put!(out, "    {DIM}trace {}{DIM:#}", change.example.trace_id);
            change.tests.iter().skip(1).for_each(|test| put!(out, "    {DIM}also {test}{DIM:#}"));
        }
    }
    more(out, others.len().saturating_sub(limit) as u64);

    for summary in report.test_totals().filter(|_| look.verbosity >= 0) {
        put!(out, "{DIM}{}{DIM:#}", summary.summary());
    }
}
