//! The first line of a violation: its name, its line numbers, and who accepts it.

use crate::kit::{Desk, run};
use causet_pipeline::{CheckOptions, Context, check, read_bytes};
use serde_json::{Value, json};

fn conclusion(history: &str) -> Value {
    let report = Desk::with(&[("h", history)]).run("check h --json").exits(1).json();
    report["results"][0]["counterexamples"][0]["conclusion"].clone()
}

#[test]
fn no_value_moves_a_line_number() {
    let words = ["a", "b, but c", "d had e", "; it could have returned 1", "lost-write: f", "\", but \\"];
    for (old, new) in
        words.iter().flat_map(|old| words.iter().filter(move |new| *new != old).map(move |new| (old, new)))
    {
        let lines = [
            json!({"process": 0, "f": "write", "input": old, "call": 0, "return": 1}),
            json!({"process": 0, "f": "write", "input": new, "call": 2, "return": 3}),
            json!({"process": 1, "f": "read", "output": old, "call": 4, "return": 5}),
        ];
        let text =
            format!("stale read: read returned {old:?} (line 3), but write {new:?} (line 2) had completed earlier");
        let history = lines.map(|line| format!("{line}\n")).concat();
        assert_eq!(conclusion(&history), json!({"anomaly": "stale-read", "text": text}));

        // The report of a program has only the released fields, as a stored one has.
        let context = Context::default();
        let report = check(&read_bytes("h", history.as_bytes(), &context), &CheckOptions::default(), &context);
        assert_eq!(report.results[0].counterexamples[0].headline().text, text);
    }
}

