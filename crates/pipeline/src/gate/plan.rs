//! A validated `causet.toml`: all ids and expressions are resolved before any input is read.

use super::command::CommandHistories;
use crate::check::request::absolute;
use crate::{CheckOptions, Context, Filter, OperationOrder, clocks_within};
use causet_analyses::detect::{self, Settings};
use causet_checkers::history::Value;
use causet_checkers::no_such;
use causet_checkers::{Clocks, Shrink, models, properties};
use causet_formats::edited::read_text;
use causet_formats::input::{self, IgnoreRules};
use causet_formats::{KeyMode, json_value};
use causet_gate::baseline::{self, KnownIssues};
use causet_gate::config::{Check, Config, KeyOption, Loaded, ShrinkOption};
use causet_gate::extraction;
use causet_gate::suppress::{self, Suppression};
use causet_gate::{self as gate, Expression};
use causet_report::outcome::{
    Answer, Gate, InputError, Issue, PairOutcome, RaceKind, Report, Severity, Weight, path_from,
};
use causet_traces::extract::Rule;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use toml::Spanned;

/// A valid configuration.
pub struct Plan {
    /// The configuration.
    pub loaded: Loaded,
    /// The options of each `[[check]]`.
    pub checks: Vec<CheckOptions>,
    /// The expectations.
    pub expectations: Vec<PlannedExpectation>,
    /// The suppressions.
    pub suppressions: Vec<Suppression>,
    /// The known violations and findings.
    pub baseline: Option<KnownIssues>,
    /// Thresholds of the detectors.
    pub thresholds: Settings,
    /// Findings of at least this severity fail the gate.
    pub fail_on: Option<Severity>,
    /// Files and folders that are not inputs.
    pub ignore: IgnoreRules,
    /// Empty unless the gate has run a command.
    pub command: CommandHistories,
    /// Whether the report becomes the baseline.
    pub writes_baseline: bool,
    /// Its `since` and `until` select the requests to judge.
    pub period: Filter,
    /// Whether the traces are those of a command that has ended.
    pub is_of_finished_run: bool,
}

impl std::fmt::Debug for Plan {
    fn fmt(&self, to: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        to.debug_struct("Plan").field("path", &self.loaded.path).finish_non_exhaustive()
    }
}

/// A parsed expectation.
#[derive(Clone)]
pub struct PlannedExpectation {
    /// The name; without one, the expression.
    pub name: String,
    /// Its line in the configuration.
    pub line: u64,
    /// The parsed expression.
    pub that: Expression,
}

impl Plan {
    /// Resolves ids and expressions, and reads the baseline.
    pub fn new(loaded: Loaded) -> Result<Self, Vec<InputError>> {
        if loaded.asks_for_verdict() {
            return Self::for_command(loaded);
        }

        let idle =
            loaded.error(&(0..0), "nothing to check; add [[check]], [[expect]] or [analyze] (`causet explain gate`)");
        let mut errors = Self::for_command(loaded).err().unwrap_or_default();
        errors.push(idle);
        Err(errors)
    }

    /// The same for a command that knows what to check, so that the file may have only suppressions.
    pub fn for_command(loaded: Loaded) -> Result<Self, Vec<InputError>> {
        let mut errors = globs(&loaded);
        let ignore = valid(ignore_rules(&loaded), &mut errors);
        let rules = valid(extraction::rules(&loaded), &mut errors);
        let expectations = expectations(&loaded, &mut errors);
        let thresholds = thresholds(&loaded, &mut errors);
        let checks = checks(&loaded, &Arc::new(rules), &mut errors);
        let names: Vec<&str> = (detect::rules().map(|rule| -> &str { rule }))
            .chain(properties::all().iter().map(|property| property.id))
            .chain(RaceKind::ALL.map(RaceKind::id))
            .chain(PairOutcome::RACES.map(PairOutcome::id))
            .chain(expectations.iter().map(|planned| planned.name.as_str()))
            .collect();
        let suppressions = valid(suppress::suppressions(&loaded, &names), &mut errors);
        let baseline = valid(read_baseline(&loaded).map_err(|error| vec![error]), &mut errors);
        let config = &loaded.config;
        let fail_on = config.analyze.as_ref().and_then(|analyze| analyze.fail_on);
        let command = CommandHistories::default();
        let plan = Self {
            fail_on,
            loaded,
            checks,
            expectations,
            suppressions,
            baseline,
            thresholds,
            ignore,
            command,
            writes_baseline: false,
            period: Filter::default(),
            is_of_finished_run: false,
        };
        if errors.is_empty() { Ok(plan) } else { Err(errors) }
    }

