//! Programs in the lockstep protocol, simulated and in real time.

use crate::kit::{Desk, Ran, skip_without};

const LISTS: &str = "--bin python3 --workload txn-list-append --out out";

fn desk() -> Desk {
    Desk::with(&[("lists.py", include_str!("../../../testdata/programs/nodes/lockstep.py"))])
}

fn simulate(desk: &Desk, options: &str, mistake: &str) -> Ran {
    desk.run(format!("simulate {LISTS} --ops 60 {options} -- lists.py {mistake}").as_str())
}

#[test]
fn a_correct_program_passes_under_all_faults() {
    skip_without!(&["python3"]);
    let desk = desk();
    simulate(&desk, "--seeds 1..20", "none").exits(0);
    // Its nodes talk only to clients, whose messages must not be duplicated.
    simulate(&desk, "--seeds 1..20 --faults all", "none")
        .exits(3)
        .says_all(&["no seed failed", "never active: duplicate"]);
    simulate(&desk, "--faults crash@primary", "single-use").exits(0);
    simulate(&desk, "--faults crash@leader", "none").exits(3).says("never active");
}

#[test]
fn a_storm_obeys_the_options_and_is_replayed_exactly() {
    skip_without!(&["python3"]);
    let desk = desk();
    simulate(&desk, "--seed 2 --nodes 2 --clients 4 --duration 3s --faults default,-partition", "none")
        .exits(0)
        .says("on 2 servers with 4 clients")
        .omits("partition");
    assert_eq!(desk.read("out/run.toml").matches("[[operation]]").count(), 60);

    desk.run("simulate --replay out/run.toml --out again").exits(0);
    for file in ["history.jsonl", "traces.otlp.jsonl", "run.toml"] {
        assert!(desk.read(format!("out/{file}")) == desk.read(format!("again/{file}")), "{file}");
    }
}

#[test]
fn a_violation_is_shrunk_and_replayed_only_on_request() {
    skip_without!(&["python3"]);
    let desk = desk();
    simulate(&desk, "--faults crash@primary --shrink", "forgets").exits(1).says("shrank seed 1 from ");
    assert!((1..=5).contains(&desk.read("out/run.toml").matches("[[operation]]").count()));
    assert!(desk.read("out/nodes/n1.log").contains("is at work"));

    desk.run("simulate --replay out/run.toml --out again").exits(1);
    for file in ["history.jsonl", "traces.otlp.jsonl", "truth.json", "run.toml"] {
        assert!(desk.read(format!("out/{file}")) == desk.read(format!("again/{file}")), "{file} differs");
    }
    desk.run("simulate --replay out/run.toml --bin python3 -- lists.py none").exits(0);
    desk.run("simulate --replay out/run.toml --bin python3 -- lists.py read-only").exits(0).says("no write");

    desk.write("lists.py", "open('started', 'w')");
    desk.run("check out --property strict-serializable").exits(1);
    desk.run("why out --property strict-serializable").exits(1).omits("not used");
    desk.run("play out/run.toml").exits(2).says("--replay");
    assert!(!desk.join("started").exists());
}

#[test]
fn a_program_that_does_nothing_does_not_pass() {
    skip_without!(&["python3"]);
    simulate(&desk(), "--keys 1", "refuses").exits(1).says("could not be read");
    simulate(&desk(), "--seeds 1..2", "read-only").exits(3).says("no write succeeded");
    simulate(&desk(), "--keys 1", "mute").exits(1).omits("✓").omits("liveness: liveness");
}

/// Registers on n1, in memory. With the argument `never`, every `cas` fails, which is wrong if it expects the right value.
const REGISTERS: &str = r#"
import json, sys
values = {}
for line in sys.stdin:
    message = json.loads(line)
    body, me = message["body"], message["dest"]
    kind, key = body["type"], body.get("key")
    reply = {"type": kind + "_ok"}
    if kind == "init":
        pass
    elif me != "n1":
        reply = {"type": "error", "code": 11}
    elif kind != "write" and key not in values:
        reply = {"type": "error", "code": 20}
    elif kind == "read":
        reply["value"] = values[key]
    elif kind == "cas" and (values[key] != body["from"] or sys.argv[1] == "never"):
        reply = {"type": "error", "code": 22}
    else:
        values[key] = body["value" if kind == "write" else "to"]
    print(json.dumps({"src": me, "dest": message["src"], "body": {"in_reply_to": body["msg_id"], **reply}}))
    print(json.dumps({"src": me, "dest": "host", "body": {"type": "done"}}), flush=True)
"#;

#[test]
fn a_short_run_tests_a_cas_that_must_succeed() {
    skip_without!(&["python3"]);
    let desk = Desk::with(&[("registers.py", REGISTERS)]);
    for seed in 1..=4 {
        let command = format!("simulate --bin python3 --faults none --ops 20 --seed {seed} --out out -- registers.py");
        desk.run(format!("{command} sound").as_str()).exits(0);
        desk.run(format!("{command} never").as_str()).exits(1);
    }
}

#[test]
fn the_files_of_an_inconclusive_run_do_not_pass() {
    skip_without!(&["python3"]);
    let desk = desk();
    for (mistake, code, cause) in [("read-only", 3, "no write succeeded"), ("random", 2, "not deterministic")] {
        simulate(&desk, "--faults none", mistake).exits(code);
        desk.run("check out").exits(3).says(cause).omits("✓");
    }
    simulate(&desk, "--faults none", "none").exits(0);
    desk.run("check out --property strict-serializable").exits(0);
}

