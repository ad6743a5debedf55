//! `causet.toml`: the checks of a project, in the working folder or the nearest folder above it.
//!
//! The types here are keys of the file. An unknown key is an error with its line and a suggestion. Ids (models, detectors, …) and
//! expressions are resolved by [`Plan`](crate::pipeline::Plan).
//!
//! [`Loaded`] also keeps the keys for which these types have no field. Those of a check or a suppression go by its index.

#[doc(hidden)]
pub use causet_gate::config::units;
pub use causet_gate::config::{
    Analyze, Consensus, DetectorConfig, Expect, Extract, FILE_NAME, FailOn, Incomplete, KeyOption, RuleConfig, SCHEMA,
    ShrinkOption, SpanKindName, TEMPLATE, Traces, find,
};

use causet_formats::{HistoryMapping, SpanMapping};
use causet_gate::config::{self as inner, lists};
use causet_report::outcome::InputError;
use causet_report::units::{ClockDifference, Duration, Size};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::{Path, PathBuf};
use toml::Spanned;

aliases! {
    Detector = config::DetectorConfig;
    Key = config::KeyOption;
    Kind = config::SpanKindName;
    Level = outcome::Severity;
    Rule = config::RuleConfig;
    Shrink = config::ShrinkOption;
}

/// Reads the file.
pub fn load(path: &Path) -> Result<Loaded, InputError> {
    inner::load(path).map(Loaded::from_inner)
}

/// Parses the text of a configuration.
pub fn parse(path: &Path, text: String) -> Result<Loaded, InputError> {
    inner::parse(path, text).map(Loaded::from_inner)
}

/// A configuration, with its text to find the positions of errors.
#[derive(Clone, Debug, Default)]
pub struct Loaded {
    /// The file's name in messages.
    pub path: PathBuf,
    /// The content of the file.
    pub config: Config,
    /// `[history]`.
    pub history: HistoryMapping,
    /// `[spans]`.
    pub spans: SpanMapping,
    /// The file as it was read. A program may have changed the public fields since, so they take precedence.
    original: inner::Loaded,
}

impl Loaded {
    pub(super) fn from_inner(original: inner::Loaded) -> Self {
        Self {
            path: original.path.clone(),
            config: Config::from_inner(original.config.clone()),
            history: original.config.history.clone(),
            spans: original.config.spans.clone(),
            original,
        }
    }

    pub(super) fn into_inner(self) -> inner::Loaded {
        let mut loaded = self.original;
        loaded.path = self.path;
        loaded.config =
            inner::Config { history: self.history, spans: self.spans, ..self.config.into_inner(loaded.config) };
        loaded
    }

    /// Whether the inputs of the `[[check]]` with this index are one history.
    pub fn merges(&self, check: usize) -> bool {
        self.original.config.checks.get(check).is_some_and(inner::Check::merges)
    }

    /// The folder that inputs are relative to; empty if it is the working folder.
    pub fn folder(&self) -> &Path {
        self.path.parent().unwrap_or(Path::new(""))
    }

    /// The start of a byte range of the file, as `line 3, column 9`.
    pub fn position(&self, span: &Range<usize>) -> String {
        self.original.position(span)
    }

    /// The line of the start of a byte range, from 1.
    pub fn line(&self, span: &Range<usize>) -> u64 {
        self.original.line(span)
    }

    /// An error at a byte range of the file.
    pub fn error(&self, span: &Range<usize>, message: impl Into<String>) -> InputError {
        InputError { path: self.path.display().to_string(), ..self.original.error(span, message) }
    }

    /// An error at a byte offset in a string value of the file.
    pub fn error_within(&self, text: &Spanned<String>, at: usize, message: &str) -> InputError {
        InputError { path: self.path.display().to_string(), ..self.original.error_within(text, at, message) }
    }
}

/// The whole file.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct Config {
    /// Globs for files and folders that are not inputs.
    #[serde(deserialize_with = "lists::spanned")]
    pub ignore: Vec<Spanned<String>>,
    /// `[traces]`.
    pub traces: Traces,
    /// `[analyze]`; without it, no finding fails the gate.
    pub analyze: Option<Analyze>,
    /// All `[[check]]`.
    #[serde(rename = "check", deserialize_with = "lists::list")]
    pub checks: Vec<Check>,
    /// All `[[expect]]`.
    #[serde(rename = "expect", deserialize_with = "lists::list")]
    pub expectations: Vec<Expect>,
    /// `[collect]`: options of `causet collect` by name.
    pub collect: BTreeMap<Spanned<String>, Spanned<toml::Value>>,
    /// `[extract]`.
    pub extract: Extract,
    /// All `[[suppress]]`.
    #[serde(rename = "suppress", deserialize_with = "lists::list")]
    pub suppressions: Vec<Suppress>,
}

