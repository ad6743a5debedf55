//! Whose error is it? Each span with an error is either an origin, or another span explains it.

use super::call::FAR;
use super::failure::Ending;
use super::inner_errors::InnerErrors;
use super::retries::Retries;
use super::timeouts::{ends_with, holder, is_timer, offset, promptly};
use super::{Failures, Family};
use crate::store::{SpanKind, SpanStore, StoredSpan};
use causet_checkers::order::Sort;
use fixedbitset::FixedBitSet;
use foldhash::HashMap;
use std::collections::BTreeMap;

/// Why a span has an error, with the position of the span that explains it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Because {
    /// This call of it failed.
    Call(usize),
    /// It was cancelled when this call beside it failed, or delivered the same result first.
    Cancelled(usize),
    /// It failed after this caller had given up.
    Abandoned(usize),
    /// Its time ran out, and this span had used most of it.
    Waited(usize),
}

impl Because {
    pub(super) fn span(self) -> usize {
        let (Self::Call(span) | Self::Cancelled(span) | Self::Abandoned(span) | Self::Waited(span)) = self;
        span
    }
}

/// The explanations of the errors of a store, by the positions of spans.
#[derive(Clone, Debug, Default)]
pub(super) struct Blame {
    pub because: HashMap<usize, Because>,
    pub origins: FixedBitSet,
    /// By origin: the span whose time it used up.
    pub timed_out: HashMap<usize, usize>,
    /// The cancelled calls with all their descendants.
    pub interrupted: FixedBitSet,
}

impl Blame {
    /// `family` is reduced, and `erring` are its visits and calls that carry an error.
    pub(super) fn new(
        store: &SpanStore,
        family: &Family,
        erring: &FixedBitSet,
        retries: &Retries,
        inner: &InnerErrors,
    ) -> Self {
        let mut blame = Self::default();
        if erring.is_clear() {
            return blame;
        }
        let errors = Errors::new(store, family, erring, inner);
        blame.interrupted.grow(store.len());
        for span in errors.endings.keys().map(|span| store.span(*span)) {
            let Some((because, call)) = errors.interruption(span) else { continue };
            blame.because.insert(span.index(), because);
            let mut next = Vec::from_iter(matches!(because, Because::Cancelled(_)).then_some(call));
            while let Some(span) = next.pop() {
                if !blame.interrupted.put(span.index()) {
                    next.extend(family.children_of(span));
                }
            }
        }
        let (fallout, mut holders) = (blame.because.clone(), HashMap::default());
        let is_reported = |span: StoredSpan<'_>| erring.contains(span.index()) && !fallout.contains_key(&span.index());
        for span in erring.ones().map(|span| store.span(span)).filter(|span| is_reported(*span)) {
            let decisive = errors.decisive(span, is_reported);
            let Some(expired) = errors.expired(span, decisive, is_reported) else {
                blame.because.extend(decisive.map(|call| (span.index(), Because::Call(call.index()))));
                continue;
            };
            let holder = *holders.entry(expired.index()).or_insert_with(|| holder(family, retries, expired));
            blame.because.insert(span.index(), Because::Waited(holder.index()));
            // An attempt that was repeated has an explanation of its own.
            if holder.index() == span.index() || retries.next(holder).is_none() {
                blame.timed_out.entry(holder.index()).or_insert(expired.index());
            }
        }
        blame.because.retain(|span, _| !blame.timed_out.contains_key(span));
        let unexplained = erring.intersection(store.failed_spans()).filter(|span| !blame.because.contains_key(span));
        blame.origins = unexplained.chain(blame.timed_out.keys().copied()).collect();
        // Without a span below it, nothing shows that a call was slow and not just lost.
        blame.timed_out.retain(|holder, expired| holder != expired || !family.children(*holder).is_empty());
        blame
    }

    /// An error does not begin in a visit that repeats the message of its callee. A server that answers with a success, as
    /// those of GraphQL do, has its error in the body.
    pub(super) fn pass_to_quoted(&mut self, store: &SpanStore, calls: &Family, inner: &InnerErrors) {
        let failures = Failures::new(store);
        let origins = self.origins.clone();
        for callee in origins.ones().map(|span| store.span(span)).filter(|visit| !visit.has_failed()) {
            let Some(message) = inner.of(callee).map(|error| failures.reason(error)) else { continue };
            let mut above = calls.upwards(callee).skip(1).take(FAR);
            let Some(caller) = above.find(|span| calls.kind(*span) != SpanKind::Client) else { continue };

            let error = inner.of(caller).unwrap_or(caller);
            if origins.contains(caller.index()) && !message.is_empty() && failures.reason(error).contains(&*message) {
                self.origins.remove(caller.index());
                self.because.extend([caller, error].map(|span| (span.index(), Because::Call(callee.index()))));
            }
        }
    }
}

