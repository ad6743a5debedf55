//! Any other cycle between two requests: one missed a write of the other, and yet must follow it.
//!
//! ```text
//! A  ├ SELECT folder ┤                                       ├ INSERT file ┤
//! B                    ├ DELETE folder ┤├ DELETE its files ┤
//! ```
//!
//! The other shapes each know a pattern and its harm. This one knows only the dependencies, so its races are always possible.
//! The conditions of an update or a delete count as a read.

use crate::conflicts::{Conflicts, NEIGHBORS, effect, is_serialized, same_row};
use crate::cycle::{Cycle, Doubts, Edge, Relation};
use crate::findings::Findings;
use crate::harm::is_claim_against;
use crate::request::{MAX_DISTANCE, Request, Step};
use crate::rows::{Overlap, are_equal};
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::{ColumnAssignment, IfPresent, SqlOperand, SqlVerb, UseRole};
use causet_traces::transactions::DatabaseEngine;
use foldhash::HashSet;
use std::collections::BTreeSet;

/// Why one request precedes another in any serial order.
#[derive(Clone, Copy)]
struct Dependency<'a> {
    from: Step<'a>,
    relation: Relation,
    to: Step<'a>,
    overlap: Overlap,
    doubts: Doubts,
}

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    for delete in conflicts.writes(SqlVerb::Delete).filter(|delete| delete.is_key_value() && !delete.is_conditional()) {
        findings.add(dropped_addition(conflicts, delete));
    }

    let mut examined = HashSet::default();
    for request in conflicts.requests().filter(|request| writes_of(request).next().is_some()) {
        for step in selections_of(request) {
            if findings.has_table_of(step) {
                continue;
            }
            for rival in conflicts.rivals(step, step.end) {
                let other = rival.request;
                let pair = [request.key.min(other.key), request.key.max(other.key)];
                if !examined.contains(&pair) && step.covers(rival) >= Overlap::Likely {
                    examined.insert(pair);
                    findings.add(
                        cycle(conflicts, findings, request, other)
                            .or_else(|| cycle(conflicts, findings, other, request)),
                    );
                }
            }
        }
    }
}

/// Most keys are caches, whose reads may be stale. But what is added to a key between its read and its delete is lost.
fn dropped_addition<'a>(conflicts: &Conflicts<'a>, delete: Step<'a>) -> Option<Cycle<'a>> {
    let read = delete.earlier_reads().find(|read| read.meets(&delete) == Overlap::Certain)?;
    let adds =
        |rival: &Step<'_>| rival.changes().any(|change| change.value.is_relative() && read.asks_for(&change.column));

    conflicts
        .rivals(read, read.end)
        .into_iter()
        .filter(|rival| adds(rival) && read.meets(rival) == Overlap::Certain)
        .find_map(|rival| {
            let order = conflicts.missed(read, rival)? | conflicts.overwritten(rival, delete)?;
            let edges = vec![Edge::new(read, Relation::Missed, rival), Edge::new(rival, Relation::Overwritten, delete)];
            Some(Cycle::new(RaceKind::StaleRead, &delete.site.object, edges, order | Doubts::about(MissingFact::Use)))
        })
}

/// The accesses that select rows by conditions, also if they found none.
fn selections_of(request: &Request) -> impl Iterator<Item = Step<'_>> {
    let selects = |step: &Step<'_>| step.verb() != SqlVerb::Insert && !step.is_key_value() && !step.lacks_parameters();
    request.attempts().take(MAX_DISTANCE).filter(|step| step.is_effective || step.fate.may_survive()).filter(selects)
}

fn writes_of(request: &Request) -> impl Iterator<Item = Step<'_>> {
    request.writes().filter(|write| !write.is_key_value()).take(NEIGHBORS * NEIGHBORS)
}

/// Each selection of one request with each write of another to its table.
fn meetings<'a>(reader: &'a Request, writer: &'a Request) -> impl Iterator<Item = [Step<'a>; 2]> {
    let writes: Vec<Step<'a>> = writes_of(writer).collect();
    selections_of(reader).flat_map(move |step| {
        Vec::from_iter(writes.iter().filter(|write| step.site.table == write.site.table).map(|write| [step, *write]))
    })
}

