//! `causet run NAME.toml`, on the small server in `testdata/programs/clusters/`. `tests/clusters/run.sh` has real servers.

mod nodes;

use super::{finish, signal, trial, verdicts};
use crate::is_required;
use crate::kit::{Desk, until};
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::process::Command;

const PYTHON_CLIENT: &str = "file = 'client.py'";

/// A folder with the server, its client and a cluster file.
pub(super) struct Project(pub Desk);

impl Project {
    /// `None` where namespaces are forbidden, unless `CAUSET_SERVERS` names them.
    pub(super) fn new(cluster: &str, client: &str) -> Option<Self> {
        if crate::lacks(&["python3", "unshare", "ip", "setsid"]) {
            return None;
        }
        let probe = Command::new("unshare").args(["--user", "--map-root-user", "--net", "--mount", "true"]).output();
        if !probe.is_ok_and(|probe| probe.status.success()) {
            assert!(!is_required("namespaces"), "CAUSET_SERVERS has namespaces, but they are forbidden");
            crate::public_data::skipped("user namespaces are forbidden");
            return None;
        }
        let project = Self(Desk::new());
        for name in ["server.py", "client.py"] {
            project.0.copy(Path::new("testdata/programs/clusters").join(name), name);
        }
        project.write("store.toml", &format!("[cluster]\nstart-timeout = '2m'\n{cluster}\n[client]\n{client}\n"));
        Some(project)
    }

    fn of_server(arguments: &str, more: &str) -> Option<Self> {
        Self::new(&format!("start = 'python3 server.py {arguments}'\nport = 700\n{more}"), PYTHON_CLIENT)
    }

    pub(super) fn write(&self, name: &str, text: &str) {
        self.0.write(name, text);
    }

    pub(super) fn read(&self, name: &str) -> String {
        fs::read_to_string(self.0.join(name)).unwrap_or_default()
    }

    /// A run with time limits that a slow machine does not reach.
    pub(super) fn run(&self, options: &str) -> Command {
        self.run_exactly(&format!("--op-timeout 20s --settle 60s {options}"))
    }

    pub(super) fn run_exactly(&self, options: &str) -> Command {
        let mut command = trial("run", &self.0.join("out"), options);
        command.arg(self.0.join("store.toml"));
        command
    }

    pub(super) fn replay(&self, steps: &str) -> Command {
        let system = self.0.path("store.toml");
        self.write(
            "replay.toml",
            &format!("format = 1\nsystem = ['{system}']\noptions = ['--op-timeout=20s']\nruns = 1\n{steps}"),
        );
        let mut command = trial("run", &self.0.join("out"), "--replay");
        command.arg(self.0.join("replay.toml"));
        command
    }

    /// The processes whose working folder this is.
    fn processes(&self) -> usize {
        let folder = self.0.canonicalize().unwrap();
        let processes = fs::read_dir("/proc").unwrap().flatten();
        processes.filter(|process| fs::read_link(process.path().join("cwd")).is_ok_and(|cwd| cwd == folder)).count()
    }
}

#[track_caller]
pub(super) fn assert_says(report: &Value, text: &str) {
    assert!(report.to_string().contains(text), "no `{text}` in {report}");
}

#[test]
fn a_correct_store_holds_under_each_fault_and_each_is_seen_to_bite() {
    let Some(project) = Project::of_server("proxy {peers}", "leader = '[ {name} = n3 ]'") else { return };
    // A client of n2 waits for as long as n1 is out of reach, so it needs the usual timeout.
    let report = finish(&mut project.run_exactly("--faults all --duration 6s --seed 1 --settle 60s"), 0);
    assert_eq!(verdicts(&report), ["linearizable holds"]);
    let faults = report["run"]["coverage"]["faults"].as_array().unwrap();
    let bitten: Vec<&Value> =
        faults.iter().filter(|of| of["effects"].as_u64() > Some(0)).map(|of| &of["kind"]).collect();
    assert_eq!(bitten, ["crash", "pause", "partition", "delay", "one-way", "bridge", "drop"]);
    assert_eq!(project.processes(), 0);
}

