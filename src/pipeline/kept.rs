//! The folder in which `causet gate --run` keeps its traces.

use crate::outcome::{Answer, Gap, InputAccount};
use std::collections::BTreeSet;
use std::path::Path;

pub(crate) const DEFAULT_FOLDER: &str = "causet-gate";
pub(crate) const STORE: &str = "traces";
/// A line for each reason why the recorder has lost spans.
pub(crate) const LOSSES: &str = "lost.txt";

/// Traces have private values, and must not be committed. The file also marks the folder as ours.
pub(crate) const GITIGNORE: &str = "# Written by `causet gate --run`, which replaces traces/ in each run.\n*\n";

/// Whether a path leads to the traces of such a run, or to a file of them.
pub(crate) fn is_of_run(path: &str) -> bool {
    folder_of(path).is_some()
}

fn folder_of(path: &str) -> Option<&Path> {
    let mut folders = Path::new(path).ancestors().filter(|folder| folder.ends_with(STORE)).filter_map(Path::parent);
    folders.find(|folder| std::fs::read_to_string(folder.join(".gitignore")).is_ok_and(|text| text == GITIGNORE))
}

/// What the recorder has lost of the runs that these inputs come from.
pub(crate) fn losses(inputs: &[InputAccount]) -> Vec<Gap> {
    let folders: BTreeSet<&Path> = inputs.iter().filter_map(|input| folder_of(&input.path)).collect();
    folders.into_iter().flat_map(losses_in).collect()
}

pub(crate) fn losses_in(folder: &Path) -> Vec<Gap> {
    let reasons = std::fs::read_to_string(folder.join(LOSSES)).unwrap_or_default();
    let gap = |reason| Gap {
        answer: Answer::Unknown,
        place: "recorder".to_owned(),
        message: format!("spans were lost: {reason}"),
    };
    BTreeSet::from_iter(reasons.lines()).into_iter().map(gap).collect()
}

/// The traces of the last run in the working folder.
pub(crate) fn last_run() -> Option<String> {
    Some(format!("{DEFAULT_FOLDER}/{STORE}")).filter(|store| is_of_run(store))
}
