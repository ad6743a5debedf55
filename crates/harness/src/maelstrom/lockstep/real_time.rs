//! The host of a node in `causet run`, with real timers and a synced file. To the router, the two are an ordinary node.

use super::process::{StepPipes, SteppedProcess};
use super::protocol::{self, Delay, HostRequest, Output, Persist};
use super::reports::Reported;
use crate::maelstrom::NodeProgram;
use crate::maelstrom::agreements::Agreed;
use crate::maelstrom::message::{Message, excerpt};
use crate::maelstrom::network::ADMIN;
use crate::maelstrom::pipes::Network;
use crate::maelstrom::step::{OpenStep, StepError};
use crate::runner::{RunClock, Surroundings, lock};
use serde_json::{Value as Json, json};
use std::collections::{BTreeMap, VecDeque};
use std::fs::{self, File};
use std::io::{self, PipeWriter, Write};
use std::path::PathBuf;
use std::process::{ChildStdin, ChildStdout};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::Duration;

/// Whether a program that has failed to start as an ordinary node speaks the protocol. It gets the offer only then, since an
/// ordinary node may reject unknown fields. A spare process gets it, so that the logs of the failure remain.
pub(in crate::maelstrom) fn is_spoken_by(
    program: &NodeProgram,
    nodes: &[String],
    run: &Surroundings,
) -> io::Result<bool> {
    let data = std::path::absolute(run.folder.join("probe"))?;
    fs::create_dir_all(&data)?;
    let mut command = program.command();
    command.env("CAUSET_DATA", &data);

    let body = json!({"type": "init", "msg_id": 1, "node_id": nodes[0], "node_ids": nodes});
    let init = Message::new(ADMIN, &nodes[0], protocol::init(body, 1, Vec::new()));
    let line = protocol::input_line(&init.line, Duration::ZERO);
    let is_spoken = SteppedProcess::start(command, &run.stop).map(|process| process.uses_host(&line));

    // What is left of the folder does no harm.
    let _ = fs::remove_dir_all(data);
    is_spoken
}

/// The host of one incarnation.
pub(in crate::maelstrom) struct RealTimeHost {
    pub node: String,
    pub index: usize,
    pub incarnation: u64,
    pub network: Arc<Network>,
    pub log: PathBuf,
    pub seed: u32,
    /// The file of the node's writes, one per line.
    pub records: PathBuf,
    pub clock: RunClock,
    /// The lines from the router, of which `init` is the first, and their size.
    pub inbox: Receiver<String>,
    pub waiting_bytes: Arc<AtomicUsize>,
    pub to_router: PipeWriter,
}

#[derive(Default)]
struct Timers {
    /// By name and key.
    deadlines: BTreeMap<(String, i64), Duration>,
    /// Whether the last input was a timer. Due timers and messages take turns, so that neither starves the other.
    had_turn: bool,
}

