//! `causet gate`: runs the checks of causet.toml; the exit code is the verdict.

use crate::cli::args::{self, Configuration, Global};
use crate::cli::limits;
use crate::outcome::{Report, Severity};
use crate::pipeline::Inputs;

#[derive(Clone, Debug, clap::Args)]
#[command(after_help = "Examples:
  causet init && causet gate
  causet gate --report junit=causet.xml --report sarif=causet.sarif --report html=causet.html
  causet gate traces/run-7.jsonl histories/run-7.jsonl")]
pub(in crate::cli) struct Arguments {
    /// Traces and histories to use instead of the inputs in causet.toml: files, folders, globs, backends, or -
    #[arg(value_name = "INPUT")]
    inputs: Vec<String>,
    /// Fail if any part of an input is unreadable
    #[arg(long)]
    strict: bool,
    #[command(flatten)]
    ignored: args::Ignored,
    /// Fail if there is a finding of at least this severity, instead of `fail-on` in [analyze]
    #[arg(long, value_name = "SEVERITY", value_parser = args::severity)]
    fail_on: Option<Severity>,
    #[command(flatten)]
    window: args::BackendWindow,
    #[command(flatten)]
    configuration: Configuration,
    #[command(flatten)]
    fields: args::Fields,
    #[command(flatten)]
    reporting: args::Reporting,
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    limits::report("gate", &args.reporting, global, |context, _| {
        let mut plan = match args.configuration.plan() {
            Ok(plan) => plan,
            Err(errors) => return Ok(Report { errors, ..Report::new("gate") }.into()),
        };
        args.fields.apply(&mut plan.loaded);
        plan.fail_on = args.fail_on.or(plan.fail_on);
        let inputs = Inputs { strict: args.strict, ignore: args.ignored.rules()?, ..Inputs::new(&args.inputs) };
        let paths = if args.inputs.is_empty() { plan.inputs() } else { args.inputs.clone() };
        Ok(plan.run(&inputs, &args.window.searching(context.clone(), &paths)?))
    })
}
