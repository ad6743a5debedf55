//! A request: what one trace records. Its root span gives it its operation, its duration and its outcome.

use super::{Call, Family};
use crate::statistics::{hashed, mixed};
use crate::store::{Any, SpanKind, SpanStore, StoredSpan, Sym};

/// Attributes that tell apart the requests of one span name, the most specific first.
const ROUTES: [&str; 5] = ["graphql.operation.name", "http.route", "rpc.method", "url.path", "http.target"];

/// Tells which requests of a store do the same work.
pub(crate) struct RequestKinds(Vec<Sym>);

impl RequestKinds {
    pub(crate) fn new(store: &SpanStore) -> Self {
        Self(ROUTES.iter().filter_map(|name| store.key(name)).collect())
    }

    /// A hash of the name and route of the span that begins a request, which is the same in all stores.
    pub(crate) fn of(&self, head: StoredSpan<'_>) -> u32 {
        (hashed(head.name_text()) ^ self.route(head)) as u32
    }

    /// A hash of what a server span was asked for, without the parts of a path that look like ids.
    pub(crate) fn route(&self, span: StoredSpan<'_>) -> u64 {
        let mut keys = self.0.iter().filter(|_| span.kind() != SpanKind::Client);
        let Some(Any::Str(route)) = keys.find_map(|key| span.attribute(*key)) else { return 0 };
        let path = span.store().text(route).split('?').next().unwrap_or_default();
        let words = path.split('/').filter(|word| !word.bytes().any(|byte| byte.is_ascii_digit()));
        words.fold(0, |hash, word| mixed(hash ^ hashed(word)))
    }
}

impl Family {
    /// The root span of each request, in the order of the traces. If a trace is broken, its longest part stands for it.
    pub(crate) fn requests<'a>(&self, store: &'a SpanStore) -> impl Iterator<Item = StoredSpan<'a>> {
        self.roots().iter().flatten().map(|&root| store.span(root as usize))
    }

    /// Whether a request enters a service with this span.
    #[doc(hidden)]
    pub fn is_entry(&self, span: StoredSpan<'_>) -> bool {
        self.parent(span.index()).is_none() || Call::to(span, self).is_some_and(Call::is_between_services)
    }
}
