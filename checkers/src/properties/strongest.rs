//! The lattice of consistency levels, and which of them a history has.
//!
//! Each property names the next weaker ones; [`Level::implies`] relates the isolation levels.

use super::linearizability::is_per_key;
use super::{Decide, PropertyEntry, TimeUse, all, find};
use crate::history::History;
use crate::isolation::{LEVELS, Level, has_predicates};
use crate::verdict::{Cause, CauseKind, Outcome, Verdict, Witness};

pub(crate) const ID: &str = "strongest";
pub(crate) const ENGINE: &str = "lattice";

pub(super) static ENTRY: PropertyEntry = PropertyEntry {
    id: ID,
    summary: "which consistency levels hold: the strongest that do and the weakest that do not",
    documentation: "Checks the levels from `linearizable` to `safe`, or the isolation levels if the history consists of \
        transactions. The result lists each level with its verdict, and the weakest violated ones have a counterexample. \
        These do not fail the check; `at-least` names a level that must hold. The result is violated only if no level \
        holds, and unknown if a level that could not be decided may be stronger than those that hold.",
    time: TimeUse::None,
    weaker: None,
    decide: Decide::Strongest,
};

/// Whether every history with one property also has the other one, as far as the levels in the lattice are concerned.
pub fn implies(stronger: &str, weaker: &str) -> bool {
    if let (Some(stronger), Some(weaker)) = (Level::find(stronger), Level::find(weaker)) {
        return stronger.implies(weaker);
    }
    let next = find(stronger).and_then(|entry| entry.weaker).unwrap_or_default();
    stronger == weaker || next.iter().any(|next| implies(next, weaker))
}

/// The same for one history: with predicate reads, a level that allows phantoms implies none that forbids them.
pub(crate) fn implies_in(has_predicates: bool, stronger: &str, weaker: &str) -> bool {
    let allows = |id: &str| Level::find(id).map(Level::allows_phantoms);
    implies(stronger, weaker) && !(has_predicates && (allows(stronger), allows(weaker)) == (Some(true), Some(false)))
}

/// How a history stands to one level.
#[derive(Clone, Debug)]
pub struct Standing {
    /// The property's id.
    pub level: &'static str,
    /// Whether it holds; `None` if that is unknown.
    pub holds: Option<bool>,
    /// The result of the check, unless this follows from other levels.
    pub outcome: Option<Outcome>,
    /// Whether it is one of the strongest levels that hold, or of the weakest that do not.
    pub is_limit: bool,
    /// The next weaker levels.
    pub weaker: Vec<&'static str>,
}

