//! What the harness needs of the servers that it tests.

use super::{Disruption, LiveEvent, RunClock, TraceFile};
use crate::disk::{DamageKind, Disk};
use causet_checkers::budget::Stop;
use causet_checkers::history::Value;
use causet_systems::node::{Attempt, ClientOperation, Declared, NodeId};
use causet_traces::trace_context::{Flags, TraceParent};
use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

/// What a run provides to its cluster.
#[derive(Clone)]
pub struct Surroundings {
    /// An empty folder for the logs and data of the nodes. It is kept, and `causet check` ignores it.
    pub folder: PathBuf,
    /// The clock of the history.
    pub clock: RunClock,
    /// The run's `traces.otlp.jsonl`.
    pub traces: Arc<TraceFile>,
    /// The seed of random choices.
    pub seed: u64,
    /// Raised if the run is cancelled; long waits should end then.
    pub stop: Stop,
}

/// Nodes that run the same server.
#[derive(Clone, Debug)]
pub struct Role {
    pub name: String,
    pub nodes: Range<usize>,
    pub has_clients: bool,
}

/// An error that the servers have caused, and not the options or the machine.
#[derive(Clone, Debug)]
pub struct ClusterFailure {
    /// The node that has ended or has not come up.
    pub node: Option<usize>,
    /// As a method of the cluster has returned it.
    pub message: String,
}

/// Servers that clients can call and faults can disturb. Nodes and clients are numbered from 0.
///
/// A fault of processes (crash, pause, power loss, clock jump) and one of the network may overlap, and come from
/// different threads. An error of any method but `connect` ends the run.
pub trait ClusterUnderTest: Sync {
    /// The name in reports, and the `service.name` of the servers; that of the clients is `NAME-client`.
    fn name(&self) -> String;

    /// The names of the servers.
    fn nodes(&self) -> Vec<String>;

    /// Called before `start` with the faults of the run, to get ready for them. An error refuses the run, and should say
    /// what is missing. By default, only [`Disruption::ALL`] and [`Disruption::Membership`] are accepted.
    fn prepare(&mut self, faults: &[Disruption]) -> Result<(), String> {
        match faults.iter().find(|fault| Disruption::OPTIONAL.contains(fault)) {
            Some(fault) => Err(format!("{} can't be given the fault {}", self.name(), fault.id())),
            None => Ok(()),
        }
    }

    /// Starts the servers, and returns when clients may connect.
    fn start(&mut self, surroundings: &Surroundings) -> Result<(), String>;

    /// Connects a client: at first, and after a call that ended with [`CallError::Unknown`] or
    /// [`CallError::Disconnected`]. After an error the client tries again.
    fn connect(&self, client: usize) -> Result<Box<dyn ClientConnection + '_>, String>;

    /// Ends the servers, or removes what the run has stored in them. Called once, also if `start` has failed. Returns
    /// files of OTLP JSON lines to append to the traces.
    fn stop(&mut self) -> Result<Vec<PathBuf>, String>;

    /// Polled during the run: an error if a server has ended by itself, or has broken the protocol.
    fn health(&self) -> Result<(), String> {
        Ok(())
    }

    /// What is known about a server apart from the operations: `Ok` if it has answered but has no part in them, as a
    /// standby does; an error if no connection to it has ever worked.
    fn contact(&self, _node: usize) -> Option<Result<(), String>> {
        None
    }

    /// Whether the cluster's own spans carry the operations, so that the harness must write none.
    fn traces_operations(&self) -> bool {
        false
    }

    /// What the files of the run declare about an operation.
    fn declared(&self, operation: &ClientOperation) -> Declared {
        Declared::level_only(operation.level.as_deref())
    }

    /// The node that faults should prefer, such as the leader.
    fn leader(&self) -> Option<usize> {
        None
    }

    /// All nodes that claim to lead: those of several shards, or an old leader beside the new one.
    fn leaders(&self) -> Vec<usize> {
        Vec::from_iter(self.leader())
    }

    /// What has kept the cluster from naming its leader; asked once, after the final reads.
    fn leader_trouble(&self) -> Option<LeaderTrouble> {
        None
    }

    /// Whether the cluster keeps its promise if all nodes crash at once; otherwise only a minority does.
    fn survives_total_crash(&self) -> bool {
        false
    }

