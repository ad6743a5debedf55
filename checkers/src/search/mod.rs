//! The engines that search for a linearization. They know no model in particular. `anchored`, `best_first` and `repair`
//! need rules for an object; the others work for every model.

pub(crate) mod anchored;
pub(crate) mod beam;
pub(crate) mod best_first;
mod crashed;
mod cut;
mod depth;
mod dive;
mod frontier;
mod given;
pub(crate) mod minimise;
pub(crate) mod problem;
pub(crate) mod race;
pub(crate) mod repair;
mod stream;
pub(crate) mod ties;
mod wgl;
pub(crate) mod window;

pub(crate) use cut::until;
pub use stream::{AnyStream, Settled, Stream, Ticket};

use crate::verdict::CauseKind;
use problem::Problem;

/// The result of an engine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    /// An order that satisfies the model, as indices into the history.
    Holds(Vec<u32>),
    /// No valid order exists.
    Violated(Failure),
}

/// The progress of a search that can be paused.
pub(crate) enum Progress {
    Done(Answer),
    Paused,
}

/// The limit that was reached, and how many returns breadth first had passed.
pub(crate) type Stopped = (CauseKind, usize);

/// Another search, which is offered a turn with the number of steps so far. If it returns true, it has decided, and the
/// engine ends as if it had been canceled.
pub(crate) type Rival<'r> = &'r mut dyn FnMut(u64) -> bool;

/// The maximum number of states to remember at a failure.
pub(crate) const STATES: usize = 64;

/// The point that no order could pass.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Failure {
    /// The item whose return no order could pass: the furthest point that any order reached.
    pub(crate) item: Option<u32>,
    /// The states in which orders reached it, up to [`STATES`] of them. Empty if they are not known.
    pub(crate) states: Vec<u32>,
}

impl Failure {
    /// An order could not get past the return of `item`, being in `state`.
    fn meet(&mut self, problem: &Problem, item: u32, state: u32) {
        let ret = |item: u32| problem.items[item as usize].ret;
        if self.item.is_none_or(|best| ret(best) < ret(item)) {
            self.item = Some(item);
            self.states.clear();
        }
        if self.item == Some(item) && !self.states.contains(&state) && self.states.len() < STATES {
            self.states.push(state);
        }
    }
}

/// Which engine to use.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Engine {
    /// An exact method if one fits, else three searches in turns.
    #[default]
    Auto,
    /// The textbook search, which serves as the reference for the others.
    Reference,
    /// Depth first over configurations.
    DepthFirst,
    /// Breadth first over configurations, one return at a time.
    Frontier,
    /// The three in turns, with a separate check whenever the first is stuck for a step, and without keeping anything that
    /// can be recomputed: for tests.
    Impatient,
}
