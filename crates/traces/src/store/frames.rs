//! Reading and writing tables as Parquet. Readers and writers of formats do not depend on polars or arrow.
//!
//! This uses the encoder and the decoder of polars, and no data frame, which would link the code for all its types and operations.

use polars::prelude::{PolarsError, PolarsResult};
use polars_arrow::array::{Array, PrimitiveArray, Utf8ViewArray};
use polars_arrow::datatypes::{ArrowDataType, ArrowSchema, Field};
use polars_arrow::types::NativeType;
use polars_parquet::parquet::compression::DecompressionContext;
use polars_parquet::parquet::encoding::Encoding;
use polars_parquet::parquet::encoding::hybrid_rle::{HybridRleChunk, HybridRleDecoder};
use polars_parquet::parquet::page::{CompressedPage, DataPage, DictPage, Page, split_buffer};
use polars_parquet::read::{
    BasicDecompressor, ColumnChunkMetadata, FileMetadata, Filter, PageReader, PhysicalType, RowGroupMetadata,
    column_iter_to_arrays, decompress, fallible_streaming_iterator, infer_schema, read_metadata,
};
use polars_parquet::write::{
    self, CompressionOptions, DynIter, DynStreamingIterator, FileWriter, KeyValue, WriteOptions,
};
use rayon::prelude::*;
use std::borrow::Cow;
use std::io::{self, Cursor, Write};
use std::ops::Range;
use std::panic::AssertUnwindSafe;
use std::sync::atomic::{AtomicUsize, Ordering};

/// A table: named columns of equal length, as stored in Parquet.
pub type ColumnTable<'a> = Vec<(&'static str, Column<'a>)>;

/// One column.
#[derive(Clone, Debug, PartialEq)]
pub enum Column<'a> {
    /// Unsigned integers of 32 bits.
    U32(Vec<u32>),
    /// Unsigned integers of 64 bits.
    U64(Vec<u64>),
    /// Signed integers of 32 bits.
    I32(Vec<i32>),
    /// Strings, some of which may be null.
    Text(Vec<Option<Cow<'a, str>>>),
}

impl Column<'_> {
    fn field(&self, name: &str) -> Field {
        let kind = match self {
            Self::U32(_) => ArrowDataType::UInt32,
            Self::U64(_) => ArrowDataType::UInt64,
            Self::I32(_) => ArrowDataType::Int32,
            Self::Text(_) => ArrowDataType::Utf8View,
        };
        Field::new(name.into(), kind, true)
    }

    fn into_array(self) -> Box<dyn Array> {
        match self {
            Self::U32(values) => PrimitiveArray::from_vec(values).boxed(),
            Self::U64(values) => PrimitiveArray::from_vec(values).boxed(),
            Self::I32(values) => PrimitiveArray::from_vec(values).boxed(),
            Self::Text(values) => Utf8ViewArray::from_slice(values).boxed(),
        }
    }
}

/// Writes a table in pieces, one Parquet row group each, with keys and values in the footer.
pub fn write_parquet<'a>(
    pieces: impl Iterator<Item = ColumnTable<'a>>,
    metadata: &[(String, String)],
    to: &mut (dyn Write + Send),
) -> io::Result<()> {
    let mut pieces = pieces.peekable();
    let Some(first) = pieces.peek() else { return Ok(()) };
    let schema: ArrowSchema = first.iter().map(|(name, column)| column.field(name)).collect();
    let own = metadata.iter().map(|(key, value)| KeyValue { key: key.clone(), value: Some(value.clone()) });
    let footer = [write::schema_to_metadata_key(&schema)].into_iter().chain(own).collect();

    let options = WriteOptions {
        statistics: write::StatisticsOptions::default(),
        compression: CompressionOptions::Zstd(None),
        version: write::Version::V1,
        data_page_size: None,
    };
    let mut writer = FileWriter::try_new(to, schema, options).map_err(io_error)?;
    pieces.try_for_each(|piece| write_group(&mut writer, piece)).map_err(io_error)?;
    writer.end(Some(footer)).map(drop).map_err(io_error)
}

