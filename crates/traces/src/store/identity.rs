//! What a resource says about its process. `processes` computes it once for each store.

use super::strings::Sym;
use foldhash::quality::FixedState;
use std::hash::{BuildHasher, Hash};

/// The clock of a process. It has the same id in every store.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ClockId(u64);

impl ClockId {
    pub(crate) fn named(name: impl Hash) -> Self {
        Self(FixedState::default().hash_one(name))
    }
}

/// Where a process runs, and which clock it reads. A symbol is empty if the resource does not say.
#[derive(Clone, Copy, Debug)]
pub struct ProcessIdentity {
    /// The index of the resource that represents the process.
    pub(super) representative: u32,
    pub clock: ClockId,
    /// The clocks of all processes on a machine agree.
    pub machine: Sym,
    /// `service.namespace`.
    pub namespace: Sym,
    /// The language of the SDK, which may limit the resolution of the clock.
    pub language: Sym,
    pub pid: Option<i64>,
    /// `causet.incarnation`: the number of restarts.
    pub incarnation: Option<i64>,
}
