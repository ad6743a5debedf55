//! From a file to its certificate: verdicts, witnesses and printed counterexamples of histories with several keys and equal
//! timestamps are compared with an enumeration of all orders.

use crate::kit::{Desk, Random, Sketch};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::process::Command;

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Row {
    #[serde(skip_serializing)]
    index: usize,
    process: String,
    f: String,
    key: String,
    input: Value,
    output: Value,
    call: i64,
    #[serde(rename = "return")]
    ret: Option<i64>,
    status: String,
    #[serde(default, skip_serializing)]
    context: bool,
}

type State = BTreeMap<String, Value>;

impl Row {
    /// Applies the operation, and returns its right output.
    fn apply(&self, state: &mut State) -> Value {
        let value = state.entry(self.key.clone()).or_default();
        let sum = value.as_i64().unwrap_or(0);
        *value = match &*self.f {
            "get" => return value.clone(),
            "read" => return sum.into(),
            "put" => self.input.clone(),
            "delete" => Value::Null,
            "add" => (sum + self.input.as_i64().unwrap()).into(),
            _ => format!("{}{}", value.as_str().unwrap_or(""), self.input.as_str().unwrap()).into(),
        };
        Value::Null
    }

    fn precedes(&self, other: &Self, property: &str) -> bool {
        let is_earlier_call = self.process == other.process && (self.call, self.index) < (other.call, other.index);
        self.ret.is_some_and(|ret| {
            (is_earlier_call && ret <= other.call) || (property == "linearizable" && ret < other.call)
        })
    }

    /// The same change at any time, or never.
    fn at_any_time(&self) -> Self {
        Self { process: String::new(), call: -1, ret: None, ..self.clone() }
    }
}

fn has_order(rows: &[Row], state: &State, property: &str) -> bool {
    rows.iter().all(|row| row.ret.is_none())
        || (0..rows.len()).filter(|&at| !rows.iter().any(|other| other.precedes(&rows[at], property))).any(|at| {
            let (mut rest, mut state) = (rows.to_vec(), state.clone());
            let row = rest.remove(at);
            (row.apply(&mut state) == row.output || row.ret.is_none()) && has_order(&rest, &state, property)
        })
}

fn holds(rows: &[Row], property: &str) -> bool {
    has_order(rows, &State::new(), property)
}

/// A few operations on a very coarse clock. Each key has a server of its own, which may be a little late.
fn record(functions: &[&str], seed: u64) -> Vec<Row> {
    let mut random = Random::new(seed);
    let (clients, keys, lag) = (2 + random.below(2), 2 + random.below(2), [1, 10, 10, 30][random.below(4) as usize]);
    let mut timed = Vec::new();
    for client in 0..clients {
        let mut now = 0;
        for turn in 0..6 - clients {
            let f = functions[random.below(functions.len() as u64) as usize];
            let input = match f {
                "put" | "append" => json!(format!("{client}.{turn},")),
                "add" => json!(1 + random.below(3)),
                _ => Value::Null,
            };
            let call = now;
            now += 1 + random.below(6);
            let ret = (random.below(12) > 0).then_some(now as i64 / 10);
            let moment = call + if input.is_null() { 0 } else { random.below(lag) };

            let (process, key) = (client.to_string(), format!("k{}", (client + turn) % keys));
            let status = if ret.is_some() { "ok" } else { "info" }.to_owned();
            let call = call as i64 / 10;
            let row = Row {
                index: now as usize,
                process,
                f: f.into(),
                key,
                input,
                output: Value::Null,
                call,
                ret,
                status,
                context: false,
            };
            timed.push((moment, row));
        }
    }
    timed.sort_by_key(|(moment, _)| *moment);

    let mut state = State::new();
    let mut rows: Vec<Row> = timed.into_iter().map(|(_, row)| row).collect();
    for row in &mut rows {
        let output = row.apply(&mut state);
        row.output = if row.ret.is_some() { output } else { Default::default() };
    }

    // By return, by client, or shuffled.
    match seed % 3 {
        0 => rows.sort_by_key(|row| row.index),
        1 => rows.sort_by_key(|row| (row.process.clone(), row.index)),
        _ => rows.sort_by_cached_key(|_| random.below(1000)),
    }
    rows.into_iter().enumerate().map(|(index, row)| Row { index, ..row }).collect()
}

