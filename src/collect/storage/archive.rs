//! Turns closed segments into Parquet, and deletes the oldest files when the store exceeds its limits.
//!
//! The Parquet file appears under its name when it is complete, and the segment is deleted afterwards. A crash between the
//! two leaves both; readers count duplicate spans once, and the next start deletes the segment. A segment that can't be
//! converted stays as it is: it can be read like any other file. Only the collector's own files (`inventory.rs`) are
//! converted, counted and deleted.
//!
//! Log records may belong to spans in other files, so they are not joined here. They move to a segment of their own, before
//! the Parquet file appears.

use super::inventory::{self, ARCHIVING, Inventory, Temporary};
use super::segments::StoreOptions;
use crate::collect::counters::Counters;
use crate::formats::traces::otlp::logs;
use crate::formats::traces::otlp::segment::{FileKind, Records, StoreName, append_record};
use crate::formats::traces::parquet;
use crate::pipeline::{Context, Inputs, read};
use crate::store::SpanStore;
use std::collections::{BTreeSet, VecDeque};
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, OnceLock};
use std::thread::JoinHandle;
use std::time::{Duration, Instant, SystemTime};

/// How often the limits of the store are applied.
const PERIOD: Duration = Duration::from_secs(10);
/// When the collector ends, segments that are not converted by then wait for its next start.
const CLOSING: Duration = Duration::from_secs(10);

/// The thread that archives segments.
pub(super) struct Archive {
    sender: Option<Sender<StoreName>>,
    thread: Option<JoinHandle<()>>,
    end: Arc<OnceLock<Instant>>,
}

impl Archive {
    /// Starts with the segments that are already in the folder.
    pub(super) fn start(
        options: &StoreOptions,
        Inventory { own, others }: Inventory,
        counters: &Arc<Counters>,
        context: &Context,
    ) -> Self {
        let (sender, closed) = channel();
        let (segments, files): (BTreeSet<_>, _) = own.into_iter().partition(|name| name.kind == FileKind::Segment);
        segments.into_iter().for_each(|name| _ = sender.send(name));
        let end = Arc::new(OnceLock::new());
        let mut worker = Worker {
            end: Arc::clone(&end),
            options: options.clone(),
            counters: Arc::clone(counters),
            context: context.clone(),
            files,
            foreign: others.iter().filter_map(|path| StoreName::of(path)).collect(),
            waiting: VecDeque::new(),
        };
        worker.warn_about_limits();
        let thread = std::thread::spawn(move || {
            worker.retain();
            others.iter().take_while(|_| !worker.is_over()).for_each(|path| worker.report_damage(path));
            worker.run(&closed);
        });
        Self { sender: Some(sender), thread: Some(thread), end }
    }

