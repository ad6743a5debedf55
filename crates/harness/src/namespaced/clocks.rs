//! The wall clocks of the nodes, through libfaketime. A time namespace can move only the monotonic clocks.
//!
//! The library reads a node's offset from a file whenever the node asks for the time. So a jump has taken effect if the
//! file was opened after it.

use super::network::node_name;
use nix::sys::inotify::{AddWatchFlags, InitFlags, Inotify};
use std::path::{Path, PathBuf};
use std::{fs, io};

const LIBRARY_VARIABLE: &str = "CAUSET_LIBFAKETIME";
/// The variant for programs with threads.
const LIBRARY_NAME: &str = "libfaketimeMT.so.1";

pub(super) fn find_library() -> Result<PathBuf, String> {
    let multiarch = format!("/usr/lib/{}-linux-gnu", std::env::consts::ARCH);
    let folders = [&*multiarch, "/usr/lib64", "/usr/lib", "/usr/local/lib"];
    let candidates = match std::env::var_os(LIBRARY_VARIABLE) {
        Some(path) => Vec::from_iter(std::path::absolute(path)),
        None => folders.map(|folder| Path::new(folder).join("faketime").join(LIBRARY_NAME)).into(),
    };
    let missing =
        || format!("the fault clock-jump needs {LIBRARY_NAME}: install libfaketime, or set {LIBRARY_VARIABLE}");
    candidates.into_iter().find(|path| path.is_file()).ok_or_else(missing)
}

pub(super) struct NodeClocks {
    library: PathBuf,
    folder: PathBuf,
    reads: Inotify,
}

impl NodeClocks {
    pub(super) fn new(library: PathBuf, folder: PathBuf, nodes: usize) -> io::Result<Self> {
        let clocks = Self { library, folder, reads: Inotify::init(InitFlags::IN_NONBLOCK | InitFlags::IN_CLOEXEC)? };
        (0..nodes).try_for_each(|node| clocks.set(node, 0))?;
        Ok(clocks)
    }

    fn file(&self, node: usize) -> PathBuf {
        self.folder.join(format!("{}.clock", node_name(node)))
    }

    pub(super) fn environment(&self, node: usize) -> [(&'static str, String); 4] {
        [
            ("LD_PRELOAD", self.library.display().to_string()),
            ("FAKETIME_TIMESTAMP_FILE", self.file(node).display().to_string()),
            ("FAKETIME_NO_CACHE", "1".to_owned()),
            ("FAKETIME_DONT_FAKE_MONOTONIC", "1".to_owned()),
        ]
    }

    pub(super) fn set(&self, node: usize, offset_ms: i64) -> io::Result<()> {
        let next = self.file(node).with_extension("next");
        fs::write(&next, format!("{:+.3}\n", offset_ms as f64 / 1000.0))?;
        if offset_ms != 0 {
            self.reads.add_watch(&next, AddWatchFlags::IN_OPEN | AddWatchFlags::IN_ONESHOT)?;
        }
        fs::rename(next, self.file(node))
    }

    /// How many nodes have seen their jumps since this was last asked.
    pub(super) fn take_noticed_jumps(&self) -> u64 {
        let events = std::iter::from_fn(|| self.reads.read_events().ok()).flatten();
        events.filter(|event| event.mask.contains(AddWatchFlags::IN_OPEN)).count() as u64
    }

    /// Why the library can't move the clock of a running process.
    pub(super) fn obstacle(&self, process: i32) -> Option<String> {
        let (path, maps) = (format!("/proc/{process}/exe"), fs::read_to_string(format!("/proc/{process}/maps")).ok()?);
        let name = fs::read_link(&path).ok()?;
        // In two parts, so that this program does not have the mark itself.
        let mark_of_go = [&b"\xff Go "[..], std::hint::black_box(b"buildinf:")].concat();
        let reason = if memchr::memmem::find(&fs::read(path).ok()?, &mark_of_go).is_some() {
            "is written in Go, and reads the clock without the C library"
        } else if !maps.contains("libfaketime") {
            "has not loaded libfaketime: it is linked statically, or was started without LD_PRELOAD"
        } else {
            return None;
        };
        Some(format!("{} {reason}", name.display()))
    }
}
