//! The trial of one pair: its serial orders, its schedules, and the replays that confirm a race.

use crate::compare::{Difference, DifferenceKind, Disagreement, Order, Role, Run, SerialRuns, Specification, Verdict};
use crate::database::Step;
use crate::error::Result;
use crate::stage::{Actor, ConcurrentRun, Meanwhile, QUIET_PERIOD, Scene, Schedule, Settling, Stage};
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

pub(crate) const REPLAYS: usize = 5;
/// After the release, the application decides the order again. So one replay of a real race may miss.
const MAX_MISSES: usize = 1;
/// After so many results that replays did not repeat, more schedules of the pair would tell nothing.
const MAX_DOUBTS: usize = 3;
/// A loop is held in its first rounds and in its last.
const ROUNDS_OF_A_LOOP: usize = 2;
/// How long a request may take beyond its usual time, on a busy machine.
const MIN_PATIENCE: Duration = Duration::from_millis(500);
/// The same for a request that shows whether the application has a second worker. It is spent once.
const PROBE_PATIENCE: Duration = Duration::from_secs(3);

/// How a trial has ended.
pub(crate) enum Finding {
    Race(Box<Race>),
    Serializable,
    Unstable(Instability),
    /// The first request did not write again.
    NotRepeatable,
    /// The second request writes nothing at this moment, perhaps because it needs a row that a request in between creates.
    NotApplicable,
    NotOverlapping,
    NeverHeld,
}

pub(crate) enum Instability {
    Serial(Disagreement),
    NotRepeated,
    OnlyInJobs,
}

/// A run that matches no serial order, before its replays.
struct Suspect {
    is_error: bool,
    schedule: Schedule,
    concurrent: ConcurrentRun,
}

/// A schedule whose result the replays have repeated.
pub(crate) struct Race {
    pub schedule: Schedule,
    pub concurrent: ConcurrentRun,
    /// Empty for an error.
    pub differences: Vec<Difference>,
    pub repeated: usize,
}

/// What is known about whether the application handles two requests at once.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Workers {
    Unknown,
    One,
    Several,
}

pub(crate) struct Trial<'a> {
    scene: &'a Scene<'a>,
    pub serial: SerialRuns,
    /// Of each request alone.
    pub steps: BTreeMap<Role, BTreeMap<i64, Step>>,
    pub schedules: u64,
}

impl<'a> Trial<'a> {
    pub(crate) fn new(scene: &'a Scene<'a>, is_twice: bool) -> Self {
        Self { scene, serial: SerialRuns { is_twice, ..SerialRuns::default() }, steps: BTreeMap::new(), schedules: 0 }
    }

    /// `bystanders` have nothing to do with the pair. They tell a mutex from a single worker.
    pub(crate) fn conduct(
        &mut self,
        stage: &mut Stage<'_>,
        workers: &mut Workers,
        bystanders: &[&Actor<'_>],
    ) -> Result<Finding> {
        if let Some(finding) = self.run_serial_orders(stage)? {
            return Ok(finding);
        }

        let mut suspects = Vec::new();
        let mut doubts = Vec::new();
        for schedule in self.all_schedules() {
            // The tick may have gone to a job.
            let concurrent = match stage.concurrent(self.scene, schedule, Settling::AsKnown)? {
                None => stage.concurrent(self.scene, schedule, Settling::AsKnown)?,
                concurrent => concurrent,
            };
            let Some(concurrent) = concurrent else { continue };
            self.schedules += 1;

            if concurrent.meanwhile != Meanwhile::Nothing {
                *workers = Workers::Several;
            } else if *workers == Workers::Unknown {
                *workers = self.count_workers(stage, schedule, bystanders)?;
            }
            if *workers == Workers::One {
                return Ok(Finding::NotOverlapping);
            }

            let is_error = match self.judge(stage, &[&concurrent.run]).as_deref() {
                Ok([Verdict::Serializable]) => continue,
                Ok(verdicts) => verdicts == [Verdict::Error],
                Err(disagreement) => return Ok(Finding::Unstable(Instability::Serial(disagreement.clone()))),
            };

            // If the other request had to wait, both went on together, and their order was chance. A later schedule may show the
            // same harm without chance, or a worse one than an error.
            let suspect = Suspect { is_error, schedule, concurrent };
            if is_error || suspect.concurrent.meanwhile != Meanwhile::Ended {
                suspects.push(suspect);
            } else if let Some(finding) = self.examine(stage, suspect, &mut doubts)? {
                return Ok(finding);
            }
        }

        suspects.order_by_key(|suspect| (suspect.is_error, suspect.concurrent.meanwhile != Meanwhile::Ended));
        for suspect in suspects {
            if let Some(finding) = self.examine(stage, suspect, &mut doubts)? {
                return Ok(finding);
            }
        }

        let otherwise = if self.schedules > 0 { Finding::Serializable } else { Finding::NeverHeld };
        Ok(doubts.pop().map_or(otherwise, Finding::Unstable))
    }

    /// Returns a finding if the suspect ends the trial.
    fn examine(
        &mut self,
        stage: &mut Stage<'_>,
        suspect: Suspect,
        doubts: &mut Vec<Instability>,
    ) -> Result<Option<Finding>> {
        match self.confirm(stage, suspect)? {
            Finding::Serializable => Ok(None),
            Finding::Unstable(doubt @ (Instability::NotRepeated | Instability::OnlyInJobs))
                if doubts.len() < MAX_DOUBTS =>
            {
                doubts.push(doubt);
                Ok(None)
            }
            finding => Ok(Some(finding)),
        }
    }

    fn roles(&self) -> &'static [Role] {
        if self.serial.is_twice { &[Role::First] } else { &[Role::First, Role::Second] }
    }

