//! Logs in the style of Kafka, as Jepsen's and Maelstrom's kafka workloads record them.
//!
//! There is no sequential rule, because a consumer may lag behind for any time. The property `ordered-delivery` judges
//! the steps that this module parses.

use super::{Call, Example, FunctionDoc, Model, ModelEntry, Unsupported, erase};
use crate::history::{History, Operation, Status, Value};

/// Logs by key.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Kafka;

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "kafka",
    summary: "logs with offsets, as in Kafka: send, poll, assign, subscribe",
    documentation: "The operations of Jepsen's and Maelstrom's kafka workloads. `send` appends a message to the log of a \
        key and returns its offset; `poll` returns the next messages of the keys that the process was assigned. Messages \
        are distinct within a key. The property for this model is `ordered-delivery`; a consumer may lag behind for any \
        time, so the levels of other models never hold.",
    example: Example {
        history: r#"{"process":"a","f":"send","input":[["send","k",1]],"output":[["send","k",[0,1]]],"call":0,"return":1,"status":"ok"}
{"process":"b","f":"send","input":[["send","k",2]],"output":[["send","k",[0,2]]],"call":2,"return":3,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[
        FunctionDoc { name: "send", shape: "[[\"send\", key, message]] → [[\"send\", key, [offset, message]]]" },
        FunctionDoc { name: "poll", shape: "[[\"poll\"]] → [[\"poll\", {key: [[offset, message], …]}]]" },
        FunctionDoc { name: "txn", shape: "a list of sends and polls → the same with results" },
        FunctionDoc { name: "assign", shape: "the keys to poll" },
        FunctionDoc { name: "subscribe", shape: "the keys to poll, shared with other consumers" },
        FunctionDoc { name: "crash", shape: "" },
        FunctionDoc { name: "debug-topic-partitions", shape: "keys → anything" },
    ],
    options: &[],
    per_key: false,
    family: "kafka",
    build: |_| Ok(erase(Kafka)),
};

/// A step of a `send`, `poll` or `txn`.
pub(crate) enum LogStep<'h> {
    /// `offset` is `None` if it is unknown.
    Send { key: String, offset: Option<i64>, message: &'h Value },
    /// By key: offsets and messages.
    Poll(Vec<(String, Vec<(i64, &'h Value)>)>),
}

impl Kafka {
    /// The operations that neither send nor receive messages, nor choose their keys.
    pub(crate) const CONTROLS: [&str; 2] = ["crash", "debug-topic-partitions"];

    /// Why a function can't be judged, unless the model has it.
    pub(crate) fn refusal(function: &str) -> Option<Unsupported> {
        ENTRY.function(function).is_none().then(|| Unsupported(format!("the model kafka has no `{function}`")))
    }

    /// Whether a history has a send or a poll of this form.
    pub(crate) fn recognizes(history: &History) -> bool {
        let has_steps = |op: &Operation| log_steps(op).is_ok_and(|steps| !steps.is_empty());
        let is_transaction = |op: &&Operation| matches!(history.functions().get(op.function), "send" | "poll" | "txn");
        history.operations().iter().chain(history.failures()).find(is_transaction).is_some_and(has_steps)
    }
}

/// The name of a key. It is a value in a send, but the name of a field in a poll: text in JSON, and without a keyword's colon.
pub(crate) fn log_key(key: &Value) -> String {
    key.as_str().map_or_else(|| key.to_string(), |name| name.trim_start_matches(':').to_owned())
}

/// The steps of an operation, with their results if it returned.
pub(crate) fn log_steps(op: &Operation) -> Result<Vec<LogStep<'_>>, Unsupported> {
    let has_results = op.status == Status::Ok && !op.output.is_nil();
    let steps = if has_results { &op.output } else { &op.input };
    let expected = || Unsupported("expected a list of [\"send\", key, message] and [\"poll\", {key: messages}]".into());
    steps.as_list().ok_or_else(expected)?.iter().map(|step| log_step(step, has_results).ok_or_else(expected)).collect()
}

fn log_step(step: &Value, has_result: bool) -> Option<LogStep<'_>> {
    let (name, rest) = step.as_list()?.split_first()?;
    match (name.as_str()?.trim_start_matches(':'), rest) {
        ("send", [key, sent]) => Some(match sent.as_pair().filter(|_| has_result) {
            Some((offset, message)) => LogStep::Send { key: log_key(key), offset: offset.as_int(), message },
            None => LogStep::Send { key: log_key(key), offset: None, message: sent },
        }),
        ("poll", [] | [Value::Nil]) => Some(LogStep::Poll(Vec::new())),
        ("poll", [Value::Map(batches)]) => {
            let batches = batches.iter().map(|(key, batch)| Some((log_key(key), messages(batch)?)));
            batches.collect::<Option<_>>().map(LogStep::Poll)
        }
        _ => None,
    }
}

fn messages(batch: &Value) -> Option<Vec<(i64, &Value)>> {
    let entries = if batch.is_nil() { &[] } else { batch.as_list()? };
    entries
        .iter()
        .map(|entry| entry.as_pair().and_then(|(offset, message)| Some((offset.as_int()?, message))))
        .collect()
}

impl Model for Kafka {
    type State = ();
    type Op = ();

    fn parse(&self, _: &Call<'_>) -> Result<(), Unsupported> {
        Err(Unsupported("the model kafka has no sequential rule; its property is `ordered-delivery`".into()))
    }

    fn initial(&self) {}

    fn step(&self, (): &(), (): &(), _: &mut Vec<()>) {}
}
