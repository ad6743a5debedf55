//! Which kinds of requests take most time in all, and what they wait for.

use super::profile::{Activity, CriticalPaths};
use crate::calls::{Family, Gap, Sampling};
use crate::store::SpanStore;
use causet_checkers::order::Sort;
use causet_report::outcome::{RequestCost, RequestWait};
use causet_report::statistics::{collected, grouped};
use std::cmp::Reverse;

/// The most root operations, and the most waits of each, that are kept.
const MAX_ROWS: usize = 3;

/// The costliest root operations alone, for a report without tables. O(n log n).
pub fn costliest_requests(store: &SpanStore, family: &Family) -> Vec<RequestCost> {
    request_costs(store, family, &CriticalPaths::flat(store, family))
}

/// By the time on their critical paths, the greatest first.
pub(super) fn request_costs(store: &SpanStore, family: &Family, paths: &CriticalPaths) -> Vec<RequestCost> {
    let table = family.table(store);
    let mut counts = vec![0_u64; table.operations().len()];
    let sampling = Sampling::new(store);
    for root in family.awaited_requests(store) {
        counts[table.operation(root) as usize] += sampling.item_count(root.index()) as u64;
    }
    let all_requests: u64 = counts.iter().sum();

    let times = paths.times().filter(|(.., ns)| *ns > 0).map(|(activity, root, ns)| (root, (activity, ns)));
    let mut by_root = grouped(times);
    by_root.order_by_number(|(_, times)| Reverse(total_ns(times)));
    let all_ns = by_root.iter().map(|(_, times)| total_ns(times)).fold(0, u64::saturating_add);

    let mut costs = Vec::new();
    for (root, times) in by_root.into_iter().take(MAX_ROWS) {
        let root_ns = total_ns(&times);
        let mut waits = collected(times.iter().copied(), |sum: &mut u64, ns| *sum = sum.saturating_add(ns));
        waits.order_by_number(|(_, ns)| Reverse(*ns));
        let waits = waits.into_iter().take(MAX_ROWS).map(|(activity, ns)| {
            let operation = table.operations()[activity.operation as usize];
            RequestWait {
                service: store.text(operation.service).to_owned(),
                operation: Gap::label(activity.gap, &operation.label(store)),
                share: ns as f64 / root_ns as f64,
            }
        });

        let operation = table.operations()[root as usize];
        let requests = counts[root as usize].max(1);
        costs.push(RequestCost {
            service: store.text(operation.service).to_owned(),
            operation: operation.label(store),
            time_share: root_ns as f64 / all_ns as f64,
            request_share: requests as f64 / all_requests as f64,
            mean_ns: root_ns / requests,
            waits: waits.collect(),
        });
    }
    costs
}

fn total_ns(times: &[(Activity, u64)]) -> u64 {
    times.iter().map(|(_, ns)| *ns).fold(0, u64::saturating_add)
}
