//! The trial of one pair: its serial orders, its schedules, and the replays that confirm a race.

use crate::compare::{
    Disagreement, Gravity, Harm, Knowledge, Oddity, Order, Role, Run, SerialRuns, Specification, Verdict, WrongResponse,
};
use crate::database::Step;
use crate::error::{ProvokeError, Result};
use crate::rows::TableId;
use crate::stage::{Actor, ConcurrentRun, Meanwhile, QUIET_PERIOD, Scene, Schedule, Settling, Stage};
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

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
    NotTheRecorded(Deviation),
    /// After the schedules, a request alone no longer did what it did before them. So their refusals prove nothing.
    ControlFailed(Deviation),
    /// The reader finds nothing in either order, or the writer has only one write.
    NothingToRead,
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
    /// See [`Verdict::Ambiguous`].
    AmbiguousRefusal(TableId),
}

/// What the replays of a suspect have shown.
enum Confirmation {
    Race(Box<Race>),
    /// It was harmless, or is noted as a doubt. The next suspect may do better.
    Unconfirmed,
    /// There is no point in further replays of this kind.
    GivenUp(Undecided),
}

/// How a replay differs from what the request did before.
pub(crate) struct Deviation {
    pub expected_status: u16,
    pub status: Option<u16>,
    pub redirect: Option<String>,
    pub has_effect: bool,
    /// The tables that it did not write as before.
    pub missed: BTreeSet<TableId>,
}

/// Compares a serial run that begins with a request, at its own moment, with its recording. A stale cache can send a replay down
/// another path with the same status.
pub(crate) fn deviation(actor: &Actor<'_>, run: &Run, has_effect: bool, knowledge: &Knowledge) -> Option<Deviation> {
    // The job of an earlier request may have written during the recording.
    let footprint = run.delta.footprint();
    let missed = actor.footprint.difference(&footprint).map(|write| write.table);
    let missed: BTreeSet<TableId> = missed.filter(|table| !knowledge.background.is_written_by_jobs(*table)).collect();

    let response = &run.responses[&Role::First];
    (response.status != Some(actor.recorded_status) || !has_effect || !missed.is_empty()).then(|| Deviation {
        expected_status: actor.recorded_status,
        status: response.status,
        redirect: response.envelope.redirect.clone(),
        has_effect,
        missed,
    })
}

impl Undecided {
    /// Whether the two requests are no pair at the moment of the first.
    pub(crate) fn is_mismatch(&self) -> bool {
        matches!(self, Self::SecondHasNoEffect | Self::NothingToRead)
    }

    /// Whether a job that is not known yet could be the reason.
    pub(crate) fn is_instability(&self) -> bool {
        matches!(self, Self::SerialRunsDisagree(_) | Self::NotRepeated | Self::OnlyInJobs)
    }
}

/// A run that matches no serial order.
#[derive(Clone)]
pub(crate) struct Race {
    pub schedule: Schedule,
    pub concurrent: ConcurrentRun,
    pub harm: Harm,
    /// How many replays had the same harm.
    pub repeated: usize,
    /// The request that fails on the rows which the race has left.
    pub lasting_failure: Option<Role>,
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
    pub oddities: BTreeSet<Oddity>,
    /// The tables of each schedule with wrong data.
    pub harmed: BTreeSet<BTreeSet<TableId>>,
    /// Whether a schedule had the right rows, but more writes than a serial order.
    pub has_extra_writes: bool,
    /// If not, noise makes the pair unstable, so that the search first looks for a job that explains it.
    pub omits_noise: bool,
    settling: Settling,
    began: Instant,
    doubts: Vec<Undecided>,
    ambiguous_table: Option<TableId>,
}

impl<'a> Trial<'a> {
    pub(crate) fn new(scene: &'a Scene<'a>, is_twice: bool) -> Self {
        Self {
            scene,
            serial: SerialRuns { is_twice, times: scene.times(), ..SerialRuns::default() },
            steps: BTreeMap::new(),
            schedules: 0,
            oddities: BTreeSet::new(),
            harmed: BTreeSet::new(),
            has_extra_writes: false,
            omits_noise: true,
            settling: Settling::AsKnown,
            began: Instant::now(),
            doubts: Vec::new(),
            ambiguous_table: None,
        }
    }

