//! A part is not the whole: finds the spans of a file that the collector merged into another after its folder was listed.
//!
//! A merge replaces the last of some neighboring files, and then deletes the others. So the spans of a lost file are in one of the
//! next few files, which may be newer than the listing. Spans that are read twice count once.

use causet_formats::input::{self, IgnoreRules, InputPlace};
use causet_formats::traces::otlp::segment::{FileKind, StoreName};
use causet_formats::traces::parquet;
use std::fs::File;
use std::path::Path;

/// The collector merges this many neighbors at once.
pub const FILES_PER_MERGE: usize = 8;

pub(super) fn is_in_store(place: &InputPlace) -> bool {
    matches!(place, InputPlace::File { path, .. } if StoreName::of(path).is_some())
}

/// Lists the folder of a lost file again, and adds the files that may have its spans to those that are still to be read.
pub(super) fn follow(lost: &InputPlace, unread: &mut Vec<InputPlace>, ignore: &IgnoreRules) {
    let InputPlace::File { path: lost, .. } = lost else { return };
    let Some((lost_name, folder)) = StoreName::of(lost).zip(lost.parent()) else { return };

    let (listed, _) = input::expand(&[folder.display().to_string()], ignore, &|| true);
    let later = listed.into_iter().filter_map(|place| match place {
        InputPlace::File { path, .. } if path.parent() == Some(folder) && may_have(&path, lost_name) => Some(path),
        _ => None,
    });

    let mut stream_end =
        unread.iter().take_while(|place| matches!(place, InputPlace::File { goes_on: true, .. })).count();
    for path in later.take(FILES_PER_MERGE - 1) {
        if !unread.iter().any(|place| leads_to(place, &path)) {
            unread.insert(stream_end, InputPlace::File { path, named: false, goes_on: true });
            stream_end += 1;
        }
    }
}

fn may_have(path: &Path, lost: StoreName) -> bool {
    let Some(name) = StoreName::of(path).filter(|name| name.kind == FileKind::Parquet && name.time > lost.time) else {
        return false;
    };

    // Merges pass over files of other programs. A file that can't be opened was perhaps merged just now, and is followed in turn.
    File::open(path).and_then(parquet::stamp).map_or(true, |stamp| stamp.time == name.time)
}

/// A segment that is gone is read from its Parquet file.
fn leads_to(place: &InputPlace, parquet: &Path) -> bool {
    matches!(place, InputPlace::File { path, .. } if path.with_extension("parquet") == parquet)
}
