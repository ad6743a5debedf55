//! How spans become operations: the spelling of values, unread attributes, rules with roles, and a file for each instance.

use crate::kit::{CLIENT, Desk, MS, SERVER, Sketch, otlp_line, span_of};
use serde_json::{Value, json};

/// A client span that begins after the one with the previous id has ended.
fn call(id: u64, name: &'static str) -> Sketch {
    Sketch::new(id, name, id * 10 * MS + 137, id * 10 * MS + 5 * MS + 411).of("app", CLIENT)
}

fn operation(id: u64, function: &'static str, key: &str, value: impl Into<Value>) -> Sketch {
    let side = if matches!(function, "get" | "read") { "causet.op.output" } else { "causet.op.input" };
    call(id, function).with("causet.op.f", function).with("causet.op.key", key).with(side, value)
}

fn desk_with(spans: &[Sketch]) -> Desk {
    let desk = Desk::new();
    desk.record(spans);
    desk
}

/// Checks a key that is written twice and then read.
fn check_values(old: Value, new: Value, read: Value) -> crate::kit::Ran {
    let spans = [operation(1, "put", "k", old), operation(2, "put", "k", new), operation(3, "get", "k", read)];
    desk_with(&spans).run("check spans.jsonl")
}

#[test]
fn json_text_and_its_native_value_are_one() {
    for (text, native) in [("7", json!(7)), ("5.0", json!(5.0)), ("1.50", json!(1.5)), ("[2.0, 3]", json!([2, 3]))] {
        check_values(json!(0), json!(text), native.clone()).exits(0);
        check_values(json!(0), native.clone(), json!(text)).exits(0);
        check_values(native, json!(0), json!(text)).exits(1).says("stale read");
    }
}

