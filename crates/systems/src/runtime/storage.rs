//! The choice between a state in memory and one on disk.

use crate::algorithms;
use crate::node::{Mutant, SystemInfo};

/// Where `raft` and `cache` keep their keys and values.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::Display, strum::EnumString)]
#[strum(serialize_all = "lowercase")]
pub enum Storage {
    /// In memory, and in the snapshot that begins the log.
    #[default]
    Memory,
    /// In a database beside the log, so that they need not fit in memory.
    Disk,
}

impl Storage {
    /// Rejects a system or a seeded bug that does not work with this storage.
    pub fn check(self, about: &SystemInfo, mutant: Option<&Mutant>) -> Result<(), String> {
        // A user's own system may have the same name.
        let is_system = |id| algorithms::by_id(id).is_some_and(|system| std::ptr::eq(system.about(), about));
        match self {
            Self::Memory => Ok(()),
            Self::Disk if mutant.is_some() => Err("--mutant: seeded bugs need --storage memory".to_owned()),
            Self::Disk if is_system("raft") || is_system("cache") => Ok(()),
            Self::Disk => Err("--storage disk: only raft and cache can keep their state on disk".to_owned()),
        }
    }
}
