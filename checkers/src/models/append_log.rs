//! An append-only log.
//!
//! Rule: `append v` adds v at the end and returns its offset (or null); `read from` returns all entries from that
//! offset on, as [offset, value] pairs. The first offset is 0. Unknown outcome: an `append` happened or not. Pure:
//! `read`.

use super::start::answered;
use super::values::{bad_input, bad_output, member, unknown_function};
use super::{Access, AnyModel, Call, Example, FunctionDoc, Model, ModelEntry, OptionDoc, Unsupported, erase};
use crate::history::{History, Value};

/// A log.
#[derive(Clone, Copy, Debug, Default)]
pub struct AppendLog {
    /// The offset of the first entry.
    pub first: i64,
}

/// An operation of an [`AppendLog`]; outputs are `None` when unknown.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Append(Value, Option<i64>),
    /// The first offset, and the entries.
    Read(i64, Option<Vec<(i64, Value)>>),
}

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "append-log",
    summary: "an append-only log: append, read",
    documentation: "`append v` adds v at the end and returns its offset, or null. `read from` returns every entry \
        from that offset on, as [[offset, v], …] in order; without `from`, it returns all entries. Offsets start at \
        the option `first` (0) and have no gaps. An append with an unknown outcome may have happened or not. Reads are \
        pure.",
    example: Example {
        history: r#"{"process":"a","f":"append","input":"x","output":0,"call":0,"return":1,"status":"ok"}
{"process":"b","f":"append","input":"y","output":1,"call":2,"return":3,"status":"ok"}
{"process":"a","f":"read","input":0,"output":[[0,"x"]],"call":4,"return":5,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[
        FunctionDoc { name: "append", shape: "value → offset, or null" },
        FunctionDoc { name: "read", shape: "offset → [[offset, value], …]" },
    ],
    options: &[OptionDoc { name: "first", summary: "the offset of the first entry", default: "0", guess: Some(guess) }],
    per_key: true,
    family: "append-log",
    build: |options| Ok(erase(AppendLog { first: options.int("first", 0)? })),
};

/// The lowest offset in any output.
fn guess(_: &dyn AnyModel, history: &History, indices: &[u32]) -> Vec<Value> {
    let appended = answered(history, indices, "append").into_iter().filter_map(|op| op.output.as_int());
    let read = answered(history, indices, "read")
        .into_iter()
        .filter_map(|op| entries(&op.output)?.first().map(|entry| entry.0));
    appended.chain(read).min().map(Value::Int).into_iter().collect()
}

fn entries(value: &Value) -> Option<Vec<(i64, Value)>> {
    let entry = |entry: &Value| entry.as_pair().and_then(|(offset, value)| Some((offset.as_int()?, value.clone())));
    value.as_list()?.iter().map(entry).collect()
}

impl Model for AppendLog {
    /// The offset of the first known entry, and the entries from there on.
    type State = (i64, Vec<Value>);
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        match (call.function, call.output) {
            ("append", None | Some(Value::Nil)) => Ok(Op::Append(call.input.clone(), None)),
            ("append", Some(Value::Int(offset))) => Ok(Op::Append(call.input.clone(), Some(*offset))),
            ("append", Some(_)) => Err(bad_output(call, "an offset or null")),
            ("read", output) => {
                let from = match call.input {
                    Value::Nil => self.first,
                    Value::Int(from) => *from,
                    _ => return Err(bad_input(call, "an offset")),
                };
                let pairs = || bad_output(call, "a list of [offset, value]");
                Ok(Op::Read(from, output.map(|output| entries(output).ok_or_else(pairs)).transpose()?))
            }
            _ => Err(unknown_function(call, "append, read")),
        }
    }

    fn initial(&self) -> Self::State {
        (self.first, Vec::new())
    }

    fn surely_allows(&self, ops: &[Op]) -> bool {
        let mut log: Vec<(i64, Value)> = Vec::new();
        ops.iter().all(|op| match op {
            Op::Append(value, offset) => {
                let end = self.first.saturating_add_unsigned(log.len() as u64);
                log.push((end, value.clone()));
                offset.is_none_or(|offset| offset == end)
            }
            Op::Read(from, seen) => {
                seen.as_ref().is_none_or(|seen| seen[..] == log[log.partition_point(|(offset, _)| offset < from)..])
            }
        })
    }

    fn step(&self, state: &Self::State, op: &Op, next: &mut Vec<Self::State>) {
        let (start, log) = state;
        let end = start.saturating_add_unsigned(log.len() as u64);
        match op {
            Op::Append(value, offset) if offset.is_none_or(|offset| offset == end) => {
                next.push((*start, [log, std::slice::from_ref(value)].concat()));
            }
            Op::Append(..) => {}
            Op::Read(from, seen) => {
                let skipped = usize::try_from(from.saturating_sub(*start)).unwrap_or(0).min(log.len());
                let there = log.iter().enumerate().skip(skipped).map(|(i, value)| (start + i as i64, value));
                let is_unknown = |(offset, _): &&(i64, Value)| (self.first..*start).contains(offset);
                let seen = seen.as_ref().map(|seen| seen.iter().skip_while(is_unknown));
                if seen.is_none_or(|seen| there.eq(seen.map(|(offset, value)| (*offset, value)))) {
                    next.push(state.clone());
                }
            }
        }
    }

    fn after(&self, op: &Op) -> Option<Vec<Self::State>> {
        match op {
            Op::Append(value, Some(offset)) => Some(vec![(*offset, vec![value.clone()])]),
            Op::Read(_, Some(seen)) => {
                let log = seen.iter().map(|(_, value)| value.clone()).collect();
                let mut next = Vec::new();
                self.step(&(seen.first()?.0, log), op, &mut next);
                Some(next)
            }
            Op::Append(_, None) | Op::Read(_, None) => None,
        }
    }

    fn is_pure(&self, op: &Op) -> bool {
        matches!(op, Op::Read(..))
    }

    fn accesses(&self, op: &Op) -> Option<Vec<Access>> {
        match op {
            Op::Append(value, _) => Some(member(value, None, true)),
            Op::Read(_, None) => Some(Vec::new()),
            // A read that skips the beginning does not show which entries are there.
            Op::Read(from, Some(seen)) if *from <= self.first => {
                Some(vec![Access::Members(seen.iter().map(|(_, value)| value.clone()).collect())])
            }
            Op::Read(..) => None,
        }
    }

    fn unwritten(&self) -> Value {
        Value::Bool(false)
    }

    fn noun(&self) -> &'static str {
        "log"
    }

    fn describe(&self, (_, log): &Self::State) -> String {
        Value::list(log.iter().cloned()).to_string()
    }
}
