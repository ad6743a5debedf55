//! The messages between Zab's nodes: votes, packets between a follower and its leader, and requests of clients.

use super::{Epoch, Index, Txn, Zxid};
use crate::algorithms::common::rebuild::RebuildMessage;
use crate::algorithms::common::{
    Ask, ChannelPiece, ClientMessage, Decoder, Encoder, Interruption, Kv, Piece, Reply, StateMachine, Store, Streamed,
};
use crate::node::NodeId;
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

/// The state after a zxid.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Snapshot<S: StateMachine> {
    pub zxid: Zxid,
    pub store: Store<S>,
}

impl<S: StateMachine> Streamed for Snapshot<S> {
    fn encode(&self, out: &mut Encoder) {
        out.field(&self.zxid);
        self.store.encode(out);
    }

    fn decode(&mut self, input: &mut Decoder) -> Result<(), Interruption> {
        input.field(&mut self.zxid)?;
        self.store.decode(input)
    }
}

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
#[serde(bound = "")]
pub enum Message<S: StateMachine = Kv> {
    /// A request of a client that has seen the state after this counter. With local reads, it must not see an earlier
    /// one.
    Ask { ask: Ask<S>, seen: Index },
    /// The response, from the state after this counter; 0 if it does not matter.
    Reply { reply: Reply<S>, position: Index },
    /// A notification of the election: the sender's vote, or its decision.
    Notify { round: u64, vote: Vote, state: State },
    /// Part of the channel between a follower and its leader.
    Segment(ChannelPiece<Packet<S>>),
    /// This channel does not exist, or not any more.
    Closed { connection: u64 },
    /// A server has lost its disk.
    Rebuild(RebuildMessage),
}

/// A vote for a leader, with the history that the leader is said to have. The greater vote is better.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Vote {
    /// The leader's current epoch.
    pub epoch: Epoch,
    /// The end of the leader's history.
    pub last: Zxid,
    pub leader: NodeId,
}

/// The state of the sender of a notification.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum State {
    Looking,
    Following,
    Leading,
}

/// A packet between a follower and its leader.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
#[serde(bound = "")]
pub enum Packet<S: StateMachine> {
    /// CEPOCH: the epoch that the follower has accepted.
    Cepoch { accepted: Epoch },
    /// NEWEPOCH: the leader's epoch, higher than all that a quorum has accepted.
    NewEpoch { epoch: Epoch },
    /// ACKEPOCH: the follower accepts the epoch, and describes its history. `counts` is false if it had accepted the
    /// epoch before, perhaps from another leader.
    AckEpoch {
        current: Epoch,
        last: Zxid,
        counts: bool,
        /// The accepted epoch. It is missing from a server of 0.1.9, while a cluster is upgraded.
        #[serde(deserialize_with = "if_present")]
        epoch: Option<Epoch>,
    },
    /// DIFF: the follower's history is a prefix of the leader's. The rest follows.
    Diff,
    /// TRUNC: the histories agree up to here. The follower removes everything after this, as it was never committed.
    Trunc { to: Zxid },
    /// SNAP: a piece of a snapshot, because the leader has removed transactions that the follower lacks.
    Snap(Piece),
    /// The follower has this many bytes of the snapshot, or all of it if `done`.
    SnapAck { of: Index, received: u64, done: bool },
    /// Part of the leader's history.
    History(Vec<Txn<S>>),
    /// NEWLEADER: the history is complete.
    NewLeader { epoch: Epoch },
    /// ACK of NEWLEADER: the history and the epoch are durable.
    AckNewLeader,
    /// UPTODATE: the follower may serve clients. Everything up to here is committed.
    UpToDate { commit: Index },
    /// PROPOSE.
    Propose(Txn<S>),
    /// ACK: everything up to here is durable.
    Ack { counter: Index },
    /// COMMIT: everything up to here is committed.
    Commit { counter: Index },
}

/// Reads the last field of a message, which may end before it.
fn if_present<'de, D: serde::Deserializer<'de>>(from: D) -> Result<Option<Epoch>, D::Error> {
    Ok(Option::deserialize(from).unwrap_or(None))
}

impl<S: StateMachine> ClientMessage for Message<S> {
    type Machine = S;

    fn ask(ask: Ask<S>, seen: u64) -> Self {
        Self::Ask { ask, seen }
    }

    fn reply(reply: Reply<S>) -> Self {
        Self::Reply { reply, position: 0 }
    }

    fn into_reply(self) -> Option<(Reply<S>, u64)> {
        if let Self::Reply { reply, position } = self { Some((reply, position)) } else { None }
    }

    fn name(&self) -> &'static str {
        match self {
            Self::Ask { ask, .. } => ask.request.name(),
            Self::Segment(segment) => segment.packet.as_ref().map_or("ping", Into::into),
            other => other.into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_ack_of_an_epoch_is_read_with_and_without_its_epoch() {
        let ack = |epoch| Packet::<Kv>::AckEpoch { current: 3, last: Zxid::default(), counts: true, epoch };
        let payload = |epoch| {
            let mut bytes = Vec::new();
            postcard::to_extend(&ack(epoch), &mut bytes).unwrap();
            bytes
        };
        let decoded = |bytes: &[u8]| postcard::from_bytes::<Packet<Kv>>(bytes).unwrap();
        assert_eq!(decoded(&payload(Some(4))), ack(Some(4)));

        // `None` is one byte, which 0.1.9 does not send.
        let bytes = payload(None);
        assert_eq!(decoded(&bytes[..bytes.len() - 1]), ack(None));
    }
}
