//! Which files in a store are the collector's own, and what a crash left of them.
//!
//! Only its own files are ever changed or deleted. A file is its own if a checksummed stamp in it has the time in its name.
//! Exports, copies under other names, symbolic links and files of version 0 have no such stamp.
//!
//! A file that was truncated within its first stamp can't be proven to be the collector's own. Readers report it as
//! corrupt, and the collector leaves it alone.

use causet_formats::durable::{self, EndMark, LogPosition, open_regular, sync_folder};
use causet_formats::traces::otlp::segment;
use causet_formats::traces::otlp::segment::{Fault, FileKind, Records, Stamp, StoreName, too_new};
use causet_formats::traces::parquet;
use causet_pipeline::Context;
use std::collections::BTreeSet;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// A Parquet file until it is complete.
pub(super) const ARCHIVING: &str = ".archiving";
/// A segment until its first record is on the disk, or a test of whether there is space.
pub(super) const CREATING: &str = ".causet-creating";
/// How much of the open segment was written; its `file` is the time of the segment, or 0 if none is open.
const END_MARK: &str = ".causet-end";

/// The files in a store at the start.
#[derive(Default)]
pub(super) struct Inventory {
    pub own: BTreeSet<StoreName>,
    /// Files that are named like those of a store, but are not provably the collector's.
    pub others: Vec<PathBuf>,
}

impl Inventory {
    /// Looks at a folder without changing it.
    ///
    /// # Errors
    /// If the folder can't be read, or a later release has written to it.
    pub(super) fn of(folder: &Path) -> Result<Self, String> {
        let mut inventory = Self::default();
        let fail = |error: io::Error| format!("{}: {error}", folder.display());
        for entry in fs::read_dir(folder).map_err(fail)? {
            let path = entry.map_err(fail)?.path();
            if let Some((name, stamp)) = StoreName::of(&path).and_then(|name| Some((name, stamp(folder, name)?))) {
                let supported = if name.kind == FileKind::Parquet { parquet::VERSION } else { segment::VERSION };
                if stamp.version > supported {
                    return Err(format!("{}: {}", path.display(), too_new(stamp.version, supported)));
                }
                if proves(stamp, name) {
                    inventory.own.insert(name);
                    continue;
                }
            }
            if path.file_name().unwrap_or_default().as_encoded_bytes().starts_with(b"traces-") {
                inventory.others.push(path);
            }
        }
        inventory.others.sort();
        Ok(inventory)
    }

    /// Removes what a crash left unfinished, and sets damaged segments aside.
    pub(super) fn recover(&mut self, folder: &Path, context: &Context) {
        for name in [ARCHIVING, CREATING] {
            let path = folder.join(name);
            if is_leftover(&path) && fs::remove_file(&path).is_ok() {
                context.note(&format!("{}: deleted an unfinished temporary file", path.display()));
            }
        }
        let segments: Vec<_> = self.own.iter().copied().filter(|name| name.kind == FileKind::Segment).collect();
        for name in segments {
            match repair(folder, name, context) {
                Ok(repaired) => {
                    self.own.remove(&name);
                    self.own.insert(repaired);
                }
                Err(error) => context.warn(&format!("{}: {error}", folder.join(name.file_name()).display())),
            }
        }
        if let Some(first) = self.others.first() {
            let more = match self.others.len() - 1 {
                0 => String::new(),
                more => format!(" and {more} more"),
            };
            context.note(&format!(
                "{}{more}: no stamp of `causet collect`; such files are never converted or deleted",
                first.display()
            ));
        }
    }
}

/// Reports if the segment that was open has become shorter than it was acknowledged to be, and returns the mark for the next
/// ones; `None` if a file of somebody else has its name. Unlike a server, a collector continues: nothing relies on its past.
pub(super) fn take_end_mark(folder: &Path, context: &Context) -> Option<EndMark> {
    let path = folder.join(END_MARK);
    if let Some(LogPosition { file, length, .. }) = EndMark::read(&path).filter(|mark| mark.file != 0) {
        let name = StoreName { time: file as i64, kind: FileKind::Segment };
        let segment = folder.join(name.file_name());
        let found = fs::metadata(&segment).map_or(0, |about| about.len());
        let kinds = [FileKind::Damaged, FileKind::Parquet, FileKind::Logs];
        let is_elsewhere = kinds.iter().any(|kind| is_taken(folder, name.with(*kind)));
        if found < length && !is_elsewhere {
            let segment = segment.display();
            context.warn(&format!("{segment}: {found} of its {length} bytes are left, so acknowledged spans are lost"));
        }
    }
    let is_own = fs::symlink_metadata(&path).is_err() || durable::is_leftover(&path, &[EndMark::MAGIC]);
    let mut mark = is_own.then(|| EndMark::open(&path).ok())??;
    mark.set(LogPosition::default()).is_ok().then_some(mark)
}

