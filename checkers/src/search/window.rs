//! The window of pending operations through which the general engines see a history.
//!
//! Both engines process the *returns* of a history in order. An operation does not need to be linearized before some
//! return requires it (just-in-time linearization, G. Lowe 2017), so an order of operations can be split at each
//! return. A configuration between two returns consists of
//!
//! - a mask over the pending operations: which of them already took effect,
//! - a state,
//! - the number of *crashed* operations used of each class (see [`super::crashed`]).
//!
//! A pending operation has a *slot*, a bit in the mask, from its call to its return. Slots are reused, so the width of
//! a mask depends on the concurrency of the history, not on its length.
//!
//! Three reductions keep the number of configurations small without losing any valid order:
//!
//! - A *pure* operation that is possible takes effect immediately ([`Window::settle`]), because it does not change the
//!   state.
//! - Of the pending operations of one class, the one with the earliest return goes first: in any order in which it does
//!   not, the two can be swapped.
//! - A crashed operation waits while another pending operation of its class exists, for the same reason.
//!
//! The second and third reduction are disabled when some operations have order constraints beyond their ranks
//! ([`Problem::before`]), because then operations of one class cannot always be swapped.

use super::problem::{Item, NEVER, Problem};
use crate::specification::Transitions;
use std::hash::Hash;

/// A set of slots.
pub(crate) trait Mask: Clone + Eq + Hash + AsRef<[u64]> + AsMut<[u64]> {
    fn empty(slots: usize) -> Self;
    fn has(&self, slot: u32) -> bool {
        self.as_ref()[slot as usize / 64] >> (slot % 64) & 1 == 1
    }
    fn set(&mut self, slot: u32) {
        self.as_mut()[slot as usize / 64] |= 1 << (slot % 64);
    }
    fn clear(&mut self, slot: u32) {
        self.as_mut()[slot as usize / 64] &= !(1 << (slot % 64));
    }
    /// The heap memory in bytes of a set for this many slots.
    fn elsewhere(_slots: usize) -> usize {
        0
    }
}

impl<const WORDS: usize> Mask for [u64; WORDS] {
    fn empty(slots: usize) -> Self {
        assert!(slots <= 64 * WORDS, "the mask is wide enough");
        [0; WORDS]
    }
}

impl Mask for Box<[u64]> {
    fn elsewhere(slots: usize) -> usize {
        // Including 16 bytes of allocator overhead.
        8 * slots.div_ceil(64) + 16
    }
    fn empty(slots: usize) -> Self {
        vec![0; slots.div_ceil(64)].into()
    }
}

/// A step that a configuration may take.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Candidate {
    /// A pending operation takes effect.
    Open(u32),
    /// A crashed operation of this class (an index into [`Layout::crashed`]) takes effect.
    Crashed(u32),
}

/// Marks a crashed operation, which has no slot; its class is in the lower bits.
const CRASHED: u32 = 1 << 31;

impl Candidate {
    /// Packs the step into four bytes.
    pub(crate) fn pack(self) -> u32 {
        match self {
            Self::Open(item) => item,
            Self::Crashed(place) => CRASHED | place,
        }
    }

    pub(crate) fn unpack(packed: u32) -> Self {
        match packed {
            open if open & CRASHED == 0 => Self::Open(open),
            crashed => Self::Crashed(crashed & !CRASHED),
        }
    }
}

/// A problem with its slots and classes of crashed operations.
pub(crate) struct Layout<'p> {
    pub(crate) problem: &'p Problem,
    /// For each item its slot, or `CRASHED` and its place in `crashed`.
    slots: Vec<u32>,
    pub(crate) slot_count: usize,
    /// The classes of crashed operations, and the items of each in order of their calls.
    pub(crate) crashed: Vec<(u32, Vec<u32>)>,
    /// For each class its place in `crashed`, if any.
    place_of: Vec<u32>,
    classes: usize,
    /// Those pairs of [`Problem::before`] in which the first item may be left out, sorted by it.
    after: Vec<(u32, u32)>,
}

