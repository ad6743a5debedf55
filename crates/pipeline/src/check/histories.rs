//! Checks histories, or the operations in traces: one verdict for each input and property.

use super::clients::ClientFiles;
use super::faults;
use super::promises::{levels_of, with_promises_of};
use super::request::{CheckOptions, Source, known_as};
use super::why::Surroundings;
use super::workload::Workload;
use crate::inputs::read::{can_be_read_only_once, read_places};
use crate::{Context, Data, Done, Inputs};
use causet_checkers::guesses::Guessing;
use causet_checkers::history::History;
use causet_checkers::names::renamed;
use causet_checkers::{Doubt, Query, models, prepare, properties};
use causet_formats::input;
use causet_platform::external::ModelProgram;
use causet_report::outcome::{Answer, InputAccount, InputError, RemarkKind, Report, UnreadField};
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
    options.weigh_clients_in(data, context, &mut report);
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
                follows_promises: recorded.as_ref().unwrap_or(options).checks_promises(),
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
        let (mut clients, mut last) = (ClientFiles::default(), None);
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
        self.weigh_clients(&clients, merge, context, report);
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
            follows_promises: request.checks_promises(),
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
                || self.starts_empty
                || recorded.is_some()
                || faults::is_simulated(Path::new(&input.path)),
            guessing: Guessing::All,
            // In Jepsen, the lines are the order of the events.
            has_open_order: !is_of_jepsen && !self.is_segment && !context.reading().mapping.states_order(),
        };
        let mut own = options.judge(history, &source, context);
        faults::weigh_marked(history, &input.path, &mut own);
        report.append(own);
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

    /// Whether an operation that declares a promise is checked for that.
    fn checks_promises(&self) -> bool {
        self.follows_workload || self.follows_promises
    }

    /// The ids of the properties, which the user may have given by their names in other tools.
    pub fn property_ids(&self) -> impl Iterator<Item = &str> {
        self.properties.iter().map(|name| properties::find(name).map_or(name.as_str(), |property| property.id))
    }
}