    /// A trial that also compares what only jobs write. They begin this long after a response.
    pub(crate) fn with_jobs(mut self, delay: Duration) -> Self {
        self.serial.includes_jobs = true;
        self.settling = Settling::UntilQuiet(2 * delay);
        self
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

            // Words may follow the clock, as those of a signed cookie do. Then a later success has other words too.
            if self.serial.has_refusal_in_words(&concurrent.run)
                && let Some(reason) = self.control(stage)?
            {
                self.doubts.push(reason);
                break;
            }

            self.serial.span = self.began.elapsed();
            let verdict = match Specification::learn(&self.serial, stage.knowledge) {
                Ok(specification) => specification.judge(&concurrent.run, &[]),
                Err(disagreement) => return Ok(TrialResult::Undecided(self.instability(disagreement, stage))),
            };
            let Some(harm) = self.note(verdict, &concurrent.run) else { continue };

            // A later schedule may show the same harm without chance, or a worse one.
            let suspect = Race { schedule, concurrent, harm, repeated: 0, lasting_failure: None };
            if suspect.harm.gravity() != Gravity::Corruption || suspect.is_by_chance() {
                suspects.push(suspect);
                continue;
            }
            match self.confirm(stage, suspect)? {
                Confirmation::Race(race) => return Ok(TrialResult::Race(race)),
                Confirmation::Unconfirmed => {}
                Confirmation::GivenUp(reason) => {
                    self.doubts.push(reason);
                    break;
                }
            }
        }

        let logs = &stage.knowledge.logs;
        suspects.order_by_key(|suspect| {
            (suspect.harm.gravity(), suspect.harm.tables().is_subset(logs), suspect.is_by_chance())
        });
        for alike in suspects.chunk_by(|one, next| one.harm.gravity() == next.harm.gravity()) {
            // Doubts about a grave harm must not hide a lesser one that is certain.
            for suspect in alike {
                match self.confirm(stage, suspect.clone())? {
                    Confirmation::Race(race) => return Ok(TrialResult::Race(race)),
                    Confirmation::Unconfirmed => {}
                    Confirmation::GivenUp(reason) => {
                        self.doubts.push(reason);
                        break;
                    }
                }
            }
        }

