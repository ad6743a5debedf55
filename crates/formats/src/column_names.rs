//! Guesses names for the columns of CSV without a header, from their values. Only `causet init --from` uses them, as a proposal.

use crate::HistoryMapping;
use crate::options::history::Meaning;
use crate::stream::at::At;
use crate::syntax::records::SAMPLE;
use crate::syntax::table::{Header, TableForm, TableRows, headerless_width};
use crate::text::dates::{DateStyle, LocalDate};
use crate::text::names::{field, plain_name, words_of};
use crate::text::times::{TimeUnit, instant, magnitude, moment};
use crate::traces::jaeger::KINDS;
use causet_checkers::history::Value;
use causet_checkers::vocabulary::operations::{ECHOES, SYNONYMS, is_observation};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

const MAX_SAMPLES: usize = 3;
const MIN_ID_DIGITS: usize = 8;

#[derive(Clone)]
struct SampledColumn {
    index: usize,
    cells: Vec<String>,
    /// Each cell as a number; a date is in nanoseconds.
    numbers: Vec<Option<f64>>,
}

impl SampledColumn {
    fn values(&self) -> impl Iterator<Item = &str> {
        self.cells.iter().map(String::as_str).filter(|cell| !cell.is_empty())
    }

    fn distinct(&self) -> BTreeSet<&str> {
        self.values().collect()
    }

    fn is_full(&self) -> bool {
        self.values().count() == self.cells.len()
    }

    fn mostly(&self, fits: impl Fn(&str) -> bool) -> bool {
        2 * self.values().filter(|cell| fits(cell)).count() > self.values().count()
    }

    fn is_numeric(&self) -> bool {
        2 * self.numbers.iter().flatten().count() > self.cells.len()
    }

    fn has_dates(&self) -> bool {
        self.is_numeric()
            && self.numbers.iter().flatten().all(|time| TimeUnit::since_1970(&Value::float(*time)).is_some())
    }

    /// Durations in nanoseconds can be as large as dates in seconds, but not as dates in finer units.
    fn has_fine_dates(&self) -> bool {
        self.has_dates() && self.date_unit() != Some(TimeUnit::Seconds)
    }

    fn date_unit(&self) -> Option<TimeUnit> {
        TimeUnit::since_1970(&Value::float(*self.numbers.iter().flatten().next()?))
    }

    fn has_ids(&self) -> bool {
        !self.is_numeric()
            && self.mostly(|cell| {
                let digits = cell.trim_start_matches("0x").replace('-', "");
                digits.len() >= MIN_ID_DIGITS && digits.bytes().all(|byte| byte.is_ascii_hexdigit())
            })
    }

    /// Each row with the other row whose id it contains; `None` unless at least half of the values are such ids.
    fn references(&self, ids: &Self) -> Option<Vec<[usize; 2]>> {
        let rows: BTreeMap<&String, usize> = ids.cells.iter().zip(0..).collect();
        let edges = self.cells.iter().enumerate().filter_map(|(row, cell)| Some([row, *rows.get(cell)?]));
        let edges: Vec<[usize; 2]> = edges.filter(|[row, other]| row != other).collect();
        (!edges.is_empty() && 2 * edges.len() >= self.values().count()).then_some(edges)
    }

    fn has_names(&self) -> bool {
        let is_name = |cell: &str| {
            cell.contains(char::is_alphabetic)
                && !cell.starts_with(['{', '['])
                && cell.to_lowercase().parse::<bool>().is_err()
        };
        !self.is_numeric() && !self.has_ids() && self.mostly(is_name)
    }

    /// Whether both columns are numeric, and this one is never the greater. The same date in a finer unit is no later time.
    fn precedes(&self, other: &Self) -> bool {
        let mut pairs = self.numbers.iter().zip(&other.numbers).filter_map(|(own, other)| own.zip(*other));
        let is_finer = self.date_unit().is_some() && self.date_unit() != other.date_unit();
        self.is_numeric() && other.is_numeric() && pairs.all(|(own, other)| own <= other) && !is_finer
    }
}

