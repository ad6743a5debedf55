//! Follows a [`RunSchedule`]: each step comes at its time, and after the steps that had ended before it.
//!
//! The order matters more than the times, so that a schedule also works on a slower machine. But a corrected system may
//! let an operation wait that used to return, so no step is held up for longer than twice the timeout.
//!
//! A replay tests only its schedule, so the coverage minimums don't apply: each operation must be called, each final
//! read must return, and something must succeed.

use super::nemesis::{self, Injection};
use super::schedule::ScheduledFault;
use super::stage::{Replay, Stage, Step};
use super::{ClusterUnderTest, Disruption, Surroundings, TrialPlan, disruption, lock};
use causet_systems::node::ClientOperation;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Condvar, Mutex};
use std::time::Duration;

const POLL: Duration = Duration::from_millis(10);

/// A client, as a replay sees it.
pub(super) trait Caller {
    /// Returns false if it got no connection in the time to settle.
    fn perform_scheduled(&mut self, operation: ClientOperation) -> bool;

    /// Does what must follow its last operation. The other clients do not wait for that.
    fn follow_up(&mut self);
}

impl<'a> Replay<'a> {
    /// The replay of a plan that has a schedule. If that names a leader, this waits until the cluster has one.
    pub(super) fn of(trial: &'a TrialPlan, cluster: &dyn ClusterUnderTest, around: &Surroundings) -> Option<Self> {
        let (schedule, nodes) = (trial.schedule.as_deref()?, cluster.nodes());
        let returns = schedule.operations.iter().enumerate();
        let returns = returns.filter_map(|(at, of)| Some((of.return_ns?, Step::Operation(at))));
        let faults = schedule.faults.iter().enumerate().filter(|(_, fault)| fault.kind != disruption::COMMAND);
        let switches =
            faults.flat_map(|(at, of)| [(of.start_ns, Step::FaultBegins(at)), (of.end_ns(), Step::FaultEnds(at))]);
        let replay = Self {
            schedule,
            unfinished: Mutex::new(returns.chain(switches).collect()),
            has_progressed: Condvar::new(),
            lag_ns: AtomicU64::new(0),
            cast: Mutex::new((0..nodes.len()).collect()),
            roles: cluster.roles(),
            uncalled: AtomicU64::new(0),
        };
        if let Some(first) = schedule.faults.iter().find(|fault| fault.leader.is_some()) {
            let (Surroundings { clock, stop, .. }, last) = (around, around.clock.elapsed() + trial.settle);
            while cluster.leader().is_none() && clock.elapsed() < last && clock.sleep(POLL, stop) {}
            replay.victims(first, &nodes, cluster.leader());
        }
        Some(replay)
    }

    /// Gives the part of the fault's leader to the node that leads now, and returns the nodes that the fault hits then.
    fn victims(&self, fault: &ScheduledFault, nodes: &[String], leader: Option<usize>) -> Vec<usize> {
        let part = |name: &String| nodes.iter().position(|node| node == name);
        let mut cast = lock(&self.cast);
        let present_part = cast.iter().position(|node| Some(*node) == leader);
        if let Some((leading_part, present_part)) = fault.leader.as_ref().and_then(part).zip(present_part)
            && self.roles.iter().all(|role| role.nodes.contains(&leading_part) == role.nodes.contains(&present_part))
        {
            cast.swap(leading_part, present_part);
        }
        fault.nodes.iter().filter_map(part).map(|part| cast[part]).collect()
    }

    /// The client that is connected to the node which plays the part of this client's node.
    pub(super) fn seat(&self, client: usize) -> usize {
        let cast = lock(&self.cast);
        let served: Vec<usize> = (0..cast.len())
            .filter(|node| self.roles.iter().all(|role| role.has_clients || !role.nodes.contains(node)))
            .collect();
        let place = client % served.len();
        client - place + served.iter().position(|node| *node == cast[served[place]]).unwrap_or(place)
    }

