//! A server's folder: the logs of its protocols and its blobs, as changes in one [write-ahead log](super::wal).
//!
//! One thread owns it. All persists that arrive while it writes a batch go into the next one (group commit). When the
//! file is mostly outdated, the rest is [copied](copy) to a new one. Large blobs are files of their own in `blobs/`, and the
//! state may be in a [`database`].

mod copy;
mod database;
mod open;
mod scratch;
#[cfg(test)]
mod tests;

pub(super) use open::Claim;

use super::index::{BlobFile, Change, Index, Place, put};
use super::roster::Roster;
use super::wal::Wal;
use crate::node::database::StoredState;
use crate::node::host::{DiskWrite, NewWrite};
use crate::node::{Barrier, LogCheckpoint, Stamp, Urgency};
use causet_formats::durable::{EndMark, sync_folder};
use copy::{BackgroundCopy, LogCopy, drop_in_background};
use database::Database;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::Duration;
use tokio::sync::oneshot;

/// The names in a folder.
const LOG: &str = "log";
const NEW_LOG: &str = "log.new";
const MARK: &str = "log.end";
const BLOBS: &str = "blobs";
/// A blob of this size gets a file of its own.
const LARGE: usize = 16 << 10;
/// The log may have this many outdated bytes, and as many as it needs.
const SPARE: u64 = 2 << 20;
/// After this time without a write, an empty batch shows that the last one was complete.
const IDLE: Duration = Duration::from_millis(200);

/// What the engine asks of the disk, in order.
pub(super) enum Job {
    /// A persist, with its event and clocks if spans are made.
    Write(NewWrite, Option<(u64, Stamp)>),
    Load(String),
    Checkpoint(LogCheckpoint),
    /// Adds to the roster, and says when that is durable.
    Remember(Roster, oneshot::Sender<()>),
}

/// What the disk has done.
pub(super) enum Done {
    /// All persists up to the barrier are durable; those since the last time had this many bytes.
    Durable(Barrier, usize),
    Blob(String, Option<Vec<u8>>),
    Failed(String),
}

/// The number of bytes in a persist.
pub(super) fn weight(write: &DiskWrite) -> usize {
    match write {
        DiskWrite::Log { frames, .. } => frames.iter().map(|frame| frame.len()).sum(),
        DiskWrite::Blob { name, bytes } => name.len() + bytes.as_ref().map_or(0, Vec::len),
    }
}

/// The text of an error. That of the system does not say which limit a file has exceeded.
pub(super) fn describe(error: &io::Error) -> String {
    match error.kind() {
        io::ErrorKind::FileTooLarge => {
            format!("{error}: it has reached the file size limit of the process (`ulimit -f`) or of the file system")
        }
        _ => error.to_string(),
    }
}

/// An open folder.
pub(super) struct Folder {
    path: PathBuf,
    /// Keeps other processes out.
    _lock: File,
    wal: Wal,
    /// `None` until the log that it will describe is installed.
    mark: Option<EndMark>,
    index: Index,
    last_file: u64,
    copying: Option<BackgroundCopy>,
    database: Option<Arc<Database>>,
}

impl Folder {
    pub(super) fn index(&self) -> &Index {
        &self.index
    }

    /// The frames of all logs, and the names of all blobs.
    pub(super) fn contents(&mut self) -> io::Result<(Vec<u8>, Vec<String>)> {
        let mut frames = Vec::new();
        for (at, length) in self.index.logs.values().flatten() {
            frames.extend(self.wal.read(*at, *length)?);
        }
        Ok((frames, self.index.blobs.keys().cloned().collect()))
    }

    /// `None` without a database.
    pub(super) fn stored_state(&self) -> io::Result<Option<StoredState>> {
        self.database.as_ref().map(Database::stored_state).transpose()
    }

    /// The id of the folder in a name proves whose the file is.
    fn path_of(&self, BlobFile { number, checksum }: BlobFile) -> PathBuf {
        let prefix = checksum.map(|_| format!("{:016x}-", self.index.label.folder)).unwrap_or_default();
        self.path.join(BLOBS).join(format!("{prefix}{number}"))
    }

