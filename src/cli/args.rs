//! Command-line arguments, parsed by clap. The verbs in `commands/` interpret them.

use super::ids::Ids;
use causet_formats::input::{IgnoreRules, is_backend};
use causet_formats::{Format, InputLimits, KeyMode, UnknownFields};
use causet_gate::config::{self, Loaded};
use causet_pipeline::plan::Plan;
use causet_pipeline::{self as pipeline, Filter, Moment, TracePrefix, quoted};
use causet_report::outcome::{InputError, Severity};
use causet_report::units::{duration, size};
use clap::{Args, ValueEnum};
use std::path::PathBuf;
use std::time::Duration;

/// Options that every verb has.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Global options")]
pub(super) struct Global {
    /// When to use colors
    #[arg(long, global = true, value_enum, default_value_t = Color::Auto, value_name = "WHEN")]
    pub color: Color,
    /// Print less
    #[arg(short, long, global = true, conflicts_with = "verbose")]
    pub quiet: bool,
    /// Print more
    #[arg(short, long, global = true, action = clap::ArgAction::Count)]
    pub verbose: u8,
    /// Don't redact sensitive values in reports: credentials, SQL parameters and literals, bodies, URL queries, headers
    #[arg(long, global = true)]
    pub show_values: bool,
    /// Number of threads, at most 1024 [default: all cores]
    #[arg(long, global = true, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    pub threads: Option<u16>,
    /// Stop after this time, such as 500ms, 30s or 5m; unfinished results are `unknown`
    #[arg(long, global = true, value_name = "DURATION", value_parser = duration)]
    pub timeout: Option<Duration>,
    /// Memory limit, such as 512MiB or 4GB; unfinished results are `unknown` [default: 75% of the machine's or
    /// container's memory]. For `collect`, it only limits in-flight requests [default: 256MiB]
    #[arg(long, global = true, value_name = "SIZE", value_parser = size)]
    pub max_memory: Option<u64>,
    /// Raise an input limit; repeatable [default: value=64MiB, nesting=128, expansion=1000, members=100000]
    #[arg(long, global = true, value_name = "NAME=VALUE", value_parser = input_limit)]
    input_limit: Vec<String>,
}

fn input_limit(text: &str) -> Result<String, String> {
    InputLimits::default().set(text).map(|()| text.to_owned())
}

impl Global {
    pub(super) fn set_input_limits(&self, limits: &mut InputLimits) {
        self.input_limit.iter().for_each(|setting| limits.set(setting).expect("it was parsed before"));
    }
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(super) enum Color {
    Auto,
    Always,
    Never,
}

/// Options of verbs that read inputs.
#[derive(Clone, Debug, Args)]
pub(super) struct Inputs {
    /// Files, directories, archives, globs, - for standard input, or backends: jaeger+URL, tempo+URL, zipkin+URL
    #[arg(required = true, value_name = "INPUT")]
    pub inputs: Vec<String>,
    /// Input format [default: detected from the content; see `causet list formats`]
    #[arg(long, value_name = "ID", value_parser = Ids::Formats(Format::is_read), hide_possible_values = true)]
    pub input_format: Option<String>,
    /// Regular expression for logs with vector clocks (`shiviz`), with groups (?<host>…), (?<clock>…) and (?<event>…)
    #[arg(long, value_name = "REGEX", value_parser = causet_formats::log_regex)]
    pub log_regex: Option<regex::Regex>,
    /// Fail if any part of an input is unreadable
    #[arg(long)]
    pub strict: bool,
    #[command(flatten)]
    pub ignored: Ignored,
}

/// Makes the traces of the last `gate --run` the default of the inputs, if there are any.
pub(super) fn or_last_run(inputs: clap::Arg) -> clap::Arg {
    static LAST_RUN: std::sync::LazyLock<Option<String>> = std::sync::LazyLock::new(pipeline::kept::last_run);
    match LAST_RUN.as_deref() {
        Some(store) => inputs.required(false).default_value(store),
        None => inputs,
    }
}

/// Files that are not inputs.
#[derive(Clone, Debug, Args)]
pub(super) struct Ignored {
    /// Skip matching files and directories; a glob without / matches at any depth; repeatable
    #[arg(long, value_name = "GLOB")]
    ignore: Vec<String>,
}

impl Ignored {
    pub(super) fn rules(&self) -> Result<IgnoreRules, String> {
        let mut rules = IgnoreRules::default();
        let add = |glob: &String| rules.add(glob).map_err(|message| format!("--ignore {glob}: {message}"));
        self.ignore.iter().try_for_each(add)?;
        Ok(rules)
    }
}

impl Inputs {
    /// The words with which a suggested command reads the same data; `None` for standard input and pipes.
    pub(super) fn repeated(&self, configuration: &Configuration) -> Option<String> {
        let mut words: Vec<String> =
            self.inputs.iter().map(|input| pipeline::input_again(input)).collect::<Option<_>>()?;
        words.extend(self.input_format.iter().map(|format| format!("--input-format {}", quoted(format))));
        words.extend(self.log_regex.iter().map(|regex| format!("--log-regex {}", quoted(regex.as_str()))));
        words.extend(self.ignored.ignore.iter().map(|glob| format!("--ignore {}", quoted(glob))));
        words.extend(configuration.config.iter().map(|path| format!("--config {}", quoted(&path.to_string_lossy()))));
        words.extend(configuration.no_config.then(|| "--no-config".to_owned()));
        Some(words.join(" "))
    }

