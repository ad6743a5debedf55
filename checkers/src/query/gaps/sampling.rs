//! A sample of the traces may lack any operation.

use super::{Answer, Case, Gap, GapKind};
use crate::history::OPEN;
use crate::properties::Decide;

const SAMPLED: &str = "the traces are sampled (`ot=th` in their trace state), so the operations that explain a result may be \
                       missing; record all traces, or set `lenient` to check the rest";

/// The models whose violations no further operation can mend.
const MONOTONIC_MODELS: [&str; 2] = ["unique-ids", "echo"];

pub(super) struct SampledTraces;

impl GapKind for SampledTraces {
    fn id(&self) -> &'static str {
        "sampling"
    }

    fn sentence(&self, _: &Case<'_, '_>) -> String {
        SAMPLED.to_owned()
    }

    fn ask(&self, case: &Case<'_, '_>) -> Answer {
        let needs_all =
            !matches!(case.property.decide, Decide::History(_)) && !MONOTONIC_MODELS.contains(&case.check.entry.id);
        if case.check.history.is_sampled() && needs_all {
            return Answer::Explains(Gap { from: i64::MIN, until: OPEN });
        }
        Answer::DoesNotApply
    }
}
