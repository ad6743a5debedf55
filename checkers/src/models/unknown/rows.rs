//! The rows of transactions, each of which is unknown until it is read or overwritten.

use crate::history::Value;
use crate::models::list::Op as ListOp;
use crate::models::values::TxnStep;
use crate::models::{Call, List, ListAppend, Model, MultiRegister, Unsupported};
use std::collections::{BTreeMap, BTreeSet};

pub(super) enum UnknownRows {
    Registers(MultiRegister),
    Lists(ListAppend),
    /// One list outside of transactions, and the elements that it may begin with.
    List(List, BTreeSet<Value>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Row {
    Is(Value),
    /// A list that nobody has read, with what was appended to it.
    EndsWith(Vec<Value>),
}

impl UnknownRows {
    /// For transactions, the isolation engine has found the duplicates before.
    fn may_begin_with(&self, elements: &[Value]) -> bool {
        let Self::List(_, older) = self else { return true };
        elements.iter().all(|element| older.contains(element))
    }

    fn changed(&self, row: Option<&Row>, value: &Value) -> Row {
        match (self, row) {
            (Self::Registers(_), _) => Row::Is(value.clone()),
            (_, None) => Row::EndsWith(vec![value.clone()]),
            (_, Some(Row::EndsWith(end))) => Row::EndsWith([end, std::slice::from_ref(value)].concat()),
            (_, Some(Row::Is(list))) => {
                Row::Is(Value::list(list.as_list().unwrap_or_default().iter().chain([value]).cloned()))
            }
        }
    }
}

impl Model for UnknownRows {
    /// The rows of which something is known.
    type State = BTreeMap<Value, Row>;
    type Op = Vec<TxnStep>;

    fn parse(&self, call: &Call<'_>) -> Result<Vec<TxnStep>, Unsupported> {
        match self {
            Self::Registers(model) => model.parse(call),
            Self::Lists(model) => model.parse(call),
            Self::List(model, _) => Ok(vec![match model.parse(call)? {
                ListOp::Append(element) => TxnStep::Change(Value::Nil, element),
                ListOp::Read(seen) => {
                    TxnStep::Read(Value::Nil, seen.map(|it| if it.is_nil() { Value::list([]) } else { it }))
                }
            }]),
        }
    }

    fn initial(&self) -> Self::State {
        BTreeMap::new()
    }

    fn unknown(&self) -> Option<Self::State> {
        Some(self.initial())
    }

    fn step(&self, rows: &Self::State, op: &Vec<TxnStep>, next: &mut Vec<Self::State>) {
        let mut rows = rows.clone();
        for step in op {
            match step {
                TxnStep::Read(_, None) => {}
                TxnStep::Read(key, Some(seen)) => {
                    let fits = match rows.insert(key.clone(), Row::Is(seen.clone())) {
                        None => self.may_begin_with(seen.as_list().unwrap_or_default()),
                        Some(Row::Is(value)) => value == *seen,
                        Some(Row::EndsWith(end)) => seen
                            .as_list()
                            .and_then(|list| list.strip_suffix(&end[..]))
                            .is_some_and(|old| self.may_begin_with(old)),
                    };
                    if !fits {
                        return;
                    }
                }
                TxnStep::Change(key, value) => drop(rows.insert(key.clone(), self.changed(rows.get(key), value))),
            }
        }
        next.push(rows);
    }

    fn is_pure(&self, op: &Vec<TxnStep>) -> bool {
        op.iter().all(|step| matches!(step, TxnStep::Read(..)))
    }

    fn noun(&self) -> &'static str {
        if let Self::List(model, _) = self { model.noun() } else { "state" }
    }

    fn describe(&self, rows: &Self::State) -> String {
        let row = |row: &Row| match row {
            Row::Is(value) => value.to_string(),
            Row::EndsWith(end) => Value::list(end.clone()).to_string().replacen('[', "[…, ", 1),
        };
        match (self, rows.get(&Value::Nil)) {
            (Self::List(..), Some(only)) => row(only),
            _ => {
                format!("{{{}}}", Vec::from_iter(rows.iter().map(|(key, it)| format!("{key}: {}", row(it)))).join(", "))
            }
        }
    }
}
