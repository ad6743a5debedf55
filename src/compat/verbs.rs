//! The released functions that take or return a report. Each calls its inner form, and converts the report.

use crate::pipeline::{
    AnalyzeOptions, CheckOptions, CheckRequest, Context, Data, DiffOptions, Inputs, OrderQuestion, Plan, QueryOptions,
    RaceOptions, SimulateOptions, analyze_paths, diff_paths, verbs,
};
use causet_lab::{Experiment, Exploration, Script};
use causet_render::{Look, explanation};
use causet_report::compat::{FullReport, Report};
use causet_report::outcome::Severity;
use causet_systems::node::{Mutant, System};
use causet_systems::sim::faults::Fault;
use std::ops::RangeInclusive;
use std::path::Path;

/// Analyzes traces. If a limit is reached, the report has the partial result.
///
/// # Errors
/// If the filter is invalid or matches nothing.
pub fn analyze(data: &Data, options: &AnalyzeOptions, context: &Context) -> Result<Report, String> {
    verbs::analyze(data, options, context).map(Into::into)
}

/// Reads and analyzes traces, and compares them with those in the paths of `reference`, if any. Spans that exceed the memory
/// limit of the context go to temporary files.
///
/// # Errors
/// If the filter is invalid, the reference has no span, or temporary files can't be written. The reference must be given as
/// paths, and not by [`AnalyzeOptions::compare_with`].
pub fn analyze_inputs(
    inputs: &Inputs,
    reference: &[String],
    options: &AnalyzeOptions,
    context: &Context,
) -> Result<FullReport, String> {
    if options.reference.is_some() || options.normal.is_some() || options.calls.is_some() {
        return Err("analyze_inputs takes the reference as paths, not in its options".to_owned());
    }
    analyze_paths(inputs, reference, options, &|_| {}, context).map(Into::into)
}

/// Reads the traces of `head` and those in the paths of `base`, and compares them as [`diff`] does. Spans that exceed
/// the memory limit of the context go to temporary files.
///
/// # Errors
/// If temporary files can't be written.
pub fn diff_inputs(
    base: &[String],
    head: &Inputs,
    fail_on: Option<Severity>,
    context: &Context,
) -> Result<FullReport, String> {
    if base.is_empty() {
        return Err("the base of a comparison needs at least one path".to_owned());
    }
    diff_paths(base, head, &DiffOptions { fail_on, ..DiffOptions::default() }, &|_| {}, context).map(Into::into)
}

/// Answers a question about the causal order.
///
/// # Errors
/// If a span is not in the data, or several spans match.
pub fn order(data: &Data, question: &OrderQuestion, context: &Context) -> Result<Report, String> {
    verbs::order(data, question, context).map(Into::into)
}

/// Counts the spans, their errors and their percentiles in each group. The report has them in
/// [`rows`](FullReport::rows), the largest group first, and is `empty` if no span matches.
///
/// ```
/// use causet::pipeline::{Context, Inputs, QueryOptions, query, read};
///
/// let context = Context::default();
/// let data = read(&Inputs::new(["testdata/gate/bad.jsonl"]), &context);
/// let mut options = QueryOptions::default();
/// options.conditions.push("status == 'error'".into());
/// options.by.push("service".into());
/// let rows = query(&data, &options, &context)?.rows.unwrap_or_default();
/// assert!(rows[0].fields["service"].is_string() && rows[0].errors == rows[0].count);
/// # Ok::<(), String>(())
/// ```
///
/// # Errors
/// If a condition, a field or the filter is invalid, or names a service or an operation that no span has.
pub fn query(data: &Data, options: &QueryOptions, context: &Context) -> Result<FullReport, String> {
    verbs::query(data, options, context).map(Into::into)
}

/// Reads traces, and finds the races between their requests. The verdict is violated if one is observed, and unknown if one is
/// possible. Spans that exceed the memory limit of the context go to temporary files.
pub fn races(inputs: &Inputs, options: &RaceOptions, context: &Context) -> FullReport {
    verbs::races(inputs, options, context).into()
}

