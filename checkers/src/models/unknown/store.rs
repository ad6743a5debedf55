//! A store with listings whose contents are unknown. Each key is revealed on its own, and a listing also reveals what its range lacks.

use super::key::{self, UnknownKey};
use crate::history::{History, Value};
use crate::models::key_range::KeyRange;
use crate::models::map::Test;
use crate::models::store::{Cell, Joint, KeyOp, Op, Rule, Store};
use crate::models::{Call, Model, Unsupported, VersionedKv, versioned};

pub(super) struct UnknownStore(pub(super) Store);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum KeyState {
    Map(key::Cell),
    Versioned(versioned::State),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Revealed {
    /// The keys that an operation has named, in ascending order.
    keys: Vec<(Value, KeyState)>,
    /// The ranges that have no other key. They are apart, and in ascending order.
    complete: Vec<KeyRange<Value>>,
}

impl Revealed {
    fn set(&mut self, key: &Value, state: KeyState) {
        match self.keys.binary_search_by(|(own, _)| own.cmp(key)) {
            Ok(at) => self.keys[at].1 = state,
            Err(at) => self.keys.insert(at, (key.clone(), state)),
        }
    }

    fn mark_complete(&mut self, range: &KeyRange<Value>) {
        let at = self.complete.partition_point(|known| known < range);
        self.complete.insert(at, range.clone());
        self.complete.dedup_by(|later, earlier| {
            let touches = earlier.end.as_ref().is_none_or(|end| later.first <= *end);
            if touches {
                earlier.end = earlier.end.take().zip(later.end.take()).map(|(one, other)| one.max(other));
            }
            touches
        });
    }
}

impl UnknownStore {
    fn state_of(&self, revealed: &Revealed, key: &Value) -> KeyState {
        if let Ok(at) = revealed.keys.binary_search_by(|(own, _)| own.cmp(key)) {
            return revealed.keys[at].1.clone();
        }

        let unknown = match &self.0.rule {
            Rule::Map(..) => KeyState::Map(key::Cell::Unknown(key::Clues::default())),
            Rule::Versioned(_) => KeyState::Versioned(versioned::State::unknown()),
        };
        let is_absent = revealed.complete.iter().any(|range| range.contains(key));
        is_absent.then(|| self.step_key(&unknown, &KeyOp::Absent).pop()).flatten().unwrap_or(unknown)
    }

    /// The states of one key after an operation.
    fn step_key(&self, state: &KeyState, op: &KeyOp) -> Vec<KeyState> {
        let seen = match (state, &self.0.rule) {
            (KeyState::Map(key::Cell::Is(value)), _) => Cell::Map(value.clone()),
            (KeyState::Map(cell), Rule::Map(map, _)) => {
                let after = reveal(&UnknownKey { map: map.clone() }, cell, op);
                return after.into_iter().map(KeyState::Map).collect();
            }
            (KeyState::Versioned(state), Rule::Versioned(model)) if state.is_unseen() => {
                return reveal_versioned(model, state, op).into_iter().map(KeyState::Versioned).collect();
            }
            (KeyState::Versioned(state), _) => Cell::Versioned(state.clone()),
            (KeyState::Map(_), Rule::Versioned(_)) => unreachable!("states come from the rule"),
        };
        match self.0.rule.step(&seen, op) {
            Some(Cell::Map(value)) => vec![KeyState::Map(key::Cell::Is(value))],
            Some(Cell::Versioned(state)) => vec![KeyState::Versioned(state)],
            Some(Cell::Any) | None => Vec::new(),
        }
    }

    /// Whether a deletion may have found as many keys as it reports. A range may have keys that nobody has seen.
    fn has_count(&self, revealed: &Revealed, joint: &Joint, parts: &[(&Value, &KeyOp)]) -> bool {
        let Some(found) = &joint.found else { return true };
        let count = |test: &KeyOp| {
            parts.iter().filter(|(key, _)| !self.step_key(&self.state_of(revealed, key), test).is_empty()).count()
        };
        let covers = |known: &KeyRange<Value>, range: &KeyRange<Value>| {
            let reaches = |end: &Value| range.end.as_ref().is_some_and(|own| own <= end);
            known.first <= range.first && known.end.as_ref().is_none_or(reaches)
        };

        let is_complete =
            joint.rest.iter().all(|(range, _)| revealed.complete.iter().any(|known| covers(known, range)));
        parts.len() - count(&KeyOp::Absent) <= *found.end()
            && (!is_complete || count(&KeyOp::Present) >= *found.start())
    }

