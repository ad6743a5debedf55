//! The command reads the JSON lines of the Rust recorder as the history that was recorded.

use crate::kit::{Desk, Draws, Random};
use causet_checkers::history::{History, Value};
use causet_checkers::recorder::HistoryRecorder;
use causet_pipeline::{Context, read_bytes};

fn any_value(random: &mut Random, depth: u64) -> Value {
    let texts = ["", "x", "1", "a \"b\" \\", "\n\t\0\u{1f}\u{7f}", "é\u{2028}😀"];
    match random.below(if depth == 0 { 6 } else { 8 }) {
        0 => Value::Nil,
        1 => Value::Bool(random.below(2) == 0),
        2 => Value::Int(random.choose(&[0, -1, i64::MIN, i64::MAX])),
        3 => Value::BigInt(u128::MAX.to_string().into()),
        4 => Value::float(random.choose(&[0.1, -2.5, 1e-300])),
        5 => Value::str(random.choose(&texts)),
        6 => Value::list((0..random.below(3)).map(|_| any_value(random, depth - 1))),
        _ => {
            Value::map((0..random.below(3)).map(|_| (Value::str(random.choose(&texts)), any_value(random, depth - 1))))
        }
    }
}

/// Each operation with its values, its outcome, and the operations that returned before it.
fn facts(history: &History) -> Vec<String> {
    let order = Vec::from_iter(history.by_call());
    let describe = |&index: &usize| {
        let operation = history.operation(index as u32);
        let earlier = Vec::from_iter(order.iter().map(|&other| history.operation(other as u32).ret < operation.call));
        let values = [&operation.key, &operation.input, &operation.output];
        format!("{} {} {values:?} {:?} {earlier:?}", history.process(index), history.function(index), operation.status)
    };
    order.iter().map(describe).collect()
}

#[test]
fn the_lines_have_the_recorded_history() {
    for seed in 0..200 {
        let mut random = Random::new(seed);
        let recorder = HistoryRecorder::new();
        let clients = ["ann", "b\"ob", "7"].map(|name| recorder.client(name));

        let mut open_calls = [None, None, None];
        for _ in 0..20 {
            let client = random.below(3) as usize;
            let Some(call) = open_calls[client].take() else {
                let [key, input] = [0, 2].map(|depth| any_value(&mut random, depth));
                open_calls[client] = Some(clients[client].invoke("exchange", key, input));
                continue;
            };
            match random.below(5) {
                0 => call.fail(),
                1 => call.unknown(),
                _ => call.ok(any_value(&mut random, 2)),
            }
        }

        let lines = recorder.json_lines();
        let data = read_bytes("history.jsonl", lines.as_bytes(), &Context::default());
        assert_eq!(facts(&data.histories[0].1), facts(&recorder.history()), "seed {seed}:\n{lines}");
    }
}

#[test]
fn check_and_gate_give_the_verdict_of_the_recorder() {
    for (seen, code) in [(Some(2), 0), (Some(1), 1), (None, 1)] {
        let recorder = HistoryRecorder::new();
        let (ann, bob) = (recorder.client("ann"), recorder.client("bob"));
        ann.invoke("put", "x", 1).ok(());
        ann.invoke("put", "x", 2).ok(());
        ann.invoke("put", "x", 3).fail();
        ann.invoke("put", "x", 4).unknown();
        bob.invoke("get", "x", ()).ok(seen);

        let config = "[[check]]\nname = 'store'\ninputs = ['history.jsonl']\nmodel = 'kv'\n".to_owned();
        let desk = Desk::with(&[("history.jsonl", recorder.json_lines()), ("causet.toml", config)]);
        for command in ["check history.jsonl --no-config --strict", "gate"] {
            let ran = desk.run(command).exits(code);
            assert!(!ran.text.contains("warning"), "{}", ran.text);
        }
    }
}

#[test]
#[should_panic(expected = "no key both")]
fn maps_that_json_would_make_equal_are_rejected() {
    let recorder = causet_checkers::recorder::HistoryRecorder::new();
    let client = recorder.client("ann");
    client.invoke("put", "x", std::collections::BTreeMap::from([(1, 2)])).ok(());
    client.invoke("get", "x", ()).ok(std::collections::BTreeMap::from([("1", 2)]));
    let _ = recorder.json_lines();
}

#[test]
fn the_command_reads_faults_promises_and_documents() {
    let record = |reads_after: usize, last: i64| {
        let recorder = HistoryRecorder::new();
        let ann = recorder.client("ann");
        let document = |n: i64| Value::map([("n".into(), Value::Int(n))]);
        ann.invoke("put", "x", Value::map([("draft".into(), Value::Bool(true))])).ok(());
        ann.invoke("put", "x", document(1)).ok(());

        let fault = recorder.fault("kill the primary");
        let mut put = ann.invoke("put", "x", document(2));
        put.error("connection reset");
        drop(put);
        drop(fault);
        for _ in 0..reads_after {
            let mut get = ann.invoke("get", "x", ()).promise("sequential");
            get.served_by("n2");
            get.ok(document(2));
        }
        ann.invoke("get", "x", ()).promise("sequential").ok(document(last));
        Desk::with(&[("h.jsonl", recorder.json_lines())])
    };

    let counts = "fault 1, kill the primary: 0 operations succeeded during it, and 5 after it";
    record(4, 2).run("check h.jsonl").exits(0).says(counts);
    record(3, 2).run("check h.jsonl").exits(3).says("untested-fault");
    let converted = record(3, 2);
    converted.run("convert h.jsonl --to jsonl=copy.jsonl").exits(0);
    converted.run("check copy.jsonl").exits(3).says("untested-fault");
    let report = record(4, 1).run("check h.jsonl --json").exits(1).json();
    let results = report["results"].as_array().unwrap();
    let violated = results.iter().find(|result| result["verdict"] == "violated").unwrap();
    assert_eq!(violated["counterexamples"][0]["faults"][0]["kind"], "kill the primary");
}
