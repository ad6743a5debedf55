//! Searches for an order of all operations, depth first.
//!
//! A configuration consists of how far each session is, and the state of each object. An operation that only reads is
//! applied as soon as it fits: whatever comes later fits as well afterwards. So the search branches at writes alone, and
//! it never replaces a value that a read still needs, if that is known.

use super::super::Subject;
use super::super::sessions::{InSession, Sessions, Touch};
use super::refused;
use crate::budget::{Budget, Meter};
use crate::history::{OPEN, Status};
use crate::intern::HASHER;
use crate::models::Transitions;
use crate::order::PackedLists;
use crate::verdict::{Cause, CauseKind};
use foldhash::fast::FixedState;
use hashbrown::HashSet;
use std::cell::RefCell;
use std::cmp::Reverse;
use std::hash::BuildHasher;
use std::ops::Range;

/// Marks the absence of an item.
const NONE: u32 = u32::MAX;

/// An operation to put in order.
struct Item {
    op: u32,
    object: u32,
    class: u32,
    pure: bool,
    /// Whether it certainly happened.
    happened: bool,
    /// Whether it precedes the next operation of its session.
    returned: bool,
    /// The item of its session that comes before it.
    before: u32,
    call: i64,
    ret: i64,
    /// Its reads and writes, if known.
    touches: Range<u32>,
}

/// The operations of a history, in the order of their sessions.
pub(super) struct Problem<'a> {
    items: Vec<Item>,
    touches: &'a [Touch],
    /// How many versions and places there are.
    versions: usize,
    places: usize,
    /// By object.
    tables: RefCell<Vec<Transitions<'a>>>,
}

impl<'a> Problem<'a> {
    pub(super) fn new(
        subject: &Subject<'a>,
        ops: &[InSession],
        sessions: &'a Sessions,
        budget: &Budget,
    ) -> Result<Self, Cause> {
        let history = subject.history;
        let mut classes = vec![0; history.len()];
        let mut tables = Vec::with_capacity(subject.objects.len());
        for (_, indices) in subject.objects {
            let (own, table) = subject.model.prepare(history, indices, &budget.stop).map_err(|(op, refusal)| {
                let begun = || "the search has not started".into();
                let stopped = budget.stop.raised().map(|kind| Cause { kind, detail: begun() });
                stopped.unwrap_or_else(|| refused(format!("operation {op}: {refusal}")))
            })?;
            indices.iter().zip(own).for_each(|(&op, class)| classes[op as usize] = class);
            tables.push(table);
        }
        let mut touches = vec![0..0; history.len()];
        let mut at = 0;
        for own in sessions.touches.chunk_by(|a, b| a.op == b.op) {
            touches[own[0].op as usize] = at..at + own.len() as u32;
            at += own.len() as u32;
        }
        let mut items: Vec<Item> = Vec::with_capacity(ops.len());
        let mut last = (NONE, NONE);
        for &(process, call, op, object) in ops {
            let operation = history.operation(op);
            let class = classes[op as usize];
            let happened = operation.status == Status::Ok;
            let returned = happened && operation.ret != OPEN;
            let before = if last.0 == process { last.1 } else { NONE };
            if returned {
                last = (process, items.len() as u32);
            }
            let pure = tables[object as usize].is_pure(class);
            let touches = touches[op as usize].clone();
            items.push(Item { op, object, class, pure, happened, returned, before, call, ret: operation.ret, touches });
        }
        let (versions, places) = (sessions.writes.len(), sessions.objects.len());
        Ok(Self { items, touches: &sessions.touches, versions, places, tables: RefCell::new(tables) })
    }

    pub(super) fn len(&self) -> usize {
        self.items.len()
    }

    /// The operations that certainly happened.
    pub(super) fn returned(&self) -> impl Iterator<Item = u32> {
        self.items.iter().filter(|item| item.happened).map(|item| item.op)
    }

