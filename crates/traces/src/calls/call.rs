//! A call: a span whose parent belongs to another process.

use super::Family;
use crate::store::{SpanKind, SpanStore, StoredSpan};

/// Maximum number of callers of a span, and of the calls beside it, that are examined. Real traces rarely need more; the limit
/// avoids quadratic time on artificial ones.
pub(super) const FAR: usize = 32;

/// A call or a message from one process to another.
#[derive(Clone, Copy)]
pub struct Call<'a> {
    /// A client or producer span; without one, whichever span made the call.
    pub caller: StoredSpan<'a>,
    pub callee: StoredSpan<'a>,
}

/// What one call shows of the two clocks, in nanoseconds. A call reaches the callee after it was sent, and its response
/// arrives after it was sent (R. Cristian, 1989).
#[derive(Clone, Copy)]
pub struct SkewBounds {
    /// The callee's clock is at most this far ahead of the caller's.
    pub most: i64,
    /// It is at least this far ahead; only known if the caller got the reply.
    pub least: Option<i64>,
}

impl<'a> Call<'a> {
    /// The call that a span handles.
    #[inline]
    pub fn to(callee: StoredSpan<'a>, family: &Family) -> Option<Self> {
        let caller = callee.store().span(family.parent(callee.index())?);
        (caller.process_id() != callee.process_id()).then_some(Self { caller, callee })
    }

    /// The calls of a store, in the order of their callees.
    pub fn all(store: &'a SpanStore, family: &Family) -> impl Iterator<Item = Self> {
        store.iter().filter_map(|callee| Self::to(callee, family))
    }

    /// Whether the processes belong to different services, rather than being instances of one.
    #[inline]
    pub fn is_between_services(self) -> bool {
        self.caller.service() != self.callee.service()
    }

    /// Whether the caller expects a response.
    #[inline]
    pub fn is_synchronous(self) -> bool {
        self.caller.kind() == SpanKind::Client && self.callee.kind() == SpanKind::Server
    }

    /// Whether it is a message, and no request.
    #[inline]
    pub fn is_message(self) -> bool {
        self.caller.kind() == SpanKind::Producer && self.callee.kind() == SpanKind::Consumer
    }

    /// The span that covers the call as the caller saw it, with the network: the client span if there is one.
    #[inline]
    fn observer(self) -> StoredSpan<'a> {
        if self.caller.kind() == SpanKind::Client { self.caller } else { self.callee }
    }

    /// How long the call took for the caller; for a message, from sending until it was handled. `None` if it never ended.
    #[inline]
    pub fn latency(self) -> Option<u64> {
        let observer = self.observer();
        observer.is_timed().then(|| self.queued().saturating_add(observer.duration()))
    }

    /// How long a message waited until its handling began; 0 for other calls.
    #[inline]
    pub(crate) fn queued(self) -> u64 {
        let is_known = self.is_message() && self.caller.is_timed();
        if is_known { self.callee.start().saturating_sub(self.caller.start()) } else { 0 }
    }

    /// Whether the callee or the client span failed. Other callers may have failed for a reason of their own.
    #[inline]
    pub fn has_failed(self) -> bool {
        self.callee.has_failed() || self.observer().has_failed()
    }

    /// `None` if a start is missing.
    #[inline]
    pub fn skew_bounds(self, family: &Family) -> Option<SkewBounds> {
        let Self { caller, callee } = self;
        let is_enclosed = self.is_synchronous() && callee.end() > 0 && ran_within_call(family, callee);

        // A receive may begin before its message is sent, and a link may be added to a span that has begun.
        let is_linked = (callee.trace(), callee.parent()) != (caller.trace(), caller.id());
        let may_begin_earlier = !self.is_synchronous() && (is_linked || family.is_receive(callee));
        let arrival = if may_begin_earlier { callee.end() } else { callee.start() };
        (caller.start() > 0 && callee.start() > 0 && arrival > 0).then(|| SkewBounds {
            most: difference(arrival, caller.start()),
            least: is_enclosed.then(|| difference(callee.end(), caller.end())),
        })
    }
}

/// Whether the whole of a span ran while a client waited for its reply: servers may also continue after they responded.
#[inline]
pub(super) fn ran_within_call(family: &Family, callee: StoredSpan<'_>) -> bool {
    family.answered_client(callee).is_some_and(|client| callee.duration() <= client.duration())
}

/// `a - b`, clamped so that its negation does not overflow.
#[inline]
fn difference(a: u64, b: u64) -> i64 {
    (i128::from(a) - i128::from(b)).clamp(i128::from(-i64::MAX), i128::from(i64::MAX)) as i64
}
