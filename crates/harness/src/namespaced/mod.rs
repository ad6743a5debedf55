//! The user's own servers as a cluster under test: a cluster file says how to start them, and Linux's namespaces make each
//! node a machine of its own, without privileges.
//!
//! ```text
//! user, mount and network namespace of this process: clients, receiver of spans, switch
//!    │ veth                 │ veth
//!  n1: network namespace   n2: …      for each start: PID, mount, IPC, UTS and user namespace
//! ```
//!
//! A cluster file is code. It is read only if the command line of `causet run`, or a schedule that it replays, names it.
//!
//! The process enters its `namespaces` before it has threads, and is also the init of each `node`. The `switch` carries, drops
//! and delays the packets. Clients are a `program`, or those of `probe`; `workload` chooses what they do.

#![expect(clippy::disallowed_methods, reason = "real processes need a real clock and threads")]

mod clients;
mod clocks;
mod commands;
mod file;
mod generated;
mod global_syncs;
mod leader;
mod machines;
mod namespaces;
mod network;
mod node;
mod program;
mod roles;
mod switch;
mod workload;

pub use namespaces::enter_namespaces;
pub use node::act_as_init;
pub use workload::{ChosenWorkload, WorkloadRequest};

use crate::disk::{DamageKind, Disk};
use crate::runner::{
    ClientConnection, ClusterFailure, ClusterUnderTest, Disruption, FailoverPlan, LeaderTrouble, Role, Surroundings,
    links_across, lock,
};
use clients::Clients;
use file::ClusterFile;
use machines::{Equipment, Machines};
use network::node_name;
use nix::sys::signal::Signal;
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use switch::Conditions;

/// Where a [`SpanReceiver`] takes OTLP over gRPC.
pub const OTLP_GRPC_PORT: u16 = 4317;
/// Where it takes OTLP over HTTP.
pub const OTLP_HTTP_PORT: u16 = 4318;
/// The least time for a client to connect. Handshakes take longer than operations.
const MIN_CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// Receives the spans that nodes export.
pub trait SpanReceiver: Sync {
    /// Returns when it listens at this address. It may use the folder.
    fn start(&mut self, address: IpAddr, folder: &Path) -> Result<(), String>;

    /// Stops listening. Returns a file of OTLP JSON lines, if any span has arrived.
    fn finish(&mut self) -> Result<Option<PathBuf>, String>;
}

/// The cluster of a cluster file. The process must have called [`act_as_init`] and [`enter_namespaces`].
pub struct NamespacedCluster {
    file: Arc<ClusterFile>,
    clients: Clients,
    connect_timeout: Duration,
    equipment: Equipment,
    receiver: Option<Box<dyn SpanReceiver>>,
    machines: Option<Machines>,
    /// Why the servers did not start.
    boot_failure: Option<String>,
    /// The nodes that have left their clients' operations to another one, and whether they have since their last start.
    standbys: Mutex<BTreeMap<usize, bool>>,
}

impl NamespacedCluster {
    /// Reads the file, and runs nothing. `nodes` replaces its number of nodes; `timeout` is that of operations.
    ///
    /// # Errors
    /// What is wrong with the file, or why there are no namespaces.
    pub fn open(path: &Path, nodes: Option<usize>, timeout: Duration) -> Result<Self, String> {
        let file = ClusterFile::read(path, nodes)?;
        let clients = Clients::of(&file)?;
        namespaces::entered()?;
        Ok(Self {
            file: Arc::new(file),
            clients,
            connect_timeout: timeout.max(MIN_CONNECT_TIMEOUT),
            equipment: Equipment::default(),
            receiver: None,
            machines: None,
            boot_failure: None,
            standbys: Mutex::default(),
        })
    }

    /// The same with a receiver that the nodes find in their environment.
    #[must_use]
    pub fn with_receiver(mut self, receiver: Box<dyn SpanReceiver>) -> Self {
        self.equipment.has_receiver = true;
        self.receiver = Some(receiver);
        self
    }

    /// What the clients do. A client that is a program is started to ask it.
    ///
    /// # Errors
    /// The client does not start, or has too little of the workload.
    pub fn workload(&self, request: &WorkloadRequest<'_>) -> Result<ChosenWorkload, String> {
        self.clients.workload(request)
    }

