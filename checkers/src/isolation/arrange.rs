//! Finds an order of the transactions that a level allows, or shows that none exists.
//!
//! The search begins with the order of their times, which is nearly right for most histories, and takes the
//! [constraints](super::constraints) one by one. Where the order violates one, the [solver](super::solver) moves
//! transactions until that one and all earlier ones hold again. Only what a move may have broken is checked again, so the
//! work stays in a window around the conflict, which grows only as far as the conflict reaches.

use super::constraints::{Constraint, Constraints, Source, Write};
use super::cycles::Map;
use super::levels::LevelScope;
use super::points::{Points, Rule, VISIT_STEPS};
use super::replay::Event;
use super::solver::{Before, Solver, Unsatisfiable};
use super::transactions::{NONE, Transactions};
use crate::budget::Meter;
use crate::order::{Dag, OrderedList, PackedLists, Sort};
use crate::verdict::CauseKind;
use std::collections::{BTreeMap, BinaryHeap};

/// The steps that are counted for checking a constraint, or for following a move.
const CHECK_STEPS: u64 = 32;

/// A repair is in trouble after a conflict, or after this many steps.
const EASY_STEPS: u64 = 1 << 12;

/// The search [prunes](super::pruning) once it has been in trouble for this many steps for each point.
const PATIENCE_STEPS: u64 = 32;

/// The number of conflicts between two restarts grows by one after this many.
const RESTART_GROWTH: u64 = 16;

/// The result of a search.
pub(super) enum Arranged {
    /// The starts and commits of the committed transactions, in a valid order.
    Order(Vec<Event>),
    /// These transactions have no valid order.
    Contradiction(Vec<u32>),
    /// The known dependencies have a cycle.
    Cycle,
}

/// Why a search ends without an order.
pub(super) enum Stop {
    Unsatisfiable(Vec<u32>),
    Limit(CauseKind),
}

impl From<CauseKind> for Stop {
    fn from(kind: CauseKind) -> Self {
        Self::Limit(kind)
    }
}

impl From<Unsatisfiable> for Stop {
    fn from(Unsatisfiable(points): Unsatisfiable) -> Self {
        Self::Unsatisfiable(points)
    }
}

/// Looks for an order that satisfies the constraints of a rule.
///
/// # Errors
/// The limit that was reached.
pub(super) fn arrange(
    map: Map<'_, '_>,
    constraints: Constraints,
    (rule, scope): (Rule, LevelScope),
    meter: &mut Meter<'_>,
) -> Result<Arranged, CauseKind> {
    let transactions = map.transactions;
    let points = Points::new(map, rule, scope);
    let Some(dag) = points.likely_order(transactions, meter)? else { return Ok(Arranged::Cycle) };
    let mut search = Arrangement::new(transactions, &points, constraints, scope, dag);
    let mut result = search.satisfy_all(meter);
    if rule == Rule::Parallel {
        result = result.and_then(|()| search.avoid_paths_from_missed_writes(meter));
    }
    match result {
        Ok(()) => Ok(Arranged::Order(search.events())),
        Err(Stop::Limit(kind)) => Err(kind),
        Err(Stop::Unsatisfiable(proof)) => {
            let core = proof.into_iter().filter_map(|point| points.transaction(point));
            Ok(Arranged::Contradiction(transactions.with_evidence(core.collect())))
        }
    }
}

/// The first pruning in a place includes this many points on each side of it, and each further one twice as many.
const MARGIN: usize = 256;

/// The part of the order between two labels.
#[derive(Clone, Copy)]
pub(super) struct Region {
    pub(super) first: u64,
    pub(super) last: u64,
}

impl Region {
    fn with(self, other: Self) -> Self {
        Self { first: self.first.min(other.first), last: self.last.max(other.last) }
    }

    fn overlaps(self, other: Self) -> bool {
        self.first <= other.last && other.first <= self.last
    }

    fn widened(self, turn: u32) -> Self {
        let margin = OrderedList::first_label(MARGIN << turn.min(20));
        Self { first: self.first.saturating_sub(margin), last: self.last.saturating_add(margin) }
    }
}

/// What is kept about a constraint.
#[derive(Clone, Copy)]
struct Watch {
    /// The list of [`Arrangement::watchers`] that it was last added to, or [`NONE`].
    list: u32,
    is_queued: bool,
    /// The number of the last conflict that it caused. Recent causes are checked first, which keeps a proof short.
    conflict: u64,
}

const UNWATCHED: Watch = Watch { list: NONE, is_queued: false, conflict: 0 };

