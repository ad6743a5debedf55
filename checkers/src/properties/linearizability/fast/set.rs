//! Sets to which each value is added at most once, and from which none is removed.
//!
//! Such a set only grows. So the outputs of reads can be ordered by inclusion (if not, two of them contradict each
//! other), and this determines between which reads each addition took effect: before the first read that contains its
//! value, and after those that do not. A value that no read contains was added after all reads. A `contains` that
//! returned true came after the addition, and one that returned false came before it. These are all constraints on the
//! order; [`super::moments`] decides the rest.
//!
//! An addition that crashed happened if its value was read, and can be omitted if not.
//!
//! Time O(n log n), plus the total length of the outputs of reads.

use super::moments::{Late, Moment, place, place_all, verdict};
use super::{Found, Watch, argued, holds_if_intervals, kinds};
use crate::explain::{brief, words};
use crate::history::{History, Numbers, Value};
use crate::search::problem::Problem;
use std::collections::BTreeSet;

const ADD: u32 = 0;
const CONTAINS: u32 = 1;
const READ: u32 = 2;

/// Not in the output of any read.
const UNSEEN: usize = usize::MAX;

struct Growing<'h> {
    history: &'h History,
    problem: Problem,
    numbers: Numbers<&'h Value>,
    /// By value: its addition.
    adds: Vec<u32>,
    /// By value: the first group of reads that saw it.
    groups: Vec<usize>,
    /// Reads with equal outputs, smallest first.
    reads: Vec<Vec<u32>>,
}

pub(super) fn decide(history: &History, indices: &[u32], watch: &Watch<'_>) -> Option<Found> {
    let kinds = kinds(history, indices, &[&["add", "broadcast"], &["contains"], &["read"]])?;
    let classes: Vec<u32> = kinds.iter().map(|&kind| kind as u32).collect();
    let problem = Problem::order(history, indices, &classes, |class| class != ADD, watch.ties);
    let (mut numbers, mut adds) = (Numbers::with_capacity(problem.items.len()), Vec::new());
    let mut reads: Vec<(usize, u32)> = Vec::new();
    for (i, item) in problem.items.iter().enumerate() {
        watch.go_on(i)?;
        let op = &history.operations()[item.index as usize];
        match (item.class, &op.output) {
            (ADD, Value::Nil | Value::Bool(true)) if numbers.of(&op.input) as usize == adds.len() => {
                adds.push(i as u32);
            }
            (CONTAINS, Value::Bool(_)) => {}
            (READ, Value::Nil) => reads.push((0, i as u32)),
            (READ, seen) => reads.push((seen.as_list()?.len(), i as u32)),
            _ => return None,
        }
    }
    reads.sort_unstable();
    let groups = vec![UNSEEN; adds.len()];
    let mut set = Growing { history, problem, numbers, adds, groups, reads: Vec::new() };
    if let Err(found) = set.group(&reads, watch) {
        return found;
    }
    let befores = match set.befores() {
        Ok(befores) => befores,
        Err(found) => return found,
    };
    match set.place(&befores) {
        Ok(()) => holds_if_intervals(&set.problem),
        late => verdict(history, &set.problem, late, |item, _| set.witness(item).into_iter().collect()),
    }
}

impl<'h> Growing<'h> {
    fn quote(&self, item: u32) -> String {
        format!("`{}`", words(self.history, self.problem.items[item as usize].index))
    }

    fn refuse(&self, items: &[u32], text: String) -> Option<Found> {
        argued(&self.problem, items, "refused", text)
    }

