//! `causet analyze`: an overview of traces, their findings and root causes.

use crate::cli::args::{self, Global, severity};
use crate::cli::ids::Ids;
use crate::cli::{limits, misplaced, rows};
use causet_formats::KeyMode;
use causet_pipeline::{self as pipeline, AnalyzeOptions, Context, Moment};
use causet_report::outcome::{Report, Severity};

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet analyze traces.jsonl
  causet analyze jaeger+http://localhost:16686 --since -1h
  causet analyze traces.jsonl --trace-id 5b8efff798038103d269b633813fc60c
  causet analyze traces.jsonl --where '>400ms'
  causet analyze traces.jsonl --reference normal.jsonl
  causet analyze traces.jsonl --service checkout --since -1h
  causet analyze traces/ --report json=report.json --fail-on high")]
#[command(mut_arg("inputs", args::or_last_run))]
pub(in crate::cli) struct Arguments {
    #[command(flatten)]
    pub(super) inputs: args::Inputs,
    /// Accept that parts of the input are unreadable, instead of exiting with 3
    #[arg(long, conflicts_with = "strict")]
    lenient: bool,
    /// Reference traces of the same system in normal operation, to compare with; repeatable
    #[arg(long, value_name = "INPUT")]
    pub(super) reference: Vec<String>,
    /// Detector threshold, such as error-status.high-share=0.2 (see `causet explain DETECTOR`); repeatable
    #[arg(long, value_name = "DETECTOR.NAME=NUMBER", value_parser = Ids::Of(&["detectors"]), hide_possible_values = true)]
    threshold: Vec<String>,
    /// Exit with 1 if there is a finding of at least this severity: low, medium, high, critical
    #[arg(long, value_name = "SEVERITY", value_parser = severity)]
    fail_on: Option<Severity>,
    #[command(flatten)]
    filters: args::Filters,
    /// Use the traces that start in this window as the reference, and analyze the others
    #[arg(long, value_name = "START..END", value_parser = args::window, conflicts_with = "reference", allow_hyphen_values = true)]
    reference_window: Option<(Moment, Moment)>,
    #[command(flatten)]
    pub(super) configuration: args::Configuration,
    #[command(flatten)]
    pub(super) reporting: args::Reporting,
}

impl Arguments {
    pub(super) fn context(&self, context: &Context) -> Result<Context, String> {
        let context = self.configuration.reading(context)?;
        self.filters.filter(None).parse_conditions()?;
        Ok(context)
    }

    /// How many traces `--limit` asks the text to list. Other reports keep the slowest few, for the programs that read them.
    fn listed_traces(&self) -> Option<usize> {
        let limit = self.reporting.limit.filter(|_| self.reporting.reports().iter().all(|report| report == "text"))?;
        Some(if limit == 0 { usize::MAX } else { limit })
    }

    pub(super) fn options(&self) -> Result<AnalyzeOptions, String> {
        let mut options = AnalyzeOptions { fail_on: self.fail_on, search: true, ..AnalyzeOptions::default() };
        // Of the configuration, only [spans] and the settings for a consensus system are used.
        if let Some(loaded) = self.configuration.load().map_err(|error| error.to_string())? {
            pipeline::plan::consensus_names(&loaded, &mut options.thresholds);
        }
        for text in &self.threshold {
            options.thresholds.set_text(text).map_err(|message| format!("--threshold: {message}"))?;
        }
        options.filter = self.filters.filter(self.reference_window);
        Ok(options)
    }
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    let options = args.options()?;
    limits::report("analyze", &args.reporting, global, |context, known| {
        misplaced::refuse_filters(&args.inputs.inputs)?;
        let inputs = args.inputs.inputs(KeyMode::Auto)?;
        let mut context = args.context(context)?;
        context.listed_traces = args.listed_traces();

        let shows_attributes = global.verbose > 0 && options.filter.trace.is_some();
        if shows_attributes && !context.has_page() {
            context = context.with_exhibits();
        }

        let mut report =
            pipeline::analyze_paths(&inputs, &args.reference, &options, &|report| known.replace(report), &context)?;
        if shows_attributes {
            // These include the spans of linked jobs, which only the HTML report shows.
            let mut attributes = context.exhibited_attributes(global.verbose > 1);
            let rows = report.analysis.trace.iter().flat_map(|trace| &trace.rows);
            report.span_attributes = rows.filter_map(|row| attributes.remove_entry(&row.span.span_id)).collect();
        }
        report.weigh_unreadable_input(args.lenient);
        report.next = next(args, &report);
        rows::limit_merged(&mut report, args.reporting.limit);
        Ok(report)
    })
}

/// Commands to suggest: first the trace that shows the most likely root cause, else the worst finding, else the slowest
/// trace.
fn next(args: &Arguments, report: &Report) -> Vec<String> {
    let inputs = &args.inputs.inputs;
    let Some(read) = args.inputs.repeated(&args.configuration).filter(|_| report.errors.is_empty()) else {
        return Vec::new();
    };
    // These commands would read another window of a backend.
    let has_backend = inputs.iter().any(|input| causet_formats::input::is_backend(input));
    let window = report
        .filtered
        .iter()
        .flat_map(|filtered| &filtered.asked)
        .filter(|asked| ["since", "until"].contains(&&*asked.flag));
    let window: String =
        window.filter(|_| has_backend).map(|asked| format!(" --{} {}", asked.flag, asked.value)).collect();
    let analysis = &report.analysis;
    let check =
        analysis.summary.filter(|summary| summary.operations > 0).map(|_| format!("causet check {read}{window}"));
    let closer = match &analysis.trace {
        Some(trace) => trace.critical_path.first().map(|step| {
            format!("causet order {read}{window} --concurrent-with {}:{}", trace.trace_id, step.span.span_id)
        }),
        None => {
            let slowest = analysis.tables.iter().flat_map(|tables| &tables.slowest).map(|trace| &trace.trace_id);
            let suspects = analysis.root_causes.iter().flat_map(|cause| &cause.exemplars);
            let findings = analysis.findings.iter().map(|finding| &finding.span);
            let mut traces = suspects.chain(findings).map(|span| &span.trace_id).chain(slowest);
            traces.find(|id| !id.is_empty()).map(|trace| format!("causet analyze {read} --trace-id {trace}"))
        }
    };
    let races = report.has_overlapping_writes.then(|| format!("causet races {read}{window}"));
    check.into_iter().chain(closer).chain(races).collect()
}
