//! Replays an order on the model before it is believed, so that a mistake in a method cannot make a history hold.

use super::Found;
use crate::budget::Stop;
use crate::history::{History, Status, Value};
use crate::models::{CasRegister, Counter, FifoQueue, Kv, Model, Register, Set, Stack};
use crate::search::problem::{NEVER, Problem};
use std::any::Any;
use std::collections::VecDeque;

/// "Holds" by an order of items, if it is valid.
pub(super) fn replayed(
    model: &dyn Any,
    history: &History,
    problem: &Problem,
    items: &[u32],
    stop: &Stop,
) -> Option<Found> {
    let order: Vec<u32> = items.iter().map(|&item| problem.items[item as usize].index).collect();
    let replay = Replay { model, history, order: &order, stop };
    let is_allowed = replay.on::<Register>()
        || replay.on::<CasRegister>()
        || replay.on::<Kv>()
        || replay.on::<Set>()
        || replay.on::<Counter>()
        || (model.is::<FifoQueue>() && replay.on_collection("enqueue", VecDeque::pop_front))
        || (model.is::<Stack>() && replay.on_collection("push", VecDeque::pop_back));

    let is_valid = is_allowed && is_in_time(problem, items);
    debug_assert!(is_valid || stop.raised().is_some(), "a method found an invalid order: {order:?}");
    is_valid.then_some(Found::Ordered(order))
}

/// Whether an order has each item that returned, none twice, and respects real time and the processes.
fn is_in_time(problem: &Problem, order: &[u32]) -> bool {
    let mut places = vec![NEVER; problem.items.len()];
    let mut now = 0;
    for (place, &at) in (0..).zip(order) {
        let item = &problem.items[at as usize];
        now = item.call.max(now);
        if item.ret < now || std::mem::replace(&mut places[at as usize], place) != NEVER {
            return false;
        }
    }

    problem.returns.iter().all(|&item| places[item as usize] != NEVER)
        && problem.before.iter().all(|&(first, then)| places[first as usize] < places[then as usize])
}

struct Replay<'a> {
    model: &'a dyn Any,
    history: &'a History,
    order: &'a [u32],
    stop: &'a Stop,
}

impl<'a> Replay<'a> {
    /// Whether the model has this type, and allows the order.
    fn on<M: Model>(&self) -> bool {
        let Some(model) = self.model.downcast_ref::<M>() else { return false };
        let mut next = Vec::new();
        let step = |state, &index: &u32| {
            model.step(&state, &model.parse_recorded(self.history, index).ok()?, &mut next);
            next.pop().filter(|_| self.stop.raised().is_none())
        };
        self.order.iter().try_fold(model.initial(), step).is_some()
    }

    /// The models of collections copy all values in each step, which would take quadratic time.
    fn on_collection(&self, insert: &str, remove: fn(&mut VecDeque<&'a Value>) -> Option<&'a Value>) -> bool {
        let mut values = VecDeque::new();
        self.order.iter().all(|&index| {
            let op = self.history.operation(index);
            if self.history.function(index as usize) == insert {
                values.push_back(&op.input);
                return true;
            }
            *remove(&mut values).unwrap_or(&Value::Nil) == op.output || op.status != Status::Ok
        })
    }
}
