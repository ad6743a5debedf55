//! Client files as whole tests, the workloads that only they have, and how hard a run of a cluster file tries.

use super::clusters::{Project, assert_says};
use super::{finish, finish_early, trial, verdicts};
use crate::kit::{Launch, Ran, until};
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

const IDLE_NODES: &str = "start = 'sleep 600'\nready = 'true'\ninit = 'echo {} >state.json'";
const GENERATOR: &str = "
def generate(random):
    while True:
        yield 'add-and-get', None, random.randrange(1, 1000)
";

/// A project whose client is a file of `testdata/programs/clusters`, with some more lines.
fn project(cluster: &str, file: &str, more: &str) -> Option<Project> {
    let project = Project::new(cluster, "file = 'client.py'")?;
    project.write("client.py", &(fs::read_to_string(format!("testdata/programs/clusters/{file}")).unwrap() + more));
    Some(project)
}

/// A short and a full run with little time to settle, which some workloads wait for.
fn brief(project: &Project, options: &str) -> [Command; 2] {
    ["--duration 500ms --settle 1s", "--duration 2s --settle 4s"]
        .map(|times| project.run_exactly(&format!("{times} --op-timeout 20s --clients 3 {options}")))
}

fn history(project: &Project) -> Vec<Value> {
    project.read("out/history.jsonl").lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

#[test]
#[ignore = "slow"]
fn each_workload_passes_a_correct_object_and_finds_its_bug() {
    let Some(project) = project(IDLE_NODES, "objects.py", "") else { return };
    for ([mut short, mut full], property) in [
        (["500ms", "1s"].map(|time| project.run(&format!("--workload lock --duration {time}"))), "linearizable"),
        (brief(&project, "--workload bank"), "constant-total"),
        (brief(&project, "--workload queue"), "durable"),
        (brief(&project, "--workload watch"), "ordered-delivery"),
    ] {
        let report = finish_early(&mut short, &mut full, 0, property);
        assert_eq!(verdicts(&report), [format!("{property} holds")]);
        assert_eq!(report["run"]["violated_level"], Value::Null);

        let report = finish_early(short.env("BUG", "1"), full.env("BUG", "1"), 1, property);
        assert_eq!(verdicts(&report), [format!("{property} violated")]);
    }
}

#[test]
fn a_schedule_can_neither_omit_nor_invent_the_release_of_a_lock() {
    let Some(project) = project(IDLE_NODES, "objects.py", "workload = 'lock'") else { return };
    let steps = "operation = [
        { client = 'c2', at-ns = 1, return-ns = 2, f = 'release', key = '1' },
        { client = 'c2', at-ns = 3, return-ns = 4, f = 'acquire', key = '2' },
        { client = 'c1', at-ns = 5, return-ns = 6, f = 'acquire', key = '1' },
        { client = 'c2', at-ns = 7, return-ns = 8, f = 'acquire', key = '1' },
    ]";

    finish(&mut project.replay(steps), 0);
    assert_eq!(history(&project).iter().filter(|of| of["f"] == "release").count(), 2);
    finish(project.replay(steps).env("BUG", "1"), 1);
}

#[test]
#[ignore = "slow"]
fn a_client_generates_from_the_seed_and_names_its_model() {
    let more = format!(
        "model = 'counter'\nmodel_options = {{'initial': 0}}{GENERATOR}
def prepare(node, op):\n    op.input *= 1000
def final_reads():\n    yield 'add-and-get', None, 0"
    );
    let Some(project) = project(IDLE_NODES, "objects.py", &more) else { return };

    let inputs = [1, 1, 2].map(|seed| {
        let report = finish(&mut project.run(&format!("--duration 500ms --clients 1 --seed {seed}")), 0);
        assert_eq!([&report["run"]["workload"], &report["results"][0]["model"]], ["generated", "counter"]);
        let inputs: Vec<i64> = history(&project).iter().map(|of| of["input"].as_i64().unwrap()).collect();
        assert!(inputs.ends_with(&[0]) && inputs.iter().all(|input| input % 1000 == 0), "{inputs:?}");
        inputs[..20].to_vec()
    });
    assert!(inputs[0] == inputs[1] && inputs[0] != inputs[2]);

    finish(&mut project.run("--duration 500ms --clients 1 --model-option initial=5"), 1);
    assert_eq!(verdicts(&finish(&mut project.run("--duration 500ms --workload bank"), 0)), ["constant-total holds"]);
}

