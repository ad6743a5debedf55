//! Results of checks: verdicts and counterexamples.
//!
//! The verdict of a checker refers to operations by index; [`CheckResult::new`] copies the operations, so that the
//! result does not need the history.

use super::conclusion::{Headlined, with_headlines};
use super::doubt::DoubtId;
use super::fault::FaultWindow;
use super::{Answer, Doubt, FaultDuring, OperationValue, Place, Unknown, fingerprint, stored};
use causet_checkers::explain::{description, etcd_words};
use causet_checkers::history::commands::{SILENCE_STEP, SILENCE_SUSPECTED, SKEW_STEP, SKEW_SUSPECTED};
use causet_checkers::history::{History, OPEN, Status, Value};
use causet_checkers::isolation::transaction_words;
use causet_checkers::order::Sort;
use causet_checkers::properties::linearizability::PER_KEY;
use causet_checkers::verdict::{self, Conclusion, Verdict};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The verdict on one property of one history.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct CheckResult {
    /// The name of the `[[check]]`; set only by `causet gate`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub check: String,
    /// Path of the input.
    pub input: String,
    /// The input's name in fingerprints and baselines: its path relative to the configuration's folder.
    pub known_as: String,
    /// Id of the property.
    pub property: String,
    /// Id of the model; empty if the history is empty and no model was given.
    pub model: String,
    /// The verdict.
    #[serde(rename = "verdict")]
    pub answer: Answer,
    /// Whether this verdict can fail the gate, according to `fail-on` of the `[[check]]`.
    pub counts: bool,
    /// Number of operations in the history.
    pub operations: u64,
    /// Number of operations that never returned.
    pub pending: u64,
    /// Number of keys; each key is checked independently.
    pub partitions: u64,
    /// Number of keys without a verdict, if another key is violated.
    pub undecided: u64,
    /// Whether undecided keys can fail the gate.
    pub undecided_counts: bool,
    /// The keys without a verdict, also if the whole verdict is unknown.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub undecided_keys: Vec<OperationValue>,
    /// Wall-clock time of the check, without reading the input.
    pub elapsed_ms: f64,
    /// Combined fingerprint of all counterexamples. Empty unless the property is violated.
    pub fingerprint: String,
    /// Why the verdict is unknown; otherwise null.
    pub cause: Option<Unknown>,
    /// The open question that makes it unknown, or that remains if its violations are accepted.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "DoubtId")]
    #[schemars(with = "Option<DoubtId>")]
    pub doubt: Option<Doubt>,
    /// One counterexample for each key that violates the property.
    #[serde(serialize_with = "with_headlines", deserialize_with = "stored::violations")]
    #[schemars(with = "Vec<Headlined<'static>>")]
    pub counterexamples: Vec<Violation>,
    /// How far the property holds, if it is a matter of degree. `per-key` counts keys that are linearizable one by one, and
    /// undecided together.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub measures: Vec<Measured>,
    /// Of the property `strongest`: every level, stronger ones first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub levels: Vec<LevelAnswer>,
}

/// A bound that no operation exceeds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Measured {
    /// What is bounded.
    pub name: String,
    /// The smallest bound that holds.
    pub value: i64,
    /// The unit of the value.
    pub unit: String,
}

impl From<&verdict::Measure> for Measured {
    fn from(measure: &verdict::Measure) -> Self {
        Self { name: measure.name.to_owned(), value: measure.value, unit: measure.unit.to_owned() }
    }
}

/// Whether a history has a consistency level.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LevelAnswer {
    /// The property's id.
    pub level: String,
    /// Whether the level holds.
    #[serde(rename = "verdict")]
    pub answer: Answer,
    /// Whether it is one of the strongest levels that hold, or of the weakest that do not.
    pub is_limit: bool,
    /// The next weaker levels.
    pub weaker: Vec<String>,
    /// How far it holds, if it is a matter of degree.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub measures: Vec<Measured>,
}

impl CheckResult {
    /// Whether the property holds for each key, while keys that equal timestamps connect are undecided together.
    #[doc(hidden)]
    pub fn is_per_key(&self) -> bool {
        self.measures.iter().any(|measure| measure.name == PER_KEY)
    }

    /// Whether there are operations that may have happened, but none of them returned.
    #[doc(hidden)]
    pub fn has_only_timeouts(&self) -> bool {
        self.operations > 0 && self.pending == self.operations
    }

