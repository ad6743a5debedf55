//! An element that was inserted before `--since`, and again after it.
//!
//! The older elements of a collection are taken to differ from those that the recording inserts. Here that is known to be false,
//! so a result with such an element may have seen either insertion.

use super::{Answer, Case, GapKind};
use crate::history::Value;
use crate::properties::linearizability;

pub(super) struct ReinsertedElements;

impl GapKind for ReinsertedElements {
    fn id(&self) -> &'static str {
        "reinserted-element"
    }

    fn sentence(&self, _: &Case<'_, '_>) -> String {
        "an element was inserted both before and after `--since`, and a result may have seen either insertion; choose an \
         earlier start"
            .to_owned()
    }

    fn ask(&self, case: &Case<'_, '_>) -> Answer {
        let Case { check, example, .. } = *case;
        // The unknown state of a set may have any member, and linearizability needs no other state from before.
        let is_exact = check.entry.family == "set" && case.property.id == linearizability::ENTRY.id;
        if is_exact || check.entry.insertion().is_none() {
            return Answer::DoesNotApply;
        }

        let is_insertion = |index: u32| check.entry.insertion() == Some(check.history.function(index as usize));
        let has_such_element = |&index: &u32| {
            let operation = check.history.operation(index);
            let Some(reinserted) = check.history.recording().reinserted.get(&operation.key) else { return false };
            let listed = operation.output.as_list().unwrap_or_default();
            let asked = (!is_insertion(index)).then_some(&operation.input);
            let mut named = asked.into_iter().chain([&operation.output]).chain(listed);
            named.any(|element: &Value| reinserted.contains(element))
        };
        if example.operations.iter().any(has_such_element) {
            Answer::Explains(case.own_gap())
        } else {
            Answer::DoesNotApply
        }
    }
}
