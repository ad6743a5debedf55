//! Operation histories: the calls of clients, their responses, and when they happened.
//!
//! A [`History`] is an immutable list of [`Operation`]s with interned function and process names. A [`HistoryBuilder`]
//! creates it from events (`invoke`, then `ok`, `fail` or `info`) or from complete operations. This module does not
//! read files or clocks; the parser of the input creates the [`Value`]s.

mod builder;
#[doc(hidden)]
pub mod commands;
mod declaration;
#[doc(hidden)]
pub mod digests;
mod faults;
mod forget;
mod numbers;
mod operation;
mod ordering;
mod part;
mod recording;
mod selection;
mod steps;
mod ties;
mod value;

pub use builder::{Complete, Completion, HistoryBuilder, Malformed};
#[doc(hidden)]
pub use declaration::Declaration;
#[doc(hidden)]
pub use faults::{FaultTally, MarkedFault, Success, Successes};
pub(crate) use numbers::Numbers;
pub use operation::{OPEN, Operation, Status};
#[doc(hidden)]
pub use recording::{Crossing, Loss, Period, Placement, Recording};
pub(crate) use selection::Selected;
pub(crate) use steps::{
    Action, LIST, NIL, Step, Steps, commit_version, is_insert, parts, predicate_read, step_name, steps, without_commit,
};
pub(crate) use ties::LineOrder;
pub use value::{Float, Value};

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A list of distinct names, addressed by index.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Names(Vec<Arc<str>>);

impl Names {
    /// The name at an index that came from this list.
    pub fn get(&self, index: u32) -> &str {
        &self.0[index as usize]
    }

    /// The index of a name.
    pub fn find(&self, name: &str) -> Option<u32> {
        self.0.iter().position(|known| &**known == name).map(|index| index as u32)
    }

    /// All names, in order of first appearance.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &str> {
        self.0.iter().map(|name| &**name)
    }

    /// How many there are.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn push(&mut self, name: Arc<str>) -> u32 {
        self.0.push(name);
        (self.0.len() - 1) as u32
    }
}

/// What the file of a history leaves open, so that its reader had to choose.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[doc(hidden)]
pub struct Unstated {
    /// Whether an absent key reads as null or as `""`. [`History::initial`] is a guess.
    pub absent_value: bool,
    /// The unit of times. They give an order, but no durations.
    pub time_unit: bool,
    /// Whether values such as `[1 5]` are a key and a value. They are not split, since some event has no such pair.
    pub pairs: bool,
}

/// An immutable list of operations: first those that may have happened, then those that failed. Both parts keep the
/// order in which they were given (for events: the order of the calls).
///
/// Verdicts refer to an operation by its index. [`History::operations`] excludes failed operations; use
/// [`History::failures`] for those.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    /// Failed operations last.
    all: Vec<Operation>,
    functions: Names,
    processes: Names,
    times: Vec<(i64, i64)>,
    positions: Vec<u64>,
    /// May be shorter than `all`.
    fields: Vec<Value>,
    failed: usize,
    initial: Option<Value>,
    unstated: Unstated,
    begins_late: bool,
    recording: Recording,
    is_sampled: bool,
    plain: bool,
    pending: usize,
    /// By process; empty if clocks are exact.
    slack: Vec<i64>,
    /// By how much the corrections of any two clocks may differ.
    skew: i64,
    /// By process: whether it orders no ties. Empty if all do.
    inferred: Vec<bool>,
    line_order: ties::LineOrderCache,
    steps: Arc<Steps>,
    /// By operation: see [`History::forget_reads`].
    forgotten: BTreeMap<u32, BTreeSet<Value>>,
    /// See [`History::has_whole_values`].
    has_whole_values: bool,
    faults: Vec<MarkedFault>,
}

/// A correction of more than 18 years could overflow.
const FAR: i64 = 1 << 59;

/// The position of an operation if the reader did not provide one.
const NOWHERE: u64 = u64::MAX;

/// Whether a function of a key-value store acts on several keys at once.
#[doc(hidden)]
pub fn is_joint(function: &str) -> bool {
    matches!(function, "list" | "delete-range" | "multi-get" | "multi-put" | "multi-delete")
}

impl History {
    /// Whether it has listings or other operations of a key-value store on several keys, so that its keys are not independent.
    #[doc(hidden)]
    pub fn joins_keys(&self) -> bool {
        self.functions.iter().any(is_joint)
    }

    /// The operations that happened or may have happened.
    pub fn operations(&self) -> &[Operation] {
        &self.all[..self.len()]
    }

    /// The operations that failed. Their indices follow those of the others: the first is at [`History::len`].
    pub fn failures(&self) -> &[Operation] {
        &self.all[self.len()..]
    }

    /// The operation at an index, failed or not.
    pub fn operation(&self, index: u32) -> &Operation {
        &self.all[index as usize]
    }

