//! Checks the operations that spans carry.

use super::losses::Losses;
use super::request::{CheckOptions, Source};
use super::servers::name_serving_processes;
use super::unread::attribute_fields;
use crate::Context;
use crate::context::memory;
use crate::inputs::proviso::Proviso;
use causet_checkers::history::{History, Loss, OPEN, Period, Recording, Value};
use causet_checkers::key_verdicts::{Keys, Withheld};
use causet_checkers::models::Options;
use causet_checkers::{Caveat, Doubt, PlainHistory, Prepared};
use causet_formats::json_value;
use causet_gate::config::FailOn;
use causet_report::outcome::{Answer, CheckResult, InputError, Reason, RemarkKind, Report, Unknown};
use causet_report::units::counted;
use causet_traces::calls::Family;
use causet_traces::extract::{self, CommandNumbers, DoubtedSpan, Extraction, Scope};
use causet_traces::store::SpanStore;
use std::collections::BTreeSet;

/// Describes the spans that do not say whether they failed, and have no status of an operation in its place.
fn undecided(spans: &SpanStore) -> Option<String> {
    let (function, status) = (spans.key("causet.op.f"), spans.key("causet.op.status"));
    let rows = spans.undecided_spans().ones().map(|span| spans.span(span));
    // Without such attributes, rules may make an operation of any span.
    let rows = rows.filter(|span| function.is_none_or(|key| span.attribute(key).is_some()));
    spans.describe_undecided(
        rows.filter(|span| status.is_none_or(|key| span.attribute(key).is_none())).map(|span| span.index()),
    )
}

impl CheckOptions {
    /// Checks spans that come from no file.
    pub fn received_spans(
        &self,
        spans: &SpanStore,
        name: &str,
        losses: &[Loss],
        follows_promises: bool,
        context: &Context,
    ) -> causet_report::outcome::Report {
        let mut report = Report::default();
        let known_as = self.known_as.as_deref().unwrap_or(name);
        let seeks_all_anomalies = self.seeks_all_anomalies;
        let source =
            Source { input: name, known_as, losses, follows_promises, seeks_all_anomalies, ..Source::default() };
        self.spans(spans, source, context, &mut report);
        report
    }

