//! Snapshots: the state replaces the log that led to it (§7). Followers that lag too far get one.

use super::{Index, Message, Out, Record, Role, Server, Term, mutants, replication::Mode};
use crate::algorithms::common::{Piece, Reassembled, StateMachine, Store};
use crate::node::{NodeId, Quorum};
use serde::{Deserialize, Serialize};

/// A server keeps this many entries before its snapshot, for followers that lag a little.
const TRAIL: Index = 16;
/// A leader keeps up to this many for followers that answer and lag further, or get a snapshot at the moment.
const LONGEST_TRAIL: Index = 10_000;

/// The state after an index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Snapshot<S: StateMachine> {
    pub index: Index,
    pub term: Term,
    /// The configuration at the index.
    pub config: Quorum,
    pub store: Store<S>,
}

impl<S: StateMachine> Server<S> {
    /// Takes a snapshot of the last applied index, if enough entries were applied since the last one.
    pub(super) fn snapshot_if_due(&mut self, index: Index, out: &mut Out<'_, S>) {
        if !self.options.compaction.is_due(index.saturating_sub(self.snapshot.index)) {
            return;
        }
        self.setup.assert(index == self.applied, "a snapshot is the state after the index that it names");
        let store = self.store.snapshot(self.setup.has(&mutants::SNAPSHOT_WITHOUT_SESSIONS));
        let term = self.log.term(index).unwrap_or(0);
        let snapshot = Snapshot { index, term, config: self.log.config_at(index).clone(), store };
        let before = std::mem::replace(&mut self.snapshot, snapshot);
        let forgotten = self.log.take_until(self.needed_from(index).max(self.log.base().0));
        out.note("snapshot", [("index", index.into())]);
        if self.setup.has(&mutants::INDEX_BEFORE_STATE) {
            let store = std::mem::replace(&mut self.snapshot.store, before.store);
            self.rewrite(out);
            self.snapshot.store = store;
        } else if self.options.compaction.is_large() {
            // Every entry and vote has a persist of its own, so nothing has to wait for this snapshot.
            let encoded_bytes = self.options.compaction.begun();
            return out.checkpoint(self.records(), encoded_bytes, (before, forgotten));
        }
        self.rewrite(out);
    }

    /// The last entry that nobody needs any more after a snapshot at an index. A follower that gets a snapshot needs what
    /// follows it: otherwise, under load, it would need another one right after it.
    fn needed_from(&self, index: Index) -> Index {
        if self.setup.has(&mutants::TRUNCATED_DURING_TRANSFER) {
            return index;
        }
        let mut needed = index.saturating_sub(TRAIL);
        if let Role::Leader(leader) = &self.role {
            for of in leader.progress.values() {
                match &of.mode {
                    Mode::Snapshot(outgoing) => needed = needed.min(outgoing.of()),
                    _ if of.active => needed = needed.min(of.matched),
                    _ => {}
                }
            }
        }
        let wanted = (needed.max(index.saturating_sub(LONGEST_TRAIL)) + 1..=index).rev();
        index - self.options.compaction.trail(wanted.map_while(|index| self.log.get(index)))
    }

    /// Replaces everything on disk by the snapshot, the vote and the entries after the snapshot.
    fn rewrite(&mut self, out: &mut Out<'_, S>) {
        self.options.compaction.done(&self.snapshot);
        let barrier = out.rewrite(self.records());
        self.log.written(barrier);
    }

    /// The fewest records from which the server recovers its present state.
    fn records(&self) -> Vec<Record<S>> {
        vec![
            Record::Snapshot(Box::new(self.snapshot.clone())),
            Record::Vote { term: self.term, voted_for: self.stored_vote() },
            Record::Entries(self.log.from(self.snapshot.index + 1, usize::MAX)),
        ]
    }

    /// Sends a follower the next pieces of the snapshot that it needs.
    pub(super) fn send_pieces(&mut self, to: NodeId, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(Mode::Snapshot(outgoing)) = leader.progress.get_mut(&to).map(|of| &mut of.mode) else { return };
        for piece in outgoing.pieces(self.options.piece) {
            out.send(to, Message::Install { term: self.term, piece });
        }
    }

    pub(super) fn install(&mut self, from: NodeId, piece: &Piece, out: &mut Out<'_, S>) {
        let (term, index) = (self.term, piece.of);
        let reply = |received, done| Message::Installed { term, index, received, done };
        if index <= self.commit {
            return self.tell(from, reply(0, true), out);
        }
        let reply = match self.incoming.take((from, term, index), piece) {
            Reassembled::Part(received) => reply(received, false),
            Reassembled::Whole(snapshot, received) => {
                self.restore(snapshot, out);
                reply(received, true)
            }
            Reassembled::Damaged => reply(0, false),
        };
        self.tell(from, reply, out);
    }

    /// The snapshot replaces the log up to its index. Entries after it stay if the log agrees with the snapshot.
    fn restore(&mut self, snapshot: Snapshot<S>, out: &mut Out<'_, S>) {
        let (index, term) = (snapshot.index, snapshot.term);
        assert!(index > self.commit, "a snapshot never takes the state back");
        if self.log.term(index) != Some(term) {
            self.log = super::Log::new((index, term), snapshot.config.clone());
        }
        (self.commit, self.applied) = (index, index);
        self.store = snapshot.store.clone();
        self.snapshot = snapshot;
        self.step.restored = true;
        out.note("installed", [("index", index.into())]);
        self.rewrite(out);
        self.answer_reads(out);
    }

    pub(super) fn installed(&mut self, from: NodeId, index: Index, received: u64, done: bool, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(of) = leader.progress.get_mut(&from) else { return };
        of.active = true;
        let Mode::Snapshot(outgoing) = &mut of.mode else { return };
        if outgoing.of() != index {
            return;
        }
        if done {
            of.matched = of.matched.max(index);
            self.step.acknowledged = Some(from);
            of.next = of.matched + 1;
            of.mode = Mode::Probe { sent: false };
            self.send_entries(from, out);
            self.go_on_with_change(out);
        } else {
            outgoing.received(received);
            self.send_pieces(from, out);
        }
    }
}
