//! The simulator's main loop: takes the next event from the queue and passes it to the [`Host`], in virtual time and
//! under faults.

use super::clients::{Clients, Load};
use super::clock::LocalClock;
use super::conditions::Conditions;
use super::disk::Disk;
use super::network::{Fate, Network};
use super::queue::Queue;
use super::replay::{Deck, Tape, User, Variation};
use super::schedule::{Schedule, When, Window, WindowId};
use super::storm::{PhaseLog, PhaseRecord};
use super::{MILLISECOND, SECOND, Storm, faults};
use crate::node::host::{ClockReading, Environment, HALT, Host, HostInput, NewWrite, Observed, Parcel, Stepped};
use crate::node::record::{Harm, Incarnation, Recording};
use crate::node::{
    Barrier, ClientOperation, Cluster, Mutant, NodeId, Note, Random, Response, Role, Setup, System, SystemInfo, Timer,
    never_successful,
};
use causet_checkers::history::Value;
use std::collections::{BTreeSet, VecDeque};
use stormy::{ActiveStorm, Deferred};

mod effects;
mod faulty;
mod fifo;
mod final_reads;
mod steps;
mod stormy;
mod surroundings;

/// The maximum number of [`crate::node::SystemInfo::settles`] notes later than 0.3 s after all faults have healed.
const MOST_UNREST: u64 = 10;
/// The interval at which the simulator checks whether the servers have settled, once no operation is pending.
const LOOK_EVERY: u64 = 20 * MILLISECOND;

/// Everything that a run depends on.
#[derive(Clone, Debug)]
pub struct SimConfig {
    /// The nodes.
    pub cluster: Cluster,
    /// The seed of all random choices.
    pub seed: u64,
    /// The enabled known bug, if any.
    pub mutant: Option<&'static Mutant>,
    /// The options of the system, as names and values.
    pub options: Vec<(String, String)>,
    /// What the clients do.
    pub load: Load,
    /// Faults are active, and most operations are called, within this time; then all faults heal.
    pub active_ns: u64,
    /// The time after `active_ns` in which the cluster must complete the remaining operations and settle. If it is
    /// still at work on them then, the rest is dropped, and it has that time again to settle.
    pub settle_ns: u64,
    /// The faults.
    pub schedule: Schedule,
    /// Adds faults and operations in reaction to the steps of the servers.
    pub storm: Option<Storm>,
    /// How much is recorded.
    pub recording: Recording,
    /// The run stops after this number of events: a faulty protocol can send messages without end.
    pub most_events: u64,
    /// Whether [`Run::recoveries`] are measured.
    pub measures_recovery: bool,
}

/// How a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// Every operation returned, and the servers settled.
    Done,
    /// The time limit was reached.
    Time,
    /// The limit on the number of events was reached.
    Events,
}

/// The result of a run.
#[derive(Debug)]
pub struct Run {
    /// How the run ended.
    pub end: End,
    /// What the checks need: the operations, the violated invariants, the recording.
    pub observed: Observed,
    /// The fault windows with the affected nodes, the actual times and the number of activations.
    pub faults: Vec<FaultRecord>,
    /// The windows that a storm has added. After those of the schedule, they repeat its faults.
    pub storm_windows: Vec<Window>,
    /// The time in which faults could be active: [`SimConfig::active_ns`], unless a storm has stretched it.
    pub active_ns: u64,
    /// The phases of the storm.
    pub phases: Vec<PhaseRecord>,
    /// The milestones of the run: time, node and note.
    pub story: Vec<(u64, NodeId, Note)>,
    /// The number of simulated events.
    pub events: u64,
    /// The number of messages that were sent.
    pub messages: u64,
    /// When the clients began the reads with which a run ends, if there are any ([`SystemInfo::last_read`]).
    pub ending_ns: Option<u64>,
    /// The simulated time at the end of the run.
    pub ended_ns: u64,
    /// How long it took until all servers had settled after each fault, if [`SimConfig::measures_recovery`] is set.
    pub recoveries: Vec<u64>,
}

/// What happened in a fault window.
#[derive(Clone, Debug, PartialEq)]
pub struct FaultRecord {
    /// The id of the fault.
    pub fault: &'static str,
    /// The affected nodes.
    pub nodes: Vec<NodeId>,
    /// `None` if the window never opened.
    pub start_ns: Option<u64>,
    /// When it closed.
    pub end_ns: u64,
    /// How often the fault was active, for example the number of dropped messages.
    pub activations: u64,
    /// The strength of the fault, in the unit of its parameter.
    pub amount: f64,
}

