//! Conditions on the spans that a summary has replaced.

use causet_traces::conditions::{Condition, Field};
use causet_traces::store::StoredSpan;

/// Whether the spans that a summary has replaced meet a condition; `None` if they may differ in that.
pub(super) fn answer_of_all(condition: &Condition, summary: StoredSpan<'_>) -> Option<bool> {
    let combined = |parts: &[Condition], deciding: bool| {
        let mut answers = parts.iter().map(|part| answer_of_all(part, summary));
        if answers.clone().any(|answer| answer == Some(deciding)) {
            return Some(deciding);
        }
        answers.all(|answer| answer.is_some()).then_some(!deciding)
    };
    match condition {
        Condition::Any(parts) => combined(parts, true),
        Condition::All(parts) => combined(parts, false),
        Condition::Not(inner) => answer_of_all(inner, summary).map(|answer| !answer),
        Condition::Named(_)
        | Condition::Failed
        | Condition::Durations(_)
        | Condition::OfTrace(_)
        | Condition::Text(Field::Service | Field::Operation | Field::Kind | Field::Status, ..) => {
            condition.answer(summary.store(), summary)
        }
        Condition::Aliased(_) => condition.answer(summary.store(), summary).filter(|is_met| !is_met),
        _ => None,
    }
}
