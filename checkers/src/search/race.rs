//! The general engine: alternates between three searches.
//!
//! None of them is always better. Depth first finds a valid order quickly if one exists, and is not slowed down by
//! crashed operations that are not needed. Breadth first refutes quickly and uses little memory. The textbook search
//! ([`super::wgl`]) is better at collections in which values repeat. They alternate after a number of steps, never
//! by time, so that every run on a history gives the same result by the same engine. Depth first starts with enough
//! steps to reach the end of an easy history. If it cannot get past some return, that return is checked separately
//! ([`super::cut`]): most violations can be proven from the few operations before them, at very little cost.

use super::cut;
use super::depth::Depth;
use super::frontier::Frontier;
use super::given;
use super::problem::Problem;
use super::wgl::{self, Textbook};
use super::window::{Layout, Mask};
use super::{Answer, Engine, Failure, Progress, Rival, Stopped};
use crate::budget::Meter;
use crate::specification::Transitions;
use crate::verdict::CauseKind;

pub(crate) const DEPTH: &str = "depth-first";
pub(crate) const FRONTIER: &str = "frontier";
pub(crate) const TEXTBOOK: &str = "wgl";
const GIVEN: &str = "model";

/// Depth first stops when it uses this much memory, and much more than one straight walk through all operations needs;
/// breadth first, which holds only one layer, continues.
const DEPTH_BYTES: u64 = 512 << 20;
const WALK_BYTES: u64 = 256;

/// The approximate number of candidates that depth first keeps; it seldom backtracks further.
const CANDIDATES: usize = 1024;

/// After this many steps without progress, depth first reports the return at which it is stuck.
const PATIENCE: u64 = 1 << 11;

/// The number of steps for an attempt to prove a violation from the few operations before it.
const CUT_FUEL: u64 = 1 << 16;

/// Decides `problem`, and returns the name of the engine that decided.
///
/// # Errors
/// The limit that was reached, and how many returns breadth first had passed.
pub(crate) fn decide(
    problem: &Problem,
    table: &mut Transitions<'_>,
    meter: &mut Meter<'_>,
    engine: Engine,
) -> Result<(Answer, &'static str), Stopped> {
    decide_beside(problem, table, meter, engine, &mut |_| false)
}

/// The same in turns with another search.
pub(crate) fn decide_beside(
    problem: &Problem,
    table: &mut Transitions<'_>,
    meter: &mut Meter<'_>,
    engine: Engine,
    rival: Rival<'_>,
) -> Result<(Answer, &'static str), Stopped> {
    if !table.findings().is_empty() {
        return given::answer(problem, table).map(|answer| (answer, GIVEN)).ok_or((CauseKind::Timeout, 0));
    }
    if engine == Engine::Reference {
        return wgl::decide(problem, table, meter).map(|answer| (answer, TEXTBOOK)).map_err(|kind| (kind, 0));
    }
    let layout = Layout::new(problem);
    match layout.slot_count {
        0..=64 => race::<[u64; 1]>(&layout, table, meter, engine, rival),
        65..=128 => race::<[u64; 2]>(&layout, table, meter, engine, rival),
        _ => race::<Box<[u64]>>(&layout, table, meter, engine, rival),
    }
}

/// The separate check of the return at which depth first is stuck.
struct Look {
    item: Option<u32>,
    fuel: u64,
}

impl Look {
    /// Checks the same return again only with more steps, so that these checks take a bounded share of the total.
    fn at(
        &mut self,
        item: u32,
        problem: &Problem,
        table: &mut Transitions<'_>,
        meter: &mut Meter<'_>,
    ) -> Result<Option<Failure>, CauseKind> {
        if self.item != Some(item) {
            *self = Self { item: Some(item), fuel: CUT_FUEL };
        } else if meter.steps() > 32 * self.fuel {
            self.fuel *= 4;
        } else {
            return Ok(None);
        }
        cut::refute(problem, table, meter, item, self.fuel)
    }
}

