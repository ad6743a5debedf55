//! The quirks of OTLP JSON, and the examples and writers of all formats.

use crate::kit::{decoded, encoded};
use causet_formats::{self as formats, Reading};
use causet_traces::store::SpanStore;
use serde_json::Value;
use std::fs;

/// Checks one expectation of a quirk.
fn judge_quirk(quirk: &Value) -> Result<(), String> {
    let reading = decoded("otlp-json", quirk["input"].as_str().unwrap());
    let (spans, skipped) = (reading.spans.len(), reading.skipped.total());
    let fine = match quirk["expect"].as_str().unwrap() {
        "span" => spans >= 1 && skipped == 0,
        "skip" => spans == 0 && skipped == 1,
        "span-or-skip" => spans as u64 + skipped > 0,
        "none" => spans == 0 && skipped == 0,
        other => return Err(format!("unknown expectation {other}")),
    };
    if !fine {
        return Err(format!("{spans} spans, {:?}", reading.skipped));
    }
    if let Some(count) = quirk["spans"].as_u64()
        && spans as u64 + skipped != count
    {
        return Err(format!("{spans} spans and {skipped} skipped, expected {count}"));
    }
    let written = encoded("otlp-json", &reading.spans.finish());
    let written: Value = serde_json::from_slice(&written).unwrap_or_default();
    let span = &written["resourceSpans"][0]["scopeSpans"][0]["spans"][0];
    for (field, want) in quirk["want"].as_object().into_iter().flatten() {
        if span[field] != *want {
            return Err(format!("{field} is {}, expected {want}", span[field]));
        }
    }
    if !quirk["want_attr"].is_null() && span["attributes"][0]["value"] != quirk["want_attr"] {
        return Err(format!("the attribute is {}", span["attributes"][0]["value"]));
    }
    Ok(())
}

#[test]
fn every_quirk_becomes_what_it_should() {
    let quirks = fs::read_to_string("crates/formats/testdata/otlp-quirks.jsonl").unwrap();
    let wrong: Vec<String> = quirks
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).unwrap())
        .filter_map(|quirk| judge_quirk(&quirk).err().map(|reason| format!("{}: {reason}", quirk["name"])))
        .collect();
    assert_eq!(quirks.lines().count(), 57);
    assert_eq!(wrong, Vec::<String>::new());
}

#[test]
fn every_format_that_writes_reads_back_what_it_wrote() {
    let sample = fs::read("testdata/traces/otlp/sample.jsonl").unwrap();
    let spans = decoded("otlp-json", sample).spans.finish();
    let json = |reading: Reading| {
        let bytes = encoded("otlp-json", &reading.spans.finish());
        String::from_utf8(bytes).unwrap()
    };
    let expected = json(decoded("otlp-json", fs::read("testdata/traces/otlp/sample.jsonl").unwrap()));
    let writers = formats::ALL.iter().filter(|format| matches!(format.writes, formats::Writes::Spans(_)));
    for format in writers.filter(|format| format.loses.is_empty()) {
        let bytes = encoded(format.entry.id, &spans);
        let id = format.entry.id;
        assert_eq!(formats::recognise(&bytes).map(|format| format.entry.id), Some(id));
        let back = decoded(id, bytes);
        assert!(back.skipped.is_empty(), "{id}: {:?}", back.skipped);
        assert_eq!(back.spans.len(), spans.len(), "{id}");
        assert!(json(back) == expected, "{id}");
    }
}

/// Each format keeps the data that it can represent: writing and reading again yields the same bytes, and spans keep
/// their ids, parents, times and status.
#[test]
fn formats_that_lose_something_lose_nothing_that_they_can_hold() {
    let sources = [
        ("otlp-json", fs::read("testdata/traces/otlp/sample.jsonl").unwrap()),
        ("otlp-json", zstd::decode_all(fs::File::open("testdata/normal/rides.jsonl.zst").unwrap()).unwrap()),
    ];
    for format in formats::ALL
        .iter()
        .filter(|format| matches!(format.writes, formats::Writes::Spans(_)) && !format.loses.is_empty())
    {
        let id = format.entry.id;
        let write = |store: &SpanStore| encoded(id, store);
        for (source, bytes) in &sources {
            let store = decoded(source, bytes.clone()).spans.finish();
            let written = write(&store);
            assert_eq!(formats::recognise(&written).map(|format| format.entry.id), Some(id));
            let back = decoded(id, written.clone());
            assert!(back.skipped.is_empty(), "{id}: {:?}", back.skipped);
            let back = back.spans.finish();
            assert_eq!(String::from_utf8(write(&back)).unwrap(), String::from_utf8(written).unwrap(), "{id}");
            let held = |store: &causet_traces::store::SpanStore| {
                let span = |span: causet_traces::store::StoredSpan<'_>| {
                    let (name, service) = (span.name_text().to_owned(), span.service_text().to_owned());
                    let events = span.events().map(|event| event.time / 1000).collect::<Vec<_>>();
                    let error = span.status() == causet_traces::store::StatusCode::Error;
                    (span.trace_id(), span.id(), span.parent(), name, service, span.start() / 1000, error, events)
                };
                let mut spans: Vec<_> = store.iter().map(span).collect();
                spans.sort();
                spans
            };
            assert_eq!(held(&back), held(&store), "{id}");
        }
    }
}

#[test]
fn examples_of_formats_are_recognised_and_read() {
    for format in formats::ALL {
        let entry = format.entry;
        if entry.example.starts_with("causet ") {
            continue; // The example of a binary format is a command.
        }
        let recognised = formats::recognise(entry.example.as_bytes()).map(|format| format.entry.id);
        assert_eq!(recognised, Some(entry.id));
        let reading = decoded(entry.id, entry.example);
        assert!(reading.skipped.is_empty(), "{}: {:?}", entry.id, reading.skipped);
        assert!(reading.spans.len() + reading.history.len() > 0, "{}", entry.id);
    }
}
