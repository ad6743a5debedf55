//! Tables as text, as programs and spreadsheets write them: any usual separator, a title above the header, empty rows, and
//! numbers with a decimal comma or thousands separators. Each row becomes a record, like an object in JSON.

use super::cell::Cell;
use super::literal;
use super::records::{Found, SAMPLE};
use super::table_text::{SPACES, TableText, with_spaces_separated};
use super::values::small_integer;
use crate::options::history::{ColumnSeparator, HistoryMapping};
use crate::stream::at::At;
use crate::stream::encoding::WRONG_ENCODING;
use crate::stream::lines::is_comment;
use crate::text::dates::{DateStyle, LocalDate, serial_date};
use crate::text::times::{instant, magnitude};
use crate::{HEAD, Source};
use causet_checkers::history::Value;
use csv::{ByteRecord, ReaderBuilder, Trim};
use regex::Regex;
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::io::{self, Read};
use std::sync::LazyLock;

const SEPARATORS: [u8; 4] = *b",;\t|";
const MAX_TITLE_LINES: usize = 30;

/// A row of a history has at least a process, a name, and a type or a time.
const MIN_CELLS: usize = 3;

/// What the kind of a table and its mapping say about how it is written.
#[derive(Clone, Copy, Default)]
pub(crate) struct TableForm<'a> {
    /// The names of the columns, if it has no header.
    pub(crate) columns: &'a [String],
    /// Whether a row that ends with a line break may omit its trailing empty cells.
    pub(crate) is_ragged: bool,
    /// Whether runs of spaces separate its columns.
    pub(crate) has_spaces: bool,
}

impl<'a> TableForm<'a> {
    /// A table in which each row has all its cells.
    pub(crate) fn whole_rows(columns: &'a [String]) -> Self {
        Self { columns, ..Self::default() }
    }

    /// Programs that print a history often omit the cell of a value that an event does not have.
    pub(crate) fn of_history(mapping: &'a HistoryMapping) -> Self {
        let has_spaces = mapping.separator == Some(ColumnSeparator::Spaces);
        Self { columns: &mapping.columns, is_ragged: true, has_spaces }
    }

    /// Searches a text with the separators that it may have. The usual ones remain, because a project may have other tables too.
    fn each_separation<T>(self, head: &[u8], search: impl Fn(&[u8], &[u8]) -> Option<T>) -> Option<T> {
        let by_spaces = if self.has_spaces { search(&with_spaces_separated(head), &[SPACES]) } else { None };
        by_spaces.or_else(|| search(head, &SEPARATORS))
    }
}

/// Where the table in a text begins, and how it is written.
pub(crate) struct Header {
    /// The number of bytes above the header.
    start: usize,
    separator: u8,
    /// See [`TableForm::is_ragged`].
    is_ragged: bool,
    /// The character before a fraction, if the first rows show it.
    decimal_mark: Option<char>,
    /// How dates are written, if the first rows show it.
    dates: Option<DateStyle>,
    /// A date of the only day in the first rows, if the order of its day and month is unclear and does not matter.
    only_day: Option<LocalDate>,
    /// The names of the columns, if the text has no line with them.
    given_names: Option<Vec<Value>>,
}

/// Trimming copies each row, so [`TableRows`] does that itself.
fn untrimmed(separator: u8) -> ReaderBuilder {
    let mut builder = ReaderBuilder::new();
    builder.delimiter(separator).has_headers(false).flexible(true);
    builder
}

fn reader<R: Read>(text: R, separator: u8) -> csv::Reader<R> {
    untrimmed(separator).trim(Trim::All).from_reader(text)
}

/// The text of a cell; `None` if it is not UTF-8.
fn text(cell: &[u8]) -> Option<&str> {
    str::from_utf8(cell).ok().map(unquoted)
}

fn unquoted(text: &str) -> &str {
    // After a separator and a space, the quotes are part of the cell.
    let inner = text.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')).filter(|inner| !inner.contains('"'));
    let mut text = inner.unwrap_or(text);
    while let Some(rest) = text.strip_prefix("\u{a0}").or_else(|| text.strip_suffix("\u{a0}")) {
        text = rest;
    }
    text
}