impl FaultRecord {
    fn unopened(window: &Window) -> Self {
        let Window { fault, amount, .. } = *window;
        Self { fault, nodes: window.nodes.clone(), start_ns: None, end_ns: 0, activations: 0, amount }
    }
}

/// A future event in the queue.
#[derive(Debug)]
enum Happening {
    Deliver(Parcel),
    Timer {
        node: NodeId,
        timer: Timer,
        number: u64,
    },
    Synced {
        by: Incarnation,
        barrier: Barrier,
        failed: bool,
    },
    LoadBlob {
        by: Incarnation,
        name: String,
        bytes: Option<Vec<u8>>,
    },
    Invoke(NodeId),
    /// The call in a phase of a storm.
    InvokeEarly(NodeId),
    Reconfigure(ClientOperation),
    Wake(NodeId),
    Revive(Incarnation),
    Open(WindowId),
    Close(WindowId),
    Heal,
    /// Keeps the time going between the final reads, if no node has a timer.
    Tick,
}

/// A node's clock, disk and queue of inputs.
struct Machine {
    clock: LocalClock,
    disk: Disk,
    /// A write failed. A log is written sequentially, so all later writes fail too, until the node restarts.
    broken_log: bool,
    /// Inputs that wait while the node is busy or paused.
    backlog: VecDeque<HostInput>,
    busy_until: u64,
    /// Messages that the node sent until this time may be lost, because of a window.
    lost_until: Option<(u64, WindowId)>,
    /// The node halted in its first step; a restart would have the same result.
    hopeless: bool,
    /// The window behind the last crash.
    crashed_by: Option<WindowId>,
    /// The outage that keeps the node down for the rest of the run.
    stopped_by: Option<WindowId>,
}

/// The simulated environment of the nodes.
struct Surroundings<'a> {
    config: &'a SimConfig,
    about: &'static SystemInfo,
    now: u64,
    /// See [`Run::active_ns`].
    active_ns: u64,
    queue: Queue<Happening>,
    machines: Vec<Machine>,
    network: Network,
    disks: Random,
    conditions: Conditions,
    windows: Vec<Window>,
    records: Vec<FaultRecord>,
    /// The open windows, in the order in which they opened.
    open: Vec<WindowId>,
    /// The windows that wait for a note, with the number of occurrences so far.
    waiting: Vec<(WindowId, u64)>,
    due: Vec<WindowId>,
    clogged: Vec<Parcel>,
    clients: Clients,
    story: Vec<(u64, NodeId, Note)>,
    messages: u64,
    healed: bool,
    /// The number of notes, such as elections, that should not occur after all faults have healed.
    unrest: u64,
    deck: Deck<'a>,
    effects: effects::Effects,
    /// The effects of the current step, if a storm looks at them first.
    deferred: Option<Vec<Deferred>>,
}

struct World<'a> {
    config: &'a SimConfig,
    host: Host<'a>,
    env: Surroundings<'a>,
    system: &'a dyn System,
    has_fifo_links: bool,
    reconfigurations: u64,
    faulty: Random,
    /// When the simulator next checks whether the servers have settled.
    next_look: u64,
    /// When the clients began their last reads.
    ending_ns: Option<u64>,
    /// The end of the last fault, until the servers have settled.
    recovering_since: Option<u64>,
    recoveries: Vec<u64>,
    /// `None` once the faults have healed.
    storm: Option<ActiveStorm<'a>>,
    phase_log: PhaseLog,
    /// Whether the current event is the first of its nanosecond, and has not led to a step yet.
    is_start_of_nanosecond: bool,
}

/// Runs a system. The result depends only on the arguments.
pub fn simulate(system: &dyn System, config: &SimConfig) -> Run {
    let own = system.for_one_run();
    let mut world = World::new(own.as_deref().unwrap_or(system), config);
    world.begin();
    let end = world.run(u64::MAX);
    world.finish(end)
}

/// Runs a system with a change. Also returns the random numbers of the run, unless it replayed those of another.
pub fn vary(system: &dyn System, config: &SimConfig, variation: &Variation<'_>) -> (Run, Tape) {
    let own = system.for_one_run();
    let mut world = World::new(own.as_deref().unwrap_or(system), config);
    world.host.bug_off = variation.bug_off.clone();
    world.env.deck = Deck::new(config.cluster.len(), variation.tape);
    world.begin();
    let end = world.run(variation.until_ns.unwrap_or(u64::MAX));
    let tape = std::mem::replace(&mut world.env.deck, Deck::Off).into_tape();
    (world.finish(end), tape)
}

