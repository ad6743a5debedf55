//! The state that the threads of a run share.

use super::disruption::WindowDetails;
use super::plan::TrialPlan;
use super::recorded::Recorded;
use super::schedule::RunSchedule;
use super::server_logs::ServerLogs;
use super::{ClusterUnderTest, OperationSource, Role, RunClock, TraceFile};
use causet_checkers::budget::Stop;
use causet_checkers::history::Value;
use causet_report::outcome::{DiskChange, FaultWindow};
use causet_systems::node::ClientOperation;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Condvar, Mutex, OnceLock};
use std::time::Duration;

pub(super) struct Replay<'a> {
    pub schedule: &'a RunSchedule,
    /// With the times by which they had ended.
    pub unfinished: Mutex<BTreeSet<(u64, Step)>>,
    pub has_progressed: Condvar,
    /// How late a fault has begun. All later steps move by that, so that it lasts as long as it should.
    pub lag_ns: AtomicU64,
    /// By node of the schedule: the node that plays its part now.
    pub cast: Mutex<Vec<usize>>,
    pub roles: Vec<Role>,
    /// The number of operations whose client got no connection.
    pub uncalled: AtomicU64,
}

/// By their positions in the schedule.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Step {
    Operation(usize),
    FaultBegins(usize),
    FaultEnds(usize),
}

#[derive(Default)]
pub(super) struct LeadIns {
    pub count: usize,
    /// The functions of which a write has succeeded in one.
    pub tested: BTreeSet<&'static str>,
}

/// The keys that have been read since the last crash or restart.
pub(super) struct RereadKeys {
    pub since_ns: u64,
    pub keys: BTreeSet<Value>,
}

/// Which clients work after the duration of a run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Overtime {
    Undecided,
    All,
    /// What has not succeeded so far may have failed under the load, so one client tries it alone.
    One,
    Over,
}

/// What the threads of a run share.
pub(super) struct Stage<'a> {
    pub cluster: &'a dyn ClusterUnderTest,
    pub trial: &'a TrialPlan,
    pub nodes: Vec<String>,
    pub client_service: Arc<str>,
    pub folder: PathBuf,
    pub clock: RunClock,
    pub traces: Arc<TraceFile>,
    /// Raised by a failure, or if the caller cancels.
    pub stop: Stop,
    /// When the clients began.
    pub begin: Duration,
    pub overtime: Mutex<Overtime>,
    /// Held by the fault that goes on beyond the duration. Two at once might leave no majority.
    pub prolonged_fault: Mutex<()>,
    /// The number of operations before the final reads, once these begin.
    pub before_final_reads: OnceLock<usize>,
    pub source: Mutex<Box<dyn OperationSource>>,
    /// A read of the write that was acknowledged last.
    pub latest_read: Mutex<Option<ClientOperation>>,
    pub converges: bool,
    pub operations: Mutex<Vec<Recorded>>,
    /// Why clients could not connect, and how often.
    pub refusals: Mutex<BTreeMap<String, u64>>,
    pub windows: Mutex<Vec<FaultWindow>>,
    /// By window.
    pub details: Mutex<Vec<WindowDetails>>,
    /// By fault: how often it has taken effect, if the cluster can tell.
    pub effects: Mutex<BTreeMap<&'static str, u64>>,
    /// The number of leaders before the first fault, and at least 1.
    pub shards: usize,
    /// The functions of which a connection has declined an operation.
    pub skipped: Mutex<BTreeSet<String>>,
    /// By fault: how long other nodes needed to take over.
    pub failovers: Mutex<BTreeMap<&'static str, Duration>>,
    /// Why faults showed no failover.
    pub missed_failovers: Mutex<Vec<String>>,
    /// `None` until the first crash.
    pub reread_keys: Mutex<Option<RereadKeys>>,
    pub lead_ins: Mutex<LeadIns>,
    pub disk_changes: Mutex<Vec<DiskChange>>,
    pub logs: Mutex<ServerLogs>,
    pub replay: Option<Replay<'a>>,
    pub failure: Mutex<Option<String>>,
    pub unanswered_read: Mutex<Option<String>>,
}
