//! Results of checks: their verdicts.
//!
//! The verdict of a checker refers to operations by index; [`CheckResult::new`] copies the operations, so that the
//! result does not need the history.

use super::conclusion::{Headlined, with_headlines};
use super::doubt::DoubtId;
use super::{Answer, Doubt, OperationValue, Reason, Unknown, ViolatingOperation, Violation, fingerprint};
use causet_checkers::history::commands::{SILENCE_STEP, SILENCE_SUSPECTED, SKEW_SUSPECTED};
use causet_checkers::history::{History, Value};
use causet_checkers::key_verdicts::{KeyVerdicts, Whole};
use causet_checkers::properties::linearizability::PER_KEY;
use causet_checkers::verdict::{self, Verdict};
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
    #[serde(serialize_with = "with_headlines")]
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
    pub fn is_per_key(&self) -> bool {
        self.measures.iter().any(|measure| measure.name == PER_KEY)
    }

    /// Whether there are operations that may have happened, but none of them returned.
    pub fn has_only_timeouts(&self) -> bool {
        self.operations > 0 && self.pending == self.operations
    }

    /// Whether it is unknown only because clock skew may explain each of its counterexamples.
    pub fn suspects_skew(&self) -> bool {
        !self.counterexamples.is_empty() && self.counterexamples.iter().all(Violation::suspects_skew)
    }

    /// If it is unknown only because of a gap of which the recording shows no sign: what that gap would be.
    pub fn suspicion(&self) -> Option<&'static str> {
        let mut steps = self.counterexamples.iter().flat_map(|example| &example.because);
        let silence = steps.any(|step| step.kind == SILENCE_STEP).then_some(SILENCE_SUSPECTED);
        silence.or(self.suspects_skew().then_some(SKEW_SUSPECTED))
    }

    /// Whether it is violated if the clocks are right. That decides which jobs it fails.
    pub fn is_violated_as_recorded(&self) -> bool {
        self.answer == Answer::Violated || self.suspects_skew()
    }

    /// The fingerprints of the violations: one for each counterexample.
    pub fn fingerprints(&self) -> impl Iterator<Item = &str> {
        let own = self.counterexamples.is_empty().then_some(self.fingerprint.as_str());
        self.counterexamples.iter().map(|example| example.fingerprint.as_str()).chain(own)
    }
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
        let mut result = Self::unchecked(history, Answer::Holds, None, about);
        let (violations, whole) = match verdict {
            Verdict::Holds(witness) => {
                result.measures = witness.measures.iter().map(Measured::from).collect();
                (Vec::new(), Whole::Holds)
            }
            Verdict::Violated(examples) => {
                (examples.iter().map(|example| counterexample(history, example, about)).collect(), Whole::Holds)
            }
            Verdict::Unknown(cause) => (Vec::new(), Whole::Unknown(cause.clone().into())),
        };
        result.set_verdicts(&KeyVerdicts::new(violations, about.undecided.iter().cloned(), whole));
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

    // Chance decides whether a `get` or a listing shows the wrong result of a joined key first, so the function does not count.
    let of_partition = about.fingerprint(partition.as_deref(), function);
    let (fingerprint, group_fingerprint, wrong_keys) = match &example.wrong_keys[..] {
        keys if keys.is_empty() || keys == std::slice::from_ref(&example.partition) => (of_partition, None, &[][..]),
        keys => (about.fingerprint(Some(&Value::list(keys.iter().cloned())), ""), Some(of_partition), keys),
    };
    Violation {
        fingerprint,
        group_fingerprint,
        wrong_keys: wrong_keys.iter().cloned().map(Into::into).collect(),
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
