//! The pipes of a run on a cluster: between the driver and the program that speaks to the cluster, and between an executor and a
//! worker. The other end of both is `spark.py` of the Python package.
//!
//! A *message* is a series of frames that ends with one for [`END`]. A frame is a signed address and a length, both 8 bytes in
//! little-endian order, and its content.
//!
//! | from, to | frames |
//! |---|---|
//! | driver, engine | a [`Request`]; the order; a block for each task, unless the tasks are the partitions of a shuffle |
//! | engine, driver | the replies; or one frame for [`FAILED`] with the reason |
//! | executor, worker | the order, addressed to the task's number; its blocks |
//! | worker, executor | blocks, each addressed to a partition; the reply, addressed to [`DRIVER`] |

use causet_pipeline::cluster::{Engine, Reply, Round, Source};
use serde::Serialize;
use std::io::{self, BufReader, BufWriter, Read, Write};
use std::process::{Child, Command, Stdio};

pub(super) const DRIVER: i64 = -1;
const END: i64 = -2;
const FAILED: i64 = -3;

pub(super) fn write_message<'a>(to: impl Write, frames: impl IntoIterator<Item = (i64, &'a [u8])>) -> io::Result<()> {
    let mut to = BufWriter::new(to);
    for (address, content) in frames.into_iter().chain([(END, &[][..])]) {
        to.write_all(&address.to_le_bytes())?;
        to.write_all(&(content.len() as u64).to_le_bytes())?;
        to.write_all(content)?;
    }
    to.flush()
}

pub(super) fn read_message(mut from: impl Read) -> io::Result<Vec<(i64, Vec<u8>)>> {
    let mut frames = Vec::new();
    loop {
        let (mut address, mut length, mut content) = ([0; 8], [0; 8], Vec::new());
        from.read_exact(&mut address)?;
        from.read_exact(&mut length)?;
        let (address, length) = (i64::from_le_bytes(address), u64::from_le_bytes(length));
        if from.by_ref().take(length).read_to_end(&mut content)? as u64 != length {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        if address == END {
            return Ok(frames);
        }
        frames.push((address, content));
    }
}

/// What an engine needs to know about a round.
#[derive(Serialize)]
struct Request {
    /// The shuffle that it reads, if any.
    shuffle: Option<usize>,
    partitions: usize,
}

/// An engine that is another program. It is started for the first round, so a run that is refused does not wait for a cluster.
pub(super) struct EngineProcess {
    command: Vec<String>,
    /// A line that precedes each order.
    header: Vec<u8>,
    child: Option<Child>,
}

impl EngineProcess {
    pub(super) fn new(command: Vec<String>, header: Vec<u8>) -> Self {
        Self { command, header, child: None }
    }

    fn exchange(&mut self, round: &Round) -> io::Result<Vec<(i64, Vec<u8>)>> {
        let child = match &mut self.child {
            Some(child) => child,
            none => {
                let mut command = Command::new(&self.command[0]);
                none.insert(command.args(&self.command[1..]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?)
            }
        };
        let (shuffle, blocks) = match &round.source {
            Source::Blocks(blocks) => (None, &blocks[..]),
            Source::Shuffle(number) => (Some(*number), &[][..]),
        };
        let request = serde_json::to_vec(&Request { shuffle, partitions: round.partitions })?;
        let order = [&self.header[..], b"\n", &round.order].concat();
        let frames = [&request, &order].into_iter().chain(blocks);
        write_message(child.stdin.as_mut().expect("it is piped"), frames.map(|content| (0, &content[..])))?;
        // The engine sends nothing unasked, so the buffer is empty at the end of a message.
        read_message(BufReader::new(child.stdout.as_mut().expect("it is piped")))
    }
}

impl Engine for EngineProcess {
    fn run(&mut self, round: &Round, reply: Reply<'_>) -> Result<(), String> {
        let frames = self.exchange(round).map_err(|error| match error.kind() {
            io::ErrorKind::UnexpectedEof | io::ErrorKind::BrokenPipe => {
                "the connection to the cluster ended".to_owned()
            }
            _ => format!("{}: {error}", self.command[0]),
        })?;
        match frames.iter().find(|(address, _)| *address == FAILED) {
            Some((_, message)) => Err(String::from_utf8_lossy(message).into_owned()),
            None => frames.into_iter().try_for_each(|(_, content)| reply(&content)),
        }
    }
}

impl Drop for EngineProcess {
    fn drop(&mut self) {
        // This closes its input, on which it releases the cluster and ends. The result does not depend on how it ends.
        self.child.take().map(|mut child| child.wait());
    }
}
