//! What happened to the servers of a cluster: their roles and their faults.

use super::{Confidence, Evidence, SpanRef};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The servers of a run. Times are nanoseconds since the Unix epoch, on the clock of the clients.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ServerAccount {
    /// The time of the first event.
    pub start_ns: u64,
    /// The time of the last event.
    pub end_ns: u64,
    /// How far the clocks were apart, according to the messages.
    pub clock_spread_ns: u64,
    /// The longest time that a message was in transit, if exact events show it. A lost one counts until the end of the run.
    #[serde(default)]
    pub longest_transit_ns: Option<u64>,
    /// The servers, by name.
    pub lanes: Vec<ServerLane>,
    /// Their faults; those that harmed the most operations come first.
    pub faults: Vec<ServerFault>,
    /// The services that call the operations.
    pub clients: Vec<String>,
    /// The names of the root spans that servers begin on their own, as for a timer. Only traces with operations tell.
    pub background: Vec<String>,
    /// The operations in which a server waits for others, if exact events show it.
    #[serde(default)]
    pub coordinated: Vec<CoordinatedOperation>,
    /// For equal parts of the run: the duration of the slowest operation that began in each; 0 if none did.
    pub slowest_ns: Vec<u64>,
}

/// An operation in which a server waits for others.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct CoordinatedOperation {
    /// The service of the server.
    pub service: String,
    /// The name of the spans.
    pub operation: String,
    /// The longest time that one of them took apart from that wait.
    pub longest_work_ns: u64,
}

/// A server and its role.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ServerLane {
    /// Its service.
    pub service: String,
    /// Its name.
    pub instance: String,
    /// The median time that messages to it took.
    pub transit_ns: u64,
    /// When it acted as the leader.
    pub leads: Vec<Tenure>,
}

/// The time from the election of a server until it stepped down or stopped.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Tenure {
    /// When it began.
    pub start_ns: u64,
    /// When it ended.
    pub end_ns: u64,
}

/// One fault of one server.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ServerFault {
    /// The server; null if either end of the affected links may be at fault.
    pub instance: Option<String>,
    /// The servers at the other ends of the affected links; without an `instance`, at both ends.
    pub peers: Vec<String>,
    /// `down`, `paused`, `cut-off`, `lossy-link`, `slow`, `slow-link` or `slow-disk`.
    pub fault: String,
    /// When it was first seen.
    pub start_ns: u64,
    /// When it was last seen; null if it lasts until the records end.
    pub end_ns: Option<u64>,
    /// It is high only with exact events.
    pub confidence: Confidence,
    /// What happened, as a sentence.
    pub title: String,
    /// What shows it, as a sentence.
    pub observation: String,
    /// What followed for the cluster and its clients, as a sentence; empty if the traces do not tell.
    pub consequence: String,
    /// The number of operations that failed or were slow because of it.
    pub harmed: u64,
    /// The number of affected messages or writes.
    pub affected: u64,
    /// The service of the server.
    pub service: String,
    /// A span that shows it.
    pub example: SpanRef,
    /// The numbers behind it.
    pub evidence: Vec<Evidence>,
}
