//! The search through all pairs of a recording.

use crate::SearchOptions;
use crate::candidates::{self, Candidate, Screening};
use crate::error::{ProvokeError, Result};
use crate::http::{Request, route_of};
use crate::plan::{self, Pair};
use crate::recording::{Action, Recorded};
use crate::results::Describer;
use crate::stage::{Actor, QUIET_PERIOD, Scene, Settling, Stage};
use crate::trial::{Bystanders, Trial, TrialResult, Undecided, Workers};
use causet_report::outcome::ProvokedPair;
use std::collections::BTreeSet;

/// One unrelated request may share a mutex with the pair.
const BYSTANDERS: usize = 2;

pub(crate) struct Search<'a, 's> {
    stage: &'s mut Stage<'a>,
    options: &'s SearchOptions,
    workers: Workers,
    /// The actions whose jobs were awaited for a whole quiet period.
    watched: BTreeSet<Action>,
    pub pairs: Vec<ProvokedPair>,
}

impl<'a, 's> Search<'a, 's> {
    pub(crate) fn new(stage: &'s mut Stage<'a>, options: &'s SearchOptions) -> Self {
        Self { stage, options, workers: Workers::Unknown, watched: BTreeSet::new(), pairs: Vec::new() }
    }

    /// After an error, `pairs` has the results so far, and the other pairs as not tried.
    pub(crate) fn run(&mut self) -> Result<()> {
        let mut candidates = Candidate::all(self.stage.recording, self.stage.knowledge);
        self.stage.coverage.writing_requests =
            candidates.iter().filter(|candidate| candidate.has_written()).count() as u64;

        let named: Vec<String> = self.options.pair.iter().map(|name| route_of(name)).collect();
        candidates.retain(|candidate| named.is_empty() || named.contains(&candidate.recorded.route));
        if !candidates.iter().any(Candidate::has_written) {
            return Ok(());
        }

        self.stage.calm_down()?;
        let Screening { usable, rejected } = candidates::screen(candidates, self.stage)?;
        for (recorded, reason) in rejected {
            self.pairs.push(self.describer(recorded, recorded).undecided(&reason));
        }

        let pairs = match &named[..] {
            [] => plan::pairs(&usable, self.options.nearby),
            [route, others @ ..] => {
                plan::named_pairs(&usable, route, others.first().map(String::as_str), self.options.nearby)
            }
        };
        let mut result = self.stage.extend_gate().map(drop);
        for (done, pair) in pairs.iter().enumerate() {
            let mut reason = Undecided::SearchEnded;
            if result.is_ok() {
                self.stage.observer.progress("trying pairs", done as u64, pairs.len() as u64);
                result = self.try_pair(*pair, &usable);
                match result {
                    Ok(()) => continue,
                    Err(ProvokeError::Unreachable(_)) => reason = Undecided::ApplicationGone,
                    Err(_) => {}
                }
            }
            self.pairs
                .push(self.describer(usable[pair.first].recorded, usable[pair.second].recorded).undecided(&reason));
        }
        result
    }

    fn try_pair(&mut self, pair: Pair, candidates: &[Candidate<'a>]) -> Result<()> {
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

        let mut trial = Trial::new(&scene, pair.first == pair.second);
        let mut result = trial.conduct(self.stage, &mut self.workers, &bystanders)?;

        // A job that we know nothing about may have written into a later run.
        if matches!(&result, TrialResult::Undecided(reason) if reason.is_instability()) {
            self.stage.calm_down()?;
            for candidate in [first, second] {
                if self.watched.insert(candidate.actor.action.clone()) {
                    candidate.replay(self.stage, Settling::UntilQuiet(QUIET_PERIOD))?;
                }
            }
            trial = Trial::new(&scene, pair.first == pair.second);
            result = trial.conduct(self.stage, &mut self.workers, &bystanders)?;
        }

        if !matches!(result, TrialResult::Undecided(Undecided::SecondHasNoEffect)) || !self.options.pair.is_empty() {
            let described = self.describer(first.recorded, second.recorded).tried(&trial, result);
            log::debug!("{}: {} after {} schedules", described.title(), described.outcome.id(), described.schedules);
            self.pairs.push(described);
        }
        Ok(())
    }

    fn describer(&self, first: &'a Recorded, second: &'a Recorded) -> Describer<'_> {
        Describer {
            first,
            second,
            recording: self.stage.recording,
            knowledge: self.stage.knowledge,
            shows_values: self.options.shows_values,
        }
    }
}
