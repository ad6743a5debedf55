//! The reads and writes of transactions as columns of numbers.
//!
//! The values of a history are scattered in memory, and touching them again is slower than checking an isolation level.
//! So the builder numbers keys and values while they are in the cache, and the levels are checked on the numbers alone.

use super::{Numbers, Operation, Status, Value};
use crate::intern::HASHER;
use crate::order::PackedLists;
use foldhash::fast::FixedState;
use hashbrown::HashMap;

/// What a step of a transaction does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    Read,
    Write,
    Append,
}

/// A step of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Step {
    pub(crate) key: u32,
    /// The number of its value, or [`LIST`] and the number of a list that was read from a key that has appends.
    pub(crate) value: u32,
    pub(crate) action: Action,
}

/// Marks a list that was read. Such lists are long, so only their elements have numbers.
pub(crate) const LIST: u32 = 1 << 31;

/// The number of [`Value::Nil`].
pub(crate) const NIL: u32 = 0;

/// A key, and what transactions do to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StepKey {
    pub(crate) name: Value,
    /// By action, as bits; [`LISTS`] if a list was read.
    actions: u8,
    /// The number of its initial value, if it has one of its own.
    pub(crate) initial: Option<u32>,
}

const LISTS: u8 = 1 << 7;

impl StepKey {
    pub(crate) fn has(&self, action: Action) -> bool {
        self.actions >> action as u8 & 1 != 0
    }
}

/// The steps of all transactions of a history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Steps {
    /// By operation: the range of its steps, or [`OTHER`].
    rows: Vec<(u32, u32)>,
    all: Vec<Step>,
    pub(crate) keys: Vec<StepKey>,
    /// By number.
    pub(crate) values: Vec<Value>,
    /// By list that was read: the numbers of its elements.
    pub(crate) lists: PackedLists<u32>,
    /// Whether a transaction ends with its [`commit_version`].
    pub(crate) has_commit_versions: bool,
    /// Whether a step is an `insert`, which these numbers don't tell from a write.
    pub(crate) has_inserts: bool,
    /// Whether these steps stand for predicate reads and initial rows.
    pub(crate) is_lowered: bool,
}

/// The operation is not a transaction of reads, writes and appends, or its end is not known yet.
const OTHER: (u32, u32) = (u32::MAX, u32::MAX);

impl Steps {
    /// The steps of an operation; `None` if it is not a transaction of reads, writes and appends.
    #[inline]
    pub(crate) fn of(&self, operation: usize) -> Option<&[Step]> {
        let &(start, end) = self.rows.get(operation).filter(|row| **row != OTHER)?;
        Some(&self.all[start as usize..end as usize])
    }

    /// The same to change them; empty if there are none.
    pub(crate) fn of_mut(&mut self, operation: usize) -> &mut [Step] {
        let (start, end) = self.rows.get(operation).copied().filter(|row| *row != OTHER).unwrap_or_default();
        &mut self.all[start as usize..end as usize]
    }

    /// Removes some steps of an operation.
    pub(crate) fn retain(&mut self, operation: usize, keep: impl Fn(&Step) -> bool) {
        let steps = self.of_mut(operation);
        let kept: Vec<Step> = steps.iter().copied().filter(keep).collect();
        let removed = steps.len() - kept.len();
        steps[..kept.len()].copy_from_slice(&kept);
        if removed > 0 {
            self.rows[operation].1 -= removed as u32;
        }
    }

    /// Steps for a history with predicate reads, with the keys of each operation as they are given.
    pub(crate) fn lowered(rows: Vec<Vec<Step>>, keys: Vec<(Value, Option<u32>)>, values: Vec<Value>) -> Self {
        let key = |(name, initial)| StepKey { name, actions: 0, initial };
        let mut made = Self { keys: keys.into_iter().map(key).collect(), values, is_lowered: true, ..Self::default() };
        for row in rows {
            row.iter().for_each(|step| made.keys[step.key as usize].actions |= 1 << step.action as u8);
            made.rows.push((made.all.len() as u32, (made.all.len() + row.len()) as u32));
            made.all.extend(row);
        }
        made
    }

