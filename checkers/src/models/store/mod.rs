//! All keys of a `kv`, `map` or `versioned-kv` together, for histories with operations on several keys.
//!
//! Rule: each key follows the rule of its model. A listing, the deletion of a range and a `multi-…` act on all their keys at one
//! moment. Unknown outcome: it happened to all keys or to none. Pure: `list` and `multi-get`, unless they report versions.

mod cell;
mod contents;
mod groups;
mod joint;

pub(crate) use super::several_keys::CONTENTS;
pub(crate) use cell::{Cell, KeyOp, Rule};
pub(crate) use contents::first_contents;
pub(crate) use joint::{Joint, entries, key_of_name};

use super::{Access, AnyModel, BadOption, Call, Model, ModelEntry, Options, Unsupported};
use crate::history::{History, Value, is_joint};
use crate::order::Sort;
use crate::specification::call;
use crate::vocabulary::outcomes::is_http_status;
use joint::{Parser, has_limit_zero};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A store, for one history.
#[derive(Clone)]
pub(crate) struct Store {
    pub(crate) rule: Rule,
    /// The model for a key that nothing joins to others.
    alone: Arc<dyn AnyModel>,
    /// The keys that were present before all operations, in ascending order.
    contents: Vec<(Value, Cell)>,
    /// The keys that may ever be present, in ascending order.
    pub(crate) keys: Arc<[Value]>,
    /// The keys to look at, in ascending order, if not all.
    only: Option<Vec<Value>>,
    zero_is_no_limit: bool,
    /// Whether every number that a deletion of several keys returned is an HTTP status.
    pub(crate) deletions_return_statuses: bool,
    /// Whether some results limit the keys without naming a state: the count of a deletion, or a versioned key without its value.
    pub(crate) is_vague: bool,
}

/// An operation of a [`Store`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Key(Value, KeyOp),
    Joint(Joint),
}

/// The state of all keys.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    /// In order of their keys; none is equal to `others`.
    cells: Vec<(Value, Cell)>,
    others: Cell,
}

impl Op {
    /// The keys that it acts on, except those of its range that are not among `known`, which is in ascending order.
    pub(crate) fn parts_among<'a, T>(&'a self, known: &'a [(Value, T)]) -> Vec<(&'a Value, &'a KeyOp)> {
        let joint = match self {
            Self::Key(key, op) => return vec![(key, op)],
            Self::Joint(joint) => joint,
        };
        let mut parts: Vec<_> = joint.named.iter().map(|(key, op)| (key, op)).collect();
        if let Some((range, op)) = &joint.rest {
            let keys = known[range.places(known, |(key, _)| key)].iter().map(|(key, _)| key);
            let is_other = |key: &&Value| joint.named.binary_search_by(|(own, _)| own.cmp(key)).is_err();
            parts.extend(keys.filter(is_other).map(|key| (key, op)));
        }
        parts
    }
}

impl State {
    fn cell(&self, key: &Value) -> &Cell {
        self.cells.binary_search_by(|(own, _)| own.cmp(key)).map_or(&self.others, |at| &self.cells[at].1)
    }

    fn set(&mut self, key: &Value, cell: Cell) {
        match (self.cells.binary_search_by(|(own, _)| own.cmp(key)), cell == self.others) {
            (Ok(at), true) => drop(self.cells.remove(at)),
            (Ok(at), false) => self.cells[at].1 = cell,
            (Err(at), false) => self.cells.insert(at, (key.clone(), cell)),
            (Err(_), true) => {}
        }
    }

    /// Whether the number of keys that a deletion reports is possible.
    fn has_count(&self, op: &Op, parts: &[(&Value, &KeyOp)]) -> bool {
        let Op::Joint(Joint { found: Some(found), .. }) = op else { return true };
        let present = parts.iter().filter(|(key, _)| self.cell(key).value().is_some()).count();
        let unknown = parts.iter().filter(|(key, _)| *self.cell(key) == Cell::Any).count();
        present <= *found.end() && present + unknown >= *found.start()
    }
}

impl Store {
    /// Whether a history needs all keys of this model together.
    pub(crate) fn is_needed(entry: &ModelEntry, options: &Options<'_>, history: &History) -> bool {
        entry.has_option(CONTENTS.name) && (history.joins_keys() || options.get(CONTENTS.name).is_some())
    }

