//! The validator: whether an order of the operations on one or many objects respects real time, each process and the model.
//!
//! It shares no code with the engines, so that a mistake in one of them cannot make a history hold. O(n) model steps.

use crate::budget::Stop;
use crate::history::{History, Status};
use crate::intern::HASHER;
use crate::models::{AnyModel, Model};
use crate::specification::Replayed;
use crate::verdict::CauseKind;
use hashbrown::HashMap;
use std::fmt;

/// Why an order is not accepted, with the index of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OrderFlaw {
    Unexpected(u32),
    Missing(u32),
    AgainstRealTime(u32),
    AgainstProcess(u32),
    AgainstModel(u32),
    /// The order may be valid, but its replay reached a limit.
    Undecided(CauseKind),
}

impl fmt::Display for OrderFlaw {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unexpected(index) => write!(f, "operation {index} is not to be placed, or placed already"),
            Self::Missing(index) => write!(f, "operation {index} is missing"),
            Self::AgainstRealTime(index) => {
                write!(f, "operation {index} returned before one that precedes it was called")
            }
            Self::AgainstProcess(index) => write!(f, "operation {index} comes after a later one of its process"),
            Self::AgainstModel(index) => write!(f, "the model does not allow operation {index} at its place"),
            Self::Undecided(_) => f.write_str("the replay of the order reached a limit"),
        }
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Validator<'a> {
    pub(crate) history: &'a History,
    pub(crate) model: &'a dyn AnyModel,
    /// False for sequential consistency.
    pub(crate) in_real_time: bool,
    /// Whether to follow any number of states of a nondeterministic model.
    pub(crate) is_exhaustive: bool,
    pub(crate) stop: &'a Stop,
}

impl<'a> Validator<'a> {
    /// A validator of linearizations.
    pub(crate) fn new(history: &'a History, model: &'a dyn AnyModel, stop: &'a Stop) -> Self {
        Self { history, model, in_real_time: true, is_exhaustive: false, stop }
    }

    /// Accepts a valid order of all `objects` together, each given by the indices of its operations.
    pub(crate) fn validate(&self, objects: &[&[u32]], order: &[u32]) -> Result<(), OrderFlaw> {
        let by_object = self.split(objects, order)?;
        self.check_times(order)?;

        by_object.iter().try_for_each(|own| {
            match self.model.execute(self.history, own, self.is_exhaustive, self.stop) {
                Replayed::Allowed => Ok(()),
                Replayed::Refused(index) => Err(OrderFlaw::AgainstModel(index)),
                Replayed::Undecided(kind) => Err(OrderFlaw::Undecided(kind)),
            }
        })
    }

    /// The order of each object, if every operation that succeeded has a place, and none has two.
    pub(crate) fn split(&self, objects: &[&[u32]], order: &[u32]) -> Result<Vec<Vec<u32>>, OrderFlaw> {
        let mut unplaced = HashMap::with_capacity_and_hasher(order.len(), HASHER);
        for (object, indices) in (0u32..).zip(objects) {
            unplaced.extend(indices.iter().map(|&index| (index, object)));
        }

        let mut by_object = vec![Vec::new(); objects.len()];
        for &index in order {
            let object = unplaced.remove(&index).ok_or(OrderFlaw::Unexpected(index))?;
            by_object[object as usize].push(index);
        }

        let missing = unplaced.into_keys().filter(|&index| self.history.operation(index).status == Status::Ok).min();
        missing.map_or(Ok(by_object), |index| Err(OrderFlaw::Missing(index)))
    }

    fn check_times(&self, order: &[u32]) -> Result<(), OrderFlaw> {
        let history = self.history;
        let mut latest_call = i64::MIN;
        let mut latest_of_process = HashMap::with_hasher(HASHER);
        for &index in order {
            let op = history.operation(index);
            if self.in_real_time && op.ret < latest_call {
                return Err(OrderFlaw::AgainstRealTime(index));
            }
            latest_call = latest_call.max(op.call);

            if self.in_real_time && (history.has_plain_times() || !history.orders_ties(op.process)) {
                continue;
            }
            let latest = latest_of_process.entry(op.process).or_insert(index);
            if history.precedes_in_process(index, *latest) {
                return Err(OrderFlaw::AgainstProcess(index));
            }
            if (history.operation(*latest).call, *latest) < (op.call, index) {
                *latest = index;
            }
        }
        Ok(())
    }
}

/// Whether `order` is a linearization of the operations at `indices`, which are on one object.
///
/// # Errors
/// The reason why it is not.
pub fn verify<M: Model>(model: &M, history: &History, indices: &[u32], order: &[u32]) -> Result<(), String> {
    let stop = Stop::new();
    let validator = Validator { is_exhaustive: true, ..Validator::new(history, model, &stop) };
    validator.validate(&[indices], order).map_err(|flaw| flaw.to_string())
}