#[test]
#[ignore = "slow"]
fn a_client_brings_its_own_model_and_its_violation_shrinks_and_replays() {
    let more = format!(
        "{GENERATOR}def initial():\n    return 0
def step(state, op):\n    return [state + op.input] if op.unknown or op.output == state + op.input else []"
    );
    let Some(project) = project(&format!("nodes = 1\n{IDLE_NODES}"), "objects.py", &more) else { return };
    let report = finish(project.run("--duration 500ms --clients 1 --shrink").env("BUG", "1"), 1);
    assert_eq!(report["results"][0]["model"], "client.py");
    assert_eq!(report["run"]["shrunk"]["after"]["operations"], 1);

    let mut replay = trial("run", &project.0.join("again"), "--replay");
    finish(replay.arg(project.0.join("out/schedule.toml")), 0);
    finish(replay.env("BUG", "1"), 1);
}

#[test]
fn the_mistakes_of_a_client_file_are_named() {
    for (more, expected) in [
        (GENERATOR, "needs a `model`"),
        ("model = 'counter'\ndef generate(_):\n    yield 'read'", "expected to yield (function, key, input)"),
        ("model = 'counter'\ndef generate(_):\n    yield 'add-and-get', None, 1", "`generate` has ended"),
        ("workload = 'lock'\nfunctions = ['acquire']", "too few for the workload lock"),
        ("workload = 'lock'\napply = lambda *_: None", "`acquire` must return a boolean"),
        ("apply = lambda _, op: op.served_by('n9')", "expected the name or the address of a node"),
    ] {
        let Some(project) = project(IDLE_NODES, "objects.py", more) else { return };
        assert_says(&finish(&mut project.run("--clients 1"), 2), expected);
    }
}

#[test]
fn a_server_is_named_only_if_the_client_knows_it() {
    let steps = "operation = [
        { client = 'c1', at-ns = 1, return-ns = 2, f = 'write', key = '0', input = '7' },
        { client = 'c1', at-ns = 3, return-ns = 4, f = 'read', key = '0' },
    ]";
    for (more, server) in [
        ("apply = lambda *_: None", None),
        ("apply = lambda *_: None\nroutes = False", Some("n1")),
        ("apply = lambda node, op: op.served_by(node.nodes[2].ip)", Some("n3")),
    ] {
        let Some(project) = project(IDLE_NODES, "objects.py", more) else { return };
        let report = finish(&mut project.replay(steps), 1);

        let coverage = &report["run"]["coverage"];
        let busy = coverage["servers"].as_array().unwrap().iter().find(|of| of["ok"] != 0);
        assert_eq!(busy.and_then(|of| of["name"].as_str()), server);
        assert_eq!(coverage["unattributed"], if server.is_some() { 0 } else { 2 });
        assert_eq!(report["why"][0]["answered_by"].as_str(), server, "{report}");
    }
}

#[test]
fn a_weak_default_names_the_stronger_level_that_fails() {
    // Another initial value would explain these reads, but a run knows how it began.
    let more = format!("model = 'counter'\nmodel_options = {{'initial': 5}}\nproperties = ['available']{GENERATOR}");
    let Some(project) = project(IDLE_NODES, "objects.py", &more) else { return };

    let report = finish(&mut project.run("--duration 1s --clients 1"), 0);
    assert_eq!(report["headline"], "holds, but the stronger linearizable is violated");
    assert_eq!(finish(&mut project.run("--duration 1s --clients 1 --property available"), 0)["headline"], "holds");
}

#[test]
fn keys_are_short_lived_in_a_surge_unless_the_rate_is_given() {
    let more = "workload = 'txn-list-append'\nproperties = ['available']\napply = lambda _, op: op.input";
    let Some(project) = project(IDLE_NODES, "objects.py", more) else { return };

    for (rate, has_fresh_keys) in [("", true), ("--rate 200", false)] {
        finish(&mut project.run(&format!("--duration 3s --clients 1 {rate}")), 0);
        let history = history(&project);
        let steps = history.iter().flat_map(|of| of["input"].as_array().unwrap());
        let appended: Vec<_> = steps.filter(|step| step[0] == "append").map(|step| step[1].as_i64()).collect();
        assert_eq!(BTreeSet::from_iter(&appended).len() > appended.len() / 32 + 1, has_fresh_keys);
    }
}

