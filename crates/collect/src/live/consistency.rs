//! Passes the operations that spans carry to a [`Monitor`], and turns what it finds into reports.
//!
//! A key with appends settles after twice the delay. After a restart, the check resumes from the last 200,000 spans in
//! the newest four files of the store, up to 80 MiB. At `--timeout`, if unsettled operations look wrong, the collector
//! keeps receiving once, for up to `--max-delay`, unless a short run replays an old recording.

use super::final_check::{FinalCheck, FinalVerdict, Undecided};
use super::offsets::RecentOffsets;
use super::reports::{Reports, why_unknown, without_counterexample};
use super::summary::CheckSummary;
use crate::counters::Counters;
use crate::journal::JournalKeeper;
use crate::storage::tail::Tail;
use causet_checkers::history::{History, Loss, OPEN, Period};
use causet_checkers::online::{Monitor, MonitorEvent, Reporter};
use causet_checkers::properties::{self, TimeUse};
use causet_checkers::{Doubt, Promised, PromisedHistory, models};
use causet_formats::{ReadOptions, json_value};
use causet_pipeline::journal::wall_time;
use causet_pipeline::plan::Plan;
use causet_pipeline::{CheckOptions, OperationOrder, attribute_doubt};
use causet_report::outcome::{InputError, Report};
use causet_traces::extract::{Activity, CommandNumbers, Extraction, Rule, Scope, Sequences, Stream, extraction};
use causet_traces::store::SpanStore;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering};
use std::time::{Duration, Instant};

const LINEARIZABLE: &str = "linearizable";
/// Different errors to report.
const ERRORS: usize = 20;
/// Steps of one search, about half a second.
const STEPS: u64 = 3_000_000;
/// The spans of an earlier run that restore the state of keys.
const MAX_RESUMED_SPANS: usize = 200_000;
/// To count the waiting operations takes a pass over all that are kept.
const COUNT_PERIOD: Duration = Duration::from_secs(1);
/// The least time between two warnings about overflow.
const WARNING_PERIOD: Duration = Duration::from_secs(60);

