//! Turns closed segments into Parquet, and merges small files while none waits.
//!
//! The Parquet file appears under its name when it is complete, and the segment is deleted afterwards. A crash between the
//! two leaves both; readers count duplicate spans once, and the next start deletes the segment. A segment that can't be
//! converted stays as it is: it can be read like any other file. Only the collector's own files (`inventory.rs`) are
//! converted, counted and deleted.
//!
//! Log records may belong to spans in other files, so they are not joined here. They move to a segment of their own, before
//! the Parquet file appears.

use super::compaction::{Compaction, read_intact, read_whole};
use super::inventory::{self, ARCHIVING, Temporary};
use super::retention::Retention;
use crate::counters::Counters;
use causet_formats::traces::otlp::logs;
use causet_formats::traces::otlp::logs_index::LogFileWriter;
use causet_formats::traces::otlp::segment::{FileKind, Records, StoreName};
use causet_formats::traces::parquet;
use std::collections::{BTreeSet, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, OnceLock};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use std::{fs, io};

/// How often the limits of the store are applied.
const PERIOD: Duration = Duration::from_secs(10);
/// When the collector ends, segments that are not converted by then wait for its next start.
const CLOSING: Duration = Duration::from_secs(10);

/// The thread that archives segments.
pub(super) struct Archive {
    /// For segments, with their sizes.
    sender: Option<Sender<(StoreName, u64)>>,
    thread: Option<JoinHandle<()>>,
    end: Arc<OnceLock<Instant>>,
    pub store: Arc<Retention>,
}

impl Archive {
    /// Starts with the segments that are already in the folder. `others` are the files in it that are not the collector's.
    pub(super) fn start(store: Retention, others: Vec<PathBuf>) -> Self {
        let ((sender, closed), store, end) = (channel(), Arc::new(store), Arc::new(OnceLock::new()));
        let mut archive = Self { sender: Some(sender), thread: None, end: Arc::clone(&end), store: Arc::clone(&store) };
        store.apply();
        let files = store.files().closed.clone();
        files.into_iter().filter(|name| name.kind == FileKind::Segment).for_each(|name| archive.add(name));
        let (waiting, unconverted) = Default::default();
        let compaction = Compaction::new(&store);
        let mut worker = Worker { end, store, waiting, unconverted, compaction };
        archive.thread = Some(std::thread::spawn(move || {
            others.iter().take_while(|_| !worker.is_over()).for_each(|path| worker.report_damage(path));
            worker.run(&closed);
        }));
        archive
    }

    /// Archives a segment to which nothing will be added.
    pub(super) fn add(&self, segment: StoreName) {
        let bytes = fs::metadata(self.store.path(segment)).map_or(0, |about| about.len());
        self.store.files().closed.insert(segment);
        Counters::add(&self.store.counters.backlog_bytes, bytes);
        if let Some(sender) = &self.sender {
            let _ = sender.send((segment, bytes));
        }
    }

