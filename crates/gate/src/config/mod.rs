//! `causet.toml`: the checks of a project, in the working folder or the nearest folder above it.
//!
//! The types here are the keys of the file. An unknown key is an error with its line and a suggestion. Ids (models,
//! detectors, …) and expressions are resolved by `causet::pipeline`; [`Loaded`] knows the position of each.
//!
//! A new key needs a field here, and a property in the schema.

pub mod lists;
mod load;
mod private;
mod races;
mod run;
mod words;

pub use load::{FILE_NAME, Loaded, find, load, parse};

use causet_formats::{AttributeRoles, FirstVersion, HistoryMapping, SpanMapping, StatusWords, UnknownFields};
use causet_platform::external::ModelProgram;
use causet_report::outcome::Severity;
use causet_report::units::{ClockDifference, Duration, Size};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::Path;
use toml::Spanned;

/// The commented file that `causet init` writes.
pub const TEMPLATE: &str = include_str!("assets/causet.toml");
/// The JSON Schema of the file, for editors.
pub const SCHEMA: &str = include_str!("assets/causet.schema.json");

impl lists::Item<'_> for Check {}
impl lists::Item<'_> for Expect {}
impl lists::Item<'_> for RuleConfig {}
impl lists::Item<'_> for Suppress {}

/// The whole file.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct Config {
    /// How to treat a field of a history that nothing reads.
    pub unknown_fields: UnknownFields,
    /// Globs for files and folders that are not inputs.
    #[serde(deserialize_with = "lists::spanned")]
    pub ignore: Vec<Spanned<String>>,
    /// The kinds of data that may be absent, as long as there is some data.
    #[serde(deserialize_with = "lists::list", skip_serializing_if = "Vec::is_empty")]
    pub optional: Vec<DataKind>,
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
    /// `[history]`.
    #[serde(skip_serializing_if = "is_default")]
    pub history: HistoryMapping,
    /// `[spans]`.
    #[serde(skip_serializing_if = "is_default")]
    pub spans: SpanMapping,
    /// `[private]`.
    #[serde(skip_serializing_if = "private::PrivateSection::is_empty")]
    pub private: private::PrivateSection,
    /// `[races]`.
    pub races: Option<races::RacesSection>,
    /// `[run]`.
    #[serde(skip_serializing_if = "is_default")]
    pub run: run::RunSection,
}

/// A kind of input.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum DataKind {
    /// The inputs of `[traces]`.
    Traces,
    /// The inputs of all `[[check]]`.
    Histories,
}

impl lists::Item<'_> for DataKind {
    const EXPECTED: &'static str = "a string or a list";
}

fn is_default<T: Default + PartialEq>(section: &T) -> bool {
    *section == T::default()
}

/// `[traces]`: the traces for expectations, detectors and checks without inputs.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct Traces {
    /// Files, folders and globs, relative to the file.
    #[serde(deserialize_with = "lists::spanned")]
    pub inputs: Vec<Spanned<String>>,
    /// How to treat a trace without a root, or an unreadable part of an input.
    pub incomplete: Incomplete,
}

/// How to treat incomplete data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Incomplete {
    /// The run is inconclusive.
    #[default]
    Fail,
    /// A warning; the rest is judged.
    Warn,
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
    /// Whether the store was empty when the recording began, so that no value can be from before it.
    pub starts_empty: bool,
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
    /// The weakest level that passes. [`parse`] moves it to `property`.
    pub at_least: Option<Spanned<String>>,
    /// Whether the inputs are one history.
    pub merge: Option<bool>,
    /// A shell command that is the model.
    pub model_command: Option<Spanned<String>>,
    /// How long the model's program may take to answer.
    pub model_timeout: Option<Spanned<Duration>>,
    /// A condition on the spans that carry its operations.
    #[serde(rename = "where")]
    pub selection: Option<Spanned<String>>,
}

impl Check {
    /// Whether the inputs are one history.
    pub fn merges(&self) -> bool {
        self.merge == Some(true)
    }

    /// The program that is its model, if it has one. `folder` is that of the file.
    pub fn program(&self, folder: &Path) -> Option<ModelProgram> {
        let python_file = self.model.as_ref().map(Spanned::as_ref).filter(|model| ModelProgram::is_python(model));
        let mut program = match &self.model_command {
            Some(command) => ModelProgram::command(command.as_ref(), folder),
            None => ModelProgram::python(folder.join(python_file?)),
        };
        if let Some(timeout) = &self.model_timeout {
            program.timeout = timeout.as_ref().value;
        }
        Some(program)
    }

    /// `at-least` means the same as one more entry of `property`.
    fn move_level_to_properties(&mut self) {
        let Some(level) = self.at_least.take() else { return };
        if self.property.is_empty() {
            self.property.push(Spanned::new(level.span(), "strongest".to_owned()));
        }
        self.property.push(level);
    }
}

/// `key` of a check, and `--key`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, clap::ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum KeyOption {
    /// If every operation's value is a pair.
    #[default]
    Auto,
    /// Always.
    Tuple,
    /// Never.
    None,
}

