//! How much of a running system a history covers: the period that it was cut to, and the periods in which operations were lost.

use super::{OPEN, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A period in which operations may be missing from a history. Times are in nanoseconds, and both ends are included.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub struct Loss {
    pub from: i64,
    pub until: i64,
    /// What happened, as a clause: "the collector was down".
    pub reason: Arc<str>,
    /// Whether it is only presumed, because a client fell silent without recording its end.
    pub is_silence: bool,
}

impl Loss {
    pub fn new(from: i64, until: i64, reason: impl Into<Arc<str>>) -> Self {
        Self { from, until, reason: reason.into(), is_silence: false }
    }

    pub(crate) fn overlaps(&self, from: i64, until: i64) -> bool {
        self.from <= until && from <= self.until
    }

    /// Adds it to a chronological list of bounded length. Merging only widens a loss, so it never causes a false positive.
    pub fn append_to(self, losses: &mut Vec<Self>) {
        const MAX_LOSSES: usize = 256;

        match losses.last_mut() {
            Some(last) if last.reason == self.reason && last.overlaps(self.from, self.until) => last.widen(&self),
            _ => losses.push(self),
        }
        if losses.len() > MAX_LOSSES {
            let oldest = losses.remove(0);
            losses[0].widen(&oldest);
        }
    }

    pub(crate) fn widen(&mut self, other: &Self) {
        self.from = self.from.min(other.from);
        self.until = self.until.max(other.until);
        self.is_silence &= other.is_silence;
    }
}

/// How an operation ended that began before the period of a recording.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub struct Crossing {
    pub ret: i64,
    pub output: Value,
}

/// What is known about the recording of a history from a running system.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[doc(hidden)]
pub struct Recording {
    /// Whether earlier operations were cut off, so that a stated start no longer applies.
    pub is_excerpt: bool,
    /// The time at which they were cut off, if the user has chosen it.
    pub since: Option<i64>,
    /// By position: the operations that began before that time. They count as pending, since they may have taken effect
    /// before those that were cut off.
    pub crossing: Arc<BTreeMap<u64, Crossing>>,
    /// Whether the operations are commands of a server such as Redis: values are its raw bytes, and keys may expire.
    pub is_cache: bool,
    /// The keys in such a server, if the history has other operations too.
    pub cache_keys: BTreeSet<Value>,
    /// The earliest time at which a value from before the history may expire, if that is known.
    pub start_deadline: Option<i64>,
    /// Whether keys may vanish at any time, as with the option `evicts`.
    pub evicts: bool,
    /// By process: its host, if that is recorded.
    pub hosts: BTreeMap<String, Arc<str>>,
    /// By process that sends commands: its service, or the empty string if it names its database.
    pub services: BTreeMap<String, Arc<str>>,
    /// By key: the elements that were inserted both before and after `since`.
    pub reinserted: BTreeMap<Value, BTreeSet<Value>>,
    /// Whether reports must not show the values that were stored.
    pub has_private_values: bool,
    /// Whether some strings, such as "1.10", may have been meant as numbers.
    pub has_numerals: bool,
    pub losses: Vec<Loss>,
    /// Whether some of them apply even to a lenient check.
    pub has_certain_losses: bool,
    /// The losses that concern only one key, such as a command that no model understands.
    pub losses_by_key: BTreeMap<Value, Vec<Loss>>,
}

impl Recording {
    /// What applies to some of the keys, without gaps, hosts and services.
    pub(crate) fn of_keys<'k>(&self, keys: impl IntoIterator<Item = &'k Value>) -> Self {
        Self {
            cache_keys: keys.into_iter().filter(|key| self.cache_keys.contains(key)).cloned().collect(),
            crossing: Arc::default(),
            hosts: BTreeMap::new(),
            services: BTreeMap::new(),
            reinserted: BTreeMap::new(),
            losses: Vec::new(),
            losses_by_key: BTreeMap::new(),
            ..*self
        }
    }

    /// The losses that concern any of some keys.
    pub(crate) fn losses_of<'k>(&self, keys: impl IntoIterator<Item = &'k Value>) -> impl Iterator<Item = &Loss> {
        self.losses.iter().chain(keys.into_iter().filter_map(|key| self.losses_by_key.get(key)).flatten())
    }
}

/// The part of a recording that is checked, from `since` up to but excluding `until`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[doc(hidden)]
pub struct Period {
    pub since: Option<i64>,
    pub until: Option<i64>,
}

/// Where an operation lies relative to a [`Period`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum Placement {
    Outside,
    /// It may have taken effect on either side of a boundary, so it counts as pending.
    Straddling,
    Inside,
}

impl Period {
    /// Places an operation; `ret` is [`OPEN`] if its outcome is unknown.
    pub fn place(self, call: i64, ret: i64) -> Placement {
        let since = self.since.unwrap_or(i64::MIN);
        let is_too_late = |time: i64| self.until.is_some_and(|until| time >= until);

        if ret < since || is_too_late(call) {
            Placement::Outside
        } else if call < since || is_too_late(ret) {
            Placement::Straddling
        } else {
            Placement::Inside
        }
    }

    /// Whether a loss concerns the period.
    pub fn is_affected_by(self, loss: &Loss) -> bool {
        loss.overlaps(self.since.unwrap_or(i64::MIN), self.until.unwrap_or(OPEN))
    }
}
