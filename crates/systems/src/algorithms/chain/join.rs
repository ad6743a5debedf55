//! The copy of the data for a server that joins, from the tail before it.
//!
//! The joining server asks for pieces with each heartbeat.

use super::{History, Message, Out, Server};
use crate::algorithms::common::{Assembly, Outgoing, Piece, Reassembled};
use crate::node::NodeId;

/// A joining server that has not asked for the data after so many heartbeats can't.
const MOST_IDLE_HEARTBEATS: u32 = 100;

/// A server's part in the copy of the present epoch.
#[derive(Default)]
pub(super) struct Join {
    /// At the tail: the pieces for the joining server.
    outgoing: Option<Outgoing>,
    /// At the tail: the heartbeats of the joining server before it has asked for a piece.
    idle_heartbeats: u32,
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
        if self.awaits_data_since().is_some()
            && let Some(tail) = self.config.tail()
        {
            out.send(tail, Message::AskState { epoch: self.config.epoch });
        }
    }

    fn is_source_for(&self, server: NodeId, epoch: u64) -> bool {
        let is_joining = self.config.joining.is_some_and(|(joining, _)| joining == server);
        epoch == self.config.epoch && is_joining && self.config.tail() == Some(self.setup.me) && self.is_complete()
    }

    /// The heartbeat of the joining server shows that it lacks the data. One of 0.1.6 never asks for them.
    pub(super) fn await_request_for_pieces(&mut self, from: NodeId, out: &mut Out<'_>) {
        if self.join.outgoing.is_some() {
            return;
        }
        self.join.idle_heartbeats = self.join.idle_heartbeats.saturating_add(1);
        if self.join.idle_heartbeats == MOST_IDLE_HEARTBEATS {
            out.note("too-old-to-join", [("server", from.into())]);
        }
    }

    pub(super) fn asked_for_pieces(&mut self, from: NodeId, epoch: u64, out: &mut Out<'_>) {
        if !self.is_source_for(from, epoch) {
            return;
        }

        // After a restart, this server has other data in the same epoch, so the name is random.
        let begin = || Outgoing::streaming(out.random().next(), self.history.clone(), self.pacing);
        self.join.outgoing.get_or_insert_with(begin).repeat_if_due(out.elapsed());
        self.send_pieces(from, out);
    }

    pub(super) fn piece_received(&mut self, from: NodeId, of: u64, received: u64, out: &mut Out<'_>) {
        if let Some(outgoing) = self.join.outgoing.as_mut().filter(|outgoing| outgoing.of() == of) {
            outgoing.received(received);
            self.send_pieces(from, out);
        }
    }

    fn send_pieces(&mut self, to: NodeId, out: &mut Out<'_>) {
        let Some(outgoing) = &mut self.join.outgoing else { return };
        for piece in outgoing.pieces(self.piece_bytes) {
            out.send_after(out.last_barrier(), to, Message::StatePiece { epoch: self.config.epoch, piece });
        }
    }

    pub(super) fn take_piece(&mut self, from: NodeId, epoch: u64, piece: &Piece, out: &mut Out<'_>) {
        if epoch != self.config.epoch {
            return;
        }
        let Some(since) = self.awaits_data_since() else { return };

        let received = match self.join.incoming.take(piece.of, piece) {
            Reassembled::Whole(history, bytes) => return self.copy(since, history, bytes, out),
            Reassembled::Part(received) => received,
            Reassembled::Damaged => 0,
        };
        out.send(from, Message::StateReceived { of: piece.of, received });
    }

    /// A server that joins `since` an epoch has received the data, which had this size. From now on, it has every committed update.
    fn copy(&mut self, since: u64, history: History, bytes: u64, out: &mut Out<'_>) {
        let outdated = std::mem::replace(&mut self.history, history);
        self.complete = Some(since);
        self.records = 0;

        let records = self.state_records();
        let barrier = self.compaction.install(records, bytes, outdated, out);
        self.writing = [(barrier, 1)].into();
        self.saving_copy = Some(barrier);
        out.note("copied", [("number", self.history.last().into()), ("epoch", self.config.epoch.into())]);
        self.settle(out);
    }
}