impl<'p> Layout<'p> {
    pub(crate) fn new(problem: &'p Problem) -> Self {
        let count = problem.items.len();
        let classes = problem.items.iter().map(|item| item.class as usize + 1).max().unwrap_or(0);
        let mut layout = Self {
            problem,
            slots: vec![CRASHED; count],
            slot_count: 0,
            crashed: Vec::new(),
            place_of: Vec::new(),
            classes,
            after: problem.before.iter().copied().filter(|pair| !problem.items[pair.0 as usize].must).collect(),
        };
        layout.after.sort_unstable();
        let mut returns = problem.returns.iter().copied().peekable();
        let mut free: Vec<u32> = Vec::new();
        for (i, item) in problem.items.iter().enumerate() {
            while let Some(gone) = returns.next_if(|&gone| problem.items[gone as usize].ret < item.call) {
                free.push(layout.slots[gone as usize]);
            }
            if item.ret == NEVER && problem.before(i as u32).is_empty() && layout.after(i as u32).is_empty() {
                layout.add_crashed(i as u32, item);
                continue;
            }
            layout.slots[i] = free.pop().unwrap_or_else(|| {
                layout.slot_count += 1;
                layout.slot_count as u32 - 1
            });
        }
        assert!(layout.slot_count <= count, "an operation has at most one slot");
        layout
    }

    fn add_crashed(&mut self, i: u32, item: &Item) {
        debug_assert!(!item.must, "what must happen has a return");
        if self.place_of.is_empty() {
            self.place_of = vec![NEVER; self.classes];
        }
        let place = &mut self.place_of[item.class as usize];
        if *place == NEVER {
            *place = self.crashed.len() as u32;
            self.crashed.push((item.class, Vec::new()));
        }
        self.crashed[*place as usize].1.push(i);
        self.slots[i as usize] = CRASHED | *place;
    }

    /// The items that cannot precede `first`, which may be left out.
    fn after(&self, first: u32) -> &[(u32, u32)] {
        if self.after.is_empty() {
            return &[];
        }
        let start = self.after.partition_point(|pair| pair.0 < first);
        let end = self.after.partition_point(|pair| pair.0 <= first);
        &self.after[start..end]
    }

    pub(crate) fn slot(&self, item: u32) -> u32 {
        self.slots[item as usize]
    }

    /// The place in `crashed` of an item that crashed.
    pub(crate) fn crashed_place(&self, item: usize) -> Option<usize> {
        let slot = self.slots[item];
        (slot & CRASHED != 0).then_some((slot & !CRASHED) as usize)
    }

    pub(crate) fn item(&self, item: u32) -> &'p Item {
        &self.problem.items[item as usize]
    }
}

/// The pending operations just before one return.
pub(crate) struct Window<'l, 'p> {
    pub(crate) layout: &'l Layout<'p>,
    /// Which return comes next, as an index into [`Problem::returns`].
    pub(crate) event: usize,
    /// Pending items that have slots; the one that returns first is last.
    open: Vec<u32>,
    /// The first item that is not called yet, and the first that was not before the last return passed.
    uncalled: usize,
    newest: usize,
    /// How many crashed operations of each class have been called.
    pub(crate) called: Vec<u32>,
    /// For each class and kind, when it was last seen as a candidate.
    seen: Vec<u32>,
    now: u32,
}

impl<'l, 'p> Window<'l, 'p> {
    pub(crate) fn new(layout: &'l Layout<'p>) -> Self {
        let called = vec![0; layout.crashed.len()];
        let mut window = Self {
            layout,
            event: 0,
            open: Vec::new(),
            uncalled: 0,
            newest: 0,
            called,
            seen: vec![0; 2 * layout.classes],
            now: 0,
        };
        window.call();
        window
    }

    /// Whether all returns have been passed.
    pub(crate) fn is_done(&self) -> bool {
        self.event == self.layout.problem.returns.len()
    }

    /// The item that returns next.
    pub(crate) fn returning(&self) -> u32 {
        self.layout.problem.returns[self.event]
    }

    /// The number of pending operations with slots.
    pub(crate) fn width(&self) -> usize {
        self.open.len()
    }

    /// The pending operations with slots, by return.
    pub(crate) fn open(&self) -> impl Iterator<Item = u32> {
        self.open.iter().rev().copied()
    }

    /// The number of items that were called.
    pub(crate) fn called_items(&self) -> usize {
        self.uncalled
    }

    /// The rank of the next return.
    pub(crate) fn rank(&self) -> u32 {
        let returns = &self.layout.problem.returns;
        returns.get(self.event).map_or(NEVER, |&item| self.layout.item(item).ret)
    }

    fn call(&mut self) {
        let rank = self.rank();
        self.newest = self.uncalled;
        while let Some(item) = self.layout.problem.items.get(self.uncalled)
            && item.call < rank
        {
            let i = self.uncalled as u32;
            if let Some(place) = self.layout.crashed_place(self.uncalled) {
                self.called[place] += 1;
            } else {
                let at = self.open.partition_point(|&other| self.layout.item(other).ret > item.ret);
                self.open.insert(at, i);
            }
            self.uncalled += 1;
        }
    }

