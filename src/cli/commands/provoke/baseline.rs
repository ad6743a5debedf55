//! The baseline and the suppressions for provoked races.

use crate::cli::args::Configuration;
use crate::gate::baseline::KnownIssues;
use crate::pipeline::plan::Plan;
use crate::pipeline::{Context, OutputFile};
use crate::units::counted;
use causet_gate::config;
use causet_provoke::ReleasedForms;
use causet_report::outcome::{Excuse, ExcuseKind, Gate, InputError, Issue, Report, Warning};

/// The `check` of an entry that has the operations and the worst harm of its race, and so accepts no other. Those of 0.1.4 have none.
const EXACT: &str = super::NAME;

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

/// Accepts the races that a suppression or the baseline knows in an earlier form, and asks for an update.
pub(super) fn excuse_released(plan: &Plan, released: &ReleasedForms, report: &mut Report, context: &Context) {
    let is_exact = |excuse: &Excuse| {
        let mut entries = plan.baseline.iter().flat_map(|baseline| &baseline.entries);
        excuse.kind == ExcuseKind::Baseline
            && entries.any(|entry| entry.fingerprint == excuse.key && entry.check == EXACT)
    };

    for (fingerprint, forms) in released {
        let gate = Gate { expectations: forms.clone(), ..Gate::default() };
        let mut earlier = Report { gate: Some(gate), ..Report::new(super::NAME) };
        plan.excuse(&mut earlier, context);

        let accepted =
            forms.iter().filter_map(|form| earlier.excuse(&form.fingerprint)).find(|excuse| !is_exact(excuse));
        let Some(excuse) = accepted.filter(|_| report.excuse(fingerprint).is_none()) else { continue };
        let gate = report.gate.get_or_insert_default();
        let Some(race) = gate.expectations.iter().find(|race| race.fingerprint == *fingerprint) else { continue };

        let (path, advice) = match excuse.kind {
            ExcuseKind::Baseline => (plan.baseline_path(), "update it with --update-baseline"),
            ExcuseKind::Suppressed => (plan.loaded.path.clone(), "update its `operation` and `object`"),
        };
        let tables = if race.expression.is_empty() { String::new() } else { format!(" ({})", race.expression) };
        let message =
            format!("an entry accepts {}{tables} by an earlier name or with other tables; {advice}", race.summary());
        gate.warnings.push(Warning { place: path.display().to_string(), message });
        gate.accept(Excuse { key: fingerprint.clone(), ..excuse.clone() });
    }
}

/// Removes the earlier forms of this run's races from the baseline, since they would go on accepting other operations.
pub(super) fn forget_released(plan: &mut Plan, released: &ReleasedForms) {
    let Some(baseline) = &mut plan.baseline else { return };
    baseline.entries.retain(|entry| {
        entry.check == EXACT
            || released.contains_key(&entry.fingerprint)
            || !released.values().flatten().any(|form| form.fingerprint == entry.fingerprint)
    });
}

/// Adds the races of a report to the baseline, and accepts them. Earlier entries stay, since this run may have tried other pairs.
pub(super) fn update(plan: &mut Plan, report: &mut Report, context: &Context) -> Result<(), String> {
    let mut entries = plan.baseline.take().unwrap_or_default().entries;
    let known = entries.len();
    let races = report.issues();
    entries.retain(|entry| races.iter().all(|race| race.fingerprint != entry.fingerprint));
    entries.extend(races.into_iter().map(|race| Issue { check: EXACT.to_owned(), ..race }));
    let baseline = KnownIssues::new(entries);

    let path = plan.baseline_path();
    OutputFile::write(&path, baseline.text().as_bytes()).map_err(|error| format!("{}: {error}", path.display()))?;
    let added = baseline.entries.len().saturating_sub(known) as u64;
    context.note(&format!("added {} to {}", counted(added, "race"), path.display()));

    baseline.excuse_in(report);
    Ok(())
}
