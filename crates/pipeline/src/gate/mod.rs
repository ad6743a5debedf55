//! Runs everything in a configuration: reads its inputs, checks the histories, and passes on the traces.
//!
//! Groups of whole traces add to a `Survey`, as in `analyze`, and to the gate's own `observations`,
//! so that one evaluation serves memory and partitions.

pub(super) mod baseline;
pub(super) mod command;
mod earlier_names;
pub mod for_check;
mod observations;
mod paths;
mod period;
pub mod plan;
pub mod presence;
mod ragged_end;
mod rules;
mod selection;
mod structure;
mod traces;

use super::check::faults;
use super::check::request::absolute;
use super::cluster::Partitions;
use super::inputs::pushdown::{Catalog, Scale};
use super::inputs::read::{read_places, scan_places};
use super::inputs::spill::{Demand, within_memory};
use super::{CheckOptions, Context, Data, Inputs};
use causet_checkers::history::History;
use causet_formats::input::{self, InputPlace};
use causet_gate::config::DataKind;
use causet_gate::config::Incomplete;
use causet_report::outcome::{
    Answer, Coverage, Gap, Gate, InputAccount, InputError, InputState, Judge, OmissionEffect, Report, Skip, Warning,
};
use causet_traces::store::SpanStore;
use plan::{Plan, beside, key_mode};
use presence::{Presence, exists};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use toml::Spanned;

const AMONG_TRACES: &str =
    "a history among the inputs of [traces] is not checked; name it in the inputs of a [[check]]";

/// Runs the checks and expectations of a `causet.toml`. If `inputs` has paths, they replace the inputs of the configuration; of
/// its other fields, only `strict` and `ignore` are used.
pub fn gate(plan: &Plan, inputs: &Inputs, context: &Context) -> Report {
    plan.run_at(inputs, (Scale::of(context), &std::env::temp_dir()), context)
}

impl Plan {
    /// The inputs of all sections, as they are written.
    pub fn inputs(&self) -> Vec<String> {
        let config = &self.loaded.config;
        let of_checks = config.checks.iter().flat_map(|check| &check.inputs);
        config.traces.inputs.iter().chain(of_checks).map(|input| input.as_ref().clone()).collect()
    }

    /// Runs the plan with these sizes at which traces go to partitions, and this directory for them.
    pub fn run_at(&self, inputs: &Inputs, spill: (Scale, &Path), context: &Context) -> Report {
        let (scale, folder) = spill;
        within_memory(Demand::Analysis, scale, context, |scale, context| {
            run_once(self, inputs, (scale, folder), context)
        })
    }
}

fn run_once(plan: &Plan, inputs: &Inputs, spill: (Scale, &Path), context: &Context) -> Report {
    let config = plan.loaded.path.display().to_string();
    let mut report = Report { fail_on: plan.fail_on, ..Report::new("gate") };
    report.gate = Some(Gate { config, ..Gate::default() });
    report.results.clone_from(&plan.command.asserted.passed);
    report.remarks.clone_from(&plan.command.asserted.remarks);
    let inputs = &Inputs { ignore: plan.ignore.and(&inputs.ignore), ..inputs.clone() };
    let context = &context.clone().configured(&plan.loaded);
    let mut run =
        Run { plan, inputs, context, report, checked: BTreeSet::new(), spill, partitions: None, waived: Vec::new() };
    run.warn_of_weak_checks();
    let data = if inputs.paths.is_empty() { run.configured() } else { run.given() };
    if context.stopped().is_none() {
        run.traces(&data);
    }
    let mut report = run.report;
    // A file can be an input of several checks.
    let mut known = BTreeSet::new();
    report.errors.retain(|error| known.insert(error.clone()));
    if report.results.iter().all(|result| result.answer != Answer::Unknown) {
        report.cause = context.stopped().or(report.cause.take());
    }
    if context.stopped().is_none() {
        faults::note(&mut report, context);
    }
    report.results.extend_from_slice(&plan.command.asserted.failed);
    report
}

fn spill_error(message: String) -> InputError {
    InputError { path: "traces".to_owned(), position: None, message }
}

struct Run<'a> {
    plan: &'a Plan,
    inputs: &'a Inputs,
    context: &'a Context,
    report: Report,
    /// The files that a check has read.
    checked: BTreeSet<PathBuf>,
    spill: (Scale, &'a Path),
    /// The spans of the data that was last read, if they do not fit into memory.
    partitions: Option<Partitions>,
    /// The optional data that is absent.
    waived: Vec<DataKind>,
}

