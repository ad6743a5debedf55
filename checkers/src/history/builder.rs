//! Builds a history from events or from complete operations.
//!
//! With events, the order of the calls of `invoke` and `complete` defines the order of the history, and times are only
//! informative. With complete operations, `call` and `ret` define it. Use only one of the two for a history.

use super::steps::StepsBuilder;
use super::{History, NOWHERE, OPEN, Operation, Status, Value};
use foldhash::fast::FixedState;
use hashbrown::HashMap;
use std::fmt;
use std::sync::Arc;

/// How an invoked operation ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Completion {
    /// It succeeded with this output.
    Ok(Value),
    /// It certainly did not happen.
    Fail,
    /// The outcome is unknown.
    Info,
}

/// A complete operation, the input of [`HistoryBuilder::operation`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Complete<'a> {
    /// The client process.
    pub process: &'a str,
    /// The function, such as `read`.
    pub function: &'a str,
    /// The key; nil if the history has only one object.
    pub key: Value,
    /// The input; nil if there is none.
    pub input: Value,
    /// The time of the call.
    pub call: i64,
    /// `None` if it never returned.
    pub ret: Option<i64>,
    /// The outcome.
    pub completion: Completion,
}

/// Why an event or operation was rejected. The caller knows the line that it came from. A history with a missing event
/// can neither prove nor disprove a violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Malformed {
    /// A process called a function while its previous operation was still pending.
    StillOpen {
        /// The process.
        process: String,
        /// The function of its pending operation.
        function: String,
    },
    /// A completion without a call.
    NotCalled {
        /// The process.
        process: String,
        /// The function that returned.
        function: String,
    },
    /// A completion with a different function than the call.
    OtherFunction {
        /// The process.
        process: String,
        /// The function that it called.
        called: String,
        /// The function that returned.
        completed: String,
    },
    /// A return before the call.
    ReturnBeforeCall {
        /// The process.
        process: String,
        /// The function.
        function: String,
    },
}

impl fmt::Display for Malformed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::StillOpen { process, function } => {
                write!(f, "process {process} calls `{function}` while its previous operation is still open")
            }
            Self::NotCalled { process, function } => {
                write!(f, "process {process} completes `{function}`, which it never called")
            }
            Self::OtherFunction { process, called, completed } => {
                write!(f, "process {process} completes `{completed}`, but its open operation is `{called}`")
            }
            Self::ReturnBeforeCall { process, function } => {
                write!(f, "`{function}` of process {process} returns before it was called")
            }
        }
    }
}

impl std::error::Error for Malformed {}

/// Collects events or operations into a [`History`].
///
/// ```
/// use causet_checkers::history::{Completion, HistoryBuilder, Value};
/// let mut builder = HistoryBuilder::new();
/// builder.invoke("c1", "write", Value::Nil, Value::Int(3), None)?;
/// builder.complete("c1", "write", Completion::Ok(Value::Nil), None)?;
/// assert_eq!(builder.finish().len(), 1);
/// # Ok::<(), causet_checkers::history::Malformed>(())
/// ```
#[derive(Default)]
pub struct HistoryBuilder {
    history: History,
    function_ids: HashMap<Arc<str>, u32, FixedState>,
    process_ids: HashMap<Arc<str>, u32, FixedState>,
    /// By process: the index of its pending operation.
    open: Vec<Option<usize>>,
    events: i64,
    untimed: bool,
    /// By process: the time of its last return.
    returned: Vec<i64>,
    /// Whether times are not plain.
    tangled: bool,
    /// The current position of the reader.
    position: Option<u64>,
    /// The other fields of the record that is added next.
    fields: Option<Value>,
    /// The index of the function `txn`, and the steps of its calls.
    transactions: Option<(u32, Box<StepsBuilder>)>,
}

impl HistoryBuilder {
    /// Creates an empty builder.
    pub fn new() -> Self {
        Self::default()
    }

    /// The number of events and operations that were added.
    pub fn len(&self) -> usize {
        self.history.all.len()
    }

    /// Whether nothing was added yet.
    pub fn is_empty(&self) -> bool {
        self.history.all.is_empty()
    }

    /// Whether an operation with this function was added.
    pub fn has_function(&self, name: &str) -> bool {
        self.function_ids.contains_key(name)
    }

    fn function_id(&mut self, name: &str) -> u32 {
        if let Some(id) = self.function_ids.get(name) {
            return *id;
        }
        let name: Arc<str> = name.into();
        let id = self.history.functions.push(name.clone());
        if &*name == "txn" {
            self.transactions = Some((id, Box::new(StepsBuilder::new())));
        }
        self.function_ids.insert(name, id);
        id
    }