/// The cells of a row; `None` if one is not UTF-8. Where files were concatenated, a row may begin with a byte order mark.
fn cells(row: &ByteRecord) -> Option<Vec<&str>> {
    let (whole, mut cells) = (str::from_utf8(row.as_slice()).ok()?, Vec::with_capacity(row.len()));
    for column in 0..row.len() {
        let cell = whole.get(row.range(column)?)?.trim_ascii();
        cells.push(unquoted(if column == 0 { cell.strip_prefix('\u{feff}').unwrap_or(cell) } else { cell }));
    }
    Some(cells)
}

impl Header {
    /// Finds the first line whose cells are the names of a kind of table. `is_header` gets them as a record.
    pub(crate) fn find(head: &[u8], is_header: &dyn Fn(&Value) -> bool) -> Option<Self> {
        Self::find_in(head, TableForm::default(), is_header)
    }

    /// [`Header::find`] for a table of this form.
    pub(crate) fn find_in(head: &[u8], form: TableForm<'_>, is_header: &dyn Fn(&Value) -> bool) -> Option<Self> {
        form.each_separation(head, |head, separators| {
            let mut start = 0;
            for line in head.split_inclusive(|byte| *byte == b'\n').take(MAX_TITLE_LINES) {
                let is_data = begins_with_json(line) || line.contains(&0);
                for &separator in separators.iter().filter(|separator| !is_data && line.contains(separator)) {
                    let Some(Ok(cells)) = reader(line, separator).byte_records().next() else { continue };
                    let names = cells.iter().map(|cell| (Value::str(text(cell).unwrap_or_default()), Value::Nil));
                    if cells.iter().all(|cell| cell.len() < 100) && is_header(&Value::Map(names.collect())) {
                        return Some(Self::at(head, start, separator, form));
                    }
                }
                start += line.len();
            }
            None
        })
    }

    /// The header that a mapping supplies, if the first row is data and fits its columns.
    pub(crate) fn given(head: &[u8], form: TableForm<'_>) -> Option<Self> {
        let columns = form.columns.len();
        if columns == 0 || begins_with_json(head) {
            return None;
        }

        let header = form.each_separation(head, |head, separators| {
            separators.iter().find_map(|&separator| {
                let table = below_title(head, separator, form);
                let rows = Vec::from_iter(rows_of(table, separator).take(SAMPLE));
                let first = rows.first().filter(|_| !begins_with_json(table))?;

                // Some row must be whole, or else any narrower table would fit.
                let is_short = form.is_ragged && (MIN_CELLS..columns).contains(&first.len());
                let fits = first.len() == columns || is_short && rows.iter().any(|row| row.len() == columns);
                // A row without any digit has no time and no id, so it may be the header of some other table.
                let is_data = first.as_slice().iter().any(u8::is_ascii_digit) || recurs(&rows);
                (fits && is_data).then(|| Self::at(head, head.len() - table.len(), separator, form))
            })
        })?;
        Some(Self { given_names: Some(form.columns.iter().map(|name| Value::str(name)).collect()), ..header })
    }

    fn at(head: &[u8], start: usize, separator: u8, form: TableForm<'_>) -> Self {
        Self {
            start,
            separator,
            is_ragged: form.is_ragged,
            decimal_mark: decimal_mark(&head[start..], separator),
            dates: date_style(&head[start..], separator),
            only_day: None,
            given_names: None,
        }
    }

