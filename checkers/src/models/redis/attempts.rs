//! Clients that retry a write or a batch inside one span, and record only the last reply.
//!
//! An attempt whose reply was lost may run before any command that overlaps the span. In `DEL ∥ (SET b, GET → b, GET → null)`,
//! the recorded `DEL` comes last, and an attempt of it may come first. Two marks in the state keep an attempt within its span: the
//! writes whose last attempt has run, and the write that has begun, after which nothing that precedes it may follow.

use super::cell::{Cell, Command};
use super::together::{MAX_SUCCESSORS, Part, RedisKeys};
use crate::history::{History, Period, Placement, Status};
use crate::models::{Call, Model, Unsupported};
use crate::order::Sort;
use std::collections::BTreeMap;

pub(crate) struct Retrying {
    keys: RedisKeys,
    period: Period,
    /// By operation: the writes that may have made an attempt before it.
    attempts: BTreeMap<u32, Vec<u32>>,
    /// By operation: the writes that it precedes, although their attempts may be tried before it.
    followers: BTreeMap<u32, Vec<u32>>,
    /// By write: the latest return among the operations that it overlaps.
    horizons: BTreeMap<u32, i64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct State {
    cells: Vec<Cell>,
    /// The write that made the latest attempt, until it finishes.
    begun: Option<u32>,
    /// In order of their indices.
    finished: Vec<Write>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Write {
    index: u32,
    call: i64,
    horizon: i64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Attempt {
    write: u32,
    parts: Vec<Part>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Op {
    parts: Vec<Part>,
    attempts: Vec<Attempt>,
    followers: Vec<u32>,
    /// Set if the operation may itself have been retried.
    write: Option<Write>,
    /// Whether it may have taken effect outside the period.
    is_optional: bool,
}

impl Retrying {
    /// Lets those of some operations be retried whose function `may_retry` accepts.
    ///
    /// A span without an outcome has no end, so its attempts would excuse everything after it. It counts at most once.
    pub(crate) fn new(keys: RedisKeys, history: &History, indices: &[u32], may_retry: fn(&str) -> bool) -> Self {
        let (call, ret) = (|index: u32| history.operation(index).call, |index: u32| history.operation(index).ret);
        let is_write = |index: u32| keys.parts(index).iter().any(|&part| may_retry(history.function(part as usize)));
        let mut returned: Vec<u32> =
            indices.iter().copied().filter(|&index| history.operation(index).status == Status::Ok).collect();
        returned.order_by_number(|&index| call(index));

        // By write: the operations that overlap it.
        let mut overlaps: BTreeMap<u32, Vec<u32>> = BTreeMap::new();
        let mut running: Vec<u32> = Vec::new();
        for &index in &returned {
            running.retain(|&earlier| ret(earlier) >= call(index));
            let beside = || running.iter().copied().filter(|&earlier| !history.returned_before(earlier, index));
            for earlier in beside() {
                overlaps.entry(earlier).and_modify(|others| others.push(index));
            }
            if is_write(index) {
                // A batch may read what its own first attempt has written.
                overlaps.insert(index, beside().chain(keys.batches.contains_key(&index).then_some(index)).collect());
            }
            running.push(index);
        }

        let mut model = Self {
            keys,
            period: Period::default(),
            attempts: BTreeMap::new(),
            followers: BTreeMap::new(),
            horizons: BTreeMap::new(),
        };
        returned.order_by_number(|&index| ret(index));
        for (write, others) in overlaps {
            let Some(first_call) = others.iter().map(|&other| call(other)).min() else { continue };
            model.horizons.extend(others.iter().map(|&other| ret(other)).max().map(|horizon| (write, horizon)));
            others.into_iter().for_each(|other| model.attempts.entry(other).or_default().push(write));

            let recent = &returned[returned.partition_point(|&index| ret(index) < first_call)..];
            for &earlier in recent.iter().take_while(|&&index| ret(index) <= ret(write)) {
                if history.returned_before(earlier, write) {
                    model.followers.entry(earlier).or_default().push(write);
                }
            }
        }
        model
    }

    /// The model for the operations that overlap a period. The keys start it in an unknown state, and an operation across one
    /// of its ends has no result. Unlike a pending one, it stays within its span, and may be retried there.
    pub(crate) fn within(mut self, period: Period) -> Self {
        if period.since.is_some() {
            self.keys.keys.iter_mut().for_each(|(_, model)| model.forget_start());
        }
        Self { period, ..self }
    }

    /// Whether any attempt may have run by a time.
    pub(crate) fn has_attempts_until(&self, history: &History, time: i64) -> bool {
        self.horizons.keys().any(|&write| history.operation(write).call <= time)
    }

    /// The states after any of the attempts, in any order. The first is the one after none.
    fn attempted(&self, state: &State, attempts: &[Attempt]) -> Vec<State> {
        let is_open = |attempt: &&Attempt| state.finished.iter().all(|write| write.index != attempt.write);
        let mut states = vec![state.clone()];
        let mut expanded = 0;
        for round in 0..attempts.len() {
            // What replaces the whole state gains nothing from other attempts before it.
            let useful = attempts.iter().filter(is_open).filter(|it| round == 0 || !self.keys.replaces_all(&it.parts));
            let mut reached = Vec::new();
            for attempt in useful {
                let mut after = Vec::new();
                states[expanded..].iter().for_each(|it| self.keys.step(&it.cells, &attempt.parts, &mut after));
                let begun = Some(attempt.write);
                reached.extend(after.into_iter().map(|cells| State { cells, begun, finished: state.finished.clone() }));
            }
            expanded = states.len();

            for next in reached {
                if next.cells != state.cells && !states.contains(&next) {
                    states.push(next);
                }
                if states.len() > MAX_SUCCESSORS {
                    let mut untracked = state.clone();
                    let parts = attempts.iter().flat_map(|attempt| &attempt.parts);
                    parts.for_each(|part| untracked.cells[part.slot] = Cell::UNTRACKED);
                    return vec![untracked];
                }
            }
            if expanded == states.len() {
                break;
            }
        }
        states
    }
}

impl State {
    fn finish(&mut self, write: Write) {
        self.begun.take_if(|begun| *begun == write.index);
        self.finished.retain(|earlier| earlier.horizon >= write.call);
        self.finished.insert(self.finished.partition_point(|other| other.index < write.index), write);
    }
}

impl Model for Retrying {
    type State = State;
    type Op = Op;

    fn parse(&self, _: &Call<'_>) -> Result<Op, Unsupported> {
        Err(Unsupported("a command needs its times".to_owned()))
    }

    fn parse_recorded(&self, history: &History, index: u32) -> Result<Op, Unsupported> {
        let mut attempts = Vec::new();
        for &write in self.attempts.get(&index).into_iter().flatten() {
            let parts = self.keys.parse_recorded(history, write)?.into_iter();
            let parts = parts.map(|part| Part { command: part.command.without_reply(), ..part }).collect();
            attempts.push(Attempt { write, parts });
        }

        let operation = history.operation(index);
        let call = operation.call;
        let is_optional = operation.status == Status::Ok && self.period.place(call, operation.ret) != Placement::Inside;
        let mut parts = self.keys.parse_recorded(history, index)?;
        if is_optional {
            for Part { command, .. } in &mut parts {
                *command = Command { attempts: command.attempts.clone(), ..command.clone().without_reply() };
            }
        }

        Ok(Op {
            parts,
            is_optional,
            attempts,
            followers: self.followers.get(&index).cloned().unwrap_or_default(),
            write: self.horizons.get(&index).map(|&horizon| Write { index, call, horizon }),
        })
    }

    fn initial(&self) -> State {
        State { cells: self.keys.initial(), begun: None, finished: Vec::new() }
    }

    fn step(&self, state: &State, op: &Op, next: &mut Vec<State>) {
        if state.begun.is_some_and(|write| op.followers.contains(&write)) {
            return;
        }

        // An attempt that leaves no trace would only restrict what may follow.
        let mut without_attempts = Vec::new();
        for (position, mut before) in self.attempted(state, &op.attempts).into_iter().enumerate() {
            let mut after = Vec::new();
            self.keys.step(&before.cells, &op.parts, &mut after);
            if op.is_optional && !after.contains(&before.cells) {
                after.push(before.cells.clone());
            }
            after.retain(|cells| !without_attempts.contains(cells));
            if position == 0 {
                without_attempts.clone_from(&after);
            }

            if let Some(write) = op.write {
                before.finish(write);
            }
            next.extend(after.into_iter().map(|cells| State { cells, ..before.clone() }));
        }
    }

    fn is_pure(&self, op: &Op) -> bool {
        op.attempts.is_empty() && op.write.is_none() && self.keys.is_pure(&op.parts)
    }

    fn noun(&self) -> &'static str {
        if self.keys.keys.len() == 1 { "value" } else { "state" }
    }

    fn describe(&self, state: &State) -> String {
        match &self.keys.keys[..] {
            [(_, only)] => only.describe(&state.cells[0]),
            _ => self.keys.describe(&state.cells),
        }
    }
}