    pub(crate) fn spans(&self, spans: &SpanStore, source: Source<'_>, context: &Context, report: &mut Report) {
        if source.period.since.zip(source.period.until).is_some_and(|(since, until)| since >= until) {
            let message = "--since must be earlier than --until".to_owned();
            report.errors.push(InputError { path: source.input.to_owned(), position: None, message });
            return;
        }

        // Under a weaker level, a key with unknown values would hide the violations of the others.
        let weaker = self.property_ids().find(|id| *id != "linearizable");
        let reads_commands = self.rules.iter().any(extract::Rule::reads_statements);
        let is_mixed = reads_commands && weaker.is_some() && self.property_ids().any(|id| id == "linearizable");
        if is_mixed && source.property.is_none() && self.has_redis_model(&source) {
            let errors = report.errors.len();
            for property in self.property_ids() {
                if report.errors.len() == errors {
                    self.spans(spans, Source { property: Some(property), ..source.clone() }, context, report);
                }
            }
            return;
        }

        let has_redis_model =
            self.has_redis_model(&source) && source.property.or(weaker).is_none_or(|id| id == "linearizable");
        let scope = Scope { period: source.period, has_redis_model };
        let mut extraction = extract::extraction(spans, &self.rules, &json_value, scope, None);
        if let Some(selected) = source.selected {
            extraction.select(selected);
        }
        // Extraction leaves many small blocks free, which the arrays of the history can't use.
        memory::release_freed();

        let id = |span: usize| format!("span {:016x}", spans.span(span).id());
        if let Some((span, first, second)) = &extraction.conflict {
            let message = conflict(first, second);
            report.errors.push(InputError { path: source.input.to_owned(), position: Some(id(*span)), message });
            return;
        }

        // A node that crashes loses its last spans, but the clients of a run have recorded every operation.
        let may_lack_operations = source.run.as_ref().is_none_or(|run| run.servers_trace_operations) && !self.lenient;
        let mut losses =
            if may_lack_operations { Losses::of(spans, &extraction, source.period) } else { Losses::default() };
        let mut recording = extraction.recording();
        let history = extraction.take_history();
        let restated = source.program.is_none().then(|| self.restated(&history, source.input, report)).flatten();
        let (history, options) = restated.unwrap_or_else(|| (history, self.clone()));
        let mut numbers = CommandNumbers::new(Options(&self.model_options));
        if recording.is_cache || !recording.cache_keys.is_empty() || reads_commands && history.is_empty() {
            numbers.add(spans);
        }
        recording.losses.extend(numbers.losses().into_iter().filter(|loss| source.period.is_affected_by(loss)));
        recording.has_certain_losses = !recording.losses.is_empty() || !recording.losses_by_key.is_empty();
        recording.losses.extend_from_slice(source.losses);
        recording.losses.append(&mut losses.periods);
        // The clients of a run or a simulation share one clock, whatever their hosts are called.
        if source.run.is_some() || extraction.has_simulated_start {
            recording.hosts.clear();
        }

        let history = history.recorded(recording.clone()).sampled(extraction.is_sampled && !self.lenient);
        let refused = extraction.refused.first().map(|(span, reason)| format!("{}: {reason}", id(*span)));
        let lost = source.lost.or(refused).or_else(|| extraction.blind.first().cloned());
        let idle = || Some(format!("no span matches {}, which is not `optional`", extraction.idle.as_ref()?));
        let unread = || Proviso::denial(spans, context.reading());
        let lost = lost.or_else(|| idle().or_else(unread).or_else(|| undecided(spans)).filter(|_| !history.is_empty()));
        let start_is_known = source.start_is_known
            || (extraction.has_simulated_start || self.starts_empty) && source.period.since.is_none();
        let fields = attribute_fields(&extraction.unread_attributes(spans), spans, context.reading());
        let fields = (!fields.is_empty()).then_some(&fields[..]);
        let source = Source { spans: Some(spans), lost, start_is_known, fields, ..source };
        let mut judged = options.judge(&history, &source, context);
        name_serving_processes(&mut judged.results, spans);
        let disputes = self.disputes(&extraction, recording, &source, context, &judged.results);
        extraction.doubts.extend(disputes);
        // Of several extractions, one accounts for the input.
        let is_accounted = source.property.is_none() || source.property == weaker;
        if let Some(input) = report.inputs.iter_mut().rfind(|input| is_accounted && input.path == source.input) {
            input.operations = history.len() as u64;
            extraction.unusable().into_iter().for_each(|(span, reason)| input.skipped.push(id(span), reason));
        }
        for result in &mut judged.results {
            state_assumptions(result, &history, &extraction);
            if let Some(doubt) = extraction.doubts.first() {
                let detail = format!("{}: {}; `lenient` checks the rest", id(doubt.span), doubt.reason);
                self.withhold(result, &history, &extraction.doubts, detail);
            }
            if let Some(missing) = losses.missing_operation.as_ref().filter(|_| !history.is_empty()) {
                let anywhere = DoubtedSpan::unverified(0, Vec::new(), String::new());
                self.withhold(result, &history, &[anywhere], format!("{missing}; `lenient` checks the rest"));
            }
            losses.warnings.extend(losses.warning_about(result));
        }
        report.append(judged);

        if !history.is_empty() {
            report.remark(source.input, RemarkKind::Warning, losses.warnings);
        } else if !reads_commands && extraction.refused.is_empty() && extract::has_database_commands(spans) {
            let advice = "no rule reads the commands of Redis or Memcached; add `[extract]` with \
                          `rule-sets = [\"database\"]` to causet.toml";
            report.remark(source.input, RemarkKind::Warning, [advice.to_owned()]);
        } else if source.period != Default::default() {
            report.remark(
                source.input,
                RemarkKind::Warning,
                ["no operation lies between --since and --until".to_owned()],
            );
        }
        report.add_caveats(source.input, RemarkKind::Warning, missing_commands(&numbers, &extraction, source.period));
    }

