//! Snapshots: the state replaces the history that led to it.
//!
//! ZooKeeper takes fuzzy snapshots while transactions continue, and repairs them by replaying the log. These are exact:
//! the state after a zxid.

use super::connections::LearnerStep;
use super::message::Snapshot;
use super::{Index, Log, Out, Phase, Record, Server, Zxid, mutants};
use crate::algorithms::common::StateMachine;

/// A server keeps this many transactions before its snapshot, for followers that lag a little.
const TRAIL: Index = 16;
/// A leader keeps up to this many for followers that get a snapshot at the moment.
const LONGEST_TRAIL: Index = 10_000;

impl<S: StateMachine> Server<S> {
    /// Takes a snapshot, if enough transactions were delivered since the last one.
    pub(super) fn snapshot_if_due(&mut self, counter: Index, out: &mut Out<'_, S>) {
        if !self.options.compaction.is_due(counter.saturating_sub(self.snapshot.zxid.counter)) {
            return;
        }
        assert_eq!(counter, self.applied, "a snapshot is the state after the transaction that it names");
        let Some(zxid) = super::zxid(&self.log, counter) else { return };
        let store = self.store.snapshot(self.setup.has(&mutants::SNAPSHOT_WITHOUT_SESSIONS));
        let before = std::mem::replace(&mut self.snapshot, Snapshot { zxid, store });
        let forgotten = self.log.take_until(self.needed_from(counter).max(self.log.base().0));
        out.note("snapshot", [("epoch", zxid.epoch.into()), ("counter", counter.into())]);
        if let Some(barrier) = self.options.compaction.compact(self.records(), (before, forgotten), out) {
            self.log.written(barrier);
        }
    }

    /// The last transaction that nobody needs any more after a snapshot at a counter. A follower that gets a snapshot needs
    /// what follows it: otherwise, under load, it would need another one right after it.
    fn needed_from(&self, counter: Index) -> Index {
        let mut needed = counter.saturating_sub(TRAIL);
        if let Phase::Leading(leading) = &self.phase {
            for learner in leading.learners.values() {
                if let LearnerStep::Snapshot(_, end) = &learner.step {
                    needed = needed.min(end.counter);
                }
            }
        }
        needed.max(counter.saturating_sub(LONGEST_TRAIL))
    }

    /// The fewest records from which the server recovers its present state. The history is the last one.
    pub(super) fn records(&self) -> Vec<Record<S>> {
        let txns = self.log.from(self.snapshot.zxid.counter + 1, usize::MAX);
        vec![
            Record::Snapshot(Box::new(self.snapshot.clone())),
            Record::Accepted(self.accepted),
            Record::History { after: self.snapshot.zxid, txns, epoch: self.current },
        ]
    }

    /// A snapshot replaces the state and the history.
    pub(super) fn restore(&mut self, snapshot: Snapshot<S>) {
        let Zxid { epoch, counter } = snapshot.zxid;
        self.log = Log::new((counter, epoch), self.quorum.clone());
        (self.commit, self.applied) = (counter, counter);
        self.store = snapshot.store.clone();
        self.snapshot = snapshot;
    }
}
