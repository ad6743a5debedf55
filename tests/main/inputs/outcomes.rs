//! A request succeeded, failed, or is undecided: no gate passes on a guess, and one round of configuration settles it.

use super::{content, read};
use crate::kit::{Desk, Draws, Random, attribute};
use causet_gate::config::parse;
use causet_pipeline::{Context, Inputs, Plan};
use causet_report::outcome::Answer;
use serde_json::{Value, json};

const RATE: &str = "[[expect]]\nthat = 'requests.error_rate < 10%'\n";

/// The verdict of a gate on one file.
fn verdict(data: &str, top: &str, rest: &str) -> Answer {
    let folder = Desk::with(&[("data", data.as_bytes())]);
    let text = format!("{top}\n[traces]\ninputs = 'data'\n{rest}");
    let plan = Plan::new(parse(&folder.join("causet.toml"), text).unwrap()).unwrap();
    causet_pipeline::gate(&plan, &Inputs::default(), &Context::default()).answer().unwrap()
}

/// With `warn`, a gate believes the status, and names the field that it has not read. By default, it asks.
fn assert_holds_unless_it_matters(data: &str, field: &str) {
    let warn = format!("unknown-fields = 'warn'\n{RATE}");
    let folder = Desk::with(&[("data", data), ("causet.toml", RATE), ("warn.toml", &warn)]);
    for verb in ["gate data", "analyze data --fail-on high"] {
        folder.run(verb).exits(3).says(&format!("{field}`"));
        folder.run(&format!("{verb} --config warn.toml")).exits(0).says(&format!("{field}` does not matter"));
    }
}

/// The fields that every span has in two styles of an own table, and in those of Zipkin, Datadog, Application Insights and X-Ray.
fn row(style: u64, at: u64) -> Value {
    let (trace, id, time) = (format!("{:032x}", 0xabc0 + at), format!("{:016x}", 0xdef0 + at), 1_790_000_000 + at);
    match style {
        0 => json!({"trace_id": trace, "span_id": id, "name": "GET", "start": time, "duration_ms": 5}),
        1 => json!({"trace_id": trace, "span_id": id, "name": "GET", "start": time, "duration_ms": 5, "status": "ok"}),
        2 => json!({"traceId": trace, "id": id, "name": "GET", "timestamp": time * 1_000_000, "duration": 5000}),
        3 => json!({"traceId": trace, "id": id, "name": "GET", "timestamp": time * 1_000_000, "duration": 5000,
            "localEndpoint": {"serviceName": "web"}}),
        4 => {
            json!({"trace_id": at + 1, "span_id": at + 1, "resource": "GET", "start": time * 1_000_000_000, "duration": 5000, "error": 0})
        }
        5 => {
            json!({"operation_Id": trace, "id": id, "name": "GET", "timestamp": time, "duration": 5, "itemType": "request", "success": true})
        }
        _ => {
            json!({"trace_id": format!("1-{}-{}", &trace[..8], &trace[8..]), "id": id, "name": "web", "start_time": time, "end_time": time + 1})
        }
    }
}

fn csv(rows: &[Value]) -> String {
    let names: Vec<&str> = rows[0].as_object().unwrap().keys().map(String::as_str).collect();
    let cell = |cell: &Value| if cell.is_null() { String::new() } else { cell.to_string() };
    let line = |row: &Value| names.iter().map(|name| cell(&row[*name])).collect::<Vec<_>>().join(",") + "\n";
    format!("{}\n{}", names.join(","), rows.iter().map(line).collect::<String>())
}

