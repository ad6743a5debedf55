//! Parquet files that other programs wrote: causet's own columns with other types, other tables of spans, and histories.

use super::rows::{note_renaming, take};
use super::{COLUMNS, Cells};
use crate::histories::{Assembly, is_operation};
use crate::stream::at::At;
use crate::syntax::parquet_rows;
use crate::syntax::records::SAMPLE;
use crate::text::names::{field, fields};
use crate::text::times;
use crate::traces::closest;
use crate::traces::records::is_mapped_span;
use crate::traces::records::span::{Place, SpanRecords};
use crate::{Reading, Source, json_text};
use causet_checkers::history::Value;
use causet_traces::store::frames::{Column, ColumnTable};
use std::borrow::Cow;

/// Reads a file by its footer.
pub(super) fn read(bytes: &[u8], source: &mut Source, into: &mut Reading) -> Result<(), String> {
    let columns = source.partition.complete(&parquet_rows::columns(bytes)?);
    if COLUMNS.iter().all(|(name, _)| fields(&columns).any(|(column, _)| column == *name)) {
        let mut is_renamed = false;
        parquet_rows::read(bytes, |first, rows| {
            let rows = rows.map(|rows| rows.iter().map(|row| source.partition.complete(row)).collect::<Vec<_>>());
            is_renamed |= take(first, rows.and_then(|rows| own_table(&rows)), into);
        })?;
        note_renaming(is_renamed, source);
        Ok(())
    } else if is_mapped_span(&columns, &source.options().spans) {
        let mut spans = SpanRecords::of_table(source, &columns, into);
        parquet_rows::read(bytes, |first, rows| match rows {
            Ok(rows) => (first..).zip(&rows).for_each(|(row, record)| spans.add(Place::Row(row), record, None, into)),
            Err(error) => into.skipped.push(format!("row {first}"), error),
        })?;
        spans.finish(source, into, false);
        Ok(())
    } else if is_operation(&columns) || source.options().mapping.describes(&columns) {
        history(bytes, source, into)
    } else {
        let names: Vec<String> = fields(&columns).map(|(name, _)| name.to_owned()).collect();
        Err(format!(
            "the columns are not those of spans or operations; {}",
            closest::closest(&names, source.options().expects_traces).unwrap_or_default()
        ))
    }
}

fn history(bytes: &[u8], source: &mut Source, into: &mut Reading) -> Result<(), String> {
    let mut assembly = None;
    parquet_rows::read(bytes, |first, rows| match rows {
        Ok(rows) => {
            let new = || Assembly::new(source, &rows[..rows.len().min(SAMPLE)], into.key_mode).of_rows();
            let assembly = assembly.get_or_insert_with(new);
            (first..).zip(&rows).for_each(|(row, record)| assembly.record(At { line: row, byte: 0 }, Ok(record)));
        }
        Err(error) => into.skipped.push(format!("row {first}"), error),
    })?;
    assembly.into_iter().for_each(|assembly| assembly.finish(source, into));
    Ok(())
}

/// A cell of the type MAP as an object. It is decoded as a list of keys and values, like OTLP's attributes, whose values are objects.
fn plain_map(cell: &Value) -> Option<Value> {
    let mut pairs = Vec::new();
    for entry in cell.as_list().filter(|entries| !entries.is_empty())? {
        let value = field(entry, "value").filter(|value| !matches!(value, Value::Map(_)))?;
        pairs.push((field(entry, "key")?.clone(), value.clone()));
    }
    Some(Value::Map(pairs.into()))
}

/// Rows with causet's own columns, in their own types.
fn own_table(rows: &[Value]) -> Result<ColumnTable<'static>, String> {
    fn numbers<T: TryFrom<i128>>(rows: &[Value], name: &str) -> Result<Vec<T>, String> {
        let number = |row: &Value| {
            let cell = field(row, name).filter(|cell| !cell.is_nil()).unwrap_or(&Value::Int(0));
            let number = match cell {
                Value::Int(number) => Some((*number).into()),
                // pandas makes doubles of a column with an empty cell. As times, they are exact to 256 ns.
                Value::Float(number) if number.get().fract() == 0.0 => Some(number.get() as i128),
                Value::BigInt(text) | Value::Str(text) => {
                    text.parse().ok().or_else(|| times::instant(text).map(i128::from))
                }
                _ => None,
            };
            number
                .and_then(|number| number.try_into().ok())
                .ok_or_else(|| format!("{cell} does not fit the column `{name}`"))
        };
        rows.iter().map(number).collect()
    }
    let text = |cell: &Value| {
        Cow::Owned(cell.as_str().map_or_else(|| json_text(plain_map(cell).as_ref().unwrap_or(cell)), str::to_owned))
    };
    let column = |(name, cells): &(&'static str, Cells)| {
        let column = match cells {
            Cells::U32(_) => Column::U32(numbers(rows, name)?),
            Cells::U64(_) => Column::U64(numbers(rows, name)?),
            Cells::I32(_) => Column::I32(numbers(rows, name)?),
            _ => {
                Column::Text(rows.iter().map(|row| field(row, name).filter(|cell| !cell.is_nil()).map(text)).collect())
            }
        };
        Ok((*name, column))
    };
    COLUMNS.iter().map(column).collect()
}
