//! Records messages as exact events, in spans like those of the simulator.
//!
//! A node *receives* a message when it is queued for its standard input, and *sends* one when it is read from its
//! standard output. So the recorded order contains every real dependency, and some that the node did not use.
//!
//! A request has a span from its arrival to its response: a SERVER child of the client's attempt, or a CONSUMER span
//! that is linked to the sender. Why a node sends any other message is unknown, so each has a span of its own.

use super::message::{Message, excerpt};
use crate::runner::{LiveEvent, LiveSpan, RunClock, SpanValue, TraceFile};
use causet_formats::bodies;
use causet_systems::node::record::SpanRole;
use causet_systems::node::record::attributes::ExactPlace;
use causet_traces::carried;
use causet_traces::trace_context::TraceParent;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Of the requests that a process has not answered, only this many spans stay open.
const MAX_OPEN_SPANS: usize = 10_000;

/// The event at which a message was sent.
#[derive(Clone, Debug)]
pub(super) struct Sent {
    pub process: Arc<str>,
    event: u64,
    span: TraceParent,
    /// Whether the span is an attempt of an operation.
    is_attempt: bool,
}

/// An incarnation of a process.
struct Lifetime {
    root: LiveSpan,
    events: u64,
    /// By the sender and the id of a request: the span that waits for its response.
    open: BTreeMap<(i64, String), LiveSpan>,
}

pub(super) struct MessageTracer {
    file: Arc<TraceFile>,
    clock: RunClock,
    last_event: u64,
    lifetimes: BTreeMap<String, Lifetime>,
}

impl MessageTracer {
    pub(super) fn new(file: Arc<TraceFile>, clock: RunClock) -> Self {
        Self { file, clock, last_event: 0, lifetimes: BTreeMap::new() }
    }

    /// Begins an incarnation of a process, unless one is running.
    pub(super) fn start(&mut self, service: &str, process: &str, incarnation: u64) {
        if self.lifetimes.contains_key(process) {
            return;
        }
        let resource = (service.into(), process.into(), incarnation);
        let root =
            LiveSpan::new(self.file.new_span(None), "incarnation", SpanRole::Internal, resource, self.clock.now_ns());
        self.lifetimes.insert(process.to_owned(), Lifetime { root, events: 0, open: BTreeMap::new() });
        let event = self.event(process, "start");
        self.lifetime(process).root.events.push(event);
    }

    /// Ends the incarnation of a process, and writes its spans.
    pub(super) fn end(&mut self, process: &str) {
        let Some(Lifetime { root, open, .. }) = self.lifetimes.remove(process) else { return };
        open.into_values().for_each(|span| self.file.add(span));
        self.file.add(LiveSpan { end_ns: self.clock.now_ns(), ..root });
    }

    pub(super) fn end_all(&mut self) {
        while let Some(process) = self.lifetimes.keys().next().cloned() {
            self.end(&process);
        }
    }

    fn lifetime(&mut self, process: &str) -> &mut Lifetime {
        self.lifetimes.get_mut(process).expect("only running processes have events")
    }

    /// The next event of a process.
    pub(super) fn event(&mut self, process: &str, kind: &'static str) -> LiveEvent {
        self.event_after(0, process, kind)
    }

    fn event_after(&mut self, peer: u64, process: &str, kind: &'static str) -> LiveEvent {
        self.last_event += 1;
        self.lifetime(process).events += 1;
        let place = ExactPlace { id: self.last_event, seq: self.lifetime(process).events, peer };
        let attributes = place.attributes(kind, |text| SpanValue::Text(text.to_owned()), SpanValue::Number);
        LiveEvent { name: kind, time_ns: self.clock.now_ns(), attributes }
    }

    /// The event of sending a message in this span.
    pub(super) fn send_event(&mut self, process: &str, message: &Message, span: TraceParent) -> (LiveEvent, Sent) {
        let mut event = self.event(process, "send");
        event.attributes.extend([
            ("message", SpanValue::Text(excerpt(message.kind()))),
            ("to", SpanValue::Text(excerpt(&message.dest))),
            ("content", SpanValue::Text(excerpt(&message.line))),
        ]);
        let values = bodies::carried(&message.body);
        event.attributes.extend((!values.is_empty()).then_some((carried::ATTRIBUTE, SpanValue::Text(values))));
        let process = self.lifetime(process).root.resource.1.clone();
        (event, Sent { process, event: self.last_event, span, is_attempt: true })
    }

    pub(super) fn receive_event(&mut self, message: &Message, sent: &Sent) -> LiveEvent {
        let mut event = self.event_after(sent.event, &message.dest, "receive");
        event.attributes.extend([
            ("message", SpanValue::Text(excerpt(message.kind()))),
            ("from", SpanValue::Text(sent.process.to_string())),
        ]);
        event
    }

    /// A span in the trace of a process's incarnation.
    fn span(&mut self, process: &str, message: &Message, kind: SpanRole) -> LiveSpan {
        let root = &self.lifetime(process).root;
        let (root, resource) = (root.context, root.resource.clone());
        let context = self.file.new_span(Some(root.trace_id));
        let span = LiveSpan::new(context, &excerpt(message.kind()), kind, resource, self.clock.now_ns());
        LiveSpan { parent: root.parent_id, ..span }
    }

    /// Records that a process sends a message outside of an operation.
    pub(super) fn send(&mut self, process: &str, message: &Message) -> Sent {
        let request = message.in_reply_to().map(|id| (id, message.dest.clone()));
        let open = request.and_then(|request| self.lifetime(process).open.remove(&request));
        let mut span = open.unwrap_or_else(|| self.span(process, message, SpanRole::Internal));
        let (event, sent) = self.send_event(process, message, span.context);
        span.end_ns = event.time_ns;
        span.events.push(event);
        self.file.add(span);
        Sent { is_attempt: false, ..sent }
    }

    /// Records that a process receives a message outside of an operation.
    pub(super) fn receive(&mut self, message: &Message, sent: &Sent) {
        let mut span = self.span(&message.dest, message, SpanRole::Consumer);
        if sent.is_attempt {
            span.context.trace_id = sent.span.trace_id;
            span.parent = sent.span.parent_id;
            span.kind = SpanRole::Server;
        } else {
            span.link = Some(sent.span);
        }
        let event = self.receive_event(message, sent);
        span.end_ns = event.time_ns;
        span.events.push(event);
        let open = &mut self.lifetime(&message.dest).open;
        let ended = match message.id().filter(|_| message.in_reply_to().is_none()) {
            Some(id) => open.insert((id, message.src.clone()), span),
            None => Some(span),
        };
        let oldest = if open.len() > MAX_OPEN_SPANS { open.pop_first().map(|(_, span)| span) } else { None };
        ended.into_iter().chain(oldest).for_each(|span| self.file.add(span));
    }
}
