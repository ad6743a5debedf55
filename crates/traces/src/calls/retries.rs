//! Failed attempts that were repeated. The pause until the next attempt belongs to the callee that refused.

use super::call::FAR;
use super::waiting::precedes;
use super::{Failures, Family, Peers};
use crate::statistics::sorted;
use crate::store::{SpanStore, StoredSpan};
use causet_checkers::order::Sort;
use fixedbitset::FixedBitSet;
use foldhash::HashMap;

/// By the position of a failed attempt: the start of the next one.
#[derive(Clone, Debug, Default)]
pub(super) struct Retries(HashMap<usize, u64>);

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
                retries.0.extend(next.map(|next| (attempt.index(), next.start())));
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
        if self.0.is_empty() { None } else { self.0.get(&attempt.index()).copied() }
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
        children.find(|child| child.resource_id() != call.resource_id()).map(StoredSpan::service)
    };
    // The addresses of instances differ in their numbers.
    let named = |call| peers.named(store, call).map(|peer| store.text(peer).replace(char::is_numeric, ""));
    match calls.map(callee) {
        [Some(one), Some(other)] => one == other,
        _ => named(one) == named(other),
    }
}
