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
    let metadata = file.metadata()?;
    if metadata.is_file() {
        #[cfg(unix)]
        if metadata.permissions().mode() & 0o077 != 0 {
            file.set_permissions(fs::Permissions::from_mode(0o600))?;
        }
        file.set_len(0)?;
    }
    Ok(file)
}
