//! Exact methods for special cases.
//!
//! Each method is selected automatically if the model and the history satisfy its conditions, states its theorem, and,
//! except for the searches below, decides in O(n log n). All of them reason about *intervals*. If operations of several processes touch at the same
//! time, the order of operations is not an interval order ([`crate::search::problem`]). Then a method runs twice: on intervals
//! that allow more orders than the history does, where a violation is real, and on intervals that allow fewer, where
//! "holds" is right. [`blocks`], [`deadlines`] and [`repairs`] work on the order itself, and each order that they find is
//! replayed ([`replay`]). If none decides, the general engine does.
//!
//! Where the methods for queues and stacks do not apply, as when values repeat, each has a search of its own
//! ([`repeated`]). So have registers, counters, banks and sets ([`timeouts`]), and stacks and priority queues with
//! removals that timed out ([`wildcards`]).
//!
//! A violation comes with a *core*: a few operations for which no valid order exists, whatever the others did. The
//! general engine then checks the core, which verifies the method and produces the explanation.

mod blocks;
mod chains;
mod copies;
mod counter;
mod deadlines;
mod frames;
mod fronts;
mod ids;
mod list;
mod lock;
mod log;
mod members;
mod moments;
mod pairs;
mod priority;
mod queue;
mod register;
mod repairs;
mod repeated;
mod replay;
mod set;
mod sources;
mod stack;
mod subset_sum;
mod sums;
mod texts;
mod timeouts;
mod trees;
mod versions;
mod wildcards;

pub(super) use list::LIST_PREFIXES;
pub(super) use repairs::{REPAIR, Repairs};
pub(super) use timeouts::{APPEND_CHAINS, SUBSET_SUMS, TEXT_PAIRS};

use super::hardness::{CROWD, concurrency, is_interval_order};
use crate::budget::{Meter, Stop};
use crate::explain::words;
use crate::history::{History, Status};
use crate::models::{
    AppendLog, CasRegister, Counter, FencedLock, FifoQueue, Kv, List, Mutex, PriorityQueue, Register, Set, Stack,
    UniqueIds, UnorderedQueue,
};
use crate::search::problem::{Problem, Ties};
use crate::verdict::Because;
use std::any::Any;

/// The result of an exact method.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Found {
    Holds,
    /// It holds, by this order of operations.
    Ordered(Vec<u32>),
    /// Operations (indices into the history) for which no valid order exists, whatever the others did, in ascending
    /// order; and the method's explanation, if it has one. Its first step is about the operation that comes too late.
    Violated {
        core: Vec<u32>,
        because: Vec<Because>,
    },
    /// The same, and the violation depends on each operation of the core.
    Minimal {
        core: Vec<u32>,
        because: Vec<Because>,
    },
}

/// Checks from time to time whether the check was canceled, and says how to treat equal times.
pub(super) struct Watch<'a> {
    stop: &'a Stop,
    pub(super) ties: Ties,
}

impl Watch<'_> {
    /// Called at each step `i` of a long loop: `None` ends the method without a result.
    #[inline]
    pub(super) fn go_on(&self, i: usize) -> Option<()> {
        if i.is_multiple_of(1 << 14) && self.stop.raised().is_some() { None } else { Some(()) }
    }
}

/// Runs the method that fits, if there is one. `None` also if it was stopped.
pub(crate) fn decide(
    model: &dyn Any,
    history: &History,
    indices: &[u32],
    meter: &mut Meter<'_>,
) -> Option<(Found, &'static str)> {
    let stop = meter.stop();
    let (exact, strict) = (Watch { stop, ties: Ties::Exact }, Watch { stop, ties: Ties::Strict });
    let has_ties = !history.has_plain_times();
    let on_intervals = |method: Method, meter: &mut Meter<'_>| {
        method(model, history, indices, &exact, meter).or_else(|| {
            (has_ties && stop.raised().is_none()).then_some(())?;
            let found = method(model, history, indices, &strict, meter);
            found.filter(|(found, _)| !matches!(found, Found::Violated { .. }))
        })
    };
    let repair = |meter: &mut Meter<'_>| {
        (concurrency(history, indices.iter().copied()) > CROWD || !is_interval_order(history, indices)).then_some(())?;
        exact.go_on(0)?;
        Some((Repairs::new(model, history, indices).attempt(meter)?, REPAIR))
    };

    on_intervals(run, meter)
        .or_else(|| timeouts::by_chains(model, history, indices, &exact))
        .or_else(|| repair(meter))
        .or_else(|| on_intervals(repeated::decide, meter))
        .or_else(|| on_intervals(timeouts::decide, meter))
}

