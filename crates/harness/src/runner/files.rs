//! `history.jsonl` and `faults.json` of a run. Their times are nanoseconds since its start.

use super::cluster::ViolatedInvariant;
use super::recorded::Recorded;
use causet_formats::input::again;
use causet_formats::json_text;
use causet_report::outcome::{FaultWindow, Unknown};
use causet_systems::node::Response;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::fs::{self, File};
use std::io::{self, BufWriter, Write};
use std::path::Path;

/// The name of a run's history in its folder.
pub const HISTORY_FILE: &str = "history.jsonl";
pub const TRACES_FILE: &str = "traces.otlp.jsonl";
pub const MANIFEST_FILE: &str = "faults.json";
/// The faults of a simulated run.
pub const TRUTH_FILE: &str = "truth.json";
/// What `simulate --replay` repeats.
pub const RUN_FILE: &str = "run.toml";
/// What `run --replay` repeats.
pub const SCHEDULE_FILE: &str = "schedule.toml";
/// The script that an exhaustive search has found.
pub const SCRIPT_FILE: &str = "exhaustive.txt";
/// The report of `maelstrom`.
pub const PAGE_FILE: &str = "report.html";
/// The spans of the recorder, in the store of `gate --run`.
pub const RECORDER_FILE: &str = "recorder.jsonl";

/// `faults.json`: what was tested, what it should guarantee, and when faults were active.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunManifest {
    /// The name of the cluster.
    pub system: String,
    /// The options of an included system, on which its promises may depend.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub options: Vec<(String, String)>,
    /// The id of the workload.
    pub workload: String,
    /// The model of the operations, if they all have the same.
    pub model: Option<String>,
    /// The options of that model, each with its value as JSON text.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub model_options: Vec<(String, String)>,
    /// The properties that the run was checked for, if they apply to all operations.
    pub properties: Vec<String>,
    /// Whether an operation for which its client has stated a promise was checked for that instead.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub follows_promises: bool,
    /// The seed of the operations and the faults.
    pub seed: u64,
    /// The start of the run on the clock of its spans, in nanoseconds since 1970.
    pub epoch_ns: i64,
    /// The names of the servers.
    pub nodes: Vec<String>,
    /// The faults.
    pub faults: Vec<FaultWindow>,
    /// Why the run is inconclusive even if its history is correct: an error, a limit, or something that did not happen.
    pub inconclusive: Option<Unknown>,
    /// Whether it has come to the end of its final reads; `None` in the files of older releases.
    #[serde(default)]
    pub has_final_reads: Option<bool>,
    /// Whether the spans of the operations are from the servers, which may lose them, and not from the clients.
    #[serde(default)]
    pub servers_trace_operations: bool,
    /// How the traces of an included system violate `synced-before-ack`, if they do.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub early_acknowledgment: Option<String>,
    /// How a server has failed after its restart, which violates `recovers`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed_recovery: Option<String>,
    /// The first invariant that the nodes have reported, and violated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub violated_invariant: Option<ViolatedInvariant>,
}

impl RunManifest {
    /// Whether the run ended before its final reads. Then the last read of a client may be from a replica that lags.
    pub fn lacks_final_reads(&self) -> bool {
        let ended_early = |cause: &Unknown| {
            ["the run was stopped", "the run failed", "the run did not reach"]
                .iter()
                .any(|how| cause.detail.starts_with(how))
        };
        !self.has_final_reads.unwrap_or_else(|| !self.inconclusive.as_ref().is_some_and(ended_early))
    }

    /// The manifest of the run whose history or traces this file has, also in an archive; `None` if it belongs to no run.
    pub fn beside(file: &Path) -> Option<Result<Self, String>> {
        let name = file.file_name()?.to_str()?;
        let is_named = |known| name.strip_prefix(known).is_some_and(|rest| matches!(rest, "" | ".gz" | ".zst"));
        let path = file.with_file_name(MANIFEST_FILE);
        [HISTORY_FILE, TRACES_FILE].into_iter().any(is_named).then(|| Self::read(&path))?
    }

    fn read(path: &Path) -> Option<Result<Self, String>> {
        let parse =
            |text: Vec<u8>| serde_json::from_slice(&text).map_err(|error| format!("{}: {error}", path.display()));
        Some(again::content(path)?.and_then(parse))
    }

    pub fn write(&self, folder: &Path) -> io::Result<()> {
        fs::write(folder.join(MANIFEST_FILE), serde_json::to_string_pretty(self)? + "\n")
    }
}

fn status(outcome: &Response) -> &'static str {
    match outcome {
        Response::Ok(_) => "ok",
        Response::Fail => "fail",
        Response::Unknown => "info",
    }
}

/// Writes one operation per line, each with its attempts. The last attempt has the error, if there is one.
pub(super) fn write_history(folder: &Path, operations: &[Recorded], nodes: &[String]) -> io::Result<()> {
    let mut to = BufWriter::with_capacity(1 << 18, File::create(folder.join(HISTORY_FILE))?);
    let quoted = |text: &str| serde_json::Value::from(text);
    for Recorded { performed: of, error, served_by, declared, .. } in operations {
        write!(to, "{{\"process\":{},\"f\":{}", quoted(&of.process), quoted(&of.operation.function))?;
        if let Some(key) = &of.operation.key {
            write!(to, ",\"key\":{}", json_text(key))?;
        }
        for (name, value) in declared.get().pairs() {
            write!(to, ",\"{name}\":{}", json_text(&value))?;
        }
        write!(to, ",\"input\":{}", json_text(&of.operation.input))?;
        if let Response::Ok(output) = &of.outcome {
            write!(to, ",\"output\":{}", json_text(output))?;
        }
        write!(to, ",\"call\":{}", of.call_ns)?;
        if let Some(time) = of.return_ns {
            write!(to, ",\"return\":{time}")?;
        }
        write!(to, ",\"status\":\"{}\"", status(&of.outcome))?;
        let attempts = of.attempts.iter().map(|attempt| match served_by.server(attempt) {
            Some(server) => json!({"server": nodes[server], "start": attempt.start_ns, "end": attempt.end_ns}),
            None => json!({"start": attempt.start_ns, "end": attempt.end_ns}),
        });
        let mut attempts: Vec<serde_json::Value> = attempts.collect();
        if let Some(error) = error {
            let mut last = attempts.pop().unwrap_or_default();
            last["error"] = quoted(error);
            attempts.push(last);
        }
        writeln!(to, ",\"span_id\":\"{:016x}\",\"attempts\":{}}}", of.span_id, json!(attempts))?;
    }
    to.flush()
}
