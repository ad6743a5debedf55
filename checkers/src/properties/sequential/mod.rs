//! Sequential consistency: one order of all operations on all objects, in which each process keeps its own order.
//!
//! L. Lamport, "How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs" (1979). Real time
//! does not count, so reads may be stale. Unlike linearizability it is not compositional: the histories of two keys can
//! each have such an order that do not fit together. So all keys are checked at once.
//!
//! Deciding this is NP-complete (P. Gibbons and E. Korach 1997). If values are written once, `schedule` orders histories
//! with a few stale reads in linear time, and `precedence` finds most contradictions in polynomial time. `nearly` orders such
//! histories if values repeat, and `search` decides the rest for any model.

mod nearly;
mod search;

use super::causal::Refuter;
use super::linearizability::Validator;
use super::precedence::Demand;
use super::real_time::{attempt, by_real_time};
use super::schedule::Schedule;
use super::sessions::{Coverage, Sessions, in_order};
use super::{Decide, Object, PropertyEntry, Subject, TimeUse};
use crate::budget::Budget;
use crate::history::{Status, Value};
use crate::models::Access;
use crate::order::Sort;
use crate::verdict::{Because, Cause, CauseKind, Counterexample, Verdict, Witness};
use search::{Problem, Search};
use std::collections::BTreeSet;

const ENGINE: &str = "session-order";

pub(super) static ENTRY: PropertyEntry = PropertyEntry {
    id: "sequential",
    summary: "all operations fit one order, in which each process keeps its own order; reads may be stale",
    documentation: "There is one order of all operations on all keys in which each output is what the model returns, and \
        in which the operations of each process come in the order of their calls. Real time does not count, so a read may \
        return an old value, as long as no process ever sees the writes in another order. ZooKeeper's reads promise this. \
        Pending operations may have taken effect at any time after their process's earlier operations, or never. A \
        history of many keys can violate it although each key alone does not. It works for every model. The worst case is \
        exponential; if a limit is reached, the result is unknown.",
    time: TimeUse::None,
    weaker: Some(&["causal-memory", "causal-convergence"]),
    decide: Decide::AllObjects(decide),
};

/// Whether all operations fit one order.
pub(crate) fn decide(subject: &Subject<'_>, budget: &Budget) -> Verdict {
    let ops = match in_order(subject, budget) {
        Ok(ops) => ops,
        Err(verdict) => return verdict,
    };
    if let Some(holds) = by_real_time(subject, &ops, budget) {
        return holds;
    }
    let holds = |order| Verdict::Holds(Witness { order, engine: ENGINE, ..Witness::default() });
    let sessions = match Sessions::new(subject, Coverage::Clear, budget) {
        Ok(sessions) => sessions,
        Err(verdict) => return nearly::order(subject, budget).map_or(verdict, holds),
    };
    let schedule = Schedule::new(subject.history, &sessions, budget);
    if let Some(order) = schedule.witness().filter(|order| is_valid(subject, order, budget)) {
        return holds(order);
    }
    let (refuter, mut meter) = (Refuter { subject, sessions: &sessions, demand: Demand::All, budget }, budget.meter());
    if let Ok(Some(found)) = refuter.at_conflicts(&schedule, &mut meter) {
        return Verdict::Violated(vec![found]);
    }
    if let Some(order) = nearly::order(subject, budget) {
        return holds(order);
    }
    match refuter.in_whole(&mut meter) {
        Ok(None) => {}
        Ok(Some(found)) => return Verdict::Violated(vec![found]),
        Err(kind) => return Verdict::Unknown(meter.cause(kind, "the order of reads and writes is not complete")),
    }
    if let Some(order) = without_unread_writes(subject, budget) {
        return holds(order);
    }
    let problem = match Problem::new(subject, &ops, &sessions, budget) {
        Ok(problem) => problem,
        Err(cause) => return Verdict::Unknown(cause),
    };
    match find(&problem, budget) {
        Ok(Some(order)) => holds(order),
        Ok(None) => Verdict::Violated(vec![smallest(subject, &problem, budget)]),
        Err(cause) => Verdict::Unknown(cause),
    }
}

