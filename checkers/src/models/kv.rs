//! One key of a key-value store.
//!
//! Rule: `get` returns the value, or null (or the option `initial`) if the key is absent; `put` replaces it; `append`
//! appends text to it (to "" if the key is absent); `delete` removes the key; `cas [old, new]` works as in a
//! cas-register. Unknown outcome: a change happened or not. Pure: `get`, and a `cas` that returned false.

use super::cas_register::{Op as Plain, one_value_methods};
use super::first_observations::initial_values;
use super::redis::{EVICTS, RETRIES};
use super::results::{DELETES, RESULTS, with_results};
use super::several_keys;
use super::values::{appended, bad_input, cas, saw, unknown_function};
use super::{Access, Call, Example, FunctionDoc, Model, ModelEntry, OptionDoc, Options, Unsupported};
use crate::history::Value;
use foldhash::fast::FixedState;
use hashbrown::HashMap;
use std::collections::BTreeSet;

/// One key of a key-value store.
#[derive(Clone, Debug, Default)]
pub struct Kv {
    /// The value that `get` returns for an absent key.
    pub initial: Value,
}

/// An operation of a [`Kv`]. A `delete` writes the initial value.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Plain(Plain),
    Append(Value),
}

impl Op {
    pub(super) fn step(&self, state: &Value) -> Option<Value> {
        match self {
            Self::Plain(op) => op.step(state),
            Self::Append(tail) => Some(appended(state, tail)),
        }
    }

    /// `None` for an append: the new value depends on the old one, which is unknown.
    fn plain(&self) -> Option<&Plain> {
        if let Self::Plain(op) = self { Some(op) } else { None }
    }

    pub(super) fn after(&self) -> Option<Vec<Value>> {
        self.plain()?.after()
    }

    pub(super) fn is_pure(&self) -> bool {
        self.plain().is_some_and(Plain::is_pure)
    }

    pub(super) fn accesses(&self) -> Option<Vec<Access>> {
        self.plain()?.accesses()
    }

    /// The text that it puts or appends; `Some(None)` if it only reads, and `None` if it changes the value otherwise.
    fn text(&self) -> Option<Option<&str>> {
        match self {
            Self::Plain(Plain::Read(_)) => Some(None),
            Self::Plain(Plain::Write(value)) | Self::Append(value) => value.as_str().map(Some),
            Self::Plain(Plain::Cas(..)) => None,
        }
    }
}

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "kv",
    summary: "a key-value store: get, put, append, delete, cas, list and other operations on several keys",
    documentation: "`get` returns the key's value, or null if the key is absent; `put` replaces it; `append` \
        appends text to it (an absent key counts as empty text, any other value as its text); `delete` removes the \
        key, and may return whether it found it; `cas [old, new]` works as in cas-register. The option `initial` sets the value that `get` returns for an \
        absent key; Porcupine's kv histories need `initial=\"\"`. Changes with an unknown outcome may have happened or \
        not. Reads and failed cas are pure. `list`, `delete-range` and the `multi-` operations act on all their keys at one \
        moment; keys that none of them joins are checked apart.",
    example: Example {
        history: concat!(
            r#"{"process":"a","f":"put","key":"x","input":"1","call":0,"return":3,"status":"ok"}"#,
            "\n",
            r#"{"process":"b","f":"append","key":"x","input":"2","call":1,"return":2,"status":"ok"}"#,
            "\n",
            r#"{"process":"b","f":"get","key":"x","output":"12","call":4,"return":5,"status":"ok"}"#,
            "\n",
        ),
        verdict: "holds",
    },
    functions: &[
        FunctionDoc { name: "get", shape: "→ value, or null when absent" },
        FunctionDoc { name: "put", shape: "value" },
        FunctionDoc { name: "append", shape: "text" },
        FunctionDoc { name: "delete", shape: "" },
        FunctionDoc { name: "cas", shape: "[old, new] → true or false" },
        several_keys::LIST,
        several_keys::DELETE_RANGE,
        several_keys::MULTI_GET,
        several_keys::MULTI_PUT,
        several_keys::MULTI_DELETE,
    ],
    options: &[
        OptionDoc {
            name: "initial",
            summary: "the value of an absent key",
            default: "null",
            guess: Some(initial_values),
        },
        RESULTS,
        DELETES,
        Options::SILENCE,
        several_keys::CONTENTS,
        EVICTS,
        RETRIES,
    ],
    per_key: true,
    family: "kv",
    build: |options| {
        options.silence().ok_or((Options::SILENCE.name, "a whole number of seconds"))?;
        if options.get(EVICTS.name).is_some_and(|value| value.as_bool().is_none()) {
            return Err((EVICTS.name, "true or false"));
        }
        options.whole_number(&RETRIES).ok_or((RETRIES.name, "a whole number, 0 or more"))?;
        let model = Kv { initial: options.value("initial") };
        super::map::for_kv(options)?.map_or_else(|| with_results(options, model.clone(), model), Ok)
    },
};

