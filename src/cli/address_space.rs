//! Ends a run as `unknown` when it reaches `ulimit -v`, where Rust would abort the process.
//!
//! The memory limit is checked at intervals, and one growing array can pass it in between. So a thread whose allocation fails
//! waits, and the thread that watches the limits gives up a reserve and writes the emergency report.

#![expect(unsafe_code, reason = "an allocator is unsafe, and the standard library can't configure that of glibc")]

use super::exit::INCONCLUSIVE;
use std::alloc::{GlobalAlloc, Layout, System};
use std::io::Write;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

pub(super) const DETAIL: &str = "the address space is used up; `ulimit -v` sets its limit";

/// Room for an emergency report. Its pages are never touched, so it takes no memory.
const RESERVE_BYTES: usize = 8 << 20;
/// How long the report may take. It never comes if a waiting thread holds a lock that it needs.
const PATIENCE: Duration = Duration::from_secs(5);

static IS_WATCHED: AtomicBool = AtomicBool::new(false);
static IS_EXHAUSTED: AtomicBool = AtomicBool::new(false);

/// The allocator of the system, which reports that the address space is used up.
pub struct Allocator;

// SAFETY: each method passes its arguments to `System`, and returns its result or does not return.
unsafe impl GlobalAlloc for Allocator {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        checked(unsafe { System.alloc(layout) })
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        checked(unsafe { System.alloc_zeroed(layout) })
    }

    #[inline]
    unsafe fn realloc(&self, pointer: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        checked(unsafe { System.realloc(pointer, layout, size) })
    }

    #[inline]
    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        unsafe { System.dealloc(pointer, layout) }
    }
}

#[inline]
fn checked(pointer: *mut u8) -> *mut u8 {
    if pointer.is_null() {
        await_reporter();
    }
    pointer
}

/// Returns only if nothing watches the address space. It must not allocate.
#[cold]
fn await_reporter() {
    if IS_WATCHED.load(Ordering::Acquire) {
        IS_EXHAUSTED.store(true, Ordering::Release);
        std::thread::sleep(PATIENCE);
        let _ = writeln!(std::io::stderr(), "causet: memory: {DETAIL}");
        std::process::exit(INCONCLUSIVE.into());
    }
}

/// From now on, a failed allocation waits for the caller, who must ask [`is_exhausted`] and drop the result to make room.
pub(super) fn watch() -> Option<Vec<u8>> {
    causet_pipeline::address_space_limit()?;
    let reserve = Vec::with_capacity(RESERVE_BYTES);
    IS_WATCHED.store(true, Ordering::Release);
    Some(std::hint::black_box(reserve))
}

pub(super) fn is_exhausted() -> bool {
    IS_EXHAUSTED.load(Ordering::Acquire)
}

/// glibc reserves an arena for each thread, which can leave no room for data or for the stack of the next thread. Before the
/// first thread starts, this keeps the arenas to a quarter of the limit.
pub(super) fn limit_arenas() {
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    if let Some(limit) = causet_pipeline::address_space_limit() {
        use std::ffi::c_int;
        const M_ARENA_MAX: c_int = -8;
        const ARENA_BYTES: u64 = 64 << 20;

        // SAFETY: this is the signature in <malloc.h>; the function accepts any numbers.
        unsafe extern "C" {
            safe fn mallopt(parameter: c_int, value: c_int) -> c_int;
        }
        mallopt(M_ARENA_MAX, c_int::try_from(limit / 4 / ARENA_BYTES).unwrap_or(c_int::MAX).max(1));
    }
}
