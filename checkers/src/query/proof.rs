//! Makes a counterexample stand alone: it shows every operation that it mentions, and those that are not context are
//! violated as a history of their own, under the same options.
//!
//! [`super::recheck`] has confirmed it from the start state that the whole history suggests. A reader who has only the
//! counterexample may not know that state, so it gains the operations that reveal it, or else becomes an excerpt.

use super::allowed::Allowed;
use super::guesses::Guessing;
use super::{Prepared, Query};
use crate::budget::Shrink;
use crate::order::Sort;
use crate::properties::linearizability::{SHOWN, core};
use crate::properties::{PropertyEntry, TimeUse};
use crate::verdict::{CauseKind, Counterexample, Verdict};
use std::collections::BTreeSet;

/// Completes the counterexamples of one property.
pub(super) struct Proof<'c, 'h> {
    pub(super) check: &'c Prepared<'h>,
    pub(super) property: &'static PropertyEntry,
}

impl Proof<'_, '_> {
    pub(super) fn complete(&self, example: &mut Counterexample) {
        let mut cited = BTreeSet::new();
        let mut shown = BTreeSet::from_iter(example.operations.iter().copied());
        for step in &example.because {
            shown.extend(step.to.into_iter().chain([step.from]));
        }
        if let Some(conclusion) = &example.conclusion {
            cited.extend(conclusion.clauses.iter().filter_map(|clause| clause.operation).chain(conclusion.other));
            shown.extend(cited.iter().copied().chain([conclusion.operation]));
        }
        example.because.retain(|step| step.kind != "context" || !cited.contains(&step.from));

        if self.can_judge_alone(example) {
            let context = example.because.iter().filter(|step| step.kind == "context").map(|step| step.from);
            let context = BTreeSet::from_iter(context);
            let candidates = context.iter().chain(self.check.operations_on(&example.partition)).take(SHOWN);
            match self.missing_premises(&(&shown - &context), candidates.copied()) {
                Some(needed) => {
                    example.because.retain(|step| step.kind != "context" || !needed.contains(&step.from));
                    shown.extend(needed);
                }
                None => example.mark_as_excerpt(),
            }
        }

        if shown.len() > example.operations.len() {
            let is_context = |index: u32| example.because.iter().any(|it| it.kind == "context" && it.from == index);
            example.minimal &= shown.iter().all(|&index| example.operations.contains(&index) || is_context(index));
            example.operations = Vec::from_iter(shown);
            example.operations.order_by_number(|&index| (self.check.history.operation(index).call, index));
            self.recount(example);
        }
    }

    /// Transactions have a recheck of their own. A part of a history has no times, and other indices.
    fn can_judge_alone(&self, example: &Counterexample) -> bool {
        !self.check.has_transactions()
            && self.check.custom.is_none()
            && self.property.time != TimeUse::Duration
            && example.because.iter().all(|step| step.kind != "excerpt")
    }

    /// As few of the candidates as make the core violated; `None` if all of them do not.
    fn missing_premises(&self, core: &BTreeSet<u32>, mut candidates: impl Iterator<Item = u32>) -> Option<Vec<u32>> {
        let mut needed = Vec::new();
        while !self.is_violated_by(core.iter().chain(&needed)) {
            needed.push(candidates.find(|index| !core.contains(index) && !needed.contains(index))?);
        }

        for at in (0..needed.len().saturating_sub(1)).rev() {
            if self.is_violated_by(core.iter().chain(&needed).filter(|&&index| index != needed[at])) {
                needed.remove(at);
            }
        }
        Some(needed)
    }

    fn is_violated_by<'i>(&self, operations: impl Iterator<Item = &'i u32>) -> bool {
        let part = self.check.history.part(&Vec::from_iter(operations.copied()));
        let budget = self.check.query.budget.for_explanation(Some(super::recheck::STEPS), 0);
        let query = Query {
            model: Some(self.check.entry.id),
            options: &self.check.options,
            shrink: Shrink::Off,
            guessing: Guessing::All,
            budget,
            ..self.check.query.clone()
        };

        match self.check.again(&part, &query).map(|part| part.verdict_allowing(self.property, Allowed::Retries)) {
            Ok(Verdict::Violated(_)) => true,
            // A limit casts no doubt on the recheck.
            Ok(Verdict::Unknown(cause)) => !matches!(cause.kind, CauseKind::MissingData | CauseKind::Unsupported),
            Ok(Verdict::Holds(_)) | Err(_) => false,
        }
    }

    /// Corrects the number of operations that the argument says it shows.
    fn recount(&self, example: &mut Counterexample) {
        let object = self.check.operations_on(&example.partition);
        let all = object.len() + example.operations.iter().filter(|index| object.binary_search(index).is_err()).count();
        let is_counted = self.property.id == "linearizable" && !self.check.has_transactions();
        if let Some(step) = example.because.iter_mut().find(|step| is_counted && step.kind == "core") {
            *step = core(step.from, example.operations.len(), all);
        }
    }
}
