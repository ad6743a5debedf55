//! The messages between the nodes of the cache, and the records of its servers.

use super::Table;
use super::interface::{Interface, Keys, Lookup};
use crate::algorithms::common::multi_key::{Answer, MultiKv, Query};
use crate::algorithms::common::{Ask, ClientMessage, Datum, Reply, Request, Result, StateMachine};
use crate::algorithms::raft;
use crate::node::carries;
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

/// A message. Reads of several keys have variants of their own, because stored scripts quote the others.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Message {
    /// A client's request: reads go to any server, writes to the leader.
    Ask(Ask<MultiKv>),
    Reply(Reply<MultiKv>),
    /// A message of the replicated log.
    Raft(raft::Message<Table>),
    /// A client's read of several keys.
    ReadMany {
        sequence: u64,
        keys: Vec<String>,
    },
    /// The values of the first of these keys.
    Values {
        sequence: u64,
        values: Vec<Datum>,
    },
    /// A client's read that does not wait for the read index.
    ReadStale {
        sequence: u64,
        keys: Keys,
    },
}

/// A record of the replicated log; there are no others.
pub type Record = raft::Record<Table>;

carries!(Message::Raft(raft::Message<Table>));

impl ClientMessage for Message {
    type Machine = Interface;

    fn ask(Ask { sequence, request }: Ask<Interface>, _: u64) -> Self {
        let request = match request {
            Request::Read(Lookup::Stale(keys)) => return Self::ReadStale { sequence, keys },
            Request::Read(Lookup::Linearizable(Keys::Many(keys))) => return Self::ReadMany { sequence, keys },
            Request::Read(Lookup::Linearizable(Keys::One(key))) => Request::Read(Query::Get(key)),
            Request::Read(Lookup::Linearizable(Keys::Atomic(read))) => Request::Read(Query::MultiGet(read)),
            Request::Write(change) => Request::Write(change),
            Request::Members(voters) => Request::Members(voters),
            Request::Transfer(leader) => Request::Transfer(leader),
        };
        Self::Ask(Ask { sequence, request })
    }

    fn reply(Reply { sequence, result }: Reply<Interface>) -> Self {
        let result = match result {
            Result::Done(Answer::Values(values)) => return Self::Values { sequence, values },
            Result::Done(value) => Result::Done(value),
            Result::Redirect(leader) => Result::Redirect(leader),
            Result::Busy => Result::Busy,
            Result::Refused => Result::Refused,
        };
        Self::Reply(Reply { sequence, result })
    }

    fn into_reply(self) -> Option<(Reply<Interface>, u64)> {
        let reply = match self {
            Self::Values { sequence, values } => Reply { sequence, result: Result::Done(Answer::Values(values)) },
            Self::Reply(reply) => for_client(reply, |answer| answer),
            // The log replies only to the administrator, whose requests return nothing.
            Self::Raft(raft::Message::Reply(reply)) => for_client(reply, |_| Answer::Nil),
            _ => return None,
        };
        Some((reply, 0))
    }

    fn name(&self) -> &'static str {
        match self {
            Self::Ask(ask) => ask.request.name(),
            Self::Raft(message) => message.name(),
            other => other.into(),
        }
    }
}

fn for_client<S: StateMachine>(reply: Reply<S>, convert: fn(S::Answer) -> Answer) -> Reply<Interface> {
    let result = match reply.result {
        Result::Done(answer) => Result::Done(convert(answer)),
        Result::Redirect(leader) => Result::Redirect(leader),
        Result::Busy => Result::Busy,
        Result::Refused => Result::Refused,
    };
    Reply { sequence: reply.sequence, result }
}
