//! What a group of whole traces shows about an expectation. Evidence of several groups merges, so that traces need not be in
//! memory together.

use super::claims::{self, Claim};
use super::keyed::{KeyedRule, Sightings};
use super::measure::{self, limit_of};
use super::requests::serving_trees;
use super::seen::Seen;
use super::subject::{Observed, arguments};
use super::tally::Count;
use causet_traces::calls::undecided::Undecided;
use causet_traces::calls::{Sampling, TreeOrigin};
use causet_traces::conditions::syntax::{Node, NodeKind, SyntaxError};
use causet_traces::conditions::{
    Names, concerns_outcome, concerns_relatives, concerns_versions, condition, doubt_about_versions,
};
use causet_traces::store::SpanKind;
use std::collections::BTreeMap;

#[derive(Default)]
pub struct Evidence {
    pub(super) facts: Facts,
    /// By the position of a metric or a claim in the expression.
    pub(super) leaves: BTreeMap<usize, Leaf>,
}

/// What does not depend on the expectation.
#[derive(Default)]
pub(super) struct Facts {
    pub spans: usize,
    pub has_open_spans: bool,
    pub has_undecided: bool,
    /// Whether a trace serves a call or a message. Then the others may be background work.
    pub has_requests: bool,
    pub max_weight: f64,
    pub has_messages: bool,
    pub has_summaries: bool,
    /// Whether a job, or a part of a trace with several requests, may belong to any request.
    pub has_stray_jobs: bool,
    has_links: bool,
    has_strays: bool,
    has_batches: bool,
    has_unrecorded_senders: bool,
}

impl Facts {
    /// Whether strays may belong to other requests. A missing span can only have been the job of another trace if there are links.
    pub(super) fn counts_strays(&self) -> bool {
        self.has_stray_jobs || self.has_strays && self.has_links
    }

    pub(super) fn doubt_about_summaries(&self) -> Option<&'static str> {
        self.has_summaries.then_some("a summary has replaced several spans, and lacks their times and attributes")
    }

    pub(super) fn doubt_about_sampling(&self) -> Option<&'static str> {
        (self.max_weight > 1.0).then_some("some of them stand for further ones")
    }

    /// Why the request of some job is not known, if so.
    pub(super) fn doubt_about_jobs(&self) -> Option<&'static str> {
        if self.counts_strays() {
            Some("a job has lost the link to its message, and may belong to any request")
        } else if self.has_batches {
            Some("a batch does not show which of its steps is for which message")
        } else if self.has_unrecorded_senders {
            Some("the request that sent a job is not in the input")
        } else {
            None
        }
    }
}

/// About one metric or claim.
pub(super) struct Leaf {
    pub shown: Shown,
    /// The number of missing spans; `None` if incomplete traces are accepted as they are.
    pub missing: Option<usize>,
    /// The spans that matter and whose outcome is undecided.
    pub unsure: (Undecided, Count),
    /// Why a condition has no answer for a span that follows another version of the conventions, if so.
    pub other_version: Option<String>,
    /// The spans for which a condition on relatives has no answer.
    pub unrelated: Count,
    /// If incomplete traces are accepted although that may fake an answer: the same without accepting them.
    pub strict: Option<Box<Leaf>>,
}

pub(super) enum Shown {
    Metric(Seen),
    Claim(Claim),
    Keyed(Box<Sightings>),
}

impl Evidence {
    pub(super) fn of(expression: &Node, subject: &Observed<'_>) -> Result<Self, SyntaxError> {
        let store = subject.store;
        let (sampling, trees) = (Sampling::new(store), subject.forest().trees());
        let facts = Facts {
            spans: store.len(),
            has_open_spans: store.iter().any(|span| !span.is_timed()),
            has_undecided: !store.undecided_spans().is_clear(),
            has_requests: serving_trees(subject).contains(&true),
            max_weight: sampling.max_weight(),
            has_messages: store.classes().select(store, |span| span.kind() == SpanKind::Producer).next().is_some(),
            has_summaries: subject.counts_gaps() && !subject.summaries().is_empty(),
            has_stray_jobs: subject.counts_gaps()
                && trees.iter().any(|tree| tree.is_stray && tree.origin == TreeOrigin::Messages),
            has_links: subject.family.continuations(store).is_some(),
            has_strays: subject.counts_gaps() && trees.iter().any(|tree| tree.is_stray),
            has_batches: trees.iter().any(|tree| tree.is_batch()),
            has_unrecorded_senders: trees.iter().any(|tree| tree.has_unrecorded_sender),
        };
        let mut evidence = Self { facts, leaves: BTreeMap::new() };
        evidence.gather(expression, subject, &Names::new(store, subject.routes))?;
        Ok(evidence)
    }