fn write_group(writer: &mut FileWriter<&mut (dyn Write + Send)>, piece: ColumnTable<'_>) -> PolarsResult<()> {
    let fits_schema = piece.iter().map(|(name, column)| column.field(name)).eq(writer.schema().iter_values().cloned());
    let arrays: Vec<Box<dyn Array>> = piece.into_iter().map(|(_, column)| column.into_array()).collect();
    let rows = arrays.first().map_or(0, |array| array.len());
    if !fits_schema || arrays.iter().any(|array| array.len() != rows) {
        return Err(PolarsError::ShapeMismatch(
            "all pieces need the same columns, each once, and of equal length".into(),
        ));
    }
    if rows == 0 {
        return Ok(());
    }

    let options = writer.options();
    let columns = arrays.into_par_iter().zip(writer.parquet_schema().fields());
    let columns: Vec<_> = columns.map(|(array, kind)| encode(&*array, kind, options)).collect();
    let columns = columns.into_iter().collect::<PolarsResult<Vec<_>>>()?;
    let streams = columns
        .iter()
        .map(|pages| Ok(DynStreamingIterator::new(fallible_streaming_iterator::convert(pages.iter().map(Ok)))));
    writer.write(rows as u64, DynIter::new(streams))
}

fn encode(array: &dyn Array, kind: &write::ParquetType, options: WriteOptions) -> PolarsResult<Vec<CompressedPage>> {
    let leaves =
        write::array_to_columns(array.to_boxed(), kind.clone(), options, &write::get_dtype_encoding(array.dtype()))?;
    leaves.into_iter().flatten().map(|page| Ok(write::compress(page?, Vec::new(), options.compression)?)).collect()
}

/// Preserves the `ErrorKind` of an operating system error.
#[expect(clippy::needless_pass_by_value, reason = "the form that map_err wants")]
fn io_error(error: PolarsError) -> io::Error {
    match &error {
        PolarsError::IO { error: inner, .. } => io::Error::new(inner.kind(), error.to_string()),
        _ => io::Error::other(error.to_string()),
    }
}

