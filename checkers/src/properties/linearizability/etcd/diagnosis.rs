//! Says in words why a history of etcd has no valid order.

use super::evidence::{Claim, Conflict, Evidence, Unchanged};
use super::search::Search;
use super::{ENGINE, Operations};
use crate::explain::etcd::key_words;
use crate::explain::words;
use crate::models::etcd::{Change, Disorder, Event, Found, Mismatch, Op, Request, Response, Step, Stored, Text};
use crate::order::Sort;
use crate::verdict::{Because, Counterexample};
use std::collections::BTreeMap;

/// A response that can't be right, and the operations that show it.
pub(super) struct Finding {
    kind: &'static str,
    blamed: usize,
    pub(super) text: String,
    others: Vec<(usize, String)>,
}

impl Finding {
    /// `text` follows the name of the operation.
    fn new(all: &Operations<'_>, kind: &'static str, blamed: usize, text: &str) -> Self {
        Self { kind, blamed, text: format!("{} {text}", name(all, blamed)), others: Vec::new() }
    }

    fn and(mut self, all: &Operations<'_>, other: Option<usize>, text: &str) -> Self {
        let other = other.filter(|other| *other != self.blamed);
        self.others.extend(other.map(|other| (other, format!("{} {text}", name(all, other)))));
        self
    }

    pub(super) fn counterexample(self, all: &Operations<'_>) -> Counterexample {
        let from = all.indices[self.blamed];
        let mut because = vec![Because { kind: self.kind, from, to: None, text: self.text }];
        let others = self.others.into_iter();
        because.extend(others.map(|(to, text)| Because { kind: "evidence", from, to: Some(all.indices[to]), text }));
        let mut operations: Vec<u32> = because.iter().map(|step| step.to.unwrap_or(from)).collect();
        operations.order_by_number(|&index| (all.history.operation(index).call, index));
        operations.dedup();
        Counterexample { operations, failed_at: Some(from), because, engine: ENGINE, ..Counterexample::default() }
    }
}

fn name(all: &Operations<'_>, op: usize) -> String {
    let index = all.indices[op];
    format!("`{}` of process {}", words(all.history, index), all.history.process(index as usize))
}

/// `"on"@2`, or `absent`.
fn state(stored: Option<&Stored>) -> String {
    stored.map_or_else(|| "absent".to_owned(), |stored| format!("{:?}@{}", stored.value, stored.modified))
}

/// The same for what a client saw and what the store had, with their versions if nothing else differs.
fn states(seen: Option<&Stored>, own: Option<&Stored>) -> (String, String) {
    let (seen_text, own_text) = (state(seen), state(own));
    match (seen.and_then(|seen| seen.version), own.and_then(|own| own.version)) {
        (Some(seen), Some(own)) if seen_text == own_text => {
            (format!("{seen_text} with version {seen}"), format!("{own_text} with version {own}"))
        }
        _ => (seen_text, own_text),
    }
}

fn change_words(key: &str, value: Option<&Text>) -> String {
    value.map_or_else(|| format!("`delete {}`", key_words(key)), |value| format!("`put {}={value:?}`", key_words(key)))
}

/// A violation that does not depend on the keys of the store, nor on how it started.
pub(super) fn without_search(all: &Operations<'_>) -> Option<Finding> {
    let disorder = all.known().find_map(|(place, op)| Some(of_disorder(all, place, &op.disorder()?)));
    disorder.or_else(|| revision_goes_back(all)).or_else(|| shared_revision(all))
}