/// One check of the operations in spans.
pub(super) struct Consistency {
    pub(super) monitor: Monitor<Reports>,
    options: CheckOptions,
    /// Whether each operation is checked for the promise that it declares.
    follows_promises: bool,
    began: Instant,
    /// The same in nanoseconds since 1970.
    pub(super) began_at: i64,
    delay: Duration,
    pub(super) journal: Arc<JournalKeeper>,
    /// Whether all operations on a key come to this instance.
    pub(super) sees_whole_keys: bool,
    pub(super) shows_values: bool,
    pub(super) gate: Option<Arc<Plan>>,
    /// Says which attributes do not matter.
    pub(super) reading: Arc<ReadOptions>,
    /// Why no verdict is definite, once an operation has had an attribute that nothing reads.
    attribute_doubt: Option<String>,
    /// Shared with [`Reports`].
    has_numerals: Arc<AtomicBool>,
    proven_skew: Arc<AtomicI64>,
    offsets: RecentOffsets,
    /// The processes that were heard from soon after the start.
    early_activity: BTreeMap<String, Activity>,
    sequences: Sequences,
    numbers: CommandNumbers,
    /// The start of the first span that withholds the pass of `causet check`.
    first_unusable: Option<i64>,
    /// Whether a span has arrived without its parent, which may have been an operation.
    has_orphans: bool,
    /// Whether all operations are commands of a cache, whose spans have no children.
    is_cache: bool,
    /// What an earlier run has received, and this one has not read again.
    unread: Option<Loss>,
    /// The time up to which that run has judged.
    judged_before: i64,
    has_resumed_keys: bool,
    /// When operations last arrived, and the latest call among all.
    last_arrival: Instant,
    latest_call: Option<i64>,
    /// Whether `--timeout` ends the run, so that no later one continues it.
    has_timed_out: bool,
    /// Whether something has overflowed since the last warning, and when that was.
    has_overflowed: bool,
    last_warning: Option<Instant>,
    /// This check's part of the operations that wait for a verdict, and when they were counted.
    waiting: u64,
    last_count: Instant,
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

/// The operations of some spans that the monitor gets.
#[derive(Default)]
struct LivePart {
    history: History,
    /// The number of weak reads, which are not in it.
    omitted: u64,
    /// The number of reads and writes at weak levels, and of those among them that the final check can't judge either.
    weak: u64,
    never_checked: u64,
}

impl Consistency {
    /// Without any property in `options`, operations are checked for their own promises, or else for the default.
    pub(super) fn new(options: &CheckOptions, delay: Duration, counters: &Arc<Counters>, began: Instant) -> Self {
        let follows_promises = options.properties.is_empty();
        let properties = if follows_promises { CheckOptions::default().properties } else { options.properties.clone() };
        let options = &CheckOptions { properties, ..options.clone() };

        let reports =
            Reports::new(CheckOptions { steps: options.steps.or(Some(STEPS)), is_segment: true, ..options.clone() });
        let (has_numerals, proven_skew) = (Arc::clone(&reports.has_numerals), Arc::clone(&reports.proven_skew));
        // Without real time, the order within each process relates the keys.
        let is_per_key = !reports.has_exact_clocks()
            || options.property_ids().filter_map(properties::find).any(|it| it.time == TimeUse::None);

        let model = options.model.as_deref().and_then(models::find);
        let monitor = Monitor::new(reports, model, &options.model_options, &options.properties, delay);
        let (stream, errors, notices) = Default::default();
        Self {
            monitor,
            options: options.clone(),
            follows_promises,
            began,
            began_at: wall_time(),
            delay,
            journal: Arc::default(),
            sees_whole_keys: true,
            shows_values: false,
            gate: None,
            reading: Arc::default(),
            attribute_doubt: None,
            has_numerals,
            proven_skew,
            offsets: RecentOffsets::new(delay),
            early_activity: BTreeMap::new(),
            sequences: Sequences::default(),
            numbers: CommandNumbers::new(models::Options(&options.model_options)),
            first_unusable: None,
            has_orphans: false,
            is_cache: true,
            unread: None,
            judged_before: i64::MIN,
            has_resumed_keys: false,
            last_arrival: began,
            latest_call: None,
            has_timed_out: false,
            has_overflowed: false,
            last_warning: None,
            waiting: 0,
            last_count: began,
            stream,
            counters: Arc::clone(counters),
            errors,
            notices,
            summary: CheckSummary { is_per_key, ..CheckSummary::default() },
            final_check: Some(FinalCheck::new(delay)),
        }
    }

    /// Restores the state of keys from the latest spans of an earlier run, and takes over what it has not judged.
    pub(super) fn resume(&mut self, tail: &Tail, judged_until: i64) {
        let mut ends: Vec<i64> = tail.spans.iter().map(|span| span.end().max(span.start()).cast_signed()).collect();
        ends.sort_unstable();

        // Files are cut by arrival, so the first operations in the tail may have concurrent ones in the file before it.
        let delay = i64::try_from(self.delay.as_nanos()).unwrap_or(OPEN);
        let complete_from = ends.first().map_or_else(wall_time, |first| first.saturating_add(delay.saturating_mul(2)));
        let since = ends.len().checked_sub(MAX_RESUMED_SPANS).map(|at| ends[at]);
        let reason = "the live check has not read the older spans of the store";
        self.unread =
            since.max((!tail.is_whole).then_some(complete_from)).map(|until| Loss::new(i64::MIN, until, reason));
        self.judged_before = judged_until;

        let extracted = self.extract(&tail.spans, Period { since, until: None }, self.began);
        if !extracted.is_sampled {
            let history = self.live_part(&extracted).history;
            self.has_resumed_keys =
                self.monitor.resume(&history, |span| tail.spans.span(span as usize).id(), judged_until);
            self.add_circumstances(&tail.spans, &extracted, Duration::ZERO);
            self.notices.clear();
        }
    }

