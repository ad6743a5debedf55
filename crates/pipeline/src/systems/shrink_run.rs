//! Shrinks a run of real processes: repeats it with fewer faults, clients and operations while the violation comes back.
//!
//! Real timing differs from run to run. So a smaller schedule is accepted only after three violations, and the rate that is
//! reported comes from further runs, which had no part in choosing it.
//!
//! That rate sets the schedule's `runs`, so that a replay misses the violation with a probability of about 1 %, up to a
//! limit of 20 runs.

use crate::{Context, Done, Limits};
use causet_harness::runner::{RunSchedule, ScheduledOperation};
use causet_lab::reduce;
use causet_report::outcome::{Answer, CheckResult, Report, ScheduleSize, ShrunkRun};
use std::collections::BTreeSet;
use std::time::Duration;

const VIOLATIONS_TO_ACCEPT: u32 = 3;
/// How many runs of a schedule may miss the violation. The search takes the first of these with which it comes back at all.
const PATIENCE: [u32; 3] = [0, 1, 4];
/// The further runs end after the first number if each had the violation, and otherwise after the second.
const REPEATS: (u64, u64) = (5, 10);
/// The longest pauses to try. With shorter ones, a busy machine would lose the violation.
const PAUSES: [Duration; 3] = [Duration::from_millis(200), Duration::from_secs(1), Duration::MAX];

/// Replays a schedule on a new cluster, and checks its history.
pub(crate) type Replayer<'a> = &'a dyn Fn(&RunSchedule, &Context) -> Result<Report, String>;

/// A run with a violation.
pub struct ViolatedRun<'a> {
    pub schedule: RunSchedule,
    /// When its schedule began, on the clock of its history.
    pub begin_ns: u64,
    pub result: &'a CheckResult,
}

struct Search<'a> {
    replay: Replayer<'a>,
    property: &'a str,
    /// Shows the progress of all runs together; those in `part` are silent.
    whole: &'a Context,
    part: Context,
    patience: u32,
    runs: u64,
    best: RunSchedule,
    error: Option<String>,
}

/// The smallest schedule that was found within the budget, and the error that ended the search, if one did.
pub fn shrink_run(
    run: &ViolatedRun<'_>,
    replay: Replayer<'_>,
    budget: Duration,
    context: &Context,
) -> (RunSchedule, ShrunkRun, Option<String>) {
    let within = |timeout| context.silent().within(Limits { timeout: Some(timeout), ..Limits::default() });
    let (part, all) = (within(budget / 4 * 3), within(budget));
    let (property, best) = (&*run.result.property, run.schedule.clone());
    let mut search = Search { replay, property, whole: context, part, patience: 0, runs: 0, best, error: None };
    let guesses = run.guesses();
    let comes_back = PATIENCE.into_iter().any(|patience| {
        search.patience = patience;
        guesses.iter().any(|guess| search.accepts(guess.clone()))
    });
    if comes_back {
        search.descend();
    }
    let (runs, is_complete) = (search.runs, !search.is_over());
    search.part = all;
    let (best, mut repeats, mut violations) = (search.best.clone(), 0, 0);
    while repeats < if violations == repeats { REPEATS.0 } else { REPEATS.1 } {
        let Some(is_violated) = search.is_violated(&best) else { break };
        (repeats, violations) = (repeats + 1, violations + u64::from(is_violated));
    }
    let (before, after) = (size(&run.schedule), size(&best));
    (best, ShrunkRun { before, after, runs, is_complete, repeats, violations, ..ShrunkRun::default() }, search.error)
}

fn size(schedule: &RunSchedule) -> ScheduleSize {
    ScheduleSize {
        faults: schedule.faults.iter().map(|fault| fault.kind.clone()).collect(),
        clients: schedule.clients().len() as u64,
        operations: schedule.operations.len() as u64,
    }
}

