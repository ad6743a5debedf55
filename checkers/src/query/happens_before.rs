//! Checks a history by the causal order of its operations instead of their times, so that no clock matters.
//!
//! Properties are checked on intervals, but few partial orders are orders of intervals. So the history gets intervals
//! that contain the causal order, and a few orders more: if the property holds with these, it holds. A counterexample
//! is real if all orders between its operations are causal; then the history is checked once more, with orders that are
//! causal without exception. Otherwise, the next intervals lack one of the orders that are not.

use super::clocks::explained;
use super::{Prepared, Query, QueryError};
use crate::history::{History, OPEN};
use crate::key_verdicts::{Keys, Withheld};
use crate::order::Digraph;
use crate::properties::{self, TimeUse};
use crate::verdict::{Cause, CauseKind, Counterexample, Outcome, Verdict};

/// A causal order (L. Lamport 1978) in which operations are called and return.
#[derive(Clone, Debug)]
pub struct HappensBefore {
    nodes: usize,
    edges: Vec<(u32, u32)>,
    /// By operation.
    ends: Vec<(u32, Option<u32>)>,
    /// See [`HappensBefore::with_unordered`].
    unordered: Option<String>,
}

/// The maximum number of intervals to try; fewer in long histories, whose checks take longer.
const TRIALS: usize = 64;

/// The maximum number of operations to check in all of these trials together, except for the first few.
const WORK: usize = 1 << 22;

/// A counterexample with more operations has too many pairs.
const MOST: usize = 64;

impl HappensBefore {
    /// An order of numbered events. `edges` lead from one event to a later one and have no cycle; `ends` has the events
    /// of the call and the return of each operation, failed ones last.
    pub fn new(events: usize, edges: Vec<(u32, u32)>, ends: Vec<(u32, Option<u32>)>) -> Self {
        Self { nodes: events, edges, ends, unordered: None }
    }

    /// Names a process whose own order is unknown, because several clocks measured its operations. Properties that are
    /// about the order of each process, such as sequential consistency, can't be judged then.
    #[must_use]
    pub fn with_unordered(self, process: Option<String>) -> Self {
        Self { unordered: process, ..self }
    }

    /// The outcome, or unknown if the order of a process is.
    fn unless_unordered(&self, outcome: Outcome) -> Outcome {
        let Some(process) = &self.unordered else { return outcome };
        let detail = format!("the operations of {process} have times of several clocks, so their order is unknown");
        outcome.withholding(Keys::All, Withheld::Both, &detail)
    }

    /// The edges, and one from the call of each operation to its return.
    fn pairs(&self) -> impl Iterator<Item = (u32, u32)> {
        let within = self.ends.iter().filter_map(|&(call, ret)| Some((call, ret?))).filter(|(call, ret)| call != ret);
        self.edges.iter().copied().chain(within)
    }

    fn graph(&self, more: &[(u32, u32)]) -> Digraph {
        Digraph::of_pairs(self.nodes, self.pairs().chain(more.iter().copied()))
    }

    /// The shortest intervals that contain the order and these additional edges; `None` if they contradict each other.
    fn intervals(&self, more: &[(u32, u32)]) -> Option<Vec<(i64, i64)>> {
        let graph = self.graph(more);
        let order = graph.topological(1);
        if order.len() < self.nodes {
            return None;
        }
        let mut earliest = vec![0i64; self.nodes];
        for &node in &order {
            for (next, _) in graph.next(node, 1) {
                earliest[next as usize] = earliest[next as usize].max(earliest[node as usize] + 1);
            }
        }
        // An operation may take effect until the next call that depends on its return.
        let mut is_call = vec![false; self.nodes];
        self.ends.iter().for_each(|(call, _)| is_call[*call as usize] = true);
        let mut latest = vec![OPEN - 1; self.nodes];
        for &node in order.iter().rev() {
            let until = graph.next(node, 1).map(|(next, _)| match is_call[next as usize] {
                true => earliest[next as usize] - 1,
                false => latest[next as usize],
            });
            latest[node as usize] = until.min().unwrap_or(OPEN - 1);
        }
        let interval = |&(call, ret): &(u32, Option<u32>)| {
            let call = earliest[call as usize];
            (call, ret.map_or(OPEN, |ret| latest[ret as usize].max(call)))
        };
        Some(self.ends.iter().map(interval).collect())
    }

    /// Intervals whose orders are all causal. They keep the orders between some operations, which `intervals` has too, and
    /// many of those between these and the others.
    fn certain(&self, kept: &[u32], intervals: &[(i64, i64)]) -> Vec<(i64, i64)> {
        // The events of these operations in the order of the intervals.
        let ends = kept.iter().flat_map(|&op| {
            let ((call, ret), (start, end)) = (self.ends[op as usize], intervals[op as usize]);
            [Some((start, false, call)), ret.map(|ret| (end, true, ret))]
        });
        let mut events: Vec<(i64, bool, u32)> = ends.flatten().collect();
        events.sort_unstable();
        let (forward, backward) =
            (self.graph(&[]), Digraph::of_pairs(self.nodes, self.pairs().map(|(from, to)| (to, from))));
        let after: Vec<Vec<bool>> = events.iter().map(|event| forward.reachable(event.2)).collect();
        let before: Vec<Vec<bool>> = events.iter().map(|event| backward.reachable(event.2)).collect();
        let count = events.len() as i64;
        let interval = |(op, &(call, ret)): (u32, &(u32, Option<u32>))| {
            if kept.contains(&op) {
                let place =
                    |event: u32| events.iter().position(|other| other.2 == event).map_or(0, |at| 2 * at as i64 + 1);
                return (place(call), ret.map_or(OPEN, place));
            }
            // It was called after all events up to here, and returned before all events from there on.
            let first = after.iter().take_while(|after| after[call as usize]).count() as i64;
            let last = ret.map(|ret| before.iter().rev().take_while(|before| before[ret as usize]).count() as i64);
            (2 * first, last.map_or(OPEN, |last| (2 * (count - last)).max(2 * first)))
        };
        (0..).zip(&self.ends).map(interval).collect()
    }

