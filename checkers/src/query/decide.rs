//! The way from a prepared history to its verdict.
//!
//! Take these spans of a running system. A span was lost after the second one, and the last two are on another key.
//!
//! ```text
//! x: get → 7   put 1   (lost)   get → 2
//! y:                                      put 1   put 2   get → 1
//! ```
//!
//! | step | what it does | x | y |
//! |---|---|---|---|
//! | 1. search | runs the method of the property on each key, as Porcupine or Elle would | violated | violated |
//! | 2. other starts | withholds what an initial value explains: x began as 7 ([`starts`], [`initial`]) | violated, by `get → 2` | violated |
//! | 3. results | adds what only Redis's batches or the results of changes show, and withholds what rests on a result that the model can't read ([`recorded`], [`left_over`]) | violated | violated |
//! | 4. gaps | withholds what a gap in the recording explains: the lost span may be a `put 2` ([`gaps`]) | undecided | violated |
//! | 5. conclude | names each anomaly, and makes its counterexample a proof ([`anomalies`], [`proof`](super::proof)) | | a stale read |
//! | 6. other meanings | repeats all this if a result has a second meaning, and keeps what stands under both ([`ambiguities`]) | undecided | violated |
//!
//! [`Prepared::decide`] has the first three steps. If they reach a limit, a stronger or a weaker level may settle the property
//! ([`Level`]). A step either searches again, or withholds verdicts through [`KeyVerdicts`](crate::key_verdicts::KeyVerdicts).

use super::allowed::Allowed;
use super::excerpt::Periods;
use super::lattice::Level;
use super::proof::Proof;
use super::recheck::recheck;
use super::rounds::decide_all;
use super::{
    Prepared, Query, QueryError, ambiguities, anomalies, digested, gaps, initial, left_over, recorded, starts,
    transactions,
};
use crate::budget::{Budget, Shrink};
use crate::key_verdicts::KeyedExample;
use crate::models::{AnyModel, KeyModels};
use crate::properties::{self, Decide, Object, PropertyEntry, Subject, invariants, linearizability, strongest};
use crate::verdict::{Outcome, Verdict, Witness};
use std::collections::BTreeMap;

impl PropertyEntry {
    /// Whether a model judges its results. Other properties follow from levels, or only count responses.
    pub(super) fn has_own_search(&self) -> bool {
        !matches!(self.decide, Decide::Strongest | Decide::Between(..) | Decide::History(_))
    }
}

