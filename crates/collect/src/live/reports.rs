//! Judges the histories that a monitor cuts out of a stream with the pipeline of `causet check`.

use causet_checkers::history::commands::UNKNOWN_WRITE;
use causet_checkers::history::{History, Recording, Value};
use causet_checkers::key_verdicts::{Keys, Withheld};
use causet_checkers::models::{self, ModelEntry};
use causet_checkers::online::Reporter;
use causet_checkers::verdict::Verdict;
use causet_checkers::{ClockBounds, Clocks, Doubt, OFFSETS};
use causet_pipeline::{CheckOptions, Context, Data, OperationOrder};
use causet_report::outcome::{Answer, CheckResult, Circumstances, InputAccount, Report, Unknown};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering};

/// The kind of cause for a key that is valid so far, but no pass. Its check goes on.
const UNKNOWN_VALUE: &str = "unknown-value";
/// Stands between the cause of an unknown verdict and its counterexample.
const BEFORE_COUNTEREXAMPLE: &str = "; the counterexample: ";

/// Makes reports like those of `causet check`.
pub(super) struct Reports {
    options: CheckOptions,
    /// [`Recording::has_numerals`] of the stream so far.
    pub(super) has_numerals: Arc<AtomicBool>,
    /// By how many nanoseconds the calls between hosts allow their clocks to differ.
    pub(super) proven_skew: Arc<AtomicI64>,
}

impl Reports {
    pub(super) fn new(options: CheckOptions) -> Self {
        Self { options, has_numerals: Arc::default(), proven_skew: Arc::default() }
    }

    /// The report of `causet check`, but unknown if the clocks that the calls allow may explain a violation.
    fn despite_offsets(&self, data: &Data) -> Report {
        // What was received is judged even if the collector is to stop.
        let check = |options: &CheckOptions| causet_pipeline::check(data, options, &Context::default());
        let is_violated = |result: &CheckResult| result.answer == Answer::Violated;
        let mut report = check(&self.options);
        let difference = self.proven_skew.load(Ordering::Relaxed);
        if difference == 0 || !report.results.iter().any(is_violated) {
            return report;
        }

        let order = OperationOrder::Times(Clocks::Within(ClockBounds { difference, processes: Vec::new() }));
        let lenient = check(&CheckOptions { order, ..self.options.clone() });
        for (result, other) in report.results.iter_mut().zip(lenient.results).filter(|(result, _)| is_violated(result))
        {
            *result = if is_violated(&other) { other } else { withdrawn(result, OFFSETS) };
        }
        report
    }
}

/// The cause of an unknown verdict, with the counterexample that a silent client excuses.
pub(super) fn why_unknown(result: &CheckResult) -> String {
    let cause = result.cause.as_ref().map_or("unknown", |cause| &cause.detail);
    match result.counterexamples.iter().find(|example| !example.suspects_skew()) {
        Some(example) => format!("{cause}{BEFORE_COUNTEREXAMPLE}{}", example.headline().text),
        None => cause.to_owned(),
    }
}

/// The part of a message that is the same for all keys with its cause.
pub(super) fn without_counterexample(message: &str) -> &str {
    message.split_once(BEFORE_COUNTEREXAMPLE).map_or(message, |(cause, _)| cause)
}

impl Reporter for Reports {
    type Report = Report;

    fn check(&self, key: &Value, history: History) -> Result<Report, String> {
        let is_withheld = !self.options.lenient && history.functions().find(UNKNOWN_WRITE).is_some();
        let mut data = Data::default();
        data.inputs.push(InputAccount { path: key_path(key), ..InputAccount::default() });
        let recording =
            Recording { has_numerals: self.has_numerals.load(Ordering::Relaxed), ..history.recording().clone() };
        data.histories.push((0, history.recorded(recording)));

        let mut report = self.despite_offsets(&data);
        for result in report.results.iter_mut().filter(|result| is_withheld && result.answer == Answer::Holds) {
            let cause = Unknown::new(UNKNOWN_VALUE, "a script or an unsupported write may have changed the key");
            result.withhold(Keys::All, Withheld::Passes, cause);
        }

        match report.errors.first() {
            Some(error) => Err(error.message.clone()),
            None => Ok(with_spans(Report { inputs: Vec::new(), ..report }, &data.histories[0].1)),
        }
    }

    fn report(&self, key: &Value, model: &'static str, history: &History, verdict: &Verdict) -> Report {
        if self.has_numerals.load(Ordering::Relaxed)
            && let Ok(weighed) = self.check(key, history.clone())
            && weighed.results.iter().any(|result| result.doubt == Some(Doubt::NumberOrText))
        {
            return weighed;
        }

        let (input, property) = (&key_path(key), "linearizable");
        let (known_as, options) =
            (self.options.known_as.as_deref().unwrap_or_default(), &self.options.model_options[..]);
        let about =
            Circumstances { input, known_as, property, model, options, partitions: 1, ..Circumstances::default() };
        with_spans(
            Report { results: vec![CheckResult::new(history, verdict, &about)], ..Report::new("check") },
            history,
        )
    }

