//! A marker before each row group, with which it can be verified and read without the footer.
//!
//! ```text
//! file      = "PAR1", row groups, index, parity, footer
//! row group = marker, its own metadata, column chunks
//! marker    = magic (8), version (4), segment time (8), first row (8), rows (8), rows of the file (8), length of the metadata (8)
//!             and of the chunks (8), CRC-32C of metadata and chunks (4), CRC-32C of these 64 bytes (4)
//! ```
//!
//! Numbers are big-endian. The metadata is the footer of a file that has only these chunks, compressed with zstd, and may
//! have the note of `outline.rs`. Other programs follow the offsets in the real footer, which lead past it. Later versions keep the marker.

use super::MAGIC as FILE_MAGIC;
use super::parity::{BLOCK, footer_length};
use crate::traces::otlp::segment::Stamp;
use crc32c::crc32c;
use memchr::memmem;
use parquet_format::thrift::protocol::{TCompactInputProtocol, TCompactOutputProtocol};
use parquet_format::{ColumnMetaData, FileMetaData, KeyValue, RowGroup};
use std::io;
use std::ops::Range;

/// No UTF-8 text contains the first byte.
const MAGIC: &[u8; 8] = b"\xffcauset\n";
const MARKER: usize = 68;
/// The bytes of a file up to the end of its first marker.
pub(super) const HEAD: usize = FILE_MAGIC.len() + MARKER;
/// The metadata of one row group has no statistics, so its size depends only on the number of columns, and on its note.
const MAX_METADATA_BYTES: usize = 64 << 10;
const NOTE_KEY: &str = "causet.outline";

struct Marker {
    stamp: Stamp,
    rows: Range<usize>,
    file_rows: usize,
    metadata_length: usize,
    chunks_length: usize,
    checksum: u32,
}

impl Marker {
    fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = [&MAGIC[..], &self.stamp.version.to_be_bytes(), &self.stamp.time.to_be_bytes()].concat();
        for number in [self.rows.start, self.rows.len(), self.file_rows, self.metadata_length, self.chunks_length] {
            bytes.extend((number as u64).to_be_bytes());
        }
        bytes.extend(self.checksum.to_be_bytes());
        bytes.extend(crc32c(&bytes).to_be_bytes());
        bytes
    }

    /// The marker at the start of `bytes`, if it is intact.
    fn parse(bytes: &[u8]) -> Option<Self> {
        let bytes = bytes.get(..MARKER).filter(|bytes| bytes.starts_with(MAGIC))?;
        let number = |range: Range<usize>| bytes[range].iter().fold(0, |all, byte| all << 8 | u64::from(*byte));
        let size = |at: usize| usize::try_from(number(at..at + 8)).ok();
        let marker = Self {
            stamp: Stamp { version: number(8..12) as u32, time: number(12..20) as i64 },
            rows: size(20)?..size(20)?.saturating_add(size(28)?),
            file_rows: size(36)?,
            metadata_length: size(44)?,
            chunks_length: size(52)?,
            checksum: number(60..64) as u32,
        };
        (u64::from(crc32c(&bytes[..64])) == number(64..68)).then_some(marker)
    }

    /// The first intact marker from a position on, and its position.
    fn find(file: &[u8], from: usize) -> Option<(usize, Self)> {
        memmem::find_iter(&file[from..], MAGIC).find_map(|at| Some((from + at, Self::parse(&file[from + at..])?)))
    }
}

/// The stamp of the marker with which a file begins, if that is intact.
pub(super) fn first_stamp(head: &[u8]) -> Option<Stamp> {
    Marker::parse(head.get(FILE_MAGIC.len()..)?).map(|marker| marker.stamp)
}

