//! Routes messages between nodes, clients and services, and notices mistakes in their addresses.
//!
//! Latency affects all messages but those of clients. Faults affect only messages between two nodes.

use super::message::{Message, excerpt};
use super::services::{self, Services};
use super::step::OpenStep;
use super::tracing::{MessageTracer, Sent};
use super::{LatencyDistribution, NodeProgram, NodeWatch};
use crate::runner::{RunClock, Surroundings};
use causet_systems::node::Random;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::Sender;
use std::time::Duration;

/// The bytes that may wait for one node, and the bytes of all delayed messages. More is an error, not a loss.
const MAX_WAITING_BYTES: usize = 256 << 20;
/// How long the newline may follow its message. Some libraries write it separately, and the machine may be busy.
const NEWLINE_TIMEOUT: Duration = Duration::from_secs(3);

/// The standard input of a running node.
pub(super) struct Inbox {
    pub lines: Sender<String>,
    pub waiting_bytes: Arc<AtomicUsize>,
    pub incarnation: u64,
    /// While a restarted node is initialized, it is still down for clients and other nodes.
    pub is_restarting: bool,
    /// What other nodes have sent before its first message. Many nodes handle `init` concurrently with what follows it,
    /// so one that starts slowly would answer these before it knows its name.
    pub early: Option<Vec<String>>,
    /// When it was started or last resumed; `None` while it is paused.
    pub awake_since: Option<Duration>,
    /// What it has written after its last newline, if that looks like a message, and when.
    pub unterminated: Option<(String, Duration)>,
    /// The step of a lockstep node that has no `done` yet.
    pub step: Option<OpenStep>,
}

/// Where a response goes.
pub(super) type ResponseSender = Sender<(Message, Sent)>;

/// The requests of a client.
#[derive(Default)]
pub(super) struct Requests {
    last_id: i64,
    /// By id: the type of a request that has no response yet, and who waits for it.
    pub awaited: BTreeMap<i64, (String, ResponseSender)>,
}

pub(super) struct MessageRouter {
    pub tracer: MessageTracer,
    nodes: Vec<String>,
    numbers: BTreeMap<String, usize>,
    pub inboxes: Vec<Option<Inbox>>,
    pub clients: BTreeMap<String, Requests>,
    /// The last id of any client; `None` if each client counts for itself.
    last_request: Option<i64>,
    /// By node: the nodes whose messages it does not get.
    pub unheard: Vec<Vec<usize>>,
    pub delayed: (Vec<usize>, Duration),
    /// The nodes whose messages are lost, and the probability of that.
    pub lossy: (Vec<usize>, f64),
    /// The number of messages that the present fault has dropped or delayed.
    pub disturbed: u64,
    /// The first thing that a node did wrong.
    pub failure: Option<String>,
    pub is_stopped: bool,
    /// Whether a node has written to `host`, which only the lockstep protocol has.
    pub is_host_wanted: bool,
    /// Whether a node has answered a client of the workload.
    pub has_served: bool,
    /// The number of messages from or to a client, and of all others.
    pub client_messages: u64,
    pub server_messages: u64,
    latency: (LatencyDistribution, Duration),
    /// By the time of arrival and a serial number.
    in_flight: BTreeMap<(Duration, u64), (Message, Sent)>,
    in_flight_bytes: usize,
    next_envelope: u64,
    services: Services,
    watch: NodeWatch,
    random: Random,
    clock: RunClock,
}

/// The client that initializes the nodes.
pub(super) const ADMIN: &str = "c0";
/// The service of the lockstep protocol.
pub(super) const HOST: &str = "host";

impl MessageRouter {
    pub(super) fn new(nodes: Vec<String>, program: &NodeProgram, watch: NodeWatch, run: &Surroundings) -> Self {
        Self {
            tracer: MessageTracer::new(run.traces.clone(), run.clock),
            inboxes: nodes.iter().map(|_| None).collect(),
            numbers: nodes.iter().cloned().zip(0..).collect(),
            nodes,
            clients: BTreeMap::new(),
            last_request: (!program.numbers_requests_by_client).then_some(0),
            unheard: Vec::new(),
            delayed: (Vec::new(), Duration::ZERO),
            lossy: (Vec::new(), 0.0),
            disturbed: 0,
            failure: None,
            is_stopped: false,
            is_host_wanted: false,
            has_served: false,
            client_messages: 0,
            server_messages: 0,
            latency: (program.latency_distribution, program.latency),
            in_flight: BTreeMap::new(),
            in_flight_bytes: 0,
            next_envelope: 0,
            services: Services::default(),
            watch,
            random: Random::stream(run.seed, "network"),
            clock: run.clock,
        }
    }

