//! The nodes of a running cluster: their first start, their restarts, and who leads.

use super::OTLP_HTTP_PORT;
use super::clocks::NodeClocks;
use super::commands::{self, environment, log_to};
use super::file::ClusterFile;
use super::leader::{Question, Round, Rounds};
use super::network::{self, Network, node_name};
use super::node::{NodePlan, NodeProcesses, SHARED_MEMORY};
use super::switch::Switch;
use crate::addresses::{HARNESS_ADDRESS, address};
use crate::disk::{DamageKind, Disk};
use crate::runner::{ClusterFailure, Disruption, LeaderTrouble, Surroundings, last_words, lock};
use causet_checkers::budget::Stop;
use causet_platform::child::ChildProcess;
use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sys::signal::Signal;
use std::collections::BTreeSet;
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::ExitStatus;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::{Duration, Instant};
use std::{fs, io};

const POLL: Duration = Duration::from_millis(5);
const RETRY_PAUSE: Duration = Duration::from_millis(50);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// How long an SDK holds spans back. Those that it has at a crash are lost.
const EXPORT_DELAY: Duration = Duration::from_millis(100);
/// How long a node may take to end after SIGTERM, as under `docker stop`.
const TERMINATION_TIMEOUT: Duration = Duration::from_secs(10);
const HOSTS: &str = "/etc/hosts";

/// What the nodes get beyond a network.
#[derive(Default)]
pub(super) struct Equipment {
    pub has_receiver: bool,
    pub has_disks: bool,
    pub faketime: Option<PathBuf>,
}

#[derive(Default)]
struct Machine {
    processes: Option<NodeProcesses>,
    starts: u64,
    is_paused: bool,
    /// Whether the last crash has found it running, and no start has followed.
    is_killed: bool,
    /// Whether it has accepted a connection since its last start.
    is_up: bool,
    is_upgraded: bool,
    /// Whether the last fault has damaged a file.
    has_new_damage: bool,
    was_damaged: bool,
    /// Whether it has stopped with damaged files. That is a correct reaction, so it only stays down until its next start.
    has_given_up: bool,
    /// How it ended when it first did so.
    first_refusal: Option<String>,
}

impl Machine {
    /// A node that has just ended by itself keeps them, so that `health` reports it.
    fn take_processes(&mut self) -> Option<NodeProcesses> {
        let running = self.processes.take_if(|processes| processes.exit_status().is_none());
        self.is_killed = running.is_some();
        self.is_up = false;
        self.is_paused = false;
        running
    }
}

/// The fields are dropped in this order: processes first.
pub(super) struct Machines {
    machines: Vec<Mutex<Machine>>,
    /// Empty without faults of disks.
    pub disks: Vec<Disk>,
    pub switch: Switch,
    pub clocks: Option<NodeClocks>,
    /// A folder for the files of the harness.
    pub scratch: PathBuf,
    leader_rounds: Mutex<Rounds>,
    network: Network,
    _hosts: Option<MountedHosts>,
    file: Arc<ClusterFile>,
    has_receiver: bool,
    stop: Stop,
    pub failure: OnceLock<ClusterFailure>,
    /// The nodes that had to be killed after SIGTERM.
    unterminated: Mutex<BTreeSet<usize>>,
}

/// While it lives, the names of the nodes resolve, in this mount namespace and in theirs.
struct MountedHosts;

impl MountedHosts {
    fn of(nodes: usize, scratch: &Path) -> io::Result<Option<Self>> {
        fs::write(scratch.join("hosts"), network::hosts(nodes))?;
        let bind = || mount(Some(&scratch.join("hosts")), HOSTS, None::<&str>, MsFlags::MS_BIND, None::<&str>);
        Ok(Path::new(HOSTS).exists().then(bind).transpose()?.map(|()| Self))
    }
}

impl Drop for MountedHosts {
    fn drop(&mut self) {
        let _ = umount2(HOSTS, MntFlags::MNT_DETACH);
    }
}

