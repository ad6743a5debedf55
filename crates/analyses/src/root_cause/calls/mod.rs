//! The visits and calls of a store with all that is known about them: who runs them, what they do, and whom they call.

pub(super) mod ladder;
pub(super) mod messages;
pub(super) mod names;
pub(super) mod parties;
pub(super) mod paths;
pub(super) mod request;
pub(super) mod setting;
pub(super) mod targets;

use causet_traces::calls::waiting::is_leaked;
use causet_traces::calls::{
    Account, Amounts, Call, Classes, Databases, Failures, Family, Operation, OwnWork, RequestKinds, Sampling,
};
use causet_traces::store::{Any, SpanKind, SpanStore, StatusCode, StoredSpan, Sym, Watermark};
use foldhash::HashSet;
use ladder::Footing;
use messages::Messages;
use names::Names;
use parties::{Parties, Party};
use request::Request;
use setting::Setting;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::num::NonZeroU32;
use targets::Targets;

/// The calls between the services of a store.
pub(super) struct Calls<'a> {
    pub store: &'a SpanStore,
    /// Of the visits and calls.
    pub family: &'a Family,
    /// With the inner spans, which only add details.
    pub all_spans: &'a Family,
    pub account: &'a Account,
    /// Those of the table of calls.
    pub classes: &'a Classes,
    declared: Vec<Declared>,
    pub amounts: Amounts<'a>,
    pub databases: Databases,
    pub failures: Failures,
    pub kinds: &'a RequestKinds,
    pub messages: Messages,
    pub names: Names<'a>,
    pub parties: Parties,
    pub sampling: Sampling,
    pub targets: Targets,
    /// Whether spans inside of a process count as calls because they failed, while those that succeed do not.
    pub has_failing_leaves: bool,
    pub watermark: Watermark,
    /// The recorded operations that have a callee in any trace.
    callers: BTreeSet<Operation<Sym>>,
    /// Those whose callees, or those of their calls, seem to be missing after the watermark.
    ragged: BTreeSet<Operation<Sym>>,
    own_work: OwnWork<'a>,
    /// By trace and resource: the processes that have lost a span, as when a cancelled task never ends its own.
    torn: HashSet<[usize; 2]>,
    /// By span: its first child that belongs to another service, if any.
    callee: Vec<Option<NonZeroU32>>,
}

/// What the spans of a class say about themselves.
pub(super) struct Declared {
    /// Whether they say that they succeeded, and do not only lack an error.
    pub success: bool,
    pub calls_cache: bool,
}

/// Nearly all spans have only a few calls, which then need no allocation.
pub(super) type Few<T> = smallvec::SmallVec<T, 4>;

/// A visit or call with its calls.
pub(super) struct Step<'a> {
    pub span: StoredSpan<'a>,
    /// The kind that it acts as.
    pub kind: SpanKind,
    pub request: Request,
    pub operation: Operation<Sym>,
    /// By start. Of several attempts, only the last one is a call.
    pub children: Few<StoredSpan<'a>>,
    /// The first child that belongs to another service.
    pub callee: Option<StoredSpan<'a>>,
}

impl Step<'_> {
    /// When its calls ran, by their clocks.
    pub(super) fn intervals(&self) -> impl Iterator<Item = (u64, u64)> {
        self.children.iter().map(|child| (child.start(), child.start() + child.duration()))
    }

    /// Whether the span calls other services without client spans.
    pub(super) fn calls_directly(&self) -> bool {
        let is_visit = matches!(self.kind, SpanKind::Server | SpanKind::Consumer | SpanKind::Internal);
        is_visit && self.callee.is_some_and(|callee| callee.kind() == SpanKind::Server)
    }
}

impl<'a> Calls<'a> {
    /// O(n log n).
    pub(super) fn new(store: &'a SpanStore, family: &'a Family) -> Self {
        Self::within(store, family, None, &HashSet::default())
    }