    pub(super) fn object(&self, op: u32) -> u32 {
        self.items.iter().find(|item| item.op == op).map_or(0, |item| item.object)
    }
}

/// Items that follow each other. Those that need not have happened are alone.
struct Lane {
    items: Vec<u32>,
    /// The first item waits until so many items of another lane are done.
    after: Option<(u32, u32)>,
    must: bool,
}

/// An item that was applied: its lane, and the state of its object before.
struct Done {
    lane: u32,
    state: u32,
}

/// A configuration with several ways on.
struct Branch {
    done: usize,
    /// Lanes and next states, the likeliest last.
    ways: Vec<(u32, u32)>,
}

/// What is known about the order, by operation.
pub(super) struct Guide<'g> {
    /// Its likely place.
    pub(super) ranks: &'g [u32],
    /// Operations that come before it.
    pub(super) before: PackedLists<u32>,
}

pub(super) struct Search<'p, 'a> {
    problem: &'p Problem<'a>,
    lanes: Vec<Lane>,
    /// By lane: how many of its items are done.
    at: Vec<u32>,
    /// By object.
    states: Vec<u32>,
    /// By place: its version.
    current: Vec<u32>,
    /// By version: how many reads still need it.
    readers: Vec<u32>,
    left: usize,
    most_done: usize,
    done: Vec<Done>,
    replaced: Vec<u32>,
    fingerprint: u128,
    seen: HashSet<u128, FixedState>,
    /// Whether writes keep their order in time.
    timed: bool,
    /// By lane and item: the earliest return of a write from there on.
    returns: Vec<Vec<i64>>,
    /// With whether each operation is done.
    guide: Option<(Guide<'p>, Vec<bool>)>,
}

impl<'p, 'a> Search<'p, 'a> {
    /// Only the `wanted` operations have to be in the order, and others in the order of their sessions or not at all.
    pub(super) fn new(problem: &'p Problem<'a>, wanted: &dyn Fn(u32) -> bool, timed: bool) -> Self {
        let items = &problem.items;
        let mut lanes: Vec<Lane> = Vec::new();
        // By item: its lane and how many items of the lane are done after it; for an omitted one, of the one before.
        let mut place: Vec<Option<(u32, u32)>> = Vec::with_capacity(items.len());
        for (at, item) in (0..).zip(items) {
            let before = if item.before == NONE { None } else { place[item.before as usize] };
            let must = item.happened && wanted(item.op);
            if !must && item.pure {
                place.push(before);
                continue;
            }
            let lane = match before {
                Some((lane, _)) if must && item.returned && lanes[lane as usize].must => lane,
                _ => {
                    lanes.push(Lane { items: Vec::new(), after: before, must });
                    lanes.len() as u32 - 1
                }
            };
            lanes[lane as usize].items.push(at);
            let own = Some((lane, lanes[lane as usize].items.len() as u32));
            place.push(if must { own } else { before });
        }
        let mut readers = vec![0; problem.versions];
        let musts = || lanes.iter().filter(|lane| lane.must).flat_map(|lane| &lane.items);
        for &item in musts() {
            let touches = items[item as usize].touches.clone();
            let reads = problem.touches[touches.start as usize..touches.end as usize].iter().filter(|t| !t.is_write);
            reads.for_each(|touch| readers[touch.version as usize] += 1);
        }
        let returns = lanes.iter().map(|lane| {
            let mut earliest = vec![OPEN; lane.items.len() + 1];
            for (at, &item) in lane.items.iter().enumerate().rev() {
                let item = &items[item as usize];
                let own = if item.pure || !lane.must { OPEN } else { item.ret };
                earliest[at] = earliest[at + 1].min(own);
            }
            earliest
        });
        Self {
            problem,
            at: vec![0; lanes.len()],
            states: vec![0; problem.tables.borrow().len()],
            current: (0..problem.places as u32).collect(),
            readers,
            left: musts().count(),
            most_done: 0,
            done: Vec::new(),
            replaced: Vec::new(),
            fingerprint: 0,
            seen: HashSet::with_hasher(HASHER),
            timed,
            returns: returns.collect(),
            guide: None,
            lanes,
        }
    }

