//! Tests with messages as the Collector writes them: complete, damaged, and split between files.

use super::*;
use crate::testing::{read as read_as, write};
use crate::{OTLP_SAMPLE, by_id, recognise as format_of};

/// The sample, repeated, with one message per JSON line.
fn messages(encoding: Encoding, count: u64) -> Vec<Vec<u8>> {
    let message = |id: u64| {
        let text = OTLP_SAMPLE.lines().next().unwrap().replace("eee19b7ec3c1b1", &format!("{id:014x}"));
        match encoding {
            Encoding::Json => text.into_bytes(),
            Encoding::Proto => write("otlp-proto", &read_as("otlp-json", text).spans.finish()),
        }
    };
    (1..=count).map(message).collect()
}

/// Compresses like the Collector's encoder, with size and checksum in the frame.
fn compressed(message: &[u8]) -> Vec<u8> {
    let mut encoder = zstd::bulk::Compressor::new(3).unwrap();
    encoder.include_checksum(true).unwrap();
    encoder.include_contentsize(true).unwrap();
    encoder.compress(message).unwrap()
}

fn framed(messages: &[Vec<u8>]) -> Vec<u8> {
    messages.iter().flat_map(|message| [&(message.len() as u32).to_be_bytes()[..], message].concat()).collect()
}

fn id_of(bytes: &[u8]) -> &'static str {
    format_of(bytes).map_or("", |format| format.entry.id)
}

/// Every way to write messages, with the expected format.
fn every_way(count: u64) -> Vec<(&'static str, Vec<Vec<u8>>)> {
    let (json, proto) = (messages(Encoding::Json, count), messages(Encoding::Proto, count));
    let zstd = |messages: &[Vec<u8>]| messages.iter().map(|message| compressed(message)).collect::<Vec<_>>();
    vec![("otlp-json", zstd(&json)), ("otlp-proto", zstd(&proto)), ("otlp-json", json), ("otlp-proto", proto)]
}

#[test]
fn every_framing_is_recognised_and_read() {
    for (id, messages) in every_way(6) {
        let each = read_as("otlp-json", OTLP_SAMPLE.lines().next().unwrap()).spans.len();
        let bytes = framed(&messages);
        assert_eq!(id_of(&bytes), id);
        // If the message identifies its own encoding, either format works.
        for format in ["otlp-json", "otlp-proto"] {
            if id != format && !messages[0].starts_with(&ZSTD) {
                continue;
            }
            let reading = read_as(format, &bytes[..]);
            assert!(reading.skipped.is_empty(), "{:?}", reading.skipped);
            assert_eq!(reading.spans.len(), 6 * each);
        }
        // Compressed as a whole too, as it does since.
        let whole = zstd::encode_all(&bytes[..], 3).unwrap();
        assert_eq!(read_as(id, whole).spans.len(), 6 * each);
        assert_eq!(read_as(id, framed(&[])).spans.len(), 0);
    }
}

#[test]
fn a_damaged_message_costs_that_message() {
    for (id, messages) in every_way(6) {
        let whole = read_as(id, framed(&messages)).spans.len();
        let each = whole / 6;
        let place = framed(&messages[..4]).len();
        let length = HEADER + messages[4].len();
        for at in (0..length).filter(|at| *at < 40 || at % 23 == 0) {
            let mut bytes = framed(&messages);
            bytes[place + at] ^= 0x55;
            let reading = read_as(id, &bytes[..]);
            let found = reading.spans.len();
            assert!((whole - each..=whole).contains(&found), "{id} damaged at {at}: {found} of {whole} spans");
            if messages[4].starts_with(&ZSTD) {
                assert!(!reading.skipped.is_empty() || found == whole, "{id} damaged at {at}");
            }
            for skip in reading.skipped.first() {
                let digits = |text: &str| text.split(|c: char| !c.is_ascii_digit()).find_map(|part| part.parse().ok());
                let byte: usize = skip.position.split("byte ").nth(1).and_then(digits).unwrap();
                assert!((place..place + length).contains(&byte), "{}", skip.position);
            }
        }
    }
}

#[test]
fn a_cut_file_gives_what_it_has() {
    for (id, messages) in every_way(3) {
        let bytes = framed(&messages);
        let whole = read_as(id, &bytes[..]).spans.len();
        let before_last = framed(&messages[..2]).len();
        for cut in (before_last + 1..bytes.len()).step_by(11) {
            let reading = read_as(id, &bytes[..cut]);
            assert!(!reading.skipped.is_empty(), "{id} cut at {cut}");
            assert!(reading.spans.len() >= whole / 3 * 2, "{id} cut at {cut}");
        }
    }
}

#[test]
fn lengths_that_lie_do_not_cost_the_rest() {
    for (id, messages) in every_way(5) {
        let whole = read_as(id, framed(&messages)).spans.len();
        for lie in [1u32, 17, 1 << 20, 1 << 29, u32::MAX] {
            let mut bytes = framed(&messages);
            let place = framed(&messages[..2]).len();
            bytes[place..place + 4].copy_from_slice(&lie.to_be_bytes());
            let reading = read_as(id, &bytes[..]);
            assert_eq!((reading.spans.len(), reading.skipped.total()), (whole, 1), "{id}, {lie}");
            assert_eq!(reading.skipped.first()[0].position, format!("byte {place}"));
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_message_may_go_on_in_the_next_file() {
    let folder = std::env::temp_dir().join(format!("causet-frames-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    let mut ways = every_way(4);
    ways.push(("otlp-json", vec![messages(Encoding::Json, 4).join(&b'\n')]));
    for (way, (id, messages)) in ways.iter().enumerate() {
        let bytes = if way == 4 { messages[0].clone() } else { framed(messages) };
        let whole = read_as(id, &bytes[..]).spans.len();
        for cut in (bytes.len() / 3..bytes.len() * 2 / 3).filter(|cut| way < 2 || cut % 19 == 0) {
            let next = folder.join("next");
            std::fs::write(&next, &bytes[cut..]).unwrap();
            let mut source = Source::memory(&bytes[..cut]);
            source.set_sequel(next.clone());
            let mut reading = Reading::default();
            let format = by_id(id).unwrap();
            format.read(&mut source, &mut reading).unwrap();
            let mut rest = source.take_sequel().unwrap_or_else(|| Source::open(&next).unwrap());
            format.read(&mut rest, &mut reading).unwrap();
            assert!(reading.skipped.is_empty(), "{way} cut at {cut}: {:?}", reading.skipped);
            assert_eq!(reading.spans.len(), whole, "{way} cut at {cut}");
        }
    }
    std::fs::remove_dir_all(folder).unwrap();
}

/// The header of a group of 123 bytes is a line feed and `{`.
#[test]
fn protobuf_that_begins_like_json_is_recognized() {
    let mut lengths = Vec::new();
    for name in 60..100 {
        let span = format!(r#"{{"traceId":"{:032x}","spanId":"{:016x}","name":"{}"}}"#, 1, 2, "x".repeat(name));
        let json = format!(r#"{{"resourceSpans":[{{"scopeSpans":[{{"spans":[{span}]}}]}}]}}"#);
        let message = write("otlp-proto", &read_as("otlp-json", json).spans.finish());
        lengths.push(message[1]);
        let reading = read_as("otlp-proto", framed(&[message.clone(), message]));
        assert!(reading.skipped.is_empty(), "{name}: {:?}", reading.skipped);
        assert_eq!(reading.spans.len(), 2);
    }
    assert!(lengths.contains(&b'{'), "{lengths:?}");
}
