//! Inputs and effects: everything that a process and its environment exchange.

pub(super) mod checkpoint;

use super::database::StoredState;
use super::{ClientOperation, LogStatus, NodeId, Random, Response};
use checkpoint::{LogCheckpoint, Urgency};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fmt::{self, Debug, Write};

/// A node's state machine. It must be deterministic: it uses clocks, random numbers and I/O only through [`Effects`],
/// and never iterates in an order that differs between runs.
pub trait Process: Send + 'static {
    /// The messages between the nodes of the system.
    type Message: Serialize + DeserializeOwned + Clone + Debug + Send;
    /// The records in a node's log.
    type Record: Serialize + DeserializeOwned + Clone + Debug + Send;

    /// The names of the messages that tell their receiver that what the step has written is durable. With these,
    /// `causet run --faults power-loss` checks the traces of real servers for `synced-before-ack`.
    const ACKNOWLEDGMENTS: &'static [&'static str] = &[];

    /// The names of the messages whose values an acknowledgment covers although it answers a later message of their
    /// sender, as that of NEWLEADER covers the history in Zab. Otherwise, it covers only the message that it answers.
    const ACKNOWLEDGED_LATER: &'static [&'static str] = &[];

    /// Processes one input.
    fn step(
        &mut self,
        input: NodeInput<Self::Message, Self::Record>,
        effects: &mut Effects<Self::Message, Self::Record>,
    );

    /// A short name for a message, for spans and reports: `append-entries`.
    fn message_name(message: &Self::Message) -> &'static str;

    /// Writes everything that the next steps of the node depend on, if the system supports this: the exhaustive search
    /// then recognizes states to which different orders of events lead.
    fn write_state(&self, _to: &mut dyn Write) -> Option<fmt::Result> {
        None
    }

    /// The present roles of the node, such as `leader`, `head` or `shard 2`. Faults can aim at a role. The first word of
    /// each is in [`SystemInfo::roles`](super::SystemInfo::roles).
    fn roles(&self) -> Vec<String> {
        Vec::new()
    }

    /// The server that this one takes for the leader, if the system has one leader. It may be this one.
    fn known_leader(&self) -> Option<NodeId> {
        None
    }

    /// The state of the replicated log, if the server has exactly one.
    fn log_status(&self) -> Option<LogStatus> {
        None
    }
}

/// An input of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeInput<M, R> {
    /// The first input of an incarnation, with the data on disk.
    Start(Recovered<R>),
    /// A message arrived.
    Message {
        /// The sender.
        from: NodeId,
        /// The message.
        message: M,
    },
    /// A timer expired.
    Timer(Timer),
    /// Only for clients, one at a time: perform this operation, then call [`Effects::complete`].
    Invoke(ClientOperation),
    /// All data persisted up to this barrier is durable.
    Durable(Barrier),
    /// The result of [`Effects::load_blob`].
    Blob {
        /// The name.
        name: String,
        /// The bytes as they are on disk now; `None` if there is no such blob. Nothing has verified them.
        bytes: Option<Vec<u8>>,
    },
}

/// The data on a node's disk when the node starts. A node that has lost durable data does not start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recovered<R> {
    /// The records in the order in which they were written, without those that a crash has cut off.
    pub records: Vec<R>,
    /// The names of the blobs, sorted.
    pub blobs: Vec<String>,
}

impl<R> Default for Recovered<R> {
    fn default() -> Self {
        Self { records: Vec::new(), blobs: Vec::new() }
    }
}

/// Identifies a timer of a node. Setting a timer again replaces its deadline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Timer {
    /// The name in spans and reports: `election`.
    pub name: &'static str,
    /// Distinguishes timers with the same name.
    pub key: u64,
    /// The nested protocol that set it; [`Part::OWN`] if the process itself did.
    pub part: Part,
}

impl Timer {
    /// The only timer of its name.
    pub const fn new(name: &'static str) -> Self {
        Self::keyed(name, 0)
    }

    /// One of several timers with the same name.
    pub const fn keyed(name: &'static str, key: u64) -> Self {
        Self { name, key, part: Part::OWN }
    }
}

/// Identifies a persist of one incarnation and everything persisted before it: 1 for the first persist, then 2, …
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Barrier(pub u64);

/// Identifies the span of a step, so that a later step can continue it. 0 means none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct SpanToken(pub u64);

/// A notable local event of a node: `commit index=7 term=2`. Notes appear as events in traces and reports, and can
/// trigger faults.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// The name, such as `commit`.
    pub name: &'static str,
    /// Names and values.
    pub fields: Vec<(&'static str, Field)>,
    /// The nested protocol that made it; [`Part::OWN`] if the process itself did.
    pub part: Part,
}

