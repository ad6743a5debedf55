//! Checks a history against isolation levels. Results that several levels need are computed once.

use super::cycles::{Cycles, Map, Shape};
use super::dependencies::{SEEN, SESSION, UNSURE, WR, WW};
use super::findings::{Cycle, Finding, Link, Oddity, Relation};
use super::levels::{Anomaly, Level, LevelScope};
use super::past::Past;
use super::points::Rule;
use super::repeated::{self, Repeats};
use super::sights::{Seen, Sight};
use super::table::{Table, has_predicates};
use super::transactions::{Guess, NONE, Transactions};
use super::words::ENGINE;
use crate::budget::{Budget, Meter};
use crate::history::{History, Value};
use crate::models::Unsupported;
use crate::order::{Digraph, Edges, PackedLists};
use crate::verdict::{Cause, CauseKind, Counterexample, Verdict, Witness};
use std::sync::OnceLock;

/// The result of checking a history against a level.
#[derive(Clone, Debug)]
pub(super) enum Judgement {
    Holds,
    /// A read or write that the level forbids.
    Odd(Finding),
    /// A cycle that the level forbids.
    Circular(Cycle),
    /// Every order of the writes of these transactions causes such a cycle.
    Disordered(Vec<u32>),
    Unknown(Cause),
}

/// A history of transactions with their dependencies, ready to be checked against any level.
pub struct IsolationAnalysis<'h> {
    pub(super) transactions: Transactions<'h>,
    past: OnceLock<Past>,
    graph: OnceLock<Digraph>,
    cycles: OnceLock<Cycles>,
    pub(super) initial: Option<&'h Value>,
    /// If the history has predicate reads or initial rows; `transactions` is empty then.
    pub(super) table: Option<Box<Table<'h>>>,
    /// The same history with different guesses of what reads saw; none if every value was written once.
    guesses: OnceLock<Vec<Self>>,
    /// See [`Transactions::with_twins`].
    pub(super) with_twins: OnceLock<Option<Box<Self>>>,
}

/// The shapes of cycles and their names, the worst first.
const SHAPES: [(Shape, Anomaly); 5] = [
    (Shape::Writes, Anomaly::G0),
    (Shape::Flow, Anomaly::G1c),
    (Shape::One, Anomaly::GSingle),
    (Shape::Apart, Anomaly::GNonadjacent),
    (Shape::Any, Anomaly::G2Item),
];

/// What transactions may have seen, and the name of a cycle that follows from it.
const SIGHTS: [(Seen, Anomaly); 3] = [
    (Seen::Before, Anomaly::NonMonotonicRead),
    (Seen::Anytime, Anomaly::FracturedRead),
    (Seen::Causally, Anomaly::CausalityViolation),
];

/// The most transactions for which a violation with repeated values is explained case by case.
const MAX_EXPLAINED_BY_CASES: usize = 32;

const SCOPES: [LevelScope; 3] = [LevelScope::Plain, LevelScope::Session, LevelScope::Time];

impl<'h> IsolationAnalysis<'h> {
    /// Reads the transactions of a history; `initial` is the initial value of registers, if known.
    ///
    /// # Errors
    /// [`Unsupported`], for an operation that is not a transaction of reads, writes and appends.
    pub fn new(history: &'h History, initial: Option<&'h Value>) -> Result<Self, Unsupported> {
        if has_predicates(history) {
            let table = Some(Box::new(Table::new(history, initial.or(history.initial()))?));
            return Ok(Self { initial, table, ..Self::of(Transactions::empty(history)) });
        }
        Ok(Self { initial, ..Self::of(Transactions::new(history, initial, None)?) })
    }

    pub(super) fn of(transactions: Transactions<'h>) -> Self {
        let (past, graph, cycles, guesses, with_twins) = Default::default();
        Self { transactions, past, graph, cycles, initial: None, table: None, guesses, with_twins }
    }

    /// Whether the first doubt about a start, which keeps every level from holding, concerns the elements of a list.
    pub(crate) fn doubts_start_of_list(&self) -> bool {
        let Transactions { assumed_initial, keys, .. } = &self.transactions;
        assumed_initial.is_some_and(|(key, _)| keys[key as usize].list)
    }

