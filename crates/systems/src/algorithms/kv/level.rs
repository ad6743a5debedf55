//! Consistency levels, which clients choose for each operation, and keyspaces, which decide what happens in a partition.

use crate::node::Promise;

/// A consistency level, the strongest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Every operation takes effect at one moment between its call and its return.
    Linearizable,
    /// The same order of all operations for everybody, but a write may return before others see it.
    Sequential,
    /// What a client sees includes everything that happened before it, on any key.
    Causal,
    /// A client sees its own writes, and never goes back on a key.
    Session,
    /// Replicas converge.
    Eventual,
}

impl Level {
    const ALL: [(&'static str, Self); 5] = [
        ("linearizable", Self::Linearizable),
        ("sequential", Self::Sequential),
        ("causal", Self::Causal),
        ("session", Self::Session),
        ("eventual", Self::Eventual),
    ];

    /// The level with this name; an operation without a level has the strongest one.
    pub fn of(name: Option<&str>) -> Option<Self> {
        let Some(name) = name else { return Some(Self::Linearizable) };
        Self::ALL.iter().find(|(known, _)| *known == name).map(|(_, level)| *level)
    }

    /// Whether the level needs quorums that intersect.
    pub fn is_strict(self) -> bool {
        self <= Self::Sequential
    }
}

/// What each level promises.
pub const PROMISES: &[Promise] = &[
    Promise::at("linearizable", "kv", "linearizable"),
    Promise::at("sequential", "kv", "sequential"),
    Promise::at("causal", "kv", "causal-convergence"),
    Promise::at("session", "kv", "read-your-writes"),
    Promise::at("session", "kv", "monotonic-reads"),
    Promise::at("session", "g-set", "read-your-writes"),
    Promise::at("session", "g-set", "monotonic-reads"),
    Promise::at("eventual", "kv", "eventual"),
    Promise::at("eventual", "g-set", "eventual"),
];

/// A group of keys with the same policy. The first letters of a stored key determine its keyspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keyspace {
    /// Registers. Weak levels stay available in a partition: replicas diverge, and converge afterwards (AP).
    Available,
    /// `cp…`: registers and sets. Without a majority of the replicas, all levels refuse operations (CP).
    Consistent,
    /// `cart…`: sets of items. Concurrent versions are kept as siblings, which clients merge (AP).
    Carts,
}

impl Keyspace {
    /// The keyspace of a key.
    pub fn of(key: &str) -> Self {
        if key.starts_with("cart") {
            Self::Carts
        } else if key.starts_with("cp") {
            Self::Consistent
        } else {
            Self::Available
        }
    }
}