impl Machines {
    /// Creates the network and the folders, and starts nothing.
    pub(super) fn create(file: Arc<ClusterFile>, equipment: &Equipment, around: &Surroundings) -> Result<Self, String> {
        let (nodes, scratch) = (file.nodes, file.nodes_folder.join(".causet"));
        let network = Network::create(nodes)?;
        let failed = |what: &'static str| move |error: io::Error| format!("can't create {what}: {error}");
        let mut folders = (0..nodes).map(|node| file.data(node)).chain([scratch.clone()]);
        folders.try_for_each(fs::create_dir).map_err(failed("the directories of the nodes"))?;
        let clocks = equipment.faketime.clone().map(|library| NodeClocks::new(library, scratch.clone(), nodes));
        let disks = (0..nodes).filter(|_| equipment.has_disks).map(|node| Disk::load(&file.data(node)));
        Ok(Self {
            disks: disks.collect::<Result<_, _>>()?,
            machines: (0..nodes).map(|_| Mutex::default()).collect(),
            switch: Switch::start(nodes, around.seed).map_err(failed("the packet sockets between the nodes"))?,
            clocks: clocks.transpose().map_err(failed("the clocks of the nodes"))?,
            _hosts: MountedHosts::of(nodes, &scratch).map_err(failed("the names of the nodes"))?,
            scratch,
            leader_rounds: Mutex::default(),
            network,
            file,
            has_receiver: equipment.has_receiver,
            stop: around.stop.clone(),
            failure: OnceLock::new(),
            unterminated: Mutex::default(),
        })
    }

    /// The first start: `setup` and `start` on all nodes of a role at once, then `init`, then `ready`.
    pub(super) fn boot(&self) -> Result<(), String> {
        let cluster = &self.file.cluster;
        let mut next = 0;
        while next < self.file.nodes {
            let role = self.file.peers(next);
            self.on_each_node(&|node| match role.contains(&node) {
                true => self.set_up(node).and_then(|()| self.start(node)),
                false => Ok(()),
            })?;
            next = role.end;
        }

        cluster.init.iter().try_for_each(|init| self.run("init", init, 0))?;
        self.on_each_node(&|node| self.await_ready(cluster.ready.as_deref(), node))?;
        self.clocks.iter().try_for_each(|clocks| self.on_each_node(&|node| self.require_clock(clocks, node)))
    }

