//! Reading and writing tables as Parquet. Readers and writers of formats do not depend on polars or arrow.

use polars::prelude::{
    ArrowDataType, ChunkedArray, DataFrame, IntoColumn, KeyValueMetadata, NamedFrom, ParquetReader, ParquetWriter,
    PolarsError, PolarsNumericType, PolarsResult, SerReader, Series,
};
use polars_parquet::parquet::compression::DecompressionContext;
use polars_parquet::parquet::encoding::Encoding;
use polars_parquet::parquet::encoding::hybrid_rle::HybridRleDecoder;
use polars_parquet::parquet::page::{CompressedPage, DataPage, DictPage, Page, split_buffer};
use polars_parquet::read::{ColumnChunkMetadata, PageReader, PhysicalType, decompress, read_metadata};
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

/// Writes a table in pieces, one Parquet row group each.
pub fn write_parquet(
    pieces: impl Iterator<Item = ColumnTable<'static>>,
    to: &mut (dyn Write + Send),
) -> io::Result<()> {
    write_parquet_with(pieces, &[], to)
}

/// Like [`write_parquet`], with keys and values in the footer.
#[doc(hidden)]
pub fn write_parquet_with<'a>(
    pieces: impl Iterator<Item = ColumnTable<'a>>,
    metadata: &[(String, String)],
    to: &mut (dyn Write + Send),
) -> io::Result<()> {
    let mut writer = None;
    for piece in pieces {
        let frame = frame(piece).map_err(io_error)?;
        if writer.is_none() {
            let metadata = Some(KeyValueMetadata::from_static(metadata.to_vec()));
            let described = ParquetWriter::new(&mut *to).with_key_value_metadata(metadata);
            writer = Some(described.batched(frame.schema()).map_err(io_error)?);
        }
        if let Some(writer) = &mut writer {
            writer.write_batch(&frame).map_err(io_error)?;
        }
    }
    if let Some(writer) = writer {
        writer.finish().map_err(io_error)?;
    }
    Ok(())
}

/// Preserves the `ErrorKind` of an operating system error.
#[expect(clippy::needless_pass_by_value, reason = "the form that map_err wants")]
fn io_error(error: PolarsError) -> io::Error {
    match &error {
        PolarsError::IO { error: inner, .. } => io::Error::new(inner.kind(), error.to_string()),
        _ => io::Error::other(error.to_string()),
    }
}

#[expect(clippy::needless_pass_by_value, reason = "the form that map_err wants")]
fn message(error: PolarsError) -> String {
    error.to_string()
}

fn frame(table: ColumnTable<'_>) -> PolarsResult<DataFrame> {
    let columns = table.into_iter().map(|(name, column)| {
        let name = name.into();
        match column {
            Column::U32(values) => Series::new(name, values),
            Column::U64(values) => Series::new(name, values),
            Column::I32(values) => Series::new(name, values),
            Column::Text(values) => Series::new(name, values),
        }
        .into_column()
    });
    DataFrame::new_infer_height(columns.collect())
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
    let total = guarded(|| ParquetReader::new(Cursor::new(bytes)).num_rows())?;
    for start in (0..total).step_by(rows) {
        read_rows(bytes, like, start..(start + rows).min(total), &mut take);
    }
    Ok(())
}

/// Whether a file has the columns of `like`, with the same types.
#[doc(hidden)]
pub fn has_columns(bytes: &[u8], like: &ColumnTable<'_>) -> bool {
    let Ok(schema) = guarded(|| ParquetReader::new(Cursor::new(bytes)).schema()) else { return false };
    like.iter().all(|(name, column)| {
        let expected = match column {
            Column::U32(_) => ArrowDataType::UInt32,
            Column::U64(_) => ArrowDataType::UInt64,
            Column::I32(_) => ArrowDataType::Int32,
            Column::Text(_) => ArrowDataType::Utf8View,
        };
        schema.get(name).is_some_and(|field| field.dtype == expected)
    })
}

