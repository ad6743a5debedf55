//! Stacks in which values repeat: what can happen on top of a value does not depend on what lies below it.
//!
//! A search through the states of a stack grows exponentially with its height. But a valid order is a path through the
//! [`Fronts`] whose pushes and pops are well nested, and such paths are found by tabulation (T. Reps, S. Horwitz and M.
//! Sagiv, "Precise interprocedural dataflow analysis via graph reachability", POPL 1995). A *frame* is a value together
//! with the front after its push. The search visits each pair of a topmost frame and a front once. For each frame it
//! remembers the frames on which it was pushed and the fronts after its pop, and continues with all combinations of these.
//!
//! For m fronts, this takes O(m³) steps at worst, and about O(m) if values seldom stay long.

use super::fronts::{Fronts, START};
use super::queue::{EMPTY, Surplus, is_put};
use crate::budget::Meter;
use crate::intern::HASHER;
use crate::search::problem::{Item, NEVER};
use crate::verdict::CauseKind;
use foldhash::fast::FixedState;
use hashbrown::{HashMap, HashSet};

/// The frame of the empty stack.
const BOTTOM: u32 = 0;

#[derive(Default)]
struct Frame {
    /// The class of its push.
    class: u32,
    /// The frames on which it was pushed.
    below: Vec<u32>,
    /// The fronts after it was popped.
    exits: Vec<u32>,
}

struct Search<'a> {
    surplus: &'a Surplus,
    fronts: Fronts,
    frames: Vec<Frame>,
    /// The frame of a front and a class.
    numbers: HashMap<(u32, u32), u32, FixedState>,
    /// Pairs of a topmost frame and a front.
    visited: HashSet<(u32, u32), FixedState>,
    todo: Vec<(u32, u32)>,
    /// The number of entries in `below` and `exits`.
    links: usize,
}

/// The return that no order can pass, if there is one.
///
/// # Errors
/// The limit that was reached.
pub(super) fn search(items: &[Item], surplus: &Surplus, meter: &mut Meter<'_>) -> Result<Option<u32>, CauseKind> {
    let mut search = Search {
        surplus,
        fronts: Fronts::new(items.iter().copied()),
        frames: vec![Frame::default()],
        numbers: HashMap::with_hasher(HASHER),
        visited: HashSet::with_hasher(HASHER),
        todo: vec![(BOTTOM, START)],
        links: 0,
    };
    let (mut furthest, mut next) = (0, Vec::<(usize, Item)>::new());
    while let Some((top, front)) = search.todo.pop() {
        meter.step(1)?;
        if !search.visited.insert((top, front)) {
            continue;
        }
        furthest = furthest.max(search.fronts.deadline(front));
        if furthest == NEVER {
            return Ok(None);
        }
        // Of equal operations, the one that has to take effect first can be chosen.
        next.clear();
        for (place, item) in search.fronts.next(front).enumerate() {
            if !next.iter().any(|(_, other)| (other.class, other.must) == (item.class, item.must)) {
                next.push((place, item));
            }
        }
        next.iter().rev().for_each(|(place, item)| search.step(top, front, *place, item));
        meter.step(next.len() as u64)?;
        meter.hold(search.bytes())?;
    }
    Ok(Some(furthest))
}

impl Search<'_> {
    /// Lets an operation take effect, if it can.
    fn step(&mut self, top: u32, front: u32, place: usize, item: &Item) {
        if is_put(item.class) {
            let front = self.fronts.after(front, place);
            self.push(top, front, item.class);
        } else if top == BOTTOM && item.class == EMPTY && item.must {
            self.todo.push((BOTTOM, self.fronts.after(front, place)));
        } else if top != BOTTOM && self.surplus.allows(item, self.frames[top as usize].class) {
            let front = self.fronts.after(front, place);
            let frame = &mut self.frames[top as usize];
            frame.exits.push(front);
            self.links += 1;
            self.todo.extend(frame.below.iter().map(|&below| (below, front)));
        }
    }

    fn push(&mut self, below: u32, front: u32, class: u32) {
        let top = *self.numbers.entry((front, class)).or_insert_with(|| {
            self.frames.push(Frame { class, ..Frame::default() });
            self.frames.len() as u32 - 1
        });
        let frame = &mut self.frames[top as usize];
        frame.below.push(below);
        self.links += 1;
        self.todo.push((top, front));
        self.todo.extend(frame.exits.iter().map(|&exit| (below, exit)));
    }

    fn bytes(&self) -> u64 {
        let frames = self.frames.capacity() * size_of::<Frame>() + self.numbers.capacity() * 13 + self.links * 8;
        self.fronts.bytes() + (frames + self.visited.capacity() * 9 + self.todo.capacity() * 8) as u64
    }
}