    /// Whether it is unknown only because clock skew may explain each of its counterexamples.
    #[doc(hidden)]
    pub fn suspects_skew(&self) -> bool {
        !self.counterexamples.is_empty() && self.counterexamples.iter().all(Violation::suspects_skew)
    }

    /// If it is unknown only because of a gap of which the recording shows no sign: what that gap would be.
    #[doc(hidden)]
    pub fn suspicion(&self) -> Option<&'static str> {
        let mut steps = self.counterexamples.iter().flat_map(|example| &example.because);
        let silence = steps.any(|step| step.kind == SILENCE_STEP).then_some(SILENCE_SUSPECTED);
        silence.or(self.suspects_skew().then_some(SKEW_SUSPECTED))
    }

    /// Whether it is violated if the clocks are right. That decides which jobs it fails.
    #[doc(hidden)]
    pub fn is_violated_as_recorded(&self) -> bool {
        self.answer == Answer::Violated || self.suspects_skew()
    }

    /// The fingerprints of the violations: one for each counterexample.
    pub fn fingerprints(&self) -> impl Iterator<Item = &str> {
        let own = self.counterexamples.is_empty().then_some(self.fingerprint.as_str());
        self.counterexamples.iter().map(|example| example.fingerprint.as_str()).chain(own)
    }
}

/// A counterexample: the operations that violate the property, and the argument.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Violation {
    /// The key; null if the history has only one object.
    pub partition: Option<OperationValue>,
    /// Whether the violation disappears if any of the operations is removed, apart from those that wrote the values in
    /// question.
    pub minimal: bool,
    /// Index of the operation for which no valid order exists.
    pub failed_at: Option<u64>,
    /// The possible states of the object just before that operation.
    pub states: Vec<String>,
    /// The operations of the counterexample.
    pub operations: Vec<ViolatingOperation>,
    /// The argument, step by step.
    pub because: Vec<Reason>,
    /// The conclusion as data: its anomaly (`conclusion`), its words up to each operation that it mentions (`clause`), and the
    /// `legal` results.
    #[serde(rename = "conclusion_parts", default, skip_serializing_if = "Option::is_none", with = "stored::parts")]
    #[schemars(with = "Vec<Reason>")]
    pub conclusion: Option<Conclusion>,
    /// Identifies the violation across runs. It depends on the property, the model, the input, the key and the function
    /// of the failed operation.
    pub fingerprint: String,
    /// Faults that were active during the counterexample, if they are known.
    pub faults: Vec<FaultDuring>,
}

impl Violation {
    /// Whether a small difference between the clocks of hosts explains it.
    #[doc(hidden)]
    pub fn suspects_skew(&self) -> bool {
        self.because.iter().any(|step| step.kind == SKEW_STEP)
    }
}

/// One operation of a counterexample.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ViolatingOperation {
    /// Index of the operation in the history.
    pub index: u64,
    /// The client process that called it.
    pub process: String,
    /// The function, such as `read`.
    #[serde(rename = "f")]
    pub function: String,
    /// The key; null if the history has only one object.
    pub key: Option<OperationValue>,
    /// The input; null if there is none.
    pub input: OperationValue,
    /// The output; null if there is none, or the operation never returned.
    pub output: OperationValue,
    /// Position of the call in the order of all calls and returns. Only comparisons are meaningful.
    pub call: i64,
    /// Position of the return in the same order; null if the operation never returned.
    #[serde(rename = "return")]
    pub ret: Option<i64>,
    /// Time of the call in nanoseconds; null if it was not recorded.
    pub call_ns: Option<i64>,
    /// Time of the return in nanoseconds; null if it was not recorded.
    pub return_ns: Option<i64>,
    /// The outcome.
    pub status: OperationStatus,
    /// The span that carries the operation; null for histories.
    pub span_id: Option<String>,
    /// Position in the input, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<Place>,
    /// Present if the operation is shown although the violation does not depend on it.
    #[serde(rename = "context", default, skip_serializing_if = "std::ops::Not::not")]
    pub is_context: bool,
}

