//! The cache as its clients see it: a key-value store that also reads several keys in one request.

use crate::algorithms::common::multi_key::{Answer, MultiGet, MultiKv, Query, Update};
use crate::algorithms::common::{Datum, Request, StateMachine};
use crate::node::ClientOperation;
use causet_checkers::history::Value;
use serde::{Deserialize, Serialize};

/// The operation that stands for a `get` of each key in its input, in their order. It returns the values of the first
/// keys, at least one; the caller asks again for the rest.
pub(crate) const GET_MANY: &str = "get-many";

/// The level at which a read may be stale. Writes are the same at all levels.
pub(crate) const EVENTUAL: &str = "eventual";

/// A read at a consistency level.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Lookup {
    Linearizable(Keys),
    Stale(Keys),
}

/// The keys of a read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Keys {
    One(String),
    /// Each is read at its own moment.
    Many(Vec<String>),
    Atomic(MultiGet),
}

impl Keys {
    pub(super) fn as_slice(&self) -> &[String] {
        match self {
            Self::One(key) => std::slice::from_ref(key),
            Self::Many(keys) => keys,
            Self::Atomic(read) => &read.keys,
        }
    }

    /// The answer that has these values of the first keys.
    pub(super) fn answer(&self, mut values: Vec<Datum>) -> Answer {
        match self {
            Self::One(_) => values.pop().unwrap_or_default().into(),
            Self::Many(_) | Self::Atomic(_) => Answer::Values(values),
        }
    }
}

impl From<Query> for Keys {
    fn from(query: Query) -> Self {
        match query {
            Query::Get(key) => Self::One(key),
            Query::MultiGet(read) => Self::Atomic(read),
        }
    }
}

/// The machine that all servers together appear to be. What they replicate is a [`Table`](super::Table).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Interface(MultiKv);

impl StateMachine for Interface {
    type Command = (String, Update);
    type Query = Lookup;
    type Answer = Answer;

    fn apply(&mut self, command: &Self::Command) -> Answer {
        self.0.apply(command)
    }

    fn query(&self, lookup: &Lookup) -> Answer {
        let (Lookup::Linearizable(keys) | Lookup::Stale(keys)) = lookup;
        keys.answer(keys.as_slice().iter().map(|key| self.0.0.get(key)).collect())
    }

    fn size(command: &Self::Command) -> usize {
        MultiKv::size(command)
    }

    fn request(operation: &ClientOperation) -> Option<Request<Self>> {
        let lookup = if operation.level.as_deref() == Some(EVENTUAL) { Lookup::Stale } else { Lookup::Linearizable };
        if operation.function == GET_MANY {
            let keys = operation.input.as_list()?.iter().map(|key| key.as_str().map(str::to_owned));
            return Some(Request::Read(lookup(Keys::Many(keys.collect::<Option<_>>()?))));
        }

        match MultiKv::request(operation)? {
            Request::Read(query) => Some(Request::Read(lookup(query.into()))),
            Request::Write(change) => Some(Request::Write(change)),
            Request::Members(_) | Request::Transfer(_) => None,
        }
    }

    fn output(answer: &Answer) -> Value {
        MultiKv::output(answer)
    }
}
