//! The spans of a process, while they are open.
//!
//! An operation is a CLIENT span, a request at a server a SERVER span, a message between servers a CONSUMER span, and a
//! timer an INTERNAL span. A message carries the W3C context of its span and the sender's clocks. A trace follows messages
//! for a few hops; then a new one begins, with a link. All nodes of a process are one lane of the vector clock.
//!
//! Only a sampled recording has joined writes. Each has a CLIENT span; the first one has the messages, and the others link to it.
//!
//! A complete recording has every event, as that of the simulator. A sampled one has only the spans of some traces with
//! their notes, and its clocks count these spans.

use super::export::Exporter;
use super::index::Life;
use super::input::Caller;
use super::secret::random_number;
use super::span::{Event, SERVER_BITS, Span};
use crate::algorithms::common::joined::{self, PlainSet};
use crate::algorithms::common::multi_key::{CAS_AND_PERSIST, EXEC, MULTI_GET, SMALL_MULTI_GET, TOO_LARGE};
use crate::algorithms::filestore::stat::STAT;
use crate::node::envelope::{self, MessageContext};
use crate::node::host::{HostInput, NewWrite, Parcel, SpanUse};
use crate::node::record::{EventDetail, RecordedKind, SpanRole};
use crate::node::{
    AnyNode, Barrier, ClientOperation, MILLISECOND, NodeClocks, NodeId, Note, Random, Response, Setup, SpanToken,
    Stamp, System, Values,
};
use causet_checkers::history::Value;
use causet_traces::trace_context::{Flags, TraceParent};
use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};
use std::time::SystemTime;

/// Servers answer each other for ever, so a trace ends after this many messages.
const HOPS: u8 = 6;
/// A span of a server that is kept for this long will not be resumed.
const LONGEST: u64 = 10_000 * MILLISECOND;

/// What a message carries: the id of its send, the number of messages before it in the trace, and the rest.
pub(super) fn context_of(parcel: &Parcel) -> Option<(u64, u8, MessageContext)> {
    let (event, rest) = parcel.context.split_first_chunk()?;
    let (hops, rest) = rest.split_first()?;
    Some((u64::from_le_bytes(*event), *hops, MessageContext::decode(rest, "").ok()?))
}

pub(super) struct Tracer {
    /// A server that is never started, to name messages and to find their values.
    names: Box<dyn AnyNode>,
    me: NodeId,
    servers: u16,
    sample: f64,
    random: Random,
    lane: u32,
    clocks: NodeClocks,
    seq: u64,
    /// The event that wrote the data with which the server starts.
    recovered: u64,
    now: u64,
    open: BTreeMap<u64, Span>,
    last_token: u64,
    /// The span of the step, and the one that its effects belong to at the moment; 0 if it is not sampled.
    step: u64,
    current: u64,
    /// The spans that are kept once less when the step ends.
    released: Vec<u64>,
    /// By client: the span of its operation, or one for each write that it joins.
    operations: BTreeMap<NodeId, Vec<u64>>,
    /// By client: how many of its sessions have ended, by a new connection or by an unknown outcome. Each is a process of the
    /// history, because guarantees such as `read-your-writes` hold only within one.
    sessions: BTreeMap<NodeId, u32>,
    persists: VecDeque<(Barrier, u64)>,
    ended: Vec<Span>,
    swept: u64,
    exporter: Exporter,
}

impl Tracer {
    pub(super) fn new(system: &dyn System, setup: &Setup, sample: f64, life: &Life, exporter: Exporter) -> Self {
        let lane = life.incarnation << SERVER_BITS | u32::from(setup.me.0);
        let rules = (system.about().clock_rules)(setup.mutant);
        Self {
            names: system.server(setup),
            me: setup.me,
            servers: setup.cluster.servers,
            sample,
            random: Random::new(random_number()),
            lane,
            clocks: NodeClocks::new(rules, lane, life.traced.as_ref().map(|(_, stamp)| stamp)),
            seq: 0,
            recovered: life.traced.as_ref().map_or(0, |(event, _)| *event),
            now: 0,
            open: BTreeMap::new(),
            last_token: 0,
            step: 0,
            current: 0,
            released: Vec::new(),
            operations: BTreeMap::new(),
            sessions: BTreeMap::new(),
            persists: VecDeque::new(),
            ended: Vec::new(),
            swept: 0,
            exporter,
        }
    }