        let undecided = match self.doubts.pop().or(self.ambiguous_table.map(Undecided::AmbiguousRefusal)) {
            Some(doubt) => Some(doubt),
            None => self.control(stage)?.or((self.schedules == 0).then_some(Undecided::NeverHeld)),
        };
        Ok(undecided.map_or(TrialResult::Serializable, TrialResult::Undecided))
    }

    /// Keeps what a report says of a verdict, and returns its harm.
    fn note(&mut self, verdict: Verdict, run: &Run) -> Option<Harm> {
        match verdict {
            Verdict::Harmful(harm) => {
                self.harmed.extend(harm.is_in_rows().then(|| harm.tables()));
                return Some(harm);
            }
            Verdict::Odd(oddity) => drop(self.oddities.insert(oddity)),
            Verdict::Ambiguous(table) => self.ambiguous_table = Some(table),
            Verdict::Right => {}
        }
        self.has_extra_writes |= self.serial.is_exceeded_by(run);
        None
    }

    /// Shows that the requests still work. A rate limit or a lost session refuses them just as a lock does.
    fn control(&mut self, stage: &mut Stage<'_>) -> Result<Option<Undecided>> {
        self.run_serial(stage, Order::Alone(Role::First))?;
        if !self.serial.is_twice {
            let alone = Order::Alone(Role::Second);
            let needs_first = self.serial.by_order[&alone][0].effective.is_empty();
            self.run_serial(stage, if needs_first { Order::BeginningWith(Role::First) } else { alone })?;
        }
        Ok(self.decay(stage.knowledge).map(Undecided::ControlFailed))
    }

    /// How a request has stopped working during the serial runs.
    fn decay(&self, knowledge: &Knowledge) -> Option<Deviation> {
        let alone = self.serial.by_order.get(&Order::Alone(Role::First)).and_then(|runs| runs.last());
        let of_first = alone.and_then(|run| deviation(self.scene.first, run, !run.effective.is_empty(), knowledge));

        of_first.or_else(|| {
            self.serial.by_order.values().find_map(|runs| {
                let (earliest, latest) = (runs.first()?, runs.last()?);
                let (role, response) = latest.responses.iter().find(|(role, response)| {
                    let has_lost_effect = earliest.effective.contains(role) && latest.effective.is_empty();
                    has_lost_effect || response.status != earliest.responses[role].status
                })?;
                Some(Deviation {
                    expected_status: earliest.responses[role].status?,
                    status: response.status,
                    redirect: response.envelope.redirect.clone(),
                    has_effect: latest.effective.contains(role),
                    missed: BTreeSet::new(),
                })
            })
        })
    }

    fn instability(&self, disagreement: Disagreement, stage: &Stage<'_>) -> Undecided {
        self.decay(stage.knowledge).map_or(Undecided::SerialRunsDisagree(disagreement), Undecided::ControlFailed)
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
        let has_reader = self.scene.second.is_reader;

        // A second request that wrote nothing in the recording has had its turn after the first one.
        let writes_alone =
            self.serial.is_twice || self.run_serial(stage, Order::Alone(Role::Second))?.contains(&Role::Second);
        if !writes_alone && !has_reader && self.scene.second.action.tables.is_empty() {
            return Ok(Some(Undecided::SecondHasNoEffect));
        }

        let both = self.run_serial(stage, Order::BeginningWith(Role::First))?;
        if both.contains(&Role::First) && !writes_alone && !has_reader && !both.contains(&Role::Second) {
            return Ok(Some(Undecided::SecondHasNoEffect));
        }

        self.run_serial(stage, Order::Alone(Role::First))?;
        if let Some(deviation) = self.decay(stage.knowledge) {
            return Ok(Some(Undecided::NotTheRecorded(deviation)));
        }
        if has_reader && !self.has_something_to_read() {
            return Ok(Some(Undecided::NothingToRead));
        }

        // Among three runs, a state such as "pending" comes twice, and a random text does not.
        let (first, second) = (Order::BeginningWith(Role::First), Order::BeginningWith(Role::Second));
        let repeats: &[Order] = if self.serial.is_twice { &[first, first] } else { &[second, first, second] };
        for order in repeats {
            self.run_serial(stage, *order)?;
        }
        let disagreement = match Specification::learn(&self.serial, stage.knowledge) {
            Ok(specification) => specification.noise.into_iter().find(|_| !self.omits_noise),
            Err(disagreement) => Some(disagreement),
        };
        Ok(disagreement.map(|disagreement| self.instability(disagreement, stage)))
    }

    fn has_something_to_read(&self) -> bool {
        let mut reads = self.serial.runs().filter_map(|run| run.responses.get(&Role::Second));
        let writes = self.steps[&Role::First].values().filter(|step| step.is_after).count();
        writes > 1 && reads.any(|response| response.status == Some(self.scene.second.recorded_status))
    }

    /// Returns the requests that had an effect.
    fn run_serial(&mut self, stage: &mut Stage<'_>, order: Order) -> Result<BTreeSet<Role>> {
        let serial = stage.serial(self.scene, order, self.settling)?;
        self.serial.span = self.began.elapsed();
        if let Order::Alone(role) = order {
            // At another moment than its own, a request may write other tables.
            let knowledge = &mut *stage.knowledge;
            let mut written = knowledge.compared(&serial.prompt, &self.serial.times);
            written.canceled.clear();
            knowledge.background.note_prompt(&written, &knowledge.catalog);
            if stage.extend_gate()? {
                return self.run_serial(stage, order);
            }
            self.serial.closing_tables.extend(closing_table(&serial.steps));
            let is_held = !self.scene.actor(role).is_reader;
            self.steps.entry(role).or_insert(if is_held { serial.steps } else { BTreeMap::new() });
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
            steps_to_hold(&self.steps[&held]).into_iter().map(move |step| Schedule {
                held,
                step,
                locked_table: self.steps[&held].get(&step).and_then(Step::locked_table),
                patience,
            })
        };
        self.roles().iter().flat_map(of_role).collect()
    }

    /// A run in which the hold has worked. A second one is tried if it has not, since a job may have shifted the ticks.
    fn run_schedule(&self, stage: &mut Stage<'_>, schedule: Schedule) -> Result<Option<ConcurrentRun>> {
        match stage.concurrent(self.scene, schedule, self.settling)? {
            None => stage.concurrent(self.scene, schedule, self.settling),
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
    fn confirm(&mut self, stage: &mut Stage<'_>, mut suspect: Race) -> Result<Confirmation> {
        let mut controls: Vec<Order> = self.roles().iter().map(|role| Order::BeginningWith(*role)).collect();
        controls.extend(self.roles().iter().map(|role| Order::Alone(*role)));

        let mut replays: Vec<Run> = Vec::new();
        for (replay, control) in (1..=REPLAYS).zip(controls.iter().cycle()) {
            // A job may yet repair the rows. The wait also lets the clock move on before the last control.
            let awaits_jobs = replay == REPLAYS && suspect.harm.is_in_rows() && !self.serial.includes_jobs;
            let settling = if awaits_jobs { Settling::UntilQuiet(QUIET_PERIOD) } else { self.settling };
            replays.extend(stage.concurrent(self.scene, suspect.schedule, settling)?.map(|replayed| replayed.run));
            self.run_serial(stage, *control)?;

            // All runs are judged anew, since the control may have shown that more values vary.
            let specification = match Specification::learn(&self.serial, stage.knowledge) {
                Ok(specification) => specification,
                Err(disagreement) => return Ok(Confirmation::GivenUp(self.instability(disagreement, stage))),
            };
            let verdict = specification.judge(&suspect.concurrent.run, &replays);
            let verdicts: Vec<Verdict> = replays.iter().map(|run| specification.judge(run, &replays)).collect();
            let Some(harm) = self.note(verdict, &suspect.concurrent.run) else { return Ok(Confirmation::Unconfirmed) };
            suspect.repeated =
                verdicts.iter().filter(|each| matches!(each, Verdict::Harmful(other) if other.is_like(&harm))).count();
            suspect.harm = harm;

            if replay - suspect.repeated > MAX_MISSES {
                // A value that comes only once may be noise, but a second success never is.
                if suspect.repeated == 0 && is_wrong_value(&suspect.harm) {
                    self.oddities.insert(Oddity::UnsteadyResponse);
                    return Ok(Confirmation::Unconfirmed);
                }
                return Ok(self.doubt(Undecided::NotRepeated));
            }
        }
        if let Some(deviation) = self.decay(stage.knowledge) {
            return Ok(Confirmation::GivenUp(Undecided::ControlFailed(deviation)));
        }

        let background = &stage.knowledge.background;
        if let Harm::WrongData(differences) = &suspect.harm
            && !self.serial.is_exceeded_by(&suspect.concurrent.run)
            && differences
                .iter()
                .all(|difference| background.is_late(difference.kind.table(), difference.kind.column()))
        {
            return Ok(self.doubt(Undecided::OnlyInJobs));
        }

        // A value in a response may come from a row that a job has or has not reached yet.
        let written = stage.knowledge.compared(&suspect.concurrent.run.delta, &self.serial.times).tables();
        if is_wrong_value(&suspect.harm) && written.iter().any(|table| background.is_written_by_jobs(*table)) {
            return Ok(self.doubt(Undecided::OnlyInJobs));
        }

        suspect.lasting_failure = match self.lasting_failure(stage, &suspect) {
            // The race is confirmed, and the next pair ends the search.
            Err(ProvokeError::Stopped) => None,
            result => result?,
        };
        Ok(Confirmation::Race(Box::new(suspect)))
    }

    /// Sends each request once more after the race, as a user would.
    fn lasting_failure(&self, stage: &mut Stage<'_>, race: &Race) -> Result<Option<Role>> {
        for &role in self.roles().iter().filter(|_| race.harm.is_in_rows()) {
            stage.concurrent(self.scene, race.schedule, self.settling)?;
            let mut is_lasting = stage.fails_afterwards(self.scene, role)?;
            for &first in self.roles() {
                if is_lasting {
                    stage.serial(self.scene, Order::BeginningWith(first), self.settling)?;
                    is_lasting = !stage.fails_afterwards(self.scene, role)?;
                }
            }
            if is_lasting {
                return Ok(Some(role));
            }
        }
        Ok(None)
    }

    fn doubt(&mut self, reason: Undecided) -> Confirmation {
        if self.doubts.len() >= MAX_DOUBTS {
            return Confirmation::GivenUp(reason);
        }
        self.doubts.push(reason);
        Confirmation::Unconfirmed
    }
}

fn is_wrong_value(harm: &Harm) -> bool {
    matches!(harm, Harm::WrongResponse(wrong) if *wrong != WrongResponse::DoubleSuccess)
}

/// The table that a request writes last, and only after all others.
fn closing_table(steps: &BTreeMap<i64, Step>) -> Option<TableId> {
    let mut tables: Vec<TableId> = steps.values().map(|step| step.table).collect();
    tables.dedup();
    tables.pop().filter(|last| !tables.is_empty() && !tables.contains(last))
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
