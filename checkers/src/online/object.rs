//! The operations on one key: which can be judged, and which can be forgotten.

use super::follow::Follower;
use super::memory::{allocation, heap_size, spare, trim};
use super::operation::{ADDING, LiveOperation, REMOVING, VALUE_FUNCTIONS};
use super::window::Window;
use crate::history::commands::is_command;
use crate::history::{History, HistoryBuilder, Status, Value, is_joint};
use crate::models::ModelEntry;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Fewer operations of one object are never forgotten.
const FEW: usize = 200;

/// The operations on one key.
#[derive(Default)]
pub(super) struct Object {
    pub operations: Vec<LiveOperation>,
    pub is_changed: bool,
    /// When its last operation arrived.
    pub latest: Option<Duration>,
    /// When it is judged next, unless an operation arrives before.
    pub due: Option<Duration>,
    /// Its bytes in memory when it was last measured, and those of the operations since.
    pub size: usize,
    /// Checks it while it is a value; `operations` then has only those that have just arrived.
    pub window: Window,
    /// Whether it had an operation that values lack. The reads of a counter alone look like those of a register.
    pub is_no_value: bool,
    /// What returned before this time may be forgotten.
    pub start: Option<i64>,
    /// When a violation was reported.
    pub reported: Option<Duration>,
    /// When it was forgotten, if it was.
    pub cleared: Option<Duration>,
    /// Checks it, if it is neither a value nor made of elements.
    pub follower: Option<Follower>,
    /// The namespaces and the servers in which its key was used.
    pub namespaces: Vec<String>,
    pub servers: Vec<String>,
    /// The number of the first flush that it has not seen.
    pub next_flush: Option<usize>,
}

/// What an object holds, according to its operations and the model.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Content {
    Value,
    Elements,
    Other,
}

impl Object {
    fn has_only(&self, functions: &[&str]) -> bool {
        self.operations.iter().all(|one| functions.contains(&&*one.function))
    }

    /// Whether its key may be in a database; `None` stands for all.
    pub(super) fn may_be_in(&self, database: Option<&str>) -> bool {
        self.namespaces.is_empty() || database.is_none_or(|database| self.namespaces.iter().any(|it| it == database))
    }

    pub(super) fn content(&self, model: Option<&ModelEntry>) -> Content {
        // Without `append`, a key-value store holds values; without `drain`, a queue is judged element by element.
        let knows = |model: &ModelEntry, functions: &[&str]| {
            model
                .functions
                .iter()
                .filter(|function| !is_joint(function.name))
                .all(|function| functions.contains(&function.name) || matches!(function.name, "append" | "drain"))
        };
        let is = |functions: &[&str]| self.has_only(functions) && model.is_none_or(|model| knows(model, functions));
        let is_kv =
            model.is_some_and(|model| model.id == "kv") && self.has_only(&[&VALUE_FUNCTIONS[..], &["append"]].concat());
        let is_string = self.window.is_in_cache() && self.operations.iter().all(|it| is_command(&it.function));
        if self.follower.is_some() {
            Content::Other
        } else if !self.is_no_value && (is_kv || is_string || is(&VALUE_FUNCTIONS)) {
            Content::Value
        } else if is(&[ADDING, REMOVING].concat()) {
            Content::Elements
        } else {
            Content::Other
        }
    }

    /// The elements that were added before `certain`, so that they may have been removed unseen, or whose first addition
    /// was not seen.
    pub(super) fn unknown(&self, certain: Duration, delay: Duration) -> BTreeSet<Value> {
        // The first call that added it, the first return that removed it, and whether it is early.
        let mut elements: BTreeMap<&Value, (i64, i64, bool)> = BTreeMap::new();
        for operation in &self.operations {
            if let Some(element) = operation.element() {
                let (added, removed, is_early) = elements.entry(element).or_insert((i64::MAX, i64::MAX, false));
                let (first, time) = if operation.adds() { (added, operation.call) } else { (removed, operation.ret) };
                *first = time.min(*first);
                *is_early |= operation.arrived < certain || operation.is_slow(delay);
            }
        }
        let unknown = elements.into_iter().filter(|(_, (added, removed, is_early))| *is_early || removed < added);
        unknown.map(|(element, _)| element.clone()).collect()
    }

    /// The time up to which the history of a collection is certain: an operation that returned later is still running for the
    /// check.
    pub(super) fn settled_end(&mut self, is_settled: impl Fn(&LiveOperation) -> bool) -> i64 {
        let settled = self.operations.iter().filter(|operation| is_settled(operation));
        let end = settled.map(|operation| operation.call).max().unwrap_or(i64::MIN);
        self.is_changed = self.operations.iter().any(|operation| operation.call > end);
        end
    }

