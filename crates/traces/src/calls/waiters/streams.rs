//! Background streams: a service subscribes to another, until a deadline ends the call. Nobody waits for them.

use crate::calls::{Departure, Failures, Family, Operation};
use crate::store::{SpanKind, SpanStore, StoredSpan};
use foldhash::HashSet;

impl Family {
    /// By trace: whether nobody waits for it, because it is a background stream or an idle worker's poll.
    #[doc(hidden)]
    pub fn background(&self, store: &SpanStore) -> &[bool] {
        self.background.get_or_init(|| {
            let mut background = self.idle_polls(store).to_vec();
            streams(store, self).into_iter().for_each(|root| background[root.trace()] = true);
            background
        })
    }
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
