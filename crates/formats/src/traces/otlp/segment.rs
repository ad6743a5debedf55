//! The segments of `causet collect`: OTLP protobuf messages, of spans or logs, in records with a format version and checksums.
//!
//! ```text
//! record = magic (8) version (4) segment time (8) length (4) CRC-32C of the message (4) CRC-32C of these 28 bytes (4) message
//! ```
//!
//! Numbers are big-endian. A segment begins with a record without a message. Every record identifies itself, so a reader
//! resynchronizes at the next intact one, and any of them proves that the collector wrote the file under its name. Later
//! versions keep the header, so that this one can refuse them. The collector and all readers share [`Records`].

use super::proto;
use crate::stream::in_order;
use crate::stream::window::Window;
use crate::{Reading, Source};
use crc32c::crc32c;
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use memchr::memmem;
use std::fs::{DirEntry, File, TryLockError};
use std::io::{self, Read, Seek, SeekFrom};
use std::path::Path;

/// The format version that is written, and the newest that is read. Segments without records are version 0.
pub const VERSION: u32 = 1;
/// Bytes before each message.
pub const HEADER: usize = 32;
/// The first byte is neither text nor the beginning of a plausible length.
const MAGIC: &[u8; 8] = b"\x89causet\n";
/// Damage is reported in pieces of at most this size, which bounds the memory for it.
const MAX_DAMAGE_BYTES: usize = 128 << 20;
/// The time in the names of files.
const TIME: &str = "%Y-%m-%dT%H-%M-%S%.3f";

/// What a file in a store is, according to its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FileKind {
    Segment,
    /// A segment that was set aside.
    Damaged,
    Parquet,
    /// The records with logs of a segment that was converted to Parquet.
    Logs,
}

/// The name of a file in a store. Others use such names, too: a name proves nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct StoreName {
    /// When the segment was begun, in milliseconds since 1970.
    pub time: i64,
    pub kind: FileKind,
}

impl StoreName {
    pub fn of(path: &Path) -> Option<Self> {
        let name = path.file_name()?.to_str()?;
        [FileKind::Damaged, FileKind::Logs, FileKind::Segment, FileKind::Parquet].into_iter().find_map(|kind| {
            let time = name.strip_prefix("traces-")?.strip_suffix(kind.suffix())?;
            let time = DateTime::strptime(TIME, time)
                .ok()?
                .to_zoned_datetime(TimeZone::UTC)
                .ok()?
                .timestamp()
                .as_millisecond();
            Some(Self { time, kind }).filter(|parsed| parsed.file_name() == name)
        })
    }

    pub fn file_name(self) -> String {
        let time = Timestamp::from_millisecond(self.time).unwrap_or(Timestamp::MAX);
        format!("traces-{}{}", time.strftime(TIME), self.kind.suffix())
    }

    /// The name of the same spans in another form.
    pub fn with(self, kind: FileKind) -> Self {
        Self { kind, ..self }
    }
}

impl FileKind {
    fn suffix(self) -> &'static str {
        match self {
            Self::Segment => ".otlp",
            Self::Damaged => "-damaged.otlp",
            Self::Parquet => ".parquet",
            Self::Logs => "-logs.otlp",
        }
    }
}

/// What a file says about itself, under a checksum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamp {
    pub version: u32,
    /// [`StoreName::time`] of the segment; 0 in a Parquet file that the collector did not write.
    pub time: i64,
}

/// Why data of a later release is refused.
pub fn too_new(version: u32, supported: u32) -> String {
    format!("format version {version} is newer than this causet supports ({supported}){UPGRADE}")
}

const UPGRADE: &str = "; upgrade causet";

/// Whether this is a reason from [`too_new`].
pub(crate) fn is_too_new(reason: &str) -> bool {
    reason.ends_with(UPGRADE)
}

#[derive(Clone, Copy)]
struct Header {
    stamp: Stamp,
    length: usize,
    checksum: u32,
}

fn number(bytes: &[u8], at: usize) -> u32 {
    u32::from_be_bytes([bytes[at], bytes[at + 1], bytes[at + 2], bytes[at + 3]])
}