impl ViolatedRun<'_> {
    /// Schedules that end with the earliest counterexample: with its operations, with all on its keys, and with all.
    fn guesses(&self) -> Vec<RunSchedule> {
        let since_begin = |ns: i64| (ns as u64).saturating_sub(self.begin_ns);
        let ends = self.result.counterexamples.iter().filter_map(|example| {
            Some((example.operations.iter().filter_map(|of| of.return_ns.or(of.call_ns)).max()?, example))
        });
        let Some((end_ns, example)) = ends.min_by_key(|(end_ns, _)| *end_ns) else {
            return vec![self.schedule.clone()];
        };
        let calls: BTreeSet<u64> = example.operations.iter().filter_map(|of| of.call_ns).map(since_begin).collect();
        let mut early = self.schedule.clone();
        early.faults.retain(|fault| fault.start_ns <= since_begin(end_ns));
        early.operations.retain(|of| of.at_ns <= Some(since_begin(end_ns)));
        let is_shown = |of: &ScheduledOperation| of.at_ns.is_some_and(|at_ns| calls.contains(&at_ns));
        let keys: BTreeSet<String> =
            early.operations.iter().filter(|of| is_shown(of)).flat_map(|of| of.keys()).collect();
        let has_key = |of: &ScheduledOperation| is_shown(of) || of.keys().iter().any(|key| keys.contains(key));
        let mut guesses = vec![only(&early, is_shown), only(&early, has_key), only(&early, |_| true)];
        guesses.dedup();
        guesses
    }
}

fn only(schedule: &RunSchedule, is_kept: impl Fn(&ScheduledOperation) -> bool) -> RunSchedule {
    schedule.with_operations(schedule.operations.iter().filter(|of| is_kept(of)).cloned().collect())
}

impl Search<'_> {
    fn is_over(&self) -> bool {
        self.error.is_some() || self.part.stopped().is_some()
    }

    /// `None` if the time is up, or the run could not be made.
    fn is_violated(&mut self, schedule: &RunSchedule) -> Option<bool> {
        if self.is_over() {
            return None;
        }
        self.whole.at(&format!("shrinking, run {}", self.runs + 1), Done::Begun);
        let report = (self.replay)(schedule, &self.part);
        if self.is_over() {
            return None;
        }
        let report = report.map_err(|error| self.error = Some(error)).ok()?;
        self.runs += 1;
        Some(report.results.iter().any(|result| result.property == self.property && result.answer == Answer::Violated))
    }

    fn accepts(&mut self, candidate: RunSchedule) -> bool {
        let (mut violations, mut misses) = (0, 0);
        while violations < VIOLATIONS_TO_ACCEPT {
            match self.is_violated(&candidate) {
                Some(true) => violations += 1,
                Some(false) if misses < self.patience => misses += 1,
                _ => return false,
            }
        }
        self.best = candidate;
        true
    }

    /// Removes as many items as it can; `with` gives the schedule that has only some of them.
    fn remove<T: Clone>(&mut self, items: Vec<T>, with: impl Fn(&[T]) -> RunSchedule) {
        // When the time is up, `true` ends the reduction soonest.
        reduce(items, |kept| self.is_over() || self.accepts(with(kept)));
    }

    fn descend(&mut self) {
        loop {
            let from = self.best.clone();
            let shorter = PAUSES.into_iter().map(|longest| from.with_pauses_up_to(longest));
            shorter.take_while(|shorter| *shorter != from).any(|shorter| self.accepts(shorter));
            let best = self.best.clone();
            self.remove(best.faults.clone(), |faults| RunSchedule { faults: faults.to_vec(), ..best.clone() });
            let best = self.best.clone();
            // With one operation for each client, the next step tries the same.
            if best.clients().len() < best.operations.len() {
                self.remove(best.clients().into_iter().collect(), |clients| {
                    only(&best, |of| of.client.as_deref().is_some_and(|client| clients.contains(&client)))
                });
            }
            let best = self.best.clone();
            self.remove(best.operations.iter().collect(), |kept| {
                best.with_operations(kept.iter().map(|&of| of.clone()).collect())
            });
            if self.is_over() || size(&self.best) == size(&from) {
                return;
            }
        }
    }
}
