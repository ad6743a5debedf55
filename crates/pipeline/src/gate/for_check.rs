//! What `causet check` takes from the gate's configuration: the model of the `[[check]]` that names its inputs, and for the
//! assertion of a test, what the baseline and the suppressions accept.

use super::plan::{self, Plan, beside};
use crate::check::request::absolute;
use crate::{CheckOptions, Context};
use causet_formats::input::{self, IgnoreRules, InputPlace};
use causet_gate::config::{Check, Loaded};
use causet_report::outcome::{Gate, Report, path_from};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The `[[check]]` sections that would read all of these inputs, in their order.
pub fn checks_of_inputs(loaded: &Loaded, paths: &[String]) -> Vec<CheckOptions> {
    if loaded.config.checks.is_empty() {
        return Vec::new();
    }

    let given = files(loaded, paths.to_vec());
    let reads_them = |check: &Check| {
        let inputs = if check.inputs.is_empty() { &loaded.config.traces.inputs } else { &check.inputs };
        let own = files(loaded, inputs.iter().map(|input| beside(loaded.folder(), input.as_ref())).collect());
        !given.is_empty() && given.is_subset(&own) && check.selection.is_none()
    };

    // A program is run only if the command line names it.
    let checks = loaded.config.checks.iter().enumerate();
    let checks = checks.filter(|(_, check)| check.program(loaded.folder()).is_none() && reads_them(check));
    checks.map(|(at, check)| plan::options(check, at, loaded, &Arc::default())).collect()
}

/// The files that some inputs stand for, by their paths from the configuration. Other inputs stand for themselves.
fn files(loaded: &Loaded, mut inputs: Vec<String>) -> BTreeSet<String> {
    let mut all = BTreeSet::from_iter(inputs.extract_if(.., |input| input == "-" || input::is_backend(input)));
    let folder = absolute(loaded.folder());
    for place in input::expand(&inputs, &IgnoreRules::default(), &|| true).0 {
        all.insert(match &place {
            InputPlace::File { path, .. } => path_from(&folder, &absolute(path)),
            other => other.name(),
        });
    }
    all
}

impl Plan {
    /// The options for the assertion of a test. Its history has the name that the gate gives it, or else that of the test.
    pub fn for_assertion(&self, test: &str, paths: &[String], options: CheckOptions) -> CheckOptions {
        let is_configured = !checks_of_inputs(&self.loaded, paths).is_empty();
        CheckOptions {
            folder: absolute(self.loaded.folder()),
            known_as: (!is_configured).then(|| test.to_owned()),
            seeks_all_anomalies: self.accepts_anomalies(),
            ..options
        }
    }

    /// Lets the violations of an assertion pass that the gate would accept.
    pub fn excuse_assertion(&self, report: &mut Report, context: &Context) {
        report.gate = Some(Gate { config: self.loaded.path.display().to_string(), ..Gate::default() });
        self.excuse(report, context);
        self.doubt_broad_entries(report);

        // What matches nothing here may be for another test.
        report.gate.get_or_insert_default().warnings.clear();
    }
}
