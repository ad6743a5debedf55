//! Clients that are programs of the user's: a Python file, or a command that speaks the protocol in
//! `docs/reference/cluster-files.md`.
//!
//! A process has one connection at a time. It is used again for the next one, unless it has missed a deadline.

use super::commands::{environment, shell};
use super::file::ClusterFile;
use super::network::node_name;
use crate::addresses::address;
use crate::runner::workloads::Contention;
use crate::runner::{CallError, ClientConnection, OperationCall, OperationSource, last_words, lock};
use causet_checkers::history::Value;
use causet_checkers::{Promised, beginning};
use causet_formats::{json_text, json_value};
use causet_platform::child::ChildProcess;
use causet_platform::external::{ModelProgram, python_command};
use causet_systems::node::{ClientOperation, Random};
use serde::Deserialize;
use serde_json::{Value as Json, json};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::PathBuf;
use std::process::{ChildStdin, Command, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::Duration;

const PYTHON_RUNNER: &str = include_str!("client.py");
const VERSION: u32 = 1;
const MAX_REPLY_BYTES: u64 = 64 << 20;
const MAX_QUOTED_CHARACTERS: usize = 100;

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "lowercase", deny_unknown_fields)]
enum Reply {
    Ok {
        #[serde(default)]
        output: Json,
        server: Option<String>,
        promise: Option<String>,
    },
    Fail {
        server: Option<String>,
        error: Option<String>,
        promise: Option<String>,
    },
    Info {
        server: Option<String>,
        error: Option<String>,
        promise: Option<String>,
    },
}

/// What a client says about itself in reply to `hello`.
#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub(super) struct Declaration {
    /// The operations that it has, unless it has all.
    pub functions: Option<Vec<String>>,
    pub workload: Option<String>,
    pub generates: bool,
    pub model: Option<String>,
    pub model_options: BTreeMap<String, Json>,
    pub properties: Vec<String>,
    pub reads: Vec<String>,
    prepares: bool,
    /// Whether an operation may go to another node than that of `connect`; by default it may.
    routes: Option<bool>,
}

pub(super) struct ClientProgram {
    source: ClientSource,
    folder: PathBuf,
    nodes: usize,
    pub start_timeout: Duration,
    /// For standard error. Without it, that is the one of this process.
    pub log: Option<PathBuf>,
    /// Whether the run has the operations that it generates. Only those are prepared.
    pub has_own_operations: AtomicBool,
    idle: Mutex<Vec<ClientProcess>>,
}

enum ClientSource {
    Python(PathBuf),
    Shell(String),
}

pub(super) struct ClientProcess {
    pub declared: Declaration,
    /// The server that the last reply has named.
    server: Option<String>,
    /// What it has promised for its operation.
    promise: Option<String>,
    input: ChildStdin,
    lines: Receiver<Vec<u8>>,
    /// Whether each request has had its reply.
    is_in_step: bool,
    _process: ChildProcess,
}

impl ClientProgram {
    pub(super) fn of(file: &ClusterFile) -> Self {
        let source = match &file.client.file {
            Some(path) => ClientSource::Python(path.clone()),
            None => ClientSource::Shell(file.client.command.clone().unwrap_or_default()),
        };
        let (folder, nodes, start_timeout) = (file.folder.clone(), file.nodes, file.start_timeout);
        Self {
            source,
            folder,
            nodes,
            start_timeout,
            log: None,
            has_own_operations: AtomicBool::new(false),
            idle: Mutex::default(),
        }
    }

    /// The id of a model, or the path of its file.
    pub(super) fn located_model(&self, model: String) -> String {
        if ModelProgram::is_python(&model) { self.folder.join(model).display().to_string() } else { model }
    }

    fn node_called(&self, server: &str) -> Result<usize, CallError> {
        let found = (0..self.nodes).find(|node| node_name(*node) == server || address(*node).to_string() == server);
        found.ok_or_else(|| {
            CallError::Fatal(format!(
                "the client says that {server:?} answered; expected the name or the address of a node"
            ))
        })
    }

