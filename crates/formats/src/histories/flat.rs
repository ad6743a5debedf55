//! Reads a record by its [`Columns`], whether it is a line, an item of an array or a row. That needs no other record, so threads
//! can share the work.
//!
//! A record that is unusual in any way gives `None`. It goes to the [mapper](super::mapper), which also says what is wrong with it.

use super::cells::is_error;
use super::clock::{Scale, is_endless, is_endless_integer};
use super::columns::{Column, Columns, MAX_COLUMNS};
use super::kind::Kind;
use super::mapper::{is_vague, may_be_busy, may_return_outcome, meaning_of_code, status_word};
use super::refusal::Refusal;
use super::says::{Fields, Says};
use super::unused::Sides;
use super::values::{ValueSide, place_value};
use crate::options::history::{Meaning, OperationMapping};
use crate::syntax::cell::{Cell, CellSource};
use crate::syntax::json_tokens::Tokens;
use crate::syntax::strings::Strings;
use crate::text::names::word;
use causet_checkers::history::{OPEN, Value};
use causet_checkers::vocabulary::operations::null_is_answer;
use std::borrow::{Borrow, Cow};

/// A history has few operations and few words.
const MAX_REMEMBERED: usize = 32;

pub(super) struct FlatRecord<'a> {
    pub(super) says: Says<'a>,
    /// A bit for each column that it has.
    pub(super) columns: u64,
    pub(super) present: Sides,
}

/// What one thread has learned from the records before.
pub(super) struct Memory {
    keys: Strings,
    /// By the place of a column: those of two that have come after it. The last entry is for the start of a record.
    followers: [[u8; 2]; MAX_COLUMNS + 1],
    operations: Remembered<Option<Traits>>,
    types: Remembered<Option<Meaning>>,
    statuses: Remembered<Option<Kind>>,
}

impl Default for Memory {
    fn default() -> Self {
        let (keys, operations, types, statuses) = Default::default();
        Self { keys, followers: [[0; 2]; MAX_COLUMNS + 1], operations, types, statuses }
    }
}

impl Memory {
    /// Whether all types and statuses were causet's own words.
    pub(super) fn has_own_words(&self) -> bool {
        let mut words =
            self.types.0.iter().map(|known| &known.word).chain(self.statuses.0.iter().map(|known| &known.word));
        words.all(|word| word.as_str().and_then(Kind::of).is_some())
    }
}

#[derive(Default)]
struct Remembered<T>(Vec<Known<T>>);

struct Known<T> {
    word: Value,
    meaning: T,
}

impl<T: Copy> Remembered<Option<T>> {
    /// The meaning of the next cell. The inner `None` stands for null.
    #[inline(always)]
    fn read<'a>(
        &mut self,
        mut source: impl CellSource<'a>,
        find: impl FnOnce(&Value) -> Option<T>,
    ) -> Option<Option<T>> {
        if let Some(text) = source.text() {
            return self.get(Cell::Text(text), find).map(Some);
        }
        let cell = source.cell()?;
        if cell.is_null() { Some(None) } else { self.get(cell, find).map(Some) }
    }
}

impl<T: Copy> Remembered<T> {
    #[inline(always)]
    fn get(&mut self, cell: Cell<'_>, find: impl FnOnce(&Value) -> T) -> T {
        match self.0.iter().find(|known| cell.is(&known.word)) {
            Some(known) => known.meaning,
            None => self.learn(cell.into_value(), find),
        }
    }

    #[cold]
    fn learn(&mut self, word: Value, find: impl FnOnce(&Value) -> T) -> T {
        let meaning = find(&word);
        self.0.extend((self.0.len() < MAX_REMEMBERED).then_some(Known { word, meaning }));
        meaning
    }
}

/// What the name of an operation says about its records.
#[derive(Clone, Copy)]
struct Traits {
    is_renamed: bool,
    value_side: ValueSide,
    null_is_answer: bool,
    may_be_busy: bool,
    may_return_outcome: bool,
}

/// A record while its fields are read.
#[derive(Default)]
struct Draft<'a> {
    fields: Fields<'a>,
    kind: Option<Meaning>,
    duration: Option<i64>,
    columns: u64,
    /// The bits of the roles that are filled.
    roles: u64,
}