    fn is_complete(&self) -> bool {
        self.sample >= 1.0
    }

    fn samples(&mut self) -> bool {
        self.is_complete() || self.random.chance(self.sample)
    }

    /// Opens a span, which is kept once, and makes it that of the step.
    fn enter(&mut self, name: Cow<'static, str>, kind: SpanRole, parent: Option<TraceParent>, hops: u8) -> &mut Span {
        let new_trace = u128::from(self.random.next()) << 64 | u128::from(self.random.next() | 1);
        let trace_id = parent.map_or(new_trace, |parent| parent.trace_id);
        let span = Span {
            context: TraceParent { trace_id, parent_id: self.random.next() | 1, flags: Flags::SAMPLED },
            parent: parent.map_or(0, |parent| parent.parent_id),
            link: None,
            name,
            kind,
            start: self.now,
            end: self.now,
            events: Vec::new(),
            stamp: (!self.is_complete()).then(|| self.clocks.tick().clone()),
            operation: None,
            hops,
            kept: 1,
        };
        self.last_token += 1;
        (self.step, self.current) = (self.last_token, self.last_token);
        if kind != SpanRole::Client {
            self.released.push(self.step);
        }
        self.open.entry(self.step).or_insert(span)
    }

    /// Records an event of a complete recording, or a note. Returns its id.
    fn event(&mut self, kind: RecordedKind, peer: u64, about: EventDetail) -> u64 {
        let is_complete = self.is_complete();
        let Some(span) = self.open.get_mut(&self.current).filter(|_| is_complete || kind == RecordedKind::Local) else {
            return 0;
        };
        self.seq += 1;
        let id = u64::from(self.lane) << 40 | self.seq;
        let exact = is_complete.then(|| (id, self.seq, peer, self.clocks.tick().clone()));
        span.events.push(Event { kind, time: self.now, about, exact, values: String::new() });
        id
    }

    /// Gives the event that was just recorded its values.
    fn carries(&mut self, values: String) {
        if let Some(event) = self.open.get_mut(&self.current).and_then(|span| span.events.last_mut()) {
            event.values = values;
        }
    }

