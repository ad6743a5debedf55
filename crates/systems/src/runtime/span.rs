//! A span of a server, as it waits for its export.

use crate::node::record::{EventDetail, RecordedKind, SpanRole};
use crate::node::{ClientOperation, Response, Stamp};
use causet_traces::trace_context::TraceParent;
use std::borrow::Cow;

/// The bits of a lane that are the number of its server. The others are its incarnation.
pub(super) const SERVER_BITS: u32 = 6;

/// An event in a span.
pub(super) struct Event {
    pub(super) kind: RecordedKind,
    pub(super) time: u64,
    pub(super) about: EventDetail,
    /// In a complete recording: its id, its position in the lane, the id of its peer or 0, and its clocks.
    pub(super) exact: Option<(u64, u64, u64, Stamp)>,
    /// In a complete recording: the values of clients that its message or its write carries.
    pub(super) values: String,
}

/// A span.
pub(super) struct Span {
    pub(super) context: TraceParent,
    pub(super) parent: u64,
    pub(super) link: Option<TraceParent>,
    pub(super) name: Cow<'static, str>,
    pub(super) kind: SpanRole,
    pub(super) start: u64,
    pub(super) end: u64,
    pub(super) events: Vec<Event>,
    /// In a sampled recording: the clocks at its start.
    pub(super) stamp: Option<Stamp>,
    /// The operation that it records, with its process and its response.
    pub(super) operation: Option<Box<(ClientOperation, String, Response)>>,
    pub(super) hops: u8,
    /// How often it is kept open.
    pub(super) kept: u32,
}
