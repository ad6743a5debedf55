//! What the traces say about a suspect beside its score: since when, on which instances, which slow or failed traces it
//! explains, and which services wait for it.

use crate::calls::Operation;
use crate::latency::critical_path;
use crate::outcome::{Impact, RootCause};
use crate::root_cause::calls::Calls;
use crate::root_cause::evidence::instance::InstanceKey;
use crate::root_cause::evidence::timing::Place;
use crate::root_cause::evidence::{early_end, error_origin, timing};
use crate::root_cause::score::{Clue, WITNESSES};
use crate::root_cause::share::Share;
use crate::root_cause::shift::Shift;
use crate::root_cause::traffic::Traffic;
use crate::store::{StoredSpan, Sym};
use std::collections::{BTreeMap, BTreeSet};

/// A span that a clue is about.
struct Sighting<'a> {
    span: StoredSpan<'a>,
    /// Of the suspect.
    instance: Sym,
    /// Whether the span shows the change.
    shows: bool,
}

/// Completes a suspect. `bad` are the traces of the incident that are slow or failed.
pub(crate) fn complete(
    cause: &mut RootCause,
    (party, clue): (&str, &Clue<'_>),
    calls: &Calls<'_>,
    bad: &[BadTrace<'_>],
) {
    let seen = sightings(calls, clue, party);
    cause.onset_ns = onset(&seen, clue.usual());
    if cause.instance.is_none() {
        cause.instance = named(calls, &seen, clue).or_else(|| instances(&seen)).map(|instances| {
            let names = instances.into_iter().map(|instance| calls.store.text(instance));
            names.collect::<Vec<_>>().join(", ")
        });
    }
    let failed = match clue {
        Clue::Timing(_, shift) if !shift.is_slower() => return,
        Clue::Timing(..) => false,
        Clue::EarlyEnd(..) | Clue::Failures(..) => true,
        Clue::Idle(..) | Clue::MoreCalls(..) | Clue::Vanished(..) | Clue::Load(..) => return,
    };
    (cause.impact, cause.waiting) = impact(calls, party, clue, bad.iter().filter(|bad| bad.failed == failed));
}

fn sightings<'a>(calls: &Calls<'a>, clue: &Clue<'_>, suspect: &str) -> Vec<Sighting<'a>> {
    let seen = calls.store.iter().filter_map(|span| {
        let shows = shows(calls, clue, span)?;
        let callee = || calls.callee(span).filter(|callee| calls.party_text(*callee) == suspect);
        let of_suspect = if calls.party_text(span) == suspect { Some(span) } else { callee() };
        let instance = of_suspect.map_or(Sym::EMPTY, |span| span.process().1);
        Some(Sighting { span, instance, shows })
    });
    let mut seen: Vec<Sighting<'a>> = seen.collect();
    seen.sort_by_key(|sighting| sighting.span.start());
    seen
}

/// Whether a span shows the change that a clue is about; nothing if the clue is about other spans.
fn shows(calls: &Calls<'_>, clue: &Clue<'_>, span: StoredSpan<'_>) -> Option<bool> {
    let text = |sym: Sym| calls.store.text(sym).to_owned();
    let span = calls.store.span(span.index());
    let is_slow = |shift: &Shift| shift.is_beyond(span.duration() as f64 / 1e6);
    match clue {
        Clue::Timing(place, shift) => {
            let party = calls.party_text(span);
            let (is_there, operation) = match place {
                Place::Own { service, operation, .. } => (service == party, operation),
                Place::Gap { caller, service, operation, .. } => (caller == party || service == party, operation),
            };
            // Places have the name of the span or of its callee.
            let named = |span: StoredSpan<'_>| span.name_text() == operation;
            let is_there = is_there && (named(span) || calls.callee(span).is_some_and(named));
            let measured = || timing::all(calls, &calls.step(span)).find(|(found, _)| (*found).map(text) == **place);
            let (_, ns) = is_there.then(measured)??;
            Some(shift.is_beyond(ns as f64 / 1e6))
        }
        Clue::EarlyEnd(point, _) => {
            if !is_operation(calls, span, &point.of) {
                return None;
            }
            let step = calls.step(span);
            early_end::reached(calls, &step)
                .find(|(found, _)| (*found).map(text) == **point)
                .map(|(_, is_last)| is_last)
        }
        Clue::Failures(operation, _) => {
            is_operation(calls, span, operation).then(|| error_origin::begins(calls, &calls.step(span)))
        }
        Clue::MoreCalls(point, _, shift) => is_operation(calls, span, &point.of).then(|| is_slow(shift)),
        Clue::Load([service, name], shift) => {
            (calls.party_text(span) == service && span.name_text() == name).then(|| is_slow(shift))
        }
        Clue::Idle(..) | Clue::Vanished(..) => None,
    }
}

/// Whether a span belongs to an operation.
fn is_operation(calls: &Calls<'_>, span: StoredSpan<'_>, of: &Operation<String>) -> bool {
    let Operation { service, name, peer } = calls.operation(span).map(|sym| calls.store.text(sym));
    [service, name, peer] == [&of.service, &of.name, &of.peer]
}

/// The start of the period in which more spans than usual show the change: the one with the largest sum of differences
/// between each span and a level (Kadane's algorithm). The level is the middle between the usual share of such spans and
/// that in the period, which is known better after each of a few rounds.
fn onset(seen: &[Sighting<'_>], usual: f64) -> Option<u64> {
    let mut period = 0..seen.len();
    for _ in 0..3 {
        let inside = &seen[period.clone()];
        let now = inside.iter().filter(|sighting| sighting.shows).count() as f64 / inside.len().max(1) as f64;
        let level = f64::midpoint(usual, now);
        let (mut sum, mut start, mut most) = (0.0, 0, 0.0);
        for (at, sighting) in seen.iter().enumerate() {
            if sum <= 0.0 {
                (sum, start) = (0.0, at);
            }
            sum += f64::from(u8::from(sighting.shows)) - level;
            if sum > most {
                (most, period) = (sum, start..at + 1);
            }
        }
        if most <= 0.0 {
            return None;
        }
    }
    seen.get(period.start).map(|sighting| sighting.span.start())
}

/// The instances of the suspect that a clue is about, if it is only about some.
fn named(calls: &Calls<'_>, seen: &[Sighting<'_>], clue: &Clue<'_>) -> Option<Vec<Sym>> {
    let Clue::Timing(_, shift) = clue else { return None };
    let mut all: BTreeSet<Sym> = seen.iter().map(|sighting| sighting.instance).collect();
    all.retain(|name| *name != Sym::EMPTY && shift.instances.contains(&InstanceKey::of(calls.store.text(*name))));
    (!all.is_empty()).then(|| all.into_iter().collect())
}

/// The instances that show the change, if others of the service do not.
fn instances(seen: &[Sighting<'_>]) -> Option<Vec<Sym>> {
    let (mut shares, mut total): (BTreeMap<Sym, Share>, Share) = Default::default();
    for sighting in seen.iter().filter(|sighting| sighting.instance != Sym::EMPTY) {
        for share in [shares.entry(sighting.instance).or_default(), &mut total] {
            share.add(sighting.span, sighting.shows);
        }
    }
    let differs = |share: &Share| share.rise(total.minus(*share)) > 0.0;
    let affected: Vec<Sym> = shares.iter().filter(|(_, share)| differs(share)).map(|(instance, _)| *instance).collect();
    (!affected.is_empty() && affected.len() < shares.len()).then_some(affected)
}

/// A trace that is slower than 95 % of the normal ones with the same root, or whose root failed.
pub(crate) struct BadTrace<'a> {
    root: StoredSpan<'a>,
    failed: bool,
    /// The spans on the critical path with the time that it spends in them, or the spans in which the errors began.
    parts: Vec<(StoredSpan<'a>, u64)>,
}

/// The slow and the failed ones of the given traces.
pub(crate) fn bad_traces<'a>(calls: &Calls<'a>, normal: &Traffic, is_now: impl Fn(usize) -> bool) -> Vec<BadTrace<'a>> {
    let limits: BTreeMap<[&str; 2], u64> = (normal.roots.iter())
        .map(|([service, operation], samples)| ([&**service, &**operation], samples.quantile(0.95)))
        .collect();
    let mut bad = Vec::new();
    for root in calls.family.requests(calls.store).filter(|root| is_now(root.trace())) {
        let limit = limits.get(&[calls.party_text(root), root.name_text()]);
        if limit.is_some_and(|limit| root.duration() > *limit) {
            let path = critical_path(calls.store, calls.family, root.index());
            let parts = path.into_iter().map(|part| (calls.store.span(part.span), part.to - part.from)).collect();
            bad.push(BadTrace { root, failed: false, parts });
        }
        if root.has_failed() {
            bad.push(BadTrace { root, failed: true, parts: first_errors(calls, root) });
        }
    }
    bad
}

/// The deepest failed spans below a failed one.
fn first_errors<'a>(calls: &Calls<'a>, root: StoredSpan<'a>) -> Vec<(StoredSpan<'a>, u64)> {
    let (mut next, mut first) = (vec![root], Vec::new());
    while let Some(span) = next.pop() {
        let before = next.len();
        next.extend(calls.children(span).filter(|child| error_origin::passes_on(calls, *child)));
        if next.len() == before {
            first.push((span, 1));
        }
    }
    first
}

