//! What a detector did not examine.

use serde::{Deserialize, Serialize};

/// A part of the traces in which a detector could not look for its problem. A detector adds these to its
/// [`Tallies`](super::Tallies), where equal ones merge.
///
/// A pass names the part. If there is a `suspicion` and a finding of the rule could fail the run, the verdict is unknown.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Unexamined {
    /// The id of the detector.
    pub rule: String,
    /// Completes "not examined: …", such as `the servers of etcd`.
    pub part: String,
    /// Why the part may hide a finding, and what to do about it; `None` if nothing suggests that it does.
    pub suspicion: Option<String>,
}
