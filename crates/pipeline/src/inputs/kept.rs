//! The folder in which `causet gate --run` keeps its traces.

use causet_report::outcome::InputAccount;
use std::collections::BTreeSet;
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

pub const DEFAULT_FOLDER: &str = "causet-gate";
pub const STORE: &str = "traces";
/// A line for each reason why the recorder or the receiver has lost spans.
pub const LOSSES: &str = "lost.txt";
/// The recorder's spans, if they did not count although the SDK's have neither tests nor statements. Searches skip a hidden file.
pub const SET_ASIDE: &str = ".tests.jsonl";

/// Traces have private values, and must not be committed. The file also marks the folder as ours.
pub const GITIGNORE: &str = "# Written by `causet gate --run`, which replaces traces/ in each run.\n*\n";

/// Whether a path leads to the traces of such a run, or to a file of them.
pub fn is_of_run(path: &str) -> bool {
    folder_of(path).is_some()
}

fn folder_of(path: &str) -> Option<&Path> {
    folders_of(Path::new(path))
        .find(|folder| std::fs::read_to_string(folder.join(".gitignore")).is_ok_and(|text| text == GITIGNORE))
}

fn folders_of(path: &Path) -> impl Iterator<Item = &Path> {
    path.ancestors().filter(|folder| folder.ends_with(STORE)).filter_map(Path::parent)
}

/// Adds what a run has lost to the account of its first file, where every verdict finds it.
pub(crate) fn account_for_losses(input: &mut InputAccount, known_runs: &mut BTreeSet<PathBuf>) {
    // A copy, such as an artifact of a job, may lack the hidden file that marks the folder.
    if input.spans > 0
        && let Ok(path) = std::path::absolute(&input.path)
        && let Some(folder) = folders_of(&path).find(|folder| folder.join(LOSSES).exists())
        && known_runs.insert(folder.to_owned())
    {
        losses_in(folder).into_iter().for_each(|reason| input.skipped.push("the rest of the run", reason));
    }
}

pub fn losses_in(folder: &Path) -> BTreeSet<String> {
    let reasons = match std::fs::read_to_string(folder.join(LOSSES)) {
        Err(error) if error.kind() != ErrorKind::NotFound => format!("{LOSSES}: {error}"),
        reasons => reasons.unwrap_or_default(),
    };
    reasons.lines().map(|reason| format!("spans were lost: {reason}")).collect()
}

pub fn add_loss(folder: &Path, reason: &str) -> io::Result<()> {
    writeln!(std::fs::File::options().create(true).append(true).open(folder.join(LOSSES))?, "{reason}")
}

/// What a new snapshot should be made of: the spans that the run of this path has set aside, or else the path.
pub(crate) fn for_new_snapshot(path: String) -> String {
    let set_aside = folder_of(&path).map(|folder| folder.join(SET_ASIDE)).filter(|file| file.exists());
    set_aside.map_or(path, |file| file.display().to_string())
}

/// The traces of the last run in the working folder.
pub fn last_run() -> Option<String> {
    Some(format!("{DEFAULT_FOLDER}/{STORE}")).filter(|store| is_of_run(store))
}
