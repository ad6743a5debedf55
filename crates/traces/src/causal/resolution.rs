//! The resolution of the clock of each process.
//!
//! The JavaScript SDK takes the start of a span from a clock in whole milliseconds and adds a precise duration, so each
//! span may have run up to 1 ms later than recorded. Java's SDK does the same for a whole tree of spans if the JVM's clock
//! has milliseconds.

use crate::store::{SpanStore, StoredSpan};
use foldhash::HashMap;

pub(crate) const MILLISECOND: u64 = 1_000_000;

/// With this many starts at whole milliseconds and no other, chance is ruled out.
const MIN_ROUND_STARTS: usize = 3;

/// By resource: whether its clock has whole milliseconds.
pub struct Resolutions(Vec<bool>);

/// The timestamps of one process.
#[derive(Clone, Copy, Default)]
struct Timestamps {
    starts: usize,
    round_starts: usize,
    roots: usize,
    round_roots: usize,
    has_precise_end: bool,
}

impl Resolutions {
    /// O(spans).
    pub fn new(store: &SpanStore) -> Self {
        // Some formats have a resource for each span, so the evidence is pooled by process.
        let mut numbers = HashMap::default();
        let processes: Vec<usize> = (store.process_identities().iter().enumerate())
            .map(|(at, identity)| *numbers.entry(identity.clock).or_insert(at))
            .collect();

        let mut timestamps = vec![Timestamps::default(); processes.len()];
        for span in store.iter() {
            let own = &mut timestamps[processes[span.resource_id().index()]];
            let is_round = span.start().is_multiple_of(MILLISECOND);
            own.starts += 1;
            own.round_starts += usize::from(is_round);
            own.roots += usize::from(span.parent() == 0);
            own.round_roots += usize::from(span.parent() == 0 && is_round);
            own.has_precise_end |= !span.end().is_multiple_of(MILLISECOND);
        }

        let has_precise_start = timestamps.iter().any(|own| own.round_starts < own.starts);
        let coarse = store.process_identities().iter().zip(processes).map(|(identity, process)| {
            timestamps[process].are_coarse(store.text(identity.language), has_precise_start)
        });
        Self(coarse.collect())
    }

    /// How many nanoseconds later than recorded a span may have run.
    pub fn lateness(&self, span: StoredSpan<'_>) -> u64 {
        if self.0[span.resource_id().index()] { MILLISECOND - 1 } else { 0 }
    }
}

impl Timestamps {
    fn are_coarse(self, language: &str, any_has_precise_start: bool) -> bool {
        match language {
            "nodejs" | "webjs" => self.round_starts > 0,
            "java" if self.round_starts < self.starts => self.roots > 0 && self.round_roots == self.roots,
            // If every time of every process is truncated alike, what ends before another span starts did come first.
            _ if !self.has_precise_end && !any_has_precise_start => false,
            "" => self.round_starts == self.starts && self.starts >= MIN_ROUND_STARTS,
            _ => self.round_starts == self.starts,
        }
    }
}