    fn process_id(&mut self, name: &str) -> u32 {
        if let Some(id) = self.process_ids.get(name) {
            return *id;
        }
        let name: Arc<str> = name.into();
        let id = self.history.processes.push(name.clone());
        self.process_ids.insert(name, id);
        self.open.push(None);
        self.returned.push(i64::MIN);
        id
    }

    fn tick(&mut self, time: Option<i64>) -> (i64, i64) {
        self.untimed |= time.is_none();
        self.events += 1;
        (self.events, time.unwrap_or(0))
    }

    fn note_call(&mut self, process: u32, call: i64) {
        let last = self.history.all.last().map_or(i64::MIN, |last| last.call);
        self.tangled |= call <= self.returned[process as usize] || call < last;
    }

    /// A process calls `function`.
    ///
    /// # Errors
    /// [`Malformed::StillOpen`] if its previous operation has not completed; the builder is unchanged.
    pub fn invoke(
        &mut self,
        process: &str,
        function: &str,
        key: Value,
        input: Value,
        time: Option<i64>,
    ) -> Result<(), Malformed> {
        let process_id = self.process_id(process);
        if self.open[process_id as usize].is_some() {
            return Err(Malformed::StillOpen { process: process.into(), function: function.into() });
        }
        let function = self.function_id(function);
        let (call, time) = self.tick(time);
        self.note_call(process_id, call);
        self.open[process_id as usize] = Some(self.history.all.len());
        self.push(
            (time, OPEN),
            Operation {
                key,
                input,
                output: Value::Nil,
                call,
                ret: OPEN,
                function,
                process: process_id,
                status: Status::Info,
            },
        );
        Ok(())
    }

    /// Completes the pending operation of a process.
    ///
    /// # Errors
    /// [`Malformed::NotCalled`] and [`Malformed::OtherFunction`]; the builder is unchanged.
    pub fn complete(
        &mut self,
        process: &str,
        function: &str,
        completion: Completion,
        time: Option<i64>,
    ) -> Result<(), Malformed> {
        let process_id = self.process_id(process) as usize;
        let Some(index) = self.open[process_id] else {
            return Err(Malformed::NotCalled { process: process.into(), function: function.into() });
        };
        let called = self.history.function(index);
        if called != function {
            return Err(Malformed::OtherFunction {
                process: process.into(),
                called: called.into(),
                completed: function.into(),
            });
        }
        let (ret, time) = self.tick(time);
        assert!(ret > self.history.all[index].call, "events are numbered in their order");
        self.open[process_id] = None;
        self.add_fields(index, true);
        self.history.pending -= usize::from(completion != Completion::Info);
        match completion {
            Completion::Ok(output) => {
                let op = &mut self.history.all[index];
                (op.output, op.ret, op.status) = (output, ret, Status::Ok);
                self.history.times[index].1 = time;
                self.returned[process_id] = ret;
            }
            Completion::Fail => {
                let op = &mut self.history.all[index];
                (op.ret, op.status) = (ret, Status::Fail);
                self.history.failed += 1;
                self.history.times[index].1 = time;
            }
            Completion::Info => {}
        }
        self.read_steps(index);
        Ok(())
    }

    /// Gives an operation that has ended an unknown outcome. `index` counts the calls.
    #[doc(hidden)]
    pub fn forget_outcome(&mut self, index: usize) {
        let operation = &mut self.history.all[index];
        self.history.failed -= usize::from(operation.status == Status::Fail);
        self.history.pending += usize::from(operation.status != Status::Info);

        operation.status = Status::Info;
        operation.output = Value::Nil;
        operation.ret = OPEN;
        self.history.times[index].1 = OPEN;
        self.read_steps(index);
    }

    /// Ends the pending operation of a process as if it had timed out.
    #[doc(hidden)]
    pub fn abandon(&mut self, process: &str) {
        if let Some(index) = self.process_ids.get(process).and_then(|&id| self.open[id as usize].take()) {
            self.read_steps(index);
        }
    }

    /// Reads the steps of a transaction that has ended.
    fn read_steps(&mut self, index: usize) {
        let operation = &self.history.all[index];
        if let Some((_, steps)) = self.transactions.as_mut().filter(|(txn, _)| *txn == operation.function) {
            steps.add(index, operation);
        }
    }