impl ViolatingOperation {
    /// The operation at an index of a history, without its place.
    #[doc(hidden)]
    pub fn of(history: &History, at: usize) -> Self {
        let op = history.operation(at as u32);
        let closed = |time: i64| (time != OPEN).then_some(time);
        let times = history.time_ns(at);
        Self {
            index: at as u64,
            process: history.process(at).to_owned(),
            function: history.function(at).to_owned(),
            key: (!op.key.is_nil()).then(|| op.key.clone().into()),
            input: op.input.clone().into(),
            output: if op.status == Status::Ok { op.output.clone().into() } else { OperationValue::default() },
            call: op.call,
            ret: closed(op.ret),
            call_ns: times.map(|(call, _)| call),
            return_ns: times.and_then(|(_, ret)| closed(ret)),
            status: match op.status {
                Status::Ok => OperationStatus::Ok,
                Status::Info => OperationStatus::Info,
                Status::Fail => OperationStatus::Fail,
            },
            ..Self::default()
        }
    }

    /// The operation as text, if its model has better words than its function and values.
    #[doc(hidden)]
    pub fn own_words(&self) -> Option<String> {
        let status = match self.status {
            OperationStatus::Ok => Status::Ok,
            OperationStatus::Info => Status::Info,
            OperationStatus::Fail => Status::Fail,
        };
        let described = description(&self.function, &self.input).map(str::to_owned);
        described
            .or_else(|| etcd_words(&self.function, &self.input, status, &self.output))
            .or_else(|| transaction_words(&self.input, status, &self.output))
    }
}

/// The outcome of an operation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OperationStatus {
    /// It returned.
    #[default]
    Ok,
    /// Its outcome is unknown: it may take effect at any time after its call, or never.
    Info,
    /// It had no effect.
    Fail,
}

/// One step of an argument.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Reason {
    /// Which kind of argument it is, such as `returned-before`.
    pub kind: String,
    /// Index of the operation that the step is about.
    pub from: u64,
    /// Index of the second operation, if the step relates two.
    pub to: Option<u64>,
    /// The step in words.
    pub text: String,
}

/// Everything in a [`CheckResult`] that does not come from the checker's verdict.
#[derive(Clone, Debug, Default)]
pub struct Circumstances<'a> {
    /// The name of the `[[check]]`; empty outside of a gate.
    pub check: &'a str,
    /// Path of the input.
    pub input: &'a str,
    /// The input's name in fingerprints; if empty, `input` is used.
    pub known_as: &'a str,
    /// Id of the property.
    pub property: &'a str,
    /// Id of the model.
    pub model: &'a str,
    /// Options of the model, as given by the user.
    pub options: &'a [(String, Value)],
    /// Number of keys.
    pub partitions: u64,
    /// The keys without a verdict.
    pub undecided: &'a [Value],
    /// Wall-clock time of the check.
    pub elapsed_ms: f64,
}

impl CheckResult {
    /// The result of a check of `history`.
    pub fn new(history: &History, verdict: &Verdict, about: &Circumstances<'_>) -> Self {
        let examples = match verdict {
            Verdict::Holds(witness) => {
                let measures = witness.measures.iter().map(Measured::from).collect();
                return Self { measures, ..Self::unchecked(history, Answer::Holds, None, about) };
            }
            Verdict::Unknown(cause) => {
                let cause = Unknown::new(cause.kind.id(), cause.detail.clone());
                return Self::unchecked(history, Answer::Unknown, Some(cause), about);
            }
            Verdict::Violated(examples) => examples,
        };
        let counterexamples: Vec<Violation> =
            examples.iter().map(|example| counterexample(history, example, about)).collect();
        let all: Vec<&str> = counterexamples.iter().map(|example| example.fingerprint.as_str()).collect();
        let mut result = Self {
            undecided: about.undecided.len() as u64,
            fingerprint: fingerprint(&all),
            counterexamples,
            ..Self::unchecked(history, Answer::Violated, None, about)
        };

        if result.suspects_skew() {
            result.answer = Answer::Unknown;
            result.cause = Some(Unknown::new("missing-data", SKEW_SUSPECTED));
            let suspected = result.counterexamples.iter().filter_map(|example| example.partition.clone());
            result.undecided_keys.extend(suspected.filter(|key| !about.undecided.contains(key)));
        }
        result
    }

