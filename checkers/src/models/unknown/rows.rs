//! The rows of transactions, each of which is unknown until it is read or overwritten.

use crate::history::Value;
use crate::models::values::TxnStep;
use crate::models::{Call, ListAppend, Model, MultiRegister, Unsupported};
use std::collections::BTreeMap;

pub(super) enum UnknownRows {
    Registers(MultiRegister),
    Lists(ListAppend),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Row {
    Is(Value),
    /// A list that nobody has read, with what was appended to it.
    EndsWith(Vec<Value>),
}

impl UnknownRows {
    fn changed(&self, row: Option<&Row>, value: &Value) -> Row {
        match (self, row) {
            (Self::Registers(_), _) => Row::Is(value.clone()),
            (Self::Lists(_), None) => Row::EndsWith(vec![value.clone()]),
            (Self::Lists(_), Some(Row::EndsWith(end))) => Row::EndsWith([end, std::slice::from_ref(value)].concat()),
            (Self::Lists(_), Some(Row::Is(list))) => {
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
                        None => true,
                        Some(Row::Is(value)) => value == *seen,
                        Some(Row::EndsWith(end)) => seen.as_list().is_some_and(|list| list.ends_with(&end)),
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

    fn describe(&self, rows: &Self::State) -> String {
        let row = |(key, row): (&Value, &Row)| match row {
            Row::Is(value) => format!("{key}: {value}"),
            Row::EndsWith(end) => format!("{key}: {}", Value::list(end.clone()).to_string().replacen('[', "[…, ", 1)),
        };
        format!("{{{}}}", Vec::from_iter(rows.iter().map(row)).join(", "))
    }
}