    /// The monitor decides only linearizability. Of weaker levels, it needs the writes, whose values strong reads may return.
    fn live_part(&self, extracted: &Extraction) -> LivePart {
        let history = extracted.history().recorded(extracted.recording());
        if !self.follows_promises || !history.declares_promises() {
            return LivePart { history, ..LivePart::default() };
        }

        let promised = PromisedHistory::new(&history, self.options.model.as_deref(), &[LINEARIZABLE]);
        let part = promised.part(Promised { model: None, property: LINEARIZABLE });
        LivePart {
            omitted: (history.len() - part.len()) as u64,
            weak: promised.unchecked(|promised| promised.property == LINEARIZABLE),
            never_checked: promised.unchecked(|_| true),
            history: part,
        }
    }

    fn extract(&mut self, spans: &SpanStore, period: Period, now: Instant) -> Extraction {
        let scope = Scope { period, has_redis_model: true };
        let mut extracted = extraction(spans, &self.options.rules, &json_value, scope, Some(&mut self.stream));
        extracted.has_private_values &= !self.shows_values;
        self.has_numerals.fetch_or(extracted.has_numerals, Ordering::Relaxed);
        if let Some(doubt) = attribute_doubt(&extracted.unread_attributes(spans), spans, &self.reading) {
            self.notices.push(MonitorEvent::Error(doubt.clone()));
            self.attribute_doubt = Some(doubt);
            self.first_unusable = Some(i64::MIN);
        }
        self.sequences.add(spans, &extracted);
        if self.options.rules.iter().any(Rule::reads_statements) {
            self.numbers.add(spans);
            self.numbers.forget_oldest();
        }
        if !self.options.lenient {
            self.note_incomplete(spans, &extracted);
        }

        for (process, activity) in extracted.activity(spans) {
            self.is_cache &= extracted.is_cache;
            self.last_arrival = now;
            self.latest_call = self.latest_call.max(Some(activity.last));
            if now <= self.began + 2 * self.delay {
                self.early_activity.entry(process).or_insert(activity).widen(activity);
            }
        }
        extracted
    }

    /// Notes what keeps these spans from passing even if all their operations are valid.
    fn note_incomplete(&mut self, spans: &SpanStore, extracted: &Extraction) {
        let conflict = extracted.conflict.as_ref().map(|(span, ..)| *span);
        let unusable = extracted.unusable().into_iter().map(|(span, _)| span).chain(conflict);
        let starts = unusable.map(|span| spans.span(span).start().cast_signed());
        self.first_unusable = starts.chain(self.first_unusable).min();

        self.has_orphans = self.has_orphans || extracted.missing_parents(spans).iter().any(|it| it.may_be_operation);
    }

    /// Adds the operations of some spans.
    pub(super) fn add(&mut self, spans: &Arc<SpanStore>, now: Instant) {
        if let Some(check) = &mut self.final_check {
            check.add(spans, now);
        }

        let extracted = self.extract(spans, Period::default(), now);
        let now = now - self.began;
        let malformed = extracted.unusable().len() as u64;
        Counters::add(&self.counters.malformed_operations, malformed);
        Counters::add(&self.counters.unchecked_operations, malformed);
        self.summary.malformed += malformed;
        self.summary.unselected += extracted.unselected;
        self.summary.has_batches |= extracted.has_batches;
        self.summary.is_sampled |= extracted.is_sampled;

        let LivePart { history, omitted, weak, never_checked } = self.live_part(&extracted);
        Counters::add(&self.counters.unchecked_operations, omitted);
        self.summary.omitted_reads += omitted;
        self.summary.weak += weak;
        self.summary.never_checked += never_checked;
        // Otherwise, the user has said how the clocks differ.
        if self.options.order == OperationOrder::default() {
            let operations = (0..history.len()).filter_map(|index| history.position(index));
            self.offsets.add(spans, operations.map(|span| span as usize));
        }
        self.monitor.add(&history, |span| spans.span(span as usize).id(), now);
        if extracted.is_sampled && !self.options.lenient {
            self.monitor.miss(now);
            let notice = "operations are not checked, because their traces are sampled; record all traces";
            self.notices.push(MonitorEvent::Error(notice.to_owned()));
        }
        self.notices.extend(
            extracted
                .refused
                .first()
                .map(|(_, reason)| MonitorEvent::Error(format!("a span is not checked: {reason}"))),
        );
        self.add_circumstances(spans, &extracted, now);
    }

