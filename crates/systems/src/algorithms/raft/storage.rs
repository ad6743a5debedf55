//! The state on disk. The log stays the authority: the database has the state after some index, and the log has all that follows.
//!
//! A snapshot commits the keys that changed since the last one, and becomes the root of the database. Only then is the log
//! replaced, by one whose snapshot has no keys. After a crash between the two, the database is ahead of the log, like a snapshot
//! that a leader has sent.
//!
//! A snapshot that arrives is committed bit by bit to a table of its own, which becomes the root with the last piece.
//!
//! The rows of keys that have expired together are [swept](Keyspace::sweep) by each server on its own, between its other steps.

use super::{Out, Server, Snapshot};
use crate::algorithms::common::StateMachine;
use crate::algorithms::common::keyspace::{Keyspace, MAX_DELETIONS};
use crate::node::database::{Commit, StoredState};
use crate::node::{MILLISECOND, Timer, codec};

/// Changes are committed once they take this much memory. The more a commit has, the more of them share an inner page of the B-tree.
const MAX_CHANGED_BYTES: usize = 32 << 20;
/// The keys of a snapshot arrive in order, and share their pages anyway.
const MAX_ARRIVED_BYTES: usize = 8 << 20;

/// Precedes the root of a database with rows of expired keys. Releases that would take those for live ones can't decode it.
const HAS_EXPIRED_ROWS: &[u8] = b"#expired";

const OUTDATED: &str = "state.redb is missing or older than the log, so data that was durable is lost; in a cluster, start with \
                        --rebuild and an empty folder, and otherwise restore the folder from a backup";

impl<S: StateMachine> Server<S> {
    /// Whether the keys are in a database.
    pub(crate) fn is_on_disk(&self) -> bool {
        self.is_on_disk
    }

