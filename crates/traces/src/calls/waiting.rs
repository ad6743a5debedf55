//! When a span waited for another; `waiters` says for which. Self times, critical paths and the causal order follow this definition.
//!
//! - A child that runs beyond its parent is truncated to it, as in Jaeger and CRISP.
//! - The two ends of a call may have different clocks. A span that serves a call is moved into the client span if it fits
//!   there. It is moved no further than necessary. One that answered, but does not fit, begins with its client.
//!   This divides the time of the call. It orders the two ends only if the reply arrived (`replies.rs`).
//! - The consumer of a message and a linked span are only waited for if `waiters` says so.
//! - Nobody waits for the span in which an ASGI server listens for the client to disconnect: it ends with the response.

use super::Family;
use super::call::ran_within_call;
use crate::store::{Any, SpanKind, SpanStore, StoredSpan};
use causet_report::statistics::covered;
use fixedbitset::FixedBitSet;

/// When a parent waited for a child, by the parent's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wait {
    pub start: u64,
    pub end: u64,
    /// The difference between the parent's clock and the child's.
    pub moved: i64,
    /// Whether another job was outstanding for longer.
    pub is_side_job: bool,
}

/// A batch or job that a span waits for, although that is not its child.
#[derive(Clone, Copy, Debug)]
pub(super) struct Share {
    pub waiter: usize,
    pub span: usize,
    /// When the wait began. A job may start much later.
    pub start: u64,
    pub end: u64,
    pub role: Shared,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Shared {
    Batch,
    Job,
    /// A job that ends while another is still outstanding, so that it is on no critical path.
    SideJob,
    /// The span has sent a job that never ran.
    Unanswered,
}

/// Clocks jitter: a sibling that ends after the next one has started still precedes it if they overlap by at most this
/// share of their parent's duration (CRISP) …
const JITTER_OF_PARENT: u64 = 100;
/// … and by at most this share of its own, so that the short parallel calls of a long span are not taken for sequential.
pub const JITTER_OF_SIBLING: u64 = 10;

/// Whether a child that ran from `start` to `end` had ended when its sibling was started.
#[inline]
pub fn precedes(parent_duration: u64, (start, end): (u64, u64), sibling_start: u64) -> bool {
    let overlap = end.saturating_sub(sibling_start);
    overlap <= (parent_duration / JITTER_OF_PARENT).min((end - start) / JITTER_OF_SIBLING)
}

/// A span that begins this long after its parent ended, and ten times its duration, belongs to other work.
const LEAK_NS: u64 = 1_000_000_000;

/// Whether a span only has its parent because a thread or connection kept the context of an earlier request.
#[inline]
pub fn is_leaked(parent: StoredSpan<'_>, child: StoredSpan<'_>) -> bool {
    child.start().saturating_sub(parent.end()) > LEAK_NS.max(parent.duration().saturating_mul(10))
        && parent.is_timed()
        && child.process_id() == parent.process_id()
        && child.kind() != SpanKind::Consumer
        && parent.kind() != SpanKind::Producer
}

/// Whether the parent's end waited for the child's end, or is presumed to have.
#[inline]
pub fn ends_inside(family: &Family, parent: StoredSpan<'_>, child: StoredSpan<'_>) -> bool {
    if family.lacks_reply(child) {
        return false;
    }

    let Some(moved) = moved(parent, child) else { return false };
    let [start, end] = [child.start(), child.end()].map(|time| time.wrapping_add_signed(moved));
    parent.start() <= start && start <= end && end <= parent.end()
}

/// Nothing if the parent did not wait.
#[inline(always)]
pub(super) fn wait(parent: StoredSpan<'_>, child: StoredSpan<'_>) -> Option<Wait> {
    overlap(parent, child, moved(parent, child)?, StoredSpan::duration)
}

impl Family {
    /// The spans that a span waited for, and when: its children, and the batches or jobs of its trace that it shares.
    #[inline(always)]
    pub fn awaited<'a>(&self, span: StoredSpan<'a>) -> impl Iterator<Item = (StoredSpan<'a>, Wait)> {
        let is_handed_off = |child: &StoredSpan<'_>| {
            self.waiters.is_some() && self.kind(*child) == SpanKind::Consumer && child.kind() != SpanKind::Consumer
        };
        let children = self.children_of(span).filter(move |child| !is_handed_off(child));
        let wait = move |other, moved| overlap(span, other, moved, |of| self.duration(of));
        let children = children.filter_map(move |child| Some((child, wait(child, moved(span, child)?)?)));

        let shared = self.shares(span).iter().filter_map(move |share| {
            let shared = span.store().span(share.span);
            let wait =
                wait(shared, 0).filter(|_| share.role != Shared::Unanswered && shared.trace() == span.trace())?;
            Some((shared, Wait { is_side_job: share.role == Shared::SideJob, ..wait }))
        });
        children.chain(shared)
    }
}

#[inline(always)]
fn overlap<'a>(
    parent: StoredSpan<'a>,
    child: StoredSpan<'a>,
    moved: i64,
    duration: impl Fn(StoredSpan<'a>) -> u64,
) -> Option<Wait> {
    let (start, end) = (parent.start(), parent.start() + duration(parent));
    let clipped = |time: u64| time.wrapping_add_signed(moved).clamp(start, end);
    let wait = Wait {
        start: clipped(child.start()),
        end: clipped(child.start() + duration(child)),
        moved,
        is_side_job: false,
    };
    (wait.start < wait.end).then_some(wait)
}

