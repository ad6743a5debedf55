//! The periods in which a cause showed, and the requests or jobs that it harmed in each.

use super::sightings::{Sighting, Sightings};
use crate::root_cause::calls::Calls;
use crate::root_cause::cause::Cause;
use crate::root_cause::segmentation::Segmenter;
use crate::root_cause::significance::MIN_REQUESTS;
use causet_report::outcome::{Footprint, HarmEffect, HarmUnit, Incident, IncidentHarm};
use causet_traces::store::{SpanKind, StoredSpan, Sym};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// A change that comes back after a shorter time has not ended.
const MIN_RECOVERY_NS: u64 = 30_000_000_000;
/// A change with more periods keeps recurring, and is one incident.
const MAX_EPISODES: usize = 3;

/// Adds the footprint of a dated cause. If it has several episodes, its period becomes that of the last.
pub(crate) fn add(cause: &mut Cause<'_>, calls: &Calls<'_>, Sightings { seen, .. }: &Sightings<'_>) {
    let mut earlier = cause.onset_ns.map_or_default(|_| episodes(seen, cause.change().usual()));
    if let Some(last) = earlier.pop().filter(|_| !earlier.is_empty()) {
        if seen.last().is_some_and(|latest| latest.span.start() <= last.end) {
            cause.lasted_ns = None;
        }
        cause.set_period(last);
    }

    let incident = |start_ns: Option<u64>, end_ns: Option<u64>| {
        let period = start_ns.unwrap_or(0)..end_ns.unwrap_or(u64::MAX);
        Incident { start_ns, end_ns, harm: harm(calls, cause, seen, &period), ..Incident::default() }
    };
    let earlier = earlier.into_iter().map(|period| incident(Some(period.start), Some(period.end)));
    let episodes: Vec<Incident> = earlier.chain([incident(cause.onset_ns, cause.end_ns())]).collect();

    let is_spared = |root: &StoredSpan<'_>| {
        let mut periods = episodes.iter().map(|of| (of.start_ns.unwrap_or(0), of.end_ns.unwrap_or(u64::MAX)));
        periods.all(|(start, end)| root.end() < start || root.start() > end)
    };
    let spared = calls.family.requests(calls.store).filter(|root| root.is_timed() && is_spared(root));
    let spared_traces = spared.map(|root| root.trace_id() as u64).collect();
    cause.footprint = Footprint { episodes, callee: None, spared_traces };
}

/// The times in which a change showed, with a recovery between each and the next; none if there are too many.
fn episodes(seen: &[Sighting<'_>], usual: f64) -> Vec<Range<u64>> {
    let Some((first, last)) = seen.first().zip(seen.last()) else { return Vec::new() };
    if last.span.start() - first.span.start() < MIN_RECOVERY_NS || seen.len() < 4 * MIN_REQUESTS {
        return Vec::new();
    }

    // Only a change of most spans is certainly absent if they are normal for a while.
    let usual = usual.clamp(0.01, 0.25);
    let during: f64 = 0.9;
    let log_odds =
        |of: &Sighting<'_>| if of.shows { (during / usual).ln() } else { ((1.0 - during) / (1.0 - usual)).ln() };
    let times = seen.iter().chain([last]).map(|of| of.span.start()).collect();
    let is_high = Segmenter::new(times, MIN_REQUESTS).most_likely(&seen.iter().map(log_odds).collect::<Vec<_>>());

    let mut episodes: Vec<Range<u64>> = Vec::new();
    for (Sighting { span, .. }, _) in seen.iter().zip(is_high).filter(|(of, is_high)| of.shows && *is_high) {
        let end = span.start() + span.duration();
        match episodes.last_mut() {
            Some(known) if !has_recovered(seen, known.end..span.start(), usual) => known.end = end.max(known.end),
            _ => episodes.push(span.start()..end),
        }
    }
    if episodes.len() > MAX_EPISODES { Vec::new() } else { episodes }
}

/// Whether a time is long, and has enough spans to show that they were normal.
fn has_recovered(seen: &[Sighting<'_>], pause: Range<u64>, usual: f64) -> bool {
    if pause.end.saturating_sub(pause.start) < MIN_RECOVERY_NS {
        return false;
    }

    let [from, to] = [pause.start, pause.end].map(|time| seen.partition_point(|of| of.span.start() < time));
    let showing = seen[from..to].iter().filter(|of| of.shows).count();
    to - from >= 4 * MIN_REQUESTS && showing as f64 <= 2.0 * usual * (to - from) as f64
}

/// The kind of request or job in which the change showed most often during a period.
fn harm(calls: &Calls<'_>, cause: &Cause<'_>, seen: &[Sighting<'_>], period: &Range<u64>) -> Option<IncidentHarm> {
    let is_job = |span: StoredSpan<'_>| calls.family.kind(span) == SpanKind::Consumer;
    let name = |head: StoredSpan<'_>| [head.service(), calls.request_name(head)];

    let mut by_name: BTreeMap<[Sym; 2], BTreeSet<usize>> = BTreeMap::new();
    for sighting in seen.iter().filter(|of| of.shows && (period.start..=period.end).contains(&of.span.start())) {
        let span = calls.store.span(sighting.span.index());
        let head = calls.family.upwards(span).find(|above| is_job(*above)).unwrap_or_else(|| calls.root(span));
        by_name.entry(name(head)).or_default().insert(head.index());
    }
    let (names, heads) = by_name.into_iter().max_by_key(|(_, heads)| heads.len())?;

    let first = calls.store.span(*heads.first()?);
    let namesakes =
        calls.classes.select(calls.store, |span| span.service() == first.service() && span.kind() == first.kind());
    let spared = namesakes.filter(|span| {
        (is_job(*span) || calls.root(*span).index() == span.index())
            && period.contains(&span.start())
            && !heads.contains(&span.index())
            && name(*span) == names
    });
    let all = (heads.len() + spared.count()) as u64;

    let failed = heads.iter().filter(|head| calls.all_spans.has_failed_request(calls.store.span(**head))).count();
    let (effect, harmed) = match cause.change().shift() {
        Some(_) => (HarmEffect::Slow, heads.len()),
        None if 2 * failed > heads.len() => (HarmEffect::Failed, failed),
        None => (HarmEffect::Degraded, heads.len()),
    };
    let [service, operation] = names.map(|name| calls.names.text(name).to_owned());
    let unit = if is_job(first) { HarmUnit::Job } else { HarmUnit::Request };
    Some(IncidentHarm { service, operation: Some(operation), unit, effect, harmed: harmed as u64, of: Some(all) })
}
