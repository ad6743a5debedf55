//! The master's state: the versions of all files, the chunks of each, and which servers have a copy of them.

use crate::algorithms::common::StateMachine;
use crate::node::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Identifies a chunk: the client that wrote it, and a number that grows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ChunkId(pub u16, pub u64);

/// A piece of a file. Its content never changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chunk {
    pub id: ChunkId,
    pub length: u32,
    /// The servers that have a copy.
    pub servers: Vec<NodeId>,
}

/// The present version of a file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct File {
    /// No other version of any file has this number; 0 if the file does not exist.
    pub version: u64,
    pub chunks: Vec<Chunk>,
}

/// A change of the state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// A client replaces a file; `None` deletes it. With a `base`, this happens only if the file has that version.
    File { name: String, base: Option<u64>, chunks: Option<Vec<Chunk>> },
    /// A server has a copy of a chunk, or has it no longer.
    Copy { id: ChunkId, server: NodeId, present: bool },
}

/// The response to a request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// The change is made.
    #[default]
    Done,
    /// The file has another version than the change is based on. Nothing has changed.
    Conflict,
    /// The present version of a file.
    Opened(File),
}

/// The state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Names {
    files: BTreeMap<String, File>,
    /// The number of the last version of any file.
    version: u64,
    /// By client: the last of its chunks that was ever part of a file.
    written: BTreeMap<u16, u64>,
}

impl Names {
    /// The present version of a file.
    pub fn file(&self, name: &str) -> File {
        self.files.get(name).cloned().unwrap_or_default()
    }

    /// The chunks of all files.
    pub fn chunks(&self) -> impl Iterator<Item = &Chunk> {
        self.files.values().flat_map(|file| &file.chunks)
    }

    /// The chunks that no file has. Those that no file had so far are not among them: their client may still be writing.
    /// A client's writes are committed in their order, so none of the others can become part of a file again.
    pub fn garbage(&self, stored: &BTreeSet<ChunkId>, unless_written: bool) -> Vec<ChunkId> {
        let used: BTreeSet<ChunkId> = self.chunks().map(|chunk| chunk.id).collect();
        let over = |id: &ChunkId| !unless_written || self.written.get(&id.0).is_some_and(|last| id.1 <= *last);
        stored.difference(&used).copied().filter(over).collect()
    }

    fn change(&mut self, name: &str, base: Option<u64>, chunks: Option<&Vec<Chunk>>) -> Answer {
        let present = self.file(name);
        if base.is_some_and(|base| base != present.version) {
            return Answer::Conflict;
        }
        self.version += 1;
        let Some(chunks) = chunks else {
            self.files.remove(name);
            return Answer::Done;
        };
        for ChunkId(client, number) in chunks.iter().map(|chunk| chunk.id) {
            let last = self.written.entry(client).or_default();
            *last = number.max(*last);
        }
        // Chunks that stay may have been copied since the client opened the file.
        let known = |chunk: &Chunk| present.chunks.iter().find(|known| known.id == chunk.id).unwrap_or(chunk).clone();
        let file = File { version: self.version, chunks: chunks.iter().map(known).collect() };
        self.files.insert(name.to_owned(), file);
        Answer::Done
    }
}

impl StateMachine for Names {
    type Command = Change;
    type Query = String;
    type Answer = Answer;

    fn apply(&mut self, change: &Change) -> Answer {
        match change {
            Change::File { name, base, chunks } => return self.change(name, *base, chunks.as_ref()),
            Change::Copy { id, server, present } => {
                let all = self.files.values_mut().flat_map(|file| &mut file.chunks);
                for chunk in all.filter(|chunk| chunk.id == *id) {
                    chunk.servers.retain(|known| known != server);
                    chunk.servers.extend(present.then_some(*server));
                }
            }
        }
        Answer::Done
    }

    fn query(&self, name: &String) -> Answer {
        Answer::Opened(self.file(name))
    }

    fn size(change: &Change) -> usize {
        match change {
            Change::File { name, chunks, .. } => name.len() + 32 * chunks.as_ref().map_or(0, Vec::len),
            Change::Copy { .. } => 16,
        }
    }

    fn query_size(name: &String) -> usize {
        name.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_needs_its_base_and_leaves_garbage() {
        let chunk = |number| Chunk { id: ChunkId(7, number), length: 1, servers: vec![NodeId(0)] };
        let change = |base, numbers: &[u64]| {
            let chunks = Some(numbers.iter().copied().map(chunk).collect());
            Change::File { name: "f".to_owned(), base, chunks }
        };
        let mut names = Names::default();
        assert_eq!(names.apply(&change(Some(1), &[1])), Answer::Conflict);
        assert_eq!(names.apply(&change(Some(0), &[1, 2])), Answer::Done);
        names.apply(&Change::Copy { id: ChunkId(7, 1), server: NodeId(2), present: true });
        assert_eq!(names.apply(&change(Some(1), &[1, 4])), Answer::Done);
        assert_eq!(names.chunks().map(|chunk| chunk.servers.len()).collect::<Vec<_>>(), [2, 1]);
        let stored = (1..=6).map(|number| ChunkId(7, number)).collect();
        assert_eq!(names.garbage(&stored, true), [ChunkId(7, 2), ChunkId(7, 3)]);
        assert_eq!(names.garbage(&stored, false).len(), 4);
        assert_eq!(names.apply(&Change::File { name: "f".to_owned(), base: None, chunks: None }), Answer::Done);
        assert_eq!(names.query(&"f".to_owned()), Answer::Opened(File::default()));
    }
}