impl<'a> Surroundings<'a> {
    fn new(system: &dyn System, config: &'a SimConfig) -> Self {
        let stream = |label: &str| Random::stream(config.seed, label);
        let cluster = config.cluster;
        let mut skews = stream("clocks");
        let clients_skew = skew(&mut skews);
        let machine = |node: NodeId| Machine {
            clock: LocalClock::new(if cluster.role(node) == Role::Server { skew(&mut skews) } else { clients_skew }),
            disk: Disk::default(),
            broken_log: false,
            backlog: VecDeque::new(),
            busy_until: 0,
            lost_until: None,
            hopeless: false,
            crashed_by: None,
            stopped_by: None,
        };
        let machines = cluster.nodes().map(machine).collect();
        let windows = config.schedule.windows.clone();
        Self {
            config,
            about: system.about(),
            now: 0,
            active_ns: config.active_ns,
            queue: Queue::default(),
            machines,
            network: Network::new(cluster.len(), stream("network")),
            disks: stream("disk"),
            conditions: Conditions::new(cluster),
            records: windows.iter().map(FaultRecord::unopened).collect(),
            windows,
            open: Vec::new(),
            waiting: Vec::new(),
            due: Vec::new(),
            clogged: Vec::new(),
            clients: Clients::new(cluster, &config.load, config.active_ns, stream("workload")),
            story: Vec::new(),
            messages: 0,
            healed: false,
            unrest: 0,
            deck: Deck::Off,
            effects: effects::Effects::new(config.recording),
            deferred: None,
        }
    }
}

impl<'a> World<'a> {
    fn new(system: &'a dyn System, config: &'a SimConfig) -> Self {
        let setup =
            Setup { me: NodeId(0), cluster: config.cluster, mutant: config.mutant, options: config.options.clone() };
        Self {
            config,
            host: Host::new(system, setup, config.seed, config.recording),
            env: Surroundings::new(system, config),
            system,
            has_fifo_links: system.has_fifo_links(&config.options),
            reconfigurations: 0,
            faulty: Random::stream(config.seed, "faults"),
            next_look: 0,
            ending_ns: None,
            recovering_since: None,
            recoveries: Vec::new(),
            storm: ActiveStorm::of(config),
            phase_log: PhaseLog::default(),
            is_start_of_nanosecond: false,
        }
    }

    /// Starts all nodes and schedules the first events.
    fn begin(&mut self) {
        for node in self.config.cluster.nodes() {
            self.start(node);
        }
        for (id, window) in self.env.windows.iter().enumerate() {
            match &window.when {
                When::At(time) => self.env.queue.push(*time, Happening::Open(id)),
                When::On(cue) => {
                    self.env.waiting.push((id, 0));
                    if let Some(time) = cue.latest_ns {
                        self.env.queue.push(time, Happening::Open(id));
                    }
                }
            }
        }
        self.schedule_healing();
        for client in self.config.cluster.clients() {
            // Give the servers time to elect a leader before the first operation.
            if let Some(time) = self.env.clients.next_call(client, 300 * MILLISECOND) {
                self.env.queue.push(time, Happening::Invoke(client));
            }
        }
    }

    fn schedule_healing(&mut self) {
        self.env.queue.push(self.env.active_ns, Happening::Heal);
        if !self.system.clients_retry() {
            self.env.queue.push(self.env.active_ns, Happening::Tick);
        }
    }

    fn run(&mut self, until: u64) -> End {
        let mut limit = 0;
        while let Some((time, happening)) = self.env.queue.pop().or_else(|| self.after_silence()) {
            if !self.env.healed {
                limit = self.env.active_ns + self.config.settle_ns;
            }
            // Servers can't settle while clients still call new operations.
            if time > limit && !self.system.clients_retry() {
                self.env.clients.stop();
                limit = self.last_progress() + self.config.settle_ns;
            } else if time > limit && self.is_at_work() && self.host.unsettled().is_some() && self.env.clients.stop() {
                limit += self.config.settle_ns;
            }
            if time > until.min(limit) || self.host.is_aborted() {
                return End::Time;
            }
            debug_assert!(time >= self.env.now, "time goes forwards");
            self.is_start_of_nanosecond = time > self.env.now;
            self.env.now = time;
            self.happen(happening);
            while let Some(window) = self.env.due.pop() {
                self.open(window);
            }
            if let Some(since) = self.recovering_since
                && self.env.now >= self.next_look
            {
                if self.host.unsettled().is_none() {
                    self.recoveries.push(self.env.now - since);
                    self.recovering_since = None;
                }
                self.next_look = self.env.now + MILLISECOND;
            }
            if self.host.events() > self.config.most_events {
                return End::Events;
            }
            // Continue for at least a second, to detect elections that do not stop.
            let over = self.env.healed && self.env.clients.is_done() && self.env.now >= self.env.active_ns + SECOND;
            if over
                && self.env.now >= self.next_look
                && self.config.cluster.clients().all(|c| !self.host.operations().is_busy(c))
            {
                if self.is_finished() {
                    return End::Done;
                }
                self.next_look = self.env.now + LOOK_EVERY;
            }
        }
        End::Time
    }

