//! Passes the operations that spans carry to a [`Monitor`], and turns what it finds into reports.

use super::final_check::{FinalCheck, FinalVerdict, Undecided};
use super::summary::CheckSummary;
use crate::collect::counters::Counters;
use crate::extract::{Stream, extraction};
use crate::formats::json_value;
use crate::pipeline::{CheckOptions, CheckRequest, Context, Data};
use crate::store::SpanStore;
use causet_checkers::history::{History, Value};
use causet_checkers::models::{self, ModelEntry};
use causet_checkers::online::{Monitor, MonitorEvent, Reporter};
use causet_checkers::verdict::Verdict;
use causet_report::outcome::{Answer, CheckResult, Circumstances, InputAccount, InputError, Report, Unknown};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Different errors to report.
const ERRORS: usize = 20;
/// Steps of one search, about half a second.
const STEPS: u64 = 3_000_000;

/// One check of the operations in spans.
pub(super) struct Consistency {
    monitor: Monitor<Reports>,
    options: CheckOptions,
    began: Instant,
    stream: Stream,
    counters: Arc<Counters>,
    /// The errors that were reported.
    errors: BTreeSet<String>,
    /// Errors to report with the next results.
    notices: Vec<MonitorEvent<Report>>,
    summary: CheckSummary,
    /// `None` once the check has ended.
    final_check: Option<FinalCheck>,
}

impl Consistency {
    pub(super) fn new(options: &CheckOptions, delay: Duration, counters: &Arc<Counters>, began: Instant) -> Self {
        let reports = Reports(CheckOptions { steps: options.steps.or(Some(STEPS)), ..options.clone() });
        let model = options.model.as_deref().and_then(models::find);
        let monitor = Monitor::new(reports, model, &options.model_options, &options.properties, delay);
        let (stream, errors, notices, summary) = Default::default();
        Self {
            monitor,
            options: options.clone(),
            began,
            stream,
            counters: Arc::clone(counters),
            errors,
            notices,
            summary,
            final_check: Some(FinalCheck::new(delay)),
        }
    }

    /// Adds the operations of some spans.
    pub(super) fn add(&mut self, spans: &SpanStore, now: Instant) {
        if let Some(check) = &mut self.final_check {
            check.add(spans, now);
        }

        let now = now - self.began;
        let extracted = extraction(spans, &self.options.rules, &json_value, Some(&mut self.stream));
        let malformed = extracted.unusable().len() as u64;
        Counters::add(&self.counters.malformed_operations, malformed);
        self.summary.malformed += malformed;
        self.summary.is_sampled |= extracted.is_sampled;
        self.monitor.add(&extracted.history(), |span| spans.span(span as usize).id(), now);
        if extracted.is_sampled && !self.options.lenient {
            self.monitor.miss(now);
            let notice = "operations are not checked, because their traces are sampled; record all traces";
            self.notices.push(MonitorEvent::Error(notice.to_owned()));
        }
        for doubt in extracted.doubts.iter().filter(|doubt| doubt.changes_state) {
            let start = i64::try_from(spans.span(doubt.span).start()).unwrap_or(0);
            if doubt.reaches_any_key {
                self.monitor.doubt(None, start, now);
            }
            self.monitor.doubt(Some(&doubt.keys), start, now);
            let notice = format!("the keys of a span are not checked until they are written again: {}", doubt.reason);
            self.notices.push(MonitorEvent::Error(notice));
        }
        extracted.expiring.iter().for_each(|key| self.monitor.may_expire(key, now));
        for (key, origin) in &extracted.origins {
            self.monitor.used_at(key, &origin.domain, &origin.server, origin.is_writable);
        }
    }

    /// Some spans were omitted, because they arrived too fast.
    pub(super) fn miss(&mut self, now: Instant) {
        self.monitor.miss(now - self.began);
        self.omit_final_check(Undecided::MissedSpans);
    }

    pub(super) fn omit_final_check(&mut self, reason: Undecided) {
        if let Some(check) = &mut self.final_check {
            check.give_up(reason);
        }
    }