    /// Whether the history satisfies a level.
    pub fn judge(&self, level: &Level, budget: &Budget) -> Verdict {
        if let Some(table) = &self.table {
            let unknown = |Unsupported(detail)| Verdict::Unknown(Cause { kind: CauseKind::Unsupported, detail });
            let judge =
                |history: History| IsolationAnalysis::new(&history, self.initial).map(|it| it.judge(level, budget));
            return match table.wrong_result() {
                Some(found) => Verdict::Violated(vec![found]),
                None => table.lowered(level).and_then(judge).unwrap_or_else(unknown),
            };
        }
        match self.decide(level, &mut budget.meter()) {
            Judgement::Holds => Verdict::Holds(Witness { engine: ENGINE, ..Witness::default() }),
            Judgement::Odd(finding) => Verdict::Violated(vec![self.transactions.tell_finding(&finding)]),
            Judgement::Circular(cycle) => Verdict::Violated(vec![self.transactions.tell_cycle(&cycle)]),
            Judgement::Disordered(core) => Verdict::Violated(vec![self.explain(level, core, budget)]),
            Judgement::Unknown(cause) if cause.kind == CauseKind::Unsupported => {
                self.despite_repeats(level, budget).unwrap_or(Verdict::Unknown(cause))
            }
            Judgement::Unknown(cause) => Verdict::Unknown(cause),
        }
    }

    /// The verdict on a history in which values were written more than once, if one of the methods finds it.
    pub(super) fn despite_repeats(&self, level: &Level, budget: &Budget) -> Option<Verdict> {
        let holds = |guess: &Self| matches!(guess.decide(level, &mut budget.meter()), Judgement::Holds);
        match self.search_with_twins(level, &mut budget.meter()) {
            Some((with_twins, Judgement::Disordered(core))) => {
                // The cases name an anomaly, but there are too many in a long history.
                let cases = (self.transactions.len() <= MAX_EXPLAINED_BY_CASES).then(|| self.by_cases(level, budget));
                match cases.flatten() {
                    violated @ Some(Verdict::Violated(_)) => violated,
                    // Two exact methods that disagree decide nothing.
                    Some(Verdict::Holds(_)) => None,
                    _ => Some(Verdict::Violated(vec![with_twins.explain(level, core, budget)])),
                }
            }
            None if !self.guesses().iter().any(holds) => self.by_cases(level, budget),
            _ => Some(Verdict::Holds(Witness { engine: ENGINE, ..Witness::default() })),
        }
    }

    /// The verdict of all ways to tell repeated values apart, if few of them need to be judged.
    fn by_cases(&self, level: &Level, budget: &Budget) -> Option<Verdict> {
        let made = &self.transactions;
        // Lists that contradict each other may also disagree about which element is whose.
        let is_incompatible = made.findings.iter().any(|found| match found.oddity {
            Oddity::Internal { key, .. } => made.keys[key as usize].list,
            oddity => oddity.anomaly() == Anomaly::IncompatibleOrder,
        });
        let repeats = Repeats::new(made.history, made.start)?;
        let mut meter = budget.meter();
        let judge = |history: &History| {
            let case = IsolationAnalysis::new(history, self.initial).ok()?;
            if repeats.is_one_case() {
                return Some(case.judge(level, budget));
            }
            let left = repeated::MOST_STEPS.checked_sub(meter.steps())?;
            let example = match meter.part(left, |meter| case.decide(level, meter)) {
                Judgement::Holds => return Some(Verdict::Holds(Witness { engine: ENGINE, ..Witness::default() })),
                Judgement::Odd(finding) => case.transactions.tell_finding(&finding),
                Judgement::Circular(cycle) => case.transactions.tell_cycle(&cycle),
                // To minimize each case would take long.
                Judgement::Disordered(core) => {
                    let operations = core.iter().map(|&at| case.transactions.span(at).operation).collect();
                    Counterexample { operations, ..Counterexample::default() }
                }
                Judgement::Unknown(cause) if cause.kind == CauseKind::Unsupported => {
                    return Some(Verdict::Unknown(cause));
                }
                Judgement::Unknown(_) => return None,
            };
            Some(Verdict::Violated(vec![example]))
        };
        let verdict = repeats.decide(budget, judge)?;
        Some(verdict).filter(|verdict| !is_incompatible || matches!(verdict, Verdict::Holds(_)))
    }

    fn guesses(&self) -> &[Self] {
        self.guesses.get_or_init(|| {
            let guesses = Guess::ALL.into_iter().filter(|_| self.transactions.is_ambiguous);
            let made = guesses.map(|guess| Transactions::new(self.transactions.history, self.initial, Some(guess)));
            made.flatten().map(Self::of).collect()
        })
    }

