//! Checks histories, or the operations in traces: one verdict for each input and property.

use super::clocks::KnownOrder;
use super::faults;
use super::merge::in_order_of_time;
use super::promises::{levels_of, with_promises_of};
use super::readings::{ClientFiles, runs_backwards, weigh_times};
use super::redact::redacted;
use super::request::{CheckOptions, Source, known_as};
use super::results::{STRONGEST, add_hidden_anomalies, ask_open_question, explain, has_nothing_for, judge};
use super::silence::SilenceCheck;
use super::suggest::renamed;
use super::surroundings::SpanSurroundings;
use super::unread::obstacle;
use super::why::{Checked, Surroundings};
use super::workload::Workload;
use crate::inputs::read::{can_be_read_only_once, read_places};
use crate::{Context, Data, Done, Inputs, Limits};
use causet_checkers::budget::{Budget, CheckStage, Stages};
use causet_checkers::history::{History, Value};
use causet_checkers::models::{self, Options};
use causet_checkers::order::Sort;
use causet_checkers::{Clocks, Doubt, Prepared, Query, prepare, properties};
use causet_formats::{input, json_value};
use causet_gate::config::FailOn;
use causet_platform::external::{ModelProgram, ModelSession};
use causet_report::outcome::{
    Answer, CheckResult, Circumstances, InputAccount, InputError, RemarkKind, Report, Unknown, UnreadField,
};
use causet_why::CheckedAs;
use std::collections::BTreeSet;
use std::path::Path;

/// The formats that have no times, and so no property of real time.
const UNTIMED_FORMATS: [&str; 4] = ["plume", "awdit", "dbcop", "cobra"];

/// Checks each history, and the operations of all traces together.
pub fn check(data: &Data, options: &CheckOptions, context: &Context) -> Report {
    let mut report = data.report("check");
    for (input, history) in &data.histories {
        if options.since.or(options.until).is_some() {
            let message = "--since and --until select a period of traces, but this is a history".to_owned();
            report.errors.push(InputError { path: data.inputs[*input].path.clone(), position: None, message });
            continue;
        }
        options.history(history, data.merged.as_ref().unwrap_or(&data.inputs[*input]), data, context, &mut report);
    }
    options.weigh_clients_in(data, 0, context, &mut report);
    let others = options.without_traces_of_runs(data);
    let unchecked = others.as_ref().unwrap_or(data);
    if !unchecked.traces.is_empty() {
        let data = unchecked;
        let named = |name: &dyn Fn(&str) -> String| {
            data.traces.iter().map(|traces| name(&traces.path)).collect::<Vec<_>>().join(", ")
        };
        let traces = Source {
            input: &named(&str::to_owned),
            known_as: &named(&|path| known_as(&options.folder, path)),
            lost: data.traces.iter().find_map(InputAccount::lost),
            surroundings: Surroundings {
                is_always: options.always_explains,
                only_traces: data.traces.first().filter(|_| data.traces.len() == 1).map(|only| Path::new(&only.path)),
                ..Surroundings::default()
            },
            program: options.program.as_ref(),
            witness: options.witness.as_deref(),
            seeks_all_anomalies: options.seeks_all_anomalies,
            ..Source::default()
        };
        let recorded = match &data.traces[..] {
            [only] => options.of_recorded_run(&only.path, &mut report),
            several => {
                for file in several {
                    super::recorded_run::note_recorded_run(&file.path, traces.input, &mut report);
                }
                None
            }
        };
        let run = recorded.as_ref().and_then(|_| super::recorded_run::run_of(&data.traces[0].path));
        let lacks_promises = data.spans.key("causet.op.promise").is_none() && options.model.is_none();
        if options.follows_workload && lacks_promises && run.as_ref().and_then(levels_of).is_some() {
            let text = "only the history of this run has its levels; give --property to check its traces";
            report.remark(traces.input, RemarkKind::Assumption, [text.to_owned()]);
        } else {
            let traces = Source {
                start_is_known: recorded.is_some() && options.since.is_none(),
                follows_promises: recorded.as_ref().unwrap_or(options).follows_workload,
                period: options.period_in(&data.spans),
                run,
                ..traces
            };
            recorded.as_ref().unwrap_or(options).spans(&data.spans, traces, context, &mut report);
        }
        if let [only] = &data.traces[..] {
            options.add_simulated_violation(&only.path, None, &mut report);
        }
    }
    if context.stopped().is_none() {
        faults::note(&mut report, context);
    }
    context.exhibit_traces(&data.spans, &report);
    report
}