    /// A blob that can't be read or is damaged counts as missing: its reader has to expect that of any disk.
    fn load(&mut self, name: &str) -> Option<Vec<u8>> {
        match *self.index.blobs.get(name)? {
            Place::Log((at, length)) => self.wal.read(at, length).ok(),
            Place::File(file) => {
                let bytes = fs::read(self.path_of(file)).ok()?;
                file.checksum.is_none_or(|checksum| checksum == crc32c::crc32c(&bytes)).then_some(bytes)
            }
        }
    }

    fn set_mark(&mut self) -> io::Result<()> {
        let position = self.position();
        self.mark.as_mut().map_or(Ok(()), |mark| mark.set(position))
    }

    fn sync_mark(&self) -> io::Result<()> {
        self.mark.as_ref().map_or(Ok(()), EndMark::sync)
    }

    fn commit(&mut self, batch: &[u8]) -> io::Result<()> {
        let at = self.wal.append(batch)?;
        self.wal.sync()?;
        self.index.add(at, batch)?;
        // The loss of an empty batch is no reason to refuse a log.
        if !batch.is_empty() {
            self.set_mark()?;
            if let Some(copying) = &self.copying {
                copying.add_batch(batch);
            }
        }
        for file in std::mem::take(&mut self.index.unused) {
            // What stays is removed or reported at the next start.
            let _ = fs::remove_file(self.path_of(file));
        }
        Ok(())
    }

    fn remember(&mut self, more: &Roster) -> io::Result<()> {
        let (mut roster, mut batch) = (self.index.roster.clone(), Vec::new());
        roster.update(more);
        if roster == self.index.roster {
            return Ok(());
        }
        put(&mut batch, &Change::Roster(roster), &[]);
        self.commit(&batch)
    }

    /// Makes persists durable, as one batch.
    fn write(&mut self, writes: &[NewWrite], traced: Option<(u64, Stamp)>) -> io::Result<()> {
        let (mut batch, files) = (Vec::new(), self.last_file);
        let appends_to = |write: &NewWrite| match write.data {
            DiskWrite::Log { log, replace: false, .. } => Some(log),
            _ => None,
        };
        for group in writes.chunk_by(|one, next| appends_to(one).is_some() && appends_to(one) == appends_to(next)) {
            match &group[0].data {
                DiskWrite::Log { log, replace, .. } => {
                    let length = group.iter().map(|write| weight(&write.data) as u64).sum();
                    put(&mut batch, &Change::Log { log: log.number(), replace: *replace, length }, &[]);
                    for write in group {
                        if let DiskWrite::Log { frames, .. } = &write.data {
                            frames.iter().for_each(|frame| batch.extend_from_slice(frame));
                        }
                    }
                }
                DiskWrite::Blob { name, bytes: None } => put(&mut batch, &Change::NoBlob { name }, &[]),
                DiskWrite::Blob { name, bytes: Some(bytes) } if bytes.len() < LARGE => {
                    put(&mut batch, &Change::Blob { name, length: bytes.len() as u64 }, bytes);
                }
                DiskWrite::Blob { name, bytes: Some(bytes) } => {
                    self.last_file += 1;
                    let place = BlobFile { number: self.last_file, checksum: Some(crc32c::crc32c(bytes)) };
                    let mut file = File::create(self.path_of(place))?;
                    file.write_all(bytes)?;
                    file.sync_data()?;
                    put(&mut batch, &place.change(name), &[]);
                }
            }
        }
        if files != self.last_file {
            sync_folder(&self.path.join(BLOBS))?;
        }
        if let Some((event, stamp)) = traced {
            put(&mut batch, &Change::Traced(event, stamp), &[]);
        }
        self.commit(&batch)
    }

    /// Copies what still counts to a new log, if that is less than half. Installs a copy that has caught up.
    fn compact(&mut self) -> io::Result<()> {
        match &self.copying {
            Some(copying) if copying.has_caught_up() => self.finish_copy(),
            Some(_) => Ok(()),
            None if self.wal.len() <= 2 * self.index.live + SPARE => Ok(()),
            None if self.index.live <= SPARE => self.rewrite(),
            None => self.start_copy(None),
        }
    }

