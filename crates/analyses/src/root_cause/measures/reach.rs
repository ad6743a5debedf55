//! Which points a visit reaches, and after which it ends.

use super::point::{Point, Role};
use crate::root_cause::calls::{Calls, Few, Step};
use crate::root_cause::share::Share;
use causet_traces::calls::Operation;
use causet_traces::store::{StoredSpan, Sym};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};

/// The spans that reached a point.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Reached {
    /// How often the operation made no further call.
    pub stops: Share,
    /// The same by a short hash of the kind of request and the route: stops, and all spans.
    pub variants: BTreeMap<u8, (u64, u64)>,
    /// The number of preceding calls, and the sum of their durations.
    pub calls: u64,
    pub calls_ns: u64,
    /// How many of them went to another service without a client span.
    pub direct: u64,
    pub role: Role,
    /// How many of the stops have a code or status for success, and how many follow a response of a cache.
    pub succeeded: u64,
    pub after_cache: u64,
}

/// A point that a span reached.
#[derive(Clone, Copy)]
pub(crate) struct Reach<'a> {
    pub point: Point<Sym>,
    /// The call before it, or the span itself.
    span: StoredSpan<'a>,
    role: Role,
    /// Whether no call follows.
    pub is_last: bool,
    /// Whether that says nothing about the span.
    pub is_excused: bool,
}

impl<'a> Reach<'a> {
    fn first(of: Operation, role: Role, span: StoredSpan<'a>) -> Self {
        Self { point: Point { of, after: [Sym::EMPTY; 2] }, span, role, is_last: false, is_excused: false }
    }
}

/// Visits the first point of a span, and the one after each call that it made.
#[inline(always)]
fn follow<'a>(
    calls: &Calls<'a>,
    first: Reach<'a>,
    made: &[StoredSpan<'a>],
    is_excused: bool,
    visit: &mut impl FnMut(Reach<'a>),
) {
    let mut last = first;
    for &call in made {
        // Only a span of another process answers a call.
        if first.role == Role::Call && call.process_id() == first.span.process_id() {
            continue;
        }

        visit(last);
        // Without a client span between them, the child itself is the callee.
        let callee = calls.callee(call).filter(|_| !calls.parties.are_apart(call, first.span));
        last.point.after = [callee.unwrap_or(call).service(), calls.names.work(call)];
        last.span = call;
    }
    visit(Reach { is_last: true, is_excused, ..last });
}

/// Visits the points that a span reached; none if more of its calls or jobs may still be exported.
pub(crate) fn reached<'a>(calls: &Calls<'a>, step: &Step<'a>, mut visit: impl FnMut(Reach<'a>)) {
    let (role, span) = (Role::of(step.kind), step.span);
    let may_await_job = || calls.watermark.precedes(span) || calls.messages.may_be_queued(span);
    if calls.is_at_ragged_end(span) || role == Role::Message && may_await_job() {
        return;
    }

    let handler = (role == Role::Message).then(|| calls.messages.handler(span).or(step.callee)).flatten();
    let made = if role == Role::Message { handler.as_slice() } else { &step.children };
    let is_excused = has_reason(calls, step);
    follow(calls, Reach::first(step.operation, role, span), made, is_excused, &mut visit);

    let is_opaque = || !calls.account.is_origin(span) && !declares_success(calls, span);
    if role == Role::Visit && step.children.is_empty() && is_opaque() {
        for inner in calls.with_inner_spans(span) {
            let mut parts: Few<_> =
                calls.all_spans.children_of(inner).filter(|part| !calls.failures.is_echo(*part)).collect();
            parts.sort_by_key(|part| part.start());
            let of = Operation { service: span.service(), name: calls.names.work(inner), peer: span.service() };
            follow(calls, Reach::first(of, Role::Inner, inner), &parts, is_excused, &mut visit);
        }
    }
}

