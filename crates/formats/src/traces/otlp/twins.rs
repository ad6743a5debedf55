//! Compares the fast paths of the OTLP readers with serde and prost, on random changes to documents and messages.

use super::json;
use super::json_decode::{Place, without_position};
use super::json_direct::{self, Recent};
use super::json_store::StoreVisitor;
use super::json_walk::{self, Envelope, Group, Item, Signal, Visitor};
use super::{proto, proto_direct, proto_fields};
use crate::syntax::json_stream::JsonStream;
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

/// Delimits every part and decodes it with serde.
struct WithoutShortcuts<'a> {
    store: StoreVisitor<'a>,
    /// Whether the direct decoder would have taken a span.
    has_usual_span: bool,
}

impl Visitor for WithoutShortcuts<'_> {
    fn item(&mut self, item: &Item<'_>) {
        if item.signal != Signal::Traces {
            return self.store.item(item);
        }
        self.has_usual_span |=
            json_direct::span(item.text, 1, &mut Recent::default(), &mut Reading::default()).is_some();
        if let Err(error) = self.store.span_by_serde(item) {
            self.skipped(item.place.to_string(), format!("span skipped: {}", without_position(&error)));
        }
    }

    fn end(&mut self, group: &Group<'_>, place: &Place) {
        self.store.into.spans.known_json = Default::default();
        self.store.end(group, place);
    }

    fn stored(&self) -> usize {
        self.store.stored()
    }

    fn skipped(&mut self, position: String, reason: String) {
        self.store.skipped(position, reason);
    }
}

/// Returns whether the text has a span for the direct decoder.
fn decode_by_serde(text: &[u8], line: u64, into: &mut Reading) -> bool {
    let mut visitor = WithoutShortcuts { store: StoreVisitor::of_block(into), has_usual_span: false };
    json_walk::documents(&mut JsonStream::of_text(text, 7, line), Envelope::Plain, &mut visitor);
    visitor.has_usual_span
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
        let (mut fast, mut slow) = (Reading::default(), Reading::default());
        // The same state in several documents, some of which are damaged.
        let mut visitor = StoreVisitor::of_block(&mut fast);
        for line in 1..4 {
            let document = &documents[if round % 2 == 0 { 0 } else { below(&mut state, documents.len()) }];
            let text = changed(&mut state, document.as_bytes(), special);
            if !text.starts_with(b"{") {
                continue;
            }
            json_walk::documents(&mut JsonStream::of_text(&text, 7, line), Envelope::Plain, &mut visitor);
            direct += u32::from(decode_by_serde(&text, line, &mut slow));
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
    json::decode_record(text.as_bytes(), 7, 1, &mut fast);
    assert!(decode_by_serde(text.as_bytes(), 1, &mut slow));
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
    let start = r#"{"name":"n","attributes":[{"key":"q","value":{"intValue":1}},"#;
    for end in [&attribute("q", "r")[..3], &field(9, &attribute("q", "r"))[..5], b""] {
        let text = [start.as_bytes(), end].concat();
        assert_eq!(json_direct::span(&text, 1, &mut Recent::default(), &mut fast), None);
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