/// How the spans of the traces with errors ended.
struct Errors<'a, 'b> {
    family: &'b Family,
    erring: &'b FixedBitSet,
    /// Of the spans that carry an error, and of the cancelled ones beside them.
    endings: HashMap<usize, Ending>,
    /// By span: its children that ended by themselves with an error, in the order of their ends.
    failed_calls: BTreeMap<usize, Vec<StoredSpan<'a>>>,
    /// By failed visit: the failed calls without a parent that ran during it.
    lost_calls: HashMap<usize, Vec<StoredSpan<'a>>>,
}

impl<'a, 'b> Errors<'a, 'b> {
    fn new(store: &'a SpanStore, family: &'b Family, erring: &'b FixedBitSet, inner: &InnerErrors) -> Self {
        let failures = Failures::new(store);
        let lost_calls = lost_calls(store, family, erring);
        let mut errors =
            Self { family, erring, endings: HashMap::default(), failed_calls: BTreeMap::new(), lost_calls };
        for span in erring.ones().map(|span| store.span(span)) {
            let ending = match failures.ending(span) {
                Ending::Error
                    if let Some(inner) = inner.of(span).map(|inner| failures.ending(inner))
                        && inner != Ending::Error =>
                {
                    inner
                }
                Ending::Error if gave_up(family, &failures, span) || stopped_waiting(family, erring, span) => {
                    Ending::GaveUp
                }
                ending => ending,
            };
            errors.endings.insert(span.index(), ending);
            if let Some(parent) = family.parent(span.index()).filter(|_| ending != Ending::Cancelled) {
                errors.failed_calls.entry(parent).or_default().push(span);
            }
        }
        for (parent, calls) in &mut errors.failed_calls {
            calls.order_by_number(|call| call.end());
            let beside = family.children_of(store.span(*parent)).filter(|call| failures.has_cancel_code(*call));
            errors.endings.extend(beside.map(|call| (call.index(), Ending::Cancelled)));
        }
        errors
    }

    fn ending(&self, span: StoredSpan<'_>) -> Option<Ending> {
        self.endings.get(&span.index()).copied()
    }

    fn is_cut_off(&self, span: StoredSpan<'_>) -> bool {
        self.ending(span).is_some_and(|ending| ending != Ending::Error)
    }

    /// What ended a span from outside, and the call that was ended: the span itself, or one of its callers.
    fn interruption(&self, span: StoredSpan<'a>) -> Option<(Because, StoredSpan<'a>)> {
        let is_cancelled = self.ending(span) == Some(Ending::Cancelled);
        // From the start of each caller to the end of the span.
        let (mut elapsed, mut below) = (span.duration(), None);
        for call in self.family.upwards(span).take(FAR) {
            elapsed = elapsed.saturating_add(below.replace(call).map_or(0, |below| offset(call, below)));
            let ran_until_the_end = elapsed.saturating_add(promptly(call)) >= call.duration();
            let is_stopped = matches!(self.ending(call), Some(Ending::Cancelled | Ending::GaveUp));
            if (is_cancelled || is_stopped && ran_until_the_end)
                && let Some(trigger) = self.trigger(call, is_cancelled || self.ending(call) == Some(Ending::Cancelled))
            {
                return Some((Because::Cancelled(trigger.index()), call));
            }
            if self.is_cut_off(call) && call.is_timed() && outlasts(elapsed, call) {
                return Some((Because::Abandoned(call.index()), call));
            }
        }
        None
    }

