//! The processes of the nodes, their pipes, and their clients.

use super::message::{Message, excerpt};
use super::network::{ADMIN, Inbox, MessageRouter};
use super::tracing::Sent;
use super::{Topology, requests};
use crate::harness::workloads::StandardWorkload;
use crate::harness::{CallError, ChildProcess, ClientConnection, ClusterUnderTest, OperationCall, Surroundings, lock};
use causet_checkers::history::Value;
use serde_json::json;
use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{ChildStdin, ChildStdout, Command, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{self, Receiver};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// How long a node may take to answer `init` or `topology`.
const SETUP_TIMEOUT: Duration = Duration::from_secs(20);
const POLL: Duration = Duration::from_millis(20);
const MAX_LINE_BYTES: u64 = 64 << 20;

/// A program, and how its nodes are connected.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct NodeProgram {
    /// The executable.
    pub path: PathBuf,
    /// Its arguments.
    pub arguments: Vec<OsString>,
    /// The workload whose requests it answers.
    pub workload: &'static StandardWorkload,
    /// The number of nodes.
    pub nodes: usize,
    /// The mean time that a message between two nodes takes.
    pub latency: Duration,
    /// The neighbors in the workload `broadcast`.
    pub topology: Topology,
}

impl NodeProgram {
    /// Three nodes of a program without arguments.
    pub fn new(path: PathBuf, workload: &'static StandardWorkload) -> Self {
        Self { path, arguments: Vec::new(), workload, nodes: 3, latency: Duration::ZERO, topology: Topology::Grid }
    }
}

/// What the threads of a cluster share.
struct Network {
    router: Mutex<MessageRouter>,
    /// Wakes the thread that delivers delayed messages.
    has_delayed: Condvar,
    surroundings: Surroundings,
}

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
}

type PendingResponse = Receiver<(Message, Sent)>;

impl MaelstromCluster {
    /// A cluster that has not been started.
    pub fn new(program: NodeProgram) -> Self {
        let names: Vec<String> = (1..=program.nodes).map(|number| format!("n{number}")).collect();
        // Of `python3 raft.py`, the script says more.
        let script = program.arguments.iter().map(Path::new).find(|argument| argument.is_file());
        let stem = script.unwrap_or(&program.path).file_stem();
        let name = stem.map_or_else(|| "node".to_owned(), |stem| stem.to_string_lossy().into_owned());
        Self { program, name, processes: names.iter().map(|_| Mutex::default()).collect(), names, network: None }
    }

    fn network(&self) -> &Arc<Network> {
        self.network.as_ref().expect("the cluster has been started")
    }