#[test]
fn a_column_with_any_name_that_marks_failures_gives_no_wrong_verdict() {
    for seed in crate::sample::seeds(21, 700) {
        let mut random = Random::new(seed);
        let mut word =
            || (0..4 + random.below(6)).map(|_| char::from(b'a' + random.below(26) as u8)).collect::<String>();
        let (column, one, other) = (word(), word(), word());
        let marks = [
            [json!(true), json!(false)],
            [json!(false), json!(true)],
            [json!(one), json!(other)],
            [json!("ok"), json!(other)],
            [json!(null), json!(other)],
            [json!("-"), json!(other)],
            [json!(0), json!(1 + random.below(20))],
            [json!(1), json!(0)],
            [json!(200), json!(201 + random.below(200))],
        ];
        let ([good, bad], style, is_healthy) = (&marks[random.index(9)], seed % 7, random.below(3) == 0);
        let marked = |at: u64| {
            let mut row = row(style, at);
            row[&column] = if !is_healthy && at % 3 == 1 { bad.clone() } else { good.clone() };
            row
        };
        let rows: Vec<Value> = (0..9).map(marked).collect();
        let data = if style < 2 && random.below(2) == 0 {
            csv(&rows)
        } else {
            rows.iter().map(|row| format!("{row}\n")).collect()
        };
        let gate = |top: &str, spans: &str| verdict(&data, top, &format!("{RATE}[spans]\n{spans}"));
        assert_eq!(gate("unknown-fields = 'deny'", ""), Answer::Unknown, "seed {seed}\n{data}");
        match style {
            // No field says that a span succeeded.
            0 | 2 => assert_eq!(gate("", ""), Answer::Unknown, "seed {seed}\n{data}"),
            1 => assert_holds_unless_it_matters(&data, &column),
            _ => {}
        }
        let ok = if good.is_null() { String::new() } else { good.to_string().replace('"', "") };
        let declared = format!("status = '{column}'\nok = '{ok}'\nignore = ['status', 'localEndpoint']");
        let right = if is_healthy { Answer::Holds } else { Answer::Violated };
        assert_eq!(gate("unknown-fields = 'deny'", &declared), right, "seed {seed}\n{data}");
    }
}

#[test]
fn an_attribute_with_any_name_that_marks_failures_gives_no_wrong_verdict() {
    for seed in crate::sample::seeds(8, 60) {
        let mut random = Random::new(seed);
        let mut word =
            || (0..4 + random.below(6)).map(|_| char::from(b'a' + random.below(26) as u8)).collect::<String>();
        let (key, good, bad, is_healthy) = (format!("{}.{}", word(), word()), word(), word(), seed % 2 == 0);
        let marked = |at: u64| {
            let (mut row, mark) = (row(1, at), if !is_healthy && at % 3 == 1 { &bad } else { &good });
            match seed / 2 % 4 {
                3 => row["attributes"] = json!(json!({&key: mark}).to_string()),
                0 => row["attributes"] = json!({&key: mark}),
                1 => row[format!("attributes.{key}")] = json!(mark),
                _ => row["attributes"] = json!([{"key": key, "value": mark}]),
            }
            format!("{row}\n")
        };
        let data: String = (0..9).map(marked).collect();
        let gate = |top: &str, spans: &str| verdict(&data, top, &format!("{RATE}[spans]\n{spans}"));
        assert_holds_unless_it_matters(&data, &key);
        assert_eq!(gate("unknown-fields = 'deny'", ""), Answer::Unknown, "{data}");
        assert_eq!(gate("unknown-fields = 'deny'", "status = 'status'"), Answer::Unknown, "{data}");
        assert_eq!(gate("unknown-fields = 'deny'", "ignore = 'attributes'"), Answer::Holds, "{data}");
        let declared = format!("status = 'attributes.{key}'\nok = '{good}'\nignore = 'status'");
        let right = if is_healthy { Answer::Holds } else { Answer::Violated };
        assert_eq!(gate("unknown-fields = 'deny'", &declared), right, "{data}");
    }
}

#[test]
fn an_attribute_that_counts_errors_can_be_declared() {
    for (errors, spans, answer) in [
        (0, "", Answer::Unknown),
        (2, "ignore = 'graphql.errors.count'", Answer::Holds),
        (0, "error = 'attributes.graphql.errors.count'", Answer::Holds),
        (2, "error = 'attributes.graphql.errors.count'", Answer::Violated),
    ] {
        let mut row = row(0, 1);
        (row["http_status"], row["attributes"]) = (json!(200), json!({"graphql.errors.count": errors}));
        let rest = format!("{RATE}[spans]\n{spans}");
        assert_eq!(verdict(&row.to_string(), "unknown-fields = 'deny'", &rest), answer, "{errors} {spans}");
    }
}