impl Note {
    /// A note of the process itself.
    pub fn new(name: &'static str, fields: Vec<(&'static str, Field)>) -> Self {
        Self { name, fields, part: Part::OWN }
    }
}

/// The value of a note's field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    /// A number.
    Int(u64),
    /// A node.
    Node(NodeId),
    /// A word.
    Word(&'static str),
}

impl From<u64> for Field {
    fn from(value: u64) -> Self {
        Self::Int(value)
    }
}

impl From<NodeId> for Field {
    fn from(value: NodeId) -> Self {
        Self::Node(value)
    }
}

impl From<&'static str> for Field {
    fn from(value: &'static str) -> Self {
        Self::Word(value)
    }
}

/// An action that a node requests from its environment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect<M, R> {
    /// Send a message once all data up to `after` is durable.
    Send {
        /// The receiver.
        to: NodeId,
        /// The message.
        message: M,
        /// The persist that must be durable first.
        after: Option<Barrier>,
    },
    /// Set a timer, and replace its previous deadline.
    SetTimer {
        /// The timer.
        timer: Timer,
        /// The delay in nanoseconds on the node's own clock.
        after: u64,
    },
    /// Cancel a timer.
    CancelTimer(Timer),
    /// Write records to a log.
    Persist {
        /// Identifies this persist.
        barrier: Barrier,
        /// The log: each nested protocol has its own.
        log: Part,
        /// The records.
        records: Vec<R>,
        /// Whether they replace this log instead of being appended.
        replace: bool,
    },
    /// Write or remove a blob.
    StoreBlob {
        /// Identifies this persist.
        barrier: Barrier,
        /// The name.
        name: String,
        /// The content; `None` removes the blob.
        bytes: Option<Vec<u8>>,
    },
    /// Read a blob.
    LoadBlob(String),
    /// Only for clients: begin an attempt (the first one or a retry) of the current operation at a server.
    Attempt(NodeId),
    /// Only for clients: end the current operation.
    Complete(Response),
    /// Record a notable event.
    Note(Note),
    /// Keep the span of this step open until a later step resumes it.
    Keep(SpanToken),
    /// Resume a kept span: the following effects belong to it.
    Resume(SpanToken),
    /// Stop the node as if it had crashed, with a reason.
    Halt(&'static str),
}

/// What the interpreter passes to a step besides the input.
#[derive(Debug)]
pub struct Hand<'a> {
    /// The node's own clock.
    pub now: u64,
    /// The node's monotonic clock.
    pub elapsed: u64,
    /// The highest difference between the node's own clock and the true time.
    pub uncertainty: u64,
    /// The token that [`Effects::keep`] returns.
    pub span: SpanToken,
    /// The node's random numbers.
    pub random: &'a mut Random,
    /// Counts the persists of the incarnation.
    pub next_barrier: &'a mut Barrier,
}

/// The effects that a step requests, in order.
#[derive(Debug)]
pub struct Effects<'a, M, R> {
    hand: Hand<'a>,
    list: Vec<Effect<M, R>>,
    pub(super) checkpoints: Vec<LogCheckpoint<R>>,
    pub(super) stored_state: Option<&'a StoredState>,
}

impl<'a, M, R> Effects<'a, M, R> {
    /// Creates the effects of one step; only interpreters call this.
    pub fn new(hand: Hand<'a>) -> Self {
        Self { hand, list: Vec::new(), checkpoints: Vec::new(), stored_state: None }
    }

    /// The requested effects.
    pub fn into_list(self) -> Vec<Effect<M, R>> {
        self.list
    }

    /// The time of the node's own clock, in nanoseconds. Clocks of different nodes may differ, run at different rates
    /// and jump.
    pub fn now(&self) -> u64 {
        self.hand.now
    }

    /// The earliest and the latest possible true time, as Spanner's TrueTime API returns them. The width depends on how
    /// far the clock may have drifted. Clocks keep this promise unless the fault `clock-error` breaks it.
    pub fn interval(&self) -> (u64, u64) {
        let Hand { now, uncertainty, .. } = self.hand;
        (now.saturating_sub(uncertainty), now + uncertainty)
    }

    /// The node's monotonic clock in nanoseconds, for leases and other durations. It never jumps, but its rate may
    /// differ between nodes.
    pub fn elapsed(&self) -> u64 {
        self.hand.elapsed
    }

    /// The node's own stream of random numbers.
    pub fn random(&mut self) -> &mut Random {
        self.hand.random
    }

    /// Sends a message now. Its content must not depend on data that is not durable yet.
    pub fn send(&mut self, to: NodeId, message: M) {
        self.list.push(Effect::Send { to, message, after: None });
    }

    /// Sends a message as soon as all data up to the barrier is durable; never if the node crashes before.
    pub fn send_after(&mut self, barrier: Barrier, to: NodeId, message: M) {
        self.list.push(Effect::Send { to, message, after: Some(barrier) });
    }