    /// # Errors
    /// The option that is wrong, and what was expected.
    pub(crate) fn new(entry: &ModelEntry, options: &Options<'_>, history: &History) -> Result<Self, BadOption> {
        let (alone, rule) = ((entry.build)(options)?.into(), Rule::new(entry.id, options)?);
        let given = options.value(CONTENTS.name);
        let given = entries(&given, |_| false).filter(|all| all.iter().all(|(_, value, _)| value.is_some()));
        let given = given.ok_or((CONTENTS.name, "a map from keys to values, or a list of [key, value]"))?;
        let mut keys: BTreeSet<Value> = BTreeSet::new();
        let mut names: Vec<&Value> = given.iter().map(|(key, ..)| *key).collect();
        // A name in a map may stand for a number that only listings have.
        let (mut listed, mut zero_is_no_limit) = (BTreeSet::new(), false);
        let (mut deletions_return_statuses, mut is_vague) = (true, false);
        for (index, op) in history.operations().iter().chain(history.failures()).enumerate() {
            if op.output.as_int().is_some() && matches!(history.function(index), "delete-range" | "multi-delete") {
                deletions_return_statuses &= is_http_status(&op.output);
                is_vague = true;
            }
            match history.function(index) {
                "list" => {
                    let found = entries(&op.output, |_| false).unwrap_or_default();
                    is_vague |= matches!(rule, Rule::Versioned(_))
                        && found.iter().any(|(_, value, _)| value.is_none_or(Value::is_nil));
                    zero_is_no_limit |= !found.is_empty() && has_limit_zero(&op.input);
                    listed.extend(found.into_iter().map(|(key, ..)| key).filter(|key| key.is_number()).cloned());
                }
                "multi-put" => names.extend(entries(&op.input, |_| false).into_iter().flatten().map(|(key, ..)| key)),
                "multi-get" | "multi-delete" => keys.extend(op.input.as_list().into_iter().flatten().cloned()),
                function if !is_joint(function) && !keys.contains(&op.key) => drop(keys.insert(op.key.clone())),
                _ => {}
            }
        }
        let known = Vec::from_iter(&keys | &listed);
        let parser = Parser { rule: &rule, keys: &known, zero_is_no_limit, deletions_return_statuses };
        keys.extend(names.into_iter().map(|name| parser.key(name)));
        let contents = given.iter().filter_map(|(key, value, _)| Some((parser.key(key), rule.holding((*value)?))));
        let mut contents: Vec<(Value, Cell)> = contents.collect();
        contents.order_by(|a, b| a.0.cmp(&b.0));
        contents.dedup_by(|a, b| a.0 == b.0);
        Ok(Self {
            rule,
            alone,
            contents,
            keys: keys.into_iter().collect(),
            only: None,
            zero_is_no_limit,
            deletions_return_statuses,
            is_vague,
        })
    }

    /// The same store if only some keys count, in ascending order. What violates it violates the whole store.
    pub(crate) fn restricted(&self, keys: &[Value]) -> Self {
        let contents = self.contents.iter().filter(|(key, _)| keys.binary_search(key).is_ok()).cloned().collect();
        Self { contents, only: Some(keys.to_vec()), ..self.clone() }
    }

    /// An operation as the [restricted](Self::restricted) store sees it.
    pub(crate) fn restrict(&self, op: &Op) -> Op {
        match (op, &self.only) {
            (Op::Joint(joint), Some(only)) => Op::Joint(joint.restricted(only, &self.keys)),
            (Op::Key(key, _), Some(only)) if only.binary_search(key).is_err() => Op::Joint(Joint::default()),
            _ => op.clone(),
        }
    }

    /// Whether it is [restricted](Self::restricted) to one key.
    pub(crate) fn is_of_one_key(&self) -> bool {
        matches!(self.only.as_deref(), Some([_]))
    }

    /// Whether an operation reads or changes a key of the [restricted](Self::restricted) store.
    pub(crate) fn is_concerned_by(&self, history: &History, index: u32) -> bool {
        self.parse_recorded(history, index).is_ok_and(|op| match op {
            Op::Key(..) => true,
            Op::Joint(joint) => joint.parts().any(|part| *part != KeyOp::Unchecked),
        })
    }

    /// The model of one key, if that is enough for these operations.
    pub(crate) fn for_one_key(&self, history: &History, indices: &[u32]) -> Option<&dyn AnyModel> {
        let Some(&first) = indices.first() else { return Some(&*self.alone) };
        let key = &history.operation(first).key;
        let is_on_it =
            |&index: &u32| history.operation(index).key == *key && !is_joint(history.function(index as usize));
        (indices.iter().all(is_on_it) && self.initial_cell(key) == self.rule.initial()).then_some(&*self.alone)
    }

    pub(crate) fn initial_cell(&self, key: &Value) -> Cell {
        let at = self.contents.binary_search_by(|(own, _)| own.cmp(key));
        at.map_or_else(|_| self.rule.initial(), |at| self.contents[at].1.clone())
    }