    fn name(&self, parcel: &Parcel) -> &'static str {
        self.names.describe(&parcel.frame, false).0
    }

    /// What follows belongs to the operation of a client, if it has one.
    pub(super) fn resume_operation(&mut self, node: NodeId, now: u64) {
        self.now = now;
        self.step = if node == self.me { 0 } else { self.operations.get(&node).map_or(0, |spans| spans[0]) };
        self.current = self.step;
    }

    /// A step begins.
    pub(super) fn begin(&mut self, node: NodeId, input: &HostInput, caller: Option<Caller>, now: u64) {
        self.resume_operation(node, now);
        let (name, kind, peer, about): (Cow<'static, str>, _, _, _) = match input {
            HostInput::Message(parcel) => return self.receive(parcel),
            HostInput::Invoke { operation, .. } => return self.invoke(node, operation, caller),
            HostInput::Timer { timer, .. } if node != self.me || self.samples() => {
                (format!("timer {}", timer.name).into(), RecordedKind::TimerFire, 0, EventDetail::Timer(timer.name))
            }
            _ if !self.is_complete() => return,
            HostInput::Start(_) => ("start".into(), RecordedKind::Start, self.recovered, EventDetail::Nothing),
            HostInput::Durable(barrier) => {
                let persists = std::iter::from_fn(|| self.persists.pop_front_if(|(of, _)| *of <= *barrier));
                ("durable".into(), RecordedKind::Durable, persists.last().map_or(0, |(_, id)| id), EventDetail::Nothing)
            }
            _ => (
                "read back".into(),
                RecordedKind::Local,
                0,
                EventDetail::Note(Box::new(Note::new("read-back", Vec::new()))),
            ),
        };
        if self.step == 0 && (node == self.me || self.is_complete()) {
            self.enter(name, SpanRole::Internal, None, 0);
        }
        self.event(kind, peer, about);
    }

    fn receive(&mut self, parcel: &Parcel) {
        let context = context_of(parcel);
        if let Some((_, _, context)) = &context {
            self.clocks.learn(&context.stamp);
        }
        let sender = context.as_ref().map(|(_, hops, context)| (context.parent, *hops));
        let parent = sender.filter(|(_, hops)| *hops < HOPS);
        if self.step == 0 && (parent.is_some() && parcel.to == self.me || self.is_complete()) {
            let kind = if parcel.from.0 < self.servers { SpanRole::Consumer } else { SpanRole::Server };
            let hops = parent.map_or(0, |(_, hops)| hops + 1);
            let span = self.enter(self.name(parcel).into(), kind, parent.map(|(parent, _)| parent), hops);
            span.link = sender.filter(|_| parent.is_none()).map(|(sender, _)| sender);
        }
        if self.is_complete() {
            let about = EventDetail::Message(self.name(parcel), parcel.from);
            self.event(RecordedKind::Receive, context.map_or(0, |(sent, ..)| sent), about);
        }
    }

    fn invoke(&mut self, client: NodeId, operation: &ClientOperation, caller: Option<Caller>) {
        let parent = caller.map(|caller| caller.span);
        let is_wanted = parent.map_or_else(|| self.samples(), |parent| parent.flags.contains(Flags::SAMPLED));
        if !is_wanted && !self.is_complete() {
            return;
        }
        let Some([first, others @ ..]) = joined::commands(operation) else {
            let span = self.open_operation(client, operation, caller);
            self.operations.insert(client, vec![span]);
            return;
        };

        let mut spans = vec![self.open_operation(client, &operation_alone(first), caller)];
        let carrier = self.open.get(&spans[0]).map(|span| span.context);
        for command in others {
            // The starts show the order of the writes.
            self.now = wall_clock().max(self.now);
            let token = self.open_operation(client, &operation_alone(command), caller);
            self.open.entry(token).and_modify(|span| span.link = carrier);
            spans.push(token);
        }
        self.operations.insert(client, spans);
        self.resume_operation(client, self.now);
    }

    /// Returns the token of its span. Only a complete recording is a history.
    fn open_operation(&mut self, client: NodeId, operation: &ClientOperation, caller: Option<Caller>) -> u64 {
        // A history knows neither deadlines nor limits for the size of a reply.
        let function = match &*operation.function {
            SMALL_MULTI_GET => MULTI_GET.into(),
            CAS_AND_PERSIST => "cas".into(),
            _ => operation.function.clone(),
        };
        let operation = ClientOperation { function, ..operation.clone() };
        // No model has these operations, and they change no data.
        let is_modeled = !matches!(&*operation.function, "members" | STAT);
        let is_ours = caller.is_none_or(|caller| !caller.records_operation);
        let recorded = (self.is_complete() && is_ours && is_modeled).then(|| {
            let (incarnation, session) = (self.lane >> SERVER_BITS, self.sessions.get(&client).unwrap_or(&0));
            let process = format!("c{}.{incarnation}/{session}", client.0 - self.servers + 1);
            Box::new((operation.clone(), process, Response::Unknown))
        });
        let parent = caller.map(|caller| caller.span);
        self.enter(operation.function.clone(), SpanRole::Client, parent, 0).operation = recorded;
        self.event(RecordedKind::Invoke, 0, EventDetail::Nothing);
        self.step
    }

    /// The step has ended.
    pub(super) fn end(&mut self) {
        while let Some(token) = self.released.pop() {
            let Some(span) = self.open.get_mut(&token) else { continue };
            span.kept = span.kept.saturating_sub(1);
            if span.kept == 0 {
                span.end = wall_clock().max(span.start);
                self.ended.extend(self.open.remove(&token));
            }
        }
    }

    pub(super) fn span_of_step(&self) -> SpanToken {
        SpanToken(self.step)
    }

    pub(super) fn use_span(&mut self, SpanToken(token): SpanToken, what: SpanUse) {
        let span = if token == 0 { None } else { self.open.get_mut(&token) };
        match (span, what) {
            (Some(span), SpanUse::Keep) => span.kept += 1,
            (Some(_), SpanUse::Resume) => {
                self.current = token;
                self.released.push(token);
            }
            (None, SpanUse::Resume) if self.sample < 1.0 => self.current = 0,
            (None, _) => {}
        }
    }

    /// Gives a message its context.
    pub(super) fn send(&mut self, parcel: &mut Parcel) {
        if self.current == 0 {
            return;
        }
        let name = if self.is_complete() { self.name(parcel) } else { "" };
        let event = self.event(RecordedKind::Send, 0, EventDetail::Message(name, parcel.to));
        if self.is_complete() {
            self.carries(Values::of_message(&*self.names, &parcel.frame));
        }
        if let Some(span) = self.open.get(&self.current) {
            let context = envelope::encode(&span.context, "", self.clocks.stamp());
            parcel.context = [&event.to_le_bytes()[..], &[span.hops], &context].concat().into();
        }
    }

    /// Returns the event and the clocks to be saved with the data.
    pub(super) fn persist(&mut self, write: &NewWrite) -> Option<(u64, Stamp)> {
        self.is_complete().then(|| {
            let event = self.event(RecordedKind::Persist, 0, EventDetail::Nothing);
            self.carries(Values::of_write(&*self.names, &write.data));
            self.persists.push_back((write.barrier, event));
            (event, self.clocks.stamp().clone())
        })
    }

    pub(super) fn note(&mut self, note: &Note) {
        if self.current != 0 {
            self.event(RecordedKind::Local, 0, EventDetail::Note(Box::new(note.clone())));
        }
    }

    pub(super) fn complete(&mut self, client: NodeId, outcome: &Response) {
        let Some(spans) = self.operations.remove(&client) else { return };
        for token in &spans {
            self.current = *token;
            self.event(RecordedKind::Complete, 0, EventDetail::Nothing);

            let Some(recorded) = self.open.get_mut(token).and_then(|span| span.operation.as_mut()) else { continue };
            let (operation, _, response) = &mut **recorded;
            *response = match outcome {
                Response::Ok(output) if operation.function == MULTI_GET && *output == TOO_LARGE => Response::Fail,
                _ => outcome.clone(),
            };
        }

        if *outcome == Response::Unknown {
            self.end_session(client);
        }
        // The last one that is released ends first.
        self.released.extend(spans.into_iter().rev());
    }

    pub(super) fn end_session(&mut self, client: NodeId) {
        *self.sessions.entry(client).or_default() += 1;
    }

    /// Hands the spans that have ended to the exporter.
    pub(super) fn flush(&mut self, now: u64) {
        if now.abs_diff(self.swept) > LONGEST / 10 {
            self.swept = now;
            let is_stale = |_: &u64, span: &mut Span| span.kind != SpanRole::Client && span.start + LONGEST < now;
            self.ended.extend(self.open.extract_if(.., is_stale).map(|(_, span)| span));
        }
        if !self.ended.is_empty() {
            self.exporter.push(&mut self.ended);
        }
    }

    /// Records that the server was asked to stop, so that its silence is not taken for a crash.
    pub(super) fn shut_down(&mut self) {
        self.resume_operation(self.me, wall_clock());
        self.enter("shutdown".into(), SpanRole::Internal, None, 0);
        self.note(&Note::new("shutdown", Vec::new()));
        self.end();
    }

    /// Ends all spans, and waits until they are exported.
    pub(super) fn finish(mut self) {
        let now = wall_clock();
        self.ended.extend(self.open.into_values().map(|span| Span { end: now.max(span.start), ..span }));
        self.exporter.push(&mut self.ended);
        self.exporter.finish();
    }
}

/// The operation that a joined command would have been alone.
fn operation_alone(command: &Value) -> ClientOperation {
    match joined::plain_set(command) {
        Some(PlainSet { key, value }) => ClientOperation::new("put", key.clone(), value.clone()),
        None => ClientOperation::new(EXEC, None, Value::list([command.clone()])),
    }
}

/// The wall clock in nanoseconds since 1970.
pub(super) fn wall_clock() -> u64 {
    SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).map_or(0, |since| since.as_nanos() as u64)
}
