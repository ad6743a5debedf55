//! `causet run` and `causet maelstrom`, on real processes.

mod cases;
#[cfg(target_os = "linux")]
mod client_files;
#[cfg(target_os = "linux")]
mod clusters;
#[cfg(unix)]
mod maelstrom;
mod nodes;
mod power;
mod shrink;
mod why;

use crate::kit::{Launch, causet};
use crate::signal;
use serde_json::Value;
use std::path::Path;
use std::process::{Command, Stdio};

/// A verb that writes its files into a folder, and its report as JSON. `options` has spaces between its words.
pub(crate) fn trial(verb: &str, out: &Path, options: &str) -> Command {
    let mut command = causet(&[verb, "--report", "json", "--out"]);
    command.arg(out).args(options.split_whitespace());
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("PG")) {
        command.env_remove(name);
    }
    command.env_remove("CAUSET_PASSWORD").stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

/// The report of a command that must end with this code.
#[track_caller]
pub(crate) fn finish(command: &mut Command, code: i32) -> Value {
    command.ran().exits(code).json()
}

/// Ends a test with a short run if that shows its point, which is this exit code and this text in the report. A slow machine
/// may leave the short run inconclusive, or without the expected violation; the full run then decides. No other result gets a
/// second chance.
#[track_caller]
pub(crate) fn finish_early(short: &mut Command, full: &mut Command, code: i32, text: &str) -> Value {
    let first = short.ran();
    let has_shown_it = first.code == code && first.stdout.contains(text);
    let was_too_short = first.code == 3 || first.code == 0 && code == 1;

    let last = if was_too_short && !has_shown_it { full.ran() } else { first };
    last.exits(code).prints(text).json()
}

/// The properties in a report, each with its verdict.
pub(crate) fn verdicts(report: &Value) -> Vec<String> {
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let results = report["results"].as_array().unwrap().iter();
    results.map(|result| format!("{} {}", text(&result["property"]), text(&result["verdict"]))).collect()
}
