//! Merges small Parquet files, of which a quiet service leaves one every 15 minutes.
//!
//! The merged file replaces the *last* of its sources, and the others are deleted afterwards. Readers go from the oldest file to
//! the newest, so one that misses a deleted file finds its spans later. A crash in between leaves copies, which count once, and
//! which the next start deletes: other programs would count them twice.

use super::inventory::{self, ARCHIVING, Temporary};
use super::retention::Retention;
use crate::counters::Counters;
use causet_formats::traces::otlp::segment::{FileKind, StoreName};
use causet_formats::traces::parquet;
use causet_pipeline::{Context, FILES_PER_MERGE, Inputs, read};
use causet_traces::store::{SpanStore, StoreBuilder};
use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;
use std::{fs, io};

/// A merged file is then about as large as the file of a full segment, at most.
const SMALL_BYTES: u64 = 1 << 20;
/// The limits delete whole files, so a merged one has at most this part of `--keep-size` and of `--keep`.
const PARTS_OF_A_LIMIT: u32 = 16;
const DAY: Duration = Duration::from_secs(24 * 3600);

pub(super) struct Compaction {
    /// Files that are large or damaged.
    unsuitable: BTreeSet<StoreName>,
    /// The files from before the start that may still be copies, the oldest first.
    inherited: Vec<StoreName>,
}

impl Compaction {
    pub(super) fn new(store: &Retention) -> Self {
        let inherited = store.files().closed.iter().copied().filter(|name| name.kind == FileKind::Parquet).collect();
        Self { unsuitable: BTreeSet::new(), inherited }
    }

    /// Merges the oldest files that can be. Returns whether it should be called again.
    pub(super) fn step(&mut self, store: &Retention) -> bool {
        // An interrupted merge leaves the files just before the merged one.
        if let [.., earlier, later] = self.inherited[..] {
            let is_deleted = is_copy(&store.path(earlier), &store.path(later)) && delete_copy(earlier, later, store);
            self.inherited.remove(self.inherited.len() - if is_deleted { 2 } else { 1 });
            return true;
        }

        let Some(names) = self.candidates(store) else { return false };
        self.merge(&names, store).unwrap_or_else(|error| {
            store.context.warn(&format!("{}: small files were not merged: {error}", store.options.folder.display()));
            self.unsuitable.extend(names);
            false
        })
    }

    fn candidates(&mut self, store: &Retention) -> Option<Vec<StoreName>> {
        let part = |most: u64| most / u64::from(PARTS_OF_A_LIMIT) / FILES_PER_MERGE as u64;
        let small = store.options.keep_bytes.map_or(SMALL_BYTES, part).min(SMALL_BYTES);
        let period =
            store.options.keep_age.map_or(DAY, |age| age / PARTS_OF_A_LIMIT).min(DAY).as_millis().max(1) as i64;
        let closed = store.files().closed.clone();
        self.unsuitable.retain(|name| closed.contains(name));
        let mut run: Vec<StoreName> = Vec::new();
        for &name in closed.iter().filter(|name| name.kind != FileKind::Logs) {
            // The segment of a file is deleted only if that file has its spans.
            let is_settled = name.kind == FileKind::Parquet && !closed.contains(&name.with(FileKind::Segment));
            let is_small = || fs::metadata(store.path(name)).is_ok_and(|about| about.len() <= small);
            if !is_settled || self.unsuitable.contains(&name) || !is_small() {
                self.unsuitable.extend(is_settled.then_some(name));
                run.clear();
                continue;
            }
            run.retain(|earlier| earlier.time / period == name.time / period);
            run.push(name);
            if run.len() == FILES_PER_MERGE {
                return Some(run);
            }
        }
        None
    }

    fn merge(&mut self, names: &[StoreName], store: &Retention) -> io::Result<bool> {
        let (folder, mut all) = (&store.options.folder, StoreBuilder::new());
        for name in names {
            let Ok(spans) = read_whole(&store.path(*name)) else {
                self.unsuitable.insert(*name);
                return Ok(true);
            };
            all.append_store(&spans);
        }
        let Some((last, earlier)) = names.split_last() else { return Ok(false) };
        let content = parquet::encode(&all.finish().distinct().0, last.time)?;
        let mut files = store.files();
        if let Some(gone) = names.iter().find(|name| !inventory::is_own(folder, **name)) {
            self.unsuitable.insert(*gone);
            return Ok(true);
        }
        // `--keep` goes by this time.
        let modified = fs::metadata(store.path(*last))?.modified()?;
        Temporary::create(folder, ARCHIVING)?.publish(&content, &store.path(*last))?.set_modified(modified)?;
        for name in earlier {
            fs::remove_file(store.path(*name))?;
            files.closed.remove(name);
        }
        Counters::add(&store.counters.merged_files, names.len() as u64);
        Ok(true)
    }
}

/// Whether a small file is intact, and all its spans are also in a later one.
fn is_copy(earlier: &Path, later: &Path) -> bool {
    let has_at_most = |path: &Path, bytes: u64| fs::metadata(path).is_ok_and(|about| about.len() <= bytes);
    if !has_at_most(earlier, SMALL_BYTES) || !has_at_most(later, 2 * FILES_PER_MERGE as u64 * SMALL_BYTES) {
        return false;
    }

    // The indexes rule out most pairs without reading a span.
    let Some(merged) = parquet::IndexedFile::open(later) else { return false };
    if let Some(source) = parquet::IndexedFile::open(earlier)
        && let Some(synopsis) = source.synopsis()
        && merged.spans_near(std::slice::from_ref(&(0..synopsis.latest.saturating_add(1)))) < source.spans()
    {
        return false;
    }

    let (Ok(source), Ok(merged)) = (read_whole(earlier), read_whole(later)) else { return false };
    let mut both = StoreBuilder::new();
    both.append_store(&merged);
    both.append_store(&source);
    both.finish().distinct().0.len() == merged.len()
}

/// Returns whether the copy is gone.
fn delete_copy(copy: StoreName, merged: StoreName, store: &Retention) -> bool {
    let (folder, path) = (&store.options.folder, store.path(copy));
    let mut files = store.files();
    if !inventory::is_own(folder, copy) || !inventory::is_own(folder, merged) {
        return false;
    }

    // The crash may have come before the merged file's name was durable.
    if let Err(error) = causet_formats::durable::sync_folder(folder).and_then(|()| fs::remove_file(&path)) {
        store.context.warn(&format!("{}: {error}", path.display()));
        return false;
    }
    files.closed.remove(&copy);
    store.context.note(&format!("deleted {}: all its spans are in {}", path.display(), merged.file_name()));
    true
}

/// The readable spans of a file, and its first damage.
pub(super) fn read_intact(path: &Path) -> (SpanStore, Option<String>) {
    let context = Context::default().with_reading(|reading| reading.omits_logs = true);
    let data = read(&Inputs::new([path.display().to_string()]), &context);
    let skipped = data.inputs.iter().flat_map(|input| input.skipped.first()).next();
    let skipped = skipped.map(|skip| format!("{}: {}", skip.position, skip.reason));
    let damage = skipped.or_else(|| data.errors.first().map(ToString::to_string));
    (data.spans, damage)
}

/// The spans of a file, if all of it is readable.
pub(super) fn read_whole(path: &Path) -> Result<SpanStore, String> {
    let (spans, damage) = read_intact(path);
    damage.map_or(Ok(spans), Err)
}