fn cycle<'a>(
    conflicts: &Conflicts<'a>,
    known: &Findings<'a>,
    stale: &'a Request,
    other: &'a Request,
) -> Option<Cycle<'a>> {
    let misses = meetings(stale, other)
        .filter(|[step, _]| !known.has_table_of(*step))
        .filter_map(|[step, write]| miss(conflicts, step, write));
    let misses: Vec<Dependency<'a>> = misses.take(NEIGHBORS).collect();
    if misses.is_empty() {
        return None;
    }

    let their_misses = meetings(other, stale).filter_map(|[step, write]| miss(conflicts, step, write));
    let sightings = meetings(stale, other).filter_map(|[step, write]| sighting(conflicts, write, step));
    let overwrites = meetings(other, stale).filter_map(|[first, second]| overwrite(conflicts, first, second));

    their_misses.chain(overwrites).chain(sightings).find_map(|back| {
        // One read has either seen a commit or missed it. And the rows of at least one dependency must be known to meet.
        let miss = misses.iter().find(|miss| {
            (back.relation != Relation::Seen
                || back.to.index != miss.from.index
                || back.to.used().locks_rows() && back.from.index != miss.to.index)
                && miss.overlap.max(back.overlap) >= Overlap::Likely
        })?;

        let objects = BTreeSet::from([miss, &back].map(|each| &*each.to.access().site.object));
        let edges = [miss, &back].map(|each| Edge::new(each.from, each.relation, each.to)).to_vec();
        let rows = same_row(miss.from, miss.overlap.min(back.overlap));
        let doubts = miss.doubts | back.doubts | rows | Doubts::about(MissingFact::Use);
        Some(Cycle::new(RaceKind::StaleRead, &Vec::from_iter(objects).join(" and "), edges, doubts))
    })
}

/// How far a write concerns a selection whose result the request can have used.
fn relevance(selection: Step<'_>, write: Step<'_>) -> Option<Overlap> {
    let matters = match selection.is_write() {
        true => selection.used().if_present == IfPresent::Unspecified && write.is_phantom_for(selection),
        false => selection.is_affected_by(&write) && is_acted_on(selection, write),
    };
    let overlap = matters.then(|| selection.covers(write))?;

    // A request does not know the id of a row that another is just inserting.
    let is_named = selection.is_write()
        || selection.is_check()
        || write.changes().any(|change| selection.asks_for(&change.column));
    let needed = if is_named && write.verb() != SqlVerb::Insert { Overlap::Unknown } else { Overlap::Likely };
    (overlap >= needed).then_some(overlap)
}

/// Whether a request can have acted on the part of a read that another's write changes.
fn is_acted_on(read: Step<'_>, write: Step<'_>) -> bool {
    let is_same_delete = |own: &Step<'_>| own.verb() == SqlVerb::Delete && own.repeats(&write);
    let mut later_writes = read.later().filter(|own| own.is_write() && !is_same_delete(own));

    let asks_for_column = read.used().projected.names.iter().any(|column| read.asks_for(column));
    if read.is_decided_by(&write) || read.used().is_embedded() || asks_for_column && write.verb() != SqlVerb::Update {
        // A count after the request's own write decides whether to commit it, or to do more.
        let verifies = |own: Step<'_>| own.is_like(&write) && own.horizon > read.end;
        return later_writes.next().is_some() || read.used().is_summary && read.earlier().any(verifies);
    }

    // It has loaded whole rows. They matter if it adds to what is gone, or makes the same change to another row.
    later_writes.any(|own| match write.verb() {
        SqlVerb::Delete => own.verb() == SqlVerb::Insert || own.used().if_present == IfPresent::Update,
        _ => own.is_like(&write) && own.meets(&write) == Overlap::Apart && read.meets(&own) == Overlap::Apart,
    })
}

