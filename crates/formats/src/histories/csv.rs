//! `history-csv`: a table with an event or a complete operation in each row, with the fields of `jsonl` as its columns.

use super::assemble::Assembly;
use super::flat::Memory;
use super::infer::{is_duration, is_name, is_operation, is_time};
use crate::options::history::Fractions;
use crate::stream::at::At;
use crate::syntax::cell::Cell;
use crate::syntax::records::SAMPLE;
use crate::syntax::table;
use crate::syntax::table::{Header, TableForm, TableRows};
use crate::text::names::fields;
use crate::{Format, HistoryMapping, Layout, Reading, Source};
use causet_checkers::history::Value;
use foldhash::HashMap;
use std::io;

pub(crate) const FORMAT: Format = Format {
    layout: Layout::Lines,
    ..Format::history("history-csv", include_str!("../docs/history-csv.md"), recognises, read)
};

fn recognises(head: &[u8]) -> bool {
    Header::find(head, &is_operation).is_some()
}

/// Whether a table has the columns that a mapping names.
pub(crate) fn is_described(head: &[u8], mapping: &HistoryMapping) -> bool {
    let form = TableForm::of_history(mapping);
    let needs_spaces = || Header::find_in(head, form, &is_operation).is_some() && crate::recognise(head).is_none();
    Header::find_in(head, form, &|columns| mapping.describes(columns)).is_some()
        || form.has_spaces && needs_spaces()
        || Header::given(head, form).is_some() && crate::recognise(head).is_none()
}

/// The first rows of a table, with any columns. `columns` are for a table without a header.
pub(crate) fn sample(head: &[u8], columns: &[String], is_known: &dyn Fn(&Value) -> bool) -> Vec<Value> {
    let form = TableForm { columns, is_ragged: true, has_spaces: false };
    let Some(header) = Header::given(head, form)
        .or_else(|| Header::find_in(head, form, is_known))
        .or_else(|| Header::find_in(head, form, &|row| fields(row).count() > 2))
        .or_else(|| Header::find(head, &|row| fields(row).count() == 2).filter(|_| head.contains(&b'{')))
    else {
        return Vec::new();
    };
    first_rows(header.table(head), &header, &HistoryMapping::default())
}

fn first_rows(table: &[u8], header: &Header, mapping: &HistoryMapping) -> Vec<Value> {
    let Ok(mut rows) = TableRows::new(table, header, At::START) else { return Vec::new() };
    // A column that is empty in these rows has a meaning too.
    let columns = rows.columns();
    let mut cells = Cells::new(header, mapping, rows.names());
    let next = || rows.next_with(|_, names, row| Some(record(names, cells.row(row.ok()?).ok()?))).ok()?;
    let rows = std::iter::from_fn(next).take(SAMPLE).flatten();
    let with_columns = |row: Value| {
        let pairs = fields(&row).chain(fields(&columns)).map(|(name, value)| (Value::str(name), value.clone()));
        Value::Map(pairs.collect())
    };
    rows.map(with_columns).collect()
}

/// A cell that is not empty, and the number of its column.
struct Filled<'r> {
    column: usize,
    cell: Cell<'r>,
}

fn record(names: &[Value], cells: Vec<Filled<'_>>) -> Value {
    Value::Map(cells.into_iter().map(|Filled { column, cell }| (names[column].clone(), cell.into_value())).collect())
}

#[derive(Clone, Copy, PartialEq)]
enum CellKind {
    Unnamed,
    Time,
    Duration,
    /// The keys 1.1 and 1.10 are different.
    Name,
    Data,
}

/// How each number in a column was first written, if with an exponent.
#[derive(Default)]
struct Exponents {
    first: HashMap<Value, Option<String>>,
    has_any: bool,
    /// The integers before the first exponent. Most columns have none, so these are looked up only then.
    integers: Vec<i64>,
}

impl Exponents {
    /// An earlier spelling of a number, if only one of the two has an exponent or they have different ones. A program formats each
    /// column in one way.
    fn other_spelling(&mut self, value: &Value, exponent: Option<&str>) -> Option<String> {
        self.has_any |= exponent.is_some();
        match value {
            Value::Int(number) if !self.has_any => {
                self.integers.push(*number);
                return None;
            }
            _ if self.has_any => self.first.extend(self.integers.drain(..).map(|number| (Value::Int(number), None))),
            _ => {}
        }

        let first = self.first.entry(value.clone()).or_insert_with(|| exponent.map(str::to_owned));
        (first.as_deref() != exponent).then(|| first.clone().unwrap_or_else(|| value.to_string()))
    }
}

/// Gives the cells of a table their types.
struct Cells<'a> {
    header: &'a Header,
    mapping: &'a HistoryMapping,
    /// By column.
    kinds: Vec<CellKind>,
    exponents: Vec<Exponents>,
    /// How each value with a fraction was first written.
    spellings: HashMap<Value, String>,
}

