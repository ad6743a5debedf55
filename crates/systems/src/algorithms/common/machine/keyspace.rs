//! Keys with their values and deadlines.
//!
//! The keyspace has no clock. A key is there until a log entry with a later time than its deadline deletes it, so replicas
//! agree on what has expired, and no clock can bring a key back.

use super::super::stream::{Decoder, Encoder, Interruption, Streamed};
use super::kv::Datum;
use super::layered::Layered;
use crate::node::Random;
use crate::node::database::{Commit, Committed, TableVersion};
use serde::de::{Error, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Cow;
use std::fmt;
use std::ops::{Bound, Range};
use std::sync::Arc;

/// Begins the encoding of a keyspace with deadlines, where that of a [`Kv`](super::Kv) has its number of keys.
const HAS_DEADLINES: u64 = u64::MAX;
/// The length of a deadline in hexadecimal digits.
const DEADLINE_DIGITS: usize = 16;

/// Without deadlines, it has the bytes and the `Debug` text of a [`Kv`](super::Kv). A clone takes constant time.
#[derive(Clone, Default)]
pub struct Keyspace {
    values: Layered<Datum, 'v'>,
    /// The last millisecond of each key that expires, counted from 1970.
    deadlines: Layered<u64, 'd'>,
    /// The same deadlines in their order; see [`deadline_key`].
    by_deadline: Layered<u64, 't'>,
    /// No deadline is earlier. Every request looks for overdue keys, and this spares most of them the search.
    earliest_ms: u64,
    /// The id of its table, once it has been committed to a database.
    table: Option<u64>,
}

fn deadline_key(deadline_ms: u64, key: &str) -> String {
    format!("{deadline_ms:0DEADLINE_DIGITS$x}{key}")
}

impl Keyspace {
    pub(crate) fn keys(&self) -> impl Iterator<Item = String> {
        self.values.rows(Bound::Unbounded).map(|(key, _)| key.into_owned())
    }

    pub(super) fn key_count(&self) -> usize {
        self.values.len()
    }

    pub(crate) fn get(&self, key: &str) -> Datum {
        self.find(key).map(Cow::into_owned).unwrap_or_default()
    }

    pub(super) fn find(&self, key: &str) -> Option<Cow<'_, Datum>> {
        self.values.get(key)
    }

    /// Sets a value that does not expire.
    pub(super) fn put(&mut self, key: &str, value: &Datum) {
        self.update(key, value);
        self.persist(key);
    }

    /// Sets a value, and keeps the key's deadline.
    pub(super) fn update(&mut self, key: &str, value: &Datum) {
        self.values.insert(key.to_owned(), value.clone());
    }

    pub(super) fn append(&mut self, key: &str, text: &str) {
        match self.values.get_to_extend(key, text.len()) {
            Some(Datum::Text(known)) => known.push_str(text),
            _ => self.values.insert(key.to_owned(), Datum::Text(text.to_owned())),
        }
    }

    pub(super) fn delete(&mut self, key: &str) {
        self.values.remove(key);
        self.persist(key);
    }

    /// The key keeps its deadline, since clients increment and append by compare-and-set.
    pub(super) fn cas(&mut self, key: &str, old: &Datum, new: &Datum) -> bool {
        let swaps = self.find(key).as_deref().unwrap_or(&Datum::Nil) == old;
        if swaps && *new == Datum::Nil {
            self.delete(key);
        } else if swaps {
            self.update(key, new);
        }
        swaps
    }

    pub(super) fn deadline(&self, key: &str) -> Option<u64> {
        self.deadlines.get(key).map(Cow::into_owned)
    }

    pub(super) fn set_deadline(&mut self, key: &str, deadline_ms: u64) {
        self.persist(key);
        self.deadlines.insert(key.to_owned(), deadline_ms);
        self.by_deadline.insert(deadline_key(deadline_ms, key), deadline_ms);
        self.earliest_ms = self.earliest_ms.min(deadline_ms);
    }

    /// Removes the deadline of a key. Returns whether it had one.
    pub(super) fn persist(&mut self, key: &str) -> bool {
        let Some(deadline) = self.deadline(key) else { return false };
        self.deadlines.remove(key);
        self.by_deadline.remove(&deadline_key(deadline, key));
        true
    }

    fn next_deadline(&self, from_ms: u64) -> Option<u64> {
        let start = deadline_key(from_ms.max(self.earliest_ms), "");
        self.by_deadline.rows(Bound::Included(&start)).next().map(|(_, deadline)| *deadline)
    }

    fn may_be_overdue(&self, now_ms: u64) -> bool {
        self.earliest_ms < now_ms && self.deadlines.len() > 0
    }

    pub(super) fn has_deadline_in(&self, period_ms: &Range<u64>) -> bool {
        self.may_be_overdue(period_ms.end)
            && self.next_deadline(period_ms.start).is_some_and(|next| next < period_ms.end)
    }

    pub(crate) fn is_overdue(&self, key: &str, now_ms: u64) -> bool {
        self.deadline(key).is_some_and(|deadline| deadline < now_ms)
    }

    /// The keys whose deadlines have passed at this time.
    pub(super) fn overdue(&self, now_ms: u64) -> Vec<String> {
        if !self.may_be_overdue(now_ms) {
            return Vec::new();
        }

        let start = deadline_key(self.earliest_ms, "");
        let passed = self.by_deadline.rows(Bound::Included(&start)).take_while(|(_, deadline)| **deadline < now_ms);
        passed.map(|(key, _)| key[DEADLINE_DIGITS..].to_owned()).collect()
    }

    pub(super) fn delete_overdue(&mut self, now_ms: u64) {
        if self.may_be_overdue(now_ms) {
            self.overdue(now_ms).iter().for_each(|key| self.delete(key));
            self.earliest_ms = self.next_deadline(now_ms).unwrap_or(u64::MAX);
        }
    }
}

