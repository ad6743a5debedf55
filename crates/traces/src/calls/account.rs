//! Who waited for whom: says once, for each failure and for each stretch of a request's time, whose it is.
//!
//! | what | belongs to | where |
//! |---|---|---|
//! | the error of a caller | the call that failed first, even if a span between them is missing | `blame` |
//! | the error of a span that waits for a batch or job | that batch or job, if it failed | `shared_errors`, `waiters` |
//! | an error that repeats one in a successful response | the callee that answered | `blame` |
//! | a cancelled call | the call beside it whose failure ended it | `blame` |
//! | a timeout | the span that used most of the time until then, however deep, or the call that it waited for | `blame`, `timeouts` |
//! | a failed attempt, and the pause until the next | the callee that refused | `retries` |
//! | a blocking receive outside of a request | nobody | `idle` |
//! | the time in which a child runs | that child | `waiting` |
//! | the time and the error of an inner span | its visit | `reduction`, `inner_errors` |
//!
//! Apart from batches and jobs, each trace is judged alone. So the account needs no healthy traces, and the stated family has the
//! same one however traces are divided.

use super::blame::{Because, Blame};
use super::call::FAR;
use super::idle::IdleTimes;
use super::inner_errors::InnerErrors;
use super::reduction::reduce;
use super::retries::Retries;
use super::timeouts::{is_timer, promptly};
use super::{Failures, Family};
use crate::store::{SpanKind, SpanStore, StatusCode, StoredSpan};
use fixedbitset::FixedBitSet;

/// Maximum number of spans through which an error is followed. Real traces are less deep; the limit avoids quadratic time on
/// artificial ones.
const DEEPEST: usize = 1000;

/// Whose the failures and the times of a store are.
#[derive(Clone, Debug, Default)]
pub struct Account {
    /// The visits and calls, if there are other spans.
    reduced: Option<Box<Family>>,
    inner_errors: InnerErrors,
    /// The visits and calls that [carry an error](Self::carries_error).
    erring: FixedBitSet,
    /// The inner spans with a call below them.
    wrappers: FixedBitSet,
    blame: Blame,
    pub(super) retries: Retries,
    idle: IdleTimes,
}

impl Family {
    /// The account of the store that this is about, computed once. O(n log n) in the traces with errors.
    #[inline]
    pub fn account(&self, store: &SpanStore) -> &Account {
        self.account.get_or_init(|| {
            let idle = IdleTimes::new(store, self);
            let reduced = reduce(store, self, &idle, &FixedBitSet::new()).map(Box::new);
            let calls = reduced.as_deref().unwrap_or(self);
            let erring = erring(store, calls);
            let inner_errors = InnerErrors::new(store, [self, calls], &erring);
            let retries = Retries::new(store, calls, &erring);
            let mut blame = Blame::new(store, calls, &erring, &retries, &inner_errors);
            inner_errors.complete(&mut blame, store, calls, &erring);
            blame.pass_to_quoted(store, calls, &inner_errors);
            blame.pass_to_shared(store, self);
            let wrappers = wrappers(store, self, calls);
            Account { reduced, inner_errors, erring, wrappers, blame, retries, idle }
        })
    }

    /// The visits and calls of this family, without the spans inside of processes. The account is about these.
    #[inline]
    pub fn reduced(&self, store: &SpanStore) -> &Self {
        self.account(store).reduced.as_deref().unwrap_or(self)
    }

    /// The children of a span.
    #[inline]
    pub fn children_of<'a>(&self, span: StoredSpan<'a>) -> impl Iterator<Item = StoredSpan<'a>> + Clone {
        self.children(span.index()).iter().map(move |&child| span.store().span(child as usize))
    }

    /// A span and its ancestors.
    #[inline]
    pub fn upwards<'a>(&self, span: StoredSpan<'a>) -> impl Iterator<Item = StoredSpan<'a>> {
        std::iter::successors(Some(span), |span| Some(span.store().span(self.parent(span.index())?)))
    }
}

