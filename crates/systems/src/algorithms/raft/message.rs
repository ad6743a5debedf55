//! The messages between Raft's nodes.

use super::{Entry, Index, Term};
use crate::algorithms::common::{Ask, ClientMessage, Kv, Piece, Reply, StateMachine, asks_and_replies};
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

/// A message. Messages between servers carry the sender's term.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
#[expect(missing_docs, reason = "the fields have the names of the paper; each variant explains the others")]
#[serde(bound = "")]
pub enum Message<S: StateMachine = Kv> {
    /// A client's request.
    Ask(Ask<S>),
    /// The response to a client.
    Reply(Reply<S>),
    /// Would you vote for me in this term? It changes nothing at the receiver.
    PreVote { term: Term, last: (Index, Term) },
    /// The response. If granted, with the term of the question; else with the voter's term.
    PreVoted { term: Term, granted: bool },
    /// RequestVote; `transfer` if the leader asked for the election.
    #[strum(serialize = "request-vote")]
    Vote { term: Term, last: (Index, Term), transfer: bool },
    /// The response to a request for a vote.
    Voted { term: Term, granted: bool },
    /// A sign of life of the leader. The entries up to `commit`, which the receiver has, are committed.
    Heartbeat { term: Term, commit: Index, round: u64 },
    /// The response. It does not wait for the disk, so that it confirms reads at once.
    Heartbeaten { term: Term, round: u64 },
    /// AppendEntries.
    #[strum(serialize = "append-entries")]
    Append { term: Term, prev: (Index, Term), entries: Vec<Entry<S>>, commit: Index },
    /// The receiver's log equals the leader's up to `matched`, and is durable up to there.
    Appended { term: Term, matched: Index },
    /// The receiver lacks the entry before the new ones. It may agree with the leader up to `hint`.
    Rejected { term: Term, prev: Index, hint: Index },
    /// InstallSnapshot, in pieces.
    #[strum(serialize = "install-snapshot")]
    Install { term: Term, piece: Piece },
    /// The receiver has this many bytes of the snapshot, or all of it if `done`.
    Installed { term: Term, index: Index, received: u64, done: bool },
    /// A follower asks from which index on a read is not stale.
    ReadIndex { term: Term, id: u64 },
    /// The follower may answer the read when it has applied this index.
    ReadIndexed { term: Term, id: u64, index: Index },
    /// Start an election now.
    TimeoutNow { term: Term },
}

impl<S: StateMachine> Message<S> {
    /// The sender's term; none for messages to and from clients.
    pub(super) fn term(&self) -> Option<Term> {
        match *self {
            Self::Ask(_) | Self::Reply(_) => None,
            Self::PreVote { term, .. }
            | Self::PreVoted { term, .. }
            | Self::Vote { term, .. }
            | Self::Voted { term, .. }
            | Self::Heartbeat { term, .. }
            | Self::Heartbeaten { term, .. }
            | Self::Append { term, .. }
            | Self::Appended { term, .. }
            | Self::Rejected { term, .. }
            | Self::Install { term, .. }
            | Self::Installed { term, .. }
            | Self::ReadIndex { term, .. }
            | Self::ReadIndexed { term, .. }
            | Self::TimeoutNow { term } => Some(term),
        }
    }
}

impl<S: StateMachine> ClientMessage for Message<S> {
    asks_and_replies!(S);

    fn name(&self) -> &'static str {
        match self {
            Self::Ask(ask) => ask.request.name(),
            Self::Append { entries, .. } if entries.is_empty() => "append-nothing",
            other => other.into(),
        }
    }
}