    fn router(&self) -> MutexGuard<'_, MessageRouter> {
        lock(&self.network().router)
    }

    fn log(&self, node: usize) -> PathBuf {
        self.network().surroundings.folder.join(format!("{}.log", self.names[node]))
    }

    fn spawn(&self, node: usize) -> io::Result<ChildProcess> {
        let data = self.network().surroundings.folder.join(&self.names[node]);
        fs::create_dir_all(&data)?;
        let log = File::options().create(true).append(true).open(self.log(node))?;
        // As in Maelstrom, a bare name means the file in the working folder, if there is one.
        let path = &self.program.path;
        let mut command = Command::new(if path.is_file() { Path::new(".").join(path) } else { path.clone() });
        command.args(&self.program.arguments).env("CAUSET_DATA", std::path::absolute(data)?);
        ChildProcess::spawn(command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(log))
    }

    /// Starts nodes, and returns when they have answered `init` and `topology`.
    fn launch(&self, nodes: &[usize]) -> Result<(), String> {
        // No message may pass until each of these nodes has `init` first in its queue.
        let mut router = self.router();
        let mut pending = Vec::new();
        for &node in nodes {
            let mut child = self.spawn(node).map_err(|error| format!("{}: {error}", self.program.path.display()))?;
            let (Some(input), Some(output)) = child.take_pipes() else { unreachable!("both are pipes") };
            let mut process = lock(&self.processes[node]);
            let incarnation = process.starts;
            *process = NodeProcess { running: Some(child), starts: incarnation + 1 };
            let (lines, queued) = mpsc::channel();
            let waiting_bytes = Arc::new(AtomicUsize::new(0));
            let (network, name, counter) = (self.network().clone(), self.names[node].clone(), waiting_bytes.clone());
            let log = self.log(node);
            std::thread::spawn(move || write_input(input, &queued, &counter));
            std::thread::spawn(move || network.read_output(output, (node, incarnation), &name, &log));
            router.inboxes[node] = Some(Inbox { lines, waiting_bytes, incarnation, is_restarting: incarnation > 0 });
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

    /// Gives a request its id, and prepares for its response.
    fn request(
        &self,
        router: &mut MessageRouter,
        (client, node): (&str, usize),
        mut body: serde_json::Value,
    ) -> (Message, PendingResponse) {
        router.tracer.start(&format!("{}-client", self.name()), client, 0);
        router.last_request += 1;
        body["msg_id"] = router.last_request.into();
        let (sender, response) = mpsc::channel();
        router.awaited.insert((client.to_owned(), router.last_request), sender);
        (Message::new(client, &self.names[node], body), response)
    }

    fn administer(&self, router: &mut MessageRouter, node: usize, body: serde_json::Value) -> PendingResponse {
        let (request, response) = self.request(router, (ADMIN, node), body);
        let sent = router.tracer.send(ADMIN, &request);
        router.deliver(request, sent);
        response
    }

    fn await_setup(&self, node: usize, kind: &str, response: &PendingResponse) -> Result<(), String> {
        let (name, begin) = (&self.names[node], Instant::now());
        while begin.elapsed() < SETUP_TIMEOUT {
            if let Ok((message, sent)) = response.recv_timeout(POLL) {
                self.router().tracer.receive(&message, &sent);
                return match message.kind() == format!("{kind}_ok") {
                    true => Ok(()),
                    false => Err(format!("{name} answered `{kind}` with {}", excerpt(&message.line))),
                };
            }
            self.health()?;
            if self.network().surroundings.stop.raised().is_some() {
                return Err(format!("stopped before {name} had answered `{kind}`"));
            }
        }
        let log = self.log(node);
        Err(format!(
            "{name} did not answer `{kind}` within {SETUP_TIMEOUT:?}; does it flush its output? See {}",
            log.display()
        ))
    }
}

fn write_input(mut input: ChildStdin, lines: &Receiver<String>, waiting_bytes: &AtomicUsize) {
    for mut line in lines {
        waiting_bytes.fetch_sub(line.len(), Ordering::Relaxed);
        line.push('\n');
        if input.write_all(line.as_bytes()).is_err() {
            return;
        }
    }
}

impl Network {
    /// Routes the messages of one incarnation of a node.
    fn read_output(&self, output: ChildStdout, (node, incarnation): (usize, u64), name: &str, log: &Path) {
        let mut output = BufReader::new(output);
        let mut bytes = Vec::new();
        for number in 1_u64.. {
            bytes.clear();
            let length = output.by_ref().take(MAX_LINE_BYTES).read_until(b'\n', &mut bytes).unwrap_or(0);
            let line = String::from_utf8_lossy(&bytes);
            let message = match line.trim() {
                _ if length == 0 => Err(format!("{name} has ended{}; see {}", last_words(log), log.display())),
                _ if length as u64 == MAX_LINE_BYTES => Err(format!("line {number} of {name} is longer than 64 MiB")),
                "" => continue,
                line => Message::parse(line).map_err(|problem| {
                    let line = excerpt(line);
                    format!("line {number} of {name} is no message, {problem}: {line} (logs belong on standard error)")
                }),
            };
            let mut router = lock(&self.router);
            if !router.is_running(node, incarnation) {
                return;
            }
            match message.map(|message| router.send(node, message)) {
                Ok(true) => self.has_delayed.notify_one(),
                Ok(false) => {}
                Err(problem) => {
                    router.failure.get_or_insert(problem);
                    return;
                }
            }
        }
    }

    fn deliver_delayed(&self) {
        let mut router = lock(&self.router);
        while !router.is_stopped {
            let wait = router.deliver_due().unwrap_or(Duration::from_secs(1));
            router = self.has_delayed.wait_timeout(router, wait).unwrap_or_else(PoisonError::into_inner).0;
        }
    }
}

/// The last line of a log, as a part of a sentence.
fn last_words(log: &Path) -> String {
    let mut tail = Vec::new();
    let _ = File::open(log).and_then(|mut file| {
        let start = file.metadata()?.len().saturating_sub(4096);
        io::Seek::seek(&mut file, io::SeekFrom::Start(start))?;
        file.take(4096).read_to_end(&mut tail)
    });
    let tail = String::from_utf8_lossy(&tail);
    let line = tail.lines().rfind(|line| !line.trim().is_empty());
    line.map(|line| format!(" after it logged \"{}\"", excerpt(line.trim()))).unwrap_or_default()
}

impl ClusterUnderTest for MaelstromCluster {
    fn name(&self) -> String {
        self.name.clone()
    }

    fn nodes(&self) -> Vec<String> {
        self.names.clone()
    }

    fn start(&mut self, surroundings: &Surroundings) -> Result<(), String> {
        let router = Mutex::new(MessageRouter::new(self.nodes(), self.program.latency, surroundings));
        let network = Arc::new(Network { router, has_delayed: Condvar::new(), surroundings: surroundings.clone() });
        self.network = Some(network.clone());
        std::thread::spawn(move || network.deliver_delayed());
        self.launch(&(0..self.names.len()).collect::<Vec<_>>())
    }

    fn connect(&self, client: usize) -> Result<Box<dyn ClientConnection + '_>, String> {
        Ok(Box::new(Client { cluster: self, name: format!("c{}", client + 1), node: client % self.names.len() }))
    }

    fn stop(&mut self) -> Result<Vec<PathBuf>, String> {
        (0..self.names.len()).try_for_each(|node| self.crash(node))?;
        let mut router = self.router();
        router.is_stopped = true;
        router.tracer.end_all();
        self.network().has_delayed.notify_one();
        Ok(Vec::new())
    }

    fn health(&self) -> Result<(), String> {
        self.router().failure.clone().map_or(Ok(()), Err)
    }

    fn crash(&self, node: usize) -> Result<(), String> {
        let mut router = self.router();
        // Killed first, so that the node never sees the end of its input.
        lock(&self.processes[node]).running = None;
        router.inboxes[node] = None;
        router.tracer.end(&self.names[node]);
        Ok(())
    }

    fn restart(&self, node: usize) -> Result<(), String> {
        self.launch(&[node])
    }

    fn pause(&self, node: usize, is_paused: bool) -> Result<(), String> {
        let process = lock(&self.processes[node]);
        let signal = if is_paused { ChildProcess::pause } else { ChildProcess::resume };
        process.running.as_ref().map_or(Ok(()), signal).map_err(|error| format!("{}: {error}", self.names[node]))
    }

    fn partition(&self, side: &[usize]) -> Result<(), String> {
        self.router().cut_off = side.to_vec();
        Ok(())
    }

    fn delay(&self, nodes: &[usize], longest: Duration) -> Result<(), String> {
        self.router().delayed = (nodes.to_vec(), longest);
        Ok(())
    }
}