    /// How a failover is tested; `None` if the file says that there is none.
    ///
    /// # Errors
    /// `failover-timeout` is no duration.
    pub fn failover(&self) -> Result<Option<FailoverPlan>, String> {
        self.file.failover()
    }

    fn machines(&self) -> Result<&Machines, String> {
        self.machines.as_ref().ok_or_else(|| "the cluster is not running".to_owned())
    }

    fn kill(&self, node: usize, cuts_power: bool) -> Result<(), String> {
        self.machines()?.kill(node, cuts_power);
        self.forget_answer(node);
        Ok(())
    }

    fn forget_answer(&self, node: usize) {
        lock(&self.standbys).entry(node).and_modify(|has_answered| *has_answered = false);
    }

    fn boot(&self) -> Result<(), String> {
        let machines = self.machines()?;
        machines.boot()?;
        machines.on_each_node(&|node| match self.file.has_clients(node) {
            true => machines.retry(&|| {
                self.connect_to(node).map(drop).map_err(|error| format!("no client could connect to {error}"))
            }),
            false => Ok(()),
        })?;
        self.clients.begin(self.file.nodes_with_clients()[0], self.file.start_timeout)
    }

    fn connect_to(&self, node: usize) -> Result<Box<dyn ClientConnection + '_>, String> {
        self.clients.connect(node, self.connect_timeout, &|| _ = lock(&self.standbys).insert(node, true))
    }

    fn has_given_up(&self, node: usize) -> bool {
        self.machines.as_ref().is_some_and(|machines| machines.has_given_up(node))
    }

    /// Begins or ends a fault of the network; only one is active at a time.
    fn set_network(&self, conditions: Conditions) -> Result<(), String> {
        self.machines().map(|machines| machines.switch.with_conditions(|now| *now = conditions))
    }
}

impl ClusterUnderTest for NamespacedCluster {
    fn name(&self) -> String {
        self.file.name.clone()
    }

    fn nodes(&self) -> Vec<String> {
        (0..self.file.nodes).map(node_name).collect()
    }

    fn prepare(&mut self, faults: &[Disruption]) -> Result<(), String> {
        if faults.contains(&Disruption::Membership) {
            return Err("a cluster file can't be given the fault membership".to_owned());
        }
        if let Some(fault) = faults.iter().find(|fault| fault.is_of_disk()).map(|fault| fault.id()) {
            if let Some(key) = self.file.data_outside_nodes() {
                return Err(format!("with {fault}, only a node sees its disk, so `{key}` can't use {{data}}"));
            }
            Disk::check(fault)?;
            self.equipment.has_disks = true;
        }
        self.equipment.faketime = faults.contains(&Disruption::ClockJump).then(clocks::find_library).transpose()?;
        Ok(())
    }

    fn start(&mut self, surroundings: &Surroundings) -> Result<(), String> {
        let folder = std::path::absolute(&surroundings.folder).map_err(|error| error.to_string())?;
        self.clients.log_to(folder.join("clients.log"));
        Arc::get_mut(&mut self.file).ok_or("the cluster is running already")?.nodes_folder = folder;
        let machines = self.machines.insert(Machines::create(self.file.clone(), &self.equipment, surroundings)?);
        if let Some(receiver) = &mut self.receiver {
            let started = receiver.start(crate::addresses::HARNESS_ADDRESS.into(), &machines.scratch);
            started.map_err(|error| format!("can't receive spans: {error}"))?;
        }
        self.boot().inspect_err(|error| self.boot_failure = Some(error.clone()))
    }