    #[inline]
    fn push(&mut self, times: (i64, i64), operation: Operation) {
        if let Some(position) = self.position {
            self.history.positions.resize(self.history.all.len(), NOWHERE);
            self.history.positions.push(position);
        }
        assert!(operation.ret >= operation.call, "an operation returns after its call");
        assert!(operation.status != Status::Info || operation.ret == OPEN, "an unknown outcome has no return");
        self.history.failed += usize::from(operation.status == Status::Fail);
        self.history.pending += usize::from(operation.status == Status::Info);
        self.history.times.push(times);
        self.history.all.push(operation);
        self.add_fields(self.history.all.len() - 1, false);
    }

    /// Gives the next event or operation the other fields of its record, a map. An operation has those of its call and of
    /// its return. If both have a field, the call's value counts, so those of the return are also in the field `return`.
    pub fn set_fields(&mut self, fields: Value) {
        self.fields = Some(fields);
    }

    #[inline]
    fn add_fields(&mut self, index: usize, is_return: bool) {
        let Some(Value::Map(added)) = self.fields.take() else { return };
        if added.is_empty() {
            return;
        }
        let all = &mut self.history.fields;
        all.resize(all.len().max(index + 1), Value::Nil);
        let of_call = if let Value::Map(known) = &all[index] { &known[..] } else { &[] };
        let of_return = is_return.then(|| ("return".into(), Value::Map(added.clone())));
        all[index] = Value::map(added.iter().chain(of_call).cloned().chain(of_return));
    }

    /// Sets the position in the input of the operations that follow, until the next call: a line, a byte offset or any
    /// other number. Costs eight bytes for each operation, and nothing if it is never called.
    pub fn set_position(&mut self, position: u64) {
        self.position = Some(position);
    }

    /// Replaces all positions, for readers that know their meaning only at the end.
    pub fn map_positions(&mut self, map: impl Fn(u64) -> u64) {
        let known = self.history.positions.iter_mut().filter(|position| **position != NOWHERE);
        known.for_each(|position| *position = map(*position));
    }

    /// Sets the initial value of objects.
    pub fn set_initial(&mut self, value: Value) {
        self.history.initial = Some(value);
    }

    /// See [`History::has_whole_values`].
    #[doc(hidden)]
    pub fn set_whole_values(&mut self, has_whole_values: bool) {
        self.history.has_whole_values = has_whole_values;
    }

    /// Adds a fault that the test has marked, on the clock of the operations.
    #[doc(hidden)]
    pub fn mark_fault(&mut self, fault: super::MarkedFault) {
        let faults = &mut self.history.faults;
        faults.insert(faults.partition_point(|known| known.start <= fault.start), fault);
    }

    /// A position between the events so far and the next one.
    pub(crate) fn moment(&mut self) -> i64 {
        self.events += 1;
        self.events
    }

    /// What the input leaves open.
    #[doc(hidden)]
    pub fn unstated_mut(&mut self) -> &mut super::Unstated {
        &mut self.history.unstated
    }

    /// The input of the pending operation of a process, for readers whose completions repeat it.
    pub fn open_input(&self, process: &str) -> Option<&Value> {
        let id = *self.process_ids.get(process)?;
        self.open[id as usize].map(|index| &self.history.all[index].input)
    }

    /// The function of the pending operation of a process, for readers whose completions omit it.
    #[doc(hidden)]
    pub fn open_function(&self, process: &str) -> Option<&str> {
        let id = *self.process_ids.get(process)?;
        self.open[id as usize].map(|index| self.history.function(index))
    }

    /// Replaces the input of the pending operation of a process, for clients that record it only when the call ends.
    pub fn set_open_input(&mut self, process: &str, input: Value) {
        if let Some(index) = self.process_ids.get(process).and_then(|&id| self.open[id as usize]) {
            self.history.all[index].input = input;
        }
    }

    /// Adds a complete operation. Its times define the order.
    ///
    /// # Errors
    /// [`Malformed::ReturnBeforeCall`]; the builder is unchanged.
    #[inline]
    pub fn operation(&mut self, complete: Complete<'_>) -> Result<(), Malformed> {
        let Complete { process, function, key, input, call, ret, completion } = complete;
        if ret.is_some_and(|ret| ret < call) {
            return Err(Malformed::ReturnBeforeCall { process: process.into(), function: function.into() });
        }
        let ret = ret.unwrap_or(OPEN);
        let (ret, output, status) = match completion {
            Completion::Fail => (ret, Value::Nil, Status::Fail),
            Completion::Ok(output) => (ret, output, Status::Ok),
            Completion::Info => (OPEN, Value::Nil, Status::Info),
        };
        let (function, process) = (self.function_id(function), self.process_id(process));
        self.note_call(process, call);
        if status == Status::Ok {
            self.returned[process as usize] = ret;
        }
        self.push((call, ret), Operation { key, input, output, call, ret, function, process, status });
        self.read_steps(self.history.all.len() - 1);
        Ok(())
    }

