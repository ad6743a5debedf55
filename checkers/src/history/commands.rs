//! How a history records the commands of Redis on strings: one operation for each key.
//!
//! `GET`, `SET` and `DEL` are the `get`, `put` and `delete` of `kv`. The other functions are listed here. What is neither an
//! argument nor a result, such as a deadline, is a [field](History::fields).

use super::{Complete, Completion, History, HistoryBuilder, OPEN, Operation, Status, Value};
use std::collections::{BTreeMap, BTreeSet};

/// A `SET` with a condition, or one that keeps the deadline: value → whether it was stored.
pub const SET_IF_ABSENT: &str = "SET NX";
pub const SET_IF_PRESENT: &str = "SET XX";
pub const SET_KEEPING_DEADLINE: &str = "SET KEEPTTL";
/// A `SET` that returns the old value, with any [`CommandField::IfPresent`].
pub const SWAP: &str = "SET GET";
/// A `delete` that found its key.
pub const REMOVE: &str = "DEL";
pub const TAKE: &str = "GETDEL";
pub const INCREMENT: &str = "INCRBY";
pub const APPEND: &str = "APPEND";
pub const EXISTS: &str = "EXISTS";
/// Any command that only changes the deadline → whether it did.
pub const EXPIRE: &str = "EXPIRE";
/// A script, or a write that the model lacks.
pub const UNKNOWN_WRITE: &str = "unknown write";

/// The hooks record a longer or binary value as a digest.
pub const MAX_RECORDED_BYTES: usize = 512;
pub const DIGEST_PREFIX: &str = "sha256:";

/// By how much the clocks of two hosts may differ unnoticed, if the user has stated no bound.
pub const PLAUSIBLE_SKEW_NANOS: i64 = 100_000_000;

/// The kind of the step that marks a violation which such a difference explains.
pub const SKEW_STEP: &str = "suspected-skew";

/// The text of that step, and of the unknown verdict.
pub const SKEW_SUSPECTED: &str = "it is violated only if the clocks of the hosts agree to within 100 ms; state their skew with \
                                  --clock-uncertainty, or pass `--clock-uncertainty 0` if they share a clock";

/// For how long the exporter of a process may hold a span: the default batch interval and export timeout of the SDKs.
pub const MAX_UNEXPORTED_NANOS: i64 = 35_000_000_000;

/// The kind of the step that marks a violation which only a longer silence of a client explains.
pub const SILENCE_STEP: &str = "suspected-silence";

/// The text of that step.
pub const SILENCE_SUSPECTED: &str =
    "it is violated unless a client that recorded no end wrote more than 35 s after its last span";

pub(crate) fn is_plain(function: &str) -> bool {
    matches!(function, "get" | "put" | "delete")
}

pub(crate) fn is_command(function: &str) -> bool {
    is_plain(function)
        || takes_value(function)
        || matches!(function, REMOVE | TAKE | INCREMENT | APPEND | EXISTS | EXPIRE | UNKNOWN_WRITE)
}

/// Whether a second attempt adds to the effect of the first.
pub(crate) fn is_cumulative(function: &str) -> bool {
    matches!(function, INCREMENT | APPEND)
}

pub(crate) fn takes_value(function: &str) -> bool {
    matches!(function, "put" | SET_IF_ABSENT | SET_IF_PRESENT | SET_KEEPING_DEADLINE | SWAP)
}

pub fn returns_value(function: &str) -> bool {
    matches!(function, "get" | SWAP | TAKE)
}

/// The value of some bytes. As in Redis, an integer has only one spelling.
pub fn stored(text: &str) -> Value {
    text.parse().ok().filter(|number: &i64| number.to_string() == text).map_or_else(|| Value::str(text), Value::Int)
}