#[test]
fn a_path_leads_into_a_cell_with_json() {
    for (errors, answer) in [(0, Answer::Holds), (2, Answer::Violated)] {
        let data = format!(
            "trace_id,span_id,name,start,duration_ms,tags\nb1,a1,GET,1790000000000,5,\"{{\"\"db.errors\"\": {errors}}}\"\n"
        );
        let rest = format!("{RATE}[spans]\nerror = 'tags.db.errors'");
        assert_eq!(verdict(&data, "unknown-fields = 'deny'", &rest), answer);
    }
}

#[test]
fn a_status_that_is_named_inside_an_object_is_read() {
    for (code, answer) in [("OK", Answer::Holds), ("ERROR", Answer::Violated)] {
        let mut row = row(0, 1);
        row["status"] = json!({"code": code});
        let rest = format!("{RATE}[spans]\nstatus = 'status.code'");
        assert_eq!(verdict(&row.to_string(), "unknown-fields = 'deny'", &rest), answer);
    }
}

#[test]
fn an_operation_whose_failure_is_trusted_need_not_have_happened() {
    let line = |(at, function, slot, value): (u64, &str, &str, u8)| {
        let mut row = row(1, at);
        row["has_error"] = json!(at == 2);
        row["attributes"] = json!({"causet.op.f": function, "causet.op.process": format!("p{at}"), slot: value});
        format!("{row}\n")
    };
    let (input, output) = ("causet.op.input", "causet.op.output");
    let data = [(1, "write", input, 1), (2, "write", input, 2), (3, "read", output, 1)].map(line).concat();
    for (trust, answer) in [("failure", Answer::Holds), ("success", Answer::Violated)] {
        assert_eq!(verdict(&data, "", &format!("[[check]]\n[spans]\ntrust = '{trust}'")), answer);
    }
}

#[test]
fn a_request_with_the_id_of_its_trace_is_the_parent_of_its_dependencies() {
    let line = |(trace, id, table): (&str, &str, &str)| {
        json!({"operation_Id": trace, "operation_ParentId": trace, "id": id, "name": table, "itemType": table,
            "timestamp": 1_790_000_000, "duration": 5, "success": true})
        .to_string()
            + "\n"
    };
    // The second trace has no request, so its dependency is a root.
    let data = [("op-1", "call-1", "dependency"), ("op-1", "op-1", "request"), ("op-2", "call-2", "dependency")];
    let rest = "[[expect]]\nthat = 'spans.count(parent(\"request\")) == 1 and unbroken()'";
    assert_eq!(verdict(&data.map(line).concat(), "", rest), Answer::Holds);
}

#[test]
fn a_segment_of_x_ray_may_be_text_or_an_object() {
    for segment in [row(6, 1), row(6, 1).to_string().into()] {
        let data = read(json!({"Id": "1", "Segments": [{"Id": "2", "Document": segment}]}).to_string());
        assert_eq!((content(&data).err(), data.spans.len()), (None, 1));
    }
}

/// Spans of OTLP, each a trace: its kind, the code of its status, and an attribute.
fn otlp(spans: &[(u8, u8, &str, &str)]) -> String {
    let span = |(&(kind, code, key, value), at): (&(u8, u8, &str, &str), u64)| {
        json!({"traceId": format!("{at:032x}"), "spanId": format!("{at:016x}"), "name": "work", "kind": kind, "status": {"code": code},
            "startTimeUnixNano": 1_790_000_000_000_000_000 + at, "endTimeUnixNano": 1_790_000_001_000_000_000_u64,
            "attributes": [{"key": key, "value": {"stringValue": value}}]})
    };
    json!({"resourceSpans": [{"scopeSpans": [{"spans": Vec::from_iter(spans.iter().zip(1..).map(span))}]}]}).to_string()
}

const FINE: (u8, u8, &str, &str) = (2, 0, "http.status_code", "200");
const DISPUTED: (u8, u8, &str, &str) = (2, 1, "http.status_code", "500");

