//! `causet run SYSTEM`: real servers under real faults.

use super::*;
use serde_json::Value;

/// The exit code and the report of a run.
fn run(name: &str, arguments: &str) -> (Option<i32>, Value) {
    let mut command = causet();
    command
        .arg("run")
        .args(arguments.split(' '))
        .args(["--report", "json", "--out"])
        .arg(folder(&format!("run-{name}")));
    let output = command.output().unwrap();
    (output.status.code(), serde_json::from_slice(&output.stdout).unwrap())
}

/// The gate takes Raft, and `.ci/full exhaustive` all systems that promise something.
#[test]
fn systems_keep_their_promises_under_tolerated_faults() {
    let systems =
        causet::algorithms::ALL.iter().map(|system| system.about()).filter(|about| !about.promises.is_empty());
    let (count, seconds) = if crate::stride() == 1 { (usize::MAX, 20) } else { (1, 6) };
    for id in systems.take(count).map(|about| about.entry.id) {
        let workload = if id == "raft" { " --workload append" } else { "" };
        let (code, report) =
            run(id, &format!("{id}{workload} --faults all --duration {seconds}s --rate 50 --op-timeout 3s"));
        assert_eq!(code, Some(0), "{id}: {report}");
        assert!(!report["run"]["faults"].as_array().unwrap().is_empty());
    }
}

#[test]
fn raft_keeps_its_promise_while_servers_leave_and_join() {
    let faults =
        if crate::stride() == 1 { "membership,crash,partition --duration 30s" } else { "membership --duration 2s" };
    let (code, report) = run("members", &format!("raft --workload append --faults {faults} --rate 50 --op-timeout 3s"));
    assert_eq!(code, Some(0), "{report}");
    assert!(report["run"]["faults"].as_array().unwrap().iter().any(|fault| fault["kind"] == "membership"));
    let history = Path::new(report["results"][0]["input"].as_str().unwrap());
    let log = |node| std::fs::read_to_string(history.with_file_name(format!("nodes/n{node}.log"))).unwrap();
    assert!((1..=4).any(|node| log(node).contains("members voters=4 stage=new")));
    assert_eq!(causet().arg("check").arg(history.parent().unwrap()).output().unwrap().status.code(), Some(0));
}

#[test]
fn the_lengths_that_appends_return_leave_a_run_decided() {
    let (code, report) = run("lengths", "filestore --workload appends --duration 1s --settle 1m --op-timeout 20s");
    assert_eq!(code, Some(0), "{report}");
    let history = report["results"][0]["input"].as_str().unwrap();
    assert_eq!(causet().args(["check", history]).output().unwrap().status.code(), Some(0));
}

#[test]
fn the_folder_of_a_run_is_checked_level_by_level_again() {
    for system in ["spanner", "kv"] {
        let (code, report) =
            run(&format!("levels-{system}"), &format!("{system} --duration 1s --rate 50 --op-timeout 3s"));
        let out = Path::new(report["results"][0]["input"].as_str().unwrap()).parent().unwrap();
        let output = causet().args(["check", "--report", "json"]).arg(out).output().unwrap();
        let checked = |report: &Value| -> Vec<Value> {
            let results = report["results"].as_array().unwrap().iter();
            results.flat_map(|result| ["property", "verdict", "operations"].map(|name| result[name].clone())).collect()
        };
        assert_eq!((code, output.status.code()), (Some(0), Some(0)), "{report}");
        assert_eq!(checked(&serde_json::from_slice(&output.stdout).unwrap()), checked(&report));
        let output = causet().args(["check", "--clock-uncertainty", "1ms"]).arg(out).output().unwrap();
        assert!(String::from_utf8_lossy(&output.stdout).contains("need --property"), "{output:?}");
    }
}

#[test]
fn a_known_bug_is_caught() {
    let (code, report) = run("bug", "raft --mutant follower-read --workload append --duration 4s --keys 1 --rate 100");
    assert_eq!(code, Some(1), "{report}");
}

/// Only a reader can show it, in the moments between the election and the old leader's resignation: who writes there waits.
#[test]
fn stale_reads_of_a_leader_that_is_cut_off_are_caught() {
    let arguments = "raft --mutant local-read --faults partition --duration 4s --fault-interval 700ms --seed";
    assert!((1..=15).any(|seed| run("stale", &format!("{arguments} {seed}")).0 == Some(1)));
}

#[test]
fn a_run_goes_on_until_each_fault_has_had_its_turn_and_operations_succeed() {
    let (code, report) = run("short", "raft --faults all --duration 1ms --settle 1m --op-timeout 20s");
    assert_eq!(code, Some(0), "{report}");
    assert_eq!(report["run"]["faults"].as_array().unwrap().len(), 4);
    // The crash has cost the traces their last spans, but no operation.
    let out = Path::new(report["results"][0]["input"].as_str().unwrap()).parent().unwrap();
    assert_eq!(causet().arg("check").arg(out).output().unwrap().status.code(), Some(0));
}

#[test]
fn a_known_bug_that_does_not_show_gets_a_hint() {
    let (_, report) = run("hint", "raft --mutant local-read --duration 1ms");
    assert!(report["remarks"].to_string().contains("did not show; try `--faults delay,partition`"), "{report}");
}

#[test]
fn a_short_fault_lasts_until_a_client_has_met_it() {
    let (_, report) = run("met", "raft --faults partition --duration 1ms --rate 5 --seed 3 --op-timeout 3s");
    let history = std::fs::read_to_string(report["results"][0]["input"].as_str().unwrap()).unwrap();
    let calls = history.lines().filter_map(|line| serde_json::from_str::<Value>(line).unwrap()["call"].as_i64());
    assert!(calls.min().unwrap() < report["run"]["faults"][0]["end_ns"].as_i64().unwrap(), "{report}");
}

#[test]
fn a_system_without_a_promise_to_its_clients_is_refused() {
    let (code, report) = run("clocks", "clocks");
    assert!(code == Some(2) && report.to_string().contains("causet simulate clocks"), "{report}");
}

#[test]
fn a_fault_beyond_a_system_is_refused() {
    let (code, report) = run("beyond", "three-phase --faults partition");
    assert!(code == Some(2) && report.to_string().contains("--beyond"), "{report}");
}
