//! OTLP log records become events of their spans, in bounded memory, and reports quote them.

use crate::kit::logs::{START, events, load, protobuf};
use crate::kit::{Desk, attribute};
use causet_traces::store::{LoggedException, SpanLog, SpanLogs};
use serde_json::{Value, json};

const MS: u64 = 1_000_000;

/// Trace 1: span 1 on one node, and its child 2 on another, which fails. Both take 100 ms.
fn spans() -> String {
    let group = |id: u64, node: &str| {
        let span = json!({
            "traceId": format!("{:032x}", 1), "spanId": format!("{id:016x}"), "parentSpanId": format!("{:016x}", id - 1),
            "name": "append", "startTimeUnixNano": START, "endTimeUnixNano": START + 100 * MS, "status": {"code": 2 * (id - 1)},
        });
        let attributes = [attribute("service.name", "raft"), attribute("service.instance.id", node)];
        json!({"resource": {"attributes": attributes}, "scopeSpans": [{"spans": [span]}]})
    };
    format!("{}\n", json!({"resourceSpans": [group(1, "n1"), group(2, "n2")]}))
}

fn record(span: u64, ms: u64, severity: i32, body: &str) -> Value {
    json!({
        "traceId": format!("{:032x}", 1), "spanId": format!("{span:016x}"), "timeUnixNano": (START + ms * MS).to_string(),
        "severityNumber": severity, "body": {"stringValue": body},
    })
}

fn with(mut record: Value, fields: &Value) -> Value {
    record.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    record
}

fn document(records: &[Value]) -> String {
    format!("{}\n", json!({"resourceLogs": [{"scopeLogs": [{"logRecords": records}]}]}))
}

#[test]
fn records_find_their_spans_in_any_file_and_encoding() {
    let records = [record(2, 1, 17, "disk full")];
    let (spans, line, message) = (spans(), document(&records), protobuf(&[((1, 2), 17, "disk full")]));
    let pretty = serde_json::to_string_pretty(&serde_json::from_str::<Value>(&line).unwrap()).unwrap();
    let framed = [&(message.len() as u32).to_be_bytes()[..], &message].concat().repeat(2);
    let bare = json!({"resource": {}, "scopeLogs": [{"logRecords": records}]}).to_string();
    let snake = line.replace("resourceLogs", "resource_logs").replace("scopeLogs", "scope_logs");
    let forms = [line.as_bytes(), pretty.as_bytes(), &message, &framed, bare.as_bytes(), snake.as_bytes()];
    for (form, logs) in forms.into_iter().enumerate() {
        for name in ["a-before", "z-after"] {
            let data = load(&Desk::with(&[("spans", spans.as_bytes()), (name, logs)]));
            assert_eq!((events(&data, 1), events(&data, 2)), (vec![], vec!["disk full"]), "form {form}");
        }
    }
    for both in [format!("{line}{spans}"), format!("{spans}{line}")] {
        let data = load(&Desk::with(&[("both", both.as_bytes())]));
        assert_eq!((events(&data, 2), data.inputs[0].ignored.logs), (vec!["disk full"], 0));
    }
}

#[test]
fn the_reason_of_a_failure_is_its_logged_exception_or_error() {
    let exception =
        json!({"attributes": [attribute("exception.type", "Timeout"), attribute("exception.message", "no quorum")]});
    let structured =
        json!({"body": {"kvlistValue": {"values": [attribute("user", "7"), attribute("msg", "refused")]}}});
    let cases = [
        (vec![record(2, 1, 17, "first"), record(2, 2, 17, "last\n  at line 3"), record(2, 3, 9, "done")], "last"),
        (vec![record(2, 1, 13, "deprecated")], ""),
        (vec![with(record(2, 1, 13, ""), &exception), record(2, 2, 17, "gave up")], "Timeout: no quorum"),
        (vec![with(record(2, 1, 17, "can't commit"), &exception)], "can't commit: Timeout: no quorum"),
        (vec![with(record(2, 1, 0, "by name"), &json!({"severityText": "severe"}))], "by name"),
        (vec![with(record(2, 1, 0, "enum"), &json!({"severityNumber": "SEVERITY_NUMBER_FATAL"}))], "enum"),
        (vec![with(record(2, 1, 17, ""), &structured)], "refused"),
    ];
    for (mut records, expected) in cases {
        // A span that has handled its error has not failed.
        records.extend([with(record(1, 1, 17, ""), &exception), record(1, 500, 21, "exception")]);
        let folder = Desk::with(&[("all", (spans() + &document(&records)).as_bytes())]);
        let report = folder.run(&format!("analyze all --trace-id {:032x} --report json", 1)).exits(0).json();
        let rows = &report["trace"]["spans"];
        assert_eq!((&rows[0]["error"], &rows[1]["message"]), (&json!(false), &json!(expected)));
        assert!(!report.to_string().contains("event-outside-span"), "{report}");
    }
}