#[test]
fn an_expectation_is_definite_only_if_every_outcome_of_the_undecided_gives_its_answer() {
    let data = otlp(&[FINE, FINE, FINE, DISPUTED]);
    for (that, undecided, as_failed) in [
        ("requests.error_rate < 10%", Answer::Unknown, Answer::Violated),
        ("requests.error_rate < 30%", Answer::Holds, Answer::Holds),
        ("requests.error_rate > 30%", Answer::Violated, Answer::Violated),
        ("errors.rate < 10%", Answer::Unknown, Answer::Violated),
        ("errors.rate(\"work\") <= 25%", Answer::Holds, Answer::Holds),
        ("errors.count > 0", Answer::Unknown, Answer::Holds),
        ("not errors.count > 0", Answer::Unknown, Answer::Violated),
        ("none(failed)", Answer::Unknown, Answer::Violated),
        ("spans.count(not failed) == 4", Answer::Unknown, Answer::Violated),
        ("requires(failed, kind == \"client\")", Answer::Unknown, Answer::Violated),
        ("findings(\"error-status\") == 0", Answer::Unknown, Answer::Violated),
        ("findings(\"n-plus-one\") == 0 and latency.max < 2s", Answer::Holds, Answer::Holds),
    ] {
        for incomplete in ["fail", "warn"] {
            let rest = format!("incomplete = '{incomplete}'\n[[expect]]\nthat = '{that}'\n");
            assert_eq!(verdict(&data, "", &rest), undecided, "{rest}");
            assert_eq!(verdict(&data, "", &format!("{rest}[spans]\ntrust = 'failure'")), as_failed, "{rest}");
        }
    }
    assert_eq!(verdict(&data, "", &format!("{RATE}[spans]\ntrust = 'success'")), Answer::Holds);
    let findings = "[analyze]\nfail-on = 'medium'\n";
    assert_eq!(verdict(&data, "", findings), Answer::Unknown);
    let suppressed = format!("{findings}[[suppress]]\nrule = 'error-status'\nreason = 'known'");
    assert_eq!(verdict(&data, "", &suppressed), Answer::Holds);
}

#[test]
fn an_undecided_outcome_survives_every_format() {
    let mut x_ray = row(6, 1);
    (x_ray["error"], x_ray["http"]) = (json!(true), json!({"response": {"status": 200}}));
    let mut flagged = row(1, 1);
    flagged["has_error"] = json!(true);
    let config = format!("[traces]\n{RATE}");
    let trusting = format!("{config}[spans]\ntrust = 'failure'");
    for (data, trusted) in
        [(row(0, 1).to_string(), 3), (x_ray.to_string(), 1), (flagged.to_string(), 1), (otlp(&[DISPUTED]), 1)]
    {
        let files =
            [("data", data.as_bytes()), ("causet.toml", config.as_bytes()), ("trust.toml", trusting.as_bytes())];
        let folder = Desk::with(&files);
        folder.run("analyze data --fail-on medium").exits(3).says("undecided");
        for format in ["otlp-json", "otlp-proto", "jaeger-json", "zipkin-json", "parquet", "perfetto"] {
            folder.run(&format!("convert data --to {format}={format}")).exits(0);
            folder.run(&format!("gate {format}")).exits(3).says("undecided");
        }
        folder.run("gate parquet --config trust.toml").exits(trusted);
        folder.run("query parquet --where failed").exits(4).says("may match");
    }
}

#[test]
fn background_work_does_not_dilute_an_error_rate() {
    let with = |other| otlp(&[[FINE, (2, 2, "http.status_code", "500")].to_vec(), vec![other; 30]].concat());
    for that in ["requests.error_rate", "errors.rate"] {
        let rest = format!("[[expect]]\nthat = '{that} < 10%'");
        assert_eq!(verdict(&with((3, 0, "db.operation", "BRPOP")), "", &rest), Answer::Violated, "{that}");
        assert_eq!(verdict(&with((3, 0, "db.operation", "SELECT")), "", &rest), Answer::Unknown, "{that}");
        assert_eq!(verdict(&with(FINE), "", &rest), Answer::Holds, "{that}");
    }
    let selected = "[[expect]]\nthat = 'requests.error_rate(kind == \"server\") < 10%'";
    assert_eq!(verdict(&with((3, 0, "db.operation", "SELECT")), "", selected), Answer::Violated);
}