    fn undecided(&self, report: &Report) -> Option<String> {
        let mut unknown = report.results.iter().filter(|result| result.answer == Answer::Unknown);
        let result = unknown.find(|result| result.cause.as_ref().is_none_or(|cause| cause.kind != UNKNOWN_VALUE))?;
        Some(format!("no verdict on a key: {}", why_unknown(result)))
    }

    fn suspicion(&self, report: &Report) -> Option<&'static str> {
        report.results.iter().find_map(CheckResult::suspicion)
    }

    fn has_exact_clocks(&self) -> bool {
        self.options.order.trusts_times() || self.options.order == OperationOrder::Times(Clocks::Auto)
    }

    fn clock_uncertainty(&self) -> i64 {
        let OperationOrder::Times(Clocks::Within(bounds)) = &self.options.order else {
            return self.proven_skew.load(Ordering::Relaxed);
        };
        bounds.processes.iter().map(|(_, most)| *most).fold(bounds.difference, i64::max)
    }

    fn retraction(&self, report: &Report) -> Option<(&'static ModelEntry, i64, Report)> {
        let violated = || report.results.iter().filter(|result| result.answer == Answer::Violated);
        let model = models::find(&violated().next()?.model)?;
        let operations = violated().flat_map(|result| &result.counterexamples).flat_map(|example| &example.operations);
        let end = operations.filter_map(|operation| operation.return_ns.or(operation.call_ns)).max();
        let why = "an operation arrived later that may explain the violation; `causet check` judges the store";
        let results = violated().map(|result| withdrawn(result, why)).collect();
        Some((model, end.unwrap_or(i64::MIN), Report { results, ..Report::new("check") }))
    }
}

/// A violation as an unknown verdict.
fn withdrawn(result: &CheckResult, why: &str) -> CheckResult {
    let mut result = result.clone();
    result.withhold(Keys::All, Withheld::Violations, Unknown::missing_data(why));
    result
}

/// The name of an object in reports, so that a correction can be told from that of another one.
pub(crate) fn key_path(key: &Value) -> String {
    match key {
        Value::Nil => "live".to_owned(),
        key => format!("live/{}", key.as_str().map_or_else(|| key.to_string(), str::to_owned)),
    }
}

/// Names the spans of the operations in a report instead of their positions.
fn with_spans(mut report: Report, history: &History) -> Report {
    let examples = report.results.iter_mut().flat_map(|result| &mut result.counterexamples);
    for operation in examples.flat_map(|example| &mut example.operations) {
        let span = history.position(operation.index as usize);
        (operation.span_id, operation.place) = (span.map(|id| format!("{id:016x}")), None);
    }
    report
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_checkers::history::{Complete, Completion, HistoryBuilder, Recording};
    use causet_checkers::online::{Monitor, MonitorEvent};
    use std::time::Duration;

    struct IgnoresLosses(Reports);

    impl Reporter for IgnoresLosses {
        type Report = Report;

        fn check(&self, key: &Value, history: History) -> Result<Report, String> {
            self.0.check(key, history.recorded(Recording::default()))
        }

        fn report(&self, key: &Value, model: &'static str, history: &History, verdict: &Verdict) -> Report {
            self.0.report(key, model, history, verdict)
        }

        fn retraction(&self, report: &Report) -> Option<(&'static ModelEntry, i64, Report)> {
            self.0.retraction(report)
        }
    }

    #[test]
    fn a_reporter_that_ignores_losses_blames_no_read_of_an_unseen_write() {
        // Only at the start can a write of 9 have been missed. The read of 1 is stale in any case.
        for (arrival, found, expected) in [(0, 9, 0), (5, 9, 1), (0, 1, 1)] {
            let mut builder = HistoryBuilder::new();
            for (call, function, input, output) in [
                (11, "put", Value::Int(1), Value::Nil),
                (23, "put", Value::Int(2), Value::Nil),
                (37, "get", Value::Nil, Value::Int(found)),
            ] {
                let (key, completion) = (Value::str("k"), Completion::Ok(output));
                builder.set_position(i64::cast_unsigned(call));
                builder
                    .operation(Complete { process: "p", function, key, input, call, ret: Some(call + 1), completion })
                    .unwrap();
            }

            let options = CheckOptions::default();
            let reporter = IgnoresLosses(Reports::new(options.clone()));
            let mut monitor =
                Monitor::new(reporter, None, &options.model_options, &options.properties, Duration::from_secs(1));
            monitor.add(&builder.finish(), |position| position, Duration::from_secs(arrival));

            let events = (arrival..30).flat_map(|second| monitor.judge(Duration::from_secs(second)).0);
            let reports = events.filter(|event| matches!(event, MonitorEvent::Report(_))).count();
            assert_eq!(reports, expected, "{found} at {arrival}");
        }
    }
}
