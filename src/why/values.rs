//! Follows values from the writes that made them to a result that shows them. Only a value that a single write made
//! identifies it.

use super::anomaly::OperationId;
use causet_checkers::history::{History, Operation, Status, Value};
use causet_checkers::order::Sort;
use std::collections::BTreeMap;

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
    let steps = value.as_list().filter(|_| operation.key.is_nil()).and_then(|steps| steps.iter().map(step).collect());
    steps.unwrap_or_else(|| vec![Shown { object: &operation.key, values: items(value) }])
}

fn items(value: &Value) -> Vec<Value> {
    match value {
        Value::List(items) => items.to_vec(),
        Value::Str(text) => text.split_whitespace().map(Value::str).collect(),
        Value::Nil | Value::Bool(_) | Value::Map(_) => Vec::new(),
        number => vec![number.clone()],
    }
}

/// The writes of some operations, by object and value; `None` if several wrote it.
pub(super) struct Writers<'h> {
    history: &'h History,
    by_value: BTreeMap<(&'h Value, Value), Option<OperationId>>,
}

impl<'h> Writers<'h> {
    /// The value of a write is the last one of each part of its input: a compare-and-set names the old one first.
    pub(super) fn new(history: &'h History, writes: impl Iterator<Item = OperationId>) -> Self {
        let mut by_value = BTreeMap::new();
        for id in writes {
            let operation = history.operation(id as u32);
            for Shown { object, mut values } in parts(operation, &operation.input) {
                let Some(value) = values.pop() else { continue };
                by_value.entry((object, value)).and_modify(|writer| *writer = None).or_insert(Some(id));
            }
        }
        Self { history, by_value }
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

    /// A write whose value is in one part of a result twice, and more often than it wrote it.
    pub(super) fn doubled(&self, result: OperationId) -> Option<OperationId> {
        let operation = self.operation(result);
        parts(operation, &operation.output).into_iter().find_map(|Shown { object, mut values }| {
            values.sort_unstable();
            let mut twice = values.windows(2).filter(|pair| pair[0] == pair[1]);
            let count = |values: &[Value], value: &Value| values.iter().filter(|other| *other == value).count();
            twice.find_map(|pair| {
                let writer = (*self.by_value.get(&(object, pair[0].clone()))?)?;
                let write = self.operation(writer);
                let written = parts(write, &write.input).into_iter().filter(|part| part.object == object);
                let written: usize = written.map(|part| count(&part.values, &pair[0])).sum();
                (count(&values, &pair[0]) > written).then_some(writer)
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