fn lines(rows: &[impl Serialize]) -> String {
    rows.iter().map(|row| serde_json::to_string(row).unwrap() + "\n").collect()
}

/// The operations that are not context must have no valid order, wherever the others and the hidden writes of their values go.
fn assert_complete(example: &Value, rows: &[Row], property: &str) {
    let steps = example["because"].as_array().unwrap();
    assert!(steps.iter().all(|step| step["kind"] != "limit"), "{example}");
    let shown: Vec<Row> = serde_json::from_value(example["operations"].clone()).unwrap();
    assert!(!holds(&shown, property), "valid as shown: {example}\n{}", lines(rows));

    let is_hidden = |row: &&Row| shown.iter().all(|other| other.index != row.index);
    let is_read = |row: &&Row| row.f == "put" && shown.iter().any(|other| other.output == row.input);
    let mut relaxed: Vec<Row> =
        shown.iter().map(|row| if row.context { row.at_any_time() } else { row.clone() }).collect();
    relaxed.extend(rows.iter().filter(is_hidden).filter(is_read).map(Row::at_any_time));
    assert!(!holds(&relaxed, property), "a needed operation is missing: {example}\n{}", lines(rows));
}

/// Returns how many histories are violated only by several keys together.
fn agree(name: &str, functions: &[&str], options: &str) -> usize {
    let desk = Desk::new();
    let seeds = 0..crate::sized(400, 10_000);
    let files: BTreeMap<String, Vec<Row>> =
        seeds.map(|seed| (format!("{seed}.jsonl"), record(functions, seed))).collect();
    files.iter().for_each(|(name, rows)| _ = desk.write(name, lines(rows)));

    let ran = desk
        .run(&format!("check . --no-config --report json=report.json --property linearizable,sequential {options}"));
    ran.assert_exit(&[1], name);
    let report: Value = serde_json::from_slice(&fs::read(desk.join("report.json")).unwrap()).unwrap();
    let results = report["results"].as_array().unwrap();
    assert_eq!(results.len(), 2 * files.len());

    let mut only_together = 0;
    for result in results {
        let (rows, property) = (&files[result["known_as"].as_str().unwrap()], result["property"].as_str().unwrap());
        let is_valid = holds(rows, property);
        if result["verdict"] == "unknown" && result["cause"]["detail"].as_str().unwrap().contains("overlap") {
            // Shuffling can make operations of one process concurrent.
            assert_eq!(property, "sequential");
            continue;
        }
        if matches!(result["doubt"].as_str(), Some("nothing-tested" | "equal-times")) {
            assert!(is_valid, "{result}");
            continue;
        }
        assert_eq!(result["verdict"], if is_valid { "holds" } else { "violated" }, "{result}\n{}", lines(rows));
        assert!(result["measures"].is_null(), "{result}");
        result["counterexamples"].as_array().unwrap().iter().for_each(|it| assert_complete(it, rows, property));

        let alone = |key: &String| holds(&Vec::from_iter(rows.iter().filter(|row| row.key == *key).cloned()), property);
        only_together += usize::from(property == "linearizable" && !is_valid && rows.iter().all(|row| alone(&row.key)));
    }
    only_together
}

const KV: &str = "--model kv --model-option initial=null";

#[test]
fn registers_agree_with_all_orders() {
    assert!(agree("puts", &["get", "put"], KV) > 0);
    assert!(agree("deletes", &["get", "get", "put", "put", "delete"], KV) > 0);
}

#[test]
#[ignore = "slow"]
fn appends_and_counters_agree_with_all_orders() {
    assert!(agree("appends", &["get", "get", "append", "append", "put"], KV) > 0);
    assert!(agree("counters", &["read", "add"], "--model counter --model-option initial=0") > 0);
}

/// Whether the independent script accepts a witness.
fn is_verified(desk: &Desk, witness: &[Value]) -> bool {
    desk.write("order.jsonl", lines(witness));
    let files = ["history.jsonl", "order.jsonl"].map(|name| desk.join(name));
    let output = Command::new("python3").arg("examples/verify_witness.py").args(files).output().unwrap();
    assert!(output.status.success() || output.stderr.starts_with(b"invalid: "), "{output:?}");
    output.status.success()
}

