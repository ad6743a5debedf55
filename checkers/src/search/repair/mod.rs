//! Keeps one order of all operations, replays it, and repairs it where it fails.
//!
//! The other searches try subsets of the concurrent operations. This one only decides about the pairs whose order turns
//! out to matter, so neither many clients nor equal times multiply its work.
//!
//! Where the replay fails, the object's [`Rules`] name a *clause*: pairs "a before b" that are all reversed in this order,
//! and of which every valid order has at least one. A pair that closes no cycle becomes an edge, and the order changes to
//! respect it. The edge is a *guess* if another pair was possible too. Otherwise it follows from the edges of the cycles.
//! If all pairs close cycles, the latest guess behind them is wrong, given the earlier ones. It is reversed, and only what
//! followed from it is dropped (M. Ginsberg, "Dynamic backtracking", 1993).
//!
//! So each edge holds in every valid order that agrees with its guesses, and cycles without a guess prove a violation.
//! Dropping edges keeps that true. The search drops all of them now and then, to escape from early guesses and to bound
//! its memory. It may take exponential time, so it can be paused, and takes turns with the others.
//!
//! An operation that timed out can mend a failure at any later time, but only one, and a search that spends it too early
//! learns that much later. So it is assumed to take effect soon after its call, or never. A refutation that depends on such
//! assumptions proves nothing: the shortest delay that it excluded is allowed, and the search goes on.

mod order;

pub(crate) use order::{Order, Pair};

use super::problem::{NEVER, Problem};
use crate::budget::Meter;
use crate::intern::HASHER;
use order::{Delay, Reason};
use std::hash::BuildHasher;

/// The state of an object, and why an item is impossible in it.
pub(crate) trait Rules {
    /// Lets an item take effect, if it can. Adds to `work` if that takes more than constant time.
    fn apply(&mut self, item: u32, work: &mut u64) -> bool;

    /// Takes back the last item that took effect.
    fn undo(&mut self, item: u32);

    /// The clause for an item that cannot take effect now, but has to before the rank `deadline`.
    fn explain(&self, item: u32, deadline: u32, order: &Order<'_>, clause: &mut Clause);
}

/// If the items of the core take effect, every valid order has one of the pairs.
#[derive(Default)]
pub(crate) struct Clause {
    pub(crate) pairs: Vec<Pair>,
    pub(crate) core: Vec<u32>,
}

pub(crate) enum Repaired {
    /// A valid order of items.
    Ordered(Vec<u32>),
    /// Items that have no valid order, whatever the others did.
    Refuted(Vec<u32>),
}

struct Guess {
    pair: Pair,
    /// The items with edges that depend on it.
    dependents: Vec<u32>,
}

/// So many visits of items take as long as a step of another search.
const WORK_PER_STEP: u64 = 16;
/// Edges are dropped after so many more items were passed, since few of them still matter.
const STRETCH: usize = 8192;
/// The reversals without progress that end the shortest attempt.
const REVERSALS: u64 = 32;
/// After a restart, distances are multiplied by up to so much, so that the guesses differ.
const NOISE: u64 = 4;
/// The delay that is allowed at first, in mean durations of an operation.
const FIRST_DELAY: u64 = 4;

pub(crate) struct Repair<'p, R> {
    pub(crate) rules: R,
    order: Order<'p>,
    problem: &'p Problem,
    /// The beginning of the order, which has taken effect.
    replayed: Vec<u32>,
    guesses: Vec<Guess>,
    /// By item: the delay that is allowed if it timed out.
    delays: Vec<u32>,
    /// The length of the longest replay.
    furthest: usize,
    /// The restarts since that replay, and the reversals since either.
    restarts: u64,
    reversals: u64,
}

impl<'p, R: Rules> Repair<'p, R> {
    pub(crate) fn new(problem: &'p Problem, rules: R) -> Self {
        let (replayed, guesses) = Default::default();
        let durations = problem.items.iter().filter(|item| item.must).map(|item| u64::from(item.ret - item.call));
        let mean = durations.sum::<u64>() / problem.returns.len().max(1) as u64;
        let delays = vec![u32::try_from(FIRST_DELAY * mean).unwrap_or(NEVER); problem.items.len()];

        Self {
            rules,
            delays,
            order: Order::new(problem),
            problem,
            replayed,
            guesses,
            furthest: 0,
            restarts: 0,
            reversals: 0,
        }
    }

    /// Drops all edges, as is necessary after the rules were weakened.
    pub(crate) fn forget(&mut self) {
        self.order.forget();
        self.guesses.clear();
    }

