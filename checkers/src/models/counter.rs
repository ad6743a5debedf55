//! Counters: `counter` and `pn-counter`, which differ in name only.
//!
//! Rule: `add n` adds n, `read` returns the sum, `add-and-get n` adds n and returns the new sum. Unknown outcome: an
//! addition happened or not. Pure: `read`, and adding 0.

use super::results::{RESULTS, with_results};
use super::start::{MAX_CONCURRENT, answered};
use super::values::{int_input, int_output, unknown_function};
use super::{AnyModel, Call, Example, FunctionDoc, Model, ModelEntry, OptionDoc, Unsupported};
use crate::history::{History, Operation, Value};

/// A sum.
#[derive(Clone, Copy, Debug, Default)]
pub struct Counter {
    /// The sum before all operations.
    pub initial: i64,
}

/// An operation of a [`Counter`]; outputs are `None` when unknown.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Add(i64),
    AddAndGet(i64, Option<i64>),
    Read(Option<i64>),
}

const FUNCTIONS: &[FunctionDoc] = &[
    FunctionDoc { name: "add", shape: "an integer, negative to subtract" },
    FunctionDoc { name: "read", shape: "→ the sum; null is 0, as for a key that was never written" },
    FunctionDoc { name: "add-and-get", shape: "an integer → the sum after it" },
];
const OPTIONS: &[OptionDoc] =
    &[OptionDoc { name: "initial", summary: "the initial sum", default: "0", guess: Some(guess) }, RESULTS];
const DOCUMENTATION: &str = "`add n` adds n (which may be negative), `read` returns the sum, `add-and-get n` \
    adds n and returns the new sum. An addition with an unknown outcome may have happened or not. Reads are pure.";

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "counter",
    summary: "a counter: add, read, add-and-get",
    documentation: DOCUMENTATION,
    example: Example {
        history: r#"{"process":"a","f":"add","input":2,"call":0,"return":1,"status":"ok"}
{"process":"b","f":"add","input":3,"call":2,"return":9,"status":"ok"}
{"process":"a","f":"read","output":5,"call":3,"return":4,"status":"ok"}
{"process":"a","f":"read","output":2,"call":5,"return":6,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: FUNCTIONS,
    options: OPTIONS,
    per_key: true,
    family: "counter",
    build: |options| {
        let model = Counter { initial: options.int("initial", 0)? };
        with_results(options, model, model)
    },
};

pub(super) static PN_ENTRY: ModelEntry = ModelEntry {
    id: "pn-counter",
    summary: "a counter that goes up and down: add, read, add-and-get",
    documentation: DOCUMENTATION,
    example: Example {
        history: r#"{"process":"a","f":"add","input":2,"call":0,"return":5,"status":"ok"}
{"process":"b","f":"add","input":-3,"call":1,"return":4,"status":"ok"}
{"process":"c","f":"read","output":-3,"call":2,"return":3,"status":"ok"}
"#,
        verdict: "holds",
    },
    ..ENTRY
};

/// The sum in the output of a read.
pub(crate) fn returned_sum(output: &Value) -> Option<i64> {
    if output.is_nil() { Some(0) } else { output.as_int() }
}

/// The first sum that was returned, minus the earlier additions; each concurrent addition may be included or not. A sum
/// that stands for a lost or a failed addition is no initial value, and a counter that only grows is never negative.
fn guess(_: &dyn AnyModel, history: &History, indices: &[u32]) -> Vec<Value> {
    let reads = [answered(history, indices, "read"), answered(history, indices, "add-and-get")].concat();
    let Some((read, sum)) =
        reads.iter().min_by_key(|read| read.ret).and_then(|read| Some((*read, returned_sum(&read.output)?)))
    else {
        return Vec::new();
    };
    let is_add = |op: &&Operation| history.functions().get(op.function) != "read";
    let adds: Vec<&Operation> = indices.iter().map(|&index| history.operation(index)).filter(is_add).collect();
    let amounts = |when: &dyn Fn(&Operation) -> bool| {
        adds.iter().filter(|add| when(add)).filter_map(|add| add.input.as_int()).collect::<Vec<_>>()
    };
    let is_included = |add: &Operation| add.ret < read.call || std::ptr::eq(add, read);
    let earlier = amounts(&is_included);
    let rest = earlier.iter().copied().fold(sum, i64::wrapping_sub);
    let concurrent = subset_sums(&amounts(&|add| !is_included(add) && add.call <= read.ret));
    let failed = history.failures().iter().filter(is_add).filter(|add| add.key == read.key && add.call <= read.ret);
    let failed = subset_sums(&failed.filter_map(|add| add.input.as_int()).collect::<Vec<_>>());
    let all_earlier = sum.wrapping_sub(rest);
    let only_grows = amounts(&|_| true).iter().all(|amount| *amount >= 0);
    let is_legal = |guess: &i64| {
        let is_lost = guess.checked_neg().is_some_and(|lost| lost == all_earlier || earlier.contains(&lost));
        !(is_lost || failed.contains(guess) || (only_grows && *guess < 0))
    };
    let guesses = concurrent.into_iter().rev().map(|included| rest.wrapping_sub(included));
    guesses.filter(is_legal).map(Value::Int).collect()
}

/// The sums of all subsets of the last few amounts, in ascending order.
fn subset_sums(amounts: &[i64]) -> Vec<i64> {
    let mut sums = vec![0i64];
    for amount in amounts.iter().rev().take(MAX_CONCURRENT) {
        sums.extend(sums.clone().iter().map(|sum| sum.wrapping_add(*amount)));
    }
    sums.sort_unstable();
    sums.dedup();
    sums
}

impl Model for Counter {
    /// Wide enough that no history can make it overflow.
    type State = i128;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        match call.function {
            "add" => int_input(call).map(Op::Add),
            "add-and-get" => Ok(Op::AddAndGet(int_input(call)?, int_output(call)?)),
            "read" if call.output == Some(&Value::Nil) => Ok(Op::Read(Some(0))),
            "read" => int_output(call).map(Op::Read),
            _ => Err(unknown_function(call, "add, read, add-and-get")),
        }
    }

    fn initial(&self) -> i128 {
        self.initial.into()
    }

    fn step(&self, sum: &i128, op: &Op, next: &mut Vec<i128>) {
        let (after, answer) = match op {
            Op::Add(n) => (sum + i128::from(*n), None),
            Op::AddAndGet(n, answer) => (sum + i128::from(*n), *answer),
            Op::Read(answer) => (*sum, *answer),
        };
        if answer.is_none_or(|answer| i128::from(answer) == after) {
            next.push(after);
        }
    }

    fn after(&self, op: &Op) -> Option<Vec<i128>> {
        match op {
            Op::Read(sum) | Op::AddAndGet(_, sum) => sum.map(|sum| vec![sum.into()]),
            Op::Add(_) => None,
        }
    }

    fn is_pure(&self, op: &Op) -> bool {
        matches!(op, Op::Read(_) | Op::Add(0) | Op::AddAndGet(0, _))
    }
}
