//! Storms: a search for rare orderings that knows nothing about the algorithm.
//!
//! A planned run has a few faults, and spends most of its steps in a stable cluster. A storm is a chain of hundreds of short
//! *phases*. Each begins at a step of a server: the faults of the last phase end, and a new one strikes that server.
//!
//! A step's *shape* is the type of its input, the types of the messages that it sends, and whether it writes. The rarer a
//! shape has been in the run, the more likely its step begins a phase. Suppose that a run has had 1,000 steps of 10 shapes,
//! and that the gap is 30 steps. A heartbeat, whose shape has occurred 400 times, begins a phase with the probability
//! 1000 / (400 × 10) / 30, or 0.8 %. The fifth won election does with 67 %, so the new leader may be cut off before anybody
//! has heard of it. A phase also ends at a random deadline.

use super::schedule::log_uniform;
use super::{MILLISECOND, SECOND};
use crate::node::{Cluster, NodeId, Random};
use std::collections::{BTreeMap, BTreeSet};

mod reenactment;

pub(super) use reenactment::{PhaseLog, Reenactor};
pub use reenactment::{PhaseRecord, Reenactment};

/// The kind that every storm has, if it may.
const PARTITION: &str = "partition";
/// The kinds of which each storm has a few.
const OTHER_KINDS: [&str; 10] =
    ["one-way", "clog", "stall", "crash", "torn-write", "pause", "delay", "reorder", "duplicate", "drop"];
const SLOW_DISK: &str = "slow-disk";
/// Restarts a server at once.
const RESTART: &str = "torn-write";

/// No phase begins before the clients do.
const EARLIEST_PHASE: u64 = 300 * MILLISECOND;
/// A storm waits this long for the servers to talk to each other.
const LATEST_START: u64 = 3 * SECOND;
const SHORTEST_DEADLINE: u64 = 8 * MILLISECOND;
/// The times of a storm suit a cluster whose first timeout is this long, or up to twice as long.
const USUAL_TIMEOUT: u64 = 150 * MILLISECOND;

/// The settings of a storm.
#[derive(Clone, Debug, PartialEq)]
pub struct Storm {
    /// Each phase has one of these kinds of faults.
    pub kinds: Vec<&'static str>,
    /// The mean number of steps after which a step begins a phase.
    pub gap: u64,
    /// The latest deadline of a phase.
    pub longest_phase_ns: u64,
    /// Whether some phases also stall the disk of their server.
    pub stalls_disks: bool,
    /// Whether a server may restart when the stall ends, which loses the writes that were waiting.
    pub restarts_after_stalls: bool,
    /// Whether faults strike the followers instead of a leader. They then fall far behind, and need snapshots.
    pub spares_leader: bool,
    /// Whether the operations that phases call are additional ones. If not, they count towards those of the workload.
    pub adds_operations: bool,
    /// Whether the time of the faults grows with the phases, so that a slow system gets as many elections as a fast one.
    pub stretches_run: bool,
    /// Phases of another run, which it repeats instead of drawing its own.
    pub reenactment: Option<Reenactment>,
}

impl Storm {
    /// The storm of a seed; `None` if none of its kinds of faults is allowed.
    pub fn draw(seed: u64, is_allowed: impl Fn(&str) -> bool) -> Option<Self> {
        let mut random = Random::stream(seed, "storm");
        let mut kinds = vec![PARTITION; 2];
        kinds.extend(OTHER_KINDS.into_iter().filter(|_| random.chance(0.35)));
        kinds.retain(|kind| is_allowed(kind));
        if kinds.is_empty() {
            kinds.extend(OTHER_KINDS.into_iter().filter(|kind| is_allowed(kind)));
        }
        if kinds.is_empty() {
            return None;
        }

        Some(Self {
            kinds,
            gap: *random.pick(&[12, 30, 100])?,
            longest_phase_ns: random.pick(&[250, 500, 1000])? * MILLISECOND,
            stalls_disks: random.chance(0.5) && is_allowed(SLOW_DISK),
            restarts_after_stalls: is_allowed(RESTART),
            spares_leader: random.chance(0.25),
            adds_operations: true,
            stretches_run: true,
            reenactment: None,
        })
    }
}

