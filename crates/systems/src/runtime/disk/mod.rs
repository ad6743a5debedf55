//! A server's folder: the logs of its protocols and its blobs, as changes in one [write-ahead log](super::wal).
//!
//! One thread owns it. All persists that arrive while it writes a batch go into the next one (group commit). When the
//! file is mostly outdated, the rest is copied to a new one. Large blobs are files of their own in `blobs/`.

mod open;
#[cfg(test)]
mod tests;

pub(super) use open::Claim;

use super::index::{BlobFile, Change, Index, Label, Place, put};
use super::roster::Roster;
use super::wal::Wal;
use crate::durable::{EndMark, sync_folder};
use crate::node::host::{DiskWrite, NewWrite};
use crate::node::{Barrier, Stamp};
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::PathBuf;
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
/// A log is copied in batches of about this size, so that the copy needs no memory in proportion to it.
const PIECE: usize = 64 << 10;
/// After this time without a write, an empty batch shows that the last one was complete.
const IDLE: Duration = Duration::from_millis(200);

/// What the engine asks of the disk, in order.
pub(super) enum Job {
    /// A persist, with its event and clocks if spans are made.
    Write(NewWrite, Option<(u64, Stamp)>),
    Load(String),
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

    /// Copies what still counts to a new log, if that is less than half.
    fn compact(&mut self) -> io::Result<()> {
        if self.wal.len() <= 2 * self.index.live + SPARE { Ok(()) } else { self.rewrite() }
    }

    fn rewrite(&mut self) -> io::Result<()> {
        let new = self.path.join(NEW_LOG);
        let mut old = std::mem::replace(&mut self.wal, Wal::create(&new)?);
        let Index { life, label, roster, starts, logs, blobs, .. } = std::mem::take(&mut self.index);
        let (label, mut batch) = (Label { generation: label.generation + 1, ..label }, Vec::new());
        for change in [Change::Start(life), Change::Starts(starts), Change::Label(label), Change::Roster(roster)] {
            put(&mut batch, &change, &[]);
        }
        for (log, extents) in logs {
            let mut frames = Vec::new();
            for (mut at, mut left) in extents {
                while left > 0 {
                    let length = left.min(PIECE as u64);
                    frames.extend(old.read(at, length)?);
                    (at, left) = (at + length, left - length);
                    if frames.len() >= PIECE {
                        self.copy_frames(&mut batch, log, &mut frames)?;
                    }
                }
            }
            self.copy_frames(&mut batch, log, &mut frames)?;
        }
        for (name, place) in &blobs {
            match *place {
                Place::Log((at, length)) => {
                    self.copy(&mut batch, &Change::Blob { name, length }, &old.read(at, length)?)
                }
                Place::File(file) => self.copy(&mut batch, &file.change(name), &[]),
            }?;
        }
        // Some systems don't replace a file that is open.
        drop(old);
        let at = self.wal.append(&batch)?;
        self.index.add(at, &batch)?;
        self.wal.install(&new, &self.path.join(LOG))?;
        self.set_mark()
    }

    fn copy_frames(&mut self, batch: &mut Vec<u8>, log: u32, frames: &mut Vec<u8>) -> io::Result<()> {
        self.copy(batch, &Change::Log { log, replace: false, length: frames.len() as u64 }, &std::mem::take(frames))
    }

    /// Adds a change to a log that is not installed yet, and writes the batch when it is full.
    fn copy(&mut self, batch: &mut Vec<u8>, change: &Change<'_>, bytes: &[u8]) -> io::Result<()> {
        put(batch, change, bytes);
        if batch.len() >= PIECE {
            let at = self.wal.append(batch)?;
            self.index.add(at, batch)?;
            batch.clear();
        }
        Ok(())
    }

    /// Does jobs until there are no more senders. After a failure it is unknown what is on the disk, so nothing follows.
    pub(super) fn work(mut self, jobs: &Receiver<Vec<Job>>, done: &dyn Fn(Done)) {
        if let Err(error) = self.work_on(jobs, done) {
            done(Done::Failed(format!("can't write to {}: {error}", self.path.display())));
        }
    }

    fn work_on(&mut self, jobs: &Receiver<Vec<Job>>, done: &dyn Fn(Done)) -> io::Result<()> {
        loop {
            let first = match jobs.recv_timeout(IDLE) {
                Ok(first) => first,
                Err(reason) => {
                    self.commit(&[])?;
                    self.sync_mark()?;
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
                    Job::Remember(roster, saved) => {
                        self.remember(&roster)?;
                        let _ = saved.send(());
                    }
                }
            }
            if let Some(last) = writes.last() {
                self.write(&writes, traced)?;
                done(Done::Durable(last.barrier, writes.iter().map(|write| weight(&write.data)).sum()));
            }
            for name in loads {
                let bytes = self.load(&name);
                done(Done::Blob(name, bytes));
            }
            self.compact()?;
        }
    }
}