fn of_disorder(all: &Operations<'_>, blamed: usize, disorder: &Disorder) -> Finding {
    let (revision, passed) = match *disorder {
        Disorder::Behind(revision, passed) => (revision, passed),
        Disorder::Early(revision, from) => {
            let text = format!("has an event of revision {revision}, but the watch starts at revision {from}");
            return Finding::new(all, "watch-order", blamed, &text);
        }
    };
    let events = |op: usize| all.ops[op].delivery().into_iter().flat_map(|(_, _, events)| events);
    let mut earlier = (0..blamed).rev().filter(|&op| all.timed(op).process == all.timed(blamed).process);
    if let Some(event) = events(blamed).find(|event| event.revision == revision) {
        let has =
            |op: &usize, is: &dyn Fn(&Event) -> bool| events(*op).any(|other| other.revision == revision && is(other));
        if let Some(first) = earlier.clone().find(|op| has(op, &|other| other.key == event.key)) {
            let text = format!("repeats {} of revision {revision}", change_words(&event.key, event.value.as_ref()));
            return Finding::new(all, "watch-duplicate", blamed, &text).and(all, Some(first), "delivered it before");
        }
        if let Some(first) = earlier.clone().find(|op| has(op, &|_| true)) {
            let text = format!("has a part of revision {revision}, but the events of a revision must arrive together");
            return Finding::new(all, "watch-split", blamed, &text).and(all, Some(first), "has another part");
        }
    }
    let previous = earlier.find(|&op| all.ops[op].reached() == passed);
    let text = format!("delivers revision {revision}, although the watch had already reached revision {passed}");
    Finding::new(all, "watch-order", blamed, &text).and(all, previous, "came before it")
}

fn revision_goes_back(all: &Operations<'_>) -> Option<Finding> {
    let mut by_return: Vec<usize> = all.known().map(|(place, _)| place).collect();
    let mut by_call = by_return.clone();
    by_return.order_by_number(|&op| all.timed(op).ret);
    by_call.order_by_number(|&op| all.timed(op).call);
    let (mut returned, mut highest) = (by_return.into_iter().peekable(), None::<(i64, usize)>);
    for place in by_call {
        while let Some(earlier) = returned.next_if(|&earlier| all.timed(earlier).ret < all.timed(place).call) {
            let reached = all.ops[earlier].reached();
            highest = highest.filter(|(highest, _)| *highest >= reached).or(Some((reached, earlier)));
        }
        let op = &all.ops[place];
        if let (Some(revision), Some((reached, earlier))) = (op.revision(), highest)
            && revision - i64::from(op.has_written()) < reached
        {
            let (kind, verb) = if op.has_written() { ("revision-reused", "made") } else { ("stale-revision", "saw") };
            let text = format!("{verb} revision {revision}, but the store was already at revision {reached}");
            return Some(Finding::new(all, kind, place, &text).and(
                all,
                Some(earlier),
                "returned before it was called",
            ));
        }
    }
    None
}

fn shared_revision(all: &Operations<'_>) -> Option<Finding> {
    let mut owners = BTreeMap::new();
    all.known().filter(|(_, op)| op.has_written()).find_map(|(place, op)| {
        let first = owners.insert(op.revision()?, place)?;
        let text = format!("made revision {}, but each write makes a revision of its own", op.revision()?);
        Some(Finding::new(all, "revision-reused", place, &text).and(all, Some(first), "made the same revision"))
    })
}

fn of_unchanged(all: &Operations<'_>, Unchanged { key, modified, until, by }: Unchanged<'_>, revision: i64) -> Finding {
    let key = key_words(key);
    let text = format!("shows {key} unchanged from revision {modified} to {until}, but revision {revision} changed it");
    Finding::new(all, "missed-write", by, &text)
}

/// A response that lacks a write which another one shows, however the store started.
pub(super) fn missed_write(all: &Operations<'_>, evidence: &Evidence<'_>) -> Option<Finding> {
    let (unchanged, revision, witness) = evidence.missed_write()?;
    let verb =
        if all.ops[witness].revision() == Some(revision) && all.ops[witness].has_written() { "made" } else { "shows" };
    Some(of_unchanged(all, unchanged, revision).and(all, Some(witness), &format!("{verb} that change")))
}

/// What a store that starts empty rules out before the search begins, and the last revision that it can reach then.
pub(super) fn of_start(search: &Search<'_>) -> Option<(i64, Finding)> {
    if let Some((revision, claim)) = search.evidence.unwritten() {
        return Some((revision.saturating_sub(1), of_claim(search, claim, revision)));
    }
    Some((1, of_conflict(search, search.evidence.conflict(&search.store)?, None)))
}

