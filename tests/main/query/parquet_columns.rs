//! A query that reads only some columns of a Parquet file answers like one that reads all, and trusts no file wrongly.

use crate::kit::{Desk, Launch, attribute, causet, decoded_spans, export};
use causet_formats::traces::parquet::{IndexedFile, OutlineNeeds, Sweep, TraceBatch, WantedTraces, encode};
use causet_pipeline::{self as pipeline, Context, Inputs, QueryOptions};
use causet_traces::calls::Failures;
use causet_traces::store::{Any, NewSpan, OUTLINE_RULES, SpanStore, StoreBuilder};
use serde_json::json;

/// Spans of every kind and status, some of them sampled, open, or failed only by an attribute.
fn spans(count: u64, change: impl Fn(NewSpan) -> NewSpan) -> SpanStore {
    let mut builder = StoreBuilder::new();
    for id in 1..=count {
        let resource = builder.resource_of(&[("service.name", ["cart", "shop", ""][id as usize % 3])]);
        let name = builder.string(["get", "put", "", "scan"][id as usize % 4]);
        let trace_state = builder.string(if id.is_multiple_of(50) { "ot=th:c" } else { "" });
        let code =
            (builder.string("http.response.status_code"), Any::Int(if id.is_multiple_of(7) { 503 } else { 200 }));
        let attributes = builder.rows(&[code]);
        let start = 1_700_000_000_000_000_000 + id * 1_000_000_000;
        let end = if id.is_multiple_of(97) { 0 } else { start + id * id % 1009 * 1000 };
        let (trace_id, kind, status_code) = (u128::from(id / 5 + 1) << 64 | 1, id as i32 % 6, id as i32 % 11 % 3);
        let span = NewSpan { trace_id, id, name, trace_state, kind, status_code, start, end, ..NewSpan::default() };
        builder.span(change(NewSpan { resource, attributes, ..span }));
    }
    builder.finish()
}

fn has_outlines(file: &[u8], needs_outcomes: bool) -> bool {
    let path = Desk::vacant("spans.parquet");
    std::fs::write(&path, file).unwrap();
    let (Some(file), none) =
        (IndexedFile::open(&path), WantedTraces::new(Default::default(), false, Default::default()))
    else {
        return false;
    };
    let needs = OutlineNeeds { keys: Vec::new(), needs_outcomes };
    matches!(Sweep::new(&[file], &none).unwrap().read(0, Some(&needs)), Ok(TraceBatch::Outlines(_)))
}

/// Asserts that the command line, which may read outlines, reports what the library does for the whole spans.
fn assert_same_answers(name: &str, file: &[u8], conditions: &[&str]) {
    let (desk, context) = (Desk::new(), Context::default());
    let path = desk.write("spans.parquet", file);
    let data = pipeline::read(&Inputs::new([&path]), &context);
    for condition in conditions {
        let mut options = QueryOptions::default();
        options.filter.conditions.push((*condition).to_owned());
        options.by = ["service", "operation", "kind", "status"].map(str::to_owned).into();
        options.filter.since = Some("-1h".parse().unwrap());
        let expected = json!(pipeline::query(&data, &options, &context).unwrap());
        let mut command = causet(&["query", &path, "--where", condition, "--since", "-1h", "--report", "json"]);
        let found = command.args(["--by", &options.by.join(",")]).ran().json();
        assert!(expected["rows"][0]["count"].is_u64(), "{name}: {condition}");
        for part in ["rows", "inputs", "errors", "filtered", "repairs", "remarks"] {
            assert!(found[part] == expected[part], "{name}: {condition}: {part} differ");
        }
    }
}

#[test]
fn outlines_give_the_answers_of_whole_spans() {
    let file = encode(&spans(2100, |span| span), 0).unwrap();
    assert!(has_outlines(&file, false));
    let conditions = ["not 'scan'", "failed or duration > 500us", "attribute('http.response.status_code') > 500"];
    assert_same_answers("sound", &file, &conditions);
    // Without the status `ok`, no code contradicts it.
    let decided = encode(&spans(300, |span| NewSpan { status_code: span.status_code & 2, ..span }), 0).unwrap();
    assert_eq!([&file, &decided].map(|file| has_outlines(file, true)), [false, true]);
    assert_same_answers("decided", &decided, &conditions[1..2]);
}

