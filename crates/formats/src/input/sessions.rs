//! Histories that have a file for each session.

use super::InputPlace;
use crate::Source;
use crate::histories::cobra::recognises;
use std::path::Path;

/// Whether a file is such a log; only files named like logs are opened.
fn is_log(path: &Path) -> bool {
    let is_named = path.file_name().is_some_and(|name| name.to_string_lossy().contains(".log"));
    let head = || Source::open(path).and_then(|mut source| source.peek(64).map(|head| recognises(&head)));
    is_named && head().unwrap_or(false)
}

/// Puts the logs of each folder one after the other, so that they are read as one history.
pub(crate) fn join_sessions(places: Vec<InputPlace>) -> Vec<InputPlace> {
    let folder = |place: &InputPlace| match place {
        InputPlace::File { path, .. } => path.parent().map(Path::to_owned),
        _ => None,
    };
    let (mut found, mut last): (Vec<InputPlace>, Option<usize>) = (Vec::with_capacity(places.len()), None);
    for mut place in places {
        let is_log = matches!(&place, InputPlace::File { path, goes_on: false, .. } if is_log(path));
        let before = last.filter(|&last| is_log && folder(&found[last]) == folder(&place));
        if let (Some(_), InputPlace::File { goes_on, .. }) = (before, &mut place) {
            *goes_on = true;
        }
        let at = before.map_or(found.len(), |before| before + 1);
        found.insert(at, place);
        last = if is_log { Some(at) } else { last };
    }
    found
}
