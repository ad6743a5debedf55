//! Takes a violation back if an operation arrives later that may explain it.
//!
//! A span is sent when its operation has ended. If that took longer than spans may be late, the operation was missing when
//! others were judged.

use super::operation::LiveOperation;
use crate::outcome::{Answer, CheckResult, Report, Unknown};
use causet_checkers::history::{Status, Value};
use causet_checkers::models::{self, Call};
use std::collections::BTreeMap;
use std::time::Duration;

/// Violations that can be taken back.
const MOST: usize = 1000;

#[derive(Default)]
pub(super) struct Corrections {
    /// The last violation of each object: when it was over, and the result if it is taken back.
    violations: BTreeMap<Value, (i64, CheckResult)>,
    /// The corrections that were not reported yet.
    due: Vec<Report>,
}

impl Corrections {
    /// Keeps the violation of an object, or forgets the last one if it was corrected.
    pub(super) fn keep(&mut self, key: &Value, report: &Report) {
        for result in &report.results {
            self.violations.remove(key);
            let operations = result.counterexamples.iter().flat_map(|example| &example.operations);
            let end = operations.filter_map(|operation| operation.return_ns.or(operation.call_ns)).max();
            if let Some(end) = end.filter(|_| result.answer == Answer::Violated) {
                let why = "an operation arrived later that may explain the violation; `causet check` judges the store";
                let result = CheckResult {
                    answer: Answer::Unknown,
                    cause: Some(Unknown::new("missing-data", why)),
                    counterexamples: Vec::new(),
                    fingerprint: String::new(),
                    ..result.clone()
                };
                self.violations.insert(key.clone(), (end, result));
            }
        }
        if self.violations.len() > MOST {
            let earliest = self.violations.iter().min_by_key(|(_, (end, _))| *end).map(|(key, _)| key.clone());
            earliest.map(|key| self.violations.remove(&key));
        }
    }

    /// Takes back the last violation of an object if an operation may explain it.
    pub(super) fn consider(&mut self, key: &Value, operation: &LiveOperation, delay: Duration) {
        let Some((end, result)) = self.violations.get(key) else { return };
        let LiveOperation { function, input, output, call, status, .. } = operation;
        let as_call = Call { function, input, output: Some(output), process: 0 };
        let only_reads = || models::find(&result.model).is_some_and(|model| model.only_reads(&as_call));
        if call <= end && operation.is_slow(delay) && *status != Status::Fail && !only_reads() {
            let taken_back = self.violations.remove(key).map(|(_, result)| result);
            self.due.push(Report { results: taken_back.into_iter().collect(), ..Report::new("check") });
        }
    }

    /// Takes back the violations of these objects (`None`: of all) that were not over at a time from which their state is
    /// unknown.
    pub(super) fn doubt(&mut self, keys: Option<&[Value]>, from: i64) {
        let is_doubted =
            |key: &Value, (end, _): &mut (i64, CheckResult)| from <= *end && keys.is_none_or(|keys| keys.contains(key));
        for (_, (_, result)) in self.violations.extract_if(.., is_doubted) {
            self.due.push(Report { results: vec![result], ..Report::new("check") });
        }
    }

    /// The corrections since the last call.
    pub(super) fn due(&mut self) -> Vec<Report> {
        std::mem::take(&mut self.due)
    }
}