#[derive(Default)]
struct Explained {
    traces: u64,
    explained: u64,
    /// Time on the critical paths of the explained traces: at the suspect, and in all.
    there: u64,
    whole: u64,
}

/// The traces that a suspect explains, of the root operation with the most of them; and the services that wait for it.
fn impact<'a>(
    calls: &Calls<'_>,
    suspect: &str,
    clue: &Clue<'_>,
    bad: impl Iterator<Item = &'a BadTrace<'a>>,
) -> (Option<Impact>, Vec<String>) {
    let mut explained: BTreeMap<[Sym; 2], Explained> = BTreeMap::new();
    // By service that waits: the number of traces, and the sum of its distances from their roots.
    let mut waiting: BTreeMap<Sym, [u64; 2]> = BTreeMap::new();
    let mut all = 0;
    for trace in bad {
        let counted = explained.entry([trace.root.service(), trace.root.name()]).or_default();
        counted.traces += 1;
        let mut there = trace.parts.clone();
        there.retain(|(span, _)| is_at(calls, *span, suspect, clue));
        if there.is_empty() {
            continue;
        }
        all += 1;
        counted.explained += 1;
        counted.there += there.iter().map(|(_, ns)| ns).sum::<u64>();
        counted.whole += trace.parts.iter().map(|(_, ns)| ns).sum::<u64>();
        let above: BTreeMap<Sym, u64> = there.iter().flat_map(|(span, _)| callers(calls, *span, suspect)).collect();
        for (service, depth) in above {
            let [traces, depths] = waiting.entry(service).or_default();
            (*traces, *depths) = (*traces + 1, *depths + depth);
        }
    }
    // A few traces are slow or fail at any time.
    if all < WITNESSES {
        return (None, Vec::new());
    }
    let most = explained.into_iter().filter(|(_, of)| of.explained > 0).max_by_key(|(_, of)| of.explained);
    let text = |sym: Sym| calls.store.text(sym).to_owned();
    let impact = most.map(|([service, operation], of)| Impact {
        service: text(service),
        operation: text(operation),
        failed: !matches!(clue, Clue::Timing(..)),
        traces: of.traces,
        explained: of.explained,
        share: of.there as f64 / of.whole.max(1) as f64,
    });
    let mut waiting: Vec<(Sym, [u64; 2])> = waiting.into_iter().filter(|(_, [traces, _])| traces * 2 >= all).collect();
    waiting.sort_by_key(|(_, [traces, depths])| depths * 1000 / traces);
    (impact, waiting.into_iter().map(|(service, _)| text(service)).collect())
}

