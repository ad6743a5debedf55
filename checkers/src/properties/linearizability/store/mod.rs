//! Linearizability of keys that listings, deletions of ranges or other operations on several keys join.
//!
//! The general engines would search the product of all keys, and notice a wrong order of two writes only after many choices on
//! other keys. Here, each key is first checked alone ([`projection`]), and then [`search`] chooses only the moments of the
//! operations that join keys. A violation depends on a few keys; the general engines confirm and explain it on those.
//!
//! The first attempt assumes that few timed-out operations matter. An order that it finds is valid. If it finds none and that
//! is not confirmed, the next attempt assumes less.

mod frontier;
mod projection;
mod search;

use super::{Engine, Partition, because, unsupported};
use crate::budget::{Budget, Meter, Shrink};
use crate::explain::{brief, words};
use crate::history::{OPEN, Value};
use crate::isolation::shrink;
use crate::models::store::{Joint, Op, Store};
use crate::models::{AnyModel, Model};
use crate::search::Answer;
use crate::search::problem::{NEVER, Problem, Ties};
use crate::verdict::{Because, Counterexample, Verdict, Witness};
use frontier::{Stepper, Stopped};
use projection::{Interval, Keys, Suspects};
use search::Search;

const ENGINE: &str = "joined-keys";

/// The memory for what an operation does to one key, roughly.
const PART_BYTES: u64 = 96;

/// Keys, in ascending order, whose operations seem to have no valid order up to the return of an operation.
struct Suspicion {
    keys: Vec<Value>,
    failed: u32,
    is_certain: bool,
}

/// One attempt; `effort` counts from 0. `ops` are those of the problem's classes. `None` if a valid order exists.
fn attempt(
    store: &Store,
    (problem, ops): (&Problem, &[Op]),
    effort: u32,
    meter: &mut Meter<'_>,
) -> Result<Option<Suspicion>, Stopped> {
    let ops: Vec<&Op> = problem.items.iter().map(|item| &ops[item.class as usize]).collect();
    let keys = Keys::new(store, &ops);
    let mut stepper = Stepper::new(&store.rule, 1 << effort.min(30));
    // Odd ranks are left for deadlines.
    let spread = |rank: u32| if rank == NEVER { NEVER } else { 2 * rank + 2 };
    let mut intervals: Vec<Option<Interval>> =
        problem.items.iter().map(|item| Some(Interval { call: spread(item.call), ret: spread(item.ret) })).collect();
    let crashed = (0..).zip(&problem.items).filter(|&(at, item)| !item.must && keys.is_joint(at));
    let guessed: Vec<usize> = crashed.filter(|_| effort == 0).map(|(at, _)| at as usize).collect();
    let mut find = || -> Result<Option<Suspects>, Stopped> {
        if !guessed.is_empty() {
            let deadlines = match keys.project(&intervals, true, &mut stepper, meter)? {
                Ok(projection) => projection.deadlines,
                Err(suspects) => return Ok(Some(suspects)),
            };
            for &at in &guessed {
                let needed = intervals[at].filter(|_| deadlines[at] != NEVER);
                intervals[at] = needed.map(|interval| Interval { ret: deadlines[at] - 1, ..interval });
            }
        }
        match keys.project(&intervals, false, &mut stepper, meter)? {
            Ok(projection) => Search::new(&keys, &projection, &intervals, &mut stepper).run(meter),
            Err(suspects) => Ok(Some(suspects)),
        }
    };
    let Some(suspects) = find()? else { return Ok(None) };
    let mut returns = problem.returns.iter().map(|&item| problem.items[item as usize]);
    let failed = returns.find(|item| spread(item.ret) >= suspects.rank).map_or(0, |item| item.index);
    Ok(Some(Suspicion {
        keys: suspects.keys.iter().map(|&key| keys.names[key as usize].clone()).collect(),
        failed,
        is_certain: guessed.is_empty() && !stepper.is_truncated,
    }))
}