/// Reads and checks one input after the other, so that only one is in memory. Rotated files count as one input, and so do
/// the traces of instances that ran together. `done` receives a report with the errors in the paths, and then the report of each input by itself.
pub fn check_each(inputs: &Inputs, options: &CheckOptions, context: &Context, mut done: impl FnMut(&Report)) -> Report {
    let (places, errors) = input::expand(&inputs.paths, &inputs.ignore, &|| context.stopped().is_none());
    let mut report = Report { errors, ..Report::new("check") };
    done(&report);
    let last = options.check_places(&places, inputs, context, &mut report, done);
    // Freeing a long history takes a tenth of the time, which the report need not wait for.
    rayon::spawn(move || drop(last));

    // If the limit was reached before the format of any input was recognized, no result has it as its cause.
    // A limit that only kept the keys of the last input from being checked together has cost no verdict.
    let is_complete = report.results.last().is_some_and(|last| {
        last.is_per_key()
            && report.inputs.len() >= places.len()
            && (context.reading().merges || report.inputs.last().is_some_and(|input| input.path == last.input))
    });
    if !is_complete && report.results.iter().all(|result| result.answer != Answer::Unknown) {
        report.cause = context.stopped().or(report.cause.take());
    }
    report
}

impl CheckOptions {
    /// Reads and checks the files of one stream after the other. Returns the data of the last file, unless it continues others.
    pub(crate) fn check_places(
        &self,
        places: &[input::InputPlace],
        how: &Inputs,
        context: &Context,
        report: &mut Report,
        mut done: impl FnMut(&Report),
    ) -> Option<Data> {
        let context = &self.reading(context);
        let (mut clients, first, mut last) = (ClientFiles::default(), report.results.len(), None);
        let mut request = self.clone();
        request.traces.extend(super::why::files_with_traces(places));
        let places = &self.once_for_each_run(places);
        for (at, run) in self.runs_among(places, how, context).iter().enumerate() {
            let data = read_places(run, how, context);
            let progress = if places.len() > 1 { Done::Items(at as u64, places.len() as u64) } else { Done::Begun };
            context.at("checking", progress);
            let part = crate::check(&data, &request, context);
            done(&part);
            report.append(part);

            // The members of an archive have been weighed together.
            if data.histories.len() == 1 {
                clients.add(&data);
            }
            last = (at + 1 == places.len()).then_some(data);
        }

        let merge = |paths: &[&str], context: &Context| {
            let again = places.iter().filter(|place| !can_be_read_only_once(place) && paths.contains(&&*place.name()));
            let again = Vec::from_iter(again.cloned());
            (again.len() == paths.len()).then(|| read_places(&again, how, context))
        };
        self.weigh_clients(&clients, merge, first, context, report);
        last
    }

    /// The options for one of Jepsen's formats, if they have its name of a model that is ambiguous elsewhere.
    pub(crate) fn as_in_jepsen(&self, input: &str, report: &mut Report) -> Option<Self> {
        self.model.as_deref().filter(|model| *model == models::JEPSEN_QUEUE && self.program.is_none())?;
        let text = "as in Jepsen, `queue` means `total-queue`: the order is not checked, which `fifo-queue` would do";
        report.add_caveats(input, RemarkKind::Assumption, vec![Doubt::UncheckedOrder.says(text)]);
        Some(Self { model: Some("total-queue".to_owned()), ..self.clone() })
    }

