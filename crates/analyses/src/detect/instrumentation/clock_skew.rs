//! `clock-skew`: hosts whose clocks can't both be right, with bounds on their offset.
//!
//! A server span starts after the client span that caused it. If the timestamps say otherwise, the server's clock is
//! behind the client's by at least the difference; this lower bound is certain. If the client got the reply,
//! the server span should also end first, which gives an upper bound. The upper bound is weaker, because servers may
//! continue after they responded, so it is only shown if it is consistent with the lower one.

use crate::detect::prelude::*;
use causet_report::outcome::fingerprint;
use causet_report::statistics::collected;
use causet_report::units::show_duration;
use causet_traces::store::{ClockName, SpanStore};
use std::collections::BTreeMap;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("clock-skew", include_str!("../docs/clock-skew.md")),
    thresholds: &[
        threshold("least-skew", 1.0, "ms", "Minimum skew to report"),
        threshold("least-calls", 1.0, "calls", "Minimum number of calls that show the skew"),
        threshold("medium-skew", 100.0, "ms", "Minimum skew for severity medium"),
        threshold("high-skew", 1000.0, "ms", "Minimum skew for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let (hosts, devices) = (Hosts::new(view.store), view.graph.family().devices(view.store));
    let least = least_skew(thresholds);
    let linked = view.graph.family().linked_messages(view.store);
    let calls = causet_traces::calls::Call::all(view.store, view.graph.family()).chain(linked).filter_map(|call| {
        let [from, to] = [call.caller, call.callee].map(|span| hosts.of[span.process_id().index()]);
        let bounds = call
            .skew_bounds(view.graph.family())
            .filter(|_| from != to && devices.are_comparable(call.caller, call.callee))?;
        Some(((from.min(to), from.max(to)), (call.callee, usize::from(from < to), bounds)))
    });
    let calls = collected(calls, |(counts, early): &mut (Counts, Candidates), (callee, server, bounds)| {
        counts.calls += 1;
        if bounds.most <= -least {
            early.add(bounds.most, callee);
        }
        counts.peaks[BEHIND[server]] = counts.peaks[BEHIND[server]].max(Some(-bounds.most));
        counts.peaks[AHEAD[server]] = counts.peaks[AHEAD[server]].max(bounds.least);
    });
    let mut tally = Tally::default();
    for ((a, b), (counts, early)) in calls {
        let counts = Counts { found: early.examples(view.store, |_| Note::default()), ..counts };
        let [a, b] = [a, b].map(|host| hosts.names[host].clone());
        tally.add([a.shown, b.shown, a.lasting, b.lasting], counts);
    }
    tally
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    let skews = tally.0.iter().filter_map(|(hosts, counts)| skew(hosts, counts, thresholds)).collect();
    let groups = grouped_by_clock(skews);
    groups.iter().filter_map(|(side, group)| skewed(*side, group, thresholds)).collect()
}

/// Indices in [`Counts::peaks`], for each of the two hosts: the lower bounds on how far its clock is behind and ahead
/// of the other host's, in nanoseconds.
const BEHIND: [usize; 2] = [0, 1];
const AHEAD: [usize; 2] = [2, 3];

/// In nanoseconds; never 0.
fn least_skew(thresholds: &Thresholds) -> i64 {
    ((thresholds.get("least-skew") * 1e6).min(i64::MAX as f64) as i64).max(1)
}

/// Two clocks that can't both be right.
struct Skew<'a> {
    /// The host whose clock is behind, and the other host. Each has a second name that stays the same across runs.
    hosts: [[&'a str; 2]; 2],
    /// Bounds on the offset in nanoseconds.
    at_least: i64,
    at_most: Option<i64>,
    /// Whether the offset changed by that much, so that neither clock is always behind.
    drifts: bool,
    counts: &'a Counts,
}

fn skew<'a>(
    [a, b, lasting_a, lasting_b]: &'a [String; 4],
    counts: &'a Counts,
    thresholds: &Thresholds,
) -> Option<Skew<'a>> {
    let Counts { found, peaks, .. } = counts;
    let [a_behind, b_behind] = BEHIND.map(|place| peaks[place]);
    let apart = a_behind.zip(b_behind).map(|(a, b)| a.saturating_add(b)).filter(|apart| *apart > 0);
    let (a, b) = ([a.as_str(), lasting_a], [b.as_str(), lasting_b]);
    let (hosts, at_least, ahead) = match apart {
        Some(apart) => ([b, a], Some(apart), None),
        None if b_behind > Some(0) => ([b, a], b_behind, a_behind.max(peaks[AHEAD[1]])),
        None => ([a, b], a_behind, b_behind.max(peaks[AHEAD[0]])),
    };
    let at_least = at_least.filter(|skew| *skew >= least_skew(thresholds))?;
    let at_most = ahead.map(|ahead| -ahead).filter(|most| *most >= at_least);
    (found.count as f64 >= thresholds.get("least-calls")).then_some(Skew {
        hosts,
        at_least,
        at_most,
        drifts: apart.is_some(),
        counts,
    })
}

/// A clock that disagrees with at least this many others gets one finding for all of them.
const MANY: usize = 3;

