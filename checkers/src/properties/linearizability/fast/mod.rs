//! Exact methods for special cases.
//!
//! Each method is selected automatically if the model and the history satisfy its conditions, states its theorem, and,
//! except for the searches below, decides in O(n log n). All of them reason about *intervals*. If operations of several processes touch at the same
//! time, the order of operations is not an interval order ([`crate::search::problem`]). Then a method runs twice: on intervals
//! that allow more orders than the history does, where a violation is real, and on intervals that allow fewer, where
//! "holds" is right. [`blocks`], [`deadlines`] and [`repairs`] work on the order itself. If none decides, the general
//! engine does. The caller validates each order that is found.
//!
//! Where the methods for queues and stacks do not apply, as when values repeat, each has a search of its own
//! ([`repeated`]). So have registers, counters, banks and sets ([`timeouts`]), and stacks and priority queues with
//! removals that timed out ([`wildcards`]).
//!
//! A violation comes with a *core*: a few operations for which no valid order exists, whatever the others did. The
//! general engine then checks the core, which verifies the method and produces the explanation.

mod arrivals;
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

pub(super) use arrivals::{BEAM, near_call_order};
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
use crate::order::Sort;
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
#[derive(Clone, Copy)]
pub(super) struct Watch<'a> {
    pub(super) stop: &'a Stop,
    pub(super) ties: Ties,
    /// Whether [`Found::Holds`] is not enough.
    pub(super) needs_order: bool,
}

impl Watch<'_> {
    /// Called at each step `i` of a long loop: `None` ends the method without a result.
    #[inline]
    pub(super) fn go_on(&self, i: usize) -> Option<()> {
        if i.is_multiple_of(1 << 14) && self.stop.raised().is_some() { None } else { Some(()) }
    }
}

/// Runs the method that fits, if there is one. `None` also if it was stopped.
pub(super) fn decide(
    model: &dyn Any,
    history: &History,
    indices: &[u32],
    watch: &Watch<'_>,
    meter: &mut Meter<'_>,
) -> Option<(Found, &'static str)> {
    let strict = Watch { ties: Ties::Strict, ..*watch };
    let has_ties = !history.has_plain_times() && watch.ties == Ties::Exact;
    let on_intervals = |method: Method, meter: &mut Meter<'_>| {
        let found = method(model, history, indices, watch, meter).or_else(|| {
            (has_ties && watch.stop.raised().is_none()).then_some(())?;
            let found = method(model, history, indices, &strict, meter);
            found.filter(|(found, _)| !matches!(found, Found::Violated { .. }))
        });
        found.filter(|(found, _)| !watch.needs_order || *found != Found::Holds)
    };
    let repair = |meter: &mut Meter<'_>| {
        let is_crowded = concurrency(history, indices.iter().copied()) > CROWD;
        (is_crowded || !is_interval_order(history, indices, watch.ties)).then_some(())?;
        watch.go_on(0)?;
        Some((Repairs::new(model, history, indices, watch.ties).attempt(meter)?, REPAIR))
    };

    on_intervals(run, meter)
        .or_else(|| timeouts::by_chains(model, history, indices, watch))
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
    // Zones give no order, but chains do.
    if let Some((initial, names)) = register.filter(|_| !watch.needs_order) {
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

/// "Holds", by an order of items.
fn ordered(problem: &Problem, items: impl IntoIterator<Item = u32>) -> Found {
    Found::Ordered(items.into_iter().map(|item| problem.items[item as usize].index).collect())
}

/// Like [`holds_if_intervals`], with the order of the items if it is needed.
fn holds_in_order(problem: &Problem, watch: &Watch<'_>, order: impl FnOnce() -> Vec<u32>) -> Option<Found> {
    holds_if_intervals(problem).map(|holds| if watch.needs_order { ordered(problem, order()) } else { holds })
}

/// The items that have a stage, by their stages, and within a stage by their calls.
fn by_stages<K: Ord>(problem: &Problem, stage: impl Fn(u32) -> Option<K>) -> Vec<u32> {
    let mut items: Vec<u32> = (0..problem.items.len() as u32).filter(|&item| stage(item).is_some()).collect();
    items.order_by_key(|&item| stage(item));
    items
}
