//! Gaps that only the spans around the operations show: an instance that was killed, and clocks that calls bound.

use crate::kit::{Desk, attributes, otlp_line};
use serde_json::{Value, json};

const MILLISECOND: u64 = 1_000_000;

fn span(id: u64, kind: u8, start: u64, end: u64) -> Value {
    let time = |milliseconds: u64| (1_790_000_000_000_000_017 + milliseconds * MILLISECOND).to_string();
    json!({"traceId": format!("{:032x}", id % 100), "spanId": format!("{id:016x}"), "name": "call", "kind": kind,
        "startTimeUnixNano": time(start), "endTimeUnixNano": time(end)})
}

fn line(instance: &str, host: &str, span: Value) -> String {
    let resource =
        [("service.name", json!("app")), ("service.instance.id", json!(instance)), ("host.name", json!(host))];
    otlp_line(&resource, &[span])
}

/// An operation of 10 ms on one key.
fn operation(id: u64, instance: &str, host: &str, start: u64, function: &str, value: &str) -> String {
    let role = if function == "put" { "causet.op.input" } else { "causet.op.output" };
    let mut span = span(id, 3, start, start + 10);
    span["attributes"] =
        attributes(&[("causet.op.f", json!(function)), ("causet.op.key", json!("k")), (role, json!(value))]);
    line(instance, host, span)
}

/// `doomed` writes, and is last seen at `last_seen`. Then `steady` reads `value`, and goes on for 20 s.
fn run_with_read(value: &str, last_seen: u64) -> Desk {
    let spans = [
        operation(1, "steady", "a", 0, "get", "first"),
        operation(2, "doomed", "a", 1_000, "put", "second"),
        operation(3, "steady", "a", 3_000, "get", value),
        operation(4, "steady", "a", 23_000, "get", value),
        line("doomed", "a", span(5, 1, last_seen, last_seen + 1)),
    ];
    Desk::with(&[("spans.jsonl", &spans.concat())])
}

#[test]
fn a_killed_instance_may_have_written_what_nobody_recorded() {
    let desk = run_with_read("third", 2_000);
    desk.run("check spans.jsonl --model kv").exits(3).says_all(&["app/doomed fell silent"]);
    desk.run("check spans.jsonl --model kv --lenient").exits(1);
}

#[test]
fn each_killed_instance_may_have_added_to_its_own_counter() {
    let counted = |id: u64, instance: &str, key: &str, start: u64, function: &str, number: i64| {
        let role = if function == "add" { "causet.op.input" } else { "causet.op.output" };
        let mut span = span(id, 3, start, start + 10);
        span["attributes"] =
            attributes(&[("causet.op.f", json!(function)), ("causet.op.key", json!(key)), (role, json!(number))]);
        line(instance, "a", span)
    };
    let spans = [
        counted(1, "first", "x", 0, "add", 1),
        counted(2, "second", "y", 1_000, "add", 1),
        counted(3, "steady", "y", 1_100, "read", 1),
        counted(4, "steady", "y", 23_000, "read", 2),
    ];

    let desk = Desk::with(&[("spans.jsonl", &spans.concat())]);
    desk.run("check spans.jsonl --model counter").exits(3).says_all(&["app/second fell silent"]);
}

#[test]
fn silence_excuses_no_value_that_was_read_before_it() {
    run_with_read("third", 5_000).run("check spans.jsonl --model kv").exits(1);
}

#[test]
fn a_short_silence_excuses_nothing() {
    run_with_read("third", 14_000).run("check spans.jsonl --model kv").exits(1);
}

#[test]
fn silence_excuses_no_stale_read() {
    run_with_read("first", 2_000).run("check spans.jsonl --model kv").exits(1).says_all(&["stale read"]);
}

/// Bob's read begins 2 ms after Ann's write has ended, and misses it. Each call leaves its clock 8 ms of room.
fn narrowly_stale_read(bobs_host: &str) -> Desk {
    let served = |id: u64, start: u64| {
        let mut span = span(100 + id, 2, start + 4, start + 6);
        span["parentSpanId"] = json!(format!("{id:016x}"));
        line("store", "store", span)
    };
    let calls = [
        (1, "ann", "a", 0, "put", "old"),
        (2, "ann", "a", 100, "put", "new"),
        (3, "bob", bobs_host, 112, "get", "old"),
    ];
    let spans = calls.map(|(id, instance, host, start, function, value)| {
        operation(id, instance, host, start, function, value) + &served(id, start)
    });
    Desk::with(&[("spans.jsonl", &spans.concat())])
}

