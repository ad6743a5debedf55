//! Linearizability: every operation appears to take effect at one moment between its call and its return, and its
//! output is what the model returns at that moment.
//!
//! M. Herlihy and J. Wing, "Linearizability: a correctness condition for concurrent objects" (1990).
//! It is compositional: a history is linearizable if and only if the history of each object is, so keys are checked
//! separately. `together` handles the exception, which equal timestamps cause.

mod because;
mod etcd;
mod explanation;
mod fast;
mod hardness;
mod joint;
mod lines;
mod merge;
mod obstacles;
mod shown;
mod split;
mod store;
mod together;
mod values;
mod verify;

pub use crate::search::Engine;
#[doc(hidden)]
pub use crate::search::{AnyStream, Settled, Stream, Ticket};
pub use because::refused;
pub(crate) use because::{SHOWN, core, refusal};
pub(crate) use joint::TIED_KEYS;
pub(crate) use shown::{has_order, lacks_order};
#[doc(hidden)]
pub use together::PER_KEY;
pub(crate) use together::{decide_together, is_per_key, linearize, linearize_objects};
pub(crate) use verify::Validator;
pub use verify::verify;

use super::{Decide, Object, PropertyEntry, Subject, TimeUse};
use crate::budget::{Budget, Meter, Shrink, Stop};
use crate::history::{History, Value};
use crate::models::store::Store;
use crate::models::{AnyModel, Etcd, Transitions, prefixes};
use crate::order::Sort;
use crate::search::problem::{self, Problem, Ties};
use crate::search::{Answer, Rival, Stopped, race, ties};
use crate::verdict::{Cause, CauseKind, Counterexample, Verdict, Witness};

pub(crate) static ENTRY: PropertyEntry = PropertyEntry {
    id: "linearizable",
    summary: "every operation takes effect at one moment between its call and its return",
    documentation: "There is an order of all operations in which each output is what the model returns, and in \
        which an operation that returned before another one was called comes first. Pending operations may have taken \
        effect at any time after their call, or never. Intervals are closed: a call at the time of a return is \
        concurrent with it; operations of one process are ordered even then. Each key is checked separately, and \
        keys that such ties connect are also checked together.",
    time: TimeUse::Order,
    weaker: Some(&["sequential", "regular"]),
    decide: Decide::EachObject(decide),
};

/// Decides one object.
pub(crate) fn decide(subject: &Subject<'_>, object: &Object, budget: &Budget) -> Verdict {
    Partition::new(subject, object).decide_in_turns(budget)
}

/// Decides one partition with a given engine: the operations at `indices` (in ascending order), all on the object
/// `key`. Counterexamples are not minimized.
pub fn decide_with(
    model: &dyn AnyModel,
    history: &History,
    key: &Value,
    indices: &[u32],
    engine: Engine,
    budget: &Budget,
) -> Verdict {
    let (all, shrink, word_steps) = (indices.len(), Shrink::Off, AUTO_STEPS);
    let partition =
        Partition { model, history, key, indices, all, shrink, word_steps, ties: Ties::Exact, needs_order: false };
    if engine == Engine::Auto { partition.decide_in_turns(budget) } else { partition.decide(engine, budget) }
}

/// The maximum number of steps for minimizing in all partitions together, for a limit of about a second; a step of a
/// model with large states takes up to a microsecond.
const AUTO_STEPS: u64 = 2_000_000;
/// The limit for each partition, so that the last of many keys is explained too.
const LEAST_STEPS: u64 = 20_000;

struct Partition<'a> {
    model: &'a dyn AnyModel,
    history: &'a History,
    key: &'a Value,
    indices: &'a [u32],
    /// The number of operations of the whole object.
    all: usize,
    shrink: Shrink,
    /// The maximum number of steps for improving an explanation.
    word_steps: u64,
    /// [`Ties::Lines`] for a proposal, whose violations prove nothing and are not explained.
    ties: Ties,
    /// Whether "holds" must come with a linearization.
    needs_order: bool,
}

/// The memory in bytes for ordering the operations, for each operation.
const BYTES: u64 = 64;

impl<'a> Partition<'a> {
    fn new(subject: &Subject<'a>, (key, indices): &'a Object) -> Self {
        let Subject { model, history, objects, shrink } = subject.of_key(key);
        let word_steps = (AUTO_STEPS / objects.len() as u64).max(LEAST_STEPS);
        Self {
            model,
            history,
            key,
            indices,
            all: indices.len(),
            shrink,
            word_steps,
            ties: Ties::Exact,
            needs_order: false,
        }
    }

