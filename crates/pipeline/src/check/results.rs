//! Asks the checkers about one property, and turns their outcome or their error into what a report has.

use super::clocks::KnownOrder;
use super::hidden;
use super::own_model::ADVICE;
use super::request::Source;
use super::suggest::{renaming_advice, suggestion};
use crate::Context;
use causet_checkers::budget::Budget;
use causet_checkers::history::History;
use causet_checkers::key_verdicts::{KeyVerdicts, Keys, Withheld};
use causet_checkers::properties::{Standing, TimeUse, overall};
use causet_checkers::verdict::Verdict;
use causet_checkers::{Doubt, Outcome, Prepared, Query, QueryError, models, prepare, properties};
use causet_formats::HistoryMapping;
use causet_platform::external::ModelProgram;
use causet_report::outcome::{
    Answer, CheckResult, Circumstances, LevelAnswer, Measured, Uncertainty, ViolatingOperation,
};
use causet_traces::causal::{place, span_ref};
use causet_traces::store::ReadPosition;
use std::collections::BTreeSet;
use std::time::Duration;

/// The property whose result lists all levels.
pub(crate) const STRONGEST: &str = "strongest";

/// Steps of the search for each level, unless there is another limit: a few seconds.
const LEVEL_STEPS: u64 = 30_000_000;

impl KnownOrder<'_> {
    pub(super) fn check(&self, prepared: &Prepared<'_>, property: &str) -> Result<Outcome, QueryError> {
        match self {
            Self::Times(clocks, spans) => prepared.check_among(property, clocks, spans.as_ref().map(|it| it as _)),
            Self::Causal(order) => prepared.check_in_order(property, order),
        }
    }
}

