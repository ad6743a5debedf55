//! An included system as a cluster under test: a process of `causet serve` for each server, and proxies between them.
//!
//! Each client talks to one server, in whose process the system's own client looks for the leader and repeats requests;
//! the spans of that process show these attempts.

#![expect(clippy::disallowed_methods, reason = "real processes need a real clock and threads")]

mod connection;
mod proxy;

use crate::disk::Disk;
use crate::runner::{
    ClientConnection, ClusterFailure, ClusterUnderTest, Disruption, Surroundings, last_words, links_across, lock,
};
use causet_checkers::budget::Stop;
use causet_platform::child::ChildProcess;
use causet_systems::node::{ClientOperation, Declared, Mutant, SystemInfo};
use causet_systems::runtime::Storage;
use connection::Connection;
use proxy::{Conditions, Network};
use std::fs::{self, OpenOptions};
use std::io::{self, BufRead, BufReader};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, OnceLock, mpsc};
use std::time::{Duration, Instant};

/// How long a server may take to start.
const STARTING: Duration = Duration::from_secs(30);
/// The time for the first election before clients begin, and for the last spans before the servers are killed.
const WARMING: Duration = Duration::from_millis(400);
const COOLING: Duration = Duration::from_millis(100);
/// How long a change of the members may take, which may have to outlast a partition.
const CHANGING: Duration = Duration::from_secs(120);

/// A server that runs.
struct Running {
    process: ChildProcess,
    clients: SocketAddr,
}

/// The servers of an included system, on loopback.
pub struct ServedCluster {
    /// The options of the system.
    pub options: Vec<(String, String)>,
    /// A known bug to enable.
    pub mutant: Option<&'static Mutant>,
    /// For Raft: how many of the servers are members at first. `None`: all.
    pub initial_members: Option<usize>,
    /// Where the servers keep their keys and values.
    pub storage: Storage,
    stop: Stop,
    program: PathBuf,
    about: &'static SystemInfo,
    folder: PathBuf,
    network: Option<Network>,
    /// By server; `None` in a run without power losses.
    disks: Option<Vec<Disk>>,
    servers: Vec<Mutex<Option<Running>>>,
    /// A file for each start of a server.
    span_files: Mutex<Vec<PathBuf>>,
    failure: OnceLock<ClusterFailure>,
}

impl ServedCluster {
    /// A cluster of this size. `program` is the path of `causet`.
    pub fn new(program: PathBuf, about: &'static SystemInfo, servers: usize) -> Self {
        Self {
            options: Vec::new(),
            mutant: None,
            initial_members: None,
            storage: Storage::default(),
            stop: Stop::default(),
            program,
            about,
            folder: PathBuf::new(),
            network: None,
            disks: None,
            servers: (0..servers).map(|_| Mutex::default()).collect(),
            span_files: Mutex::default(),
            failure: OnceLock::new(),
        }
    }

    fn network(&self) -> Result<&Network, String> {
        self.network.as_ref().ok_or_else(|| "the cluster is not running".to_owned())
    }

    /// Begins or ends a fault of the network.
    fn disturb(&self, change: impl FnOnce(&mut Conditions)) -> Result<(), String> {
        self.network()?.conditions.send_modify(|now| {
            now.disturbed = Arc::default();
            change(now);
        });
        Ok(())
    }

    fn log(&self, node: usize) -> PathBuf {
        self.folder.join(format!("n{}.log", node + 1))
    }

    /// What is wrong with a server, with its last words. The first such message stands for all.
    fn trouble(&self, node: usize, what: &str) -> String {
        let message = format!("n{} {what}: {}", node + 1, last_words(&self.log(node)));
        self.failure.get_or_init(|| ClusterFailure { node: Some(node), message }).message.clone()
    }

    fn command(&self, node: usize, network: &Network) -> io::Result<Command> {
        let id = format!("n{}", node + 1);
        let address = |(to, proxy): (usize, &SocketAddr)| match to == node {
            true => format!("{id}=127.0.0.1:0"),
            false => format!("n{}={proxy}", to + 1),
        };
        let cluster: Vec<String> = network.addresses[node].iter().enumerate().map(address).collect();
        let mut files = lock(&self.span_files);
        let spans = self.folder.join(format!("{id}-{}.spans", files.len()));
        let mut command = Command::new(&self.program);
        command.args([
            "serve",
            self.about.entry.id,
            "--id",
            &id,
            "--cluster",
            &cluster.join(","),
            "--listen",
            "127.0.0.1:0",
        ]);
        // All servers read the same clock.
        command.args(["--clock-uncertainty", "1ms", "--threads", "1", "--data"]).arg(self.folder.join(&id));
        command.arg("--traces").arg(&spans).args(self.mutant.iter().flat_map(|mutant| ["--mutant", mutant.id]));
        command.args(self.options.iter().map(|(name, value)| format!("--option={name}={value}")));
        command.args(self.initial_members.map(|members| format!("--initial-members={members}")));
        command.args((self.storage != Storage::default()).then(|| format!("--storage={}", self.storage)));
        let log = OpenOptions::new().create(true).append(true).open(self.log(node))?;
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(log);
        self.disk(node).map_or(Ok(()), |disk| disk.attach(&mut command))?;
        files.push(spans);
        Ok(command)
    }
}

