//! Checks a counterexample as its reader would: from the operations that are shown, without the rest of the history.

use crate::budget::{Budget, Stop};
use crate::history::{History, OPEN, Status};
use crate::models::{AnyModel, Transitions, prefixes};
use crate::properties::Subject;
use crate::search::problem::{Item, NEVER, Problem, Ties};
use crate::search::{Answer, Engine, race};
use crate::verdict::Counterexample;

/// The steps for one search of the few operations that are shown.
const STEPS: u64 = 1 << 15;

/// The classes of the operations at `indices`, and the transitions of the `objects` that they belong to, taken as one. All
/// lists are ascending. `None` if the model does not support an operation, or if it was stopped.
pub(super) fn product<'m>(
    model: &'m dyn AnyModel,
    history: &History,
    indices: &[u32],
    objects: &[&[u32]],
    stop: &Stop,
) -> Option<(Vec<u32>, Transitions<'m>)> {
    let mut classes = vec![0; indices.len()];
    let mut tables = Vec::new();
    let mut offset = 0;
    for object in objects.iter().filter(|object| !object.is_empty()) {
        let (own, table) = prefixes::prepare(model, history, object, stop).ok()?;
        for (index, class) in object.iter().zip(own) {
            classes[indices.binary_search(index).ok()?] = offset + class;
        }
        offset += table.classes();
        tables.push(table);
    }
    Some((classes, Transitions::product(tables)))
}

/// The operations of a counterexample as a history of their own.
struct Shown<'m> {
    problem: Problem,
    table: Transitions<'m>,
    budget: Budget,
}

impl<'m> Shown<'m> {
    fn new(model: &'m dyn AnyModel, history: &History, objects: &[&[u32]], stop: &Stop) -> Option<Self> {
        let mut indices = objects.concat();
        indices.sort_unstable();

        let (classes, table) = product(model, history, &indices, objects, stop)?;
        let problem = Problem::new(history, &indices, &classes, &table, Ties::Exact);
        Some(Self { problem, table, budget: Budget { steps: Some(STEPS), stop: stop.clone(), ..Budget::default() } })
    }

    /// Whether no valid order exists, even if the `free` operations took effect at any time or never. `None` at a limit.
    fn is_violated(&mut self, free: &[u32]) -> Option<bool> {
        let changes = self.problem.items.iter().filter(|it| free.contains(&it.index) && !self.table.is_pure(it.class));
        let pending: Vec<Item> =
            (0..).zip(changes).map(|(call, it)| Item { call, ret: NEVER, must: false, ..*it }).collect();

        // They are called before all others, whose ranks and positions move up.
        let shift = pending.len() as u32;
        let mut problem = self.problem.select(|_, it| {
            (!free.contains(&it.index)).then(|| Item {
                call: it.call + shift,
                ret: it.ret.saturating_add(shift),
                ..*it
            })
        });
        problem.items.splice(..0, pending);
        problem.returns.iter_mut().for_each(|item| *item += shift);
        problem.before.iter_mut().for_each(|pair| *pair = (pair.0 + shift, pair.1 + shift));

        let (answer, _) = race::decide(&problem, &mut self.table, &mut self.budget.meter(), Engine::DepthFirst).ok()?;
        Some(matches!(answer, Answer::Violated(_)))
    }
}

/// Those of the `candidates` that are only context: the other operations that are shown have no valid order, whenever these
/// took effect.
pub(super) fn context(model: &dyn AnyModel, history: &History, shown: &[u32], candidates: &[u32]) -> Vec<u32> {
    let mut context = Vec::new();
    let mut object = shown.to_vec();
    object.sort_unstable();
    let Some(mut shown) = Shown::new(model, history, &[&object], &Stop::new()) else { return context };

    for &candidate in candidates {
        context.push(candidate);
        if shown.is_violated(&context) != Some(true) {
            context.pop();
        }
    }
    context
}

/// Whether a few operations have a linearization, by a plain depth-first search. `None` at a limit.
pub(crate) fn has_order(shown: &Subject<'_>, stop: &Stop) -> Option<bool> {
    let objects: Vec<&[u32]> = shown.objects.iter().map(|(_, indices)| &indices[..]).collect();
    Some(!Shown::new(shown.model, shown.history, &objects, stop)?.is_violated(&[])?)
}

/// Whether the results of a counterexample have no valid order from the model's start, which must stand for every state. What
/// returned before them is left to that start, and the other changes among the object's `indices` may have happened or not.
pub(crate) fn lacks_order(
    model: &dyn AnyModel,
    history: &History,
    indices: &[u32],
    example: &Counterexample,
    budget: &Budget,
) -> bool {
    let is_result = |index: &u32| example.operations.contains(index) && history.operation(*index).status == Status::Ok;
    let results = || example.operations.iter().filter(|index| is_result(index)).map(|&index| history.operation(index));
    let first_call = results().map(|operation| operation.call).min().unwrap_or(OPEN);
    let last_return = results().map(|operation| operation.ret).max().unwrap_or(i64::MIN);

    let mut window = indices.to_vec();
    window.retain(|&index| {
        let operation = history.operation(index);
        let overlaps = operation.ret >= first_call && operation.call <= last_return;
        overlaps && (is_result(&index) || model.only_reads(history, index) != Ok(true))
    });
    let Ok((classes, mut table)) = model.prepare(history, &window, &budget.stop) else { return false };
    let problem = Problem::new(history, &window, &classes, &table, Ties::Exact);
    let problem = problem.select(|_, item| Some(Item { must: item.must && is_result(&item.index), ..*item }));

    let budget = budget.for_explanation(budget.at_most(super::AUTO_STEPS).steps, 0);
    matches!(race::decide(&problem, &mut table, &mut budget.meter(), Engine::Frontier), Ok((Answer::Violated(_), _)))
}