    pub(super) fn map(&self) -> Map<'_, 'h> {
        Map { transactions: &self.transactions, graph: self.graph.get_or_init(|| self.transactions.graph()) }
    }

    pub(super) fn cycles(&self) -> &Cycles {
        self.cycles.get_or_init(|| Cycles::new(self.map()))
    }

    pub(super) fn decide(&self, level: &Level, meter: &mut Meter<'_>) -> Judgement {
        let lost = if level.forbids.has(Anomaly::LostUpdate) { &self.transactions.order().lost[..] } else { &[] };
        let findings = self.transactions.findings.iter().chain(lost);
        let forbidden = findings.filter(|found| level.forbids.has(found.oddity.anomaly()));
        if let Some(worst) = forbidden.min_by_key(|found| (found.oddity.anomaly(), found.transaction)) {
            return Judgement::Odd(*worst);
        }
        if !level.forbids.has(Anomaly::G1c) {
            return self.transactions.dirty_writes();
        }
        let found = self.is_ordered(level, meter).and_then(|is_ordered| match is_ordered {
            true => Ok(None),
            false => self.cycle(level, meter),
        });
        match found {
            Ok(Some(cycle)) => Judgement::Circular(cycle),
            Ok(None) => self.without_cycles(level, meter),
            Err(kind) => Judgement::Unknown(meter.cause(kind, "the search for cycles ended")),
        }
    }

    /// Whether a level without anti-dependencies has no cycles. This is decided without the graph of all orders, which only
    /// stronger levels and explanations need.
    fn is_ordered(&self, level: &Level, meter: &mut Meter<'_>) -> Result<bool, CauseKind> {
        if level.forbids.has(Anomaly::GSingle)
            || level.scope > LevelScope::Session
            || self.transactions.ordered_chains().next().is_some()
        {
            return Ok(false);
        }
        let made = &self.transactions;
        let is_session = level.scope == LevelScope::Session;
        let strongest = SIGHTS.iter().rfind(|(_, anomaly)| level.forbids.has(*anomaly));
        let (mut seen, mut is_missed) = (Vec::new(), false);
        if let Some((strongest, _)) = strongest {
            made.sights(*strongest, is_session, self.past(), meter, &mut |sight| match sight.later {
                NONE => is_missed = true,
                later => seen.push((later, sight.first)),
            })?;
        }
        // Nothing precedes the initial version.
        if is_missed {
            return Ok(false);
        }
        let seen = PackedLists::of_pairs(made.len(), &seen);
        let kinds = WW | UNSURE | if is_session { SESSION } else { 0 };
        Ok(self.past().in_order(made, kinds, Some(&seen)).is_some())
    }

    fn past(&self) -> &Past {
        self.past.get_or_init(|| Past::new(&self.transactions))
    }

    fn cycle(&self, level: &Level, meter: &mut Meter<'_>) -> Result<Option<Cycle>, CauseKind> {
        Ok(match self.known_cycle(level, meter)? {
            None => self.unseen(level, meter)?,
            found => found,
        })
    }

    /// Decides whether a level holds when no anomaly was found directly.
    fn without_cycles(&self, level: &Level, meter: &mut Meter<'_>) -> Judgement {
        if let Some(why) = &self.transactions.unsure {
            return Judgement::Unknown(Cause { kind: CauseKind::Unsupported, detail: why.clone() });
        }
        Rule::of(level).map_or(Judgement::Holds, |rule| self.search(rule, level.scope, meter))
    }

    /// The worst cycle of dependencies that a level forbids.
    pub(super) fn known_cycle(&self, level: &Level, meter: &mut Meter<'_>) -> Result<Option<Cycle>, CauseKind> {
        if self.cycles().is_empty() {
            return Ok(None);
        }
        for scope in SCOPES.into_iter().filter(|&scope| scope <= level.scope) {
            for (shape, anomaly) in SHAPES.into_iter().filter(|&(_, anomaly)| level.forbids.has(anomaly)) {
                if let Some((path, minimal)) = self.cycles().shortest(self.map(), shape, scope, meter)? {
                    let links = self.transactions.links(&path, scope, &[]);
                    return Ok(Some(Cycle {
                        anomaly: name(anomaly, &links, &self.transactions),
                        scope,
                        links,
                        minimal,
                    }));
                }
            }
        }
        Ok(None)
    }

