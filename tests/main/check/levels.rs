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
        (vec![(1, weak()), (1, weak())], 0, "4 operations checked by their own `promise`"),
        (vec![(2, strong()), (1, weak())], 0, "4 operations checked by their own `promise`"),
        (vec![(1, eventual()), (2, eventual()), (2, json!({"final": true}))], 0, "2 operations at a weak level"),
        (vec![(2, last()), (1, json!({"promise": "eventual", "final": "true"}))], 1, "eventual kv"),
        (vec![(2, last()), (2, last()), (1, eventual())], 1, "eventual kv"),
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
        desk.run(&format!("check {input} --ignore-field level"))
            .exits(1)
            .says_all(&["the level `local`", "\"promise\": \"sequential\""]);
    }
    desk.run("check history.jsonl").exits(3).says("if `level` does not matter, the property is violated");
    recorded(&[(1, json!({"level": "linearizable"}))])
        .run("check history.jsonl --ignore-field level")
        .exits(1)
        .omits("the level");
}

#[test]
fn a_misspelled_promise_excuses_nothing() {
    let desk = recorded(&[(1, json!({"promise": "sequental"}))]);
    desk.run("check history.jsonl").exits(3).says("if `promise` does not matter, the property is violated");
    desk.run("check spans.json").exits(3).says_all(&["causet.op.promise", "`sequential`"]);

    let beside_a_valid_one = recorded(&[(1, json!({"promise": "sequential"})), (1, json!({"promise": "sequental"}))]);
    beside_a_valid_one.run("check history.jsonl").exits(3).says_all(&["line 4", "`sequential`"]);
}

#[test]
fn an_excerpt_of_a_simulated_run_starts_in_an_unknown_state() {
    let read = json!({"process": "c1", "f": "get", "key": "k", "output": 7, "call": 1001, "return": 1008});
    let mut request = export(&[("service.name", json!("raft-client"))], &[as_span(1, &read)]);
    request["resourceSpans"][0]["scopeSpans"][0]["scope"] = json!({"name": "causet-sim"});
    Desk::with(&[("excerpt.json", request.to_string())])
        .run("check excerpt.json")
        .exits(3)
        .says("each read only resolved the start");
}

#[test]
fn operations_without_a_promise_keep_their_own_model() {
    let set = |function: &str, side: &str, value: Value, call: i64| {
        let promise = ["g-set:read-your-writes", "g-set:monotonic-reads"];
        json!({"process": "s", "f": function, "key": "set", side: value, "call": call, "return": call + 1, "promise": promise})
    };
    for (found, code) in [(2, 0), (1, 1)] {
        let mut all = operations(&[(found, json!({}))]);
        all.extend([set("add", "input", json!(1), 9000), set("read", "output", json!([1]), 9100)]);
        let desk = Desk::with(&[("history.jsonl", all.iter().map(|line| format!("{line}\n")).collect::<String>())]);
        desk.run("check history.jsonl").exits(code).says_all(&["linearizable kv", "monotonic-reads g-set"]);
    }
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
