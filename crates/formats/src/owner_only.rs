//! Creates files and folders that only their owner can read, for data that is not redacted.
//!
//! The mode is given at creation, so that nobody can open them in between. On Windows, they inherit the rights of their folder.

use std::fs::{self, DirBuilder, File};
use std::io;
#[cfg(unix)]
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::Path;

/// A folder that exists keeps its mode. Missing parents get the usual one, since they may come to hold other things.
pub fn create_folder(folder: &Path) -> io::Result<()> {
    if let Some(parent) = folder.parent() {
        fs::create_dir_all(parent)?;
    }

    let mut builder = DirBuilder::new();
    #[cfg(unix)]
    builder.mode(0o700);
    builder.recursive(true).create(folder)
}

/// Like [`File::create`]. A regular file that exists loses the rights of others; a device or a pipe stays as it is.
pub fn create_file(path: &Path) -> io::Result<File> {
    let mut options = File::options();
    #[cfg(unix)]
    options.mode(0o600);
    let file = options.write(true).create(true).truncate(false).open(path)?;

    // A file that can't be made private keeps its content.
    if make_private(&file)? {
        file.set_len(0)?;
    }
    Ok(file)
}

/// Opens a file to read it and append to it. If only its owner can enter `source`, the folder with the same data, the file is as
/// private as one of [`create_file`].
pub fn append_like(path: &Path, source: &Path) -> io::Result<File> {
    let mut options = File::options();
    options.read(true).append(true).create(true);
    if is_open_to_all(source) {
        return options.open(path);
    }

    #[cfg(unix)]
    options.mode(0o600);
    let file = options.open(path)?;
    make_private(&file)?;
    Ok(file)
}

/// Returns whether it is a regular file.
fn make_private(file: &File) -> io::Result<bool> {
    let metadata = file.metadata()?;
    #[cfg(unix)]
    if metadata.is_file() && metadata.permissions().mode() & 0o077 != 0 {
        file.set_permissions(fs::Permissions::from_mode(0o600))?;
    }
    Ok(metadata.is_file())
}

#[cfg(unix)]
fn is_open_to_all(folder: &Path) -> bool {
    folder.metadata().is_ok_and(|about| about.permissions().mode() & 0o055 == 0o055)
}

#[cfg(not(unix))]
fn is_open_to_all(_folder: &Path) -> bool {
    true
}
