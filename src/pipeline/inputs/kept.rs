//! The folder in which `causet gate --run` keeps its traces.

use causet_report::outcome::InputAccount;
use std::collections::BTreeSet;
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

pub(crate) const DEFAULT_FOLDER: &str = "causet-gate";
pub(crate) const STORE: &str = "traces";
/// A line for each reason why the recorder or the receiver has lost spans.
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

/// Adds what a run has lost to the account of its first file, where every verdict finds it.
pub(in crate::pipeline) fn account_for_losses(input: &mut InputAccount, known_runs: &mut BTreeSet<PathBuf>) {
    if input.spans > 0
        && let Some(folder) = folder_of(&input.path)
        && known_runs.insert(folder.to_owned())
    {
        losses_in(folder).into_iter().for_each(|reason| input.skipped.push("the rest of the run", reason));
    }
}

pub(crate) fn losses_in(folder: &Path) -> BTreeSet<String> {
    let reasons = match std::fs::read_to_string(folder.join(LOSSES)) {
        Err(error) if error.kind() != ErrorKind::NotFound => format!("{LOSSES}: {error}"),
        reasons => reasons.unwrap_or_default(),
    };
    reasons.lines().map(|reason| format!("spans were lost: {reason}")).collect()
}

#[cfg_attr(not(feature = "collect"), expect(dead_code))]
pub(crate) fn add_loss(folder: &Path, reason: &str) -> io::Result<()> {
    writeln!(std::fs::File::options().create(true).append(true).open(folder.join(LOSSES))?, "{reason}")
}

/// The traces of the last run in the working folder.
pub(crate) fn last_run() -> Option<String> {
    Some(format!("{DEFAULT_FOLDER}/{STORE}")).filter(|store| is_of_run(store))
}
