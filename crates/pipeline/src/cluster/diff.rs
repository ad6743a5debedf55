//! Compares two groups of traces that do not fit into memory together.

use super::analyze::in_partitions;
use super::traces::{ForDiff, Job};
use crate::traces::diff::{DiffOptions, add_changes};
use crate::{AnalyzeOptions, Context, Inputs, Scale};
use causet_analyses::root_cause;
use causet_report::outcome::{Analysis, Changes, Report};
use std::path::Path;

/// As [`diff`](crate::verbs::diff), if the inputs do not fit into memory together. Without a `base`, the options divide the head.
/// The temporary files are in the folder of `spill`.
#[doc(hidden)]
pub fn diff_in_partitions(
    (head, base): (&Inputs, &[String]),
    options: &DiffOptions,
    spill: (Scale, &Path),
    context: &Context,
) -> Option<Result<Report, String>> {
    let DiffOptions { filter, division, fail_on } = options;
    let options = &AnalyzeOptions { filter: filter.clone(), fail_on: *fail_on, ..AnalyzeOptions::default() };
    let job = Job { is_diff: true, by: division.as_ref(), ..Job::new(options, (head, base)) };
    Some(in_partitions(job, spill, context)?.map(|(mut report, ForDiff { base, profiles })| {
        report.filtered.iter_mut().for_each(|filtered| filtered.findings = 0);
        "diff".clone_into(&mut report.command);
        report.inputs.splice(..0, base);
        let Analysis { mut findings, root_causes, quotations, compared, changes, tables, .. } =
            std::mem::take(&mut report.analysis);
        findings.retain(|finding| [root_cause::FINDING.id, root_cause::PASSING.id].contains(&&*finding.rule));
        report.analysis = Analysis { findings, root_causes, quotations, compared, ..Analysis::default() };
        if let Some((changes, tables)) = changes.zip(tables) {
            add_changes(
                Changes { distinctions: tables.distinctions, timeline: tables.timeline, ..changes },
                &profiles,
                filter,
                &mut report,
            );
        }
        report.note_completeness();
        report
    }))
}