    /// The part of the text in which it was found that begins with the header.
    pub(crate) fn table<'t>(&self, head: &'t [u8]) -> &'t [u8] {
        &head[self.start..]
    }

    /// A cell as the value that it spells.
    #[inline]
    pub(crate) fn typed<'c>(&self, cell: &'c str) -> Result<Cell<'c>, String> {
        integer(cell).map_or_else(|| self.other_than_integer(cell), Ok)
    }

    fn other_than_integer<'c>(&self, cell: &'c str) -> Result<Cell<'c>, String> {
        static ROUNDED: LazyLock<Regex> = LazyLock::new(|| pattern(r"^\d(?:[.,]\d{1,10})?E\+(?:1[1-9]|[2-9]\d)$"));
        if cell.contains('E') && ROUNDED.is_match(cell) {
            return Err(format!(
                "{cell} was rounded by a spreadsheet; format the column as text, or use the original file"
            ));
        }
        if cell.starts_with('#') && cell.ends_with(['!', '?']) || cell == "#N/A" {
            return Err(format!("{cell} is an error of a spreadsheet, not a value"));
        }
        let found = literal::scalar(&self.number(cell)?).or_else(|| literal::collection(cell));
        Ok(found.map_or(Cell::Text(cell), Cell::Other))
    }

    /// A cell with a point in time. A local or serial date becomes ISO 8601. An ambiguous one stays as it is, because it is only an
    /// error if the reader needs its column.
    pub(crate) fn time<'c>(&self, cell: &'c str) -> Result<Cell<'c>, String> {
        if let Some(integer) = integer(cell).filter(|_| self.dates != Some(DateStyle::Serial)) {
            return Ok(integer);
        }
        if let Some(only_day) = &self.only_day
            && (is_iso(cell) || LocalDate::parse(cell).is_some())
        {
            let date = local_date(cell).filter(|date| date.is_same_day(only_day)).ok_or(ANOTHER_DAY)?;
            return Ok(Cell::Other(Value::str(&date.since_midnight().to_string())));
        }
        if is_iso(cell) {
            return Ok(Cell::Text(cell));
        }
        if let Some(date) = LocalDate::parse(cell).and_then(|date| date.resolved(self.dates)) {
            return Ok(Cell::Other(Value::str(&date.to_string())));
        }

        let typed = self.typed(cell)?;
        let days = (self.dates == Some(DateStyle::Serial)).then(|| magnitude(&typed.clone().into_value())).flatten();
        Ok(days.and_then(serial_date).map_or(typed, |time| Cell::Other(Value::str(&time.to_string()))))
    }

    /// The same table with this style of dates, if one is given.
    pub(crate) fn with_dates(self, style: Option<DateStyle>) -> Self {
        Self { dates: style.or(self.dates), ..self }
    }

    /// The same table if its times are only compared with each other. Dates of one day then need no order of day and month.
    pub(crate) fn with_relative_times(self, table: &[u8]) -> Self {
        let only_day = self.dates.is_none().then(|| only_day(table, self.separator)).flatten();
        Self { only_day, ..self }
    }

    /// The same table with this decimal mark, if one is given.
    pub(crate) fn with_decimal_mark(self, mark: Option<char>) -> Self {
        Self { decimal_mark: mark.or(self.decimal_mark), ..self }
    }

    /// A cell with ASCII digits, a decimal point, and no thousands separators.
    fn number<'c>(&self, cell: &'c str) -> Result<Cow<'c, str>, String> {
        let has_own_point = self.decimal_mark == Some('.') && cell.bytes().filter(|byte| *byte == b'.').count() == 1;
        let is_plain =
            |byte: u8| byte.is_ascii() && !matches!(byte, b',' | b' ' | b'\'') && (byte != b'.' || has_own_point);
        if cell.bytes().all(is_plain) {
            return Ok(cell.into());
        }

        static GROUPED: LazyLock<Regex> = LazyLock::new(|| {
            pattern(
                r"^-?[1-9][0-9]{0,2}(?:(?:\.[0-9]{3})+|(?:,[0-9]{3})+|(?:[ '\u{a0}\u{202f}][0-9]{3})+)(?:[.,][0-9]+)?$",
            )
        });
        let narrow = |char: char| match char {
            '，'..='９' => char::from((char as u32 - 0xfee0) as u8),
            '−' => '-',
            other => other,
        };
        let text: String = cell.chars().map(narrow).collect();
        let is_grouped = GROUPED.is_match(&text);
        let mark = match self.decimal_mark {
            Some(mark) => mark,
            None if is_grouped && (text.contains(',') || text.contains('.') && self.separator == b';') => {
                return Err(format!(
                    "{cell} has either a fraction or thousands; for a history, set `decimal-mark` in [history]"
                ));
            }
            None => '.',
        };
        let digits = text.chars().filter(|char| !is_grouped || char.is_ascii_digit() || *char == mark || *char == '-');
        Ok(digits.map(|char| if char == mark { '.' } else { char }).collect())
    }
}

#[inline]
fn integer(cell: &str) -> Option<Cell<'_>> {
    let (number, length) = small_integer(cell.as_bytes())?;
    (length == cell.len()).then_some(Cell::Integer { number, digits: cell })
}

fn begins_with_json(text: &[u8]) -> bool {
    matches!(text.trim_ascii_start().first(), Some(b'{' | b'['))
}

