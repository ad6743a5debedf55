//! The processes that recorded spans: their names, and the resolution of their clocks.
//!
//! The operation of a span with a coarse clock ends as late as the span may have, so that no order is invented.

use super::Draft;
use crate::causal::resolution::{MILLISECOND, Resolutions};
use crate::store::{SpanStore, StoredSpan};
use std::collections::{BTreeMap, BTreeSet};

/// By resource.
pub(super) struct Processes {
    /// With namespace and service.
    identities: Vec<String>,
    /// As short as it can be without naming two processes.
    names: Vec<String>,
    resolutions: Resolutions,
}

impl Processes {
    /// `is_partial`: whether more spans will come, whose processes may have the same short name.
    pub(super) fn new(store: &SpanStore, is_partial: bool) -> Self {
        let identities: Vec<String> = (0..store.resources().len()).map(|at| store.full_process_name(at)).collect();
        let short: Vec<String> = (0..store.resources().len()).map(|at| store.short_process_name(at)).collect();
        let mut bearers: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for (name, identity) in short.iter().zip(&identities) {
            bearers.entry(name).or_default().insert(identity);
        }
        let name = |(name, identity): (&String, &String)| {
            if is_partial || bearers[&**name].len() > 1 { identity.clone() } else { name.clone() }
        };
        let names = short.iter().zip(&identities).map(name).collect();
        Self { identities, names, resolutions: Resolutions::new(store) }
    }

    pub(super) fn identity(&self, span: StoredSpan<'_>) -> &str {
        &self.identities[span.resource_id().index()]
    }

    pub(super) fn name(&self, span: StoredSpan<'_>) -> &str {
        &self.names[span.resource_id().index()]
    }

    /// How many nanoseconds later than recorded a span may have ended.
    pub(super) fn lateness(&self, span: StoredSpan<'_>) -> u64 {
        self.resolutions.lateness(span)
    }
}

/// Keeps the order of each client that `is_sequential`: its operation ended before its next one began. The recorded start
/// of the next one is a valid end only if all other starts are truncated in the same way.
pub(super) fn keep_client_order(
    store: &SpanStore,
    drafts: &mut [Draft],
    is_sequential: impl Fn(StoredSpan<'_>) -> bool,
) {
    let recorded_end = |draft: &Draft| store.span(draft.span).end().cast_signed();
    let is_widened = |draft: &Draft| draft.ret.is_some_and(|ret| ret > recorded_end(draft));
    if !drafts.iter().any(is_widened) || drafts.iter().any(|draft| draft.call % MILLISECOND.cast_signed() != 0) {
        return;
    }
    let mut calls: BTreeMap<String, BTreeSet<i64>> = BTreeMap::new();
    for draft in drafts.iter().filter(|draft| is_sequential(store.span(draft.span))) {
        calls.entry(draft.operation.process.clone()).or_default().insert(draft.call);
    }
    for draft in drafts.iter_mut().filter(|draft| is_widened(draft) && is_sequential(store.span(draft.span))) {
        let next = calls[&draft.operation.process].range(recorded_end(draft).max(draft.call + 1)..).next();
        draft.ret = draft.ret.map(|ret| next.map_or(ret, |next| ret.min(*next)));
    }
}
