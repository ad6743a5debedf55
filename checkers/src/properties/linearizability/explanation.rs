//! Turns the violation that a method has found in one object into a small counterexample with an argument.

use super::{Engine, Partition, because, fast};
use crate::budget::{Budget, CheckStage, Shrink};
use crate::history::OPEN;
use crate::models::{Transitions, prefixes};
use crate::search::problem::{Problem, Ties};
use crate::search::{Answer, Failure, minimise};
use crate::verdict::{Because, Counterexample, Verdict};

/// If an exact method found a violation among more operations than this, only the core is used to explain it. The
/// limits apply without and with an explanation by the method itself.
pub(super) const EXPLAINED: usize = 2_000;
const ARGUED: usize = 20_000;
/// The limits among appends, where each order leaves another state, and among transfers, where each subset does.
const AMONG_APPENDS: usize = 64;
const AMONG_TRANSFERS: usize = 16;

impl Partition<'_> {
    /// Explains a violation that an exact method found. `None` if the general engine disagrees, which would be a bug in
    /// the method: then the whole history is searched.
    pub(super) fn explain_found(
        &self,
        core: Vec<u32>,
        because: Vec<Because>,
        engine: &'static str,
        budget: &Budget,
    ) -> Option<Verdict> {
        let violated = |found| Some(Verdict::Violated(vec![found]));
        if let Some(found) = self.explain_values(&core, engine, budget) {
            return violated(found);
        }

        // Checked together with all operations called before its last return, the core shows which states were
        // possible.
        let ret = core.iter().map(|&i| self.history.operation(i).ret).max().unwrap_or(OPEN);
        let before: Vec<u32> =
            self.indices.iter().copied().filter(|&i| self.history.operation(i).call <= ret).collect();
        let most = match engine {
            fast::APPEND_CHAINS | fast::TEXT_PAIRS | fast::LIST_PREFIXES => AMONG_APPENDS,
            fast::SUBSET_SUMS if core.len() <= because::SHOWN => AMONG_TRANSFERS,
            fast::REPAIR => EXPLAINED,
            _ if because.is_empty() => EXPLAINED,
            _ => ARGUED,
        };

        if self.shrink == Shrink::Full || (before.len() <= most && self.shrink != Shrink::Off) {
            let found = self.explain_part((&before, before.len()), engine, budget)?;
            if found.because.first().is_some_and(|step| step.kind == "core") {
                return violated(found);
            }
        }
        if because.is_empty() {
            let found = self.explain_part((&core, before.len()), engine, budget)?;
            if !found.because.is_empty() {
                return violated(found);
            }
        }

        let found = self.as_found(core, because, engine);
        let is_bare = engine == fast::REPAIR && self.shrink != Shrink::Off;
        let found = is_bare.then(|| self.with_context(&found, budget)).flatten().unwrap_or(found);
        let is_limited = self.shrink == Shrink::Auto && !found.claims_core();
        violated(found.limited(is_limited))
    }

    /// Adds to a core which of its operations returned before which, and who wrote what they saw.
    pub(super) fn with_context(&self, found: &Counterexample, budget: &Budget) -> Option<Counterexample> {
        let &Self { history, model, indices, all, .. } = self;
        found.because.first().filter(|step| step.kind == "core")?;
        let (classes, mut table) = prefixes::prepare(model, history, indices, &budget.stop).ok()?;
        let problem = &Problem::new(history, indices, &classes, &table, Ties::Exact);
        let failed = *problem.items.iter().find(|item| Some(item.index) == found.failed_at)?;

        let core = Some(found.operations.clone());
        let scene = because::Scene { history, model, indices, all, problem, failed, states: &[], core };
        let because::Argument { operations, because, has_context } = scene.argue(&mut table);
        because.first().filter(|step| step.kind == "core")?;
        Some(Counterexample { operations, because, minimal: found.minimal && !has_context, ..found.clone() })
    }

    /// The counterexample of an exact method, without any search. If the method blames no operation, the last one to return
    /// is blamed.
    pub(super) fn as_found(
        &self,
        mut operations: Vec<u32>,
        because: Vec<Because>,
        engine: &'static str,
    ) -> Counterexample {
        let ret = |index: &u32| Some(self.history.operation(*index).ret).filter(|&ret| ret != OPEN);
        let failed_at = because.first().map(|step| step.from).or_else(|| operations.iter().copied().max_by_key(ret));
        let core = failed_at.map(|failed| because::core_or_excerpt(failed, &mut operations, self.all));
        operations.sort_unstable();
        let (because, partition) = (core.into_iter().chain(because).collect(), self.key.clone());
        Counterexample { partition, operations, failed_at, because, engine, ..Default::default() }
    }

    /// The general engine's explanation of a violation among some operations, out of `all` that were called before the
    /// last of them returned; `None` if it finds no violation, and one without steps if it reaches a limit.
    pub(super) fn explain_part(
        &self,
        (part, all): (&[u32], usize),
        engine: &'static str,
        budget: &Budget,
    ) -> Option<Counterexample> {
        let unexplained =
            Counterexample { operations: part.to_vec(), partition: self.key.clone(), engine, ..Default::default() };
        let Ok((classes, mut table)) = prefixes::prepare(self.model, self.history, part, &budget.stop) else {
            return Some(unexplained);
        };

        let own = budget.for_explanation(Some(self.word_steps), 0);
        let mut meter = own.meter();
        match self.search(part, classes, &mut table, &mut meter, Engine::Auto, &mut |_| false) {
            (problem, Ok((Answer::Violated(failure), _))) => {
                Some(self.explain((&problem, part.len() < all), &mut table, failure, engine, budget))
            }
            (_, Ok((Answer::Holds(_), _))) => {
                debug_assert!(false, "{engine} found a violation among operations that have a valid order: {part:?}");
                None
            }
            (_, Err(_)) => Some(unexplained),
        }
    }

    /// Minimizes the failure of a search, and builds the argument for it.
    ///
    /// `is_part`: whether the problem lacks operations that may have come before the failure.
    pub(super) fn explain(
        &self,
        (problem, is_part): (&Problem, bool),
        table: &mut Transitions<'_>,
        mut failure: Failure,
        engine: &'static str,
        budget: &Budget,
    ) -> Counterexample {
        let steps = if self.shrink == Shrink::Full { None } else { Some(self.word_steps) };
        if is_part || problem.is_loose {
            // The operations or constraints that are missing make a difference to the states.
            failure.states.clear();
        } else if failure.states.is_empty() && self.shrink != Shrink::Off {
            let own = budget.for_explanation(steps, table.bytes());
            failure = minimise::locate(problem, table, failure, &own);
        }

        let own = budget.for_explanation(steps, table.bytes());
        let minimal = match self.shrink {
            Shrink::Off => None,
            _ => budget.stages.during(CheckStage::Minimizing, || minimise::minimise(problem, table, &failure, &own)),
        };

        let Some(failed) = failure.item.map(|item| problem.items[item as usize]) else {
            return Counterexample { partition: self.key.clone(), engine, ..Default::default() };
        };
        let musts = |minimal: &minimise::Minimal| {
            let musts = minimal.problem.items.iter().filter(|item| item.must);
            musts.map(|item| item.index).collect()
        };
        let scene = because::Scene {
            history: self.history,
            model: self.model,
            indices: self.indices,
            all: self.all,
            problem,
            failed,
            states: &failure.states,
            core: minimal.as_ref().map(musts),
        };
        let because::Argument { operations, because, has_context } = scene.argue(table);

        let is_limited = minimal.as_ref().is_some_and(|minimal| minimal.is_limited);
        Counterexample {
            partition: self.key.clone(),
            minimal: minimal.is_some_and(|minimal| minimal.minimal) && !has_context,
            operations,
            failed_at: Some(failed.index),
            because,
            states: scene.states(table),
            engine,
            ..Counterexample::default()
        }
        .limited(is_limited)
    }
}
