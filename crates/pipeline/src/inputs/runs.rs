//! Recognizes the files of a simulated or a real run by their names.

use causet_harness::runner::{MANIFEST_FILE, TRUTH_FILE};
use std::path::Path;

/// Where a real and a simulated run record their faults.
pub(super) const FAULT_FILES: [&str; 2] = [MANIFEST_FILE, TRUTH_FILE];

pub(crate) fn is_named(file: &Path, name: &str) -> bool {
    matches!(file.file_name().and_then(|own| own.to_str()?.strip_prefix(name)), Some("" | ".gz" | ".zst"))
}

/// Whether a file has this name, compressed or not, and is beside the faults of a run.
pub(crate) fn is_of_run(file: &Path, name: &str, exists: &dyn Fn(&Path) -> bool) -> bool {
    is_named(file, name) && FAULT_FILES.iter().any(|faults| exists(&file.with_file_name(faults)))
}
