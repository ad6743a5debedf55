//! A generator of unique ids.
//!
//! Rule: `generate` returns an id that it never returned before. Unknown outcome: the id is unknown, so the operation
//! has no observable effect and is pure.

use super::values::{bad_output, unknown_function};
use super::{Call, Example, FunctionDoc, Model, ModelEntry, Unsupported, erase};
use crate::history::Value;

/// A generator that returns each id at most once.
#[derive(Clone, Copy, Debug, Default)]
pub struct UniqueIds;

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "unique-ids",
    summary: "a generator of unique ids: generate",
    documentation: "`generate` returns an id (any value but null) that it never returned before. A `generate` with \
        an unknown outcome has no effect on the verdict.",
    example: Example {
        history: r#"{"process":"a","f":"generate","output":"x","call":0,"return":3,"status":"ok"}
{"process":"b","f":"generate","output":"x","call":1,"return":2,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[FunctionDoc { name: "generate", shape: "→ id" }],
    options: &[],
    per_key: true,
    family: "unique-ids",
    build: |_| Ok(erase(UniqueIds)),
};

impl Model for UniqueIds {
    /// The ids given out, in order.
    type State = Vec<Value>;
    /// The id, if known.
    type Op = Option<Value>;

    fn parse(&self, call: &Call<'_>) -> Result<Option<Value>, Unsupported> {
        match (call.function, call.output) {
            ("generate", Some(Value::Nil)) => Err(bad_output(call, "an id")),
            ("generate", id) => Ok(id.cloned()),
            _ => Err(unknown_function(call, "generate")),
        }
    }

    fn initial(&self) -> Vec<Value> {
        Vec::new()
    }

    fn surely_allows(&self, ops: &[Option<Value>]) -> bool {
        let mut given = std::collections::BTreeSet::new();
        ops.iter().flatten().all(|id| given.insert(id))
    }

    fn step(&self, given: &Vec<Value>, op: &Option<Value>, next: &mut Vec<Vec<Value>>) {
        let Some(id) = op else { return next.push(given.clone()) };
        if let Err(at) = given.binary_search(id) {
            next.push([&given[..at], std::slice::from_ref(id), &given[at..]].concat());
        }
    }

    fn after(&self, op: &Option<Value>) -> Option<Vec<Vec<Value>>> {
        // Ids that were given out before only forbid more.
        op.clone().map(|id| vec![vec![id]])
    }

    fn is_pure(&self, op: &Option<Value>) -> bool {
        op.is_none()
    }

    fn obstacles(&self, given: &Vec<Value>, op: &Option<Value>) -> Vec<(Value, String)> {
        let repeated = op.iter().filter(|id| given.binary_search(id).is_ok());
        repeated.map(|id| (id.clone(), "had already been given out".to_owned())).collect()
    }

    fn describe(&self, given: &Vec<Value>) -> String {
        format!("{} ids given out", given.len())
    }
}