/// A table without the comments, titles and empty lines above it. No header marks their end, so a line that may be a damaged
/// or a short row stays.
fn below_title<'t>(text: &'t [u8], separator: u8, form: TableForm<'_>) -> &'t [u8] {
    let columns = form.columns.len();
    let begins_with_words = |cell: &[u8]| cell.contains(&b' ') && cell.first().is_some_and(u8::is_ascii_alphabetic);
    let rows_begin_with_words = || {
        let whole_row = rows_of(text, separator).take(SAMPLE).find(|row| row.len() == columns);
        whole_row.is_some_and(|row| begins_with_words(&row[0]))
    };
    let is_title = |line: &&[u8]| {
        let cells: Vec<&[u8]> = line.split(|byte| *byte == separator).map(<[u8]>::trim_ascii).collect();
        let has_one_cell = cells[1..].iter().all(|cell| cell.is_empty());
        let may_be_row = || form.is_ragged && cells.len() >= MIN_CELLS && rows_begin_with_words();
        let is_prose = cells.len() < columns && begins_with_words(cells[0]) && !may_be_row();
        let is_remark = is_comment(line) && (cells.len() != columns || line.starts_with(b"# "));
        !line.starts_with(b"{") && (has_one_cell || is_prose || is_remark)
    };

    let title = text.split_inclusive(|byte| *byte == b'\n').take(MAX_TITLE_LINES).take_while(is_title);
    &text[title.map(<[u8]>::len).sum()..]
}

fn rows_of(text: &[u8], separator: u8) -> impl Iterator<Item = ByteRecord> {
    reader(text, separator).into_byte_records().map_while(Result::ok)
}

/// Whether several cells of the first row come again in their columns, as values do and names don't. One may by chance, as
/// `error` in the column `error`.
fn recurs(rows: &[ByteRecord]) -> bool {
    let Some((first, others)) = rows.split_first() else { return false };
    let comes_again = |(column, cell): &(usize, &[u8])| {
        !cell.is_empty() && others.iter().any(|row| row != first && row.get(*column) == Some(cell))
    };
    first.iter().enumerate().filter(comes_again).count() > 1
}

/// The number of columns of what seems to be a table without a header: its first row has a number, a date, or values that
/// come again.
pub(crate) fn headerless_width(head: &[u8], has_spaces: bool) -> Option<usize> {
    if head.contains(&0) {
        return None;
    }

    let form = TableForm { has_spaces, ..TableForm::default() };
    let is_number =
        |cell: &str| cell.parse().is_ok_and(f64::is_finite) || instant(cell).is_some() || local_date(cell).is_some();
    form.each_separation(head, |head, separators| {
        separators.iter().find_map(|&separator| {
            let table = below_title(head, separator, form);
            let rows = Vec::from_iter(rows_of(table, separator).take(SAMPLE));
            let is_table = !begins_with_json(table) && rows.iter().take(3).all(|row| row.len() >= MIN_CELLS);
            let is_data = rows.first()?.iter().filter_map(text).any(is_number) || recurs(&rows);

            let width = usual_width(&rows)?;
            (is_table && is_data && width > MIN_CELLS).then_some(width)
        })
    })
}

/// The length of the longest rows. Others may omit their last cells, but a single long one far down may be damaged.
fn usual_width(rows: &[ByteRecord]) -> Option<usize> {
    let is_repeated = |width: &usize| rows.iter().filter(|row| row.len() == *width).count() > 1;
    let first_widths = rows.iter().take(3).map(ByteRecord::len);
    rows.iter().map(ByteRecord::len).filter(is_repeated).chain(first_widths).max()
}

/// The error for a table whose first row lacks the number of `columns` that the next ones have.
pub(crate) fn uneven_first_row(head: &[u8], form: TableForm<'_>) -> Option<String> {
    let columns = form.columns.len();
    if columns < 2 || begins_with_json(head) {
        return None;
    }

    form.each_separation(head, |head, separators| {
        separators.iter().find_map(|&separator| {
            let mut widths = rows_of(below_title(head, separator, form), separator).take(3).map(|row| row.len());
            let first = widths.next().filter(|first| *first != columns)?;
            widths
                .any(|width| width == columns)
                .then(|| format!("the first row has {first} columns, but `columns` in causet.toml names {columns}"))
        })
    })
}

