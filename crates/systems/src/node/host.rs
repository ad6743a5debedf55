//! The host runs the nodes of a system: it passes inputs to them and interprets their effects.
//!
//! Everything that does not depend on where a system runs is here: barriers and the messages that wait for them, timers,
//! steps that panic, the attempts of clients, invariants, and the recording of operations, events and spans. An
//! [`Environment`] provides the rest: clocks, a network and disks. The simulator provides virtual ones with faults; the
//! script player and the exhaustive search provide ones that they move by hand.

use super::database::StoredState;
pub use super::host_input::{DiskContents, HostInput, Parcel, PersistId};
use super::record::{Breach, EventDetail, Incarnation, RecordedId, RecordedKind, Recorder, Recording};
use super::{
    AnyNode, AnyWatch, Barrier, Broken, Bytes, ClientOperation, Effect, Hand, LogCheckpoint, NodeId, Note, Operations,
    PANIC, PROTOCOL_ERROR, Part, Performed, Random, Response, Role, Setup, SpanToken, Stamp, System, Timer, Values,
    guarded,
};
use std::collections::VecDeque;
use std::fmt::{self, Write};
use std::hash::{DefaultHasher, Hasher};
use std::sync::Arc;

mod apply;
mod inputs;
mod violations;

/// What surrounds the nodes of a system. The host calls it for every effect that leaves a node.
pub trait Environment {
    /// The clocks of a node at this moment.
    fn clocks(&self, node: NodeId) -> ClockReading;
    /// Whether messages need their names even if the run is not recorded.
    fn needs_message_names(&self) -> bool {
        false
    }
    /// Sends a message.
    fn send(&mut self, parcel: Parcel);
    /// Sets a timer. When `after` has passed on the node's own clock, its input is [`HostInput::Timer`] with this number.
    fn set_timer(&mut self, node: NodeId, timer: Timer, number: u64, after: u64);
    /// Writes to the disk. [`HostInput::Durable`] or [`HostInput::DiskFailed`] follows.
    fn write(&mut self, by: Incarnation, write: NewWrite);
    /// Whether it has a writer for [`Environment::checkpoint`]. Otherwise, checkpoints become ordinary writes.
    fn writes_in_background(&self) -> bool {
        false
    }
    /// Offers a shorter form of a log, after the writes of the same step.
    fn checkpoint(&mut self, _checkpoint: LogCheckpoint) {}
    /// What is in the database of a server that has one, the first time that it is asked for.
    fn take_stored_state(&mut self) -> Option<StoredState> {
        None
    }
    /// Reads a blob. [`HostInput::Blob`] follows.
    fn load_blob(&mut self, by: Incarnation, name: String);
    /// A node made a note.
    fn noted(&mut self, node: NodeId, note: &Note);
    /// A client's operation has ended.
    fn completed(&mut self, client: NodeId, outcome: &Response);
    /// The span of the step that begins, if the environment keeps spans itself because the run is not recorded.
    fn span(&self) -> SpanToken {
        SpanToken(0)
    }
    /// What happens to such a span.
    fn use_span(&mut self, _span: SpanToken, _what: SpanUse) {}
}

/// What happens to a span that the environment keeps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SpanUse {
    /// It stays open after this step, until it is resumed once more.
    Keep,
    /// The following effects belong to it, and it is kept once less.
    Resume,
}

/// The clocks of a node.
#[derive(Clone, Copy, Debug, Default)]
pub struct ClockReading {
    /// The true time, for the history.
    pub true_ns: u64,
    /// The node's own time in recorded spans.
    pub local_ns: i64,
    /// The node's own clock, as the node reads it.
    pub now: u64,
    /// The node's monotonic clock.
    pub elapsed: u64,
    /// See [`Hand::uncertainty`].
    pub uncertainty: u64,
}

/// The name of the note that a node makes when it halts ([`Effect::Halt`]).
pub const HALT: &str = "halt";

/// What a persist writes.
#[derive(Clone, Debug)]
pub enum DiskWrite {
    /// Frames of a log, in addition to those that it has or in their place.
    Log { log: Part, frames: Vec<Bytes>, replace: bool },
    /// A blob; without bytes, it is removed.
    Blob { name: String, bytes: Option<Vec<u8>> },
}

/// A persist that begins.
#[derive(Clone, Debug)]
pub struct NewWrite {
    /// Identifies it in the incarnation.
    pub barrier: Barrier,
    /// Identifies it in the run.
    pub persist: PersistId,
    pub data: DiskWrite,
    /// The node's own logical clocks, to be saved with the data; `None` if the run is not recorded.
    pub stamp: Option<Arc<Stamp>>,
}

