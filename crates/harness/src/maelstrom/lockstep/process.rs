//! The process of a node, which performs one step at a time.
//!
//! The caller uses the pipes directly, because a simulation waits for every step. A watchdog thread ends a wait that takes
//! too long, by killing the process.

use super::protocol::{HostRequest, MAX_STEP_BYTES, Output};
use crate::maelstrom::message::excerpt;
use crate::maelstrom::step::{STEP_TIMEOUT, StepError};
use crate::runner::lock;
use causet_checkers::budget::Stop;
use causet_platform::child::ChildProcess;
use std::collections::VecDeque;
use std::io::{self, BufRead, BufReader, PipeReader, Read, Write};
use std::process::{ChildStdin, ChildStdout, Command, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::sync::{Arc, Mutex, Weak};
use std::time::{Duration, Instant};

const WATCHDOG_INTERVAL: Duration = Duration::from_millis(50);
/// How long standard error may stay open after the process was killed.
const LOG_TIMEOUT: Duration = Duration::from_secs(1);
/// Only the end of a longer log is kept.
const MAX_LOG_BYTES: usize = 4 << 20;

/// What a node has written in a step, up to its `done`.
#[derive(Default)]
pub(super) struct StepOutput {
    pub text: String,
    pub outputs: Vec<Output>,
}

pub(super) struct StepPipes {
    /// `None` once it is closed.
    input: Option<ChildStdin>,
    output: BufReader<ChildStdout>,
    has_answered_init: bool,
    has_used_host: bool,
}

impl StepPipes {
    pub(super) fn new(input: ChildStdin, output: ChildStdout) -> Self {
        Self { input: Some(input), output: BufReader::new(output), has_answered_init: false, has_used_host: false }
    }

    fn write(&mut self, line: &str) {
        if let Some(input) = &mut self.input {
            // If the node has exited, what it wrote before says more than the broken pipe.
            let _ = input.write_all(line.as_bytes());
        }
    }

    pub(super) fn step(&mut self, line: &str) -> Result<StepOutput, StepError> {
        self.write(line);

        let mut step = StepOutput::default();
        while !matches!(step.outputs.last(), Some(Output::ToHost(HostRequest::Done { .. }))) {
            let output = self.read(&mut step.text)?;
            self.has_answered_init |= matches!(output, Output::ToHost(HostRequest::InitOk { .. }));
            self.has_used_host |= !output.is_ordinary();
            step.outputs.push(output);
        }

        match String::from_utf8_lossy(self.output.buffer()).trim() {
            "" => Ok(step),
            rest => Err(StepError::Protocol(format!("wrote more after `done`: {}", excerpt(rest)))),
        }
    }

    /// Reads the next message, and adds its line to the text of the step.
    fn read(&mut self, text: &mut String) -> Result<Output, StepError> {
        loop {
            let (start, room) = (text.len(), MAX_STEP_BYTES - text.len());
            match self.output.by_ref().take(room as u64).read_line(text) {
                Ok(length) if length == room => {
                    return Err(StepError::Protocol("wrote 16 MiB without `done`".to_owned()));
                }
                Ok(0) => return Err(StepError::Exited),
                Ok(_) if text[start..].trim().is_empty() => text.truncate(start),
                Ok(_) => return Output::parse(text[start..].trim()).map_err(StepError::Protocol),
                Err(error) => return Err(StepError::Protocol(format!("wrote a line that can't be read: {error}"))),
            }
        }
    }
}

/// What the watchdog sees.
struct Watched {
    child: ChildProcess,
    deadline: Option<Instant>,
    was_killed: bool,
}

/// A running node. Dropping it kills the process and its descendants.
pub(super) struct SteppedProcess {
    watched: Arc<Mutex<Watched>>,
    pipes: StepPipes,
    /// Delivers the standard error when it is closed.
    log: Receiver<Vec<u8>>,
}

impl SteppedProcess {
    pub(super) fn start(mut command: Command, stop: &Stop) -> io::Result<Self> {
        let (errors, writer) = io::pipe()?;
        let mut child = ChildProcess::spawn(command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(writer))?;
        let (Some(input), Some(output)) = child.take_pipes() else { unreachable!("both are pipes") };

        let watched = Arc::new(Mutex::new(Watched { child, deadline: None, was_killed: false }));
        let (weak, stop) = (Arc::downgrade(&watched), stop.clone());
        std::thread::Builder::new().spawn(move || watch(&weak, &stop))?;
        let (sender, log) = mpsc::channel();
        std::thread::Builder::new().spawn(move || sender.send(read_tail(errors)))?;

        Ok(Self { watched, pipes: StepPipes::new(input, output), log })
    }

    pub(super) fn step(&mut self, line: &str) -> Result<StepOutput, StepError> {
        self.allow(STEP_TIMEOUT);
        let step = self.pipes.step(line);

        let mut watched = lock(&self.watched);
        watched.deadline = None;
        if watched.was_killed { Err(StepError::TimedOut) } else { step }
    }

    /// Whether the node uses its host if this `init` is its whole input.
    pub(super) fn uses_host(mut self, init: &str) -> bool {
        self.allow(STEP_TIMEOUT);
        self.pipes.write(init);
        self.pipes.input = None;

        let mut text = String::new();
        std::iter::from_fn(|| self.pipes.read(&mut text).ok()).any(|output| !output.is_ordinary())
    }

    /// Whether the node has answered `init` without knowing of its host.
    pub(super) fn is_ordinary(&self) -> bool {
        self.pipes.has_answered_init && !self.pipes.has_used_host
    }

    fn allow(&self, time: Duration) {
        lock(&self.watched).deadline = Some(Instant::now() + time);
    }

    /// Kills the process, and returns its standard error.
    pub(super) fn into_log(self) -> String {
        lock(&self.watched).child.kill();
        String::from_utf8_lossy(&self.log.recv_timeout(LOG_TIMEOUT).unwrap_or_default()).into_owned()
    }
}

fn watch(watched: &Weak<Mutex<Watched>>, stop: &Stop) {
    loop {
        std::thread::sleep(WATCHDOG_INTERVAL);
        let Some(watched) = watched.upgrade() else { return };
        let mut watched = lock(&watched);
        if stop.raised().is_some() || watched.deadline.is_some_and(|deadline| Instant::now() > deadline) {
            watched.was_killed = true;
            return watched.child.kill();
        }
    }
}

fn read_tail(mut errors: PipeReader) -> Vec<u8> {
    let mut tail = VecDeque::<u8>::new();
    let mut chunk = [0; 8192];
    while let Ok(length @ 1..) = errors.read(&mut chunk) {
        tail.extend(&chunk[..length]);
        tail.drain(..tail.len().saturating_sub(MAX_LOG_BYTES));
    }
    tail.into()
}