    /// The call beside this one that made their caller stop it. `is_said` is whether the spans speak of a cancellation.
    fn trigger(&self, call: StoredSpan<'a>, is_said: bool) -> Option<StoredSpan<'a>> {
        let caller = self.family.upwards(call).nth(1)?;
        let latest = call.end().saturating_add(promptly(call));
        let is_beside = |other: &StoredSpan<'_>| other.index() != call.index() && other.end() > call.start();
        let is_prompt = |other: &StoredSpan<'_>| call.end().abs_diff(other.end()) <= promptly(call);
        let failed = self.failed_calls.get(&caller.index()).map_or(&[][..], Vec::as_slice);
        let mut failed = failed[..failed.partition_point(|other| other.end() <= latest)].iter().rev().take(FAR);
        let failure = failed.find(|other| match is_said {
            // Some libraries also report their own timeout as a cancellation.
            true => is_beside(other) && (is_prompt(other) || !is_timer(call) && self.erring.contains(caller.index())),
            false => is_beside(other) && is_prompt(other) && self.ending(**other) != Some(Ending::GaveUp),
        });
        // Of hedged requests, the first response cancels the others.
        let has_won = |other: &StoredSpan<'_>| other.name() == call.name() && self.ending(*other).is_none();
        let mut others = self.family.children_of(caller).take(FAR).filter(is_beside).filter(is_prompt);
        failure.copied().or_else(|| others.find(has_won).filter(|_| is_said && !self.erring.contains(caller.index())))
    }

    /// The failed call that explains the failure of a span: the first that no successful call follows. The span got over earlier
    /// errors, and later ones may be its fallout.
    fn decisive(&self, span: StoredSpan<'a>, is_reported: impl Fn(StoredSpan<'_>) -> bool) -> Option<StoredSpan<'a>> {
        let calls = || self.family.children_of(span);
        let last_success = calls().filter(|call| self.ending(*call).is_none()).map(StoredSpan::start).max();
        let failed = || calls().filter(|call| is_reported(*call));
        let lost = self.lost_calls.get(&span.index()).into_iter().flatten().copied().filter(|call| is_reported(*call));
        let unrecovered = failed().chain(lost).filter(|call| Some(call.end()) >= last_success);
        let first = unrecovered.min_by_key(|call| (call.end(), call.id()));
        first.or_else(|| failed().max_by_key(|call| (call.end(), call.id())))
    }

    /// If a span failed because time ran out: the span whose time that was, which is itself or a caller with a deadline.
    fn expired(
        &self,
        span: StoredSpan<'a>,
        decisive: Option<StoredSpan<'a>>,
        is_reported: impl Fn(StoredSpan<'_>) -> bool,
    ) -> Option<StoredSpan<'a>> {
        let ending = self.ending(span).filter(|ending| *ending != Ending::Error && span.duration() > 0)?;
        let last = || self.family.children_of(span).filter(|call| ends_with(span, *call));
        let was_waiting = last().next().is_some() && !last().any(is_reported);
        // Callers repeat the messages of their calls.
        if decisive.is_some_and(|call| !was_waiting || self.is_cut_off(call)) {
            return None;
        }
        let callers = self.family.upwards(span).zip(self.family.upwards(span).skip(1)).take(FAR);
        let callers = callers.take_while(|(call, caller)| ends_with(*caller, *call)).map(|(_, caller)| caller);
        let ended: Vec<_> = [span].into_iter().chain(callers.filter(|of| self.erring.contains(of.index()))).collect();
        let (timer, top) = (ended.iter().copied().find(|span| is_timer(*span)), ended[ended.len() - 1]);
        // A call that inherits a deadline may get only the rest of the time.
        let is_rest = matches!(ending, Ending::Cancelled | Ending::Deadline) && span.duration() < top.duration() / 4;
        let expired = timer.unwrap_or(if is_rest { top } else { span });
        // A message that speaks of a timeout may be about something that has no span, unless the span is only a call.
        let is_running = |call: StoredSpan<'_>| offset(span, call).saturating_add(call.duration()) >= span.duration();
        let is_shown =
            ending != Ending::TimedOut || span.kind() == SpanKind::Client || timer.is_some() || last().any(is_running);
        (was_waiting && is_shown || expired.index() != span.index()).then_some(expired)
    }
}