#[test]
fn two_writes_that_match_one_version_are_a_lost_update() {
    let found = conclusion(causet_checkers::models::find("versioned-kv").unwrap().example.history);
    assert_eq!(found["anomaly"], "lost-update");
    assert!(found["text"].as_str().unwrap().ends_with(r#"(line 3) both replaced version "e1" (line 1)"#), "{found}");
}

#[test]
fn equal_operations_are_told_apart() {
    run("check testdata/cases/check/counterexamples/proof-with-two-equal-reads.jsonl")
        .exits(1)
        .says_all(&["was called (read: line 2)", "was called (read: line 4)"]);
}

#[test]
fn what_accepted_an_unnamed_anomaly_accepts_its_name_and_no_other() {
    for (history, anomaly, code) in [
        ("inversion.jsonl", "stale-read", 0),
        ("stale-read-in-a-transaction.edn", "stale-read", 0),
        ("two-swaps-from-one-value.jsonl", "lost-update", 0),
        ("words-in-a-value.jsonl", "stale-read", 1),
    ] {
        let check = "[[check]]\ninputs = 'h'\n";
        let suppression = "[[suppress]]\nrule = 'linearizable'\nanomaly = 'no-valid-order'\nreason = 'known'";
        let desk = Desk::with(&[("causet.toml", [check, suppression].concat())]);
        desk.copy(format!("testdata/cases/check/counterexamples/{history}"), "h");
        desk.run("gate").exits(code);

        desk.write("causet.toml", check);
        desk.run("baseline write").exits(0);
        let baseline = desk.read("causet-baseline.json");
        assert!(baseline.contains(anomaly), "{baseline}");
        desk.write("causet-baseline.json", baseline.replace("/only", "").replace(anomaly, "no-valid-order"));
        assert_eq!(desk.run("gate").exits(code).text.contains("no longer occurs"), code == 1);
    }
}

fn serial(function: &str, operations: &[[Value; 2]]) -> String {
    let line = |(at, [input, output]): (usize, &[Value; 2])| {
        let function = if input.is_null() { "read" } else { function };
        json!({"process": at, "f": function, "input": input, "output": output, "call": 2 * at, "return": 2 * at + 1})
    };
    operations.iter().enumerate().map(|operation| format!("{}\n", line(operation))).collect()
}

#[test]
fn a_duplicate_keeps_its_name_beside_a_lost_element() {
    let found =
        conclusion(&serial("add", &[[json!(1), json!(null)], [json!(2), json!(null)], [json!(null), json!([1, 1])]]));
    assert_eq!(found["anomaly"], "duplicate");
    assert!(found["text"].as_str().unwrap().contains("2 is lost"), "{found}");
}

#[test]
fn only_a_consistent_snapshot_is_a_stale_read() {
    let both = |step, x, y| [(); 2].map(|()| json!([[step, "x", x], [step, "y", y]]));
    for (y, is_stale) in [(1, true), (2, false)] {
        let found = conclusion(&serial("txn", &[both("w", 1, 1), both("w", 2, 2), both("r", 1, y)]));
        assert_eq!(found["text"].as_str().unwrap().contains("stale read"), is_stale, "{found}");
    }
}

#[test]
fn a_duplicate_delivery_shows_no_third_one() {
    let enqueue = json!({"process": 0, "f": "enqueue", "input": 1, "call": 0, "return": 1});
    let dequeues =
        (1..=3).map(|process| json!({"process": process, "f": "dequeue", "output": 1, "call": 2, "return": 3}));
    let history: String = [enqueue].into_iter().chain(dequeues).map(|line| format!("{line}\n")).collect();

    let report = Desk::with(&[("h", history)]).run("check h --model fifo-queue --json").exits(1).json();
    assert_eq!(report["results"][0]["counterexamples"][0]["operations"].as_array().unwrap().len(), 3);
}

#[test]
fn the_start_of_one_key_does_not_put_the_blame_on_a_correct_read_of_another() {
    let operations = [
        ("get", "x", json!(1)),
        ("get", "x", json!(null)),
        ("get", "y", json!(null)),
        ("put", "y", json!(1)),
        ("get", "y", json!(null)),
    ];
    let lines = operations.iter().enumerate().map(|(at, (function, key, value))| {
        let field = if *function == "put" { "input" } else { "output" };
        format!(
            "{}\n",
            json!({"process": 0, "f": function, "key": key, field: value, "call": 2 * at, "return": 2 * at + 1})
        )
    });

    Desk::with(&[("h", lines.collect::<String>())]).run("check h --model kv").exits(1).says_all(&[
        r#"stale read of "x": get returned null (line 2)"#,
        r#"lost write to "y": get returned null (line 5)"#,
    ]);
}

#[test]
fn a_program_gets_the_line_numbers_of_a_shortened_value() {
    let long = "v".repeat(100);
    let add = json!({"process": 0, "f": "add", "input": long, "call": 0, "return": 1});
    let miss = json!({"process": 0, "f": "contains", "input": long, "output": false, "call": 2, "return": 3});
    let history = format!("{add}\n{miss}\n");

    let context = Context::default();
    let report = check(&read_bytes("h", history.as_bytes(), &context), &CheckOptions::default(), &context);
    assert_eq!(report.results[0].counterexamples[0].headline().text, conclusion(&history)["text"]);
}

#[test]
fn each_transaction_has_its_own_line_and_a_label_with_what_it_read() {
    let append = [(); 2].map(|()| json!([["append", "x", 1]]));
    let history = serial("txn", &[append, [json!([["r", "x", null]]), json!([["r", "x", []]])]]);
    Desk::with(&[("h", history)]).run("check h --property strict-serializable").exits(1).says_all(&[
        "T2 (line 2) read x = [], before T1 appended 1 to x\n",
        "T1 (process 0): append 1 to x (line 1)",
        "h:2  read x = []",
    ]);
}

#[test]
fn a_stored_sentence_has_the_position_of_its_read_before_the_legal_results() {
    let stored = std::fs::read_to_string("testdata/released/4d7f85c/stored/reports/check.json").unwrap();
    let mut stored: Value = serde_json::from_str(&stored).unwrap();
    let example = stored["results"][0]["counterexamples"][0].as_object_mut().unwrap();
    example.remove("conclusion_parts");
    let text = "no-valid-order: get returned 1; it could have returned 2 or 3";
    example["because"] = json!([{"kind": "anomaly", "from": 0, "to": null, "text": text}]);

    let report: causet::outcome::Report = serde_json::from_value(stored).unwrap();
    let line = report.results[0].counterexamples[0].headline().text;
    assert!(line.ends_with("get returned 1 (line 1); it could have returned 2 or 3"), "{line}");
}
