//! The two ends of a call have one outcome. Some libraries record it only at the client, others only at the server, so an end that
//! states none has that of the other.

use super::{Failures, Family};
use crate::store::{SpanKind, SpanStore, StatusCode, StoredSpan};
use fixedbitset::FixedBitSet;

/// These are about a [reduced](Family::reduced) family.
impl Family {
    /// Whether a visit or call failed, at whichever end that is recorded.
    #[inline]
    pub fn has_failed(&self, span: StoredSpan<'_>) -> bool {
        self.failed_ends(span.store()).contains(span.index())
    }

    /// The positions of those spans, and of the inner spans that failed; computed once. O(calls beside errors).
    #[inline]
    pub fn failed_ends(&self, store: &SpanStore) -> &FixedBitSet {
        self.failed.get_or_init(|| {
            let (mut failed, failures) = (store.failed_spans().clone(), Failures::new(store));
            let is_silent = |span: StoredSpan<'_>| {
                span.status() == StatusCode::Unset && failures.codes().all(|key| span.attribute(key).is_none())
            };
            let callers: FixedBitSet =
                failed.ones().flat_map(|span| [Some(span), self.parent(span)]).flatten().collect();
            for client in callers.ones().map(|span| store.span(span)) {
                let Some(server) = self.answer(client) else { continue };
                for (end, other) in [(client, server), (server, client)] {
                    if other.has_failed() && is_silent(end) {
                        failed.grow_and_insert(end.index());
                    }
                }
            }
            failed
        })
    }

    /// The visit that gives a client span its name and outcome: its last one, unless that took longer than the client waited.
    /// This implies no order; [`Family::reply`] decides whether the reply arrived.
    #[inline]
    pub fn answer<'a>(&self, client: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        if self.kind(client) != SpanKind::Client {
            return None;
        }
        let visits = self.children_of(client).filter(|child| child.kind() == SpanKind::Server);
        visits.max_by_key(|visit| (visit.start(), visit.id())).filter(|visit| visit.duration() <= client.duration())
    }
}
