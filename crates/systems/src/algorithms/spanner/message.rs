//! The messages between the nodes, and the records of the servers.

use super::tablet::Tablet;
use super::transaction::{Lists, Outcome, Part, Step, Timestamp, Tx};

use crate::algorithms::common::ClientMessage;
use crate::algorithms::raft;
use crate::node::{Carries, NodeId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use strum::IntoStaticStr;

/// A message. Those with a shard are for its leader, unless they say otherwise; those with only a transaction are for its
/// coordinator, the leader of its home shard.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Message {
    /// A message of a shard's replicated log.
    Raft(u8, raft::Message<Tablet>),
    /// A client requests a transaction that writes. It was first tried at this time.
    Execute { tx: Tx, age: Timestamp, steps: Vec<Step> },
    /// The response to a client.
    Reply { tx: Tx, reply: Reply },
    /// A client reads the lists of these keys as of a timestamp, at any replica of the shard.
    #[strum(serialize = "snapshot-read")]
    Read { number: u64, shard: u8, keys: BTreeSet<String>, at: Timestamp },
    /// The response to a client.
    Lists { number: u64, shard: u8, lists: Lists },
    /// A replica asks the leader to close the time up to this timestamp.
    Close { shard: u8, at: Timestamp },
    /// Phase 1: the coordinator asks a participant to prepare a transaction.
    Prepare { tx: Tx, shard: u8, part: Part },
    /// The participant has prepared the transaction, and can commit it from this time on. These are the lists that it read.
    Vote { tx: Tx, shard: u8, at: Timestamp, lists: Lists },
    /// An older transaction needs a lock of this one, which has to abort.
    Wound { tx: Tx },
    /// Phase 2: the decision.
    Finish { tx: Tx, shard: u8, outcome: Outcome },
    /// The participant has committed the transaction.
    #[strum(serialize = "committed")]
    Finished { tx: Tx, shard: u8 },
    /// A participant waits for the decision.
    Inquire { tx: Tx, shard: u8 },
}

/// The response to a transaction that writes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// It is committed; these were the lists before.
    Done(Lists),
    /// It had no effect, and can be tried again.
    Aborted,
    /// This server does not lead the shard; perhaps that one does.
    Redirect(Option<NodeId>),
}

impl Message {
    /// The name in spans and reports.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Raft(_, message) => message.name(),
            Self::Reply { reply: Reply::Done(_), .. } => "done",
            Self::Reply { reply: Reply::Aborted, .. } => "aborted",
            Self::Reply { reply: Reply::Redirect(_), .. } => "redirect",
            Self::Finish { outcome: Outcome::Committed(_), .. } => "commit",
            Self::Finish { outcome: Outcome::Aborted, .. } => "abort",
            other => other.into(),
        }
    }
}

/// A record: all are those of the replicated logs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record(u8, raft::Record<Tablet>);

impl Carries<raft::Message<Tablet>> for Message {
    fn carry(shard: u8, inner: raft::Message<Tablet>) -> Self {
        Self::Raft(shard, inner)
    }

    fn carried(&self, part: u8) -> Option<&raft::Message<Tablet>> {
        if let Self::Raft(shard, inner) = self { (*shard == part).then_some(inner) } else { None }
    }
}

impl Carries<raft::Record<Tablet>> for Record {
    fn carry(shard: u8, inner: raft::Record<Tablet>) -> Self {
        Self(shard, inner)
    }

    fn carried(&self, part: u8) -> Option<&raft::Record<Tablet>> {
        (self.0 == part).then_some(&self.1)
    }
}
