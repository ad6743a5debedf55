//! Finds the test data that other projects published, which is kept outside the repository. `testdata/README.md` lists it.

use std::io::Write;
use std::path::{Path, PathBuf};

/// Says that the calling test leaves something out. `.ci/run` lists these lines.
pub fn skipped(what: &str) {
    let message = format!("SKIPPED: in {}, {what}\n", std::thread::current().name().unwrap_or("a test"));
    // The test harness hides what a passing test prints with `eprintln!`.
    std::io::stderr().write_all(message.as_bytes()).expect("stderr is open");
}

/// The path of a file or folder of the public data. It is skipped if there is no public data at all, or if `CAUSET_WITHOUT` lists it
/// or a folder around it. Any other missing file is an error.
pub fn path(name: &str) -> Option<PathBuf> {
    let beside = || Path::new(env!("CARGO_MANIFEST_DIR")).join("../shared/data");
    let folder = std::env::var_os("CAUSET_PUBLIC_DATA").map_or_else(beside, PathBuf::from);
    let without = std::env::var("CAUSET_WITHOUT").unwrap_or_default();
    if !folder.is_dir() || without.split_whitespace().any(|set| Path::new(name).starts_with(set)) {
        skipped(&format!("the public data {name} is not in {}", folder.display()));
        return None;
    }
    let path = folder.join(name);
    assert!(path.exists(), "{} is missing; see testdata/README.md", path.display());
    Some(path)
}
