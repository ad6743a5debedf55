//! The vector clock of Fidge (1988) and Mattern (1989).

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Borrow;
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt;

/// For each process, the number of its events that are known. A process without an entry counts as zero.
///
/// Clocks are partially ordered: `a < b` if the event of `a` happens before that of `b`, and `partial_cmp` is `None` if the two
/// are concurrent. A clock is serialized as a map from processes to counts.
#[derive(Clone)]
pub struct VectorClock<P> {
    /// Ascending by process. Traces have a clock for each event, and a tree would take several times the memory.
    entries: Vec<(P, u64)>,
}

impl<P> VectorClock<P> {
    /// The clock before any event.
    pub const fn new() -> Self {
        Self { entries: Vec::new() }
    }

    /// The entries, ascending by process. A zero is among them only if the clock was built with it.
    pub fn iter(&self) -> impl Iterator<Item = (&P, u64)> {
        self.entries.iter().map(|(process, count)| (process, *count))
    }
}

impl<P: Ord> VectorClock<P> {
    /// The number of known events of a process.
    pub fn get<Q: Ord + ?Sized>(&self, process: &Q) -> u64
    where
        P: Borrow<Q>,
    {
        let found = self.entries.binary_search_by(|(known, _)| known.borrow().cmp(process));
        found.map_or(0, |at| self.entries[at].1)
    }

    /// Counts an event of a process, and returns its number.
    pub fn tick(&mut self, process: P) -> u64 {
        let count = self.entry(process);
        *count = count.saturating_add(1);
        *count
    }

    /// Adds what another clock knows, by taking the maximum of each entry. A receiver does this before it ticks.
    pub fn merge(&mut self, other: &Self)
    where
        P: Clone,
    {
        for (process, theirs) in other.iter() {
            if theirs > self.get(process) {
                *self.entry(process.clone()) = theirs;
            }
        }
    }

    fn entry(&mut self, process: P) -> &mut u64 {
        let at = self.entries.partition_point(|(known, _)| *known < process);
        if self.entries.get(at).is_none_or(|(known, _)| *known != process) {
            self.entries.insert(at, (process, 0));
        }
        &mut self.entries[at].1
    }

    fn is_within(&self, other: &Self) -> bool {
        self.iter().all(|(process, count)| count <= other.get(process))
    }
}

impl<P> Default for VectorClock<P> {
    fn default() -> Self {
        Self::new()
    }
}

impl<P: Ord> PartialEq for VectorClock<P> {
    fn eq(&self, other: &Self) -> bool {
        self.is_within(other) && other.is_within(self)
    }
}

impl<P: Ord> Eq for VectorClock<P> {}

impl<P: Ord> PartialOrd for VectorClock<P> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        match (self.is_within(other), other.is_within(self)) {
            (true, true) => Some(Ordering::Equal),
            (true, false) => Some(Ordering::Less),
            (false, true) => Some(Ordering::Greater),
            (false, false) => None,
        }
    }
}

/// If a process occurs more than once, its last count applies, as in a map.
impl<P: Ord> FromIterator<(P, u64)> for VectorClock<P> {
    fn from_iter<I: IntoIterator<Item = (P, u64)>>(entries: I) -> Self {
        Self { entries: BTreeMap::from_iter(entries).into_iter().collect() }
    }
}

impl<P: fmt::Debug> fmt::Debug for VectorClock<P> {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.debug_map().entries(self.iter()).finish()
    }
}

impl<P: Serialize> Serialize for VectorClock<P> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.iter())
    }
}

impl<'de, P: Ord + Deserialize<'de>> Deserialize<'de> for VectorClock<P> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Self { entries: BTreeMap::deserialize(deserializer)?.into_iter().collect() })
    }
}
