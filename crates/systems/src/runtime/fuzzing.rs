//! What must hold for any bytes that a server reads. It is public only for `fuzz/examine.rs`, and no part of the API.
//!
//! Random changes seldom pass a checksum, so the bytes are also given to the parser behind it.

use super::index::{Index, Place};
use super::options::Layout;
use super::resp::{self, Frame};
use super::wal::Scan;
use super::{handshake, peers, tracer};
use crate::algorithms;
use crate::node::{Cluster, NodeId, Setup};
use std::io::Cursor;

/// Reads the requests of a client.
///
/// # Panics
/// If a request is recognized before its end, or has other words when it is written and read again.
pub fn requests(mut bytes: &[u8]) {
    while let Ok(Some((words, length))) = resp::request(bytes, 1 << 16) {
        assert_eq!(resp::request(&bytes[..length - 1], 1 << 16), Ok(None));
        let mut written = Vec::new();
        Frame::List(words.iter().cloned().map(Frame::Bytes).collect()).write(2, &mut written);
        // A line may have more words than a list.
        if let Ok(again) = resp::request(&written, usize::MAX) {
            assert_eq!(again, Some((words, written.len())));
        }
        bytes = &bytes[length..];
    }
}

/// Reads what `n2` sends to `n1`, of three servers. Returns how many parts of a handshake and messages of any system the
/// frames can be.
///
/// # Panics
/// If a message is recognized before its end, or is from or for another process.
pub fn frames(bytes: &[u8]) -> usize {
    let (layout, peer) = (Layout { me: NodeId(0), servers: 3, members: 3, each: 4 }, NodeId(1));
    let (mut rest, mut frames) = (bytes, vec![framed(bytes)]);
    while let Ok(Some((parcel, length))) = peers::parcel(rest, peer, layout) {
        assert!(matches!(peers::parcel(&rest[..length - 1], peer, layout), Ok(None)));
        assert!(parcel.from.0 % 3 == 1 && parcel.to.0 % 3 == 0 && parcel.to.0 < 15);
        drop(tracer::context_of(&parcel));
        frames.extend([parcel.frame.to_vec(), framed(parcel.frame.get(8..).unwrap_or_default())]);
        rest = &rest[length..];
    }
    let setup = Setup { cluster: Cluster::new(3, 12), ..Setup::default() };
    let servers: Vec<_> = algorithms::ALL.iter().map(|system| system.server(&setup)).collect();
    let decodings = |frame: &Vec<u8>| {
        handshake::decodings(frame) + servers.iter().filter(|server| server.describe(frame, true).0 != "?").count()
    };
    frames.iter().map(decodings).sum()
}

fn framed(payload: &[u8]) -> Vec<u8> {
    [&(payload.len() as u32).to_le_bytes()[..], &crc32c::crc32c(payload).to_le_bytes(), payload].concat()
}

/// Reads a server's log, and the same bytes as one batch.
///
/// # Panics
/// If the index points outside the bytes.
pub fn log(bytes: &[u8]) {
    let (mut of_file, mut of_batch) = (Index::default(), Index::default());
    if let Ok(scan) = Scan::of(Cursor::new(bytes), |at, batch| of_file.add(at, batch)) {
        assert!(scan.end + scan.torn <= bytes.len() as u64);
    }
    drop(of_batch.add(0, bytes));
    for index in [of_file, of_batch] {
        let blobs = index.blobs.values().filter_map(|place| if let Place::Log(at) = place { Some(at) } else { None });
        assert!(index.logs.values().flatten().chain(blobs).all(|(at, length)| at + length <= bytes.len() as u64));
        assert!(index.life.clone().next(1).last_number >= index.life.last_number);
    }
}
