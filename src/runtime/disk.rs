//! A server's folder: the logs of its protocols and its blobs, as changes in one [write-ahead log](super::wal).
//!
//! One thread owns it. All persists that arrive while it writes a batch go into the next one (group commit). When the
//! file is mostly outdated, the rest is copied to a new one. Large blobs are files of their own in `blobs/`.

use super::wal::{Wal, sync_folder};
use crate::node::host::{DiskWrite, NewWrite};
use crate::node::{Barrier, Stamp};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::Duration;

/// A blob of this size gets a file of its own.
const LARGE: usize = 16 << 10;
/// The log may have this many outdated bytes, and as many as it needs.
const SPARE: u64 = 2 << 20;
/// A log is copied in batches of about this size, so that the copy needs no memory in proportion to it.
const PIECE: usize = 64 << 10;
/// After this time without a write, an empty batch shows that the last one was complete.
const IDLE: Duration = Duration::from_millis(200);

/// The head of a change in a batch. Its bytes follow it.
#[derive(Debug, Serialize, Deserialize)]
enum Change<'a> {
    /// The first change of a file, and of each incarnation.
    Start(Life),
    /// Frames of a log.
    Log {
        log: u32,
        replace: bool,
        length: u64,
    },
    Blob {
        name: &'a str,
        length: u64,
    },
    BlobInFile {
        name: &'a str,
        file: u64,
    },
    NoBlob {
        name: &'a str,
    },
    /// See [`Life::traced`].
    Traced(u64, Stamp),
}

/// What a folder says about its server.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Life {
    /// The server, its system and the size of its cluster.
    owner: String,
    /// The number of starts before this one.
    pub(super) incarnation: u32,
    /// Above all numbers that the clients of earlier incarnations gave to requests.
    pub(super) last_number: u64,
    /// How far that was ahead of the clock. The numbers of this incarnation stay so far ahead.
    lead: u64,
    /// The event and the clocks of the last persist, if spans were made.
    pub(super) traced: Option<(u64, Stamp)>,
}

/// A position in the log, and a length.
type Extent = (u64, u64);

#[derive(Clone, Copy)]
enum Place {
    Log(Extent),
    File(u64),
}

/// Where the data is that counts.
#[derive(Default)]
struct Index {
    life: Life,
    logs: BTreeMap<u32, Vec<Extent>>,
    blobs: BTreeMap<String, Place>,
    /// The bytes that a new log would need.
    live: u64,
    /// Files of blobs that are outdated once the present batch is durable.
    unused: Vec<u64>,
}

impl Index {
    fn add(&mut self, at: u64, batch: &[u8]) -> io::Result<()> {
        let malformed = || io::Error::new(io::ErrorKind::InvalidData, format!("the batch at byte {at} is malformed"));
        let mut rest = batch;
        while !rest.is_empty() {
            let (change, after) = postcard::take_from_bytes(rest).map_err(|_| malformed())?;
            let length = if let Change::Log { length, .. } | Change::Blob { length, .. } = change { length } else { 0 };
            rest = after.get(length as usize..).ok_or_else(malformed)?;
            let extent = (at + (batch.len() - after.len()) as u64, length);
            self.live += length;
            match change {
                Change::Start(life) => self.life = life,
                Change::Traced(event, stamp) => self.life.traced = Some((event, stamp)),
                Change::Log { log, replace, .. } => {
                    let extents = self.logs.entry(log).or_default();
                    if replace {
                        self.live -= extents.drain(..).map(|(_, length)| length).sum::<u64>();
                    }
                    extents.push(extent);
                }
                Change::Blob { name, .. } => self.set(name, Some(Place::Log(extent))),
                Change::BlobInFile { name, file } => self.set(name, Some(Place::File(file))),
                Change::NoBlob { name } => self.set(name, None),
            }
        }
        Ok(())
    }

    fn set(&mut self, name: &str, place: Option<Place>) {
        let head = name.len() as u64 + 8;
        match self.blobs.remove(name) {
            Some(Place::Log((_, length))) => self.live -= head + length,
            Some(Place::File(file)) => {
                self.live -= head;
                self.unused.push(file);
            }
            None => {}
        }
        if let Some(place) = place {
            self.live += head;
            self.blobs.insert(name.to_owned(), place);
        }
    }
}