impl Header {
    /// The header at the start of `bytes`, if it is intact.
    fn parse(bytes: &[u8]) -> Option<Self> {
        let bytes = bytes.get(..HEADER)?;
        let is_intact = bytes.starts_with(MAGIC) && crc32c(&bytes[..28]) == number(bytes, 28);
        let stamp = Stamp { version: number(bytes, 8), time: i64::from_be_bytes(bytes[12..20].try_into().ok()?) };
        is_intact.then(|| Self { stamp, length: number(bytes, 20) as usize, checksum: number(bytes, 24) })
    }

    /// The first intact header in `bytes`.
    fn find(bytes: &[u8]) -> Option<Self> {
        memmem::find_iter(bytes, MAGIC).find_map(|at| Self::parse(&bytes[at..]))
    }
}

/// Appends a record to the bytes of the segment with this time. The message must be shorter than 4 GiB.
pub fn append_record(to: &mut Vec<u8>, time: i64, message: &[u8]) {
    let start = to.len();
    to.extend_from_slice(MAGIC);
    to.extend_from_slice(&VERSION.to_be_bytes());
    to.extend_from_slice(&time.to_be_bytes());
    to.extend_from_slice(&(message.len() as u32).to_be_bytes());
    to.extend_from_slice(&crc32c(message).to_be_bytes());
    to.extend_from_slice(&crc32c(&to[start..]).to_be_bytes());
    to.extend_from_slice(message);
}

/// Whether an input begins like a segment, also if its first header is damaged or cut.
pub(crate) fn begins(head: &[u8]) -> bool {
    let is_cut = !head.is_empty() && MAGIC.starts_with(head);
    head.starts_with(MAGIC) || is_cut || head.get(HEADER..).and_then(Header::parse).is_some()
}

/// Whether there is a record anywhere in these bytes.
pub(crate) fn has_record(bytes: &[u8]) -> bool {
    Header::find(bytes).is_some()
}

/// The stamp of the first intact header of a file; `None` if it is not a segment.
pub fn stamp(file: impl Read) -> io::Result<Option<Stamp>> {
    let mut records = Records::new(file, 0);
    let mut size = 2 * HEADER;
    loop {
        records.window.fill(size)?;
        match Header::find(records.window.rest()) {
            None if !records.window.has_ended && size < MAX_DAMAGE_BYTES => size = 4 * records.window.rest().len(),
            header => return Ok(header.map(|header| header.stamp)),
        }
    }
}

/// The message of the record at an offset, if that record is intact. Unlike [`Records`], this reads nothing ahead.
pub(super) fn message_at(mut file: &File, offset: u64) -> Option<Vec<u8>> {
    let mut bytes = [0; HEADER];
    file.seek(SeekFrom::Start(offset)).and_then(|_| file.read_exact(&mut bytes)).ok()?;
    let header = Header::parse(&bytes).filter(|header| header.stamp.version <= VERSION)?;

    let mut message = Vec::with_capacity(header.length.min(1 << 20));
    file.take(header.length as u64).read_to_end(&mut message).ok()?;
    (crc32c(&message) == header.checksum).then_some(message)
}

/// A stretch of a segment.
pub struct Piece {
    pub offset: u64,
    pub length: u64,
    /// The message of an intact record, or of one with only a damaged header; otherwise empty.
    pub message: Vec<u8>,
    pub fault: Option<Fault>,
}

/// Why a piece is not an intact record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    Damaged,
    /// What a crash leaves at the end: the beginning of a record, or zeros.
    Unfinished,
    Version(u32),
}

impl Piece {
    /// What is wrong with it, and what that costs.
    pub fn reason(&self) -> Option<String> {
        let length = self.length;
        Some(match self.fault? {
            Fault::Damaged if !self.message.is_empty() => "damaged header of a record; its spans are intact".to_owned(),
            Fault::Damaged => format!("damaged record: {length} bytes do not match their checksum"),
            Fault::Unfinished => format!("the input ends with {length} bytes of an unfinished record"),
            Fault::Version(version) => too_new(version, VERSION),
        })
    }
}

/// Splits a segment into intact records and the damage between them.
pub struct Records<R> {
    window: Window<R>,
    /// Bytes of messages that failed their checksum. Overlapping records could make that quadratic.
    failed_bytes: u64,
}

impl<R: Read> Records<R> {
    /// Reads from `source`, which is at this offset of its input.
    pub fn new(source: R, offset: u64) -> Self {
        Self { window: Window::new(source, offset), failed_bytes: 0 }
    }

