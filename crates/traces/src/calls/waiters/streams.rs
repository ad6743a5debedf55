//! Background streams: a service subscribes to another, until a deadline ends the call. Nobody waits for them.

use crate::calls::{Departure, Failures, Family, Operation};
use crate::store::{SpanKind, SpanStore, StoredSpan};
use fixedbitset::FixedBitSet;
use foldhash::HashSet;

impl Family {
    /// Whether a span is one of the two ends of a background stream.
    #[inline]
    pub fn is_stream(&self, span: StoredSpan<'_>) -> bool {
        self.streams.get_or_init(|| ends(span.store(), self)).contains(span.index())
    }

    /// The roots of the requests that somebody waits for: no background streams, and not the
    /// span that covers the life of a process in a run of Causet's own.
    pub fn awaited_requests<'a>(&self, store: &'a SpanStore) -> impl Iterator<Item = StoredSpan<'a>> {
        let is_lifetime = |root: StoredSpan<'_>| {
            root.name_text() == "incarnation"
                && store.process_identities()[root.process_id().index()].incarnation.is_some()
        };
        self.forest(store).recorded_roots(self, store).filter(move |root| !self.is_stream(*root) && !is_lifetime(*root))
    }
}

fn ends(store: &SpanStore, family: &Family) -> FixedBitSet {
    let clients = streams(store, family);
    let servers = || clients.iter().flat_map(|client| family.children_of(*client));

    // A recording may have only the server's span of the stream with which it begins or ends.
    let served: HashSet<_> = servers().map(Operation::of).collect();
    let cut_off = family.requests(store).filter(|root| root.parent() != 0 && served.contains(&Operation::of(*root)));
    clients.iter().copied().chain(servers()).chain(cut_off).map(StoredSpan::index).collect()
}

/// The calls of a load test also begin traces, and may reach their deadline. But such calls succeed at other times, and their
/// process serves nobody.
fn streams<'a>(store: &'a SpanStore, family: &Family) -> Vec<StoredSpan<'a>> {
    let failures = Failures::new(store);
    let has_expired =
        |root: &StoredSpan<'_>| root.has_failed() && failures.departure(family, *root) == Some(Departure::Expired);
    let mut streams: Vec<_> = family.requests(store).filter(has_expired).collect();
    if streams.is_empty() {
        return streams;
    }

    let classes = || store.classes().firsts(store);
    let succeeding: HashSet<_> = classes().filter(|span| !span.has_failed()).map(Operation::of).collect();
    let visits = classes().filter(|span| matches!(span.kind(), SpanKind::Server | SpanKind::Consumer));
    let serving: HashSet<_> = visits.map(StoredSpan::service).collect();
    streams.retain(|root| serving.contains(&root.service()) && !succeeding.contains(&Operation::of(*root)));
    streams
}
