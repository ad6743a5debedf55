//! Builds a history from the records of a file in JSON, CSV or Parquet.
//!
//! Events and complete operations go to separate builders, because the type of a mixed file is known only at the end.

use super::calls::{Calls, Invocation};
use super::columns::{Column, Columns};
use super::events::{literal_output, other_fields, same_transaction, take_late_input, unless_repeated};
use super::flat::{FlatRecord, Memory};
use super::kind::Kind;
use super::mapper::Mapper;
use super::omitted::OmittedResults;
use super::says::Says;
use crate::stream::at::At;
use crate::syntax::cell::Cell;
use crate::text::embedded;
use crate::{KeyMode, Reading, Source};
use causet_checkers::history::{Complete, Completion, HistoryBuilder, Value};
use causet_traces::store::{PositionUnit, ReadPosition};
use std::borrow::Cow;
use std::sync::Arc;

/// The mapper sees so many records with a field that is passed over, and proposes settings by their values.
const SHOWN_RECORDS: u8 = 32;

pub(crate) struct Assembly {
    pub(super) mapper: Mapper,
    tables: Tables,
    /// Whether the lines of positions are the rows of a table.
    has_rows: bool,
    /// The fields that may have JSON as text.
    holders: Vec<String>,
    pub(super) columns: Option<Arc<Columns>>,
    memory: Memory,
    introductions: Introductions,
}

/// The mapper notes which fields a file has, so it gets the first records with each column.
#[derive(Default)]
struct Introductions {
    /// By column: how many records it has yet to get.
    left: Vec<u8>,
    /// The columns for which that is not zero.
    due: u64,
}

impl Introductions {
    fn new(columns: &Columns) -> Self {
        let left = columns.named.iter().map(|named| if named.column == Column::PassedOver { SHOWN_RECORDS } else { 1 });
        Self { left: left.collect(), due: columns.select(|_| true) }
    }

    fn count(&mut self, columns: u64) {
        for (place, left) in self.left.iter_mut().enumerate().filter(|(place, _)| columns & 1 << place != 0) {
            *left = left.saturating_sub(1);
            self.due &= !(u64::from(*left == 0) << place);
        }
    }
}

impl Assembly {
    /// `sample` has the first records.
    pub(crate) fn new(source: &Source, sample: &[Value], keys: KeyMode) -> Self {
        let tables = Tables { is_literal: source.options().is_literal, ..Tables::default() };
        let mapping = &source.options().mapping;
        let paths = mapping.paths().chain(mapping.roles.keys());
        let holders: Vec<String> = paths.flat_map(|path| embedded::holders(path)).map(str::to_owned).collect();

        let sample: Vec<Value> = sample.iter().map(|record| embedded::opened(record, &holders).into_owned()).collect();
        let mapper = Mapper::new(source, &sample, keys);
        let columns = mapper.columns(&sample).map(Arc::new);
        let introductions = columns.as_deref().map(Introductions::new).unwrap_or_default();
        Self { mapper, tables, has_rows: false, holders, columns, memory: Memory::default(), introductions }
    }

    pub(crate) fn of_rows(self) -> Self {
        Self { has_rows: true, ..self }
    }

    /// Adds a record, or the reason why there is none.
    pub(crate) fn record(&mut self, at: At, record: Result<&Value, String>) {
        if let (Some(columns), Ok(Value::Map(pairs))) = (self.columns.clone(), &record) {
            let cells =
                pairs.iter().map(|(name, value)| (name.as_str().and_then(|it| columns.find(it)), Cell::of(value)));
            if let Some(flat) = columns.read_cells(cells, &mut self.memory) {
                let introduced = flat.columns;
                if self.flat_record(at, flat) {
                    return;
                }

                let is_time = |column| matches!(column, Column::Time(_) | Column::Call(_) | Column::Return(_));
                let still_due = if self.mapper.clock.knows_notation() { 0 } else { columns.select(is_time) };
                self.introductions.count(introduced & !still_due);
            }
        }

        let record = record.map(|record| embedded::opened(record, &self.holders));
        let fields = match record.as_deref() {
            Ok(Value::Map(pairs)) if self.tables.is_literal => other_fields(pairs),
            Ok(Value::Map(pairs)) => self.mapper.unused.inventory.read_declaration(at, pairs),
            _ => Value::Nil,
        };
        self.tables.set_fields(&fields);

        let says = record.and_then(|record| self.mapper.says(at, &record, &self.tables.events.builder));
        self.tables.take(at, says);
        // Only one builder has used them, and the next line may not come through here.
        self.tables.set_fields(&Value::Nil);
    }

