//! The processes that recorded spans: their names, and the resolution of their clocks.
//!
//! The JavaScript SDK takes the start of a span from a clock in whole milliseconds and adds a precise duration, so each
//! span may have run up to 1 ms later than recorded. Java's SDK does the same for a whole tree of spans if the JVM's clock
//! has milliseconds. Such a span's operation ends that much later, so that no order is invented.

use super::{Draft, rules};
use crate::store::{Resource, SpanStore, StoredSpan, Sym};
use std::collections::{BTreeMap, BTreeSet};

const MILLISECOND: u64 = 1_000_000;

/// With this many starts at whole milliseconds and no other, chance is ruled out.
const MIN_ROUND_STARTS: usize = 3;

/// By resource.
pub(super) struct Processes {
    /// With namespace and service.
    identities: Vec<String>,
    /// As short as it can be without naming two processes.
    names: Vec<String>,
    is_coarse: Vec<bool>,
}

/// The timestamps of one process.
#[derive(Clone, Copy, Default)]
struct Timestamps {
    starts: usize,
    round_starts: usize,
    roots: usize,
    round_roots: usize,
    has_precise_end: bool,
}

impl Processes {
    /// `is_partial`: whether more spans will come, whose processes may have the same short name.
    pub(super) fn new(store: &SpanStore, is_partial: bool) -> Self {
        let identities: Vec<String> = store.resources().iter().map(|resource| identity(store, resource)).collect();
        let short: Vec<String> = store.resources().iter().map(|resource| short_name(store, resource)).collect();
        let mut bearers: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for (name, identity) in short.iter().zip(&identities) {
            bearers.entry(name).or_default().insert(identity);
        }
        let name = |(name, identity): (&String, &String)| {
            if is_partial || bearers[&**name].len() > 1 { identity.clone() } else { name.clone() }
        };
        let names = short.iter().zip(&identities).map(name).collect();
        let is_coarse = coarse_clocks(store, &identities);
        Self { identities, names, is_coarse }
    }

    pub(super) fn identity(&self, span: StoredSpan<'_>) -> &str {
        &self.identities[span.resource_id().index()]
    }

    pub(super) fn name(&self, span: StoredSpan<'_>) -> &str {
        &self.names[span.resource_id().index()]
    }

    /// How many nanoseconds later than recorded a span may have ended.
    pub(super) fn lateness(&self, span: StoredSpan<'_>) -> u64 {
        if self.is_coarse[span.resource_id().index()] { MILLISECOND - 1 } else { 0 }
    }
}

fn short_name(store: &SpanStore, resource: &Resource) -> String {
    match (resource.instance, resource.host) {
        (Sym::EMPTY, Sym::EMPTY) => store.text(resource.service).to_owned(),
        (Sym::EMPTY, host) => format!("{}@{}", store.text(resource.service), store.text(host)),
        (instance, _) => store.text(instance).to_owned(),
    }
}

/// An instance id is unique only within the namespace and the name of its service.
fn identity(store: &SpanStore, resource: &Resource) -> String {
    let namespace = rules::named(store, resource.attributes, &["service.namespace"]).map(|any| super::text(store, any));
    let service = (resource.instance != Sym::EMPTY).then(|| store.text(resource.service).to_owned());
    namespace.into_iter().chain(service).chain([short_name(store, resource)]).collect::<Vec<_>>().join("/")
}

fn coarse_clocks(store: &SpanStore, identities: &[String]) -> Vec<bool> {
    // Some formats have a resource for each span, so the evidence is pooled by process.
    let numbers: BTreeMap<&str, usize> = identities.iter().map(String::as_str).zip(0..).collect();
    let numbers: Vec<usize> = identities.iter().map(|identity| numbers[&**identity]).collect();
    let mut timestamps = vec![Timestamps::default(); identities.len()];
    for span in store.iter() {
        let own = &mut timestamps[numbers[span.resource_id().index()]];
        let is_round = span.start().is_multiple_of(MILLISECOND);
        own.starts += 1;
        own.round_starts += usize::from(is_round);
        own.roots += usize::from(span.parent() == 0);
        own.round_roots += usize::from(span.parent() == 0 && is_round);
        own.has_precise_end |= !span.end().is_multiple_of(MILLISECOND);
    }
    let has_precise_start = timestamps.iter().any(|own| own.round_starts < own.starts);
    let is_coarse = |(resource, number): (&Resource, &usize)| {
        let own = timestamps[*number];
        let language = rules::named(store, resource.attributes, &["telemetry.sdk.language"]);
        match language.map(|any| super::text(store, any)).as_deref() {
            Some("nodejs" | "webjs") => own.round_starts > 0,
            Some("java") if own.round_starts < own.starts => own.roots > 0 && own.round_roots == own.roots,
            // If every time of every process is truncated alike, what ends before another span starts did come first.
            _ if !own.has_precise_end && !has_precise_start => false,
            Some(_) => own.round_starts == own.starts,
            None => own.round_starts == own.starts && own.starts >= MIN_ROUND_STARTS,
        }
    };
    store.resources().iter().zip(&numbers).map(is_coarse).collect()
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
