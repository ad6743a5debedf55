//! The spans that only receive or settle messages. They are neither requests nor calls of their service; the job is the call.
//!
//! A span that has failed is never one of them, so that no failure drops out of an error rate.

use super::Family;
use super::idle::is_handling;
use crate::semconv;
use crate::store::{Any, SpanKind, SpanLink, SpanStore, StoredSpan};
use fixedbitset::FixedBitSet;

impl Family {
    /// Whether a span only receives or settles messages, is a part of such a span, or is a worker's loop around them.
    pub fn is_transport(&self, span: StoredSpan<'_>) -> bool {
        self.transport.get_or_init(|| transport_spans(span.store(), self)).contains(span.index())
    }
}

/// O(spans).
fn transport_spans(store: &SpanStore, family: &Family) -> FixedBitSet {
    let operations = store.keys(semconv::MESSAGING_OPERATION);
    let settles = |span: StoredSpan<'_>| {
        let operation = operations.iter().find_map(|key| span.attribute(*key));
        span.kind() != SpanKind::Server && matches!(operation, Some(Any::Str(text)) if store.text(text) == "settle")
    };

    let mut transport = FixedBitSet::with_capacity(store.len());
    for span in store.classes().select(store, |span| family.is_receive(span) || settles(span)) {
        if transport.contains(span.index()) || !only_passes_on(family, span) {
            continue;
        }
        let parts = own_parts(family, span);
        if parts.iter().all(|part| is_success(*part)) {
            transport.extend(parts.into_iter().map(StoredSpan::index));
        }
    }

    // Some libraries don't say that a span receives. It shows if its children are jobs with messages of their own.
    if store.has_links() {
        let may_receive = |span: StoredSpan<'_>| span.kind() == SpanKind::Consumer || may_be_loop(span);
        let receives =
            store.iter().filter(|span| may_receive(*span) && is_success(*span) && has_only_linked_jobs(family, *span));
        transport.extend(receives.map(StoredSpan::index));
    }

    let parents = transport.ones().filter_map(|span| family.parent(span));
    let mut loops = causet_report::statistics::sorted(parents);
    loops.dedup();
    loops.retain(|parent| is_loop(family, store.span(*parent), &transport));
    transport.extend(loops);
    transport
}

fn is_success(span: StoredSpan<'_>) -> bool {
    !span.has_failed() && !span.is_undecided()
}

/// Some libraries call the span around the handler of a message `receive`. Its work shows that it is the job.
fn only_passes_on(family: &Family, span: StoredSpan<'_>) -> bool {
    let is_client = span.kind() == SpanKind::Client;
    family.children_of(span).all(|child| child.kind() == SpanKind::Consumer || is_client && !is_handling(span, child))
}

pub(super) fn has_only_linked_jobs(family: &Family, span: StoredSpan<'_>) -> bool {
    // A child that links to its parent has got its message from there.
    let is_foreign = |link: SpanLink| (link.trace_id, link.span_id) != (span.trace_id(), span.id());
    let is_linked_job = |child: StoredSpan<'_>| child.kind() == SpanKind::Consumer && child.links().any(is_foreign);
    !family.children(span.index()).is_empty() && family.children_of(span).all(is_linked_job)
}

/// A span, and the calls with which its process talks to the broker.
fn own_parts<'a>(family: &Family, span: StoredSpan<'a>) -> Vec<StoredSpan<'a>> {
    let mut parts = vec![span];
    let mut next = 0;
    while let Some(&part) = parts.get(next) {
        let children = family.children_of(part).filter(|child| child.kind() != SpanKind::Consumer);
        parts.extend(children.filter(|child| child.process_id() == span.process_id()));
        next += 1;
    }
    parts
}

fn is_loop(family: &Family, span: StoredSpan<'_>, transport: &FixedBitSet) -> bool {
    let is_part = |child: StoredSpan<'_>| transport.contains(child.index()) || child.kind() == SpanKind::Consumer;
    may_be_loop(span) && is_success(span) && family.children_of(span).all(is_part)
}

fn may_be_loop(span: StoredSpan<'_>) -> bool {
    span.parent() == 0 && matches!(span.kind(), SpanKind::Internal | SpanKind::Unspecified)
}
