//! Counterexamples in which the order of writes is unknown: every possible order leads to a cycle.

use super::analysis::{IsolationAnalysis, Judgement};
use super::findings::{Finding, Oddity};
use super::levels::Level;
use super::shrink::shrink;
use super::transactions::Chain;
use super::words::{Narrator, headline};
use crate::budget::{Budget, CheckStage, Meter};
use crate::explain::AnomalyName;
use crate::verdict::{Because, Cause, CauseKind, Counterexample};

/// The maximum number of steps for shrinking a counterexample: about a second.
const STEPS: u64 = 100_000_000;

/// The maximum number of pairs for which each order is explained separately.
const PAIRS: usize = 3;

/// The maximum number of steps to find such pairs: about a tenth of a second.
const PAIR_STEPS: u64 = 10_000_000;

/// An order of two chains, and the anomaly that it causes.
struct Case {
    assumed: Vec<(Chain, Chain)>,
    wrong: Judgement,
}

impl<'h> IsolationAnalysis<'h> {
    /// A small part of a history that violates a level; `core` is a part that is known to violate it.
    pub(super) fn explain(&self, level: &Level, mut core: Vec<u32>, budget: &Budget) -> Counterexample {
        let limits = Budget { steps: Some(STEPS), ..budget.clone() };
        let mut meter = limits.meter();
        // The last part that was found to be violated. Whatever includes it needs no search.
        let mut proven: Vec<u32> = Vec::new();
        core = match self.violated_part(level, core, &mut meter) {
            Ok(Some(part)) => part,
            _ => (0..self.transactions.len() as u32).filter(|&one| self.transactions.is_committed(one)).collect(),
        };
        let fails = |part: &[u32]| {
            if !proven.is_empty() && proven.iter().all(|one| part.binary_search(one).is_ok()) {
                return Some(true);
            }
            let found = self.violated_part(level, part.to_vec(), &mut meter).ok()?;
            let Some(found) = found else { return Some(false) };
            proven = found;
            Some(true)
        };
        let minimal = budget.stages.during(CheckStage::Minimizing, || shrink(&mut core, fails));
        let small = IsolationAnalysis::of(self.transactions.only(&core));
        let mut told = match small.decide(level, &mut budget.meter()) {
            Judgement::Odd(finding) => small.transactions.tell_finding(&finding),
            Judgement::Circular(cycle) => small.transactions.tell_cycle(&cycle),
            _ => {
                let limits = Budget { steps: Some(PAIR_STEPS), ..budget.clone() };
                small.tell_after_seeding(level, &mut limits.meter()).unwrap_or_else(|| small.tell_cases(level, budget))
            }
        };
        told.minimal &= minimal;
        told.limited(!minimal)
    }

    /// If a part violates a level: that part, or a smaller one that its proof rests on.
    ///
    /// # Errors
    /// Why it is unknown whether the part does.
    fn violated_part(
        &self,
        level: &Level,
        mut part: Vec<u32>,
        meter: &mut Meter<'_>,
    ) -> Result<Option<Vec<u32>>, Cause> {
        let mut violated = None;
        loop {
            match IsolationAnalysis::of(self.transactions.only(&part)).decide(level, meter) {
                Judgement::Unknown(cause) if violated.is_none() => return Err(cause),
                Judgement::Unknown(_) | Judgement::Holds => return Ok(violated),
                Judgement::Disordered(core) if core.len() < part.len() => {
                    let smaller = core.iter().map(|&at| part[at as usize]).collect();
                    violated = Some(std::mem::replace(&mut part, smaller));
                }
                _ => return Ok(Some(part)),
            }
        }
    }