    /// Tells the monitor what else the spans say about their keys.
    fn add_circumstances(&mut self, spans: &SpanStore, extracted: &Extraction, now: Duration) {
        for (key, origin) in &extracted.origins {
            self.monitor.used_at(key, &origin.domain, &origin.server, origin.is_writable);
        }

        for doubt in extracted.doubts.iter().filter(|doubt| doubt.changes_state) {
            let start = i64::try_from(spans.span(doubt.span).start()).unwrap_or(0);
            let keys = (!doubt.reaches_any_key).then_some(&doubt.keys[..]);
            match &doubt.period {
                Some(period) => self.monitor.doubt_during(keys, doubt.database.as_deref(), period, now),
                None => self.monitor.doubt(keys, start, now),
            }
            let notice = format!("the keys of a span are not checked until they are written again: {}", doubt.reason);
            self.notices.push(MonitorEvent::Error(notice));
        }
        let unverified = extracted.doubts.iter().find(|doubt| !doubt.changes_state);
        self.notices
            .extend(unverified.map(|doubt| MonitorEvent::Error(format!("a span is not checked: {}", doubt.reason))));
        extracted.flushes.iter().for_each(|flush| self.monitor.add_flush(flush.clone(), now));
    }

    /// Some spans were omitted, because they arrived too fast.
    pub(super) fn miss(&mut self, now: Instant) {
        self.monitor.miss(now - self.began);
        self.has_overflowed = true;
        self.summary.undecided = Some(Undecided::MissedSpans);
        self.omit_final_check(Undecided::MissedSpans);
    }

    pub(super) fn omit_final_check(&mut self, reason: Undecided) {
        if let Some(check) = &mut self.final_check {
            check.give_up(reason);
        }
    }

    fn losses(&self) -> Vec<Loss> {
        if self.options.lenient {
            return self.numbers.losses();
        }

        let journal = self.journal.get();
        let mut losses =
            [&journal.losses[..], &self.sequences.losses(), &self.numbers.losses(), self.unread.as_slice()].concat();
        losses.extend(journal.loss_at_start(&self.early_activity));
        if !self.sees_whole_keys {
            losses.push(Loss::new(i64::MIN, OPEN, Undecided::SeveralInstances.to_string()));
        }
        losses
    }

    /// Tells the check how much the clocks may differ. At the end of a run, it must not wait for the next measurement.
    fn measure_clocks(&mut self, now: Instant, is_end: bool) {
        self.proven_skew.store(self.offsets.largest(now, is_end), Ordering::Relaxed);
    }

