//! The exports of vendors and profilers give the spans that they describe.

use super::{content, read};
use crate::kit::encoded;
use causet_pipeline::Data;
use serde_json::{Value, json};

/// A line for each span: its parent, service, name, kind, duration in microseconds, and why it failed.
fn outline(data: &Data) -> Vec<String> {
    content(data).unwrap();
    let store = &data.spans;
    let line = |span: causet_traces::store::StoredSpan<'_>| {
        let parent = store.iter().find(|other| (other.trace_id(), other.id()) == (span.trace_id(), span.parent()));
        let parent = parent.map_or(if span.parent() == 0 { "-" } else { "missing" }, |parent| parent.name_text());
        let failure =
            if span.has_failed() { format!(" failed: {}", store.text(span.status_message())) } else { String::new() };
        format!(
            "{parent} > {} {} {:?} {}{failure}",
            span.service_text(),
            span.name_text(),
            span.kind(),
            span.duration() / 1000
        )
    };
    store.iter().map(line).collect()
}

const ORDER: [&str; 2] = ["- > web POST /order Server 40000", "POST /order > web SELECT Client 2500 failed: refused"];

/// A document as it is, indented, and with so many copies of its spans that it does not end in the first bytes.
fn assert_forms(document: &Value, list: &str, expected: &[&str]) {
    let mut large = document.clone();
    let items = large.pointer_mut(list).unwrap().as_array_mut().unwrap();
    *items = items.iter().cycle().take(items.len() * (70_000 / json!(items).to_string().len() + 1)).cloned().collect();
    for text in [document.to_string(), format!("{document:#}"), large.to_string()] {
        assert_eq!(outline(&read(&text)), expected, "{}", &text[..text.len().min(300)]);
    }
}

#[test]
fn datadog_as_tracers_send_it_and_as_the_search_returns_it() {
    let agent = json!([[
        {"trace_id": 17_000_000_000_000_000_001_u64, "span_id": 18_000_000_000_000_000_002_u64, "parent_id": 0, "name": "flask.request",
         "resource": "POST /order", "service": "web", "type": "web", "start": 1_790_000_000_000_000_000_u64, "duration": 40_000_000, "error": 0},
        {"trace_id": 17_000_000_000_000_000_001_u64, "span_id": 7, "parent_id": 18_000_000_000_000_000_002_u64, "name": "postgres.query",
         "resource": "SELECT", "service": "web", "type": "sql", "start": 1_790_000_000_001_000_000_u64, "duration": 2_500_000, "error": 1,
         "meta": {"error.message": "refused"}},
    ]]);
    assert_forms(&agent, "", &ORDER);
    // As the test agent indents its snapshots.
    let snapshot = format!("[[\n  {:#}],\n[\n     {:#}]]\n", agent[0][0], agent[0][1]);
    assert_eq!(outline(&read(snapshot)), ORDER);
    let event = |attributes: Value| json!({"id": "AYkG", "type": "spans", "attributes": attributes});
    let mut search = json!({"data": [
        event(json!({"trace_id": "1376633447483012831", "span_id": "12174885344805365765", "parent_id": "0", "service": "web",
            "resource_name": "POST /order", "start_timestamp": "2026-09-21T14:13:20Z", "end_timestamp": "2026-09-21T14:13:20.04Z",
            "custom": {"span": {"kind": "server"}, "http": {"status_code": "200"}}, "tags": ["env:prod"]})),
        event(json!({"trace_id": "1376633447483012831", "span_id": "42", "parent_id": "12174885344805365765", "service": "web",
            "resource_name": "SELECT", "start_timestamp": "2026-09-21T14:13:20.001Z", "end_timestamp": "2026-09-21T14:13:20.003Z",
            "type": "sql", "status": "error", "custom": {"duration": 2_500_000, "error": {"message": "refused"}}})),
    ], "meta": {"status": "done"}});
    assert_forms(&search, "/data", &ORDER);
    assert_eq!(read(search.to_string()).spans.traces(), [1_376_633_447_483_012_831]);
    search["meta"]["status"] = json!("timeout");
    assert!(content(&read(search.to_string())).unwrap_err().contains("may be partial"));
}

