//! Tables of spans: a field that marks failures or parents is understood, or no gate passes.

use super::{content, read};
use crate::kit::Desk;
use causet_pipeline::Data;

/// Four spans of one trace, with one more column; as CSV and as JSON lines.
fn tables(column: &str, cells: [&str; 4]) -> [String; 2] {
    let rows = || cells.iter().zip(1..).map(|(cell, id)| (cell, id, if id > 1 { "a1" } else { "" }));
    let csv = rows().map(|(cell, id, parent)| format!("b1,a{id},{parent},GET,1790000000000,5,{cell}\n"));
    let json = rows().map(|(cell, id, parent)| {
        let value = serde_json::from_str(cell).unwrap_or_else(|_| serde_json::Value::from(*cell));
        let fields =
            format!(r#""trace_id":"b1","span_id":"a{id}","parent_id":"{parent}","name":"GET","start":1790000000000"#);
        format!("{{{fields},\"duration_ms\":5,\"{column}\":{value}}}\n")
    });
    [format!("trace_id,span_id,parent_id,name,start,duration_ms,{column}\n{}", csv.collect::<String>()), json.collect()]
}

fn failed(data: &Data) -> Vec<bool> {
    data.spans.iter().map(|span| span.has_failed()).collect()
}

/// A letter for each span: `f` if it failed, `?` if it is undecided, and `s` if it succeeded.
fn outcomes(data: &Data) -> String {
    assert_eq!(content(data).err(), None);
    data.spans
        .iter()
        .map(|span| {
            if span.has_failed() {
                'f'
            } else if span.is_undecided() {
                '?'
            } else {
                's'
            }
        })
        .collect()
}

#[test]
fn documented_flags_and_statuses_decide_and_no_others() {
    for (column, cells, expected) in [
        ("has_error", ["true", "false", "", "1"], "fssf"),
        ("isError", ["True", "False", "0", "yes"], "fssf"),
        ("error", ["connection refused", "", "null", "1"], "fssf"),
        ("FAILED", ["Y", "N", "0.0", "1.0"], "fssf"),
        ("success", ["false", "true", "NaN", "0"], "fs?f"),
        ("status", ["FAILED", "success", "completed", "timeout"], "fs?f"),
        ("status", ["STATUS_CODE_ERROR", "StatusCode.OK", "Unset", "internal_error"], "fss?"),
        ("status", ["503 Service Unavailable", "200 OK", "404", "500.0"], "fs?f"),
        ("status", ["ok", "degraded", "", "NOT_OK"], "s???"),
        ("status", ["true", "false", "NOT_FOUND", "!ok"], "????"),
        ("status", ["0", "1", "2", "14"], "????"),
        ("statusCode", ["14.0", "0.0", "1", "2"], "f??f"),
        ("status_code", ["UNAVAILABLE", "OK", "", "DEADLINE_EXCEEDED"], "fs?f"),
        ("event.outcome", ["failure", "success", "unknown", ""], "fs??"),
        ("http_status", ["500", "200", "404", "0"], "fss?"),
        ("grpc_status", ["14", "0", "NOT_FOUND", "99"], "fss?"),
        ("attributes.success", ["false", "true", "", "false"], "????"),
        ("tag", ["broken", "fine", "", "true"], "????"),
        ("exit_code", ["0", "137", "0", "0"], "????"),
    ] {
        tables(column, cells).iter().for_each(|table| assert_eq!(outcomes(&read(table)), expected, "{table}"));
    }
}

#[test]
fn fields_that_contradict_each_other_decide_nothing() {
    for (fields, expected) in [
        (r#""status":"ok","http_status":500"#, '?'),
        (r#""status":"ok","error":"refused""#, '?'),
        (r#""status":"ok","attributes":{"error":true}"#, '?'),
        (r#""status":"error","success":true"#, '?'),
        (r#""status":"unset","http_status":500"#, 'f'),
        (r#""status":"error","http_status":200"#, 'f'),
        (r#""status":"ok","http_status":0"#, 's'),
    ] {
        let data = second(&format!(r#""start":1790000000000,"duration_ms":5,{fields}"#));
        assert_eq!(outcomes(&data).pop(), Some(expected), "{fields}");
    }
}

#[test]
fn parents_are_found_by_their_values() {
    let table = |column: &str, [first, second, third]: [&str; 3]| {
        let rows = [("1234567890123456", first), ("2234567890123456", second), ("aa34567890123456", third)];
        let rows = rows.map(|(id, cell)| format!("b1,{id},{cell},GET,1790000000000,5\n"));
        read(format!("trace_id,span_id,{column},name,start,duration_ms\n{}", rows.concat()))
    };
    let expected = content(&table("parent_id", ["", "1234567890123456", "2234567890123456"])).unwrap();
    assert!(expected.contains(r#""parentSpanId":"2234567890123456""#));
    for (column, root) in [("caller_span", ""), ("ParentSpan", "-1"), ("from", "root"), ("psid", "0")] {
        let data = table(column, [root, "1234567890123456", "2234567890123456"]);
        let parents: Vec<u64> = data.spans.iter().map(|span| span.parent()).collect();
        assert_eq!(
            (content(&data).err(), parents),
            (None, vec![0, 0x1234_5678_9012_3456, 0x2234_5678_9012_3456]),
            "{column}"
        );
    }
    assert!(content(&table("parent_name", ["", "GET /a", "GET /b"])).unwrap_err().contains("may have the parents"));
    assert!(table("retries", ["1", "2", "3"]).spans.iter().all(|span| span.parent() == 0));
}

/// A span that is whole, and one with these fields.
fn second(fields: &str) -> Data {
    let row = |id, fields| format!(r#"{{"trace_id":"b1","span_id":"{id}","name":"GET",{fields}}}"#);
    read(format!("{}\n{}\n", row("a1", r#""start":1790000000000,"duration_ms":5"#), row("a2", fields)))
}

#[test]
fn no_shape_of_a_record_hides_its_failure() {
    for fields in [
        r#""start":1790000000000,"status":"error","message":"timed out""#,
        r#""timestamp":1790000000000,"status":"error""#,
        r#""start":1790000000000,"duration_ms":5,"status":{"Error":{"description":"refused"}}"#,
        r#""start":1790000000000,"duration_ms":5,"status":{"value":"error"}"#,
        r#""start":1790000000000,"duration_ms":5,"status":{"code":200,"error":true}"#,
        r#""start":1790000000000,"duration_ms":5,"status_code":503,"http.status_code":null"#,
        r#""start":1790000000000,"duration_ms":5,"status":200,"http_status":500"#,
        r#""start":1790000000000,"duration_ms":5,"status":404,"http_status":500"#,
    ] {
        assert_eq!(failed(&second(fields)), [false, true], "{fields}");
    }
    assert_eq!(failed(&second(r#""timestamp":1790000000000,"status":"error","message":"a line of a log""#)), [false]);
    let like_datadog =
        "trace_id,span_id,name,resource,start,duration,status\n1,101,GET,/cart,1790000001000000000,9,ERROR\n";
    let like_google = r#"{"traceId":"b1","spans":[{"spanId":"1","name":"GET","startTime":1790000000,"endTime":1790000001,"error":true}]}"#;
    [like_datadog, like_google].into_iter().for_each(|table| assert_eq!(failed(&read(table)), [true], "{table}"));
}

#[test]
fn what_only_looks_like_a_failure_is_none() {
    for (fields, spans) in [
        (r#""start":1790000000000,"duration_ms":5,"status":"ok","http_status":0"#, 2),
        (r#""start":1790000000000,"duration_ms":5,"status":{"code":"OK","error":{}}"#, 2),
        (r#""start":1790000000000,"duration_ms":5,"events_name":"exception""#, 2),
        (r#""start_time":1790000000000,"level":"info","msg":"report built""#, 1),
        (r#""timestamp":1790000000000,"text":"cache miss","status":"warn""#, 1),
    ] {
        let data = second(fields);
        assert_eq!((content(&data).err(), failed(&data)), (None, vec![false; spans]), "{fields}");
    }
}

#[test]
fn of_two_times_the_one_with_the_more_exact_name_counts() {
    for fields in [
        r#""timestamp":1790000000900,"start_time_ms":1790000000000,"end_time_ms":1790000000900"#,
        r#""start_ns":1790000000000000000,"latency":900,"duration_ms":900"#,
        r#""timestamp":1790000000000,"start_ms":0,"duration_ms":900"#,
    ] {
        assert_eq!(second(fields).spans.span(1).duration(), 900_000_000, "{fields}");
    }
    let datadog = r#"[{"trace_id":1,"span_id":101,"resource":"GET","start":1790000001000000000,"duration":900000000,
        "meta":{},"metrics":{"duration":900}}]"#;
    assert_eq!(read(datadog).spans.span(0).duration(), 900_000_000);
}

#[test]
fn a_mapping_decides_in_its_own_table_and_its_flags_in_all() {
    let ids = r#""trace_id":"b1","span_id":"a1","name":"GET","start":1790000000000"#;
    let azure = r#""timestamp":"2026-09-21T14:13:01Z","id":"a1","name":"GET","success":true,"duration":9,"itemType":"request",
        "operation_Id":"b1","declined":true"#;
    for (mapping, fields, code, text) in [
        ("duration = 'took_ms'", format!(r#"{ids},"took_ms":900,"end":1790000000000"#), 3, "is 900ms"),
        ("duration = 'took'\nduration-unit = 'us'", format!(r#"{ids},"duration":900"#), 1, "900ms"),
        ("error = 'declined'", azure.to_owned(), 1, "100"),
        ("ignore = 'failed'", azure.replace("declined", "failed"), 0, "holds"),
        ("failed = 'NACK'", format!(r#"{ids},"duration":9,"status":"ACK""#), 3, "list it in `ok` or `failed`"),
        ("ok = ['2xx', '404']", format!(r#"{ids},"duration":9,"status":204"#), 0, "holds"),
        ("ok = ['2xx', '404']", format!(r#"{ids},"duration":9,"status":400"#), 1, "100"),
        ("duration = 'took_ms'", format!(r#"{ids},"took_ms":null,"end":1790000000900"#), 1, "900ms"),
        ("error = 'brokn'", format!(r#"{ids},"duration":9,"broken":true"#), 3, "did you mean `broken`?"),
        ("error = 'broken'", format!(r#"{ids},"duration":9"#), 0, "no span has a value in `broken`"),
    ] {
        let config = format!(
            "[traces]\ninputs = 'own.jsonl'\n[[expect]]\nthat = 'errors.rate < 1% and latency.max < \"500ms\"'\n[spans]\n{mapping}\n"
        );
        let files = [("causet.toml", config.as_bytes()), ("own.jsonl", &format!("{{{fields}}}").into_bytes())];
        Desk::with(&files).run("gate").exits(code).says(text);
    }
}

#[test]
fn small_ids_and_references_are_parents_or_reported() {
    let table = |more: &str| {
        let row = |id, more| {
            format!(r#"{{"trace_id":"b1","span_id":"{id}","name":"GET","start":1790000000000,"duration_ms":5{more}}}"#)
        };
        read(format!("{}\n{}\n", row(1, String::new()), row(2, format!(",{more}"))))
    };
    let header = format!(r#""traceparent":"00-{:032x}-{:016x}-01""#, 0xb1, 1);
    for more in [r#""caller":"1""#, r#""caused_by":["1"]"#, r#""refs":[{"type":"CHILD_OF","id":"1"}]"#, &header] {
        let data = table(more);
        assert_eq!((content(&data).err(), data.spans.span(1).parent()), (None, 1), "{more}");
    }
    assert!(content(&table(r#""above":1"#)).unwrap_err().contains("may have the parents"));
    assert_eq!(content(&table(r#""caller":"main.go:12""#)).err(), None);
}

const OWN: &str = "req,hop,via,app,endpoint,begin,took,verdict,db_errors
order-17-berlin,0.1,,web,/order,1790000000000,40,red,0
order-17-berlin,0.1.1,0.1,stock,/reserve,1790000000005,30,red,0
order-18-berlin,0.1,,web,/order,1790000001000,20,green,1
order-18-berlin,0.1.1,0.1,stock,/reserve,1790000001005,10,green,0
";

#[test]
fn a_mapping_names_the_fields_for_every_verb() {
    let mapping = "[traces]\ninputs = \"own.csv\"\n[[expect]]\nthat = 'errors.rate == 50% and latency.max == \"40ms\"'\n[spans]\n\
        trace-id = \"req\"\nspan-id = \"hop\"\nparent = \"via\"\nservice = \"app\"\nname = \"endpoint\"\nstart = \"begin\"\n\
        duration = \"took\"\nduration-unit = \"ms\"\nstatus = \"verdict\"\n";
    let nested = r#"{"at":{"req":"order-19"},"hop":"x","endpoint":"/order","begin":"2026-09-21T14:13:20Z","took":7,"verdict":"red"}"#;
    let complete = format!("{mapping}failed = \"red\"\nok = \"green\"\nignore = \"db_errors\"\n");
    let files = [
        ("own.csv", OWN.to_owned()),
        ("own.jsonl", nested.replace(r#""hop""#, r#""app":"shop","hop""#)),
        ("no-app.jsonl", nested.to_owned()),
        ("nested.toml", complete.replace("\"req\"", "\"at.req\"")),
        ("words.toml", mapping.to_owned()),
        ("flag.toml", format!("{mapping}ok = \"green\"\n")),
        ("typo.toml", format!("{complete}error = \"db_erors\"\n")),
        ("slip.toml", complete.replace("\"red\"", "\"rde\"").replace("== 50%", "< 1%")),
        ("causet.toml", complete),
    ];
    let folder = Desk::with(&files);
    folder.run("gate").exits(0);
    folder.run("analyze own.csv").exits(0).says_all(&["4 spans", "2 traces", "2 (50.0 %) failed"]);
    folder.run("analyze own.jsonl --config nested.toml").exits(0).says("1 span").says("(100.0 %) failed");
    folder.run("analyze no-app.jsonl --config nested.toml").exits(3).says("no span has a value in `app`");
    folder.run("query own.csv --by service --report csv").exits(0).says("stock,2,1,");
    folder.run("diff own.csv own.csv").exits(0);
    folder.run("convert own.csv --to zipkin-json").exits(0).says("/reserve");
    folder.run("analyze own.csv --no-config").exits(2).says("unknown format");
    folder.run("config show").exits(0).says("[spans]\ntrace-id = \"req\"");
    folder.run("analyze own.csv --config words.toml --fail-on high").exits(3).says("`status` is \"red\"");
    folder.run("gate --config flag.toml").exits(3).says("`db_errors` is 1");
    folder.run("gate --config slip.toml").exits(3).says("`status` is \"red\"");
    folder.run("gate --config typo.toml").exits(3).says("did you mean `db_errors`?");
}

#[test]
fn init_proposes_a_mapping_that_reads_the_table() {
    let table = OWN.replace("took", "took_ms").replace(",0.1", ",a.1");
    let folder = Desk::with(&[("own.csv", table.as_bytes())]);
    let keys = [
        "trace-id = \"req\"",
        "span-id = \"hop\"",
        "parent = \"via\"",
        "error = \"db_errors\"",
        "it has \"green\", \"red\"",
    ];
    folder.run("init --from own.csv").exits(0).says_all(&keys);
    let config = folder.read("causet.toml");
    folder.write("causet.toml", config + "failed = \"red\"\n");
    folder.run("analyze own.csv --strict").exits(0).says("4 spans").says("3 (75.0 %) failed");
    folder.run("gate").exits(1);
}
