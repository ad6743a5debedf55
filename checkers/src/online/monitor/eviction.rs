//! Keeps a monitor within its memory limit, and remembers which keys it has forgotten for that.
//!
//! The operations of a forgotten key are a known loss. If the key returns, a violation that they may explain is unknown, and so is
//! a result that only they could refute: after `put 1`, the eviction, and `get → 7`, nothing can tell that the read is wrong.
//! Keys that never return, such as those of sessions, cost no verdict until millions of them fill the filters.

use super::Monitor;
use crate::history::{OPEN, Value};
use crate::online::object::Object;
use crate::online::reporter::Reporter;
use crate::order::Sort;
use foldhash::quality::FixedState;
use std::cmp::Reverse;
use std::hash::BuildHasher;
use std::time::Duration;

pub(super) const DEFAULT_LIMIT_BYTES: usize = 256 << 20;
/// Each Bloom filter takes this part of the limit.
const FILTER_SHARE: usize = 64;
/// The bits that a key sets. With the default limit, a million keys give 4 false positives in a million.
const HASHES: u64 = 8;

/// A Bloom filter. A false positive only makes a verdict unknown.
#[derive(Default)]
struct KeyFilter {
    /// Empty until the first key.
    bytes: Vec<u8>,
}

impl KeyFilter {
    fn bits(&self, key: &Value) -> impl Iterator<Item = usize> {
        let length = 8 * self.bytes.len() as u64;
        (0..HASHES).map(move |number| (FixedState::default().hash_one((number, key)) % length) as usize)
    }

    fn insert(&mut self, key: &Value, size_bytes: usize) {
        self.bytes.resize(size_bytes.max(1), 0);
        for bit in self.bits(key).collect::<Vec<_>>() {
            self.bytes[bit / 8] |= 1 << (bit % 8);
        }
    }

    fn may_contain(&self, key: &Value) -> bool {
        !self.bytes.is_empty() && self.bits(key).all(|bit| self.bytes[bit / 8] & (1 << (bit % 8)) != 0)
    }
}

/// The keys that were forgotten at the memory limit.
#[derive(Default)]
pub(super) struct EvictedKeys {
    /// Those on which nothing happened after `until`.
    finished: KeyFilter,
    until: Option<i64>,
    /// Those with a write that may still take effect. They are rare, so this filter stays accurate when the other one is full.
    pending: KeyFilter,
}

impl EvictedKeys {
    fn insert(&mut self, key: &Value, horizon: i64, filter_bytes: usize) {
        if horizon == OPEN {
            self.pending.insert(key, filter_bytes);
        } else {
            self.finished.insert(key, filter_bytes);
            self.until = self.until.max(Some(horizon));
        }
    }

    /// The object for a key that the monitor does not have.
    pub(super) fn new_object(&self, key: &Value, now: Duration) -> Object {
        let mut object = Object::default();
        let forgotten_until = if self.pending.may_contain(key) {
            Some(OPEN)
        } else if self.finished.may_contain(key) {
            self.until
        } else {
            None
        };

        if let Some(until) = forgotten_until {
            object.window.lack_past(until);
            object.cleared = Some(now);
        }
        object
    }
}

/// How much is lost with an object; the least first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Worth {
    /// All its operations have a verdict. The least recently used key is the least likely to return.
    Judged { used: Option<Duration> },
    /// If more keys wait than fit, those furthest from their verdict go. Otherwise each would go just before it is judged.
    Waiting { since: Reverse<Duration> },
    /// A late span may still correct it.
    Violated { used: Option<Duration> },
}

impl Worth {
    fn of(object: &Object) -> Self {
        if object.window.has_violations() {
            return Self::Violated { used: object.latest };
        }

        let operations = object.operations.iter().chain(object.window.waiting());
        match operations.filter(|operation| !operation.is_counted).map(|operation| operation.arrived).min() {
            Some(arrived) => Self::Waiting { since: Reverse(arrived) },
            None => Self::Judged { used: object.latest },
        }
    }
}

impl<R: Reporter> Monitor<R> {
    /// Replaces the default limit, before the first operation.
    #[doc(hidden)]
    pub fn set_memory_limit(&mut self, bytes: usize) {
        self.memory_limit = bytes;
    }

    /// Bounds the memory: first by giving up the revision of passes, then by forgetting the objects of least [`Worth`].
    pub(super) fn limit(&mut self, now: Duration) {
        // The other half is for the filters, the spans that wait, and the gaps between allocations.
        let budget = self.memory_limit / 2;
        if self.size <= budget {
            return;
        }

        // A violation keeps its operations, so that a late span can still correct it.
        let is_strict = self.is_strict();
        for (key, object) in self.objects.iter_mut().filter(|(_, object)| !object.window.has_violations()) {
            object.window.forget(now, is_strict);
            self.size -= object.size;
            object.measure(key);
            self.size += object.size;
        }

        // Making room for many keys at once keeps the cost per key constant.
        let target = budget / 4 * 3;
        if self.size <= target {
            return;
        }
        let mut by_worth: Vec<_> = self.objects.iter().map(|(key, object)| (Worth::of(object), key.clone())).collect();
        by_worth.order_by(|(one, _), (other, _)| one.cmp(other));

        for (_, key) in by_worth {
            if self.size <= target {
                break;
            }
            let horizon = self.objects[&key].horizon();
            self.evicted.insert(&key, horizon, self.memory_limit / FILTER_SHARE);
            self.counts.forgotten += self.remove(&key, now);
            self.counts.overflows += 1;
        }
    }

    /// Forgets an object, and returns the number of its operations that had no verdict yet.
    pub(super) fn remove(&mut self, key: &Value, now: Duration) -> u64 {
        let Some(mut object) = self.objects.remove(key) else { return 0 };
        if let Some(due) = object.due {
            self.agenda.remove(&(due, key.clone()));
        }
        self.size -= object.size;

        let unchecked = object.start_over(now);
        self.counts.unchecked += unchecked;
        unchecked
    }
}
