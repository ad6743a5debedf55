//! The states of a model from an unknown start on.
//!
//! A read of an unknown state reveals it, and so is not pure. That makes a search much larger, but only up to the *horizon*: the
//! first return of an operation that determines the state ([`Model::after`]). Reads that are called later are pure again.

use super::Model;
use super::space::{Interned, Refused, Space, Transitions};
use crate::budget::Stop;
use crate::history::{History, OPEN, Status, Value};
use crate::intern::{Ids, intern};

/// The id of the start. Each other state has the id after that in [`FromUnknown::known`].
const START: u32 = 0;

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Class {
    op: u32,
    is_pure: bool,
}

struct FromUnknown<'m, M: Model> {
    known: Interned<M, &'m M>,
    /// The model's own state for the start ([`Model::unknown`]). Without one, every result is possible until the horizon.
    own_start: Option<u32>,
    classes: Vec<Class>,
}

/// Like [`super::prepare`], but state 0 stands for every state.
pub(crate) fn prepare_unknown<'m, M: Model>(
    model: &'m M,
    history: &History,
    indices: &[u32],
    stop: &Stop,
) -> Result<(Vec<u32>, Transitions<'m>), Refused> {
    let mut known = Interned::new(model, indices.len().min(64));
    let ops = known.parse(history, indices, stop)?;
    let operations = || indices.iter().map(|&index| history.operation(index)).zip(&ops);

    let mut horizon = OPEN;
    for (operation, &op) in operations() {
        if operation.status == Status::Ok && operation.ret < horizon && model.after(known.op(op)).is_some() {
            horizon = operation.ret;
        }
    }

    let (mut classes, mut ids) = (Vec::new(), Ids::new());
    let of_operations = operations().map(|(operation, &op)| {
        let may_reveal = operation.status == Status::Ok && operation.call <= horizon;
        intern(&mut classes, &mut ids, Class { op, is_pure: !may_reveal && known.is_pure(op) })
    });
    let of_operations = of_operations.collect();

    let own_start = model.unknown().map(|state| known.number(state));
    Ok((of_operations, Transitions::new(Box::new(FromUnknown { known, own_start, classes }))))
}

impl<M: Model> FromUnknown<'_, M> {
    /// The id of a state in `known`, if the model has that state.
    fn own(&self, state: u32) -> Option<u32> {
        state.checked_sub(1).or(self.own_start)
    }
}

impl<M: Model> Space for FromUnknown<'_, M> {
    fn classes(&self) -> usize {
        self.classes.len()
    }

    fn is_pure(&self, class: u32) -> bool {
        self.classes[class as usize].is_pure
    }

    fn step(&mut self, state: u32, class: u32, next: &mut Vec<u32>) {
        let Class { op, is_pure } = self.classes[class as usize];
        match self.own(state) {
            Some(own) => self.known.step(own, op, next),
            None => match self.known.model.after(self.known.op(op)) {
                Some(after) => next.extend(after.into_iter().map(|state| self.known.number(state))),
                None => return next.push(START),
            },
        }

        for after in next {
            *after = match *after {
                // A search that has left out the operation at the horizon only learns less.
                _ if is_pure => state,
                own if Some(own) == self.own_start => START,
                own => own + 1,
            };
        }
    }

    fn any_state(&mut self) -> Option<u32> {
        None
    }

    fn noun(&self) -> &'static str {
        self.known.noun()
    }

    fn describe(&self, state: u32) -> String {
        state.checked_sub(1).map_or_else(|| "unknown".to_owned(), |own| self.known.describe(own))
    }

    fn obstacles(&self, state: u32, class: u32) -> Vec<(Value, String)> {
        self.own(state).map(|own| self.known.obstacles(own, self.classes[class as usize].op)).unwrap_or_default()
    }

    fn states(&self) -> usize {
        self.known.states() + 1
    }

    fn state_bytes(&self) -> u64 {
        self.known.state_bytes()
    }
}
