//! Which seeds get a [`Storm`] instead of planned faults, and how the run of a storm becomes one that can be saved.

use super::{Experiment, FaultChoice, FaultList, FaultStyle};
use causet_systems::node::Random;
use causet_systems::sim::{PlannedOperation, Run, SECOND, Storm};

const DURATION: u64 = 15 * SECOND;
/// Enough that each server usually has an idle one.
const CLIENTS: u16 = 9;

/// What the user has specified, which a storm must obey.
#[derive(Clone, Copy, Default)]
pub struct Specified<'a> {
    /// The number of clients.
    pub clients: Option<u16>,
    /// The total number of operations.
    pub operations: Option<u64>,
    /// The number of keys.
    pub keys: Option<u64>,
    /// The time in which faults may be active.
    pub active_ns: Option<u64>,
    /// A list without `default` rules out a storm.
    pub faults: Option<&'a FaultList>,
}

impl Experiment {
    /// The run of this seed in a search for rare bugs: a storm, or this experiment itself.
    ///
    /// Planned faults remain for what storms are bad at: losses in a crash, several keys, and faults of disks and clocks.
    /// A quarter of the seeds for them needs the fewest events per failure in `benches/storms`.
    pub fn or_storm(self, specified: &Specified<'_>) -> Self {
        if self.keeps_plan() { self } else { self.with_storm(specified) }
    }

    fn keeps_plan(&self) -> bool {
        // A stress test has the options that its known bug needs only in even seeds, so each style gets some of those.
        if self.is_stress_test() { matches!(self.seed % 8, 1 | 6) } else { self.seed % 4 == 1 }
    }

    /// Whether the seed has chosen the cluster, as in [`Experiment::hard`].
    fn is_stress_test(&self) -> bool {
        matches!(self.faults, FaultChoice::Drawn(..))
    }

    /// Replaces the faults by a storm, and the load by one that suits it, unless the user's faults rule that out.
    pub fn with_storm(self, specified: &Specified<'_>) -> Self {
        let is_allowed = |kind: &str| {
            self.system.about().tolerates.contains(&kind)
                && !self.links_exclude(kind)
                && !self.is_too_small_for(kind)
                && specified.faults.is_none_or(|faults| faults.leaves_to_seed(kind))
        };
        let Some(storm) = Storm::draw(self.seed, is_allowed) else { return self };
        let storm = Storm {
            adds_operations: specified.operations.is_none(),
            stretches_run: specified.active_ns.is_none(),
            ..storm
        };

        // Few operations leave the logs short, and the steps to elections. But only many leave a follower far behind.
        let mut random = Random::stream(self.seed, "load of a storm");
        let per_second = if storm.spares_leader { 60 } else { *random.pick(&[4, 4, 12, 40]).unwrap_or(&4) };
        let active_ns = specified.active_ns.unwrap_or(DURATION);

        // In a larger cluster, the faults of a single server seldom matter.
        let servers = if self.is_stress_test() && random.below(6) > 0 { 3 } else { self.servers };
        Self {
            servers,
            clients: specified.clients.unwrap_or(CLIENTS),
            operations: specified.operations.unwrap_or(per_second * active_ns.div_ceil(SECOND)),
            burst: 1,
            keys: specified.keys.unwrap_or(1),
            active_ns,
            faults: FaultChoice::Drawn(Vec::new(), FaultStyle::Storm(storm)),
            ..self
        }
    }

    /// The storm of the experiment, if it has one.
    pub fn storm(&self) -> Option<&Storm> {
        match &self.faults {
            FaultChoice::Drawn(_, FaultStyle::Storm(storm)) => Some(storm),
            _ => None,
        }
    }

    /// An experiment that repeats a run of this one without a storm: its windows and operations have fixed times.
    pub fn without_storm(&self, run: &Run) -> Self {
        if self.storm().is_none() {
            return self.clone();
        }

        let mut schedule = self.schedule();
        schedule.windows.extend_from_slice(&run.storm_windows);
        Self { planned: called_operations(run), active_ns: run.active_ns, ..self.with_schedule(schedule) }
    }
}

/// The operations of a run with the times of their calls, except for the last reads, which every run adds.
pub(super) fn called_operations(run: &Run) -> Vec<PlannedOperation> {
    let drawn = run.observed.performed.iter().filter(|of| run.ending_ns.is_none_or(|ending| of.call_ns < ending));
    drawn.map(|of| PlannedOperation { client: of.client, at_ns: of.call_ns, operation: of.operation.clone() }).collect()
}