    /// Adds a record that was read by its columns. Returns false if it has to go through [`Self::record`] instead.
    #[inline]
    #[must_use]
    pub(super) fn flat_record(&mut self, at: At, FlatRecord { says, columns, present }: FlatRecord<'_>) -> bool {
        if columns & self.introductions.due != 0 {
            return false;
        }

        self.mapper.unused.note_flat(&says, present);
        if let Says::Event { kind: Kind::Invoke, process, .. } = &says {
            self.mapper.pending.supersede(process);
        }
        let says = match says {
            Says::Event { ref process, .. } if self.mapper.awaits_return(process) => self.mapper.flat_return(says),
            says if self.mapper.has_tuples => says.with_tuples(),
            says => Ok(says),
        };
        self.tables.take(at, says);
        true
    }

    /// Only for JSON: in a table, an empty cell is the way to write null. In a struct, a zero is.
    fn note_omitted_results(&self, source: &mut Source) {
        source.omitted_result = self.tables.omitted.doubt(source.options()).filter(|_| !self.mapper.has_structs());
    }

    pub(super) fn finish_json(mut self, source: &mut Source, into: &mut Reading) {
        self.note_omitted_results(source);
        self.mapper.has_json_events = self.tables.last_event.is_some();
        self.finish(source, into);
    }

    pub(crate) fn finish(mut self, source: &mut Source, into: &mut Reading) {
        if let Some((at, time)) = self.tables.last_event {
            self.mapper.pending_failures(time).into_iter().for_each(|says| self.tables.take(at, says));
        }
        let earlier = std::mem::take(&mut into.skipped);
        self.tables.finish(into);
        if self.has_rows {
            let row = |bits| ReadPosition::from_bits(bits).get().map_or(0, |(_, row)| row);
            into.history.map_positions(|bits| ReadPosition::new(PositionUnit::Row, row(bits)).to_bits());
            into.skipped
                .map_positions(|position| position.split(',').next().unwrap_or_default().replace("line", "row"));
        }
        let own = std::mem::replace(&mut into.skipped, earlier);
        into.skipped.append(own);
        self.mapper.finish(self.has_rows, source, into);
    }
}

/// Skipped lines: the total, and the position and reason of the first ones.
#[derive(Default)]
struct Losses {
    told: Vec<(At, Cow<'static, str>)>,
    total: u64,
}

impl Losses {
    fn push(&mut self, at: At, reason: impl Into<Cow<'static, str>>) {
        self.total += 1;
        if self.told.len() < causet_report::outcome::Skipped::KEPT {
            self.told.push((at, reason.into()));
        }
    }

    fn into_skipped(all: [Self; 2], into: &mut Reading) {
        let total: u64 = all.iter().map(|losses| losses.total).sum();
        let mut told: Vec<_> = all.into_iter().flat_map(|losses| losses.told).collect();
        told.sort_unstable();
        let untold = total - told.len() as u64;
        told.into_iter().for_each(|(at, reason)| into.skipped.push(at, reason));
        (0..untold).for_each(|_| into.skipped.push("", ""));
    }
}

/// The history as built from one type of line, either events or complete operations, with its skipped lines.
#[derive(Default)]
struct Table {
    builder: HistoryBuilder,
    misfits: Losses,
    places: Losses,
}

#[derive(Default)]
struct Tables {
    events: Table,
    operations: Table,
    events_first: bool,
    /// Where it is, and the latest time of any.
    last_event: Option<(At, Option<i64>)>,
    calls: Calls,
    omitted: OmittedResults,
    damaged: Losses,
    nemesis: u64,
    is_literal: bool,
}

impl Tables {
    fn set_fields(&mut self, fields: &Value) {
        self.events.builder.set_fields(fields.clone());
        self.operations.builder.set_fields(fields.clone());
    }

