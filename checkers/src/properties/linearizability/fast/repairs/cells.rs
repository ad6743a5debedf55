//! The rules of repair for registers, keys with appends, and sets, which are one register for each element.
//!
//! An operation fails if the last writer of a cell left a wrong value. In a valid order, either the operation comes before
//! that writer, or a right writer comes between them. None is between them now, so it is one that has to move before the
//! operation, or after the wrong writer. These are the pairs of the clause; subsets of writes are never tried.

use super::super::versions::{INITIAL, Use, Versions};
use crate::history::{History, Numbers};
use crate::models::{KeyModels, Model, Set, SetOp};
use crate::order::PackedLists;
use crate::search::problem::{Item, NEVER, Problem};
use crate::search::repair::{Clause, Order, Pair, Rules};
use std::any::Any;

/// The values of an element's cell.
const ABSENT: u32 = INITIAL;
const PRESENT: u32 = 1;

pub(super) enum Effect {
    One {
        cell: u32,
        used: Use,
    },
    /// A read of a whole set: the cells of its elements, in ascending order.
    Members(Vec<u32>),
}

/// What the operations of an object do.
pub(super) struct Effects {
    /// By operation.
    effects: Vec<Effect>,
    cells: usize,
    /// By cell, and once more at the end: the number of values of the cells before it.
    offsets: Vec<u32>,
    has_appends: bool,
}

impl Effects {
    pub(super) fn of_register(Versions { uses, values, has_appends }: Versions) -> Self {
        let effects = uses.into_iter().map(|used| Effect::One { cell: 0, used }).collect();
        Self { effects, cells: 1, offsets: vec![0, values as u32], has_appends }
    }

    /// A cell for each of several `objects`, whose operations are those at `indices`.
    pub(super) fn of_registers(
        model: &dyn Any,
        history: &History,
        indices: &[u32],
        objects: &[&[u32]],
    ) -> Option<Self> {
        let effects = indices.iter().map(|_| Effect::One { cell: 0, used: Use::Idle }).collect();
        let mut all = Self { effects, cells: objects.len(), offsets: vec![0], has_appends: false };
        for (cell, object) in (0..).zip(objects) {
            let model =
                model.downcast_ref::<KeyModels>().map_or(model, |keys| keys.of_operations(history, object).as_any());
            let Versions { uses, values, has_appends } = Versions::of(model, history, object)?;
            for (index, used) in object.iter().zip(uses) {
                all.effects[indices.binary_search(index).ok()?] = Effect::One { cell, used };
            }
            all.offsets.push(all.offsets[cell as usize] + values as u32);
            all.has_appends |= has_appends;
        }
        Some(all)
    }

    pub(super) fn of_set(set: &Set, history: &History, indices: &[u32]) -> Option<Self> {
        let mut cells = Numbers::with_capacity(indices.len());
        let change = |old, new, has_changed| match has_changed {
            None => Use::Write(new),
            Some(true) => Use::Swap { old, new },
            Some(false) => Use::Read(new),
        };

        let mut effects = Vec::with_capacity(indices.len());
        for &index in indices {
            let mut one = |element, used| Effect::One { cell: cells.of(element), used };
            effects.push(match set.parse_recorded(history, index).ok()? {
                SetOp::Add(element, has_changed) => one(element, change(ABSENT, PRESENT, has_changed)),
                SetOp::Remove(element, has_changed) => one(element, change(PRESENT, ABSENT, has_changed)),
                SetOp::Contains(element, Some(is_in)) => one(element, Use::Read(is_in.into())),
                SetOp::Contains(_, None) | SetOp::Read(None) => Effect::One { cell: 0, used: Use::Idle },
                SetOp::Read(Some(elements)) => {
                    let mut members: Vec<u32> = elements.into_iter().map(|element| cells.of(element)).collect();
                    members.sort_unstable();
                    members.is_sorted_by(|a, b| a < b).then_some(Effect::Members(members))?
                }
            });
        }
        let offsets = (0..=cells.len() as u32).map(|cell| 2 * cell).collect();
        Some(Self { effects, cells: cells.len(), offsets, has_appends: false })
    }

    /// What the operation at a position leaves in a cell.
    pub(super) fn written(&self, position: u32) -> Option<Content> {
        let Effect::One { cell, used } = self.effects[position as usize] else { return None };
        Some(Content { cell, value: used.writes()? })
    }

    fn row(&self, content: Content) -> u32 {
        self.offsets[content.cell as usize] + content.value
    }
}

