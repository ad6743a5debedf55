//! A Redis string: what `kv` means for [commands](crate::history::commands) from spans.
//!
//! | situation | in the model |
//! |---|---|
//! | the start of a recording, a script, an unsupported write | the value is unknown, and may vanish at any time |
//! | expiry | from its deadline on, the key may vanish before any command |
//! | eviction, if the user allows for it | the key may vanish before any command |
//!
//! [`cell`] has the rule, [`content`] the values, [`premises`] what the user has stated, [`survey`] what is known about a key in
//! advance, [`together`] the rule for atomic batches, and [`attempts`] that for retries.

mod attempts;
mod cell;
mod content;
mod premises;
mod survey;
mod together;

pub(crate) use attempts::Retrying;
pub(crate) use cell::Retries;
pub(crate) use premises::Premises;
pub(crate) use together::RedisKeys;

use super::{Access, Call, Model, OptionDoc, Unsupported};
use crate::history::commands::{self, CommandField, is_command, is_plain};
use crate::history::{History, OPEN, Status, Value};
use crate::specification::call;
use cell::{Cell, Change, Command, Expiry, Found, Repeated};
use content::Content;
use survey::{Running, Survey, interval};

pub(crate) const EVICTS: OptionDoc = OptionDoc {
    name: "evicts",
    summary: "whether a key in Redis spans may vanish at any time, as under `maxmemory`",
    default: "false",
    guess: None,
};

/// The default is that of `maxRetriesPerRequest` in ioredis.
pub(crate) const RETRIES: OptionDoc = OptionDoc {
    name: "retries",
    summary: "how often a client may have retried an `INCR` or `APPEND` inside one Redis span",
    default: "20",
    guess: None,
};

/// The model of one key of one history.
#[derive(Clone)]
pub(crate) struct RedisString {
    start: Cell,
    /// What a client may report for an absent key, besides null.
    absent: Value,
    evicts: bool,
    survey: Survey,
    /// Whether the value can be unknown only at the start.
    has_only_known_writes: bool,
    /// Whether states have real values, while the operations show stand-ins.
    is_private: bool,
    /// Whether each miss counts as a read in [`Model::accesses`].
    is_literal: bool,
    /// The first command that shows or replaces an unknown start.
    resolver: Option<u32>,
    retries: Retries,
    max_retries: i64,
    /// The largest amount of an increment, without its sign.
    max_amount: i64,
    /// With [`Retries::Anywhere`]: each kind of unrecorded attempt, and the commands that may make it.
    attempts: Vec<(Change, Running)>,
}

impl RedisString {
    pub(crate) fn new(history: &History, indices: &[u32], premises: &Premises) -> Self {
        let stated = premises.start(indices.first().map_or(&Value::Nil, |&index| &history.operation(index).key));
        let start_deadline = stated.is_none().then(|| history.recording().start_deadline.unwrap_or(i64::MIN));
        let mut functions = indices.iter().map(|&index| history.function(index as usize));
        let model = Self {
            resolver: None,
            retries: Retries::Adjacent,
            max_retries: premises.max_retries,
            max_amount: 1,
            attempts: Vec::new(),
            start: Cell {
                content: stated.map_or(Content::Unknown, Content::Known),
                deadline: start_deadline.unwrap_or(OPEN),
            },
            absent: premises.absent.clone(),
            evicts: premises.evicts,
            is_literal: false,
            survey: Survey::new(history, indices, start_deadline),
            has_only_known_writes: functions
                .all(|it| is_plain(it) || matches!(it, commands::REMOVE | commands::EXPIRE | commands::EXISTS)),
            is_private: indices
                .first()
                .is_some_and(|&it| CommandField::Private.of(history.fields(it as usize)).is_some()),
        };
        Self { resolver: start_deadline.and_then(|_| model.find_resolver(history, indices)), ..model }
    }

