//! The operations that a client program generates itself. One process of it does only that, for all clients.

use super::program::{ClientProcess, message};
use crate::runner::OperationSource;
use crate::runner::workloads::only_reads;
use causet_checkers::history::Value;
use causet_formats::json_value;
use causet_systems::node::{ClientOperation, Random};
use serde::Deserialize;
use serde_json::{Value as Json, json};
use std::cell::{OnceCell, RefCell};
use std::collections::VecDeque;
use std::time::Duration;

/// All clients wait while a batch is generated.
const BATCH: usize = 64;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Draft {
    f: String,
    #[serde(default)]
    key: Json,
    #[serde(default)]
    input: Json,
}

impl Draft {
    fn operation(self) -> Option<ClientOperation> {
        let key = Some(json_value(&self.key.to_string())?).filter(|key| !key.is_nil());
        Some(ClientOperation::new(self.f, key, json_value(&self.input.to_string())?))
    }
}

pub(super) struct GeneratorSettings {
    pub seed: u64,
    pub timeout: Duration,
    /// The functions that change nothing, beside those with the usual names.
    pub reads: Vec<String>,
    pub converges: bool,
}

pub(super) struct GeneratedWorkload {
    process: RefCell<ClientProcess>,
    settings: GeneratorSettings,
    batch: VecDeque<ClientOperation>,
    final_reads: OnceCell<Vec<ClientOperation>>,
    failure: OnceCell<String>,
}

impl GeneratedWorkload {
    /// Generates the first batch, so that a mistake shows before any server starts.
    pub(super) fn start(process: ClientProcess, settings: GeneratorSettings) -> Result<Self, String> {
        let mut workload = Self {
            process: RefCell::new(process),
            settings,
            batch: VecDeque::new(),
            final_reads: OnceCell::new(),
            failure: OnceCell::new(),
        };
        workload.refill();
        workload.failure().map_or(Ok(workload), Err)
    }

    fn refill(&mut self) {
        self.batch = self.ask(&json!({"type": "generate", "seed": self.settings.seed, "count": BATCH})).into();
        if self.batch.is_empty() {
            self.failure
                .get_or_init(|| "the client's `generate` has ended; it must go on for the whole run".to_owned());
        }
    }

    /// No operations after a failure.
    fn ask(&self, request: &Json) -> Vec<ClientOperation> {
        if self.failure.get().is_some() {
            return Vec::new();
        }
        self.operations(request).unwrap_or_else(|error| {
            let name = request["type"].as_str().unwrap_or_default();
            self.failure.get_or_init(|| format!("the client's `{name}`: {error}"));
            Vec::new()
        })
    }

    fn operations(&self, request: &Json) -> Result<Vec<ClientOperation>, String> {
        let output = self.process.borrow_mut().ask(request, self.settings.timeout).map_err(message)?;
        let drafts: Option<Vec<Draft>> = serde_json::from_value(output).map_err(|error| error.to_string())?;
        let operations: Option<Vec<_>> = drafts.into_iter().flatten().map(Draft::operation).collect();
        operations.ok_or_else(|| "an operation is nested too deeply".to_owned())
    }
}

impl OperationSource for GeneratedWorkload {
    fn next(&mut self, _client: usize, _random: &mut Random) -> ClientOperation {
        if self.batch.is_empty() {
            self.refill();
        }
        // Only after a failure is there none, and then no client calls anything.
        self.batch.pop_front().unwrap_or_else(|| ClientOperation::new("", None, Value::Nil))
    }

    fn final_reads(&self) -> Vec<ClientOperation> {
        self.final_reads.get_or_init(|| self.ask(&json!({"type": "final-reads"}))).clone()
    }

    fn converges(&self) -> bool {
        self.settings.converges
    }

    fn is_read(&self, operation: &ClientOperation) -> bool {
        only_reads(operation) || self.settings.reads.iter().any(|function| *function == operation.function)
    }

    fn bears_surges(&self) -> bool {
        !self.settings.converges
    }

    fn failure(&self) -> Option<String> {
        self.failure.get().cloned()
    }
}