fn race<M: Mask>(
    layout: &Layout<'_>,
    table: &mut Transitions<'_>,
    meter: &mut Meter<'_>,
    engine: Engine,
    rival: Rival<'_>,
) -> Result<(Answer, &'static str), Stopped> {
    let kept = if engine == Engine::Impatient { 4 } else { CANDIDATES };
    let mut searches = Searches {
        depth: (engine != Engine::Frontier).then(|| Depth::<M>::new(layout, kept)),
        textbook: None,
        frontier: None,
    };
    let result = searches.alternate(layout, table, meter, engine, rival);
    if result.is_err() {
        // What a search held when it was stopped is part of the report.
        let _ = meter.hold(searches.bytes() + table.bytes());
    }
    result
}

struct Searches<'l, 'p, M> {
    depth: Option<Depth<'l, 'p, M>>,
    textbook: Option<Textbook<'p>>,
    frontier: Option<Frontier<'l, 'p, M>>,
}

impl<'l, 'p, M: Mask> Searches<'l, 'p, M> {
    /// The memory use in bytes.
    fn bytes(&self) -> u64 {
        self.depth.as_ref().map_or(0, Depth::bytes)
            + self.textbook.as_ref().map_or(0, Textbook::bytes)
            + self.frontier.as_ref().map_or(0, Frontier::bytes)
    }

    fn alternate(
        &mut self,
        layout: &'l Layout<'p>,
        table: &mut Transitions<'_>,
        meter: &mut Meter<'_>,
        engine: Engine,
        rival: Rival<'_>,
    ) -> Result<(Answer, &'static str), Stopped> {
        let mut fuel = 4 * layout.problem.items.len() as u64 + 256;
        let mut look = Look { item: None, fuel: CUT_FUEL };
        let all = matches!(engine, Engine::Auto | Engine::Impatient);
        let mut patience = PATIENCE;
        // Either search that keeps all it has visited.
        let most = DEPTH_BYTES.max(WALK_BYTES * layout.problem.items.len() as u64);
        if engine == Engine::Impatient {
            (patience, fuel) = (0, 8);
            self.textbook = Some(Textbook::new(layout.problem));
        }
        loop {
            let passed = self.frontier.as_ref().map_or(0, Frontier::event);
            if let Some(search) = &mut self.depth {
                if let Progress::Done(answer) =
                    search.run(table, meter, fuel, patience).map_err(|kind| (kind, passed))?
                {
                    return Ok((answer, DEPTH));
                }
                if all
                    && let Some(item) = search.stuck_at()
                    && let Some(failure) = look.at(item, layout.problem, table, meter).map_err(|kind| (kind, passed))?
                {
                    return Ok((Answer::Violated(failure), FRONTIER));
                }
                if engine == Engine::Auto && std::mem::replace(&mut patience, u64::MAX / 2) == PATIENCE {
                    self.textbook = Some(Textbook::new(layout.problem));
                    continue;
                }
                if all && search.bytes() > most {
                    self.depth = None;
                }
            }
            if let Some(search) = &mut self.textbook {
                if let Progress::Done(answer) = search.run(table, meter, fuel).map_err(|kind| (kind, passed))? {
                    return Ok((answer, TEXTBOOK));
                }
                if search.bytes() > most {
                    self.textbook = None;
                }
            }
            if engine != Engine::DepthFirst {
                let search = self.frontier.get_or_insert_with(|| Frontier::new(layout));
                let progress = search.run(table, meter, fuel).map_err(|kind| (kind, passed))?;
                if let Progress::Done(answer) = progress {
                    return Ok((answer, FRONTIER));
                }
            }
            if let Err(kind) = meter.hold(self.bytes() + table.bytes()) {
                // One search may have enough memory where all together do not.
                if self.textbook.take().is_none() && (self.depth.take().is_none() || !all) {
                    return Err((kind, passed));
                }
            }
            if rival(meter.steps()) {
                return Err((CauseKind::Cancelled, passed));
            }
            fuel = (fuel + fuel / 2).min(1 << 16);
        }
    }
}