#[test]
fn a_job_without_spans_is_not_lost_among_polls() {
    let span = |trace: u64, id: u64, kind: u8, name: &str, ms: u64| {
        json!({"traceId": format!("{trace:032x}"), "spanId": format!("{id:016x}"), "name": name, "kind": kind,
            "parentSpanId": if id == 2 { format!("{:016x}", 1) } else { String::new() },
            "startTimeUnixNano": 1_790_000_000_000_000_000_u64, "endTimeUnixNano": (1_790_000_000_000 + ms) * 1_000_000})
    };
    for (work, answer) in [(1, Answer::Holds), (10_000, Answer::Unknown)] {
        let mut spans = Vec::new();
        for trace in 1..=200 {
            let ms = 30_000 + if trace <= 2 { work } else { 0 };
            spans.extend([span(trace, 1, 1, "loop", ms), span(trace, 2, 3, "BRPOP", 30_000)]);
        }
        spans.extend((201..=210).map(|trace| span(trace, 1, 2, "GET", 5)));
        let data = json!({"resourceSpans": [{"scopeSpans": [{"spans": spans}]}]}).to_string();
        for metric in ["max", "p95", "mean"] {
            let rest = format!("[[expect]]\nthat = 'latency.{metric} < 1s'");
            assert_eq!(verdict(&data, "", &rest), answer, "{metric} {work}");
        }
    }
}

#[test]
fn an_operation_whose_span_contradicts_itself_has_not_simply_succeeded() {
    let span = |at: u64, f: &str, (key, value): (&str, &str), code: &str| {
        json!({"traceId": format!("{at:032x}"), "spanId": format!("{at:016x}"), "name": f, "kind": 3, "status": {"code": 1},
            "startTimeUnixNano": 1_790_000_000_000_000_000 + 10 * at, "endTimeUnixNano": 1_790_000_000_000_000_005 + 10 * at,
            "attributes": [attribute("causet.op.f", f), attribute(key, value), attribute("http.status_code", code)]})
    };
    let (input, output) = ("causet.op.input", "causet.op.output");
    let spans = [
        span(1, "write", (input, "1"), "200"),
        span(2, "write", (input, "2"), "500"),
        span(3, "read", (output, "1"), "200"),
    ];
    let data = json!({"resourceSpans": [{"scopeSpans": [{"spans": spans}]}]}).to_string();
    for (config, code) in [("", 3), ("[spans]\ntrust = 'failure'", 0), ("[spans]\ntrust = 'success'", 1)] {
        let folder = Desk::with(&[("data", data.as_bytes()), ("causet.toml", config.as_bytes())]);
        folder.run("check data").exits(code);
    }
}

#[test]
fn a_verdict_names_the_fields_that_it_rests_on() {
    let table = "trace_id,span_id,name,start,duration_ms,verdict,region\nb1,a1,GET,1790000000000,5,green,eu\n";
    let config = format!("[traces]\ninputs = 'data'\n{RATE}[spans]\nstatus = 'verdict'\nok = 'green'");
    let absent =
        |key: &str| format!("[traces]\ninputs = 'otlp'\n[[expect]]\nthat = 'none(attribute(\"{key}\") == \"x\")'");
    let files = [
        ("data", table.to_owned()),
        ("otlp", otlp(&[FINE])),
        ("deny.toml", format!("unknown-fields = 'deny'\n{config}")),
        ("causet.toml", config),
        ("absent.toml", absent("tenant")),
        ("type.toml", absent("error.type")),
    ];
    let folder = Desk::with(&files);
    folder.run("analyze data").exits(0).says("`region`");
    folder.run("analyze data --fail-on high").exits(3).says("`region`");
    folder.run("analyze data --fail-on high --config deny.toml").exits(3).says("`region`");
    folder.run("gate -q --unknown-fields warn").exits(0).says("< 10%, if `region` does not matter");
    folder.run("gate --report json --unknown-fields warn").exits(0).says("holds if `region` does not matter");
    folder.run("gate --unknown-fields deny").exits(3).says("ignore = [\"region\"]");
    folder.run("gate --unknown-fields deny --ignore-field region").exits(0).omits("region");
    folder.run("gate --config absent.toml").exits(0).says("if `tenant` is rightly absent");
    folder.run("gate --config absent.toml --unknown-fields deny").exits(3).says("ignore = [\"tenant\"]");
    folder.run("gate --config absent.toml --unknown-fields deny --ignore-field tenant").exits(0);
    folder.run("gate --config type.toml --unknown-fields deny").exits(0).says("if `error.type` is rightly absent");
}

