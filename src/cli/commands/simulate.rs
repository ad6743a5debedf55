//! `causet simulate`: runs an included algorithm or a user's program under faults and checks it.

use crate::cli::args::{Global, Reporting};
use crate::cli::ids::Ids;
use crate::cli::limits;
use causet_checkers::no_such;
use causet_formats::edited::read_text;
use causet_harness::maelstrom::SimulatedProgram;
use causet_lab::{self as lab, Experiment, Exploration, FaultList, Specified, files};
use causet_pipeline::{self as pipeline, Context, SimulateOptions, quoted};
use causet_pipeline::{ProgramOptions, ProgramSimulation, RequiredFaults, require_faults};
use causet_report::outcome::{LabReport, Report};
use causet_report::units::duration;
use causet_systems::algorithms;
use causet_systems::node::{Cluster, System};
use causet_systems::sim::faults;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// How long the run of a program is minimized by default.
const SHRINK_TIME: Duration = Duration::from_secs(60);

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet simulate raft
  causet simulate raft --nodes 5 --faults partition,crash --mutant local-read
  causet simulate raft --seeds 1..1000 --faults all
  causet simulate --bin python3 --workload lin-kv --seeds 1..200 --shrink -- raft.py
  causet simulate paxos --exhaustive
  causet simulate raft --sweep heartbeat=20ms,50ms,100ms --faults crash,partition
  causet simulate --replay causet-simulate/raft-42/run.toml")]
pub(in crate::cli) struct Arguments {
    /// The built-in algorithm (see `causet list systems`)
    #[arg(value_name = "SYSTEM", required_unless_present_any = ["bin", "replay", "arguments"], value_parser = Ids::Of(&["systems"]), hide_possible_values = true)]
    system: Option<String>,
    /// Your own node, in any language (see `causet explain lockstep`); with --replay, it replaces the recorded program
    #[arg(long, value_name = "PATH", conflicts_with_all = ["system", "mutant"])]
    bin: Option<String>,
    /// Seed for all random choices; the same seed gives the same run
    #[arg(long, default_value_t = 1, value_name = "N")]
    seed: u64,
    /// Run all seeds from A to B on all cores, and list those that fail
    #[arg(long, value_name = "A..B", value_parser = seeds, conflicts_with_all = ["seed", "replay"])]
    seeds: Option<RangeInclusive<u64>>,
    /// Number of servers [default: depends on the system]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=64))]
    nodes: Option<u16>,
    /// Number of clients [default: 5; 9 in a storm; 2 with --exhaustive]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1000))]
    clients: Option<u16>,
    /// Total number of operations [default: 2000; 300 with --bin; 3 with --exhaustive; a storm chooses its own]
    #[arg(long, value_name = "N")]
    ops: Option<u64>,
    /// Number of keys [default: 5; 3 with --bin; 1 in a storm]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    keys: Option<u64>,
    /// Workload (see `causet explain SYSTEM`); with --bin: lin-kv [default] or txn-list-append
    #[arg(long, value_name = "ID")]
    workload: Option<String>,
    /// Simulated time during which faults are injected [default: 10s; 5s with --bin; 15s in a storm]
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    duration: Option<Duration>,
    /// Faults to inject (see `causet list faults`), such as partition,drop=0.3 or default,-duplicate,outage; all; none
    /// [default: a few, chosen by the seed; with --bin or --hard, most seeds have a storm of short faults]
    #[arg(long, value_name = "IDS", value_parser = Ids::Of(&["faults"]), hide_possible_values = true)]
    faults: Option<String>,
    /// Allow faults that the system does not tolerate
    #[arg(long)]
    beyond: bool,
    /// Enable a seeded bug (see `causet list mutants`)
    #[arg(long, value_name = "ID", value_parser = Ids::Of(&["mutants"]), hide_possible_values = true)]
    mutant: Option<String>,
    /// System option (see `causet explain SYSTEM`); repeatable
    #[arg(long, value_name = "NAME=VALUE")]
    option: Vec<String>,
    /// Let the seed choose the nodes, clients, operations, workload and options, and inject many overlapping faults
    #[arg(long, conflicts_with_all = ["replay", "nodes", "clients", "ops", "keys", "duration"])]
    hard: bool,
    /// Explore every interleaving of messages and calls in a small cluster, up to this number of steps [default: 12],
    /// with at most one timeout per run. The seed chooses the operations. --faults crash,drop adds a crash and message
    /// loss at any point
    #[arg(long, value_name = "STEPS", num_args = 0..=1, require_equals = true, default_missing_value = "12",
        value_parser = clap::value_parser!(u8).range(1..=100), conflicts_with_all = ["replay", "seeds", "hard", "duration", "keys", "shrink"])]
    exhaustive: Option<u8>,
    /// Measure latency, outages and catch-up time for each value of an option, without faults and under each fault
    /// [default: crash, partition], over ten seeds
    #[arg(long, value_name = "OPTION=VALUE,…", conflicts_with_all = ["replay", "hard", "exhaustive", "seed", "shrink", "out"])]
    sweep: Option<String>,
    /// Replay a run.toml, with the same faults
    #[arg(long, value_name = "FILE", conflicts_with_all = ["system", "seed", "nodes", "clients", "ops", "keys", "workload",
        "duration", "faults", "beyond", "mutant", "option"])]
    replay: Option<PathBuf>,
    /// If a run fails, minimize the faults and operations that reproduce the failure; with --bin, for up to this
    /// long [default: 1m]
    #[arg(long, value_name = "DURATION", num_args = 0..=1, require_equals = true, value_parser = duration)]
    shrink: Option<Option<Duration>>,
    /// Directory for history.jsonl, traces.otlp.jsonl, truth.json and run.toml [default: causet-simulate/SYSTEM-SEED]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// With --bin: arguments for the executable
    #[arg(last = true, value_name = "ARGUMENT")]
    arguments: Vec<String>,
    #[command(flatten)]
    reporting: Reporting,
}

