//! Checks and analyses on several machines. An [`Engine`], such as Apache Spark, runs the tasks and moves their bytes. `local.rs`
//! is the engine for inputs that exceed the memory of one machine. `diff`, `query` and `convert` on such inputs are here too.
//!
//! The *driver* ([`check`], [`analyze`]) asks for rounds of tasks and merges their replies; each task is a call of [`Worker`]
//! on some machine. In the first round, tasks read the inputs and address *blocks* of operations or spans to partitions, by key
//! or by trace. In later rounds, each task has the blocks of one partition.
//!
//! A task gives the same bytes each time, so an engine may repeat it. The driver does not trust the engine: each task must reply
//! once, and each partition must have received what was sent to it.

mod analyze;
pub(super) mod convert_pieces;
mod histories;
mod local;
mod partitions;
pub(super) mod query_inputs;
mod splits;
mod traces;

pub use analyze::{analyze_in_partitions, diff_in_partitions};
pub use histories::check;
pub(super) use partitions::Partitions;
pub use traces::analyze;

use super::{AnalyzeOptions, CheckOptions, Context, Inputs};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Runs tasks, and repeats those of a machine that is lost.
pub trait Engine {
    /// Runs the tasks of a round, and passes on their replies in any order.
    fn run(&mut self, round: &Round, reply: Reply<'_>) -> Result<(), String>;

    /// The engine itself, if its tasks run in this process.
    fn local(&self) -> Option<&local::LocalEngine<'_>> {
        None
    }
}

pub type Reply<'a> = &'a mut dyn FnMut(&[u8]) -> Result<(), String>;

/// Tasks that run side by side.
pub struct Round {
    /// What every task is to do.
    pub order: Vec<u8>,
    pub source: Source,
    /// The number of partitions that the tasks send blocks to.
    pub partitions: usize,
}

/// What the tasks of a round are given.
pub enum Source {
    /// One block each.
    Blocks(Vec<Vec<u8>>),
    /// One partition each, of those that an earlier round filled. Rounds with partitions are numbered from 0.
    Shuffle(usize),
}

/// How the work is divided.
#[derive(Clone, Copy, Debug)]
pub struct Division {
    /// `None`: by the size of the inputs.
    pub partitions: Option<usize>,
    /// A file of lines is read in ranges of this size.
    pub split_bytes: u64,
    /// What can't be merged is computed from whole traces with about this many spans.
    pub sample_spans: u64,
    /// Whether it follows from the memory of this machine, and not from options.
    pub is_local: bool,
}

/// What a task produces.
#[derive(Default)]
pub struct Output {
    /// Each with its partition.
    pub blocks: Vec<(usize, Vec<u8>)>,
    /// For the driver.
    pub reply: Vec<u8>,
}

/// The options of a task, which must be those of the driver.
pub enum Worker<'a> {
    Check(&'a CheckOptions),
    Analyze(&'a AnalyzeOptions),
}

impl Worker<'_> {
    /// Runs the task with this number in its round.
    pub fn run(&self, task: &Task<'_>) -> Result<Output, String> {
        match self {
            Self::Check(request) => histories::work(request, task),
            Self::Analyze(options) => traces::work(options, task),
        }
    }
}

/// What a task is given.
pub struct Task<'a> {
    /// Its number in the round; after the first round, its partition.
    pub number: usize,
    pub order: &'a [u8],
    pub blocks: &'a [Vec<u8>],
    pub inputs: &'a Inputs,
    pub context: &'a Context,
    /// Takes blocks before the task has ended, if the engine is local.
    pub spill: Option<local::Spill<'a>>,
}

impl Task<'_> {
    fn reply(&self, blocks: Vec<(usize, Vec<u8>)>, reply: &impl Serialize) -> Result<Output, String> {
        Ok(Output { blocks, reply: to_json(&(self.number, reply))? })
    }

    /// Work that a limit cut short must not pass for the whole.
    fn unless_stopped(&self) -> Result<(), String> {
        self.context.stopped().map_or(Ok(()), |cause| Err(format!("{}: {}", cause.kind, cause.detail)))
    }
}

/// Runs a round of so many tasks, and passes each reply to `take` with the number of its task, as soon as all earlier ones are there.
fn each_reply<T: DeserializeOwned>(
    engine: &mut dyn Engine,
    (round, tasks): (&Round, usize),
    mut take: impl FnMut(usize, T) -> Result<(), String>,
) -> Result<(), String> {
    let (mut early, mut next, mut count) = (BTreeMap::new(), 0, 0);
    engine.run(round, &mut |bytes| {
        let (task, reply): (usize, T) = from_json(bytes)?;
        early.insert(task, reply);
        count += 1;
        while let Some(reply) = early.remove(&next).filter(|_| next < tasks) {
            take(next, reply)?;
            next += 1;
        }
        Ok(())
    })?;
    match next == tasks && count == tasks {
        true => Ok(()),
        false => Err(format!("the cluster lost or repeated tasks: {count} replies of {tasks} tasks")),
    }
}

/// The same for replies that are small.
fn replies<T: DeserializeOwned>(engine: &mut dyn Engine, round: &Round, tasks: usize) -> Result<Vec<T>, String> {
    let mut replies = Vec::new();
    each_reply(engine, (round, tasks), |_, reply| {
        replies.push(reply);
        Ok(())
    })?;
    Ok(replies)
}

/// Fails unless a partition received what was sent to it.
fn verify(partition: usize, sent: u64, received: u64, noun: &str) -> Result<(), String> {
    match sent == received {
        true => Ok(()),
        false => Err(format!(
            "the cluster lost or repeated data, or an input changed: partition {partition} received {received} of {sent} {noun}"
        )),
    }
}

/// Orders and replies are JSON, because the parts of a report have no other encoding.
fn to_json(value: &impl Serialize) -> Result<Vec<u8>, String> {
    serde_json::to_vec(value).map_err(|error| format!("a message for the cluster can't be written: {error}"))
}

fn from_json<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, String> {
    let mut json = serde_json::Deserializer::from_slice(bytes);
    // Readers have limited the depth of values.
    json.disable_recursion_limit();
    T::deserialize(&mut json).map_err(|error| format!("a damaged message from the cluster: {error}"))
}

/// A part of an order or a reply that is large, or has maps that JSON can't have. It is a block, in base64.
#[derive(Clone, Serialize, Deserialize)]
struct Packed(String);

impl Packed {
    fn new(value: &impl Serialize) -> Self {
        Self(STANDARD.encode(to_block(value)))
    }

    fn open<T: DeserializeOwned>(&self) -> Result<T, String> {
        from_block(&STANDARD.decode(&self.0).map_err(|error| format!("a damaged message from the cluster: {error}"))?)
    }
}

fn to_block(value: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(value).expect("blocks have only sequences of known length")
}

fn from_block<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<T, String> {
    postcard::from_bytes(bytes).map_err(damaged)
}

/// The text of postcard's error is only the name of its variant, such as "Pop".
fn damaged(_: impl std::error::Error) -> String {
    "a damaged block arrived from the cluster".to_owned()
}