    /// Checks the history of one input of the data.
    pub(crate) fn history(
        &self,
        history: &History,
        input: &InputAccount,
        data: &Data,
        context: &Context,
        report: &mut Report,
    ) {
        let is_of_jepsen = data.is_of_jepsen(input);
        if let Some(options) = is_of_jepsen.then(|| self.as_in_jepsen(&input.path, report)).flatten() {
            return options.history(history, input, data, context, report);
        }

        for (_, kind, text) in data.notes.iter().filter(|(path, ..)| *path == input.path) {
            report.remark(&input.path, *kind, [text.clone()]);
        }
        let is_built_in = self.program.is_none();
        let recorded = data.may_be_of_run(&input.path).then(|| self.of_recorded_run(&input.path, report)).flatten();
        let run = recorded.as_ref().and_then(|_| super::recorded_run::run_of(&input.path));
        let request = recorded.as_ref().unwrap_or(self);
        let declared = run.as_ref().filter(|_| is_built_in).and_then(|run| with_promises_of(run, history));
        let history = declared.as_ref().unwrap_or(history);

        let restated = is_built_in.then(|| request.restated(history, &input.path, report)).flatten();
        let (history, options) = restated.as_ref().map_or((history, request), |(history, options)| (history, options));
        let (renamed, assumption) =
            (is_built_in && !history.has_commands()).then(|| renamed(history, self.model.as_deref())).flatten().unzip();
        let history = renamed.as_ref().unwrap_or(history);
        report.remark(&input.path, RemarkKind::Assumption, assumption);

        let workload = match is_built_in {
            true => Workload::of(history, data.origins.get(&input.path), options, request.follows_workload),
            false => Workload::default(),
        };
        let mut options = options.clone();
        options.model = options.model.or(workload.model);
        if !workload.properties.is_empty() {
            options.properties = workload.properties;
        } else if request.follows_workload && UNTIMED_FORMATS.contains(&&*input.format) {
            options.properties = vec!["serializable".to_owned()];
            let text = format!("the format {} has no times, so the property is serializable", input.format);
            report.remark(&input.path, RemarkKind::Assumption, [text]);
        }
        report.remark(&input.path, RemarkKind::Assumption, workload.assumptions);
        report.remark(&input.path, RemarkKind::Warning, workload.warnings);
        let (fields, is_jepsen_run) = (data.unread_fields_in(&input.path), data.origins.contains_key(&input.path));
        let as_in_jepsen = UnreadField::irrelevant(&Vec::from_iter(&fields)).filter(|_| is_jepsen_run);
        report.remark(&input.path, RemarkKind::Assumption, as_in_jepsen.map(|text| format!("as in Jepsen, {text}")));
        let source = Source {
            property: None,
            follows_promises: request.follows_workload,
            is_part: false,
            input: &input.path,
            known_as: &options.known_as.clone().unwrap_or_else(|| known_as(&options.folder, &input.path)),
            files: data.spans.inputs(),
            spans: None,
            selected: None,
            losses: &[],
            period: Default::default(),
            lost: input.lost(),
            unread: data.unread_in(&input.path),
            omitted_result: data.omitted_results.get(&input.path).filter(|_| !is_jepsen_run && run.is_none()),
            fields: (!is_jepsen_run).then_some(&fields[..]),
            run,
            surroundings: Surroundings {
                file: Some((Path::new(&input.path), &input.format)),
                run: data.origins.get(&input.path).map(|origin| &origin.run),
                spans: Some(&data.spans),
                paths: &self.traces,
                is_always: self.always_explains,
                only_traces: None,
            },
            program: self.program.as_ref(),
            witness: self.witness.as_deref(),
            seeks_all_anomalies: self.seeks_all_anomalies,
            model_options: &workload.options,
            start_is_known: workload.start_is_known
                || recorded.is_some()
                || faults::is_simulated(Path::new(&input.path)),
        };
        let first = report.results.len();
        options.each_promise(history, &source, context, report);

        // In Jepsen, the lines are the order of the events.
        let has_order = is_of_jepsen || self.is_segment || context.reading().mapping.states_order();
        if !has_order && runs_backwards(history) {
            let source = Source { witness: None, seeks_all_anomalies: false, ..source };
            let by_time = in_order_of_time(history).map(|history| {
                let mut other = Report::default();
                options.for_verdict().each_promise(&history, &source, &context.silent(), &mut other);
                other.results
            });
            weigh_times(by_time.as_deref(), first, report);
        }
        self.add_simulated_violation(&input.path, Some(history), report);
    }

