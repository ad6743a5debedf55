//! What accepts a wrong read accepts no lost update behind it.

use crate::kit::Desk;
use serde_json::{Value, json};

const CHECK: &str = "[[check]]\ninputs = ['history.jsonl']\nmodel = 'kv'\n";

/// Operations on one key, one after the other: `put 1`, `get 1` or `cas 1 2`.
fn record(desk: &Desk, operations: &str) {
    let mut history = String::new();
    for (at, operation) in operations.split(", ").enumerate() {
        let (function, values) = operation.split_once(' ').unwrap();
        let values: Vec<Value> = values.split(' ').map(|value| value.parse().unwrap()).collect();
        let mut line = json!({"process": at, "f": function, "key": "x", "call": 2 * at, "return": 2 * at + 1});
        match function {
            "put" => line["input"] = values[0].clone(),
            "get" => line["output"] = values[0].clone(),
            _ => {
                line["input"] = values.into();
                line["output"] = true.into();
            }
        }
        history += &format!("{line}\n");
    }
    desk.write("history.jsonl", history);
}

/// A project whose baseline accepts the first violation of some operations under an id.
fn accepting(operations: &str, anomaly: &str) -> Desk {
    let desk = Desk::with(&[("causet.toml", CHECK)]);
    record(&desk, operations);
    let report = desk.run("gate --report json").exits(1).json();
    let fingerprint = report["results"][0]["counterexamples"][0]["fingerprint"].as_str().unwrap();

    let fingerprint = format!("{fingerprint}/{anomaly}");
    let entry = json!({"kind": "violation", "rule": "linearizable", "place": "x", "fingerprint": fingerprint});
    desk.write("causet-baseline.json", json!({"schema_version": "1", "entries": [entry]}).to_string());
    desk
}

#[test]
fn an_accepted_read_hides_no_lost_update() {
    for (read, anomaly, updates) in [
        ("put 1, put 2, get 1", "stale-read", "cas 2 7, cas 2 8"),
        ("put 1, put 2, get 1", "stale-read", "cas 1 7"),
        ("put 1, get null", "lost-write", "cas null 2"),
        ("cas null 1, get null", "lost-write", "cas null 2"),
    ] {
        let desk = accepting(read, anomaly);
        desk.run("gate").exits(0);
        record(&desk, &format!("{read}, {updates}"));
        desk.run("gate").exits(1).says("lost update of \"x\"");

        desk.run("baseline update --accept-new").exits(0);
        desk.run("gate").exits(0).omits("no longer occurs");
    }
}

#[test]
fn a_new_entry_for_a_read_accepts_no_lost_update_in_any_order() {
    let desk = Desk::with(&[("causet.toml", CHECK)]);
    record(&desk, "put 1, put 2, get 1");
    desk.run("baseline write").exits(0);
    desk.run("gate").exits(0);

    for operations in ["put 2, cas 2 7, cas 2 8", "put 2, cas 2 7, cas 2 8, put 3, get 2"] {
        record(&desk, operations);
        desk.run("gate").exits(1).says("lost update");
    }
}

#[test]
fn a_released_entry_keeps_accepting_the_lost_update_that_it_names() {
    let updates = "put 2, cas 2 7, cas 2 8";
    for operations in [updates, &format!("{updates}, put 3, cas 3 4, cas 3 5"), &format!("{updates}, put 3, get 2")] {
        accepting(operations, "stale-read").run("gate").exits(0).omits("no longer occurs");
    }
    accepting("put 1, put 2, cas 1 7", "stale-read").run("gate").exits(0);
    accepting("cas null 1, cas null 2", "lost-write").run("gate").exits(0);
}

#[test]
fn a_new_baseline_keeps_both_anomalies_apart() {
    let desk = accepting("put 2, cas 2 7, cas 2 8", "lost-update");
    desk.run("gate").exits(0);
    record(&desk, "put 2, cas 2 7, cas 2 8, put 3, get 2");
    desk.run("gate").exits(1).says("stale read");

    desk.run("baseline update --accept-new").exits(0);
    desk.run("gate").exits(0).omits("no longer occurs");
}

#[test]
fn a_suppression_of_stale_reads_follows_the_same_rule_and_warns() {
    let suppression = "[[suppress]]\nrule = 'linearizable'\nanomaly = 'stale-read'\nreason = 'known'";
    let desk = Desk::with(&[("causet.toml", [CHECK, suppression].concat())]);
    record(&desk, "put 1, put 2, get 1, cas 2 7, cas 2 8");
    desk.run("gate").exits(1).says("lost update");
    record(&desk, "put 2, cas 2 7, cas 2 8");
    desk.run("gate").exits(0).says("also accepts a `lost-update`");
}
