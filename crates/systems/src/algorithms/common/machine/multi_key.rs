//! A [`Kv`] with atomic operations on several keys, and with expiry: the state machine of `raft` and `cache`.
//!
//! Servers' logs contain the encoding of `Kv`, which other systems share, so these types stand beside it. Whatever `Kv` can express has the same
//! bytes and the same `Debug` text here: stored logs contain the bytes, and stored scripts quote the text.

use super::super::stream::{Decoder, Encoder, Interruption, Streamed};
use super::joined::{self, JOINED_WRITES};
use super::keyspace::Keyspace;
use super::kv::{Datum, Kv, Write, key_of};
use super::syntax::parse_step;
use super::transaction::{StepResult, Transaction};
use super::{Request, StateMachine};
use crate::node::ClientOperation;
use causet_checkers::history::Value;
use serde::de::{Error, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::ops::Range;

/// The operations of the model `kv` on several keys.
pub(crate) const MULTI_GET: &str = "multi-get";
pub(crate) const MULTI_PUT: &str = "multi-put";
/// A `multi-get` with the lower limit. A real server allows many of these at a time, but only a few with the higher one.
pub(crate) const SMALL_MULTI_GET: &str = "small-multi-get";
/// A `cas` that also removes the key's deadline, for `SET … IFEQ`. A history has it as `cas`.
pub(crate) const CAS_AND_PERSIST: &str = "cas-and-persist";
/// A transaction. Its input is a list of Redis commands, such as `[["INCR", "n"], ["EXPIRE", "n", 60]]`, and its output the
/// list of their results.
pub(crate) const EXEC: &str = "exec";

/// The limits for the values of one read.
pub(crate) const MAX_READ_BYTES: usize = 16 << 20;
const MAX_SMALL_READ_BYTES: usize = 1 << 20;
/// The output of a read that exceeds its limit.
pub(crate) const TOO_LARGE: Value = Value::Bool(false);

/// A [`Write`] to the key of the command, or a write to several keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Update {
    Put(Datum),
    Append(String),
    Delete,
    Cas(Datum, Datum),
    /// Sets these keys, in their order. The key of the command is empty and unused.
    MultiPut(Vec<(String, Datum)>),
    /// The key of the command is empty and unused.
    Exec(Transaction),
    CasAndPersist(Datum, Datum),
}

impl From<Write> for Update {
    fn from(write: Write) -> Self {
        match write {
            Write::Put(value) => Self::Put(value),
            Write::Append(text) => Self::Append(text),
            Write::Delete => Self::Delete,
            Write::Cas(old, new) => Self::Cas(old, new),
        }
    }
}

/// A read of several keys from one state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MultiGet {
    pub(crate) keys: Vec<String>,
    max_bytes: usize,
}

impl MultiGet {
    /// Stops at the limit, because a short request can name a large value many times.
    pub(crate) fn answer(&self, mut value_of: impl FnMut(&str) -> Datum) -> Answer {
        let mut values = Vec::with_capacity(self.keys.len());
        let mut bytes = 0;
        for key in &self.keys {
            let value = value_of(key);
            if let Datum::Text(text) = &value {
                // Each byte of a client is one character.
                bytes += text.chars().count();
            }
            if bytes > self.max_bytes {
                return Answer::TooLarge;
            }
            values.push(value);
        }
        Answer::Values(values)
    }
}

/// A read. `Get` is encoded as its key alone; `MultiGet` begins with a string that no key can be.
#[derive(Clone, PartialEq, Eq)]
pub enum Query {
    Get(String),
    MultiGet(MultiGet),
}

const NOT_UTF8: u8 = 0xff;

impl fmt::Debug for Query {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Get(key) => key.fmt(f),
            Self::MultiGet(read) => read.fmt(f),
        }
    }
}

impl Serialize for Query {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Get(key) => key.serialize(serializer),
            // In postcard, a string is its length and its bytes.
            Self::MultiGet(read) => (1usize, NOT_UTF8, read).serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Query {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_tuple(2, QueryVisitor)
    }
}

struct QueryVisitor;

impl<'de> Visitor<'de> for QueryVisitor {
    type Value = Query;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a key, or a marker and several keys")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut parts: A) -> Result<Query, A::Error> {
        let query = match parts.next_element::<&[u8]>()? {
            Some([NOT_UTF8]) => parts.next_element()?.map(Query::MultiGet),
            Some(key) => str::from_utf8(key).ok().map(|key| Query::Get(key.to_owned())),
            None => None,
        };
        query.ok_or_else(|| A::Error::custom("malformed query"))
    }
}

/// A [`Datum`], or the result of a read of several keys or of a transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    #[default]
    Nil,
    Bool(bool),
    Int(i64),
    Text(String),
    Values(Vec<Datum>),
    TooLarge,
    Results(Vec<StepResult>),
}

impl From<Datum> for Answer {
    fn from(datum: Datum) -> Self {
        match datum {
            Datum::Nil => Self::Nil,
            Datum::Bool(truth) => Self::Bool(truth),
            Datum::Int(number) => Self::Int(number),
            Datum::Text(text) => Self::Text(text),
        }
    }
}

/// The state machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MultiKv(pub(crate) Keyspace);

impl MultiKv {
    /// The keys whose values a command may change if it is applied next; `None` if any key in a database may change.
    pub(crate) fn written_keys(&self, (key, update): &(String, Update)) -> Option<Vec<String>> {
        match update {
            Update::MultiPut(pairs) => Some(pairs.iter().map(|(key, _)| key.clone()).collect()),
            Update::Exec(transaction) => transaction.written_keys(&self.0),
            _ => Some(vec![key.clone()]),
        }
    }
}

