//! What all kinds of servers are asked to do.

use super::IsolationSetting;
use crate::runner::CallError;
use causet_checkers::history::Value;
use causet_platform::database::DatabaseUrl;
use causet_platform::database::deadline::Deadline;
use causet_systems::node::ClientOperation;
use std::collections::BTreeSet;

/// The key of the counter.
pub(super) const COUNTER_KEY: i64 = 0;
/// The error of a SQL server that is a replica.
pub(super) const READ_ONLY: &str = "the server is read-only";

/// What is the same in all sessions of a run.
#[derive(Clone, Debug)]
pub(super) struct SessionSettings {
    /// The name of the table, or the prefix of the keys: lower-case letters, digits and `_`.
    pub namespace: String,
    pub level: IsolationSetting,
    /// Whether the server is the one of `--read-from`.
    pub is_replica: bool,
}

/// Where a server sends its clients.
pub(super) enum Referral {
    /// To the shard that has the keys of this run, which other keys may not need.
    Shard(DatabaseUrl),
    /// To the primary, since it has no data at all.
    Primary(DatabaseUrl),
}

/// A connection to a server. After an error other than [`CallError::Failed`], it is not used again.
pub(super) trait Session {
    /// The server's default isolation level.
    fn default_level(&mut self, _deadline: Deadline) -> Result<IsolationSetting, CallError> {
        Ok(IsolationSetting::Linearizable)
    }

    /// The server to use instead of this one, if it names one.
    fn referral(&mut self, _deadline: Deadline) -> Result<Option<Referral>, CallError> {
        Ok(None)
    }

    /// A text that tells this server from others, under whichever name it was reached; `None` if it does not say.
    fn identity(&mut self, deadline: Deadline) -> Option<String>;

    /// Fails if the server is a replica.
    fn require_writable(&mut self, deadline: Deadline) -> Result<(), CallError>;

    /// Creates the table, if the server has tables.
    fn create(&mut self, _deadline: Deadline) -> Result<(), CallError> {
        Ok(())
    }

    /// Removes the table, or these keys.
    fn remove(&mut self, keys: &BTreeSet<i64>, deadline: Deadline) -> Result<(), CallError>;

    fn perform(&mut self, request: &Request, deadline: Deadline) -> Result<Value, CallError>;
}

pub(super) fn scrubbed_error(url: &DatabaseUrl, error: &CallError) -> CallError {
    match error {
        CallError::Failed(text) => CallError::Failed(url.scrubbed(text)),
        CallError::Disconnected(text) => CallError::Disconnected(url.scrubbed(text)),
        CallError::Unknown(text) => CallError::Unknown(url.scrubbed(text)),
        CallError::Fatal(text) => CallError::Fatal(url.scrubbed(text)),
    }
}

pub(super) fn timed_out() -> CallError {
    CallError::Unknown("timeout".to_owned())
}

/// An operation of one of the workloads. Keys and values are integers, so no text of anyone gets into a query.
#[derive(Clone, Debug)]
pub(super) enum Request {
    Read { key: i64 },
    Write { key: i64, value: i64 },
    CompareAndSet { key: i64, old: i64, new: i64 },
    ReadCounter,
    Add { amount: i64 },
    Transaction(Vec<ListStep>),
}

/// A read of a list, or an append to it.
#[derive(Clone, Copy, Debug)]
pub(super) struct ListStep {
    pub key: i64,
    pub appended: Option<i64>,
}

impl ListStep {
    /// The step in the output of its transaction, given the list that it has read.
    pub(super) fn completed(self, list: impl IntoIterator<Item = Value>) -> Value {
        match self.appended {
            Some(value) => Value::list([Value::str("append"), Value::Int(self.key), Value::Int(value)]),
            None => Value::list([Value::str("r"), Value::Int(self.key), Value::list(list)]),
        }
    }
}

impl Request {
    pub(super) fn required(operation: &ClientOperation) -> Result<Self, CallError> {
        let unsupported = || CallError::Fatal(format!("databases have no operation `{}`", operation.function));
        Self::of(operation).ok_or_else(unsupported)
    }

    pub(super) fn of(operation: &ClientOperation) -> Option<Self> {
        let (key, input) = (operation.key.as_ref().and_then(Value::as_int), &operation.input);
        let step = |step: &Value| match step.as_list()? {
            [_, key, value] => Some(ListStep { key: key.as_int()?, appended: value.as_int() }),
            _ => None,
        };
        Some(match (&*operation.function, key) {
            ("read", Some(key)) => Self::Read { key },
            ("write", Some(key)) => Self::Write { key, value: input.as_int()? },
            ("cas", Some(key)) => {
                let (old, new) = input.as_pair()?;
                Self::CompareAndSet { key, old: old.as_int()?, new: new.as_int()? }
            }
            ("read", None) => Self::ReadCounter,
            ("add", None) => Self::Add { amount: input.as_int()? },
            ("txn", None) => Self::Transaction(input.as_list()?.iter().map(step).collect::<Option<_>>()?),
            _ => return None,
        })
    }

    /// The keys that it may change.
    pub(super) fn written_keys(&self) -> Vec<i64> {
        match self {
            Self::Read { .. } | Self::ReadCounter => Vec::new(),
            Self::Write { key, .. } | Self::CompareAndSet { key, .. } => vec![*key],
            Self::Add { .. } => vec![COUNTER_KEY],
            Self::Transaction(steps) => {
                steps.iter().filter(|step| step.appended.is_some()).map(|step| step.key).collect()
            }
        }
    }
}

/// A stored number. Anything else stays text, so that the check sees a value that nobody wrote.
pub(super) fn number(text: &str) -> Value {
    text.parse().map_or_else(|_| Value::str(text), Value::Int)
}

/// A list that is stored as text, with a space before each element.
pub(super) fn elements(text: &str) -> impl Iterator<Item = Value> {
    text.split_whitespace().map(number)
}

pub(super) fn message(error: &CallError) -> &str {
    let (CallError::Failed(text) | CallError::Disconnected(text) | CallError::Unknown(text) | CallError::Fatal(text)) =
        error;
    text
}
