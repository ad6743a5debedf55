//! The folder in which a run keeps its traces.

use causet_harness::runner::OutFolder;
use causet_pipeline::kept::{GITIGNORE, LOSSES, SET_ASIDE, STORE};
use std::fs::{self, File, TryLockError};
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

/// A folder without traces that no other run can claim.
pub(super) struct RunFolder {
    pub store: PathBuf,
    /// An empty folder for the assertions of recorders, as an absolute path.
    pub assertions: PathBuf,
    _claim: OutFolder,
    _lock: File,
}

impl RunFolder {
    /// Creates the folder, or deletes the traces of the last run in it.
    pub(super) fn claim(folder: &Path) -> io::Result<Self> {
        let mark = folder.join(".gitignore");
        fs::create_dir_all(folder)?;
        if fs::read_dir(folder)?.next().is_none() {
            fs::write(&mark, GITIGNORE)?;
        }

        let mut lock =
            File::open(&mark).map_err(|error| if error.kind() == ErrorKind::NotFound { foreign() } else { error })?;
        if matches!(lock.try_lock(), Err(TryLockError::WouldBlock)) {
            return Err(io::Error::other("another run is using this directory; choose another with --out"));
        }
        let mut text = Vec::new();
        lock.read_to_end(&mut text)?;
        if text != GITIGNORE.as_bytes() {
            return Err(foreign());
        }

        let claim = OutFolder::claim(folder, &[STORE, LOSSES, SET_ASIDE])?;
        let store = folder.join(STORE);
        if store.exists() {
            fs::remove_dir_all(&store)?;
        }
        if folder.join(LOSSES).exists() {
            fs::remove_file(folder.join(LOSSES))?;
        }
        if folder.join(SET_ASIDE).exists() {
            fs::remove_file(folder.join(SET_ASIDE))?;
        }

        let all_assertions = std::path::absolute(folder.join(".assertions"))?;
        if all_assertions.exists() {
            fs::remove_dir_all(&all_assertions)?;
        }
        // `go test` skips a test whose variables have the same values as before, so each run has another name.
        let assertions = all_assertions.join(jiff::Timestamp::now().as_nanosecond().to_string());
        causet_formats::owner_only::create_folder(&assertions)?;
        Ok(Self { store, assertions, _claim: claim, _lock: lock })
    }
}

fn foreign() -> io::Error {
    io::Error::other("the directory is not empty, and not from `causet gate --run`; choose another with --out")
}
