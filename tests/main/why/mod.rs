//! `causet why`: explanations from traces, journals and histories, and the truth that they are measured against.

mod claims;
mod injected;
mod innocents;
mod journals;
mod missteps;
mod rewritten;
mod scripted;
mod simulated;
mod truth;
mod values;

use crate::inputs::archives::zip;
use crate::kit::Desk;
use crate::kit::why::{assert_well_formed, texts, violated};
use causet_report::outcome::{Mechanism, WhyBasis};
use std::fs;

#[test]
fn a_read_of_a_failed_write_has_not_missed_a_concurrent_one() {
    let folder = Desk::new();
    let history = [
        r#"{"process":0,"f":"read","output":null,"call":0,"return":1}"#,
        r#"{"process":0,"f":"write","input":4,"call":2,"return":3,"status":"fail"}"#,
        r#"{"process":1,"f":"read","output":4,"call":10,"return":20}"#,
        r#"{"process":2,"f":"write","input":5,"call":19,"return":30}"#,
    ];
    folder.write("h.jsonl", history.join("\n"));
    let why = violated(&folder, "why h.jsonl").why.remove(0);
    assert_eq!(why.mechanism, Mechanism::UncommittedRead, "{}", texts(&why));
    assert!(texts(&why).contains("if `write 4` had taken effect although it failed"), "{}", texts(&why));
}

