//! The nodes of a cluster file: their roles, their restarts and their disks.

use super::super::power::has_fuse;
use super::super::{finish, finish_early, verdicts};
use super::{PYTHON_CLIENT, Project, assert_says};
#[cfg(feature = "collect")]
use crate::kit::run;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

const SERVER: &str = "python3 server.py proxy {peers}";
const ONE_WRITE: &str =
    "operation = [{ client = 'c1', at-ns = 1, return-ns = 2, f = 'write', key = '0', input = '7' }]";

/// A project whose nodes run a script before their server.
fn with_script(script: &str, more: &str) -> Option<Project> {
    Project::new(&format!("port = 700\nstart = '''{script}\n{SERVER}'''\n{more}"), PYTHON_CLIENT)
}

/// A write, and then these faults of n1.
fn schedule(faults: &[String]) -> String {
    let faults: Vec<String> = (1..)
        .zip(faults)
        .map(|(turn, fault)| format!("{{ {fault}, nodes = ['n1'], start-ns = {turn}0, duration-ns = 1 }}"))
        .collect();
    format!("{ONE_WRITE}\nfault = [{}]", faults.join(", "))
}

fn victims<'a>(report: &'a Value, kind: &str) -> Vec<&'a str> {
    let faults = report["run"]["faults"].as_array().unwrap().iter().filter(|fault| fault["kind"] == kind);
    faults.flat_map(|fault| fault["nodes"].as_array().unwrap()).map(|node| node.as_str().unwrap()).collect()
}

#[test]
#[ignore = "slow"]
fn the_field_cases_on_servers() {
    if Project::new("", "").is_some() {
        crate::kit::cases::run("run/failing-servers");
    }
}

#[test]
#[ignore = "slow"]
fn syncfs_makes_a_disk_durable() {
    if Project::new("", "").is_some() && has_fuse() {
        crate::kit::cases::run("run/disks");
    }
}

