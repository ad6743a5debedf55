//! What a collector takes over from the last one in its store: the latest spans, and the journal.

use super::inventory::Temporary;
use causet_formats::traces::otlp::segment::{FileKind, StoreName};
use causet_pipeline::journal::Journal;
use causet_pipeline::{Context, Inputs, read};
use causet_traces::store::SpanStore;
use std::path::Path;
use std::time::UNIX_EPOCH;
use std::{fs, io};

/// The most bytes of segments that are read again: a full one, and the start of the next.
const MAX_TAIL_BYTES: u64 = 80 << 20;
/// How much larger than its Parquet file a segment is.
const PARQUET_RATIO: u64 = 7;
const MAX_TAIL_FILES: usize = 4;

/// The latest spans of a store.
pub(crate) struct Tail {
    pub spans: SpanStore,
    /// Whether the store has no other spans.
    pub is_whole: bool,
}

/// The files with spans, the newest first.
fn files(folder: &Path) -> Vec<StoreName> {
    let names = fs::read_dir(folder).into_iter().flatten().flatten().filter_map(|entry| StoreName::of(&entry.path()));
    let mut names: Vec<StoreName> = names.filter(|name| name.kind != FileKind::Logs).collect();
    names.sort_unstable();
    names.reverse();
    names
}

/// When a collector last wrote spans or touched its journal, in nanoseconds since 1970; `None` if the store has no spans.
pub(crate) fn last_write(folder: &Path) -> Option<i64> {
    let modified = |name: &str| fs::metadata(folder.join(name)).and_then(|about| about.modified()).ok();
    let modified = modified(&files(folder).first()?.file_name()).max(modified(Journal::FILE))?;
    i64::try_from(modified.duration_since(UNIX_EPOCH).ok()?.as_nanos()).ok()
}

impl Tail {
    /// `None` if the store has no spans.
    pub(crate) fn read(folder: &Path) -> Option<Self> {
        let names = Some(files(folder)).filter(|names| !names.is_empty())?;

        let mut paths = Vec::new();
        let mut bytes = 0;
        for name in names.iter().take(MAX_TAIL_FILES) {
            let path = folder.join(name.file_name());
            let size = fs::metadata(&path).map_or(0, |about| about.len());
            bytes += if name.kind == FileKind::Parquet { PARQUET_RATIO * size } else { size };
            if bytes > MAX_TAIL_BYTES {
                break;
            }
            paths.insert(0, path.display().to_string());
        }

        let is_whole = paths.len() == names.len();
        let data = (!paths.is_empty()).then(|| read(&Inputs::new(paths), &Context::default()));
        // A write in a corrupt record would be missed, so the keys had better start unknown.
        match data.filter(|data| data.errors.is_empty() && data.traces.iter().all(|input| input.lost().is_none())) {
            Some(data) => Some(Self { spans: data.spans, is_whole }),
            None => Some(Self { spans: SpanStore::default(), is_whole: false }),
        }
    }
}

/// Replaces the journal in one step. Spans are refused when the disk is slow, so noting that must not wait for it.
pub(crate) fn write_journal(folder: &Path, journal: &Journal) -> io::Result<()> {
    let temporary = Temporary::create(folder, ".causet-journal-new")?;
    temporary.replace(&serde_json::to_vec(journal)?, &folder.join(Journal::FILE))
}
