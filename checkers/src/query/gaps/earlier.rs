//! Old states under the weaker levels. A reader that lags behind may see any number of states from before the recording, so no
//! single start explains its results. A violation stands only if it needs none of the results that may be old.
//!
//! | object | what is checked again |
//! |---|---|
//! | a collection | its operations without the older elements |
//! | values that can be traced to their writes | all of it, if there is one old value; else all but the old results |
//! | any other, such as a counter | its changes, from an unknown state |

use super::{Answer, Case, GapKind, by_verdict};
use crate::history::{OPEN, Status, Value};
use crate::isolation;
use crate::models::{Access, AnyModel};
use crate::properties::{Decide, Object, TimeUse, invariants, linearizability};
use crate::query::Prepared;
use crate::query::starts::EARLIER;
use crate::query::transactions::level_of;
use crate::verdict::Verdict;
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

#[derive(Default)]
pub(super) struct EarlierOperations {
    /// `None` if no result may be old.
    without_old_results: OnceCell<Option<Verdict>>,
}

impl GapKind for EarlierOperations {
    fn id(&self) -> &'static str {
        "earlier-operations"
    }

    fn sentence(&self, _: &Case<'_, '_>) -> String {
        EARLIER.to_owned()
    }

    fn ask(&self, case: &Case<'_, '_>) -> Answer {
        let Case { check, property, example, .. } = *case;
        // The isolation engine takes the old value of a row to precede all recorded writes. But a transaction across the start may
        // have come before the one that wrote that value.
        let is_across_start = |&index: &u32| check.history.began_before_excerpt(index);
        if example.engine == isolation::ENGINE && example.operations.iter().any(is_across_start) {
            return Answer::Explains(case.own_gap());
        }

        let is_derived = !property.has_own_search();
        let is_invariant = example.engine == invariants::ENGINE && check.entry.insertion().is_none();
        // The isolation engine lets a read end anywhere among the old elements of a list.
        let allows_old_lists = example.engine == isolation::ENGINE && check.entry.id == "list-append";
        if property.id == linearizability::ENTRY.id
            || is_derived
            || is_invariant
            || allows_old_lists
            || !check.starts_unknown()
        {
            return Answer::DoesNotApply;
        }

        let verdict = self.without_old_results.get_or_init(|| without_old_results(case));
        verdict.as_ref().map_or(Answer::DoesNotApply, |verdict| by_verdict(verdict, example))
    }
}

fn without_old_results(case: &Case<'_, '_>) -> Option<Verdict> {
    let Case { check, property, .. } = *case;
    let younger = check.younger();
    // Even a regular register may return either of two concurrent writes, long after both.
    let may_lag = property.time == TimeUse::None || !matches!(property.decide, Decide::Transactions(_));
    let searches_states = level_of(property).is_some();
    let has_one_start = check.has_single_values() || check.has_transactions();
    // Only the isolation engine infers a start for each row. For other methods, all rows begin with the same value.
    let has_common_start = check.has_transactions() && !case.outcome.engines.contains_key(isolation::ENGINE);

    let (mut objects, mut forgotten) = (Vec::new(), Vec::new());
    let mut models: BTreeMap<Value, Arc<dyn AnyModel>> = BTreeMap::new();
    for object in &check.objects {
        objects.push(younger.object(object).unwrap_or_else(|| object.clone()));
        let is_left_to_engine = check.has_transactions() && !may_lag;
        if check.entry.insertion().is_some() || check.redis_model(&object.0).is_some() || is_left_to_engine {
            continue;
        }

        let old = OldResults::of(check, object);
        let kinds = if has_common_start { old.kinds } else { old.kinds_in_one_place };
        if kinds > 1 || old.is_opaque || !has_one_start && !old.operations.is_empty() {
            forgotten.extend(old.operations.into_iter().filter(|_| may_lag));
            if searches_states {
                models.insert(object.0.clone(), Arc::new(check.unknown_model(&*check.model, object)));
            }
        }
    }
    if models.is_empty() && forgotten.is_empty() && younger.older.is_empty() {
        return None;
    }

    let mut history = younger.history.as_ref().unwrap_or(check.history).clone();
    history.forget_outcomes(forgotten);
    let rest = check.variant(&history, objects, check.with_models(models));
    Some(rest.judge(property, &*rest.model, &check.budget_of_guess()).verdict)
}

/// The results on one object that no recorded change explains.
#[derive(Default)]
struct OldResults {
    operations: Vec<u32>,
    /// The most old states that one place may have had.
    kinds_in_one_place: usize,
    /// The old states of all places.
    kinds: usize,
    /// Whether some results do not show which state they saw.
    is_opaque: bool,
}

impl OldResults {
    fn of(check: &Prepared<'_>, (_, indices): &Object) -> Self {
        let (history, model) = (check.history, check.model.cold());
        let footprints = model.footprints(history, indices).ok().and_then(|all| all.into_iter().collect());
        let Some::<Vec<Vec<Access>>>(footprints) = footprints else {
            let reads = indices.iter().copied().filter(|&index| model.only_reads(history, index) == Ok(true));
            return Self { operations: reads.collect(), is_opaque: true, ..Self::default() };
        };

        let mut first_writes: BTreeMap<(&Value, &Value), i64> = BTreeMap::new();
        let mut overwritten = OPEN;
        for (operation, accesses) in indices.iter().map(|&index| history.operation(index)).zip(&footprints) {
            for access in accesses {
                let Access::Write { place, value } = access else { continue };
                let first = first_writes.entry((place, value)).or_insert(OPEN);
                *first = operation.call.min(*first);
                overwritten = operation.ret.min(overwritten);
            }
        }

        let (mut found, mut seen) = (Self::default(), BTreeMap::<&Value, BTreeSet<&Value>>::new());
        for (&index, accesses) in indices.iter().zip(&footprints) {
            let operation = history.operation(index);
            let mut reads = accesses.iter().filter_map(|access| match access {
                Access::Read { place, value } => Some((place, value)),
                _ => None,
            });
            // Such as "the key existed", or "the comparison failed".
            let shows_no_value =
                !operation.output.is_nil() && reads.clone().next().is_none() && !check.has_transactions();
            found.is_opaque |= shows_no_value && operation.status == Status::Ok && operation.call <= overwritten;

            while let Some((place, value)) =
                reads.find(|read| first_writes.get(read).is_none_or(|call| *call > operation.ret))
            {
                seen.entry(place).or_default().insert(value);
                found.operations.push(index);
            }
            found.operations.extend(accesses.iter().any(|it| matches!(it, Access::Members(_))).then_some(index));
        }
        found.kinds = BTreeSet::from_iter(seen.values().flatten()).len();
        found.kinds_in_one_place = seen.values().map(BTreeSet::len).max().unwrap_or(0);
        found
    }
}
