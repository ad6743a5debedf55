//! The one line that says what went wrong in a violation. Every format leads with it.

use super::{Position, Reason, ViolatingOperation, Violation};
use causet_checkers::explain::{self, AnomalyName};
use causet_checkers::history::Value;
use causet_checkers::verdict::{Conclusion, case_depths};
use schemars::JsonSchema;
use serde::{Serialize, Serializer};

/// An anomaly as baselines and suppressions know it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct AnomalyIds {
    pub current: String,
    /// The id that an earlier release gave it.
    pub former: Option<&'static str>,
    /// Another anomaly that explains the history as well.
    pub alternative: Option<&'static str>,
}

impl AnomalyIds {
    pub fn include(&self, id: &str) -> bool {
        self.may_be(id) || self.former == Some(id)
    }

    /// The same without the ids of earlier releases.
    pub fn may_be(&self, id: &str) -> bool {
        self.current == id || self.alternative == Some(id)
    }

    /// Whether this is a lost update that a release did not report, because an earlier anomaly of its key had the same id.
    pub(super) fn was_hidden_by(&self, earlier: &Self) -> bool {
        self.current == AnomalyName::LostUpdate.id()
            && earlier.current != self.current
            && self.former.is_some_and(|former| earlier.include(former))
    }
}

/// What went wrong in a violation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Conclusion")]
pub struct Headline {
    /// The id of the anomaly, such as `stale-read` or `G1c`; `no-valid-order` if no name fits.
    pub anomaly: String,
    /// The anomaly, the key and the evidence in one line.
    pub text: String,
}

/// A counterexample: what went wrong, the operations that violate the property, and the argument.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Violation")]
pub(super) struct Headlined<'a> {
    /// What went wrong.
    conclusion: Headline,
    #[serde(flatten)]
    violation: &'a Violation,
}

/// A headline names the places of operations, which are added after the check. So it is made when the report is written.
pub(super) fn with_headlines<S: Serializer>(violations: &[Violation], to: S) -> Result<S::Ok, S::Error> {
    to.collect_seq(violations.iter().map(|violation| Headlined { conclusion: violation.headline(), violation }))
}

impl Violation {
    /// The conclusion in one line, with the places of its operations.
    pub fn headline(&self) -> Headline {
        let key = self.named_key().unwrap_or(&Value::Nil);
        let Some(conclusion) = &self.conclusion else {
            let anomaly = AnomalyName::NoValidOrder;
            return Headline { anomaly: anomaly.id().to_owned(), text: anomaly.title(key) };
        };

        let text = conclusion.line(key, |index| self.location(self.operation(index.into())?));
        Headline { anomaly: conclusion.anomaly.clone(), text }
    }

    /// The key that reports name. Of a group that listings join, that is the wrong one.
    pub fn named_key(&self) -> Option<&Value> {
        match &self.wrong_keys[..] {
            [key] if self.partition.is_some() => Some(key),
            _ => self.partition.as_deref(),
        }
    }

    pub fn anomaly(&self) -> AnomalyIds {
        let former = self.because.iter().find_map(|step| Conclusion::former_id(&step.kind));
        let may_be_update = self.because.iter().any(|step| step.kind == Conclusion::OR_LOST_UPDATE);
        let alternative = may_be_update.then(|| AnomalyName::LostUpdate.id());
        AnomalyIds { current: self.headline().anomaly, former, alternative }
    }

    /// The steps to show below the conclusion, each with the number of cases that it is nested in. Context is marked at its operation.
    pub fn steps(&self) -> impl Iterator<Item = (Reason, usize)> {
        let repeating = explain::repeating_step(&self.step_kinds());
        let is_mark = |step: &Reason| Conclusion::former_id(&step.kind).is_some() || step.kind == "context";

        let steps = self.because.iter().zip(case_depths(self.because.iter().map(|step| &*step.kind)));
        steps
            .enumerate()
            .filter(move |(position, (step, _))| Some(*position) != repeating && !is_mark(step))
            .map(|(_, (step, depth))| (self.told_apart(step), depth))
    }

    /// A step that says which operations it means, where others have the same label. Transactions have numbers, and the step
    /// that introduces one says where it is.
    fn told_apart(&self, step: &Reason) -> Reason {
        let introduced = self.operation(step.from).filter(|_| step.kind == "transaction");
        if let Some(place) = introduced.and_then(|transaction| self.location(transaction)) {
            return Reason { text: format!("{} ({place})", step.text), ..step.clone() };
        }

        let is_about_operations =
            (step.to.is_some() && step.kind != "excerpt" || step.kind == "refused") && !self.is_of_transactions();
        // "1 was written by process a" does not mention the read.
        let from = (!step.kind.ends_with("-by")).then_some(step.from);

        let mut places = Vec::new();
        for own in from.into_iter().chain(step.to).filter_map(|index| self.operation(index)) {
            let is_twin = |other: &ViolatingOperation| {
                other.index != own.index
                    && (&other.function, &other.input, &other.output) == (&own.function, &own.input, &own.output)
            };
            if is_about_operations && self.operations.iter().any(is_twin) {
                let place = self.location(own).unwrap_or_else(|| format!("process {}", own.process));
                places.push(format!("{}: {place}", own.function));
            }
        }

        let suffix = if places.is_empty() { String::new() } else { format!(" ({})", places.join("; ")) };
        Reason { text: step.text.clone() + &suffix, ..step.clone() }
    }

    /// Whether the argument is about transactions.
    pub fn is_of_transactions(&self) -> bool {
        self.because.iter().any(|step| step.kind == "transaction")
    }

    pub(super) fn step_kinds(&self) -> Vec<&str> {
        self.because.iter().map(|step| &*step.kind).collect()
    }

    fn operation(&self, index: u64) -> Option<&ViolatingOperation> {
        self.operations.iter().find(|operation| operation.index == index)
    }

    /// Where an operation of the counterexample is, as in `line 7`.
    fn location(&self, operation: &ViolatingOperation) -> Option<String> {
        // One line of OTLP has many spans.
        if let Some(span) = &operation.span_id {
            return Some(format!("span {span}"));
        }

        let place = operation.place.as_ref()?;
        let mut places = self.operations.iter().filter_map(|operation| operation.place.as_ref());
        let file =
            if places.all(|other| other.input == place.input) { String::new() } else { format!("{}, ", place.input) };
        Some(match place.position {
            Position::Line(line) => format!("{file}line {line}"),
            Position::Row(row) => format!("{file}row {row}"),
            Position::Byte(byte) => format!("{file}byte {byte}"),
        })
    }
}
