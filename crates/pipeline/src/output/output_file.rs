//! Files and folders that appear whole: they are written under another name and then renamed, so that a reader finds the old content or
//! the new, and two runs never mix.

use super::guard::places_read;
use super::readers::Readers;
use causet_report::outcome::Report;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The names of files that are being written, for a process that ends in the middle.
static UNFINISHED: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

fn unfinished() -> MutexGuard<'static, BTreeSet<PathBuf>> {
    UNFINISHED.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Removes the files that are being written. To be called before the process exits while a thread may be writing.
pub fn discard_unfinished() {
    for path in std::mem::take(&mut *unfinished()) {
        // An error here has no consequence: the name is hidden.
        let _ = fs::remove_file(&path).or_else(|_| fs::remove_dir_all(&path));
    }
}

/// The name of an output while it is written. Readers of a folder pass over hidden names.
fn hidden_name(path: &Path) -> PathBuf {
    let mut name = std::ffi::OsString::from(".");
    name.push(path.file_name().unwrap_or_default());
    name.push(format!(".{}.new", std::process::id()));
    path.with_file_name(name)
}

/// A new folder that gets its name when all its files are written, so that some of them never pass for all.
pub(crate) struct OutputFolder {
    hidden: PathBuf,
    path: PathBuf,
}

impl OutputFolder {
    pub(crate) fn create(path: &Path, readers: Readers) -> io::Result<Self> {
        // In a container, a process that was killed had the same id.
        let mut hidden = hidden_name(path);
        while hidden.exists() {
            hidden.as_mut_os_string().push("~");
        }

        readers.create_folder(&hidden)?;
        unfinished().insert(hidden.clone());
        Ok(Self { hidden, path: path.to_owned() })
    }

    /// Where the files are until the folder is finished.
    pub(crate) fn hidden(&self) -> &Path {
        &self.hidden
    }

    pub(crate) fn create_file(&self, name: &str) -> io::Result<File> {
        File::create(self.hidden.join(name))
    }

    pub(crate) fn finish(self) -> io::Result<()> {
        // A folder that is being discarded has lost files already.
        match unfinished() {
            names if names.contains(&self.hidden) => fs::rename(&self.hidden, &self.path),
            _ => Err(io::ErrorKind::Interrupted.into()),
        }
    }
}

impl Drop for OutputFolder {
    fn drop(&mut self) {
        unfinished().remove(&self.hidden);
        let _ = fs::remove_dir_all(&self.hidden);
    }
}

/// A file that replaces the one of its name when it is finished. Until then, and if it is dropped, nothing changes.
pub struct OutputFile {
    to: File,
    /// The name while it is written, and the name afterwards. `None`: devices, pipes, and folders in which no file can be
    /// created are written to directly.
    names: Option<(PathBuf, PathBuf)>,
}

impl OutputFile {
    /// Opens a file for writing. If the name is a link, the file that it leads to is replaced.
    ///
    /// # Errors
    /// When neither a new file nor this one can be written.
    pub fn create(path: &Path) -> io::Result<Self> {
        Self::create_for(path, Readers::Usual)
    }

    pub(super) fn create_for(path: &Path, readers: Readers) -> io::Result<Self> {
        let known = path.metadata();
        if known.as_ref().is_ok_and(|about| !about.is_file()) || (known.is_err() && path.is_symlink()) {
            return Ok(Self { to: readers.create_file(path)?, names: None });
        }
        let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        let new = hidden_name(&path);
        match readers.create_file(&new) {
            Ok(to) => {
                if let (Ok(about), Readers::Usual) = (known, readers) {
                    to.set_permissions(about.permissions())?;
                }
                unfinished().insert(new.clone());
                Ok(Self { to, names: Some((new, path)) })
            }
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {
                Ok(Self { to: readers.create_file(&path)?, names: None })
            }
            Err(error) => Err(error),
        }
    }

    /// Whether what is written can be taken back.
    pub(crate) fn is_hidden(&self) -> bool {
        self.names.is_some()
    }

    /// Gives the file its name.
    pub fn finish(mut self) -> io::Result<()> {
        let Some((new, path)) = self.names.take() else { return self.to.flush() };
        let renamed = fs::rename(&new, &path);
        unfinished().remove(&new);
        let Err(error) = renamed else { return Ok(()) };
        // A file that is mounted into a container can be written, but not replaced.
        let written = match error.kind() {
            io::ErrorKind::ResourceBusy => fs::copy(&new, &path).map(drop),
            _ => Err(error),
        };
        fs::remove_file(&new)?;
        written
    }

    /// Writes a whole file.
    pub fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
        Self::create(path)?.fill(bytes)
    }

    /// Writes a whole file that has unredacted values of the inputs of a report, and is no more readable than these.
    pub fn write_unredacted(path: &Path, bytes: &[u8], report: &Report) -> io::Result<()> {
        Self::create_for(path, Readers::of_copy(&places_read(report), path))?.fill(bytes)
    }

    fn fill(mut self, bytes: &[u8]) -> io::Result<()> {
        self.write_all(bytes)?;
        // Pipes and devices can't be synchronized.
        let _ = self.to.sync_all();
        self.finish()
    }
}

impl Write for OutputFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.to.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.to.flush()
    }
}

impl Drop for OutputFile {
    fn drop(&mut self) {
        if let Some((new, _)) = &self.names {
            unfinished().remove(new);
            let _ = fs::remove_file(new);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_replaced_when_it_is_finished() {
        let folder = std::env::temp_dir().join(format!("causet-output-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        let (path, read) = (folder.join("a"), |path: &Path| fs::read_to_string(path).unwrap());
        OutputFile::write(&path, b"old").unwrap();
        let mut file = OutputFile::create(&path).unwrap();
        file.write_all(b"new").unwrap();
        assert_eq!(read(&path), "old");
        drop(file);
        assert_eq!(read(&path), "old");
        let mut file = OutputFile::create(&path).unwrap();
        file.write_all(b"new").unwrap();
        file.finish().unwrap();
        assert_eq!(read(&path), "new");
        #[cfg(unix)]
        {
            let link = folder.join("link");
            std::os::unix::fs::symlink("a", &link).unwrap();
            OutputFile::write(&link, b"linked").unwrap();
            assert!(link.is_symlink());
            assert_eq!(read(&path), "linked");
            OutputFile::write(Path::new("/dev/null"), b"nothing").unwrap();
        }
        assert!(
            fs::read_dir(&folder).unwrap().all(|entry| !entry.unwrap().file_name().to_string_lossy().contains(".new"))
        );
        fs::remove_dir_all(&folder).unwrap();
    }
}
