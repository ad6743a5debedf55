//! A known bug in a store whose keys are joined: what its entry or suppression accepts, and what still fails.

use crate::kit::Desk;
use causet_report::outcome::fingerprint;
use serde_json::{Value, json};

const CHECK: &str = "[[check]]\ninputs = 'h.jsonl'\n";

/// Operations of one client, one after the other.
fn history(operations: &[Value]) -> String {
    let line = |(at, operation): (usize, &Value)| {
        let mut line = json!({"process": "c", "call": 2 * at, "return": 2 * at + 1});
        line.as_object_mut().unwrap().extend(operation.as_object().unwrap().clone());
        format!("{line}\n")
    };
    operations.iter().enumerate().map(line).collect()
}

fn put(key: &str, value: &str) -> Value {
    json!({"f": "put", "key": key, "input": value})
}

fn get(key: &str, value: impl Into<Value>) -> Value {
    json!({"f": "get", "key": key, "output": value.into()})
}

fn list(entries: impl Into<Value>) -> Value {
    json!({"f": "list", "input": "", "output": entries.into()})
}

/// Each way to read two keys that were set to 1 and 2.
fn reads(a: &str, b: &str) -> [String; 4] {
    let writes = json!([["w", "a", "1"], ["w", "b", "2"]]);
    let transaction =
        json!({"f": "txn", "input": [["r", "a", null], ["r", "b", null]], "output": [["r", "a", a], ["r", "b", b]]});
    [
        history(&[put("a", "1"), put("b", "2"), get("a", a), get("b", b), list(json!(["a", "b"]))]),
        history(&[put("a", "1"), put("b", "2"), list(json!([["a", a], ["b", b]]))]),
        history(&[put("a", "1"), put("b", "2"), json!({"f": "multi-get", "input": ["a", "b"], "output": [a, b]})]),
        history(&[json!({"f": "txn", "input": writes, "output": writes}), transaction]),
    ]
}

