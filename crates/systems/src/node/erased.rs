//! The type-erased interface: nodes exchange bytes, so that one interpreter can run any system. This module implements
//! it for every [`Algorithm`]; only the harness implements it by hand, for programs in other processes.

use super::algorithm::{Algorithm, Broken, Setup, SystemInfo, Watch};
use super::codec::{self, Bytes};
use super::database::StoredState;
use super::host_input::HostInput;
use super::{Effect, Effects, Hand, LogCheckpoint, LogStatus, NodeId, NodeInput, Note, Process, Recovered, Values};
use serde::de::DeserializeOwned;
use std::any::Any;
use std::fmt::{self, Write};
use std::marker::PhantomData;

/// A node of any system.
pub trait AnyNode: Send {
    /// Processes one input. Returns whether the process has seen it: a message that can't be decoded is dropped, and a node
    /// whose disk has failed or has lost data halts.
    fn step(&mut self, input: &HostInput, hand: Hand<'_>, out: &mut Vec<Effect<Bytes, Bytes>>) -> bool;

    /// Processes one input, with the content of the node's database, and also collects the checkpoints that the process offers.
    fn step_with_checkpoints(
        &mut self,
        input: &HostInput,
        hand: Hand<'_>,
        out: &mut Vec<Effect<Bytes, Bytes>>,
        _stored_state: Option<&StoredState>,
        _checkpoints: &mut Vec<LogCheckpoint>,
    ) -> bool {
        self.step(input, hand, out)
    }

    /// The [`PANIC`](super::PANIC) or the protocol error with which the last step has ended the run.
    fn take_failure(&mut self) -> Option<Broken> {
        None
    }

    /// The process itself, for [`AnyWatch`].
    fn process(&self) -> &dyn Any;

    /// See [`Process::roles`].
    fn roles(&self) -> Vec<String>;

    /// See [`Process::known_leader`].
    fn known_leader(&self) -> Option<NodeId> {
        None
    }

    /// See [`Process::log_status`].
    fn log_status(&self) -> Option<LogStatus> {
        None
    }

    /// See [`Process::write_state`].
    fn write_state(&self, to: &mut dyn Write) -> Option<fmt::Result>;

    /// Describes a frame: the name of the message and, if requested, its whole content.
    fn describe(&self, frame: &[u8], whole: bool) -> (&'static str, String);

    /// Adds the values of clients that the frame of a message carries.
    fn find_in_message(&self, _frame: &[u8], _values: &mut Values) {}

    /// The same for the frame of a record.
    fn find_in_record(&self, _frame: &[u8], _values: &mut Values) {}
}

/// The invariants of any system.
pub trait AnyWatch: Send {
    /// See [`Watch::noted`] and [`Watch::after`].
    fn after(&mut self, node: NodeId, server: &dyn AnyNode, notes: &[&Note]) -> Result<(), Broken>;

    /// The same as [`AnyWatch::after`], with the true time of the step.
    fn after_at(&mut self, _true_ns: u64, node: NodeId, server: &dyn AnyNode, notes: &[&Note]) -> Result<(), Broken> {
        self.after(node, server, notes)
    }

    /// Checks a server that is running when a complete run ends.
    fn at_end(&mut self, _node: NodeId, _server: &dyn AnyNode) -> Result<(), Broken> {
        Ok(())
    }

    /// Another invariant that the last check found violated.
    fn next_violation(&mut self) -> Option<Broken> {
        None
    }

    /// The time of the faults is over.
    fn faults_ended(&mut self) {}

    /// A server is about to start, and a fault has destroyed some of its durable data.
    fn data_destroyed(&mut self, _node: NodeId) {}

    /// See [`Watch::precedents`].
    fn precedents(&mut self, _visit: &mut dyn FnMut(&mut super::Precedents)) {}

    /// See [`Watch::unsettled`].
    fn unsettled(&self, live: &[(NodeId, &dyn AnyNode)]) -> Option<String>;
}

/// Any system.
pub trait System: Send + Sync {
    /// See [`Algorithm::about`].
    fn about(&self) -> &'static SystemInfo;
    /// See [`Algorithm::server`].
    fn server(&self, setup: &Setup) -> Box<dyn AnyNode>;
    /// See [`Algorithm::client`].
    fn client(&self, setup: &Setup) -> Box<dyn AnyNode>;
    /// See [`Algorithm::watch`].
    fn watch(&self, setup: &Setup) -> Box<dyn AnyWatch>;
    /// See [`Process::ACKNOWLEDGMENTS`].
    fn acknowledgments(&self) -> &'static [&'static str] {
        &[]
    }
    /// See [`Process::ACKNOWLEDGED_LATER`].
    fn acknowledged_later(&self) -> &'static [&'static str] {
        &[]
    }
    /// The executable and its arguments, if the servers are a user's program.
    fn command(&self) -> Option<&[String]> {
        None
    }
    /// A fresh copy, if the nodes of a run share state.
    fn for_one_run(&self) -> Option<Box<dyn System>> {
        None
    }
    /// Whether a client repeats a request until it has a response. If not, no single operation has to succeed, so liveness
    /// means that every key can be read in the end.
    fn clients_retry(&self) -> bool {
        true
    }
    /// Whether servers recognize a client's request that arrives twice. If not, the network does not duplicate those.
    fn recognizes_repeated_requests(&self) -> bool {
        true
    }
    /// Whether messages between servers arrive in order, at most once, and only at the incarnation that was running when
    /// they were sent.
    fn has_fifo_links(&self, _options: &[(String, String)]) -> bool {
        false
    }
    /// Whether a run goes on after a server has panicked.
    fn survives_panics(&self) -> bool {
        true
    }
    /// Whether the watch has anything to check.
    fn has_invariants(&self) -> bool {
        true
    }
    /// Whether steps are so slow that a search has few seeds. Its runs are then shorter, and have more faults.
    fn has_slow_steps(&self) -> bool {
        false
    }
    /// Whether the triggers count writes and responses, so that removing an operation moves the triggered faults.
    fn triggers_count_operations(&self) -> bool {
        false
    }
}

