//! How much memory the process uses, and how much it may use.

use std::path::{Path, PathBuf};

/// Bytes of memory that the process uses, where the system tells. Its code does not count: the system drops those pages when it
/// needs them, and how many are mapped depends on its cache.
pub(crate) fn resident() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    Some(kibibytes(&status, "VmRSS:")?.saturating_sub(kibibytes(&status, "RssFile:").unwrap_or(0)))
}

/// Whether the process needs more than a limit, also without what it has freed.
pub(crate) fn exceeds(max_bytes: u64) -> bool {
    if resident() <= Some(max_bytes) {
        return false;
    }
    release_freed();
    resident() > Some(max_bytes)
}

/// Compares the memory of the process with a limit, again and again.
#[derive(Default)]
pub(crate) struct Watch {
    /// The most that the process can use by now; nothing before the first look.
    at_most: Option<u64>,
}

impl Watch {
    /// More than most machines can fill between two calls. On one that can, the limit is noticed a few calls late.
    const MAX_GROWTH: u64 = 256 << 20;

    /// Like [`exceeds`], but asks the system only when the limit may be near. To ask each time takes a hundredth of a core.
    pub(crate) fn exceeds(&mut self, max_bytes: u64) -> bool {
        let grown = self.at_most.map(|bytes| bytes.saturating_add(Self::MAX_GROWTH));
        self.at_most = grown.filter(|bytes| *bytes <= max_bytes).or_else(resident);
        self.at_most > Some(max_bytes) && exceeds(max_bytes)
    }
}

/// Returns freed memory to the system. The allocator of glibc would keep it, and it would count as used.
pub(crate) fn release_freed() {
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    {
        #[expect(unsafe_code, reason = "the standard library has no such function")]
        // SAFETY: this is the signature in <malloc.h>; the function is thread-safe and accepts any number.
        unsafe extern "C" {
            safe fn malloc_trim(pad: usize) -> std::ffi::c_int;
        }
        malloc_trim(0);
    }
}

/// Three quarters of the memory that the machine has, or the container that the process runs in; less if the address space
/// of the process is limited (`ulimit -v`).
pub fn available_memory() -> Option<u64> {
    let read = |path: &Path| std::fs::read_to_string(path).ok();
    limit(&read).map(|bytes| bytes / 4 * 3).into_iter().chain(within_address_space(&read)).min()
}

/// `RLIMIT_AS` in bytes, if it is set and the system tells.
pub fn address_space_limit() -> Option<u64> {
    let limits = std::fs::read_to_string("/proc/self/limits").ok()?;
    let soft = limits.lines().find_map(|line| line.strip_prefix("Max address space"))?.split_whitespace().next()?;
    soft.parse().ok()
}

/// Two fifths of what `RLIMIT_AS` leaves, because an array that grows reserves twice what it holds.
fn within_address_space(read: &dyn Fn(&Path) -> Option<String>) -> Option<u64> {
    /// Each thread reserves its stack, and an arena of the allocator.
    const THREAD_BYTES: u64 = 72 << 20;
    let whole = address_space_limit()?;
    let mapped = kibibytes(&read(Path::new("/proc/self/status"))?, "VmSize:")?;
    let left = whole.saturating_sub(mapped + THREAD_BYTES * (rayon::current_num_threads() as u64 + 3));
    Some((left / 5 * 2).max(whole / 10))
}

/// The smallest of the machine's memory and the limits of the process's control groups and those above them.
fn limit(read: &dyn Fn(&Path) -> Option<String>) -> Option<u64> {
    let machine = read(Path::new("/proc/meminfo")).and_then(|text| kibibytes(&text, "MemTotal:"));
    let groups = read(Path::new("/proc/self/cgroup")).unwrap_or_default();
    // `0::/path` in version 2, `4:memory:/path` in version 1.
    let files = groups.lines().filter_map(|line| {
        let (kind, group) = line.split_once(':')?.1.split_once(':')?;
        match kind {
            "" => Some(("/sys/fs/cgroup", group, "memory.max")),
            _ if kind.split(',').any(|each| each == "memory") => {
                Some(("/sys/fs/cgroup/memory", group, "memory.limit_in_bytes"))
            }
            _ => None,
        }
    });
    let limits = files.flat_map(|(root, group, file)| {
        let group = PathBuf::from(format!("{root}{group}"));
        let above: Vec<PathBuf> = group.ancestors().filter(|path| path.starts_with(root)).map(Path::to_owned).collect();
        above.into_iter().filter_map(move |path| read(&path.join(file))?.trim().parse().ok())
    });
    limits.chain(machine).min()
}

fn kibibytes(text: &str, name: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix(name))?;
    let number: u64 = line.trim().strip_suffix("kB")?.trim().parse().ok()?;
    Some(number * 1024)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg(target_os = "linux")]
    fn a_watch_looks_again_when_the_limit_may_be_near() {
        let mut watch = Watch::default();
        assert!(!watch.exceeds(u64::MAX));
        let seen = watch.at_most.unwrap();

        assert!(!watch.exceeds(u64::MAX));
        assert_eq!(watch.at_most, Some(seen + Watch::MAX_GROWTH));
        assert!(watch.exceeds(1));
    }

    #[test]
    fn the_smallest_limit_counts() {
        let with = |files: &[(&str, &str)]| {
            limit(&|path| files.iter().find(|(name, _)| Path::new(name) == path).map(|(_, text)| (*text).to_owned()))
        };
        let machine = ("/proc/meminfo", "MemTotal:       8 kB\nMemFree: 1 kB\n");
        let (old, new) = (("/proc/self/cgroup", "4:cpu,memory:/a/b\n3:cpuset:/\n"), ("/proc/self/cgroup", "0::/a\n"));
        assert_eq!(with(&[]), None);
        assert_eq!(with(&[machine]), Some(8192));
        assert_eq!(with(&[machine, new, ("/sys/fs/cgroup/a/memory.max", "max\n")]), Some(8192));
        assert_eq!(with(&[machine, new, ("/sys/fs/cgroup/a/memory.max", "4096\n")]), Some(4096));
        assert_eq!(with(&[machine, new, ("/sys/fs/cgroup/memory.max", "4096\n")]), Some(4096));
        assert_eq!(with(&[machine, old, ("/sys/fs/cgroup/memory/a/memory.limit_in_bytes", "1024\n")]), Some(1024));
        let unlimited = ("/sys/fs/cgroup/memory/a/b/memory.limit_in_bytes", "9223372036854771712\n");
        assert_eq!(with(&[machine, old, unlimited]), Some(8192));
    }
}
