//! Conditions on the relatives of a span: `parent(…)`, `ancestor(…)`, `child(…)` and `descendant(…)`.
//!
//! Each is answered for all spans in one pass over the trees, without recursion. A *gap* is a parent that is missing, in a
//! cycle, or one of several spans with the same id. Anything may be above a gap, and the gap may be below any other span of its
//! trace, so an answer that depends on it is unknown.

use crate::calls::Family;
use crate::statistics::sorted;
use crate::store::{SpanStore, StoredSpan};
use foldhash::HashSet;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Relation {
    Parent,
    Ancestor,
    Child,
    Descendant,
}

impl Relation {
    pub(super) const ALL: [(&str, Self); 4] = [
        ("parent", Self::Parent),
        ("ancestor", Self::Ancestor),
        ("child", Self::Child),
        ("descendant", Self::Descendant),
    ];

    pub(super) fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|(known, _)| *known == name).map(|(_, relation)| relation)
    }
}

/// What is directly above a span.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Above {
    Nothing,
    Parent(u32),
    Gap,
}

/// The trees of a store.
pub(super) struct Forest {
    /// By span.
    above: Vec<Above>,
    /// All spans, each after its parent.
    top_down: Vec<u32>,
    /// By span: whether it may have children that are not known to be its own.
    may_have_more: Vec<bool>,
}

impl Forest {
    pub(super) fn new(store: &SpanStore) -> Self {
        let family = Family::new(store);
        let duplicates = family.duplicates.iter().map(|span| store.span(*span as usize));
        let ambiguous: HashSet<_> = duplicates.map(|span| (span.trace(), span.id())).collect();
        let above_of = |span: StoredSpan<'_>| match family.parent(span.index()) {
            _ if span.parent() == 0 => Above::Nothing,
            Some(parent) if !ambiguous.contains(&(span.trace(), span.parent())) => Above::Parent(parent as u32),
            _ => Above::Gap,
        };
        let above: Vec<Above> = store.iter().map(above_of).collect();
        let mut top_down: Vec<u32> =
            (0..store.len() as u32).filter(|span| family.parent(*span as usize).is_none()).collect();
        let mut next = 0;
        while let Some(&span) = top_down.get(next) {
            top_down.extend(family.children(span as usize));
            next += 1;
        }

        let below_gap = store.iter().filter(|span| above[span.index()] == Above::Gap);
        let mut gaps = sorted(below_gap.map(|span| (span.trace(), span.parent())));
        gaps.dedup();
        let mut gaps_by_trace = vec![0; store.traces().len()];
        gaps.iter().for_each(|(trace, _)| gaps_by_trace[*trace] += 1);
        // A gap that is above a span is not also below it, unless the parents form a cycle.
        let mut gaps_above = vec![0; store.len()];
        for span in top_down.iter().map(|span| *span as usize) {
            gaps_above[span] = match above[span] {
                Above::Nothing => 0,
                Above::Parent(parent) => gaps_above[parent as usize],
                Above::Gap => u32::from(family.circular.binary_search(&(span as u32)).is_err()),
            };
        }
        let is_open_ended =
            |span: StoredSpan<'_>| span.end() == 0 || gaps_by_trace[span.trace()] > gaps_above[span.index()];
        Self { may_have_more: store.iter().map(is_open_ended).collect(), above, top_down }
    }

    /// By span: whether one of these relatives meets a condition, given the answer of each span to that condition.
    pub(super) fn answers(&self, relation: Relation, own: &[Option<bool>]) -> Vec<Option<bool>> {
        let is_transitive = matches!(relation, Relation::Ancestor | Relation::Descendant);
        let mut answers: Vec<Option<bool>> = vec![Some(false); own.len()];
        let through = |span: usize, answers: &[Option<bool>]| {
            if is_transitive { or(own[span], answers[span]) } else { own[span] }
        };
        let top_down = self.top_down.iter().map(|span| *span as usize);
        if matches!(relation, Relation::Parent | Relation::Ancestor) {
            for span in top_down {
                answers[span] = match self.above[span] {
                    Above::Nothing => Some(false),
                    Above::Parent(parent) => through(parent as usize, &answers),
                    Above::Gap => None,
                };
            }
            return answers;
        }
        for span in top_down.rev() {
            if self.may_have_more[span] {
                answers[span] = or(answers[span], None);
            }
            if let Above::Parent(parent) = self.above[span] {
                answers[parent as usize] = or(answers[parent as usize], through(span, &answers));
            }
        }
        answers
    }
}

/// Kleene's disjunction: true if one is true, otherwise unknown if one is unknown.
fn or(left: Option<bool>, right: Option<bool>) -> Option<bool> {
    if left == Some(true) || right == Some(true) { Some(true) } else { left.and(right) }
}
