//! Every recorded operation is checked, or is counted and named as unchecked.

use crate::kit::{Desk, Random, decoded};
use causet_checkers::history::{History, Status};
use causet_checkers::{Query, check, models, prepare, properties};
use serde_json::{Value, json};
use std::collections::BTreeSet;

fn history(lines: &[Value]) -> History {
    decoded("jsonl", lines.iter().map(|line| format!("{line}\n")).collect::<String>()).history.finish()
}

/// Functions, inputs and outputs for the properties that no model's example satisfies.
const VALID: &[(&str, &str)] = &[
    ("register", r#"[["write", 1, null], ["read", null, 1], ["read", null, 1], ["read", null, 1]]"#),
    ("counter", r#"[["add", 1, null], ["read", null, 1], ["read", null, 1], ["read", null, 1]]"#),
    ("set", r#"[["add", 1, null], ["read", null, [1]], ["read", null, [1]], ["read", null, [1]]]"#),
    ("fifo-queue", r#"[["enqueue", 1, null], ["dequeue", null, 1], ["dequeue", null, null], ["dequeue", null, null]]"#),
    ("word-count", r#"[["count", "a", {"a": 1}], ["count", "b", {"b": 1}]]"#),
    ("bank", r#"[["read", null, {"a": 0, "b": 0}], ["read", null, {"a": 0, "b": 0}]]"#),
    ("list-append", r#"[["txn", [["append", 1, 1]], null], ["txn", [["r", 1, null]], [["r", 1, [1]]]]]"#),
];

fn serial(operations: &str) -> Vec<Value> {
    let operations: Vec<[Value; 3]> = serde_json::from_str(operations).unwrap();
    let line = |(at, [function, input, output]): (usize, [Value; 3])| json!({"process": at, "f": function, "input": input, "output": output, "call": 2 * at, "return": 2 * at + 1});
    operations.into_iter().enumerate().map(line).collect()
}

#[test]
fn a_renamed_operation_never_passes_unnamed() {
    let mut passes = BTreeSet::new();
    let mut tested = BTreeSet::new();
    for model in models::all() {
        let query = Query { model: Some(model.id), ..Query::default() };
        let example = Vec::from_iter(model.example.history.lines().map(|line| line.parse::<Value>().unwrap()));
        let more = VALID.iter().filter(|(id, _)| *id == model.id).map(|(_, operations)| serial(operations));

        // Most examples are violated, but their beginnings are valid.
        for lines in (1..=example.len()).map(|end| example[..end].to_vec()).chain(more) {
            let valid = history(&lines);
            // Availability is about the outcomes of operations with any name.
            for property in properties::all().iter().filter(|property| property.needs_results()) {
                if prepare(&valid, &query).unwrap().check(property.id).unwrap().verdict.id() != "holds" {
                    continue;
                }
                tested.extend([model.id, property.id]);

                for at in (0..lines.len()).filter(|&at| lines[at]["status"] != "fail") {
                    let mut renamed = lines.clone();
                    renamed[at]["f"] = "frobnicate".into();
                    let renamed = history(&renamed);
                    let prepared = prepare(&renamed, &query).unwrap();
                    let is_named = prepared.warnings(property.id).iter().any(|it| it.text.contains("1 `frobnicate`"));
                    if prepared.check(property.id).unwrap().verdict.id() == "holds" && !is_named {
                        passes.insert([model.id, property.id]);
                    }
                }
            }
        }
    }
    assert_eq!(passes, BTreeSet::new());

    let properties = properties::all().iter().filter(|property| property.needs_results()).map(|property| property.id);
    let all = BTreeSet::from_iter(models::all().iter().map(|model| model.id).chain(properties));
    assert_eq!(&all - &tested, BTreeSet::new());
}

/// A correct register. Its clients either never log a response that timed out, or have several calls pending.
fn careless_clients(random: &mut Random, loses_responses: bool) -> Vec<Value> {
    let mut events = Vec::new();
    let mut responses: Vec<Value> = Vec::new();
    let mut value = Value::Null;
    for number in 0..12 {
        let process = random.below(2);
        let function = if random.below(2) == 0 { "write" } else { "read" };
        let input = json!((function == "write").then_some(number));
        events.push(json!({"process": process, "type": "invoke", "f": function, "value": input}));

        let outcome = if random.below(5) == 0 { "fail" } else { "ok" };
        if function == "write" && outcome == "ok" {
            value = input;
        }
        responses.push(json!({"process": process, "type": outcome, "f": function, "value": (function == "read").then_some(&value)}));

        while !responses.is_empty() && random.below(3) > 0 {
            events.push(responses.remove(random.below(responses.len() as u64) as usize));
        }
        responses.retain(|_| !loses_responses);
    }
    events.append(&mut responses);
    events
}

#[test]
fn overlapping_calls_of_a_client_are_kept_and_accuse_no_correct_store() {
    for seed in 0..crate::sized(400, 20_000) {
        let loses_responses = seed % 2 == 0;
        let events = careless_clients(&mut Random::new(seed), loses_responses);
        let edn = events.iter().map(|event| {
            format!(
                "{{:process {} :type :{} :f :{} :value {}}}\n",
                event["process"], event["type"], event["f"], event["value"]
            )
        });
        let edn = edn.collect::<String>().replace('"', "").replace("null", "nil");

        for history in [history(&events), decoded("jepsen-edn", &*edn).history.finish()] {
            assert_eq!(history.len() + history.failed(), 12, "{edn}");
            let query = Query { model: Some("register"), start_is_known: true, ..Query::default() };
            assert_eq!(check(&history, &query).unwrap().verdict.id(), "holds", "{edn}");

            let answered = history.operations().iter().filter(|operation| operation.status == Status::Ok).count();
            assert!(!loses_responses || answered == edn.matches(":ok").count(), "{edn}");
        }
    }
}

#[test]
fn histories_of_homemade_recorders() {
    crate::kit::cases::run("check/unchecked-operations");
}

#[test]
fn init_finds_the_operations_beside_other_lists() {
    let nodes = vec![json!({"name": "n1", "port": 1, "role": "leader"}); 9];
    let operations = json!([
        {"client": "a", "op": "write", "input": 1, "call": 0, "return": 1},
        {"client": "b", "op": "read", "output": 2, "call": 2, "return": 3},
    ]);
    let desk = Desk::with(&[("run.json", json!({"name": "x", "nodes": nodes, "operations": operations}).to_string())]);
    desk.run("init --from run.json").exits(0).omits("To do");
    desk.run("gate").exits(1).says("2 operations");
}

#[test]
fn init_names_the_columns_of_a_table_without_span_ids() {
    let row = |at: u64| format!("{at}ce6e87db54807bfe60922ca8aba63ed,176726160{at}000000,176726160{at}004771,book\n");
    let desk = Desk::with(&[("requests.csv", (1..=6).map(row).collect::<String>())]);
    desk.run("init --from requests.csv").exits(0).says(r#"columns = ["trace_id", "start", "end", "name"]"#);
    assert_eq!(desk.run("analyze requests.csv --json").exits(0).json()["summary"]["traces"], 6);
}

#[test]
fn a_default_process_turns_no_operation_into_a_marker() {
    let desk = Desk::new();
    desk.copy("testdata/cases/check/unchecked-operations/marker-line-as-nemesis.toml", "causet.toml");
    let valid =
        std::fs::read_to_string("testdata/cases/check/unchecked-operations/marker-line-as-nemesis.jsonl").unwrap();
    desk.write("h", valid + r#"{"type":"ok","f":"read","value":7}"#);
    desk.run("check h").exits(3).says("has no process");
}

#[test]
fn a_failure_that_repeats_an_earlier_input_is_not_that_of_the_pending_call() {
    let events = [("invoke", 11), ("invoke", 12), ("fail", 11)];
    let history =
        history(&events.map(|(kind, value)| json!({"process": 0, "type": kind, "f": "write", "value": value})));
    assert_eq!(history.pending(), 2);
}