/// The advice for a table without a header.
pub(crate) fn missing_header(head: &[u8]) -> Option<String> {
    let columns = headerless_width(head, false)?;
    Some(format!(
        "the table has no header; name its {columns} columns in causet.toml, as in \
         [spans] columns = [\"trace_id\", \"span_id\", \"name\", \"start\", \"end\"] or \
         [history] columns = [\"process\", \"f\", \"value\", \"call\", \"return\"]"
    ))
}

fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("the pattern is valid")
}

/// The decimal mark of the numbers that have only one reading, if they agree: `1,5` and `1.234.567` have, `1,234` has not.
fn decimal_mark(text: &[u8], separator: u8) -> Option<char> {
    static SHOWS: LazyLock<[(char, Regex); 2]> = LazyLock::new(|| {
        [('.', r"\.", ","), (',', ",", r"\.")].map(|(mark, own, other)| {
            let fraction = format!(r"\d+{own}(?:\d{{1,2}}|\d{{4,}})|(?:0|\d{{4,}}){own}\d+");
            let groups =
                format!(r"[1-9]\d{{0,2}}(?:(?:{other}\d{{3}}){{2,}}|(?:(?:{other}|[ '\u{{a0}}])\d{{3}})+{own}\d+)");
            (mark, pattern(&format!("^-?(?:{fraction}|{groups})$")))
        })
    });
    let shown = |cell: &[u8]| {
        SHOWS.iter().find(|(_, shows)| self::text(cell).is_some_and(|cell| shows.is_match(cell))).map(|(mark, _)| *mark)
    };
    let mut marks = BTreeSet::new();
    for row in reader(text, separator).into_byte_records().map_while(Result::ok) {
        marks.extend(row.iter().filter(|cell| cell.contains(&b',') || cell.contains(&b'.')).filter_map(shown));
    }
    marks.pop_first().filter(|_| marks.is_empty())
}

/// Most tables have ISO 8601, which needs no translation and is much faster to parse.
fn is_iso(cell: &str) -> bool {
    matches!(cell.as_bytes(), [b'0'..=b'9', _, _, _, b'-', _, _, b'-', _, _, _, _, _, b':', ..])
        && !cell.ends_with(['M', 'm'])
}

fn local_date(cell: &str) -> Option<LocalDate> {
    if is_iso(cell) { None } else { LocalDate::parse(cell) }
}

/// The order of day and month in the dates that have only one reading, if they agree.
fn date_style(table: &[u8], separator: u8) -> Option<DateStyle> {
    let mut styles = BTreeSet::new();
    for row in reader(table, separator).into_byte_records().map_while(Result::ok) {
        styles.extend(row.iter().filter_map(|cell| local_date(str::from_utf8(cell).ok()?)?.style()));
    }
    styles.pop_first().filter(|_| styles.is_empty())
}

const ANOTHER_DAY: &str = "the first rows do not show the order of day and month, and this one is of another day; set `dates` in \
                           [history] to \"day-first\" or \"month-first\"";

/// An ambiguous date, if all dates of a table are of its day.
fn only_day(table: &[u8], separator: u8) -> Option<LocalDate> {
    let mut only: Option<LocalDate> = None;
    for row in reader(table, separator).into_byte_records().map_while(Result::ok) {
        for cell in row.iter().filter_map(text) {
            if is_iso(cell) {
                return None;
            }
            let Some(date) = LocalDate::parse(cell) else { continue };
            if date.resolved(None).is_some() || only.as_ref().is_some_and(|only| !only.is_same_day(&date)) {
                return None;
            }
            only = Some(date);
        }
    }
    only
}

/// The rows of a table, with their cells as text. Empty cells are omitted.
pub(crate) struct TableRows<R> {
    reader: csv::Reader<TableText<R>>,
    names: Vec<Value>,
    /// The position of a header that is not UTF-8, until it is reported.
    invalid_header: Option<At>,
    separator: u8,
    is_ragged: bool,
    row: ByteRecord,
}

/// Finds the table in an input, and passes what is above it.
pub(crate) fn open(
    source: &mut Source,
    form: TableForm<'_>,
    is_header: &dyn Fn(&Value) -> bool,
) -> io::Result<Option<(Header, Vec<u8>)>> {
    let head = source.peek(HEAD)?;
    let Some(header) = Header::find_in(&head, form, is_header).or_else(|| Header::given(&head, form)) else {
        return Ok(None);
    };
    source.pass(header.start)?;
    let table = header.table(&head).to_vec();
    Ok(Some((header, table)))
}

