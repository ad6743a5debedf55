//! Finds a total order of points that satisfies clauses such as "a is before b, or c is before d".
//!
//! This is conflict-driven clause learning (J. Marques-Silva and K. Sakallah, *GRASP*, 1999) modulo acyclicity (M. Gebser
//! et al., *SAT Modulo Graphs*, 2014). A literal that is true is an edge of a [`Dag`], whose topological order is the
//! candidate solution. The caller passes only clauses that this order violates, so most are never built.

use super::transactions::NONE;
use crate::intern::HASHER;
use crate::order::{Checkpoint, Dag, Shift};
use foldhash::fast::FixedState;
use hashbrown::HashMap;

/// The first point is before the second one.
pub(super) type Before = (u32, u32);

/// Twice the number of a variable, plus 1 if it is negated.
type Literal = u32;

/// A decision takes the cheapest of this many possible literals.
const CHOICES: usize = 4;

/// No order exists. These points occur in the proof.
pub(super) struct Unsatisfiable(pub(super) Vec<u32>);

/// The order of two points.
struct Variable {
    points: Before,
    /// The literal that is true, or [`NONE`].
    value: Literal,
    level: u32,
    /// The clause that implied its value; [`NONE`] for a decision.
    reason: u32,
    is_seen: bool,
}

#[derive(Default)]
struct Clause {
    literals: Vec<Literal>,
    /// What it follows from: other clauses, edges that every order has, and what is known about these points.
    parents: Vec<u32>,
    edges: Vec<u32>,
    points: Vec<u32>,
}

impl Clause {
    /// Replaces a literal by the negations of the edges with which it would close a cycle.
    fn blame(&mut self, path: &[u32], dag: &Dag) {
        for &at in path {
            let edge = dag.edges()[at as usize];
            if edge.tag == NONE {
                self.edges.push(at);
            } else {
                self.literals.push(edge.tag ^ 1);
                self.points.extend([edge.from, edge.to]);
            }
        }
    }
}

pub(super) struct Solver {
    /// The tag of an edge is its literal, or [`NONE`] if every order has it.
    pub(super) dag: Dag,
    numbers: HashMap<Before, u32, FixedState>,
    variables: Vec<Variable>,
    clauses: Vec<Clause>,
    clause_bytes: usize,
    /// By literal: the learned clauses that have it in one of their first two places.
    watches: Vec<Vec<u32>>,
    /// The true literals, and how many of them have been propagated.
    trail: Vec<Literal>,
    propagated: usize,
    /// By decision: the length of the trail and the graph before it.
    decisions: Vec<(usize, Checkpoint)>,
    /// The edges that were derived without a clause, and the ends of the path that each follows from.
    derived: Vec<(u32, Before)>,
    pub(super) conflicts: u64,
}

impl Solver {
    pub(super) fn new(dag: Dag) -> Self {
        Self {
            dag,
            numbers: HashMap::with_hasher(HASHER),
            variables: Vec::new(),
            clauses: Vec::new(),
            clause_bytes: 0,
            watches: Vec::new(),
            trail: Vec::new(),
            propagated: 0,
            decisions: Vec::new(),
            derived: Vec::new(),
            conflicts: 0,
        }
    }

    /// The memory that it needs.
    pub(super) fn bytes(&self) -> usize {
        self.dag.bytes() + 128 * self.variables.len() + 12 * self.derived.len() + self.clause_bytes
    }

    /// Takes a step toward an order that satisfies a clause, which the current order violates: either makes one of its
    /// literals true, or takes back a decision. The likelier literals come first. `points` are those that the clause
    /// follows from.
    ///
    /// # Errors
    /// If no order satisfies all clauses so far.
    pub(super) fn require(&mut self, literals: &[Before], points: Vec<u32>) -> Result<(), Unsatisfiable> {
        let mut clause = Clause { points, ..Clause::default() };
        let mut possible: Vec<(Before, Shift)> = Vec::new();
        for &(first, second) in literals {
            match self.dag.probe(first, second) {
                Ok(shift) => possible.push(((first, second), shift)),
                Err(path) => clause.blame(&path, &self.dag),
            }
            if possible.len() == CHOICES {
                break;
            }
        }
        let is_decision = possible.len() > 1;
        let Some((before, shift)) = possible.into_iter().min_by_key(|(_, shift)| shift.cost) else {
            let conflict = self.store(clause);
            return self.settle(Err(conflict));
        };
        let literal = self.literal(before);
        let reason = if is_decision {
            self.decisions.push((self.trail.len(), self.dag.checkpoint()));
            NONE
        } else {
            clause.literals.push(literal);
            clause.points.extend([before.0, before.1]);
            self.store(clause)
        };
        self.assign(literal, reason, shift);
        self.settle(Ok(()))
    }