    /// Takes the state from the database, if there is one, after the log has been read. Returns why the server can't start.
    pub(super) fn open_database(&mut self, out: &mut Out<'_, S>) -> Result<(), &'static str> {
        let Some(stored) = out.stored_state() else { return Ok(()) };
        self.is_on_disk = true;
        self.options.compaction.keep_state_on_disk();

        let StoredState::Root { record, table } = stored else {
            return if self.snapshot.index == 0 { Ok(()) } else { Err(OUTDATED) };
        };
        let mut snapshot: Snapshot<S> = decode_root(&record).ok_or("state.redb is corrupt")?;
        if snapshot.index < self.snapshot.index {
            return Err(OUTDATED);
        }

        if let Some(keyspace) = snapshot.store.data.keyspace() {
            *keyspace = Keyspace::stored_in(&table);
        }
        let is_ahead = snapshot.index > self.snapshot.index;
        self.adopt(snapshot);
        if is_ahead {
            // Entries that contradict the snapshot must not come back with the next start.
            out.rewrite(self.records());
        }
        Ok(())
    }

    /// Whether a snapshot is due because the changed keys take much memory, or to rid the database of the last expired rows.
    pub(super) fn is_commit_due(&mut self) -> bool {
        if !self.is_on_disk {
            return false;
        }

        let Some(keyspace) = self.store.data.keyspace() else { return false };
        let had_expired_rows = self.snapshot.store.data.keyspace().is_some_and(|stored| stored.has_expired_rows());
        keyspace.changed_bytes() >= MAX_CHANGED_BYTES || had_expired_rows && !keyspace.has_expired_rows()
    }

    /// A sweep waits for the last commit, since its deletions stay in memory until the next one. It also waits for a snapshot
    /// that is arriving, which that commit would discard.
    fn may_sweep(&mut self) -> bool {
        self.store.data.keyspace().is_some_and(|keyspace| keyspace.has_expired_rows() && !keyspace.is_committing())
            && self.incoming.partial().is_none()
    }

    pub(super) fn schedule_sweep(&mut self, out: &mut Out<'_, S>) {
        if !self.is_sweep_scheduled && self.may_sweep() {
            self.is_sweep_scheduled = true;
            out.set_timer(Timer::new("sweep"), MILLISECOND);
        }
    }

    pub(super) fn sweep(&mut self, out: &mut Out<'_, S>) {
        self.is_sweep_scheduled = false;
        if self.may_sweep()
            && let Some(keyspace) = self.store.data.keyspace()
        {
            keyspace.sweep(MAX_DELETIONS);
            self.snapshot_if_due(self.applied, out);
        }
    }

    /// Begins to commit the present state, which the caller makes the snapshot.
    pub(super) fn freeze_state(&mut self, out: &mut Out<'_, S>) -> Option<Commit> {
        let keyspace = self.store.data.keyspace().filter(|_| self.is_on_disk)?;
        // The commit deletes the table of a snapshot that is arriving.
        self.incoming = Default::default();
        Some(keyspace.freeze(out.random()))
    }

    /// Lets a commit make the snapshot the root of the database.
    pub(super) fn as_root(&self, commit: Commit) -> Commit {
        let mut frozen = self.snapshot.store.data.clone();
        let has_expired_rows = frozen.keyspace().is_some_and(|keyspace| keyspace.has_expired_rows());
        let mut record = if has_expired_rows { HAS_EXPIRED_ROWS.to_vec() } else { Vec::new() };
        record.extend(codec::encode(&self.stored_snapshot()));
        Commit { root: Some(record), ..commit }
    }

    /// The snapshot without the keys that are in the database.
    pub(super) fn stored_snapshot(&self) -> Snapshot<S> {
        let mut snapshot = self.snapshot.clone();
        if let Some(keyspace) = snapshot.store.data.keyspace().filter(|_| self.is_on_disk) {
            *keyspace = Keyspace::default();
        }
        snapshot
    }

    /// Commits the keys of an arriving snapshot, if they are many. The acknowledgment of a piece waits for that, and so limits them.
    pub(super) fn commit_arrived_keys(&mut self, out: &mut Out<'_, S>) {
        let keyspace = self.incoming.partial().and_then(|snapshot| snapshot.store.data.keyspace());
        if let Some(keyspace) =
            keyspace.filter(|keyspace| self.is_on_disk && keyspace.changed_bytes() >= MAX_ARRIVED_BYTES)
        {
            let commit = keyspace.freeze(out.random());
            out.rewrite_in_background(self.options.compaction.checkpoint(self.records(), Some(commit), ()));
        }
    }

    /// Frees the keys that are on disk by now.
    pub(super) fn release_committed_keys(&mut self) {
        if !self.is_on_disk {
            return;
        }

        let arriving = self.incoming.partial().map(|snapshot| &mut snapshot.store);
        for store in [&mut self.store, &mut self.snapshot.store].into_iter().chain(arriving) {
            store.data.keyspace().into_iter().for_each(Keyspace::release_committed);
        }
    }
}

fn decode_root<S: StateMachine>(record: &[u8]) -> Option<Snapshot<S>> {
    let frame = record.strip_prefix(HAS_EXPIRED_ROWS).unwrap_or(record);
    codec::decode(frame).ok().map(|(snapshot, _)| snapshot)
}

#[cfg(all(test, feature = "serve"))]
mod tests {
    use super::*;
    use crate::algorithms::common::multi_key::{MultiKv, Update};
    use crate::algorithms::common::syntax::parse_step;
    use crate::algorithms::common::transaction::Transaction;
    use crate::node::{Cluster, NodeId, Random, Setup};

    #[test]
    fn earlier_releases_can_decode_a_root_only_without_expired_rows() {
        let mut random = Random::new(1);
        let mut data = MultiKv::default();
        data.0.freeze(&mut random);
        let set = |key: usize| parse_step(&["SET", &key.to_string(), "1", "PXAT", "10"].map(str::to_owned)).unwrap();
        let sets = Transaction { now_ms: 0, steps: (0..=MAX_DELETIONS).map(set).collect() };
        data.apply(&(String::new(), Update::Exec(sets)));
        data.apply(&data.expiry(0..11).unwrap());

        let setup = Setup { me: NodeId(0), cluster: Cluster::new(1, 0), mutant: None, options: Vec::new() };
        let mut server = Server::<MultiKv>::new(&setup);
        server.is_on_disk = true;
        for is_swept in [false, true] {
            server.snapshot.store.data = data.clone();
            let record = server.as_root(data.clone().0.freeze(&mut random)).root.unwrap();

            assert_eq!(decode_root(&record), Some(server.stored_snapshot()));
            assert_eq!(codec::decode::<Snapshot<MultiKv>>(&record).is_ok(), is_swept);
            data.0.sweep(2 * MAX_DELETIONS);
        }
    }
}