    fn command(&self) -> io::Result<Command> {
        let mut command = match &self.source {
            ClientSource::Python(path) => python_command(PYTHON_RUNNER, path),
            ClientSource::Shell(script) => shell(script),
        };
        environment(&mut command, &self.folder).stdin(Stdio::piped()).stdout(Stdio::piped());
        if let Some(log) = &self.log {
            command.stderr(File::options().create(true).append(true).open(log)?);
        }
        Ok(command)
    }

    pub(super) fn spawn(&self) -> Result<ClientProcess, String> {
        let process = self.command().and_then(|mut command| {
            let name = command.get_program().display().to_string();
            ChildProcess::spawn(&mut command).map_err(|error| io::Error::other(format!("{name}: {error}")))
        });
        let mut process = process.map_err(|error| format!("the client can't be started: {error}"))?;
        let (Some(input), Some(output)) = process.take_pipes() else { unreachable!("both are pipes") };
        let (tell, lines) = mpsc::sync_channel(1);
        std::thread::spawn(move || {
            let (mut output, mut line) = (BufReader::new(output), Vec::new());
            while output.by_ref().take(MAX_REPLY_BYTES).read_until(b'\n', &mut line).is_ok_and(|length| length > 0)
                && tell.send(std::mem::take(&mut line)).is_ok()
            {}
        });
        let mut process = ClientProcess {
            declared: Declaration::default(),
            server: None,
            promise: None,
            input,
            lines,
            is_in_step: true,
            _process: process,
        };
        let greeting =
            process.ask(&json!({"type": "hello", "version": VERSION}), self.start_timeout).map_err(|error| {
                let words = self.log.as_deref().map(|log| format!(": {}", last_words(log))).unwrap_or_default();
                format!("the client did not start: {}{words}", message(error))
            })?;
        if greeting.is_object() {
            let declared = serde_json::from_value(greeting);
            process.declared = declared.map_err(|error| format!("what the client declares has an {error}"))?;
        }
        Ok(process)
    }

    pub(super) fn connect(&self, node: usize, timeout: Duration) -> Result<ProgramConnection<'_>, String> {
        let idle = lock(&self.idle).pop();
        let mut process = idle.map_or_else(|| self.spawn(), Ok)?;
        let about = |node: usize| json!({"name": node_name(node), "ip": address(node).to_string()});
        let nodes: Vec<Json> = (0..self.nodes).map(about).collect();
        let connected = process.ask(&json!({"type": "connect", "node": about(node), "nodes": nodes}), timeout);
        let connection = ProgramConnection { program: self, process: Some(process), node };
        connected.map(|_| connection).map_err(|error| format!("{}: {}", node_name(node), message(error)))
    }

    pub(super) fn end_processes(&self) {
        lock(&self.idle).clear();
    }
}

impl ClientProcess {
    pub(super) fn ask(&mut self, request: &Json, timeout: Duration) -> Result<Json, CallError> {
        self.is_in_step = false;
        self.server = None;
        self.promise = None;
        // A process that has ended may have said why.
        let _ = self.input.write_all(format!("{request}\n").as_bytes());
        let line = self.lines.recv_timeout(timeout).map_err(|error| match error {
            RecvTimeoutError::Timeout => CallError::Unknown(format!("no response within {timeout:?}")),
            RecvTimeoutError::Disconnected => CallError::Unknown("its process has ended".to_owned()),
        })?;
        let reply: Reply = serde_json::from_slice(&line).map_err(|error| {
            let line = beginning(String::from_utf8_lossy(&line).trim_end(), MAX_QUOTED_CHARACTERS).to_owned();
            CallError::Fatal(format!(
                "the client printed {line:?}, which is not a reply ({error}); log to standard error"
            ))
        })?;
        self.is_in_step = true;
        let reason = |error: Option<String>| error.unwrap_or_else(|| "the client gave no reason".to_owned());
        let (Reply::Ok { server, promise, .. }
        | Reply::Fail { server, promise, .. }
        | Reply::Info { server, promise, .. }) = &reply;
        self.server.clone_from(server);
        self.promise.clone_from(promise);
        match reply {
            Reply::Ok { output, .. } => Ok(output),
            Reply::Fail { error, .. } => Err(CallError::Failed(reason(error))),
            Reply::Info { error, .. } => Err(CallError::Unknown(reason(error))),
        }
    }
}

pub(super) fn message(error: CallError) -> String {
    let (CallError::Failed(text) | CallError::Disconnected(text) | CallError::Unknown(text) | CallError::Fatal(text)) =
        error;
    text
}

