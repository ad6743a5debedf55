//! The trial of one pair: its serial orders, its schedules, and the replays that confirm a race.

use crate::compare::{
    DifferenceKind, Disagreement, Gravity, Harm, Knowledge, Oddity, Order, Role, Run, SerialRuns, Specification,
    Verdict, WrongResponse,
};
use crate::error::{ProvokeError, Result};
use crate::rows::TableId;
use crate::stage::{Attempt, ConcurrentRun, Halt, Meanwhile, Original, Prelude, Schedule, Stage, Staged, Steps};
use crate::undecided::{Deviation, Undecided};
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

const REPLAYS: usize = 5;
/// After the release, the application decides the order again. So one replay of a real race may miss.
const MAX_MISSES: usize = 1;
/// On an exact stage, replays only tell random words from those of a refusal, and none may miss.
const EXACT_REPLAYS: usize = 2;
/// The number of results that replays may fail to repeat before the pair is given up as unstable.
const MAX_DOUBTS: usize = 3;

pub(crate) enum TrialResult {
    Race(Box<Race>),
    Serializable,
    Undecided(Undecided),
}

/// What the replays of a suspect have shown.
enum Confirmation {
    Race(Box<Race>),
    /// It was harmless, or is noted as a doubt. The next suspect may do better.
    Unconfirmed,
    /// There is no point in further replays of this kind.
    GivenUp(Undecided),
}

/// Compares a serial run that begins with a request, at its own moment, with its recording. A stale cache can send a replay down
/// another path with the same status.
pub(crate) fn deviation(original: &Original, run: &Run, has_effect: bool, knowledge: &Knowledge) -> Option<Deviation> {
    // The job of an earlier request may have written during the recording.
    let footprint = run.delta.footprint();
    let missed = original.footprint.difference(&footprint).map(|write| write.table);
    let missed: BTreeSet<TableId> = missed.filter(|table| !knowledge.background.is_written_by_jobs(*table)).collect();

    let response = &run.responses[&Role::First];
    (response.status != Some(original.status) || !has_effect || !missed.is_empty()).then(|| Deviation {
        expected_status: original.status,
        status: response.status,
        redirect: response.envelope.redirect.clone(),
        has_effect,
        missed,
    })
}

/// A run that matches no serial order.
#[derive(Clone)]
pub(crate) struct Race {
    pub schedule: Schedule,
    pub concurrent: ConcurrentRun,
    pub harm: Harm,
    pub replays: usize,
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

pub(crate) struct Trial {
    pub serial: SerialRuns,
    /// Of each request alone.
    pub steps: BTreeMap<Role, Steps>,
    /// The steps at which a request was held.
    pub schedules: u64,
    /// The steps at which one could have been held.
    pub points: u64,
    /// On an exact stage: the races that do other harm than the result.
    pub further_races: Vec<Race>,
    pub oddities: BTreeSet<Oddity>,
    /// The tables of each schedule with wrong data.
    pub harmed: BTreeSet<BTreeSet<TableId>>,
    /// Whether a schedule had the right rows, but more writes than a serial order.
    pub has_extra_writes: bool,
    /// Whether a schedule had harm, and both of its requests got past a check that stops one of them in a serial order.
    pub has_harm_past_check: bool,
    /// Whether a request has steps for which the stage has no schedule.
    pub has_unheld_steps: bool,
    /// See [`Specification::is_second_idle`].
    pub is_second_idle: bool,
    /// If not, noise makes the pair unstable, so that the search first looks for a job that explains it.
    pub omits_noise: bool,
    began: Instant,
    doubts: Vec<Undecided>,
    ambiguity: Option<DifferenceKind>,
    /// The replays of each suspect that turned out to be harmless. They show what a rejection looks like.
    witnesses: Vec<Vec<Run>>,
}

impl Trial {
    /// `serial` has no runs yet, but says how they are compared.
    pub(crate) fn new(serial: SerialRuns) -> Self {
        Self {
            serial,
            steps: BTreeMap::new(),
            schedules: 0,
            points: 0,
            further_races: Vec::new(),
            oddities: BTreeSet::new(),
            harmed: BTreeSet::new(),
            has_extra_writes: false,
            has_harm_past_check: false,
            has_unheld_steps: false,
            is_second_idle: false,
            omits_noise: true,
            began: Instant::now(),
            doubts: Vec::new(),
            ambiguity: None,
            witnesses: Vec::new(),
        }
    }

