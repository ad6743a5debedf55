//! `causet query`: its numbers are those of the overview and the gate, and any attribute is safe in every report.

use crate::kit::{Desk, Launch, Ran, attribute, causet, export, run};
use causet_formats::query::polars::prelude::DataType;
use causet_formats::query::span_frame;
use causet_pipeline::{self as pipeline, Context, Inputs, QueryOptions};
use causet_render::{self as report, Look};
use causet_report::outcome::Report;
use causet_traces::conditions::attribute_keys;
use serde_json::{Value, json};
use unicode_width::UnicodeWidthStr;

const RIDES: &str = "testdata/rides/refused-connections.jsonl.zst";
const START: u64 = 1_700_000_000_000_000_000;

/// One span for each object of attributes. The n-th lasts n ms, unless it has the attribute `open`.
fn traces(attributes: &[Value]) -> String {
    let span = |(number, attributes): (u64, &Value)| {
        let end = if attributes.get("open").is_some() { 0 } else { START + number * 1_000_000 };
        let pairs: Value = attributes.as_object().unwrap().iter().map(|(key, value)| attribute(key, value)).collect();
        json!({
            "traceId": format!("{number:032x}"), "spanId": format!("{number:016x}"), "name": "work",
            "startTimeUnixNano": START.to_string(), "endTimeUnixNano": end.to_string(), "attributes": pairs,
        })
    };
    let spans: Vec<Value> = (1..).zip(attributes).map(span).collect();
    export(&[("service.name", json!("shop")), ("zone", json!("west"))], &spans).to_string()
}

fn with_values(key: &str, values: &Value) -> String {
    traces(&values.as_array().unwrap().iter().map(|value| json!({key: value})).collect::<Vec<_>>())
}

fn query(input: &str, arguments: &[&str]) -> Ran {
    causet("query -").args(arguments).fed(input)
}

fn as_json(input: &str, arguments: &[&str]) -> (i32, Value) {
    let ran = query(input, &[arguments, &["--report", "json"]].concat());
    (ran.code, ran.json())
}

/// These fields of each row.
fn columns(report: &Value, names: &[&str]) -> Value {
    let row = |row: &Value| names.iter().map(|name| row.get(name).expect(name).clone()).collect::<Value>();
    report["rows"].as_array().unwrap().iter().map(row).collect()
}

fn options(conditions: &[&str], by: &[&str]) -> QueryOptions {
    let mut options = QueryOptions::default();
    options.filter.conditions = conditions.iter().map(|text| (*text).to_owned()).collect();
    options.by = by.iter().map(|text| (*text).to_owned()).collect();
    options
}

#[test]
fn the_rows_of_operations_are_those_of_the_overview() {
    let context = Context::default();
    let data = pipeline::read(&Inputs::new([RIDES]), &context);
    let report = pipeline::query(&data, &options(&[], &["service", "operation"]), &context).unwrap();
    let rows = report.rows.unwrap();
    let analysis = pipeline::analyze(&data, &pipeline::AnalyzeOptions::default(), &context).unwrap().analysis;
    let operations = analysis.tables.unwrap().operations;
    assert_eq!(rows.len(), operations.len());
    assert!(rows.is_sorted_by(|a, b| a.count >= b.count) && rows.iter().any(|row| row.errors > 0));
    for of in operations {
        let row =
            rows.iter().find(|row| row.fields["service"] == of.service && row.fields["operation"] == of.operation);
        let row = row.unwrap();
        assert_eq!((row.count, row.errors), (of.count, of.errors), "{row:?}");
        assert_eq!([row.p50_ns, row.p90_ns, row.p99_ns], [of.p50_ns, of.p90_ns, of.p99_ns].map(Some), "{row:?}");
    }
}

#[test]
fn a_condition_selects_what_it_selects_in_the_gate() {
    let condition = r#"kind == "client" and (attribute("server.port") > 5000 or not duration < 2ms)"#;
    let row = &run(&["query", RIDES, "--where", condition, "--report", "json"]).json()["rows"][0];
    let that = format!(
        "spans.count({condition}) == {} and errors.count({condition}) == {} and latency.p90({condition}) == {}ns",
        row["count"], row["errors"], row["p90_ns"]
    );
    let desk = Desk::new();
    let config = desk.write("gate.toml", format!("[traces]\nincomplete = \"warn\"\n[[expect]]\nthat = '{that}'\n"));
    let ran = run(&["gate", RIDES, "--config", &config, "--report", "json"]);
    assert_eq!(ran.json()["gate"]["expectations"][0]["verdict"], "holds", "{ran}");
}

#[test]
fn values_with_the_same_text_are_one_group_in_a_stable_order() {
    let mut values = json!([null, "b", 10, "200", 9.5, [1, "x"], 200.0, true, "a", 200, {"doubleValue": "NaN"}, ""]);
    let expected = json!([
        [200, 3],
        [true, 1],
        [9.5, 1],
        [10, 1],
        ["", 1],
        ["NaN", 1],
        ["a", 1],
        ["b", 1],
        [[1, "x"], 1],
        [null, 1]
    ]);
    for _ in 0..2 {
        let (_, report) = as_json(&with_values("code", &values), &["--by", "code"]);
        assert_eq!(columns(&report, &["code", "count"]), expected);
        values.as_array_mut().unwrap().reverse();
    }
}