impl Config {
    pub(super) fn from_inner(config: inner::Config) -> Self {
        Self {
            ignore: config.ignore,
            traces: config.traces,
            analyze: config.analyze,
            checks: config.checks.into_iter().map(Check::from_inner).collect(),
            expectations: config.expectations,
            collect: config.collect,
            extract: config.extract,
            suppressions: config.suppressions.into_iter().map(Suppress::from_inner).collect(),
        }
    }

    pub(super) fn into_inner(self, original: inner::Config) -> inner::Config {
        let mut checks = original.checks.into_iter();
        let mut suppressions = original.suppressions.into_iter();
        inner::Config {
            ignore: self.ignore,
            traces: self.traces,
            analyze: self.analyze,
            checks: self.checks.into_iter().map(|each| each.into_inner(checks.next())).collect(),
            expectations: self.expectations,
            collect: self.collect,
            extract: self.extract,
            suppressions: self.suppressions.into_iter().map(|each| each.into_inner(suppressions.next())).collect(),
            ..original
        }
    }
}

/// `[[check]]`: histories, and the properties that they must have.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
#[derive(Default)]
pub struct Check {
    /// Its name in reports.
    pub name: Option<Spanned<String>>,
    /// Files, folders and globs; none: the operations that the traces carry.
    #[serde(deserialize_with = "lists::spanned")]
    pub inputs: Vec<Spanned<String>>,
    /// The model's id; none: inferred from the operations.
    pub model: Option<Spanned<String>>,
    /// Options of the model by name.
    pub model_option: BTreeMap<String, Spanned<toml::Value>>,
    /// The ids of the properties, including that of `at-least`; none: linearizable, or what a Jepsen run promises.
    #[serde(deserialize_with = "lists::spanned")]
    pub property: Vec<Spanned<String>>,
    /// Whether a Jepsen value that is a pair means `[key value]`.
    pub key: KeyOption,
    /// How long to look for a minimal counterexample.
    pub shrink: ShrinkOption,
    /// Check histories although some of their lines are unreadable.
    pub lenient: bool,
    /// How much the clocks of processes may differ.
    pub clock_uncertainty: Option<ClockDifference>,
    /// Time limit for each input.
    pub timeout: Option<Duration>,
    /// Memory limit for each key.
    pub max_memory: Option<Size>,
    /// Maximum number of search steps for each key.
    pub max_steps: Option<u64>,
    /// The verdicts that fail the gate.
    pub fail_on: FailOn,
}

impl lists::Item<'_> for Check {}

impl Check {
    fn from_inner(check: inner::Check) -> Self {
        Self {
            name: check.name,
            inputs: check.inputs,
            model: check.model,
            model_option: check.model_option,
            property: check.property,
            key: check.key,
            shrink: check.shrink,
            lenient: check.lenient,
            clock_uncertainty: check.clock_uncertainty,
            timeout: check.timeout,
            max_memory: check.max_memory,
            max_steps: check.max_steps,
            fail_on: check.fail_on,
        }
    }

    fn into_inner(self, original: Option<inner::Check>) -> inner::Check {
        inner::Check {
            name: self.name,
            inputs: self.inputs,
            model: self.model,
            model_option: self.model_option,
            property: self.property,
            key: self.key,
            shrink: self.shrink,
            lenient: self.lenient,
            clock_uncertainty: self.clock_uncertainty,
            timeout: self.timeout,
            max_memory: self.max_memory,
            max_steps: self.max_steps,
            fail_on: self.fail_on,
            ..original.unwrap_or_default()
        }
    }
}

/// `[[suppress]]`: problems that are hidden for a reason, optionally until a date.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Suppress {
    /// A detector's or a property's id, or the name of an expectation.
    pub rule: Spanned<String>,
    /// The service, as a glob; without it, everything matches.
    pub service: Option<String>,
    /// The operation, as a glob; without it, everything matches.
    pub operation: Option<String>,
    /// The input of a check.
    pub input: Option<String>,
    /// Why it is hidden.
    pub reason: Spanned<String>,
    /// The last day on which it applies: a TOML date, or a string with one.
    pub until: Option<Spanned<toml::Value>>,
}

impl lists::Item<'_> for Suppress {}

impl Suppress {
    fn from_inner(suppression: inner::Suppress) -> Self {
        Self {
            rule: suppression.rule,
            service: suppression.service,
            operation: suppression.operation,
            input: suppression.input,
            reason: suppression.reason,
            until: suppression.until,
        }
    }

    fn into_inner(self, original: Option<inner::Suppress>) -> inner::Suppress {
        inner::Suppress {
            rule: self.rule,
            service: self.service,
            operation: self.operation,
            input: self.input,
            reason: self.reason,
            until: self.until,
            anomaly: original.as_ref().and_then(|original| original.anomaly.clone()),
            object: original.and_then(|original| original.object),
        }
    }
}
