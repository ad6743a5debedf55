//! A data folder that can lose power: what was not synced may be gone. The idea is that of LazyFS (Ramos et al., VLDB 2024).
//!
//! The files are in the memory of this process, which serves them through FUSE. Each start of a node mounts them in a mount
//! namespace of its own, so no other process sees the mount, and the kernel removes it with the node.
//!
//! Invariant: a power loss takes nothing that POSIX calls durable. `survival` has the rules for data, and `tree` those for
//! names. Only `damage` touches what is durable.

#[cfg(all(feature = "power-loss", target_os = "linux"))]
mod contents;
#[cfg(all(feature = "power-loss", target_os = "linux"))]
mod damage;
#[cfg(all(feature = "power-loss", target_os = "linux"))]
mod folder;
#[cfg(all(feature = "power-loss", target_os = "linux"))]
mod fuse;
#[cfg(all(feature = "power-loss", target_os = "linux"))]
mod mount;
#[cfg(all(feature = "power-loss", target_os = "linux"))]
mod survival;
#[cfg(all(test, feature = "power-loss", target_os = "linux"))]
mod tests;
#[cfg(all(feature = "power-loss", target_os = "linux"))]
mod tree;
#[cfg(not(all(feature = "power-loss", target_os = "linux")))]
mod unavailable;

#[cfg(all(feature = "power-loss", target_os = "linux"))]
pub use mount::Disk;
#[cfg(not(all(feature = "power-loss", target_os = "linux")))]
pub use unavailable::Disk;

/// What a fault has done to a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileChange {
    /// Within the data folder.
    pub path: std::path::PathBuf,
    pub description: String,
}

#[derive(Clone, Copy, Debug)]
pub enum DamageKind {
    BitFlip,
    Truncation,
}