impl Partition<'_> {
    /// Decides a group of keys; `None` leaves it to the general engines.
    pub(super) fn decide_store(&self, store: &Store, budget: &Budget) -> Option<Verdict> {
        if let Some(model) = store.for_one_key(self.history, self.indices) {
            return Some(Partition { model, ..*self }.decide(Engine::Auto, budget));
        }
        if self.needs_order {
            return None;
        }
        let mut meter = budget.meter();
        let (mut ops, mut parts) = (Vec::with_capacity(self.indices.len()), 0);
        for &index in self.indices {
            match store.parse_recorded(self.history, index) {
                Ok(op) => ops.push(op),
                Err(refusal) => return Some(unsupported(self.history, index, &refusal.0)),
            }
            parts += if let Some(Op::Joint(joint)) = ops.last() { joint.named.len() as u64 } else { 1 };
            if let Err(kind) = meter.step(1).and_then(|()| meter.hold(PART_BYTES * parts)) {
                return Some(Verdict::Unknown(self.interrupted(&meter, kind)));
            }
        }
        let classes: Vec<u32> = (0..ops.len() as u32).collect();
        let is_pure = |class: u32| store.is_pure(&ops[class as usize]);
        // Ranks alone may allow more orders than the history does, and strict ties fewer.
        for ties in [self.ties, Ties::Strict] {
            let problem = Problem::order(self.history, self.indices, &classes, is_pure, ties);
            match self.attempts(store, (&problem, &ops), ties, budget, &mut meter) {
                Ok(Some(found)) => return found.map(|found| Verdict::Violated(vec![found])),
                Ok(None) if problem.is_interval_order() => {
                    return Some(Verdict::Holds(Witness { engine: ENGINE, ..Witness::default() }));
                }
                Ok(None) => {}
                Err(Stopped::Limit(kind)) => return Some(Verdict::Unknown(self.interrupted(&meter, kind))),
                Err(Stopped::TooWide) => return None,
            }
        }
        None
    }

    /// `None` if the ranks have a valid order. Otherwise a counterexample, unless only strict ties may be to blame.
    fn attempts(
        &self,
        store: &Store,
        (problem, ops): (&Problem, &[Op]),
        ties: Ties,
        budget: &Budget,
        meter: &mut Meter<'_>,
    ) -> Result<Option<Option<Counterexample>>, Stopped> {
        let mut effort = 0;
        while let Some(mut suspicion) = attempt(store, (problem, ops), effort, meter)? {
            if ties == Ties::Lines && suspicion.is_certain {
                return Ok(Some(Some(Counterexample::default())));
            }
            if self.shrink != Shrink::Off || !suspicion.is_certain {
                suspicion = self.with_fewer_keys(store, (problem, ops), effort, suspicion, budget);
            }
            let steps = self.word_steps.saturating_mul(1 << (2 * effort).min(60));
            match self.confirm(&store.restricted(&suspicion.keys), ops, &suspicion, steps, (budget, meter)) {
                Some(found) => return Ok(Some(Some(found))),
                None if suspicion.is_certain => {
                    return Ok(Some((ties == Ties::Exact).then(|| self.excerpt(store, ops, &suspicion))));
                }
                None => effort += 1,
            }
        }
        Ok(None)
    }

    /// Leaves out the keys without which the attempt still fails.
    fn with_fewer_keys(
        &self,
        store: &Store,
        (problem, ops): (&Problem, &[Op]),
        effort: u32,
        mut suspicion: Suspicion,
        budget: &Budget,
    ) -> Suspicion {
        let budget = Budget { steps: Some(self.word_steps), ..budget.clone() };
        let (mut meter, all) = (budget.meter(), suspicion.keys.clone());
        shrink(&mut (0..all.len() as u32).collect(), |places| {
            let store = store.restricted(&Vec::from_iter(places.iter().map(|&at| all[at as usize].clone())));
            meter.step(ops.len() as u64).ok()?;
            let ops: Vec<Op> = ops.iter().map(|op| store.restrict(op)).collect();
            let found = attempt(&store, (problem, &ops), effort, &mut meter).ok()?;
            let found = found.filter(|found| found.is_certain || !suspicion.is_certain);
            Some(found.map(|found| suspicion = found).is_some())
        });
        suspicion
    }

    /// The operations that act on the keys of a restricted store, and were called by some time.
    fn acting(&self, store: &Store, ops: &[Op], time: i64) -> Vec<u32> {
        let acts = |op: &Op| store.restrict(op) != Op::Joint(Joint::default());
        let all = self.indices.iter().zip(ops);
        all.filter(|(index, op)| self.history.operation(**index).call <= time && acts(op))
            .map(|(index, _)| *index)
            .collect()
    }

    /// The counterexample of the general engines on the suspected keys, if they find one in so many steps.
    fn confirm(
        &self,
        store: &Store,
        ops: &[Op],
        suspicion: &Suspicion,
        steps: u64,
        (budget, meter): (&Budget, &mut Meter<'_>),
    ) -> Option<Counterexample> {
        let indices = &self.acting(store, ops, OPEN);
        let part = Partition { model: store, indices, ..*self };
        let (classes, mut table) = store.prepare(self.history, indices, &budget.stop).ok()?;
        let search =
            |meter: &mut Meter<'_>| part.search(indices, classes, &mut table, meter, Engine::Auto, &mut |_| false);
        let (problem, Ok((Answer::Violated(failure), _))) = meter.part(steps, search) else { return None };
        let mut found = part.explain((&problem, false), &mut table, failure, ENGINE, budget);
        found.wrong_keys.clone_from(&suspicion.keys);
        found.because.extend(found.failed_at.and_then(|failed| on_keys(&suspicion.keys, failed)));
        Some(found)
    }

    /// A violation that the general engines could not reduce.
    fn excerpt(&self, store: &Store, ops: &[Op], Suspicion { keys, failed, .. }: &Suspicion) -> Counterexample {
        let mut operations = self.acting(&store.restricted(keys), ops, self.history.operation(*failed).ret);
        let text = format!("no valid order of the operations before it allows `{}`", words(self.history, *failed));
        let refused = Because { kind: "refused", from: *failed, to: None, text };
        let mut because = vec![because::core_or_excerpt(*failed, &mut operations, self.all), refused];
        because.extend(on_keys(keys, *failed));
        operations.sort_unstable();
        let (partition, failed_at) = (self.key.clone(), Some(*failed));
        let example = Counterexample { partition, operations, failed_at, because, ..Counterexample::default() };
        Counterexample { wrong_keys: keys.clone(), engine: ENGINE, ..example }.limited(self.shrink != Shrink::Off)
    }
}

/// Names the keys of a violation that needs several.
fn on_keys(keys: &[Value], from: u32) -> Option<Because> {
    let text = format!("the violation is on the keys {} together", brief(&Value::list(keys.iter().cloned())));
    (keys.len() > 1).then_some(Because { kind: "keys", from, to: None, text })
}
