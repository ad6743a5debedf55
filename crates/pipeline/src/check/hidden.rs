//! Anomalies that the first violation of a key hides.
//!
//! A check stops at one counterexample for each key, or each group of joined keys. If the gate accepts that anomaly, a different
//! one on the same key must still fail it, and so must the same one on another key of the group. So the wrong result is
//! forgotten, as if its operation had timed out, and the history is checked again until it holds. Of a listing or a transaction,
//! only the reads of the wrong keys are forgotten at first. Of a lost update, it is the condition, since later reads see its value.
//! Forgetting a result only allows more orders, so whatever is still violated is violated in the recorded history too.

use causet_checkers::Shrink;
use causet_checkers::explain::AnomalyName;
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
        if !forget(&mut rest, &latest) {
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

/// Returns whether anything was left to forget.
fn forget(history: &mut History, examples: &[Violation]) -> bool {
    let (mut has_changed, mut whole) = (false, Vec::new());
    for example in examples {
        let wrong = wrong_results(example);
        let keys = Vec::from_iter(example.wrong_keys.iter().map(|key| key.0.clone()));
        let update = example.conclusion.as_ref().filter(|it| it.anomaly == AnomalyName::LostUpdate.id());
        if update.is_some_and(|it| history.forget_condition(it.operation)) || history.forget_reads(&wrong, &keys) {
            has_changed = true;
        } else {
            whole.extend(wrong);
        }
    }

    let pending = history.pending();
    history.forget_outcomes(whole);
    has_changed || history.pending() > pending
}

/// The failed operation; in a cycle, where none is more to blame than the others, all but the context.
fn wrong_results(example: &Violation) -> Vec<u32> {
    let indices = example.operations.iter().filter(|it| !it.is_context).map(|operation| operation.index);
    indices.filter(|&index| example.failed_at.is_none_or(|failed| failed == index)).map(|index| index as u32).collect()
}

fn has_same_keys(one: &Violation, other: &Violation) -> bool {
    one.partition == other.partition && one.wrong_keys == other.wrong_keys
}

fn is_new(example: &Violation, result: &CheckResult) -> bool {
    let mut of_key = result.counterexamples.iter().filter(|known| has_same_keys(known, example));
    of_key.all(|known| known.anomaly() != example.anomaly())
}

/// It shares the fingerprints of what hid it, so that a baseline entry without an anomaly still accepts both.
fn add_if_new(example: &Violation, result: &mut CheckResult) {
    if !is_new(example, result) {
        return;
    }

    let known = &mut result.counterexamples;
    let at = known.iter().rposition(|known| known.partition == example.partition).unwrap_or(known.len() - 1);
    let mut example = example.clone();
    if example.wrong_keys.is_empty() {
        example.fingerprint.clone_from(known[at].group_fingerprint.as_ref().unwrap_or(&known[at].fingerprint));
    } else if known[at].group_fingerprint.is_some() {
        example.group_fingerprint.clone_from(&known[at].group_fingerprint);
    }
    known.insert(at + 1, example);
}