impl Model for Kv {
    type State = Value;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        match call.function {
            "get" => Ok(Op::Plain(Plain::Read(call.output.cloned()))),
            "put" => Ok(Op::Plain(Plain::Write(call.input.clone()))),
            "append" if call.input.as_str().is_some() => Ok(Op::Append(call.input.clone())),
            "append" => Err(bad_input(call, "text")),
            "delete" => Ok(Op::Plain(Plain::Write(self.initial.clone()))),
            "cas" => cas(call).map(|(old, new, done)| Op::Plain(Plain::Cas(old, new, done))),
            _ => Err(unknown_function(call, "get, put, append, delete, cas")),
        }
    }

    one_value_methods!();

    fn all_accesses(&self, ops: &[Op]) -> Vec<Option<Vec<Access>>> {
        match appended_accesses(ops, &self.initial) {
            Some(found) => found.into_iter().map(Some).collect(),
            None => ops.iter().map(|op| self.accesses(op)).collect(),
        }
    }
}

/// What each operation of a key read and wrote, with the number of the writing operation as the value. `None` if a value
/// does not consist of the written texts, or in more than one way.
///
/// A single `append` does not tell which value it leaves. If all texts that are put and appended differ, every value that
/// was read does: it consists of one text that was put, if any, and of those that were appended after it.
fn appended_accesses(ops: &[Op], initial: &Value) -> Option<Vec<Vec<Access>>> {
    let is_empty = initial.is_nil() || initial.as_str() == Some("");
    let has_append = ops.iter().any(|op| matches!(op, Op::Append(_)));
    if !is_empty || !has_append {
        return None;
    }
    let mut texts =
        Texts { ops, ids: HashMap::default(), lengths: BTreeSet::new(), before: vec![Vec::new(); ops.len()] };
    for (at, op) in ops.iter().enumerate() {
        if let Some(text) = op.text()? {
            texts.lengths.insert(text.len());
            if text.is_empty() || texts.ids.insert(text, at).is_some() {
                return None;
            }
        }
    }
    let place = || Value::Nil;
    let value = |writer: Option<usize>| writer.map_or_else(|| initial.clone(), |writer| Value::Int(writer as i64));
    let (mut last, mut accesses) = (Last { text: "", ends: Vec::new() }, Vec::with_capacity(ops.len()));
    for op in ops {
        accesses.push(match op {
            Op::Plain(Plain::Read(Some(seen))) if seen != initial => {
                let text = seen.as_str().filter(|text| !text.is_empty())?;
                saw(Some(&value(Some(texts.writer(text, &mut last)?))))
            }
            Op::Plain(Plain::Read(seen)) => saw(seen.as_ref()),
            _ => Vec::new(),
        });
    }
    for (at, op) in ops.iter().enumerate().filter(|(_, op)| !matches!(op, Op::Plain(Plain::Read(_)))) {
        debug_assert!(op.text().is_some(), "others are refused above");
        // Different values before it contradict each other, which is for the property to find.
        let reads = texts.before[at].iter().map(|&before| Access::Read { place: place(), value: value(before) });
        accesses[at] = reads.chain([Access::Write { place: place(), value: value(Some(at)) }]).collect();
    }
    Some(accesses)
}

struct Texts<'a> {
    ops: &'a [Op],
    /// The operation that wrote each text.
    ids: HashMap<&'a str, usize, FixedState>,
    lengths: BTreeSet<usize>,
    /// For each append: the writers of the values that it was seen to extend; `None` is the initial value.
    before: Vec<Vec<Option<usize>>>,
}

/// The value that was taken apart last, because the next one usually begins with it.
struct Last<'a> {
    text: &'a str,
    /// Where each of its texts ends, and who wrote it.
    ends: Vec<(usize, usize)>,
}

impl<'a> Texts<'a> {
    /// The operation that left a value.
    fn writer(&mut self, text: &'a str, last: &mut Last<'a>) -> Option<usize> {
        if last.text.starts_with(text) {
            let at = last.ends.binary_search_by_key(&text.len(), |end| end.0).ok()?;
            return Some(last.ends[at].1);
        }
        if !text.starts_with(last.text) {
            last.ends.clear();
        }
        // Near the old end, a longer text may fit now.
        let settled = last.text.len().saturating_sub(self.lengths.last().copied().unwrap_or(0));
        last.ends.truncate(last.ends.partition_point(|end| end.0 <= settled));
        last.text = text;
        loop {
            let (end, writer) = last.ends.last().map_or((0, None), |&(end, writer)| (end, Some(writer)));
            if end == text.len() {
                return writer;
            }
            let fitting = self.lengths.iter().filter_map(|length| self.ids.get(text.get(end..end + length)?));
            let [next] = fitting.copied().collect::<Vec<usize>>()[..] else { return None };
            match &self.ops[next] {
                Op::Append(_) if self.before[next].contains(&writer) => {}
                Op::Append(_) => self.before[next].push(writer),
                _ if writer.is_some() => return None,
                _ => {}
            }
            last.ends.push((end + self.ops[next].text()??.len(), next));
        }
    }
}
