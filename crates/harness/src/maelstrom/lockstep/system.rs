//! A user's program as a system of the simulator.

use super::audit::{ProgramAudit, audit};
use super::client::Client;
use super::server::{ANSWERED, ELECTED, STEP_DOWN, STORED, Server};
use super::session::{Pool, Session};
use super::workloads;
use crate::maelstrom::NodeProgram;
use crate::node::{ANY_ROLE, Allowed, AnyNode, AnyWatch, NoWatch, Setup, System, SystemInfo, SystemOption};
use crate::registry::Entry;
use crate::runner::{self, lock};
use causet_checkers::budget::Stop;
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
];

/// A program that speaks the lockstep protocol.
#[doc(hidden)]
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
            options: &[OP_TIMEOUT],
            roles: &[(ANY_ROLE, "the `role` in the node's last `done`")],
            tolerates: TOLERATED,
            triggers: &[ELECTED, STORED, ANSWERED],
            milestones: &[ELECTED, STEP_DOWN],
            ..of_workload
        }));

        let pool = Arc::new(Pool::new(program, stop.clone()));
        let first = pool.start_process()?;
        lock(&pool.idle).push(first);
        Ok(Box::leak(Box::new(Self { about, command: command.into(), pool, session: Arc::default() })))
    }

    /// Performs a run, and then repeats its steps in new processes. No other run may be in progress.
    ///
    /// # Errors
    /// The program can't be started again.
    pub fn audited<T>(&self, run: impl FnOnce() -> T) -> Result<(T, ProgramAudit), String> {
        *lock(&self.pool.transcripts) = Some(Vec::new());
        let had_written = self.pool.has_written.swap(false, Ordering::Relaxed);
        let result = run();
        let has_written = self.pool.has_written.fetch_or(had_written, Ordering::Relaxed);
        let transcripts = lock(&self.pool.transcripts).take().unwrap_or_default();
        Ok((result, ProgramAudit { has_written, ..audit(&self.pool, transcripts)? }))
    }

    /// Whether a write has succeeded in any run.
    pub fn has_written(&self) -> bool {
        self.pool.has_written.load(Ordering::Relaxed)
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

    fn watch(&self, _: &Setup) -> Box<dyn AnyWatch> {
        NoWatch::erased::<Server>()
    }

    fn command(&self) -> Option<&[String]> {
        Some(&self.command)
    }

    fn for_one_run(&self) -> Option<Box<dyn System>> {
        Some(Box::new(Self { session: Arc::default(), ..self.clone() }))
    }
}