    /// If the store has only a part of the traces, what all of them say is `known`. Otherwise, `familiar` are the operations of
    /// the reference.
    pub(super) fn within(
        store: &'a SpanStore,
        all_spans: &'a Family,
        known: Option<&Setting<Sym>>,
        familiar: &HashSet<Footing<'_>>,
    ) -> Self {
        let all_spans = all_spans.by_waits(store);
        let family = all_spans.reduced(store);
        let parties = Parties::new(store, family, known.map(|known| (&known.processes, &known.clusters)));
        let (databases, failures) = (Databases::new(store), Failures::new(store));
        let classes = all_spans.table(store).classes();
        let declared = classes.firsts(store).map(|span| Declared {
            success: declares_success(&failures, span),
            calls_cache: databases.is_key_value_store(span),
        });
        let declared = declared.collect();

        let is_leaf = |span: StoredSpan<'_>| {
            let is_inside =
                matches!(span.kind(), SpanKind::Internal | SpanKind::Unspecified) || databases.gets_connection(span);
            is_inside && !family.is_inner(span)
        };
        let has_failing_leaves = known.is_some_and(|known| known.has_failing_leaves)
            || store.failed_spans().ones().any(|span| is_leaf(store.span(span)));

        let mut calls = Self {
            classes,
            declared,
            account: all_spans.account(store),
            amounts: Amounts::new(store, all_spans),
            databases,
            failures,
            kinds: all_spans.kinds(store),
            messages: Messages::new(store, all_spans, known.map(|known| &known.transits)),
            names: Names::new(store, all_spans, known, familiar),
            sampling: Sampling::new(store),
            targets: Targets::default(),
            callee: Vec::new(),
            watermark: store.watermark(),
            callers: BTreeSet::new(),
            ragged: BTreeSet::new(),
            own_work: OwnWork::new(store, all_spans),
            torn: (all_spans.orphans(store))
                .filter(|orphan| matches!(orphan.kind(), SpanKind::Internal | SpanKind::Client))
                .map(|orphan| [orphan.trace(), orphan.process_id().index()])
                .collect(),
            has_failing_leaves,
            store,
            family,
            all_spans,
            parties,
        };
        calls.callee = callees(&calls);
        calls.callers = known.map_or_else(|| callers(&calls), |known| known.callers.clone());
        calls.ragged = known.map_or_else(|| ragged(&calls), |known| known.ragged.clone());
        calls.targets = Targets::new(&calls, known.map(|known| &known.reached));
        calls
    }

    /// Whether a sampler has left out requests, and stated their chances.
    pub(super) fn has_weights(&self) -> bool {
        self.sampling.max_weight() > 1.0
    }

    /// By trace: when its request began. Only the clock of the root span counts, since those of other hosts may be wrong.
    pub(super) fn starts(&self) -> Vec<Option<u64>> {
        let mut starts = self.store.trace_starts();
        let roots = self.family.requests(self.store).filter(|root| root.start() > 0);
        roots.for_each(|root| starts[root.trace()] = Some(root.start()));
        starts
    }

    /// A span with its calls.
    #[inline]
    pub(super) fn step(&self, request: Request, span: StoredSpan<'a>) -> Step<'a> {
        let (kind, mut children) = (self.family.kind(span), Few::new());
        for child in self.family.children_of(span) {
            // The steps of a workflow may come long after its start.
            if (kind != span.kind() || !is_leaked(span, child)) && self.account.retried_at(child).is_none() {
                children.push(child);
            }
        }
        if children.len() > 1 {
            children.sort_by_key(|child| (child.start(), Reverse(child.end())));
        }
        Step { span, kind, request, operation: self.operation(span), callee: self.callee(span), children }
    }

    /// The first child of a span that belongs to another service.
    #[inline]
    pub(super) fn callee(&self, span: StoredSpan<'_>) -> Option<StoredSpan<'a>> {
        self.callee[span.index()].map(|callee| self.store.span(callee.get() as usize - 1))
    }

    /// Whether some calls of a visit may be below a span that is missing.
    pub(super) fn may_lack_calls(&self, visit: StoredSpan<'_>) -> bool {
        self.torn.contains(&[visit.trace(), visit.process_id().index()])
    }

    /// Whether a call went to a service without spans, which called that of `server` in turn.
    fn is_relayed(&self, client: StoredSpan<'_>, server: StoredSpan<'_>) -> bool {
        let called = self.names.text(self.names.peer(client).name);
        !called.is_empty()
            && !paths::is_named_after(called, server.service_text())
            && paths::is_relayed(self.kinds, client, server)
    }

    /// What the request does that begins with a span.
    pub(super) fn request_name(&self, head: StoredSpan<'_>) -> Sym {
        self.names.work(self.kinds.handler(self.all_spans, head))
    }

    /// The span that stands for the trace of another one.
    pub(super) fn root(&self, span: StoredSpan<'a>) -> StoredSpan<'a> {
        self.family.roots()[span.trace()].map_or(span, |root| self.store.span(root as usize))
    }

    /// Whether an error begins in a span that its caller did not expect.
    pub(super) fn is_origin(&self, span: StoredSpan<'_>) -> bool {
        self.account.is_origin(span) && !self.is_handled(span) && !self.awaits_origin(span)
    }

    /// Whether a database has refused a duplicate, and its caller went on: that is how programs find out that a row exists.
    pub(super) fn is_handled(&self, span: StoredSpan<'_>) -> bool {
        span.has_failed()
            && self.databases.is_named_by(span)
            && self
                .family
                .upwards(span)
                .find(|above| !self.databases.is_named_by(*above))
                .is_some_and(|caller| !caller.has_failed())
            && self.databases.is_unique_violation(span, &self.failures.reason(span))
    }

    /// Whether the error of an origin reaches a resolver of GraphQL.
    pub(super) fn fails_resolver(&self, origin: StoredSpan<'_>) -> bool {
        /// The limit avoids quadratic time on artificial traces.
        const MAX_DEPTH: usize = 32;

        let Some(field) = self.store.key("graphql.field.name") else { return false };
        let mut above = self.all_spans.upwards(self.account.first_error(origin)).take(MAX_DEPTH);
        above.any(|span| span.has_failed() && span.attribute(field).is_some())
    }

    pub(super) fn declared(&self, span: StoredSpan<'_>) -> &Declared {
        &self.declared[self.classes.of(span)]
    }

    /// Who runs a span.
    pub(super) fn party(&self, span: StoredSpan<'_>) -> Party<Sym> {
        self.parties.of(span)
    }

    /// Who does the work of a span, or fails to: whom it calls, or else its own party.
    pub(super) fn worker(&self, step: &Step<'_>) -> Party<Sym> {
        match (step.callee, step.kind) {
            (None, _) | (_, SpanKind::Producer) => self.targets.worker(self, step.span, step.operation),
            (Some(callee), SpanKind::Client) => self.party(callee),
            (Some(callee), SpanKind::Unspecified) if !step.span.has_failed() => self.party(callee),
            (Some(_), _) => self.party(step.span),
        }
    }

    /// What a span does. The peer is the address that the span names: a call that fails often has no callee, and must still be
    /// compared with those that succeed.
    pub(super) fn operation(&self, span: StoredSpan<'_>) -> Operation<Sym> {
        Operation { service: span.service(), name: self.names.work(span), peer: self.names.peer(span).address }
    }

    /// The same by the name of the span, which is equal in all partitions. The peer tells `GET` of HTTP from that of Redis.
    fn recorded_operation(&self, span: StoredSpan<'_>) -> Operation<Sym> {
        Operation { name: span.name(), ..self.operation(span) }
    }

    /// The time in which a span waited for none of its calls or jobs, nor for their next attempt.
    #[inline]
    pub(super) fn own_time(&self, span: StoredSpan<'_>) -> u64 {
        self.own_work.ns(span)
    }

    /// Whether that time is the span's own, and not that of a child which is lost or has yet to be exported.
    #[inline]
    pub(super) fn knows_own_time(&self, step: &Step<'_>) -> bool {
        !self.may_lack_callee(step.span)
            && (step.kind == SpanKind::Client || !self.own_work.may_be_of_orphan(step.span))
    }

    /// Whether a span is of a kind that has callees, and ends too late for them to have been exported. A client span has only one.
    #[inline]
    fn may_lack_callee(&self, span: StoredSpan<'_>) -> bool {
        // An orphan may have been taken for the callee, although the spans between the two are yet to come.
        let has_its_parent = |callee: StoredSpan<'_>| {
            self.all_spans.parent(callee.index()).is_some_and(|parent| self.store.span(parent).id() == callee.parent())
        };
        self.watermark.precedes(span)
            && self.callers.contains(&self.recorded_operation(span))
            && !(self.family.kind(span) == SpanKind::Client && self.callee(span).is_some_and(has_its_parent))
    }

    /// Whether the calls of a span can't be counted yet. That is decided for its whole operation, since the spans that call nobody
    /// are always complete, and would seem to have become more frequent.
    #[inline]
    pub(super) fn is_at_ragged_end(&self, span: StoredSpan<'_>) -> bool {
        self.watermark.precedes(span) && self.ragged.contains(&self.recorded_operation(span))
    }

    /// Whether a callee has answered with an error, and has yet to export the span that shows where it began. A gateway may
    /// answer for a server that is down, which will never export one.
    fn awaits_origin(&self, call: StoredSpan<'_>) -> bool {
        const GATEWAY_ERRORS: std::ops::RangeInclusive<i64> = 502..=504;

        call.kind() == SpanKind::Client
            && self.callee(call).is_none()
            && self.may_lack_callee(call)
            && self.failures.http_codes(call).any(|code| code >= 500 && !GATEWAY_ERRORS.contains(&code))
    }

    /// The spans of a process that belong to a visit or call, with that span itself.
    pub(super) fn with_inner_spans(&self, span: StoredSpan<'a>) -> Few<StoredSpan<'a>> {
        let (mut spans, mut next) = (Few::from([span]), 0);
        while let Some(&span) = spans.get(next) {
            spans.extend(self.all_spans.children_of(span).filter(|child| self.family.is_inner(*child)));
            next += 1;
        }
        spans
    }
}

fn declares_success(failures: &Failures, span: StoredSpan<'_>) -> bool {
    let Some(code) = failures.codes().find_map(|key| span.attribute(key)) else {
        return span.status() == StatusCode::Ok;
    };
    match span.store().integer(code) {
        Some(code) => code == 0 || (100..400).contains(&code),
        None => matches!(code, Any::Str(code) if span.store().text(code) == "OK"),
    }
}

/// By span: its first child that belongs to another service, with its position from 1.
fn callees(calls: &Calls<'_>) -> Vec<Option<NonZeroU32>> {
    let Calls { store, family, parties, .. } = calls;
    let mut callees: Vec<Option<NonZeroU32>> = vec![None; store.len()];
    for Call { caller, callee: span } in Call::all(store, family) {
        let first = &mut callees[caller.index()];
        if parties.are_apart(caller, span)
            && first.is_none_or(|first| span.start() < store.span(first.get() as usize - 1).start())
            && !calls.is_relayed(caller, span)
        {
            *first = NonZeroU32::new(span.index() as u32 + 1);
        }
    }
    callees
}

/// The recorded operations of the spans that have a callee.
fn callers(calls: &Calls<'_>) -> BTreeSet<Operation<Sym>> {
    let mut has_callee = vec![false; calls.declared.len()];
    for span in calls.store.iter().filter(|span| calls.callee[span.index()].is_some()) {
        has_callee[calls.classes.of(span)] = true;
    }

    let classes = calls.classes.firsts(calls.store).zip(has_callee);
    classes.filter(|(_, has_callee)| *has_callee).map(|(span, _)| calls.recorded_operation(span)).collect()
}

/// The recorded operations of the spans that may lack a callee, and of the visits that these are calls of.
fn ragged(calls: &Calls<'_>) -> BTreeSet<Operation<Sym>> {
    let incomplete = calls.store.iter().filter(|span| calls.may_lack_callee(*span));
    let with_visits = incomplete.flat_map(|span| calls.family.upwards(span).take(2));
    with_visits.map(|span| calls.recorded_operation(span)).collect()
}
