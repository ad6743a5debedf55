//! One key of a [`Store`](super::Store): its state, and the rule of `kv`, `map` or `versioned-kv` for it.

use crate::history::Value;
use crate::models::results::{self, Returned};
use crate::models::{Access, BadOption, Call, ConcurrentMap, Model, Options, Unsupported, VersionedKv, map, versioned};
use std::sync::Arc;

#[derive(Clone, Debug)]
pub(crate) enum Rule {
    Map(ConcurrentMap, Option<Returned>),
    Versioned(VersionedKv),
}

/// The state of a key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Cell {
    Map(Option<Value>),
    Versioned(versioned::State),
    /// Stands for every state: see [`Model::any_state`].
    Any,
}

/// An operation on one key, or what an operation on several keys does to one of them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum KeyOp {
    Absent,
    Present,
    /// The key is present with this value.
    Holds(Value),
    AtVersion(Value),
    Put(Value),
    Delete,
    /// No state allows it.
    Impossible,
    /// A part of a read whose result was forgotten, so that every state allows it.
    Unchecked,
    Map(Arc<map::Op>),
    Versioned(Arc<versioned::Op>),
}

impl KeyOp {
    /// Why a key refuses it, given the key's state in words.
    pub(crate) fn obstacle(&self, state: impl FnOnce() -> String) -> String {
        match self {
            Self::Impossible => "is repeated in it, or is outside of its range or its limit".to_owned(),
            Self::Absent => "was present".to_owned(),
            _ => format!("was {}", state()),
        }
    }
}

impl Cell {
    /// `None` if the key is absent.
    pub(crate) fn value(&self) -> Option<&Value> {
        match self {
            Self::Map(value) => value.as_ref(),
            Self::Versioned(state) => state.value(),
            Self::Any => None,
        }
    }
}

impl Rule {
    pub(super) fn new(model: &str, options: &Options<'_>) -> Result<Self, BadOption> {
        Ok(match model {
            "versioned-kv" => Self::Versioned(VersionedKv::new(options)?),
            "map" => Self::Map(ConcurrentMap::new(options)?, results::returned(options)?),
            _ => Self::Map(ConcurrentMap::of_kv(options)?, results::returned(options)?),
        })
    }

    pub(super) fn initial(&self) -> Cell {
        match self {
            Self::Map(model, _) => Cell::Map(model.initial()),
            Self::Versioned(model) => Cell::Versioned(model.initial()),
        }
    }

    /// The state of a key that had a value before all operations.
    pub(super) fn holding(&self, value: &Value) -> Cell {
        match self {
            Self::Map(..) => Cell::Map(Some(value.clone())),
            Self::Versioned(model) => Cell::Versioned(model.holding(value)),
        }
    }

    pub(super) fn parse(&self, call: &Call<'_>) -> Result<KeyOp, Unsupported> {
        Ok(match self {
            Self::Map(model, returned) => KeyOp::Map(Arc::new(results::parse(model, *returned, call)?)),
            Self::Versioned(model) => KeyOp::Versioned(Arc::new(model.parse(call)?)),
        })
    }

    /// A `get` that returned this.
    pub(super) fn read(&self, output: &Value) -> Result<KeyOp, Unsupported> {
        self.parse(&Call { function: "get", input: &Value::Nil, output: Some(output), process: 0 })
    }

    /// A key that a listing shows, perhaps with its value and its version.
    pub(super) fn listed(&self, value: Option<&Value>, version: Option<&Value>) -> Result<KeyOp, Unsupported> {
        match (self, value.filter(|value| !value.is_nil()), version) {
            (Self::Map(..), _, Some(_)) => {
                Err(Unsupported("a listing with versions needs the model versioned-kv".into()))
            }
            (Self::Map(..), Some(value), None) => Ok(KeyOp::Holds(value.clone())),
            (Self::Versioned(_), Some(value @ (Value::Map(_) | Value::List(_))), None) => self.read(value),
            (Self::Versioned(model), Some(value), version) => Ok(match version.and_then(|it| model.reported(it)) {
                Some(version) => KeyOp::Versioned(Arc::new(versioned::Op::Get(Some((value.clone(), Some(version)))))),
                None => KeyOp::Holds(value.clone()),
            }),
            (Self::Versioned(model), None, Some(version)) => {
                Ok(model.reported(version).map_or(KeyOp::Present, KeyOp::AtVersion))
            }
            (_, None, None) => Ok(KeyOp::Present),
        }
    }

