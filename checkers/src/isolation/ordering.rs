//! Decides a level by a search for an order, when the known dependencies show no anomaly.

use super::analysis::{IsolationAnalysis, Judgement};
use super::arrange::{Arranged, arrange};
use super::constraints::Constraints;
use super::levels::{LEVELS, Level, LevelScope};
use super::points::Rule;
use super::replay;
use crate::budget::Meter;
use crate::verdict::{Cause, CauseKind};

/// Stronger levels that are tried first. They leave fewer choices, so their search is quicker, and most histories that
/// satisfy a level satisfy one of these too.
const STRONGER: [(Rule, LevelScope); 5] = [
    (Rule::Serial, LevelScope::Time),
    (Rule::Snapshot, LevelScope::Time),
    (Rule::Serial, LevelScope::Session),
    (Rule::Snapshot, LevelScope::Session),
    (Rule::Snapshot, LevelScope::Plain),
];

/// The steps of the search for a stronger level: these, and more for each transaction.
const ATTEMPT_STEPS: u64 = 1 << 24;
const ATTEMPT_STEPS_EACH: u64 = 1 << 11;

/// A search among the writers of repeated values gets the steps of this many attempts, because other methods follow it.
const TWIN_ATTEMPTS: u64 = 16;

impl IsolationAnalysis<'_> {
    /// Whether the transactions have an order that satisfies a rule. The known dependencies must have no cycle that it forbids.
    pub(super) fn search(&self, rule: Rule, scope: LevelScope, meter: &mut Meter<'_>) -> Judgement {
        let transactions = &self.transactions;
        if transactions.order().is_complete() && transactions.twins.is_empty() {
            return Judgement::Holds;
        }
        for stronger in STRONGER {
            if rule > Rule::Cursor && stronger.0 >= rule && stronger.1 >= scope && stronger != (rule, scope) {
                let steps = self.attempt_steps().min(meter.left() / 4);
                let is_acyclic = self.cycles().is_empty();
                if let Judgement::Holds = meter.part(steps, |meter| self.attempt(stronger, is_acyclic, meter)) {
                    return Judgement::Holds;
                }
            }
        }
        self.attempt((rule, scope), true, meter)
    }

    fn attempt_steps(&self) -> u64 {
        ATTEMPT_STEPS + ATTEMPT_STEPS_EACH * self.transactions.len() as u64
    }

    /// One search. `is_acyclic` says that the known dependencies have no cycle that the rule forbids.
    fn attempt(&self, (rule, scope): (Rule, LevelScope), is_acyclic: bool, meter: &mut Meter<'_>) -> Judgement {
        let transactions = &self.transactions;
        let constraints = Constraints::new(transactions, rule);
        if is_acyclic && constraints.all.is_empty() && rule != Rule::Parallel {
            return Judgement::Holds;
        }
        let unknown = |detail: &str| Judgement::Unknown(Cause { kind: CauseKind::Unsupported, detail: detail.into() });
        match arrange(self.map(), constraints, (rule, scope), meter) {
            Ok(Arranged::Order(events)) => {
                // Weaker rules have no snapshots to execute, and a part lacks some reads of its transactions.
                let is_executable = rule >= Rule::Snapshot && !transactions.is_part;
                let is_valid = !is_executable || replay::is_valid(transactions, &events, rule == Rule::Serial, scope);
                debug_assert!(is_valid, "{rule:?}, {scope:?}: {events:?}");
                match is_valid {
                    true => Judgement::Holds,
                    false => unknown("the order that was found failed its replay; please report this as a bug"),
                }
            }
            Ok(Arranged::Contradiction(core)) => Judgement::Disordered(core),
            Ok(Arranged::Cycle) => unknown("the dependencies have a cycle"),
            Err(kind) => Judgement::Unknown(meter.cause(kind, "the search for an order of writes ended")),
        }
    }

    /// Decides a level although registers were read whose value several transactions wrote: the search also chooses the
    /// writers. Returns the history that the judgement is about; nothing if the question remains open.
    pub(super) fn search_with_twins(&self, level: &Level, meter: &mut Meter<'_>) -> Option<(&Self, Judgement)> {
        let with_twins = self.with_twins.get_or_init(|| self.transactions.with_twins().map(Self::of).map(Box::new));
        let with_twins = with_twins.as_deref()?;
        let is_exact = Rule::of(level) >= Some(Rule::Snapshot);
        // A weaker level holds if snapshot isolation does.
        let searched = match is_exact {
            true => level,
            false => {
                LEVELS.iter().find(|other| Rule::of(other) == Some(Rule::Snapshot) && other.scope == level.scope)?
            }
        };
        let steps = self.attempt_steps() * if is_exact { TWIN_ATTEMPTS } else { 1 };
        match meter.part(steps, |meter| with_twins.decide(searched, meter)) {
            Judgement::Holds => Some((with_twins, Judgement::Holds)),
            Judgement::Disordered(core) if is_exact => Some((with_twins, Judgement::Disordered(core))),
            _ => None,
        }
    }
}
