//! Decides registers, keys, sets, queues and stacks by [`crate::search::repair`].
//!
//! Where subsets of the concurrent operations are too many, repair goes before the other searches, for as long as it makes
//! progress. In any case it takes turns with the general engine.

mod cells;
mod collection;

use super::super::hardness::is_interval_order;
use super::super::split;
use super::queue::classified;
use super::versions::Versions;
use super::{Found, Watch, exhausted, ordered};
use crate::budget::{Budget, Meter, Stop};
use crate::history::History;
use crate::models::{FifoQueue, Set, Stack};
use crate::search::problem::{Problem, Ties};
use crate::search::repair::{Repair, Repaired};
use cells::{Cells, Effects};
use collection::Collection;
use std::any::Any;
use std::cell::OnceCell;

pub(crate) const REPAIR: &str = "repair";

/// Parsing an operation takes a step, and so does ranking it.
const PREPARATION_PER_OPERATION: u64 = 2;
/// The steps without progress after which the other searches begin, for each operation and at most.
const PATIENCE_PER_OPERATION: u64 = 1 << 10;
const PATIENCE: u64 = 1 << 23;
/// The steps in which the general engine decides an easy history alone, in any case and for each operation.
const HEAD_START: u64 = 1 << 17;
const HEAD_START_PER_OPERATION: u64 = 1 << 6;
/// The steps for making a core smaller.
const THINNING_STEPS: u64 = 1 << 21;

/// The operations of an object. They are prepared when a search needs them.
pub(crate) struct Repairs<'h> {
    model: &'h dyn Any,
    history: &'h History,
    indices: &'h [u32],
    ties: Ties,
    prepared: OnceCell<Option<(Problem, Kind)>>,
}

enum Kind {
    Cells(Effects),
    Collection { values: usize, is_stack: bool },
}

enum Search<'p> {
    Cells(Repair<'p, Cells<'p>>, &'p Effects),
    Collection(Repair<'p, Collection<'p>>),
}

/// A search that can be resumed.
struct Turns<'p> {
    object: &'p Repairs<'p>,
    problem: &'p Problem,
    /// `None` when it has ended.
    search: Option<Search<'p>>,
}

impl<'h> Repairs<'h> {
    pub(crate) fn new(model: &'h dyn Any, history: &'h History, indices: &'h [u32], ties: Ties) -> Self {
        Self { model, history, indices, ties, prepared: OnceCell::new() }
    }

    /// Several `objects` together, whose operations are those at `indices`; `None` unless they are registers.
    pub(crate) fn of_registers(
        model: &'h dyn Any,
        history: &'h History,
        indices: &'h [u32],
        objects: &[&[u32]],
    ) -> Option<Self> {
        let repairs = Self::new(model, history, indices, Ties::Exact);
        let prepared = repairs.with_effects(Effects::of_registers(model, history, indices, objects)?);
        Some(Self { prepared: Some(prepared).into(), ..repairs })
    }

    /// Searches up to the limits.
    pub(crate) fn finish(&self, meter: &mut Meter<'_>) -> Option<Found> {
        self.begin(meter.stop())?.take(meter, u64::MAX, u64::MAX)
    }

    /// Searches while there is progress, with at most half of the steps.
    pub(super) fn attempt(&self, meter: &mut Meter<'_>) -> Option<Found> {
        let patience = PATIENCE.min(PATIENCE_PER_OPERATION * self.indices.len() as u64);
        let preparation = PREPARATION_PER_OPERATION * self.indices.len() as u64;
        let steps = (meter.left() / 2).checked_sub(preparation)?;
        let mut turns = self.begin(meter.stop())?;
        meter.step(preparation).ok()?;
        turns.take(meter, steps, patience)
    }

    /// A search that is told the steps of the general engine, and catches up with them. It counts its steps apart, so that a
    /// limit allows the general engine as many as without it.
    pub(crate) fn in_turns(&self, budget: &Budget) -> impl FnMut(u64) -> Option<Found> {
        let head_start = HEAD_START + HEAD_START_PER_OPERATION * self.indices.len() as u64;
        let (mut meter, mut turns) = (budget.meter(), None);
        move |steps| {
            let behind = steps.checked_sub(head_start + meter.steps())?;
            turns.get_or_insert_with(|| self.begin(&budget.stop)).as_mut()?.take(&mut meter, behind, u64::MAX)
        }
    }

