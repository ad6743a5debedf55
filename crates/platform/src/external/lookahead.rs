//! Predicts the steps that a search will need for the next operations, so that two requests replace one for each operation.
//!
//! The first layer applies each of these operations to the present state. The second applies to each new state all operations
//! that may follow it. That foresees nearly all steps if the result of a change depends little on the state before it, as in
//! a register. For other models the predictions fail, and become rarer each time. They never affect a verdict.

use causet_checkers::history::{History, OPEN, Value};
use causet_checkers::order::Sort;
use std::collections::BTreeMap;
use std::ops::Range;

/// The number of operations that are predicted at once.
const LENGTH: usize = 128;
/// How many operations before and after a change may get its state.
const REACH: usize = 24;

/// A state, and the id of an operation.
pub(super) type Step = (u32, u32);

struct Scheduled {
    id: u32,
    partition: u32,
    call: i64,
    ret: i64,
    is_predicted: bool,
}

#[derive(Default)]
pub(super) struct Lookahead {
    /// By partition, and then by call.
    schedule: Vec<Scheduled>,
    /// By id: its first place in `schedule`.
    places: Vec<u32>,
    /// The number of steps that had to be asked for since the last prediction, and how many the next one waits for.
    misses: usize,
    pause: usize,
    /// How many of these misses were steps of operations that had been predicted.
    mispredictions: usize,
}

impl Lookahead {
    /// `ids` has the id of each operation, and `partitions` the partition of each id unless that is its key.
    pub(super) fn new(history: &History, ids: &[u32], partitions: Option<&[Value]>) -> Self {
        let mut numbers: BTreeMap<&Value, u32> = BTreeMap::new();
        let mut schedule = Vec::with_capacity(ids.len());
        for (operation, &id) in history.operations().iter().zip(ids) {
            let fresh = numbers.len() as u32;
            let partition = *numbers.entry(partitions.map_or(&operation.key, |all| &all[id as usize])).or_insert(fresh);
            schedule.push(Scheduled { id, partition, call: operation.call, ret: operation.ret, is_predicted: false });
        }
        schedule.order_by_number(|operation| operation.call);
        schedule.order_by_number(|operation| operation.partition);
        let mut places = vec![0; ids.len()];
        schedule.iter().enumerate().rev().for_each(|(place, operation)| places[operation.id as usize] = place as u32);
        // A small check is over before a prediction pays.
        Self { schedule, places, misses: 0, pause: LENGTH, mispredictions: 0 }
    }

    /// Notes that a step of this operation was not cached. Returns the places of the operations to predict now, if any.
    pub(super) fn miss(&mut self, id: u32) -> Option<Range<usize>> {
        let place = *self.places.get(id as usize)? as usize;
        self.misses += 1;
        if self.schedule[place].is_predicted {
            self.mispredictions += 1;
            return None;
        }
        if std::mem::take(&mut self.mispredictions) > LENGTH / 2 {
            // Each prediction halves the pause, so each one that fails doubles it.
            self.pause = (4 * self.pause).max(self.misses + LENGTH);
        } else if self.misses > self.pause {
            self.misses = 0;
            self.pause /= 2;
            let is_open = |other: &&Scheduled| other.partition == self.schedule[place].partition && !other.is_predicted;
            let before = self.schedule[..place].iter().rev().take(REACH).take_while(is_open).count();
            let after = self.schedule[place..].iter().take(LENGTH).take_while(is_open).count();
            let places = place - before..place + after;
            self.schedule[places.clone()].iter_mut().for_each(|operation| operation.is_predicted = true);
            return Some(places);
        }
        None
    }

    /// The ids of some operations.
    pub(super) fn ids(&self, places: Range<usize>) -> impl Iterator<Item = u32> {
        self.schedule[places].iter().map(|operation| operation.id)
    }

    /// The steps from the states that some operations lead to; `result` gives that of an id, if it is a change.
    pub(super) fn second_layer(&self, places: Range<usize>, result: impl Fn(u32) -> Option<u32>) -> Vec<Step> {
        let changes: Vec<(usize, u32)> =
            places.filter_map(|place| Some((place, result(self.schedule[place].id)?))).collect();
        let mut steps = Vec::new();
        for (at, &(place, state)) in changes.iter().enumerate() {
            let own = &self.schedule[place];
            // The state is gone when a later change has returned.
            let later = changes[at + 1..].iter().take(REACH).map(|&(place, _)| &self.schedule[place]);
            let end = later.filter(|other| other.call > own.ret).map(|other| other.ret).min().unwrap_or(OPEN);
            let near = self.schedule[place.saturating_sub(REACH)..].iter().take(2 * REACH);
            let following = near.filter(|other| {
                other.partition == own.partition && other.id != own.id && other.ret >= own.call && other.call <= end
            });
            steps.extend(following.map(|other| (state, other.id)));
        }
        steps
    }
}