    pub(super) fn inputs(&self, keys: KeyMode) -> Result<pipeline::Inputs, String> {
        Ok(pipeline::Inputs {
            paths: self.inputs.clone(),
            format: self.input_format.as_deref().map(pipeline::readable_format).transpose()?,
            keys,
            log_regex: self.log_regex.clone(),
            strict: self.strict,
            ignore: self.ignored.rules()?,
        })
    }
}

/// A period in which traces start.
#[derive(Clone, Debug, Args)]
pub(super) struct Period {
    /// Only traces that start at this time or later: 12:00:00, 2026-01-31, 2026-01-31T12:00:00Z, nanoseconds since 1970, or relative
    /// to the latest span in the data (for a backend: to now): -90s, -1h, -2d
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    pub since: Option<Moment>,
    /// Only traces that start before this time
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    pub until: Option<Moment>,
}

/// Which traces a verb works on.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Filters")]
pub(super) struct Filters {
    /// Only traces with a matching span, such as KeyError, '>200ms' or region=eu (see `causet explain search`); if
    /// repeated, all conditions must match
    #[arg(long = "where", value_name = "CONDITION")]
    pub conditions: Vec<String>,
    /// Only this trace, given as an id prefix or a `traceparent`; `analyze` shows it span by span, and -v adds the
    /// attributes
    #[arg(long, alias = "trace", value_name = "ID")]
    trace_id: Option<TracePrefix>,
    /// Only traces with a span of this service, and results about it; repeatable
    #[arg(long, value_name = "NAME")]
    service: Vec<String>,
    /// Only traces with a span of this name, and results about these spans; repeatable
    #[arg(long, value_name = "NAME")]
    operation: Vec<String>,
    #[command(flatten)]
    period: Period,
}

impl Filters {
    pub(super) fn filter(&self, reference: Option<(Moment, Moment)>) -> Filter {
        let Self { conditions, trace_id, service, operation, period: Period { since, until } } = self.clone();
        Filter { trace: trace_id, services: service, operations: operation, conditions, since, until, reference }
    }
}

/// Parses `START..END`.
pub(super) fn window(text: &str) -> Result<(Moment, Moment), String> {
    let (start, end) = text.split_once("..").ok_or("expected two times with .. between them")?;
    Ok((start.parse()?, end.parse()?))
}

/// Options of verbs that use causet.toml.
#[derive(Clone, Debug, Default, Args)]
#[command(next_help_heading = "Configuration")]
pub(super) struct Configuration {
    /// Configuration file [default: the nearest causet.toml in the working directory or above]
    #[arg(long, value_name = "PATH")]
    pub config: Option<PathBuf>,
    /// Ignore causet.toml
    #[arg(long, conflicts_with = "config")]
    pub no_config: bool,
    /// The file of `--config` may be a pipe, which can be read only once.
    #[arg(skip)]
    pub named: std::sync::OnceLock<Result<Loaded, InputError>>,
}

impl Configuration {
    /// The file given with `--config`, or the nearest causet.toml; `None` if there is none or `--no-config` is set.
    pub(super) fn load(&self) -> Result<Option<Loaded>, InputError> {
        let loaded = self.find()?;
        if let Some(loaded) = &loaded {
            toml::Value::try_from(&loaded.config).iter().for_each(super::passwords::learn);
        }
        Ok(loaded)
    }

    fn find(&self) -> Result<Option<Loaded>, InputError> {
        if self.no_config {
            return Ok(None);
        }
        if let Some(path) = &self.config {
            return self.named.get_or_init(|| config::load(path)).clone().map(Some);
        }
        let folder = std::env::current_dir().map_err(|error| InputError {
            path: ".".to_owned(),
            position: None,
            message: format!("the working directory can't be read: {error}"),
        })?;
        let path = config::find(&folder);
        log::debug!(
            "the nearest {}: {}",
            config::FILE_NAME,
            path.as_ref().map_or("none".into(), |path| path.to_string_lossy())
        );
        path.map(|path| config::load(&path)).transpose()
    }

    /// The context in which inputs are read with `[history]` and `[spans]`. A mistake in a file that nobody named is a warning.
    pub(super) fn reading(&self, context: &pipeline::Context) -> Result<pipeline::Context, String> {
        let loaded = match self.load() {
            Err(error) if self.config.is_some() => return Err(error.to_string()),
            loaded => loaded.inspect_err(|error| context.warn(&error.to_string())).ok().flatten().unwrap_or_default(),
        };
        Ok(context.clone().configured(&loaded))
    }

