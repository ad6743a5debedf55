//! Applies operations to a model one after the other, without the tables of the engines.

use super::Model;
use crate::budget::Stop;
use crate::history::History;
use crate::intern::HASHER;
use crate::verdict::CauseKind;
use hashbrown::HashSet;

/// The number of states of a nondeterministic model that are followed.
const MAX_STATES: usize = 256;

/// How a replay ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Replayed {
    Allowed,
    /// The model does not allow the operation with this index, or does not support it.
    Refused(u32),
    Undecided(CauseKind),
}

/// Whether a model allows the operations on one object in this order. Unless `is_exhaustive`, it may give up on a
/// nondeterministic model.
pub(crate) fn execute<M: Model>(
    model: &M,
    history: &History,
    order: &[u32],
    is_exhaustive: bool,
    stop: &Stop,
) -> Replayed {
    let mut ops = Vec::with_capacity(order.len());
    for &index in order {
        let Ok(op) = model.parse_recorded(history, index) else { return Replayed::Refused(index) };
        ops.push(op);
    }
    if model.surely_allows(&ops) {
        return Replayed::Allowed;
    }

    let mut states = vec![model.initial()];
    let mut next = Vec::new();
    for (op, &index) in ops.iter().zip(order) {
        while let Some(state) = states.pop() {
            model.step(&state, op, &mut next);
        }
        if next.len() > 1 {
            let mut seen = HashSet::with_hasher(HASHER);
            next.retain(|state| seen.insert(state.clone()));
        }

        // A model in another process allows nothing once it is stopped.
        if let Some(kind) = stop.raised() {
            return Replayed::Undecided(kind);
        }
        if next.is_empty() {
            return Replayed::Refused(index);
        }
        if next.len() > MAX_STATES && !is_exhaustive {
            return Replayed::Undecided(CauseKind::Memory);
        }
        std::mem::swap(&mut states, &mut next);
    }
    Replayed::Allowed
}
