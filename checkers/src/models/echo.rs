//! A service that returns what it is sent.
//!
//! Rule: `echo v` returns v. Unknown outcome: it has no effect. Every operation is pure.

use super::values::{field, unknown_function};
use super::{Call, Example, FunctionDoc, Model, ModelEntry, Unsupported, erase};
use crate::history::Value;

#[derive(Clone, Copy, Debug)]
struct Echo;

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "echo",
    summary: "a service that returns its input: echo",
    documentation: "`echo v` returns v, or a message whose field `echo` is v, as in Maelstrom's first workload. It has no \
        state, and an operation with an unknown outcome has no effect on the verdict.",
    example: Example {
        history: r#"{"process":"a","f":"echo","input":"x","output":{"echo":"x"},"call":0,"return":1,"status":"ok"}
{"process":"a","f":"echo","input":"y","output":"x","call":2,"return":3,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[FunctionDoc { name: "echo", shape: "value → the same value, or {echo: value}" }],
    options: &[],
    per_key: true,
    family: "echo",
    build: |_| Ok(erase(Echo)),
};

impl Model for Echo {
    type State = ();
    /// The input, if the response differs from it.
    type Op = Option<Value>;

    fn parse(&self, call: &Call<'_>) -> Result<Option<Value>, Unsupported> {
        if call.function != "echo" {
            return Err(unknown_function(call, "echo"));
        }
        let is_right =
            call.output.is_none_or(|output| output == call.input || field(output, "echo") == Some(call.input));
        Ok((!is_right).then(|| call.input.clone()))
    }

    fn initial(&self) {}

    fn step(&self, (): &(), unanswered: &Option<Value>, next: &mut Vec<()>) {
        next.extend(unanswered.is_none().then_some(()));
    }

    fn after(&self, unanswered: &Option<Value>) -> Option<Vec<()>> {
        Some(unanswered.is_none().then_some(()).into_iter().collect())
    }

    fn is_pure(&self, _: &Option<Value>) -> bool {
        true
    }

    fn obstacles(&self, (): &(), unanswered: &Option<Value>) -> Vec<(Value, String)> {
        unanswered.iter().map(|input| (input.clone(), "was sent".to_owned())).collect()
    }
}
