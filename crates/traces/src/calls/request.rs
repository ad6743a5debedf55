//! A request: what one trace records. Its root span gives it its operation and its duration, and its topmost call its outcome.

use super::call::FAR;
use super::{Call, Family};
use crate::semconv;
use crate::statements::databases::text;
use crate::store::{Any, SpanKind, SpanStore, StatusCode, StoredSpan, Sym};
use causet_report::statistics::{hashed, mixed};

/// Attributes that tell apart the requests of one span name, the most specific first. They are part of the class of a span,
/// unlike its path, which may contain ids.
const ROUTES: [&str; 3] = ["graphql.operation.name", "http.route", "rpc.method"];

/// Tells which requests of a store do the same work.
///
/// A proxy calls all its spans `GET`. The *kind* of a request is therefore that of its *handler*: the first span that does more
/// than forward it.
#[derive(Clone, Debug, Default)]
pub struct RequestKinds {
    paths: Vec<Sym>,
    templates: Vec<Sym>,
    urls: Vec<Sym>,
    by_class: Vec<Stated>,
}

/// What the spans of a class say about their request.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Stated {
    name_hash: u64,
    /// Nothing if only the path of each span tells.
    route_hash: Option<u64>,
    /// Whether they have matched a route that is no wildcard.
    has_own_route: bool,
}

impl Family {
    /// The kinds of the requests in the store that this is about, computed once. O(classes).
    #[inline]
    pub fn kinds(&self, store: &SpanStore) -> &RequestKinds {
        self.kinds.get_or_init(|| RequestKinds::new(store))
    }
}

impl RequestKinds {
    fn new(store: &SpanStore) -> Self {
        let routes: Vec<Sym> = store.keys(&ROUTES);
        let kinds = Self {
            paths: store.keys(semconv::URL_PATH),
            templates: store.keys(&["http.route"]),
            urls: store.keys(&[semconv::URL_PATH, semconv::URL].concat()),
            by_class: Vec::new(),
        };

        let stated = store.classes().decide(store, |span| Stated {
            name_hash: hashed(span.name_text()),
            route_hash: if span.kind() == SpanKind::Client { Some(0) } else { route_hash(span, &routes) },
            has_own_route: kinds.template(span).is_some_and(|route| !route.ends_with('*')),
        });
        Self { by_class: stated.into_values(), ..kinds }
    }

    #[inline]
    fn stated(&self, span: StoredSpan<'_>) -> Stated {
        self.by_class[span.store().classes().of(span)]
    }

    /// The kind of the request that begins with a span, as a hash that is the same in all stores.
    pub fn of_request(&self, family: &Family, head: StoredSpan<'_>) -> u32 {
        let handler = self.handler(family, head);
        let behind = if handler.service() == head.service() { 0 } else { hashed(handler.service_text()) };
        self.of(handler) ^ (hashed(family.works(head.store()).label(handler)) ^ behind) as u32
    }

    /// The visit to which proxies have forwarded a request; without any, its first span.
    pub fn handler<'a>(&self, family: &Family, head: StoredSpan<'a>) -> StoredSpan<'a> {
        let hops = std::iter::successors(Some(head), |span| self.next_hop(family, *span)).take(FAR);
        hops.filter(|span| span.kind() == SpanKind::Server).last().unwrap_or(head)
    }

    /// The last call with the same path, if a span knows no route of its own.
    fn next_hop<'a>(&self, family: &Family, span: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        let store = span.store();
        if self.stated(span).has_own_route || family.works(store).number(span) != 0 && self.template(span).is_none() {
            return None;
        }

        let path = self.path(span)?;
        let calls = family.reduced(store).children_of(span).filter(|call| match call.kind() {
            SpanKind::Server if span.kind() == SpanKind::Client => true,
            // A proxy may strip a prefix.
            _ => self.path(*call).is_some_and(|sent| path == sent || sent != "/" && path.ends_with(sent)),
        });
        calls.max_by_key(|call| (call.start(), call.id()))
    }

    /// The route that a server has matched, such as `/users/{id}`.
    pub fn template<'a>(&self, span: StoredSpan<'a>) -> Option<&'a str> {
        text(span, &self.templates).map(|route| span.store().text(route))
    }

    /// The path of an HTTP request, without its query.
    pub fn path<'a>(&self, span: StoredSpan<'a>) -> Option<&'a str> {
        let url = span.store().text(text(span, &self.urls)?);
        let url = &url[..url.bytes().position(|byte| byte == b'?').unwrap_or(url.len())];
        if url.starts_with('/') {
            return Some(url);
        }
        let (after_authority, _) = url.bytes().enumerate().filter(|(_, byte)| *byte == b'/').nth(2)?;
        Some(&url[after_authority..])
    }

    /// A hash of the name and route that one span states. That is all that a sampler knows of a request.
    pub fn of(&self, head: StoredSpan<'_>) -> u32 {
        (self.stated(head).name_hash ^ self.route(head)) as u32
    }

    /// A hash of what a server span was asked for, without the parts of a path that look like ids.
    #[inline]
    pub fn route(&self, span: StoredSpan<'_>) -> u64 {
        self.stated(span).route_hash.or_else(|| route_hash(span, &self.paths)).unwrap_or(0)
    }
}