    /// Advances past the next return.
    pub(crate) fn forward(&mut self) {
        assert!(!self.is_done(), "there is a return to pass");
        let gone = self.open.pop();
        debug_assert_eq!(gone, Some(self.returning()), "the operation that returns first is last in the list");
        self.event += 1;
        self.call();
    }

    /// Goes back to an earlier return.
    pub(crate) fn back_to(&mut self, event: usize) {
        while self.event > event {
            self.event -= 1;
            let rank = self.rank();
            while let Some(i) = self.uncalled.checked_sub(1)
                && self.layout.problem.items[i].call > rank
            {
                self.uncalled = i;
                if let Some(place) = self.layout.crashed_place(i) {
                    self.called[place] -= 1;
                } else {
                    let ret = self.layout.problem.items[i].ret;
                    let at = self.open.partition_point(|&other| self.layout.item(other).ret > ret);
                    let at = (at..).find(|&at| self.open[at] == i as u32).expect("was open");
                    self.open.remove(at);
                }
            }
            self.open.push(self.returning());
        }
    }

    /// Whether the constraints beyond the ranks allow `item` to take effect now. Pure operations do not wait for an
    /// operation that may be left out, and do not exclude it afterwards: this allows too much rather than too little.
    fn is_free<M: Mask>(&self, table: &Transitions<'_>, mask: &M, item: u32) -> bool {
        let layout = self.layout;
        if layout.problem.is_interval_order() {
            return true;
        }
        let (rank, has) = (self.rank(), |other: u32| mask.has(layout.slot(other)));
        let came = |first: u32| !layout.item(first).must || layout.item(first).ret < rank || has(first);
        let went = |then: u32| layout.item(then).call < rank && !table.is_pure(layout.item(then).class) && has(then);
        layout.problem.before(item).iter().all(|pair| came(pair.0))
            && !layout.after(item).iter().any(|pair| went(pair.1))
    }

    /// Applies every pure operation that is possible; calls `taken` with each. If the configuration was settled before
    /// and has `only passed` a return since then, only newly called operations need to be checked.
    pub(crate) fn settle<M: Mask>(
        &self,
        table: &mut Transitions<'_>,
        mask: &mut M,
        state: u32,
        only_passed: bool,
        mut taken: impl FnMut(u32),
    ) {
        let mut happens = |i: u32| {
            let item = self.layout.item(i);
            let can = table.is_pure(item.class)
                && !mask.has(self.layout.slot(i))
                && !table.next(state, item.class).is_none()
                && self.is_free(table, mask, i);
            if can {
                mask.set(self.layout.slot(i));
                taken(i);
            }
            can
        };
        if self.layout.problem.is_interval_order() {
            match only_passed {
                true => (self.newest as u32..self.uncalled as u32).for_each(|i| _ = happens(i)),
                false => self.open.iter().rev().for_each(|&i| _ = happens(i)),
            }
            return;
        }
        // Another operation may have been waiting for this one.
        while self.open.iter().rev().filter(|&&i| happens(i)).count() > 0 {}
    }

    /// Whether the operation that returns next may be skipped.
    pub(crate) fn may_pass(&self) -> bool {
        !self.layout.item(self.returning()).must
    }

    /// Appends the steps that may be worth trying from a settled configuration, the most urgent first. The caller
    /// checks whether the model allows them.
    pub(crate) fn candidates<M: Mask>(
        &mut self,
        table: &Transitions<'_>,
        mask: &M,
        used: impl Fn(u32) -> u32,
        out: &mut Vec<Candidate>,
    ) {
        self.now = self.now.wrapping_add(1);
        if self.now == 0 {
            // Only after billions of configurations.
            self.seen.fill(0);
            self.now = 1;
        }
        let swappable = self.layout.problem.is_interval_order();
        for &i in self.open.iter().rev() {
            let item = self.layout.item(i);
            if mask.has(self.layout.slot(i)) || table.is_pure(item.class) {
                continue;
            }
            let seen = &mut self.seen[2 * item.class as usize + usize::from(item.must)];
            if swappable && *seen == self.now {
                continue;
            }
            *seen = self.now;
            if self.is_free(table, mask, i) {
                out.push(Candidate::Open(i));
            }
        }
        for (place, (class, _)) in self.layout.crashed.iter().enumerate() {
            let open_one = self.seen[2 * *class as usize..][..2].contains(&self.now);
            if !(swappable && open_one) && used(place as u32) < self.called[place] {
                out.push(Candidate::Crashed(place as u32));
            }
        }
    }
}