/// A field of a command. Its key is a number, so no field of a user's record can be mistaken for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommandField {
    /// The earliest time at which the key may vanish afterwards; by default, never.
    Deadline,
    /// A `SET` keeps the earlier deadline, and an `EXPIRE` may.
    KeepsDeadline,
    /// Whether a write needs the key to be present or absent.
    IfPresent,
    /// A read that returns null for a key of another type, as `MGET` does.
    IgnoresType,
    /// The name of the operations that take effect together, and the place among them.
    Batch,
    Step,
    /// The real input and output, if the operation shows stand-ins.
    Private,
    /// An `APPEND` to a key whose values are recorded as parsed JSON.
    Parsed,
}

impl CommandField {
    pub fn with(self, value: impl Into<Value>) -> (Value, Value) {
        (Value::Int(self as i64), value.into())
    }

    pub(crate) fn of(self, fields: &Value) -> Option<&Value> {
        let Value::Map(pairs) = fields else { return None };
        pairs.iter().find(|(key, _)| key.as_int() == Some(self as i64)).map(|(_, value)| value)
    }
}

pub(crate) fn deadline(fields: &Value) -> i64 {
    CommandField::Deadline.of(fields).and_then(Value::as_int).unwrap_or(OPEN)
}

/// A command that removes all keys of a database.
#[derive(Clone, Debug)]
pub struct Flush {
    /// The id of its span.
    pub id: u64,
    pub process: String,
    /// Empty if it is not recorded.
    pub server: String,
    /// `None` for all databases.
    pub database: Option<String>,
    pub call: i64,
    /// [`OPEN`] if its outcome is unknown.
    pub ret: i64,
}

/// Turns JSON text into a value.
pub type Parse<'a> = &'a dyn Fn(&str) -> Option<Value>;

/// What a hook that parses JSON records for a value. The text `null` stays, since it is no missing key.
pub fn parsed(value: &Value, parse: Parse<'_>) -> Value {
    let mut value = value.clone();
    while let Some(inner) = value.as_str().and_then(parse).filter(|inner| *inner != value && !inner.is_nil()) {
        value = inner;
    }
    value
}

impl History {
    /// Whether any of its keys is in a server such as Redis.
    #[doc(hidden)]
    pub fn has_commands(&self) -> bool {
        self.recording.is_cache || !self.recording.cache_keys.is_empty()
    }

    #[doc(hidden)]
    pub fn is_cache_key(&self, key: &Value) -> bool {
        self.recording.is_cache || self.recording.cache_keys.contains(key)
    }

    /// Whether its operations have the timestamps of several hosts.
    #[doc(hidden)]
    pub fn has_several_hosts(&self) -> bool {
        let mut hosts = self.recording.hosts.values();
        hosts.next().is_some_and(|first| hosts.any(|host| host != first))
    }

    /// The history in which the keys whose reads were recorded as parsed JSON have only parsed values; `None` without such keys.
    #[doc(hidden)]
    pub fn with_comparable_values(&self, parse: Parse<'_>) -> Option<Self> {
        self.has_commands().then_some(())?;
        let writes = || self.all.iter().filter(|it| takes_value(self.functions.get(it.function)));

        // A parsed string or integer looks like bytes. It shows only by matching a write that it does not equal.
        // Each has the time from which a write of those very bytes explains it.
        let mut lookalikes = BTreeMap::new();
        for write in writes() {
            if write
                .input
                .as_str()
                .is_some_and(|text| !text.starts_with(|c: char| c.is_alphabetic() || "[{".contains(c)))
            {
                let value = parsed(&write.input, parse);
                lookalikes.extend((value != write.input).then_some(((&write.key, value), OPEN)));
            }
        }
        if !lookalikes.is_empty() {
            for write in writes() {
                lookalikes.entry((&write.key, write.input.clone())).and_modify(|from| *from = write.call.min(*from));
            }
        }

        let parsed_reads = self.all.iter().filter(|it| match &it.output {
            Value::Nil => false,
            _ if !returns_value(self.functions.get(it.function)) => false,
            Value::Str(_) | Value::Int(_) => {
                lookalikes.get(&(&it.key, it.output.clone())).is_some_and(|from| it.ret < *from)
            }
            _ => true,
        });
        let keys: BTreeSet<&Value> = parsed_reads.map(|it| &it.key).filter(|key| self.is_cache_key(key)).collect();
        keys.first()?;

        let mut history = self.with_values(|key| keys.contains(key), |value| parsed(value, parse));
        for index in (0..self.all.len()).filter(|&it| self.function(it) == APPEND && keys.contains(&self.all[it].key)) {
            history.add_command_field(index, CommandField::Parsed.with(true));
        }
        Some(history)
    }