/// By the first of some attributes that a span has.
fn route_hash(span: StoredSpan<'_>, keys: &[Sym]) -> Option<u64> {
    let Any::Str(route) = keys.iter().find_map(|key| span.attribute(*key))? else { return Some(0) };
    let path = span.store().text(route).split(['?']).next().unwrap_or_default();
    let words = path.split(['/']).filter(|word| !word.bytes().any(|byte| byte.is_ascii_digit()));
    Some(words.fold(0, |hash, word| mixed(hash ^ hashed(word))))
}

impl Family {
    /// The root span of each request, in the order of the traces. If a trace is broken, its longest part stands for it.
    pub fn requests<'a>(&self, store: &'a SpanStore) -> impl Iterator<Item = StoredSpan<'a>> {
        self.roots().iter().flatten().map(|&root| store.span(root as usize))
    }

    /// The span that has the outcome of a request. That is its root, unless the root is a driver's span without a status, and
    /// one of its calls failed for good.
    pub fn outcome<'a>(&self, root: StoredSpan<'a>) -> StoredSpan<'a> {
        let store = root.store();
        if root.kind() != SpanKind::Internal || root.status() != StatusCode::Unset || root.has_failed() {
            return root;
        }

        let calls = self.reduced(store);
        let is_request = |call: &StoredSpan<'_>| matches!(calls.kind(*call), SpanKind::Client | SpanKind::Server);
        let mut failed = calls.children_of(root).filter(is_request).filter(|call| calls.has_failed(*call));
        failed.find(|call| self.account(store).retried_at(*call).is_none()).unwrap_or(root)
    }

    /// Whether the request of a root has failed.
    pub fn has_failed_request(&self, root: StoredSpan<'_>) -> bool {
        root.has_failed() || self.outcome(root).index() != root.index()
    }

    /// How long the request took that this span stands for. A lost root lasted as long as the parts that it waited for.
    pub fn request_duration(&self, root: StoredSpan<'_>) -> u64 {
        let spans = self.by_trace().of(root.trace() as u32).iter().map(|&span| root.store().span(span as usize));
        if root.parent() == 0 || spans.clone().any(|span| span.parent() == 0) {
            return root.duration();
        }

        let parts = spans
            .filter(|span| self.parent(span.index()).is_none() && span.is_timed() && span.kind() != SpanKind::Consumer);
        let start = parts.clone().map(StoredSpan::start).min().unwrap_or(0);
        let end = parts.map(StoredSpan::end).max().unwrap_or(0);
        root.duration().max(end - start)
    }

    /// By trace: whether it is an idle worker's poll, which only waited for work and did not fail. That is no request.
    pub fn idle_polls(&self, store: &SpanStore) -> &[bool] {
        self.idle_polls.get_or_init(|| self.find_idle_polls(store))
    }

    fn find_idle_polls(&self, store: &SpanStore) -> Vec<bool> {
        let account = self.account(store);
        // Beside the receives, there may be a span of the worker's loop around them.
        let is_idle = |span: StoredSpan<'_>| {
            let is_loop =
                || span.parent() == 0 && span.kind() != SpanKind::Server && !self.children(span.index()).is_empty();
            (account.is_idle(span) || is_loop()) && !span.has_failed() && !span.is_undecided()
        };
        self.by_trace().iter().map(|spans| spans.iter().all(|&span| is_idle(store.span(span as usize)))).collect()
    }

    /// The roots of those polls, each with the time in which it did not wait. That may be work without spans of its own.
    pub fn busy_polls<'a>(&self, store: &'a SpanStore) -> Vec<(StoredSpan<'a>, u64)> {
        let polls = self.idle_polls(store);
        let roots = self.requests(store).filter(|root| polls[root.trace()]);
        roots.map(|root| (root, self.account(store).busy(root))).collect()
    }

    /// Whether a request enters a service with this span.
    pub fn is_entry(&self, span: StoredSpan<'_>) -> bool {
        self.parent(span.index()).is_none() || Call::to(span, self).is_some_and(Call::is_between_services)
    }
}
