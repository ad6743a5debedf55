//! Replicated state machines: what a log of commands is applied to, with the sessions of its clients.
//!
//! Sessions follow Ongaro's thesis (2014), §6.3: clients number their requests and send one at a time, so it is
//! sufficient to store the last result of each client. Sessions begin with the first request and never expire, unlike
//! in a real system.

pub(crate) mod joined;
pub(crate) mod keyspace;
pub(super) mod kv;
mod layered;
pub(crate) mod multi_key;
pub(crate) mod syntax;
pub(crate) mod transaction;

use super::stream::{Decoder, Encoder, Interruption, Streamed};
use crate::node::{ClientOperation, NodeId};
use causet_checkers::history::Value;
use keyspace::Keyspace;
use kv::Kv;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::ops::Range;

/// A type that messages and records can contain.
pub trait Wire: Clone + Debug + PartialEq + Eq + Serialize + DeserializeOwned + Send + 'static {}

impl<T: Clone + Debug + PartialEq + Eq + Serialize + DeserializeOwned + Send + 'static> Wire for T {}

/// A deterministic state machine. Raft, Multi-Paxos and Zab apply the same commands in the same order to the copy of each
/// server.
///
/// A system of its own needs only this trait: `SessionClient` turns the operations of clients into requests, and retries
/// them; the protocol performs each of them once. A system whose own clients and servers do this, and that reads the state
/// itself, needs only commands.
pub trait StateMachine: Wire + Default {
    /// A change of the state.
    type Command: Wire;
    /// A question about the state.
    type Query: Wire;
    /// The result of both; the default is that of administrative requests.
    type Answer: Wire + Default;

    /// Applies a command. The result may depend only on the state and the command.
    fn apply(&mut self, command: &Self::Command) -> Self::Answer;

    /// Answers a query.
    fn query(&self, _query: &Self::Query) -> Self::Answer {
        Self::Answer::default()
    }

    /// The approximate size of a command in bytes, for limits.
    fn size(command: &Self::Command) -> usize;

    /// The approximate size of a query in bytes, for limits.
    fn query_size(_query: &Self::Query) -> usize {
        size_of::<Self::Query>()
    }

    /// The request for a client's operation; `None` if there is no such operation.
    fn request(_operation: &ClientOperation) -> Option<Request<Self>> {
        None
    }

    /// The result of a client's operation as it appears in a history.
    fn output(_answer: &Self::Answer) -> Value {
        Value::Nil
    }

    /// Gives a command the time at which a Raft leader proposes it, in milliseconds since 1970.
    fn stamp(_command: &mut Self::Command, _now_ms: u64) {}

    /// If a deadline of the state is in this period, the command that deletes all that is overdue at its end.
    fn expiry(&self, _period_ms: Range<u64>) -> Option<Self::Command> {
        None
    }

    /// Lists the parts of the state's encoding, so that it can be sent without encoding all of it in one step.
    fn encode_parts(&self, out: &mut Encoder) {
        out.field(self);
    }

    /// Continues to decode those parts.
    fn decode_parts(&mut self, input: &mut Decoder) -> Result<(), Interruption> {
        input.large_field(self)
    }

    /// The part of the state that a database can hold.
    fn keyspace(&mut self) -> Option<&mut Keyspace> {
        None
    }
}

/// The requests of clients and of the administrator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub enum Request<S: StateMachine = Kv> {
    /// Asks about the state.
    Read(S::Query),
    /// Changes the state.
    Write(S::Command),
    /// Only for the administrator: makes these servers the voters.
    Members(Vec<NodeId>),
    /// Only for the administrator: makes this server the leader.
    Transfer(NodeId),
}

impl<S: StateMachine> Request<S> {
    /// The name in spans and reports.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Read(_) => "read",
            Self::Write(..) => "write",
            Self::Members(_) => "change-members",
            Self::Transfer(_) => "transfer",
        }
    }

    /// The command for the log; `None` if it is not a write.
    pub fn command(self, client: NodeId, sequence: u64) -> Option<Command<S>> {
        match self {
            Self::Write(change) => Some(Command { client: client.0, sequence, change }),
            _ => None,
        }
    }
}