#[test]
fn the_attribute_of_a_span_comes_before_that_of_its_resource() {
    let input = traces(&[json!({"a": 1}), json!({"a": 1}), json!({"zone": "east", "a": 1}), json!({})]);
    let (_, report) = as_json(&input, &["--by", "zone, a", "--by", "zone"]);
    assert_eq!(report["by"], json!(["zone", "a"]));
    let expected = json!([["west", 1, 2], ["east", 1, 1], ["west", null, 1]]);
    assert_eq!(columns(&report, &["zone", "a", "count"]), expected);
}

#[test]
fn an_attribute_can_have_any_name() {
    let input = traces(&[json!({"count": 7, "status": "paid", "a,b": 1, "type": "card"})]);
    let by = ["--by", "count,status,attribute('status'),attribute(\"a,b\"),type"];
    let names = ["attribute(\"count\")", "count", "status", "attribute(\"status\")", "a,b", "type"];
    assert_eq!(columns(&as_json(&input, &by).1, &names), json!([[7, 1, "unset", "paid", 1, "card"]]));
    let lines = query(&input, &[&by[..], &["--report", "ndjson"]].concat()).stdout;
    let row: Value = serde_json::from_str(lines.lines().nth(1).unwrap()).unwrap();
    assert_eq!([&row["type"], &row["attribute(\"type\")"], &row["count"]], [&json!("row"), &json!("card"), &json!(1)]);
}

#[test]
fn percentiles_are_nearest_ranks_of_the_spans_that_ended() {
    let mut spans = vec![json!({}); 10];
    spans[0] = json!({"http.response.status_code": 503});
    spans.push(json!({"open": true}));
    let input = traces(&spans);
    let names = ["count", "errors", "p50_ns", "p90_ns", "p99_ns"];
    assert_eq!(columns(&as_json(&input, &[]).1, &names), json!([[11, 1, 5_000_000, 9_000_000, 10_000_000]]));
    let (_, open) = as_json(&input, &["--where", "attribute('open')"]);
    assert_eq!(columns(&open, &names), json!([[1, 0, null, null, null]]));
    let (code, slow) = as_json(&input, &["--where", "duration > 2ms", "--where", "duration <= 9ms"]);
    assert_eq!((code, columns(&slow, &["count"])), (0, json!([[7]])));
    assert!(slow["remarks"][0]["text"].as_str().unwrap().starts_with("not counted: 1 of the spans"), "{slow}");
}

#[test]
fn csv_has_no_formulas_and_keeps_numbers() {
    let values =
        json!([-5, -0.5, "-7", "=1+1", "+1", "@x", "\tx", "\rx", " =x", "\u{1b}[0m=x", "a,\"b\"\nc", "::1", null]);
    let Ran { code, stdout: text, .. } = query(&with_values("=key", &values), &["--by", "=key", "--report", "csv"]);
    assert_eq!(code, 0);
    let mut reader = csv::ReaderBuilder::new().has_headers(false).from_reader(text.as_bytes());
    let cells: Vec<String> = reader.records().map(|record| record.unwrap()[0].to_owned()).collect();
    let texts = ["'\tx", "'\rx", "\u{fffd}[0m=x", "' =x", "'+1", "'-7", "::1", "'=1+1", "'@x", "a,\"b\"\nc", ""];
    assert_eq!(cells, [&["'=key", "-5", "-0.5"][..], &texts].concat());
    assert!(text.contains("\n-5,1,0,1000000,1000000,1000000\n"), "{text}");
}

#[test]
fn what_csv_has_no_place_for_goes_to_standard_error() {
    let damaged = format!("{}\n{{\"resourceSpans\": [1 2\n", traces(&[json!({"http.route": "/"})]));
    let ran = query(&damaged, &["--by", "http.rout", "--report", "csv"]).exits(3);
    assert_eq!(ran.stdout, "http.rout,count,errors,p50_ns,p90_ns,p99_ns\n,1,0,1000000,1000000,1000000\n");
    ran.warns("did you mean `http.route`?").warns("is unreadable");
    query(&damaged, &["--strict"]).exits(2);
    let ran = query(&damaged, &["--timeout", "0s", "--report", "csv"]).exits(3).warns("timeout");
    assert_eq!(ran.stdout.lines().count(), 1);
}