#[test]
fn an_entry_accepts_no_other_key_of_a_listing_or_a_transaction() {
    for (known, corrupt) in reads("junk", "2").into_iter().zip(reads("junk", "corrupt")) {
        let desk = Desk::with(&[("causet.toml", format!("{CHECK}starts-empty = true")), ("h.jsonl", known)]);
        desk.run("baseline write").exits(0).says(r#"key "a" (unwritten-read)"#);
        desk.run("gate").exits(0);

        desk.write("h.jsonl", corrupt);
        desk.run("gate").exits(1).says("corrupt");
        desk.run("baseline update").exits(1).says(r#"key "b" (unwritten-read)"#);
    }
}

#[test]
fn an_entry_for_a_group_is_unknown_until_it_is_narrowed() {
    let [known, ..] = reads("junk", "2");
    let group = fingerprint(&["linearizable", "kv", "", "h.jsonl", r#""a … b""#, "get"]);
    for fingerprint in [format!("{group}/unwritten-read"), group] {
        let entry =
            json!({"kind": "violation", "rule": "linearizable", "place": "all keys", "fingerprint": fingerprint});
        let baseline = json!({"schema_version": "1", "entries": [entry]}).to_string();
        let desk = Desk::with(&[("causet.toml", CHECK), ("h.jsonl", &known), ("causet-baseline.json", &baseline)]);

        desk.run("gate").exits(3).says("baseline update");
        desk.run("baseline update").exits(0).says(r#"kept kv in h.jsonl, key "a""#);
        desk.run("gate").exits(0);
    }
}

#[test]
fn a_listing_has_the_anomalies_of_a_read() {
    let delete = json!({"f": "delete", "key": "a"});
    let conditional = json!({"f": "put", "key": "a", "input": {"value": "3", "if-version": "e1"}, "output": "e3"});
    let versioned = |value: &str, etag: &str| json!({"f": "put", "key": "a", "input": value, "output": etag});
    for (operations, anomaly) in [
        (vec![put("a", "1"), put("a", "2"), list(json!([["a", "1"], ["b", "0"]]))], "stale-read"),
        (vec![put("a", "1"), delete, list(json!(["a", "b"]))], "stale-read"),
        (vec![put("a", "1"), list(json!(["b"])), get("a", "1")], "stale-read"),
        (vec![put("a", "1"), list(json!(["b"]))], "lost-write"),
        (vec![versioned("1", "e1"), versioned("2", "e2"), conditional, list(json!(["a", "b"]))], "lost-update"),
    ] {
        let lines = history(&[vec![put("b", "0")], operations].concat());
        let report = Desk::with(&[("h.jsonl", &lines)]).run("check h.jsonl --json").exits(1).json();
        let example = &report["results"][0]["counterexamples"][0];
        assert_eq!(
            (&example["conclusion"]["anomaly"], &example["wrong_keys"]),
            (&json!(anomaly), &json!(["a"])),
            "{lines}"
        );
    }
}

#[test]
fn what_accepted_an_unnamed_lost_update_still_does() {
    let suppression = "[[suppress]]\nrule = 'linearizable'\nanomaly = 'no-valid-order'\nreason = 'known'";
    let desk = Desk::with(&[("causet.toml", [CHECK, suppression].concat())]);
    desk.copy("testdata/cases/check/object-stores/if-match-ignored.jsonl", "h.jsonl");
    desk.run("gate").exits(0);
}

#[test]
fn the_advised_suppression_covers_both_names_of_one_bug() {
    let missed = |key: &str, is_seen_later: bool| {
        let later = if is_seen_later { get(key, "1") } else { get(key, Value::Null) };
        history(&[put("z", "0"), get("z", "0"), put(key, "1"), get(key, Value::Null), later])
    };
    let desk = Desk::with(&[("causet.toml", CHECK), ("h.jsonl", &missed("a", true))]);
    let advice = desk.run("baseline write").exits(0).says("as stale-read or as lost-write").text;
    desk.write("causet.toml", [CHECK, &advice[advice.find("[[suppress]]").unwrap()..]].concat());

    desk.write("h.jsonl", missed("b", false));
    desk.run("gate").exits(0);
    desk.write("h.jsonl", history(&[put("a", "1"), get("a", "junk")]));
    desk.run("gate").exits(1);
}

#[test]
fn an_assertion_passes_what_the_gate_accepts() {
    let ([known, ..], [corrupt, ..]) = (reads("junk", "2"), reads("junk", "corrupt"));
    let desk = Desk::with(&[("ci/causet.toml", CHECK), ("ci/h.jsonl", &known), ("other.jsonl", &known)]);
    desk.run("baseline write --config ci/causet.toml").exits(0);

    desk.run("check ci/h.jsonl --config ci/causet.toml").exits(1);
    desk.run("check ci/h.jsonl --config ci/causet.toml --assertion test_a").exits(0).says("1 known problem");
    desk.run("check other.jsonl --config ci/causet.toml --assertion test_a").exits(1);
    desk.write("ci/h.jsonl", corrupt);
    desk.run("check ci/h.jsonl --config ci/causet.toml --assertion test_a").exits(1);

    desk.write("ci/causet.toml", "[[suppress]]\nrule = 'linearizable'\ninput = 'test_a'\nreason = 'known'");
    desk.run("check other.jsonl --config ci/causet.toml --assertion test_a").exits(0);
    desk.run("check other.jsonl --config ci/causet.toml --assertion test_b").exits(1);
}

#[test]
fn check_takes_the_start_and_the_options_from_the_check_of_its_input() {
    let leftover = history(&[get("a", "old"), put("a", "1"), get("a", "1")]);
    let desk = Desk::with(&[("h.jsonl", &leftover), ("other.jsonl", &leftover)]);
    desk.run("check h.jsonl").exits(3);

    desk.write("causet.toml", format!("{CHECK}starts-empty = true"));
    desk.run("check h.jsonl").exits(1);
    desk.run("gate").exits(1);
    desk.run("check other.jsonl").exits(3);

    desk.write("causet.toml", format!("{CHECK}model = 'kv'\nmodel-option = {{ initial = 'old' }}"));
    desk.run("check h.jsonl").exits(0);
    desk.run("check h.jsonl --model-option initial=null").exits(1);
}

#[test]
fn an_accepted_lost_update_keeps_its_effect_and_hides_no_stale_read() {
    let versioned = |input: Value, etag: &str| json!({"f": "put", "key": "a", "input": input, "output": etag});
    let read = |value: &str, etag: &str| get("a", json!({"value": value, "etag": etag}));
    let ignored = [
        versioned(json!("1"), "e1"),
        versioned(json!("2"), "e2"),
        versioned(json!({"value": "3", "if-version": "e1"}), "e3"),
        read("3", "e3"),
    ];
    let accepting =
        |ids: &str| format!("{CHECK}[[suppress]]\nrule = 'linearizable'\nanomaly = {ids}\nreason = 'known'");

    let desk = Desk::with(&[("h.jsonl", history(&ignored))]);
    desk.gate(&accepting("'lost-update'")).exits(0);
    desk.gate(&accepting("['stale-read', 'lost-write']")).exits(1);

    desk.write("h.jsonl", history(&[&ignored[..], &[read("2", "e2")]].concat()));
    desk.gate(&accepting("'lost-update'")).exits(1).says("stale read");
}