#[derive(Clone, Copy)]
pub(super) struct Content {
    cell: u32,
    value: u32,
}

/// What an operation has to find in a cell, or must not find.
#[derive(Clone, Copy)]
struct Need {
    content: Content,
    is_equal: bool,
}

impl Need {
    fn accepts(self, value: u32) -> bool {
        (value == self.content.value) == self.is_equal
    }
}

#[derive(Clone, Copy, Default)]
struct Writer {
    item: u32,
    call: u32,
    /// The latest return of the writers up to this one.
    reach: u32,
}

/// Rows of writers, in the order of their calls.
struct Writers {
    returned: PackedLists<Writer>,
    timed_out: PackedLists<Writer>,
}

impl Writers {
    fn new(items: &[Item], rows: usize, row: &dyn Fn(&Item) -> Option<u32>) -> Self {
        let [returned, timed_out] = [true, false].map(|must| {
            let chosen = (0..).zip(items).filter(|(_, it)| it.must == must);
            let pairs = chosen.filter_map(|(item, it)| Some((row(it)?, Writer { item, call: it.call, reach: it.ret })));
            let mut lists = PackedLists::grouped(rows, pairs);
            lists.each_mut(|list| {
                (1..list.len()).for_each(|at| list[at].reach = list[at].reach.max(list[at - 1].reach));
            });
            lists
        });
        Self { returned, timed_out }
    }

    /// At least those of a row that can take effect between two ranks.
    fn between(&self, row: u32, from: u32, to: u32) -> impl Iterator<Item = u32> {
        [&self.returned, &self.timed_out].into_iter().flat_map(move |lists| {
            let list = lists.get(row);
            let called = &list[..list.partition_point(|writer| writer.call < to)];
            called.iter().rev().take_while(move |writer| writer.reach > from).map(|writer| writer.item)
        })
    }
}

#[derive(Clone, Copy)]
struct Version {
    writer: u32,
    value: u32,
}

pub(super) struct Cells<'p> {
    items: &'p [Item],
    effects: &'p Effects,
    by_content: Writers,
    by_cell: Writers,
    /// By cell: what was written so far.
    versions: Vec<Vec<Version>>,
    /// By item: whether it need not have taken effect. It then needs nothing, and each reader may see it or not. That
    /// allows more than any choice of such items does, so a violation remains one.
    is_relaxed: Vec<bool>,
}

impl<'p> Cells<'p> {
    /// The classes of the problem are positions in `effects`.
    pub(super) fn new(problem: &'p Problem, effects: &'p Effects) -> Self {
        let items = &problem.items[..];
        let written = |item: &Item| effects.written(item.class);
        Self {
            items,
            effects,
            by_content: Writers::new(items, effects.offsets[effects.cells] as usize, &|it| {
                Some(effects.row(written(it)?))
            }),
            by_cell: Writers::new(items, effects.cells, &|it| Some(written(it)?.cell)),
            versions: vec![Vec::new(); effects.cells],
            is_relaxed: vec![false; items.len()],
        }
    }

    /// Relaxes all other items.
    pub(super) fn only(mut self, core: &[u32]) -> Self {
        self.is_relaxed.fill(true);
        core.iter().for_each(|&item| self.is_relaxed[item as usize] = false);
        self
    }

    /// Whether an order that has been replayed stays valid if exactly those relaxed items take effect that others saw.
    pub(super) fn is_realizable(&mut self, order: &[u32]) -> bool {
        for &item in order.iter().rev() {
            self.undo(item);
            let seen: Vec<u32> = self.needs(item).filter_map(|need| Some(self.found(need)?.writer)).collect();
            seen.into_iter().for_each(|writer| self.is_relaxed[writer as usize] = false);
        }

        // What an append needs depends on reads, which may be relaxed.
        !self.effects.has_appends
            && order.iter().all(|&item| self.is_relaxed[item as usize] || self.apply(item, &mut 0))
    }

    /// For the appends among some items, reads that show which text they extended.
    pub(super) fn witnesses(&self, core: &[u32]) -> Vec<u32> {
        if !self.effects.has_appends {
            return Vec::new();
        }

        let source = |item: u32| {
            let Effect::One { cell, used } = *self.effect(item) else { return None };
            self.by_content.between(self.effects.row(Content { cell, value: used.reads()? }), 0, NEVER).next()
        };
        let mut witnesses = vec![None; self.items.len()];
        let candidates = core.iter().copied().chain(0..self.items.len() as u32);
        for read in candidates.filter(|&item| self.written(item).is_none()) {
            let mut next = source(read);
            while let Some(writer) = next.filter(|&writer| witnesses[writer as usize].is_none()) {
                witnesses[writer as usize] = Some(read);
                next = source(writer);
            }
        }
        core.iter().filter_map(|&item| witnesses[item as usize]).collect()
    }