fn seeds(text: &str) -> Result<RangeInclusive<u64>, String> {
    if let Ok(number @ 1..) = text.parse::<u64>() {
        return Err(format!(
            "expected A..B; write --seeds 1..{number} for {number} seeds, or --seed {number} for that one"
        ));
    }

    let wrong = || "expected A..B, such as 1..1000".to_owned();
    let (from, to) = text.split_once("..").ok_or_else(wrong)?;
    let number = |text: &str| text.trim_start_matches('=').parse::<u64>().map_err(|_| wrong());
    let (from, to) = (number(from)?, number(to)?);
    if from > to { Err(format!("{from} is after {to}")) } else { Ok(from..=to) }
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    limits::report("simulate", &args.reporting, global, |context, _| {
        let Subject { mut experiment, program, is_of_other_version } = subject(args, context)?;
        let id = experiment.system.about().entry.id;
        let out = |name: &str| args.out.clone().unwrap_or_else(|| PathBuf::from("causet-simulate").join(name));
        if let Some(text) = &args.faults
            && (args.exhaustive.is_some() || args.sweep.is_some())
        {
            (experiment.faults, experiment.aims) = lab::fault_choice(text, experiment.system, args.beyond)?;
        }
        if let Some(steps) = args.exhaustive {
            return Ok(pipeline::simulate_exhaustively(&small(&experiment, steps, args)?, &out(id), context));
        }
        if let Some(text) = &args.sweep {
            return sweep(&experiment, text, args, context);
        }

        let folder = if args.seeds.is_some() { out(id) } else { out(&format!("{id}-{}", experiment.seed)) };
        let options = SimulateOptions {
            shrink: args.shrink.is_some(),
            out: Some(folder.clone()),
            replayed: args.replay.clone(),
            is_of_other_version,
        };
        let faults =
            args.faults.as_ref().map(|text| FaultList::parse(text, experiment.system, args.beyond)).transpose()?;
        let of = |seed: u64| of_seed(&experiment, seed, args, faults.as_ref());
        let first = of(args.seeds.as_ref().map_or(experiment.seed, |seeds| *seeds.start()));
        let kinds = faults.as_ref().map_or(Ok(Vec::new()), |faults| faults.required(&first))?;
        let required_faults = RequiredFaults { kinds, seed_chooses_run: args.hard };

        let mut report = if let Some(program) = program {
            let shrink = args.shrink.map(|time| time.unwrap_or(SHRINK_TIME));
            let options = ProgramOptions { shrink, required_faults, replayed: args.replay.clone() };
            let simulation = ProgramSimulation::new(program, options, context);
            match args.seeds.clone() {
                None => simulation.one(&first, &folder)?,
                Some(seeds) => simulation.seeds(of, seeds, &folder)?,
            }
        } else {
            let mut report = match args.seeds.clone() {
                None => pipeline::simulate(&first, &options, context),
                Some(seeds) => pipeline::simulate_seeds(of, seeds, &options, context),
            };
            require_faults(&mut report, &first, &required_faults);
            report
        };
        report.next = next(&first, &report);
        Ok(report)
    })
}

