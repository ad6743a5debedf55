//! Keys with their values and deadlines.
//!
//! The keyspace has no clock. A key is there until a log entry with a later time than its deadline deletes it, so replicas
//! agree on what has expired, and no clock can bring a key back.
//!
//! In a database, an entry may delete more keys than one step can. The keyspace then only notes the entry's time, and hides the
//! rows with earlier deadlines until they are swept. No result and no encoding shows them, so each replica sweeps at its own pace,
//! and agrees with those that delete at once.

use super::super::stream::{Chunk, Decoder, Encoder, Interruption, Streamed, bytes_of};
use super::kv::Datum;
use super::layered::{Layered, decode};
use crate::node::Random;
use crate::node::database::{Commit, Committed, TableVersion};
use serde::de::{Error, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Cow;
use std::fmt;
use std::ops::{Bound, Range};
use std::sync::{Arc, OnceLock};

/// Begins the encoding of a keyspace with deadlines, where that of a [`Kv`](super::Kv) has its number of keys.
const HAS_DEADLINES: u64 = u64::MAX;
/// The length of a deadline in hexadecimal digits.
const DEADLINE_DIGITS: usize = 16;
/// How many expired keys one step deletes from a database.
pub(crate) const MAX_DELETIONS: usize = 256;
/// The row with [`ExpiredRows::before_ms`]. No section begins like it.
const EXPIRED_BEFORE: &str = "#expired";

/// Without deadlines, it has the bytes and the `Debug` text of a [`Kv`](super::Kv). A clone takes constant time.
#[derive(Clone, Default)]
pub struct Keyspace {
    values: Layered<Datum, 'v'>,
    /// The last millisecond of each key that expires, counted from 1970.
    deadlines: Layered<u64, 'd'>,
    /// The same deadlines in their order; see [`deadline_key`].
    by_deadline: Layered<u64, 't'>,
    /// No key has an earlier deadline. Every request looks for overdue keys, and this spares most of them the search.
    earliest_ms: u64,
    expired: Option<ExpiredRows>,
    /// The id of its table, once it has been committed to a database.
    table: Option<u64>,
}

/// The rows that are left of keys that have expired.
#[derive(Clone)]
struct ExpiredRows {
    /// They are exactly those with an earlier deadline.
    before_ms: u64,
    /// None of them comes before this [`deadline_key`].
    swept_until: String,
    /// They are counted only on demand, since that reads all of them.
    count: OnceLock<usize>,
}

impl ExpiredRows {
    fn before(before_ms: u64) -> Self {
        Self { before_ms, swept_until: String::new(), count: OnceLock::new() }
    }
}

fn deadline_key(deadline_ms: u64, key: &str) -> String {
    format!("{deadline_ms:0DEADLINE_DIGITS$x}{key}")
}

impl Keyspace {
    pub(crate) fn keys(&self) -> impl Iterator<Item = String> {
        self.live_values(Bound::Unbounded).map(|(key, _)| key.into_owned())
    }

    pub(super) fn key_count(&self) -> usize {
        self.values.len() - self.expired_count()
    }

    pub(crate) fn get(&self, key: &str) -> Datum {
        self.find(key).map(Cow::into_owned).unwrap_or_default()
    }

    pub(super) fn find(&self, key: &str) -> Option<Cow<'_, Datum>> {
        if self.has_expired(key) { None } else { self.values.get(key) }
    }

    /// Sets a value that does not expire.
    pub(super) fn put(&mut self, key: &str, value: &Datum) {
        self.update(key, value);
        self.persist(key);
    }

    /// Sets a value, and keeps the key's deadline.
    pub(super) fn update(&mut self, key: &str, value: &Datum) {
        self.discard_if_expired(key);
        self.values.insert(key.to_owned(), value.clone());
    }

    pub(super) fn append(&mut self, key: &str, text: &str) {
        self.discard_if_expired(key);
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
        self.deadlines.get(key).map(Cow::into_owned).filter(|deadline| *deadline >= self.expired_before_ms())
    }

    pub(super) fn set_deadline(&mut self, key: &str, deadline_ms: u64) {
        // The leader's clock has gone back by more than the key's lifetime, so the key would be taken for an expired one.
        while deadline_ms < self.expired_before_ms() {
            self.sweep(MAX_DELETIONS);
        }

        self.persist(key);
        self.deadlines.insert(key.to_owned(), deadline_ms);
        self.by_deadline.insert(deadline_key(deadline_ms, key), deadline_ms);
        self.earliest_ms = self.earliest_ms.min(deadline_ms);
    }

    /// Removes the deadline of a key. Returns whether it had one.
    pub(super) fn persist(&mut self, key: &str) -> bool {
        self.discard_if_expired(key);
        let Some(deadline) = self.deadline(key) else { return false };
        self.remove_deadline(key, deadline);
        true
    }

    fn remove_deadline(&mut self, key: &str, deadline_ms: u64) {
        self.deadlines.remove(key);
        self.by_deadline.remove(&deadline_key(deadline_ms, key));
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

    /// The keys whose deadlines have passed at this time; `None` if they are too many for one step.
    pub(super) fn overdue(&self, now_ms: u64) -> Option<Vec<String>> {
        if !self.may_be_overdue(now_ms) {
            return Some(Vec::new());
        }

        let start = deadline_key(self.earliest_ms, "");
        let passed = self.by_deadline.rows(Bound::Included(&start)).take_while(|(_, deadline)| **deadline < now_ms);
        let mut keys = Vec::new();
        for (key, _) in passed {
            if self.is_stored() && keys.len() == MAX_DELETIONS {
                return None;
            }
            keys.push(key[DEADLINE_DIGITS..].to_owned());
        }
        Some(keys)
    }

    pub(super) fn delete_overdue(&mut self, now_ms: u64) {
        if !self.may_be_overdue(now_ms) {
            return;
        }

        match self.overdue(now_ms) {
            Some(keys) => keys.iter().for_each(|key| self.delete(key)),
            None => {
                let swept_until = match self.expired.take() {
                    Some(earlier) => earlier.swept_until,
                    None => deadline_key(self.earliest_ms, ""),
                };
                self.expired = Some(ExpiredRows { swept_until, ..ExpiredRows::before(now_ms) });
            }
        }
        self.earliest_ms = self.next_deadline(now_ms).unwrap_or(u64::MAX);
    }
}

/// The rows of expired keys.
impl Keyspace {
    pub(crate) fn has_expired_rows(&self) -> bool {
        self.expired.is_some()
    }

    /// Deletes up to this many of them.
    pub(crate) fn sweep(&mut self, max_keys: usize) {
        let rows: Vec<_> =
            self.expired_rows().take(max_keys).map(|(row, deadline)| (row.into_owned(), deadline)).collect();
        for (row, deadline) in &rows {
            self.discard(&row[DEADLINE_DIGITS..], *deadline);
        }

        if rows.len() < max_keys {
            self.expired = None;
        } else if let (Some(expired), Some((last, _))) = (&mut self.expired, rows.last()) {
            expired.swept_until.clone_from(last);
        }
    }

    fn expired_before_ms(&self) -> u64 {
        self.expired.as_ref().map_or(0, |expired| expired.before_ms)
    }

    /// The deadline of a key that has expired, if its rows are still there.
    fn passed_deadline(&self, key: &str) -> Option<u64> {
        let before_ms = self.expired.as_ref()?.before_ms;
        self.deadlines.get(key).map(Cow::into_owned).filter(|deadline| *deadline < before_ms)
    }

    fn has_expired(&self, key: &str) -> bool {
        self.passed_deadline(key).is_some()
    }

    /// Each change of a key begins with this, so that it finds the key absent.
    fn discard_if_expired(&mut self, key: &str) {
        if let Some(deadline) = self.passed_deadline(key) {
            self.discard(key, deadline);
        }
    }

    fn discard(&mut self, key: &str, deadline_ms: u64) {
        self.values.remove(key);
        self.remove_deadline(key, deadline_ms);
        if let Some(count) = self.expired.as_mut().and_then(|expired| expired.count.get_mut()) {
            *count -= 1;
        }
    }

    /// Their rows in `by_deadline`.
    fn expired_rows(&self) -> impl Iterator<Item = (Cow<'_, str>, u64)> {
        self.expired.iter().flat_map(|expired| {
            let rows = self.by_deadline.rows(Bound::Included(&expired.swept_until));
            rows.map(|(row, deadline)| (row, *deadline)).take_while(|(_, deadline)| *deadline < expired.before_ms)
        })
    }

    fn expired_count(&self) -> usize {
        self.expired.as_ref().map_or(0, |expired| *expired.count.get_or_init(|| self.expired_rows().count()))
    }

    fn live_values<'a>(&'a self, start: Bound<&'a str>) -> impl Iterator<Item = (Cow<'a, str>, Cow<'a, Datum>)> {
        // Each key with a deadline has a value, and both maps have the same order. So no deadline has to be looked up.
        let mut deadlines = self.expired.iter().flat_map(move |_| self.deadlines.rows(start)).peekable();
        self.values.rows(start).filter(move |(key, _)| {
            let row = deadlines.next_if(|(other, _)| other == key);
            row.is_none_or(|(_, deadline)| *deadline >= self.expired_before_ms())
        })
    }

    fn live_deadlines<'a>(&'a self, start: Bound<&'a str>) -> impl Iterator<Item = (Cow<'a, str>, Cow<'a, u64>)> {
        self.deadlines.rows(start).filter(|(_, deadline)| **deadline >= self.expired_before_ms())
    }

    /// The same keys without such rows, for callers that handle all keys at once anyway.
    fn swept(&self) -> Cow<'_, Self> {
        let mut keyspace = Cow::Borrowed(self);
        while keyspace.has_expired_rows() {
            keyspace.to_mut().sweep(MAX_DELETIONS);
        }
        keyspace
    }
}

