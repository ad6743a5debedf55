//! Commands with their output and exit code: trycmd runs each file in `testdata/cli/` as a session, and the `console`
//! blocks of the README and the manual. `TRYCMD=overwrite cargo test cli` updates the files.

use std::io::Write;
use std::process::{Command, Stdio};

#[test]
fn sessions_are_as_recorded() {
    let sessions = trycmd::TestCases::new();
    sessions.case("testdata/cli/*.trycmd").case("README.md").case("docs/*.md").case("docs/reference/*.md");
    if crate::lacks(&["python3"]) {
        sessions.skip("docs/models.md");
    }
}

fn causet() -> Command {
    Command::new(env!("CARGO_BIN_EXE_causet"))
}

#[test]
fn standard_input_is_an_input() {
    let mut child = causet()
        .args(["check", "-", "--model", "register", "-q"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let line = br#"{"process":"a","f":"write","input":1,"call":0,"return":1,"status":"ok"}"#;
    child.stdin.take().unwrap().write_all(line).unwrap();
    let output = child.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(0));
    assert!(String::from_utf8_lossy(&output.stdout).starts_with("✓ holds    -"));
}

#[cfg(unix)]
#[test]
fn an_interrupt_ends_with_a_report_and_130() {
    let mut child = causet()
        .args(["analyze", "-", "--report", "json"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    // The program has started to read once it has taken more than a pipe can hold.
    let mut stdin = child.stdin.take().unwrap();
    stdin.write_all(br#"{"resourceSpans":["#).unwrap();
    stdin.write_all(&vec![b' '; 1 << 20]).unwrap();
    crate::signal("INT", child.id());
    let output = child.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(130));
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(report["cause"]["kind"], "cancelled");
    drop(stdin);
}

#[test]
fn converting_a_damaged_history_is_inconclusive() {
    let path = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("damaged.jsonl");
    let line = r#"{"process":"a","f":"write","input":1,"call":0,"return":9}"#;
    std::fs::write(&path, format!("{line}\n{}", &line[..30])).unwrap();
    for (arguments, code) in [(&[][..], 3), (&["--lenient"][..], 0), (&["--strict"][..], 2)] {
        let output = causet().args(["convert", "--to", "jsonl"]).arg(&path).args(arguments).output().unwrap();
        assert_eq!(output.status.code(), Some(code), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    }
}

#[cfg(unix)]
#[test]
fn a_closed_pipe_ends_quietly() {
    let mut child = causet()
        .args(["convert", "testdata/normal/rides.jsonl.zst", "--to", "otlp-json"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    drop(child.stdout.take());
    let output = child.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(0));
    assert_eq!(String::from_utf8_lossy(&output.stderr), "");
}

/// Writing fails, as on a full disk.
#[cfg(target_os = "linux")]
fn full() -> Stdio {
    std::fs::OpenOptions::new().write(true).open("/dev/full").unwrap().into()
}

#[cfg(target_os = "linux")]
#[test]
fn what_nobody_hears_changes_no_verdict_and_what_is_lost_is_an_error() {
    // The error about `notes.txt` goes to standard error, the verdict to standard output.
    let folder = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("unheard");
    std::fs::create_dir_all(&folder).unwrap();
    std::fs::copy("testdata/cli/input/register.jsonl", folder.join("register.jsonl")).unwrap();
    std::fs::write(folder.join("notes.txt"), "of no known format").unwrap();
    let check = || {
        let mut command = causet();
        command.arg("check").arg(&folder);
        command
    };
    assert_eq!(check().stdout(Stdio::null()).stderr(full()).status().unwrap().code(), Some(2));
    let mut child = check().stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
    drop(child.stderr.take());
    assert_eq!(child.wait().unwrap().code(), Some(2));
    std::fs::remove_file(folder.join("notes.txt")).unwrap();
    // If the verdict could not be written, the run fails.
    let output = causet().args(["explain", "register"]).stdout(full()).output().unwrap();
    assert_eq!(output.status.code(), Some(2), "{}", String::from_utf8_lossy(&output.stderr));
    let output = check().args(["--exit-zero"]).stdout(full()).output().unwrap();
    assert_eq!(output.status.code(), Some(2), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn limits_end_in_unknown_within_a_second() {
    // An endless input.
    let mut child = causet()
        .args(["analyze", "-", "--timeout", "200ms", "--report", "json"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let stdin = child.stdin.take();
    let output = child.wait_with_output().unwrap();
    drop(stdin);
    assert_eq!(output.status.code(), Some(3));
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!((report["verdict"].as_str(), report["cause"]["kind"].as_str()), (Some("unknown"), Some("timeout")));
}

#[test]
fn memory_is_limited() {
    let output = causet()
        .args(["analyze", "testdata/normal/rides.jsonl.zst", "--max-memory", "1MiB", "--report", "json"])
        .output()
        .unwrap();
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    if cfg!(target_os = "linux") {
        assert_eq!(output.status.code(), Some(3));
        assert_eq!(report["cause"]["kind"], "memory");
    }
}

#[test]
fn limits_are_no_bugs_and_keep_older_files() {
    let folder = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("limited");
    std::fs::create_dir_all(&folder).unwrap();
    let old = folder.join("order.jsonl");
    std::fs::write(&old, "old").unwrap();
    let target = format!("causal-jsonl={}", old.display());
    for (arguments, said) in [
        (&["demo", "--timeout", "0s"][..], "timeout: "),
        (&["demo", "--max-memory", "1MB"], "memory: the limit of 1MB was reached"),
        (&["convert", "testdata/normal/rides.jsonl.zst", "--to", &target, "--timeout", "0s"], "nothing was written"),
    ] {
        let output = causet().args(arguments).output().unwrap();
        let text = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(3) && text.contains(said), "{arguments:?}: {text}");
    }
    assert_eq!(std::fs::read_to_string(old).unwrap(), "old");
    assert_eq!(std::fs::read_dir(folder).unwrap().count(), 1);
}

#[test]
fn times_can_be_relative_to_the_latest_span() {
    let spans = |arguments: &[&str]| {
        let analyze = ["analyze", "testdata/normal/rides.jsonl.zst", "--report", "json"];
        let output = causet().args(analyze).args(arguments).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        report["summary"]["spans"].as_u64().unwrap()
    };
    let (all, hour, late, early) =
        (spans(&[]), spans(&["--since", "-1h"]), spans(&["--since", "-5s"]), spans(&["--until", "-5s"]));
    assert_eq!(all, hour);
    assert_eq!(all, late + early);
    assert!(late > 0 && early > 0);
    assert_eq!(spans(&["--reference-window", "-2d..-5s"]), late);
}

#[test]
fn shells_complete_ids() {
    // clap's script for fish does not complete positional arguments, such as systems.
    let ids = [
        "cas-register",
        "linearizable",
        "follower-read",
        "clock-jump",
        "n-plus-one",
        "sarif",
        "jepsen-edn",
        "multi-paxos",
    ];
    for (shell, ids) in [("bash", &ids[..]), ("zsh", &ids[..]), ("fish", &ids[..7])] {
        let output = causet().args(["generate", "completions", shell]).output().unwrap();
        let script = String::from_utf8(output.stdout).unwrap();
        for id in ids {
            assert!(script.contains(id), "{shell} does not complete {id}");
        }
    }
}
