//! Runs everything in a configuration: checks, detectors and expectations; then applies suppressions and the baseline.

use super::check::{Source, absolute, known_as};
use super::cluster::{Partitions, Totals};
use super::plan::{Plan, beside, key_mode};
use super::pushdown::{Catalog, Scale};
use super::read::read_places;
use super::survey::Survey;
use super::undecided::{Proviso, hidden_finding};
use super::{CheckRequest, Context, Data, Inputs, faults};
use crate::calls::undecided::is_outcome_key;
use crate::causal::CausalGraph;
use crate::config::Incomplete;
use crate::detect::{self, Tallies};
use crate::extract;
use crate::formats::input::{self, InputPlace};
use crate::formats::json_value;
use crate::gate::{self, Results, baseline, judge::Judged, rules, suppress};
use crate::outcome::{
    Answer, Expectation, Finding, FullReport, Gap, Gate, InputAccount, InputError, InputState, Report, Skip, Warning,
    fingerprint, path_from,
};
use crate::store::SpanStore;
use causet_checkers::history::History;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use toml::Spanned;

const AMONG_TRACES: &str =
    "a history among the inputs of [traces] is not checked; name it in the inputs of a [[check]]";

impl Plan {
    /// The inputs of all sections, as they are written.
    pub(crate) fn inputs(&self) -> Vec<String> {
        let config = &self.loaded.config;
        let of_checks = config.checks.iter().flat_map(|check| &check.inputs);
        config.traces.inputs.iter().chain(of_checks).map(|input| input.as_ref().clone()).collect()
    }

    /// Runs the plan. If `inputs` has paths, they replace the inputs of the configuration; of its other fields, only
    /// `strict` and `ignore` are used.
    pub fn run(&self, inputs: &Inputs, context: &Context) -> FullReport {
        self.run_at(inputs, (Scale::of(context), &std::env::temp_dir()), context)
    }

    /// The same with the sizes at which traces go to partitions, and the folder for these.
    #[doc(hidden)]
    pub fn run_at(&self, inputs: &Inputs, spill: (Scale, &Path), context: &Context) -> FullReport {
        gate(self, inputs, spill, context)
    }
}

fn gate(plan: &Plan, inputs: &Inputs, spill: (Scale, &Path), context: &Context) -> FullReport {
    let config = plan.loaded.path.display().to_string();
    let mut report = FullReport::from(Report { fail_on: plan.fail_on, ..Report::new("gate") });
    report.gate = Some(Gate { config, ..Gate::default() });
    let inputs = &Inputs { ignore: plan.ignore.and(&inputs.ignore), ..inputs.clone() };
    let context = &context.clone().with_reading(|reading| plan.loaded.set_mappings(reading));
    let mut run = Run { plan, inputs, context, report, checked: BTreeSet::new(), spill, partitions: None };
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
    report
}

fn spill_error(message: String) -> InputError {
    InputError { path: "traces".to_owned(), position: None, message }
}

struct Run<'a> {
    plan: &'a Plan,
    inputs: &'a Inputs,
    context: &'a Context,
    report: FullReport,
    /// The files that a check has read.
    checked: BTreeSet<PathBuf>,
    spill: (Scale, &'a Path),
    /// The spans of the data that was last read, if they do not fit into memory.
    partitions: Option<Partitions>,
}