#[test]
fn two_spellings_of_a_number_are_never_silently_one_value() {
    for (old, new) in [
        (json!("1.1"), json!("1.10")),
        (json!("1.0"), json!("1")),
        (json!("12e3"), json!("120e2")),
        (json!("0"), json!("-0")),
        (json!("7"), json!("7 ")),
        (json!("0.1"), json!("0.10000000000000000001")),
        (json!(["a", "1.1"]), json!(["a", "1.10"])),
        (json!(r#"{"v": [1.1]}"#), json!(r#"{"v": [1.10]}"#)),
    ] {
        check_values(old.clone(), new.clone(), new.clone()).exits(0);
        check_values(old.clone(), new.clone(), old.clone()).exits(3).says("number-or-text");
        check_values(old.clone(), new, json!("null")).exits(1);
    }

    // With their quotes, they are certainly strings.
    check_values(json!("\"1.1\""), json!("\"1.10\""), json!("\"1.1\"")).exits(1).says("stale read");
}

#[test]
fn keys_that_look_like_one_number_stay_apart() {
    let spans =
        |read| [operation(1, "put", "1.1", "x"), operation(2, "put", "1.10", "y"), operation(3, "get", "1.1", read)];
    desk_with(&spans("x")).gate("[[check]]").exits(0);
    desk_with(&spans("y")).gate("[[check]]").exits(1);
    desk_with(&spans("x")).run("convert spans.jsonl --to jsonl").exits(0).prints(r#""key":"1.10""#);
}

#[test]
fn an_append_continues_the_text_as_it_was_written() {
    let spans =
        [operation(1, "put", "k", "1.10"), operation(2, "append", "k", "-rc"), operation(3, "get", "k", "1.10-rc")];
    desk_with(&spans).run("check spans.jsonl").exits(0);
}

#[test]
fn a_key_that_only_one_reading_violates_has_no_counterexample() {
    let mut spans = Vec::new();
    for (id, key, old, new) in [(1, "a", "1.1", "1.10"), (4, "b", "x", "y")] {
        spans.extend([
            operation(id, "put", key, old),
            operation(id + 1, "put", key, new),
            operation(id + 2, "get", key, old),
        ]);
    }

    let report = desk_with(&spans).run("check spans.jsonl --report json").exits(1).json();
    let result = &report["results"][0];
    assert_eq!(result["counterexamples"].as_array().unwrap().len(), 1);
    assert_eq!((&result["counterexamples"][0]["partition"], &result["undecided_keys"]), (&json!("b"), &json!(["a"])));
}

#[test]
fn an_unknown_attribute_of_an_operation_is_an_unread_field() {
    let with = |key| desk_with(&[operation(1, "put", "k", "a"), operation(2, "get", "k", "a").with(key, "x")]);

    let desk = with("causet.op.shard");
    let parts = ["unread-field", "span 0000000000000002", "the property holds", r#"ignore = ["causet.op.shard"]"#];
    desk.run("check spans.jsonl").exits(3).says_all(&parts);
    desk.run("check spans.jsonl --lenient").exits(3);
    desk.run("check spans.jsonl --ignore-field causet.op.shard").exits(0);
    desk.run("check spans.jsonl --unknown-fields warn").exits(0).says("if `causet.op.shard` does not matter");
    desk.run("convert spans.jsonl --to jsonl").exits(3).says("causet.op.shard");
    desk.gate("[[check]]").exits(3).says("causet.op.shard");
    desk.gate("[[check]]\n[history]\nignore = ['causet.op.shard']").exits(0);

    with("causet.op.if-version").run("check spans.jsonl --unknown-fields warn").exits(3);
    with("causet.op.node").run("check spans.jsonl").exits(0);
    with("causet.op.node").run("check spans.jsonl --unknown-fields deny").exits(3);
    with("app.shard").run("check spans.jsonl --unknown-fields deny").exits(0);
}

#[test]
fn a_misnamed_output_is_no_lost_write() {
    let read = call(2, "get").with("causet.op.f", "get").with("causet.op.key", "k").with("causet.op.result", "a");
    let desk = desk_with(&[operation(1, "put", "k", "a"), read]);
    desk.run("check spans.jsonl").exits(3).says("causet.op.result").omits("lost write");
}

#[test]
fn an_attribute_that_a_rule_names_is_read() {
    let put = call(1, "put").with("causet.op.value", 1);
    let rules = "[[check]]\n[[extract.rule]]\nspan = 'put'\nf = 'put'\nkey = 'k'\ninput = '{causet.op.value}'";
    desk_with(&[put, operation(2, "get", "k", 1)]).gate(rules).exits(0);
}

const VERSIONED: &str = r#"
[[check]]
model = "versioned-kv"

[[extract.rule]]
span = "set"
f = "put"
key = "node"
input = "{zk.data}"
status = "{error.type?}"
first-version = 0
roles = { "zk.expected" = "if-version", "zk.version" = "version" }
words = { mismatch = "Conflict", fail = "ReadOnly", info = "Connection*" }

[[extract.rule]]
span = "get"
f = "get"
key = "node"
output = "{zk.data}"
status = "{error.type?}"
first-version = 0
roles = { "zk.version" = "version" }
words = { no-key = "NoNode" }
"#;

/// Two writes, a third that expects the version of the first, and a read.
fn versioned_run(third: impl FnOnce(Sketch) -> Sketch, data: &str, version: i64) -> Desk {
    let set = |id, data: &str| call(id, "set").with("zk.data", data);
    desk_with(&[
        call(1, "get").with("error.type", "NoNode"),
        set(2, "a").with("zk.version", 0),
        set(3, "b").with("zk.expected", 0).with("zk.version", 1),
        third(set(4, "c").with("zk.expected", 0)),
        call(5, "get").with("zk.data", data).with("zk.version", version),
    ])
}

#[test]
fn a_rule_expresses_a_conditional_write_and_the_words_of_its_status() {
    let with_error = |word: &'static str| move |span: Sketch| span.with("error.type", word);
    for word in ["Conflict", "ReadOnly", "ConnectionLoss", "412", "503"] {
        versioned_run(with_error(word), "b", 1).gate(VERSIONED).exits(0);
        versioned_run(with_error(word), "c", 2).gate(VERSIONED).exits(1);
    }

    versioned_run(|span| span.with("zk.version", 2), "c", 2).gate(VERSIONED).exits(1);
    versioned_run(with_error("Throttled"), "b", 1).gate(VERSIONED).exits(3).says("`words` adds other words");
}

#[test]
fn all_rules_with_versions_say_where_they_begin() {
    let only_reads = VERSIONED.replacen("first-version = 0\n", "", 1);
    versioned_run(|span| span, "c", 2).gate(&only_reads).exits(2).says("needs `first-version`");
}

#[test]
fn a_refusal_is_checked_and_a_failure_is_not() {
    let run = |word: &str| {
        let set = |id, data: &str| call(id, "set").with("zk.data", data);
        let read = call(3, "get").with("zk.data", "a").with("zk.version", 0);
        let refused = set(2, "b").with("zk.expected", 0).with("error.type", word);
        desk_with(&[set(1, "a").with("zk.version", 0), refused, read]).gate(VERSIONED)
    };
    run("Conflict").exits(1);
    run("ReadOnly").exits(0);
}

#[test]
fn a_misspelled_condition_does_not_pass() {
    let desk = versioned_run(|span| span.with("zk.version", 2), "c", 2);
    desk.gate(&VERSIONED.replace("zk.expected", "zk.expcted")).exits(3).says("no span has `zk.expcted`");
}

#[test]
fn roles_make_a_cas_and_a_range() {
    let rules = "[[check]]\nmodel = 'kv'\n\
        [[extract.rule]]\nspan = 'swap'\nf = 'put'\nkey = 'p/1'\ninput = '{new}'\nroles = { old = 'if-value', done = 'applied' }\n\
        [[extract.rule]]\nspan = 'scan'\nf = 'list'\noutput = '{keys}'\nroles = { under = 'prefix' }";
    let run = |is_done: bool, prefix: &str| {
        let swap = call(2, "swap").with("old", 1).with("new", 2).with("done", is_done);
        let scan = call(3, "scan").with("under", prefix).with("keys", json!(["p/1"]));
        desk_with(&[operation(1, "put", "p/1", 1), swap, scan]).gate(rules)
    };
    run(true, "p/").exits(0);
    run(false, "p/").exits(1);
    run(true, "q/").exits(1);
}

#[test]
fn init_proposes_no_mapping_for_otlp() {
    let desk = desk_with(&[call(1, "get")]);
    desk.run("init --from spans.jsonl").exits(0).says("consistency is unchecked").omits("[spans]").omits("To do");
    assert!(desk.read("causet.toml").contains("\ninputs = [\"spans.jsonl\"]"));
    desk.run("init --from spans.jsonl").exits(0).says("exists").says("consistency is unchecked");

    let desk = desk_with(&[operation(1, "put", "k", 1), operation(2, "get", "k", 1)]);
    desk.run("init --from spans.jsonl").exits(0).omits("unchecked");
    desk.run("gate").says("linearizable kv, 2 operations");
}

#[test]
fn a_counterexample_has_the_time_the_trace_and_the_server_of_each_span() {
    let at = |span: Sketch, port: i64| span.with("server.address", "10.0.0.1").with("server.port", port);
    let second = operation(2, "put", "k", "b");
    let served = Sketch::new(9, "serve", second.start + MS, second.end - MS).of("replica", SERVER).below(&second);
    let desk = desk_with(&[operation(1, "put", "k", "a"), second, served, at(operation(3, "get", "k", "a"), 7102)]);

    let line = |id: u64, rest: &str| {
        let line = if id == 3 { 4 } else { id };
        format!("08:00:00.0{id}0  spans.jsonl:{line}, trace {id:032x}, span {id:016x}  {rest}\n")
    };
    let lines = [line(1, "put \"a\""), line(2, "put \"b\"  on replica"), line(3, "get → \"a\"  on 10.0.0.1:7102")];
    for ran in [desk.run("check spans.jsonl"), desk.gate("[[check]]")] {
        ran.exits(1).says_all(&lines.each_ref().map(String::as_str));
    }

    let report = desk.run("check spans.jsonl --report json").json();
    let read = &report["results"][0]["counterexamples"][0]["operations"][2];
    assert_eq!((&read["server"], &read["trace_id"]), (&json!("10.0.0.1:7102"), &json!(format!("{:032x}", 3))));
}

/// Writes the spans of an instance to a file.
fn export_as(desk: &Desk, file: &str, instance: &str, spans: &[Sketch]) {
    let span = |sketch: &Sketch| span_of(&mut serde_json::from_str(&sketch.line()).unwrap(), 0).take();
    let resource = [("service.name", json!("app")), ("service.instance.id", json!(instance))];
    desk.write(file, otlp_line(&resource, &Vec::from_iter(spans.iter().map(span))));
}

#[test]
fn the_files_of_instances_that_ran_together_are_one_run() {
    let run = |read: i64, other_instance: &str| {
        let desk = Desk::new();
        export_as(&desk, "t/a.json", "a", &[operation(1, "put", "k", 1), operation(3, "get", "k", read)]);
        export_as(&desk, "t/c.json", other_instance, &[operation(2, "put", "k", 2), operation(4, "get", "k", 2)]);
        // A later run, whose file lies between the others.
        export_as(&desk, "t/b.json", "later", &[operation(8, "put", "k", 8), operation(9, "get", "k", 8)]);
        desk
    };

    run(2, "c").run("check t").exits(0).says("t/a.json, t/c.json").says("2 results");
    run(1, "c").run("check t").exits(1).says("stale read");
    run(1, "c").run("check t --no-merge").exits(0).says("3 results");
    run(1, "a").run("check t").exits(0).says("3 results");

    let desk = run(2, "c");
    desk.write("causet.toml", "[[check]]\ninputs = ['t']");
    desk.run("gate").exits(0);
}
