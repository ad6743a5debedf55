//! Keys with their values and deadlines.
//!
//! The keyspace has no clock. A key is there until a log entry with a later time than its deadline deletes it, so replicas
//! agree on what has expired, and no clock can bring a key back.

use super::kv::{Datum, Kv};
use rpds::{RedBlackTreeMapSync, RedBlackTreeSetSync};
use serde::de::{Error, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;

/// Begins the encoding of a keyspace with deadlines, where that of a [`Kv`] has its number of keys.
const HAS_DEADLINES: u64 = u64::MAX;

/// Without deadlines, it has the bytes and the `Debug` text of a [`Kv`]. A clone takes constant time.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Keyspace {
    values: Kv,
    /// The last millisecond of each key that expires, counted from 1970.
    deadlines: RedBlackTreeMapSync<String, u64>,
    by_deadline: RedBlackTreeSetSync<(u64, String)>,
}

impl Keyspace {
    pub(crate) fn rows(&self) -> impl Iterator<Item = (&String, &Datum)> {
        self.values.rows()
    }

    pub(crate) fn get(&self, key: &str) -> Datum {
        self.values.get(key)
    }

    pub(super) fn values(&self) -> &Kv {
        &self.values
    }

    /// Sets a value that does not expire.
    pub(super) fn put(&mut self, key: &str, value: &Datum) {
        self.values.put(key, value);
        self.persist(key);
    }

    /// Sets a value, and keeps the key's deadline.
    pub(super) fn update(&mut self, key: &str, value: &Datum) {
        self.values.put(key, value);
    }

    pub(super) fn append(&mut self, key: &str, text: &str) {
        self.values.append(key, text);
    }

    pub(super) fn delete(&mut self, key: &str) {
        self.values.delete(key);
        self.persist(key);
    }

    /// The key keeps its deadline, since clients increment and append by compare-and-set.
    pub(super) fn cas(&mut self, key: &str, old: &Datum, new: &Datum) -> bool {
        let swaps = self.values.cas(key, old, new);
        if swaps && *new == Datum::Nil {
            self.persist(key);
        }
        swaps
    }

    pub(super) fn deadline(&self, key: &str) -> Option<u64> {
        self.deadlines.get(key).copied()
    }

    pub(super) fn set_deadline(&mut self, key: &str, deadline_ms: u64) {
        self.persist(key);
        self.deadlines.insert_mut(key.to_owned(), deadline_ms);
        self.by_deadline.insert_mut((deadline_ms, key.to_owned()));
    }

    /// Removes the deadline of a key. Returns whether it had one.
    pub(super) fn persist(&mut self, key: &str) -> bool {
        let Some(deadline) = self.deadline(key) else { return false };
        self.deadlines.remove_mut(key);
        self.by_deadline.remove_mut(&(deadline, key.to_owned()))
    }

    /// The earliest deadline from this time on.
    pub(super) fn next_deadline(&self, from_ms: u64) -> Option<u64> {
        // Every read asks for this, and an iterator over the tree allocates.
        let (earliest, _) = self.by_deadline.first()?;
        if *earliest >= from_ms {
            return Some(*earliest);
        }
        self.by_deadline.range((from_ms, String::new())..).next().map(|(deadline, _)| *deadline)
    }

    pub(crate) fn is_overdue(&self, key: &str, now_ms: u64) -> bool {
        self.deadline(key).is_some_and(|deadline| deadline < now_ms)
    }

    /// The keys whose deadlines have passed at this time.
    pub(super) fn overdue(&self, now_ms: u64) -> Vec<String> {
        let passed = self.by_deadline.iter().take_while(|(deadline, _)| *deadline < now_ms);
        passed.map(|(_, key)| key.clone()).collect()
    }
}

impl fmt::Debug for Keyspace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.values.fmt(f)?;
        if self.deadlines.is_empty() {
            return Ok(());
        }
        f.write_str(", ")?;
        f.debug_map().entries(self.deadlines.iter()).finish()
    }
}

impl Serialize for Keyspace {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.deadlines.is_empty() {
            return self.values.serialize(serializer);
        }
        (HAS_DEADLINES, &self.values, &self.deadlines).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Keyspace {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // In postcard, a map is its length and its pairs, and a tuple is as many values as its reader takes.
        deserializer.deserialize_tuple(usize::MAX, KeyspaceVisitor)
    }
}

struct KeyspaceVisitor;

impl<'de> Visitor<'de> for KeyspaceVisitor {
    type Value = Keyspace;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("values, or a marker, values and deadlines")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut parts: A) -> Result<Keyspace, A::Error> {
        let mut keyspace = Keyspace::default();
        let length: u64 = next_part(&mut parts)?;
        if length != HAS_DEADLINES {
            for _ in 0..length {
                let (key, value): (&str, Datum) = next_part(&mut parts)?;
                keyspace.update(key, &value);
            }
            return Ok(keyspace);
        }

        keyspace.values = next_part(&mut parts)?;
        let deadlines: Vec<(&str, u64)> = next_part(&mut parts)?;
        for (key, deadline) in deadlines {
            keyspace.set_deadline(key, deadline);
        }
        Ok(keyspace)
    }
}

fn next_part<'de, A: SeqAccess<'de>, T: Deserialize<'de>>(parts: &mut A) -> Result<T, A::Error> {
    parts.next_element()?.ok_or_else(|| A::Error::custom("truncated keyspace"))
}