impl Columns {
    /// Reads the object that is next in some JSON.
    #[inline(always)]
    pub(super) fn read_object<'a>(&'a self, tokens: &mut Tokens<'a>, memory: &mut Memory) -> Option<FlatRecord<'a>> {
        let (mut draft, mut last) = (Draft::default(), MAX_COLUMNS);
        let mut has_more = tokens.take(b"{");
        while has_more {
            let [usual, other] = memory.followers[last].map(usize::from);
            let place = if tokens.take_name(&self.named.get(usual)?.name) {
                usual
            } else if tokens.take_name(&self.named[other].name) {
                other
            } else {
                let place = self.find(tokens.plain_text()?).filter(|_| tokens.take(b":"))?;
                memory.followers[last] = [place as u8, usual as u8];
                place
            };

            self.read_cell(place, &mut *tokens, memory, &mut draft)?;
            (last, has_more) = (place, tokens.take(b","));
        }
        if tokens.take(b"}") { self.finish(draft, memory) } else { None }
    }

    /// Reads cells, each with the place of its column if it has one.
    pub(super) fn read_cells<'a>(
        &'a self,
        cells: impl Iterator<Item = (Option<usize>, impl Borrow<Cell<'a>>)>,
        memory: &mut Memory,
    ) -> Option<FlatRecord<'a>> {
        let mut draft = Draft::default();
        for (place, cell) in cells {
            self.read_cell(place?, cell.borrow(), memory, &mut draft)?;
        }
        self.finish(draft, memory)
    }

    #[inline(always)]
    fn read_cell<'a>(
        &self,
        place: usize,
        mut source: impl CellSource<'a>,
        memory: &mut Memory,
        draft: &mut Draft<'a>,
    ) -> Option<()> {
        let (column, fields) = (&self.named[place], &mut draft.fields);
        if draft.roles & column.role_bit != 0 {
            return None;
        }
        draft.roles |= column.role_bit;
        draft.columns |= 1 << place;

        match column.column {
            Column::Process => fields.process = Some(read_word(source)?),
            Column::Function => fields.function = Some(read_word(source)?),
            Column::Key if let Some(text) = source.text() => fields.key = Some(Value::Str(memory.keys.get(text))),
            Column::Key => fields.key = Some(read_value(source)?),
            Column::Value => fields.value = Some(read_value(source)?),
            Column::Input => fields.input = Some(read_value(source)?),
            Column::Output => fields.output = Some(read_value(source)?),
            Column::Time(scale) => fields.time = read_time(source, scale)?,
            Column::Call(scale) => fields.call = read_time(source, scale)?,
            Column::Return(scale) => fields.ret = read_end(source, scale)?,
            Column::Duration(scale) => draft.duration = read_time(source, scale)?,
            Column::Type => draft.kind = memory.types.read(source, |word| self.plain_type(word))?,
            Column::Status => fields.status = memory.statuses.read(source, |word| self.plain_status(word))?,
            Column::Error => return (!is_error(&self.mapping, &source.cell()?.into_value())).then_some(()),
            Column::Ignored => drop(source.cell()?),
            Column::PassedOver => return (!matches!(source.cell()?, Cell::Other(Value::Map(_)))).then_some(()),
        }
        Some(())
    }

    #[inline(always)]
    fn finish<'a>(&'a self, draft: Draft<'a>, memory: &mut Memory) -> Option<FlatRecord<'a>> {
        let Draft { mut fields, kind, duration, columns, .. } = draft;
        let name = fields.function.as_deref()?;
        let traits = memory.operations.get(Cell::Text(name), |name| self.traits(name.as_str()?))?;
        if traits.is_renamed {
            let (_, OperationMapping::Name(function)) = self.mapping.operations.get_key_value(name)? else {
                return None;
            };
            fields.function = Some(Cow::Borrowed(function));
        }
        if fields.process.as_deref()?.ends_with("nemesis") {
            return None;
        }

        let has_outcome = fields.status.is_some() || kind.is_some_and(|kind| kind != Meaning::Return);
        match kind {
            Some(kind) => {
                fields.kind = Some(match (kind, fields.status.take()) {
                    (Meaning::Invoke, _) => Kind::Invoke,
                    (Meaning::Return | Meaning::Ok, status) => status.unwrap_or(Kind::Ok),
                    (Meaning::Fail, None) => Kind::Fail,
                    (Meaning::Info, None) => Kind::Info,
                    _ => return None,
                });
            }
            None => {
                let end = duration.zip(fields.call).map(|(duration, call)| call.saturating_add(duration));
                fields.ret = fields.ret.or(end).filter(|_| fields.status != Some(Kind::Info));
                if let Some(value) = fields.value.take() {
                    place_value(value, traits.value_side, &mut fields).ok()?;
                }
            }
        }

        // The mapper tells a result that is null from one that is missing, and asks about `false` and about words.
        let is_remarkable = match fields.result() {
            None | Some(Value::Nil) => traits.null_is_answer && fields.kind != Some(Kind::Invoke),
            Some(Value::Bool(false)) => traits.may_be_busy && !self.is_own,
            Some(Value::Str(word)) if traits.may_return_outcome && !has_outcome => {
                matches!(self.mapping.meaning(word), Some(Meaning::Fail | Meaning::Info))
            }
            Some(_) => false,
        };
        if is_remarkable {
            None
        } else {
            Some(FlatRecord { present: Sides::present(&fields), says: fields.says().ok()?, columns })
        }
    }

    /// `None` if the operation has fields of its own.
    fn traits(&self, name: &str) -> Option<Traits> {
        let own = self.mapping.operations.get(name);
        if name.is_empty() || name.trim() != name || matches!(own, Some(OperationMapping::Fields { .. })) {
            return None;
        }

        let function = self.mapping.function(name);
        Some(Traits {
            is_renamed: own.is_some(),
            value_side: ValueSide::of(function, false),
            null_is_answer: null_is_answer(function),
            may_be_busy: may_be_busy(function),
            may_return_outcome: may_return_outcome(&self.mapping, function) || null_is_answer(function),
        })
    }

    /// What a type means, unless that is a guess.
    fn plain_type(&self, value: &Value) -> Option<Meaning> {
        let word = word(value).filter(|_| !matches!(value, Value::Map(_)))?;
        self.mapping.meaning(&word).filter(|meaning| *meaning < Meaning::Fail || !is_vague(&self.mapping, &word))
    }

    /// How an operation with a status ended, unless that is a guess or a refusal.
    fn plain_status(&self, value: &Value) -> Option<Kind> {
        let is_refusal = Refusal::in_field(&self.mapping, value, true).is_some();
        let word = word(value).filter(|_| !matches!(value, Value::Map(_)) && !is_refusal)?;
        let word = status_word(&self.mapping, value, word);
        match self.mapping.meaning(&word).or_else(|| meaning_of_code(&word))? {
            Meaning::Ok | Meaning::Return => Some(Kind::Ok),
            _ if is_vague(&self.mapping, &word) => None,
            Meaning::Fail => Some(Kind::Fail),
            Meaning::Info => Some(Kind::Info),
            _ => None,
        }
    }
}