#[test]
fn a_partition_cuts_udp_and_its_replay_has_the_stale_read() {
    let Some(project) = Project::of_server("cache {peers}", "nodes = 2") else { return };
    let steps = |kind: &str, node: &str| {
        format!(
            "fault = [{{ kind = '{kind}', nodes = ['{node}'], start-ns = 0, duration-ns = 2_000_000_001 }}]
            operation = [
                {{ client = 'c1', at-ns = 1, return-ns = 2, f = 'write', key = '0', input = '7' }},
                {{ client = 'c2', at-ns = 2_000_000_000, return-ns = 2_000_000_000, f = 'read', key = '0' }},
            ]"
        )
    };
    // The datagrams go from n1 to n2.
    for (kind, node, code) in [("partition", "n2", 1), ("one-way", "n1", 1), ("one-way", "n2", 0)] {
        finish(&mut project.replay(&steps(kind, node)), code);
    }
}

#[test]
fn a_partition_that_cuts_no_packet_is_no_pass() {
    let Some(project) = Project::of_server("alone {peers}", "nodes = 2") else { return };
    assert_says(
        &finish(&mut project.run_exactly("--faults partition --duration 1s --settle 2s --property available"), 3),
        "the fault partition cut no message",
    );
}

#[test]
fn nothing_is_left_after_sigkill_not_even_a_paused_daemon() {
    let start = "start = ['setsid python3 server.py proxy {peers} &', 'setsid sleep 600 &']\nport = 700";
    let Some(project) = Project::new(start, PYTHON_CLIENT) else { return };
    let mut run =
        project.replay("fault = [{ kind = 'pause', nodes = ['n2'], start-ns = 0, duration-ns = 600_000_000_000 }]");
    let mut run = run.spawn().unwrap();
    let folder = project.0.canonicalize().unwrap();
    let is_stopped = |process: &fs::DirEntry| {
        fs::read_link(process.path().join("cwd")).is_ok_and(|cwd| cwd == folder)
            && fs::read_to_string(process.path().join("status")).is_ok_and(|status| status.contains("(stopped)"))
    };
    until("both daemons of a node are paused", || {
        fs::read_dir("/proc").unwrap().flatten().filter(is_stopped).count() == 2
    });
    signal("KILL", run.id());
    run.wait().unwrap();
    until("all processes are gone", || project.processes() == 0);

    // The folder can be used again. A schedule has the same operations on any machine, and here they reach each node.
    let steps = "operation = [
        { client = 'c1', at-ns = 1, return-ns = 2, f = 'write', key = '0', input = '7' },
        { client = 'c2', at-ns = 3, return-ns = 4, f = 'read', key = '0' },
        { client = 'c3', at-ns = 5, return-ns = 6, f = 'read', key = '0' },
    ]";
    assert_eq!(finish(&mut project.replay(steps), 0)["run"]["ok"], 3);
}