#[test]
fn a_waterfall_quotes_logs_and_names_nodes() {
    let records = [record(1, 5, 13, "follower lags"), record(2, 7, 9, "syncing"), record(2, 90, 17, "disk full")];
    let folder = Desk::with(&[("all", (spans() + &document(&records)).as_bytes())]);
    let ran = folder.run(&format!("analyze all --trace-id {:032x}", 1)).exits(0);
    let parts =
        ["raft/n1 append", "WARN at 5.00 ms: follower lags", "raft/n2 append ✗", "events: syncing at 7.00 ms\n"];
    assert_eq!(ran.stderr, "");
    ran.says_all(&parts).says("     disk full\n").omits("ERROR at");
}

#[test]
fn a_condition_on_the_attributes_of_logs_is_refused() {
    let config = "[traces]\ninputs = 'all'\n[[expect]]\nthat = 'none(attribute(\"log.severity\") == \"ERROR\")'\n";
    let all = spans() + &document(&[record(2, 90, 17, "disk full")]);
    let folder = Desk::with(&[("all", all.as_bytes()), ("causet.toml", config.as_bytes())]);
    folder.run("gate").exits(2).says("only events and logs have `log.severity`");
}

#[test]
fn conditions_see_the_last_logged_exception() {
    let stack = "Traceback (most recent call last):\n  File \"log.py\", line 41, in append\nDeadlock: no lock";
    let parts = [("type", "Deadlock"), ("message", "no lock\nafter 5 s"), ("stacktrace", stack)];
    let last = json!({"attributes": parts.map(|(part, text)| attribute(&format!("exception.{part}"), text))});
    let handled = json!({"attributes": [attribute("exception.type", "Refused")]});
    // Both are logged after the end of the span.
    let logs = document(&[with(record(2, 102, 17, "gave up"), &last), with(record(2, 101, 17, ""), &handled)]);
    let folder = Desk::with(&[("all", (spans() + &logs).as_bytes())]);
    folder.run("convert all --to parquet=joined").exits(0);

    for input in ["all", "joined"] {
        for (condition, code) in [
            (r#"exception.type == "Deadlock""#, 1),
            (r#"exception.message ~ "*after 5 s""#, 1),
            (r#"exception.place == "log.py:41""#, 1),
            (r#"exception.type == "Refused""#, 0),
        ] {
            folder.write("causet.toml", format!("[[expect]]\nthat = 'none({condition})'\n"));
            folder.run(&["gate", input]).assert_exit(&[code], (input, condition));
        }
    }
}

#[test]
fn a_query_by_the_index_of_a_file_sees_logs() {
    let exception = json!({"attributes": [attribute("exception.type", "Deadlock")]});
    let logs = document(&[with(record(2, 1, 17, "gave up"), &exception)]);
    let folder = Desk::with(&[("spans", spans()), ("logs", logs)]);
    folder.run("convert spans --to parquet=indexed").exits(0);
    // The index is used only if it has most of the spans.
    let more = (2..100).map(|trace| spans().replace(&format!("{:032x}", 1), &format!("{trace:032x}")));
    folder.write("more", more.collect::<String>());
    folder.run("convert more --to parquet=others").exits(0);

    for condition in ["exception.type=Deadlock", r#"text("gave up")"#] {
        folder.run(&["query", "indexed", "others", "logs", "--where", condition]).exits(0).says("1 of 198 spans");
    }
    folder.run("query indexed others logs --by exception.type").exits(0).says("Deadlock");
}

#[test]
fn an_exception_of_which_only_a_line_is_left_is_unknown() {
    let mut export: Value = serde_json::from_str(&spans()).unwrap();
    let attributes = [attribute("log.severity", "ERROR"), attribute("log.exception", true)];
    export["resourceSpans"][1]["scopeSpans"][0]["spans"][0]["events"] =
        json!([{"timeUnixNano": START + MS, "name": "Deadlock: no lock", "attributes": attributes}]);
    Desk::with(&[("spans.jsonl", export.to_string())]).expect(r#"none(exception.type == "Deadlock")"#).exits(3);
}

#[test]
fn above_the_limit_of_memory_stacks_go_first_and_a_lost_exception_is_a_dropped_event() {
    let large = || Some("x".repeat(SpanLogs::MAX_BYTES).into_boxed_str());
    let joined = |exception: LoggedException| {
        let (mut data, mut logs) = (load(&Desk::with(&[("spans", spans())])), SpanLogs::default());
        logs.add(SpanLog::new((1, 2), START, (17, ""), "gave up", Some(exception)), 0);
        data.spans.join_logs(&mut logs);
        let span = data.spans.span(1);
        (Vec::from_iter(span.events().map(|event| event.dropped_attributes)), span.dropped())
    };
    assert_eq!(joined(LoggedException { stack: large(), ..LoggedException::default() }), (vec![1], [0, 0, 0]));
    assert_eq!(joined(LoggedException { message: large(), ..LoggedException::default() }), (vec![], [0, 1, 0]));
}

#[test]
fn every_record_is_joined_or_counted() {
    let mut records: Vec<Value> = (0..100).map(|at| record(2, at, 5, &format!("step {at}"))).collect();
    records.extend([record(2, 99, 17, "disk full"), record(2, 0, 5, "step 0"), record(9, 0, 17, "elsewhere")]);
    records.push(json!({"body": {"stringValue": "started"}}));
    let malformed = [with(record(1, 0, 9, "x"), &json!({"spanId": 5})), record(1, 0, 9, "kept")];
    let logs = document(&records) + &document(&malformed);
    let folder = Desk::with(&[("spans", spans().as_bytes()), ("logs", logs.as_bytes())]);
    let data = load(&folder);
    let expected: Vec<String> = (0..9).map(|at| format!("step {at}")).chain(["disk full".to_owned()]).collect();
    assert_eq!(events(&data, 2), expected);
    assert_eq!((events(&data, 1), data.spans.span(1).dropped()), (vec!["kept"], [0, 91, 0]));
    assert_eq!(data.inputs[0].ignored.logs, 106 - 11);
    let ran = folder.run("convert spans logs --to parquet=joined").exits(0);
    let said = "11 of 106 log records joined to spans; omitted: 1 without a span id or a message, 1 whose span is not in the \
                data, 1 repeated, 91 above the limits";
    ran.warns(said).warns("1 malformed (the first: logs, line 2, ");
    // Joining them again changes nothing.
    std::fs::remove_file(folder.join("spans")).unwrap();
    let again = load(&folder);
    assert_eq!((events(&again, 2), again.spans.span(1).dropped()), (events(&data, 2), [0, 91, 0]));
}

#[test]
fn many_errors_displace_neither_the_exception_nor_the_last_one() {
    let mut records: Vec<Value> = (1..100).map(|at| record(2, at, 17, &format!("retry {at}"))).collect();
    records
        .push(with(record(2, 50, 13, "gave up"), &json!({"attributes": [attribute("exception.type", "QuotaError")]})));
    let folder = Desk::with(&[("spans", spans().as_bytes()), ("logs", document(&records).as_bytes())]);
    let data = load(&folder);
    let kept = events(&data, 2);
    assert!(kept[0].contains("QuotaError") && kept[9] == "retry 99", "{kept:?}");
}

#[test]
fn above_the_limit_of_memory_errors_are_kept() {
    let (mut logs, message) = (SpanLogs::default(), "x".repeat(480));
    for at in 1..=70_000 {
        logs.add(SpanLog::new((at.into(), 1), at, (if at % 100 == 0 { 17 } else { 9 }, ""), &message, None), 0);
    }
    let kept = logs.kept();
    let bytes: usize = kept.iter().map(SpanLog::size).sum();
    assert!((SpanLogs::MAX_BYTES - 1000..=SpanLogs::MAX_BYTES).contains(&bytes), "{bytes}");
    assert_eq!(kept.iter().filter(|record| record.time % 100 == 0).count(), 700);
    assert_eq!(logs.total(), 70_000);
}
