//! Settles a level with the help of others: one that holds settles the weaker ones, and one that is violated the stronger
//! ones.
//!
//! Real time leaves few orders to try, so a level that respects it is often easier to decide than a weaker one that does
//! not. Those levels get a short search before a long one of the level itself begins.

use super::Prepared;
use super::allowed::Allowed;
use super::gaps;
use crate::budget::Budget;
use crate::isolation::{Anomaly, has_predicates};
use crate::properties::{self, Decide, PropertyEntry, Subject, TimeUse, sessions};
use crate::verdict::{Cause, CauseKind, Outcome, Verdict, Witness};
use std::collections::BTreeMap;
use std::sync::{MutexGuard, PoisonError};

/// The steps of a short search: about a second, and more for a long history.
const TRIAL_STEPS: u64 = 1 << 23;
const TRIAL_STEPS_PER_OPERATION: u64 = 1 << 12;
const GLANCE_STEPS: u64 = 1 << 19;
const GLANCE_STEPS_PER_OPERATION: u64 = 1 << 8;

/// One property of one history.
#[derive(Clone, Copy)]
pub(super) struct Level<'c, 'h> {
    check: &'c Prepared<'h>,
    property: &'static PropertyEntry,
}

impl<'c, 'h> Level<'c, 'h> {
    pub(super) fn of(check: &'c Prepared<'h>, property: &'static PropertyEntry) -> Self {
        Self { check, property }
    }

    pub(super) fn settle(&self) -> Outcome {
        let property = self.property;
        if let Some(known) = self.trials().get(property.id).filter(|known| matches!(known.verdict, Verdict::Holds(_))) {
            return known.clone();
        }
        let is_search = matches!(property.decide, Decide::Transactions(level) if level.forbids.has(Anomaly::LostUpdate))
            && property.time == TimeUse::None
            && self.check.has_transactions();
        if is_search {
            let outcome = self.trial();
            if cause(&outcome) != Some(CauseKind::Steps) {
                return self.unless_implied(outcome);
            }
            if let Some(implied) = self.by_stronger(|level| level.time == TimeUse::Order) {
                return implied;
            }
        }
        self.unless_implied(self.check.decide(property, &self.check.query.budget))
    }

    /// An outcome, or what other levels imply if it is undecided.
    fn unless_implied(&self, outcome: Outcome) -> Outcome {
        let may_help = match cause(&outcome) {
            Some(CauseKind::Steps | CauseKind::Memory) => true,
            // All isolation levels have one engine, and missing data is missing for every level.
            Some(CauseKind::Unsupported) => !self.check.has_transactions(),
            _ => false,
        };
        let implied = || self.by_stronger(|_| true).or_else(|| self.by_weaker());
        may_help.then(implied).flatten().unwrap_or(outcome)
    }

    /// "Holds", if one of some stronger levels does.
    fn by_stronger(&self, wanted: fn(&PropertyEntry) -> bool) -> Option<Outcome> {
        let property = self.property;
        if property.time == TimeUse::None && !self.check.has_transactions() {
            // Linearizability also holds for calls of one process that overlap, and these are no session.
            let (history, model, shrink) = (self.check.history, &*self.check.model, self.check.query.shrink);
            let ops = sessions::in_order(
                &Subject { history, model, objects: &self.check.objects, shrink },
                &self.check.query.budget,
            );
            ops.ok().filter(|ops| sessions::follows_real_time(history, ops))?;
        }
        let stronger = self.relatives().filter(|level| self.implies(level.id, property.id) && wanted(level));
        let found = stronger
            .map(|level| Self::of(self.check, level).trial())
            .find(|found| properties::strongest::extends_to(&found.verdict, property.id))?;
        let witness = Witness { engine: properties::strongest::ENGINE, ..Witness::default() };
        Some(Outcome { property: property.id, verdict: Verdict::Holds(witness), ..found })
    }