    pub(crate) fn conduct(&mut self, stage: &mut dyn Stage) -> Result<TrialResult> {
        match self.search(stage) {
            Ok(Some(race)) => Ok(TrialResult::Race(race)),
            Ok(None) => Ok(TrialResult::Serializable),
            Err(Halt::Undecided(reason)) => Ok(TrialResult::Undecided(reason)),
            Err(Halt::Error(error)) => Err(error),
        }
    }

    /// `None` if the pair is serializable.
    fn search(&mut self, stage: &mut dyn Stage) -> Staged<Option<Box<Race>>> {
        self.run_first_order(stage)?;

        // With at most one step in which they conflict, the requests can only come in one order or the other.
        if stage.is_exact() && self.all_schedules(stage).is_empty() {
            return Ok(None);
        }
        self.run_other_orders(stage)?;
        if !stage.is_exact() {
            self.points = self.steps.values().map(|steps| last_step(steps).unsigned_abs()).sum();
            let of_roles = self.roles().iter().filter_map(|role| self.steps.get(role));
            self.has_unheld_steps = of_roles.map(last_step).sum::<i64>() > self.all_schedules(stage).len() as i64;
        }

        let mut suspects = Vec::new();
        for schedule in self.all_schedules(stage) {
            let Some(concurrent) = stage.overlap(schedule, Attempt::First)? else { continue };
            self.schedules += 1;

            // Words may follow the clock, as those of a signed cookie do. Then a later success has other words too.
            if self.serial.has_refusal_in_words(&concurrent.run)
                && let Some(reason) = self.control(stage)?
            {
                self.doubts.push(reason);
                break;
            }

            let Some(suspect) = self.examine(stage, schedule, concurrent)? else { continue };

            // A later schedule may show the same harm without chance, or a worse one, or that a hold alone changes the response.
            if suspect.harm.gravity() != Gravity::Corruption
                || suspect.is_by_chance()
                || stage.is_exact()
                || self.serial.may_have_rejection(&suspect.concurrent.run)
            {
                suspects.push(suspect);
                continue;
            }
            match self.confirm(stage, suspect)? {
                Confirmation::Race(race) => return Ok(Some(race)),
                Confirmation::Unconfirmed => {}
                Confirmation::GivenUp(reason) => {
                    self.doubts.push(reason);
                    break;
                }
            }
        }

        if let Some(race) = self.confirm_worst(stage, suspects)? {
            return Ok(Some(race));
        }
        let undecided = match self.take_doubt() {
            Some(doubt) => Some(doubt),
            None if stage.is_exact() => None,
            None => self.control(stage)?.or((self.schedules == 0).then_some(Undecided::NeverHeld)),
        };
        undecided.map_or(Ok(None), |reason| Err(reason.into()))
    }

    /// Why some schedule has no verdict.
    pub(crate) fn take_doubt(&mut self) -> Option<Undecided> {
        self.doubts.pop().or(self.ambiguity.map(Undecided::AmbiguousRefusal))
    }