/// The addresses for clients and for servers in the first line of a server.
fn addresses(line: &str) -> Option<(SocketAddr, SocketAddr)> {
    let (clients, servers) = line.trim_end().split_once("clients at ")?.1.split_once(", servers at ")?;
    clients.parse().ok().zip(servers.parse().ok())
}

impl ClusterUnderTest for ServedCluster {
    fn name(&self) -> String {
        self.about.entry.id.to_owned()
    }

    fn nodes(&self) -> Vec<String> {
        (1..=self.servers.len()).map(|number| format!("n{number}")).collect()
    }

    fn prepare(&mut self, faults: &[Disruption]) -> Result<(), String> {
        if faults.contains(&Disruption::ClockJump) {
            return Err("these servers can't be given the fault clock-jump; `causet simulate` has it".to_owned());
        }
        faults.iter().try_for_each(|fault| fault.works_without_cluster_file())?;
        let of_disks = faults.iter().find(|fault| fault.is_of_disk());
        self.disks = of_disks.map(|fault| Disk::check(fault.id())).transpose()?.map(|()| Vec::new());
        Ok(())
    }

    fn start(&mut self, surroundings: &Surroundings) -> Result<(), String> {
        self.folder.clone_from(&surroundings.folder);
        self.stop = surroundings.stop.clone();
        let folders = self.nodes().into_iter().map(|name| surroundings.folder.join(name));
        if let Some(disks) = &mut self.disks {
            *disks = folders.map(|folder| Disk::load(&folder)).collect::<Result<_, _>>()?;
        }
        let network = Network::start(self.servers.len(), surroundings.seed);
        self.network = Some(network.map_err(|error| format!("can't start the proxies: {error}"))?);
        (0..self.servers.len()).try_for_each(|node| self.restart(node))?;
        std::thread::sleep(WARMING);
        Ok(())
    }

