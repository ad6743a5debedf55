//! The processes of the nodes, and their clients.

use super::NodeWatch;
use super::consumer::Consumer;
use super::lockstep::real_time::{self, RealTimeHost};
use super::message::{Message, excerpt};
use super::network::{ADMIN, Inbox, MessageRouter};
use super::pipes::{Network, write_input};
use super::program::NodeProgram;
use super::requests::{self, RawResponse};
use super::tracing::Sent;
use crate::disk::Disk;
use crate::runner::{
    CallError, ClientConnection, ClusterFailure, ClusterUnderTest, Disruption, OperationCall, Surroundings,
    links_across, lock,
};
use causet_checkers::history::Value;
use causet_platform::child::ChildProcess;
use causet_systems::node::Random;
use serde_json::json;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::PathBuf;
use std::process::Stdio;
use std::sync::atomic::AtomicUsize;
use std::sync::mpsc::{self, Receiver};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, OnceLock};
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(20);
/// How soon a client that waits for a response notices that the run has failed.
const FAILURE_POLL: Duration = Duration::from_millis(200);
/// After this time at other nodes, a client tries its own again. Otherwise nothing would test the followers.
const TIME_AWAY: Duration = Duration::from_millis(300);

#[derive(Default)]
struct NodeProcess {
    running: Option<ChildProcess>,
    starts: u64,
}

/// The nodes of a [`NodeProgram`]. Client `i` talks to node `i` modulo the number of nodes.
pub struct MaelstromCluster {
    program: NodeProgram,
    name: String,
    names: Vec<String>,
    processes: Vec<Mutex<NodeProcess>>,
    network: Option<Arc<Network>>,
    /// By node; `None` in a run without power losses.
    disks: Option<Vec<Disk>>,
    /// By client of `kafka`. They outlast a timeout, so that a final poll can be repeated.
    consumers: Mutex<BTreeMap<usize, Arc<Mutex<Consumer>>>>,
    pub watch: NodeWatch,
    /// Whether a client moves to the next node after error 11.
    pub clients_move: bool,
    /// Whether the program may speak the lockstep protocol.
    pub offers_lockstep: bool,
    is_lockstep: bool,
}

type PendingResponse = Receiver<(Message, Sent)>;

impl MaelstromCluster {
    /// A cluster that has not been started.
    pub fn new(program: NodeProgram) -> Self {
        let numbered = || (1..=program.nodes).map(|number| format!("n{number}")).collect();
        let names: Vec<String> = program.names.clone().unwrap_or_else(numbered);
        let name = program.name();
        let processes = names.iter().map(|_| Mutex::default()).collect();
        Self {
            program,
            name,
            names,
            processes,
            network: None,
            disks: None,
            consumers: Mutex::default(),
            watch: NodeWatch::default(),
            clients_move: false,
            offers_lockstep: false,
            is_lockstep: false,
        }
    }

    fn network(&self) -> &Arc<Network> {
        self.network.as_ref().expect("the cluster has been started")
    }

