//! What a run is to do.

use super::files::{HISTORY_FILE, MANIFEST_FILE};
use super::schedule::{RunSchedule, ScheduledOperation};
use super::{Disruption, RunClock, RunManifest};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

/// How a cluster is tested.
#[derive(Clone, Debug)]
pub struct TrialPlan {
    /// The number of clients.
    pub clients: usize,
    /// How many of them only read what was written last. They go on at a server at which all others wait for a write.
    pub readers: usize,
    /// How long they call operations.
    pub duration: Duration,
    /// The most operations per second of all clients together, on average; `None`: as many as they can.
    pub rate: Option<u32>,
    /// How long a client waits for a response.
    pub timeout: Duration,
    /// How long the cluster may take to recover before the final reads.
    pub settle: Duration,
    /// The faults to inject.
    pub faults: Vec<Disruption>,
    /// The faults that hit only some roles, with the names of these.
    pub fault_roles: BTreeMap<Disruption, Vec<String>>,
    /// Whether the sync of a file also makes the changes of names durable, as on ext4.
    pub fsync_keeps_names: bool,
    /// A shell command that injects a fault, and ends it before it exits.
    pub fault_command: Option<String>,
    /// The mean length of a fault, and of the time between two.
    pub fault_interval: Duration,
    /// How a failover is provoked after the random faults, if at all.
    pub failover: Option<FailoverPlan>,
    /// Whether surges alternate with `rate`.
    pub varies_load: bool,
    /// Whether the surges also differ in their use of keys.
    pub varies_contention: bool,
    /// The seed of operations and faults. The timing of real processes still differs from run to run.
    pub seed: u64,
    /// The folder for the files.
    pub out: PathBuf,
    /// The time to which `rate` refers, if that is no whole number per second.
    pub rate_period: Duration,
    /// Whether the schedule is Jepsen's: its partitions, and no overtime. Then thin coverage only causes a warning.
    pub follows_jepsen: bool,
    /// The faults and operations, if they are not drawn at random.
    pub schedule: Option<Arc<RunSchedule>>,
}

/// What a run expects of a cluster that loses the node which takes its writes.
#[derive(Clone, Copy, Debug)]
pub struct FailoverPlan {
    /// How long a fault waits for other nodes to take over.
    pub timeout: Duration,
    /// Whether a run without a failover is inconclusive. Otherwise it has a warning.
    pub is_required: bool,
}

impl TrialPlan {
    /// Five clients for ten seconds, without faults.
    pub fn new(out: impl Into<PathBuf>) -> Self {
        Self {
            clients: 5,
            readers: 0,
            duration: Duration::from_secs(10),
            rate: Some(1000),
            timeout: Duration::from_secs(1),
            settle: Duration::from_secs(10),
            faults: Vec::new(),
            fault_roles: BTreeMap::new(),
            fsync_keeps_names: false,
            fault_command: None,
            fault_interval: Duration::from_secs(1),
            failover: None,
            varies_load: false,
            varies_contention: false,
            seed: RunClock::start().epoch_ns() / 1000 % 1_000_000,
            out: out.into(),
            rate_period: Duration::from_secs(1),
            follows_jepsen: false,
            schedule: None,
        }
    }

    /// The mean time between two calls of any clients; `None` if the rate is 0.
    pub(super) fn mean_gap(&self) -> Option<Duration> {
        self.rate.map_or(Some(Duration::ZERO), |rate| self.rate_period.checked_div(rate))
    }
}

impl TrialPlan {
    /// Changes the manifest of the run that has just ended, if its history has decided how it is checked.
    pub fn amend_manifest(&self, change: impl FnOnce(&mut RunManifest)) -> Result<(), String> {
        let manifest = RunManifest::beside(&self.out.join(HISTORY_FILE));
        let mut manifest = manifest.ok_or_else(|| format!("{}: {MANIFEST_FILE} is gone", self.out.display()))??;
        change(&mut manifest);
        manifest.write(&self.out).map_err(|error| format!("{}: {error}", self.out.display()))
    }
}

impl TrialPlan {
    /// Replaces the random faults and operations by those of a schedule.
    ///
    /// # Errors
    /// An entry that does not fit a cluster of these nodes.
    pub fn replay(&mut self, schedule: &RunSchedule, nodes: &[String]) -> Result<(), String> {
        schedule.check(nodes, self.fault_command.is_some())?;
        let faults: BTreeSet<_> = schedule.faults.iter().filter_map(|fault| fault.disruption().ok()).collect();
        self.fault_command = self.fault_command.take().filter(|_| faults.contains(&None));
        self.faults = faults.into_iter().flatten().collect();
        let clients = schedule.operations.iter().filter_map(ScheduledOperation::client_index);
        self.clients = clients.map(|index| index + 1).fold(self.clients, usize::max);
        self.duration = Duration::from_nanos(schedule.times().last().map_or(0, |last| *last) + 1);
        self.schedule = Some(Arc::new(schedule.clone()));
        Ok(())
    }
}