    /// Works on all nodes at once. A node that has ended is the likely cause of the errors at the others.
    pub(super) fn on_each_node(&self, work: &(dyn Fn(usize) -> Result<(), String> + Sync)) -> Result<(), String> {
        let result = std::thread::scope(|scope| {
            let threads: Vec<_> = (0..self.file.nodes).map(|node| scope.spawn(move || work(node))).collect();
            threads
                .into_iter()
                .try_for_each(|thread| thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
        });
        self.health().and(result)
    }

    /// Tries until it works, for at most the time to start.
    pub(super) fn retry(&self, attempt: &dyn Fn() -> Result<(), String>) -> Result<(), String> {
        let begin = Instant::now();
        loop {
            let Err(error) = attempt() else { return Ok(()) };
            self.may_wait(begin, &|| error.clone())?;
            std::thread::sleep(RETRY_PAUSE);
        }
    }

    /// An error if waiting any longer for a start makes no sense.
    fn may_wait(&self, begin: Instant, problem: &dyn Fn() -> String) -> Result<(), String> {
        self.health()?;
        match self.stop.raised() {
            Some(_) => Err("the run was stopped while nodes were starting".to_owned()),
            None if begin.elapsed() < self.file.start_timeout => Ok(()),
            None => Err(format!("after {:?} (start-timeout), {}", self.file.start_timeout, problem())),
        }
    }

    /// Waits for a command that must succeed.
    fn await_success(
        &self,
        what: &str,
        log: &Path,
        mut status: impl FnMut() -> Option<ExitStatus>,
    ) -> Result<(), String> {
        let begin = Instant::now();
        loop {
            match status() {
                Some(status) if status.success() => return Ok(()),
                Some(status) => return Err(format!("{what} failed ({status}): {}", last_words(log))),
                None => self.may_wait(begin, &|| format!("{what} still ran: {}", last_words(log)))?,
            }
            std::thread::sleep(POLL);
        }
    }

    fn log(&self, name: &str) -> PathBuf {
        self.file.nodes_folder.join(format!("{name}.log"))
    }

    fn spawn_beside(&self, key: &str, script: &str, node: usize) -> Result<ChildProcess, String> {
        let process = commands::spawn(&self.file.filled(key, script, node)?, &self.file.folder, &self.log("commands"));
        process.map_err(|error| format!("`{key}` can't be started: {error}"))
    }

    fn run(&self, key: &str, script: &str, node: usize) -> Result<(), String> {
        let mut process = self.spawn_beside(key, script, node)?;
        self.await_success(&format!("`{key}` of {}", node_name(node)), &self.log("commands"), || process.exit_status())
    }

    fn variables(&self, node: usize, incarnation: u64) -> Vec<(String, String)> {
        let name = node_name(node);
        let mut variables = vec![
            ("CAUSET_NODE", name.clone()),
            ("CAUSET_IP", address(node).to_string()),
            ("CAUSET_DATA", self.file.data(node).display().to_string()),
        ];
        variables.extend(self.clocks.iter().flat_map(|clocks| clocks.environment(node)));
        if self.has_receiver {
            variables.extend([
                // This port understands gRPC too.
                ("OTEL_EXPORTER_OTLP_ENDPOINT", format!("http://{HARNESS_ADDRESS}:{OTLP_HTTP_PORT}")),
                ("OTEL_SERVICE_NAME", self.file.role_of(node).map_or(&self.file.name, |of| &of.role.name).clone()),
                ("OTEL_RESOURCE_ATTRIBUTES", format!("service.instance.id={name},causet.incarnation={incarnation}")),
                ("OTEL_BSP_SCHEDULE_DELAY", EXPORT_DELAY.as_millis().to_string()),
            ]);
        }
        variables.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
    }

    fn spawn(&self, node: usize, commands: Vec<String>, incarnation: u64) -> Result<NodeProcesses, String> {
        let ClusterFile { folder, nodes_folder, .. } = &*self.file;
        let is_needed = [folder, nodes_folder].iter().any(|path| path.starts_with(SHARED_MEMORY));
        let plan = NodePlan {
            host_name: node_name(node),
            commands,
            incarnation,
            environment: self.variables(node, incarnation),
            has_own_shared_memory: !is_needed && Path::new(SHARED_MEMORY).is_dir(),
            disk: self.disks.get(node).map(|_| self.file.data(node)),
        };
        let processes = NodeProcesses::spawn((&self.network, node), &plan, |command| {
            log_to(environment(command, folder), &self.log(&plan.host_name))?;
            self.disks.get(node).map_or(Ok(()), |disk| disk.attach(command))
        });
        processes.map_err(|error| format!("can't start {}: {error}", plan.host_name))
    }

    fn set_up(&self, node: usize) -> Result<(), String> {
        let Some(script) = self.file.setup(node)? else { return Ok(()) };
        let (mut processes, name) = (self.spawn(node, vec![script], 0)?, node_name(node));
        self.await_success(&format!("`setup` of {name}"), &self.log(&name), || processes.exit_status())?;
        self.disks.get(node).into_iter().for_each(Disk::sync_all);
        Ok(())
    }

    /// Returns when the node accepts connections, and the `ready` of its role has succeeded.
    pub(super) fn start(&self, node: usize) -> Result<(), String> {
        // After a crash of all nodes too, an application finds its database running.
        let earlier_roles = &self.machines[..self.file.peers(node).start];
        while earlier_roles.iter().map(lock).any(|of| !of.is_up && !of.has_given_up) && self.stop.raised().is_none() {
            self.health()?;
            std::thread::sleep(POLL);
        }

        let starts = lock(&self.machines[node]).starts;
        let is_upgraded = lock(&self.machines[node]).is_upgraded;
        let commands = if is_upgraded { self.file.upgrade(node) } else { self.file.start(node) };
        let processes = commands.and_then(|commands| self.spawn(node, commands, starts));
        let processes = processes.map_err(|message| self.fail(None, message))?;
        {
            let mut machine = lock(&self.machines[node]);
            machine.processes = Some(processes);
            machine.starts += 1;
            machine.is_killed = false;
            machine.has_new_damage = false;
            machine.has_given_up = false;
        }

        let accepted = self.await_port(node).and_then(|()| self.await_ready(self.file.ready_of_role(node), node));
        let mut machine = lock(&self.machines[node]);
        match accepted {
            Ok(()) => machine.is_up = true,
            // A run that is stopped during a restart has not failed.
            Err(_) if self.stop.raised().is_some() && starts > 0 => {}
            Err(_) if machine.was_damaged && self.failure.get().is_none() => self.give_up(node, &mut machine),
            Err(message) => return Err(self.fail(Some(node), message)),
        }
        Ok(())
    }

    /// Returns the message of the first failure, which is the likely cause of later ones.
    fn fail(&self, node: Option<usize>, message: String) -> String {
        self.failure.get_or_init(|| ClusterFailure { node, message }).message.clone()
    }

    fn give_up(&self, node: usize, machine: &mut Machine) {
        let status = machine.processes.take().and_then(|mut processes| processes.exit_status());
        let ending = status.map_or("it did not come up".to_owned(), |status| status.to_string());
        machine.has_given_up = true;
        machine.first_refusal.get_or_insert_with(|| format!("({ending}): {}", last_words(&self.log(&node_name(node)))));
    }

    pub(super) fn has_given_up(&self, node: usize) -> bool {
        lock(&self.machines[node]).has_given_up
    }

    pub(super) fn has_ever_given_up(&self, node: usize) -> bool {
        lock(&self.machines[node]).first_refusal.is_some()
    }

    pub(super) fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        for (node, machine) in self.machines.iter().enumerate() {
            let name = node_name(node);
            if let Some(words) = &lock(machine).first_refusal {
                warnings.push(format!("{name} refused to run with damaged files, which is no violation {words}"));
            }
            if lock(&self.unterminated).contains(&node) {
                warnings.push(format!("{name} still ran {TERMINATION_TIMEOUT:?} after SIGTERM, and was killed"));
            }
        }
        warnings
    }