    fn find_resolver(&self, history: &History, indices: &[u32]) -> Option<u32> {
        let resolves =
            |it: Command| it.observes() || matches!(it.change, Change::Delete | Change::Set { if_present: None, .. });
        let mut first = None;
        for &index in indices {
            let is_earlier = history.operation(index).ret < first.map_or(OPEN, |it| history.operation(it).ret);
            if is_earlier && self.parse_recorded(history, index).is_ok_and(resolves) {
                first = Some(index);
            }
        }
        first
    }

    /// Whether the result of a command could have been wrong.
    pub(crate) fn is_test(&self, history: &History, index: u32) -> bool {
        self.resolver != Some(index) && self.parse_recorded(history, index).is_ok_and(|command| command.observes())
    }

    /// The model with another assumption about retries; `None` if that changes nothing for these commands.
    pub(crate) fn with_retries(&self, retries: Retries, history: &History, indices: &[u32]) -> Option<Self> {
        indices.iter().find(|&&it| commands::is_cumulative(history.function(it as usize)))?;

        let kind_of = |index: u32| self.parse_recorded(history, index).ok()?.change.attempt();
        let mut attempts: Vec<(Change, Running)> = Vec::new();
        for kind in indices.iter().filter(|_| retries == Retries::Anywhere).filter_map(|&index| kind_of(index)) {
            if attempts.iter().all(|(known, _)| *known != kind) {
                let running =
                    Running::of(history, indices.iter().copied().filter(|&it| kind_of(it).as_ref() == Some(&kind)));
                attempts.push((kind, running));
            }
        }

        let amounts = indices.iter().filter_map(|&index| match self.parse_recorded(history, index).ok()?.change {
            Change::Increment { amount, .. } => Some(amount.saturating_abs()),
            _ => None,
        });
        Some(Self { retries, attempts, max_amount: amounts.fold(1, i64::max), ..self.clone() })
    }

    /// Lets the key start with any value, even one that a recorded write has stored.
    fn forget_start(&mut self) {
        self.start = Cell::UNKNOWN;
        self.has_only_known_writes = false;
    }

    /// Whether a key needs this model. One with only plain commands, no stated value and no sign of an expiry is a register, which has
    /// faster methods.
    pub(crate) fn is_needed(&self, history: &History, indices: &[u32]) -> bool {
        let function = |index: u32| history.function(index as usize);
        let is_special = |&index: &u32| !is_plain(function(index)) || self.may_find_expired(history, index);
        (self.stated_value().is_some() || indices.iter().any(is_special))
            && indices.iter().all(|&index| is_command(function(index)))
    }

    /// What a read returns at the start, if the user has stated that it is not null.
    fn stated_value(&self) -> Option<&Value> {
        match &self.start.content {
            Content::Known(value) if !value.is_nil() => Some(value),
            _ => Some(&self.absent).filter(|absent| !absent.is_nil()),
        }
    }

    /// Whether an operation is a miss at a time when the key may have expired.
    pub(crate) fn may_find_expired(&self, history: &History, index: u32) -> bool {
        self.expiry(history, index).is_some()
    }

    fn expiry(&self, history: &History, index: u32) -> Option<Expiry> {
        let operation = history.operation(index);
        let is_miss = (operation.output.is_nil() || operation.output == self.absent)
            && operation.status == Status::Ok
            && history.function(index as usize) == "get";
        let interval = is_miss.then(|| interval(history, index))?;
        (self.evicts || self.survey.may_expire_during(&interval))
            .then(|| if self.survey.puts.during(&interval) > 0 { Expiry::BesideWrite } else { Expiry::AsDelete })
    }

    /// The model for naming an anomaly, which may blame a miss.
    pub(crate) fn literal(&self) -> Self {
        Self { is_literal: true, ..self.clone() }
    }

    pub(crate) fn first_read(&self) -> Option<u32> {
        self.survey.first_read.filter(|read| self.resolver == Some(*read))
    }

    pub(crate) fn has_expired_start(&self) -> bool {
        self.survey.has_expired_start && !self.evicts
    }

