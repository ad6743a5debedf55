//! Check-then-insert: each of two requests inserted a row that the other's check would have found.

use crate::conflicts::{Conflicts, NEIGHBORS, effect, is_serialized, same_row};
use crate::cycle::{Cycle, Doubts, Edge, Relation};
use crate::findings::Findings;
use crate::harm::harm;
use crate::request::Step;
use crate::rows::Overlap;
use crate::sources::Source;
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::{IfPresent, SqlVerb};

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    for insert in conflicts.writes(SqlVerb::Insert).filter(|insert| is_effective(*insert)) {
        let rivals = insert.checks().take(NEIGHBORS).flat_map(|check| conflicts.rivals(check.read, insert.start));
        // The later insert reports the pair.
        let rivals = rivals
            .filter(|rival| rival.verb() == SqlVerb::Insert && rival.start <= insert.start && is_effective(*rival));
        findings.add(Cycle::best(rivals.filter_map(|rival| cycle(conflicts, insert, rival))));
    }
}

/// Whether an insert is taken to have added its row. Code that has caught a unique violation repeats its check.
fn is_effective(insert: Step<'_>) -> bool {
    match insert.used().if_present {
        IfPresent::MaybeSkip => {
            !insert.later().any(|read| insert.checks().next().is_some_and(|check| check.read.repeats(&read)))
        }
        _ => insert.has_rows.is_some() || !insert.is_conditional(),
    }
}

fn cycle<'a>(conflicts: &Conflicts<'a>, insert: Step<'a>, rival: Step<'a>) -> Option<Cycle<'a>> {
    let own = stale_check(conflicts, insert, rival)?;
    let theirs = stale_check(conflicts, rival, insert)?;

    let edges = vec![Edge::new(own.read, Relation::Missed, rival), Edge::new(theirs.read, Relation::Missed, insert)];
    let mut cycle = Cycle::new(RaceKind::CheckThenInsert, &insert.site.object, edges, own.doubts | theirs.doubts);
    cycle.columns.extend(own.read.access().used().tested.iter().map(String::as_str));
    cycle.wrote_same = insert.writes_same(&rival) == Some(true);
    Some(cycle)
}

struct StaleCheck<'a> {
    read: Step<'a>,
    doubts: Doubts,
}

/// The last check before an insert that covers both rows, if it missed the rival's.
fn stale_check<'a>(conflicts: &Conflicts<'a>, insert: Step<'a>, rival: Step<'a>) -> Option<StaleCheck<'a>> {
    let Source { read, overlap } = insert.checks().find(|check| check.read.selects(&rival) >= Overlap::Likely)?;
    if is_serialized(read, insert, rival) {
        return None;
    }

    // A request that looks for one row, and finds it, would not insert it.
    let used = read.used();
    let looks_up = read.has_rows.map_or(used.has_limit && used.equalities().next().is_some(), |has_rows| !has_rows);
    let order = if looks_up { conflicts.may_have_missed(read, rival) } else { conflicts.missed(read, rival) }?;

    // A list of rows may have been read only to be shown.
    let fact = if read.has_rows.is_some() { MissingFact::Use } else { MissingFact::RowCount };
    let usage = Doubts::unless(read.is_check() || looks_up && insert.writes_same(&rival) == Some(true), fact);
    Some(StaleCheck {
        read,
        doubts: order
            | usage
            | same_row(read, overlap.min(read.selects(&rival)))
            | effect(insert)
            | harm(read, insert, rival.request),
    })
}