/// How a step ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stepped {
    /// The node goes on.
    Done,
    /// The node halted or panicked, and must crash.
    Halted,
    /// Nothing happened: the node is down, or the timer is not set any more.
    Ignored,
}

/// A message that is sent once the data before it is durable.
#[derive(Debug)]
struct Held {
    barrier: Barrier,
    to: NodeId,
    frame: Bytes,
    span: SpanToken,
}

/// A timer that is set.
#[derive(Clone, Copy, Debug)]
struct Pending {
    timer: Timer,
    number: u64,
    set: RecordedId,
}

struct Hosted {
    /// `None` while the node is down.
    process: Option<Box<dyn AnyNode>>,
    incarnation: u32,
    random: Random,
    next_barrier: Barrier,
    durable: Barrier,
    timers: Vec<Pending>,
    held: VecDeque<Held>,
    /// The unfinished persists, with the events that began them.
    persists: VecDeque<(Barrier, RecordedId)>,
    /// What its last step violated, if the run is recorded.
    last_broken: Option<Broken>,
    /// The first event of its last step.
    last_step: RecordedId,
}

/// What has been observed of a system while it ran: all that the checks need.
#[derive(Debug)]
pub struct Observed {
    /// The options that were set.
    pub options: Vec<(String, String)>,
    /// The operations of the clients, in the order of their calls.
    pub performed: Vec<Performed>,
    /// The first violation of each violated invariant, with the time and the node whose step violated it.
    pub broken: Vec<(Broken, u64, NodeId)>,
    /// Whether the system made progress once nothing prevented it, or what is wrong; `None` if this was not tried.
    pub liveness: Option<Result<(), String>>,
    /// The events and spans, if they were recorded.
    pub record: Option<Recorder>,
}

impl Observed {
    /// The protocol error of a program that has ended the run.
    pub fn abort(&self) -> Option<&Broken> {
        self.broken.iter().map(|(broken, ..)| broken).find(|broken| broken.invariant == PROTOCOL_ERROR)
    }
}

/// Runs the nodes of a system.
pub struct Host<'a> {
    system: &'a dyn System,
    setup: Setup,
    nodes: Vec<Hosted>,
    /// `None` if the invariants are checked elsewhere.
    watch: Option<Box<dyn AnyWatch>>,
    operations: Operations,
    broken: Vec<(Broken, u64, NodeId)>,
    recorder: Option<Recorder>,
    /// The event that began each persist.
    persisted: Vec<RecordedId>,
    is_aborted: bool,
    timers_set: u64,
    events: u64,
    /// The true time of the current step.
    now: u64,
    scratch: Vec<Effect<Bytes, Bytes>>,
    /// The known bug is off in the steps whose first event is in this range.
    pub bug_off: std::ops::Range<u64>,
}

impl<'a> Host<'a> {
    /// Creates the nodes; none is running yet. `setup.me` does not matter.
    pub fn new(system: &'a dyn System, setup: Setup, seed: u64, recording: Recording) -> Self {
        let cluster = setup.cluster;
        let node = |node: NodeId| Hosted {
            process: None,
            incarnation: 0,
            random: Random::stream(seed, &format!("node {}", node.0)),
            next_barrier: Barrier(0),
            durable: Barrier(0),
            timers: Vec::new(),
            held: VecDeque::new(),
            persists: VecDeque::new(),
            last_broken: None,
            last_step: 0,
        };
        let full = recording == Recording::Full;
        Self {
            system,
            nodes: cluster.nodes().map(node).collect(),
            watch: Some(system.watch(&setup)),
            operations: Operations::new(cluster),
            broken: Vec::new(),
            recorder: full.then(|| Recorder::new(cluster, (system.about().clock_rules)(setup.mutant), seed)),
            persisted: Vec::new(),
            is_aborted: false,
            timers_set: 0,
            events: 0,
            now: 0,
            scratch: Vec::new(),
            bug_off: 0..0,
            setup,
        }
    }

    /// Whether a node is running.
    pub fn is_up(&self, node: NodeId) -> bool {
        self.nodes[node.index()].process.is_some()
    }

    /// The random numbers of a node.
    pub fn random(&mut self, node: NodeId) -> &mut Random {
        &mut self.nodes[node.index()].random
    }

    /// The number of crashes of a node.
    pub fn incarnation(&self, node: NodeId) -> u32 {
        self.nodes[node.index()].incarnation
    }

    /// Checks no invariants, only that no step panics: for a host that runs only one of the nodes.
    pub fn ignore_invariants(&mut self) {
        self.watch = None;
    }

    /// Sets an option for the nodes that start from now on.
    pub fn set_option(&mut self, name: &str, value: String) {
        self.setup.options.retain(|(known, _)| known != name);
        self.setup.options.push((name.to_owned(), value));
    }

