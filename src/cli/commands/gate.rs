//! `causet gate`: runs the checks of causet.toml; the exit code is the verdict.

use crate::cli::args::{self, Configuration, Global};
use crate::cli::limits;
use causet_pipeline::plan::Plan;
use causet_pipeline::{Filter, Inputs, Moment, kept};
use causet_report::outcome::{Expectation, InputError, Report, Severity};

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet gate --run -- pytest
  causet init && causet gate
  causet gate --report junit=causet.xml --report sarif=causet.sarif --report html=causet.html
  causet gate traces/run-7.jsonl histories/run-7.jsonl")]
pub(in crate::cli) struct Arguments {
    /// Traces and histories to use instead of the inputs in causet.toml: files, directories, globs, backends, or -.
    /// With --run: the command
    #[arg(value_name = "INPUT")]
    inputs: Vec<String>,
    /// Fail if any part of an input is unreadable
    #[arg(long)]
    strict: bool,
    #[command(flatten)]
    ignored: args::Ignored,
    /// Fail if there is a finding of at least this severity; overrides `fail-on` in [analyze]
    #[arg(long, value_name = "SEVERITY", value_parser = args::severity)]
    fail_on: Option<Severity>,
    #[cfg(feature = "collect")]
    #[command(flatten)]
    running: super::gate_run::RunArguments,
    /// Judge the requests that start at this time or later, such as 2026-01-31T12:00:00Z or -10m [default for backends: an hour before --until]
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    since: Option<Moment>,
    /// Judge the requests that start before this time; -10s leaves out those whose spans a running system has yet to export
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    until: Option<Moment>,
    #[command(flatten)]
    configuration: Configuration,
    #[command(flatten)]
    fields: args::Fields,
    #[command(flatten)]
    reporting: args::Reporting,
}

impl Arguments {
    /// Given traces need no configuration if there is a structure to compare them with, or if they are those of a run.
    fn plan(&self) -> Result<Plan, Vec<InputError>> {
        let has_defaults =
            |input: &&String| std::path::Path::new(Expectation::STRUCTURE).exists() || kept::is_of_run(input);
        match (self.configuration.load(), self.inputs.first().filter(has_defaults)) {
            (Ok(None), Some(traces)) => super::init::default_plan(traces),
            _ => self.configuration.plan(),
        }
    }

    /// Lets the options override the configuration, and returns the inputs.
    fn apply(&self, plan: &mut Plan) -> Result<Inputs, String> {
        self.fields.apply(&mut plan.loaded);
        plan.fail_on = self.fail_on.or(plan.fail_on);
        plan.period = Filter { since: self.since, until: self.until, ..Filter::default() };
        Ok(Inputs { strict: self.strict, ignore: self.ignored.rules()?, ..Inputs::new(&self.inputs) })
    }
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    #[cfg(feature = "collect")]
    if args.running.run {
        return run_command(args, global);
    }

    limits::report("gate", &args.reporting, global, |context, _| {
        #[cfg(feature = "collect")]
        crate::cli::misplaced::refuse_command(&args.inputs)?;

        let mut plan = match args.plan() {
            Ok(plan) => plan,
            Err(errors) => return Ok(Report { errors, ..Report::new("gate") }),
        };
        let inputs = args.apply(&mut plan)?;
        let paths = if args.inputs.is_empty() { plan.inputs() } else { args.inputs.clone() };
        let context = context.clone().searching(&mut plan.period, &paths);
        Ok(causet_pipeline::gate(&plan, &inputs, &context))
    })
}

#[cfg(feature = "collect")]
fn run_command(args: &Arguments, global: &Global) -> Result<u8, String> {
    limits::count_any_signal_as_interrupt();
    let mut has_failed = false;
    let code = limits::report("gate", &args.reporting, global, |context, _| {
        let mut plan = match args.running.plan(&args.configuration, context) {
            Ok(plan) => plan,
            Err(errors) => return Ok(Report { errors, ..Report::new("gate") }),
        };
        let inputs = args.apply(&mut plan)?;
        let gated = args.running.gate(plan, inputs, context)?;
        has_failed = gated.has_failed;

        // An annotation must begin a line, and the output of the command may not have ended its last one.
        if args.reporting.reports().iter().any(|report| report == "github") {
            let _ = crate::cli::output::print("\n");
        }
        Ok(gated.report)
    })?;

    Ok(match code {
        // `--exit-zero` is for trying the gate, and must not hide failing tests.
        0 if has_failed => 1,
        code => code,
    })
}
