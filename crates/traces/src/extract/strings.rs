//! Turns a command on a string, with its response, into an [operation](causet_checkers::history::commands) of the model.

use super::commands::CommandEffect;
use super::redis::{Deadline, Effect, SetOptions};
use causet_checkers::history::Value;
use causet_checkers::history::commands::{self, CommandField, stored};

/// How much the clock of a server or another client is allowed to differ when a deadline is compared with it.
const CLOCK_TOLERANCE_NANOS: i64 = 1_000_000_000;

/// Servers round deadlines to milliseconds.
const ROUNDING_NANOS: i64 = 2_000_000;

pub(super) struct StringOperation {
    pub function: &'static str,
    pub input: Value,
    /// `None` for a read without a response. A change without one has the output null.
    pub output: Option<Value>,
    pub fields: Vec<(Value, Value)>,
}

impl StringOperation {
    pub(super) fn blind(function: &'static str) -> Self {
        Self { function, input: Value::Nil, output: Some(Value::Nil), fields: Vec::new() }
    }

    fn returning(function: &'static str, result: Option<impl Into<Value>>) -> Self {
        Self { output: Some(result.map_or(Value::Nil, Into::into)), ..Self::blind(function) }
    }
}

impl Deadline {
    /// The earliest time at which a key can expire, if a command that began at `start` gave it this deadline.
    fn field(self, start: i64) -> Option<(Value, Value)> {
        let earliest = match self {
            Self::After(nanos) => start.saturating_add(nanos - (nanos / 10).min(CLOCK_TOLERANCE_NANOS)),
            Self::At(nanos) => nanos.saturating_sub(CLOCK_TOLERANCE_NANOS),
            Self::Never => return None,
        };
        Some(CommandField::Deadline.with(earliest.saturating_sub(ROUNDING_NANOS).max(start)))
    }
}

impl CommandEffect {
    pub(super) fn operation(&self, start: i64) -> StringOperation {
        let number = self.response.as_ref().and_then(Value::as_int);
        let is_impossible = |count: usize| number.is_some_and(|number| !(0..=count as i64).contains(&number));
        match &self.effect {
            Effect::Delete { count: Some(count), .. } if is_impossible(*count) => {
                StringOperation::returning(commands::REMOVE, number)
            }
            Effect::Exists { count, .. } if is_impossible(*count) => {
                StringOperation::returning(commands::EXISTS, number)
            }
            Effect::Get { item, .. } => {
                let is_miss_in_list = item.is_some() && self.response == Some(Value::Nil);
                let fields = Vec::from_iter(is_miss_in_list.then(|| CommandField::IgnoresType.with(true)));
                StringOperation { function: "get", input: Value::Nil, output: self.value(), fields }
            }
            Effect::Put { value, options, .. } => StringOperation { input: stored(value), ..self.set(*options, start) },
            // A lower count proves nothing: the client may have retried a command that had removed the key.
            Effect::Delete { count: Some(count), .. } if number == Some(*count as i64) => {
                StringOperation::returning(commands::REMOVE, Some(true))
            }
            Effect::Exists { count, .. } => {
                let is_about_all = |found: &i64| *found == 0 || *found == *count as i64;
                StringOperation::returning(commands::EXISTS, number.filter(is_about_all).map(|found| found > 0))
            }
            Effect::Update { function, argument: Some(argument), .. } => {
                StringOperation { input: stored(argument), ..StringOperation::returning(function, number) }
            }
            Effect::Update { function, .. } if self.old_value().is_some() => {
                StringOperation::returning(function, self.value())
            }
            Effect::Expire { deadline, replaces, .. } => {
                // `PERSIST` and conditions also refuse keys that exist. The response to `GETEX` is a value.
                let refuses_only_absent = *replaces && matches!(deadline, Deadline::After(_));
                let result =
                    self.flag().filter(|is_applied| &*self.command != "GETEX" && (*is_applied || refuses_only_absent));
                let keeps = (!replaces).then(|| CommandField::KeepsDeadline.with(true));
                let fields = deadline.field(start).into_iter().chain(keeps).collect();
                StringOperation { fields, ..StringOperation::returning(commands::EXPIRE, result) }
            }
            _ => StringOperation::blind("delete"),
        }
    }

    fn set(&self, options: SetOptions, start: i64) -> StringOperation {
        let is_stored = if self.response == Some(Value::Nil) { Some(false) } else { self.flag() };
        let is_stored = is_stored.filter(|_| !options.returns_old);
        let operation = match options.if_present {
            _ if options.returns_old && self.old_value().is_some() => {
                StringOperation::returning(commands::SWAP, self.value())
            }
            Some(false) => StringOperation::returning(commands::SET_IF_ABSENT, is_stored),
            Some(true) => StringOperation::returning(commands::SET_IF_PRESENT, is_stored),
            None if options.deadline.is_none() => StringOperation::blind(commands::SET_KEEPING_DEADLINE),
            None => StringOperation::blind("put"),
        };

        let deadline =
            options.deadline.map_or(Some(CommandField::KeepsDeadline.with(true)), |deadline| deadline.field(start));
        let condition = options.if_present.map(|is_present| CommandField::IfPresent.with(is_present));
        StringOperation { fields: deadline.into_iter().chain(condition).collect(), ..operation }
    }

    fn value(&self) -> Option<Value> {
        self.response.as_ref().map(|value| value.as_str().map_or_else(|| value.clone(), stored))
    }

    /// The hooks up to 0.1.6 record a boolean in place of the value that a write returns.
    fn old_value(&self) -> Option<&Value> {
        self.response.as_ref().filter(|value| value.as_bool().is_none())
    }

    fn flag(&self) -> Option<bool> {
        match self.response.as_ref()? {
            Value::Bool(flag) => Some(*flag),
            Value::Int(number @ (0 | 1)) => Some(*number == 1),
            other => (other.as_str() == Some("OK")).then_some(true),
        }
    }
}
