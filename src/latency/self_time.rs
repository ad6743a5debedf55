//! Self time: the part of a span's duration in which it did not wait for a child.

use crate::calls::Family;
use crate::calls::waiting::wait;
use crate::causal::CausalOutline;
use crate::statistics::covered;
use crate::store::{SpanStore, StoredSpan};

/// Self time of every span, in nanoseconds: its duration less the time in which it waited for at least one of its
/// children. O(n log n).
pub fn self_times(store: &SpanStore, family: &Family) -> Vec<u64> {
    let mut intervals: Vec<(u64, u64)> = Vec::new();
    let own = |span: StoredSpan<'_>| {
        intervals.clear();
        let children = family.children(span.index()).iter().map(|&child| store.span(child as usize));
        intervals.extend(children.filter_map(|child| wait(span, child)).map(|wait| (wait.start, wait.end)));
        span.duration() - covered(&mut intervals)
    };
    store.iter().map(own).collect()
}

impl CausalOutline {
    /// The self time of each span of the store that this is about, computed once; see [`self_times`].
    pub fn self_times(&self, store: &SpanStore) -> &[u64] {
        let times = self.self_times.get_or_init(|| self_times(store, self.family()));
        assert_eq!(times.len(), store.len(), "the outline is about one store");
        times
    }
}
