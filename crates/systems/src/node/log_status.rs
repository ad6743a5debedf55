//! What a server of a replicated log reports to its operators.

use strum::{IntoStaticStr, VariantArray};

/// The role of a server in the election of a leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "lowercase")]
pub enum LogRole {
    /// It takes entries from a leader, or waits for one.
    Follower,
    /// It tries to elect a leader.
    Candidate,
    /// It proposes entries.
    Leader,
}

/// The state of a server's log, in the terms of Raft.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogStatus {
    /// The term, the epoch, or the round of the ballot.
    pub term: u64,
    /// The present role.
    pub role: LogRole,
    /// The last entry that the server knows to be committed.
    pub commit_index: u64,
    /// The last entry that its state machine has applied.
    pub applied_index: u64,
}