fn put(batch: &mut Vec<u8>, change: &Change<'_>, bytes: &[u8]) {
    postcard::to_io(change, &mut *batch).expect("writing to memory does not fail");
    batch.extend(bytes);
}

/// What the engine asks of the disk, in order.
pub(super) enum Job {
    /// A persist, with its event and clocks if spans are made.
    Write(NewWrite, Option<(u64, Stamp)>),
    Load(String),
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
    index: Index,
    last_file: u64,
}

impl Folder {
    /// Opens or creates the folder of a server, and begins an incarnation.
    pub(super) fn open(path: &Path, owner: &str, now: u64) -> io::Result<Self> {
        fs::create_dir_all(path.join("blobs"))?;
        let lock = File::create(path.join("lock"))?;
        lock.try_lock().map_err(|_| io::Error::other("another server uses it"))?;
        let (mut index, log) = (Index::default(), path.join("log"));
        // The copy of a log that a full disk or a crash has interrupted takes room that the log needs.
        let _ = fs::remove_file(path.join("log.new"));
        let is_new = !log.try_exists()?;
        let wal =
            if is_new { Wal::create(&path.join("log.new")) } else { Wal::open(&log, |at, batch| index.add(at, batch)) };
        let wal = wal.map_err(|error| io::Error::other(format!("log: {error}")))?;
        // The numbers of files that were freed may have been used again since.
        index.unused.clear();
        let before = index.life.clone();
        if !is_new && before.owner != owner {
            return Err(io::Error::other(format!("it has the data of {}, not of {owner}", before.owner)));
        }
        // Numbers grow with the clock. The step is for a clock that was set back.
        let last_number = (now + before.lead).max(before.last_number + (1 << 32));
        let incarnation = if is_new { 0 } else { before.incarnation + 1 };
        let life =
            Life { owner: owner.to_owned(), incarnation, last_number, lead: last_number - now, traced: before.traced };
        let mut folder = Self { path: path.to_owned(), _lock: lock, wal, index, last_file: 0 };
        let mut batch = Vec::new();
        put(&mut batch, &Change::Start(life), &[]);
        folder.commit(&batch)?;
        if is_new {
            folder.wal.install(&path.join("log.new"), &log)?;
            sync_folder(&path.join(".."))?;
        }
        folder.remove_orphans()?;
        Ok(folder)
    }

    fn remove_orphans(&mut self) -> io::Result<()> {
        let file = |place: &Place| if let Place::File(file) = place { Some(*file) } else { None };
        let used: BTreeSet<u64> = self.index.blobs.values().filter_map(file).collect();
        self.last_file = used.last().copied().unwrap_or(0);
        for entry in fs::read_dir(self.path.join("blobs"))? {
            let entry = entry?;
            if entry.file_name().to_str().and_then(|name| name.parse().ok()).is_some_and(|file| !used.contains(&file)) {
                fs::remove_file(entry.path())?;
            }
        }
        Ok(())
    }

    pub(super) fn life(&self) -> &Life {
        &self.index.life
    }

    /// The frames of all logs, and the names of all blobs.
    pub(super) fn contents(&mut self) -> io::Result<(Vec<u8>, Vec<String>)> {
        let mut frames = Vec::new();
        for (at, length) in self.index.logs.values().flatten() {
            frames.extend(self.wal.read(*at, *length)?);
        }
        Ok((frames, self.index.blobs.keys().cloned().collect()))
    }

    fn file(&self, number: u64) -> PathBuf {
        self.path.join("blobs").join(number.to_string())
    }

    /// A blob that can't be read counts as missing: its reader has to expect that of any disk.
    fn load(&mut self, name: &str) -> Option<Vec<u8>> {
        match *self.index.blobs.get(name)? {
            Place::Log((at, length)) => self.wal.read(at, length).ok(),
            Place::File(file) => fs::read(self.file(file)).ok(),
        }
    }