    /// Each client stays with its server. If it turned to another one, a restarted server would have no clients.
    fn connect(&self, client: usize) -> Result<Box<dyn ClientConnection + '_>, String> {
        let node = client % self.servers.len();
        let address = lock(&self.servers[node]).as_ref().map(|server| server.clients);
        let address = address.ok_or_else(|| format!("n{} is down", node + 1))?;
        let strongest = self.about.promises(&self.options).first().and_then(|promise| promise.level);
        let connection =
            Connection::open(address, node, strongest).map_err(|error| format!("n{}: {error}", node + 1))?;
        Ok(Box::new(connection))
    }

    fn declared(&self, operation: &ClientOperation) -> Declared {
        Declared::new(self.about.promises(&self.options), &operation.function, operation.level.as_deref())
    }

    fn stop(&mut self) -> Result<Vec<PathBuf>, String> {
        // Without the network, the servers fall silent, and no message is received whose send is not in the traces.
        self.network = None;
        std::thread::sleep(COOLING);
        self.servers.iter().for_each(|server| *lock(server) = None);
        self.disks.iter().flatten().try_for_each(Disk::save)?;
        Ok(lock(&self.span_files).iter().filter(|file| file.exists()).cloned().collect())
    }

    fn health(&self) -> Result<(), String> {
        for (node, server) in self.servers.iter().enumerate() {
            if let Some(status) = lock(server).as_mut().and_then(|server| server.process.exit_status()) {
                return Err(self.trouble(node, &format!("ended by itself ({status})")));
            }
        }
        Ok(())
    }

    /// The server that was elected last. Its log has the time at the start of each line.
    fn leader(&self) -> Option<usize> {
        let elected = |node: usize| {
            let log = fs::read_to_string(self.log(node)).ok()?;
            Some((log.lines().rfind(|line| line.split(' ').nth(2) == Some("elected"))?.to_owned(), node))
        };
        (0..self.servers.len()).filter_map(elected).max().map(|(_, node)| node)
    }

    fn survives_total_crash(&self) -> bool {
        self.about.tolerates.contains(&"power-failure")
    }

    fn sessions_end_with_connections(&self) -> bool {
        true
    }

    fn effects(&self, fault: Disruption) -> Option<u64> {
        let count = |is_hit: &dyn Fn(usize, &mut Option<Running>) -> bool| {
            Some((0..self.servers.len()).filter(|&node| is_hit(node, &mut lock(&self.servers[node]))).count() as u64)
        };
        match fault {
            Disruption::Crash => count(&|_, server| server.is_none()),
            Disruption::PowerLoss => {
                count(&|node, server| server.is_none() && self.disk(node).is_some_and(Disk::was_written))
            }
            Disruption::Pause => count(&|_, server| server.as_mut().is_some_and(|server| server.process.is_stopped())),
            // `exclude` waits until the servers confirm the change.
            Disruption::Membership => None,
            _ => Some(self.network.as_ref()?.conditions.borrow().disturbed.load(Ordering::Relaxed)),
        }
    }

    fn crash(&self, node: usize) -> Result<(), String> {
        *lock(&self.servers[node]) = None;
        // Another process may get its port.
        self.network()?.conditions.send_modify(|now| now.targets[node] = None);
        Ok(())
    }

    fn disk(&self, node: usize) -> Option<&Disk> {
        self.disks.as_ref()?.get(node)
    }

    fn failure(&self) -> Option<ClusterFailure> {
        self.failure.get().cloned()
    }

    fn stall_syncs(&self, node: usize) -> Result<(), String> {
        self.disk(node).map(Disk::stall_syncs).ok_or_else(|| "the disks were not prepared".to_owned())
    }

    fn cut_power(&self, node: usize) -> Result<(), String> {
        let mut server = lock(&self.servers[node]).take();
        server.iter_mut().for_each(|server| server.process.kill());
        self.disk(node).into_iter().for_each(Disk::cut_power);
        drop(server);
        self.crash(node)
    }

    fn restart(&self, node: usize) -> Result<(), String> {
        let network = self.network()?;
        let process = self.command(node, network).and_then(|mut command| ChildProcess::spawn(&mut command));
        let mut process = process.map_err(|error| format!("can't start {}: {error}", self.program.display()))?;
        let ((_, output), (tell, first_line)) = (process.take_pipes(), mpsc::channel());
        std::thread::spawn(move || tell.send(output.and_then(|output| BufReader::new(output).lines().next()?.ok())));
        let found = first_line.recv_timeout(STARTING).ok().flatten().as_deref().and_then(addresses);
        let (clients, servers) = found.ok_or_else(|| self.trouble(node, "did not start"))?;
        network.conditions.send_modify(|now| now.targets[node] = Some(servers));
        *lock(&self.servers[node]) = Some(Running { process, clients });
        Ok(())
    }

    fn pause(&self, node: usize, is_paused: bool) -> Result<(), String> {
        let Some(Running { process, .. }) = &*lock(&self.servers[node]) else { return Ok(()) };
        if is_paused { process.pause() } else { process.resume() }.map_err(|error| format!("n{}: {error}", node + 1))
    }

    fn partition(&self, side: &[usize]) -> Result<(), String> {
        self.cut_links(&links_across(side, self.servers.len()))
    }

    fn cut_links(&self, unheard: &[Vec<usize>]) -> Result<(), String> {
        self.disturb(|now| now.unheard = unheard.to_vec())
    }

    fn drop_messages(&self, nodes: &[usize], probability: f64) -> Result<(), String> {
        self.disturb(|now| now.lossy = (nodes.to_vec(), probability))
    }

    fn exclude(&self, nodes: &[usize]) -> Result<(), String> {
        let (names, deadline) = (self.nodes(), Instant::now() + CHANGING);
        let members = (0..names.len()).filter(|node| !nodes.contains(node));
        let command: Vec<&str> = ["MEMBERS"].into_iter().chain(members.clone().map(|node| &*names[node])).collect();
        for node in members.cycle().take_while(|_| self.stop.raised().is_none()) {
            let address = lock(&self.servers[node]).as_ref().map(|server| server.clients);
            let connection =
                address.ok_or(io::ErrorKind::NotConnected.into()).and_then(|to| Connection::open(to, node, None));
            match connection
                .map_err(redis::RedisError::from)
                .and_then(|mut to| to.exchange(std::slice::from_ref(&command), STARTING))
            {
                Ok(Ok(_)) => break,
                Ok(Err(reply)) if reply.starts_with("ERR") => return Err(reply),
                _ if Instant::now() > deadline => {
                    return Err(format!("`{}` did not complete within {CHANGING:?}", command.join(" ")));
                }
                _ => std::thread::sleep(COOLING),
            }
        }
        Ok(())
    }

    fn delay(&self, nodes: &[usize], longest: Duration) -> Result<(), String> {
        self.disturb(|now| now.slow = (nodes.to_vec(), longest))
    }
}
