//! The invariants of simulated programs, their links and outages, and what a search says about itself.

use crate::kit::{Desk, Ran, skip_without};
use serde_json::{Value, json};

const FILES: [&str; 4] = ["history.jsonl", "traces.otlp.jsonl", "truth.json", "run.toml"];

fn desk() -> Desk {
    Desk::with(&[("store.py", include_str!("../../../testdata/programs/nodes/reporting.py"))])
}

fn simulate(desk: &Desk, options: &str, modes: &str) -> Ran {
    let command = format!("simulate --bin python3 --out out --ops 100 --duration 2s {options} -- store.py {modes}");
    desk.run(command.trim_end())
}

/// A run without faults in which n1 and n2 send these reports when they start.
fn with_reports(of_n1: Value, of_n2: Value) -> Ran {
    let desk = desk();
    desk.write("reports.json", Value::from_iter([("n1", of_n1), ("n2", of_n2)]).to_string());
    simulate(&desk, "--faults none", "silent")
}

#[test]
fn true_reports_hold_and_do_not_change_the_run() {
    skip_without!(&["python3"]);
    let desk = desk();
    let search = simulate(&desk, "--seeds 1..10 --faults default,power-failure", "").exits(0);
    search.says("sometimes `recovers` held in").omits("ring");

    simulate(&desk, "--seed 2", "silent").exits(0).omits("invariants");
    let without = ["history.jsonl", "traces.otlp.jsonl"].map(|file| desk.read(format!("out/{file}")));
    simulate(&desk, "--seed 2", "").exits(0).says("invariants");
    assert!(without == ["history.jsonl", "traces.otlp.jsonl"].map(|file| desk.read(format!("out/{file}"))));
}

#[test]
#[ignore = "slow"]
fn each_kind_of_violation_is_counted_shrunk_and_replayed() {
    skip_without!(&["python3"]);
    for (mode, invariant, evidence) in [
        ("forgets", "recovered executed", "against: "),
        ("disagrees", "agree heartbeat", "against: "),
        ("lags", "progress executed", "n3 was still at 0"),
        ("asserts", "panic", "too many records"),
    ] {
        let desk = desk();
        let ran = simulate(&desk, "--seeds 1..3 --faults power-failure --shrink", mode).exits(1);
        ran.says_all(&["of 3 seeds failed", &format!("invariant: {invariant}: "), "shrank seed 1 "]);
        assert!(desk.read("out/seed-1/run.toml").matches("[[operation]]").count() <= 5, "{mode}");

        let replay = desk.run("simulate --replay out/seed-1/run.toml --out again").exits(1);
        replay.says_all(&[&format!("violated `{invariant}`"), "step: ", evidence]).omits("causet why");
        for file in FILES {
            assert!(desk.read(format!("out/seed-1/{file}")) == desk.read(format!("again/{file}")), "{mode}: {file}");
        }
        desk.run("check again").exits(1).says(invariant);
        desk.run("simulate --replay out/seed-1/run.toml --out again --bin python3 -- store.py").exits(0);
    }
}

#[test]
fn values_are_compared_as_json() {
    skip_without!(&["python3"]);
    let agree = |name: &str, value: Value| json!({"type": "agree", "name": name, "value": value});
    let with_null_key = json!({"type": "agree", "name": "x", "key": null, "value": {"b": [1.0], "a": -0.0}});
    with_reports(json!([agree("x", json!({"a": 0, "b": [1]}))]), json!([with_null_key])).exits(0);

    // One step violates two invariants, and one of them twice.
    let first = json!([agree("big", json!(u64::MAX)), agree("text", json!(1))]);
    let second = json!([agree("big", json!(u64::MAX - 1)), agree("text", json!("1")), agree("text", json!("again"))]);
    let ran = with_reports(first, second).exits(1).omits("again\"");
    ran.says_all(&["agree big: n2 reported 18446744073709551614 at 0", "but n1 had reported 1 at 0", "agree text: "]);
}