/// What a step has in common with similar steps.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Shape {
    pub input: InputType,
    pub sent: BTreeSet<&'static str>,
    pub writes: bool,
}

/// What a step has processed, without its content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum InputType {
    Message(&'static str),
    Timer(&'static str),
    Other,
}

/// A step of a server whose effects are still to come.
pub(super) struct Step {
    pub time_ns: u64,
    pub node: NodeId,
    pub shape: Shape,
    /// The last other server to which it sends a message.
    pub addressee: Option<NodeId>,
}

/// The faults of a phase.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Phase {
    /// The server that they strike.
    pub victim: NodeId,
    pub faults: Vec<PhaseFault>,
    /// They end after this time even if no other phase begins, as when no server can take a step.
    pub longest_ns: u64,
    /// What can't precede the effects of the step follows after this time.
    pub lag_ns: u64,
    /// A server whose disk the last phase has stalled, and the fault that restarts it.
    pub restart: Option<(NodeId, PhaseFault)>,
    /// Whether a client of the victim calls an operation.
    pub has_call: bool,
}

/// A kind of fault, and the value of its parameter.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct PhaseFault {
    pub kind: &'static str,
    pub amount: f64,
}

impl PhaseFault {
    /// Whether it keeps the server from taking steps. The others strike the messages and writes of the rare step itself.
    pub(super) fn stops_server(&self) -> bool {
        matches!(self.kind, "crash" | "torn-write" | "pause")
    }
}

/// Decides where the phases of a storm begin, and what they do.
pub(super) struct Phases<'a> {
    storm: &'a Storm,
    cluster: Cluster,
    random: Random,
    scale: Option<u64>,
    steps: u64,
    shapes: BTreeMap<Shape, u64>,
    deadline_ns: u64,
    /// The server whose disk the current phase stalls.
    stalled: Option<NodeId>,
}

impl<'a> Phases<'a> {
    pub(super) fn new(storm: &'a Storm, cluster: Cluster, seed: u64) -> Self {
        let random = Random::stream(seed, "phases");
        Self { storm, cluster, random, scale: None, steps: 0, shapes: BTreeMap::new(), deadline_ns: 0, stalled: None }
    }

    /// Counts a step, and returns whether it should begin a phase.
    pub(super) fn is_due(&mut self, step: &Step, active_ns: u64) -> bool {
        self.scale = self.scale.or_else(|| scale(step, active_ns));
        if self.scale.is_none() || step.time_ns < EARLIEST_PHASE {
            return false;
        }

        self.steps += 1;
        let count = *self.shapes.entry(step.shape.clone()).and_modify(|count| *count += 1).or_insert(1);
        let rarity = self.steps as f64 / (count * self.shapes.len() as u64) as f64;
        self.random.chance(rarity / self.storm.gap as f64) || step.time_ns >= self.deadline_ns
    }

    /// The factor for all times; `None` until the storm has started.
    pub(super) fn scale(&self) -> Option<u64> {
        self.scale
    }

    /// The phase that begins at a step.
    pub(super) fn begin(&mut self, step: &Step, is_of_leader: bool) -> Phase {
        let scale = self.scale.unwrap_or(1);
        let longest_phase_ns = scale * self.storm.longest_phase_ns;
        self.deadline_ns = step.time_ns + log_uniform(&mut self.random, scale * SHORTEST_DEADLINE, longest_phase_ns);
        let victim = if is_of_leader && self.storm.spares_leader { self.follower(step) } else { step.node };

        let mut restart = None;
        if let Some(node) = self.stalled.take()
            && self.storm.restarts_after_stalls
            && self.random.chance(0.5)
        {
            restart = Some((node, self.fault(RESTART, scale)));
        }

        let mut faults = Vec::new();
        if let Some(kind) = self.random.pick(&self.storm.kinds) {
            faults.push(self.fault(kind, scale));
        }
        if self.storm.stalls_disks && self.random.chance(0.4) {
            faults.push(self.fault(SLOW_DISK, scale));
            self.stalled = Some(victim);
        }

        let lag_ns = self.random.between(MILLISECOND / 1000, MILLISECOND / 10);
        Phase { victim, faults, longest_ns: 2 * longest_phase_ns, lag_ns, restart, has_call: self.random.chance(0.8) }
    }