/// Whether a suspect is responsible for the time that a path spends in a span, or for its error.
fn is_at(calls: &Calls<'_>, span: StoredSpan<'_>, suspect: &str, clue: &Clue<'_>) -> bool {
    let is_failing = |operation: &Operation<String>| is_operation(calls, span, operation);
    if calls.party_text(span) == suspect || matches!(clue, Clue::Failures(operation, _) if is_failing(operation)) {
        return true;
    }
    let span = calls.store.span(span.index());
    let place = timing::measure(calls, &calls.step(span));
    matches!(place, Some((Place::Gap { service, .. }, _)) if calls.store.text(service) == suspect)
}

/// The other services that a span and its ancestors run in, with their distance from the root.
fn callers(calls: &Calls<'_>, span: StoredSpan<'_>, suspect: &str) -> Vec<(Sym, u64)> {
    let ancestors = std::iter::successors(Some(span.index()), |span| calls.family.parent(*span));
    let services: Vec<Sym> = ancestors.map(|span| calls.party(calls.store.span(span))).collect();
    let others = services.into_iter().rev().zip(0..).filter(|(service, _)| calls.store.text(*service) != suspect);
    // Of several spans of a service, the last in the map counts: that closest to the root.
    others.collect::<Vec<_>>().into_iter().rev().collect()
}
