//! The database in which a real server may keep its state, as a node sees it.
//!
//! A node reads from a [`TableVersion`], which never changes. It collects its writes in memory, and hands them to its environment as a
//! [`Commit`], which yields the next version of the table. The *root* of the database names the table that a restart finds, and
//! describes it with a record of the node.

#![cfg_attr(not(feature = "serve"), allow(dead_code, reason = "only real servers have a database"))]

use std::fmt::Debug;
use std::ops::Bound;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

/// One version of an ordered map on disk. A read that fails ends the step like a panic, so the node halts without its effects.
pub trait TableVersion: Debug + Send + Sync {
    /// All versions of a table have the same id.
    fn id(&self) -> u64;

    fn get(&self, key: &str) -> Option<Vec<u8>>;

    fn rows(&self, start: Bound<&str>) -> Box<dyn Iterator<Item = (String, Vec<u8>)> + '_>;
}

/// What a database has when its node starts.
#[derive(Clone, Debug)]
pub enum StoredState {
    Empty,
    Root { record: Vec<u8>, table: Arc<dyn TableVersion> },
}

/// The new value of a key; `None` deletes it.
pub type RowChange = (String, Option<Vec<u8>>);

/// Receives the version of a table that includes a commit, once that is durable.
pub type Committed = Arc<OnceLock<Arc<dyn TableVersion>>>;

/// Changes of one table, which are written atomically. All other tables but that of the root are deleted.
pub struct Commit {
    /// The table is created if there is none with this id.
    pub(crate) table: u64,
    /// Only the thread that writes them encodes them.
    pub(crate) changes: Box<dyn FnOnce() -> Vec<RowChange> + Send + Sync>,
    /// Makes this table the root, with this record.
    pub(crate) root: Option<Vec<u8>>,
    pub(crate) committed: Committed,
}

/// Numbered blocks in a file beside the database. A restart loses them, and their reader has to verify them.
pub trait ScratchFile: Debug + Send + Sync {
    /// The last block whose number is at most this one; `None` if it can't be read.
    fn block(&self, number: u64) -> Option<Vec<u8>>;

    fn bytes(&self) -> u64;

    /// The size that the database had when this file was written.
    fn database_bytes(&self) -> u64;
}

/// Receives the file of a [`Spill`], or `None` if it could not be written.
pub type Spilled = Arc<OnceLock<Option<Box<dyn ScratchFile>>>>;

/// Blocks with ascending numbers. Only the thread that writes them encodes them.
type Blocks = Box<dyn Iterator<Item = (u64, Vec<u8>)> + Send>;

/// Data that a node moves from memory to a [`ScratchFile`].
pub struct Spill {
    /// The mutex keeps `Effects` `Sync`.
    blocks: Mutex<Blocks>,
    file: Spilled,
}

impl Spill {
    pub(crate) fn new(blocks: impl Iterator<Item = (u64, Vec<u8>)> + Send + 'static, file: Spilled) -> Self {
        Self { blocks: Mutex::new(Box::new(blocks)), file }
    }

    pub(crate) fn write_with(self, write: impl FnOnce(Blocks) -> Option<Box<dyn ScratchFile>>) {
        let file = write(self.blocks.into_inner().unwrap_or_else(PoisonError::into_inner));
        self.file.get_or_init(|| file);
    }
}
