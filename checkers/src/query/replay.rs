//! The linearization of a history, and the replay of an object: its operations with the state after each, as far as a
//! linearization gets.

use super::{Prepared, recorded};
use crate::budget::{Budget, Meter, Shrink};
use crate::history::Value;
use crate::models::{Transitions, prefixes};
use crate::properties::{Subject, linearizability};
use crate::search::problem::{Problem, Ties};
use crate::search::{Answer, Engine, race, until};
use crate::verdict::{Cause, CauseKind, Verdict};

/// How often the search is repeated with an earlier end. An engine may name a later return than the first that no order
/// passes.
const ATTEMPTS: usize = 16;
/// The most states that are named after one step of a nondeterministic model.
const NAMED: usize = 3;

/// One linearization of an object, or of its operations up to the first return that no order passes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Replay {
    /// The initial state, in words.
    pub initial: String,
    /// The operations in the order in which they take effect (indices into the history), each with the state after it.
    pub steps: Vec<(u32, String)>,
    /// The operation whose return no order passes; `None` if the order is complete.
    pub stuck: Option<u32>,
}

impl Prepared<'_> {
    /// The keys of the objects, in order; only [`Value::Nil`] if all operations are on one object.
    pub fn keys(&self) -> impl Iterator<Item = &Value> {
        self.objects.iter().map(|(key, _)| key)
    }

    /// A linearization of all keys together, as indices into the history. Operations that did not take effect are absent.
    /// It is validated against the recorded times, the order of each process, and the model.
    ///
    /// Ask for it once [`Prepared::check`] has found the history linearizable. It can take longer than that check, because
    /// many methods prove that an order exists without finding one.
    ///
    /// # Errors
    /// The verdict of the search: unknown at a limit of the budget, or violated.
    pub fn linearization(&self, budget: &Budget) -> Result<Vec<u32>, Verdict> {
        self.linearize_by(linearizability::linearize, budget)
    }

    /// The parts of [`Prepared::linearization`] that are on one object each. It saves the work of merging them.
    #[doc(hidden)]
    pub fn linearizations_of_objects(&self, budget: &Budget) -> Result<Vec<Vec<u32>>, Verdict> {
        self.linearize_by(linearizability::linearize_objects, budget)
    }

    fn linearize_by<T>(
        &self,
        method: fn(&Subject<'_>, &Budget) -> Result<T, Verdict>,
        budget: &Budget,
    ) -> Result<T, Verdict> {
        // The order must also explain the results that the check has tried to read.
        if let Some(trial) = &self.recorded.interpretation.trial {
            let mut failures = Vec::new();
            for value in trial.values {
                match recorded::under_trial(self, trial, value, |stricter| stricter.linearize_by(method, budget)) {
                    Some(Ok(order)) => return Ok(order),
                    Some(Err(verdict)) => failures.push(verdict),
                    None => {}
                }
            }
            if let Some(mildest) = failures.into_iter().min_by_key(|it| matches!(it, Verdict::Violated(_))) {
                return Err(mildest);
            }
        }

        let model = if self.starts_unknown() { self.revised_model() } else { self.model.clone() };
        let subject = Subject { history: self.history, model: &*model, objects: &self.objects, shrink: Shrink::Off };
        method(&subject, budget).map_err(|verdict| match verdict {
            Verdict::Unknown(cause) => Verdict::Unknown(naming_the_limit(cause)),
            verdict => verdict,
        })
    }

    /// Replays an object with exact clocks, from the initial state that [`Prepared::check`] has assumed for a violation of
    /// linearizability, or else from the model's. This is for display and is no verdict. `None` if there is no such key, if the model does not
    /// support an operation, or if the meter runs out.
    pub fn replay(&self, key: &Value, meter: &mut Meter<'_>) -> Option<Replay> {
        let (_, indices) = &self.objects[self.objects.binary_search_by(|(other, _)| other.cmp(key)).ok()?];
        let stop = &self.query.budget.stop;
        let (order, stuck) = {
            let assumed = self.starts.revised().get(key).cloned();
            let model = assumed.as_deref().unwrap_or(&*self.model);
            let (classes, mut table) = prefixes::prepare(model, self.history, indices, stop).ok()?;
            longest(Problem::new(self.history, indices, &classes, &table, Ties::Exact), &mut table, meter)?
        };
        // The states of the search may be abstractions.
        Some(Replay { stuck, ..self.replay_order(key, order, meter)? })
    }

    /// Replays the operations of one object in a given order.
    #[doc(hidden)]
    pub fn replay_order(&self, key: &Value, order: Vec<u32>, meter: &mut Meter<'_>) -> Option<Replay> {
        self.objects.binary_search_by(|(other, _)| other.cmp(key)).ok()?;
        let assumed = self.starts.revised().get(key).cloned();
        let model = assumed.as_deref().unwrap_or(self.model.of_key(key));
        let (classes, table) = model.prepare(self.history, &order, &self.query.budget.stop).ok()?;
        let mut table = table.sparse();

        let initial = table.describe(0);
        let mut replay = Replay { initial, steps: Vec::with_capacity(order.len()), stuck: None };
        let mut states = vec![0];
        for (index, class) in order.into_iter().zip(classes) {
            states = table.successors(&states, class);
            let mut named = states.iter().take(NAMED).map(|state| table.describe(*state));
            let first = named.next().unwrap_or_default();
            let text = named.fold(first, |text, other| text + " or " + &other)
                + if states.len() > NAMED { " or …" } else { "" };
            meter.step((states.len() + text.len() / 64) as u64).and_then(|()| meter.hold(table.bytes())).ok()?;
            replay.steps.push((index, text));
        }
        (!states.is_empty()).then_some(replay)
    }
}

/// Why no linearization was found. The search's own words would call a history undecided that the check has decided.
fn naming_the_limit(cause: Cause) -> Cause {
    let limit = match cause.kind {
        CauseKind::Timeout => "time",
        CauseKind::Memory => "memory",
        CauseKind::Steps => "step",
        _ => return cause,
    };
    let detail = format!("constructing the order reached the {limit} limit; raise it, or check without a witness");
    Cause { detail, ..cause }
}

/// An order that passes as many returns as any, and the operation whose return it does not pass.
fn longest(
    mut problem: Problem,
    table: &mut Transitions<'_>,
    meter: &mut Meter<'_>,
) -> Option<(Vec<u32>, Option<u32>)> {
    let engine = if problem.is_interval_order() { Engine::Auto } else { Engine::DepthFirst };
    let mut stuck = None;
    for _ in 0..ATTEMPTS {
        match race::decide(&problem, table, meter, engine).ok()?.0 {
            Answer::Holds(order) => return Some((order, stuck)),
            Answer::Violated(failure) => {
                let item = problem.items[failure.item? as usize];
                stuck = Some(item.index);
                problem = until(&problem, table, item.ret - 1);
            }
        }
    }
    None
}