#[test]
#[ignore = "slow"]
fn a_fault_of_the_writer_lasts_until_the_failover() {
    let nodes = "start = 'python3 client.py'\nsetup = 'printf n3 >leader; rm -rf data'\nready = 'test -e ready'";
    let options = "--faults partition --duration 2s --fault-interval 100ms --rate 200 --clients 3";
    // The writer is known from the command, or from what the client says.
    for leader in ["leader = 'grep -q {name} leader'", ""] {
        let Some(project) = project(&format!("{nodes}\n{leader}"), "failover.py", "") else { return };
        let report = finish(&mut project.run(options), 0);
        assert!(report["run"]["coverage"]["faults"][0]["failover_ns"].is_u64(), "{report}");
        assert_eq!(report["run"]["faults"].as_array().unwrap().last().unwrap()["nodes"][0], "n3");
        finish(project.run(&format!("{options} --keys 40")).env("BUG", "1"), 1);
    }

    for (setting, code, expected) in [
        ("failover-timeout = '200ms'", 3, "no failover was seen in a partition of n3"),
        ("leader = 'echo no such flag; false'", 3, "no fault was aimed at a leader: no such flag"),
        ("leader = 'true'\nfailover-timeout = '200ms'", 3, "no failover was seen in a partition of n3"),
        ("failover-timeout = 'soon'", 2, "failover-timeout: "),
    ] {
        let Some(project) = project(&format!("{nodes}\n{setting}"), "failover.py", "") else { return };
        // However long the harness takes to end a partition, the standby does not take over.
        project.write("client.py", &project.read("client.py").replace("PATIENCE = 40", "PATIENCE = 40_000"));
        assert_says(&finish(&mut project.run(options), code), expected);
    }
}

#[test]
fn the_old_leader_stays_away_until_the_new_one_has_taken_a_write() {
    let nodes = "start = 'python3 client.py'\nsetup = 'printf n3 >leader'\nready = 'test -e ready'\nleader = 'grep -q {name} leader'";
    let slow_start = "
perform, elected = apply, None
def apply(connection, op):
    global elected
    if LEADER.read_text() == 'n2':
        elected = elected or time.time()
        time.sleep(max(0, elected + 1.5 - time.time()))
    return perform(connection, op)
";
    let Some(project) = project(nodes, "failover.py", slow_start) else { return };
    let report =
        finish(&mut project.run("--faults partition --duration 1s --fault-interval 100ms --rate 200 --clients 3"), 0);

    let healed = report["run"]["faults"].as_array().unwrap().last().unwrap()["end_ns"].as_u64().unwrap();
    let mut writes = history(&project).into_iter().filter(|op| op["f"] == "write" && op["status"] == "ok");
    assert!(writes.any(|op| op["attempts"][0]["server"] == "n2" && op["return"].as_u64().unwrap() < healed));
}

#[test]
fn a_stopped_run_counts_no_outage_after_its_end() {
    let Some(project) = project(IDLE_NODES, "objects.py", "workload = 'bank'") else { return };
    let run = project.run("--duration 30m --clients 1").spawn().unwrap();
    until("a client has worked", || project.read("state.json").contains("balances"));
    super::signal("TERM", run.id());

    let report = Ran::wait_for(run).json();
    assert!(report["run"]["coverage"]["stalled_ns"].as_u64().unwrap() <= report["run"]["elapsed_ns"].as_u64().unwrap());
}

#[test]
#[ignore = "slow"]
fn a_silent_leader_command_and_an_overpaid_counter_do_not_pass() {
    if Project::new("", "").is_some() {
        crate::kit::cases::run("run/cluster-files");
    }
}

#[test]
fn a_run_says_what_the_client_has_left_untested() {
    let forgetful = "workload = 'bank'\napply = lambda _, op: [] if op.function == 'read' else None";
    let skipping = format!(
        "model = 'counter'{GENERATOR}        yield 'read', None, None
prepare = lambda _, op: op.function == 'read' and op.fail()"
    );

    for (more, code, expected) in
        [(forgetful, 3, "did not show all acknowledged writes"), (&skipping, 3, "has skipped every `read`")]
    {
        let Some(project) = project(IDLE_NODES, "objects.py", more) else { return };
        let [mut short, mut full] = brief(&project, "");
        finish_early(&mut short, &mut full, code, expected);
    }
}

#[test]
fn an_unknown_id_in_a_client_is_an_error() {
    for declaration in ["workload = 'nonesuch'", "model = 'nonesuch'", "properties = ['nonesuch']"] {
        let Some(project) = project(IDLE_NODES, "objects.py", declaration) else { return };
        let [mut short, _] = brief(&project, "");
        short.ran().exits(2).says("nonesuch");
    }
}
