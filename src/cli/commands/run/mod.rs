//! `causet run`: starts a cluster of real processes, tests it under faults, and checks its history.

#[cfg(target_os = "linux")]
mod cluster_file;
#[cfg(all(target_os = "linux", feature = "collect"))]
mod receiver;
mod replay;
mod schedule;

#[cfg(target_os = "linux")]
pub(in crate::cli) use cluster_file::before_threads;

use super::trial::{self, TrialArguments};
use crate::cli::args::Global;
use crate::cli::ids::Ids;
use crate::cli::limits;
use causet_harness::maelstrom::{MaelstromCluster, NodeProgram, Topology};
use causet_harness::runner::{
    ClusterUnderTest, Disruption, OperationSource, OutFolder, SCHEDULE_FILE, TrialPlan, workloads,
};
use causet_pipeline::{ClusterTest, Context, Guarantee};
use causet_report::outcome::{Answer, InputError, RemarkKind, Report};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Nodes in scripting languages are slow.
const PROGRAM_RATE: u32 = 200;
/// The servers of a system record every event, which makes about 20 kB for an operation.
#[cfg(feature = "serve")]
const SYSTEM_RATE: u32 = 200;

#[derive(Clone, Debug, clap::Args)]
#[command(before_help = "Examples:
  causet run raft --faults crash,pause,partition
  causet run raft --mutant ack-before-commit --faults partition
  causet run etcd.toml --workload lin-kv --faults partition,crash,pause
  causet run --bin ./node --workload lin-kv --faults crash --shrink
  causet run --bin python3 --workload broadcast --nodes 5 -- broadcast.py
  causet run --replay causet-run/node/schedule.toml")]
#[command(group = clap::ArgGroup::new("operations").args(["workload", "replay"]))]
pub(in crate::cli) struct Arguments {
    /// A built-in algorithm (see `causet list systems`), or a cluster file NAME.toml that starts your own servers
    #[arg(value_name = "SYSTEM", required_unless_present_any = ["bin", "replay"], conflicts_with = "bin", value_parser = Ids::Of(&["systems"]), hide_possible_values = true)]
    system: Option<String>,
    /// A node executable that speaks Maelstrom's JSON protocol on standard input and output
    #[arg(long, value_name = "PATH", requires = "operations")]
    bin: Option<PathBuf>,
    /// Workload (see `causet explain SYSTEM`); with --bin: lin-kv, txn-list-append, txn-rw-register, broadcast, g-set,
    /// g-counter, pn-counter, unique-ids, echo or kafka; with a client program also lock, queue, bank or watch
    #[arg(long, value_name = "ID")]
    workload: Option<String>,
    /// Number of servers [default: 3]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=64))]
    nodes: Option<u16>,
    /// Faults to inject: crash, pause, partition, delay; all of these; power-loss, one-way, bridge, drop, clock-jump, membership (raft, cache); none.
    /// With a cluster file also restart, bit-rot, truncate, and FAULT:ROLE [default: none]
    #[arg(long, value_name = "IDS")]
    faults: Option<String>,
    /// Under power-loss, an fsync of a new file also persists its directory entry, as on ext4
    #[arg(long)]
    fsync_keeps_names: bool,
    /// Allow faults that the system does not tolerate
    #[arg(long, conflicts_with = "bin")]
    beyond: bool,
    /// Enable a seeded bug (see `causet list mutants`)
    #[arg(long, value_name = "ID", conflicts_with = "bin", value_parser = Ids::Of(&["mutants"]), hide_possible_values = true)]
    mutant: Option<String>,
    /// System option (see `causet explain SYSTEM`); repeatable
    #[arg(long, value_name = "NAME=VALUE", conflicts_with = "bin")]
    option: Vec<String>,
    /// For raft and cache: keep the keys and values in memory, or on disk [default: memory]
    #[arg(long, value_name = "WHERE", value_parser = ["memory", "disk"], conflicts_with = "bin")]
    storage: Option<String>,
    /// With --bin: mean latency of messages to a node or a service [default: none]
    #[arg(long, value_name = "DURATION", value_parser = trial::positive_time, requires = "bin")]
    latency: Option<Duration>,
    /// With --bin: topology for the broadcast workload: grid, line, total, tree, tree3 or tree4 [default: grid]
    #[arg(long, value_name = "SHAPE", requires = "bin")]
    topology: Option<Topology>,
    /// After a violation, spend up to this long [default: 5m] minimizing the faults, clients and operations that
    /// reproduce it, and write them to schedule.toml
    #[arg(long, value_name = "DURATION", num_args = 0..=1, require_equals = true, default_missing_value = "5m", value_parser = trial::positive_time)]
    shrink: Option<Duration>,
    /// Replay the faults and operations of a schedule.toml, on its system unless you specify another
    #[arg(long, value_name = "FILE", conflicts_with_all = replay::OPTIONS_OF_THE_FILE)]
    replay: Option<PathBuf>,
    /// With --bin: arguments for the executable
    #[arg(last = true, value_name = "ARGUMENT", requires = "bin")]
    arguments: Vec<OsString>,
    #[command(flatten)]
    trial: TrialArguments,
}

