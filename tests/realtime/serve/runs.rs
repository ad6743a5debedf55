//! `causet run SYSTEM`: real servers under real faults.

use crate::kit::released::{RELEASE_0_1_1, stored_by};
use crate::kit::{Desk, Launch, Ran, causet};
use serde_json::Value;

/// A run that writes its files to `out`, and its report as JSON.
fn run(out: &Desk, arguments: &str) -> Ran {
    causet(&format!("run {arguments} --report json --out")).arg(out).ran()
}

/// The gate takes Raft, and `.ci/full exhaustive` all systems that promise something.
#[test]
fn systems_keep_their_promises_under_tolerated_faults() {
    let systems =
        causet_systems::algorithms::ALL.iter().map(|system| system.about()).filter(|about| !about.promises.is_empty());
    let (count, seconds) = if crate::stride() == 1 { (usize::MAX, 20) } else { (1, 6) };
    for id in systems.take(count).map(|about| about.entry.id) {
        let workload = if id == "raft" { " --workload append" } else { "" };
        let arguments = format!("{id}{workload} --faults all --duration {seconds}s --rate 50 --op-timeout 3s");
        let report = run(&Desk::new(), &arguments).exits(0).json();
        assert!(!report["run"]["faults"].as_array().unwrap().is_empty());
    }
}

#[test]
fn raft_keeps_its_promise_while_servers_leave_and_join() {
    let faults =
        if crate::stride() == 1 { "membership,crash,partition --duration 30s" } else { "membership --duration 2s" };
    let out = Desk::new();
    let report =
        run(&out, &format!("raft --workload append --faults {faults} --rate 50 --op-timeout 3s")).exits(0).json();
    assert!(report["run"]["faults"].as_array().unwrap().iter().any(|fault| fault["kind"] == "membership"));
    assert!((1..=4).any(|node| out.read(format!("nodes/n{node}.log")).contains("members voters=4 stage=new")));
    out.run("check .").exits(0);
}

#[test]
fn the_lengths_that_appends_return_leave_a_run_decided() {
    let out = Desk::new();
    let report = run(&out, "filestore --workload appends --duration 1s --settle 1m --op-timeout 20s").exits(0).json();
    out.run(&["check", report["results"][0]["input"].as_str().unwrap()]).exits(0);
}

#[test]
#[ignore = "slow"]
fn the_folder_of_a_run_is_checked_level_by_level_again() {
    for system in ["spanner", "kv"] {
        let out = Desk::new();
        let report = run(&out, &format!("{system} --duration 1s --rate 50 --op-timeout 3s")).exits(0).json();
        let checked = |report: &Value| -> Vec<Value> {
            let results = report["results"].as_array().unwrap().iter();
            results.flat_map(|result| ["property", "verdict", "operations"].map(|name| result[name].clone())).collect()
        };
        assert_eq!(checked(&out.run("check . --report json").exits(0).json()), checked(&report));
        // The options of a check apply to each level.
        out.run("check . --clock-uncertainty 1ms").exits(0);
        out.run("check . --clock-uncertainty 1ms,nobody=1s").exits(2).says("has no process `nobody`");
    }
}

#[test]
fn a_known_bug_is_caught() {
    let out = Desk::new();
    let arguments = "run raft --mutant follower-read --workload append --keys 1 --rate 100 --report json --out .";
    let [mut short, mut full] = ["1s", "4s"].map(|time| causet(&format!("{arguments} --duration {time}")));
    crate::run::finish_early(short.current_dir(&out), full.current_dir(&out), 1, "violated");
}

/// Only a reader can show it, in the moments between the election and the old leader's resignation: who writes there waits.
#[test]
fn stale_reads_of_a_leader_that_is_cut_off_are_caught() {
    let arguments = "raft --mutant local-read --faults partition --duration 4s --fault-interval 700ms --seed";
    assert!((1..=15).any(|seed| run(&Desk::new(), &format!("{arguments} {seed}")).code == 1));
}

#[test]
fn a_run_goes_on_until_each_fault_has_had_its_turn_and_operations_succeed() {
    let out = Desk::new();
    let report = run(&out, "raft --faults all --duration 1ms --settle 1m --op-timeout 20s").exits(0).json();
    assert_eq!(report["run"]["faults"].as_array().unwrap().len(), 4);
    // The crash has cost the traces their last spans, but no operation.
    out.run("check .").exits(0);
}

#[test]
fn a_known_bug_that_does_not_show_gets_a_hint() {
    let report = run(&Desk::new(), "raft --mutant local-read --duration 1ms").json();
    assert!(report["remarks"].to_string().contains("did not show; try `--faults delay,partition`"), "{report}");
}

#[test]
fn a_short_fault_lasts_until_a_client_has_met_it() {
    let out = Desk::new();
    let report = run(&out, "raft --faults partition --duration 1ms --rate 5 --seed 3 --op-timeout 3s").json();
    let history = out.read("history.jsonl");
    let calls = history.lines().filter_map(|line| serde_json::from_str::<Value>(line).unwrap()["call"].as_i64());
    assert!(calls.min().unwrap() < report["run"]["faults"][0]["end_ns"].as_i64().unwrap(), "{report}");
}

#[test]
fn a_system_without_a_promise_to_its_clients_is_refused() {
    run(&Desk::new(), "clocks").exits(2).prints("causet simulate clocks").json();
}

#[test]
fn a_fault_beyond_a_system_is_refused() {
    run(&Desk::new(), "three-phase --faults partition").exits(2).prints("--beyond").json();
}

#[test]
#[ignore = "slow"]
fn the_released_schedule_catches_its_bug_and_passes_without_it() {
    let folder = stored_by(&[RELEASE_0_1_1]);
    folder.run("run --out bug --replay schedule.toml").exits(1);
    folder.run("run --out correct --replay schedule.toml raft").exits(0);
}