#[test]
fn a_node_is_a_machine_of_its_own_and_its_spans_are_in_the_traces() {
    let more = "nodes = 2
        setup = 'echo $(hostname) {number} $(getent hosts n2) $(id -u) >>{data}/about'
        init = 'echo {peers} >initialized'
        ready = 'test -e tried-{name} || ! touch tried-{name}'";
    let Some(project) = Project::of_server("proxy {peers} --spans", more) else { return };
    finish(&mut project.run("--duration 1s --faults crash"), 0);
    let about = project.read("out/nodes/n2/about");
    assert!(
        about.starts_with("n2 2 10.77.0.2 n2 ") && !about.ends_with(" 0\n") && about.lines().count() == 1,
        "{about}"
    );
    assert_eq!(project.read("initialized"), "10.77.0.1,10.77.0.2\n");
    let traces = project.read("out/traces.otlp.jsonl");
    assert!(traces.lines().any(|line| line.contains(r#""name":"serve""#) && line.contains(r#""stringValue":"n1""#)));
    project.0.run("check out").exits(0);
}

#[test]
#[cfg(feature = "collect")]
fn received_spans_that_can_not_be_read_are_an_error_and_stay() {
    let more = "nodes = 1\ninit = 'echo damaged >out/nodes/.causet/store/part'";
    let Some(project) = Project::of_server("proxy {peers} --spans", more) else { return };
    assert_says(&finish(&mut project.run("--duration 1s"), 2), "what was received stays in");
    assert!(fs::read_dir(project.0.join("out/nodes/.causet/store")).unwrap().count() > 1);
}

#[test]
fn a_python_client_may_have_the_name_of_its_library() {
    let Some(project) = Project::new("start = 'sleep 600'\nready = 'true'", "file = 'colorsys.py'") else {
        return;
    };
    project.write("helper.py", "connect = str");
    project.write("colorsys.py", "from colorsys import ONE_THIRD\nfrom helper import connect\napply = lambda *_: None");
    finish(&mut project.replay("operation = [{ client = 'c1', at-ns = 1, f = 'write', key = '0', input = '1' }]"), 0);
}

#[test]
fn a_command_speaks_the_protocol_and_may_have_a_part_of_the_workload() {
    let Some(project) = Project::new("start = 'sleep 600'\nready = 'true'", "command = 'sh client.sh'") else {
        return;
    };
    // It forgets each write.
    let script = r#"while read -r line; do
        case $line in
            *hello*) echo '{"type": "ok", "output": {"functions": ["read", "write"]}}' ;;
            *cas*) echo nonsense ;;
            *) echo '{"type": "ok"}' ;;
        esac
    done"#;
    project.write("client.sh", script);
    assert_eq!(verdicts(&finish(&mut project.run("--duration 1s"), 1)), ["linearizable violated"]);
    assert_says(&finish(&mut project.run("--workload g-set"), 2), "too few for the workload g-set");
    project.write("client.sh", &script.replace(r#""read", "write""#, r#""read", "cas""#));
    assert_says(&finish(&mut project.run("--duration 20s"), 2), "which is not a reply");
}

#[test]
fn a_python_client_fails_certainly_or_leaves_the_outcome_unknown() {
    let Some(project) = Project::new("start = 'sleep 600'\nready = 'true'", PYTHON_CLIENT) else { return };
    let client = "def connect(node):\n    print(node.nodes[2].name)\n\ndef apply(_, op):\n    return [op.fail, {}.pop, str][op.key]('full')\n";
    project.write("client.py", client);
    let read = |key| format!("{{ client = 'c1', at-ns = {key}, f = 'write', key = '{key}', input = '1' }}");
    let report = finish(&mut project.replay(&format!("operation = [{}, {}, {}]", read(0), read(1), read(2))), 0);
    assert_eq!([&report["run"]["failed"], &report["run"]["unknown"], &report["run"]["ok"]], [1, 1, 1]);
    assert_says(&report, "KeyError: 'full' (client.py:5)");
    assert!(project.read("out/nodes/clients.log").starts_with("n3\n"));
    project.write("client.py", "def connect(node) pass");
    assert_says(&finish(&mut project.run(""), 2), "the client did not start: SyntaxError");
}

#[test]
fn a_python_client_states_the_promise_of_each_call() {
    let Some(project) = Project::new("start = 'sleep 600'\nready = 'true'", PYTHON_CLIENT) else { return };
    let operations = "operation = [{ client = 'c1', at-ns = 0, f = 'write', key = '0', input = '1' }, \
        { client = 'c1', at-ns = 1, f = 'write', key = '0', input = '2' }, \
        { client = 'c1', at-ns = 2, f = 'read', key = '0' }]";
    // Each read returns the first value.
    let replay = |promise: &str, code| {
        let read = format!("    if op.function == 'read':\n        op.promise = {promise}\n        return 1\n");
        project.write("client.py", &format!("def connect(node):\n    pass\n\ndef apply(_, op):\n{read}"));
        finish(&mut project.replay(operations), code)
    };

    assert_says(&replay("None", 1), "stale-read");

    assert_says(&replay("'monotonic-reads'", 0), "monotonic-reads");
    assert!(project.read("out/history.jsonl").contains(r#""promise":"monotonic-reads""#));

    assert_says(&replay("'read-your-writes'", 1), "read-your-writes");
    assert_says(&replay("'quick'", 2), "the client's promise");
}

#[test]
fn a_node_that_does_not_start_is_named_with_its_last_words() {
    for (cluster, expected) in [
        (
            "start = 'sleep 600'\nport = 1\n[node.n2]\nstart = 'echo no such flag; exit 7'",
            "n2 ended by itself (exit status: 7): no such flag",
        ),
        (
            "start = 'sleep 600'\nport = 1\nsetup = 'echo disk full; false'",
            "`setup` of n1 failed (exit status: 1): disk full",
        ),
    ] {
        let Some(project) = Project::new(cluster, PYTHON_CLIENT) else { return };
        assert_says(&finish(&mut project.run(""), 2), expected);
        assert_eq!(project.processes(), 0);
    }
}

#[test]
fn where_namespaces_are_forbidden_the_message_names_the_setting() {
    let Some(project) = Project::of_server("proxy {peers}", "") else { return };
    // The limit is that of a new user namespace, not of the machine.
    let (run, script) = (project.run(""), r#"echo 0 >/proc/sys/user/max_user_namespaces && exec "$@""#);
    let mut limited = Command::new("unshare");
    limited.args(["--user", "--map-root-user", "sh", "-c", script, "sh"]).arg(run.get_program()).args(run.get_args());
    assert_says(&finish(&mut limited, 2), "sysctl -w user.max_user_namespaces=");
}

#[test]
fn no_other_verb_runs_a_cluster_file() {
    let Some(project) = Project::new("start = 'touch ran'\nport = 1", "command = 'touch ran'") else { return };
    for verb in ["check", "analyze", "why"] {
        for input in [".", "store.toml"] {
            project.0.run(&[verb, input]);
        }
    }
    assert!(!project.0.join("ran").exists());
    finish(&mut project.run(""), 2);
    assert!(project.0.join("ran").exists());
}

#[test]
fn a_clock_jumps_or_the_run_is_refused() {
    let start = "nodes = 1\nready = 'test -s times'\nstart = 'while :; do date +%s >>times; sleep 0.05; done'";
    let Some(project) = Project::new(start, PYTHON_CLIENT) else { return };
    let jump = "fault = [{ kind = 'clock-jump', nodes = ['n1'], offset-ms = 10_000_000, start-ns = 0, duration-ns = 2_000_000_000 }]";
    let refused = finish(project.replay(jump).env("CAUSET_LIBFAKETIME", "missing.so"), 2);
    assert_says(&refused, "install libfaketime");
    project.write("client.py", "connect = apply = lambda *_: None");
    // A file that is no library is not loaded, as by a static program.
    let ignored = finish(project.replay(jump).env("CAUSET_LIBFAKETIME", project.0.join("client.py")), 2);
    assert_says(&ignored, "has not loaded libfaketime");
    if is_required("libfaketime") {
        project.replay(jump).output().unwrap();
        let times: Vec<u64> = project.read("times").lines().map(|line| line.parse().unwrap()).collect();
        assert!(times.iter().any(|time| *time >= times[0] + 10_000), "{times:?}");
    }
}

#[test]
fn a_power_loss_takes_what_was_not_synced() {
    let steps = "fault = [{ kind = 'power-loss', nodes = ['n1'], start-ns = 3, duration-ns = 1 }]
        operation = [
            { client = 'c1', at-ns = 1, return-ns = 2, f = 'write', key = '0', input = '7' },
            { client = 'c2', at-ns = 5, return-ns = 6, f = 'read', key = '0' },
        ]";
    let has_fuse = cfg!(feature = "power-loss") && fs::File::options().write(true).open("/dev/fuse").is_ok();
    for (mode, code) in [("unsynced", 1), ("proxy", 0)] {
        let Some(project) = Project::of_server(&format!("{mode} {{peers}}"), "nodes = 1") else { return };
        let report = finish(&mut project.replay(steps), if has_fuse { code } else { 2 });
        assert_says(&report, if has_fuse { r#""kind":"power-loss""# } else { "the fault power-loss needs" });
    }
}
