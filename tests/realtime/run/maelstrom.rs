//! `causet maelstrom`: Maelstrom's command line, values and figures.

use super::{finish, verdicts};
use crate::kit::{Desk, Launch, binary, causet, isolated, skip_without};
use serde_json::{Value, json};
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::Command;

const NODE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/testdata/programs/nodes/node.py");

/// A test in a working folder, of a shell script. `$0` is the Python node.
fn test(home: &Path, options: &str, script: &str) -> Command {
    let mut command = causet("maelstrom test --report json --seed 1 --bin sh");
    command.current_dir(home);
    command.args(options.split_whitespace()).args(["--", "-c", script, NODE]);
    command
}

/// A script for a node that answers each request with these fields, whatever its type.
fn constant(fields: &str) -> String {
    let part = |field: &str, end: &str| format!(r#"{field}=${{line#*\"{field}\":}}; {field}=${{{field}%%{end}*}}"#);
    let parts = [part("src", ","), part("dest", ","), part("type", r#"\"[,]"#), part("msg_id", r"\}")].join("; ");
    let reply = format!(r#"{{"src":%s,"dest":%s,"body":{{"type":%s_ok","in_reply_to":%s,{fields}}}}}\n"#);
    format!("while read -r line; do {parts}; printf '{reply}' $dest $src $type $msg_id; done")
}

#[test]
fn the_nemesis_kills_and_pauses_and_warns_of_a_partition_that_cut_nothing() {
    skip_without!(&["python3"]);
    let home = Desk::new();
    let options = "-w unique-ids --node-count 2 --time-limit 3 --rate 100 --nemesis-interval 0.2 --nemesis";
    let run = |faults: &str, store: &str, code: i32| {
        finish(
            &mut test(&home, &format!("{options} {faults}"), &format!(r#"exec python3 "$0" unique-ids {store}"#)),
            code,
        )
    };
    let report = run("kill,pause,partition", "lin-tso", 0);
    let faults = report["run"]["coverage"]["faults"].as_array().unwrap();
    let kinds: Vec<_> = faults.iter().map(|fault| fault["kind"].as_str().unwrap()).collect();
    assert_eq!(kinds, ["crash", "pause", "partition"]);
    assert!(faults[0]["effects"].as_u64() > Some(0) && faults[2]["effects"] == 0, "{report}");
    assert!(report["remarks"].to_string().contains("the fault partition cut no message"), "{report}");
    assert!(run("pause", "lin-tso", 0)["run"]["coverage"]["faults"][0]["effects"].as_u64() > Some(0));
}

#[test]
fn a_link_named_maelstrom_has_its_names_values_and_figures() {
    skip_without!(&["python3"]);
    let home = Desk::new();
    std::os::unix::fs::symlink(binary(), home.join("maelstrom")).unwrap();
    let mut command = isolated(home.join("maelstrom"));
    let options = "test -w broadcast --bin sh --node-count 2 --concurrency 2n --time-limit 1 --rate 60.5 --latency 100 \
        --topology tree2 --nemesis partition --nemesis-interval 0.2 --availability total --settle 2s --seed 1 --report json";
    let script = r#"tee "$CAUSET_DATA/input" | python3 "$0" broadcast gossip"#;
    let report = finish(command.current_dir(&home).args(options.split(' ')).args(["--", "-c", script, NODE]), 0);
    assert_eq!(verdicts(&report), ["durable holds", "eventual holds", "totally-available holds"]);
    let run = &report["run"];
    assert_eq!((&run["nodes"], &run["clients"]), (&json!(["n0", "n1"]), &json!(4)));
    assert_eq!(run["faults"][0]["kind"], "partition");
    let read = |path: &str| fs::read_to_string(home.join("store/latest").join(path)).unwrap();
    let input = read("nodes/n0/input") + &read("nodes/n1/input");
    let input: Vec<Value> = input.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert!(input.iter().all(|message| message["id"].is_u64()));
    assert!(input.iter().any(|message| message["body"]["message"] == 0));
    assert_eq!(input.iter().filter(|message| message["body"]["msg_id"] == 1).count(), 5);
    // Each operation, `init` and `topology` have a request and a response.
    let (messages, calls) = (&run["messages"], run["ok"].as_u64().unwrap());
    assert_eq!(messages["clients"], 2 * (calls + 4));
    assert_eq!(messages["servers_per_operation"], messages["servers"].as_f64().unwrap() / calls as f64);
    assert!(run["stable_latencies"]["max_ns"].as_u64() > Some(0));
    assert_eq!(run["intervals"].as_array().unwrap().iter().map(|of| of["ok"].as_u64().unwrap()).sum::<u64>(), calls);
    let page = read("report.html");
    assert!(page.contains("latency and rate over time") && page.contains("<title>partition n"));
}

#[test]
fn latency_includes_the_services() {
    skip_without!(&["python3"]);
    let options = "-w unique-ids --node-count 1 --time-limit 2 --rate 100 --latency 60";
    let report = finish(&mut test(&Desk::new(), options, r#"python3 "$0" unique-ids lin-tso"#), 0);
    // A lower bound holds on any machine.
    assert!(report["run"]["p50_ns"].as_u64() >= Some(120_000_000), "{report}");
    assert_eq!(report["run"]["messages"]["servers_per_operation"], 2.0);
}

#[test]
fn logs_of_kafka_must_be_shared_and_readable() {
    skip_without!(&["python3"]);
    let home = Desk::new();
    let options = "-w kafka --node-count 2 --time-limit 0.5 --rate 200 --settle 500ms";
    let report = finish(&mut test(&home, options, r#"python3 "$0" kafka memory"#), 1);
    assert_eq!(verdicts(&report), ["ordered-delivery violated"]);
    // It acknowledges a message, and never delivers one.
    let options = "-w kafka --node-count 1 --time-limit 0.5 --rate 200 --settle 100ms --max-writes-per-key 1";
    let report = finish(&mut test(&home, options, &constant(r#""offset":0,"msgs":{},"offsets":{}"#)), 3);
    assert!(report["cause"]["detail"].as_str().unwrap().contains("did not show all acknowledged writes"), "{report}");
}

#[test]
fn availability_is_checked_in_addition_to_safety() {
    let home = Desk::new();
    // Requests whose id ends with 5 fail.
    let refuses = r#"s/"type":"generate_ok"\(,"in_reply_to":[0-9]*5,\)/"type":"error","code":11\1/"#;
    let node = |id: &str| format!("{} | while read -r l; do echo \"$l\" | sed '{refuses}'; done", constant(id));
    let (unique, same) = (node(r#""id":'$msg_id'"#), node(r#""id":7"#));
    for (share, script, code, expected) in [
        ("0.5", &unique, 0, &["linearizable holds"][..]),
        ("0.99", &unique, 1, &["linearizable holds", "totally-available violated"]),
        ("total", &same, 1, &["linearizable violated", "totally-available violated"]),
    ] {
        let options = format!("-w unique-ids --nodes n1 --time-limit 1 --rate 40 --availability {share}");
        assert_eq!(verdicts(&finish(&mut test(&home, &options, script), code)), expected);
    }
}

#[test]
fn a_node_that_starts_slowly_gets_init_alone() {
    skip_without!(&["python3"]);
    // n1 fails if anything follows `init` before it has answered, and then waits for the message of n0.
    let script = r#"
import json, os, select, time
def send(dest: str, **body: object) -> None: print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)
init = json.loads(os.read(0, 9999))
me = init["dest"]
if me == "n0": send("n1", type="hello")
else: assert not select.select([0], [], [], 0.5)[0]
send("lin-tso", type="ts")
while me == "n1" and b"hello" not in os.read(0, 9999): pass
send("c0", type="init_ok", in_reply_to=init["body"]["msg_id"])
time.sleep(60)
"#;
    let out = Desk::new();
    let mut command = test(&out, "--node-count 2 --rate 0 --time-limit 0.1", r#"python3 -c "$1""#);
    assert_eq!(finish(command.arg(script), 0)["run"]["messages"]["servers"], 5);
}

#[test]
fn unwritten_keys_may_be_read_as_zero_also_when_the_folder_is_checked_again() {
    skip_without!(&["python3"]);
    let script = r#"
import json, sys
values = {}
for message in map(json.loads, sys.stdin):
    body = message["body"]
    for step in body.get("txn", []): values[step[1]] = step[2] = step[2] or values.get(step[1], 0)
    body |= {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    print(json.dumps(message | {"src": message["dest"], "dest": message["src"]}), flush=True)
"#;
    let home = Desk::new();
    let options =
        "-w txn-rw-register --node-count 1 --time-limit 0.5 --rate 200 --consistency-models serializable --out o";
    assert_eq!(verdicts(&finish(test(&home, options, r#"python3 -c "$1""#).arg(script), 0)), ["serializable holds"]);
    let again = home.run("check --report json o/history.jsonl").exits(0).json();
    assert!(again["remarks"].to_string().contains("initial=0"), "{again}");
}

#[test]
fn a_pass_names_the_nodes_and_flags_that_did_nothing() {
    skip_without!(&["python3"]);
    let script = r#"
import json, sys
for message in map(json.loads, sys.stdin):
    body = message["body"]
    refuses = message["dest"] == "n1" and body["type"] == "echo"
    body |= {"type": "error", "code": 11} if refuses else {"type": body["type"] + "_ok"}
    body["in_reply_to"] = body["msg_id"]
    print(json.dumps(message | {"src": message["dest"], "dest": message["src"]}), flush=True)
"#;
    let options = "-w echo --node-count 2 --time-limit 0.5 --rate 200 --max-txn-length 9 --nemesis-interval 1";
    let ran = test(&Desk::new(), options, r#"python3 -c "$1""#).arg(script).ran().exits(0);
    let said = format!("{}{}", ran.json()["remarks"], ran.stderr);
    for part in ["no operation succeeded at n1,", "--max-txn-length has no effect", "--nemesis-interval has no effect"]
    {
        assert!(said.contains(part), "{said}");
    }
}

#[test]
fn a_node_that_does_not_start_gets_a_hint() {
    let home = Desk::new();
    home.write("node", "");
    for (program, hint) in [("./node", "chmod +x"), ("python3 node", "its arguments follow")] {
        let report = home.run(&["maelstrom", "test", "--report", "json", "--bin", program]).exits(2).json();
        assert!(report["errors"].to_string().contains(hint), "{report}");
    }
}

#[test]
fn a_page_that_no_test_wrote_is_kept() {
    let home = Desk::new();
    home.write("report.html", "mine");
    test(&home, "-w echo --out .", "true").ran().exits(2);
    assert_eq!(home.read("report.html"), "mine");
}

#[test]
fn ids_may_have_more_than_64_bits() {
    let script = constant(r#""id":1000000000000000000000000'$msg_id'"#);
    finish(&mut test(&Desk::new(), "-w unique-ids --nodes n1 --time-limit 0.5 --rate 100", &script), 0);
}

#[test]
fn a_mistake_in_the_protocol_ends_the_test_with_the_message() {
    let (home, right) = (Desk::new(), constant(r#""echo":1"#));
    for (from, to, expected) in [
        (r#""in_reply_to""#, r#""reply_to""#, "n0 answered `init` without `in_reply_to`: {"),
        ("$type $msg_id", "$type 77", "with an `in_reply_to` that is not the `msg_id` of the request: {"),
        ("$dest $src", r#"$dest '"n9"'"#, r#"whose `dest` "n9" does not exist (nodes: n0): {"#),
        ("$dest $src", r#"'""' $src"#, r#"whose `src` "" does not exist"#),
        ("$dest $src", "$dest $dest", "n0 must send `init_ok` with the `dest` c0: {"),
        (r"\n'", "'", "n0 wrote a message without a newline after it: {"),
        (r"\n'", r"{}\n'", "two objects without a newline between them"),
    ] {
        let report = finish(&mut test(&home, "-w echo --node-count 1", &right.replace(from, to)), 2);
        assert!(report["errors"][0]["message"].as_str().unwrap().contains(expected), "{expected}: {report}");
    }
}

#[test]
fn tests_are_repeated_and_logs_are_shown() {
    let options =
        "-w echo --rate 0 --time-limit 0.1 --test-count 2 --log-stderr --log-net-send --log-net-recv --no-ssh";
    let script = format!("echo awake >&2; {}", constant(r#""echo":1"#));
    let ran = test(&Desk::new(), options, &script).ran().exits(0);
    assert_eq!(ran.json()["run"]["nodes"], json!(["n1", "n2", "n3", "n4", "n5"]));
    let times = ["n5: awake", "send {", "recv {", "test 1 of 2", "have no effect", "no operation was called"];
    assert_eq!(times.map(|text| ran.stderr.matches(text).count()), [2, 20, 20, 1, 1, 1], "{ran}");
}

#[test]
fn a_wrong_command_line_is_refused_before_anything_is_written() {
    let home = Desk::new();
    for options in [
        "--concurrency 2m",
        "--rate nan",
        "--availability 2",
        "--nodes ../a",
        "--nodes c1",
        "-w txn-rw-register --consistency-models x",
    ] {
        test(&home, options, "").ran().exits(2);
    }
    assert!(!home.join("store").exists());
}

#[test]
fn the_server_shows_the_store_and_nothing_else() {
    let home = Desk::new();
    home.write("store/echo/report.html", "the page");
    home.write("other", "");
    let mut server = causet("maelstrom serve --port 0").current_dir(&home).piped();
    let line = BufReader::new(server.stderr.take().unwrap()).lines().next().unwrap().unwrap();
    let address = line.split('/').nth(2).unwrap();
    let get = |(path, host): (&str, &str)| {
        let (mut connection, mut response) = (TcpStream::connect(address)?, String::new());
        connection.write_all(format!("GET {path} HTTP/1.1\r\nHost: {host}\r\n\r\n").as_bytes())?;
        connection.read_to_string(&mut response).map(|_| response)
    };
    let requests = [("/", address), ("/echo/report.html", "localhost"), ("/../other", address), ("/", "example.com")];
    let responses = requests.map(get);
    server.kill().and(server.wait()).unwrap();
    for (response, expected) in responses.into_iter().zip(["href=\"/echo/report.html\"", "the page", " 404 ", " 404 "])
    {
        assert!(response.unwrap().contains(expected), "{expected}");
    }
}
