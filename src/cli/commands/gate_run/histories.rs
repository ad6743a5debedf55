//! The histories that a command produces: files among the inputs of the checks, and assertions of recorders in its tests.
//!
//! A file counts if the command created or rewrote it. A run that skips unchanged files does not report their known
//! violations as fixed. The Rust recorder does not report its assertions to the gate.

use crate::formats::input::InputPlace;
use crate::pipeline::plan::Plan;
use crate::pipeline::{Context, Inputs, presence};
use causet_report::outcome::{Answer, CheckResult, Coverage, Gate, Judge};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::SystemTime;
use std::{fs, io};

/// Names the folder in which recorders leave an [`Assertion`] for each history that they have checked.
pub(super) const ASSERTIONS_VARIABLE: &str = "CAUSET_RECORDER_ASSERTIONS";

/// The name of the check in the results of assertions.
const ASSERTED: &str = "asserted";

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
pub(super) struct HistoryFiles(BTreeMap<PathBuf, Option<FileVersion>>);

impl HistoryFiles {
    pub(super) fn now(plan: &Plan, inputs: &Inputs) -> Self {
        let mut files = BTreeMap::new();
        for place in presence::existing(&plan.history_paths(), &plan.ignore.and(&inputs.ignore)) {
            if let InputPlace::File { path, .. } = place {
                files.insert(path.clone(), FileVersion::of(&path));
            }
        }
        Self(files)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Tells the plan which of these files to check, and returns what the verdict has to say about them.
    pub(super) fn select(mut self, earlier: &Self, plan: &mut Plan, has_spans: bool, context: &Context) -> Selection {
        // Without a configuration, nobody has said that the directory is for histories.
        let is_configured = plan.loaded.path != Path::new(Gate::DEFAULTS);
        if !is_configured {
            let others = self.0.extract_if(.., |path, version| {
                // An empty file that the command wrote may be a history without operations.
                let is_empty = version.as_ref().is_some_and(|version| version.bytes == 0);
                if is_empty { earlier.0.get(path) == Some(version) } else { !presence::may_be_history(path, context) }
            });
            plan.command.other_files = others.map(|(path, _)| path).collect();
        }

        let unchanged = self.0.iter().filter(|(path, version)| earlier.0.get(*path) == Some(version));
        let leftovers: BTreeSet<PathBuf> = unchanged.map(|(path, _)| path.clone()).collect();
        let has_history = self.0.len() > leftovers.len() || !plan.command.asserted.is_empty();

        let mut coverage = Coverage::given(Judge::Inputs, 0);
        let others = Vec::from_iter(plan.command.other_files.iter().map(|path| path.display().to_string()));
        if !others.is_empty() {
            context.note("if an unrecognized file is a history with custom field names, run `causet init --from FILE`");
        }
        coverage.list(&others, "file", "not recognized as a history");

        // Beside spans, an earlier step of the job may have recorded the histories on purpose.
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

/// An assertion that passed. One that fails makes its test fail, unless the test expects that.
#[derive(Deserialize)]
struct Assertion {
    test: String,
    /// Those of the JSON report of `causet check`, with the model and the properties that the test has chosen.
    results: Vec<CheckResult>,
}

/// The results in the folder of assertions, by test. Removes the folder.
pub(super) fn take_assertions(folder: &Path) -> io::Result<Vec<CheckResult>> {
    let mut by_test: BTreeMap<String, Vec<CheckResult>> = BTreeMap::new();
    for file in fs::read_dir(folder)? {
        // A test that was killed may have left half a file, which then does not count as a history.
        let Ok(Assertion { test, results }) = serde_json::from_slice(&fs::read(file?.path())?) else { continue };
        for result in results.into_iter().filter(|result| result.answer == Answer::Holds) {
            let result =
                CheckResult { check: ASSERTED.to_owned(), input: test.clone(), known_as: test.clone(), ..result };
            by_test.entry(test.clone()).or_default().push(result);
        }
    }

    fs::remove_dir_all(folder)?;
    Ok(by_test.into_values().flatten().collect())
}