    /// The indices of all operations in order of their calls, including failed ones: the order for writing them.
    pub fn by_call(&self) -> impl Iterator<Item = usize> {
        let (mut happened, mut failed) = ((0..self.len()).peekable(), (self.len()..self.all.len()).peekable());
        std::iter::from_fn(move || match (happened.peek(), failed.peek()) {
            (Some(&one), Some(&other)) if self.all[other].call < self.all[one].call => failed.next(),
            (None, _) => failed.next(),
            _ => happened.next(),
        })
    }

    /// The same operations for clocks that differ by up to `nanos`: see [`History::with_clocks`].
    #[must_use]
    pub(crate) fn with_uncertain_clocks(&self, nanos: i64) -> Self {
        self.with_clocks(&vec![(0, nanos); self.processes.len()])
    }

    /// The same operations if the clock of each process needs a correction between two bounds: an operation comes before
    /// one of another process only if it does so for all corrections. Operations of one process keep their order. Without
    /// recorded times, operations of different processes have no order at all.
    #[must_use]
    pub(crate) fn with_clocks(&self, corrections: &[(i64, i64)]) -> Self {
        let mut history = self.clone();
        for (op, &(call, ret)) in history.all.iter_mut().zip(&self.times) {
            (op.call, op.ret) = (call, if op.ret == OPEN { OPEN } else { ret.max(call) });
        }
        let calls = || history.all.iter().map(|op| op.call);
        let last = history.all.iter().map(|op| if op.ret == OPEN { op.call } else { op.ret }).max();
        // If clocks may differ by more than this, more changes nothing.
        let most = last.zip(calls().min()).map_or(0, |(last, first)| last.saturating_sub(first).saturating_add(1));
        let bounds = |&(least, greatest): &(i64, i64)| match self.times.is_empty() {
            true => (0, most),
            false if least > -FAR && greatest < FAR => (least, greatest),
            false => (least.clamp(-most, most), greatest.clamp(-most, most)),
        };
        let corrections: Vec<(i64, i64)> = corrections.iter().map(bounds).collect();
        for op in &mut history.all {
            let (least, greatest) = corrections[op.process as usize];
            op.call = op.call.saturating_add(least);
            op.ret = if op.ret == OPEN { OPEN } else { op.ret.saturating_add(greatest).min(OPEN - 1) };
        }
        history.slack = corrections.iter().map(|(least, greatest)| greatest - least).collect();
        let (least, greatest) = (corrections.iter().map(|it| it.0).min(), corrections.iter().map(|it| it.1).max());
        history.skew = greatest.zip(least).map_or(0, |(greatest, least)| greatest.saturating_sub(least));
        history.plain = false;
        history
    }

    /// The same operations with other times of call and return, failed ones last.
    #[must_use]
    pub(crate) fn with_times(&self, times: &[(i64, i64)]) -> Self {
        let mut history = self.clone();
        for (op, &(call, ret)) in history.all.iter_mut().zip(times) {
            (op.call, op.ret) = (call, if op.ret == OPEN { OPEN } else { ret });
        }
        (history.plain, history.slack) = (false, Vec::new());
        history
    }

    /// The same operations with other numbers for the values of their steps.
    #[must_use]
    pub(crate) fn with_steps(&self, steps: Steps) -> Self {
        Self { steps: Arc::new(steps), ..self.clone() }
    }

    /// Reads the steps of all transactions, after their operations have changed.
    fn read_steps_again(&mut self) {
        if let Some(txn) = self.functions.find("txn") {
            let mut steps = steps::StepsBuilder::new();
            for (index, operation) in self.all.iter().enumerate().filter(|(_, operation)| operation.function == txn) {
                steps.add(index, operation);
            }
            self.steps = Arc::new(steps.finish(self.all.len(), |_| {}));
        }
    }

    /// The same history if some operations that are no transactions had returned something else.
    pub(crate) fn with_results(&self, results: impl IntoIterator<Item = (u32, Value)>) -> Self {
        let mut history = self.clone();
        results.into_iter().for_each(|(index, result)| history.all[index as usize].output = result);
        history
    }

    /// The same operations without any order, not even that of a process.
    #[must_use]
    pub(crate) fn without_order(&self) -> Self {
        let mut history = self.clone();
        for op in &mut history.all {
            (op.call, op.ret) = (0, if op.ret == OPEN { OPEN } else { 1 });
        }
        (history.plain, history.slack) = (false, Vec::new());
        history
    }

    /// How much longer than recorded the operations of a process take, because its clock is uncertain.
    pub(crate) fn slack(&self, process: u32) -> i64 {
        self.slack.get(process as usize).copied().unwrap_or(0)
    }

    /// By how much the recorded times of two processes may be wrong against each other.
    pub(crate) fn skew(&self) -> i64 {
        self.skew
    }

    /// Whether the clock of any process is uncertain.
    pub(crate) fn has_slack(&self) -> bool {
        self.slack.iter().any(|&slack| slack > 0)
    }

    /// Whether one operation returned before another was called; those of one process may touch.
    pub(crate) fn returned_before(&self, earlier: u32, later: u32) -> bool {
        let (first, then) = (self.operation(earlier), self.operation(later));
        let own_ret = first.ret.saturating_sub(self.slack(first.process));
        let is_own_next = first.process == then.process
            && first.ret != OPEN
            && (own_ret < then.call || (own_ret == then.call && self.orders_ties(first.process)))
            && (first.call, earlier) < (then.call, later);
        first.status == Status::Ok && (first.ret < then.call || is_own_next)
    }

