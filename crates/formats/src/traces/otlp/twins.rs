//! Compares the fast paths of the OTLP readers with serde and prost, on random changes to documents and messages.

use super::json;
use super::json_direct::{self, Recent};
use super::{proto, proto_direct, proto_fields};
use crate::testing::{json, sample, write};
use crate::{OTLP_SAMPLE, Reading};

/// A random number below `bound`.
fn below(state: &mut u64, bound: usize) -> usize {
    *state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
    (*state >> 33) as usize % bound
}

/// Changes, removes, moves or repeats some bytes.
fn changed(state: &mut u64, original: &[u8], special: &[u8]) -> Vec<u8> {
    let mut bytes = original.to_vec();
    for _ in 0..below(state, 3) {
        let at = below(state, bytes.len());
        let end = (at + 1 + below(state, 60)).min(bytes.len());
        match below(state, 5) {
            0 => bytes[at] = special[below(state, special.len())],
            1 => bytes.insert(at, special[below(state, special.len())]),
            2 => drop(bytes.drain(at..end)),
            3 => {
                let part = bytes[at..end].to_vec();
                let to = below(state, bytes.len());
                bytes.splice(to..to, part);
            }
            _ => bytes[at] = bytes[at].wrapping_add(1 << below(state, 8)),
        }
        if bytes.is_empty() {
            return bytes;
        }
    }
    bytes
}

/// Everything that a reading has.
fn content(reading: Reading) -> impl PartialEq + std::fmt::Debug {
    let store = reading.spans.finish();
    let positions: Vec<_> = store.iter().map(|span| span.position()).collect();
    let sizes = (store.traces().to_vec(), store.resources().len(), store.scopes().len());
    (json(&store), positions, sizes, reading.skipped, reading.ignored)
}

#[test]
fn direct_json_equals_serde() {
    let quirks = include_str!("../../../testdata/otlp-quirks.jsonl").lines().map(|line| {
        let quirk: serde_json::Value = serde_json::from_str(line).unwrap();
        quirk["input"].as_str().unwrap().to_owned()
    });
    let short = quirks.filter(|document| document.len() < 5000);
    let documents: Vec<String> = OTLP_SAMPLE.lines().map(str::to_owned).chain(short).collect();
    let (mut state, mut direct, special) = (1, 0, b"\"\\{}[],:0-9.en \n\x01\xff");
    for round in 0..1000 {
        let mut recent = Recent::default();
        let (mut fast, mut slow) = (Reading::default(), Reading::default());
        // The same state in several documents, some of which are damaged.
        for line in 1..4 {
            let document = &documents[if round % 2 == 0 { 0 } else { below(&mut state, documents.len()) }];
            let text = changed(&mut state, document.as_bytes(), special);
            if !text.starts_with(b"{") {
                continue;
            }
            let length = json_direct::document(&text, 7, line, &mut recent, &mut fast);
            direct += u32::from(length.is_some());
            let length = length.or_else(|| json::decode_document(&text, 7, line, &mut fast));
            let expected = json::decode_document(&text, 7, line, &mut slow);
            // serde does not say where the last document ends.
            assert_eq!(length.filter(|length| *length < text.trim_ascii_end().len()), expected);
        }
        assert_eq!(content(fast), content(slow), "round {round}");
    }
    assert!(direct > 300, "{direct}");
}

