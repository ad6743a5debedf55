//! Derives orders that need no decision, for a search that makes little progress (C. Tan et al., *Cobra*, OSDI 2020).
//!
//! If a transaction read a write, another write of the key that comes after that write also comes after the read, and one
//! that comes before the read also comes before that write. "Comes after" means a path here. Paths are computed to one
//! *strip* of writers at a time, as bits, and only from a window of points near it: so memory is linear, and so is time
//! while the window is small.

use super::arrange::{Arrangement, Region, Stop};
use super::constraints::{Constraint, Source};
use super::points::VISIT_STEPS;
use super::solver::Before;
use crate::budget::Meter;
use crate::order::{Direction, PackedLists};

const WORDS: usize = 4;
/// A bit for each writer of a strip.
type Writers = [u64; WORDS];

/// The two points of a writer.
const COMMIT: usize = 0;
const START: usize = 1;

/// If a point has a path to the commit of a writer of `key`, then `from` is before that writer's `target`. Backward, all
/// paths and orders are reversed.
#[derive(Clone, Copy)]
struct Implication {
    key: u32,
    from: u32,
    target: usize,
    /// The writers that it does not apply to.
    except: [u32; 2],
}

/// An edge, and the ends of the path that it follows from.
type Derived = (Before, Before);

/// The points in the order of one direction.
struct Sweep<'a> {
    direction: Direction,
    /// By point.
    implications: &'a PackedLists<Implication>,
    order: &'a [u32],
    /// By point: its place in `order`.
    places: Vec<usize>,
    /// The place at which the window begins, and from there on for each: the commits and starts that it has a path to.
    first: usize,
    reached: Vec<[Writers; 2]>,
    /// By key: who writes it in the strip.
    writers: Vec<Writers>,
}

impl Sweep<'_> {
    /// None outside the window.
    fn reached(&self, point: u32) -> Option<&[Writers; 2]> {
        self.reached.get(self.places[point as usize].wrapping_sub(self.first))
    }

    fn directed(&self, first: u32, second: u32) -> Before {
        if self.direction == Direction::Forward { (first, second) } else { (second, first) }
    }
}

impl Arrangement<'_, '_> {
    /// Adds such orders for the writers in a region until no more follow. The window grows with each `turn`.
    pub(super) fn prune(&mut self, region: Region, turn: u32, meter: &mut Meter<'_>) -> Result<(), Stop> {
        let width = (self.constraints.writes.len() / 4).clamp(2, 64 * WORDS);
        let window = (4 * width) << (2 * turn).min(20);
        let implications = self.implications();
        loop {
            let before = self.solver.derived();
            // Edges against the order move points, so they wait for the end of a round; the long ones even wait until all
            // else is known, since they probably close a cycle then.
            let mut against: [Vec<Derived>; 2] = Default::default();
            let mut order: Vec<u32> = self.solver.dag.order.nodes().collect();
            meter.step(order.len() as u64)?;
            for (direction, implications) in [Direction::Forward, Direction::Backward].into_iter().zip(&implications) {
                let mut places = vec![0; order.len()];
                order.iter().enumerate().for_each(|(place, &point)| places[point as usize] = place);
                let writers = vec![[0; WORDS]; self.transactions.keys.len()];
                let mut sweep =
                    Sweep { direction, implications, order: &order, places, first: 0, reached: Vec::new(), writers };
                let writer = |&point: &u32| {
                    let transaction = self.points.transaction(point)?;
                    (point == self.points.commit(transaction) && !self.writes_of.get(transaction).is_empty())
                        .then_some(transaction)
                };
                let is_inside = |point: &&u32| (region.first..=region.last).contains(&self.label(**point));
                let all: Vec<u32> = order.iter().filter(is_inside).filter_map(writer).collect();
                for strip in all.chunks(width).rev() {
                    meter.step(self.reach(&mut sweep, strip, window))?;
                    for derived @ ((from, to), _) in self.conclude(&mut sweep, strip) {
                        let is_long = sweep.places[from as usize].abs_diff(sweep.places[to as usize]) > window;
                        match self.solver.dag.is_before(from, to) {
                            true => self.derive(derived, meter)?,
                            false => against[usize::from(is_long)].push(derived),
                        }
                    }
                }
                order.reverse();
            }
            let [short, long] = against;
            short.into_iter().try_for_each(|derived| self.derive(derived, meter))?;
            if self.solver.derived() == before {
                long.into_iter().try_for_each(|derived| self.derive(derived, meter))?;
            }
            if self.solver.derived() == before {
                return Ok(());
            }
        }
    }

