//! Runs on an application that is served over HTTP: each restores a moment of the recording, sends one or two requests, and
//! reads what they have changed.

use crate::action::Action;
use crate::compare::{Knowledge, Order, Response, Role, Run, Times};
use crate::database::{GateState, Heartbeats, Pending, Scratch, Unlogged};
use crate::error::{ProvokeError, Result};
use crate::http::{Application, Flight, Request};
use crate::recording::Recording;
use crate::redis::Redis;
use crate::rows::{Delta, Moment, TableId, Write};
use crate::stage::{ConcurrentRun, Meanwhile, Original, Schedule, SerialRun};
use crate::{Observer, POLL_PERIOD};
use causet_report::outcome::PairCoverage;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};
use tokio::runtime::Handle;

/// A request counts as hung after this time, and ten times what it took in the recording.
const MIN_REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// After this time without a change, no job is expected any more. It also puts a whole second between the recording and its replays.
pub(crate) const QUIET_PERIOD: Duration = Duration::from_millis(1100);
/// What still changes after this time belongs to no request.
const MAX_JOB_DURATION: Duration = Duration::from_secs(10);
const WATCH_PERIOD: Duration = Duration::from_millis(20);

/// A recorded request that can be sent again.
#[derive(Clone)]
pub(crate) struct Actor<'a> {
    pub request: &'a Request,
    pub action: Action,
    pub recorded_duration: Duration,
    pub times: Times,
    pub recorded_status: u16,
    /// What its recording wrote, apart from times.
    pub footprint: BTreeSet<Write>,
    /// Whether it is a GET that wrote nothing, and so is never held.
    pub is_reader: bool,
}

impl Actor<'_> {
    pub(crate) fn original(&self) -> Original {
        Original {
            status: self.recorded_status,
            footprint: self.footprint.clone(),
            is_reader: self.is_reader,
            has_written: !self.action.tables.is_empty(),
        }
    }
}

/// Two requests, and the state on which they run.
pub(crate) struct Scene<'a> {
    pub moment: Moment,
    pub first: &'a Actor<'a>,
    pub second: &'a Actor<'a>,
}

impl Scene<'_> {
    pub(crate) fn times(&self) -> Times {
        self.first.times.union(&self.second.times)
    }

    pub(crate) fn actor(&self, role: Role) -> &Actor<'_> {
        match role {
            Role::First => self.first,
            Role::Second => self.second,
        }
    }
}

/// How long a run waits for jobs after a response.
#[derive(Clone, Copy)]
pub(crate) enum Settling {
    /// As long as the jobs of its requests are known to take.
    AsKnown,
    /// Until nothing has changed for this long.
    UntilQuiet(Duration),
}

pub(crate) struct Served<'a> {
    pub database: &'a mut (dyn Scratch + 'static),
    pub unlogged: &'a Unlogged,
    pub redis: Option<&'a mut Redis>,
    pub application: &'a Application,
    pub runtime: &'a Handle,
    pub recording: &'a Recording,
    pub knowledge: &'a mut Knowledge,
    pub observer: &'a dyn Observer,
    /// The base of the database's log.
    pub moment: Moment,
    /// The requests of the present run. They are here so that they can be awaited after an error.
    pub flights: BTreeMap<Role, Flight>,
    /// The tables at whose writes a request can be held, with the heartbeats that their gates let pass.
    pub gated: BTreeMap<TableId, Heartbeats>,
    /// The most sessions that the application had while a request seemed to wait for a held one.
    pub most_sessions: i64,
    pub coverage: PairCoverage,
}