    /// Returns the history; operations without a completion remain pending.
    pub fn finish(mut self) -> History {
        for index in std::mem::take(&mut self.open).into_iter().flatten() {
            self.read_steps(index);
        }
        let history = &mut self.history;
        if self.untimed {
            history.times = Vec::new();
        }
        let is_failed: Vec<bool> = match history.failed {
            0 => Vec::new(),
            _ => history.all.iter().map(|op| op.status == Status::Fail).collect(),
        };
        if let Some((_, steps)) = self.transactions {
            history.steps = Arc::new(steps.finish(history.all.len(), |rows| failed_last(rows, &is_failed)));
        }
        if history.failed > 0 {
            failed_last(&mut history.all, &is_failed);
            failed_last(&mut history.times, &is_failed);
            failed_last(&mut history.positions, &is_failed);
            if !history.fields.is_empty() {
                history.fields.resize(is_failed.len(), Value::Nil);
                failed_last(&mut history.fields, &is_failed);
            }
        }
        history.plain = !self.tangled;
        assert!(history.failed + history.pending <= history.all.len(), "no operation has two outcomes");
        assert!(history.times.is_empty() || history.times.len() == history.all.len(), "every operation has its times");
        assert!(history.positions.len() <= history.all.len(), "every position has its operation");
        history.all.shrink_to_fit();
        debug_assert!(history.operations().iter().all(|op| op.status != Status::Fail), "failed operations are last");
        self.history
    }
}

/// Moves failed operations to the end.
fn failed_last<T>(column: &mut Vec<T>, is_failed: &[bool]) {
    let mut flags = is_failed.iter();
    let failed: Vec<T> = column.extract_if(.., |_| flags.next() == Some(&true)).collect();
    column.extend(failed);
}

#[cfg(test)]
mod tests {
    use super::*;

    fn invoke(builder: &mut HistoryBuilder, process: &str, f: &str) -> Result<(), Malformed> {
        builder.invoke(process, f, Value::Nil, Value::Nil, None)
    }

    #[test]
    fn events_pair_up_and_failures_go_last() {
        let mut builder = HistoryBuilder::new();
        invoke(&mut builder, "a", "read").unwrap();
        invoke(&mut builder, "b", "write").unwrap();
        builder.complete("b", "write", Completion::Fail, None).unwrap();
        builder.complete("a", "read", Completion::Ok(Value::Int(1)), None).unwrap();
        invoke(&mut builder, "b", "write").unwrap();
        let history = builder.finish();
        assert_eq!((history.len(), history.failed(), history.pending()), (2, 1, 1));
        assert_eq!((history.operations()[0].call, history.operations()[0].ret), (1, 4));
        assert_eq!(history.operations()[1].ret, OPEN);
        assert_eq!(history.time_ns(0), None);
        let [failed] = history.failures() else { panic!("{history:?}") };
        assert_eq!((failed.status, failed.call, failed.ret), (Status::Fail, 2, 3));
        assert_eq!((history.function(2), history.process(2)), ("write", "b"));
    }

    #[test]
    fn operations_know_where_they_were_read() {
        let mut builder = HistoryBuilder::new();
        invoke(&mut builder, "a", "read").unwrap();
        builder.set_position(20);
        invoke(&mut builder, "b", "write").unwrap();
        builder.set_position(30);
        builder.complete("b", "write", Completion::Fail, None).unwrap();
        invoke(&mut builder, "c", "read").unwrap();
        let history = builder.finish();
        assert_eq!([0, 1, 2, 3].map(|index| history.position(index)), [None, Some(30), Some(20), None]);
    }

    #[test]
    fn what_does_not_pair_up_is_refused() {
        let mut builder = HistoryBuilder::new();
        invoke(&mut builder, "a", "read").unwrap();
        assert!(matches!(invoke(&mut builder, "a", "read"), Err(Malformed::StillOpen { .. })));
        let other = builder.complete("a", "write", Completion::Info, None);
        assert!(matches!(other, Err(Malformed::OtherFunction { .. })));
        let never = builder.complete("b", "read", Completion::Info, None);
        assert!(matches!(never, Err(Malformed::NotCalled { .. })));
    }
}
