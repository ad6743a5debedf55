//! Depth-first search over linearizations: the reference engine.
//!
//! J. Wing and C. Gong, "Testing and verifying concurrent objects" (1993), with G. Lowe's cache of configurations,
//! "Testing for linearizability" (2017), in the form used by Knossos and Porcupine: calls and returns are in one linked
//! list; linearizing an operation removes both; reaching the return of an operation that is not linearized yet makes
//! the search backtrack. Differences: pending operations have no return and may be omitted; a model may have several
//! next states; a cache entry holds only the words of the bit set after the completed prefix; the search can be paused, so
//! that it can alternate with the others.
//!
//! Complexity: exponential in the concurrency in the worst case. This engine is meant to be obviously correct; the
//! other engines are tested against it. It also takes part in the general engine ([`super::race`]), because it tries
//! operations in the order of their calls, which is close to the real order of the objects for which order matters most:
//! queues and stacks.

use super::problem::{Item, NEVER, Problem};
use super::{Answer, Failure, Progress};
use crate::budget::Meter;
use crate::intern::HASHER;
use crate::specification::{Next, Transitions};
use crate::verdict::CauseKind;
use foldhash::fast::FixedState;
use hashbrown::HashSet;

/// A step taken: which operation, in which state, and which of its next states.
struct Taken {
    item: u32,
    state: u32,
    choice: usize,
}

/// The search, and where it is.
pub(crate) struct Textbook<'p> {
    problem: &'p Problem,
    /// Doubly linked list over ranks 1…, with 0 as its head; `end` ends it.
    next: Vec<u32>,
    prev: Vec<u32>,
    /// The item of each rank, and whether the rank is its return.
    events: Vec<(u32, bool)>,
    taken: Vec<u64>,
    /// In all words before this one, every operation is linearized.
    low: usize,
    /// No operation is linearized in any word after this one.
    high: usize,
    stack: Vec<Taken>,
    cache: HashSet<Box<[u64]>, FixedState>,
    /// The heap memory of the entries of the cache.
    cache_bytes: u64,
    /// Scratch space for an entry.
    key: Vec<u64>,
    open_musts: usize,
    failure: Failure,
    /// The state, the rank at which the next operation is looked for, and which of its next states comes next.
    at: (u32, u32, usize),
}

/// Decides `problem`.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn decide(
    problem: &Problem,
    table: &mut Transitions<'_>,
    meter: &mut Meter<'_>,
) -> Result<Answer, CauseKind> {
    let mut search = Textbook::new(problem);
    loop {
        if let Progress::Done(answer) = search.run(table, meter, 1 << 12)? {
            return Ok(answer);
        }
        meter.hold(search.bytes() + table.bytes())?;
    }
}

impl<'p> Textbook<'p> {
    pub(crate) fn new(problem: &'p Problem) -> Self {
        debug_assert!(problem.items.iter().all(|item| item.must == (item.ret != NEVER)));
        debug_assert_eq!(problem.starts, [0], "only breadth first begins in several states");
        let count = problem.items.len() + problem.returns.len();
        let mut events = vec![(0, false); count + 1];
        for (i, item) in problem.items.iter().enumerate() {
            events[item.call as usize + 1] = (i as u32, false);
            if item.ret != NEVER {
                events[item.ret as usize + 1] = (i as u32, true);
            }
        }
        Self {
            problem,
            next: (1..=count as u32 + 1).collect(),
            prev: (0..=count as u32 + 1).map(|rank| rank.saturating_sub(1)).collect(),
            events,
            taken: vec![0; problem.items.len().div_ceil(64)],
            low: 0,
            high: 0,
            stack: Vec::new(),
            cache: HashSet::with_hasher(HASHER),
            cache_bytes: 0,
            key: Vec::new(),
            open_musts: problem.returns.len(),
            failure: Failure::default(),
            at: (0, 1, 0),
        }
    }