    /// Forgets all decisions, but keeps the order that they led to. Later conflicts then take back only what came after.
    pub(super) fn restart(&mut self) {
        self.dag.keep_order();
        self.backjump(0);
    }

    /// Takes back all decisions, and the moves that they led to.
    pub(super) fn give_up_decisions(&mut self) {
        self.backjump(0);
    }

    /// Adds an edge that every order has because there is a path between two points. No decision may be in force.
    ///
    /// # Errors
    /// If it closes a cycle.
    pub(super) fn derive(&mut self, (from, to): Before, path: Before) -> Result<(), Unsatisfiable> {
        match self.dag.probe(from, to) {
            Ok(shift) => {
                self.derived.push((self.dag.edges().len() as u32, path));
                self.dag.add(shift, NONE);
                self.dag.keep_order();
                Ok(())
            }
            Err(mut edges) => {
                edges.extend(self.dag.path(path.0, path.1, NONE));
                let conflict = self.store(Clause { edges, ..Clause::default() });
                Err(self.proof(conflict))
            }
        }
    }

    /// The number of such edges.
    pub(super) fn derived(&self) -> usize {
        self.derived.len()
    }

    fn literal(&mut self, (first, second): Before) -> Literal {
        let points = (first.min(second), first.max(second));
        let number = *self.numbers.entry(points).or_insert_with(|| {
            self.variables.push(Variable { points, value: NONE, level: 0, reason: NONE, is_seen: false });
            self.watches.extend([Vec::new(), Vec::new()]);
            self.variables.len() as u32 - 1
        });
        2 * number + u32::from(first > second)
    }

    fn variable(&self, literal: Literal) -> &Variable {
        &self.variables[literal as usize / 2]
    }

    fn store(&mut self, mut clause: Clause) -> u32 {
        clause.points.sort_unstable();
        clause.points.dedup();
        clause.points.shrink_to_fit();
        let numbers =
            clause.literals.capacity() + clause.parents.capacity() + clause.edges.capacity() + clause.points.len();
        self.clause_bytes += 2 * size_of::<Clause>() + 4 * numbers;
        self.clauses.push(clause);
        self.clauses.len() as u32 - 1
    }

    fn assign(&mut self, literal: Literal, reason: u32, shift: Shift) {
        let variable = &mut self.variables[literal as usize / 2];
        variable.value = literal;
        variable.level = self.decisions.len() as u32;
        variable.reason = reason;
        self.trail.push(literal);
        self.dag.add(shift, literal);
    }

    /// Makes the first literal of a clause true, whose others are false. Fails with a clause that is false.
    fn imply(&mut self, reason: u32) -> Result<(), u32> {
        let literal = self.clauses[reason as usize].literals[0];
        let (low, high) = self.variable(literal).points;
        let (first, second) = if literal & 1 == 0 { (low, high) } else { (high, low) };
        match self.dag.probe(first, second) {
            Ok(shift) => {
                self.assign(literal, reason, shift);
                Ok(())
            }
            Err(path) => {
                let literals = self.clauses[reason as usize].literals[1..].to_vec();
                let mut conflict = Clause { literals, parents: vec![reason], ..Clause::default() };
                conflict.blame(&path, &self.dag);
                Err(self.store(conflict))
            }
        }
    }

    /// Propagates and learns until there is no conflict.
    fn settle(&mut self, mut state: Result<(), u32>) -> Result<(), Unsatisfiable> {
        while let Err(conflict) = state.and_then(|()| self.propagate()) {
            self.conflicts += 1;
            let levels = self.clauses[conflict as usize].literals.iter().map(|&literal| self.variable(literal).level);
            let Some(level) = levels.max().filter(|&level| level > 0) else { return Err(self.proof(conflict)) };
            let mut learned = self.analyze(conflict, level);
            let others = 1..learned.literals.len();
            let mut target = 0;
            if let Some(latest) = others.max_by_key(|&at| self.variable(learned.literals[at]).level) {
                learned.literals.swap(1, latest);
                target = self.variable(learned.literals[1]).level;
                for &literal in &learned.literals[..2] {
                    self.watches[literal as usize].push(self.clauses.len() as u32);
                }
            }
            self.backjump(target as usize);
            let learned = self.store(learned);
            state = self.imply(learned);
        }
        Ok(())
    }