/// `shrink` of a check.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ShrinkOption {
    /// Not at all.
    Off,
    /// For about a second.
    #[default]
    Auto,
    /// Until it is minimal.
    Full,
}

/// `fail-on` of a check: the verdicts that fail the gate.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum FailOn {
    /// Violated, and unknown.
    #[default]
    Unknown,
    /// Violated, and missing data; not limits that were reached.
    Violated,
    /// None.
    Never,
}

/// `[[expect]]`: an expression that must hold for the traces.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Expect {
    /// Its name in reports; none: the expression.
    pub name: Option<Spanned<String>>,
    /// The expression.
    pub that: Spanned<String>,
}

/// `[analyze]`: the findings that fail the gate.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct Analyze {
    /// Findings of this severity and above fail the gate; none: no finding does.
    pub fail_on: Option<Severity>,
    /// Settings by detector id.
    pub detectors: BTreeMap<Spanned<String>, DetectorConfig>,
}

/// The settings of one detector.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct DetectorConfig {
    /// Whether the detector runs.
    pub enabled: bool,
    /// Replaces the severity that the detector gives.
    pub severity: Option<Severity>,
    /// Thresholds by name; the others have their defaults.
    pub thresholds: BTreeMap<Spanned<String>, f64>,
}

impl Default for DetectorConfig {
    fn default() -> Self {
        Self { enabled: true, severity: None, thresholds: BTreeMap::new() }
    }
}

/// `[extract]`: how spans without `causet.op.…` attributes become operations.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct Extract {
    /// Ids of sets of ready-made rules.
    #[serde(deserialize_with = "lists::spanned")]
    pub rule_sets: Vec<Spanned<String>>,
    /// The project's own rules.
    #[serde(rename = "rule", deserialize_with = "lists::spanned")]
    pub rules: Vec<Spanned<RuleConfig>>,
    /// `[extract.consensus]`.
    pub consensus: Consensus,
}

/// `[extract.consensus]`: the names that the project's consensus system gives to span events and their attributes. They are
/// used in addition to those of the included systems.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct Consensus {
    /// The event that a node begins an election.
    pub candidate: Option<String>,
    /// The event that a node becomes the leader.
    pub elected: Option<String>,
    /// The event that a node stops being the leader.
    pub deposed: Option<String>,
    /// The event that an entry is committed.
    pub committed: Option<String>,
    /// The event that a leader learns that another node has an entry.
    pub acknowledged: Option<String>,
    /// The attribute with the term of the leader.
    pub term: Option<String>,
    /// The attribute with the index of the entry.
    pub index: Option<String>,
    /// The attribute with the other node.
    pub node: Option<String>,
}

impl Consensus {
    /// The names that are set, by the keys of the section.
    pub fn names(&self) -> impl Iterator<Item = (String, String)> {
        let names = toml::Table::try_from(self).expect("texts alone");
        names.into_iter().filter_map(|(key, name)| Some((key, name.as_str()?.to_owned())))
    }
}

/// `[[extract.rule]]`: which spans are operations, and of what kind.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct RuleConfig {
    /// Its name in messages.
    pub name: Option<String>,
    /// Whether the traces may lack such spans; otherwise, a check without them is unknown.
    #[serde(default)]
    pub optional: bool,
    /// The span's name, as a glob.
    pub span: Option<String>,
    /// The service's name, as a glob.
    pub service: Option<String>,
    /// The span's kind.
    pub kind: Option<SpanKindName>,
    /// Attributes of the span or its resource, as globs.
    #[serde(default)]
    pub attributes: BTreeMap<String, String>,
    /// Templates of the operation's fields.
    pub f: String,
    /// Template of the key.
    pub key: Option<String>,
    /// Template of the input.
    pub input: Option<String>,
    /// Template of the output.
    pub output: Option<String>,
    /// Template of the status: `ok`, `fail`, `info` or one of `words`; without it, the span's status is used.
    pub status: Option<String>,
    /// Template of the client process; without it, instance or service, and thread are used.
    pub process: Option<String>,
    /// By the key of an attribute: its role, as in `[history]`.
    pub roles: Option<AttributeRoles>,
    /// The store's words for outcomes and conditions, as in `[history]`.
    pub words: Option<StatusWords>,
    /// The version of a new key, as in `[history]`.
    pub first_version: Option<FirstVersion>,
}

/// The kind of a span.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum SpanKindName {
    /// `internal`.
    Internal,
    /// `server`.
    Server,
    /// `client`.
    Client,
    /// `producer`.
    Producer,
    /// `consumer`.
    Consumer,
}

words! { SpanKindName:
    Internal = "internal", Server = "server", Client = "client", Producer = "producer", Consumer = "consumer",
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
    /// The object of a race, as a glob.
    pub object: Option<String>,
    /// The anomalies of a violation, such as `stale-read`; none: any.
    #[serde(default, deserialize_with = "lists::spanned", skip_serializing_if = "Vec::is_empty")]
    pub anomaly: Vec<Spanned<String>>,
}