#[test]
fn mistakes_and_empty_results_have_their_exit_codes() {
    let input = traces(&[json!({"http.request.method": "GET"})]);
    let cases: &[(&[&str], i32, &str)] = &[
        (&["--where", "duration > 1h"], 4, "nothing to query"),
        (&["--where", "duration > 1h", "--allow-empty"], 0, "nothing to query"),
        (&["--where", "duration > 1h", "--report", "csv"], 4, "no span matches"),
        (&["--since", "2030-01-01"], 4, "0 of 1 span"),
        (&["--where", "attribute('tenant') == 'a'"], 4, "warning: --where: no span has the attribute `tenant`"),
        (&["--by", "exact:http.method"], 0, "no span has the attribute `exact:http.method`"),
        (&["--by", "servce"], 0, "did you mean `service`?"),
        (&["--by", "service,"], 2, "--by: expected service"),
        (&["--by", "attribute(a)"], 2, "expected a key in quotes"),
        (&["--where", "'é' = 1"], 2, "column 5: expected a word, key=value"),
        (&["--where", "service == 'shp'"], 2, "did you mean `shop`?"),
        (&["--service", "shp"], 2, "similar: `shop`"),
        (&["--report", "junit"], 2, "use text, json, ndjson or csv"),
    ];
    for &(arguments, expected, message) in cases {
        query(&input, arguments).exits(expected).says(message);
    }
    query(&input.replace("\"1700000000", "\""), &[]).prints("no wall-clock times");
    causet("analyze - --report csv").fed(&input).exits(2).warns("only `causet query`");
    let (code, report) = as_json(r#"{"resourceSpans": []}"#, &["--where", "service == 'shop'"]);
    assert_eq!((code, &report["verdict"], &report["rows"]), (4, &json!("empty"), &json!([])));
}

#[test]
fn a_limit_keeps_the_largest_groups_and_the_report_fits_its_schema() {
    let (_, report) = as_json(&with_values("n", &json!([1, 2, 3, 3])), &["--by", "n", "--limit", "1"]);
    assert_eq!(columns(&report, &["n", "count"]), json!([[3, 2]]));
    assert_eq!((&report["filtered"]["rows"], &report["verdict"]), (&json!({"groups": 2}), &Value::Null));
    let schema = jsonschema::validator_for(&serde_json::from_str(&report::schema()).unwrap()).unwrap();
    assert_eq!(schema.iter_errors(&report).map(|error| error.to_string()).collect::<Vec<_>>(), [""; 0]);
    let read: Report = serde_json::from_value(report.clone()).unwrap();
    assert_eq!(json!(read.rows), report["rows"]);
}

#[test]
fn the_table_fits_a_terminal_and_does_not_control_it() {
    let long = |number: usize| json!({"a": format!("{number}{}", "界".repeat(90)), "b\u{1b}c": "\u{1b}]0;x\u{7}\n\u{202e}".repeat(9)});
    let context = Context::default();
    let data = pipeline::read_bytes("spans", traces(&(0..40).map(long).collect::<Vec<_>>()).as_bytes(), &context);
    let report = pipeline::query(&data, &options(&[], &["a", "b\u{1b}c", "service"]), &context).unwrap();
    for width in [40, 60, 80, 240] {
        let look = Look { width, height: Some(24), ..Look::default() };
        let text = report::by_id("text").unwrap().render(&report, &look);
        let text = ["\u{1b}[0m", "\u{1b}[1m", "\u{1b}[2m"].iter().fold(text, |text, style| text.replace(style, ""));
        assert!(!text.contains(['\u{1b}', '\u{7}', '\u{202e}']), "{text:?}");
        let lines: Vec<&str> = text.lines().collect();
        assert!(lines.len() == 23 && lines[22].contains("19 more"), "{text}");
        assert!(lines[..22].iter().all(|line| line.width() == lines[0].width()) && lines[0].width() <= width, "{text}");
    }
}

#[test]
fn a_frame_has_typed_columns() {
    let first = json!({"int": 1, "real": 1, "flag": true, "mixed": 1, "large": i64::MAX, "failed": "no", "open": true});
    let second = json!({"real": 0.5, "mixed": "a", "large": 0.5, "http.status_code": 500});
    let data = pipeline::read_bytes("spans", traces(&[first, second]).as_bytes(), &Context::default());
    let frame = span_frame(&data.spans, &attribute_keys(&data.spans)).unwrap();
    let column = |name: &str| frame.column(name).unwrap();
    let types =
        ["int", "real", "flag", "mixed", "large", "attribute(\"failed\")"].map(|name| column(name).dtype().clone());
    assert_eq!(types[..3], [DataType::Int64, DataType::Float64, DataType::Boolean]);
    assert_eq!(types[3..], [DataType::String, DataType::String, DataType::String]);
    assert_eq!(column("int").i64().unwrap().iter().collect::<Vec<_>>(), [Some(1), None]);
    assert_eq!(column("mixed").str().unwrap().iter().collect::<Vec<_>>(), [Some("1"), Some("a")]);
    assert_eq!(column("zone").str().unwrap().get(1), Some("west"));
    assert_eq!(column("duration_ns").u64().unwrap().iter().collect::<Vec<_>>(), [None, Some(2_000_000)]);
    assert_eq!(column("failed").bool().unwrap().iter().collect::<Vec<_>>(), [Some(false), Some(true)]);
    assert!(span_frame(&data.spans, &["int", "int"]).is_err());
    assert_eq!(span_frame(&causet_traces::store::SpanStore::default(), &["int"]).unwrap().shape(), (0, 12));
}