/// Why no operation can be next.
pub(super) fn of_dead_end(search: &mut Search<'_>) -> Finding {
    let (all, revision) = (search.all, search.store.revision());
    let first = search.by_return.first().expect("an operation remains").1;
    if let Some(&(_, waiting)) = search.by_revision.first().filter(|(first, _)| *first <= revision) {
        let is_due = |op: &usize| all.ops[*op].revision().is_some_and(|own| own <= revision);
        return match search.ready().find(is_due) {
            Some(due) => of_response(search, due),
            None => of_response(search, first).and(all, Some(waiting), "was called after it had returned"),
        };
    }
    let claims = search.evidence.claims(revision + 1);
    let claimed = claims.iter().find_map(|claim| Some((claim, search.evidence.writers(claim)?)));
    let claimed_writer = claimed.and_then(|(_, writers)| writers.iter().copied().find(|&op| !search.is_used(op)));
    let revocation =
        || search.ready().find(|&op| all.ops[op].revision() == Some(revision + 1) && !all.ops[op].is_pure());
    let owner = search.evidence.owners.get(&(revision + 1)).copied();
    let writer = owner.or(claimed_writer).or_else(|| deleter(search)).or_else(revocation);
    if let Some(finding) = writer.and_then(|writer| of_writer(search, writer)) {
        return finding;
    }
    if let Some(claim) = claimed.map(|(claim, _)| claim).or(claims.first()) {
        return of_claim(search, claim, revision + 1);
    }
    let later = all
        .known()
        .filter(|(_, op)| op.reached() > revision)
        .min_by_key(|(place, op)| (op.reached(), all.timed(*place).ret));
    match later.filter(|_| all.ops[first].reached() > revision) {
        Some((later, _)) => {
            let text = format!(
                "needs revision {}, but no request can have made it in agreement with all responses",
                revision + 1
            );
            Finding::new(all, "revision-gap", later, &text).and(
                all,
                maker(search, revision),
                &format!("made revision {revision}"),
            )
        }
        None => of_response(search, first),
    }
}

/// A request with an unknown outcome that would delete a key whose deletion a watch saw in the next revision.
fn deleter(search: &Search<'_>) -> Option<usize> {
    let (ops, next) = (&search.all.ops, search.store.revision() + 1);
    let events = search.evidence.observers(next).filter_map(|op| ops[op].delivery()).flat_map(|(_, _, events)| events);
    let event = events.into_iter().find(|event| event.revision == next && event.value.is_none())?;
    let deletes = |op: &Op| {
        search
            .store
            .effect(op)
            .is_ok_and(|effect| effect.changes.iter().any(|change| change.key == event.key && change.after.is_none()))
    };
    search.unknown_writes.iter().copied().find(|&op| !search.is_used(op) && deletes(&ops[op]))
}

/// The operation in the order that made a revision.
fn maker(search: &Search<'_>, revision: i64) -> Option<usize> {
    let mut makers = search.trail.iter().filter(|(_, undo)| undo.has_revision);
    makers.nth(usize::try_from(revision.checked_sub(2)?).ok()?).map(|(op, _)| *op)
}

/// Adds the last change of a key up to a revision. `pending` made the last revision, and is not in the order.
fn with_last_change(search: &Search<'_>, finding: Finding, key: &str, until: i64, pending: Option<usize>) -> Finding {
    let has_key = |revision: &i64| search.store.changes(*revision).iter().any(|change| &*change.key == key);
    let Some(revision) = (2..=until).rev().find(has_key) else { return finding };
    finding.and(
        search.all,
        maker(search, revision).or(pending),
        &format!("changed {} in revision {revision}", key_words(key)),
    )
}

/// Why an operation can't make the next revision; `None` if it would change nothing.
fn of_writer(search: &mut Search<'_>, writer: usize) -> Option<Finding> {
    let (all, next) = (search.all, search.store.revision() + 1);
    if let Some(blocker) = search.blocker(writer) {
        let text = format!("returned before the request that made revision {next} was called");
        let finding = match all.ops[blocker].reached() >= next {
            true => Finding::new(all, "future-revision", blocker, &text),
            false => of_response(search, blocker),
        };
        return Some(finding.and(all, Some(writer), &format!("must have made revision {next}, but was called later")));
    }
    match search.store.effect(&all.ops[writer]) {
        Err(_) => Some(of_response(search, writer)),
        Ok(effect) if effect.changes.is_empty() => None,
        Ok(effect) => search.with(effect, |search, conflict| Some(of_conflict(search, conflict?, Some(writer)))),
    }
}

