//! Repeats some phases of a [storm](super) in another run, each at a step like the one that began it.
//!
//! Fixed times only suit the run that they come from: without its earlier faults, elections happen at other times, and
//! other servers win them. "Cut off whoever wins the next election" still means the same. So a phase waits for the same
//! number of steps of the same shape as before, and if another server takes them, the two servers swap their parts.

use super::{Phase, Shape, Step};
use crate::node::{Cluster, MILLISECOND, NodeId};

/// A phase begins without its step after twice its original wait and this time.
const PATIENCE: u64 = 300 * MILLISECOND;
/// If several servers take steps of a shape, another one must be this far ahead to take over the part.
const LEAD: usize = 2;

/// A phase of a storm, and what led to it.
#[derive(Clone, Debug, PartialEq)]
pub struct PhaseRecord {
    /// When it began.
    pub start_ns: u64,
    /// The time since the previous phase began.
    wait_ns: u64,
    /// The server whose step began it.
    node: NodeId,
    shape: Shape,
    /// The number of such steps of that server since the previous phase.
    count: usize,
    /// Whether other servers took such steps too.
    is_shared: bool,
    phase: Phase,
}

/// Phases that take the place of a storm's own.
#[derive(Clone, Debug, PartialEq)]
pub struct Reenactment {
    /// The phases, in order.
    pub phases: Vec<PhaseRecord>,
    /// The earliest time of the first.
    pub from_ns: u64,
}

/// The phases of a run so far, and the steps since the last one.
#[derive(Default)]
pub(in crate::sim) struct PhaseLog {
    pub records: Vec<PhaseRecord>,
    steps: Vec<Step>,
}

impl PhaseLog {
    pub(in crate::sim) fn add(&mut self, step: Step, begun: Option<Phase>) {
        let Some(phase) = begun else { return self.steps.push(step) };
        self.records.push(PhaseRecord {
            start_ns: step.time_ns,
            wait_ns: step.time_ns - self.records.last().map_or(0, |last| last.start_ns),
            node: step.node,
            count: self.count(&step),
            is_shared: self.steps.iter().any(|other| other.node != step.node && other.shape == step.shape),
            shape: step.shape,
            phase,
        });
        self.steps.clear();
    }

    /// How many such steps the server has taken since the last phase, with this one.
    fn count(&self, step: &Step) -> usize {
        1 + self.steps.iter().filter(|other| other.node == step.node && other.shape == step.shape).count()
    }
}

/// A reenactment in progress.
pub(in crate::sim) struct Reenactor<'a> {
    reenactment: &'a Reenactment,
    /// For each server of the original run, the one that plays its part.
    cast: Vec<NodeId>,
}

impl<'a> Reenactor<'a> {
    pub(in crate::sim) fn new(reenactment: &'a Reenactment, cluster: Cluster) -> Self {
        Self { reenactment, cast: cluster.servers().collect() }
    }

    /// The phase that begins at a step, if any.
    pub(in crate::sim) fn phase_at(&mut self, step: &Step, log: &PhaseLog) -> Option<Phase> {
        let next = self.reenactment.phases.get(log.records.len())?;
        let since_ns = log.records.last().map_or(self.reenactment.from_ns, |last| last.start_ns);
        let waited_ns = step.time_ns.checked_sub(since_ns)?;

        let is_understudy = self.cast[next.node.index()] != step.node;
        let needed = next.count + if is_understudy && next.is_shared { LEAD } else { 0 };
        if step.shape == next.shape && log.count(step) >= needed {
            let part = self.cast.iter().position(|node| *node == step.node)?;
            self.cast.swap(part, next.node.index());
        } else if waited_ns < 2 * next.wait_ns + PATIENCE {
            return None;
        }

        let mut phase = next.phase.clone();
        phase.victim = self.cast[phase.victim.index()];
        if let Some((node, _)) = &mut phase.restart {
            *node = self.cast[node.index()];
        }
        Some(phase)
    }
}

#[cfg(test)]
mod tests {
    use super::super::InputType;
    use super::*;

    fn step(milliseconds: u64, node: u16, message: &'static str) -> Step {
        let shape = Shape { input: InputType::Message(message), sent: Default::default(), writes: false };
        Step { time_ns: milliseconds * MILLISECOND, node: NodeId(node), shape, addressee: None }
    }

    #[test]
    fn a_phase_strikes_whoever_takes_its_step() {
        let victim = NodeId(0);
        let phase = Phase { victim, faults: Vec::new(), longest_ns: 1, lag_ns: 1, restart: None, has_call: false };
        let mut original = PhaseLog::default();
        original.add(step(100, 0, "vote"), Some(phase));
        let reenactment = Reenactment { phases: original.records, from_ns: 50 * MILLISECOND };
        let victim_at = |step: Step| {
            let mut reenactor = Reenactor::new(&reenactment, Cluster::new(3, 1));
            reenactor.phase_at(&step, &PhaseLog::default()).map(|phase| phase.victim)
        };

        assert_eq!(victim_at(step(40, 0, "vote")), None);
        assert_eq!(victim_at(step(60, 2, "heartbeat")), None);
        assert_eq!(victim_at(step(60, 2, "vote")), Some(NodeId(2)));
        assert_eq!(victim_at(step(550, 2, "heartbeat")), Some(NodeId(0)));
    }
}
