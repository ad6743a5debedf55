//! The steps of single nodes. Each is performed once, however many runs contain it.
//!
//! Nodes share nothing, so all runs of a small cluster consist of the same few steps. To perform one for the first time, a
//! new node repeats the inputs that led to the state.

use super::Exploration;
use causet_systems::node::host::{ClockReading, Environment, Host, HostInput, NewWrite, Parcel, Stepped};
use causet_systems::node::record::{Incarnation, Recording};
use causet_systems::node::{AnyNode, Bytes, ClientOperation, NodeId, Note, Response, Role, Setup, Timer};
use causet_systems::sim::Disk;
use foldhash::fast::FixedState;
use foldhash::{HashMap, HashMapExt};
use std::collections::VecDeque;
use std::hash::{BuildHasher, Hash};

/// A position in one of the lists of [`Nodes`].
pub(super) type Id = u32;

/// How far the clocks of nodes may differ from the true time.
const UNCERTAINTY: u64 = 5_000_000;

/// An input of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Input {
    /// The node starts, also after a crash.
    Start,
    /// A message arrives.
    Message(Id),
    /// The client calls an operation, and sends it to this server first.
    Call(Id, NodeId),
    /// Of the timers with this name, the one that was set first expires.
    Timer(&'static str),
    /// The disk completes a write or a read.
    Disk,
}

/// A step of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Step {
    /// The state before it.
    pub before: Id,
    /// The time on the node's clock.
    pub clock: u64,
    pub input: Input,
}

/// The result of a step.
pub(super) struct Done {
    pub step: Step,
    /// The state after it.
    pub after: Id,
    /// The messages that the node sent.
    pub sent: Vec<Id>,
    /// The response with which the client's operation ended.
    pub response: Option<Id>,
    pub panicked: bool,
    /// A server after the step, and its notes: for the invariants.
    pub server: Option<(Box<dyn AnyNode>, Vec<Note>)>,
}

