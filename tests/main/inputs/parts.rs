//! What an input has is read, and what it lacks is said.

use super::{STALE, content, read};
use crate::kit::{CLIENT, Desk, MS, SERVER, Sketch};
#[cfg(target_os = "linux")]
use crate::kit::{Launch, causet};
use serde_json::{Value, json};
use std::fs;
use std::ops::Range;

const NO_ERRORS: &str = "[[expect]]\nthat = 'errors.count == 0'";

fn span(id: u64) -> Value {
    json!({"trace_id": format!("{id:032x}"), "span_id": format!("{id:016x}"), "service": "web", "name": "get",
        "start_time": "2026-01-01T00:00:00Z", "duration_ms": 9, "status": "ok"})
}

#[test]
fn a_search_is_complete_with_all_its_pages() {
    let exactly = json!({"value": 5, "relation": "eq"});
    let at_least = json!({"value": 4, "relation": "gte"});
    for (total, pages, code) in [
        (&exactly, vec![1..3, 3..5], 3),
        (&exactly, vec![1..4, 1..4], 3),
        (&exactly, vec![1..4, 4..6], 0),
        (&json!(5), vec![1..3, 3..5], 3),
        (&json!(4), vec![1..3, 3..5], 0),
        (&at_least, vec![1..3, 3..5], 3),
        (&at_least, vec![1..4, 4..6], 0),
        (&at_least, vec![1..3, 3..5, 5..5], 0),
    ] {
        let page = |ids: Range<u64>| {
            let hits: Value = ids.map(|id| json!({"_id": id, "_source": span(id)})).collect();
            format!("{}\n", json!({"hits": {"total": total, "hits": hits}}))
        };
        let texts: Vec<String> = pages.iter().cloned().map(page).collect();
        let desk = Desk::new();
        desk.write("causet.toml", NO_ERRORS);
        desk.write("all", texts.concat());
        texts.iter().zip('a'..).for_each(|(text, name)| _ = desk.write(format!("page-{name}.json"), text));

        for command in ["gate all", "gate page-*"] {
            desk.run(command).assert_exit(&[code], (command, total, &pages));
        }
    }
}

#[test]
fn ids_may_be_names_but_not_damaged() {
    let formats = [
        r#"{"data":[{"traceID":"ID","spans":[{"traceID":"ID","spanID":"ID","operationName":"a","startTime":5,"duration":1}]}]}"#,
        r#"[{"traceId":"ID","id":"ID","name":"a","timestamp":5,"duration":1,"localEndpoint":{"serviceName":"web"}}]"#,
        r#"{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"ID","spanId":"ID","name":"a"}]}]}]}"#,
    ];
    for text in formats {
        for name in ["s1", "order-20260101-000017", "span-00000000001", "123e4567-e89b-12d3-a456-426614174000"] {
            assert_eq!(read(text.replace("ID\",", &format!("{name}\","))).spans.len(), 1, "{name} in {text}");
        }
        for damaged in
            ["03cc0f27x3fdcab9", "03cc0f2-3fdcab9", "03cc0fzzzzfdcab9", "123e4567-e89b-12d3-a456-42661417400x"]
        {
            assert!(content(&read(text.replace("ID\",", &format!("{damaged}\",")))).is_err(), "{damaged} in {text}");
        }
    }
}

#[test]
fn spans_inside_a_span_are_read_or_skipped() {
    let child = |status: &str| json!({"span_id": "b2", "name": "step", "start_time": "2026-01-01T00:00:00Z", "duration_ms": 2, "status": status});
    let desk = Desk::new();
    desk.write("causet.toml", NO_ERRORS);

    for (field, list, code) in [
        ("spans", json!([child("ok")]), 0),
        ("spans", json!([child("error")]), 1),
        ("steps", json!([child("error")]), 1),
        ("detail", json!({"children": [child("error")]}), 1),
        ("spans", json!(json!([child("error")]).to_string()), 1),
        ("spans", json!([{"name": "step", "status": "error"}]), 3),
    ] {
        let mut root = span(1);
        root[field] = list;
        desk.write("root.json", root.to_string());

        let ran = desk.run("gate root.json");
        ran.assert_exit(&[code], &root);
        assert!(!ran.text.contains("matter"), "{}", ran.text);
    }
}