    /// The steps of another history, whose operations have these `rows`. It has only their keys, and its lists have only the
    /// elements that `keeps` accepts for a key.
    pub(crate) fn select<'s>(&self, rows: impl Iterator<Item = &'s [Step]>, keeps: impl Fn(u32, u32) -> bool) -> Self {
        let Self { has_commit_versions, has_inserts, is_lowered, .. } = *self;
        let mut part =
            Self { values: self.values.clone(), has_commit_versions, has_inserts, is_lowered, ..Self::default() };
        let mut keys = HashMap::with_hasher(HASHER);

        for row in rows {
            part.rows.push((part.all.len() as u32, (part.all.len() + row.len()) as u32));
            for &Step { key, mut value, action } in row {
                if value & LIST != 0 {
                    let elements = self.lists.get(value & !LIST).iter().filter(|&&element| keeps(key, element));
                    elements.for_each(|&element| part.lists.push(element));
                    value = LIST | part.lists.len() as u32;
                    part.lists.close();
                }

                let key = *keys.entry(key).or_insert_with(|| {
                    part.keys.push(self.keys[key as usize].clone());
                    part.keys.len() as u32 - 1
                });
                part.all.push(Step { key, value, action });
            }
        }
        part
    }

    /// The number of steps of all transactions.
    pub(crate) fn len(&self) -> usize {
        self.all.len()
    }

    /// The value of a step.
    pub(crate) fn value(&self, value: u32) -> Value {
        match value & LIST {
            0 => self.values[value as usize].clone(),
            _ => Value::list(self.lists.get(value & !LIST).iter().map(|&item| self.values[item as usize].clone())),
        }
    }
}

/// The steps of a transaction as values: with results if it committed. `None` if there are no steps, or no results of its
/// reads.
pub(crate) fn steps(operation: &Operation) -> Option<&[Value]> {
    let is_open = |step: &Value| matches!(parts(step), Some((Action::Read, _, Value::Nil)));
    let (input, output) = (without_commit(&operation.input), without_commit(&operation.output));
    let has_only_version = output.is_some_and(<[Value]>::is_empty) && commit_version(operation).is_some();
    match operation.status {
        Status::Ok if !operation.output.is_nil() && !has_only_version => output,
        Status::Ok => input.filter(|steps| !steps.iter().any(|step| is_open(step) || predicate_read(step).is_some())),
        _ => input,
    }
}

/// The name of a step, without the colon that remains of a keyword where EDN was converted to JSON.
#[inline]
pub(crate) fn step_name(name: &Value) -> Option<&str> {
    name.as_str().map(|name| name.strip_prefix(':').unwrap_or(name))
}

/// The version in a step `["commit-version", version]`.
fn commit_step(step: &Value) -> Option<i64> {
    step.as_pair().filter(|(name, _)| step_name(name) == Some("commit-version"))?.1.as_int()
}

/// The items of a list of steps, except a commit version at the end.
pub(crate) fn without_commit(steps: &Value) -> Option<&[Value]> {
    match steps.as_list()? {
        [rest @ .., last] if commit_step(last).is_some() => Some(rest),
        all => Some(all),
    }
}

/// The place of a committed transaction in the order of the writes of each key, if its last step reports it.
pub(crate) fn commit_version(operation: &Operation) -> Option<i64> {
    commit_step(operation.output.as_list()?.last()?)
}

/// The predicate and the result of a step `["rp", predicate, rows]`.
pub(crate) fn predicate_read(step: &Value) -> Option<(&Value, &Value)> {
    let [name, predicate, rest @ ..] = step.as_list()? else { return None };
    (step_name(name) == Some("rp") && rest.len() < 2).then(|| (predicate, rest.first().unwrap_or(&Value::Nil)))
}

#[inline]
pub(crate) fn is_insert(step: &Value) -> bool {
    step.as_list().and_then(|step| step_name(step.first()?)) == Some("insert")
}

/// The action, key and value of a step.
#[inline]
pub(crate) fn parts(step: &Value) -> Option<(Action, &Value, &Value)> {
    let [name, key, rest @ ..] = step.as_list()? else { return None };
    let action = match step_name(name)?.as_bytes() {
        b"r" | b"read" => Action::Read,
        b"w" | b"write" | b"insert" => Action::Write,
        b"append" => Action::Append,
        b"delete" => return matches!(rest, [] | [Value::Nil]).then_some((Action::Write, key, &Value::Nil)),
        _ => return None,
    };
    match rest {
        [value] => Some((action, key, value)),
        [] if action == Action::Read => Some((action, key, &Value::Nil)),
        _ => None,
    }
}

/// Numbers the steps of transactions as they are added to a history.
pub(super) struct StepsBuilder {
    made: Steps,
    numbers: Numbers<Value>,
    /// Keys have two parts: the key of the operation, which is usually null, and the one in the step.
    spaces: Numbers<Value>,
    names: Numbers<Value>,
    /// By name: the key in the first space, or [`u32::MAX`].
    first: Vec<u32>,
    others: HashMap<(u32, u32), u32, FixedState>,
}

impl StepsBuilder {
    pub(super) fn new() -> Self {
        let [mut numbers, spaces, names] = [(); 3].map(|()| Numbers::with_capacity(0));
        numbers.of(Value::Nil);
        let made = Steps { values: vec![Value::Nil], ..Steps::default() };
        Self { made, numbers, spaces, names, first: Vec::new(), others: HashMap::with_hasher(HASHER) }
    }