    /// Whether the configuration needs traces.
    pub fn wants_traces(&self) -> bool {
        let config = &self.loaded.config;
        self.fail_on.is_some()
            || self.structure_path().exists()
            || config.analyze.is_some()
            || config.races.is_some()
            || !config.expectations.is_empty()
            || config.checks.iter().any(|check| check.inputs.is_empty())
    }

    /// Each `[[check]]` with what it asks for.
    pub fn requests(&self) -> impl Iterator<Item = (&Check, CheckOptions)> {
        self.loaded.config.checks.iter().zip(&self.checks).map(|(check, options)| {
            let request = CheckOptions {
                follows_workload: check.property.is_empty(),
                seeks_all_anomalies: self.accepts_anomalies(),
                ..options.clone()
            };
            (check, check.program(self.loaded.folder()).into_iter().fold(request, CheckOptions::with_program))
        })
    }

    /// Whether some anomalies of a key may be accepted while others are not.
    pub fn accepts_anomalies(&self) -> bool {
        self.writes_baseline
            || self.baseline.as_ref().is_some_and(KnownIssues::names_anomalies)
            || self.suppressions.iter().any(Suppression::names_anomaly)
    }

    /// Applies the suppressions and the baseline. Returns the entries of the baseline that match nothing.
    pub fn excuse(&self, report: &mut Report, context: &Context) -> Vec<Issue> {
        let now = jiff::Timestamp::from_second(context.now().as_secs() as i64).unwrap_or_default();
        let today = now.to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
        suppress::apply(&self.suppressions, &self.loaded.path.display().to_string(), today, report);
        self.baseline.as_ref().map(|known| known.excuse(report)).unwrap_or_default()
    }

    /// Whether the suppressions and the baseline accept all violations in a report.
    pub fn accepts(&self, report: &Report) -> bool {
        let mut report = Report { gate: Some(Gate::default()), ..report.clone() };
        self.excuse(&mut report, &Context::default());

        let mut violations = report.problems().filter(|problem| problem.answer == Answer::Violated);
        violations.all(|problem| matches!(problem.weight, Weight::Excused(_)))
    }

    /// The name of the inputs of `[traces]` in fingerprints.
    pub fn traces_are_known_as(&self) -> String {
        let folder = absolute(self.loaded.folder());
        let named = |input: &Spanned<String>| path_from(&folder, &folder.join(input.as_ref()));
        Vec::from_iter(self.loaded.config.traces.inputs.iter().map(named)).join(", ")
    }

    /// Replaces the inputs of `[traces]` by the traces of a run. As an input of the gate, they would also replace the histories,
    /// and fingerprints would depend on the names of their files.
    pub fn use_traces(&mut self, store: &str) {
        let store = path_from(&absolute(self.loaded.folder()), &absolute(Path::new(store)));
        self.loaded.config.traces.inputs = vec![Spanned::new(0..0, store)];
        self.is_of_finished_run = true;
    }