impl<R: Read> TableRows<R> {
    /// Reads a text that begins with the header, at this position.
    pub(crate) fn new(text: R, header: &Header, start: At) -> io::Result<Self> {
        let text = TableText::new(text, header.separator == SPACES, start);
        let (mut reader, mut row) = (untrimmed(header.separator).from_reader(text), ByteRecord::new());
        let names = match &header.given_names {
            Some(names) => names.clone(),
            None => {
                reader.read_byte_record(&mut row)?;
                row.iter().map(|name| Value::str(self::text(name.trim_ascii()).unwrap_or_default())).collect()
            }
        };
        let invalid_header = cells(&row).is_none().then_some(start);
        Ok(Self { names, invalid_header, separator: header.separator, is_ragged: header.is_ragged, reader, row })
    }

    /// A record with all columns and no values.
    pub(crate) fn columns(&self) -> Value {
        Value::Map(self.names.iter().map(|name| (name.clone(), Value::Nil)).collect())
    }

    /// The readable ones among the first rows.
    pub(crate) fn first(mut self, most: usize) -> Vec<Value> {
        std::iter::from_fn(|| self.next().ok()?).take(most).filter_map(|(_, row)| row.ok()).collect()
    }

    /// Whether a later line of a cell has as many cells as the header, or more.
    fn has_rows(&self, cell: &[u8]) -> bool {
        let cells = |line: &[u8]| memchr::memchr_iter(self.separator, line).count() + 1;
        cell.split(|byte| matches!(byte, b'\n' | b'\r')).skip(1).any(|line| cells(line) >= self.names.len().max(2))
    }

    /// Whether the text ends within a quoted cell of the present row.
    fn ends_in_quotes(&self) -> bool {
        // After a separator and a space, the parser takes a quote for text.
        let is_open = |cell: &[u8]| {
            let quoted = cell.strip_prefix(b" ").and_then(|rest| rest.trim_ascii_start().strip_prefix(b"\""));
            quoted.is_some_and(|text| !text.contains(&b'"'))
        };
        let text = self.reader.get_ref();
        text.has_ended_in_quotes() || text.has_ended() && self.row.iter().next_back().is_some_and(is_open)
    }

    /// The names of the columns.
    pub(crate) fn names(&self) -> &[Value] {
        &self.names
    }

    /// The next row; `None` at the end.
    pub(crate) fn next(&mut self) -> io::Result<Option<Found>> {
        self.next_with(|at, names, cells| {
            let pair = |(name, cell): (&Value, &&str)| (name.clone(), Value::str(cell));
            let is_filled = |(name, cell): &(&Value, &&str)| name.as_str() != Some("") && !cell.is_empty();
            (at, cells.map(|cells| Value::Map(names.iter().zip(cells).filter(is_filled).map(pair).collect())))
        })
    }