/// Each attribute is in the next one, so that what is known about it must not hide how deep it is.
#[test]
fn known_attributes_do_not_hide_the_depth() {
    let mut attribute = r#"{"key":"a","value":{"stringValue":"b"}}"#.to_owned();
    let mut spans = Vec::new();
    for id in 1..=5 {
        for _ in 0..8 {
            attribute = format!(r#"{{"key":"a","value":{{"kvlistValue":{{"values":[{attribute}]}}}}}}"#);
        }
        spans.push(format!(r#"{{"traceId":"{id:032x}","spanId":"{id:016x}","attributes":[{attribute}]}}"#));
    }
    let text = format!(r#"{{"resourceSpans":[{{"scopeSpans":[{{"spans":[{}]}}]}}]}}"#, spans.join(","));
    let (mut fast, mut slow) = (Reading::default(), Reading::default());
    assert!(json_direct::document(text.as_bytes(), 0, 1, &mut Recent::default(), &mut fast).is_some());
    json::decode_document(text.as_bytes(), 0, 1, &mut slow);
    assert!(!slow.skipped.is_empty());
    assert_eq!(content(fast), content(slow));
}

/// A protobuf field with bytes.
fn field(number: u8, content: &[u8]) -> Vec<u8> {
    [&[number << 3 | 2, content.len() as u8], content].concat()
}

/// What is remembered of one message must not change how another one is read, although it has the same bytes.
#[test]
fn other_lists_with_the_same_bytes_are_others() {
    let attribute = |key: &str, value: &str| [field(1, key.as_bytes()), field(2, &field(1, value.as_bytes()))].concat();
    let ids = |id: u8| [field(1, &[id; 16]), field(2, &[id; 8])].concat();
    let event = [field(2, b"n"), field(3, &attribute("y", "z"))].concat();
    // The text of the trace state is the attribute of the event.
    let state = field(3, &attribute("y", "z"));
    let many: Vec<u8> = (0..200).flat_map(|at| field(9, &attribute(&format!("k{at}"), "v"))).collect();
    let spans = [
        [ids(1), field(5, b"n"), field(11, &event)].concat(),
        [ids(2), field(5, b"n"), field(9, &attribute("q", "r")), state].concat(),
        // A kind of -1, more attributes than are remembered, and a key that is too long.
        [ids(3), field(5, b"n"), vec![0x30, 255, 255, 255, 255, 255, 255, 255, 255, 255, 1], many.clone()].concat(),
        [ids(4), field(5, b"n"), many[..many.len() / 2].to_vec()].concat(),
        [ids(5), field(5, b"n"), vec![0xca, 0], field(9, &attribute("q", "r"))[1..].to_vec(), vec![0, 0]].concat(),
    ];
    let (mut fast, mut slow) = (Reading::default(), Reading::default());
    for bytes in spans.iter().chain(&spans) {
        if !proto_direct::span(7, bytes, &mut fast.spans) {
            proto::span(7, bytes, &mut fast);
        }
        proto::span(7, bytes, &mut slow);
    }
    let start =
        r#"{"resourceSpans":[{"scopeSpans":[{"spans":[{"name":"n","attributes":[{"key":"q","value":{"intValue":1}},"#;
    for end in [&attribute("q", "r")[..3], &field(9, &attribute("q", "r"))[..5], b""] {
        let text = [start.as_bytes(), end].concat();
        assert_eq!(json_direct::document(&text, 0, 1, &mut Recent::default(), &mut fast), None);
    }
    assert_eq!(content(fast), content(slow));
}

#[test]
fn direct_protobuf_equals_prost() {
    // Spans are field 2 of field 2 of field 1.
    let mut messages = vec![write("otlp-proto", &sample())];
    for number in [1, 2, 2] {
        let mut inner = Vec::new();
        for message in &messages {
            proto_fields::walk(message, |tag, range| inner.extend((tag == number).then(|| message[range].to_vec())))
                .unwrap();
        }
        messages = inner;
    }
    let (mut state, mut direct, special) = (1, 0, b"\x00\x01\x08\x0a\x12\x1a\x4a\x5a\x80\x85\xff");
    for round in 0..2000 {
        // Several spans of a group share attributes.
        let spans = [(); 3].map(|()| {
            let original = &messages[below(&mut state, messages.len())];
            changed(&mut state, original, special)
        });
        let (mut fast, mut slow) = (Reading::default(), Reading::default());
        for bytes in &spans {
            if proto_direct::span(7, bytes, &mut fast.spans) {
                direct += 1;
            } else {
                proto::span(7, bytes, &mut fast);
            }
            proto::span(7, bytes, &mut slow);
        }
        assert_eq!(content(fast), content(slow), "round {round}: {spans:?}");
    }
    assert!(direct > 1000, "{direct}");
}