    /// The same search, which only finds orders that agree with a guide.
    pub(super) fn guided(self, guide: Guide<'p>) -> Self {
        let is_done = vec![false; guide.ranks.len()];
        Self { guide: Some((guide, is_done)), ..self }
    }

    /// How many operations the longest order had.
    pub(super) fn furthest(&self) -> usize {
        self.most_done
    }

    /// An order, as indices into the history; `None` if there is none.
    pub(super) fn run(&mut self, meter: &mut Meter<'_>) -> Result<Option<Vec<u32>>, CauseKind> {
        let mut branches: Vec<Branch> = Vec::new();
        let problem = self.problem;
        let tables = &mut *problem.tables.borrow_mut();
        let (mut rounds, mut states) = (0u32, 0);
        loop {
            meter.step(1 + self.lanes.len() as u64 / 4)?;
            if rounds.is_multiple_of(1 << 10) {
                states = tables.iter().map(Transitions::bytes).sum();
            }
            rounds = rounds.wrapping_add(1);
            self.read(tables);
            self.most_done = self.most_done.max(self.done.len());
            if self.left == 0 {
                return Ok(Some(self.order()));
            }
            if self.seen.insert(self.fingerprint) {
                let ways = self.ways(tables);
                meter.step(ways.len() as u64)?;
                meter.hold(states + self.seen.capacity() as u64 * 17)?;
                branches.push(Branch { done: self.done.len(), ways });
            }
            loop {
                let Some(branch) = branches.last_mut() else { return Ok(None) };
                while self.done.len() > branch.done {
                    self.undo();
                }
                match branch.ways.pop() {
                    Some((lane, state)) => {
                        if self.apply(lane, state) {
                            break;
                        }
                        self.undo();
                    }
                    None => drop(branches.pop()),
                }
            }
        }
    }

    fn order(&self) -> Vec<u32> {
        let mut at = vec![0; self.lanes.len()];
        let mut order = Vec::with_capacity(self.done.len());
        for done in &self.done {
            let lane = done.lane as usize;
            order.push(self.problem.items[self.lanes[lane].items[at[lane]] as usize].op);
            at[lane] += 1;
        }
        order
    }

    /// The next item of a lane, if those before it are done.
    fn next(&self, lane: usize) -> Option<&'p Item> {
        let Lane { items, after, .. } = &self.lanes[lane];
        let item = *items.get(self.at[lane] as usize)?;
        let waits = self.at[lane] == 0 && after.is_some_and(|(other, count)| self.at[other as usize] < count);
        let item = &self.problem.items[item as usize];
        let is_due = |(guide, is_done): &(Guide<'_>, Vec<bool>)| {
            guide.before.get(item.op).iter().all(|op| is_done[*op as usize])
        };
        (!waits && self.guide.as_ref().is_none_or(is_due)).then_some(item)
    }

