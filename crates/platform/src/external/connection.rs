//! The pipes to a model's process, and the supervision that ends it.
//!
//! A request blocks the thread that asks, because a thread in between would double the cost of each step. A watchdog ends the
//! wait by killing the process, which closes its pipes.

#![expect(clippy::disallowed_methods, reason = "a process that hangs is found by a clock and a thread that watches it")]

use super::ModelProgram;
use super::protocol::{Needs, Reply};
use crate::child::ChildProcess;
use causet_checkers::beginning;
use causet_checkers::budget::Stop;
use causet_checkers::verdict::CauseKind;
use causet_report::units::show_size;
use std::collections::{BTreeSet, VecDeque};
use std::io::{self, BufRead, BufReader, PipeReader, Read, Write};
use std::process::Stdio;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

const PERIOD: Duration = Duration::from_millis(20);
/// How long a model may take to report where it hangs, to finish a step after a limit, or to exit.
const GRACE: Duration = Duration::from_millis(300);
const MAX_REPLY_BYTES: u64 = 64 << 20;
const MAX_LINE_BYTES: u64 = 1000;
/// A model that logs each step would write millions of lines.
const MAX_FORWARDED_LINES: usize = 100;
const MAX_QUOTED_LINES: usize = 30;

/// Why a model gives no further answers.
#[derive(Clone, Debug)]
pub enum Failure {
    /// It has a bug. The message continues "the model …"; it is about one of these operations, by their ids.
    Error { message: String, operations: Vec<u32> },
    /// It needs more of each operation than it was given, so the check must begin again.
    Needs(Needs),
    /// A limit of the check was reached while it worked.
    Stopped,
    /// Its process uses too much memory; the text says how much.
    Memory(String),
}

impl Failure {
    pub(super) fn error(message: impl Into<String>) -> Self {
        Self::Error { message: message.into(), operations: Vec::new() }
    }
}

/// The limits of a model's process, and where its standard error goes.
pub struct Supervision {
    pub stop: Stop,
    pub max_bytes: u64,
    pub log: Box<dyn Fn(&str) + Send>,
}

/// What the watchdog and the thread that asks both see.
#[derive(Default)]
struct Watched {
    child: Option<ChildProcess>,
    /// Since when a reply is awaited.
    asked: Option<Instant>,
    is_interrupted: bool,
    /// Why the watchdog has ended the process.
    failure: Option<Failure>,
    /// The stop of the search that asks, which the limits of the check raise too.
    search: Stop,
}

pub(super) struct Connection {
    to: Box<dyn Write + Send>,
    from: Box<dyn BufRead + Send>,
    line: Vec<u8>,
    /// The paths of the fields that the model says it has read.
    pub(super) read_fields: std::collections::BTreeSet<String>,
    timeout: Duration,
    watched: Arc<Mutex<Watched>>,
    /// Returns the last lines of standard error.
    logger: Option<JoinHandle<VecDeque<String>>>,
}