    /// Judges the first run of a schedule, and returns its harm as a suspect.
    ///
    /// A hold decides that both requests get past a check, but not whether each then starts a job: a queue may drop the second one
    /// most of the time. So a harmless run of this kind is repeated as often as a harmful one would be.
    fn examine(&mut self, stage: &mut dyn Stage, schedule: Schedule, first: ConcurrentRun) -> Staged<Option<Race>> {
        let awaits_jobs = self.serial.includes_jobs || stage.knowledge().background.has_awaited_jobs();
        let is_past_check = self.serial.is_exceeded_by(&first.run);
        let repeats = if awaits_jobs && is_past_check { REPLAYS } else { 0 };

        let mut first = Some(first);
        for _ in 0..=repeats {
            let concurrent = match first.take() {
                None => stage.overlap(schedule, Attempt::Replay)?,
                first => first,
            };
            let Some(concurrent) = concurrent else { continue };

            self.serial.span = self.began.elapsed();
            let verdict = match Specification::learn(&self.serial, stage.knowledge()) {
                Ok(specification) => specification.judge(&concurrent.run, &[]),
                Err(disagreement) => return Err(self.instability(disagreement, stage).into()),
            };
            if verdict == Verdict::Right && !self.serial.has_idle_request() {
                self.serial.overlapping_successes.push(concurrent.run.responses.clone());
            }
            if let Some(harm) = self.note(verdict, &concurrent.run) {
                self.has_harm_past_check |= is_past_check && self.serial.has_idle_request();
                return Ok(Some(Race { schedule, concurrent, harm, replays: 0, repeated: 0, lasting_failure: None }));
            }
        }
        Ok(None)
    }

    /// On an exact stage it goes on to all other harm, so that an accepted race hides no new one in the same request. Wrong rows
    /// then come in the order of their holds, since the first hold with some harm follows the read that causes it.
    fn confirm_worst(&mut self, stage: &mut dyn Stage, mut suspects: Vec<Race>) -> Staged<Option<Box<Race>>> {
        let logs = &stage.knowledge().logs;
        suspects.order_by_key(|suspect| {
            let floor = if stage.is_exact() { Gravity::RepeatedRows } else { Gravity::Corruption };
            (suspect.harm.gravity().max(floor), suspect.harm.tables().is_subset(logs), suspect.is_by_chance())
        });

        let mut worst = None;
        let mut harmed = BTreeSet::new();
        let mut responses: Vec<Harm> = Vec::new();
        let mut has_gain = false;
        for alike in suspects.chunk_by(|one, next| one.harm.gravity() == next.harm.gravity()) {
            // Doubts about a grave harm must not hide a lesser one that is certain.
            for suspect in alike {
                let gains = self.serial.gain(&suspect.concurrent.run, &stage.knowledge().catalog).is_some();
                let is_known = match &suspect.harm {
                    Harm::WrongData(differences) => differences.iter().all(|each| harmed.contains(&each.kind)),
                    Harm::WrongResponse(_) => responses.contains(&suspect.harm),
                    // Only the stage knows where a request has failed, and so which errors are the same.
                    Harm::Error => false,
                };
                if worst.is_some() && is_known && (has_gain || !gains) {
                    continue;
                }
                match self.confirm(stage, suspect.clone())? {
                    Confirmation::Race(race) if !stage.is_exact() => return Ok(Some(race)),
                    Confirmation::Race(race) => {
                        harmed.extend(race.harm.differences().iter().map(|difference| difference.kind));
                        if !race.harm.is_in_rows() {
                            responses.push(race.harm.clone());
                        } else if self.serial.has_bypassed_refusal(&race.concurrent.run) {
                            responses.push(Harm::WrongResponse(WrongResponse::DoubleSuccess));
                        }
                        has_gain |= gains;
                        match worst {
                            None => worst = Some(race),
                            Some(_) => self.further_races.push(*race),
                        }
                    }
                    Confirmation::Unconfirmed => {}
                    Confirmation::GivenUp(reason) => {
                        self.doubts.push(reason);
                        break;
                    }
                }
            }
        }
        Ok(worst)
    }

