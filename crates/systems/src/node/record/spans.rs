//! The spans of a run, while it is recorded.
//!
//! A client's operation is a CLIENT span at the root of a trace. Each attempt is a CLIENT child of it, and the server's
//! processing of the request is a SERVER child of the attempt. All other spans of a server are in the trace of its
//! incarnation: a CONSUMER span for each message of a peer, linked to the span that sent it, and an INTERNAL span for
//! each timer.
//!
//! A span stays open until everything that began in it has finished: its step, messages that wait for the disk,
//! persists, and requests that get their response later.

use crate::node::envelope::MessageContext;
use crate::node::{ClientOperation, NodeId, Random, Response, Role, SpanToken};
use causet_traces::trace_context::{Flags, TraceParent};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The span kinds of OTLP.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SpanRole {
    /// A timer or another internal activity.
    Internal = 1,
    /// The processing of a client's request.
    Server = 2,
    /// A client's operation, or an attempt of it.
    Client = 3,
    /// The processing of a message from a peer.
    Consumer = 5,
}

/// A recorded span.
#[derive(Clone, Debug)]
pub struct SpanRow {
    /// The trace id.
    pub trace: u128,
    /// The span id.
    pub id: u64,
    /// The parent span; 0 for a root span.
    pub parent: u64,
    /// The `tracestate` of the trace.
    pub state: Arc<str>,
    /// The name.
    pub name: Cow<'static, str>,
    /// The kind.
    pub kind: SpanRole,
    /// The node's incarnation, as an index into the recorder's lanes.
    pub lane: u32,
    /// The start time on the node's own clock.
    pub start: i64,
    /// The end time on the node's own clock.
    pub end: i64,
    /// The span that sent the message, according to the context of the message.
    pub link: Option<TraceParent>,
    /// For an attempt: the server.
    pub server: Option<NodeId>,
    /// For a client's operation: the operation, its process and its response.
    pub operation: Option<Box<(ClientOperation, String, Response)>>,
    /// The number of unfinished activities in this span.
    open: u32,
}

/// The parent of a new span.
#[derive(Clone, Copy)]
enum Parent<'a> {
    /// None: the span begins a trace.
    None,
    Here(SpanToken),
    /// A span of another node, from the context of a message.
    There(&'a MessageContext),
}

#[derive(Clone, Debug, Default)]
struct OfNode {
    lane: u32,
    root: SpanToken,
    operation: SpanToken,
    attempt: SpanToken,
    open: BTreeSet<u32>,
}

/// All spans of a run.
#[derive(Debug)]
pub(in crate::node) struct Spans {
    rows: Vec<SpanRow>,
    nodes: Vec<OfNode>,
    ids: Random,
    /// The `tracestate` of every trace that begins in the run.
    state: Arc<str>,
}

impl Spans {
    pub(super) fn new(nodes: usize, seed: u64) -> Self {
        let (ids, state) = (Random::stream(seed, "ids"), format!("causet=seed:{seed}").into());
        Self { rows: Vec::new(), nodes: vec![OfNode::default(); nodes], ids, state }
    }

    /// The `tracestate` of every trace that begins in the run.
    pub(in crate::node) fn state(&self) -> &str {
        &self.state
    }

    /// The trace context of messages that are sent in a span.
    pub(super) fn context(&self, span: SpanToken) -> Option<(TraceParent, &str)> {
        let row = self.rows.get((span.0 as usize).checked_sub(1)?)?;
        Some((TraceParent { trace_id: row.trace, parent_id: row.id, flags: Flags::SAMPLED }, &row.state))
    }

    pub(super) fn rows(&self) -> &[SpanRow] {
        &self.rows
    }

    fn row(&mut self, span: SpanToken) -> Option<&mut SpanRow> {
        self.rows.get_mut((span.0 as usize).checked_sub(1)?)
    }

    fn begin(
        &mut self,
        node: NodeId,
        name: Cow<'static, str>,
        kind: SpanRole,
        parent: Parent<'_>,
        now: i64,
    ) -> SpanToken {
        let id = self.ids.next() | 1;
        let known = match parent {
            Parent::None => None,
            Parent::Here(span) => self.row(span).map(|row| (row.trace, row.id, row.state.clone())),
            Parent::There(context) => {
                let same = *context.state == *self.state;
                let state = if same { self.state.clone() } else { context.state.as_str().into() };
                Some((context.parent.trace_id, context.parent.parent_id, state))
            }
        };
        let (trace, parent, state) = known.unwrap_or_else(|| {
            (u128::from(self.ids.next()) << 64 | u128::from(self.ids.next() | 1), 0, self.state.clone())
        });
        let lane = self.nodes[node.index()].lane;
        let (link, server, operation) = (None, None, None);
        self.rows.push(SpanRow {
            trace,
            id,
            parent,
            state,
            name,
            kind,
            lane,
            start: now,
            end: now,
            link,
            server,
            operation,
            open: 1,
        });
        self.nodes[node.index()].open.insert(self.rows.len() as u32);
        SpanToken(self.rows.len() as u64)
    }

