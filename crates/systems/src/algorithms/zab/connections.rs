//! Connections between followers and their leader. A follower opens a channel to the leader that it has chosen. Either
//! end closes the channel if it hears nothing for a while. A follower without a leader, and a leader without a quorum,
//! start an election.

use super::message::{Packet, Snapshot};
use super::{Epoch, HEARTBEAT, Index, Message, Out, Phase, Server, Txn, Waiting, Zxid, mutants};
use crate::algorithms::common::{
    Assembly, Channel, ChannelPiece, Outgoing, Pacing, Proposals, Reader, Result, StateMachine, answer,
};
use crate::node::{Barrier, NodeId, Timer};
use std::collections::{BTreeMap, BTreeSet};

/// The part of the leader's history that a follower has received.
#[derive(Debug, Default)]
pub struct Received<S: StateMachine> {
    /// The history replaces everything after this.
    pub(super) after: Zxid,
    pub(super) snapshot: Option<Box<Snapshot<S>>>,
    pub(super) snapshot_bytes: u64,
    pub(super) pieces: Assembly<Index, Snapshot<S>>,
    pub(super) txns: Vec<Txn<S>>,
}

/// A follower gives up a leader after this time without a message.
const SILENCE: u64 = 5 * HEARTBEAT;
/// A leader gives up a follower after this time without a message. It is longer, as the follower would have closed the
/// channel.
const LEARNER_SILENCE: u64 = 2 * SILENCE;
/// A leader gives up if no quorum accepts its epoch within this time.
const DISCOVERY: u64 = 10 * HEARTBEAT;
const HEARTBEAT_TIMER: Timer = Timer::new("heartbeat");

/// The state of a follower.
pub struct Following<S: StateMachine> {
    pub leader: NodeId,
    pub channel: Channel<Packet<S>>,
    /// The leader's epoch, once it is known.
    pub epoch: Option<Epoch>,
    /// The part of the leader's history that has arrived.
    pub received: Received<S>,
    /// The follower is up to date and may answer reads.
    pub serving: bool,
}

/// The phase of a leader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Stage {
    /// No quorum has accepted its epoch yet.
    #[default]
    Discovery,
    /// Its history is not on the disks of a quorum yet.
    Synchronisation,
    Broadcast,
}

/// The state of a leader. It is lost when the leadership ends.
#[derive(Default)]
pub struct Leading<S: StateMachine> {
    pub stage: Stage,
    pub since: u64,
    pub learners: BTreeMap<NodeId, Learner<S>>,
    /// The epochs that the followers had accepted before.
    pub infos: BTreeMap<NodeId, Epoch>,
    pub epoch: Option<Epoch>,
    /// The servers that have accepted the epoch from this leader.
    pub accepted: BTreeSet<NodeId>,
    /// The end of the history with which the epoch begins.
    pub initial: Zxid,
    /// The servers that have this history on disk.
    pub synced: BTreeSet<NodeId>,
    /// By server, the last transaction that it has on disk.
    pub acked: BTreeMap<NodeId, Index>,
    /// The barrier that makes the leader's own epoch durable: the accepted one in discovery, then the current one.
    pub saved: Barrier,
    pub proposals: Proposals,
    pub reads: Reads<S>,
}

/// What a leader knows about a connected follower.
pub struct Learner<S: StateMachine> {
    pub channel: Channel<Packet<S>>,
    /// The end of the follower's history.
    pub last: Zxid,
    pub step: LearnerStep,
}

/// The phase of a follower, as its leader sees it.
#[derive(Debug)]
pub enum LearnerStep {
    Greeted,
    /// It has accepted the epoch.
    Accepted,
    /// It is receiving a snapshot that ends here.
    Snapshot(Outgoing, Zxid),
    /// The history up to here and NEWLEADER were sent. Proposals follow.
    History(Index),
    /// It has acknowledged NEWLEADER.
    Synced,
    /// It knows what is committed, and serves clients.
    UpToDate,
}

