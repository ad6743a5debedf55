//! Carries out the phases of a [storm](crate::sim::storm).
//!
//! A storm is saved as windows and operations with fixed times, and must then repeat itself exactly. Events of the same
//! nanosecond happen in the order in which they were queued, and a replay queues its windows at the start. So whatever a
//! phase does gets a nanosecond of its own, or, if it precedes the effects of a step, the beginning of that step's.

use super::*;
use crate::sim::storm::{InputType, Phase, PhaseFault, Phases, Reenactor, Shape, Step};

/// The role that a storm may spare.
const LEADER: &str = "leader";

/// A storm in progress.
pub(super) struct ActiveStorm<'a> {
    phases: Phases<'a>,
    reenactor: Option<Reenactor<'a>>,
    /// The windows of the current phase.
    windows: Vec<WindowId>,
    /// When the last action of the current phase takes place. No phase begins before that.
    established_ns: u64,
}

impl<'a> ActiveStorm<'a> {
    pub(super) fn of(config: &'a SimConfig) -> Option<Self> {
        let storm = config.storm.as_ref()?;
        Some(Self {
            phases: Phases::new(storm, config.cluster, config.seed),
            reenactor: storm.reenactment.as_ref().map(|reenactment| Reenactor::new(reenactment, config.cluster)),
            windows: Vec::new(),
            established_ns: 0,
        })
    }
}

/// An effect of a step that waits until the storm has seen the step.
pub(super) enum Deferred {
    Send(Parcel),
    Timer { node: NodeId, timer: Timer, number: u64, after: u64 },
    Write(Incarnation, NewWrite),
    LoadBlob(Incarnation, String),
}