    /// Whether guarantees for a session hold only within a connection, so that each one must be a process of its own.
    fn sessions_end_with_connections(&self) -> bool {
        false
    }

    /// Whether a read may miss a write that was acknowledged before it. Then a final read of a register or a list is
    /// repeated until it misses none.
    fn reads_lag(&self) -> bool {
        false
    }

    /// The number of messages so far from or to clients, and of all others, if the cluster sees them.
    fn messages(&self) -> Option<(u64, u64)> {
        None
    }

    /// How often the active fault has taken effect since it began; asked once, just before it ends. A run in which this
    /// is always 0 can't pass. `None`: the cluster can't tell.
    ///
    /// | fault | what counts |
    /// |---|---|
    /// | of the network | messages or packets that were dropped or delayed |
    /// | crash, pause | nodes that are gone, or stopped |
    /// | power loss | nodes that are gone, and had written to their disks |
    /// | clock jump | nodes whose clocks have moved |
    fn effects(&self, _fault: Disruption) -> Option<u64> {
        None
    }

    /// Kills a node.
    fn crash(&self, _node: usize) -> Result<(), String> {
        Err(format!("{} can't be crashed", self.name()))
    }

    /// The first step of a power loss: from now on, no sync of this node completes. A node that acknowledges a write before
    /// it is durable goes on doing so until its power is cut, a moment later.
    fn stall_syncs(&self, _node: usize) -> Result<(), String> {
        Ok(())
    }

    /// The second step: kills a node, and its disk loses what was not synced. `restart` follows, as after a crash.
    fn cut_power(&self, _node: usize) -> Result<(), String> {
        Err(format!("{} can't lose power", self.name()))
    }

    /// The data folder of a node, if Causet serves it.
    fn disk(&self, _node: usize) -> Option<&Disk> {
        None
    }

    /// Kills a node, and damages one of its files. `restart` follows, and the node may refuse to run from then on.
    fn damage(&self, _node: usize, _kind: DamageKind, _seed: u64) -> Result<(), String> {
        Err(format!("the files of {} can't be damaged", self.name()))
    }

    /// Whether a node is down because it refuses its damaged files.
    fn has_abandoned_node(&self) -> bool {
        false
    }

    /// Asks a node to end, and returns when it has. `restart` follows.
    fn terminate(&self, _node: usize) -> Result<(), String> {
        Err(format!("{} can't be stopped gracefully", self.name()))
    }

    /// Empty if all nodes are alike.
    fn roles(&self) -> Vec<Role> {
        Vec::new()
    }

    /// The first error that the servers have caused.
    fn failure(&self) -> Option<ClusterFailure> {
        None
    }

    /// After a failed run: switches to another protocol, if the failure was that the servers need it. Returns whether it has.
    fn switch_protocol(&mut self) -> bool {
        false
    }

    /// What nodes did that is no violation, but that the report should mention.
    fn node_warnings(&self) -> Vec<String> {
        Vec::new()
    }

    /// The first violation of an invariant that the servers report themselves; asked once, after the final reads.
    fn violated_invariant(&self) -> Option<ViolatedInvariant> {
        None
    }

    /// Starts a crashed node again.
    fn restart(&self, _node: usize) -> Result<(), String> {
        Err(format!("{} can't be restarted", self.name()))
    }

    /// Stops a node, or lets it continue.
    fn pause(&self, _node: usize, _is_paused: bool) -> Result<(), String> {
        Err(format!("{} can't be paused", self.name()))
    }

    /// Drops all messages between these servers and the others. An empty list ends that.
    fn partition(&self, _side: &[usize]) -> Result<(), String> {
        Err(format!("{} can't be partitioned", self.name()))
    }

    /// Drops the messages to each server from those in its list. An empty list of lists ends that.
    fn cut_links(&self, _unheard: &[Vec<usize>]) -> Result<(), String> {
        Err(format!("the links of {} can't be cut one by one", self.name()))
    }

    /// Makes all servers but these the members of the cluster, and returns when that is complete.
    fn exclude(&self, _nodes: &[usize]) -> Result<(), String> {
        Err(format!("the members of {} can't be changed", self.name()))
    }

    /// Delays each message between one of these servers and another server by up to `longest`. An empty list ends that.
    fn delay(&self, _nodes: &[usize], _longest: Duration) -> Result<(), String> {
        Err(format!("{} can't be delayed", self.name()))
    }

