//! Each test begins with a file that gives no result, and does what the message says. The histories have a violation, which must survive.

use super::{advised, recorded, requests};
use crate::kit::{CONSUMER, Desk, MS, SERVER, Sketch};
use serde_json::{Value, json};

fn desk_with(text: &str) -> Desk {
    let desk = Desk::new();
    desk.write("input", text);
    desk
}

fn lines(records: impl IntoIterator<Item = Value>) -> String {
    records.into_iter().map(|record| format!("{record}\n")).collect()
}

/// Two changes, and then an operation that returns `result`.
fn history(change: &str, observe: &str, result: u64) -> Vec<Value> {
    vec![
        json!({"process": 1, "f": change, "input": 1, "call": 1, "return": 2}),
        json!({"process": 1, "f": change, "input": 2, "call": 3, "return": 4}),
        json!({"process": 2, "f": observe, "output": result, "call": 5, "return": 6}),
    ]
}

#[test]
fn a_history_without_a_header() {
    let desk = desk_with("a,write,1,1,2\na,write,2,3,4\nb,read,1,5,6\n");
    desk.run("init --from input").exits(0).says(r#"# columns = ["process", "f", "value", "call", "return"]"#);
    let hint = desk.run("check input").exits(2).says("no header").says("5 columns").text;

    desk.write("causet.toml", advised(&hint, "[history] columns", "]").replacen(' ', "\n", 1));
    desk.run("check input").exits(1).says_all(&["3 operations", "input:2  write 2", "input:3  read → 1"]);

    desk.write("other", "f,process,value,call,return\nwrite,a,1,1,2\nread,b,1,3,4\n");
    desk.run("check other").exits(0).says("2 operations");
    desk.write("other", "name,city,age,a,b\nann,Oslo,30,1,2\n");
    desk.run("check other").exits(2).says("unknown format");
}

#[test]
fn spans_without_a_header() {
    let rows = (1..=3).map(|id| format!("a{id:031x};b{id:015x};GET /;1800000000000;1800000000020\n"));
    let desk = desk_with(&rows.collect::<String>());
    let hint = desk.run("analyze input").exits(2).says("no header").text;

    desk.write("causet.toml", advised(&hint, "[spans] columns", "]").replacen(' ', "\n", 1));
    desk.run("analyze input").exits(0).says("3 spans in 3 traces").says("20.0 ms");
}

fn step(id: &str, status: &str) -> Value {
    json!({"id": id, "name": id, "status": status, "startTime": "2026-03-04T10:00:00Z", "endTime": "2026-03-04T10:00:01Z"})
}

#[test]
fn spans_inside_their_trace_and_inside_each_other() {
    let mut agent = step("agent", "ok");
    agent["children"] = json!([step("tool", "error")]);
    let text = lines(["one", "two"].map(|id| json!({"id": id, "spans": [agent]})));

    let desk = desk_with(&text);
    desk.run("query input --where failed --where parent('agent')").exits(0).says("2 of 4 spans in 2 of 2 traces");

    desk.write("input", text.replace("spans", "steps"));
    desk.run("analyze input").exits(2).says("for spans with other names, run `causet init --from FILE`");
    desk.run("init --from input").exits(0).says("list = \"steps\"");
    desk.run("query input --where failed --where parent('agent')").exits(0).says("2 of 4 spans in 2 of 2 traces");
}

#[test]
fn a_trace_that_has_its_root_span_in_place_of_a_list() {
    let span = |id: u64, name: &str, children: Value| {
        json!({
            "ID": format!("{id:016x}"), "Name": format!("{name}.get"), "StartTime": "1700000000000", "EndTime": "1700000000050",
            "Attributes": {"service.name": name}, "Children": children,
        })
    };
    let root = span(1, "web", json!([span(2, "cart", json!([span(3, "stock", json!([]))]))]));
    let desk = desk_with(&lines([1, 2].map(|id| json!({"ID": format!("{id:032x}"), "RootSpan": root}))));

    desk.run("init --from input").exits(0).says("[spans]").says("list = \"RootSpan\"").omits("Children");
    let found = "2 of 6 spans in 2 of 2 traces";
    desk.run("query input --where service=stock --where parent('cart') --where ancestor('web')").exits(0).says(found);
}

#[test]
fn a_trace_with_nothing_but_its_id_and_its_spans() {
    for name in ["trace", "traceId", "trace_id", "request_id", "correlation"] {
        let steps = json!([step("agent", "ok"), step("tool", "error")]);
        let desk = desk_with(&lines(["one", "two"].map(|id| json!({name: id, "steps": steps}))));

        desk.run("analyze input").exits(2).says("causet init --from");
        desk.run("init --from input").exits(0).says("list = \"steps\"");
        desk.run("query input --where failed").exits(0).says("2 of 4 spans in 2 of 2 traces");
    }
}

#[test]
fn a_trace_is_found_by_the_id_that_its_file_has() {
    let ids = ["t1", "request/2026/0017", "6ba7b810-9dad-11d1-80b4-00c04fd430c8", "0x5b8a"];
    let traces = ids.iter().enumerate().map(|(n, id)| json!({"id": id, "spans": [step(&format!("step{n}"), "ok")]}));
    let desk = desk_with(&lines(traces));

    for (n, id) in ids.iter().enumerate() {
        let mut option = format!("--trace-id {id}");
        // A hexadecimal id works as it is.
        if !id.starts_with("0x") {
            let hint = desk.run(&format!("query input {option}")).exits(2).text;
            option = advised(&hint, "id, use", "\n").replace("id, use", "--trace-id");
        }
        desk.run(&format!("query input --by operation {option}"))
            .exits(0)
            .says("1 of 4 traces")
            .says(&format!("step{n}"));
    }
}

#[test]
fn every_format_that_a_hint_names_can_be_written() {
    let desk = recorded(&requests(3));
    desk.write("history", lines(history("write", "read", 1)));

    for (input, guess, before) in [
        ("spans.jsonl", "json", "for traces, use "),
        ("spans.jsonl", "jsonl", "for traces, use "),
        ("history", "jepsen-edn", "for a history, use "),
        ("history", "parquet", "is a history; use "),
    ] {
        let hint = desk.run(&format!("convert {input} --to {guess}")).exits(2).says(before).text;
        let list = hint.split_once(before).unwrap().1.split([';', '\n']).next().unwrap();
        for format in list.split(", ") {
            desk.run(&format!("convert {input} --to {format}={format}")).exits(0);
        }
    }
    desk.run("analyze otlp-json").exits(0).says("6 spans");
    desk.run("check jsonl").exits(1).says("3 operations");
}

#[test]
fn the_id_of_a_response_is_not_that_of_a_trace() {
    let spans =
        ["a", "b"].map(|id| json!({"tid": id, "sid": id, "op": "x", "began": 1_760_000_000_000_u64, "took_ms": 5}));
    let desk = desk_with(&json!({"request_id": "abc", "results": spans}).to_string());
    desk.run("init --from input").exits(0).says("trace-id = \"tid\"");

    let events = [0, 10].map(|time| json!({"who": 1, "verb": "write", "arg": 1, "t0": time, "t1": time + 5}));
    let desk = desk_with(&json!({"request_id": "abc", "events": events}).to_string());
    desk.run("init --from input").exits(0).says("[history]").says("call = \"t0\"");
}

#[test]
fn transactions_without_a_name() {
    let transactions = (1..=2).map(|n| json!({"process": n, "call": 1, "return": 2, "input": [["r", "x", null], ["w", "x", n]], "output": [["r", "x", null], ["w", "x", n]]}));
    let desk = desk_with(&lines(transactions));
    desk.run("check input").exits(2).says("causet init --from");

    let hint = desk.run("init --from input").exits(0).text;
    desk.write("causet.toml", format!("[history]\n{}", advised(&hint, "f = \"=", "\"")));
    desk.run("check input --property serializable --unknown-fields deny").exits(1).says("lost-update");
    desk.run("check input --property strongest").exits(0).says("satisfies").says("allows lost-update");
}

/// The records as JSON text in the field `payload`: in CSV, and in JSON.
fn in_cells(records: &[Value]) -> [String; 2] {
    let rows = records.iter().map(|record| format!("x,\"{}\"\n", record.to_string().replace('"', "\"\"")));
    let objects = records.iter().map(|record| json!({"source": "x", "payload": record.to_string()}));
    [format!("source,payload\n{}", rows.collect::<String>()), lines(objects)]
}

#[test]
fn operations_as_json_in_a_cell() {
    let paths = ["process", "f", "input", "output", "call", "return"].map(|key| format!("{key} = 'payload.{key}'\n"));
    for text in in_cells(&history("write", "read", 1)) {
        let desk = desk_with(&text);
        desk.run("check input").exits(2).says("causet init --from");
        desk.run("init --from input").exits(0).says("payload.process");

        desk.write("causet.toml", format!("[history]\nignore = ['source']\n{}", paths.concat()));
        desk.run("check input --unknown-fields deny").exits(1).says("but the value was 2");
    }
}

#[test]
fn spans_as_json_in_a_cell() {
    let mut span = step("tool", "error");
    span["trace"] = "one".into();
    span["id"] = "first".into();
    for text in in_cells(&[span]) {
        let desk = desk_with(&text);
        desk.run("init --from input").exits(0).says("[spans]");
        desk.run("query input --where failed --by operation").exits(0).says("tool");
    }
}

#[test]
fn operations_with_other_names() {
    for (change, observe, result) in [("enq", "deq", 2), ("X.Write", "X.Read", 1), ("publish", "dequeue", 2)] {
        let desk = desk_with(&lines(history(change, observe, result)));
        let hint = desk.run("check input").exits(2).text;

        desk.write(
            "causet.toml",
            format!("[history]\n{}", advised(&hint, "operations = {", "}").replace('…', "enqueue")),
        );
        let model = if result == 2 { "fifo-queue" } else { "register" };
        desk.run(&format!("check input --model {model}")).exits(1).says("no valid order");
    }
}

#[test]
fn an_error_that_is_an_answer() {
    let mut records = history("enqueue", "dequeue", 1);
    records.push(
        json!({"process": 2, "f": "dequeue", "output": null, "error": "the queue is empty", "call": 7, "return": 8}),
    );
    let desk = desk_with(&lines(records));
    let hint = desk.run("check input --model fifo-queue --unknown-fields deny").exits(3).says("as `ok`").text;

    desk.write("causet.toml", format!("[history]\n{}", advised(&hint, "words.ok = [", "]")));
    desk.run("check input --model fifo-queue --unknown-fields deny").exits(1);
}

#[test]
fn a_hint_fits_the_verb() {
    let desk = recorded(&requests(3));
    for verb in ["check", "why"] {
        let hint = desk.run(&format!("{verb} spans.jsonl")).exits(4).text;
        desk.run(&advised(&hint, "analyze ", "\n")).exits(0).says("6 spans");
    }

    desk.write("input", "who,what,when\nann,this,now\n");
    desk.run("check input").exits(2).says("for a history");
    desk.run("analyze input").exits(2).says("for spans");
}

#[test]
fn a_table_whose_columns_cannot_be_guessed() {
    let desk = desk_with("ts,req,what,spent\n2026-03-04T10:00:00Z,r1,login,20\n");
    desk.run("query input").exits(2).says("causet init --from");
    desk.run("init --from input").exits(0).says("write [spans] instead");

    let ids = "[spans]\ntrace-id = 'req'\nspan-id = 'req'\nstart = 'ts'\n";
    desk.write("causet.toml", ids);
    desk.run("query input").exits(2).says("a field for `name`, and for `end` or `duration`");

    desk.write("causet.toml", format!("{ids}name = 'what'\nduration = 'spent'\nduration-unit = 'ms'"));
    desk.run("query input --by operation").exits(0).says("login").says("20.0 ms");
}

#[test]
fn a_nested_span_without_an_end_is_not_lost() {
    let start = 1_760_000_000_000_u64;
    let child = json!({"id": "b", "name": "child", "start": start + 1, "status": "error"});
    let root = json!({"id": "a", "name": "root", "start": start, "end": start + 9, "spans": [child]});

    let desk = Desk::new();
    desk.write("run.json", json!({"id": "run", "spans": [root]}).to_string());
    desk.run("query run.json --where failed").exits(0).says("1 of 2 spans");
}

#[test]
fn nested_spans_with_a_mapped_id_have_their_parent() {
    let start = 1_760_000_000_000_u64;
    let child = json!({"ref": "00000000000000b2", "name": "child", "start": start + 1, "end": start + 2});
    let root =
        json!({"ref": "00000000000000a1", "name": "root", "start": start, "end": start + 9, "children": [child]});

    let desk = desk_with(&lines([json!({"id": "one", "spans": [root]})]));
    desk.write("causet.toml", "[spans]\nspan-id = 'ref'");
    desk.run("query input --where parent('root')").exits(0).says("1 of 2 spans");
}

#[test]
fn the_number_of_any_finding_is_explained() {
    Desk::new().run("explain F-47").exits(0).says("the number of a finding");
}

#[test]
fn a_condition_on_one_name_of_an_attribute_sees_the_other() {
    let [old, new] = ["http.status_code", "http.response.status_code"];
    let spans = requests(6).into_iter().zip([(old, 200), (new, 404)].repeat(6));
    let desk = recorded(&spans.map(|(span, (key, code))| span.with(key, code)).collect::<Vec<_>>());
    let [by_old, by_new] = [old, new].map(|key| format!("attribute('{key}')>=400"));

    for input in ["spans.jsonl", "spans.parquet"] {
        for condition in [&by_old, &by_new, &format!("({by_old})or({by_new})")] {
            desk.run(&format!("query {input} --where {condition}")).exits(0).says("6 of 12 spans");
        }
        desk.run(&format!("query {input} --where attribute('exact:{old}')>=400")).exits(4);
    }
    for verb in ["analyze spans.jsonl", "diff spans.jsonl spans.parquet"] {
        desk.run(&format!("{verb} --where {by_old}")).exits(0).says("6 of 6 traces");
        desk.run(&format!("{verb} --where attribute('exact:{old}')>=400")).exits(4);
    }
    desk.gate(&format!("[[expect]]\nthat = \"spans.count({by_old}) == 0\"")).exits(1);
}

#[test]
fn a_slow_trace_names_the_wait_before_its_last_work() {
    let root = Sketch::new(1, "POST /orders", 0, 10 * MS).of("web", SERVER);
    let task = |id, name, start, end| Sketch::new(id, name, start * MS, end * MS).below(&root).of("worker", CONSUMER);
    let desk = recorded(&[task(2, "print", 20, 2000), task(3, "notify", 2500, 2505), root.clone()]);
    desk.run("analyze spans.jsonl").exits(0).says("99 % worker [queue] notify");
}

#[test]
fn a_listed_trace_has_the_name_of_its_handler_behind_a_proxy() {
    let root = Sketch::new(1, "GET", 0, 10 * MS).of("proxy", SERVER).with("url.path", "/orders/7");
    let handler = Sketch::new(2, "GET /orders/{id}", MS, 9 * MS).below(&root).of("web", SERVER);
    let desk = recorded(&[root, handler.with("url.path", "/orders/7").with("http.route", "/orders/{id}")]);

    for input in ["spans.jsonl", "spans.parquet"] {
        desk.run(&format!("query {input} --traces")).exits(0).says("web").says("GET /orders/{id}");
    }
}

#[test]
fn a_selection_of_spans_says_that_no_cause_was_searched_for() {
    let desk = recorded(&requests(30));
    desk.run("analyze spans.jsonl --service web").exits(0).says("no search for a cause with --service");

    for options in ["", "--service web --reference spans.parquet"] {
        desk.run(&format!("analyze spans.jsonl {options}")).exits(0).omits("no search");
    }
}

/// Commands that reports suggest, pasted into a shell.
#[cfg(unix)]
mod printed {
    use crate::kit::{Desk, Launch, Ran, shell};
    use std::collections::BTreeSet;

    /// Files of `testdata`, and the names of their copies.
    const INPUTS: [(&str, &str); 7] = [
        ("recordings/races/tutorial/racy.otlp.zst", "racy run.zst"),
        ("recordings/races/tutorial/fixed.otlp.zst", "fixed.zst"),
        ("recordings/bookshop/bad-sql.otlp.zst", "incident.zst"),
        ("recordings/bookshop/reference.otlp.zst", "normal day.zst"),
        ("traces/otlp/sample.jsonl", "ann's.jsonl"),
        ("cli/input/operations.json", "operations.json"),
        ("traces/shiviz/token-ring.log", "ring.log"),
    ];

    const STARTS: &[&str] = &[
        "causet analyze 'racy run.zst'",
        "causet analyze incident.zst --reference 'normal day.zst'",
        "causet analyze fixed.zst --reference - < 'racy run.zst'",
        "causet analyze fixed.zst --where '>1ms' --no-config",
        "causet analyze operations.json",
        r"causet analyze ring.log --input-format shiviz --log-regex '(?<host>node\d+)\] (?<clock>\{.*\}) (?<event>.*)'",
        "causet races fixed.zst",
        "causet query 'racy run.zst' --traces",
        r"causet query ann\'s.jsonl --slowest 5",
        r"causet check ann\'s.jsonl",
        "causet simulate filestore --ops 30 --out 'my run'",
        "causet search fixed.zst",
        "cp fixed.zst ./-x.zst; causet analyze -- -x.zst",
    ];

    fn paste(desk: &Desk, line: &str) -> Ran {
        shell("sh").args(["-c", &format!("exec 2>&1; {line}")]).current_dir(desk).ran()
    }

    /// The commands that follow a label, or have a line of their own.
    fn commands(text: &str) -> Vec<String> {
        let parts = text.lines().filter_map(|line| line.split_once("causet "));
        let hints = parts.filter(|(label, _)| ["next:", "look closer:", "tip:", ""].contains(&label.trim()));
        hints.map(|(_, rest)| format!("causet {rest}")).collect()
    }

    #[test]
    #[ignore = "slow"]
    fn no_suggested_command_ends_in_an_error() {
        let desk = Desk::new();
        for (source, name) in INPUTS {
            desk.copy(format!("testdata/{source}"), name);
        }

        let mut followed = BTreeSet::new();
        for start in STARTS {
            let text = paste(&desk, start).text;
            let mut pending = commands(&text);
            assert!(!pending.is_empty(), "{start} suggests nothing:\n{text}");

            while let Some(command) = pending.pop() {
                if followed.insert(command.clone()) {
                    let ran = paste(&desk, &command);
                    ran.assert_exit(&[0, 1, 3], (start, &command));
                    pending.extend(commands(&ran.text));
                }
            }
        }
    }
}
