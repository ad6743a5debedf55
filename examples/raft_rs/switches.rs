//! The command line. Without a switch, the node uses the crate correctly.

/// A key-value store on the crate `raft`, for `causet simulate --bin`
#[derive(Clone, Copy, clap::Parser)]
pub struct Switches {
    /// Misuse: send `Ready::persisted_messages` before the writes are durable
    #[arg(long)]
    pub send_early: bool,

    /// Misuse: store the `HardState` without its vote
    #[arg(long)]
    pub vote_not_stored: bool,

    /// Misuse: label a snapshot with the leader's current term, instead of the term of its last entry
    #[arg(long)]
    pub wrong_snapshot_term: bool,

    /// Misuse: never call `report_snapshot`, so the leader waits forever for a lost snapshot
    #[arg(long)]
    pub snapshot_not_reported: bool,

    /// Misuse: answer a read before the index of its `ReadState` is applied
    #[arg(long)]
    pub read_early: bool,

    /// Keep ticking while a received snapshot is being written. The crate's documentation does not forbid this, but
    /// raft 0.7.0 can panic
    #[arg(long)]
    pub tick_during_snapshot: bool,
}
