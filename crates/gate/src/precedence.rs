//! Whether the spans of one trace are preceded by others: by the causal order, or else by their clocks.

use crate::causal::before::{ClockOrder, Finished, SpanMoments, SpanTimes};
use crate::causal::{CausalGraph, EventId};
use crate::store::SpanStore;
use causet_traces::store::ClockId;
use foldhash::HashSet;
use std::collections::BTreeMap;

pub(super) enum Preceded {
    Causally,
    ByClocks(Finished),
}

pub(super) struct TraceOrder<'a> {
    store: &'a SpanStore,
    graph: &'a CausalGraph,
    times: SpanTimes<'a>,
    clocks: ClockOrder,
}

impl<'a> TraceOrder<'a> {
    pub(super) fn new(store: &'a SpanStore, graph: &'a CausalGraph) -> Self {
        let times = SpanTimes::new(store, graph.family());
        Self { store, graph, clocks: times.evidence().order(None), times }
    }

    /// For each of `seconds`, whether one of `firsts` is its ancestor, or had finished when it started.
    pub(super) fn preceded(&self, firsts: &[usize], seconds: &[usize]) -> Vec<Preceded> {
        let ends: Vec<EventId> = firsts.iter().filter_map(|first| self.graph.end(*first)).collect();
        let starts: Vec<EventId> = seconds.iter().map(|&second| self.graph.start(second)).collect();
        let follows = self.graph.follow_any(&ends, &starts);
        let may_follow = std::cell::LazyCell::new(|| self.graph.may_follow_any(&ends, &starts));

        let mut descendants = HashSet::default();
        let mut todo = firsts.to_vec();
        while let Some(span) = todo.pop() {
            let children = self.graph.family().children(span).iter().map(|&child| child as usize);
            todo.extend(children.filter(|child| descendants.insert(*child)));
        }

        let ended = firsts.iter().map(|&first| self.store.span(first)).filter(|span| span.end() != 0);
        let earliest = FirstToFinish::among(ended.map(|span| (span.index(), self.times.of(span))));
        let answers = seconds.iter().zip(follows).enumerate().map(|(place, (&second, follows))| {
            match earliest.before(second, &self.times.of(self.store.span(second)), &self.clocks) {
                _ if descendants.contains(&second) => Preceded::Causally,
                finished if follows && finished != Finished::WithinResolution => Preceded::Causally,
                Finished::No if may_follow[place] => Preceded::ByClocks(Finished::Unknown),
                finished => Preceded::ByClocks(finished),
            }
        });
        answers.collect()
    }
}

/// Of some numbered spans, those that finish first on each clock. If any span had finished by some time, one of these had.
pub(super) struct FirstToFinish(BTreeMap<ClockId, Vec<Finisher>>);

struct Finisher {
    time: u64,
    number: usize,
    moments: SpanMoments,
}

impl FirstToFinish {
    /// The span in question may take two places itself, with its end and its reply.
    const KEPT_PER_CLOCK: usize = 3;

    pub(super) fn among(spans: impl Iterator<Item = (usize, SpanMoments)>) -> Self {
        let mut by_clock: BTreeMap<ClockId, Vec<Finisher>> = BTreeMap::new();
        for (number, moments) in spans {
            for end in [Some(moments.end), moments.reply].into_iter().flatten() {
                let kept = by_clock.entry(end.clock).or_default();
                let place = kept.partition_point(|other| other.time <= end.earliest);
                kept.insert(place, Finisher { time: end.earliest, number, moments });
                kept.truncate(Self::KEPT_PER_CLOCK);
            }
        }
        Self(by_clock)
    }

    /// Whether another span had finished when the one with this number started.
    pub(super) fn before(&self, number: usize, moments: &SpanMoments, clocks: &ClockOrder) -> Finished {
        let others = self.0.values().flatten().filter(|other| other.number != number);
        others.map(|other| clocks.finished(&other.moments, moments)).max().unwrap_or(Finished::No)
    }
}