    /// A result without counterexamples.
    pub fn unchecked(history: &History, answer: Answer, cause: Option<Unknown>, about: &Circumstances<'_>) -> Self {
        Self {
            check: about.check.to_owned(),
            input: about.input.to_owned(),
            known_as: about.known_as().to_owned(),
            property: about.property.to_owned(),
            model: about.model.to_owned(),
            answer,
            counts: true,
            operations: history.len() as u64,
            pending: history.pending() as u64,
            partitions: about.partitions,
            undecided_counts: true,
            undecided_keys: about.undecided.iter().filter(|key| !key.is_nil()).cloned().map(Into::into).collect(),
            elapsed_ms: about.elapsed_ms,
            cause,
            ..Self::default()
        }
    }
}

impl Circumstances<'_> {
    fn known_as(&self) -> &str {
        if self.known_as.is_empty() { self.input } else { self.known_as }
    }

    /// The fingerprint of a violation; the head of [`fingerprint`]'s file says why it is made of these.
    fn fingerprint(&self, key: Option<&Value>, function: &str) -> String {
        let mut options: Vec<String> = self.options.iter().map(|(name, value)| format!("{name}={value}")).collect();
        options.sort_unstable();
        let key = key.map_or_else(String::new, ToString::to_string);
        fingerprint(&[self.property, self.model, &options.join(","), self.known_as(), &key, function])
    }
}

fn counterexample(history: &History, example: &verdict::Counterexample, about: &Circumstances<'_>) -> Violation {
    let because = |step: &verdict::Because| Reason {
        kind: step.kind.to_owned(),
        from: u64::from(step.from),
        to: step.to.map(u64::from),
        text: step.text.clone(),
    };
    let partition = (!example.partition.is_nil()).then(|| example.partition.clone().into());
    // Up to 0.1.6, only a `get` of a Redis key could fail. Another command may now show the same violation first.
    let is_command = history.is_cache_key(&example.partition) && about.property == "linearizable";
    let function = example.failed_at.map_or("", |at| if is_command { "get" } else { history.function(at as usize) });
    let operation = |&index: &u32| ViolatingOperation {
        is_context: example.because.iter().any(|step| step.kind == "context" && step.from == index),
        ..ViolatingOperation::of(history, index as usize)
    };
    Violation {
        fingerprint: about.fingerprint(partition.as_deref(), function),
        faults: Vec::new(),
        partition,
        operations: example.operations.iter().map(operation).collect(),
        minimal: example.minimal,
        failed_at: example.failed_at.map(u64::from),
        states: example.states.clone(),
        because: example.because.iter().map(because).collect(),
        conclusion: example.conclusion.clone(),
    }
}

impl Violation {
    /// Notes the faults that overlap the counterexample. `times` gives the call and the return of an operation by the
    /// clock of the faults; if it knows none, nothing is noted, because a fault at a wrong place would mislead.
    pub fn note_faults(
        &mut self,
        windows: &[FaultWindow],
        times: impl Fn(&ViolatingOperation) -> Option<(i64, Option<i64>)>,
    ) {
        let mut moments: Vec<(i64, i64)> = Vec::new();
        for operation in &self.operations {
            let Some((call, ret)) = times(operation) else { return };
            moments.push((call, operation.call));
            moments.extend(ret.zip(operation.ret));
        }
        let first = moments.iter().map(|(time, _)| *time).min();

        // Once the wrong result is there, no fault can contribute, even if another operation never returns.
        let is_wrong = |operation: &&ViolatingOperation| Some(operation.index) == self.failed_at;
        let is_open = self.operations.iter().find(is_wrong).is_some_and(|operation| operation.ret.is_none())
            || self.operations.iter().all(|operation| operation.ret.is_none());
        let last = if is_open { Some(i64::MAX) } else { moments.iter().map(|(time, _)| *time).max() };
        let (Some(first), Some(last)) = (first, last) else { return };
        let before = |time: i64| moments.iter().filter(|(at, _)| *at <= time).map(|(_, position)| *position).max();
        let overlaps =
            |window: &&FaultWindow| window.start_ns <= last && window.end_ns.is_none_or(|end_ns| end_ns >= first);
        self.faults = (windows.iter().filter(overlaps))
            .map(|window| FaultDuring {
                window: window.clone(),
                began_after: before(window.start_ns),
                ended_after: before(window.end_ns.unwrap_or(i64::MAX)),
            })
            .collect();
        self.faults.order_by_number(|fault| fault.window.start_ns);
    }
}
