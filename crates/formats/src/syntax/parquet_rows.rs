//! The rows of any Parquet file as records, whatever the types of its columns.
//!
//! A data frame would need a feature of polars for each nested or temporal type, and each lengthens the build. Its decoder has
//! them all.

use causet_checkers::history::Value;
use causet_traces::store::frames::{decode_column, guarded};
use polars_arrow::array::{
    Array, BinaryArray, BinaryViewArray, BooleanArray, FixedSizeBinaryArray, ListArray, MapArray, PrimitiveArray,
    StructArray, Utf8Array, Utf8ViewArray,
};
use polars_arrow::datatypes::{ArrowDataType, Field, TimeUnit};
use polars_parquet::read::schema::parquet_to_arrow_schema;
use polars_parquet::read::{ParquetType, RowGroupMetadata, read_metadata};
use std::io::Cursor;
use std::ops::Range;

/// The number of rows that are decoded at once.
const PIECE: usize = 50_000;
/// A piece with more text than this is the work of a dictionary that was made to exhaust memory.
const MAX_PIECE_BYTES: usize = 1 << 30;

/// The columns of a file, as a record without values.
pub(crate) fn columns(bytes: &[u8]) -> Result<Value, String> {
    fn record(fields: &[ParquetType]) -> Value {
        let inner = |field: &ParquetType| match field {
            ParquetType::GroupType { fields, .. } => record(fields),
            ParquetType::PrimitiveType(_) => Value::Nil,
        };
        Value::Map(fields.iter().map(|field| (Value::str(field.name()), inner(field))).collect())
    }
    guarded(|| read_metadata(&mut Cursor::new(bytes))).map(|metadata| record(metadata.schema().fields()))
}

/// Passes the rows to `take` in pieces, each with the number of its first row. Null cells are omitted.
pub(crate) fn read(bytes: &[u8], mut take: impl FnMut(u64, Result<Vec<Value>, String>)) -> Result<(), String> {
    let metadata = guarded(|| read_metadata(&mut Cursor::new(bytes)))?;
    // Not the schema that Arrow's writers add: with its dictionaries and extensions, the same values have other types.
    let schema = guarded(|| Ok::<_, String>(parquet_to_arrow_schema(metadata.schema().fields())))?;
    let mut first = 0;
    for group in &metadata.row_groups {
        for start in (0..group.num_rows()).step_by(PIECE) {
            let rows = start..group.num_rows().min(start + PIECE);
            let mut budget = MAX_PIECE_BYTES;
            let column = |field: &Field| {
                Ok::<_, String>((Value::str(&field.name), cells(bytes, group, field, rows.clone(), &mut budget)?))
            };
            let columns: Result<Vec<(Value, Vec<Value>)>, String> =
                guarded(|| schema.iter_values().map(column).collect());
            let is_damaged = columns.is_err();
            let records = columns.map(|columns| {
                let cell = |(name, cells): &(Value, Vec<Value>), row: usize| {
                    Some((name.clone(), cells.get(row).filter(|cell| !cell.is_nil())?.clone()))
                };
                (0..rows.len())
                    .map(|row| Value::Map(columns.iter().filter_map(|column| cell(column, row)).collect()))
                    .collect()
            });
            take(
                first + start as u64,
                records.map_err(|error| format!("the rest of its row group was skipped: {error}")),
            );
            if is_damaged {
                break;
            }
        }
        first = first.wrapping_add(group.num_rows() as u64);
    }
    Ok(())
}

fn cells(
    bytes: &[u8],
    group: &RowGroupMetadata,
    field: &Field,
    rows: Range<usize>,
    budget: &mut usize,
) -> Result<Vec<Value>, String> {
    let count = rows.len();
    let arrays = decode_column(bytes, group, field, rows)?;
    let cells = arrays.iter().flat_map(|array| (0..array.len()).map(move |at| (array, at)));
    let cells: Result<Vec<Value>, String> = cells.map(|(array, at)| value(&**array, at, budget)).collect();
    cells
        .and_then(|cells| if cells.len() == count { Ok(cells) } else { Err("it has too few cells".to_owned()) })
        .map_err(|reason| format!("column `{}`: {reason}", field.name))
}

