//! Whether traces are complete: a complete trace has a root that has ended, and the parent of each span.

use causet_report::statistics::sorted;
use causet_traces::calls::Family;
use causet_traces::store::SpanStore;

#[derive(Default)]
pub struct IncompleteTraces {
    all: usize,
    /// Those without a root, and those whose root has not ended: their number, and the first.
    lacking: [(usize, Option<u128>); 2],
}

impl IncompleteTraces {
    pub fn of(store: &SpanStore) -> Self {
        let mut found = Self { all: store.traces().len(), ..Self::default() };
        for (trace, spans) in store.traces().iter().zip(store.spans_by_trace().iter()) {
            let mut roots = spans.iter().map(|&span| store.span(span as usize)).filter(|span| span.parent() == 0);
            let (count, first) = match roots.next() {
                None => &mut found.lacking[0],
                Some(first) if first.end() == 0 || roots.any(|root| root.end() == 0) => &mut found.lacking[1],
                Some(_) => continue,
            };
            *count += 1;
            first.get_or_insert(*trace);
        }
        found
    }

    pub fn merge(&mut self, other: &Self) {
        self.all += other.all;
        for (ours, theirs) in self.lacking.iter_mut().zip(other.lacking) {
            *ours = (ours.0 + theirs.0, ours.1.or(theirs.1));
        }
    }

    pub fn describe(&self) -> Option<String> {
        let tell = |(&(count, first), what): (&(usize, Option<u128>), &str)| {
            let have = if count == 1 { "has" } else { "have" };
            Some(format!("{count} of {} traces {have} {what} (first: {:032x})", self.all, first?))
        };
        let parts: Vec<String> =
            self.lacking.iter().zip(["no root", "a root that has not ended"]).filter_map(tell).collect();
        (!parts.is_empty()).then(|| parts.join(", and "))
    }
}

/// The number of spans that are missing although a child is there.
pub fn missing_parents(store: &SpanStore, family: &Family) -> usize {
    let mut missing = sorted(family.orphans(store).map(|span| (span.trace(), span.parent())));
    missing.dedup();
    missing.len()
}