    /// Passes the position of the next row, the names of the columns and all its cells to `take`; `None` at the end.
    pub(crate) fn next_with<T>(
        &mut self,
        take: impl FnOnce(At, &[Value], Result<&[&str], String>) -> T,
    ) -> io::Result<Option<T>> {
        if let Some(at) = self.invalid_header.take() {
            return Ok(Some(take(at, &self.names, Err(WRONG_ENCODING.to_owned()))));
        }

        let named = self.names.iter().rposition(|name| name.as_str() != Some("")).map_or(0, |last| last + 1);
        while self.reader.read_byte_record(&mut self.row)? {
            let at = self.reader.get_mut().row_start(self.row.position().map_or(0, csv::Position::byte));
            let trimmed = || self.row.iter().map(<[u8]>::trim_ascii);
            let filled = trimmed().rposition(|cell| !cell.is_empty()).map_or(0, |last| last + 1);
            let cells = cells(&self.row);

            // Markdown has a rule below the header, and files that were concatenated repeat the header.
            let is_rule = trimmed().flatten().all(|byte| b"-:+".contains(byte)) && trimmed().flatten().count() > named;
            let is_header = |cells: &Vec<&str>| cells.iter().copied().eq(self.names.iter().filter_map(Value::as_str));
            let is_remark = self.row.len() < named && trimmed().next().is_some_and(is_comment);
            let is_cut = self.ends_in_quotes();
            if !is_cut && (is_rule || filled == 0 || cells.as_ref().is_some_and(is_header) || is_remark) {
                continue;
            }

            // Only a row without a line break makes the reader reach the end, and it may have been cut off.
            let may_be_short = self.is_ragged && self.row.len() >= MIN_CELLS && !self.reader.get_ref().has_ended();
            let has_lines = memchr::memchr2(b'\n', b'\r', self.row.as_slice()).is_some();
            let cells = match &cells {
                None => Err(WRONG_ENCODING.to_owned()),
                _ if self.row.len() < named && !may_be_short || filled > self.names.len() => {
                    Err(format!("expected {named} cells as in the header, found {}", self.row.len()))
                }
                _ if has_lines && trimmed().any(|cell| self.has_rows(cell)) => {
                    Err("a cell contains further rows; is a closing quote missing?".to_owned())
                }
                _ if is_cut => Err("the file is cut: it ends within a quoted cell".to_owned()),
                Some(cells) => Ok(&cells[..]),
            };
            return Ok(Some(take(at, &self.names, cells)));
        }
        Ok(None)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The values of the first column.
    fn values(text: &str) -> String {
        let header = Header::find(text.as_bytes(), &|_| true).unwrap();
        let mut rows = TableRows::new(text.as_bytes(), &header, At::START).unwrap();
        let cells = std::iter::from_fn(|| rows.next().unwrap()).map(|(_, row)| {
            let cell = crate::text::names::field(&row?, "a").unwrap().as_str().unwrap().to_owned();
            header.typed(&cell).map(|cell| cell.into_value().to_string())
        });
        cells.map(|cell| cell.unwrap_or_else(|_| "error".to_owned())).collect::<Vec<_>>().join(" ")
    }

    /// The position of each row, and its error.
    fn places(text: &[u8]) -> Vec<String> {
        let header = Header::find(text, &|_| true).unwrap();
        let mut rows = TableRows::new(text, &header, At::START).unwrap();
        let place = |(at, row): Found| row.map_or_else(|error| format!("{at}: {error}"), |_| at.to_string());
        std::iter::from_fn(|| rows.next().unwrap()).map(place).collect()
    }

    #[test]
    fn a_row_is_where_its_first_cell_is() {
        assert_eq!(
            places(b"a,b\r\n1,2\r\n\r\n3,\"x\r\ny\"\r\n5,6"),
            ["line 2, byte 5", "line 4, byte 12", "line 6, byte 22"]
        );
        assert_eq!(places(b"a,b\n\n\n1,2\n\xef\xbb\xbfa,b\n3,4\n"), ["line 4, byte 6", "line 6, byte 17"]);

        let long = format!("a,b\r\n{}", "1,2\r\n".repeat(9000));
        let expected = Vec::from_iter((1..=9000).map(|row| format!("line {}, byte {}", row + 1, 5 * row)));
        assert!(places(long.as_bytes()) == expected);
    }

    #[test]
    fn a_legacy_encoding_is_an_error_except_in_a_comment() {
        assert_eq!(places(b"a,b\n# caf\xe9\n1,caf\xe9\n"), [format!("line 3, byte 11: {WRONG_ENCODING}")]);
        assert_eq!(places(b"a,caf\xe9\n"), [format!("line 1, byte 0: {WRONG_ENCODING}")]);
    }

    #[test]
    fn numbers_are_read_only_if_the_file_shows_what_they_mean() {
        for (text, expected) in [
            ("a;b\n1,5;\n1.234;\n1.234,5;\n", "1.5 1234 1234.5"),
            ("a,b\n\"1,234,567\",\n\"1,234\",\n1.234,\n", "1234567 1234 1.234"),
            ("a,b\n1.100,\"1,2\"\n2.5,\n", "1.1 2.5"),
            ("a,b\n1,\"two\nlines\"\n2,\"open\n3,x\n", "1 error"),
            ("a;b\n1 234;\n1.234;\n1,234;\n", "1234 error error"),
            ("a,b\n−１２,\n1.234,\n007,\n1e3,\nTRUE,\n\"[1, None]\",\n", r#"-12 1.234 "007" 1000 true [1, null]"#),
            ("a,b\n1.77236E+18,\n#REF!,\n1\n1,2,3\n,\n", "error error error error"),
        ] {
            assert_eq!(values(text), expected, "{text}");
        }
    }
}
