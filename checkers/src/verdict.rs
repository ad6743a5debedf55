//! The result of a check: the property holds, is violated, or the verdict is unknown, with the reason.
//!
//! It is never a bool, because a checker that ran out of time has not proven anything.

use crate::history::Value;
use std::collections::BTreeMap;
use std::fmt;

/// The result for one property of one history, or of one partition of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The property holds; the witness shows how.
    Holds(Witness),
    /// The property is violated; the counterexamples show why. Never empty.
    Violated(Vec<Counterexample>),
    /// The check could not decide; the cause says why.
    Unknown(Cause),
}

/// Evidence that a property holds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Witness {
    /// An order of operations (indices into the history) that satisfies the model. Pending operations that did not take
    /// effect are absent. Empty if the engine proves the property without an order. For linearizability, the orders of
    /// the keys follow each other; [`Prepared::linearization`](crate::Prepared::linearization) gives one of all keys.
    pub order: Vec<u32>,
    /// The engine that decided.
    pub engine: &'static str,
    /// What the check measured, if the property is a matter of degree.
    pub measures: Vec<Measure>,
}

/// How far a property holds: a bound that no operation exceeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Measure {
    /// What is bounded.
    pub name: &'static str,
    /// The smallest bound that holds.
    pub value: i64,
    /// The unit of the value.
    pub unit: &'static str,
}

/// Evidence that a property is violated.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Counterexample {
    /// The object; [`Value::Nil`] if there is only one.
    pub partition: Value,
    /// If listings or transactions join the keys of the object: those whose results are wrong, in ascending order.
    pub wrong_keys: Vec<Value>,
    /// The operations that together violate the property, whatever order the others took (indices into the history, by
    /// call). They also violate it as a separate history. If the violation could not be reduced to a few, these are only
    /// some of them.
    pub operations: Vec<u32>,
    /// Whether all of them are needed: without any one of them, a valid order exists. Operations that are shown only because
    /// they wrote a value in question do not count.
    pub minimal: bool,
    /// The operation that no order could include.
    pub failed_at: Option<u32>,
    /// The first few states that were possible just before it returned, as text; empty if they are not known.
    pub states: Vec<String>,
    /// What went wrong; `None` if the explanation has only premises.
    pub conclusion: Option<Conclusion>,
    /// The explanation, step by step.
    pub because: Vec<Because>,
    /// The engine that decided.
    pub engine: &'static str,
}

/// What went wrong in a violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Conclusion {
    /// The id of the anomaly.
    pub anomaly: String,
    /// The wrong operation.
    pub operation: u32,
    /// The operation that contradicts it.
    pub other: Option<u32>,
    /// The evidence in one sentence.
    pub clauses: Vec<Clause>,
    /// The results that it could have returned, as a list.
    pub legal: Option<String>,
}

/// A part of a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clause {
    /// Its words.
    pub text: String,
    /// The operation whose name they end with.
    pub operation: Option<u32>,
}

/// One step of an explanation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Because {
    /// The kind of step: a stable identifier such as `returned-before` or `refused`.
    pub kind: &'static str,
    /// The operation that the step is about (index into the history).
    pub from: u32,
    /// The second operation, if there is one.
    pub to: Option<u32>,
    /// The step in words.
    pub text: String,
}

impl Because {
    /// Says that minimizing the counterexample of the operation `from` was cut short.
    pub(crate) fn limit(from: u32) -> Self {
        let text = "minimizing stopped at its limit, so fewer operations may suffice".to_owned();
        Self { kind: "limit", from, to: None, text }
    }
}

impl Counterexample {
    /// Whether it states that its operations have no valid order.
    pub(crate) fn claims_core(&self) -> bool {
        self.because.iter().any(|step| step.kind == "core")
    }

    /// Says that its operations alone are no violation, as a recheck has found.
    pub(crate) fn mark_as_excerpt(&mut self) {
        self.minimal = false;
        let text = "the violation also depends on operations that are not shown".to_owned();
        match self.because.iter_mut().find(|step| step.kind == "core") {
            Some(core) => *core = Because { kind: "excerpt", text, ..*core },
            None => self.because.extend(self.operations.last().map(|&from| Because {
                kind: "excerpt",
                from,
                to: None,
                text,
            })),
        }
    }

    /// Says that a recheck could not decide whether its operations alone are a violation.
    pub(crate) fn mark_as_unconfirmed(&mut self) {
        let text = "the violation may also depend on operations that are not shown".to_owned();
        self.because.extend(self.operations.last().map(|&from| Because { kind: "excerpt", from, to: None, text }));
    }