    /// Searches until a limit is reached, or `patience` steps have made no progress. It can then be resumed.
    pub(crate) fn run(&mut self, meter: &mut Meter<'_>, patience: u64) -> Option<Repaired> {
        let mut clause = Clause::default();
        let mut progress = meter.steps();
        while let Some(item) = self.order.at(self.replayed.len()) {
            self.order.work += 2;
            let steps = self.order.work / WORK_PER_STEP;
            self.order.work %= WORK_PER_STEP;
            meter.step(steps).and_then(|()| meter.hold(self.order.bytes())).ok()?;
            if meter.steps() - progress > patience {
                return None;
            }

            let Some(anchor) = self.order.anchor(item) else {
                self.order.omit(item);
                continue;
            };
            if self.rules.apply(item, &mut self.order.work) {
                self.replayed.push(item);
                if self.replayed.len() > self.furthest {
                    self.advance();
                    progress = meter.steps();
                }
                continue;
            }

            let reason = self.explain(item, anchor, &mut clause);
            match self.satisfy(&mut clause, reason) {
                Ok(()) => self.restart_if_stuck(),
                Err(Reason { delay: None, core, .. }) => return Some(Repaired::Refuted(core)),
                Err(Reason { delay: Some(Delay { ranks, item }), .. }) => {
                    self.delays[item as usize] = ranks.saturating_add(ranks / 4);
                    self.forget();
                }
            }
        }
        Some(Repaired::Ordered(self.replayed.clone()))
    }

    fn advance(&mut self) {
        (self.furthest, self.restarts, self.reversals) = (self.replayed.len(), 0, 0);
        if self.furthest.is_multiple_of(STRETCH) {
            self.forget();
        }
    }

    /// Most attempts are short, but some get ever longer, as a proof may need.
    fn restart_if_stuck(&mut self) {
        if self.reversals > REVERSALS << (self.restarts + 1).trailing_zeros() {
            (self.restarts, self.reversals) = (self.restarts + 1, 0);
            self.forget();
        }
    }

    /// The clause for a failure, beginning with the pairs that change the order least, and what it depends on.
    fn explain(&mut self, item: u32, anchor: u32, clause: &mut Clause) -> Reason {
        clause.pairs.clear();
        clause.core.clear();
        self.rules.explain(item, self.problem.items[anchor as usize].ret, &self.order, clause);
        self.order.work += clause.pairs.len() as u64;

        let mut reason = Reason { core: clause.core.clone(), ..Reason::default() };
        clause.pairs.retain(|&pair| {
            let delay = self.excessive_delay(pair, item, anchor);
            reason.exclude(delay);
            delay.is_none()
        });
        if anchor != item {
            // It may also not take effect.
            clause.pairs.push(Pair { first: anchor, then: item });
        }

        self.order.work += 64 + 8 * clause.pairs.len() as u64;
        clause.pairs.sort_by_cached_key(|pair| {
            let noise = if self.restarts == 0 { 0 } else { HASHER.hash_one((self.restarts, pair.first, pair.then)) };
            match self.order.place(pair.first) {
                NEVER => u64::MAX - u64::from(pair.first),
                place => u64::from(place - self.order.place(pair.then)) * (1 + noise % NOISE),
            }
        });
        reason
    }

    /// The delay with which a pair would bring an item that timed out to a failure, unless that is allowed.
    fn excessive_delay(&self, pair: Pair, failed: u32, anchor: u32) -> Option<Delay> {
        let item = match pair {
            Pair { first, .. } if first == failed => return None,
            Pair { first, then } if then == failed => first,
            Pair { then, .. } => then,
        };
        let brought = &self.problem.items[item as usize];
        let ranks = self.problem.items[anchor as usize].call.saturating_sub(brought.call);
        (!brought.must && ranks > self.delays[item as usize]).then_some(Delay { ranks, item })
    }

    /// Adds a pair of a clause, or reverses a guess that prevents all of them.
    ///
    /// # Errors
    /// What prevents them, if no guess does.
    fn satisfy(&mut self, clause: &mut Clause, mut reason: Reason) -> Result<(), Reason> {
        let (mut moved, mut unused) = (Vec::new(), Vec::new());
        loop {
            let mut pairs = clause.pairs.iter().copied();
            if let Some(pair) = pairs.find(|&pair| self.order.allows(pair, &mut moved, &mut reason)) {
                if pairs.any(|other| self.order.allows(other, &mut unused, &mut reason)) {
                    self.guesses.push(Guess { pair, dependents: Vec::new() });
                    reason = Reason { guesses: vec![self.guesses.len() as u32], ..Reason::default() };
                }
                self.add(pair, &moved, reason);
                return Ok(());
            }

            reason.normalize();
            let Some(wrong) = reason.guesses.pop() else { return Err(reason) };
            let Guess { pair, dependents } = &mut self.guesses[wrong as usize - 1];
            std::mem::take(dependents).into_iter().for_each(|then| self.order.retract(then, wrong));
            clause.pairs.clear();
            clause.pairs.push(Pair { first: pair.then, then: pair.first });
            self.reversals += 1;
        }
    }

    fn add(&mut self, pair: Pair, moved: &[u32], mut reason: Reason) {
        reason.normalize();
        for &guess in &reason.guesses {
            self.guesses[guess as usize - 1].dependents.push(pair.then);
        }

        let unchanged = self.replayed.len().min(self.order.place(pair.then) as usize);
        self.replayed.drain(unchanged..).rev().for_each(|item| self.rules.undo(item));
        self.order.add(pair, moved, reason);
    }
}