/// The keyspace in a database.
impl Keyspace {
    pub(crate) fn stored_in(table: &Arc<dyn TableVersion>) -> Self {
        Self {
            values: Layered::stored_in(table),
            deadlines: Layered::stored_in(table),
            by_deadline: Layered::stored_in(table),
            earliest_ms: 0,
            table: Some(table.id()),
        }
    }

    /// Whether it may have more keys than fit in memory.
    pub(super) fn is_stored(&self) -> bool {
        self.table.is_some()
    }

    /// The memory that the changes since the last commit need.
    pub(crate) fn changed_bytes(&self) -> usize {
        self.values.changed_bytes() + self.deadlines.changed_bytes() + self.by_deadline.changed_bytes()
    }

    /// Returns the commit of all changes since the last one. They stay in memory until it is done.
    pub(crate) fn freeze(&mut self, random: &mut Random) -> Commit {
        let committed = Committed::default();
        let values = self.values.freeze(&committed);
        let deadlines = self.deadlines.freeze(&committed);
        let by_deadline = self.by_deadline.freeze(&committed);

        let changes = Box::new(move || {
            let mut changes = Vec::new();
            values(&mut changes);
            deadlines(&mut changes);
            by_deadline(&mut changes);
            changes
        });
        Commit { table: *self.table.get_or_insert_with(|| random.next()), changes, root: None, committed }
    }

    /// Frees the changes that are on disk by now.
    pub(crate) fn release_committed(&mut self) {
        self.values.release_committed();
        self.deadlines.release_committed();
        self.by_deadline.release_committed();
    }
}

impl PartialEq for Keyspace {
    fn eq(&self, other: &Self) -> bool {
        self.values == other.values && self.deadlines == other.deadlines
    }
}

impl Eq for Keyspace {}

impl fmt::Debug for Keyspace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Kv").field(&self.values).finish()?;
        if self.deadlines.len() == 0 {
            return Ok(());
        }
        f.write_str(", ")?;
        self.deadlines.fmt(f)
    }
}

impl Streamed for Keyspace {
    fn encode(&self, out: &mut Encoder) {
        if self.deadlines.len() == 0 {
            return self.values.encode(out);
        }
        out.field(&HAS_DEADLINES);
        self.values.encode(out);
        self.deadlines.encode(out);
    }

    fn decode(&mut self, input: &mut Decoder) -> Result<(), Interruption> {
        let has_deadlines = input.marker(HAS_DEADLINES)?;
        input.rows(|key, value| self.values.insert(key, value))?;
        if has_deadlines {
            input.rows(|key, deadline| self.set_deadline(&key, deadline))?;
        }
        Ok(())
    }
}

impl Serialize for Keyspace {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.deadlines.len() == 0 {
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
        let first: u64 = next_part(&mut parts)?;
        let length = if first == HAS_DEADLINES { next_part(&mut parts)? } else { first };
        for _ in 0..length {
            let (key, value) = next_part(&mut parts)?;
            keyspace.values.insert(key, value);
        }

        let deadlines: Vec<(&str, u64)> = if first == HAS_DEADLINES { next_part(&mut parts)? } else { Vec::new() };
        for (key, deadline) in deadlines {
            keyspace.set_deadline(key, deadline);
        }
        Ok(keyspace)
    }
}

fn next_part<'de, A: SeqAccess<'de>, T: Deserialize<'de>>(parts: &mut A) -> Result<T, A::Error> {
    parts.next_element()?.ok_or_else(|| A::Error::custom("truncated keyspace"))
}