    /// Whether an input of `[traces]` is a backend, a glob, or a file or folder that exists.
    pub fn has_own_traces(&self) -> bool {
        let mut paths =
            self.loaded.config.traces.inputs.iter().map(|input| beside(self.loaded.folder(), input.as_ref()));
        paths.any(|path| {
            path == "-" || input::is_backend(&path) || path.contains(['*', '?', '[', '{']) || Path::new(&path).exists()
        })
    }

    /// Path of the baseline, beside the configuration.
    pub fn baseline_path(&self) -> PathBuf {
        self.loaded.folder().join(baseline::FILE_NAME)
    }
}

/// A valid part of the configuration; if it has errors, they are added to the others.
fn valid<T: Default>(part: Result<T, Vec<InputError>>, errors: &mut Vec<InputError>) -> T {
    part.unwrap_or_else(|wrong| {
        errors.extend(wrong);
        T::default()
    })
}

/// The files and folders that a configuration ignores.
pub fn ignore_rules(loaded: &Loaded) -> Result<IgnoreRules, Vec<InputError>> {
    let mut rules = IgnoreRules::default();
    let add = |glob: &Spanned<String>| {
        let message = rules.add(glob.as_ref()).err()?;
        Some(loaded.error(&glob.span(), format!("`{}` is {message}", glob.as_ref())))
    };
    let errors: Vec<InputError> = loaded.config.ignore.iter().filter_map(add).collect();
    if errors.is_empty() { Ok(rules.except_named()) } else { Err(errors) }
}

/// How keys are encoded, according to `key` of a check or `--key`.
pub fn key_mode(option: KeyOption) -> KeyMode {
    match option {
        KeyOption::Auto => KeyMode::Auto,
        KeyOption::Tuple => KeyMode::Tuple,
        KeyOption::None => KeyMode::None,
    }
}

/// The configuration with the defaults that depend on its content: names and properties of checks, and thresholds of
/// detectors.
#[must_use]
pub fn with_defaults(mut config: Config) -> Config {
    let text = |text: &str| Spanned::new(0..0, text.to_owned());
    for (at, check) in config.checks.iter_mut().enumerate() {
        check.name.get_or_insert_with(|| text(&default_name(at)));
        if check.property.is_empty() {
            check.property = CheckOptions::default().properties.iter().map(|property| text(property)).collect();
        }
    }
    if let Some(analyze) = &mut config.analyze {
        for detector in detect::ALL {
            let known = analyze.detectors.entry(text(detector.entry.id)).or_default();
            for threshold in detector.thresholds {
                known.thresholds.entry(text(threshold.name)).or_insert(threshold.default);
            }
        }
    }
    config
}

fn default_name(at: usize) -> String {
    format!("check {}", at + 1)
}

/// An invalid glob is an error in the configuration, not missing data.
fn globs(loaded: &Loaded) -> Vec<InputError> {
    let config = &loaded.config;
    let inputs = config.traces.inputs.iter().chain(config.checks.iter().flat_map(|check| &check.inputs));
    let wrong = |glob: &Spanned<String>| {
        let message = input::not_a_glob(&beside(loaded.folder(), glob.as_ref()))?;
        Some(loaded.error(&glob.span(), format!("`{}` is {message}", glob.as_ref())))
    };
    inputs.filter_map(wrong).collect()
}

