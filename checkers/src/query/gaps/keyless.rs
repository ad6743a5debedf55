//! An operation that has no key and that the model lacks, such as a transaction or a flush, may have changed any key or given
//! it a deadline.

use super::{Answer, Case, Gap, GapKind, recorded_times};
use crate::history::{OPEN, Status};
use crate::query::Prepared;
use std::cell::OnceCell;

/// Why a violation after an operation that has no key, and that the model lacks, is unknown.
pub(crate) fn unknown_change(function: &str) -> String {
    format!("the model has no `{function}`, which names no key and so may have changed any")
}

#[derive(Default)]
pub(super) struct KeylessChange {
    first: OnceCell<Option<u32>>,
}

impl GapKind for KeylessChange {
    fn id(&self) -> &'static str {
        "keyless-change"
    }

    fn sentence(&self, case: &Case<'_, '_>) -> String {
        let function = self.first(case.check).map_or("", |change| case.check.history.function(change as usize));
        format!("{}; if it changes nothing, do not record it", unknown_change(function))
    }

    fn ask(&self, case: &Case<'_, '_>) -> Answer {
        let Some(change) = self.first(case.check) else { return Answer::DoesNotApply };
        let history = case.check.history;
        let is_earlier =
            |&index: &u32| history.operation(index).status != Status::Ok || history.returned_before(index, change);

        if case.example.operations.iter().all(is_earlier) {
            return Answer::DoesNotApply;
        }
        Answer::Explains(Gap { from: recorded_times(history, change).0, until: OPEN })
    }
}

impl KeylessChange {
    /// A single object needs no such rule, since its own check sees the operation.
    fn first(&self, check: &Prepared<'_>) -> Option<u32> {
        if check.objects.len() < 2 || check.custom.is_some() {
            return None;
        }

        let history = check.history;
        let is_unknown = |&index: &u32| {
            history.operation(index).key.is_nil()
                && check.entry.function(history.function(index as usize)).is_none()
                && check.model.only_reads(history, index).is_err()
        };
        let changes = (0..history.len() as u32).filter(is_unknown);
        *self.first.get_or_init(|| changes.min_by_key(|&index| history.operation(index).call))
    }
}
