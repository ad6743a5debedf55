//! Models: how an object behaves when one client uses it at a time.
//!
//! A [`Model`] is a sequential rule: in a given state, an operation with its recorded output is either possible (and
//! leads to one or more next states) or not. The checkers handle concurrency, crashes and partitions, so a model stays
//! short. A model also defines which of its operations are *pure* (never change the state); engines apply those as
//! early as possible.
//!
//! [`all`] is the registry. To add a model, add a file, a `mod` line and a line in the list.

mod append_log;
mod appends;
mod bank;
mod cas_register;
mod consensus;
mod counter;
mod echo;
mod entry;
mod fenced_lock;
mod fifo_queue;
mod kafka;
mod kv;
mod list_append;
mod multi_register;
mod mutex;
mod priority_queue;
mod register;
mod results;
mod semaphore;
mod set;
mod space;
mod stack;
mod start;
mod unique_ids;
mod unordered_queue;
mod values;
mod weight;
mod word_count;

pub use append_log::AppendLog;
pub use bank::Bank;
pub(crate) use bank::balances as account_balances;
pub use cas_register::CasRegister;
pub use consensus::Consensus;
pub use counter::Counter;
pub(crate) use counter::returned_sum;
pub use entry::{BadOption, Example, FunctionDoc, ModelEntry, OptionDoc, Options};
pub use fenced_lock::FencedLock;
pub use fifo_queue::FifoQueue;
pub(crate) use kafka::{Kafka, LogStep, log_key, log_steps};
pub use kv::Kv;
pub use list_append::ListAppend;
pub use multi_register::MultiRegister;
pub use mutex::{Mutex, MutexKind};
pub use priority_queue::PriorityQueue;
pub use register::Register;
pub(crate) use results::RESULTS;
pub use semaphore::Semaphore;
pub use set::Set;
pub use space::{AnyModel, Transitions};
pub(crate) use space::{Next, erase};
pub use stack::Stack;
pub use start::Guess;
pub use unique_ids::UniqueIds;
pub(crate) use unordered_queue::UnorderedQueue;
pub(crate) use weight::weight;
pub use word_count::WordCount;

use crate::history::Value;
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

    /// The state before all operations.
    fn initial(&self) -> Self::State;

    /// Pushes every state that `op`, with its output, can lead to; none if `op` is impossible in `state`. An operation
    /// with an unknown output may happen with any output.
    fn step(&self, state: &Self::State, op: &Self::Op, next: &mut Vec<Self::State>);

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

    /// The state in words.
    fn describe(&self, state: &Self::State) -> String {
        format!("{state:?}")
    }
}

/// The registry of all models.
pub fn all() -> &'static [&'static ModelEntry] {
    static ALL: &[&ModelEntry] = &[
        &register::ENTRY,
        &cas_register::ENTRY,
        &consensus::ENTRY,
        &multi_register::ENTRY,
        &list_append::ENTRY,
        &kv::ENTRY,
        &counter::ENTRY,
        &counter::PN_ENTRY,
        &set::ENTRY,
        &set::G_ENTRY,
        &set::BROADCAST_ENTRY,
        &fifo_queue::ENTRY,
        &unordered_queue::ENTRY,
        &stack::ENTRY,
        &priority_queue::ENTRY,
        &mutex::ENTRY,
        &mutex::OWNER_ENTRY,
        &mutex::REENTRANT_ENTRY,
        &fenced_lock::ENTRY,
        &semaphore::ENTRY,
        &unique_ids::ENTRY,
        &append_log::ENTRY,
        &kafka::ENTRY,
        &bank::ENTRY,
        &word_count::ENTRY,
        &echo::ENTRY,
    ];
    ALL
}

/// The names that Elle, elle-cli, Knossos and Maelstrom have for models.
const SYNONYMS: [(&str, &str); 10] = [
    ("rw-register", "multi-register"),
    ("txn-rw-register", "multi-register"),
    ("long-fork", "multi-register"),
    ("txn-list-append", "list-append"),
    ("lin-kv", "cas-register"),
    ("g-counter", "counter"),
    ("set-full", "set"),
    ("queue", "unordered-queue"),
    ("total-queue", "unordered-queue"),
    ("lock", "mutex"),
];

/// The model with this id, or with this name in another tool.
pub fn find(id: &str) -> Option<&'static ModelEntry> {
    let id = SYNONYMS.iter().find(|(synonym, _)| *synonym == id).map_or(id, |(_, id)| id);
    all().iter().copied().find(|entry| entry.id == id)
}
