//! Failed attempts that were repeated. The pause until the next attempt belongs to the callee that refused.

use super::call::FAR;
use super::waiting::precedes;
use super::{Failures, Family, Peers};
use crate::store::{SpanStore, StoredSpan};
use causet_checkers::order::Sort;
use causet_report::statistics::sorted;
use fixedbitset::FixedBitSet;
use foldhash::HashMap;

/// By the position of a failed attempt: that of the next one.
#[derive(Clone, Debug, Default)]
pub(super) struct Retries(HashMap<usize, usize>);

impl Retries {
    /// `erring` are the visits and calls that carry an error.
    pub(super) fn new(store: &SpanStore, family: &Family, erring: &FixedBitSet) -> Self {
        let mut retries = Self::default();
        let mut callers = sorted(erring.ones().filter_map(|span| family.parent(span)));
        callers.dedup();
        callers.retain(|caller| family.children(*caller).len() > 1);
        if callers.is_empty() {
            return retries;
        }
        let (peers, failures) = (Peers::new(store), Failures::new(store));
        for caller in callers.into_iter().map(|caller| store.span(caller)) {
            let mut calls: Vec<StoredSpan<'_>> = family.children_of(caller).filter(|call| call.is_timed()).collect();
            calls.order_by_key(|call| (call.start(), call.id()));
            for (at, &attempt) in calls.iter().enumerate().filter(|(_, call)| erring.contains(call.index())) {
                let is_retry = |next: &&StoredSpan<'_>| {
                    precedes(caller.duration(), (attempt.start(), attempt.end()), next.start())
                        && is_same_call(family, &peers, [attempt, **next])
                };
                // What follows "not found" is the caller's own work.
                let next = calls[at + 1..].iter().take(FAR).find(is_retry).filter(|_| !failures.is_rejection(attempt));
                retries.0.extend(next.map(|next| (attempt.index(), next.index())));
            }
        }
        retries
    }

    /// The positions of the attempts, in any order.
    pub(super) fn attempts(&self) -> impl Iterator<Item = usize> {
        self.0.keys().copied()
    }

    /// When the attempt after a failed one began.
    #[inline]
    pub(super) fn next(&self, attempt: StoredSpan<'_>) -> Option<u64> {
        self.next_attempt(attempt).map(StoredSpan::start)
    }

    #[inline]
    fn next_attempt<'a>(&self, attempt: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        self.0.get(&attempt.index()).map(|next| attempt.store().span(*next))
    }
}

impl Family {
    /// When the pause after a failed attempt ended. The time until a call for another path is the caller's own work.
    pub(super) fn pause_end(&self, attempt: StoredSpan<'_>) -> Option<u64> {
        let store = attempt.store();
        let attempts = [attempt, self.account(store).retries.next_attempt(attempt)?];
        let paths = attempts.map(|call| self.kinds(store).path(call));
        // A server may refuse a request before it has added the route to its name.
        let is_same = match (paths, attempts.map(|call| self.reduced(store).answer(call).map(StoredSpan::name_text))) {
            ([Some(one), Some(other)], _) => one == other,
            (_, [Some(one), Some(other)]) => one.starts_with(other) || other.starts_with(one),
            _ => true,
        };
        is_same.then(|| attempts[1].start())
    }

    /// The time that an error cost a caller who tried again: the attempt, and the pause after it.
    pub fn retry_delay(&self, origin: StoredSpan<'_>) -> u64 {
        let delay = |attempt: StoredSpan<'_>| Some(self.pause_end(attempt)?.saturating_sub(attempt.start()));
        self.reduced(origin.store()).upwards(origin).take(FAR).find_map(delay).unwrap_or(0)
    }
}

/// Whether two spans ask the same of the same service, perhaps of another one of its instances.
fn is_same_call(family: &Family, peers: &Peers, calls @ [one, other]: [StoredSpan<'_>; 2]) -> bool {
    if (one.service(), one.name()) != (other.service(), other.name()) {
        return false;
    }
    let store = one.store();
    let callee = |call: StoredSpan<'_>| {
        let mut children = family.children(call.index()).iter().map(|child| store.span(*child as usize));
        children.find(|child| child.process_id() != call.process_id()).map(StoredSpan::service)
    };
    // The addresses of instances differ in their numbers.
    let named = |call| peers.named(store, call).map(|peer| store.text(peer).replace(char::is_numeric, ""));
    match calls.map(callee) {
        [Some(one), Some(other)] => one == other,
        _ => named(one) == named(other),
    }
}