    fn await_ready(&self, script: Option<&str>, node: usize) -> Result<(), String> {
        let Some(script) = script else { return Ok(()) };
        self.retry(&|| if self.has_given_up(node) { Ok(()) } else { self.run("ready", script, node) })
    }

    fn await_port(&self, node: usize) -> Result<(), String> {
        let (Some(port), name) = (self.file.port(node), node_name(node)) else { return Ok(()) };
        let socket = (address(node), port.get()).into();
        let accepts = || TcpStream::connect_timeout(&socket, CONNECT_TIMEOUT).map(drop);
        let doubt = if self.clocks.is_some() {
            " (some programs do not start under libfaketime; try without clock-jump)"
        } else {
            ""
        };
        let refusal = |_| format!("{name} accepted no connection at {socket}{doubt}: {}", last_words(&self.log(&name)));
        self.retry(&|| if self.has_given_up(node) { Ok(()) } else { accepts().map_err(refusal) })
    }

    fn require_clock(&self, clocks: &NodeClocks, node: usize) -> Result<(), String> {
        let processes = lock(&self.machines[node]).processes.as_ref().map(NodeProcesses::processes);
        match processes.into_iter().flatten().find_map(|process| clocks.obstacle(process)) {
            Some(obstacle) => Err(format!("{} can't be given the fault clock-jump: {obstacle}", node_name(node))),
            None => Ok(()),
        }
    }

    pub(super) fn health(&self) -> Result<(), String> {
        for (node, machine) in self.machines.iter().enumerate() {
            let mut machine = lock(machine);
            let Some(status) = machine.processes.as_mut().and_then(NodeProcesses::exit_status) else { continue };
            if machine.was_damaged {
                self.give_up(node, &mut machine);
            } else {
                let name = node_name(node);
                self.fail(Some(node), format!("{name} ended by itself ({status}): {}", last_words(&self.log(&name))));
            }
        }
        self.failure.get().map_or(Ok(()), |failure| Err(failure.message.clone()))
    }

