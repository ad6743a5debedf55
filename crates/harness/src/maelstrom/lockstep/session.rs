//! What the nodes of a simulated program share: the processes of all runs, and the pending operations of one run.

use super::coverage::ProgramCoverage;
use super::process::SteppedProcess;
use crate::lock;
use crate::maelstrom::NodeProgram;
use crate::maelstrom::message::{Message, excerpt};
use causet_checkers::budget::Stop;
use causet_formats::bodies;
use causet_systems::node::{ClientOperation, NodeId, Values};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};

/// The simulator needs static names, which are never freed.
const MAX_NAMES: usize = 4096;
const MAX_NAME_BYTES: usize = 200;

/// The steps of one incarnation of a node.
pub(super) struct Transcript {
    pub node: String,
    pub steps: Vec<RecordedStep>,
    /// Its standard error, if it has failed in the step after these.
    pub last_log: Option<String>,
}

pub(super) struct RecordedStep {
    pub input: String,
    pub output: String,
}

/// The state of all runs of a program.
pub(super) struct Pool {
    pub program: NodeProgram,
    pub stop: Stop,
    /// Processes that an `init` resets.
    pub idle: Mutex<Vec<SteppedProcess>>,
    /// The incarnations that have ended, while a run is audited.
    pub transcripts: Mutex<Option<Vec<Transcript>>>,
    /// Of the runs that have ended since it was last taken.
    pub coverage: Mutex<ProgramCoverage>,
    /// Whether a node has sent a report that could be wrong.
    pub has_invariants: AtomicBool,
    names: Mutex<BTreeSet<&'static str>>,
    invariants: Mutex<BTreeSet<&'static str>>,
}

impl Pool {
    pub(super) fn new(program: NodeProgram, stop: Stop) -> Self {
        Self {
            program,
            stop,
            idle: Mutex::default(),
            transcripts: Mutex::default(),
            coverage: Mutex::default(),
            has_invariants: AtomicBool::new(false),
            names: Mutex::default(),
            invariants: Mutex::default(),
        }
    }

    pub(super) fn start_process(&self) -> Result<SteppedProcess, String> {
        SteppedProcess::start(self.program.command(), &self.stop).map_err(|error| self.program.not_started(&error))
    }

    /// The static form of the name of a timer, a message or a report. An error continues a sentence about the node.
    pub(super) fn intern(&self, name: &str) -> Result<&'static str, String> {
        let mut names = lock(&self.names);
        if let Some(known) = names.get(name) {
            return Ok(known);
        }
        if name.len() > MAX_NAME_BYTES || names.len() == MAX_NAMES {
            return Err(format!(
                "exceeded the limit of {MAX_NAMES} timer names, report names and message types of {MAX_NAME_BYTES} bytes \
                 with {:?}; use `key` to tell timers or reports apart",
                excerpt(name)
            ));
        }

        let name: &'static str = name.to_owned().leak();
        names.insert(name);
        Ok(name)
    }

    /// The static name of an invariant, from the type of a report and its interned name.
    pub(super) fn invariant(&self, kind: &str, name: &str) -> &'static str {
        let invariant = format!("{kind} {name}");
        let mut invariants = lock(&self.invariants);
        let invariant = invariants.get(&*invariant).copied().unwrap_or_else(|| invariant.leak());
        invariants.insert(invariant);
        invariant
    }

    /// See [`causet_systems::node::AnyNode::describe`].
    pub(super) fn describe(&self, frame: &[u8], whole: bool) -> (&'static str, String) {
        let name = decode(frame).and_then(|message| self.intern(message.kind()).ok());
        (name.unwrap_or("message"), if whole { String::from_utf8_lossy(frame).into_owned() } else { String::new() })
    }
}

/// The state of one run.
pub(super) struct Session {
    pool: Arc<Pool>,
    /// Requests are numbered across all clients, as in `causet run`.
    pub last_request: i64,
    pub pending: BTreeMap<NodeId, PendingRequest>,
    /// Whether a node has completed the step of `init`, which shows that the program can start.
    pub has_started: bool,
    /// Whether a protocol error or a stop has ended the run.
    pub is_aborted: bool,
    pub coverage: ProgramCoverage,
}

impl Session {
    pub(super) fn new(pool: &Arc<Pool>) -> Arc<Mutex<Self>> {
        Arc::new(Mutex::new(Self {
            pool: pool.clone(),
            last_request: 0,
            pending: BTreeMap::new(),
            has_started: false,
            is_aborted: false,
            coverage: ProgramCoverage::default(),
        }))
    }
}

/// The end of the run.
impl Drop for Session {
    fn drop(&mut self) {
        if !self.is_aborted {
            lock(&self.pool.coverage).add_run(std::mem::take(&mut self.coverage));
        }
    }
}

pub(super) struct PendingRequest {
    pub id: i64,
    pub operation: ClientOperation,
}

/// On the simulated network, a frame is the line of its message.
pub(super) fn decode(frame: &[u8]) -> Option<Message> {
    Message::parse(str::from_utf8(frame).ok()?).ok()
}

pub(super) fn find_values(frame: &[u8], values: &mut Values) {
    if let Some(message) = decode(frame) {
        values.set_json(bodies::carried(&message.body));
    }
}