    /// Whether the result of a command shows that its key was absent.
    pub(crate) fn found_nothing(&self, history: &History, index: u32) -> bool {
        self.parse_recorded(history, index).is_ok_and(|command| match command.change {
            Change::Increment { amount, total } => total == Some(amount),
            _ => matches!(command.found, Found::NoString | Found::ValueOrAbsent(_) | Found::Value(Value::Nil)),
        })
    }

    fn command(&self, call: &Call<'_>, fields: &Value, ret: i64) -> Result<Command, Unsupported> {
        let private = CommandField::Private.of(fields).and_then(Value::as_pair);
        let shown = private
            .and_then(|_| self.change(call, fields))
            .map(|change| Box::new(Command::new(self.found(call, fields), change)));
        let call = match private {
            Some((input, output)) => Call { input, output: call.output.and(Some(output)), ..*call },
            None => *call,
        };
        let found = self.found(&call, fields);
        let change = self.change(&call, fields).ok_or_else(|| Unsupported("it is no command of Redis".to_owned()))?;

        let is_timeless = match (&found, &change) {
            _ if self.retries == Retries::Anywhere => false,
            (Found::Present | Found::Written(_) | Found::Impossible, _) => true,
            (Found::Value(value), _) => !value.is_nil(),
            (Found::Anything, Change::Set { deadline, if_present, .. }) => deadline.is_some() && if_present.is_none(),
            (Found::Anything, change) => matches!(change, Change::Nothing | Change::Delete | Change::Unknown),
            (Found::NoString | Found::ValueOrAbsent(_), _) => false,
        };
        let now = match is_timeless {
            true => i64::MIN,
            false if self.evicts => OPEN,
            false => self.survey.last_deadline(ret),
        };
        Ok(Command { now, shown, ..Command::new(found, change) })
    }

    fn found(&self, call: &Call<'_>, fields: &Value) -> Found {
        use commands::{EXISTS, EXPIRE, REMOVE, SET_IF_ABSENT, SET_IF_PRESENT, SWAP, TAKE};
        let Some(output) = call.output else { return Found::Anything };

        match (call.function, output) {
            // A retry finds what its first attempt has left.
            (TAKE, Value::Nil) => Found::Anything,
            (SWAP, old) if old == call.input => Found::Anything,

            ("get", Value::Nil) if CommandField::IgnoresType.of(fields).is_some() => Found::NoString,
            ("get", seen) if !seen.is_nil() && *seen == self.absent => Found::ValueOrAbsent(seen.clone()),
            ("get", seen) if self.has_only_known_writes && !seen.is_nil() && !self.survey.starts.contains(seen) => {
                Found::Written(seen.clone())
            }
            ("get" | SWAP | TAKE, seen) => Found::Value(seen.clone()),
            (SET_IF_ABSENT, Value::Bool(true)) | (SET_IF_PRESENT | EXISTS, Value::Bool(false)) => {
                Found::Value(Value::Nil)
            }
            (SET_IF_PRESENT | EXISTS | EXPIRE | REMOVE, Value::Bool(true)) => Found::Present,
            (EXISTS | REMOVE, Value::Int(_)) => Found::Impossible,
            (EXPIRE, Value::Bool(false)) => Found::Value(Value::Nil),
            _ => Found::Anything,
        }
    }

    fn change(&self, call: &Call<'_>, fields: &Value) -> Option<Change> {
        // Deadlines make no difference if a key may vanish anyway.
        let deadline = if self.evicts { OPEN } else { commands::deadline(fields) };
        let replaces_deadline = CommandField::KeepsDeadline.of(fields).is_none();
        let number = call.output.and_then(Value::as_int);

        Some(match call.function {
            "get" | commands::EXISTS => Change::Nothing,
            "delete" | commands::REMOVE | commands::TAKE => Change::Delete,
            commands::INCREMENT => Change::Increment { amount: call.input.as_int()?, total: number },
            commands::APPEND if CommandField::Parsed.of(fields).is_some() => Change::Blur,
            commands::APPEND => Change::Append { tail: call.input.clone(), length: number },
            commands::EXPIRE => {
                Change::Expire { deadline, is_certain: replaces_deadline || call.output == Some(&Value::Bool(true)) }
            }
            commands::UNKNOWN_WRITE => Change::Unknown,
            function if commands::takes_value(function) => Change::Set {
                value: call.input.clone(),
                deadline: replaces_deadline.then_some(deadline),
                if_present: CommandField::IfPresent.of(fields).and_then(Value::as_bool),
            },
            _ => return None,
        })
    }
}