/// The options of each check.
fn checks(loaded: &Loaded, rules: &Arc<Vec<Rule>>, errors: &mut Vec<InputError>) -> Vec<CheckOptions> {
    let mut all: Vec<CheckOptions> = Vec::new();
    for (at, check) in loaded.config.checks.iter().enumerate() {
        let before = errors.len();
        let models = || models::all().iter().map(|model| model.id);
        let properties = || properties::all().iter().map(|property| property.id);
        let program = check.program(loaded.folder());
        errors.extend(program_error(loaded, check));
        errors.extend(super::selection::error(loaded, at));
        let unknown = check.model.iter().filter(|model| program.is_none() && models::find(model.as_ref()).is_none());
        errors.extend(unknown.map(|id| loaded.error(&id.span(), no_such("model", id.as_ref(), models()))));
        let unknown = check.property.iter().filter(|property| properties::find(property.as_ref()).is_none());
        errors.extend(unknown.map(|id| loaded.error(&id.span(), no_such("property", id.as_ref(), properties()))));
        let options = options(check, at, loaded, rules);
        if all.iter().any(|other| other.name == options.name) {
            let span = check.name.as_ref().map_or(0..0, Spanned::span);
            let message =
                format!("two checks have the name {:?}; the baseline could not tell them apart", options.name);
            errors.push(loaded.error(&span, message));
        }
        if program.is_some() {
            // Only the program knows its options.
        } else if let (None, Some((option, value))) = (&check.model, check.model_option.first_key_value()) {
            let message = format!("`model-option` needs `model`: which model has `{option}`?");
            errors.push(loaded.error(&value.span(), message));
        } else if errors.len() == before
            && let Err(message) = options.validate()
        {
            let span = check.model_option.values().next().map_or(0..0, Spanned::span);
            errors.push(loaded.error(&span, message));
        }
        all.push(options);
    }
    all
}

/// What is wrong with the keys of a check that name a program.
fn program_error(loaded: &Loaded, check: &Check) -> Option<InputError> {
    let Some(program) = check.program(loaded.folder()) else {
        let message = "`model-timeout` is for a model in Python, or for `model-command`";
        return Some(loaded.error(&check.model_timeout.as_ref()?.span(), message));
    };
    match (check.model.as_ref(), check.model_command.as_ref()) {
        (Some(_), Some(command)) => Some(loaded.error(&command.span(), "give `model` or `model-command`, not both")),
        (model, command) => Some(loaded.error(&model.or(command)?.span(), program.validate().err()?)),
    }
}

pub(super) fn options(check: &Check, at: usize, loaded: &Loaded, rules: &Arc<Vec<Rule>>) -> CheckOptions {
    let option = |(name, value): (&String, &Spanned<toml::Value>)| (name.clone(), value_of(value.as_ref()));
    let properties: Vec<String> = check.property.iter().map(|property| property.as_ref().clone()).collect();
    let defaults = CheckOptions::default();
    CheckOptions {
        name: check.name.as_ref().map_or_else(|| default_name(at), |name| name.as_ref().clone()),
        rules: rules.clone(),
        fail_on: check.fail_on,
        folder: absolute(loaded.folder()),
        model: check.model.as_ref().map(|model| model.as_ref().clone()),
        model_options: check.model_option.iter().map(option).collect(),
        properties: if properties.is_empty() { defaults.properties } else { properties },
        shrink: match check.shrink {
            ShrinkOption::Off => Shrink::Off,
            ShrinkOption::Auto => Shrink::Auto,
            ShrinkOption::Full => Shrink::Full,
        },
        fail_fast: false,
        lenient: check.lenient,
        starts_empty: check.starts_empty,
        are_separate: check.merge == Some(false),
        order: OperationOrder::Times(check.clock_uncertainty.as_ref().map_or(Clocks::Exact, clocks_within)),
        timeout: check.timeout.as_ref().map(|timeout| timeout.value),
        bytes: check.max_memory.as_ref().map(|size| size.bytes),
        steps: check.max_steps,
        ..defaults
    }
}

/// The value of a model option, as JSON. TOML differs only in dates, which become strings.
fn value_of(value: &toml::Value) -> Value {
    let text = match value {
        toml::Value::String(text) => return Value::str(text),
        other => serde_json::to_string(other).unwrap_or_default(),
    };
    json_value(&text).unwrap_or_else(|| Value::str(&text))
}