    fn commit(&mut self, batch: &[u8]) -> io::Result<()> {
        let at = self.wal.append(batch)?;
        self.wal.sync()?;
        self.index.add(at, batch)?;
        for file in std::mem::take(&mut self.index.unused) {
            // What stays is removed at the next start.
            let _ = fs::remove_file(self.file(file));
        }
        Ok(())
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
                    let mut file = File::create(self.file(self.last_file))?;
                    file.write_all(bytes)?;
                    file.sync_data()?;
                    put(&mut batch, &Change::BlobInFile { name, file: self.last_file }, &[]);
                }
            }
        }
        if files != self.last_file {
            sync_folder(&self.path.join("blobs"))?;
        }
        if let Some((event, stamp)) = traced {
            put(&mut batch, &Change::Traced(event, stamp), &[]);
        }
        self.commit(&batch)
    }

    /// Copies what still counts to a new log, if that is less than half.
    fn compact(&mut self) -> io::Result<()> {
        if self.wal.len() <= 2 * self.index.live + SPARE {
            return Ok(());
        }
        let new = self.path.join("log.new");
        let mut old = std::mem::replace(&mut self.wal, Wal::create(&new)?);
        let (Index { life, logs, blobs, .. }, mut batch) = (std::mem::take(&mut self.index), Vec::new());
        put(&mut batch, &Change::Start(life), &[]);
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
                Place::File(file) => self.copy(&mut batch, &Change::BlobInFile { name, file }, &[]),
            }?;
        }
        // Some systems don't replace a file that is open.
        drop(old);
        self.commit(&batch)?;
        self.wal.install(&new, &self.path.join("log"))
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

#[cfg(test)]
mod tests {
    use super::*;

    fn empty_folder(name: &str) -> PathBuf {
        let path = std::env::temp_dir().join(format!("causet-{name}-{}", std::process::id()));
        let _ = fs::remove_dir_all(&path);
        path
    }

    #[test]
    fn a_file_whose_number_was_freed_before_survives_a_restart() {
        let path = empty_folder("blobs");
        let change = |change: Change<'_>| {
            let (mut folder, mut batch) = (Folder::open(&path, "n1", 0).unwrap(), Vec::new());
            fs::write(folder.file(1), "data").unwrap();
            put(&mut batch, &change, &[]);
            folder.commit(&batch).unwrap();
        };
        change(Change::BlobInFile { name: "a", file: 1 });
        change(Change::NoBlob { name: "a" });
        change(Change::BlobInFile { name: "b", file: 1 });
        assert_eq!(Folder::open(&path, "n1", 0).unwrap().load("b").as_deref(), Some(&b"data"[..]));
        fs::remove_dir_all(path).unwrap();
    }

    #[test]
    fn a_log_that_is_copied_in_many_batches_keeps_everything() {
        let path = empty_folder("copy");
        let mut folder = Folder::open(&path, "n1", 0).unwrap();
        let (mut batch, mut logs) = (Vec::new(), [Vec::new(), Vec::new()]);
        for number in 0..250 {
            let (bytes, log) = ([number; 2000], number % 2);
            put(&mut batch, &Change::Log { log: log.into(), replace: false, length: 2000 }, &bytes);
            logs[usize::from(log)].extend(bytes);
            put(&mut batch, &Change::Blob { name: &number.to_string(), length: 2000 }, &bytes);
            put(&mut batch, &Change::Blob { name: "outdated", length: 15_000 }, &[number; 15_000]);
        }
        let snapshot: Vec<u8> = (0..200_000u32).map(|at| (at % 251) as u8).collect();
        put(&mut batch, &Change::Log { log: 0, replace: false, length: 200_000 }, &snapshot);
        logs[0].extend(snapshot);
        folder.commit(&batch).unwrap();
        folder.compact().unwrap();
        assert!(folder.wal.len() < 1_300_000 && folder.index.logs[&0].len() > 2);
        let is_whole = |mut folder: Folder| {
            folder.contents().unwrap().0 == logs.concat()
                && (0..250).all(|number| folder.load(&number.to_string()) == Some(vec![number; 2000]))
        };
        assert!(is_whole(folder) && is_whole(Folder::open(&path, "n1", 0).unwrap()));
        fs::remove_dir_all(path).unwrap();
    }

    #[test]
    fn numbers_of_requests_never_go_back() {
        let (path, minute) = (empty_folder("numbers"), 60_000_000);
        let start = |now: u64| Folder::open(&path, "n1", now).unwrap().life().last_number;
        let [_, second, third] = [1000, 1001, 1121].map(|minutes| start(minutes * minute));
        assert!(third >= second + 120 * minute && start(0) > third);
        fs::remove_dir_all(path).unwrap();
    }
}