    /// Drops each message between one of these servers and another server with this probability. An empty list ends that.
    fn drop_messages(&self, _nodes: &[usize], _probability: f64) -> Result<(), String> {
        Err(format!("the messages of {} can't be dropped", self.name()))
    }

    /// Sets the wall clock of a node ahead of the true time, or behind it. 0 ends that.
    fn set_clock(&self, _node: usize, _offset_ms: i64) -> Result<(), String> {
        Err(format!("the clocks of {} can't be set", self.name()))
    }
}

/// Why faults could not be aimed at a leader.
pub enum LeaderTrouble {
    /// The run can't pass.
    NeverAnswered(String),
    /// A pass has this warning.
    Slow(String),
}

/// Which server has handled an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(not(target_os = "linux"), expect(dead_code, reason = "only the clients of cluster files route"))]
pub(super) enum ServedBy {
    /// The node of its last attempt.
    Addressee,
    Named(usize),
    /// The client may have sent it anywhere.
    Unknown,
}

impl ServedBy {
    pub(super) fn server(self, attempt: &Attempt) -> Option<usize> {
        match self {
            Self::Addressee => Some(attempt.server.index()),
            Self::Named(node) => Some(node),
            Self::Unknown => None,
        }
    }
}

/// A session of one client. It stays on the thread that has opened it.
pub trait ClientConnection {
    /// Performs an operation and returns its output, within about [`OperationCall::timeout`]. Each request that it
    /// sends for it must be announced with [`OperationCall::attempt`].
    fn call(&mut self, call: &mut OperationCall<'_>) -> Result<Value, CallError>;

    /// Completes the input with what this session has learned, before the operation begins. After an error it is not called.
    fn complete_input(&mut self, _operation: &mut ClientOperation, _timeout: Duration) -> Result<(), CallError> {
        Ok(())
    }
}

/// A violation that no operation shows.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ViolatedInvariant {
    /// The invariant, such as `agree leader`.
    pub name: String,
    /// What happened.
    pub detail: String,
}

/// Why an operation has no output. If in doubt, it is `Unknown`: a wrong `Failed` is a false alarm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CallError {
    /// It did not take effect, and never will.
    Failed(String),
    /// The same, and the connection must not be used again.
    Disconnected(String),
    /// It may take effect at any time, or never. The client connects again.
    Unknown(String),
    /// The response makes no sense. The outcome is unknown, and the run ends with an error.
    Fatal(String),
}

/// An operation in progress.
pub struct OperationCall<'a> {
    /// The operation.
    pub operation: &'a ClientOperation,
    /// Its process in the history: `c1`, and `c1/1` after an unknown outcome.
    pub process: &'a str,
    /// How long to wait for the response.
    pub timeout: Duration,
    /// The span of the operation. A cluster that traces operations itself puts its own span here.
    pub span: TraceParent,
    /// Events for that span.
    pub events: Vec<LiveEvent>,
    /// The property that the client promises for this operation, if it differs from one to the next.
    pub promise: Option<String>,
    pub(super) attempts: Vec<Attempt>,
    pub(super) served_by: ServedBy,
    pub(super) clock: RunClock,
}

impl OperationCall<'_> {
    /// Notes that a request goes to this node now. Returns the span of the attempt: the parent of the server's span.
    pub fn attempt(&mut self, node: usize) -> TraceParent {
        let now = self.clock.now_ns();
        self.end_attempt(now);
        self.attempts.push(Attempt { server: NodeId(node as u16), start_ns: now, end_ns: None });
        TraceParent { parent_id: self.attempt_span(self.attempts.len() - 1), flags: Flags::SAMPLED, ..self.span }
    }

    /// Notes that the client has chosen the server itself, and which one if it has said so.
    #[cfg(target_os = "linux")]
    pub(crate) fn routed_to(&mut self, server: Option<usize>) {
        self.served_by = server.map_or(ServedBy::Unknown, ServedBy::Named);
    }

    pub(super) fn end_attempt(&mut self, now: u64) {
        if let Some(last) = self.attempts.last_mut() {
            last.end_ns = Some(now);
        }
    }

    pub(super) fn attempt_span(&self, attempt: usize) -> u64 {
        causet_report::statistics::mixed(self.span.parent_id.wrapping_add(attempt as u64 + 1)) | 1
    }
}