/// The keyspace in a database.
impl Keyspace {
    pub(crate) fn stored_in(table: &Arc<dyn TableVersion>) -> Self {
        let expired_before_ms = table.get(EXPIRED_BEFORE).map(|bytes| decode(&bytes));
        Self {
            values: Layered::stored_in(table),
            deadlines: Layered::stored_in(table),
            by_deadline: Layered::stored_in(table),
            earliest_ms: expired_before_ms.unwrap_or(0),
            expired: expired_before_ms.map(ExpiredRows::before),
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

    pub(crate) fn is_committing(&self) -> bool {
        self.values.is_committing()
    }

    /// Returns the commit of all changes since the last one. They stay in memory until it is done.
    pub(crate) fn freeze(&mut self, random: &mut Random) -> Commit {
        let committed = Committed::default();
        let values = self.values.freeze(&committed);
        let deadlines = self.deadlines.freeze(&committed);
        let by_deadline = self.by_deadline.freeze(&committed);
        let expired_before = self.expired.as_ref().map(|expired| bytes_of(&expired.before_ms));

        let changes = Box::new(move || {
            let mut changes = vec![(EXPIRED_BEFORE.to_owned(), expired_before)];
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
        let (one, other) = (self.swept(), other.swept());
        one.values == other.values && one.deadlines == other.deadlines
    }
}

impl Eq for Keyspace {}

impl fmt::Debug for Keyspace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { values, deadlines, .. } = &*self.swept();
        f.debug_tuple("Kv").field(values).finish()?;
        if deadlines.len() == 0 {
            return Ok(());
        }
        f.write_str(", ")?;
        deadlines.fmt(f)
    }
}

impl Streamed for Keyspace {
    fn encode(&self, out: &mut Encoder) {
        let deadline_count = self.deadlines.len() - self.expired_count();
        if deadline_count > 0 {
            out.field(&HAS_DEADLINES);
        }

        let keyspace = self.clone();
        out.rows(self.key_count(), move |start| Chunk::of(keyspace.live_values(start)));

        if deadline_count > 0 {
            let keyspace = self.clone();
            out.rows(deadline_count, move |start| Chunk::of(keyspace.live_deadlines(start)));
        }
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
        let Self { values, deadlines, .. } = &*self.swept();
        if deadlines.len() == 0 {
            return values.serialize(serializer);
        }
        (HAS_DEADLINES, values, deadlines).serialize(serializer)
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
