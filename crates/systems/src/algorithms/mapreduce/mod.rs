//! MapReduce: a coordinator divides a job among workers, and the result is the same as that of a sequential program,
//! although workers crash, are slow or get lost.
//!
//! Follows Dean and Ghemawat, "MapReduce: Simplified Data Processing on Large Clusters" (OSDI 2004). The program counts
//! words. The first server is the [`coordinator`], the others are [`worker`]s.
//!
//! Deviations: reduce tasks start when all map tasks are done, and not earlier. The coordinator keeps the final output,
//! in place of a distributed file system. It also logs its state and continues after a crash, which the paper only
//! describes as possible (§3.3). A map task's output is lost when its worker crashes, as if the machine were replaced.

mod about;
mod client;
mod coordinator;
pub(crate) mod external;
mod invariants;
mod mutants;
mod worker;

use crate::node::{Algorithm, Effects, NodeId, NodeInput, Process, Timer};
use about::ABOUT;
use client::Client;
use coordinator::Coordinator;
use invariants::Invariants;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use strum::IntoStaticStr;
use worker::Worker;

/// Words with their counts.
pub type Words = BTreeMap<String, u64>;

/// What a map task passes to a reduce task: a word can occur several times.
pub type Pairs = Vec<(String, u64)>;

/// The server that coordinates.
const COORDINATOR: NodeId = NodeId(0);

/// A task of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Task {
    /// Reads a part of the input.
    Map(u64),
    /// Sums up the words of a partition.
    Reduce(u64),
}

/// An execution of a task. No two have the same number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Attempt {
    pub job: u64,
    pub task: Task,
    pub number: u64,
}

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Message {
    /// A client wants the words of a text to be counted.
    Submit { request: u64, text: String },
    /// The result.
    Result { request: u64, words: Words },
    /// A worker is alive. `incarnation` changes when it restarts.
    Heartbeat { incarnation: u64, runs: Option<Attempt> },
    /// The worker is to map a text. Output of jobs before `oldest` is not needed any more.
    Map { attempt: Attempt, text: String, oldest: u64 },
    /// The output is on the worker.
    Mapped { attempt: Attempt },
    /// The worker is to reduce a partition. `sources` says which worker has the output of each map task.
    Reduce { attempt: Attempt, sources: Vec<(NodeId, Attempt)> },
    /// A reduce task asks for its part of the output of a map task.
    Fetch { of: Attempt, by: Attempt },
    /// The part; `None` if the worker does not have the output.
    Shuffled { of: Attempt, by: Attempt, pairs: Option<Pairs> },
    /// A reduce task could not get the output of a map task, and has ended.
    Missing { of: Attempt, by: Attempt },
    /// A piece of the output of a reduce task, and the number of all pieces.
    Output { attempt: Attempt, piece: u64, pieces: u64, words: Words },
}

/// A record on the coordinator's disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Record {
    /// A client has submitted a job.
    Submitted { job: u64, client: NodeId, request: u64, text: String },
    /// The output of a reduce task.
    Committed { job: u64, partition: u64, words: Words },
}

type Out<'a> = Effects<'a, Message, Record>;

/// What happened in a step, for the invariants.
#[derive(Clone, Debug)]
enum Event {
    /// The coordinator has committed the output of a reduce task of a job with this text.
    Committed { job: u64, partition: u64, words: Words, text: String },
    /// The coordinator has assigned a reduce task, which reads these outputs. The job has this number of map tasks.
    Reduces { job: u64, sources: Vec<Attempt>, maps: u64 },
}

/// The words of a text in lower case: everything between other characters than letters.
fn words_of(text: &str) -> impl Iterator<Item = String> {
    text.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty()).map(str::to_lowercase)
}

/// The factor for all waiting times.
fn pace(setup: &crate::node::Setup) -> u64 {
    setup.number(&ABOUT, "patience")
}

/// The partition of a word.
fn partition(word: &str, partitions: u64) -> u64 {
    crate::node::Random::stream(0, word).below(partitions)
}

/// A server.
pub struct Server {
    coordinator: Option<Coordinator>,
    worker: Option<Worker>,
}

impl Process for Server {
    type Message = Message;
    type Record = Record;

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        let Self { coordinator, worker } = self;
        if let Some(coordinator) = coordinator {
            coordinator.step.clear();
        }
        match input {
            NodeInput::Start(found) => {
                if let Some(coordinator) = coordinator {
                    coordinator.start(found.records, out);
                }
                worker.iter_mut().for_each(|of| of.start(out));
            }
            NodeInput::Message { from, message } => {
                let is_taken = coordinator.as_mut().is_some_and(|of| of.message(from, &message, out));
                if let Some(worker) = worker.as_mut().filter(|_| !is_taken) {
                    worker.message(from, message, out);
                }
            }
            NodeInput::Timer(Timer { name: "check", .. }) => coordinator.iter_mut().for_each(|of| of.check(out)),
            NodeInput::Timer(timer) => worker.iter_mut().for_each(|of| of.timer(timer.name, out)),
            NodeInput::Blob { name, bytes } => {
                worker.iter_mut().for_each(|of| of.executed(&name, bytes.as_deref(), out));
            }
            _ => {}
        }
    }

    fn message_name(message: &Message) -> &'static str {
        message.into()
    }

    fn roles(&self) -> Vec<String> {
        let coordinator = self.coordinator.iter().map(|_| "coordinator".to_owned());
        coordinator.chain(self.worker.iter().map(|_| "worker".to_owned())).collect()
    }
}

/// The system.
pub static SYSTEM: Algorithm<Server, Client, Invariants> = Algorithm {
    about: &ABOUT,
    server: |setup| {
        let coordinates = setup.me == COORDINATOR;
        Server {
            coordinator: coordinates.then(|| Coordinator::new(setup)),
            worker: (!coordinates || setup.cluster.members == 1).then(|| Worker::new(setup)),
        }
    },
    client: Client::new,
    watch: Invariants::new,
};
