//! A short depth-first attempt to find a valid order of a problem with relaxed operations.
//!
//! Many trials of [`super::minimise`] relax an operation that the violation needs, and then have very many valid orders.
//! Breadth first visits them all, and [`super::depth`] knows neither relaxed operations nor several initial states.
//!
//! The steps are those of [`super::frontier`], so a path to the end is a valid order. A failed attempt proves nothing.

use super::crashed::{Seen, UsedSets};
use super::problem::Problem;
use super::window::{Candidate, Layout, Mask, Window};
use crate::budget::Meter;
use crate::specification::Transitions;
use crate::verdict::CauseKind;

/// An attempt visits at most so many configurations for each operation.
const VISITS_PER_ITEM: usize = 4;

#[derive(Clone, Copy)]
struct Configuration {
    /// The return that comes next.
    event: usize,
    state: u32,
    /// The crashed operations that took effect.
    used: u32,
    /// The pending operations that took effect.
    mask: [u64; 1],
}

/// Whether a valid order is found at once.
///
/// # Errors
/// The limit that was reached.
pub(super) fn finds_order(
    problem: &Problem,
    table: &mut Transitions<'_>,
    meter: &mut Meter<'_>,
) -> Result<bool, CauseKind> {
    let layout = Layout::new(problem);
    if layout.slot_count > 64 {
        return Ok(false);
    }

    let start = |&state: &u32| Configuration { event: 0, state, used: 0, mask: [0] };
    let mut dive = Dive {
        window: Window::new(&layout),
        stack: problem.starts.iter().map(start).collect(),
        seen: Seen::new(),
        used: UsedSets::new(),
        candidates: Vec::new(),
    };
    let mark = table.bytes();
    for _ in 0..VISITS_PER_ITEM * problem.items.len() {
        let Some(next) = dive.stack.pop().filter(|_| !table.has_grown(mark)) else { break };
        if next.event == problem.returns.len() {
            return Ok(true);
        }
        dive.visit(next, table);
        meter.step(1 + dive.window.width() as u64 / 4)?;
    }
    Ok(false)
}

struct Dive<'l, 'p> {
    window: Window<'l, 'p>,
    stack: Vec<Configuration>,
    seen: Seen<[u64; 1]>,
    used: UsedSets,
    candidates: Vec<Candidate>,
}

impl Dive<'_, '_> {
    /// Pushes the successors of a configuration, the most promising last.
    fn visit(&mut self, mut here: Configuration, table: &mut Transitions<'_>) {
        if here.event > self.window.event {
            self.window.forward();
        } else {
            self.window.back_to(here.event);
        }
        self.window.settle(table, &mut here.mask, here.state, false, |_| {});

        let slot = self.window.layout.slot(self.window.returning());
        let mut past = Configuration { event: here.event + 1, ..here };
        past.mask.clear(slot);
        if here.mask.has(slot) {
            self.stack.push(past);
        } else if self.seen.insert(&self.used, here.event as u32, &here.mask, here.state, here.used) {
            self.push_steps(here, table);
            if self.window.may_pass() {
                self.stack.push(past);
            }
        }
    }

    fn push_steps(&mut self, here: Configuration, table: &mut Transitions<'_>) {
        let layout = self.window.layout;
        self.candidates.clear();
        self.window.candidates(table, &here.mask, |place| self.used.count(here.used, place), &mut self.candidates);

        for &candidate in self.candidates.iter().rev() {
            let class = match candidate {
                Candidate::Open(item) => layout.item(item).class,
                Candidate::Crashed(place) => layout.crashed[place as usize].0,
            };
            let states = table.next(here.state, class);
            for state in (0..).map_while(|choice| table.nth(states, choice)) {
                let mut next = Configuration { state, ..here };
                match candidate {
                    Candidate::Open(item) => next.mask.set(layout.slot(item)),
                    Candidate::Crashed(place) => next.used = self.used.add(here.used, place),
                }
                self.stack.push(next);
            }
        }
    }
}