/// Checks the levels that a history may have, stronger ones first in the result. `is_likely` says quickly whether one holds.
pub(crate) fn walk(
    history: &History,
    check: impl Fn(&'static str) -> Outcome,
    is_likely: impl Fn(&str) -> bool,
) -> Vec<Standing> {
    let transactions = !history.is_empty() && history.functions().iter().all(|name| matches!(name, "txn" | "init"));
    let has_predicates = has_predicates(history);
    let implies = |stronger, weaker| implies_in(has_predicates, stronger, weaker);
    let levels: Vec<&'static str> = match transactions {
        true => LEVELS.iter().map(|level| level.id).collect(),
        false => all().iter().filter(|entry| entry.weaker.is_some()).map(|entry| entry.id).collect(),
    };
    // Of two equal levels, the first counts as the stronger one.
    let above =
        |a: usize, b: usize| a != b && implies(levels[a], levels[b]) && (a < b || !implies(levels[b], levels[a]));
    let mut found: Vec<(Option<bool>, Option<Outcome>)> = vec![(None, None); levels.len()];
    // One of the strongest often holds. If not, weak ones are cheaper, and a violation of them decides the others.
    let second = levels.iter().position(|level| *level == "sequential");
    for (turn, at) in [0].into_iter().chain(second).chain((1..levels.len()).rev()).enumerate() {
        let is_early = turn == 1 && second.is_some();
        if found[at].0.is_some() || is_early && found[0].0 != Some(true) && !is_likely(levels[at]) {
            continue;
        }
        let known = |wanted: bool, other: usize| found[other].0 == Some(wanted);
        if (0..levels.len()).any(|other| above(other, at) && carries_over(&found[other], levels[at])) {
            found[at].0 = Some(true);
        } else if (0..levels.len()).any(|other| above(at, other) && known(false, other)) {
            found[at].0 = Some(false);
        } else {
            let outcome = check(levels[at]);
            let holds = match outcome.verdict {
                Verdict::Holds(_) => Some(true),
                Verdict::Violated(_) => Some(false),
                Verdict::Unknown(_) => None,
            };
            found[at] = (holds, Some(outcome));
        }
    }
    // A level that was undecided may follow from one that was checked after it.
    for at in 0..levels.len() {
        if found[at].0.is_none()
            && (0..levels.len()).any(|other| above(other, at) && carries_over(&found[other], levels[at]))
        {
            found[at] = (Some(true), None);
        }
        // What holds for each key may still be refuted for all of them together.
        let is_per_key = found[at].1.as_ref().is_some_and(|outcome| is_per_key(&outcome.verdict));
        if is_per_key && (0..levels.len()).any(|other| above(at, other) && found[other].0 == Some(false)) {
            found[at] = (Some(false), None);
        }
    }
    let standing = |at: usize| {
        let holds = found[at].0;
        let beyond = |other: usize| match holds {
            Some(false) => above(at, other),
            _ => above(other, at),
        };
        let next = |other: &usize| {
            above(at, *other) && !(0..levels.len()).any(|between| above(at, between) && above(between, *other))
        };
        Standing {
            level: levels[at],
            holds,
            outcome: found[at].1.clone(),
            is_limit: holds.is_some() && !(0..levels.len()).any(|other| beyond(other) && found[other].0 == holds),
            weaker: (0..levels.len()).filter(next).map(|other| levels[other]).collect(),
        }
    };
    (0..levels.len()).map(standing).collect()
}

/// Whether a level that holds by this verdict says anything about a weaker one. Per key, it implies no level that joins keys.
pub(crate) fn extends_to(verdict: &Verdict, weaker: &str) -> bool {
    let is_local = find(weaker).is_some_and(|entry| matches!(entry.decide, Decide::EachObject(_)));
    matches!(verdict, Verdict::Holds(_)) && (is_local || !is_per_key(verdict))
}

/// Whether what is known of a level shows that a weaker one holds.
fn carries_over((holds, outcome): &(Option<bool>, Option<Outcome>), weaker: &str) -> bool {
    *holds == Some(true) && outcome.as_ref().is_none_or(|outcome| extends_to(&outcome.verdict, weaker))
}

/// The verdict of all levels together.
pub fn overall(levels: &[Standing]) -> Verdict {
    let unknown = levels.iter().find_map(|level| match &level.outcome {
        Some(Outcome { verdict: Verdict::Unknown(cause), .. }) => {
            Some(Cause { kind: cause.kind, detail: format!("{}: {}", level.level, cause.detail) })
        }
        _ => None,
    });
    let violated = levels.iter().filter(|level| level.is_limit && level.holds == Some(false));
    let examples = violated.filter_map(|level| match &level.outcome.as_ref()?.verdict {
        Verdict::Violated(found) => Some(found.clone()),
        _ => None,
    });
    match (unknown, levels.iter().any(|level| level.holds == Some(true))) {
        (Some(cause), _) => Verdict::Unknown(cause),
        (None, true) => Verdict::Holds(Witness { engine: ENGINE, ..Witness::default() }),
        (None, false) => match examples.reduce(|all, more| [all, more].concat()) {
            Some(examples) => Verdict::Violated(examples),
            None => Verdict::Unknown(Cause { kind: CauseKind::MissingData, detail: "no level was checked".into() }),
        },
    }
}
