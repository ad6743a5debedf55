//! A depth-first search for a valid order, in which every revision agrees with the evidence.
//!
//! It leaves out only orders that can be rearranged into one that it tries:
//! - An operation that changes nothing takes effect as soon as it can.
//! - A request with an unknown outcome takes effect only if that changes something. A revocation that deletes no key can only
//!   prevent puts, so it never happens.
//! - Of equal requests with an unknown outcome, any one will do.
//! - A compaction with an unknown outcome only prevents reads, until an error needs it. So it happens right before that error,
//!   and the lowest one that suffices is enough.
//!
//! Ranges and watches are compared with a revision when it is made. So the future of the search does not depend on past
//! revisions, and two paths that lead to the same keys with the same operations are one.

use super::Operations;
use super::evidence::{Conflict, Evidence};
use crate::budget::Meter;
use crate::models::etcd::{Effect, Live, Request, Response, Store, Undo};
use crate::order::Sort;
use crate::verdict::CauseKind;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Unbounded};

/// The memory of a key in a remembered state.
const BYTES_PER_KEY: usize = 128;

pub(super) enum Answer<F> {
    Order(Vec<usize>),
    /// No order gets beyond the revision `reached`; the finding says what stops one that gets furthest.
    None {
        reached: i64,
        finding: F,
    },
    Stopped {
        reached: i64,
        kind: CauseKind,
    },
}

pub(super) struct Search<'a> {
    pub(super) all: &'a Operations<'a>,
    pub(super) evidence: &'a Evidence<'a>,
    /// Whether a request with an unknown outcome may take effect more than once.
    repeats: bool,
    pub(super) store: Store,
    /// The order so far.
    pub(super) trail: Vec<(usize, Undo)>,
    /// A bit for each operation that can't take effect any more.
    used: Vec<u64>,
    /// The operations with a response that are not in the order yet, by call, by return, and by their revision.
    by_call: BTreeSet<(i64, usize)>,
    pub(super) by_return: BTreeSet<(i64, usize)>,
    pub(super) by_revision: BTreeSet<(i64, usize)>,
    /// The requests with an unknown outcome that may make a revision, by call; and the other ones that may have an effect.
    pub(super) unknown_writes: Vec<usize>,
    unknown_others: Vec<usize>,
    /// For requests with an unknown outcome: the first equal one.
    class: Vec<usize>,
}

/// A point of the search: the length of the order, and the operations that remain to be tried next, the best one last.
struct Choice {
    length: usize,
    moves: Vec<(usize, Effect)>,
}

impl<'a> Search<'a> {
    pub(super) fn new(all: &'a Operations<'a>, evidence: &'a Evidence<'a>, repeats: bool) -> Self {
        let mut unknown: Vec<usize> =
            (0..all.ops.len()).filter(|&op| !all.ops[op].is_known() && !all.ops[op].is_pure()).collect();
        unknown.order_by_number(|&op| all.timed(op).call);
        let (mut class, mut firsts) = (vec![0; all.ops.len()], BTreeMap::new());
        unknown.iter().for_each(|&op| class[op] = *firsts.entry(&all.ops[op].request).or_insert(op));
        let may_write = |op: &usize| matches!(all.ops[*op].request, Request::Txn { .. } | Request::Revoke(_));
        let (unknown_writes, unknown_others) = unknown.into_iter().partition(may_write);
        Self {
            all,
            evidence,
            repeats,
            store: Store::new(),
            trail: Vec::new(),
            used: vec![0; all.ops.len().div_ceil(64)],
            by_call: all.known().map(|(op, _)| (all.timed(op).call, op)).collect(),
            by_return: all.known().map(|(op, _)| (all.timed(op).ret, op)).collect(),
            by_revision: all.known().filter_map(|(place, op)| Some((op.revision()?, place))).collect(),
            unknown_writes,
            unknown_others,
            class,
        }
    }