    /// Returns a finding if the pair needs no schedules.
    fn run_serial_orders(&mut self, stage: &mut Stage<'_>) -> Result<Option<Finding>> {
        // A second request that wrote nothing in the recording has had its turn after the first one.
        let writes_alone =
            self.serial.is_twice || self.run_serial(stage, Order::Alone(Role::Second))?.contains(&Role::Second);
        if !writes_alone && self.scene.second.action.tables.is_empty() {
            return Ok(Some(Finding::NotApplicable));
        }

        let both = self.run_serial(stage, Order::BeginningWith(Role::First))?;
        if !both.contains(&Role::First) {
            return Ok(Some(Finding::NotRepeatable));
        }
        if !writes_alone && !both.contains(&Role::Second) {
            return Ok(Some(Finding::NotApplicable));
        }

        // Three runs with the same value tell a state such as "pending" from a random text.
        let (first, second) = (Order::BeginningWith(Role::First), Order::BeginningWith(Role::Second));
        let repeats: &[Order] = if self.serial.is_twice { &[first, first] } else { &[second, first, second] };
        for order in [Order::Alone(Role::First)].iter().chain(repeats) {
            self.run_serial(stage, *order)?;
        }
        Ok(self.judge(stage, &[]).err().map(|disagreement| Finding::Unstable(Instability::Serial(disagreement))))
    }

    /// Returns the requests that had an effect.
    fn run_serial(&mut self, stage: &mut Stage<'_>, order: Order) -> Result<BTreeSet<Role>> {
        let serial = stage.serial(self.scene, order, Settling::AsKnown)?;
        if let Order::Alone(role) = order {
            // At another moment than its own, a request may write other tables.
            let knowledge = &mut *stage.knowledge;
            knowledge.background.note_prompt(&knowledge.compared(&serial.prompt), &knowledge.catalog);
            if stage.extend_gate()? {
                return self.run_serial(stage, order);
            }
            self.steps.entry(role).or_insert(serial.steps);
        }

        let repeats = self.serial.by_order.entry(order).or_default();
        if let Some(earlier) = repeats.first() {
            stage.knowledge.times.note_repeat(&earlier.delta, &serial.run.delta);
        }
        let effective = serial.run.effective.clone();
        repeats.push(serial.run);
        Ok(effective)
    }

    /// Judges by all that is known by now, since each run may have taught more about times and jobs.
    fn judge(&self, stage: &Stage<'_>, runs: &[&Run]) -> std::result::Result<Vec<Verdict>, Disagreement> {
        let specification = Specification::learn(&self.serial, stage.knowledge)?;
        Ok(runs.iter().map(|run| specification.judge(run)).collect())
    }

    fn all_schedules(&self) -> Vec<Schedule> {
        let responses = self.serial.by_order.values().flatten().flat_map(|run| run.responses.values());
        let patience = MIN_PATIENCE + 3 * responses.map(|response| response.duration).max().unwrap_or_default();

        let of_role = |&held: &Role| {
            steps_to_hold(&self.steps[&held]).into_iter().map(move |step| Schedule { held, step, patience })
        };
        self.roles().iter().flat_map(of_role).collect()
    }