    /// Sets a timer that expires `after` nanoseconds from now, and replaces its previous deadline.
    pub fn set_timer(&mut self, timer: Timer, after: u64) {
        self.list.push(Effect::SetTimer { timer, after });
    }

    /// Cancels a timer if it is set.
    pub fn cancel_timer(&mut self, timer: Timer) {
        self.list.push(Effect::CancelTimer(timer));
    }

    /// Appends records to the node's log. [`NodeInput::Durable`] follows when they are durable.
    pub fn persist(&mut self, records: Vec<R>) -> Barrier {
        self.write(records, false)
    }

    /// Atomically replaces the whole log with these records. The logs of nested protocols stay.
    pub fn rewrite(&mut self, records: Vec<R>) -> Barrier {
        self.write(records, true)
    }

    /// Offers to replace all that the log has so far, in the background.
    pub(crate) fn checkpoint(&mut self, checkpoint: LogCheckpoint<R>) {
        self.checkpoints.push(LogCheckpoint { after: self.last_barrier(), ..checkpoint });
    }

    /// A [`Self::rewrite`] whose records are not encoded within the step.
    pub(crate) fn rewrite_in_background(&mut self, checkpoint: LogCheckpoint<R>) -> Barrier {
        self.checkpoint(LogCheckpoint { urgency: Urgency::Awaited, ..checkpoint });
        self.persist(Vec::new())
    }

    /// In the first step of a server that has a database: what is in it.
    pub(crate) fn stored_state(&self) -> Option<StoredState> {
        self.stored_state.cloned()
    }

    #[cfg(test)]
    pub(crate) fn take_checkpoints(&mut self) -> Vec<LogCheckpoint<R>> {
        std::mem::take(&mut self.checkpoints)
    }

    fn write(&mut self, records: Vec<R>, replace: bool) -> Barrier {
        let barrier = self.next_barrier();
        self.list.push(Effect::Persist { barrier, log: Part::OWN, records, replace });
        barrier
    }

    fn next_barrier(&mut self) -> Barrier {
        self.hand.next_barrier.0 += 1;
        *self.hand.next_barrier
    }

    /// The barrier of the last persist of this incarnation; 0 before the first.
    pub fn last_barrier(&self) -> Barrier {
        *self.hand.next_barrier
    }

    /// Writes a blob: named data beside the log, like a file. It replaces the previous content, and is durable at the
    /// barrier. Blobs have no checksum: a reader that does not verify them gets what the disk has made of them.
    pub fn store_blob(&mut self, name: impl Into<String>, bytes: Vec<u8>) -> Barrier {
        self.write_blob(name.into(), Some(bytes))
    }

    /// Removes a blob.
    pub fn remove_blob(&mut self, name: impl Into<String>) -> Barrier {
        self.write_blob(name.into(), None)
    }

    fn write_blob(&mut self, name: String, bytes: Option<Vec<u8>>) -> Barrier {
        let barrier = self.next_barrier();
        self.list.push(Effect::StoreBlob { barrier, name, bytes });
        barrier
    }

    /// Reads a blob; [`NodeInput::Blob`] follows.
    pub fn load_blob(&mut self, name: impl Into<String>) {
        self.list.push(Effect::LoadBlob(name.into()));
    }

    /// Begins an attempt of the current operation at a server: messages sent from now on belong to this attempt.
    pub fn attempt(&mut self, at: NodeId) {
        self.list.push(Effect::Attempt(at));
    }

    /// Ends the current operation of a client.
    pub fn complete(&mut self, outcome: Response) {
        self.list.push(Effect::Complete(outcome));
    }