    /// Opens the root span of a new incarnation.
    pub(super) fn root(&mut self, node: NodeId, lane: u32, now: i64) -> SpanToken {
        self.nodes[node.index()] = OfNode { lane, ..OfNode::default() };
        let root = self.begin(node, "incarnation".into(), SpanRole::Internal, Parent::None, now);
        self.nodes[node.index()].root = root;
        root
    }

    /// Opens a span for an internal activity of a server.
    pub(in crate::node) fn internal(&mut self, node: NodeId, name: Cow<'static, str>, now: i64) -> SpanToken {
        let root = self.nodes[node.index()].root;
        self.begin(node, name, SpanRole::Internal, Parent::Here(root), now)
    }

    /// Opens the span in which a server processes a message from a peer or a client.
    pub(in crate::node) fn message(
        &mut self,
        node: NodeId,
        name: &'static str,
        sender: Role,
        from: Option<&MessageContext>,
        now: i64,
    ) -> SpanToken {
        if sender != Role::Server {
            return self.begin(node, name.into(), SpanRole::Server, from.map_or(Parent::None, Parent::There), now);
        }
        let root = self.nodes[node.index()].root;
        let span = self.begin(node, name.into(), SpanRole::Consumer, Parent::Here(root), now);
        if let Some(row) = self.row(span) {
            row.link = from.map(|context| context.parent);
        }
        span
    }

    /// Opens the span of a client's operation.
    pub(in crate::node) fn operation(
        &mut self,
        node: NodeId,
        operation: &ClientOperation,
        process: &str,
        now: i64,
    ) -> SpanToken {
        let span = self.begin(node, operation.function.clone(), SpanRole::Client, Parent::None, now);
        if let Some(row) = self.row(span) {
            row.operation = Some(Box::new((operation.clone(), process.to_owned(), Response::Unknown)));
        }
        let of = &mut self.nodes[node.index()];
        (of.operation, of.attempt) = (span, SpanToken(0));
        span
    }

    /// Opens the span of an attempt at a server.
    pub(in crate::node) fn attempt(&mut self, node: NodeId, server: NodeId, now: i64) -> SpanToken {
        let OfNode { operation, attempt, .. } = self.nodes[node.index()];
        self.done(node, attempt, now);
        let span = self.begin(node, "attempt".into(), SpanRole::Client, Parent::Here(operation), now);
        if let Some(row) = self.row(span) {
            row.server = Some(server);
        }
        self.nodes[node.index()].attempt = span;
        span
    }

    /// Ends the span of a client's operation.
    pub(in crate::node) fn complete(&mut self, node: NodeId, outcome: &Response, now: i64) {
        let OfNode { operation, attempt, .. } = self.nodes[node.index()];
        self.done(node, attempt, now);
        if let Some(row) = self.row(operation)
            && let Some(about) = &mut row.operation
        {
            about.2 = outcome.clone();
        }
        self.done(node, operation, now);
        let of = &mut self.nodes[node.index()];
        (of.operation, of.attempt) = (SpanToken(0), SpanToken(0));
    }

    /// The span to which a client's events currently belong.
    pub(in crate::node) fn of_client(&self, node: NodeId) -> SpanToken {
        let OfNode { root, operation, attempt, .. } = self.nodes[node.index()];
        [attempt, operation, root].into_iter().find(|span| span.0 > 0).unwrap_or_default()
    }

    /// The span of a client's current operation.
    pub(in crate::node) fn operation_of(&self, node: NodeId) -> SpanToken {
        self.nodes[node.index()].operation
    }

    /// Whether a span is open in the current incarnation of a node.
    pub(in crate::node) fn is_open(&self, node: NodeId, span: SpanToken) -> bool {
        self.nodes[node.index()].open.contains(&(span.0 as u32))
    }

    /// Adds an unfinished activity to a span.
    pub(in crate::node) fn hold(&mut self, node: NodeId, span: SpanToken) {
        if let Some(row) = self.row(span) {
            row.open += 1;
            self.nodes[node.index()].open.insert(span.0 as u32);
        }
    }

    /// Finishes an activity of a span; the last one ends the span.
    pub(in crate::node) fn done(&mut self, node: NodeId, span: SpanToken, now: i64) {
        let Some(row) = self.row(span) else { return };
        row.end = row.end.max(now);
        row.open = row.open.saturating_sub(1);
        if row.open == 0 {
            self.nodes[node.index()].open.remove(&(span.0 as u32));
        }
    }

    /// Ends all open spans of a node, after a crash or at the end of the run.
    pub(in crate::node) fn end_all(&mut self, node: NodeId, now: i64) {
        for span in std::mem::take(&mut self.nodes[node.index()].open) {
            let row = &mut self.rows[span as usize - 1];
            row.end = row.end.max(now);
            row.open = 0;
        }
    }
}