impl<S: StateMachine> Learner<S> {
    /// Whether it receives proposals.
    pub fn is_forwarded(&self) -> bool {
        matches!(self.step, LearnerStep::History(_) | LearnerStep::Synced | LearnerStep::UpToDate)
    }
}

impl<S: StateMachine> Server<S> {
    pub(super) fn follow(&mut self, leader: NodeId, out: &mut Out<'_, S>) {
        let mut channel = Channel::new(out.random().next(), out.elapsed());
        let segment = channel.put(Packet::Cepoch { accepted: self.accepted }, out.last_barrier());
        let received = Received::default();
        self.phase = Phase::Following(Box::new(Following { leader, channel, epoch: None, received, serving: false }));
        out.set_timer(HEARTBEAT_TIMER, HEARTBEAT);
        out.send_after(out.last_barrier(), leader, Message::Segment(segment));
    }

    pub(super) fn lead(&mut self, out: &mut Out<'_, S>) {
        self.phase = Phase::Leading(Box::new(Leading {
            since: out.elapsed(),
            infos: [(self.me(), self.accepted)].into(),
            ..Leading::default()
        }));
        out.set_timer(HEARTBEAT_TIMER, HEARTBEAT);
        self.choose_epoch(out);
    }

    /// Closes all channels, and sends the clients that wait to other servers. Their requests may still be committed.
    pub(super) fn leave(&mut self, was: Phase<S>, out: &mut Out<'_, S>) {
        out.cancel_timer(HEARTBEAT_TIMER);
        match was {
            Phase::Looking(_) => {}
            Phase::Following(was) => {
                out.send(was.leader, Message::Closed { connection: was.channel.connection() });
            }
            Phase::Leading(was) => {
                out.note("step-down", [("epoch", was.epoch.unwrap_or(0).into())]);
                for (learner, of) in &was.learners {
                    out.send(*learner, Message::Closed { connection: of.channel.connection() });
                }
                for waiting in was.proposals.into_waiting().chain(was.reads.into_waiting()) {
                    answer(waiting, Result::Redirect(None), out);
                }
            }
        }
    }

    /// Sends signs of life, repeats what may have been lost, and gives up silent peers.
    pub(super) fn heartbeat(&mut self, out: &mut Out<'_, S>) {
        let (now, durable) = (out.elapsed(), self.durable);
        let gone = |channel: &Channel<Packet<S>>, silence: u64| now >= channel.heard() + silence;
        out.set_timer(HEARTBEAT_TIMER, HEARTBEAT);
        match &mut self.phase {
            Phase::Looking(_) => {}
            Phase::Following(following) => {
                if gone(&following.channel, SILENCE) {
                    return self.look("the leader is silent", out);
                }
                for segment in following.channel.repeat(durable) {
                    out.send(following.leader, Message::Segment(segment));
                }
            }
            Phase::Leading(leading) => {
                leading.learners.retain(|_, learner| !gone(&learner.channel, LEARNER_SILENCE));
                if leading.stage == Stage::Discovery && now >= leading.since + DISCOVERY {
                    return self.look("no quorum accepts the epoch", out);
                }
                for (to, learner) in &mut leading.learners {
                    // A follower that is busy with the pieces of a snapshot must not get all of them again.
                    let is_paced =
                        self.options.pacing == Pacing::Paced && matches!(learner.step, LearnerStep::Snapshot(..));
                    for segment in
                        learner.channel.repeat(durable).into_iter().take(if is_paced { 1 } else { usize::MAX })
                    {
                        out.send(*to, Message::Segment(segment));
                    }
                }
                self.check_quorum(out);
            }
        }
    }

    /// A leader that no quorum is connected to starts an election.
    fn check_quorum(&mut self, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &self.phase else { return };
        let connected = |node: NodeId| node == self.me() || leading.learners.contains_key(&node);
        if leading.stage != Stage::Discovery && !self.enough(connected) {
            self.look("no quorum follows", out);
        }
    }

