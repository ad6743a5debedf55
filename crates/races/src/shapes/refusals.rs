//! The races that the database itself reports: a deadlock or a unique violation that fails its request.

use crate::conflicts::{Conflicts, NEIGHBORS, same_row};
use crate::cycle::{Cycle, Doubts, Edge, Event, Relation};
use crate::findings::Findings;
use crate::request::{Refusal, Step};
use crate::rows::Overlap;
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::SqlVerb;

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    for request in conflicts.requests().filter(|request| request.has_failed && !request.is_lone_statement) {
        let Some(refused) = request.attempts().rfind(|step| step.refusal.is_some()) else { continue };

        // A request that has returned to the table has handled the error, and failed for another reason.
        if refused.later_attempts().all(|later| later.site.table != refused.site.table) {
            findings.add(match refused.refusal {
                Some(Refusal::Deadlock) => Some(deadlock(conflicts, refused)),
                _ => unique_violation(conflicts, refused),
            });
        }
    }
}

fn deadlock<'a>(conflicts: &Conflicts<'a>, victim: Step<'a>) -> Cycle<'a> {
    let cycle = |edges, doubts| Cycle::new(RaceKind::Deadlock, &victim.site.object, edges, doubts);

    // Locks of gaps and of foreign keys are in no statement, so the closest access to the table may have to do.
    let holders = conflicts
        .neighbors(victim)
        .into_iter()
        .filter(|held| held.start < victim.end && victim.start < held.request.end);
    let Some(held) = holders.rev().max_by_key(|held| (victim.meets(held), waited_for(victim, *held).is_some())) else {
        return Cycle { context: vec![Event::Access(victim)], ..cycle(Vec::new(), Doubts::about(MissingFact::Spans)) };
    };

    let edges = [Edge::new(held, Relation::Blocked, victim)].into_iter().chain(waited_for(victim, held));
    cycle(edges.collect(), Doubts::NONE)
}

/// The lock of the victim that the holder of another lock was waiting for.
fn waited_for<'a>(victim: Step<'a>, held: Step<'a>) -> Option<Edge<'a>> {
    let running = held.later_attempts().filter(|step| step.start < victim.end && victim.start < step.end);
    running.take(NEIGHBORS).find_map(|waiter| {
        let lock =
            victim.earlier_attempts().find(|own| own.used().locks_rows() && own.meets(&waiter) != Overlap::Apart)?;
        Some(Edge::new(lock, Relation::Blocked, waiter))
    })
}

/// Without an earlier look at the table, the second of two serial requests would fail too.
fn unique_violation<'a>(conflicts: &Conflicts<'a>, refused: Step<'a>) -> Option<Cycle<'a>> {
    let checks = refused
        .earlier_attempts()
        .filter(|check| check.verb() != SqlVerb::Insert && check.selects(&refused) != Overlap::Apart);
    let pairs = checks
        .take(NEIGHBORS)
        .flat_map(|check| conflicts.rivals(check, refused.start).into_iter().map(move |winner| (check, winner)));

    Cycle::best(pairs.filter_map(|(check, winner)| {
        let overlap = check.selects(&winner).min(check.selects(&refused));
        if winner.verb() != refused.verb() || winner.start > refused.end || overlap == Overlap::Apart {
            return None;
        }

        let doubts = conflicts.may_have_missed(check, winner)? | same_row(check, overlap);
        let edges = vec![Edge::new(check, Relation::Missed, winner), Edge::new(winner, Relation::Refused, refused)];
        Some(Cycle::new(RaceKind::UniqueViolation, &refused.site.object, edges, doubts))
    }))
}