    /// The operations on a collection that can be judged.
    pub(super) fn history(&self, key: &Value, end: i64, unknown: &BTreeSet<Value>) -> History {
        let mut builder = HistoryBuilder::new();
        let is_known = |operation: &&LiveOperation| !operation.element().is_some_and(|one| unknown.contains(one));
        for operation in self.operations.iter().filter(|operation| operation.call <= end).filter(is_known) {
            operation.record(&mut builder, key, operation.ret >= end);
        }
        builder.finish()
    }

    /// Forgets all operations, and returns the number of those that were not counted yet.
    pub(super) fn start_over(&mut self, now: Duration) -> u64 {
        (self.follower, self.is_changed, self.reported, self.cleared) = (None, false, None, Some(now));
        let waiting = std::mem::take(&mut self.window).into_waiting();
        self.operations.drain(..).chain(waiting).map(|mut operation| operation.count()).sum()
    }

    /// When there is something to do, unless an operation arrives before.
    pub(super) fn next_due(&self, now: Duration, delay: Duration) -> Option<Duration> {
        // Other objects than values wait for at most twice the delay, after an operation or after a violation.
        let is_active = self.latest.max(self.reported).is_some_and(|latest| now <= latest + 2 * delay);
        if is_active && !self.operations.is_empty() { Some(now) } else { self.window.due(delay) }
    }

    /// Frees spare capacity, and updates `size`.
    pub(super) fn measure(&mut self, key: &Value) {
        trim(&mut self.operations);
        trim(&mut self.namespaces);
        trim(&mut self.servers);
        self.window.trim();

        // The monitor's index and its agenda each have the key, in nodes that are half full.
        let entries = 2 * (size_of::<(Value, Box<Self>)>() + size_of::<(Duration, Value)>() + heap_size(key));
        let names =
            self.namespaces.iter().chain(&self.servers).map(|name| size_of::<String>() + allocation(name.len()));
        let names = names.sum::<usize>() + spare(&self.namespaces) + spare(&self.servers);
        let operations = self.operations.iter().map(LiveOperation::size).sum::<usize>() + spare(&self.operations);
        let follower = self.follower.as_ref().map_or(0, |follower| follower.size);
        self.size = allocation(size_of::<Self>()) + entries + names + operations + follower + self.window.size();
    }

    /// The latest time at which something that it knows of may take effect.
    pub(super) fn horizon(&self) -> i64 {
        self.operations.iter().map(LiveOperation::horizon).fold(self.window.horizon(), i64::max)
    }

    /// Forgets elements that were removed long ago.
    pub(super) fn forget_elements(&mut self, now: Duration, delay: Duration) {
        if self.operations.len() <= FEW || self.reported.is_some() {
            return;
        }
        self.operations.sort_by_key(|operation| operation.call);
        let recent = self.operations.len() - FEW / 2;
        // By then, it was judged.
        let is_old = |at: usize, operation: &LiveOperation| {
            at < recent && operation.is_counted && now >= operation.arrived + 2 * delay
        };
        // How often each element was added and removed, and whether all of that was long ago.
        let mut elements: BTreeMap<&Value, (usize, usize, bool)> = BTreeMap::new();
        for (at, operation) in self.operations.iter().enumerate() {
            if let Some(element) = operation.element() {
                let (added, removed, are_old) = elements.entry(element).or_insert((0, 0, true));
                *(if operation.adds() { added } else { removed }) += usize::from(!operation.is_refusal);
                *are_old &= is_old(at, operation);
            }
        }
        let keep = |(at, operation): (usize, &LiveOperation)| match operation.element().map(|one| elements[one]) {
            Some((added, removed, are_old)) => !are_old || added > removed,
            // One with an unknown result may have removed anything.
            None => !is_old(at, operation) || operation.status != Status::Ok,
        };
        let keep: Vec<bool> = self.operations.iter().enumerate().map(keep).collect();
        let forgotten =
            self.operations.iter().zip(&keep).filter(|(_, kept)| !**kept).map(|(operation, _)| operation.ret);
        self.start = self.start.max(forgotten.max());
        let mut keep = keep.into_iter();
        self.operations.retain(|_| keep.next().unwrap_or(true));
    }

    /// An operation may be sent again after a timeout. It happened once.
    pub(super) fn remove_duplicates(&mut self) {
        // The operations of a batch have one id.
        let identity = |one: &LiveOperation| (one.call, one.id, one.input.clone(), one.output.clone());
        self.operations.sort_by_key(identity);
        self.operations.dedup_by_key(|operation| identity(operation));
    }
}