    fn effect(&self, item: u32) -> &'p Effect {
        &self.effects.effects[self.items[item as usize].class as usize]
    }

    fn written(&self, item: u32) -> Option<Content> {
        self.effects.written(self.items[item as usize].class)
    }

    /// The version that decides whether a need is met; `None` is the initial one.
    fn found(&self, need: Need) -> Option<&Version> {
        let mut versions = self.versions[need.content.cell as usize].iter().rev();
        versions.find(|version| !self.is_relaxed[version.writer as usize] || need.accepts(version.value))
    }

    fn needs(&self, item: u32) -> impl Iterator<Item = Need> {
        let need = |cell, value, is_equal| Need { content: Content { cell, value }, is_equal };
        let (single, members) = match *self.effect(item) {
            _ if self.is_relaxed[item as usize] => (None, None),
            Effect::One { cell, used: Use::Refused(value) } => (Some(need(cell, value, false)), None),
            Effect::One { cell, used } => (used.reads().map(|value| need(cell, value, true)), None),
            Effect::Members(ref members) => (None, Some(&members[..])),
        };

        let cells = 0..members.map_or(0, |_| self.effects.cells as u32);
        let mut members = members.unwrap_or_default().iter().copied().peekable();
        let of_all = cells.map(move |cell| need(cell, members.next_if_eq(&cell).is_some().into(), true));
        single.into_iter().chain(of_all)
    }

    fn unmet(&self, item: u32) -> impl Iterator<Item = Need> {
        self.needs(item).filter(|need| !need.accepts(self.found(*need).map_or(INITIAL, |version| version.value)))
    }

    fn explain_need(&self, item: u32, need: Need, deadline: u32, order: &Order<'_>, clause: &mut Clause) {
        let (writers, row) = match need.is_equal {
            true => (&self.by_content, self.effects.row(need.content)),
            false => (&self.by_cell, need.content.cell),
        };
        let is_right = |&writer: &u32| writer != item && self.written(writer).is_some_and(|it| need.accepts(it.value));
        let right = |from: u32| writers.between(row, from, deadline).filter(is_right);
        let is_later = |writer: u32| order.place(writer) > order.place(item);

        // If the value has not been there yet, it does not matter which one is.
        let is_overwritten = need.accepts(INITIAL) || !right(0).all(is_later);
        let wrong = self.found(need).filter(|_| is_overwritten).map(|version| version.writer);
        clause.core.push(item);
        clause.core.extend(wrong);
        clause.pairs.extend(wrong.map(|wrong| Pair { first: item, then: wrong }));

        let from = wrong.map_or(0, |wrong| self.items[wrong as usize].call);
        for writer in right(from).filter(|&writer| self.items[writer as usize].ret > from) {
            clause.pairs.push(match wrong {
                Some(wrong) if !is_later(writer) => Pair { first: wrong, then: writer },
                _ => Pair { first: writer, then: item },
            });
        }
    }
}

impl Rules for Cells<'_> {
    fn apply(&mut self, item: u32, work: &mut u64) -> bool {
        if let Effect::Members(_) = self.effect(item) {
            *work += self.effects.cells as u64;
        }
        if self.unmet(item).next().is_some() {
            return false;
        }

        if let Some(Content { cell, value }) = self.written(item) {
            self.versions[cell as usize].push(Version { writer: item, value });
        }
        true
    }

    fn undo(&mut self, item: u32) {
        if let Some(content) = self.written(item) {
            self.versions[content.cell as usize].pop();
        }
    }

    fn explain(&self, item: u32, deadline: u32, order: &Order<'_>, clause: &mut Clause) {
        let mut needs = self.unmet(item);
        self.explain_need(item, needs.next().expect("the item has failed"), deadline, order, clause);

        // The shortest clause leaves the least to guess.
        for need in needs {
            let mut other = Clause::default();
            self.explain_need(item, need, deadline, order, &mut other);
            if other.pairs.len() < clause.pairs.len() {
                *clause = other;
            }
        }
    }
}
