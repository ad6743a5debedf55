//! The start states that the first operations on a key or register can tell apart.
//!
//! A key may have held anything before the recording, but only the operations up to its first completed read or write can see
//! that state. So a few states stand for all: absent, and each value that those operations observed, unless one of them
//! tells only that there was a value. In `get → 1, put 2, get → 1`, nothing had written 1 before the first read, so the key can only have started as 1.

use super::{Access, AnyModel};
use crate::history::{History, OPEN, Status, Value};
use crate::order::Sort;
use std::collections::BTreeSet;

/// The state of a key before the recording.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Start {
    Absent,
    Holding(Value),
    /// Any state. It is a candidate where an operation can tell that the key had a value, but not which.
    Unknown,
}

/// What the operations on one key say about its start.
pub(crate) struct FirstObservations {
    /// If any start makes the key linearizable, one of these does. Never empty.
    pub(crate) candidates: Vec<Start>,
    /// The operations that rule out all other starts.
    pub(crate) evidence: Vec<u32>,
    /// The read that returned before any other read or write did, and so could not be wrong.
    pub(crate) first_read: Option<u32>,
}

/// The operations on one key.
struct Key<'a> {
    model: &'a dyn AnyModel,
    history: &'a History,
    by_call: Vec<u32>,
    by_return: Vec<u32>,
}

impl FirstObservations {
    pub(crate) fn of(model: &dyn AnyModel, history: &History, indices: &[u32]) -> Self {
        Self::of_key(&Key::new(model, history, indices))
    }

    fn of_key(key: &Key<'_>) -> Self {
        let history = key.history;
        let first =
            key.by_return.iter().copied().find(|&index| key.read(index).or_else(|| key.written(index)).is_some());
        let first_read = first.filter(|&index| key.read(index).is_some());

        if let Some((read, value)) = key.first_unwritten() {
            return Self { candidates: vec![key.start_showing(value)], evidence: vec![read], first_read };
        }

        let horizon = first.map_or(OPEN, |index| history.operation(index).ret);
        let early = &key.by_call[..key.by_call.partition_point(|&index| history.operation(index).call <= horizon)];
        Self { candidates: key.candidates(early), evidence: early.to_vec(), first_read }
    }

    /// The same for a history file, which is expected to start empty. Only a value that was read before anyone tried to write it
    /// suggests otherwise: that of a failed write is an aborted read.
    pub(crate) fn in_file(model: &dyn AnyModel, history: &History, indices: &[u32]) -> Self {
        let key = Key::new(model, history, indices);
        let mut found = Self::of_key(&key);

        found.candidates.retain(|start| match start {
            Start::Absent => true,
            Start::Holding(value) => !key.is_written_first(value),
            Start::Unknown => false,
        });
        if found.candidates.is_empty() {
            found.candidates.push(Start::Absent);
        }
        found
    }
}

/// The candidates that the option `initial` can state.
pub(super) fn initial_values(model: &dyn AnyModel, history: &History, indices: &[u32]) -> Vec<Value> {
    if history.joins_keys() {
        return super::start::first_read(model, history, indices);
    }
    let candidates = FirstObservations::in_file(model, history, indices).candidates;
    candidates
        .into_iter()
        .filter_map(|start| if let Start::Holding(value) = start { Some(value) } else { None })
        .collect()
}

impl<'a> Key<'a> {
    fn new(model: &'a dyn AnyModel, history: &'a History, indices: &[u32]) -> Self {
        let mut by_call = indices.to_vec();
        by_call.order_by_number(|&index| history.operation(index).call);

        let mut by_return = by_call.clone();
        by_return.retain(|&index| history.operation(index).status == Status::Ok);
        by_return.order_by_number(|&index| history.operation(index).ret);
        Self { model, history, by_call, by_return }
    }

    /// `None` for an append, which does not show the value that it leaves.
    fn accesses(&self, index: u32) -> Option<Vec<Access>> {
        self.model.footprint(self.history, index).ok().flatten()
    }