    /// The other end has closed a channel, or does not know it.
    pub(super) fn closed(&mut self, from: NodeId, connection: u64, out: &mut Out<'_, S>) {
        match &mut self.phase {
            Phase::Following(following) if following.leader == from && following.channel.connection() == connection => {
                self.look("the leader has closed", out);
            }
            Phase::Leading(leading) => {
                let same = |of: &mut Learner<S>| of.channel.connection() == connection;
                if leading.learners.get_mut(&from).is_some_and(same) {
                    leading.learners.remove(&from);
                    self.check_quorum(out);
                }
            }
            _ => {}
        }
    }

    pub(super) fn segment(&mut self, from: NodeId, segment: ChannelPiece<Packet<S>>, out: &mut Out<'_, S>) {
        let (connection, now) = (segment.connection, out.elapsed());
        let packets = match self.channel(from, connection) {
            // Both ends start over, as after TCP's reset of a half-open connection.
            Some(channel) if channel.is_half_open(&segment) => {
                out.send(from, Message::Closed { connection });
                return self.closed(from, connection, out);
            }
            Some(channel) => channel.take(segment, now),
            None => return self.unknown_segment(from, segment, out),
        };
        for packet in packets {
            // An earlier packet may have closed the channel.
            if self.channel(from, connection).is_some() {
                self.packet(from, packet, out);
            }
        }
    }

    /// This server's end of an open channel.
    fn channel(&mut self, with: NodeId, connection: u64) -> Option<&mut Channel<Packet<S>>> {
        let channel = match &mut self.phase {
            Phase::Looking(_) => None,
            Phase::Following(following) if following.leader == with => Some(&mut following.channel),
            Phase::Following(_) => None,
            Phase::Leading(leading) => leading.learners.get_mut(&with).map(|learner| &mut learner.channel),
        };
        channel.filter(|channel| channel.connection() == connection)
    }

    /// A segment of a channel that is not open here: a follower opens it, or it was closed before.
    fn unknown_segment(&mut self, from: NodeId, segment: ChannelPiece<Packet<S>>, out: &mut Out<'_, S>) {
        let connection = segment.connection;
        let opens = segment.number == 1 && matches!(segment.packet, Some(Packet::Cepoch { .. }));
        let early = segment.number == 0 && segment.received == 0;
        match &mut self.phase {
            // This server may be about to become leader.
            Phase::Looking(_) if opens || early => {}
            Phase::Leading(_) if early => {}
            Phase::Leading(leading) if opens => {
                // The follower has two channels. The one that was active a moment ago is the newer one.
                let recent = |of: &Learner<S>| out.elapsed() < of.channel.heard() + 2 * HEARTBEAT;
                if leading.learners.get(&from).is_some_and(recent) {
                    return;
                }
                let channel = Channel::new(connection, out.elapsed());
                let learner = Learner { channel, last: Zxid::default(), step: LearnerStep::Greeted };
                leading.learners.insert(from, learner);
                self.segment(from, segment, out);
            }
            Phase::Following(_) if self.setup.has(&mutants::OLD_EPOCH_ACCEPTED) => match segment.packet {
                Some(Packet::Propose(txn)) => self.proposed(txn, out),
                Some(Packet::Commit { counter }) => self.commit_to(counter, out),
                _ => {}
            },
            _ => out.send(from, Message::Closed { connection }),
        }
    }

    /// Sends a packet to the leader, when everything written so far is durable.
    pub(super) fn tell_leader(&mut self, packet: Packet<S>, out: &mut Out<'_, S>) {
        let barrier = out.last_barrier();
        self.tell_leader_after(barrier, packet, out);
    }

