//! Properties that a history can be checked against. [`all`] is the registry.
//!
//! To add a property, add a file, a `mod` line and a line in the list. A property defines how it is decided: for each
//! object separately, if it is compositional; for all objects at once; or for all transactions, if it is an isolation
//! level. The caller selects the model, splits the history by key, distributes the budget and combines the verdicts.

mod aliases;
mod availability;
mod causal;
mod choices;
mod eventual;
pub(crate) mod invariants;
mod isolation;
pub mod linearizability;
mod precedence;
mod real_time;
mod registers;
mod schedule;
pub(crate) mod sequential;
mod session;
pub(crate) mod sessions;
pub(crate) mod strongest;

pub use strongest::{Standing, implies, overall};

use crate::budget::{Budget, Meter, Shrink};
use crate::history::{History, Value};
use crate::isolation::{Level, shrink};
use crate::models::AnyModel;
use crate::verdict::{CauseKind, Verdict};
use std::sync::LazyLock;

/// A registered property.
#[derive(Debug)]
pub struct PropertyEntry {
    /// Its name on the command line.
    pub id: &'static str,
    /// A summary in one line.
    pub summary: &'static str,
    /// What it guarantees, what it requires of a history, and how it is decided.
    pub documentation: &'static str,
    /// How it depends on when operations of different processes ran.
    pub time: TimeUse,
    /// The next weaker levels, if it is a level of single operations; see `strongest`.
    pub(crate) weaker: Option<&'static [&'static str]>,
    /// How it is decided.
    pub(crate) decide: Decide,
}

/// How a property depends on time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimeUse {
    /// Not at all.
    None,
    /// It matters which operations came before others.
    Order,
    /// It matters how much time passed.
    Duration,
}

impl PropertyEntry {
    /// Whether it is about what operations returned. Availability only asks whether they did.
    #[doc(hidden)]
    pub fn needs_results(&self) -> bool {
        !matches!(self.decide, Decide::History(_))
    }
}

/// How a property is decided. If the history lacks necessary information, the verdict is unknown, with that as its
/// cause.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Decide {
    /// One object at a time.
    EachObject(fn(&Subject<'_>, &Object, &Budget) -> Verdict),
    /// All transactions together.
    Transactions(&'static Level),
    /// By the outcomes of all operations, without a model.
    History(fn(&History) -> Verdict),
    /// By the nearest stronger level and the nearest weaker one.
    Between(&'static str, &'static str),
    /// By which levels hold.
    Strongest,
    /// All objects together, because an operation on one object can constrain another.
    AllObjects(fn(&Subject<'_>, &Budget) -> Verdict),
}

/// A key, and the indices of its operations.
pub(crate) type Object = (Value, Vec<u32>);

/// The input of a property: a history of objects that follow a model.
#[derive(Clone, Copy)]
pub(crate) struct Subject<'a> {
    pub(crate) history: &'a History,
    pub(crate) model: &'a dyn AnyModel,
    /// Ordered by key. If keys are not independent objects, a single object with the key null has all operations.
    pub(crate) objects: &'a [Object],
    pub(crate) shrink: Shrink,
}

impl Subject<'_> {
    /// The same with the model of one key, which may have a start of its own.
    pub(crate) fn of_key(self, key: &Value) -> Self {
        Self { model: self.model.of_key(key), ..self }
    }

    /// Whether [`Subject::minimize`] was cut short, given its result.
    fn is_limited(&self, is_minimal: bool) -> bool {
        !is_minimal && self.shrink != Shrink::Off
    }

    /// Removes operations while the rest still `fails`, for up to `steps` unless a minimal result is asked for. Returns
    /// whether the result is minimal.
    fn minimize(
        &self,
        ops: &mut Vec<u32>,
        budget: &Budget,
        steps: u64,
        mut fails: impl FnMut(&[u32], &mut Meter<'_>) -> Result<bool, CauseKind>,
    ) -> bool {
        let budget =
            Budget { steps: if self.shrink == Shrink::Full { budget.steps } else { Some(steps) }, ..budget.clone() };
        let mut meter = budget.meter();
        self.shrink != Shrink::Off && shrink(ops, |ops| fails(ops, &mut meter).ok())
    }
}

/// The registry of all properties.
pub fn all() -> &'static [&'static PropertyEntry] {
    static ALL: LazyLock<Vec<&PropertyEntry>> = LazyLock::new(|| {
        let mut all = vec![
            &linearizability::ENTRY,
            &sequential::ENTRY,
            &causal::MEMORY,
            &causal::CONVERGENCE,
            &causal::ENTRY,
            &causal::PRAM,
            &eventual::ENTRY,
            &eventual::STRONG,
            &session::READ_YOUR_WRITES,
            &session::MONOTONIC_READS,
            &session::MONOTONIC_WRITES,
            &session::WRITES_FOLLOW_READS,
            &registers::REGULAR,
            &registers::SAFE,
            &registers::BOUNDED_STALENESS,
        ];
        all.extend(isolation::ENTRIES.iter());
        all.extend([&invariants::DURABLE, &invariants::COUNTER_BOUNDS, &invariants::CONSTANT_TOTAL]);
        all.extend([&invariants::ORDERED_DELIVERY, &availability::ENTRY, &availability::TOTAL, &strongest::ENTRY]);
        all
    });
    &ALL
}

/// The property with this id, or with this name in Elle.
pub fn find(id: &str) -> Option<&'static PropertyEntry> {
    all().iter().copied().find(|entry| entry.id == id).or_else(|| aliases::find(id))
}
