//! The faults of a user's program. Its steps are slow, so it gets few seeds, and each must test more.

use causet_systems::node::Random;
use causet_systems::sim::faults::{self, Fault};
use causet_systems::sim::{MILLISECOND, Schedule, When, Window};

/// Each of these is added to half of the swarms.
const FREQUENT: [&str; 3] = ["partition", "crash", "power-failure"];
const CRASHES: [&str; 2] = ["crash", "power-failure"];
/// How long a disk stalls before a crash, and the factor by which even the fastest write outlasts that.
const STALL: u64 = 400 * MILLISECOND;
const STALL_FACTOR: f64 = 1000.0;

pub(super) fn frequent_faults(seed: u64) -> impl Iterator<Item = &'static Fault> {
    let mut random = Random::stream(seed, "frequent faults");
    FREQUENT.into_iter().filter(move |_| random.chance(0.5)).filter_map(faults::by_id)
}

/// Stalls the disks before half of the crashes. Otherwise a write is durable so soon that a node which does not wait for it is
/// hardly ever caught.
pub(super) fn stall_disks(schedule: &mut Schedule, seed: u64) {
    let mut random = Random::stream(seed, "stalled disks");
    let mut stalls = Vec::new();
    for crash in schedule.windows.iter_mut().filter(|window| CRASHES.contains(&window.fault) && random.chance(0.5)) {
        let mut stall = Window { fault: "slow-disk", duration_ns: STALL, amount: STALL_FACTOR, ..crash.clone() };
        match &mut stall.when {
            When::At(time) => *time = time.saturating_sub(STALL),
            When::On(cue) => cue.latest_ns = cue.latest_ns.map(|time| time.saturating_sub(STALL)),
        }
        // A note can't be foreseen, so the crash waits instead.
        if let When::On(cue) = &mut crash.when {
            cue.lag_ns += STALL;
        }
        stalls.push(stall);
    }
    schedule.windows.extend(stalls);
}