    fn gather(&mut self, node: &Node, subject: &Observed<'_>, names: &Names<'_>) -> Result<(), SyntaxError> {
        let call = match &node.kind {
            NodeKind::And(parts) | NodeKind::Or(parts) => {
                return parts.iter().try_for_each(|part| self.gather(part, subject, names));
            }
            NodeKind::Not(inner) => return self.gather(inner, subject, names),
            NodeKind::Compare(_, left, _) => left,
            _ => node,
        };
        let mut leaf = Leaf::of(node, call, subject, names)?;
        // A rule by key never takes an undecided condition for false.
        if subject.missing.is_none()
            && !matches!(leaf.shown, Shown::Keyed(_))
            && (arguments(call).iter().any(concerns_relatives)
                || concerns_outcome(call)
                || concerns_versions(call, subject.store))
        {
            leaf.strict = Some(Box::new(Leaf::of(node, call, &Observed { missing: Some(0), ..*subject }, names)?));
        }
        self.leaves.insert(call.at, leaf);
        Ok(())
    }

    /// Adds the evidence of other traces for the same expectation.
    pub fn merge(&mut self, other: Self) {
        let (ours, theirs) = (&mut self.facts, other.facts);
        ours.spans += theirs.spans;
        ours.has_open_spans |= theirs.has_open_spans;
        ours.has_undecided |= theirs.has_undecided;
        ours.has_requests |= theirs.has_requests;
        ours.has_messages |= theirs.has_messages;
        ours.has_summaries |= theirs.has_summaries;
        ours.has_stray_jobs |= theirs.has_stray_jobs;
        ours.has_links |= theirs.has_links;
        ours.has_strays |= theirs.has_strays;
        ours.has_batches |= theirs.has_batches;
        ours.has_unrecorded_senders |= theirs.has_unrecorded_senders;
        ours.max_weight = ours.max_weight.max(theirs.max_weight);
        for (at, leaf) in other.leaves {
            match self.leaves.get_mut(&at) {
                Some(known) => known.merge(leaf),
                None => _ = self.leaves.insert(at, leaf),
            }
        }
    }
}

impl Leaf {
    /// `node` is `call`, or its comparison with a limit.
    fn of(node: &Node, call: &Node, subject: &Observed<'_>, names: &Names<'_>) -> Result<Self, SyntaxError> {
        let (store, mut unsure) = (subject.store, Vec::new());
        let shown = match limit_of(node)? {
            Some(limit) => Shown::Metric(measure::gather(call, &limit, (subject, names), &mut unsure)?),
            None => match KeyedRule::parse(call)? {
                Some(rule) => Shown::Keyed(Box::new(Sightings::gather(&rule, subject, names)?)),
                None => Shown::Claim(claims::gather(call, subject, names)?),
            },
        };
        let undecided = store.undecided_spans();
        for node in arguments(call).iter().filter(|node| concerns_outcome(node) && !undecided.is_clear()) {
            let (condition, is_related) = (condition(node, names)?, concerns_relatives(node));
            unsure.extend(
                undecided.ones().filter(|span| is_related || condition.answer(store, store.span(*span)).is_none()),
            );
        }
        unsure.sort_unstable();
        unsure.dedup();
        let related = arguments(call).iter().filter(|node| concerns_relatives(node));
        let related = related.map(|node| condition(node, names)).collect::<Result<Vec<_>, _>>()?;
        let has_no_answer = |span: &usize| related.iter().any(|each| each.answer(store, store.span(*span)).is_none());
        let unrelated: Vec<usize> = (0..store.len()).filter(has_no_answer).collect();
        Ok(Self {
            shown,
            missing: subject.missing,
            unsure: (Undecided::among(store, unsure.iter().copied()), Count::of(store, &unsure, 0, 0)),
            other_version: doubt_about_versions(arguments(call), names)?,
            unrelated: Count::of(store, &unrelated, 0, 0),
            strict: None,
        })
    }

    fn merge(&mut self, other: Self) {
        match (&mut self.shown, other.shown) {
            (Shown::Metric(ours), Shown::Metric(theirs)) => ours.merge(theirs),
            (Shown::Claim(ours), Shown::Claim(theirs)) => ours.merge(theirs),
            (Shown::Keyed(ours), Shown::Keyed(theirs)) => ours.merge(*theirs),
            _ => unreachable!("the expression decides what is gathered"),
        }
        self.missing = self.missing.zip(other.missing).map(|(ours, theirs)| ours + theirs);
        self.unsure.0.merge(other.unsure.0);
        self.unsure.1.merge(other.unsure.1);
        self.other_version = self.other_version.take().or(other.other_version);
        self.unrelated.merge(other.unrelated);
        if let Some((ours, theirs)) = self.strict.as_mut().zip(other.strict) {
            ours.merge(*theirs);
        }
    }
}