/// Reads the columns of `like`, with the same names and types, and passes them to `take` in pieces of `rows` rows.
///
/// Reads from memory: a file would be memory-mapped, and truncating it during the read would kill the process.
///
/// # Errors
/// A message that says what is damaged or missing. Errors of a single piece are passed to `take` with the piece's first
/// row. A panic of the decoder on damaged data is reported as an error.
pub fn read_parquet(
    bytes: &[u8],
    like: &ColumnTable<'_>,
    rows: usize,
    mut take: impl FnMut(usize, Result<ColumnTable<'_>, String>),
) -> Result<(), String> {
    let metadata = guarded(|| read_metadata(&mut Cursor::new(bytes)))?;
    let mut total = 0usize;
    let mut group_ends = Vec::new();
    for group in &metadata.row_groups {
        total = total.saturating_add(group.num_rows());
        group_ends.push(total);
    }

    let mut start = 0;
    while start < total {
        let mut end = start.saturating_add(rows.max(1)).min(total);
        let decoded = guarded(|| decode_rows(bytes, &metadata, like, &(start..end)));
        let group_end = group_ends[group_ends.partition_point(|group_end| *group_end <= start)];
        // A damaged footer may claim any number of rows. Unless the last one of the group exists, its rest is skipped at once.
        if decoded.is_err()
            && end < group_end
            && guarded(|| decode_rows(bytes, &metadata, like, &(group_end - 1..group_end))).is_err()
        {
            end = group_end;
        }

        let table = decoded.as_ref().map_err(String::clone).and_then(|columns| table(columns, like));
        take(start, table.map_err(|error| format!("rows {start} to {end}: {error}")));
        start = end;
    }
    Ok(())
}

/// Whether a file has the columns of `like`, with the same types.
pub fn has_columns(bytes: &[u8], like: &ColumnTable<'_>) -> bool {
    let Ok(schema) = guarded(|| infer_schema(&read_metadata(&mut Cursor::new(bytes))?)) else { return false };
    like.iter().all(|(name, column)| schema.get(name).is_some_and(|field| field.dtype == column.field(name).dtype))
}

/// The cells of a column, in parts.
type Arrays = Vec<Box<dyn Array>>;

fn decode_rows(
    bytes: &[u8],
    metadata: &FileMetadata,
    like: &ColumnTable<'_>,
    rows: &Range<usize>,
) -> Result<Vec<Arrays>, String> {
    let schema = infer_schema(metadata).map_err(|error| error.to_string())?;
    let mut columns = Vec::new();
    for (name, _) in like {
        let field = schema.get(name).ok_or_else(|| format!("there is no column `{name}`"))?;
        let (mut arrays, mut first) = (Vec::new(), 0usize);
        for group in &metadata.row_groups {
            let [start, end] = [rows.start, rows.end].map(|row| row.saturating_sub(first).min(group.num_rows()));
            if start < end {
                arrays.extend(decode_column(bytes, group, field, start..end)?);
            }
            first = first.saturating_add(group.num_rows());
        }

        if arrays.iter().map(|array| array.len()).sum::<usize>() != rows.len() {
            return Err(format!("column `{name}` has too few cells"));
        }
        columns.push(arrays);
    }
    Ok(columns)
}

/// Some rows of a column in one row group. The decoder may panic on damaged data.
pub fn decode_column(
    file: &[u8],
    group: &RowGroupMetadata,
    field: &Field,
    rows: Range<usize>,
) -> Result<Arrays, String> {
    let (mut pages, mut types) = (Vec::new(), Vec::new());
    for chunk in group.columns_under_root_iter(&field.name).into_iter().flatten() {
        let Range { start, end } = chunk.byte_range();
        let stored = file.get(start as usize..end as usize).ok_or("a column lies outside of the file")?;
        let reader = |cursor| PageReader::new(cursor, chunk, Vec::new(), MOST_REPEATED);
        let cursor = Cursor::new(stored.to_vec().into());
        if has_impossible_count(reader(Cursor::clone(&cursor)), chunk) {
            return Err(format!("a page of column `{}` has an impossible number of values", field.name));
        }

        pages.push(BasicDecompressor::new(reader(cursor), Vec::new()));
        types.push(&chunk.descriptor().descriptor.primitive_type);
    }
    let decoded = column_iter_to_arrays(pages, types, field.clone(), Some(Filter::Range(rows)));
    decoded.map(|(arrays, _)| arrays).map_err(|error| error.to_string())
}

/// Whether a page claims a negative number of values, or more than it can have. The decoder would reserve memory for them, and
/// unlike a panic, a failed allocation can't be caught. The decoder reports other damage itself.
fn has_impossible_count(pages: PageReader, column: &ColumnChunkMetadata) -> bool {
    pages.map_while(Result::ok).any(|page| match page {
        CompressedPage::Data(page) => !(0..=column.num_values()).contains(&(page.num_values() as i64)),
        // A dictionary tells its count only when it is decompressed. It may have unused values, but each takes at least a bit.
        CompressedPage::Dict(_) => {
            let page = decompress(page, &mut Vec::new(), &mut DecompressionContext::Unset);
            matches!(page, Ok(Page::Dict(page)) if page.num_values / 8 > page.buffer.len())
        }
    })
}

/// The number of threads that are decoding.
static DECODING: AtomicUsize = AtomicUsize::new(0);

/// Whether a panic at this place in the source is caught: the decoder of Parquet panics on some damaged data, which is
/// reported as damage.
pub fn is_caught(place: &str) -> bool {
    place.contains("polars") && DECODING.load(Ordering::Relaxed) > 0
}

/// Turns the errors and the panics of the decoder into messages.
pub fn guarded<T, E: ToString>(read: impl FnOnce() -> Result<T, E>) -> Result<T, String> {
    DECODING.fetch_add(1, Ordering::Relaxed);
    let result = std::panic::catch_unwind(AssertUnwindSafe(read));
    DECODING.fetch_sub(1, Ordering::Relaxed);
    result.map_err(|_| "damaged Parquet: the decoder gave up".to_owned())?.map_err(|error| error.to_string())
}

fn table<'a>(columns: &'a [Arrays], like: &ColumnTable<'_>) -> Result<ColumnTable<'a>, String> {
    let columns = like.iter().zip(columns).map(|((name, like), arrays)| {
        let column = match like {
            Column::U32(_) => numbers(arrays).map(Column::U32),
            Column::U64(_) => numbers(arrays).map(Column::U64),
            Column::I32(_) => numbers(arrays).map(Column::I32),
            Column::Text(_) => texts(arrays).map(Column::Text),
        };
        column.map(|column| (*name, column)).map_err(|reason| format!("column `{name}` {reason}"))
    });
    columns.collect()
}

fn typed<A: Array>(arrays: &Arrays) -> Result<Vec<&A>, String> {
    arrays
        .iter()
        .map(|array| array.as_any().downcast_ref().ok_or_else(|| format!("has the type {:?}", array.dtype())))
        .collect()
}

/// The numbers of a column; 0 for null.
fn numbers<T: NativeType>(arrays: &Arrays) -> Result<Vec<T>, String> {
    Ok(typed::<PrimitiveArray<T>>(arrays)?
        .into_iter()
        .flatten()
        .map(|cell| cell.copied().unwrap_or_default())
        .collect())
}

fn texts(arrays: &Arrays) -> Result<Vec<Option<Cow<'_, str>>>, String> {
    let parts = typed::<Utf8ViewArray>(arrays)?;
    let all: usize = parts.iter().map(|part| part.total_bytes_len()).sum();
    let stored: usize = parts.iter().map(|part| part.total_buffer_len()).sum();
    if all > MOST_REPEATED && all / 16 > stored {
        return Err(format!("repeats {stored} bytes of text until they are {all}"));
    }
    Ok(parts.into_iter().flatten().map(|text| text.map(Cow::Borrowed)).collect())
}

