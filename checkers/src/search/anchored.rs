//! Decides a history by a best-first search for a valid order, and refutes it where that search is stuck.
//!
//! After many timeouts, a search cannot exhaust the ways to reach a late return. But some operations show the whole state,
//! such as the read of a counter. Such an *anchor* makes the past irrelevant: what returned before its call is part of the
//! state that it shows, and what ran beside it or crashed may take effect afterwards, or not. Every valid order of the
//! history is, from the anchor on, a valid order of this part. So a violation of the part is one of the history, and its
//! few operations are the counterexample.

use super::best_first::{BestFirst, Cursor, Ended, LOOKAHEAD};
use super::problem::{Item, NEVER, Problem};
use super::window::Layout;
use crate::budget::Meter;
use crate::verdict::CauseKind;

/// An anchor, or none for the initial state, and the items after it.
type AnchoredPart = (Option<u32>, Vec<u32>);

/// The steps without progress after which a violation is suspected, in any case and for each operation.
const PATIENCE: u64 = 1 << 16;
const PATIENCE_PER_OPERATION: u64 = 4;

/// What a search knows about the classes of an object's operations.
pub(crate) trait Rules {
    fn is_pure(&self, class: u32) -> bool;
    /// Whether the output of an operation tells the state after it.
    fn is_anchor(&self, class: u32) -> bool;
    /// Whether changes commute, so that the changes between two anchors are a sum and not a sequence.
    fn commutes(&self) -> bool;
    /// Whether the cursor of the whole history offers all moves. That of a part always does, but may ignore rules.
    fn is_complete(&self) -> bool {
        true
    }
    /// The problem without crashed operations that cannot matter, and with those that are alike in one class.
    fn resolve_timeouts(&self, problem: Problem) -> Problem {
        problem
    }
    fn cursor<'c>(&'c self, layout: &Layout<'_>, start: Start) -> Box<dyn Cursor + 'c>;
}

/// What a cursor searches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Start {
    Whole,
    /// A part, after an anchor of this class or from the initial state.
    Part(Option<u32>),
}

/// A verdict, with indices into the history.
pub(crate) enum Decided {
    Ordered(Vec<u32>),
    /// Operations for which no valid order exists, whatever the others did, and the one to blame.
    Refuted {
        core: Vec<u32>,
        failed: u32,
        reason: Reason,
    },
}

/// What shows a violation.
#[derive(Clone, Copy)]
pub(crate) enum Reason {
    /// No changes make up the difference since this anchor, or since the initial state.
    Gap(Option<u32>),
    /// A few operations after an anchor have no valid order.
    Window,
    /// The search from the beginning ended.
    Exhausted,
}

/// Decides an interval order. `None` if the rules are not complete, and neither an order nor a violation was found.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn decide(rules: &dyn Rules, problem: Problem, meter: &mut Meter<'_>) -> Result<Option<Decided>, CauseKind> {
    let problem = &rules.resolve_timeouts(problem);
    let layout = Layout::new(problem);
    let mut search = BestFirst::new(&layout, rules.cursor(&layout, Start::Whole), true);
    let first = PATIENCE + PATIENCE_PER_OPERATION * problem.items.len() as u64;
    let (mut patience, mut stuck_at) = (first, None);
    loop {
        let is_exhausted = match search.run(meter, patience)? {
            Ended::Ordered(order) => return Ok(Some(Decided::Ordered(order))),
            Ended::Exhausted => true,
            Ended::Stuck => false,
        };
        let event = search.furthest();
        patience = if stuck_at.replace(event) == Some(event) { patience.saturating_mul(2) } else { first };
        let parts = Parts { rules, problem, event, fuel: patience };
        if let Some(refuted) = parts.refute(meter)? {
            return Ok(Some(refuted));
        }
        if is_exhausted {
            let last = &problem.items[problem.returns[event] as usize];
            let seen = problem.items.partition_point(|item| item.call < last.ret) + LOOKAHEAD;
            let core = problem.items.iter().take(seen).filter(|item| item.must).map(|item| item.index).collect();
            return Ok(rules.is_complete().then_some(Decided::Refuted {
                core,
                failed: last.index,
                reason: Reason::Exhausted,
            }));
        }
        if rules.commutes() {
            within(meter, patience, |meter| search.force(meter))?;
        }
    }
}

/// The result of an attempt, if so many steps are enough.
fn within<T>(
    meter: &mut Meter<'_>,
    fuel: u64,
    attempt: impl FnOnce(&mut Meter<'_>) -> Result<T, CauseKind>,
) -> Result<Option<T>, CauseKind> {
    match meter.part(fuel, attempt) {
        Err(CauseKind::Steps) => meter.step(0).map(|()| None),
        result => result.map(Some),
    }
}

/// The parts of a problem around a return that no order has passed.
struct Parts<'a> {
    rules: &'a dyn Rules,
    problem: &'a Problem,
    event: usize,
    /// The steps for each kind of attempt.
    fuel: u64,
}

