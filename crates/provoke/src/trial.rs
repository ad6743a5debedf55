//! The trial of one pair: its serial orders, its schedules, and the replays that confirm a race.

use crate::compare::{Disagreement, Harm, Order, Role, Run, SerialRuns, Specification};
use crate::database::Step;
use crate::error::Result;
use crate::stage::{Actor, ConcurrentRun, Meanwhile, QUIET_PERIOD, Scene, Schedule, Settling, Stage};
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub(crate) const REPLAYS: usize = 5;
/// After the release, the application decides the order again. So one replay of a real race may miss.
const MAX_MISSES: usize = 1;
/// The number of results that replays may fail to repeat before the pair is given up as unstable.
const MAX_DOUBTS: usize = 3;
/// A request with more steps has a loop, which is held in its first rounds and in its last.
const MAX_STEPS: i64 = 64;
const ROUNDS_OF_A_LOOP: usize = 2;
/// How long a request may take beyond its usual time, on a busy machine.
const MIN_PATIENCE: Duration = Duration::from_millis(500);
/// The further patience with a request that shows whether the application has a second worker. It is spent once.
const PROBE_PATIENCE: Duration = Duration::from_secs(3);

pub(crate) enum TrialResult {
    Race(Box<Race>),
    Serializable,
    Undecided(Undecided),
}

/// Why a pair has no verdict.
pub(crate) enum Undecided {
    OtherStatus {
        recorded: u16,
        replayed: Option<u16>,
    },
    NoEffect,
    /// Perhaps it needs a row that a request in between creates.
    SecondHasNoEffect,
    OnlyMaskedWrites,
    BodyTooLarge,
    NeverHeld,
    SearchEnded,
    OneWorker,
    ApplicationGone,
    SerialRunsDisagree(Disagreement),
    NotRepeated,
    OnlyInJobs,
}

impl Undecided {
    /// Whether a job that is not known yet could be the reason.
    pub(crate) fn is_instability(&self) -> bool {
        matches!(self, Self::SerialRunsDisagree(_) | Self::NotRepeated | Self::OnlyInJobs)
    }
}

/// A run that matches no serial order.
pub(crate) struct Race {
    pub schedule: Schedule,
    pub concurrent: ConcurrentRun,
    pub harm: Harm,
    /// How many replays had the same harm.
    pub repeated: usize,
}

impl Race {
    /// If the other request had to wait, both went on together, and their order was chance.
    fn is_by_chance(&self) -> bool {
        self.concurrent.meanwhile != Meanwhile::Ended
    }
}

/// What is known about whether the application handles two requests at once.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Workers {
    Unknown,
    One,
    Several,
}

/// Requests that have nothing to do with a pair. They tell a mutex from a single worker.
pub(crate) struct Bystanders<'a> {
    pub actors: Vec<&'a Actor<'a>>,
    /// If not, their responses do not show that the application has a second connection to it.
    pub use_database: bool,
}

pub(crate) struct Trial<'a> {
    scene: &'a Scene<'a>,
    pub serial: SerialRuns,
    /// Of each request alone.
    pub steps: BTreeMap<Role, BTreeMap<i64, Step>>,
    /// The steps at which a request was held.
    pub schedules: u64,
    /// Whether a schedule gave both requests a success, although each serial order refuses one.
    pub has_double_success: bool,
    doubts: Vec<Undecided>,
}

impl<'a> Trial<'a> {
    pub(crate) fn new(scene: &'a Scene<'a>, is_twice: bool) -> Self {
        let serial = SerialRuns { by_order: BTreeMap::new(), is_twice, times: scene.times() };
        Self { scene, serial, steps: BTreeMap::new(), schedules: 0, has_double_success: false, doubts: Vec::new() }
    }

