//! Why an operation was not possible: the values that prevented it, who inserted them, and who removed them.

use super::because::{Scene, list, refused};
use crate::explain::shorten;
use crate::history::{Operation, Value};
use crate::models::{Access, Transitions};
use crate::order::Sort;
use crate::search::STATES;
use crate::search::problem::Item;
use crate::verdict::Because;

/// A value, and what was the case: `(7, "was not in the set")`.
type Obstacle = (Value, String);

impl Scene<'_> {
    /// Why the failing operation was not possible when it returned, and the values that prevented it.
    pub(super) fn refused(&self, table: &mut Transitions<'_>, shown: &[u32]) -> Option<(Because, Vec<Obstacle>)> {
        let Item { index, class, .. } = self.failed;
        if self.states.is_empty() || self.states.iter().any(|&state| !table.next(state, class).is_none()) {
            return None;
        }
        let obstacles: Vec<_> = self.states.iter().map(|&state| table.obstacles(state, class)).collect();
        let (was, values) = if obstacles.iter().any(Vec::is_empty) || self.states.len() >= STATES {
            let states = self.states.iter().map(|&state| table.describe(state));
            // The search knows only the states at the return, which must not pass for all that the operation could have seen.
            let is_concurrent =
                |other: u32| other != index && !self.precedes(other, index) && !self.precedes(index, other);
            let may_have_changed =
                self.problem.items.iter().any(|it| !table.is_pure(it.class) && is_concurrent(it.index));
            let when = if may_have_changed { " by the time it returned" } else { "" };
            (format!("the {} was {}{when}", table.noun(), list(states)), Vec::new())
        } else {
            self.obstacles(&obstacles, shown)
        };
        Some((refused(self.history, index, table.is_pure(class), &was), values))
    }

    /// What prevented the operation, given everything that did in each state: if possible, one fact for all states.
    fn obstacles(&self, by_state: &[Vec<Obstacle>], shown: &[u32]) -> (String, Vec<Obstacle>) {
        let is_shown = |value: &Value| shown.iter().any(|&index| self.has_moved(index, value, true));
        let common = by_state[0].iter().filter(|one| by_state[1..].iter().all(|more| more.contains(one)));
        if let Some((value, was)) = common.max_by_key(|(value, was)| (was.contains(" not "), is_shown(value))) {
            return (format!("{} {was}", shorten(value.to_string())), vec![(value.clone(), was.clone())]);
        }
        let mut first: Vec<&Obstacle> = by_state.iter().map(|all| &all[0]).collect();
        first.order_by_key(|&(value, was)| (was, value));
        first.dedup();
        let (mut texts, mut values) = (Vec::new(), Vec::new());
        for same in first.chunk_by(|a, b| a.1 == b.1) {
            texts.push(format!("{} {}", list(same.iter().map(|one| one.0.to_string())), same[0].1));
            values.extend(same.iter().copied().cloned());
        }
        (texts.join(", or "), values)
    }

    /// Who inserted the values that prevented the failing operation, and who removed them.
    pub(super) fn fates(&self, obstacles: &[Obstacle]) -> Vec<Because> {
        const FEW: usize = 3;
        let mut steps = Vec::new();
        for (value, was) in obstacles.iter().filter(|(value, _)| self.own().as_ref() != Some(value)).take(FEW) {
            let (is_missing, inserted, removed) = (was.contains(" not "), self.inserted(value), self.removed(value));
            if is_missing {
                steps.extend(removed.filter(|step| step.kind == "removed-by"));
            } else if let Some(step) = inserted.filter(|step| step.kind == "written-by" && !steps.contains(step)) {
                // A priority queue may have one value with several priorities, and its fate is told once.
                steps.extend([step].into_iter().chain(removed));
            }
        }
        steps
    }

    /// Who else removed the value that the failing operation returned.
    pub(super) fn rival(&self) -> Option<Because> {
        self.own().and_then(|value| self.removed(&value)).filter(|step| step.kind == "removed-by")
    }

    /// The value that the failing operation removed.
    fn own(&self) -> Option<Value> {
        self.model.moved(self.history, self.failed.index).map(|(value, _)| value)
    }

    /// Who inserted a value.
    pub(super) fn inserted(&self, value: &Value) -> Option<Because> {
        self.writers(value, self.verb(true), |index| self.has_moved(index, value, true), |_| true)
    }

    /// Who removed a value.
    fn removed(&self, value: &Value) -> Option<Because> {
        let from = self.failed.index;
        let all = self.indices.iter().copied().filter(|&index| self.has_moved(index, value, false));
        let (later, before): (Vec<u32>, Vec<u32>) = all.partition(|&index| self.precedes(from, index));
        let call = |&index: &u32| self.history.operation(index).call;
        let (what, removed) = (shorten(value.to_string()), self.verb(false));
        let (kind, to, text) = if let Some(last) = before.iter().copied().max_by_key(call) {
            ("removed-by", Some(last), self.by(&what, removed, before.len(), last))
        } else if let Some(first) = later.into_iter().min_by_key(call) {
            let (read, process) = (self.quote(from), self.process(first));
            let text = format!("{what} was {removed} after {read} had returned, by process {process}");
            ("removed-later", Some(first), text)
        } else if self.verb(true) == "added" {
            return None; // Operations of a set do not return the value that they remove.
        } else {
            ("never-removed", None, format!("no `{}` returned {what}", self.history.function(from as usize)))
        };
        Some(Because { kind, from, to, text })
    }

    /// Whether another operation inserted a value, or removed it.
    fn has_moved(&self, index: u32, value: &Value, is_in: bool) -> bool {
        let write = || Access::Write { place: value.clone(), value: Value::Bool(is_in) };
        index != self.failed.index
            && is_about(self.history.operation(index), value)
            && match self.model.moved(self.history, index) {
                Some(moved) => moved.0 == *value && moved.1 == is_in,
                None => matches!(self.model.footprint(self.history, index), Ok(Some(all)) if all.contains(&write())),
            }
    }

    /// The participle of the operation that inserts values, or removes them.
    pub(super) fn verb(&self, is_in: bool) -> &'static str {
        match (self.history.function(self.failed.index as usize), is_in) {
            ("dequeue", true) => "enqueued",
            ("dequeue", false) => "dequeued",
            ("pop", true) => "pushed",
            ("pop", false) => "popped",
            ("delete-min", true) => "inserted",
            (_, true) => "added",
            (_, false) => "removed",
        }
    }
}

/// Whether an operation may have inserted or removed a value.
fn is_about(op: &Operation, value: &Value) -> bool {
    subjects(op).any(|subject| subject == value)
}

/// The input and the output of an operation, each also without a priority.
pub(super) fn subjects(op: &Operation) -> impl Iterator<Item = &Value> {
    [&op.input, &op.output].into_iter().flat_map(|part| [Some(part), part.as_pair().map(|pair| pair.1)]).flatten()
}
