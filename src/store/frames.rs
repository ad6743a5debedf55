//! Reading and writing tables as Parquet.

pub use crate::deprecated::store_frames::*;

use polars::prelude::{
    ArrowDataType, ChunkedArray, DataFrame, IntoColumn, KeyValueMetadata, NamedFrom, ParquetReader, ParquetWriter,
    PolarsError, PolarsNumericType, PolarsResult, SerReader, Series,
};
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
pub(crate) fn write_parquet_with<'a>(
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
pub(crate) fn has_columns(bytes: &[u8], like: &ColumnTable<'_>) -> bool {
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
pub(crate) fn guarded<T, E: ToString>(read: impl FnOnce() -> Result<T, E>) -> Result<T, String> {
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
pub(crate) const MOST_REPEATED: usize = 1 << 30;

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
