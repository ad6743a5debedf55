//! An operation that has arrived.

use super::memory::{allocation, heap_size};
use crate::history::commands;
use crate::history::{Complete, Completion, HistoryBuilder, OPEN, Status, Value};
use crate::models::ModelEntry;
use crate::vocabulary::fields::{CONDITION, CONTENT, VERSION};
use crate::vocabulary::named;
use std::sync::Arc;
use std::time::Duration;

#[derive(Clone)]
pub(super) struct LiveOperation {
    pub process: String,
    /// Whether its process is only inferred from a service, and so orders no ties.
    pub is_inferred: bool,
    pub function: String,
    pub input: Value,
    pub output: Value,
    /// Those of a [command](commands).
    pub fields: Value,
    pub host: Option<Arc<str>>,
    pub status: Status,
    pub call: i64,
    pub ret: i64,
    /// Its position in the histories that are checked.
    pub id: u64,
    pub arrived: Duration,
    /// Whether it is a change that returned `false`, and was refused unless its model has such a result.
    pub is_refusal: bool,
    /// Whether it was counted as checked, or as one that will not be.
    pub is_counted: bool,
    /// Whether an earlier run has judged it, so that it only provides the state.
    pub is_resumed: bool,
    /// Whether it read a value that nobody wrote, and waits longer for that write.
    pub is_suspected: bool,
}

/// The functions of objects that hold one value.
pub(super) const VALUE_FUNCTIONS: [&str; 6] = ["read", "get", "write", "put", "cas", "delete"];
/// The functions of objects that hold elements: those that add one, and those that remove one.
pub(super) const ADDING: [&str; 3] = ["enqueue", "push", "insert"];
pub(super) const REMOVING: [&str; 3] = ["dequeue", "pop", "delete-min"];

/// The value beside a version or a condition, in which the read of a versioned key and its write agree.
fn without_version(value: &Value) -> &Value {
    named(value, CONTENT).filter(|_| named(value, VERSION).or(named(value, CONDITION)).is_some()).unwrap_or(value)
}

impl LiveOperation {
    /// Bytes in memory.
    pub(super) fn size(&self) -> usize {
        let names = allocation(self.process.len()) + allocation(self.function.len());
        size_of::<Self>() + names + heap_size(&self.input) + heap_size(&self.output) + heap_size(&self.fields)
    }

    pub(super) fn has_returned(&self) -> bool {
        self.status == Status::Ok && self.ret < OPEN
    }

    /// Whether it certainly did not take effect.
    pub(super) fn has_failed(&self, model: &ModelEntry) -> bool {
        self.status == Status::Fail || (self.is_refusal && model.can_refuse(&self.function))
    }

    /// Whether it took longer than operations may be late, so that nobody waited for it.
    pub(super) fn is_slow(&self, delay: Duration) -> bool {
        i128::from(self.ret) - i128::from(self.call) > delay.as_nanos() as i128
    }

    /// Adds it to a history. The result of an operation that still runs is unknown.
    pub(super) fn record(&self, builder: &mut HistoryBuilder, key: &Value, is_running: bool) {
        let Self { process, function, call, .. } = self;
        let completion = match self.status {
            Status::Fail => Completion::Fail,
            Status::Ok if !is_running => Completion::Ok(self.output.clone()),
            Status::Ok | Status::Info => Completion::Info,
        };
        let ret = (self.ret < OPEN && !is_running).then_some(self.ret);
        let (key, input, call) = (key.clone(), self.input.clone(), *call);
        builder.set_position(self.id);
        builder.set_fields(self.fields.clone());
        // It was accepted when it arrived.
        let _ = builder.operation(Complete { process, function, key, input, call, ret, completion });
    }

    /// The value that it stores.
    pub(super) fn written(&self) -> Option<&Value> {
        match &*self.function {
            "write" | "put" => Some(without_version(&self.input)),
            "delete" | commands::REMOVE | commands::TAKE => Some(&Value::Nil),
            commands::INCREMENT => Some(&self.output),
            function if commands::takes_value(function) => Some(&self.input),
            "cas" => Some(self.input.as_pair().map_or_else(|| without_version(&self.input), |(_, new)| new)),
            _ => None,
        }
    }

