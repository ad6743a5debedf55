//! The sequential specification of an object: the [`Model`] trait, and the state space that engines search.

mod replay;
mod space;
mod unknown;
mod weight;

pub(crate) use replay::{Replayed, execute};
pub use space::Transitions;
pub(crate) use space::{Next, Refused, call, prepare};
pub(crate) use unknown::prepare_unknown;
pub(crate) use weight::weight;

use crate::history::{History, Value};
use std::fmt;
use std::hash::Hash;

/// One operation as a model sees it.
#[derive(Clone, Copy, Debug)]
pub struct Call<'a> {
    /// The function's name.
    pub function: &'a str,
    /// The input.
    pub input: &'a Value,
    /// The output; `None` if it is unknown (the operation crashed or is pending).
    pub output: Option<&'a Value>,
    /// The number of the calling process, for objects such as locks that depend on it.
    pub process: u32,
}

/// A function or value that the model does not support; the text says what was expected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unsupported(pub String);

impl fmt::Display for Unsupported {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Unsupported {}

/// An observation or change made by an operation, for properties that track values from writes to reads.
///
/// A *place* holds one value at a time: a register is one place, and so is each key of a `txn`, and each value that may
/// be in a set or a queue (`true`: it is there).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Access {
    /// It read this value.
    Read {
        /// The register, or the part of the object.
        place: Value,
        /// The value that was read.
        value: Value,
    },
    /// It wrote this value, independently of the previous value.
    Write {
        /// The register, or the part of the object.
        place: Value,
        /// The value that was written.
        value: Value,
    },
    /// It saw a value other than this one.
    Other {
        /// The register, or the part of the object.
        place: Value,
        /// The value that was not there.
        value: Value,
    },
    /// It saw that these places hold `true`, and that all others hold their initial value.
    Members(Vec<Value>),
}

impl Access {
    pub(crate) fn into_read(self) -> Option<Value> {
        if let Self::Read { value, .. } = self { Some(value) } else { None }
    }

    pub(crate) fn into_written(self) -> Option<Value> {
        if let Self::Write { value, .. } = self { Some(value) } else { None }
    }
}

/// What a model that has searched for a linearization itself says about one operation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[doc(hidden)]
pub struct Finding<State> {
    /// Its place in a linearization, or in an order that passes all returns before the one that is `stuck`.
    pub position: Option<u32>,
    /// If no order passes its return: the states that are possible there.
    pub stuck: Option<Vec<State>>,
    /// Whether it is one of the operations that have no valid order, whatever the others did.
    pub is_core: bool,
    /// For the one that is `stuck`: whether the violation needs all of the core.
    pub is_minimal: bool,
}