/// The time in which a span waited for none of its children, batches or jobs. `waits` is memory that the next call uses again.
#[inline]
pub fn own_time(family: &Family, span: StoredSpan<'_>, waits: &mut Vec<(u64, u64)>) -> u64 {
    if family.children(span.index()).is_empty() && family.shares(span).is_empty() {
        return span.duration();
    }

    waits.clear();
    family.awaited(span).for_each(|(_, wait)| waits.push((wait.start, wait.end)));
    waits.extend(family.shares(span).iter().map(|share| (share.start.max(span.start()), share.end.min(span.end()))));

    // Without a client span, nothing says where in its caller a server with another clock ran. But it did take its time.
    if !matches!(family.kind(span), SpanKind::Client | SpanKind::Producer) {
        let is_callee = |child: &StoredSpan<'_>| {
            let may_be_skewed = || match family.kind(*child) {
                SpanKind::Server => true,
                SpanKind::Consumer => false,
                _ => !(span.start()..span.end()).contains(&child.start()),
            };
            child.process_id() != span.process_id()
                && nearly_fits(span, *child)
                && may_be_skewed()
                && !takes_over(span, *child)
        };
        let callees = family.children_of(span).filter(is_callee);
        waits.extend(callees.map(|callee| (callee.start(), callee.start() + callee.duration())));
    }
    span.duration().saturating_sub(covered(waits))
}

/// The spans of a trace, each with the nanoseconds that convert its times to the clock of its root span. O(spans).
pub fn aligned<'a>(store: &'a SpanStore, family: &Family, spans: &[u32]) -> Vec<(StoredSpan<'a>, i64)> {
    let tops = spans.iter().map(|&span| span as usize).filter(|span| family.parent(*span).is_none());
    let mut all = Vec::with_capacity(spans.len());
    all.extend(tops.map(|span| (store.span(span), 0)));
    family.aligned_below(all, |_| true)
}

impl Family {
    /// Adds the wanted descendants to some spans with their offsets.
    pub fn aligned_below<'a>(
        &self,
        mut all: Vec<(StoredSpan<'a>, i64)>,
        is_wanted: impl Fn(StoredSpan<'a>) -> bool,
    ) -> Vec<(StoredSpan<'a>, i64)> {
        let mut next = 0;
        while let Some(&(parent, offset)) = all.get(next) {
            for child in self.children_of(parent).filter(|child| is_wanted(*child)) {
                let is_remote = parent.is_timed() && child.is_timed() && child.process_id() != parent.process_id();
                let offset = match is_remote.then(|| moved(parent, child)).flatten() {
                    Some(moved) if ran_within_call(self, child) => offset.wrapping_add(moved),
                    _ => offset_after(parent, offset, child),
                };
                all.push((child, offset));
            }
            next += 1;
        }
        all
    }
}

/// The offset of a span that its cause does not wait for. It may run much later, but it can't end before its cause begins.
pub fn offset_after(cause: StoredSpan<'_>, offset_of_cause: i64, span: StoredSpan<'_>) -> i64 {
    if !cause.is_timed() || !span.is_timed() || span.process_id() == cause.process_id() {
        return offset_of_cause;
    }
    let start = cause.start().saturating_add_signed(offset_of_cause);
    if span.end() < start { (start - span.start()) as i64 } else { 0 }
}

/// How far a child is moved to compensate for the difference of the clocks; nothing if its parent does not wait for it.
#[inline(always)]
fn moved(parent: StoredSpan<'_>, child: StoredSpan<'_>) -> Option<i64> {
    let is_remote = child.process_id() != parent.process_id();
    // A process may also wait for a consumer of its own: the span around a poll, for instance.
    if child.kind() == SpanKind::Consumer && (is_remote || parent.kind() == SpanKind::Producer) {
        return None;
    }
    if child.store().listeners.get_or_init(|| listeners(child.store())).contains(child.index()) {
        return None;
    }
    if parent.kind() != SpanKind::Client || !is_remote {
        return Some(0);
    }
    if child.duration() > parent.duration() {
        let begins_outside = !(parent.start()..parent.end()).contains(&child.start());
        let is_skewed = !parent.has_failed() && (nearly_fits(parent, child) || begins_outside);
        return Some(if is_skewed { parent.start().wrapping_sub(child.start()) as i64 } else { 0 });
    }
    let latest = parent.start() + parent.duration() - child.duration();
    Some(child.start().clamp(parent.start(), latest).wrapping_sub(child.start()) as i64)
}

/// Whether a child starts just when its parent ends, as the next stage of a pipeline does. Its clock needs no correction.
#[inline]
pub(super) fn takes_over(parent: StoredSpan<'_>, child: StoredSpan<'_>) -> bool {
    child.start().checked_sub(parent.end()).is_some_and(|delay| delay < parent.duration() / JITTER_OF_PARENT)
}

/// A server often ends its span just after the response has arrived.
pub(super) fn nearly_fits(caller: StoredSpan<'_>, callee: StoredSpan<'_>) -> bool {
    callee.duration().saturating_sub(caller.duration()) <= caller.duration() / JITTER_OF_SIBLING
}

fn listeners(store: &SpanStore) -> FixedBitSet {
    let Some(key) = store.key("asgi.event.type") else { return FixedBitSet::new() };
    let listens = |span: &StoredSpan<'_>| matches!(span.attribute(key), Some(Any::Str(event)) if store.text(event) == "http.disconnect");
    store.iter().filter(listens).map(StoredSpan::index).collect()
}