    /// Sends a packet to the leader, when a barrier is durable.
    pub(super) fn tell_leader_after(&mut self, barrier: Barrier, packet: Packet<S>, out: &mut Out<'_, S>) {
        if let Phase::Following(following) = &mut self.phase {
            let segment = following.channel.put(packet, barrier);
            out.send_after(barrier, following.leader, Message::Segment(segment));
        }
    }

    /// Sends a packet to a follower.
    pub(super) fn tell_learner(&mut self, to: NodeId, packet: Packet<S>, out: &mut Out<'_, S>) {
        self.tell_learner_after(Barrier(0), to, packet, out);
    }

    /// Sends a packet to a follower, when a barrier is durable.
    pub(super) fn tell_learner_after(&mut self, barrier: Barrier, to: NodeId, packet: Packet<S>, out: &mut Out<'_, S>) {
        if let Phase::Leading(leading) = &mut self.phase
            && let Some(learner) = leading.learners.get_mut(&to)
        {
            let segment = learner.channel.put(packet, barrier);
            out.send_after(barrier, to, Message::Segment(segment));
        }
    }

    /// Closes the channel to a follower.
    fn disconnect(&mut self, follower: NodeId, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &self.phase else { return };
        let Some(connection) = leading.learners.get(&follower).map(|of| of.channel.connection()) else { return };
        out.send(follower, Message::Closed { connection });
        self.closed(follower, connection, out);
    }

    /// Sends a packet to all followers that satisfy a condition.
    pub(super) fn tell_learners(&mut self, of: impl Fn(&Learner<S>) -> bool, packet: &Packet<S>, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &mut self.phase else { return };
        for (to, learner) in leading.learners.iter_mut().filter(|(_, learner)| of(learner)) {
            out.send(*to, Message::Segment(learner.channel.put(packet.clone(), Barrier(0))));
        }
    }

    fn packet(&mut self, from: NodeId, packet: Packet<S>, out: &mut Out<'_, S>) {
        match packet {
            Packet::Cepoch { accepted } => self.cepoch(from, accepted, out),
            Packet::NewEpoch { epoch } => self.new_epoch(epoch, out),
            Packet::AckEpoch { epoch: Some(epoch), .. } if !self.proposes_epoch(epoch) => self.disconnect(from, out),
            Packet::AckEpoch { current, last, counts, .. } => self.ack_epoch(from, (current, last), counts, out),
            Packet::Diff => self.receive_from(self.last(), out),
            Packet::Trunc { to } => self.receive_from(to, out),
            Packet::Snap(piece) => self.snap(&piece, out),
            Packet::SnapAck { of, received, done } => self.snap_ack(from, of, received, done, out),
            Packet::History(txns) => self.history(txns),
            Packet::NewLeader { epoch } => self.new_leader(epoch, out),
            Packet::AckNewLeader => self.ack_new_leader(from, out),
            Packet::UpToDate { commit } => self.up_to_date(commit, out),
            Packet::Propose(txn) => self.proposed(txn, out),
            Packet::Ack { counter } => self.ack(from, counter, out),
            Packet::Commit { counter } => self.commit_to(counter, out),
        }
    }
}

/// The pending reads of a leader.
#[derive(Debug, Default)]
pub struct Reads<S: StateMachine> {
    /// Reads that wait for the next transaction of any kind.
    pub(super) next: Vec<Reader<S>>,
    /// Reads that wait for this transaction to be delivered.
    pub(super) after: Vec<(Index, Reader<S>)>,
}

impl<S: StateMachine> Reads<S> {
    /// A transaction is proposed: the reads that waited for one now wait for its delivery.
    pub fn ride(&mut self, counter: Index) {
        self.after.extend(self.next.drain(..).map(|reader| (counter, reader)));
    }

    /// All clients that wait.
    pub fn into_waiting(self) -> impl Iterator<Item = Waiting> {
        let after = self.after.into_iter().map(|(_, (waiting, _))| waiting);
        after.chain(self.next.into_iter().map(|(waiting, _)| waiting))
    }
}