    /// Unit propagation with two watched literals. Fails with a clause that is false.
    fn propagate(&mut self) -> Result<(), u32> {
        while let Some(&literal) = self.trail.get(self.propagated) {
            self.propagated += 1;
            let falsified = literal ^ 1;
            let mut at = 0;
            while let Some(&clause) = self.watches[falsified as usize].get(at) {
                self.dag.work += 1;
                let literals = &mut self.clauses[clause as usize].literals;
                if literals[0] == falsified {
                    literals.swap(0, 1);
                }
                let value = |literal: Literal| self.variables[literal as usize / 2].value;
                let first = literals[0];
                if value(first) == first {
                    at += 1;
                } else if let Some(other) = (2..literals.len()).find(|&at| value(literals[at]) != literals[at] ^ 1) {
                    literals.swap(1, other);
                    self.watches[literals[1] as usize].push(clause);
                    self.watches[falsified as usize].swap_remove(at);
                } else if value(first) == NONE {
                    self.imply(clause)?;
                    at += 1;
                } else {
                    return Err(clause);
                }
            }
        }
        Ok(())
    }

    /// Resolves a false clause until only its first literal is of its highest level: the first unique implication point.
    fn analyze(&mut self, conflict: u32, level: u32) -> Clause {
        let mut learned = Clause { literals: vec![NONE], ..Clause::default() };
        let (mut seen, mut open) = (Vec::new(), 0);
        let (mut clause, mut at) = (conflict, self.trail.len());
        while learned.literals[0] == NONE {
            learned.parents.push(clause);
            for &literal in &self.clauses[clause as usize].literals {
                let variable = &mut self.variables[literal as usize / 2];
                if variable.level > 0 && !std::mem::replace(&mut variable.is_seen, true) {
                    seen.push(literal);
                    match variable.level == level {
                        true => open += 1,
                        false => learned.literals.push(literal),
                    }
                }
            }
            at -= 1;
            while !self.variable(self.trail[at]).is_seen {
                at -= 1;
            }
            open -= 1;
            clause = self.variable(self.trail[at]).reason;
            if open == 0 {
                learned.literals[0] = self.trail[at] ^ 1;
            }
        }
        // A literal that the others imply is not needed.
        learned.literals.retain(|&literal| {
            let variable = self.variable(literal);
            let is_known = |&other: &Literal| self.variable(other).is_seen || self.variable(other).level == 0;
            let reason = self.clauses.get(variable.reason as usize).filter(|_| variable.level < level);
            let is_implied = reason.is_some_and(|reason| reason.literals.iter().all(is_known));
            learned.parents.extend(is_implied.then_some(variable.reason));
            !is_implied
        });
        self.dag.work += seen.len() as u64;
        seen.iter().for_each(|&literal| self.variables[literal as usize / 2].is_seen = false);
        learned
    }

    /// Keeps only this many decisions.
    fn backjump(&mut self, level: usize) {
        let Some(&(trail, checkpoint)) = self.decisions.get(level) else { return };
        self.decisions.truncate(level);
        for literal in self.trail.drain(trail..) {
            self.variables[literal as usize / 2].value = NONE;
        }
        self.propagated = trail;
        self.dag.restore(checkpoint);
    }

    /// The points of all clauses and edges that a clause follows from, which is false without any decision.
    fn proof(&mut self, conflict: u32) -> Unsatisfiable {
        let (mut is_clause_used, mut is_edge_used) =
            (vec![false; self.clauses.len()], vec![false; self.dag.edges().len()]);
        let (mut clauses, mut edges, mut points) = (vec![conflict], Vec::<u32>::new(), Vec::new());
        loop {
            if let Some(at) = edges.pop() {
                if std::mem::replace(&mut is_edge_used[at as usize], true) {
                    continue;
                }
                let edge = self.dag.edges()[at as usize];
                points.extend([edge.from, edge.to]);
                if edge.tag != NONE {
                    clauses.push(self.variable(edge.tag).reason);
                } else if let Ok(found) = self.derived.binary_search_by_key(&at, |derived| derived.0) {
                    let (from, to) = self.derived[found].1;
                    edges.extend(self.dag.path(from, to, at));
                }
                continue;
            }
            let Some(at) = clauses.pop() else { return Unsatisfiable(points) };
            if std::mem::replace(&mut is_clause_used[at as usize], true) {
                continue;
            }
            let clause = &self.clauses[at as usize];
            points.extend(&clause.points);
            edges.extend(&clause.edges);
            clauses.extend(&clause.parents);
            for &literal in &clause.literals {
                let variable = self.variable(literal);
                clauses.extend((variable.value == literal ^ 1 && variable.level == 0).then_some(variable.reason));
            }
        }
    }
}
