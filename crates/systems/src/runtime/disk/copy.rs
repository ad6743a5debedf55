//! The copy of a log without its outdated changes.
//!
//! A large log is copied by a thread of its own, as Redis rewrites its append-only file. The old file goes on taking batches,
//! and each is also sent to that thread, which appends it to the copy. So the old file has everything until the copy replaces
//! it, and writes wait only for the last few batches and a rename. A checkpoint is written only to the copy, after
//! its commit to the database.

use super::database::Database;
use super::{LOG, NEW_LOG, scratch};
use crate::node::{LogCheckpoint, Part};
use crate::runtime::index::{Change, Index, Label, Place, put};
use crate::runtime::wal::{Scan, Wal, read_at};
use std::fs::File;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread::{self, JoinHandle};

/// A log is copied in batches of about this size, so that the copy needs no memory in proportion to it.
const BATCH_BYTES: usize = 64 << 10;
/// A sync of the old file may have to wait for all that the copy has not synced.
const MAX_UNSYNCED_BYTES: u64 = 4 << 20;

/// A log that is not installed yet.
pub(super) struct LogCopy {
    wal: Wal,
    index: Index,
    batch: Vec<u8>,
    synced: u64,
}

impl LogCopy {
    /// Copies what an index of the folder's log refers to.
    pub(super) fn of(folder: &Path, index: Index) -> io::Result<Self> {
        let mut old = File::open(folder.join(LOG))?;
        let wal = Wal::create(&folder.join(NEW_LOG))?;
        let mut copy = Self { wal, index: Index::default(), batch: Vec::new(), synced: 0 };

        let Index { life, label, roster, starts, logs, blobs, .. } = index;
        let label = Label { generation: label.generation + 1, ..label };
        for change in [Change::Start(life), Change::Starts(starts), Change::Label(label), Change::Roster(roster)] {
            put(&mut copy.batch, &change, &[]);
        }

        for (log, extents) in logs {
            let mut frames = Vec::new();
            for (start, length) in extents {
                let end = start + length;
                for at in (start..end).step_by(BATCH_BYTES) {
                    frames.extend(read_at(&mut old, at, (end - at).min(BATCH_BYTES as u64))?);
                    if frames.len() >= BATCH_BYTES {
                        copy.add_frames(log, &std::mem::take(&mut frames))?;
                    }
                }
            }
            copy.add_frames(log, &frames)?;
        }

        for (name, place) in &blobs {
            match *place {
                Place::Log((at, length)) => {
                    copy.add(&Change::Blob { name, length }, &read_at(&mut old, at, length)?)?;
                }
                Place::File(file) => copy.add(&file.change(name), &[])?,
            }
        }
        Ok(copy)
    }

    fn add_frames(&mut self, log: u32, frames: &[u8]) -> io::Result<()> {
        self.add(&Change::Log { log, replace: false, length: frames.len() as u64 }, frames)
    }

    fn add(&mut self, change: &Change<'_>, bytes: &[u8]) -> io::Result<()> {
        put(&mut self.batch, change, bytes);
        self.write_if_full()
    }

    fn write_if_full(&mut self) -> io::Result<()> {
        if self.batch.len() >= BATCH_BYTES { self.write_batch() } else { Ok(()) }
    }

    fn write_batch(&mut self) -> io::Result<()> {
        let at = self.wal.append(&self.batch)?;
        self.index.add(at, &self.batch)?;
        self.batch.clear();

        if self.wal.len() > self.synced + MAX_UNSYNCED_BYTES {
            self.wal.sync()?;
            self.synced = self.wal.len();
        }
        Ok(())
    }

    fn add_checkpoint(&mut self, checkpoint: LogCheckpoint) -> io::Result<()> {
        drop(checkpoint.garbage);
        let frames: Vec<Vec<u8>> = checkpoint.records.into_iter().map(|encode| encode()).collect();
        checkpoint.encoded_bytes.store(frames.iter().map(Vec::len).sum(), Ordering::Relaxed);

        // The copy counts only as a whole, so the replacement need not be one batch.
        let log = checkpoint.log.number();
        self.add(&Change::Log { log, replace: true, length: 0 }, &[])?;
        frames.iter().flat_map(|frame| frame.chunks(BATCH_BYTES)).try_for_each(|piece| self.add_frames(log, piece))
    }

