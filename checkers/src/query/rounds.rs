//! Distributes one budget among the objects of a history.
//!
//! Most objects are decided quickly, but a few may take very long. So each object gets a small budget first, and those
//! that are still undecided get more in each round: an easy violation is found even if it comes after a hard object.
//! Once a violation is known, the others get one last round, so that a hard object cannot delay the result.
//!
//! Objects that are searched at the same time share the memory limit; there are fewer of them in each round. Shares are
//! counted in steps and bytes, so the results do not depend on time or on the number of threads.

use crate::budget::Budget;
use crate::properties::Object;
use crate::verdict::{Cause, CauseKind, Verdict};
use rayon::prelude::*;
use std::sync::atomic::{AtomicUsize, Ordering};

/// Steps of the first round: enough for an object whose operations are easy to order.
const FIRST: u64 = 1 << 16;
const FIRST_PER_OPERATION: u64 = 64;

/// The factor by which the budget grows in each round.
const GROWTH: u64 = 8;

/// Total steps for the objects that are still undecided when a violation is found: about a second.
pub(crate) const AFTER_VIOLATION: u64 = 1 << 22;

/// The number of objects that share the memory in the first round; it halves in each later round.
const AT_ONCE: usize = 16;

/// The steps of a search that hardly goes back.
pub(super) fn easy_steps(operations: usize) -> u64 {
    FIRST + FIRST_PER_OPERATION * operations as u64
}

/// The verdict on each object, in order; with `fail_fast`, up to the first that is violated.
pub(crate) fn decide_all(
    objects: &[Object],
    budget: &Budget,
    fail_fast: bool,
    decide: impl Fn(&Object, &Budget) -> Verdict + Sync,
) -> Vec<Verdict> {
    let mut verdicts: Vec<Option<Verdict>> = vec![None; objects.len()];
    let mut undecided: Vec<usize> = (0..objects.len()).collect();
    let mut round = Round { number: 0, left: undecided.len(), violated: false, budget };
    let first_violated = AtomicUsize::new(objects.len());
    while !undecided.is_empty() {
        // In the first round, the step limit also bounds the memory, however many objects run at once.
        let width = if round.number == 0 { undecided.len() } else { round.at_once() };
        for group in undecided.chunks(width) {
            let judge = |&at: &usize| {
                if fail_fast && at > first_violated.load(Ordering::Relaxed) {
                    return None;
                }
                if let (Some(Verdict::Unknown(before)), Some(kind)) = (&verdicts[at], budget.stop.raised()) {
                    return Some(Verdict::Unknown(Cause { kind, detail: before.detail.clone() }));
                }
                let verdict = decide(&objects[at], &round.share(&objects[at]));
                if matches!(verdict, Verdict::Violated(_)) {
                    first_violated.fetch_min(at, Ordering::Relaxed);
                }
                Some(verdict)
            };
            let judged: Vec<Option<Verdict>> = group.par_iter().map(judge).collect();
            group.iter().zip(judged).for_each(|(&at, verdict)| verdicts[at] = verdict);
        }
        undecided.retain(
            |&at| matches!(&verdicts[at], Some(Verdict::Unknown(cause)) if round.may_help(&objects[at], cause)),
        );
        let violated = first_violated.load(Ordering::Relaxed) < objects.len();
        if round.violated || (violated && fail_fast) {
            break;
        }
        round = Round { number: round.number + 1, left: undecided.len(), violated, budget };
    }
    if fail_fast {
        verdicts.truncate(first_violated.into_inner() + 1);
    }
    let verdicts: Vec<Verdict> = verdicts.into_iter().flatten().collect();
    assert!(fail_fast || verdicts.len() == objects.len(), "every object has a verdict");
    verdicts
}

/// The budget of an object in one round.
struct Round<'b> {
    number: u32,
    /// The number of undecided objects.
    left: usize,
    /// Whether another object is known to violate the property: then this is the last round.
    violated: bool,
    budget: &'b Budget,
}

impl Round<'_> {
    fn at_once(&self) -> usize {
        (AT_ONCE >> self.number.min(31)).clamp(1, self.left.max(1))
    }

    fn steps(&self, object: &Object) -> u64 {
        let first = easy_steps(object.1.len());
        let steps = match self.left {
            left if self.violated => first.max(AFTER_VIOLATION / left as u64),
            1 => u64::MAX,
            _ => first.saturating_mul(GROWTH.saturating_pow(self.number)),
        };
        steps.min(self.budget.steps.unwrap_or(u64::MAX))
    }

    fn bytes(&self) -> u64 {
        self.budget.bytes() / self.at_once() as u64
    }

    fn share(&self, object: &Object) -> Budget {
        Budget { steps: Some(self.steps(object)), bytes: Some(self.bytes()), ..self.budget.clone() }
    }

    /// Whether a larger budget may decide an object that ended like this.
    fn may_help(&self, object: &Object, cause: &Cause) -> bool {
        match cause.kind {
            CauseKind::Steps => self.steps(object) < self.budget.steps.unwrap_or(u64::MAX),
            CauseKind::Memory => self.bytes() < self.budget.bytes(),
            _ => false,
        }
    }
}
