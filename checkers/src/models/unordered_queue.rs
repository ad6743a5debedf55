//! A queue without an order: a bag.
//!
//! Rule: `enqueue v` adds v; `dequeue` removes any one value and returns it, or returns null if there is none; `drain`
//! removes all values. Unknown outcome: an `enqueue` happened or not; a `dequeue` removed any one value or none, and a
//! `drain` any of them. No operation is pure: even an empty result shows which values such a drain removed.

use super::fifo_queue::{FUNCTIONS, Op, collection_methods};
use super::values::member;
use super::{Access, Call, Example, Model, ModelEntry, Unsupported, erase};
use crate::history::Value;

/// Values in any order.
#[derive(Clone, Copy, Debug)]
pub(crate) struct UnorderedQueue;

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "unordered-queue",
    summary: "a queue without an order: enqueue, dequeue, drain",
    documentation: "`enqueue v` adds a value (not null); `dequeue` removes any one value and returns it, or returns null \
        if the queue is empty; `drain` removes all values and returns them. If the outcome is unknown, an `enqueue` may \
        have happened, and a `dequeue` or `drain` may have removed values.",
    example: Example {
        history: r#"{"process":"a","f":"enqueue","input":1,"call":0,"return":1,"status":"ok"}
{"process":"a","f":"enqueue","input":2,"call":2,"return":3,"status":"ok"}
{"process":"b","f":"dequeue","output":2,"call":4,"return":5,"status":"ok"}
"#,
        verdict: "holds",
    },
    functions: FUNCTIONS,
    options: &[],
    per_key: true,
    // Inference prefers the first model of a family, so a queue is taken to have an order.
    family: "fifo-queue",
    build: |_| Ok(erase(UnorderedQueue)),
};

/// The values of a queue, in ascending order, and whether a drain that never returned may have removed any of them.
type Bag = Vec<(Value, bool)>;

impl Model for UnorderedQueue {
    type State = Bag;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        Op::parse_queue(call)
    }

    fn initial(&self) -> Bag {
        Vec::new()
    }

    fn surely_allows(&self, ops: &[Op]) -> bool {
        let mut wanted: Vec<&Value> = Vec::new();
        for op in ops {
            if let Op::Take(Some(value)) = op {
                wanted.push(value);
            }
        }
        wanted.sort_unstable();

        // A removal with an unknown outcome takes a value that no other one returned.
        let mut bag: Vec<&Value> = Vec::new();
        ops.iter().all(|op| {
            let taken = match op {
                Op::Put(value) => {
                    bag.push(value);
                    return true;
                }
                Op::Take(None | Some(Value::Nil)) if bag.is_empty() => return true,
                Op::Take(Some(value)) => bag.iter().position(|known| *known == value),
                Op::Take(None) => bag.iter().position(|known| wanted.binary_search(known).is_err()),
                Op::Drain(_) => None,
            };
            taken.map(|at| bag.swap_remove(at)).is_some()
        })
    }

    fn step(&self, bag: &Bag, op: &Op, next: &mut Vec<Bag>) {
        // A certain copy sorts before a doubtful one, and taking it leaves more possibilities.
        let without = |bag: &Bag, value: &Value| {
            let at = bag.iter().position(|(known, _)| known == value)?;
            Some([&bag[..at], &bag[at + 1..]].concat())
        };
        let emptied = |bag: Bag| bag.iter().all(|(_, is_doubtful)| *is_doubtful).then(Vec::new);
        match op {
            Op::Put(value) => {
                let mut bag = bag.clone();
                bag.insert(bag.partition_point(|(known, _)| known < value), (value.clone(), false));
                next.push(bag);
            }
            Op::Take(Some(Value::Nil)) => next.extend(emptied(bag.clone())),
            Op::Take(Some(value)) => next.extend(without(bag, value)),
            Op::Take(None) if bag.is_empty() => next.push(Vec::new()),
            Op::Take(None) => next.extend(bag.iter().filter_map(|(value, _)| without(bag, value))),
            Op::Drain(Some(values)) => {
                next.extend(values.iter().try_fold(bag.clone(), |bag, value| without(&bag, value)).and_then(emptied));
            }
            Op::Drain(None) => next.push(bag.iter().map(|(value, _)| (value.clone(), true)).collect()),
        }
    }

    collection_methods!();

    fn noun(&self) -> &'static str {
        "queue"
    }

    fn describe(&self, bag: &Bag) -> String {
        Value::list(bag.iter().map(|(value, _)| value.clone())).to_string()
    }
}
