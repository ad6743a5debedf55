//! Anomalies that the first violation of a key hides.
//!
//! A check stops at one counterexample for each key. If the gate accepts that anomaly, a different one on the same key must still
//! fail it. So the wrong result is forgotten, as if its operation had timed out, and the history is checked again until it holds.
//! Forgetting a result only allows more orders, so whatever is still violated is violated in the recorded history too.

use causet_checkers::Shrink;
use causet_checkers::history::History;
use causet_report::outcome::{Answer, CheckResult, Violation};

/// The limits for all repeated checks of one history together.
const MAX_CHECKS: usize = 1_000;
const MAX_OPERATIONS: usize = 5_000_000;

/// Adds one counterexample for each further anomaly of each key. Returns whether there are no more.
pub(super) fn add_anomalies(
    result: &mut CheckResult,
    history: &History,
    shrink: Shrink,
    check: impl Fn(&History, Shrink) -> Option<CheckResult>,
) -> bool {
    let mut rest = history.clone();
    let mut latest = result.counterexamples.clone();

    for _ in 0..(MAX_OPERATIONS / history.len().max(1)).clamp(1, MAX_CHECKS) {
        let pending = rest.pending();
        rest.forget_outcomes(latest.iter().flat_map(wrong_results));
        if rest.pending() == pending {
            break;
        }

        // Most rounds meet a known anomaly again, which is not worth minimizing.
        let mut next = check(&rest, Shrink::Off);
        if next.iter().flat_map(|next| &next.counterexamples).any(|example| is_new(example, result)) {
            next = check(&rest, shrink);
        }
        match next {
            Some(next) if next.is_violated_as_recorded() => latest = next.counterexamples,
            Some(next) if matches!(next.answer, Answer::Holds | Answer::Empty) => return true,
            _ => break,
        }
        latest.iter().for_each(|example| add_if_new(example, result));
    }
    false
}

/// The failed operation; in a cycle, where none is more to blame than the others, all but the context.
fn wrong_results(example: &Violation) -> impl Iterator<Item = u32> {
    let indices = example.operations.iter().filter(|it| !it.is_context).map(|operation| operation.index);
    indices.filter(|&index| example.failed_at.is_none_or(|failed| failed == index)).map(|index| index as u32)
}

fn is_new(example: &Violation, result: &CheckResult) -> bool {
    let mut of_key = result.counterexamples.iter().filter(|known| known.partition == example.partition);
    of_key.all(|known| known.anomaly() != example.anomaly())
}

fn add_if_new(example: &Violation, result: &mut CheckResult) {
    if is_new(example, result) {
        // It shares the fingerprint of what hid it, so that a baseline entry without an anomaly still accepts both.
        let known = &mut result.counterexamples;
        let at = known.iter().rposition(|known| known.partition == example.partition).unwrap_or(known.len() - 1);
        known.insert(at + 1, Violation { fingerprint: known[at].fingerprint.clone(), ..example.clone() });
    }
}