    /// Explains for each order of the writes which anomaly it causes.
    fn tell_cases(&self, level: &Level, budget: &Budget) -> Counterexample {
        let made = &self.transactions;
        let narrator = Narrator::new(made, (0..made.len() as u32).collect());
        let text = match made.twins.is_empty() {
            true => "no order of the writes avoids a cycle",
            false if made.history.steps().is_lowered => "no order of the writes explains all reads and predicate reads",
            false => "values were written more than once, and no order of the writes explains all reads",
        };
        let mut cases = Vec::new();
        let limits = Budget { steps: Some(PAIR_STEPS), ..budget.clone() };
        if self.cases(level, &mut limits.meter(), PAIRS, &mut cases) != Ok(true) {
            cases.clear();
        }

        // The headline is about the key whose order the cases try first, or else the one with the most writes.
        let tried = cases.first().and_then(|case| Some(case.assumed.first()?.0.key));
        let contested = tried.or_else(|| (0..made.keys.len() as u32).max_by_key(|&key| made.chains(key).count()));
        let writes = contested.into_iter().flat_map(|key| made.chains(key)).take(PAIRS);
        let writes = Vec::from_iter(writes.map(|chain| narrator.evidence(chain.first, narrator.wrote(chain.start))));

        let mut example = headline(AnomalyName::NoValidOrder.id(), made.span(0).operation, text, &writes);
        let because = &mut example.because;
        because.extend(narrator.introductions());
        for Case { assumed, wrong } in &cases {
            for (earlier, later) in assumed {
                let (first, second) = (narrator.name(earlier.last), narrator.name(later.first));
                let text = format!(
                    "if {first} {} before {second} {}:",
                    narrator.wrote(earlier.version),
                    narrator.wrote(later.start)
                );
                let (from, to) = (made.span(earlier.last).operation, made.span(later.first).operation);
                because.push(Because { kind: "case", from, to: Some(to), text });
            }
            match wrong {
                Judgement::Circular(cycle) => because.extend(cycle.links.iter().map(|link| narrator.link(link))),
                Judgement::Odd(finding) => because.push(narrator.finding(finding)),
                _ => {}
            }
        }
        Counterexample { operations: narrator.operations(), wrong_keys: made.key_names(contested), ..example }
    }

    /// The anomaly if a chain comes before one whose first writer had read the version before both.
    fn lost_update(&self, earlier: &Chain, later: &Chain) -> Option<Judgement> {
        let version = self.transactions.order().trunk[later.key as usize];
        let oddity = Oddity::LostUpdate { other: earlier.first, version };
        later.leads.then_some(Judgement::Odd(Finding { transaction: later.first, oddity }))
    }

    /// Finds a few orders of pairs of chains, at least one of which must hold, each with the cycle that it causes.
    fn cases(
        &self,
        level: &Level,
        meter: &mut Meter<'_>,
        most: usize,
        found: &mut Vec<Case>,
    ) -> Result<bool, CauseKind> {
        let made = &self.transactions;
        let chains: Vec<Chain> = (0..made.keys.len() as u32).flat_map(|key| made.chains(key)).collect();
        let pairs = || {
            let pairs = chains.iter().enumerate().flat_map(|(at, a)| chains[at + 1..].iter().map(move |b| (*a, *b)));
            pairs.filter(|(a, b)| a.key == b.key)
        };
        // Prefer a pair that needs no other pair.
        for depth in 0..most {
            for (a, b) in pairs() {
                let start = found.len();
                if self.case(level, meter, (a, b), depth, found)? && self.case(level, meter, (b, a), depth, found)? {
                    return Ok(true);
                }
                found.truncate(start);
            }
        }
        Ok(false)
    }

    /// Whether an order of two chains causes a cycle, perhaps with a few more pairs.
    fn case(
        &self,
        level: &Level,
        meter: &mut Meter<'_>,
        (earlier, later): (Chain, Chain),
        depth: usize,
        found: &mut Vec<Case>,
    ) -> Result<bool, CauseKind> {
        // The cost of the copy.
        meter.step(32 * self.transactions.versions.len() as u64)?;
        let mut made = self.transactions.clone();
        made.assumed.push((earlier, later));
        let assumed = made.assumed.clone();
        let case = IsolationAnalysis::of(made);
        let cycle = case.known_cycle(level, meter)?.map(Judgement::Circular);
        match cycle.or_else(|| self.lost_update(&earlier, &later)) {
            Some(wrong) => {
                found.push(Case { assumed, wrong });
                Ok(true)
            }
            None => case.cases(level, meter, depth, found),
        }
    }
}
