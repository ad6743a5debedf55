//! The requests that spans belong to: the units of all statistics.
//!
//! A request is a trace. But a span with a link handles a message from elsewhere, and begins a request of its own: some
//! systems record all that a process does in a single trace.

use super::Calls;
use causet_report::statistics::mixed;
use causet_traces::store::StoredSpan;
use serde::{Deserialize, Serialize};

/// What the spans of a request have in common.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Request {
    /// A hash of its ids.
    pub key: u64,
    /// A hash of its name and route, which is the same in all stores.
    pub kind: u32,
    /// Without the time in which it was idle.
    pub duration_ns: u64,
}

/// A span of a request, as the counts know it.
pub(crate) struct Seen {
    pub request: Request,
    pub trace: u128,
    pub span: u64,
    pub duration_ns: u64,
}

impl Seen {
    pub(crate) fn of(request: Request, span: StoredSpan<'_>) -> Self {
        Self { request, trace: span.trace_id(), span: span.id(), duration_ns: span.duration() }
    }
}

impl Calls<'_> {
    /// The request that begins with a span.
    pub(in crate::root_cause) fn request(&self, head: StoredSpan<'_>) -> Request {
        let trace = head.trace_id();
        Request {
            key: mixed(trace as u64 ^ mixed((trace >> 64) as u64 ^ mixed(head.id()))),
            kind: self.kinds.of_request(self.all_spans, head),
            duration_ns: self.account.busy(head),
        }
    }

    /// Visits the requests of a trace, each with the positions of its visits and calls. O(spans).
    pub(in crate::root_cause) fn visit(&self, trace: usize, visit: &mut dyn FnMut(Request, &[u32])) {
        let (store, family) = (self.store, self.family);
        let Some(root) = family.roots()[trace] else { return };
        let (request, spans) = (self.request(store.span(root as usize)), family.by_trace().of(trace as u32));
        let is_head = |at: &u32| *at != root && family.has_senders(store.span(*at as usize));
        if !store.has_links() || !spans.iter().any(is_head) {
            return visit(request, spans);
        }

        let with_descendants = |mut next: Vec<u32>| {
            let mut all = Vec::new();
            while let Some(at) = next.pop() {
                all.push(at);
                next.extend(family.children(at as usize).iter().filter(|child| !is_head(child)));
            }
            all
        };
        let tops = spans.iter().filter(|at| family.parent(**at as usize).is_none() && !is_head(at));
        visit(request, &with_descendants(tops.copied().collect()));
        for &head in spans.iter().filter(|at| is_head(at)) {
            visit(self.request(store.span(head as usize)), &with_descendants(vec![head]));
        }
    }
}