    /// Checks what has changed, and returns violations, corrections and new errors.
    pub(super) fn judge(&mut self, now: Instant) -> Vec<Report> {
        let (events, counts) = self.monitor.judge(now - self.began);
        Counters::add(&self.counters.operations, counts.accepted);
        Counters::add(&self.counters.unchecked_operations, counts.unchecked);
        Counters::add(&self.counters.late_operations, counts.late);
        // An export that is sent again must not look like operations that were checked.
        self.summary.operations = (self.summary.operations + counts.accepted).saturating_sub(counts.repeated);
        self.summary.early += counts.early;
        self.summary.dropped += counts.unchecked;
        let report = |event| {
            let message = match event {
                MonitorEvent::Report(report) => return Some(report),
                MonitorEvent::Unchecked(what) => {
                    format!("{what} are not checked while traces arrive; `causet check` judges them in the store")
                }
                MonitorEvent::Error(message) => message,
                _ => return None,
            };
            let is_new = self.errors.len() < ERRORS && self.errors.insert(message.clone());
            let error = InputError { path: "live".to_owned(), position: None, message };
            is_new.then(|| Report { errors: vec![error], ..Report::new("collect") })
        };
        let reports: Vec<Report> = self.notices.drain(..).chain(events).filter_map(report).collect();
        reports.iter().for_each(|report| self.summary.add(report));
        reports
    }

    pub(super) fn has_early_operations(&self) -> bool {
        self.summary.early > 0
    }

    /// Ends the check, and checks the operations that are left. `publish` gets a violation among them.
    pub(super) fn finish(&mut self, now: Instant, publish: impl FnOnce(&Report)) -> CheckSummary {
        let mut summary = std::mem::take(&mut self.summary);
        summary.waiting = self.monitor.waiting(now - self.began);
        if self.counters.has_refused_spans() {
            summary.undecided = Some(Undecided::MissedSpans);
            self.omit_final_check(Undecided::MissedSpans);
        }

        // A violation that stands has decided the run, and would be reported twice.
        let is_needed = summary.unchecked() > 0 && summary.violations == 0;
        let Some(check) = self.final_check.take().filter(|_| is_needed) else { return summary };

        // A correct system that is watched for a while must not fail because of where the recording is cut. A run without any live
        // verdict can't pass anyway, so it gets that of `causet check`.
        let may_be_cut_off = check.may_be_cut_off(now);
        match check.run(&self.options) {
            Ok(FinalVerdict::Holds) => summary.settle(),
            Ok(FinalVerdict::Violated(report)) if !may_be_cut_off || summary.has_no_verdict() => {
                summary.settle();
                summary.add(&report);
                summary.assumes_all_spans = may_be_cut_off;
                publish(&report);
            }
            Ok(FinalVerdict::Violated(_)) => summary.undecided = Some(Undecided::CutOff),
            Err(reason) => summary.undecided = Some(reason),
        }
        summary
    }
}

/// Makes reports like those of `causet check`.
struct Reports(CheckOptions);

impl Reporter for Reports {
    type Report = Report;

    fn check(&self, key: &Value, history: History) -> Result<Report, String> {
        let mut data = Data::default();
        data.inputs.push(InputAccount { path: path(key), ..InputAccount::default() });
        data.histories.push((0, history));
        // What was received is judged even if the collector is to stop.
        let report = CheckRequest::from(self.0.clone()).judge(&data, &Context::default());
        match report.errors.first() {
            Some(error) => Err(error.message.clone()),
            None => Ok(with_spans(Report { inputs: Vec::new(), ..report }, &data.histories[0].1)),
        }
    }

    fn report(&self, key: &Value, model: &'static str, history: &History, verdict: &Verdict) -> Report {
        let (input, property) = (&path(key), "linearizable");
        let about = Circumstances { input, property, model, partitions: 1, ..Circumstances::default() };
        with_spans(
            Report { results: vec![CheckResult::new(history, verdict, &about)], ..Report::new("check") },
            history,
        )
    }

    fn retraction(&self, report: &Report) -> Option<(&'static ModelEntry, i64, Report)> {
        let violated = || report.results.iter().filter(|result| result.answer == Answer::Violated);
        let model = models::find(&violated().next()?.model)?;
        let operations = violated().flat_map(|result| &result.counterexamples).flat_map(|example| &example.operations);
        let end = operations.filter_map(|operation| operation.return_ns.or(operation.call_ns)).max();
        let why = "an operation arrived later that may explain the violation; `causet check` judges the store";
        let unknown = |result: &CheckResult| CheckResult {
            answer: Answer::Unknown,
            cause: Some(Unknown::new("missing-data", why)),
            counterexamples: Vec::new(),
            fingerprint: String::new(),
            ..result.clone()
        };
        Some((
            model,
            end.unwrap_or(i64::MIN),
            Report { results: violated().map(unknown).collect(), ..Report::new("check") },
        ))
    }
}

