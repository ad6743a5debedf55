//! The crate's `Storage`: a cache in memory of the records on the simulated disk.
//!
//! The crate reads a write from the cache at once. The disk makes it durable later, or loses it in a crash.

use crate::switches::Switches;
use raft::prelude::{Entry, HardState, RaftState, Snapshot, Storage};
use raft::{GetEntriesContext, StorageError};
use serde::{Deserialize, Serialize};

/// One change to the store. Recovery repeats the changes that survived.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Record {
    HardState(#[serde(with = "protobuf_text")] HardState),
    /// Replaces the entry at its index, and removes all later ones.
    Entry(#[serde(with = "protobuf_text")] Entry),
    /// Replaces the whole log.
    Snapshot(#[serde(with = "protobuf_text")] Snapshot),
}

pub struct LogStore {
    hard_state: HardState,
    snapshot: Snapshot,
    /// The entries that follow the snapshot.
    entries: Vec<Entry>,
    switches: Switches,
}

impl LogStore {
    /// An empty log. The voters never change in this example.
    pub fn new(voters: Vec<u64>, switches: Switches) -> Self {
        let mut snapshot = Snapshot::default();
        snapshot.mut_metadata().mut_conf_state().voters = voters;
        Self { hard_state: HardState::default(), snapshot, entries: Vec::new(), switches }
    }

    pub fn latest_snapshot(&self) -> &Snapshot {
        &self.snapshot
    }

    pub fn snapshot_index(&self) -> u64 {
        self.snapshot.get_metadata().index
    }

    pub fn apply(&mut self, record: &Record) {
        match record {
            Record::HardState(hard_state) => {
                self.hard_state = hard_state.clone();
                if self.switches.vote_not_stored {
                    self.hard_state.clear_vote();
                }
            }
            Record::Entry(entry) => {
                self.entries.truncate(self.position(entry.index));
                self.entries.push(entry.clone());
            }
            Record::Snapshot(snapshot) => {
                self.snapshot = snapshot.clone();
                self.entries.clear();
            }
        }
    }

    /// Replaces the entries up to `index` with a snapshot, and returns the records that now describe the whole store.
    pub fn compact(&mut self, index: u64, state: Vec<u8>) -> Vec<Record> {
        let term = self.term(index).expect("an applied entry is in the log");
        self.entries.drain(..=self.position(index));
        self.snapshot.mut_metadata().index = index;
        self.snapshot.mut_metadata().term = term;
        self.snapshot.data = state.into();

        let mut records = vec![Record::Snapshot(self.snapshot.clone())];
        records.extend(self.entries.iter().cloned().map(Record::Entry));
        records.push(Record::HardState(self.hard_state.clone()));
        records
    }

    /// The position in `entries` of an index that follows the snapshot.
    fn position(&self, index: u64) -> usize {
        (index - self.snapshot_index() - 1) as usize
    }
}

impl Storage for LogStore {
    fn initial_state(&self) -> raft::Result<RaftState> {
        let conf_state = self.snapshot.get_metadata().get_conf_state();
        Ok(RaftState::new(self.hard_state.clone(), conf_state.clone()))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> raft::Result<Vec<Entry>> {
        if low <= self.snapshot_index() {
            return Err(StorageError::Compacted.into());
        }

        let mut entries = self.entries[self.position(low)..self.position(high)].to_vec();
        raft::util::limit_size(&mut entries, max_size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> raft::Result<u64> {
        if index < self.snapshot_index() {
            return Err(StorageError::Compacted.into());
        }
        if index == self.snapshot_index() {
            return Ok(self.snapshot.get_metadata().term);
        }

        let entry = self.entries.get(self.position(index)).ok_or(StorageError::Unavailable)?;
        Ok(entry.term)
    }

    fn first_index(&self) -> raft::Result<u64> {
        Ok(self.snapshot_index() + 1)
    }

    fn last_index(&self) -> raft::Result<u64> {
        Ok(self.snapshot_index() + self.entries.len() as u64)
    }

    fn snapshot(&self, request_index: u64, _to: u64) -> raft::Result<Snapshot> {
        if self.snapshot_index() < request_index {
            return Err(StorageError::SnapshotTemporarilyUnavailable.into());
        }

        let mut snapshot = self.snapshot.clone();
        if self.switches.wrong_snapshot_term {
            snapshot.mut_metadata().term = self.hard_state.term;
        }
        Ok(snapshot)
    }
}

/// Puts the crate's protobuf types into JSON, as base64 strings.
pub mod protobuf_text {
    use base64::prelude::{BASE64_STANDARD, Engine};
    use protobuf::Message;
    use serde::{Deserialize, Deserializer, Serializer, de, ser};

    pub fn serialize<S: Serializer>(message: &impl Message, serializer: S) -> Result<S::Ok, S::Error> {
        let bytes = message.write_to_bytes().map_err(ser::Error::custom)?;
        serializer.serialize_str(&BASE64_STANDARD.encode(bytes))
    }

    pub fn deserialize<'de, D: Deserializer<'de>, M: Message>(deserializer: D) -> Result<M, D::Error> {
        let text = String::deserialize(deserializer)?;
        let bytes = BASE64_STANDARD.decode(text).map_err(de::Error::custom)?;
        M::parse_from_bytes(&bytes).map_err(de::Error::custom)
    }
}