/// The experiment of a seed. What the command line specifies takes precedence over what the seed chooses.
fn of_seed(specified: &Experiment, seed: u64, args: &Arguments, faults: Option<&FaultList>) -> Experiment {
    let mut experiment = Experiment { seed, ..specified.clone() };
    if args.hard {
        experiment = Experiment::hard(specified.system, seed, specified.mutant);
        experiment.options.retain(|(name, _)| specified.options.iter().all(|(other, _)| other != name));
        experiment.options.extend_from_slice(&specified.options);
    }

    let is_program = specified.system.command().is_some();
    if args.hard || is_program && args.replay.is_none() {
        let active_ns = args.duration.map(|_| specified.active_ns);
        let Arguments { clients, keys, ops: operations, .. } = *args;
        experiment = experiment.or_storm(&Specified { clients, operations, keys, active_ns, faults });
    }

    match faults {
        Some(faults) => faults.apply(experiment),
        None => experiment,
    }
}

/// The small cluster for `--exhaustive`.
fn small(experiment: &Experiment, steps: u8, args: &Arguments) -> Result<Exploration, String> {
    let times = |id: &str| u8::from(experiment.kinds().iter().any(|(fault, _)| fault.entry.id == id));
    let (crashes, losses) = if args.faults.is_some() { (times("crash"), times("drop")) } else { (0, 0) };
    if args.faults.is_some() && experiment.kinds().len() != usize::from(crashes + losses) {
        return Err("--faults: with --exhaustive, there are only crash and drop".to_owned());
    }
    Ok(Exploration {
        system: experiment.system,
        mutant: experiment.mutant,
        options: experiment.options.clone(),
        cluster: Cluster::new(args.nodes.unwrap_or(3), args.clients.unwrap_or(2)),
        workload: experiment.workload,
        operations: args.ops.unwrap_or(3),
        seed: args.seed,
        steps: steps.into(),
        crashes,
        losses,
    })
}

fn sweep(experiment: &Experiment, text: &str, args: &Arguments, context: &Context) -> Result<Report, String> {
    let about = experiment.system.about();
    let (option, values) = text.split_once('=').ok_or_else(|| format!("--sweep {text}: expected OPTION=VALUE,…"))?;
    let values: Vec<String> = values.split(',').map(str::to_owned).collect();
    values.iter().try_for_each(|value| about.check_option(option, value))?;
    let faults = if args.faults.is_some() {
        experiment.kinds()
    } else {
        let usual = ["crash", "partition"].into_iter().filter(|id| about.tolerates.contains(id));
        usual.filter_map(faults::by_id).map(|fault| (fault, fault.knob.default)).collect()
    };
    let seeds = args.seeds.clone().unwrap_or(1..=10);
    Ok(pipeline::sweep(experiment, (option, &values), &faults, &seeds, context))
}

/// Suggested commands for the files of a run.
fn next(experiment: &Experiment, report: &Report) -> Vec<String> {
    let files = match &report.lab {
        Some(LabReport::Simulation(simulation)) => &simulation.files[..],
        // For a range of seeds, suggest replaying the first failure.
        Some(LabReport::Search(search)) => {
            let run_file = search.files.iter().find(|path| path.ends_with("run.toml"));
            run_file.map_or(&[][..], std::slice::from_ref)
        }
        _ => &[],
    };
    let command = |path: &String| match path.rsplit(['/', '\\']).next() {
        Some("history.jsonl") if experiment.system.command().is_some() => {
            let result = report.results.iter().find(|result| !result.counterexamples.is_empty())?;
            Some(format!("causet why {} --model {} --property {}", quoted(path), result.model, result.property))
        }
        Some("history.jsonl") if !algorithms::common::sends_commands(experiment.workload) => {
            // The levels of a history can't be told apart later.
            let [promise] = experiment.system.about().promises(&experiment.options) else { return None };
            let property = match promise.property {
                "linearizable" => String::new(),
                other => format!(" --property {other}"),
            };
            Some(format!("causet check {} --model {}{property}", quoted(path), promise.model))
        }
        Some("traces.otlp.jsonl") => Some(format!("causet analyze {}", quoted(path))),
        Some("run.toml") => Some(format!("causet simulate --replay {}", quoted(path))),
        _ => None,
    };
    files.iter().filter_map(command).collect()
}

pub(super) fn system(id: &str) -> Result<&'static dyn System, String> {
    let known = algorithms::ALL.iter().map(|system| system.about().entry.id);
    algorithms::by_id(id).ok_or_else(|| no_such("system", id, known))
}