/// The result for a property; for `strongest`, also those for the weakest levels that are violated.
pub(crate) fn judge(
    history: &History,
    (prepared, query, order): (&Prepared<'_>, &Query<'_>, &KnownOrder<'_>),
    about: &Circumstances<'_>,
    source: &Source<'_>,
    context: &Context,
) -> Result<Vec<CheckResult>, QueryError> {
    let begin = context.now();
    let since = |begin: Duration| context.now().saturating_sub(begin).as_secs_f64() * 1e3;
    if about.property != STRONGEST {
        let outcome = order.check(prepared, about.property)?;
        let mut result = result_of(history, &outcome, about, source, since(begin));
        advise_on_names(&mut result, history, outcome.model, &context.reading().mapping);
        source.locate_quoted(&mut result, history, outcome.quoted_operation);
        return Ok(vec![result]);
    }
    if let KnownOrder::Times(clocks, _) = order {
        clocks.fit(history)?;
    }
    // A level that is hard to decide must not hide the others.
    let steps = query.budget.steps.unwrap_or(LEVEL_STEPS);
    let levels = prepared
        .levels_in_turns(steps, |prepared, level| order.check(prepared, level).expect("levels are properties"))?;
    let verdict = overall(&levels);
    let model = &source.model_name(prepared.model());
    let about = Circumstances { elapsed_ms: since(begin), model, ..about.clone() };
    let mut list = CheckResult {
        levels: levels.iter().map(level_answer).collect(),
        counterexamples: Vec::new(),
        ..CheckResult::new(history, &verdict, &about)
    };
    unless_silent(&mut list);

    let mut violated = Vec::new();
    for level in levels.iter().filter(|level| level.is_limit && level.holds == Some(false)) {
        let Some(outcome) = &level.outcome else { continue };
        let about = Circumstances { property: level.level, ..about.clone() };
        // The question was which levels hold, not whether this one does.
        violated.push(CheckResult { counts: false, ..result_of(history, outcome, &about, source, 0.0) });
    }
    if !violated.is_empty() && violated.iter().all(CheckResult::suspects_skew) {
        list.levels.iter_mut().filter(|level| level.answer == Answer::Violated).for_each(LevelAnswer::withhold);
    }
    Ok([vec![list], violated].concat())
}

/// Takes back a pass that the history could not have failed.
pub(super) fn ask_open_question(result: &mut CheckResult, prepared: &Prepared<'_>) {
    if result.answer != Answer::Holds {
        return;
    }
    match prepared.open_question(&result.property) {
        Some(question) if question.cause != Doubt::EqualTimes || result.property != STRONGEST => {
            result.withhold(Keys::All, Withheld::Both, Uncertainty::asking(question.cause, &question.text));
        }
        _ if result.property == STRONGEST && prepared.has_one_time() => withhold_real_time(&mut result.levels),
        _ => {}
    }
}

/// Without times, the strongest levels that hold are among those that need none.
fn withhold_real_time(levels: &mut [LevelAnswer]) {
    let needs_time = |id: &str| properties::find(id).is_some_and(|property| property.time != TimeUse::None);
    for level in levels.iter_mut().filter(|level| level.answer == Answer::Holds && needs_time(&level.level)) {
        level.withhold();
    }

    let holding = levels.iter().filter(|level| level.answer == Answer::Holds);
    let implied: BTreeSet<String> = holding.flat_map(|level| level.weaker.iter().cloned()).collect();
    for level in levels.iter_mut().filter(|level| level.answer == Answer::Holds) {
        level.is_limit = !implied.contains(&level.level);
    }
}

/// Adds the anomalies that the counterexamples of a result hide, and the doubt if there may be more.
pub(super) fn add_hidden_anomalies(
    result: &mut CheckResult,
    history: &History,
    (query, order): (&Query<'_>, &KnownOrder<'_>),
    about: &Circumstances<'_>,
    source: &Source<'_>,
) {
    // A custom model has only one anomaly, and availability would suffer from forgotten outcomes.
    let Some(model) = models::find(&result.model).filter(|_| source.program.is_none()).map(|model| model.id) else {
        return;
    };
    let is_about_results = properties::find(about.property).is_some_and(|property| property.needs_results());
    if result.counterexamples.is_empty() || !is_about_results || about.property == STRONGEST {
        return;
    }

    let budget = Budget { steps: query.budget.steps.or(Some(LEVEL_STEPS)), ..query.budget.clone() };
    let is_complete = hidden::add_anomalies(result, history, query.shrink, |rest, shrink| {
        let query = Query { model: Some(model), shrink, budget: budget.clone(), ..query.clone() };
        let outcome = order.check(&prepare(rest, &query).ok()?, about.property).ok()?;
        Some(result_of(history, &outcome, about, source, 0.0))
    });
    result.doubt = (!is_complete).then_some(Doubt::HiddenAnomalies);
}

fn level_answer(standing: &Standing) -> LevelAnswer {
    LevelAnswer {
        level: standing.level.to_owned(),
        answer: match standing.holds {
            None => Answer::Unknown,
            Some(true) => Answer::Holds,
            Some(false) => Answer::Violated,
        },
        is_limit: standing.is_limit,
        weaker: standing.weaker.iter().map(|&level| level.to_owned()).collect(),
        measures: match standing.outcome.as_ref().map(|outcome| &outcome.verdict) {
            Some(Verdict::Holds(witness)) => witness.measures.iter().map(Measured::from).collect(),
            _ => Vec::new(),
        },
    }
}

/// Whether a history has no operation that a property is about. Availability is also about those that failed.
pub(crate) fn has_nothing_for(history: &History, property: &str) -> bool {
    history.is_empty() && (history.failed() == 0 || !matches!(property, "available" | "totally-available"))
}

/// Without a single response, nothing could be wrong, and nothing was checked.
fn unless_silent(result: &mut CheckResult) {
    if result.answer == Answer::Holds && result.pending == result.operations {
        result.revise(KeyVerdicts::disregard_pass);
        result.levels.clear();
    }
}

pub(super) fn result_of(
    history: &History,
    outcome: &Outcome,
    about: &Circumstances<'_>,
    source: &Source<'_>,
    elapsed_ms: f64,
) -> CheckResult {
    let model = &source.model_name(outcome.model);
    let about = Circumstances {
        elapsed_ms,
        model,
        partitions: outcome.partitions as u64,
        undecided: &outcome.unknown,
        ..about.clone()
    };
    let mut result = CheckResult::new(history, &outcome.verdict, &about);
    unless_silent(&mut result);
    for operation in result.counterexamples.iter_mut().flat_map(|example| &mut example.operations) {
        source.locate(history, operation);
    }
    log::debug!(
        "checked {} for {} with the model `{}`: {}",
        result.input,
        result.property,
        result.model,
        result.answer.id()
    );
    result
}

/// If the model does not know an operation, it may only have another name. Those of Redis are not the user's to rename.
fn advise_on_names(result: &mut CheckResult, history: &History, model: &str, mapping: &HistoryMapping) {
    if let Some(cause) = result.cause.as_mut().filter(|cause| cause.kind == "unsupported")
        && !history.has_commands()
        && let Some(entry) = models::find(model)
        && history.functions().iter().any(|name| entry.functions.iter().all(|known| known.name != name))
    {
        let detail = suggestion(history, Some(model), mapping).unwrap_or_else(|| cause.detail.clone());
        cause.detail = format!("{detail}; {}; {ADVICE}", renaming_advice(history, Some(model), mapping));
    }
}

impl Source<'_> {
    /// Gives an operation its span, or its place in a file.
    pub(super) fn locate(&self, history: &History, operation: &mut ViolatingOperation) {
        let Some(position) = history.position(operation.index as usize) else { return };
        if let Some(spans) = self.spans {
            let span = span_ref(spans, position as usize);
            (operation.span_id, operation.place) = (Some(span.span_id), span.place);
            operation.trace_id = Some(span.trace_id);
            operation.server = super::servers::called_address(spans.span(position as usize));
            return;
        }
        let position = ReadPosition::from_bits(position);
        if let Some((unit, number)) = position.get() {
            let file = position.input().and_then(|at| self.files.get(at));
            operation.place = Some(place(file.map_or(self.input, |file| file), unit, number));
        }
    }
}

/// If no model knows the operations, they may only have other names.
pub(crate) fn explain(error: &QueryError, history: &History, mapping: &HistoryMapping) -> String {
    match error {
        QueryError::AmbiguousModel { candidates, functions } if candidates.is_empty() => {
            let functions = functions.iter().flat_map(|name| mapping.recorded_names(name)).map(str::to_owned).collect();
            let error = QueryError::AmbiguousModel { functions, candidates: Vec::new() };
            let detail = suggestion(history, None, mapping).unwrap_or_else(|| error.to_string());
            format!("{detail}; {}; {ADVICE}", renaming_advice(history, None, mapping))
        }
        // The name is from the folder of a run.
        QueryError::UnknownModel { name, .. } if ModelProgram::is_name(name) => {
            format!("the model `{name}` is a program, which runs only if --model or --model-command names it")
        }
        _ => error.to_string(),
    }
}