fn of_claim(search: &Search<'_>, claim: &Claim<'_>, revision: i64) -> Finding {
    let (all, key) = (search.all, key_words(claim.key));
    let put = claim.value.map_or_else(|| format!("a put of {key}"), |value| change_words(claim.key, Some(value)));
    let (kind, but) = match search.evidence.writers(claim) {
        Some([]) => ("unwritten", "no request has that put"),
        _ if revision <= search.store.revision() => ("wrong-revision", "that revision has no such put"),
        _ => ("wrong-revision", "no request can have made that revision so"),
    };
    let finding = Finding::new(all, kind, claim.by, &format!("shows {put} in revision {revision}, but {but}"));
    match search.evidence.writers(claim) {
        Some([only]) => finding.and(all, Some(*only), "is the only request with that put"),
        _ => finding,
    }
}

/// The last revision of the store, which `writer` made, contradicts a response.
fn of_conflict(search: &Search<'_>, conflict: Conflict<'_>, writer: Option<usize>) -> Finding {
    let (all, store, revision) = (search.all, &search.store, search.store.revision());
    let finding = match conflict {
        Conflict::Claim(claim) => of_claim(search, &claim, revision),
        Conflict::Overwrites(unchanged) => of_unchanged(all, unchanged, revision),
        Conflict::Elsewhere { key, value, modified, by } => {
            let put = change_words(key, Some(value));
            let text = format!("shows {put} in revision {modified}, but the only such put is in revision {revision}");
            Finding::new(all, "wrong-revision", by, &text)
        }
        Conflict::Range { by } => {
            let (_, range, seen) = all.ops[by].snapshot().expect("it is a range");
            return of_found(search, by, seen, &store.read(range, revision), writer);
        }
        Conflict::Watch { by } => {
            let (_, watch, events) = all.ops[by].delivery().expect("it is a watch");
            let (change, event) = store.misdelivered(watch, events, revision).expect("they differ");
            let is_foreign = event.is_some_and(|event| !watch.has(&event.key));
            let (kind, text) = misdelivery(change, event, (events, is_foreign), revision);
            Finding::new(all, kind, by, &text)
        }
    };
    finding.and(all, writer, &format!("made revision {revision}"))
}

fn misdelivery(
    change: Option<&Change>,
    event: Option<&Event>,
    (events, is_foreign): (&[Event], bool),
    revision: i64,
) -> (&'static str, String) {
    let copies = |key: &Text| events.iter().filter(|event| event.revision == revision && event.key == *key).count();
    let of_event = |event: &Event| format!("{} of revision {revision}", change_words(&event.key, event.value.as_ref()));
    match (change, event) {
        (_, Some(event)) if is_foreign => {
            ("watch-filter", format!("has {}, whose key it does not watch", of_event(event)))
        }
        (Some(change), _) if copies(&change.key) == 0 => {
            ("watch-gap", format!("skips {} of revision {revision}", change_words(&change.key, change.value())))
        }
        (Some(change), Some(event)) if change.key == event.key && change.value() == event.value.as_ref() => {
            let (seen, own) = states(event.previous.as_ref(), change.before.as_ref().map(|entry| &entry.stored));
            let says = match event.created {
                Some(true) if change.before.is_some() => "created the key".to_owned(),
                Some(false) if change.before.is_none() => "did not create the key".to_owned(),
                _ => format!("replaced {seen}"),
            };
            ("watch-previous", format!("says that {} {says}, but the key was {own}", of_event(event)))
        }
        (_, Some(event)) if copies(&event.key) > 1 => ("watch-duplicate", format!("repeats {}", of_event(event))),
        (Some(change), Some(event)) => (
            "watch-event",
            format!("has {} in place of {}", of_event(event), change_words(&change.key, change.value())),
        ),
        (None, Some(event)) => {
            ("watch-event", format!("has {}, but that revision has no such change", of_event(event)))
        }
        (_, None) => ("watch-gap", format!("has only a part of revision {revision}")),
    }
}