/// A test that has not started yet.
struct Setup {
    test: ClusterTest,
    cluster: Box<dyn ClusterUnderTest>,
    source: Box<dyn OperationSource>,
    /// What to say if it finds nothing, such as that a known bug was enabled.
    caveat: Option<String>,
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    limits::report("run", &args.trial.reporting, global, |context, _| match &args.replay {
        Some(path) => replay::replay(path, args, context),
        None => perform(setup(args)?, args, context),
    })
}

fn perform(setup: Setup, args: &Arguments, context: &Context) -> Result<Report, String> {
    let Setup { test, mut cluster, source, caveat } = setup;
    if args.shrink.is_some() {
        let out = &test.trial.out;
        OutFolder::check_for_replay(out, &[SCHEDULE_FILE], args.replay.as_deref())
            .map_err(|error| format!("{}: {error}", out.display()))?;
    }

    let run = match trial::record(&test, &mut *cluster, source, context) {
        Err(message) if cluster.failure().is_some() => {
            let errors = vec![InputError { path: cluster.name(), position: None, message }];
            return Ok(Report { errors, ..Report::new("run") });
        }
        recorded => recorded?,
    };
    let to_shrink = args.shrink.map(|budget| (budget, run.clone()));
    let mut report = trial::check(&test, run, context);
    let history = test.trial.out.join(causet_harness::runner::HISTORY_FILE).display().to_string();
    if matches!(report.answer(), Some(Answer::Holds | Answer::Unknown)) {
        report.remark(&history, RemarkKind::Warning, caveat);
    }
    if let Some((budget, run)) = to_shrink {
        replay::shrink((&test.trial, &run), args, budget, context, &mut report);
    }
    Ok(report)
}

fn is_cluster_file(system: &str) -> bool {
    Path::new(system).extension().is_some_and(|extension| extension.eq_ignore_ascii_case("toml"))
}

fn setup(args: &Arguments) -> Result<Setup, String> {
    let mut setup = setup_of_system(args)?;
    setup.test.trial.fsync_keeps_names = args.fsync_keeps_names;
    Ok(setup)
}

fn setup_of_system(args: &Arguments) -> Result<Setup, String> {
    match &args.system {
        Some(id) if id.contains("://") => Err("SYSTEM is a URL; `causet probe` tests a running database".to_owned()),
        #[cfg(target_os = "linux")]
        Some(path) if is_cluster_file(path) => cluster_file::setup(Path::new(path), args),
        #[cfg(not(target_os = "linux"))]
        Some(path) if is_cluster_file(path) => {
            Err("a cluster file needs the namespaces of Linux, such as in a virtual \
            machine. `causet probe` with --fault-command, `causet run --bin` and `causet run SYSTEM` need none"
                .to_owned())
        }
        #[cfg(feature = "serve")]
        Some(id) => system(id, args),
        #[cfg(not(feature = "serve"))]
        Some(_) => Err("this program was built without the feature `serve`".to_owned()),
        None => program(args),
    }
}

/// The faults for a system: `all` are those that it tolerates.
#[cfg(feature = "serve")]
fn faults_of(about: &causet_systems::node::SystemInfo, args: &Arguments) -> Result<Vec<Disruption>, String> {
    let mut faults = Disruption::parse_list(args.faults.as_deref().unwrap_or("none"))?;
    if faults.contains(&Disruption::Membership) && !about.serves_membership_changes() {
        return Err("of the real servers, only those of raft and cache can change their members".to_owned());
    }
    let is_allowed = |fault: &Disruption| {
        args.beyond || *fault == Disruption::Membership || about.tolerates.contains(&fault.simulated_id())
    };
    if args.faults.as_deref() == Some("all") {
        faults.retain(is_allowed);
    }
    match faults.iter().find(|fault| !is_allowed(fault)) {
        Some(fault) => {
            Err(format!("{} does not tolerate the fault {}; --beyond allows it", about.entry.id, fault.id()))
        }
        None => Ok(faults),
    }
}

