//! The names of anomalies.

use crate::history::Value;

/// The kinds of steps that are anomalies under their own name.
const INVARIANTS: [&str; 35] = [
    "duplicate",
    "diverged",
    "unavailable",
    "non-monotonic",
    "out-of-bounds",
    "wrong-sum",
    "wrong-total",
    "negative-balance",
    "nil-balance",
    "inconsistent-offsets",
    "nonmonotonic-send",
    "nonmonotonic-poll",
    "poll-skip",
    "stale-revision",
    "revision-reused",
    "future-revision",
    "revision-gap",
    "wrong-revision",
    "missed-write",
    "wrong-read",
    "wrong-count",
    "wrong-branch",
    "wrong-error",
    "no-lease",
    "compacted",
    "watch-order",
    "watch-duplicate",
    "watch-gap",
    "watch-split",
    "watch-filter",
    "watch-event",
    "watch-previous",
    "future-read",
    "failed-recovery",
    "unsynced-write",
];

/// What went wrong in a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnomalyName<'a> {
    /// A read returned a value that had been replaced before it was called.
    StaleRead,
    /// An acknowledged write is missing from a read, and no later read has it.
    LostWrite,
    /// Two conditional writes replaced the same value.
    LostUpdate,
    /// A read returned a value that no operation had written.
    UnwrittenRead,
    /// A read returned a value that only a failed operation had written.
    AbortedRead,
    /// A value left a queue or stack more often than it entered.
    DuplicateDelivery,
    /// Two processes held a lock at the same time.
    TwoLockHolders,
    /// No other name fits.
    NoValidOrder,
    /// An anomaly of transactions, or a broken invariant, by its id.
    Other(&'a str),
}

impl<'a> AnomalyName<'a> {
    const COMMON: [Self; 8] = [
        Self::StaleRead,
        Self::LostWrite,
        Self::LostUpdate,
        Self::UnwrittenRead,
        Self::AbortedRead,
        Self::DuplicateDelivery,
        Self::TwoLockHolders,
        Self::NoValidOrder,
    ];

    /// The name in JSON, baselines and suppressions.
    pub fn id(self) -> &'a str {
        match self {
            Self::StaleRead => "stale-read",
            Self::LostWrite => "lost-write",
            Self::LostUpdate => "lost-update",
            Self::UnwrittenRead => "unwritten-read",
            Self::AbortedRead => "aborted-read",
            Self::DuplicateDelivery => "duplicate-delivery",
            Self::TwoLockHolders => "two-lock-holders",
            Self::NoValidOrder => "no-valid-order",
            Self::Other(id) => id,
        }
    }

    /// The ids of all anomalies but those of transactions.
    pub(crate) fn ids_of_operations() -> impl Iterator<Item = &'a str> + Clone {
        Self::COMMON.map(Self::id).into_iter().chain(INVARIANTS)
    }

    pub(crate) fn with_id(id: &'a str) -> Self {
        Self::COMMON.into_iter().find(|anomaly| anomaly.id() == id).unwrap_or(Self::Other(id))
    }

    /// The anomaly that a step states if an argument begins with it.
    pub fn of_step(kind: &'a str) -> Option<Self> {
        match kind {
            "stale" | "replaced" => Some(Self::StaleRead),
            "lost" => Some(Self::LostWrite),
            "never-written" | "unwritten" => Some(Self::UnwrittenRead),
            "read-before-write" => Some(Self::Other("future-read")),
            "G1a" => Some(Self::Other(kind)),
            "recovers" => Some(Self::Other("failed-recovery")),
            "synced-before-ack" => Some(Self::Other("unsynced-write")),
            _ => Self::ids_of_operations().find(|id| *id == kind).map(Self::with_id),
        }
    }

    /// The name in words, with the key unless that is nil: `stale read of "a"`.
    pub fn title(self, key: &Value) -> String {
        let (name, preposition) = match self {
            Self::StaleRead => ("stale read", "of"),
            Self::LostWrite => ("lost write", "to"),
            Self::LostUpdate => ("lost update", "of"),
            Self::UnwrittenRead => ("read of an unwritten value", "from"),
            Self::AbortedRead => ("aborted read", "of"),
            Self::DuplicateDelivery => ("duplicate delivery", "from"),
            Self::TwoLockHolders => ("two lock holders", "of"),
            Self::NoValidOrder => ("no valid order", "for"),
            Self::Other(id) => (id, "in"),
        };
        match key {
            Value::Nil => name.to_owned(),
            // "stale read of 3" would read as the value.
            Value::Int(_) => format!("{name} {preposition} key {key}"),
            _ => format!("{name} {preposition} {key}"),
        }
    }
}
