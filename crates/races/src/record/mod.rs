//! Turns spans into requests with their accesses.
//!
//! These outlive the store, and hold only hashes of values.
//!
//! A request is the work that a process does for a server span, a consumer span or a root span. Writes that failed or
//! were rolled back have no effect. Without `causet.db.transaction`, a request is taken to use one connection for each
//! database. Where commits have no spans, a failed statement or request is taken to roll back, so a race of its earlier
//! writes is missed.
//!
//! Tables of the same name in different databases or schemas share no rows, and a temporary table belongs to the
//! request that creates it.

mod accesses;
mod attributes;

use crate::coverage::Tally;
use crate::request::{Handler, Outgoing, Request, SpanKey};
use accesses::AccessReader;
use attributes::Attributes;
use causet_traces::calls::{Family, Sampling};
use causet_traces::causal::before::{ClockEvidence, SpanTimes};
use causet_traces::statements::SqlIsolation;
use causet_traces::store::{SpanKind, SpanStore, StoredSpan};
use causet_traces::transactions::{RequestSpans, TransactionReader, requests_of};
use foldhash::HashSet;
use std::sync::Arc;

/// What some whole traces did to shared objects. It outlives their store, and the recordings of several stores merge.
#[derive(Default)]
pub struct RecordedRequests {
    pub(crate) requests: Vec<Request>,
    pub(crate) clocks: ClockEvidence,
    pub(crate) tally: Tally,
}

impl RecordedRequests {
    /// Reads a store in O(spans), until `is_stopped`. The text of values is only kept with `shows_values`.
    /// `isolation` is the level of the transactions that record none.
    pub fn of(
        store: &SpanStore,
        family: &Family,
        isolation: Option<SqlIsolation>,
        shows_values: bool,
        is_stopped: &dyn Fn() -> bool,
    ) -> Self {
        let attributes = Attributes::new(store);
        let mut reader = Reader {
            family,
            times: SpanTimes::new(store, family),
            is_sample: Sampling::new(store).is_sample(store),
            transactions: TransactionReader::new(store, family),
            accesses: AccessReader::new(&attributes, shows_values),
            attributes: &attributes,
            handlers: HashSet::default(),
        };
        reader.transactions.default_isolation = isolation;

        let mut requests = Vec::new();
        for trace in family.by_trace().iter().take_while(|_| !is_stopped()) {
            let spans = trace.iter().map(|&span| store.span(span as usize));
            requests.extend(requests_of(spans, family).into_iter().filter_map(|members| reader.request(&members)));
        }
        Self { requests, clocks: reader.times.evidence(), tally: reader.accesses.tally }
    }

    /// Whether no request could be part of a race.
    pub fn is_empty(&self) -> bool {
        self.requests.is_empty()
    }

    /// Adds other traces.
    pub fn merge(&mut self, other: Self) {
        self.requests.extend(other.requests);
        self.clocks.merge(other.clocks);
        self.tally.merge(other.tally);
    }
}

struct Reader<'a> {
    family: &'a Family,
    times: SpanTimes<'a>,
    is_sample: bool,
    transactions: TransactionReader<'a>,
    accesses: AccessReader<'a>,
    attributes: &'a Attributes,
    handlers: HashSet<Arc<Handler>>,
}

impl<'a> Reader<'a> {
    /// `None` if the request can't be part of any race.
    fn request(&mut self, members: &RequestSpans<'a>) -> Option<Request> {
        let RequestSpans { head, spans } = members;
        let first = head.or(spans.first().copied())?;

        let work = self.transactions.read(members);
        let accesses = self.accesses.read(*head, &work);
        let calls: Box<[Outgoing]> = spans.iter().filter_map(|span| self.outgoing(*span)).collect();
        let http = self.attributes.http(first);
        let delivery = (first.kind() == SpanKind::Consumer).then(|| Box::new(self.attributes.message(first)));
        let concerns_resource = http.is_some_and(|http| !http.is_get || http.status == 404);
        if accesses.is_empty() && calls.is_empty() && delivery.is_none() && !concerns_resource {
            return None;
        }

        let handler = self.handler(first, head.is_some());
        let starts = spans.iter().map(|span| self.times.start(*span)).filter(|start| start.is_recorded());
        let start = starts.clone().next()?;
        Some(Request {
            key: SpanKey { trace_id: first.trace_id(), span_id: first.id() },
            handler,
            clock: start.clock,
            lateness_ns: starts.map(|start| start.latest - start.earliest).max()?,
            start: start.earliest,
            end: spans.iter().map(|span| span.end().max(span.start())).max()?,
            accesses: accesses.into(),
            calls,
            causes: self.causes(first),
            http,
            delivery,
            session: work.session,
            chose_schema: work.chose_schema,
            is_lone_statement: work.is_outside_request,
            is_sampled: self.is_sample,
            has_serialization_failure: spans.iter().any(|span| self.attributes.is_serialization_failure(*span)),
            has_failed: http.map_or(head.is_some_and(StoredSpan::has_failed), |http| http.status >= 500),
        })
    }

    fn handler(&mut self, span: StoredSpan<'_>, is_head: bool) -> Arc<Handler> {
        let route = if is_head { self.attributes.route(span) } else { "a request whose span is missing".to_owned() };
        let handler = Handler { service: span.service_text().to_owned(), route };

        let shared = self.handlers.get(&handler).cloned().unwrap_or_else(|| Arc::new(handler));
        self.handlers.insert(Arc::clone(&shared));
        shared
    }

    fn parent(&self, span: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        Some(span.store().span(self.family.parent(span.index())?))
    }

    /// Some libraries nest two spans for one send. The outer one stands for both.
    fn outer_send(&self, span: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        let is_pair = |parent: &StoredSpan<'_>| parent.kind() == SpanKind::Producer && parent.name() == span.name();
        self.parent(span).filter(|parent| span.kind() == SpanKind::Producer && is_pair(parent))
    }

    fn outgoing(&self, span: StoredSpan<'a>) -> Option<Outgoing> {
        let is_send = span.kind() == SpanKind::Producer && self.outer_send(span).is_none();
        let is_call = span.kind() == SpanKind::Client
            && !self.attributes.is_of_database(span)
            && !self.transactions.statements.has_text(span);
        (span.is_timed() && (is_send || is_call)).then(|| Outgoing {
            span_id: span.id(),
            start: span.start(),
            end: span.end(),
            has_failed: span.has_failed() || self.attributes.lacks_response(span),
            is_get: self.attributes.is_get(span),
            target: self.attributes.target(span),
            message: is_send.then(|| Box::new(self.attributes.message(span))),
        })
    }

    fn causes(&self, head: StoredSpan<'a>) -> Box<[SpanKey]> {
        let parent = self.parent(head).map(|parent| self.outer_send(parent).unwrap_or(parent));
        let parent = parent.map(|parent| SpanKey { trace_id: parent.trace_id(), span_id: parent.id() });
        let links = head.links_with_context().map(|link| SpanKey { trace_id: link.trace_id, span_id: link.span_id });
        parent.into_iter().chain(links.filter(|link| Some(*link) != parent)).collect()
    }
}