    /// The clients of a node that refuses to run with damaged files turn to the next one.
    fn connect(&self, client: usize) -> Result<Box<dyn ClientConnection + '_>, String> {
        let mut nodes = self.file.nodes_with_clients();
        let own = client % nodes.len();
        nodes.rotate_left(own);
        self.connect_to(nodes.iter().copied().find(|node| !self.has_given_up(*node)).unwrap_or(nodes[0]))
    }

    fn stop(&mut self) -> Result<Vec<PathBuf>, String> {
        self.clients.end();
        let Some(machines) = self.machines.take() else { return Ok(Vec::new()) };
        let saved = machines.shut_down();
        let spans = self.receiver.as_mut().map_or(Ok(None), |receiver| receiver.finish());
        saved.and(spans.map(Vec::from_iter).map_err(|error| format!("can't receive spans: {error}")))
    }

    fn health(&self) -> Result<(), String> {
        self.machines()?.health()
    }

    /// The clients of a standby are connected to another node, so they would not notice its restart.
    fn contact(&self, node: usize) -> Option<Result<(), String>> {
        if !self.file.has_clients(node) || self.machines.as_ref()?.has_ever_given_up(node) {
            return Some(Ok(()));
        }
        let has_answered = || lock(&self.standbys).get(&node).copied();
        if has_answered() == Some(false) {
            drop(self.connect_to(node));
        }
        has_answered()?.then_some(Ok(()))
    }

    fn leader(&self) -> Option<usize> {
        self.leaders().first().copied()
    }

    fn leaders(&self) -> Vec<usize> {
        self.machines.as_ref().map(Machines::leaders).unwrap_or_default()
    }

    fn leader_trouble(&self) -> Option<LeaderTrouble> {
        self.machines.as_ref()?.leader_trouble()
    }

    fn survives_total_crash(&self) -> bool {
        self.file.cluster.total_crash.unwrap_or(true)
    }

    fn reads_lag(&self) -> bool {
        self.clients.reads_lag()
    }

    fn effects(&self, fault: Disruption) -> Option<u64> {
        let machines = self.machines.as_ref()?;
        Some(match fault {
            _ if fault.kills() => machines.killed(fault),
            Disruption::Pause => machines.stopped(),
            Disruption::ClockJump => machines.clocks.as_ref()?.take_noticed_jumps(),
            _ => machines.switch.with_conditions(|now| now.disturbed),
        })
    }

    fn crash(&self, node: usize) -> Result<(), String> {
        self.kill(node, false)
    }

    fn stall_syncs(&self, node: usize) -> Result<(), String> {
        self.machines().map(|machines| machines.disks.get(node).into_iter().for_each(Disk::stall_syncs))
    }

    fn cut_power(&self, node: usize) -> Result<(), String> {
        self.kill(node, true)
    }

    fn disk(&self, node: usize) -> Option<&Disk> {
        self.machines.as_ref()?.disks.get(node)
    }

    fn damage(&self, node: usize, kind: DamageKind, seed: u64) -> Result<(), String> {
        self.kill(node, false)?;
        self.machines().map(|machines| machines.damage(node, kind, seed))
    }

    fn has_abandoned_node(&self) -> bool {
        (0..self.file.nodes).any(|node| self.has_given_up(node))
    }

    fn terminate(&self, node: usize) -> Result<(), String> {
        self.machines()?.terminate(node);
        self.forget_answer(node);
        Ok(())
    }

    fn roles(&self) -> Vec<Role> {
        self.file.roles.iter().map(|declared| declared.role.clone()).collect()
    }

    fn failure(&self) -> Option<ClusterFailure> {
        let of_boot = self.boot_failure.clone().map(|message| ClusterFailure { node: None, message });
        of_boot.or_else(|| self.machines.as_ref()?.failure.get().cloned())
    }

    fn node_warnings(&self) -> Vec<String> {
        self.machines.as_ref().map(Machines::warnings).unwrap_or_default()
    }

    fn restart(&self, node: usize) -> Result<(), String> {
        self.machines()?.start(node)
    }

    fn pause(&self, node: usize, is_paused: bool) -> Result<(), String> {
        self.machines().map(|machines| machines.signal(node, if is_paused { Signal::SIGSTOP } else { Signal::SIGCONT }))
    }

    fn partition(&self, side: &[usize]) -> Result<(), String> {
        self.cut_links(&links_across(side, self.file.nodes))
    }

    fn cut_links(&self, unheard: &[Vec<usize>]) -> Result<(), String> {
        self.set_network(Conditions { unheard: unheard.to_vec(), ..Conditions::default() })
    }

    fn delay(&self, nodes: &[usize], longest: Duration) -> Result<(), String> {
        self.set_network(Conditions { slow: (nodes.to_vec(), longest), ..Conditions::default() })
    }

    fn drop_messages(&self, nodes: &[usize], probability: f64) -> Result<(), String> {
        self.set_network(Conditions { lossy: (nodes.to_vec(), probability), ..Conditions::default() })
    }

    fn set_clock(&self, node: usize, offset_ms: i64) -> Result<(), String> {
        let clocks = self.machines()?.clocks.as_ref().ok_or("the clocks were not prepared")?;
        clocks.set(node, offset_ms).map_err(|error| format!("can't set the clock of {}: {error}", node_name(node)))
    }
}
