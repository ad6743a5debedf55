//! Two holders of a lock in Redis: each acquired it before the other had finished its work.
//!
//! Replies are not recorded. A request holds a lock if it sets the key with `NX`, then works, and then deletes the key.

use crate::conflicts::{Conflicts, NEIGHBORS};
use crate::cycle::{Cycle, Doubts, Edge, Event, Relation};
use crate::findings::Findings;
use crate::request::Step;
use crate::rows::Overlap;
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::{IfPresent, KEY_COLUMN, SqlVerb};
use causet_traces::transactions::digest;
use std::collections::BTreeMap;

struct Hold<'a> {
    acquire: Step<'a>,
    release: Step<'a>,
    doubts: Doubts,
}

pub(super) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    let mut by_lock: BTreeMap<u64, Vec<Hold<'a>>> = BTreeMap::new();
    for hold in conflicts.writes(SqlVerb::Delete).filter(|release| release.is_key_value()).filter_map(hold) {
        if let Some(lock) = lock_of(hold.acquire) {
            by_lock.entry(lock).or_default().push(hold);
        }
    }

    for holds in by_lock.values_mut() {
        holds.sort_by_key(|hold| hold.acquire.start);
        for (at, second) in holds.iter().enumerate() {
            let earlier = holds[..at].iter().rev().take(NEIGHBORS);
            findings.add(Cycle::best(earlier.filter_map(|first| cycle(conflicts, first, second))));
        }
    }
}

/// Where keys are redacted, requests for the same resource are taken to use the same lock.
fn lock_of(acquire: Step<'_>) -> Option<u64> {
    match acquire.selected(KEY_COLUMN) {
        Some(key) => Some(digest((acquire.site.table, key.first()?.folded))),
        None => acquire.request.http.filter(|http| http.names_one).map(|http| http.resource),
    }
}

fn hold(release: Step<'_>) -> Option<Hold<'_>> {
    let mut on_key = release.earlier().filter(|step| {
        step.is_write() && step.site.server == release.site.server && step.selects(&release) != Overlap::Apart
    });
    let acquire =
        on_key.find(|step| step.verb() == SqlVerb::Delete || step.used().if_present != IfPresent::Unspecified)?;

    let mut work = acquire.until(release).filter(|step| step.selects(&release) != Overlap::Certain).peekable();
    if acquire.verb() != SqlVerb::Update || work.peek().is_none() && !acquire.calls_before(release) {
        return None;
    }

    // After a read of the key, `NX` fills a cache, and the delete invalidates it.
    if acquire.earlier_reads().any(|read| read.meets(&acquire) == Overlap::Certain) {
        return None;
    }

    // A lock is released by a script that compares its token. A plain delete may have another purpose.
    let is_granted = acquire.used().if_present == IfPresent::Skip && release.is_script();
    let doubts =
        Doubts::unless(is_granted, MissingFact::Reply) | Doubts::unless(!acquire.lacks_parameters(), MissingFact::Key);
    Some(Hold { acquire, release, doubts })
}

fn cycle<'a>(conflicts: &Conflicts<'a>, first: &Hold<'a>, second: &Hold<'a>) -> Option<Cycle<'a>> {
    if !first.acquire.request.overlaps(second.acquire.request)
        // A lock on several servers is granted by a majority of them.
        || first.acquire.site.server != second.acquire.site.server
        || first.acquire.selects(&second.acquire) == Overlap::Apart
    {
        return None;
    }
    let order =
        conflicts.preceded(first.acquire, second.release)? | conflicts.preceded(second.acquire, first.release)?;

    // A request that was refused may do something else before it cleans up.
    let mut writes = first.acquire.until(first.release).filter(|step| step.is_write());
    let did_same_work = writes.any(|write| second.acquire.until(second.release).any(|other| other.is_like(&write)));
    let doubts = order | first.doubts | second.doubts | Doubts::unless(did_same_work, MissingFact::Reply);

    let edges = vec![
        Edge::new(first.acquire, Relation::Preceded, second.release),
        Edge::new(second.acquire, Relation::Preceded, first.release),
    ];
    let object = match &*first.acquire.site.object {
        "" => format!("the lock of {}", first.acquire.request.handler.route),
        pattern => pattern.to_owned(),
    };
    let mut cycle = Cycle::new(RaceKind::TwoLockHolders, &object, edges, doubts);
    cycle
        .context
        .extend([first, second].iter().filter_map(|hold| hold.acquire.until(hold.release).last()).map(Event::Access));
    Some(cycle)
}