fn stamp(folder: &Path, name: StoreName) -> Option<Stamp> {
    let file = open_regular(&folder.join(name.file_name()))?;
    if name.kind == FileKind::Parquet { parquet::stamp(file).ok() } else { segment::stamp(file).ok()? }
}

fn proves(stamp: Stamp, name: StoreName) -> bool {
    stamp.time == name.time && stamp.time != 0
}

/// Whether the collector wrote the file with this name. Asked before each deletion, because files can be replaced.
pub(super) fn is_own(folder: &Path, name: StoreName) -> bool {
    stamp(folder, name).is_some_and(|stamp| proves(stamp, name))
}

/// Whether anything has this name, also a broken link.
pub(super) fn is_taken(folder: &Path, name: StoreName) -> bool {
    fs::symlink_metadata(folder.join(name.file_name())).is_ok()
}

/// Whether a file under a temporary name begins as those of the collector do, as far as it was written.
fn is_leftover(path: &Path) -> bool {
    durable::is_leftover(path, &[b"PAR1", b"\x89cau", b"{\"de", b"{\"in"])
}

/// A file under a temporary name. It is removed unless it is published, so that a failed write takes no space.
pub(super) struct Temporary {
    pub file: File,
    path: Option<PathBuf>,
}

impl Temporary {
    /// Another name is used while a file of somebody else has this one.
    pub(super) fn create(folder: &Path, name: &str) -> io::Result<Self> {
        let mut path = folder.join(name);
        loop {
            if is_leftover(&path) {
                fs::remove_file(&path)?;
            }
            match OpenOptions::new().write(true).create_new(true).open(&path) {
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => path.as_mut_os_string().push("~"),
                file => return Ok(Self { file: file?, path: Some(path) }),
            }
        }
    }

    /// Writes the content, and gives it its final name without waiting for the disk.
    pub(super) fn replace(mut self, content: &[u8], target: &Path) -> io::Result<()> {
        self.file.write_all(content)?;
        self.path.iter().try_for_each(|path| fs::rename(path, target))?;
        self.path = None;
        Ok(())
    }

    /// Writes the content, and makes it durable under its final name.
    pub(super) fn publish(mut self, content: &[u8], target: &Path) -> io::Result<File> {
        self.file.write_all(content)?;
        self.file.sync_all()?;
        let file = self.file.try_clone()?;
        if let Some(path) = &self.path {
            fs::rename(path, target)?;
        }
        self.path = None;
        sync_folder(target.parent().unwrap_or(Path::new(".")))?;
        Ok(file)
    }
}

impl Drop for Temporary {
    fn drop(&mut self) {
        if let Some(path) = &self.path {
            let _ = fs::remove_file(path);
        }
    }
}

/// Cuts an unfinished record off the end of an own segment; it was never acknowledged. A segment with other damage is set
/// aside unchanged: readers still get its intact records, and report the others. Returns its name afterwards.
pub(super) fn repair(folder: &Path, name: StoreName, context: &Context) -> io::Result<StoreName> {
    let path = folder.join(name.file_name());
    let mut records = Records::new(File::open(&path)?, 0);
    while let Some(piece) = records.next_piece()? {
        let Some(reason) = piece.reason() else { continue };
        if piece.fault == Some(Fault::Unfinished) {
            let file = OpenOptions::new().write(true).open(&path)?;
            file.set_len(piece.offset)?;
            file.sync_data()?;
            context.note(&format!("{}: removed {} bytes of an unfinished record", path.display(), piece.length));
            break;
        }
        let aside = name.with(FileKind::Damaged);
        let place = format!("{}, byte {}: {reason}", path.display(), piece.offset);
        if is_taken(folder, aside) {
            context.warn(&format!("{place}; the segment is kept, and its intact records are still read"));
            break;
        }
        fs::rename(&path, folder.join(aside.file_name()))?;
        let kept = aside.file_name();
        context.warn(&format!("{place}; the segment is kept aside as {kept}, and its intact records are still read"));
        return Ok(aside);
    }
    Ok(name)
}