    /// Records a notable event.
    pub fn note<const N: usize>(&mut self, name: &'static str, fields: [(&'static str, Field); N]) {
        self.list.push(Effect::Note(Note::new(name, fields.to_vec())));
    }

    /// Keeps the span of this step open, for a request that gets its response later.
    pub fn keep(&mut self) -> SpanToken {
        self.list.push(Effect::Keep(self.hand.span));
        self.hand.span
    }

    /// Resumes a kept span: the following effects belong to it, and it ends with this step.
    pub fn resume(&mut self, span: SpanToken) {
        self.list.push(Effect::Resume(span));
    }

    /// Stops the node.
    pub fn halt(&mut self, why: &'static str) {
        self.list.push(Effect::Halt(why));
    }

    /// Runs a step of a nested protocol: its effects become effects of this node. See [`Part`].
    pub fn nested<N, S, T>(&mut self, part: u8, step: impl FnOnce(&mut Effects<'_, N, S>) -> T) -> T
    where
        M: Carries<N>,
        R: Carries<S>,
    {
        let (random, next_barrier) = (&mut *self.hand.random, &mut *self.hand.next_barrier);
        let mut inner = Effects::new(Hand { random, next_barrier, ..self.hand });
        inner.stored_state = self.stored_state;
        let result = step(&mut inner);
        while !inner.checkpoints.is_empty() {
            let mut checkpoint = inner.checkpoints.remove(0);
            checkpoint.log = checkpoint.log.within(part);
            self.checkpoints.push(checkpoint.map(|record| R::carry(part, record)));
        }
        let list = inner.into_list().into_iter().map(|effect| {
            let effect = effect.map(|message| M::carry(part, message), |record| R::carry(part, record));
            effect.within(part)
        });
        self.list.extend(list);
        result
    }
}

impl<M, R> Effect<M, R> {
    /// The same effect with other types of messages and records.
    pub fn map<N, S>(self, message: impl FnOnce(M) -> N, record: impl Fn(R) -> S) -> Effect<N, S> {
        match self {
            Self::Send { to, message: of, after } => Effect::Send { to, message: message(of), after },
            Self::Persist { barrier, log, records, replace } => {
                Effect::Persist { barrier, log, records: records.into_iter().map(record).collect(), replace }
            }
            Self::SetTimer { timer, after } => Effect::SetTimer { timer, after },
            Self::CancelTimer(timer) => Effect::CancelTimer(timer),
            Self::StoreBlob { barrier, name, bytes } => Effect::StoreBlob { barrier, name, bytes },
            Self::LoadBlob(name) => Effect::LoadBlob(name),
            Self::Attempt(at) => Effect::Attempt(at),
            Self::Complete(outcome) => Effect::Complete(outcome),
            Self::Note(note) => Effect::Note(note),
            Self::Keep(span) => Effect::Keep(span),
            Self::Resume(span) => Effect::Resume(span),
            Self::Halt(why) => Effect::Halt(why),
        }
    }

    /// The effect of a nested protocol as one of the node that contains it.
    fn within(mut self, part: u8) -> Self {
        match &mut self {
            Self::SetTimer { timer, .. } | Self::CancelTimer(timer) => timer.part = timer.part.within(part),
            Self::Persist { log, .. } => *log = log.within(part),
            Self::StoreBlob { name, .. } | Self::LoadBlob(name) => *name = format!("{part}/{name}"),
            Self::Note(note) => note.part = note.part.within(part),
            _ => {}
        }
        self
    }
}

/// The part of a node that a timer, a log or a note belongs to: the process itself or a protocol nested in it.
///
/// A process that contains others gives each a number from 1, passes on the inputs that concern it
/// ([`NodeInput::nested`]), and runs its steps with [`Effects::nested`](super::Effects::nested):
///
/// ```text
/// fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Effects<Message, Record>) {
///     if let Some(input) = input.nested(1) {
///         out.nested(1, |out| self.raft.step(input, out));
///     }
///     match input {
///         NodeInput::Message { from, message: Message::Prepare { .. } } => …
///         NodeInput::Timer(Timer { name: "deadline", part: Part::OWN, .. }) => …
/// ```
///
/// Its `Message` and `Record` implement [`Carries`] for those of the nested protocol. All parts of a node share the
/// disk's barriers: what is durable up to a barrier is durable for every part, and one write makes the data of all parts
/// durable. Each part has its own blobs and its own log, so that [`Effects::rewrite`](super::Effects::rewrite) of one keeps the others.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Part(u32);

impl Part {
    /// The process itself.
    pub const OWN: Self = Self(0);

    /// This part, seen from the process that contains it as this number.
    pub(super) fn within(self, part: u8) -> Self {
        assert!(part > 0, "nested protocols are numbered from 1");
        assert!(self.0 < 1 << 24, "protocols are nested at most four levels deep");
        Self(self.0 << 8 | u32::from(part))
    }

    /// A number that identifies the part, for files.
    pub fn number(self) -> u32 {
        self.0
    }

    /// The number of the nested protocol, and the part as it sees it.
    pub fn split(self) -> Option<(u8, Self)> {
        (self != Self::OWN).then_some((self.0 as u8, Self(self.0 >> 8)))
    }
}

/// `1`, or `1.2` for a protocol inside a nested one.
impl fmt::Display for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.split() {
            None => f.write_str("0"),
            Some((part, Self::OWN)) => write!(f, "{part}"),
            Some((part, inner)) => write!(f, "{part}.{inner}"),
        }
    }
}

/// A message (or record) that can contain those of a nested protocol.
pub trait Carries<T>: Sized {
    /// Wraps a message of this part.
    fn carry(part: u8, inner: T) -> Self;
    /// The message of this part inside; `None` if there is none.
    fn carried(&self, part: u8) -> Option<&T>;
}
