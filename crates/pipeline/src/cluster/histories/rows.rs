//! Operations as they travel between machines, and the history that some of them make.

use crate::cluster::to_block;
use causet_checkers::history::{Complete, Completion, Float, History, HistoryBuilder, OPEN, Status, Value};
use causet_report::statistics::mixed;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A [`Value`], which has no serialization of its own. Unlike JSON, this keeps every value apart.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum SentValue {
    Nil,
    Bool(bool),
    Int(i64),
    FloatBits(u64),
    BigInt(String),
    Str(String),
    List(Vec<Self>),
    Map(Vec<(Self, Self)>),
}

impl From<&Value> for SentValue {
    fn from(value: &Value) -> Self {
        match value {
            Value::Nil => Self::Nil,
            Value::Bool(value) => Self::Bool(*value),
            Value::Int(number) => Self::Int(*number),
            Value::Float(number) => Self::FloatBits(number.get().to_bits()),
            Value::BigInt(digits) => Self::BigInt(digits.to_string()),
            Value::Str(text) => Self::Str(text.to_string()),
            Value::List(items) => Self::List(items.iter().map(Self::from).collect()),
            Value::Map(pairs) => Self::Map(pairs.iter().map(|(key, value)| (key.into(), value.into())).collect()),
        }
    }
}

impl SentValue {
    pub(super) fn value(&self) -> Value {
        match self {
            Self::Nil => Value::Nil,
            Self::Bool(value) => Value::Bool(*value),
            Self::Int(number) => Value::Int(*number),
            Self::FloatBits(bits) => Value::Float(Float::new(f64::from_bits(*bits))),
            Self::BigInt(digits) => Value::BigInt(digits.as_str().into()),
            Self::Str(text) => Value::str(text),
            Self::List(items) => Value::list(items.iter().map(Self::value)),
            Self::Map(pairs) => Value::map(pairs.iter().map(|(key, value)| (key.value(), value.value()))),
        }
    }
}

/// The partition of a key, which is the same on every machine.
pub(super) fn partition(key: &Value, partitions: usize) -> usize {
    (mixed(crc32c::crc32c(&to_block(&SentValue::from(key))).into()) % partitions as u64) as usize
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum Ending {
    Ok(SentValue),
    Fail,
    Info,
}

/// An operation.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Row {
    /// Among the operations of its split that failed, or among the others.
    pub index: u64,
    pub process: String,
    pub function: String,
    pub key: SentValue,
    pub input: SentValue,
    pub ending: Ending,
    pub fields: SentValue,
    pub call: i64,
    pub ret: i64,
    /// The recorded times, unless they are `call` and `ret`.
    pub times: Times,
    /// The bits of a [`ReadPosition`](causet_traces::store::ReadPosition).
    pub position: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Times {
    /// Times are the order.
    Same,
    /// The order is that of events, with or without times.
    OfEvents(Option<(i64, i64)>),
}

impl Row {
    pub(super) fn new(history: &History, at: usize, index: u64) -> Self {
        let operation = history.operation(at as u32);
        let (call, ret, times) = (operation.call, operation.ret, history.time_ns(at));
        Self {
            index,
            process: history.process(at).to_owned(),
            function: history.function(at).to_owned(),
            key: (&operation.key).into(),
            input: (&operation.input).into(),
            ending: match operation.status {
                Status::Ok => Ending::Ok((&operation.output).into()),
                Status::Fail => Ending::Fail,
                Status::Info => Ending::Info,
            },
            fields: history.fields(at).into(),
            call,
            ret,
            times: if times == Some((call, ret)) { Times::Same } else { Times::OfEvents(times) },
            position: history.position(at).unwrap_or(0),
        }
    }

    pub(super) fn time_ns(&self) -> Option<(i64, i64)> {
        match self.times {
            Times::Same => Some((self.call, self.ret)),
            Times::OfEvents(times) => times,
        }
    }

    pub(super) fn has_failed(&self) -> bool {
        matches!(self.ending, Ending::Fail)
    }

    fn completion(&self) -> Completion {
        match &self.ending {
            Ending::Ok(output) => Completion::Ok(output.value()),
            Ending::Fail => Completion::Fail,
            Ending::Info => Completion::Info,
        }
    }
}

/// The first operation of each kind that decides whether a history tests anything: by function, by outcome, by whether it has
/// values or several steps, and by whether it is of the first process.
pub(super) fn one_of_each_kind(rows: &[Row]) -> Vec<Row> {
    let form = |value: &SentValue| match value {
        SentValue::Nil => 0,
        SentValue::Bool(false) => 1,
        SentValue::List(steps) if steps.len() > 1 => 2,
        _ => 3,
    };

    let mut kinds = BTreeSet::new();
    let firsts = rows.iter().filter(|&row| {
        let output = if let Ending::Ok(output) = &row.ending { Some(form(output)) } else { None };
        kinds.insert((&row.function, row.has_failed(), form(&row.input), output, row.process == rows[0].process))
    });
    firsts.cloned().collect()
}

/// What a history says beside its operations.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Preamble {
    initial: Option<SentValue>,
    is_absent_value_unstated: bool,
    is_time_unit_unstated: bool,
    are_pairs_unstated: bool,
    has_whole_values: bool,
}

impl Preamble {
    pub(super) fn of(history: &History) -> Self {
        Self {
            initial: history.initial().map(SentValue::from),
            is_absent_value_unstated: history.unstated().absent_value,
            is_time_unit_unstated: history.unstated().time_unit,
            are_pairs_unstated: history.unstated().pairs,
            has_whole_values: history.has_whole_values(),
        }
    }
}

/// The history of some operations, with their order and their times. The position of an operation is the number of its row.
pub(super) fn history(rows: &[Row], preamble: &Preamble) -> Result<History, String> {
    let mut builder = HistoryBuilder::new();
    preamble.initial.iter().for_each(|initial| builder.set_initial(initial.value()));
    builder.unstated_mut().absent_value = preamble.is_absent_value_unstated;
    builder.unstated_mut().time_unit = preamble.is_time_unit_unstated;
    builder.unstated_mut().pairs = preamble.are_pairs_unstated;
    builder.set_whole_values(preamble.has_whole_values);
    let added = if rows.iter().all(|row| row.times == Times::Same) {
        rows.iter().zip(0..).try_for_each(|(row, number)| {
            let (key, input, completion) = (row.key.value(), row.input.value(), row.completion());
            let (process, function, call, ret) = (&*row.process, &*row.function, row.call, Some(row.ret));
            builder.set_position(number);
            builder.set_fields(row.fields.value());
            builder.operation(Complete { process, function, key, input, call, ret, completion })
        })
    } else {
        // A call without a return ends at once, so that its process can call again.
        let both = |(at, row): (usize, &Row)| {
            [(row.call, false, at), (if row.ret == OPEN { row.call } else { row.ret }, true, at)]
        };
        causet_report::statistics::sorted(rows.iter().enumerate().flat_map(both)).into_iter().try_for_each(
            |(_, is_end, at)| {
                let (row, times) = (&rows[at], rows[at].time_ns());
                builder.set_position(at as u64);
                builder.set_fields(if is_end { Value::Nil } else { row.fields.value() });
                match is_end {
                    false => builder.invoke(
                        &row.process,
                        &row.function,
                        row.key.value(),
                        row.input.value(),
                        times.map(|times| times.0),
                    ),
                    true => builder.complete(&row.process, &row.function, row.completion(), times.map(|times| times.1)),
                }
            },
        )
    };
    added.map(|()| builder.finish()).map_err(|error| error.to_string())
}