    /// Checks what has changed, and returns violations, corrections and new errors.
    pub(super) fn judge(&mut self, now: Instant) -> Vec<Report> {
        self.measure_clocks(now, false);

        // An operation that is not understood may have had any effect, like one that is lost.
        let unread = self.attribute_doubt.as_deref().map(|doubt| Loss::new(i64::MIN, OPEN, doubt));
        let losses = self.losses().into_iter().chain(self.stream.loss_between_hosts()).chain(unread).collect();
        self.monitor.set_losses(losses, now - self.began);
        let (events, counts) = self.monitor.judge(now - self.began);
        Counters::add(&self.counters.operations, counts.accepted);
        Counters::add(&self.counters.unchecked_operations, counts.unchecked + counts.early + counts.unanswered);
        Counters::add(&self.counters.checked_operations, counts.checked);
        Counters::add(&self.counters.overflows, counts.overflows);
        Counters::add(&self.counters.late_operations, counts.late);
        self.summary.counts.merge(&counts);
        self.count_waiting(now, counts.accepted > 0);
        self.count_missing(self.settled_time(now));
        self.has_overflowed |= counts.overflows > 0;

        let report = |event: MonitorEvent<Report>| {
            let message = match event {
                MonitorEvent::Report(report) => {
                    let mut results = report.results.iter();
                    let Some(doubted) = results.find(|result| result.doubt == Some(Doubt::NumberOrText)) else {
                        return Some(report);
                    };
                    self.summary.counts.undecided += 1;
                    format!("no verdict on a key: {}", why_unknown(doubted))
                }
                MonitorEvent::Unchecked(what) => {
                    format!("{what} are not checked while traces arrive; `causet check` judges them in the store")
                }
                MonitorEvent::Error(message) => message,
                _ => return None,
            };
            let is_new = self.errors.len() < ERRORS && self.errors.insert(without_counterexample(&message).to_owned());
            let error = InputError { path: "live".to_owned(), position: None, message };
            is_new.then(|| Report { errors: vec![error], ..Report::new("collect") })
        };
        let reports: Vec<Report> = self.notices.drain(..).chain(events).filter_map(report).collect();
        reports.iter().for_each(|report| self.summary.add(report, self.gate.as_deref()));
        reports
    }

    fn count_waiting(&mut self, now: Instant, has_new: bool) {
        let is_first = has_new && self.waiting == 0;
        if !is_first && now < self.last_count + COUNT_PERIOD {
            return;
        }

        let waiting = self.monitor.unsettled() + self.monitor.waiting(now - self.began);
        Counters::add(&self.counters.waiting_operations, waiting);
        self.counters.waiting_operations.fetch_sub(self.waiting, Ordering::Relaxed);
        self.waiting = waiting;
        self.last_count = now;
    }

    /// Counts the commands that should have arrived by now as unchecked.
    fn count_missing(&mut self, until: i64) {
        let new = self.numbers.missing(until).saturating_sub(self.summary.missing);
        Counters::add(&self.counters.unchecked_operations, new);
        self.summary.missing += new;
    }

    pub(super) fn has_early_operations(&self) -> bool {
        self.summary.counts.early > 0
    }

    pub(super) fn overflow_warning(&mut self, now: Instant) -> Option<&'static str> {
        if !self.has_overflowed || self.last_warning.is_some_and(|last| now < last + WARNING_PERIOD) {
            return None;
        }
        self.has_overflowed = false;
        self.last_warning = Some(now);
        Some(
            "overflow: the live check has dropped spans, or forgotten keys or their old operations, and may miss violations; `causet check` judges a --store",
        )
    }

    /// Notes that the time is up. Returns how long the operations that have arrived need to settle, if they look wrong.
    pub(super) fn time_out(&mut self, now: Instant) -> Duration {
        self.has_timed_out = true;
        if self.is_replay(now) || self.monitor.would_hold(now - self.began) {
            return Duration::ZERO;
        }
        (self.last_arrival + self.delay).saturating_duration_since(now)
    }

    /// Whether the run is too short for anything to settle, and its operations are so far from the present that they are a recording.
    fn is_replay(&self, now: Instant) -> bool {
        let distance = self.latest_call.map(|call| Duration::from_nanos(call.abs_diff(self.began_at)));
        now < self.began + self.delay && distance.is_some_and(|distance| distance > 2 * self.delay)
    }

    /// The time up to which all operations have arrived. A sender whose clock is ahead must not settle those of the others.
    fn settled_time(&self, now: Instant) -> i64 {
        let elapsed = (now - self.began).as_nanos() as i128 - self.delay.as_nanos() as i128;
        let by_own_clock = i64::try_from(i128::from(self.began_at) + elapsed).unwrap_or(i64::MIN);
        self.monitor.settled_time().unwrap_or(i64::MIN).min(by_own_clock)
    }

