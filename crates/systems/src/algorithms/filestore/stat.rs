//! The operation `stat`, which describes one version of a file.
//!
//! The master knows no checksums, so the client reads the chunks as for a `get`. The checksum thus covers the bytes that are
//! really stored.

use super::names::{ChunkId, File};
use crate::node::NodeId;
use causet_checkers::history::Value;
use std::collections::{BTreeMap, BTreeSet};

pub(crate) const STAT: &str = "stat";

/// `contents` has all chunks of the file.
pub(super) fn describe(file: &File, contents: &BTreeMap<ChunkId, Vec<u8>>) -> Value {
    let size = file.chunks.iter().map(|chunk| i64::from(chunk.length)).sum();
    let checksum = file.chunks.iter().fold(0, |sum, chunk| crc32c::crc32c_append(sum, &contents[&chunk.id]));
    let replicas: BTreeSet<&NodeId> = file.chunks.iter().flat_map(|chunk| &chunk.servers).collect();
    let copies = file.chunks.iter().map(|chunk| chunk.servers.len() as i64).min();

    let fields = [
        ("size", Value::Int(size)),
        ("crc32c", Value::str(&format!("{checksum:08x}"))),
        ("version", Value::Int(file.version as i64)),
        ("replicas", Value::list(replicas.iter().map(|server| Value::str(&format!("n{server}"))))),
        ("copies", copies.map_or(Value::Nil, Value::Int)),
    ];
    Value::map(fields.map(|(name, value)| (Value::str(name), value)))
}
