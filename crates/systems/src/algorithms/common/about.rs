//! What several systems have in common in their [`SystemInfo`]: the faults that they tolerate, options, and the form of
//! their known bugs.

use crate::node::{Allowed, Setup, SystemInfo, SystemOption};

/// Defines the known bugs of a system as statics, and `ALL`, the list of them. A known bug has the id of its witness: the file
/// in the system's folder in `crates/systems/scripts`.
macro_rules! known_bugs {
    ($system:literal $($name:ident = $witness:literal { $($text:tt)* })*) => {
        $(pub(super) static $name: crate::node::Mutant = crate::node::Mutant {
            id: $crate::algorithms::common::stem($witness),
            witness: include_str!(concat!("../../../scripts/", $system, "/", $witness)),
            $($text)*
        };)*
        pub(super) static ALL: &[&crate::node::Mutant] = &[$(&$name),*];
    };
}
pub(crate) use known_bugs;

/// The name of a file without its extension.
pub(crate) const fn stem(file: &'static str) -> &'static str {
    let mut end = file.len() - 1;
    while file.as_bytes()[end] != b'.' {
        end -= 1;
    }
    file.split_at(end).0
}

/// The faults that a protocol for crashes and an asynchronous network tolerates, damage of blobs that it can replace, and
/// changes of the membership.
pub(crate) const EVERYTHING: &[&str] = &[
    "blob-rot",
    "scattered-write",
    "partition",
    "one-way",
    "ring",
    "drop",
    "duplicate",
    "reorder",
    "delay",
    "clog",
    "stall",
    "crash",
    "pause",
    "slow",
    "torn-write",
    "fsync-error",
    "disk-full",
    "slow-disk",
    "clock-offset",
    "clock-rate",
    "clock-jump",
    "clock-error",
    "power-failure",
    "crash-sending",
    "drop-large",
    "membership",
];

/// For protocols without blobs: crashes, an asynchronous network, and changes of the membership.
pub const TOLERATED_WITH_MEMBERSHIP: &[&str] = match EVERYTHING {
    [_, _, all @ ..] => all,
    _ => &[],
};

/// The same without changes of the membership.
pub const TOLERATED: &[&str] = match EVERYTHING {
    [_, _, all @ .., _] => all,
    _ => &[],
};

/// For protocols with blobs: without changes of the membership, but with damage of blobs.
pub const TOLERATED_WITH_BLOBS: &[&str] = match EVERYTHING {
    [all @ .., _] => all,
    [] => &[],
};

/// The role of a leader.
pub const LEADER: (&str, &str) = ("leader", "proposes the commands and sends them to the others");

/// The option that says how different the rates of two clocks may be.
pub const CLOCK_RATIO: SystemOption = SystemOption {
    name: "clock-ratio",
    summary: "how much faster one clock may run than another before a lease is unsafe, in percent (100: not at all)",
    default: "225",
    allowed: Allowed::Number(100, 10_000),
    tries: &[],
};

/// How long a leader may serve reads after it has sent a round of heartbeats that a quorum answers: none of these
/// servers helps to elect another leader within an election timeout. With the bug, the lease is twice as long, as if no
/// clock ran fast.
pub fn lease(setup: &Setup, about: &SystemInfo, election: u64, no_margin: bool) -> u64 {
    if no_margin { 2 * election } else { election * 100 / setup.number(about, CLOCK_RATIO.name).max(100) }
}

/// The option that says how often a server takes a snapshot.
pub const SNAPSHOT_AFTER: SystemOption = SystemOption {
    name: "snapshot-after",
    summary: "how many entries are applied before a server takes the next snapshot",
    default: "100",
    allowed: Allowed::Number(1, 1_000_000_000),
    tries: &["5", "20"],
};

/// The option that says how often a server replaces its log by its state.
pub const CHECKPOINT_AFTER: SystemOption = SystemOption {
    name: "checkpoint-after",
    summary: "how many records a server writes before its state replaces its log",
    default: "100",
    allowed: Allowed::Number(1, 1_000_000_000),
    tries: &["3", "10"],
};

/// The option that limits the pieces in which snapshots are sent.
pub const PIECE: SystemOption = SystemOption {
    name: "piece",
    summary: "how many bytes of a snapshot go into one message",
    default: "65536",
    allowed: Allowed::Number(1, 1 << 30),
    tries: &["32"],
};

/// The option that selects the [pacing](super::Pacing) of transfers.
pub(crate) const TRANSFER: SystemOption = SystemOption {
    name: "transfer",
    summary: "whether a lagging server gets data at each heartbeat, or in bounded pieces with backoff, as from real servers",
    default: "eager",
    allowed: Allowed::Words(&["eager", "paced"]),
    tries: &["paced"],
};

/// The option that says when the cache proposes a batch.
pub(crate) const FLUSH: SystemOption = SystemOption {
    name: "flush",
    summary: "whether a leader always collects writes for a millisecond, or only while a batch is uncommitted, as real servers do",
    default: "timed",
    allowed: Allowed::Words(&["timed", "idle"]),
    tries: &["idle"],
};

/// The option that says when the cache stores a row.
pub(crate) const ROWS: SystemOption = SystemOption {
    name: "rows",
    summary: "whether a row is stored with each write, or when it is next read, as on real servers",
    default: "eager",
    allowed: Allowed::Words(&["eager", "lazy"]),
    tries: &["lazy"],
};

/// The option that says from which size on a log is large; see [`super::Compaction`].
pub(crate) const LARGE_LOG: SystemOption = SystemOption {
    name: "large-log",
    summary: "a log of at least this many bytes is compacted in the background, as soon as it is larger than the state",
    default: "1048576",
    allowed: Allowed::Number(1, 1 << 40),
    tries: &["100", "1000"],
};

/// The option that limits [`super::Proposals`].
pub const MOST_UNCOMMITTED: SystemOption = SystemOption {
    name: "most-uncommitted",
    summary: "how many bytes of uncommitted proposals a leader accepts",
    default: "65536",
    allowed: Allowed::Number(1, 1 << 40),
    tries: &["150"],
};