/// The row group in these bytes as a Parquet file, and its note. Only the chunks of some columns are fetched with `read`, which
/// verifies them; the others are zeros.
pub(super) fn with_columns(
    bytes: Range<usize>,
    is_wanted: impl Fn(&str) -> bool,
    read: impl Fn(Range<usize>) -> Option<Vec<u8>>,
) -> Option<(Vec<u8>, Option<String>)> {
    // The metadata is usually in the same block as the marker.
    let mut head = read(bytes.start..bytes.end.min((bytes.start + MARKER).next_multiple_of(BLOCK)))?;
    let marker = Marker::parse(&head)?;
    let length = MARKER.checked_add(marker.metadata_length)?;
    (length.checked_add(marker.chunks_length)? == bytes.len()).then_some(())?;
    head.extend(read(bytes.start + head.len()..bytes.start + length.max(head.len()))?);
    let footer = zstd::bulk::decompress(&head[MARKER..length], MAX_METADATA_BYTES).ok()?;
    // The limit is on what the decoder allocates.
    let mut protocol = TCompactInputProtocol::new(&footer[..], 16 * MAX_METADATA_BYTES);
    let metadata = FileMetaData::read_from_in_protocol(&mut protocol).ok()?;
    let columns = metadata.row_groups.first()?.columns.iter().flat_map(|chunk| &chunk.meta_data);
    let mut ranges: Vec<Range<usize>> = Vec::new();
    for column in columns.filter(|column| column.path_in_schema.first().is_some_and(|name| is_wanted(name))) {
        let start = usize::try_from(first_page(column)).ok()?.checked_sub(FILE_MAGIC.len())?;
        let end = start.checked_add(usize::try_from(column.total_compressed_size).ok()?)?;
        (end <= marker.chunks_length).then_some(())?;
        match ranges.last_mut().filter(|last| (last.end..last.end + BLOCK).contains(&start)) {
            Some(last) => last.end = end,
            None => ranges.push(start..end),
        }
    }
    let mut file = Vec::with_capacity(marker.chunks_length + footer.len() + 12);
    file.extend(FILE_MAGIC);
    for Range { start, end } in ranges {
        file.resize(FILE_MAGIC.len() + start, 0);
        file.extend(read(bytes.start + length + start..bytes.start + length + end)?);
    }
    append_footer(&mut file, &footer);
    let note = metadata.key_value_metadata.into_iter().flatten().find(|pair| pair.key == NOTE_KEY);
    Some((file, note.and_then(|pair| pair.value)))
}

/// The stamp of any intact marker.
pub(super) fn any_stamp(file: &[u8]) -> Option<Stamp> {
    Marker::find(file, 0).map(|(_, marker)| marker.stamp)
}

/// The same table with markers. `plain` comes from the writer, so its offsets are trusted. `note` gets the rows of each
/// row group.
pub(super) fn mark(plain: &[u8], stamp: Stamp, note: &dyn Fn(Range<usize>) -> Option<String>) -> io::Result<Vec<u8>> {
    let footer = &plain[plain.len() - footer_length(plain).expect("the writer ends a file with its footer")..];
    let decoded = FileMetaData::read_from_in_protocol(&mut TCompactInputProtocol::new(footer, usize::MAX));
    let mut footer = decoded.map_err(|error| io::Error::other(error.to_string()))?;
    // Polars declares its texts as `string_view`, which pyarrow can't filter or sort. Parquet's own schema says all that is needed.
    footer.key_value_metadata.iter_mut().for_each(|pairs| pairs.retain(|pair| pair.key != "ARROW:schema"));
    let mut groups = std::mem::take(&mut footer.row_groups);
    let mut alone = FileMetaData { key_value_metadata: None, column_orders: None, ..footer.clone() };
    let (mut file, mut rows) = (Vec::with_capacity(plain.len() + plain.len() / 16), 0..0);
    file.extend(FILE_MAGIC);
    for group in &mut groups {
        let mut own = RowGroup { ordinal: None, ..group.clone() };
        own.columns.iter_mut().flat_map(|chunk| &mut chunk.meta_data).for_each(|column| column.statistics = None);
        relocate(&mut own, FILE_MAGIC.len());
        alone.num_rows = own.num_rows;
        alone.row_groups = vec![own];
        rows = rows.end..rows.end + group.num_rows as usize;
        alone.key_value_metadata =
            note(rows.clone()).map(|note| vec![KeyValue { key: NOTE_KEY.to_owned(), value: Some(note) }]);
        let metadata = zstd::bulk::compress(&serialize(&alone)?, 1)?;
        let marker_at = file.len();
        file.extend([0; MARKER]);
        file.extend(&metadata);
        let chunks_at = file.len();
        for column in group.columns.iter().flat_map(|chunk| &chunk.meta_data) {
            file.extend(&plain[first_page(column) as usize..][..column.total_compressed_size as usize]);
        }
        relocate(group, chunks_at);
        let marker = Marker {
            stamp,
            rows: rows.clone(),
            file_rows: footer.num_rows as usize,
            metadata_length: metadata.len(),
            chunks_length: file.len() - chunks_at,
            checksum: crc32c(&file[marker_at + MARKER..]),
        };
        file[marker_at..marker_at + MARKER].copy_from_slice(&marker.to_bytes());
    }
    footer.row_groups = groups;
    append_footer(&mut file, &serialize(&footer)?);
    Ok(file)
}

