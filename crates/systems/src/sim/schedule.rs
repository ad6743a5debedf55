//! The fault schedule: which fault is active on which nodes, and when.

use super::SECOND;
use crate::node::{Cluster, NodeId, Random};
use std::ops::RangeInclusive;

/// Identifies a window by its index in the schedule.
pub type WindowId = usize;

/// A period in which a fault is active.
#[derive(Clone, Debug, PartialEq)]
pub struct Window {
    /// The id of the fault.
    pub fault: &'static str,
    /// The affected nodes; if empty, the node that made the note that opened the window.
    pub nodes: Vec<NodeId>,
    /// The window affects the servers that have this role when it opens, and opens when there are any.
    pub role: Option<String>,
    /// When the window opens.
    pub when: When,
    /// How long it stays open.
    pub duration_ns: u64,
    /// The strength of the fault, in the unit of its parameter.
    pub amount: f64,
}

/// When a window opens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum When {
    /// At this simulated time.
    At(u64),
    /// After a note: right after the step that made it, or some time later.
    On(Cue),
}

/// The note that triggers a window.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cue {
    /// The name of the note.
    pub note: String,
    /// The node that makes the note; any server if `None`.
    pub node: Option<NodeId>,
    /// Which occurrence of the note triggers the window (1 = the first).
    pub count: u64,
    /// Occurrences are counted from the opening of this window; from the start of the run if `None`.
    pub after: Option<WindowId>,
    /// The window opens this long after the note.
    pub lag_ns: u64,
    /// The window opens at this time if the note has not occurred before.
    pub latest_ns: Option<u64>,
    /// If the window names no nodes, it affects the node that the note is about (the candidate of a vote, the sender of
    /// an acknowledgment) and not the node that made the note.
    pub named: bool,
}

impl Cue {
    /// The n-th note of this name, from any server.
    pub fn new(note: &str, count: u64) -> Self {
        Self { note: note.to_owned(), node: None, count, after: None, lag_ns: 0, latest_ns: None, named: false }
    }
}

/// All windows of a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Schedule {
    /// The windows, in the order in which they were planned.
    pub windows: Vec<Window>,
}

/// The input of a fault when it plans its windows.
#[derive(Debug)]
pub struct FaultPlan<'a> {
    /// The id of the fault.
    pub fault: &'static str,
    /// The nodes of the run.
    pub cluster: Cluster,
    /// The random numbers of this fault.
    pub random: &'a mut Random,
    /// The earliest time at which a fault may be active.
    pub from_ns: u64,
    /// The time at which all faults heal.
    pub until_ns: u64,
    /// The notes after which faults are most likely to reveal bugs.
    pub triggers: &'a [&'static str],
    /// The value of the fault's parameter.
    pub amount: f64,
    /// The windows that were planned so far.
    pub windows: Vec<Window>,
}

impl FaultPlan<'_> {
    /// A window at a random time that lasts between `shortest` and `longest`, but not beyond the end.
    pub fn window(&mut self, nodes: Vec<NodeId>, shortest: u64, longest: u64) {
        let start = self.random.between(self.from_ns, self.until_ns.saturating_sub(shortest));
        let duration_ns = self.random.between(shortest, longest).min(self.until_ns.saturating_sub(start));
        self.add(nodes, When::At(start), duration_ns);
    }

    fn add(&mut self, nodes: Vec<NodeId>, when: When, duration_ns: u64) {
        self.windows.push(Window { fault: self.fault, nodes, role: None, when, duration_ns, amount: self.amount });
    }

    /// A window on a random server.
    pub fn on_server(&mut self, shortest: u64, longest: u64) {
        let node = random_server(self.random, self.cluster);
        self.window(vec![node], shortest, longest);
    }

    /// A window on one side of a partition.
    pub fn on_side(&mut self, shortest: u64, longest: u64) {
        let side = random_side(self.random, self.cluster);
        self.window(side, shortest, longest);
    }

    /// A window that one of the system's triggers opens and that affects the node that made the note. If the system has
    /// no triggers, the time and the node are random.
    pub fn triggered(&mut self, shortest: u64, longest: u64) {
        let Some(note) = self.random.pick(self.triggers) else { return self.on_server(shortest, longest) };
        // Some notes occur constantly, others a few times in a run, so prefer small numbers.
        let most = self.random.between(1, 60);
        let cue = Cue::new(note, self.skewed(most));
        let duration_ns = self.random.between(shortest, longest);
        // Some notes do not occur that often. Draw the latest time from a copy, so that it does not change later draws.
        let middle = self.from_ns + (self.until_ns - self.from_ns) / 2;
        let latest_ns = Some(self.random.clone().between(middle, self.until_ns));
        self.add(Vec::new(), When::On(Cue { latest_ns, ..cue }), duration_ns);
    }

    /// Plans a random number of windows.
    pub fn several(&mut self, count: RangeInclusive<u64>, plan: impl Fn(&mut Self)) {
        (0..self.random.between(*count.start(), *count.end())).for_each(|_| plan(self));
    }

    /// Up to `most` windows on servers, about half of them triggered.
    pub fn windows_on_servers(&mut self, most: u64, shortest: u64, longest: u64) {
        self.several(1..=most, |plan| match plan.random.chance(0.5) {
            true => plan.triggered(shortest, longest),
            false => plan.on_server(shortest, longest),
        });
    }

    /// The parameter as a number of windows.
    pub fn count(&self) -> RangeInclusive<u64> {
        1..=(self.amount as u64).max(1)
    }

    /// The parameter as a time in seconds.
    pub fn seconds(&self) -> u64 {
        (self.amount * SECOND as f64) as u64
    }

    /// Draws a number from 1 to `most`, preferring small ones.
    fn skewed(&mut self, most: u64) -> u64 {
        let most = self.random.between(1, most);
        self.random.between(1, most)
    }
}

/// Draws a number with a log-uniform distribution.
pub(super) fn log_uniform(random: &mut Random, low: u64, high: u64) -> u64 {
    // Integer arithmetic only: floating-point logarithms differ between platforms in their last bits.
    let doublings = (high / low).ilog2();
    let low = low << random.below(u64::from(doublings) + 1);
    random.between(low, (2 * low).min(high.max(low)))
}

/// A random server.
pub(super) fn random_server(random: &mut Random, cluster: Cluster) -> NodeId {
    NodeId(random.below(u64::from(cluster.servers)) as u16)
}

/// One side of a partition: at least one server, but not all (unless there is only one), and each client with
/// probability 1/2.
pub(super) fn random_side(random: &mut Random, cluster: Cluster) -> Vec<NodeId> {
    let mut servers: Vec<NodeId> = cluster.servers().collect();
    random.shuffle(&mut servers);
    let size = random.between(1, (servers.len() as u64).saturating_sub(1).max(1));
    servers.truncate(size as usize);
    for client in cluster.clients() {
        if random.chance(0.5) {
            servers.push(client);
        }
    }
    servers.sort();
    servers
}

impl Schedule {
    /// The schedule without one window. Windows that were counted from its opening are counted from its predecessor's.
    pub fn without(&self, at: WindowId) -> Self {
        let mut windows = self.windows.clone();
        let after_of = |window: &Window| if let When::On(cue) = &window.when { cue.after } else { None };
        let gone = after_of(&windows.remove(at));
        for window in &mut windows {
            if let When::On(cue) = &mut window.when {
                cue.after = cue.after.and_then(|after| if after == at { gone } else { Some(after) });
                cue.after = cue.after.map(|after| after - usize::from(after > at));
            }
        }
        Self { windows }
    }
}
