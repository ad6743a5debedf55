//! The sequential rule of one key.
//!
//! A state is a value and the earliest time at which it may vanish. Clients retry a command inside one span, and record only the
//! last reply. So a refused `SET NX` may have stored its value, and `INCRBY` and `APPEND` may have been applied several times.

use crate::history::commands::stored;
use crate::history::{OPEN, Value};

/// The hooks record a longer or binary value as a digest.
const MAX_RECORDED_BYTES: usize = 512;
const DIGEST_PREFIX: &str = "sha256:";

/// Without a bound, an unobserved expiry and enough retries would explain every counter that goes back.
const MAX_ATTEMPTS_AFTER_EXPIRY: i128 = 4;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Content {
    /// Absent, a string, or a key of another type.
    Unknown,
    /// Present, with an unknown value and type.
    Present,
    /// Null if the key is absent.
    Known(Value),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Cell {
    pub(super) content: Content,
    pub(super) deadline: i64,
}

/// What the result of a command says about the key before it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Found {
    Anything,
    Present,
    /// Absent, or of another type.
    NoString,
    /// This value, which reveals an unknown one.
    Value(Value),
    /// This value, which only a recorded write can have stored.
    Written(Value),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Change {
    Nothing,
    /// Without a deadline, the key keeps its own.
    Set {
        value: Value,
        deadline: Option<i64>,
        if_present: Option<bool>,
    },
    Delete,
    Increment {
        amount: i64,
        total: Option<i64>,
    },
    Append {
        tail: Value,
        length: Option<i64>,
    },
    Expire {
        deadline: i64,
        is_certain: bool,
    },
    Unknown,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Command {
    pub(super) found: Found,
    pub(super) change: Change,
    /// The latest deadline that may have passed before it.
    pub(super) now: i64,
    /// Whether it is a miss at a time when the key may have expired.
    pub(super) may_show_expiry: bool,
    /// The same with stand-ins for private values.
    pub(super) shown: Option<Box<Self>>,
}

impl Cell {
    pub(super) const UNKNOWN: Self = Self { content: Content::Unknown, deadline: i64::MIN };
    pub(super) const ABSENT: Self = Self { content: Content::Known(Value::Nil), deadline: OPEN };

    /// Pushes the states after a command.
    pub(super) fn step(&self, command: &Command, next: &mut Vec<Self>) {
        let is_unknown = self.content == Content::Unknown;
        let present = Self { content: Content::Present, ..*self };
        let if_kept = if is_unknown { &present } else { self }.apply(command);

        let may_restart = match command.change {
            Change::Increment { amount, total: Some(total) } => {
                attempts(total.into(), amount.into()) <= Some(MAX_ATTEMPTS_AFTER_EXPIRY)
            }
            _ => true,
        };
        let may_be_gone = may_restart && (is_unknown || self.deadline <= command.now);
        let if_gone = may_be_gone.then(|| Self::ABSENT.apply(command)).flatten();
        next.extend(if_gone.filter(|after| Some(after) != if_kept.as_ref()));
        next.extend(if_kept);
    }

    fn is_present(&self) -> bool {
        self.content != Self::ABSENT.content
    }

    fn apply(&self, command: &Command) -> Option<Self> {
        self.observe(&command.found)?.change(&command.change)
    }

    fn observe(&self, found: &Found) -> Option<Self> {
        let fits = match (found, &self.content) {
            (Found::Anything, _) | (Found::NoString, Content::Present) => true,
            (Found::Present, _) => self.is_present(),
            (Found::NoString, _) => !self.is_present(),
            (Found::Value(seen) | Found::Written(seen), Content::Known(value)) => seen == value,
            (Found::Value(seen), _) if !seen.is_nil() => {
                return Some(Self { content: Content::Known(seen.clone()), ..*self });
            }
            (Found::Value(_) | Found::Written(_), _) => false,
        };
        fits.then(|| self.clone())
    }

    fn change(self, change: &Change) -> Option<Self> {
        Some(match change {
            Change::Nothing => self,
            Change::Set { if_present, .. } if *if_present == Some(!self.is_present()) => self,
            Change::Set { value, deadline, .. } => {
                Self { content: Content::Known(value.clone()), deadline: deadline.unwrap_or(self.deadline) }
            }
            Change::Delete => Self::ABSENT,
            Change::Increment { amount, total } => Self { content: self.content.incremented(*amount, *total)?, ..self },
            Change::Append { tail, length } => Self { content: self.content.appended(tail, *length)?, ..self },
            Change::Expire { .. } if !self.is_present() => self,
            Change::Expire { deadline, is_certain: true } => Self { deadline: *deadline, ..self },
            Change::Expire { deadline, .. } => Self { deadline: self.deadline.min(*deadline), ..self },
            Change::Unknown => Self::UNKNOWN,
        })
    }
}

impl Content {
    fn incremented(&self, amount: i64, total: Option<i64>) -> Option<Self> {
        let Some(total) = total else { return Some(Self::Present) };
        if let Self::Known(value) = self {
            let before = if value.is_nil() { 0 } else { value.as_int()? };
            attempts(i128::from(total) - i128::from(before), amount.into())?;
        }
        Some(Self::Known(Value::Int(total)))
    }

    fn appended(&self, tail: &Value, length: Option<i64>) -> Option<Self> {
        let head = if let Self::Known(value) = self { bytes(value) } else { None };
        let (Some(head), Some(tail), Some(length)) = (head, bytes(tail), length) else { return Some(Self::Present) };

        let attempts = attempts(i128::from(length) - head.len() as i128, tail.len() as i128)?;
        if length > MAX_RECORDED_BYTES as i64 {
            return Some(Self::Present);
        }
        Some(Self::Known(stored(&(head + &tail.repeat(attempts as usize)))))
    }
}

/// How often a step was taken to cover a distance, if at least once.
fn attempts(distance: i128, step: i128) -> Option<i128> {
    let count = distance.checked_div(step).unwrap_or(1);
    (count >= 1 && count * step == distance).then_some(count)
}

/// The bytes of a value, if the recording has them.
fn bytes(value: &Value) -> Option<String> {
    match value {
        Value::Nil => Some(String::new()),
        Value::Int(number) => Some(number.to_string()),
        Value::Str(text) if !text.starts_with(DIGEST_PREFIX) && !text.contains('\u{fffd}') => Some(text.to_string()),
        _ => None,
    }
}
