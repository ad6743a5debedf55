//! The index of a store's log file: which of its records have logs of a trace.
//!
//! ```text
//! file  = records with logs, a record for each page, a record with the directory
//! page  = entries in order: hash of a trace key (4), offset of a record (4)
//! the last record ends with its own offset (4) and the magic number (8)
//! ```
//!
//! The index is in ordinary records, so it has their checksums. Each holds an OTLP message with nothing but an unknown field,
//! which readers of the whole file skip, including those of earlier releases.

use super::logs::INDEX;
use super::proto_fields::{scopes_field, walk};
use super::segment::{self, FileKind, HEADER, StoreName, append_record};
use super::{proto, proto_file};
use crate::Reading;
use crate::options::spans::WantedTraces;
use crate::stream::source::Watch;
use causet_report::outcome::InputAccount;
use causet_report::statistics::{mixed, sorted};
use causet_traces::store::trace_key;
use prost::encoding::{WireType, encode_key, encode_varint};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{Read, Seek, SeekFrom};
use std::path::Path;

/// Another layout needs another magic number; files with this one are then read whole.
const MAGIC: &[u8; 8] = b"\x89logix1\n";
const ENTRIES_PER_PAGE: usize = 512;

// Numbers of protobuf fields.
const RESOURCE_LOGS: u32 = 1;
const LOG_RECORDS: u32 = 2;
const TRACE_ID: u32 = 9;

#[derive(Default, Serialize, Deserialize)]
struct Directory {
    log_records: u64,
    pages: Vec<Page>,
}

#[derive(Serialize, Deserialize)]
struct Page {
    offset: u32,
    first_hash: u32,
    last_hash: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    hash: u32,
    offset: u32,
}

impl Entry {
    fn to_bytes(self) -> [u8; 8] {
        (u64::from(self.hash) << 32 | u64::from(self.offset)).to_be_bytes()
    }

    fn from_bytes(bytes: [u8; 8]) -> Self {
        let number = u64::from_be_bytes(bytes);
        Self { hash: upper_half(number), offset: number as u32 }
    }
}

fn upper_half(number: u64) -> u32 {
    (number >> 32) as u32
}

/// The values of a field. Malformed logs are reported when they are decoded.
fn fields(message: &[u8], number: u32) -> Vec<&[u8]> {
    let mut values = Vec::new();
    let _ = walk(message, |tag, range| values.extend((tag == number).then(|| &message[range])));
    values
}

fn as_field(number: u32, value: &[u8]) -> Vec<u8> {
    let mut message = Vec::new();
    encode_key(number, WireType::LengthDelimited, &mut message);
    encode_varint(value.len() as u64, &mut message);
    message.extend_from_slice(value);
    message
}

/// Builds the content of a log file.
pub struct LogFileWriter {
    /// [`StoreName::time`] of the file.
    time: i64,
    content: Vec<u8>,
    entries: Vec<Entry>,
    directory: Directory,
}

impl LogFileWriter {
    /// Begins the log file of the segment with this time.
    pub fn new(time: i64) -> Self {
        let mut content = Vec::new();
        append_record(&mut content, time, &[]);
        Self { time, content, entries: Vec::new(), directory: Directory::default() }
    }

    /// Adds an OTLP message with logs.
    pub fn add(&mut self, message: &[u8]) {
        let offset = self.content.len() as u32;
        append_record(&mut self.content, self.time, message);

        let scopes = fields(message, RESOURCE_LOGS).into_iter().flat_map(|group| fields(group, scopes_field(group)));
        for record in scopes.flat_map(|scope| fields(scope, LOG_RECORDS)) {
            self.directory.log_records += 1;
            if let Some(id) = fields(record, TRACE_ID).pop().and_then(|id| id.try_into().ok()) {
                self.entries.push(Entry { hash: upper_half(mixed(trace_key(u128::from_be_bytes(id)))), offset });
            }
        }
    }

    /// `None` if no message was added.
    pub fn finish(mut self) -> Option<Vec<u8>> {
        if self.content.len() == HEADER {
            return None;
        }

        // Offsets have 32 bits, and the index is smaller than the logs.
        if i32::try_from(self.content.len()).is_ok() {
            self.append_index();
        }
        Some(self.content)
    }

