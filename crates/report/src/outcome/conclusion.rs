//! The one line that says what went wrong in a violation. Every format leads with it.

use super::{Conclusion, Position, Reason, Report, Violation};
use causet_checkers::explain::{AnomalyName, ConcludingStep, StepWords};
use causet_checkers::history::Value;
use causet_checkers::verdict::case_depths;
use std::collections::{BTreeMap, BTreeSet};

impl Violation {
    /// What went wrong.
    pub fn conclusion(&self) -> Conclusion {
        let key = self.partition.as_deref().unwrap_or(&Value::Nil);
        let Some(step) = self.concluding_step() else {
            let anomaly = AnomalyName::NoValidOrder;
            return Conclusion { anomaly: anomaly.id().to_owned(), text: anomaly.title(key) };
        };

        // Without a failed operation, as in a cycle of transactions, no line is more to blame than the others.
        let Reason { from, to, .. } = self.because[step.position];
        let [from, to] = [self.failed_at.and(Some(from)), to].map(|index| self.location(index).unwrap_or_default());
        Conclusion { anomaly: step.anomaly.id().to_owned(), text: step.line(key, &from, &to) }
    }

    /// The steps to show below the conclusion, each with the number of cases that it is nested in. Context is marked at its operation.
    #[doc(hidden)]
    pub fn steps(&self) -> impl Iterator<Item = (&Reason, usize)> {
        let headline = self.concluding_step().filter(|step| step.is_headline).map(|step| step.position);
        let steps = self.because.iter().zip(case_depths(self.because.iter().map(|step| &*step.kind)));
        steps
            .enumerate()
            .filter(move |(position, (step, _))| Some(*position) != headline && step.kind != "context")
            .map(|(_, step)| step)
    }

    /// Whether the argument is about transactions.
    #[doc(hidden)]
    pub fn is_of_transactions(&self) -> bool {
        self.because.iter().any(|step| step.kind == "transaction")
    }

    fn concluding_step(&self) -> Option<ConcludingStep<'_>> {
        ConcludingStep::among(self.because.iter().map(|step| StepWords { kind: &step.kind, text: &step.text }))
    }

    /// Where an operation of the counterexample is, as in ` (line 7)`.
    fn location(&self, index: Option<u64>) -> Option<String> {
        let operation = self.operations.iter().find(|operation| Some(operation.index) == index)?;
        // One line of OTLP has many spans.
        if let Some(span) = &operation.span_id {
            return Some(format!(" (span {span})"));
        }

        let place = operation.place.as_ref()?;
        let mut places = self.operations.iter().filter_map(|operation| operation.place.as_ref());
        let file =
            if places.all(|other| other.input == place.input) { String::new() } else { format!("{}, ", place.input) };
        Some(match place.position {
            Position::Line(line) => format!(" ({file}line {line})"),
            Position::Row(row) => format!(" ({file}row {row})"),
            Position::Byte(byte) => format!(" ({file}byte {byte})"),
        })
    }
}

impl Report {
    /// The ids of the anomalies by the fingerprint of their violation. All anomalies of one key share it.
    #[doc(hidden)]
    pub fn anomalies(&self) -> BTreeMap<String, BTreeSet<String>> {
        let mut anomalies: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for example in self.results.iter().flat_map(|result| &result.counterexamples) {
            anomalies.entry(example.fingerprint.clone()).or_default().insert(example.conclusion().anomaly);
        }
        anomalies
    }
}