    /// The next piece; `None` at the end.
    pub fn next_piece(&mut self) -> io::Result<Option<Piece>> {
        if let Some(header) = self.intact(0)? {
            let (length, version) = (HEADER + header.length, header.stamp.version);
            return Ok(Some(match version {
                ..=VERSION => self.take(length, true, None),
                _ => self.take(length, false, Some(Fault::Version(version))),
            }));
        }
        if self.window.rest().is_empty() {
            return Ok(None);
        }
        let length = self.distance_to_record()?;
        let bytes = &self.window.rest()[..length];
        let is_begun = match Header::parse(bytes) {
            Some(header) => HEADER + header.length > length,
            None => length < HEADER && MAGIC.starts_with(&bytes[..length.min(MAGIC.len())]),
        };
        let is_last = self.window.has_ended && length == self.window.rest().len();
        if is_last && (is_begun || bytes.iter().all(|byte| *byte == 0)) {
            return Ok(Some(self.take(length, false, Some(Fault::Unfinished))));
        }
        let has_message = has_intact_message(bytes);
        Ok(Some(self.take(length, has_message, Some(Fault::Damaged))))
    }

    /// The header of the record at this distance, if all of the record is intact.
    fn intact(&mut self, distance: usize) -> io::Result<Option<Header>> {
        self.window.fill(distance + HEADER)?;
        let Some(header) = Header::parse(&self.window.rest()[distance..]) else { return Ok(None) };
        let end = distance + HEADER + header.length;
        self.window.fill(end)?;
        let affordable = 4 * (self.window.offset() + self.window.rest().len() as u64) >= self.failed_bytes;
        match self.window.rest().get(distance + HEADER..end) {
            Some(message) if affordable && crc32c(message) == header.checksum => return Ok(Some(header)),
            Some(_) if affordable => self.failed_bytes += header.length as u64,
            _ => {}
        }
        Ok(None)
    }

    /// The distance to the next intact record, or to the end of the input. A length is not trusted after damage, because
    /// bytes may be missing.
    fn distance_to_record(&mut self) -> io::Result<usize> {
        let mut from = 1;
        while from < MAX_DAMAGE_BYTES {
            self.window.fill(from + HEADER)?;
            match memmem::find(&self.window.rest()[from..], MAGIC) {
                Some(found) if self.intact(from + found)?.is_some() => return Ok(from + found),
                Some(found) => from += found + 1,
                None if self.window.has_ended => return Ok(self.window.rest().len()),
                None => from = self.window.rest().len() + 1 - MAGIC.len(),
            }
        }
        Ok(from)
    }

    fn take(&mut self, length: usize, has_message: bool, fault: Option<Fault>) -> Piece {
        let message = if has_message { self.window.rest()[HEADER..length].to_vec() } else { Vec::new() };
        let offset = self.window.offset();
        self.window.at += length;
        Piece { offset, length: length as u64, message, fault }
    }
}

/// Whether either checksum of a damaged header confirms the message after it.
fn has_intact_message(record: &[u8]) -> bool {
    let Some((header, message)) = record.split_at_checked(HEADER) else { return false };
    let checksum = crc32c(message);
    checksum == number(header, 24) || crc32c(&[&header[..24], &checksum.to_be_bytes()].concat()) == number(header, 28)
}

/// Opens a segment, or what the collector has made of it since the folder was searched.
pub(crate) fn open(path: &Path) -> io::Result<Source> {
    let is_growing = is_being_written(path);
    let mut opened = Source::open(path).map(|source| if is_growing { source.growing() } else { source });
    for kind in [FileKind::Parquet, FileKind::Damaged] {
        let is_gone = opened.as_ref().is_err_and(|error| error.kind() == io::ErrorKind::NotFound);
        if let Some(name) = StoreName::of(path).filter(|_| is_gone) {
            opened = Source::open(&path.with_file_name(name.with(kind).file_name()));
        }
    }
    opened
}

