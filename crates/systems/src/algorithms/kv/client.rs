//! The client's library: makes versions, and remembers what its session has seen.
//!
//! A write of a strict level first reads the clock of a quorum, and then stores a version with a higher one. An item is
//! added to a cart in the same way: the client merges the siblings that it reads, and writes one version that replaces
//! them. Every request can be repeated at another server.

use super::contexts::Contexts;
use super::level::{Keyspace, Level};
use super::namespace::Namespace;
use super::version::{Content, Past, Seen, Stamp, Vector, Version, Versions};
use super::{Message, Mode, Need, Out, Record, Server, mutants};
use crate::algorithms::common::{Datum, Item};
use crate::node::{ClientOperation, MILLISECOND, NodeId, NodeInput, Process, Response, Setup, Timer};
use causet_checkers::history::Value;
use std::collections::BTreeMap;

/// After this time without a response, the client repeats its request at another server.
const ATTEMPT: u64 = 180 * MILLISECOND;
/// The pause after a server has refused a request.
const PAUSE: u64 = 20 * MILLISECOND;
/// After this time, the client gives up the operation.
const PATIENCE: u64 = 1500 * MILLISECOND;
const TIMER: Timer = Timer::new("attempt");

/// A client.
#[derive(Default)]
pub struct Client {
    setup: Setup,
    /// Identifies it in versions. A later client with its id knows nothing of its carts, and so is another writer.
    writer: u64,
    request: u64,
    /// The highest clock that it has seen.
    clock: u64,
    /// By key: what the session has seen, for the session guarantees.
    session: BTreeMap<String, Seen>,
    /// What the session has seen, and all that depends on.
    past: Past,
    /// The last version that the client made of each cart, whatever became of it. The next one includes it, since a
    /// vector clock can't say that a client's later write leaves out an earlier one.
    carts: BTreeMap<String, Version>,
    /// Only with a resolver of the user.
    contexts: Option<Contexts>,
    task: Option<Task>,
    since: u64,
    call: Option<(u64, Call)>,
    server: NodeId,
    /// A sequential write that has returned although it may not be at a quorum yet.
    owed: Option<(u64, Call)>,
}

#[derive(Clone, Debug)]
struct Task {
    function: String,
    key: String,
    level: Level,
    input: Value,
}

#[derive(Clone, Debug)]
enum Call {
    /// Reads what the replicas have.
    Get { key: String, need: Need, seen: Seen },
    /// Stores a version.
    Put { key: String, version: Version, mode: Mode },
    /// Only for the administrator.
    Members { servers: Vec<NodeId> },
    /// Completes the owed write before the operation begins.
    Settle { key: String, version: Version },
}

impl Client {
    pub(super) fn new(setup: &Setup) -> Self {
        let writer = setup.last_number() << 16 | u64::from(setup.me.0);
        Self { setup: setup.clone(), writer, request: setup.last_number(), ..Self::default() }
    }

    pub(super) fn resolving(setup: &Setup, contexts: Contexts) -> Self {
        Self { contexts: Some(contexts), ..Self::new(setup) }
    }

    /// `None` unless the user's resolver applies to the key.
    fn contexts_for(&mut self, key: &str) -> Option<&mut Contexts> {
        self.contexts.as_mut().filter(|_| Keyspace::of(key) == Keyspace::Available)
    }

    fn invoke(&mut self, operation: &ClientOperation, out: &mut Out<'_>) {
        if operation.function == "members" {
            let servers = operation.input.as_list().unwrap_or_default().iter().filter_map(Value::as_int);
            self.since = out.elapsed();
            return self.call(Call::Members { servers: servers.map(|server| NodeId(server as u16)).collect() }, out);
        }
        let (Some(key), Some(level)) = (stored_key(operation), Level::of(operation.level.as_deref())) else {
            return out.complete(Response::Fail);
        };
        // Siblings have no order that all clients agree on.
        let is_resolved = self.contexts_for(&key).is_some();
        if is_resolved && operation.level.is_some() && level < Level::Session {
            return out.complete(Response::Fail);
        }
        let is_set = Namespace::of(&operation.function) == Some(Namespace::Sets);
        let level = if is_set || is_resolved { level.max(Level::Session) } else { level };
        let (function, input) = (operation.function.clone().into_owned(), operation.input.clone());
        self.task = Some(Task { function, key, level, input });
        self.since = out.elapsed();
        let random = NodeId(out.random().below(self.setup.cluster.members.into()) as u16);
        self.server = self.setup.home().unwrap_or(random);
        match self.owed.clone() {
            Some((request, Call::Put { key, version, .. })) if !self.setup.has(&mutants::NEXT_DOES_NOT_WAIT) => {
                self.call = Some((request, Call::Settle { key, version }));
                self.send(false, out);
            }
            _ => self.begin(out),
        }
    }

