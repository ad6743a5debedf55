//! The cache as its clients see it: a key-value store that also reads several keys in one request.

use crate::algorithms::common::{Datum, Kv, Request, StateMachine, Write};
use crate::node::ClientOperation;
use causet_checkers::history::Value;
use serde::{Deserialize, Serialize};

/// The operation that stands for a `get` of each key in its input, in their order. It returns the values of the first
/// keys, at least one; the caller asks again for the rest.
pub(crate) const GET_MANY: &str = "get-many";

/// The keys of a read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Keys {
    One(String),
    Many(Vec<String>),
}

impl Keys {
    pub(super) fn as_slice(&self) -> &[String] {
        match self {
            Self::One(key) => std::slice::from_ref(key),
            Self::Many(keys) => keys,
        }
    }

    /// The answer that has these values of the first keys.
    pub(super) fn answer(&self, mut values: Vec<Datum>) -> Answer {
        match self {
            Self::One(_) => Answer::One(values.pop().unwrap_or_default()),
            Self::Many(_) => Answer::Many(values),
        }
    }
}

/// The result of a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    One(Datum),
    Many(Vec<Datum>),
}

impl Default for Answer {
    fn default() -> Self {
        Self::One(Datum::Nil)
    }
}

/// The machine that all servers together appear to be. What they replicate is a [`Table`](super::Table).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Interface(Kv);

impl StateMachine for Interface {
    type Command = (String, Write);
    type Query = Keys;
    type Answer = Answer;

    fn apply(&mut self, command: &Self::Command) -> Answer {
        Answer::One(self.0.apply(command))
    }

    fn query(&self, keys: &Keys) -> Answer {
        keys.answer(keys.as_slice().iter().map(|key| self.0.query(key)).collect())
    }

    fn size(command: &Self::Command) -> usize {
        Kv::size(command)
    }

    fn request(operation: &ClientOperation) -> Option<Request<Self>> {
        if operation.function == GET_MANY {
            let keys = operation.input.as_list()?.iter().map(|key| key.as_str().map(str::to_owned));
            return Some(Request::Read(Keys::Many(keys.collect::<Option<_>>()?)));
        }

        match Kv::request(operation)? {
            Request::Read(key) => Some(Request::Read(Keys::One(key))),
            Request::Write(change) => Some(Request::Write(change)),
            Request::Members(_) | Request::Transfer(_) => None,
        }
    }

    fn output(answer: &Answer) -> Value {
        match answer {
            Answer::One(value) => value.to_value(),
            Answer::Many(values) => Value::list(values.iter().map(Datum::to_value)),
        }
    }
}