#[test]
fn a_recovery_is_compared_with_the_greatest_promise_of_its_node_and_key() {
    skip_without!(&["python3"]);
    let report = |kind: &str, value: Value| json!({"type": kind, "name": "log", "value": value});
    for (promised, recovered, code) in [
        (json!([2, 9]), json!([3, 0]), 0),
        (json!([2]), json!(2.0), 0),
        (json!([2, 0]), json!(2), 1),
        (json!([10, 1]), json!([9, 5]), 1),
    ] {
        let reports = json!([report("promise", promised), report("promise", json!(0)), report("recovered", recovered)]);
        with_reports(reports, json!([])).exits(code);
    }

    let of_other_key = json!({"type": "recovered", "name": "log", "key": 1, "value": 0});
    with_reports(json!([report("promise", json!(5)), of_other_key]), json!([report("recovered", json!(0))]))
        .exits(0)
        .says("`log` was never checked")
        .omits("invariants");
    with_reports(json!([report("promise", json!(5))]), json!([])).exits(0).says("`log` was never checked");
    with_reports(json!([report("promise", json!(1.5))]), json!([])).exits(2).says("must be a 64-bit integer");
}

#[test]
fn progress_that_never_advances_checks_no_invariant() {
    skip_without!(&["python3"]);
    let desk = desk();
    let at_start = json!([{"type": "progress", "name": "log", "value": 0}]);
    desk.write("reports.json", json!({"n1": at_start, "n2": at_start, "n3": at_start}).to_string());
    simulate(&desk, "--faults none", "silent").exits(0).says("`log` never advanced").omits("invariants");
}

#[test]
fn a_node_has_time_to_catch_up_after_the_final_reads() {
    skip_without!(&["python3"]);
    let desk = desk();
    simulate(&desk, "--faults none", "").exits(0).says("sometimes `recovers` never held");
    let history = desk.read("out/history.jsonl");
    simulate(&desk, "--faults none", "lags-for-20s").exits(0);
    assert!(desk.read("out/history.jsonl") == history);

    let progress = json!([{"type": "progress", "name": "applied", "value": 0}]);
    with_reports(progress.clone(), progress).exits(1).says("n3 reported no value");
}

#[test]
fn a_node_is_not_blamed_for_destroyed_data() {
    skip_without!(&["python3"]);
    let ran = simulate(&desk(), "--seeds 1..5 --beyond --faults wipe@primary", "lags").exits(1);
    ran.says_all(&["linearizable", "were not checked after that"]).omits("invariant: ");
}

#[test]
#[ignore = "slow"]
fn fifo_links_keep_order_and_incarnation() {
    skip_without!(&["python3"]);
    let desk = desk();
    simulate(&desk, "--seeds 1..5 --faults duplicate", "needs-fifo").exits(1).says("out of order");
    simulate(&desk, "--seeds 1..10 --faults clog,delay,crash", "needs-fifo").exits(1).says("earlier incarnation");

    let fifo = "--seeds 1..20 --option links=fifo";
    simulate(&desk, &format!("{fifo} --faults clog,delay,crash"), "needs-fifo").exits(0);
    simulate(&desk, &format!("{fifo} --faults all,-stall,-torn-write"), "needs-fifo")
        .exits(0)
        .omits("duplicate")
        .omits("reorder");
    desk.run(format!("simulate --bin python3 --out out --hard {fifo} -- store.py needs-fifo").as_str()).exits(0);
    simulate(&desk, &format!("{fifo} --faults reorder"), "").exits(2).says("rules out");
}

#[test]
fn an_outage_never_heals_and_spares_a_majority() {
    skip_without!(&["python3"]);
    let desk = desk();
    simulate(&desk, "--faults outage@primary", "silent").exits(1).says("could not be read");
    // Of the two backups, only the first stops. It need not catch up, but the other one must.
    simulate(&desk, "--faults outage@backup", "").exits(0).says("outage (1 window, active 1 time)");
    simulate(&desk, "--faults outage@backup", "lags").exits(1).says("progress executed: n3");
    simulate(&desk, "--faults outage --nodes 2", "").exits(3).says("--nodes 3").omits("try more");
}

