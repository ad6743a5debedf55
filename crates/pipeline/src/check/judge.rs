//! The way from a history to its results. Each step returns a report of its own, which has only the results of that history.
//!
//! Take a file whose last read is stale by the order of its lines, but not by its times, and which has a field that nothing reads.
//!
//! | step | what it does | verdict |
//! |---|---|---|
//! | [`CheckOptions::each_promise`] | divides the operations by the levels that they promise, if they do | |
//! | [`CheckOptions::each_property`] | gives the model values that it can compare | |
//! | [`ModelCheck::results`] | asks the checkers, whose `query::decide` has the steps from there | violated |
//! | | withholds what the history could not have failed, or what an unread field may change | unknown, unless the field is ignored |
//! | [`readings::weigh`] | checks the other readings of the history, here its times | unknown, unless `--order` is given |
//!
//! For spans, [`super::spans`] then withholds the passes of keys that may lack operations. A verdict changes only through
//! [`CheckResult::revise`], which derives the totals, the lists of keys and the fingerprint from one table.

use super::clocks::KnownOrder;
use super::readings;
use super::recorded_run::undecidable;
use super::redact::redacted;
use super::request::{CheckOptions, Source};
use super::results::{self, STRONGEST, add_hidden_anomalies, ask_open_question, explain, has_nothing_for};
use super::silence::SilenceCheck;
use super::surroundings::SpanSurroundings;
use super::unread::{FieldQuestion, obstacle, withhold_if_omitted};
use super::why::Checked;
use crate::{Context, Limits};
use causet_checkers::budget::{Budget, CheckStage, Stages};
use causet_checkers::history::{History, Value};
use causet_checkers::models::{self, Options};
use causet_checkers::order::Sort;
use causet_checkers::{Clocks, Prepared, Query, QueryError, prepare};
use causet_formats::{OmittedResult, json_value};
use causet_gate::config::FailOn;
use causet_platform::external::ModelSession;
use causet_report::outcome::{Answer, CheckResult, Circumstances, InputError, RemarkKind, Report, Unknown};
use causet_why::CheckedAs;
use std::cell::LazyCell;
use std::collections::BTreeSet;

/// The check of a history against one model.
struct ModelCheck<'a> {
    history: &'a History,
    source: &'a Source<'a>,
    query: &'a Query<'a>,
    order: &'a KnownOrder<'a>,
    /// Why no property is checked, if so.
    cause: Option<Unknown>,
    unread: Option<FieldQuestion>,
}

impl ModelCheck<'_> {
    /// The result for a property that needs no search.
    fn unchecked(&self, about: &Circumstances<'_>) -> Option<CheckResult> {
        let cause = self.cause.clone().or_else(|| undecidable(self.source.run.as_ref(), about.property));
        let answer = match cause {
            Some(_) => Answer::Unknown,
            None => has_nothing_for(self.history, about.property).then_some(Answer::Empty)?,
        };

        let mut result = CheckResult::unchecked(self.history, answer, cause, about);
        result.doubt = self.unread.as_ref().and_then(|question| question.doubt_behind(&result));
        Some(result)
    }

    /// The result for a property; for `strongest`, also those for the weakest levels that are violated.
    fn results(
        &self,
        options: &CheckOptions,
        prepared: &Prepared<'_>,
        about: &Circumstances<'_>,
        context: &Context,
    ) -> Result<Vec<CheckResult>, QueryError> {
        let Self { history, source, query, order, .. } = *self;
        let mut results = results::judge(history, (prepared, query, order), about, source, context)?;

        if !options.is_segment {
            ask_open_question(&mut results[0], prepared);
        }
        if let Some(unread) = &self.unread {
            unread.withhold(&mut results);
        }
        for result in results.iter_mut().filter(|_| source.seeks_all_anomalies) {
            add_hidden_anomalies(result, history, (query, order), about, source);
        }

        // A model of the user's may find the result in any field.
        if let Some(omitted) = source.omitted_result.filter(|_| source.program.is_none())
            && results.iter().any(|result| !result.counterexamples.is_empty())
            && omitted.is_ambiguous(OmittedResult::writes_zero(history), query.options)
        {
            withhold_if_omitted(&mut results, omitted);
        }
        Ok(results)
    }
}

impl CheckOptions {
    /// The results of one history, with their remarks and explanations.
    pub(crate) fn judge(&self, history: &History, source: &Source<'_>, context: &Context) -> Report {
        let mut report = self.each_promise(history, source, context);
        readings::weigh(self, history, source, context, &mut report);
        report
    }

