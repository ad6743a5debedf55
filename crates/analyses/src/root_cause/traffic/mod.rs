//! The counts of a group of complete traces, for comparison with other traces.

mod count;
mod sums;

pub(super) use count::{Division, Extent};

use super::add_all;
use super::calls::Calls;
use super::calls::ladder::Footing;
use super::calls::parties::{Locations, Party};
use super::measures::error_origin::Failing;
use super::measures::point::Point;
use super::measures::reach::Reached;
use super::measures::runs::Runs;
use super::measures::timing::{Place, Times};
use super::odds::Evening;
use super::samples::{Observation, Samples};
use super::share::Share;
use super::steps::Steps;
use causet_report::outcome::TimeWindow;
use causet_traces::calls::{Family, Operation};
use causet_traces::store::SpanStore;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The counts of some traces. They can be merged, and the result does not depend on the order. Their size depends on
/// the number of operations and instances, not of spans.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Traffic<T: Ord = String> {
    pub(super) traces: TimeWindow,
    /// Durations of whole traces, by service and operation of the root.
    pub(super) roots: BTreeMap<[T; 2], Samples>,
    /// The start times of traces, in the place of durations.
    pub(super) arrivals: Samples,
    /// The number of requests that these stand for, before sampling, in thousandths.
    pub(super) represented: u64,
    /// By service with spans: the calls and messages that it got.
    #[serde(default = "BTreeMap::new")]
    entries: BTreeMap<T, u64>,
    pub(super) timings: BTreeMap<Place<T>, Times<T>>,
    pub(super) points: BTreeMap<Point<T>, Reached>,
    pub(super) runs: BTreeMap<Operation<T>, Runs>,
    pub(super) failures: BTreeMap<Operation<T>, Failing<T>>,
    /// The errors that begin in each service, or in the calls to it.
    pub(super) service_failures: BTreeMap<T, Share>,
    pub(super) all_failures: Share,
    /// By node of a cluster and name of an operation: its spans there.
    pub(super) work: BTreeMap<(Party<T>, T), Share>,
    pub(super) clusters: BTreeSet<T>,
    /// By service: those that it calls and waits for.
    callees: BTreeMap<T, BTreeSet<T>>,
    /// Service and span name of the visits and calls.
    names: BTreeSet<[T; 2]>,
    /// Statements, routes and tasks, each with a name of its spans.
    works: BTreeSet<[T; 2]>,
    pub(super) locations: Locations<T>,
    /// By name and party: the spans that would count as calls if they had failed.
    pub(super) inner_successes: BTreeMap<(T, Party<T>), u64>,
    /// By service and version: the number of spans.
    pub(super) versions: BTreeMap<[T; 2], u64>,
}

impl Traffic {
    /// Counts all traces of a store.
    pub fn new(store: &SpanStore, family: &Family) -> Self {
        let [traffic] = Self::split(store, family, |_| Some(0));
        traffic
    }

    /// The service and the span name of each visit and call.
    pub fn operations(&self) -> impl Iterator<Item = [&str; 2]> + Clone {
        self.names.iter().map(|names| names.each_ref().map(String::as_str))
    }