/// A stale read during a partition. Process 4 follows process 1, so there are three threads.
const JEPSEN: &str = r#"{:time 100, :type :invoke, :process 0, :f :write, :value 1}
{:time 110, :type :invoke, :process 1, :f :read, :value nil}
{:time 120, :type :invoke, :process 2, :f :read, :value nil}
{:time 200, :type :ok, :process 0, :f :write, :value 1}
{:time 210, :type :info, :process 1, :f :read, :value nil}
{:time 220, :type :ok, :process 2, :f :read, :value 1}
{:time 230, :type :info, :process :nemesis, :f :kill, :value :one}
{:time 240, :type :info, :process :nemesis, :f :kill, :value {"n3" :killed}}
{:time 250, :type :info, :process :nemesis, :f :start, :value :all}
{:time 260, :type :info, :process :nemesis, :f :start, :value {"n3" :started}}
{:time 1000000000, :type :info, :process :nemesis, :f :start-partition, :value :one}
{:time 1100000000, :type :info, :process :nemesis, :f :start-partition, :value [:isolated {"n2" #{"n1" "n3"}, "n1" #{"n2"}, "n3" #{"n2"}}]}
{:time 2000000000, :type :invoke, :process 0, :f :write, :value 2}
{:time 2100000000, :type :ok, :process 0, :f :write, :value 2}
{:time 3000000000, :type :invoke, :process 4, :f :read, :value nil}
{:time 3100000000, :type :ok, :process 4, :f :read, :value 1}
{:time 4000000000, :type :info, :process :nemesis, :f :stop-partition, :value nil}
{:time 4100000000, :type :info, :process :nemesis, :f :stop-partition, :value :network-healed}
"#;

#[test]
fn a_jepsen_history_shows_its_nemesis_and_its_nodes() {
    let folder = Desk::new();
    folder.write("history.edn", JEPSEN);
    assert_eq!(violated(&folder, "check history.edn").why, []);
    let why = &violated(&folder, "why history.edn").why[0];
    assert_eq!((why.mechanism, &why.node, why.basis), (Mechanism::Unknown, &None, WhyBasis::History));
    let fault = why.fault.as_ref().unwrap();
    assert_eq!((&*fault.kind, &fault.nodes[..]), ("partition", &["n2".to_owned()][..]));
    assert_eq!((fault.start_ns, fault.end_ns), (1_000_000_000, Some(4_100_000_000)));
    let nodes: Vec<_> = why.steps.iter().map(|step| step.node.as_deref()).collect();
    assert_eq!(nodes, [None, Some("n1"), Some("n2"), Some("4")], "{}", texts(why));
    assert!(texts(why).contains("`read → 1` is out of date: `write 2` had returned 900 ms before"), "{}", texts(why));
    assert!(texts(why).contains("by Jepsen's rule") && why.answered_by.is_none());
    folder.write("run.zip", zip(&[("1/history.edn", JEPSEN.as_bytes()), ("1/results.edn", b"{}")]));
    assert_eq!(violated(&folder, "why run.zip").why[0].steps, why.steps);

    folder.write("history.edn", JEPSEN.replace(":process 4,", ":process 4, :node \"db7\","));
    let told = texts(&violated(&folder, "why history.edn").why[0]);
    assert!(told.contains("db7 answered `read → 1`") && !told.contains("Jepsen's rule"), "{told}");
}

#[test]
fn a_history_alone_shows_a_write_that_happened_twice_or_although_it_failed() {
    let folder = Desk::new();
    let explained = |status: &str, read: &str| {
        let write =
            format!(r#"{{"process":"a","f":"append","key":"k","input":"x","call":1,"return":2,"status":"{status}"}}"#);
        let read =
            format!(r#"{{"process":"b","f":"get","key":"k","output":"{read}","call":3,"return":4,"status":"ok"}}"#);
        let first = r#"{"process":"b","f":"put","key":"k","input":"","call":0,"return":0,"status":"ok"}"#;
        folder.write("h.jsonl", format!("{first}\n{write}\n{read}\n"));
        let why = violated(&folder, "why h.jsonl --model kv").why.remove(0);
        (why.mechanism, why.node, why.fault, why.undisturbed)
    };
    assert_eq!(explained("ok", "xx"), (Mechanism::AppliedTwice, None, None, false));
    assert_eq!(explained("fail", "x"), (Mechanism::UncommittedRead, None, None, false));
    assert_eq!(explained("ok", "y"), (Mechanism::Unknown, None, None, false));
}

#[test]
fn a_node_that_rightly_refuses_gave_no_wrong_result() {
    let folder = Desk::new();
    let calls = [(":write", "1", ":ok"), (":cas", "[2 3]", ":fail"), (":cas", "[4 5]", ":fail")];
    let events = calls.map(|(function, value, outcome)| {
        [":invoke", outcome]
            .map(|kind| format!("{{:process 0 :type {kind} :f {function} :value {value} :node \"n1\"}}\n"))
    });
    folder.write("history.edn", events.as_flattened().concat());

    for property in ["available", "totally-available"] {
        let arguments = format!("why history.edn --model cas-register --property {property}");
        assert!(violated(&folder, &arguments).why.is_empty(), "{property}");
        folder.run(&arguments).prints("0 of 2 calls of `cas` succeeded").prints("no mechanism is named");
    }
}

#[test]
fn an_innocent_write_is_not_blamed() {
    let folder = Desk::new();
    let explained = |model: &str, operations: &[(&str, &str)]| {
        let line = |(at, (f, value)): (usize, &(&str, &str))| {
            format!(r#"{{"process":0,"f":"{f}","value":{value},"call":{},"return":{}}}"#, 2 * at, 2 * at + 1)
        };
        folder.write("h.jsonl", operations.iter().enumerate().map(line).collect::<Vec<_>>().join("\n"));
        texts(&violated(&folder, &format!("why h.jsonl --model {model}")).why[0])
    };
    for [old, new] in [["[0,0]", "[1,2]"], [r#"{"v":1}"#, r#"{"v":2}"#]] {
        let steps = explained("register", &[("write", old), ("write", new), ("read", old)]);
        assert!(steps.contains("out of date") && !steps.contains("twice") && !steps.contains("total"), "{steps}");
    }
    let steps = explained("set", &[("add", "1"), ("add", "2"), ("remove", "7"), ("read", "[1,2,9]")]);
    assert!(!steps.contains("lacks"), "{steps}");
}

#[test]
fn the_method_knows_no_system_and_no_bug() {
    let mut names: Vec<String> = Vec::new();
    for system in causet_systems::algorithms::ALL {
        names.extend(system.about().mutants.iter().map(|mutant| mutant.id.to_owned()));
    }
    names.extend(
        ["raft", "paxos", "zab", "spanner", "heartbeat", "append-entries", "ballot", "vote"].map(str::to_owned),
    );
    let files = ["crates/why/src", "crates/execution/src"].into_iter().flat_map(|folder| fs::read_dir(folder).unwrap());
    for file in files.map(|entry| entry.unwrap().path()) {
        let text = fs::read_to_string(&file).unwrap().to_lowercase();
        let words: Vec<&str> = text.split(|letter: char| !letter.is_alphanumeric() && letter != '-').collect();
        assert_eq!(names.iter().find(|name| words.contains(&name.as_str())), None, "{}", file.display());
    }
}
