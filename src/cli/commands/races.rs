//! `causet races`: races between requests, from ordinary traces.

use crate::cli::args::{self, Global};
use crate::cli::limits;
use causet_formats::KeyMode;
use causet_pipeline::plan::Plan;
use causet_pipeline::{self as pipeline, RaceOptions};
use causet_report::outcome::{InputError, Report};
use causet_report::units;
use std::path::PathBuf;
use std::time::Duration;

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet races traces/
  causet races traces/ --open
  causet races traces/ --predict --schema schema.sql")]
#[command(after_long_help = "Database spans must include their SQL parameters: see `causet explain recording-races`.
An observed race condition exits with 1, and a possible one with 3, unless it is in the baseline
or suppressed.")]
#[command(mut_arg("inputs", args::or_last_run))]
pub(in crate::cli) struct Arguments {
    #[command(flatten)]
    inputs: args::Inputs,
    /// Also report read-then-write sequences that no visible lock or constraint protects; these never fail the run
    #[arg(long)]
    predict: bool,
    /// Database schema with views, triggers and, for --predict, unique constraints: a migrations directory, or the
    /// output of `pg_dump --schema-only`
    #[arg(long, value_name = "PATH")]
    schema: Option<PathBuf>,
    /// Maximum clock skew between any two processes, such as 2ms; 0ms on one machine
    #[arg(long, value_name = "DURATION", value_parser = units::duration)]
    clock_uncertainty: Option<Duration>,
    #[command(flatten)]
    window: args::BackendWindow,
    #[command(flatten)]
    configuration: args::Configuration,
    #[command(flatten)]
    reporting: args::Reporting,
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    limits::report("races", &args.reporting, global, |context, _| {
        let plan = match plan(&args.configuration) {
            Ok(plan) => plan,
            Err(errors) => return Ok(Report { errors, ..Report::new("races") }),
        };

        let configured = plan.as_ref().and_then(|plan| RaceOptions::configured(&plan.loaded)).unwrap_or_default();
        let options = RaceOptions {
            isolation: configured.isolation,
            predict: args.predict || configured.predict,
            schema: args.schema.clone().or(configured.schema),
            clock_uncertainty: args.clock_uncertainty.or(configured.clock_uncertainty),
        };

        let mut inputs = args.inputs.inputs(KeyMode::Auto)?;
        if let Some(plan) = &plan {
            inputs.ignore = plan.ignore.and(&inputs.ignore);
        }
        let context = &args.window.searching(args.configuration.reading(context)?, &inputs.paths)?;

        let mut report = pipeline::races(&inputs, &options, context);
        if let Some(plan) = &plan {
            plan.excuse(&mut report, context);
        }
        report.next = next(args, &options, &report).into_iter().collect();
        Ok(report)
    })
}

/// The configuration, if there is one, as if it had `[races]`.
fn plan(configuration: &args::Configuration) -> Result<Option<Plan>, Vec<InputError>> {
    let Some(mut loaded) = configuration.load().map_err(|error| vec![error])? else { return Ok(None) };
    loaded.config.races.get_or_insert_default();
    Plan::new(loaded).map(Some)
}

/// The command that shows a request of the first race; without any, the one that predicts races.
fn next(args: &Arguments, options: &RaceOptions, report: &Report) -> Option<String> {
    if report.race_coverage.as_ref()?.statements == 0 {
        return None;
    }

    let paths = args.inputs.repeated(&args.configuration)?;
    match report.races.as_ref()?.iter().find(|race| report.excuse(&race.fingerprint).is_none()) {
        Some(race) => {
            Some(format!("causet analyze {paths} --trace-id {}", race.example.requests.first()?.span.trace_id))
        }
        None => {
            let schema =
                args.schema.as_ref().map(|path| format!(" --schema {}", pipeline::quoted(&path.to_string_lossy())));
            (!options.predict).then(|| format!("causet races {paths} --predict{}", schema.unwrap_or_default()))
        }
    }
}