    /// Archives a segment to which nothing will be added.
    pub(super) fn add(&self, segment: StoreName) {
        if let Some(sender) = &self.sender {
            let _ = sender.send(segment);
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

/// The readable spans of a file, and its first damage.
fn read_intact(path: &Path) -> (SpanStore, Option<String>) {
    let context = Context::default().with_reading(|reading| reading.omits_logs = true);
    let data = read(&Inputs::new([path.display().to_string()]), &context);
    let skipped = data.inputs.iter().flat_map(|input| input.skipped.first()).next();
    let skipped = skipped.map(|skip| format!("{}: {}", skip.position, skip.reason));
    let damage = skipped.or_else(|| data.errors.first().map(ToString::to_string));
    (data.spans, damage)
}

/// The spans of a file, if all of it is readable.
fn read_whole(path: &Path) -> Result<SpanStore, String> {
    let (spans, damage) = read_intact(path);
    damage.map_or(Ok(spans), Err)
}

struct Worker {
    /// When to stop, if the collector ends.
    end: Arc<OnceLock<Instant>>,
    options: StoreOptions,
    counters: Arc<Counters>,
    context: Context,
    /// The own files that the limits may delete: Parquet files, their logs, and segments that are damaged or could not be converted.
    files: BTreeSet<StoreName>,
    /// Files with the names of a store that are not the collector's. Finding that out may take reading all of one.
    foreign: BTreeSet<StoreName>,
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
    fn run(&mut self, closed: &Receiver<StoreName>) {
        loop {
            self.retain();
            let segment = match closed.recv_timeout(PERIOD) {
                Ok(segment) => Some(segment),
                Err(RecvTimeoutError::Timeout) => self.waiting.pop_front(),
                Err(RecvTimeoutError::Disconnected) => return,
            };
            if self.is_over() {
                return;
            }
            // When one conversion succeeds, there is space for those that failed.
            let mut next = segment;
            while next.is_some_and(|segment| self.convert(segment)) && self.end.get().is_none() {
                next = self.waiting.pop_front();
            }
        }
    }

    fn is_over(&self) -> bool {
        self.end.get().is_some_and(|end| Instant::now() >= *end)
    }

    fn has_limits(&self) -> bool {
        self.options.keep_age.is_some() || self.options.keep_bytes.is_some()
    }

    fn warn_about_limits(&self) {
        let sizes = self.foreign.iter().filter_map(|name| Some(fs::metadata(self.path(*name)).ok()?.len()));
        if self.has_limits() && !self.foreign.is_empty() {
            self.context.warn(&format!(
                "--keep and --keep-size do not apply to files without a stamp, such as those of format version 0 ({}, {} \
                 bytes); delete them yourself when they are old enough",
                self.foreign.len(),
                sizes.sum::<u64>()
            ));
        }
    }

    fn path(&self, name: StoreName) -> PathBuf {
        self.options.folder.join(name.file_name())
    }

    /// Segments of version 0 are never changed, but the operator should know if they are damaged.
    fn report_damage(&self, path: &Path) {
        const MAX_BYTES: u64 = 128 << 20;
        let is_segment = StoreName::of(path).is_some_and(|name| name.kind == FileKind::Segment);
        let is_small = fs::metadata(path).is_ok_and(|about| about.is_file() && about.len() <= MAX_BYTES);
        if let Some(Err(reason)) = (is_segment && is_small).then(|| read_whole(path)) {
            self.context.warn(&format!("{} is damaged, and is kept as it is: {reason}", path.display()));
        }
    }

    /// Returns whether the segment is gone.
    fn convert(&mut self, segment: StoreName) -> bool {
        let reason = match self.archive(segment) {
            Ok(()) => {
                self.files.remove(&segment);
                return true;
            }
            Err(Trouble::Disk(error)) => {
                self.waiting.push_back(segment);
                format!("{error}; it is tried again later")
            }
            Err(Trouble::Damage(reason)) => reason,
        };
        if self.files.insert(segment) {
            self.context.warn(&format!("{} was not converted to Parquet: {reason}", self.path(segment).display()));
        }
        false
    }

    fn archive(&mut self, segment: StoreName) -> Result<(), Trouble> {
        let (folder, target) = (&self.options.folder, segment.with(FileKind::Parquet));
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
            Err(_) => match inventory::repair(folder, segment, &self.context)? {
                repaired if repaired == segment => read_whole(&self.path(segment)).map_err(Trouble::Damage)?,
                aside => {
                    self.files.insert(aside);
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
        let folder = &self.options.folder;
        if !is_converted && !spans.is_empty() {
            let content = parquet::encode(&spans, segment.time)?;
            Temporary::create(folder, ARCHIVING)?.publish(&content, &self.path(target))?;
            self.files.insert(target);
            Counters::add(&self.counters.archived_segments, 1);
        }
        Ok(fs::remove_file(self.path(segment))?)
    }

    /// Copies the records with logs from an intact segment to a file of their own.
    fn keep_logs(&mut self, segment: StoreName) -> Result<(), Trouble> {
        let (folder, target) = (&self.options.folder, segment.with(FileKind::Logs));
        let (mut records, mut content) = (Records::new(fs::File::open(self.path(segment))?, 0), Vec::new());
        append_record(&mut content, segment.time, &[]);
        let empty = content.len();
        while let Some(piece) = records.next_piece()? {
            if logs::is_message(&piece.message) {
                append_record(&mut content, segment.time, &piece.message);
            }
        }
        if content.len() == empty {
            return Ok(());
        }
        if inventory::is_taken(folder, target) && !inventory::is_own(folder, target) {
            return Err(Trouble::Damage("another file has the name for its logs".to_owned()));
        }
        // In a copy of a store, the file may have been made from a later state of the segment.
        if !fs::metadata(self.path(target)).is_ok_and(|about| about.len() > content.len() as u64) {
            Temporary::create(folder, ARCHIVING)?.publish(&content, &self.path(target))?;
        }
        self.files.insert(target);
        Ok(())
    }

    /// Deletes the oldest closed files beyond the limits. Segments that wait for their first conversion count, but stay.
    fn retain(&mut self) {
        if !self.has_limits() {
            return;
        }
        let StoreOptions { keep_age, keep_bytes, folder, .. } = &self.options;
        let names = fs::read_dir(folder).into_iter().flatten().filter_map(|entry| StoreName::of(&entry.ok()?.path()));
        let mut newer = 0;
        for name in names.collect::<BTreeSet<_>>().into_iter().rev() {
            let (path, is_closed) = (self.path(name), self.files.contains(&name));
            let may_be_open = name.kind == FileKind::Segment && !self.foreign.contains(&name);
            let counts = is_closed || may_be_open && inventory::is_own(folder, name);
            self.foreign.extend((may_be_open && !counts).then_some(name));
            let Some(about) = fs::metadata(&path).ok().filter(|_| counts) else { continue };
            newer += about.len();
            let age = about.modified().ok().and_then(|time| SystemTime::now().duration_since(time).ok());
            let reason = match (keep_age, keep_bytes) {
                _ if !is_closed => continue,
                (Some(most), _) if age > Some(*most) => "it is older than --keep",
                (_, Some(most)) if newer > *most => "the store is larger than --keep-size",
                _ => continue,
            };
            if inventory::is_own(folder, name) {
                if let Err(error) = fs::remove_file(&path) {
                    self.context.warn(&format!("{}: {error}", path.display()));
                    continue;
                }
                self.context.note(&format!("deleted {}: {reason}", path.display()));
                Counters::add(&self.counters.deleted_files, 1);
            }
            self.files.remove(&name);
        }
    }
}