    /// The memory use in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let lists = (self.next.capacity() + self.prev.capacity()) * 4 + self.events.capacity() * 8;
        let cache = self.cache.capacity() * 8 / 7 * (size_of::<Box<[u64]>>() + 1);
        (lists + self.taken.capacity() * 8 + self.stack.capacity() * size_of::<Taken>() + cache) as u64
            + self.cache_bytes
    }

    /// Searches for about `fuel` steps.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(crate) fn run(
        &mut self,
        table: &mut Transitions<'_>,
        meter: &mut Meter<'_>,
        fuel: u64,
    ) -> Result<Progress, CauseKind> {
        let (until, mark) = (meter.steps() + fuel, table.bytes());
        let end = self.events.len() as u32;
        while self.open_musts > 0 {
            if meter.steps() >= until || table.has_grown(mark) {
                return Ok(Progress::Paused);
            }
            meter.step(1)?;
            let (state, at, choice) = self.at;
            debug_assert_ne!(at, end, "an operation that must happen has a return in the list");
            let (item, is_return) = self.events[at as usize];
            if is_return {
                self.failure.meet(self.problem, item, state);
                match self.back() {
                    None => return Ok(Progress::Done(Answer::Violated(std::mem::take(&mut self.failure)))),
                    Some(last) => self.at = (last.state, self.call_of(last.item), last.choice + 1),
                }
                continue;
            }
            self.at = match self.candidate(table, state, item, choice) {
                None => (state, self.next[at as usize], 0),
                Some(next) if self.already_seen(next, item) => (state, at, choice + 1),
                Some(next) => {
                    self.take(Taken { item, state, choice });
                    (next, self.next[0], 0)
                }
            };
        }
        let order = self.stack.iter().map(|taken| self.problem.items[taken.item as usize].index).collect();
        Ok(Progress::Done(Answer::Holds(order)))
    }

    fn call_of(&self, item: u32) -> u32 {
        self.problem.items[item as usize].call + 1
    }

    fn has(&self, item: u32) -> bool {
        self.taken[item as usize / 64] >> (item % 64) & 1 == 1
    }

    fn candidate(&self, table: &mut Transitions<'_>, state: u32, item: u32, choice: usize) -> Option<u32> {
        if self.problem.before(item).iter().any(|&(first, _)| !self.has(first)) {
            return None;
        }
        let next: Next = table.next(state, self.problem.items[item as usize].class);
        table.nth(next, choice)
    }

    /// Whether the configuration after `item` took effect and led to `next` was visited before; if not, it is recorded.
    fn already_seen(&mut self, next: u32, item: u32) -> bool {
        let word = item as usize / 64;
        self.taken[word] |= 1 << (item % 64);
        let low = (self.low..).find(|&low| self.taken.get(low) != Some(&u64::MAX)).expect("the words end");
        self.key.clear();
        self.key.push((low as u64) << 32 | u64::from(next));
        self.key.extend_from_slice(&self.taken[low..=word.max(self.high)]);
        self.taken[word] &= !(1 << (item % 64));
        if self.cache.contains(&self.key[..]) {
            return true;
        }
        self.cache.insert(self.key.as_slice().into());
        // With the overhead of the allocator.
        self.cache_bytes += (8 * self.key.len() as u64 + 8).next_multiple_of(16);
        false
    }

    fn take(&mut self, taken: Taken) {
        let item = taken.item;
        self.taken[item as usize / 64] |= 1 << (item % 64);
        while self.taken.get(self.low) == Some(&u64::MAX) {
            self.low += 1;
        }
        self.high = self.high.max(item as usize / 64);
        let Item { call, ret, must, .. } = self.problem.items[item as usize];
        self.unlink(call + 1);
        if ret != NEVER {
            self.unlink(ret + 1);
        }
        self.open_musts -= usize::from(must);
        self.stack.push(taken);
    }

    fn back(&mut self) -> Option<Taken> {
        let taken = self.stack.pop()?;
        let item = taken.item;
        self.taken[item as usize / 64] &= !(1 << (item % 64));
        self.low = self.low.min(item as usize / 64);
        while self.high > 0 && self.taken[self.high] == 0 {
            self.high -= 1;
        }
        let Item { call, ret, must, .. } = self.problem.items[item as usize];
        if ret != NEVER {
            self.relink(ret + 1);
        }
        self.relink(call + 1);
        self.open_musts += usize::from(must);
        Some(taken)
    }

    fn unlink(&mut self, rank: u32) {
        let (prev, next) = (self.prev[rank as usize], self.next[rank as usize]);
        self.next[prev as usize] = next;
        self.prev[next as usize] = prev;
    }

    fn relink(&mut self, rank: u32) {
        let (prev, next) = (self.prev[rank as usize], self.next[rank as usize]);
        self.next[prev as usize] = rank;
        self.prev[next as usize] = rank;
    }
}
