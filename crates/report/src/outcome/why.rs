//! Why a violation happened: the mechanism, the node, the fault, the steps, and the part of the run that shows them.
//!
//! All times are on one clock: that of the history's operations, to which the clocks of the nodes have been aligned.

use super::{Confidence, FaultWindow};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The explanation of one counterexample, or of a violated invariant.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Why {
    /// The input, as in the result.
    pub input: String,
    /// The fingerprint of the counterexample; empty for an invariant.
    pub fingerprint: String,
    /// What kind of mistake the system made.
    pub mechanism: Mechanism,
    /// The node that made it; null unless the steps show it.
    pub node: Option<String>,
    /// The fault that brought it out; null if it is unknown, or if none was needed. Where a test has recorded all its
    /// faults, it is one of these.
    pub fault: Option<FaultWindow>,
    /// Whether the records show that nothing disturbed the operations, so that no fault was needed.
    pub undisturbed: bool,
    /// How well the records support the mechanism and the node. The steps are observations, whatever the confidence.
    pub confidence: Confidence,
    /// What the explanation rests on.
    pub basis: WhyBasis,
    /// The explanation in one sentence.
    pub summary: String,
    /// What happened, in order; at most [`Why::MAX_STEPS`].
    pub steps: Vec<WhyStep>,
    /// The part of the run that the steps are about.
    pub excerpt: RunExcerpt,
    /// The keys whose counterexamples have this mechanism, node and fault; first that of the steps.
    #[serde(default)]
    pub keys: Vec<String>,
    /// The value that was followed; null if the records do not say which messages carry it.
    #[serde(default)]
    pub value: Option<String>,
    /// The nodes that had this value before the wrong result, the earliest first.
    #[serde(default)]
    pub holders: Vec<ValueHolder>,
    /// The faults without which the violation disappears in a replay; null if the run was not replayed.
    #[serde(default)]
    pub needed_faults: Option<Vec<FaultWindow>>,
    /// The server that gave the wrong result, whether it is at fault or not; null if that is not recorded.
    #[serde(default)]
    pub answered_by: Option<String>,
    /// The server that the write in the steps went to; null if there is no such write, or that is not recorded.
    #[serde(default)]
    pub written_at: Option<String>,
    /// The injected fault that was active on these servers between the call of that write and the wrong result; null if none
    /// is recorded.
    #[serde(default)]
    pub fault_between: Option<FaultWindow>,
    /// The step of a server at which the run went wrong; null if the records show none.
    #[serde(default)]
    pub misstep: Option<Misstep>,
}

/// The step of a server at which a run went wrong. The defect may be in an earlier step that misled this server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Misstep {
    /// The invariant that it violated; null if the step is inferred from traces.
    pub invariant: Option<String>,
    /// The step itself.
    pub step: HandlerStep,
    /// The earlier step that it contradicts; null if there is none, as when a server did not wait for a quorum.
    pub against: Option<HandlerStep>,
}

/// What a server did while it handled one input.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HandlerStep {
    /// The server.
    pub node: String,
    /// The name of the message, timer or other input; null if the records have none.
    pub handler: Option<String>,
    /// What the server did, in plain words.
    pub text: String,
    /// When it happened.
    pub time_ns: i64,
    /// The span that shows it; null if there is none.
    pub span_id: Option<String>,
    /// The trace of that span.
    pub trace_id: Option<String>,
}

/// A node that had the value which an explanation follows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ValueHolder {
    /// The name.
    pub node: String,
    /// When it first had the value.
    pub since_ns: i64,
    /// When the value was on its disk; null if the records do not show that.
    pub durable_ns: Option<i64>,
}

impl Why {
    /// The maximum number of steps.
    pub const MAX_STEPS: usize = 7;
}