    /// `None` if there are no rules for the object.
    fn begin(&self, stop: &Stop) -> Option<Turns<'_>> {
        let (problem, kind) = self.prepared.get_or_init(|| self.prepare(stop)).as_ref()?;
        let search = match *kind {
            Kind::Cells(ref effects) => Search::Cells(Repair::new(problem, Cells::new(problem, effects)), effects),
            Kind::Collection { values, is_stack } => {
                Search::Collection(Repair::new(problem, Collection::new(problem, values, is_stack)?))
            }
        };
        Some(Turns { object: self, problem, search: Some(search) })
    }

    fn prepare(&self, stop: &Stop) -> Option<(Problem, Kind)> {
        let Self { model, history, indices, ties, .. } = *self;
        let is_stack = model.is::<Stack>();
        if is_stack || model.is::<FifoQueue>() {
            let names = if is_stack { ("push", "pop") } else { ("enqueue", "dequeue") };
            let watch = Watch { stop, ties, needs_order: true };
            let (problem, values) = classified(history, indices, names, &watch, |value| value)?;
            return Some((problem, Kind::Collection { values, is_stack }));
        }

        let effects = match model.downcast_ref::<Set>() {
            Some(_) if split::parts(model, history, indices).is_some() && is_interval_order(history, indices, ties) => {
                return None;
            }
            Some(set) => Effects::of_set(set, history, indices)?,
            None => Effects::of_register(Versions::of(model, history, indices)?),
        };
        Some(self.with_effects(effects))
    }

    fn with_effects(&self, effects: Effects) -> (Problem, Kind) {
        let positions: Vec<u32> = (0..self.indices.len() as u32).collect();
        let is_pure = |position| effects.written(position).is_none();
        (Problem::order(self.history, self.indices, &positions, is_pure, self.ties), Kind::Cells(effects))
    }
}

impl Turns<'_> {
    /// Searches for at most `steps`, of which `patience` in a row may be without progress.
    fn take(&mut self, meter: &mut Meter<'_>, steps: u64, patience: u64) -> Option<Found> {
        let Repairs { history, ties, .. } = *self.object;
        let search = self.search.as_mut()?;
        let repaired = meter.part(steps, |meter| search.run(meter, patience))?;

        let mut is_minimal = false;
        let core = match (repaired, self.search.take()?) {
            (Repaired::Ordered(order), _) => return Some(ordered(self.problem, order)),
            // Nobody reads why a proposal fails.
            (Repaired::Refuted(core), Search::Cells(..)) if ties == Ties::Lines => core,
            (Repaired::Refuted(core), Search::Collection(search)) => search.rules.is_certain(&core).then_some(core)?,
            (Repaired::Refuted(mut core), Search::Cells(search, effects)) => {
                is_minimal = meter.part(THINNING_STEPS, |meter| thin_out(self.problem, effects, &mut core, meter));
                [search.rules.witnesses(&core), core].concat()
            }
        };
        let items = core.iter().map(|&item| &self.problem.items[item as usize]);
        let last = items.clone().filter(|item| item.must).max_by_key(|item| item.ret)?;
        match exhausted(history, last.index, items.map(|item| item.index).collect()) {
            Found::Violated { core, because } if is_minimal => Some(Found::Minimal { core, because }),
            found => Some(found),
        }
    }
}

impl Search<'_> {
    fn run(&mut self, meter: &mut Meter<'_>, patience: u64) -> Option<Repaired> {
        match self {
            Self::Cells(search, _) => search.run(meter, patience),
            Self::Collection(search) => loop {
                match search.run(meter, patience)? {
                    Repaired::Refuted(core) if search.rules.give_away(&core).is_some() => search.forget(),
                    repaired => return Some(repaired),
                }
            },
        }
    }
}

/// Relaxes each item of a core without which the others are still refuted. Returns whether each that is left is
/// shown to be needed, by a valid order of the others.
fn thin_out(problem: &Problem, effects: &Effects, core: &mut Vec<u32>, meter: &mut Meter<'_>) -> bool {
    let mut needed = Vec::new();
    for item in core.clone() {
        let fewer: Vec<u32> = core.iter().copied().filter(|&other| other != item).collect();
        if fewer.len() == core.len() {
            continue;
        }
        if meter.step(problem.items.len() as u64 / 2).is_err() {
            break;
        }

        let mut search = Repair::new(problem, Cells::new(problem, effects).only(&fewer));
        match search.run(meter, THINNING_STEPS / 8) {
            Some(Repaired::Refuted(smaller)) => *core = smaller,
            Some(Repaired::Ordered(order)) if search.rules.is_realizable(&order) => needed.push(item),
            _ => {}
        }
    }
    core.iter().all(|item| needed.contains(item) && problem.items[*item as usize].must)
}