impl Run<'_> {
    fn config(&self) -> String {
        self.plan.loaded.path.display().to_string()
    }

    fn gap(&mut self, answer: Answer, place: String, message: String) {
        self.report.gate.get_or_insert_default().gaps.push(Gap { answer, place, message });
    }

    fn warn(&mut self, place: String, message: String) {
        self.report.gate.get_or_insert_default().warnings.push(Warning { place, message });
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
            let (found, errors) = input::expand(std::slice::from_ref(&name), &self.inputs.ignore, &go_on);
            let exists = |place: &InputPlace| match place {
                InputPlace::File { path, .. } => path.exists() || path.is_symlink() || place.backend().is_some(),
                InputPlace::Stdin | InputPlace::Memory { .. } | InputPlace::Ignored { .. } => true,
            };
            if found.is_empty() || !found.iter().all(exists) {
                let place = format!("{}, {}", self.config(), self.plan.loaded.position(&input.span()));
                let why =
                    errors.first().map_or("no such file or folder, or the folder is empty", |error| &error.message);
                self.gap(Answer::Empty, place, format!("`{}`: {why}", input.as_ref()));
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
        self.report.inputs.extend(data.inputs.iter().cloned());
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
            Err(message) => Data { errors: vec![spill_error(message)], ..Data::default() },
        }
    }

    fn checks_spans(&self) -> bool {
        self.plan.loaded.config.checks.iter().any(|check| check.inputs.is_empty())
    }

    /// Passes on the spans of the data, or each of their partitions. Returns whether that were all.
    fn each_group(&mut self, data: &Data, mut take: impl FnMut(&Self, &SpanStore)) -> bool {
        let Some(partitions) = self.partitions.take() else {
            take(self, &data.spans);
            return true;
        };
        let mut accounts = std::mem::take(&mut self.report.inputs);
        let ended = partitions.each((self.inputs, self.context), &mut accounts, |spans| {
            take(self, spans);
            Ok(())
        });
        self.report.inputs = accounts;
        ended.map_err(|message| self.report.errors.push(spill_error(message))).is_ok()
            && self.context.stopped().is_none()
    }

    /// Reads the configured inputs, checks the histories and returns the traces.
    fn configured(&mut self) -> Data {
        let (plan, context) = (self.plan, self.context);
        let config = &plan.loaded.config;
        for (at, (check, request)) in plan.requests().enumerate().filter(|(_, (check, _))| !check.inputs.is_empty()) {
            let context = &context.clone().with_reading(|reading| reading.merges = plan.loaded.merges(at));
            let places = self.places(&check.inputs);
            let how = Inputs { keys: key_mode(check.key), paths: Vec::new(), format: None, ..self.inputs.clone() };
            self.checked.extend(places.iter().filter_map(|place| match place {
                InputPlace::File { path, .. } => Some(absolute(path)),
                _ => None,
            }));
            let traces =
                config.traces.inputs.iter().map(|input| beside(plan.loaded.folder(), input.as_ref())).collect();
            let request = CheckRequest { traces, ..request.clone() };
            let report = &mut self.report;
            let before = report.results.len() + report.errors.len();
            request.check_places(&places, &how, context, |part| report.append(part));
            let checked = report.results.len() + report.errors.len() > before;
            if !places.is_empty() && !checked && context.stopped().is_none() {
                let message = format!("{}: {} files, all of them ignored", request.options.name, places.len());
                self.gap(Answer::Empty, self.config(), message);
            }
        }
        if !plan.wants_traces() {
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
        let merges = (0..checks.len()).any(|at| self.plan.loaded.merges(at));
        let context = self.context.clone().with_reading(|reading| reading.merges = merges);
        let any_has_inputs = checks.iter().any(|check| !check.inputs.is_empty());
        let requests = self.plan.requests().filter(|(check, _)| !check.inputs.is_empty() || !any_has_inputs);
        // Histories are read in another way for a model of the user's.
        let (own, built_in): (Vec<_>, Vec<_>) =
            requests.map(|(_, request)| request).partition(|request| request.program.is_some());
        let mut groups = [built_in, own].into_iter().filter(|requests| !requests.is_empty());
        let first = groups.next().unwrap_or_default();
        let inputs = self.inputs;
        let reading = |requests: &[CheckRequest]| {
            requests.first().map_or_else(|| context.clone(), |request| request.reading(&context))
        };
        let data = self.read_traces(&places, &reading(&first));
        self.read(&data);
        let found = self.histories(&data, &first);
        for requests in groups {
            self.histories(&read_places(&places, inputs, &reading(&requests)), &requests);
        }
        if checks.is_empty() {
            self.unchecked_histories(&data, "this history is not checked; add a [[check]] to the configuration");
        }
        if any_has_inputs && !found && self.report.errors.is_empty() {
            let message = "the checks need a history, but no input has one".to_owned();
            self.gap(Answer::Empty, "command line".to_owned(), message);
        }
        data
    }

    /// Checks each history of the data, and returns whether there was one.
    fn histories(&mut self, data: &Data, requests: &[CheckRequest]) -> bool {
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
        data.inputs.iter().any(is_history)
    }

    /// Judges the traces: operations, findings and expectations, without known and suppressed problems.
    fn traces(&mut self, data: &Data) {
        self.context.begin("detectors and expectations");
        let (context, mut carriers) = (self.context, 0);
        let (mut survey, mut overview, mut repairs, mut shown) = (None::<Survey>, None, Vec::new(), None);
        let mut totals = self.partitions.is_some().then(Totals::default);
        let is_whole = self.each_group(data, |run, read| {
            // Names stay as recorded, because expectations and baselines refer to them.
            let repaired = read.repaired();
            let (store, graph) = (&*repaired.store, &CausalGraph::new(&repaired.store));
            if run.plan.wants_traces() {
                repairs.extend(super::repair::repairs_of(&repaired));
                match &mut totals {
                    Some(totals) => totals.merge(Totals::tables(store, graph)),
                    None => overview = Some(crate::overview::overview(store, graph)),
                }
            }
            carriers += run.unchecked_carriers(read);
            let seen = Survey::of(run.plan, store, graph);
            match &mut survey {
                Some(survey) => survey.merge(seen),
                None => (survey, shown) = (Some(seen), (totals.is_some() && context.has_page()).then(|| store.clone())),
            }
        });
        let Some(survey) = survey.filter(|_| is_whole) else { return };
        if self.plan.wants_traces() {
            self.report.analysis = overview.unwrap_or_default();
            totals.into_iter().for_each(|totals| totals.replace_in(&mut self.report));
            self.report.add_repairs(repairs);
            self.missing(&survey);
        }
        self.unchecked_operations(carriers);
        self.operations(data);
        if context.stopped().is_some() {
            return;
        }
        self.report.analysis.findings = self.findings(&survey.tallies);
        self.unseen_findings(&survey);
        // Expectations only count findings that are neither known nor suppressed; they can be known or suppressed
        // themselves.
        self.excuse(false);
        let worst = self.worst_findings(&survey);
        self.expectations(&survey, &data.spans, worst.as_deref());
        self.excuse(true);
        if context.has_page() {
            context.exhibit_traces(&shown.as_ref().unwrap_or(&data.spans).repaired().store, &self.report);
        }
    }

    /// Checks the operations in the traces. `incomplete` does not apply to them: a lost operation changes a verdict.
    fn operations(&mut self, data: &Data) {
        let config = &self.plan.loaded.config;
        let sources: Vec<&str> = config.traces.inputs.iter().map(|input| input.as_ref().as_str()).collect();
        let input = match self.report.inputs.iter().filter(|input| input.spans > 0).collect::<Vec<_>>()[..] {
            [only] => only.path.clone(),
            _ => sources.join(", "),
        };
        let known_as = self.traces_are_known_as();
        for (_, request) in self.plan.requests().filter(|(check, _)| check.inputs.is_empty()) {
            let lost = data.traces.iter().find_map(InputAccount::lost);
            let source = Source { input: &input, known_as: &known_as, lost, ..Source::default() };
            let source = Source { program: request.program.as_ref(), ..source };
            request.options.spans(&data.spans, source, self.context, &mut self.report);
        }
    }

    /// The name of the traces in fingerprints: the configured inputs, or else the files. It does not depend on the
    /// number of files.
    fn traces_are_known_as(&self) -> String {
        let folder = absolute(self.plan.loaded.folder());
        let named: Vec<String> = if self.inputs.paths.is_empty() {
            let configured = self.plan.loaded.config.traces.inputs.iter();
            configured.map(|input| path_from(&folder, &folder.join(input.as_ref()))).collect()
        } else {
            let files = self.report.inputs.iter().filter(|input| input.spans > 0);
            files.map(|input| known_as(&folder, &input.path)).collect()
        };
        named.join(", ")
    }

    fn missing(&mut self, survey: &Survey) {
        if let Some(message) = survey.incomplete.describe() {
            let place = "traces".to_owned();
            match self.plan.loaded.config.traces.incomplete {
                Incomplete::Fail => self.gap(Answer::Unknown, place, message),
                Incomplete::Warn => self.warn(place, message),
            }
        }
    }

    /// The number of spans with operations that no check covers.
    fn unchecked_carriers(&self, store: &SpanStore) -> usize {
        if self.checks_spans() {
            return 0;
        }
        let rules = rules::rules(&self.plan.loaded).unwrap_or_default();
        let extracted = extract::extract(store, &rules, json_value);
        let is_checked: Vec<bool> = store.inputs().iter().map(|path| self.is_checked(path)).collect();
        let is_unchecked = |span: &usize| store.span(*span).position().input().is_none_or(|input| !is_checked[input]);
        let carriers = extracted.spans.iter().map(|&span| span as usize);
        let carriers = carriers.chain(extracted.refused.iter().map(|(span, _)| *span));
        carriers.filter(is_unchecked).collect::<BTreeSet<usize>>().len()
    }

    /// Such spans make the gate inconclusive.
    fn unchecked_operations(&mut self, carriers: usize) {
        let carry = match carriers {
            0 => return,
            1 => "1 span carries an operation".to_owned(),
            spans => format!("{spans} spans carry operations"),
        };
        let advice = "add a [[check]] without inputs (with `fail-on = \"never\"`, it only reports)";
        self.gap(Answer::Unknown, self.config(), format!("{carry} that no check uses; {advice}"));
    }

    fn findings(&self, tallies: &Tallies) -> Vec<Finding> {
        let settings = self.plan.loaded.config.analyze.clone().unwrap_or_default().detectors;
        let setting = |rule: &str| settings.iter().find(|(id, _)| id.as_ref() == rule).map(|(_, setting)| setting);
        let mut findings = tallies.judge(None, &self.plan.thresholds);
        findings.retain(|finding| setting(&finding.rule).is_none_or(|setting| setting.enabled));
        for finding in &mut findings {
            if let Some(severity) = setting(&finding.rule).and_then(|setting| setting.severity) {
                finding.severity = severity;
            }
        }
        detect::rank(&mut findings);
        findings
    }

    /// If findings fail the gate, spans that are missing or have not ended make it inconclusive: there may be findings about
    /// them.
    fn unseen_findings(&mut self, survey: &Survey) {
        let accepts = self.plan.loaded.config.traces.incomplete == Incomplete::Warn;
        let Some(severity) = self.plan.fail_on.filter(|_| !accepts) else { return };
        let tell = |number: usize, [one, many]: [&str; 2]| match number {
            0 => None,
            1 => Some(format!("1 span {one}")),
            _ => Some(format!("{number} spans {many}")),
        };
        let parts = [
            tell(survey.missing, ["is missing", "are missing"]),
            tell(survey.open, ["has no known duration", "have no known duration"]),
        ];
        let parts: Vec<String> = parts.into_iter().flatten().collect();
        if !parts.is_empty() {
            let message = format!(
                "{}, so that a finding of severity {severity} or above may be missing too",
                parts.join(" and ")
            );
            self.gap(Answer::Unknown, "traces".to_owned(), message);
        }
    }

    /// The findings that would count if the undecided spans have failed. One that would fail the gate makes it inconclusive.
    fn worst_findings(&mut self, survey: &Survey) -> Option<Vec<Finding>> {
        let (worst, undecided) = (self.findings(survey.worst.as_ref()?), survey.undecided.describe()?);
        // Suppressions and the baseline apply to them too.
        let (found, gate) = (std::mem::replace(&mut self.report.analysis.findings, worst), self.report.gate.clone());
        self.excuse(false);
        let mut worst = std::mem::replace(&mut self.report.analysis.findings, found);
        worst.retain(|finding| self.report.excuse(&finding.fingerprint).is_none());
        self.report.gate = gate;
        let found = &self.report.analysis.findings;
        if let Some(message) = self.plan.fail_on.and_then(|limit| hidden_finding(&undecided, found, &worst, limit)) {
            self.gap(Answer::Unknown, "traces".to_owned(), message);
        }
        Some(worst)
    }

    /// An answer with what it rests on: fields that nothing has read, and attributes that no span has.
    fn qualified(
        &self,
        mut judged: Judged,
        that: &gate::Expression,
        store: &SpanStore,
        unread: Option<&Proviso>,
    ) -> Judged {
        let absent = if judged.answer == Answer::Holds { that.absent_attributes(store) } else { Vec::new() };
        let is_denied = absent.iter().any(|key| !is_outcome_key(key));
        let supposed = ["is rightly absent from all spans", "are rightly absent from all spans"];
        let absent = Proviso::new(absent, supposed, self.context.reading());
        let absent = absent.map(|proviso| Proviso { is_denied: proviso.is_denied && is_denied, ..proviso });
        let provisos: Vec<&Proviso> = unread.filter(|_| that.concerns_spans()).into_iter().chain(&absent).collect();
        if !provisos.is_empty() && matches!(judged.answer, Answer::Holds | Answer::Violated) {
            let condition = provisos.iter().map(|proviso| &*proviso.condition).collect::<Vec<_>>().join(", and ");
            judged.detail = Expectation::conditional_detail(&judged.detail, judged.answer, &condition);
            if provisos.iter().any(|proviso| proviso.is_denied) {
                judged.answer = Answer::Unknown;
                absent.iter().for_each(|proviso| judged.detail += &format!("; {}", proviso.advice));
            }
        }
        judged
    }

    /// Applies suppressions and the baseline. With `last`, entries that match nothing cause a warning.
    fn excuse(&mut self, last: bool) {
        let path = self.config();
        let warnings = self.report.gate.as_ref().map_or(0, |gate| gate.warnings.len());
        let today = jiff::Timestamp::from_second(self.context.now().as_secs() as i64).unwrap_or_default();
        let today = today.to_zoned(jiff::tz::TimeZone::UTC).date();
        suppress::apply(&self.plan.suppressions, &path, today, &mut self.report);
        let stale = self.plan.baseline.as_ref().map(|known| known.excuse(&mut self.report)).unwrap_or_default();
        let Some(gate) = &mut self.report.gate else { return };
        if last {
            let path = self.plan.baseline_path().display().to_string();
            gate.warnings.extend(baseline::stale_warnings(&path, &stale));
        } else {
            gate.warnings.truncate(warnings);
        }
    }

    /// Of the store, only the keys of the attributes are used.
    fn expectations(&mut self, survey: &Survey, store: &SpanStore, worst: Option<&[Finding]>) {
        let unread = Proviso::of_unread(survey.unread.iter().map(String::as_str), self.context.reading());
        match &unread {
            Some(unread) if unread.is_denied => self.gap(Answer::Unknown, "traces".to_owned(), unread.message()),
            Some(unread) => self.warn("traces".to_owned(), unread.message()),
            None => {}
        }
        let counts = |finding: &&Finding| self.report.excuse(&finding.fingerprint).is_none();
        let findings: Vec<Finding> = self.report.analysis.findings.iter().filter(counts).cloned().collect();
        let violated = self.report.results.iter().filter(|result| result.answer == Answer::Violated);
        let violations = violated.filter(|result| self.report.excuse_of(result).is_none()).count() as u64;
        let violations = (!self.plan.checks.is_empty()).then_some(violations);
        if self.plan.loaded.config.traces.incomplete == Incomplete::Warn && survey.missing > 0 {
            let message = format!("the parents of some spans are missing: {} in all", survey.missing);
            self.warn("traces".to_owned(), message);
        }
        let all = self.plan.expectations.iter().zip(&self.plan.loaded.config.expectations).zip(&survey.evidence);
        for ((planned, expect), evidence) in all {
            let with = |findings: &[Finding]| {
                planned.that.judged(evidence.as_ref().map_err(Clone::clone)?, Results { findings, violations })
            };
            match with(&findings) {
                Ok(mut judged) => {
                    let worst = worst.and_then(|findings| with(findings).ok());
                    if worst.is_some_and(|worst| worst.answer != judged.answer) {
                        judged.answer = Answer::Unknown;
                        judged.detail += &format!("; {}", survey.undecided.describe().unwrap_or_default());
                    }
                    let judged = self.qualified(judged, &planned.that, store, unread.as_ref());
                    let expectation = Expectation {
                        name: planned.name.clone(),
                        expression: expect.that.as_ref().clone(),
                        line: planned.line,
                        answer: judged.answer,
                        detail: judged.detail,
                        exemplars: judged.exemplars,
                        fingerprint: fingerprint(&["expect", expect.that.as_ref()]),
                    };
                    self.report.gate.get_or_insert_default().expectations.push(expectation);
                }
                Err((at, message)) => {
                    self.report.errors.push(self.plan.loaded.error_within(&expect.that, at, &message));
                }
            }
        }
    }
}
