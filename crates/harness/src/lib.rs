//! Causet's tests of real processes: the trial with its clients and faults, and one folder for each kind of cluster.
//!
//! Invariant: it records and does not judge.

#![allow(missing_docs, reason = "no type of this crate is part of the API")]

#[macro_use]
extern crate causet_report;

#[cfg(target_os = "linux")]
mod addresses;
pub mod disk;
pub mod maelstrom;
#[cfg(target_os = "linux")]
pub mod namespaced;
#[cfg(feature = "probe")]
pub mod probe;
pub mod runner;
#[cfg(feature = "serve")]
pub mod served;

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Locks a mutex even if a thread has panicked, so that the others can still clean up.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