    fn due(&self, stage: &Stage<'_>, at_ns: u64) -> Duration {
        stage.begin + Duration::from_nanos(at_ns + self.lag_ns.load(Ordering::Acquire))
    }

    /// Waits until a step of this time may begin. Returns false if the run was stopped.
    fn await_turn(&self, stage: &Stage<'_>, at_ns: u64) -> bool {
        let Stage { trial, clock, stop, .. } = stage;
        // The lag may grow while this waits.
        while clock.sleep_until(self.due(stage, at_ns), stop) {
            let (unfinished, due) = (lock(&self.unfinished), self.due(stage, at_ns));
            let is_next = unfinished.first().is_none_or(|(end_ns, _)| *end_ns >= at_ns);
            if clock.elapsed() >= due + if is_next { Duration::ZERO } else { 2 * trial.timeout } {
                return true;
            }
            drop(self.has_progressed.wait_timeout(unfinished, POLL));
        }
        false
    }

    fn finish(&self, end_ns: u64, step: Step) {
        lock(&self.unfinished).remove(&(end_ns, step));
        self.has_progressed.notify_all();
    }

    /// Hands each operation of a client to it.
    pub(super) fn work(&self, stage: &Stage<'_>, client: usize, caller: &mut dyn Caller) {
        for (at, of) in self.schedule.operations.iter().enumerate().filter(|(_, of)| of.client_index() == Some(client))
        {
            if !self.await_turn(stage, of.at_ns.unwrap_or_default()) {
                return;
            }
            let is_called = of.operation().is_ok_and(|operation| caller.perform_scheduled(operation));
            self.uncalled.fetch_add(u64::from(!is_called), Ordering::AcqRel);
            self.finish(of.return_ns.unwrap_or_default(), Step::Operation(at));
            caller.follow_up();
        }
    }

    /// Injects the faults of these kinds, which take turns.
    pub(super) fn disrupt(&self, stage: &Stage<'_>, kinds: &[Disruption]) -> Result<(), String> {
        for (at, fault) in self.schedule.faults.iter().enumerate() {
            let Some(kind) = fault.disruption()?.filter(|kind| kinds.contains(kind)) else { continue };
            if !self.await_turn(stage, fault.start_ns) {
                break;
            }
            // Damage and upgrades stay with their nodes, which therefore can't change places.
            let is_lasting = stage.trial.faults.iter().any(|of| *of == Disruption::Restart || of.damage().is_some());
            let victims = self.victims(fault, &stage.nodes, stage.leader().filter(|_| !is_lasting));
            let injection = Injection {
                fault: kind,
                victims,
                offset_ms: fault.offset_ms,
                seed: fault.seed,
                zero_tails: fault.zero_tails,
            };
            nemesis::inject(stage, &injection, &|| {
                let late = (stage.clock.elapsed() - stage.begin).saturating_sub(Duration::from_nanos(fault.start_ns));
                self.lag_ns.fetch_max(late.as_nanos() as u64, Ordering::AcqRel);
                self.finish(fault.start_ns, Step::FaultBegins(at));
                self.await_turn(stage, fault.end_ns())
            })?;
            self.finish(fault.end_ns(), Step::FaultEnds(at));
        }
        Ok(())
    }

    /// Waits for this run of the user's command, counted from 1. Returns false if there is none.
    pub(super) fn await_command(&self, stage: &Stage<'_>, round: usize) -> bool {
        let mut commands = self.schedule.faults.iter().filter(|fault| fault.kind == disruption::COMMAND);
        commands.nth(round - 1).is_some_and(|command| self.await_turn(stage, command.start_ns))
    }

    /// Why a replay without a violation does not show that the schedule has none.
    pub(super) fn gap(&self, stage: &Stage<'_>) -> Option<String> {
        match self.uncalled.load(Ordering::Acquire) {
            0 if lock(&stage.operations).iter().any(|of| of.error.is_none()) => None,
            0 => Some("no operation of the schedule succeeded".to_owned()),
            uncalled => Some(format!("operations of the schedule that got no connection within --settle: {uncalled}")),
        }
    }
}
