//! Snapshots: the state replaces the log that led to it (§7). Followers that lag too far get one.

use super::{Entry, Index, Message, Out, Record, Role, Server, Term, mutants, replication::Mode};
use crate::algorithms::common::{
    Decoder, Encoder, Interruption, Pacing, Piece, Reassembled, StateMachine, Store, Streamed,
};
use crate::node::database::Spill;
use crate::node::{LogCheckpoint, NodeId, Quorum};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

/// A server keeps this many entries before its snapshot, for followers that lag a little. A leader keeps more for those that
/// answer and lag further, or get a snapshot at the moment, up to a size.
const TRAIL: Index = 16;

/// The state after an index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Snapshot<S: StateMachine> {
    pub index: Index,
    pub term: Term,
    /// The configuration at the index.
    pub config: Quorum,
    pub store: Store<S>,
}

impl<S: StateMachine> Streamed for Snapshot<S> {
    fn encode(&self, out: &mut Encoder) {
        out.field(&(self.index, self.term, &self.config));
        self.store.encode(out);
    }

    fn decode(&mut self, input: &mut Decoder) -> Result<(), Interruption> {
        input.field(&mut self.index)?;
        input.field(&mut self.term)?;
        input.field(&mut self.config)?;
        self.store.decode(input)
    }
}

impl<S: StateMachine> Server<S> {
    /// Takes a snapshot of the last applied index, if enough entries were applied since the last one.
    pub(super) fn snapshot_if_due(&mut self, index: Index, out: &mut Out<'_, S>) {
        if !self.options.compaction.is_due(index.saturating_sub(self.snapshot.index)) && !self.is_commit_due() {
            return;
        }
        self.setup.assert(index == self.applied, "a snapshot is the state after the index that it names");
        let commit = self.freeze_state(out);
        let store = self.store.snapshot(self.setup.has(&mutants::SNAPSHOT_WITHOUT_SESSIONS));
        let term = self.log.term(index).unwrap_or(0);
        let snapshot = Snapshot { index, term, config: self.log.config_at(index).clone(), store };
        let before = std::mem::replace(&mut self.snapshot, snapshot);
        let base = self.log.base();
        let mut forgotten = self.log.take_until(self.needed_from(index).max(base.0));
        out.note("snapshot", [("index", index.into())]);

        if let Some(commit) = commit.map(|commit| self.as_root(commit)) {
            self.renew_unanswered_transfers();
            let spill = self.extend_trail(base, &mut forgotten);
            let checkpoint = self.options.compaction.checkpoint(self.records(), Some(commit), (before, forgotten));
            return out.checkpoint(LogCheckpoint { spill, ..checkpoint });
        }
        if self.setup.has(&mutants::INDEX_BEFORE_STATE) {
            let store = std::mem::replace(&mut self.snapshot.store, before.store.clone());
            self.log.written(out.rewrite(self.records()));
            self.snapshot.store = store;
        }
        // Every entry and vote has a persist of its own, so nothing has to wait for this snapshot.
        if let Some(barrier) = self.options.compaction.compact(self.records(), (before, forgotten), out) {
            self.log.written(barrier);
        }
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
        let wanted = (needed + 1..=index).rev();
        index - self.options.compaction.trail(wanted.map_while(|index| self.log.get(index)))
    }

    /// A follower that has not answered yet should not begin with a snapshot that the log no longer continues.
    fn renew_unanswered_transfers(&mut self) {
        let Role::Leader(leader) = &mut self.role else { return };
        for (follower, of) in &mut leader.progress {
            let is_cut_off = matches!(&of.mode, Mode::Snapshot(outgoing) if outgoing.of() < self.log.base().0);
            if is_cut_off && !leader.trail.has_reader(*follower) {
                of.mode = Mode::Probe { sent: true };
            }
        }
    }

    /// Moves the entries after `base`, which have just left the log, to the trail if a follower will need one of them.
    fn extend_trail(&mut self, base: (Index, Term), forgotten: &mut VecDeque<Entry<S>>) -> Option<Spill> {
        let needed = self.trim_trail(base.0);
        let Role::Leader(leader) = &mut self.role else { return None };
        if needed > forgotten.back()?.index {
            return None;
        }
        Some(leader.trail.extend(base, std::mem::take(forgotten), self.options.piece))
    }

