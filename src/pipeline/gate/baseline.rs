//! The baseline: violations and findings that are known and do not fail the gate.

use crate::gate::baseline::KnownIssues;
use crate::outcome::{Answer, Difference, Issue, Report, distinct};
use crate::pipeline::OutputFile;
use crate::pipeline::plan::Plan;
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

/// Whether a gate's report is complete. A baseline made of an incomplete report would lack the problems that could not
/// be checked.
pub fn is_conclusive(report: &Report) -> bool {
    let decided = |answer| matches!(answer, Answer::Holds | Answer::Violated);
    // A possible race is a result that the baseline can accept.
    let expectations = report.gate.iter().flat_map(|gate| &gate.expectations);
    let possible = expectations
        .filter(|each| each.is_excusable() && !decided(each.answer) && report.excuse(&each.fingerprint).is_none());
    report.answers().filter(|answer| !decided(*answer)).count() == possible.count()
        && report.results.iter().all(|result| result.undecided == 0)
}

impl Plan {
    /// Updates the baseline with a gate's report and writes the file: removes entries that no longer occur, and if
    /// `accept`, adds new problems.
    pub(crate) fn update_baseline(&self, report: &Report, accept: bool) -> io::Result<BaselineUpdate> {
        let mut now = report.issues();
        let known = self.baseline.as_ref().map_or(&[][..], |baseline| &baseline.entries);
        if accept {
            now = distinct(now.into_iter().chain(known.iter().filter(|issue| issue.is_race()).cloned()).collect());
        }
        let difference = Difference::between(known, &now);
        let new = difference.worse().cloned().collect();
        let gone: Vec<Issue> = difference.gone.into_iter().filter(|issue| !issue.is_provoked()).cloned().collect();
        let kept = known.iter().filter(|issue| !gone.contains(issue)).cloned().collect();
        let entries = if accept { now } else { kept };
        let update = BaselineUpdate { entries: entries.len(), new, gone };
        OutputFile::write(&self.baseline_path(), KnownIssues::new(entries).text().as_bytes())?;
        Ok(update)
    }
}