    fn derive(&mut self, (edge, path): Derived, meter: &mut Meter<'_>) -> Result<(), Stop> {
        self.solver.derive(edge, path)?;
        meter.step(VISIT_STEPS * (4 + std::mem::take(&mut self.solver.dag.work)))?;
        Ok(meter.hold(self.bytes())?)
    }

    /// Forward and backward, by the point whose paths they are about.
    fn implications(&self) -> [PackedLists<Implication>; 2] {
        let (mut forward, mut backward) = (Vec::new(), Vec::new());
        for constraint in &self.constraints.all {
            match *constraint {
                Constraint::Read { reader, key, source: Source::Write(write) } => {
                    let writer = self.write(write).writer;
                    let except = [reader, writer];
                    forward.push((writer, Implication { key, from: reader, target: COMMIT, except }));
                    backward.push((reader, Implication { key, from: writer, target: COMMIT, except }));
                }
                Constraint::Exclusive(write) => {
                    let (key, writer) = (self.write(write).key, self.write(write).writer);
                    let from = self.points.commit(writer);
                    forward.push((writer, Implication { key, from, target: START, except: [writer; 2] }));
                }
                _ => {}
            }
        }
        [forward, backward].map(|pairs| PackedLists::of_pairs(self.points.known.len(), &pairs))
    }

    fn point(&self, writer: u32, which: usize) -> u32 {
        if which == COMMIT { self.points.commit(writer) } else { writer }
    }

    /// Computes the paths from the window before a strip into it. Returns the steps that this took.
    fn reach(&self, sweep: &mut Sweep<'_>, strip: &[u32], window: usize) -> u64 {
        let [first, last] = [0, strip.len() - 1].map(|at| sweep.places[self.points.commit(strip[at]) as usize]);
        sweep.first = first.saturating_sub(window);
        sweep.reached.clear();
        sweep.reached.resize(last + 1 - sweep.first, [[0; WORDS]; 2]);
        for (bit, &writer) in strip.iter().enumerate() {
            for which in [COMMIT, START] {
                let place = sweep.places[self.point(writer, which) as usize].wrapping_sub(sweep.first);
                if let Some(reached) = sweep.reached.get_mut(place) {
                    reached[which][bit / 64] |= 1 << (bit % 64);
                }
            }
        }
        let mut steps = 0;
        for at in (0..sweep.reached.len()).rev() {
            let mut all = sweep.reached[at];
            for next in self.solver.dag.neighbors(sweep.order[sweep.first + at], sweep.direction) {
                steps += 1;
                if let Some(more) = sweep.reached(next) {
                    all.as_flattened_mut().iter_mut().zip(more.as_flattened()).for_each(|(own, more)| *own |= more);
                }
            }
            sweep.reached[at] = all;
        }
        steps + 2 * sweep.reached.len() as u64
    }

    /// The new edges that follow from these paths.
    fn conclude(&self, sweep: &mut Sweep<'_>, strip: &[u32]) -> Vec<Derived> {
        let keys = |writer: u32| self.writes_of.get(writer).iter().map(|&write| self.write(write).key as usize);
        for (bit, &writer) in strip.iter().enumerate() {
            keys(writer).for_each(|key| sweep.writers[key][bit / 64] |= 1 << (bit % 64));
        }
        let mut found = Vec::new();
        for (&point, reached) in sweep.order[sweep.first..].iter().zip(&sweep.reached) {
            for &Implication { key, from, target, except } in sweep.implications.get(point) {
                let known = |point: u32| sweep.reached(point).map_or([0; WORDS], |reached| reached[target]);
                let mut covered = known(from);
                for word in 0..WORDS {
                    let mut left = reached[COMMIT][word] & sweep.writers[key as usize][word];
                    while left & !covered[word] != 0 {
                        let bit = (left & !covered[word]).trailing_zeros() as usize;
                        left &= !(1 << bit);
                        let writer = strip[64 * word + bit];
                        let to = self.point(writer, target);
                        // Outside the window, an edge that fits the order may be known already.
                        let is_new = sweep.places[from as usize] > sweep.places[to as usize]
                            || sweep.reached(from).and(sweep.reached(to)).is_some();
                        if is_new && !except.contains(&writer) {
                            found.push((sweep.directed(from, to), sweep.directed(point, self.points.commit(writer))));
                            covered.iter_mut().zip(known(to)).for_each(|(covered, more)| *covered |= more);
                        }
                    }
                }
            }
        }
        strip.iter().flat_map(|&writer| keys(writer)).for_each(|key| sweep.writers[key] = [0; WORDS]);
        found
    }
}
