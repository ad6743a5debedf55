//! A copy of standard input on the disk, which can be read again like any file. Reports still call it `-`.
//!
//! The copy loses its name as soon as it is created, so it ends with the process however that ends. It is opened again
//! through `/proc`, which a limit of memory needs anyway.

use std::fs::File;
use std::io::{self, BufRead, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

// A process has one standard input, so these are global too.
static IS_WANTED: AtomicBool = AtomicBool::new(false);
static SPOOL: OnceLock<Option<Spool>> = OnceLock::new();

struct Spool {
    file: File,
    path: PathBuf,
    /// Otherwise the rest is still in standard input, as when the disk is full.
    is_whole: bool,
}

impl Spool {
    #[cfg(target_os = "linux")]
    fn create() -> Option<Self> {
        use std::os::fd::AsRawFd;

        let file = tempfile::NamedTempFile::with_prefix("causet-input-").ok()?.into_file();
        let path = PathBuf::from(format!("/proc/self/fd/{}", file.as_raw_fd()));
        File::open(&path).is_ok().then_some(Self { file, path, is_whole: false })
    }

    #[cfg(not(target_os = "linux"))]
    fn create() -> Option<Self> {
        None
    }

    /// Consumes only what was written, so that a failure loses nothing.
    fn filled(mut self, go_on: &dyn Fn() -> bool) -> Self {
        let mut input = io::stdin().lock();
        while go_on()
            && let Ok(bytes) = input.fill_buf()
        {
            self.is_whole = bytes.is_empty();
            let Ok(written @ 1..) = self.file.write(bytes) else { break };
            input.consume(written);
        }
        self
    }
}

/// From now on, the input `-` is copied to a temporary file before it is read.
pub fn spool_standard_input() {
    IS_WANTED.store(true, Ordering::Relaxed);
}

/// The path of a complete copy, if one is wanted and possible. The first call makes it.
pub(super) fn copy(go_on: &dyn Fn() -> bool) -> Option<PathBuf> {
    if !IS_WANTED.load(Ordering::Relaxed) {
        return None;
    }

    let spool = SPOOL.get_or_init(|| Some(Spool::create()?.filled(go_on))).as_ref()?;
    spool.is_whole.then(|| spool.path.clone())
}

pub(super) fn is_copy(path: &Path) -> bool {
    matches!(SPOOL.get(), Some(Some(spool)) if spool.path == path)
}

/// Standard input, with the beginning that an incomplete copy has taken from it.
pub(super) fn standard_input() -> io::Result<Box<dyn Read + Send>> {
    Ok(match SPOOL.get() {
        Some(Some(spool)) => Box::new(File::open(&spool.path)?.chain(io::stdin())),
        _ => Box::new(io::stdin()),
    })
}