    /// Keeps what a report says of a verdict, and returns its harm.
    fn note(&mut self, verdict: Verdict, run: &Run) -> Option<Harm> {
        match verdict {
            Verdict::Harmful(harm) => {
                self.harmed.extend(harm.is_in_rows().then(|| harm.tables()));
                return Some(harm);
            }
            Verdict::Odd(oddity) => drop(self.oddities.insert(oddity)),
            Verdict::Ambiguous(left) => self.ambiguity = Some(left),
            Verdict::Right => {}
        }
        self.has_extra_writes |= self.serial.is_exceeded_by(run);
        None
    }

    /// Shows that the requests still work. A rate limit or a lost session refuses them just as a lock does.
    fn control(&mut self, stage: &mut dyn Stage) -> Staged<Option<Undecided>> {
        self.run_serial(stage, Order::Alone(Role::First))?;
        if !self.serial.is_twice {
            let alone = Order::Alone(Role::Second);
            let needs_first = self.serial.by_order[&alone][0].effective.is_empty();
            self.run_serial(stage, if needs_first { Order::BeginningWith(Role::First) } else { alone })?;
        }
        Ok(self.decay(stage).map(Undecided::ControlFailed))
    }

    /// How a request has stopped working during the serial runs.
    fn decay(&self, stage: &dyn Stage) -> Option<Deviation> {
        let alone = self.serial.by_order.get(&Order::Alone(Role::First)).and_then(|runs| runs.last());
        let original = stage.original(Role::First);
        let of_first = alone.and_then(|run| deviation(&original, run, !run.effective.is_empty(), stage.knowledge()));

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

    fn instability(&self, disagreement: Disagreement, stage: &dyn Stage) -> Undecided {
        self.decay(stage).map_or(Undecided::SerialRunsDisagree(disagreement), Undecided::ControlFailed)
    }

    fn roles(&self) -> &'static [Role] {
        if self.serial.is_twice { &[Role::First] } else { &[Role::First, Role::Second] }
    }

    /// Shows that the two requests are a pair.
    fn run_first_order(&mut self, stage: &mut dyn Stage) -> Staged<()> {
        let second = stage.original(Role::Second);

        // A second request that wrote nothing in the recording has had its turn after the first one.
        let writes_alone =
            self.serial.is_twice || self.run_serial(stage, Order::Alone(Role::Second))?.contains(&Role::Second);
        if !writes_alone && !second.is_reader && !second.has_written {
            return Err(Undecided::SecondHasNoEffect.into());
        }

        let both = self.run_serial(stage, Order::BeginningWith(Role::First))?;
        if both.contains(&Role::First) && !writes_alone && !second.is_reader && !both.contains(&Role::Second) {
            return Err(Undecided::SecondHasNoEffect.into());
        }
        Ok(())
    }

    fn run_other_orders(&mut self, stage: &mut dyn Stage) -> Staged<()> {
        self.run_serial(stage, Order::Alone(Role::First))?;
        if let Some(deviation) = self.decay(stage) {
            return Err(Undecided::NotTheRecorded(deviation).into());
        }
        let second = stage.original(Role::Second);
        if second.is_reader && !self.has_something_to_read(&second) {
            return Err(Undecided::NothingToRead.into());
        }

        // Among three runs, a state such as "pending" comes twice, and a random text does not. On an exact stage, no job sets one.
        let (first, second) = (Order::BeginningWith(Role::First), Order::BeginningWith(Role::Second));
        let repeats: &[Order] = match self.serial.is_twice {
            true if stage.is_exact() => &[first],
            true => &[first, first],
            false => &[second, first, second],
        };
        for order in repeats {
            self.run_serial(stage, *order)?;
        }

        let disagreement = match Specification::learn(&self.serial, stage.knowledge()) {
            Ok(specification) => {
                self.is_second_idle = specification.is_second_idle();
                specification.noise.into_iter().find(|_| !self.omits_noise)
            }
            Err(disagreement) => Some(disagreement),
        };
        disagreement.map_or(Ok(()), |disagreement| Err(self.instability(disagreement, stage).into()))
    }