    fn router(&self) -> MutexGuard<'_, MessageRouter> {
        lock(&self.network().router)
    }

    /// Begins or ends a fault of the network.
    fn disturb(&self, change: impl FnOnce(&mut MessageRouter)) -> Result<(), String> {
        let mut router = self.router();
        router.disturbed = 0;
        change(&mut router);
        Ok(())
    }

    fn log(&self, node: usize) -> PathBuf {
        self.network().surroundings.folder.join(format!("{}.log", self.names[node]))
    }

    fn spawn(&self, node: usize) -> io::Result<ChildProcess> {
        let data = self.network().surroundings.folder.join(&self.names[node]);
        fs::create_dir_all(&data)?;
        let log = File::options().create(true).append(true).open(self.log(node))?;
        let mut command = self.program.command();
        command.env("CAUSET_DATA", std::path::absolute(data)?);
        if self.watch.logs {
            let ((errors, writer), watch, name) = (io::pipe()?, self.watch.clone(), self.names[node].clone());
            std::thread::spawn(move || watch.follow(&name, errors, log));
            command.stderr(writer);
        } else {
            command.stderr(log);
        }
        self.disk(node).map_or(Ok(()), |disk| disk.attach(&mut command))?;
        ChildProcess::spawn(command.stdin(Stdio::piped()).stdout(Stdio::piped()))
    }

    /// Kills a node, and cuts the power of this disk.
    fn kill(&self, node: usize, disk: Option<&Disk>) {
        let mut router = self.router();
        // Killed first, so that the node never sees the end of its input.
        let mut process = lock(&self.processes[node]).running.take();
        process.iter_mut().for_each(ChildProcess::kill);
        disk.into_iter().for_each(Disk::cut_power);
        drop(process);
        router.inboxes[node] = None;
        router.tracer.end(&self.names[node]);
    }

    /// Starts nodes, and returns when they have answered `init` and `topology`.
    fn launch(&self, nodes: &[usize]) -> Result<(), String> {
        // No message may pass until each of these nodes has `init` first in its queue.
        let mut router = self.router();
        let mut pending = Vec::new();
        for &node in nodes {
            let mut child = self.spawn(node).map_err(|error| self.program.not_started(&error))?;
            let (Some(input), Some(output)) = child.take_pipes() else { unreachable!("both are pipes") };
            let mut process = lock(&self.processes[node]);
            let incarnation = process.starts;
            *process = NodeProcess { running: Some(child), starts: incarnation + 1 };
            let (lines, queued) = mpsc::channel();
            let waiting_bytes = Arc::new(AtomicUsize::new(0));
            let (network, name, counter) = (self.network().clone(), self.names[node].clone(), waiting_bytes.clone());
            let log = self.log(node);
            let output: Box<dyn io::Read + Send> = if self.is_lockstep {
                let (from_host, to_router) = io::pipe().map_err(|error| self.program.not_started(&error))?;
                let Surroundings { folder, clock, seed, .. } = &network.surroundings;
                let mut host = RealTimeHost {
                    node: name.clone(),
                    index: node,
                    incarnation,
                    network: network.clone(),
                    log: log.clone(),
                    seed: Random::stream(*seed, &format!("{name} {incarnation}")).next() as u32,
                    records: folder.join(&name).join("records.jsonl"),
                    clock: *clock,
                    inbox: queued,
                    waiting_bytes: counter,
                    to_router,
                };
                let network = network.clone();
                std::thread::spawn(move || {
                    let served = host.serve(input, output);
                    let mut router = lock(&network.router);
                    // A node that was killed may have written half a line.
                    if let (Err(problem), Some(_)) = (served, router.inbox(node, incarnation)) {
                        router.failure.get_or_insert(problem);
                    }
                });
                Box::new(from_host)
            } else {
                std::thread::spawn(move || write_input(input, &queued, &counter));
                Box::new(output)
            };
            std::thread::spawn(move || network.read_output(output, (node, incarnation), &name, &log));
            router.inboxes[node] = Some(Inbox {
                lines,
                waiting_bytes,
                incarnation,
                is_restarting: incarnation > 0,
                awake_since: Some(Duration::ZERO),
                unterminated: None,
                step: None,
                early: Some(Vec::new()),
            });
            router.tracer.start(&self.name(), &self.names[node], incarnation);
            let init = json!({"type": "init", "node_id": self.names[node], "node_ids": self.names});
            pending.push((node, self.administer(&mut router, node, init)));
        }
        drop(router);
        pending.iter().try_for_each(|(node, response)| self.await_setup(*node, "init", response))?;
        for &node in nodes {
            if self.program.workload.id == "broadcast" {
                let body = json!({"type": "topology", "topology": self.program.topology.neighbors(&self.names)});
                let response = self.administer(&mut self.router(), node, body);
                self.await_setup(node, "topology", &response)?;
            }
            if let Some(inbox) = &mut self.router().inboxes[node] {
                inbox.is_restarting = false;
            }
        }
        Ok(())
    }

    /// Waits for the steps in progress. Otherwise a short run would end before a missing `done` is noticed.
    fn await_steps(&self) -> Result<(), String> {
        let Surroundings { clock, stop, .. } = &self.network().surroundings;
        let end = clock.elapsed();
        let is_busy =
            |inbox: &Inbox| inbox.awake_since.is_some() && inbox.step.as_ref().is_some_and(|step| step.since < end);
        while stop.raised().is_none() && self.router().inboxes.iter().flatten().any(is_busy) {
            std::thread::sleep(POLL);
            self.health()?;
        }
        Ok(())
    }

    fn administer(&self, router: &mut MessageRouter, node: usize, body: serde_json::Value) -> PendingResponse {
        router.tracer.start(&format!("{}-client", self.name), ADMIN, 0);
        let (sender, response) = mpsc::channel();
        let request = router.request((ADMIN, node), body, sender);
        let sent = router.tracer.send(ADMIN, &request);
        router.route(request, sent);
        response
    }

    fn await_setup(&self, node: usize, kind: &str, response: &PendingResponse) -> Result<(), String> {
        let (name, begin, timeout) = (&self.names[node], Instant::now(), self.program.setup_timeout);
        while begin.elapsed() < timeout {
            if let Ok((message, sent)) = response.recv_timeout(POLL) {
                self.router().tracer.receive(&message, &sent);
                if message.kind() == format!("{kind}_ok") {
                    return Ok(());
                }
                let problem = format!("{name} answered `{kind}` with {}", excerpt(&message.line));
                if lock(&self.processes[node]).starts == 1 {
                    self.network().note_failure(node, &problem);
                }
                return Err(problem);
            }
            self.health().inspect_err(|message| self.network().note_mistake(message))?;
            // It may be waiting for another node.
            if begin.elapsed() > timeout / 2 {
                self.router().release_early(node);
            }
            if self.network().surroundings.stop.raised().is_some() {
                return Err(format!("stopped before {name} had answered `{kind}`"));
            }
        }
        let log = self.log(node);
        let message = format!(
            "{name} did not answer `{kind}` within {timeout:?}; does it flush its output? See {}",
            log.display()
        );
        self.network().note_failure(node, &message);
        Err(message)
    }
}

