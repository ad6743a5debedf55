//! Finds the test data that other projects published, which is kept outside the repository. `testdata/README.md` lists it.

use std::io::Write;
use std::path::{Path, PathBuf};

/// The path of a file or folder of the public data. If there is no public data at all, says that the calling test skips
/// it. A file that is missing from it is an error.
pub fn path(name: &str) -> Option<PathBuf> {
    let beside = || Path::new(env!("CARGO_MANIFEST_DIR")).join("../shared/data");
    let folder = std::env::var_os("CAUSET_PUBLIC_DATA").map_or_else(beside, PathBuf::from);
    if !folder.is_dir() {
        let thread = std::thread::current();
        let test = thread.name().unwrap_or("a test");
        let message = format!("SKIPPED: {name} in {test}: there is no public data in {}\n", folder.display());
        // The test harness hides what a passing test prints with `eprintln!`.
        std::io::stderr().write_all(message.as_bytes()).expect("stderr is open");
        return None;
    }
    let path = folder.join(name);
    assert!(path.exists(), "{} is missing; see testdata/README.md", path.display());
    Some(path)
}