    /// Whether the servers have settled and the final reads are complete. Plans those reads when they are due.
    fn is_finished(&mut self) -> bool {
        if self.system.clients_retry() {
            self.host.unsettled().is_none() && !self.repeat_failures() && !self.read_last()
        } else {
            !self.read_remaining_keys() && !self.make_last_attempt() && self.host.unsettled().is_none()
        }
    }

    /// Idle servers may have no timers, so that nothing happens any more before the run is finished.
    fn after_silence(&mut self) -> Option<(u64, Happening)> {
        if self.env.healed && self.repeat_failures() { self.env.queue.pop() } else { None }
    }

    /// A transaction may be aborted by a conflict alone. So before that counts against liveness, one that has failed since the
    /// faults healed is called again, while the other clients are idle. Returns whether one is.
    fn repeat_failures(&mut self) -> bool {
        let (performed, healed_ns) = (self.host.operations().performed(), self.env.active_ns);
        if never_successful(performed, healed_ns, self.config.cluster).is_none() {
            return false;
        }

        let ending_ns = self.ending_ns.unwrap_or(u64::MAX);
        let repeated = performed.iter().filter(|of| of.call_ns >= ending_ns).count();
        let mut failed =
            performed.iter().filter(|of| (healed_ns..ending_ns).contains(&of.call_ns) && of.outcome == Response::Fail);
        let Some(failure) = failed.nth(repeated) else { return false };

        let (client, begin) = (failure.client, self.env.now + MILLISECOND);
        self.env.clients.plan(client, failure.operation.clone(), begin);
        self.env.queue.push(begin, Happening::Invoke(client));
        self.ending_ns.get_or_insert(begin);
        true
    }

    /// Lets all clients read all keys at the end. Returns whether they have something to read.
    fn read_last(&mut self) -> bool {
        let keys: BTreeSet<&Value> =
            self.host.operations().performed().iter().filter_map(|of| of.operation.key.as_ref()).collect();
        let last: Vec<ClientOperation> = keys.into_iter().filter_map(|key| (self.env.about.last_read)(key)).collect();
        // The reads must not be concurrent with the last write.
        let begin = self.env.now + MILLISECOND;
        if !self.env.clients.end_with(&last, begin) {
            return false;
        }
        self.ending_ns.get_or_insert(begin);
        for client in self.config.cluster.clients() {
            self.env.queue.push(begin, Happening::Invoke(client));
        }
        true
    }

    fn happen(&mut self, happening: Happening) {
        match happening {
            Happening::Deliver(parcel) => {
                let to = parcel.to;
                if let Some((time, window)) = self.env.machines[parcel.from.index()].lost_until
                    && parcel.sent_ns <= time
                    && self.faulty.chance(0.5)
                {
                    self.env.records[window].activations += 1;
                    return self.env.effects.of_message(Harm::Lost, Some(window), &parcel);
                }
                self.give(to, HostInput::Message(parcel));
            }
            Happening::Timer { node, timer, number } => {
                if self.host.is_set(node, timer, number) {
                    self.give(node, HostInput::Timer { timer, number });
                }
            }
            Happening::Synced { by, barrier, failed } => self.synced(by, barrier, failed),
            Happening::LoadBlob { by, name, bytes } => {
                if self.is_current(by) {
                    self.give(by.node, HostInput::Blob { name, bytes });
                }
            }
            Happening::Invoke(client) => self.invoke(client),
            Happening::InvokeEarly(client) => self.invoke_early(client),
            // Skip a membership change that has not begun when all faults heal.
            Happening::Reconfigure(_) if self.env.healed => {}
            Happening::Reconfigure(operation) => {
                let admin = self.config.cluster.admin();
                if self.host.operations().is_busy(admin) {
                    return self.env.queue.push(self.env.now + SECOND / 5, Happening::Reconfigure(operation));
                }
                let call = self.host.call(admin, operation, self.env.now);
                self.give(admin, call);
            }
            Happening::Wake(node) => self.wake(node),
            Happening::Revive(by) => {
                let node = by.node;
                if self.is_current(by) && !self.host.is_up(node) && self.env.conditions.node(node).down.is_none() {
                    self.start(node);
                }
            }
            Happening::Open(window) => self.open(window),
            Happening::Close(window) => self.close(window),
            Happening::Heal => self.heal(),
            Happening::Tick => self.env.queue.push(self.env.now + LOOK_EVERY, Happening::Tick),
        }
    }

