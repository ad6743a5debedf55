//! A user's program as a system of the simulator.

use super::audit::{ProgramAudit, audit};
use super::client::Client;
use super::coverage::ProgramCoverage;
use super::invariants::Invariants;
use super::server::{ANSWERED, ELECTED, STEP_DOWN, STORED, Server};
use super::session::{Pool, Session};
use super::workloads;
use crate::maelstrom::NodeProgram;
use crate::runner::{self, lock};
use causet_checkers::budget::Stop;
use causet_report::registry::Entry;
use causet_systems::node::{ANY_ROLE, Allowed, AnyNode, AnyWatch, LINKS, Setup, System, SystemInfo, SystemOption};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};

const OP_TIMEOUT: SystemOption = SystemOption {
    name: "op-timeout",
    summary: "how long a client waits for a response",
    default: "250ms",
    allowed: Allowed::Time(1, 5000),
    tries: &[],
};

/// The faults under which the host keeps the promises of the protocol.
const TOLERATED: &[&str] = &[
    "partition",
    "one-way",
    "ring",
    "drop",
    "duplicate",
    "reorder",
    "delay",
    "clog",
    "stall",
    "crash",
    "pause",
    "slow",
    "torn-write",
    "fsync-error",
    "disk-full",
    "slow-disk",
    "power-failure",
    "crash-sending",
    "outage",
];

/// A program that speaks the lockstep protocol.
#[derive(Clone)]
pub struct SimulatedProgram {
    about: &'static SystemInfo,
    command: Arc<[String]>,
    pool: Arc<Pool>,
    session: Arc<Mutex<Session>>,
}

impl SimulatedProgram {
    /// `command` is the executable and its arguments. Experiments need a static system, so this one is never freed.
    ///
    /// # Errors
    /// The workload can't be simulated, or the program can't be started.
    pub fn new(command: Vec<String>, workload: &str, stop: &Stop) -> Result<&'static Self, String> {
        let standard = runner::workloads::by_id(workload)?;
        let of_workload =
            workloads::ALL.into_iter().find(|about| about.workloads[0].id == workload).ok_or_else(|| {
                format!(
                    "a simulated program gets lin-kv or txn-list-append; `causet run --bin` has the workload {workload}"
                )
            })?;
        let (path, arguments) = command.split_first().ok_or("`command` is empty")?;
        let arguments = arguments.iter().map(Into::into).collect();
        let program = NodeProgram { arguments, ..NodeProgram::new(path.into(), standard) };

        let id = program.name().replace(|letter: char| !letter.is_alphanumeric() && letter != '_', "-").leak();
        let about = Box::leak(Box::new(SystemInfo {
            entry: Entry { id, ..of_workload.entry },
            options: &[OP_TIMEOUT, LINKS],
            roles: &[(ANY_ROLE, "the `role` in the node's last `done`")],
            tolerates: TOLERATED,
            triggers: &[ELECTED, STORED, ANSWERED],
            milestones: &[ELECTED, STEP_DOWN],
            ..of_workload
        }));

        let pool = Arc::new(Pool::new(program, stop.clone()));
        let first = pool.start_process()?;
        lock(&pool.idle).push(first);
        let session = Session::new(&pool);
        Ok(Box::leak(Box::new(Self { about, command: command.into(), pool, session })))
    }

    /// Performs a run, and then repeats its steps in new processes. No other run may be in progress.
    ///
    /// # Errors
    /// The program can't be started again.
    pub fn audited<T>(&self, run: impl FnOnce() -> T) -> Result<(T, ProgramAudit), String> {
        *lock(&self.pool.transcripts) = Some(Vec::new());
        self.take_coverage();
        let result = run();
        let transcripts = lock(&self.pool.transcripts).take().unwrap_or_default();
        Ok((result, ProgramAudit { coverage: self.take_coverage(), ..audit(&self.pool, transcripts)? }))
    }

    /// What the runs since the last call, or since the last audit, have exercised.
    pub fn take_coverage(&self) -> ProgramCoverage {
        std::mem::take(&mut lock(&self.pool.coverage))
    }

    /// Kills the processes that wait for another run.
    pub fn end_processes(&self) {
        lock(&self.pool.idle).clear();
    }
}

impl System for SimulatedProgram {
    fn about(&self) -> &'static SystemInfo {
        self.about
    }

    fn server(&self, setup: &Setup) -> Box<dyn AnyNode> {
        Box::new(Server::new(self.pool.clone(), self.session.clone(), setup))
    }

    fn client(&self, setup: &Setup) -> Box<dyn AnyNode> {
        Box::new(Client::new(self.pool.clone(), self.session.clone(), setup, setup.time(self.about, OP_TIMEOUT.name)))
    }

    fn watch(&self, setup: &Setup) -> Box<dyn AnyWatch> {
        Box::new(Invariants::new(self.pool.clone(), self.session.clone(), setup.cluster))
    }

    fn command(&self) -> Option<&[String]> {
        Some(&self.command)
    }

    fn for_one_run(&self) -> Option<Box<dyn System>> {
        Some(Box::new(Self { session: Session::new(&self.pool), ..self.clone() }))
    }

    fn clients_retry(&self) -> bool {
        false
    }

    /// Maelstrom's protocol does not ask for that.
    fn recognizes_repeated_requests(&self) -> bool {
        false
    }

    fn has_fifo_links(&self, options: &[(String, String)]) -> bool {
        options.iter().rfind(|(name, _)| name == LINKS.name).is_some_and(|(_, value)| value == "fifo")
    }

    /// Each restart would cost a new process, and mostly end in the same exit.
    fn survives_panics(&self) -> bool {
        false
    }

    fn has_invariants(&self) -> bool {
        self.pool.has_invariants.load(Ordering::Relaxed)
    }

    /// Each is a round trip to another process.
    fn has_slow_steps(&self) -> bool {
        true
    }

    fn triggers_count_operations(&self) -> bool {
        true
    }
}