/// Runs and checks an experiment.
pub fn simulate(experiment: &Experiment, options: &SimulateOptions, context: &Context) -> Report {
    verbs::simulate(experiment, options, context).into()
}

/// The same, with the explanations of the violations. They come from the history, the traces and the list of faults.
pub fn simulate_and_explain(experiment: &Experiment, options: &SimulateOptions, context: &Context) -> FullReport {
    verbs::simulate(experiment, options, context).into()
}

/// Runs a range of seeds on all cores. The first seed that fails is run again, and its files are written to `seed-N` in
/// the folder.
pub fn simulate_seeds(
    of: impl Fn(u64) -> Experiment + Sync,
    seeds: RangeInclusive<u64>,
    options: &SimulateOptions,
    context: &Context,
) -> Report {
    verbs::simulate_seeds(of, seeds, options, context).into()
}

/// Plays a script, with or without the known bug that it enables.
pub fn play_script(script: &Script, with_mutant: bool) -> Report {
    verbs::play_script(script, with_mutant).into()
}

/// Searches for seeds that show each known bug, at most `most` for each.
pub fn kill_mutants(mutants: &[(&'static dyn System, &'static Mutant)], most: u64, context: &Context) -> Report {
    verbs::kill_mutants(mutants, most, context).into()
}

/// Runs a small configuration in every order of its events. If one violates a property, its script is played, and written
/// to `exhaustive.txt` in the folder.
pub fn simulate_exhaustively(of: &Exploration, folder: &Path, context: &Context) -> Report {
    verbs::simulate_exhaustively(of, folder, context).into()
}

/// Measures a system with each value of an option, without faults and under each kind of fault.
pub fn sweep(
    experiment: &Experiment,
    option: (&str, &[String]),
    faults: &[(&'static Fault, f64)],
    seeds: &RangeInclusive<u64>,
    context: &Context,
) -> Report {
    verbs::sweep(experiment, option, faults, seeds, context).into()
}

/// Compares the calls of two groups of traces: how many there are, how many fail, and how long they take. Changes for the
/// worse of severity `fail_on` and above are violations; without it, none are.
pub fn diff(base: &Data, head: &Data, fail_on: Option<Severity>, context: &Context) -> Report {
    let options = DiffOptions { fail_on, ..DiffOptions::default() };
    verbs::diff(&[base, head], &options, context).expect("only a filter or a division can be wrong").into()
}

/// Whether a gate's report is complete. A baseline made of an incomplete report would lack the problems that could not
/// be checked.
pub fn is_conclusive(report: &Report) -> bool {
    causet_report::outcome::Report::from(report.clone()).is_conclusive()
}

/// A run with a known bug, and its explanation.
pub struct Demonstration {
    /// The seed of the run.
    pub seed: u64,
    /// The run and its verdict.
    pub report: Report,
    /// Why the history is wrong, in words.
    pub why: String,
}

/// Runs a Raft cluster whose leader answers reads without checking that it still leads, until a partition shows the bug.
///
/// # Errors
/// If no seed shows it, or a part of the explanation is missing; both are bugs.
pub fn demonstrate() -> Result<Demonstration, String> {
    let (seed, report) = verbs::demonstrate()?;
    let why = report.why.iter().map(|why| explanation(why, &Look::default())).collect();
    Ok(Demonstration { seed, report: report.into(), why })
}

/// Checks each history, and the operations of all traces together. [`CheckRequest::check`] also returns remarks.
pub fn check(data: &Data, options: &CheckOptions, context: &Context) -> Report {
    CheckRequest::from(options.clone()).check(data, context).report
}

/// Reads and checks one input after the other: see [`CheckRequest::check_each`].
pub fn check_each(inputs: &Inputs, options: &CheckOptions, context: &Context, mut done: impl FnMut(&Report)) -> Report {
    CheckRequest::from(options.clone()).check_each(inputs, context, |part| done(part)).report
}

/// Runs a plan: see [`Plan::run`].
pub fn gate(plan: &Plan, inputs: &Inputs, context: &Context) -> Report {
    plan.run(inputs, context).report
}