/// The sequential rule of an object. Three methods are required; the others make checks faster, explanations better, or
/// more properties available.
///
/// ```
/// use causet_checkers::history::{HistoryBuilder, Completion, Value};
/// use causet_checkers::models::{Call, Model, Unsupported};
///
/// /// A coin that shows a side when it is tossed: which one is not determined.
/// struct Coin;
///
/// #[derive(Clone, Debug, PartialEq, Eq, Hash)]
/// enum Use { Toss, Look(Option<bool>) }
///
/// impl Model for Coin {
///     type State = bool;
///     type Op = Use;
///     fn parse(&self, call: &Call<'_>) -> Result<Use, Unsupported> {
///         match call.function {
///             "toss" => Ok(Use::Toss),
///             "look" => Ok(Use::Look(call.output.and_then(Value::as_bool))),
///             other => Err(Unsupported(format!("a coin has toss and look, not {other}"))),
///         }
///     }
///     fn initial(&self) -> bool { false }
///     fn step(&self, side: &bool, op: &Use, next: &mut Vec<bool>) {
///         match op {
///             Use::Toss => next.extend([false, true]),
///             Use::Look(seen) if seen.is_none_or(|seen| seen == *side) => next.push(*side),
///             Use::Look(_) => {}
///         }
///     }
///     fn is_pure(&self, op: &Use) -> bool { matches!(op, Use::Look(_)) }
/// }
///
/// let mut history = HistoryBuilder::new();
/// for (f, output) in [("toss", Value::Nil), ("look", true.into()), ("toss", Value::Nil), ("look", false.into())] {
///     history.invoke("ann", f, Value::Nil, Value::Nil, None)?;
///     history.complete("ann", f, Completion::Ok(output), None)?;
/// }
/// let verdict = causet_checkers::check_model(&history.finish(), &Coin, &Default::default());
/// assert_eq!(verdict.id(), "holds");
/// # Ok::<(), causet_checkers::history::Malformed>(())
/// ```
pub trait Model: Send + Sync + 'static {
    /// The state of the object.
    type State: Clone + Eq + Hash + fmt::Debug + Send;
    /// An operation with its input and, if known, its output. Two equal ones must be interchangeable: engines treat
    /// them as one class.
    type Op: Clone + Eq + Hash + fmt::Debug + Send;

    /// Parses an operation of a history.
    ///
    /// # Errors
    /// [`Unsupported`], if the model has no rule for the operation; the whole verdict is then unknown.
    fn parse(&self, call: &Call<'_>) -> Result<Self::Op, Unsupported>;

    /// Parses the operation at an index of a history, for a model that needs more of it than a [`Call`] has: its key, its
    /// times or its other fields. Checks of a whole history use this method.
    ///
    /// # Errors
    /// As [`Model::parse`].
    fn parse_recorded(&self, history: &History, index: u32) -> Result<Self::Op, Unsupported> {
        self.parse(&call(history, index))
    }

    /// The state before all operations.
    fn initial(&self) -> Self::State;

    /// The state of an object that was in use before its recording began. It stands for every state: [`Model::step`] remembers
    /// what each result reveals, even that of a pure operation, so that an order is possible from it exactly if it is possible from
    /// some state. Without it, traces are checked from [`Model::initial`].
    fn unknown(&self) -> Option<Self::State> {
        None
    }

    /// Pushes every state that `op`, with its output, can lead to; none if `op` is impossible in `state`. An operation
    /// with an unknown output may happen with any output.
    fn step(&self, state: &Self::State, op: &Self::Op, next: &mut Vec<Self::State>);

    /// Whether these operations are possible in this order from the initial state, found with one state that is changed in
    /// place. A collection needs this, because each [`Model::step`] copies it. If false, the steps decide.
    #[doc(hidden)]
    fn surely_allows(&self, ops: &[Self::Op]) -> bool {
        let _ = ops;
        false
    }

    /// The states that `op` can lead to if the state before it is unknown, so that a history can be checked from the middle
    /// on; `None` if it shows too little. A state may stand for others that allow less.
    fn after(&self, op: &Self::Op) -> Option<Vec<Self::State>> {
        let _ = op;
        None
    }

    /// Whether `op` never changes any state. If in doubt, return false.
    fn is_pure(&self, op: &Self::Op) -> bool {
        let _ = op;
        false
    }

    /// What `op` read and wrote, in order; `None` if that is not completely known. Properties that need it are then
    /// unknown.
    fn accesses(&self, op: &Self::Op) -> Option<Vec<Access>> {
        let _ = op;
        None
    }

    /// The same for all operations on one object, which may show more together if they happened in one order. Values need
    /// not be those of the operations, as long as a read has the value of the write that it saw.
    fn all_accesses(&self, ops: &[Self::Op]) -> Vec<Option<Vec<Access>>> {
        ops.iter().map(|op| self.accesses(op)).collect()
    }

    /// The initial value of a place.
    fn unwritten(&self) -> Value {
        Value::Nil
    }

    /// A state that stands for all of them: what is possible in any state is possible in it, and leads to a state that
    /// stands for the results. With it, the last few operations can show a violation even if there are too many states.
    fn any_state(&self) -> Option<Self::State> {
        None
    }

    /// The word for the state in explanations: "but the *value* was 3".
    fn noun(&self) -> &'static str {
        "state"
    }

    /// What in a state prevents an operation: values, each with what was the case, such as (7, "was not in the set"). Without
    /// it, explanations show the whole state.
    fn obstacles(&self, state: &Self::State, op: &Self::Op) -> Vec<(Value, String)> {
        let _ = (state, op);
        Vec::new()
    }

    /// The value that `op` inserted (`true`) or removed, for collections from which values can be left out: if all operations
    /// have a valid order, so have those on some of the values.
    fn moved(&self, op: &Self::Op) -> Option<(Value, bool)> {
        let _ = op;
        None
    }

    /// The result of the model's own search for a linearization, which then replaces that of the engines. A model has one
    /// for every operation or for none, and no two of its operations are equal.
    #[doc(hidden)]
    fn finding(&self, op: &Self::Op) -> Option<Finding<Self::State>> {
        let _ = op;
        None
    }

    /// The state in words.
    fn describe(&self, state: &Self::State) -> String {
        format!("{state:?}")
    }
}
