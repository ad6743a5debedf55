//! Keeps the logs of a run from filling the disk.
//!
//! Processes append to their logs themselves, so their last words are there as soon as they have ended. Like
//! `copytruncate` of logrotate, this may lose the lines that are written while a log is cut.

use causet_checkers::budget::Stop;
use causet_checkers::verdict::CauseKind;
use std::fs::{self, File};
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::thread::JoinHandle;
use std::time::Duration;

const MAX_LOG_BYTES: u64 = 8 << 20;
const POLL: Duration = Duration::from_millis(100);

/// While it lives, the end of each `NAME.log` of a folder that has grown too large moves to `NAME.log.1`.
pub(super) struct LogRotation {
    stop: Stop,
    thread: Option<JoinHandle<()>>,
}

impl LogRotation {
    pub(super) fn start(folder: PathBuf) -> Self {
        let stop = Stop::new();
        let stopped = stop.clone();
        let thread = std::thread::spawn(move || {
            while stopped.raised().is_none() {
                std::thread::sleep(POLL);
                rotate_all(&folder);
            }
            rotate_all(&folder);
        });
        Self { stop, thread: Some(thread) }
    }
}

impl Drop for LogRotation {
    fn drop(&mut self) {
        self.stop.raise(CauseKind::Cancelled);
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

fn rotate_all(folder: &Path) {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let is_large = || entry.metadata().is_ok_and(|about| about.is_file() && about.len() > MAX_LOG_BYTES);
        if entry.path().extension().is_some_and(|extension| extension == "log") && is_large() {
            // A log is no reason to end a run, and the next round tries again.
            let _ = rotate(&entry.path());
        }
    }
}

fn rotate(path: &Path) -> io::Result<()> {
    let mut log = File::options().read(true).write(true).open(path)?;
    log.seek(SeekFrom::End(-(MAX_LOG_BYTES as i64)))?;
    let mut end = Vec::new();
    (&log).take(MAX_LOG_BYTES).read_to_end(&mut end)?;
    log.set_len(0)?;
    fs::write(path.with_extension("log.1"), end)
}
