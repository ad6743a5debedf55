//! The baseline and the suppressions for provoked races.

use crate::cli::args::Configuration;
use crate::gate::baseline::KnownIssues;
use crate::pipeline::plan::Plan;
use crate::pipeline::{Context, OutputFile};
use crate::units::counted;
use causet_gate::config;
use causet_report::outcome::{InputError, Report};

/// The configuration. Without a file, the baseline is in the working folder.
pub(super) fn plan(configuration: &Configuration) -> Result<Option<Plan>, Vec<InputError>> {
    if configuration.no_config {
        return Ok(None);
    }

    let loaded =
        configuration.load().transpose().unwrap_or_else(|| config::parse(config::FILE_NAME.as_ref(), String::new()));
    let mut loaded = loaded.map_err(|error| vec![error])?;
    // A file with nothing but suppressions would be refused for having nothing to check.
    loaded.config.races.get_or_insert_default();
    Plan::new(loaded).map(Some)
}

/// Adds the races of a report to the baseline, and accepts them. Earlier entries stay, since this run may have tried other pairs.
pub(super) fn update(plan: &mut Plan, report: &mut Report, context: &Context) -> Result<(), String> {
    let mut entries = plan.baseline.take().unwrap_or_default().entries;
    let known = entries.len();
    entries.extend(report.issues());
    let baseline = KnownIssues::new(entries);

    let path = plan.baseline_path();
    OutputFile::write(&path, baseline.text().as_bytes()).map_err(|error| format!("{}: {error}", path.display()))?;
    let added = baseline.entries.len().saturating_sub(known) as u64;
    context.note(&format!("added {} to {}", counted(added, "race"), path.display()));

    baseline.excuse_in(report);
    Ok(())
}
