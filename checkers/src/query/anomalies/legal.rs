//! The results that a read of a register could have returned.
//!
//! ```text
//! put 2 ├──┤
//! put 3        ├──┤
//! get → 1    ├───────┤
//! ```
//!
//! A search fails when the read returns, and by then the value is 3. But 2 was legal too. A result is legal if the history up to
//! the read's return is linearizable with it, so each value that may have been current is tried in turn.

use super::{Violated, short};
use crate::budget::Budget;
use crate::history::{Complete, Completion, History, HistoryBuilder, Value};
use crate::models::{Access, CasRegister, Kv, Register};
use crate::properties::linearizability::{Engine, decide_with, refused};
use crate::verdict::{Counterexample, Verdict};
use std::collections::BTreeSet;
use std::fmt;

/// The limits for all trials of one read together.
const MAX_OPERATIONS: usize = 200_000;
const MAX_STEPS: u64 = 1_000_000;

/// All legal results of a read; at least two.
pub(super) struct LegalResults {
    read: u32,
    values: BTreeSet<Value>,
}

impl LegalResults {
    /// Lets the argument name these, in place of the values at the read's return.
    pub(super) fn state_in(&self, example: &mut Counterexample, history: &History) {
        let step = refused(history, self.read, true, &format!("the value was {self}"));
        match example.because.iter_mut().find(|known| known.kind == step.kind && known.from == step.from) {
            Some(known) => *known = step,
            None => example.because.push(step),
        }
    }
}

impl fmt::Display for LegalResults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut values: Vec<String> = self.values.iter().map(short).collect();
        let last = values.pop().unwrap_or_default();
        write!(f, "{} or {last}", values.join(", "))
    }
}

/// An operation as one of a [`CasRegister`].
struct RegisterCall {
    index: u32,
    function: &'static str,
    input: Value,
    output: Value,
    /// The value that it wrote or saw.
    leaves: Option<Value>,
}

/// `None` if there are fewer than two, or if they can't all be found within the limits.
pub(super) fn results(object: &Violated<'_>, read: u32, budget: &Budget) -> Option<LegalResults> {
    let model = object.model.as_any();
    let is_register = model.is::<Kv>() || model.is::<Register>() || model.is::<CasRegister>();
    if !is_register || object.history.has_slack() || register_call(object, read)?.function != "read" {
        return None;
    }
    let prefix = object.indices.iter().filter(|&&index| !object.precedes(read, index));
    let prefix: Vec<_> =
        prefix.take(MAX_OPERATIONS).map(|&index| register_call(object, index)).collect::<Option<_>>()?;

    let starts = starts(object, &prefix, read);
    let candidates = candidates(object, &prefix, read, &starts);
    let trials = starts.len() * candidates.len();
    if candidates.len() < 2 || trials * prefix.len() > MAX_OPERATIONS {
        return None;
    }

    let budget = budget.for_explanation(Some(MAX_STEPS / trials as u64), 0);
    let mut values = BTreeSet::new();
    for candidate in candidates {
        let history = with_result(object, &prefix, read, &candidate)?;
        let indices = Vec::from_iter(0..history.len() as u32);
        for initial in starts.iter().cloned() {
            match decide_with(&CasRegister { initial }, &history, &Value::Nil, &indices, Engine::Auto, &budget) {
                Verdict::Holds(_) => drop(values.insert(candidate.clone())),
                Verdict::Violated(_) => {}
                Verdict::Unknown(_) => return None,
            }
        }
    }

    // The read may be wrong only together with later operations.
    let is_wrong = !values.contains(&object.history.operation(read).output);
    (is_wrong && values.len() > 1).then_some(LegalResults { read, values })
}

fn register_call(object: &Violated<'_>, index: u32) -> Option<RegisterCall> {
    let operation = object.history.operation(index);
    let accesses = object.model.footprint(object.history, index).ok()??;
    let leaves = match accesses.last() {
        Some(Access::Read { value, .. } | Access::Write { value, .. }) => Some(value.clone()),
        _ => None,
    };

    let (function, input, output) = match &accesses[..] {
        _ if object.history.function(index as usize) == "cas" => {
            ("cas", operation.input.clone(), leaves.is_some().into())
        }
        [Access::Write { value, .. }] => ("write", value.clone(), Value::Nil),
        _ => ("read", Value::Nil, operation.output.clone()),
    };
    Some(RegisterCall { index, function, input, output, leaves })
}

/// The initial value; if it is not recorded, those that the first reads suggest.
fn starts(object: &Violated<'_>, prefix: &[RegisterCall], read: u32) -> BTreeSet<Value> {
    let stated = object.options.get("initial");
    let mut starts = BTreeSet::new();
    if stated.is_none()
        && (object.begins_late || object.example.because.iter().any(|step| step.kind == "initial-value"))
    {
        let others = prefix.iter().filter(|call| call.index != read && call.leaves.is_some());
        let first = others.clone().map(|call| call.index).min_by_key(|&index| object.history.operation(index).ret);
        let early = others.filter(|call| first.is_none_or(|first| !object.precedes(first, call.index)));
        starts.extend(early.filter(|call| call.function == "read").map(|call| call.output.clone()));
    }
    if starts.is_empty() {
        starts.insert(stated.cloned().unwrap_or_else(|| object.model.blank()));
    }
    starts
}

/// The values that no completed write had certainly replaced when the read was called.
fn candidates(object: &Violated<'_>, prefix: &[RegisterCall], read: u32, starts: &BTreeSet<Value>) -> BTreeSet<Value> {
    let writes = prefix.iter().filter(|call| call.function != "read" && call.leaves.is_some());
    let completed = writes.clone().map(|write| write.index).filter(|&write| object.precedes(write, read));
    let last = completed.max_by_key(|&write| object.history.operation(write).call);

    let current = writes.filter(|write| last.is_none_or(|last| !object.precedes(write.index, last)));
    let initial = starts.iter().filter(|_| last.is_none()).cloned();
    current.filter_map(|write| write.leaves.clone()).chain(initial).collect()
}

/// The history up to the return of the read, which has another result.
fn with_result(object: &Violated<'_>, prefix: &[RegisterCall], read: u32, result: &Value) -> Option<History> {
    let end = object.history.operation(read).ret;
    let mut builder = HistoryBuilder::new();
    for call in prefix {
        let operation = object.history.operation(call.index);
        let has_returned = object.is_ok(call.index) && operation.ret <= end;
        let completion = match has_returned {
            true if call.index == read => Completion::Ok(result.clone()),
            true => Completion::Ok(call.output.clone()),
            false if call.function == "read" || call.leaves.is_none() => continue,
            false => Completion::Info,
        };

        let complete = Complete {
            process: object.history.process(call.index as usize),
            function: call.function,
            key: Value::Nil,
            input: call.input.clone(),
            call: operation.call,
            ret: has_returned.then_some(operation.ret),
            completion,
        };
        builder.operation(complete).ok()?;
    }
    Some(builder.finish())
}