#[test]
fn an_omitted_result_is_a_violation_only_if_it_means_null() {
    let desk = Desk::new();
    for (operations, code) in [
        (&[r#""read""#, r#""write","input":1"#][..], 0),
        (&[r#""write","input":1"#, r#""read""#], 3),
        (&[r#""write","input":1"#, r#""read","output":null"#], 1),
        (&[r#""write","input":1"#, r#""read","output":1"#, r#""read""#], 1),
        (&[r#""read","output":null"#, r#""write","input":1"#, r#""read","output":1"#, r#""read""#], 3),
        (&[r#""write","input":1"#, r#""read","output":1"#, r#""write","input":0"#, r#""read""#], 3),
        (&[r#""write","input":"a""#, r#""read","output":"a""#, r#""write","input":"""#, r#""read""#], 3),
        (&[r#""write","input":"1""#, r#""read","output":"1""#, r#""write","input":"0""#, r#""read""#], 3),
        (&[r#""write","input":0"#, r#""read","output":0"#, r#""read""#], 1),
        (&[r#""write","key":1,"input":0,"status":"ok""#, r#""read","key":1,"input":0,"status":"ok""#], 3),
        (&[r#""write","key":1,"input":0,"status":"ok""#, r#""read","key":1,"input":null,"status":"ok""#], 1),
    ] {
        let line = |(at, rest)| format!(r#"{{"process":1,"f":{rest},"call":{at}0,"return":{at}5}}"#);
        desk.write("h.jsonl", (1..).zip(operations).map(line).collect::<Vec<_>>().join("\n"));
        desk.write("null.toml", "[history]\nignore = ['read.output']");

        desk.run("check h.jsonl --model register").assert_exit(&[code], operations);
        desk.run("check h.jsonl --model register --config null.toml").assert_exit(&[code.min(1)], operations);
    }
}

#[test]
fn an_omitted_result_may_be_the_initial_zero() {
    let desk = Desk::new();
    let line = |(at, rest)| format!(r#"{{"process":1,"f":{rest},"call":{at}0,"return":{at}5}}"#);
    let operations = [r#""read""#, r#""write","input":1"#, r#""read","output":1"#];
    desk.write("h.jsonl", (1..).zip(operations).map(line).collect::<Vec<_>>().join("\n"));

    for (initial, code) in [(0, 3), (7, 1)] {
        desk.run(&format!("check h.jsonl --model register --model-option initial={initial}"))
            .assert_exit(&[code], initial);
    }
}

#[test]
fn a_title_above_a_table_is_passed_over_but_a_cut_row_is_not() {
    let desk = Desk::new();
    desk.write("causet.toml", "[history]\ncolumns = ['client', 'op', 'key', 'value', 'start', 'end']");
    let titles = [("Run 12\n", 0), ("Run 12,,,,,", 0), ("Run 12, node 3", 0), ("# a,b,c,d,e,1", 0)];
    // A row may omit its trailing empty cells, but an operation without a time is still unreadable.
    let cut_rows = [("a,put", 2), ("a,put,k,2", 3), ("a,put,k,2,,", 3)];
    for (above, code) in titles.into_iter().chain(cut_rows) {
        desk.write("h.csv", format!("{above}\na,put,k,1,10,15\nb,get,k,1,20,25\n"));
        desk.run("check h.csv").assert_exit(&[code], above);
    }
}

#[test]
fn loops_that_run_beside_each_other_do_not_add_up() {
    let desk = Desk::new();
    for (offset, share) in [(400 * MS, "80 %"), (0, "40 %")] {
        let request = Sketch::new(1, "GET /", 0, 1000 * MS).of("web", SERVER);
        let query = |at: u64| {
            let start = at / 2 * 20 * MS + at % 2 * offset;
            let call = Sketch::new(at + 2, "SELECT", start, start + 20 * MS).of("web", CLIENT).below(&request);
            call.with("db.system", "postgresql")
                .with("db.statement", ["SELECT a FROM b", "SELECT c FROM d"][at as usize % 2])
        };
        desk.record(&(0..40).map(query).chain([request.clone()]).collect::<Vec<_>>());
        desk.run("analyze spans.jsonl").exits(0).says(&format!("40 sequential calls by 1 span: {share}"));
    }
}

#[test]
fn an_output_is_compressed_as_its_name_says() {
    let folder = Desk::with(&[("h", STALE.as_bytes())]);
    folder.run("convert h --to jsonl=h.gz --to jsonl=h.zst").exits(0);

    for (name, magic) in [("h.gz", [0x1f, 0x8b]), ("h.zst", [0x28, 0xb5])] {
        let bytes = fs::read(folder.join(name)).unwrap();
        assert!(bytes.starts_with(&magic), "{name}");
        assert_eq!(content(&read(bytes)), content(&read(STALE)));
    }
}

#[test]
#[cfg(target_os = "linux")]
fn standard_input_under_a_limit_keeps_its_name_and_leaves_no_file() {
    let folder = Desk::with(&[("spans", span(1).to_string().as_bytes())]);

    // Without a folder for the copy, it is read once.
    for temporary in [folder.to_path_buf(), folder.join("absent")] {
        let spans = fs::File::open(folder.join("spans")).unwrap();
        let report = causet("analyze - --json --max-memory 1GB").env("TMPDIR", temporary).stdin(spans).ran().json();
        assert!(report["inputs"][0]["path"] == "-" && report["inputs"][0]["spans"] == 1, "{report}");
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 1);
    }
}

#[test]
fn more_work_on_a_busy_machine_is_inconclusive() {
    let desk = Desk::new();
    for (name, factor) in [("base", 1), ("head", 3)] {
        let request = |id: u64| {
            let start = id * 1000 * MS;
            let service = ["a", "b", "c", "d", "e", "f"][id as usize % 6];
            let request = Sketch::new(id, "GET /", start, start + (100 * factor + id % 7) * MS);
            request.of(service, SERVER).with("rows", 10 * factor).line()
        };
        desk.write(name, (1..=360).map(request).collect::<String>());
    }
    desk.run("diff base head --fail-on medium").exits(3).says("general-slowdown").says("more work");
}