impl Prepared<'_> {
    /// All steps.
    pub(super) fn check_allowing(&self, property: &str, allowed: Allowed<'_>) -> Result<Outcome, QueryError> {
        let property = properties::find(property).ok_or_else(|| QueryError::UnknownProperty {
            name: property.into(),
            known: properties::all().iter().map(|entry| entry.id).collect(),
        })?;

        let outcome = Level::of(self, property).settle();
        let conclude = |outcome| self.conclude(property, digested::unless_incomparable(self, outcome));
        let outcome = gaps::allow_for(self, property, outcome, allowed, conclude);
        let outcome = ambiguities::under_both_meanings(self, property, outcome, allowed);

        // The violation at which the search stopped has not stood, and a later key may have one that does.
        let is_cut_short = self.query.fail_fast && outcome.partitions < self.objects.len();
        if is_cut_short && outcome.verdicts().violations().iter().all(KeyedExample::needs_exact_clocks) {
            let query = Query { fail_fast: false, ..self.query.clone() };
            return self.again(self.history, &query)?.check_allowing(property.id, allowed);
        }
        Ok(outcome)
    }

    /// The first four steps, for a check of which only the verdict is wanted.
    pub(super) fn verdict_allowing(&self, property: &'static PropertyEntry, allowed: Allowed<'_>) -> Verdict {
        gaps::allow_for(self, property, Level::of(self, property).settle(), allowed, |outcome| outcome).verdict
    }

    /// The same for a part of a history that has a small budget. Linearizability then asks no weaker level, which has its own.
    pub(super) fn brief_verdict(&self, property: &'static PropertyEntry, allowed: Allowed<'_>) -> Verdict {
        if property.id != linearizability::ENTRY.id {
            return self.verdict_allowing(property, allowed);
        }
        gaps::allow_for(self, property, self.decide(property, &self.query.budget), allowed, |outcome| outcome).verdict
    }

    /// The first three steps, without the help of other levels.
    pub(super) fn decide(&self, property: &'static PropertyEntry, budget: &Budget) -> Outcome {
        let outcome = self.judge(property, &*self.model, budget);
        if !property.has_own_search() {
            return outcome;
        }

        let outcome = self.with_other_starts(property, outcome, budget);
        let outcome = self.commands().with_atomic_batches(outcome, budget);
        let outcome = left_over::without_later_aborts(self, property, outcome, budget);
        recorded::as_recorded(self, outcome, budget)
    }

    fn with_other_starts(&self, property: &'static PropertyEntry, outcome: Outcome, budget: &Budget) -> Outcome {
        let has_resolved_starts =
            self.model.as_any().is::<KeyModels>() || self.starts_unknown() && self.has_single_values();
        let has_tried_all = self.starts_unknown() && property.id == linearizability::ENTRY.id && !self.is_store();

        let mut outcome = if has_resolved_starts {
            initial::unless_valid_if_empty(self, property, outcome, budget)
        } else if has_tried_all {
            outcome
        } else {
            initial::from_any_start(self, property, outcome)
        };
        if let Verdict::Violated(examples) = &mut outcome.verdict {
            for example in examples {
                self.first_reads.add_premise(self, property.id, example);
            }
        }
        outcome
    }

    fn conclude(&self, property: &'static PropertyEntry, mut outcome: Outcome) -> Outcome {
        // The counterexamples of these come from the checks of other levels.
        let is_concluded = matches!(property.decide, Decide::Between(..) | Decide::Strongest);
        if !is_concluded && let Verdict::Violated(examples) = &mut outcome.verdict {
            let (violations, proof) = (examples.len(), Proof { check: self, property });
            for example in examples {
                anomalies::add_conclusion(self, property, example, violations);
                proof.complete(example);
                self.commands().suggest_cause(example);
                starts::state_assumed_start(self, example);
            }
        }
        outcome
    }

    /// Runs the method of a property from the start of a model, and rechecks its counterexamples.
    pub(super) fn judge(&self, property: &'static PropertyEntry, model: &dyn AnyModel, budget: &Budget) -> Outcome {
        let shrink = self.query.shrink;
        let mut outcome = self.judge_with(property, model, shrink, budget);

        let is_revised = self.starts_unknown() && property.id == linearizability::ENTRY.id;
        let revised = is_revised.then(|| self.revised_model());
        let model = revised.as_deref().unwrap_or(model);
        let subject = Subject { history: self.history, model, objects: &self.objects, shrink };
        let transactions = self.transactions.get().and_then(|analysis| analysis.as_ref().ok());
        recheck(&mut outcome.verdict, property, &subject, transactions, &budget.stop);
        outcome
    }

    pub(super) fn judge_with(
        &self,
        property: &'static PropertyEntry,
        model: &dyn AnyModel,
        shrink: Shrink,
        budget: &Budget,
    ) -> Outcome {
        let fail_fast = self.query.fail_fast;
        let subject = Subject { history: self.history, model, objects: &self.objects, shrink };
        let broken = |object: &Object| invariants::broken(&subject, object, property.id);
        let is_linearizability = property.id == linearizability::ENTRY.id;
        let verdicts = match property.decide {
            _ if let Some(verdict) = transactions::verdict(self, property, budget) => vec![verdict],
            _ if is_linearizability && self.starts_unknown() => starts::linearize(self, &subject, budget),
            Decide::EachObject(decide) => {
                let decide = |object: &Object, share: &Budget| {
                    broken(object).unwrap_or_else(|| decide(&subject.of_key(&object.0), object, share))
                };
                let separately = || decide_all(&self.objects, budget, fail_fast, decide);
                match is_linearizability {
                    true => linearizability::decide_together(&subject, budget, separately),
                    false => separately(),
                }
            }
            Decide::AllObjects(decide) => {
                let broken = self.objects.iter().filter_map(broken).reduce(Verdict::and);
                self.of_each(&broken.unwrap_or_else(|| decide(&subject, budget)))
            }
            Decide::Transactions(level) => match self.objects.iter().filter_map(broken).reduce(Verdict::and) {
                Some(broken) => self.of_each(&broken),
                None => transactions::single_operations(self, level, &subject, budget),
            },
            Decide::History(decide) => return self.of_all(property.id, decide(self.history)),
            Decide::Strongest => vec![strongest::overall(&self.levels())],
            Decide::Between(stronger, weaker) => return Level::of(self, property).between(stronger, weaker),
        };
        let since_crossing =
            |(object, verdict)| Periods { check: self, object, property, needs_pass: true }.after_crossing(verdict);
        self.outcome(property.id, self.objects.iter().zip(verdicts).map(since_crossing).collect())
    }

    /// The outcome of a verdict that is not about any one key.
    pub(super) fn of_all(&self, property: &'static str, verdict: Verdict) -> Outcome {
        Outcome { verdict, partitions: self.objects.len(), ..self.outcome(property, Vec::new()) }
    }

    /// Splits a verdict on all objects into one verdict for each object.
    pub(super) fn of_each(&self, verdict: &Verdict) -> Vec<Verdict> {
        let of = |(at, (key, _)): (usize, &Object)| match verdict {
            Verdict::Violated(found) => {
                let here: Vec<_> = found.iter().filter(|found| found.partition == *key).cloned().collect();
                if here.is_empty() { Verdict::Holds(Witness::default()) } else { Verdict::Violated(here) }
            }
            // The order is of all objects.
            Verdict::Holds(witness) if at > 0 => {
                Verdict::Holds(Witness { engine: witness.engine, ..Witness::default() })
            }
            verdict => verdict.clone(),
        };
        self.objects.iter().enumerate().map(of).collect()
    }

    /// Combines the verdicts on the first objects.
    pub(super) fn outcome(&self, property: &'static str, verdicts: Vec<Verdict>) -> Outcome {
        let mut outcome = Outcome {
            verdict: Verdict::Holds(Witness::default()),
            model: self.entry.id,
            property,
            partitions: verdicts.len(),
            violated: Vec::new(),
            unknown: Vec::new(),
            operations: self.history.len(),
            pending: self.history.pending(),
            engines: BTreeMap::new(),
            quoted_operation: None,
        };
        let mut all: Option<Verdict> = None;
        for ((key, _), verdict) in self.objects.iter().zip(verdicts) {
            let engine = match &verdict {
                Verdict::Holds(witness) => Some(witness.engine),
                Verdict::Violated(found) => found.first().map(|found| found.engine),
                Verdict::Unknown(_) => None,
            };
            match &verdict {
                Verdict::Violated(_) => outcome.violated.push(key.clone()),
                Verdict::Unknown(_) => outcome.unknown.push(key.clone()),
                Verdict::Holds(_) => {}
            }
            if let Some(engine) = engine {
                *outcome.engines.entry(engine).or_default() += 1;
            }
            all = Some(match all {
                None => verdict,
                Some(all) => all.and(verdict),
            });
        }
        outcome.verdict = all.unwrap_or(outcome.verdict);
        outcome
    }
}
