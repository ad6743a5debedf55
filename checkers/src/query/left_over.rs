//! Reads of a value that an earlier run left behind, and that a later transaction writes again before it aborts.
//!
//! The isolation engine finds the writer of a value without looking at times, and so reports an aborted read (G1a). Where real time
//! counts, the read can't have seen that write. An aborted transaction has no effect, so the history is judged without it.

use super::Prepared;
use super::excerpt::{excerpt, renumber};
use crate::Query;
use crate::budget::Budget;
use crate::history::{Period, Status};
use crate::isolation::Anomaly;
use crate::models::Options;
use crate::properties::{PropertyEntry, TimeUse};
use crate::verdict::{Cause, CauseKind, Counterexample, Outcome, Verdict};

/// Each aborted transaction that is removed costs another check. If more are to blame, the verdict is unknown.
const MAX_REMOVED: usize = 16;

impl Prepared<'_> {
    /// The outcome without the aborted transactions that are blamed for reads before their start.
    pub(super) fn without_later_aborts(
        &self,
        property: &'static PropertyEntry,
        mut outcome: Outcome,
        budget: &Budget,
    ) -> Outcome {
        if property.time == TimeUse::None || Options(&self.options).states_start() || self.history.initial().is_some() {
            return outcome;
        }

        let mut removed = Vec::new();
        while removed.len() < MAX_REMOVED
            && let Verdict::Violated(examples) = &outcome.verdict
            && let Some(aborted) = examples.iter().find_map(|example| self.later_abort(example))
        {
            removed.push(aborted);
            let Some(without) = self.judge_without(&removed, property, budget) else { break };
            outcome = without;
        }

        if let Verdict::Violated(examples) = &outcome.verdict
            && removed.len() == MAX_REMOVED
            && examples.iter().all(|example| self.later_abort(example).is_some())
        {
            let detail = "reads found values that only later, aborted transactions wrote; if the store began empty, state that \
                with the model option `initial=null`";
            outcome.verdict = Verdict::Unknown(Cause { kind: CauseKind::MissingData, detail: detail.to_owned() });
            outcome.unknown.append(&mut outcome.violated);
        }
        outcome
    }

    /// The aborted writer of a G1a, if it began after the reader had returned.
    fn later_abort(&self, example: &Counterexample) -> Option<u32> {
        let is_aborted_read = example.because.iter().any(|step| step.kind == Anomaly::G1a.id());
        let is_aborted = |index: &u32| self.history.operation(*index).status == Status::Fail;
        let writer = example.operations.iter().copied().find(is_aborted).filter(|_| is_aborted_read)?;

        let mut readers = example.operations.iter().filter(|index| !is_aborted(index));
        readers
            .all(|&reader| self.history.operation(reader).ret < self.history.operation(writer).call)
            .then_some(writer)
    }

    fn judge_without(&self, removed: &[u32], property: &'static PropertyEntry, budget: &Budget) -> Option<Outcome> {
        let all = 0..(self.history.len() + self.history.failed()) as u32;
        let kept: Vec<u32> = all.filter(|index| !removed.contains(index)).collect();
        let history = excerpt(self.history, &kept, Period::default())?;

        let query = Query { model: Some(self.entry.id), options: &self.options, ..self.query.clone() };
        let rest = self.again(&history, &query).ok()?;
        let mut outcome = rest.with_another_start(property, rest.judge(property, &*rest.model, budget));
        match &mut outcome.verdict {
            Verdict::Violated(examples) => examples.iter_mut().for_each(|example| renumber(example, &history, &kept)),
            Verdict::Unknown(_) => {}
            // Nobody wrote the value that was read.
            Verdict::Holds(_) => return None,
        }
        Some(outcome)
    }
}
