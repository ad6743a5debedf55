//! The loop that steps the nodes of a process: it takes all input that is there, and then lets all effects leave together.

use super::disk::{Done, Folder, Job};
use super::export::Exporter;
use super::handshake::Handshake;
use super::input::{Call, Caller, Input, Standing};
use super::options::Layout;
use super::peers::Link;
use super::surroundings::Surroundings;
use super::tasks::Workshop;
use super::tracer::{Tracer, wall_clock};
use super::{ServeOptions, Storage, Tell, secret};
use crate::algorithms::common::multi_key::MultiKv;
use crate::algorithms::{cache, raft};
use crate::node::host::{ClockReading, DiskContents, Environment, Host, HostInput, Parcel, Stepped};
use crate::node::record::Recording;
use crate::node::{MILLISECOND, NodeId, Response, Setup, System};
use std::cmp::Reverse;
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, oneshot};

/// While this many bytes wait for the disk, neither clients nor other servers are heard.
const MOST_UNWRITTEN: usize = 64 << 20;
/// How many inputs are taken before the effects leave.
const TURN: usize = 256;
/// The longest sleep.
const NAP: u64 = 100 * MILLISECOND;

pub(super) struct Engine<'a> {
    host: Host<'a>,
    env: Surroundings,
    last_number: u64,
    disk: (Arc<std::sync::mpsc::Sender<Vec<Job>>>, JoinHandle<()>),
    done: mpsc::UnboundedReceiver<Done>,
    handshake: &'a Handshake,
}

impl<'a> Engine<'a> {
    /// Takes over the folder of a server, and lets the handshakes succeed. Returns what the server starts with.
    pub(super) fn new(
        system: &'a dyn System,
        options: &ServeOptions,
        layout: Layout,
        mut folder: Folder,
        handshake: &'a Handshake,
        links: Vec<Option<Link>>,
        tell: &Tell,
    ) -> Result<(Self, DiskContents), String> {
        let (about, mut setup) = (system.about(), options.setup(system.about(), layout));
        if folder.index().label.is_rebuilt {
            setup.options.push((Setup::LOST_DISK.to_owned(), "1".to_owned()));
        }
        let fail = |error: std::io::Error| format!("{}: {error}", options.data.display());
        let (life, (log, blobs)) = (folder.index().life.clone(), folder.contents().map_err(fail)?);
        let stored_state = folder.stored_state().map_err(fail)?;
        if stored_state.is_some() {
            Storage::Disk.check(about, options.mutant)?;
        }
        let exporter = Exporter::start(options, about, layout, life.incarnation, tell)?;
        let tracer = exporter.map(|exporter| Tracer::new(system, &setup, options.sample, &life, exporter));
        let ((report, done), (jobs, to_do)) = (mpsc::unbounded_channel(), std::sync::mpsc::channel());
        let env = Surroundings {
            layout,
            started: Instant::now(),
            clocks: ClockReading {
                uncertainty: options.clock_uncertainty.as_nanos() as u64,
                ..ClockReading::default()
            },
            links,
            local: Default::default(),
            alarms: Default::default(),
            jobs: Vec::new(),
            stored_state,
            unwritten: 0,
            done: report.clone(),
            workshop: Workshop { files: options.files.clone(), program: options.program.clone() },
            callers: (0..layout.each).map(|_| None).collect(),
            is_invoking: false,
            tracer,
            milestones: about.milestones,
            halted: None,
            tell: tell.clone(),
        };
        let jobs = Arc::new(jobs);
        handshake.admit(&folder, Arc::downgrade(&jobs));
        let writer = std::thread::spawn(move || folder.work(&to_do, &|done| drop(report.send(done))));
        let mut host = Host::new(system, setup, secret::random_number(), Recording::History);
        host.ignore_invariants();
        let found = DiskContents { durable: log.len(), log, blobs, ..DiskContents::default() };
        let last_number = life.last_number + layout.number_offset();
        Ok((Self { host, env, last_number, disk: (jobs, writer), done, handshake }, found))
    }

    /// Runs until it is to stop or the server halts; then finishes the writes and exports the spans.
    pub(super) async fn run(
        mut self,
        found: DiskContents,
        mut inbox: mpsc::Receiver<Input>,
        stop: &dyn Fn() -> bool,
    ) -> Result<(), String> {
        let result = self.turns(found, &mut inbox, stop).await;
        let (jobs, writer) = self.disk;
        drop(jobs);
        let _ = writer.join();
        if let Some(mut tracer) = self.env.tracer {
            if result.is_ok() {
                tracer.shut_down();
            }
            tracer.finish();
        }
        result
    }

    async fn turns(
        &mut self,
        found: DiskContents,
        inbox: &mut mpsc::Receiver<Input>,
        stop: &dyn Fn() -> bool,
    ) -> Result<(), String> {
        self.step(self.env.layout.me, HostInput::Start(found), None)?;
        let mut sleep = std::pin::pin!(tokio::time::sleep(Duration::ZERO));
        let (mut inputs, mut wakes, mut asks) = (Vec::new(), 0, 0);
        loop {
            self.settle()?;
            self.flush();
            let now = self.env.clocks.elapsed;
            if now >= asks {
                if stop() {
                    return Ok(());
                }
                self.handshake.show(self.member_view());
                asks = now + NAP;
            }
            let next = self.next_alarm().min(asks);
            if next < wakes || sleep.is_elapsed() {
                wakes = next;
                sleep.as_mut().reset((self.env.started + Duration::from_nanos(next)).into());
            }
            tokio::select! {
                biased;
                Some(done) = self.done.recv() => self.disk_did(done)?,
                _ = inbox.recv_many(&mut inputs, TURN), if self.env.unwritten < MOST_UNWRITTEN => {}
                () = &mut sleep => {}
            }
            for input in inputs.drain(..) {
                match input {
                    Input::Parcels(parcels) => parcels.into_iter().try_for_each(|parcel| self.deliver(parcel))?,
                    Input::Call(call) => self.call(call)?,
                    Input::Standing(reply) => {
                        if let Some(server) = self.host.process(self.env.layout.me) {
                            let members = self.members();
                            let _ = reply.send(Standing {
                                roles: server.roles(),
                                leader: server.known_leader(),
                                log: server.log_status(),
                                members,
                                hits: self.cache().map(|cache| cache.hits),
                            });
                        }
                    }
                }
            }
        }
    }

