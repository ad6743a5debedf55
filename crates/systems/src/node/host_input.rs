//! What a host gives to a node.

use super::record::RecordedId;
use super::{Barrier, Bytes, ClientOperation, NodeId, Stamp, Timer};
use std::sync::Arc;

/// Identifies a persist among those of all nodes, from 1; 0 means none.
pub type PersistId = u32;

/// An input for a node, from its environment.
#[derive(Debug)]
pub enum HostInput {
    /// The node starts with the data on its disk.
    Start(DiskContents),
    /// A message arrives.
    Message(Parcel),
    /// The time of a timer has come. The host ignores it if the timer has been canceled or set again, with another number.
    Timer { timer: Timer, number: u64 },
    /// A client calls an operation, as this process of the history; see `Host::call`.
    Invoke { operation: ClientOperation, process: String },
    /// Everything up to this barrier is durable.
    Durable(Barrier),
    /// A write failed. It is unknown which data after the last durable barrier is on disk, and a failed fsync must not be
    /// retried (see "fsyncgate", 2018): the node halts.
    DiskFailed(Barrier),
    /// A blob was read.
    Blob { name: String, bytes: Option<Vec<u8>> },
}

/// The data that a node reads when it starts.
#[derive(Debug, Default)]
pub struct DiskContents {
    /// All frames on disk, concatenated.
    pub log: Vec<u8>,
    /// The number of these bytes that were durable before the start.
    pub durable: usize,
    /// The names of the blobs.
    pub blobs: Vec<String>,
    /// The last persist that is at least partly readable.
    pub persist: PersistId,
    /// The node's own logical clocks at that persist.
    pub stamp: Option<Arc<Stamp>>,
}

/// A message in transit.
#[derive(Clone, Debug)]
pub struct Parcel {
    pub from: NodeId,
    pub to: NodeId,
    /// The name of the message; empty unless the run is recorded, or the environment needs it.
    pub name: &'static str,
    /// See [`envelope`](super::envelope); empty if the run is not recorded.
    pub context: Bytes,
    /// The message.
    pub frame: Bytes,
    /// When it was sent, in true time.
    pub sent_ns: u64,
    /// The recorded event; 0 if the run is not recorded.
    pub sent: RecordedId,
}