    fn checkpoint(&mut self, checkpoint: LogCheckpoint) -> io::Result<()> {
        let is_awaited = checkpoint.urgency == Urgency::Awaited;
        let may_be_skipped = !is_awaited && checkpoint.commit.is_none();
        if let Some(copying) = self.copying.as_mut().filter(|copying| may_be_skipped && !copying.has_caught_up()) {
            copying.add_checkpoint(checkpoint);
            return Ok(());
        }

        // While the previous commit is written, later persists wait. That limits the changes that a node has in memory.
        self.finish_copy()?;
        self.start_copy(Some(checkpoint))?;
        if is_awaited { self.finish_copy() } else { Ok(()) }
    }

    fn start_copy(&mut self, checkpoint: Option<LogCheckpoint>) -> io::Result<()> {
        self.copying = Some(BackgroundCopy::start(&self.path, self.wal.len(), checkpoint, self.database.clone())?);
        Ok(())
    }

    fn finish_copy(&mut self) -> io::Result<()> {
        let Some(copying) = self.copying.take() else { return Ok(()) };
        let copy = copying.finish()?;

        // The blocks of the old file are freed when its last handle is closed, which takes long.
        let old_file = cfg!(unix).then(|| File::open(self.path.join(LOG)));
        let old_index = std::mem::take(&mut self.index);
        self.install(copy)?;
        drop_in_background((old_file, old_index));
        Ok(())
    }

    /// Copies the log while all jobs wait.
    fn rewrite(&mut self) -> io::Result<()> {
        let copy = LogCopy::of(&self.path, std::mem::take(&mut self.index))?;
        self.install(copy)
    }

    fn install(&mut self, copy: LogCopy) -> io::Result<()> {
        // This closes the old file first: some systems don't replace a file that is open.
        (self.wal, self.index) = copy.finish()?;
        self.wal.install(&self.path.join(NEW_LOG), &self.path.join(LOG))?;
        self.set_mark()
    }

    /// Makes the collected persists durable, and reports that.
    fn flush(
        &mut self,
        writes: &mut Vec<NewWrite>,
        traced: Option<(u64, Stamp)>,
        done: &dyn Fn(Done),
    ) -> io::Result<()> {
        if let Some(last) = writes.last() {
            self.write(writes, traced)?;
            done(Done::Durable(last.barrier, writes.iter().map(|write| weight(&write.data)).sum()));
        }
        writes.clear();
        Ok(())
    }

    /// Does jobs until there are no more senders. After a failure it is unknown what is on the disk, so nothing follows.
    pub(super) fn work(mut self, jobs: &Receiver<Vec<Job>>, done: &dyn Fn(Done)) {
        if let Err(error) = self.work_on(jobs, done) {
            done(Done::Failed(format!("can't write to {}: {}", self.path.display(), describe(&error))));
        }
        // No thread may write to the folder once its lock is released.
        drop(self.copying.take().map(BackgroundCopy::finish));
    }

    fn work_on(&mut self, jobs: &Receiver<Vec<Job>>, done: &dyn Fn(Done)) -> io::Result<()> {
        loop {
            let first = match jobs.recv_timeout(IDLE) {
                Ok(first) => first,
                Err(reason) => {
                    match reason {
                        RecvTimeoutError::Timeout => self.compact()?,
                        RecvTimeoutError::Disconnected => self.finish_copy()?,
                    }
                    self.commit(&[])?;
                    self.sync_mark()?;
                    if self.copying.is_some() {
                        continue;
                    }
                    let Some(first) = jobs.recv().ok().filter(|_| reason == RecvTimeoutError::Timeout) else {
                        return Ok(());
                    };
                    first
                }
            };
            let (mut writes, mut loads, mut traced) = (Vec::new(), Vec::new(), None);
            for job in first.into_iter().chain(jobs.try_iter().flatten()) {
                match job {
                    Job::Write(write, clocks) => {
                        writes.push(write);
                        traced = clocks.or(traced);
                    }
                    Job::Load(name) => loads.push(name),
                    Job::Checkpoint(checkpoint) => {
                        self.flush(&mut writes, traced.take(), done)?;
                        self.checkpoint(checkpoint)?;
                    }
                    Job::Remember(roster, saved) => {
                        self.remember(&roster)?;
                        let _ = saved.send(());
                    }
                }
            }
            self.flush(&mut writes, traced, done)?;
            for name in loads {
                let bytes = self.load(&name);
                done(Done::Blob(name, bytes));
            }
            self.compact()?;
        }
    }
}
