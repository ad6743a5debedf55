//! The real clocks, network and disk, as the host uses them. Nothing here waits: effects are collected, and leave together
//! when the engine has no more input.

use super::disk::{Done, Job, weight};
use super::options::Layout;
use super::peers::Link;
use super::tasks::Workshop;
use super::tracer::{Tracer, wall_clock};
use super::{ServerNews, Tell};
use crate::algorithms::common::rebuild::REBUILT;
use crate::algorithms::mapreduce::external::Order;
use crate::node::database::StoredState;
use crate::node::host::{ClockReading, Environment, HALT, NewWrite, Parcel, SpanUse};
use crate::node::record::{Incarnation, note_text};
use crate::node::{Field, LogCheckpoint, NodeId, Note, Response, SpanToken, Timer};
use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};
use std::time::Instant;
use tokio::sync::{mpsc, oneshot};

/// A timer: when it expires, its number, and whose it is.
pub(super) type Alarm = (u64, u64, NodeId, Timer);

pub(super) struct Surroundings {
    pub(super) layout: Layout,
    pub(super) started: Instant,
    /// The clocks at the beginning of the present step.
    pub(super) clocks: ClockReading,
    pub(super) links: Vec<Option<Link>>,
    /// Messages between the nodes of this process.
    pub(super) local: VecDeque<Parcel>,
    pub(super) alarms: BinaryHeap<Reverse<Alarm>>,
    pub(super) jobs: Vec<Job>,
    /// For the first step.
    pub(super) stored_state: Option<StoredState>,
    /// The bytes of the persists that are not durable yet.
    pub(super) unwritten: usize,
    /// Where the disk and tasks report.
    pub(super) done: mpsc::UnboundedSender<Done>,
    pub(super) workshop: Workshop,
    /// By slot: who waits for the operation of a client.
    pub(super) callers: Vec<Option<oneshot::Sender<Option<Response>>>>,
    /// Whether the present step is the call of an operation. One that fails there has asked no server.
    pub(super) is_invoking: bool,
    pub(super) tracer: Option<Tracer>,
    pub(super) milestones: &'static [&'static str],
    /// Why the server has halted.
    pub(super) halted: Option<&'static str>,
    pub(super) tell: Tell,
}

impl Surroundings {
    /// Reads the clocks for the next step.
    pub(super) fn read_clocks(&mut self) {
        let (now, elapsed) = (wall_clock(), self.started.elapsed().as_nanos() as u64);
        self.clocks = ClockReading { true_ns: now, local_ns: now as i64, now, elapsed, ..self.clocks };
    }
}

impl Environment for Surroundings {
    fn clocks(&self, _: NodeId) -> ClockReading {
        self.clocks
    }

    fn send(&mut self, mut parcel: Parcel) {
        let Some(home) = self.layout.home(parcel.to) else { return };
        if let Some(tracer) = &mut self.tracer {
            tracer.send(&mut parcel);
        }
        match &mut self.links[home.index()] {
            Some(link) => link.push(&parcel),
            None => self.local.push_back(parcel),
        }
    }

    fn set_timer(&mut self, node: NodeId, timer: Timer, number: u64, after: u64) {
        self.alarms.push(Reverse((self.clocks.elapsed.saturating_add(after), number, node, timer)));
    }

    fn write(&mut self, _: Incarnation, write: NewWrite) {
        self.unwritten += weight(&write.data);
        let traced = self.tracer.as_mut().and_then(|tracer| tracer.persist(&write));
        self.jobs.push(Job::Write(write, traced));
    }

    fn writes_in_background(&self) -> bool {
        true
    }

    fn checkpoint(&mut self, checkpoint: LogCheckpoint) {
        // The step may have written more since it made the checkpoint.
        let later =
            self.jobs.iter().position(|job| matches!(job, Job::Write(write, _) if write.barrier > checkpoint.after));
        self.jobs.insert(later.unwrap_or(self.jobs.len()), Job::Checkpoint(checkpoint));
    }

    fn take_stored_state(&mut self) -> Option<StoredState> {
        self.stored_state.take()
    }

    fn load_blob(&mut self, _: Incarnation, name: String) {
        let Some(order) = Order::of(&name) else { return self.jobs.push(Job::Load(name)) };
        let (workshop, done) = (self.workshop.clone(), self.done.clone());
        tokio::task::spawn_blocking(move || done.send(Done::Blob(name, Some(workshop.execute(&order)))).is_ok());
    }

    fn noted(&mut self, _: NodeId, note: &Note) {
        if let Some(tracer) = &mut self.tracer {
            tracer.note(note);
        }
        if let (HALT, [(_, Field::Word(why))]) = (note.name, &note.fields[..]) {
            self.halted = Some(why);
        } else if self.milestones.contains(&note.name) || note.name == REBUILT {
            (self.tell)(ServerNews::Milestone(note_text(self.layout.cluster(), note)));
        }
    }

    fn completed(&mut self, client: NodeId, outcome: &Response) {
        if let Some(tracer) = &mut self.tracer {
            tracer.complete(client, outcome);
        }
        if let Some(caller) = self.callers[self.layout.slot(client)].take() {
            let _ = caller.send((!self.is_invoking || *outcome != Response::Fail).then(|| outcome.clone()));
        }
    }

    fn span(&self) -> SpanToken {
        self.tracer.as_ref().map_or(SpanToken(0), Tracer::span_of_step)
    }

    fn use_span(&mut self, span: SpanToken, what: SpanUse) {
        if let Some(tracer) = &mut self.tracer {
            tracer.use_span(span, what);
        }
    }
}