    fn begin(&mut self, out: &mut Out<'_>) {
        let Some(Task { function, key, level, .. }) = self.task.clone() else { return };
        let seen = match level {
            Level::Causal => Seen { stamp: self.past.get(&key).copied().unwrap_or_default(), vector: Vector::new() },
            Level::Session => self.session.get(&key).cloned().unwrap_or_default(),
            _ => Seen::default(),
        };
        let consistent = Keyspace::of(&key) == Keyspace::Consistent;
        let lacks_context = self.contexts_for(&key).is_some_and(|contexts| !contexts.has(&key));
        match &*function {
            "get" if level.is_strict() => self.call(Call::Get { key, need: Need::Newest, seen }, out),
            "get" | "read" | "add" => self.call(Call::Get { key, need: Need::Any, seen }, out),
            _ if lacks_context => self.call(Call::Get { key, need: Need::Any, seen }, out),
            _ if level.is_strict() || consistent => self.call(Call::Get { key, need: Need::Clock, seen }, out),
            _ => self.write(&Versions::default(), out),
        }
    }

    fn call(&mut self, call: Call, out: &mut Out<'_>) {
        self.request += 1;
        self.call = Some((self.request, call));
        self.send(false, out);
    }

    /// Sends the present request, maybe again.
    fn send(&mut self, again: bool, out: &mut Out<'_>) {
        let Some((request, call)) = self.call.clone() else { return };
        let message = match call {
            Call::Get { key, need, .. } if again && self.setup.has(&mutants::TOKEN_LOST) => {
                Message::Get { request, key, need, seen: Seen::default() }
            }
            Call::Get { key, need, seen } => Message::Get { request, key, need, seen },
            Call::Put { key, version, mode } => Message::Put { request, key, version, mode },
            Call::Members { servers } => Message::Members { request, servers },
            Call::Settle { key, version } => Message::Put { request, key, version, mode: Mode::Strict },
        };
        out.attempt(self.server);
        out.send(self.server, message);
        out.set_timer(TIMER, ATTEMPT);
    }

    /// Stores a version that replaces the ones found.
    fn write(&mut self, found: &Versions, out: &mut Out<'_>) {
        let Some(Task { function, key, level, input }) = self.task.clone() else { return };
        // Above all clocks that the client has seen, and close to the time, so that new writes win over old ones.
        self.clock = (self.clock + 1).max(out.now() / 1000);
        let stamp = Stamp { clock: self.clock, client: self.writer, request: self.request + 1 };
        let (content, vector) = if function == "add" {
            let mut found = found.clone();
            self.carts.get(&key).map(|own| found.add(own));
            let mut items = found.items();
            items.insert(Item::of(&input));
            let mut vector = found.seen().vector;
            vector.insert(stamp.client, stamp.request);
            (Content::Cart(items), vector)
        } else {
            (Content::Register(if function == "put" { Datum::of(&input) } else { Datum::Nil }), Vector::new())
        };
        let after = if function == "add" || level == Level::Eventual { Past::new() } else { self.past.clone() };
        let mode = match level {
            Level::Sequential => Mode::Early,
            Level::Linearizable => Mode::Strict,
            _ if Keyspace::of(&key) == Keyspace::Consistent => Mode::Strict,
            _ => Mode::Sloppy,
        };
        let mut version = Version { stamp, vector, after, content };
        if let Some(contexts) = self.contexts_for(&key) {
            contexts.supersede(&key, found, &mut version);
        }
        if function == "add" {
            self.carts.insert(key.clone(), version.clone());
        }
        self.call(Call::Put { key, version, mode }, out);
    }

