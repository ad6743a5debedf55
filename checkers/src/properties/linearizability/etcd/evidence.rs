//! What the responses say about each revision, indexed so that the search can reject a wrong revision when it makes it.
//!
//! Every rule here holds in each valid order, so none is lost.

use super::Operations;
use crate::budget::Meter;
use crate::models::etcd::{Condition, Found, Op, Range, Request, Response, Step, Store, Text};
use crate::verdict::CauseKind;
use std::collections::BTreeMap;

/// An operation `by` says that a revision put a key, perhaps with the value.
#[derive(Clone, Copy)]
pub(super) struct Claim<'a> {
    pub(super) key: &'a Text,
    pub(super) value: Option<&'a Text>,
    pub(super) by: usize,
}

/// An operation `by` saw that a key did not change after the revision `modified`, up to `until`.
#[derive(Clone, Copy)]
pub(super) struct Unchanged<'a> {
    pub(super) key: &'a Text,
    pub(super) modified: i64,
    pub(super) until: i64,
    pub(super) by: usize,
}

/// Why the last revision of a store contradicts the response of the operation `by`.
#[derive(Clone, Copy)]
pub(super) enum Conflict<'a> {
    /// It lacks this put.
    Claim(Claim<'a>),
    /// It changes the key.
    Overwrites(Unchanged<'a>),
    /// It puts a value that nobody else puts, and that `by` saw with another revision.
    Elsewhere {
        key: &'a Text,
        value: &'a Text,
        modified: i64,
        by: usize,
    },
    Range {
        by: usize,
    },
    Watch {
        by: usize,
    },
}

pub(super) struct Evidence<'a> {
    ops: &'a [Op],
    /// No valid order needs a later revision.
    pub(super) last_revision: i64,
    /// By revision: the operation whose response says that it made it.
    pub(super) owners: BTreeMap<i64, usize>,
    /// By key and value: the transactions that may put them.
    writers: BTreeMap<(&'a Text, &'a Text), Vec<usize>>,
    claims: BTreeMap<i64, Vec<Claim<'a>>>,
    /// By key and revision: an operation that made or saw such a change.
    changed: BTreeMap<(&'a Text, i64), usize>,
    /// By key and the revision of a put: the last revision at which the put was seen, and by whom.
    unchanged: BTreeMap<&'a Text, BTreeMap<i64, (i64, usize)>>,
    /// By key and value: the revisions that they were seen with, and by whom.
    seen: BTreeMap<&'a Text, BTreeMap<&'a Text, BTreeMap<i64, usize>>>,
    /// By revision: the ranges that read it, and the responses of watches that cover it.
    observers: Vec<Vec<u32>>,
}

impl<'a> Evidence<'a> {
    pub(super) fn new(all: &'a Operations<'_>, meter: &mut Meter<'_>) -> Result<Self, CauseKind> {
        let compactions = all.ops.iter().map(|op| if let Request::Compact(at) = op.request { at } else { 1 });
        let last_compaction = compactions.max().unwrap_or(1);
        // The compaction that explains an error needs its revision too.
        let needed = |op: &Op| if op.response == Response::Compacted { last_compaction } else { op.reached() };
        let possible = 1 + all.ops.iter().filter(|op| !op.is_pure()).count() as i64;
        let last_revision = all.known().map(|(_, op)| needed(op)).max().unwrap_or(1).clamp(1, possible);
        let mut evidence = Self {
            ops: &all.ops,
            last_revision,
            owners: BTreeMap::new(),
            writers: BTreeMap::new(),
            claims: BTreeMap::new(),
            changed: BTreeMap::new(),
            unchanged: BTreeMap::new(),
            seen: BTreeMap::new(),
            observers: vec![Vec::new(); last_revision as usize + 1],
        };
        let mut observations = 0;
        for (place, op) in all.ops.iter().enumerate() {
            evidence.add_transaction(place, op);
            observations += evidence.add_observer(place, op);
            meter.step(1).and_then(|()| meter.hold(observations * size_of::<u32>() as u64))?;
        }
        Ok(evidence)
    }

    fn add_transaction(&mut self, by: usize, op: &'a Op) {
        let Request::Txn { conditions, then, otherwise } = &op.request else { return };
        for step in then.iter().chain(otherwise) {
            if let Step::Put { key, value, .. } = step {
                let writers = self.writers.entry((key, value)).or_default();
                writers.extend((writers.last() != Some(&by)).then_some(by));
            }
        }
        let Response::Done { revision: Some(revision), succeeded, .. } = op.response else { return };
        if op.has_written() {
            self.owners.insert(revision, by);
        }
        let before = revision - i64::from(op.has_written());
        for (key, condition) in conditions.iter().filter(|_| succeeded) {
            if let Condition::Modified(modified @ 1..) = *condition {
                self.add_sighting(Claim { key, value: None, by }, modified, before);
            }
        }
        for (step, found) in op.steps() {
            match step {
                Step::Get(range) => self.add_found(by, range, found, before),
                Step::Delete(_) if found.deleted < 1 => {}
                Step::Put { key, .. } | Step::Delete(key) => self.add_change(key, revision, by),
            }
        }
    }

    /// Returns the number of revisions that it observes.
    fn add_observer(&mut self, by: usize, op: &'a Op) -> u64 {
        let revisions = if let Some((revision, range, found)) = op.snapshot() {
            self.add_found(by, range, found, revision);
            revision..=revision
        } else if let Some((revisions, _, events)) = op.delivery() {
            for event in events {
                self.add_change(&event.key, event.revision, by);
                let claim = |value| Claim { key: &event.key, value: Some(value), by };
                if let Some(value) = &event.value {
                    self.add_sighting(claim(value), event.revision, event.revision);
                }
                if let Some(previous) = &event.previous {
                    self.add_sighting(claim(&previous.value), previous.modified, event.revision - 1);
                }
            }
            revisions
        } else {
            return 0;
        };
        let reachable = *revisions.start()..=self.last_revision.min(*revisions.end());
        reachable.map(|revision| self.observers[revision as usize].push(by as u32)).count() as u64
    }

    fn add_found(&mut self, by: usize, range: &Range, found: &'a Found, until: i64) {
        for (key, stored) in &found.pairs {
            let value = (!range.keys_only).then_some(&stored.value);
            self.add_sighting(Claim { key, value, by }, stored.modified, until);
        }
    }

    /// The request itself is better evidence than a watch or a read.
    fn add_change(&mut self, key: &'a Text, revision: i64, by: usize) {
        let known = self.changed.entry((key, revision)).or_insert(by);
        if self.owners.get(&revision) == Some(&by) {
            *known = by;
        }
    }

    /// A key had the put of the revision `modified`, and no other change followed up to `until`.
    fn add_sighting(&mut self, claim: Claim<'a>, modified: i64, until: i64) {
        self.changed.entry((claim.key, modified)).or_insert(claim.by);
        let last = self.unchanged.entry(claim.key).or_default().entry(modified).or_insert((until, claim.by));
        if until > last.0 {
            *last = (until, claim.by);
        }
        let claims = self.claims.entry(modified).or_default();
        if claims.iter().any(|known| known.key == claim.key && known.value == claim.value) {
            return;
        }
        claims.push(claim);
        if let Some(value) = claim.value {
            self.seen.entry(claim.key).or_default().entry(value).or_default().insert(modified, claim.by);
        }
    }

    pub(super) fn claims(&self, revision: i64) -> &[Claim<'a>] {
        self.claims.get(&revision).map_or(&[], Vec::as_slice)
    }

    pub(super) fn observers(&self, revision: i64) -> impl Iterator<Item = usize> {
        self.observers.get(revision as usize).into_iter().flatten().map(|op| *op as usize)
    }

    /// The transactions that may put what a claim has; `None` if it has no value.
    pub(super) fn writers(&self, claim: &Claim<'a>) -> Option<&[usize]> {
        Some(self.writers.get(&(claim.key, claim.value?)).map_or(&[], Vec::as_slice))
    }

    /// A response that saw a key unchanged, although another one shows a change; also the revision of that change, and who
    /// shows it. This needs no search, so it is found however many unknown outcomes precede it.
    pub(super) fn missed_write(&self) -> Option<(Unchanged<'a>, i64, usize)> {
        self.changed
            .iter()
            .find_map(|(&(key, revision), &witness)| Some((self.unchanged_during(key, revision)?, revision, witness)))
    }

    /// The first put that was seen, although no request has it, with its revision.
    pub(super) fn unwritten(&self) -> Option<(i64, &Claim<'a>)> {
        let mut claims =
            self.claims.iter().flat_map(|(revision, claims)| claims.iter().map(|claim| (*revision, claim)));
        claims.find(|(_, claim)| self.writers(claim).is_some_and(<[usize]>::is_empty))
    }

    fn unchanged_during(&self, key: &Text, revision: i64) -> Option<Unchanged<'a>> {
        let (&key, puts) = self.unchanged.get_key_value(key)?;
        let (&modified, &(until, by)) = puts.range(..revision).next_back()?;
        (until >= revision).then_some(Unchanged { key, modified, until, by })
    }

    /// The first response that the last revision of a store contradicts. Cheap rules come first.
    pub(super) fn conflict(&self, store: &Store) -> Option<Conflict<'a>> {
        let (revision, changes) = (store.revision(), store.changes(store.revision()));
        let is_met = |claim: &&Claim<'_>| {
            let mut values =
                changes.iter().filter(|change| change.key == *claim.key).filter_map(|change| change.value());
            values.any(|value| claim.value.is_none_or(|claimed| claimed == value))
        };
        if let Some(claim) = self.claims(revision).iter().find(|claim| !is_met(claim)) {
            return Some(Conflict::Claim(*claim));
        }
        for change in changes {
            if let Some(unchanged) = self.unchanged_during(&change.key, revision) {
                return Some(Conflict::Overwrites(unchanged));
            }
            let Some((&key, values)) = self.seen.get_key_value(&change.key) else { continue };
            if let Some((&value, seen)) = change.value().and_then(|value| values.get_key_value(value))
                && self.writers[&(key, value)].len() == 1
                && let Some((&modified, &by)) = seen.iter().find(|(modified, _)| **modified != revision)
            {
                return Some(Conflict::Elsewhere { key, value, modified, by });
            }
        }
        self.observers(revision).find_map(|by| match (self.ops[by].snapshot(), self.ops[by].delivery()) {
            (Some((_, range, found)), _) => (!store.read(range, revision).is(found)).then_some(Conflict::Range { by }),
            (_, Some((_, watch, events))) => {
                store.misdelivered(watch, events, revision).map(|_| Conflict::Watch { by })
            }
            _ => None,
        })
    }
}