    fn append_index(&mut self) {
        let mut entries = sorted(self.entries.drain(..));
        entries.dedup();
        for page in entries.chunks(ENTRIES_PER_PAGE) {
            let offset = self.content.len() as u32;
            self.directory.pages.push(Page { offset, first_hash: page[0].hash, last_hash: page[page.len() - 1].hash });
            self.append_index_record(&page.iter().flat_map(|entry| entry.to_bytes()).collect::<Vec<u8>>());
        }

        let mut directory = postcard::to_vec(&self.directory).expect("a vector has a known length");
        directory.extend((self.content.len() as u32).to_be_bytes());
        directory.extend(MAGIC);
        self.append_index_record(&directory);
    }

    fn append_index_record(&mut self, payload: &[u8]) {
        append_record(&mut self.content, self.time, &as_field(RESOURCE_LOGS, &as_field(INDEX, payload)));
    }
}

/// What a message of the index holds; `None` for any other message.
fn payload(message: &[u8]) -> Option<&[u8]> {
    fields(fields(message, RESOURCE_LOGS).pop()?, INDEX).pop()
}

/// A log file with an index. It has no spans.
pub struct IndexedLogs {
    file: File,
    length: u64,
    directory: Directory,
}

impl IndexedLogs {
    /// `None` for any other file, and if the directory is corrupt.
    pub fn open(path: &Path) -> Option<Self> {
        StoreName::of(path).filter(|name| name.kind == FileKind::Logs && path.is_file())?;
        let mut file = File::open(path).ok()?;

        let mut trailer = [0; 4 + MAGIC.len()];
        let length = file.seek(SeekFrom::End(-(trailer.len() as i64))).ok()? + trailer.len() as u64;
        file.read_exact(&mut trailer).ok()?;
        let offset = u32::from_be_bytes(trailer.strip_suffix(MAGIC)?.try_into().ok()?).into();

        // Offsets are wrong in files that were concatenated.
        let message =
            segment::message_at(&file, offset).filter(|last| offset + (HEADER + last.len()) as u64 == length)?;
        let directory = postcard::from_bytes(payload(&message)?).ok()?;
        Some(Self { file, length, directory })
    }

    /// The offsets of the records that may have logs of the traces with these ascending hashes.
    fn records_with(&self, hashes: &[u64]) -> Option<BTreeSet<u32>> {
        let is_any_between = |first: u32, last: u32| {
            let next = hashes.partition_point(|hash| upper_half(*hash) < first);
            hashes.get(next).is_some_and(|hash| upper_half(*hash) <= last)
        };

        let mut offsets = BTreeSet::new();
        for page in self.directory.pages.iter().filter(|page| is_any_between(page.first_hash, page.last_hash)) {
            let message = segment::message_at(&self.file, page.offset.into())?;
            let entries = payload(&message)?.as_chunks().0.iter().copied().map(Entry::from_bytes);
            offsets.extend(entries.filter(|entry| is_any_between(entry.hash, entry.hash)).map(|entry| entry.offset));
        }
        Some(offsets)
    }

    /// Reads at least the logs of the wanted traces. `None`: nothing was added, and the file must be read whole.
    pub(crate) fn read(
        &self,
        wanted: &WantedTraces,
        name: &str,
        watch: &mut Watch,
        into: &mut Reading,
    ) -> Option<InputAccount> {
        let mut read = Reading::default();
        for offset in self.records_with(&wanted.hashes)?.into_iter().map(u64::from) {
            proto::decode_message(offset + HEADER as u64, &segment::message_at(&self.file, offset)?, &mut read);
            watch(offset).then_some(())?;
        }
        into.spans.begin_input(name);
        into.append(&mut read);
        into.ignored.logs = self.directory.log_records;

        Some(InputAccount {
            path: name.to_owned(),
            format: proto_file::FORMAT.entry.id.to_owned(),
            bytes: self.length,
            skipped: std::mem::take(&mut into.skipped),
            ignored: std::mem::take(&mut into.ignored),
            ..InputAccount::default()
        })
    }
}
