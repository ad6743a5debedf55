//! `causet order`: how two spans are causally related, and the path that shows it.

use crate::cli::args::{self, Global};
use crate::cli::{limits, rows};
use causet_formats::KeyMode;
use causet_pipeline::{self as pipeline, OrderQuestion, SpanName};

#[derive(Clone, Debug, clap::Args)]
#[command(
    group = clap::ArgGroup::new("question").required(true).args(["from", "concurrent_with"]),
    override_usage = "causet order [OPTIONS] <INPUT>... --from <SPAN> --to <SPAN>\n       causet order [OPTIONS] <INPUT>... --concurrent-with <SPAN>"
)]
#[command(before_help = "Examples:
  causet order traces.jsonl --from eee19b7ec3c1b174 --to fff19b7ec3c1b174
  causet order traces.jsonl --from eee1@start --to fff1@end
  causet order traces/ --concurrent-with eee19b7ec3c1b174")]
#[command(after_long_help = "SPAN is a span id prefix, TRACE:SPAN, or a W3C `traceparent`.
SPAN@start, SPAN@end and SPAN@2 (the second event recorded in it) name one event.
In a log with vector clocks, HOST:2 is the second event of a host.

Two events are related by happens-before, or concurrent. Two spans are:
  before       if the first ends before the second starts (after: the other way round)
  overlapping  if some event of one is before some event of the other, but not all of them
  concurrent   if no event of one is before any event of the other
  unknown      if a span that is missing in the data could decide it")]
pub(in crate::cli) struct Arguments {
    #[command(flatten)]
    inputs: args::Inputs,
    /// Accept that parts of the input are unreadable, instead of exiting with 3
    #[arg(long, conflicts_with = "strict")]
    lenient: bool,
    /// The first span to compare
    #[arg(long, value_name = "SPAN", requires = "to")]
    from: Option<SpanName>,
    /// The second span to compare
    #[arg(long, value_name = "SPAN", requires = "from")]
    to: Option<SpanName>,
    /// List the spans that are concurrent with this one
    #[arg(long, value_name = "SPAN", conflicts_with_all = ["from", "to"])]
    concurrent_with: Option<SpanName>,
    #[command(flatten)]
    window: args::BackendWindow,
    #[command(flatten)]
    configuration: args::Configuration,
    #[command(flatten)]
    reporting: args::Reporting,
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    let question = match (args.from.clone().zip(args.to.clone()), args.concurrent_with.clone()) {
        (Some((from, to)), _) => OrderQuestion::Pair(from, to),
        (None, Some(span)) => OrderQuestion::ConcurrentWith(span),
        (None, None) => return Err("expected --from and --to, or --concurrent-with".to_owned()),
    };
    limits::report("order", &args.reporting, global, |context, known| {
        let context = &args.window.searching(args.configuration.reading(context)?, &args.inputs.inputs)?;
        let data = pipeline::read(&args.inputs.inputs(KeyMode::Auto)?, context);
        known.keep(data.report("order"));
        let mut report = pipeline::order(&data, &question, context)?;
        report.weigh_unreadable_input(args.lenient);
        rows::limit(&mut report, args.reporting.limit, &data.spans);
        Ok(report)
    })
}
