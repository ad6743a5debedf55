//! Tests with each packaging of messages: complete, cut, and split into blocks.

use super::*;
use crate::testing::{json, sample, write};
use crate::traces::otlp::proto_file::read;

fn message_with_length(message: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::new();
    prost::encode_length_delimiter(message.len(), &mut bytes).unwrap();
    bytes.extend_from_slice(message);
    bytes
}

#[test]
fn every_packaging_round_trips() {
    let store = sample();
    let message = write("otlp-proto", &store);
    let big_endian = [&(message.len() as u32).to_be_bytes()[..], &message].concat();
    let varint = message_with_length(&message);
    let twice = |bytes: &[u8]| [bytes, bytes].concat();
    for (bytes, packaging) in [
        (twice(&message), Packaging::Message),
        (twice(&big_endian), Packaging::BigEndian),
        (twice(&varint), Packaging::Varint),
    ] {
        assert_eq!(Packaging::of(&bytes), Some(packaging));
        let mut reading = Reading::default();
        read(&mut Source::memory(bytes), &mut reading).unwrap();
        assert!(reading.skipped.is_empty(), "{:?}", reading.skipped);
        let back = json(&reading.spans.finish());
        assert_eq!(back, json(&store).repeat(2));
    }
}

#[test]
#[ignore = "slow"]
fn a_cut_file_keeps_its_whole_spans() {
    let store = sample();
    let message = write("otlp-proto", &store);
    let first_group = 3 + usize::from(message[1] & 0x7f) + (usize::from(message[2]) << 7);
    for cut in 1..message.len() {
        let mut reading = Reading::default();
        read(&mut Source::memory(&message[..cut]), &mut reading).unwrap();
        // Only a cut between two groups leaves nothing damaged.
        let between = cut == first_group;
        assert_eq!(reading.skipped.is_empty(), between, "cut at {cut}");
        // The missing part may be after the last span.
        assert!(reading.spans.len() <= store.len());
    }
}

#[test]
fn blocks_end_between_units() {
    let store = sample();
    let message = write("otlp-proto", &store);
    let read_all = |packaging, size, bytes: &[u8]| {
        let mut reading = Reading::default();
        read_units(&mut Source::memory(bytes), packaging, size, &mut reading).unwrap();
        let skipped: Vec<String> = reading.skipped.first().iter().map(|skip| skip.position.clone()).collect();
        (reading.spans.finish(), skipped)
    };
    let groups = message.repeat(5);
    let messages = [&message_with_length(&message)[..], &message_with_length(&groups[..4 * message.len()])].concat();
    // What follows something unknown can't be delimited.
    let damaged = [&groups[..], &[0x55], &message].concat();
    for size in [11, 100, message.len() - 1, message.len(), message.len() + 1, 3 * message.len(), 1 << 20] {
        for (packaging, bytes, skipped) in [
            (Packaging::Message, &groups, vec![]),
            (Packaging::Varint, &messages, vec![]),
            (Packaging::Message, &damaged, vec![format!("byte {}", groups.len())]),
        ] {
            let whole = read_all(packaging, bytes.len() + 1, bytes).0;
            let (spans, found) = read_all(packaging, size, bytes);
            assert_eq!((spans.len(), found), (5 * store.len(), skipped), "{packaging:?}, blocks of {size}");
            assert!(spans.iter().zip(whole.iter()).all(|(a, b)| a.position() == b.position()));
        }
    }
}