    /// Adds, after the first step, whether minimizing was cut short.
    pub(crate) fn limited(mut self, is_limited: bool) -> Self {
        if let Some(first) = self.because.first().filter(|_| is_limited) {
            self.because.insert(1, Because::limit(first.from));
        }
        self
    }
}

/// How deeply each step of an argument is nested, given the kinds of the steps: a `case` assumes something for the steps
/// that follow it, and cases in a row assume several things.
pub fn case_depths<'k>(kinds: impl IntoIterator<Item = &'k str>) -> impl Iterator<Item = usize> {
    kinds.into_iter().scan((0, false), |(depth, after_case), kind| {
        let is_case = kind == "case";
        if (is_case && !*after_case) || kind == "clocks" {
            *depth = 0;
        }
        let own = *depth;
        *depth += usize::from(is_case);
        *after_case = is_case;
        Some(own)
    })
}

/// Why a verdict is unknown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cause {
    /// The kind of cause.
    pub kind: CauseKind,
    /// How far the check got, or what was missing.
    pub detail: String,
}

/// The kinds of [`Cause`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum CauseKind {
    /// The deadline passed.
    Timeout,
    /// The memory limit was reached.
    Memory,
    /// The step limit was reached.
    Steps,
    /// The caller canceled the check.
    Cancelled,
    /// The model does not support an operation or value.
    Unsupported,
    /// Part of the history is malformed.
    MissingData,
}

impl CauseKind {
    /// The name used in reports.
    pub fn id(self) -> &'static str {
        match self {
            Self::Timeout => "timeout",
            Self::Memory => "memory",
            Self::Steps => "steps",
            Self::Cancelled => "cancelled",
            Self::Unsupported => "unsupported",
            Self::MissingData => "missing-data",
        }
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.kind.id(), self.detail)
    }
}

impl Verdict {
    /// The limit at which the search stopped, if that is why the verdict is unknown.
    pub(crate) fn limit(&self) -> Option<&Cause> {
        let Self::Unknown(cause) = self else { return None };
        (!matches!(cause.kind, CauseKind::MissingData | CauseKind::Unsupported)).then_some(cause)
    }

    /// Combines the verdicts of two parts: violated if either is, else unknown if either is, else it holds.
    /// Counterexamples are concatenated; of two causes, the first is kept.
    ///
    /// ```
    /// use causet_checkers::verdict::*;
    /// let holds = Verdict::Holds(Witness::default());
    /// let unknown = Verdict::Unknown(Cause { kind: CauseKind::Timeout, detail: String::new() });
    /// let violated = Verdict::Violated(vec![Counterexample::default()]);
    /// assert_eq!(holds.clone().and(unknown.clone()), unknown);
    /// assert_eq!(unknown.and(violated.clone()), violated);
    /// ```
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        match (self, other) {
            (Self::Violated(mut all), Self::Violated(more)) => {
                all.extend(more);
                Self::Violated(all)
            }
            (violated @ Self::Violated(_), _) | (_, violated @ Self::Violated(_)) => violated,
            (unknown @ Self::Unknown(_), _) | (_, unknown @ Self::Unknown(_)) => unknown,
            (Self::Holds(mut first), Self::Holds(second)) => {
                first.order.extend(second.order);
                for measure in second.measures {
                    match first.measures.iter_mut().find(|known| known.name == measure.name) {
                        Some(known) => known.value = known.value.max(measure.value),
                        None => first.measures.push(measure),
                    }
                }
                Self::Holds(first)
            }
        }
    }

    /// `None` if it is unknown.
    pub(crate) fn is_violation(&self) -> Option<bool> {
        match self {
            Self::Holds(_) => Some(false),
            Self::Violated(_) => Some(true),
            Self::Unknown(_) => None,
        }
    }

    /// The name used in reports.
    pub fn id(&self) -> &'static str {
        match self {
            Self::Holds(_) => "holds",
            Self::Violated(_) => "violated",
            Self::Unknown(_) => "unknown",
        }
    }
}

/// The result of a query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The combined verdict; one counterexample for each violated partition, in order of keys.
    pub verdict: Verdict,
    /// The model that was used.
    pub model: &'static str,
    /// The property that was checked.
    pub property: &'static str,
    /// The number of checked partitions.
    pub partitions: usize,
    /// The keys that violate the property.
    pub violated: Vec<Value>,
    /// The keys without a verdict.
    pub unknown: Vec<Value>,
    /// The number of operations in the history.
    pub operations: usize,
    /// The number of operations that never returned.
    pub pending: usize,
    /// The number of partitions that each engine decided.
    pub engines: BTreeMap<&'static str, usize>,
    /// The operation whose result the cause of an unknown verdict quotes.
    #[doc(hidden)]
    pub quoted_operation: Option<u32>,
}