    fn has_something_to_read(&self, reader: &Original) -> bool {
        let mut reads = self.serial.runs().filter_map(|run| run.responses.get(&Role::Second));
        let writes = self.steps[&Role::First].values().filter(|step| step.completes_write()).count();
        writes > 1 && reads.any(|response| response.status == Some(reader.status))
    }

    /// Returns the requests that had an effect.
    fn run_serial(&mut self, stage: &mut dyn Stage, order: Order) -> Staged<BTreeSet<Role>> {
        let serial = stage.serial(order, &self.serial)?;
        self.serial.span = self.began.elapsed();
        if let Order::Alone(role) = order {
            self.serial.closing_tables.extend(closing_table(&serial.steps));
            let is_held = !stage.original(role).is_reader;
            self.steps.entry(role).or_insert(if is_held { serial.steps } else { Steps::new() });
        }

        let repeats = self.serial.by_order.entry(order).or_default();
        if let Some(earlier) = repeats.first() {
            self.serial.times.note_repeat(&earlier.delta, &serial.run.delta);
        }
        let effective = serial.run.effective.clone();
        repeats.push(serial.run);
        Ok(effective)
    }

    fn all_schedules(&self, stage: &dyn Stage) -> Vec<Schedule> {
        let unknown = Steps::new();
        let of_role = |held: &Role| stage.schedules(*held, self.steps.get(held).unwrap_or(&unknown), &self.serial);
        self.roles().iter().flat_map(of_role).collect()
    }

