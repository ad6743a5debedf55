//! `--keep` and `--keep-size`: deletes the oldest files when the store exceeds its limits.
//!
//! All own files count (`inventory.rs`), and any closed one may go, whether or not it was converted. The writer applies the limits as
//! it writes, so they also hold while the conversion is busy.

use super::inventory;
use super::options::StoreOptions;
use crate::counters::Counters;
use causet_formats::traces::otlp::segment::{FileKind, StoreName};
use causet_pipeline::Context;
use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::SystemTime;

/// The files of a store, shared by the writer and the archive.
pub(super) struct Retention {
    pub options: StoreOptions,
    pub counters: Arc<Counters>,
    pub context: Context,
    files: Mutex<Files>,
}

pub(super) struct Files {
    /// The own files to which nothing will be added.
    pub closed: BTreeSet<StoreName>,
    /// The segment that is being converted. It counts, but stays.
    pub converting: Option<StoreName>,
    /// Files with the names of a store that are not the collector's. Finding that out may take reading all of one.
    foreign: BTreeSet<StoreName>,
}

impl Retention {
    pub(super) fn new(
        options: &StoreOptions,
        inventory: &inventory::Inventory,
        counters: &Arc<Counters>,
        context: &Context,
    ) -> Self {
        let foreign = inventory.others.iter().filter_map(|path| StoreName::of(path)).collect();
        let files = Mutex::new(Files { closed: inventory.own.clone(), converting: None, foreign });
        let retention =
            Self { options: options.clone(), counters: Arc::clone(counters), context: context.clone(), files };
        retention.warn_about_limits();
        retention
    }

    /// No file is deleted while this is held.
    pub(super) fn files(&self) -> MutexGuard<'_, Files> {
        self.files.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn path(&self, name: StoreName) -> PathBuf {
        self.options.folder.join(name.file_name())
    }

    fn has_limits(&self) -> bool {
        self.options.keep_age.is_some() || self.options.keep_bytes.is_some()
    }

    fn warn_about_limits(&self) {
        let foreign = &self.files().foreign;
        let sizes = foreign.iter().filter_map(|name| Some(fs::metadata(self.path(*name)).ok()?.len()));
        if self.has_limits() && !foreign.is_empty() {
            self.context.warn(&format!(
                "--keep and --keep-size do not apply to files without a stamp, such as those of format version 0 ({}, {} \
                 bytes); delete them yourself when they are old enough",
                foreign.len(),
                sizes.sum::<u64>()
            ));
        }
    }

    /// Deletes the closed files beyond the limits, the oldest first.
    pub(super) fn apply(&self) {
        if !self.has_limits() {
            return;
        }
        let (StoreOptions { keep_age, keep_bytes, folder, .. }, mut files) = (&self.options, self.files());
        let names = fs::read_dir(folder).into_iter().flatten().filter_map(|entry| StoreName::of(&entry.ok()?.path()));
        let (mut newer, mut doomed) = (0, Vec::new());
        for name in names.collect::<BTreeSet<_>>().into_iter().rev() {
            let is_closed = files.closed.contains(&name);
            let may_be_open = !is_closed && name.kind == FileKind::Segment && !files.foreign.contains(&name);
            let counts = is_closed || may_be_open && inventory::is_own(folder, name);
            files.foreign.extend((may_be_open && !counts).then_some(name));
            let Some(about) = fs::metadata(self.path(name)).ok().filter(|_| counts) else { continue };
            newer += about.len();
            let age = about.modified().ok().and_then(|time| SystemTime::now().duration_since(time).ok());
            doomed.push(match (keep_age, keep_bytes) {
                _ if !is_closed || files.converting == Some(name) => continue,
                (Some(most), _) if age > Some(*most) => (name, "it is older than --keep"),
                (_, Some(most)) if newer > *most => (name, "the store is larger than --keep-size"),
                _ => continue,
            });
        }
        for (name, reason) in doomed.into_iter().rev() {
            let path = self.path(name);
            if inventory::is_own(folder, name) {
                if let Err(error) = fs::remove_file(&path) {
                    self.context.warn(&format!("{}: {error}", path.display()));
                    continue;
                }
                self.context.note(&format!("deleted {}: {reason}", path.display()));
                Counters::add(&self.counters.deleted_files, 1);
            }
            files.closed.remove(&name);
        }
    }
}
