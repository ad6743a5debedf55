//! Commands with their output and exit code: trycmd runs each file in `testdata/cli/` as a session.
//! `TRYCMD=overwrite cargo test cli` updates the files.

use crate::kit::{Desk, Launch, Ran, causet, run};
use std::io::Write;
use std::process::Stdio;

#[test]
fn sessions_are_as_recorded() {
    trycmd::TestCases::new().case("testdata/cli/*.trycmd");
}

#[test]
fn standard_input_is_an_input() {
    let line = br#"{"process":"a","f":"write","input":1,"call":0,"return":1,"status":"ok"}
        {"process":"a","f":"read","output":1,"call":2,"return":3,"status":"ok"}"#;
    assert!(causet("check - --model register -q").fed(line).exits(0).stdout.starts_with("✓ holds    -"));
}

#[cfg(unix)]
#[test]
fn an_interrupt_ends_with_a_report_and_130() {
    let mut child = causet("analyze - --report json").piped();
    // The program has started to read once it has taken more than a pipe can hold.
    let mut stdin = child.stdin.take().unwrap();
    stdin.write_all(br#"{"resourceSpans":["#).unwrap();
    stdin.write_all(&vec![b' '; 1 << 20]).unwrap();
    crate::signal("INT", child.id());
    let report = Ran::wait_for(child).exits(130).json();
    assert_eq!(report["cause"]["kind"], "cancelled");
    drop(stdin);
}

#[test]
fn converting_a_damaged_history_is_inconclusive() {
    let line = r#"{"process":"a","f":"write","input":1,"call":0,"return":9}"#;
    let desk = Desk::with(&[("damaged.jsonl", format!("{line}\n{}", &line[..30]))]);
    for (option, code) in [("", 3), ("--lenient", 0), ("--strict", 2)] {
        desk.run(&format!("convert --to jsonl damaged.jsonl {option}")).exits(code);
    }
}

#[cfg(unix)]
#[test]
fn a_closed_pipe_ends_quietly() {
    let mut child = causet("convert testdata/normal/rides.jsonl.zst --to otlp-json").piped();
    drop(child.stdout.take());
    assert_eq!(Ran::wait_for(child).exits(0).stderr, "");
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
    let folder = Desk::new();
    folder.copy("testdata/cli/input/register.jsonl", "register.jsonl");
    folder.write("notes.txt", "of no known format");
    let check = || causet(&["check", folder.to_str().unwrap()]);
    assert_eq!(check().stdout(Stdio::null()).stderr(full()).status().unwrap().code(), Some(2));
    let mut child = check().stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
    drop(child.stderr.take());
    assert_eq!(child.wait().unwrap().code(), Some(2));
    std::fs::remove_file(folder.join("notes.txt")).unwrap();
    // If the verdict could not be written, the run fails.
    causet("explain register").stdout(full()).ran().exits(2);
    check().arg("--exit-zero").stdout(full()).ran().exits(2);
}

#[test]
fn limits_end_in_unknown_within_a_second() {
    // An endless input.
    let mut child = causet("analyze - --timeout 200ms --report json").piped();
    let stdin = child.stdin.take();
    let report = Ran::wait_for(child).exits(3).json();
    drop(stdin);
    assert_eq!((report["verdict"].as_str(), report["cause"]["kind"].as_str()), (Some("unknown"), Some("timeout")));
}

#[test]
fn memory_is_limited() {
    let ran = run("analyze testdata/normal/rides.jsonl.zst --max-memory 1MiB --report json");
    let report = ran.json();
    if cfg!(target_os = "linux") {
        ran.exits(3);
        assert_eq!(report["cause"]["kind"], "memory");
    }
}

#[test]
fn limits_are_no_bugs_and_keep_older_files() {
    let folder = Desk::new();
    let target = format!("causal-jsonl={}", folder.write("order.jsonl", "old"));
    for (arguments, said) in [
        (&["demo", "--timeout", "0s"][..], "timeout: "),
        (&["demo", "--max-memory", "1MB"], "memory: the limit of 1MB was reached"),
        (&["convert", "testdata/normal/rides.jsonl.zst", "--to", &target, "--timeout", "0s"], "nothing was written"),
    ] {
        run(arguments).exits(3).warns(said);
    }
    assert_eq!(folder.read("order.jsonl"), "old");
    assert_eq!(folder.read_dir().unwrap().count(), 1);
}

#[test]
fn times_can_be_relative_to_the_latest_span() {
    let spans = |arguments: &[&str]| {
        let report =
            causet("analyze testdata/normal/rides.jsonl.zst --report json").args(arguments).ran().exits(0).json();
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
        let script = run(&["generate", "completions", shell]).stdout;
        for id in ids {
            assert!(script.contains(id), "{shell} does not complete {id}");
        }
    }
}