    /// Names the keys of the last result that hold only with retries, and lets them pass only with `lenient`.
    pub(super) fn name_retries(
        &self,
        prepared: &Prepared<'_>,
        history: &History,
        source: &Source<'_>,
        report: &mut Report,
    ) {
        let is_decided = |result: &&mut CheckResult| {
            result.answer == Answer::Holds || result.is_violated_as_recorded() && !self.fail_fast
        };
        let Some(result) = report.results.last_mut().filter(is_decided) else { return };
        let failing = failing_keys(std::slice::from_ref(result));
        let keys = prepared.retried_keys(|key| !failing.contains(key));
        if keys.is_empty() {
            return;
        }

        let text = format!("{} explained only by retries of `INCR` or `APPEND`", counted(keys.len() as u64, "key"));
        let detail = format!("{text}, or by writes that are not recorded; `lenient` accepts that");
        self.withhold(result, history, &[DoubtedSpan::unverified(0, keys, String::new())], detail);
        if result.answer != Answer::Unknown {
            report.add_caveats(source.input, RemarkKind::Assumption, vec![Caveat { cause: Doubt::Retries, text }]);
        }
    }

    /// Says what a model without the rules of Redis got in place of them, and lets no result pass without the keys that it did not get.
    pub(super) fn name_translation(&self, plain: &PlainHistory, source: &Source<'_>, report: &mut Report) {
        if plain.expiries > 0 {
            let misses = counted(plain.expiries as u64, "read");
            let text = format!("beside {misses} that may have found a key expired, a `delete` stands for the expiry");
            report.remark(source.input, RemarkKind::Assumption, [text]);
        }

        let Some(position) = plain.omitted_positions.first() else { return };
        let span = source.spans.map_or(*position, |spans| spans.span(*position as usize).id());
        let detail = format!("span {span:016x}: {}", PlainHistory::WHY_OMITTED);
        let doubts = [DoubtedSpan::unverified(0, Vec::from_iter(plain.omitted_keys.iter().cloned()), String::new())];

        // These keys may be violated, which `lenient` does not accept.
        let strict = Self { lenient: false, ..self.clone() };
        for result in &mut report.results {
            strict.withhold(result, &plain.history, &doubts, detail.clone());
        }
    }

    /// A span with the status error counts as pending. If the output that it records would be a violation, the error may
    /// only mean "not found", and the key must not hold.
    fn disputes(
        &self,
        extraction: &Extraction,
        recording: Recording,
        source: &Source<'_>,
        context: &Context,
        known: &[CheckResult],
    ) -> Vec<DoubtedSpan> {
        if extraction.disputed().next().is_none() {
            return Vec::new();
        }
        let history = extraction.history_with_disputed_outputs().recorded(recording);
        let trusted = self.for_verdict().each_promise(&history, &source.for_verdict(), &context.silent());
        let (before, after) = (failing_keys(known), failing_keys(&trusted.results));
        let is_new = |key: &Value| [key, &Value::Nil].iter().any(|key| after.contains(key) && !before.contains(key));
        let reason =
            "it has the status error, and its output does not fit the other operations; set `causet.op.status`";
        let disputed = extraction.disputed().filter(|(_, key)| is_new(key));
        disputed.map(|(span, key)| DoubtedSpan::unverified(span, vec![key.clone()], reason.to_owned())).collect()
    }