pub(super) struct ProgramConnection<'a> {
    program: &'a ClientProgram,
    process: Option<ClientProcess>,
    node: usize,
}

impl ClientConnection for ProgramConnection<'_> {
    fn call(&mut self, call: &mut OperationCall<'_>) -> Result<Value, CallError> {
        let process = self.process.as_mut().expect("it is taken only in the end");
        let mut request = request_for("invoke", call.operation);
        request["traceparent"] = String::from_utf8_lossy(&call.attempt(self.node).format()).into();
        let output = process.ask(&request, call.timeout);

        let server = process.server.as_deref().map(|server| self.program.node_called(server)).transpose()?;
        if server.is_some() || self.program.nodes > 1 && process.declared.routes != Some(false) {
            call.routed_to(server);
        }
        if let Some(promise) = process.promise.take() {
            Promised::parse(&promise).map_err(|error| CallError::Fatal(format!("the client's promise: {error}")))?;
            call.promise = Some(promise);
        }
        value_of(&output?)
    }

    fn complete_input(&mut self, operation: &mut ClientOperation, timeout: Duration) -> Result<(), CallError> {
        let process = self.process.as_mut().expect("it is taken only in the end");
        if !process.declared.prepares || !self.program.has_own_operations.load(Ordering::Relaxed) {
            return Ok(());
        }

        match process.ask(&request_for("prepare", operation), timeout) {
            // It talks to no server, so this is a mistake, and would leave a kind of operations untested.
            Err(CallError::Unknown(error)) if process.is_in_step => {
                Err(CallError::Fatal(format!("the client's `prepare`: {error}")))
            }
            input => value_of(&input?).map(|input| operation.input = input),
        }
    }
}

fn request_for(kind: &str, operation: &ClientOperation) -> Json {
    let json = |value: &Value| serde_json::from_str::<Json>(&json_text(value)).unwrap_or_default();
    json!({"type": kind, "f": operation.function, "key": operation.key.as_ref().map(json), "input": json(&operation.input)})
}

fn value_of(output: &Json) -> Result<Value, CallError> {
    json_value(&output.to_string()).ok_or_else(|| CallError::Fatal("the client's output is nested too deeply".into()))
}

impl Drop for ProgramConnection<'_> {
    fn drop(&mut self) {
        if let Some(process) = self.process.take().filter(|process| process.is_in_step) {
            lock(&self.program.idle).push(process);
        }
    }
}

/// The part of a workload that a client has.
pub(super) struct PartialWorkload {
    pub whole: Box<dyn OperationSource>,
    /// The workload must draw at least one of them.
    pub functions: Vec<String>,
}

impl PartialWorkload {
    fn has(&self, operation: &ClientOperation) -> bool {
        self.functions.iter().any(|function| *function == operation.function)
    }
}

impl OperationSource for PartialWorkload {
    fn next(&mut self, client: usize, random: &mut Random) -> ClientOperation {
        loop {
            let operation = self.whole.next(client, random);
            if self.has(&operation) {
                return operation;
            }
        }
    }

    fn read_after(&self, write: &ClientOperation) -> Option<ClientOperation> {
        self.whole.read_after(write).filter(|read| self.has(read))
    }

    fn final_reads(&self) -> Vec<ClientOperation> {
        self.whole.final_reads()
    }

    fn converges(&self) -> bool {
        self.whole.converges()
    }

    fn write_functions(&self) -> Vec<&'static str> {
        let mut functions = self.whole.write_functions();
        functions.retain(|function| self.functions.iter().any(|own| own == function));
        functions
    }

    fn write_only_with(&mut self, function: Option<&'static str>) {
        self.whole.write_only_with(function);
    }

    fn response(
        &mut self,
        client: usize,
        operation: &ClientOperation,
        result: Result<Value, CallError>,
    ) -> Result<Value, CallError> {
        self.whole.response(client, operation, result)
    }

    fn bears_surges(&self) -> bool {
        self.whole.bears_surges()
    }

    fn contend(&mut self, contention: Contention) {
        self.whole.contend(contention);
    }

    fn note_read(&mut self, read: &ClientOperation, output: &Value) {
        self.whole.note_read(read, output);
    }
}