impl<S: Process, C: Process<Message = S::Message>, W: Watch<S>> System for Algorithm<S, C, W> {
    fn about(&self) -> &'static SystemInfo {
        self.about
    }

    fn server(&self, setup: &Setup) -> Box<dyn AnyNode> {
        Box::new((self.server)(setup))
    }

    fn client(&self, setup: &Setup) -> Box<dyn AnyNode> {
        Box::new((self.client)(setup))
    }

    fn watch(&self, setup: &Setup) -> Box<dyn AnyWatch> {
        Box::new(Watching { watch: (self.watch)(setup), server: PhantomData::<fn() -> S> })
    }

    fn acknowledgments(&self) -> &'static [&'static str] {
        S::ACKNOWLEDGMENTS
    }

    fn acknowledged_later(&self) -> &'static [&'static str] {
        S::ACKNOWLEDGED_LATER
    }
}

impl<P: Process> AnyNode for P {
    fn step(&mut self, input: &HostInput, hand: Hand<'_>, out: &mut Vec<Effect<Bytes, Bytes>>) -> bool {
        self.step_with_checkpoints(input, hand, out, None, &mut Vec::new())
    }

    fn step_with_checkpoints(
        &mut self,
        input: &HostInput,
        hand: Hand<'_>,
        out: &mut Vec<Effect<Bytes, Bytes>>,
        stored_state: Option<&StoredState>,
        checkpoints: &mut Vec<LogCheckpoint>,
    ) -> bool {
        let mut halt = |why| {
            out.push(Effect::Halt(why));
            false
        };
        let input = match input {
            HostInput::Start(found) => match recover(&found.log, found.durable) {
                Some(records) => NodeInput::Start(Recovered { records, blobs: found.blobs.clone() }),
                None => return halt("the log is damaged"),
            },
            HostInput::Message(parcel) => match codec::decode(&parcel.frame) {
                Ok((message, _)) => NodeInput::Message { from: parcel.from, message },
                Err(_) => return false,
            },
            HostInput::Timer { timer, .. } => NodeInput::Timer(*timer),
            HostInput::Invoke { operation, .. } => NodeInput::Invoke(operation.clone()),
            HostInput::Durable(barrier) => NodeInput::Durable(*barrier),
            HostInput::DiskFailed(_) => return halt("the disk failed"),
            HostInput::Blob { name, bytes } => NodeInput::Blob { name: name.clone(), bytes: bytes.clone() },
        };
        let mut effects = Effects::new(hand);
        effects.stored_state = stored_state;
        Process::step(self, input, &mut effects);
        if !effects.checkpoints.is_empty() {
            checkpoints.extend(effects.checkpoints.drain(..).map(LogCheckpoint::erased));
        }
        let encoded = effects.into_list().into_iter();
        out.extend(encoded.map(|of| of.map(|m| codec::encode(&m).into(), |r| codec::encode(&r).into())));
        true
    }

