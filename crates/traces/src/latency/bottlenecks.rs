//! Which operations the critical paths of all traces consist of, and what it would bring to make them faster.

use super::profile::{Activity, CriticalPaths};
use super::requests::request_costs;
use super::what_if::Schedule;
use crate::calls::{Family, Gap};
use crate::store::SpanStore;
use causet_checkers::order::Sort;
use causet_report::outcome::{Bottleneck, RequestCost, Speedup};
use causet_report::statistics::{collected, grouped, quantiles};
use std::cmp::Reverse;

/// For so many operations, the effect of a speedup is calculated.
const SPEEDUPS: usize = 10;
/// Traces of one root operation that are scheduled again: enough for a 95th percentile.
const TRACES: usize = 500;
/// Spans that are scheduled again in all.
const SPANS: usize = 50_000;

/// The traces of one root operation that are scheduled again.
type Sample = Vec<Schedule>;

/// The critical paths of all traces, summed up in two ways.
pub struct Bottlenecks {
    pub operations: Vec<Bottleneck>,
    pub requests: Vec<RequestCost>,
}

impl Bottlenecks {
    /// O(n log n).
    pub fn new(store: &SpanStore, family: &Family) -> Self {
        let paths = CriticalPaths::flat(store, family);
        Self { operations: by_operation(store, family, &paths), requests: request_costs(store, family, &paths) }
    }
}

/// By share of the critical paths, the greatest first.
fn by_operation(store: &SpanStore, family: &Family, paths: &CriticalPaths) -> Vec<Bottleneck> {
    let table = family.table(store);
    let operation_of = |span: u32| table.operation(store.span(span as usize));
    let samples = samples(store, family);

    let slacks = samples.iter().flat_map(|(_, sample)| sample).flat_map(Schedule::slacks);
    let mut slack_of = vec![None; table.operations().len()];
    let mut waited_for = Vec::new();
    for (operation, mut slacks) in grouped(slacks.map(|(span, slack)| (operation_of(span), slack))) {
        slack_of[operation as usize] = Some(quantiles(&mut slacks, [0.5])[0]);
        // Operations that are never on a critical path have a slack too.
        waited_for.push((Activity { operation, gap: None }, operation, 0));
    }

    let times = paths.times().chain(waited_for).map(|(activity, root, ns)| ((activity, root), ns));
    let by_root = collected(times, |sum: &mut u64, ns| *sum = sum.saturating_add(ns)).into_iter();
    let mut rows = collected(by_root.map(|((activity, root), ns)| (activity, (root, ns))), CriticalTime::add);
    let slack = |activity: Activity| slack_of[activity.operation as usize].filter(|_| activity.gap.is_none());
    rows.retain(|(activity, time)| time.ns > 0 || slack(*activity) > Some(0));
    rows.order_by_number(|(_, time)| Reverse(time.ns));

    let total = rows.iter().map(|(_, time)| time.ns).fold(0, u64::saturating_add).max(1) as f64;
    let rows = rows.into_iter().enumerate().map(|(rank, (activity, time))| {
        let root = time.root.filter(|_| rank < SPEEDUPS && time.ns > 0);
        let sample = root.and_then(|root| samples.iter().find(|(known, sample)| *known == root && !sample.is_empty()));
        let operation = table.operations()[activity.operation as usize];
        let is_faster = |span, gap| activity == Activity { operation: operation_of(span), gap };
        Bottleneck {
            service: store.text(operation.service).to_owned(),
            operation: Gap::label(activity.gap, &operation.label(store)),
            gap: activity.gap,
            name: store.text(operation.name).to_owned(),
            peer: Some(store.text(operation.peer).to_owned()).filter(|peer| !peer.is_empty()),
            critical_ns: time.ns,
            share: time.ns as f64 / total,
            slack_ns: slack(activity),
            twice_as_fast: sample.map(|(root, sample)| Speedup {
                root_service: store.text(table.operations()[*root as usize].service).to_owned(),
                root_operation: table.operations()[*root as usize].label(store),
                p95_ns: p95(sample, &Schedule::duration),
                faster_p95_ns: p95(sample, &|trace| trace.duration_if_faster(is_faster)),
            }),
        }
    });
    rows.collect()
}

/// The time that critical paths spend in an operation.
#[derive(Default)]
struct CriticalTime {
    ns: u64,
    /// The root operation that it matters to most, and its part of the time. Of equal ones, it is the first.
    root: Option<u32>,
    root_ns: u64,
}

impl CriticalTime {
    fn add(&mut self, (root, ns): (u32, u64)) {
        self.ns = self.ns.saturating_add(ns);
        if ns > self.root_ns {
            self.root = Some(root);
            self.root_ns = ns;
        }
    }
}

fn p95(sample: &Sample, duration: &dyn Fn(&Schedule) -> u64) -> u64 {
    quantiles(&mut sample.iter().map(duration).collect::<Vec<_>>(), [0.95])[0]
}

/// By root operation, evenly spaced traces. Their order decides that of equal rows.
fn samples(store: &SpanStore, family: &Family) -> Vec<(u32, Sample)> {
    let table = family.table(store);
    let requests = family.awaited_requests(store);
    let mut by_root = grouped(requests.map(|root| (table.operation(root), root.index() as u32)));
    by_root.order_by_number(|(_, roots)| Reverse(roots.len()));
    let mut left = SPANS;
    let sample = |(root, spans): (u32, Vec<u32>)| {
        let mut sample = Sample::new();
        for &span in spans.iter().step_by(spans.len().div_ceil(TRACES)) {
            if let Some(schedule) = Schedule::new(store, family, span, left) {
                left -= schedule.len();
                sample.push(schedule);
            }
        }
        (root, sample)
    };
    by_root.into_iter().map(sample).collect()
}