impl<'a> Cells<'a> {
    fn new(header: &'a Header, mapping: &'a HistoryMapping, names: &[Value]) -> Self {
        let kind = |name: &Value| match name.as_str().unwrap_or_default() {
            "" => CellKind::Unnamed,
            name if is_name(name) => CellKind::Name,
            name if is_duration(name, mapping) => CellKind::Duration,
            name if is_time(name, mapping) => CellKind::Time,
            _ => CellKind::Data,
        };
        let exponents = names.iter().map(|_| Exponents::default()).collect();
        Self { header, mapping, kinds: names.iter().map(kind).collect(), exponents, spellings: HashMap::default() }
    }

    fn row<'r>(&mut self, row: &[&'r str]) -> Result<Vec<Filled<'r>>, String> {
        let mut filled = Vec::with_capacity(row.len());
        for (column, &text) in row.iter().enumerate().take(self.kinds.len()).filter(|(_, text)| !text.is_empty()) {
            let cell = match self.kinds[column] {
                CellKind::Unnamed => continue,
                CellKind::Time => self.header.time(text)?,
                CellKind::Duration => self.header.typed(text)?,
                CellKind::Name if text.parse::<i64>().is_err() && !text.starts_with('[') => Cell::Text(text),
                CellKind::Name | CellKind::Data => self.data(column, text)?,
            };
            filled.push(Filled { column, cell });
        }
        Ok(filled)
    }

    /// `1.10` and `1.1` are one number, or two versions; `1e3` and `1000` one number, or two ids.
    fn data<'r>(&mut self, column: usize, text: &'r str) -> Result<Cell<'r>, String> {
        let cell = self.header.typed(text)?;
        let value = match &cell {
            Cell::Integer { number, .. } | Cell::Other(Value::Int(number)) => Value::Int(*number),
            Cell::Other(value @ Value::Float(number)) if number.get().is_finite() => value.clone(),
            _ => return Ok(cell),
        };

        let is_spelled = |marks: [char; 2]| !matches!(cell, Cell::Integer { .. }) && text.contains(marks);
        let (has_exponent, has_fraction) = (is_spelled(['e', 'E']), value.as_int().is_none() || is_spelled(['.', ',']));
        let first = match self.mapping.fractions {
            Some(Fractions::Text) if has_fraction || has_exponent => return Ok(Cell::Text(text)),
            Some(_) => return Ok(cell),
            // An id in hexadecimal has no point and no sign.
            None if has_exponent && text.contains(['.', ',', '+', '-']) => return Ok(cell),
            None => self.exponents[column].other_spelling(&value, has_exponent.then_some(text)).or_else(|| {
                let first = (has_fraction && !has_exponent).then(|| self.spellings.entry(value))?;
                Some(first.or_insert_with(|| text.to_owned()).clone()).filter(|first| first != text)
            }),
        };
        match first {
            None => Ok(cell),
            Some(first) => Err(format!(
                "{first} and {text} are one number or two texts; set `fractions` in [history] to numbers or text"
            )),
        }
    }
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let mapping = source.options().mapping.clone();
    let Some((header, table)) = table::open(source, TableForm::of_history(&mapping), &|columns| {
        is_operation(columns) || mapping.describes(columns)
    })?
    else {
        into.skipped.push(source.at(), "expected a header with the columns process, f, and call or type");
        return Ok(());
    };
    let header =
        header.with_decimal_mark(mapping.decimal_mark.map(|mark| char::from(mark as u8))).with_dates(mapping.dates);
    // The days of several files would be compared.
    let header = if source.options().merges { header } else { header.with_relative_times(&table) };
    let (mut assembly, start) =
        (Assembly::new(source, &first_rows(&table, &header, &mapping), into.key_mode), source.at());
    let mut rows = TableRows::new(&mut *source, &header, start)?;
    let (mut cells, mut memory) = (Cells::new(&header, &mapping, rows.names()), Memory::default());

    let columns = assembly.columns.clone();
    let places = Vec::from_iter(rows.names().iter().map(|name| columns.as_ref()?.find(name.as_str()?)));
    let mut add = |at: At, names: &[Value], row: Result<&[&str], String>| {
        let filled = match row.and_then(|row| cells.row(row)) {
            Ok(filled) => filled,
            Err(reason) => return assembly.record(at, Err(reason)),
        };
        let placed = filled.iter().map(|Filled { column, cell }| (places[*column], cell));
        let flat = columns.as_deref().and_then(|columns| columns.read_cells(placed, &mut memory));
        if !flat.is_some_and(|flat| assembly.flat_record(at, flat)) {
            assembly.record(at, Ok(&record(names, filled)));
        }
    };
    while rows.next_with(&mut add)?.is_some() {}

    assembly.finish(source, into);
    Ok(())
}