pub(super) struct Arrangement<'a, 'h> {
    pub(super) transactions: &'a Transactions<'h>,
    pub(super) points: &'a Points,
    pub(super) constraints: Constraints,
    pub(super) solver: Solver,
    scope: LevelScope,
    /// The writes, by their key and the label of their commit; and by write, that label.
    by_key: BTreeMap<(u32, u64), u32>,
    labels: Vec<u64>,
    /// By transaction.
    pub(super) writes_of: PackedLists<u32>,
    /// This many constraints count so far. Those that are not queued hold.
    active: usize,
    queue: BinaryHeap<(u64, u32)>,
    watches: Vec<Watch>,
    /// By write, and then by key for its initial state: the constraints that rely on what comes right after it.
    watchers: Vec<Vec<u32>>,
    /// By transaction: the active constraints that rely on its place.
    dependents: Vec<Vec<u32>>,
    /// The steps in trouble since the last pruning, and how many cause the next one.
    trouble: u64,
    patience: u64,
    /// The labels between which the current repair has moved points.
    touched: Option<Region>,
    /// Where the last pruning was, and how many there were in that place before it.
    pruned: Option<(Region, u32)>,
}

impl<'a, 'h> Arrangement<'a, 'h> {
    fn new(
        transactions: &'a Transactions<'h>,
        points: &'a Points,
        constraints: Constraints,
        scope: LevelScope,
        dag: Dag,
    ) -> Self {
        let writes = &constraints.writes;
        let labels: Vec<u64> = writes.iter().map(|write| dag.order.label(points.commit(write.writer))).collect();
        let mut made = Self {
            transactions,
            points,
            solver: Solver::new(dag),
            scope,
            by_key: writes.iter().zip(&labels).map(|(write, &label)| (write.key, label)).zip(0..).collect(),
            labels,
            writes_of: PackedLists::grouped(transactions.len(), writes.iter().map(|write| write.writer).zip(0..)),
            active: 0,
            queue: BinaryHeap::new(),
            watches: Vec::new(),
            watchers: vec![Vec::new(); writes.len() + transactions.keys.len()],
            dependents: vec![Vec::new(); transactions.len()],
            constraints,
            trouble: 0,
            patience: PATIENCE_STEPS * points.known.len() as u64,
            touched: None,
            pruned: None,
        };
        made.deactivate_all();
        made
    }

    /// Activates the remaining constraints one by one, and repairs the order after each.
    pub(super) fn satisfy_all(&mut self, meter: &mut Meter<'_>) -> Result<(), Stop> {
        meter.hold(self.bytes())?;
        while self.active < self.constraints.all.len() {
            self.activate();
            let (start, conflicts) = (meter.steps(), self.solver.conflicts);
            let mut restart_at = conflicts + 1;
            self.touched = None;
            while let Some((_, constraint)) = self.queue.pop() {
                let before = meter.steps();
                self.repair(constraint, meter)?;
                if self.solver.conflicts > conflicts || before - start > EASY_STEPS {
                    self.trouble += meter.steps() - before;
                }
                // Without restarts, one bad decision that moved a point far can keep the search busy for long.
                if self.solver.conflicts >= restart_at {
                    self.solver.restart();
                    restart_at = self.solver.conflicts + 1 + (self.solver.conflicts - conflicts) / RESTART_GROWTH;
                }
                if self.trouble > self.patience {
                    self.start_over(meter)?;
                }
            }
            self.solver.restart();
        }
        Ok(())
    }

    /// Checks a constraint, and takes one step toward satisfying it if it is violated.
    fn repair(&mut self, constraint: u32, meter: &mut Meter<'_>) -> Result<(), Stop> {
        self.watches[constraint as usize].is_queued = false;
        meter.step(CHECK_STEPS)?;
        let Some((literals, points)) = self.check(constraint) else { return Ok(()) };
        for &(first, second) in literals.iter().take(2) {
            let window = Region { first: self.label(second), last: self.label(first) };
            self.touched = Some(self.touched.map_or(window, |touched| touched.with(window)));
        }
        let conflicts = self.solver.conflicts;
        self.solver.require(&literals, points)?;
        if self.solver.conflicts > conflicts {
            self.watches[constraint as usize].conflict = self.solver.conflicts;
        }
        self.enqueue(constraint);
        let moves = self.follow_moves() as u64;
        let visits = std::mem::take(&mut self.solver.dag.work) + literals.len() as u64;
        meter.step(CHECK_STEPS * moves + VISIT_STEPS * visits)?;
        Ok(meter.hold(self.bytes())?)
    }

