//! What the gate learns by running the tests itself.

use causet_formats::input::InputPlace;
use causet_report::outcome::{CheckResult, Remark};
use std::collections::BTreeSet;
use std::path::PathBuf;

/// What `gate --run` knows about the histories of its command.
#[derive(Default)]
pub struct CommandHistories {
    /// Files that are not to be checked, because they are left from an earlier run.
    pub leftovers: BTreeSet<PathBuf>,
    /// Files that count as absent, because no configuration says that they are inputs.
    pub other_files: BTreeSet<PathBuf>,
    /// What the tests have checked themselves.
    pub asserted: AssertedHistories,
}

/// The results of the assertions of recorders. Each has its test as its input.
#[derive(Default)]
pub struct AssertedHistories {
    pub passed: Vec<CheckResult>,
    /// These have failed the command, so no baseline and no suppression can accept them.
    pub failed: Vec<CheckResult>,
    pub remarks: Vec<Remark>,
}

impl AssertedHistories {
    pub fn is_empty(&self) -> bool {
        self.passed.is_empty() && self.failed.is_empty()
    }
}

impl CommandHistories {
    pub(super) fn is_leftover(&self, place: &InputPlace) -> bool {
        matches!(place, InputPlace::File { path, .. } if self.leftovers.contains(path))
    }

    pub(super) fn is_other_file(&self, place: &InputPlace) -> bool {
        matches!(place, InputPlace::File { path, .. } if self.other_files.contains(path))
    }
}