#[test]
fn a_violation_within_the_offsets_that_calls_allow_is_unknown() {
    let desk = narrowly_stale_read("b");
    desk.run("check spans.jsonl --model kv").exits(3).says_all(&["--clock-uncertainty 0"]);
    desk.run("check spans.jsonl --model kv --clock-uncertainty 0").exits(1);
}

#[test]
fn processes_of_one_host_share_its_clock() {
    narrowly_stale_read("a").run("check spans.jsonl --model kv").exits(1);
}

/// A change runs across 5 ms, and the last result, seconds later, needs it to take effect only then.
#[test]
fn a_change_across_the_start_explains_nothing_after_it_has_returned() {
    let run = |model: &str, calls: &[(&str, &str, Value, Value)]| {
        let line_of = |(id, (function, key, input, output)): (u64, &(&str, &str, Value, Value))| {
            let mut span = span(id + 1, 3, id * 1_000, id * 1_000 + 10);
            let mut pairs = vec![("causet.op.f", json!(function)), ("causet.op.key", json!(key))];
            pairs.extend([("causet.op.input", input.clone()), ("causet.op.output", output.clone())]);
            pairs.retain(|(_, value)| !value.is_null() && value != "");
            span["attributes"] = attributes(&pairs);
            line("ann", "a", span)
        };
        let desk = Desk::with(&[("spans.jsonl", &String::from_iter((0..).zip(calls).map(line_of)))]);
        desk.run(&format!("check spans.jsonl --since 2026-09-21T14:13:20.005Z --model {model}"))
    };
    let put = |value: &str| ("put", "k", json!(value), Value::Null);
    let list = |value: &str| ("list", "", Value::Null, json!(format!(r#"{{"k": "{value}", "old": "x"}}"#)));
    run("kv", &[put("first"), put("second"), list("second")]).exits(0);
    run("kv", &[put("first"), put("second"), list("first")]).exits(1);

    let enqueue = |element: &str| ("enqueue", "q", json!(element), Value::Null);
    let dequeue = |element: &str| ("dequeue", "q", Value::Null, json!(element));
    let again = [enqueue("a"), enqueue("b"), enqueue("a"), dequeue("b"), dequeue("a"), dequeue("a")];
    run("fifo-queue", &again).exits(3).says_all(&["across `--since`"]);

    // Two calls run across the start, and the removal among them has found an element.
    let mut spans = String::new();
    let calls = [enqueue("a"), dequeue("x"), dequeue("y"), enqueue("a"), dequeue("a"), dequeue("a")];
    for (id, (function, key, input, output)) in (1..).zip(calls) {
        let start = if id <= 2 { id } else { id * 1_000 };
        let mut span = span(id, 3, start, start + 10);
        let value = if input.is_null() { ("causet.op.output", output) } else { ("causet.op.input", input) };
        span["attributes"] = attributes(&[("causet.op.f", json!(function)), ("causet.op.key", json!(key)), value]);
        spans += &line("ann", "a", span);
    }
    let desk = Desk::with(&[("spans.jsonl", &spans)]);
    desk.run("check spans.jsonl --since 2026-09-21T14:13:20.005Z --model fifo-queue").exits(0);
}

#[test]
fn a_listing_of_names_shows_which_versioned_keys_existed() {
    let run = |second: &str| {
        let listing = |id: u64, keys: &str| {
            let mut span = span(id, 3, id * 100, id * 100 + 10);
            span["attributes"] = attributes(&[("causet.op.f", json!("list")), ("causet.op.output", json!(keys))]);
            line("ann", "a", span)
        };
        let spans = [listing(1, r#"["a", "b"]"#), listing(2, second)].concat();
        Desk::with(&[("spans.jsonl", &spans)]).run("check spans.jsonl --model versioned-kv")
    };
    run(r#"["a", "b"]"#).exits(0);
    run(r#"["a"]"#).exits(1);
}

#[test]
fn a_change_of_many_unseen_keys_leaves_one_state() {
    let keys = Value::Object((0..40).map(|key| (format!("k{key}"), json!(1))).collect());
    let mut put = span(1, 3, 100, 110);
    put["attributes"] =
        attributes(&[("causet.op.f", json!("multi-put")), ("causet.op.input", json!(keys.to_string()))]);
    let mut get = span(2, 3, 200, 210);
    get["attributes"] = attributes(&[
        ("causet.op.f", json!("get")),
        ("causet.op.key", json!("k0")),
        ("causet.op.output", json!("[7, 5]")),
    ]);

    let spans = line("ann", "a", put) + &line("ann", "a", get);
    Desk::with(&[("spans.jsonl", &spans)]).run("check spans.jsonl --model versioned-kv").exits(1);
}