impl StateMachine for MultiKv {
    type Command = (String, Update);
    type Query = Query;
    type Answer = Answer;

    fn apply(&mut self, (key, update): &Self::Command) -> Answer {
        match update {
            Update::Put(value) => self.0.put(key, value),
            Update::Append(text) => self.0.append(key, text),
            Update::Delete => self.0.delete(key),
            Update::Cas(old, new) => return Answer::Bool(self.0.cas(key, old, new)),
            Update::CasAndPersist(old, new) => {
                let swaps = self.0.cas(key, old, new);
                if swaps {
                    self.0.persist(key);
                }
                return Answer::Bool(swaps);
            }
            Update::MultiPut(pairs) => pairs.iter().for_each(|(key, value)| self.0.put(key, value)),
            Update::Exec(transaction) => return Answer::Results(transaction.apply(&mut self.0)),
        }
        Answer::Nil
    }

    fn query(&self, query: &Query) -> Answer {
        match query {
            Query::Get(key) => self.0.get(key).into(),
            Query::MultiGet(read) => read.answer(|key| self.0.get(key)),
        }
    }

    fn size((key, update): &Self::Command) -> usize {
        let content = match update {
            Update::Put(value) => value.size(),
            Update::Append(text) => text.len(),
            Update::Delete => 0,
            Update::Cas(old, new) | Update::CasAndPersist(old, new) => old.size() + new.size(),
            // Even a pair of empty texts has two lengths and a tag.
            Update::MultiPut(pairs) => pairs.iter().map(|(key, value)| 3 + key.len() + value.size()).sum(),
            Update::Exec(transaction) => transaction.size(),
        };
        key.len() + content
    }

    fn query_size(query: &Query) -> usize {
        match query {
            Query::Get(key) => key.len(),
            Query::MultiGet(read) => read.keys.iter().map(String::len).sum(),
        }
    }

    fn request(operation: &ClientOperation) -> Option<Request<Self>> {
        match (&*operation.function, &operation.key) {
            (MULTI_GET, None) => multi_get(&operation.input, MAX_READ_BYTES),
            (SMALL_MULTI_GET, None) => multi_get(&operation.input, MAX_SMALL_READ_BYTES),
            (MULTI_PUT, None) => multi_put(&operation.input),
            (EXEC, None) => exec(&operation.input),
            (JOINED_WRITES, None) => match joined::pairs(&operation.input) {
                Some(pairs) => Some(Request::Write((String::new(), Update::MultiPut(pairs)))),
                None => exec(&operation.input),
            },
            (CAS_AND_PERSIST, Some(key)) => {
                let (old, new) = operation.input.as_pair()?;
                Some(Request::Write((key_of(key), Update::CasAndPersist(Datum::exactly(old)?, Datum::exactly(new)?))))
            }
            _ => match Kv::request(operation)? {
                Request::Read(key) => Some(Request::Read(Query::Get(key))),
                Request::Write((key, write)) => Some(Request::Write((key, write.into()))),
                Request::Members(_) | Request::Transfer(_) => None,
            },
        }
    }

    fn output(answer: &Answer) -> Value {
        match answer {
            Answer::Nil => Value::Nil,
            Answer::Bool(truth) => Value::Bool(*truth),
            Answer::Int(number) => Value::Int(*number),
            Answer::Text(text) => Value::str(text),
            Answer::Values(values) => Value::list(values.iter().map(Datum::to_value)),
            Answer::TooLarge => TOO_LARGE,
            Answer::Results(results) => Value::list(results.iter().map(StepResult::to_value)),
        }
    }

    fn stamp((_, update): &mut Self::Command, now_ms: u64) {
        if let Update::Exec(transaction) = update {
            transaction.now_ms = now_ms;
        }
    }

    fn expiry(&self, period_ms: Range<u64>) -> Option<Self::Command> {
        let is_due = self.0.has_deadline_in(&period_ms);
        is_due.then(|| (String::new(), Update::Exec(Transaction { now_ms: period_ms.end, steps: Vec::new() })))
    }

    fn encode_parts(&self, out: &mut Encoder) {
        self.0.encode(out);
    }

    fn decode_parts(&mut self, input: &mut Decoder) -> Result<(), Interruption> {
        self.0.decode(input)
    }

    fn keyspace(&mut self) -> Option<&mut Keyspace> {
        Some(&mut self.0)
    }
}

fn multi_get(keys: &Value, max_bytes: usize) -> Option<Request<MultiKv>> {
    let keys = keys.as_list()?.iter().map(key_of).collect();
    Some(Request::Read(Query::MultiGet(MultiGet { keys, max_bytes })))
}

fn multi_put(input: &Value) -> Option<Request<MultiKv>> {
    let mut pairs = Vec::new();
    for pair in input.as_list()? {
        let (key, value) = pair.as_pair()?;
        pairs.push((key_of(key), Datum::exactly(value)?));
    }
    Some(Request::Write((String::new(), Update::MultiPut(pairs))))
}

fn exec(commands: &Value) -> Option<Request<MultiKv>> {
    let mut steps = Vec::new();
    for command in commands.as_list()? {
        let words: Vec<String> = command.as_list()?.iter().map(key_of).collect();
        steps.push(parse_step(&words).ok()?);
    }
    Some(Request::Write((String::new(), Update::Exec(Transaction { now_ms: 0, steps }))))
}