#[cfg(feature = "serve")]
fn system(id: &str, args: &Arguments) -> Result<Setup, String> {
    use causet_lab::files::{mutant_of, workload_of};
    let system = super::serve::system(id).map_err(|error| super::simulate::or_program(id, "run", error))?;
    let about = system.about();
    if args.latency.is_some() || args.topology.is_some() || !args.arguments.is_empty() {
        return Err("--latency, --topology and arguments after -- are for --bin".to_owned());
    }
    let workload = workload_of(system, args.workload.as_deref().unwrap_or(about.workloads[0].id))?;
    let program = std::env::current_exe().map_err(|error| format!("can't find this program: {error}"))?;
    let (faults, members) = (faults_of(about, args)?, usize::from(args.nodes.unwrap_or(3)));
    // A spare server joins with an empty folder.
    let has_spare = faults.contains(&Disruption::Membership);
    let mut cluster = causet_harness::served::ServedCluster::new(program, about, members + usize::from(has_spare));
    cluster.initial_members = has_spare.then_some(members);
    cluster.options = super::serve::system_options(about, &args.option)?;
    cluster.mutant = args.mutant.as_deref().map(|id| mutant_of(system, id)).transpose()?;
    cluster.storage = super::serve::storage(args.storage.as_deref())?.unwrap_or_default();
    cluster.storage.check(about, cluster.mutant)?;
    let guarantee = match (&args.trial.property[..], about.promises(&cluster.options)) {
        (_, []) => {
            return Err(format!(
                "{id} promises nothing that its clients can see, so a run has no history to check; \
                 `causet simulate {id}` checks its invariants"
            ));
        }
        ([], _) => Guarantee::System(system, cluster.options.clone()),
        (properties, [first, ..]) => {
            Guarantee::Properties { model: first.model.to_owned(), properties: properties.to_vec() }
        }
    };
    let trial = TrialPlan { faults, ..args.trial.trial_with_readers(id, SYSTEM_RATE, cluster.nodes().len()) };
    let source = workloads::SystemWorkload::new(about, *workload, args.trial.keys.unwrap_or(5));
    let test = args.trial.with_model(ClusterTest::new(trial, workload.id, guarantee))?;
    let caveat = cluster.mutant.map(|mutant| causet_lab::known_bug::missed_bug_hint(id, mutant));
    Ok(Setup { test, cluster: Box::new(cluster), source: Box::new(source), caveat })
}

fn program(args: &Arguments) -> Result<Setup, String> {
    let path = trial::program_path(&args.bin.clone().unwrap_or_default())?;
    let workload = workloads::by_id(args.workload.as_deref().unwrap_or_default())?;
    if args.topology.is_some() && workload.id != "broadcast" {
        return Err("--topology: only the workload broadcast has one".to_owned());
    }
    let program = NodeProgram {
        arguments: args.arguments.clone(),
        nodes: args.nodes.unwrap_or(3).into(),
        latency: args.latency.unwrap_or_default(),
        topology: args.topology.unwrap_or_default(),
        ..NodeProgram::new(path, workload)
    };
    let mut cluster = MaelstromCluster::new(program);
    cluster.offers_lockstep = true;
    let faults = Disruption::parse_list(args.faults.as_deref().unwrap_or("none"))?;
    let trial =
        TrialPlan { faults, ..args.trial.trial_with_readers(&cluster.name(), PROGRAM_RATE, cluster.nodes().len()) };
    let test = ClusterTest::new(trial, workload.id, args.trial.guarantee(workload, workload.properties));
    let source = workload.source(args.trial.keys_of(workload), true)?;
    let test = args.trial.with_model(test)?;
    // Weaker levels may hold only for a client that stays with its node.
    let is_strict = |property: &String| ["linearizable", "strict-serializable"].contains(&property.as_str());
    cluster.clients_move =
        matches!(&test.guarantee, Guarantee::Properties { properties, .. } if properties.iter().all(is_strict));
    Ok(Setup { test, cluster: Box::new(cluster), source, caveat: None })
}
