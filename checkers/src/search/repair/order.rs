//! One order of the operations that respects real time, each process, and a changing set of edges.
//!
//! Only its beginning is stored. The other operations that returned follow in the order of their returns. Those that timed
//! out come last, which means that they did not take effect, until an edge puts them before another one.

use crate::order::PackedLists;
use crate::search::problem::{NEVER, Problem};
use std::collections::BTreeMap;

/// The statement that one item comes before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Pair {
    pub(crate) first: u32,
    pub(crate) then: u32,
}

/// What a conclusion depends on.
#[derive(Clone, Default)]
pub(super) struct Reason {
    /// Guesses are numbered from 1, in the order in which they were made.
    pub(super) guesses: Vec<u32>,
    /// The items that must have taken effect.
    pub(super) core: Vec<u32>,
    /// The shortest of the delays that were assumed not to happen.
    pub(super) delay: Option<Delay>,
}

/// An item that timed out takes effect so many ranks after its call.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Delay {
    pub(super) ranks: u32,
    pub(super) item: u32,
}

impl Reason {
    pub(super) fn exclude(&mut self, delay: Option<Delay>) {
        self.delay = self.delay.into_iter().chain(delay).min();
    }

    pub(super) fn normalize(&mut self) {
        for list in [&mut self.guesses, &mut self.core] {
            list.sort_unstable();
            list.dedup();
        }
    }
}

#[derive(Clone)]
struct Edge {
    first: u32,
    /// The latest guess of the reason; 0 if the edge is certain.
    guess: u32,
    reason: Reason,
}

/// How an ancestor leads to the item that is to move.
#[derive(Clone, Copy, Default)]
struct Path {
    /// The scan that found it.
    scan: u64,
    /// The latest guess on the way.
    guess: u32,
    next: u32,
    /// Which edge of `next` leads there; `NEVER` if the history orders the two.
    edge: u32,
}

/// An ancestor, which makes all that returned before its call ancestors too.
#[derive(Clone, Copy)]
struct Horizon {
    item: u32,
    call: u32,
    guess: u32,
}

pub(crate) struct Order<'p> {
    problem: &'p Problem,
    stored: Vec<u32>,
    /// How many of the problem's returns are stored.
    returns: usize,
    /// By item: its place; or `LATER` with its place among the returns; or `NEVER`.
    places: Vec<u32>,
    /// By item: its predecessors in its process.
    in_process: PackedLists<u32>,
    /// By item: the edges that lead to it. Their first items are stored.
    edges: Vec<Vec<Edge>>,
    /// The items that may have edges.
    targets: Vec<u32>,
    /// By item that timed out: where edges from it lead, or once led.
    successors: BTreeMap<u32, Vec<u32>>,
    scan: u64,
    paths: Vec<Path>,
    horizons: Vec<Horizon>,
    /// The number of items that were visited.
    pub(super) work: u64,
    edge_bytes: usize,
}

const LATER: u32 = 1 << 31;

impl<'p> Order<'p> {
    pub(super) fn new(problem: &'p Problem) -> Self {
        let count = problem.items.len();
        let mut places = vec![NEVER; count];
        (LATER..).zip(&problem.returns).for_each(|(place, &item)| places[item as usize] = place);

        Self {
            problem,
            stored: Vec::with_capacity(count),
            returns: 0,
            places,
            in_process: PackedLists::grouped(count, problem.before.iter().map(|&(first, then)| (then, first))),
            edges: vec![Vec::new(); count],
            targets: Vec::new(),
            successors: BTreeMap::new(),
            scan: 0,
            paths: vec![Path::default(); count],
            horizons: Vec::new(),
            work: 0,
            edge_bytes: 0,
        }
    }

    pub(super) fn bytes(&self) -> u64 {
        (self.places.len() * (16 + size_of::<Vec<Edge>>() + size_of::<Path>()) + self.edge_bytes) as u64
    }

    /// The place of an item; `NEVER` if it does not take effect.
    pub(crate) fn place(&self, item: u32) -> u32 {
        match self.places[item as usize] {
            NEVER => NEVER,
            place @ LATER.. => place - LATER + (self.stored.len() - self.returns) as u32,
            place => place,
        }
    }

    /// The item at a place, which is at most one beyond those that were asked for.
    pub(super) fn at(&mut self, place: usize) -> Option<u32> {
        if place == self.stored.len() {
            self.store_until(self.problem.items[*self.problem.returns.get(self.returns)? as usize].ret);
        }
        Some(self.stored[place])
    }

    fn store_until(&mut self, rank: u32) {
        while let Some(&item) = self.problem.returns.get(self.returns)
            && self.problem.items[item as usize].ret <= rank
        {
            self.places[item as usize] = self.stored.len() as u32;
            self.stored.push(item);
            self.returns += 1;
        }
    }

    /// Whether a pair can be added without a cycle. If so, `moved` gets its first item and those ancestors that have to move
    /// with it, the last one first. If not, `reason` gains that of the cycle whose latest guess is the oldest.
    pub(super) fn allows(&mut self, pair: Pair, moved: &mut Vec<u32>, reason: &mut Reason) -> bool {
        let items = &self.problem.items;
        let first = items[pair.first as usize];
        moved.clear();
        if items[pair.then as usize].ret < first.call {
            return false;
        }
        if self.place(pair.first) <= self.place(pair.then) {
            return true;
        }

        let predecessors = self.in_process.get(pair.first).iter().map(|&item| items[item as usize].ret);
        self.store_until(if first.must { first.ret } else { predecessors.fold(first.call, u32::max) });
        self.scan += 1;
        self.horizons.clear();
        self.paths[pair.first as usize] = Path { scan: self.scan, guess: 0, next: NEVER, edge: NEVER };
        self.reach_predecessors(pair.first);
        moved.push(pair.first);

        let between = self.place(pair.then) as usize..self.stored.len().min(self.place(pair.first) as usize);
        self.work += between.len() as u64;
        let mut latest_call = first.call;
        for place in between.rev() {
            let item = self.stored[place];
            let ret = items[item as usize].ret;
            if ret < latest_call
                && let Some(later) = self.horizons.iter().filter(|it| ret < it.call).min_by_key(|it| it.guess)
            {
                let path = Path { scan: self.scan, guess: later.guess, next: later.item, edge: NEVER };
                self.paths[item as usize].improve(path);
            }
            if self.paths[item as usize].scan != self.scan {
                continue;
            }
            if item == pair.then {
                self.explain_path(item, reason);
                return false;
            }
            moved.push(item);
            latest_call = latest_call.max(items[item as usize].call);
            self.reach_predecessors(item);
        }
        true
    }

