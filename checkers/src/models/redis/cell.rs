//! The sequential rule of one key.
//!
//! A state is a value and the earliest time at which it may vanish. Clients retry a command inside one span, and record only the
//! last reply. So a refused `SET NX` may have stored its value, and `INCRBY` and `APPEND` may have been applied several times.

use super::content::Content;
use crate::history::commands::DIGEST_PREFIX;
use crate::history::{OPEN, Value};

/// Which attempts of `INCRBY` and `APPEND` may have been applied besides the recorded one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Retries {
    Never,
    /// Directly before it, on a key that has not just vanished.
    Adjacent,
    /// At any time within its span.
    Anywhere,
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
    /// A count that no state gives.
    Impossible,
    Present,
    /// Absent, or of another type.
    NoString,
    /// This value, which reveals an unknown one.
    Value(Value),
    /// This value, which only a recorded write can have stored.
    Written(Value),
    /// This value, which the client also reports for an absent key.
    ValueOrAbsent(Value),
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
    /// An `APPEND` to a key whose bytes are not recorded.
    Blur,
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
    pub(super) expiry: Option<Expiry>,
    /// What the unrecorded attempts of overlapping commands may have done before it.
    pub(super) attempts: Vec<Repeated>,
    /// The same with stand-ins for private values.
    pub(super) shown: Option<Box<Self>>,
}

/// A change that may have been applied once, and up to `repeats` more times.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Repeated {
    pub(super) change: Change,
    pub(super) repeats: i64,
}

/// A miss at a time when its key may have expired, for methods that know only reads and writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Expiry {
    AsDelete,
    /// A `delete` could take effect after the concurrent write, and would excuse its loss.
    BesideWrite,
}

impl Change {
    /// Whether it replaces both the value and the deadline.
    pub(super) fn overwrites(&self) -> bool {
        matches!(self, Self::Delete | Self::Set { deadline: Some(_), if_present: None, .. })
    }

    /// What an unrecorded attempt does, if it adds to the recorded one. Only the direction is kept, so there are few kinds.
    pub(super) fn attempt(&self) -> Option<Self> {
        match self {
            Self::Increment { amount, .. } => Some(Self::Increment { amount: amount.signum(), total: None }),
            Self::Append { .. } => Some(Self::Append { tail: Value::str(DIGEST_PREFIX), length: None }),
            Self::Blur => Some(Self::Blur),
            _ => None,
        }
    }
}

impl Command {
    pub(super) fn new(found: Found, change: Change) -> Self {
        Self { found, change, now: 0, expiry: None, attempts: Vec::new(), shown: None }
    }

    /// An attempt of the command whose reply was lost.
    pub(super) fn without_reply(self) -> Self {
        let change = match self.change {
            Change::Increment { amount, .. } => Change::Increment { amount, total: None },
            Change::Append { tail, .. } => Change::Append { tail, length: None },
            change => change,
        };
        Self { now: self.now, ..Self::new(Found::Anything, change) }
    }

    /// Whether some state contradicts its result.
    pub(super) fn observes(&self) -> bool {
        self.found != Found::Anything
            || matches!(self.change, Change::Increment { total: Some(_), .. } | Change::Append { length: Some(_), .. })
    }
}

impl Cell {
    pub(super) const UNKNOWN: Self = Self { content: Content::Unknown, deadline: i64::MIN };
    pub(super) const UNTRACKED: Self = Self { content: Content::Untracked, deadline: i64::MIN };
    const ABSENT: Self = Self { content: Content::Known(Value::Nil), deadline: OPEN };

    /// Pushes the states after a command.
    pub(super) fn step(&self, command: &Command, retries: Retries, max_retries: i64, next: &mut Vec<Self>) {
        if self.content == Content::Untracked {
            let overwrites = command.change.overwrites();
            return next.extend(if overwrites { self.clone().change(&command.change, 0) } else { Some(self.clone()) });
        }

        let is_unknown = self.content == Content::Unknown;
        let present = Self { content: Content::Present, ..*self };
        let kept = if is_unknown { &present } else { self };
        let if_kept = kept.apply(command, if retries == Retries::Never { 0 } else { max_retries });

        // A TTL that no span shows, and just as many retries as it takes, would excuse every duplicate total.
        let is_duplicate = matches!((&command.change, &self.content),
            (Change::Increment { total: Some(total), .. }, Content::Known(Value::Int(last))) if total == last);
        let may_recount = retries == Retries::Anywhere && !(is_duplicate && self.deadline == Self::UNKNOWN.deadline);

        let may_be_gone = is_unknown || self.deadline <= command.now;
        let if_gone =
            may_be_gone.then(|| Self::ABSENT.apply(command, if may_recount { max_retries } else { 0 })).flatten();
        next.extend(if_gone.filter(|after| Some(after) != if_kept.as_ref()));
        next.extend(if_kept);

        let mut attempted: Vec<Self> = Vec::new();
        for attempt in &command.attempts {
            let before =
                attempted.iter().chain([kept]).cloned().chain((may_be_gone && may_recount).then_some(Self::ABSENT));
            let after: Vec<Self> = before.filter_map(|cell| cell.change(&attempt.change, attempt.repeats)).collect();
            attempted.extend(after);
        }
        next.extend(attempted.iter().filter_map(|cell| cell.apply(command, max_retries)));
    }

    fn is_present(&self) -> bool {
        self.content != Self::ABSENT.content
    }

    fn apply(&self, command: &Command, repeats: i64) -> Option<Self> {
        self.observe(&command.found)?.change(&command.change, repeats)
    }

    fn observe(&self, found: &Found) -> Option<Self> {
        let fits = match (found, &self.content) {
            (Found::Anything, _) | (Found::NoString, Content::Present) => true,
            (Found::Present, _) => self.is_present(),
            (Found::NoString, _) => !self.is_present(),
            (Found::ValueOrAbsent(seen), _) if self.is_present() => return self.observe(&Found::Value(seen.clone())),
            (Found::ValueOrAbsent(_), _) => true,
            (Found::Value(seen) | Found::Written(seen), Content::Known(value)) => seen == value,
            (Found::Value(seen), content) if content.admits(seen) => {
                return Some(Self { content: Content::Known(seen.clone()), ..*self });
            }
            (Found::Value(_) | Found::Written(_) | Found::Impossible, _) => false,
        };
        fits.then(|| self.clone())
    }

    fn change(self, change: &Change, repeats: i64) -> Option<Self> {
        Some(match change {
            Change::Nothing => self,
            Change::Set { if_present, .. } if *if_present == Some(!self.is_present()) => self,
            Change::Set { value, deadline, .. } => {
                Self { content: Content::Known(value.clone()), deadline: deadline.unwrap_or(self.deadline) }
            }
            Change::Blur => Self { content: Content::Present, ..self },
            Change::Delete => Self::ABSENT,
            Change::Increment { amount, total } => {
                Self { content: self.content.incremented(*amount, *total, repeats)?, ..self }
            }
            Change::Append { tail, length } => Self { content: self.content.appended(tail, *length, repeats)?, ..self },
            Change::Expire { .. } if !self.is_present() => self,
            Change::Expire { deadline, is_certain: true } => Self { deadline: *deadline, ..self },
            Change::Expire { deadline, .. } => Self { deadline: self.deadline.min(*deadline), ..self },
            Change::Unknown => Self::UNKNOWN,
        })
    }
}
