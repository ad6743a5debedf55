//! The search through all pairs of a recording.

use crate::SearchOptions;
use crate::action::Action;
use crate::candidates::{self, Candidate, FIRST_WATCH, Screening};
use crate::compare::{Bookkeeping, Call, Order, Role, SerialRuns};
use crate::error::{ProvokeError, Result};
use crate::http::Request;
use crate::names::{released_route_of, route_of};
use crate::plan::{Pair, Plan, Selection};
use crate::recording::Recorded;
use crate::results::{Describer, Party};
use crate::rows::Moment;
use crate::served::{Actor, QUIET_PERIOD, Scene, Served, Settling};
use crate::served_pair::{Bystanders, ServedPair, Workers};
use crate::trial::{Trial, TrialResult};
use crate::undecided::Undecided;
use crate::verdict::TriedPair;
use std::collections::BTreeSet;
use std::time::Duration;

/// One unrelated request may share a mutex with the pair.
const BYSTANDERS: usize = 2;

pub(crate) struct Search<'a, 's> {
    stage: &'s mut Served<'a>,
    options: &'s SearchOptions,
    workers: Workers,
    /// The actions whose jobs were awaited for a whole quiet period.
    watched: BTreeSet<Action>,
    has_sent_stranger: bool,
    pub pairs: Vec<TriedPair>,
}

/// What all trials of a pair have in common.
struct Setting<'p, 'a> {
    candidates: [&'p Candidate<'a>; 2],
    is_twice: bool,
    scene: Scene<'p>,
    bystanders: Bystanders<'p>,
}

impl Setting<'_, '_> {
    fn no_runs(&self) -> SerialRuns {
        SerialRuns { is_twice: self.is_twice, times: self.scene.times(), ..SerialRuns::default() }
    }
}

/// A trial that is over.
struct Conducted {
    trial: Trial,
    result: TrialResult,
}

impl Conducted {
    /// Whether the result rests on what a rejected request wrote.
    fn may_blame_bookkeeping(&self) -> bool {
        match &self.result {
            TrialResult::Race(race) => {
                race.harm.is_in_rows() && self.trial.serial.may_have_rejection(&race.concurrent.run)
            }
            TrialResult::Undecided(reason) => matches!(reason, Undecided::AmbiguousRefusal(_)),
            TrialResult::Serializable => false,
        }
    }
}

impl<'a, 's> Search<'a, 's> {
    pub(crate) fn new(stage: &'s mut Served<'a>, options: &'s SearchOptions) -> Self {
        Self {
            stage,
            options,
            workers: Workers::Unknown,
            watched: BTreeSet::new(),
            has_sent_stranger: false,
            pairs: Vec::new(),
        }
    }

    /// After an error, `pairs` has the results so far, and the other pairs as not tried.
    pub(crate) fn run(&mut self) -> Result<()> {
        let mut candidates = Candidate::all(self.stage.recording, self.stage.knowledge);
        self.stage.coverage.writing_requests =
            candidates.iter().filter(|candidate| candidate.has_written()).count() as u64;

        let writers = candidates.iter().filter(|candidate| candidate.has_written());
        let changes: Vec<_> = writers.map(|writer| (writer.recorded.route.as_str(), &writer.recorded.delta)).collect();
        self.stage.knowledge.note_logs(&changes);

        let calls = self.stage.recording.requests.iter().map(|recorded| Call {
            delta: &recorded.delta,
            is_rejected: (400..500).contains(&recorded.status),
            has_safe_method: recorded.request.method.is_safe(),
        });
        self.stage.knowledge.bookkeeping =
            Bookkeeping::of_recording(&calls.collect::<Vec<_>>(), &self.stage.knowledge.catalog);

        let named = &self.options.pair;
        candidates.retain(|candidate| named.is_empty() || named.iter().any(|name| is_named(candidate.recorded, name)));
        if !candidates.iter().any(Candidate::has_written) {
            return Ok(());
        }

        self.stage.calm_down()?;
        let Screening { usable, rejected } = candidates::screen(candidates, self.stage)?;
        for (recorded, reason) in rejected {
            self.pairs.push(self.describer(party(recorded, true), party(recorded, true)).undecided(&reason));
        }

        let positions = |name: &str| (0..usable.len()).filter(|at| is_named(usable[*at].recorded, name)).collect();
        let selection = match &named[..] {
            [] => Selection::All,
            [name] => Selection::Route(positions(name)),
            [one, other, ..] => Selection::Between(positions(one), positions(other)),
        };
        let entries = usable.iter().map(Candidate::entry).collect();
        let mut plan = Plan::new(entries, selection, self.options.nearby, self.stage.knowledge.logs.clone());

        let mut result = self.stage.check_unlogged().and_then(|()| self.stage.extend_gate().map(drop));
        let mut done = 0;
        while let Some(pair) = plan.pop() {
            let describe = |search: &Self, reason| search.describer_of(pair, &usable).undecided(reason);
            if result.is_err() {
                self.pairs.push(describe(self, &Undecided::SearchEnded));
                continue;
            }

            self.stage.observer.progress("trying pairs", done, done + 1 + plan.remaining() as u64);
            done += 1;
            match self.try_pair(pair, &usable) {
                Ok(Some(tried)) => self.pairs.push(tried),
                Ok(None) => plan.replace(pair),
                Err(error) => {
                    let is_gone = matches!(error, ProvokeError::Unreachable(_));
                    self.pairs.push(describe(
                        self,
                        if is_gone { &Undecided::ApplicationGone } else { &Undecided::SearchEnded },
                    ));
                    result = Err(error);
                }
            }
        }
        result
    }

