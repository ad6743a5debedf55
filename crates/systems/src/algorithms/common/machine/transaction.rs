//! Transactions: Redis commands that are one entry of the log.
//!
//! All steps see the same time, that of the leader when it proposed the entry. As in Redis, a step that fails does not undo
//! the others. Logs and snapshots contain these types, so new variants go last.

use super::keyspace::Keyspace;
use super::kv::Datum;
use crate::node::codec;
use causet_checkers::history::Value;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::fmt;

/// The limit for one value.
pub(crate) const MAX_VALUE_BYTES: usize = 1 << 20;
/// The limit for the values that a transaction returns. They stay in the client's session until its next write.
const MAX_REPLY_BYTES: usize = 4 << 20;

/// Deletes the keys that are overdue at its time, and then performs its steps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transaction {
    /// Milliseconds since 1970; the leader sets it.
    pub(crate) now_ms: u64,
    pub(crate) steps: Vec<Step>,
}

/// A command of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Step {
    Get(String),
    MultiGet(Vec<String>),
    Set(Set),
    MultiSet(Vec<(String, String)>),
    Delete(Vec<String>),
    Exists(Vec<String>),
    Length(String),
    Append { key: String, text: String },
    Increment { key: String, amount: i64 },
    Expire { key: String, after_ms: u64, conditions: Vec<ExpireIf> },
    TimeToLive { key: String, unit_ms: u16 },
    Persist(String),
    CountKeys,
    Flush,
}

/// `SET` and its relatives.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Set {
    pub(super) key: String,
    pub(super) value: String,
    pub(super) condition: Option<SetIf>,
    pub(super) expiry: Expiry,
    pub(super) returns: Returns,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum SetIf {
    Absent,
    Present,
    Equal(String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Expiry {
    Never,
    Unchanged,
    AfterMs(u64),
    AtMs(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Returns {
    OkOrNil,
    OneOrZero,
    OldValue,
}

/// The options `NX`, `XX`, `GT` and `LT` of `EXPIRE`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ExpireIf {
    Persistent,
    Volatile,
    Later,
    Earlier,
}

/// The result of a step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StepResult {
    Value(Datum),
    Values(Vec<Datum>),
    Failed(StepError),
}

/// Redis has no booleans, so `true` stands for its `OK`.
const OK: Datum = Datum::Bool(true);

/// Why a step had no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StepError {
    NotAnInteger,
    Overflow,
    ValueTooLarge,
    ReplyTooLarge,
}

impl fmt::Display for StepError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotAnInteger => f.write_str("ERR value is not an integer or out of range"),
            Self::Overflow => f.write_str("ERR increment or decrement would overflow"),
            Self::ValueTooLarge => write!(f, "ERR a value has at most {MAX_VALUE_BYTES} bytes"),
            Self::ReplyTooLarge => write!(f, "ERR a transaction returns at most {MAX_REPLY_BYTES} bytes of values"),
        }
    }
}

impl StepResult {
    /// The result as it appears in a history.
    pub(super) fn to_value(&self) -> Value {
        match self {
            Self::Value(value) => value.to_value(),
            Self::Values(values) => Value::list(values.iter().map(Datum::to_value)),
            Self::Failed(error) => Value::map([(Value::str("error"), Value::str(&error.to_string()))]),
        }
    }
}

/// As in Redis, a number has only one spelling: no `+`, no spaces, no leading zeros.
pub(crate) fn parse_integer(text: &str) -> Option<i64> {
    // One transaction can ask for this many times, and `parse` would read a megabyte of leading zeros each time.
    if text.len() > "-9223372036854775808".len() {
        return None;
    }
    text.parse::<i64>().ok().filter(|number| number.to_string() == text)
}

impl Step {
    /// The keys that it names.
    fn keys(&self) -> Vec<&String> {
        match self {
            Self::Get(key)
            | Self::Set(Set { key, .. })
            | Self::Length(key)
            | Self::Append { key, .. }
            | Self::Increment { key, .. }
            | Self::Expire { key, .. }
            | Self::TimeToLive { key, .. }
            | Self::Persist(key) => vec![key],
            Self::MultiGet(keys) | Self::Delete(keys) | Self::Exists(keys) => keys.iter().collect(),
            Self::MultiSet(pairs) => pairs.iter().map(|(key, _)| key).collect(),
            Self::CountKeys | Self::Flush => Vec::new(),
        }
    }