/// Whether a collector may be writing a file: it is the last segment of a folder that a collector has locked.
fn is_being_written(path: &Path) -> bool {
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let segment = |path: &Path| StoreName::of(path).filter(|name| name.kind == FileKind::Segment);
    let name = segment(path);
    let is_later = |other: io::Result<DirEntry>| other.is_ok_and(|other| segment(&other.path()) > name);
    let is_locked = |lock: File| matches!(lock.try_lock_shared(), Err(TryLockError::WouldBlock));
    name.is_some()
        && File::open(folder.join(".lock")).is_ok_and(is_locked)
        && folder.read_dir().is_ok_and(|mut all| !all.any(is_later))
}

pub(crate) fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let (offset, is_growing) = (source.offset(), source.is_growing);
    let mut records = Records::new(source, offset);
    let next = || Ok(records.next_piece()?.filter(|piece| !is_growing || piece.fault != Some(Fault::Unfinished)));
    let decode = |piece: &Piece, into: &mut Reading| {
        if let Some(reason) = piece.reason() {
            into.skipped.push(format!("byte {}", piece.offset), reason);
        }
        proto::decode_message(piece.offset + HEADER as u64, &piece.message, into);
    };
    in_order::decode(next, |piece| piece.message.len(), decode, into)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stream::window::BLOCK;

    fn segment(messages: &[&[u8]]) -> Vec<u8> {
        let mut bytes = Vec::new();
        [&b""[..]].iter().chain(messages).for_each(|message| append_record(&mut bytes, 7, message));
        bytes
    }

    fn pieces(bytes: &[u8]) -> (Vec<Vec<u8>>, Vec<Fault>) {
        let mut records = Records::new(bytes, 0);
        let pieces: Vec<Piece> = std::iter::from_fn(|| records.next_piece().unwrap()).collect();
        assert_eq!(pieces.iter().map(|piece| piece.length).sum::<u64>(), bytes.len() as u64);
        let faults = pieces.iter().filter_map(|piece| piece.fault).collect();
        (pieces.into_iter().map(|piece| piece.message).filter(|message| !message.is_empty()).collect(), faults)
    }

    #[test]
    fn every_bit_flip_is_reported_and_costs_at_most_its_message() {
        let messages: [&[u8]; 3] = [b"first", b"\x89causet\n and\0\0\0\0", b"third"];
        let whole = segment(&messages);
        for bit in 0..whole.len() * 8 {
            let mut bytes = whole.clone();
            bytes[bit / 8] ^= 1 << (bit % 8);
            let is_spared = |at: &usize| {
                let end = segment(&messages[..=*at]).len();
                !(end - messages[*at].len()..end).contains(&(bit / 8))
            };
            let expected: Vec<Vec<u8>> = (0..3).filter(is_spared).map(|at| messages[at].to_vec()).collect();
            assert_eq!(pieces(&bytes), (expected, vec![Fault::Damaged]), "bit {bit}");
            assert!(begins(&bytes));
            assert_eq!(stamp(&bytes[..]).unwrap(), Some(Stamp { version: VERSION, time: 7 }));
        }
    }

    #[test]
    fn what_a_crash_leaves_is_unfinished() {
        let (first, whole) = (segment(&[b"first"]), segment(&[b"first", b"second"]));
        for cut in first.len() + 1..whole.len() {
            let zeros = [&first[..], &vec![0; cut - first.len()]].concat();
            for bytes in [&whole[..cut], &zeros] {
                assert_eq!(pieces(bytes), (vec![b"first".to_vec()], vec![Fault::Unfinished]), "cut at {cut}");
            }
        }
    }

    #[test]
    fn records_are_found_after_missing_bytes_and_long_damage() {
        let long = vec![1; 3 * BLOCK];
        for missing in (BLOCK - 80..BLOCK + 80).step_by(7) {
            let mut bytes = segment(&[&long, b"last"]);
            bytes.drain(100..100 + missing + 3 * HEADER);
            assert_eq!(pieces(&bytes), (vec![b"last".to_vec()], vec![Fault::Damaged]), "{missing}");
        }
    }

    #[test]
    fn only_exact_names_are_those_of_a_store() {
        let name = StoreName::of(Path::new("a/traces-1970-01-01T00-00-01.002-damaged.otlp"));
        assert_eq!(name, Some(StoreName { time: 1002, kind: FileKind::Damaged }));
        for other in ["traces-golden.parquet", "traces-1970-01-01T00-00-01.otlp", "traces-1970-01-01T00-00-01.002.gz"] {
            assert_eq!(StoreName::of(Path::new(other)), None, "{other}");
        }
    }
}