impl Account {
    /// Whether an error comes from a span, or through it: some libraries set no status on the caller's side.
    #[inline]
    pub fn carries_error(&self, span: StoredSpan<'_>) -> bool {
        self.erring.contains(span.index())
    }

    /// Whether a span inside of a process has a call below it, so that its duration and outcome may only repeat those of that call.
    #[inline]
    pub fn is_wrapper(&self, span: StoredSpan<'_>) -> bool {
        self.wrappers.contains(span.index())
    }

    /// Whether an error begins in a span: it failed and no other span explains that, or a caller timed out because of it.
    #[inline]
    pub fn is_origin(&self, span: StoredSpan<'_>) -> bool {
        self.blame.origins.contains(span.index())
    }

    /// The positions of all such spans.
    pub fn origins(&self) -> impl Iterator<Item = usize> {
        self.blame.origins.ones()
    }

    /// The span that explains the error of another one, and how.
    #[inline]
    pub fn because(&self, span: StoredSpan<'_>) -> Option<Because> {
        self.blame.because.get(&span.index()).copied()
    }

    /// The spans that explain each other's errors, from this one to the origin, and to its inner span that failed.
    pub fn way<'a>(&self, span: StoredSpan<'a>) -> impl Iterator<Item = StoredSpan<'a>> {
        let next = |span: &StoredSpan<'a>| self.next(*span).or_else(|| self.inner_errors.of(*span));
        std::iter::successors(Some(span), next).take(DEEPEST)
    }

    fn next<'a>(&self, span: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        Some(span.store().span(self.because(span)?.span()))
    }

    /// The inner span of a visit or call that failed by itself.
    pub fn inner_error<'a>(&self, span: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        self.inner_errors.of(span)
    }

    /// The visit or call in which the error of another span began.
    pub fn origin<'a>(&self, span: StoredSpan<'a>) -> StoredSpan<'a> {
        std::iter::successors(Some(span), |span| self.next(*span)).take(DEEPEST).last().unwrap_or(span)
    }

    /// Whether a span only failed because it was cancelled, or because its caller had left.
    pub fn is_fallout(&self, span: StoredSpan<'_>) -> bool {
        matches!(self.because(span), Some(Because::Cancelled(_) | Because::Abandoned(_)))
    }

    /// Whether a span belongs to a cancelled call. Its duration and its missing calls then say nothing about it.
    #[inline]
    pub fn is_interrupted(&self, span: StoredSpan<'_>) -> bool {
        self.blame.interrupted.contains(span.index())
    }

    /// The span that timed out because this one took so long.
    pub fn timed_out<'a>(&self, span: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        self.blame.timed_out.get(&span.index()).map(|waiting| span.store().span(*waiting))
    }

    /// Whether anything shows that a span ended at a deadline: its error, that of a caller, or its round duration. A handler that
    /// crashes also ends before its calls do.
    pub fn shows_deadline(&self, calls: &Family, failures: &Failures, span: StoredSpan<'_>) -> bool {
        let callers = calls.upwards(span).take(FAR);
        let mut errors = callers.flat_map(|span| [Some(span), self.inner_error(span)]).flatten();
        is_timer(span) || errors.any(|span| failures.has_timed_out(span))
    }

    /// The first span with the error of an origin. One that only took too long has none; then it is the span that timed out.
    pub fn first_error<'a>(&self, origin: StoredSpan<'a>) -> StoredSpan<'a> {
        let first = self.timed_out(origin).filter(|_| !origin.has_failed()).unwrap_or(origin);
        self.inner_error(first).unwrap_or(first)
    }

    /// The same among the visits and calls of the reduced family, at whichever end of a call the error is recorded.
    pub fn first_failure<'a>(&self, calls: &Family, origin: StoredSpan<'a>) -> StoredSpan<'a> {
        let first = self.timed_out(origin).filter(|_| !calls.has_failed(origin)).unwrap_or(origin);
        calls.answer(first).filter(|visit| calls.has_failed(*visit)).unwrap_or(first)
    }

    /// Whether the request went on after an error: a caller did not fail, or failed later because of another call.
    pub fn is_survived(&self, family: &Family, origin: StoredSpan<'_>) -> bool {
        let first = self.timed_out(origin).unwrap_or(origin);
        // A driver's span without a status says nothing about the outcome.
        let is_driver = |span: StoredSpan<'_>| {
            span.parent() == 0 && span.kind() == SpanKind::Internal && span.status() == StatusCode::Unset
        };
        let calls = family.upwards(first).zip(family.upwards(first).skip(1)).take(FAR);
        let mut calls = calls.filter(|(call, caller)| !is_driver(*caller) || self.retried_at(*call).is_some());
        !self.carries_error(first)
            || calls.any(|(call, caller)| {
                let is_next = |other: &StoredSpan<'_>| {
                    other.start() >= call.start() + call.duration() && other.name() != call.name()
                };
                let mut later = family.children_of(caller).take(FAR).filter(is_next);
                !self.carries_error(caller) || later.any(|other| self.carries_error(other) && !self.is_fallout(other))
            })
    }

    /// When the next attempt began, if a span is a failed attempt that was repeated.
    #[inline]
    pub fn retried_at(&self, span: StoredSpan<'_>) -> Option<u64> {
        self.retries.next(span)
    }

    /// The positions of all such attempts, in any order.
    pub fn retried(&self) -> impl Iterator<Item = usize> {
        self.retries.attempts()
    }

    /// Whether a span waits for work to arrive, and no request waits for it.
    #[inline]
    pub fn is_idle(&self, span: StoredSpan<'_>) -> bool {
        self.idle.spans.contains(span.index())
    }

    /// The duration of a span without the time in which it was idle.
    #[inline]
    pub fn busy(&self, span: StoredSpan<'_>) -> u64 {
        span.duration().saturating_sub(self.idle.within(span))
    }
}

