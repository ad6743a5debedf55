//! Registers, counters, banks and sets to which no simpler method applies. Their outputs show which operations took effect, so
//! timeouts cost little, while each of them may double the work of the general engine.
//!
//! | object | method |
//! |---|---|
//! | a register or key whose values that were read were written once | [`chains`] |
//! | the same with a refused `cas`; or with timeouts and values that repeat | [`super::sources`] |
//! | a key with appends whose texts repeat | [`texts`], which only finds violations |
//! | a counter or a bank | [`super::sums`] |
//! | a set that is read as a whole | [`super::members`] |

use super::members::SetRules;
use super::sources::RegisterRules;
use super::sums::Ledger;
use super::versions::Versions;
use super::{Found, Watch, chains, texts};
use crate::budget::Meter;
use crate::explain::words;
use crate::history::History;
use crate::search::anchored::{self, Decided, Reason, Rules};
use crate::search::problem::{NEVER, Problem};
use crate::verdict::Because;
use std::any::Any;

/// The methods for keys with appends: [`chains`] and [`texts`].
pub(crate) const APPEND_CHAINS: &str = "append-chains";
pub(crate) const TEXT_PAIRS: &str = "text-pairs";
/// The method for counters and banks.
pub(crate) const SUBSET_SUMS: &str = "subset-sums";

/// The steps after which a search gives way to the general engine: a second or so, and more for a long history.
const STEPS: u64 = 1 << 24;
const STEPS_PER_OPERATION: u64 = 1 << 13;
/// So many short searches take as many steps as a long one.
const SHORT_SEARCHES: u64 = 32;

/// Decides a register or key without a search, if that is possible.
pub(super) fn by_chains(
    model: &dyn Any,
    history: &History,
    indices: &[u32],
    watch: &Watch<'_>,
) -> Option<(Found, &'static str)> {
    watch.go_on(0)?;
    let Some(versions) = Versions::unless_few(model, history, indices) else {
        return Some((texts::refute(model.downcast_ref()?, history, indices, watch)?, TEXT_PAIRS));
    };
    let problem = ranked(&versions, history, indices, watch)?;
    let engine = if versions.has_appends { APPEND_CHAINS } else { "swap-chains" };
    Some((chains::decide(history, &problem, &versions)?, engine))
}

fn ranked(versions: &Versions, history: &History, indices: &[u32], watch: &Watch<'_>) -> Option<Problem> {
    let positions: Vec<u32> = (0..indices.len() as u32).collect();
    let is_pure = |position: u32| versions.uses[position as usize].writes().is_none();
    let problem = Problem::order(history, indices, &positions, is_pure, watch.ties);
    watch.go_on(0).map(|()| problem)
}

pub(super) fn decide(
    model: &dyn Any,
    history: &History,
    indices: &[u32],
    watch: &Watch<'_>,
    meter: &mut Meter<'_>,
) -> Option<(Found, &'static str)> {
    watch.go_on(0)?;
    if let Some((ledger, classes)) = Ledger::of(model, history, indices) {
        let problem = Problem::order(history, indices, &classes, |class| ledger.is_pure(class), watch.ties);
        return Some((search(&ledger, history, &problem, meter)?, SUBSET_SUMS));
    }
    if let Some((rules, classes)) = SetRules::of(model, history, indices, watch) {
        let problem = Problem::order(history, indices, &classes, |class| rules.is_pure(class), watch.ties);
        return Some((search_set(&rules, history, &problem, meter)?, "set-differences"));
    }
    let versions = Versions::unless_few(model, history, indices)?;
    let mut problem = ranked(&versions, history, indices, watch)?;
    if problem.items.iter().all(|item| item.ret != NEVER) && !chains::is_unambiguous(&problem, &versions) {
        return None;
    }
    let rules = RegisterRules::new(&versions, &mut problem);
    // With few values, the general engine is better at refuting, so it takes over soon.
    let steps = if rules.has_few_values() { short_search(&problem) } else { u64::MAX };
    Some((meter.part(steps, |meter| search(&rules, history, &problem, meter))?, "likely-sources"))
}

fn search(rules: &dyn Rules, history: &History, problem: &Problem, meter: &mut Meter<'_>) -> Option<Found> {
    let steps = STEPS + STEPS_PER_OPERATION * problem.items.len() as u64;
    match meter.part(steps, |meter| anchored::decide(rules, problem.loosened(), meter)).ok()?? {
        Decided::Ordered(order) => problem.is_interval_order().then_some(Found::Ordered(order)),
        Decided::Refuted { mut core, failed, reason } => {
            core.sort_unstable();
            Some(Found::Violated { core, because: vec![refusal(history, failed, reason)] })
        }
    }
}

/// The steps of a short search.
fn short_search(problem: &Problem) -> u64 {
    (STEPS + STEPS_PER_OPERATION * problem.items.len() as u64) / SHORT_SEARCHES
}

/// A violation that depends on how many changes of an element timed out shows in no window, and the search of the whole set
/// cannot exhaust the orders before it. So if a short search does not decide, each such element is searched alone.
fn search_set(rules: &SetRules, history: &History, problem: &Problem, meter: &mut Meter<'_>) -> Option<Found> {
    let short = short_search(problem);
    let alone = |meter: &mut Meter<'_>| {
        for element in rules.uncertain_elements(problem) {
            meter.step(problem.items.len() as u64 / 16).ok()?;
            let part = rules.project(problem, element);
            if let found @ Some(Found::Violated { .. }) = search(rules, history, &part, meter) {
                return found;
            }
        }
        None
    };
    (meter.part(short, |meter| search(rules, history, problem, meter)))
        .or_else(|| meter.part(4 * short, alone))
        .or_else(|| search(rules, history, problem, meter))
}

fn refusal(history: &History, failed: u32, reason: Reason) -> Because {
    let quote = |index: u32| format!("`{}`", words(history, index));
    let text = match reason {
        Reason::Gap(anchor) => format!(
            "the changes that returned in between do not lead from {} to {}, whichever concurrent or timed-out ones took effect",
            anchor.map_or_else(|| "the initial state".into(), quote),
            quote(failed)
        ),
        Reason::Window => format!("no valid order of the other operations allows {}", quote(failed)),
        Reason::Exhausted => format!("no valid order exists; the search for one ends at {}", quote(failed)),
    };
    Because { kind: "refused", from: failed, to: None, text }
}