fn lock(watched: &Mutex<Watched>) -> MutexGuard<'_, Watched> {
    watched.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Connection {
    pub(super) fn open(program: &ModelProgram, supervision: Supervision) -> Result<Self, Failure> {
        let Supervision { stop, max_bytes, log } = supervision;
        let mut connection = Self {
            to: Box::new(io::stdout()),
            from: Box::new(BufReader::new(io::stdin())),
            line: Vec::new(),
            read_fields: std::collections::BTreeSet::new(),
            timeout: program.timeout,
            watched: Arc::default(),
            logger: None,
        };
        if let Some(mut command) = program.to_command() {
            let name = command.get_program().to_string_lossy().into_owned();
            let fail = |error: io::Error| Failure::error(format!("can't be started: {name}: {error}"));
            let (errors, writer) = io::pipe().map_err(fail)?;
            command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(writer);
            let mut child = ChildProcess::spawn(&mut command).map_err(fail)?;
            let (Some(to), Some(from)) = child.take_pipes() else { unreachable!("both are pipes") };
            connection.to = Box::new(to);
            connection.from = Box::new(BufReader::new(from));
            connection.logger = Some(std::thread::spawn(move || forward(errors, &log)));
            lock(&connection.watched).child = Some(child);
        }
        let (watched, timeout) = (Arc::downgrade(&connection.watched), program.timeout);
        std::thread::spawn(move || watch(&watched, timeout, &stop, max_bytes));
        Ok(connection)
    }

    /// A flag for a search with this model. The limits of the check raise it.
    pub(super) fn new_stop(&self) -> Stop {
        let stop = Stop::new();
        lock(&self.watched).search = stop.clone();
        stop
    }

    pub(super) fn ask(&mut self, mut request: String) -> Result<Reply, Failure> {
        request.push('\n');
        self.line.clear();
        lock(&self.watched).asked = Some(Instant::now());
        // A model that has failed may have said why before it closed its input.
        let _ = self.to.write_all(request.as_bytes()).and_then(|()| self.to.flush());
        let read = self.from.by_ref().take(MAX_REPLY_BYTES).read_until(b'\n', &mut self.line);
        let is_interrupted = {
            let mut watched = lock(&self.watched);
            watched.asked = None;
            watched.is_interrupted
        };
        if read.is_err() || self.line.is_empty() {
            return Err(self.death());
        }
        let mut reply: Reply = serde_json::from_slice(&self.line).map_err(|error| {
            let line = beginning(String::from_utf8_lossy(&self.line).trim_end(), 200).to_owned();
            Failure::error(format!("printed {line:?}, which is not a reply ({error}); print to standard error instead"))
        })?;
        self.read_fields.extend(reply.read.take().into_iter().flatten());
        let operations = Vec::from_iter(reply.operation);
        match (&reply.error, reply.needs) {
            (Some(traceback), _) if is_interrupted => {
                Err(Failure::Error { message: format!("{}\n{traceback}", self.hang()), operations })
            }
            _ if is_interrupted => Err(Failure::error(self.hang())),
            (Some(error), _) => Err(Failure::Error { message: format!("failed: {error}"), operations }),
            (None, Some(needs)) if reply.version.is_none() => Err(Failure::Needs(needs)),
            (None, _) => Ok(reply),
        }
    }

    fn hang(&self) -> String {
        format!("did not answer within {:?}; --model-timeout allows more", self.timeout)
    }

    /// Why the model's output has ended.
    fn death(&mut self) -> Failure {
        let ended = self.end();
        let mut watched = lock(&self.watched);
        if let Some(failure) = watched.failure.take() {
            return failure;
        }
        let mut message = match ended {
            _ if watched.is_interrupted => self.hang(),
            Some(status) => format!("ended without an answer ({status})"),
            None => "closed its output without an answer".to_owned(),
        };
        let last_lines = self.logger.take_if(|logger| logger.is_finished()).and_then(|logger| logger.join().ok());
        last_lines.into_iter().flatten().for_each(|line| message.extend(["\n", &line]));
        Failure::error(message)
    }

    /// Lets the process exit, kills what is left of it, and waits for the rest of its standard error.
    fn end(&mut self) -> Option<std::process::ExitStatus> {
        self.to = Box::new(io::sink());
        let child = lock(&self.watched).child.take();
        let status = child.and_then(|mut child| within_grace(|| child.exit_status()));
        within_grace(|| self.logger.as_ref().is_none_or(JoinHandle::is_finished).then_some(()));
        status
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.end();
    }
}

fn within_grace<T>(mut poll: impl FnMut() -> Option<T>) -> Option<T> {
    let begin = Instant::now();
    loop {
        match poll() {
            None if begin.elapsed() < GRACE => std::thread::sleep(Duration::from_millis(1)),
            result => return result,
        }
    }
}

/// Passes on the first lines of standard error, each once because steps are repeated, and returns the last ones.
fn forward(errors: PipeReader, log: &dyn Fn(&str)) -> VecDeque<String> {
    let (mut errors, mut last) = (BufReader::new(errors), VecDeque::new());
    let mut shown = BTreeSet::new();
    loop {
        let mut bytes = Vec::new();
        if errors.by_ref().take(MAX_LINE_BYTES).read_until(b'\n', &mut bytes).unwrap_or(0) == 0 {
            break;
        }
        let line = String::from_utf8_lossy(&bytes).trim_end().to_owned();
        if shown.len() <= MAX_FORWARDED_LINES && shown.insert(line.clone()) {
            log(if shown.len() > MAX_FORWARDED_LINES { "further lines are not shown" } else { &line });
        }
        last.push_back(line);
        last.drain(..last.len().saturating_sub(MAX_QUOTED_LINES));
    }
    last
}

/// Watches a process for as long as its connection exists.
fn watch(watched: &Weak<Mutex<Watched>>, timeout: Duration, stop: &Stop, max_bytes: u64) {
    while let Some(shared) = watched.upgrade() {
        lock(&shared).inspect(timeout, stop.raised(), max_bytes);
        drop(shared);
        std::thread::sleep(PERIOD);
    }
}

impl Watched {
    fn inspect(&mut self, timeout: Duration, stopped: Option<CauseKind>, max_bytes: u64) {
        stopped.into_iter().for_each(|kind| self.search.raise(kind));
        let (Some(child), Some(waited)) = (&mut self.child, self.asked.map(|asked| asked.elapsed())) else { return };
        if resident_bytes(child.id()).is_some_and(|bytes| bytes > max_bytes) {
            self.failure = Some(Failure::Memory(show_size(max_bytes)));
        } else if stopped.is_some() && waited > GRACE {
            self.failure = Some(Failure::Stopped);
        } else if waited > timeout && !self.is_interrupted {
            // Python answers this signal with its traceback.
            self.is_interrupted = true;
            let _ = child.interrupt();
        }
        // What an ended process has started may still hold its pipes.
        let has_ended = waited > GRACE && child.exit_status().is_some();
        if self.failure.is_some() || has_ended || waited > timeout.saturating_add(4 * GRACE) {
            child.kill();
        }
    }
}

/// The memory that a process uses, where the system tells.
fn resident_bytes(process: u32) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let kibibytes = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?.split_whitespace().next()?;
    Some(kibibytes.parse::<u64>().ok()? * 1024)
}