/// O(spans).
fn wrappers(store: &SpanStore, family: &Family, calls: &Family) -> FixedBitSet {
    let mut wrappers = FixedBitSet::with_capacity(store.len());
    for call in store.iter().filter(|span| !calls.is_inside(*span)) {
        for above in family.upwards(call).skip(1).take_while(|span| calls.is_inside(*span)) {
            if wrappers.put(above.index()) {
                break;
            }
        }
    }
    wrappers
}

/// The visits and calls that failed, at whichever end of a call the status was set.
fn erring(store: &SpanStore, calls: &Family) -> FixedBitSet {
    let mut erring = FixedBitSet::with_capacity(store.len());
    let failed = || store.failed_spans().ones().map(|span| store.span(span)).filter(|span| !calls.is_inner(*span));
    for failed in failed() {
        erring.insert(failed.index());
        let Some(caller) = calls.upwards(failed).nth(1) else { continue };
        let is_retry =
            |other: StoredSpan<'_>| other.name() == failed.name() && other.start() > failed.start() + failed.duration();
        let is_sending = calls.kind(caller) == SpanKind::Producer && calls.kind(failed) == SpanKind::Client;
        let is_silent = (calls.kind(caller) == SpanKind::Client || is_sending) && caller.status() == StatusCode::Unset;
        if is_silent && !calls.children_of(caller).take(FAR).any(is_retry) {
            erring.insert(caller.index());
        }
    }
    // A server without a status passes on the error of its call if its own caller got one, such as a 404.
    for call in erring.clone().ones().map(|span| store.span(span)) {
        let mut above = calls.upwards(call).skip(1);
        if let (Some(server), Some(client)) = (above.next(), above.next())
            && (calls.kind(server), calls.kind(client)) == (SpanKind::Server, SpanKind::Client)
            && client.has_failed()
            && server.duration() <= client.duration() + promptly(client)
        {
            erring.insert(server.index());
        }
    }
    erring
}