    /// The state after an operation; `None` if it is impossible.
    pub(crate) fn step(&self, cell: &Cell, op: &KeyOp) -> Option<Cell> {
        match (self, cell, op) {
            (.., KeyOp::Impossible) => None,
            (.., KeyOp::Unchecked) => Some(cell.clone()),
            (Self::Map(..), _, KeyOp::Put(value)) => Some(Cell::Map(Some(value.clone()))),
            (Self::Map(..), _, KeyOp::Delete) => Some(Cell::Map(None)),
            (Self::Map(model, _), Cell::Any, KeyOp::Map(op)) if !model.is_pure(op) => {
                match model.after(op).as_deref() {
                    Some([only]) => Some(Cell::Map(only.clone())),
                    _ => Some(Cell::Any),
                }
            }
            (_, Cell::Any, _) => Some(Cell::Any),
            (.., KeyOp::Absent) => cell.value().is_none().then(|| cell.clone()),
            (.., KeyOp::Present) => cell.value().is_some().then(|| cell.clone()),
            (.., KeyOp::Holds(value)) => (cell.value() == Some(value)).then(|| cell.clone()),
            (Self::Map(model, _), Cell::Map(state), KeyOp::Map(op)) => model.next(state, op).map(Cell::Map),
            (Self::Versioned(model), Cell::Versioned(state), op) => match op {
                KeyOp::AtVersion(version) => model.with_version(state, version),
                KeyOp::Put(value) => Some(model.changed(state, Some(value))),
                KeyOp::Delete => Some(model.changed(state, None)),
                KeyOp::Versioned(op) => model.next(state, op),
                _ => None,
            }
            .map(Cell::Versioned),
            _ => None,
        }
    }

    pub(crate) fn is_pure(&self, op: &KeyOp) -> bool {
        match (self, op) {
            (Self::Map(model, _), KeyOp::Map(op)) => model.is_pure(op),
            (Self::Versioned(model), KeyOp::Versioned(op)) => model.is_pure(op),
            _ => matches!(op, KeyOp::Absent | KeyOp::Present | KeyOp::Holds(_) | KeyOp::Impossible | KeyOp::Unchecked),
        }
    }

    /// Whether it leaves the key as it is. Unlike a pure operation, it may make the version known.
    pub(crate) fn is_read(&self, op: &KeyOp) -> bool {
        match op {
            KeyOp::Versioned(op) if matches!(**op, versioned::Op::Get(_)) => true,
            op => matches!(op, KeyOp::AtVersion(_)) || self.is_pure(op),
        }
    }

    pub(crate) fn accesses(&self, op: &KeyOp) -> Option<Vec<Access>> {
        match (self, op) {
            (Self::Map(model, _), KeyOp::Map(op)) => model.accesses(op),
            (Self::Versioned(model), KeyOp::Versioned(op)) => model.accesses(op),
            _ => None,
        }
    }

    /// The same for a part of an operation on several keys. `absent` is what a `get` returns for an absent key.
    pub(super) fn accesses_of_part(&self, part: &KeyOp, absent: Value) -> Option<Vec<Access>> {
        let place = Value::Nil;
        let access = match part {
            KeyOp::Absent => Access::Read { place, value: absent },
            KeyOp::Present | KeyOp::AtVersion(_) => Access::Other { place, value: absent },
            KeyOp::Holds(value) => Access::Read { place, value: value.clone() },
            KeyOp::Put(value) => Access::Write { place, value: value.clone() },
            KeyOp::Delete => Access::Write { place, value: absent },
            KeyOp::Unchecked | KeyOp::Impossible => return Some(Vec::new()),
            KeyOp::Map(_) | KeyOp::Versioned(_) => return self.accesses(part),
        };
        Some(vec![access])
    }

    pub(super) fn describe(&self, cell: &Cell) -> String {
        match (self, cell) {
            (Self::Versioned(model), Cell::Versioned(state)) => model.describe(state),
            (_, Cell::Any) => "anything".to_owned(),
            _ => cell.value().map_or_else(|| "absent".to_owned(), Value::to_string),
        }
    }
}
