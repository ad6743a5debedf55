//! The messages between the nodes of the cache, and the records of its servers.

use super::Table;
use crate::algorithms::common::{Ask, ClientMessage, Kv, Reply, asks_and_replies};
use crate::algorithms::raft;
use crate::node::carries;
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Message {
    /// A client's request: reads go to any server, writes to the leader.
    Ask(Ask),
    Reply(Reply),
    /// A message of the replicated log.
    Raft(raft::Message<Table>),
}

/// A record of the replicated log; there are no others.
pub type Record = raft::Record<Table>;

carries!(Message::Raft(raft::Message<Table>));

impl ClientMessage for Message {
    asks_and_replies!(Kv);

    fn name(&self) -> &'static str {
        match self {
            Self::Ask(ask) => ask.request.name(),
            Self::Raft(message) => message.name(),
            other => other.into(),
        }
    }
}
