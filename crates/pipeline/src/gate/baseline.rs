//! The baseline: violations and findings that are known and do not fail the gate.

use crate::OutputFile;
use crate::plan::Plan;
use causet_checkers::Doubt;
use causet_gate::baseline::{KnownIssues, Narrowing};
use causet_report::outcome::{Coverage, Difference, Issue, Judge, Report, distinct};
use std::io;

/// The result of an update.
pub struct BaselineUpdate {
    /// Number of entries in the baseline after the update.
    pub entries: usize,
    /// Problems that are not in the old baseline.
    pub new: Vec<Issue>,
    /// Entries of the old baseline that no longer occur.
    pub gone: Vec<Issue>,
    /// Entries for groups of keys that were replaced.
    pub narrowed: Vec<Narrowing>,
}

impl Plan {
    /// Withholds the pass if an entry of an earlier release accepts more than its author has seen: any value, or any key of a group.
    pub(super) fn doubt_broad_entries(&self, report: &mut Report) {
        if self.writes_baseline {
            return;
        }
        let Some(baseline) = &self.baseline else { return };

        let mut coverage = Coverage::given(Judge::Inputs, 0);
        for entry in baseline.without_values(report) {
            coverage.ask(Doubt::UnmeasuredEntry, 0, &format!("the baseline has no value for `{}`", entry.rule));
        }
        for Narrowing { group, kept } in baseline.group_entries(report) {
            if !kept.is_empty() {
                coverage.ask(Doubt::GroupEntry, 0, &format!("the entry `{}` is for all joined keys", group.place));
            }
        }

        if !coverage.is_sufficient() {
            report.gate.get_or_insert_default().cover(&self.baseline_path().display().to_string(), coverage);
        }
    }

    /// Updates the baseline with a gate's report and writes the file: removes entries that no longer occur, fills in missing values,
    /// narrows the entries for groups of keys, and if `accept`, adds new problems.
    pub fn update_baseline(&self, report: &Report, accept: bool) -> io::Result<BaselineUpdate> {
        let baseline = self.baseline.clone().unwrap_or_default();
        let narrowed = baseline.group_entries(report);
        let baseline = baseline.narrowed(&narrowed);
        let known = &baseline.entries;
        let mut now = baseline.entries_for(report);
        if accept {
            now = distinct(now.into_iter().chain(known.iter().filter(|issue| issue.is_race()).cloned()).collect());
        }
        let difference = Difference::between(known, &now);
        let new = difference.worse().cloned().collect();
        let gone: Vec<Issue> = difference.gone.into_iter().filter(|issue| !issue.is_provoked()).cloned().collect();
        let completed = |entry: &Issue| {
            let measured = now.iter().find(|issue| entry.lacks_values() && issue.fingerprint == entry.fingerprint);
            Issue { values: measured.unwrap_or(entry).values.clone(), ..entry.clone() }
        };
        let kept = known.iter().filter(|issue| !gone.contains(issue)).map(completed).collect();
        let entries = if accept { now } else { kept };
        let update = BaselineUpdate { entries: entries.len(), new, gone, narrowed };
        OutputFile::write(&self.baseline_path(), KnownIssues::new(entries).text().as_bytes())?;
        Ok(update)
    }
}