    #[inline(always)]
    fn take(&mut self, at: At, says: Result<Says<'_>, String>) {
        if let Ok(says) = &says {
            self.omitted.see(at, says);
        }
        match says {
            Err(reason) => self.damaged.push(at, reason),
            Ok(Says::Nemesis) => self.nemesis += 1,
            Ok(Says::Operation { process, function, complete, .. }) => {
                self.operations.places.push(at, "");
                self.operations.builder.set_position(at.position());
                let complete = Complete { process: &process, function: &function, ..complete };
                if let Err(bad) = self.operations.builder.operation(complete) {
                    self.operations.misfits.push(at, bad.to_string());
                }
            }
            Ok(Says::Event { process, function, kind, key, value, time, .. }) => {
                self.events_first |= self.operations.places.total == 0;
                self.last_event = Some((at, self.last_event.and_then(|(_, latest)| latest).max(time)));
                self.events.places.push(at, "");
                self.events.builder.set_position(at.position());
                if let Err(reason) = self.event(&process, &function, kind, key, value, time) {
                    if kind != Kind::Invoke {
                        self.calls.surplus_response(&process, &mut self.events.builder);
                    }
                    self.events.misfits.push(at, reason);
                }
            }
        }
    }

    fn event(
        &mut self,
        process: &str,
        function: &str,
        kind: Kind,
        key: Option<Value>,
        value: Value,
        time: Option<i64>,
    ) -> Result<(), String> {
        let builder = &mut self.events.builder;
        if kind == Kind::Invoke {
            let call = Invocation { process, function, key: key.unwrap_or_default(), input: value, time };
            return self.calls.invoke(call, builder).map_err(|bad| bad.to_string());
        }
        self.calls.check_key(process, key.as_ref().filter(|key| !key.is_nil()))?;
        self.calls.check_echo(process, &value, builder)?;
        if !self.is_literal && kind == Kind::Ok {
            take_late_input(builder, process, function, kind, &value);
        }
        let completion = match kind {
            Kind::Ok => {
                let input = builder.open_input(process);
                input.map_or(Ok(()), |input| same_transaction(function, input, &value))?;
                Completion::Ok(if self.is_literal { literal_output } else { unless_repeated }(function, value, input))
            }
            Kind::Fail => Completion::Fail,
            _ => Completion::Info,
        };
        builder.complete(process, function, completion, time).map_err(|bad| bad.to_string())?;
        self.calls.completed(process);
        Ok(())
    }

