//! A register or key whose value is unknown. It remembers what results have ruled out, so `cas [1, 2] → false, read → 1` fails.

use crate::history::Value;
use crate::models::map::{ConcurrentMap, Effect, Op, Test};
use crate::models::values::appended;
use crate::models::{Call, Model, Unsupported};

/// Has the rules of a map, which include those of registers and of `kv`.
#[derive(Clone)]
pub(super) struct UnknownKey {
    pub(super) map: ConcurrentMap,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Cell {
    /// `None` if the key is absent.
    Is(Option<Value>),
    Unknown(Clues),
}

/// What is known about a value that nobody has seen.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Clues {
    is_present: bool,
    /// What a read does not return, in order.
    is_not: Vec<Value>,
    /// What was appended to it.
    suffix: String,
}

impl Clues {
    fn excluding(&self, value: &Value) -> Self {
        let mut clues = self.clone();
        if let Err(at) = clues.is_not.binary_search(value) {
            clues.is_not.insert(at, value.clone());
        }
        clues
    }

    fn after_append(&self, tail: &Value) -> Self {
        // The number 1 and the text "1" lead to the same text, so excluding one of them excludes nothing afterwards.
        let is_only_text = |text: &str| {
            !self.suffix.is_empty() || text.starts_with(char::is_alphabetic) && text.parse::<bool>().is_err()
        };
        let texts = self.is_not.iter().filter(|value| value.as_str().is_some_and(is_only_text));
        let mut is_not = Vec::from_iter(texts.map(|text| appended(text, tail)));
        is_not.sort_unstable();
        Self { is_present: true, is_not, suffix: self.suffix.clone() + tail.as_str().unwrap_or_default() }
    }
}

impl UnknownKey {
    fn fits(&self, clues: &Clues, state: &Option<Value>) -> bool {
        let has_suffix = |value: &Value| value.as_str().is_some_and(|text| text.ends_with(&clues.suffix));
        state.as_ref().map_or(!clues.is_present, |value| clues.suffix.is_empty() || has_suffix(value))
            && clues.is_not.iter().all(|other| self.map.passes(state, &Test::ReadsOther(other.clone())))
    }

    /// What the key may be if it passes a test.
    pub(super) fn passing(&self, cell: &Cell, test: &Test) -> Vec<Cell> {
        let clues = match cell {
            Cell::Is(state) => return Vec::from_iter(self.map.passes(state, test).then(|| cell.clone())),
            Cell::Unknown(clues) => clues,
        };
        let named = match test {
            Test::Any => return vec![cell.clone()],
            Test::Present => return vec![Cell::Unknown(Clues { is_present: true, ..clues.clone() })],
            Test::ReadsOther(value) => return vec![Cell::Unknown(clues.excluding(value))],
            Test::Never | Test::Absent => None,
            Test::AbsentOr(value) | Test::Holds(value) => Some(value),
            Test::Reads(value) => Some(value).filter(|value| !value.is_nil()),
        };
        let states = std::iter::once(None).chain(named.cloned().map(Some));
        states.filter(|state| self.map.passes(state, test) && self.fits(clues, state)).map(Cell::Is).collect()
    }

    fn changed(&self, cell: Cell, op: &Op) -> Option<Cell> {
        Some(match (cell, &op.effect) {
            (Cell::Is(state), _) => Cell::Is(self.map.next(&state, op)?),
            (cell, Effect::Keep) => cell,
            (_, Effect::Put(value)) => Cell::Is(Some(value.clone())),
            (_, Effect::Delete) => Cell::Is(None),
            (Cell::Unknown(clues), Effect::Append(tail)) => Cell::Unknown(clues.after_append(tail)),
        })
    }
}

impl Model for UnknownKey {
    type State = Cell;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        let function = match call.function {
            "read" => "get",
            "write" => "put",
            function => function,
        };
        self.map.parse(&Call { function, ..*call })
    }

    fn initial(&self) -> Cell {
        Cell::Is(None)
    }

    fn unknown(&self) -> Option<Cell> {
        Some(Cell::Unknown(Clues::default()))
    }

    fn step(&self, cell: &Cell, op: &Op, next: &mut Vec<Cell>) {
        if let Cell::Is(state) = cell {
            return next.extend(self.map.next(state, op).map(Cell::Is));
        }
        for tested in self.passing(cell, &op.test) {
            match &tested {
                Cell::Is(_) => next.extend(self.changed(tested, op)),
                Cell::Unknown(_) => {
                    next.extend(self.passing(&tested, &op.guard).into_iter().filter_map(|it| self.changed(it, op)));
                    next.extend((op.guard != Test::Any).then_some(tested));
                }
            }
        }
    }

    fn after(&self, op: &Op) -> Option<Vec<Cell>> {
        Some(self.map.after(op)?.into_iter().map(Cell::Is).collect())
    }

    fn is_pure(&self, op: &Op) -> bool {
        self.map.is_pure(op)
    }

    fn noun(&self) -> &'static str {
        self.map.noun()
    }

    fn describe(&self, cell: &Cell) -> String {
        match cell {
            Cell::Is(state) => state.clone().unwrap_or_else(|| self.map.unwritten()).to_string(),
            Cell::Unknown(Clues { suffix, .. }) if !suffix.is_empty() => {
                format!("a text that ends with {}", Value::str(suffix))
            }
            Cell::Unknown(Clues { is_not, is_present, .. }) => {
                let others = is_not.iter().map(|value| format!("not {value}"));
                Vec::from_iter(is_present.then(|| "present".to_owned()).into_iter().chain(others)).join(" and ")
            }
        }
    }
}