    /// Lists the keys in doubt as undecided, and takes back a verdict that they hold.
    fn withhold(&self, result: &mut CheckResult, history: &History, doubts: &[DoubtedSpan], detail: String) {
        let named = doubts.iter().flat_map(|doubt| &doubt.keys).filter(|key| !key.is_nil());
        let keys = Vec::from_iter(BTreeSet::from_iter(named).into_iter().cloned());
        let checked: BTreeSet<&Value> = history.operations().iter().map(|operation| &operation.key).collect();
        result.partitions += keys.iter().filter(|key| !checked.contains(key)).count() as u64;

        if result.is_violated_as_recorded() {
            result.undecided_counts |= self.fail_on != FailOn::Never && !self.lenient;
        } else if result.answer == Answer::Unknown {
            result.counts = self.fail_on != FailOn::Never && (result.counts || !self.lenient);
        }

        if self.lenient && result.answer != Answer::Empty {
            result.revise(|verdicts| verdicts.leave_out(&keys));
        } else {
            result.withhold(Keys::Only(&keys), Withheld::Passes, Unknown::missing_data(detail));
        }

        // A baseline that accepts the violation must not accept what was not checked, even if its key is unknown.
        if result.undecided == 0 && doubts.iter().any(|doubt| doubt.keys.is_empty()) {
            result.revise(|verdicts| verdicts.leave_out(&[Value::Nil]));
        }
    }
}

/// What the recording is known to lack. That blocks no pass, but the last line names it.
fn missing_commands(numbers: &CommandNumbers, extraction: &Extraction, period: Period) -> Vec<Caveat> {
    let before = period.since.map_or(0, |since| numbers.missing(since));
    let counts = [
        (numbers.missing(period.until.unwrap_or(OPEN)).saturating_sub(before), "command", "missing"),
        (if period.until.is_none() { numbers.unfinished() } else { 0 }, "client", "recorded no end"),
        (extraction.unselected, "call", "on keys that are not selected"),
    ];
    let texts = counts
        .into_iter()
        .filter(|(count, ..)| *count > 0)
        .map(|(count, unit, what)| format!("{} {what}", counted(count, unit)));
    texts.map(|text| Caveat { cause: Doubt::MissingCommands, text }).collect()
}

/// The keys that do not hold; nil if a result that does not hold names none.
fn failing_keys(results: &[CheckResult]) -> BTreeSet<Value> {
    let mut keys = BTreeSet::new();
    for result in results.iter().filter(|result| matches!(result.answer, Answer::Violated | Answer::Unknown)) {
        let operations = result.counterexamples.iter().flat_map(|example| &example.operations);
        let named = operations.filter_map(|operation| operation.key.as_ref()).chain(&result.undecided_keys);
        let named: Vec<Value> = named.map(|key| (**key).clone()).collect();
        keys.extend(if named.is_empty() { vec![Value::Nil] } else { named });
    }
    keys
}

/// The error for a span on which two rules disagree.
pub(crate) fn conflict(first: &str, second: &str) -> String {
    format!("the rules `{first}` and `{second}` make different operations of this span; narrow one of them")
}

/// Begins each explanation with what was assumed about its operations.
fn state_assumptions(result: &mut CheckResult, history: &History, extraction: &Extraction) {
    for example in &mut result.counterexamples {
        let mut stated = BTreeSet::new();
        let mut assumed = Vec::new();
        for from in example.operations.iter().map(|operation| operation.index) {
            let texts = history.position(from as usize).and_then(|span| extraction.assumptions.get(&(span as usize)));
            let texts = texts.into_iter().flatten().filter(|text| stated.insert(*text));
            assumed.extend(texts.map(|text| Reason {
                kind: "assumption".to_owned(),
                from,
                to: None,
                text: text.to_string(),
            }));
        }
        example.because.splice(0..0, assumed);
    }
}

/// A span that is missing although a child of it is there: it may have carried an operation.
pub(crate) fn missing_parent(spans: &SpanStore) -> Option<String> {
    let family = Family::new(spans);
    let orphan = family.orphans(spans).next()?;
    Some(format!("span {:016x}, the parent of span {:016x}, is missing", orphan.parent(), orphan.id()))
}