/// A command, and the client that requested it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Command<S: StateMachine = Kv> {
    /// The client, which identifies the session.
    pub client: u16,
    /// The number of the client's request; 0 if the command has no session and is performed each time.
    pub sequence: u64,
    /// The change of the state.
    pub change: S::Command,
}

impl<S: StateMachine> Command<S> {
    /// The approximate size in bytes, for limits.
    pub fn size(&self) -> usize {
        16 + S::size(&self.change)
    }
}

/// The result of applying a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Applied<A> {
    /// The command was performed now.
    Now(A),
    /// The command was performed before, with this result.
    Before(A),
    /// The client has already sent a later request and ignores the result of this one.
    Stale,
}

/// The state and the sessions. Snapshots include both, because a state without its sessions would perform retried
/// requests again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Store<S: StateMachine = Kv> {
    /// The state.
    pub data: S,
    /// By client: the number and the result of its last request.
    pub sessions: BTreeMap<u16, (u64, S::Answer)>,
}

impl<S: StateMachine> Store<S> {
    /// The content of a snapshot. Omitting the sessions is a known bug.
    pub fn snapshot(&self, without_sessions: bool) -> Self {
        let sessions = if without_sessions { BTreeMap::new() } else { self.sessions.clone() };
        Self { data: self.data.clone(), sessions }
    }

    /// The answer to a query.
    pub fn read(&self, query: &S::Query) -> S::Answer {
        self.data.query(query)
    }

    /// The result of a request that was already performed; `None` if it is new.
    pub fn known(&self, client: u16, sequence: u64) -> Option<Applied<S::Answer>> {
        match self.sessions.get(&client) {
            _ if sequence == 0 => None,
            Some((last, answer)) if *last == sequence => Some(Applied::Before(answer.clone())),
            Some((last, _)) if *last > sequence => Some(Applied::Stale),
            _ => None,
        }
    }

    /// Performs a command unless it was performed before.
    pub fn apply(&mut self, command: &Command<S>) -> Applied<S::Answer> {
        if let Some(applied) = self.known(command.client, command.sequence) {
            return applied;
        }
        let answer = self.perform(command);
        if command.sequence > 0 {
            self.sessions.insert(command.client, (command.sequence, answer.clone()));
        }
        Applied::Now(answer)
    }

    /// Performs a command without checking the session.
    pub fn perform(&mut self, command: &Command<S>) -> S::Answer {
        self.data.apply(&command.change)
    }
}

impl<S: StateMachine> Streamed for Store<S> {
    fn encode(&self, out: &mut Encoder) {
        self.data.encode_parts(out);
        out.field(&self.sessions);
    }

    fn decode(&mut self, input: &mut Decoder) -> Result<(), Interruption> {
        self.data.decode_parts(input)?;
        input.field(&mut self.sessions)
    }
}

#[cfg(test)]
mod tests {
    use super::kv::{Datum, Write};
    use super::*;

    #[test]
    fn a_request_is_performed_once() {
        let mut store = Store::<Kv>::default();
        let append = |client, sequence| {
            let change = ("k".to_owned(), Write::Append("x".to_owned()));
            Command { client, sequence, change }
        };
        assert_eq!(store.apply(&append(1, 1)), Applied::Now(Datum::Nil));
        assert_eq!(store.apply(&append(1, 1)), Applied::Before(Datum::Nil));
        assert_eq!(store.apply(&append(2, 1)), Applied::Now(Datum::Nil));
        assert_eq!(store.apply(&append(1, 2)), Applied::Now(Datum::Nil));
        assert_eq!(store.apply(&append(1, 1)), Applied::Stale);
        assert_eq!(store.read(&"k".to_owned()), Datum::Text("xxx".to_owned()));
        // Without a session, nothing tells a retry from a new command.
        assert_eq!(store.apply(&append(1, 0)), Applied::Now(Datum::Nil));
        assert_eq!(store.apply(&append(1, 0)), Applied::Now(Datum::Nil));
    }
}