/// Whether an order has all operations that happened, and the model allows it. Reads and writes may not be all of its rule.
fn is_valid(subject: &Subject<'_>, order: &[u32], budget: &Budget) -> bool {
    let objects: Vec<&[u32]> = subject.objects.iter().map(|(_, indices)| &indices[..]).collect();
    let validator = Validator { in_real_time: false, ..Validator::new(subject.history, subject.model, &budget.stop) };
    validator.validate(&objects, order).is_ok()
}

/// An order in which the writes that timed out, and whose values nobody read, did not happen. Each of them would be a
/// session of its own, and an order without them is one of the whole history.
fn without_unread_writes(subject: &Subject<'_>, budget: &Budget) -> Option<Vec<u32>> {
    let Subject { history, model, .. } = *subject;
    if history.pending() == 0 {
        return None;
    }
    let without = |(key, indices): &Object| {
        let accesses = |op: u32| model.footprint(history, op).ok().flatten().unwrap_or_default();
        let mut seen = BTreeSet::new();
        for access in indices.iter().flat_map(|&op| accesses(op)) {
            match access {
                Access::Read { place, value } => drop(seen.insert((place, value))),
                Access::Members(places) => seen.extend(places.into_iter().map(|place| (place, Value::Bool(true)))),
                Access::Write { .. } | Access::Other { .. } => {}
            }
        }
        let was_read = |access| match access {
            Access::Write { place, value } => seen.contains(&(place, value)),
            _ => false,
        };
        let stays = |&op: &u32| history.operation(op).status == Status::Ok || accesses(op).into_iter().any(was_read);
        (key.clone(), indices.iter().copied().filter(stays).collect())
    };
    let objects: Vec<Object> = subject.objects.iter().map(without).collect();
    let subject = &Subject { objects: &objects, ..*subject };
    let (ops, sessions) = (in_order(subject, budget).ok()?, Sessions::new(subject, Coverage::Clear, budget).ok()?);
    let problem = Problem::new(subject, &ops, &sessions, budget).ok()?;
    find(&problem, &attempt(problem.len(), budget)).ok()?
}

/// An order of all operations, if there is one.
fn find(problem: &Problem<'_>, budget: &Budget) -> Result<Option<Vec<u32>>, Cause> {
    // In most systems only reads are stale. If the writes keep their order in time, few orders are left.
    let everything = |_: u32| true;
    if let Ok(Some(order)) = Search::new(problem, &everything, true).run(&mut attempt(problem.len(), budget).meter()) {
        return Ok(Some(order));
    }
    let (mut search, mut meter) = (Search::new(problem, &everything, false), budget.meter());
    search.run(&mut meter).map_err(|kind| {
        let (done, all) = (search.furthest(), problem.len());
        meter.cause(kind, &format!("undecided; {done} of {all} operations are ordered"))
    })
}

/// The steps for minimizing a counterexample: about a second.
const SHRINK_STEPS: u64 = 1 << 22;

/// A small set of operations that have no order, whether or not the others took effect.
fn smallest(subject: &Subject<'_>, problem: &Problem<'_>, budget: &Budget) -> Counterexample {
    let history = subject.history;
    let mut ops: Vec<u32> = problem.returned().collect();
    ops.sort_unstable();
    let minimal = subject.minimize(&mut ops, budget, SHRINK_STEPS, |ops, meter| {
        let wanted = |op: u32| ops.binary_search(&op).is_ok();
        Ok(Search::new(problem, &wanted, false).run(meter)?.is_none())
    });
    let mut keys: Vec<_> = ops.iter().map(|&op| problem.object(op)).collect();
    keys.sort_unstable();
    let partition = keys.first().map(|&object| subject.objects[object as usize].0.clone()).unwrap_or_default();
    ops.order_by_number(|&op| (history.operation(op).call, op));
    let last = ops.last().copied();
    let these = if ops.len() == 1 { "this operation".into() } else { format!("these {} operations", ops.len()) };
    let text = format!("no valid order exists for {these} if each process keeps its own order");
    Counterexample {
        partition,
        minimal,
        failed_at: last,
        because: vec![Because { kind: "core", from: last.unwrap_or(0), to: None, text }],
        operations: ops,
        engine: ENGINE,
        ..Counterexample::default()
    }
    .limited(subject.is_limited(minimal))
}

fn refused(detail: String) -> Cause {
    Cause { kind: CauseKind::Unsupported, detail }
}
