//! Elements that were in a collection before its recording began: `dequeue → 7` is right without an `enqueue 7`.
//!
//! An older element is taken to differ from the recorded ones and from the other older ones. Otherwise, every duplicate delivery
//! would pass.

use crate::history::{History, Operation, Status, Value};
use crate::models::{AnyModel, Call, Model, ModelEntry, Set, Unsupported};
use std::collections::{BTreeMap, BTreeSet};

/// The older elements of one collection, as far as its results show them.
#[derive(Clone, Default)]
pub(crate) struct OlderElements {
    pub(crate) elements: BTreeSet<Value>,
    /// Those that were found more than once.
    repeated: BTreeSet<Value>,
    /// The operations that are only about one of them, in ascending order.
    pub(crate) omitted: Vec<u32>,
    /// The operations that return a list with some of them, each with the rest of that list.
    pub(crate) rests: Vec<(u32, Value)>,
}

/// Whether a function inserts an element, in any model of a collection.
#[doc(hidden)]
pub fn inserts_element(function: &str) -> bool {
    crate::models::all().iter().any(|model| model.insertion() == Some(function))
}

impl ModelEntry {
    /// The function that inserts an element, if its objects are collections.
    pub(crate) fn insertion(&self) -> Option<&'static str> {
        match self.family {
            "fifo-queue" => Some("enqueue"),
            "stack" => Some("push"),
            "priority-queue" => Some("insert"),
            "set" => Some(if self.id == "broadcast" { "broadcast" } else { "add" }),
            "list" => Some("append"),
            _ => None,
        }
    }
}

impl OlderElements {
    /// The removals of the first element that was found more than once.
    pub(crate) fn repeats(&self, history: &History, model: &dyn AnyModel) -> Vec<u32> {
        let removes_it =
            |&index: &u32| model.moved(history, index).is_some_and(|it| self.repeated.first() == Some(&it.0));
        self.omitted.iter().copied().filter(removes_it).collect()
    }

    /// Whether each of them was found by one removal of its own.
    pub(crate) fn are_removed_once(&self) -> bool {
        self.repeated.is_empty() && self.rests.is_empty()
    }

    /// `indices` include the failed operations, whose elements are not old. `insertion` is [`ModelEntry::insertion`].
    pub(crate) fn of(history: &History, indices: &[u32], model: &dyn AnyModel, insertion: &str) -> Self {
        let is_set = model.as_any().is::<Set>();
        let removed = |index: u32| model.moved(history, index).filter(|(_, is_inserted)| !is_inserted).map(|it| it.0);
        let inserted = |index: u32| {
            let Operation { input, output, .. } = history.operation(index);
            let is_insertion =
                history.function(index as usize) == insertion && !(is_set && *output == Value::Bool(false));
            is_insertion.then(|| model.moved(history, index).map_or_else(|| input.clone(), |(element, _)| element))
        };

        let mut first_insertions: BTreeMap<Value, i64> = BTreeMap::new();
        // An `add` that was pending when the excerpt began does not show that its member was absent before.
        let recorded = indices.iter().filter(|&&index| !(is_set && history.began_before_excerpt(index)));
        for (element, operation) in recorded.filter_map(|&it| Some((inserted(it)?, history.operation(it)))) {
            // A member of a set may be added again, but a message that is sent later was not in its queue before.
            let call = if is_set { operation.call } else { i64::MIN };
            first_insertions.entry(element).and_modify(|first| *first = call.min(*first)).or_insert(call);
        }

        let mut older = Self::default();
        for &index in indices {
            let operation = history.operation(index);
            let is_old = |element: &&Value| first_insertions.get(*element).is_none_or(|call| *call > operation.ret);
            let removed = removed(index);
            let found = removed.iter().chain(found(history, index)).filter(|_| operation.status == Status::Ok);
            for element in found.filter(is_old) {
                older.omitted.extend(removed.is_some().then_some(index));
                if !older.elements.insert(element.clone()) {
                    older.repeated.insert(element.clone());
                }
            }
        }

        for &index in indices.iter().filter(|_| !older.elements.is_empty()) {
            let Operation { input, output, .. } = history.operation(index);
            let is_old = |element: &Value| older.elements.contains(element);
            match output.as_list().filter(|_| lists_elements(history, index)) {
                Some(list) if list.iter().any(is_old) => {
                    older.rests.push((index, Value::list(list.iter().filter(|it| !is_old(it)).cloned())));
                }
                None if is_set && is_old(input) => older.omitted.push(index),
                _ => {}
            }
        }
        older.omitted.sort_unstable();
        older
    }
}

fn lists_elements(history: &History, index: u32) -> bool {
    matches!(history.function(index as usize), "read" | "drain")
}