/// Limit for the text in one piece, unless the file itself is larger: dictionary encoding can expand kilobytes to any
/// size.
const MOST_REPEATED: usize = 1 << 30;
/// The most bytes that are reserved for a page because a header says so. It may be damaged.
const MAX_RESERVED: usize = 16 << 20;

/// The decompressed pages of a column, which keep its dictionary: an array would repeat each text in every row. Only what our
/// writer writes is decoded; anything else is left to [`read_parquet`], which also says what is wrong.
pub struct PagedColumn {
    dictionary: Option<DictPage>,
    pages: Vec<DataPage>,
}

impl PagedColumn {
    /// The columns of `like` in a file with one row group of at most `rows` rows. The decoder may panic on damaged data.
    pub fn all(file: &[u8], like: &ColumnTable<'_>, rows: usize) -> Option<Vec<Self>> {
        let metadata = read_metadata(&mut Cursor::new(file)).ok()?;
        let [group] = &metadata.row_groups[..] else { return None };
        let mut context = DecompressionContext::Unset;
        let paged = |(name, like): &(&str, Column<'_>)| {
            let &[at] = group.columns_idxs_under_root_iter(name)? else { return None };
            let column = &group.parquet_columns()[at];
            let expected = match like {
                Column::U32(_) | Column::I32(_) => PhysicalType::Int32,
                Column::U64(_) => PhysicalType::Int64,
                Column::Text(_) => PhysicalType::ByteArray,
            };
            let levels = &column.descriptor().descriptor;
            (column.physical_type() == expected && (levels.max_rep_level, levels.max_def_level) == (0, 1))
                .then_some(())?;
            let paged = Self::read(file, column, &mut context)?;
            (paged.pages.iter().map(DataPage::num_values).sum::<usize>() == group.num_rows()).then_some(paged)
        };
        (group.num_rows() <= rows).then(|| like.iter().map(paged).collect())?
    }

    fn read(file: &[u8], column: &ColumnChunkMetadata, context: &mut DecompressionContext) -> Option<Self> {
        let Range { start, end } = column.byte_range();
        let stored = file.get(start as usize..end as usize)?.to_vec();
        let mut reader = PageReader::new(Cursor::new(stored.into()), column, Vec::new(), MOST_REPEATED);
        let dictionary = reader.read_dict().ok()?.map(|page| Ok(CompressedPage::Dict(page)));
        let (mut chunk, mut bytes) = (Self { dictionary: None, pages: Vec::new() }, 0);
        for page in dictionary.into_iter().chain(reader) {
            let page = page.ok()?;
            // The decoder would clear a new buffer byte by byte. A dictionary does not tell its size, but its column does.
            let size = match &page {
                CompressedPage::Data(page) => page.uncompressed_size(),
                CompressedPage::Dict(_) => column.uncompressed_size() as usize,
            };
            match decompress(page, &mut vec![0; size.min(MAX_RESERVED)], context).ok()? {
                Page::Dict(page) if chunk.dictionary.is_none() => chunk.dictionary = Some(page),
                Page::Dict(_) => return None,
                Page::Data(page) => {
                    bytes += page.buffer().len();
                    (bytes <= MOST_REPEATED).then(|| chunk.pages.push(page))?;
                }
            }
        }
        Some(chunk)
    }