/// Reads one piece, as [`read_parquet`] does.
fn read_rows(
    bytes: &[u8],
    like: &ColumnTable<'_>,
    Range { start, end }: Range<usize>,
    take: impl FnOnce(usize, Result<ColumnTable<'_>, String>),
) {
    let names = like.iter().map(|(name, _)| (*name).to_owned()).collect();
    let frame = guarded(|| {
        let mut reader = ParquetReader::new(Cursor::new(bytes));
        // The decoder also opens the row groups outside of a slice, and would fail on a damaged one.
        let mut metadata = (**reader.get_metadata()?).clone();
        let (mut rows, mut omitted) = (0..0, 0);
        metadata.row_groups.retain(|group| {
            rows = rows.end..rows.end + group.num_rows();
            omitted = if rows.end <= start { rows.end } else { omitted };
            rows.start < end && start < rows.end
        });
        reader.set_metadata(metadata.into());
        reader.with_columns(Some(names)).with_slice(Some((start - omitted, end - start))).finish()
    });
    let table = match &frame {
        Ok(frame) => table(frame, like),
        Err(error) => Err(error.clone()),
    };
    take(start, table.map_err(|error| format!("rows {start} to {end}: {error}")));
}

/// The number of threads that are decoding.
static DECODING: AtomicUsize = AtomicUsize::new(0);

/// Whether a panic at this place in the source is caught: the decoder of Parquet panics on some damaged data, which is
/// reported as damage.
pub fn is_caught(place: &str) -> bool {
    place.contains("polars") && DECODING.load(Ordering::Relaxed) > 0
}

/// Limits the threads of the frame library, which has its own pool and reads the size only from the environment.
///
/// # Safety
/// No other thread may read the environment at the same time.
#[expect(unsafe_code, reason = "setting an environment variable is unsafe")]
pub unsafe fn limit_threads(threads: u16) {
    // SAFETY: the caller promises it.
    unsafe { std::env::set_var("POLARS_MAX_THREADS", threads.to_string()) }
}

/// Turns the errors and the panics of the decoder into messages.
#[doc(hidden)]
pub fn guarded<T, E: ToString>(read: impl FnOnce() -> Result<T, E>) -> Result<T, String> {
    DECODING.fetch_add(1, Ordering::Relaxed);
    let result = std::panic::catch_unwind(AssertUnwindSafe(read));
    DECODING.fetch_sub(1, Ordering::Relaxed);
    result.map_err(|_| "damaged Parquet: the decoder gave up".to_owned())?.map_err(|error| error.to_string())
}

fn table<'a>(frame: &'a DataFrame, like: &ColumnTable<'_>) -> Result<ColumnTable<'a>, String> {
    let column = |name: &str, like: &Column<'_>| -> PolarsResult<Column<'a>> {
        let column = frame.column(name)?;
        Ok(match like {
            Column::U32(_) => Column::U32(numbers(column.u32()?)),
            Column::U64(_) => Column::U64(numbers(column.u64()?)),
            Column::I32(_) => Column::I32(numbers(column.i32()?)),
            Column::Text(_) if column.str()?.null_count() == column.len() => Column::Text(vec![None; column.len()]),
            Column::Text(_) => {
                let text = column.str()?;
                let size = |size: (usize, usize)| {
                    text.downcast_iter().fold(size, |(all, stored), part| {
                        (all + part.total_bytes_len(), stored + part.total_buffer_len())
                    })
                };
                let (all, stored) = size((0, 0));
                if all > MOST_REPEATED && all / 16 > stored {
                    let message = format!("column `{name}` repeats {stored} bytes of text until they are {all}");
                    return Err(PolarsError::ComputeError(message.into()));
                }
                let mut cells = Vec::with_capacity(text.len());
                text.downcast_iter().for_each(|part| cells.extend(part.iter().map(|text| text.map(Cow::Borrowed))));
                Column::Text(cells)
            }
        })
    };
    like.iter().map(|(name, like)| column(name, like).map(|column| (*name, column)).map_err(message)).collect()
}

/// The numbers of a column; 0 for null.
fn numbers<T: PolarsNumericType>(column: &ChunkedArray<T>) -> Vec<T::Native> {
    column.cont_slice().map_or_else(|_| column.iter().map(Option::unwrap_or_default).collect(), <[_]>::to_vec)
}

/// Limit for the text in one piece, unless the file itself is larger: dictionary encoding can expand kilobytes to any
/// size.
const MOST_REPEATED: usize = 1 << 30;

/// The decompressed pages of a column, which keep its dictionary: a data frame would repeat each text in every row. Only what our
/// writer writes is decoded; anything else is left to [`read_parquet`], which also says what is wrong.
#[doc(hidden)]
pub struct PagedColumn {
    dictionary: Option<DictPage>,
    pages: Vec<DataPage>,
}

impl PagedColumn {
    /// The columns of `like` in a file with one row group of at most `rows` rows. The decoder may panic on damaged data.
    #[doc(hidden)]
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
            match decompress(page.ok()?, &mut Vec::new(), context).ok()? {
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
    #[doc(hidden)]
    pub fn texts(&self) -> Option<(Vec<&[u8]>, Vec<u32>)> {
        let (texts, codes) = self.coded(byte_arrays)?;
        let longest = texts.iter().map(|text| text.len()).max().unwrap_or(0);
        (longest.saturating_mul(codes.len()) <= MOST_REPEATED).then_some((texts, codes))
    }

    #[doc(hidden)]
    pub fn numbers<const N: usize>(&self, number: impl Fn([u8; N]) -> u64) -> Option<Vec<u64>> {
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
            let parts = split_buffer(page).ok().filter(|_| page.definition_level_encoding() == Encoding::Rle)?;
            let levels = runs(parts.def, 1, page.num_values())?;
            let count = levels.iter().filter(|level| **level != 0).count();
            let present = match page.encoding() {
                _ if count == 0 => Vec::new(),
                Encoding::Plain => {
                    let first = values.len() as u32;
                    plain(parts.values, count, &mut values)?;
                    (first..values.len() as u32).collect()
                }
                Encoding::RleDictionary => {
                    let (bits, packed) = parts.values.split_first().filter(|(bits, _)| **bits <= 32)?;
                    runs(packed, *bits, count).filter(|codes| codes.iter().fold(0, |a, b| a.max(*b)) < null)?
                }
                _ => return None,
            };
            match count {
                0 => codes.resize(codes.len() + levels.len(), null),
                _ if count == levels.len() => codes.extend(present),
                _ => {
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
        write_parquet([piece(1), piece(2)].into_iter(), &mut bytes).unwrap();
        let mut pieces = [piece(1), piece(2)].into_iter();
        read_parquet(&bytes, &piece(0), 2, |_, table| assert_eq!(Some(table.unwrap()), pieces.next())).unwrap();
        assert_eq!(pieces.next(), None);
    }
}