/// Whether a span failed because of a call, was cancelled, has lost spans, found nothing to do, or is a call that failed, which `failures` counts.
#[inline]
fn has_reason(calls: &Calls<'_>, step: &Step<'_>) -> bool {
    let (account, span) = (calls.account, step.span);
    let is_unsent = || step.children.iter().chain([&span]).any(|span| account.carries_error(*span));
    // A GraphQL server has no error status when its call times out or finds nothing, or its user leaves.
    let was_cut_off = |call| {
        account.carries_error(call)
            && (calls.failures.has_timed_out(call)
                || calls.failures.is_not_found(call)
                || calls.failures.departure(calls.family, call).is_some())
    };
    account.because(span).is_some()
        || account.is_interrupted(span)
        || step
            .children
            .last()
            .is_some_and(|last| account.is_idle(*last) || calls.is_handled(*last) || was_cut_off(*last))
        || if Role::of(step.kind) == Role::Visit {
            calls.may_lack_calls(span) && !span.has_failed()
        } else {
            is_unsent()
        }
}

fn declares_success(calls: &Calls<'_>, span: StoredSpan<'_>) -> bool {
    calls.declared(span).success && !calls.account.is_origin(span) && !span.has_failed()
}

/// How a span reached a point, in the terms of [`Reached`].
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Arrival {
    pub point: Point<Sym>,
    /// Whether no call follows; nothing if that says nothing about the span.
    pub stops: Option<bool>,
    role: Role,
    variant: u8,
    pub is_direct: bool,
    has_succeeded: bool,
    is_after_cache: bool,
}

/// Every span has arrivals, and a derived hash would take a step for each field. The flags that it omits rarely differ.
impl Hash for Arrival {
    #[inline(always)]
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Point { of, after } = self.point;
        let pair = |high: Sym, low: Sym| (high.index() as u64) << u32::BITS | low.index() as u64;
        let rest = (of.peer.index() as u64) << 9 | u64::from(self.variant) << 1 | u64::from(self.stops == Some(true));
        state.write_u64(pair(of.service, of.name));
        state.write_u64(pair(after[0], after[1]));
        state.write_u64(rest);
    }
}

/// Those of a span, each with the duration of the call before it.
pub(crate) fn arrivals<'a>(calls: &Calls<'a>, step: &Step<'a>, mut note: impl FnMut(Arrival, u64)) {
    let route = calls.kinds.route(step.span);
    let calls_directly = step.calls_directly();
    let variant = (u64::from(step.request.kind) ^ route.rotate_left(8)) as u8;
    reached(calls, step, |Reach { point, span, role, is_last, is_excused }| {
        let stops = (!is_excused).then_some(is_last);
        let is_sound = || [span, step.span].iter().all(|span| !calls.account.carries_error(*span));
        let is_direct = calls_directly && span.service() != step.operation.service;
        let has_succeeded = stops == Some(true) && declares_success(calls, step.span);
        let is_after_cache = stops == Some(true) && is_sound() && calls.declared(span).calls_cache;
        note(Arrival { point, stops, role, variant, is_direct, has_succeeded, is_after_cache }, span.duration());
    });
}

impl Reached {
    /// Adds what is equal for so many spans.
    pub(crate) fn add_arrivals(&mut self, arrival: &Arrival, spans: u64, calls_ns: u64) {
        self.calls_ns = self.calls_ns.saturating_add(calls_ns);
        self.role = self.role.max(arrival.role);
        self.calls += spans;
        self.direct += spans * u64::from(arrival.is_direct);
        self.succeeded += spans * u64::from(arrival.has_succeeded);
        self.after_cache += spans * u64::from(arrival.is_after_cache);
        if let Some(stops) = arrival.stops {
            self.add_variant(arrival.variant, (spans * u64::from(stops), spans));
        }
    }

    pub(crate) fn add_variant(&mut self, variant: u8, (stops, spans): (u64, u64)) {
        let known = self.variants.entry(variant).or_default();
        *known = (known.0 + stops, known.1 + spans);
    }
}