#[test]
fn the_script_accepts_writes_whose_completions_repeat_their_values() {
    if crate::lacks(&["python3"]) {
        return;
    }
    let desk = Desk::new();
    let operations = [("put", "1", "1"), ("cas", "[1, 2]", "[1, 2]"), ("get", "null", "2")];
    let events = operations.into_iter().flat_map(|(function, input, output)| {
        [("invoke", input), ("ok", output)].map(|(kind, value)| {
            format!(r#"{{"process": "ann", "type": "{kind}", "f": "{function}", "key": "k", "value": {value}}}"#) + "\n"
        })
    });
    desk.write("history.jsonl", events.collect::<String>());

    desk.run("check history.jsonl --model kv --witness witness.jsonl").exits(0);
    let text = std::fs::read_to_string(desk.join("witness.jsonl")).unwrap();
    let mut witness: Vec<Value> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert!(is_verified(&desk, &witness));

    witness.swap(1, 2);
    assert!(!is_verified(&desk, &witness));
}

fn is_linearization(witness: &[Value], rows: &[Row]) -> bool {
    let order: Vec<&Row> = witness.iter().map(|entry| &rows[entry["index"].as_u64().unwrap() as usize]).collect();
    let mut state = State::new();
    let fits = |(at, row): (usize, &&Row)| {
        (row.apply(&mut state) == row.output || row.ret.is_none())
            && order[..at].iter().all(|earlier| earlier.index != row.index && !row.precedes(earlier, "linearizable"))
    };
    order.iter().enumerate().all(fits)
        && rows.iter().all(|row| row.ret.is_none() || order.iter().any(|it| it.index == row.index))
}

#[test]
fn a_witness_is_a_linearization_and_the_script_accepts_nothing_else() {
    let has_python = !crate::lacks(&["python3"]);
    for seed in crate::sample::seeds(16, 300) {
        let desk = Desk::new();
        let rows = record(&["get", "get", "put", "append", "delete"], seed);
        desk.write("history.jsonl", lines(&rows));
        let ran = desk.run(&format!("check history.jsonl --no-config --witness witness.jsonl {KV}"));
        let written = fs::read_to_string(desk.join("witness.jsonl"));
        if ran.text.contains("(nothing-tested)") || ran.text.contains("(equal-times)") {
            assert!(holds(&rows, "linearizable") && written.is_err(), "{seed}: {ran:?}");
            continue;
        }
        assert_eq!(written.is_ok(), holds(&rows, "linearizable"), "{seed}: {ran:?}");
        ran.assert_exit(&[i32::from(written.is_err())], seed);

        let Ok(written) = written else { continue };
        let mut witness: Vec<Value> = written.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        assert!(is_linearization(&witness, &rows), "{seed}");
        if has_python {
            assert!(is_verified(&desk, &witness), "{seed}");
            match seed % 4 {
                0 => drop(witness.pop()),
                1 => witness.push(witness[0].clone()),
                at => witness.swap(1, at as usize),
            }
            assert_eq!(is_verified(&desk, &witness), is_linearization(&witness, &rows), "{seed}");
        }
    }
}

#[test]
fn a_witness_is_of_one_linearizable_history() {
    let desk = Desk::new();
    for name in ["a.jsonl", "b.jsonl"] {
        let history = r#"{"process":"a","f":"put","key":"x","input":1,"call":1,"return":2}
            {"process":"a","f":"get","key":"x","output":1,"call":3,"return":4}"#;
        desk.write(name, history);
    }
    for rest in [
        "w b.jsonl",
        "w --property sequential",
        "w --clock-uncertainty 1ms",
        "w --order causal",
        "a.jsonl",
        "missing/w",
    ] {
        desk.run(&format!("check a.jsonl --no-config --witness {rest}")).assert_exit(&[2], rest);
        assert!(!desk.join("w").exists(), "{rest}");
    }
}

#[test]
fn a_process_that_is_inferred_from_a_service_orders_no_ties() {
    let desk = Desk::new();
    for is_declared in [false, true] {
        let calls = [("a", "put", "x"), ("b", "put", "y"), ("a", "get", "y"), ("b", "get", "x")];
        let spans = (1..).zip(calls).map(|(id, (service, f, key))| {
            let start = if f == "put" { 1_001 } else { 2_002 };
            let span = Sketch::new(id, f, start, start + 1_001)
                .of(service, 3)
                .with("causet.op.f", f)
                .with("causet.op.key", key);
            let span =
                if f == "put" { span.with("causet.op.input", "1") } else { span.with("causet.op.output", "null") };
            if is_declared { span.with("causet.op.process", service) } else { span }
        });
        desk.record(&spans.collect::<Vec<_>>());
        desk.run("check spans.jsonl --no-config").assert_exit(&[i32::from(is_declared)], is_declared);
    }
}

#[test]
fn a_served_transaction_may_explain_later_reads_but_not_earlier_ones() {
    let operation = |id, function: &'static str, start: u64| {
        Sketch::new(id, function, start * 1_000_003, (start + 1) * 1_000_003).with("causet.op.f", function)
    };

    for (transaction_start, code) in [(20, 3), (40, 1)] {
        let desk = Desk::new();
        desk.record(&[
            operation(1, "put", 10).with("causet.op.key", "a").with("causet.op.input", 1),
            operation(2, "exec", transaction_start).with("causet.op.input", r#"[["SET","a","2"]]"#),
            operation(3, "get", 30).with("causet.op.key", "a").with("causet.op.output", 2),
        ]);
        desk.run("check spans.jsonl --model kv").exits(code);
    }
}

#[test]
fn a_server_and_its_clients_share_one_sequence() {
    let text = |key: &str, value: &str| json!({"key": key, "value": {"stringValue": value}});
    let span = |service: &str, seq: u64, attributes: Value| {
        let time = 1_800_000_000_000_000_000 + seq * 10_000_019;
        let event = json!({"name": "step", "timeUnixNano": time, "attributes": [{"key": "causet.seq", "value": {"intValue": seq}}]});
        let span = json!({
            "traceId": format!("{seq:032x}"), "spanId": format!("{seq:016x}"), "name": "step",
            "startTimeUnixNano": time, "endTimeUnixNano": time + 1000, "attributes": attributes, "events": [event],
        });
        let resource = json!({"attributes": [text("service.name", service), text("service.instance.id", "n1")]});
        json!({"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": [span]}]}]})
    };
    let write = span("raft-client", 1, json!([text("causet.op.f", "write"), text("causet.op.input", "1")]));
    let heartbeat = span("raft", 2, json!([]));
    let read = span("raft-client", 3, json!([text("causet.op.f", "read"), text("causet.op.output", "2")]));

    let check = |lines: String| Desk::with(&[("spans.jsonl", lines)]).run("check spans.jsonl --model register");
    check(format!("{write}\n{heartbeat}\n{read}\n")).exits(1).omits("has a gap");
    check(format!("{write}\n{read}\n")).exits(3).says("has a gap");
}

#[test]
fn so_may_any_operation_without_a_key_that_the_model_lacks_in_a_history_file() {
    let events = |function: &str, fields: &str, outcome: &str, value: &str| {
        let event = |kind: &str| {
            format!(r#"{{"process":"{function}","type":"{kind}","f":"{function}"{fields},"value":{value}}}"#)
        };
        format!("{}\n{}\n", event("invoke"), event(outcome))
    };
    let put = events("put", r#","key":"a""#, "ok", "1");
    let get = events("get", r#","key":"a""#, "ok", "null");

    for function in ["exec", "clear"] {
        for (outcome, is_before_read, code) in [("ok", true, 3), ("info", true, 3), ("fail", true, 1), ("ok", false, 1)]
        {
            let change = events(function, "", outcome, "null");
            let history = if is_before_read { format!("{put}{change}{get}") } else { format!("{put}{get}{change}") };

            let desk = Desk::new();
            desk.write("history.jsonl", &history);
            desk.run(&format!("check history.jsonl --model kv --ignore-field {function}.key")).exits(code);
        }
    }
}