    fn catch_up(&mut self, backlog: &Receiver<Addition>) -> io::Result<()> {
        backlog.try_iter().try_for_each(|addition| match addition {
            Addition::Checkpoint(checkpoint) => self.add_checkpoint(checkpoint),
            Addition::Batch(batch) => {
                self.batch.extend(batch);
                self.write_if_full()
            }
        })
    }

    pub(super) fn finish(mut self) -> io::Result<(Wal, Index)> {
        self.write_batch()?;
        // These files were deleted when the old log got the same batches.
        self.index.unused.clear();
        Ok((self.wal, self.index))
    }
}

/// What has happened since a copy began.
enum Addition {
    Batch(Vec<u8>),
    Checkpoint(LogCheckpoint),
}

/// A copy that another thread is making. If that has failed, additions are lost, and [`Self::finish`] returns its error.
pub(super) struct BackgroundCopy {
    additions: Sender<Addition>,
    /// The logs that have a checkpoint in this copy.
    replaced: Vec<Part>,
    thread: JoinHandle<io::Result<(LogCopy, Receiver<Addition>)>>,
}

impl BackgroundCopy {
    /// Begins to copy the folder's log, which ends at `end` now.
    pub(super) fn start(
        folder: &Path,
        end: u64,
        mut checkpoint: Option<LogCheckpoint>,
        database: Option<Arc<Database>>,
    ) -> io::Result<Self> {
        let folder = folder.to_owned();
        let replaced = checkpoint.iter().map(|checkpoint| checkpoint.log).collect();
        let (additions, backlog) = channel();

        let thread = thread::Builder::new().spawn(move || {
            let commit = checkpoint.as_mut().and_then(|checkpoint| checkpoint.commit.take());
            if let Some((database, commit)) = database.zip(commit) {
                database.commit(commit)?;
            }
            if let Some(spill) = checkpoint.as_mut().and_then(|checkpoint| checkpoint.spill.take()) {
                scratch::write(spill, &folder);
            }

            let mut index = index_until(&folder, end)?;
            if let Some(checkpoint) = &checkpoint {
                index.logs.remove(&checkpoint.log.number());
            }

            let mut copy = LogCopy::of(&folder, index)?;
            if let Some(checkpoint) = checkpoint {
                copy.add_checkpoint(checkpoint)?;
            }
            copy.catch_up(&backlog)?;
            copy.wal.sync()?;
            Ok((copy, backlog))
        })?;
        Ok(Self { additions, replaced, thread })
    }

    pub(super) fn add_batch(&self, batch: &[u8]) {
        let _ = self.additions.send(Addition::Batch(batch.to_vec()));
    }

    /// Skips a second checkpoint of the same log: if they come faster than they are written, the copy would never end.
    pub(super) fn add_checkpoint(&mut self, checkpoint: LogCheckpoint) {
        if self.replaced.contains(&checkpoint.log) {
            return drop_in_background(checkpoint);
        }
        self.replaced.push(checkpoint.log);
        let _ = self.additions.send(Addition::Checkpoint(checkpoint));
    }

    pub(super) fn has_caught_up(&self) -> bool {
        self.thread.is_finished()
    }

    /// Waits for the thread, and adds what came after its end.
    pub(super) fn finish(self) -> io::Result<LogCopy> {
        let (mut copy, backlog) =
            self.thread.join().map_err(|_| io::Error::other("the copy of the log panicked"))??;
        copy.catch_up(&backlog)?;
        Ok(copy)
    }
}

/// Reads the index from the file, because writes would have to wait while the folder's own index is cloned.
fn index_until(folder: &Path, end: u64) -> io::Result<Index> {
    let mut index = Index::default();
    let file = File::open(folder.join(LOG))?;
    let scan = Scan::of(file, |at, batch| if at < end { index.add(at, batch) } else { Ok(()) })?;
    if scan.end < end {
        return Err(io::Error::other(format!("{LOG} is damaged at byte {}", scan.end)));
    }
    Ok(index)
}

/// If no thread can be started, the caller frees the value.
pub(super) fn drop_in_background(value: impl Send + 'static) {
    let _ = thread::Builder::new().spawn(move || drop(value));
}
