//! Ballot numbers of Paxos.

use serde::{Deserialize, Serialize};

/// A ballot number. No two proposers share one, and no proposer uses one twice.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Ballot {
    /// The round, which grows with each attempt of a proposer.
    pub round: u64,
    /// The proposer, which makes ballots of the same round different.
    pub proposer: u16,
}
