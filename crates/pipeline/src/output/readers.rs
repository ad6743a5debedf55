//! Who may read a file with unredacted values: nobody who could not read its inputs.

use causet_formats::input::InputPlace;
use causet_formats::owner_only;
use std::fs::{self, File};
use std::io;
use std::path::Path;

/// There is no class for a group, because the group of a new file need not be that of the inputs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Readers {
    Owner,
    /// Those whom the umask allows, or the file that is replaced.
    Usual,
}

impl Readers {
    /// What comes from standard input, a backend or no file at all counts as private.
    pub(crate) fn of_copy(inputs: &[InputPlace], output: &Path) -> Self {
        let folder = output.parent().map(|parent| Path::new(".").join(parent)).unwrap_or_default();
        let output = output.canonicalize().or_else(|_| folder.canonicalize()).unwrap_or_default();

        let are_public = inputs.iter().all(|input| match input {
            InputPlace::File { path, .. } => is_public(path, &output).unwrap_or(false),
            InputPlace::Ignored { .. } => true,
            _ => false,
        });
        if are_public && !inputs.is_empty() { Self::Usual } else { Self::Owner }
    }

    pub(super) fn create_file(self, path: &Path) -> io::Result<File> {
        match self {
            Self::Owner => owner_only::create_file(path),
            Self::Usual => File::create(path),
        }
    }

    pub(super) fn create_folder(self, path: &Path) -> io::Result<()> {
        match self {
            Self::Owner => owner_only::create_folder(path),
            Self::Usual => fs::create_dir(path),
        }
    }
}

/// Whether everyone who can reach the output can read this file. A store is private by the mode of its folder.
#[cfg(unix)]
fn is_public(file: &Path, output: &Path) -> io::Result<bool> {
    use std::os::unix::fs::PermissionsExt;
    const READ: u32 = 0o044;
    const SEARCH: u32 = 0o011;

    let file = file.canonicalize()?;
    for folder in file.ancestors().skip(1).take_while(|folder| !output.starts_with(folder)) {
        if folder.metadata()?.permissions().mode() & SEARCH != SEARCH {
            return Ok(false);
        }
    }
    Ok(file.metadata()?.permissions().mode() & READ == READ)
}

/// Other systems have no modes.
#[cfg(not(unix))]
fn is_public(file: &Path, _output: &Path) -> io::Result<bool> {
    file.try_exists()
}
