//! Snapshots: the state replaces the slots that led to it (L§5.1). Servers that lag too far get one.

use super::learner::Snapshot;
use super::{ELECTION, Message, Out, Record, Server, Slot, mutants};
use crate::algorithms::common::{Decoder, Encoder, Interruption, Outgoing, Piece, Reassembled, StateMachine, Streamed};
use crate::node::{NodeId, Quorum};

impl<S: StateMachine> Streamed for Snapshot<S> {
    fn encode(&self, out: &mut Encoder) {
        out.field(&(self.slot, &self.configs));
        self.store.encode(out);
    }

    fn decode(&mut self, input: &mut Decoder) -> Result<(), Interruption> {
        input.field(&mut self.slot)?;
        input.field(&mut self.configs)?;
        self.store.decode(input)
    }
}

impl<S: StateMachine> Server<S> {
    /// Takes a snapshot of the present state, if enough slots were applied since the last one.
    pub(super) fn snapshot_if_due(&mut self, out: &mut Out<'_, S>) {
        let slot = self.learner.prefix;
        if !self.options.compaction.is_due(slot.saturating_sub(self.learner.snapshot.slot)) {
            return;
        }
        let store = self.learner.store.snapshot(self.setup.has(&mutants::SNAPSHOT_WITHOUT_SESSIONS));
        // A server that gets a snapshot needs the slots after it. Otherwise, under load, it would need another one at
        // once.
        self.outgoing.retain(|_, (_, heard)| out.elapsed() < *heard + ELECTION);
        let needed = self.outgoing.values().map(|(outgoing, _)| outgoing.of()).min().unwrap_or(Slot::MAX);
        self.learner.trim(needed);
        let mut configs: Vec<(Slot, Quorum)> = self.learner.configs.iter().cloned().collect();
        if self.setup.has(&mutants::SNAPSHOT_WITHOUT_PENDING) {
            configs.truncate(1);
        }
        let before = std::mem::replace(&mut self.learner.snapshot, Snapshot { slot, configs, store });
        out.note("snapshot", [("slot", slot.into())]);
        self.learner.trim(needed);
        self.acceptor.trim(slot);
        self.options.compaction.compact(self.records(), before, out);
    }

    /// The fewest records from which the server recovers its present state.
    pub(super) fn records(&self) -> Vec<Record<S>> {
        let mut records = vec![
            Record::Snapshot(Box::new(self.learner.snapshot.clone())),
            Record::Round(self.round),
            Record::Promised(self.acceptor.promised),
        ];
        let accepted = self.acceptor.accepted.iter();
        records.extend(accepted.map(|(slot, (ballot, value))| Record::Accepted {
            slot: *slot,
            ballot: *ballot,
            value: value.clone(),
        }));
        records
    }

    /// A server asks for slots that were removed here, and gets a snapshot. It asks again while the transfer is in
    /// progress, which is the time to repeat lost pieces.
    pub(super) fn send_snapshot(&mut self, to: NodeId, first: Slot, out: &mut Out<'_, S>) {
        let (snapshot, now) = (&self.learner.snapshot, out.elapsed());
        let begin = || Outgoing::streaming(snapshot.slot, snapshot.clone(), self.options.pacing);
        let (sending, heard) = self.outgoing.entry(to).or_insert_with(|| (begin(), now));
        if sending.of() < first {
            *sending = begin();
        }
        *heard = now;
        sending.repeat_if_due(now);
        for piece in sending.pieces(self.options.piece) {
            out.send(to, Message::Install(piece));
        }
    }

    pub(super) fn install(&mut self, from: NodeId, piece: &Piece, out: &mut Out<'_, S>) {
        let slot = piece.of;
        if slot <= self.learner.prefix {
            return out.send(from, Message::Installed { slot, received: 0, done: true });
        }
        match self.incoming.take((from, slot), piece) {
            Reassembled::Part(received) => out.send(from, Message::Installed { slot, received, done: false }),
            Reassembled::Damaged => out.send(from, Message::Installed { slot, received: 0, done: false }),
            Reassembled::Whole(snapshot, received) => {
                self.restore(snapshot, received, out);
                self.tell(from, Message::Installed { slot, received, done: true }, out);
                self.propose(out);
            }
        }
    }

    pub(super) fn installed(&mut self, from: NodeId, slot: Slot, received: u64, done: bool, out: &mut Out<'_, S>) {
        let Some((sending, heard)) = self.outgoing.get_mut(&from).filter(|(sending, _)| sending.of() == slot) else {
            return;
        };
        if done {
            self.outgoing.remove(&from);
            return;
        }
        *heard = out.elapsed();
        sending.received(received);
        for piece in sending.pieces(self.options.piece) {
            out.send(from, Message::Install(piece));
        }
    }

    /// A snapshot that has arrived in this many bytes replaces everything up to its slot. Values of later slots stay.
    fn restore(&mut self, snapshot: Snapshot<S>, bytes: u64, out: &mut Out<'_, S>) {
        assert!(snapshot.slot > self.learner.prefix, "a snapshot never takes the state back");
        let mut learner = super::Learner::new(snapshot);
        learner.log = std::mem::take(&mut self.learner.log).split_off(&(learner.prefix + 1));
        let outdated = std::mem::replace(&mut self.learner, learner);
        self.step.restored = Some(self.learner.prefix);
        self.supersede(self.learner.prefix, out);
        out.note("installed", [("slot", self.learner.prefix.into())]);
        self.acceptor.trim(self.learner.snapshot.slot);
        self.options.compaction.install(self.records(), bytes, outdated, out);
        self.apply(out);
    }
}
