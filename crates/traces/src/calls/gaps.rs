//! The times in which a span waits although no span of its trace runs for it, and the span that each of them belongs to.
//!
//! | gap | decided in | belongs to |
//! |---|---|---|
//! | the wait in a queue | `waiters`, `deliveries` | the job or, if it never ran, its sender |
//! | the pause before a retry | `retries`, `deliveries` | the attempt before it |
//! | a missing hop | `waiters` | the call that went through it |
//! | work in another trace | `waiters`, `links` | that batch or job |
//!
//! If all spans of a workflow are internal spans of one process, as in Temporal's TypeScript SDK, its queues are not
//! gaps, and count as its self time.

use super::call::FAR;
use super::waiting::{Share, Shared};
use super::{Attempt, Family};
use crate::store::{SpanStore, StoredSpan};
use foldhash::HashMap;

pub use causet_report::outcome::WaitKind as Gap;

/// A part of a span's time: a gap, or else its own work.
#[derive(Clone, Copy, Debug)]
pub struct Stretch {
    /// The position of the span that it belongs to.
    pub owner: usize,
    pub gap: Option<Gap>,
    pub start: u64,
    pub end: u64,
}

impl Stretch {
    /// Its length.
    #[inline]
    pub fn ns(self) -> u64 {
        self.end - self.start
    }
}

/// By the position of the span that waits: its gaps, in order and without overlaps. A visit also has those of its inner spans.
#[derive(Clone, Debug, Default)]
pub struct Gaps(HashMap<usize, Vec<Stretch>>);

impl Family {
    /// The gaps of the store that this is about, computed once. O(n log n) in their number.
    pub fn gaps(&self, store: &SpanStore) -> &Gaps {
        let family = self.by_waits(store);
        family.gaps.get_or_init(|| Gaps::new(store, family))
    }
}

impl Gaps {
    fn new(store: &SpanStore, family: &Family) -> Self {
        let (account, calls) = (family.account(store), family.reduced(store));
        let mut gaps = Self::default();

        for attempt in account.retried().map(|span| store.span(span)) {
            let Some(end) = family.pause_end(attempt) else { continue };
            let inner = family.upwards(attempt).skip(1).take(FAR).take_while(|span| calls.is_inner(*span));
            for waiter in inner.chain(calls.upwards(attempt).nth(1)) {
                gaps.add(waiter, Gap::Pause, attempt, [attempt.end(), end]);
            }
        }

        if let Some(waiters) = &calls.waiters {
            for call in waiters.missing_hops.iter().map(|call| store.span(*call)) {
                gaps.add(call, Gap::MissingHop, call, [call.start(), call.end()]);
            }
            waiters.shares.iter().for_each(|share| gaps.add_share(store, family, *share));
        }

        gaps.0.values_mut().for_each(|stretches| remove_overlaps(store, stretches));
        gaps
    }

    fn add_share(&mut self, store: &SpanStore, family: &Family, share: Share) {
        let (waiter, shared) = (store.span(share.waiter), store.span(share.span));
        let start = match share.role {
            Shared::SideJob => return,
            Shared::Unanswered => share.end,
            Shared::Batch | Shared::Job => shared.start().min(share.end),
        };
        match family.delivery(shared).map_or(Attempt::First, |delivery| delivery.attempt) {
            Attempt::First => self.add(waiter, Gap::Queue, shared, [share.start, start]),
            Attempt::Retry { after } | Attempt::Repeat { after } => {
                let attempt = store.span(after as usize);
                self.add(waiter, Gap::Pause, attempt, [attempt.end(), start]);
            }
        }

        if shared.trace() != waiter.trace() {
            self.add(waiter, Gap::OtherTrace, shared, [start.max(share.start), share.end]);
        }
    }

    fn add(&mut self, waiter: StoredSpan<'_>, gap: Gap, owner: StoredSpan<'_>, [start, end]: [u64; 2]) {
        if start < end {
            self.0.entry(waiter.index()).or_default().push(Stretch {
                owner: owner.index(),
                gap: Some(gap),
                start,
                end,
            });
        }
    }

    /// Divides a time in which no child of a span runs into gaps and its own work.
    #[inline]
    pub fn divide(&self, span: usize, [mut now, end]: [u64; 2]) -> impl Iterator<Item = Stretch> {
        let all = self.0.get(&span).map_or(&[][..], Vec::as_slice);
        let mut gaps = all[all.partition_point(|gap| gap.end <= now)..].iter().peekable();
        std::iter::from_fn(move || {
            let start = (now < end).then_some(now)?;
            let next = gaps.next_if(|gap| gap.start <= start).copied().unwrap_or_else(|| Stretch {
                owner: span,
                gap: None,
                start,
                end: gaps.peek().map_or(end, |gap| gap.start),
            });
            now = next.end.min(end);
            Some(Stretch { start, end: now, ..next })
        })
    }
}

/// Where gaps overlap, as those of parallel retries do, the one that ends first counts.
fn remove_overlaps(store: &SpanStore, stretches: &mut Vec<Stretch>) {
    stretches.sort_unstable_by_key(|of| (of.end, of.start, of.gap, store.span(of.owner).id()));
    let mut reached = 0;
    stretches.retain_mut(|stretch| {
        stretch.start = stretch.start.max(std::mem::replace(&mut reached, stretch.end));
        stretch.start < stretch.end
    });
}