    /// The empty store must agree with the evidence. `diagnose` looks at each dead end that is further than all before it.
    pub(super) fn run<F>(mut self, meter: &mut Meter<'_>, diagnose: fn(&mut Search<'_>) -> F) -> Answer<F> {
        let (mut choices, mut visited) = (Vec::<Choice>::new(), BTreeSet::<(Vec<u64>, Live)>::new());
        let (mut furthest, mut finding, mut bytes) = ((0, 0), None, 0);
        loop {
            let mut steps = self.place_pure();
            if self.by_call.is_empty() {
                return Answer::Order(self.trail.iter().map(|(op, _)| *op).collect());
            }
            let mut moves = self.moves(&mut steps);
            let progress = (self.store.revision(), self.all.ops.len() - self.by_call.len());
            if moves.is_empty() && progress > furthest {
                furthest = progress;
                finding = Some(diagnose(&mut self));
            }
            if moves.len() > 1 {
                if visited.insert((self.used.clone(), self.store.live.clone())) {
                    bytes += (size_of_val(&*self.used) + BYTES_PER_KEY * (1 + self.store.live.keys.len())) as u64;
                } else {
                    moves.clear();
                }
            }
            if let Err(kind) = meter.step(steps).and_then(|()| meter.hold(bytes)) {
                return Answer::Stopped { reached: furthest.0.max(progress.0), kind };
            }
            choices.push(Choice { length: self.trail.len(), moves });
            while choices.pop_if(|choice| choice.moves.is_empty()).is_some() {}
            let Some((length, (op, effect))) =
                choices.last_mut().and_then(|last| Some((last.length, last.moves.pop()?)))
            else {
                return Answer::None { reached: furthest.0, finding: finding.expect("the first path has a dead end") };
            };
            self.rewind(length);
            self.place(op, effect);
        }
    }

    pub(super) fn is_used(&self, op: usize) -> bool {
        self.used[op / 64] >> (op % 64) & 1 == 1
    }

    /// An operation that must take effect before this one, and has not.
    pub(super) fn blocker(&self, op: usize) -> Option<usize> {
        let own = self.all.timed(op);
        let precedes = |other: &usize| {
            let timed = self.all.timed(*other);
            timed.ret < own.call || (timed.process == own.process && (timed.call, *other) < (own.call, op))
        };
        self.by_return.iter().take_while(|(ret, _)| *ret <= own.call).map(|(_, other)| *other).find(precedes)
    }

    /// No operation that is called later can be next.
    fn horizon(&self) -> i64 {
        self.by_return.first().map_or(i64::MAX, |(ret, _)| *ret)
    }

    /// The operations with a response that real time allows next.
    pub(super) fn ready(&self) -> impl Iterator<Item = usize> {
        self.by_call.range(..=(self.horizon(), usize::MAX)).map(|(_, op)| *op).filter(|&op| self.blocker(op).is_none())
    }

    /// Returns the number of steps.
    fn place_pure(&mut self) -> u64 {
        let (mut after, mut steps) = (Unbounded, 1);
        while let Some(&(call, place)) = self.by_call.range((after, Unbounded)).next()
            && call <= self.horizon()
        {
            after = Excluded((call, place));
            steps += 1;
            let op = &self.all.ops[place];
            if op.reached() <= self.store.revision()
                && op.is_pure()
                && self.blocker(place).is_none()
                && let Ok(effect) = self.store.effect(op)
            {
                self.place(place, effect);
            }
        }
        steps
    }

    /// Whether no operation that remains needs the current revision.
    pub(super) fn may_advance(&self) -> bool {
        let revision = self.store.revision();
        revision < self.evidence.last_revision && self.by_revision.first().is_none_or(|(first, _)| *first > revision)
    }

    /// The changes that can be next. A request with an unknown outcome most likely took effect soon after its call.
    fn moves(&mut self, steps: &mut u64) -> Vec<(usize, Effect)> {
        let (ops, next) = (&self.all.ops, self.store.revision() + 1);
        let mut writers: &[usize] = &[];
        if self.may_advance() && !self.evidence.owners.contains_key(&next) {
            let claimed = self.evidence.claims(next).iter().find_map(|claim| self.evidence.writers(claim));
            writers = claimed.unwrap_or(&self.unknown_writes);
        }
        let grants = self.unknown_others.iter().filter(|&&op| matches!(ops[op].request, Request::Grant(_)));
        let mut classes = BTreeSet::new();
        let is_new = |op: &usize| {
            !ops[*op].is_known() && !self.is_used(*op) && self.blocker(*op).is_none() && classes.insert(self.class[*op])
        };
        let mut candidates: Vec<usize> = grants.chain(writers).copied().filter(is_new).collect();
        candidates.extend(self.compaction());
        candidates.extend(self.ready().filter(|&op| !ops[op].is_pure()));
        *steps += (writers.len() + candidates.len()) as u64;
        let mut moves = Vec::new();
        for op in candidates {
            let Ok(effect) = self.store.effect(&ops[op]) else { continue };
            let is_possible = match (effect.changes.is_empty(), &ops[op].request) {
                (false, _) => self.may_advance() && self.with(effect.clone(), |_, conflict| conflict.is_none()),
                (true, _) if ops[op].is_known() => true,
                (true, Request::Revoke(_)) => false,
                (true, _) => !effect.is_none(),
            };
            moves.extend(is_possible.then_some((op, effect)));
        }
        moves
    }

    /// The compactions with an unknown outcome that the errors need which could be next: the lowest one for each.
    fn compaction(&self) -> BTreeSet<usize> {
        let ops = &self.all.ops;
        let lowest_for = |error: usize| {
            let least = match (&ops[error].request, &ops[error].response) {
                (Request::Compact(at), Response::Compacted) => *at,
                (Request::Range { at: Some(at), .. }, Response::Compacted) => at.saturating_add(1),
                _ => return None,
            };
            let called = self.unknown_others.iter().filter(|&&op| self.blocker(op).is_none());
            let sufficient = called.filter_map(|&op| match ops[op].request {
                Request::Compact(at) if at >= least => Some((at, op)),
                _ => None,
            });
            sufficient.min().map(|(_, op)| op)
        };
        self.ready().filter_map(lowest_for).collect()
    }

    /// Looks at the store after an effect that makes a revision, and at the response that it contradicts.
    pub(super) fn with<T>(&mut self, effect: Effect, look: impl FnOnce(&Self, Option<Conflict<'a>>) -> T) -> T {
        let undo = self.store.commit(effect);
        let result = look(self, self.evidence.conflict(&self.store));
        self.store.undo(&undo);
        result
    }

    fn place(&mut self, op: usize, effect: Effect) {
        // A compaction has no effect the second time, so states need not differ by it.
        let stays = !self.all.ops[op].is_known() && (self.repeats || effect.compacted.is_some());
        self.trail.push((op, self.store.commit(effect)));
        self.set_used(op, !stays);
    }

    fn rewind(&mut self, length: usize) {
        for (op, undo) in self.trail.split_off(length).into_iter().rev() {
            self.store.undo(&undo);
            self.set_used(op, false);
        }
    }

    fn set_used(&mut self, op: usize, is_used: bool) {
        self.used[op / 64] = self.used[op / 64] & !(1 << (op % 64)) | u64::from(is_used) << (op % 64);
        if self.all.ops[op].is_known() {
            let timed = self.all.timed(op);
            let keys = [Some(timed.call), Some(timed.ret), self.all.ops[op].revision()];
            for (waiting, key) in [&mut self.by_call, &mut self.by_return, &mut self.by_revision].into_iter().zip(keys)
            {
                match key {
                    Some(key) if is_used => waiting.remove(&(key, op)),
                    Some(key) => waiting.insert((key, op)),
                    None => false,
                };
            }
        }
    }
}