    /// `None` if the pair is dropped.
    fn try_pair(&mut self, pair: Pair, candidates: &[Candidate<'a>]) -> Result<Option<TriedPair>> {
        let (first, second) = (&candidates[pair.first], &candidates[pair.second]);
        let scene = Scene { moment: first.recorded.moment, first: &first.actor, second: &second.actor };

        let unknown_path = Request::for_unknown_path(&first.recorded.request.headers);
        let stranger = Actor { request: &unknown_path, ..first.actor.clone() };
        let is_unrelated = |other: &&Candidate<'_>| {
            other.has_written() && [first, second].iter().all(|own| !own.shares_table_with(other))
        };
        let actors: Vec<&Actor<'_>> =
            candidates.iter().filter(is_unrelated).map(|other| &other.actor).take(BYSTANDERS).collect();
        let use_database = !actors.is_empty();
        let bystanders = Bystanders { actors: if use_database { actors } else { vec![&stranger] }, use_database };

        let setting = Setting { candidates: [first, second], is_twice: pair.first == pair.second, scene, bystanders };

        let mut tried = self.try_with_jobs(&setting)?;
        if tried.may_blame_bookkeeping() && self.discover_bookkeeping(setting.scene.moment, &stranger)? {
            tried = self.try_with_jobs(&setting)?;
        }

        // After such a change, the runs of the trial did not begin in the same state.
        self.stage.check_unlogged()?;

        let Conducted { trial, result } = tried;
        if matches!(&result, TrialResult::Undecided(reason) if reason.is_mismatch()) && self.options.pair.is_empty() {
            return Ok(None);
        }
        let tried = self.describer_of(pair, candidates).tried(&trial, result);
        log::debug!("{}: {} after {} schedules", tried.pair.title(), tried.pair.outcome.id(), tried.pair.schedules);
        Ok(Some(tried))
    }

    /// Adds a trial in which each run waits for its jobs, if both requests may get past a check and each start one.
    fn try_with_jobs(&mut self, setting: &Setting<'_, 'a>) -> Result<Conducted> {
        // That trial comes first if a check is evident: the other one would discard the rows of a job that only rarely starts twice.
        let mut patient = None;
        if self.job_delay(setting).is_some() {
            let serial = self.stage.serial(&setting.scene, Order::BeginningWith(Role::First), Settling::AsKnown)?;
            if serial.run.effective.len() == 1 && !setting.scene.second.is_reader {
                patient = self.try_patiently(setting)?;
            }
        }

        let quick = self.try_quickly(setting)?;
        if !matches!(quick.result, TrialResult::Serializable) {
            return Ok(quick);
        }
        if patient.is_none() && quick.trial.has_extra_writes {
            patient = self.try_patiently(setting)?;
        }

        // Jobs that also run twice in a serial order may differ by their own order, which is chance.
        let decisive = patient.filter(|patient| {
            !matches!(patient.result, TrialResult::Serializable)
                && (quick.trial.has_extra_writes || patient.trial.is_second_idle)
        });
        Ok(decisive.unwrap_or(quick))
    }

    /// How long after the responses the jobs of a pair write to tables that only jobs write.
    fn job_delay(&self, setting: &Setting<'_, 'a>) -> Option<Duration> {
        let background = &self.stage.knowledge.background;
        setting.candidates.iter().filter_map(|each| background.delay_of_uncompared(&each.actor.action)).max()
    }

