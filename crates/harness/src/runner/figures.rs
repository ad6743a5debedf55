//! The figures of a run: its rate and latency over time, and how long elements take to reach all replicas.

use super::recorded::Recorded;
use causet_checkers::history::Value;
use causet_checkers::order::Sort;
use causet_report::outcome::{RunInterval, StableLatencies};
use causet_report::statistics::{quantile, sorted};
use causet_systems::node::{Performed, Response};
use std::collections::BTreeMap;

const INTERVALS: u64 = 60;

/// The operations by the time of their calls, in intervals of equal length.
pub(super) fn intervals(operations: &[Recorded], elapsed_ns: u64) -> Vec<RunInterval> {
    let step_ns = elapsed_ns / INTERVALS + 1;
    let interval = |start_ns: u64| {
        let position = |time: u64| operations.partition_point(|of| of.performed.call_ns < time);
        let called = operations[position(start_ns)..position(start_ns + step_ns)].iter().map(|of| &of.performed);
        let count = |outcome: Response| called.clone().filter(|of| of.outcome == outcome).count() as u64;
        let successful = called.clone().filter(|of| matches!(of.outcome, Response::Ok(_)));
        let latencies = sorted(successful.filter_map(|of| Some(of.return_ns? - of.call_ns)));
        RunInterval {
            start_ns,
            end_ns: start_ns + step_ns,
            ok: latencies.len() as u64,
            failed: count(Response::Fail),
            unknown: count(Response::Unknown),
            p50_ns: quantile(&latencies, 0.5),
            max_ns: latencies.last().copied(),
        }
    };
    (0..INTERVALS).map(|number| interval(number * step_ns)).collect()
}

/// As in Jepsen's checker `set-full`: from the first return of an operation that added or read an element, to the call
/// of the last read that lacked it. Only elements of the last read count.
pub(super) fn stable_latencies<'a>(history: impl Iterator<Item = &'a Performed>) -> Option<StableLatencies> {
    let (mut reads, mut known_ns) = (Vec::new(), BTreeMap::<&Value, u64>::new());
    for of in history {
        let (Response::Ok(output), Some(return_ns)) = (&of.outcome, of.return_ns) else { continue };
        let mut elements = std::slice::from_ref(&of.operation.input);
        if of.operation.function == "read" {
            elements = output.as_list().unwrap_or_default();
            reads.push((of.call_ns, elements));
        }
        for element in elements {
            let known = known_ns.entry(element).or_insert(return_ns);
            *known = return_ns.min(*known);
        }
    }
    reads.order_by_number(|(call_ns, _)| *call_ns);
    // Backward in time: the elements that no later read lacks.
    let mut present = sorted(reads.last()?.1.iter());
    present.dedup();
    let mut latencies = Vec::new();
    for (call_ns, elements) in reads.iter().rev() {
        let elements = sorted(elements.iter());
        let lacking = present.extract_if(.., |element| elements.binary_search(element).is_err());
        latencies.extend(lacking.map(|element| call_ns.saturating_sub(known_ns[element])));
    }
    let latencies = sorted(latencies.into_iter().chain(present.iter().map(|_| 0)));
    Some(StableLatencies {
        min_ns: *latencies.first()?,
        p50_ns: quantile(&latencies, 0.5)?,
        p95_ns: quantile(&latencies, 0.95)?,
        p99_ns: quantile(&latencies, 0.99)?,
        max_ns: *latencies.last()?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_systems::node::{ClientOperation, NodeId};

    #[test]
    fn an_element_is_stable_after_the_last_read_that_lacks_it() {
        let performed = |function, input, output, call_ns: u64, return_ns| Performed {
            client: NodeId(1),
            process: "c1".to_owned(),
            operation: ClientOperation::new(function, None, input),
            call_ns,
            return_ns: Some(return_ns),
            outcome: Response::Ok(output),
            attempts: Vec::new(),
            span_id: 1,
        };
        let add = |element, call, end| performed("broadcast", Value::Int(element), Value::Nil, call, end);
        let read = |elements: &[i64], call| {
            performed("read", Value::Nil, Value::list(elements.iter().copied().map(Value::Int)), call, call + 1)
        };
        // 0 is never missed, 1 returns after it was missed at 40, 2 is read long before its acknowledgment, 3 is lost.
        let adds = [add(0, 0, 1), add(1, 2, 10), add(2, 3, 90), add(3, 4, 5)];
        let reads = [read(&[0, 1, 2], 20), read(&[0, 2], 40), read(&[0, 1], 71), read(&[2, 1, 0], 100)];
        let found = stable_latencies(adds.iter().chain(&reads)).unwrap();
        assert_eq!((found.min_ns, found.p50_ns, found.max_ns), (0, 30, 50));
        assert_eq!(stable_latencies(adds.iter()), None);
    }
}
