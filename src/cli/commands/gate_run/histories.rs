//! The histories that a command produces as files among the inputs of the checks.
//!
//! A file counts if the command created or rewrote it. A run that skips unchanged files does not report their known
//! violations as fixed.

use causet_formats::input::{self, HIDDEN, InputPlace};
use causet_pipeline::plan::Plan;
use causet_pipeline::presence::{self, FileContent};
use causet_pipeline::{Context, Inputs};
use causet_report::outcome::{Coverage, Doubt, Gate, Judge};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// Changes whenever a file is written, even with the same content. It is compared with no clock.
#[derive(PartialEq, Eq)]
struct FileVersion {
    modified: Option<SystemTime>,
    bytes: u64,
    /// `cp -p` and `tar` restore the time of modification, but not this one.
    #[cfg(unix)]
    changed: [i64; 2],
}

impl FileVersion {
    fn of(path: &Path) -> Option<Self> {
        #[cfg(unix)]
        use std::os::unix::fs::MetadataExt;

        let file = fs::metadata(path).ok()?;
        Some(Self {
            modified: file.modified().ok(),
            bytes: file.len(),
            #[cfg(unix)]
            changed: [file.ctime(), file.ctime_nsec()],
        })
    }
}

/// The input files of all checks at one moment.
#[derive(Default)]
pub(super) struct HistoryFiles {
    inputs: BTreeMap<PathBuf, Option<FileVersion>>,
    /// The hidden files beside them, which no check reads and the user has not ignored.
    hidden: BTreeMap<PathBuf, Option<FileVersion>>,
}

impl HistoryFiles {
    pub(super) fn now(plan: &Plan, inputs: &Inputs) -> Self {
        let ignore = plan.ignore.and(&inputs.ignore);
        let mut files = Self::default();
        let mut paths = plan.history_paths();
        let mut found = &mut files.inputs;
        let mut hidden_paths = BTreeSet::new();

        // A hidden path is searched if it is named, so each round enters the hidden paths of the one before.
        while !paths.is_empty() {
            let (places, _) = input::expand(&std::mem::take(&mut paths), &ignore, &|| true);
            for place in places.into_iter().filter(presence::exists) {
                match place {
                    InputPlace::File { path, .. } => {
                        found.insert(path.clone(), FileVersion::of(&path));
                    }
                    InputPlace::Ignored { path, rule } if rule == HIDDEN && ignore.rule(&path, false).is_none() => {
                        // Links can form cycles.
                        let Ok(target) = fs::canonicalize(&path) else { continue };
                        if hidden_paths.insert(target) {
                            paths.push(path.display().to_string());
                        }
                    }
                    _ => {}
                }
            }
            found = &mut files.hidden;
        }
        files
    }

    /// The hidden histories that the command wrote.
    fn hidden_histories(&self, earlier: &Self, context: &Context) -> Vec<String> {
        let fresh = self.hidden.iter().filter(|(path, version)| earlier.hidden.get(*path) != Some(version));
        let unread = fresh.map(|(path, _)| path).filter(|path| !self.inputs.contains_key(*path));
        let histories = unread.filter(|path| FileContent::of(path, context) == FileContent::History);
        histories.map(|path| path.display().to_string()).collect()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.inputs.is_empty()
    }

    /// Tells the plan which of these files to check, and returns what the verdict has to say about them.
    pub(super) fn select(mut self, earlier: &Self, plan: &mut Plan, has_spans: bool, context: &Context) -> Selection {
        let hidden = self.hidden_histories(earlier, context);

        // Without a configuration, nobody has said that the directory is for histories.
        let is_configured = plan.loaded.path != Path::new(Gate::DEFAULTS);
        let mut unrecognized = BTreeSet::new();
        if !is_configured {
            let others = self.inputs.extract_if(.., |path, version| {
                let is_fresh = earlier.inputs.get(path) != Some(version);
                // An empty file that the command wrote may be a history without operations.
                if version.as_ref().is_some_and(|version| version.bytes == 0) {
                    return !is_fresh;
                }

                let content = FileContent::of(path, context);
                if is_fresh && content == FileContent::Unrecognized {
                    unrecognized.insert(path.clone());
                }
                content != FileContent::History
            });
            plan.command.other_files = others.map(|(path, _)| path).collect();
        }

        let unchanged = self.inputs.iter().filter(|(path, version)| earlier.inputs.get(*path) == Some(version));
        let leftovers: BTreeSet<PathBuf> = unchanged.map(|(path, _)| path.clone()).collect();
        let has_history = self.inputs.len() > leftovers.len() || !plan.command.asserted.is_empty();

        let mut coverage = Coverage::given(Judge::Inputs, 0);
        if let Some(first) = unrecognized.first() {
            let more =
                if unrecognized.len() > 1 { format!(" and {} more", unrecognized.len() - 1) } else { String::new() };
            coverage.ask(Doubt::UnrecognizedFile, 0, &format!("{}{more} not checked", first.display()));
        }

        // An old file would not count in any format, and neither would spans without operations.
        let others = plan.command.other_files.iter().filter(|path| !unrecognized.contains(*path));
        let others = Vec::from_iter(others.map(|path| path.display().to_string()));
        coverage.list(&others, "file", "not recognized as a history, and not checked");
        for path in hidden {
            let detail = format!("{path} is hidden, so no check has read it; rename it, or skip it with `--ignore`");
            coverage.doubt(format!("hidden history not checked ({path})"), detail);
        }

        // Beside spans, a job without a configuration needs no history.
        if has_spans && !is_configured {
            coverage.name(leftovers.len() as u64, "old history file", "not checked");
            plan.command.other_files.extend(leftovers);
        } else if has_spans && !plan.loaded.config.run.fresh_histories {
            coverage.name(leftovers.len() as u64, "old history file", "not written by the command");
        } else {
            coverage.name(leftovers.len() as u64, "history file", "of an earlier run skipped");
            plan.command.leftovers = leftovers;
        }

        Selection { has_history, coverage }
    }
}

/// The histories that count for a run.
pub(super) struct Selection {
    /// Whether the command wrote or asserted one.
    pub has_history: bool,
    pub coverage: Coverage,
}
