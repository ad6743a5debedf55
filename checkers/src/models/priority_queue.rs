//! A priority queue.
//!
//! Rule: `insert` adds an integer, or [priority, value]; `delete-min` removes an entry with the lowest priority and
//! returns it, or returns null if the queue is empty. If several entries have that priority, it may remove any of them:
//! the model is nondeterministic. Unknown outcome: an `insert` happened or not; a `delete-min` removed an unknown
//! entry, or none. Pure: a `delete-min` that returned null.

use super::values::{bad_input, unknown_function};
use super::{Call, Example, FunctionDoc, Model, ModelEntry, Unsupported, erase};
use crate::history::Value;

/// Values with priorities, lowest first.
#[derive(Clone, Copy, Debug, Default)]
pub struct PriorityQueue;

/// An operation of a [`PriorityQueue`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Insert(i64, Value),
    Take(Taken),
}

/// The output of a `delete-min`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Taken {
    Unknown,
    Nothing,
    /// The value, and its priority if it was returned.
    Entry(Option<i64>, Value),
}

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "priority-queue",
    summary: "a priority queue, lowest first: insert, delete-min",
    documentation: "`insert` adds an integer, which is its own priority, or [priority, value]. `delete-min` \
        removes an entry with the lowest priority and returns it in either form, or returns null if the queue is \
        empty. It may remove any of several entries with equal priority. If the outcome is unknown, an `insert` may \
        have happened, and a `delete-min` may have removed an entry. A `delete-min` that returned null is pure.",
    example: Example {
        history: r#"{"process":"a","f":"insert","input":2,"call":0,"return":1,"status":"ok"}
{"process":"a","f":"insert","input":1,"call":2,"return":3,"status":"ok"}
{"process":"b","f":"delete-min","output":2,"call":4,"return":5,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[
        FunctionDoc { name: "insert", shape: "an integer, or [priority, value]" },
        FunctionDoc { name: "delete-min", shape: "→ what was put in, or null when empty" },
    ],
    options: &[],
    per_key: true,
    family: "priority-queue",
    build: |_| Ok(erase(PriorityQueue)),
};

/// An inserted entry: its priority and value.
fn entry(value: &Value) -> Option<(i64, Value)> {
    match value.as_pair() {
        Some((priority, value)) => Some((priority.as_int()?, value.clone())),
        None => Some((value.as_int()?, value.clone())),
    }
}

impl Model for PriorityQueue {
    /// Entries in order.
    type State = Vec<(i64, Value)>;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        match call.function {
            "insert" => match entry(call.input) {
                Some((priority, value)) => Ok(Op::Insert(priority, value)),
                None => Err(bad_input(call, "an integer or [priority, value]")),
            },
            "delete-min" => Ok(Op::Take(match call.output {
                None => Taken::Unknown,
                Some(Value::Nil) => Taken::Nothing,
                Some(output) => match entry(output) {
                    Some((priority, value)) if output.as_pair().is_some() => Taken::Entry(Some(priority), value),
                    _ => Taken::Entry(None, output.clone()),
                },
            })),
            _ => Err(unknown_function(call, "insert, delete-min")),
        }
    }

    fn initial(&self) -> Self::State {
        Vec::new()
    }

    fn step(&self, entries: &Self::State, op: &Op, next: &mut Vec<Self::State>) {
        let taken = match op {
            Op::Insert(priority, value) => {
                let entry = (*priority, value.clone());
                let at = entries.partition_point(|other| *other < entry);
                return next.push([&entries[..at], &[entry], &entries[at..]].concat());
            }
            Op::Take(taken) => taken,
        };
        let Some(lowest) = entries.first().map(|entry| entry.0) else {
            if matches!(taken, Taken::Unknown | Taken::Nothing) {
                next.push(Vec::new());
            }
            return;
        };
        for (at, (priority, value)) in entries.iter().enumerate().take_while(|(_, entry)| entry.0 == lowest) {
            let fits = match taken {
                Taken::Unknown => true,
                Taken::Nothing => false,
                Taken::Entry(said, taken) => taken == value && said.is_none_or(|said| said == *priority),
            };
            if fits && (at == 0 || entries[at - 1] != entries[at]) {
                next.push([&entries[..at], &entries[at + 1..]].concat());
            }
        }
    }

    fn is_pure(&self, op: &Op) -> bool {
        matches!(op, Op::Take(Taken::Nothing))
    }

    fn obstacles(&self, entries: &Self::State, op: &Op) -> Vec<(Value, String)> {
        let (said, value) = match op {
            Op::Take(Taken::Entry(said, value)) => (*said, value),
            // Any entry prevents that. A value may have several priorities, of which a counterexample shows only one.
            Op::Take(Taken::Nothing) => {
                return entries.iter().map(|(_, value)| (value.clone(), "was in the queue".to_owned())).collect();
            }
            _ => return Vec::new(),
        };
        let is_it = |entry: &&(i64, Value)| entry.1 == *value && said.is_none_or(|said| said == entry.0);
        let priority = entries.iter().find(is_it).map(|entry| entry.0);
        let missing = priority.is_none().then(|| {
            let with = said.map_or_else(String::new, |said| format!(" with priority {said}"));
            (value.clone(), format!("was not in the queue{with}"))
        });
        // If it is inserted later, the others are still removed before it.
        let most = priority.or(said).or(value.as_int()).unwrap_or(i64::MIN);
        let lower = entries.iter().take_while(|entry| entry.0 < most);
        let said =
            |(priority, value): &(i64, Value)| (value.clone(), format!("was in the queue with priority {priority}"));
        missing.into_iter().chain(lower.map(said)).collect()
    }

    fn moved(&self, op: &Op) -> Option<(Value, bool)> {
        match op {
            Op::Insert(_, value) => Some((value.clone(), true)),
            Op::Take(Taken::Entry(_, value)) => Some((value.clone(), false)),
            Op::Take(Taken::Unknown | Taken::Nothing) => None,
        }
    }

    fn noun(&self) -> &'static str {
        "queue"
    }

    fn describe(&self, entries: &Self::State) -> String {
        let entries: Vec<String> = entries.iter().map(|(priority, value)| format!("{priority}: {value}")).collect();
        format!("[{}]", entries.join(", "))
    }
}