    /// Whether it is a write that does the same beside other steps as alone. One that returns values would share their limit.
    #[cfg(feature = "serve")]
    pub(crate) fn is_joinable(&self) -> bool {
        match self {
            Self::Set(set) => set.returns != Returns::OldValue,
            Self::MultiSet(_) | Self::Delete(_) | Self::Append { .. } | Self::Increment { .. } => true,
            Self::Expire { .. } | Self::Persist(_) => true,
            Self::Get(_) | Self::MultiGet(_) | Self::Exists(_) | Self::Length(_) => false,
            Self::TimeToLive { .. } | Self::CountKeys | Self::Flush => false,
        }
    }

    fn may_change_values(&self) -> bool {
        match self {
            Self::Set(_) | Self::MultiSet(_) | Self::Append { .. } | Self::Increment { .. } => true,
            Self::Delete(_) | Self::Flush => true,
            Self::Expire { after_ms, .. } => *after_ms == 0,
            Self::Get(_) | Self::MultiGet(_) | Self::Exists(_) | Self::Length(_) => false,
            Self::TimeToLive { .. } | Self::Persist(_) | Self::CountKeys => false,
        }
    }
}

impl Transaction {
    pub(super) fn apply(&self, keyspace: &mut Keyspace) -> Vec<StepResult> {
        keyspace.delete_overdue(self.now_ms);
        // A step sets at most one deadline, so even a server that has no time for sweeps keeps up.
        keyspace.sweep(self.steps.len());

        let mut execution = Execution { keyspace, now_ms: self.now_ms, reply_bytes: 0 };
        self.steps.iter().map(|step| execution.perform(step).unwrap_or_else(StepResult::Failed)).collect()
    }

    /// The keys whose values may change if it is applied to this state. `None` if it deletes too many from a database to list them.
    pub(super) fn written_keys(&self, keyspace: &Keyspace) -> Option<Vec<String>> {
        let mut keys = match self.steps.contains(&Step::Flush) {
            true if keyspace.is_stored() => return None,
            true => keyspace.keys().collect(),
            false => keyspace.overdue(self.now_ms)?,
        };
        keys.extend(self.steps.iter().filter(|step| step.may_change_values()).flat_map(Step::keys).cloned());

        keys.sort();
        keys.dedup();
        Some(keys)
    }

    /// The size in bytes, for limits. Setting the time does not change it.
    pub(super) fn size(&self) -> usize {
        codec::size(&self.steps)
    }
}

/// A value as a Redis client sees it. Other operations can store numbers and booleans.
fn text<'a>(keyspace: &'a Keyspace, key: &str) -> Option<Cow<'a, str>> {
    match keyspace.find(key)? {
        Cow::Borrowed(Datum::Text(text)) => Some(text.into()),
        value => match value.into_owned() {
            Datum::Nil => None,
            Datum::Bool(truth) => Some(truth.to_string().into()),
            Datum::Int(number) => Some(number.to_string().into()),
            Datum::Text(text) => Some(text.into()),
        },
    }
}

/// Each byte of a client is one character.
fn byte_count(text: &str) -> usize {
    text.chars().count()
}

/// A transaction while it is applied.
struct Execution<'a> {
    keyspace: &'a mut Keyspace,
    now_ms: u64,
    reply_bytes: usize,
}