    /// Replays a schedule, in turns with serial controls: whatever disturbs the replays then disturbs the controls too.
    fn confirm(&mut self, stage: &mut dyn Stage, mut suspect: Race) -> Staged<Confirmation> {
        if let Some(verdict) = self.acquittal(stage, &suspect) {
            self.note(verdict, &suspect.concurrent.run);
            return Ok(Confirmation::Unconfirmed);
        }

        let mut controls: Vec<Order> = self.roles().iter().map(|role| Order::BeginningWith(*role)).collect();
        controls.extend(self.roles().iter().map(|role| Order::Alone(*role)));

        suspect.replays = if stage.is_exact() { EXACT_REPLAYS } else { REPLAYS };
        let max_misses = if stage.is_exact() { 0 } else { MAX_MISSES };
        let controls = controls.chunks(controls.len().div_ceil(suspect.replays));

        let mut replays: Vec<Run> = Vec::new();
        let mut missed_wait = None;
        for (replay, controls) in (1..=suspect.replays).zip(controls.cycle()) {
            // The wait for jobs also lets the clock move on before the last control.
            let attempt = match &suspect.harm {
                _ if replay < suspect.replays || self.serial.includes_jobs => Attempt::Replay,
                harm if harm.is_in_rows() => Attempt::PatientReplay,
                harm if is_wrong_value(harm) => Attempt::UndisturbedReplay,
                _ => Attempt::Replay,
            };
            let replayed = stage.overlap(suspect.schedule, attempt)?;
            let has_replayed = replayed.is_some();
            replays.extend(replayed.map(|replayed| replayed.run));
            for control in controls {
                self.run_serial(stage, *control)?;
            }

            // All runs are judged anew, since the control may have shown that more values vary.
            let specification = match Specification::learn(&self.serial, stage.knowledge()) {
                Ok(specification) => specification,
                Err(disagreement) => return Ok(Confirmation::GivenUp(self.instability(disagreement, stage))),
            };
            let verdict = specification.judge(&suspect.concurrent.run, &replays);
            let verdicts: Vec<Verdict> = replays.iter().map(|run| specification.judge(run, &replays)).collect();
            let Some(harm) = self.note(verdict, &suspect.concurrent.run) else {
                self.witnesses.push(replays);
                return Ok(Confirmation::Unconfirmed);
            };
            suspect.repeated = verdicts.iter().filter(|each| each.repeats(&harm)).count();
            if attempt != Attempt::Replay && !(has_replayed && verdicts.last().is_some_and(|last| last.repeats(&harm)))
            {
                missed_wait = Some(attempt);
            }
            suspect.harm = harm;

            if replay - suspect.repeated > max_misses {
                // A value that comes only once may be noise, but a second success never is.
                if suspect.repeated == 0 && is_wrong_value(&suspect.harm) {
                    self.oddities.insert(Oddity::UnsteadyResponse);
                    return Ok(Confirmation::Unconfirmed);
                }
                return Ok(self.doubt(Undecided::NotRepeated));
            }
        }
        if let Some(deviation) = self.decay(stage) {
            return Ok(Confirmation::GivenUp(Undecided::ControlFailed(deviation)));
        }

        // Only a replay that waits for jobs shows that the harm lasts, so it can't be the one that may miss. On a busy machine, a job
        // may repair the rows before we first read them, and is then never seen as a job.
        if let Some(attempt) = missed_wait {
            let replayed = stage.overlap(suspect.schedule, attempt)?;
            let specification = Specification::learn(&self.serial, stage.knowledge()).ok();
            let verdict = specification.zip(replayed).map(|(judge, replayed)| judge.judge(&replayed.run, &replays));
            if !verdict.is_some_and(|verdict| verdict.repeats(&suspect.harm)) {
                return Ok(self.doubt(Undecided::NotRepeated));
            }
            suspect.replays += 1;
            suspect.repeated += 1;
        }

        let background = &stage.knowledge().background;
        if let Harm::WrongData(differences) = &suspect.harm
            && !self.serial.is_exceeded_by(&suspect.concurrent.run)
            && differences
                .iter()
                .all(|difference| background.is_late(difference.kind.table(), difference.kind.column()))
        {
            return Ok(self.doubt(Undecided::OnlyInJobs));
        }

        // A value in a response may come from a row that a job has or has not reached yet.
        let written = stage.knowledge().compared(&suspect.concurrent.run.delta, &self.serial.times).tables();
        if is_wrong_value(&suspect.harm) && written.iter().any(|table| background.is_written_by_jobs(*table)) {
            return Ok(self.doubt(Undecided::OnlyInJobs));
        }

        suspect.lasting_failure = match self.lasting_failure(stage, &suspect) {
            // The race is confirmed, and the next pair ends the search.
            Err(Halt::Error(ProvokeError::Stopped)) => None,
            result => result?,
        };
        Ok(Confirmation::Race(Box::new(suspect)))
    }

    /// A rejection that came by chance may not come again in its own replays. Those of another schedule can still identify it.
    fn acquittal(&self, stage: &dyn Stage, suspect: &Race) -> Option<Verdict> {
        if !suspect.is_by_chance() {
            return None;
        }
        let specification = Specification::learn(&self.serial, stage.knowledge()).ok()?;
        let mut verdicts = self.witnesses.iter().map(|replays| specification.judge(&suspect.concurrent.run, replays));
        verdicts.find(|verdict| !matches!(verdict, Verdict::Harmful(_)))
    }

    /// Sends each request once more after the race, as a user would.
    fn lasting_failure(&self, stage: &mut dyn Stage, race: &Race) -> Staged<Option<Role>> {
        for &role in self.roles().iter().filter(|_| race.harm.is_in_rows()) {
            let mut is_lasting = stage.fails_after(Prelude::Race(race.schedule), role)?;
            for &first in self.roles() {
                is_lasting = is_lasting && !stage.fails_after(Prelude::Serial { first }, role)?;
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
fn closing_table(steps: &Steps) -> Option<TableId> {
    let mut tables: Vec<TableId> = steps.values().map(|step| step.table).collect();
    tables.dedup();
    tables.pop().filter(|last| !tables.is_empty() && !tables.contains(last))
}

pub(crate) fn last_step(steps: &Steps) -> i64 {
    steps.keys().next_back().copied().unwrap_or(0)
}
