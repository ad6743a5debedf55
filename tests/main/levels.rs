//! Histories and spans in which each operation declares its consistency level, and what is promised for it.

use crate::kit::{Desk, export};
use serde_json::{Value, json};

/// Two writes of one key, and then reads by further clients. Each read has its result and what it declares.
fn operations(reads: &[(i64, Value)]) -> Vec<Value> {
    let writes = (1..=2).map(|value| json!({"process": "w", "f": "put", "input": value}));
    let reads = reads.iter().enumerate().map(|(client, (output, declared))| {
        let mut read = json!({"process": format!("r{client}"), "f": "get", "output": output});
        read.as_object_mut().unwrap().extend(declared.as_object().unwrap().clone());
        read
    });

    let mut all: Vec<Value> = writes.chain(reads).collect();
    for (at, operation) in (1..).zip(&mut all) {
        operation["key"] = json!("k");
        operation["call"] = json!(at * 1001);
        operation["return"] = json!(at * 1001 + 7);
    }
    all
}

fn as_span(id: usize, operation: &Value) -> Value {
    let fields = operation.as_object().unwrap().iter().filter(|(name, _)| !matches!(&***name, "call" | "return"));
    let attributes = fields.map(|(name, value)| {
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        json!({"key": format!("causet.op.{name}"), "value": {"stringValue": text}})
    });
    json!({
        "traceId": format!("{id:032x}"), "spanId": format!("{id:016x}"), "name": operation["f"],
        "startTimeUnixNano": operation["call"].to_string(), "endTimeUnixNano": operation["return"].to_string(),
        "attributes": attributes.collect::<Vec<_>>(),
    })
}

/// A directory with these operations in `history.jsonl` and in `spans.json`.
fn recorded(reads: &[(i64, Value)]) -> Desk {
    let operations = operations(reads);
    let spans: Vec<Value> = (1..).zip(&operations).map(|(id, operation)| as_span(id, operation)).collect();
    Desk::with(&[
        ("history.jsonl", operations.iter().map(|operation| format!("{operation}\n")).collect()),
        ("spans.json", export(&[("service.name", json!("store"))], &spans).to_string()),
    ])
}

const INPUTS: [&str; 2] = ["history.jsonl", "spans.json"];

#[test]
fn each_read_is_judged_by_its_own_promise() {
    let strong = || json!({});
    let weak = || json!({"level": "local", "promise": "sequential"});
    let eventual = || json!({"promise": "eventual"});
    let last = || json!({"promise": "eventual", "final": true});

    for (reads, code, text) in [
        (vec![(2, strong()), (1, weak())], 0, "sequential kv"),
        (vec![(1, weak())], 0, "sequential kv"),
        (vec![(1, strong()), (1, weak())], 1, "linearizable kv"),
        (vec![(2, strong()), (1, eventual()), (2, eventual())], 0, "2 operations at a weak level not checked"),
        (vec![(2, strong()), (1, json!({"promise": "none"}))], 0, "1 operation at a weak level not checked"),
        (vec![(1, eventual()), (2, last()), (2, last())], 0, "eventual kv"),
        (vec![(2, strong()), (1, last()), (2, last())], 1, "eventual kv"),
    ] {
        let desk = recorded(&reads);
        for input in INPUTS {
            desk.run(&format!("check {input} --unknown-fields deny")).says(text).assert_exit(&[code], (input, &reads));
        }
    }
}

#[test]
fn weak_reads_alone_pass_no_gate() {
    let desk = recorded(&[(1, json!({"promise": "eventual"}))]);
    desk.run("init --traces spans.json").exits(0);
    desk.run("gate").exits(3).says("nothing was tested");

    let line =
        json!({"process": 1, "f": "get", "key": "k", "output": 1, "call": 1, "return": 2, "promise": "eventual"});
    desk.write("unchecked.jsonl", format!("{line}\n"));
    desk.run("check unchecked.jsonl").exits(3).says("`eventual` needs final reads");
}

#[test]
fn a_property_that_the_user_names_applies_to_all_operations() {
    let desk = recorded(&[(1, json!({"level": "local", "promise": "sequential"}))]);
    for input in INPUTS {
        desk.run(&format!("check {input} --property linearizable")).exits(1).says("checked for its own `promise`");
    }
}

#[test]
fn a_level_without_a_promise_changes_no_verdict_but_is_named() {
    let desk = recorded(&[(1, json!({"level": "local"}))]);
    for input in INPUTS {
        desk.run(&format!("check {input}")).exits(1).says_all(&["the level `local`", "\"promise\": \"sequential\""]);
    }
    recorded(&[(1, json!({"level": "linearizable"}))]).run("check history.jsonl").exits(1).omits("the level");
}

#[test]
fn a_misspelled_promise_excuses_nothing() {
    let desk = recorded(&[(1, json!({"promise": "sequental"}))]);
    desk.run("check history.jsonl").exits(1).says("`promise`");
    desk.run("check spans.json").exits(3).says_all(&["causet.op.promise", "`sequential`"]);
}

#[test]
fn converting_keeps_the_promises() {
    let desk = recorded(&[(2, json!({})), (1, json!({"level": "local", "promise": "sequential"}))]);
    for input in INPUTS {
        desk.run(&format!("convert {input} --to jsonl=from-{input}")).exits(0);
        desk.run(&format!("check from-{input}")).exits(0).says("sequential kv");
    }
}

#[test]
fn an_edn_history_declares_promises_with_keywords() {
    let history = "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n\
                   {:process 1 :type :invoke :f :read :value nil :promise :sequential}\n{:process 1 :type :ok :f :read :value nil}\n";
    let desk = Desk::with(&[("history.edn", history)]);
    desk.run("check history.edn").exits(0).says("sequential");
    desk.run("check history.edn --property linearizable").exits(1);
}
