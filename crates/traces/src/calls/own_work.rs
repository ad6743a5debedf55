//! The time that a span spent on its own work, as far as the recording shows it.
//!
//! Its self time is whatever its children leave of its duration. That is too much in two cases. The pause before a retry belongs
//! to the call that failed. And if a child is lost, the work below that child seems to be the span's own.

use super::call::FAR;
use super::waiting::JITTER_OF_SIBLING;
use super::{CallTable, Family};
use crate::store::{SpanKind, SpanStore, StoredSpan};
use causet_checkers::history::commands::PLAUSIBLE_SKEW_NANOS;
use causet_report::statistics::{covered, grouped};
use foldhash::HashMap;

/// What the self times of the visits and calls of a store need to be corrected by.
pub struct OwnWork<'a> {
    calls: &'a Family,
    table: &'a CallTable,
    /// By the position of a span that retried a call: its time without calls and pauses.
    of_retrying: HashMap<usize, u64>,
    /// By trace: the spans whose parent is lost, and that their caller would have waited for.
    orphans: HashMap<usize, Vec<StoredSpan<'a>>>,
}

impl<'a> OwnWork<'a> {
    /// O(spans).
    pub fn new(store: &'a SpanStore, family: &'a Family) -> Self {
        let (calls, account) = (family.reduced(store), family.account(store));

        let mut of_retrying = HashMap::default();
        for caller in account.retried().filter_map(|attempt| calls.parent(attempt)) {
            of_retrying.entry(caller).or_insert_with(|| {
                let caller = store.span(caller);
                let mut waits: Vec<(u64, u64)> =
                    calls.awaited(caller).map(|(_, wait)| (wait.start, wait.end)).collect();
                for attempt in calls.children_of(caller) {
                    let next = account.retried_at(attempt).filter(|next| *next > attempt.end());
                    waits.extend(next.map(|next| (attempt.end(), next)));
                }
                caller.duration().saturating_sub(covered(&mut waits))
            });
        }

        let awaited = calls.orphans(store).filter(|orphan| calls.kind(*orphan) != SpanKind::Consumer);
        let orphans = grouped(awaited.map(|orphan| (orphan.trace(), orphan))).into_iter().collect();
        Self { calls, table: family.table(store), of_retrying, orphans }
    }

    /// The time in which a span waited for none of its calls or jobs, nor for their next attempt.
    #[inline]
    pub fn ns(&self, span: StoredSpan<'_>) -> u64 {
        let self_ns = self.table.own_ns(span);
        if self.of_retrying.is_empty() {
            return self_ns;
        }
        self.of_retrying.get(&span.index()).map_or(self_ns, |ns| self_ns.min(*ns))
    }

    /// Whether most of that time may be the work of an orphan, whose lost parent would be a child of the span.
    #[inline]
    pub fn may_be_of_orphan(&self, span: StoredSpan<'_>) -> bool {
        let Some(orphans) = self.orphans.get(&span.trace()) else { return false };

        let own_ns = self.ns(span);
        let skew_ns = PLAUSIBLE_SKEW_NANOS.unsigned_abs();
        let fills_it = |orphan: &&StoredSpan<'_>| {
            (own_ns / 2..=own_ns.saturating_add(own_ns / JITTER_OF_SIBLING)).contains(&orphan.duration())
                && span.start() <= orphan.start().saturating_add(skew_ns)
                && orphan.end() <= span.end().saturating_add(skew_ns)
        };
        // Neither the top of its own fragment nor a sibling of that can be below it.
        let is_elsewhere =
            |orphan: &StoredSpan<'_>| self.calls.upwards(span).take(FAR).all(|above| above.parent() != orphan.parent());
        orphans.iter().take(FAR).filter(fills_it).any(is_elsewhere)
    }
}