    /// Function names (`read`, `write`, …).
    pub fn functions(&self) -> &Names {
        &self.functions
    }

    /// Process names.
    pub fn processes(&self) -> &Names {
        &self.processes
    }

    /// The name of an operation's function, failed or not.
    pub fn function(&self, index: usize) -> &str {
        self.functions.get(self.all[index].function)
    }

    /// The name of an operation's process, failed or not.
    pub fn process(&self, index: usize) -> &str {
        self.processes.get(self.all[index].process)
    }

    /// The recorded times of call and return in nanoseconds, if there are any. They are for display only; the order is
    /// given by [`Operation::call`] and [`Operation::ret`]. The return of a pending operation is [`OPEN`].
    pub fn time_ns(&self, index: usize) -> Option<(i64, i64)> {
        self.times.get(index).copied()
    }

    /// The position of the operation (for events: of its call) in the input: a line, a byte offset or a span, depending
    /// on the reader ([`HistoryBuilder::set_position`]).
    pub fn position(&self, index: usize) -> Option<u64> {
        self.positions.get(index).copied().filter(|&position| position != NOWHERE)
    }

    /// The other fields of an operation's record, as a map; [`Value::Nil`] if the reader kept none
    /// ([`HistoryBuilder::set_fields`]).
    pub fn fields(&self, index: usize) -> &Value {
        self.fields.get(index).unwrap_or(&Value::Nil)
    }

    /// The number of operations, without the failed ones.
    pub fn len(&self) -> usize {
        self.all.len() - self.failed
    }

    /// Whether there are no operations to check.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The number of operations that never returned.
    pub fn pending(&self) -> usize {
        self.pending
    }

    /// The initial value of objects, if the input format states it.
    pub fn initial(&self) -> Option<&Value> {
        self.initial.as_ref()
    }

    #[doc(hidden)]
    pub fn unstated(&self) -> Unstated {
        self.unstated
    }

    #[doc(hidden)]
    #[must_use]
    pub fn with_unstated(self, unstated: Unstated) -> Self {
        Self { unstated, ..self }
    }

    /// [`History::time_ns`] for reports: `None` unless the times are known to be nanoseconds.
    #[doc(hidden)]
    pub fn stated_time_ns(&self, index: usize) -> Option<(i64, i64)> {
        if self.unstated.time_unit { None } else { self.time_ns(index) }
    }

    /// Whether the recorder says that a map in the input of a write is the value, and not the arguments of the call.
    #[doc(hidden)]
    pub fn has_whole_values(&self) -> bool {
        self.has_whole_values
    }

    /// Marks a history that was recorded from a system that was already running, as traces are: each key may have had a
    /// value of its own when it began.
    #[must_use]
    pub fn beginning_late(self) -> Self {
        Self { begins_late: true, ..self }
    }

    /// [`History::beginning_late`], with what is known about the recording.
    #[doc(hidden)]
    #[must_use]
    pub fn recorded(self, recording: Recording) -> Self {
        Self { recording, ..self.beginning_late() }
    }

    /// How it was recorded.
    #[doc(hidden)]
    pub fn recording(&self) -> &Recording {
        &self.recording
    }

    /// Whether an operation may have taken effect before some that were cut off.
    pub(crate) fn began_before_excerpt(&self, index: u32) -> bool {
        let call = self.time_ns(index as usize).map_or(self.operation(index).call, |(call, _)| call);
        self.recording.since.is_some_and(|since| call < since)
    }

    /// Marks a history that has only a sample of the operations.
    #[doc(hidden)]
    #[must_use]
    pub fn sampled(self, is_sampled: bool) -> Self {
        Self { is_sampled, ..self }
    }

    pub(crate) fn is_sampled(&self) -> bool {
        self.is_sampled
    }

    /// The same operations with other names of their functions. Several may get the same name.
    #[must_use]
    pub fn with_function_names(&self, rename: impl Fn(&str) -> &str) -> Self {
        let mut history = Self { functions: Names::default(), ..self.clone() };
        let names = &mut history.functions;
        let ids: Vec<u32> = self
            .functions
            .iter()
            .map(rename)
            .map(|name| names.find(name).unwrap_or_else(|| names.push(name.into())))
            .collect();
        history.all.iter_mut().for_each(|operation| operation.function = ids[operation.function as usize]);
        history.read_steps_again();
        history
    }

    /// See [`History::beginning_late`].
    pub(crate) fn begins_late(&self) -> bool {
        self.begins_late
    }

    /// Whether operations are in order of their calls, and each process calls strictly after its previous return, so
    /// that equal times need no special handling.
    pub(crate) fn has_plain_times(&self) -> bool {
        self.plain
    }

    /// The steps of transactions.
    pub(crate) fn steps(&self) -> &Steps {
        &self.steps
    }

    /// The number of failed operations.
    pub fn failed(&self) -> usize {
        self.failed
    }
}
