//! The experiment: the arguments of `causet simulate`, and the simulator's configuration that follows from them.

use crate::programs;
use causet_systems::node::{Cluster, Mutant, Random, System, Workload};
use causet_systems::sim::faults::{self, Fault};
use causet_systems::sim::{
    LONGEST, Load, PlannedOperation, Recording, SECOND, Schedule, SimConfig, Storm, ambushes, dense,
};

/// Kinds that are not part of a swarm, but added to some hard runs.
pub(super) const RARE: &[&str] =
    &["power-failure", "crash-sending", "drop-large", "scattered-write", "blob-rot", "clock-error"];

/// Everything that a run depends on, as the user specifies it.
#[derive(Clone)]
pub struct Experiment {
    /// The system.
    pub system: &'static dyn System,
    /// The seed of all random choices.
    pub seed: u64,
    /// The enabled known bug, if any.
    pub mutant: Option<&'static Mutant>,
    /// The number of servers, without spare ones.
    pub servers: u16,
    /// The number of clients.
    pub clients: u16,
    /// The total number of operations of all clients.
    pub operations: u64,
    /// The average number of operations that a client calls in a row; 1 for even pauses.
    pub burst: u64,
    /// Operations at fixed times. If not empty, they replace the random operations of the workload.
    pub planned: Vec<PlannedOperation>,
    /// The number of keys that the workload uses.
    pub keys: u64,
    /// The operations that the clients call.
    pub workload: &'static Workload,
    /// The time in which faults may be active.
    pub active_ns: u64,
    /// The faults.
    pub faults: FaultChoice,
    /// Kinds of faults that affect the servers with a role, and the role.
    pub aims: Vec<(&'static str, String)>,
    /// The options of the system, as names and values.
    pub options: Vec<(String, String)>,
}

/// Kinds of faults, each with the value of its parameter.
pub type Chosen = Vec<(&'static Fault, f64)>;

/// How the faults of a run are chosen.
#[derive(Clone)]
pub enum FaultChoice {
    /// The seed chooses a few kinds that the system tolerates.
    Swarm,
    /// These kinds of faults.
    Kinds(Chosen),
    /// These kinds, and additional faults of a [`FaultStyle`]. A kind that is never active is not reported.
    Drawn(Chosen, FaultStyle),
    /// Exactly these windows, and whether the cluster has spare servers.
    Windows(Schedule, bool),
}

/// Kinds that need precise timing and many windows: only dense schedules have them.
const PRECISE: &[&str] = &["stall"];

/// The additional faults of a schedule.
#[derive(Clone, Debug, PartialEq)]
pub enum FaultStyle {
    /// None.
    Plain,
    /// See [`ambushes`]. They find bugs that storms miss, such as `multi-paxos/snapshot-without-pending`.
    Ambushes,
    /// See [`dense`]. With its bursts on several keys, it is best at `cache/torn-multi-get`, which storms miss.
    Dense,
    /// Faults that react to the run, so that no schedule has them in advance.
    Storm(Storm),
}

/// Converts a duration in which faults may be active, and checks its limit.
///
/// # Errors
/// The duration is too long.
pub fn active_time(ns: u128) -> Result<u64, String> {
    let ns = u64::try_from(ns).ok().filter(|ns| *ns <= LONGEST);
    ns.ok_or_else(|| "the maximum is 100 days (2400h)".to_owned())
}

impl Experiment {
    /// The default run of a system.
    pub fn new(system: &'static dyn System, seed: u64) -> Self {
        let about = system.about();
        let usual = Self {
            system,
            seed,
            mutant: None,
            servers: about.servers,
            clients: 5,
            operations: 2000,
            burst: 1,
            planned: Vec::new(),
            keys: 5,
            workload: &about.workloads[0],
            active_ns: 10 * SECOND,
            faults: FaultChoice::Swarm,
            aims: Vec::new(),
            options: Vec::new(),
        };
        if system.has_slow_steps() { Self { operations: 300, keys: 3, active_ns: 5 * SECOND, ..usual } } else { usual }
    }

    /// The kinds of faults for this seed.
    pub fn kinds(&self) -> Chosen {
        let mut kinds = match &self.faults {
            FaultChoice::Kinds(kinds) | FaultChoice::Drawn(kinds, _) => kinds.clone(),
            FaultChoice::Swarm => swarm(self.system, self.seed),
            FaultChoice::Windows(..) => Vec::new(),
        };
        kinds.retain(|(fault, _)| !self.links_exclude(fault.entry.id));
        kinds
    }

    /// Whether the links of this run rule out a kind of fault.
    pub(super) fn links_exclude(&self, fault: &str) -> bool {
        matches!(fault, "duplicate" | "reorder") && self.system.has_fifo_links(&self.options)
    }

    /// The number of servers below which a kind of fault can't have an effect on this system.
    pub fn fewest_servers(&self, fault: &str) -> u16 {
        match fault {
            "duplicate" if !self.system.recognizes_repeated_requests() => 2,
            _ => faults::fewest_servers(fault),
        }
    }

    /// Whether the cluster is too small for a kind of fault. Seeds draw it all the same, but reports omit it.
    pub fn is_too_small_for(&self, fault: &str) -> bool {
        self.cluster().servers < self.fewest_servers(fault)
    }

    /// The nodes of the run, with spare servers if the membership may change.
    pub fn cluster(&self) -> Cluster {
        let spare = match &self.faults {
            FaultChoice::Windows(_, spare) => *spare,
            _ => self.kinds().iter().any(|(fault, _)| fault.entry.id == "membership"),
        };
        Cluster { members: self.servers, servers: self.servers + if spare { 2 } else { 0 }, clients: self.clients }
    }

    /// The fault windows for this seed.
    pub fn schedule(&self) -> Schedule {
        if let FaultChoice::Windows(schedule, _) = &self.faults {
            return schedule.clone();
        }
        // Leave a second at the start to elect a leader, and some time at the end.
        let active = (SECOND.min(self.active_ns / 10), self.active_ns * 9 / 10);
        let about = self.system.about();
        let mut schedule = Schedule::plan(&self.kinds(), self.seed, self.cluster(), active, about.triggers);
        for window in &mut schedule.windows {
            if let Some((_, role)) = self.aims.iter().find(|(fault, _)| *fault == window.fault) {
                (window.nodes, window.role) = (Vec::new(), Some(role.clone()));
            }
        }
        let tolerated = |id: &str| about.tolerates.contains(&id);
        match self.faults {
            FaultChoice::Drawn(_, FaultStyle::Ambushes) => {
                let first = schedule.windows.len();
                let events: Vec<&'static str> = about.triggers.iter().chain(about.milestones).copied().collect();
                schedule.windows.extend(ambushes(self.seed, first, self.cluster(), active, &events, tolerated));
            }
            FaultChoice::Drawn(_, FaultStyle::Dense) => {
                schedule.windows.extend(dense(self.seed, self.cluster(), about.triggers, tolerated));
            }
            _ => {}
        }
        if self.system.has_slow_steps() && self.storm().is_none() {
            programs::stall_disks(&mut schedule, self.seed);
        }
        schedule
    }

    /// The same experiment with exactly these fault windows. It keeps its spare servers.
    pub(crate) fn with_schedule(&self, schedule: Schedule) -> Self {
        let cluster = self.cluster();
        Self { faults: FaultChoice::Windows(schedule, cluster.servers > cluster.members), ..self.clone() }
    }

    /// The configuration for the simulator.
    pub fn config(&self, recording: Recording) -> SimConfig {
        SimConfig {
            cluster: self.cluster(),
            seed: self.seed,
            mutant: self.mutant,
            options: self.options.clone(),
            load: if self.planned.is_empty() {
                let (workload, keys) = (*self.workload, self.keys);
                Load::Drawn { workload, keys, operations: self.operations, burst: self.burst }
            } else {
                Load::Planned(self.planned.clone())
            },
            active_ns: self.active_ns,
            settle_ns: 30 * SECOND,
            schedule: self.schedule(),
            storm: self.storm().cloned(),
            recording,
            most_events: 2_000_000u64.saturating_add(self.operations.saturating_mul(2_000)),
            measures_recovery: false,
        }
    }
}

/// Chooses one to four kinds of faults, so that runs differ in what they test (Groce et al., "Swarm testing", 2012).
pub(super) fn swarm(system: &dyn System, seed: u64) -> Chosen {
    let mut random = Random::stream(seed, "swarm");
    let tolerates = system.about().tolerates;
    let usual = |id: &str| tolerates.contains(&id) && !RARE.contains(&id) && !PRECISE.contains(&id);
    let mut kinds: Chosen =
        faults::ALL.iter().filter(|fault| usual(fault.entry.id)).map(|fault| (*fault, fault.knob.default)).collect();
    random.shuffle(&mut kinds);
    kinds.truncate(random.between(1, 4) as usize);
    if system.has_slow_steps() {
        kinds.extend(programs::frequent_faults(seed).map(|fault| (fault, fault.knob.default)));
    }
    kinds
}
