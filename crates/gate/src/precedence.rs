//! Whether spans are preceded by others of their request: by the causal order, or else by their clocks.

use super::matches::Matches;
use super::subject::Observed;
use causet_traces::causal::EventId;
use causet_traces::causal::before::{ClockOrder, Finished, SpanMoments, SpanTimes};
use causet_traces::store::ClockId;
use foldhash::HashMap;
use std::cell::LazyCell;
use std::collections::BTreeMap;

pub(super) enum Preceded {
    /// By an ancestor, or by a span of each request that its tree works for.
    ByRequest,
    Causally,
    ByClocks(Finished),
}

pub(super) struct TraceOrder<'a> {
    subject: &'a Observed<'a>,
    /// The spans that are to come first.
    firsts: &'a Matches<'a>,
    times: SpanTimes<'a>,
    /// By span: whether it is preceded [by its request](Preceded::ByRequest).
    inherits: Vec<bool>,
}

impl<'a> TraceOrder<'a> {
    /// O(spans + links).
    pub(super) fn new(subject: &'a Observed<'a>, firsts: &'a Matches<'a>) -> Self {
        let (store, forest) = (subject.store, subject.forest());
        let mut order = Self { subject, firsts, times: SpanTimes::new(store, subject.family), inherits: Vec::new() };

        let mut is_first = vec![false; store.len()];
        (0..forest.trees().len()).flat_map(|tree| firsts.own(tree)).for_each(|span| is_first[*span as usize] = true);

        let mut inherits = vec![false; store.len()];
        let mut earliest: HashMap<usize, FirstToFinish> = HashMap::default();
        for at in forest.top_down() {
            let (span, own_tree) = (store.span(at), forest.tree_of(at));
            let mut is_preceded_through = |above: &u32| {
                let (above, source) = (*above as usize, forest.tree_of(*above as usize));
                if is_first[above] || inherits[above] {
                    return true;
                }
                if source == own_tree || forest.trees()[source].is_batch() {
                    return false;
                }

                // A receive may begin before its message is sent.
                let later = if subject.family.is_transport(span) { store.span(above) } else { span };
                let earliest = earliest.entry(source).or_insert_with(|| order.first_to_finish(source));
                earliest.before(later.index(), &order.times.of(later), order.clocks()) >= Finished::WithinResolution
            };

            let (tree, above) = (forest.trees()[own_tree], forest.above(at));
            let inherited = if tree.root as usize == at && tree.is_batch() {
                above.len() >= tree.messages as usize && above.iter().all(&mut is_preceded_through)
            } else {
                above.iter().any(&mut is_preceded_through)
            };
            let mut receives =
                subject.family.upwards(span).skip(1).take_while(|above| subject.family.is_transport(*above));
            inherits[at] = inherited || receives.any(|receive| is_first[receive.index()]);
        }
        order.inherits = inherits;
        order
    }

    fn clocks(&self) -> &'a ClockOrder {
        &self.subject.times.offsets.order
    }

    fn first_to_finish(&self, tree: usize) -> FirstToFinish {
        let firsts = self.firsts.own(tree).iter().map(|first| self.subject.store.span(*first as usize));
        FirstToFinish::among(firsts.filter(|span| span.end() != 0).map(|span| (span.index(), self.times.of(span))))
    }

    /// For each of some spans of a tree, whether one of the firsts is its ancestor, or had finished when it started.
    pub(super) fn preceded(&self, tree: usize, seconds: &[u32]) -> Vec<Preceded> {
        let (store, graph) = (self.subject.store, &**self.subject.graph);
        let earliest = self.first_to_finish(tree);
        let by_clocks = |second: &u32| {
            earliest.before(*second as usize, &self.times.of(store.span(*second as usize)), self.clocks())
        };

        // A search of the graph may pass all jobs of a batch, so it waits until the clocks leave something open.
        let ends: Vec<EventId> = self.firsts.own(tree).iter().filter_map(|first| graph.end(*first as usize)).collect();
        let starts: Vec<EventId> = seconds.iter().map(|second| graph.start(*second as usize)).collect();
        let follows = LazyCell::new(|| graph.follow_any(&ends, &starts));
        let may_follow = LazyCell::new(|| graph.may_follow_any(&ends, &starts));

        let answers = seconds.iter().enumerate().map(|(place, second)| match by_clocks(second) {
            _ if self.inherits[*second as usize] => Preceded::ByRequest,
            Finished::Yes if earliest.has_only(self.subject.family.clock(store.span(*second as usize))) => {
                Preceded::Causally
            }
            finished if finished != Finished::WithinResolution && follows[place] => Preceded::Causally,
            Finished::No if may_follow[place] => Preceded::ByClocks(Finished::Unknown),
            finished => Preceded::ByClocks(finished),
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

    fn has_only(&self, clock: ClockId) -> bool {
        self.0.keys().eq([&clock])
    }

    /// Whether another span had finished when the one with this number started.
    pub(super) fn before(&self, number: usize, moments: &SpanMoments, clocks: &ClockOrder) -> Finished {
        let others = self.0.values().flatten().filter(|other| other.number != number);
        others.map(|other| clocks.finished(&other.moments, moments)).max().unwrap_or(Finished::No)
    }
}