/// A method that reasons about intervals. It returns its name too.
type Method = fn(&dyn Any, &History, &[u32], &Watch<'_>, &mut Meter<'_>) -> Option<(Found, &'static str)>;

fn run(
    model: &dyn Any,
    history: &History,
    indices: &[u32],
    watch: &Watch<'_>,
    meter: &mut Meter<'_>,
) -> Option<(Found, &'static str)> {
    let register = if let Some(model) = model.downcast_ref::<Register>() {
        Some((&model.initial, ("read", "write")))
    } else if let Some(model) = model.downcast_ref::<CasRegister>() {
        Some((&model.initial, ("read", "write")))
    } else {
        model.downcast_ref::<Kv>().map(|model| (&model.initial, ("get", "put")))
    };
    if let Some((initial, names)) = register {
        return Some((register::decide(initial, names, history, indices, watch)?, "zones"));
    }
    if model.is::<FifoQueue>() {
        return Some((queue::fifo(history, indices, watch, copies::refute)?, "queue-patterns"));
    }
    if model.is::<UnorderedQueue>() {
        return Some((queue::unordered(history, indices, watch)?, "queue-patterns"));
    }
    if model.is::<Stack>() {
        return Some((stack::decide(history, indices, watch, meter)?, "stack-peeling"));
    }
    if model.is::<PriorityQueue>() {
        return Some((priority::decide(history, indices, watch, meter)?, "earliest-departures"));
    }
    if model.is::<UniqueIds>() {
        return Some((ids::decide(history, indices, watch)?, "distinct-ids"));
    }
    if let Some(model) = model.downcast_ref::<Counter>() {
        return Some((counter::decide(model, history, indices, watch)?, "counting"));
    }
    if let Some(model) = model.downcast_ref::<Mutex>() {
        return Some((lock::mutex(model.kind, history, indices, watch)?, "lock-sections"));
    }
    if let Some(model) = model.downcast_ref::<FencedLock>() {
        return Some((lock::fenced(model.last, history, indices, watch)?, "lock-sections"));
    }
    if let Some(model) = model.downcast_ref::<AppendLog>() {
        return Some((log::decide(model.first, history, indices, watch)?, "log-offsets"));
    }
    if let Some(model) = model.downcast_ref::<List>() {
        return Some((list::decide(model, history, indices, watch)?, LIST_PREFIXES));
    }
    if model.is::<Set>() {
        return Some((set::decide(history, indices, watch)?, "growing-set"));
    }
    None
}

/// Operations for which no valid order exists, in any order and possibly repeated.
fn violated(mut core: Vec<u32>) -> Option<Found> {
    core.sort_unstable();
    core.dedup();
    Some(Found::Violated { core, because: Vec::new() })
}

/// Items for which no valid order exists, starting with the one that comes too late, and the reason.
fn argued(problem: &Problem, items: &[u32], kind: &'static str, text: String) -> Option<Found> {
    let mut core: Vec<u32> = items.iter().map(|&item| problem.items[item as usize].index).collect();
    let because = vec![Because { kind, from: core[0], to: None, text }];
    core.sort_unstable();
    core.dedup();
    Some(Found::Violated { core, because })
}

/// Operations of the history for which no valid order exists, and the last of them to return among those that show it.
fn impossible(history: &History, failed: u32, mut core: Vec<u32>) -> Found {
    let text = format!("no valid order of the operations before it allows `{}`", words(history, failed));
    core.sort_unstable();
    Found::Violated { core, because: vec![Because { kind: "refused", from: failed, to: None, text }] }
}

/// The same if the violation may also depend on operations after the one that is blamed.
fn exhausted(history: &History, failed: u32, mut core: Vec<u32>) -> Found {
    let text = format!("no valid order exists; the search for one ends at `{}`", words(history, failed));
    core.sort_unstable();
    core.dedup();
    Found::Violated { core, because: vec![Because { kind: "refused", from: failed, to: None, text }] }
}

/// Maps each operation to one of the functions that a method supports; `None` if an operation has another function.
fn kinds(history: &History, indices: &[u32], names: &[&[&str]]) -> Option<Vec<usize>> {
    let by_id: Vec<Option<usize>> =
        history.functions().iter().map(|name| names.iter().position(|same| same.contains(&name))).collect();
    indices.iter().map(|&index| by_id[history.operations()[index as usize].function as usize]).collect()
}

/// Whether the output of an operation is known.
fn known(history: &History, index: u32) -> bool {
    history.operations()[index as usize].status == Status::Ok
}

/// "Holds", unless the history has order constraints beyond the intervals.
fn holds_if_intervals(problem: &Problem) -> Option<Found> {
    problem.is_interval_order().then_some(Found::Holds)
}
