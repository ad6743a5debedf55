//! Races in the `text` report.

use super::more;
use crate::style::{DIM, HEAD, mark};
use crate::{Look, races};
use causet_report::outcome::{RaceExample, Report, SpanRef};

pub(super) fn text(out: &mut String, report: &Report, look: &Look) {
    let limit = look.limit.unwrap_or(usize::MAX);
    let width =
        if look.verbosity > 0 { usize::MAX } else { look.width.saturating_sub(4).clamp(40, races::STATEMENT_WIDTH) };

    races::deciding_setting(report).into_iter().for_each(|setting| put!(out, "{HEAD}{setting}{HEAD:#}"));
    for race in races::shown(report).take(limit) {
        if let Some(excuse) = report.excuse(&race.fingerprint) {
            put!(out, "{DIM}~ {}  {}: {}{DIM:#}", race.title(), excuse.kind.id(), excuse.reason);
            continue;
        }

        let (style, sign) = race.answer().map_or((DIM, '·'), mark);
        put!(out, "{style}{sign}{style:#} {HEAD}{}{HEAD:#}", race.title());
        if look.verbosity < 0 {
            continue;
        }

        races::details(race, width).iter().for_each(|line| put!(out, "  {line}"));
        for (at, request) in race.example.requests.iter().enumerate() {
            let SpanRef { trace_id, operation, .. } = &request.span;
            put!(out, "    {DIM}{} is {operation} in trace {trace_id}{DIM:#}", RaceExample::label(at));
        }
        put!(out);
    }
    more(out, races::shown(report).count().saturating_sub(limit) as u64);

    races::totals(report).into_iter().for_each(|totals| put!(out, "{totals}"));
}