/// Groups skews by the clock that explains most of them, repeatedly: a greedy vertex cover. Each group comes with the
/// side of the common clock: 0 if it is behind.
fn grouped_by_clock(mut skews: Vec<Skew<'_>>) -> Vec<(usize, Vec<Skew<'_>>)> {
    let mut groups = Vec::new();
    loop {
        let mut shared: BTreeMap<(usize, &str), usize> = BTreeMap::new();
        for skew in skews.iter().filter(|skew| !skew.drifts) {
            (0..2).for_each(|side| *shared.entry((side, skew.hosts[side][0])).or_default() += 1);
        }
        let most = shared.into_iter().rev().max_by_key(|(_, count)| *count).filter(|(_, count)| *count >= MANY);
        let Some(((side, clock), _)) = most else { break };
        let (group, rest) = skews.into_iter().partition(|skew| !skew.drifts && skew.hosts[side][0] == clock);
        groups.push((side, group));
        skews = rest;
    }
    groups.extend(skews.into_iter().map(|skew| (0, vec![skew])));
    groups
}

/// The finding for one skew, or for several with a common clock.
fn skewed(side: usize, group: &[Skew<'_>], thresholds: &Thresholds) -> Option<Finding> {
    let largest = group.iter().max_by_key(|skew| skew.at_least)?;
    let Skew { hosts: [[behind, _], [ahead, _]], at_least, at_most, .. } = largest;
    let least = show_duration(at_least.unsigned_abs());
    let offset = match at_most.map(|most| show_duration(most.unsigned_abs())) {
        Some(most) if most == least => least,
        Some(most) => format!("{least} to {most}"),
        None => format!("at least {least}"),
    };
    let others = group.len();
    let title = match side {
        _ if largest.drifts => format!("the offset between the clocks of {behind} and {ahead} changed by {offset}"),
        _ if others == 1 => format!("the clock of {behind} is {offset} behind the clock of {ahead}"),
        0 => format!("the clock of {behind} is behind the clocks of {others} others, by {offset} for {ahead}"),
        _ => format!("the clock of {ahead} is ahead of the clocks of {others} others, by {offset} for {behind}"),
    };
    let mut counts = Counts::default();
    group.iter().for_each(|skew| counts.merge(skew.counts.clone()));
    let steps = [("high-skew", Severity::High), ("medium-skew", Severity::Medium)];
    let mut numbers = vec![
        evidence("skew-at-least", *at_least as f64 / 1e6, "ms"),
        evidence("calls-before-they-were-made", counts.found.count as f64, "calls"),
        evidence("calls", counts.calls as f64, "calls"),
    ];
    numbers.extend(at_most.map(|most| evidence("skew-at-most", most as f64 / 1e6, "ms")));
    let example = largest.counts.found.spans.first()?;
    let judgment = (graded(*at_least as f64 / 1e6, thresholds, &steps), title, numbers);
    let found = finding(&DETECTOR, [&example.span.service, &example.span.operation], &counts, judgment);
    // The skew between two other hosts is a different finding, even if the same services run there.
    let lasting = |side: usize| {
        let mut names = group.iter().map(|skew| skew.hosts[side][1]);
        let first = names.next().unwrap_or_default();
        if names.all(|name| name == first) { first } else { "" }
    };
    let [x, y] = [lasting(0), lasting(1)];
    Some(Finding { fingerprint: fingerprint(&["clock-skew", x.min(y), x.max(y)]), ..found })
}

/// The clocks of a store, numbered in the order of their names.
struct Hosts {
    names: Vec<ClockName>,
    /// The clock of each resource.
    of: Vec<usize>,
}

impl Hosts {
    fn new(store: &SpanStore) -> Self {
        let by_resource = store.clock_names();
        let mut names = by_resource.clone();
        names.sort();
        names.dedup();
        let of = by_resource.iter().map(|name| names.binary_search(name).expect("it is one of them")).collect();
        Self { names, of }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::detect::found_by;
    use causet_traces::store::{NewSpan, StoreBuilder};

    /// Each instance of the service is behind its caller, and gets its own finding.
    fn found(what: &str) -> Vec<Finding> {
        let mut builder = StoreBuilder::new();
        for (id, parent, start, service, instance) in [
            (1, 0, 1_000_000_000, "web", "1"),
            (2, 1, 900_000_000, "cart", "a"),
            (3, 1, 900_000_000, "cart", "b"),
            (4, 1, 900_000_000, "cart", "b"),
        ] {
            let resource = builder.resource_of(&[("service.name", service), (what, instance)]);
            builder.span(NewSpan { trace_id: 1, id, parent, start, end: start + 1, resource, ..NewSpan::default() });
        }
        let store = builder.finish();
        let found = found_by(&DETECTOR, &store);
        assert_eq!(found.iter().map(|finding| finding.count).collect::<Vec<_>>(), [1, 2]);
        found
    }

    #[test]
    fn each_host_has_a_fingerprint() {
        let found = found("host.name");
        assert_ne!(found[0].fingerprint, found[1].fingerprint);
        assert!(found[0].title.ends_with("ms behind the clock of 1"), "{}", found[0].title);
    }

    #[test]
    fn instances_share_the_fingerprint_of_their_service() {
        let found = found("service.instance.id");
        assert_eq!(found[0].fingerprint, found[1].fingerprint);
        assert!(found[0].title.ends_with("ms behind the clock of web/1"), "{}", found[0].title);
    }
}
