//! `causet check`: a verdict for each history and property.

use crate::cli::args::{self, Global};
use crate::cli::ids::Ids;
use crate::cli::limits;
use crate::cli::model::ModelArguments;
use causet_checkers::{Clocks, Shrink, models};
use causet_gate::config::{KeyOption, Loaded};
use causet_gate::extraction;
use causet_pipeline::for_check::checks_of_inputs;
use causet_pipeline::plan::Plan;
use causet_pipeline::{
    self as pipeline, CheckOptions, Context, Filter, Inputs, Moment, OperationOrder, WitnessFile, clocks_within,
};
use causet_report::outcome::{Answer, InputError, Report};
use causet_report::units::ClockDifference;
use clap::ValueEnum;
use std::path::PathBuf;
use std::sync::Arc;

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet check history.edn
  causet check store/latest
  causet check histories/ --model cas-register
  causet check history.jsonl --model lease.py
  causet check history.jsonl --model register --model-option initial=0 --report json | jq .verdict")]
pub(in crate::cli) struct Arguments {
    #[command(flatten)]
    pub(super) inputs: args::Inputs,
    #[command(flatten)]
    pub(super) model: ModelArguments,
    /// Consistency property (see `causet list properties`); repeatable [default: linearizable; for a Jepsen or
    /// Maelstrom run directory, the property that its workload promises]
    #[arg(long, alias = "consistency-models", value_name = "ID", value_delimiter = ',', value_parser = Ids::Of(&["properties"]), hide_possible_values = true)]
    property: Vec<String>,
    /// Check all consistency levels, as `--property strongest` does, and fail unless this one holds
    #[arg(long, value_name = "LEVEL", value_parser = Ids::Of(&["properties"]), hide_possible_values = true)]
    at_least: Option<String>,
    /// Treat Jepsen values that are pairs as [key value]
    #[arg(long, value_enum, default_value_t = KeyOption::Auto, value_name = "WHEN")]
    key: KeyOption,
    /// Report only violations that remain under this much clock skew, such as 5ms, or 5ms,n3=50ms if process n3 has a
    /// worse clock; auto: report the largest skew under which a violation remains; traces: use the skew that the calls
    /// in the traces allow
    #[arg(long, value_name = "DURATION|auto|traces", value_parser = clocks, conflicts_with = "order")]
    clock_uncertainty: Option<OperationOrder>,
    /// Order operations by their timestamps, even if the lines are in another order (time), events by their lines,
    /// even if their times run backwards (lines), or only by happens-before in the traces (causal)
    #[arg(long, value_enum, value_name = "BY")]
    order: Option<OrderArgument>,
    /// Merge all histories by timestamp and check them as one, for example if each client wrote its own file
    #[arg(long)]
    merge: bool,
    /// Check each file alone, even if the files are of different clients or instances
    #[arg(long, conflicts_with = "merge")]
    no_merge: bool,
    /// How long to minimize a counterexample; auto takes about a second
    #[arg(long, value_enum, default_value_t = ShrinkArgument::Auto, value_name = "HOW")]
    shrink: ShrinkArgument,
    /// Write the linearization of a single history to this file, one JSON line per operation
    #[arg(long, value_name = "FILE", conflicts_with_all = ["at_least", "clock_uncertainty"])]
    pub(super) witness: Option<PathBuf>,
    /// Stop at the first key, in key order, that violates the property
    #[arg(long)]
    fail_fast: bool,
    /// Check a history even if some of its lines are unreadable; the verdict may be wrong
    #[arg(long)]
    lenient: bool,
    /// Check the operations in traces from this time on, such as 2026-01-31T12:00:00Z or -10m; keys then start in an unknown
    /// state [default for a backend: an hour before --until]
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    since: Option<Moment>,
    /// Check the operations in traces before this time; operations that are still running count as pending
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    until: Option<Moment>,
    /// For the assertion in this test: pass the violations that the baseline and the suppressions of --config accept
    #[arg(long, value_name = "TEST", requires = "config", conflicts_with_all = ["exit_zero", "inconclusive", "allow_empty"])]
    pub(super) assertion: Option<String>,
    #[command(flatten)]
    pub(super) configuration: args::Configuration,
    #[command(flatten)]
    fields: args::Fields,
    #[command(flatten)]
    pub(super) reporting: args::Reporting,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum OrderArgument {
    Time,
    Lines,
    Causal,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum ShrinkArgument {
    Off,
    Auto,
    Full,
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    check("check", args, global)
}

/// `causet why` is a check that explains each violation, whatever records there are.
pub(in crate::cli) fn why(args: &Arguments, global: &Global) -> Result<u8, String> {
    check("why", args, global)
}

fn check(command: &str, args: &Arguments, global: &Global) -> Result<u8, String> {
    limits::report(command, &args.reporting, global, |context, known| {
        let (inputs, request, context) = match args.request(context)? {
            Ok(request) => request,
            Err(errors) => return Ok(Report { errors, ..Report::new(command) }),
        };
        let request = CheckOptions { always_explains: command == "why", witness: args.witness_file()?, ..request };
        let plan = match args.assertion.is_some().then(|| args.plan()).transpose() {
            Ok(plan) => plan,
            Err(errors) => return Ok(Report { errors, ..Report::new(command) }),
        };
        let request = match plan.as_ref().zip(args.assertion.as_ref()) {
            Some((plan, test)) => plan.for_assertion(test, &inputs.paths, request),
            None => request,
        };

        // Standard input can't be read again when a violation is to be explained.
        let mut report = match request.always_explains && inputs.paths.iter().any(|path| path == "-") {
            true => pipeline::check(&pipeline::read(&inputs, &context), &request, &context),
            false => causet_pipeline::check_each(&inputs, &request, &context, |part| known.keep(part.clone())),
        };
        command.clone_into(&mut report.command);
        if let Some(plan) = &plan {
            plan.excuse_assertion(&mut report, &context);
        }
        if let Some(witness) = &request.witness {
            witness.finish(&mut report);
        }

        // Ordinary traces have no operations to check, but other verbs have something to say about them.
        if report.answer() == Some(Answer::Empty)
            && report.inputs.iter().any(|input| input.spans > 0)
            && let Some(read) = args.inputs.repeated(&args.configuration)
        {
            report.next.push(format!("causet analyze {read}"));
        }
        Ok(report)
    })
}

/// What to read, what to check and how to read it; or the errors in the configuration.
pub(super) type Request = Result<(Inputs, CheckOptions, Context), Vec<InputError>>;

impl Arguments {
    fn plan(&self) -> Result<Plan, Vec<InputError>> {
        Plan::for_command(self.configuration.load().map_err(|error| vec![error])?.unwrap_or_default())
    }

    /// The `[[check]]` that states the model of these inputs. There is none if several disagree.
    fn configured_check(&self, loaded: &Loaded, paths: &[String]) -> Option<CheckOptions> {
        let id = |model: &Option<String>| models::find(model.as_ref()?).map(|entry| entry.id);
        let mut checks = checks_of_inputs(loaded, paths);
        if self.model.names_model() {
            checks.retain(|check| check.model.is_none() || id(&check.model) == id(&self.model.model));
        }

        let last = checks.pop()?;
        let agrees = |other: &CheckOptions| {
            id(&other.model) == id(&last.model)
                && other.model_options == last.model_options
                && other.starts_empty == last.starts_empty
        };
        checks.iter().all(agrees).then_some(last)
    }

    fn witness_file(&self) -> Result<Option<Arc<WitnessFile>>, String> {
        let Some(path) = &self.witness else { return Ok(None) };
        if properties(self) != CheckOptions::default().properties || matches!(self.order, Some(OrderArgument::Causal)) {
            return Err("--witness is only for the property `linearizable`, with the recorded times".to_owned());
        }

        Ok(Some(Arc::new(WitnessFile::new(path.clone()))))
    }

    pub(super) fn request(&self, context: &Context) -> Result<Request, String> {
        let mut inputs = self.inputs.inputs(pipeline::key_mode(self.key))?;
        // Of the configuration, only the extraction rules, the ignored files, what fields mean, and the model are used.
        let loaded = self.configuration.load().map_err(|error| vec![error]);
        let of = |loaded: Option<Loaded>| match &loaded {
            Some(loaded) => Ok((extraction::rules(loaded)?, pipeline::plan::ignore_rules(loaded)?, loaded.clone())),
            None => Ok(Default::default()),
        };
        let (rules, ignored, mut loaded): (_, _, Loaded) = match loaded.and_then(of) {
            Ok(rules) => rules,
            Err(errors) => return Ok(Err(errors)),
        };
        self.fields.apply(&mut loaded);
        let configured = self.configured_check(&loaded, &inputs.paths).unwrap_or_default();
        inputs.ignore = inputs.ignore.and(&ignored);
        let mut period = Filter { since: self.since, until: self.until, ..Filter::default() };
        let context =
            context.clone().searching(&mut period, &inputs.paths).configured(&loaded).with_reading(|reading| {
                reading.merges = self.merge;
                match self.order {
                    Some(OrderArgument::Time) => reading.mapping = loaded.config.history.ordered_by_time(),
                    Some(OrderArgument::Lines) => reading.mapping = loaded.config.history.ordered_by_lines(),
                    Some(OrderArgument::Causal) | None => {}
                }
            });
        let options = CheckOptions {
            model: configured.model,
            model_options: configured.model_options,
            starts_empty: configured.starts_empty,
            properties: properties(self),
            shrink: match self.shrink {
                ShrinkArgument::Off => Shrink::Off,
                ShrinkArgument::Auto => Shrink::Auto,
                ShrinkArgument::Full => Shrink::Full,
            },
            fail_fast: self.fail_fast,
            lenient: self.lenient,
            are_separate: self.no_merge,
            order: match self.order {
                Some(OrderArgument::Causal) => OperationOrder::Causal,
                _ => self.clock_uncertainty.clone().unwrap_or_default(),
            },
            rules: Arc::new(rules),
            // A verdict per key gives no witness, so the search of all keys together goes on.
            steps: self.witness.as_ref().map(|_| u64::MAX),
            ..CheckOptions::default()
        };
        let follows_workload = self.property.is_empty() && self.at_least.is_none() && self.witness.is_none();
        let request = self.model.apply(
            CheckOptions { follows_workload, since: period.since, until: period.until, ..options },
            &self.reporting,
        )?;
        if self.model.model_command.as_deref() == Some("-") && inputs.paths.iter().any(|path| path == "-") {
            return Err("standard input can't be both the history and the model".to_owned());
        }
        let context = request.reading(&context);
        Ok(Ok((inputs, request, context)))
    }
}

fn properties(args: &Arguments) -> Vec<String> {
    match (&args.property[..], &args.at_least) {
        ([], None) => CheckOptions::default().properties,
        ([], Some(level)) => vec!["strongest".to_owned(), level.clone()],
        (named, level) => named.iter().chain(level.iter().filter(|level| !named.contains(level))).cloned().collect(),
    }
}

fn clocks(text: &str) -> Result<OperationOrder, String> {
    Ok(OperationOrder::Times(match text {
        "traces" => return Ok(OperationOrder::MeasuredTimes),
        "auto" => Clocks::Auto,
        bounds => clocks_within(&ClockDifference::try_from(bounds.to_owned())?),
    }))
}
