//! Consistency checkers for operation histories, with a focus on linearizability.
//!
//! A *history* is a list of operations: the calls of clients, the responses, and when they happened. A *model* defines
//! what an object returns when one client uses it at a time. A *property* defines which results are valid with many
//! concurrent clients. [`check`] returns a verdict (holds, violated or unknown) with its evidence.
//!
//! ```
//! use causet_checkers::history::{Complete, Completion, HistoryBuilder, Value};
//! use causet_checkers::{Query, check};
//!
//! let mut history = HistoryBuilder::new();
//! for (process, function, input, output, call, ret) in [
//!     ("ann", "write", Value::Int(1), Value::Nil, 0, 10),
//!     ("ann", "write", Value::Int(2), Value::Nil, 20, 30),
//!     ("bob", "read", Value::Nil, Value::Int(1), 40, 50), // stale: 1 was overwritten
//! ] {
//!     let completion = Completion::Ok(output);
//!     history.operation(Complete { process, function, key: Value::Nil, input, call, ret: Some(ret), completion })?;
//! }
//! let outcome = check(&history.finish(), &Query { model: Some("register"), ..Query::default() })?;
//! assert_eq!(outcome.verdict.id(), "violated");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! Modules: [`history`] is the input, [`verdict`] the output, [`budget`] the limits; [`models`] and [`properties`] are
//! registries with one file for each entry; [`explain`] formats the evidence as text; [`online`] checks operations
//! while they arrive; [`recorder`] records the clients of a test.
//!
//! The crate does not read files or clocks and does not start threads (partitions run on rayon's thread
//! pool). Results do not depend on the number of threads.

pub mod budget;
mod doubt;
pub mod explain;
pub mod history;
mod intern;
pub mod isolation;
#[doc(hidden)]
pub mod key_verdicts;
pub mod models;
pub mod online;
#[doc(hidden)]
pub mod order;
pub mod properties;
mod query;
pub mod recorder;
mod search;
mod shorten;
mod specification;
mod suggest;
pub mod verdict;
#[doc(hidden)]
pub mod vocabulary;

pub use budget::Shrink;
#[doc(hidden)]
pub use doubt::Doubt;
#[doc(hidden)]
pub use query::{
    Caveat, OFFSETS, OpenStart, PlainHistory, PromiseError, Promised, PromisedHistory, SilentInstance, Surroundings,
    guesses, names,
};
pub use query::{ClockBounds, Clocks, CustomModel, HappensBefore, Prepared, Query, QueryError, Replay};
#[doc(hidden)]
pub use shorten::{beginning, shorten};
pub use suggest::{no_such, suggest};
pub use verdict::Outcome;

/// Checks a history. Partitions are checked in parallel, which does not affect the result.
///
/// The verdict is unknown if the model does not support an operation, or if a limit is reached. An empty history
/// satisfies every property.
///
/// # Errors
/// [`QueryError`], if the query is invalid.
pub fn check(history: &history::History, query: &Query<'_>) -> Result<Outcome, QueryError> {
    prepare(history, query)?.check(query.property)
}

/// Prepares a history for checking several properties.
///
/// # Errors
/// [`QueryError`], if the query is invalid.
pub fn prepare<'a>(history: &'a history::History, query: &'a Query<'a>) -> Result<Prepared<'a>, QueryError> {
    query::prepare(history, query)
}

/// Checks a history against a custom model, with each key as an independent object.
///
/// The verdict is unknown if no operation succeeded, because such a history tests nothing.
pub fn check_model<M: models::Model>(
    history: &history::History,
    model: &M,
    budget: &budget::Budget,
) -> verdict::Verdict {
    match query::run_model(model, history, budget) {
        verdict::Verdict::Holds(_) if history.len() == history.pending() => verdict::Verdict::Unknown(verdict::Cause {
            kind: verdict::CauseKind::MissingData,
            detail: "no operation succeeded, so nothing was tested".to_owned(),
        }),
        found => found,
    }
}

/// Panics with an explanation unless a history is linearizable: `assert_linearizable!(history, Register)`.
///
/// The model is a type that implements `Default`, or an expression (put a variable in parentheses). It also panics if no
/// operation succeeded, because such a history tests nothing.
///
/// ```should_panic
/// use causet_checkers::{assert_linearizable, history::{Completion, HistoryBuilder, Value}, models::Register};
///
/// let mut history = HistoryBuilder::new();
/// history.invoke("ann", "read", Value::Nil, Value::Nil, None).unwrap();
/// history.complete("ann", "read", Completion::Ok(Value::Int(2)), None).unwrap();
/// let history = history.finish();
/// assert_linearizable!(history, Register { initial: Value::Int(2) }); // fine
/// assert_linearizable!(history, Register); // `read` returned 2, but the value was null
/// ```
#[macro_export]
macro_rules! assert_linearizable {
    ($history:expr, $model:path $(,)?) => {
        $crate::explain::assert_linearizable(
            ::core::borrow::Borrow::borrow(&$history),
            &<$model as ::core::default::Default>::default(),
        )
    };
    ($history:expr, $model:expr $(,)?) => {
        $crate::explain::assert_linearizable(::core::borrow::Borrow::borrow(&$history), &$model)
    };
}
