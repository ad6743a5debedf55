//! Whose time was it? A span that only waits passes the blame for a timeout down.
//!
//! Of nested spans that ran out of time together, the innermost one with a round duration is taken to have set the deadline.

use super::call::FAR;
use super::failure::Ending;
use super::retries::Retries;
use super::{Failures, Family};
use crate::store::{SpanKind, StoredSpan};
use causet_report::statistics::{covered, grouped};

const MS: u64 = 1_000_000;

/// The first two digits of the durations that people set timers to.
const ROUND: [u64; 15] = [10, 12, 15, 20, 25, 30, 35, 40, 45, 50, 60, 70, 75, 80, 90];

/// Whether a span took as long as a timer would: a round duration of at least 100 ms. Spans do not record their deadline; about
/// one in ten other durations passes too.
pub(super) fn is_timer(span: StoredSpan<'_>) -> bool {
    let mut limits = [10, 100, 1000, 10_000].into_iter().flat_map(|unit| ROUND.map(|digits| digits * unit * MS));
    limits.any(|limit| (limit - limit / 200..=limit + limit / 100 + 2 * MS).contains(&span.duration()))
}

/// How the one who began a trace has ended it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Departure {
    /// The user has left.
    Cancelled,
    /// A call that no request waits for has reached its deadline, as a subscription does.
    Expired,
}

impl Failures {
    /// Whether the error of a span says that its time ran out.
    pub fn has_timed_out(&self, span: StoredSpan<'_>) -> bool {
        matches!(self.ending(span), Ending::TimedOut | Ending::Deadline)
    }

    /// How a failed span was ended from the top of its trace, if it was. `calls` is a reduced family.
    pub fn departure(&self, calls: &Family, span: StoredSpan<'_>) -> Option<Departure> {
        let way: Vec<StoredSpan<'_>> = calls.upwards(span).take(FAR).collect();
        let top = *way.last().filter(|top| top.parent() == 0)?;

        let is_own_call = top.kind() == SpanKind::Client && way.len() <= 2 && !self.has_http_code(top);
        if is_own_call && self.ending(top) == Ending::Deadline && is_timer(top) {
            return Some(Departure::Expired);
        }

        // Only codes count: a message may as well speak of a cancelled order. And a caller with a timeout of its own answers
        // with an error, or goes on without the result.
        let has_left = self.has_cancel_code(top) || !top.has_failed() && self.has_cancel_code(span);
        let ended_together = way.windows(2).all(|pair| {
            offset(pair[1], pair[0]).saturating_add(pair[0].duration()).saturating_add(promptly(pair[1]))
                >= pair[1].duration()
        });
        (self.ending(span) == Ending::Cancelled && has_left && ended_together).then_some(Departure::Cancelled)
    }
}

/// The time within which a span notices that it should end.
pub(super) fn promptly(span: StoredSpan<'_>) -> u64 {
    span.duration() / 20 + 5 * MS
}

/// From the start of a span to that of its child. The other end of a call has another clock, and is taken to begin at once.
pub(super) fn offset(parent: StoredSpan<'_>, child: StoredSpan<'_>) -> u64 {
    let is_remote = parent.kind() == SpanKind::Client && child.process_id() != parent.process_id();
    if is_remote { 0 } else { child.start().saturating_sub(parent.start()) }
}

/// Whether a span was still waiting for a child when it ended, or just before.
pub(super) fn ends_with(parent: StoredSpan<'_>, child: StoredSpan<'_>) -> bool {
    let (start, duration) = (offset(parent, child), child.duration());
    child.kind() != SpanKind::Consumer
        && start < parent.duration()
        && start.saturating_add(duration).saturating_add(promptly(parent)) >= parent.duration()
}

/// The span that used most of the time of one that timed out. From each span, the search goes on to the calls that took longer
/// than its own work, as far as they ran before the time was up.
pub(super) fn holder<'a>(family: &Family, retries: &Retries, expired: StoredSpan<'a>) -> StoredSpan<'a> {
    let (mut span, mut time) = (expired, expired.duration());
    for _ in 0..FAR {
        let stretch = |call: StoredSpan<'a>| {
            let ns = retries.next(call).map_or(call.duration(), |next| next.saturating_sub(call.start()));
            let start = offset(span, call).min(time);
            ((call.service(), call.name()), (call, (start, start.saturating_add(ns).min(time))))
        };
        let calls = family.children_of(span).filter(|call| family.kind(*call) != SpanKind::Consumer);
        let kinds = grouped(calls.map(stretch));
        let mut all: Vec<(u64, u64)> = kinds.iter().flat_map(|(_, calls)| calls).map(|(_, at)| *at).collect();
        let own = time - covered(&mut all);
        // Many short calls of one kind count together; the longest stands for them.
        let together = kinds.into_iter().filter_map(|(_, calls)| {
            let sum = covered(&mut calls.iter().map(|(_, at)| *at).collect::<Vec<_>>());
            let lengths = calls.into_iter().map(|(call, (start, end))| (call, end - start));
            lengths.max_by_key(|(call, ns)| (*ns, call.duration(), call.id())).map(|(call, ns)| (sum, call, ns))
        });
        match together.max_by_key(|(sum, call, _)| (*sum, call.duration(), call.id())) {
            Some((sum, call, _)) if sum > own && retries.next(call).is_some() => return call,
            Some((sum, call, ns)) if sum > own => (span, time) = (call, ns),
            _ => break,
        }
    }
    span
}