    /// Forgets the persists so far: for a host without a recording, whose nodes do not restart from a disk.
    pub fn forget_persists(&mut self) {
        self.persisted.clear();
    }

    /// Takes a running node out of the host, as if it had crashed.
    pub fn remove(&mut self, node: NodeId) -> Option<Box<dyn AnyNode>> {
        self.nodes[node.index()].process.take()
    }

    /// Identifies the state of a node whose writes are all durable, without its clock, timers and disk; `None` if the
    /// system does not support this.
    pub fn state(&self, node: NodeId) -> Option<u64> {
        let of = &self.nodes[node.index()];
        let mut text = Hashed(DefaultHasher::new());
        of.process.as_ref()?.write_state(&mut text)?.ok()?;
        write!(text, "{:?}", of.random).ok()?;
        Some(text.0.finish())
    }

    /// The timers of a node that are set, with their numbers, in the order in which they were set.
    pub fn timers(&self, node: NodeId) -> Vec<(Timer, u64)> {
        let mut timers: Vec<(Timer, u64)> =
            self.nodes[node.index()].timers.iter().map(|set| (set.timer, set.number)).collect();
        timers.sort_unstable_by_key(|(_, number)| *number);
        timers
    }

    /// Whether a timer is set with this number.
    pub fn is_set(&self, node: NodeId, timer: Timer, number: u64) -> bool {
        self.nodes[node.index()].timers.iter().any(|set| set.number == number && set.timer == timer)
    }

    /// The operations of the clients so far.
    pub fn operations(&self) -> &Operations {
        &self.operations
    }

    /// The violated invariants so far.
    pub fn broken(&self) -> &[(Broken, u64, NodeId)] {
        &self.broken
    }

    /// Whether a program has failed. No node takes a step after that.
    pub(crate) fn is_aborted(&self) -> bool {
        self.is_aborted
    }

    /// The number of events so far.
    pub fn events(&self) -> u64 {
        self.events
    }

    /// The process of a node that runs.
    #[cfg(feature = "serve")]
    pub(crate) fn process(&self, node: NodeId) -> Option<&dyn AnyNode> {
        self.nodes[node.index()].process.as_deref()
    }

    /// The server that a running node takes for the leader.
    pub(crate) fn known_leader(&self, node: NodeId) -> Option<NodeId> {
        self.nodes[node.index()].process.as_ref()?.known_leader()
    }

    /// The running servers that have a role.
    pub fn with_role(&self, role: &str) -> Vec<NodeId> {
        let has = |node: &NodeId| {
            let process = self.nodes[node.index()].process.as_ref();
            process.is_some_and(|process| process.roles().iter().any(|of| of == role))
        };
        self.setup.cluster.servers().filter(has).collect()
    }

    /// What the running servers still have to do before they have settled.
    pub fn unsettled(&self) -> Option<String> {
        let servers = self.setup.cluster.servers();
        let live = servers.filter_map(|node| Some((node, &**self.nodes[node.index()].process.as_ref()?)));
        self.watch.as_ref()?.unsettled(&live.collect::<Vec<_>>())
    }

    /// A client calls an operation now. Returns the input for the client.
    pub fn call(&mut self, client: NodeId, operation: ClientOperation, true_ns: u64) -> HostInput {
        let process = self.operations.begin(client, &operation, true_ns);
        HostInput::Invoke { operation, process }
    }

    /// The server in whose process a node runs, if clients are colocated.
    pub(crate) fn home(&self, node: NodeId) -> Option<NodeId> {
        self.setup.home_of(node)
    }

    /// Starts a node with the data on its disk.
    pub fn start(&mut self, env: &mut impl Environment, node: NodeId, found: DiskContents) -> Stepped {
        let setup = Setup { me: node, ..self.setup.clone() };
        let process = match self.setup.cluster.role(node) {
            Role::Server => self.system.server(&setup),
            Role::Client | Role::Admin => self.system.client(&setup),
        };
        let of = &mut self.nodes[node.index()];
        of.process = Some(process);
        (of.next_barrier, of.durable) = (Barrier(0), Barrier(0));
        self.step(env, node, &HostInput::Start(found))
    }

    /// Crashes a node: it loses all state that is not on its disk. The environment decides what is on the disk.
    pub fn crash(&mut self, env: &impl Environment, node: NodeId) {
        self.end_spans(env, node);
        let of = &mut self.nodes[node.index()];
        of.process = None;
        of.incarnation += 1;
        of.timers.clear();
        of.held.clear();
        of.persists.clear();
    }

    fn end_spans(&mut self, env: &impl Environment, node: NodeId) {
        if let Some(recorder) = &mut self.recorder {
            let ClockReading { true_ns, local_ns, .. } = env.clocks(node);
            recorder.at(true_ns, local_ns);
            recorder.spans_mut().0.end_all(node, local_ns);
        }
    }