    /// "Violated", if a weaker level is. The weakest ones are the cheapest.
    fn by_weaker(&self) -> Option<Outcome> {
        let Self { check, property } = *self;
        let weaker = self.relatives().rev().filter(|level| self.implies(property.id, level.id));
        let found = weaker
            .map(|level| {
                gaps::allow_for(check, level, Self::of(check, level).trial(), Allowed::OldStates, |outcome| outcome)
            })
            .find(|found| matches!(found.verdict, Verdict::Violated(_)))?;
        Some(inherited(property, found))
    }

    /// The other levels that have a method of their own for this history.
    fn relatives(&self) -> impl DoubleEndedIterator<Item = &'static PropertyEntry> {
        let has_method = |level: &PropertyEntry| match level.decide {
            Decide::Transactions(_) => self.check.has_transactions(),
            _ => level.weaker.is_some(),
        };
        properties::all().iter().copied().filter(move |level| level.id != self.property.id && has_method(level))
    }

    fn implies(&self, stronger: &str, weaker: &str) -> bool {
        properties::strongest::implies_in(has_predicates(self.check.history), stronger, weaker)
    }

    fn trials(&self) -> MutexGuard<'_, BTreeMap<&'static str, Outcome>> {
        self.check.trials.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether a level holds by a search that hardly goes back.
    pub(super) fn holds_at_a_glance(&self) -> bool {
        let level = self.property;
        let steps = GLANCE_STEPS + GLANCE_STEPS_PER_OPERATION * self.check.history.len() as u64;
        let steps = Some(steps.min(self.check.query.budget.steps.unwrap_or(u64::MAX)));
        let outcome = self.check.decide(level, &Budget { steps, ..self.check.query.budget.clone() });
        let holds = matches!(outcome.verdict, Verdict::Holds(_));
        self.trials().extend(holds.then_some((level.id, outcome)));
        holds
    }

    /// The outcome of a short search.
    fn trial(&self) -> Outcome {
        let level = self.property;
        if let Some(known) = self.trials().get(level.id) {
            return known.clone();
        }
        let all = TRIAL_STEPS + TRIAL_STEPS_PER_OPERATION * self.check.history.len() as u64;
        let shares =
            if matches!(level.decide, Decide::EachObject(_)) { self.check.objects.len().max(1) as u64 } else { 1 };
        let steps = Some((all / shares).min(self.check.query.budget.steps.unwrap_or(u64::MAX)));
        let outcome = self.check.decide(level, &Budget { steps, ..self.check.query.budget.clone() });
        self.trials().insert(level.id, outcome.clone());
        outcome
    }

    /// Decides a level without a method of its own by the nearest levels that have one.
    pub(super) fn between(&self, stronger: &str, weaker: &str) -> Outcome {
        let property = self.property;
        let check = |id: &str| self.check.check(id).expect("bounds are properties");
        let lower = check(weaker);
        match lower.verdict {
            Verdict::Violated(_) => return inherited(property, lower),
            Verdict::Unknown(_) => return Outcome { property: property.id, ..lower },
            Verdict::Holds(_) => {}
        }
        let upper = check(stronger);
        if !matches!(upper.verdict, Verdict::Violated(_)) {
            return Outcome { property: property.id, ..upper };
        }
        let detail = format!("{weaker} holds and {stronger} is violated; {} lies between them", property.id);
        self.check.of_all(property.id, Verdict::Unknown(Cause { kind: CauseKind::Unsupported, detail }))
    }
}

fn cause(outcome: &Outcome) -> Option<CauseKind> {
    match &outcome.verdict {
        Verdict::Unknown(cause) => Some(cause.kind),
        _ => None,
    }
}

/// The violation of a weaker level as one of a stronger level.
fn inherited(stronger: &'static PropertyEntry, weaker: Outcome) -> Outcome {
    let premise = format!("the weaker level {} is violated", weaker.property);
    Outcome { property: stronger.id, ..weaker.revised(|verdicts| verdicts.presuppose("weaker-level", &premise)) }
}
