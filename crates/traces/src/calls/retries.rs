//! Failed attempts that were repeated. The pause until the next attempt belongs to the callee that refused.

use super::blame::FAR;
use super::waiting::precedes;
use super::{Failures, Family, Peers};
use crate::statistics::sorted;
use crate::store::{SpanKind, SpanStore, StatusCode, StoredSpan};
use causet_checkers::order::Sort;
use fixedbitset::FixedBitSet;
use foldhash::HashMap;

/// Words in the name of a pause at the end of an attempt. Another span there is the work that goes on despite the error.
const SLEEPS: [&str; 5] = ["sleep", "backoff", "wait", "delay", "pause"];

/// The repeated attempts of a store, by the positions of spans.
#[derive(Clone, Debug, Default)]
pub(super) struct Retries {
    /// By attempt: the start of the next one.
    next: HashMap<usize, u64>,
    /// The spans between two attempts that call nobody, such as `sleep`.
    pub pauses: FixedBitSet,
}

impl Retries {
    /// `erring` are the spans that carry an error.
    pub(super) fn new(store: &SpanStore, family: &Family, erring: &FixedBitSet) -> Self {
        let mut retries = Self::default();
        let attempts = attempts(store, family, erring);
        let mut callers = sorted(attempts.keys().filter_map(|span| family.parent(*span)));
        callers.dedup();
        callers.retain(|caller| family.children(*caller).len() > 1);
        if callers.is_empty() {
            return retries;
        }
        let (peers, failures) = (Peers::new(store), Failures::new(store));
        for caller in callers.into_iter().map(|caller| store.span(caller)) {
            let mut calls: Vec<StoredSpan<'_>> = family.children_of(caller).filter(|call| call.is_timed()).collect();
            calls.order_by_key(|call| (call.start(), call.id()));
            for (at, &attempt) in calls.iter().enumerate() {
                let Some(&failed) = attempts.get(&attempt.index()) else { continue };
                let (later, interval) = (&calls[at + 1..], (attempt.start(), attempt.start() + attempt.duration()));
                let is_retry = |next: &StoredSpan<'_>| {
                    precedes(caller.duration(), interval, next.start())
                        && is_same_call(family, &peers, [attempt, *next])
                };
                let Some(between) = later.iter().take(FAR).position(is_retry) else { continue };
                // What follows "not found" is the caller's own work.
                if failures.is_rejection(failed) {
                    continue;
                }
                retries.next.insert(attempt.index(), later[between].start());
                let is_pause = |span: &StoredSpan<'_>| {
                    is_silent(family, *span)
                        && span.resource_id() == caller.resource_id()
                        && span.start() >= failed.start() + failed.duration()
                };
                let inside = family.children_of(attempt).filter(|_| attempt.index() != failed.index());
                let waits = inside.chain(later[..between].iter().copied());
                retries.pauses.extend(waits.filter(is_pause).map(StoredSpan::index));
            }
        }
        retries
    }

    /// When the attempt after a failed one began.
    #[inline]
    pub(super) fn next(&self, attempt: StoredSpan<'_>) -> Option<u64> {
        if self.next.is_empty() { None } else { self.next.get(&attempt.index()).copied() }
    }
}

/// Whether a span is internal, calls nobody, and has one of these words in its name.
pub(super) fn is_named(family: &Family, span: StoredSpan<'_>, words: &[&str]) -> bool {
    is_silent(family, span) && words.iter().any(|word| span.name_text().to_ascii_lowercase().contains(word))
}

/// Whether a span is internal and calls nobody.
pub(super) fn is_silent(family: &Family, span: StoredSpan<'_>) -> bool {
    matches!(span.kind(), SpanKind::Internal | SpanKind::Unspecified) && family.children(span.index()).is_empty()
}

/// By span that may be a failed attempt: its call that failed. That is the span itself, unless it has no status and wraps
/// such a call as its last one. It may then go on with the pause.
fn attempts<'a>(store: &'a SpanStore, family: &Family, erring: &FixedBitSet) -> HashMap<usize, StoredSpan<'a>> {
    let mut attempts = HashMap::default();
    for failed in erring.ones().map(|span| store.span(span)) {
        let wraps = |(inner, outer): &(StoredSpan<'_>, StoredSpan<'_>)| {
            (outer.kind(), outer.status()) == (SpanKind::Internal, StatusCode::Unset)
                && !erring.contains(outer.index())
                && outer.resource_id() == inner.resource_id()
                && family.children(outer.index()).len() <= FAR
                && family
                    .children_of(*outer)
                    .all(|call| call.start() <= inner.start() || is_named(family, call, &SLEEPS))
        };
        let around = family.upwards(failed).zip(family.upwards(failed).skip(1)).take(FAR).take_while(wraps);
        attempts.extend(around.map(|(_, outer)| outer).chain([failed]).map(|span| (span.index(), failed)));
    }
    attempts
}

/// Whether two spans ask the same of the same service, perhaps of another one of its instances.
fn is_same_call(family: &Family, peers: &Peers, calls @ [one, other]: [StoredSpan<'_>; 2]) -> bool {
    if (one.service(), one.name()) != (other.service(), other.name()) {
        return false;
    }
    let store = one.store();
    // `GET` and `HTTP GET` do not say what is asked for.
    let is_method = one.name_text().bytes().all(|byte| byte.is_ascii_uppercase() || byte == b' ');
    let named = calls.map(|call| peers.named(store, call).map(|peer| store.text(peer).replace(char::is_numeric, "")));
    match calls.map(|call| peers.called(store, family, call)) {
        _ if !is_method || named[0].is_some() && named[0] == named[1] => true,
        [one, other] => one == other || one.is_none(),
    }
}