    /// Compares the tables that only jobs write too. `None` if the pair has no such jobs.
    fn try_patiently(&mut self, setting: &Setting<'_, 'a>) -> Result<Option<Conducted>> {
        let Some(delay) = self.job_delay(setting) else { return Ok(None) };
        self.stage.calm_down()?;
        let trial = Trial::new(SerialRuns { includes_jobs: true, ..setting.no_runs() });

        // A busy machine begins each watch late, and so measures too short a delay.
        self.conduct(setting, trial, Settling::UntilQuiet(FIRST_WATCH.max(2 * delay))).map(Some)
    }

    /// Waits only for the jobs that write the same tables as requests.
    fn try_quickly(&mut self, setting: &Setting<'_, 'a>) -> Result<Conducted> {
        let mut trial = Trial::new(setting.no_runs());
        trial.omits_noise = setting.candidates.iter().all(|each| self.watched.contains(&each.actor.action));
        let first = self.conduct(setting, trial, Settling::AsKnown)?;
        if !matches!(&first.result, TrialResult::Undecided(reason) if reason.is_instability()) {
            return Ok(first);
        }

        // A job that we know nothing about may have written into a later run.
        self.stage.calm_down()?;
        for candidate in setting.candidates {
            if self.watched.insert(candidate.actor.action.clone()) {
                candidate.replay(self.stage, Settling::UntilQuiet(QUIET_PERIOD))?;
            }
        }
        let second = self.conduct(setting, Trial::new(setting.no_runs()), Settling::AsKnown)?;

        // Harm that was seen once stays a doubt, unless there are jobs to explain it. They don't explain a bypassed check.
        let is_explained = self.stage.knowledge.background.has_jobs() && !first.trial.has_harm_past_check;
        let stays_doubt = matches!(first.result, TrialResult::Undecided(Undecided::NotRepeated)) && !is_explained;
        Ok(if stays_doubt && matches!(second.result, TrialResult::Serializable) { first } else { second })
    }

    fn conduct(&mut self, setting: &Setting<'_, 'a>, mut trial: Trial, settling: Settling) -> Result<Conducted> {
        let Setting { scene, bystanders, .. } = setting;
        let (served, workers) = (&mut *self.stage, &mut self.workers);
        let result = trial.conduct(&mut ServedPair { served, scene, settling, workers, bystanders })?;
        Ok(Conducted { trial, result })
    }

    /// Sends a request for an unknown path, once in a search. It does no work, so whatever it writes is bookkeeping. Returns
    /// whether any of that is news.
    fn discover_bookkeeping(&mut self, moment: Moment, stranger: &Actor<'_>) -> Result<bool> {
        if std::mem::replace(&mut self.has_sent_stranger, true) {
            return Ok(false);
        }
        self.stage.calm_down()?;
        let scene = Scene { moment, first: stranger, second: stranger };
        let written = self.stage.serial(&scene, Order::Alone(Role::First), Settling::AsKnown)?.prompt;

        let knowledge = &mut *self.stage.knowledge;
        let (written, known) = (knowledge.foreground(&written), knowledge.bookkeeping.clone());
        knowledge.bookkeeping.note_unknown_path(&written, &knowledge.catalog);
        Ok(knowledge.bookkeeping != known)
    }

    fn describer_of(&self, pair: Pair, candidates: &[Candidate<'a>]) -> Describer<'_> {
        let [first, second] = [pair.first, pair.second].map(|at| Party {
            is_reader: candidates[at].actor.is_reader,
            ..party(candidates[at].recorded, candidates[at].has_written())
        });
        self.describer(first, second)
    }

    fn describer(&self, first: Party, second: Party) -> Describer<'_> {
        Describer { first, second, knowledge: self.stage.knowledge, shows_values: self.options.shows_values }
    }
}

fn party(recorded: &Recorded, has_written: bool) -> Party {
    Party {
        name: recorded.name.clone(),
        line: recorded.request.line(),
        position: recorded.number,
        has_written,
        is_reader: false,
        has_safe_method: recorded.request.method.is_safe(),
    }
}

/// A name without an operation selects all operations of its path.
fn is_named(recorded: &Recorded, name: &str) -> bool {
    recorded.route == route_of(name) || released_route_of(&recorded.request.line()) == released_route_of(name)
}