    /// Applies every read that fits, until none does.
    fn read(&mut self, tables: &mut [Transitions<'_>]) {
        let (mut lane, mut idle) = (0, 0);
        while idle < self.lanes.len() {
            idle += 1;
            while let Some(item) = self.next(lane).filter(|item| item.pure) {
                let state = self.states[item.object as usize];
                if tables[item.object as usize].next(state, item.class).is_none() {
                    break;
                }
                self.apply(lane as u32, state);
                idle = 0;
            }
            lane = (lane + 1) % self.lanes.len();
        }
    }

    /// The writes that may come next.
    fn ways(&self, tables: &mut [Transitions<'_>]) -> Vec<(u32, u32)> {
        let first_return = match self.timed {
            true => (0..self.lanes.len()).map(|lane| self.returns[lane][self.at[lane] as usize]).min().unwrap_or(OPEN),
            false => OPEN,
        };
        let mut ways = Vec::new();
        for lane in 0..self.lanes.len() {
            let Some(item) = self.next(lane).filter(|item| !item.pure && item.call <= first_return) else { continue };
            let table = &mut tables[item.object as usize];
            let next = table.next(self.states[item.object as usize], item.class);
            let states: Vec<u32> = (0..).map_while(|n| table.nth(next, n)).collect();
            for state in states {
                let rank = self.guide.as_ref().map(|(guide, _)| Reverse(guide.ranks[item.op as usize]));
                let wanted = rank.is_none() && self.is_wanted(item.object, state, table);
                // An operation that need not have happened comes last, unless a read waits for it.
                let likely = (rank, wanted, self.lanes[lane].must, Reverse(item.ret), Reverse(item.call));
                ways.push((likely, (lane as u32, state)));
            }
        }
        ways.sort_unstable();
        ways.into_iter().map(|(_, way)| way).collect()
    }

    /// Whether a read waits for a state.
    fn is_wanted(&self, object: u32, state: u32, table: &mut Transitions<'_>) -> bool {
        /// With more lanes, this would take longer than it saves.
        const MOST: usize = 256;
        self.lanes.len() <= MOST
            && (0..self.lanes.len()).any(|lane| {
                let item = self.next(lane).filter(|item| item.pure && item.object == object);
                item.is_some_and(|item| !table.next(state, item.class).is_none())
            })
    }

    /// Applies the next item of a lane. Fails if that replaces a value that a read still needs.
    fn apply(&mut self, lane: u32, state: u32) -> bool {
        let Lane { items, must, .. } = &self.lanes[lane as usize];
        let item = &self.problem.items[items[self.at[lane as usize] as usize] as usize];
        let before = std::mem::replace(&mut self.states[item.object as usize], state);
        self.done.push(Done { lane, state: before });
        self.left -= usize::from(*must);
        let mut fits = true;
        for touch in &self.problem.touches[item.touches.start as usize..item.touches.end as usize] {
            if touch.is_write {
                let old = std::mem::replace(&mut self.current[touch.place as usize], touch.version);
                self.replaced.push(old);
                fits &= self.readers[old as usize] == 0;
            } else if *must {
                self.readers[touch.version as usize] -= 1;
            }
        }
        self.guide.iter_mut().for_each(|(_, is_done)| is_done[item.op as usize] = true);
        self.mark(lane, item.object, before, state);
        self.at[lane as usize] += 1;
        fits
    }

    fn undo(&mut self) {
        let Done { lane, state } = self.done.pop().expect("something was done");
        self.at[lane as usize] -= 1;
        let Lane { items, must, .. } = &self.lanes[lane as usize];
        let item = &self.problem.items[items[self.at[lane as usize] as usize] as usize];
        for touch in self.problem.touches[item.touches.start as usize..item.touches.end as usize].iter().rev() {
            if touch.is_write {
                self.current[touch.place as usize] = self.replaced.pop().expect("it replaced a version");
            } else if *must {
                self.readers[touch.version as usize] += 1;
            }
        }
        self.left += usize::from(*must);
        self.guide.iter_mut().for_each(|(_, is_done)| is_done[item.op as usize] = false);
        let after = std::mem::replace(&mut self.states[item.object as usize], state);
        self.mark(lane, item.object, state, after);
    }

    /// Updates the fingerprint of the configuration for a step of a lane from one state of an object to another one.
    fn mark(&mut self, lane: u32, object: u32, before: u32, after: u32) {
        let hash = |kind: u32, place: u32, value: u32| {
            let half = |salt: u32| u128::from(HASHER.hash_one((salt, kind, place, value)));
            half(0) << 64 | half(1)
        };
        self.fingerprint ^= hash(0, lane, self.at[lane as usize]);
        self.fingerprint ^= hash(1, object, before) ^ hash(1, object, after);
    }
}