    /// Checks ids, options, values and paths, independently of any history. It runs no model.
    ///
    /// # Errors
    /// What is wrong, and which ids or options exist.
    pub fn validate(&self) -> Result<(), String> {
        // Only the format of a history says whether Jepsen's names apply.
        self.as_in_jepsen("", &mut Report::default()).as_ref().unwrap_or(self).validate_for_spans()
    }

    /// The same if the operations are known to come from spans.
    #[doc(hidden)]
    pub fn validate_for_spans(&self) -> Result<(), String> {
        self.program.iter().try_for_each(ModelProgram::validate)?;

        // The model can't be inferred without operations.
        let built_in = if self.program.is_some() { None } else { self.model.as_deref() };
        let model = built_in.or(Some("register"));
        let options = if built_in.is_some() { &self.model_options[..] } else { &[] };
        let (history, query) = (History::default(), Query { model, options, ..Query::default() });
        let prepared = prepare(&history, &query).map_err(|error| error.to_string())?;
        self.properties
            .iter()
            .try_for_each(|property| prepared.check(property).map(drop))
            .map_err(|error| error.to_string())
    }

    pub(crate) fn each_property(&self, history: &History, source: &Source<'_>, context: &Context, report: &mut Report) {
        let context = context.within(Limits { timeout: self.timeout, ..Limits::default() });
        let recorded = history;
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

        let first_result = report.results.len();
        match source.program {
            Some(program) => self.with_own_model(program, (history, source), &context, report),
            None => self.with_model(None, history, source, &context, report),
        }
        self.weigh_numerals(recorded, source, first_result, &context, report);
        if let Some(plain) = &plain {
            self.name_translation(plain, source, first_result, report);
        }
        if source.run.as_ref().is_some_and(|run| run.inconclusive.is_some()) {
            super::recorded_run::withhold_passes(&mut report.results[first_result..]);
        }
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
    pub(crate) fn with_model(
        &self,
        session: Option<&ModelSession>,
        history: &History,
        source: &Source<'_>,
        context: &Context,
        report: &mut Report,
    ) {
        let lost = source.lost.as_ref().filter(|_| !self.lenient).map(|lost| lost_data(lost));
        // The clients of a run record every operation, with one clock.
        let around = source.spans.filter(|_| source.run.is_none()).map(|it| SpanSurroundings::new(it, self.lenient));
        let order = match history.is_empty() {
            true => Ok(KnownOrder::Times(Clocks::Exact, None)),
            false => {
                self.order.of(history, source.spans, around).map_err(|missing| Unknown::new("missing-data", missing))
            }
        };
        let of_run = Vec::from_iter(source.run.as_ref().map(|_| causet_lab::unchecked_results()));
        let options = [&of_run, source.model_options, &self.model_options].concat();
        let query = self.query(&options, session, source, context);
        let prepare = || match session {
            Some(session) => Ok(session.model().prepare(history, &query)),
            None => prepare(history, &query),
        };
        let mut cause = context.stopped().or(lost);
        let (mut prepared, mut unread, first_result) = (None, None, report.results.len());
        // What a model of the user's has read is known only afterwards.
        if session.is_none() {
            prepared = (cause.is_none() && source.fields.is_some() && !history.is_empty()).then(prepare);
            let ready = prepared.as_ref().and_then(|it| it.as_ref().ok());
            (cause, unread) = self.unless_unread(cause, (history, ready), source, context, report);
        }
        let cause = cause.or(order.as_ref().err().cloned());
        let cause_of =
            |property: &str| cause.clone().or(super::recorded_run::undecidable(source.run.as_ref(), property));
        let unchecked = |property: &str| match cause_of(property) {
            Some(_) => Some(Answer::Unknown),
            None => has_nothing_for(history, property).then_some(Answer::Empty),
        };
        let order = order.unwrap_or(KnownOrder::Times(Clocks::Exact, None));

        // `strongest` uses whatever time is left, so it comes last.
        let mut turns = Vec::from_iter(self.property_ids().filter(|id| source.property.is_none_or(|only| only == *id)));
        turns.order_by_key(|id| *id == STRONGEST);
        for property in turns {
            let about = Circumstances { property, ..self.circumstances(source) };
            let mut results = match unchecked(property) {
                Some(answer) => Ok(vec![CheckResult::unchecked(history, answer, cause_of(property), &about)]),
                None => prepared
                    .get_or_insert_with(prepare)
                    .as_ref()
                    .map_err(Clone::clone)
                    .and_then(|prepared| judge(history, (prepared, &query, &order), &about, source, context)),
            };
            if let Ok(results) = &mut results {
                if let Some(Ok(prepared)) = prepared.as_ref().filter(|_| !self.is_segment) {
                    ask_open_question(&mut results[0], prepared);
                }
                unread.iter().for_each(|unread| unread.withhold(results));
                for result in results.iter_mut().filter(|_| source.seeks_all_anomalies) {
                    add_hidden_anomalies(result, history, (&query, &order), &about, source);
                }
            }
            match results {
                // A model of the user's may find the result in any field.
                Ok(results) if session.is_some() => self.add(results, report),
                Ok(results) => self.add(source.unless_omitted(history, query.options, results), report),
                Err(error) => {
                    let message = explain(&error, history, &context.reading().mapping);
                    report.errors.push(InputError { path: source.input.to_owned(), position: None, message });
                    return;
                }
            }
            let is_judged = context.stopped().is_none() && unchecked(property).is_none();
            if let Some(Ok(prepared)) = prepared.as_ref().filter(|_| is_judged) {
                report.add_caveats(source.input, RemarkKind::Assumption, prepared.assumptions());
                report.add_caveats(source.input, RemarkKind::Warning, prepared.warnings(property));
                if property == "linearizable" && history.has_commands() {
                    self.name_retries(prepared, history, source, report);
                }
            }
        }
        self.restore_order(&mut report.results[first_result..]);

        let has_other_order = !matches!(&order, KnownOrder::Times(clocks, _) if clocks.are_exact());
        let how = CheckedAs { query: query.clone(), begins_late: source.spans.is_some(), has_other_order };
        let checked = Checked { history, carrier: source.spans, how, first_result };
        let prepared = prepared.and_then(Result::ok).filter(|_| cause.is_none());
        self.explain(session, (&checked, prepared.as_ref()), source, context, report);
        if cause.is_none() && session.is_none() {
            let check =
                SilenceCheck { history, query: &query, order: &order, about: self.circumstances(source), source };
            let results = report.results[first_result..].iter_mut();
            let warnings: BTreeSet<String> = results.filter_map(|result| check.show_excused(result)).collect();
            report.remark(source.input, RemarkKind::Warning, warnings);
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
            Some(_) => source.surroundings.decline(checked, report),
            None => source.surroundings.explain(checked, &self.rules, context, report),
        }

        // The whole history would have every key and value that the application stored.
        let is_private =
            source.spans.is_some() && self.rules.iter().any(causet_traces::extract::Rule::reads_statements);
        if is_private && !context.privacy().shows_values() {
            source.witness.inspect(|witness| witness.withhold());
            return;
        }

        let holds = report.results[checked.first_result..].iter().all(|result| result.answer == Answer::Holds);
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

    /// The ids of the properties, which the user may have given by their names in other tools.
    #[doc(hidden)]
    pub fn property_ids(&self) -> impl Iterator<Item = &str> {
        self.properties.iter().map(|name| properties::find(name).map_or(name.as_str(), |property| property.id))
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
        let missing = result.cause.as_ref().is_some_and(|cause| cause.kind == "missing-data");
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

fn lost_data(lost: &str) -> Unknown {
    Unknown::new("missing-data", format!("{lost}; `lenient` checks the rest"))
}