impl ClusterUnderTest for MaelstromCluster {
    fn name(&self) -> String {
        self.name.clone()
    }

    fn nodes(&self) -> Vec<String> {
        self.names.clone()
    }

    fn prepare(&mut self, faults: &[Disruption]) -> Result<(), String> {
        if let Some(fault) = faults.iter().find(|fault| matches!(fault, Disruption::ClockJump | Disruption::Membership))
        {
            return Err(format!("the nodes of --bin can't be given the fault {}", fault.id()));
        }
        faults.iter().try_for_each(|fault| fault.works_without_cluster_file())?;
        let of_disks = faults.iter().find(|fault| fault.is_of_disk());
        self.disks = of_disks.map(|fault| Disk::check(fault.id())).transpose()?.map(|()| Vec::new());
        Ok(())
    }

    fn start(&mut self, surroundings: &Surroundings) -> Result<(), String> {
        let router = Mutex::new(MessageRouter::new(self.nodes(), &self.program, self.watch.clone(), surroundings));
        let network = Arc::new(Network {
            router,
            has_delayed: Condvar::new(),
            node_failure: OnceLock::new(),
            agreements: Mutex::default(),
            surroundings: surroundings.clone(),
        });
        self.network = Some(network.clone());
        std::thread::spawn(move || network.deliver_delayed());
        if self.is_lockstep && self.disks.is_some() {
            return Err(
                "a lockstep node has no files; use `causet simulate --bin` with --faults power-failure".to_owned()
            );
        }
        if let Some(disks) = &mut self.disks {
            *disks =
                self.names.iter().map(|name| Disk::load(&surroundings.folder.join(name))).collect::<Result<_, _>>()?;
        }
        self.launch(&(0..self.names.len()).collect::<Vec<_>>())
    }

