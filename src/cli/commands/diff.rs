//! `causet diff`: what changed between two groups of traces.

use crate::cli::args::{self, Global, severity};
use crate::cli::limits;
use causet_formats::KeyMode;
use causet_formats::query::SpanField;
use causet_pipeline::{self as pipeline, DiffOptions, Division, Inputs, Moment};
use causet_report::outcome::Severity;

const INPUTS: &str = "BASE, the traces to compare with, and HEAD, those that may have changed; or the inputs that \
    --reference-window or --by divides. Each is a file, a directory, an archive, a glob, a backend, or - for standard input";

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet diff yesterday.jsonl today.jsonl
  causet diff main.jsonl branch.jsonl --fail-on medium
  causet diff main/ causet-gate/traces --by-test --fail-on medium
  causet diff traces/ --reference-window -2h..-1h --since -10m
  causet diff traces/ --by service.version --base 1.4.0 --head 1.5.0")]
#[command(after_long_help = "Severity of a regression:
  latency   low from 1.1 times as long, medium from 1.5, high from 3, critical from 10
  errors    low, medium from 5 % more failed calls, high from 50 %, critical from 90 %
  calls     high if most or all calls are missing, medium if half of them are; new calls are low
  handlers  high if a call is gone; medium if one is new, repeated, moved or no longer parallel

Only statistically significant changes count. If everything slows down alike, as on a busy machine,
the verdict on latency is unknown. See `causet explain structure`.")]
#[command(mut_arg("inputs", |inputs| inputs.help(INPUTS)))]
#[command(override_usage = "causet diff [OPTIONS] <BASE> <HEAD>
       causet diff [OPTIONS] <INPUT>... --reference-window <START..END>
       causet diff [OPTIONS] <INPUT>... --by <KEY>")]
pub(in crate::cli) struct Arguments {
    #[command(flatten)]
    inputs: args::Inputs,
    /// Accept that parts of the input are unreadable, instead of exiting with 3
    #[arg(long, conflicts_with_all = ["strict", "by_test"])]
    lenient: bool,
    /// Exit with 1 on a regression of at least this severity: low, medium, high, critical
    #[arg(long, value_name = "SEVERITY", value_parser = severity)]
    fail_on: Option<Severity>,
    /// Compare each test's requests with those of the same test in the base, and ignore timing (see `causet explain
    /// by-test`)
    #[arg(long, conflicts_with_all = ["by", "reference_window", "conditions", "trace_id", "service", "operation", "since", "until"])]
    by_test: bool,
    /// The traces that start in this window are the base; the others, from --since to --until, are the head
    #[arg(long, value_name = "START..END", value_parser = args::window, conflicts_with = "by", allow_hyphen_values = true)]
    reference_window: Option<(Moment, Moment)>,
    /// Split the traces into base and head by two values of this attribute, such as service.version
    #[arg(long, value_name = "KEY", value_parser = attribute)]
    by: Option<String>,
    /// The value of --by that marks the base [default: the first of two values to appear]
    #[arg(long, value_name = "VALUE", requires_all = ["by", "head"], allow_negative_numbers = true)]
    base: Option<String>,
    /// The value of --by that marks the head
    #[arg(long, value_name = "VALUE", requires_all = ["by", "base"], allow_negative_numbers = true)]
    head: Option<String>,
    #[command(flatten)]
    filters: args::Filters,
    #[command(flatten)]
    configuration: args::Configuration,
    #[command(flatten)]
    reporting: args::Reporting,
}

fn attribute(text: &str) -> Result<String, String> {
    match SpanField::parse(text) {
        Ok(SpanField::Attribute(key)) => Ok(key),
        _ => Err("expected the key of an attribute, or attribute(\"key\")".to_owned()),
    }
}

impl Arguments {
    fn options(&self) -> Result<DiffOptions, String> {
        if self.base.is_some() && self.base == self.head {
            return Err("--base and --head are the same value".to_owned());
        }
        let values = self.base.clone().zip(self.head.clone()).map(<[String; 2]>::from);
        let division = self.by.clone().map(|key| Division { key, values });
        Ok(DiffOptions { filter: self.filters.filter(self.reference_window), division, fail_on: self.fail_on })
    }

    /// The paths that are read together: those of the base and of the head, or all if they are divided later.
    fn groups(&self) -> Result<Vec<&[String]>, String> {
        let paths = &self.inputs.inputs[..];
        match paths.len() {
            _ if self.by.is_some() || self.reference_window.is_some() => Ok(vec![paths]),
            2 => Ok(paths.chunks(1).collect()),
            found => Err(format!(
                "expected two inputs, BASE and HEAD, found {found}; --reference-window or --by compares within the inputs"
            )),
        }
    }
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    let (mut options, groups) = (args.options()?, args.groups()?);
    limits::report("diff", &args.reporting, global, |context, known| {
        let inputs = args.inputs.inputs(KeyMode::Auto)?;
        let context = &args.configuration.reading(context)?.searching(&mut options.filter, &inputs.paths);
        options.filter.parse_conditions()?;
        let head = Inputs { paths: groups[groups.len() - 1].to_vec(), ..inputs };
        let base = groups[..groups.len() - 1].concat();
        if args.by_test {
            // `reading` has reported a configuration that can't be read.
            let run = args.configuration.load().ok().flatten().unwrap_or_default().config.run;
            let policy =
                pipeline::by_test::Policy { fail_on: args.fail_on, accepts_unrecorded_sql: run.accept_unrecorded_sql };
            return pipeline::by_test::diff(&Inputs { paths: base, ..head.clone() }, &head, policy, context);
        }
        let mut report = pipeline::diff_paths(&base, &head, &options, &|report| known.replace(report), context)?;
        report.weigh_unreadable_input(args.lenient);
        Ok(report)
    })
}