    /// A cycle that follows from what transactions saw.
    fn unseen(&self, level: &Level, meter: &mut Meter<'_>) -> Result<Option<Cycle>, CauseKind> {
        let decided = level.forbids.has(Anomaly::GSingle) || level.scope > LevelScope::Session;
        let sights = SIGHTS.iter().filter(|(_, anomaly)| level.forbids.has(*anomaly));
        let Some(&(strongest, _)) = sights.clone().next_back().filter(|_| !decided) else { return Ok(None) };
        if self.cycle_of_sights(strongest, level.scope, meter)?.is_none() {
            return Ok(None);
        }
        // The weakest violated rule is the most informative.
        for scope in SCOPES.into_iter().filter(|&scope| scope <= level.scope) {
            for &(seen, anomaly) in sights.clone() {
                if let Some((links, minimal)) = self.cycle_of_sights(seen, scope, meter)? {
                    return Ok(Some(Cycle { anomaly, scope, links, minimal }));
                }
            }
        }
        Ok(None)
    }

    fn cycle_of_sights(
        &self,
        seen: Seen,
        scope: LevelScope,
        meter: &mut Meter<'_>,
    ) -> Result<Option<(Vec<Link>, bool)>, CauseKind> {
        let made = &self.transactions;
        let all = self.map().graph;
        let mut sights = Vec::new();
        made.sights(seen, scope >= LevelScope::Session, self.past(), meter, &mut |sight| sights.push(sight))?;
        let kinds = WR | if scope >= LevelScope::Session { SESSION } else { 0 };
        // Nothing precedes the initial version.
        let mut missed = sights.iter().filter(|sight| sight.later == NONE).peekable();
        if missed.peek().is_some() {
            let cycles = missed.take(MISSED).filter_map(|sight| self.missed(sight, kinds, scope));
            return Ok(cycles.min_by_key(Vec::len).map(|links| (links, sights.len() <= MISSED)));
        }
        let mut edges = Edges::default();
        sights.iter().for_each(|sight| edges.push(sight.first, sight.later, SEEN));
        let graph = all.with(kinds | WW | UNSURE, edges, all.len());
        let map = Map { transactions: made, graph: &graph };
        let found = Cycles::new(map).shortest(map, Shape::Seen, scope, meter)?;
        Ok(found.map(|(path, minimal)| (made.links(&path, scope, &sights), minimal)))
    }

    /// The cycle of a read that returned the initial version although its transaction had seen a write.
    fn missed(&self, sight: &Sight, kinds: u8, scope: LevelScope) -> Option<Vec<Link>> {
        let made = &self.transactions;
        let wrote = |&version: &u32| made.version(version).key == made.version(sight.read).key;
        let later = made.writes(sight.first).rfind(wrote)?;
        let relation = Relation::Rw { read: sight.read, later };
        let mut path = self.map().graph.path(sight.first, sight.witness, kinds)?;
        path.retain(|&node| (node as usize) < made.len());
        let mut links = made.links(&path, scope, &[]);
        links.pop(); // from the witness back to the start
        links.push(Link { from: sight.witness, to: sight.first, relation });
        Some(links)
    }
}

/// The maximum number of causes that are compared to find the shortest cycle.
const MISSED: usize = 256;

/// The usual name of a cycle, if it has one.
fn name(anomaly: Anomaly, links: &[Link], made: &Transactions<'_>) -> Anomaly {
    let key = |link: &Link| match link.relation {
        Relation::Ww { first: version, .. } | Relation::Wr { version } | Relation::Rw { read: version, .. } => {
            Some(made.version(version).key)
        }
        _ => None,
    };
    let is_anti = |link: &Link| matches!(link.relation, Relation::Rw { .. });
    let is_read = |link: &Link| matches!(link.relation, Relation::Wr { .. });
    match (anomaly, links) {
        (Anomaly::GSingle, [a, b]) if is_anti(a) && is_read(b) || is_read(a) && is_anti(b) => Anomaly::FracturedRead,
        (Anomaly::G2Item, [a, b]) if is_anti(a) && is_anti(b) && key(a) != key(b) => Anomaly::WriteSkew,
        (Anomaly::GNonadjacent, [a, b, c, d]) => {
            let fork = |a, b, c, d| is_anti(a) && is_read(b) && is_anti(c) && is_read(d);
            if fork(a, b, c, d) || fork(b, c, d, a) { Anomaly::LongFork } else { anomaly }
        }
        _ => anomaly,
    }
}