    /// Ends the check, and checks the operations that are left. `publish` gets the violations among them.
    pub(super) fn finish(&mut self, now: Instant, mut publish: impl FnMut(&Report)) -> CheckSummary {
        self.measure_clocks(now, true);

        // Operations that are valid need not settle: a run may be shorter than the delay.
        let is_complete = self.is_replay(now) || self.has_timed_out && self.monitor.would_hold(now - self.began);
        let settled = if is_complete { OPEN } else { self.settled_time(now) };
        self.monitor.end_at(settled);
        self.judge(now).iter().for_each(&mut publish);

        let mut summary = std::mem::take(&mut self.summary);
        summary.missing = self.numbers.missing(OPEN);
        summary.unfinished = self.numbers.unfinished();
        summary.waiting = self.monitor.waiting(now - self.began);
        summary.unsettled = self.monitor.unsettled();
        summary.settled_until = (summary.unsettled > 0).then_some(settled.max(self.judged_before));
        summary.has_unusable_spans = self.monitor.has_unknown_operations()
            || self.first_unusable.is_some_and(|start| start <= summary.settled_until.unwrap_or(OPEN));
        summary.may_lack_parents = self.has_orphans && !self.is_cache;
        if self.counters.has_refused_spans() {
            summary.undecided = Some(Undecided::MissedSpans);
            self.omit_final_check(Undecided::MissedSpans);
        }

        // A violation that stands has decided the run, and would be reported twice.
        let has_left = summary.left() > 0 || summary.needs_whole_run() && summary.unsettled == 0;
        let has_accepted = summary.has_accepted();
        let is_needed = (has_left || has_accepted || summary.weak > summary.never_checked) && summary.violations == 0;
        let Some(check) = self.final_check.take().filter(|_| is_needed) else { return summary };

        // A correct system that is watched for a while must not fail because of where the recording is cut. A run without any live
        // verdict can't pass anyway, so it gets that of `causet check`.
        let may_be_cut_off = check.may_be_cut_off(now);
        // It has only this run's spans, so it can't decide the keys that continue from an earlier run.
        let has_resumed = self.has_resumed_keys;
        let earlier = has_resumed.then(|| Loss::new(i64::MIN, self.began_at, "the run continues an earlier one"));
        let losses = [self.losses(), Vec::from_iter(earlier)].concat();

        let gate = self.gate.as_deref();
        let seeks_all_anomalies = gate.is_some_and(Plan::accepts_anomalies);
        let options = CheckOptions { seeks_all_anomalies, ..self.options.clone() };
        let verdict = check.run(&options, &losses, self.follows_promises, self.shows_values, &self.reading);
        summary.has_all_anomalies =
            matches!(verdict, Ok(FinalVerdict::Holds | FinalVerdict::Violated { is_complete: true, .. }));

        match verdict {
            Ok(FinalVerdict::Holds) if has_resumed && summary.counts.undecided + summary.unsettled > 0 => {}
            Ok(FinalVerdict::Holds) if has_resumed => summary.settle(),
            Ok(FinalVerdict::Holds) => summary.settle_whole_run(),
            // The live check has reported these.
            Ok(FinalVerdict::Violated { report, .. }) if has_accepted && gate.is_some_and(|it| it.accepts(&report)) => {
                summary.settle_whole_run();
            }
            Ok(FinalVerdict::Violated { report, .. }) if !may_be_cut_off || summary.has_no_verdict() => {
                summary.settle_whole_run();
                summary.add(&report, gate);
                summary.assumes_all_spans = may_be_cut_off;
                publish(&report);
            }
            Ok(FinalVerdict::Violated { .. }) => summary.undecided = Some(Undecided::CutOff),
            Err(reason) => summary.undecided = Some(reason),
        }
        summary
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_report::outcome::Answer;
    use causet_traces::extract::rule_set;
    use causet_traces::store::{Any, NewSpan, StoreBuilder};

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
        verdicts_with(&CheckOptions { rules: Arc::new(rules), ..CheckOptions::default() }, spans)
    }