impl Execution<'_> {
    fn perform(&mut self, step: &Step) -> Result<StepResult, StepError> {
        let value = match step {
            Step::Get(key) => self.get(key)?,
            Step::MultiGet(keys) => {
                return keys.iter().map(|key| self.get(key)).collect::<Result<_, _>>().map(StepResult::Values);
            }
            Step::Set(set) => self.set(set)?,
            Step::MultiSet(pairs) => {
                for (key, value) in pairs {
                    self.keyspace.put(key, &Datum::Text(value.clone()));
                }
                OK
            }
            Step::Delete(keys) => Datum::Int(self.delete(keys)),
            Step::Exists(keys) => Datum::Int(keys.iter().filter(|key| self.exists(key)).count() as i64),
            Step::Length(key) => Datum::Int(text(self.keyspace, key).map_or(0, |value| byte_count(&value) as i64)),
            Step::Append { key, text } => Datum::Int(self.append(key, text)?),
            Step::Increment { key, amount } => Datum::Int(self.increment(key, *amount)?),
            Step::Expire { key, after_ms, conditions } => Datum::Int(self.expire(key, *after_ms, conditions).into()),
            Step::TimeToLive { key, unit_ms } => Datum::Int(self.time_to_live(key, (*unit_ms).into())),
            Step::Persist(key) => Datum::Int(self.keyspace.persist(key).into()),
            Step::CountKeys => Datum::Int(self.keyspace.key_count() as i64),
            Step::Flush => {
                *self.keyspace = Keyspace::default();
                OK
            }
        };
        Ok(StepResult::Value(value))
    }

    fn exists(&self, key: &str) -> bool {
        text(self.keyspace, key).is_some()
    }

    fn get(&mut self, key: &str) -> Result<Datum, StepError> {
        let Some(value) = text(self.keyspace, key) else { return Ok(Datum::Nil) };

        // A short request can name a large value many times, so even counting stops at the limit.
        if self.reply_bytes <= MAX_REPLY_BYTES {
            self.reply_bytes += byte_count(&value);
        }
        if self.reply_bytes > MAX_REPLY_BYTES {
            return Err(StepError::ReplyTooLarge);
        }
        Ok(Datum::Text(value.into_owned()))
    }

    fn set(&mut self, Set { key, value, condition, expiry, returns }: &Set) -> Result<Datum, StepError> {
        let is_met = match condition {
            None => true,
            Some(SetIf::Absent) => !self.exists(key),
            Some(SetIf::Present) => self.exists(key),
            Some(SetIf::Equal(expected)) => text(self.keyspace, key).is_some_and(|old| old == **expected),
        };
        let result = match returns {
            Returns::OkOrNil if is_met => OK,
            Returns::OkOrNil => Datum::Nil,
            Returns::OneOrZero => Datum::Int(is_met.into()),
            Returns::OldValue => self.get(key)?,
        };
        if !is_met {
            return Ok(result);
        }

        self.keyspace.update(key, &Datum::Text(value.clone()));
        match *expiry {
            Expiry::Never => _ = self.keyspace.persist(key),
            Expiry::Unchanged => {}
            Expiry::AfterMs(duration) => self.expire_at(key, self.now_ms.saturating_add(duration)),
            Expiry::AtMs(deadline) => self.expire_at(key, deadline),
        }
        Ok(result)
    }

    /// Returns how many of the keys were there.
    fn delete(&mut self, keys: &[String]) -> i64 {
        let mut deleted = 0;
        for key in keys {
            deleted += i64::from(self.exists(key));
            self.keyspace.delete(key);
        }
        deleted
    }

    /// Returns the new length.
    fn append(&mut self, key: &str, more: &str) -> Result<i64, StepError> {
        let old = text(self.keyspace, key).unwrap_or_default();
        let length = byte_count(&old) + byte_count(more);
        if length > MAX_VALUE_BYTES {
            return Err(StepError::ValueTooLarge);
        }

        // A number becomes a string first, and a value from disk is not read again.
        if let Cow::Owned(digits) = old {
            self.keyspace.update(key, &Datum::Text(digits));
        }
        self.keyspace.append(key, more);
        Ok(length as i64)
    }

    fn increment(&mut self, key: &str, amount: i64) -> Result<i64, StepError> {
        let old = text(self.keyspace, key).map_or(Some(0), |digits| parse_integer(&digits));
        let sum = old.ok_or(StepError::NotAnInteger)?.checked_add(amount).ok_or(StepError::Overflow)?;
        self.keyspace.update(key, &Datum::Text(sum.to_string()));
        Ok(sum)
    }

    fn expire(&mut self, key: &str, after_ms: u64, conditions: &[ExpireIf]) -> bool {
        let old = self.keyspace.deadline(key);
        let new = self.now_ms.saturating_add(after_ms);
        let are_met = conditions.iter().all(|condition| match condition {
            ExpireIf::Persistent => old.is_none(),
            ExpireIf::Volatile => old.is_some(),
            ExpireIf::Later => old.is_some_and(|old| new > old),
            ExpireIf::Earlier => old.is_none_or(|old| new < old),
        });

        let is_set = are_met && self.exists(key);
        if is_set {
            self.expire_at(key, new);
        }
        is_set
    }

    fn expire_at(&mut self, key: &str, deadline_ms: u64) {
        if deadline_ms <= self.now_ms {
            self.keyspace.delete(key);
        } else {
            self.keyspace.set_deadline(key, deadline_ms);
        }
    }

    /// As in Redis, it is rounded to the nearest unit; -1 if the key does not expire, and -2 if it is absent.
    fn time_to_live(&self, key: &str, unit_ms: u64) -> i64 {
        match self.keyspace.deadline(key) {
            Some(deadline) => ((deadline.saturating_sub(self.now_ms) + unit_ms / 2) / unit_ms) as i64,
            None if self.exists(key) => -1,
            None => -2,
        }
    }
}