    /// The texts, and the position of each row's among them. Null is the empty text.
    pub fn texts(&self) -> Option<(Vec<&[u8]>, Vec<u32>)> {
        let (texts, codes) = self.coded(byte_arrays)?;
        let longest = texts.iter().map(|text| text.len()).max().unwrap_or(0);
        (longest.saturating_mul(codes.len()) <= MOST_REPEATED).then_some((texts, codes))
    }

    pub fn numbers<const N: usize>(&self, number: impl Fn([u8; N]) -> u64) -> Option<Vec<u64>> {
        // Times seldom repeat, so they have no dictionary and need no codes.
        if let [page] = &self.pages[..]
            && page.encoding() == Encoding::Plain
            && let Some(cells) = PageCells::of(page).filter(|cells| cells.present == page.num_values())
        {
            return Some(cells.values.as_chunks().0.get(..cells.present)?.iter().map(|bytes| number(*bytes)).collect());
        }

        let (numbers, codes) = self.coded(|bytes, count, to| {
            to.extend(bytes.as_chunks().0.get(..count)?.iter().map(|bytes| number(*bytes)));
            Some(())
        })?;
        Some(codes.into_iter().map(|code| numbers[code as usize]).collect())
    }

    /// The values, and the position of each row's among them. Null is the default value. `plain` decodes a number of values.
    fn coded<'a, T: Default>(
        &'a self,
        plain: impl Fn(&'a [u8], usize, &mut Vec<T>) -> Option<()>,
    ) -> Option<(Vec<T>, Vec<u32>)> {
        let (mut values, mut codes) = (Vec::new(), Vec::new());
        if let Some(page) = &self.dictionary {
            plain(&page.buffer, page.num_values, &mut values)?;
        }
        let null = values.len() as u32;
        values.push(T::default());
        for page in &self.pages {
            let cells = PageCells::of(page)?;
            let count = cells.present;
            let present = match page.encoding() {
                _ if count == 0 => Vec::new(),
                Encoding::Plain => {
                    let first = values.len() as u32;
                    plain(cells.values, count, &mut values)?;
                    (first..values.len() as u32).collect()
                }
                Encoding::RleDictionary => {
                    let (bits, packed) = cells.values.split_first().filter(|(bits, _)| **bits <= 32)?;
                    runs(packed, *bits, count).filter(|codes| codes.iter().fold(0, |a, b| a.max(*b)) < null)?
                }
                _ => return None,
            };
            match count {
                0 => codes.resize(codes.len() + page.num_values(), null),
                _ if count == page.num_values() && codes.is_empty() => codes = present,
                _ if count == page.num_values() => codes.extend(present),
                _ => {
                    let levels = runs(cells.levels, 1, page.num_values())?;
                    let mut present = present.into_iter();
                    codes.extend(
                        levels.iter().map(|level| (*level != 0).then(|| present.next()).flatten().unwrap_or(null)),
                    );
                }
            }
        }
        Some((values, codes))
    }
}

/// The encoded cells of a page.
struct PageCells<'a> {
    /// A bit for each row: whether it has a value.
    levels: &'a [u8],
    values: &'a [u8],
    /// The number of values.
    present: usize,
}

impl<'a> PageCells<'a> {
    fn of(page: &'a DataPage) -> Option<Self> {
        let parts = split_buffer(page).ok().filter(|_| page.definition_level_encoding() == Encoding::Rle)?;
        let rows = page.num_values();
        // In most columns all rows have a value or none has, which is a single run.
        let present = match HybridRleDecoder::new(parts.def, 1, rows).next_chunk().ok()? {
            Some(HybridRleChunk::Rle(level, length)) if length == rows => rows * usize::from(level != 0),
            _ => runs(parts.def, 1, rows)?.iter().filter(|level| **level != 0).count(),
        };
        Some(Self { levels: parts.def, values: parts.values, present })
    }
}

/// Exactly so many numbers in Parquet's mix of runs and packed bits.
fn runs(bytes: &[u8], bits: u8, count: usize) -> Option<Vec<u32>> {
    HybridRleDecoder::new(bytes, bits.into(), count).collect().ok().filter(|numbers| numbers.len() == count)
}