    /// Adds an operation that is a transaction, at its index among all operations.
    pub(super) fn add(&mut self, index: usize, operation: &Operation) {
        let start = self.made.all.len();
        if self.made.rows.len() <= index {
            self.made.rows.resize(index + 1, OTHER);
        }
        self.made.rows[index] = OTHER;
        let Some(steps) = steps(operation) else { return };
        self.made.has_commit_versions |= commit_version(operation).is_some();
        self.made.has_inserts |= steps.iter().any(is_insert);
        let space = number(&mut self.spaces, &operation.key);
        for step in steps {
            let Some((action, name, value)) = parts(step) else { return self.made.all.truncate(start) };
            let key = self.key(space, name);
            self.made.keys[key as usize].actions |= 1 << action as u8;
            let value = match value {
                Value::List(items) if action == Action::Read => {
                    self.made.keys[key as usize].actions |= LISTS;
                    for item in &**items {
                        let item = self.value(item);
                        self.made.lists.push(item);
                    }
                    self.made.lists.close();
                    LIST | (self.made.lists.len() - 1) as u32
                }
                value => self.value(value),
            };
            self.made.all.push(Step { key, value, action });
        }
        self.made.rows[index] = (start as u32, self.made.all.len() as u32);
    }

    #[inline]
    fn value(&mut self, value: &Value) -> u32 {
        let number = number(&mut self.numbers, value);
        if number as usize == self.made.values.len() {
            self.made.values.push(value.clone());
        }
        number
    }

    #[inline]
    fn key(&mut self, space: u32, name: &Value) -> u32 {
        let number = number(&mut self.names, name);
        if number as usize >= self.first.len() {
            self.first.push(u32::MAX);
        }
        let key = match space {
            0 => &mut self.first[number as usize],
            _ => self.others.entry((space, number)).or_insert(u32::MAX),
        };
        if *key == u32::MAX {
            *key = self.made.keys.len() as u32;
            self.made.keys.push(StepKey { name: name.clone(), actions: 0, initial: None });
        }
        *key
    }

    /// The steps by operation. `reorder` moves those of failed operations to the end.
    pub(super) fn finish(mut self, count: usize, reorder: impl FnOnce(&mut Vec<(u32, u32)>)) -> Steps {
        self.made.rows.resize(count, OTHER);
        reorder(&mut self.made.rows);
        // A list in a register is a value like others.
        let is_value = |key: &StepKey| key.actions & LISTS != 0 && !key.has(Action::Append);
        if self.made.keys.iter().any(is_value) {
            for at in 0..self.made.all.len() {
                let Step { key, value, .. } = self.made.all[at];
                if value & LIST != 0 && is_value(&self.made.keys[key as usize]) {
                    let value = self.made.value(value);
                    self.made.all[at].value = self.value(&value);
                }
            }
        }
        self.made
    }
}

/// The number of a value, which is copied only if it is new.
#[inline]
fn number(numbers: &mut Numbers<Value>, value: &Value) -> u32 {
    match value {
        Value::Int(int) => numbers.of_int(*int),
        value => numbers.find(value).unwrap_or_else(|| numbers.of(value.clone())),
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Completion, HistoryBuilder};
    use super::*;

    fn txn(steps: &[(&str, &str, Value)]) -> Value {
        Value::list(steps.iter().map(|(name, key, value)| Value::list([(*name).into(), (*key).into(), value.clone()])))
    }

    #[test]
    fn steps_have_the_results_of_committed_transactions() {
        let mut builder = HistoryBuilder::new();
        let list = || Value::list([Value::Int(7), Value::Int(-1)]);
        let input = txn(&[("append", "x", Value::Int(7)), ("r", "x", Value::Nil), ("r", "y", Value::Nil)]);
        let output = txn(&[("append", "x", Value::Int(7)), ("r", "x", list()), ("r", "y", list())]);
        for process in ["a", "b", "c", "d", "e"] {
            builder.invoke(process, "txn", Value::Nil, input.clone(), None).unwrap();
        }
        builder.complete("b", "txn", Completion::Fail, None).unwrap();
        builder.complete("c", "txn", Completion::Ok(output), None).unwrap();
        builder.complete("d", "txn", Completion::Ok(Value::Int(3)), None).unwrap();
        builder.complete("e", "txn", Completion::Ok(Value::Nil), None).unwrap();
        let history = builder.finish();
        let steps = history.steps();
        let values = |index| steps.of(index).map(|all| all.iter().map(|step| steps.value(step.value)).collect());
        let asked = vec![Value::Int(7), Value::Nil, Value::Nil];
        // The failed one is last.
        assert_eq!((values(0), values(4)), (Some(asked.clone()), Some(asked)));
        assert_eq!([values(1), values(2), values(3)], [Some(vec![Value::Int(7), list(), list()]), None, None]);
        let is_list = |at: usize| steps.of(1).unwrap()[at].value & LIST != 0;
        assert!(is_list(1) && !is_list(2), "a list that was never appended to is a plain value");
    }
}
