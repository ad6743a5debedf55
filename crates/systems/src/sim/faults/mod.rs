//! The kinds of faults, one file each.
//!
//! A fault plans windows from the seed, sets the conditions that hold while a window is open, and lists the actions at
//! its start and end. The network, the disk and the world's loop count how often a window was active.

mod bit_rot;
mod blob_rot;
mod clock_error;
mod clock_jump;
mod clock_offset;
mod clock_rate;
mod clog;
mod crash;
mod crash_sending;
mod delay;
mod disk_full;
mod drop;
mod drop_large;
mod duplicate;
mod fsync_error;
mod lost_write;
mod membership;
mod misdirect;
mod one_way;
mod outage;
mod partition;
mod pause;
mod power_failure;
mod reorder;
mod ring;
mod scattered_write;
mod slow;
mod slow_disk;
mod stall;
mod torn_write;
mod wipe;

use super::conditions::{Act, Conditions};
use super::schedule::{Cue, FaultPlan, Schedule, When, Window, WindowId};
use crate::node::{Cluster, NodeId, Random, Role};
use causet_report::registry::Entry;

/// What the faults need.
mod prelude {
    pub(super) use super::{Fault, FaultKnob, either_way, separate};
    pub(super) use crate::sim::{Act, MILLISECOND, SECOND};
    pub(super) use causet_report::registry::Entry;
}

/// A kind of fault.
pub struct Fault {
    /// Its id and documentation.
    pub entry: Entry,
    /// The number that `--faults drop=0.3` sets.
    pub knob: FaultKnob,
    /// Adds windows to a plan.
    pub plan: fn(&mut FaultPlan<'_>),
    /// Sets the conditions while a window is open. When a window opens or closes, this is called again for each open
    /// window, oldest first, on conditions without faults.
    pub hold: fn(WindowId, &Window, &mut Conditions),
    /// The actions when a window opens.
    pub begin: fn(&Window) -> Vec<Act>,
    /// The actions when a window closes.
    pub end: fn(&Window) -> Vec<Act>,
}

impl Fault {
    /// A fault without any effect, for `..Fault::INERT`.
    pub const INERT: Self = Self {
        entry: Entry { id: "", summary: "", documentation: "", example: "" },
        knob: FaultKnob { meaning: "", default: 0.0, range: (0.0, 0.0) },
        plan: |_| {},
        hold: |_, _, _| {},
        begin: |_| Vec::new(),
        end: |_| Vec::new(),
    };
}

/// The number that belongs to a kind of fault.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FaultKnob {
    /// What the number means, with its unit.
    pub meaning: &'static str,
    /// The default value.
    pub default: f64,
    /// The lowest and the highest value that make sense.
    pub range: (f64, f64),
}

/// All kinds of faults that heal. [`by_id`] also finds `outage`.
pub static ALL: &[&Fault] = &[
    &partition::FAULT,
    &one_way::FAULT,
    &ring::FAULT,
    &drop::FAULT,
    &duplicate::FAULT,
    &reorder::FAULT,
    &delay::FAULT,
    &clog::FAULT,
    &stall::FAULT,
    &crash::FAULT,
    &wipe::FAULT,
    &pause::FAULT,
    &slow::FAULT,
    &lost_write::FAULT,
    &torn_write::FAULT,
    &fsync_error::FAULT,
    &bit_rot::FAULT,
    &misdirect::FAULT,
    &disk_full::FAULT,
    &slow_disk::FAULT,
    &clock_offset::FAULT,
    &clock_rate::FAULT,
    &clock_jump::FAULT,
    &membership::FAULT,
    &power_failure::FAULT,
    &crash_sending::FAULT,
    &drop_large::FAULT,
    &scattered_write::FAULT,
    &blob_rot::FAULT,
    &clock_error::FAULT,
];

/// [`ALL`], and the kinds that a run has only if they are named.
pub fn known() -> impl Iterator<Item = &'static Fault> {
    ALL.iter().copied().chain([&outage::FAULT])
}

/// The fault of an id.
pub fn by_id(id: &str) -> Option<&'static Fault> {
    known().find(|fault| fault.entry.id == id)
}

/// The number of servers below which a kind of fault can't have an effect.
pub fn fewest_servers(id: &str) -> u16 {
    match id {
        "ring" => 4,
        "outage" => 3,
        "stall" => 2,
        _ => 1,
    }
}

/// How many servers a majority can do without.
pub(super) fn minority(cluster: Cluster) -> usize {
    usize::from(cluster.members.saturating_sub(1) / 2)
}

/// Cuts the links from one side to the other, and those back if `both`. A server is on the side if it is named. A client that
/// is named reaches only that side; the others reach all servers.
fn separate(id: WindowId, side: &[NodeId], conditions: &mut Conditions, both: bool) {
    let cluster = conditions.cluster();
    for from in cluster.nodes().filter(|node| both || side.contains(node)) {
        for to in cluster.nodes() {
            let (here, there) = (side.contains(&from), side.contains(&to));
            let apart = match (cluster.role(from), cluster.role(to)) {
                (Role::Server, Role::Server) => here != there,
                (Role::Client, Role::Server) => here && !there,
                (Role::Server, Role::Client) => there && !here,
                _ => false,
            };
            if apart {
                conditions.link_mut(from, to).cut = Some(id);
            }
        }
    }
}

/// Replaces the amount of the last window by a random amount between its negative and itself.
fn either_way(plan: &mut FaultPlan<'_>) {
    let (forwards, share) = (plan.random.chance(0.5), plan.random.unit());
    if let Some(window) = plan.windows.last_mut() {
        window.amount *= if forwards { share } else { -share };
    }
}

impl Schedule {
    /// Plans the windows of the faults. Each fault has its own random stream, so that removing a fault does not change
    /// the others.
    pub fn plan(
        faults: &[(&'static Fault, f64)],
        seed: u64,
        cluster: Cluster,
        (from_ns, until_ns): (u64, u64),
        triggers: &[&'static str],
    ) -> Self {
        let mut windows = Vec::new();
        for (at, (fault, amount)) in faults.iter().enumerate() {
            let id = fault.entry.id;
            let before = faults[..at].iter().filter(|(other, _)| other.entry.id == id).count();
            let mut random = Random::stream(seed, &if before == 0 { id.to_owned() } else { format!("{id} {before}") });
            let (random, amount) = (&mut random, *amount);
            let mut plan = FaultPlan { fault: id, cluster, random, from_ns, until_ns, triggers, amount, windows };
            (fault.plan)(&mut plan);
            windows = plan.windows;
        }
        Self { windows }
    }

    /// Checks that every window names an existing fault and existing nodes.
    pub fn check(&self, cluster: Cluster) -> Result<(), String> {
        for (at, window) in self.windows.iter().enumerate() {
            by_id(window.fault).ok_or_else(|| format!("fault {}: unknown fault `{}`", at + 1, window.fault))?;
            if let Some(node) = window.nodes.iter().find(|node| node.index() >= cluster.len()) {
                return Err(format!("fault {}: unknown node {}", at + 1, node.0));
            }
            if let When::On(Cue { after: Some(after), .. }) = window.when
                && after >= at
            {
                return Err(format!("fault {}: after = {} must be an earlier fault", at + 1, after + 1));
            }
        }
        Ok(())
    }
}
