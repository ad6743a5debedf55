//! Conditions on the relatives of a span: `parent(…)`, `ancestor(…)`, `child(…)` and `descendant(…)`.
//!
//! Each is answered for all spans in one pass over the trees, without recursion. A *gap* is a parent that is missing, in a
//! cycle, or one of several spans with the same id. Anything may be above a gap, and the gap may be below any other span of its
//! trace, so an answer that depends on it is unknown.
//!
//! Ancestors and descendants also follow the link of a job to its message. A batch does not say which of its spans work for which
//! message, so a match on the other side of its links is only possible.

use crate::calls::Family;
use crate::store::{SpanStore, StoredSpan};
use causet_report::statistics::sorted;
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

/// A span, and one that it hangs below in its request.
struct Edge {
    below: usize,
    above: usize,
    /// Whether `below` is a batch, and `above` has sent one of its messages.
    is_shared: bool,
}

/// The requests of a store that has links.
struct Requests {
    /// From the top down.
    edges: Vec<Edge>,
    /// The jobs whose sender is not known.
    cut_off: Vec<usize>,
    /// By trace: whether it has lost a span that sent a message.
    lacks_sender: Vec<bool>,
}

impl Requests {
    fn new(store: &SpanStore, family: &Family, parents: &[Above]) -> Option<Self> {
        let (jobs, forest) = (family.continuations(store)?, family.forest(store));
        let mut found =
            Self { edges: Vec::new(), cut_off: Vec::new(), lacks_sender: vec![false; store.traces().len()] };
        for below in forest.top_down() {
            let tree = forest.trees()[forest.tree_of(below)];
            let is_cut_off = forest.has_unknown_sender(family, store.span(below));
            if is_cut_off {
                found.cut_off.push(below);
            }

            for &above in forest.above(below) {
                let is_sender = jobs.senders(below as u32).binary_search(&above).is_ok();
                if is_sender || parents[below] != Above::Gap {
                    let is_shared = is_sender && tree.is_batch() && tree.root as usize == below;
                    found.edges.push(Edge { below, above: above as usize, is_shared });
                }
                let sender = store.span(above as usize);
                found.lacks_sender[sender.trace()] |= is_cut_off && sender.parent() == 0;
            }
        }
        Some(found)
    }
}

/// The trees of a store.
pub(super) struct Forest {
    /// By span.
    above: Vec<Above>,
    /// All spans, each after its parent.
    top_down: Vec<u32>,
    /// By span: whether it may have children that are not known to be its own.
    may_have_more: Vec<bool>,
    requests: Option<Requests>,
    /// The batches that are children of one of their senders.
    shared_children: HashSet<usize>,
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

        let requests = Requests::new(store, &family, &above);
        let shared = requests.iter().flat_map(|requests| &requests.edges).filter(|edge| edge.is_shared);
        let shared_children = shared.filter(|edge| family.parent(edge.below) == Some(edge.above));
        let shared_children = shared_children.map(|edge| edge.below).collect();

        let is_open_ended = |span: StoredSpan<'_>| {
            span.end() == 0
                || gaps_by_trace[span.trace()] > gaps_above[span.index()]
                || requests.as_ref().is_some_and(|requests| requests.lacks_sender[span.trace()])
        };
        Self { may_have_more: store.iter().map(is_open_ended).collect(), above, top_down, requests, shared_children }
    }

    /// By span: whether one of these relatives meets a condition, given the answer of each span to that condition.
    pub(super) fn answers(&self, relation: Relation, own: &[Option<bool>]) -> Vec<Option<bool>> {
        // The parent of a job may be a receive, which is no part of its request. So neither pass can replace the other.
        match (&self.requests, relation) {
            (Some(requests), Relation::Ancestor) => {
                let in_trace = self.in_traces(relation, own);
                either(&in_trace, &Self::ancestors_in_requests(requests, &either(own, &in_trace)))
            }
            (Some(requests), Relation::Descendant) => {
                let in_request = self.descendants_in_requests(requests, own);
                either(&in_request, &self.in_traces(relation, &either(own, &in_request)))
            }
            _ => self.in_traces(relation, own),
        }
    }

    fn ancestors_in_requests(requests: &Requests, own: &[Option<bool>]) -> Vec<Option<bool>> {
        let mut answers = vec![Some(false); own.len()];
        for &job in &requests.cut_off {
            answers[job] = None;
        }
        for &Edge { below, above, is_shared } in &requests.edges {
            let found = or(own[above], answers[above]);
            answers[below] = or(answers[below], if is_shared { possibly(found) } else { found });
        }
        answers
    }

    fn descendants_in_requests(&self, requests: &Requests, own: &[Option<bool>]) -> Vec<Option<bool>> {
        let mut answers = Vec::from_iter(self.may_have_more.iter().map(|has_more| (!has_more).then_some(false)));
        for &Edge { below, above, is_shared } in requests.edges.iter().rev() {
            // The span of a batch itself works for all its messages.
            let further = if is_shared { possibly(answers[below]) } else { answers[below] };
            answers[above] = or(answers[above], or(own[below], further));
        }
        answers
    }

    /// The same without links.
    fn in_traces(&self, relation: Relation, own: &[Option<bool>]) -> Vec<Option<bool>> {
        let is_transitive = matches!(relation, Relation::Ancestor | Relation::Descendant);
        let mut answers: Vec<Option<bool>> = vec![Some(false); own.len()];
        let through = |span: usize, answers: &[Option<bool>]| {
            if is_transitive { or(own[span], answers[span]) } else { own[span] }
        };
        let is_shared = |span: usize| is_transitive && self.shared_children.contains(&span);
        let top_down = self.top_down.iter().map(|span| *span as usize);
        if matches!(relation, Relation::Parent | Relation::Ancestor) {
            for span in top_down {
                answers[span] = match self.above[span] {
                    Above::Nothing => Some(false),
                    Above::Parent(_) if is_shared(span) => Some(false),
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
            if let Above::Parent(parent) = self.above[span]
                && !is_shared(span)
            {
                answers[parent as usize] = or(answers[parent as usize], through(span, &answers));
            }
        }
        answers
    }
}

/// By span: [`or`].
fn either(left: &[Option<bool>], right: &[Option<bool>]) -> Vec<Option<bool>> {
    left.iter().zip(right).map(|(left, right)| or(*left, *right)).collect()
}

/// The answer for a span that may not be a relative after all.
fn possibly(answer: Option<bool>) -> Option<bool> {
    answer.filter(|is_true| !is_true)
}

/// Kleene's disjunction: true if one is true, otherwise unknown if one is unknown.
fn or(left: Option<bool>, right: Option<bool>) -> Option<bool> {
    if left == Some(true) || right == Some(true) { Some(true) } else { left.and(right) }
}
