//! The messages of the model protocol: one JSON object per line, and one reply for each request.

use causet_checkers::history::{History, OPEN, Status, Value};
use causet_formats::json_text;
use serde::Deserialize;
use std::fmt::Write;

pub(super) const VERSION: u32 = 1;

/// The parts of an operation that a model gets only if it asks for them. Operations that differ in nothing else are one
/// for the search, which is what keeps many timed-out operations cheap.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(from = "Vec<Need>")]
pub struct Needs {
    pub process: bool,
    pub time: bool,
    pub fields: bool,
}

#[derive(PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Need {
    Process,
    Time,
    Fields,
}

impl From<Vec<Need>> for Needs {
    fn from(named: Vec<Need>) -> Self {
        let [process, time, fields] = [Need::Process, Need::Time, Need::Fields].map(|need| named.contains(&need));
        Self { process, time, fields }
    }
}

impl Needs {
    pub fn and(self, other: Self) -> Self {
        Self {
            process: self.process || other.process,
            time: self.time || other.time,
            fields: self.fields || other.fields,
        }
    }
}

/// The fields of all replies. Others are ignored, so that a later version can add some.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Reply {
    pub version: Option<u32>,
    pub initial: Option<u32>,
    /// The state that stands for all states.
    pub unknown: Option<u32>,
    pub needs: Option<Needs>,
    pub partitions: bool,
    /// Whether the model has searched for a linearization itself.
    pub searched: bool,
    /// Whether a request may have thousands of steps.
    pub lookahead: bool,
    pub operations: Option<Vec<OperationTraits>>,
    /// Go writes an empty list as null.
    pub states: Option<Vec<Option<Vec<u32>>>>,
    pub text: Option<String>,
    /// The paths in `fields` that the model has read; the empty one stands for all.
    pub read: Option<Vec<String>>,
    pub error: Option<String>,
    pub operation: Option<u32>,
}

/// What a model says about one operation.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct OperationTraits {
    pub read_only: bool,
    pub partition: serde_json::Value,
    pub position: Option<u32>,
    pub stuck: Option<Vec<u32>>,
    pub core: bool,
    pub minimal: bool,
}

/// All that a model sees of an operation.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct SeenOperation<'h> {
    function: &'h str,
    key: &'h Value,
    input: &'h Value,
    output: Option<&'h Value>,
    process: Option<&'h str>,
    times: Option<Option<(i64, i64)>>,
    fields: Option<&'h Value>,
}

impl<'h> SeenOperation<'h> {
    pub(super) fn of(history: &'h History, index: usize, needs: Needs) -> Self {
        let operation = &history.operations()[index];
        Self {
            function: history.function(index),
            key: &operation.key,
            input: &operation.input,
            output: (operation.status == Status::Ok).then_some(&operation.output),
            process: needs.process.then(|| history.process(index)),
            times: needs.time.then(|| history.time_ns(index)),
            fields: needs.fields.then(|| history.fields(index)),
        }
    }

    fn json(&self, id: usize) -> String {
        let text = |text: &str| json_text(&Value::str(text));
        let (function, key, input) = (text(self.function), json_text(self.key), json_text(self.input));
        let (output, unknown) = (json_text(self.output.unwrap_or(&Value::Nil)), self.output.is_none());
        let mut json = format!(
            r#"{{"id":{id},"function":{function},"key":{key},"input":{input},"output":{output},"unknown":{unknown}"#
        );
        let mut add =
            |name: &str, value: &str| write!(json, r#","{name}":{value}"#).expect("a String takes everything");
        if let Some(process) = self.process {
            add("process", &text(process));
        }
        if let Some(times) = self.times {
            let time = |time: Option<i64>| time.filter(|time| *time != OPEN).map_or(Value::Nil, Value::Int);
            add("call_time", &json_text(&time(times.map(|(call, _)| call))));
            add("return_time", &json_text(&time(times.map(|(_, ret)| ret))));
        }
        if let Some(fields) = self.fields {
            add("fields", &if fields.is_nil() { "{}".to_owned() } else { json_text(fields) });
        }
        json + "}"
    }
}

pub(super) fn start(options: &[(String, Value)]) -> String {
    let options = Value::map(options.iter().map(|(name, value)| (Value::str(name), value.clone())));
    format!(r#"{{"type":"start","version":{VERSION},"options":{}}}"#, json_text(&options))
}

pub(super) fn operations(first_id: usize, operations: &[SeenOperation<'_>]) -> String {
    let all: Vec<String> = (first_id..).zip(operations).map(|(id, operation)| operation.json(id)).collect();
    format!(r#"{{"type":"operations","operations":[{}]}}"#, all.join(","))
}

/// Each step is a state and the id of an operation.
pub(super) fn steps(steps: &[(u32, u32)]) -> String {
    let mut json = String::from(r#"{"type":"steps","steps":["#);
    for (at, (state, operation)) in steps.iter().enumerate() {
        let comma = if at == 0 { "" } else { "," };
        write!(json, "{comma}[{state},{operation}]").expect("a String takes everything");
    }
    json + "]}"
}

pub(super) fn describe(state: u32) -> String {
    format!(r#"{{"type":"describe","state":{state}}}"#)
}
