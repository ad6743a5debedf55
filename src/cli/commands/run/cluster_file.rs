//! `causet run NAME.toml`: the user's own servers.

use super::{Arguments, PROGRAM_RATE, Setup, is_cluster_file, replay};
use crate::cli::browser;
use causet_checkers::no_such;
use causet_harness::namespaced::{NamespacedCluster, WorkloadRequest, enter_namespaces};
use causet_harness::runner::{ClusterUnderTest, Disruption, Role, TrialPlan};
use std::collections::BTreeMap;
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
    if args.storage.is_some() || args.mutant.is_some() || args.beyond || !args.option.is_empty() {
        return Err("--storage, --mutant, --option and --beyond are for the included systems".to_owned());
    }
    if args.latency.is_some() || args.topology.is_some() || !args.arguments.is_empty() {
        return Err("--latency, --topology and arguments after -- are for --bin".to_owned());
    }
    let in_file = |error: String| format!("{}: {error}", path.display());
    let cluster = NamespacedCluster::open(path, args.nodes.map(usize::from), args.trial.op_timeout).map_err(in_file)?;
    #[cfg(feature = "collect")]
    let cluster = cluster.with_receiver(Box::new(super::receiver::CollectingThread::default()));
    let nodes = cluster.nodes().len();
    let (list, roles) = (args.faults.as_deref().unwrap_or("none"), cluster.roles());
    let faults = faults(list, nodes)?;
    let fault_roles = fault_roles(list, nodes, &roles)?;
    let nodes = nodes - roles.iter().filter(|role| !role.has_clients).map(|role| role.nodes.len()).sum::<usize>();
    let mut trial =
        TrialPlan { faults, fault_roles, ..args.trial.trial_with_readers(&cluster.name(), PROGRAM_RATE, nodes) };

    let request = WorkloadRequest {
        id: args.workload.as_deref(),
        keys: args.trial.keys,
        properties: &args.trial.property,
        clients: trial.clients,
        seed: trial.seed,
    };
    let workload = cluster.workload(&request).map_err(in_file)?;
    trial.failover = cluster.failover().map_err(in_file)?;
    trial.varies_load = args.trial.rate.is_none() && workload.source.bears_surges();
    trial.varies_contention = args.trial.keys.is_none();

    let test = args.trial.test_of(&workload, trial)?;
    Ok(Setup { test, cluster: Box::new(cluster), source: workload.source, caveat: None })
}

/// `all` may stand among other ids, and has only the faults for which there are enough nodes.
fn faults(list: &str, nodes: usize) -> Result<Vec<Disruption>, String> {
    let all = Disruption::ALL.into_iter().chain(FURTHER_FAULTS).filter(|fault| fault.fits(nodes).is_ok());
    let all: Vec<&str> = all.map(Disruption::id).collect();
    let ids = list.split(',').map(|entry| entry.split_once(':').map_or(entry, |(id, _role)| id));
    let ids: Vec<String> = ids.map(|id| if id == "all" { all.join(",") } else { id.to_owned() }).collect();
    Disruption::parse_list(&ids.join(","))
}

/// By fault: the roles that it hits. An entry such as `crash:db` names one, and any other entry stands for all.
fn fault_roles(list: &str, nodes: usize, roles: &[Role]) -> Result<BTreeMap<Disruption, Vec<String>>, String> {
    let names: Vec<&str> = roles.iter().map(|role| &*role.name).collect();
    let mut by_fault: BTreeMap<Disruption, Vec<String>> = BTreeMap::new();
    for entry in list.split(',').map(str::trim) {
        let named = match entry.split_once(':') {
            None => names.clone(),
            Some(_) if roles.is_empty() => return Err(format!("--faults {entry}: the cluster file has no roles")),
            Some((id @ ("all" | "bridge" | "none"), _)) => return Err(format!("--faults: `{id}` can't name a role")),
            Some((_, name)) if names.contains(&name) => vec![name],
            Some((_, name)) => return Err(format!("--faults: {}", no_such("role", name, names.iter().copied()))),
        };
        for fault in faults(entry, nodes)? {
            by_fault.entry(fault).or_default().extend(named.iter().map(|name| (*name).to_owned()));
        }
    }
    Ok(by_fault)
}
