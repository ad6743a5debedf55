//! Searches several keys as one object, and explains a violation that only shows in them together.
//!
//! Registers are the cells of one [repair](crate::search::repair), which does not slow down with their number. For other
//! models, the general engine searches the product of the keys' states.

use super::fast::{Found, Repairs};
use super::{AUTO_STEPS, because, shown};
use crate::budget::{Budget, Shrink};
use crate::explain::{brief, words};
use crate::history::{History, OPEN, Value};
use crate::models::Access;
use crate::order::Sort;
use crate::properties::{Object, Subject};
use crate::search::problem::{Problem, Ties};
use crate::search::{Answer, Engine, minimise, race};
use crate::verdict::{Because, CauseKind, Counterexample, Verdict};

pub(crate) const TIED_KEYS: &str = "tied-keys";

/// Operations that have no valid order, whatever the others did.
struct Core {
    operations: Vec<u32>,
    is_minimal: bool,
    is_limited: bool,
}

/// An order of the objects together.
///
/// # Errors
/// The verdict instead: violated or unknown.
pub(super) fn search(subject: &Subject<'_>, objects: &[&Object], budget: &Budget) -> Result<Vec<u32>, Verdict> {
    let Subject { history, model, shrink, .. } = *subject;
    let lists: Vec<&[u32]> = objects.iter().map(|(_, indices)| &indices[..]).collect();
    let mut indices = lists.concat();
    indices.sort_unstable();
    let violated = |core| Verdict::Violated(vec![explain(subject, objects, core)]);

    let repairs = Repairs::of_registers(model.as_any(), history, &indices, &lists);
    match repairs.and_then(|repairs| repairs.finish(&mut budget.meter())) {
        Some(Found::Ordered(order)) => return Ok(order),
        Some(Found::Minimal { core, .. }) => {
            return Err(violated(Core { operations: core, is_minimal: true, is_limited: false }));
        }
        Some(Found::Violated { core, .. }) => {
            return Err(violated(Core { operations: core, is_minimal: false, is_limited: false }));
        }
        Some(Found::Holds) | None => {}
    }

    let mut meter = budget.meter();
    let progress = "the keys are undecided together";
    let Some((classes, mut table)) = shown::product(model, history, &indices, &lists, &budget.stop) else {
        return Err(Verdict::Unknown(meter.cause(budget.stop.raised().unwrap_or(CauseKind::Unsupported), progress)));
    };
    let problem = Problem::new(history, &indices, &classes, &table, Ties::Exact);
    let failure = match race::decide(&problem, &mut table, &mut meter, Engine::Auto) {
        Ok((Answer::Holds(order), _)) => return Ok(order),
        Ok((Answer::Violated(failure), _)) => failure,
        Err((kind, _)) => return Err(Verdict::Unknown(meter.cause(kind, progress))),
    };

    let own = budget.for_explanation((shrink != Shrink::Full).then_some(AUTO_STEPS), table.bytes());
    let minimal = (shrink != Shrink::Off).then(|| minimise::minimise(&problem, &mut table, &failure, &own)).flatten();
    let last = failure.item.map_or(u32::MAX, |item| problem.items[item as usize].ret);
    let items = minimal.as_ref().map_or(&problem.items, |minimal| &minimal.problem.items);
    Err(violated(Core {
        operations: items.iter().filter(|item| item.must && item.call < last).map(|item| item.index).collect(),
        is_minimal: minimal.as_ref().is_some_and(|minimal| minimal.minimal),
        is_limited: shrink != Shrink::Off && minimal.is_none_or(|minimal| minimal.is_limited),
    }))
}

fn explain(subject: &Subject<'_>, objects: &[&Object], core: Core) -> Counterexample {
    let history = subject.history;
    let object = |index: u32| *objects.iter().find(|it| it.1.binary_search(&index).is_ok()).expect("it was searched");
    let mut operations = core.operations;
    let failed = operations.iter().copied().max_by_key(|&index| {
        let op = history.operation(index);
        (op.ret != OPEN, op.ret, op.call, index)
    });
    let failed = failed.expect("a violation has an operation");

    if operations.len() <= because::SHOWN {
        for read in operations.clone() {
            operations.extend(missing_source(subject, &object(read).1, read, &operations));
        }
    }
    operations.order_by_number(|&index| (history.operation(index).call, index));
    let mut steps = vec![because::core_or_excerpt(failed, &mut operations, history.len())];
    steps.extend(core.is_limited.then(|| Because::limit(failed)));

    let name = |index: u32| format!("`{}` on {}", words(history, index), brief(&object(index).0));
    for &then in &operations {
        let Some(first) = tied_predecessor(history, &operations, then) else { continue };
        let process = history.process(then as usize);
        let text = format!("process {process} called {} after {}, at the time of its return", name(then), name(first));
        steps.push(Because { kind: "session-order", from: then, to: Some(first), text });
    }

    let mut keys: Vec<Value> = operations.iter().map(|&index| object(index).0.clone()).collect();
    keys.sort_unstable();
    keys.dedup();
    let keys = brief(&Value::list(keys));
    let text = format!("each of the keys {keys} is linearizable alone; together they contradict a process's own order");
    steps.push(Because { kind: "refused", from: failed, to: None, text });

    Counterexample {
        partition: object(failed).0.clone(),
        operations,
        minimal: core.is_minimal,
        failed_at: Some(failed),
        because: steps,
        engine: TIED_KEYS,
        ..Counterexample::default()
    }
}

/// The last of some operations that only its process puts before `then`.
fn tied_predecessor(history: &History, operations: &[u32], then: u32) -> Option<u32> {
    let call = history.operation(then).call;
    operations
        .iter()
        .copied()
        .rfind(|&first| history.operation(first).ret == call && history.returned_before(first, then))
}

/// The last operation of an object that may have written what `read` saw, unless such an operation is shown.
fn missing_source(subject: &Subject<'_>, indices: &[u32], read: u32, shown: &[u32]) -> Option<u32> {
    let Subject { history, model, .. } = *subject;
    let accesses = |index: u32| model.footprint(history, index).ok().flatten().unwrap_or_default();
    let Access::Read { place, value } = accesses(read).into_iter().next()? else { return None };
    let write = Access::Write { place, value };

    let in_time = indices.iter().copied().filter(|&index| index != read && !history.returned_before(read, index));
    let sources: Vec<u32> = in_time.filter(|&index| accesses(index).contains(&write)).collect();
    let is_shown = sources.iter().any(|source| shown.contains(source));
    sources.into_iter().max_by_key(|&source| history.operation(source).call).filter(|_| !is_shown)
}
