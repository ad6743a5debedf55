//! The place where the way of a value ended.

use super::accesses::Access;
use super::clues::Clues;
use super::route::Route;
use super::shared_state::Overwrite;
use causet_execution::disturbances::Disturbance;
use causet_execution::execution::OperationId;
use causet_execution::execution::{EventId, Party};
use causet_report::outcome::{Confidence, Mechanism};

/// The maximum number of additions to a counter that are looked at.
pub(super) const MAX_ADDITIONS: usize = 5_000;

#[derive(Clone, Copy, Default)]
pub(super) enum Place<'c> {
    /// The write took effect again.
    Repeated,
    /// A result has the value of a write that failed.
    Invented,
    /// Two servers handed out the same.
    HandedOutTwice,
    /// The copies of two servers have the same values in different orders.
    OrderedApart,
    /// A node wrote back a state without it.
    Overwritten(Overwrite<'c>),
    /// A service refused it, and the node acknowledged it.
    Refused(&'c Access),
    /// A service answered a read, the first access, from a state before the second one.
    ReadTooEarly(&'c Access, &'c Access),
    /// A node restarted. Before that, it had sent this message without waiting for its disk.
    Crash(&'c Disturbance, Option<EventId>),
    /// The server adds up messages of which so many were lost, from the first of these to the second.
    Shortfall([EventId; 2], usize),
    /// The server adds up messages like this received one, and got so many for so many additions at other servers.
    Surplus(EventId, usize, usize),
    /// It did not reach the node that answered; this was the last attempt.
    Undelivered(Option<EventId>),
    /// It was acknowledged when at most so many of so many servers had it.
    TooFew(usize, usize),
    /// A result showed it before the write had returned.
    ShownEarly,
    /// The node that answered was behind, and others had it.
    Behind,
    /// This server went on in the place of the one that had ordered it, and without it.
    Handover(Party),
    /// The node that answered had it.
    Held,
    /// Another node had it, did not pass it on, and itself answered this read without it.
    Dropped(OperationId),
    /// A transaction is seen in part, or out of order.
    Torn,
    /// The records do not show it.
    #[default]
    Unseen,
}

impl Place<'_> {
    pub(super) fn mechanism(&self) -> Mechanism {
        match self {
            Self::Repeated | Self::Surplus(..) => Mechanism::AppliedTwice,
            Self::Invented | Self::ShownEarly => Mechanism::UncommittedRead,
            Self::HandedOutTwice | Self::OrderedApart => Mechanism::Uncoordinated,
            Self::Overwritten(_) => Mechanism::LostUpdate,
            Self::Refused(_) | Self::TooFew(..) => Mechanism::EarlyAck,
            Self::ReadTooEarly(..) | Self::Behind => Mechanism::UnconfirmedRead,
            Self::Crash(..) => Mechanism::LostInRestart,
            Self::Undelivered(_) | Self::Shortfall(..) => Mechanism::NeverDelivered,
            Self::Held | Self::Dropped(_) => Mechanism::WrongLocalState,
            Self::Handover(_) => Mechanism::LostInHandover,
            Self::Torn => Mechanism::BrokenTransaction,
            Self::Unseen => Mechanism::Unknown,
        }
    }
}

#[derive(Clone, Default)]
pub(super) struct Ending<'c> {
    pub place: Place<'c>,
    pub node: Option<Party>,
    pub confidence: Confidence,
    /// The other operation that it is about.
    pub write: Option<Route>,
}

pub(super) fn at<'c>(clues: &Clues<'_>, place: Place<'c>, node: Option<Party>, confidence: Confidence) -> Ending<'c> {
    Ending { place, node, confidence, write: clues.write.clone() }
}
