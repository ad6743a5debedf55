//! The anomalies that were found, as data: reads that no order explains, and cycles of dependencies.

use super::levels::{Anomaly, LevelScope};

/// A read or write that is wrong in every order of the transactions.
#[derive(Clone, Copy, Debug)]
pub(super) struct Finding {
    pub(super) transaction: u32,
    pub(super) oddity: Oddity,
}

/// The kind of error. Values are given by their numbers, as in the steps.
#[derive(Clone, Copy, Debug)]
pub(super) enum Oddity {
    /// It read this although it had just written `own`.
    Internal { key: u32, value: u32, own: u32 },
    /// It read its own version before it wrote it.
    Future { version: u32 },
    /// It read two versions of a key.
    Unrepeatable { first: u32, second: u32 },
    /// It read a version of an aborted transaction.
    Aborted { version: u32 },
    /// It read a version that its writer replaced.
    Intermediate { version: u32 },
    /// It read a version that was never written.
    Unwritten { key: u32, value: u32 },
    /// It read an element twice.
    Duplicate { key: u32, value: u32 },
    /// Its read of a list and that of another transaction contradict each other.
    Incompatible { key: u32, other: u32 },
    /// It read `version` without `missing`, which the same transaction had appended before.
    Torn { version: u32, missing: u32 },
    /// It appended `version` to a list that contained an element of an aborted transaction.
    DirtyUpdate { aborted: u32, version: u32 },
    /// It and another transaction both replaced this version.
    LostUpdate { other: u32, version: u32 },
}

impl Oddity {
    pub(super) fn anomaly(&self) -> Anomaly {
        match self {
            Self::Internal { .. } => Anomaly::Internal,
            Self::Future { .. } => Anomaly::FutureRead,
            Self::Unrepeatable { .. } => Anomaly::NonRepeatableRead,
            Self::Aborted { .. } => Anomaly::G1a,
            Self::Intermediate { .. } => Anomaly::G1b,
            Self::Unwritten { .. } => Anomaly::UnwrittenRead,
            Self::Duplicate { .. } => Anomaly::DuplicateElements,
            Self::Incompatible { .. } | Self::Torn { .. } => Anomaly::IncompatibleOrder,
            Self::DirtyUpdate { .. } => Anomaly::DirtyUpdate,
            Self::LostUpdate { .. } => Anomaly::LostUpdate,
        }
    }
}

/// Why one transaction is before another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Relation {
    /// The second one wrote a later version of a key.
    Ww { first: u32, second: u32 },
    /// The second one read what the first one wrote.
    Wr { version: u32 },
    /// The first one read a version, and the second one wrote a later one.
    Rw { read: u32, later: u32 },
    /// `witness` saw the first one's write of a key, but read the second one's write, so the second write was later.
    Seen { witness: u32, first: u32, second: u32 },
    /// One session ran the first one before the second one.
    Session,
    /// The first one returned before the second one was called.
    Time,
}

/// One edge of a cycle.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Link {
    /// The first transaction (the index of its operation).
    pub(super) from: u32,
    /// The second one, which the next link starts from.
    pub(super) to: u32,
    /// Why they are in this order.
    pub(super) relation: Relation,
}

/// A cycle of transactions, each before the next, the last before the first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Cycle {
    /// The anomaly.
    pub(super) anomaly: Anomaly,
    /// The orders that it depends on, in addition to dependencies.
    pub(super) scope: LevelScope,
    /// Its edges, in order.
    pub(super) links: Vec<Link>,
    /// Whether no cycle of this kind has fewer transactions.
    pub(super) minimal: bool,
}
