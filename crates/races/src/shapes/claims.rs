//! Only one of two requests can delete a row or win a compare-and-set, but the loser did all that the winner did.
//!
//! ```text
//! A  ├ SELECT token ┤   ├ DELETE: 1 row ┤├ INSERT session ┤
//! B     ├ SELECT token ┤      ├ DELETE: no row ┤├ INSERT session ┤
//! ```

use crate::conflicts::Conflicts;
use crate::cycle::{Cycle, Doubts, Edge, Event, Relation, Sent};
use crate::findings::Findings;
use crate::request::{Fate, MAX_DISTANCE, Request, Step};
use crate::rows::Overlap;
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::{SqlOperand, SqlVerb};

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    for claim in conflicts.requests().flat_map(Request::attempts).filter(|step| may_be_lost_claim(*step)) {
        if !findings.has_table_of(claim) {
            let winners = conflicts.rivals(claim, claim.start).into_iter().filter(|rival| excludes(*rival, claim));
            findings.add(Cycle::best(winners.filter_map(|winner| cycle(conflicts, claim, winner))));
        }
    }
}

fn may_be_lost_claim(step: Step<'_>) -> bool {
    let is_claim = match step.verb() {
        SqlVerb::Delete => !step.is_script(),
        SqlVerb::Update => !step.is_key_value() && step.is_conditional(),
        SqlVerb::Select | SqlVerb::Insert => false,
    };
    is_claim && step.has_rows != Some(true) && !step.later_attempts().any(|retry| retry.is_like(&step))
}

/// Whether a write leaves no row for a claim.
fn excludes(winner: Step<'_>, claim: Step<'_>) -> bool {
    let moves_on = |column: &str| {
        winner.used().assigned(column).is_some_and(|value| matches!(value, SqlOperand::Increment | SqlOperand::Now))
    };
    let is_exclusive = claim.verb() == SqlVerb::Delete
        || claim.has_rows == Some(false)
        || claim.rejects_result_of(&winner)
        || claim.used().equalities().any(|guard| moves_on(&guard.column));
    is_exclusive && winner.verb() == claim.verb() && claim.selects_all_of(&winner)
}

fn cycle<'a>(conflicts: &Conflicts<'a>, claim: Step<'a>, winner: Step<'a>) -> Option<Cycle<'a>> {
    let read = claim.sources().first()?.read;
    let stale = conflicts.missed(read, winner)?;

    // A key that is deleted after the work is a cache.
    if claim.is_key_value() && (read.meets(&claim) != Overlap::Certain || read.until(claim).any(|step| step.is_write()))
    {
        return None;
    }

    // Where a rollback has no span, it may have undone what the loser wrote before its claim.
    let mut own = actions_after(read);
    own.retain(
        |action| !matches!(action, Event::Access(write) if write.fate != Fate::Committed && write.index < claim.index),
    );

    let theirs = actions_after(winner.sources().first()?.read).into_iter();
    let repeated = theirs.map(|from| {
        Some(Edge { from, relation: Relation::Repeated, to: *own.iter().find(|to| are_alike(from, **to))? })
    });
    let first_repeated = *repeated.collect::<Option<Vec<_>>>()?.first()?;

    // The action may be meant for each request, as an entry of a log is.
    let edges = vec![Edge::new(read, Relation::Missed, winner), first_repeated];
    let cycle = Cycle::new(RaceKind::ActedTwice, &claim.site.object, edges, stale | Doubts::about(MissingFact::Use));
    Some(Cycle { context: vec![Event::Access(claim)], ..cycle })
}

/// What a request did after a read that counts twice if it is done twice.
fn actions_after(read: Step<'_>) -> Vec<Event<'_>> {
    let adds = |write: &Step<'_>| {
        write.verb() == SqlVerb::Insert || write.changes().any(|change| change.value == SqlOperand::Increment)
    };
    let writes = read.later().filter(|write| adds(write) && !write.is_conditional()).map(Event::Access);

    let calls = read.request.calls.iter().filter(|call| call.start >= read.start && !call.is_get && !call.has_failed);
    writes.chain(calls.take(MAX_DISTANCE).map(|call| Event::Call(Sent { request: read.request, call }))).collect()
}

fn are_alike(one: Event<'_>, other: Event<'_>) -> bool {
    let target = |sent: Sent<'_>| sent.call.message.as_ref().map_or(sent.call.target, |message| message.channel);
    match (one, other) {
        (Event::Access(one), Event::Access(other)) => one.is_like(&other),
        (Event::Call(one), Event::Call(other)) => target(one) == target(other),
        _ => false,
    }
}