    fn got(&mut self, versions: &Versions, out: &mut Out<'_>) {
        let Some(Task { function, key, level, .. }) = self.task.clone() else { return };
        self.clock = self.clock.max(versions.seen().stamp.clock);
        let value = match &*function {
            "get" => match self.contexts_for(&key) {
                Some(contexts) => contexts.resolve(&key, versions).to_value(),
                None => versions.register().to_value(),
            },
            "read" => Value::list(versions.items().iter().map(Item::to_value)),
            _ => return self.write(versions, out),
        };
        if level != Level::Eventual {
            self.remember(&key, versions);
        }
        self.complete(Response::Ok(value), out);
    }

    /// The session has seen these versions.
    fn remember(&mut self, key: &str, versions: &Versions) {
        self.session.entry(key.to_owned()).or_default().join(&versions.seen());
        for version in versions.0.iter().filter(|version| version.vector.is_empty()) {
            let before = version.after.iter().filter(|_| !self.setup.has(&mutants::DEPENDENCIES_IGNORED));
            for (key, stamp) in before.chain([(&key.to_owned(), &version.stamp)]) {
                let known = self.past.entry(key.clone()).or_default();
                *known = (*stamp).max(*known);
            }
        }
    }

    /// A write is on disk: at enough servers, or at the first one.
    fn kept(&mut self, request: u64, enough: bool, out: &mut Out<'_>) {
        if enough && self.owed.as_ref().is_some_and(|(owed, _)| *owed == request) {
            self.owed = None;
        }
        match self.call.clone().filter(|(current, _)| *current == request) {
            Some((_, Call::Settle { .. })) if enough => self.begin(out),
            Some((_, Call::Members { .. })) => self.complete(Response::Ok(Value::Nil), out),
            Some((_, Call::Put { key, version, mode })) if enough || mode == Mode::Early => {
                if !enough {
                    self.owed = self.call.clone();
                }
                if self.task.as_ref().is_some_and(|task| task.level != Level::Eventual) {
                    self.remember(&key, &Versions(vec![version]));
                }
                self.complete(Response::Ok(Value::Nil), out);
            }
            _ => {}
        }
    }

    fn complete(&mut self, outcome: Response, out: &mut Out<'_>) {
        (self.task, self.call) = (None, None);
        out.cancel_timer(TIMER);
        out.complete(outcome);
    }

    fn timer(&mut self, out: &mut Out<'_>) {
        if out.elapsed() < self.since + PATIENCE {
            self.server = NodeId(out.random().below(self.setup.cluster.members.into()) as u16);
            return self.send(true, out);
        }
        // A version that was sent may still be stored. Without one, the operation has no effect.
        let sent = matches!(self.call, Some((_, Call::Put { .. })));
        self.complete(if sent { Response::Unknown } else { Response::Fail }, out);
    }
}

/// The key that servers know; `None` if the operation, its key or its input is invalid.
fn stored_key(operation: &ClientOperation) -> Option<String> {
    let namespace = Namespace::of(&operation.function)?;
    let name = operation.key.as_ref().and_then(Value::as_str);
    let is_valid = match namespace {
        Namespace::Registers => Datum::exactly(&operation.input).is_some(),
        Namespace::Sets => name.is_some() && (operation.function == "read" || !operation.input.is_nil()),
    };
    namespace.stored_key(name.unwrap_or_default()).filter(|_| is_valid)
}

impl Process for Client {
    type Message = Message;
    type Record = Record;

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        let current = self.call.as_ref().map(|(request, _)| *request);
        match input {
            NodeInput::Invoke(operation) => self.invoke(&operation, out),
            NodeInput::Message { from, message } => match message {
                Message::Got { request, versions } if current == Some(request) => {
                    self.server = from;
                    self.got(&versions, out);
                }
                Message::Kept { request, enough } => self.kept(request, enough, out),
                Message::Refused { request } if current == Some(request) => out.set_timer(TIMER, PAUSE),
                _ => {}
            },
            NodeInput::Timer(_) if current.is_some() => self.timer(out),
            _ => {}
        }
    }

    fn message_name(message: &Message) -> &'static str {
        Server::message_name(message)
    }
}