#[test]
fn signoz_as_rows_of_its_table_and_of_its_api() {
    let trace = "9027c4d1c386bbc4cd613e30d8f16adf";
    let rows = [
        json!({"timestamp": "2026-09-21 14:13:20.000000000", "trace_id": trace, "span_id": "9e2feb89414c343c", "parent_span_id": "",
            "name": "POST /order", "kind": 2, "kind_string": "Server", "duration_nano": "40000000", "status_code": 0,
            "status_code_string": "Unset", "has_error": false, "resources_string": {"service.name": "web"}, "links": "[]"}),
        json!({"timestamp": "2026-09-21 14:13:20.001000000", "trace_id": trace, "span_id": "c2ce6f447ed4d57b", "name": "SELECT",
            "parent_span_id": "9e2feb89414c343c", "kind_string": "Client", "duration_nano": 2_500_000, "has_error": true,
            "status_message": "refused", "resource_string_service$$name": "web", "attributes_string": {"db.system": "postgresql"},
            "events": [r#"{"name":"retry","timeUnixNano":1790000000002000000,"attributeMap":{"attempt":"2"}}"#],
            "links": format!(r#"[{{"traceId":"{trace}","spanId":"9e2feb89414c343c","refType":"CHILD_OF"}}]"#)}),
    ];
    assert_forms(&json!(rows), "", &ORDER);
    let text = content(&read(json!(rows).to_string())).unwrap();
    assert!(
        ["db.system", "retry", "attempt"].iter().all(|part| text.contains(part)) && !text.contains("links"),
        "{text}"
    );
    let list = rows.map(|mut row| json!({"timestamp": row.as_object_mut().unwrap().remove("timestamp"), "data": row}));
    assert_forms(
        &json!({"status": "success", "data": {"result": [{"queryName": "A", "list": list}]}}),
        "/data/result/0/list",
        &ORDER,
    );
}

#[test]
fn application_insights_as_its_api_and_its_portal_return_it() {
    let expected = [ORDER[0], "POST /order > web SELECT Client 2500 failed: "];
    let names =
        "timestamp id name success resultCode duration itemType type operation_Id operation_ParentId cloud_RoleName";
    let columns = Vec::from_iter(names.split(' ').map(|name| json!({"name": name, "type": "string"})));
    let rows = json!([
        [
            "2026-09-21T14:13:20Z",
            "|Kx3v9TqLm2A=.4e1_",
            "POST /order",
            "True",
            "200",
            40,
            "request",
            "",
            "Kx3v9TqLm2A",
            "Kx3v9TqLm2A",
            "web"
        ],
        [
            "2026-09-21T14:13:20.001Z",
            "|Kx3v9TqLm2A=.4e1_1.",
            "SELECT",
            "False",
            "208",
            2.5,
            "dependency",
            "SQL",
            "Kx3v9TqLm2A",
            "|Kx3v9TqLm2A=.4e1_",
            "web"
        ],
        [
            "2026-09-21T14:13:20.002Z",
            null,
            null,
            null,
            null,
            null,
            "trace",
            "",
            "Kx3v9TqLm2A",
            "|Kx3v9TqLm2A=.4e1_",
            "web"
        ],
    ]);
    let mut response = json!({"tables": [{"name": "PrimaryResult", "columns": columns, "rows": rows}]});
    assert_forms(&response, "/tables/0/rows", &expected);
    response["error"] = json!({"code": "PartialError"});
    assert!(content(&read(response.to_string())).unwrap_err().contains("PartialError"));
    let workspace = "TimeGenerated [UTC],Id,Name,Success,ResultCode,DurationMs,OperationId,ParentId,AppRoleName,Type\n\
        \"9/21/2026, 2:13:20.000 PM\",1234567890123456,POST /order,true,200,40,9027c4d1c386bbc4cd613e30d8f16adf,,web,AppRequests\n\
        \"9/21/2026, 2:13:20.001 PM\",c2ce6f447ed4d57b,SELECT,false,,2.5,9027c4d1c386bbc4cd613e30d8f16adf,1234567890123456,web,AppDependencies\n";
    assert_eq!(outline(&read(workspace)), expected);
    assert_eq!(read(workspace).spans.span(0).start(), 1_790_000_000_000_000_000);
}

#[test]
fn cloud_trace_and_x_ray() {
    let google = json!({"traces": [{"projectId": "shop", "traceId": "9027c4d1c386bbc4cd613e30d8f16adf", "spans": [
        {"spanId": "11398588156636574780", "kind": "RPC_SERVER", "name": "POST /order", "startTime": "2026-09-21T14:13:20Z",
         "endTime": "2026-09-21T14:13:20.04Z", "labels": {"g.co/gae/app/module": "web", "/http/status_code": "200"}},
        {"spanId": "12", "parentSpanId": "11398588156636574780", "kind": "RPC_CLIENT", "name": "SELECT", "startTime": "2026-09-21T14:13:20.001Z",
         "endTime": "2026-09-21T14:13:20.0035Z", "labels": {"service.name": "web", "/error/message": "refused"}},
    ]}]});
    assert_forms(&google, "/traces", &ORDER);
    assert_forms(&google, "/traces/0/spans", &ORDER);
    let segment = json!({"id": "9e2feb89414c343c", "name": "web", "trace_id": "1-9027c4d1-c386bbc4cd613e30d8f16adf", "start_time": 1_790_000_000.0,
        "end_time": 1_790_000_000.04, "subsegments": [{"id": "c2ce6f447ed4d57b", "name": "SELECT", "namespace": "remote", "fault": true,
        "start_time": 1_790_000_000.001, "end_time": 1_790_000_000.003_5, "cause": {"exceptions": [{"message": "refused"}]}}]});
    let trace = json!({"Id": "1-9027c4d1-c386bbc4cd613e30d8f16adf", "Segments": [{"Id": "9e2feb89414c343c", "Document": segment.to_string()}]});
    let expected = ["- > web web Server 40000", "web > web SELECT Client 2500 failed: refused"];
    let mut response = json!({"Traces": [trace], "UnprocessedTraceIds": []});
    assert_forms(&response, "/Traces", &expected);
    assert_forms(&response["Traces"][0], "/Segments", &expected);
    response["UnprocessedTraceIds"] = json!(["1-9027c4d1-000000000000000000000001"]);
    response["Traces"][0]["LimitExceeded"] = json!(true);
    assert_eq!(read(response.to_string()).inputs[0].skipped.total(), 2);
}

#[test]
fn chrome_slices_nest_by_thread_and_by_id() {
    let events = json!([
        {"ph": "X", "name": "parse", "pid": 1, "tid": 1, "ts": 0, "dur": 30},
        {"ph": "B", "name": "build", "pid": 1, "tid": 1, "ts": 0},
        {"ph": "s", "name": "post", "id": 9, "pid": 1, "tid": 1, "ts": 20},
        {"ph": "X", "name": "link", "pid": 1, "tid": 1, "ts": 30, "dur": 50.5, "args": {"error": "no symbol"}},
        {"ph": "i", "name": "cache miss", "pid": 1, "tid": 1, "ts": 40},
        {"ph": "E", "pid": 1, "tid": 1, "ts": 100},
        {"ph": "f", "name": "post", "id": 9, "pid": 1, "tid": 2, "ts": 22},
        {"ph": "X", "name": "task", "pid": 1, "tid": 2, "ts": 25, "dur": 10},
        {"ph": "b", "name": "fetch", "cat": "net", "id": "0x1", "pid": 1, "tid": 1, "ts": 5},
        {"ph": "b", "name": "dns", "cat": "net", "id": "0x1", "pid": 1, "tid": 2, "ts": 6},
        {"ph": "e", "name": "dns", "cat": "net", "id": "0x1", "pid": 1, "tid": 2, "ts": 8},
        {"ph": "e", "name": "fetch", "cat": "net", "id": "0x1", "pid": 1, "tid": 1, "ts": 205},
        {"ph": "C", "name": "heap", "pid": 1, "ts": 7, "args": {"bytes": 1}},
        {"ph": "M", "name": "process_name", "pid": 1, "args": {"name": "cc"}},
    ]);
    let expected = [
        "build > cc parse Unspecified 30",
        "- > cc build Unspecified 100",
        "build > cc link Unspecified 50 failed: no symbol",
        "- > cc task Unspecified 10",
        "- > cc fetch Unspecified 200",
        "fetch > cc dns Unspecified 2",
    ];
    let wrapped = json!({"otherData": {"list": [1]}, "traceEvents": events, "samples": [{"ts": 1}]});
    for text in
        [events.to_string(), events.to_string().replace(']', ",\n"), wrapped.to_string(), format!("{wrapped:#}")]
    {
        let data = read(&text);
        assert_eq!(outline(&data), expected, "{text}");
        let link = data.spans.span(3).links().next().unwrap();
        assert_eq!((link.span_id, data.spans.span(2).events().count()), (data.spans.span(0).id(), 1));
    }
    assert!(content(&read(&wrapped.to_string()[..400])).unwrap_err().contains("the file is cut"));
}

#[test]
fn a_chrome_event_is_read_alike_wherever_it_stands() {
    let plain = r#"{"ph":"X","name":"plain","pid":1,"tid":2,"ts":1,"dur":1}"#;
    let at_both_ends =
        |event: &str| [format!("[{event},\n{plain}]"), format!("[{plain},\n{event}]")].map(|text| read(&text));

    for (fields, reason) in
        [(r#""dur":null"#, "expected microseconds in `dur`"), (r#""x":1,"x":1"#, "duplicate field `x`")]
    {
        for data in at_both_ends(&format!(r#"{{"ph":"X","pid":1,"tid":1,"ts":5,{fields}}}"#)) {
            assert!(content(&data).unwrap_err().contains(reason), "{fields}");
        }
    }

    let ids = json!({"traceId": format!("{:032x}", 7), "spanId": format!("{:016x}", 8)});
    for data in at_both_ends(&json!({"ph": "X", "Name": "own", "pid": 1, "ts": 5, "Dur": 2, "args": ids}).to_string()) {
        let span = data.spans.iter().find(|span| span.name_text() == "own").unwrap();
        assert_eq!((span.trace_id(), span.id(), span.duration()), (7, 8, 2_000));
    }
}

#[test]
fn a_timeline_that_was_converted_has_its_ids_and_times() {
    let original = read(std::fs::read("testdata/cases/inputs/store-exports/flag.csv").unwrap());
    let timeline = encoded("perfetto", &original.spans);
    let facts = |data: &Data| {
        let of = |span: causet_traces::store::StoredSpan<'_>| {
            (
                (span.trace_id(), span.id(), span.parent()),
                span.start(),
                span.end(),
                span.service_text().to_owned(),
                span.has_failed(),
            )
        };
        data.spans.iter().map(of).collect::<Vec<_>>()
    };
    assert_eq!(facts(&read(timeline)), facts(&original));
}