    /// The running nodes for which the command `leader` succeeds.
    pub(super) fn leaders(&self) -> Vec<usize> {
        let Some(script) = &self.file.cluster.leader else { return Vec::new() };
        let is_running = |node: &usize| {
            let machine = lock(&self.machines[*node]);
            machine.processes.is_some() && !machine.is_paused
        };
        let ask = |node| Some(Question { node, process: self.spawn_beside("leader", script, node).ok()? });
        let round = Round::of((0..self.file.nodes).filter(is_running).filter_map(ask).collect());
        lock(&self.leader_rounds).add(&round);
        round.leaders
    }

    pub(super) fn leader_trouble(&self) -> Option<LeaderTrouble> {
        self.file.cluster.leader.as_ref()?;

        // All earlier rounds may have fallen into elections.
        if lock(&self.leader_rounds).answered == 0 {
            self.leaders();
        }
        lock(&self.leader_rounds).trouble(&last_words(&self.log("commands")))
    }

    pub(super) fn kill(&self, node: usize, cuts_power: bool) {
        let mut machine = lock(&self.machines[node]);
        let running = machine.take_processes();
        if let Some(disk) = self.disks.get(node).filter(|_| cuts_power) {
            // No process may see another one end, or its disk fail. One that waits for a sync ends only after the cut.
            for signal in [Signal::SIGSTOP, Signal::SIGKILL] {
                running.iter().for_each(|processes| processes.signal(signal));
            }
            disk.cut_power();
        }
    }

    /// Ends a node gracefully. From its next start on, it runs its `upgrade`.
    pub(super) fn terminate(&self, node: usize) {
        lock(&self.machines[node]).is_upgraded = true;
        let Some(mut processes) = lock(&self.machines[node]).take_processes() else { return };
        processes.terminate();

        let begin = Instant::now();
        while processes.exit_status().is_none() && self.stop.raised().is_none() {
            if begin.elapsed() > TERMINATION_TIMEOUT {
                lock(&self.unterminated).insert(node);
                break;
            }
            std::thread::sleep(POLL);
        }
    }

    /// Damages a file of a node that was killed.
    pub(super) fn damage(&self, node: usize, kind: DamageKind, seed: u64) {
        let Some(disk) = self.disks.get(node) else { return };
        let mut machine = lock(&self.machines[node]);
        // Otherwise it would stop at the same place again, and the new damage would test nothing.
        if machine.has_given_up {
            disk.undo_damage();
        }
        machine.has_new_damage = disk.damage(kind, &|path| self.file.may_damage(path), seed);
        machine.was_damaged |= machine.has_new_damage;
    }

    /// The number of nodes on which a fault that ends them has taken effect.
    pub(super) fn killed(&self, fault: Disruption) -> u64 {
        let hit = self.machines.iter().map(lock).enumerate().filter(|(node, machine)| match fault {
            Disruption::BitRot | Disruption::Truncate => machine.has_new_damage,
            Disruption::PowerLoss => machine.is_killed && self.disks.get(*node).is_some_and(Disk::was_written),
            _ => machine.is_killed,
        });
        hit.count() as u64
    }

    pub(super) fn signal(&self, node: usize, signal: Signal) {
        let mut machine = lock(&self.machines[node]);
        machine.is_paused = signal == Signal::SIGSTOP;
        machine.processes.iter().for_each(|processes| processes.signal(signal));
    }

    /// The number of paused nodes that have a stopped process.
    pub(super) fn stopped(&self) -> u64 {
        let is_stopped =
            |machine: &Machine| machine.is_paused && machine.processes.iter().any(NodeProcesses::is_stopped);
        self.machines.iter().filter(|machine| is_stopped(&lock(machine))).count() as u64
    }

    /// Kills all nodes, after the time that they need to export their last spans.
    pub(super) fn shut_down(&self) -> Result<(), String> {
        if self.has_receiver {
            std::thread::sleep(2 * EXPORT_DELAY);
        }
        (0..self.file.nodes).for_each(|node| self.kill(node, false));
        self.disks.iter().try_for_each(Disk::save)
    }
}