/// Each follows its length.
fn byte_arrays<'a>(mut bytes: &'a [u8], count: usize, to: &mut Vec<&'a [u8]>) -> Option<()> {
    to.reserve(count.min(bytes.len() / 4) + 1);
    for _ in 0..count {
        let (length, rest) = bytes.split_first_chunk()?;
        let (text, rest) = rest.split_at_checked(u32::from_le_bytes(*length) as usize)?;
        to.push(text);
        bytes = rest;
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parquet_gives_back_what_went_in() {
        let piece = |n: u64| -> ColumnTable<'static> {
            vec![
                ("number", Column::U64(vec![n, u64::MAX])),
                ("small", Column::I32(vec![-1, 99])),
                ("text", Column::Text(vec![None, Some("ä\0".into())])),
            ]
        };
        let mut bytes = Vec::new();
        write_parquet([piece(1), piece(2)].into_iter(), &[], &mut bytes).unwrap();
        let mut pieces = [piece(1), piece(2)].into_iter();
        read_parquet(&bytes, &piece(0), 2, |_, table| assert_eq!(Some(table.unwrap()), pieces.next())).unwrap();
        assert_eq!(pieces.next(), None);
    }

    #[test]
    fn pages_have_the_cells_that_were_written() {
        for seed in 0..60_u64 {
            let distinct = [1, 5, u64::MAX][seed as usize % 3];
            let numbers: Vec<u64> =
                (0..=seed * 7).map(|row| causet_report::statistics::mixed(seed << 32 | row) % distinct).collect();
            let nulls_of_four = seed % 5;
            let texts: Vec<_> =
                numbers.iter().map(|n| (n % 4 >= nulls_of_four).then(|| Cow::from(n.to_string()))).collect();
            let table = vec![("number", Column::U64(numbers.clone())), ("text", Column::Text(texts.clone()))];
            let mut bytes = Vec::new();
            write_parquet([table.clone()].into_iter(), &[], &mut bytes).unwrap();

            let columns = PagedColumn::all(&bytes, &table, numbers.len()).unwrap();
            assert_eq!(columns[0].numbers(u64::from_le_bytes), Some(numbers), "seed {seed}");
            let (found, codes) = columns[1].texts().unwrap();
            let expected = texts.iter().map(|text| text.as_deref().unwrap_or_default().as_bytes());
            assert!(codes.iter().map(|code| found[*code as usize]).eq(expected), "seed {seed}");
        }
    }

    #[test]
    fn a_page_with_an_impossible_count_is_an_error() {
        // In Thrift: the header of a page, its first field, and the count with its sign in the lowest bit.
        const DATA_OF_THREE: [u8; 3] = [0x2c, 0x15, 6];
        const DICTIONARY_OF_ONE: [u8; 3] = [0x4c, 0x15, 2];
        const NEGATIVE: &[u8] = &[7];
        const FOUR: &[u8] = &[8];
        const LARGEST: &[u8] = &[0xfe, 0xff, 0xff, 0xff, 0x0f];

        let piece = || vec![("text", Column::Text(vec![None, Some("a".into()), None]))];
        for (header, count) in [(DATA_OF_THREE, NEGATIVE), (DATA_OF_THREE, FOUR), (DICTIONARY_OF_ONE, LARGEST)] {
            let mut bytes = Vec::new();
            write_parquet([piece()].into_iter(), &[], &mut bytes).unwrap();
            let at = bytes.windows(3).position(|bytes| bytes == header).unwrap() + 2;
            bytes.splice(at..=at, count.iter().copied());

            let mut errors = Vec::new();
            read_parquet(&bytes, &piece(), 3, |_, table| errors.extend(table.err())).unwrap();
            assert_eq!(errors, ["rows 0 to 3: a page of column `text` has an impossible number of values"]);
        }
    }

    #[test]
    fn pieces_need_not_end_where_row_groups_do() {
        let piece = |numbers: Range<u64>| vec![("number", Column::U64(numbers.collect()))];
        let mut bytes = Vec::new();
        write_parquet([0..3, 3..3, 3..4, 4..11].map(piece).into_iter(), &[], &mut bytes).unwrap();

        for size in 1..=12 {
            let mut expected = (0..11).step_by(size).map(|start| piece(start..11.min(start + size as u64)));
            read_parquet(&bytes, &piece(0..0), size, |_, table| assert_eq!(table.ok(), expected.next())).unwrap();
            assert_eq!(expected.next(), None);
        }
    }
}
