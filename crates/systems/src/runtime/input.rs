//! What the threads of a server send to its engine.

use crate::algorithms::cache::hits::Hits;
use crate::node::host::Parcel;
use crate::node::{ClientOperation, LogStatus, NodeId, Response};
use crate::trace_context::TraceParent;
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

/// An operation for a client of this process, which has no other.
pub(super) struct Call {
    pub(super) slot: u16,
    /// Whether a new client takes the slot over, which knows nothing of the last one.
    pub(super) is_new: bool,
    pub(super) operation: ClientOperation,
    /// The caller's span.
    pub(super) parent: Option<TraceParent>,
    /// Gets `None` if the client refuses the operation at once.
    pub(super) reply: oneshot::Sender<Option<Response>>,
}