    fn watch<'s>(&self, stop: &'s Stop) -> fast::Watch<'s> {
        fast::Watch { stop, ties: self.ties, needs_order: self.needs_order }
    }

    /// "Holds" by an order that a method has found, unless the validator refutes it.
    fn holds_by(&self, order: Vec<u32>, engine: &'static str, budget: &Budget) -> Verdict {
        match Validator::new(self.history, self.model, &budget.stop).validate(&[self.indices], &order) {
            // Only the general engine orders models with too many states to replay, and it has taken the model's steps itself.
            Err(verify::OrderFlaw::Undecided(_)) if budget.stop.raised().is_none() => {}
            Err(flaw) => return together::rejected(flaw),
            Ok(()) => {}
        }
        Verdict::Holds(Witness { order, engine, ..Witness::default() })
    }

    fn decide(&self, engine: Engine, budget: &Budget) -> Verdict {
        let mut meter = budget.meter();
        if let Err(kind) = meter.step(0).and_then(|()| meter.hold(BYTES * self.indices.len() as u64)) {
            return Verdict::Unknown(self.interrupted(&meter, kind));
        }
        // With uncertain clocks, the order of a process is not that of its intervals, which only the general engines know.
        if engine == Engine::Auto && self.model.as_any().is::<Etcd>() && !self.history.has_slack() {
            // Revisions say more than lines do.
            return if self.ties == Ties::Lines { refuted() } else { etcd::decide(self.history, self.indices, budget) };
        }
        if let Some(store) = self.model.as_any().downcast_ref::<Store>().filter(|_| engine == Engine::Auto)
            && let Some(verdict) = self.decide_store(store, budget)
        {
            return verdict;
        }
        if engine == Engine::Auto
            && let Some(verdict) = self.decide_fast(budget)
        {
            return verdict;
        }
        if engine == Engine::Auto
            && let Some(parts) = split::parts(self.model.as_any(), self.history, self.indices)
        {
            let verdict = self.decide_parts(&parts, budget);
            if !matches!(verdict, Verdict::Holds(_))
                || hardness::is_interval_order(self.history, self.indices, self.ties)
            {
                return verdict;
            }
        }
        let (classes, mut table) = match prefixes::prepare(self.model, self.history, self.indices, &budget.stop) {
            Ok(prepared) => prepared,
            Err(_) if let Some(kind) = budget.stop.raised() => return Verdict::Unknown(self.interrupted(&meter, kind)),
            Err((index, refusal)) => return unsupported(self.history, index, &refusal.0),
        };
        // A model that has searched by itself has ignored the lines, and is not asked for each step again.
        let is_given = !table.findings().is_empty();
        if is_given && self.ties == Ties::Lines {
            return refuted();
        }
        let mut meter = budget.meter();
        let repairs = fast::Repairs::new(self.model.as_any(), self.history, self.indices, self.ties);
        let (mut repair, mut repaired) = (repairs.in_turns(budget), None);
        let mut rival = |steps| {
            let found = if engine == Engine::Auto { repair(steps) } else { None };
            repaired = found.and_then(|found| self.verdict(found, fast::REPAIR, budget));
            repaired.is_some()
        };
        let (problem, decided) = self.search(self.indices, classes, &mut table, &mut meter, engine, &mut rival);
        if let Some(verdict) = repaired {
            return verdict;
        }
        match decided {
            Ok((Answer::Holds(order), engine)) if is_given => {
                Verdict::Holds(Witness { order, engine, ..Witness::default() })
            }
            Ok((Answer::Holds(order), engine)) => self.holds_by(order, engine, budget),
            Ok((Answer::Violated(_), _)) if self.ties == Ties::Lines => refuted(),
            Ok((Answer::Violated(failure), engine)) => {
                let last = failure.item.map_or(problem::NEVER, |item| problem.items[item as usize].ret);
                let before = problem.items.iter().filter(|item| item.call < last).map(|item| item.index);
                if let Some(found) = self.explain_values(&before.collect::<Vec<_>>(), engine, budget) {
                    return Verdict::Violated(vec![found]);
                }
                Verdict::Violated(vec![self.explain((&problem, false), &mut table, failure, engine, budget)])
            }
            Err((kind, passed)) => {
                let mut cause = stopped(&meter, kind, self.key, passed, &problem);
                for advice in hardness::advice(self.history, &problem, &table) {
                    cause.detail += &format!("; {advice}");
                }
                Verdict::Unknown(cause)
            }
        }
    }

    /// Searches some of the operations, which have these classes; also returns what was searched.
    fn search(
        &self,
        part: &[u32],
        classes: Vec<u32>,
        table: &mut Transitions<'_>,
        meter: &mut Meter<'_>,
        engine: Engine,
        rival: Rival<'_>,
    ) -> (Problem, Result<(Answer, &'static str), Stopped>) {
        let mut problem = Problem::new(self.history, part, &classes, table, self.ties);
        let decided = if problem.is_interval_order() || engine != Engine::Auto {
            drop(classes);
            race::decide_beside(&problem, table, meter, engine, rival)
        } else {
            let strict = Problem::new(self.history, part, &classes, table, Ties::Strict);
            ties::decide(&mut problem, &strict, table, meter, rival)
        };
        (problem, decided)
    }

    /// Uses an exact method, if one fits.
    fn decide_fast(&self, budget: &Budget) -> Option<Verdict> {
        let mut meter = budget.meter();
        let found =
            fast::decide(self.model.as_any(), self.history, self.indices, &self.watch(&budget.stop), &mut meter);
        let Some((found, engine)) = found else {
            let kind = budget.stop.raised()?;
            return Some(Verdict::Unknown(self.interrupted(&meter, kind)));
        };
        self.verdict(found, engine, budget)
    }

    fn verdict(&self, found: fast::Found, engine: &'static str, budget: &Budget) -> Option<Verdict> {
        match found {
            fast::Found::Holds => Some(Verdict::Holds(Witness { engine, ..Witness::default() })),
            fast::Found::Ordered(order) => Some(self.holds_by(order, engine, budget)),
            _ if self.ties == Ties::Lines => Some(refuted()),
            fast::Found::Violated { core, because } => self.explain_found(core, because, engine, budget),
            fast::Found::Minimal { core, because } => {
                let searched = self.explain_found(core.clone(), because.clone(), engine, budget)?;
                if self.shrink == Shrink::Off
                    || matches!(&searched, Verdict::Violated(found) if found[0].minimal || !found[0].states.is_empty())
                {
                    return Some(searched);
                }
                let found = Counterexample { minimal: true, ..self.as_found(core, because, engine) };
                Some(self.with_context(&found, budget).map_or(searched, |found| Verdict::Violated(vec![found])))
            }
        }
    }

    fn interrupted(&self, meter: &Meter<'_>, kind: CauseKind) -> Cause {
        let key = if self.key.is_nil() { String::new() } else { format!("key {}: ", self.key) };
        let progress = if meter.steps() == 0 { "the search had not started" } else { "undecided" };
        meter.cause(kind, &format!("{key}{progress}"))
    }

    /// Checks independent parts. The first violated part decides, or else the first unknown one.
    fn decide_parts(&self, parts: &[Vec<u32>], budget: &Budget) -> Verdict {
        let mut unknown = None;
        let mut orders = Vec::new();
        for indices in parts {
            match (Partition { indices, ..*self }).decide(Engine::Auto, budget) {
                Verdict::Holds(witness) => orders.extend(self.needs_order.then_some(witness.order)),
                Verdict::Violated(mut found) => {
                    found.iter_mut().for_each(|found| found.engine = "by-value");
                    return Verdict::Violated(found);
                }
                Verdict::Unknown(cause) => unknown = unknown.or(Some(cause)),
            }
        }
        match unknown {
            None => {
                let order = if self.needs_order { self.interleaved(&orders) } else { Vec::new() };
                Verdict::Holds(Witness { order, engine: "by-value", ..Witness::default() })
            }
            Some(cause) => Verdict::Unknown(cause),
        }
    }

    /// The orders of independent parts as one, by the earliest rank at which each operation can take effect.
    fn interleaved(&self, orders: &[Vec<u32>]) -> Vec<u32> {
        let mut items = Problem::order(self.history, self.indices, self.indices, |_| false, self.ties).items;
        items.order_by_number(|item| item.index);

        let mut moments = Vec::with_capacity(items.len());
        for order in orders {
            let mut moment = 0;
            for &index in order {
                moment = items[items.partition_point(|item| item.index < index)].call.max(moment);
                moments.push((moment, index));
            }
        }
        moments.order_by_number(|&(moment, _)| moment);
        moments.into_iter().map(|(_, index)| index).collect()
    }
}

/// The verdict of a proposal that fails.
fn refuted() -> Verdict {
    Verdict::Violated(vec![Counterexample::default()])
}

fn stopped(meter: &Meter<'_>, kind: CauseKind, key: &Value, passed: usize, problem: &Problem) -> Cause {
    let key = if key.is_nil() { String::new() } else { format!("key {key}: ") };
    let all = problem.returns.len();
    meter.cause(kind, &format!("{key}undecided; {passed} of {all} returns passed"))
}

fn unsupported(history: &History, index: u32, reason: &str) -> Verdict {
    let op = &history.operations()[index as usize];
    let name = history.function(index as usize);
    let detail = format!("operation {index}, `{name}` with input {} and output {}: {reason}", op.input, op.output);
    Verdict::Unknown(Cause { kind: CauseKind::Unsupported, detail })
}