    pub(super) fn each_property(&self, history: &History, source: &Source<'_>, context: &Context) -> Report {
        let context = context.within(Limits { timeout: self.timeout, ..Limits::default() });
        let options = Options(&self.model_options);
        let has_model = self.has_redis_model(source) && history.fits_redis_model(options);
        let plain = (history.has_commands() && !has_model).then(|| history.to_plain(options, &json_value));
        let history = plain.as_ref().map_or(history, |plain| &plain.history);

        let comparable = history.with_comparable_values(&json_value);
        let history = comparable.as_ref().unwrap_or(history);
        let respelled = history.with_stated_spellings(options, &json_value);
        let history = respelled.as_ref().unwrap_or(history);
        let redacted =
            source.program.is_none().then(|| redacted(history, &self.model_options, context.privacy())).flatten();
        let history = redacted.as_ref().unwrap_or(history);

        let mut report = match source.program {
            Some(program) => self.with_own_model(program, history, source, &context),
            None => self.with_model(None, history, source, &context),
        };
        if let Some(plain) = &plain {
            self.name_translation(plain, source, &mut report);
        }
        if source.run.as_ref().is_some_and(|run| run.inconclusive.is_some()) {
            super::recorded_run::withhold_passes(&mut report.results);
        }
        report
    }

    /// Whether Redis commands are judged by their own rules. Other models get plain reads and writes.
    pub(super) fn has_redis_model(&self, source: &Source<'_>) -> bool {
        let is_kv = self.model.as_deref().is_none_or(|id| models::find(id).is_some_and(|model| model.id == "kv"));
        is_kv && source.program.is_none()
    }

    pub(crate) fn circumstances<'a>(&'a self, source: &Source<'a>) -> Circumstances<'a> {
        let Source { input, known_as, .. } = *source;
        Circumstances { check: &self.name, input, known_as, options: &self.model_options, ..Circumstances::default() }
    }

    /// Checks each property against a built-in model, or against the one of a session.
    pub(super) fn with_model(
        &self,
        session: Option<&ModelSession>,
        history: &History,
        source: &Source<'_>,
        context: &Context,
    ) -> Report {
        let mut report = Report::default();
        let of_run = Vec::from_iter(source.run.as_ref().map(|_| causet_lab::unchecked_results()));
        let options = [&of_run, source.model_options, &self.model_options].concat();
        let query = self.query(&options, session, source, context);
        let prepared = LazyCell::new(|| match session {
            Some(session) => Ok(session.model().prepare(history, &query)),
            None => prepare(history, &query),
        });

        let lost = source.lost.as_ref().filter(|_| !self.lenient).map(|lost| lost_data(lost, history));
        let (mut cause, mut unread) = (context.stopped().or(lost), None);
        // What a model of the user's has read is known only afterwards.
        if session.is_none() {
            let is_needed = cause.is_none() && source.fields.is_some() && !history.is_empty();
            let ready = if is_needed { prepared.as_ref().ok() } else { None };
            (cause, unread) = self.unless_unread(cause, (history, ready), source, context, &mut report);
        }
        let order = self.order_of(history, source).unwrap_or_else(|missing| {
            cause.get_or_insert(Unknown::missing_data(missing));
            KnownOrder::Times(Clocks::Exact, None)
        });
        let check = ModelCheck { history, source, query: &query, order: &order, cause, unread };

        // `strongest` uses whatever time is left, so it comes last.
        let mut turns = Vec::from_iter(self.property_ids().filter(|id| source.property.is_none_or(|only| only == *id)));
        turns.order_by_key(|id| *id == STRONGEST);
        for property in turns {
            let about = Circumstances { property, ..self.circumstances(source) };
            if let Some(result) = check.unchecked(&about) {
                self.add(vec![result], &mut report);
                continue;
            }

            let ready = prepared.as_ref().map_err(Clone::clone);
            match ready.and_then(|prepared| Ok((prepared, check.results(self, prepared, &about, context)?))) {
                Ok((prepared, results)) => {
                    self.add(results, &mut report);
                    if context.stopped().is_none() {
                        self.add_caveats(prepared, property, &check, &mut report);
                    }
                }
                Err(error) => {
                    let message = explain(&error, history, &context.reading().mapping);
                    report.errors.push(InputError { path: source.input.to_owned(), position: None, message });
                    return report;
                }
            }
        }
        self.restore_order(&mut report.results);

        let has_other_order = !matches!(&order, KnownOrder::Times(clocks, _) if clocks.are_exact());
        let how = CheckedAs { query: query.clone(), begins_late: source.spans.is_some(), has_other_order };
        let checked = Checked { history, carrier: source.spans, how };
        let prepared = LazyCell::get(&prepared).and_then(|it| it.as_ref().ok()).filter(|_| check.cause.is_none());
        self.explain(session, (&checked, prepared), source, context, &mut report);
        if check.cause.is_none() && session.is_none() {
            let silence =
                SilenceCheck { history, query: &query, order: &order, about: self.circumstances(source), source };
            let results = report.results.iter_mut();
            let warnings: BTreeSet<String> = results.filter_map(|result| silence.show_excused(result)).collect();
            report.remark(source.input, RemarkKind::Warning, warnings);
        }
        report
    }

