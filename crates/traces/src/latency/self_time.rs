//! Self time: the part of a span's duration in which it did not wait for a child.

use crate::calls::Family;
use crate::calls::waiting::own_time;
use crate::causal::CausalOutline;
use crate::store::SpanStore;

/// Self time of every span, in nanoseconds: its duration less the time in which it waited for at least one of its
/// children. O(n log n).
pub fn self_times(store: &SpanStore, family: &Family) -> Vec<u64> {
    let mut waits = Vec::new();
    store.iter().map(|span| own_time(family.by_waits(store), span, &mut waits)).collect()
}

impl CausalOutline {
    /// The self time of each span of the store that this is about, computed once; see [`self_times`].
    pub fn self_times(&self, store: &SpanStore) -> &[u64] {
        let family = self.family().by_waits(store);
        let times = match family.reduced(store).omits_spans() {
            false => &family.table(store).own_ns,
            true => self.self_times.get_or_init(|| self_times(store, family)),
        };
        assert_eq!(times.len(), store.len(), "the outline is about one store");
        times
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::latency::critical_path;
    use crate::store::{NewSpan, StoreBuilder};

    /// A span from 100 to 200, and a span that it caused in another service.
    fn store(kinds: [i32; 2], start: u64, end: u64) -> SpanStore {
        let mut builder = StoreBuilder::new();
        for (at, (start, end)) in [(100, 200), (start, end)].into_iter().enumerate() {
            let resource = builder.resource_of(&[("service.name", ["caller", "callee"][at])]);
            let (id, parent, kind) = (at as u64 + 1, at as u64, kinds[at]);
            builder.span(NewSpan { trace_id: 1, id, parent, kind, start, end, resource, ..NewSpan::default() });
        }
        builder.finish()
    }

    #[test]
    fn self_time_and_critical_path_agree_on_when_a_span_waits() {
        let (client_server, producer_consumer, server_consumer) = ([3, 2], [4, 5], [2, 5]);
        for (kinds, start, end, own, path) in [
            (client_server, 110, 190, 20, vec![(0, 100, 110), (1, 110, 190), (0, 190, 200)]),
            // The server's clock is ahead, or behind, or far behind.
            (client_server, 150, 230, 20, vec![(0, 100, 120), (1, 150, 230)]),
            (client_server, 40, 120, 20, vec![(1, 40, 120), (0, 180, 200)]),
            (client_server, 1, 81, 20, vec![(1, 1, 81), (0, 180, 200)]),
            // The server worked longer than the client waited.
            (client_server, 150, 400, 50, vec![(0, 100, 150), (1, 150, 200)]),
            ([1, 1], 150, 230, 50, vec![(0, 100, 150), (1, 150, 200)]),
            (producer_consumer, 110, 190, 100, vec![(0, 100, 200)]),
            (server_consumer, 110, 190, 100, vec![(0, 100, 200)]),
        ] {
            let store = store(kinds, start, end);
            let family = Family::new(&store);
            let found = critical_path(&store, &family, 0);
            let found: Vec<_> = found.iter().map(|segment| (segment.span, segment.from, segment.to)).collect();
            assert_eq!((self_times(&store, &family)[0], found), (own, path), "{kinds:?} {start}..{end}");
        }
    }
}
