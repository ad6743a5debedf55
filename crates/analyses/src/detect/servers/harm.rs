//! What the clients noticed of a fault, compared with their operations while no server was faulty.

use super::run::Run;
use super::unsigned;
use causet_execution::execution::MAX_TIME;
use causet_execution::fault::InferredFault;
use causet_execution::percentile;

/// A slow operation takes this multiple of the normal 90th percentile, and a stalled one of the 98th.
const SLOW: i64 = 3;
/// The number of parts in which the page shows latencies.
const PARTS: i64 = 120;

#[derive(Clone, Copy)]
struct Operation {
    start: i64,
    end: i64,
    has_failed: bool,
}

/// Numbers of operations during a fault. Those that are as common without it count as 0.
#[derive(Clone, Copy)]
pub(super) struct Harm {
    pub all: u64,
    pub failed: u64,
    pub slow: u64,
}

pub(super) struct Operations {
    all: Vec<Operation>,
    /// Those that overlap no fault.
    normal: Vec<Operation>,
    /// One that takes longer is slow.
    patience: i64,
    /// A few clients that wait for a whole fault have few operations, so a single one of this length is harm.
    stall: i64,
}

impl Operations {
    pub(super) fn of(run: &Run<'_>, faults: &[InferredFault]) -> Self {
        let operation = |at: &usize| {
            let span = run.store.span(*at);
            let [start, end] = [span.start(), span.end().max(span.start())]
                .map(|time| run.aligned(*at, time).min(MAX_TIME as u64) as i64);
            Operation { start, end, has_failed: span.has_failed() }
        };
        let all: Vec<Operation> = run.requests().iter().map(operation).collect();

        let is_normal =
            |operation: &Operation| !faults.iter().any(|fault| fault.overlaps(operation.start, operation.end));
        let normal: Vec<Operation> = all.iter().copied().filter(is_normal).collect();
        let [patience, stall] = [90, 98].map(|percent| {
            let usual = percentile(normal.iter().map(|operation| operation.end - operation.start), percent);
            usual.map_or(i64::MAX, |usual| usual.saturating_mul(SLOW))
        });
        Self { all, normal, patience, stall }
    }

    /// `None` if no operation was under way.
    pub(super) fn harm(&self, fault: &InferredFault) -> Option<Harm> {
        let during: Vec<&Operation> =
            self.all.iter().filter(|operation| fault.overlaps(operation.start, operation.end)).collect();
        let unusual = |is_bad: &dyn Fn(&Operation) -> bool| {
            let count = during.iter().filter(|operation| is_bad(operation)).count();
            let share = self.normal.iter().filter(|operation| is_bad(operation)).count() as f64
                / self.normal.len().max(1) as f64;
            // Three standard deviations of a Poisson distribution.
            let expected = share * during.len() as f64;
            if count as f64 > expected + 3.0 * expected.sqrt() { count as u64 } else { 0 }
        };

        let longer_than =
            |limit: i64| unusual(&|operation| !operation.has_failed && operation.end - operation.start > limit);
        (!during.is_empty()).then(|| Harm {
            all: during.len() as u64,
            failed: unusual(&|operation| operation.has_failed),
            slow: longer_than(self.patience).max(longer_than(self.stall)),
        })
    }

    /// For equal parts of an interval: the duration of the slowest operation that began in each.
    pub(super) fn slowest(&self, start: i64, end: i64) -> Vec<u64> {
        let mut slowest = vec![0; if self.all.is_empty() { 0 } else { PARTS as usize }];
        for operation in &self.all {
            let part = ((operation.start - start) / ((end - start) / PARTS + 1)).clamp(0, PARTS - 1) as usize;
            slowest[part] = unsigned(operation.end - operation.start).max(slowest[part]);
        }
        slowest
    }
}