#[test]
fn a_file_is_read_whole_unless_its_notes_are_about_exactly_its_spans() {
    let file = encode(&spans(60, |span| span), 0).unwrap();
    let mut flipped = file.clone();
    flipped[1500] ^= 1;
    let twice = |span: NewSpan| NewSpan { id: 1, trace_id: 1, start: 5, end: 9, ..span };
    let cut_id = |span: NewSpan| NewSpan { trace_id: if span.id == 1 { 1 } else { 1 << 64 | 1 }, ..span };
    let stored = |path: &str| std::fs::read(path).unwrap();
    for (name, file) in [
        ("concatenated", [&file[..], &file].concat()),
        ("cut", file[..file.len() - 20].to_vec()),
        ("flipped", flipped),
        ("duplicates", encode(&spans(60, twice), 0).unwrap()),
        ("repaired", encode(&spans(60, cut_id), 0).unwrap()),
        ("released", stored("testdata/released/94338fa/stored/traces.parquet")),
        ("rewritten", stored("testdata/cases/inputs/as-saved/pandas2.parquet")),
    ] {
        assert!(!has_outlines(&file, false), "{name}");
        assert_same_answers(name, &file, &["failed or not failed"]);
    }
    // Other programs copy the keys of the footer.
    let rules = format!("{OUTLINE_RULES:016x}");
    let footer = u32::from_le_bytes(file[file.len() - 8..][..4].try_into().unwrap()) as usize;
    assert!(!String::from_utf8_lossy(&file[file.len() - 8 - footer..]).contains(&rules));
}

/// One span for each kind, status and attribute that may decide an outcome.
fn outcomes() -> SpanStore {
    let http = [200, 302, 400, 404, 408, 429, 499, 500, 503, 504].map(|code| json!(code)).to_vec();
    let grpc = (0..=16).map(|code| json!(code)).chain(["OK", "NOT_FOUND", "UNAVAILABLE"].map(Into::into)).collect();
    let words = vec![json!(true), json!(false), json!("true"), json!(""), json!("404"), json!("timeout")];
    let families = [
        ("http.response.status_code http.status_code", http),
        ("rpc.grpc.status_code rpc.response.status_code grpc.status_code", grpc),
        (
            "error error.type db.response.status_code asgi.event.type causet.outcome.contradiction causet.outcome.undecided",
            words,
        ),
    ];

    let mut signs = Vec::new();
    for (keys, values) in families {
        for key in keys.split(' ') {
            signs.extend(values.iter().map(|value| json!({"attributes": [attribute(key, value)]})));
        }
    }
    for attributes in [vec![], vec![attribute("exception.escaped", true)], vec![attribute("exception.escaped", false)]]
    {
        signs.push(json!({"events": [{"name": "exception", "timeUnixNano": 2, "attributes": attributes}]}));
    }

    let mut spans = Vec::new();
    for (sign, variant) in signs.iter().flat_map(|sign| (0..18).map(move |variant| (sign, variant))) {
        let id = spans.len() + 1;
        let mut span = json!({
            "traceId": format!("{id:032x}"), "spanId": format!("{id:016x}"), "name": "get", "kind": variant / 3,
            "status": {"code": variant % 3}, "startTimeUnixNano": 1, "endTimeUnixNano": 2,
        });
        span.as_object_mut().unwrap().extend(sign.as_object().unwrap().clone());
        spans.push(span);
    }
    decoded_spans("otlp-json", export(&[], &spans).to_string())
}

#[test]
fn the_rules_have_not_changed_unnoticed() {
    let store = outcomes();
    let failures = Failures::new(&store);
    let mut results = Vec::from_iter(store.iter().map(|span| failures.has_failed(&store, span)));

    let defects: [fn(NewSpan) -> NewSpan; 8] = [
        |span| span,
        |span| NewSpan { id: span.id - 1, ..span },
        |span| NewSpan { id: span.id - 1, parent: span.id - 1, ..span },
        |span| NewSpan { trace_id: 1, parent: span.id - 1, ..span },
        |span| NewSpan { parent: 999, ..span },
        |span| NewSpan { start: 0, ..span },
        |span| NewSpan { end: 0, ..span },
        |span| NewSpan { end: span.start - 1, ..span },
    ];
    results.extend(defects.map(|defect| spans(4, |span| if span.id == 3 { defect(span) } else { span }).is_sound()));

    let hash = results.iter().fold(1, |hash, &result| causet_report::statistics::mixed(hash) ^ u64::from(result));
    assert!(
        [hash, OUTLINE_RULES] == [0xecc4_512c_aa29_c261, 0xce64_582f_bb26_6d93],
        "spans are judged differently now: put {hash:#x} here, and into OUTLINE_RULES"
    );
}