    fn process(&self) -> &dyn Any {
        self
    }

    fn roles(&self) -> Vec<String> {
        Process::roles(self)
    }

    fn known_leader(&self) -> Option<NodeId> {
        Process::known_leader(self)
    }

    fn log_status(&self) -> Option<LogStatus> {
        Process::log_status(self)
    }

    fn write_state(&self, to: &mut dyn Write) -> Option<fmt::Result> {
        Process::write_state(self, to)
    }

    fn describe(&self, frame: &[u8], whole: bool) -> (&'static str, String) {
        match codec::decode::<P::Message>(frame) {
            Ok((message, _)) => {
                let text = if whole { format!("{message:?}") } else { String::new() };
                (P::message_name(&message), text)
            }
            Err(_) => ("?", String::new()),
        }
    }

    fn find_in_message(&self, frame: &[u8], values: &mut Values) {
        values.add_frame::<P::Message>(frame);
    }

    fn find_in_record(&self, frame: &[u8], values: &mut Values) {
        values.add_frame::<P::Record>(frame);
    }
}

/// The records of a log before the first unreadable one. A crash damages only data that was not durable yet, so damage before
/// the durable end of the log means that data was lost: then there is no result.
pub fn recover<R: DeserializeOwned>(log: &[u8], durable: usize) -> Option<Vec<R>> {
    let (mut records, mut at) = (Vec::new(), 0);
    while at < log.len() {
        match codec::decode(&log[at..]) {
            Ok((record, length)) => {
                records.push(record);
                at += length;
            }
            Err(_) if at < durable => return None,
            Err(_) => break,
        }
    }
    Some(records)
}

struct Watching<W, S> {
    watch: W,
    server: PhantomData<S>,
}

impl<W: Watch<S>, S: 'static> AnyWatch for Watching<W, fn() -> S> {
    fn after(&mut self, node: NodeId, server: &dyn AnyNode, notes: &[&Note]) -> Result<(), Broken> {
        for note in notes {
            self.watch.noted(node, note)?;
        }
        self.watch.after(node, own(server))
    }

    fn precedents(&mut self, visit: &mut dyn FnMut(&mut super::Precedents)) {
        self.watch.precedents(visit);
    }

    fn unsettled(&self, live: &[(NodeId, &dyn AnyNode)]) -> Option<String> {
        let live: Vec<(NodeId, &S)> = live.iter().map(|(node, server)| (*node, own(*server))).collect();
        self.watch.unsettled(&live)
    }
}

fn own<S: 'static>(server: &dyn AnyNode) -> &S {
    server.process().downcast_ref().expect("a system's watch looks at its own servers")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_torn_write_is_ignored_and_lost_data_is_noticed() {
        let (one, two) = (codec::encode(&1u64), codec::encode(&2u64));
        let both = [&one[..], &two].concat();
        assert_eq!(recover(&both, both.len()), Some(vec![1u64, 2]));
        assert_eq!(recover(&both[..one.len() + 5], one.len()), Some(vec![1u64]));
        // Flip one bit anywhere, including the last record and its length.
        for bit in 0..both.len() * 8 {
            let mut rotten = both.clone();
            rotten[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(recover::<u64>(&rotten, both.len()), None, "bit {bit}");
        }
    }
}
