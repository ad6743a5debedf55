//! The copy of the data for a server that joins, from the tail before it.
//!
//! With paced transfers, the joining server asks for pieces with each heartbeat. A server of 0.1.6 ignores that, and does not ask
//! itself. So one that has not asked gets the data in one message.

use super::{HEARTBEAT, History, Message, Out, Server};
use crate::algorithms::common::{Assembly, Backoff, Outgoing, Pacing, Piece, Reassembled};
use crate::node::NodeId;

/// A server that has not asked for pieces for this long may have been replaced by one that can't take them.
const PATIENCE: u64 = 20 * HEARTBEAT;

/// A server's part in the copy of the present epoch.
#[derive(Default)]
pub(super) struct Join {
    /// At the tail: the pieces for the joining server, and when it last asked for them.
    outgoing: Option<(Outgoing, u64)>,
    /// At the tail: when to send the data in one message.
    repeat_whole: Option<Backoff>,
    incoming: Assembly<u64, History>,
}

impl Server {
    /// The epoch in which this server began to join, if it still lacks the data.
    fn awaits_data_since(&self) -> Option<u64> {
        let (_, since) = self.config.joining.filter(|(server, _)| *server == self.setup.me)?;
        (self.complete != Some(since)).then_some(since)
    }

    /// Called before each heartbeat.
    pub(super) fn ask_for_pieces(&self, out: &mut Out<'_>) {
        let lacks_data = self.awaits_data_since().is_some();
        if let Some(tail) = self.config.tail().filter(|_| lacks_data && self.pacing == Pacing::Paced) {
            out.send(tail, Message::AskState { epoch: self.config.epoch });
        }
    }

    fn is_source_for(&self, server: NodeId, epoch: u64) -> bool {
        let is_joining = self.config.joining.is_some_and(|(joining, _)| joining == server);
        epoch == self.config.epoch && is_joining && self.config.tail() == Some(self.setup.me) && self.is_complete()
    }

    pub(super) fn asked_for_pieces(&mut self, from: NodeId, epoch: u64, out: &mut Out<'_>) {
        if !self.is_source_for(from, epoch) {
            return;
        }

        // After a restart, this server has other data in the same epoch, so the name is random.
        let now = out.elapsed();
        let begin = || (Outgoing::streaming(out.random().next(), self.history.clone(), Pacing::Paced), now);
        let (outgoing, asked) = self.join.outgoing.get_or_insert_with(begin);
        *asked = now;
        outgoing.repeat_if_due(now);
        self.send_pieces(from, out);
    }

    pub(super) fn piece_received(&mut self, from: NodeId, of: u64, received: u64, out: &mut Out<'_>) {
        if let Some((outgoing, _)) = self.join.outgoing.as_mut().filter(|(outgoing, _)| outgoing.of() == of) {
            outgoing.received(received);
            self.send_pieces(from, out);
        }
    }

    fn send_pieces(&mut self, to: NodeId, out: &mut Out<'_>) {
        let Some((outgoing, _)) = &mut self.join.outgoing else { return };
        for piece in outgoing.pieces(self.piece_bytes) {
            out.send_after(out.last_barrier(), to, Message::StatePiece { epoch: self.config.epoch, piece });
        }
    }

    /// The heartbeat of the joining server shows that it lacks the data.
    pub(super) fn send_whole_state(&mut self, to: NodeId, out: &mut Out<'_>) {
        let now = out.elapsed();
        if self.join.outgoing.as_ref().is_some_and(|(_, asked)| now < asked + PATIENCE) {
            return;
        }

        // The first timeout also gives the server time to ask for pieces.
        if self.pacing == Pacing::Paced && !self.join.repeat_whole.get_or_insert(Backoff::new(now)).is_due(now) {
            return;
        }
        let state = Message::State { epoch: self.config.epoch, history: Box::new(self.history.clone()) };
        out.send_after(out.last_barrier(), to, state);
    }

    pub(super) fn take_piece(&mut self, from: NodeId, epoch: u64, piece: &Piece, out: &mut Out<'_>) {
        if epoch != self.config.epoch || self.awaits_data_since().is_none() {
            return;
        }

        let received = match self.join.incoming.take(piece.of, piece) {
            Reassembled::Whole(history, bytes) => return self.copy(epoch, history, bytes, out),
            Reassembled::Part(received) => received,
            Reassembled::Damaged => 0,
        };
        out.send(from, Message::StateReceived { of: piece.of, received });
    }

    /// A server that joins has received the data, which had this size. From now on, it has every committed update.
    pub(super) fn copy(&mut self, epoch: u64, history: History, bytes: u64, out: &mut Out<'_>) {
        let Some(since) = self.awaits_data_since().filter(|_| epoch == self.config.epoch) else { return };
        let outdated = std::mem::replace(&mut self.history, history);
        self.complete = Some(since);
        self.records = 0;

        let records = self.state_records();
        let barrier = self.compaction.install(records, bytes, outdated, out);
        self.writing = [(barrier, 1)].into();
        self.saving_copy = Some(barrier);
        out.note("copied", [("number", self.history.last().into()), ("epoch", epoch.into())]);
        self.settle(out);
    }
}