impl Model for RedisString {
    type State = Cell;
    type Op = Command;

    fn parse(&self, call: &Call<'_>) -> Result<Command, Unsupported> {
        self.command(call, &Value::Nil, OPEN)
    }

    fn parse_recorded(&self, history: &History, index: u32) -> Result<Command, Unsupported> {
        let command =
            self.command(&call(history, index), history.fields(index as usize), *interval(history, index).end())?;

        let mut attempts = Vec::new();
        for (kind, running) in &self.attempts {
            let own = usize::from(command.change.attempt().as_ref() == Some(kind));
            let others = running.during(&interval(history, index)).saturating_sub(own) as i64;

            // An attempt counts in steps of 1. Each of the others may have made all of its attempts.
            let steps = others.saturating_mul(self.max_retries).saturating_mul(self.max_amount);
            if steps > 0 {
                attempts.push(Repeated { change: kind.clone(), repeats: steps - 1 });
            }
        }
        Ok(Command { expiry: self.expiry(history, index).filter(|_| !self.is_literal), attempts, ..command })
    }

    fn initial(&self) -> Cell {
        self.start.clone()
    }

    fn step(&self, cell: &Cell, command: &Command, next: &mut Vec<Cell>) {
        match (&command.found, &command.change) {
            (Found::Anything, Change::Nothing) => next.push(cell.clone()),
            _ => cell.step(command, self.retries, self.max_retries, next),
        }
    }

    /// Other reads may reveal a value, or that it has vanished.
    fn is_pure(&self, command: &Command) -> bool {
        command.change == Change::Nothing && matches!(command.found, Found::Anything | Found::Written(_))
    }

    fn accesses(&self, command: &Command) -> Option<Vec<Access>> {
        // Weaker levels trace each value to a write, and the only sign of an expiry is the miss. Reports count such misses.
        match command.expiry {
            Some(Expiry::AsDelete) => {
                return Some(vec![Access::Write { place: Value::Nil, value: self.absent.clone() }]);
            }
            Some(Expiry::BesideWrite) => return Some(Vec::new()),
            None => {}
        }

        let command = command.shown.as_deref().unwrap_or(command);
        let read = match &command.found {
            Found::NoString | Found::Value(Value::Nil) => Some(self.absent.clone()),
            Found::Value(value) | Found::Written(value) | Found::ValueOrAbsent(value) => Some(value.clone()),
            Found::Anything | Found::Present => None,
            Found::Impossible => return None,
        };
        let written = match &command.change {
            Change::Nothing | Change::Expire { .. } => None,
            Change::Delete => Some(self.absent.clone()),
            Change::Set { value, deadline: Some(_), if_present: None } => Some(value.clone()),
            Change::Set { value, if_present: Some(false), .. } if read.as_ref() == Some(&self.absent) => {
                Some(value.clone())
            }
            _ => return None,
        };

        let read = read.map(|value| Access::Read { place: Value::Nil, value });
        Some(read.into_iter().chain(written.map(|value| Access::Write { place: Value::Nil, value })).collect())
    }

    fn unwritten(&self) -> Value {
        self.survey.starts.first().or(self.stated_value()).cloned().unwrap_or_default()
    }

    fn noun(&self) -> &'static str {
        "value"
    }

    fn describe(&self, cell: &Cell) -> String {
        match &cell.content {
            Content::Known(value) if self.is_private && !value.is_nil() => "a redacted one".to_owned(),
            Content::Known(value) => value.to_string(),
            Content::Integer(_) => "the result of an increment".to_owned(),
            Content::Appended(_) => "the result of an append".to_owned(),
            Content::Present => "present".to_owned(),
            Content::Unknown | Content::Untracked => "unknown".to_owned(),
        }
    }
}
