//! The released `Plan`, and the functions that take it or a released configuration.

use super::config::{Config, Loaded};
use crate::outcome::{FullReport, InputError, Report, Severity};
use crate::pipeline::plan as inner;
use crate::pipeline::{BaselineUpdate, CheckOptions, Context, Inputs, PlannedExpectation, Scale};
use causet_analyses::detect::Settings;
use causet_formats::input::IgnoreRules;
use causet_gate::baseline::KnownIssues;
use causet_gate::suppress::Suppression;
use causet_traces::extract::Rule;
use std::io;
use std::path::{Path, PathBuf};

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
}

impl Plan {
    /// Resolves ids and expressions, and reads the baseline.
    pub fn new(loaded: Loaded) -> Result<Self, Vec<InputError>> {
        let plan = inner::Plan::new(loaded.into_inner())?;
        Ok(Self {
            loaded: Loaded::from_inner(plan.loaded),
            checks: plan.checks,
            expectations: plan.expectations,
            suppressions: plan.suppressions,
            baseline: plan.baseline,
            thresholds: plan.thresholds,
            fail_on: plan.fail_on,
            ignore: plan.ignore,
        })
    }

    pub(super) fn to_inner(&self) -> inner::Plan {
        inner::Plan {
            loaded: self.loaded.clone().into_inner(),
            checks: self.checks.clone(),
            expectations: self.expectations.clone(),
            suppressions: self.suppressions.clone(),
            baseline: self.baseline.clone(),
            thresholds: self.thresholds.clone(),
            fail_on: self.fail_on,
            ignore: self.ignore.clone(),
            command: Default::default(),
            writes_baseline: false,
        }
    }

    /// Whether the configuration needs traces.
    pub fn wants_traces(&self) -> bool {
        self.to_inner().wants_traces()
    }

    /// Path of the baseline, beside the configuration.
    pub fn baseline_path(&self) -> PathBuf {
        self.to_inner().baseline_path()
    }

    /// Runs the plan. If `inputs` has paths, they replace the inputs of the configuration; of its other fields, only
    /// `strict` and `ignore` are used.
    pub fn run(&self, inputs: &Inputs, context: &Context) -> FullReport {
        self.to_inner().run(inputs, context).into()
    }

    /// The same with the sizes at which traces go to partitions, and the folder for these.
    #[doc(hidden)]
    pub fn run_at(&self, inputs: &Inputs, spill: (Scale, &Path), context: &Context) -> FullReport {
        self.to_inner().run_at(inputs, spill, context).into()
    }
}

/// Updates the baseline with a gate's report and writes the file: removes entries that no longer occur, and if
/// `accept`, adds new problems.
pub fn update_baseline(plan: &Plan, report: &Report, accept: bool) -> io::Result<BaselineUpdate> {
    plan.to_inner().update_baseline(&report.clone().into(), accept)
}

/// The files and folders that a configuration ignores.
pub fn ignore_rules(loaded: &Loaded) -> Result<IgnoreRules, Vec<InputError>> {
    inner::ignore_rules(&loaded.clone().into_inner())
}

/// Passes the names of the project's consensus system to the detectors.
pub fn consensus_names(loaded: &Loaded, settings: &mut Settings) {
    inner::consensus_names(&loaded.clone().into_inner(), settings);
}

/// The configuration with the defaults that depend on its content: names and properties of checks, and thresholds of
/// detectors.
#[must_use]
pub fn with_defaults(config: Config) -> Config {
    Config::from_inner(inner::with_defaults(config.into_inner(Default::default())))
}

/// The rules of a configuration that turn spans into operations.
pub fn rules(loaded: &Loaded) -> Result<Vec<Rule>, Vec<InputError>> {
    causet_gate::rules::rules(&loaded.clone().into_inner())
}

/// Validates the suppressions of a configuration. `rules` are the ids of all detectors and properties, and the names of
/// all expectations.
pub fn suppressions(loaded: &Loaded, rules: &[&str]) -> Result<Vec<Suppression>, Vec<InputError>> {
    causet_gate::suppress::suppressions(&loaded.clone().into_inner(), rules)
}

/// Suppresses problems in a report, and warns of suppressions without effect.
pub fn apply(suppressions: &[Suppression], path: &str, today: jiff::civil::Date, report: &mut Report) {
    causet_report::compat::edit(report, |report| causet_gate::suppress::apply(suppressions, path, today, report));
}
