//! The write-ahead log: spans and logs are in a segment file before the request is acknowledged.
//!
//! `formats/traces/otlp/segment.rs` has the format, which every verb reads. One thread writes everything that has arrived since the last
//! write at once (group commit). `inventory.rs` recovers the folder after a crash.

use super::archive::Archive;
use super::inventory::{self, CREATING, Inventory, Temporary};
use super::options::{Durability, StoreOptions};
use super::retention::Retention;
use crate::counters::Counters;
use crate::refusal::{Failure, Refusal};
use causet_formats::durable::{EndMark, LogPosition, lock_folder};
use causet_formats::traces::otlp::segment::{FileKind, HEADER, StoreName, append_record};
use causet_pipeline::Context;
use hyper::body::Bytes;
use jiff::Timestamp;
use std::fs::{self, File};
use std::io::{self, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

type Reply = oneshot::Sender<Result<(), String>>;

/// A message to be stored.
struct Entry {
    message: Bytes,
    /// `None` if it was acknowledged from memory.
    stored: Option<Reply>,
}

/// What the writing thread is asked to do.
enum Task {
    Store(Entry),
    /// Find out whether a write would succeed.
    Probe(Reply),
    Close,
}

/// Writes messages to segments, in a thread of its own.
pub(crate) struct Segments {
    sender: Sender<Task>,
    /// Returns the number of requests that were acknowledged and could not be written.
    thread: JoinHandle<usize>,
    durability: Durability,
    /// Whether the last write failed.
    is_failing: Arc<AtomicBool>,
    counters: Arc<Counters>,
    /// Senders wait while closed segments of this size wait for their conversion.
    max_backlog_bytes: u64,
    pub folder: PathBuf,
}

/// Finds out whether spans can be stored.
pub(crate) struct Readiness(Sender<Task>);

/// Written together at most.
const BATCH: usize = 8 << 20;
/// How often the age of a segment is looked at, and how long the result of a probe holds.
const PERIOD: Duration = Duration::from_millis(250);
/// A request waits this long for the conversion to catch up, and is then refused. Exporters give up after 10 s.
const MAX_BACKLOG_WAIT: Duration = Duration::from_secs(5);
const BACKLOG_POLL: Duration = Duration::from_millis(10);
const MAX_BACKLOG_SEGMENTS: u64 = 4;
/// The limits are applied whenever this part of `keep_bytes` was written.
const RETENTION_STEPS: u64 = 32;
/// A probe writes at least one block.
const MIN_PROBE_BYTES: usize = 4096;
/// A disk that takes longer for a probe is not ready.
const PROBE_TIMEOUT: Duration = Duration::from_secs(10);

impl Segments {
    /// Opens the folder, and repairs what a crash left.
    pub(crate) fn open(options: &StoreOptions, counters: &Arc<Counters>, context: &Context) -> Result<Self, String> {
        // Otherwise, a few segments that are not converted yet would push out everything else.
        let segment_bytes = options.segment_bytes.min(options.keep_bytes.map_or(u64::MAX, |most| most / 4));
        let options = &StoreOptions { segment_bytes, ..options.clone() };
        let folder = &options.folder;
        let fail = |error: io::Error| format!("{}: {error}", folder.display());
        let is_used = || format!("{}: another `causet collect` stores spans in this directory", folder.display());
        let lock = lock_folder(folder, ".lock").map_err(fail)?.ok_or_else(is_used)?;
        let mut inventory = Inventory::of(folder)?;
        inventory.recover(folder, context);
        let mark = inventory::take_end_mark(folder, context);
        let (sender, tasks) = channel();
        let is_failing = Arc::new(AtomicBool::new(false));
        let mut writer = Writer {
            options: options.clone(),
            counters: Arc::clone(counters),
            context: context.clone(),
            archive: Archive::start(Retention::new(options, &inventory, counters, context), inventory.others),
            unretained_bytes: 0,
            current: None,
            mark,
            is_failing: Arc::clone(&is_failing),
            failed_bytes: 0,
            unwritten: Vec::new(),
            probed: None,
            _lock: lock,
        };
        let thread = std::thread::spawn(move || writer.run(&tasks));
        let half = options.keep_bytes.map_or(u64::MAX, |most| most / 2);
        let max_backlog_bytes = segment_bytes.saturating_mul(MAX_BACKLOG_SEGMENTS).min(half).max(1);
        let (durability, counters, folder) = (options.durability, Arc::clone(counters), folder.clone());
        Ok(Self { sender, thread, durability, is_failing, counters, max_backlog_bytes, folder })
    }

    /// Slows senders down to the speed of the conversion. Otherwise segments, which are seven times as large as their Parquet
    /// files, would fill the disk or push out all else.
    async fn wait_for_conversion(&self) -> Result<(), Failure> {
        let is_behind = || self.counters.backlog_bytes.load(Ordering::Relaxed) >= self.max_backlog_bytes;
        let begin = Instant::now();
        Counters::add(&self.counters.delayed_requests, u64::from(is_behind()));
        while is_behind() {
            if begin.elapsed() >= MAX_BACKLOG_WAIT {
                return Err(Refusal::Busy.because("spans arrive faster than they are converted to Parquet"));
            }
            tokio::time::sleep(BACKLOG_POLL).await;
        }
        Ok(())
    }

    /// Stores a message; returns when it is as durable as asked for.
    pub(crate) async fn store(&self, message: Bytes) -> Result<(), Failure> {
        self.wait_for_conversion().await?;
        let (stored, done) = oneshot::channel();
        // Memory is no promise while nothing leaves it.
        let waits = self.durability != Durability::Memory || self.is_failing.load(Ordering::Relaxed);
        let gone = || Refusal::Unavailable.because("the collector is shutting down");
        self.sender.send(Task::Store(Entry { message, stored: waits.then_some(stored) })).map_err(|_| gone())?;
        if !waits {
            return Ok(());
        }
        done.await.map_err(|_| gone())?.map_err(|reason| Refusal::Unavailable.because(reason))
    }

    pub(crate) fn readiness(&self) -> Readiness {
        Readiness(self.sender.clone())
    }

    /// Writes what is left, and closes the folder. An error means that acknowledged spans are lost.
    pub(crate) fn close(self) -> Result<(), String> {
        let _ = self.sender.send(Task::Close);
        match self.thread.join() {
            Ok(0) => Ok(()),
            Ok(lost) => Err(format!("{lost} of the requests that were acknowledged from memory could not be stored")),
            Err(_) => Err("writing to the store ended unexpectedly".to_owned()),
        }
    }
}

impl Readiness {
    /// Tries a write: a collector that is not ready gets no spans that would show when it is again.
    pub(crate) async fn check(&self) -> Result<(), String> {
        let (reply, done) = oneshot::channel();
        let _ = self.0.send(Task::Probe(reply));
        let result = tokio::time::timeout(PROBE_TIMEOUT, done).await.ok().and_then(Result::ok);
        result.unwrap_or_else(|| Err("the store does not respond".to_owned()))
    }
}

/// The segment that is being written.
struct Segment {
    file: File,
    name: StoreName,
    /// Bytes of complete records.
    length: u64,
    opened: Instant,
}

struct Writer {
    options: StoreOptions,
    counters: Arc<Counters>,
    context: Context,
    archive: Archive,
    /// Written since the limits of the store were applied.
    unretained_bytes: u64,
    current: Option<Segment>,
    mark: Option<EndMark>,
    is_failing: Arc<AtomicBool>,
    /// The size of the last write if it failed, otherwise 0.
    failed_bytes: usize,
    /// Messages that were acknowledged from memory, and wait for the disk to recover.
    unwritten: Vec<Entry>,
    /// The last probe.
    probed: Option<(Instant, Result<(), String>)>,
    /// Keeps other collectors out of the folder.
    _lock: File,
}

impl Writer {
    fn run(&mut self, tasks: &Receiver<Task>) -> usize {
        let mut is_closing = false;
        while !is_closing {
            let first = tasks.recv_timeout(PERIOD);
            is_closing = matches!(first, Err(RecvTimeoutError::Disconnected));
            let (mut batch, mut probes, mut bytes) = (std::mem::take(&mut self.unwritten), Vec::new(), 0);
            for task in first.into_iter().chain(tasks.try_iter()) {
                match task {
                    Task::Store(entry) => {
                        bytes += entry.message.len();
                        batch.push(entry);
                    }
                    Task::Probe(reply) => probes.push(reply),
                    Task::Close => is_closing = true,
                }
                if bytes >= BATCH {
                    break;
                }
            }
            self.commit(batch);
            self.finish_segment_if_due();
            probes.into_iter().for_each(|reply| drop(reply.send(self.probe())));
        }
        Counters::add(&self.counters.lost_requests, self.unwritten.len() as u64);
        self.finish_segment();
        self.archive.close();
        self.unwritten.len()
    }

    fn finish_segment_if_due(&mut self) {
        let StoreOptions { segment_bytes, segment_age, .. } = self.options;
        let is_due = |segment: &Segment| segment.length >= segment_bytes || segment.opened.elapsed() >= segment_age;
        if self.current.as_ref().is_some_and(is_due) {
            self.finish_segment();
        }
    }

    fn finish_segment(&mut self) {
        if let Some(segment) = self.current.take() {
            // The archive can read what the operating system has; a failure here loses no more than `os` promises.
            let _ = segment.file.sync_data();
            self.set_mark();
            self.archive.add(segment.name);
        }
    }

    /// Records the length of the open segment. It only serves a warning, so a failure refuses no spans.
    fn set_mark(&mut self) {
        let end = |segment: &Segment| LogPosition { owner: 0, file: segment.name.time as u64, length: segment.length };
        if let Some(mark) = &mut self.mark {
            let _ = mark.set(self.current.as_ref().map(end).unwrap_or_default());
        }
    }

    /// Writes a batch and answers its senders. A segment ends with the record that fills it, however many have piled up:
    /// the limits of the store delete whole files, so a larger one would take the latest spans with it.
    fn commit(&mut self, mut batch: Vec<Entry>) {
        while !batch.is_empty() {
            let mut length = self.current.as_ref().map_or(HEADER as u64, |segment| segment.length);
            let (before, step) = (length, self.options.keep_bytes.map_or(u64::MAX, |most| most / RETENTION_STEPS));
            let last = batch.iter().position(|entry| {
                length += (HEADER + entry.message.len()) as u64;
                length >= self.options.segment_bytes.min(before.saturating_add(step))
            });
            let count = last.map_or(batch.len(), |last| last + 1);
            let result = self.append(&batch[..count]);
            let answered = if result.is_ok() { count } else { batch.len() };
            batch.drain(..answered).for_each(|entry| self.answer(entry, &result));
            self.finish_segment_if_due();
            if self.unretained_bytes >= step {
                self.unretained_bytes = 0;
                self.archive.store.apply();
            }
        }
    }

    /// Writes to one segment, and keeps track of whether writing works.
    fn append(&mut self, batch: &[Entry]) -> Result<(), String> {
        let size = batch.iter().map(|entry| HEADER + entry.message.len()).sum();
        let result = self.write(batch, size);
        match &result {
            Ok(()) if self.failed_bytes > 0 => self.context.note("spans can be stored again"),
            Err(error) if self.failed_bytes == 0 => {
                let folder = self.options.folder.display();
                self.context
                    .warn(&format!("can't store spans in {folder}: {error}; senders are asked to try again later"));
            }
            _ => {}
        }
        self.failed_bytes = if result.is_ok() { 0 } else { size };
        self.is_failing.store(result.is_err(), Ordering::Relaxed);
        self.probed = result.is_ok().then(|| (Instant::now(), Ok(())));
        Counters::add(&self.counters.commits, 1);
        result.map_err(|error| format!("can't store spans: {error}"))
    }

    fn answer(&mut self, entry: Entry, result: &Result<(), String>) {
        match entry {
            Entry { stored: Some(stored), message } => {
                // The sender's next request may need its memory.
                drop(message);
                let _ = stored.send(result.clone());
            }
            _ if result.is_err() => self.unwritten.push(entry),
            _ => {}
        }
    }

    fn write(&mut self, batch: &[Entry], size: usize) -> io::Result<()> {
        let mut segment = match self.current.take() {
            Some(segment) => segment,
            None => Segment::create(&self.options.folder)?,
        };
        let mut bytes = Vec::with_capacity(size);
        batch.iter().for_each(|entry| append_record(&mut bytes, segment.name.time, &entry.message));
        let written = segment.file.write_all(&bytes).and_then(|()| match self.options.durability {
            Durability::Disk => segment.file.sync_data(),
            _ => Ok(()),
        });
        if segment.is_deleted() {
            return Err(io::Error::new(io::ErrorKind::NotFound, format!("{} was deleted", segment.name.file_name())));
        }
        if written.is_ok() {
            segment.length += bytes.len() as u64;
            self.unretained_bytes += bytes.len() as u64;
            Counters::add(&self.counters.stored_bytes, bytes.len() as u64);
            self.current = Some(segment);
            self.set_mark();
            return Ok(());
        }
        // Part of the batch may be in the file. Without it, the next record follows the last complete one.
        match segment.file.set_len(segment.length).and_then(|()| segment.file.seek(SeekFrom::End(0))) {
            Ok(_) => self.current = Some(segment),
            Err(_) => self.archive.add(segment.name),
        }
        written
    }

    /// Repeats the write that failed, or a small one, in a file of its own: readers of the segment would see it.
    fn probe(&mut self) -> Result<(), String> {
        if let Some((_, result)) = self.probed.as_ref().filter(|(time, _)| time.elapsed() < PERIOD) {
            return result.clone();
        }
        let written = Temporary::create(&self.options.folder, CREATING).and_then(|mut probe| {
            // A limit on the size of files depends on the position. The gap takes no space.
            let segment = self.current.as_ref().filter(|_| self.failed_bytes > 0);
            probe.file.set_len(segment.map_or(0, |segment| segment.length))?;
            probe.file.seek(SeekFrom::End(0))?;
            probe.file.write_all(&vec![0; self.failed_bytes.clamp(MIN_PROBE_BYTES, BATCH)])
        });
        let result = written.map_err(|error| format!("can't store spans: {error}"));
        self.probed = Some((Instant::now(), result.clone()));
        result
    }
}

impl Segment {
    /// Whether somebody deleted the file. What is written to it would be lost.
    fn is_deleted(&self) -> bool {
        #[cfg(unix)]
        return self.file.metadata().is_ok_and(|about| std::os::unix::fs::MetadataExt::nlink(&about) == 0);
        #[cfg(not(unix))]
        return false;
    }

    /// A new file, named by the time. Its name follows that of the latest file, also if the clock was set back: the order of
    /// the names tells which files are the oldest. It appears with its first record, which proves whose it is.
    fn create(folder: &Path) -> io::Result<Self> {
        let times = fs::read_dir(folder)?.filter_map(|entry| Some(StoreName::of(&entry.ok()?.path())?.time));
        // A file at the end of the calendar must not use up the names.
        let latest = times.filter(|time| *time < Timestamp::MAX.as_millisecond() / 2).max().unwrap_or(0);
        let mut name = StoreName { time: Timestamp::now().as_millisecond().max(latest + 1), kind: FileKind::Segment };
        let kinds = [FileKind::Segment, FileKind::Parquet, FileKind::Logs];
        while kinds.iter().any(|kind| inventory::is_taken(folder, name.with(*kind))) {
            name.time += 1;
        }
        let mut first = Vec::new();
        append_record(&mut first, name.time, &[]);
        let file = Temporary::create(folder, CREATING)?.publish(&first, &folder.join(name.file_name()))?;
        Ok(Self { file, name, length: first.len() as u64, opened: Instant::now() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_in_order_after_the_clock_was_set_back() {
        let folder = std::env::temp_dir().join(format!("causet-names-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("traces-2999-12-31T23-59-59.999.parquet"), "").unwrap();
        let names = [0; 2].map(|_| Segment::create(&folder).unwrap().name.file_name());
        fs::remove_dir_all(&folder).unwrap();
        assert_eq!(names, ["000", "001"].map(|end| format!("traces-3000-01-01T00-00-00.{end}.otlp")));
    }
}