/// The error for an unknown system, or the command for a program if that is what it names. The nearest id would be bad
/// advice for `raft.py`: it tests the built-in Raft, and passes.
pub(super) fn or_program(id: &str, verb: &str, error: String) -> String {
    let path = Path::new(id);
    if !path.is_file() && !id.contains('.') {
        return error;
    }

    let options = match path.extension() {
        Some(extension) if extension == "toml" => {
            return format!(
                "{id} is no built-in algorithm; `causet run` takes a cluster file, and --replay a saved run"
            );
        }
        Some(extension) if extension == "py" => format!("--bin python3 --workload lin-kv -- {}", quoted(id)),
        _ => format!("--bin {} --workload lin-kv", quoted(id)),
    };
    format!("{id} is no built-in algorithm; to test your own program: causet {verb} {options}")
}

/// What is simulated.
struct Subject {
    experiment: Experiment,
    /// The system of the experiment, if it is a user's program.
    program: Option<&'static SimulatedProgram>,
    /// Whether it is the replay of a file that another version of Causet wrote.
    is_of_other_version: bool,
}

fn subject(args: &Arguments, context: &Context) -> Result<Subject, String> {
    let command = args.bin.as_ref().map(|bin| [std::slice::from_ref(bin), &args.arguments].concat());
    // `simulate -- raft` names a system too.
    let ids: Vec<&String> = args.system.iter().chain(&args.arguments).collect();
    if command.is_none() && ids.len() != usize::from(args.replay.is_none()) {
        return Err("arguments after -- are for --bin".to_owned());
    }

    let subject = if let Some(path) = &args.replay {
        replayed(path, command, context).map_err(|error| format!("{}: {error}", path.display()))?
    } else if let Some(command) = command {
        if args.exhaustive.is_some() || args.sweep.is_some() {
            return Err(
                "--exhaustive and --sweep need the state of a built-in algorithm; with --bin, use --seeds".to_owned()
            );
        }
        super::trial::program_path(Path::new(&command[0]))?;
        let program = SimulatedProgram::new(command, args.workload.as_deref().unwrap_or("lin-kv"), context.stop())?;
        Subject { experiment: experiment(program, args)?, program: Some(program), is_of_other_version: false }
    } else if args.hard && args.workload.is_some() {
        return Err(
            "--hard chooses the workload of a built-in algorithm, so it can't be used with --workload".to_owned()
        );
    } else {
        let found = system(ids[0]).map_err(|error| or_program(ids[0], "simulate", error))?;
        Subject { experiment: experiment(found, args)?, program: None, is_of_other_version: false }
    };

    if subject.program.is_none() && args.shrink.flatten().is_some() {
        return Err("--shrink takes a duration only with --bin".to_owned());
    }
    Ok(subject)
}

/// The only place that starts the program of a `run.toml`. `command` replaces it.
fn replayed(path: &Path, command: Option<Vec<String>>, context: &Context) -> Result<Subject, String> {
    let text = read_text(path).map_err(|error| error.to_string())?;
    let is_of_other_version = files::is_of_other_version(&text);
    match files::named_program(&text)? {
        Some(named) => {
            let program = SimulatedProgram::new(command.unwrap_or(named.command), &named.workload, context.stop())?;
            Ok(Subject {
                experiment: files::read_run_of_program(&text, program)?,
                program: Some(program),
                is_of_other_version,
            })
        }
        None if command.is_some() => Err("this run is of a built-in algorithm, which --bin can't replace".to_owned()),
        None => Ok(Subject {
            experiment: files::read_run_file(&text, algorithms::by_id)?,
            program: None,
            is_of_other_version,
        }),
    }
}

fn experiment(found: &'static dyn System, args: &Arguments) -> Result<Experiment, String> {
    let about = found.about();
    let mut experiment = Experiment::new(found, args.seed);
    if let Some(id) = &args.mutant {
        experiment.mutant = Some(files::mutant_of(found, id)?);
    }
    if let Some(id) = &args.workload {
        experiment.workload = files::workload_of(found, id)?;
    }
    experiment.servers = args.nodes.unwrap_or(about.servers);
    experiment.clients = args.clients.unwrap_or(experiment.clients);
    experiment.operations = args.ops.unwrap_or(experiment.operations);
    experiment.keys = args.keys.unwrap_or(experiment.keys);
    if let Some(duration) = args.duration {
        experiment.active_ns = lab::active_time(duration.as_nanos()).map_err(|error| format!("--duration: {error}"))?;
    }
    for option in &args.option {
        let (name, value) = option.split_once('=').ok_or_else(|| format!("--option {option}: expected NAME=VALUE"))?;
        about.check_option(name, value)?;
        experiment.options.push((name.to_owned(), value.to_owned()));
    }
    Ok(experiment)
}
