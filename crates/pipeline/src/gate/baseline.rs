//! The baseline: violations and findings that are known and do not fail the gate.

use crate::OutputFile;
use crate::plan::Plan;
use causet_gate::baseline::KnownIssues;
use causet_report::outcome::{Difference, Issue, Report, distinct};
use std::io;

/// The result of an update.
pub struct BaselineUpdate {
    /// Number of entries in the baseline after the update.
    pub entries: usize,
    /// Problems that are not in the old baseline.
    pub new: Vec<Issue>,
    /// Entries of the old baseline that no longer occur.
    pub gone: Vec<Issue>,
}

impl Plan {
    /// Updates the baseline with a gate's report and writes the file: removes entries that no longer occur, fills in missing values, and if
    /// `accept`, adds new problems.
    pub fn update_baseline(&self, report: &Report, accept: bool) -> io::Result<BaselineUpdate> {
        let baseline = self.baseline.clone().unwrap_or_default();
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
        let update = BaselineUpdate { entries: entries.len(), new, gone };
        OutputFile::write(&self.baseline_path(), KnownIssues::new(entries).text().as_bytes())?;
        Ok(update)
    }
}
