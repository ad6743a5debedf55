//! Versions of a key: which one is newer, which ones are concurrent, and what a client has seen.

use crate::algorithms::common::{Datum, Item};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Identifies a version and orders all versions of a register: a Lamport clock, and the write that it belongs to. No two
/// writes share a stamp.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Stamp {
    /// Higher than all clocks that the writer had seen.
    pub clock: u64,
    pub client: u64,
    pub request: u64,
}

/// A vector clock: by client, its last write that is included.
pub type Vector = BTreeMap<u64, u64>;

/// What a write causally depends on: by key, the newest version that happened before it.
pub type Past = BTreeMap<String, Stamp>;

/// The value of a version.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Content {
    /// The value of a register; nil is a tombstone, which says that the key was deleted.
    Register(Datum),
    /// The items of a cart.
    Cart(BTreeSet<Item>),
}

/// A version of a key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Version {
    pub stamp: Stamp,
    /// For keys with siblings: all writes that it includes, its own among them. Empty if the last write wins.
    pub vector: Vector,
    /// For registers: what it depends on.
    pub after: Past,
    pub content: Content,
}

impl Version {
    /// Whether nothing of the other version is lost if only this one is kept. The last write wins in a register. A
    /// version of a cart replaces only the versions that it includes.
    pub fn replaces(&self, other: &Self) -> bool {
        if self.vector.is_empty() {
            return self.stamp >= other.stamp;
        }
        self.vector.get(&other.stamp.client).is_some_and(|last| *last >= other.stamp.request)
    }
}

/// The newest version that somebody has seen of a register, or the writes that somebody has seen of a cart.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Seen {
    /// The highest stamp.
    pub stamp: Stamp,
    /// The writes to a cart.
    pub vector: Vector,
}

impl Seen {
    /// Whether this includes everything that the other has seen.
    pub fn covers(&self, other: &Self) -> bool {
        let includes = |(client, last): (&u64, &u64)| self.vector.get(client).is_some_and(|known| known >= last);
        self.stamp >= other.stamp && other.vector.iter().all(includes)
    }

    /// Adds what the other has seen.
    pub fn join(&mut self, other: &Self) {
        self.stamp = self.stamp.max(other.stamp);
        for (client, last) in &other.vector {
            let known = self.vector.entry(*client).or_default();
            *known = (*last).max(*known);
        }
    }
}

/// What a replica has of a key: nothing, one version, or several concurrent ones (siblings), ordered by stamp.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Versions(pub Vec<Version>);

impl Versions {
    /// Adds a version, and removes those that it replaces. Returns whether anything changed.
    pub fn add(&mut self, new: &Version) -> bool {
        if self.0.iter().any(|known| known.replaces(new)) {
            return false;
        }
        self.0.retain(|known| !new.replaces(known));
        let at = self.0.partition_point(|known| known.stamp < new.stamp);
        self.0.insert(at, new.clone());
        true
    }

    /// Adds all versions of another replica. Returns whether anything changed.
    pub fn merge(&mut self, other: &Self) -> bool {
        let mut changed = false;
        for version in &other.0 {
            changed |= self.add(version);
        }
        changed
    }

    /// What a client has seen that reads these versions.
    pub fn seen(&self) -> Seen {
        let mut seen = Seen::default();
        for version in &self.0 {
            seen.join(&Seen { stamp: version.stamp, vector: version.vector.clone() });
        }
        seen
    }

    /// The value of a register.
    pub fn register(&self) -> Datum {
        match self.0.last().map(|version| &version.content) {
            Some(Content::Register(datum)) => datum.clone(),
            _ => Datum::Nil,
        }
    }

    /// The items of a cart: the custom merge of its siblings is their union.
    pub fn items(&self) -> BTreeSet<Item> {
        let of = |version: &Version| match &version.content {
            Content::Cart(items) => items.clone(),
            Content::Register(_) => BTreeSet::new(),
        };
        self.0.iter().flat_map(of).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::Random;

    fn cart(client: u64, request: u64, seen: &Versions, item: i64) -> Version {
        let mut vector = seen.seen().vector;
        vector.insert(client, request);
        let mut items = seen.items();
        items.insert(Item::Int(item));
        let clock = seen.seen().stamp.clock + 1;
        Version { stamp: Stamp { clock, client, request }, vector, after: Past::new(), content: Content::Cart(items) }
    }

    /// Replicas that receive the same versions in any order are equal, and no item is lost.
    #[test]
    fn replicas_converge_in_any_order() {
        for seed in 0..200 {
            let mut random = Random::new(seed);
            let mut replicas = vec![Versions::default(); 3];
            let mut all = Vec::new();
            for request in 1..=12 {
                let client = random.below(3);
                let at = random.below(3) as usize;
                // A client includes its own earlier writes, as its later ones replace them.
                let mut known = replicas[at].clone();
                all.iter().filter(|of: &&Version| of.stamp.client == client).for_each(|own| {
                    known.add(own);
                });
                let new = cart(client, request, &known, request as i64);
                replicas[at].add(&new);
                all.push(new);
            }
            for replica in &mut replicas {
                random.shuffle(&mut all);
                all.iter().for_each(|version| {
                    replica.add(version);
                });
            }
            assert_eq!(replicas[0], replicas[1], "seed {seed}");
            assert_eq!(replicas[1], replicas[2], "seed {seed}");
            assert_eq!(replicas[0].items(), (1..=12).map(Item::Int).collect(), "seed {seed}");
        }
    }

    #[test]
    fn the_last_write_wins_in_a_register() {
        let write = |clock, client, value| Version {
            stamp: Stamp { clock, client, request: 1 },
            vector: Vector::new(),
            after: Past::new(),
            content: Content::Register(Datum::Int(value)),
        };
        let mut versions = Versions::default();
        assert!(versions.add(&write(2, 1, 5)));
        assert!(!versions.add(&write(1, 9, 6)));
        assert_eq!(versions.register(), Datum::Int(5));
        assert!(versions.add(&write(2, 2, 7)));
        assert_eq!((versions.register(), versions.0.len()), (Datum::Int(7), 1));
    }
}