    fn connect(&self, client: usize) -> Result<Box<dyn ClientConnection + '_>, String> {
        let (name, node) = (format!("c{}", client + 1), client % self.names.len());
        self.router().tracer.start(&format!("{}-client", self.name), &name, 0);
        let consumer = lock(&self.consumers).entry(client).or_default().clone();
        Ok(Box::new(Client {
            cluster: self,
            name,
            node,
            home: node,
            left_at: Instant::now(),
            consumer,
            responder: self.names[node].as_str().into(),
        }))
    }

    fn stop(&mut self) -> Result<Vec<PathBuf>, String> {
        // An earlier failure has been reported.
        let last_steps = if self.health().is_ok() { self.await_steps() } else { Ok(()) };
        (0..self.names.len()).try_for_each(|node| self.crash(node))?;
        let mut router = self.router();
        router.is_stopped = true;
        router.tracer.end_all();
        self.network().has_delayed.notify_one();
        self.disks.iter().flatten().try_for_each(Disk::save)?;
        last_steps.map(|()| Vec::new())
    }

    /// As an ordinary node, a lockstep node either writes to `host`, or gives up because `init` lacks its fields.
    fn switch_protocol(&mut self) -> bool {
        let Some(network) = self.network.clone().filter(|_| self.offers_lockstep && !self.is_lockstep) else {
            return false;
        };
        let MessageRouter { is_host_wanted, has_served, .. } = *lock(&network.router);
        let has_given_up = !has_served && self.failure().is_some_and(|failure| failure.node.is_some());

        self.is_lockstep = is_host_wanted
            || has_given_up
                && real_time::is_spoken_by(&self.program, &self.names, &network.surroundings).unwrap_or(false);
        if self.is_lockstep {
            self.processes.fill_with(Mutex::default);
            lock(&self.consumers).clear();
        }
        self.is_lockstep
    }

    fn health(&self) -> Result<(), String> {
        self.router().health()
    }

    fn violated_invariant(&self) -> Option<crate::runner::ViolatedInvariant> {
        lock(&self.network().agreements).violation.clone()
    }

    /// Who asks for power losses expects the data to be on the disks.
    fn survives_total_crash(&self) -> bool {
        self.disks.is_some()
    }

    fn reads_lag(&self) -> bool {
        self.program.workload.id == "kafka"
    }

    fn messages(&self) -> Option<(u64, u64)> {
        let router = self.router();
        Some((router.client_messages, router.server_messages))
    }

    fn effects(&self, fault: Disruption) -> Option<u64> {
        let count = |is_hit: &dyn Fn(usize, &mut Option<ChildProcess>) -> bool| {
            (0..self.names.len()).filter(|&node| is_hit(node, &mut lock(&self.processes[node]).running)).count() as u64
        };
        Some(match fault {
            Disruption::Crash => count(&|_, process| process.is_none()),
            Disruption::PowerLoss => {
                count(&|node, process| process.is_none() && self.disk(node).is_some_and(Disk::was_written))
            }
            Disruption::Pause => count(&|_, process| process.as_mut().is_some_and(ChildProcess::is_stopped)),
            _ => self.router().disturbed,
        })
    }

    fn crash(&self, node: usize) -> Result<(), String> {
        self.kill(node, None);
        Ok(())
    }

    fn disk(&self, node: usize) -> Option<&Disk> {
        self.disks.as_ref()?.get(node)
    }

    fn failure(&self) -> Option<ClusterFailure> {
        self.network.as_ref()?.node_failure.get().cloned()
    }

    fn stall_syncs(&self, node: usize) -> Result<(), String> {
        self.disk(node).map(Disk::stall_syncs).ok_or_else(|| "the disks were not prepared".to_owned())
    }

    fn cut_power(&self, node: usize) -> Result<(), String> {
        self.kill(node, self.disk(node));
        Ok(())
    }

    fn restart(&self, node: usize) -> Result<(), String> {
        self.launch(&[node])
    }

    fn pause(&self, node: usize, is_paused: bool) -> Result<(), String> {
        if let Some(inbox) = &mut self.router().inboxes[node] {
            inbox.awake_since = (!is_paused).then(|| self.network().surroundings.clock.elapsed());
        }
        let process = lock(&self.processes[node]);
        let signal = if is_paused { ChildProcess::pause } else { ChildProcess::resume };
        process.running.as_ref().map_or(Ok(()), signal).map_err(|error| format!("{}: {error}", self.names[node]))
    }

    fn partition(&self, side: &[usize]) -> Result<(), String> {
        self.cut_links(&links_across(side, self.names.len()))
    }

    fn cut_links(&self, unheard: &[Vec<usize>]) -> Result<(), String> {
        self.disturb(|router| router.unheard = unheard.to_vec())
    }

    fn delay(&self, nodes: &[usize], longest: Duration) -> Result<(), String> {
        self.disturb(|router| router.delayed = (nodes.to_vec(), longest))
    }

    fn drop_messages(&self, nodes: &[usize], probability: f64) -> Result<(), String> {
        self.disturb(|router| router.lossy = (nodes.to_vec(), probability))
    }
}

