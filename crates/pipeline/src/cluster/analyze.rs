//! `analyze` and `diff` in partitions, on this machine.

use super::local::LocalEngine;
use super::traces::Job;
use super::{Division, Worker};
use crate::inputs::pushdown::{Catalog, Scale};
use crate::{AnalyzeOptions, Context, DiffOptions, Inputs};
use causet_report::outcome::{Report, Unknown};
use std::path::Path;
use std::sync::PoisonError;

/// Analyzes traces in partitions if they do not fit into memory; `None` if they do, or if it can't. The temporary files are in `folder`.
pub fn analyze_in_partitions(
    options: &AnalyzeOptions,
    (inputs, reference): (&Inputs, &[String]),
    (scale, folder): (Scale, &Path),
    context: &Context,
) -> Option<Result<Report, String>> {
    in_partitions(Job::new(options, (inputs, reference)), (scale, folder), context)
}

/// As [`diff`](crate::diff), if the inputs do not fit into memory together. Without a `base`, the options divide the head.
/// The temporary files are in the folder of `spill`.
pub fn diff_in_partitions(
    (head, base): (&Inputs, &[String]),
    options: &DiffOptions,
    spill: (Scale, &Path),
    context: &Context,
) -> Option<Result<Report, String>> {
    let of_head = options.for_analysis();
    let job = Job { is_diff: true, by: options.division.as_ref(), ..Job::new(&of_head, (head, base)) };
    in_partitions(job, spill, context)
}

fn in_partitions(
    mut job: Job<'_>,
    (scale, folder): (Scale, &Path),
    context: &Context,
) -> Option<Result<Report, String>> {
    let Job { options, inputs, reference, .. } = job;
    options.filter.trace.is_none().then_some(())?;
    let all = Inputs { paths: [&inputs.paths[..], reference].concat(), ..inputs.clone() };
    let (mut catalog, how) = (Catalog::of(&all, &[], context)?, (inputs, scale, context));
    catalog.excess(how)?;
    // The files of a reference have a selection of their own.
    let context = &if reference.is_empty() {
        job.unread = catalog.synopsis.clone();
        catalog.narrowed(&mut job.filter, how)
    } else {
        context.clone()
    };
    let partitions = catalog.partitions(how, folder)?;
    drop(catalog);
    let division = Division {
        partitions: Some(partitions),
        split_bytes: u64::MAX,
        sample_spans: scale.sample_spans,
        is_local: true,
    };
    let worker = Worker::Analyze(options);
    let (shuffles, logs, rounds) = Default::default();
    let mut engine = LocalEngine { worker, inputs, context, folder, scale, shuffles, logs, rounds };
    let report = super::traces::analysis(&job, (&mut engine, division), context);
    engine.logs.get_mut().unwrap_or_else(PoisonError::into_inner).note_omitted(context);
    Some(report.or_else(|message| {
        let cause = context.stopped().ok_or(message)?;
        let cause = Some(Unknown { detail: format!("{} before all partitions were analyzed", cause.detail), ..cause });
        Ok(Report { cause, fail_on: options.fail_on, ..Report::new(job.command()) })
    }))
}