    /// The more frequent type of line determines the history; in a tie, the type that came first.
    fn finish(self, into: &mut Reading) {
        let (events, operations) = (self.events.places.total, self.operations.places.total);
        let by_events = events > operations || (events == operations && self.events_first);
        let (kept, mut other, reason) = if by_events {
            (self.events, self.operations, "a complete operation among events: their orders can't be compared")
        } else {
            (self.operations, self.events, "an event among complete operations: their orders can't be compared")
        };
        other.places.told.iter_mut().for_each(|(_, why)| *why = reason.into());
        debug_assert!(into.history.is_empty(), "a reading is of one source");
        into.history = kept.builder;
        into.ignored.nemesis += self.nemesis;
        let mut losses = kept.misfits;
        losses.total += other.places.total;
        losses.told.append(&mut other.places.told);
        Losses::into_skipped([self.damaged, losses], into);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{HistoryMapping, ReadOptions, json_value};
    use causet_checkers::history::History;

    /// A mapping, and the values that each field may have. An empty one omits the field.
    struct Spelling {
        mapping: &'static str,
        fields: &'static [(&'static str, &'static [&'static str])],
    }

    const PROCESSES: &[&str] = &["1", "2", "\"a\"", "\"b\"", "-3", "\"nemesis\"", "null"];
    const NAMES: &[&str] =
        &["\"get\"", "\"put\"", "\"Fetch\"", "\"swap\"", "\"acquire\"", "\"txn\"", "\" put\"", "7", ""];
    const VALUES: &[&str] = &["1", "\"x\"", "null", "", "false", "\"timeout\"", "[1,2]", "2.5", "0"];
    const STATUSES: &[&str] = &[
        "\"ok\"",
        "",
        "\"fail\"",
        "\"info\"",
        "\"failed\"",
        "true",
        "false",
        "1",
        "200",
        "404",
        "\"ErrNoKey\"",
        "null",
    ];
    const DATES: &[&str] =
        &["\"2026-01-31T12:00:00Z\"", "\"2026-01-31 12:00:01.5\"", "\"2026-01-31T14:00:02+02:00\"", ""];

    #[rustfmt::skip]
    const SPELLINGS: &[Spelling] = &[
        Spelling { mapping: "", fields: &[("process", PROCESSES), ("f", NAMES), ("key", VALUES), ("input", VALUES),
            ("output", VALUES), ("call", &["1", "5", "2.5"]), ("return", &["7", "3", "", "9007199254740991"]), ("status", STATUSES)] },
        Spelling { mapping: "operations = { Fetch = 'get', swap = { f = 'cas', input = 'value' } }", fields: &[("client", PROCESSES),
            ("op", NAMES), ("value", VALUES), ("start", DATES), ("end", DATES), ("error", &["", "null", "\"\"", "\"timeout\""])] },
        Spelling { mapping: "ignore = ['note']\nstatus = 'ok'", fields: &[("thread", PROCESSES), ("op", NAMES), ("arg", VALUES),
            ("result", VALUES), ("start_ms", &["1.5", "20"]), ("duration_us", &["3", "0.5", ""]), ("ok", STATUSES), ("note", VALUES),
            ("node", &["\"n1\"", "\"n2\"", ""])] },
        Spelling { mapping: "operations.Fetch = 'get'", fields: &[("client", &["1", "2"]), ("op", NAMES), ("value", VALUES),
            ("kind", &["\"call\"", "\"return\"", "\"call\"", "\"ok\"", "\"fail\"", "\"error\""]), ("status", STATUSES), ("ts", &["1", "2.25"])] },
    ];

    /// The history, and all else that reading has to say.
    fn assemble(records: &[Value], mapping: &HistoryMapping, uses_columns: bool) -> (History, String) {
        let options = ReadOptions { mapping: mapping.clone(), ..ReadOptions::default() };
        let mut source = Source::plain([]).with_options(Arc::new(options));
        let mut assembly = Assembly::new(&source, records, KeyMode::Auto);
        assert!(assembly.columns.is_some());
        assembly.columns.take_if(|_| !uses_columns);

        (1..).zip(records).for_each(|(line, record)| assembly.record(At { line, byte: 0 }, Ok(record)));
        let mut reading = Reading::default();
        assembly.finish_json(&mut source, &mut reading);
        let places = Vec::from_iter(reading.skipped.first().iter().map(|skip| &skip.position));
        let said = format!("{places:?} {:?} {:?}", source.unread_fields, source.unread);
        (reading.history.finish(), said)
    }

    #[test]
    fn a_date_is_refused_after_numbers_that_begin_at_zero() {
        let event = |kind: &str, time: &str| {
            json_value(&format!(r#"{{"client": 1, "op": "put", "value": 1, "kind": "{kind}", "ts": {time}}}"#)).unwrap()
        };
        let mut records = Vec::from_iter((0..8).map(|time| event(["call", "return"][time % 2], &time.to_string())));
        let mut source = Source::plain([]);
        let mut assembly = Assembly::new(&source, &records, KeyMode::Auto);
        assert!(assembly.columns.is_some());

        records.push(event("call", "\"2026-01-31T12:00:00Z\""));
        (1..).zip(&records).for_each(|(line, record)| assembly.record(At { line, byte: 0 }, Ok(record)));
        let mut reading = Reading::default();
        assembly.finish_json(&mut source, &mut reading);
        assert!(format!("{:?}", reading.skipped.first()).contains("dates and numbers"));
    }

    #[test]
    fn columns_read_what_the_mapper_would() {
        let mut state = 5_u64;
        let mut below = |bound: usize| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (state >> 33) as usize % bound
        };

        for Spelling { mapping, fields } in SPELLINGS {
            let mapping: HistoryMapping = toml::from_str(mapping).unwrap();
            let mut operations = 0;
            for _ in 0..20 {
                let record = |_| {
                    // The first values are the usual ones.
                    let mut choose = |values: &[&'static str]| values[below(values.len()).min(below(values.len()))];
                    let chosen =
                        fields.iter().map(|(name, values)| (name, choose(values))).filter(|(_, it)| !it.is_empty());
                    Value::Map(chosen.map(|(name, value)| (Value::str(name), json_value(value).unwrap())).collect())
                };
                let records = Vec::from_iter((0..100).map(record));

                let ((flat, said), (mapped, expected)) =
                    (assemble(&records, &mapping, true), assemble(&records, &mapping, false));
                assert_eq!(
                    (flat.operations(), flat.failures()),
                    (mapped.operations(), mapped.failures()),
                    "{records:?}"
                );
                assert_eq!(said, expected, "{records:?}");
                operations += flat.len();
            }
            assert!(operations > 200, "{operations} of {fields:?}");
        }
    }
}
