//! Follows values from the writes that made them to a result that shows them. Only a value that a single write made
//! identifies it.

use super::content;
use causet_checkers::history::{History, Operation, Status, Value};
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};

/// An index into the history.
use causet_execution::execution::OperationId;

/// The values of one object in an input or output, in order.
struct Shown<'h> {
    object: &'h Value,
    values: Vec<Value>,
}

/// The parts of an input or output: that of each step of a transaction, or the whole.
fn parts<'h>(operation: &'h Operation, value: &'h Value) -> Vec<Shown<'h>> {
    let step = |step: &'h Value| match step.as_list() {
        Some([_, object, value]) => Some(Shown { object, values: items(value) }),
        _ => None,
    };
    let steps = value.as_list().filter(|steps| operation.key.is_nil() && !steps.is_empty());
    let steps = steps.and_then(|steps| steps.iter().map(step).collect());
    steps.unwrap_or_else(|| vec![Shown { object: &operation.key, values: items(value) }])
}

/// The lists that a transaction appends to. If they lose appends, no read may ever show two elements.
fn appended_keys(operation: &Operation) -> impl Iterator<Item = &Value> {
    operation.input.as_list().unwrap_or_default().iter().filter_map(|step| match step.as_list()? {
        [action, key, _] if action.as_str() == Some("append") => Some(key),
        _ => None,
    })
}

/// The messages of each key in the result of a poll, which has them as pairs of an offset and a message.
fn polled(output: &Value) -> Vec<Shown<'_>> {
    let logs = output.as_list().unwrap_or_default().iter().filter_map(|step| match step.as_list()? {
        [_, Value::Map(logs)] => Some(logs.iter()),
        _ => None,
    });
    let message = |entry: &Value| entry.as_list().filter(|pair| pair.len() == 2).map(|pair| pair[1].clone());
    let messages = |log: &Value| log.as_list().unwrap_or_default().iter().filter_map(message).collect();
    logs.flatten().map(|(object, log)| Shown { object, values: messages(log) }).collect()
}

fn items(value: &Value) -> Vec<Value> {
    match value {
        Value::List(items) => items.to_vec(),
        Value::Str(text) => text.split_whitespace().map(Value::str).collect(),
        Value::Nil | Value::Bool(_) | Value::Map(_) => Vec::new(),
        number => vec![number.clone()],
    }
}

/// A value that a write made.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Written {
    pub operation: OperationId,
    pub object: Value,
    pub value: Value,
    /// Whether no other write gave the object this value.
    pub is_unique: bool,
    /// Whether results show several values of the object at once, so that a write does not replace the others.
    pub accumulates: bool,
    /// Whether it is the only number in a map, which moves it from one object to another.
    pub is_amount: bool,
}

/// The numbers and words in the input of an operation.
pub(super) fn named_by(operation: &Operation) -> Vec<Value> {
    let values = parts(operation, &operation.input).into_iter().flat_map(|part| part.values);
    values.chain(amount(operation)).collect()
}

fn amount(operation: &Operation) -> Option<Value> {
    let Value::Map(fields) = &operation.input else { return None };
    let mut numbers = fields.iter().filter(|(_, value)| value.as_int().is_some());
    numbers.next().filter(|_| numbers.next().is_none()).map(|(_, value)| value.clone())
}

/// Whether a value is anywhere in a state of a service, where long lists have ranges.
pub(super) fn contains(state: &Value, value: &Value) -> bool {
    let (word, mut is_found) = (content::word(value), false);
    content::atoms(state, &Value::Nil, &mut |atom| is_found |= content::has_word(&content::word(atom.value), &word));
    is_found
}

/// Whether the result of another operation has a value.
pub(super) fn shows(history: &History, result: OperationId, written: &Written) -> bool {
    let operation = history.operation(result as u32);
    let key = if operation.key == written.object { &Value::Nil } else { &written.object };
    let mut is_found = false;
    content::atoms(&operation.output, key, &mut |atom| {
        is_found |= atom.is_of_key && items(atom.value).contains(&written.value);
    });
    is_found && result != written.operation && operation.status == Status::Ok
}

/// What an operation was given that should be its own, by object: a result without an input, or the position of a value.
pub(super) fn granted(operation: &Operation) -> Vec<(&Value, Value)> {
    if operation.input.is_nil() {
        let is_value = !matches!(operation.output, Value::Nil | Value::Bool(_));
        return is_value.then(|| (&operation.key, operation.output.clone())).into_iter().collect();
    }
    let steps = parts(operation, &operation.input).into_iter().zip(parts(operation, &operation.output));
    let positions = steps.filter_map(|(asked, answered)| match (&asked.values[..], &answered.values[..]) {
        ([value], [position, same]) if value == same && !asked.object.is_nil() => {
            Some((asked.object, position.clone()))
        }
        _ => None,
    });
    positions.collect()
}

