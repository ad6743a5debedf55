//! Nodes that speak Maelstrom's protocol: correct ones, wrong ones, and programs that are no nodes at all.

use super::{finish, signal, trial, verdicts};
use crate::kit::{Desk, Launch, Ran, causet, skip_without, until};
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

/// A shell command that answers `init`.
const INIT: &str = r#"read -r line; echo '{"src":"n1","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}'"#;

fn node(out: &Path, workload: &str, store: &str, options: &str) -> Command {
    let mut command = trial("run", out, &format!("--bin python3 --workload {workload} --seed 1 {options}"));
    command.args(["--", "testdata/programs/nodes/node.py", workload, store]);
    command
}

fn shell(out: &Path, script: &str, options: &str) -> Command {
    let mut command = trial("run", out, &format!("--bin sh --workload lin-kv --nodes 1 {options}"));
    command.args(["--", "-c", script]);
    command
}

fn read_again(verb: &str, input: &Path, code: i32) -> Value {
    finish(causet(&[verb, "--report", "json"]).arg(input), code)
}

fn json_lines(path: &Path) -> Vec<Value> {
    fs::read_to_string(path).unwrap().lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// The exact events of a run by their ids: the attributes, with `process` and `time`.
fn events(out: &Path) -> BTreeMap<String, BTreeMap<String, String>> {
    let items = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let attributes = |of: &Value| -> BTreeMap<String, String> {
        let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        let pair =
            |pair: &Value| (text(&pair["key"]), text(pair["value"].as_object().unwrap().values().next().unwrap()));
        items(&of["attributes"]).iter().map(pair).collect()
    };
    let mut found = BTreeMap::new();
    for resource in json_lines(&out.join("traces.otlp.jsonl")).iter().flat_map(|line| items(&line["resourceSpans"])) {
        let spans = items(&resource["scopeSpans"]).into_iter().flat_map(|scope| items(&scope["spans"]));
        for event in spans.flat_map(|span| items(&span["events"])) {
            let mut fields = attributes(&event);
            fields.insert("process".into(), attributes(&resource["resource"])["service.instance.id"].clone());
            fields.insert("time".into(), event["timeUnixNano"].as_str().unwrap().to_owned());
            assert!(found.insert(fields["causet.event.id"].clone(), fields).is_none());
        }
    }
    found
}

#[test]
fn each_workload_tells_a_correct_node_from_a_wrong_one() {
    skip_without!(&["python3"]);
    for (workload, correct, wrong, property) in [
        ("lin-kv", "lin-kv", "seq-kv", "linearizable"),
        ("txn-list-append", "lin-kv", "memory", "strict-serializable"),
        ("broadcast", "gossip", "memory", "durable"),
        ("g-counter", "seq-kv", "memory", "durable"),
        ("kafka", "lin-kv", "memory", "ordered-delivery"),
        ("unique-ids", "lin-tso", "memory", "linearizable"),
    ]
    .into_iter()
    .step_by(crate::sized(2, 1))
    {
        let out = Desk::new();
        let options = "--nodes 2 --duration 1500ms --settle 1s --op-timeout 20s";
        let holds = finish(&mut node(&out, workload, correct, options), 0);
        assert_eq!(verdicts(&holds)[0], format!("{property} holds"));
        let violated = finish(&mut node(&out, workload, wrong, options), 1);
        assert_eq!(verdicts(&violated)[0], format!("{property} violated"));
        // The folder gives the verdicts of the run again, once.
        assert_eq!(verdicts(&read_again("check", &out, 1)), verdicts(&violated));
    }
}

#[test]
fn a_crash_loses_memory_but_not_the_data_folder() {
    skip_without!(&["python3"]);
    let out = Desk::new();
    let options = "--nodes 1 --faults crash --duration 2s --op-timeout 300ms --settle 30s";
    let kept = finish(&mut node(&out, "lin-kv", "disk", options), 0);
    let history = json_lines(&out.join("history.jsonl"));
    let timeouts: Vec<&Value> =
        history.iter().filter(|operation| operation["attempts"][0]["error"] == "timeout").collect();
    assert!(!timeouts.is_empty() && timeouts.iter().all(|operation| operation["status"] == "info"));
    assert_eq!(kept["run"]["unknown"], timeouts.len());
    // Each request to the node is an operation of the history, but for those that set it up.
    let is_request = |event: &&BTreeMap<String, String>| {
        event["causet.event.kind"] == "send" && event["process"].starts_with('c') && event["process"] != "c0"
    };
    assert_eq!(events(&out).values().filter(is_request).count(), history.len());

    finish(&mut node(&out, "lin-kv", "memory", options), 1);
    for result in read_again("check", &out, 1)["results"].as_array().unwrap() {
        let mut examples = result["counterexamples"].as_array().unwrap().iter();
        assert!(examples.any(|example| example["faults"][0]["kind"] == "crash"), "{result}");
    }
}

#[test]
fn messages_are_causal_edges_and_none_crosses_a_partition() {
    skip_without!(&["python3"]);
    let out = Desk::new();
    let options = "--faults partition,pause --duration 2s --settle 2s --rate 50 --topology total";
    finish(&mut node(&out, "broadcast", "gossip", options), 0);
    let manifest: Value = serde_json::from_slice(&fs::read(out.join("faults.json")).unwrap()).unwrap();
    let partitions: Vec<&Value> =
        manifest["faults"].as_array().unwrap().iter().filter(|fault| fault["kind"] == "partition").collect();
    let events = events(&out);
    let mut delivered: Vec<&str> = Vec::new();
    for receive in events.values().filter(|event| event["causet.event.kind"] == "receive") {
        let send = &events[&receive["causet.peer"]];
        assert_eq!((&*send["causet.event.kind"], &send["to"]), ("send", &receive["process"]));
        assert_eq!(send["message"], receive["message"]);
        delivered.push(&receive["causet.peer"]);
    }
    let is_cut = |send: &BTreeMap<String, String>| {
        let time = send["time"].parse::<i64>().unwrap() - manifest["epoch_ns"].as_i64().unwrap();
        partitions.iter().any(|fault| {
            let is_inside = |node: &str| fault["nodes"].as_array().unwrap().contains(&node.into());
            (fault["start_ns"].as_i64().unwrap()..fault["end_ns"].as_i64().unwrap()).contains(&time)
                && is_inside(&send["process"]) != is_inside(&send["to"])
        })
    };
    let gossip =
        events.iter().filter(|(_, event)| event["causet.event.kind"] == "send" && event["message"] == "gossip");
    let (cut, whole): (Vec<_>, Vec<_>) = gossip.partition(|(_, send)| is_cut(send));
    let arrived = |sends: &[(&String, _)]| sends.iter().filter(|(id, _)| delivered.contains(&&***id)).count();
    // A window includes the moments in which the fault is switched on and off, and the last messages find no receiver.
    assert!(2 * arrived(&cut) < cut.len(), "{} of {}", arrived(&cut), cut.len());
    assert!(arrived(&whole) + 12 >= whole.len(), "{} of {}", arrived(&whole), whole.len());
}

#[test]
fn a_program_that_breaks_the_protocol_is_an_error() {
    let out = Desk::new();
    let respond =
        |body: &str| format!(r#"{INIT}; read -r line; echo '{{"src":"n1","dest":"c1","body":{body}}}'; sleep 60"#);
    for (script, expected) in [
        ("echo 'no such module' >&2".to_owned(), "n1 has ended: no such module; see "),
        ("echo starting; sleep 60".to_owned(), "line 1 of n1 is no message, it is not JSON: starting"),
        (format!("{INIT}; echo '[1]'; sleep 60"), "line 2 of n1 is no message, `src` is not a string"),
        (format!("{INIT}; read -r line"), "n1 has ended"),
        (respond(r#"{"type":"nonsense","in_reply_to":2}"#), "_ok` or `error`"),
    ] {
        let report = finish(&mut shell(&out, &script, "--clients 1 --op-timeout 2s"), 2);
        assert!(report["errors"].to_string().replace("\\\"", "\"").contains(expected), "{report}");
    }
    let silent = format!("{INIT}; sleep 60");
    let report = finish(&mut shell(&out, &silent, "--duration 300ms --op-timeout 50ms --settle 50ms"), 3);
    assert!(report["cause"]["detail"].as_str().unwrap().starts_with("none of "), "{report}");
}

#[test]
fn a_run_without_a_write_is_inconclusive_and_so_are_its_files() {
    skip_without!(&["python3"]);
    let out = Desk::new();
    for workload in ["lin-kv", "txn-list-append"] {
        // No operation is due so early, which leaves the final reads.
        let options = "--nodes 1 --clients 1 --duration 1ms --rate 1 --op-timeout 20s";
        let run = finish(&mut node(&out, workload, "memory", options), 3);
        assert_eq!(run["cause"]["detail"], "no operation wrote anything");
        for input in [out.to_path_buf(), out.join("history.jsonl"), out.join("traces.otlp.jsonl")] {
            let again = read_again("check", &input, 3);
            assert_eq!(
                (&again["cause"], &again["results"][0]["verdict"]),
                (&run["cause"], &run["results"][0]["verdict"])
            );
        }
    }
    out.write("faults.json", "{");
    let merged = causet("check --merge --report json").arg(out.join("traces.otlp.jsonl")).ran().json();
    assert_eq!(merged["verdict"], "unknown");
    assert!(merged["cause"]["detail"].as_str().unwrap().contains("faults.json"), "{merged}");
}

#[test]
fn two_clients_both_write() {
    skip_without!(&["python3"]);
    let out = Desk::new();
    let report = finish(&mut node(&out, "lin-kv", "memory", "--nodes 1 --clients 2 --duration 1s --op-timeout 20s"), 0);
    assert!(report["run"]["coverage"]["overlapping"].as_u64() >= Some(5), "{report}");
    let history = json_lines(&out.join("history.jsonl"));
    // A client that only reads still draws other operations until the first write has returned.
    let writes = |client: &str| history.iter().filter(|of| of["process"] == client && of["f"] != "read").count();
    assert!(writes("c1") > 2 && writes("c2") > 2);
}

#[test]
fn a_fault_under_which_nothing_succeeds_has_tested_nothing() {
    skip_without!(&["python3"]);
    // A request passes all three nodes before it gets its reply.
    let script = r#"
import json, sys
def send(to: str, **body: object) -> None: print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)
for line in sys.stdin:
    message = json.loads(line)
    me, sender, body = message["dest"], message["src"], message["body"]
    if body["type"] == "init": send(sender, type="init_ok", in_reply_to=body["msg_id"]); continue
    path = body.get("path", [sender])
    if len(path) < 4: send(f"n{int(me[1]) % 3 + 1}", **{**body, "path": path + [me]})
    else: send(path[0], type="echo_ok", echo=body["echo"], in_reply_to=body["msg_id"])
"#;
    let options = "--bin python3 --workload echo --faults partition --duration 1s --settle 300ms --op-timeout 500ms";
    let report = finish(trial("run", &Desk::new(), options).args(["--", "-c", script]), 3);
    assert!(report["cause"]["detail"].as_str().unwrap().contains("while the fault partition was active"), "{report}");
}

#[test]
fn a_stopped_run_has_no_final_reads_and_its_folder_is_locked_until_then() {
    skip_without!(&["python3"]);
    let out = Desk::new();
    let first = node(&out, "broadcast", "memory", "--nodes 2 --duration 200ms --settle 10m").spawn().unwrap();
    until("the first run has its nodes", || out.join("nodes/n2.log").exists());
    let second = finish(&mut node(&out, "lin-kv", "memory", ""), 2);
    assert!(second["errors"].to_string().contains("another run is using it"), "{second}");
    signal("INT", first.id());
    first.wait_with_output().unwrap();
    // A read that lacks an element, as that of a replica that lags does.
    let lagging = r#"{"process":"c1","f":"broadcast","input":1,"call":1,"return":2,"status":"ok"}
{"process":"c2","f":"read","output":[],"call":3,"return":4,"status":"ok"}"#;
    out.write("history.jsonl", lagging);
    assert_eq!(verdicts(&read_again("check", &out.join("history.jsonl"), 3)), ["durable unknown", "eventual unknown"]);
}

#[test]
fn a_log_is_bounded_and_a_reply_without_an_id_is_named() {
    let out = Desk::new();
    let reply = r#"echo '{"src":"n1","dest":"c1","body":{"type":"error","code":11}}'"#;
    let script = format!("yes | head -c 30000000 >&2; {INIT}; while read -r line; do {reply}; done");
    let report = finish(&mut shell(&out, &script, "--clients 1 --op-timeout 20s"), 2);
    assert!(report["errors"].to_string().contains("without `in_reply_to`"), "{report}");
    let size = |name: &str| fs::metadata(out.join("nodes").join(name)).unwrap().len();
    assert!(size("n1.log") <= 8 << 20 && size("n1.log.1") == 8 << 20);
}

#[test]
fn no_verb_echoes_a_password() {
    let urls = [
        "postgres://app:s3cr\"/@t@127.0.0.1/x",
        "redis://s3cr@127.0.0.1",
        "mysql://127.0.0.1/x?password=s3cr",
        "host=x password='a s3cr'",
        "password = s3cr host=x",
    ];
    let verbs =
        ["run", "run raft --faults", "run raft --nodes", "check", "analyze --report json", "simulate", "explain", ""];
    for (url, verb) in urls.iter().flat_map(|url| verbs.map(|verb| (url, verb))) {
        causet(verb).arg(url).ran().exits(2).omits("s3cr");
    }
}

#[test]
fn files_that_no_run_has_written_are_kept() {
    let out = Desk::new();
    out.write("nodes/mine", "");
    finish(&mut shell(&out, INIT, ""), 2);
    assert!(out.join("nodes/mine").exists());
}

#[test]
fn a_history_that_has_replaced_that_of_a_run_is_kept() {
    let out = Desk::new();
    let script = format!("{INIT}; cat >/dev/null");
    let run = |code| finish(&mut shell(&out, &script, "--duration 20ms --op-timeout 300ms --settle 1ms"), code);
    run(3);
    out.write("history.jsonl", "mine");
    run(2);
    assert_eq!(out.read("history.jsonl"), "mine");
}

#[test]
fn a_run_deletes_only_what_the_last_one_wrote() {
    let out = Desk::new();
    let script = format!("touch \"$CAUSET_DATA/data\"; {INIT}; cat >/dev/null");
    let run = |code| finish(&mut shell(&out, &script, "--duration 20ms --op-timeout 300ms --settle 1ms"), code);
    let is_kept = |name: &str| {
        let path = out.join("nodes").join(name);
        fs::write(&path, "mine").unwrap();
        let report = run(2);
        assert!(
            report["errors"].to_string().contains(&format!("`nodes/{name}` is not from an earlier run")),
            "{report}"
        );
        assert_eq!(fs::read_to_string(&path).unwrap(), "mine");
        fs::remove_file(path).unwrap();
    };
    run(3);
    ["notes.txt", "n2.log", "n1/notes.txt"].into_iter().for_each(is_kept);
    run(3);
    // Killed runs and older releases leave no list of their files.
    fs::remove_file(out.join("nodes/.written.json")).unwrap();
    ["notes.txt", "n1.log.saved"].into_iter().for_each(is_kept);
    run(3);
}

#[test]
fn every_report_says_what_was_covered_and_the_folder_knows_the_options_of_the_model() {
    skip_without!(&["python3"]);
    let (out, reports) = (Desk::new(), Desk::new());
    let formats = ["text", "html", "junit", "github", "sarif", "ndjson"];
    let files = formats.map(|format| format!("--report {format}={}", reports.join(format).display())).join(" ");
    let options = format!("--nodes 1 --duration 500ms --op-timeout 20s --model-option initial=5 {files}");
    // The node's counter starts at 0.
    let report = finish(&mut node(&out, "g-counter", "memory", &options), 1);
    let coverage = &report["run"]["coverage"];
    for format in formats {
        let text = reports.read(format);
        let expected = match format {
            "ndjson" => coverage.to_string(),
            _ => format!("{} successful operations at 1 of 1 server", coverage["ok"]),
        };
        // GitHub has it as a notice, and in the summary.
        assert_eq!(text.matches(&expected).count(), if format == "github" { 2 } else { 1 }, "{format}: {text}");
    }
    assert_eq!(verdicts(&read_again("check", &out.join("history.jsonl"), 1)), verdicts(&report));
    causet("check --model-option initial=0").arg(out.join("history.jsonl")).ran().prints("✓ holds");
}

#[test]
fn a_fault_command_that_fails_ends_the_run() {
    skip_without!(&["python3"]);
    let out = Desk::new();
    let mut command =
        trial("run", &out, "--bin python3 --workload lin-kv --nodes 1 --duration 100s --fault-interval 100ms");
    let fault = "echo \"$CAUSET_FAULT_ROUND$CAUSET_PASSWORD\"; test $CAUSET_FAULT_ROUND -lt 3";
    command.args(["--fault-command", fault, "--", "testdata/programs/nodes/node.py", "lin-kv", "memory"]);
    let report = finish(command.env("CAUSET_PASSWORD", "secret"), 2);
    assert_eq!(report["run"]["faults"].as_array().unwrap().len(), 3);
    assert!(report["errors"][0]["message"].as_str().unwrap().starts_with("--fault-command: exit status: 1"));
    assert_eq!(verdicts(&report), ["linearizable unknown"]);
    assert_eq!(out.read("nodes/fault-command.log"), "1\n2\n3\n");
    let again = read_again("check", &out, 3);
    assert!(again["cause"]["detail"].as_str().unwrap().starts_with("the run failed: --fault-command"), "{again}");
}

#[test]
fn no_process_outlives_a_run() {
    skip_without!(&["ps"]);
    // The state of a process; `Z` if it has ended, whether or not its parent has taken note.
    let state =
        |id: &str| Command::new("ps").args(["-o", "stat=", "-p", id]).ran().stdout.trim().chars().next().unwrap_or('Z');
    // Under `nohup`, runs ignore SIGHUP too.
    let ignores_hangups = Command::new("sh").args(["-c", "kill -s HUP $$"]).status().unwrap().success();
    for name in ["INT", "TERM", "HUP", "KILL"].into_iter().filter(|name| *name != "HUP" || !ignores_hangups) {
        let out = Desk::new();
        let script = format!("sleep 600 & echo $$ $! >\"$CAUSET_DATA/ids\"; {INIT}; wait");
        let options = "--duration 10m --faults pause --fault-interval 300ms --op-timeout 50ms";
        let run = shell(&out, &script, options).spawn().unwrap();
        let ids = || fs::read_to_string(out.join("nodes/n1/ids")).unwrap_or_default();
        until("the node is paused", || ids().split_whitespace().filter(|id| state(id) == 'T').count() == 2);
        signal(name, run.id());
        let output = run.wait_with_output().unwrap();
        until("the node and its child have ended", || ids().split_whitespace().all(|id| state(id) == 'Z'));
        if name == "INT" || (name != "KILL" && cfg!(any(feature = "collect", feature = "probe", feature = "serve"))) {
            let report = Ran::from(output).exits(if name == "INT" { 130 } else { 3 }).json();
            assert_eq!(report["cause"]["kind"], "cancelled");
            assert_eq!(read_again("check", &out, 3)["cause"]["kind"], "cancelled");
            assert!(!json_lines(&out.join("history.jsonl")).is_empty());
        }
    }
}