    /// A client calls its next operation, unless it is busy or has none.
    fn invoke(&mut self, client: NodeId) {
        if !self.host.operations().is_busy(client)
            && let Some(operation) = self.env.clients.next(client)
        {
            self.end_workload_of_storm();
            let call = self.host.call(client, operation, self.env.now);
            self.give(client, call);
        }
    }

    /// Whether a node has not crashed since.
    fn is_current(&self, by: Incarnation) -> bool {
        self.host.incarnation(by.node) == by.incarnation
    }

    /// A write completed or failed.
    fn synced(&mut self, by: Incarnation, barrier: Barrier, failed: bool) {
        let node = by.node;
        if !self.is_current(by) || !self.host.is_up(node) {
            return;
        }
        if failed {
            return self.give(node, HostInput::DiskFailed(barrier));
        }
        let lying = self.env.conditions.node(node).disk.lying;
        self.env.machines[node.index()].disk.sync(barrier, lying);
        self.give(node, HostInput::Durable(barrier));
    }

    fn finish(mut self, end: End) -> Run {
        let now = self.env.now;
        for record in self.env.records.iter_mut().filter(|record| record.start_ns.is_some() && record.end_ns == 0) {
            record.end_ns = now;
        }
        for outage in self.env.machines.iter().filter_map(|machine| machine.stopped_by) {
            self.env.records[outage].end_ns = now;
        }

        let liveness = self.liveness(end);
        let events = self.host.events();
        let mut observed = self.host.finish(&self.env, liveness);
        if let Some(record) = &mut observed.record {
            self.env.effects.add_to(record);
        }
        Run {
            end,
            observed,
            faults: self.env.records,
            storm_windows: self.env.windows.split_off(self.config.schedule.windows.len()),
            active_ns: self.env.active_ns,
            phases: self.phase_log.records,
            story: self.env.story,
            events,
            messages: self.env.messages,
            ending_ns: self.ending_ns,
            ended_ns: now,
            recoveries: self.recoveries,
        }
    }
}

impl World<'_> {
    /// Whether each client has had a success within the last second.
    fn is_at_work(&self) -> bool {
        let recent = self.host.operations().performed().iter().filter(|of| of.call_ns + SECOND >= self.env.now);
        let successful: BTreeSet<NodeId> =
            recent.filter(|of| matches!(of.outcome, Response::Ok(_))).map(|of| of.client).collect();
        self.config.cluster.clients().all(|client| successful.contains(&client))
    }

    /// See [`Observed::liveness`].
    fn liveness(&mut self, end: End) -> Option<Result<(), String>> {
        if self.host.is_aborted() {
            return None;
        }

        let had_time = self.env.healed && end != End::Events;
        let is_behind = had_time && !self.host.check_at_end(self.env.now);
        match self.stuck(end) {
            Some(problem) => Some(Err(problem)),
            // The watch has reported that under its own name.
            None if is_behind => None,
            None => Some(Ok(())),
        }
    }

    /// Why the run violates liveness: a client or a kind of operation without success after all faults had healed,
    /// servers that do not settle, or events or elections without end.
    fn stuck(&self, end: End) -> Option<String> {
        let restless = || {
            let restless = self.env.unrest > MOST_UNREST;
            restless.then(|| "leaders kept changing after all faults had healed".to_owned())
        };
        match end {
            End::Events => Some(format!("the run was stopped after {} events", self.host.events())),
            End::Time | End::Done if !self.system.clients_retry() => self.unreadable_keys(),
            End::Time | End::Done if self.env.healed => {
                never_successful(self.host.operations().performed(), self.env.active_ns, self.config.cluster)
                    .map(|what| format!("{what} after all faults had healed"))
                    .or_else(|| Some(format!("{}, long after all faults had healed", self.host.unsettled()?)))
                    .or_else(restless)
            }
            _ => restless(),
        }
    }
}

/// Clocks differ by up to 20 ms; correct protocols do not depend on this.
fn skew(random: &mut Random) -> i64 {
    random.below(40 * MILLISECOND) as i64 - 20 * MILLISECOND as i64
}