    pub(crate) fn conduct(
        &mut self,
        stage: &mut Stage<'_>,
        workers: &mut Workers,
        bystanders: &Bystanders<'_>,
    ) -> Result<TrialResult> {
        if let Some(undecided) = self.run_serial_orders(stage)? {
            return Ok(TrialResult::Undecided(undecided));
        }

        let mut suspects = Vec::new();
        for schedule in self.all_schedules() {
            let Some(concurrent) = self.run_schedule(stage, schedule)? else { continue };
            self.schedules += 1;

            if concurrent.meanwhile != Meanwhile::Nothing {
                *workers = Workers::Several;
            } else if *workers == Workers::Unknown {
                *workers = self.count_workers(stage, schedule, bystanders)?;
            }
            if *workers == Workers::One {
                return Ok(TrialResult::Undecided(Undecided::OneWorker));
            }

            let harm = match Specification::learn(&self.serial, stage.knowledge) {
                Ok(specification) => specification.judge(&concurrent.run),
                Err(disagreement) => {
                    return Ok(TrialResult::Undecided(Undecided::SerialRunsDisagree(disagreement)));
                }
            };
            let Some(harm) = harm else {
                self.has_double_success |= self.serial.is_double_success(&concurrent.run);
                continue;
            };

            // A later schedule may show the same harm without chance, or a worse one than an error.
            let suspect = Race { schedule, concurrent, harm, repeated: 0 };
            if suspect.harm == Harm::Error || suspect.is_by_chance() {
                suspects.push(suspect);
            } else if let Some(result) = self.confirm(stage, suspect)? {
                return Ok(result);
            }
        }

        suspects.order_by_key(|suspect| (suspect.harm == Harm::Error, suspect.is_by_chance()));
        for suspect in suspects {
            if let Some(result) = self.confirm(stage, suspect)? {
                return Ok(result);
            }
        }

        let undecided = self.doubts.pop().or((self.schedules == 0).then_some(Undecided::NeverHeld));
        Ok(undecided.map_or(TrialResult::Serializable, TrialResult::Undecided))
    }

    /// The number of steps of the requests, of which [`schedules`](Self::schedules) were held.
    pub(crate) fn all_steps(&self) -> u64 {
        self.steps.values().map(|steps| last_step(steps).unsigned_abs()).sum()
    }