impl World<'_> {
    /// Runs a step, and lets the storm strike before its effects.
    pub(super) fn step_in_storm(&mut self, node: NodeId, input: &HostInput) -> Stepped {
        self.env.deferred = Some(Vec::new());
        let stepped = self.host.step(&mut self.env, node, input);
        let effects = self.env.deferred.take().unwrap_or_default();

        if stepped == Stepped::Done
            && let Some(mut storm) = self.storm.take()
        {
            let step = self.describe(node, input, &effects);
            let phase = self.phase_at(&mut storm, &step);
            self.stretch_run(storm.phases.scale().unwrap_or(1));
            if let Some(phase) = &phase {
                self.begin_phase(&mut storm, phase);
            }
            self.phase_log.add(step, phase);
            self.storm = Some(storm);
        }

        for effect in effects {
            match effect {
                Deferred::Send(parcel) => self.env.send(parcel),
                Deferred::Timer { node, timer, number, after } => self.env.set_timer(node, timer, number, after),
                Deferred::Write(by, write) => self.env.write(by, write),
                Deferred::LoadBlob(by, name) => self.env.load_blob(by, name),
            }
        }
        stepped
    }

    fn phase_at(&self, storm: &mut ActiveStorm<'_>, step: &Step) -> Option<Phase> {
        let may_begin = self.env.now > storm.established_ns;
        match &mut storm.reenactor {
            Some(reenactor) if may_begin => reenactor.phase_at(step, &self.phase_log),
            Some(_) => None,
            None => {
                let begins = storm.phases.is_due(step, self.config.active_ns) && may_begin;
                begins.then(|| storm.phases.begin(step, self.host.with_role(LEADER).contains(&step.node)))
            }
        }
    }

    /// Makes the time of the faults longer by the scale of the storm, with the same number of operations.
    fn stretch_run(&mut self, scale: u64) {
        let active_ns = scale * self.config.active_ns;
        if active_ns > self.env.active_ns && self.config.storm.as_ref().is_some_and(|storm| storm.stretches_run) {
            self.env.active_ns = active_ns;
            self.env.clients.slow_down(scale);
            self.env.queue.extract(|happening| matches!(happening, Happening::Heal | Happening::Tick));
            self.schedule_healing();
        }
    }

    fn describe(&self, node: NodeId, input: &HostInput, effects: &[Deferred]) -> Step {
        let input = match input {
            HostInput::Message(parcel) => InputType::Message(parcel.name),
            HostInput::Timer { timer, .. } => InputType::Timer(timer.name),
            _ => InputType::Other,
        };
        let mut shape = Shape { input, sent: BTreeSet::new(), writes: false };
        let mut addressee = None;
        for effect in effects {
            match effect {
                Deferred::Send(parcel) => {
                    shape.sent.insert(parcel.name);
                    if parcel.to != node && self.config.cluster.role(parcel.to) == Role::Server {
                        addressee = Some(parcel.to);
                    }
                }
                Deferred::Write(..) => shape.writes = true,
                Deferred::Timer { .. } | Deferred::LoadBlob(..) => {}
            }
        }
        Step { time_ns: self.env.now, node, shape, addressee }
    }

    fn begin_phase(&mut self, storm: &mut ActiveStorm<'_>, phase: &Phase) {
        // Opening a window also restarts the servers that have halted, which a replay would do before this step.
        let is_halted = |node| !self.host.is_up(node) && self.env.conditions.node(node).down.is_none();
        let may_precede = self.is_start_of_nanosecond && !self.config.cluster.servers().any(is_halted);
        let mut time_ns = self.env.now + phase.lag_ns;

        for id in std::mem::take(&mut storm.windows) {
            time_ns = self.env.queue.free_time_after(time_ns);
            self.env.queue.push(time_ns, Happening::Close(id));
            let window = &mut self.env.windows[id];
            if let When::At(start_ns) = window.when {
                window.duration_ns = window.duration_ns.min(time_ns - start_ns);
            }
        }

        if let Some((node, fault)) = &phase.restart {
            time_ns = self.env.queue.free_time_after(time_ns);
            let id = self.add_window(fault, *node, time_ns, 1);
            self.env.queue.push(time_ns, Happening::Open(id));
            // It closes in the next nanosecond.
            time_ns += 1;
        }

        for fault in &phase.faults {
            if may_precede && !fault.stops_server() {
                let id = self.add_window(fault, phase.victim, self.env.now, phase.longest_ns);
                self.open(id);
                storm.windows.push(id);
            } else {
                time_ns = self.env.queue.free_time_after(time_ns);
                let id = self.add_window(fault, phase.victim, time_ns, phase.longest_ns);
                self.env.queue.push(time_ns, Happening::Open(id));
                storm.windows.push(id);
            }
        }

        if phase.has_call
            && let Some(client) = self.idle_client_of(phase.victim)
        {
            time_ns = self.env.queue.free_time_after(time_ns);
            self.env.queue.push(time_ns, Happening::InvokeEarly(client));
        }
        storm.established_ns = time_ns;
    }

    fn add_window(&mut self, fault: &PhaseFault, node: NodeId, start_ns: u64, duration_ns: u64) -> WindowId {
        let window = Window {
            fault: fault.kind,
            nodes: vec![node],
            role: None,
            when: When::At(start_ns),
            duration_ns,
            amount: fault.amount,
        };
        self.env.records.push(FaultRecord::unopened(&window));
        self.env.windows.push(window);
        self.env.windows.len() - 1
    }

    /// A client that will send its next request to this server, or else one that may.
    fn idle_client_of(&self, server: NodeId) -> Option<NodeId> {
        let idle = || self.config.cluster.clients().filter(|client| !self.host.operations().is_busy(*client));
        let knowing = |leader| idle().find(|client| self.host.known_leader(*client) == leader);
        knowing(Some(server)).or_else(|| knowing(None))
    }

    /// A client calls its next operation now, instead of after its pause.
    pub(super) fn invoke_early(&mut self, client: NodeId) {
        if self.env.healed || self.host.operations().is_busy(client) {
            return;
        }
        if self.config.storm.as_ref().is_some_and(|storm| storm.adds_operations) {
            self.env.clients.add_operation();
        } else if !self.env.clients.is_behind(self.env.now, self.env.active_ns) {
            return;
        }

        self.env.queue.extract(|happening| matches!(happening, Happening::Invoke(of) if *of == client));
        self.invoke(client);
    }

    /// Forgets the pauses of the clients once the workload is over. A replay does not have them, and they would move the
    /// final reads.
    pub(super) fn end_workload_of_storm(&mut self) {
        if self.config.storm.is_some() && self.ending_ns.is_none() && self.env.clients.is_done() {
            self.env.queue.extract(|happening| matches!(happening, Happening::Invoke(_)));
        }
    }
}