#[inline(always)]
fn read_word<'a>(mut source: impl CellSource<'a>) -> Option<Cow<'a, str>> {
    match source.text() {
        Some(text) => Some(text.into()),
        None => source.cell()?.into_word(),
    }
}

#[inline(always)]
fn read_value<'a>(mut source: impl CellSource<'a>) -> Option<Value> {
    match source.integer() {
        Some(number) => Some(Value::Int(number)),
        None => source.cell().map(Cell::into_value),
    }
}

/// The inner `None` stands for null.
#[inline(always)]
fn read_time<'a>(mut source: impl CellSource<'a>, scale: Scale) -> Option<Option<i64>> {
    if let Some(number) = source.integer() {
        return scale.of_integer(number).map(Some);
    }
    let cell = source.cell()?;
    if cell.is_null() { Some(None) } else { scale.nanoseconds(&cell).map(Some) }
}

/// The same for the time of a return.
#[inline(always)]
fn read_end<'a>(mut source: impl CellSource<'a>, scale: Scale) -> Option<Option<i64>> {
    if let Some(number) = source.integer() {
        return if is_endless_integer(number) { Some(Some(OPEN)) } else { scale.of_integer(number).map(Some) };
    }
    match source.cell()? {
        Cell::Other(Value::Nil) => Some(None),
        Cell::Other(time) if is_endless(&time) => Some(Some(OPEN)),
        cell => scale.nanoseconds(&cell).map(Some),
    }
}
