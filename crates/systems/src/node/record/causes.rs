//! What only the simulator knows about a run: where the known bug acted, and what each fault did.

use super::RecordedId;
use crate::node::{Broken, NodeId, Precedent};

/// The causes of what happened in a run.
#[derive(Clone, Debug, Default)]
pub struct TrueCauses {
    /// The first event of each step that took a branch of the known bug. The correct code may have done the same.
    pub bug_steps: Vec<RecordedId>,
    /// Each step after which an invariant did not hold: its first event, and the invariant.
    pub breaches: Vec<(RecordedId, &'static str)>,
    /// What the faults did, in order.
    pub effects: Vec<FaultEffect>,
    /// The breaches in detail, without those in which a server only stayed in a wrong state.
    pub new_breaches: Vec<Breach>,
}

/// A step that violated an invariant.
#[derive(Clone, Debug)]
pub struct Breach {
    /// The first event of the step.
    pub event: RecordedId,
    /// The invariant and the observation.
    pub broken: Broken,
    /// The earlier step that it contradicts.
    pub against: Option<Precedent>,
}

/// What a fault did to a message, a write or a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultEffect {
    /// What happened.
    pub harm: Harm,
    /// Index of the fault's window in the schedule; `None` if a node stopped by itself.
    pub window: Option<usize>,
    /// When the message was sent, or the node crashed, in true time.
    pub time_ns: u64,
    /// The sender and the receiver of the message; or the node, twice.
    pub nodes: [NodeId; 2],
    /// The send or the persist; 0 for a crash.
    pub event: RecordedId,
}

/// The kinds of [`FaultEffect`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Harm {
    /// A message was lost.
    Lost,
    /// A message was late.
    Delayed,
    /// A message arrived twice.
    Duplicated,
    /// A write did not survive a crash.
    LostWrite,
    /// A node crashed.
    Crash,
}

words!(Harm: Lost = "lost", Delayed = "delayed", Duplicated = "duplicated", LostWrite = "lost-write", Crash = "crash");
