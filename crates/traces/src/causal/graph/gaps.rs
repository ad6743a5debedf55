//! Which relations are unknown because spans are missing, in ordinary traces.
//!
//! A span whose parent or linked span is not in the data has a *gap* before it. If a path from `a` to `b` leads through
//! missing spans, the last missing span on it is the parent or linked span of `b` or of a span before `b`, so `b`'s
//! possible past contains a gap. The path can't use a gap in `a`'s certain past, because then `a` would be before
//! itself. So `a` may be before `b` if `b`'s possible past contains a gap that `a`'s certain past does not. This also
//! holds across traces, because a missing span may be linked to any other span.
//!
//! Possible are all edges but those from timestamps: a link may have been given when its span started.

use super::{CausalGraph, EdgeKind, EventId};
use foldhash::{HashSet, HashSetExt};

/// The gaps in the data: spans whose parent or linked span is missing.
pub(crate) struct Gaps<'a> {
    graph: &'a CausalGraph,
    /// By span: whether its parent or a span that it is linked to is missing.
    gap: &'a [bool],
}

impl<'a> Gaps<'a> {
    pub(crate) fn new(graph: &'a CausalGraph) -> Self {
        Self { graph, gap: &graph.incomplete }
    }

    /// A span with a gap through which a path from `a` to `b` may exist.
    pub(crate) fn between(&self, a: EventId, b: EventId) -> Option<usize> {
        let known = self.before(a, EdgeKind::is_certain);
        let gap = self.gaps(&self.before(b, is_possible)).filter(|gap| !known.contains(gap)).min()?;
        Some(self.graph.span_of(EventId(gap)))
    }

    /// By event: whether a path through missing spans may exist from it to `x`. O(events), and O(events after it) for
    /// each gap in the certain past of `x`.
    pub(crate) fn may_precede(&self, x: EventId) -> Vec<bool> {
        let gaps: Vec<u32> = self.gaps(&self.before(x, is_possible)).collect();
        let mut known = vec![0; self.graph.len()];
        for &gap in &gaps {
            let after = closure(vec![gap], |vertex| self.graph.forward.of(vertex), EdgeKind::is_certain);
            after.into_iter().for_each(|event| known[event as usize] += 1);
        }
        known.into_iter().map(|known| known < gaps.len()).collect()
    }

    /// By event: whether a path through missing spans may exist from `x` to it. O(events).
    pub(crate) fn may_follow(&self, x: EventId) -> Vec<bool> {
        let past = self.before(x, EdgeKind::is_certain);
        let starts = (0..self.gap.len()).filter(|&span| self.gap[span]).map(|span| self.graph.start(span).0);
        let elsewhere = starts.filter(|start| !past.contains(start)).collect();
        let mut may = vec![false; self.graph.len()];
        let after = closure(elsewhere, |vertex| self.graph.forward.of(vertex), is_possible);
        after.into_iter().for_each(|event| may[event as usize] = true);
        may
    }

    /// An event and all events from which edges of the given kinds lead to it.
    fn before(&self, event: EventId, kinds: fn(EdgeKind) -> bool) -> HashSet<u32> {
        closure(vec![event.0], |vertex| self.graph.backward.of(vertex), kinds)
    }

    /// Those of the given events that are starts of spans with a gap.
    fn gaps(&self, events: &HashSet<u32>) -> impl Iterator<Item = u32> {
        let starts = |&&event: &&u32| {
            let span = self.graph.event_span[event as usize] as usize;
            self.gap[span] && self.graph.start(span).0 == event
        };
        events.iter().filter(starts).copied()
    }
}

fn is_possible(kind: EdgeKind) -> bool {
    !kind.is_of_clocks()
}

/// The given events and all events that edges of the given kinds reach from them. The kinds must exclude `Local`, so that
/// the edges connect events only.
fn closure<'a>(
    mut todo: Vec<u32>,
    edges: impl Fn(u32) -> &'a [(u32, EdgeKind)],
    kinds: fn(EdgeKind) -> bool,
) -> HashSet<u32> {
    let mut seen = HashSet::new();
    seen.extend(todo.iter().copied());
    while let Some(vertex) = todo.pop() {
        for &(next, kind) in edges(vertex) {
            if kinds(kind) && seen.insert(next) {
                todo.push(next);
            }
        }
    }
    seen
}