    fn describe_key(&self, state: &KeyState) -> String {
        match (state, &self.0.rule) {
            (KeyState::Map(key::Cell::Is(None)), _) => "absent".to_owned(),
            (KeyState::Map(cell), Rule::Map(map, _)) => UnknownKey { map: map.clone() }.describe(cell),
            (KeyState::Versioned(state), Rule::Versioned(model)) => model.describe(state),
            _ => unreachable!("states come from the rule"),
        }
    }
}

/// The states after an operation on a key whose value nobody has seen.
fn reveal(model: &UnknownKey, cell: &key::Cell, op: &KeyOp) -> Vec<key::Cell> {
    match op {
        KeyOp::Absent => model.passing(cell, &Test::Absent),
        KeyOp::Present => model.passing(cell, &Test::Present),
        KeyOp::Holds(value) => model.passing(cell, &Test::Holds(value.clone())),
        KeyOp::Put(value) => vec![key::Cell::Is(Some(value.clone()))],
        KeyOp::Delete => vec![key::Cell::Is(None)],
        KeyOp::Map(op) => {
            let mut next = Vec::new();
            model.step(cell, op, &mut next);
            next
        }
        KeyOp::Unchecked => vec![cell.clone()],
        KeyOp::Impossible | KeyOp::AtVersion(_) | KeyOp::Versioned(_) => Vec::new(),
    }
}

/// The same for a key with versions.
fn reveal_versioned(model: &VersionedKv, state: &versioned::State, op: &KeyOp) -> Vec<versioned::State> {
    let op = match op {
        KeyOp::Absent => versioned::Op::Get(Some((Value::Nil, None))),
        KeyOp::Holds(value) => versioned::Op::Get(Some((value.clone(), None))),
        KeyOp::Present => return vec![state.listed()],
        KeyOp::AtVersion(version) => return Vec::from_iter(state.listed_at(version)),
        KeyOp::Put(value) => versioned::Op::plain_change(Some(value.clone())),
        KeyOp::Delete => versioned::Op::plain_change(None),
        KeyOp::Versioned(op) => versioned::Op::clone(op),
        KeyOp::Unchecked => return vec![state.clone()],
        KeyOp::Impossible | KeyOp::Map(_) => return Vec::new(),
    };

    let mut next = Vec::new();
    model.step(state, &op, &mut next);
    next
}

impl Model for UnknownStore {
    type State = Revealed;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        self.0.parse(call)
    }

    fn parse_recorded(&self, history: &History, index: u32) -> Result<Op, Unsupported> {
        self.0.parse_recorded(history, index)
    }

    fn initial(&self) -> Revealed {
        Revealed { keys: Vec::new(), complete: vec![KeyRange { first: Value::Nil, end: None }] }
    }

    fn unknown(&self) -> Option<Revealed> {
        Some(Revealed::default())
    }

    fn step(&self, revealed: &Revealed, op: &Op, next: &mut Vec<Revealed>) {
        let parts = op.parts_among(&revealed.keys);
        let mut after = vec![revealed.clone()];
        if let Op::Joint(joint) = op {
            if !self.has_count(revealed, joint, &parts) {
                return;
            }
            joint.rest.iter().for_each(|(range, _)| after[0].mark_complete(range));
        }

        for (key, part) in parts {
            let states = self.step_key(&self.state_of(revealed, key), part);
            let count = after.len();
            after = std::iter::repeat_n(after, states.len()).flatten().collect();
            after.iter_mut().enumerate().for_each(|(at, one)| one.set(key, states[at / count].clone()));
        }
        next.append(&mut after);
    }

    fn is_pure(&self, op: &Op) -> bool {
        self.0.is_pure(op)
    }

    fn noun(&self) -> &'static str {
        self.0.noun()
    }

    fn obstacles(&self, revealed: &Revealed, op: &Op) -> Vec<(Value, String)> {
        let obstacle = |(key, part): (&Value, &KeyOp)| {
            let state = self.state_of(revealed, key);
            self.step_key(&state, part).is_empty().then(|| (key.clone(), part.obstacle(|| self.describe_key(&state))))
        };
        op.parts_among(&revealed.keys).into_iter().filter_map(obstacle).collect()
    }

    fn describe(&self, revealed: &Revealed) -> String {
        let entries = revealed.keys.iter().map(|(key, state)| format!("{key}: {}", self.describe_key(state)));
        format!("{{{}}}", Vec::from_iter(entries).join(", "))
    }
}