#[test]
fn an_error_in_the_place_of_a_page_is_a_gap() {
    let page = |at| json!({"data": [row(1, at)], "meta": {"page": at}}).to_string();
    let rows = |at| row(1, at).to_string();
    let errors = [
        r#"{"errors":["Rate limit exceeded"]}"#,
        r#"{"data":null,"meta":{},"errors":[{"code":429}]}"#,
        r#"{"data":[],"meta":{},"errors":[{"code":500}]}"#,
        r#"{"timestamp":"2026-09-21T14:13:20Z","status":503,"error":"Service Unavailable"}"#,
        r#"{"data":[],"meta":{},"message":"try again"}"#,
        "<html><body>502 Bad Gateway</body></html>",
    ];
    for (part, error) in
        [&page as &dyn Fn(u64) -> String, &rows].into_iter().flat_map(|part| errors.map(|error| (part, error)))
    {
        for at in 0..3 {
            let mut lines = vec![part(1), part(2)];
            lines.insert(at, error.to_owned());
            let text = lines.join("\n");
            assert!(content(&read(&text)).is_err(), "{text}");
        }
    }
    let like_clickhouse = r#"{"TraceId":"b1","SpanId":"a1","SpanName":"GET","SpanKind":"Server","Timestamp":1790000000,"Duration":5,"StatusCode":"Ok","SpanAttributes":{}}"#;
    let jaeger = format!("{}\n{}", errors[0], std::fs::read_to_string("testdata/traces/jaeger/cycle.json").unwrap());
    for text in [
        jaeger,
        format!("{like_clickhouse}\nCode: 241. DB::Exception"),
        json!({"data": [row(1, 1)], "errors": ["shard 2"]}).to_string(),
    ] {
        assert!(content(&read(&text)).is_err(), "{text}");
    }
    let data = read([page(1), r#"{"data":[],"meta":{}}"#.to_owned(), page(2)].join("\n"));
    assert_eq!((content(&data).err(), data.spans.len()), (None, 2));
}

#[test]
fn an_export_is_complete_only_with_its_last_page() {
    let page = |at, token: &str| json!({"spans": [row(1, at)], "nextPageToken": token}).to_string();
    let (first, last, config) = (page(1, "more"), page(2, ""), format!("[traces]\n{RATE}"));
    let files = [("first", first.as_bytes()), ("last", last.as_bytes()), ("causet.toml", config.as_bytes())];
    let folder = Desk::with(&files);
    folder.run("gate first").exits(3).says("a token for a further page");
    folder.run("gate first last").exits(0);
    folder.run("gate last first").exits(0);
    for (name, text, code) in [
        ("log", format!("{first}\n{{\"level\":\"error\",\"msg\":\"429\"}}\n"), 3),
        ("between", format!("{first}\n{{\"level\":\"error\",\"msg\":\"429\"}}\n{last}"), 3),
        ("refusal", "{\"errors\":[\"429\"]}".to_owned(), 2),
        ("foreign", "{\"spans\":[{\"other\":1}]}".to_owned(), 2),
        ("empty", "{\"spans\":[]}".to_owned(), 0),
    ] {
        folder.write(name, text);
        folder.run(&format!("gate first {name}")).exits(code);
    }
}

#[test]
#[expect(clippy::disallowed_methods, reason = "a server needs a thread")]
fn notes_have_no_control_characters_and_settings_no_passwords() {
    let table =
        "trace_id,span_id,name,start,duration_ms,status,\"a\u{1b}[2J\u{202e}\"\nb1,a1,GET,1790000000000,5,ok,1\n";
    // A server that hangs up.
    let server = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let config = format!("[traces]\ninputs = 'jaeger+http://ann:s3cret@{}'\n[analyze]\n", server.local_addr().unwrap());
    std::thread::spawn(move || server.incoming().for_each(drop));
    let folder = Desk::with(&[("da\u{7}ta", table.as_bytes()), ("login.toml", config.as_bytes())]);
    let said = folder.run("analyze da\u{7}ta --report json --color always").exits(0).says("note: ").text;
    assert!(!said.contains(['\u{1b}', '\u{7}', '\u{202e}']), "{said:?}");
    folder.run("config show --config login.toml").exits(0).says("ann:***@").omits("s3cret");
    folder.run("gate --config login.toml --report json").exits(2).omits("s3cret");
}
