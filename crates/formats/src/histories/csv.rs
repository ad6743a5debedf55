//! `history-csv`: a table with an event or a complete operation in each row, with the fields of `jsonl` as its columns.

use super::assemble::Assembly;
use super::infer::{is_duration, is_name, is_operation, is_time};
use crate::options::history::Fractions;
use crate::stream::at::At;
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
    let Ok(rows) = TableRows::new(table, header, At::START) else { return Vec::new() };
    // A column that is empty in these rows has a meaning too.
    let columns = rows.columns();
    let mut cells = Cells::new(header, mapping);
    let rows = rows.first(SAMPLE).into_iter().filter_map(|row| cells.row(&row).ok());
    let with_columns = |row: Value| {
        let pairs = fields(&row).chain(fields(&columns)).map(|(name, value)| (Value::str(name), value.clone()));
        Value::Map(pairs.collect())
    };
    rows.map(with_columns).collect()
}

#[derive(Clone, Copy)]
enum CellKind {
    Time,
    Duration,
    Data,
}

/// Gives the cells of a table their types.
struct Cells<'a> {
    header: &'a Header,
    mapping: &'a HistoryMapping,
    /// By column.
    kinds: HashMap<String, CellKind>,
    /// How each value with a fraction was first written.
    spellings: HashMap<Value, String>,
    /// By column: how each number was first written, if with an exponent.
    exponents: HashMap<String, HashMap<Value, Option<String>>>,
}

impl<'a> Cells<'a> {
    fn new(header: &'a Header, mapping: &'a HistoryMapping) -> Self {
        let (kinds, spellings, exponents) = Default::default();
        Self { header, mapping, kinds, spellings, exponents }
    }

    fn row(&mut self, row: &Value) -> Result<Value, String> {
        let cell = |(name, cell): (&str, &Value)| {
            // The keys 1.1 and 1.10 are different.
            let text =
                cell.as_str().filter(|text| !is_name(name) || text.parse::<i64>().is_ok() || text.starts_with('['));
            Ok((Value::str(name), text.map_or_else(|| Ok(cell.clone()), |text| self.cell(name, text))?))
        };
        fields(row).map(cell).collect::<Result<_, String>>().map(Value::Map)
    }

    /// `1.10` and `1.1` are one number, or two versions; `1e3` and `1000` one number, or two ids.
    fn cell(&mut self, column: &str, text: &str) -> Result<Value, String> {
        let value = match self.kind(column) {
            CellKind::Time => return self.header.time(text),
            CellKind::Duration => return self.header.typed(text),
            CellKind::Data => self.header.typed(text)?,
        };

        let is_number = matches!(&value, Value::Float(number) if number.get().is_finite()) || value.as_int().is_some();
        if !is_number {
            return Ok(value);
        }
        let has_exponent = text.contains(['e', 'E']);
        let has_fraction = value.as_int().is_none() || text.contains(['.', ',']);
        let first = match self.mapping.fractions {
            Some(Fractions::Text) if has_fraction || has_exponent => return Ok(Value::str(text)),
            Some(_) => return Ok(value),
            // An id in hexadecimal has no point and no sign.
            None if has_exponent && text.contains(['.', ',', '+', '-']) => return Ok(value),
            None => self.other_exponent(column, &value, has_exponent.then_some(text)).or_else(|| {
                let first = (has_fraction && !has_exponent).then(|| self.spellings.entry(value.clone()))?;
                Some(first.or_insert_with(|| text.to_owned()).clone()).filter(|first| first != text)
            }),
        };
        match first {
            None => Ok(value),
            Some(first) => Err(format!(
                "{first} and {text} are one number or two texts; set `fractions` in [history] to numbers or text"
            )),
        }
    }

    fn kind(&mut self, column: &str) -> CellKind {
        if let Some(kind) = self.kinds.get(column) {
            return *kind;
        }

        let kind = match is_time(column, self.mapping) {
            true if is_duration(column, self.mapping) => CellKind::Duration,
            true => CellKind::Time,
            false => CellKind::Data,
        };
        self.kinds.insert(column.to_owned(), kind);
        kind
    }

    /// An earlier spelling of a number in its column, if only one of the two has an exponent or they have different ones. A
    /// program formats each column in one way.
    fn other_exponent(&mut self, column: &str, value: &Value, exponent: Option<&str>) -> Option<String> {
        if !self.exponents.contains_key(column) {
            self.exponents.insert(column.to_owned(), HashMap::default());
        }
        let first = self.exponents.get_mut(column)?.entry(value.clone()).or_insert_with(|| exponent.map(str::to_owned));
        (first.as_deref() != exponent).then(|| first.clone().unwrap_or_else(|| value.to_string()))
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
    let (mut assembly, start) =
        (Assembly::new(source, &first_rows(&table, &header, &mapping), into.key_mode), source.at());
    let mut rows = TableRows::new(&mut *source, &header, start)?;
    let mut cells = Cells::new(&header, &mapping);
    while let Some((at, row)) = rows.next()? {
        assembly.record(at, row.and_then(|row| cells.row(&row)).as_ref().map_err(String::clone));
    }
    assembly.finish(source, into);
    Ok(())
}