    /// Gives up the current repair and prunes around it. The search then gets at least as long as that took, and longer each
    /// time.
    fn start_over(&mut self, meter: &mut Meter<'_>) -> Result<(), Stop> {
        let Some(touched) = self.touched else { return Ok(()) };
        let (region, turn) = match self.pruned {
            Some((last, turn)) if last.widened(turn).overlaps(touched) => (last.with(touched), turn + 1),
            _ => (touched, 0),
        };
        self.pruned = Some((region, turn));
        let before = meter.steps();
        self.solver.give_up_decisions();
        self.prune(region.widened(turn), turn, meter)?;
        self.trouble = 0;
        self.patience = (self.patience + self.patience / 2).max(meter.steps() - before);
        meter.step(CHECK_STEPS * self.follow_moves() as u64)?;
        // Pruning may have broken many constraints, and one at a time is easier to repair.
        self.deactivate_all();
        Ok(())
    }

    /// Lines up all constraints to be activated in the current order of their transactions.
    fn deactivate_all(&mut self) {
        let order = &self.solver.dag.order;
        self.constraints.all.order_by_number(|constraint| match *constraint {
            Constraint::Read { reader, .. } => order.label(reader),
            Constraint::Exclusive(write) => self.labels[write as usize],
            Constraint::Clause(ref literals, _) => {
                literals.iter().map(|&(first, _)| order.label(first)).max().unwrap_or(0)
            }
        });
        self.active = 0;
        self.queue.clear();
        self.watches.clear();
        self.watchers.iter_mut().chain(&mut self.dependents).for_each(Vec::clear);
    }

    /// The memory that it needs.
    pub(super) fn bytes(&self) -> u64 {
        (self.solver.bytes() + 96 * (self.labels.len() + self.constraints.all.len())) as u64
    }

    fn activate(&mut self) {
        let constraint = self.active as u32;
        let mut depend = |transaction: u32| self.dependents[transaction as usize].push(constraint);
        match &self.constraints.all[self.active] {
            Constraint::Read { reader, .. } => depend(*reader),
            Constraint::Exclusive(write) => depend(self.constraints.writes[*write as usize].writer),
            Constraint::Clause(literals, _) => literals.iter().flat_map(|&(a, b)| [a, b]).for_each(depend),
        }
        self.active += 1;
        self.watches.push(UNWATCHED);
        self.enqueue(constraint);
    }

    fn enqueue(&mut self, constraint: u32) {
        let watch = &mut self.watches[constraint as usize];
        if !std::mem::replace(&mut watch.is_queued, true) {
            self.queue.push((watch.conflict, constraint));
        }
    }

    pub(super) fn label(&self, point: u32) -> u64 {
        self.solver.dag.order.label(point)
    }

    pub(super) fn write(&self, write: u32) -> Write {
        self.constraints.writes[write as usize]
    }

    /// The last write of a key that is committed before a label.
    fn write_before(&self, key: u32, label: u64) -> Option<u32> {
        let found = self.by_key.range(..(key, label)).next_back();
        found.filter(|((other, _), _)| *other == key).map(|(_, &write)| write)
    }

    /// The write of a key that follows another one, or the first one.
    pub(super) fn write_after(&self, key: u32, write: Option<u32>) -> Option<u32> {
        let label = write.map_or(0, |write| self.labels[write as usize] + 1);
        let found = self.by_key.range((key, label)..).next();
        found.filter(|((other, _), _)| *other == key).map(|(_, &write)| write)
    }

    /// The place in `watchers` of a write, or of the initial state of a key.
    fn list(&self, key: u32, write: Option<u32>) -> u32 {
        write.unwrap_or(self.labels.len() as u32 + key)
    }

    /// If the order violates a constraint: a clause that says so, and the points that this follows from.
    fn check(&mut self, constraint: u32) -> Option<(Vec<Before>, Vec<u32>)> {
        let list = match self.constraints.all[constraint as usize] {
            Constraint::Read { reader, key, source } => {
                let last = self.write_before(key, self.label(reader));
                if !self.is_source(source, last) {
                    return Some((self.ways_to_read(reader, source, last), vec![reader]));
                }
                self.list(key, last)
            }
            Constraint::Exclusive(write) => {
                let Write { key, writer, .. } = self.write(write);
                let last = self.write_before(key, self.labels[write as usize]);
                if let Some(last) = last.filter(|&last| self.labels[last as usize] > self.label(writer)) {
                    let other = self.write(last).writer;
                    let literals = vec![(self.points.commit(other), writer), (self.points.commit(writer), other)];
                    return Some((literals, Vec::new()));
                }
                self.list(key, last)
            }
            Constraint::Clause(ref literals, ref points) => {
                let holds = literals.iter().any(|&(first, second)| self.solver.dag.is_before(first, second));
                return (!holds).then(|| (literals.clone(), points.clone()));
            }
        };
        if std::mem::replace(&mut self.watches[constraint as usize].list, list) != list {
            self.watchers[list as usize].push(constraint);
        }
        None
    }