    pub(crate) fn initial_keys(&self) -> impl Iterator<Item = &Value> {
        self.contents.iter().map(|(key, _)| key)
    }

    fn parse_with_key(&self, key: &Value, call: &Call<'_>) -> Result<Op, Unsupported> {
        let op = match is_joint(call.function) {
            true => Op::Joint(
                Parser {
                    rule: &self.rule,
                    keys: &self.keys,
                    zero_is_no_limit: self.zero_is_no_limit,
                    deletions_return_statuses: self.deletions_return_statuses,
                }
                .parse(key, call)?,
            ),
            // The rule of a `kv` is that of a map, which has more operations.
            false => self.alone.is_read(call).and_then(|_| Ok(Op::Key(key.clone(), self.rule.parse(call)?)))?,
        };
        Ok(if self.only.is_some() { self.restrict(&op) } else { op })
    }
}

impl Model for Store {
    type State = State;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        self.parse_with_key(&Value::Nil, call)
    }

    fn parse_recorded(&self, history: &History, index: u32) -> Result<Op, Unsupported> {
        let mut op = self.parse_with_key(&history.operation(index).key, &call(history, index))?;
        if let Op::Joint(joint) = &mut op {
            for key in history.forgotten_keys(index) {
                if joint.part(key).is_some() {
                    joint.forget(key);
                }
            }
        }
        Ok(op)
    }

    fn initial(&self) -> State {
        let others = self.rule.initial();
        State { cells: self.contents.iter().filter(|(_, cell)| *cell != others).cloned().collect(), others }
    }

    fn step(&self, state: &State, op: &Op, next: &mut Vec<State>) {
        let parts = op.parts_among(&state.cells);
        let step = |&(key, op): &(_, _)| Some((key, self.rule.step(state.cell(key), op)?));
        if let Some(cells) = parts.iter().map(step).collect::<Option<Vec<(&Value, Cell)>>>()
            && state.has_count(op, &parts)
        {
            let mut after = state.clone();
            cells.into_iter().for_each(|(key, cell)| after.set(key, cell));
            next.push(after);
        }
    }

    fn is_pure(&self, op: &Op) -> bool {
        match op {
            Op::Key(_, op) => self.rule.is_pure(op),
            Op::Joint(joint) => joint.parts().all(|op| self.rule.is_pure(op)),
        }
    }

    /// For explanations: who wrote what a `get` returned, or a listing if the store is restricted to one key.
    fn accesses(&self, op: &Op) -> Option<Vec<Access>> {
        if !self.contents.is_empty() {
            return None;
        }

        let (key, mut accesses) = match (op, self.only.as_deref()) {
            (Op::Key(key, op), _) => (key, self.rule.accesses(op)?),
            (Op::Joint(joint), Some([key])) => (key, self.rule.accesses_of_part(joint.part(key)?, self.unwritten())?),
            (Op::Joint(_), _) => return None,
        };
        for access in &mut accesses {
            if let Access::Read { place, .. } | Access::Write { place, .. } | Access::Other { place, .. } = access {
                place.clone_from(key);
            }
        }
        Some(accesses)
    }

    /// A listing of keys alone does not show which writes it saw, so levels that follow values have too little to go on.
    fn all_accesses(&self, ops: &[Op]) -> Vec<Option<Vec<Access>>> {
        vec![None; ops.len()]
    }

    fn unwritten(&self) -> Value {
        self.alone.blank()
    }

    /// A range has no end of keys, so only a restricted store has one.
    fn any_state(&self) -> Option<State> {
        self.only.as_ref().map(|_| State { cells: Vec::new(), others: Cell::Any })
    }

    fn noun(&self) -> &'static str {
        "store"
    }

    fn obstacles(&self, state: &State, op: &Op) -> Vec<(Value, String)> {
        let parts = op.parts_among(&state.cells);
        let is_miscounted = !state.has_count(op, &parts);
        let obstacle = |&(key, part): &(&Value, &KeyOp)| {
            let cell = state.cell(key);
            let is_refused = !is_miscounted && self.rule.step(cell, part).is_none();
            is_refused.then(|| (key.clone(), part.obstacle(|| self.rule.describe(cell))))
        };
        parts.iter().filter_map(obstacle).collect()
    }

    fn describe(&self, state: &State) -> String {
        let present = state.cells.iter().filter(|(_, cell)| cell.value().is_some());
        let entries: Vec<String> = present.map(|(key, cell)| format!("{key}: {}", self.rule.describe(cell))).collect();
        format!("{{{}}}", entries.join(", "))
    }
}
