//! The sets of operations that can have taken effect together, whatever the object is.
//!
//! Such a set contains everything that returned before one of its members was called. It is given by its *front*: the
//! operations that can come next. With k concurrent operations, there are at most 2^k fronts at each return. They are
//! numbered as they are met, so that a search stores and compares four bytes.

use crate::intern::HASHER;
use crate::search::problem::{Item, NEVER};
use foldhash::fast::FixedState;
use hashbrown::{HashMap, HashTable};
use std::hash::BuildHasher;
use std::ops::Range;

/// The front before all operations.
pub(super) const START: u32 = 0;

struct Front {
    /// How many items were called before the deadline.
    called: u32,
    /// Those of them that have not taken effect, as a range of [`Fronts::open`], in order of their returns.
    open: Range<u32>,
}

pub(super) struct Fronts {
    /// In order of their calls.
    items: Vec<Item>,
    fronts: Vec<Front>,
    open: Vec<u32>,
    numbers: HashTable<u32>,
    /// The front after a front and a place in it.
    steps: HashMap<(u32, u32), u32, FixedState>,
}

impl Fronts {
    /// The fronts of some items, which are in order of their calls.
    pub(super) fn new(items: impl Iterator<Item = Item>) -> Self {
        let (numbers, steps) = (HashTable::new(), HashMap::with_hasher(HASHER));
        let mut fronts = Self { items: items.collect(), fronts: Vec::new(), open: Vec::new(), numbers, steps };
        fronts.finish(0, 0);
        fronts
    }

    /// The operations that can come next, in order of their returns.
    pub(super) fn next(&self, front: u32) -> impl DoubleEndedIterator<Item = Item> + ExactSizeIterator + Clone {
        slice(&self.open, &self.fronts[front as usize].open).iter().map(|&item| self.items[item as usize])
    }

    /// The earliest return of an operation that has not taken effect; [`NEVER`] if none has to.
    pub(super) fn deadline(&self, front: u32) -> u32 {
        self.next(front).next().map_or(NEVER, |item| item.ret)
    }

    /// The front after the operation at this place of [`Self::next`] has taken effect.
    pub(super) fn after(&mut self, front: u32, place: usize) -> u32 {
        if let Some(&known) = self.steps.get(&(front, place as u32)) {
            return known;
        }
        let Front { called, ref open } = self.fronts[front as usize];
        let start = self.open.len();
        self.open.extend_from_within(open.start as usize..open.end as usize);
        self.open.remove(start + place);
        let next = self.finish(called, start);
        self.steps.insert((front, place as u32), next);
        next
    }

    /// Numbers the front at the end of `open`, after adding what was called before its deadline.
    fn finish(&mut self, mut called: u32, start: usize) -> u32 {
        let Self { items, fronts, open, numbers, .. } = self;
        let ret = |item: &u32| items[*item as usize].ret;
        while let Some(item) = items.get(called as usize)
            && item.call < open.get(start).map_or(NEVER, ret)
        {
            let place = open[start..].partition_point(|other| ret(other) <= item.ret);
            open.insert(start + place, called);
            called += 1;
        }
        let key = |number: &u32| (fronts[*number as usize].called, slice(open, &fronts[*number as usize].open));
        let own = (called, &open[start..]);
        let hash = HASHER.hash_one(own);
        if let Some(&known) = numbers.find(hash, |number| key(number) == own) {
            open.truncate(start);
            return known;
        }
        let number = fronts.len() as u32;
        numbers.insert_unique(hash, number, |number| HASHER.hash_one(key(number)));
        fronts.push(Front { called, open: start as u32..open.len() as u32 });
        number
    }

    /// The memory use in bytes.
    pub(super) fn bytes(&self) -> u64 {
        let fronts = self.fronts.capacity() * size_of::<Front>() + self.numbers.capacity() * 5;
        (fronts + self.open.capacity() * 4 + self.steps.capacity() * 13) as u64
    }
}

fn slice<'a>(open: &'a [u32], range: &Range<u32>) -> &'a [u32] {
    &open[range.start as usize..range.end as usize]
}