    /// Drops what no follower needs of the trail, which ends at `base`. Returns the first index that one of its readers needs.
    fn trim_trail(&mut self, base: Index) -> Index {
        let Role::Leader(leader) = &mut self.role else { return Index::MAX };
        leader.trail.enforce_limit();

        let readers = leader.progress.iter().filter(|(follower, _)| leader.trail.has_reader(**follower));
        let needs = readers.map(|(_, of)| match &of.mode {
            Mode::Snapshot(outgoing) => outgoing.of() + 1,
            _ => of.matched + 1,
        });
        // A follower that needs an entry that is gone gets another snapshot anyway.
        let first = leader.trail.first().unwrap_or(base + 1);
        let needed = needs.filter(|index| *index >= first).min().unwrap_or(Index::MAX);

        leader.trail.forget_before(needed);
        needed
    }

    /// Called with each check of the quorum, which shows who has answered.
    pub(super) fn review_trail(&mut self, out: &Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        for (follower, of) in &leader.progress {
            if of.active && leader.trail.has_reader(*follower) {
                leader.trail.keep_for(*follower, out.elapsed());
            }
        }

        let lags = |follower| leader.progress.get(&follower).is_some_and(|of| of.matched < self.commit);
        leader.trail.review_readers(out.elapsed(), lags);
        self.trim_trail(self.log.base().0);
    }

    /// The fewest records from which the server recovers its present state.
    pub(super) fn records(&self) -> Vec<Record<S>> {
        vec![
            Record::Snapshot(Box::new(self.stored_snapshot())),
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

    /// A follower that is silent gets the latest snapshot when it returns, so the log need not reach back to an earlier one.
    pub(super) fn abandon_outdated_transfers(&mut self) {
        let Role::Leader(leader) = &mut self.role else { return };
        for (follower, of) in &mut leader.progress {
            let is_silent = !of.active && !leader.trail.has_reader(*follower);
            if is_silent
                && self.options.pacing == Pacing::Paced
                && matches!(&of.mode, Mode::Snapshot(outgoing) if outgoing.of() < self.snapshot.index)
            {
                of.mode = Mode::Probe { sent: true };
            }
        }
    }

    pub(super) fn install(&mut self, from: NodeId, piece: &Piece, out: &mut Out<'_, S>) {
        let (term, index) = (self.term, piece.of);
        let reply = |received, done| Message::Installed { term, index, received, done };
        if index <= self.commit {
            return self.tell(from, reply(0, true), out);
        }
        let reply = match self.incoming.take((from, term, index), piece) {
            Reassembled::Part(received) => {
                self.commit_arrived_keys(out);
                reply(received, false)
            }
            Reassembled::Whole(snapshot, received) => {
                self.restore(snapshot, received, out);
                reply(received, true)
            }
            Reassembled::Damaged => reply(0, false),
        };
        self.tell(from, reply, out);
    }

    /// Installs a snapshot that has arrived in this many bytes.
    fn restore(&mut self, mut snapshot: Snapshot<S>, bytes: u64, out: &mut Out<'_, S>) {
        assert!(snapshot.index > self.commit, "a snapshot never takes the state back");
        let keyspace = snapshot.store.data.keyspace().filter(|_| self.is_on_disk);
        let commit = keyspace.map(|keyspace| keyspace.freeze(out.random()));
        let outdated = (self.store.clone(), self.snapshot.clone());
        self.adopt(snapshot);
        out.note("installed", [("index", self.snapshot.index.into())]);

        let records = self.records();
        let barrier = match commit.map(|commit| self.as_root(commit)) {
            None => self.options.compaction.install(records, bytes, outdated, out),
            commit => out.rewrite_in_background(self.options.compaction.checkpoint(records, commit, outdated)),
        };
        self.log.written(barrier);
        self.answer_reads(out);
    }

    /// The snapshot replaces the log up to its index. Entries after it stay if the log agrees with the snapshot.
    pub(super) fn adopt(&mut self, snapshot: Snapshot<S>) {
        let (index, term) = (snapshot.index, snapshot.term);
        if self.log.term(index) != Some(term) {
            self.log = super::Log::new((index, term), snapshot.config.clone());
        }
        (self.commit, self.applied) = (index, index);
        self.store = snapshot.store.clone();
        self.snapshot = snapshot;
        self.step.restored = true;
    }

    pub(super) fn installed(&mut self, from: NodeId, index: Index, received: u64, done: bool, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(of) = leader.progress.get_mut(&from) else { return };
        of.active = true;
        let Mode::Snapshot(outgoing) = &mut of.mode else { return };
        if outgoing.of() != index {
            return;
        }
        if self.is_on_disk {
            leader.trail.keep_for(from, out.elapsed());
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
