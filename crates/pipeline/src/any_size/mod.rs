//! The verbs on traces, from paths to a result: in memory if the spans fit, and otherwise in partitions of whole traces.
//!
//! They begin in partitions if the files seem to have more spans than fit. Otherwise they begin in memory, and start
//! again in partitions if the process reaches the limit, or if the spans that were read are more than fit or, except
//! for `convert`, leave no room for a copy. Starting again costs a pass that counts the spans. It happens up to three
//! times, each with smaller partitions.

mod breakdown;
pub mod by_test;
pub mod explorer;
pub(super) mod races;

use super::cluster::Partitions;
use super::cluster::convert_pieces::Converted;
use super::inputs::pushdown::Catalog;
use super::inputs::spill::{Demand, within_memory};
use super::{
    AnalyzeOptions, Context, Data, DiffOptions, Filter, Inputs, Scale, analyze_in_partitions, convert_in_pieces,
    diff_in_partitions, fits, read, read_if_fitting, read_selected,
};
use causet_formats::Format;
use causet_report::outcome::{Report, Unknown};
use causet_traces::store::SpanStore;
use std::env::temp_dir;
use std::io::Write;
use std::path::PathBuf;

/// Adds groups of whole traces to a state: all at once if they fit into memory, and otherwise partition by partition. The spans
/// are distinct, but not repaired. If memory runs out, the work begins again with a `new` state.
///
/// The data has the account of the inputs, and the spans only if they fit. The state is incomplete if the context is stopped.
///
/// # Errors
/// Those of `add`, and of temporary files.
pub fn fold_traces<S>(
    inputs: &Inputs,
    context: &Context,
    new: impl Fn() -> S,
    mut add: impl FnMut(&mut S, &SpanStore) -> Result<(), String>,
) -> Result<(S, Data), String> {
    within_memory(Demand::Analysis, Scale::of(context), context, |scale, context| {
        let how = (inputs, scale, context);
        let mut state = new();

        if let Some(catalog) = Catalog::of(inputs, &[], context)
            && let Some(count) = catalog.partitions(how, &temp_dir())
        {
            let (mut partitions, mut data) = Partitions::new((&catalog, count), how, &temp_dir(), None)?;
            partitions.each((inputs, context), &mut data.inputs, |spans| add(&mut state, spans))?;
            return Ok((state, data));
        }

        let data = read(inputs, context);
        if context.stopped().is_none() {
            add(&mut state, &data.spans)?;
        }
        Ok((state, data))
    })
}

/// Analyzes traces beside those of `reference`, and gives `known` the account of the inputs whenever there is a new one.
pub fn analyze_paths(
    inputs: &Inputs,
    reference: &[String],
    options: &AnalyzeOptions,
    known: &dyn Fn(Report),
    context: &Context,
) -> Result<Report, String> {
    let normal = Inputs { paths: reference.to_vec(), ..inputs.clone() };
    let reference_filter = Filter { trace: None, ..options.filter.clone() };
    let mut options = options.clone();
    let context = &context.clone().searching(&mut options.filter, &inputs.paths);

    within_memory(Demand::Analysis, Scale::of(context), context, |scale, context| {
        let share = scale.shared_by(if reference.is_empty() { 1 } else { 2 });
        let selected = match reference.is_empty() || fits(&normal, share, context) {
            true => read_if_fitting(inputs, &options.filter, true, share, context),
            false => None,
        };
        if selected.is_none()
            && let Some(report) = analyze_in_partitions(&options, (inputs, reference), (scale, &temp_dir()), context)
        {
            return report;
        }

        let mut data = selected.unwrap_or_else(|| read_selected(inputs, &options.filter, true, scale, context));
        if reference.is_empty() {
            known(data.report("analyze"));
            return Ok(crate::analyze(&data, &options, context)?);
        }

        let read = read(&normal, &context.clone().searching(&mut reference_filter.clone(), reference));
        if read.spans.is_empty() && read.errors.is_empty() && context.stopped().is_none() {
            return Err(format!("--reference: no span in {}", reference.join(", ")));
        }
        data.errors.extend(read.errors);
        known(data.report("analyze"));
        Ok(crate::traces::analyze::analyze_against(&data, read.spans, options.clone(), context)?)
    })
}

/// Compares two groups of traces. The options divide the head if there is no `base`. `known` gets each new account of the inputs.
pub fn diff_paths(
    base: &[String],
    head: &Inputs,
    options: &DiffOptions,
    known: &dyn Fn(Report),
    context: &Context,
) -> Result<Report, String> {
    let base_inputs = (!base.is_empty()).then(|| Inputs { paths: base.to_vec(), ..head.clone() });
    let sides: Vec<&Inputs> = base_inputs.iter().chain([head]).collect();

    let mut report = within_memory(Demand::Analysis, Scale::of(context), context, |scale, context| {
        let share = scale.shared_by(sides.len());
        let selected: Option<Vec<Data>> =
            sides.iter().map(|side| read_if_fitting(side, &options.filter, false, share, context)).collect();
        if selected.is_none()
            && let Some(report) = diff_in_partitions((head, base), options, (scale, &temp_dir()), context)
        {
            return report;
        }

        let mut selected = selected.into_iter().flatten();
        let mut account = Report::new("diff");
        let mut all = Vec::new();
        for side in &sides {
            let data = selected.next().unwrap_or_else(|| read_selected(side, &options.filter, false, scale, context));
            account.inputs.extend(data.accounts());
            account.errors.extend(data.errors.iter().cloned());
            known(account.clone());
            all.push(data);
        }
        crate::diff_selected(&all.iter().collect::<Vec<_>>(), options, context)
    })?;

    // With `--where failed`, an empty base means that all failures are new. `--allow-empty` must not pass that.
    let is_one_sided =
        report.filtered.as_ref().is_some_and(|of| (of.reference.traces == 0) != (of.matching.traces == 0));
    if is_one_sided && !options.filter.conditions.is_empty() {
        let detail = "--where selects traces on one side only, so nothing is compared; omit it to see what changed";
        report.cause.get_or_insert_with(|| Unknown::missing_data(detail));
    }
    Ok(report)
}

/// Reads the inputs of a conversion. Spans that do not fit into memory are written to the targets at once, piece by piece;
/// otherwise nothing is written yet.
pub fn read_or_convert(
    inputs: &Inputs,
    filter: &Filter,
    targets: &[(&'static Format, Option<PathBuf>)],
    output: &mut (dyn Write + Send),
    context: &Context,
) -> Result<Converted, String> {
    within_memory(Demand::Conversion, Scale::of(context), context, |scale, context| {
        let selected = read_if_fitting(inputs, filter, false, scale, context);
        if selected.is_none()
            && let Some(converted) = convert_in_pieces((inputs, filter), targets, output, (scale, &temp_dir()), context)
        {
            return converted;
        }

        let data = selected.unwrap_or_else(|| read_selected(inputs, filter, false, scale, context));
        Ok(Converted { data, written_spans: 0, lost_logs: 0 })
    })
}
