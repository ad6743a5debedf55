//! `causet run --shrink` and `--replay`.

use super::{finish, trial, verdicts};
use crate::kit::{Desk, Launch, causet, skip_without};
use serde_json::json;
use std::fs;
use std::path::Path;
use std::process::Command;

const HEAD: &str = r#"format = 1
system = ["--bin=python3", "--", "testdata/programs/nodes/node.py", "lin-kv", "memory"]
options = ["--workload=lin-kv", "--nodes=1", "--op-timeout=20s"]
runs = 2
"#;
/// The read is due at once, and must still wait for the restart.
const LOST_WRITE: &str = r#"
fault = [{ kind = "crash", nodes = ["n1"], start-ns = 3, duration-ns = 1 }]
operation = [
    { client = "c1", at-ns = 1, return-ns = 2, f = "write", key = "0", input = "7" },
    { client = "c2", at-ns = 5, return-ns = 6, f = "read", key = "0" },
]
"#;

fn replay(out: &Path, file: &Path) -> Command {
    let mut command = trial("run", out, "--replay");
    command.arg(file);
    command
}

#[test]
fn a_replay_keeps_the_order_of_its_steps_and_passes_with_a_corrected_node() {
    skip_without!(&["python3"]);
    let out = Desk::new();
    let file = out.join("lost.toml");
    fs::write(&file, [HEAD, LOST_WRITE].concat()).unwrap();
    let violated = finish(&mut replay(&out, &file), 1);
    assert_eq!(verdicts(&violated), ["linearizable violated"]);
    assert_eq!((&violated["run"]["ok"], &violated["run"]["faults"][0]["kind"]), (&json!(2), &json!("crash")));
    let corrected = ["--bin", "python3", "--", "testdata/programs/nodes/node.py", "lin-kv", "disk"];
    let holds = finish(replay(&out, &file).args(corrected), 0);
    assert!(holds.to_string().contains("run 2 of at most 2"), "{holds}");
}

#[test]
#[ignore = "slow"]
fn shrinking_leaves_the_fault_and_the_operations_that_are_needed() {
    skip_without!(&["python3"]);
    let out = Desk::new();
    let file = out.join("padded.toml");
    let padded = r#"
fault = [
    { kind = "pause", nodes = ["n1"], start-ns = 0, duration-ns = 1 },
    { kind = "crash", nodes = ["n1"], start-ns = 8, duration-ns = 1 },
]
operation = [
    { client = "c3", at-ns = 2, return-ns = 3, f = "read", key = "0" },
    { client = "c1", at-ns = 4, return-ns = 5, f = "write", key = "0", input = "7" },
    { client = "c3", at-ns = 6, return-ns = 7, f = "read", key = "1" },
    { client = "c2", at-ns = 10, return-ns = 11, f = "read", key = "0" },
]
"#;
    fs::write(&file, [HEAD, padded].concat()).unwrap();
    let shrunk = finish(replay(&out, &file).arg("--shrink=1h"), 1)["run"]["shrunk"].take();
    assert_eq!(shrunk["before"], json!({"faults": ["pause", "crash"], "clients": 3, "operations": 4}));
    assert_eq!(shrunk["after"], json!({"faults": ["crash"], "clients": 2, "operations": 2}));
    assert_eq!(
        (&shrunk["violations"], &shrunk["repeats"], &shrunk["is_complete"]),
        (&json!(5), &json!(5), &json!(true))
    );
    // The folder is still an input.
    let checked = finish(causet("check --report json").arg(&out), 1);
    assert_eq!(checked["errors"], json!([]));
    assert_eq!(finish(&mut replay(&out, &out.join("schedule.toml")), 1)["run"]["ok"], 2);
}

#[test]
fn a_schedule_that_can_not_be_followed_is_refused_with_the_entry() {
    let out = Desk::new();
    let file = out.join("bad.toml");
    for (old, new, expected) in [
        ("[\"n1\"]", "[\"n2\"]", "fault 1: there is no node `n2`"),
        ("\"crash\"", "\"command\"", "fault 1: it needs --fault-command"),
        ("duration-ns = 1", "duration-ns = 9223372036854775807", "fault 1: it ends after"),
        ("at-ns = 5", "at-ns = 0", "operation 2: it needs `at-ns`"),
        ("\"c2\"", "\"c0\"", "operation 2: it needs a `client`"),
        ("\"7\"", "\"seven\"", "operation 1: `seven` is not JSON"),
        ("--nodes=1", "--exit-zero", "--exit-zero can't be an option"),
        ("format = 1", "format = 2", "it has format 2"),
        ("start-ns", "begin-ns", "line 6"),
    ] {
        fs::write(&file, [HEAD, LOST_WRITE].concat().replace(old, new)).unwrap();
        replay(&out, &file).ran().exits(2).warns(expected);
    }
}
