//! The requests that spans belong to: the units of all statistics.
//!
//! A request is a trace. But a span with a link handles a message from elsewhere, and begins a request of its own: some
//! systems record all that a process does in a single trace.

use crate::calls::{Account, Family, RequestKinds};
use crate::statistics::{hashed, mixed};
use crate::store::{Any, SpanStore, StoredSpan, Sym};

/// Attributes that say whether a cache had the result.
const CACHE_RESULTS: [&str; 5] = ["cache.hit", "cache_hit", "cache.miss", "cache.result", "cache.status"];

/// What the spans of a request have in common.
#[derive(Clone, Copy, Debug)]
pub(super) struct Request {
    /// A hash of its ids.
    pub key: u64,
    /// A hash of its name and route, which is the same in all stores.
    pub kind: u32,
    /// Without the time in which it was idle.
    pub duration_ns: u64,
}

/// The requests of a store.
pub(super) struct Requests {
    pub kinds: RequestKinds,
    cache_results: Vec<Sym>,
}

impl Requests {
    pub(super) fn new(store: &SpanStore) -> Self {
        let cache_results = CACHE_RESULTS.iter().filter_map(|name| store.key(name)).collect();
        Self { kinds: RequestKinds::new(store), cache_results }
    }

    /// The request that begins with a span.
    pub(super) fn of(&self, account: &Account, head: StoredSpan<'_>) -> Request {
        let trace = head.trace_id();
        Request {
            key: mixed(trace as u64 ^ mixed((trace >> 64) as u64 ^ mixed(head.id()))),
            kind: self.kinds.of(head),
            duration_ns: account.busy(head),
        }
    }

    /// Visits the spans of a trace, request after request. O(spans).
    pub(super) fn visit<'a>(
        &self,
        (store, family): (&'a SpanStore, &Family),
        trace: usize,
        mut visit: impl FnMut(Request, StoredSpan<'a>),
    ) {
        let Some(root) = family.roots()[trace] else { return };
        let account = family.account(store);
        let (request, spans) = (self.of(account, store.span(root as usize)), family.by_trace().of(trace as u32));
        let span = |at: &u32| store.span(*at as usize);
        let is_head = |at: &u32| *at != root && span(at).links().len() > 0;
        if !store.has_links() || !spans.iter().any(is_head) {
            return spans.iter().for_each(|at| visit(request, span(at)));
        }
        let tops = spans.iter().filter(|at| family.parent(**at as usize).is_none() && !is_head(at));
        let mut walk = |request: Request, mut next: Vec<u32>| {
            while let Some(at) = next.pop() {
                visit(request, span(&at));
                next.extend(family.children(at as usize).iter().filter(|child| !is_head(child)));
            }
        };
        walk(request, tops.copied().collect());
        spans.iter().filter(|at| is_head(at)).for_each(|head| walk(self.of(account, span(head)), vec![*head]));
    }

    /// A hash of what a span says about a cache; 0 if nothing.
    pub(super) fn cache_result(&self, span: StoredSpan<'_>) -> u64 {
        match self.cache_results.iter().find_map(|key| span.attribute(*key)) {
            Some(Any::Bool(is_hit)) => mixed(1 + u64::from(is_hit)),
            Some(Any::Str(result)) => hashed(span.store().text(result)),
            _ => 0,
        }
    }
}
