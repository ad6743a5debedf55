//! What the threads of a server send to its engine.

use crate::algorithms::cache::hits::Hits;
use crate::node::host::Parcel;
use crate::node::{ClientOperation, LogStatus, NodeId, Response};
use causet_traces::trace_context::TraceParent;
use tokio::sync::oneshot;

/// What sockets bring.
pub(super) enum Input {
    Parcels(Vec<Parcel>),
    Call(Call),
    Standing(oneshot::Sender<Standing>),
}

/// The present roles of the server, and the leader that it knows.
pub(super) struct Standing {
    pub(super) roles: Vec<String>,
    pub(super) leader: Option<NodeId>,
    pub(super) log: Option<LogStatus>,
    /// The voters in its latest configuration, if they can change.
    pub(super) members: Option<Vec<NodeId>>,
    pub(super) hits: Option<Hits>,
}

/// The span from which an operation was called.
#[derive(Clone, Copy)]
pub(super) struct Caller {
    pub(super) span: TraceParent,
    /// Whether the operation is recorded there. HTTP clients send their context unasked, and know nothing of histories.
    pub(super) records_operation: bool,
}

/// An operation for a client of this process, which has no other.
pub(super) struct Call {
    pub(super) slot: u16,
    /// Whether a new client takes the slot over, which knows nothing of the last one.
    pub(super) is_new: bool,
    pub(super) operation: ClientOperation,
    pub(super) parent: Option<Caller>,
    /// Gets `None` if the client refuses the operation at once.
    pub(super) reply: oneshot::Sender<Option<Response>>,
}