/// The names of a table's columns. One whose meaning is unknown is called `column_3`.
#[derive(Clone)]
pub(crate) struct ColumnNames {
    pub(crate) names: Vec<String>,
    columns: Vec<SampledColumn>,
    taken: BTreeSet<usize>,
}

impl ColumnNames {
    pub(crate) fn numbered(head: &[u8], has_spaces: bool) -> Option<Self> {
        let width = headerless_width(head, has_spaces)?;
        let names: Vec<String> = (1..=width).map(|number| format!("column_{number}")).collect();
        let header = Header::given(head, TableForm { columns: &names, is_ragged: true, has_spaces })?;
        let rows = TableRows::new(header.table(head), &header, At::START).ok()?.first(SAMPLE);

        let mut columns = Vec::new();
        for (index, name) in names.iter().enumerate() {
            let cells = rows.iter().map(|row| field(row, name).and_then(Value::as_str).unwrap_or_default());
            let numbers = cells.clone().map(|cell| number(cell, &header)).collect();
            columns.push(SampledColumn { index, cells: cells.map(str::to_owned).collect(), numbers });
        }
        Some(Self { names, columns, taken: BTreeSet::new() })
    }

    /// Comments with some values of each column, for the review.
    pub(crate) fn legend(&self) -> String {
        let mut text = String::new();
        for (name, column) in self.names.iter().zip(&self.columns) {
            let samples: Vec<String> =
                column.distinct().iter().take(MAX_SAMPLES).map(|cell| format!("{cell:.40}")).collect();
            text += &format!("## {name}: {samples:?}\n");
        }
        text
    }

    /// `None` without an id, a date and a name.
    pub(crate) fn for_spans(mut self) -> Option<Self> {
        let has_hex_ids = self.columns.iter().filter(|column| column.has_ids()).count() >= 2;
        // In a history, reads refer to the writes of their key like children to their parents.
        if !has_hex_ids && self.clone().for_history().is_some() {
            return None;
        }

        match if has_hex_ids { self.name_hex_ids() } else { self.name_ids_by_references() } {
            Some(spans) => {
                let span_ids = spans.distinct();
                self.name_first("parent_span_id", |column| column.values().any(|cell| span_ids.contains(cell)));
            }
            None => drop(self.name_first("trace_id", SampledColumn::has_ids)?),
        }

        if self.name_interval(["start", "end"], SampledColumn::has_dates).is_none() {
            self.name_first("start", SampledColumn::has_dates)?;
            self.name_best("duration", |column| {
                (column.is_numeric() && !column.has_fine_dates())
                    .then(|| (column.distinct().len(), column.cells[0].len()))
            });
        }

        self.name_first("kind", |column| column.mostly(|cell| ends_with_any(cell, &KINDS)));
        self.name_first("status", |column| column.mostly(|cell| ends_with_any(cell, &["unset", "ok", "error"])));
        // A service has several operations, and its own name is rarely a path or a phrase.
        self.name_best("name", |column| {
            (column.is_full() && column.has_names())
                .then(|| (column.values().any(|cell| cell.contains(['/', ' '])), column.distinct().len()))
        })?;
        self.name_first("service", |column| column.is_full() && column.has_names());
        Some(self)
    }

    /// Names the ids of traces and spans, and returns the latter.
    fn name_hex_ids(&mut self) -> Option<SampledColumn> {
        self.name_best("trace_id", |column| {
            (column.is_full() && column.has_ids()).then(|| (column.cells[0].len(), Reverse(column.distinct().len())))
        })?;
        self.name_best("span_id", |column| column.has_ids().then(|| column.distinct().len()))
    }

    /// The same for ids of any spelling: one column refers to the ids of other rows, which are in the same trace.
    fn name_ids_by_references(&mut self) -> Option<SampledColumn> {
        let mut unique =
            self.columns.iter().filter(|column| !column.has_dates() && column.distinct().len() == column.cells.len());
        let (index, edges) = unique
            .find_map(|ids| Some((ids.index, self.columns.iter().find_map(|parents| parents.references(ids))?)))?;
        self.name_best("trace_id", |column| {
            let is_shared = edges.iter().all(|[child, parent]| column.cells[*child] == column.cells[*parent]);
            (is_shared && column.is_full() && !column.has_dates()).then(|| column.distinct().len())
        })?;
        self.name_first("span_id", |column| column.index == index)
    }