    /// Archives what is left, if there is time.
    pub(super) fn close(&mut self) {
        let _ = self.end.set(Instant::now() + CLOSING);
        drop(self.sender.take());
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

struct Worker {
    /// When to stop, if the collector ends.
    end: Arc<OnceLock<Instant>>,
    store: Arc<Retention>,
    compaction: Compaction,
    /// The segments whose conversion has failed.
    unconverted: BTreeSet<StoreName>,
    /// The segments that are tried again, because only the disk was at fault.
    waiting: VecDeque<StoreName>,
}

/// Why a segment was not converted.
enum Trouble {
    /// Such as a full disk.
    Disk(io::Error),
    Damage(String),
}

impl From<io::Error> for Trouble {
    fn from(error: io::Error) -> Self {
        Self::Disk(error)
    }
}

impl Worker {
    fn run(&mut self, closed: &Receiver<(StoreName, u64)>) {
        loop {
            self.store.apply();
            let is_idle = || self.store.counters.backlog_bytes.load(Ordering::Relaxed) == 0 && self.end.get().is_none();
            while is_idle() && self.compaction.step(&self.store) {}
            let (mut next, mut bytes) = match closed.recv_timeout(PERIOD) {
                Ok((segment, bytes)) => (Some(segment), bytes),
                Err(RecvTimeoutError::Timeout) => (self.waiting.pop_front(), 0),
                Err(RecvTimeoutError::Disconnected) => return,
            };
            if self.is_over() {
                return;
            }
            // When one conversion succeeds, there is space for those that failed.
            while let Some(segment) = next {
                let is_gone = self.convert(segment);
                self.store.counters.backlog_bytes.fetch_sub(std::mem::take(&mut bytes), Ordering::Relaxed);
                next = (is_gone && self.end.get().is_none()).then(|| self.waiting.pop_front()).flatten();
            }
        }
    }

    fn is_over(&self) -> bool {
        self.end.get().is_some_and(|end| Instant::now() >= *end)
    }

    fn path(&self, name: StoreName) -> PathBuf {
        self.store.path(name)
    }

    /// Segments of version 0 are never changed, but the operator should know if they are damaged.
    fn report_damage(&self, path: &Path) {
        const MAX_BYTES: u64 = 128 << 20;
        let is_segment = StoreName::of(path).is_some_and(|name| name.kind == FileKind::Segment);
        let is_small = fs::metadata(path).is_ok_and(|about| about.is_file() && about.len() <= MAX_BYTES);
        if let Some(Err(reason)) = (is_segment && is_small).then(|| read_whole(path)) {
            self.store.context.warn(&format!("{} is damaged, and is kept as it is: {reason}", path.display()));
        }
    }

    /// Returns whether the segment is gone.
    fn convert(&mut self, segment: StoreName) -> bool {
        self.store.files().converting = Some(segment);
        let result = self.archive(segment);
        self.store.files().converting = None;
        let reason = match result {
            Ok(()) => {
                self.store.files().closed.remove(&segment);
                self.unconverted.remove(&segment);
                return true;
            }
            Err(Trouble::Disk(error)) => {
                self.waiting.push_back(segment);
                format!("{error}; it is tried again later")
            }
            Err(Trouble::Damage(reason)) => reason,
        };
        if self.unconverted.insert(segment) {
            self.store
                .context
                .warn(&format!("{} was not converted to Parquet: {reason}", self.path(segment).display()));
        }
        false
    }

    fn archive(&self, segment: StoreName) -> Result<(), Trouble> {
        let (folder, target) = (&self.store.options.folder, segment.with(FileKind::Parquet));
        // It was deleted, because the store exceeded its limits.
        if !inventory::is_taken(folder, segment) {
            return Ok(());
        }
        let is_taken = inventory::is_taken(folder, target);
        if !inventory::is_own(folder, segment) || is_taken && !inventory::is_own(folder, target) {
            return Err(Trouble::Damage("another file has its name".to_owned()));
        }
        let spans = match read_whole(&self.path(segment)) {
            Ok(spans) => spans,
            Err(_) => match inventory::repair(folder, segment, &self.store.context)? {
                repaired if repaired == segment => read_whole(&self.path(segment)).map_err(Trouble::Damage)?,
                aside => {
                    self.store.files().closed.insert(aside);
                    return Ok(());
                }
            },
        };
        // In a copy of a store, the Parquet file may have been made from an earlier state of the segment.
        let found = is_taken.then(|| read_intact(&self.path(target)));
        if found.as_ref().is_some_and(|(found, damage)| damage.is_some() && found.len() > spans.len()) {
            return Err(Trouble::Damage("its Parquet file is damaged, but has more spans; both are kept".to_owned()));
        }
        let is_converted = found.is_some_and(|(found, damage)| damage.is_none() && found.len() >= spans.len());
        self.keep_logs(segment)?;
        if !is_converted && !spans.is_empty() {
            let content = parquet::encode(&spans, segment.time)?;
            Temporary::create(folder, ARCHIVING)?.publish(&content, &self.path(target))?;
            self.store.files().closed.insert(target);
            Counters::add(&self.store.counters.archived_segments, 1);
        }
        Ok(fs::remove_file(self.path(segment))?)
    }

    /// Copies the records with logs from an intact segment to an indexed file of their own.
    fn keep_logs(&self, segment: StoreName) -> Result<(), Trouble> {
        let (folder, target) = (&self.store.options.folder, segment.with(FileKind::Logs));
        let mut records = Records::new(fs::File::open(self.path(segment))?, 0);
        let mut writer = LogFileWriter::new(segment.time);
        while let Some(piece) = records.next_piece()? {
            if logs::is_message(&piece.message) {
                writer.add(&piece.message);
            }
        }
        let Some(content) = writer.finish() else { return Ok(()) };

        if inventory::is_taken(folder, target) && !inventory::is_own(folder, target) {
            return Err(Trouble::Damage("another file has the name for its logs".to_owned()));
        }
        // In a copy of a store, the file may have been made from a later state of the segment.
        if !fs::metadata(self.path(target)).is_ok_and(|about| about.len() > content.len() as u64) {
            Temporary::create(folder, ARCHIVING)?.publish(&content, &self.path(target))?;
        }
        self.store.files().closed.insert(target);
        Ok(())
    }
}
