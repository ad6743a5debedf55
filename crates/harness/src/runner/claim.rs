//! Reserves the folder of a run.

use super::files::{HISTORY_FILE, MANIFEST_FILE, RunManifest, TRACES_FILE};
use super::inventory::NodesFolder;
use super::out_folder::{NODES_FOLDER, OutFolder};
use std::fs::{self, File, TryLockError};
use std::io;
use std::path::Path;

const LOCK_FILE: &str = ".lock";

/// The folder of a run, which other runs can't use until this is dropped.
#[derive(Debug)]
pub struct RunClaim {
    folder: OutFolder,
    _lock: File,
}

/// Creates the folder of a run.
pub(super) fn claim(folder: &Path) -> io::Result<RunClaim> {
    let names = [NODES_FOLDER, HISTORY_FILE, TRACES_FILE, MANIFEST_FILE];
    let path = folder.join(LOCK_FILE);
    // A folder that is refused gets no lock file.
    if !path.exists() {
        OutFolder::check(folder, &names)?;
    }

    fs::create_dir_all(folder)?;
    let lock = File::options().write(true).create(true).truncate(false).open(path)?;
    match lock.try_lock() {
        Err(TryLockError::WouldBlock) => {
            Err(io::Error::other("another run is using it; choose another directory with --out"))
        }
        Err(TryLockError::Error(error)) if error.kind() != io::ErrorKind::Unsupported => Err(error),
        _ => Ok(RunClaim { folder: OutFolder::claim(folder, &names)?, _lock: lock }),
    }
}

/// Empties a claimed folder of the files of an earlier run. Returns the folder for the nodes.
pub(super) fn prepare(claim: &RunClaim, folder: &Path, manifest: &RunManifest) -> io::Result<NodesFolder> {
    let nodes = claim.folder.renew_nodes()?;
    manifest.write(folder)?;
    fs::write(folder.join(HISTORY_FILE), "")?;
    Ok(nodes)
}