/// The state of a node.
pub(super) struct NodeState {
    pub node: NodeId,
    /// The first step that led here; `None` before the node has ever started.
    pub by: Option<Id>,
    /// Identifies the state, apart from the timers.
    key: u64,
    /// The timers that are set, with their deadlines: of each name, the one that was set first.
    pub timers: Vec<(&'static str, u64)>,
    /// The same state without timers.
    pub untimed: Id,
    /// Whether the disk has something to do.
    pub disk: bool,
}

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Message {
    from: NodeId,
    to: NodeId,
    frame: Bytes,
}

impl Message {
    /// The sender and the receiver.
    pub(super) fn link(&self) -> (NodeId, NodeId) {
        (self.from, self.to)
    }
}

/// A node, the key of its state, and its timers.
type StateName = (NodeId, u64, Vec<(&'static str, u64)>);

/// All steps that were performed, and what they refer to.
pub(super) struct Nodes<'a> {
    of: &'a Exploration,
    setup: Setup,
    /// The operations that [`Input::Call`] names, each with its client.
    pub plan: Vec<(NodeId, ClientOperation)>,
    /// The first states are those of the nodes before they start.
    pub states: Vec<NodeState>,
    pub done: Vec<Done>,
    pub messages: Vec<Message>,
    pub responses: Vec<Response>,
    known_states: HashMap<StateName, Id>,
    known_steps: HashMap<Step, Id>,
    known_messages: HashMap<Message, Id>,
}

impl<'a> Nodes<'a> {
    pub(super) fn new(of: &'a Exploration, setup: Setup, plan: Vec<(NodeId, ClientOperation)>) -> Self {
        let state = |node: NodeId| {
            let untimed = node.0.into();
            NodeState { node, by: None, key: 0, timers: Vec::new(), untimed, disk: false }
        };
        Self {
            of,
            states: setup.cluster.nodes().map(state).collect(),
            setup,
            plan,
            done: Vec::new(),
            messages: Vec::new(),
            responses: Vec::new(),
            known_states: HashMap::new(),
            known_steps: HashMap::new(),
            known_messages: HashMap::new(),
        }
    }

    /// Finds a step in the list, or performs it.
    pub(super) fn step(&mut self, step: Step) -> Id {
        if let Some(known) = self.known_steps.get(&step) {
            return *known;
        }
        let (node, key) = (self.states[step.before as usize].node, self.states[step.before as usize].key);
        let (mut host, mut alone, stepped) = self.perform(node, step);
        let disk = host.is_up(node) && (alone.disk.next_write().is_some() || !alone.reads.is_empty());
        let key = match self.key(&host, &mut alone, node) {
            _ if stepped == Stepped::Ignored => key,
            Some(key) if !disk => key,
            _ => hash(&(key, step.clock, step.input)),
        };
        let mut timers: Vec<(&'static str, u64)> = Vec::new();
        for (timer, number) in host.timers(node) {
            if timers.iter().all(|(name, _)| *name != timer.name) {
                timers.push((timer.name, alone.deadlines[number as usize - 1]));
            }
        }
        let id = self.done.len() as Id;
        let after = self.state(NodeState { node, by: Some(id), key, timers, untimed: 0, disk });
        let sent = alone.sent.into_iter().map(|(to, frame)| self.message(Message { from: node, to, frame })).collect();
        let response = alone.response.map(|response| self.response(response));
        let panicked = !host.broken().is_empty();
        let is_server = self.setup.cluster.role(node) == Role::Server && stepped == Stepped::Done;
        let server = host.remove(node).filter(|_| is_server).map(|process| (process, alone.notes));
        self.done.push(Done { step, after, sent, response, panicked, server });
        self.known_steps.insert(step, id);
        id
    }

    /// Performs a step on a new node, after all steps that lead there.
    fn perform(&self, node: NodeId, step: Step) -> (Host<'a>, Alone, Stepped) {
        let mut steps = vec![step];
        while let Some(by) = self.states[steps[steps.len() - 1].before as usize].by {
            steps.push(self.done[by as usize].step);
        }
        let mut host = Host::new(self.of.system, self.setup.clone(), 1, Recording::History);
        // Those that compare servers need to see them all.
        host.ignore_invariants();
        let mut alone = Alone::default();
        let mut stepped = Stepped::Ignored;
        for step in steps.iter().rev() {
            stepped = self.repeat(&mut host, &mut alone, node, step);
        }
        (host, alone, stepped)
    }

    fn repeat(&self, host: &mut Host<'_>, alone: &mut Alone, node: NodeId, step: &Step) -> Stepped {
        alone.begin(step.clock);
        let input = match step.input {
            Input::Start => {
                if host.is_up(node) {
                    alone.crash(host, node);
                }
                let found = alone.disk.found();
                return host.start(alone, node, found);
            }
            Input::Message(id) => {
                let Message { from, to, frame } = self.messages[id as usize].clone();
                let context = Bytes::default();
                HostInput::Message(Parcel { from, to, name: "", context, frame, sent_ns: 0, sent: 0 })
            }
            Input::Call(operation, server) => {
                alone.redirect = Some(server);
                host.call(node, self.plan[operation as usize].1.clone(), 0)
            }
            Input::Timer(name) => {
                let set = host.timers(node).into_iter().find(|(timer, _)| timer.name == name);
                let Some((timer, number)) = set else { return Stepped::Ignored };
                alone.again = true;
                HostInput::Timer { timer, number }
            }
            Input::Disk => match alone.disk.next_write() {
                Some(barrier) => {
                    alone.disk.sync(barrier, None);
                    HostInput::Durable(barrier)
                }
                None => {
                    let Some((name, bytes)) = alone.reads.pop_front() else { return Stepped::Ignored };
                    HostInput::Blob { name, bytes }
                }
            },
        };
        let stepped = host.step(alone, node, &input);
        if stepped == Stepped::Halted {
            alone.crash(host, node);
        }
        stepped
    }

    /// Identifies a state of a node by what it writes about it. What is on the disk matters only after a crash.
    fn key(&self, host: &Host<'_>, alone: &mut Alone, node: NodeId) -> Option<u64> {
        let state = hash(&(host.state(node)?, alone.called));
        if self.of.crashes == 0 {
            return Some(state);
        }
        let found = alone.disk.found();
        found.blobs.is_empty().then(|| hash(&(state, found.log)))
    }

    fn state(&mut self, mut state: NodeState) -> Id {
        let name = (state.node, state.key, state.timers.clone());
        if let Some(known) = self.known_states.get(&name) {
            return *known;
        }
        if !state.timers.is_empty() {
            state.untimed = self.state(NodeState { timers: Vec::new(), ..state });
        }
        let id = self.states.len() as Id;
        if state.timers.is_empty() {
            state.untimed = id;
        }
        self.known_states.insert(name, id);
        self.states.push(state);
        id
    }

    fn message(&mut self, message: Message) -> Id {
        let new = self.messages.len() as Id;
        let id = *self.known_messages.entry(message.clone()).or_insert(new);
        if id == new {
            self.messages.push(message);
        }
        id
    }

    fn response(&mut self, response: Response) -> Id {
        let known = self.responses.iter().position(|known| *known == response);
        known.unwrap_or_else(|| {
            self.responses.push(response);
            self.responses.len() - 1
        }) as Id
    }
}

/// A hash that is the same in each run of the program.
pub(super) fn hash(of: &impl Hash) -> u64 {
    FixedState::default().hash_one(of)
}

/// The surroundings of a single node. Its clock stands still, and what the last step sent is kept.
#[derive(Default)]
struct Alone {
    clock: u64,
    disk: Disk,
    /// The blobs that are being read, with their content at the start.
    reads: VecDeque<(String, Option<Vec<u8>>)>,
    /// The deadline of each timer, by its number (from 1).
    deadlines: Vec<u64>,
    /// The messages of the step go to this server.
    redirect: Option<NodeId>,
    /// The server that a client has chosen for its operation, and the one that it really called.
    called: Option<(NodeId, NodeId)>,
    /// Whether the client may ask the same server again in this step.
    again: bool,
    sent: Vec<(NodeId, Bytes)>,
    notes: Vec<Note>,
    response: Option<Response>,
}

impl Alone {
    fn begin(&mut self, clock: u64) {
        (self.clock, self.redirect, self.again, self.response) = (clock, None, false, None);
        self.sent.clear();
        self.notes.clear();
    }

    fn crash(&mut self, host: &mut Host<'_>, node: NodeId) {
        host.crash(self, node);
        self.disk.lose_cache();
        self.reads.clear();
    }
}

impl Environment for Alone {
    fn clocks(&self, _: NodeId) -> ClockReading {
        let now = self.clock;
        ClockReading { true_ns: now, local_ns: now as i64, now, elapsed: now, uncertainty: UNCERTAINTY }
    }

    fn send(&mut self, parcel: Parcel) {
        let to = match (self.redirect, self.called) {
            (Some(server), _) => {
                self.called = Some((parcel.to, server));
                server
            }
            (None, Some((chosen, server))) if self.again && chosen == parcel.to => server,
            _ => parcel.to,
        };
        self.sent.push((to, parcel.frame));
    }

    fn set_timer(&mut self, _: NodeId, _: Timer, _: u64, after: u64) {
        self.deadlines.push(self.clock + after);
    }

    fn write(&mut self, _: Incarnation, write: NewWrite) {
        self.disk.write(write, false);
    }

    fn load_blob(&mut self, _: Incarnation, name: String) {
        let bytes = self.disk.load_blob(&name).map(<[u8]>::to_vec);
        self.reads.push_back((name, bytes));
    }

    fn noted(&mut self, _: NodeId, note: &Note) {
        self.notes.push(note.clone());
    }

    fn completed(&mut self, _: NodeId, response: &Response) {
        (self.called, self.response) = (None, Some(response.clone()));
    }
}
