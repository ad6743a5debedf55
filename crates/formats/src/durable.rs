//! What the collector's store and the folders of servers both need of a file system: a lock, durable names, the test for
//! their own unfinished files, and a record of how long a log was.
//!
//! No file is opened only for appending, since Windows neither locks nor truncates such a file.

use std::fs::{self, File, OpenOptions, TryLockError};
use std::io::{self, Read, Seek, Write};
use std::path::Path;

/// Makes the names in a folder durable. On Windows, `File::open` can't open a folder, so there it does nothing.
pub fn sync_folder(folder: &Path) -> io::Result<()> {
    let folder = if folder.as_os_str().is_empty() { Path::new(".") } else { folder };
    if cfg!(unix) { File::open(folder)?.sync_all() } else { Ok(()) }
}

/// Creates a folder for its owner alone if it is missing, and locks a file in it until the result is dropped; `None` if another
/// process has the lock. The content of the file is never changed.
pub fn lock_folder(folder: &Path, name: &str) -> io::Result<Option<File>> {
    if !folder.is_dir() {
        crate::owner_only::create_folder(folder)?;
        // The parent may be unreadable, and some file systems can't synchronize a folder.
        let _ = sync_folder(&folder.join(".."));
    }
    let lock = OpenOptions::new().write(true).create(true).truncate(false).open(folder.join(name))?;
    // Commands that read a store hold the lock for a moment.
    for attempt in 0..10 {
        std::thread::sleep(std::time::Duration::from_millis(5 * attempt));
        match lock.try_lock() {
            Ok(()) => return Ok(Some(lock)),
            Err(TryLockError::WouldBlock) => {}
            Err(TryLockError::Error(error)) => return Err(error),
        }
    }
    Ok(None)
}

/// Opens a file for reading, unless it is a link or a pipe; opening a pipe would wait for its other end.
pub fn open_regular(path: &Path) -> Option<File> {
    fs::symlink_metadata(path).ok()?.is_file().then(|| File::open(path).ok())?
}

/// Whether a file under a reserved name begins with one of these magic numbers, as far as it was written, or with the
/// zeros that a power failure leaves. Only such a file may be deleted or overwritten.
pub fn is_leftover(path: &Path, magics: &[&[u8]]) -> bool {
    let mut head = Vec::new();
    let longest = magics.iter().map(|magic| magic.len() as u64).max().unwrap_or(0);
    let is_read = open_regular(path).is_some_and(|file| file.take(longest).read_to_end(&mut head).is_ok());
    let agrees = |magic: &&[u8]| magic.iter().zip(&head).all(|(expected, found)| expected == found);
    is_read && (head.iter().all(|byte| *byte == 0) || magics.iter().any(agrees))
}

/// A position in a series of log files.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct LogPosition {
    /// Identifies the series.
    pub owner: u64,
    /// Later files have higher numbers.
    pub file: u64,
    pub length: u64,
}

/// A small file beside a log that says how far the log was acknowledged. A log that was cut between two records, or whose
/// end was zeroed, looks complete without it.
///
/// It is overwritten in place after each write to the log, and seldom synchronized: an older position is still true.
/// The format is a magic number, the position and a CRC-32C, in little endian.
pub struct EndMark(File);

impl EndMark {
    pub const MAGIC: &[u8] = b"causet-end";
    const BYTES: usize = Self::MAGIC.len() + 3 * 8 + 4;

    /// The position in a file; `None` if the file is missing or damaged.
    pub fn read(path: &Path) -> Option<LogPosition> {
        let mut bytes = [0; Self::BYTES];
        open_regular(path)?.read_exact(&mut bytes).ok()?;
        let (numbers, _) = bytes[Self::MAGIC.len()..].as_chunks();
        let [owner, file, length] = [0, 1, 2].map(|at| u64::from_le_bytes(numbers[at]));
        Some(LogPosition { owner, file, length }).filter(|position| Self::encode(*position) == bytes)
    }

    fn encode(LogPosition { owner, file, length }: LogPosition) -> Vec<u8> {
        let mut bytes = [Self::MAGIC, &owner.to_le_bytes(), &file.to_le_bytes(), &length.to_le_bytes()].concat();
        bytes.extend(crc32c::crc32c(&bytes).to_le_bytes());
        bytes
    }

    /// Opens or creates the file without changing its position.
    pub fn open(path: &Path) -> io::Result<Self> {
        OpenOptions::new().write(true).create(true).truncate(false).open(path).map(Self)
    }

    pub fn set(&mut self, position: LogPosition) -> io::Result<()> {
        self.0.rewind()?;
        self.0.write_all(&Self::encode(position))
    }

    pub fn sync(&self) -> io::Result<()> {
        self.0.sync_data()
    }
}