    /// The names under which its operations were counted.
    pub(super) fn footings(&self) -> impl Iterator<Item = Footing<'_>> {
        self.points.keys().map(|point| Footing::parse(&point.of.service, &point.of.name))
    }

    /// Counts the traces of several windows in one pass. `window` maps the number of a trace in the store to its
    /// window, if any.
    pub fn split<const N: usize>(
        store: &SpanStore,
        family: &Family,
        window: impl Fn(usize) -> Option<usize>,
    ) -> [Self; N] {
        let steps = Steps::new(&Calls::new(store, family), |trace| window(trace).is_some());
        let mut all = Self::of_steps(&steps, window);
        for traffic in &mut all {
            // The result outlives the steps, and must not keep facts alive that are larger than its samples.
            let kept: usize = traffic.samples().map(|samples| samples.requests()).sum();
            if kept * size_of::<Observation>() < steps.facts.len() as usize * size_of::<u64>() {
                traffic.trim();
            }
        }
        all
    }

    pub(super) fn of_steps<const N: usize>(steps: &Steps, window: impl Fn(usize) -> Option<usize>) -> [Self; N] {
        let weights = Evening::new(steps, &window).weights(steps, &window);
        let division = Division { sides: (0..steps.traces.len()).map(window).collect(), weights };
        Self::count(steps, &[division], Extent { parts: 1, peers: None, is_by_outcome: false }).remove(0)
    }

    /// The number of traces, and the times at which they started.
    pub fn traces(&self) -> TimeWindow {
        self.traces
    }

    /// Merges the counts of other traces.
    pub fn merge(&mut self, other: Self) {
        self.add(other, |name| name);
        self.trim();
    }

    /// Adds other counts, whose names are converted.
    fn add<T: Ord>(&mut self, other: Traffic<T>, name: impl Fn(T) -> String + Copy) {
        self.traces = self.traces.and(other.traces);
        self.arrivals.merge(other.arrivals);
        self.represented = self.represented.saturating_add(other.represented);
        self.all_failures.merge(other.all_failures);
        add_all(&mut self.entries, other.entries, name, |ours, theirs| *ours += theirs);
        add_all(&mut self.roots, other.roots, |root| root.map(name), Samples::merge);
        add_all(&mut self.timings, other.timings, |place| place.map(name), |ours, theirs| ours.add(theirs, name));
        add_all(&mut self.points, other.points, |point| point.map(name), Reached::merge);
        add_all(&mut self.runs, other.runs, |operation| operation.map(name), Runs::merge);
        add_all(&mut self.failures, other.failures, |of| of.map(name), |ours, theirs| ours.add(theirs, name));
        add_all(&mut self.service_failures, other.service_failures, name, Share::merge);
        add_all(&mut self.work, other.work, |(node, operation)| (node.map(name), name(operation)), Share::merge);
        self.clusters.extend(other.clusters.into_iter().map(name));
        self.works.extend(other.works.into_iter().map(|names| names.map(name)));
        self.names.extend(other.names.into_iter().map(|names| names.map(name)));
        add_all(&mut self.callees, other.callees, name, |ours, theirs| ours.extend(theirs.into_iter().map(name)));
        add_all(&mut self.versions, other.versions, |release| release.map(name), |ours, theirs| *ours += theirs);
        let greater = |ours: &mut String, theirs: T| *ours = name(theirs).max(std::mem::take(ours));
        add_all(&mut self.locations, other.locations, |(party, column)| (party.map(name), column), greater);
        add_all(
            &mut self.inner_successes,
            other.inner_successes,
            |(work, party)| (name(work), party.map(name)),
            |ours, theirs| *ours += theirs,
        );
    }

    fn trim(&mut self) {
        self.timings.values_mut().for_each(Times::trim);
        self.samples().for_each(Samples::trim);
    }

    /// Limits the samples of single instances, which are most of all, to so many requests, and the others to eight times as many.
    /// Returns the number of all that are kept.
    pub(super) fn limit_samples(&mut self, requests: usize) -> usize {
        self.timings
            .values_mut()
            .flat_map(|times| times.sites.values_mut())
            .for_each(|samples| samples.limit(requests));
        self.samples().for_each(|samples| samples.limit(8 * requests));
        self.samples().map(|samples| samples.kept().len()).sum()
    }

    fn samples(&mut self) -> impl Iterator<Item = &mut Samples> {
        let runs = self.runs.values_mut().map(|runs| &mut runs.durations);
        let timings = self.timings.values_mut().flat_map(Times::samples);
        self.roots.values_mut().chain(runs).chain([&mut self.arrivals]).chain(timings)
    }

    /// The nodes of clusters that have a role of their own, such as leaders: a quarter of their work, or more, is in other
    /// operations than that of the average node.
    pub(super) fn special_nodes(&self) -> BTreeSet<[&str; 2]> {
        /// Fewer requests do not show a role.
        const MIN_REQUESTS: f64 = 20.0;
        let mut totals: BTreeMap<&Party<String>, f64> = BTreeMap::new();
        self.work.iter().for_each(|((node, _), spans)| *totals.entry(node).or_default() += spans.requests as f64);
        totals.retain(|_, requests| *requests >= MIN_REQUESTS);
        let shares = self
            .work
            .iter()
            .filter_map(|((node, name), spans)| Some((node, &**name, spans.requests as f64 / totals.get(node)?)));
        let (mut nodes, mut sums) = (BTreeMap::<&str, f64>::new(), BTreeMap::<[&str; 2], f64>::new());
        totals.keys().for_each(|node| *nodes.entry(&node.service).or_default() += 1.0);
        shares.clone().for_each(|(node, name, share)| *sums.entry([&node.service, name]).or_default() += share);
        let mut distances: BTreeMap<[&str; 2], f64> = BTreeMap::new();
        for (node, name, share) in shares {
            let of_others = (sums[&[&*node.service, name]] - share) / (nodes[&*node.service] - 1.0).max(1.0);
            *distances.entry([&node.service, &node.instance]).or_default() += (share - of_others).max(0.0);
        }
        distances.into_iter().filter(|(_, distance)| *distance >= 0.25).map(|(node, _)| node).collect()
    }

    /// The mean, over all requests, of the median duration of their kind.
    pub(super) fn typical_request_ms(&self) -> f64 {
        let total_ms: f64 = self.roots.values().map(|kind| kind.spans as f64 * kind.quantile(0.5) as f64 / 1e6).sum();
        total_ms / self.roots.values().map(|kind| kind.spans).sum::<u64>().max(1) as f64
    }

    /// The name of the spans that do some work, if it is another one.
    pub(super) fn span_name(&self, work: &str) -> Option<&str> {
        let is_name = self.names.iter().any(|[_, name]| name == work);
        self.works.iter().find(|[known, _]| !is_name && known == work).map(|[_, name]| &**name)
    }

    /// The services and peers that a service calls and waits for.
    pub(super) fn callees<'a>(&'a self, caller: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        self.callees.get(caller).into_iter().flatten().map(String::as_str)
    }

    /// An operation with each of its peers.
    pub(super) fn namesakes<'a>(
        &'a self,
        of: &Operation<String>,
    ) -> impl Iterator<Item = (&'a Operation<String>, &'a Failing<String>)> + Clone {
        let following = self.failures.range(Operation { peer: String::new(), ..of.clone() }..);
        following.take_while(move |(other, _)| other.service == of.service && other.name == of.name)
    }

    /// The number of successful spans of an operation that are not counted as calls, on some instances.
    pub(super) fn inner_spans(&self, of: &Operation<String>, is_wanted: impl Fn(&str) -> bool) -> u64 {
        let named = self
            .inner_successes
            .range((of.name.clone(), Party::default())..)
            .take_while(|((name, _), _)| *name == of.name);
        named
            .filter(|((_, party), _)| party.service == of.service && is_wanted(&party.instance))
            .map(|(_, spans)| spans)
            .sum()
    }

    /// The calls that a party got, by its own spans or else by those of its callers.
    pub(super) fn calls_to(&self, party: &str) -> u64 {
        let by_callers = || self.service_failures.get(party).map_or(0, |calls| calls.all);
        self.entries.get(party).copied().unwrap_or_else(by_callers)
    }

    /// Whether a service has spans of its own.
    pub(super) fn records(&self, service: &str) -> bool {
        self.operations_of(service).next().is_some()
    }

    pub(super) fn operations_of(&self, service: &str) -> impl Iterator<Item = (&Operation<String>, &Failing<String>)> {
        let first = Operation { service: service.to_owned(), name: String::new(), peer: String::new() };
        self.failures.range(first..).take_while(move |(operation, _)| operation.service == service)
    }

    /// The share of spans whose operation the normal traffic does not have.
    pub(super) fn new_calls(&self, normal: &Self) -> f64 {
        let known: BTreeSet<[&str; 2]> = normal.failures.keys().map(|of| [&*of.service, &*of.name]).collect();
        let new = self.failures.iter().filter(|(of, _)| !known.contains(&[&*of.service, &*of.name]));
        new.map(|(_, failing)| failing.share.all).sum::<u64>() as f64 / self.all_failures.all.max(1) as f64
    }
}
