//! Folders as Jepsen and Maelstrom write them: the history is found, and checked for what the workload promises.

use crate::kit::{Desk, run_in};
use serde_json::Value;
use std::fs;
use std::path::{Path, PathBuf};

/// Operations, one after the other: `process outcome f input [=> output]`, separated by semicolons.
fn edn(operations: &str) -> String {
    let mut text = String::new();
    for operation in operations.split(';').map(str::trim) {
        let [process, outcome, f, values] = operation.splitn(4, ' ').collect::<Vec<_>>()[..] else {
            panic!("{operation}")
        };
        let (input, output) = values.split_once(" => ").unwrap_or((values, values));
        for (kind, value) in [("invoke", input), (outcome, output)] {
            text += &format!("{{:type :{kind}, :f :{f}, :value {value}, :process {process}}}\n");
        }
    }
    text
}

/// Writes a run whose `results.edn` has no verdict at all. With `-w`, it is one of Maelstrom.
fn write_run(store: &Desk, test: &str, arguments: &str, operations: &str) -> PathBuf {
    let run = store.join(test).join("20260101T120000.000Z");
    let logs = run.join(if arguments.contains("-w ") { "node-logs" } else { "n1" });
    let log = format!(
        "2026-01-01 12:00:00,000\tINFO\t[main] jepsen.core: Command line:\nlein run test {arguments} --nodes n1\n"
    );
    for (name, text) in
        [("history.edn", &*edn(operations)), ("jepsen.log", &log), ("results.edn", "{}"), ("test.jepsen", "JEPSEN")]
    {
        store.write(run.join(name), text);
    }
    store.write(logs.join("db.log"), "started\n");
    run
}

/// The JSON report of a command that must exit with this code.
#[track_caller]
fn report_of(folder: &Path, arguments: &str, code: i32) -> Value {
    run_in(folder, &format!("{arguments} --report json")).exits(code).json()
}

fn field(report: &Value, list: &str, name: &str) -> Vec<String> {
    let items = report[list].as_array().into_iter().flatten();
    items.filter_map(|item| item[name].as_str().map(String::from)).collect()
}

/// Runs cases: the test's name, its arguments, its operations, the exit code, the first property, and a part of the report.
fn expect(cases: &[(&str, &str, &str, i32, &str, &str)]) {
    for &(test, arguments, operations, code, property, says) in cases {
        let store = Desk::new();
        let run = write_run(&store, test, arguments, operations);
        let report = report_of(&run, "check .", code);
        let first = field(&report, "results", "property").into_iter().next().unwrap_or_default();
        assert_eq!(first, property, "{operations}: {report:#}");
        assert!(report.to_string().contains(says), "{operations}: {says} in {report:#}");
    }
}

#[test]
#[rustfmt::skip]
fn sets_and_counters_may_be_stale_but_lose_nothing() {
    expect(&[
        ("broadcast", "-w broadcast", "0 ok broadcast 1; 1 ok read nil => []; 1 ok read nil => [1]", 0, "durable", "a Maelstrom run"),
        ("broadcast", "-w broadcast", "0 ok broadcast 1; 0 ok broadcast 2; 1 ok read nil => [2]", 1, "durable", "1 is lost"),
        ("broadcast", "-w broadcast", "0 ok broadcast 1; 1 ok read nil => [1 1]", 0, "durable", "lists 1 twice"),
        ("broadcast", "-w broadcast", "0 ok broadcast 1; 1 ok read nil => nil; 2 ok read nil => [1]", 0, "durable", "not in the last read of process 1"),
        ("g-set", "-w g-set", "0 info add 1; 1 ok add 2; 1 ok read nil => [1 2]; 1 ok read nil => [2]", 1, "durable", "1 is lost"),
        ("db set", "", "0 ok add 1; 1 ok read nil => #{1 9}", 1, "durable", "9 is in a read, but never added"),
        ("db set", "", "0 ok add 1; 1 info read nil", 3, "durable", "never read"),
        ("g-counter", "-w g-counter", "0 ok add 2; 1 info add 3; 2 ok read nil => 0; 2 ok read nil => 5; 0 ok read nil => 2", 0, "durable", ""),
        ("g-counter", "-w g-counter", "0 ok add 2; 1 info add 3; 0 ok read nil => 3", 1, "durable", "is 3, not 2"),
        ("g-counter", "-w g-counter", "0 ok add 2; 0 ok read nil => 12", 1, "durable", "is 12, not 2"),
        ("g-counter", "-w g-counter", "0 ok add 1; 0 ok read nil => 6; 1 info add 5", 1, "durable", "is 6, not 1"),
        ("g-counter", "-w g-counter", "0 ok add 1; 1 info add 2; 2 info add 2; 3 info add 2; 4 info add 2; 0 ok read nil => 9; 5 ok read nil => 7", 0, "durable", ""),
        ("g-counter", "-w g-counter", "0 ok add 1; 1 info add 2; 2 info add 2; 3 info add 2; 4 info add 2; 0 ok read nil => 11", 1, "durable", ""),
        ("pn-counter", "-w pn-counter", "0 ok add -2; 1 ok add 1; 0 ok read nil => -1; 1 ok read nil => 1", 1, "durable", "is 1, not -1"),
        ("db counter", "", "0 ok add 2; 1 info add 3; 2 ok read nil => 5; 2 ok read nil => 2", 0, "counter-bounds", "a Jepsen run"),
        ("db counter", "", "0 ok add 2; 2 ok read nil => 0; 2 ok read nil => 2", 1, "counter-bounds", "at least 2"),
        ("db counter", "", "0 ok add 2; 1 fail add 3; 2 ok read nil => 5", 1, "counter-bounds", "failed"),
    ]);
}