#[test]
fn clients_and_faults_go_to_their_roles_which_start_in_order() {
    let connects =
        r#"python3 -c 'import socket; socket.create_connection(("{db.ip}", 700))' && [ -e {db.data}/ready ] || exit"#;
    let roles = format!(
        "[role.db]\nclients = false\nstart = 'rm -f {{data}}/ready; {SERVER}'\n\
         ready = 'sleep 0.5; touch {{data}}/ready'\n[role.app]\nnodes = 2"
    );
    let Some(project) = with_script(connects, &roles) else { return };

    let report = finish(&mut project.run("--faults crash:db,pause:app --duration 3s"), 0);
    assert_eq!(report["run"]["roles"], json!({"db": ["n1"], "app": ["n2", "n3"]}));
    assert_eq!(BTreeSet::from_iter(victims(&report, "crash")), ["n1"].into());
    assert!(!victims(&report, "pause").contains(&"n1"));
    assert!(!project.read("out/history.jsonl").contains(r#""server":"n1""#));

    let all = "fault = [{ kind = 'crash', nodes = ['n3', 'n2', 'n1'], start-ns = 3, duration-ns = 1 }]";
    finish(&mut project.replay(&format!("{ONE_WRITE}\n{all}")), 0);
    assert_says(&finish(&mut project.run("--faults crash:cache"), 2), "cache");
}

#[test]
#[cfg(feature = "collect")]
fn observed_races_in_the_spans_of_nodes_fail_the_run() {
    let export = "import os, urllib.request as web\nfor line in open('spans.jsonl', 'rb'):\n    \
        web.urlopen(web.Request(os.environ['OTEL_EXPORTER_OTLP_ENDPOINT'] + '/v1/traces', line, {'content-type': 'application/json'}))";
    for (recording, nodes, code, text) in [
        ("racy", "[role.app]", 1, r#""kind":"lost-update""#),
        ("fixed", "[role.app]", 0, r#""races":[]"#),
        ("racy", "nodes = 1", 1, "the spans show 1 race"),
    ] {
        let Some(project) = with_script("python3 export.py", nodes) else { return };
        let spans =
            run(&format!("convert --to otlp-json testdata/recordings/races/tutorial/{recording}.otlp.zst")).stdout;
        project.write("spans.jsonl", &spans);
        project.write("export.py", export);
        assert_says(&finish(&mut project.replay(ONE_WRITE), code), text);
    }
}

#[test]
fn a_rolling_upgrade_lets_each_node_end_and_then_runs_the_second_command() {
    let old = "(trap 'sleep 0.2; echo ended; exit' TERM; echo old; sleep 600 & wait) 2>/dev/null &";
    let more = format!("nodes = 2\nupgrade = 'echo new; {SERVER}'");
    let Some(project) = with_script(old, &more) else { return };

    let report = finish(&mut project.run("--faults restart --duration 1s"), 0);
    assert_eq!(victims(&report, "restart")[..2], ["n1", "n2"]);
    for node in ["n1", "n2"] {
        let log = project.read(&format!("out/nodes/{node}.log"));
        let steps: Vec<&str> = log.lines().filter(|line| ["old", "ended", "new"].contains(line)).collect();
        assert_eq!(steps[..3], ["old", "ended", "new"]);
    }
}

#[test]
fn a_server_that_does_not_restart_is_a_violation_with_its_log() {
    let script = "mkdir {data}/lock || { echo the lock is taken; exit 9; }";
    let Some(project) = with_script(script, "nodes = 1") else { return };

    let run = finish(&mut project.replay(&schedule(&["kind = 'crash'".to_owned()])), 1);
    assert_says(&run["run"]["around_violation"]["logs"], "the lock is taken");
    for report in [run, project.0.run("check --report json out").exits(1).json()] {
        assert_eq!(verdicts(&report).iter().filter(|of| *of == "recovers violated").count(), 1);
        assert!(!verdicts(&report).iter().any(|of| of.ends_with("holds")));
        assert_says(&report["results"], "n1 ended by itself (exit status: 9)");
    }
}

#[test]
fn a_restarted_node_has_new_process_ids_and_sees_its_own_interfaces() {
    let script = "echo $$ >>ids; cat /sys/class/net/eth0/address >address; ls /sys/fs/cgroup >groups";
    let Some(project) = with_script(script, "nodes = 1") else { return };
    finish(&mut project.replay(&schedule(&vec!["kind = 'crash'".to_owned(); 2])), 0);

    let ids: Vec<u32> = project.read("ids").lines().map(|line| line.parse().unwrap()).collect();
    assert!(ids.len() == 3 && ids.is_sorted_by(|old, new| old + 100 < *new), "{ids:?}");
    assert_eq!(project.read("groups").lines().count(), fs::read_dir("/sys/fs/cgroup").map_or(0, Iterator::count));
    // Containers refuse a new sysfs.
    let mounted = Command::new("unshare").args(["-Urnm", "mount", "-rt", "sysfs", "none", "/sys"]).output().unwrap();
    assert!(!mounted.status.success() || project.read("address") == "02:00:00:00:00:01\n");
}

#[test]
fn a_power_loss_tests_nothing_if_the_writes_go_to_another_folder() {
    let script = "while :; do echo alive >>{data}/heartbeats; sleep 0.5; done &\nexport CAUSET_DATA=.";
    let Some(project) = with_script(script, "nodes = 1").filter(|_| has_fuse()) else {
        return;
    };
    let run = |times| project.run_exactly(&format!("--faults power-loss {times}"));
    let reason = "no node that had the clients' writes";
    finish_early(&mut run("--duration 1s --settle 2s"), &mut run("--duration 3s --settle 5s"), 3, reason);
}

#[test]
fn a_log_of_requests_in_the_data_folder_is_no_data() {
    let script = "export REQUEST_LOG={data}/requests CAUSET_DATA=.";
    let Some(project) = with_script(script, "nodes = 1").filter(|_| has_fuse()) else {
        return;
    };
    let run = |times| project.run_exactly(&format!("--faults power-loss {times}"));
    let reason = "no node read what it had written";
    finish_early(&mut run("--duration 1s --settle 2s"), &mut run("--duration 3s --settle 30s"), 3, reason);
}

#[test]
fn the_sync_of_a_file_keeps_its_name_only_with_the_option() {
    let faults: Vec<String> = (1..=6).map(|seed| format!("kind = 'power-loss', seed = {seed}")).collect();
    for keeps_names in [false, true] {
        let start = "start = 'sync $(mktemp -p {data}); CAUSET_DATA=. python3 server.py proxy {peers}'";
        let cluster = format!("nodes = 1\nport = 700\n{start}");
        let Some(project) = Project::new(&cluster, PYTHON_CLIENT).filter(|_| has_fuse()) else {
            return;
        };
        let report = finish(project.replay(&schedule(&faults)).args(keeps_names.then_some("--fsync-keeps-names")), 0);
        assert_eq!(report["run"]["disk_changes"].to_string().contains("is gone"), !keeps_names);
    }
}

#[test]
fn a_server_may_refuse_damaged_files_but_must_not_serve_from_them() {
    // Only the replicas of n1 may be damaged, and they compare their file with the original.
    let roles = "damaged-files = '*.py'\nsetup = 'cp client.py {data}; echo text >{data}/other'\n\
                 [role.db]\nclients = false\n[role.app]\nnodes = 3";
    let careful = with_script("cmp client.py {data}/client.py || exit", roles);
    let Some(project) = careful.filter(|_| has_fuse()) else { return };
    let report = finish(&mut project.run("--faults bit-rot,truncate --duration 3s"), 0);
    assert_says(&report["remarks"], "refused to run with damaged files");
    assert_eq!(BTreeSet::from_iter([victims(&report, "bit-rot"), victims(&report, "truncate")].concat()).len(), 1);
    assert!(report["run"]["disk_changes"].as_array().unwrap().iter().all(|change| change["file"] == "client.py"));
    assert_says(&finish(&mut project.run("--faults bit-rot:db"), 2), "at least three nodes");

    // This one drops a log whose last line is incomplete.
    let project = with_script("read -r line <{data}/log || rm -f {data}/log", "nodes = 1").unwrap();
    let steps = schedule(&["kind = 'truncate', seed = 1".to_owned()]) + "\nfinal-read = [{ f = 'read', key = '0' }]";
    let report = finish(&mut project.replay(&steps), 1);
    assert_eq!(verdicts(&report), ["linearizable violated"]);
    assert_says(&report["run"]["disk_changes"], "truncated from 9 to");
}