    /// `None` without known operations, and events or times that order them.
    pub(crate) fn for_history(mut self) -> Option<Self> {
        let words = HistoryMapping::default();
        self.name_first("f", |column| column.mostly(is_function))?;

        let events =
            self.name_first("type", |column| column.values().any(|cell| words.meaning(cell) == Some(Meaning::Invoke)));
        if events.is_some() {
            self.name_best("time", |column| {
                let distinct = column.distinct().len();
                (column.is_numeric() && column.numbers.is_sorted() && 2 * distinct > column.cells.len())
                    .then_some(distinct)
            });
        } else {
            self.name_interval(["call", "return"], SampledColumn::is_numeric)?;
            self.name_first("status", |column| column.is_full() && column.mostly(|cell| words.meaning(cell).is_some()));
        }

        // Values can't tell the rest apart, so they are taken in their usual order.
        self.name_first("process", SampledColumn::is_full)?;
        if self.unnamed().count() > 1 {
            self.name_first("key", SampledColumn::is_full);
        }
        if self.unnamed().count() == 2 {
            self.name_first("input", |_| true);
            self.name_first("output", |_| true);
        } else {
            self.name_first("value", |_| true);
        }
        Some(self)
    }

    fn unnamed(&self) -> impl Iterator<Item = &SampledColumn> {
        self.columns.iter().filter(|column| !self.taken.contains(&column.index))
    }

    fn name_first(&mut self, name: &str, fits: impl Fn(&SampledColumn) -> bool) -> Option<SampledColumn> {
        self.name_best(name, |column| fits(column).then_some(true))
    }

    /// Names the first of the columns with the highest score.
    fn name_best<S: Ord>(&mut self, name: &str, score: impl Fn(&SampledColumn) -> Option<S>) -> Option<SampledColumn> {
        let (_, Reverse(index)) =
            self.unnamed().filter_map(|column| Some((score(column)?, Reverse(column.index)))).max()?;
        self.taken.insert(index);
        name.clone_into(&mut self.names[index]);
        Some(self.columns[index].clone())
    }

    /// Names two columns of which the first never exceeds the second. Times repeat less than values do.
    fn name_interval(&mut self, [start, end]: [&str; 2], fits: fn(&SampledColumn) -> bool) -> Option<()> {
        let candidates: Vec<&SampledColumn> = self.unnamed().filter(|column| fits(column)).collect();
        let pairs = candidates.windows(2).filter(|pair| pair[0].precedes(pair[1]));
        let best = pairs.max_by_key(|pair| pair[0].distinct().union(&pair[1].distinct()).count())?;
        let (first, second) = (best[0].index, best[1].index);

        self.name_first(start, |column| column.index == first);
        self.name_first(end, |column| column.index == second);
        Some(())
    }
}

fn number(cell: &str, header: &Header) -> Option<f64> {
    if let Some(date) = LocalDate::parse(cell) {
        // Either order shows that it is a date.
        let date = date.resolved(date.style().or(Some(DateStyle::DayFirst)))?;
        return Some(instant(&date.to_string())? as f64);
    }

    let value = header.typed(cell).ok()?.into_value();
    match value {
        Value::Str(_) => Some(moment(&value)? as f64),
        _ => magnitude(&value),
    }
}

/// Whether a cell is one of these words, or an enum's constant for it such as `SPAN_KIND_SERVER`.
fn ends_with_any(cell: &str, known: &[&str]) -> bool {
    let words = words_of(cell);
    let Some((last, prefix)) = words.split_last() else { return false };
    known.contains(&last.as_str()) && ["", "spankind", "statuscode"].contains(&prefix.concat().as_str())
}

fn is_function(cell: &str) -> bool {
    let name = plain_name(cell);
    is_observation(&name) || SYNONYMS.into_iter().chain([ECHOES]).any(|words| words.contains(&name.as_str()))
}