    fn members(&self) -> Option<Vec<NodeId>> {
        if let Some(cache) = self.cache() {
            return Some(cache.raft.members());
        }
        self.raft().map(raft::Server::members)
    }

    fn member_view(&self) -> Option<raft::MemberView> {
        if let Some(cache) = self.cache() {
            return cache.raft.member_view();
        }
        self.raft()?.member_view()
    }

    fn cache(&self) -> Option<&cache::Server> {
        self.host.process(self.env.layout.me)?.process().downcast_ref()
    }

    /// The server, if the system is Raft.
    fn raft(&self) -> Option<&raft::Server<MultiKv>> {
        self.host.process(self.env.layout.me)?.process().downcast_ref()
    }

    /// When the first timer expires that is still set.
    fn next_alarm(&mut self) -> u64 {
        while let Some(&Reverse((at, number, node, timer))) = self.env.alarms.peek() {
            if self.host.is_set(node, timer, number) {
                return at;
            }
            self.env.alarms.pop();
        }
        u64::MAX
    }

    /// Delivers the messages within the process, and lets timers expire.
    fn settle(&mut self) -> Result<(), String> {
        self.env.read_clocks();
        let now = self.env.clocks.elapsed;
        loop {
            if let Some(parcel) = self.env.local.pop_front() {
                self.deliver(parcel)?;
            } else if self.next_alarm() <= now
                && let Some(Reverse((_, number, node, timer))) = self.env.alarms.pop()
            {
                let caller = &self.env.callers[self.env.layout.slot(node)];
                if node != self.env.layout.me && caller.as_ref().is_some_and(oneshot::Sender::is_closed) {
                    self.dismiss(node);
                } else {
                    self.step(node, HostInput::Timer { timer, number }, None)?;
                }
            } else {
                return Ok(());
            }
        }
    }

    fn flush(&mut self) {
        if !self.env.jobs.is_empty() {
            // A disk that has failed has said so.
            let _ = self.disk.0.send(std::mem::take(&mut self.env.jobs));
            self.host.forget_persists();
        }
        self.env.links.iter_mut().flatten().for_each(Link::flush);
        if let Some(tracer) = &mut self.env.tracer {
            tracer.flush(self.env.clocks.now);
        }
    }

    fn deliver(&mut self, parcel: Parcel) -> Result<(), String> {
        self.step(parcel.to, HostInput::Message(parcel), None)
    }

    fn disk_did(&mut self, done: Done) -> Result<(), String> {
        let input = match done {
            Done::Durable(barrier, bytes) => {
                self.env.unwritten -= bytes;
                HostInput::Durable(barrier)
            }
            Done::Blob(name, bytes) => HostInput::Blob { name, bytes },
            Done::Failed(why) => return Err(format!("n{} halts: {why}", self.env.layout.me)),
        };
        self.step(self.env.layout.me, input, None)
    }

    /// Ends a client. The outcome of its operation, if it has one, is unknown.
    fn dismiss(&mut self, client: NodeId) {
        self.host.crash(&self.env, client);
        if let Some(tracer) = &mut self.env.tracer {
            tracer.resume_operation(client, wall_clock());
        }
        self.env.completed(client, &Response::Unknown);
        if let Some(tracer) = &mut self.env.tracer {
            tracer.end();
        }
    }

    fn call(&mut self, Call { slot, is_new, operation, parent, reply }: Call) -> Result<(), String> {
        let client = self.env.layout.client(slot);
        if is_new || !self.host.is_up(client) {
            // No client makes more than one request in a microsecond.
            let last_number = self.last_number + self.env.started.elapsed().as_micros() as u64;
            self.host.set_option(Setup::LAST_NUMBER, last_number.to_string());
            if self.host.is_up(client)
                && let Some(tracer) = &mut self.env.tracer
            {
                tracer.end_session(client);
            }
            self.dismiss(client);
            self.host.start(&mut self.env, client, DiskContents::default());
        }
        self.env.callers[usize::from(slot)] = Some(reply);
        self.step(client, HostInput::Invoke { operation, process: String::new() }, parent)
    }

    fn step(&mut self, node: NodeId, input: HostInput, parent: Option<Caller>) -> Result<(), String> {
        self.env.read_clocks();
        if let Some(tracer) = &mut self.env.tracer {
            tracer.begin(node, &input, parent, self.env.clocks.now);
        }
        self.env.is_invoking = matches!(input, HostInput::Invoke { .. });
        let stepped = match input {
            HostInput::Start(found) => self.host.start(&mut self.env, node, found),
            input => self.host.step(&mut self.env, node, &input),
        };
        if stepped == Stepped::Halted && node != self.env.layout.me {
            self.dismiss(node);
        }
        if let Some(tracer) = &mut self.env.tracer {
            tracer.end();
        }
        if stepped == Stepped::Halted && node == self.env.layout.me {
            let panic = self.host.broken().last().map(|(broken, ..)| &*broken.detail);
            return Err(format!("n{node} halts: {}", self.env.halted.or(panic).unwrap_or_default()));
        }
        Ok(())
    }
}