    /// Sends an unrelated request during the same hold.
    fn count_workers(&self, stage: &mut Stage<'_>, schedule: Schedule, bystanders: &[&Actor<'_>]) -> Result<Workers> {
        for bystander in bystanders {
            let scene = Scene { moment: self.scene.moment, first: self.scene.actor(schedule.held), second: bystander };
            let schedule = Schedule { held: Role::First, patience: schedule.patience + PROBE_PATIENCE, ..schedule };
            if stage
                .concurrent(&scene, schedule, Settling::AsKnown)?
                .is_some_and(|run| run.meanwhile != Meanwhile::Nothing)
            {
                return Ok(Workers::Several);
            }
        }
        Ok(Workers::One)
    }

    /// Replays a schedule, in turns with serial controls: whatever disturbs the replays then disturbs the controls too.
    fn confirm(&mut self, stage: &mut Stage<'_>, suspect: Suspect) -> Result<Finding> {
        let Suspect { is_error, schedule, concurrent } = suspect;
        let mut controls: Vec<Order> = self.roles().iter().map(|role| Order::BeginningWith(*role)).collect();
        controls.extend(self.roles().iter().map(|role| Order::Alone(*role)));

        let mut replays = Vec::new();
        for (replay, control) in (1..=REPLAYS).zip(controls.iter().cycle()) {
            // A job may yet repair the rows. The wait also lets the clock move on before the last control.
            let is_last_of_wrong_data = replay == REPLAYS && !is_error;
            let settling = if is_last_of_wrong_data { Settling::UntilQuiet(QUIET_PERIOD) } else { Settling::AsKnown };
            replays.extend(stage.concurrent(self.scene, schedule, settling)?.map(|replayed| replayed.run));
            self.run_serial(stage, *control)?;

            let runs: Vec<&Run> = [&concurrent.run].into_iter().chain(&replays).collect();
            let mut verdicts = match self.judge(stage, &runs) {
                Ok(verdicts) => verdicts,
                Err(disagreement) => return Ok(Finding::Unstable(Instability::Serial(disagreement))),
            };
            let verdict = verdicts.remove(0);
            let repeated = verdicts.iter().filter(|other| harm_of(other) == harm_of(&verdict)).count();

            let differences = match verdict {
                // The controls have shown that the values vary.
                Verdict::Serializable => return Ok(Finding::Serializable),
                _ if replay - repeated > MAX_MISSES => break,
                _ if replay < REPLAYS => continue,
                Verdict::Error => Vec::new(),
                Verdict::WrongData(differences) => differences,
            };

            let background = &stage.knowledge.background;
            let is_late = |difference: &Difference| {
                background.is_late(difference.kind.table(), difference.kind.column().map(|column| column.position))
            };
            if !differences.is_empty() && differences.iter().all(is_late) {
                return Ok(Finding::Unstable(Instability::OnlyInJobs));
            }
            return Ok(Finding::Race(Box::new(Race { schedule, concurrent, differences, repeated })));
        }
        Ok(Finding::Unstable(Instability::NotRepeated))
    }
}

/// What a replay must repeat: the kinds of differences, of which an error has none.
fn harm_of(verdict: &Verdict) -> Option<BTreeSet<DifferenceKind>> {
    match verdict {
        Verdict::Serializable => None,
        Verdict::Error => Some(BTreeSet::new()),
        Verdict::WrongData(differences) => Some(differences.iter().map(|difference| difference.kind).collect()),
    }
}

/// All steps, but those in the middle of a loop. A number without a step was rolled back, and can be held all the same.
fn steps_to_hold(steps: &BTreeMap<i64, Step>) -> Vec<i64> {
    let last = steps.keys().next_back().copied().unwrap_or(0);
    let mut numbers: BTreeMap<Option<&Step>, Vec<i64>> = BTreeMap::new();
    for number in 1..=last {
        numbers.entry(steps.get(&number)).or_default().push(number);
    }

    let mut held = BTreeSet::new();
    for numbers in numbers.values() {
        held.extend(numbers.iter().take(ROUNDS_OF_A_LOOP).chain(numbers.last()));
    }
    held.into_iter().collect()
}
