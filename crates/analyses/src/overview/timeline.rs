//! Traces, failures and durations over time.

use causet_report::outcome::{Interval, Timeline};
use causet_report::statistics::{quantile, sorted};
use causet_traces::calls::Family;
use causet_traces::store::SpanStore;

/// How many intervals.
const INTERVALS: u64 = 50;
/// Fewer traces have no course.
const LEAST: usize = 20;
/// Smaller timestamps are not wall-clock times.
const SECOND: u64 = 1_000_000_000;

/// By the start of requests; nothing for few traces, or without wall-clock times. O(n log n).
pub fn timeline(store: &SpanStore, family: &Family) -> Option<Timeline> {
    let account = family.account(store);
    let timed = family.awaited_requests(store).filter(|root| root.start() >= SECOND);
    let traces = sorted(timed.map(|root| (root.start(), account.busy(root), family.has_failed_request(root))));
    let (first, last) = (traces.first()?.0, traces.last()?.0);
    if traces.len() < LEAST || last - first < SECOND {
        return None;
    }
    let step_ns = (last - first) / INTERVALS + 1;
    let mut rest = &traces[..];
    let interval = |number: u64| {
        let end = first + (number + 1) * step_ns;
        let (inside, after) = rest.split_at(rest.partition_point(|(start, ..)| *start < end));
        rest = after;
        let durations = sorted(inside.iter().map(|(_, duration, _)| *duration));
        Interval {
            traces: inside.len() as u64,
            failed: inside.iter().filter(|(.., failed)| *failed).count() as u64,
            p50_ns: quantile(&durations, 0.5),
            p95_ns: quantile(&durations, 0.95),
        }
    };
    Some(Timeline { start_ns: first, step_ns, intervals: (0..INTERVALS).map(interval).collect() })
}
