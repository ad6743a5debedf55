//! A register: one value, read and written.
//!
//! Rule: `read` returns the value of the last `write`. Unknown outcome: a `write` happened or not. Pure: `read`.

use super::cas_register::{INITIAL, Op, READ, WRITE, one_value_methods};
use super::results::{RESULTS, with_results};
use super::values::unknown_function;
use super::{Access, Call, CasRegister, Example, Model, ModelEntry, Unsupported};
use crate::history::Value;

/// One value, read and written.
#[derive(Clone, Debug, Default)]
pub struct Register {
    /// The value before all operations.
    pub initial: Value,
}

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "register",
    summary: "a register: read, write",
    documentation: "`read` returns the value of the last `write`, or the option `initial` (null) if nothing was \
        written. A write with an unknown outcome may have happened or not. Reads are pure. If all written values are \
        different, an exact method decides in O(n log n).",
    example: Example {
        history: concat!(
            r#"{"process":"a","f":"write","input":1,"call":0,"return":1,"status":"ok"}"#,
            "\n",
            r#"{"process":"a","f":"write","input":2,"call":2,"return":3,"status":"ok"}"#,
            "\n",
            r#"{"process":"b","f":"read","output":1,"call":4,"return":5,"status":"ok"}"#,
            "\n",
        ),
        verdict: "violated",
    },
    functions: &[READ, WRITE],
    options: &[INITIAL, RESULTS],
    per_key: true,
    family: "register",
    build: |options| {
        let initial = options.value("initial");
        with_results(options, Register { initial: initial.clone() }, CasRegister { initial })
    },
};

impl Model for Register {
    type State = Value;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        match call.function {
            "read" => Ok(Op::Read(call.output.cloned())),
            "write" => Ok(Op::Write(call.input.clone())),
            _ => Err(unknown_function(call, "read, write")),
        }
    }

    one_value_methods!();
}