impl Parts<'_> {
    fn item(&self, item: u32) -> &Item {
        &self.problem.items[item as usize]
    }

    fn refute(&self, meter: &mut Meter<'_>) -> Result<Option<Decided>, CauseKind> {
        if self.rules.commutes()
            && let Some(refuted) = within(meter, 2 * self.fuel, |meter| self.refute_gaps(meter))?.flatten()
        {
            return Ok(Some(refuted));
        }
        let Some((anchor, mut musts)) = within(meter, self.fuel, |meter| self.violated_window(meter))?.flatten() else {
            return Ok(None);
        };
        // The verdict is known, so a limit only leaves a larger counterexample.
        let _ = meter.part(4 * self.fuel, |meter| self.thin_out(anchor, &mut musts, meter));
        Ok(Some(self.refuted(anchor, &musts, Reason::Window)))
    }

    /// Relaxes items as long as a violation remains, first in halves.
    fn thin_out(&self, anchor: Option<u32>, musts: &mut Vec<u32>, meter: &mut Meter<'_>) -> Result<(), CauseKind> {
        let mut chunk = musts.len();
        while chunk > 1 {
            chunk = chunk.div_ceil(2);
            let mut from = 0;
            while from < musts.len() {
                let fewer = [&musts[..from], &musts[musts.len().min(from + chunk)..]].concat();
                match self.is_violated(anchor, &fewer, false, meter)? {
                    true => *musts = fewer,
                    false => from += chunk,
                }
            }
        }
        Ok(())
    }

    fn refuted(&self, anchor: Option<u32>, musts: &[u32], reason: Reason) -> Decided {
        let blame = |item: &&Item| (self.rules.is_anchor(item.class), item.ret);
        let last = musts.iter().map(|&item| self.item(item)).max_by_key(blame).expect("something is violated");
        let core = anchor.iter().chain(musts).map(|&item| self.item(item).index).collect();
        Decided::Refuted { core, failed: last.index, reason }
    }

    /// The anchor that was called last of those that returned before a rank.
    fn anchor_before(&self, rank: u32) -> Option<u32> {
        let called = self.problem.items.partition_point(|item| item.call < rank) as u32;
        (0..called).rfind(|&item| self.item(item).ret < rank && self.rules.is_anchor(self.item(item).class))
    }

    /// The items that were called after an anchor had returned, and that returned before a rank.
    fn between(&self, anchor: Option<u32>, rank: u32) -> impl Iterator<Item = u32> {
        let items = &self.problem.items;
        let first = anchor.map_or(0, |anchor| items.partition_point(|item| item.call < self.item(anchor).ret));
        let end = items.partition_point(|item| item.call < rank);
        (first as u32..end as u32).filter(move |&item| self.item(item).ret < rank)
    }

    /// Looks for two anchors in a row whose difference no changes make up. One of them is pending at the return, or upcoming.
    fn refute_gaps(&self, meter: &mut Meter<'_>) -> Result<Option<Decided>, CauseKind> {
        let now = self.item(self.problem.returns[self.event]).ret;
        let seen = self.problem.items.partition_point(|item| item.call < now) + LOOKAHEAD;
        let later = self.problem.returns[self.event..].iter().copied();
        let anchors = later.filter(|&item| self.rules.is_anchor(self.item(item).class));
        for suspect in anchors.clone().filter(|&item| (item as usize) < seen) {
            let next = anchors.clone().find(|&next| self.item(next).call > self.item(suspect).ret);
            let gaps = [(self.anchor_before(self.item(suspect).call), Some(suspect)), (Some(suspect), next)];
            for (first, second) in gaps {
                let Some(second) = second else { continue };
                let changes = self.between(first, self.item(second).call);
                let is_change = |&item: &u32| !self.rules.is_pure(self.item(item).class);
                let musts: Vec<u32> = changes.filter(is_change).chain([second]).collect();
                if within(meter, self.fuel / 2, |meter| self.is_violated(first, &musts, true, meter))? == Some(true) {
                    let reason = Reason::Gap(first.map(|first| self.item(first).index));
                    return Ok(Some(self.refuted(first, &musts, reason)));
                }
            }
        }
        Ok(None)
    }

    /// The smallest window around the return that is violated.
    fn violated_window(&self, meter: &mut Meter<'_>) -> Result<Option<AnchoredPart>, CauseKind> {
        let returns = &self.problem.returns;
        let mut radius = 0;
        loop {
            let (first, last) = (self.event.saturating_sub(radius), (self.event + radius).min(returns.len() - 1));
            let anchor = self.anchor_before(self.item(returns[first]).call.min(self.item(returns[self.event]).call));
            let musts: Vec<u32> = self.between(anchor, self.item(returns[last]).ret + 1).collect();
            if self.is_violated(anchor, &musts, false, meter)? {
                return Ok(Some((anchor, musts)));
            }
            if first == 0 && last == returns.len() - 1 {
                return Ok(None);
            }
            radius = (2 * radius).max(4);
        }
    }

    /// Whether no valid order after an anchor has some items, in ascending order. In a `gap`, the others are taken for
    /// crashed, so that one sum decides.
    fn is_violated(
        &self,
        anchor: Option<u32>,
        musts: &[u32],
        gap: bool,
        meter: &mut Meter<'_>,
    ) -> Result<bool, CauseKind> {
        meter.step(self.problem.items.len() as u64 / 16)?;
        let begin = anchor.map_or(0, |anchor| self.item(anchor).call);
        let end = musts.iter().map(|&item| self.item(item).ret).max().unwrap_or(0);
        let part = self.problem.select(|at, item| {
            if item.ret < begin || item.call > end || Some(at) == anchor {
                return None;
            }
            let optional = Item { must: false, ret: if gap { NEVER } else { item.ret }, ..*item };
            match musts.binary_search(&at) {
                Ok(_) => Some(*item),
                Err(_) => (!self.rules.is_pure(item.class)).then_some(optional),
            }
        });
        let part = self.rules.resolve_timeouts(part);
        let layout = Layout::new(&part);
        let cursor = self.rules.cursor(&layout, Start::Part(anchor.map(|anchor| self.item(anchor).class)));
        Ok(matches!(BestFirst::new(&layout, cursor, false).run(meter, u64::MAX)?, Ended::Exhausted))
    }
}