/// `rw`, unless the request has protected itself.
fn miss<'a>(conflicts: &Conflicts<'a>, step: Step<'a>, write: Step<'a>) -> Option<Dependency<'a>> {
    let overlap = relevance(step, write)?;
    let doubts = conflicts.missed(step, write)? | effect(write);

    let next_write = step.later().find(|own| own.is_write() && !step.is_write()).unwrap_or(step);
    let is_second_look = |again: Step<'_>| {
        again.covers(write) >= overlap
            && again.is_affected_by(&write)
            && (step.selects_all_of(&again) || again.repeats(&step) || !again.is_decided_by(&write))
            && conflicts.missed(again, write).is_none()
    };
    let yields_to_key = |own: Step<'_>| {
        write.verb() != SqlVerb::Delete
            && own.site.table == write.site.table
            && (own.used().if_present != IfPresent::Unspecified || own.refusal.is_some())
    };

    let is_protected = is_serialized(step, next_write, write)
        || step.until(next_write).any(|again| !again.used().is_embedded() && is_second_look(again))
        || step.later().any(|again| rechecks(again, step) && is_second_look(again))
        || next_write.subqueries().any(|again| again.index > step.index && again.used().role == UseRole::Condition && is_second_look(again))
        || step.later_attempts().filter(|own| own.is_write()).take(NEIGHBORS).any(|own| is_claim_against(own, write.request) || yields_to_key(own))
        // The workers of a queue skip the rows that others have locked.
        || step.used().locks && step.used().has_limit && write.verb() != SqlVerb::Insert;
    (!is_protected).then_some(Dependency { from: step, relation: Relation::Missed, to: write, overlap, doubts })
}

/// Whether a check of existence is repeated under a lock. The first yielded nothing to store, so other writes may come between.
fn rechecks(again: Step<'_>, first: Step<'_>) -> bool {
    first.used().is_summary && first.used().projected.names.is_empty() && again.is_locked && again.repeats(&first)
}

/// `wr`, unless the request only looked in order to notice the race.
fn sighting<'a>(conflicts: &Conflicts<'a>, write: Step<'a>, step: Step<'a>) -> Option<Dependency<'a>> {
    let overlap = relevance(step, write).filter(|_| !step.earlier().any(|first| rechecks(step, first)))?;
    let seen_until =
        if step.is_write() || step.site.engine == DatabaseEngine::InnoDb { step.end } else { step.horizon };
    let may_have_seen = write.horizon < seen_until && conflicts.missed(step, write) != Some(Doubts::NONE);
    may_have_seen.then(|| Dependency {
        from: write,
        relation: Relation::Seen,
        to: step,
        overlap,
        doubts: effect(write),
    })
}

/// `ww`, if the order of the writes shows in the row.
fn overwrite<'a>(conflicts: &Conflicts<'a>, first: Step<'a>, second: Step<'a>) -> Option<Dependency<'a>> {
    let differs = |change: &ColumnAssignment| match second.used().assigned(&change.column) {
        None => false,
        Some(SqlOperand::Increment) if change.value == SqlOperand::Increment => false,
        Some(value) => {
            !first.scalars(&change.value).zip(second.scalars(value)).is_some_and(|(one, other)| are_equal(one, other))
        }
    };
    let shows = match [first.verb(), second.verb()] {
        [SqlVerb::Update, SqlVerb::Update] => {
            first.changes().any(|change| !first.is_timestamp(change) && differs(change)) || second.used().has_subquery
        }
        [SqlVerb::Update, SqlVerb::Delete] => true,
        [SqlVerb::Delete, SqlVerb::Update] => second.used().if_present == IfPresent::Update,
        _ => false,
    };

    let overlap =
        (shows && first.is_effective).then(|| first.meets(&second)).filter(|overlap| *overlap != Overlap::Apart)?;
    let doubts = match conflicts.overwritten(first, second) {
        Some(order) => order,
        None if conflicts.overwritten(second, first).is_some() => return None,
        None => Doubts::about(MissingFact::Order),
    };
    Some(Dependency {
        from: first,
        relation: Relation::Overwritten,
        to: second,
        overlap,
        doubts: doubts | effect(second),
    })
}