    fn node(&self, name: &str) -> Option<usize> {
        self.numbers.get(name).copied()
    }

    /// The inbox of this incarnation of a node, if it is still running.
    pub(super) fn inbox(&mut self, node: usize, incarnation: u64) -> Option<&mut Inbox> {
        self.inboxes[node].as_mut().filter(|inbox| inbox.incarnation == incarnation)
    }

    /// The first mistake of any node.
    pub(super) fn health(&self) -> Result<(), String> {
        let lacks_newline = |(name, inbox): (&String, &Option<Inbox>)| {
            let Inbox { unterminated: Some((text, since)), awake_since: Some(awake), .. } = inbox.as_ref()? else {
                return None;
            };
            (self.clock.elapsed() > *since.max(awake) + NEWLINE_TIMEOUT)
                .then(|| format!("{name} wrote a message without a newline after it: {text}"))
        };
        let failure = self.failure.clone().or_else(|| self.nodes.iter().zip(&self.inboxes).find_map(lacks_newline));
        let lacks_done = |(name, inbox): (&String, &Option<Inbox>)| {
            let inbox = inbox.as_ref()?;
            inbox.step.as_ref()?.overdue(name, inbox.awake_since?, self.clock.elapsed())
        };
        failure.or_else(|| self.nodes.iter().zip(&self.inboxes).find_map(lacks_done)).map_or(Ok(()), Err)
    }

    /// Gives a request of a client its id, and prepares for its response.
    pub(super) fn request(
        &mut self,
        (client, node): (&str, usize),
        mut body: serde_json::Value,
        response: ResponseSender,
    ) -> Message {
        let requests = self.clients.entry(client.to_owned()).or_default();
        requests.last_id = self.last_request.unwrap_or(requests.last_id) + 1;
        self.last_request = self.last_request.map(|_| requests.last_id);
        body["msg_id"] = requests.last_id.into();
        let request = Message::new(client, &self.nodes[node], body);
        requests.awaited.insert(requests.last_id, (request.kind().to_owned(), response));
        request
    }

    /// Takes a message from a node.
    pub(super) fn send(&mut self, node: usize, message: Message) {
        self.has_served |= message.dest != ADMIN && self.clients.contains_key(&message.dest);
        if let Some(mistake) = self.mistake(&message) {
            self.is_host_wanted |= message.dest == HOST;
            self.failure.get_or_insert(format!("{} {mistake}: {}", self.nodes[node], excerpt(&message.line)));
            return;
        }
        self.release_early(node);
        let sent = self.tracer.send(&self.nodes[node], &message);
        self.route(message, sent);
    }

    /// From now on, a node gets its messages at once.
    pub(super) fn release_early(&mut self, node: usize) {
        if let Some(inbox) = &mut self.inboxes[node] {
            inbox.early.take().into_iter().flatten().for_each(|line| drop(inbox.lines.send(line)));
        }
    }

    /// What is wrong with the addresses of a message. Otherwise it would only show as a timeout.
    pub(super) fn mistake(&self, message: &Message) -> Option<String> {
        let exists = |name: &str| {
            self.numbers.contains_key(name) || self.clients.contains_key(name) || services::NAMES.contains(&name)
        };
        if let Some((field, name)) =
            [("dest", &message.dest), ("src", &message.src)].into_iter().find(|(_, name)| !exists(name))
        {
            let nodes = excerpt(&self.nodes.join(", "));
            return Some(format!("sent a message whose `{field}` {:?} does not exist (nodes: {nodes})", excerpt(name)));
        }
        let Some(requests) = self.clients.get(&message.dest) else {
            return (message.kind() == "init_ok").then(|| format!("must send `init_ok` with the `dest` {ADMIN}"));
        };
        // Clients ignore late responses, and messages that are no responses.
        if message.in_reply_to().is_some_and(|id| (1..=requests.last_id).contains(&id)) {
            return None;
        }
        let answers = |kind: &str| message.kind() == "error" || message.kind().strip_suffix("_ok") == Some(kind);
        let (kind, _) = requests.awaited.values().find(|(kind, _)| answers(kind))?;
        Some(match message.body["in_reply_to"].is_null() {
            true => format!("answered `{kind}` without `in_reply_to`"),
            false => format!("answered `{kind}` with an `in_reply_to` that is not the `msg_id` of the request"),
        })
    }