    /// Pairs of a counterexample that are ordered in these intervals, but not causally: the event of the second one's call
    /// and that of the first one's return, for the smallest gaps first.
    fn doubtful(&self, example: &Counterexample, intervals: &[(i64, i64)]) -> Vec<(u32, u32)> {
        let graph = self.graph(&[]);
        let mut found = Vec::new();
        for &first in &example.operations {
            let (Some(ret), (_, end)) = (self.ends[first as usize].1, intervals[first as usize]) else { continue };
            let reached = graph.reachable(ret);
            for &second in example.operations.iter().filter(|&&second| second != first) {
                let (call, (start, _)) = (self.ends[second as usize].0, intervals[second as usize]);
                if end < start && !reached[call as usize] {
                    found.push((start - end, (call, ret)));
                }
            }
        }
        found.sort_unstable();
        found.into_iter().map(|(_, pair)| pair).collect()
    }
}

impl Prepared<'_> {
    /// Checks the history against a property by a causal order instead of times.
    ///
    /// # Errors
    /// [`QueryError::UnknownProperty`].
    pub fn check_in_order(&self, property: &str, order: &HappensBefore) -> Result<Outcome, QueryError> {
        let time = properties::find(property).map_or(TimeUse::None, |entry| entry.time);
        if time == TimeUse::None {
            return Ok(order.unless_unordered(self.check(property)?));
        }
        let again = |history: &History| {
            let query = Query { model: Some(self.model()), ..self.query.clone() };
            self.again(history, &query).and_then(|prepared| prepared.check(property)).ok()
        };
        let left = (WORK / self.history.len().max(1)).clamp(4, TRIALS);
        let mut search = Search { history: self.history, order, left, undecided: None };
        if time == TimeUse::Order
            && let Some(found) = search.follow(&mut Vec::new(), &again)
        {
            // Without the order of a process, too much is allowed: a violation is real, but the property may not hold.
            return Ok(if found.is_violated() { found } else { order.unless_unordered(found) });
        }
        let (kind, detail) = match &search.undecided {
            Some(_) => (
                CauseKind::Unsupported,
                "it is violated in all orders that were tried, but these contain more than the causal order",
            ),
            None if time == TimeUse::Duration => {
                (CauseKind::Unsupported, "the property depends on how much time passed, not only on an order")
            }
            None => (CauseKind::MissingData, "the causal order has a cycle: an operation would precede itself"),
        };
        let cause = Cause { kind, detail: detail.to_owned() };
        let outcome = search.undecided.map_or_else(|| self.check(property), Ok)?;
        Ok(outcome.revised(|verdicts| verdicts.withhold(Keys::All, Withheld::Both, cause)))
    }
}

struct Search<'a> {
    history: &'a History,
    order: &'a HappensBefore,
    left: usize,
    /// The last result that decides nothing.
    undecided: Option<Outcome>,
}

impl Search<'_> {
    /// A verdict that is right for the causal order, if one is found. `more` are edges that exclude orders.
    fn follow(&mut self, more: &mut Vec<(u32, u32)>, check: &dyn Fn(&History) -> Option<Outcome>) -> Option<Outcome> {
        self.left = self.left.checked_sub(1)?;
        let intervals = self.order.intervals(more)?;
        let outcome = check(&self.history.with_times(&intervals))?;
        let examples = match &outcome.verdict {
            Verdict::Holds(_) => return Some(outcome),
            Verdict::Violated(examples) => examples.clone(),
            Verdict::Unknown(_) => Vec::new(),
        };
        self.undecided = Some(outcome);
        let mut first = Vec::new();
        let mut choices = Vec::new();
        for example in examples.iter().filter(|example| example.operations.len() <= MOST) {
            let doubtful = self.order.doubtful(example, &intervals);
            let Some(&nearest) = doubtful.first() else {
                let certain = self.order.certain(&example.operations, &intervals);
                let outcome = check(&self.history.with_times(&certain)).filter(Outcome::is_violated);
                let text = "the order of operations is the causal order, and not that of their times";
                return outcome.map(|outcome| explained(outcome, text));
            };
            first.push(nearest);
            choices.extend(doubtful);
        }
        let each = choices.iter().map(std::slice::from_ref);
        for pairs in std::iter::once(&first[..]).filter(|first| first.len() > 1).chain(each) {
            let known = more.len();
            more.extend_from_slice(pairs);
            let found = self.follow(more, check);
            more.truncate(known);
            if found.is_some() {
                return found;
            }
        }
        None
    }
}