    fn op(&self, item: u32) -> &'h crate::history::Operation {
        &self.history.operations()[self.problem.items[item as usize].index as usize]
    }

    /// A value that one read returned, and another one did not.
    fn only_in(&self, one: u32, other: u32) -> String {
        let values = |read: u32| self.op(read).output.as_list().unwrap_or_default();
        let others: BTreeSet<&Value> = values(other).iter().collect();
        values(one).iter().find(|value| !others.contains(value)).map(brief).unwrap_or_default()
    }

    /// Puts reads in order, and values into the first group that saw them.
    fn group(&mut self, reads: &[(usize, u32)], watch: &Watch<'_>) -> Result<(), Option<Found>> {
        let mut shown = vec![0; self.adds.len()];
        let (mut seen, mut before) = (0, None);
        for (i, &(size, item)) in reads.iter().enumerate() {
            watch.go_on(i).ok_or(None)?;
            if size > seen || self.reads.is_empty() {
                self.reads.push(Vec::new());
            }
            let group = self.reads.len() - 1;
            let mut new = 0;
            for (at, value) in self.op(item).output.as_list().unwrap_or_default().iter().enumerate() {
                watch.go_on(at + 1).ok_or(None)?;
                let Some(number) = self.numbers.find(value).map(|number| number as usize) else {
                    let text = format!("{} returned {value}, which was never added", self.quote(item));
                    return Err(self.refuse(&[item], text));
                };
                if std::mem::replace(&mut shown[number], i + 1) == i + 1 {
                    let text = format!("{} returned {value} twice", self.quote(item));
                    return Err(self.refuse(&[item], text));
                }
                if self.groups[number] == UNSEEN {
                    self.groups[number] = group;
                    new += 1;
                }
            }
            if let Some(before) = before
                && seen + new != size
            {
                let [first, second] = [(before, item), (item, before)].map(|(one, other)| self.only_in(one, other));
                let (one, other) = (self.quote(before), self.quote(item));
                let text = format!("{one} has {first} without {second}, but {other} has {second} without {first}");
                return Err(self.refuse(&[before, item], text));
            }
            self.reads[group].push(item);
            (seen, before) = (size, Some(item));
        }
        Ok(())
    }

    /// A read before the item's value was there, which shows what came before.
    fn witness(&self, item: u32) -> Option<u32> {
        let value =
            self.numbers.find(&self.op(item).input).filter(|_| self.problem.items[item as usize].class != READ)?;
        let group = self.groups[value as usize].min(self.reads.len());
        self.reads[group.checked_sub(1)?].first().copied()
    }

    /// By value: the latest call among those that must come before its addition.
    fn befores(&self) -> Result<Vec<Moment>, Option<Found>> {
        let mut befores = vec![Moment::START; self.adds.len()];
        for item in (0..self.problem.items.len() as u32).filter(|&i| self.problem.items[i as usize].class == CONTAINS) {
            let op = self.op(item);
            match (self.numbers.find(&op.input), op.output == Value::Bool(true)) {
                (Some(number), false) => {
                    let before = &mut befores[number as usize];
                    *before = Moment::call(&self.problem, item).max(*before);
                }
                (None, true) => {
                    let text = format!("{} found {}, which was never added", self.quote(item), op.input);
                    return Err(self.refuse(&[item], text));
                }
                _ => {}
            }
        }
        Ok(befores)
    }

    fn place(&self, befores: &[Moment]) -> Result<(), Late> {
        let problem = &self.problem;
        let finds =
            |item: &u32| problem.items[*item as usize].class == CONTAINS && self.op(*item).output == Value::Bool(true);
        let finds: Vec<u32> = (0..problem.items.len() as u32).filter(finds).collect();
        let number = |item: u32| self.numbers.find(&self.op(item).input).map_or(0, |number| number as usize);
        // An addition that crashed and whose value was never read did not happen.
        let mut happened: Vec<bool> = (self.adds.iter().zip(&self.groups))
            .map(|(&add, &group)| problem.items[add as usize].must || group != UNSEEN)
            .collect();
        finds.iter().for_each(|&item| happened[number(item)] = true);
        let mut values: Vec<(usize, usize)> =
            self.groups.iter().copied().zip(0..).filter(|value| happened[value.1]).collect();
        values.sort_unstable();
        let mut values = values.into_iter().peekable();
        let mut added = vec![Moment::START; self.adds.len()];
        let mut now = Moment::START;
        for group in (0..self.reads.len()).chain([UNSEEN]) {
            let mut latest = now;
            while let Some((_, value)) = values.next_if(|value| value.0 == group) {
                added[value] = place(problem, self.adds[value], now.max(befores[value]))?;
                latest = latest.max(added[value]);
            }
            now = place_all(problem, self.reads.get(group).into_iter().flatten().copied(), latest)?;
        }
        finds.iter().try_for_each(|&item| place(problem, item, added[number(item)]).map(|_| ()))
    }
}