/// Passes the names of the project's consensus system to the detectors, and the severity of the faults of its servers.
pub fn consensus_names(loaded: &Loaded, settings: &mut Settings) {
    for (term, name) in loaded.config.extract.consensus.names() {
        settings.set_consensus_name(&term, &name).expect("the configuration and the detectors have the same terms");
    }
    for (rule, detector) in loaded.config.analyze.iter().flat_map(|analyze| &analyze.detectors) {
        if let Some(severity) =
            detector.severity.filter(|_| detector.enabled && rule.as_ref() == detect::FAULTY_SERVER.id)
        {
            settings.set_fault_severity(severity);
        }
    }
}

fn thresholds(loaded: &Loaded, errors: &mut Vec<InputError>) -> Settings {
    let mut settings = Settings::default();
    consensus_names(loaded, &mut settings);
    let known = detect::rules;
    for (id, detector) in loaded.config.analyze.iter().flat_map(|analyze| &analyze.detectors) {
        if known().all(|known| known != id.as_ref()) {
            errors.push(loaded.error(&id.span(), no_such("detector", id.as_ref(), known())));
            continue;
        }
        for (name, value) in &detector.thresholds {
            if let Err(message) = settings.set(id.as_ref(), name.as_ref(), *value) {
                errors.push(loaded.error(&name.span(), message));
            }
        }
    }
    settings
}

/// The parsed expectations. Duplicate names and contradictions are errors.
fn expectations(loaded: &Loaded, errors: &mut Vec<InputError>) -> Vec<PlannedExpectation> {
    let (mut all, mut spans): (Vec<PlannedExpectation>, _) = (Vec::new(), Vec::new());
    for expect in &loaded.config.expectations {
        let that = match gate::parse(expect.that.as_ref()) {
            Ok(that) => that,
            Err((at, message)) => {
                errors.push(loaded.error_within(&expect.that, at, &message));
                continue;
            }
        };
        let title = expect.name.as_ref().unwrap_or(&expect.that);
        let name = title.as_ref().clone();
        if all.iter().any(|other| other.name == name) {
            errors.push(
                loaded.error(&title.span(), format!("two expectations have the name {name:?}; rename one of them")),
            );
        }
        all.push(PlannedExpectation { name, line: loaded.line(&expect.that.span()), that });
        spans.push(expect.that.span());
    }
    let expressions: Vec<Expression> = all.iter().map(|planned| planned.that.clone()).collect();
    for (first, second, clash) in gate::contradictions(&expressions) {
        let message = if first == second {
            format!("this contradicts itself: {clash}")
        } else {
            format!("this contradicts the expectation on line {}: {clash}; remove one of them", all[first].line)
        };
        errors.push(loaded.error(&spans[second], message));
    }
    all
}

fn read_baseline(loaded: &Loaded) -> Result<Option<KnownIssues>, InputError> {
    let path = loaded.folder().join(baseline::FILE_NAME);
    let name = path.display().to_string();
    match read_text(&path) {
        Ok(text) => baseline::parse(&name, &text).map(Some),
        Err(error) if error.is_not_found() => Ok(None),
        Err(error) => Err(error.in_file(name)),
    }
}

/// The path of a configured input, relative to the working folder. For a glob, special characters in the folder's name
/// are escaped.
pub fn beside(folder: &Path, input: &str) -> String {
    if causet_formats::input::is_backend(input) {
        let prefix = folder.join("").display().to_string().replace('%', "%25").replace('&', "%26").replace('#', "%23");
        let parameter = |part: &str| match part.split_once("-file=") {
            Some((name, path)) if Path::new(path).is_relative() => format!("{name}-file={prefix}{path}"),
            _ => part.to_owned(),
        };
        return input.split_inclusive(['?', '&']).map(parameter).collect();
    }
    if folder.as_os_str().is_empty() || Path::new(input).is_absolute() || input == "-" {
        return input.to_owned();
    }
    let folder = folder.display().to_string();
    let folder = if input.contains(['*', '?', '[', '{']) { globset::escape(&folder) } else { folder };
    format!("{folder}/{input}")
}
