//! Finds files, and reads and writes their formats in memory.

use causet_formats::{Reading, Source, by_id};
use causet_traces::store::SpanStore;
use std::path::{Path, PathBuf};

/// The files and directories in a directory, sorted.
pub fn listing(directory: impl AsRef<Path>) -> Vec<PathBuf> {
    let mut paths = Vec::from_iter(directory.as_ref().read_dir().unwrap().map(|entry| entry.unwrap().path()));
    paths.sort();
    paths
}

/// The files at any depth below a directory, sorted.
pub fn files_below(directory: impl AsRef<Path>) -> Vec<PathBuf> {
    listing(directory).into_iter().flat_map(|path| if path.is_dir() { files_below(path) } else { vec![path] }).collect()
}

pub fn files_of_type(directory: impl AsRef<Path>, extension: &str) -> Vec<PathBuf> {
    files_below(directory).into_iter().filter(|path| path.extension().is_some_and(|own| own == extension)).collect()
}

/// Stored spans in a format such as `otlp-proto`.
pub fn encoded(format: &str, spans: &SpanStore) -> Vec<u8> {
    let mut bytes = Vec::new();
    by_id(format).unwrap().write_spans(spans, &mut bytes).unwrap();
    bytes
}

/// What the reader of a format reads and skips.
pub fn decoded(format: &str, bytes: impl Into<Vec<u8>>) -> Reading {
    let mut reading = Reading::default();
    by_id(format).unwrap().read(&mut Source::memory(bytes), &mut reading).unwrap();
    reading
}

/// The spans of an input, of which the reader must skip nothing.
#[track_caller]
pub fn decoded_spans(format: &str, bytes: impl Into<Vec<u8>>) -> SpanStore {
    let reading = decoded(format, bytes);
    assert!(reading.skipped.is_empty(), "{format}: {:?}", reading.skipped);
    reading.spans.finish()
}
