//! The counts of a group of complete traces, for comparison with other traces.

use super::calls::Calls;
use super::evidence::early_end::{Point, Points, Reached};
use super::evidence::error_origin::{Failing, Failures};
use super::evidence::timing::{Place, Timings};
use super::evidence::{early_end, error_origin, timing};
use super::samples::Samples;
use crate::calls::Family;
use crate::calls::Operation;
use crate::outcome::TimeWindow;
use crate::store::{SpanStore, Sym};
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};

/// The counts of some traces. They can be merged, and the result does not depend on the order. Their size depends on
/// the number of operations, not of spans.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Traffic<T: Ord = String> {
    pub(super) traces: TimeWindow,
    /// Durations of whole traces, by service and operation of the root.
    pub(super) roots: BTreeMap<[T; 2], Samples>,
    /// The start times of traces, in the place of durations.
    pub(super) arrivals: Samples,
    pub(super) timings: Timings<T>,
    pub(super) points: Points<T>,
    pub(super) failures: Failures<T>,
    /// The nodes of clusters, each with its service.
    pub(super) nodes: BTreeMap<T, T>,
}

/// What is counted for each span, in tables that are faster while they change.
#[derive(Default)]
struct Counted {
    timings: HashMap<Place<Sym>, Samples>,
    points: HashMap<Point<Sym>, Reached>,
    failures: HashMap<Operation<Sym>, Failing<Sym>>,
}

impl Traffic {
    /// Counts all traces of a store.
    pub fn new(store: &SpanStore, family: &Family) -> Self {
        let [traffic] = Self::split(store, family, |_| Some(0));
        traffic
    }

    /// Counts the traces of several windows in one pass. `window` maps the number of a trace in the store to its
    /// window, if any.
    pub fn split<const N: usize>(
        store: &SpanStore,
        family: &Family,
        window: impl Fn(usize) -> Option<usize>,
    ) -> [Self; N] {
        Traffic::<Sym>::count(&Calls::new(store, family), window, None).map(|traffic| traffic.named(store))
    }

    /// The number of traces, and the times at which they started.
    pub fn traces(&self) -> TimeWindow {
        self.traces
    }

    /// Merges the counts of other traces.
    pub fn merge(&mut self, other: Self) {
        self.traces = self.traces.and(other.traces);
        other.roots.into_iter().for_each(|(root, samples)| self.roots.entry(root).or_default().merge(samples));
        other.timings.into_iter().for_each(|(place, samples)| self.timings.entry(place).or_default().merge(samples));
        other.points.into_iter().for_each(|(point, reached)| self.points.entry(point).or_default().merge(reached));
        other.failures.into_iter().for_each(|(key, failing)| self.failures.entry(key).or_default().merge(failing));
        self.arrivals.merge(other.arrivals);
        self.nodes.extend(other.nodes);
        *self = std::mem::take(self).trimmed();
    }

    fn trimmed(mut self) -> Self {
        let calls = self.points.values_mut().map(|reached| &mut reached.durations);
        self.roots.values_mut().chain(self.timings.values_mut()).chain(calls).for_each(Samples::trim);
        self.arrivals.trim();
        self
    }

    /// The share of spans whose operation the normal traffic does not have.
    pub(super) fn new_calls(&self, normal: &Self) -> f64 {
        let known: BTreeSet<[&str; 2]> = normal.failures.keys().map(|of| [&*of.service, &*of.name]).collect();
        let [mut all, mut new] = [0, 0];
        for (of, failing) in &self.failures {
            all += failing.share.all;
            new += if known.contains(&[&*of.service, &*of.name]) { 0 } else { failing.share.all };
        }
        new as f64 / all.max(1) as f64
    }

    /// Whether the nodes of clusters, if there are any, can be recognized among those of other traces.
    pub(super) fn knows_nodes(&self, nodes: &BTreeMap<Sym, Sym>, store: &SpanStore) -> bool {
        let all = nodes.len() + self.nodes.len();
        all == 0 || nodes.keys().any(|node| self.nodes.contains_key(store.text(*node)))
    }

    /// The same for services as a whole.
    pub(super) fn without_nodes(&self) -> Self {
        let whole = |party: String| self.nodes.get(&party).cloned().unwrap_or(party);
        Self { nodes: BTreeMap::new(), ..self.clone().map(whole) }.trimmed()
    }
}

impl Traffic<Sym> {
    /// Counts the traces of several windows in one pass. A `sample` is for a quick search: it selects the traces to look
    /// into, and the durations at points are omitted.
    pub(super) fn count<const N: usize>(
        calls: &Calls<'_>,
        window: impl Fn(usize) -> Option<usize>,
        sample: Option<&[bool]>,
    ) -> [Self; N] {
        let mut windows: [Self; N] = std::array::from_fn(|_| Self::default());
        let mut counted: [Counted; N] = std::array::from_fn(|_| Counted::default());
        for (trace, start) in calls.store.trace_starts().into_iter().enumerate() {
            if let Some(traffic) = window(trace).and_then(|window| windows.get_mut(window)) {
                let start = start.unwrap_or(0);
                traffic.traces = traffic.traces.and(TimeWindow { traces: 1, start_ns: start, end_ns: start });
            }
        }
        let window = |trace: usize| window(trace).filter(|_| sample.is_none_or(|sample| sample[trace]));
        for (trace, spans) in calls.family.by_trace().iter().enumerate() {
            let Some(counted) = window(trace).and_then(|window| counted.get_mut(window)) else { continue };
            for &span in spans {
                let step = calls.step(calls.store.span(span as usize));
                timing::add(&mut counted.timings, calls, &step);
                early_end::add(&mut counted.points, calls, &step, sample.is_none());
                error_origin::add(&mut counted.failures, calls, &step);
            }
        }
        for root in calls.family.requests(calls.store) {
            if let Some(traffic) = window(root.trace()).and_then(|window| windows.get_mut(window)) {
                traffic.roots.entry([calls.party(root), root.name()]).or_default().add(root, root.duration());
                traffic.arrivals.add(root, root.start());
            }
        }
        for (traffic, Counted { timings, points, failures }) in windows.iter_mut().zip(counted) {
            traffic.nodes.clone_from(calls.nodes());
            traffic.timings = timings.into_iter().collect();
            traffic.points = points.into_iter().collect();
            traffic.failures = failures.into_iter().collect();
        }
        windows
    }

    /// With text for symbols, so that it can be compared with the traffic of other stores.
    pub(super) fn named(self, store: &SpanStore) -> Traffic {
        self.map(|sym| store.text(sym).to_owned()).trimmed()
    }
}

impl<T: Ord + Default> Traffic<T> {
    /// With other names; what gets the same name is merged.
    fn map<U: Ord + Default>(self, of: impl Fn(T) -> U) -> Traffic<U> {
        let mut named = Traffic { traces: self.traces, arrivals: self.arrivals, ..Traffic::default() };
        self.roots.into_iter().for_each(|(root, samples)| named.roots.entry(root.map(&of)).or_default().merge(samples));
        let timings = self.timings.into_iter();
        timings.for_each(|(place, samples)| named.timings.entry(place.map(&of)).or_default().merge(samples));
        self.points
            .into_iter()
            .for_each(|(point, reached)| named.points.entry(point.map(&of)).or_default().merge(reached));
        let failures = self.failures.into_iter();
        failures.for_each(|(key, failing)| named.failures.entry(key.map(&of)).or_default().merge(failing.map(&of)));
        named.nodes = self.nodes.into_iter().map(|(node, service)| (of(node), of(service))).collect();
        named
    }
}
