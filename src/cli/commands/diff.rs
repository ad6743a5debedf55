//! `causet diff`: what changed between two groups of traces.

use crate::cli::args::{self, Global, severity};
use crate::cli::ids::Ids;
use crate::cli::limits;
use crate::formats::Format;
use crate::outcome::Severity;
use crate::pipeline::{self, Inputs};

#[derive(Clone, Debug, clap::Args)]
#[command(after_help = "Severity of a change for the worse:
  latency   low from 1.1 times as long, medium from 1.5, high from 3, critical from 10
  errors    low, medium from 5 % more failed calls, high from 50 %, critical from 90 %
  calls     high if most or all calls are missing, medium if half of them are; new calls are low
Only changes that are statistically significant for the number of traces count.

Examples:
  causet diff yesterday.jsonl today.jsonl
  causet diff main.jsonl branch.jsonl --fail-on medium
  causet diff before/ after/ --report html=diff.html --report json=diff.json")]
pub(in crate::cli) struct Arguments {
    /// Traces to compare with: a file, a folder, a glob, or - for standard input
    #[arg(value_name = "BASE")]
    base: String,
    /// Traces that may have changed
    #[arg(value_name = "HEAD")]
    head: String,
    /// Format of the inputs [default: recognized by content; see `causet list formats`]
    #[arg(long, value_name = "ID", value_parser = Ids::Formats(Format::is_read), hide_possible_values = true)]
    input_format: Option<String>,
    /// Fail if any part of an input is unreadable
    #[arg(long)]
    strict: bool,
    /// Exit with 1 if a call became worse by at least this severity: low, medium, high, critical
    #[arg(long, value_name = "SEVERITY", value_parser = severity)]
    fail_on: Option<Severity>,
    #[command(flatten)]
    reporting: args::Reporting,
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    limits::report("diff", &args.reporting, global, |context, known| {
        let format = args.input_format.as_deref().map(pipeline::readable_format).transpose()?;
        let [base, head] = [&args.base, &args.head].map(|path| {
            let inputs = Inputs { format, strict: args.strict, ..Inputs::new([path]) };
            let data = pipeline::read(&inputs, context);
            known.keep(data.report("diff"));
            data
        });
        Ok(pipeline::full_diff(&base, &head, args.fail_on, context))
    })
}
