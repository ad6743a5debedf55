//! The messages between the nodes of Multi-Paxos.

use super::{Slot, SlotValue};
use crate::algorithms::common::rebuild::RebuildMessage;
use crate::algorithms::common::{Ask, Ballot, ClientMessage, Kv, Piece, Reply, StateMachine, asks_and_replies};
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
#[serde(bound = "")]
pub enum Message<S: StateMachine = Kv> {
    /// A client's request.
    Ask(Ask<S>),
    /// The response to a client.
    Reply(Reply<S>),
    /// Phase 1a, for all slots from `first` on. `resigned` is the ballot of the leader that requested the election, if
    /// any.
    Prepare { ballot: Ballot, first: Slot, resigned: Option<Ballot> },
    /// Phase 1b: the values that the acceptor has accepted. Those up to `trimmed` are chosen and were removed.
    Promise { ballot: Ballot, accepted: Vec<(Slot, Ballot, SlotValue<S>)>, trimmed: Slot },
    /// Phase 2a. Everything up to `chosen` is chosen.
    Accept { ballot: Ballot, slot: Slot, value: SlotValue<S>, chosen: Slot },
    /// Phase 2b.
    Accepted { ballot: Ballot, slot: Slot },
    /// The acceptor has promised a higher ballot, or another server may have a lease.
    Refused { ballot: Ballot, promised: Ballot },
    /// A sign of life of the leader. Everything up to `chosen` is chosen.
    Heartbeat { ballot: Ballot, chosen: Slot, round: u64 },
    /// The response: the sender gives no promise to another server for a while, and knows everything up to `learned`.
    Heartbeaten { ballot: Ballot, round: u64, learned: Slot },
    /// The sender knows everything up to here.
    Known { chosen: Slot },
    /// Asks for the chosen values from here on.
    Fetch { first: Slot },
    /// Chosen values from `first` on. There are more, up to `chosen`.
    Learned { first: Slot, values: Vec<SlotValue<S>>, chosen: Slot },
    /// A piece of a snapshot.
    #[strum(serialize = "install-snapshot")]
    Install(Piece),
    /// The receiver has this many bytes of the snapshot, or all of it if `done`.
    Installed { slot: Slot, received: u64, done: bool },
    /// The sender was leader and has stepped down. Start phase 1 now.
    TakeOver { resigned: Ballot },
    /// A server has lost its disk.
    Rebuild(RebuildMessage),
}

impl<S: StateMachine> ClientMessage for Message<S> {
    asks_and_replies!(S);

    fn name(&self) -> &'static str {
        match self {
            Self::Ask(ask) => ask.request.name(),
            other => other.into(),
        }
    }
}