    /// The value that it found.
    pub(super) fn found(&self) -> Option<&Value> {
        match &*self.function {
            _ if self.status != Status::Ok => None,
            "cas" if self.output == Value::Bool(true) => self.input.as_pair().map(|(old, _)| old),
            _ => self.is_read().then(|| without_version(&self.output)),
        }
    }

    /// Whether it has a result that says something. A refused `SET NX` may be the retry of a granted one.
    pub(super) fn shows_state(&self) -> bool {
        !self.output.is_nil() && (self.function != commands::SET_IF_ABSENT || self.output != Value::Bool(false))
    }

    pub(super) fn is_read(&self) -> bool {
        matches!(&*self.function, "read" | "get")
    }

    pub(super) fn adds(&self) -> bool {
        ADDING.contains(&&*self.function)
    }

    /// The element that it adds or removes.
    pub(super) fn element(&self) -> Option<&Value> {
        let element = if self.adds() { &self.input } else { &self.output };
        (!element.is_nil()).then_some(element)
    }

    /// Whether it replaces the value without looking at it.
    pub(super) fn overwrites(&self) -> bool {
        matches!(
            &*self.function,
            "write" | "put" | "delete" | commands::REMOVE | commands::TAKE | commands::UNKNOWN_WRITE
        ) && !self.is_refusal
    }

    /// Whether it overwrites, and does not even tell whether there was a value.
    pub(super) fn is_blind_write(&self) -> bool {
        self.overwrites() && self.output.is_nil()
    }

    /// Whether it may have changed a value.
    pub(super) fn may_change(&self) -> bool {
        let is_failed_cas = self.function == "cas" && self.output == Value::Bool(false);
        !self.is_read()
            && self.function != commands::EXISTS
            && !is_failed_cas
            && !self.is_refusal
            && self.status != Status::Fail
    }

    /// Whether it tells the value that it leaves.
    pub(super) fn determines(&self) -> bool {
        let returns_total = self.function == commands::INCREMENT && !self.output.is_nil();
        let has_acquired = self.function == commands::SET_IF_ABSENT && self.is_fresh_write();
        self.has_returned() && (self.overwrites() || returns_total || has_acquired || self.found().is_some())
    }

    /// Its return, or its call if it has none.
    pub(super) fn last_time(&self) -> i64 {
        if self.ret < OPEN { self.ret } else { self.call }
    }

    /// The latest time at which it may take effect. A change with an unknown outcome has none.
    pub(super) fn horizon(&self) -> i64 {
        if self.may_change() && !self.has_returned() { OPEN } else { self.last_time() }
    }

    /// The same operation with an unknown outcome.
    pub(super) fn as_pending(&self) -> Self {
        Self { status: Status::Info, ret: OPEN, output: Value::Nil, ..self.clone() }
    }

    /// A command of which only the interval is left.
    pub(super) fn as_unknown_write(&self) -> Self {
        let function = commands::UNKNOWN_WRITE.to_owned();
        Self { function, input: Value::Nil, output: Value::Nil, fields: Value::Nil, ..self.clone() }
    }

    /// The same without a result that depends on earlier operations, if it is a command that certainly replaced the value.
    pub(super) fn as_blind_write(&self) -> Self {
        let function = match &*self.function {
            commands::REMOVE | commands::TAKE => "delete",
            _ => return self.clone(),
        };
        Self { function: function.to_owned(), output: Value::Nil, ..self.clone() }
    }

    /// Whether it stored a value with a deadline of its own, or none.
    pub(super) fn is_fresh_write(&self) -> bool {
        matches!(&*self.function, "put" | "write")
            || self.function == commands::SET_IF_ABSENT && self.output == Value::Bool(true)
    }

    /// Marks it as counted. Returns 1, or 0 if it already was.
    pub(super) fn count(&mut self) -> u64 {
        u64::from(!std::mem::replace(&mut self.is_counted, true))
    }
}