/// The name of an object in reports, so that a correction can be told from that of another one.
fn path(key: &Value) -> String {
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
    use crate::extract::{Rule, rule_set};
    use crate::store::{Any, NewSpan, StoreBuilder};

    /// The attributes of a call of Redis: `COMMAND[ -> OUTPUT][ @KEY=VALUE]`.
    fn redis(line: &str) -> Vec<(&str, &str)> {
        let (line, more) = line.split_once(" @").map_or((line, None), |(line, more)| (line, more.split_once('=')));
        let (command, output) = line.split_once(" -> ").map_or((line, None), |(line, output)| (line, Some(output)));
        let output = output.map(|output| ("causet.op.output", output));
        [("db.system", "redis"), ("db.statement", command)].into_iter().chain(output).chain(more).collect()
    }

    /// The verdicts if spans arrive one by one in this order, each with its second of call and its attributes.
    fn verdicts(set: &str, spans: &[(u64, Vec<(&str, &str)>)]) -> Vec<Answer> {
        let rules = rule_set(set).unwrap().iter().map(|text| Rule::new(text).unwrap()).collect();
        let options = CheckOptions { rules: Arc::new(rules), ..CheckOptions::default() };
        let (delay, begin) = (Duration::from_secs(10), Instant::now());
        let mut checks = Consistency::new(&options, delay, &Arc::default(), begin);
        let mut reports = Vec::new();
        for second in 0..100 {
            let now = begin + delay + Duration::from_secs(second);
            if let Some((call, attributes)) = spans.get(second as usize) {
                let mut builder = StoreBuilder::new();
                let pair = |(key, value): &(&str, &str)| (builder.string(key), Any::Str(builder.string(value)));
                let pairs: Vec<_> = attributes.iter().map(pair).collect();
                let (attributes, start) = (builder.rows(&pairs), call * 1_000_000_000 + 1);
                builder.span(NewSpan {
                    trace_id: 1,
                    id: second + 1,
                    start,
                    end: start + 9,
                    attributes,
                    ..NewSpan::default()
                });
                checks.add(&builder.finish(), now);
            }
            reports.extend(checks.judge(now));
        }
        reports.iter().flat_map(|report| &report.results).map(|result| result.answer).collect()
    }

    fn in_order(lines: &[&str]) -> Vec<Answer> {
        verdicts("database", &(1..).zip(lines.iter().map(|line| redis(line))).collect::<Vec<_>>())
    }

    /// A run of 100 s in which operations on a queue arrive together. They begin at `epoch`, in seconds since 1970.
    fn queue_run(dequeued: &str, epoch: u64, arrival: u64, is_missed: bool) -> CheckSummary {
        let begin = Instant::now();
        let at = |second| begin + Duration::from_secs(second);
        let mut checks = Consistency::new(&CheckOptions::default(), Duration::from_secs(10), &Arc::default(), begin);

        // The live check judges the queue `b`, in the middle of the run.
        let operations = [
            (arrival, "a", "enqueue", "1"),
            (arrival, "a", "enqueue", "2"),
            (arrival, "a", "dequeue", dequeued),
            (50, "b", "enqueue", "3"),
        ];
        for second in 0..100 {
            for (id, (_, key, function, value)) in (1..).zip(operations).filter(|(_, operation)| operation.0 == second)
            {
                let side = if function == "dequeue" { "causet.op.output" } else { "causet.op.input" };
                let mut builder = StoreBuilder::new();
                let pairs = [("causet.op.f", function), ("causet.op.key", key), (side, value)]
                    .map(|(name, value)| (builder.string(name), Any::Str(builder.string(value))));
                let attributes = builder.rows(&pairs);
                let start = (epoch + second) * 1_000_000_000 + id * 10_000_001;
                builder.span(NewSpan {
                    trace_id: id.into(),
                    id,
                    start,
                    end: start + 9,
                    attributes,
                    ..NewSpan::default()
                });
                checks.add(&builder.finish(), at(second));
            }
            assert!(checks.judge(at(second)).is_empty());
        }

        if is_missed {
            checks.miss(at(100));
        }
        checks.finish(at(100), |_| {})
    }

    #[test]
    fn the_ends_of_a_long_run_are_violated_only_if_it_is_not_cut_off() {
        let (past, future) = (1, 9_000_000_000);
        for (epoch, arrival, is_cut_off) in [(future, 1, false), (past, 1, true), (future, 95, true)] {
            let correct = queue_run("1", epoch, arrival, false);
            assert_eq!((correct.violations, correct.warning()), (0, None));

            let broken = queue_run("2", epoch, arrival, false);
            assert_eq!(broken.violations, u64::from(!is_cut_off), "{epoch} {arrival}");
            assert_eq!(matches!(broken.undecided, Some(Undecided::CutOff)), is_cut_off);
        }
        assert!(matches!(queue_run("1", future, 1, true).undecided, Some(Undecided::MissedSpans)));
    }

    #[test]
    fn a_healthy_server_is_never_violated() {
        for lines in [
            &["SET n 1", "SET n 2", "DECR n", "GET n -> 1"][..],
            &["SET k 1", "SET k 2", "SET ? ?", "GET k -> 1"],
            &["SET k 1", "FLUSHALL", "GET k -> null"],
            &["SETEX k 1 a", "PING", "GET k -> null"],
            &["SET k a", "EXPIRE k 1", "PING", "GET k -> null"],
            &["SET k a", "SET k b @db.namespace=1", "GET k -> a"],
            &["SET k a @server.address=x", "SET k b @server.address=y", "GET k -> a @server.address=x"],
            &["SET k a", "SELECT 1", "SET k b", "SELECT 0", "GET k -> a"],
            &["SET k a", "MULTI", "SET k b", "DISCARD", "GET k -> a"],
        ] {
            assert_eq!(in_order(lines), [], "{lines:?}");
        }
    }

    #[test]
    fn stale_reads_are_found_beside_unknown_keys() {
        for lines in [
            &["SET k a", "INCR n", "SETEX k 600 b", "GET k -> a"][..],
            &["SET k a @server.address=x", "MSET j 1 k b @server.address=x", "GET k -> a @server.address=y"],
        ] {
            assert_eq!(in_order(lines), [Answer::Violated], "{lines:?}");
        }
    }

    #[test]
    fn a_late_write_that_is_not_understood_takes_a_violation_back() {
        let spans = |late| {
            [(1, "SET n 1"), (2, "SET n 2"), (4, "GET n -> 1"), (late, "DECR n")].map(|(at, line)| (at, redis(line)))
        };
        assert_eq!(verdicts("database", &spans(3)), [Answer::Violated, Answer::Unknown]);
        assert_eq!(verdicts("database", &spans(5)), [Answer::Violated]);
    }

    #[test]
    fn false_is_a_refusal_unless_booleans_are_written() {
        let span = |function, key, input, output| {
            let names = ["causet.op.f", "causet.op.key", "causet.op.input", "causet.op.output"];
            names.into_iter().zip([function, key, input, output]).collect()
        };
        let spans = |other| {
            let writes =
                [span("write", "j", other, "null"), span("write", "k", "1", "null"), span("write", "k", "2", "false")];
            (1..).zip(writes.into_iter().chain([span("read", "k", "null", "2")])).collect::<Vec<_>>()
        };
        assert_eq!(verdicts("database", &spans("0")), [Answer::Violated]);
        assert_eq!(verdicts("database", &spans("true")), []);
    }

    #[test]
    fn operations_on_several_keys_are_checked_key_by_key() {
        let put = |value| vec![("causet.op.f", "put"), ("causet.op.key", "a"), ("causet.op.input", value)];
        let get = |value| vec![("causet.op.f", "get"), ("causet.op.key", "a"), ("causet.op.output", value)];
        let multi_get = |values| {
            vec![("causet.op.f", "multi-get"), ("causet.op.input", r#"["a","b"]"#), ("causet.op.output", values)]
        };
        let multi_put = || vec![("causet.op.f", "multi-put"), ("causet.op.input", r#"[["a",3],["b",1],["a",1]]"#)];
        let multi_delete = vec![("causet.op.f", "multi-delete"), ("causet.op.input", r#"["a"]"#)];

        for (write, read, is_stale) in [
            (multi_put(), get("1"), false),
            (multi_put(), get("2"), true),
            (multi_put(), multi_get("[1,1]"), false),
            (put("3"), multi_get("[2,null]"), true),
            (multi_delete, multi_get("[null,null]"), false),
        ] {
            let spans: Vec<_> = (1..).zip([put("1"), put("2"), write, read]).collect();
            assert_eq!(verdicts("database", &spans), is_stale.then_some(Answer::Violated).as_slice(), "{spans:?}");
        }
    }

    #[test]
    fn each_consumer_group_gets_every_message() {
        let span = |operation, group| {
            let names = ["messaging.operation.type", "messaging.consumer.group.name", "messaging.destination.name"];
            names.into_iter().zip([operation, group, "orders"]).chain([("messaging.message.id", "m1")]).collect()
        };
        let spans = |second| {
            let steps = [("create", ""), ("send", ""), ("receive", "mail"), ("receive", second), ("send", "")];
            (1..).zip(steps.map(|(operation, group)| span(operation, group))).collect::<Vec<_>>()
        };
        assert_eq!(verdicts("messaging", &spans("billing")), []);
        assert_eq!(verdicts("messaging", &spans("mail")), [Answer::Violated]);
    }
}