fn first_page(column: &ColumnMetaData) -> i64 {
    column.dictionary_page_offset.unwrap_or(column.data_page_offset)
}

/// Makes the metadata describe chunks that follow each other from this offset on. The optional page indexes are omitted:
/// they have offsets of their own, and with about one page in a chunk, they only repeat its statistics.
fn relocate(group: &mut RowGroup, offset: usize) {
    let mut offset = offset as i64;
    group.file_offset = Some(offset);
    for chunk in &mut group.columns {
        // The format asks for 0 unless a copy of the column's metadata follows the chunk.
        chunk.file_offset = 0;
        (chunk.column_index_offset, chunk.column_index_length) = (None, None);
        (chunk.offset_index_offset, chunk.offset_index_length) = (None, None);
        let Some(column) = &mut chunk.meta_data else { continue };
        column.data_page_offset += offset - first_page(column);
        column.dictionary_page_offset = column.dictionary_page_offset.map(|_| offset);
        offset += column.total_compressed_size;
    }
}

fn serialize(metadata: &FileMetaData) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    let written = metadata.write_to_out_protocol(&mut TCompactOutputProtocol::new(&mut bytes));
    written.map_err(|error| io::Error::other(error.to_string()))?;
    Ok(bytes)
}

fn append_footer(file: &mut Vec<u8>, metadata: &[u8]) {
    file.extend(metadata);
    file.extend((metadata.len() as u32).to_le_bytes());
    file.extend(FILE_MAGIC);
}

/// Consecutive rows of a file.
pub(super) struct Stretch<'a> {
    pub rows: Range<usize>,
    /// Where they are in the file, or should be.
    pub bytes: Range<usize>,
    /// The metadata and the chunks of an intact row group; `None` if the rows are lost.
    content: Option<(&'a [u8], &'a [u8])>,
}

impl Stretch<'_> {
    /// A Parquet file with only these rows.
    pub(super) fn to_file(&self) -> Result<Vec<u8>, String> {
        let (metadata, chunks) = self.content.ok_or("their row group is damaged or missing")?;
        let metadata = zstd::bulk::decompress(metadata, MAX_METADATA_BYTES).map_err(|error| error.to_string())?;
        let mut file = Vec::with_capacity(chunks.len() + metadata.len() + 12);
        file.extend(FILE_MAGIC);
        file.extend(chunks);
        append_footer(&mut file, &metadata);
        Ok(file)
    }
}

/// Splits a file into intact row groups, and the rows that are lost between and after them.
pub(super) fn stretches(file: &[u8]) -> Vec<Stretch<'_>> {
    let mut stretches: Vec<Stretch<'_>> = Vec::new();
    let lose_until = |stretches: &mut Vec<Stretch<'_>>, row: usize, byte: usize| {
        let (first, start) = stretches.last().map_or((0, FILE_MAGIC.len()), |last| (last.rows.end, last.bytes.end));
        stretches.extend((first < row).then_some(Stretch { rows: first..row, bytes: start..byte, content: None }));
    };
    let (mut from, mut file_rows, mut failed_bytes) = (0, 0, 0);
    while let Some((at, marker)) = Marker::find(file, from) {
        file_rows = marker.file_rows.max(file_rows);
        // A length is not trusted after damage, because bytes may be missing.
        from = at + MARKER;
        let length = marker.metadata_length.saturating_add(marker.chunks_length);
        // Overlapping row groups could make verifying quadratic.
        let Some(content) = file[from..].get(..length).filter(|_| failed_bytes / 4 <= file.len()) else { continue };
        if crc32c(content) != marker.checksum {
            failed_bytes += length;
            continue;
        }
        from += length;
        lose_until(&mut stretches, marker.rows.start, at);
        let content = Some(content.split_at(marker.metadata_length));
        stretches.push(Stretch { rows: marker.rows, bytes: at..from, content });
    }
    lose_until(&mut stretches, file_rows, file.len());
    stretches
}