/// The writes of some operations, by object and value; `None` if several wrote it.
pub(super) struct Writers<'h> {
    history: &'h History,
    by_value: BTreeMap<(&'h Value, Value), Option<OperationId>>,
    /// The objects that are appended to, or of which a result shows several values.
    collections: BTreeSet<&'h Value>,
    /// Writes whose values are in results, one of each function. A removal names its value too, and is never shown.
    visible: Vec<OperationId>,
}

impl<'h> Writers<'h> {
    /// The value of a write is the last one of each part of its input: a compare-and-set names the old one first.
    pub(super) fn new(
        history: &'h History,
        writes: impl Iterator<Item = OperationId>,
        results: &[OperationId],
    ) -> Self {
        let mut by_value: BTreeMap<(&'h Value, Value), Option<OperationId>> = BTreeMap::new();
        let mut collections = BTreeSet::new();
        for id in writes {
            let operation = history.operation(id as u32);
            collections.extend(appended_keys(operation));
            for Shown { object, mut values } in parts(operation, &operation.input) {
                let Some(value) = values.pop() else { continue };
                by_value.entry((object, value)).and_modify(|writer| *writer = None).or_insert(Some(id));
            }
        }
        let mut visible = BTreeMap::new();
        for result in results.iter().map(|id| history.operation(*id as u32)) {
            let steps = parts(result, &result.input).into_iter().zip(parts(result, &result.output));
            for (_, Shown { object, values }) in steps.filter(|(asked, _)| asked.values.is_empty()) {
                collections.extend((values.len() > 1).then_some(object));
                let ends = values.first().into_iter().chain(values.last());
                let writes = ends.filter_map(|value| *by_value.get(&(object, value.clone()))?);
                visible.extend(writes.map(|write: OperationId| (history.function(write), write)));
            }
        }
        Self { history, by_value, collections, visible: visible.into_values().collect() }
    }

    fn operation(&self, id: OperationId) -> &'h Operation {
        self.history.operation(id as u32)
    }

    /// For each part of a result: its object, and the writes that it shows.
    fn behind(&self, result: OperationId) -> impl Iterator<Item = (&'h Value, Vec<OperationId>)> {
        let operation = self.operation(result);
        parts(operation, &operation.output).into_iter().map(move |Shown { object, values }| {
            let writers = values.into_iter().filter_map(|value| *self.by_value.get(&(object, value))?);
            (object, writers.filter(|writer| *writer != result).collect())
        })
    }

    /// The values that a write made.
    pub(super) fn made_by(&self, write: OperationId) -> Vec<Written> {
        let operation = self.operation(write);
        let last = |Shown { object, mut values }: Shown<'h>| Some((object, values.pop()?, false));
        let values = parts(operation, &operation.input).into_iter().filter_map(last);
        let values = values.chain(amount(operation).map(|amount| (&operation.key, amount, true)));
        let written = |(object, value, is_amount): (&'h Value, Value, bool)| Written {
            operation: write,
            object: object.clone(),
            is_unique: is_amount || self.by_value.get(&(object, value.clone())) == Some(&Some(write)),
            accumulates: self.collections.contains(object),
            value,
            is_amount,
        };
        values.filter(|(_, value, _)| matches!(value, Value::Int(_) | Value::Str(_))).map(written).collect()
    }

    /// The values in a result that a single write made.
    pub(super) fn shown_by(&self, result: OperationId) -> impl Iterator<Item = Written> {
        let writes = self.behind(result).flat_map(|(_, writes)| writes).collect::<BTreeSet<_>>();
        let values = writes.into_iter().flat_map(|write| self.made_by(write));
        let (operation, mut shown) = (self.operation(result), BTreeSet::new());
        for Shown { object, values } in parts(operation, &operation.output) {
            shown.extend(values.into_iter().map(|value| (object.clone(), value)));
        }
        values.filter(move |written| shown.contains(&(written.object.clone(), written.value.clone())))
    }