    /// Delivers a message now, or when its latency has passed.
    pub(super) fn route(&mut self, message: Message, sent: Sent) {
        let is_to_client = self.clients.contains_key(&message.dest);
        match is_to_client || self.clients.contains_key(&message.src) {
            true => self.client_messages += 1,
            false => self.server_messages += 1,
        }
        if self.watch.sends {
            self.watch.show(&format!("send {}", message.line));
        }
        let is_of_client = is_to_client || self.clients.contains_key(&*sent.process);
        let delay = if is_of_client { Duration::ZERO } else { self.delay(&sent.process, &message.dest) };
        if delay.is_zero() {
            return self.deliver(message, sent);
        }
        self.in_flight_bytes += message.line.len();
        if self.in_flight_bytes > MAX_WAITING_BYTES {
            self.failure.get_or_insert("more than 256 MiB of messages are on their way".to_owned());
            return;
        }
        // Messages that arrive in the same millisecond share one wake-up.
        let arrival_ms = (self.clock.elapsed() + delay).as_micros().div_ceil(1000) as u64;
        let serial = self.client_messages + self.server_messages;
        self.in_flight.insert((Duration::from_millis(arrival_ms), serial), (message, sent));
    }

    /// Whether a message is between one of these nodes and another node.
    fn involves(&self, nodes: &[usize], from: &str, to: Option<usize>) -> bool {
        let ends = self.node(from).zip(to);
        ends.is_some_and(|(from, to)| from != to && (nodes.contains(&from) || nodes.contains(&to)))
    }

    fn delay(&mut self, from: &str, to: &str) -> Duration {
        let ((distribution, mean), (slow, longest)) = (self.latency, &self.delayed);
        let is_slow = self.involves(slow, from, self.node(to));
        self.disturbed += u64::from(is_slow);
        let extra = if is_slow { longest.mul_f64(self.random.unit()) } else { Duration::ZERO };
        distribution.draw(mean, &mut self.random) + extra
    }

    /// When the next delayed message is due, on the clock of the run.
    pub(super) fn next_arrival(&self) -> Option<Duration> {
        self.in_flight.first_key_value().map(|((arrival, _), _)| *arrival)
    }

    /// Delivers the delayed messages that are due. Returns the time until the next one is.
    pub(super) fn deliver_due(&mut self) -> Option<Duration> {
        let now = self.clock.elapsed();
        while let Some(entry) = self.in_flight.first_entry() {
            if entry.key().0 > now {
                return Some(entry.key().0.saturating_sub(self.clock.elapsed()));
            }
            let (message, sent) = entry.remove();
            self.in_flight_bytes -= message.line.len();
            self.deliver(message, sent);
        }
        None
    }

    fn deliver(&mut self, message: Message, sent: Sent) {
        let node = self.node(&message.dest);
        if node.is_some_and(|node| !self.reaches(&sent.process, node)) {
            return;
        }
        if self.watch.receives {
            self.watch.show(&format!("recv {}", message.line));
        }
        if let Some(node) = node {
            self.tracer.receive(&message, &sent);
            self.enqueue(node, &message);
        } else if let Some(requests) = self.clients.get_mut(&message.dest) {
            // Nobody waits for a late response.
            if let Some((_, client)) = message.in_reply_to().and_then(|id| requests.awaited.remove(&id)) {
                let _ = client.send((message, sent));
            }
        } else {
            self.tracer.start(&message.dest, &message.dest, 0);
            self.tracer.receive(&message, &sent);
            let response = message.reply(self.services.answer(&message, &mut self.random));
            let sent = self.tracer.send(&message.dest, &response);
            // A service does not talk to itself or to another one.
            if !services::NAMES.contains(&&*response.dest) {
                self.route(response, sent);
            }
        }
    }

    fn reaches(&mut self, sender: &str, node: usize) -> bool {
        let is_cut = self.node(sender).zip(self.unheard.get(node)).is_some_and(|(from, cut)| cut.contains(&from));
        let is_cut = is_cut || self.involves(&self.lossy.0, sender, Some(node)) && self.random.chance(self.lossy.1);
        self.disturbed += u64::from(is_cut);
        let is_setup = || sender == ADMIN || services::NAMES.contains(&sender);
        !is_cut && self.inboxes[node].as_ref().is_some_and(|inbox| !inbox.is_restarting || is_setup())
    }

    fn enqueue(&mut self, node: usize, message: &Message) {
        let Some(inbox) = &mut self.inboxes[node] else { return };
        let line = message.line_with_id(self.next_envelope);
        self.next_envelope += 1;
        if inbox.waiting_bytes.fetch_add(line.len(), Ordering::Relaxed) > MAX_WAITING_BYTES {
            self.failure.get_or_insert(format!("{} has not read 256 MiB of messages", self.nodes[node]));
        } else if let Some(early) = inbox.early.as_mut().filter(|_| message.src != ADMIN) {
            early.push(line);
        } else {
            // If the node has ended, the reader of its output says so.
            let _ = inbox.lines.send(line);
        }
    }
}