    fn add_command_field(&mut self, index: usize, field: (Value, Value)) {
        let known = if let Value::Map(pairs) = self.fields(index) { &pairs[..] } else { &[] };
        let fields = Value::map(known.iter().cloned().chain([field]));
        self.fields.resize(self.all.len(), Value::Nil);
        self.fields[index] = fields;
    }

    /// The history with stand-ins for its private values, if it has any. Different values must get different stand-ins.
    #[doc(hidden)]
    pub fn redacted(&self, stand_in: impl Fn(&Value) -> Value) -> Option<Self> {
        if !self.recording.has_private_values {
            return None;
        }

        // Other functions may compute with the values of their key, or of any key if they name none.
        let foreign = self.keys_with(|function| !is_command(function));
        if foreign.contains(&Value::Nil) {
            return None;
        }
        let mut history = self.with_values(|key| !foreign.contains(key), &stand_in);

        let computed = self.keys_with(is_cumulative);
        for (index, real) in self.all.iter().enumerate().filter(|(_, it)| computed.contains(&it.key)) {
            if is_cumulative(self.function(index)) {
                history.all[index].input = stand_in(&real.input);
                history.all[index].output = stand_in(&real.output);
            }

            let private = CommandField::Private.with(Value::list([real.input.clone(), real.output.clone()]));
            history.add_command_field(index, private);
        }
        Some(history)
    }

    fn keys_with(&self, is_wanted: impl Fn(&str) -> bool) -> BTreeSet<&Value> {
        let is_wanted: Vec<bool> = self.functions.iter().map(is_wanted).collect();
        self.all.iter().filter(|it| is_wanted[it.function as usize]).map(|it| &it.key).collect()
    }

    /// Replaces the values that are written to and read from some keys.
    pub(crate) fn with_values(&self, is_wanted: impl Fn(&Value) -> bool, replace: impl Fn(&Value) -> Value) -> Self {
        let mut history = self.clone();
        for operation in history.all.iter_mut().filter(|operation| is_wanted(&operation.key)) {
            let function = self.functions.get(operation.function);
            if takes_value(function) {
                operation.input = replace(&operation.input);
            }
            if returns_value(function) {
                operation.output = replace(&operation.output);
            }
        }
        history
    }

    /// The same history with other keys or values. Transactions keep their steps.
    #[doc(hidden)]
    #[must_use]
    pub fn with_each_operation(&self, mut edit: impl FnMut(usize, &mut Operation)) -> Self {
        let mut history = self.clone();
        for (index, operation) in history.all.iter_mut().enumerate() {
            edit(index, operation);
        }
        history
    }

    /// Adds an operation to another history, after an edit.
    pub(crate) fn copy_to<'h>(
        &'h self,
        builder: &mut HistoryBuilder,
        index: u32,
        edit: impl FnOnce(&mut Complete<'h>),
    ) {
        let (operation, index) = (self.operation(index), index as usize);
        let mut copy = Complete {
            process: self.process(index),
            function: self.function(index),
            key: operation.key.clone(),
            input: operation.input.clone(),
            call: operation.call,
            ret: (operation.ret != OPEN).then_some(operation.ret),
            completion: match operation.status {
                Status::Ok => Completion::Ok(operation.output.clone()),
                Status::Info => Completion::Info,
                Status::Fail => Completion::Fail,
            },
        };
        edit(&mut copy);

        builder.set_position(self.position(index).unwrap_or(super::NOWHERE));
        // This history has accepted its interval.
        let _ = builder.operation(copy);
    }
}
