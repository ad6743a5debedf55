//! `causet query`: counts, errors and percentiles of groups of spans, or the traces that have them.

use crate::cli::args::{self, Global};
use crate::cli::{limits, misplaced};
use causet_formats::KeyMode;
use causet_formats::query::{GroupOrder, split_fields};
use causet_pipeline::{self as pipeline, Filter, QueryOptions, Scale, TraceOrder, TracePrefix};

/// Unlike groups, traces grow with the input, so every report has a limit unless `--limit 0` lifts it.
const LISTED_TRACES: usize = 20;

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet query traces/ --where failed --traces
  causet query traces.jsonl --by service,operation --sort p99
  causet query traces/ --sort slowest --limit 5
  causet query traces/ --where failed --by exception.type,exception.place
  causet query traces/ --by 'time(1m)'
  causet query traces/ --where 'kind=server duration > 500ms' --by http.route
  causet query traces/ --where 'attribute(\"db.system\") and ancestor(\"checkout\")' --by operation
  causet query traces/ --by gen_ai.request.model --sum gen_ai.usage.input_tokens
  causet query traces/ --since -1h --by k8s.pod.name --report csv=pods.csv")]
#[command(
    after_long_help = "In --where, a word or a \"phrase\" searches what reports show, `failed` selects errors, >200ms a
duration, and key=value a service, operation, kind, status or attribute; * matches any text.
A space, and, or, not and parentheses combine them. parent(…), ancestor(…), child(…) and
descendant(…) ask about the relatives of a span. See `causet explain search`.

Reports: text, json, ndjson, csv."
)]
pub(in crate::cli) struct Arguments {
    #[command(flatten)]
    inputs: args::Inputs,
    /// Accept that parts of the input are unreadable, instead of exiting with 3
    #[arg(long, conflicts_with = "strict")]
    lenient: bool,
    /// List the traces that have a matching span, instead of aggregating
    #[arg(long)]
    traces: bool,
    /// Sort groups by a column, such as p99 or errors [default: count]; or traces by slowest, latest, spans, errors, matches, trace or root. Add :asc or :desc for the direction
    #[arg(long, value_name = "COLUMN")]
    sort: Option<String>,
    /// Group by service, operation, kind, status, time(1m), exception.type, exception.place or attributes; repeatable [default: one group]
    #[arg(long, alias = "group-by", value_name = "FIELD,…")]
    by: Vec<String>,
    /// Add the sum of these numeric attributes in each group; repeatable
    #[arg(long, value_name = "KEY,…")]
    sum: Vec<String>,
    /// Add p50, p90, p99 and the maximum of these numeric attributes; repeatable
    #[arg(long, value_name = "KEY,…")]
    percentiles: Vec<String>,
    #[command(flatten)]
    filters: Filters,
    #[command(flatten)]
    configuration: args::Configuration,
    #[command(flatten)]
    reporting: args::Reporting,
}

#[derive(Clone, Debug, clap::Args)]
#[command(next_help_heading = "Filters")]
struct Filters {
    /// Only matching spans, such as KeyError, '>200ms' or region=eu; if repeated, all conditions must match
    #[arg(long = "where", value_name = "CONDITION")]
    conditions: Vec<String>,
    /// Only spans of this trace, given as an id prefix or a `traceparent`
    #[arg(long, alias = "trace", value_name = "ID")]
    trace_id: Option<TracePrefix>,
    /// Only spans of this service; repeatable
    #[arg(long, value_name = "NAME")]
    service: Vec<String>,
    /// Only spans with this name; repeatable
    #[arg(long, value_name = "NAME")]
    operation: Vec<String>,
    #[command(flatten)]
    period: args::Period,
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    let Filters { conditions, trace_id, service, operation, period: args::Period { since, until } } =
        args.filters.clone();
    let fields = |lists: &[String]| lists.iter().flat_map(|list| split_fields(list)).collect::<Vec<_>>();
    let is_selection = !(conditions.is_empty() && service.is_empty() && operation.is_empty() && trace_id.is_none());

    // An order that only traces have implies --traces, unless another option asks for groups.
    let column = args.sort.as_deref().map(|text| GroupOrder::split_direction(text).0);
    let has_groups = !(args.by.is_empty() && args.sum.is_empty() && args.percentiles.is_empty());
    let is_of_traces = column.is_some_and(|name| name != "errors" && TraceOrder::named(name).is_ok());
    let lists_traces = args.traces || is_of_traces && !has_groups;

    let mut options = QueryOptions {
        by: fields(&args.by),
        sums: fields(&args.sum),
        percentiles: fields(&args.percentiles),
        filter: Filter {
            trace: trace_id,
            services: service,
            operations: operation,
            conditions,
            since,
            until,
            reference: None,
        },
        limit: args.reporting.limit.or(lists_traces.then_some(LISTED_TRACES)).filter(|limit| *limit > 0),
        traces: lists_traces.then(TraceOrder::default),
        sort: args.sort.clone(),
        with_example: is_selection,
        conceals_groups: false,
        only_groups: Vec::new(),
    };
    limits::report("query", &args.reporting, global, |context, known| {
        misplaced::refuse_filters(&args.inputs.inputs)?;
        let context = &args.configuration.reading(context)?.searching(&mut options.filter, &args.inputs.inputs);
        let inputs = args.inputs.inputs(KeyMode::Auto)?;
        let mut report =
            pipeline::query_inputs(&inputs, &options, Scale::of(context), &|report| known.replace(report), context)?;

        if let Some(read) = args.inputs.repeated(&args.configuration)
            && let Some(first) = report.traces.iter().flatten().next()
        {
            let command = format!("causet analyze {read} --trace-id {} -v", first.trace_id);
            report.next.push(command);
        }
        report.weigh_unreadable_input(args.lenient);
        report.traces.take_if(|_| !lists_traces);
        Ok(report)
    })
}