impl Served<'_> {
    pub(crate) fn serial(&mut self, scene: &Scene<'_>, order: Order, settling: Settling) -> Result<SerialRun> {
        let roles = match order {
            Order::Alone(role) => vec![role],
            Order::BeginningWith(role) => vec![role, role.other()],
        };
        self.restore(scene.moment)?;
        let tick = self.database.draw_tick()?;

        let mut serial = SerialRun { run: Run::default(), prompt: Delta::default(), steps: BTreeMap::new() };
        for &role in &roles {
            let began = self.send(scene, role);
            self.await_responses(began)?;
            self.count_time(began.elapsed());

            let pending = self.database.pending()?;
            serial.run.writes = pending.count_writes();

            let Pending { delta: prompt, steps } = pending;
            if !self.knowledge.compared(&prompt.minus(&serial.run.delta), &scene.times()).is_empty() {
                serial.run.effective.insert(role);
            }
            if role == roles[0] {
                serial.prompt = prompt.clone();
                serial.steps = steps.into_iter().map(|(own, step)| (own - tick, step)).collect();
            }
            serial.run.delta = self.settle(prompt, &[&scene.actor(role).action], settling)?;
        }

        serial.run.responses = self.take_responses();
        Ok(serial)
    }

    /// `None` if the request has ended before it reached the step.
    pub(crate) fn concurrent(
        &mut self,
        scene: &Scene<'_>,
        schedule: Schedule,
        settling: Settling,
    ) -> Result<Option<ConcurrentRun>> {
        self.restore(scene.moment)?;
        let tick = self.database.draw_tick()?;
        self.database.close_gate(tick + schedule.step, schedule.locked_table)?;

        let began = self.send(scene, schedule.held);
        let meanwhile = match self.await_hold(schedule.held, began)? {
            true => Some(self.overtake(scene, schedule)?),
            false => None,
        };
        self.database.open_gate()?;
        self.await_responses(began)?;

        let idle = if meanwhile == Some(Meanwhile::Nothing) { schedule.patience } else { Duration::ZERO };
        self.count_time(began.elapsed().saturating_sub(idle));

        let pending = self.database.pending()?;
        let writes = pending.count_writes();
        let delta = self.settle(pending.delta, &[&scene.first.action, &scene.second.action], settling)?;
        let undisturbed = (meanwhile == Some(Meanwhile::Ended)).then_some(schedule.held.other());
        let run = Run { delta, responses: self.take_responses(), undisturbed, writes, ..Run::default() };
        Ok(meanwhile.map(|meanwhile| ConcurrentRun { run, meanwhile }))
    }

    /// Sends a request on the rows that the last run has left, and returns whether it fails.
    pub(crate) fn fails_afterwards(&mut self, scene: &Scene<'_>, role: Role) -> Result<bool> {
        let began = self.send(scene, role);
        self.await_responses(began)?;
        self.count_time(began.elapsed());

        let prompt = self.database.pending()?.delta;
        self.settle(prompt, &[&scene.actor(role).action], Settling::AsKnown)?;
        Ok(self.take_responses().values().any(Response::is_failure))
    }

    /// Gives steps to the tables that requests are known to write, and returns whether that has changed any. Other tables have
    /// none, so that the statements of jobs draw no ticks.
    pub(crate) fn extend_gate(&mut self) -> Result<bool> {
        let background = &self.knowledge.background;
        let mut has_changed = false;

        for &table in background.prompt_tables() {
            let heartbeats = background.heartbeats(table);
            if self.gated.get(&table) != Some(&heartbeats) {
                self.database.install_gate(table, &heartbeats)?;
                self.gated.insert(table, heartbeats);
                has_changed = true;
            }
        }
        Ok(has_changed)
    }

    /// Waits until the jobs of earlier runs are done.
    pub(crate) fn calm_down(&mut self) -> Result<()> {
        let pending = self.database.pending()?.delta;
        self.settle(pending, &[], Settling::UntilQuiet(QUIET_PERIOD)).map(drop)
    }

    /// Lets the requests of a run end that an error or the user has cut short, so that they don't write after the last restore.
    pub(crate) fn release(&mut self) -> Result<()> {
        self.database.open_gate()?;
        for flight in self.flights.values_mut() {
            let _ = flight.wait(MIN_REQUEST_TIMEOUT);
        }
        self.flights.clear();
        Ok(())
    }

    pub(crate) fn check_unlogged(&mut self) -> Result<()> {
        self.unlogged.check(self.database)
    }

    fn check_stop(&self) -> Result<()> {
        if self.observer.is_stopped() { Err(ProvokeError::Stopped) } else { Ok(()) }
    }

    fn restore(&mut self, moment: Moment) -> Result<()> {
        self.check_stop()?;
        let began = Instant::now();
        self.database.restore(&self.recording.shift(self.moment, moment))?;
        self.moment = moment;
        if let Some(redis) = &mut self.redis {
            redis.rewind(moment)?;
        }

        self.coverage.restores += 1;
        self.coverage.restores_ms += began.elapsed().as_secs_f64() * 1e3;
        Ok(())
    }

    fn send(&mut self, scene: &Scene<'_>, role: Role) -> Instant {
        let timeout = MIN_REQUEST_TIMEOUT + 10 * (scene.first.recorded_duration + scene.second.recorded_duration);
        let flight = self.application.send(scene.actor(role).request, timeout, self.runtime);
        let began = flight.began;

        self.flights.insert(role, flight);
        self.coverage.replayed_requests += 1;
        began
    }

    /// Waits for a moment, and returns whether the request has its response.
    fn has_ended(&mut self, role: Role) -> Result<bool> {
        self.check_stop()?;
        self.flights.get_mut(&role).map_or(Ok(true), |flight| flight.wait(POLL_PERIOD))
    }

    fn await_responses(&mut self, began: Instant) -> Result<()> {
        while !(self.has_ended(Role::First)? && self.has_ended(Role::Second)?) {}
        self.database.wait_for_commits(began)?;
        self.database.check_rejections()
    }

    fn take_responses(&mut self) -> BTreeMap<Role, Response> {
        let flights = std::mem::take(&mut self.flights).into_iter();
        flights.filter_map(|(role, flight)| Some((role, flight.response?))).collect()
    }

    fn count_time(&mut self, time: Duration) {
        self.coverage.requests_ms += time.as_secs_f64() * 1e3;
    }

    /// Returns whether the request is held, rather than has ended.
    fn await_hold(&mut self, role: Role, began: Instant) -> Result<bool> {
        loop {
            let has_ended = self.has_ended(role)?;
            if self.database.gate_state()? != GateState::Empty {
                return Ok(true);
            }
            if has_ended {
                self.database.wait_for_commits(began)?;
                return Ok(self.database.gate_state()? != GateState::Empty);
            }
        }
    }

    /// Sends the other request, and lets it get as far as it can.
    fn overtake(&mut self, scene: &Scene<'_>, schedule: Schedule) -> Result<Meanwhile> {
        let role = schedule.held.other();
        let began = self.send(scene, role);

        while began.elapsed() < schedule.patience {
            if self.has_ended(role)? {
                return Ok(Meanwhile::Ended);
            }
            if self.database.gate_state()? == GateState::Blocking {
                return Ok(Meanwhile::Blocked);
            }
        }

        self.most_sessions = self.most_sessions.max(self.database.other_sessions()?);
        Ok(Meanwhile::Nothing)
    }

    /// Waits for jobs, learns what they write, and returns all changes of the run.
    fn settle(&mut self, mut delta: Delta, causes: &[&Action], settling: Settling) -> Result<Delta> {
        let responded = Instant::now();
        let mut last_change = responded;

        loop {
            let is_settled = match settling {
                Settling::UntilQuiet(period) => last_change.elapsed() >= period,
                Settling::AsKnown => {
                    let delay = causes.iter().filter_map(|action| self.knowledge.background.delay(action)).max();
                    delay.is_none_or(|delay| responded.elapsed() >= delay.mul_f64(1.5) + WATCH_PERIOD)
                }
            };
            // Work that touches other rows all the time, such as a backfill, never becomes known as idle.
            if is_settled || responded.elapsed() > 2 * MAX_JOB_DURATION {
                return Ok(delta);
            }
            self.check_stop()?;
            std::thread::sleep(WATCH_PERIOD);

            let now = self.database.pending()?.delta;
            let changes = now.minus(&std::mem::replace(&mut delta, now.clone()));
            let late = self.knowledge.foreground(&changes);
            if late.is_empty() {
                continue;
            }

            last_change = Instant::now();
            let Knowledge { background, catalog, .. } = &mut *self.knowledge;
            if responded.elapsed() > MAX_JOB_DURATION {
                background.note_idle(&changes, catalog);
            } else {
                background.note_late(&late, catalog, causes, responded.elapsed());
            }
        }
    }
}