    fn read(&self, index: u32) -> Option<Value> {
        self.accesses(index)?.into_iter().find_map(Access::into_read)
    }

    fn written(&self, index: u32) -> Option<Value> {
        self.accesses(index)?.into_iter().find_map(Access::into_written)
    }

    fn start_showing(&self, value: Value) -> Start {
        if value == self.model.blank() { Start::Absent } else { Start::Holding(value) }
    }

    /// The first read that returned before any write of its value was called, and that value. Only the start can explain it.
    fn first_unwritten(&self) -> Option<(u32, Value)> {
        let mut calls = self.by_call.iter().copied().peekable();
        let mut written = BTreeSet::new();

        for &index in &self.by_return {
            let Some(value) = self.read(index) else { continue };
            let ret = self.history.operation(index).ret;
            while let Some(other) = calls.next_if(|&other| self.history.operation(other).call <= ret) {
                written.extend(self.accesses(other)?.into_iter().filter_map(Access::into_written));
            }
            if !written.contains(&value) {
                return Some((index, value));
            }
        }
        None
    }

    /// Whether a write of a value, even a failed one, was called before the first read of it returned. A `cas` counts only if it
    /// succeeded, since that depends on the start.
    fn is_written_first(&self, value: &Value) -> bool {
        let reads =
            || self.by_return.iter().filter_map(|&index| Some((self.history.operation(index), self.read(index)?)));
        let Some((read, _)) = reads().find(|(_, seen)| seen == value).or_else(|| reads().next()) else { return false };

        let failures = (self.history.len() as u32..).zip(self.history.failures());
        let failures = failures.filter(|(_, failed)| failed.key == read.key).map(|(index, _)| index);
        self.by_call.iter().copied().chain(failures).any(|index| {
            let write = self.history.operation(index);
            let is_attempt = write.status == Status::Ok || self.history.function(index as usize) != "cas";
            write.call < read.ret
                && is_attempt
                && !std::ptr::eq(write, read)
                && self.written(index).as_ref() == Some(value)
        })
    }

    /// The starts that these operations, any of which may have come first, can tell apart.
    fn candidates(&self, early: &[u32]) -> Vec<Start> {
        let function = |index: u32| self.history.function(index as usize);
        let appends = early.iter().filter(|&&index| function(index) == "append");
        let suffixes: BTreeSet<&str> =
            appends.filter_map(|&index| self.history.operation(index).input.as_str()).collect();

        let mut candidates = BTreeSet::from([Start::Absent]);
        for &index in early {
            let op = self.history.operation(index);
            // A `cas` with an unknown outcome may have found what it expected.
            let expected = op.input.as_pair().filter(|_| op.status == Status::Info && function(index) == "cas");

            match self.read(index).or_else(|| expected.map(|(old, _)| old.clone())) {
                Some(value) => {
                    let stems = value.as_str().map(|text| stems(text, &suffixes)).unwrap_or_default();
                    candidates.extend(stems.into_iter().chain([value]).map(|value| self.start_showing(value)));
                }
                // A result such as "the key existed" or "the comparison failed" does not show the value.
                None if !op.output.is_nil() || function(index) == "setnx" => drop(candidates.insert(Start::Unknown)),
                None => {}
            }
        }
        candidates.into_iter().collect()
    }
}

/// The texts from which appending some of the suffixes leads to this one.
fn stems(text: &str, suffixes: &BTreeSet<&str>) -> Vec<Value> {
    let mut stems = Vec::new();
    let mut ends = BTreeSet::from([text.len()]);

    while let Some(end) = ends.pop_last() {
        let shorter = suffixes.iter().filter_map(|suffix| text[..end].strip_suffix(suffix)).map(str::len);
        ends.extend(shorter.filter(|length| (1..end).contains(length)));
        stems.extend((end < text.len()).then(|| Value::str(&text[..end])));
    }
    stems
}
