//! The slow or failed traces that a suspect explains, and the services that wait for it.
//!
//! A slow trace counts if it spends at least half of its extra time at the suspect.

use super::sightings::{Sightings, is_operation};
use crate::root_cause::calls::Calls;
use crate::root_cause::cause::Cause;
use crate::root_cause::clue::{Change, Clue};
use crate::root_cause::measures::timing::{self, Place};
use crate::root_cause::significance::MIN_REQUESTS;
use crate::root_cause::traffic::Traffic;
use causet_checkers::order::Sort;
use causet_report::outcome::Impact;
use causet_traces::calls::Because;
use causet_traces::latency::critical_path;
use causet_traces::store::{StoredSpan, Sym};
use std::collections::BTreeMap;

/// Completes a suspect. `bad` are the traces of the incident that are slow or failed.
pub(crate) fn complete(
    cause: &mut Cause<'_>,
    clue: &Clue<'_>,
    calls: &Calls<'_>,
    bad: &[BadTrace<'_>],
    sightings: &Sightings<'_>,
) {
    let failed = match clue.change {
        Change::Timing(..) => false,
        Change::EarlyEnd(..) | Change::Unanswered(..) | Change::Failures(..) => true,
        _ => return,
    };
    let mut named: BTreeMap<usize, u64> = BTreeMap::new();
    for sighting in sightings.seen.iter().filter(|of| of.shows) {
        let longest = named.entry(sighting.span.trace()).or_default();
        *longest = (*longest).max((sighting.ms.unwrap_or(0.0) * 1e6) as u64);
    }

    let bad = bad.iter().filter(|bad| bad.failed == failed);
    (cause.impact, cause.waiting) = impact(calls, clue, &named, bad, &mut cause.affected);
    cause.affected.sort_unstable();
    // A caller that asks for more work is the suspect itself.
    cause.waiting.retain(|service| *service != cause.service);
}

/// A trace that is slower than 95 % of the normal ones with the same root, or whose root failed.
pub(crate) struct BadTrace<'a> {
    root: StoredSpan<'a>,
    failed: bool,
    /// How much longer it took than the median of the normal ones; 0 for a failure.
    excess: u64,
    /// The spans on the critical path with the time that it spends in them, or the spans in which the errors began.
    parts: Vec<(StoredSpan<'a>, u64)>,
}

/// The slow and the failed ones of the given traces.
pub(crate) fn bad_traces<'a>(calls: &Calls<'a>, normal: &Traffic, is_now: impl Fn(usize) -> bool) -> Vec<BadTrace<'a>> {
    let limits: BTreeMap<[&str; 2], [u64; 2]> = (normal.roots.iter())
        .map(|([service, operation], samples)| ([&**service, &**operation], [0.5, 0.95].map(|q| samples.quantile(q))))
        .collect();
    let gaps = calls.all_spans.gaps(calls.store);
    let mut bad = Vec::new();
    for root in calls.family.requests(calls.store).filter(|root| is_now(root.trace())) {
        let (usual, busy) =
            (limits.get(&[root.service_text(), calls.names.text(calls.request_name(root))]), calls.account.busy(root));
        if let Some([median, _]) = usual.filter(|[_, limit]| busy > *limit) {
            let path = critical_path(calls.store, calls.family, root.index());
            let mut times: BTreeMap<usize, u64> = BTreeMap::new();
            for stretch in path.into_iter().flat_map(|part| gaps.divide(part.span, [part.from, part.to])) {
                *times.entry(stretch.owner).or_default() += stretch.ns();
            }
            let parts = times.into_iter().map(|(span, ns)| (calls.store.span(span), ns)).collect();
            bad.push(BadTrace { root, failed: false, excess: busy - median, parts });
        }
        if calls.all_spans.has_failed_request(root) {
            bad.push(BadTrace {
                root,
                failed: true,
                excess: 0,
                parts: first_errors(calls, calls.all_spans.outcome(root)),
            });
        }
    }
    bad
}

