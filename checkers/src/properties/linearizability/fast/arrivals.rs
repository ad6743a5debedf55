//! Presents an object to the [beam search](crate::search::beam): a stack by its topmost value, any other by its states.

use super::Watch;
use super::queue::{EMPTY, classified, is_put};
use crate::budget::Meter;
use crate::history::History;
use crate::models::{AnyModel, Stack, Transitions, prefixes};
use crate::search::beam::{self, Automaton, Effect, Role};
use crate::search::problem::{Item, Problem, Ties};
use crate::vocabulary::outcomes::is_acknowledgment;

pub(crate) const BEAM: &str = "beam";

/// A linearization that is close to the order of the calls, if one is found within the limits.
pub(crate) fn near_call_order(
    model: &dyn AnyModel,
    history: &History,
    indices: &[u32],
    meter: &mut Meter<'_>,
) -> Option<Vec<u32>> {
    let ties = if history.has_concurrent_ties() { Ties::Lines } else { Ties::Strict };
    let stop = meter.stop();
    if model.as_any().is::<Stack>() {
        let watch = Watch { stop, ties, needs_order: true };
        let (problem, _) = classified(history, indices, ("push", "pop"), &watch, |value| value)?;
        return beam::search(&problem.items, &mut StackTop, meter).ok()?;
    }

    let (classes, table) = prefixes::prepare(model, history, indices, stop).ok()?;
    if !table.findings().is_empty() {
        // The model searches by itself.
        return None;
    }
    let problem = Problem::new(history, indices, &classes, &table, ties);
    beam::search(&problem.items, &mut States { history, table }, meter).ok()?
}

/// The state is the class of the pop that fits the topmost value, or 0 if the stack is empty.
struct StackTop;

impl Automaton for StackTop {
    fn effect(&mut self, state: u32, item: &Item) -> Option<Effect> {
        match item.class {
            EMPTY if item.must => (state == 0).then_some(Effect::Replace(0)),
            EMPTY => (state != 0).then_some(Effect::Pop),
            class if is_put(class) => Some(Effect::Push(class + 1)),
            class => (class == state).then_some(Effect::Pop),
        }
    }

    fn role(&self, item: &Item) -> Role {
        match item.class {
            class if is_put(class) || !item.must => Role::BlindWrite,
            EMPTY => Role::Read,
            _ => Role::Update,
        }
    }

    fn bytes(&self) -> u64 {
        0
    }
}

/// Of the successors that a nondeterministic model allows, only the first is followed.
struct States<'a> {
    history: &'a History,
    table: Transitions<'a>,
}

impl Automaton for States<'_> {
    fn effect(&mut self, state: u32, item: &Item) -> Option<Effect> {
        let next = self.table.next(state, item.class);
        self.table.nth(next, 0).map(Effect::Replace)
    }

    fn role(&self, item: &Item) -> Role {
        if self.table.is_pure(item.class) {
            Role::Read
        } else if is_acknowledgment(&self.history.operation(item.index).output) {
            Role::BlindWrite
        } else {
            Role::Update
        }
    }

    fn bytes(&self) -> u64 {
        self.table.bytes()
    }
}

#[cfg(test)]
mod tests {
    use super::super::super::verify;
    use super::*;
    use crate::budget::Budget;
    use crate::history::{Complete, Completion, HistoryBuilder, Value};
    use crate::models::{FifoQueue, Model};
    use crate::search::best_first::mix;
    use std::collections::VecDeque;

    const CLIENTS: usize = 4;

    /// A server executes a call of each client in any order, twice for each tick of the clock. Values repeat.
    fn record(put: &str, take: &str, seed: u128) -> History {
        let mut builder = HistoryBuilder::new();
        let mut contents = VecDeque::new();
        for round in 0..8 {
            let random = |client: usize| mix(seed << 16 | round << 8 | client as u128);
            let mut clients: Vec<usize> = (0..CLIENTS).collect();
            clients.sort_by_key(|&client| random(client));

            for client in clients {
                let (function, input, output) = match random(client) % 6 {
                    value @ 0..3 => {
                        contents.push_back(Value::Int(value as i64));
                        (put, Value::Int(value as i64), None)
                    }
                    _ if take == "pop" => (take, Value::Nil, contents.pop_back()),
                    _ => (take, Value::Nil, contents.pop_front()),
                };
                let process = &client.to_string();
                let call = round as i64 / 2;
                let ret = Some((round as i64 + 1) / 2);
                let completion = Completion::Ok(output.unwrap_or_default());
                builder
                    .operation(Complete { process, function, key: Value::Nil, input, call, ret, completion })
                    .unwrap();
            }
        }
        builder.finish()
    }

    fn assert_finds_linearizations<M: Model>(model: &M, put: &str, take: &str) {
        for seed in 0..100 {
            let history = record(put, take, seed);
            let indices: Vec<u32> = (0..history.len() as u32).collect();
            let order = near_call_order(model, &history, &indices, &mut Budget::default().meter());
            assert_eq!(order.map(|order| verify(model, &history, &indices, &order)), Some(Ok(())), "{seed}");
        }
    }

    #[test]
    fn the_beam_finds_linearizations_of_correct_servers() {
        assert_finds_linearizations(&Stack, "push", "pop");
        assert_finds_linearizations(&FifoQueue, "enqueue", "dequeue");
    }
}