/// The elements that an operation found in a collection, other than by removing one from a queue or a stack.
fn found(history: &History, index: u32) -> &[Value] {
    let Operation { input, output, .. } = history.operation(index);
    match (history.function(index as usize), output.as_bool()) {
        ("contains" | "remove", Some(true)) | ("add", Some(false)) => std::slice::from_ref(input),
        _ => output.as_list().filter(|_| lists_elements(history, index)).unwrap_or_default(),
    }
}

/// Which element a collection gives out next.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Discipline {
    OldestFirst,
    NewestFirst,
    Any,
}

/// A queue or a stack that may start with older elements.
pub(super) struct WithOlder<M> {
    pub(super) model: M,
    pub(super) discipline: Discipline,
    pub(super) older: OlderElements,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Elements<S> {
    may_have_older: bool,
    /// Those of [`OlderElements::repeated`] that were removed. Remembering the others would only take memory.
    gone: BTreeSet<Value>,
    recorded: S,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Op<O> {
    op: O,
    role: Role,
    /// What it removes of [`OlderElements::repeated`].
    repeated: Vec<Value>,
}

/// What an operation has to do with older elements.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Role {
    Inserts,
    RemovesOlder,
    /// It removes a recorded element, if any.
    Removes,
    /// It finds or leaves the collection empty, after removing older elements or not.
    Empties {
        finds_older: bool,
    },
}

impl<M: Model> Model for WithOlder<M> {
    type State = Elements<M::State>;
    type Op = Op<M::Op>;

    fn parse(&self, call: &Call<'_>) -> Result<Self::Op, Unsupported> {
        let drained = call.output.and_then(Value::as_list).filter(|_| call.function == "drain").unwrap_or_default();
        let skipped = match self.discipline {
            Discipline::OldestFirst => drained.iter().take_while(|it| self.older.elements.contains(it)).count(),
            _ => drained.len(),
        };
        let is_recorded = |(at, element): &(usize, &Value)| *at >= skipped || !self.older.elements.contains(element);
        let rest = Vec::from_iter(drained.iter().enumerate().filter(is_recorded).map(|(_, element)| element.clone()));
        let finds_older = rest.len() < drained.len();

        let rest = Value::list(rest);
        let op = self.model.parse(&Call { output: if finds_older { Some(&rest) } else { call.output }, ..*call })?;
        let role = match self.model.moved(&op) {
            Some((_, true)) => Role::Inserts,
            Some((element, false)) if self.older.elements.contains(&element) => Role::RemovesOlder,
            None if call.output.is_some() => Role::Empties { finds_older },
            Some(_) | None => Role::Removes,
        };
        let removed = self.model.moved(&op).filter(|_| role == Role::RemovesOlder).map(|(element, _)| element);
        let repeated = drained.iter().cloned().chain(removed).filter(|it| self.older.repeated.contains(it)).collect();
        Ok(Op { op, role, repeated })
    }

    fn initial(&self) -> Self::State {
        Elements { may_have_older: false, gone: BTreeSet::new(), recorded: self.model.initial() }
    }

    fn unknown(&self) -> Option<Self::State> {
        Some(Elements { may_have_older: true, ..self.initial() })
    }

    fn step(&self, state: &Self::State, Op { op, role, repeated }: &Self::Op, next: &mut Vec<Self::State>) {
        let mut gone = state.gone.clone();
        if !repeated.iter().all(|element| gone.insert(element.clone())) {
            return;
        }

        let may_have_older = match role {
            Role::Empties { finds_older: true } if !state.may_have_older => return,
            Role::Empties { .. } => false,
            Role::Inserts => state.may_have_older,
            Role::Removes | Role::RemovesOlder => state.may_have_older && self.discipline != Discipline::OldestFirst,
        };
        let mut recorded = Vec::new();
        self.model.step(&state.recorded, op, &mut recorded);
        next.extend(recorded.into_iter().map(|recorded| Elements {
            may_have_older,
            gone: if may_have_older { gone.clone() } else { BTreeSet::new() },
            recorded,
        }));

        let is_in_reach = self.discipline != Discipline::NewestFirst || state.recorded == self.model.initial();
        if *role == Role::RemovesOlder && state.may_have_older && is_in_reach {
            next.push(Elements { gone, ..state.clone() });
        }
    }

    fn after(&self, op: &Self::Op) -> Option<Vec<Self::State>> {
        matches!(op.role, Role::Empties { .. }).then(|| vec![self.initial()])
    }

    fn is_pure(&self, op: &Self::Op) -> bool {
        self.model.is_pure(&op.op)
    }

    fn noun(&self) -> &'static str {
        self.model.noun()
    }

    fn obstacles(&self, state: &Self::State, op: &Self::Op) -> Vec<(Value, String)> {
        self.model.obstacles(&state.recorded, &op.op)
    }

    fn describe(&self, state: &Self::State) -> String {
        let recorded = self.model.describe(&state.recorded);
        if state.may_have_older { format!("{recorded} after any older elements") } else { recorded }
    }
}