impl RealTimeHost {
    /// Serves the node until it ends.
    pub(in crate::maelstrom) fn serve(&mut self, input: ChildStdin, output: ChildStdout) -> Result<(), String> {
        let path = self.records.display().to_string();
        let in_file = |error: io::Error| format!("{path}: {error}");
        let (mut file, records) = self.recover().map_err(in_file)?;
        let mut pipes = StepPipes::new(input, output);
        let mut timers = Timers::default();

        let Some(init) = self.next_input(&mut timers) else { return Ok(()) };
        let init = Message::new(ADMIN, &self.node, protocol::init(init.body, self.seed, records));
        let mut ready = VecDeque::from([init.clone()]);

        while let Some(message) = ready.pop_front().or_else(|| self.next_input(&mut timers)) {
            let now = self.clock.elapsed();
            let line = protocol::input_line(&message.line, now);
            let open = OpenStep { input: excerpt(line.trim_end()), since: now, log: self.log.clone() };
            self.publish(Some(open.clone()));
            let step = match pipes.step(&line).and_then(|step| self.check_addresses(&step.outputs).map(|()| step)) {
                Ok(step) => step,
                // The router knows whether that was a fault.
                Err(StepError::Exited) => break,
                Err(error) => return Err(open.failure(&self.node, &error)),
            };
            self.publish(None);

            for output in step.outputs {
                match output {
                    Output::ToOther(message) => self.forward(&message),
                    Output::ToHost(HostRequest::InitOk { .. }) => self.forward(&init.reply(json!({"type": "init_ok"}))),
                    Output::ToHost(HostRequest::SetTimer { name, key, after }) => {
                        let timer = (name, key.unwrap_or(0));
                        timers.deadlines.remove(&timer);
                        timers.deadlines.extend(after.map(|Delay(after)| (timer, now + after)));
                    }
                    Output::ToHost(HostRequest::Persist(write)) => {
                        file.write_all(format!("{}\n", json!(write)).as_bytes()).map_err(in_file)?;
                        file.sync_data().map_err(in_file)?;
                        ready.push_back(protocol::persist_ok(&self.node, write.msg_id));
                    }
                    Output::ToHost(HostRequest::Agree(Reported { name, key, value })) => {
                        let report = Agreed { value: value.0, node: self.node.clone(), time_ns: now.as_nanos() as u64 };
                        lock(&self.network.agreements).add(&name, &key.0, &report);
                    }
                    // Only the simulator knows which outputs of a step a crash has let out, and when faults have ended.
                    Output::ToHost(
                        HostRequest::Promise(_)
                        | HostRequest::Recovered(_)
                        | HostRequest::Progress(_)
                        | HostRequest::Sometimes { .. }
                        | HostRequest::Done { .. },
                    ) => {}
                }
            }
        }
        Ok(())
    }

    /// The router watches the time of a step, since it knows when the node is paused.
    fn publish(&self, step: Option<OpenStep>) {
        if let Some(inbox) = lock(&self.network.router).inbox(self.index, self.incarnation) {
            inbox.step = step;
        }
    }

    /// The router would notice a mistake too, but only after its step.
    fn check_addresses(&self, outputs: &[Output]) -> Result<(), StepError> {
        let router = lock(&self.network.router);
        for output in outputs {
            if let Output::ToOther(message) = output
                && let Some(mistake) = router.mistake(message)
            {
                return Err(StepError::Protocol(format!("{mistake}: {}", excerpt(&message.line))));
            }
        }
        Ok(())
    }

    fn recover(&self) -> io::Result<(File, Vec<Json>)> {
        let file = File::options().create(true).read(true).append(true).open(&self.records)?;
        // The host of the previous incarnation may still be writing.
        file.lock()?;

        let mut records = Vec::new();
        for line in io::read_to_string(&file)?.lines() {
            serde_json::from_str::<Persist>(line)?.apply_to(&mut records);
        }
        Ok((file, records))
    }

    /// Waits for a message or a timer; `None` once the node has been killed.
    fn next_input(&self, timers: &mut Timers) -> Option<Message> {
        let first = timers.deadlines.iter().min_by_key(|(_, deadline)| **deadline);
        let wait = first.map_or(Duration::MAX, |(_, deadline)| deadline.saturating_sub(self.clock.elapsed()));
        if std::mem::take(&mut timers.had_turn) || !wait.is_zero() {
            match self.inbox.recv_timeout(wait) {
                Ok(line) => {
                    self.waiting_bytes.fetch_sub(line.len(), Ordering::Relaxed);
                    return Message::parse(line.trim_end()).ok();
                }
                Err(RecvTimeoutError::Disconnected) => return None,
                Err(RecvTimeoutError::Timeout) => {}
            }
        }

        let timer = first?.0.clone();
        timers.deadlines.remove(&timer);
        timers.had_turn = true;
        Some(protocol::timer(&self.node, &timer.0, timer.1))
    }

    fn forward(&mut self, message: &Message) {
        // The router stops reading when it has killed the node.
        let _ = self.to_router.write_all(format!("{}\n", message.line).as_bytes());
    }
}