struct Client<'a> {
    cluster: &'a MaelstromCluster,
    name: String,
    node: usize,
    /// The node at which it begins, and when it last moved on.
    home: usize,
    left_at: Instant,
    consumer: Arc<Mutex<Consumer>>,
    /// The process that has sent the last response.
    responder: Arc<str>,
}

impl Client<'_> {
    /// Sends one request of an operation, and waits for its response.
    fn ask(&mut self, call: &mut OperationCall<'_>, body: serde_json::Value) -> Result<RawResponse, CallError> {
        let (sender, pending) = mpsc::channel();
        let mut router = self.cluster.router();
        let message = router.request((&self.name, self.node), body, sender);
        let request = message.kind().to_owned();
        if call.events.is_empty() {
            call.events.push(router.tracer.event(&self.name, "invoke"));
        }
        let (event, sent) = router.tracer.send_event(&self.name, &message, call.attempt(self.node));
        call.events.push(event);
        router.route(message, sent);
        drop(router);
        let end = Instant::now() + call.timeout;
        let response = loop {
            let left = end.saturating_duration_since(Instant::now());
            match pending.recv_timeout(left.min(FAILURE_POLL)) {
                Ok(response) => break Ok(response),
                Err(_) if left <= FAILURE_POLL => break Err("timeout"),
                Err(_) if self.cluster.health().is_err() => break Err("the run has failed"),
                Err(_) => {}
            }
        };
        let mut router = self.cluster.router();
        router.clients.get_mut(&self.name).into_iter().for_each(|requests| requests.awaited.clear());
        let (message, sent) = response.map_err(|cause| CallError::Unknown(cause.to_owned()))?;
        call.events.push(router.tracer.receive_event(&message, &sent));
        self.responder = sent.process;
        let response = RawResponse { request, message };
        if self.cluster.clients_move {
            self.choose_node(&response);
        }
        Ok(response)
    }

    fn choose_node(&mut self, last: &RawResponse) {
        if last.is_unavailable() {
            self.node = (self.node + 1) % self.cluster.names.len();
            self.left_at = Instant::now();
        } else if self.left_at.elapsed() > TIME_AWAY {
            self.node = self.home;
        }
    }
}

impl ClientConnection for Client<'_> {
    fn call(&mut self, call: &mut OperationCall<'_>) -> Result<Value, CallError> {
        let (operation, workload) = (call.operation, self.cluster.program.workload.id);
        let result = if workload == "kafka" {
            let consumer = self.consumer.clone();
            lock(&consumer).perform(operation, &mut |body| self.ask(call, body)?.accepted())
        } else {
            let response = self.ask(call, requests::request(workload, operation));
            response.and_then(|response| requests::outcome(workload, operation, response))
        };
        if call.events.last().is_none_or(|event| event.name != "send") {
            let mut router = self.cluster.router();
            let kinds = if call.events.is_empty() { &["invoke", "complete"][..] } else { &["complete"] };
            call.events.extend(kinds.iter().map(|kind| router.tracer.event(&self.name, kind)));
        }
        result.map_err(|error| match error {
            CallError::Fatal(problem) => CallError::Fatal(format!("{}: {problem}", self.responder)),
            error => error,
        })
    }
}