impl Run<'_> {
    fn config(&self) -> String {
        self.plan.loaded.path.display().to_string()
    }

    fn gap(&mut self, answer: Answer, place: String, message: String) {
        self.report.gate.get_or_insert_default().gaps.push(Gap::new(answer, place, message));
    }

    fn warn(&mut self, place: String, message: String) {
        self.report.gate.get_or_insert_default().warnings.push(Warning { place, message });
    }

    /// The command of `causet baseline` for the inputs and the configuration of this run, as a part of a sentence.
    fn baseline_command(&self, verb: &str, more_inputs: &[String]) -> String {
        let inputs = self.inputs.paths.iter().chain(more_inputs).map(|path| super::input_again(path));
        let mut words = vec![verb.to_owned()];
        words.extend(inputs.map(|input| input.unwrap_or_else(|| "-".to_owned())));
        if self.plan.loaded.path.is_file() && self.config() != causet_gate::config::FILE_NAME {
            words.push(format!("--config {}", super::quoted(&self.config())));
        }

        let stream = if words.iter().any(|word| word == "-") { ", with the same data piped in," } else { "" };
        format!("`causet baseline {}`{stream}", words.join(" "))
    }

    /// Missing spans make the gate inconclusive, unless the configuration accepts them.
    fn note_incomplete(&mut self, place: &str, message: String) {
        match self.plan.loaded.config.traces.incomplete {
            Incomplete::Fail => self.gap(Answer::Unknown, place.to_owned(), message),
            Incomplete::Warn => {
                self.warn(place.to_owned(), message);
                let mut coverage = Coverage::given(Judge::Inputs, 0);
                coverage.note("incomplete traces accepted", OmissionEffect::Accepted);
                self.report.gate.get_or_insert_default().cover(place, coverage);
            }
        }
    }

    /// `strongest` only fails if no level at all holds.
    fn warn_of_weak_checks(&mut self) {
        let loaded = &self.plan.loaded;
        for check in &loaded.config.checks {
            let [property] = &check.property[..] else { continue };
            if property.as_ref() == "strongest" {
                let place = format!("{}, {}", self.config(), loaded.position(&property.span()));
                let message = "`strongest` passes if any level holds; require one with `at-least = \"LEVEL\"`";
                self.warn(place, message.to_owned());
            }
        }
    }

    /// Resolves inputs of the configuration. An input that matches no file is reported as a gap.
    fn places(&mut self, inputs: &[Spanned<String>]) -> Vec<InputPlace> {
        let mut places: Vec<InputPlace> = Vec::new();
        for input in inputs {
            let name = beside(self.plan.loaded.folder(), input.as_ref());
            let go_on = || self.context.stopped().is_none();
            let (mut found, errors) = input::expand(std::slice::from_ref(&name), &self.inputs.ignore, &go_on);
            found.retain(|place| !self.plan.command.is_other_file(place));
            let leftovers = found.extract_if(.., |place| self.plan.command.is_leftover(place)).count();
            if found.is_empty() || !found.iter().all(exists) {
                let place = format!("{}, {}", self.config(), self.plan.loaded.position(&input.span()));
                let why = match errors.first() {
                    Some(error) => &error.message,
                    None if leftovers > 0 => "left from an earlier run; the command wrote nothing there",
                    None => "no such file or directory, or the directory is empty",
                };
                let gap = Gap::new(Answer::Empty, place, format!("`{}`: {why}", input.as_ref()));
                let line = Some(self.plan.loaded.line(&input.span()));
                self.report.gate.get_or_insert_default().gaps.push(Gap { line, ..gap });
                continue;
            }
            self.report.errors.extend(errors);
            for place in found {
                if places.iter().all(|known| known.name() != place.name()) {
                    places.push(place);
                }
            }
        }
        places
    }

    /// Adds the account of what was read. An unreadable part is a gap, since it may contain spans that violate an
    /// expectation.
    fn read(&mut self, data: &Data) {
        self.report.errors.extend(data.errors.iter().cloned());
        self.report.inputs.extend(data.accounts());
        let is_read = |input: &&InputAccount| input.state == InputState::Read;
        for input in data.inputs.iter().filter(|input| input.spans > 0 || self.inputs.paths.is_empty()).filter(is_read)
        {
            let Some(Skip { position, reason }) = input.skipped.first().first() else { continue };
            if self.plan.loaded.config.traces.incomplete == Incomplete::Fail {
                let message = match input.skipped.total() {
                    1 => format!("a piece is unreadable, at {position}: {reason}"),
                    all => format!("{all} pieces are unreadable, the first at {position}: {reason}"),
                };
                self.gap(Answer::Unknown, input.path.clone(), message);
            }
        }
    }

    /// Spans that do not fit into memory go to partitions, unless a check needs all their operations.
    fn read_traces(&mut self, places: &[InputPlace], context: &Context) -> Data {
        let (how, folder) = ((self.inputs, self.spill.0, context), self.spill.1);
        let catalog = (!self.checks_spans()).then(|| Catalog::of_places(places.to_vec(), self.inputs, &[])).flatten();
        let Some((catalog, count)) = catalog.as_ref().and_then(|all| Some((all, all.partitions(how, folder)?))) else {
            return read_places(places, self.inputs, context);
        };
        match Partitions::new((catalog, count), how, folder, Some(&self.plan.thresholds)) {
            Ok((partitions, mut data)) => {
                self.partitions = Some(partitions);
                data.order_histories(context);
                data
            }
            Err(message) => {
                self.report.errors.push(spill_error(message));
                Data::default()
            }
        }
    }

    fn checks_spans(&self) -> bool {
        self.plan.loaded.config.checks.iter().any(|check| check.inputs.is_empty())
    }

    /// The requests of a group that the plan's period selects.
    fn in_period<'s>(&self, spans: &'s SpanStore) -> Cow<'s, SpanStore> {
        match self.plan.period.has_period() {
            true => Cow::Owned(period::requests_in(spans, &self.plan.period.period(spans.latest_start()))),
            false => Cow::Borrowed(spans),
        }
    }

    /// Passes on the spans of the data, or each of their partitions. Returns whether that were all.
    fn each_group(&mut self, data: &Data, mut take: impl FnMut(&Self, &SpanStore)) -> bool {
        let mut unjudged = period::Unjudged::default();
        let mut take_period = |run: &Self, spans: &SpanStore| {
            let selected = run.in_period(spans);
            unjudged.add(spans, &selected);
            take(run, &selected);
        };

        let mut is_whole = true;
        if let Some(mut partitions) = self.partitions.take() {
            let mut accounts = std::mem::take(&mut self.report.inputs);
            let ended = partitions.each((self.inputs, self.context), &mut accounts, |spans| {
                take_period(self, spans);
                Ok(())
            });
            self.report.inputs = accounts;
            self.partitions = Some(partitions);
            is_whole = ended.map_err(|message| self.report.errors.push(spill_error(message))).is_ok()
                && self.context.stopped().is_none();
        } else {
            take_period(self, &data.spans);
        }

        if let Some(message) = unjudged.describe() {
            self.warn("traces".to_owned(), message);
        }
        is_whole
    }

    /// Reads the configured inputs, checks the histories and returns the traces.
    fn configured(&mut self) -> Data {
        let (plan, context) = (self.plan, self.context);
        let config = &plan.loaded.config;
        if !config.optional.is_empty() {
            self.waive_absent(self.configured_presence());
        }

        let wants_histories = !self.waived.contains(&DataKind::Histories);
        for (check, request) in plan.requests().filter(|(check, _)| wants_histories && !check.inputs.is_empty()) {
            let context = &context.clone().with_reading(|reading| reading.merges = check.merges());
            let places = self.places(&check.inputs);
            let how = Inputs { keys: key_mode(check.key), paths: Vec::new(), format: None, ..self.inputs.clone() };
            self.checked.extend(places.iter().filter_map(|place| match place {
                InputPlace::File { path, .. } => Some(absolute(path)),
                _ => None,
            }));
            let traces =
                config.traces.inputs.iter().map(|input| beside(plan.loaded.folder(), input.as_ref())).collect();
            let request = CheckOptions { traces, ..request.clone() };
            let report = &mut self.report;
            let before = report.results.len() + report.errors.len();
            request.check_places(&places, &how, context, report, |_| {});
            let checked = report.results.len() + report.errors.len() > before;
            if !places.is_empty() && !checked && context.stopped().is_none() {
                let message = format!("{}: {} files, all of them ignored", request.name, places.len());
                self.gap(Answer::Empty, self.config(), message);
            }
        }
        if !self.wants_traces() {
            self.unused_traces();
            return Data::default();
        }
        if config.traces.inputs.is_empty() {
            let message = "the configuration asks for traces, but [traces] has no inputs".to_owned();
            self.gap(Answer::Empty, self.config(), message);
        }
        let places = self.places(&config.traces.inputs);
        let data = self.read_traces(&places, context);
        for input in &config.traces.inputs {
            let path = beside(plan.loaded.folder(), input.as_ref());
            if data.inputs.iter().any(|input| input.path == path && input.state == InputState::Read && input.bytes == 0)
                && !input::is_backend(&path)
            {
                self.gap(Answer::Empty, path, "the file is empty".to_owned());
            }
        }
        self.unchecked_histories(&data, AMONG_TRACES);
        self.read(&data);
        data
    }

    /// Looks for operations in the inputs of `[traces]` although nothing in the configuration uses them.
    fn unused_traces(&mut self) {
        let loaded = &self.plan.loaded;
        let inputs = loaded.config.traces.inputs.iter();
        let paths: Vec<String> = inputs.map(|input| beside(loaded.folder(), input.as_ref())).collect();
        let (places, _) = input::expand(&paths, &self.inputs.ignore, &|| self.context.stopped().is_none());
        let (data, mut carriers) = (self.read_traces(&places, self.context), 0);
        self.unchecked_histories(&data, AMONG_TRACES);
        self.each_group(&data, |run, spans| carriers += run.unchecked_carriers(spans));
        self.partitions = None;
        self.unchecked_operations(carriers);
    }

    fn is_checked(&self, path: &str) -> bool {
        // A member of an archive was checked with it.
        absolute(Path::new(path)).ancestors().any(|file| self.checked.contains(file))
    }

    /// A history that no check has read may be the one with the violation.
    fn unchecked_histories(&mut self, data: &Data, message: &str) {
        for input in data.inputs.iter().filter(|input| input.spans == 0 && input.operations > 0) {
            if !self.is_checked(&input.path) {
                self.gap(Answer::Unknown, input.path.clone(), message.to_owned());
            }
        }
    }

    /// Reads the inputs that replace the configured ones. Histories are checked by the checks with inputs; if there are
    /// none, by all checks.
    fn given(&mut self) -> Data {
        let go_on = || self.context.stopped().is_none();
        let (places, errors) = input::expand(&self.inputs.paths, &self.inputs.ignore, &go_on);
        for error in errors {
            self.gap(Answer::Empty, error.path, error.message);
        }
        let checks = &self.plan.loaded.config.checks;
        let merges = checks.iter().any(|check| check.merges());
        let context = self.context.clone().with_reading(|reading| reading.merges = merges);
        let any_has_inputs = checks.iter().any(|check| !check.inputs.is_empty());
        let requests = self.plan.requests().filter(|(check, _)| !check.inputs.is_empty() || !any_has_inputs);
        // Histories are read in another way for a model of the user's.
        let (own, built_in): (Vec<_>, Vec<_>) =
            requests.map(|(_, request)| request).partition(|request| request.program.is_some());
        let mut groups = [built_in, own].into_iter().filter(|requests| !requests.is_empty());
        let first = groups.next().unwrap_or_default();
        let inputs = self.inputs;
        let reading = |requests: &[CheckOptions]| {
            requests.first().map_or_else(|| context.clone(), |request| request.reading(&context))
        };
        let data = self.read_traces(&places, &reading(&first));
        self.read(&data);
        let found = self.histories(&data, &first);
        for requests in groups {
            let context = &reading(&requests);
            if self.partitions.is_none() {
                self.histories(&read_places(&places, inputs, context), &requests);
                continue;
            }
            let (mut data, _) = scan_places(&places, inputs, context, self.spill.0.piece_spans, drop);
            data.order_histories(context);
            self.histories(&data, &requests);
        }
        if checks.is_empty() {
            self.unchecked_histories(&data, "this history is not checked; add a [[check]] to the configuration");
        }
        self.waive_absent(Presence { traces: data.inputs.iter().any(|input| input.spans > 0), histories: found });
        if any_has_inputs && !found && !self.waived.contains(&DataKind::Histories) && self.report.errors.is_empty() {
            let message = "the checks need a history, but no input has one".to_owned();
            self.gap(Answer::Empty, "command line".to_owned(), message);
        }
        data
    }

    /// Checks each history of the data, and returns whether there was one.
    fn histories(&mut self, data: &Data, requests: &[CheckOptions]) -> bool {
        let none = History::default();
        let mut histories = data.histories.iter().peekable();
        let is_history = |input: &InputAccount| input.spans == 0 && input.state == InputState::Read;
        for (at, input) in data.inputs.iter().enumerate().filter(|(_, input)| is_history(input)) {
            let history = histories.next_if(|(of, _)| *of == at).map(|(_, history)| history);
            if data.merged.is_some() && history.is_none() {
                continue;
            }
            let (history, input) = (history.unwrap_or(&none), data.merged.as_ref().unwrap_or(input));
            requests.iter().for_each(|request| request.history(history, input, data, self.context, &mut self.report));
        }
        for request in requests {
            request.weigh_clients_in(data, self.context, &mut self.report);
        }
        data.inputs.iter().any(is_history)
    }
}
