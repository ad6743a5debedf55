//! One trace in the form of each exporter (`testdata/traces/exporters`).

use super::{content, read};
use crate::kit::listing;
use causet_traces::store::{Any, Rows, SpanStore};
use std::fs;

/// What every exporter keeps of each span. Some have only text as values.
fn essence(store: &SpanStore) -> Vec<String> {
    let pairs = |rows: Rows| {
        let pair = |(key, value)| match value {
            Any::Str(text) => format!("{}={}", store.text(key), store.text(text)),
            Any::Int(number) => format!("{}={number}", store.text(key)),
            Any::Double(number) => format!("{}={number}", store.text(key)),
            Any::Bool(flag) => format!("{}={flag}", store.text(key)),
            other => format!("{other:?}"),
        };
        let mut pairs: Vec<String> = store.attributes().pairs(rows).map(pair).collect();
        pairs.sort();
        pairs
    };
    let name = |id: u64| store.iter().find(|span| span.id() == id).map_or("", |span| store.text(span.name()));
    let spans = store.iter().map(|span| {
        let events: Vec<_> = span.events().map(|event| (store.text(event.name), pairs(event.attributes))).collect();
        let links: Vec<_> = span.links().map(|link| name(link.span_id)).collect();
        let (times, status) = ((span.start(), span.duration()), (span.status(), store.text(span.status_message())));
        let names = (span.service_text(), name(span.parent()), name(span.id()));
        format!("{:?}", (names, span.kind(), times, status, pairs(span.attributes()), events, links))
    });
    let mut spans: Vec<String> = spans.collect();
    spans.sort();
    spans
}

#[test]
fn every_exporter_gives_the_spans_of_otlp() {
    let expected = essence(&read(fs::read("testdata/traces/exporters/python.binpb").unwrap()).spans);
    let files = listing("testdata/traces/exporters");
    assert!(expected.len() == 3 && files.len() >= 19);
    for path in files {
        let data = read(fs::read(&path).unwrap());
        assert_eq!((content(&data).err(), data.spans.traces().len()), (None, 1), "{path:?}");
        assert_eq!(essence(&data.spans), expected, "{path:?}");
    }
}

#[test]
fn records_with_several_spans_are_taken_apart() {
    for (file, client, server) in [("zipkin-v1.json", "web", "db"), ("x-ray.json", "web", "web")] {
        let data = read(fs::read(format!("fuzz/corpus/span-json/{file}")).unwrap());
        let [parent, child] = [0, 1].map(|at| data.spans.span(at));
        assert_eq!((data.spans.len(), parent.service_text(), child.service_text()), (2, client, server));
        assert_eq!((child.parent(), parent.status_number(), child.status_number()), (parent.id(), 0, 2));
        assert!(parent.start() < child.start() && child.end() < parent.end());
    }
}

#[test]
fn the_unit_of_a_duration_is_stated_or_that_of_the_start() {
    let duration = |name: &str, start: &str, value: &str| {
        let data = read(format!("trace_id,span_id,name,start,{name}\na,1e5,get,{start},{value}\n"));
        content(&data).map(|_| (data.spans.span(0).id(), data.spans.span(0).duration()))
    };
    for (name, start, value) in [
        ("duration", "1772359200000", "1500"),
        ("duration", "1772359200.5", "1.5"),
        ("Duration (ms)", "2026-03-01 10:00:00", "1500"),
        ("duration", "2026-03-01 10:00:00", "1.5s"),
        ("end", "2026-03-01T10:00:00Z", "2026-03-01T10:00:01.5Z"),
    ] {
        assert_eq!(duration(name, start, value), Ok((0x1e5, 1_500_000_000)), "{name} {start} {value}");
    }
    for start in ["2026-03-01 10:00:00", "1772359200", "17"] {
        assert!(duration("duration", start, "1500").unwrap_err().contains("_ms`"), "{start}");
    }
}

#[test]
fn unknown_json_is_compared_with_the_closest_format() {
    for (text, expected) in [
        (
            r#"{"resourceSpan":[{"resource":{},"scopeSpans":[]}]}"#,
            "otlp-json: expected the field `resourceSpans`, found `resourceSpan`",
        ),
        (r#"{"process":1,"what":"read","call":1,"return":2}"#, "jsonl: expected the field `f`"),
        (
            r#"{"trace_id":"a","span_id":"b","parent_span_id":"","start_time":1}"#,
            "span-json: expected the field `name`",
        ),
        ("INFO: 'GET' : a1 b1 SERVER [tracer: app:] AttributesMap{}\n", "logging-otlp"),
    ] {
        let problem = content(&read(text)).unwrap_err();
        assert!(problem.contains(expected), "{problem}");
    }
}
