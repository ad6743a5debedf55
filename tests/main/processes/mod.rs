//! `causet run --bin` and `causet probe`, on real processes.

#![expect(clippy::disallowed_methods, reason = "waiting for a process needs a clock")]

#[cfg(target_os = "linux")]
mod client_files;
#[cfg(target_os = "linux")]
mod clusters;
#[cfg(feature = "probe")]
mod databases;
#[cfg(feature = "probe")]
mod libpq;
#[cfg(unix)]
mod maelstrom;
mod nodes;
mod power;
#[cfg(feature = "probe")]
mod reach;
#[cfg(feature = "probe")]
pub(crate) mod servers;
mod shrink;

use crate::signal;
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};

/// An empty folder.
fn folder(name: &str) -> PathBuf {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("processes").join(name);
    let _ = std::fs::remove_dir_all(&path);
    std::fs::create_dir_all(&path).unwrap();
    path
}

/// A verb that writes its files into a folder, and its report as JSON. `options` has spaces between its words.
fn causet(verb: &str, out: &Path, options: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_causet"));
    command.args([verb, "--report", "json", "--out"]).arg(out).args(options.split_whitespace());
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("PG")) {
        command.env_remove(name);
    }
    command.env_remove("CAUSET_PASSWORD").stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

/// The report of a command that must end with this code.
#[track_caller]
fn report(output: &Output, code: i32) -> Value {
    let (text, errors) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert_eq!(output.status.code(), Some(code), "{errors}\n{text}");
    serde_json::from_str(&text).unwrap()
}

#[track_caller]
fn finish(command: &mut Command, code: i32) -> Value {
    report(&command.output().unwrap(), code)
}

/// The properties in a report, each with its verdict.
fn verdicts(report: &Value) -> Vec<String> {
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let results = report["results"].as_array().unwrap().iter();
    results.map(|result| format!("{} {}", text(&result["property"]), text(&result["verdict"]))).collect()
}

#[track_caller]
pub(crate) fn until(what: &str, mut is_done: impl FnMut() -> bool) {
    let begin = Instant::now();
    while !is_done() {
        assert!(begin.elapsed() < Duration::from_secs(120), "gave up waiting until {what}");
        std::thread::sleep(Duration::from_millis(50));
    }
}
