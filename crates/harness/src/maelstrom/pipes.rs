//! The threads that move lines between the router and the standard streams of the nodes.

use super::message::{Message, excerpt};
use super::network::MessageRouter;
use crate::runner::{ClusterFailure, Surroundings, last_words, lock};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::Path;
use std::process::ChildStdin;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::Receiver;
use std::sync::{Condvar, Mutex, OnceLock, PoisonError};
use std::time::Duration;

/// Lines that wait for a node are written together, up to about the capacity of a pipe.
const BATCH_BYTES: usize = 64 << 10;
const MAX_LINE_BYTES: usize = 64 << 20;
/// Only in these first lines of a node must the newline come soon. Later an overloaded node may stall for seconds before
/// it, and a newline that is really missing shows when the next message follows.
const TIMED_LINES: u64 = 4;

/// What the threads of a cluster share.
pub(super) struct Network {
    pub router: Mutex<MessageRouter>,
    /// Wakes the thread that delivers delayed messages.
    pub has_delayed: Condvar,
    /// The first node that has ended, or has not come up.
    pub node_failure: OnceLock<ClusterFailure>,
    /// What the nodes of a lockstep program have reported with `agree`.
    pub agreements: Mutex<super::agreements::Agreements>,
    pub surroundings: Surroundings,
}

pub(super) fn write_input(mut input: ChildStdin, lines: &Receiver<String>, waiting_bytes: &AtomicUsize) {
    for mut batch in lines {
        while batch.len() < BATCH_BYTES
            && let Ok(line) = lines.try_recv()
        {
            batch.push_str(&line);
        }
        waiting_bytes.fetch_sub(batch.len(), Ordering::Relaxed);
        if input.write_all(batch.as_bytes()).is_err() {
            return;
        }
    }
}

/// Reads up to the next newline or the limit. `waits` gets the bytes so far if the first wait for more begins after a `}`.
fn read_line(output: &mut impl BufRead, line: &mut Vec<u8>, waits: impl FnOnce(&[u8])) {
    let mut waits = Some(waits);
    while line.len() < MAX_LINE_BYTES {
        let chunk = match output.fill_buf() {
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Ok([]) | Err(_) => return,
            Ok(chunk) => chunk,
        };
        let length = memchr::memchr(b'\n', chunk).map_or(chunk.len(), |at| at + 1);
        line.extend_from_slice(&chunk[..length]);
        output.consume(length);
        if line.ends_with(b"\n") {
            return;
        }
        if let Some(waits) = waits.take_if(|_| line.trim_ascii_end().ends_with(b"}")) {
            waits(line);
        }
    }
}

impl Network {
    pub(super) fn note_failure(&self, node: usize, message: &str) {
        self.node_failure.get_or_init(|| ClusterFailure { node: Some(node), message: message.to_owned() });
    }

    /// Notes a protocol error, which is the program's fault too, but no failure to recover.
    pub(super) fn note_mistake(&self, message: &str) {
        self.node_failure.get_or_init(|| ClusterFailure { node: None, message: message.to_owned() });
    }

    /// Routes the messages of one incarnation of a node.
    pub(super) fn read_output(&self, output: impl Read, (node, incarnation): (usize, u64), name: &str, log: &Path) {
        let mut output = BufReader::with_capacity(BATCH_BYTES, output);
        let mut bytes = Vec::new();
        for number in 1_u64.. {
            bytes.clear();
            read_line(&mut output, &mut bytes, |begun| {
                let begun = (excerpt(&String::from_utf8_lossy(begun)), self.surroundings.clock.elapsed());
                if number <= TIMED_LINES
                    && let Some(inbox) = lock(&self.router).inbox(node, incarnation)
                {
                    inbox.unterminated = Some(begun);
                }
            });
            let line = String::from_utf8_lossy(&bytes);
            let message = match line.trim() {
                _ if bytes.is_empty() => Err(format!("{name} has ended: {}", last_words(log))),
                _ if bytes.len() >= MAX_LINE_BYTES => Err(format!("line {number} of {name} is longer than 64 MiB")),
                "" => continue,
                line => Message::parse(line).map_err(|problem| {
                    let line = excerpt(line);
                    format!("line {number} of {name} is no message, {problem}: {line} (a message is one line of JSON, and logs belong on standard error)")
                }),
            };
            let mut router = lock(&self.router);
            let Some(inbox) = router.inbox(node, incarnation) else { return };
            inbox.unterminated = None;
            let message = message.map_err(|problem| match &inbox.step {
                Some(step) => format!("{problem}; last input: {}", step.input),
                None => problem,
            });
            let next_arrival = router.next_arrival();
            match message {
                Ok(message) => router.send(node, message),
                Err(problem) => {
                    if bytes.is_empty() {
                        self.note_failure(node, &problem);
                    }
                    router.failure.get_or_insert(problem);
                    return;
                }
            }
            if router.next_arrival() != next_arrival {
                self.has_delayed.notify_one();
            }
        }
    }

    pub(super) fn deliver_delayed(&self) {
        let mut router = lock(&self.router);
        while !router.is_stopped {
            let wait = router.deliver_due().unwrap_or(Duration::from_secs(1));
            router = self.has_delayed.wait_timeout(router, wait).unwrap_or_else(PoisonError::into_inner).0;
        }
    }
}