    /// The server that is struck in place of a leader.
    fn follower(&mut self, step: &Step) -> NodeId {
        let others: Vec<NodeId> = self.cluster.servers().filter(|node| *node != step.node).collect();
        step.addressee.or(self.random.pick(&others).copied()).unwrap_or(step.node)
    }

    fn fault(&mut self, kind: &'static str, scale: u64) -> PhaseFault {
        let amount = match kind {
            // Writes then take longer than an election timeout.
            SLOW_DISK => (scale * 500) as f64,
            "delay" => (scale * log_uniform(&mut self.random, 8, 500)) as f64,
            "reorder" | "duplicate" | "drop" => 0.5,
            // Their parameter only matters to planned windows.
            _ => 1.0,
        };
        PhaseFault { kind, amount }
    }
}

/// The factor for the times of a storm that starts at this step; `None` if it can't start yet.
///
/// A fault must outlast the timeouts of a system to cause an election. The timers themselves don't tell how long those
/// are, since a program may count ticks. But the first timeout shows: it is when a timer first makes a server send to another,
/// or write what it must store before that.
fn scale(step: &Step, active_ns: u64) -> Option<u64> {
    let is_sending = step.addressee.is_some();
    if (is_sending || step.shape.writes) && matches!(step.shape.input, InputType::Timer(_)) {
        return Some((step.time_ns.min(LATEST_START) / USUAL_TIMEOUT).max(1));
    }

    // Some systems only act on requests, and some servers never talk to each other.
    let has_waited = step.time_ns >= LATEST_START.min(active_ns / 5);
    (is_sending && step.time_ns >= EARLIEST_PHASE || has_waited).then_some(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn step(time_ns: u64, input: InputType) -> Step {
        let shape = Shape { input, sent: BTreeSet::new(), writes: false };
        Step { time_ns, node: NodeId(0), shape, addressee: Some(NodeId(1)) }
    }

    #[test]
    fn a_storm_has_only_allowed_kinds() {
        for seed in 0..100 {
            let storm = Storm::draw(seed, |kind| kind == "pause").unwrap();
            assert_eq!(storm.kinds, ["pause"]);
            assert!(!storm.stalls_disks && !storm.restarts_after_stalls);
            assert_eq!(Storm::draw(seed, |kind| kind == "wipe"), None);
        }
    }

    #[test]
    fn times_follow_the_first_timeout() {
        let scale_at = |milliseconds, input| scale(&step(milliseconds * MILLISECOND, input), 15 * SECOND);
        assert_eq!(scale_at(10, InputType::Timer("tick")), Some(1));
        assert_eq!(scale_at(290, InputType::Timer("tick")), Some(1));
        assert_eq!(scale_at(800, InputType::Timer("tick")), Some(5));
        assert_eq!(scale_at(1, InputType::Message("hello")), None);
        assert_eq!(scale_at(800, InputType::Message("write")), Some(1));

        let mut storing = Step { addressee: None, ..step(800 * MILLISECOND, InputType::Timer("election")) };
        assert_eq!(scale(&storing, 15 * SECOND), None);
        storing.shape.writes = true;
        assert_eq!(scale(&storing, 15 * SECOND), Some(5));
    }

    #[test]
    fn rare_steps_begin_phases_more_often() {
        let storm = Storm { gap: 30, ..Storm::draw(1, |_| true).unwrap() };
        let mut phases = Phases::new(&storm, Cluster::new(3, 1), 1);
        phases.deadline_ns = u64::MAX;

        let mut begun = BTreeMap::new();
        for number in 0..100_000 {
            let name = if number % 100 == 0 { "rare" } else { "common" };
            let is_due = phases.is_due(&step(SECOND, InputType::Message(name)), 15 * SECOND);
            *begun.entry(name).or_insert(0) += u64::from(is_due);
        }
        assert!(begun["rare"] > 900, "{begun:?}");
        assert!((1500..1900).contains(&begun["common"]), "{begun:?}");
    }
}
