//! A request: what one trace records. Its root span gives it its operation, its duration and its outcome.

use super::{Call, Family};
use crate::store::{SpanStore, StoredSpan};

impl Family {
    /// The root span of each request, in the order of the traces. If a trace is broken, its longest part stands for it.
    pub(crate) fn requests<'a>(&self, store: &'a SpanStore) -> impl Iterator<Item = StoredSpan<'a>> {
        self.roots().iter().flatten().map(|&root| store.span(root as usize))
    }

    /// Whether a request enters a service with this span.
    pub(crate) fn is_entry(&self, span: StoredSpan<'_>) -> bool {
        self.parent(span.index()).is_none() || Call::to(span, self).is_some_and(Call::is_between_services)
    }
}