/// An operation returned `seen`, but the store has `own`.
fn of_found(search: &Search<'_>, blamed: usize, seen: &Found, own: &Found, pending: Option<usize>) -> Finding {
    let (all, revision) = (search.all, search.store.revision());
    let same = own.pairs.iter().zip(&seen.pairs).take_while(|(own, seen)| own.0 == seen.0 && own.1.is(&seen.1)).count();
    let key = [own, seen].into_iter().filter_map(|found| Some(&found.pairs.get(same)?.0)).min();
    let Some(key) = key else {
        let (verb, seen, own) = match seen.count == own.count {
            true => ("deleted", seen.deleted, own.deleted),
            false => ("counted", seen.count, own.count),
        };
        let text = format!("{verb} {seen} keys, but revision {revision} had {own} such keys");
        return Finding::new(all, "wrong-count", blamed, &text);
    };
    let of =
        |found: &Found| found.pairs[same..].iter().find(|(other, _)| other == key).map(|(_, stored)| stored.clone());
    let text = match states(of(seen).as_ref(), of(own).as_ref()) {
        (seen, own) if seen == own => format!("has {} out of order", key_words(key)),
        (seen, own) => {
            format!("shows {} as {seen}, but in that range at revision {revision} it was {own}", key_words(key))
        }
    };
    with_last_change(search, Finding::new(all, "wrong-read", blamed, &text), key, revision, pending)
}

/// Why the store can't give the response of an operation now.
fn of_response(search: &Search<'_>, blamed: usize) -> Finding {
    let (all, store, op) = (search.all, &search.store, &search.all.ops[blamed]);
    let revision = store.revision();
    let finding = |kind, text: &str| Finding::new(all, kind, blamed, text);
    let last =
        |is: &dyn Fn(&Request) -> bool| search.trail.iter().map(|(op, _)| *op).rfind(|&op| is(&all.ops[op].request));
    match store.effect(op) {
        Err(Mismatch::Branch) => of_branch(search, blamed),
        Err(Mismatch::Results(own)) => match op.steps().zip(&own).find(|((_, seen), own)| !own.is(seen)) {
            Some(((Step::Delete(key), seen), own)) if seen.deleted != own.deleted => {
                let was = state(store.live.keys.get(key).map(|entry| &entry.stored));
                let text = format!(
                    "has the wrong number of deleted keys: at revision {revision}, {} was {was}",
                    key_words(key)
                );
                with_last_change(search, finding("wrong-count", &text), key, revision, None)
            }
            Some(((_, seen), own)) => of_found(search, blamed, seen, own, None),
            None => finding("wrong-count", &format!("does not have one result for each of its {} steps", own.len())),
        },
        Err(Mismatch::NoLease(lease)) => finding(
            "no-lease",
            &format!("used a lease that did not exist at revision {revision}"),
        )
        .and(all, last(&|request| *request == Request::Revoke(lease)), "revoked it"),
        Err(Mismatch::Compacted) => {
            let compaction = last(&|request| *request == Request::Compact(store.live.compacted));
            let text = format!("is impossible, because the store was compacted to revision {}", store.live.compacted);
            finding("compacted", &text).and(all, compaction, "took effect before it")
        }
        Err(Mismatch::NoError) if op.response == Response::Compacted => {
            finding("wrong-error", "was refused, but no compaction can have removed that revision")
        }
        Err(Mismatch::NoError) => {
            finding("wrong-error", &format!("was refused, but the store was at revision {revision}"))
        }
        Err(Mismatch::Revision(own)) => {
            finding("wrong-revision", &format!("came after revision {revision}, so it must return revision {own}"))
        }
        Err(Mismatch::Future) | Ok(_) => {
            finding("future-revision", &format!("needs a later revision, but the store was at revision {revision}"))
        }
    }
}

fn of_branch(search: &Search<'_>, blamed: usize) -> Finding {
    let (all, store, revision) = (search.all, &search.store, search.store.revision());
    let conditions = if let Request::Txn { conditions, .. } = &all.ops[blamed].request { &conditions[..] } else { &[] };
    let unmet = conditions.iter().find(|(key, condition)| !store.satisfies(key, *condition));
    let Some((key, _)) = unmet.or(conditions.first()) else {
        return Finding::new(all, "wrong-branch", blamed, "has no condition that could be false");
    };
    let stored = store.live.keys.get(key).map(|entry| &entry.stored);
    let version = stored.and_then(|stored| stored.version).map(|version| format!(" with version {version}"));
    let text = format!(
        "found its condition {}, but at revision {revision}, {} was {}{}",
        unmet.is_some(),
        key_words(key),
        state(stored),
        version.unwrap_or_default()
    );
    with_last_change(search, Finding::new(all, "wrong-branch", blamed, &text), key, revision, None)
}