    fn verdicts_with(options: &CheckOptions, spans: &[(u64, Vec<(&str, &str)>)]) -> Vec<Answer> {
        let (delay, begin) = (Duration::from_secs(10), Instant::now());
        let mut checks = Consistency::new(options, delay, &Arc::default(), begin);
        let mut reports = Vec::new();
        for second in 0..100 {
            let now = begin + delay + Duration::from_secs(second);
            if let Some((call, attributes)) = spans.get(second as usize) {
                let mut builder = StoreBuilder::new();
                let pair = |(key, value): &(&str, &str)| (builder.string(key), Any::Str(builder.string(value)));
                let pairs: Vec<_> = attributes.iter().map(pair).collect();
                let (attributes, start) = (builder.rows(&pairs), call * 1_000_000_000 + 1);
                let host = spans[second as usize].1.iter().find(|(key, _)| *key == "host.name");
                let resource = builder.resource_of(host.copied().as_slice());
                builder.span(NewSpan {
                    resource,
                    trace_id: 1,
                    id: second + 1,
                    start,
                    end: start + 9,
                    attributes,
                    ..NewSpan::default()
                });
                checks.add(&builder.finish().into(), now);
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
                checks.add(&builder.finish().into(), at(second));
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
    fn without_a_property_only_what_is_promised_to_be_linearizable_is_checked_for_that() {
        let span = |function, side, value, promise| {
            vec![("causet.op.f", function), ("causet.op.key", "k"), (side, value), ("causet.op.promise", promise)]
        };
        let run = |options: &CheckOptions, write, read| {
            let put = |value, promise| span("put", "causet.op.input", value, promise);
            let stale = span("get", "causet.op.output", "1", read);
            let spans = [put("1", LINEARIZABLE), put("2", write), stale, put("3", LINEARIZABLE)];
            verdicts_with(options, &(1..).zip(spans).collect::<Vec<_>>())
        };

        let as_promised = CheckOptions { properties: Vec::new(), ..CheckOptions::default() };
        assert_eq!(run(&as_promised, LINEARIZABLE, LINEARIZABLE), [Answer::Violated]);
        assert_eq!(run(&as_promised, LINEARIZABLE, "eventual"), []);
        assert_eq!(run(&as_promised, "eventual", LINEARIZABLE), []);
        assert_eq!(run(&CheckOptions::default(), LINEARIZABLE, "eventual"), [Answer::Violated]);
    }

    /// Two writes of a key, a read, and a write that settles them.
    fn read_after_writes(old: &'static str, new: &'static str, read: &[(&'static str, &'static str)]) -> Vec<Answer> {
        let put = |value| vec![("causet.op.f", "put"), ("causet.op.key", "k"), ("causet.op.input", value)];
        let get = [&[("causet.op.f", "get"), ("causet.op.key", "k")], read].concat();
        verdicts_with(&CheckOptions::default(), &Vec::from_iter((1..).zip([put(old), put(new), get, put("last")])))
    }

    #[test]
    fn a_violation_that_depends_on_the_spelling_of_a_number_is_not_reported() {
        assert_eq!(read_after_writes("4.0", "5.0", &[("causet.op.output", "5")]), []);
        assert_eq!(read_after_writes("4.0", "5.0", &[("causet.op.output", "4.0")]), [Answer::Violated]);
    }

    #[test]
    fn a_misnamed_output_is_no_lost_write() {
        assert_eq!(read_after_writes("a", "b", &[("causet.op.result", "b")]), []);
        assert_eq!(read_after_writes("a", "b", &[("causet.op.output", "a"), ("causet.op.shard", "2")]), []);
        assert_eq!(
            read_after_writes("a", "b", &[("causet.op.output", "a"), ("causet.op.node", "2")]),
            [Answer::Violated]
        );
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
    fn hosts_share_a_local_server_once_a_value_has_passed_between_them() {
        let run = |lines: &[(&str, &str)]| {
            let on_host =
                |(host, line)| [redis(line), vec![("server.address", "localhost"), ("host.name", host)]].concat();
            verdicts("database", &(1..).zip(lines.iter().copied().map(on_host)).collect::<Vec<_>>())
        };
        let stale = [("a", "SET k 1"), ("b", "SET k 2"), ("a", "GET k -> 1")];
        assert_eq!(run(&stale), []);
        assert_eq!(run(&[&stale[..], &[("a", "SET j 1"), ("b", "GET j -> 1")]].concat()), [Answer::Violated]);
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
            let lines = [
                &[(1, "SET n 1"), (2, "SET n 2"), (4, "GET n -> 1")][..],
                &[(4, "PING"); 15],
                &[(late, "INCRBYFLOAT n -1")],
            ];
            lines.concat().into_iter().map(|(at, line)| (at, redis(line))).collect::<Vec<_>>()
        };
        assert_eq!(verdicts("database", &spans(3)), [Answer::Violated, Answer::Unknown]);
        assert_eq!(verdicts("database", &spans(5)), [Answer::Violated]);
    }

    #[test]
    fn a_flush_is_doubted_once_its_server_has_another_role() {
        let (on_x, flush) = ("SET k a @server.address=x", "FLUSHALL @server.address=y");
        let (miss, hit) = ("GET k -> null @server.address=x", "GET k -> a @server.address=x");
        let alias = ["SET j 1 @server.address=x", "GET j -> 1 @server.address=y"];

        for (first, later) in [([on_x, flush, miss], &alias[..]), ([hit, flush, hit], &alias[..1])] {
            assert_eq!(in_order(&first), [Answer::Violated]);
            assert_eq!(in_order(&[&first[..], later].concat()), []);
            assert_eq!(in_order(&[&first[..], &["PING"; 15], later].concat()), [Answer::Violated, Answer::Unknown]);
        }
    }

    #[test]
    fn false_is_a_refusal_unless_booleans_are_written() {
        let span = |function, key, input, output| {
            let names = ["causet.op.f", "causet.op.key", "causet.op.input", "causet.op.output"];
            names.into_iter().zip([function, key, input, output]).collect()
        };
        let spans = |other, seen| {
            let writes =
                [span("write", "j", other, "null"), span("write", "k", "1", "null"), span("write", "k", "2", "false")];
            (1..).zip(writes.into_iter().chain([span("read", "k", "null", seen)])).collect::<Vec<_>>()
        };
        assert_eq!(verdicts("database", &spans("0", "1")), []);
        assert_eq!(verdicts("database", &spans("true", "1")), [Answer::Violated]);
        assert_eq!(verdicts("database", &spans("true", "2")), []);
        // False may also say that the key was not new.
        assert_eq!(verdicts("database", &spans("0", "2")), []);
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
    fn an_operation_without_a_key_may_have_changed_any_object() {
        let on_key = |function, side, value| vec![("causet.op.f", function), ("causet.op.key", "a"), (side, value)];
        let put = |value| on_key("put", "causet.op.input", value);
        let stale_read = vec![put("1"), put("2"), on_key("get", "causet.op.output", "1"), put("3")];

        let message = |operation| {
            let names = ["messaging.operation.type", "messaging.destination.name", "messaging.message.id"];
            names.into_iter().zip([operation, "orders", "m1"]).chain([("messaging.consumer.group.name", "mail")])
        };
        let duplicate_delivery =
            ["create", "send", "receive", "receive", "send"].map(|it| message(it).collect()).to_vec();

        for (set, spans) in [("database", stale_read), ("messaging", duplicate_delivery)] {
            let run = |change: Option<&'static str>| {
                let mut spans = spans.clone();
                if let Some(function) = change {
                    // Right before the wrong result, which the last operation settles.
                    spans.insert(spans.len() - 2, vec![("causet.op.f", function)]);
                }
                verdicts(set, &(1..).zip(spans).collect::<Vec<_>>())
            };
            assert_eq!(run(None), [Answer::Violated], "{set}");
            for function in ["clear", "txn"] {
                assert!(!run(Some(function)).contains(&Answer::Violated), "{set}, {function}");
            }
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