    /// Ends the run and returns what was observed.
    pub fn finish(mut self, env: &impl Environment, liveness: Option<Result<(), String>>) -> Observed {
        for node in self.setup.cluster.nodes() {
            self.end_spans(env, node);
        }
        Observed {
            options: self.setup.options,
            performed: self.operations.into_performed(),
            broken: self.broken,
            liveness,
            record: self.recorder,
        }
    }

    /// Runs one step: the node processes one input.
    pub fn step(&mut self, env: &mut impl Environment, node: NodeId, input: &HostInput) -> Stepped {
        let Some(mut process) = self.nodes[node.index()].process.take() else { return Stepped::Ignored };
        let clocks = env.clocks(node);
        self.now = clocks.true_ns;
        if let Some(recorder) = &mut self.recorder {
            recorder.at(clocks.true_ns, clocks.local_ns);
        }
        let first_event = self.events + 1;
        let Some(span) = self.take(env, node, &*process, input) else {
            self.nodes[node.index()].process = Some(process);
            return Stepped::Ignored;
        };
        let of = &mut self.nodes[node.index()];
        of.last_step = first_event as RecordedId;
        let hand = Hand {
            now: clocks.now,
            elapsed: clocks.elapsed,
            uncertainty: clocks.uncertainty,
            span,
            random: &mut of.random,
            next_barrier: &mut of.next_barrier,
        };
        let mut effects = std::mem::take(&mut self.scratch);
        let server = self.setup.cluster.role(node) == Role::Server;
        let is_bug_off = self.bug_off.contains(&first_event);
        if let Some(watch) = self.watch.as_mut().filter(|_| self.recorder.is_some()) {
            watch.precedents(&mut |precedents| precedents.begin_step(first_event as RecordedId));
        }
        let stored_state = env.take_stored_state();
        let mut checkpoints = Vec::new();
        let work = || {
            let is_seen = !self.is_aborted
                && process.step_with_checkpoints(input, hand, &mut effects, stored_state.as_ref(), &mut checkpoints)
                && server;
            let Some(watch) = self.watch.as_mut().filter(|_| is_seen) else { return Ok(()) };
            let notes = effects.iter().filter_map(|effect| match effect {
                Effect::Note(note) => Some(note),
                _ => None,
            });
            watch.after_at(clocks.true_ns, node, &*process, &notes.collect::<Vec<_>>())
        };
        let (done, bug_acted) = super::bug_switch::during(is_bug_off, || guarded(work));
        let panicked = done.is_err();
        let done = done.unwrap_or_else(|said| {
            effects.clear();
            let detail = format!("{}: {said}", self.setup.cluster.name(node));
            Err(Broken { invariant: PANIC, detail })
        });
        if let Some(causes) = self.recorder.as_mut().map(Recorder::causes_mut) {
            causes.bug_steps.extend(bug_acted.then_some(first_event as RecordedId));
        }
        if let Some(failure) = process.take_failure() {
            self.abort(node, failure);
        } else {
            self.note_violations(node, done);
        }
        if !panicked && !env.writes_in_background() {
            let of = &mut self.nodes[node.index()];
            for checkpoint in checkpoints.drain(..) {
                checkpoint.add_as_write(&mut effects, &mut of.next_barrier, &mut of.random);
            }
        }
        let halted = self.apply(env, node, &*process, span, &mut effects) || panicked;
        if !halted && !checkpoints.is_empty() {
            checkpoints.into_iter().for_each(|checkpoint| env.checkpoint(checkpoint));
        }
        self.scratch = effects;
        self.nodes[node.index()].process = Some(process);
        if halted { Stepped::Halted } else { Stepped::Done }
    }
}

/// Hashes a text without storing it.
struct Hashed(DefaultHasher);

impl Write for Hashed {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0.write(text.as_bytes());
        Ok(())
    }
}

impl Values {
    /// The text of the attribute for a message.
    pub(crate) fn of_message(process: &dyn AnyNode, frame: &[u8]) -> String {
        let mut values = Self::default();
        process.find_in_message(frame, &mut values);
        values.text()
    }

    /// The text of the attribute for a write to disk.
    pub(crate) fn of_write(process: &dyn AnyNode, data: &DiskWrite) -> String {
        let mut values = Self::default();
        match data {
            DiskWrite::Log { frames, .. } => frames.iter().for_each(|frame| process.find_in_record(frame, &mut values)),
            DiskWrite::Blob { bytes, .. } => values.add_bytes(bytes.as_deref().unwrap_or_default()),
        }
        values.text()
    }
}
