//! The recorded requests that can be part of a pair, and their first replay.

use crate::compare::{Knowledge, Order, Role};
use crate::error::Result;
use crate::recording::{Action, Recorded, Recording};
use crate::stage::{Actor, Scene, SerialRun, Settling, Stage};
use std::collections::BTreeSet;
use std::time::Duration;

/// How long the first replay of an action waits for a job. A slower one is found when it disturbs a trial.
const FIRST_WATCH: Duration = Duration::from_millis(300);

/// A request that wrote, or one with an unsafe method that did not. That one may have been refused because of an earlier request,
/// and whether the refusal holds when both come at once is just what is asked.
pub(crate) struct Candidate<'a> {
    pub recorded: &'a Recorded,
    pub actor: Actor<'a>,
}

/// Why a request that wrote is in no pair.
pub(crate) enum Unrepeatable {
    OtherStatus { recorded: u16, replayed: Option<u16> },
    NoEffect,
    BodyTooLarge,
}

/// The candidates after their first replays.
#[derive(Default)]
pub(crate) struct Screening<'a> {
    pub usable: Vec<Candidate<'a>>,
    pub rejected: Vec<(Candidate<'a>, Unrepeatable)>,
}

impl<'a> Candidate<'a> {
    pub(crate) fn all(recording: &'a Recording, knowledge: &Knowledge) -> Vec<Self> {
        let candidate = |recorded: &'a Recorded| {
            // Many applications note the time of each visit.
            if recorded.request.method.is_safe() && knowledge.foreground(&recorded.delta).is_empty() {
                return None;
            }

            let tables = knowledge.background.without_idle(&recorded.delta, &knowledge.catalog).tables();
            let action = Action { route: recorded.route.clone(), tables };
            Some(Self {
                recorded,
                actor: Actor { request: &recorded.request, action, recorded_duration: recorded.duration },
            })
        };
        recording.requests.iter().filter_map(candidate).collect()
    }

    pub(crate) fn has_written(&self) -> bool {
        !self.actor.action.tables.is_empty()
    }

    pub(crate) fn shares_table_with(&self, other: &Self) -> bool {
        !self.actor.action.tables.is_disjoint(&other.actor.action.tables)
    }

    /// Sends it alone, at its own moment.
    pub(crate) fn replay(&self, stage: &mut Stage<'_>, settling: Settling) -> Result<SerialRun> {
        let scene = Scene { moment: self.recorded.moment, first: &self.actor, second: &self.actor };
        stage.serial(&scene, Order::Alone(Role::First), settling)
    }
}

/// Sends each request that wrote alone, which teaches times and jobs, and keeps those that do again what they did.
pub(crate) fn screen<'a>(candidates: Vec<Candidate<'a>>, stage: &mut Stage<'_>) -> Result<Screening<'a>> {
    let mut seen = BTreeSet::new();
    let mut replays = Vec::new();
    for (done, candidate) in candidates.iter().enumerate() {
        stage.observer.progress("replaying requests", done as u64, candidates.len() as u64);
        if !candidate.has_written() || candidate.recorded.request.body.is_none() {
            replays.push(None);
            continue;
        }

        let is_new = seen.insert(&candidate.actor.action);
        let replay =
            candidate.replay(stage, if is_new { Settling::UntilQuiet(FIRST_WATCH) } else { Settling::AsKnown })?;

        let knowledge = &mut *stage.knowledge;
        knowledge.background.note_prompt(&replay.prompt, &knowledge.catalog);
        if replay.run.responses[&Role::First].status == Some(candidate.recorded.status) {
            knowledge.times.note_replay(&candidate.recorded.delta, &replay.prompt);
        }
        replays.push(Some(replay));
    }

    // Only now is it known which times and tables are compared.
    let mut screening = Screening::default();
    for (mut candidate, replay) in candidates.into_iter().zip(replays) {
        let Recorded { request, delta, status, .. } = candidate.recorded;
        let had_effect = !stage.knowledge.compared(delta).is_empty();
        let has_effect = replay.as_ref().is_some_and(|replay| !stage.knowledge.compared(&replay.prompt).is_empty());

        match replay.map(|replay| replay.run.responses[&Role::First].status) {
            None if request.body.is_none() && had_effect => {
                screening.rejected.push((candidate, Unrepeatable::BodyTooLarge))
            }
            None if request.body.is_none() => {}
            // A job may have written while this request was recorded.
            _ if !has_effect && request.method.is_safe() => {}
            _ if !has_effect && !had_effect => {
                candidate.actor.action.tables.clear();
                screening.usable.push(candidate);
            }
            Some(replayed) if replayed != Some(*status) => {
                screening.rejected.push((candidate, Unrepeatable::OtherStatus { recorded: *status, replayed }));
            }
            _ if !has_effect => screening.rejected.push((candidate, Unrepeatable::NoEffect)),
            _ => screening.usable.push(candidate),
        }
    }
    Ok(screening)
}
