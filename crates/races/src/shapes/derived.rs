//! A stale copy replaces a fresh one: a cache fill, or a stored total.
//!
//! ```text
//! A  ├ GET k ┤├ SELECT ┤                       ├ SET k ┤
//! B                      ├ UPDATE ┤├ DEL k ┤
//! ```

use crate::conflicts::{Conflicts, NEIGHBORS, effect, is_serialized, same_row};
use crate::cycle::{Cycle, Doubts, Edge, Relation};
use crate::findings::Findings;
use crate::request::Step;
use crate::rows::Overlap;
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::{SqlOperand, SqlVerb, UseRole};

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    for copy in conflicts.writes(SqlVerb::Update).filter(|copy| !copy.is_watched) {
        let cycles = origins(copy).into_iter().flat_map(|read| {
            conflicts
                .rivals(read, read.end)
                .into_iter()
                .filter_map(move |change| cycle(conflicts, Copied { read, copy }, change))
        });
        findings.add(Cycle::best(cycles));
    }
}

/// The reads that a write may store: for a key those since its miss, and for a row its subqueries or an aggregate just before.
fn origins(copy: Step<'_>) -> Vec<Step<'_>> {
    if copy.is_key_value() {
        let miss = copy
            .earlier_reads()
            .find(|read| read.meets(&copy) != Overlap::Apart)
            .filter(|miss| copy.fills_cache(*miss));
        return miss
            .into_iter()
            .flat_map(|miss| miss.until(copy))
            .filter(|read| !read.is_key_value())
            .take(NEIGHBORS)
            .collect();
    }

    if copy.changes().any(|change| change.value == SqlOperand::Queried) {
        return copy.subqueries().filter(|read| read.used().role == UseRole::Value).collect();
    }

    let is_computed =
        copy.changes().any(|change| matches!(change.value, SqlOperand::Slot(_)) && !copy.is_timestamp(change));
    let previous = copy.earlier().find(|step| step.site.table != copy.site.table);
    let aggregate =
        previous.filter(|read| read.used().is_summary && !read.used().is_result && !read.used().is_embedded());
    aggregate.filter(|_| is_computed).into_iter().collect()
}

/// A read, and the write that stores its result.
struct Copied<'a> {
    read: Step<'a>,
    copy: Step<'a>,
}

fn cycle<'a>(conflicts: &Conflicts<'a>, Copied { read, copy }: Copied<'a>, change: Step<'a>) -> Option<Cycle<'a>> {
    let stale = conflicts.missed(read, change)?;
    let overlap = read.meets(&change);

    // A subquery may select its rows by those of the update.
    let needed = if read.used().is_embedded() { Overlap::Unknown } else { Overlap::Likely };
    if overlap < needed || !read.is_affected_by(&change) || is_serialized(read, copy, change) {
        return None;
    }

    // Only the last writes of the copy matter: a second, delayed delete is one of the remedies.
    let refresh = change.later().rev().chain(change.earlier()).find(|other| is_same_copy(copy, *other))?;
    let is_corrected = copy.later().any(|own| is_same_copy(copy, own));
    // `NX` yields to a fresh value, but not to a delete.
    if is_corrected || refresh.verb() == SqlVerb::Update && copy.is_guarded_against(&refresh) {
        return None;
    }

    let edges = vec![Edge::new(read, Relation::Missed, change), Edge::new(refresh, Relation::Overwritten, copy)];
    let doubts = stale
        | conflicts.overwritten(refresh, copy)?
        | same_row(read, overlap)
        | Doubts::unless(copy.meets(&refresh) == Overlap::Certain, MissingFact::Key)
        | effect(change)
        | effect(copy);
    let kind = if copy.is_key_value() { RaceKind::StaleCache } else { RaceKind::LostUpdate };
    let object = if copy.site.object.is_empty() { &read.site.object } else { &copy.site.object };
    Some(Cycle::new(kind, object, edges, doubts))
}

fn is_same_copy(copy: Step<'_>, other: Step<'_>) -> bool {
    match copy.is_key_value() {
        true => other.is_write() && !other.is_script() && copy.meets(&other) != Overlap::Apart,
        false => copy.is_like(&other) && copy.meets(&other) == Overlap::Certain,
    }
}
