//! The rules of repair for queues and stacks in which each value is inserted once.
//!
//! A removal fails if another value is in its way. In a valid order, that value has left before, or it is inserted where it
//! is no obstacle: after the removal, or behind the removal's own value. These are the pairs of the clause.
//!
//! A removal that timed out may have taken any *leftover*, a value that no removal returned. At first none did. If that is
//! refuted, the earliest such removal gets a leftover of the core. This is a guess that is never revised, so a refutation
//! that involves a leftover proves nothing.

use super::super::queue::{EMPTY, is_pending_removal, is_put};
use crate::search::problem::{Item, Problem};
use crate::search::repair::{Clause, Order, Pair, Rules};
use std::collections::VecDeque;

pub(super) struct Collection<'p> {
    items: &'p [Item],
    is_stack: bool,
    /// By item: the removal of what it inserted, or the insertion of what it removed.
    partners: Vec<Option<u32>>,
    /// The removals that timed out and have no value yet, the earliest one last.
    spare: Vec<u32>,
    /// The insertions whose values are present, beginning with the next to leave.
    present: VecDeque<u32>,
}

impl<'p> Collection<'p> {
    /// `None` if a value is inserted or removed twice, or only removed.
    pub(super) fn new(problem: &'p Problem, values: usize, is_stack: bool) -> Option<Self> {
        let items = &problem.items[..];
        let mut by_class = vec![None; 2 * values];
        for (at, item) in (0..).zip(items).filter(|(_, item)| item.class != EMPTY) {
            by_class[item.class as usize].replace(at).is_none().then_some(())?;
        }
        by_class.chunks(2).all(|life| life[0].is_some()).then_some(())?;

        let partner = |item: &Item| if item.class == EMPTY { None } else { by_class[item.class as usize ^ 1] };
        let spare = (0..items.len() as u32).rev().filter(|&at| is_pending_removal(&items[at as usize])).collect();
        Some(Self { items, is_stack, partners: items.iter().map(partner).collect(), spare, present: VecDeque::new() })
    }

    /// Lets a removal that timed out take a leftover among some items, if there are both.
    pub(super) fn give_away(&mut self, core: &[u32]) -> Option<()> {
        let leftovers = core.iter().filter(|&&item| self.inserts(item) && self.partners[item as usize].is_none());
        let leftover = *leftovers.min_by_key(|&&item| self.items[item as usize].ret)?;
        let removal = self.spare.pop()?;
        self.partners[leftover as usize] = Some(removal);
        self.partners[removal as usize] = Some(leftover);
        Some(())
    }

    /// Whether the refutation of some items holds whatever the removals that timed out have taken.
    pub(super) fn is_certain(&self, core: &[u32]) -> bool {
        let is_returned = |item: u32| self.partners[item as usize].is_some_and(|it| self.items[it as usize].must);
        !self.items.iter().any(is_pending_removal) || core.iter().all(|&item| !self.inserts(item) || is_returned(item))
    }

    fn inserts(&self, item: u32) -> bool {
        is_put(self.items[item as usize].class)
    }
}

impl Rules for Collection<'_> {
    fn apply(&mut self, item: u32, _: &mut u64) -> bool {
        match self.inserts(item) {
            true if self.is_stack => self.present.push_front(item),
            true => self.present.push_back(item),
            false if self.present.front().copied() == self.partners[item as usize] => drop(self.present.pop_front()),
            false => return false,
        }
        true
    }

    fn undo(&mut self, item: u32) {
        match self.inserts(item) {
            true if self.is_stack => drop(self.present.pop_front()),
            true => drop(self.present.pop_back()),
            false => self.partners[item as usize].into_iter().for_each(|own| self.present.push_front(own)),
        }
    }

    fn explain(&self, item: u32, deadline: u32, order: &Order<'_>, clause: &mut Clause) {
        let own = self.partners[item as usize];
        clause.core.push(item);
        clause.core.extend(own);
        if let Some(own) = own.filter(|&own| order.place(own) > order.place(item)) {
            return clause.pairs.push(Pair { first: own, then: item });
        }

        let other = *self.present.front().expect("a value is in the way");
        let removal = self.partners[other as usize];
        clause.core.push(other);
        clause.core.extend(removal);

        let in_time = removal.filter(|&removal| self.items[removal as usize].call < deadline);
        clause.pairs.extend(in_time.map(|removal| Pair { first: removal, then: item }));
        let too_late = Pair { first: item, then: other };
        match own {
            None => clause.pairs.push(too_late),
            Some(own) if self.is_stack => clause.pairs.extend([too_late, Pair { first: other, then: own }]),
            Some(own) => clause.pairs.push(Pair { first: own, then: other }),
        }
    }
}