    fn roles(&self) -> &'static [Role] {
        if self.serial.is_twice { &[Role::First] } else { &[Role::First, Role::Second] }
    }

    /// Returns a reason if the pair needs no schedules.
    fn run_serial_orders(&mut self, stage: &mut Stage<'_>) -> Result<Option<Undecided>> {
        // A second request that wrote nothing in the recording has had its turn after the first one.
        let writes_alone =
            self.serial.is_twice || self.run_serial(stage, Order::Alone(Role::Second))?.contains(&Role::Second);
        if !writes_alone && self.scene.second.action.tables.is_empty() {
            return Ok(Some(Undecided::SecondHasNoEffect));
        }

        let both = self.run_serial(stage, Order::BeginningWith(Role::First))?;
        if !both.contains(&Role::First) {
            return Ok(Some(Undecided::NoEffect));
        }
        if !writes_alone && !both.contains(&Role::Second) {
            return Ok(Some(Undecided::SecondHasNoEffect));
        }

        // Among three runs, a state such as "pending" comes twice, and a random text does not.
        let (first, second) = (Order::BeginningWith(Role::First), Order::BeginningWith(Role::Second));
        let repeats: &[Order] = if self.serial.is_twice { &[first, first] } else { &[second, first, second] };
        for order in [Order::Alone(Role::First)].iter().chain(repeats) {
            self.run_serial(stage, *order)?;
        }
        Ok(Specification::learn(&self.serial, stage.knowledge).err().map(Undecided::SerialRunsDisagree))
    }

    /// Returns the requests that had an effect.
    fn run_serial(&mut self, stage: &mut Stage<'_>, order: Order) -> Result<BTreeSet<Role>> {
        let serial = stage.serial(self.scene, order, Settling::AsKnown)?;
        if let Order::Alone(role) = order {
            // At another moment than its own, a request may write other tables.
            let knowledge = &mut *stage.knowledge;
            knowledge
                .background
                .note_prompt(&knowledge.compared(&serial.prompt, &self.serial.times), &knowledge.catalog);
            if stage.extend_gate()? {
                return self.run_serial(stage, order);
            }
            self.steps.entry(role).or_insert(serial.steps);
        }

        let repeats = self.serial.by_order.entry(order).or_default();
        if let Some(earlier) = repeats.first() {
            self.serial.times.note_repeat(&earlier.delta, &serial.run.delta);
        }
        let effective = serial.run.effective.clone();
        repeats.push(serial.run);
        Ok(effective)
    }

    fn all_schedules(&self) -> Vec<Schedule> {
        let responses = self.serial.by_order.values().flatten().flat_map(|run| run.responses.values());
        let patience = MIN_PATIENCE + 3 * responses.map(|response| response.duration).max().unwrap_or_default();

        let of_role = |&held: &Role| {
            steps_to_hold(&self.steps[&held]).into_iter().map(move |step| Schedule { held, step, patience })
        };
        self.roles().iter().flat_map(of_role).collect()
    }

    /// A run in which the hold has worked. A second one is tried if it has not, since a job may have shifted the ticks.
    fn run_schedule(&self, stage: &mut Stage<'_>, schedule: Schedule) -> Result<Option<ConcurrentRun>> {
        match stage.concurrent(self.scene, schedule, Settling::AsKnown)? {
            None => stage.concurrent(self.scene, schedule, Settling::AsKnown),
            held => Ok(held),
        }
    }

    /// Sends an unrelated request during the same hold.
    fn count_workers(&self, stage: &mut Stage<'_>, schedule: Schedule, bystanders: &Bystanders<'_>) -> Result<Workers> {
        for bystander in &bystanders.actors {
            let scene = Scene { moment: self.scene.moment, first: self.scene.actor(schedule.held), second: bystander };
            let schedule = Schedule { held: Role::First, patience: schedule.patience + PROBE_PATIENCE, ..schedule };
            let probe = stage.concurrent(&scene, schedule, Settling::AsKnown)?;

            let has_answered = probe.is_some_and(|run| run.meanwhile != Meanwhile::Nothing);
            if has_answered && (bystanders.use_database || stage.most_sessions > 1) {
                return Ok(Workers::Several);
            }
        }
        Ok(Workers::One)
    }

    /// Replays a schedule, in turns with serial controls: whatever disturbs the replays then disturbs the controls too.
    /// Returns a result if this ends the trial.
    fn confirm(&mut self, stage: &mut Stage<'_>, mut suspect: Race) -> Result<Option<TrialResult>> {
        let mut controls: Vec<Order> = self.roles().iter().map(|role| Order::BeginningWith(*role)).collect();
        controls.extend(self.roles().iter().map(|role| Order::Alone(*role)));

        let mut replays: Vec<Run> = Vec::new();
        for (replay, control) in (1..=REPLAYS).zip(controls.iter().cycle()) {
            // A job may yet repair the rows. The wait also lets the clock move on before the last control.
            let awaits_jobs = replay == REPLAYS && suspect.harm != Harm::Error;
            let settling = if awaits_jobs { Settling::UntilQuiet(QUIET_PERIOD) } else { Settling::AsKnown };
            replays.extend(stage.concurrent(self.scene, suspect.schedule, settling)?.map(|replayed| replayed.run));
            self.run_serial(stage, *control)?;

            // All runs are judged anew, since the control may have shown that more values vary.
            let specification = match Specification::learn(&self.serial, stage.knowledge) {
                Ok(specification) => specification,
                Err(disagreement) => {
                    return Ok(Some(TrialResult::Undecided(Undecided::SerialRunsDisagree(disagreement))));
                }
            };
            let Some(harm) = specification.judge(&suspect.concurrent.run) else { return Ok(None) };
            suspect.repeated =
                replays.iter().filter_map(|run| specification.judge(run)).filter(|other| other.is_like(&harm)).count();
            suspect.harm = harm;

            if replay - suspect.repeated > MAX_MISSES {
                return Ok(self.doubt(Undecided::NotRepeated));
            }
        }

        let background = &stage.knowledge.background;
        if let Harm::WrongData(differences) = &suspect.harm
            && differences
                .iter()
                .all(|difference| background.is_late(difference.kind.table(), difference.kind.column()))
        {
            return Ok(self.doubt(Undecided::OnlyInJobs));
        }
        Ok(Some(TrialResult::Race(Box::new(suspect))))
    }

    fn doubt(&mut self, reason: Undecided) -> Option<TrialResult> {
        if self.doubts.len() == MAX_DOUBTS {
            return Some(TrialResult::Undecided(reason));
        }
        self.doubts.push(reason);
        None
    }
}

fn last_step(steps: &BTreeMap<i64, Step>) -> i64 {
    steps.keys().next_back().copied().unwrap_or(0)
}

/// A number without a step was rolled back, and can be held all the same.
fn steps_to_hold(steps: &BTreeMap<i64, Step>) -> BTreeSet<i64> {
    let all = 1..=last_step(steps);
    if *all.end() <= MAX_STEPS {
        return all.collect();
    }

    let mut alike: BTreeMap<Option<&Step>, Vec<i64>> = BTreeMap::new();
    for number in all {
        alike.entry(steps.get(&number)).or_default().push(number);
    }
    alike.values().flat_map(|numbers| numbers.iter().take(ROUNDS_OF_A_LOOP).chain(numbers.last())).copied().collect()
}
