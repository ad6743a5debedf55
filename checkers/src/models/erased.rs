//! A model without its types, tied to the engines that search its states.

use crate::budget::Stop;
use crate::history::{History, Value};
use crate::search::{AnyStream, Stream};
use crate::specification::{
    Access, Call, Model, Refused, Replayed, Transitions, Unsupported, call, execute, prepare, prepare_unknown,
};
use crate::verdict::CauseKind;
use std::any::Any;

/// A type-erased model.
pub trait AnyModel: Send + Sync {
    /// Parses the given operations: the class of each, and the transitions between states.
    ///
    /// # Errors
    /// The first operation that the model does not support, or at which `stop` was raised.
    fn prepare<'m>(
        &'m self,
        history: &History,
        indices: &[u32],
        stop: &Stop,
    ) -> Result<(Vec<u32>, Transitions<'m>), Refused>;

    /// The same from an unknown state ([`Model::unknown`], or else [`Model::after`]).
    #[doc(hidden)]
    fn prepare_unknown<'m>(
        &'m self,
        history: &History,
        indices: &[u32],
        stop: &Stop,
    ) -> Result<(Vec<u32>, Transitions<'m>), Refused> {
        self.prepare(history, indices, stop)
    }

    /// Whether it has [`Model::unknown`].
    #[doc(hidden)]
    fn has_unknown(&self) -> bool {
        false
    }

    /// Applies the operations on one object in this order.
    #[doc(hidden)]
    fn execute(&self, _history: &History, _order: &[u32], _is_exhaustive: bool, _stop: &Stop) -> Replayed {
        Replayed::Undecided(CauseKind::Unsupported)
    }

    /// What an operation read and wrote ([`Model::accesses`]).
    ///
    /// # Errors
    /// If the model does not support it.
    fn footprint(&self, history: &History, index: u32) -> Result<Option<Vec<Access>>, Unsupported>;

    /// The same for all operations on one object ([`Model::all_accesses`]).
    ///
    /// # Errors
    /// The first operation that the model does not support.
    fn footprints(&self, history: &History, indices: &[u32]) -> Result<Vec<Option<Vec<Access>>>, Refused>;

    /// The value that an operation inserted or removed ([`Model::moved`]).
    fn moved(&self, history: &History, index: u32) -> Option<(Value, bool)>;

    /// Whether an operation never changes the state ([`Model::is_pure`]).
    ///
    /// # Errors
    /// If the model does not support it.
    fn only_reads(&self, history: &History, index: u32) -> Result<bool, Unsupported> {
        self.is_read(&call(history, index))
    }

    /// The same for an operation that is not part of a history.
    ///
    /// # Errors
    /// If the model does not support it.
    fn is_read(&self, call: &Call<'_>) -> Result<bool, Unsupported>;

    /// The initial value of a place ([`Model::unwritten`]).
    fn blank(&self) -> Value;

    /// The model, for fast methods that depend on its concrete type.
    fn as_any(&self) -> &dyn Any;

    /// Checks operations as they are recorded ([`Stream::from_unknown`]); `None` if it needs a whole history.
    fn stream(self: Box<Self>, _limit: usize) -> Option<Box<dyn AnyStream>> {
        None
    }
}

impl<M: Model> AnyModel for M {
    fn prepare<'m>(
        &'m self,
        history: &History,
        indices: &[u32],
        stop: &Stop,
    ) -> Result<(Vec<u32>, Transitions<'m>), Refused> {
        prepare(self, history, indices, stop)
    }

    fn prepare_unknown<'m>(
        &'m self,
        history: &History,
        indices: &[u32],
        stop: &Stop,
    ) -> Result<(Vec<u32>, Transitions<'m>), Refused> {
        prepare_unknown(self, history, indices, stop)
    }

    fn has_unknown(&self) -> bool {
        self.unknown().is_some()
    }

    fn execute(&self, history: &History, order: &[u32], is_exhaustive: bool, stop: &Stop) -> Replayed {
        execute(self, history, order, is_exhaustive, stop)
    }

    fn footprint(&self, history: &History, index: u32) -> Result<Option<Vec<Access>>, Unsupported> {
        self.parse_recorded(history, index).map(|op| self.accesses(&op))
    }

    fn moved(&self, history: &History, index: u32) -> Option<(Value, bool)> {
        self.parse_recorded(history, index).ok().and_then(|op| Model::moved(self, &op))
    }

    fn footprints(&self, history: &History, indices: &[u32]) -> Result<Vec<Option<Vec<Access>>>, Refused> {
        let parse = |&index: &u32| self.parse_recorded(history, index).map_err(|refusal| (index, refusal));
        Ok(self.all_accesses(&indices.iter().map(parse).collect::<Result<Vec<M::Op>, Refused>>()?))
    }

    fn only_reads(&self, history: &History, index: u32) -> Result<bool, Unsupported> {
        self.parse_recorded(history, index).map(|op| self.is_pure(&op))
    }

    fn is_read(&self, call: &Call<'_>) -> Result<bool, Unsupported> {
        self.parse(call).map(|op| self.is_pure(&op))
    }

    fn blank(&self) -> Value {
        self.unwritten()
    }

    fn as_any(&self) -> &dyn Any {
        self
    }

    fn stream(self: Box<Self>, limit: usize) -> Option<Box<dyn AnyStream>> {
        Some(Box::new(Stream::from_unknown(*self, limit)))
    }
}

/// Erases a model's types.
pub(super) fn erase<M: Model + 'static>(model: M) -> Box<dyn AnyModel> {
    Box::new(model)
}