#[test]
fn a_slow_program_is_live_whenever_its_workload_ends() {
    skip_without!(&["python3"]);
    let options = "--nodes 1 --clients 1 --faults none --option op-timeout=5s";
    for operations in 7..=10 {
        desk().run(format!("simulate {LISTS} {options} --ops {operations} -- lists.py slow").as_str()).exits(0);
    }
}

#[test]
fn an_exit_does_not_hide_what_ended_the_search() {
    skip_without!(&["python3"]);
    simulate(&desk(), "--seeds 1..100 --faults none", "exits-or-logs").exits(1).says_all(&["n1 exited", "no message"]);
}

#[test]
fn an_exit_is_a_violation_unless_the_program_cannot_start() {
    skip_without!(&["python3"]);
    let desk = desk();
    let ran = simulate(&desk, "--seeds 1..2", "exits").exits(1).omits("✓");
    ran.says_all(&["2 of 2 seeds failed", "panic: n1 exited", "last input: {", "is at work"]);

    desk.write("lists.py", "raise SystemExit('no such option')");
    simulate(&desk, "--seeds 1..2", "none").exits(2).says("no such option").omits("violated");
}

#[test]
fn nondeterminism_is_shown() {
    skip_without!(&["python3"]);
    for mistake in ["random", "leaks"] {
        let ran = simulate(&desk(), "--seeds 1..2 --faults none", mistake);
        ran.exits(2).says_all(&["not deterministic", "in a new process", "tick"]);
    }
}

#[test]
fn a_violation_counts_although_the_program_is_not_deterministic() {
    skip_without!(&["python3"]);
    let desk = desk();
    desk.write("lists.py", desk.read("lists.py").replace("MISTAKE == \"random\"", "True"));
    simulate(&desk, "--seeds 1..2 --faults crash@primary --shrink", "forgets").exits(1).says("not deterministic");
}

fn assert_protocol_error(options: &str, mistake: &str, message: &str) {
    let ran = simulate(&desk(), options, mistake).exits(2).omits("violated").omits("✓");
    let ran = ran.says_all(&[message, "last input: {", "is at work"]);
    let process = ran.text.split("standard error: process ").nth(1).unwrap().split(' ').next().unwrap();
    assert!(!std::path::Path::new("/proc").join(process).exists());
}

#[test]
fn a_protocol_error_is_no_violation() {
    skip_without!(&["python3"]);
    assert_protocol_error("--seeds 1..1000000", "logs", "no message");
    assert_protocol_error("--shrink", "address", "`dest` is no node");
    assert_protocol_error("--seed 2", "timer", "`after` must be");
    assert_protocol_error("--seed 3", "reply", "the steps of the request");
}

#[test]
#[ignore = "slow"]
fn a_hang_is_no_violation() {
    skip_without!(&["python3"]);
    assert_protocol_error("--seeds 1..100", "hangs", "did not send `done`");
    run_one_node("hangs").exits(2).says_all(&["did not send `done`", "last input: {", "is at work"]);
}

#[test]
fn what_only_other_systems_have_is_rejected() {
    let desk = desk();
    desk.run("simulate --bin node --exhaustive").exits(2).says("use --seeds");
    desk.run("simulate --bin node --sweep op-timeout=1s").exits(2).says("use --seeds");
    desk.run("simulate --bin node --workload echo").exits(2).says("lin-kv or txn-list-append");
}

#[test]
fn the_same_program_runs_in_real_time() {
    skip_without!(&["python3"]);
    let desk = desk();
    let run = |options: &str| desk.run(format!("run {LISTS} {options} -- lists.py none").as_str());
    run("--duration 2s --faults crash --fault-interval 300ms --seed 1").exits(0);
    assert!(desk.read("out/history.jsonl").contains("error 11"));

    // Under a weaker level, the clients of n2 and n3 stay there.
    run("--duration 1s --settle 200ms --property serializable").exits(3).says("a final read");
    run("--duration 1s --settle 200ms --property serializable --property strict-serializable")
        .exits(3)
        .says("a final read");
}

fn run_one_node(mistake: &str) -> Ran {
    desk().run(format!("run {LISTS} --nodes 1 --duration 1s --settle 2s -- lists.py {mistake}").as_str())
}

#[test]
fn a_late_or_busy_node_runs_in_real_time() {
    skip_without!(&["python3"]);
    run_one_node("late").exits(0);
    run_one_node("busy").exits(0);
}

#[test]
fn an_error_in_real_time_quotes_the_input_and_the_log() {
    skip_without!(&["python3"]);
    for mistake in ["logs", "address", "exits"] {
        run_one_node(mistake).exits(2).says_all(&["last input: {", "is at work"]);
    }
}

#[test]
fn an_ordinary_program_is_started_once() {
    skip_without!(&["python3"]);
    let node = include_str!("../../../testdata/cases/run/first-runs/leader_only.py");
    let desk = desk();
    desk.write("node.py", format!("open('starts', 'a').write('x')\n{node}"));
    desk.run("run --bin python3 --workload lin-kv --nodes 1 --duration 1s -- node.py").exits(0);
    assert_eq!(desk.read("starts"), "x");
}

#[test]
#[cfg(feature = "serve")]
fn the_operations_of_a_run_can_be_ordered() {
    let desk = desk();
    desk.run("run raft --duration 1s --clients 1 --op-timeout 10s --out out").assert_exit(&[0, 3], "run");
    let history = desk.read("out/history.jsonl");
    let operations = history.lines().map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
    let done: Vec<_> = operations.filter(|operation| operation["status"] == "ok").collect();

    let [first, second] = [0, 1].map(|at| done[at]["span_id"].as_str().unwrap());
    let ran = desk.run(&["order", "out", "--from", first, "--to", second]);
    ran.exits(0).says_all(&["all of A is before all of B", "the same call"]);
}