/// The kinds of mistake that lead to a violation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Mechanism {
    /// A node answered from its own copy without making sure that it was current.
    UnconfirmedRead,
    /// A read returned a write that had not been settled yet.
    UncommittedRead,
    /// A write was acknowledged before enough nodes had it.
    EarlyAck,
    /// One operation took effect more than once.
    AppliedTwice,
    /// A node forgot something when it restarted.
    LostInRestart,
    /// Something was lost when another node took over.
    LostInHandover,
    /// A transaction took effect in part, or was not isolated from another one.
    BrokenTransaction,
    /// A node had received all that it needed, and still gave a wrong answer.
    WrongLocalState,
    /// The records do not tell.
    #[default]
    Unknown,
    /// A node replaced shared state with a copy that lacked a write.
    LostUpdate,
    /// The messages that carried a value to a node were lost and none followed, or none was sent.
    NeverDelivered,
    /// Two nodes each decided alone what must be unique.
    Uncoordinated,
}

words! { Mechanism:
    UnconfirmedRead = "unconfirmed-read", UncommittedRead = "uncommitted-read", EarlyAck = "early-ack",
    AppliedTwice = "applied-twice", LostInRestart = "lost-in-restart", LostInHandover = "lost-in-handover",
    BrokenTransaction = "broken-transaction", WrongLocalState = "wrong-local-state", Unknown = "unknown",
    LostUpdate = "lost-update", NeverDelivered = "never-delivered", Uncoordinated = "uncoordinated",
}

/// The records that an explanation rests on, the poorest first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum WhyBasis {
    /// Only the history: operations, the nodes that clients talked to, and recorded faults.
    #[default]
    History,
    /// Spans with their parents and links.
    Spans,
    /// A journal of all messages.
    Messages,
    /// Spans with exact causal events.
    ExactEvents,
}

words!(WhyBasis: History = "history", Spans = "spans", Messages = "messages", ExactEvents = "exact-events");

/// One step of an explanation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WhyStep {
    /// What happened, in plain words.
    pub text: String,
    /// Where it happened; null if it is no single node.
    pub node: Option<String>,
    /// When it happened; null if the records have no times.
    pub time_ns: Option<i64>,
    /// The span that shows it; null if there is none.
    pub span_id: Option<String>,
    /// The trace of that span.
    pub trace_id: Option<String>,
    /// Index of its event in the excerpt; null if it has none.
    pub event: Option<u32>,
}

/// A part of a run, for a space-time diagram.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RunExcerpt {
    /// The nodes: servers, then clients.
    pub nodes: Vec<ExcerptNode>,
    /// The events in order of time, at most [`RunExcerpt::MAX_EVENTS`]. Steps may be seconds apart, while a message takes
    /// a millisecond.
    pub events: Vec<ExcerptEvent>,
    /// The messages between these events.
    pub messages: Vec<ExcerptMessage>,
    /// The faults in this time, recorded or inferred, at most [`RunExcerpt::MAX_FAULTS`].
    pub faults: Vec<FaultWindow>,
    /// Number of further events between the first and the last one.
    pub omitted_events: u64,
}

impl RunExcerpt {
    /// The maximum number of events.
    pub const MAX_EVENTS: usize = 120;
    /// The maximum number of faults.
    pub const MAX_FAULTS: usize = 12;
}

/// A node in an excerpt.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExcerptNode {
    /// The name.
    pub name: String,
    /// Whether it calls operations.
    pub is_client: bool,
}

/// An event in an excerpt.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExcerptEvent {
    /// Index of its node.
    pub node: u32,
    /// When it happened; if the records have no times, its position in their order.
    pub time_ns: i64,
    /// What happened, in a few words.
    pub label: String,
    /// The span that it belongs to; null if there is none.
    pub span_id: Option<String>,
    /// The trace of that span.
    pub trace_id: Option<String>,
    /// Its `causet.seq`, if it is an exact event.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seq: Option<u64>,
}

/// A message in an excerpt.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExcerptMessage {
    /// Index of the event that sent it.
    pub from: u32,
    /// Index of the event that received it; null if the records have none.
    pub to: Option<u32>,
    /// Index of the node that it was sent to.
    pub to_node: u32,
    /// The name of the message; may be empty.
    pub label: String,
}