fn value(array: &dyn Array, at: usize, budget: &mut usize) -> Result<Value, String> {
    macro_rules! cell {
        ($kind:ty) => {
            array.as_any().downcast_ref::<$kind>().ok_or("an unexpected type")?.value(at)
        };
    }
    let mut text = |bytes: &[u8]| {
        *budget = budget.checked_sub(bytes.len()).ok_or("it repeats text until that is more than 1 GiB")?;
        // Ids may be stored as their 8 or 16 bytes.
        let text = str::from_utf8(bytes).ok().filter(|text| !matches!(bytes.len(), 8 | 16) || !text.contains('\0'));
        Ok::<_, String>(text.map_or_else(|| Value::str(&hex::encode(bytes)), Value::str))
    };
    let whole = |number: i128| number.try_into().map_or_else(|_| Value::BigInt(number.to_string().into()), Value::Int);
    let nanos = |unit: &TimeUnit| match unit {
        TimeUnit::Second => 1_000_000_000,
        TimeUnit::Millisecond => 1_000_000,
        TimeUnit::Microsecond => 1000,
        TimeUnit::Nanosecond => 1,
    };
    let items = |list: Box<dyn Array>, budget: &mut usize| {
        (0..list.len()).map(|at| value(&*list, at, budget)).collect::<Result<Vec<_>, _>>().map(Value::list)
    };
    Ok(match array.dtype() {
        _ if array.is_null(at) => Value::Nil,
        ArrowDataType::Null => Value::Nil,
        ArrowDataType::Boolean => cell!(BooleanArray).into(),
        ArrowDataType::Int8 => whole(cell!(PrimitiveArray<i8>).into()),
        ArrowDataType::Int16 => whole(cell!(PrimitiveArray<i16>).into()),
        ArrowDataType::Int32 | ArrowDataType::Date32 | ArrowDataType::Time32(_) => {
            whole(cell!(PrimitiveArray<i32>).into())
        }
        ArrowDataType::Int64 | ArrowDataType::Time64(_) => whole(cell!(PrimitiveArray<i64>).into()),
        ArrowDataType::UInt8 => whole(cell!(PrimitiveArray<u8>).into()),
        ArrowDataType::UInt16 => whole(cell!(PrimitiveArray<u16>).into()),
        ArrowDataType::UInt32 => whole(cell!(PrimitiveArray<u32>).into()),
        ArrowDataType::UInt64 => whole(cell!(PrimitiveArray<u64>).into()),
        ArrowDataType::Float32 => Value::float(cell!(PrimitiveArray<f32>).into()),
        ArrowDataType::Float64 => super::values::double(cell!(PrimitiveArray<f64>)),
        ArrowDataType::Decimal(_, 0) => whole(cell!(PrimitiveArray<i128>)),
        ArrowDataType::Decimal(_, scale) => {
            Value::float(cell!(PrimitiveArray<i128>) as f64 / 10_f64.powi(*scale as i32))
        }
        ArrowDataType::Timestamp(unit, _) => {
            let time = jiff::Timestamp::from_nanosecond(i128::from(cell!(PrimitiveArray<i64>)) * nanos(unit));
            Value::str(&time.map_err(|error| error.to_string())?.to_string())
        }
        ArrowDataType::Utf8View => text(cell!(Utf8ViewArray).as_bytes())?,
        ArrowDataType::LargeUtf8 => text(cell!(Utf8Array<i64>).as_bytes())?,
        ArrowDataType::BinaryView => text(cell!(BinaryViewArray))?,
        ArrowDataType::LargeBinary => text(cell!(BinaryArray<i64>))?,
        ArrowDataType::FixedSizeBinary(_) => text(cell!(FixedSizeBinaryArray))?,
        ArrowDataType::LargeList(_) => items(cell!(ListArray<i64>), budget)?,
        ArrowDataType::Map(..) => items(cell!(MapArray), budget)?,
        ArrowDataType::Struct(fields) => {
            let columns = array.as_any().downcast_ref::<StructArray>().ok_or("an unexpected type")?.values();
            let pairs = fields
                .iter()
                .zip(columns)
                .map(|(field, column)| Ok((Value::str(&field.name), value(&**column, at, budget)?)));
            Value::map(pairs.collect::<Result<Vec<_>, String>>()?)
        }
        other => return Err(format!("the type {other:?} is not supported")),
    })
}