/// A library that does not end its span when an exception passes never exports it, so the call that failed below it has no
/// parent. It belongs to the failed visit of its process and trace during which it ran, if there is exactly one.
fn lost_calls<'a>(store: &'a SpanStore, family: &Family, erring: &FixedBitSet) -> HashMap<usize, Vec<StoredSpan<'a>>> {
    let spans = || erring.ones().map(|span| store.span(span)).filter(|span| span.is_timed());
    let place = |span: StoredSpan<'_>| (span.trace(), span.process_id());
    let is_lost = |span: &StoredSpan<'_>| {
        span.kind() == SpanKind::Client && span.parent() != 0 && family.parent(span.index()).is_none()
    };
    let mut lost: HashMap<usize, Vec<StoredSpan<'a>>> = HashMap::default();
    if !spans().any(|span| is_lost(&span)) {
        return lost;
    }

    let mut visits: HashMap<_, Vec<StoredSpan<'a>>> = HashMap::default();
    for visit in spans().filter(|span| matches!(span.kind(), SpanKind::Server | SpanKind::Consumer)) {
        visits.entry(place(visit)).or_default().push(visit);
    }
    for call in spans().filter(is_lost) {
        let near = visits.get(&place(call)).filter(|visits| visits.len() <= FAR).into_iter().flatten();
        let mut around = near.filter(|visit| visit.start() <= call.start() && call.end() <= visit.end());
        // A visit below a lost call could explain that call, and be explained by it.
        if let (Some(visit), None) = (around.next(), around.next())
            && family.upwards(*visit).take(FAR).any(|above| family.parent(above.index()).is_none() && !is_lost(&above))
        {
            lost.entry(visit.index()).or_default().push(call);
        }
    }
    lost
}

/// Whether something that ended so long after the start of a call was clearly too late for it.
fn outlasts(elapsed: u64, call: StoredSpan<'_>) -> bool {
    elapsed.saturating_sub(call.duration()) > (call.duration() / 10).max(10_000_000)
}

/// Whether a call failed without a response while its callee was still working. Only durations are compared, since the clocks
/// may differ.
fn gave_up(family: &Family, failures: &Failures, call: StoredSpan<'_>) -> bool {
    let is_working = |callee: StoredSpan<'_>| match callee.has_failed() {
        _ if callee.process_id() == call.process_id() || callee.kind() == SpanKind::Consumer => false,
        // The span of a server often ends a little after it has sent an error.
        true => outlasts(callee.duration(), call),
        false => callee.duration() > call.duration(),
    };
    let is_call = !matches!(call.kind(), SpanKind::Server | SpanKind::Consumer) && call.duration() > 0;
    is_call && call.has_failed() && !failures.has_http_code(call) && family.children_of(call).any(is_working)
}

/// Whether a visit failed while the call in which it had spent most of its time was still running, and no failed call explains that.
fn stopped_waiting(family: &Family, erring: &FixedBitSet, visit: StoredSpan<'_>) -> bool {
    if matches!(visit.kind(), SpanKind::Client | SpanKind::Producer) || !visit.has_failed() || !visit.is_timed() {
        return false;
    }

    // Another process has another clock, so only its duration counts.
    let start = |call: StoredSpan<'_>| if call.process_id() == visit.process_id() { offset(visit, call) } else { 0 };
    let is_running = |call: StoredSpan<'_>| outlasts(start(call).saturating_add(call.duration()), visit);
    let calls = || family.children_of(visit).filter(|call| family.kind(*call) != SpanKind::Consumer);
    let is_awaited = |call: StoredSpan<'_>| {
        family.kind(call) != SpanKind::Producer && is_running(call) && offset(visit, call) < visit.duration() / 2
    };
    calls().any(is_awaited) && calls().all(|call| is_running(call) || !erring.contains(call.index()))
}

impl InnerErrors {
    /// Explains the failed inner spans. A visit that reports success although one of them failed by itself, as GraphQL servers
    /// do, becomes an origin.
    pub(super) fn complete(&self, blame: &mut Blame, store: &SpanStore, calls: &Family, erring: &FixedBitSet) {
        for span in store.failed_spans().ones().filter(|span| calls.is_inner(store.span(*span))) {
            let Some(owner) = calls.parent(span).map(|owner| store.span(owner)) else { continue };
            let of_owner = blame.because.get(&owner.index()).copied().filter(|of| !matches!(of, Because::Call(_)));
            match of_owner.or(self.passed_on.get(&span).map(|below| Because::Call(*below))) {
                Some(because) => _ = blame.because.insert(span, because),
                None => {
                    let is_calm = calls.children_of(owner).chain([owner]).all(|span| !erring.contains(span.index()));
                    if is_calm && owner.kind() != SpanKind::Client && !blame.interrupted.contains(owner.index()) {
                        blame.origins.grow_and_insert(owner.index());
                    }
                }
            }
        }
    }
}