    /// Tells whether a result read the object of a value, and shows neither that value nor one that may have replaced it.
    /// The result is taken apart once, since it may be asked about as many values as it has.
    pub(super) fn lacking(&self, result: OperationId) -> impl Fn(&Written) -> bool {
        let operation = self.operation(result);
        let mut reads: BTreeMap<&Value, Vec<BTreeSet<Value>>> = BTreeMap::new();
        let steps = parts(operation, &operation.input).into_iter().zip(parts(operation, &operation.output));
        for (asked, answered) in steps.filter(|(asked, _)| asked.values.is_empty()) {
            reads.entry(asked.object).or_default().push(answered.values.into_iter().collect());
        }
        let has_numbers = operation.output.as_list().is_some_and(|all| all.iter().any(|item| item.as_int().is_some()));
        move |written: &Written| {
            let own = self.operation(written.operation);
            let is_older = |value: &Value| match self.by_value.get(&(&written.object, value.clone())) {
                Some(Some(write)) => self.operation(*write).ret < own.call,
                _ => false,
            };
            let is_alike = |write: &OperationId| self.operation(*write).function == own.function;
            let is_list = written.accumulates || has_numbers;
            let is_known = !matches!(operation.output, Value::Bool(_) | Value::Map(_))
                && !written.is_amount
                && (self.visible.is_empty() || self.visible.iter().any(is_alike));
            let lacks_it =
                |values: &BTreeSet<Value>| !values.contains(&written.value) && (is_list || values.iter().all(is_older));
            is_known && reads.get(&written.object).is_some_and(|reads| reads.iter().any(lacks_it))
        }
    }

    /// Two values that two results have in the same place of a list, if one of the results has both.
    pub(super) fn clash(&self, results: [OperationId; 2]) -> Option<[Written; 2]> {
        let [first, second] = results.map(|result| {
            let operation = self.operation(result);
            let steps = parts(operation, &operation.input).into_iter().zip(parts(operation, &operation.output));
            steps.filter(|(asked, _)| asked.values.is_empty()).map(|(_, read)| read).collect::<Vec<_>>()
        });
        let pairs = first.iter().flat_map(|one| second.iter().map(move |other| (one, other)));
        pairs.filter(|(one, other)| one.object == other.object).find_map(|(one, other)| {
            let (a, b) = one.values.iter().zip(&other.values).find(|(a, b)| a != b)?;
            let written = |value: &Value| {
                let made = self.made_by((*self.by_value.get(&(one.object, value.clone()))?)?);
                made.into_iter().find(|written| (&written.object, &written.value) == (one.object, value))
            };
            (one.values.contains(b) || other.values.contains(a)).then_some([written(a)?, written(b)?])
        })
    }

    /// A write whose value is in one part of a result twice, and more often than it wrote it. Copies that results showed
    /// before its call are not its own.
    pub(super) fn doubled(&self, result: OperationId) -> Option<OperationId> {
        let operation = self.operation(result);
        let mut shown = parts(operation, &operation.output).into_iter().chain(polled(&operation.output));
        shown.find_map(|Shown { object, mut values }| {
            values.sort_unstable();
            let mut twice = values.windows(2).filter(|pair| pair[0] == pair[1]);
            twice.find_map(|pair| {
                let writer = (*self.by_value.get(&(object, pair[0].clone()))?)?;
                let write = self.operation(writer);
                let count = |values: &[Value]| values.iter().filter(|other| **other == pair[0]).count();
                let copies = |parts: Vec<Shown<'_>>| {
                    Vec::from_iter(parts.iter().filter(|part| part.object == object).map(|part| count(&part.values)))
                };

                let written: usize = copies(parts(write, &write.input)).into_iter().sum();
                let earlier =
                    (0..self.history.len()).map(|id| self.operation(id)).filter(|other| other.ret < write.call);
                let before = earlier.flat_map(|other| copies(parts(other, &other.output))).max().unwrap_or(0);
                (count(&values) > written + before).then_some(writer)
            })
        })
    }

    /// The writes that had returned before a result was asked for, and are not in it although an earlier one is.
    pub(super) fn skipped(&self, result: OperationId) -> Vec<OperationId> {
        let mut skipped = Vec::new();
        // A single value need not show any other write.
        if !matches!(self.operation(result).output, Value::List(_) | Value::Str(_)) {
            return skipped;
        }
        for (object, mut shown) in self.behind(result) {
            shown.sort_unstable();
            let Some(first) = shown.iter().map(|write| self.operation(*write).ret).min() else { continue };
            let is_due = |write: &OperationId| {
                let Operation { call, ret, status, function, .. } = *self.operation(*write);
                // A removal names its value too, and is never shown.
                let is_alike = shown.iter().any(|shown| self.operation(*shown).function == function);
                is_alike && status == Status::Ok && first <= call && ret <= self.operation(result).call
            };
            let writes = self.by_value.iter().filter(|((of, _), _)| *of == object).filter_map(|(_, write)| *write);
            skipped.extend(writes.filter(is_due).filter(|write| shown.binary_search(write).is_err()));
        }
        skipped.order_by_number(|write| self.operation(*write).call);
        skipped
    }
}