struct Client<'a> {
    cluster: &'a MaelstromCluster,
    name: String,
    node: usize,
}

impl ClientConnection for Client<'_> {
    fn call(&mut self, call: &mut OperationCall<'_>) -> Result<Value, CallError> {
        let (cluster, workload) = (self.cluster, self.cluster.program.workload.id);
        let body = requests::request(workload, call.operation);
        let mut router = cluster.router();
        let (request, response) = cluster.request(&mut router, (&self.name, self.node), body);
        let awaited = (self.name.clone(), router.last_request);
        call.events.push(router.tracer.event(&self.name, "invoke"));
        let (event, sent) = router.tracer.send_event(&self.name, &request, call.attempt(self.node));
        call.events.push(event);
        router.deliver(request, sent);
        drop(router);
        let response = response.recv_timeout(call.timeout);
        let mut router = cluster.router();
        router.awaited.remove(&awaited);
        let hint = if router.misaddressed.remove(&self.name) { "; a reply lacked a valid `in_reply_to`" } else { "" };
        let Ok((response, sent)) = response else { return Err(CallError::Unknown(format!("timeout{hint}"))) };
        call.events.push(router.tracer.receive_event(&response, &sent));
        call.events.push(router.tracer.event(&self.name, "complete"));
        drop(router);
        requests::outcome(workload, call.operation, &response.body).map_err(|error| match error {
            CallError::Fatal(problem) => CallError::Fatal(format!("{}: {problem}", sent.process)),
            error => error,
        })
    }
}
