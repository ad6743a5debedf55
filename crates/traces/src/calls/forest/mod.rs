//! The forest of requests: each span with the request that it works for, however its instrumentation records messages.
//!
//! A job hangs below the span that sent its message, whether it is a child of that span or links to it. So these three
//! recordings have the same tree:
//!
//! ```text
//! POST ── send ── process        POST ── send            POST ── send
//!                                         ↑ link                   ↑ link
//!                                        process        receive ── process
//! ```
//!
//! What does not belong to exactly one request is a tree of its own, and is stored once:
//!
//! - a *batch*, which handles the messages of several requests;
//! - a job below the span that receives a batch, if it does not say which of the messages it has;
//! - a job whose sender is not recorded. If its link was dropped or has no context, it is a *stray*, and may belong to any request;
//! - an idle poll, or a span that settles messages.
//!
//! Each root of a trace begins a request of its own.
//!
//! `growth` builds the trees, and `entries` decides which spans are the calls of their services.

#![allow(missing_docs, reason = "no type of this module is part of the API")]

mod entries;
mod growth;

pub use entries::{Entries, EntryKind};

use super::Family;
use crate::store::{Lists, SpanKind, SpanStore, StoredSpan};
use std::sync::OnceLock;

/// The trees of a store. Spans and trees are numbered by their positions.
#[derive(Clone, Debug)]
pub struct RequestForest {
    /// Each after the trees that it hangs below.
    trees: Vec<RequestTree>,
    /// By span.
    tree_of: Vec<u32>,
    /// All spans, each after those that it hangs below.
    top_down: Vec<u32>,
    /// By span.
    above: Lists<u32>,
    /// By tree: the other trees that its root hangs below, each once.
    sources: Lists<u32>,
    entries: OnceLock<Entries>,
}

/// Spans that work for the same requests.
#[derive(Clone, Copy, Debug)]
pub struct RequestTree {
    /// Its first span. If that is missing, the longest part stands for it.
    pub root: u32,
    pub origin: TreeOrigin,
    /// How many messages its root handles, also those whose links are lost.
    pub messages: u32,
    /// Whether a message of its root comes from a trace that is not in the input.
    pub has_unrecorded_sender: bool,
    /// Whether it may belong to any request, because a link above it is lost, or a span that may have had one.
    pub is_stray: bool,
    /// Whether its root is also that of its trace, so that the trace's id names it.
    pub begins_trace: bool,
}

/// Why a tree has begun.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TreeOrigin {
    Request,
    /// It only waits for messages, or settles them.
    Idle,
    /// It handles messages of other trees, or of unknown ones.
    Messages,
    /// It handles one of the messages that the tree above it has received.
    OneOfBatch,
}

impl RequestTree {
    /// Whether its spans work for several messages, and don't say for which.
    pub fn is_batch(self) -> bool {
        self.messages > 1
    }
}

impl Family {
    /// The forest of the store, computed once. O(spans + links).
    pub fn forest(&self, store: &SpanStore) -> &RequestForest {
        self.forest.get_or_init(|| Box::new(growth::grow(store, self)))
    }
}

impl RequestForest {
    /// Each tree comes after those that it hangs below.
    pub fn trees(&self) -> &[RequestTree] {
        &self.trees
    }

    /// The position of a span's tree.
    #[inline]
    pub fn tree_of(&self, span: usize) -> usize {
        self.tree_of[span] as usize
    }

    /// All spans, each after those that it hangs below.
    pub fn top_down(&self) -> impl DoubleEndedIterator<Item = usize> {
        self.top_down.iter().map(|span| *span as usize)
    }

    /// The spans that a span hangs directly below: the senders of its messages, or its parent.
    #[inline]
    pub fn above(&self, span: usize) -> &[u32] {
        self.above.of(span as u32)
    }

    /// The trees that a tree hangs directly below.
    pub fn sources(&self, tree: usize) -> impl ExactSizeIterator<Item = usize> + Clone {
        self.sources.of(tree as u32).iter().map(|source| *source as usize)
    }

    /// Whether a span is the first one that works on a message.
    pub fn is_job(&self, family: &Family, span: StoredSpan<'_>) -> bool {
        if family.is_transport(span) {
            return false;
        }
        if family.is_linked_job(span) {
            return true;
        }

        // An instrumentation may record a further consumer span inside that of its library.
        let is_layer = |parent: StoredSpan<'_>| {
            parent.kind() == SpanKind::Consumer
                && parent.process_id() == span.process_id()
                && !family.is_transport(parent)
        };
        span.kind() == SpanKind::Consumer && !family.upwards(span).nth(1).is_some_and(is_layer)
    }

    /// Whether a span links to a message whose sender is not known, or is only known by its trace.
    pub fn has_unknown_sender(&self, family: &Family, span: StoredSpan<'_>) -> bool {
        let Some(jobs) = family.continuations(span.store()) else { return false };
        let at = span.index();
        let has_lost_links = self.trees[self.tree_of(at)].root as usize == at && jobs.lost_links(at).count() > 0;
        has_lost_links || self.above(at).iter().any(|above| jobs.is_stand_in(at, *above as usize))
    }

    /// The first spans of the requests. A job whose request is not recorded stands for it.
    pub fn recorded_roots<'a>(&self, family: &Family, store: &'a SpanStore) -> impl Iterator<Item = StoredSpan<'a>> {
        let tops = self.trees.iter().enumerate().filter(|(at, _)| self.sources(*at).len() == 0);
        let roots = tops.filter(|(_, tree)| tree.origin != TreeOrigin::Idle).map(|(_, tree)| tree.root);
        roots.map(|root| store.span(root as usize)).filter(|root| !family.is_transport(*root))
    }
}

/// Whether a job links to its missing parent, and so was sent from somewhere in its own trace.
fn links_to_lost_parent(family: &Family, job: StoredSpan<'_>) -> bool {
    family.parent(job.index()).is_none()
        && job.links().any(|link| (link.trace_id, link.span_id) == (job.trace_id(), job.parent()))
}