    fn reach_predecessors(&mut self, item: u32) {
        let (call, guess) = (self.problem.items[item as usize].call, self.paths[item as usize].guess);
        if !self.horizons.iter().any(|other| other.call >= call && other.guess <= guess) {
            self.horizons.retain(|other| other.call > call || other.guess < guess);
            self.horizons.push(Horizon { item, call, guess });
        }

        let path = Path { scan: self.scan, guess, next: item, edge: NEVER };
        for &first in self.in_process.get(item) {
            self.paths[first as usize].improve(path);
        }
        for (number, edge) in (0..).zip(&self.edges[item as usize]) {
            self.paths[edge.first as usize].improve(Path { guess: guess.max(edge.guess), edge: number, ..path });
        }
        self.work += 4 + self.edges[item as usize].len() as u64;
    }

    fn explain_path(&mut self, mut item: u32, reason: &mut Reason) {
        while item != NEVER {
            let path = self.paths[item as usize];
            if path.edge != NEVER {
                let own = &self.edges[path.next as usize][path.edge as usize].reason;
                reason.guesses.extend(&own.guesses);
                reason.core.extend(&own.core);
                reason.exclude(own.delay);
                self.work += 2 * (own.guesses.len() + own.core.len()) as u64;
            }
            item = path.next;
        }
    }

    /// Adds a pair that [`Self::allows`], with what has to move for it.
    pub(super) fn add(&mut self, pair: Pair, moved: &[u32], reason: Reason) {
        if !moved.is_empty() {
            self.move_before(pair.then, moved);
        }
        if self.place(pair.first) == NEVER {
            return;
        }

        if !self.problem.items[pair.first as usize].must {
            let successors = self.successors.entry(pair.first).or_default();
            successors.retain(|&then| then != pair.then);
            successors.push(pair.then);
        }
        let edges = &mut self.edges[pair.then as usize];
        self.targets.extend(edges.is_empty().then_some(pair.then));
        self.edge_bytes += 2 * size_of::<Edge>() + 8 * reason.guesses.len() + 4 * reason.core.len();
        edges.push(Edge { first: pair.first, guess: reason.guesses.last().copied().unwrap_or(0), reason });
    }

    fn move_before(&mut self, then: u32, moved: &[u32]) {
        if self.place(moved[0]) == NEVER {
            self.places[moved[0] as usize] = self.stored.len() as u32;
            self.stored.push(moved[0]);
        }

        let (low, high) = (self.place(then) as usize, self.place(moved[0]) as usize);
        let mut passed = 0;
        for place in (low..=high).rev() {
            match self.stored[place] {
                item if moved.get(passed) == Some(&item) => passed += 1,
                item => self.put(item, place + passed),
            }
        }
        (low..).zip(moved.iter().rev()).for_each(|(place, &item)| self.put(item, place));
    }

    fn put(&mut self, item: u32, place: usize) {
        self.stored[place] = item;
        self.places[item as usize] = place as u32;
        self.work += 1;
    }

    /// The item itself if it returned. Otherwise one that returned and that edges put after it, so that it has to take effect.
    pub(super) fn anchor(&self, item: u32) -> Option<u32> {
        let ret = |item: &u32| self.problem.items[*item as usize].ret;
        if ret(&item) != NEVER {
            return Some(item);
        }

        let (mut reached, mut done) = (vec![item], 0);
        while let Some(&first) = reached.get(done) {
            for &then in self.successors.get(&first).into_iter().flatten() {
                if self.edges[then as usize].iter().any(|edge| edge.first == first) && !reached.contains(&then) {
                    reached.push(then);
                }
            }
            done += 1;
        }
        reached.into_iter().filter(|item| ret(item) != NEVER).min_by_key(ret)
    }

    /// Lets an item without an anchor not take effect.
    pub(super) fn omit(&mut self, item: u32) {
        for then in self.successors.remove(&item).unwrap_or_default() {
            self.edges[then as usize].retain(|edge| edge.first != item);
        }
        for place in self.place(item) as usize + 1..self.stored.len() {
            self.put(self.stored[place], place - 1);
        }
        self.stored.pop();
        self.places[item as usize] = NEVER;
    }

    /// Removes the edges to an item that depend on a guess.
    pub(super) fn retract(&mut self, then: u32, guess: u32) {
        self.work += self.edges[then as usize].len() as u64;
        self.edges[then as usize].retain(|edge| edge.guess < guess || !edge.reason.guesses.contains(&guess));
    }

    /// Removes all edges. The items stay where they are.
    pub(super) fn forget(&mut self) {
        self.targets.drain(..).for_each(|item| self.edges[item as usize] = Vec::new());
        self.successors.clear();
        self.edge_bytes = 0;
    }
}

impl Path {
    fn improve(&mut self, other: Self) {
        if self.scan != other.scan || other.guess < self.guess {
            *self = other;
        }
    }
}
