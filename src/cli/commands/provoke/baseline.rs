//! The baseline and the suppressions for provoked races.

use crate::cli::args::Configuration;
use causet_gate::baseline::KnownIssues;
use causet_gate::config;
use causet_pipeline::plan::Plan;
use causet_pipeline::{Context, OutputFile};
use causet_provoke::ReleasedForms;
use causet_report::outcome::{Excuse, ExcuseKind, Gate, InputError, Issue, Report, Warning};
use causet_report::units::counted;
use std::collections::BTreeMap;

/// The `check` of an entry that has the operations and the worst harm of its race, and so accepts no other. Those of 0.1.4 have none.
const EXACT: &str = super::NAME;

/// Where the requests have raced.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Server,
    Tests,
}

impl Stage {
    /// Whether an entry accepts only the race with its fingerprint. In tests, an earlier fingerprint never equals a present one.
    fn is_exact(self, entry: &Issue) -> bool {
        self == Self::Server && entry.check == EXACT
    }
}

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

/// Accepts the races that a suppression or the baseline knows in an earlier form. Asks for an update, in tests only if an
/// entry accepts several races.
pub(super) fn excuse_released(
    plan: &Plan,
    released: &ReleasedForms,
    stage: Stage,
    report: &mut Report,
    context: &Context,
) {
    let is_exact = |excuse: &Excuse| {
        let mut entries = plan.baseline.iter().flat_map(|baseline| &baseline.entries);
        excuse.kind == ExcuseKind::Baseline
            && entries.any(|entry| entry.fingerprint == excuse.key && stage.is_exact(entry))
    };

    let mut races_by_entry: BTreeMap<_, Vec<String>> = BTreeMap::new();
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
        let (place, race) = (path.display().to_string(), format!("{}{tables}", race.summary()));
        if stage == Stage::Server {
            let message = format!("an entry accepts {race} by an earlier name or with other tables; {advice}");
            gate.warnings.push(Warning { place, message });
        } else if excuse.kind == ExcuseKind::Baseline {
            races_by_entry.entry((place, excuse.key.clone())).or_default().push(race);
        }
        gate.accept(Excuse { key: fingerprint.clone(), ..excuse.clone() });
    }

    for ((place, entry), races) in races_by_entry.into_iter().filter(|(_, races)| races.len() > 1) {
        let message = format!(
            "the entry {entry} is from an earlier release, and accepts {} different races: {}; review them, and run --update-baseline",
            races.len(),
            races.join("; ")
        );
        report.gate.get_or_insert_default().warnings.push(Warning { place, message });
    }
}

/// Removes the earlier forms of this run's races from the baseline, since they would go on accepting other operations.
pub(super) fn forget_released(plan: &mut Plan, released: &ReleasedForms, stage: Stage) {
    let Some(baseline) = &mut plan.baseline else { return };
    baseline.entries.retain(|entry| {
        stage.is_exact(entry)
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

    baseline.excuse(report);
    Ok(())
}
