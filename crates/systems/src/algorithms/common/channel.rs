//! A reliable channel between two nodes: packets arrive once and in order, although the network loses, duplicates and
//! reorders messages. The proofs of protocols that run over TCP assume such channels.
//!
//! Each end numbers its packets and acknowledges those of the other end with each segment. [`Channel::repeat`] sends
//! packets again that were not acknowledged since its previous call. A channel does not survive a crash of either end.

use crate::node::Barrier;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};

/// How many packets are sent again at a time.
const WINDOW: usize = 64;

/// A message of a channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChannelPiece<P> {
    /// The channel's number.
    pub connection: u64,
    /// The packet's number, from 1; 0 if there is none.
    pub number: u64,
    /// All packets of the other end up to this number have arrived.
    pub received: u64,
    /// The packet; `None` if the segment only acknowledges.
    pub packet: Option<P>,
}

/// One end of a channel.
#[derive(Debug)]
pub struct Channel<P> {
    connection: u64,
    sent: u64,
    /// Packets that were not acknowledged, each with the barrier that has to be durable before it is sent.
    unanswered: VecDeque<(u64, Barrier, P)>,
    /// The number of the last packet that had been sent when `repeat` was called last.
    marked: u64,
    received: u64,
    /// Packets that arrived before their predecessors.
    early: BTreeMap<u64, P>,
    heard: u64,
}

impl<P: Clone> Channel<P> {
    /// An end of a new channel. The side that opens it chooses an unused number.
    pub fn new(connection: u64, now: u64) -> Self {
        Self {
            connection,
            sent: 0,
            unanswered: VecDeque::new(),
            marked: 0,
            received: 0,
            early: BTreeMap::new(),
            heard: now,
        }
    }

    /// The channel's number.
    pub fn connection(&self) -> u64 {
        self.connection
    }

    /// When the last segment of the other end arrived.
    pub fn heard(&self) -> u64 {
        self.heard
    }

    /// Adds a packet, to be sent as soon as everything up to the barrier is durable.
    pub fn put(&mut self, packet: P, after: Barrier) -> ChannelPiece<P> {
        self.sent += 1;
        self.unanswered.push_back((self.sent, after, packet.clone()));
        self.segment(self.sent, Some(packet))
    }

    fn segment(&self, number: u64, packet: Option<P>) -> ChannelPiece<P> {
        ChannelPiece { connection: self.connection, number, received: self.received, packet }
    }

    /// Whether a segment acknowledges packets that this end never sent. The other end then still has a channel that was closed
    /// here, and a delayed copy of its first segment has opened it again. The two ends can never agree on their numbers.
    pub(crate) fn is_half_open(&self, segment: &ChannelPiece<P>) -> bool {
        segment.received > self.sent
    }

    /// Takes a segment of this channel. Returns the packets that are next in order.
    pub fn take(&mut self, segment: ChannelPiece<P>, now: u64) -> Vec<P> {
        assert_eq!(segment.connection, self.connection, "a channel takes only its own segments");
        assert!(!self.is_half_open(&segment), "the other end has received only what was sent");
        self.heard = now;
        while self.unanswered.pop_front_if(|(number, _, _)| *number <= segment.received).is_some() {}
        if let Some(packet) = segment.packet.filter(|_| segment.number > self.received) {
            self.early.insert(segment.number, packet);
        }
        let mut turn = Vec::new();
        while let Some(packet) = self.early.remove(&(self.received + 1)) {
            self.received += 1;
            turn.push(packet);
        }
        turn
    }

    /// Call this at regular intervals. Returns the segments to send: packets that were not acknowledged, or an empty
    /// segment as a keep-alive. Packets that still wait for the disk are omitted.
    pub fn repeat(&mut self, durable: Barrier) -> Vec<ChannelPiece<P>> {
        let due = |(number, after, _): &&(u64, Barrier, P)| *number <= self.marked && *after <= durable;
        let again = self.unanswered.iter().take_while(due).take(WINDOW);
        let mut again: Vec<ChannelPiece<P>> =
            again.map(|(number, _, packet)| self.segment(*number, Some(packet.clone()))).collect();
        if again.is_empty() {
            again.push(self.segment(0, None));
        }
        self.marked = self.sent;
        again
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::Random;

    /// Every packet arrives once and in order, although the network is unreliable.
    #[test]
    fn everything_arrives_once_and_in_order() {
        for seed in 1..=200 {
            let mut random = Random::new(seed);
            let (mut here, mut there) = (Channel::new(7, 0), Channel::new(7, 0));
            let mut flying: Vec<(bool, ChannelPiece<u64>)> = Vec::new();
            let (mut arrived, mut next) = (Vec::new(), 0);
            for step in 0..2_000 {
                if next < 100 && random.chance(0.2) {
                    next += 1;
                    flying.push((true, here.put(next, Barrier(0))));
                }
                if step % 10 == 0 {
                    flying.extend(here.repeat(Barrier(0)).into_iter().map(|segment| (true, segment)));
                    flying.extend(there.repeat(Barrier(0)).into_iter().map(|segment| (false, segment)));
                }
                if !flying.is_empty() {
                    let at = random.below(flying.len() as u64) as usize;
                    let (forth, segment) = flying[at].clone();
                    if !random.chance(0.2) {
                        flying.swap_remove(at);
                    }
                    match forth {
                        _ if random.chance(0.3) => {}
                        true => arrived.extend(there.take(segment, step)),
                        false => assert!(here.take(segment, step).is_empty()),
                    }
                }
            }
            assert_eq!(arrived, (1..=100).collect::<Vec<u64>>(), "seed {seed}");
        }
    }

    #[test]
    fn what_waits_for_the_disk_is_not_repeated() {
        let mut channel = Channel::new(1, 0);
        channel.put('a', Barrier(1));
        channel.put('b', Barrier(2));
        assert_eq!(channel.repeat(Barrier(0))[0].packet, None);
        assert_eq!(channel.repeat(Barrier(0))[0].packet, None);
        let again: Vec<_> = channel.repeat(Barrier(1)).into_iter().map(|segment| segment.packet).collect();
        assert_eq!(again, [Some('a')]);
        channel.take(ChannelPiece { connection: 1, number: 0, received: 1, packet: None }, 5);
        assert_eq!(channel.repeat(Barrier(2))[0].packet, Some('b'));
        assert_eq!(channel.heard(), 5);
    }
}