    /// Whether a read may return this write, or the initial state.
    fn is_source(&self, source: Source, write: Option<u32>) -> bool {
        match source {
            Source::Initial => write.is_none(),
            Source::Write(own) => write == Some(own),
            Source::Twins(version) => {
                let read = self.transactions.version(version);
                let initial = self.transactions.keys[read.key as usize].initial;
                self.transactions.version(write.map_or(initial, |write| self.write(write).version)).value == read.value
            }
        }
    }

    /// The clause for a read that would return the `wrong` write, or wrongly the initial state: the reader starts before
    /// that write, or a source comes between the two.
    fn ways_to_read(&self, reader: u32, source: Source, wrong: Option<u32>) -> Vec<Before> {
        let (transactions, commit) = (self.transactions, |transaction| self.points.commit(transaction));
        let sources: Vec<u32> = match source {
            Source::Initial => Vec::new(),
            Source::Write(write) => vec![self.write(write).writer],
            Source::Twins(version) => {
                let twins = transactions.twins[&version].iter().map(|&twin| transactions.version(twin));
                let last = twins.filter(|twin| !twin.intermediate && twin.writer != NONE && twin.writer != reader);
                last.map(|twin| twin.writer).collect()
            }
        };
        let wrong = wrong.map(|write| self.write(write));
        let mut literals = Vec::new();
        if let Some(Write { key, writer, .. }) = wrong {
            // Two writers of a key do not overlap.
            let is_writer = self.writes_of.get(reader).iter().any(|&own| self.write(own).key == key);
            literals.push(if is_writer { (commit(reader), writer) } else { (reader, commit(writer)) });
        }
        // Real time rules out most writers of a common value, which saves a search for each.
        let is_ordered = |first, second| self.scope == LevelScope::Time && transactions.is_before(first, second);
        for source in sources {
            if is_ordered(reader, source) || wrong.is_some_and(|wrong| is_ordered(source, wrong.writer)) {
                continue;
            }
            literals.push(match wrong {
                Some(wrong) if self.solver.dag.is_before(commit(source), reader) => (commit(wrong.writer), source),
                _ => (commit(source), reader),
            });
        }
        if literals.len() > 2 {
            literals.order_by_number(|&(first, second)| self.label(first) - self.label(second));
        }
        literals
    }

    /// Updates the order of the writes, and queues the constraints that the last moves may have broken. Returns the number
    /// of moves.
    fn follow_moves(&mut self) -> usize {
        let moved = self.solver.dag.order.take_relabeled();
        let mut writes: Vec<u32> = Vec::new();
        for &point in &moved {
            let Some(transaction) = self.points.transaction(point) else { continue };
            for at in 0..self.dependents[transaction as usize].len() {
                self.enqueue(self.dependents[transaction as usize][at]);
            }
            if point == self.points.commit(transaction) {
                writes.extend(self.writes_of.get(transaction));
            }
        }
        // All old labels go first, because one of them may be another write's new label.
        for &write in &writes {
            self.by_key.remove(&(self.write(write).key, self.labels[write as usize]));
        }
        for &write in &writes {
            let Write { key, writer, .. } = self.write(write);
            self.labels[write as usize] = self.label(self.points.commit(writer));
            self.by_key.insert((key, self.labels[write as usize]), write);
        }
        for &write in &writes {
            let key = self.write(write).key;
            self.wake(write);
            self.wake(self.list(key, self.write_before(key, self.labels[write as usize])));
        }
        moved.len() + writes.len()
    }

    fn wake(&mut self, list: u32) {
        while let Some(constraint) = self.watchers[list as usize].pop() {
            if self.watches[constraint as usize].list == list {
                self.watches[constraint as usize].list = NONE;
                self.enqueue(constraint);
            }
        }
    }

    fn events(&self) -> Vec<Event> {
        let mut events = Vec::new();
        for point in self.solver.dag.order.nodes() {
            let Some(one) = self.points.transaction(point).filter(|&one| self.transactions.is_committed(one)) else {
                continue;
            };
            events.extend((point == one).then_some(Event::Start(one)));
            events.extend((point == self.points.commit(one)).then_some(Event::Commit(one)));
        }
        events
    }
}
