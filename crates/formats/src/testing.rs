//! Test helpers: read and write by format name, and properties that every lossy format must satisfy.

use super::{OTLP_SAMPLE, Reading, Source, by_id, recognise};
use causet_traces::store::{PositionUnit, SpanStore};

pub(super) fn read(format: &str, bytes: impl Into<Vec<u8>>) -> Reading {
    let mut reading = Reading::default();
    by_id(format).unwrap().read(&mut Source::memory(bytes), &mut reading).unwrap();
    reading
}

/// The sample with every OTLP field.
pub(super) fn sample() -> SpanStore {
    let reading = read("otlp-json", OTLP_SAMPLE);
    assert!(reading.skipped.is_empty(), "{:?}", reading.skipped);
    reading.spans.finish()
}

pub(super) fn write(format: &str, store: &SpanStore) -> Vec<u8> {
    let mut bytes = Vec::new();
    by_id(format).unwrap().write_spans(store, &mut bytes).unwrap();
    bytes
}

/// Everything that a store has, as text.
pub(super) fn json(store: &SpanStore) -> String {
    String::from_utf8(write("otlp-json", store)).unwrap()
}

#[test]
fn what_a_format_can_hold_survives() {
    for (id, otlp) in [
        ("jaeger-json", include_str!("../testdata/jaeger-holds.otlp.jsonl")),
        ("zipkin-json", include_str!("../testdata/zipkin-holds.otlp.jsonl")),
    ] {
        let written = write(id, &read("otlp-json", otlp).spans.finish());
        assert_eq!(recognise(&written).unwrap().entry.id, id);
        let back = read(id, written);
        assert_eq!(back.skipped, Default::default());
        assert_eq!(json(&back.spans.finish()), otlp);
    }
}

#[test]
fn what_a_format_cannot_hold_is_lost_once() {
    for id in ["jaeger-json", "zipkin-json"] {
        let store = sample();
        let once = read(id, write(id, &store)).spans.finish();
        let twice = read(id, write(id, &once)).spans.finish();
        assert_eq!((once.len(), json(&once)), (store.len(), json(&twice)), "{id}");
    }
}

#[test]
fn every_span_knows_where_it_was_read() {
    let store = sample();
    for format in ["otlp-json", "jaeger-json", "zipkin-json"] {
        let lines = String::from_utf8(write(format, &store)).unwrap();
        let documents = serde_json::Deserializer::from_str(&lines).into_iter::<serde_json::Value>();
        let pretty: Vec<String> = documents.map(|each| format!("{:#}\n", each.unwrap())).collect();
        for text in [lines.clone(), pretty.concat()] {
            let mut reading = Reading::default();
            reading.spans.begin_input("x");
            by_id(format).unwrap().read(&mut Source::memory(text.clone()), &mut reading).unwrap();
            let store = reading.spans.finish();
            for span in store.iter() {
                let Some(("x", PositionUnit::Line, line)) = store.place(span.position()) else { panic!("{format}") };
                let from: String = text.split_inclusive('\n').skip(line as usize - 1).collect();
                let object = serde_json::Deserializer::from_str(&from).into_iter::<serde_json::Value>().next();
                let object = object.unwrap().unwrap().to_string();
                assert!(object.contains(&format!("{:016x}", span.id())), "{format}, line {line}: {object}");
            }
        }
    }
    for (format, unit) in [("otlp-proto", PositionUnit::Byte), ("parquet", PositionUnit::Row)] {
        let back = read(format, write(format, &store)).spans.finish();
        let positions: Vec<_> = back.iter().map(|span| span.position().get().unwrap()).collect();
        assert!(positions.iter().all(|position| position.0 == unit) && positions.is_sorted_by(|a, b| a.1 < b.1));
    }
}
