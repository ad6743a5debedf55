//! Routes messages between nodes, clients and services. Faults affect only messages between two nodes.

use super::message::{Message, error_body};
use super::services::{self, Services};
use super::tracing::{MessageTracer, Sent};
use crate::harness::{RunClock, Surroundings};
use crate::node::Random;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::Sender;
use std::time::Duration;

/// The bytes that may wait for one node, and the bytes of all delayed messages. More is an error, not a loss.
const MAX_WAITING_BYTES: usize = 256 << 20;

/// The standard input of a running node.
pub(super) struct Inbox {
    pub lines: Sender<String>,
    pub waiting_bytes: Arc<AtomicUsize>,
    pub incarnation: u64,
    /// While a restarted node is initialized, it is still down for clients and other nodes.
    pub is_restarting: bool,
}

/// Where a response goes.
pub(super) type ResponseSender = Sender<(Message, Sent)>;

pub(super) struct MessageRouter {
    pub tracer: MessageTracer,
    nodes: Vec<String>,
    pub inboxes: Vec<Option<Inbox>>,
    /// By client and id of the request.
    pub awaited: BTreeMap<(String, i64), ResponseSender>,
    pub last_request: i64,
    /// The clients that were sent a message without `in_reply_to` during their present request.
    pub misaddressed: BTreeSet<String>,
    pub cut_off: Vec<usize>,
    pub delayed: (Vec<usize>, Duration),
    /// The first thing that a node did wrong.
    pub failure: Option<String>,
    pub is_stopped: bool,
    latency: Duration,
    /// By the time of arrival and a serial number.
    in_flight: BTreeMap<(Duration, u64), (Message, Sent)>,
    in_flight_bytes: usize,
    serial: u64,
    services: Services,
    random: Random,
    clock: RunClock,
}

/// The client that initializes the nodes.
pub(super) const ADMIN: &str = "c0";

impl MessageRouter {
    pub(super) fn new(nodes: Vec<String>, latency: Duration, surroundings: &Surroundings) -> Self {
        Self {
            tracer: MessageTracer::new(surroundings.traces.clone(), surroundings.clock),
            inboxes: nodes.iter().map(|_| None).collect(),
            nodes,
            awaited: BTreeMap::new(),
            last_request: 0,
            misaddressed: BTreeSet::new(),
            cut_off: Vec::new(),
            delayed: (Vec::new(), Duration::ZERO),
            failure: None,
            is_stopped: false,
            latency,
            in_flight: BTreeMap::new(),
            in_flight_bytes: 0,
            serial: 0,
            services: Services::default(),
            random: Random::stream(surroundings.seed, "network"),
            clock: surroundings.clock,
        }
    }

    fn node(&self, name: &str) -> Option<usize> {
        self.nodes.iter().position(|node| node == name)
    }

    pub(super) fn is_running(&self, node: usize, incarnation: u64) -> bool {
        self.inboxes[node].as_ref().is_some_and(|inbox| inbox.incarnation == incarnation)
    }

    /// Takes a message from a node. Returns whether it is delayed.
    pub(super) fn send(&mut self, node: usize, message: Message) -> bool {
        let sent = self.tracer.send(&self.nodes[node], &message);
        let mut delay = Duration::ZERO;
        if let Some(receiver) = self.node(&message.dest).filter(|&receiver| receiver != node) {
            let (slow, longest) = &self.delayed;
            let extra = if slow.contains(&node) || slow.contains(&receiver) { *longest } else { Duration::ZERO };
            delay = (self.latency * 2 + extra).mul_f64(self.random.unit());
        }
        if delay.is_zero() {
            self.deliver(message, sent);
            return false;
        }
        self.in_flight_bytes += message.line.len();
        if self.in_flight_bytes > MAX_WAITING_BYTES {
            self.failure.get_or_insert("more than 256 MiB of messages are on their way".to_owned());
            return false;
        }
        self.serial += 1;
        self.in_flight.insert((self.clock.elapsed() + delay, self.serial), (message, sent));
        true
    }

    /// Delivers the delayed messages that are due. Returns the time until the next one is.
    pub(super) fn deliver_due(&mut self) -> Option<Duration> {
        let now = self.clock.elapsed();
        while let Some(entry) = self.in_flight.first_entry() {
            if entry.key().0 > now {
                return Some(entry.key().0 - now);
            }
            let (message, sent) = entry.remove();
            self.in_flight_bytes -= message.line.len();
            self.deliver(message, sent);
        }
        None
    }

    pub(super) fn deliver(&mut self, message: Message, sent: Sent) {
        if let Some(node) = self.node(&message.dest) {
            self.deliver_to_node(node, message, &sent);
        } else if services::NAMES.contains(&&*message.dest) {
            self.tracer.start(&message.dest, &message.dest, 0);
            self.tracer.receive(&message, &sent);
            let response = message.reply(self.services.answer(&message, &mut self.random));
            let sent = self.tracer.send(&message.dest, &response);
            // A service does not talk to itself or to another one.
            if !services::NAMES.contains(&&*response.dest) {
                self.deliver(response, sent);
            }
        } else if let Some(id) = message.in_reply_to() {
            // Nobody waits for a late response.
            if let Some(client) = self.awaited.remove(&(message.dest.clone(), id)) {
                let _ = client.send((message, sent));
            }
        } else if self.awaited.keys().any(|(client, _)| *client == message.dest) {
            self.misaddressed.insert(message.dest);
        } else if let Some(sender) = self.node(&sent.process).filter(|_| message.id().is_some()) {
            self.enqueue(sender, message.reply(error_body(1, "there is no such node")).line);
        }
    }

    fn deliver_to_node(&mut self, node: usize, message: Message, sent: &Sent) {
        let is_cut =
            self.node(&sent.process).is_some_and(|from| self.cut_off.contains(&from) != self.cut_off.contains(&node));
        let is_setup = &*sent.process == ADMIN || services::NAMES.contains(&&*sent.process);
        if !is_cut && self.inboxes[node].as_ref().is_some_and(|inbox| is_setup || !inbox.is_restarting) {
            self.tracer.receive(&message, sent);
            self.enqueue(node, message.line);
        }
    }

    fn enqueue(&mut self, node: usize, line: String) {
        let Some(inbox) = &self.inboxes[node] else { return };
        if inbox.waiting_bytes.fetch_add(line.len(), Ordering::Relaxed) > MAX_WAITING_BYTES {
            self.failure.get_or_insert(format!("{} has not read 256 MiB of messages", self.nodes[node]));
        } else {
            // If the node has ended, the reader of its output says so.
            let _ = inbox.lines.send(line);
        }
    }
}
