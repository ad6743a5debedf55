//! What the spans of traces mean. The overview, the detectors, `diff`, root causes, `query` and the gate all use these
//! definitions:
//!
//! - A *request* is a trace with the jobs that it causes (`forest`). It has the duration of its root span, and the outcome of its
//!   topmost call.
//! - An *operation* is the spans of one service with one name. Comparisons also separate statements, routes and tasks
//!   (`work.rs`), and peers by their address or service (`identity.rs`).
//! - A *call* is a span whose parent belongs to another process. It takes as long as its client span, and fails if either
//!   end fails (`ends.rs`). [`ServiceGraph`] has the calls between services.
//! - A span *failed* if its status says so, or else its codes or an exception do ([`Failures`]). It is *undecided* if its
//!   fields contradict each other, or if nothing shows that it succeeded (`undecided.rs`).
//! - A call was *answered* if its caller got the reply of that server, even an error response (`replies.rs`).
//! - A span is *awaited* by its parent, by an ancestor, by the spans that share it, or by nobody (`waiters`). A *gap* is a wait during
//!   which no span of the trace runs (`gaps.rs`).
//! - A *job* handles a message, also in a linked trace (`continuations.rs`). A span that only receives or settles messages is no job
//!   (`transport.rs`).
//! - A span may stand for several: after sampling (`sampling.rs`), or as their *summary* (`summaries.rs`). `weights.rs` combines the two.
//! - Spans inside a process are transparent (`reduction.rs`). Each failure, and each stretch of a request's time, belongs to
//!   one of the others (`account.rs`).
//!
//! These are decided once for each class of spans (`classes.rs`), and analyses read them from the table of calls (`table.rs`).

mod account;
mod amounts;
mod blame;
mod call;
mod classes;
mod continuations;
mod conventions;
mod deliveries;
mod devices;
mod endpoint;
mod ends;
mod failure;
mod family;
mod forest;
mod gaps;
mod identity;
mod idle;
mod inner_errors;
mod intended;
mod leads;
mod links;
mod operation;
mod own_work;
mod protocols;
mod reduction;
mod replies;
mod request;
mod responses;
mod retries;
mod sampling;
mod service_graph;
mod shared_errors;
mod summaries;
mod table;
mod timeouts;
mod transport;
pub mod undecided;
mod unread;
mod unserved;
mod waiters;
pub mod waiting;
mod weights;
mod work;

pub use crate::statements::databases::Databases;
pub use account::Account;
pub use amounts::Amounts;
pub use blame::Because;
pub use call::Call;
pub use continuations::LooseEnds;
pub use conventions::Peers;
pub use conventions::remote_address;
pub use deliveries::Attempt;
pub use devices::Devices;
pub use endpoint::Endpoint;
pub use failure::Failures;
pub use forest::{Entries, EntryKind, RequestForest, RequestTree, TreeOrigin};
pub(crate) use gaps::Gaps;
pub use gaps::{Gap, Stretch};
pub use identity::Addresses;
pub use identity::Identity;
pub use links::linked_spans;
pub use operation::Operation;
pub use own_work::OwnWork;
pub use protocols::{grpc_code_named, is_grpc_server_error};
pub use replies::{Missing, Reply};
pub use request::RequestKinds;
pub use sampling::Sampling;
pub use service_graph::{ServiceCalls, ServiceGraph};
pub use summaries::{DurationPart, Summaries, Summary};
pub use timeouts::Departure;
pub use unread::{FieldContent, UnreadFields};
pub use unserved::UnservedCalls;
pub use weights::SpanWeights;
pub use work::Works;

pub use {crate::store::chunks::in_chunks, crate::store::classes::Classes, classes::PerClass, table::CallTable};

#[cfg(test)]
mod tests;

use crate::store::Lists;
use fixedbitset::FixedBitSet;
use std::sync::{Arc, OnceLock};

/// The parent and the children of each span.
#[derive(Clone, Debug, Default)]
pub struct Family {
    /// By span: its parent's position; [`Family::NONE`] if the parent is not in the data.
    parent: Vec<u32>,
    children: Lists<u32>,
    by_trace: Lists<u32>,
    roots: Vec<Option<u32>>,
    /// Spans with the id of an earlier span of their trace, ascending.
    pub(crate) duplicates: Vec<u32>,
    /// Spans that name themselves or a descendant as their parent, ascending.
    pub(crate) circular: Vec<u32>,
    /// In a [reduced](Self::reduced) family: the spans that are no visits or calls. They have a parent, but are nobody's child.
    inner: FixedBitSet,
    /// Only in a family [by waits](Self::by_waits), and in its reduced one.
    waiters: Option<Box<waiters::Waiters>>,
    by_waits: OnceLock<Option<Box<Self>>>,
    links: Arc<OnceLock<links::Links>>,
    continuations: OnceLock<Option<Box<continuations::Continuations>>>,
    forest: OnceLock<Box<RequestForest>>,
    transport: OnceLock<FixedBitSet>,
    receives: OnceLock<FixedBitSet>,
    replies: Arc<replies::Replies>,
    deliveries: OnceLock<deliveries::Deliveries>,
    gaps: OnceLock<Gaps>,
    streams: OnceLock<FixedBitSet>,
    failed: OnceLock<FixedBitSet>,
    addresses: OnceLock<Addresses>,
    works: OnceLock<Works>,
    kinds: OnceLock<RequestKinds>,
    table: OnceLock<CallTable>,
    idle_polls: OnceLock<Vec<bool>>,
    account: OnceLock<Account>,
    devices: OnceLock<Devices>,
    summaries: OnceLock<Summaries>,
}