    fn order_of<'s>(&self, history: &History, source: &Source<'s>) -> Result<KnownOrder<'s>, String> {
        if history.is_empty() {
            return Ok(KnownOrder::Times(Clocks::Exact, None));
        }
        // The clients of a run record every operation, with one clock.
        let around = source.spans.filter(|_| source.run.is_none()).map(|it| SpanSurroundings::new(it, self.lenient));
        self.order.of(history, source.spans, around)
    }

    /// Says what the verdict on a property assumes, and what it does not cover.
    fn add_caveats(&self, prepared: &Prepared<'_>, property: &str, check: &ModelCheck<'_>, report: &mut Report) {
        let ModelCheck { history, source, .. } = *check;
        report.add_caveats(source.input, RemarkKind::Assumption, prepared.assumptions());
        report.add_caveats(source.input, RemarkKind::Warning, prepared.warnings(property));
        if property == "linearizable" && history.has_commands() {
            self.name_retries(prepared, history, source, report);
        }
    }

    /// Puts results in the order of the properties. Those of other levels belong to `strongest`.
    fn restore_order(&self, results: &mut [CheckResult]) {
        let place = |property: &str| self.property_ids().position(|id| id == property);
        results.order_by_key(|result| place(&result.property).or_else(|| place(STRONGEST)));
    }

    /// Says why the violations happened, and keeps the witness and what the page shows.
    fn explain(
        &self,
        session: Option<&ModelSession>,
        (checked, prepared): (&Checked<'_>, Option<&Prepared<'_>>),
        source: &Source<'_>,
        context: &Context,
        report: &mut Report,
    ) {
        match session {
            Some(session) if !session.confirm() || obstacle(&source.unread_in(session), context).is_some() => return,
            Some(_) => source.surroundings.decline(report),
            None => source.surroundings.explain(checked, &self.rules, context, report),
        }

        // The whole history would have every key and value that the application stored.
        let is_private =
            source.spans.is_some() && self.rules.iter().any(causet_traces::extract::Rule::reads_statements);
        if is_private && !context.privacy().shows_values() {
            source.witness.inspect(|witness| witness.withhold());
            return;
        }

        let holds = report.results.iter().all(|result| result.answer == Answer::Holds);
        let wanted = source.witness.zip(prepared).filter(|_| holds);
        let order = wanted.and_then(|(witness, prepared)| {
            witness.find(
                checked.history,
                prepared,
                &|operation| source.locate(checked.history, operation),
                &checked.how.query.budget,
            )
        });
        if !source.is_part {
            context.exhibit_check(checked, &source.surroundings, prepared, order, report);
        }
    }

    fn query<'a>(
        &'a self,
        options: &'a [(String, Value)],
        session: Option<&ModelSession>,
        source: &Source<'_>,
        context: &Context,
    ) -> Query<'a> {
        Query {
            model: self.model.as_deref(),
            options,
            start_is_known: source.start_is_known,
            guessing: source.guessing.clone(),
            shrink: self.shrink,
            fail_fast: self.fail_fast,
            budget: self.budget(session, context),
            ..Query::default()
        }
    }

    fn budget(&self, session: Option<&ModelSession>, context: &Context) -> Budget {
        let bytes = self.bytes.or(context.limits().memory);
        let stop = session.map_or_else(|| context.stop().clone(), ModelSession::stop);
        Budget { stop, bytes, steps: self.steps, stages: stages(context) }
    }

    pub(crate) fn add(&self, results: Vec<CheckResult>, report: &mut Report) {
        // A level that is required has a result of its own, so `strongest` need not explain it too.
        let is_repeated = |result: &CheckResult| !result.counts && self.property_ids().any(|id| id == result.property);
        report
            .results
            .extend(results.into_iter().filter(|result| !is_repeated(result)).map(|result| self.counted(result)));
    }

    /// Whether the verdict can fail the gate, according to `fail-on`.
    fn counted(&self, result: CheckResult) -> CheckResult {
        // Only `never` ignores missing data: it is not a limit of the search.
        let missing = result.cause.as_ref().is_some_and(Unknown::is_missing_data);
        let counts = match self.fail_on {
            FailOn::Unknown => true,
            FailOn::Violated => result.answer != Answer::Unknown || missing,
            FailOn::Never => false,
        };
        // Beside a level that is required, the list of all levels is only information.
        let is_listed =
            result.property == STRONGEST && result.answer == Answer::Unknown && !missing && self.properties.len() > 1;
        let counts = counts && result.counts && !is_listed;
        CheckResult { counts, undecided_counts: self.fail_on == FailOn::Unknown, ..result }
    }
}

/// Reports the stages of a check as progress.
fn stages(context: &Context) -> Stages {
    let context = context.clone();
    Stages::new(move |stage| {
        context.begin(match stage {
            CheckStage::Deciding => "checking",
            CheckStage::Minimizing => "minimizing counterexamples",
        });
    })
}

fn lost_data(lost: &str, rest: &History) -> Unknown {
    if rest.is_empty() {
        return Unknown::missing_data(lost);
    }
    Unknown::missing_data(format!("{lost}; `lenient` checks the rest"))
}