/// The spans in which the errors below a failed one began.
fn first_errors<'a>(calls: &Calls<'a>, root: StoredSpan<'a>) -> Vec<(StoredSpan<'a>, u64)> {
    let (account, mut next, mut first) = (calls.account, vec![root], Vec::new());
    while let Some(span) = next.pop() {
        match account.because(span) {
            Some(Because::Call(call)) => {
                // A call whose parent span is lost is nobody's child.
                next.extend(calls.family.parent(call).is_none().then(|| calls.store.span(call)));
                next.extend(calls.family.children_of(span).filter(|child| account.carries_error(*child)));
            }
            Some(Because::Cancelled(_) | Because::Abandoned(_)) => {}
            Some(Because::Waited(_)) | None => first.push((account.origin(span), 1)),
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
    /// Whether any of them passes the place that the headline names.
    is_named: bool,
}

/// The traces that a suspect explains, of the root operation with the most of them; and the services that wait for it.
/// `named` has the traces that show its change, each with the longest time that has changed, in nanoseconds.
fn impact<'a>(
    calls: &Calls<'_>,
    clue: &Clue<'_>,
    named: &BTreeMap<usize, u64>,
    bad: impl Iterator<Item = &'a BadTrace<'a>>,
    affected: &mut Vec<u128>,
) -> (Option<Impact>, Vec<String>) {
    let mut explained: BTreeMap<[Sym; 2], Explained> = BTreeMap::new();
    // By service that waits: the number of traces, and the sum of its distances from their roots.
    let mut waiting: BTreeMap<Sym, [u64; 2]> = BTreeMap::new();
    let (mut all, mut all_named) = (0, 0);
    for trace in bad {
        let counted = explained.entry([trace.root.service(), calls.request_name(trace.root)]).or_default();
        counted.traces += 1;
        let mut there = trace.parts.clone();
        there.retain(|(span, _)| is_at(calls, *span, clue));
        let ns_there = there.iter().map(|(_, ns)| ns).sum::<u64>();
        // Most traces pass through the suspect, also those that are slow for another reason.
        if there.is_empty() || ns_there < trace.excess / 2 {
            continue;
        }
        all += 1;
        affected.push(trace.root.trace_id());
        counted.explained += 1;
        counted.there += ns_there;
        counted.whole += trace.parts.iter().map(|(_, ns)| ns).sum::<u64>();
        // A trace that is slow at another place of the suspect may be so by chance.
        let Some(&longest) = named.get(&trace.root.trace()) else { continue };
        counted.is_named = true;
        all_named += 1;

        // By service: its distance from the root, and the time for which it waited.
        let mut above: BTreeMap<Sym, [u64; 2]> = BTreeMap::new();
        for (span, ns) in there {
            callers(calls, span, longest, clue)
                .into_iter()
                .for_each(|(of, depth)| above.entry(of).or_insert([depth, 0])[1] += ns);
        }
        for (service, [depth, _]) in above.into_iter().filter(|(_, [_, ns])| *ns >= ns_there / 10) {
            let [traces, depths] = waiting.entry(service).or_default();
            (*traces, *depths) = (*traces + 1, *depths + depth);
        }
    }
    if all < MIN_REQUESTS as u64 {
        return (None, Vec::new());
    }
    let most = explained.into_iter().filter(|(_, of)| of.is_named).max_by_key(|(_, of)| of.explained);
    let text = |sym: Sym| calls.names.text(sym).to_owned();
    let impact = most.map(|([service, operation], of)| Impact {
        service: text(service),
        operation: text(operation),
        failed: !clue.is_timing(),
        traces: of.traces,
        explained: of.explained,
        share: of.there as f64 / of.whole.max(1) as f64,
    });
    let mut waiting: Vec<(Sym, [u64; 2])> =
        waiting.into_iter().filter(|(_, [traces, _])| traces * 2 >= all_named).collect();
    waiting.order_by_number(|(_, [traces, depths])| depths * 1000 / traces);
    (impact, waiting.into_iter().map(|(service, _)| text(service)).collect())
}

/// Whether a suspect is responsible for the time that a path spends in a span, or for its error.
fn is_at(calls: &Calls<'_>, span: StoredSpan<'_>, clue: &Clue<'_>) -> bool {
    let span = calls.store.span(span.index());
    let is_instance = |instance: Sym| clue.scope.instance().is_none_or(|name| name == calls.store.text(instance));
    if span.service_text() == clue.service && is_instance(calls.party(span).instance) {
        return true;
    }

    let has_given_up = || calls.account.timed_out(span).is_some_and(|waiter| waiter.service_text() == clue.service);
    if !clue.is_timing() && !span.has_failed() && has_given_up() {
        return true;
    }

    let is_failing = matches!(clue.change, Change::Failures(operation, _) if is_operation(calls, span, operation));
    let called = [Some(calls.names.peer(span).name), calls.callee(span).map(StoredSpan::service)];
    if !is_failing && !called.into_iter().flatten().any(|name| calls.names.text(name) == clue.service) {
        return false;
    }
    let step = calls.step(calls.request(span), span);
    if is_failing {
        return is_instance(calls.worker(&step).instance);
    }
    timing::measure(calls, &step).is_some_and(|time| {
        matches!(time.place, Place::Gap { service, .. } if calls.names.text(service) == clue.service)
            && is_instance(time.worker)
    })
}

/// The services that wait for the suspect in a span, or fail with it, each with its least distance from the root.
/// `ns` is the longest time in the trace that has changed.
fn callers(calls: &Calls<'_>, span: StoredSpan<'_>, ns: u64, clue: &Clue<'_>) -> BTreeMap<Sym, u64> {
    let path: Vec<StoredSpan<'_>> = calls.family.upwards(span).collect();
    // A caller that gives up too early is above the span, and those between them do not wait for it.
    let suspect = path.iter().position(|span| !clue.is_timing() && span.service_text() == clue.service).unwrap_or(0);
    // A span without a status passes on the error of one below it.
    let affected = path.iter().position(|span| clue.is_timing() || span.has_failed()).unwrap_or(path.len());

    let above = path.iter().zip((0..path.len() as u64).rev()).skip(suspect.max(affected));
    let above = above.filter(|(span, _)| span.service_text() != clue.service);
    let outermost = BTreeMap::from_iter(above.map(|(span, depth)| (span.service(), (span, depth))));

    // A caller that needs only a quorum has answered long before its slowest call ends.
    let waits = |caller: &StoredSpan<'_>| caller.has_failed() || caller.end() == 0 || caller.duration() >= ns / 2;
    outermost
        .into_iter()
        .filter(|(_, (caller, _))| waits(caller))
        .map(|(service, (_, depth))| (service, depth))
        .collect()
}