#[test]
fn a_search_needs_a_successful_cas() {
    skip_without!(&["python3"]);
    let desk = desk();
    simulate(&desk, "--seeds 1..2", "fails-cas").exits(3).says("no `cas` succeeded");
    simulate(&desk, "--seeds 1..2", "declines-cas").exits(0).says("`cas` is not supported");

    simulate(&desk, "--faults none", "fails-cas").exits(3);
    desk.run("check out").exits(3).says("no `cas` succeeded");
    desk.run("simulate --replay out/run.toml --out again").exits(0).says("no `cas` succeeded");
}

#[test]
fn a_silent_node_and_a_spinning_timer_are_named() {
    skip_without!(&["python3"]);
    let ran = simulate(&desk(), "--seeds 1..2", "n2-is-mute").exits(0);
    ran.says("no operation succeeded or was refused at n2").omits("refused at n3");
    simulate(&desk(), "--faults none", "spins").exits(2).says("the timer `heartbeat`");
}

#[test]
fn a_timeout_keeps_the_first_failure() {
    skip_without!(&["python3"]);
    let desk = desk();
    desk.run("simulate raft --ops 20 --faults none --out out/seed-1").exits(0);
    let ran = simulate(&desk, "--seeds 1..1000000 --timeout 5s", "disagrees").exits(1);
    ran.says("causet simulate --replay out/seed-1/run.toml");
    assert!(!desk.join("out/seed-1/history.jsonl").exists());
    desk.run("simulate --replay out/seed-1/run.toml --out again").exits(1).says("agree heartbeat");

    let built_in = "simulate raft --mutant local-read --faults partition --ops 200 --seeds 1..1000000 --out raft";
    desk.run(format!("{built_in} --shrink --timeout 5s").as_str()).exits(1).says("causet simulate --replay raft/seed-");
}

#[test]
fn a_real_run_compares_reports_and_accepts_an_error_without_a_code() {
    skip_without!(&["python3"]);
    let desk = desk();
    let command =
        "run --bin python3 --workload lin-kv --nodes 2 --duration 1s --out out -- store.py disagrees fails-cas";
    desk.run(command).exits(1).says("agree heartbeat");
    let history = desk.read("out/history.jsonl");
    let without_code = history.lines().find(|line| line.contains("error without a code")).unwrap();
    assert!(without_code.contains("\"info\""), "{without_code}");
}

#[test]
fn why_says_that_it_cannot_read_encoded_values() {
    skip_without!(&["python3"]);
    let desk = Desk::with(&[("mirror.py", include_str!("../../../testdata/cases/run/first-runs/mirror.py"))]);
    let simulate = |modes: &str| {
        desk.run(format!("simulate --bin python3 --faults none --ops 60 -- mirror.py {modes}").as_str()).exits(1)
    };
    simulate("lazy packed").says("could not be read").omits("early-ack");
    simulate("lazy").omits("could not be read").omits("early-ack");
    simulate("hasty packed").says("early-ack");
}

#[test]
#[ignore = "slow"]
fn an_ordinary_node_is_sent_to_run() {
    skip_without!(&["python3"]);
    let desk = Desk::with(&[("plain.py", include_str!("../../../testdata/cases/run/first-runs/plain.py"))]);
    desk.run("simulate --bin python3 --nodes 1 -- plain.py").exits(2).says("causet run --bin").omits("flush");
}

#[test]
fn nodes_must_agree_in_real_time_too() {
    skip_without!(&["python3"]);
    let desk = desk();
    let run = "run --bin python3 --workload lin-kv --faults none --duration 2s --settle 100ms --out out -- store.py";
    desk.run(format!("{run} disagrees").as_str()).exits(1).says_all(&["agree heartbeat", "had reported"]);
    desk.run("check out").exits(1).says("agree heartbeat");
    desk.run(run).omits("agree heartbeat");
}