#[test]
#[rustfmt::skip]
fn queues_banks_locks_and_registers() {
    let transfer = "0 ok transfer {:from 0 :to 1 :amount 7}";
    let bank = |second: &str| format!("1 ok read nil => {{0 5, 1 5}}; {transfer}; 1 ok read nil => {second}");
    expect(&[
        ("q", "", "0 ok enqueue 1; 0 ok enqueue 2; 1 ok dequeue nil => 2; 1 ok drain nil => [1 2]", 0, "durable", "2 is dequeued more often"),
        ("q", "", "0 ok enqueue 1; 0 ok enqueue 2; 1 ok dequeue nil => 2; 1 ok drain nil => :exhausted", 1, "durable", "1 is lost"),
        ("q", "", "0 ok enqueue 1; 2 info dequeue nil; 1 ok drain nil => []", 3, "durable", "timed out"),
        ("q", "", "0 ok enqueue 1; 0 ok enqueue 2; 1 ok dequeue nil => 2", 3, "durable", "not drained"),
        ("q", "", "0 ok enqueue 1; 1 ok drain nil => [1 8]", 1, "durable", "never enqueued"),
        ("bank", "", &bank("{0 5, 1 5}"), 0, "constant-total", ""),
        ("bank", "", &bank("{0 5, 1 12}"), 1, "constant-total", "the total is 17, not 10"),
        ("bank", "", &bank("{0 -2, 1 12}"), 1, "constant-total", "overdrawn"),
        ("bank", "--negative-balances", &bank("{0 -2, 1 12}"), 0, "constant-total", ""),
        ("bank", ":negative-balances? false", &bank("{0 -2, 1 12}"), 1, "constant-total", "overdrawn"),
        ("bank", "--total-amount 12", &bank("{0 5, 1 5}"), 1, "constant-total", "the total is 10, not 12"),
        ("q", "", "0 ok enqueue 1; 0 ok enqueue 2; 1 ok dequeue nil; 1 ok dequeue nil => 1", 3, "durable", "not drained"),
        ("lock", "", "0 ok acquire nil; 1 fail acquire nil; 0 ok release nil; 1 ok acquire nil", 0, "linearizable", "mutex"),
        ("lock", "", "0 ok acquire nil; 1 ok acquire nil", 1, "linearizable", "mutex"),
        ("reentrant-lock", "", "0 ok acquire nil; 0 ok acquire nil", 0, "linearizable", "reentrant-mutex"),
        ("counter", "", "0 ok add 2 => 9; 0 ok add 3 => 4; 0 ok read nil => 5", 0, "counter-bounds", ""),
        ("zk", "", "0 ok read nil => 0; 0 ok write 3; 1 ok read nil => 3", 0, "linearizable", "start at 0"),
        ("zk", "", "0 ok read nil => 4; 0 ok write 3; 1 ok read nil => 3", 1, "linearizable", "4 was never written"),
        ("zk", "", "0 fail write 0; 1 ok read nil => 0", 1, "linearizable", "failed"),
        ("lin-kv", "-w lin-kv", "0 ok read [1 nil] => [1 0]; 0 ok write [1 3]", 1, "linearizable", "0 was never written"),
        ("lin-kv", "-w lin-kv", "0 ok write [1 3]; 0 fail cas [1 [2 4]]; 0 ok read [1 nil] => [1 3]", 1, "linearizable", "0 of 1 calls of `cas`"),
        ("unique-ids", "-w unique-ids", "0 ok generate nil => 1; 1 ok generate nil => 1", 1, "linearizable", ""),
        ("unique-ids", "-w unique-ids --availability total", "0 ok generate nil => 1; 1 info generate nil", 1, "linearizable", "totally-available"),
        ("echo", "-w echo", r#"0 ok echo "a" => {:echo "a", :type "echo_ok"}"#, 0, "linearizable", ""),
        ("echo", "-w echo", r#"0 ok echo "a" => {:echo "b"}"#, 1, "linearizable", "was sent"),
        ("echo", "-w echo", r#"0 fail echo "a""#, 1, "linearizable", "1 failed"),
    ]);
}

#[test]
#[rustfmt::skip]
fn transactions_are_checked_at_the_level_of_the_run() {
    let stale = "0 ok txn [[:w 1 1]]; 1 ok txn [[:r 1 nil]]";
    let aborted = "0 fail txn [[:w 1 1]]; 1 ok txn [[:r 1 nil]] => [[:r 1 1]]";
    let dirty = "0 ok txn [[:w 2 1] [:r 1 2] [:w 1 1]]; 1 ok txn [[:w 1 2] [:r 2 1] [:w 2 2]]";
    let maelstrom = |level: &str| format!("-w txn-rw-register --consistency-models {level}");
    expect(&[
        ("txn-rw-register", "-w txn-rw-register", stale, 1, "strict-serializable", "G-single-realtime"),
        ("txn-rw-register", &maelstrom("read-committed"), stale, 0, "read-committed", ""),
        ("txn-rw-register", &maelstrom("read-committed"), aborted, 1, "read-committed", "G1a"),
        ("txn-rw-register", &maelstrom("read-uncommitted"), aborted, 0, "read-uncommitted", ""),
        ("txn-rw-register", &maelstrom("read-uncommitted"), dirty, 1, "read-uncommitted", "G0"),
        ("txn-rw-register", &maelstrom("PL-2"), aborted, 1, "read-committed", ""),
        ("txn-rw-register", &maelstrom("update-serializable"), stale, 0, "update-serializable", ""),
        ("txn-rw-register", &maelstrom("strong-read-committed"), stale, 3, "strong-read-committed", "lies between"),
        ("txn-list-append", "-w txn-list-append", "0 ok txn [[:append 1 1] [:r 1 nil]] => [[:append 1 1] [:r 1 [9 1]]]", 1, "strict-serializable", "never written"),
        ("pg append", "--isolation serializable --expected-consistency-model=snapshot-isolation", stale, 0, "snapshot-isolation", ""),
        ("pg wr Read_Committed", "", stale, 0, "read-committed", ""),
        ("pg wr", "", stale, 1, "strict-serializable", "names no isolation level"),
    ]);
}

#[test]
fn logs_deliver_in_order() {
    let send = |process: u32, message: u32, offset: u32| {
        format!(r#"{process} ok send [[:send "k" {message}]] => [[:send "k" [{offset} {message}]]]"#)
    };
    let poll =
        |process: u32, messages: &str| format!(r#"{process} ok poll [[:poll]] => [[:poll {{"k" [{messages}]}}]]"#);
    let (all, assign) = (poll(9, "[0 1] [2 2] [3 3]"), |keys: &str| format!("1 ok assign [{keys}]"));
    let cases = [
        (vec![all.clone()], 0, ""),
        (vec![all.clone(), poll(1, "[0 1]"), assign(""), assign(r#""k""#), poll(1, "[3 3]")], 0, ""),
        (vec![all.clone(), poll(1, "[0 1]"), assign(r#""k""#), poll(1, "[3 3]")], 1, "poll-skip"),
        (vec![all.clone(), poll(1, "[0 1] [3 3]")], 1, "poll-skip"),
        (vec![all.clone(), poll(1, "[2 2]"), poll(1, "[2 2]")], 1, "nonmonotonic-poll"),
        (vec![send(0, 4, 1), poll(1, "[0 1] [1 4] [2 2] [3 3]")], 1, "nonmonotonic-send"),
        (vec![send(1, 4, 3)], 1, "inconsistent-offsets"),
        (vec![all.clone(), poll(1, "[4 3]")], 1, "duplicate"),
        (vec![poll(1, "[0 1]"), poll(2, "[3 3]")], 1, "lost write: 2 is lost"),
        (vec![poll(1, "[0 1] [2 2]")], 0, "1 of 3 messages were acknowledged, but never polled"),
        (vec![r#"2 fail send [[:send "k" 4]]"#.to_owned(), all.clone(), poll(9, "[4 4]")], 1, "G1a"),
        (vec![r#"2 info send [[:send "k" 4]]"#.to_owned(), all.clone(), poll(9, "[4 4]")], 0, ""),
        (vec![all.clone(), poll(9, "[4 4]"), send(2, 4, 4)], 1, "future-read"),
        (vec![all.clone(), poll(9, "[4 4]"), r#"2 fail send [[:send "k" 4]]"#.to_owned()], 1, "nobody had sent it yet"),
    ];
    for (more, code, says) in cases {
        let operations =
            [vec![send(0, 1, 0), send(0, 2, 2), send(0, 3, 3), "8 info crash nil".to_owned()], more].concat();
        expect(&[("kafka", "-w kafka", &operations.join(";"), code, "ordered-delivery", says)]);
    }
}

const STALE_SET: &str = "0 ok add 1; 1 ok read nil => []; 1 ok read nil => [1]";

#[test]
#[cfg(unix)]
fn a_store_has_each_run_once_and_only_its_history() {
    let store = Desk::vacant("store");
    let folder = store.parent().unwrap().to_owned();
    let run = write_run(&store, "set", "", STALE_SET);
    fs::write(run.join("history.txt"), "0\t:invoke\t:read\tnil\n0\t:ok\t:read\t[7]\n").unwrap();
    fs::write(run.join("timeline.html"), "<html>\n{:type :ok, :process 0, :f :read, :value [7]}\n").unwrap();
    std::os::unix::fs::symlink(&run, store.join("latest")).unwrap();
    std::os::unix::fs::symlink("deleted", store.join("current")).unwrap();
    store.write("set/latest", "20260101T120000.000Z");
    let report = report_of(&folder, "check store", 0);
    assert_eq!(field(&report, "results", "input"), ["store/set/20260101T120000.000Z/history.edn"]);
    assert_eq!(field(&report, "inputs", "ignored_by"), ["jepsen run"; 8], "{report:#}");
    report_of(&folder, "check store/latest", 0);
    // A glob means the files that it matches.
    report_of(&folder, "check store/set/*/history.txt", 1);
    fs::remove_file(run.join("history.edn")).unwrap();
    report_of(&folder, "check store", 1);
    fs::remove_file(run.join("history.txt")).unwrap();
    let report = report_of(&folder, "check store", 4);
    assert!(report.to_string().contains("jepsen run without a history"), "{report:#}");
}

#[test]
fn what_the_user_states_wins() {
    let folder = Desk::new();
    let run = write_run(&folder, "set", "", STALE_SET);
    report_of(&run, "check . --property linearizable", 1);
    let report = report_of(&run, "check history.edn", 1);
    assert!(field(&report, "remarks", "text")[0].contains("name its directory"), "{report:#}");
    report_of(&run, "check history.edn --model set-full", 0);
    for (more, code) in
        [("", 0), ("property = 'linearizable'", 1), ("at-least = 'sequential'", 0), ("at-least = 'regular'", 1)]
    {
        folder.write("causet.toml", format!("[[check]]\ninputs = 'set'\n{more}"));
        let report = report_of(&folder, "gate", code);
        assert!(field(&report["gate"], "warnings", "message").is_empty(), "{more}: {report:#}");
    }
    for (level, code) in [("sequential", 0), ("regular", 1), ("regulr", 2)] {
        report_of(&run, &format!("check . --at-least {level}"), code);
    }
}

#[test]
fn without_a_log_the_options_come_from_the_serialized_test() {
    let store = Desk::new();
    let run = write_run(&store, "txn-rw-register", "-w x", "0 ok txn [[:w 1 1]]; 1 ok txn [[:r 1 nil]]");
    fs::remove_file(run.join("jepsen.log")).unwrap();
    let test = b"JEPSEN\0\xca\xf7\xcd\xe3\x12consistency-models\xe5\xca\xf7\xcd\xe3\x0eread-committed\xca";
    store.write(run.join("test.jepsen"), test);
    assert_eq!(field(&report_of(&run, "check .", 0), "results", "property"), ["read-committed", "available"]);
}

#[test]
fn levels_without_a_method_do_not_fail_the_one_that_is_required() {
    let operations = "0 ok enqueue 1; 0 ok enqueue 2; 1 ok dequeue nil => 2; 1 ok drain nil => [1]";
    let store = Desk::new();
    let run = write_run(&store, "queue", "", operations);
    report_of(&run, "check . --property strongest", 3);
    report_of(&run, "check . --at-least durable", 0);
}

#[test]
fn a_run_that_tested_nothing_says_so_in_reports_for_ci() {
    let store = Desk::new();
    let run = write_run(&store, "register", "", "0 ok write 1");
    for format in ["junit", "sarif", "github"] {
        run_in(&run, &["check", ".", "--report", format]).prints("nothing was tested");
    }
}

#[test]
fn no_level_allows_a_value_from_nowhere() {
    let weakest = "-w txn-rw-register --consistency-models read-uncommitted";
    let reading = |value: i64| format!("0 ok txn [[:r 1 nil] [:w 1 1]] => [[:r 1 {value}] [:w 1 1]]");
    expect(&[
        ("txn-rw-register", weakest, &reading(999), 1, "read-uncommitted", "never written"),
        ("txn-rw-register", weakest, &reading(0), 0, "read-uncommitted", "registers start at 0"),
    ]);
}