    /// The configuration, which must exist.
    pub(super) fn plan(&self) -> Result<Plan, Vec<InputError>> {
        let none = || {
            let message =
                "not found here or above; `causet init` writes one, and --config names one elsewhere".to_owned();
            vec![InputError { path: config::FILE_NAME.to_owned(), position: None, message }]
        };
        Plan::new(self.load().map_err(|error| vec![error])?.ok_or_else(none)?)
    }
}

/// Options of verbs whose verdict may depend on a field that nothing reads.
#[derive(Clone, Debug, Default, Args)]
#[command(next_help_heading = "Configuration")]
pub(super) struct Fields {
    /// How an unrecognized field affects the verdict [default: `unknown-fields` in causet.toml, else ask]
    #[arg(long, value_enum, value_name = "HOW")]
    unknown_fields: Option<UnknownFieldsArgument>,
    /// Ignore this field, in addition to those in `ignore` under [history] and [spans]; repeatable
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    ignore_field: Vec<String>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum UnknownFieldsArgument {
    /// The verdict is unknown, unless the field is harmless, such as `node`
    Ask,
    /// The verdict is unknown, also for harmless fields and guessed roles
    Deny,
    /// The verdict is conditional, and mentions the field
    Warn,
}

impl Fields {
    pub(super) fn apply(&self, loaded: &mut Loaded) {
        loaded.config.unknown_fields = match self.unknown_fields {
            Some(UnknownFieldsArgument::Ask) => UnknownFields::Ask,
            Some(UnknownFieldsArgument::Deny) => UnknownFields::Deny,
            Some(UnknownFieldsArgument::Warn) => UnknownFields::Warn,
            None => loaded.config.unknown_fields,
        };
        loaded.ignored_fields.clone_from(&self.ignore_field);
    }
}

/// The window of backends, for verbs that have no filters.
#[derive(Clone, Debug, Default, Args)]
#[command(next_help_heading = "Backends")]
pub(super) struct BackendWindow {
    /// Read the traces that start at this time or later, such as 2026-01-31T12:00:00Z or -10m [default: an hour before --until]
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    since: Option<Moment>,
    /// Read the traces that start before this time [default: now]
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    until: Option<Moment>,
}

impl BackendWindow {
    /// The context in which the backends among some inputs are read.
    pub(super) fn searching(&self, context: pipeline::Context, inputs: &[String]) -> Result<pipeline::Context, String> {
        let mut filter = pipeline::Filter { since: self.since, until: self.until, ..pipeline::Filter::default() };
        if !filter.is_empty() && !inputs.iter().any(|input| is_backend(input)) {
            return Err("--since and --until are the window of a backend, but no input is one".to_owned());
        }
        Ok(context.searching(&mut filter, inputs))
    }
}

/// Options of verbs that write reports and set an exit code.
#[derive(Clone, Debug, Default, Args)]
#[command(next_help_heading = "Reports and exit code")]
pub(super) struct Reporting {
    /// Write a report in this format (see `causet list reports`) to a file or standard output; repeatable
    #[arg(long, value_name = "FORMAT[=PATH]", value_parser = Ids::Of(&["reports"]), hide_possible_values = true)]
    pub report: Vec<String>,
    /// Print the report as JSON; short for --report json
    #[arg(long)]
    pub json: bool,
    /// Open the HTML report in a browser; without `--report html=PATH`, it is written to causet-report.html
    #[arg(long)]
    pub open: bool,
    /// Maximum number of table rows, and of findings in the text report; 0 shows all [default: what fits the screen,
    /// else 15]
    #[arg(long, value_name = "N")]
    pub limit: Option<usize>,
    /// Whether an unknown verdict fails the run
    #[arg(long, value_enum, default_value_t = Inconclusive::Fail, value_name = "HOW")]
    pub inconclusive: Inconclusive,
    /// Exit with 0 if there is nothing to check
    #[arg(long)]
    pub allow_empty: bool,
    /// Exit with 0 even if there are violations or findings
    #[arg(long)]
    pub exit_zero: bool,
}

impl Reporting {
    /// The reports that were asked for, each as `FORMAT[=PATH]`.
    pub(super) fn reports(&self) -> Vec<String> {
        let adds_json = self.json && !self.report.iter().any(|report| report == "json");
        self.report.iter().cloned().chain(adds_json.then(|| "json".to_owned())).collect()
    }
}

#[derive(Clone, Copy, Debug, Default, ValueEnum, PartialEq, Eq)]
pub(super) enum Inconclusive {
    /// Exit with 3
    #[default]
    Fail,
    /// Exit with 0
    Pass,
}

/// `--NAME=VALUE` for each option that has a value.
pub(super) fn words(options: impl IntoIterator<Item = (&'static str, Option<String>)>) -> impl Iterator<Item = String> {
    options.into_iter().filter_map(|(name, value)| Some(format!("--{name}={}", value?)))
}

pub(super) fn severity(text: &str) -> Result<Severity, String> {
    let found = Severity::ALL.into_iter().find(|severity| severity.id() == text);
    found.ok_or_else(|| "expected low, medium, high or critical".to_owned())
}
