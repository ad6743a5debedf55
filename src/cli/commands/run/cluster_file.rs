//! `causet run NAME.toml`: the user's own servers.

use super::{Arguments, PROGRAM_RATE, Setup, is_cluster_file, replay};
use crate::cli::browser;
use crate::harness::{ClusterUnderTest, Disruption, TrialPlan};
use crate::namespaced::{NamespacedCluster, enter_namespaces};
use crate::pipeline::ClusterTest;
use std::path::Path;

/// What `all` means beside [`Disruption::ALL`]. The other faults need something that a machine or a program may lack.
const FURTHER_FAULTS: [Disruption; 3] = [Disruption::OneWay, Disruption::Bridge, Disruption::Drop];

/// Enters the namespaces if the run is of a cluster file. A process with threads can't.
pub(in crate::cli) fn before_threads(args: &Arguments) {
    let replayed = || replay::system_of(args.replay.as_ref().filter(|_| args.bin.is_none())?);
    if args.system.clone().or_else(replayed).is_some_and(|system| is_cluster_file(&system)) {
        if args.trial.reporting.open {
            browser::reserve();
        }
        enter_namespaces();
    }
}

pub(super) fn setup(path: &Path, args: &Arguments) -> Result<Setup, String> {
    if args.mutant.is_some() || args.beyond || !args.option.is_empty() {
        return Err("--mutant, --option and --beyond are for the included systems".to_owned());
    }
    if args.latency.is_some() || args.topology.is_some() || !args.arguments.is_empty() {
        return Err("--latency, --topology and arguments after -- are for --bin".to_owned());
    }
    let in_file = |error: String| format!("{}: {error}", path.display());
    let cluster = NamespacedCluster::open(path, args.nodes.map(usize::from), args.trial.op_timeout).map_err(in_file)?;
    #[cfg(feature = "collect")]
    let cluster = cluster.with_receiver(Box::new(super::receiver::CollectingThread::default()));
    let nodes = cluster.nodes().len();
    let faults = faults(args.faults.as_deref().unwrap_or("none"), nodes)?;
    let workload = cluster.workload(args.workload.as_deref())?;
    let trial = filled!(TrialPlan { faults, ..args.trial.trial_with_readers(&cluster.name(), PROGRAM_RATE, nodes) });
    let test = ClusterTest::new(trial, workload.id, args.trial.guarantee(workload, &cluster.promises(workload)));
    let test = args.trial.with_model(test)?;
    let source = cluster.source(workload, args.trial.keys_of(workload)).map_err(in_file)?;
    Ok(Setup { test, cluster: Box::new(cluster), source, missed_bug_hint: None })
}

/// `all` may stand among other ids, and has only the faults for which there are enough nodes.
fn faults(list: &str, nodes: usize) -> Result<Vec<Disruption>, String> {
    let all = Disruption::ALL.into_iter().chain(FURTHER_FAULTS).filter(|fault| fault.fits(nodes).is_ok());
    let all: Vec<&str> = all.map(Disruption::id).collect();
    let ids: Vec<String> = list.split(',').map(|id| if id == "all" { all.join(",") } else { id.to_owned() }).collect();
    Disruption::parse_list(&ids.join(","))
}
