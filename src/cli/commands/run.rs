//! `causet run`: starts a cluster of real processes, tests it under faults, and checks its history.

use super::trial::{self, TrialArguments};
use crate::cli::args::Global;
use crate::cli::limits;
use crate::harness::{ClusterUnderTest, Disruption, TrialPlan, workloads};
use crate::maelstrom::{MaelstromCluster, NodeProgram, Topology};
use crate::outcome::FullReport;
use crate::pipeline::{ClusterTest, Context};
use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

/// Nodes in scripting languages are slow.
const PROGRAM_RATE: u32 = 200;

#[derive(Clone, Debug, clap::Args)]
#[command(after_help = "Examples:
  causet run --bin ./node --workload lin-kv --faults partition,pause
  causet run --bin python3 --workload broadcast --nodes 5 -- broadcast.py")]
pub(in crate::cli) struct Arguments {
    /// A node that speaks Maelstrom's JSON protocol on standard input and output
    #[arg(long, value_name = "PATH", required = true, requires = "workload")]
    bin: Option<PathBuf>,
    /// What the clients do; with --bin: lin-kv, txn-list-append, txn-rw-register, broadcast, g-set, g-counter, pn-counter,
    /// unique-ids or echo
    #[arg(long, value_name = "ID")]
    workload: Option<String>,
    /// Number of servers [default: 3]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=64))]
    nodes: Option<u16>,
    /// Faults to inject: crash, pause, partition, delay; all; none [default: none]
    #[arg(long, value_name = "IDS")]
    faults: Option<String>,
    /// With --bin: the mean time that a message between nodes takes [default: none]
    #[arg(long, value_name = "DURATION", value_parser = trial::positive_time, requires = "bin")]
    latency: Option<Duration>,
    /// With --bin: the neighbors in the workload broadcast: grid, line, tree or total [default: grid]
    #[arg(long, value_name = "SHAPE", requires = "bin")]
    topology: Option<Topology>,
    /// With --bin: the arguments of the program
    #[arg(last = true, value_name = "ARGUMENT", requires = "bin")]
    arguments: Vec<OsString>,
    #[command(flatten)]
    trial: TrialArguments,
}

pub(in crate::cli) fn run(args: &Arguments, global: &Global) -> Result<u8, String> {
    limits::report("run", &args.trial.reporting, global, |context, _| program(args, context))
}

fn program(args: &Arguments, context: &Context) -> Result<FullReport, String> {
    let workload = workloads::by_id(args.workload.as_deref().unwrap_or_default())?;
    if args.topology.is_some() && workload.id != "broadcast" {
        return Err("--topology: only the workload broadcast has one".to_owned());
    }
    let program = NodeProgram {
        arguments: args.arguments.clone(),
        nodes: args.nodes.unwrap_or(3).into(),
        latency: args.latency.unwrap_or_default(),
        topology: args.topology.unwrap_or_default(),
        ..NodeProgram::new(args.bin.clone().unwrap_or_default(), workload)
    };
    let mut cluster = MaelstromCluster::new(program);
    let faults = Disruption::parse_list(args.faults.as_deref().unwrap_or("none"))?;
    let trial = TrialPlan { faults, ..args.trial.trial(&cluster.name(), PROGRAM_RATE) };
    let test = ClusterTest::new(trial, workload.id, args.trial.guarantee(workload, workload.properties));
    trial::perform(&test, &mut cluster, workload.source(args.trial.keys, true)?, context)
}
